//! Runs an exercise on one seed and evaluates its checks and rules.

use std::sync::Arc;

use crate::api::Object;
use crate::kernel::OrderedMap;
use crate::lab::Run;
use crate::narration::verdict;
use crate::scenario::plan::Plan;
use crate::texts::{Key as _, Lang};

use super::built_in_rules::{ProtectedStateBaseline, can_violate_built_in_rules};
use super::exercise_attempt::FIRST_SEED;
use super::exercise_files::{has_same_identity, load_starter_plan, provided_objects};
use super::exercise_schema::Exercise;
use super::grading::{CheckResult, start_run, to_check_result};
use super::grading_cases::list_grading_runs;
use super::grading_texts::GradingMessage;
use super::object_fields::{self, ObjectFields};
use super::object_rules::{RuleInputs, describe_first_difference};
use super::run_verdict_rule;

/// The name of the check that fails when a provided object is redefined.
const PROVIDED_OBJECTS_CHECK: &str = "given";

/// Returns the check results, then the rule results, and the evidence used for the rules.
///
/// Manifests do not depend on the seed, so rules are checked against them only on the first seed.
pub(super) fn run_checks_and_rules(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
    lang: Lang,
) -> Result<(Vec<CheckResult>, Option<RuleInputs>), String> {
    let rotation = seed.filter(|seed| *seed != FIRST_SEED);
    let wants_evidence =
        exercise.has_rules() && (rotation.is_none() || exercise.incident.is_some());
    let (mut lines, mut evidence) = (OrderedMap::<usize, CheckResult>::new(), None);
    let (mut baseline, mut objection) = (None, None);
    for trial in list_grading_runs(exercise, rotation) {
        let (checks, gathers) = (trial.checks(exercise), wants_evidence && trial.case.is_none());
        // A later case cannot make a failed check pass.
        let is_open = |(number, _): &(usize, _)| lines.get(number).is_none_or(|line| line.held);
        if !checks.iter().any(is_open) && !gathers {
            continue;
        }
        let mut run = start_run(Arc::new(trial.build_plan(exercise, plan)?), seed)?;
        let opening = exercise.incident.as_ref().filter(|_| gathers).map(|incident| {
            run.play_until(incident.start_time());
            baseline = ProtectedStateBaseline::from_run(&run);
            stored_objects(&run)
        });
        let report = run.finish();
        let is_authored = exercise.has_hidden_scenario() || trial.case.is_some();
        objection = objection.or_else(|| {
            Some((
                run_verdict_rule::find_in_verdict(&run, &report, is_authored, lang)?,
                trial.name(),
            ))
        });
        for (index, ((number, check), outcome)) in
            checks.into_iter().zip(&report.outcomes).enumerate()
        {
            let expectation =
                run.plan().expect.get(index).map_or(&check.that, |spanned| &spanned.value);
            let mut line =
                to_check_result(exercise.check_name(number), expectation, (outcome, &run), lang);
            if let Some(reason) = verdict::inconclusive_reason(index, &run, &report, lang) {
                (line.held, line.seen) = (false, reason);
            }
            if lines.get(&number).is_none_or(|earlier| earlier.held && !line.held) {
                lines.insert(number, CheckResult { case: trial.name(), ..line });
            }
        }
        if gathers {
            evidence = Some(match opening {
                Some(before) => RuleInputs { before, after: stored_objects(&run), run },
                None => collect_manifest_evidence(exercise, plan, run)?,
            });
        }
    }
    let mut lines: Vec<CheckResult> = lines.into_values().collect();
    lines.extend(evidence.iter().flat_map(|evidence| check_rules(exercise, evidence, lang)));
    if rotation.is_none() && !exercise.files.is_empty() {
        lines.extend(check_redefined_objects(exercise, plan, lang)?);
        baseline = starter_baseline(exercise, plan, seed)?;
    }
    if let Some((baseline, evidence)) = baseline.zip(evidence.as_ref()) {
        let broken = baseline.violations(exercise, &evidence.run, lang).into_iter();
        lines.extend(broken.map(|(name, text, observed)| {
            build_untimed_check_result(name, text.text(lang), Some(observed))
        }));
    }
    // Beside a failed check, a step that missed is only a consequence.
    let objection = objection.filter(|_| lines.iter().all(|line| line.held));
    lines.extend(check_whole_run(exercise, evidence.as_ref(), objection, lang));
    Ok((lines, evidence))
}

fn check_rules(exercise: &Exercise, evidence: &RuleInputs, lang: Lang) -> Vec<CheckResult> {
    let results = exercise.rules.iter().map(|rule| {
        build_untimed_check_result(&rule.name, &rule.note, rule.that.find_violation(evidence, lang))
    });
    results.collect()
}

/// Returns a failure for the learner's objects, or else for `objection`, a verdict's reason and its case.
fn check_whole_run(
    exercise: &Exercise,
    evidence: Option<&RuleInputs>,
    objection: Option<(String, Option<String>)>,
    lang: Lang,
) -> Option<CheckResult> {
    let found =
        evidence.and_then(|evidence| run_verdict_rule::find_in_objects(exercise, evidence, lang));
    let (reason, case) = found.map(|reason| (reason, None)).or(objection)?;
    let requirement = GradingMessage::RunPasses.text(lang);
    Some(CheckResult {
        case,
        ..build_untimed_check_result(run_verdict_rule::NAME, requirement, Some(reason))
    })
}

impl Exercise {
    /// Whether grading needs to inspect the learner's objects.
    fn has_rules(&self) -> bool {
        let mut conditions = self.misconceptions.iter().flat_map(|mistake| &mistake.when);
        self.has_hidden_scenario()
            || !self.rules.is_empty()
            || !self.debrief.did.is_empty()
            || conditions.any(|condition| condition.that.is_some())
    }
}

/// The final cluster state for the starter manifests, if the learner's manifests could break a built-in rule.
fn starter_baseline(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
) -> Result<Option<ProtectedStateBaseline>, String> {
    let start = load_starter_plan(exercise)?;
    if !can_violate_built_in_rules(plan, &start) {
        return Ok(None);
    }
    let mut run = start_run(Arc::new(start.with_expectations([])), seed)?;
    run.finish();
    Ok(ProtectedStateBaseline::from_run(&run))
}

fn build_untimed_check_result(
    name: &str,
    requirement: &str,
    violation: Option<String>,
) -> CheckResult {
    CheckResult {
        name: name.to_owned(),
        demand: requirement.to_owned(),
        held: violation.is_none(),
        at: None,
        seen: violation.unwrap_or_default(),
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    }
}

fn stored_objects(run: &Run) -> Vec<ObjectFields> {
    object_fields::flatten_user_objects(
        run.seen().into_iter().flat_map(|observation| observation.model.everything()),
    )
}

/// Collects the starter manifests and the learner's, including those that the learner's steps apply.
fn collect_manifest_evidence(
    exercise: &Exercise,
    plan: &Plan,
    run: Run,
) -> Result<RuleInputs, String> {
    let start = load_starter_plan(exercise)?;
    let objects = |plan: &Plan| {
        let submitted = plan.steps.iter().filter(|step| {
            exercise.applies_learner_manifest(&step.action.value)
                || !start.steps.iter().any(|provided| provided.action == step.action)
        });
        object_fields::flatten_user_objects(
            plan.objects.iter().chain(submitted.flat_map(|step| &step.objects)),
        )
    };
    Ok(RuleInputs { before: objects(&start), after: objects(plan), run })
}

/// Returns a failure if the learner's manifests redefine an object of the hidden scenario.
fn check_redefined_objects(
    exercise: &Exercise,
    plan: &Plan,
    lang: Lang,
) -> Result<Option<CheckResult>, String> {
    let later =
        plan.steps.iter().filter(|step| exercise.applies_learner_manifest(&step.action.value));
    let submitted: Vec<&Object> =
        plan.objects.iter().chain(later.flat_map(|step| &step.objects)).collect();
    let start = load_starter_plan(exercise)?;
    // Exclude objects that the learner's later manifest is supposed to change.
    let editable =
        start.steps.iter().filter(|step| exercise.applies_learner_manifest(&step.action.value));
    let editable: Vec<&Object> = editable.flat_map(|step| &step.objects).collect();
    let mut provided = provided_objects(exercise, &start);
    provided.retain(|provided| !editable.iter().any(|object| has_same_identity(object, provided)));
    let violation = provided.iter().find_map(|provided| {
        let mut copies = submitted.iter().filter(|object| has_same_identity(object, provided));
        copies.find_map(|copy| {
            describe_first_difference(
                &ObjectFields::from_object(provided),
                &[ObjectFields::from_object(copy)],
                &|_| true,
                lang,
            )
        })
    });
    Ok(violation.map(|observed| {
        build_untimed_check_result(
            PROVIDED_OBJECTS_CHECK,
            GradingMessage::ProvidedObjectsUnchanged.text(lang),
            Some(observed),
        )
    }))
}
