//! Follows the pods of a run: which serve, when a workload had none, and whether anything is under way.

use crate::api::pod::Probe;
use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Pod, PodPhase, Resource as _, Str, Taint, TaintEffect, Uid};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::observe::{Change, Model};

use super::survey::{Class, Owner, is_serving, owner_of};
use super::trial::PATIENCE;

/// Reasons to wait that only a container's own start has.
const STARTING: [&str; 3] = ["", "ContainerCreating", "PodInitializing"];

/// The serving pods of one workload over time.
#[derive(Clone, Debug, Default)]
pub(super) struct Record {
    pub(super) serving: OrderedSet<Uid>,
    /// When it first lost a serving pod, and when it first had none.
    pub(super) first_loss: Option<SimTime>,
    pub(super) first_down: Option<SimTime>,
    /// Since when it has none.
    pub(super) down_since: Option<SimTime>,
    /// How long the outages that are over took in all.
    pub(super) down_for: Span,
    /// When it last gained a serving pod.
    pub(super) last_gain: Option<SimTime>,
    /// Its pods that the scheduler preempted.
    pub(super) preempted: OrderedSet<Str>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Watch {
    records: OrderedMap<Owner, Record>,
    /// Nodes that are switched off.
    pub(super) dead: OrderedSet<Str>,
    /// Pods that were not ready before the experiment: nobody waits for them.
    pub(super) hopeless: OrderedSet<Uid>,
    /// Whether an autoscaler may bring nodes for pods that have none.
    pub(super) nodes_may_come: bool,
    /// Pods of which a change is due.
    pub(super) busy: OrderedSet<Uid>,
    /// When a pod that counts last changed.
    pub(super) changed: SimTime,
    /// How long a new container takes to get ready.
    pub(super) start_time: Span,
    /// When the last grace period of a terminating pod ends, or the last starting pod should be ready.
    pub(super) last_due: SimTime,
}

impl Watch {
    pub(super) fn record(&self, owner: &Owner) -> Option<&Record> {
        self.records.get(owner)
    }

    pub(super) fn records(&self) -> impl Iterator<Item = (&Owner, &Record)> {
        self.records.iter()
    }

    pub(super) fn serving(&self, owner: &Owner) -> usize {
        self.record(owner).map_or(0, |own| own.serving.len())
    }

    /// Forgets the past, and looks at every pod.
    pub(super) fn restart(&mut self, now: SimTime, model: &Model) {
        self.records.clear();
        self.see(now, None, model);
    }

    /// Takes a change in; without one, anything may have changed.
    pub(super) fn see(&mut self, now: SimTime, change: Option<&Change>, model: &Model) {
        let Some(change) = change else {
            self.busy.clear();
            model.of::<Pod>().for_each(|pod| self.note(now, (pod, true), model));
            let there: OrderedSet<Uid> = model.of::<Pod>().map(|pod| pod.metadata.uid).collect();
            for record in self.records.values_mut() {
                let gone: Vec<Uid> = record.serving.difference(&there).copied().collect();
                gone.into_iter().for_each(|uid| record.set(now, uid, false));
            }
            return;
        };
        if let Some(pod) = change.either().and_then(Pod::of) {
            self.note(now, (pod, change.new.is_some()), model);
        }
    }

    fn note(&mut self, now: SimTime, (pod, exists): (&Pod, bool), model: &Model) {
        let ((owner, class), uid) = (owner_of(pod, model), pod.metadata.uid);
        let record = self.records.entry(owner).or_default();
        record.set(now, uid, exists && is_serving(pod, &self.dead));
        let disruption = pod.status.conditions.get("DisruptionTarget");
        if disruption.is_some_and(|own| own.reason == "PreemptionByScheduler") {
            record.preempted.insert(pod.metadata.name.clone());
        }
        if exists && self.is_busy(pod, class) {
            self.busy.insert(uid);
            if !pod.spec.node_name.is_empty() && !self.dead.contains(&pod.spec.node_name) {
                self.last_due = self.last_due.max(now + self.time_to_start(pod));
            }
        } else {
            self.busy.remove(&uid);
        }
        if let Some(deadline) = pod.metadata.deletion_timestamp
            && !self.dead.contains(&pod.spec.node_name)
        {
            self.last_due = self.last_due.max(deadline.0);
        }
        // CronJobs and crash loops never come to rest.
        if class != Class::Batch && (!exists || !fails(pod)) {
            self.changed = now;
        }
    }

    /// So long a pod may be starting without any change of its status.
    fn time_to_start(&self, pod: &Pod) -> Span {
        let containers = pod.spec.init_containers.iter().chain(pod.spec.containers.iter());
        let probes =
            containers.flat_map(|own| own.startup_probe.iter().chain(&own.readiness_probe));
        let delay = |probe: &Probe| {
            let rounds = i64::from(probe.period_seconds) * i64::from(probe.success_threshold);
            u64::try_from(i64::from(probe.initial_delay_seconds) + rounds).unwrap_or(0)
        };
        self.start_time + Span::secs(probes.map(delay).max().unwrap_or(0)).min(PATIENCE)
    }

    /// Whether the scheduler has preempted a pod of this workload.
    pub(super) fn was_preempted(&self, owner: &Owner) -> bool {
        self.record(owner).is_some_and(|own| !own.preempted.is_empty())
    }

    fn is_busy(&self, pod: &Pod, class: Class) -> bool {
        let is_dead = self.dead.contains(&pod.spec.node_name);
        if pod.metadata.is_terminating() {
            return !is_dead;
        }
        if pod.is_terminal() || self.hopeless.contains(&pod.metadata.uid) || fails(pod) {
            false
        } else if is_dead {
            pod.is_ready() || !stays_on_a_lost_node(pod)
        } else if pod.spec.node_name.is_empty() {
            let is_refused = pod.status.conditions.get(&POD_SCHEDULED).is_some();
            let is_ours = matches!(pod.spec.scheduler_name.as_str(), "" | "default-scheduler");
            let is_nominated = !pod.status.nominated_node_name.is_empty();
            is_ours && (!is_refused || is_nominated || self.nodes_may_come)
        } else if class == Class::Batch {
            pod.status.phase == PodPhase::Pending
        } else {
            !pod.is_ready()
        }
    }
}

impl Record {
    fn set(&mut self, now: SimTime, uid: Uid, serves: bool) {
        if serves && self.serving.insert(uid) {
            self.last_gain = Some(now);
            let over = self.down_since.take().map_or(Span::ZERO, |since| now.since(since));
            self.down_for += over;
        } else if !serves && self.serving.remove(&uid) {
            self.first_loss.get_or_insert(now);
            if self.serving.is_empty() {
                self.down_since = Some(now);
                self.first_down.get_or_insert(now);
            }
        }
    }
}

/// Whether a container of the pod is held back by more than its start.
fn fails(pod: &Pod) -> bool {
    let mut all = pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    !pod.is_ready()
        && all.any(|own| {
            let waiting = own.state.waiting.as_ref();
            own.restart_count > 1
                || waiting.is_some_and(|it| !STARTING.contains(&it.reason.as_str()))
        })
}

/// Whether the pod tolerates an unreachable node for ever.
fn stays_on_a_lost_node(pod: &Pod) -> bool {
    let key = "node.kubernetes.io/unreachable".into();
    let taint = Taint { key, value: Str::new(), effect: TaintEffect::NoExecute, time_added: None };
    let first = pod.spec.tolerations.iter().find(|own| own.tolerates(&taint, false));
    first.is_some_and(|own| own.toleration_seconds.is_none())
}
