//! The files that a container is known to have, and `cat` and `ls` of them.

use std::collections::{BTreeMap, BTreeSet};

use prova_engine::api::pod_volumes::VolumeMount;
use prova_engine::programs::shell::ExecOutput;

use super::exec::Context;
use super::{dns, volumes, written_files};

/// Files by their paths; none for contents that are not known.
pub(super) type Contents = BTreeMap<String, Option<String>>;

/// The most files that one command names.
const OPERANDS_MAX: usize = 16;
const INCOMPLETE: &str =
    "[prova] only files that the pod's scripts wrote with > or >> are listed\n";

pub(super) struct FileSystem {
    files: Contents,
    /// The mount points, each with whether all of its files are known.
    mounts: BTreeMap<String, bool>,
}

/// The rest of a path below a directory; empty for the directory itself.
pub(super) fn below<'p>(path: &'p str, directory: &str) -> Option<&'p str> {
    match path.strip_prefix(directory.trim_end_matches('/'))? {
        "" => Some(""),
        rest => rest.strip_prefix('/'),
    }
}

/// The mount that a path lies in.
pub(super) fn mount_of<'m>(mounts: &'m [VolumeMount], path: &str) -> Option<&'m VolumeMount> {
    let around = mounts.iter().filter(|own| below(path, &own.mount_path).is_some());
    around.max_by_key(|own| own.mount_path.len())
}

/// Where a mount shows a path of its volume; none when that is outside its `subPath`.
pub(super) fn mounted_at(mount: &VolumeMount, inner: &str) -> Option<String> {
    let rest = if mount.sub_path.is_empty() { inner } else { below(inner, &mount.sub_path)? };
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
    pub(super) fn of(context: &Context<'_>) -> FileSystem {
        let mut system = FileSystem { files: written_files::of(context), mounts: BTreeMap::new() };
        system.files.insert("/etc/resolv.conf".to_owned(), dns::resolv_conf(context));
        if let Some(files) = volumes::service_account(context) {
            let (name, mount_path) = ("".into(), volumes::SERVICE_ACCOUNT.into());
            system.mount(&VolumeMount { name, mount_path, ..VolumeMount::default() }, Some(files));
        }
        let Some(container) = context.inputs.run.index.of(&context.pod.spec) else { return system };
        let mut mounts: Vec<&VolumeMount> = container.volume_mounts.iter().collect();
        mounts.sort_by_key(|own| own.mount_path.len());
        for mount in mounts {
            system.mount(mount, volumes::files(context, container, mount));
        }
        system
    }

    /// `files`: all files of the volume, if they are known.
    fn mount(&mut self, mount: &VolumeMount, files: Option<Contents>) {
        let path = normalize(&mount.mount_path);
        self.mounts.insert(path.clone(), files.is_some());
        let Some(files) = files else { return };
        self.files.retain(|own, _| below(own, &path).is_none());
        for (inner, text) in files {
            self.files.extend(mounted_at(mount, &inner).map(|path| (path, text)));
        }
    }

    /// Whether all files at and below a path are known; none outside the mounts.
    fn is_complete(&self, path: &str) -> Option<bool> {
        let around = self.mounts.iter().filter(|(own, _)| below(path, own).is_some());
        around.max_by_key(|(own, _)| own.len()).map(|(_, is_complete)| *is_complete)
    }

    /// The known entries of a directory; none when it is not known to be one.
    fn entries(&self, directory: &str) -> Option<BTreeSet<&str>> {
        let all = self.files.keys().chain(self.mounts.keys());
        let inside: Vec<&str> = all.filter_map(|own| below(own, directory)).collect();
        let names = inside.iter().copied().filter_map(|rest| rest.split('/').next());
        let names = names.filter(|name| !name.is_empty() && !name.starts_with('.'));
        (!inside.is_empty()).then(|| names.collect())
    }

    pub(super) fn cat(&self, arguments: &[&str]) -> Result<ExecOutput, String> {
        let mut result = ExecOutput::default();
        for (written, path) in operands("cat", arguments)? {
            let error = match (self.files.get(&path), self.is_complete(&path)) {
                (Some(Some(text)), _) => {
                    result.stdout.push_str(text);
                    continue;
                }
                (None, Some(true)) if self.entries(&path).is_some() => {
                    "cat: read error: Is a directory\n".to_owned()
                }
                (None, Some(true)) => {
                    format!("cat: can't open '{written}': No such file or directory\n")
                }
                (Some(None), _) | (None, Some(false) | None) => {
                    return Err(format!("the content of {written}"));
                }
            };
            result.stderr.push_str(&error);
            result.code = 1;
        }
        Ok(result)
    }

    pub(super) fn list(&self, arguments: &[&str]) -> Result<ExecOutput, String> {
        let arguments: Vec<&str> = arguments.iter().copied().filter(|own| *own != "-1").collect();
        let operands = operands("ls", &arguments)?;
        let [(written, path)] = operands.as_slice() else {
            return Err("ls of several paths".to_owned());
        };
        if self.files.contains_key(path) {
            return Ok(ExecOutput::success(format!("{written}\n")));
        }
        match (self.entries(path), self.is_complete(path)) {
            (Some(names), Some(is_complete)) => Ok(ExecOutput {
                stdout: names.into_iter().flat_map(|name| [name, "\n"]).collect(),
                stderr: if is_complete { "" } else { INCOMPLETE }.to_owned(),
                code: 0,
            }),
            (None, Some(true)) => {
                Ok(ExecOutput::failure(1, format!("ls: {written}: No such file or directory\n")))
            }
            (_, None) | (None, Some(false)) => Err(format!("the directory {written}")),
        }
    }
}

/// The paths that a command names, each as it is written and normalized.
fn operands<'w>(program: &str, arguments: &[&'w str]) -> Result<Vec<(&'w str, String)>, String> {
    if arguments.is_empty() || arguments.len() > OPERANDS_MAX {
        return Err(format!("{program} with {} paths", arguments.len()));
    }
    match arguments.iter().find(|own| !own.starts_with('/') || own.contains(['*', '?', '['])) {
        Some(other) => Err(format!("{program} {other} (an option, a pattern or a relative path)")),
        None => Ok(arguments.iter().map(|own| (*own, normalize(own))).collect()),
    }
}
