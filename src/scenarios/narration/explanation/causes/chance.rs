//! Keeps a step from being named for requests that a replay loses or spares by chance.
//!
//! Omitting any step changes the random latencies after it. A small difference in the lost requests is therefore
//! evidence only against a step that is on the causal chain of one of them.

use crate::api::{Kind, Object, ObjectKey};
use crate::explanation::explainer::Explainer;
use crate::explanation::{Relation, flatten};
use crate::kernel::OrderedSet;
use crate::observe::FactId;
use crate::runner::{Interruption, Run};
use crate::simulation_texts::Lang;
use crate::wire::{FaultEffect, Note};

use super::commands::Command;
use super::{Attribution, CauseSearch, top_level_owner};

/// A difference of fewer lost requests between two replays may be noise.
pub(super) const NOISE_THRESHOLD: u64 = 10;
/// The causal chains of about this many lost requests of a problem are examined.
const MAX_TRACED_LOSSES: usize = 16;

/// What the original run has recorded about the lost requests of one problem.
#[derive(Clone, Debug, Default)]
pub(super) struct TracedLosses {
    count: u64,
    /// The numbers of the steps on their causal chains.
    steps: OrderedSet<usize>,
}

impl TracedLosses {
    fn new(run: &Run, losses: &[FactId], steps: &[Command]) -> TracedLosses {
        let mut traced = TracedLosses { count: losses.len() as u64, steps: OrderedSet::new() };
        let Some(explainer) = Explainer::new(run, Lang::En) else { return traced };
        let mut starts: OrderedSet<FactId> = OrderedSet::new();
        for &loss in losses.iter().step_by(losses.len().div_ceil(MAX_TRACED_LOSSES).max(1)) {
            starts.insert(loss);
            // A pod's deletion or eviction is known from the recorded failure, and not always from the graph.
            for (_, finding) in flatten(&explainer.recorded_loss_findings(loss)) {
                starts.extend(finding.cause.filter(|cause| *cause < loss));
            }
            starts.extend(changes_on_path(&explainer, loss));
        }
        for &start in starts.iter() {
            for link in explainer.chain(start, false) {
                let Some(fact) = explainer.fact(link.fact) else { continue };
                if link.relation != Relation::After
                    && explainer.observation.facts.is_beginning(link.fact)
                {
                    let causes = steps.iter().filter(|step| step.has_started(fact));
                    traced.steps.extend(causes.map(|step| step.number));
                }
            }
        }
        traced
    }
}

/// The last edits of the route, the Service and the workload that lost a request, their restore, and the last fault
/// of the pod or its node. The graph has no cause for a request that fails before any status shows it, and the chain of a
/// rollout follows only what delayed each pod.
fn changes_on_path(explainer: &Explainer<'_>, loss: FactId) -> Vec<FactId> {
    let Some(Note::Request(request)) = explainer.note(loss) else { return Vec::new() };
    let last_edit = |object: (Kind, &ObjectKey), differs: fn(&Object, &Object) -> bool| {
        explainer.latest_change(loss, object, |change| {
            change.old.as_ref().zip(change.new.as_ref()).is_none_or(|(old, new)| differs(old, new))
        })
    };
    let has_new_spec = |old: &Object, new: &Object| !old.same_spec(new);
    let mut changes = Vec::from_iter(last_edit((Kind::Service, request.told_of()), has_new_spec));
    if let Some(route) = &request.led {
        changes.extend(last_edit((route.kind, &route.by), has_new_spec));
    }
    // A request that found no endpoint has no pod, but its chain leads to the one that was removed.
    let chain = explainer.chain(loss, false);
    let mut changed = chain.iter().filter_map(|link| explainer.change(link.fact));
    let removed = changed.find(|change| change.kind == Kind::Pod).map(|change| &change.key);
    let failed = request.failure.as_ref().map(|failure| &failure.pod);
    let Some(pod) = failed.or(request.pod.as_ref()).or(removed) else { return changes };
    let (kind, key) = top_level_owner(explainer.run, (Kind::Pod, pod.clone()));
    changes.extend(last_edit((kind, &key), |old, new| old.template() != new.template()));
    changes.extend(last_edit((kind, &key), |old, new| old.replicas() != new.replicas()));
    let version = explainer.latest_change(loss, (Kind::Pod, pod), |_| true);
    let version = version.and_then(|id| explainer.change(id)?.either());
    if version.is_some_and(|pod| pod.meta().is_terminating()) {
        // The request was lost because the pod was deleted. An edit made before the pod was created cannot have caused
        // that deletion.
        let creation = explainer.creation(loss, (Kind::Pod, pod));
        changes.retain(|edit| Some(*edit) > creation);
    }
    // A restore of etcd rewrites objects without a change of each, and so undoes the edits above.
    let restore = explainer.latest_note(loss, |note| matches!(note, Note::Restored(_)));
    changes.extend(restore.filter(|id| {
        let restore = explainer.fact(*id);
        restore.is_some_and(|fact| fact.is_about(Kind::Pod, pod) || fact.is_about(kind, &key))
    }));
    let spec = version.and_then(Object::pod_spec);
    changes.extend(explainer.latest_note(loss, |note| {
        let Note::Fault { effect, machines, pods, .. } = note else { return false };
        let is_on_node = spec.is_some_and(|spec| machines.contains(&spec.node_name));
        !matches!(effect, FaultEffect::Mends | FaultEffect::Heals)
            && (pods.contains(pod) || pods.is_empty() && is_on_node)
    }));
    changes
}

impl CauseSearch {
    /// Whether chance alone can explain what the replay without `step` shows about the problem at `index`.
    pub(super) fn may_be_chance(
        &mut self,
        index: usize,
        step: usize,
    ) -> Result<bool, Interruption> {
        if self.only_renames_pods(index, step)? {
            return Ok(true);
        }
        if !self.problems[index].is_loss(self.replays.original()) {
            return Ok(false);
        }
        let lost_with = self.without(index, &[])?.lost;
        let spared = lost_with.saturating_sub(self.without(index, &[step])?.lost);
        let (run, problem) = (self.replays.original(), &self.problems[index]);
        let traced = (self.traced.entry(index))
            .or_insert_with(|| TracedLosses::new(run, &problem.lost_requests(run), &self.steps));
        let is_small = spared.min(traced.count) < NOISE_THRESHOLD;
        Ok(traced.count > 0 && is_small && !traced.steps.contains(&step))
    }

    /// Removes the steps that may be needed only by chance.
    pub(super) fn without_chance(
        &mut self,
        index: usize,
        attribution: Attribution,
    ) -> Result<Attribution, Interruption> {
        // A step that hides another problem is known by the kind of its losses, and not by their number.
        let Attribution::Steps(steps) = attribution else { return Ok(attribution) };
        let mut kept = Vec::new();
        for step in steps {
            if !self.may_be_chance(index, step)? {
                kept.push(step);
            }
        }
        if !kept.is_empty() {
            return Ok(Attribution::Steps(kept));
        }
        let is_loss = self.problems[index].is_loss(self.replays.original());
        Ok(if is_loss { Attribution::Chance } else { Attribution::Unproven })
    }
}
