//! The circumstances that must not cost a working repair its mark: the learner's ended tests, a back-off that
//! grew while the learner read, and rules that are newer than a teacher's incident.

use std::sync::OnceLock;

use crate::api::Event;
use crate::kernel::Span;
use crate::runner::{Run, UserAction, Variation};
use crate::scenario::load::parse_action;
use crate::scenario::plan::Plan;
use crate::simulation_texts::Lang;

use super::exercise_attempt::FIRST_SEED;
use super::grading_runs::{Detail, run_checks_and_rules};
use crate::assets::embedded_assets;
use crate::exercises::exercise_schema::Exercise;
use crate::practice::{self, Request};
use crate::review::load_plan;
use crate::solution_rules::object_fields::ObjectFields;
use crate::solution_rules::object_rules::{RuleInputs, find_same_object};

/// The reasons of the Events that report an attempt which is retried with a back-off, and the longest such
/// back-off: the kubelet's, or that of a controller's work queue.
const BACK_OFFS: [(&str, Span); 5] = [
    ("BackOff", Span::mins(5)),
    ("FailedMount", Span::mins(5)),
    ("FailedAttachVolume", Span::mins(5)),
    ("FailedCreate", Span::secs(1000)),
    ("ProvisioningFailed", Span::secs(1000)),
];

/// Deletes the learner's Pods and Jobs that have ended. Even an ended pod can stop an autoscaler that selects
/// it.
pub(super) fn without_ended_tests(plan: &Plan, evidence: &RuleInputs) -> Option<Plan> {
    let RuleInputs { before, after, .. } = evidence;
    let tests = after
        .iter()
        .filter(|object| object.has_ended() && find_same_object(object, before).is_none());
    let deletions = tests.filter_map(|ObjectFields { kind, key, .. }| {
        let (kind, name, namespace) = (kind.name().to_lowercase(), &key.name, &key.namespace);
        let words = format!("kubectl(\"delete {kind} {name} -n {namespace} --now --wait=false\")");
        Some((plan.until, UserAction::new(parse_action(&words, Lang::En).ok()?, words)))
    });
    let deletions: Vec<_> = deletions.collect();
    (!deletions.is_empty()).then(|| Variation::with_steps(deletions).apply(plan))
}

/// Waits after the learner's last command until every back-off that `run` reports has expired.
pub(crate) fn after_back_off(plan: &Plan, run: &Run) -> Option<Plan> {
    let events = run.seen()?.model.of::<Event>();
    let waits =
        events.filter_map(|event| BACK_OFFS.iter().find(|(reason, _)| event.reason == *reason));
    let wait = waits.map(|(_, wait)| *wait).max()?;
    Some(Plan { until: plan.until + wait, ..plan.clone() })
}

impl Exercise {
    /// Whether this is an incident, and the journal in `plan` has a command.
    pub(crate) fn is_attempted(&self, plan: &Plan) -> bool {
        let last = self.incident.as_ref().zip(plan.steps.last());
        last.is_some_and(|(incident, step)| step.at > incident.start_time())
    }

    /// Whether a teacher's incident is graded with clients that follow a Service's ports, and without the rules
    /// on lost variables and paths. It is if one of the teacher's own repairs would otherwise fail.
    pub(crate) fn is_lenient(&self) -> bool {
        let decide = || {
            let repairs = match Request::from_id(&self.id) {
                Some(request) => practice::custom_repairs(&request),
                None if embedded_assets::is_built_in(&self.id) => Vec::new(),
                None => self.correct_scripts(),
            };
            let mut strict = self.clone();
            strict
                .incident
                .iter_mut()
                .for_each(|incident| incident.is_lenient = OnceLock::from(false));
            repairs.into_iter().filter_map(|script| load_plan(&strict, script).ok()).any(|plan| {
                run_checks_and_rules(&strict, &plan, Some(FIRST_SEED), Detail::Outcome, self.lang)
                    .is_ok_and(|(lines, _)| lines.iter().any(|line| !line.held))
            })
        };
        self.incident.as_ref().is_some_and(|incident| *incident.is_lenient.get_or_init(decide))
    }
}
