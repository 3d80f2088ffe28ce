//! The data that programs have written, by storage location.
//!
//! Nothing is ever deleted here: data is lost because nobody comes to its place any more. A new pod has
//! a new `emptyDir`, a pod on another machine finds that machine's folders, and a claim that was made
//! anew has another volume.
//!
//! Simplified: an `emptyDir` in memory outlives a restart of its machine.

use crate::api::pod_volumes::Volume;
use crate::api::volume_source::StorageMedium;
use crate::api::{
    Container, Kind, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _, Str,
    Uid,
};
use crate::kernel::OrderedMap;

use super::committed_state::Model;

/// Where a file lies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// In one life of a container: the pod, the container, its restarts.
    Container(Uid, Str, i32),
    /// In a folder that lives as long as its pod.
    Pod(Uid, Str),
    /// On the disk of a machine.
    Machine(Str),
    /// On a disk or server that belongs to no machine.
    Network(Str),
}

/// All that was written, by place and path.
#[derive(Clone, Debug, Default)]
pub struct Disks {
    files: OrderedMap<(Place, String), Str>,
    /// How many orders lie in each database.
    orders: OrderedMap<(Place, String), u64>,
}

impl Disks {
    /// A program wrote a file.
    pub(super) fn write(
        &mut self,
        model: &Model,
        (pod, container): (&ObjectKey, &Str),
        (path, text): (&Str, &Str),
    ) {
        let pod = model.get(Kind::Pod, pod).and_then(Pod::of);
        if let Some(place) = pod.and_then(|pod| place_of(model, pod, Some(container), path)) {
            self.files.insert(place, text.clone());
        }
    }

    /// A database has taken an order: it lies where its container keeps its data. Without Kubernetes that
    /// is a volume of the machine, as the course's notes set it up.
    pub(super) fn keep_order(&mut self, model: &Model, pod: &ObjectKey) {
        let place = match model.get(Kind::Pod, pod).and_then(Pod::of) {
            Some(known) => {
                let mount = known.spec.containers.first().and_then(|own| own.volume_mounts.first());
                let folder = mount.map_or("", |mount| mount.mount_path.trim_end_matches('/'));
                place_of(model, known, None, &format!("{folder}/orders"))
            }
            None => Some((Place::Machine(pod.name.clone()), String::new())),
        };
        if let Some(place) = place {
            *self.orders.entry(place).or_default() += 1;
        }
    }

    /// How many orders each database has. Where there is more than one, none of them has all.
    #[must_use]
    pub fn databases(&self) -> Vec<u64> {
        self.orders.values().copied().collect()
    }

    /// How many orders the database of a container has that was started by hand.
    #[must_use]
    pub fn orders_by_hand(&self, container: &Str) -> Option<u64> {
        self.orders.get(&(Place::Machine(container.clone()), String::new())).copied()
    }

    /// What a pod finds in a file; none: there is no such file. Without a name, its first container
    /// looks.
    #[must_use]
    pub fn read(
        &self,
        model: &Model,
        (pod, container): (&Pod, Option<&str>),
        path: &str,
    ) -> Option<&Str> {
        let container = container.map(Str::from);
        self.files.get(&place_of(model, pod, container.as_ref(), path)?)
    }
}

/// Where the file of a container lies in truth; none when nobody can write there.
fn place_of(
    model: &Model,
    pod: &Pod,
    container: Option<&Str>,
    path: &str,
) -> Option<(Place, String)> {
    let all = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let mut all = all.filter(|own| container.is_none_or(|name| own.name == *name));
    let container: &Container = all.next()?;
    let uid = pod.metadata.uid;
    let inside = |mount: &str| {
        let mount = mount.trim_end_matches('/');
        path.strip_prefix(mount).filter(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let mounts = container.volume_mounts.iter();
    let found = mounts.filter_map(|mount| Some((mount, inside(&mount.mount_path)?)));
    let Some((mount, rest)) = found.min_by_key(|(_, rest)| rest.len()) else {
        let mut statuses = pod.status.container_statuses.iter();
        let status = statuses.find(|own| own.name == container.name);
        let life = status.map_or(0, |own| own.restart_count);
        return Some((Place::Container(uid, container.name.clone(), life), path.to_owned()));
    };
    let (number, volume) =
        pod.spec.volumes.iter().enumerate().find(|(_, own)| own.name == mount.name)?;
    let below = |root: &str| {
        let parts = [root, &mount.sub_path, rest].into_iter().flat_map(|part| part.split('/'));
        let parts: Vec<&str> = parts.filter(|part| !part.is_empty()).collect();
        parts.join("/")
    };
    if let Some(claim) = volume.claim_of(&pod.metadata.name) {
        let medium = medium_of(model, &pod.metadata.namespace, &claim)?;
        return Some(match medium {
            StorageMedium::Machine(root) => {
                (Place::Machine(pod.spec.node_name.clone()), below(&root))
            }
            StorageMedium::Server(name) => (Place::Network(name), below("")),
            StorageMedium::Disk { driver, handle } => {
                (Place::Network(format!("{driver}:{handle}").into()), below(""))
            }
        });
    }
    let text = |field: &str| {
        pod.spec.rest.at(&format!("/volumes/{number}/{field}")).and_then(|own| own.as_str())
    };
    if let Some(root) = text("hostPath/path") {
        return Some((Place::Machine(pod.spec.node_name.clone()), below(root)));
    }
    if let Some(root) = text("nfs/path") {
        let server = text("nfs/server").unwrap_or_default();
        return Some((Place::Network(format!("{server}:{root}").into()), below("")));
    }
    let Volume { config_map, secret, projected, .. } = volume;
    let is_read_only = config_map.is_some() || secret.is_some() || projected.is_some();
    (!is_read_only).then(|| (Place::Pod(uid, volume.name.clone()), below("")))
}

fn medium_of(model: &Model, namespace: &Str, claim: &Str) -> Option<StorageMedium> {
    let key = ObjectKey::new(namespace.clone(), claim.clone());
    let claim = PersistentVolumeClaim::of(model.get(Kind::PersistentVolumeClaim, &key)?)?;
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    let volume = PersistentVolume::of(model.get(Kind::PersistentVolume, &key)?)?;
    Some(volume.medium())
}
