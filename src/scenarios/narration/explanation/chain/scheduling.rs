//! Explains the time that a pod waits for a node, and the scheduler's choice of node.

use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Kind, Node, Pod, Str};
use crate::cluster::ElectionGroup;
use crate::kernel::StableSort as _;
use crate::observe::{FactId, FactKind};
use crate::simulation_texts::waits::{ChainText, WaitText};
use crate::wire::Note;
use crate::wire::observer_notes::SchedulingDecisionNote;

use super::super::explainer::name;
use super::{Args, Explainer, MIN_REPORTED_WAIT, Step, Wait, WaitKind, list, versions};

impl Explainer<'_> {
    /// Explains a scheduling decision. The decision is immediate unless the scheduler has no leader or no
    /// node fits the pod.
    pub(super) fn scheduling_decision(&self, id: FactId) -> Option<Step> {
        let Note::Decision(decision) = self.note(id)? else { return None };
        let created = self.creation(id, (Kind::Pod, &decision.pod))?;
        let (since, at) = (self.time_of(created), self.time_of(id));
        let mut step = Step::to(created);
        let Some(node) = &decision.node else { return Some(step) };
        step.reasons.extend(self.scores(decision).map(|text| (at, text, None)));
        let pending = || self.facts(id).take_while(|(other, _)| *other > created);
        let rejected = pending().find(|(_, other)| {
            matches!(&other.what, FactKind::Noted(Note::Decision(earlier)) if earlier.pod == decision.pod && earlier.node.is_none())
        });
        let schedulers = self.members(ElectionGroup::Scheduler);
        let elected = pending().find(|(_, other)| {
            schedulers.contains(&other.actor)
                && matches!(other.what, FactKind::Noted(Note::Leading { leads: true, .. }))
        });
        let (key, release) = match (rejected, elected.map(|(id, _)| id)) {
            _ if at.since(since) <= MIN_REPORTED_WAIT => return Some(step),
            (None, None) => return Some(step),
            (None, elected) => (
                WaitText::Scheduler,
                elected.filter(|elected| self.lease_election(*elected).is_some()),
            ),
            (Some((rejected, _)), _) => {
                (WaitText::SuitableNode, self.node_release(node, (rejected, id)))
            }
        };
        // The cluster's startup is not a useful cause, so in that case the chain continues with the pod's
        // creation.
        let has_root = |release: &FactId| {
            key == WaitText::Scheduler
                || self
                    .chain(*release, false)
                    .iter()
                    .any(|link| self.observation.facts.is_beginning(link.fact))
        };
        match release.filter(has_root) {
            Some(_) => (step.cause, step.other_cause) = (release, Some(created)),
            None => step.other_cause = release,
        }
        Some(step.after([Wait {
            ended_by: release,
            ..self.wait(WaitKind::Blocked, since, key, &[]).ended(at)
        }]))
    }

    /// Explains a pod that the scheduler preempted for a pending pod of higher priority.
    pub(super) fn preemption(&self, id: FactId) -> Option<Step> {
        let (_, victim) = self
            .updated::<Pod>(id)
            .filter(|(old, new)| !old.metadata.is_terminating() && new.metadata.is_terminating())?;
        victim
            .status
            .conditions
            .get(&DISRUPTION_TARGET)
            .filter(|found| found.reason == "PreemptionByScheduler")?;
        let (created, preemptor) = self.notes(id).find_map(|(_, note)| {
            let Note::Decision(decision) = note else { return None };
            decision.victims.as_ref().filter(|victims| victims.contains(&victim.metadata.key()))?;
            let created = self.creation(id, (Kind::Pod, &decision.pod))?;
            Some((created, versions::<Pod>(self.change(created)?).1?))
        })?;
        let args: Args<'_> = &[
            ("pod", &name(Kind::Pod, &preemptor.metadata.key())),
            ("higher", &preemptor.spec.priority),
            ("lower", &victim.spec.priority),
        ];
        Some(Step::to(created).reason(
            self.time_of(id),
            self.text(ChainText::Preempted, args),
            None,
        ))
    }

    /// The change that made a node suitable between two attempts of the scheduler.
    fn node_release(&self, node: &Str, (rejected, decided): (FactId, FactId)) -> Option<FactId> {
        let mut changes = self.changes(decided).take_while(|(id, _)| *id > rejected);
        let release = changes.find(|(_, change)| {
            let (old, new) = versions::<Pod>(change);
            let frees_room = old
                .is_some_and(|old| old.spec.node_name == *node && !old.is_terminal())
                && new.is_none_or(Pod::is_terminal);
            frees_room
                || change.kind == Kind::Node && change.key.name == *node
                || matches!(change.kind, Kind::PersistentVolumeClaim | Kind::PersistentVolume)
        });
        release.map(|(id, _)| id)
    }

    /// Compares the chosen node with the others.
    fn scores(&self, decision: &SchedulingDecisionNote) -> Option<String> {
        let mut scored: Vec<_> = decision.scored.iter().collect();
        scored.stable_sort_by_key(|score| {
            (std::cmp::Reverse(score.total), Some(&score.node) != decision.node.as_ref())
        });
        let filtered = decision.filtered.iter().filter(|(node, plugin, _)| {
            // Omit the control plane nodes: every scheduling decision filters them out, so they explain
            // nothing.
            let mut taints =
                self.get::<Node>("", node).into_iter().flat_map(|node| node.spec.taints.iter());
            *plugin != "TaintToleration"
                || !taints.any(|taint| taint.key.ends_with("/control-plane"))
        });
        let filtered = list(filtered.map(|(node, plugin, _)| format!("{node} ({plugin})")));
        let [best, second, ..] = scored[..] else {
            return (!filtered.is_empty())
                .then(|| self.text(ChainText::OnlyNode, &[("filtered", &filtered)]));
        };
        let leads = best
            .plugins
            .iter()
            .zip(&second.plugins)
            .map(|((plugin, best), (_, second))| (best - second, *plugin));
        let scores = list(scored.iter().map(|score| format!("{} {}", score.node, score.total)));
        let plugin = leads.max().map_or("-", |(_, plugin)| plugin);
        let key = match plugin {
            _ if best.total == second.total => ChainText::Tie,
            "NodeResourcesFit" => ChainText::ScoresByRequests,
            _ => ChainText::Scores,
        };
        let text = self.text(key, &[("scores", &scores), ("plugin", &plugin)]);
        Some(if filtered.is_empty() {
            text
        } else {
            self.text(ChainText::Filtered, &[("text", &text), ("filtered", &filtered)])
        })
    }
}
