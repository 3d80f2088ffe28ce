//! Acts on a scheduling decision: binds the pod or records the failure, and reports the result.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go.

use std::sync::Arc;

use crate::api::conditions::{Condition, ConditionStatus};
use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Kind, ObjectReference, Str, Time};
use crate::client::EventDetails;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, Patch, Status};
use crate::wire::decision_reasons::{DecisionReason, RejectionCause};
use crate::wire::observer_notes::{NodeScore, Note, SchedulingDecisionNote};

use super::actor::{Scheduler, SchedulerRequestTag};
use super::framework::{PluginId, PluginSet};
use super::node_info::{NodeId, PodInfo};
use super::plugins::default_binder::binding;
use super::preemption_executor::PreemptionResult;
use super::scheduling_cycle::{NO_NODES, ScheduleResult};

/// The condition reason when no node fits.
const UNSCHEDULABLE: Str = arcstr::literal!("Unschedulable");
/// The condition reason after an internal error.
const SCHEDULER_ERROR: Str = arcstr::literal!("SchedulerError");
const SCHEDULED: Str = arcstr::literal!("Scheduled");
const FAILED_SCHEDULING: Str = arcstr::literal!("FailedScheduling");
/// Longer Event messages are truncated.
/// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `truncateMessage`.
const MAX_MESSAGE_LENGTH: usize = 1024;

impl Scheduler {
    /// Whether to skip a pod because it is being deleted or is already assumed.
    pub(super) fn should_skip_scheduling(&mut self, cx: &mut Cx<'_>, pod: &PodInfo) -> bool {
        let meta = &pod.pod.metadata;
        if meta.is_terminating() {
            let message = format!("skip schedule deleting pod: {}/{}", meta.namespace, meta.name);
            self.record_event(cx, pod, EventDetails::warning(FAILED_SCHEDULING, message));
            self.queue.remove(meta.uid);
            return true;
        }
        let assumed = self.snapshot.is_assumed(meta.uid);
        if assumed {
            self.queue.decided(meta.uid);
        }
        assumed
    }

    /// Writes the binding; the next cycle does not wait for it.
    pub(super) fn send_pod_binding(&mut self, cx: &mut Cx<'_>, pod: Arc<PodInfo>, node: Str) {
        let call = binding(&pod.pod, &node);
        self.client.call(cx, SchedulerRequestTag::Bind(pod, node), call);
    }

    pub(super) fn on_bound(&mut self, cx: &mut Cx<'_>, pod: &PodInfo, node: &Str) {
        let meta = &pod.pod.metadata;
        self.queue.remove(meta.uid);
        let exists = self.pods.get(&meta.key()).is_some_and(|pod| pod.metadata.uid == meta.uid);
        if !exists && self.snapshot.is_assumed(meta.uid) {
            // The pod was deleted before the watch showed it as bound.
            self.remove_assigned_pod(meta.uid, cx.now());
        }
        let message = format!("Successfully assigned {}/{} to {node}", meta.namespace, meta.name);
        self.record_event(cx, pod, EventDetails::normal(SCHEDULED, message));
    }

    /// Forgets the assumed pod and requeues it. If the binding did succeed, the watch will report it.
    pub(super) fn on_binding_failed(&mut self, cx: &mut Cx<'_>, pod: &PodInfo, status: &Status) {
        let uid = pod.pod.metadata.uid;
        if self.snapshot.is_assumed(uid) {
            self.remove_assigned_pod(uid, cx.now());
        }
        let message =
            format!("binding rejected: running Bind plugin \"DefaultBinder\": {}", status.message);
        self.queue.give_back(uid, PluginSet::default(), &self.profile, cx.now());
        let none = Some(Str::new());
        if let Some(call) = self.record_failure(cx, pod, SCHEDULER_ERROR, message.into(), none) {
            self.client.call(cx, SchedulerRequestTag::Condition, call);
        }
    }

    /// Forgets the assumed pod and requeues it.
    pub(super) fn on_pre_bind_failed(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        plugin: &str,
        reason: &str,
    ) {
        let uid = pod.pod.metadata.uid;
        if self.snapshot.is_assumed(uid) {
            self.remove_assigned_pod(uid, cx.now());
        }
        let message = format!("running PreBind plugin \"{plugin}\": {reason}");
        self.queue.give_back(uid, PluginSet::default(), &self.profile, cx.now());
        let none = Some(Str::new());
        if let Some(call) = self.record_failure(cx, pod, SCHEDULER_ERROR, message.into(), none) {
            self.client.call(cx, SchedulerRequestTag::Condition, call);
        }
    }

    /// Requeues a pod that fits no node. `nominated` updates its nominated node; an empty name clears it.
    pub(super) fn handle_unschedulable(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        outcome: &ScheduleResult,
        nominated: Option<Str>,
    ) {
        let uid = pod.pod.metadata.uid;
        let refused_by = match outcome {
            ScheduleResult::Unschedulable { refused_by, .. } => *refused_by,
            ScheduleResult::NoNodes | ScheduleResult::Node(_) => PluginSet::default(),
        };
        self.queue.give_back(uid, refused_by, &self.profile, cx.now());
        cx.note(|| {
            let reason =
                DecisionReason::Unschedulable { is_due_to_claim: is_due_to_claim(outcome) };
            reason.about(Kind::Pod, pod.pod.metadata.key()).into()
        });
        let call = self.record_failure(cx, pod, UNSCHEDULABLE, failure_message(outcome), nominated);
        if let Some(call) = call {
            self.writes_failure = true;
            self.client.call(cx, SchedulerRequestTag::Failure, call);
        }
    }

    /// Records a FailedScheduling Event. Returns the status patch, if the status changed.
    fn record_failure(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        reason: Str,
        message: Str,
        nominated: Option<Str>,
    ) -> Option<ApiCall> {
        self.record_event(
            cx,
            pod,
            EventDetails::warning(FAILED_SCHEDULING, truncate_message(&message)),
        );
        let meta = &pod.pod.metadata;
        let key = meta.key();
        let current = self.pods.get(&key).filter(|pod| pod.metadata.uid == meta.uid);
        let current = current.filter(|pod| pod.spec.node_name.is_empty())?;
        let nominated = nominated.filter(|node| *node != current.status.nominated_node_name);
        let mut all = current.status.conditions.clone();
        let condition = Condition::new(POD_SCHEDULED, ConditionStatus::False, reason, message);
        let changed = all.set(condition, Time(cx.now()));
        let conditions: Vec<_> =
            all.get(&POD_SCHEDULED).filter(|_| changed).cloned().into_iter().collect();
        if conditions.is_empty() && nominated.is_none() {
            return None;
        }
        let patch = Box::new(Patch::Unscheduled { conditions, nominated });
        Some(ApiCall::Patch { kind: Kind::Pod, key, patch })
    }

    fn record_event(&mut self, cx: &mut Cx<'_>, pod: &PodInfo, event: EventDetails) {
        let reference = ObjectReference::to(Kind::Pod, &pod.pod.metadata);
        self.recorder.record(cx, &mut self.client, &reference, event);
    }

    /// Records the filter and score results for observers.
    pub(super) fn record_decision(
        &self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        outcome: &ScheduleResult,
        preemption: &PreemptionResult,
    ) {
        let name = |id: NodeId| self.snapshot.node(id).name.clone();
        let records_causes = cx.tells_details();
        cx.note_for_diagnosis(|| {
            let (node, error) = match outcome {
                ScheduleResult::Node(id) => (Some(name(*id)), None),
                ScheduleResult::NoNodes => (None, None),
                ScheduleResult::Unschedulable { error, .. } => (None, Some(error)),
            };
            let rejected = if error.is_some() { self.algorithm.refused() } else { &[] };
            let victims = match preemption {
                PreemptionResult::NotEligible => None,
                PreemptionResult::NoCandidate => error.map(|_| Vec::new()),
                PreemptionResult::Found(candidate) => {
                    Some(candidate.victims.iter().map(|victim| victim.pod.metadata.key()).collect())
                }
            };
            // Only a causal chain compares the selected node with the others.
            let (refused, suitable) = if records_causes {
                (self.algorithm.refused(), self.algorithm.suitable())
            } else {
                (rejected, &[][..])
            };
            let filtered = refused.iter().map(|(id, rejection)| {
                let reason = rejection.reason.texts().join(", ").into();
                (name(*id), rejection.plugin.name(), reason)
            });
            let table = self.algorithm.table();
            let columns = if self.describes_scores { table.columns() } else { &[] };
            let scored = suitable.iter().zip(&table.totals).enumerate();
            let scored = scored.map(|(index, (id, total))| NodeScore {
                node: name(*id),
                plugins: columns.iter().map(|c| (c.plugin.name(), c.scores[index])).collect(),
                total: *total,
            });
            Note::Decision(Box::new(SchedulingDecisionNote {
                pod: pod.pod.metadata.key(),
                node,
                filtered: filtered.collect(),
                scored: scored.collect(),
                message: failure_message(outcome),
                rejections: rejected.iter().map(|(_, rejection)| rejection.to_note()).collect(),
                pre_filter: error
                    .filter(|error| !error.pre_filter.is_empty())
                    .map(|error| (error.pre_filter_cause, error.pre_filter.as_str().into())),
                victims,
            }))
        });
    }
}

/// Whether the pod was rejected for a claim that it cannot use. The plugin VolumeRestrictions has only one rule,
/// which is about a `ReadWriteOncePod` claim that another pod uses.
fn is_due_to_claim(outcome: &ScheduleResult) -> bool {
    let ScheduleResult::Unschedulable { error, refused_by } = outcome else { return false };
    error.pre_filter_cause == RejectionCause::UnusableClaim
        || refused_by.contains(PluginId::VolumeRestrictions)
}

/// The FailedScheduling message, or empty if a node was found.
fn failure_message(outcome: &ScheduleResult) -> Str {
    match outcome {
        ScheduleResult::Node(_) => Str::new(),
        ScheduleResult::NoNodes => arcstr::literal!(NO_NODES),
        ScheduleResult::Unschedulable { error, .. } => error.to_string().into(),
    }
}

/// Truncates to 1024 bytes, ending in an ellipsis.
fn truncate_message(message: &Str) -> Str {
    if message.len() <= MAX_MESSAGE_LENGTH {
        return message.clone();
    }
    let end = (0..=MAX_MESSAGE_LENGTH - 4).rev().find(|at| message.is_char_boundary(*at));
    format!("{} ...", &message[..end.unwrap_or(0)]).into()
}
