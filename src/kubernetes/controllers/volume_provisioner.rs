//! External provisioner: creates volumes for claims and deletes released volumes.
//!
//! This controller simulates the provisioner specified in a StorageClass. Creating or deleting a volume takes
//! simulated time.
//!
//! Soft state: the start time of each operation is kept only in memory.
//!
//! Simplified: upstream, each driver runs in its own pod. Here one controller serves all drivers and only
//! distinguishes node-local directories, zonal disks and file servers. Capacity is unlimited unless a
//! CSIStorageCapacity exists.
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
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, Patch};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan, is_failure,
};
use super::informers::InformerEvent;

/// How long it takes to create or delete a volume.
///
/// Simplified: a typical duration for a cloud disk or a local-path helper pod.
pub const PROVISION_DURATION: Span = Span::secs(3);
/// The initial and maximum delay of the exponential backoff.
/// Source: kubernetes-csi/external-provisioner:cmd/csi-provisioner `--retry-interval-start`
/// `--retry-interval-max`.
const CSI_BACKOFF: (Span, Span) = (Span::secs(1), Span::mins(5));
/// The backoff of node-local provisioners.
/// Source: kubernetes-sigs/sig-storage-lib-external-provisioner:controller/controller.go
/// `NewProvisionController`.
const LOCAL_PATH_BACKOFF: (Span, Span) = (Span::secs(15), Span::secs(1000));

/// The file system used when the StorageClass does not specify one.
///
/// Simplified: the AWS default is used for all disk drivers.
/// Source: kubernetes-sigs/aws-ebs-csi-driver:charts/aws-ebs-csi-driver/templates/controller.yaml
/// (`--default-fstype=ext4`).
const DEFAULT_FILE_SYSTEM: &str = "ext4";

/// The finalizer that real provisioners add. Imported volumes may have it.
const FINALIZER: Str = arcstr::literal!("external-provisioner.volume.kubernetes.io/finalizer");

/// Drivers whose disks attach to only one node at a time.
const SINGLE_NODE_DRIVERS: [&str; 3] =
    ["disk.csi.azure.com", "ebs.csi.aws.com", "pd.csi.storage.gke.io"];

/// Simulates the external provisioners of all drivers.
#[derive(Clone, Debug, Default)]
pub struct VolumeProvisioner {
    started_at: OrderedMap<Uid, Time>,
    /// The current backoff of each claim.
    delays: OrderedMap<Uid, Span>,
}

/// A claim to provision or a released volume to delete.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProvisionerKey {
    Claim(ObjectKey),
    Volume(ObjectKey),
}

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
pub enum ProvisionerPhase {
    /// The controller is updating the CSIStorageCapacity. The fields are the API calls to make next and, if
    /// those calls delete a volume, its UID.
    Room(Vec<ApiCall>, Option<Uid>),
    /// The controller is writing a PersistentVolume or, if a UID is given, deleting the volume with that UID.
    Volume(Option<Uid>),
}

/// Sends the capacity update first, if any, and then `calls`.
fn plan_calls_after_capacity_update(
    capacity_call: Option<ApiCall>,
    calls: Vec<ApiCall>,
    deleted: Option<Uid>,
) -> ReconcilePlan<ProvisionerPhase> {
    match capacity_call {
        Some(call) => ReconcilePlan::then(vec![call], ProvisionerPhase::Room(calls, deleted)),
        None => ReconcilePlan::then(calls, ProvisionerPhase::Volume(deleted)),
    }
}

impl VolumeProvisioner {
    /// The operation's remaining time, and whether it has just started.
    fn start_or_poll_operation(&mut self, uid: Uid, now: Time) -> (Span, bool) {
        let first = !self.started_at.contains_key(&uid);
        let since = *self.started_at.entry(uid).or_insert(now);
        (PROVISION_DURATION.saturating_sub(now.0.since(since.0)), first)
    }

    fn next_backoff(&mut self, claim: Uid, is_local: bool) -> Span {
        let (first, longest) = if is_local { LOCAL_PATH_BACKOFF } else { CSI_BACKOFF };
        let previous = self.delays.get(&claim).copied();
        let delay = previous.map_or(first, |last| (last * 2).min(longest));
        self.delays.insert(claim, delay);
        delay
    }

    fn provision_volume(
        &mut self,
        view: &ControllerView<'_>,
        claim: &PersistentVolumeClaim,
    ) -> ReconcilePlan<ProvisionerPhase> {
        let meta = &claim.metadata;
        let class = view.caches.get::<StorageClass>(&ObjectKey::new("", claim.class()));
        let node = meta.annotations.get(&SELECTED_NODE);
        let node = node.map(|name| view.caches.get::<Node>(&ObjectKey::new("", name.clone())));
        // Classes and nodes are not watched, so a missing one is an error that is retried.
        // Source: sig-storage-lib-external-provisioner:controller/controller.go `shouldProvision`.
        if claim.spec.volume_name.is_empty() && (class.is_none() || node == Some(None)) {
            self.started_at.remove(&meta.uid);
            return ReconcilePlan::done_until(self.next_backoff(meta.uid, false));
        }
        let requested = meta.annotations.get(&PROVISIONER);
        let class = class.filter(|class| requested == Some(&class.driver()));
        let Some(class) = class.filter(|_| claim.spec.volume_name.is_empty()) else {
            self.started_at.remove(&meta.uid);
            return ReconcilePlan::done();
        };
        if node.is_none() && class.waits() {
            return ReconcilePlan::done();
        }
        let name = Str::from(format!("pvc-{}", meta.uid));
        if view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone())).is_some() {
            return ReconcilePlan::done();
        }
        let mut events = EventBuilder::about(Kind::PersistentVolumeClaim, meta);
        if class.is_on_machines() && claim.spec.volume_mode == "Block" {
            let driver = &class.provisioner;
            let message = format!("{driver} does not support block volume provisioning");
            events.warn("ProvisioningFailed", message);
            return ReconcilePlan::done().with_events(events.take());
        }
        let (remaining, first) = self.start_or_poll_operation(meta.uid, view.now);
        if first {
            let key = claim.key();
            let message =
                format!("External provisioner is provisioning volume for claim \"{key}\"");
            events.say("Provisioning", message);
        }
        if !remaining.is_zero() {
            return ReconcilePlan::done_until(remaining).with_events(events.take());
        }
        self.started_at.remove(&meta.uid);
        let node = node.flatten().map(AsRef::as_ref);
        let mut volume = build_volume(view, name.clone(), (claim, class), node);
        volume.set_claim_ref(meta);
        let error = driver_error(class, claim, node.is_some());
        let capacity_call =
            match error.map_or_else(|| capacity::reserve_capacity(view, &mut volume, node), Err) {
                Ok(capacity_call) => capacity_call,
                Err(message) => return self.on_provision_failed((claim, class), message, events),
            };
        self.delays.remove(&meta.uid);
        events.say("ProvisioningSucceeded", format!("Successfully provisioned volume {name}"));
        plan_calls_after_capacity_update(
            capacity_call,
            vec![ApiCall::Create { object: volume.into() }],
            None,
        )
        .with_events(events.take())
    }

    /// If the driver has no capacity for the selected node, clears the selection so that the pod is
    /// rescheduled.
    fn on_provision_failed(
        &mut self,
        (claim, class): (&PersistentVolumeClaim, &StorageClass),
        message: &str,
        mut events: EventBuilder,
    ) -> ReconcilePlan<ProvisionerPhase> {
        let name = &class.metadata.name;
        events.warn(
            "ProvisioningFailed",
            format!("failed to provision volume with StorageClass \"{name}\": {message}"),
        );
        if message == capacity::EXHAUSTED && class.waits() {
            let patch = Box::new(Patch::Annotations(vec![(SELECTED_NODE, None)]));
            let call =
                ApiCall::Patch { kind: Kind::PersistentVolumeClaim, key: claim.key(), patch };
            return ReconcilePlan::last(vec![call]).with_events(events.take());
        }
        ReconcilePlan::done_until(self.next_backoff(claim.metadata.uid, class.is_on_machines()))
            .with_events(events.take())
    }

    /// Expands a volume whose claim requests more than its capacity.
    ///
    /// Simplified: the volume and its file system are resized in one step.
    /// Source: kubernetes-csi/external-resizer:pkg/controller/controller.go.
    fn expand_volume(
        &mut self,
        view: &ControllerView<'_>,
        claim: &PersistentVolumeClaim,
    ) -> ReconcilePlan<ProvisionerPhase> {
        let key = ObjectKey::new("", claim.spec.volume_name.clone());
        let Some(volume) = view.caches.get::<PersistentVolume>(&key) else {
            return ReconcilePlan::done();
        };
        let requested = claim.spec.resources.requests.get("storage").copied();
        let current = volume.spec.capacity.get("storage").copied();
        let provisioned = volume.metadata.annotations.get(&PROVISIONED_BY).is_some();
        let Some(requested) =
            requested.filter(|new| provisioned && current.is_some_and(|old| old.nano < new.nano))
        else {
            self.started_at.remove(&claim.metadata.uid);
            return ReconcilePlan::done();
        };
        let mut events = EventBuilder::about(Kind::PersistentVolumeClaim, &claim.metadata);
        let (remaining, first) = self.start_or_poll_operation(claim.metadata.uid, view.now);
        if first {
            events.say("Resizing", format!("External resizer is resizing volume {}", key.name));
        }
        if !remaining.is_zero() {
            return ReconcilePlan::done_until(remaining).with_events(events.take());
        }
        self.started_at.remove(&claim.metadata.uid);
        events.say("VolumeResizeSuccessful", "Resize volume succeeded");
        let mut volume = PersistentVolume::clone(volume);
        volume.spec.capacity.insert(arcstr::literal!("storage"), requested);
        let call = ApiCall::Update { object: volume.into(), part: ObjectPart::Main };
        plan_calls_after_capacity_update(None, vec![call], None).with_events(events.take())
    }

    fn delete_volume(
        &mut self,
        view: &ControllerView<'_>,
        volume: &PersistentVolume,
    ) -> ReconcilePlan<ProvisionerPhase> {
        let (meta, spec) = (&volume.metadata, &volume.spec);
        let provisioned = meta.annotations.get(&PROVISIONED_BY).is_some()
            && spec.persistent_volume_reclaim_policy == "Delete"
            && volume.status.phase == RELEASED;
        if !provisioned || meta.is_terminating() {
            self.started_at.remove(&meta.uid);
            return ReconcilePlan::done();
        }
        if view.caches.attachments_of(&meta.name).next().is_some() {
            return ReconcilePlan::done_until(PROVISION_DURATION);
        }
        let (remaining, _) = self.start_or_poll_operation(meta.uid, view.now);
        if !remaining.is_zero() {
            return ReconcilePlan::done_until(remaining);
        }
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let (kind, key) = (Kind::PersistentVolume, volume.key());
        let mut calls = vec![ApiCall::Delete { kind, key: key.clone(), options }];
        if meta.finalizers.contains(&FINALIZER) {
            let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
            calls.push(ApiCall::Patch { kind, key, patch });
        }
        plan_calls_after_capacity_update(
            capacity::release_capacity(view, volume),
            calls,
            Some(meta.uid),
        )
    }
}

/// The error with which the driver rejects the claim, if any. `has_node` is whether the `selected-node`
/// annotation is set.
///
/// Source: rancher/local-path-provisioner:provisioner.go `provisionFor`;
/// kubernetes-csi/external-provisioner:pkg/controller/controller.go `prepareProvision`;
/// kubernetes-csi/csi-driver-nfs:pkg/nfs/controllerserver.go `isValidVolumeCapabilities`.
fn driver_error(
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
    } else if claim.is_shared() && SINGLE_NODE_DRIVERS.contains(&driver.as_str()) {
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

/// The untyped fields of a new volume's `spec`: `volumeAttributesClassName`, `mountOptions` and `csi.fsType`.
///
/// Source: kubernetes-csi/external-provisioner:pkg/controller/controller.go `Provision` (`fsType`).
fn untyped_spec_fields(claim: &PersistentVolumeClaim, class: &StorageClass) -> Option<Value> {
    let mut spec = Map::new();
    if let Some(name) = claim.metadata.rest.at("/spec/volumeAttributesClassName") {
        spec.insert("volumeAttributesClassName".to_owned(), name.clone());
    }
    if let Some(options) = class.metadata.rest.at("/mountOptions") {
        spec.insert("mountOptions".to_owned(), options.clone());
    }
    if class.is_zonal() && claim.spec.volume_mode != "Block" {
        let requested = class.metadata.rest.at("/parameters/csi.storage.k8s.io~1fstype");
        let kind = requested.cloned().unwrap_or_else(|| DEFAULT_FILE_SYSTEM.into());
        spec.insert("csi".to_owned(), json!({"fsType": kind}));
    }
    (!spec.is_empty()).then_some(Value::Object(spec))
}

/// Builds the volume for a claim. `node` is the node selected for its first pod.
///
/// Simplified: provisioners that are neither CSI nor node-local get an NFS volume. Migrated in-tree plugins
/// get a CSI source rather than the legacy one.
fn build_volume(
    view: &ControllerView<'_>,
    name: Str,
    (claim, class): (&PersistentVolumeClaim, &StorageClass),
    node: Option<&Node>,
) -> PersistentVolume {
    let (meta, requested) = (&claim.metadata, &claim.spec);
    let mut metadata = ObjectMeta::named("", name.clone());
    metadata.annotations = metadata.annotations.with(PROVISIONED_BY, class.provisioner.clone());
    metadata.rest.set("spec", untyped_spec_fields(claim, class));
    let mut spec = PersistentVolumeSpec {
        capacity: requested.resources.requests.clone(),
        access_modes: requested.access_modes.clone(),
        storage_class_name: class.metadata.name.clone(),
        persistent_volume_reclaim_policy: class.reclaim_policy.clone(),
        volume_mode: requested.volume_mode.clone(),
        ..PersistentVolumeSpec::default()
    };
    let topology = if class.provisioner == HOST_PATH {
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
        let zone = || choose_zone(view, class, claim, node);
        class.is_zonal().then(zone).flatten().map(|zone| (LABEL_ZONE, zone))
    };
    spec.node_affinity = topology.map(|(key, value)| node_affinity_for(key, value));
    PersistentVolume { metadata, spec, ..PersistentVolume::default() }
}

/// Returns the zone of the selected node. If no node is selected, chooses a zone from the claim's name and
/// ordinal, which spreads claims across zones.
///
/// Source: kubernetes-csi/external-provisioner:pkg/controller/topology.go.
fn choose_zone(
    view: &ControllerView<'_>,
    class: &StorageClass,
    claim: &PersistentVolumeClaim,
    node: Option<&Node>,
) -> Option<Str> {
    if let Some(node) = node {
        return node.metadata.labels.get(&LABEL_ZONE).cloned();
    }
    let zones: OrderedSet<&Str> = if class.allowed_topologies.is_empty() {
        view.caches.zone_totals().zone_names().collect()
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

/// A node affinity that requires the label `key=value`.
fn node_affinity_for(key: Str, value: Str) -> VolumeNodeAffinity {
    let requirement = LabelRequirement { key, operator: Operator::In, values: vec![value] };
    let term =
        NodeSelectorTerm { match_expressions: vec![requirement], ..NodeSelectorTerm::default() };
    VolumeNodeAffinity { required: Some(NodeSelector { node_selector_terms: vec![term] }) }
}

impl Controller for VolumeProvisioner {
    type Key = ProvisionerKey;
    type Progress = ProvisionerPhase;

    const NAME: &'static str = "external-provisioner";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        VolumeProvisioner::default()
    }

    /// Source: kubernetes-csi/external-provisioner:cmd/csi-provisioner `--worker-threads`.
    fn workers(_config: &Config) -> u32 {
        100
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ProvisionerKey>,
    ) {
        let Some(new) = &change.new else {
            if let Some(deleted) = &change.old {
                self.delays.remove(&deleted.meta().uid);
            }
            return;
        };
        if let Some(claim) = PersistentVolumeClaim::of(new) {
            if claim.metadata.annotations.get(&PROVISIONER).is_some() {
                queue.add(ProvisionerKey::Claim(change.key()));
            }
        } else if PersistentVolume::of(new).is_some_and(|volume| volume.status.phase == RELEASED) {
            queue.add(ProvisionerKey::Volume(change.key()));
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ProvisionerKey,
    ) -> ReconcilePlan<ProvisionerPhase> {
        match key {
            ProvisionerKey::Claim(key) => match view.caches.get::<PersistentVolumeClaim>(key) {
                Some(claim) if claim.is_bound() => self.expand_volume(view, claim),
                Some(claim) => self.provision_volume(view, claim),
                None => ReconcilePlan::done(),
            },
            ProvisionerKey::Volume(key) => match view.caches.get::<PersistentVolume>(key) {
                Some(volume) => self.delete_volume(view, volume),
                None => ReconcilePlan::done(),
            },
        }
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &ProvisionerKey,
        phase: ProvisionerPhase,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<ProvisionerPhase> {
        if answers.iter().any(is_failure) {
            return super::finish_after_create(&answers);
        }
        match phase {
            ProvisionerPhase::Room(calls, deleted) => {
                return plan_calls_after_capacity_update(None, calls, deleted);
            }
            ProvisionerPhase::Volume(Some(uid)) => drop(self.started_at.remove(&uid)),
            ProvisionerPhase::Volume(None) => {}
        }
        ReconcilePlan::done()
    }
}

#[cfg(test)]
mod tests;
