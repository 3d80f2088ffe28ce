//! The data that programs have written, by storage location.
//!
//! Nothing is ever deleted; data is lost when its location becomes unreachable. A new pod has a new
//! `emptyDir`, a pod on another node sees that node's directories, and a recreated claim has a different
//! volume.
//!
//! Simplified: an `emptyDir` in memory outlives a restart of its machine.

use crate::api::pod_volumes::Volume;
use crate::api::volume_source::StorageMedium;
use crate::api::{
    Container, Kind, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _, Str,
    Uid,
};
use crate::cluster::Cluster;
use crate::kernel::OrderedMap;

use super::committed_state::CommittedState;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum StorageLocation {
    /// A container's writable layer: the pod UID, container name and restart count.
    Container(Uid, Str, i32),
    /// A volume with the lifetime of its pod.
    Pod(Uid, Str),
    /// The data is stored on a machine's local disk.
    Machine(Str),
    /// A network disk or file server.
    Network(Str),
}

type ImageVolumes = OrderedMap<Str, Vec<String>>;

/// All written files, by storage location and path.
#[derive(Clone, Debug, Default)]
pub struct WrittenFileStore {
    files: OrderedMap<(StorageLocation, String), Str>,
    /// The number of orders in each database.
    orders: OrderedMap<(StorageLocation, String), u64>,
    /// The `VOLUME`s of the images of the pods that wrote a file or stored an order.
    image_volumes: ImageVolumes,
}

impl WrittenFileStore {
    fn record_image_volumes(&mut self, world: &Cluster, pod: &Pod) {
        for Container { image, .. } in pod.spec.containers.iter() {
            if !self.image_volumes.contains_key(image)
                && let Some(runtime) = world.runtime(&pod.spec.node_name)
            {
                self.image_volumes.insert(image.clone(), runtime.image_volumes(image));
            }
        }
    }

    /// Records a file written by a container.
    pub(super) fn record_file_write(
        &mut self,
        (world, model): (&Cluster, &CommittedState),
        pod: &ObjectKey,
        container: &Str,
        path: &Str,
        text: &Str,
    ) {
        let Some(pod) = model.get(Kind::Pod, pod).and_then(Pod::of) else { return };
        self.record_image_volumes(world, pod);
        if let Some(location) =
            resolve_location(model, &self.image_volumes, pod, Some(container), path)
        {
            self.files.insert(location, text.clone());
        }
    }

    /// Records a customer order in the database container's data volume. In scenarios without Kubernetes this
    /// is a host volume, as in the course notes.
    pub(super) fn record_order(
        &mut self,
        (world, model): (&Cluster, &CommittedState),
        pod: &ObjectKey,
    ) {
        let location = match model.get(Kind::Pod, pod).and_then(Pod::of) {
            Some(stored) => {
                self.record_image_volumes(world, stored);
                let container = stored.spec.containers.first();
                let folder = container.map_or("", |spec| data_directory(spec, &self.image_volumes));
                resolve_location(
                    model,
                    &self.image_volumes,
                    stored,
                    None,
                    &format!("{folder}/orders"),
                )
            }
            None => Some((StorageLocation::Machine(pod.name.clone()), String::new())),
        };
        if let Some(location) = location {
            *self.orders.entry(location).or_default() += 1;
        }
    }

    /// Returns the number of customer orders in each database. If there are several databases, each one holds
    /// only some of the orders.
    pub fn databases(&self) -> Vec<u64> {
        self.orders.values().copied().collect()
    }

    /// The number of orders in the database of a manually started container.
    pub fn orders_by_hand(&self, container: &Str) -> Option<u64> {
        self.orders.get(&(StorageLocation::Machine(container.clone()), String::new())).copied()
    }

    /// Reads a file from a container's file system, using the pod's first container by default. Returns
    /// `None` if the file does not exist.
    pub fn read(
        &self,
        model: &CommittedState,
        (pod, container): (&Pod, Option<&str>),
        path: &str,
    ) -> Option<&Str> {
        let container = container.map(Str::from);
        self.files.get(&resolve_location(
            model,
            &self.image_volumes,
            pod,
            container.as_ref(),
            path,
        )?)
    }
}

/// The directory in which a database keeps its orders. It is the container's first mount, unless a volume is
/// mounted above the image's `VOLUME`, and neither a variable nor an argument moves the data into that volume.
fn data_directory<'c>(container: &'c Container, image_volumes: &'c ImageVolumes) -> &'c str {
    let mounts =
        || container.volume_mounts.iter().map(|mount| mount.mount_path.trim_end_matches('/'));
    let is_within = |path: &str, directory: &str| {
        path.strip_prefix(directory).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let declared = || image_volumes.get(&container.image).into_iter().flatten().map(String::as_str);
    let is_mounted = declared().any(|volume| mounts().any(|mount| is_within(mount, volume)));
    let above = declared()
        .find_map(|volume| Some((volume, mounts().find(|mount| is_within(volume, mount))?)));
    let Some((volume, mount)) = above.filter(|_| !is_mounted) else {
        return mounts().next().unwrap_or_default();
    };
    let values = container.env.iter().map(|variable| &variable.value);
    let texts = values.chain(&container.command).chain(&container.args);
    let mut words = texts.flat_map(|text| text.split(['=', ' ']));
    words.find(|word| is_within(word, mount)).unwrap_or(volume)
}

/// Resolves a container path to its storage location. Returns `None` if it is not writable.
fn resolve_location(
    model: &CommittedState,
    image_volumes: &ImageVolumes,
    pod: &Pod,
    container: Option<&Str>,
    path: &str,
) -> Option<(StorageLocation, String)> {
    let containers = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let mut containers = containers.filter(|spec| container.is_none_or(|name| spec.name == *name));
    let container: &Container = containers.next()?;
    let uid = pod.metadata.uid;
    let relative_to = |mount: &str| {
        let mount = mount.trim_end_matches('/');
        path.strip_prefix(mount).filter(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let mounts = container.volume_mounts.iter();
    let matching = mounts.filter_map(|mount| Some((mount, relative_to(&mount.mount_path)?)));
    let declared = image_volumes.get(&container.image).into_iter().flatten();
    let hiding = declared.filter_map(|volume| relative_to(volume)).map(str::len).min();
    let matching = matching.filter(|(_, rest)| hiding.is_none_or(|length| rest.len() <= length));
    let Some((mount, rest)) = matching.min_by_key(|(_, rest)| rest.len()) else {
        let mut statuses = pod.status.container_statuses.iter();
        let status = statuses.find(|status| status.name == container.name);
        let restarts = status.map_or(0, |status| status.restart_count);
        return Some((
            StorageLocation::Container(uid, container.name.clone(), restarts),
            path.to_owned(),
        ));
    };
    let (index, volume) =
        pod.spec.volumes.iter().enumerate().find(|(_, volume)| volume.name == mount.name)?;
    let path_under = |root: &str| {
        let parts = [root, &mount.sub_path, rest].into_iter().flat_map(|part| part.split('/'));
        let parts: Vec<&str> = parts.filter(|part| !part.is_empty()).collect();
        parts.join("/")
    };
    if let Some(claim) = volume.claim_of(&pod.metadata.name) {
        let medium = claim_medium(model, &pod.metadata.namespace, &claim)?;
        return Some(match medium {
            StorageMedium::Machine(root) => {
                (StorageLocation::Machine(pod.spec.node_name.clone()), path_under(&root))
            }
            StorageMedium::Server(name) => (StorageLocation::Network(name), path_under("")),
            StorageMedium::Disk { driver, handle } => {
                (StorageLocation::Network(format!("{driver}:{handle}").into()), path_under(""))
            }
        });
    }
    let text = |field: &str| {
        pod.spec.rest.at(&format!("/volumes/{index}/{field}")).and_then(|value| value.as_str())
    };
    if let Some(root) = text("hostPath/path") {
        return Some((StorageLocation::Machine(pod.spec.node_name.clone()), path_under(root)));
    }
    if let Some(root) = text("nfs/path") {
        let server = text("nfs/server").unwrap_or_default();
        return Some((StorageLocation::Network(format!("{server}:{root}").into()), path_under("")));
    }
    let Volume { config_map, secret, projected, .. } = volume;
    let is_read_only = config_map.is_some() || secret.is_some() || projected.is_some();
    (!is_read_only).then(|| (StorageLocation::Pod(uid, volume.name.clone()), path_under("")))
}

fn claim_medium(model: &CommittedState, namespace: &Str, claim: &Str) -> Option<StorageMedium> {
    let key = ObjectKey::new(namespace.clone(), claim.clone());
    let claim = PersistentVolumeClaim::of(model.get(Kind::PersistentVolumeClaim, &key)?)?;
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    let volume = PersistentVolume::of(model.get(Kind::PersistentVolume, &key)?)?;
    Some(volume.medium())
}
