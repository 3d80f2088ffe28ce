//! Caveats for volumes that depend on a node or an external server: files that must exist, storage
//! that must respond, and image files that a volume hides.

use serde_json::Value;

use super::impossible_mounts::{Scene, impossible};
use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::persistent_volume::match_volumes;
use crate::api::pod_volumes::Volume;
use crate::api::{
    Container, Kind, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, PodSpec,
    Resource as _, Str,
};
use crate::kernel::OrderedMap;
use crate::programs::Configuration;

/// Storage that is reached over the network, or is a disk of the machine, by the name of its field.
const ELSEWHERE: [&str; 4] = ["fc", "iscsi", "local", "nfs"];
/// Storage that a driver reaches, by the name of its field; most of these kinds Kubernetes once reached
/// itself.
///
/// Source: kubernetes/csi-translation-lib:plugins.
const BY_DRIVER: [&str; 8] = [
    "awsElasticBlockStore",
    "azureDisk",
    "azureFile",
    "cinder",
    "csi",
    "gcePersistentDisk",
    "portworxVolume",
    "vsphereVolume",
];

/// What every Linux machine with a kubelet and containerd has, by the type that `hostPath` asks for.
const ON_EVERY_MACHINE: &[(&str, &[&str])] = &[
    (
        "Directory",
        &[
            "/",
            "/boot",
            "/dev",
            "/etc",
            "/etc/cni/net.d",
            "/etc/kubernetes",
            "/home",
            "/lib/modules",
            "/opt",
            "/opt/cni/bin",
            "/proc",
            "/root",
            "/run",
            "/run/containerd",
            "/sys",
            "/sys/fs/bpf",
            "/sys/fs/cgroup",
            "/tmp",
            "/usr",
            "/var",
            "/var/lib",
            "/var/lib/containerd",
            "/var/lib/kubelet",
            "/var/lib/kubelet/device-plugins",
            "/var/lib/kubelet/plugins",
            "/var/lib/kubelet/plugins_registry",
            "/var/lib/kubelet/pods",
            "/var/log",
            "/var/log/containers",
            "/var/log/pods",
            "/var/run",
        ],
    ),
    (
        "File",
        &[
            "/etc/hostname",
            "/etc/hosts",
            "/etc/machine-id",
            "/etc/os-release",
            "/etc/passwd",
            "/etc/resolv.conf",
        ],
    ),
    ("Socket", &["/run/containerd/containerd.sock", "/var/run/containerd/containerd.sock"]),
    (
        "CharDevice",
        &["/dev/kmsg", "/dev/null", "/dev/random", "/dev/tty", "/dev/urandom", "/dev/zero"],
    ),
];

/// Everything of a pod's volumes that could keep it from starting.
pub(super) fn volumes(
    object: &Object,
    spec: &PodSpec,
    (objects, bound): (&Objects<'_>, &Bound<'_>),
) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    let mut doubt = |of: &Object, field: String| {
        let elsewhere = ELSEWHERE.iter().chain(&BY_DRIVER).any(|own| field.ends_with(own));
        let turn = if elsewhere { Turn::Asks } else { Turn::Waits };
        doubts.push(Caveat::about(object, of, &field, turn));
    };
    for (place, volume) in spec.volumes.iter().enumerate() {
        let source = spec.rest.at(&format!("/volumes/{place}")).unwrap_or(&Value::Null);
        // A driver that is missing the kubelet knows; here it may be brought.
        if let Some(field) = unsure(source).filter(|field| !BY_DRIVER.contains(field)) {
            doubt(object, format!("spec.volumes[{}].{field}", volume.name));
        }
        if let Some(claim) = &volume.persistent_volume_claim
            && let Some(own) = bound
                .get(&ObjectKey::new(object.meta().namespace.clone(), claim.claim_name.clone()))
            && let Some(field) = unsure(&own.to_json()["spec"])
        {
            doubt(own, format!("spec.{field}"));
        }
    }
    let scene = Scene { object, spec, objects, bound };
    for container in spec.init_containers.iter().chain(&*spec.containers) {
        for path in impossible(scene, container) {
            doubt(object, format!("spec.containers[{}].volumeMounts ({path})", container.name));
        }
    }
    for container in spec.containers.iter() {
        if let Some(path) = hidden(object, (spec, container), objects) {
            doubt(object, format!("spec.containers[{}].volumeMounts ({path})", container.name));
        }
    }
    doubts
}

/// The field of a volume's source that asks for something that may not be there.
fn unsure(source: &Value) -> Option<&'static str> {
    let text = |pointer: &str| source.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let known = ON_EVERY_MACHINE.iter().find(|(kind, _)| *kind == text("/hostPath/type"));
    let path = text("/hostPath/path");
    let missing = ["Directory", "File", "Socket", "CharDevice", "BlockDevice"]
        .contains(&text("/hostPath/type"))
        && !known
            .is_some_and(|(_, paths)| paths.contains(&path.trim_end_matches('/')) || path == "/");
    let mut all = ELSEWHERE.into_iter().chain(BY_DRIVER);
    let mut elsewhere = || all.find(|field| source.get(field).is_some());
    if missing { Some("hostPath.type") } else { elsewhere() }
}

/// The volumes of the manifests, by the claims that get them.
pub(super) type Bound<'m> = OrderedMap<ObjectKey, &'m Object>;

/// Matches all claims of the manifests with all volumes, once.
pub(super) fn bound<'m>(objects: &[&'m Object]) -> Bound<'m> {
    let claims: Vec<&PersistentVolumeClaim> =
        objects.iter().filter_map(|it| PersistentVolumeClaim::of(it)).map(AsRef::as_ref).collect();
    let volumes: Vec<(&Object, &PersistentVolume)> =
        objects.iter().filter_map(|it| Some((*it, PersistentVolume::of(it)?.as_ref()))).collect();
    let named: OrderedMap<&Str, &Object> =
        volumes.iter().map(|(object, own)| (&own.metadata.name, *object)).collect();
    let volumes: Vec<&PersistentVolume> = volumes.into_iter().map(|(_, own)| own).collect();
    let matched = match_volumes(&claims, &volumes);
    let pairs = claims.iter().zip(matched);
    let of = |(claim, volume): (&&PersistentVolumeClaim, Option<&PersistentVolume>)| {
        Some((claim.metadata.key(), *named.get(&volume?.metadata.name)?))
    };
    pairs.filter_map(of).collect()
}

/// Where a volume hides files that the image's own program needs.
fn hidden(
    object: &Object,
    (spec, container): (&PodSpec, &Container),
    objects: &Objects<'_>,
) -> Option<String> {
    let mut programs = objects.catalog.with_origin(&container.image);
    let Configuration { directory, file, includes } =
        programs.find_map(|own| own.configuration.as_ref())?;
    // Another command may need none of it.
    if !container.command.is_empty() {
        return None;
    }
    let mounts = container.volume_mounts.iter();
    let whole = mounts.filter(|mount| mount.sub_path.is_empty());
    let hides = whole.filter(|mount| {
        let path = mount.mount_path.trim_end_matches('/');
        let volume = spec.volumes.iter().find(|volume| volume.name == mount.name);
        let filled = spec
            .init_containers
            .iter()
            .any(|own| own.volume_mounts.iter().any(|it| it.name == mount.name));
        path == directory
            && !filled
            && !volume.is_some_and(|own| brings(object, own, (file, includes), objects))
    });
    hides.map(|mount| mount.mount_path.to_string()).next()
}

/// Whether a volume has the file, and what the file reads besides.
fn brings(
    object: &Object,
    volume: &Volume,
    (file, more): (&str, &str),
    objects: &Objects<'_>,
) -> bool {
    // Simplified: nobody looks into Secrets and volumes of several sources.
    if volume.secret.is_some() || volume.projected.is_some() {
        return true;
    }
    let Some(map) = &volume.config_map else { return false };
    let found = objects.named(Kind::ConfigMap, (&object.meta().namespace, &map.name));
    let Some(json) = found.map(Object::to_json) else { return false };
    let text_of = |file: &str| {
        let item = map.items.iter().find(|item| item.path == file);
        let key = item.map_or(file, |item| item.key.as_str());
        json["data"].get(key).and_then(Value::as_str).map(str::to_owned)
    };
    text_of(file).is_some_and(|text| !text.contains(more) || text_of(more).is_some())
}
