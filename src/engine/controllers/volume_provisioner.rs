//! External provisioner: provisions volumes for claims and deletes them again.
//!
//! It stands for the program that a StorageClass names. Making and deleting takes time.
//!
//! Soft state: since when each volume is being made or deleted.
//!
//! Simplified: upstream each driver has a program of its own, which runs in a pod; here one works for
//! all of them beside the controllers, and knows of each driver only whether it has folders of the
//! machines, disks of a zone or a server. It runs out of space only where a CSIStorageCapacity says so.
//! Source: kubernetes-csi/external-provisioner:pkg/controller/controller.go,
//! rancher/local-path-provisioner:provisioner.go.

mod capacity;

use serde_json::{Map, Value, json};

use crate::api::labels::Operator;
use crate::api::persistent_volume::{
    PROVISIONED_BY, PersistentVolumeSpec, RELEASED, VolumeNodeAffinity,
};
use crate::api::persistent_volume_claim::{PROVISIONER, SELECTED_NODE};
use crate::api::pod::{NodeSelector, NodeSelectorTerm};
use crate::api::storage_class::HOST_PATH;
use crate::api::volume_source::{
    HostPathVolumeSource, NfsVolumeSource, csi_source, is_file_server_driver,
};
use crate::api::well_known_constants::{LABEL_HOSTNAME, LABEL_ZONE};
use crate::api::{
    Kind, LabelRequirement, Node, ObjectKey, ObjectMeta, PersistentVolume, PersistentVolumeClaim,
    Resource as _, StorageClass, Str, Time, Uid,
};
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Part, Patch};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, Voice, is_failure};
use super::informers::Change;

#[doc(hidden)]
pub use crate::aliases::controllers_volume_provisioner::*;

/// How long it takes to make or delete a volume.
///
/// Simplified: the usual time of a cloud's disk, and of the helper pod that makes a folder.
pub const WORK_TIME: Span = Span::secs(3);
/// First and longest wait after a failure; each wait is twice as long as the last.
/// Source: kubernetes-csi/external-provisioner:cmd/csi-provisioner `--retry-interval-start`
/// `--retry-interval-max`.
const RETRY: (Span, Span) = (Span::secs(1), Span::mins(5));
/// The same of who makes folders on machines.
/// Source: kubernetes-sigs/sig-storage-lib-external-provisioner:controller/controller.go
/// `NewProvisionController`.
const RETRY_ON_MACHINES: (Span, Span) = (Span::secs(15), Span::secs(1000));

/// The file system on a new disk whose class names none.
///
/// Simplified: the default of AWS stands for the drivers of all disks.
/// Source: kubernetes-sigs/aws-ebs-csi-driver:charts/aws-ebs-csi-driver/templates/controller.yaml
/// (`--default-fstype=ext4`).
const DEFAULT_FILE_SYSTEM: &str = "ext4";

/// What real provisioners put on their volumes; clusters that were there before may have it.
const FINALIZER: Str = arcstr::literal!("external-provisioner.volume.kubernetes.io/finalizer");

/// Drivers of disks that only one machine can have at a time.
const SINGLE: [&str; 3] = ["disk.csi.azure.com", "ebs.csi.aws.com", "pd.csi.storage.gke.io"];

/// The provisioner of all drivers.
#[derive(Clone, Debug, Default)]
pub struct VolumeProvisioner {
    since: OrderedMap<Uid, Time>,
    /// The wait after the last failure of each claim.
    delays: OrderedMap<Uid, Span>,
}

/// A claim that wants a volume, or a volume that nobody wants.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// A claim.
    Claim(ObjectKey),
    /// A volume.
    Volume(ObjectKey),
}

/// What the calls under way are for.
#[derive(Clone, Debug)]
pub enum Phase {
    /// The driver's room is written; these calls follow, which delete that volume if one is named.
    Room(Vec<ApiCall>, Option<Uid>),
    /// A volume is written, or this one is deleted.
    Volume(Option<Uid>),
}

/// Makes calls about a volume, after the one about the driver's room if there is one.
fn after(room: Option<ApiCall>, calls: Vec<ApiCall>, deleted: Option<Uid>) -> Plan<Phase> {
    match room {
        Some(call) => Plan::then(vec![call], Phase::Room(calls, deleted)),
        None => Plan::then(calls, Phase::Volume(deleted)),
    }
}

impl VolumeProvisioner {
    /// How much of the work is left, from the first look on; and whether this is the first.
    fn left(&mut self, of: Uid, now: Time) -> (Span, bool) {
        let first = !self.since.contains_key(&of);
        let since = *self.since.entry(of).or_insert(now);
        (WORK_TIME.saturating_sub(now.0.since(since.0)), first)
    }

    /// How long a claim waits after one more failure.
    fn delay(&mut self, claim: Uid, class: &StorageClass) -> Span {
        let (first, longest) = if class.is_on_machines() { RETRY_ON_MACHINES } else { RETRY };
        let known = self.delays.get(&claim).copied();
        let delay = known.map_or(first, |last| (last * 2).min(longest));
        self.delays.insert(claim, delay);
        delay
    }

    fn make(&mut self, view: &View<'_>, claim: &PersistentVolumeClaim) -> Plan<Phase> {
        let meta = &claim.metadata;
        let class = view.caches.get::<StorageClass>(&ObjectKey::new("", claim.class()));
        let asked = meta.annotations.get(&PROVISIONER);
        let class = class.filter(|own| asked == Some(&own.driver()));
        let Some(class) = class.filter(|_| claim.spec.volume_name.is_empty()) else {
            self.since.remove(&meta.uid);
            return Plan::done();
        };
        let node = meta.annotations.get(&SELECTED_NODE);
        let node = node.map(|name| view.caches.get::<Node>(&ObjectKey::new("", name.clone())));
        if node.is_none() && class.waits() || node == Some(None) {
            return Plan::done();
        }
        let name = Str::from(format!("pvc-{}", meta.uid));
        if view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone())).is_some() {
            return Plan::done();
        }
        let mut voice = Voice::about(Kind::PersistentVolumeClaim, meta);
        if class.is_on_machines() && claim.spec.volume_mode == "Block" {
            let driver = &class.provisioner;
            let why = format!("{driver} does not support block volume provisioning");
            voice.warn("ProvisioningFailed", why);
            return Plan::done().saying(voice.take());
        }
        let (left, first) = self.left(meta.uid, view.now);
        if first {
            let key = claim.key();
            let doing = format!("External provisioner is provisioning volume for claim \"{key}\"");
            voice.say("Provisioning", doing);
        }
        if !left.is_zero() {
            return Plan::done_until(left).saying(voice.take());
        }
        self.since.remove(&meta.uid);
        let node = node.flatten().map(AsRef::as_ref);
        let mut volume = volume(view, name.clone(), (claim, class), node);
        volume.set_claim_ref(meta);
        let refused = refusal(class, claim, node.is_some());
        let taken = match refused.map_or_else(|| capacity::take(view, &mut volume, node), Err) {
            Ok(taken) => taken,
            Err(why) => return self.fail((claim, class), why, voice),
        };
        self.delays.remove(&meta.uid);
        voice.say("ProvisioningSucceeded", format!("Successfully provisioned volume {name}"));
        after(taken, vec![ApiCall::Create { object: volume.into() }], None).saying(voice.take())
    }

    /// The driver has refused. Where it has no room near the chosen node, the scheduler shall choose again.
    fn fail(
        &mut self,
        (claim, class): (&PersistentVolumeClaim, &StorageClass),
        why: &str,
        mut voice: Voice,
    ) -> Plan<Phase> {
        let name = &class.metadata.name;
        voice.warn(
            "ProvisioningFailed",
            format!("failed to provision volume with StorageClass \"{name}\": {why}"),
        );
        if why == capacity::EXHAUSTED && class.waits() {
            let patch = Box::new(Patch::Annotations(vec![(SELECTED_NODE, None)]));
            let call =
                ApiCall::Patch { kind: Kind::PersistentVolumeClaim, key: claim.key(), patch };
            return Plan::last(vec![call]).saying(voice.take());
        }
        Plan::done_until(self.delay(claim.metadata.uid, class)).saying(voice.take())
    }

    /// A claim wants more than its volume holds.
    ///
    /// Simplified: the resizer and the file system are one.
    /// Source: kubernetes-csi/external-resizer:pkg/controller/controller.go.
    fn grow(&mut self, view: &View<'_>, claim: &PersistentVolumeClaim) -> Plan<Phase> {
        let key = ObjectKey::new("", claim.spec.volume_name.clone());
        let Some(volume) = view.caches.get::<PersistentVolume>(&key) else { return Plan::done() };
        let wanted = claim.spec.resources.requests.get("storage").copied();
        let held = volume.spec.capacity.get("storage").copied();
        let ours = volume.metadata.annotations.get(&PROVISIONED_BY).is_some();
        let Some(wanted) = wanted.filter(|own| ours && held.is_some_and(|it| it.nano < own.nano))
        else {
            self.since.remove(&claim.metadata.uid);
            return Plan::done();
        };
        let mut voice = Voice::about(Kind::PersistentVolumeClaim, &claim.metadata);
        let (left, first) = self.left(claim.metadata.uid, view.now);
        if first {
            voice.say("Resizing", format!("External resizer is resizing volume {}", key.name));
        }
        if !left.is_zero() {
            return Plan::done_until(left).saying(voice.take());
        }
        self.since.remove(&claim.metadata.uid);
        voice.say("VolumeResizeSuccessful", "Resize volume succeeded");
        let mut volume = PersistentVolume::clone(volume);
        volume.spec.capacity.insert(arcstr::literal!("storage"), wanted);
        let call = ApiCall::Update { object: volume.into(), part: Part::Main };
        after(None, vec![call], None).saying(voice.take())
    }

    fn delete(&mut self, view: &View<'_>, volume: &PersistentVolume) -> Plan<Phase> {
        let (meta, spec) = (&volume.metadata, &volume.spec);
        let ours = meta.annotations.get(&PROVISIONED_BY).is_some()
            && spec.persistent_volume_reclaim_policy == "Delete"
            && volume.status.phase == RELEASED;
        if !ours || meta.is_terminating() {
            self.since.remove(&meta.uid);
            return Plan::done();
        }
        if view.caches.attachments_of(&meta.name).next().is_some() {
            return Plan::done_until(WORK_TIME);
        }
        let (left, _) = self.left(meta.uid, view.now);
        if !left.is_zero() {
            return Plan::done_until(left);
        }
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let (kind, key) = (Kind::PersistentVolume, volume.key());
        let mut calls = vec![ApiCall::Delete { kind, key: key.clone(), options }];
        if meta.finalizers.contains(&FINALIZER) {
            let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
            calls.push(ApiCall::Patch { kind, key, patch });
        }
        after(capacity::give_back(view, volume), calls, Some(meta.uid))
    }
}

/// Why a driver refuses to make the volume; none when it makes it. `has_node`: the scheduler has chosen a
/// node for the claim (annotation `selected-node`).
///
/// Source: rancher/local-path-provisioner:provisioner.go `provisionFor`;
/// kubernetes-csi/external-provisioner:pkg/controller/controller.go `prepareProvision`;
/// kubernetes-csi/csi-driver-nfs:pkg/nfs/controllerserver.go `isValidVolumeCapabilities`.
fn refusal(
    class: &StorageClass,
    claim: &PersistentVolumeClaim,
    has_node: bool,
) -> Option<&'static str> {
    let (driver, selects) = (class.driver(), claim.spec.selector.is_some());
    if driver == HOST_PATH {
        None
    } else if class.is_on_machines() {
        if selects {
            Some("claim.Spec.Selector is not supported")
        } else if claim.is_shared() {
            Some("NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes")
        } else {
            (!has_node).then_some("configuration error, no node was specified")
        }
    } else if selects {
        Some("claim Selector is not supported")
    } else if claim.is_shared() && SINGLE.contains(&driver.as_str()) {
        Some(
            "rpc error: code = InvalidArgument desc = Volume capabilities not supported: only \
             ReadWriteOnce is",
        )
    } else if is_file_server_driver(&driver) && claim.spec.volume_mode == "Block" {
        Some("rpc error: code = InvalidArgument desc = block volume capability not supported")
    } else {
        None
    }
}

/// Fields of a new volume's `spec` that the types here leave out: the name of its VolumeAttributesClass, and
/// the file system of a disk (`csi.fsType`).
///
/// Source: kubernetes-csi/external-provisioner:pkg/controller/controller.go `Provision` (`fsType`).
fn unread(claim: &PersistentVolumeClaim, class: &StorageClass) -> Option<Value> {
    let mut spec = Map::new();
    if let Some(name) = claim.metadata.rest.at("/spec/volumeAttributesClassName") {
        spec.insert("volumeAttributesClassName".to_owned(), name.clone());
    }
    if class.is_zonal() && claim.spec.volume_mode != "Block" {
        let wanted = class.metadata.rest.at("/parameters/csi.storage.k8s.io~1fstype");
        let kind = wanted.cloned().unwrap_or_else(|| DEFAULT_FILE_SYSTEM.into());
        spec.insert("csi".to_owned(), json!({"fsType": kind}));
    }
    (!spec.is_empty()).then_some(Value::Object(spec))
}

/// The volume for a claim; `node` is where its first pod shall run.
///
/// Simplified: whoever is neither a CSI driver nor makes folders on machines has a file server; the volume
/// of a CSI driver that has taken over from a part of Kubernetes is not written in the old form.
fn volume(
    view: &View<'_>,
    name: Str,
    (claim, class): (&PersistentVolumeClaim, &StorageClass),
    node: Option<&Node>,
) -> PersistentVolume {
    let (meta, wanted) = (&claim.metadata, &claim.spec);
    let mut metadata = ObjectMeta::named("", name.clone());
    metadata.annotations = metadata.annotations.with(PROVISIONED_BY, class.provisioner.clone());
    metadata.rest.set("spec", unread(claim, class));
    let mut spec = PersistentVolumeSpec {
        capacity: wanted.resources.requests.clone(),
        access_modes: wanted.access_modes.clone(),
        storage_class_name: class.metadata.name.clone(),
        persistent_volume_reclaim_policy: class.reclaim_policy.clone(),
        volume_mode: wanted.volume_mode.clone(),
        ..PersistentVolumeSpec::default()
    };
    let near = if class.provisioner == HOST_PATH {
        let path = format!("/tmp/hostpath-provisioner/{}/{}", meta.namespace, meta.name);
        spec.host_path = Some(HostPathVolumeSource { path: path.into(), kind: Str::new() });
        None
    } else if class.is_on_machines() {
        let path = format!("/opt/local-path-provisioner/{name}_{}_{}", meta.namespace, meta.name);
        let kind = arcstr::literal!("DirectoryOrCreate");
        spec.host_path = Some(HostPathVolumeSource { path: path.into(), kind });
        let host = node.and_then(|node| node.metadata.labels.get(&LABEL_HOSTNAME));
        host.map(|host| (LABEL_HOSTNAME, host.clone()))
    } else if let Some((server, _)) = class.driver().split_once('/') {
        let path = format!("/{name}").into();
        spec.nfs = Some(NfsVolumeSource { server: server.into(), path });
        None
    } else {
        spec.csi = csi_source(class.driver(), name);
        let zone = || zone(view, class, claim, node);
        class.is_zonal().then(zone).flatten().map(|zone| (LABEL_ZONE, zone))
    };
    spec.node_affinity = near.map(|(key, value)| only_where(key, value));
    PersistentVolume { metadata, spec, ..PersistentVolume::default() }
}

/// The zone of a new disk: that of the pod's machine; without one, claims are spread over the zones
/// by their names and numbers.
///
/// Source: kubernetes-csi/external-provisioner:pkg/controller/topology.go.
fn zone(
    view: &View<'_>,
    class: &StorageClass,
    claim: &PersistentVolumeClaim,
    node: Option<&Node>,
) -> Option<Str> {
    if let Some(node) = node {
        return node.metadata.labels.get(&LABEL_ZONE).cloned();
    }
    let zones: OrderedSet<&Str> = if class.allowed_topologies.is_empty() {
        view.caches.zones().names().collect()
    } else {
        let nodes = view.caches.all::<Node>().iter().map(|node| &node.metadata.labels);
        let allowed = nodes.filter(|labels| class.allows(labels));
        allowed.filter_map(|labels| labels.get(&LABEL_ZONE)).collect()
    };
    let name = claim.metadata.name.as_str();
    let (start, number) = name.rsplit_once('-').unwrap_or((name, ""));
    let number: usize = number.parse().unwrap_or_default();
    let hash = start.bytes().fold(0usize, |hash, byte| {
        hash.wrapping_mul(31).wrapping_add(usize::from(byte)) % 1_000_003
    });
    zones.iter().nth((hash + number).checked_rem(zones.len())?).map(|zone| (*zone).clone())
}

/// Only machines whose label has this value.
fn only_where(key: Str, value: Str) -> VolumeNodeAffinity {
    let requirement = LabelRequirement { key, operator: Operator::In, values: vec![value] };
    let term =
        NodeSelectorTerm { match_expressions: vec![requirement], ..NodeSelectorTerm::default() };
    VolumeNodeAffinity { required: Some(NodeSelector { node_selector_terms: vec![term] }) }
}

impl Controller for VolumeProvisioner {
    type Key = Key;
    type Progress = Phase;

    const NAME: &'static str = "external-provisioner";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        VolumeProvisioner::default()
    }

    /// Source: kubernetes-csi/external-provisioner:cmd/csi-provisioner `--worker-threads`.
    fn workers(_config: &Config) -> u32 {
        100
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, Key>) {
        let Some(new) = &change.new else {
            if let Some(gone) = &change.old {
                self.delays.remove(&gone.meta().uid);
            }
            return;
        };
        if let Some(claim) = PersistentVolumeClaim::of(new) {
            if claim.metadata.annotations.get(&PROVISIONER).is_some() {
                queue.add(Key::Claim(change.key()));
            }
        } else if PersistentVolume::of(new).is_some_and(|own| own.status.phase == RELEASED) {
            queue.add(Key::Volume(change.key()));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Key) -> Plan<Phase> {
        match key {
            Key::Claim(key) => match view.caches.get::<PersistentVolumeClaim>(key) {
                Some(claim) if claim.is_bound() => self.grow(view, claim),
                Some(claim) => self.make(view, claim),
                None => Plan::done(),
            },
            Key::Volume(key) => match view.caches.get::<PersistentVolume>(key) {
                Some(volume) => self.delete(view, volume),
                None => Plan::done(),
            },
        }
    }

    fn resume(&mut self, _: &View<'_>, _: &Key, doing: Phase, answers: Vec<Answer>) -> Plan<Phase> {
        if answers.iter().any(is_failure) {
            return super::made_or_there(&answers);
        }
        match doing {
            Phase::Room(calls, deleted) => return after(None, calls, deleted),
            Phase::Volume(Some(uid)) => drop(self.since.remove(&uid)),
            Phase::Volume(None) => {}
        }
        Plan::done()
    }
}

#[cfg(test)]
mod tests;
