//! Caveats for requirements of a pod's programs that the manifests do not guarantee: images,
//! memory, disk space and node settings.

use super::{Caveat, Turn};
use crate::api::pod_volumes::EmptyDirVolumeSource;
use crate::api::{Container, Object, PodSpec, Quantity};
use crate::programs::Catalog;
use crate::programs::reference::{is_doubtful, tag};
use crate::programs::rules::heap;
use crate::programs::shell::is_namesake;

/// Everything of an object's programs that could keep them from their work.
pub(super) fn lacks(catalog: &Catalog, object: &Object, spec: &PodSpec) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    let mut doubt = |field: String, turn| doubts.push(Caveat::new(object, &field, turn));
    for own in spec.init_containers.iter().chain(&*spec.containers) {
        let name = &own.name;
        if is_doubtful(&own.image) || is_namesake(catalog, own) {
            doubt(format!("spec.containers[{name}].image ({})", own.image), Turn::Unready);
        }
        if let Some(size) = heap_over_limit(catalog, own) {
            doubt(
                format!("spec.containers[{name}].resources.limits.memory (-Xmx{size})"),
                Turn::Unready,
            );
        }
        if asks_the_kernel(catalog, own, spec) {
            let field = format!("spec.containers[{name}].image (vm.max_map_count)");
            doubt(field, Turn::Unready);
        }
        for field in overflowing(own, spec) {
            doubt(format!("spec.containers[{name}]: {field}"), Turn::Evicts);
        }
    }
    doubts
}

/// Everything that a container is told: command, arguments, variables.
fn told(container: &Container) -> impl Iterator<Item = &str> {
    let words = container.command.iter().chain(&container.args).map(|own| own.as_str());
    words.chain(container.env.iter().map(|own| own.value.as_str()))
}

/// An amount as Java and `dd` write it: `2g`, `512M`, `1MiB` \[bytes\].
fn amount(text: &str) -> Option<i128> {
    let end = text.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(text.len());
    let number: i128 = text[..end].parse().ok()?;
    let shift = match text[end..].chars().next().map(|letter| letter.to_ascii_lowercase()) {
        Some('k') => 10,
        Some('m') => 20,
        Some('g') => 30,
        Some('t') => 40,
        _ => 0,
    };
    number.checked_shl(shift)
}

fn bytes(size: &Quantity) -> i128 {
    i128::from(size.value())
}

/// The heap that a program may take, when it is more than its container may.
fn heap_over_limit<'c>(catalog: &Catalog, container: &'c Container) -> Option<&'c str> {
    let limit = bytes(container.resources.limits.get("memory")?);
    // What is taken at once is sure to be too much.
    if heap(catalog, &container.image, told(container)).is_some_and(|size| i128::from(size) > limit)
    {
        return None;
    }
    let words = told(container).flat_map(str::split_whitespace);
    let mut sizes = words.filter_map(|word| word.strip_prefix("-Xmx"));
    sizes.find(|size| amount(size).is_some_and(|size| size > limit))
}

/// Whether a program starts only where the machine allows many maps of memory.
///
/// Source: elastic.co/docs/deploy-manage/deploy/self-managed/bootstrap-checks.
fn asks_the_kernel(catalog: &Catalog, container: &Container, spec: &PodSpec) -> bool {
    let searches = catalog.program(&container.image).needs_max_map_count;
    let is_single = || {
        let single = |own: &str| own == "single-node" || own.contains("discovery.type=single-node");
        told(container).any(single)
    };
    let is_set = || {
        let all = spec.init_containers.iter().flat_map(told);
        all.into_iter().any(|own| own.contains("vm.max_map_count"))
    };
    let is_old = tag(&container.image).starts_with("5.");
    // It may do without the maps.
    let does_without = told(container).any(|own| own.contains("node.store"))
        || container.env.iter().any(|own| own.name.starts_with("node.store"));
    searches && !does_without && !is_old && !is_single() && !is_set()
}

/// Bounds on the disk that a command of a container writes over, as far as `dd` and `fallocate` say how
/// much.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/eviction/eviction_manager.go `localStorageEviction`.
fn overflowing(container: &Container, spec: &PodSpec) -> Vec<String> {
    let text: Vec<&str> =
        container.command.iter().chain(&container.args).map(|own| own.as_str()).collect();
    let mut found = Vec::new();
    for command in text.join(" ").split([';', '\n', '&', '|']) {
        let Some((file, size)) = written(command) else { continue };
        let mount = container.volume_mounts.iter().find(|own| {
            file.strip_prefix(own.mount_path.as_str()).is_some_and(|rest| rest.starts_with('/'))
        });
        let volume = mount.and_then(|own| spec.volumes.iter().find(|it| it.name == own.name));
        let bound = |own: &EmptyDirVolumeSource| own.size_limit.as_ref().map(bytes);
        let empty = volume.and_then(|own| own.empty_dir.as_deref());
        if let Some(volume) =
            volume.filter(|_| empty.and_then(bound).is_some_and(|most| size > most))
        {
            found.push(format!("volumes[{}].emptyDir.sizeLimit", volume.name));
        }
        let limit = container.resources.limits.get("ephemeral-storage").map(bytes);
        let counts = volume.is_none() || empty.is_some_and(|own| own.medium != "Memory");
        if counts && limit.is_some_and(|most| size > most) {
            found.push("resources.limits.ephemeral-storage".to_owned());
        }
    }
    found.sort();
    found.dedup();
    found
}

/// The file that a command fills, and how much it writes \[bytes\].
fn written(command: &str) -> Option<(&str, i128)> {
    let words: Vec<&str> = command.split_whitespace().collect();
    let value = |name: &str| words.iter().find_map(|own| own.strip_prefix(name));
    if words.contains(&"dd") {
        let block = value("bs=").map_or(Some(512), amount)?;
        let is_endless = ["/dev/zero", "/dev/urandom"].contains(&value("if=")?);
        let size = match value("count=") {
            Some(count) => block.checked_mul(amount(count)?)?,
            None => is_endless.then_some(i128::MAX)?,
        };
        return Some((value("of=").filter(|file| !file.starts_with("/dev/"))?, size));
    }
    let place = words.iter().position(|own| *own == "fallocate")?;
    let size = words[place..].iter().position(|own| *own == "-l").map(|own| place + own + 1)?;
    Some((words.last()?, amount(words.get(size)?)?))
}
