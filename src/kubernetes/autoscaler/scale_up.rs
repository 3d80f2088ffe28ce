//! Scale-up: picks the node group that would fit unschedulable pods, and the number of machines.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaleup/orchestrator/orchestrator.go,
//! estimator/binpacking_estimator.go, expander/waste/waste.go.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{
    Condition, ConditionStatus, Kind, Node, ObjectReference, Pod, Str, Uid, well_known_constants,
};
use crate::client::EventDetails;
use crate::kernel::{OrderedMap, Purpose, SimTime, Span, StableSort as _};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::framework::Profile;
use crate::scheduler::node_info::{NodeId, PodInfo};
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::{CloudIn, NodeGroupInfo};
use crate::wire::decision_reasons::{DecisionReason, GroupRejection, ScaleUpOutcome};

use super::Autoscaler;
use super::cluster_snapshot::EXPENDABLE_PRIORITY_CUTOFF;
use super::scheduling_simulation::{
    format_no_scale_up_reasons, node_from_template, subtract_daemon_requests, try_schedule,
};
use super::similar_pods_cache::SimilarPodsCache;

/// The random number stream used to choose between node groups that would waste the same amount of resources.
const TIE_BREAK: Purpose = Purpose::named("autoscaler-tie");

/// If all pending pods are younger than this, wait for the next scan, because more are likely to follow.
/// Source: core/static_autoscaler.go `unschedulablePodTimeBuffer`.
const NEW_POD_DELAY: Span = Span::secs(2);

/// A possible scale-up of one node group, and the pods that could be scheduled as a result.
#[derive(Debug)]
struct ExpansionOption {
    group: usize,
    count: u32,
    pods: Vec<Arc<PodInfo>>,
    /// The fraction of the added CPU that would be unrequested, plus the same fraction for memory.
    waste: f64,
}

/// For each pod, the node groups that it did not fit, with the reasons.
type NoScaleUpReasons = OrderedMap<Uid, Vec<(usize, Vec<String>)>>;

fn is_unschedulable(pod: &Pod) -> bool {
    let scheduled = pod.status.conditions.get(&well_known_constants::POD_SCHEDULED);
    let is_rejected = |condition: &Condition| {
        condition.status == ConditionStatus::False && condition.reason == "Unschedulable"
    };
    pod.spec.node_name.is_empty()
        && !pod.is_terminal()
        && !pod.metadata.is_terminating()
        && scheduled.is_some_and(is_rejected)
}

/// Why an unschedulable pod never triggers a scale-up, or `None` if it can trigger one.
fn ignore_reason(pod: &Pod) -> Option<ScaleUpOutcome> {
    if pod.spec.priority < EXPENDABLE_PRIORITY_CUTOFF {
        return Some(ScaleUpOutcome::Expendable { cutoff: EXPENDABLE_PRIORITY_CUTOFF });
    }
    let is_daemon = pod.metadata.controller().is_some_and(|owner| owner.kind == Kind::DaemonSet);
    is_daemon.then_some(ScaleUpOutcome::DaemonSetPod)
}

pub(super) fn record_outcome(cx: &mut Cx<'_>, pod: &Pod, outcome: ScaleUpOutcome) {
    cx.note_for_diagnosis(|| {
        DecisionReason::ScaleUp(outcome).about(Kind::Pod, pod.metadata.key()).into()
    });
}

impl Autoscaler {
    /// The unschedulable pods that may trigger a scale-up.
    pub(super) fn unschedulable_pods(&self, cx: &mut Cx<'_>) -> Vec<&Arc<Pod>> {
        let mut pods = Vec::new();
        for pod in self.snapshot.pods.lister().iter().filter(|pod| is_unschedulable(pod)) {
            match ignore_reason(pod) {
                Some(reason) => record_outcome(cx, pod, reason),
                None => pods.push(pod),
            }
        }
        pods
    }

    /// Returns the pods that fit neither existing nor upcoming nodes. The others are placed in `snapshot`.
    pub(super) fn filter_out_schedulable(
        &self,
        cx: &mut Cx<'_>,
        snapshot: &mut Snapshot,
    ) -> Vec<Arc<PodInfo>> {
        let pods = self.unschedulable_pods(cx).into_iter();
        let mut pods: Vec<Arc<PodInfo>> =
            pods.map(|pod| Arc::new(PodInfo::of(Arc::clone(pod)))).collect();
        pods.stable_sort_by_key(|pod| Reverse(pod.pod.spec.priority));
        let nodes = snapshot.order().to_vec();
        let mut refused = SimilarPodsCache::new();
        pods.retain(|pod| {
            let cached = refused.get(&pod.pod).is_some();
            let is_refused =
                cached || try_schedule((&self.profile, pod), snapshot, &nodes).is_err();
            if is_refused && !cached {
                refused.set(&pod.pod, ());
            } else if !is_refused {
                record_outcome(cx, &pod.pod, ScaleUpOutcome::Fits);
            }
            is_refused
        });
        pods
    }

    /// Requests machines for the pods in `waiting` if any node group can run them. Returns whether scale-down
    /// may run in this iteration.
    pub(super) fn scale_up(
        &mut self,
        cx: &mut Cx<'_>,
        (snapshot, groups): (&Snapshot, &[NodeGroupInfo]),
        waiting: &[Arc<PodInfo>],
    ) -> bool {
        let now = cx.now();
        let created = waiting.iter().filter_map(|pod| pod.pod.metadata.creation_timestamp).min();
        let Some(oldest) = created else { return true };
        if oldest.0 + NEW_POD_DELAY > now {
            return false;
        }
        let mut choices = Vec::new();
        let mut reasons = NoScaleUpReasons::new();
        let mut skipped = Vec::new();
        for (number, status) in groups.iter().enumerate() {
            match self.scale_up_skip_reason(number, status, now) {
                Some(reason) => skipped.push((number, reason)),
                None => {
                    let headroom = self.groups[number].max.saturating_sub(status.target);
                    choices.extend(self.estimate_expansion(
                        number,
                        headroom,
                        snapshot,
                        waiting,
                        &mut reasons,
                    ));
                }
            }
        }
        let min = choices.iter().map(|choice| choice.waste).fold(f64::INFINITY, f64::min);
        choices.retain(|choice| choice.waste <= min);
        if choices.is_empty() {
            self.record_no_scale_up_events(cx, waiting, (&reasons, &skipped));
            return true;
        }
        let best = if choices.len() > 1 { cx.chance(TIE_BREAK).index(choices.len()) } else { 0 };
        self.execute_scale_up(cx, &choices[best], groups);
        true
    }

    /// The reason why a group cannot be scaled up, if any.
    /// Source: core/scaleup/orchestrator/skippedreasons.go.
    fn scale_up_skip_reason(
        &self,
        group: usize,
        status: &NodeGroupInfo,
        now: SimTime,
    ) -> Option<GroupRejection> {
        let max = self.groups[group].max;
        let back_off = self.backoff_end(group, now).map(|until| GroupRejection::BackOff { until });
        back_off.or((status.target >= max).then_some(GroupRejection::MaxSize(max)))
    }

    /// A group's template node, minus the requests of DaemonSet pods.
    pub(super) fn template_node(&self, group: usize) -> Arc<Node> {
        let sets = self.snapshot.daemon_sets.lister().iter();
        subtract_daemon_requests(&self.profile, &self.groups[group].template, sets)
    }

    /// Estimates the scale-up of a group that can grow by `headroom` machines.
    fn estimate_expansion(
        &self,
        group: usize,
        headroom: u32,
        snapshot: &Snapshot,
        waiting: &[Arc<PodInfo>],
        reasons: &mut NoScaleUpReasons,
    ) -> Option<ExpansionOption> {
        let template = self.template_node(group);
        let mut cluster = snapshot.clone();
        let ids = add_node(&mut cluster, node_from_template(&template, &"template-node".into()));
        let mut fit: Vec<Arc<PodInfo>> = Vec::new();
        let mut similar: SimilarPodsCache<Result<(), Vec<String>>> = SimilarPodsCache::new();
        for pod in waiting {
            let uid = pod.pod.metadata.uid;
            let found = similar.get(&pod.pod).cloned().unwrap_or_else(|| {
                let found = try_schedule((&self.profile, pod), &mut cluster, &ids);
                // Test each pod against an empty node.
                cluster.remove_pod(uid);
                let found =
                    found.map_err(|reason| reason.map_or_else(Vec::new, |reason| reason.texts()));
                similar.set(&pod.pod, found.clone());
                found
            });
            match found {
                Ok(()) => fit.push(Arc::clone(pod)),
                Err(texts) => reasons.entry(uid).or_default().push((group, texts)),
            }
        }
        cluster.remove_node("template-node");
        let size = MachineCapacity::from_node(&template);
        // Sort the largest pods first.
        fit.stable_sort_by(|left, right| {
            size.requested_fraction(right).total_cmp(&size.requested_fraction(left))
        });
        let (count, pods) = bin_pack(&self.profile, cluster, (&template, headroom), &fit);
        if count == 0 {
            return None;
        }
        let waste = size.wasted_fraction(count, &pods);
        Some(ExpansionOption { group, count, pods, waste })
    }

    fn execute_scale_up(
        &mut self,
        cx: &mut Cx<'_>,
        choice: &ExpansionOption,
        groups: &[NodeGroupInfo],
    ) {
        let (now, from) = (cx.now(), groups[choice.group].target);
        let group = &self.groups[choice.group];
        let to = from + choice.count;
        let (name, max) = (group.name.clone(), group.max);
        self.last_scale_up = Some(now);
        self.scale_up_deadlines[choice.group] = Some(now + self.config.max_node_provision_time);
        let text =
            format!("Scale-up: setting group {name} size to {to} instead of {from} (max: {max})");
        self.record_status_event(cx, EventDetails::normal("ScaledUpGroup", text));
        for pod in &choice.pods {
            record_outcome(cx, &pod.pod, ScaleUpOutcome::Fits);
            let reference = ObjectReference::to(Kind::Pod, &pod.pod.metadata);
            let text = format!("pod triggered scale-up: [{{{name} {from}->{to} (max: {max})}}]");
            self.record_event(cx, &reference, EventDetails::normal("TriggeredScaleUp", text));
        }
        let pod = choice.pods.first().map(|pod| pod.pod.metadata.key()).unwrap_or_default();
        let group = u32::try_from(choice.group).unwrap_or(u32::MAX);
        cx.stream(self.cloud, CloudIn::Increase { group, by: choice.count, pod: Arc::new(pod) });
    }

    /// Records a `NotTriggerScaleUp` Event with the reasons on each pod.
    fn record_no_scale_up_events(
        &mut self,
        cx: &mut Cx<'_>,
        waiting: &[Arc<PodInfo>],
        (reasons, skipped): (&NoScaleUpReasons, &[(usize, GroupRejection)]),
    ) {
        for pod in waiting {
            let meta = &pod.pod.metadata;
            let unfit = || reasons.get(&meta.uid).into_iter().flatten();
            let skipped_texts = skipped.iter().map(|(_, rejection)| match rejection {
                GroupRejection::BackOff { .. } => "in backoff after failed scale-up".to_owned(),
                GroupRejection::MaxSize(_) => "max node group size reached".to_owned(),
                GroupRejection::Unfit(message) => message.to_string(),
            });
            let reason = format_no_scale_up_reasons(
                unfit().flat_map(|(_, texts)| texts.clone()).chain(skipped_texts),
            );
            let groups = unfit()
                .map(|(group, texts)| (*group, GroupRejection::Unfit(texts.join(", ").into())));
            let groups = groups.chain(skipped.iter().cloned());
            let named =
                groups.map(|(group, rejection)| (self.groups[group].name.clone(), rejection));
            record_outcome(cx, &pod.pod, ScaleUpOutcome::NoGroup(named.collect()));
            let reference = ObjectReference::to(Kind::Pod, meta);
            let text = format!("pod didn't trigger scale-up: {reason}");
            self.record_event(cx, &reference, EventDetails::normal("NotTriggerScaleUp", text));
        }
    }
}

/// Adds a node and returns its ID.
fn add_node(cluster: &mut Snapshot, node: Arc<Node>) -> Vec<NodeId> {
    let name = node.metadata.name.clone();
    cluster.set_node(node);
    cluster.find(&name).map(|info| info.id).into_iter().collect()
}

/// Returns the number of new machines needed, at most `headroom`, and the pods that fit on them.
fn bin_pack(
    profile: &Profile,
    mut cluster: Snapshot,
    (template, headroom): (&Node, u32),
    pods: &[Arc<PodInfo>],
) -> (u32, Vec<Arc<PodInfo>>) {
    let mut new: Vec<NodeId> = Vec::new();
    let mut placed = Vec::new();
    let is_used = |cluster: &Snapshot, id: &NodeId| !cluster.node(*id).pods.is_empty();
    for pod in pods {
        let mut found = try_schedule((profile, pod), &mut cluster, &new).is_ok();
        let may_add = (new.len() as u64) < u64::from(headroom)
            && new.last().is_none_or(|last| is_used(&cluster, last));
        if !found && may_add {
            let next = node_from_template(template, &arcstr::format!("e-{}", new.len()));
            let next = add_node(&mut cluster, next);
            found = try_schedule((profile, pod), &mut cluster, &next).is_ok();
            new.extend(next);
        }
        if found {
            placed.push(Arc::clone(pod));
        }
    }
    let used = new.iter().filter(|id| is_used(&cluster, id)).count();
    (u32::try_from(used).unwrap_or(u32::MAX), placed)
}

struct MachineCapacity {
    cpu: f64,
    memory: f64,
}

impl MachineCapacity {
    #[expect(clippy::cast_precision_loss, reason = "only used for ratios")]
    fn from_node(node: &Node) -> MachineCapacity {
        let capacity = |name: &Str| node.status.capacity.get(name);
        let cpu =
            capacity(&well_known_constants::CPU).map_or(1, |amount| amount.milli_value().max(1));
        let memory =
            capacity(&well_known_constants::MEMORY).map_or(1, |amount| amount.value().max(1));
        MachineCapacity { cpu: cpu as f64, memory: memory as f64 }
    }

    /// The sum of the CPU and memory fractions that a pod requests.
    #[expect(clippy::cast_precision_loss, reason = "only used for ratios")]
    fn requested_fraction(&self, pod: &PodInfo) -> f64 {
        let requests = &pod.requests.requested;
        requests.milli_cpu as f64 / self.cpu + requests.memory as f64 / self.memory
    }

    fn wasted_fraction(&self, count: u32, pods: &[Arc<PodInfo>]) -> f64 {
        let requested: f64 = pods.iter().map(|pod| self.requested_fraction(pod)).sum();
        2.0 - requested / f64::from(count)
    }
}
