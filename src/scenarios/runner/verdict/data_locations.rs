//! Finds the directories in which a container keeps data that outlives its pod.

use crate::api::pod_volumes::VolumeMount;
use crate::api::{Container, Kind, ObjectKey, Pod, Str};
use crate::images::Catalog;
use crate::images::commands::{
    data_directories, has_database_files, is_database_server, with_predicted_server,
};

use super::open_questions::object_name;

/// A volume that outlives a pod.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum DataVolume {
    Claim(ObjectKey),
    HostPath { node: Str, path: Str },
}

impl DataVolume {
    fn of_mount(pod: &Pod, mount: &VolumeMount) -> Option<DataVolume> {
        let index = pod.spec.volumes.iter().position(|volume| volume.name == mount.name)?;
        if let Some(source) = &pod.spec.volumes[index].persistent_volume_claim {
            let key = ObjectKey::new(&pod.metadata.namespace, &source.claim_name);
            return Some(DataVolume::Claim(key));
        }
        let path = pod.spec.rest.at(&format!("/volumes/{index}/hostPath/path"))?.as_str()?;
        Some(DataVolume::HostPath { node: pod.spec.node_name.clone(), path: path.into() })
    }

    /// The volume's name in a message.
    pub(super) fn name(&self) -> String {
        match self {
            DataVolume::Claim(key) => object_name(Kind::PersistentVolumeClaim, key),
            DataVolume::HostPath { node, path } => format!("hostPath {node}:{path}"),
        }
    }
}

/// Where a container keeps data.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct DataLocation {
    pub(super) volume: DataVolume,
    /// The segments of the directory's path within the volume.
    directory: Vec<Str>,
    /// The `mountPath`, or `None` if Prova knows the data directory. Without that knowledge, any change of
    /// `mountPath` counts as moving the data.
    mount_path: Option<Vec<Str>>,
    /// Whether the mount has a `subPathExpr`, which usually gives each pod its own directory.
    pub(super) has_sub_path_expr: bool,
}

impl DataLocation {
    pub(super) fn is_on_claim(&self) -> bool {
        matches!(self.volume, DataVolume::Claim(_))
    }
}

fn path_segments(path: &str) -> Vec<Str> {
    path.split('/').filter(|segment| !segment.is_empty()).map(Str::from).collect()
}

/// The places where a container keeps data, and whether they are those of a known database. `position` is the
/// container's index in `spec.containers`.
pub(super) fn data_locations(
    catalog: &Catalog,
    pod: &Pod,
    container: &Container,
    position: usize,
) -> (Vec<DataLocation>, bool) {
    let mut mounts = Vec::new();
    for (number, mount) in container.volume_mounts.iter().enumerate() {
        let Some(volume) = DataVolume::of_mount(pod, mount) else { continue };
        let expression = format!("/containers/{position}/volumeMounts/{number}/subPathExpr");
        mounts.push(DataLocation {
            volume,
            directory: path_segments(&mount.sub_path),
            mount_path: Some(path_segments(&mount.mount_path)),
            has_sub_path_expr: pod.spec.rest.at(&expression).is_some(),
        });
    }
    if mounts.is_empty() || !has_database_files(catalog, container) {
        mounts.retain(DataLocation::is_on_claim);
        return (mounts, false);
    }
    // A script may pass the directory to the server that it starts.
    let server = with_predicted_server(catalog, container);
    let directories = data_directories(catalog, &server).unwrap_or_default();
    let mut known = Vec::new();
    for path in directories.iter().map(|directory| path_segments(directory)) {
        known.extend(mounts.iter().filter_map(|mount| {
            let rest = path.strip_prefix(mount.mount_path.as_deref()?)?;
            let directory = [mount.directory.as_slice(), rest].concat();
            Some(DataLocation { directory, mount_path: None, ..mount.clone() })
        }));
    }
    if !known.is_empty() {
        return (known, true);
    }
    // A setting that Prova cannot read may have moved a server's data to any of its claims. A `hostPath` counts only
    // if the server has no claim, because it often holds something else, such as the node's time zone.
    if mounts.iter().any(DataLocation::is_on_claim) || !directories.is_empty() {
        mounts.retain(DataLocation::is_on_claim);
    }
    (mounts, directories.is_empty() || is_database_server(catalog, &server))
}

/// Whether a container of a database's image may run the server. Prova cannot read a script inside the image, so
/// a port or a readiness probe counts too.
pub(super) fn may_run_server(catalog: &Catalog, container: &Container) -> bool {
    is_database_server(catalog, &with_predicted_server(catalog, container))
        || !container.ports.is_empty()
        || container.readiness_probe.is_some()
}
