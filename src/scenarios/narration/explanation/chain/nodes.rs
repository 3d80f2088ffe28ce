//! Explains the time between a node's failure and the eviction of its pods, and the arrival of new machines.

use crate::api::well_known_constants::{DISRUPTION_TARGET, READY};
use crate::api::{ConditionStatus, Kind, Node, Object, ObjectKey, Pod, Taint, TaintEffect};
use crate::cluster::ElectionGroup;
use crate::controllers::taint_eviction::no_execute_taints;
use crate::kernel::Span;
use crate::observe::FactId;
use crate::simulation_texts::waits::{ChainText, WaitText};
use crate::wire::api::StatusReason;
use crate::wire::cloud_provider_messages::MachineEventKind;
use crate::wire::setting_definition::SettingValue as _;
use crate::wire::{FaultEffect, Note};

use super::diagnosis::TO_BE_DELETED;
use super::{Explainer, MAX_UNEXPLAINED_DELAY, Step, Wait, WaitKind, versions};

fn is_unknown(node: &Node) -> bool {
    node.status.conditions.status(&READY) == Some(ConditionStatus::Unknown)
}

/// The `unreachable` or `not-ready` taint that a node update added. A change of only `timeAdded` does not
/// count.
fn condition_taint_added<'n>(old: &Node, new: &'n Node) -> Option<&'n Taint> {
    let added = new.spec.taints.iter().filter(|taint| {
        ["node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready"]
            .contains(&taint.key.as_str())
            && old
                .spec
                .taints
                .iter()
                .all(|other| other.key != taint.key || other.effect != taint.effect)
    });
    added.max_by_key(|taint| taint.effect == TaintEffect::NoExecute)
}

impl Explainer<'_> {
    /// Explains a node whose `Ready` condition became `Unknown` after no heartbeat arrived for the grace
    /// period.
    pub(crate) fn node_detection(&self, id: FactId) -> Option<Step> {
        let (_, node) =
            self.updated::<Node>(id).filter(|(old, new)| is_unknown(new) && !is_unknown(old))?;
        let (name, at) = (&node.metadata.name, self.time_of(id));
        let cause = self
            .process_fault(&self.node_agents(name), id)
            .or_else(|| self.kubelet_rejection(name, id));
        let cause = cause.or_else(|| self.process_fault(&self.api_servers(), id));
        // A node that has never renewed its Lease has no last heartbeat.
        let renewed = self.observation.last_heartbeat(name, at);
        let since = renewed.or(cause.map(|cause| self.time_of(cause)))?;
        let mut wait = self.node_grace_wait(since, id);
        if renewed.is_none() && wait.since == since {
            let length = self.span(Span::read(&wait.value).unwrap_or_default());
            wait.reason = self.text(WaitText::NodeGraceAfterFault, &[("value", &length)]);
        }
        let takeover = self.controller_takeover(since, id);
        let outage = takeover.map(|takeover| Wait {
            ended_by: Some(takeover),
            ..self.wait(WaitKind::Blocked, since, WaitText::Controllers, &[]).ended(wait.since)
        });
        let components = [self.api_servers(), self.members(ElectionGroup::Controllers)].concat();
        let other_cause = takeover.and_then(|takeover| {
            self.latest_note(takeover, |note| {
                matches!(note, Note::Fault { effect: FaultEffect::Silences, actors, .. } if components.iter().any(|slot| actors.contains(slot)))
            })
        });
        Some(
            Step {
                other_cause: other_cause.filter(|other| Some(*other) != cause),
                ..Step::to(cause)
            }
            .after([self.end_timer(wait, at)])
            .after(outage),
        )
    }

    /// Explains a taint that the node controller added because of a node condition. Tainting is rate-limited.
    pub(super) fn node_taint(&self, id: FactId) -> Option<Step> {
        let (old, node) = self.updated::<Node>(id)?;
        let added = condition_taint_added(old, node)?;
        let status = node.status.conditions.status(&READY);
        let cause = self.transition(id, &node.metadata.key(), |node: &Node| {
            node.status.conditions.status(&READY) == status
        })?;
        let (since, at) = (self.time_of(cause), self.time_of(id));
        let name = "kube-controller-manager.node-eviction-rate";
        let wait = self.wait(
            WaitKind::NodeEvictionRate,
            since,
            WaitText::EvictionRate,
            &[("value", &self.setting(name))],
        );
        let period = self.duration_setting("kube-controller-manager.node-monitor-period");
        // The rate limit delays only a `NoExecute` taint, and only if another node was just tainted.
        let rate = self.setting(name).parse::<f64>().unwrap_or_default();
        let is_recent = |other: &FactId| {
            let gap = at.since(self.time_of(*other)).saturating_sub(MAX_UNEXPLAINED_DELAY);
            f64::from(u32::try_from(gap.as_secs()).unwrap_or(u32::MAX)) * rate <= 1.0
        };
        let mut recent = self.changes(id).map(|(other, _)| other).take_while(is_recent);
        let is_turn = |other: FactId| {
            let taint =
                self.updated::<Node>(other).and_then(|(old, new)| condition_taint_added(old, new));
            taint.is_some_and(|taint| taint.effect == TaintEffect::NoExecute)
        };
        let is_limited = added.effect == TaintEffect::NoExecute
            && at.since(since) > period + MAX_UNEXPLAINED_DELAY
            && self.controller_takeover(since, id).is_none()
            && recent.any(is_turn);
        Some(Step::to(cause).after(is_limited.then(|| self.set_by_setting(wait.ended(at), name))))
    }

    /// Explains a pod that the taint eviction controller deleted when its toleration expired.
    pub(super) fn taint_eviction(&self, id: FactId) -> Option<Step> {
        let change = self.change(id)?;
        let pod = match (versions::<Pod>(change), &change.new) {
            ((Some(old), Some(new)), _)
                if new.metadata.is_terminating() && !old.metadata.is_terminating() =>
            {
                new.status
                    .conditions
                    .get(&DISRUPTION_TARGET)
                    .filter(|found| found.reason == "DeletionByTaintManager")?;
                new
            }
            (_, Some(Object::Event(event)))
                if event.message.starts_with("Marking for deletion") =>
            {
                let last =
                    self.latest_change(id, (Kind::Pod, &event.involved_object.key()), |_| true)?;
                let (old, new) = versions::<Pod>(self.change(last)?);
                new.or(old)?
            }
            _ => return None,
        };
        let key = ObjectKey::new("", pod.spec.node_name.clone());
        // A pod is evicted immediately if it does not tolerate a `NoExecute` taint, so check for that first.
        let is_intolerable = |node: &Node| {
            let mut taints = no_execute_taints(&node.spec.taints).into_iter();
            taints.any(|taint| {
                pod.spec.tolerations.iter().all(|other| !other.tolerates(&taint, false))
            })
        };
        let last = self.transition(id, &key, is_intolerable);
        if last.is_some() && last > self.transition(id, &key, |node: &Node| !is_intolerable(node)) {
            return Some(Step::to(last));
        }
        let tainted = self
            .transition(id, &key, |node: &Node| !no_execute_taints(&node.spec.taints).is_empty())?;
        let wait = self.toleration_wait(pod, versions(self.change(tainted)?).1?, id);
        Some(Step::to(tainted).after(wait.map(|wait| self.end_timer(wait, self.time_of(id)))))
    }

    /// Explains a pod that the device taint eviction controller deleted when its claim's toleration expired.
    pub(super) fn device_eviction(&self, id: FactId) -> Option<Step> {
        let (_, pod) = self
            .updated::<Pod>(id)
            .filter(|(old, new)| !old.metadata.is_terminating() && new.metadata.is_terminating())?;
        pod.status
            .conditions
            .get(&DISRUPTION_TARGET)
            .filter(|found| found.reason == "DeletionByDeviceTaintManager")?;
        let (tainted, _) = self.changes(id).find(|(_, change)| {
            matches!(change.kind.name(), "DeviceTaintRule" | "ResourceSlice")
                && change
                    .new
                    .as_ref()
                    .is_some_and(|new| new.to_json()["spec"].to_string().contains("\"NoExecute\""))
                && change
                    .old
                    .as_ref()
                    .zip(change.new.as_ref())
                    .is_none_or(|(old, new)| !old.same_spec(new))
        })?;
        let wait =
            self.wait(WaitKind::Toleration, self.time_of(tainted), WaitText::DeviceToleration, &[]);
        Some(Step::to(tainted).after(Some(wait.ended(self.time_of(id))).filter(super::is_long)))
    }

    /// Explains a cloud machine that joined the cluster after it finished booting.
    pub(super) fn machine_boot(&self, id: FactId) -> Option<Step> {
        if let Some(change) = self.change(id).filter(|change| change.kind == Kind::Node) {
            let (old, new) = versions::<Node>(change);
            let is_joining = |node: &Node| {
                !node.status.conditions.is_true(&READY)
                    || node.spec.taints.iter().any(|taint| taint.key.ends_with("/not-ready"))
            };
            let (booted, note) = self.machine_note(id, |note| note.machine == change.key.name)?;
            let has_joined = new.is_some()
                && old.is_none_or(is_joining)
                && self.transition(id, &change.key, is_unknown) < Some(booted);
            return (note.what == MachineEventKind::Booted && has_joined).then(|| Step::to(booted));
        }
        let Note::Machine(note) = self.note(id)? else { return None };
        let (ordered, _) = self.machine_note(id, |other| {
            other.machine == note.machine && other.what == MachineEventKind::Ordered
        })?;
        let wait =
            self.end_timer(self.boot_wait(&note.group, self.time_of(ordered))?, self.time_of(id));
        (note.what == MachineEventKind::Booted).then(|| Step::to(ordered).after([wait]))
    }

    /// Explains the taint with which the cluster autoscaler begins to remove a node, and the removal.
    pub(super) fn node_scale_down(&self, id: FactId) -> Option<Step> {
        let is_marked =
            |node: &Node| node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED);
        if let Some((Some(node), None)) = self.change(id).map(versions::<Node>) {
            let (returned, note) =
                self.machine_note(id, |note| note.machine == node.metadata.name)?;
            let is_removed = is_marked(node) && note.what == MachineEventKind::Returned;
            return is_removed.then(|| Step::to(returned));
        }
        if let Some(Note::Machine(note)) = self.note(id) {
            let marked =
                self.transition(id, &ObjectKey::new("", note.machine.clone()), is_marked)?;
            let is_current =
                self.creation(id, (Kind::Node, &self.change(marked)?.key)) < Some(marked);
            return (note.what == MachineEventKind::Returned && is_current)
                .then(|| Step::to(marked));
        }
        let (_, node) =
            self.updated::<Node>(id).filter(|(old, new)| is_marked(new) && !is_marked(old))?;
        let at = self.time_of(id);
        let finding = self.scale_down_remark(&node.metadata, at)?;
        let wait = finding.wait.map(|wait| self.end_timer(wait, at));
        Some(Step::default().reason(at, finding.text, wait))
    }

    /// Explains the late registration of a node whose machine was down at the start and was powered on later.
    pub(super) fn node_registration(&self, id: FactId) -> Option<Step> {
        let change =
            self.change(id).filter(|change| change.kind == Kind::Node && change.old.is_none())?;
        let start = self.latest_note(id, |note| {
            matches!(note, Note::Fault { effect: FaultEffect::Mends, machines, .. } if machines.contains(&change.key.name))
        });
        start.map(Step::to)
    }

    /// Explains why the API server rejected a component: its role binding was deleted, or its certificate was
    /// not renewed.
    pub(super) fn rejection(&self, id: FactId) -> Option<Step> {
        let Note::Denied(denial) = self.note(id)? else { return None };
        let (user, at) = (denial.user.strip_prefix("system:")?, self.time_of(id));
        if denial.reason == StatusReason::Forbidden {
            let names = [user.rsplit(':').next()?, denial.user.as_str()];
            let names_user = |binding: &Option<Object>| {
                let json = binding.as_ref().map(Object::to_json).unwrap_or_default();
                json["subjects"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .any(|subject| names.iter().any(|name| subject["name"] == *name))
            };
            let mut bindings = self.changes(id).filter(|(_, change)| {
                matches!(change.kind, Kind::RoleBinding | Kind::ClusterRoleBinding)
            });
            let (removal, _) =
                bindings.find(|(_, change)| names_user(&change.old) && !names_user(&change.new))?;
            return Some(Step::to(removal));
        }
        user.strip_prefix("node:")?;
        if self.setting("kubelet.rotateCertificates") == "false" {
            return Some(Step::default().reason(at, self.text(ChainText::RotationOff, &[]), None));
        }
        let outage = self.process_fault(&self.members(ElectionGroup::Controllers), id)?;
        Some(Step::to(outage).reason(at, self.text(ChainText::NotSigned, &[]), None))
    }
}
