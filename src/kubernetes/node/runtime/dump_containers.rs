//! Compares a container with its predecessor in a cluster dump.

use crate::api::{Container, Kind, Pod, Str};
use crate::images::reference::repository;
use crate::images::rules::probe_port;
use crate::images::{Catalog, commands};
use crate::wire::process_messages::referenced_objects;

/// The ConfigMaps and Secrets at each mount path, except for the credentials that admission mounts.
pub(super) fn mounts<'p>(
    pod: &'p Pod,
    container: &'p Container,
) -> Vec<(&'p Str, Vec<(Kind, &'p Str)>)> {
    let all = container.volume_mounts.iter();
    all.filter(|mount| !mount.mount_path.starts_with("/var/run/secrets/"))
        .map(|mount| {
            let volume = pod.spec.volumes.iter().filter(|volume| volume.name == mount.name);
            (&mount.mount_path, volume.flat_map(referenced_objects).collect())
        })
        .collect()
}

/// Whether each mount of `old` still provides the same files, and is as writable as before.
pub(super) fn has_same_volumes(pod: &Pod, new: &Container, old_pod: &Pod, old: &Container) -> bool {
    let layout = |pod: &Pod, container: &Container, path: &Str| {
        let mount = container.volume_mounts.iter().find(|mount| mount.mount_path == *path)?;
        let volume = pod.spec.volumes.iter().find(|volume| volume.name == mount.name)?;
        let items = volume.config_map.as_ref().map(|source| source.items.clone());
        let items = items.or(volume.secret.as_ref().map(|source| source.items.clone()));
        Some((mount.sub_path.clone(), mount.read_only, items, volume.projected.clone()))
    };
    let before = mounts(old_pod, old);
    before == mounts(pod, new)
        && before.iter().all(|(path, _)| layout(old_pod, old, path) == layout(pod, new, path))
}

/// Returns `old_pod` with the container `old` at index `at`, and with the variables of `new` in it, so that only
/// other fields can make the predictions for the two containers differ.
pub(super) fn with_variables_of(new: &Container, old_pod: &Pod, at: u16, old: &Container) -> Pod {
    let resolved =
        Container { env: new.env.clone(), env_from: new.env_from.clone(), ..old.clone() };
    Pod { spec: old_pod.spec.with_container(at.into(), resolved).into(), ..old_pod.clone() }
}

/// Whether a container has the program, ports and probes of its predecessor `old`, and has lost no variable.
pub(super) fn is_same_program(new: &Container, old: &Container) -> bool {
    (repository(&old.image), &old.command, &old.args, &old.ports)
        == (repository(&new.image), &new.command, &new.args, &new.ports)
        && old.startup_probe == new.startup_probe
        && old.readiness_probe == new.readiness_probe
        && old.liveness_probe == new.liveness_probe
        && old.env.iter().all(|var| {
            !new.env_from.is_empty() || new.env.iter().any(|other| other.name == var.name)
        })
}

/// Whether a sidecar or init container no longer has a port that its predecessor `old` had, and that a probe
/// of the container `probed` uses.
pub(super) fn loses_probed_port(
    catalog: &Catalog,
    new: &Container,
    old: &Container,
    probed: &Container,
) -> bool {
    let probes = [&probed.startup_probe, &probed.readiness_probe, &probed.liveness_probe];
    let mut ports = probes.into_iter().flatten().filter_map(|probe| probe_port(probed, probe));
    ports.any(|port| {
        let serves = |container| {
            commands::known_ports(catalog, container).map(|known| known.contains(&port))
        };
        (serves(old), serves(new)) == (Some(true), Some(false))
            || (mentions_port(old, port), mentions_port(new, port)) == (Some(true), Some(false))
    })
}

/// Whether a container's command or `postStart` hook contains a port, directly or through a variable.
/// Returns `None` if that depends on a value that is not in the pod's spec.
fn mentions_port(container: &Container, port: i32) -> Option<bool> {
    let is_separator = |ch: char| !ch.is_ascii_alphanumeric() && ch != '_';
    let contains = |text: &str, word: &str| text.split(is_separator).any(|other| other == word);
    let mentions = |word: &str| startup_texts(container).any(|text| contains(text, word));
    let variables = || container.env.iter().filter(|var| mentions(&var.name));
    let port = port.to_string();
    if mentions(&port) || variables().any(|var| contains(&var.value, &port)) {
        return Some(true);
    }
    let is_resolved =
        container.env_from.is_empty() && variables().all(|var| var.value_from.is_none());
    is_resolved.then_some(false)
}

/// A container's command and arguments, and the command of its `postStart` hook.
pub(super) fn startup_texts(container: &Container) -> impl Iterator<Item = &Str> {
    let hook = container.post_start().and_then(|hook| hook.exec.as_ref());
    let hook_command = hook.into_iter().flat_map(|exec| exec.command.iter());
    container.command.iter().chain(&container.args).chain(hook_command)
}
