//! Attach/detach controller: attaches volumes to the nodes of the pods that need them.
//!
//! A volume is attached to one node at a time, unless its access modes allow more. It is detached once the
//! node's pods have terminated and the kubelet has unmounted it. A failed node cannot report the unmount, so
//! its volumes are force-detached after six minutes, or immediately if it has the out-of-service taint. A
//! terminating pod on a failed node still needs its volume.
//!
//! Soft state: the controller tracks in memory when each attachment became unused, which attachments had a
//! pod deleted while running, and which pods got a Multi-Attach warning.
//!
//! Simplified: also does the work of the CSI attachers. Upstream reads the mount state from
//! `Node.status.volumesInUse`; here it is inferred from how the pod terminated.
//! Source: kubernetes/kubernetes:pkg/controller/volume/attachdetach/reconciler/reconciler.go,
//! pkg/controller/volume/attachdetach/util/util.go.

use std::sync::Arc;

use crate::api::service_account::user_name;
use crate::api::volume_attachment::{
    VolumeAttachmentSource, VolumeAttachmentSpec, VolumeAttachmentStatus, attachment_name,
};
use crate::api::well_known_constants::{READY, TAINT_OUT_OF_SERVICE};
use crate::api::{
    Kind, Node, ObjectKey, ObjectMeta, ObjectReference, PersistentVolume, PersistentVolumeClaim,
    Pod, Resource as _, Str, Time, Uid, VolumeAttachment,
};
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, NextStep, PendingEvent, QueueHandle, ReconcilePlan,
};
use super::informers::InformerEvent;
use super::pods_by_pvc::claim_keys;

/// How long to wait before force-detaching volumes from an unresponsive node.
/// Source: kubernetes/kubernetes:pkg/controller/volume/attachdetach/attach_detach_controller.go
/// `ReconcilerMaxWaitForUnmountDuration`.
pub const MAX_WAIT_FOR_UNMOUNT: Span = Span::mins(6);
/// The time to attach or detach a disk.
///
/// Simplified: a typical duration for a cloud disk.
pub const ATTACH_DETACH_DURATION: Span = Span::secs(2);
/// The delay until a node reports an unmount. A pod that returns to the node within this time reuses the
/// attachment.
///
/// Simplified: the delay is fixed at half of the node status update period.
const UNMOUNT_REPORT_DELAY: Span = Span::secs(5);
/// The time after which a node has either noticed a pod's deletion or been detected as unresponsive.
const UNMOUNT_TIME: Span = Span::secs(60);
const FAILED_ATTACH_VOLUME: Str = arcstr::literal!("FailedAttachVolume");
const SUCCESSFUL_ATTACH_VOLUME: Str = arcstr::literal!("SuccessfulAttachVolume");

/// The volume name and the node name.
type AttachmentKey = (Str, Str);

#[derive(Clone, Debug, Default)]
pub struct AttachDetachController {
    idle_since: OrderedMap<AttachmentKey, Time>,
    force_deleted: OrderedSet<AttachmentKey>,
    warned_pods: OrderedSet<(Str, Uid)>,
}

fn has_running_container(pod: &Pod) -> bool {
    let mut statuses =
        pod.status.container_statuses.iter().chain(&pod.status.init_container_statuses);
    statuses.any(|status| status.state.running.is_some())
}

/// Whether the pod still needs its volumes attached to its node.
///
/// Source: kubernetes/kubernetes:pkg/volume/util/util.go `IsPodTerminated`.
pub fn needs_volumes(pod: &Pod) -> bool {
    let terminated =
        pod.is_terminal() || pod.metadata.is_terminating() && !has_running_container(pod);
    !pod.spec.node_name.is_empty() && !terminated
}

/// The pods that need the volume, grouped by node.
fn pods_by_node<'v>(
    view: &ControllerView<'v>,
    volume: &PersistentVolume,
) -> OrderedMap<Str, Vec<&'v Arc<Pod>>> {
    let mut users: OrderedMap<Str, Vec<&Arc<Pod>>> = OrderedMap::new();
    let claim = volume.claim().and_then(|key| view.caches.get::<PersistentVolumeClaim>(&key));
    let claim = claim.filter(|claim| claim.spec.volume_name == volume.metadata.name);
    let Some(claim) = claim.filter(|claim| claim.is_bound()) else { return users };
    for pod in view.caches.pods_with_claim(&claim.key()).filter(|pod| needs_volumes(pod)) {
        users.entry(pod.spec.node_name.clone()).or_default().push(pod);
    }
    users
}

/// Whether a pod on the node still uses a volume whose binding to the pod's claim was broken by force.
fn is_still_mounted(view: &ControllerView<'_>, attachment: &VolumeAttachment) -> bool {
    let name = &attachment.spec.source.persistent_volume_name;
    let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone()));
    let claim_ref = volume.and_then(|volume| volume.claim());
    view.caches.pods_on(&attachment.spec.node_name).filter(|pod| needs_volumes(pod)).any(|pod| {
        let started = pod.status.start_time.or(Some(view.now));
        claim_keys(pod).any(|key| match view.caches.get::<PersistentVolumeClaim>(&key) {
            Some(claim) if claim.metadata.creation_timestamp <= started => {
                claim.spec.volume_name == *name
            }
            Some(_) | None => claim_ref == Some(key),
        })
    })
}

/// The API calls, Events and requeue delay produced by syncing one volume.
#[derive(Default)]
struct VolumeSyncActions {
    calls: Vec<ApiCall>,
    events: Vec<PendingEvent>,
    requeue_after: Option<Span>,
}

impl VolumeSyncActions {
    /// Requeues the volume after at most `span`.
    fn requeue_within(&mut self, span: Span) {
        self.requeue_after = Some(self.requeue_after.map_or(span, |current| current.min(span)));
    }

    fn patch_attachment(&mut self, attachment: &VolumeAttachment, patch: Patch) {
        let (kind, key) = (Kind::VolumeAttachment, attachment.key());
        self.calls.push(ApiCall::Patch { kind, key, patch: Box::new(patch) });
    }
}

impl AttachDetachController {
    fn sync_attach(
        &mut self,
        now: Time,
        attachment: &VolumeAttachment,
        pods: &[&Arc<Pod>],
        actions: &mut VolumeSyncActions,
    ) {
        let volume = &attachment.spec.source.persistent_volume_name;
        let attachment_key = (volume.clone(), attachment.spec.node_name.clone());
        self.idle_since.remove(&attachment_key);
        self.force_deleted.remove(&attachment_key);
        if attachment.status.attached {
            return;
        }
        let since = attachment.metadata.creation_timestamp.unwrap_or(now);
        let remaining = ATTACH_DETACH_DURATION.saturating_sub(now.0.since(since.0));
        if !remaining.is_zero() {
            return actions.requeue_within(remaining);
        }
        let status = VolumeAttachmentStatus { attached: true };
        let attached = VolumeAttachment { status, ..attachment.clone() };
        actions.patch_attachment(attachment, Patch::Status(attached.into()));
        for pod in pods {
            self.warned_pods.remove(&(volume.clone(), pod.metadata.uid));
            let involved = ObjectReference::to(Kind::Pod, &pod.metadata);
            let message = format!("AttachVolume.Attach succeeded for volume \"{volume}\"");
            actions.events.push(PendingEvent::normal(involved, SUCCESSFUL_ATTACH_VOLUME, message));
        }
    }

    fn sync_detach(
        &mut self,
        view: &ControllerView<'_>,
        attachment: &VolumeAttachment,
        actions: &mut VolumeSyncActions,
    ) {
        if let Some(since) = attachment.metadata.deletion_timestamp {
            let remaining = ATTACH_DETACH_DURATION.saturating_sub(view.now.0.since(since.0));
            if remaining.is_zero() {
                actions.patch_attachment(
                    attachment,
                    Patch::RemoveFinalizers(attachment.metadata.finalizers.to_vec()),
                );
            } else {
                actions.requeue_within(remaining);
            }
            return;
        }
        if is_still_mounted(view, attachment) {
            // No pod event may lead to this volume, so poll. Source: `findAndRemoveDeletedPods`.
            return actions.requeue_within(UNMOUNT_TIME);
        }
        let node = &attachment.spec.node_name;
        let attachment_key = (attachment.spec.source.persistent_volume_name.clone(), node.clone());
        let since = *self.idle_since.entry(attachment_key.clone()).or_insert(view.now);
        let node = view.caches.get::<Node>(&ObjectKey::new("", node.clone()));
        let node_ready = node.is_some_and(|node| node.status.conditions.is_true(&READY));
        let out_of_service = node.is_some_and(|node| {
            node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE)
        });
        let delay = match (node_ready, self.force_deleted.contains(&attachment_key)) {
            _ if out_of_service => Span::ZERO,
            (true, false) => UNMOUNT_REPORT_DELAY,
            (true, true) => UNMOUNT_TIME,
            (false, _) => MAX_WAIT_FOR_UNMOUNT,
        };
        let remaining = delay.saturating_sub(view.now.0.since(since.0));
        if remaining.is_zero() {
            self.idle_since.remove(&attachment_key);
            self.force_deleted.remove(&attachment_key);
            let (kind, key) = (Kind::VolumeAttachment, attachment.key());
            actions.calls.push(ApiCall::Delete { kind, key, options: DeleteOptions::default() });
        } else {
            actions.requeue_within(remaining);
        }
    }

    /// Records one warning per pod that its volume is attached to another node.
    ///
    /// Source: `reportMultiAttachError`.
    fn report_multi_attach_error(
        &mut self,
        volume: &Str,
        pods: &[&Arc<Pod>],
        others: &[&Arc<Pod>],
        actions: &mut VolumeSyncActions,
    ) {
        for pod in pods {
            if !self.warned_pods.insert((volume.clone(), pod.metadata.uid)) {
                continue;
            }
            let names: Vec<&str> = others.iter().map(|pod| pod.metadata.name.as_str()).collect();
            let detail = if names.is_empty() {
                "Volume is already exclusively attached to one node and can't be attached to another"
                    .to_owned()
            } else {
                format!("Volume is already used by pod(s) {}", names.join(", "))
            };
            let message = format!("Multi-Attach error for volume \"{volume}\" {detail}");
            let involved = ObjectReference::to(Kind::Pod, &pod.metadata);
            actions.events.push(PendingEvent::warning(involved, FAILED_ATTACH_VOLUME, message));
        }
    }
}

/// Builds the VolumeAttachment that requests attaching `volume` to `node`.
pub fn new_attachment(volume: &Str, node: &Str, attacher: Str) -> VolumeAttachment {
    let mut metadata = ObjectMeta::named("", attachment_name(volume, node));
    let finalizer = format!("external-attacher/{}", attacher.replace(['.', '/'], "-"));
    metadata.finalizers.push(finalizer.into());
    let source = VolumeAttachmentSource { persistent_volume_name: volume.clone() };
    let spec = VolumeAttachmentSpec { attacher, node_name: node.clone(), source };
    VolumeAttachment { metadata, spec, ..VolumeAttachment::default() }
}

impl Controller for AttachDetachController {
    /// The work queue key is the name of a PersistentVolume.
    type Key = Str;
    type Progress = ();

    const NAME: &'static str = "persistentvolume-attach-detach-controller";
    const ACCOUNT: &'static str = "attachdetach-controller";
    const EVENT_SOURCE: &'static str = "attachdetach-controller";
    const KINDS: &'static [Kind] = &[
        Kind::Pod,
        Kind::Node,
        Kind::PersistentVolumeClaim,
        Kind::PersistentVolume,
        Kind::VolumeAttachment,
    ];

    fn new(_config: &Config) -> Self {
        AttachDetachController::default()
    }

    fn workers(_config: &Config) -> u32 {
        10
    }

    /// VolumeAttachment patches are sent with the identity of the CSI external-attacher.
    fn caller(&self, call: &ApiCall) -> Option<Str> {
        matches!(call, ApiCall::Patch { .. }).then(|| user_name("kube-system", "external-attacher"))
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, Str>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            let Some(pod) = new.or(old) else { return };
            // A relist reports a replaced pod as an update.
            if old.is_some_and(|old| old.metadata.uid != pod.metadata.uid) {
                self.observe(view, &InformerEvent { new: None, ..change.clone() }, queue);
                return self.observe(view, &InformerEvent { old: None, ..change.clone() }, queue);
            }
            let need = |pod: Option<&Arc<Pod>>| pod.is_some_and(|pod| needs_volumes(pod));
            if need(old) == need(new) || claim_keys(pod).next().is_none() {
                return;
            }
            let cached_claims =
                claim_keys(pod).filter_map(|key| view.caches.get::<PersistentVolumeClaim>(&key));
            for claim in cached_claims.filter(|claim| !claim.spec.volume_name.is_empty()) {
                let volume = &claim.spec.volume_name;
                if new.is_none() && has_running_container(pod) {
                    self.force_deleted.insert((volume.clone(), pod.spec.node_name.clone()));
                }
                queue.add(volume.clone());
            }
        } else if let Some((old, new)) = change.of::<PersistentVolumeClaim>() {
            let is_used = |claim: &&Arc<PersistentVolumeClaim>| {
                view.caches.pods_with_claim(&claim.key()).any(|pod| needs_volumes(pod))
            };
            for claim in old.filter(is_used).into_iter().chain(new).filter(|claim| claim.is_bound())
            {
                queue.add(claim.spec.volume_name.clone());
            }
        } else if let Some((Some(old), Some(new))) = change.of::<PersistentVolume>() {
            // Source: `findAndAddActivePods`, which periodically finds a volume that was bound again.
            if old.spec.claim_ref != new.spec.claim_ref && !pods_by_node(view, new).is_empty() {
                queue.add(new.metadata.name.clone());
            }
        } else if let Some((old, new)) = change.of::<VolumeAttachment>() {
            let volume =
                new.or(old).map(|attachment| attachment.spec.source.persistent_volume_name.clone());
            volume.into_iter().for_each(|name| queue.add(name));
        } else if !self.idle_since.is_empty() && change.kind() == Kind::Node {
            let node = change.key().name;
            let on_node = self.idle_since.keys().filter(|(_, node_name)| *node_name == node);
            on_node.for_each(|(volume, _)| queue.add(volume.clone()));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &Str) -> ReconcilePlan<()> {
        let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", key.clone()));
        let attacher = volume.and_then(|volume| volume.attacher());
        let attachments: Vec<&Arc<VolumeAttachment>> = view.caches.attachments_of(key).collect();
        if attacher.is_none() && attachments.is_empty() {
            return ReconcilePlan::done();
        }
        let users = volume.map(|volume| pods_by_node(view, volume)).unwrap_or_default();
        let mut actions = VolumeSyncActions::default();
        for attachment in &attachments {
            match users.get(&attachment.spec.node_name) {
                Some(pods) if !attachment.metadata.is_terminating() => {
                    self.sync_attach(view.now, attachment, pods, &mut actions);
                }
                _ => self.sync_detach(view, attachment, &mut actions),
            }
        }
        let modes = volume.map(|volume| volume.spec.access_modes.as_slice()).unwrap_or_default();
        let multi_attach = modes.iter().any(|mode| mode.ends_with("Many"));
        let mut attached = !attachments.is_empty();
        let is_attached_to =
            |node: &Str| attachments.iter().any(|attachment| attachment.spec.node_name == *node);
        for (node, pods) in users.iter().filter(|(node, _)| !is_attached_to(node)) {
            if attached && !multi_attach {
                let others = users.iter().filter(|(other, _)| *other != node);
                let others: Vec<&Arc<Pod>> = others.flat_map(|(_, pods)| pods).copied().collect();
                self.report_multi_attach_error(key, pods, &others, &mut actions);
            } else if let Some(attacher) = attacher.clone() {
                attached = true;
                let object = new_attachment(key, node, attacher).into();
                actions.calls.push(ApiCall::Create { object });
            }
        }
        let next = NextStep::Done { after: actions.requeue_after };
        if actions.calls.is_empty() {
            return ReconcilePlan { reason: None, calls: Vec::new(), events: actions.events, next };
        }
        ReconcilePlan::then(actions.calls, ()).with_events(actions.events)
    }

    /// The writes trigger another sync, which recomputes any remaining delay.
    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &Str,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        match super::finish_after_create(&answers) {
            ReconcilePlan { next: NextStep::Done { .. }, .. } => {
                ReconcilePlan::done_until(ATTACH_DETACH_DURATION)
            }
            failed => failed,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;
    use crate::api::{Object, Taint, TaintEffect};
    use serde_json::{Value, json};

    fn harness_with_volume() -> Harness {
        let mut harness = Harness::with_controller::<AttachDetachController>();
        let mut create = |kind: Kind, json: Value| {
            harness.create(Object::from_json(kind, json).expect("an object"));
        };
        for node in ["n1", "n2"] {
            let ready = json!({"conditions": [{"type": "Ready", "status": "True"}]});
            create(Kind::Node, json!({"metadata": {"name": node}, "status": ready}));
        }
        let disk = json!({"driver": "disk.example.com", "volumeHandle": "d"});
        create(
            Kind::PersistentVolume,
            json!({"metadata": {"name": "disk"}, "spec": {"accessModes": ["ReadWriteOnce"],
                "csi": disk, "claimRef": {"namespace": "default", "name": "data"}}}),
        );
        create(
            Kind::PersistentVolumeClaim,
            json!({"metadata": {"name": "data", "namespace": "default"},
                "spec": {"volumeName": "disk"}, "status": {"phase": "Bound"}}),
        );
        harness
    }

    fn create_running_pod(harness: &mut Harness, name: &str, node: &str) {
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        let state = json!([{"name": "c", "state": {"running": {}}}]);
        let pod = json!({"metadata": {"name": name, "namespace": "default"},
            "spec": {"nodeName": node, "containers": [{"name": "c"}], "volumes": volumes},
            "status": {"phase": "Running", "containerStatuses": state}});
        harness.create(Object::from_json(Kind::Pod, pod).expect("a pod"));
    }

    fn attached_nodes(harness: &Harness) -> Vec<String> {
        let attachments = harness.list_objects::<VolumeAttachment>();
        attachments
            .iter()
            .filter(|attachment| attachment.status.attached)
            .map(|attachment| attachment.spec.node_name.to_string())
            .collect()
    }

    fn fail_node(harness: &mut Harness, node: &str) {
        harness.modify::<Node>(&ObjectKey::new("", node), |node| node.status.conditions.0.clear());
    }

    #[test]
    fn volume_is_force_detached_from_a_failed_node_after_six_minutes() {
        let mut harness = harness_with_volume();
        create_running_pod(&mut harness, "a", "n1");
        harness.advance_clock(Span::secs(10));
        assert_eq!(attached_nodes(&harness), ["n1"]);
        fail_node(&mut harness, "n1");
        create_running_pod(&mut harness, "b", "n2");
        harness.advance_clock(Span::mins(20));
        assert_eq!(attached_nodes(&harness), ["n1"], "the pod on the dead machine still needs it");
        let events = harness.event_messages().join("\n");
        assert!(
            events.contains(
                "Multi-Attach error for volume \"disk\" Volume is already used by pod(s) a"
            )
        );
        harness.remove(Kind::Pod, &default_namespace_key("a"));
        harness.advance_clock(Span::mins(5));
        assert_eq!(attached_nodes(&harness), ["n1"]);
        harness.advance_clock(Span::mins(2));
        assert_eq!(attached_nodes(&harness), ["n2"]);
    }

    #[test]
    fn volume_is_detached_immediately_from_an_out_of_service_node() {
        let mut harness = harness_with_volume();
        create_running_pod(&mut harness, "a", "n1");
        harness.advance_clock(Span::secs(10));
        fail_node(&mut harness, "n1");
        harness.modify::<Node>(&ObjectKey::new("", "n1"), |node| {
            let effect = TaintEffect::NoExecute;
            node.spec.taints.push(Taint { key: TAINT_OUT_OF_SERVICE, effect, ..Taint::default() });
        });
        harness.remove(Kind::Pod, &default_namespace_key("a"));
        create_running_pod(&mut harness, "b", "n2");
        harness.advance_clock(Span::secs(10));
        assert_eq!(attached_nodes(&harness), ["n2"]);
    }
}
