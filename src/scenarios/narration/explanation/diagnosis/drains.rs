//! Diagnoses drains, and the PodDisruptionBudgets that block them.

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Str};
use crate::runner::{DrainStatus, unfinished_drains};
use crate::simulation_texts::diagnosis::NodeDiagnosis;
use crate::wire::Note;
use crate::wire::recorded_command::CommandVerb;

use super::explainer::format_selector;
use super::{Args, Condition, Explainer, Finding, FindingLevel, name};

impl Explainer<'_> {
    /// Says why the last drain of a node, which has finished, had to wait.
    pub(super) fn delayed_drain(&self, node: &str) -> Option<Finding> {
        let command = |is_finished: bool| {
            self.latest_note(self.end(), |note| {
                matches!(note, Note::Kubectl { command, outcome } if outcome.is_some() == is_finished
                    && command.verb == CommandVerb::Drain && command.names(Kind::Node, node))
            })
        };
        let (start, end) = (command(false)?, command(true)?);
        // If the drain failed or timed out, the eviction never succeeded.
        let Note::Kubectl { outcome: Some(Ok(_)), .. } = self.note(end)? else { return None };
        let mut notes = self.notes(end).take_while(|(id, _)| *id > start);
        let (refusal, pod, why) = notes.find_map(|(id, note)| {
            let Note::EvictionRefused { pod, why } = note else { return None };
            Some((id, pod, why))
        })?;
        let [since, until, at] = [start, end, refusal].map(|id| self.time(self.time_of(id)));
        let args: Args<'_> = &[
            ("node", &node),
            ("since", &since),
            ("until", &until),
            ("at", &at),
            ("pod", &name(Kind::Pod, pod)),
            ("message", why),
        ];
        Some(self.remark(NodeDiagnosis::Drained, args))
    }

    /// Whether a `kubectl drain` is running, or a client is still retrying a refused eviction.
    fn is_draining(&self) -> bool {
        let observation = self.observation;
        if observation
            .pending_commands()
            .iter()
            .any(|(_, command)| command.verb == CommandVerb::Drain)
        {
            return true;
        }
        observation.answers.iter().zip(observation.answer_times()).any(
            |((command, outcome), at)| {
                command.verb == CommandVerb::Evict
                    && outcome.is_err()
                    && command.continues_after(self.run.now().since(at))
            },
        )
    }

    /// Reports the unfinished drains of the node `only`. Without a node, reports those of all nodes, but only
    /// while a `kubectl drain` is running.
    pub(super) fn drain_problems(&self, only: Option<&Str>) -> Vec<Finding> {
        if only.is_none() && !self.is_draining() {
            return Vec::new();
        }
        let drains = unfinished_drains(self.observation).into_iter();
        let findings =
            drains.filter(|drain| only.is_none_or(|node| drain.node == *node)).map(|drain| {
                let mut pods = self.model.pods_on(&drain.node);
                let reason = match &drain.why {
                    DrainStatus::Failed(error) => Some(self.problem(
                        NodeDiagnosis::DrainFailed,
                        &[("message", &error.replace('\n', " "))],
                    )),
                    DrainStatus::Held(budget) => {
                        pods.find_map(|pod| self.refused_eviction(pod, budget))
                    }
                    DrainStatus::Waits => {
                        self.worst_pod(pods.filter(|pod| pod.metadata.is_terminating()).collect())
                    }
                };
                let condition = match drain.why {
                    DrainStatus::Held(budget) => Condition::DrainBlocked(budget),
                    DrainStatus::Failed(_) | DrainStatus::Waits => Condition::Other,
                };
                let finding = self
                    .in_progress(NodeDiagnosis::Draining, &[("node", &drain.node)])
                    .classified(condition);
                finding.about(Kind::Node, &ObjectKey::new("", drain.node.clone())).because(reason)
            });
        findings.collect()
    }

    pub(super) fn refused_eviction(&self, pod: &Pod, budget: &str) -> Option<Finding> {
        let budget = self
            .get::<PodDisruptionBudget>(&pod.metadata.namespace, budget)
            .filter(|budget| budget.selects(pod))?;
        let key = pod.metadata.key();
        let refusal = self.latest_note(self.end(), |note| {
            matches!(note, Note::EvictionRefused { pod, .. } if *pod == key)
                || matches!(note, Note::Kubectl { command, outcome: Some(Err(_)) }
                    if command.evicted_pod().as_ref() == Some(&key))
        })?;
        let finding =
            self.problem(NodeDiagnosis::EvictionRefused, &[("pod", &name(Kind::Pod, &key))]);
        Some(finding.caused_by(Some(refusal)).because([self.exhausted_budget(budget)]))
    }

    fn exhausted_budget(&self, budget: &PodDisruptionBudget) -> Finding {
        let (spec, status, key) = (&budget.spec, &budget.status, budget.metadata.key());
        let (field, value) = match (&spec.min_available, &spec.max_unavailable) {
            (None, Some(max)) => ("spec.maxUnavailable", max.to_string()),
            (min, _) => {
                ("spec.minAvailable", min.as_ref().map(ToString::to_string).unwrap_or_default())
            }
        };
        let args: Args<'_> = &[
            ("budget", &name(Kind::PodDisruptionBudget, &key)),
            ("desired", &status.desired_healthy),
            ("healthy", &status.current_healthy),
            ("field", &field),
            ("value", &value),
        ];
        let unready =
            self.all::<Pod>(&key.namespace).filter(|pod| budget.selects(pod) && !pod.is_ready());
        let finding = self
            .problem(NodeDiagnosis::BudgetExhausted, args)
            .about(Kind::PodDisruptionBudget, &key);
        finding.field(field).because(self.worst_pod(unready.collect()))
    }

    /// Reports a PodDisruptionBudget that protects no pods, or that allows no evictions.
    pub(super) fn budget_finding(&self, budget: &PodDisruptionBudget) -> Option<Finding> {
        if budget.status.expected_pods == 0 && budget.status.observed_generation > 0 {
            let selector = budget.spec.selector.as_ref().map(format_selector).unwrap_or_default();
            let args: Args<'_> = &[
                ("budget", &name(Kind::PodDisruptionBudget, &budget.metadata.key())),
                ("selector", &selector),
            ];
            return Some(self.remark(NodeDiagnosis::BudgetEmpty, args).field("spec.selector"));
        }
        (budget.status.disruptions_allowed == 0)
            .then(|| self.exhausted_budget(budget).at_level(FindingLevel::Remark))
    }
}
