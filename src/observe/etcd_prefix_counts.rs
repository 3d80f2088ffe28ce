//! Counts of etcd's keys by prefix, updated at every revision, so that summarizing 700,000 keys
//! adds up a few hundred prefixes.

use crate::api::Str;
use crate::kernel::{OrderedMap, SortedMap};
use crate::wire::etcd::{Revision, Value};
use crate::wire::etcd_restore_losses::Restored;
use crate::wire::observer_notes::AppliedRevision;

/// What stands in a folder and below it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Folder {
    /// How many keys.
    pub keys: usize,
    /// How many of them are encrypted.
    pub sealed: usize,
    /// The last revision at which one of them was written.
    pub newest: Revision,
}

impl Folder {
    fn and(self, other: Folder) -> Folder {
        Folder {
            keys: self.keys + other.keys,
            sealed: self.sealed + other.sealed,
            newest: self.newest.max(other.newest),
        }
    }
}

/// All keys, and what each folder holds itself.
#[derive(Clone, Debug, Default)]
pub struct Folders {
    revision: Revision,
    /// Whether each key is encrypted.
    keys: SortedMap<Str, bool>,
    /// By their paths, which end with a slash; none is empty.
    folders: OrderedMap<Str, Folder>,
}

impl Folders {
    /// Takes a revision in, unless it is known already.
    pub(super) fn apply(&mut self, applied: &AppliedRevision) {
        if applied.revision > self.revision {
            self.revision = applied.revision;
            for (key, value) in &applied.changes {
                self.change(key, value.as_ref(), applied.revision);
            }
        }
    }

    /// Everything is as a snapshot has it.
    pub(super) fn restore(&mut self, restored: &Restored) {
        *self = Folders { revision: restored.revision, ..Folders::default() };
        for pair in &restored.pairs {
            self.change(&pair.key, Some(&pair.value), pair.mod_revision);
        }
    }

    fn change(&mut self, key: &Str, value: Option<&Value>, revision: Revision) {
        let is = value.map(|value| value.seal().is_some());
        let was = match is {
            Some(sealed) => self.keys.insert(key.clone(), sealed),
            None => self.keys.remove(key.as_str()),
        };
        let path = &key[..key.rfind('/').map_or(0, |slash| slash + 1)];
        if !self.folders.contains_key(path) {
            self.folders.insert(path.into(), Folder::default());
        }
        let Some(folder) = self.folders.get_mut(path) else { return };
        let sealed = |state: Option<bool>| usize::from(state == Some(true));
        folder.keys = folder.keys + usize::from(is.is_some()) - usize::from(was.is_some());
        folder.sealed = folder.sealed + sealed(is) - sealed(was);
        if is.is_some() {
            folder.newest = folder.newest.max(revision);
        }
        if folder.keys == 0 {
            self.folders.remove(path);
        }
    }

    /// Every folder in and below `path` that holds keys itself, by what follows `path` and its slash.
    fn below<'f>(&'f self, path: &'f str) -> impl Iterator<Item = (&'f str, Folder)> {
        self.folders.iter().filter_map(move |(own, folder)| {
            Some((own.strip_prefix(path)?.strip_prefix('/')?, *folder))
        })
    }

    /// All that stands in a folder, whose path ends without a slash.
    #[must_use]
    pub fn whole(&self, path: &str) -> Folder {
        self.below(path).map(|(_, folder)| folder).fold(Folder::default(), Folder::and)
    }

    /// The folders in a folder, by name.
    #[must_use]
    pub fn inside<'f>(&'f self, path: &'f str) -> OrderedMap<&'f str, Folder> {
        let mut inside: OrderedMap<&str, Folder> = OrderedMap::new();
        for (rest, folder) in self.below(path) {
            if let Some((name, _)) = rest.split_once('/') {
                let sum = inside.entry(name).or_default();
                *sum = sum.and(folder);
            }
        }
        inside
    }

    /// The keys that a folder holds itself, in their order.
    pub fn keys_in(&self, path: &str) -> impl Iterator<Item = &Str> {
        let path = format!("{path}/");
        let own = self.folders.get(path.as_str()).map_or(0, |folder| folder.keys);
        let all = self.keys.from(path.as_str()).map(|(key, _)| key);
        let cut = path.len();
        all.filter(move |key| key.get(cut..).is_some_and(|name| !name.contains('/'))).take(own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_count_what_is_written_written_again_and_deleted() {
        let mut folders = Folders::default();
        let changes = [
            ("/r/pods/a/1", true),
            ("/r/pods/a/2", true),
            ("/r/pods/b/1", true),
            ("/r/pods/a/1", true),
            ("/r/podsets/1", true),
            ("/r/pods/own", true),
            ("/r/pods/b/1", false),
            ("/r/pods/b/7", false),
        ];
        for (revision, (key, is_there)) in (1..).zip(changes) {
            let changes = vec![(Str::from(key), is_there.then(|| Value::from("x")))];
            let applied = AppliedRevision { member: 1, revision, changes };
            // Every member tells of it.
            folders.apply(&applied);
            folders.apply(&applied);
        }
        let folder = |keys, newest| Folder { keys, sealed: 0, newest };
        assert_eq!(folders.whole("/r"), folder(4, 6));
        assert_eq!(folders.whole("/r/pods"), folder(3, 6));
        let inside: Vec<_> = folders.inside("/r/pods").into_iter().collect();
        assert_eq!(inside, [("a", folder(2, 4))]);
        assert_eq!(folders.keys_in("/r/pods").collect::<Vec<_>>(), ["/r/pods/own"]);
        assert_eq!(folders.keys_in("/r").count(), 0);
    }
}
