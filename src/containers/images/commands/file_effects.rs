//! Models the file changes that an unsimulated program may have made.

use prova_shell::files::{Content, Inode, absolute_path};
use prova_shell::{Files, ProgramCall, Volume};

/// Marks `path` and the directories below it as possibly having unknown entries, and adds the permissions in
/// `mode` to them.
///
/// If `fills_empty_files` is set, the contents of empty files are marked as unknown, because such a file is
/// usually a log file that was created for the program.
pub fn allow_unknown_files(volume: &mut Volume, path: &str, mode: u32, fills_empty_files: bool) {
    let before = volume.clone();
    for (rest, inode) in
        before.get(path).map(|top| ("", top)).into_iter().chain(before.descendants(path))
    {
        let (content, mode) = match &inode.content {
            _ if inode.is_directory() => (Content::ImageDirectory, mode),
            Content::File(bytes) if fills_empty_files && bytes.is_empty() => {
                (Content::ImageFile, mode & 0o666)
            }
            content @ (Content::File(_)
            | Content::ImageFile
            | Content::Directory
            | Content::ImageDirectory
            | Content::Device) => (content.clone(), mode & 0o666),
        };
        let changed = Inode { content, mode: inode.mode | mode, ..*inode };
        if changed != *inode {
            volume.insert(&format!("{path}/{rest}"), changed);
        }
    }
}

/// Marks the writable mounts for which `may_write` is true as possibly containing unknown files.
pub(super) fn expose_mounts(
    files: &mut Files<'_>,
    changes_owners: bool,
    may_write: &dyn Fn(&str) -> bool,
) {
    for mount in files.mounts.iter().filter(|mount| !mount.read_only && may_write(&mount.path)) {
        let is_volume = mount.path != "/" && mount.sub_path != "dev/termination-log";
        let mode = if is_volume && changes_owners { 0o777 } else { 0 };
        allow_unknown_files(&mut files.volumes[mount.volume], &mount.sub_path, mode, is_volume);
    }
}

/// Marks the contents of a file as unknown if a program edits it in place, as in `yq -i … file`.
pub(super) fn forget_edited_files(call: &ProgramCall<'_>, files: &mut Files<'_>, now: i64) {
    let is_in_place = |word: &String| {
        ["-i", "-pi", "--in-place", "--inplace"].iter().any(|option| word.starts_with(option))
    };
    if call.argv.iter().any(is_in_place) {
        let paths: Vec<String> =
            call.argv.iter().skip(1).map(|word| absolute_path(call.cwd, word)).collect();
        for path in paths {
            if files.read(&path).is_ok() {
                // Ignore write errors, because the program could not have changed a read-only file either.
                files.write(&path, prova_shell::UNKNOWN_WORD.as_bytes(), now).unwrap_or_default();
            }
        }
    }
}
