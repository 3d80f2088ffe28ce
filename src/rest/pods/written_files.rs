//! The files that the scripts of a pod's containers have written, as one container sees them.
//!
//! Simplified: what other pods write into a shared volume is not known.

use std::collections::BTreeSet;

use prova_engine::api::pod_volumes::VolumeMount;
use prova_engine::kernel::SimTime;
use prova_engine::programs::shell::CommandEffect;
use prova_engine::runtime::ContainerRun;

use super::command_inputs::Inputs;
use super::exec::Context;
use super::files::{Contents, below, mount_of, mounted_at, normalize};

/// With more files, or more changed paths, all are forgotten.
const PATHS_MAX: usize = 256;
/// The most runs whose transcripts are read.
const RUNS_MAX: usize = 16;

/// The files whose contents are known, or whose existence is.
pub(super) fn of(context: &Context<'_>) -> Contents {
    let runs = context.runtime.runs_of(context.pod);
    if runs.len() > RUNS_MAX {
        return Contents::new();
    }
    let mut effects: Vec<(SimTime, CommandEffect)> = Vec::new();
    for inputs in runs.iter().filter_map(|run| Inputs::of(context.env, context.pod, *run)) {
        for (age, effect) in inputs.transcript(context.env).effects {
            let seen = seen_from(&context.inputs.run, &inputs.run, effect);
            effects.extend(seen.into_iter().map(|effect| (inputs.started + age, effect)));
        }
    }
    effects.sort_by_key(|(at, _)| *at);
    // The runtime keeps only the last two runs of a container.
    let has_every_run = runs.iter().all(|run| run.attempt < 2);
    let starts_empty = |path: &str| match mount_of(mounts(&context.inputs.run), path) {
        None => path.starts_with("/tmp/"),
        Some(mount) => {
            let mut volumes = context.pod.spec.volumes.iter();
            has_every_run && volumes.any(|own| own.name == mount.name && own.empty_dir.is_some())
        }
    };
    let (mut files, mut altered) = (Contents::new(), BTreeSet::<String>::new());
    for (_, effect) in effects {
        if files.len() > PATHS_MAX || altered.len() > PATHS_MAX {
            (files, altered) = (Contents::new(), BTreeSet::from([String::new()]));
        }
        if let CommandEffect::Writes { path, text, appends } = effect {
            let is_new =
                starts_empty(&path) && !altered.iter().any(|own| path.starts_with(own.as_str()));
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
    run.index.of(&pod.spec).map(|own| own.volume_mounts.as_slice()).unwrap_or_default()
}

/// What an effect of `writer` does to files, with the paths that they have for `reader`.
fn seen_from(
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
        let inner = format!("{}/{}", mount.sub_path, below(&path, &mount.mount_path)?);
        let mut same = mounts(reader).iter().filter(|own| own.name == mount.name);
        same.find_map(|own| mounted_at(own, inner.trim_matches('/')))
    };
    let prefix = match effect {
        CommandEffect::Prints(_) | CommandEffect::PrintsUnknown => return Vec::new(),
        CommandEffect::Writes { path, text, appends } => {
            let seen = translate(&path).map(|path| CommandEffect::Writes { path, text, appends });
            return seen.into_iter().collect();
        }
        CommandEffect::Truncated => "/".to_owned(),
        CommandEffect::Alters(prefix) => prefix,
    };
    let inside = mounts(writer).iter().map(|own| own.mount_path.as_str());
    let inside = inside.filter(|path| path.starts_with(prefix.as_str()));
    inside.chain([prefix.as_str()]).filter_map(translate).map(CommandEffect::Alters).collect()
}
