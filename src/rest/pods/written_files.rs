//! The files that the scripts of a pod's containers have written, as one container sees them.
//!
//! Simplified: writes by other pods to a shared volume are not tracked.

use std::collections::BTreeSet;

use prova_engine::api::pod_volumes::VolumeMount;
use prova_engine::kernel::SimTime;
use prova_engine::programs::shell::CommandEffect;
use prova_engine::runtime::ContainerRun;

use super::command_inputs::ContainerInputs;
use super::exec::ExecContext;
use super::files::{FileContents, mount_of, normalize, path_in_container, relative_to};

/// The maximum number of files or changed paths to track. Above this limit, all files are treated as unknown.
const MAX_PATHS: usize = 256;
/// The maximum number of container runs whose transcripts are read.
const MAX_RUNS: usize = 16;

/// The files that are known to exist, with their contents if known.
pub(super) fn collect_written_files(context: &ExecContext<'_>) -> FileContents {
    let runs = context.runtime.container_runs(context.pod);
    if runs.len() > MAX_RUNS {
        return FileContents::new();
    }
    let mut effects: Vec<(SimTime, CommandEffect)> = Vec::new();
    for inputs in runs.iter().filter_map(|run| ContainerInputs::new(context.env, context.pod, *run))
    {
        for (age, effect) in inputs.transcript(context.env).effects {
            let translated = translate_effect(&context.inputs.run, &inputs.run, effect);
            effects.extend(translated.into_iter().map(|effect| (inputs.started + age, effect)));
        }
    }
    effects.sort_by_key(|(at, _)| *at);
    // The runtime keeps only the last two runs of a container.
    let has_every_run = runs.iter().all(|run| run.attempt < 2);
    let starts_empty = |path: &str| match mount_of(mounts(&context.inputs.run), path) {
        None => path.starts_with("/tmp/"),
        Some(mount) => {
            let mut volumes = context.pod.spec.volumes.iter();
            has_every_run
                && volumes.any(|volume| volume.name == mount.name && volume.empty_dir.is_some())
        }
    };
    let (mut files, mut altered) = (FileContents::new(), BTreeSet::<String>::new());
    for (_, effect) in effects {
        if files.len() > MAX_PATHS || altered.len() > MAX_PATHS {
            (files, altered) = (FileContents::new(), BTreeSet::from([String::new()]));
        }
        if let CommandEffect::Writes { path, text, appends } = effect {
            let is_new = starts_empty(&path)
                && !altered.iter().any(|prefix| path.starts_with(prefix.as_str()));
            let before = files.remove(&path).unwrap_or_else(|| is_new.then(String::new));
            let before = if appends { before } else { Some(String::new()) };
            files.insert(path, before.zip(text).map(|(before, text)| before + text.as_str()));
        } else if let CommandEffect::Alters(prefix) = effect {
            files.retain(|path, _| !path.starts_with(prefix.as_str()));
            altered.insert(prefix);
        }
    }
    files
}

fn mounts<'r>(run: &ContainerRun<'r>) -> &'r [VolumeMount] {
    let pod = run.pod;
    run.index.of(&pod.spec).map(|mount| mount.volume_mounts.as_slice()).unwrap_or_default()
}

/// Converts the paths of a file change made by the `writer` container to the paths seen by the `reader`
/// container.
fn translate_effect(
    reader: &ContainerRun<'_>,
    writer: &ContainerRun<'_>,
    effect: CommandEffect,
) -> Vec<CommandEffect> {
    let translate = |path: &str| -> Option<String> {
        let path = normalize(path);
        if reader.id == writer.id {
            return Some(path);
        }
        let mount = mount_of(mounts(writer), &path)?;
        let inner = format!("{}/{}", mount.sub_path, relative_to(&path, &mount.mount_path)?);
        let mut same = mounts(reader).iter().filter(|target| target.name == mount.name);
        same.find_map(|target| path_in_container(target, inner.trim_matches('/')))
    };
    let prefix = match effect {
        CommandEffect::Prints(_) | CommandEffect::PrintsUnknown => return Vec::new(),
        CommandEffect::Writes { path, text, appends } => {
            let translated =
                translate(&path).map(|path| CommandEffect::Writes { path, text, appends });
            return translated.into_iter().collect();
        }
        CommandEffect::Truncated => "/".to_owned(),
        CommandEffect::Alters(prefix) => prefix,
    };
    let mount_paths = mounts(writer).iter().map(|mount| mount.mount_path.as_str());
    let mount_paths = mount_paths.filter(|path| path.starts_with(prefix.as_str()));
    mount_paths.chain([prefix.as_str()]).filter_map(translate).map(CommandEffect::Alters).collect()
}
