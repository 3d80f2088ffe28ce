//! Tracks which pods in a simulation are serving, when a workload had no serving pods, and whether any pod is
//! still changing state.

use crate::api::pod::Probe;
use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Pod, PodPhase, Resource as _, Str, Taint, TaintEffect, Uid};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::observe::{CommittedState, ObjectChange};

use super::survey::{WorkloadClass, WorkloadId, is_serving, resolve_pod_workload};
use super::trial::MAX_WAIT;

/// The waiting reasons of a container that is starting normally.
const STARTUP_REASONS: [&str; 3] = ["", "ContainerCreating", "PodInitializing"];

/// The serving pods of one workload over time.
#[derive(Clone, Debug, Default)]
pub(super) struct ServingHistory {
    pub(super) serving: OrderedSet<Uid>,
    /// The time at which the workload first lost a serving pod. `first_down` is when it first had none.
    pub(super) first_loss: Option<SimTime>,
    pub(super) first_down: Option<SimTime>,
    /// The start of the current outage.
    pub(super) down_since: Option<SimTime>,
    /// The total duration of past outages.
    pub(super) down_for: Span,
    /// The time at which the workload last gained a serving pod.
    pub(super) last_gain: Option<SimTime>,
    /// The pods that the scheduler preempted.
    pub(super) preempted: OrderedSet<Str>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct WorkloadWatch {
    records: OrderedMap<WorkloadId, ServingHistory>,
    /// The nodes that are powered off.
    pub(super) dead_nodes: OrderedSet<Str>,
    /// The pods that were already not ready before the experiment. They are ignored when waiting for the
    /// cluster to stabilize.
    pub(super) initially_unready: OrderedSet<Uid>,
    /// Whether an autoscaler may add nodes for pending pods.
    pub(super) has_node_autoscaler: bool,
    /// The pods whose state is expected to change.
    pub(super) busy: OrderedSet<Uid>,
    /// The time of the last change to a relevant pod.
    pub(super) last_change: SimTime,
    /// How long a new container takes to get ready.
    pub(super) start_time: Span,
    /// The latest time at which a grace period ends or a starting pod should be ready.
    pub(super) latest_deadline: SimTime,
}

impl WorkloadWatch {
    pub(super) fn history(&self, owner: &WorkloadId) -> Option<&ServingHistory> {
        self.records.get(owner)
    }

    pub(super) fn histories(&self) -> impl Iterator<Item = (&WorkloadId, &ServingHistory)> {
        self.records.iter()
    }

    pub(super) fn serving_count(&self, owner: &WorkloadId) -> usize {
        self.history(owner).map_or(0, |record| record.serving.len())
    }

    /// Clears the history and rescans all pods.
    pub(super) fn reset(&mut self, now: SimTime, model: &CommittedState) {
        self.records.clear();
        self.on_change(now, None, model);
    }

    /// Handles a change. `None` triggers a full rescan.
    pub(super) fn on_change(
        &mut self,
        now: SimTime,
        change: Option<&ObjectChange>,
        model: &CommittedState,
    ) {
        let Some(change) = change else {
            self.busy.clear();
            model.of::<Pod>().for_each(|pod| self.update_pod(now, (pod, true), model));
            let existing: OrderedSet<Uid> = model.of::<Pod>().map(|pod| pod.metadata.uid).collect();
            for record in self.records.values_mut() {
                let deleted: Vec<Uid> = record.serving.difference(&existing).copied().collect();
                deleted.into_iter().for_each(|uid| record.set_serving(now, uid, false));
            }
            return;
        };
        if let Some(pod) = change.either().and_then(Pod::of) {
            self.update_pod(now, (pod, change.new.is_some()), model);
        }
    }

    fn update_pod(&mut self, now: SimTime, (pod, exists): (&Pod, bool), model: &CommittedState) {
        let ((owner, class), uid) = (resolve_pod_workload(pod, model), pod.metadata.uid);
        let record = self.records.entry(owner).or_default();
        record.set_serving(now, uid, exists && is_serving(pod, &self.dead_nodes));
        let disruption = pod.status.conditions.get("DisruptionTarget");
        if disruption.is_some_and(|condition| condition.reason == "PreemptionByScheduler") {
            record.preempted.insert(pod.metadata.name.clone());
        }
        if exists && self.is_pod_busy(pod, class) {
            self.busy.insert(uid);
            if !pod.spec.node_name.is_empty() && !self.dead_nodes.contains(&pod.spec.node_name) {
                self.latest_deadline =
                    self.latest_deadline.max(now + self.max_silent_startup_time(pod));
            }
        } else {
            self.busy.remove(&uid);
        }
        if let Some(deadline) = pod.metadata.deletion_timestamp
            && !self.dead_nodes.contains(&pod.spec.node_name)
        {
            self.latest_deadline = self.latest_deadline.max(deadline.0);
        }
        // Ignore CronJob pods and crash-looping pods, because they never stop changing.
        if class != WorkloadClass::Batch && (!exists || !is_failing(pod)) {
            self.last_change = now;
        }
    }

    /// The longest time that a starting pod may go without a status change.
    fn max_silent_startup_time(&self, pod: &Pod) -> Span {
        let containers = pod.spec.init_containers.iter().chain(pod.spec.containers.iter());
        let probes = containers
            .flat_map(|container| container.startup_probe.iter().chain(&container.readiness_probe));
        let delay = |probe: &Probe| {
            let rounds = i64::from(probe.period_seconds) * i64::from(probe.success_threshold);
            u64::try_from(i64::from(probe.initial_delay_seconds) + rounds).unwrap_or(0)
        };
        self.start_time + Span::secs(probes.map(delay).max().unwrap_or(0)).min(MAX_WAIT)
    }

    pub(super) fn was_preempted(&self, owner: &WorkloadId) -> bool {
        self.history(owner).is_some_and(|record| !record.preempted.is_empty())
    }

    fn is_pod_busy(&self, pod: &Pod, class: WorkloadClass) -> bool {
        let is_dead = self.dead_nodes.contains(&pod.spec.node_name);
        if pod.metadata.is_terminating() {
            return !is_dead;
        }
        if pod.is_terminal()
            || self.initially_unready.contains(&pod.metadata.uid)
            || is_failing(pod)
        {
            false
        } else if is_dead {
            pod.is_ready() || !tolerates_unreachable_forever(pod)
        } else if pod.spec.node_name.is_empty() {
            let is_rejected = pod.status.conditions.get(&POD_SCHEDULED).is_some();
            let uses_default_scheduler =
                matches!(pod.spec.scheduler_name.as_str(), "" | "default-scheduler");
            let is_nominated = !pod.status.nominated_node_name.is_empty();
            uses_default_scheduler && (!is_rejected || is_nominated || self.has_node_autoscaler)
        } else if class == WorkloadClass::Batch {
            pod.status.phase == PodPhase::Pending
        } else {
            !pod.is_ready()
        }
    }
}

impl ServingHistory {
    fn set_serving(&mut self, now: SimTime, uid: Uid, serves: bool) {
        if serves && self.serving.insert(uid) {
            self.last_gain = Some(now);
            let outage = self.down_since.take().map_or(Span::ZERO, |since| now.since(since));
            self.down_for += outage;
        } else if !serves && self.serving.remove(&uid) {
            self.first_loss.get_or_insert(now);
            if self.serving.is_empty() {
                self.down_since = Some(now);
                self.first_down.get_or_insert(now);
            }
        }
    }
}

/// Whether the pod is unready for a reason other than normal startup.
fn is_failing(pod: &Pod) -> bool {
    let mut statuses =
        pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    !pod.is_ready()
        && statuses.any(|status| {
            let waiting = status.state.waiting.as_ref();
            status.restart_count > 1
                || waiting.is_some_and(|state| !STARTUP_REASONS.contains(&state.reason.as_str()))
        })
}

fn tolerates_unreachable_forever(pod: &Pod) -> bool {
    let key = "node.kubernetes.io/unreachable".into();
    let taint = Taint { key, value: Str::new(), effect: TaintEffect::NoExecute, time_added: None };
    let first = pod.spec.tolerations.iter().find(|toleration| toleration.tolerates(&taint, false));
    first.is_some_and(|toleration| toleration.toleration_seconds.is_none())
}
