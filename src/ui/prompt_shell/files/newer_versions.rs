//! Keeps the newer versions of the session's files when time goes back.
//!
//! Invariant: a version that was a file's latest, or that an editor saved, is still in some file after a rewind.

use prova_shell::files::{Content, Inode};

use super::{Changes, KUBECONFIG, SessionFiles, host_name, user_inode};

/// The folders that hold the newer versions have this path, followed by a number.
const FOLDER_PREFIX: &str = "/tmp/newer-";

fn text_of(change: Option<&Inode>) -> Option<&[u8]> {
    let Content::File(bytes) = &change?.content else { return None };
    Some(bytes.as_slice()).filter(|bytes| !bytes.is_empty())
}

impl SessionFiles {
    /// Call this before going back to the state at `index`. Copies what that state lacks into a new folder, which
    /// is added to every state, so that no later rewind removes it. Returns the paths of the copies.
    pub(super) fn keep_newer_versions(&mut self, index: usize) -> Vec<String> {
        let is_used =
            |folder: &String| self.history.iter().any(|(_, changes)| changes.contains_key(folder));
        let mut folders = (1_u64..).map(|number| format!("{FOLDER_PREFIX}{number}"));
        let folder = folders.find(|folder| !is_used(folder)).unwrap_or_default();

        let mut copies = Changes::new();
        for (path, inode) in self.versions_after(index) {
            let mut kept = self.history[index].1.values().chain(copies.values());
            if kept.any(|other| text_of(other.as_ref()) == text_of(Some(inode))) {
                continue;
            }
            let mut copy = format!("{folder}/{}", host_name(path).unwrap_or(&path[1..]));
            while copies.contains_key(&copy) {
                copy.push_str(".older");
            }
            copies.insert(copy, Some(inode.clone()));
        }

        let paths: Vec<String> = copies.keys().cloned().collect();
        for path in &paths {
            for (end, _) in path.match_indices('/').filter(|(end, _)| *end >= folder.len()) {
                let directory = Some(user_inode(Content::Directory, 0o755));
                copies.entry(path[..end].to_owned()).or_insert(directory);
            }
        }
        self.revision += 1;
        self.history.iter_mut().for_each(|(_, changes)| changes.extend(copies.clone()));
        paths
    }

    /// The files of the present state, and then what editors have saved since the state at `index`, newest first.
    fn versions_after(&self, index: usize) -> Vec<(&str, &Inode)> {
        let since = self.history[index].0;
        let present = self
            .changes()
            .iter()
            .filter(|(path, change)| *path != KUBECONFIG && self.given.get(*path) != Some(*change));
        let present = present.filter_map(|(path, change)| Some((path.as_str(), change.as_ref()?)));
        let edits = self.editor_versions.iter().rev().filter(|version| version.at > since);
        let edits = edits.map(|version| (version.path.as_str(), &version.inode));
        present.chain(edits).filter(|(_, inode)| text_of(Some(inode)).is_some()).collect()
    }
}
