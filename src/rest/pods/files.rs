//! A container's known files, and the `cat` and `ls` commands.

use std::collections::{BTreeMap, BTreeSet};

use prova_engine::api::pod_volumes::VolumeMount;
use prova_engine::programs::shell::ExecOutput;

use super::exec::ExecContext;
use super::{dns, volumes, written_files};

/// File contents by path. Unknown contents are `None`.
pub(super) type FileContents = BTreeMap<String, Option<String>>;

const MAX_OPERANDS: usize = 16;
const INCOMPLETE: &str =
    "[prova] only files that the pod's scripts wrote with > or >> are listed\n";

pub(super) struct FileSystem {
    files: FileContents,
    /// Maps each mount point to whether all its files are known.
    mounts: BTreeMap<String, bool>,
}

/// Returns `path` relative to `directory`; empty if they are equal.
pub(super) fn relative_to<'p>(path: &'p str, directory: &str) -> Option<&'p str> {
    match path.strip_prefix(directory.trim_end_matches('/'))? {
        "" => Some(""),
        rest => rest.strip_prefix('/'),
    }
}

/// The innermost mount that contains `path`.
pub(super) fn mount_of<'m>(mounts: &'m [VolumeMount], path: &str) -> Option<&'m VolumeMount> {
    let enclosing = mounts.iter().filter(|mount| relative_to(path, &mount.mount_path).is_some());
    enclosing.max_by_key(|mount| mount.mount_path.len())
}

/// Maps a volume path to a container path. Returns `None` if it is outside the `subPath`.
pub(super) fn path_in_container(mount: &VolumeMount, inner: &str) -> Option<String> {
    let rest = if mount.sub_path.is_empty() { inner } else { relative_to(inner, &mount.sub_path)? };
    Some(normalize(&format!("{}/{rest}", mount.mount_path)))
}

/// An absolute path without `.`, `..` and repeated or trailing slashes.
pub(super) fn normalize(path: &str) -> String {
    let mut parts = Vec::new();
    for part in path.split('/').filter(|part| !matches!(*part, "" | ".")) {
        if part == ".." {
            parts.pop();
        } else {
            parts.push(part);
        }
    }
    format!("/{}", parts.join("/"))
}

impl FileSystem {
    pub(super) fn for_container(context: &ExecContext<'_>) -> FileSystem {
        let mut system = FileSystem {
            files: written_files::collect_written_files(context),
            mounts: BTreeMap::new(),
        };
        system.files.insert("/etc/resolv.conf".to_owned(), dns::resolv_conf(context));
        if let Some(files) = volumes::service_account_files(context) {
            let (name, mount_path) = ("".into(), volumes::SERVICE_ACCOUNT.into());
            system.mount(&VolumeMount { name, mount_path, ..VolumeMount::default() }, Some(files));
        }
        let Some(container) = context.inputs.run.index.of(&context.pod.spec) else { return system };
        let mut mounts: Vec<&VolumeMount> = container.volume_mounts.iter().collect();
        mounts.sort_by_key(|mount| mount.mount_path.len());
        for mount in mounts {
            system.mount(mount, volumes::volume_files(context, container, mount));
        }
        system
    }

    /// Adds a volume mount. `files` holds the volume's contents, or `None` if they are unknown.
    fn mount(&mut self, mount: &VolumeMount, files: Option<FileContents>) {
        let path = normalize(&mount.mount_path);
        self.mounts.insert(path.clone(), files.is_some());
        let Some(files) = files else { return };
        self.files.retain(|file, _| relative_to(file, &path).is_none());
        for (inner, text) in files {
            self.files.extend(path_in_container(mount, &inner).map(|path| (path, text)));
        }
    }

    /// Whether all files at or below `path` are known. Returns `None` if the path is not inside a mounted
    /// volume.
    fn are_all_files_known(&self, path: &str) -> Option<bool> {
        let enclosing = self.mounts.iter().filter(|(dir, _)| relative_to(path, dir).is_some());
        enclosing.max_by_key(|(dir, _)| dir.len()).map(|(_, is_complete)| *is_complete)
    }

    /// The known entries of a directory, or `None` if the path is not a known directory.
    fn entries(&self, directory: &str) -> Option<BTreeSet<&str>> {
        let all = self.files.keys().chain(self.mounts.keys());
        let children: Vec<&str> = all.filter_map(|file| relative_to(file, directory)).collect();
        let names = children.iter().copied().filter_map(|rest| rest.split('/').next());
        let names = names.filter(|name| !name.is_empty() && !name.starts_with('.'));
        (!children.is_empty()).then(|| names.collect())
    }

    pub(super) fn run_cat(&self, arguments: &[&str]) -> Result<ExecOutput, String> {
        let mut result = ExecOutput::default();
        for (arg, path) in parse_path_operands("cat", arguments)? {
            let error = match (self.files.get(&path), self.are_all_files_known(&path)) {
                (Some(Some(text)), _) => {
                    result.stdout.push_str(text);
                    continue;
                }
                (None, Some(true)) if self.entries(&path).is_some() => {
                    "cat: read error: Is a directory\n".to_owned()
                }
                (None, Some(true)) => {
                    format!("cat: can't open '{arg}': No such file or directory\n")
                }
                (Some(None), _) | (None, Some(false) | None) => {
                    return Err(format!("the content of {arg}"));
                }
            };
            result.stderr.push_str(&error);
            result.code = 1;
        }
        Ok(result)
    }

    pub(super) fn run_ls(&self, arguments: &[&str]) -> Result<ExecOutput, String> {
        let arguments: Vec<&str> = arguments.iter().copied().filter(|arg| *arg != "-1").collect();
        let operands = parse_path_operands("ls", &arguments)?;
        let [(arg, path)] = operands.as_slice() else {
            return Err("ls of several paths".to_owned());
        };
        if self.files.contains_key(path) {
            return Ok(ExecOutput::success(format!("{arg}\n")));
        }
        match (self.entries(path), self.are_all_files_known(path)) {
            (Some(names), Some(is_complete)) => Ok(ExecOutput {
                stdout: names.into_iter().flat_map(|name| [name, "\n"]).collect(),
                stderr: if is_complete { "" } else { INCOMPLETE }.to_owned(),
                code: 0,
            }),
            (None, Some(true)) => {
                Ok(ExecOutput::failure(1, format!("ls: {arg}: No such file or directory\n")))
            }
            (_, None) | (None, Some(false)) => Err(format!("the directory {arg}")),
        }
    }
}

/// Returns each path argument in its original and normalized form.
fn parse_path_operands<'w>(
    program: &str,
    arguments: &[&'w str],
) -> Result<Vec<(&'w str, String)>, String> {
    if arguments.is_empty() || arguments.len() > MAX_OPERANDS {
        return Err(format!("{program} with {} paths", arguments.len()));
    }
    match arguments.iter().find(|arg| !arg.starts_with('/') || arg.contains(['*', '?', '['])) {
        Some(other) => Err(format!("{program} {other} (an option, a pattern or a relative path)")),
        None => Ok(arguments.iter().map(|arg| (*arg, normalize(arg))).collect()),
    }
}
