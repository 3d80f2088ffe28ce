//! Models the file changes that an unsimulated program may have made.

use prova_shell::files::{Content, Inode, absolute_path};
use prova_shell::{Files, ProgramCall, Volume};

use crate::reference::{contains_word, repository};

use super::filesystem::container_filesystem::is_within_dir;
use super::filesystem::container_image::ContainerImage;
use super::image_defaults::is_server;

impl ContainerImage<'_> {
    /// Whether the container runs a server whose write paths are listed in the catalogue.
    pub fn has_known_writes(&self) -> bool {
        // A web server, such as PHP's, runs code that may write anywhere.
        let program = self.fs.program();
        let is_web_server = program.ports.is_empty() || program.ports.contains(&80);
        program.writes.is_some() && !is_web_server && is_server(self.fs.catalog, self.container())
    }

    /// Whether the image's server exits if it finds `lost+found` in its data directory.
    pub fn needs_empty_directory(&self) -> bool {
        self.fs.program().empty_directory.is_some()
    }

    /// Whether the image's known server may write to a volume that is mounted at `path`.
    pub fn server_may_write(&self, path: &str, is_shared: bool) -> bool {
        let (fs, container, program) = (self.fs, self.container(), self.fs.program_or_mirror());
        let overlaps = |other: &str| {
            other.starts_with('/') && (is_within_dir(other, path) || is_within_dir(path, other))
        };
        if path.split('/').any(|name| contains_word("htdocs html www", name)) {
            // Applications such as WordPress fill their document root. Plain web servers only read theirs.
            return !fs.has_known_contents();
        } else if fs.is_nginx() {
            // nginx writes only to the paths that its configuration names.
            return ["/var/cache", "/var/run", "/run"]
                .iter()
                .any(|directory| is_within_dir(path, directory));
        }
        let name = repository(&container.image).rsplit('/').next().unwrap_or_default();
        let written =
            program.writes.iter().flat_map(|writes| &writes.paths).chain(&program.directories);
        let data = program.direct_start.iter().map(|start| &start.data);
        let is_own = written.chain(data).any(|other| overlaps(other))
            || path.contains(name)
            || is_within_dir(path, "/data")
            || contains_word(
                "/run /tmp /var /var/lib /var/log /var/run",
                path.trim_end_matches('/'),
            )
            || fs.image_contents().is_some_and(|image| {
                image.top_level.iter().any(|top| path.trim_matches('/') == top)
            });
        let settings = container
            .args
            .iter()
            .chain(&container.command)
            .skip(usize::from(!container.command.is_empty()));
        let settings = settings.chain(container.env.iter().map(|variable| &variable.value));
        let is_named = settings
            .flat_map(|text| text.split(['=', ' ']))
            .any(|value| is_within_dir(value, path));
        // A mounted configuration may make the server write logs or sockets to a volume that a sidecar shares.
        is_own || is_named || is_shared && fs.configuration_mounts().next().is_some()
    }
}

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

/// Applies `rmdir`, and marks the contents of a file as unknown if a program edits it in place, as in
/// `yq -i … file`.
pub(super) fn forget_edited_files(call: &ProgramCall<'_>, files: &mut Files<'_>, now: i64) {
    let is_in_place = |word: &String| {
        ["-i", "-pi", "--in-place", "--inplace"].iter().any(|option| word.starts_with(option))
    };
    if call.argv[0].rsplit('/').next() == Some("rmdir") {
        for word in call.argv.iter().skip(1).filter(|word| !word.starts_with('-')) {
            // Simplified: `rmdir` is assumed to succeed, so its errors are ignored.
            files.remove(&absolute_path(call.cwd, word)).unwrap_or_default();
        }
    } else if call.argv.iter().any(is_in_place) {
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
