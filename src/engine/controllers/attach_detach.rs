//! Attach/detach controller: attaches volumes to the nodes of the pods that need them.
//!
//! A disk is at one machine at a time, unless its access modes say otherwise. It leaves a machine when
//! the pods there are over and the kubelet has unmounted it. A dead machine cannot say so: its disks
//! are taken away after six minutes, or at once when somebody marks it as out of service. A pod on a
//! dead machine that is only *being* deleted still needs its disk.
//!
//! Soft state: since when each disk is not needed any more where it is; whose pods were deleted while
//! they ran; which pods were told that their disk is elsewhere.
//!
//! Simplified: it does the work of the drivers' attachers, too. Whether a disk is still mounted, upstream
//! reads from `Node.status.volumesInUse`; here it follows from how the pod ended.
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
use super::controller_trait::{Answer, Controller, Next, PendingEvent, Plan, Queue, View};
use super::informers::Change;
use super::pods_by_pvc::claims;

/// How long a machine that does not answer keeps its disks.
/// Source: kubernetes/kubernetes:pkg/controller/volume/attachdetach/attach_detach_controller.go
/// `ReconcilerMaxWaitForUnmountDuration`.
pub const MAX_WAIT_FOR_UNMOUNT: Span = Span::mins(6);
/// How long it takes to attach a disk, and to detach it.
///
/// Simplified: the usual time of a cloud's disk.
pub const WORK_TIME: Span = Span::secs(2);
/// Until a machine has said that it has unmounted a disk. A pod that comes back to the same machine
/// before that finds the disk still there.
///
/// Simplified: half the period in which nodes report their status.
const REPORT_TIME: Span = Span::secs(5);
/// Until a machine has noticed that a pod is gone, or its silence is noticed.
const UNMOUNT_TIME: Span = Span::secs(60);
/// The reason of the Event about a disk that cannot come.
const FAILED_ATTACH_VOLUME: Str = arcstr::literal!("FailedAttachVolume");
/// The reason of the Event about a disk that came.
const SUCCESSFUL_ATTACH_VOLUME: Str = arcstr::literal!("SuccessfulAttachVolume");

/// A disk at a machine: the volume's name and the node's.
type Place = (Str, Str);

/// The attach/detach controller.
#[derive(Clone, Debug, Default)]
pub struct AttachDetachController {
    idle_since: OrderedMap<Place, Time>,
    torn_away: OrderedSet<Place>,
    told: OrderedSet<(Str, Uid)>,
}

fn runs(pod: &Pod) -> bool {
    let mut all = pod.status.container_statuses.iter().chain(&pod.status.init_container_statuses);
    all.any(|own| own.state.running.is_some())
}

/// Whether a pod still needs its disks where it is.
///
/// Source: kubernetes/kubernetes:pkg/volume/util/util.go `IsPodTerminated`.
#[must_use]
pub fn needs_disks(pod: &Pod) -> bool {
    let over = pod.is_terminal() || pod.metadata.is_terminating() && !runs(pod);
    !pod.spec.node_name.is_empty() && !over
}

/// The pods that need a volume, by their machines.
fn users<'v>(view: &View<'v>, volume: &PersistentVolume) -> OrderedMap<Str, Vec<&'v Arc<Pod>>> {
    let mut users: OrderedMap<Str, Vec<&Arc<Pod>>> = OrderedMap::new();
    let claim = volume.claim().and_then(|key| view.caches.get::<PersistentVolumeClaim>(&key));
    let claim = claim.filter(|own| own.spec.volume_name == volume.metadata.name);
    let Some(claim) = claim.filter(|own| own.is_bound()) else { return users };
    for pod in view.caches.pods_with_claim(&claim.key()).filter(|pod| needs_disks(pod)) {
        users.entry(pod.spec.node_name.clone()).or_default().push(pod);
    }
    users
}

/// What came of a look at a disk.
#[derive(Default)]
struct Todo {
    calls: Vec<ApiCall>,
    events: Vec<PendingEvent>,
    again: Option<Span>,
}

impl Todo {
    /// Looks again after this long at the latest.
    fn wait(&mut self, span: Span) {
        self.again = Some(self.again.map_or(span, |known| known.min(span)));
    }

    fn patch(&mut self, attachment: &VolumeAttachment, patch: Patch) {
        let (kind, key) = (Kind::VolumeAttachment, attachment.key());
        self.calls.push(ApiCall::Patch { kind, key, patch: Box::new(patch) });
    }
}

impl AttachDetachController {
    /// A disk is where it is needed, or on its way there.
    fn arrive(&mut self, now: Time, own: &VolumeAttachment, pods: &[&Arc<Pod>], todo: &mut Todo) {
        let volume = &own.spec.source.persistent_volume_name;
        let place = (volume.clone(), own.spec.node_name.clone());
        self.idle_since.remove(&place);
        self.torn_away.remove(&place);
        if own.status.attached {
            return;
        }
        let since = own.metadata.creation_timestamp.unwrap_or(now);
        let left = WORK_TIME.saturating_sub(now.0.since(since.0));
        if !left.is_zero() {
            return todo.wait(left);
        }
        let status = VolumeAttachmentStatus { attached: true };
        let attached = VolumeAttachment { status, ..own.clone() };
        todo.patch(own, Patch::Status(attached.into()));
        for pod in pods {
            self.told.remove(&(volume.clone(), pod.metadata.uid));
            let about = ObjectReference::to(Kind::Pod, &pod.metadata);
            let message = format!("AttachVolume.Attach succeeded for volume \"{volume}\"");
            todo.events.push(PendingEvent::normal(about, SUCCESSFUL_ATTACH_VOLUME, message));
        }
    }

    /// A disk is where nobody needs it any more.
    fn leave(&mut self, view: &View<'_>, own: &VolumeAttachment, todo: &mut Todo) {
        if let Some(since) = own.metadata.deletion_timestamp {
            let left = WORK_TIME.saturating_sub(view.now.0.since(since.0));
            if left.is_zero() {
                todo.patch(own, Patch::RemoveFinalizers(own.metadata.finalizers.to_vec()));
            } else {
                todo.wait(left);
            }
            return;
        }
        let node = &own.spec.node_name;
        let place = (own.spec.source.persistent_volume_name.clone(), node.clone());
        let since = *self.idle_since.entry(place.clone()).or_insert(view.now);
        let node = view.caches.get::<Node>(&ObjectKey::new("", node.clone()));
        let answers = node.is_some_and(|node| node.status.conditions.is_true(&READY));
        let given_up = node.is_some_and(|node| {
            node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE)
        });
        let wait = match (answers, self.torn_away.contains(&place)) {
            _ if given_up => Span::ZERO,
            (true, false) => REPORT_TIME,
            (true, true) => UNMOUNT_TIME,
            (false, _) => MAX_WAIT_FOR_UNMOUNT,
        };
        let left = wait.saturating_sub(view.now.0.since(since.0));
        if left.is_zero() {
            self.idle_since.remove(&place);
            self.torn_away.remove(&place);
            let (kind, key) = (Kind::VolumeAttachment, own.key());
            todo.calls.push(ApiCall::Delete { kind, key, options: DeleteOptions::default() });
        } else {
            todo.wait(left);
        }
    }

    /// Tells the pods of a machine that their disk is at another one.
    ///
    /// Source: `reportMultiAttachError`.
    fn refuse(&mut self, volume: &Str, pods: &[&Arc<Pod>], others: &[&Arc<Pod>], todo: &mut Todo) {
        for pod in pods {
            if !self.told.insert((volume.clone(), pod.metadata.uid)) {
                continue;
            }
            let names: Vec<&str> = others.iter().map(|pod| pod.metadata.name.as_str()).collect();
            let why = if names.is_empty() {
                "Volume is already exclusively attached to one node and can't be attached to another"
                    .to_owned()
            } else {
                format!("Volume is already used by pod(s) {}", names.join(", "))
            };
            let message = format!("Multi-Attach error for volume \"{volume}\" {why}");
            let about = ObjectReference::to(Kind::Pod, &pod.metadata);
            todo.events.push(PendingEvent::warning(about, FAILED_ATTACH_VOLUME, message));
        }
    }
}

/// The wish that a disk be attached to a machine.
#[must_use]
pub fn attachment(volume: &Str, node: &Str, attacher: Str) -> VolumeAttachment {
    let mut metadata = ObjectMeta::named("", attachment_name(volume, node));
    let finalizer = format!("external-attacher/{}", attacher.replace(['.', '/'], "-"));
    metadata.finalizers.push(finalizer.into());
    let source = VolumeAttachmentSource { persistent_volume_name: volume.clone() };
    let spec = VolumeAttachmentSpec { attacher, node_name: node.clone(), source };
    VolumeAttachment { metadata, spec, ..VolumeAttachment::default() }
}

impl Controller for AttachDetachController {
    /// A volume's name.
    type Key = Str;
    type Progress = ();

    const NAME: &'static str = "persistentvolume-attach-detach-controller";
    const ACCOUNT: &'static str = "attachdetach-controller";
    const EVENT_SOURCE: &'static str = "attachdetach-controller";
    const KINDS: &'static [Kind] =
        &[Kind::Pod, Kind::Node, Kind::PersistentVolumeClaim, Kind::VolumeAttachment];

    fn new(_config: &Config) -> Self {
        AttachDetachController::default()
    }

    fn workers(_config: &Config) -> u32 {
        10
    }

    /// What becomes of an attachment is written by its driver.
    fn caller(&self, call: &ApiCall) -> Option<Str> {
        matches!(call, ApiCall::Patch { .. }).then(|| user_name("kube-system", "external-attacher"))
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Str>) {
        if let Some((old, new)) = change.of::<Pod>() {
            let Some(pod) = new.or(old) else { return };
            let need = |pod: Option<&Arc<Pod>>| pod.is_some_and(|pod| needs_disks(pod));
            if need(old) == need(new) || claims(pod).next().is_none() {
                return;
            }
            let found =
                claims(pod).filter_map(|key| view.caches.get::<PersistentVolumeClaim>(&key));
            for claim in found.filter(|own| !own.spec.volume_name.is_empty()) {
                let volume = &claim.spec.volume_name;
                if new.is_none() && runs(pod) {
                    self.torn_away.insert((volume.clone(), pod.spec.node_name.clone()));
                }
                queue.add(volume.clone());
            }
        } else if let Some((_, Some(claim))) = change.of::<PersistentVolumeClaim>() {
            if claim.is_bound() {
                queue.add(claim.spec.volume_name.clone());
            }
        } else if let Some((old, new)) = change.of::<VolumeAttachment>() {
            let own = new.or(old).map(|own| own.spec.source.persistent_volume_name.clone());
            own.into_iter().for_each(|name| queue.add(name));
        } else if !self.idle_since.is_empty() && change.kind() == Kind::Node {
            let node = change.key().name;
            let there = self.idle_since.keys().filter(|(_, of)| *of == node);
            there.for_each(|(volume, _)| queue.add(volume.clone()));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Str) -> Plan<()> {
        let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", key.clone()));
        let attacher = volume.and_then(|own| own.attacher());
        let known: Vec<&Arc<VolumeAttachment>> = view.caches.attachments_of(key).collect();
        if attacher.is_none() && known.is_empty() {
            return Plan::done();
        }
        let users = volume.map(|own| users(view, own)).unwrap_or_default();
        let mut todo = Todo::default();
        for own in &known {
            match users.get(&own.spec.node_name) {
                Some(pods) if !own.metadata.is_terminating() => {
                    self.arrive(view.now, own, pods, &mut todo);
                }
                _ => self.leave(view, own, &mut todo),
            }
        }
        let modes = volume.map(|own| own.spec.access_modes.as_slice()).unwrap_or_default();
        let many = modes.iter().any(|mode| mode.ends_with("Many"));
        let mut taken = !known.is_empty();
        let is_there = |node: &Str| known.iter().any(|own| own.spec.node_name == *node);
        for (node, pods) in users.iter().filter(|(node, _)| !is_there(node)) {
            if taken && !many {
                let others = users.iter().filter(|(other, _)| *other != node);
                let others: Vec<&Arc<Pod>> = others.flat_map(|(_, pods)| pods).copied().collect();
                self.refuse(key, pods, &others, &mut todo);
            } else if let Some(attacher) = attacher.clone() {
                taken = true;
                let object = attachment(key, node, attacher).into();
                todo.calls.push(ApiCall::Create { object });
            }
        }
        let next = Next::Done { after: todo.again };
        if todo.calls.is_empty() {
            return Plan { calls: Vec::new(), events: todo.events, next };
        }
        Plan::then(todo.calls, ()).saying(todo.events)
    }

    /// Whatever is left to wait for is found again with the change that comes of the calls.
    fn resume(&mut self, _: &View<'_>, _: &Str, (): (), answers: Vec<Answer>) -> Plan<()> {
        match super::made_or_there(&answers) {
            Plan { next: Next::Done { .. }, .. } => Plan::done_until(WORK_TIME),
            failed => failed,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, key};
    use super::*;
    use crate::api::{Object, Taint, TaintEffect};
    use serde_json::{Value, json};

    fn rig() -> Rig {
        let mut rig = Rig::of::<AttachDetachController>();
        let mut make = |kind: Kind, json: Value| {
            rig.create(Object::from_json(kind, json).expect("an object"));
        };
        for node in ["n1", "n2"] {
            let ready = json!({"conditions": [{"type": "Ready", "status": "True"}]});
            make(Kind::Node, json!({"metadata": {"name": node}, "status": ready}));
        }
        let disk = json!({"driver": "disk.example.com", "volumeHandle": "d"});
        make(
            Kind::PersistentVolume,
            json!({"metadata": {"name": "disk"}, "spec": {"accessModes": ["ReadWriteOnce"],
                "csi": disk, "claimRef": {"namespace": "default", "name": "data"}}}),
        );
        make(
            Kind::PersistentVolumeClaim,
            json!({"metadata": {"name": "data", "namespace": "default"},
                "spec": {"volumeName": "disk"}, "status": {"phase": "Bound"}}),
        );
        rig
    }

    fn run(rig: &mut Rig, name: &str, node: &str) {
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        let state = json!([{"name": "c", "state": {"running": {}}}]);
        let pod = json!({"metadata": {"name": name, "namespace": "default"},
            "spec": {"nodeName": node, "containers": [{"name": "c"}], "volumes": volumes},
            "status": {"phase": "Running", "containerStatuses": state}});
        rig.create(Object::from_json(Kind::Pod, pod).expect("a pod"));
    }

    fn at(rig: &Rig) -> Vec<String> {
        let all = rig.all::<VolumeAttachment>();
        all.iter()
            .filter(|own| own.status.attached)
            .map(|own| own.spec.node_name.to_string())
            .collect()
    }

    fn dies(rig: &mut Rig, node: &str) {
        rig.change::<Node>(&ObjectKey::new("", node), |own| own.status.conditions.0.clear());
    }

    #[test]
    fn a_disk_follows_its_pod_and_a_dead_machine_keeps_it_for_six_minutes() {
        let mut rig = rig();
        run(&mut rig, "a", "n1");
        rig.pass(Span::secs(10));
        assert_eq!(at(&rig), ["n1"]);
        dies(&mut rig, "n1");
        run(&mut rig, "b", "n2");
        rig.pass(Span::mins(20));
        assert_eq!(at(&rig), ["n1"], "the pod on the dead machine still needs it");
        let told = rig.told().join("\n");
        assert!(
            told.contains(
                "Multi-Attach error for volume \"disk\" Volume is already used by pod(s) a"
            )
        );
        rig.remove(Kind::Pod, &key("a"));
        rig.pass(Span::mins(5));
        assert_eq!(at(&rig), ["n1"]);
        rig.pass(Span::mins(2));
        assert_eq!(at(&rig), ["n2"]);
    }

    #[test]
    fn a_machine_out_of_service_loses_its_disks_at_once() {
        let mut rig = rig();
        run(&mut rig, "a", "n1");
        rig.pass(Span::secs(10));
        dies(&mut rig, "n1");
        rig.change::<Node>(&ObjectKey::new("", "n1"), |own| {
            let effect = TaintEffect::NoExecute;
            own.spec.taints.push(Taint { key: TAINT_OUT_OF_SERVICE, effect, ..Taint::default() });
        });
        rig.remove(Kind::Pod, &key("a"));
        run(&mut rig, "b", "n2");
        rig.pass(Span::secs(10));
        assert_eq!(at(&rig), ["n2"]);
    }
}
