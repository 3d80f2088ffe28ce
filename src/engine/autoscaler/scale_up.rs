//! Scale-up: picks the node group that would fit unschedulable pods, and the number of machines.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaleup/orchestrator/orchestrator.go,
//! estimator/binpacking_estimator.go, expander/waste/waste.go.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{
    Condition, ConditionStatus, Kind, Node, ObjectReference, Pod, Str, Uid, well_known_constants,
};
use crate::client::Told;
use crate::kernel::{OrderedMap, Purpose, SimTime, Span};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::framework::Profile;
use crate::scheduler::node_info::{NodeId, PodInfo};
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::{CloudIn, GroupShown};

use super::Autoscaler;
use super::cluster_snapshot::EXPENDABLE_BELOW;
use super::scheduling_simulation::{named, place, reasons_message, with_daemons};
use super::similar_pods_cache::SimilarPods;

/// Breaks ties between groups that waste equally little.
const TIE: Purpose = Purpose::named("autoscaler-tie");

/// Pods so young are probably not alone: the next look will see more of them.
/// Source: core/static_autoscaler.go `unschedulablePodTimeBuffer`.
const ALL_NEW: Span = Span::secs(2);

/// What a group could do for the pods.
#[derive(Debug)]
struct Choice {
    group: usize,
    count: u32,
    pods: Vec<Arc<PodInfo>>,
    /// The parts of the new CPU and memory that nobody would ask for, added up.
    waste: f64,
}

/// Why pods got no machine from each of the groups.
type Refusals = OrderedMap<Uid, Vec<String>>;

/// Whether the scheduler has found no node for the pod.
fn is_unschedulable(pod: &Pod) -> bool {
    let told = pod.status.conditions.get(&well_known_constants::POD_SCHEDULED);
    let is_refusal =
        |own: &Condition| own.status == ConditionStatus::False && own.reason == "Unschedulable";
    let of_set = pod.metadata.controller().is_some_and(|owner| owner.kind == Kind::DaemonSet);
    pod.spec.node_name.is_empty()
        && !pod.is_terminal()
        && !pod.metadata.is_terminating()
        && pod.spec.priority >= EXPENDABLE_BELOW
        && !of_set
        && told.is_some_and(is_refusal)
}

impl Autoscaler {
    /// The pods for which there is no place, not even on machines that are on their way; the others take
    /// theirs in `trial`.
    pub(super) fn without_place(&self, trial: &mut Snapshot) -> Vec<Arc<PodInfo>> {
        let pods = self.snapshot.pods.lister().iter().filter(|pod| is_unschedulable(pod));
        let mut pods: Vec<Arc<PodInfo>> =
            pods.map(|pod| Arc::new(PodInfo::of(Arc::clone(pod)))).collect();
        pods.sort_by_key(|pod| Reverse(pod.pod.spec.priority));
        let nodes = trial.order().to_vec();
        let mut refused = SimilarPods::new();
        pods.retain(|pod| {
            let known = refused.get(&pod.pod).is_some();
            let is_refused = known || place((&self.profile, pod), trial, &nodes).is_err();
            if is_refused && !known {
                refused.set(&pod.pod, ());
            }
            is_refused
        });
        pods
    }

    /// Orders machines for `waiting`, if any group helps. Whether nodes may be removed in this round.
    pub(super) fn scale_up(
        &mut self,
        cx: &mut Cx<'_>,
        (trial, groups): (&Snapshot, &[GroupShown]),
        waiting: &[Arc<PodInfo>],
    ) -> bool {
        let now = cx.now();
        let made = waiting.iter().filter_map(|pod| pod.pod.metadata.creation_timestamp).min();
        let Some(oldest) = made else { return true };
        if oldest.0 + ALL_NEW > now {
            return false;
        }
        let mut choices = Vec::new();
        let mut refusals = Refusals::new();
        let mut skipped = Vec::new();
        for (number, shown) in groups.iter().enumerate() {
            match self.why_skipped(number, shown, now) {
                Some(why) => skipped.push(why.to_owned()),
                None => {
                    let room = self.groups[number].max.saturating_sub(shown.target);
                    choices.extend(self.choice((number, room), trial, waiting, &mut refusals));
                }
            }
        }
        let least = choices.iter().map(|own| own.waste).fold(f64::INFINITY, f64::min);
        choices.retain(|own| own.waste <= least);
        if choices.is_empty() {
            self.tell_of_refusals(cx, waiting, (&refusals, &skipped));
            return true;
        }
        let best = if choices.len() > 1 { cx.chance(TIE).index(choices.len()) } else { 0 };
        self.order(cx, &choices[best], groups);
        true
    }

    /// Why a group can't grow at all.
    /// Source: core/scaleup/orchestrator/skippedreasons.go.
    fn why_skipped(&self, group: usize, shown: &GroupShown, now: SimTime) -> Option<&'static str> {
        if self.is_backed_off(group, now) {
            Some("in backoff after failed scale-up")
        } else if shown.target >= self.groups[group].max {
            Some("max node group size reached")
        } else {
            None
        }
    }

    /// A new machine of a group, without what DaemonSets will take of it.
    pub(super) fn template(&self, group: usize) -> Arc<Node> {
        let sets = self.snapshot.daemon_sets.lister().iter();
        with_daemons(&self.profile, &self.groups[group].template, sets)
    }

    /// What a group with `room` for more machines could do.
    fn choice(
        &self,
        (group, room): (usize, u32),
        trial: &Snapshot,
        waiting: &[Arc<PodInfo>],
        refusals: &mut Refusals,
    ) -> Option<Choice> {
        let template = self.template(group);
        let mut cluster = trial.clone();
        let one = add(&mut cluster, named(&template, &"template-node".into()));
        let mut fit: Vec<Arc<PodInfo>> = Vec::new();
        let mut alike: SimilarPods<Result<(), Vec<String>>> = SimilarPods::new();
        for pod in waiting {
            let uid = pod.pod.metadata.uid;
            let found = alike.get(&pod.pod).cloned().unwrap_or_else(|| {
                let found = place((&self.profile, pod), &mut cluster, &one);
                // The next one has the machine for itself, too.
                cluster.remove_pod(uid);
                let found = found.map_err(|why| why.map_or_else(Vec::new, |why| why.texts()));
                alike.set(&pod.pod, found.clone());
                found
            });
            match found {
                Ok(()) => fit.push(Arc::clone(pod)),
                Err(texts) => refusals.entry(uid).or_default().extend(texts),
            }
        }
        cluster.remove_node("template-node");
        let size = Size::of(&template);
        // The sum of parts of the machine; larger ones first.
        fit.sort_by(|one, other| size.part(other).total_cmp(&size.part(one)));
        let (count, pods) = pack(&self.profile, cluster, (&template, room), &fit);
        if count == 0 {
            return None;
        }
        let waste = size.waste(count, &pods);
        Some(Choice { group, count, pods, waste })
    }

    fn order(&mut self, cx: &mut Cx<'_>, choice: &Choice, groups: &[GroupShown]) {
        let (now, from) = (cx.now(), groups[choice.group].target);
        let group = &self.groups[choice.group];
        let to = from + choice.count;
        let (name, max) = (group.name.clone(), group.max);
        self.last_scale_up = Some(now);
        self.awaited[choice.group] = Some(now + self.config.max_node_provision_time);
        let text =
            format!("Scale-up: setting group {name} size to {to} instead of {from} (max: {max})");
        self.log(cx, Told::normal("ScaledUpGroup", text));
        for pod in &choice.pods {
            let about = ObjectReference::to(Kind::Pod, &pod.pod.metadata);
            let text = format!("pod triggered scale-up: [{{{name} {from}->{to} (max: {max})}}]");
            self.tell(cx, &about, Told::normal("TriggeredScaleUp", text));
        }
        let pod = choice.pods.first().map(|pod| pod.pod.metadata.key()).unwrap_or_default();
        let group = u32::try_from(choice.group).unwrap_or(u32::MAX);
        cx.stream(self.cloud, CloudIn::Increase { group, by: choice.count, pod: Arc::new(pod) });
    }

    /// Says to each pod why no machine comes for it.
    fn tell_of_refusals(
        &mut self,
        cx: &mut Cx<'_>,
        waiting: &[Arc<PodInfo>],
        (refusals, skipped): (&Refusals, &[String]),
    ) {
        for pod in waiting {
            let meta = &pod.pod.metadata;
            let own = refusals.get(&meta.uid).into_iter().flatten();
            let why = reasons_message(own.chain(skipped).cloned());
            let about = ObjectReference::to(Kind::Pod, meta);
            let text = format!("pod didn't trigger scale-up: {why}");
            self.tell(cx, &about, Told::normal("NotTriggerScaleUp", text));
        }
    }
}

/// Adds a node; its place.
fn add(cluster: &mut Snapshot, node: Arc<Node>) -> Vec<NodeId> {
    let name = node.metadata.name.clone();
    cluster.set_node(node);
    cluster.find(&name).map(|own| own.id).into_iter().collect()
}

/// How many new machines the pods need, at most `room`, and which pods find a place on them.
fn pack(
    profile: &Profile,
    mut cluster: Snapshot,
    (template, room): (&Node, u32),
    pods: &[Arc<PodInfo>],
) -> (u32, Vec<Arc<PodInfo>>) {
    let mut new: Vec<NodeId> = Vec::new();
    let mut placed = Vec::new();
    let is_used = |cluster: &Snapshot, id: &NodeId| !cluster.node(*id).pods.is_empty();
    for pod in pods {
        let mut found = place((profile, pod), &mut cluster, &new).is_ok();
        let may_add = (new.len() as u64) < u64::from(room)
            && new.last().is_none_or(|last| is_used(&cluster, last));
        if !found && may_add {
            let next = named(template, &arcstr::format!("e-{}", new.len()));
            let next = add(&mut cluster, next);
            found = place((profile, pod), &mut cluster, &next).is_ok();
            new.extend(next);
        }
        if found {
            placed.push(Arc::clone(pod));
        }
    }
    let used = new.iter().filter(|id| is_used(&cluster, id)).count();
    (u32::try_from(used).unwrap_or(u32::MAX), placed)
}

/// CPU and memory of a machine.
struct Size {
    cpu: f64,
    memory: f64,
}

impl Size {
    #[expect(clippy::cast_precision_loss, reason = "parts of a machine, not amounts")]
    fn of(node: &Node) -> Size {
        let has = |name: &Str| node.status.capacity.get(name);
        let cpu = has(&well_known_constants::CPU).map_or(1, |own| own.milli_value().max(1));
        let memory = has(&well_known_constants::MEMORY).map_or(1, |own| own.value().max(1));
        Size { cpu: cpu as f64, memory: memory as f64 }
    }

    /// The parts of both that a pod asks for, added up.
    #[expect(clippy::cast_precision_loss, reason = "parts of a machine, not amounts")]
    fn part(&self, pod: &PodInfo) -> f64 {
        let asks = &pod.requests.requested;
        asks.milli_cpu as f64 / self.cpu + asks.memory as f64 / self.memory
    }

    fn waste(&self, count: u32, pods: &[Arc<PodInfo>]) -> f64 {
        let asked: f64 = pods.iter().map(|pod| self.part(pod)).sum();
        2.0 - asked / f64::from(count)
    }
}
