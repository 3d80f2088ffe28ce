//! Finds the files of a cluster dump in nested folders, as `kubectl cluster-info dump`, `oc adm must-gather` and
//! support bundles write them.

use std::path::{Path, PathBuf};

use crate::kernel::StableSort as _;
use crate::scenario::load::classify_manifest_name;
use crate::scenario::normalize_windows_paths::normalize_path;

use super::read_text_file::read_decoded;

/// The paths at which support bundles and must-gather store the Nodes.
const NODE_PATHS: [&str; 2] =
    ["cluster-resources/nodes.json", "cluster-scoped-resources/core/nodes"];
/// The files to skip. They are either large and irrelevant to the result, or only partially collected by the
/// dump tools. With only some of the roles or flow schemas, the simulation would deny requests that the
/// cluster allows.
const SKIPPED: [&str; 9] = [
    "/events.json",
    "/events.yaml",
    "/cluster-resources/events",
    "/custom-resource-definitions.json",
    "/apiextensions.k8s.io",
    "/apiregistration.k8s.io",
    "/apiserver.openshift.io",
    "/flowcontrol.apiserver.k8s.io",
    "/rbac.authorization.k8s.io",
];

/// Whether the folder, or its only subfolder, was written by a dump tool such as must-gather.
pub(super) fn is_tool_output(folder: &Path) -> bool {
    let has_marker = |folder: &Path| {
        NODE_PATHS.iter().any(|marker| folder.join(marker).exists())
            || ["json", "yaml"].iter().any(|format| {
                let has_pods = |path: &PathBuf| path.join("pods").with_extension(format).is_file();
                contains_objects(&folder.join("nodes").with_extension(format), false)
                    && sorted_entries(folder).unwrap_or_default().iter().any(has_pods)
            })
    };
    let mut entries = sorted_entries(folder).unwrap_or_default();
    entries.retain(|path| path.is_dir() || is_yaml_or_json(path));
    has_marker(folder) || matches!(entries.as_slice(), [only] if has_marker(only))
}

/// Recursively lists the files that contain exported objects. Manifests at the top level of the folder are
/// also included, unless a dump tool wrote the folder.
///
/// Errors: a folder cannot be listed.
pub(super) fn list_dump_files(folder: &Path) -> std::io::Result<Vec<String>> {
    let (mut files, mut pending) = (Vec::new(), vec![folder.to_owned()]);
    let (mut visited, is_handmade) = (crate::kernel::OrderedSet::new(), !is_tool_output(folder));
    while let Some(current) = pending.pop() {
        // Skip folders that were already visited, because symbolic links can form a cycle.
        if !visited.insert(current.canonicalize()?) {
            continue;
        }
        for path in
            sorted_entries(&current)?.into_iter().filter(|path| is_handmade || !is_skipped(path))
        {
            if path.is_dir() {
                pending.push(path);
            } else if is_yaml_or_json(&path)
                && (is_handmade && current == folder || contains_objects(&path, true))
            {
                files.push(normalize_path(&path.to_string_lossy()));
            }
        }
    }
    // Sort the least nested files first, because the loader keeps the first copy of a duplicated object.
    files.stable_sort_by_key(|name| (name.matches('/').count(), name.clone()));
    Ok(files)
}

fn is_skipped(path: &Path) -> bool {
    let name = normalize_path(&path.to_string_lossy());
    // Do not apply `SKIPPED` to a support bundle's per-namespace files, because a namespace may be called
    // `events`.
    let is_namespace =
        path.ancestors().nth(2).is_some_and(|folder| folder.ends_with("cluster-resources"));
    // Skip the folders in which must-gather stores duplicates: the individual items of a list file, and the
    // pod manifests next to the pod logs.
    let is_repeated = path.is_dir()
        && (Path::new(&format!("{name}.yaml")).is_file()
            || path.ends_with("pods") && path.with_file_name("core/pods.yaml").is_file());
    is_repeated || !is_namespace && SKIPPED.iter().any(|end| name.ends_with(end))
}

fn is_yaml_or_json(path: &Path) -> bool {
    let is_hidden = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with("._"));
    !is_hidden && classify_manifest_name(&path.to_string_lossy()) == Some(true)
}

/// Whether the file contains objects exported from an API server. An unreadable file of a dump is included,
/// so that the loader reports it.
fn contains_objects(path: &Path, if_unreadable: bool) -> bool {
    let is_exported = |text: &str| {
        text.contains("metadata")
            && (text.contains("uid") && text.contains("resourceVersion")
                || text.contains("creationTimestamp") && text.contains("status"))
    };
    path.is_file() && read_decoded(path).map_or(if_unreadable, |file| is_exported(&file.text))
}

fn sorted_entries(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = entries.collect::<std::io::Result<Vec<_>>>()?;
    paths.stable_sort();
    Ok(paths)
}
