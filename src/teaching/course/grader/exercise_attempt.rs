//! An attempt at an exercise: the verdict for the learner's saved file, and the runs used to grade it.
//!
//! The runs can be opened in the dashboard. They use the grader's seed and steps, so violations occur at the
//! same times.

use std::sync::Arc;

use crate::kernel::fnv;
use crate::scenario::plan::Plan;
use crate::simulation_texts::Lang;

use super::grading::{self, CheckResult, GradeReport, Submission};
use super::grading_cases::{GradingRun, list_grading_runs};
use super::prediction_checks;
use crate::assets::scenario_translations::ScenarioTranslations;
use crate::exercises::exercise_schema::{Exercise, ExerciseKind};
use crate::exercises::incident_journal;

/// The first seed used to grade a repair exercise.
pub const FIRST_SEED: u64 = 1;
/// Additional seeds that a solution must pass, to rule out lucky passes.
pub const MORE_SEEDS: std::ops::RangeInclusive<u64> = 2..=21;

/// Derives a range of additional grading seeds from the class's secret word. It has the same size as the
/// default range.
pub fn class_seeds(class: &str, id: &str) -> std::ops::RangeInclusive<u64> {
    let hash = fnv::hash_64(&format!("{class}\0{id}"));
    let first = MORE_SEEDS.end() + 1 + (hash >> 16);
    first..=first + (MORE_SEEDS.end() - MORE_SEEDS.start())
}

/// A simulation run that was used to grade the learner's submission.
#[derive(Clone, Debug)]
pub struct GradedRun {
    /// The case name, or `None` for the base run.
    pub case: Option<String>,
    /// The source file, either the learner's or an embedded one.
    pub file: String,
    /// The plan to run.
    pub plan: Arc<Plan>,
}

/// The result of grading a saved file.
#[derive(Clone, Debug)]
pub struct ExerciseAttempt {
    /// The learner's parsed file.
    pub work: Submission,
    /// The grading result.
    pub verdict: GradeReport,
    /// The runs available for viewing, base run first. Empty while a prediction is missing.
    pub runs: Vec<GradedRun>,
}

impl ExerciseAttempt {
    /// Whether the submission should be graded with additional seeds. Returns false for answer files, for
    /// files that lack required parts of the exercise, and for incident journals, whose pod names depend on
    /// the seed.
    pub fn wants_seeds(&self) -> bool {
        let breaks_keep = |line: &CheckResult| !line.held && line.name.starts_with("keep.");
        let is_journal = self.runs.iter().any(|run| run.file.ends_with(incident_journal::FILE));
        matches!(self.work, Submission::Scenario(_))
            && !is_journal
            && !self.verdict.lines.iter().any(breaks_keep)
    }
}

/// Returns the seed for the first grading run, or `None` for question exercises, which use the seed of their
/// scenario.
pub fn first_seed(exercise: &Exercise) -> Option<u64> {
    (!exercise.kind.answers()).then_some(FIRST_SEED)
}

/// Grades the learner's work.
///
/// Errors: the run could not be built, which is a bug in the exercise.
pub fn grade_attempt(
    exercise: &Exercise,
    work: Submission,
    lang: Lang,
) -> Result<ExerciseAttempt, String> {
    let verdict = grading::grade_submission(exercise, &work, first_seed(exercise), lang)?;
    let runs = match &work {
        // Hide the outcome until the learner has made all predictions.
        Submission::Answers(_) if exercise.kind == ExerciseKind::T && !verdict.open.is_empty() => {
            Vec::new()
        }
        Submission::Answers(_) => {
            let (file, plan) = (
                prediction_checks::scenario_path(exercise),
                prediction_checks::load_plan(exercise)?,
            );
            vec![GradedRun { case: None, file, plan: Arc::new(plan) }]
        }
        Submission::Scenario(scenario) => graded_runs(exercise, &scenario.0)?,
    };
    Ok(ExerciseAttempt { work, verdict, runs })
}

/// Builds the base run and the run for each grading case in the same way as the grader, because some
/// bookmarks depend on the checks.
fn graded_runs(exercise: &Exercise, plan: &Plan) -> Result<Vec<GradedRun>, String> {
    let texts = ScenarioTranslations::of(exercise.lang);
    let graded_run = |trial: GradingRun<'_>| {
        let mut plan = trial.build_plan(exercise, plan)?;
        texts.put_into(&mut plan);
        if exercise.has_hidden_scenario() {
            plan.title.clone_from(&exercise.title);
            plan.steps.iter_mut().for_each(|step| step.note = exercise.worded(&step.note));
        }
        plan.seed = FIRST_SEED;
        Ok(GradedRun { case: trial.name(), file: exercise.desk_file(), plan: Arc::new(plan) })
    };
    list_grading_runs(exercise, None).into_iter().map(graded_run).collect()
}

/// Grades a repair exercise with a different seed and returns the check results.
///
/// Errors: the same as for [`grade_attempt`].
pub fn grade_with_seed(
    exercise: &Exercise,
    work: &Submission,
    seed: u64,
    lang: Lang,
) -> Result<Vec<CheckResult>, String> {
    let Submission::Scenario(scenario) = work else { return Ok(Vec::new()) };
    grading::run_checks(exercise, &scenario.0, Some(seed), lang)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::grader::grading::load_embedded;
    use crate::course::localized_exercise;
    use crate::narration::failure_cause;
    use crate::runner::{RunOptions, Timeline};

    fn grade_file(id: &str, file: &str) -> ExerciseAttempt {
        let exercise =
            localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value).expect("an exercise");
        let work = load_embedded(&exercise, file).value.expect("its file is read");
        grade_attempt(&exercise, work, Lang::Tr).expect("a verdict")
    }

    #[test]
    fn replaying_a_failed_check_reproduces_its_violation_and_cause() {
        let graded = grade_file("14-b-alarmi-kisalt", "yanlis-cok-kisa.ron");
        let line = graded.verdict.lines.iter().find(|line| line.name == "tahliye");
        let line = line.expect("the check of the case");
        assert!(!line.held);
        let (at, fact) = (line.at.expect("a time"), line.fact.expect("a cause"));
        let graded_run = graded.runs.iter().find(|run| run.case == line.case).expect("its run");
        assert_eq!(graded_run.case.as_deref(), Some("dalgalanma"));
        let mut timeline =
            Timeline::new(graded_run.plan.clone(), RunOptions::default()).expect("it is built");
        timeline.seek(at);
        let observation = timeline.run().seen().expect("observed");
        let evicted =
            observation.facts.iter().filter(|(_, fact)| fact.at == at).any(|(_, fact)| {
                crate::observe::describe_fact(fact, &observation.directory)
                    .iter()
                    .any(|text| format!("{text:?}").contains("TaintManagerEviction"))
            });
        assert!(evicted, "the violation is detected at once");
        assert_eq!(
            failure_cause::describe_cause(fact, observation, Lang::Tr),
            line.cause,
            "the cause is the same there"
        );
    }

    #[test]
    fn class_seeds_are_deterministic_and_differ_between_classes() {
        let seeds = class_seeds("9-A", "14-b");
        assert_eq!(seeds.clone().count(), MORE_SEEDS.count());
        assert_eq!(seeds, class_seeds("9-A", "14-b"));
        assert!(!class_seeds("9-B", "14-b").any(|seed| seeds.contains(&seed)));
    }

    #[test]
    fn grading_returns_no_runs_while_predictions_are_unanswered() {
        assert!(grade_file("14-a-dugum-zaman-cizgisi", "start.ron").runs.is_empty());
        assert_eq!(grade_file("14-a-dugum-zaman-cizgisi", "solution.ron").runs.len(), 1);
    }
}
