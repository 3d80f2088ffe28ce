//! Grades the learner's file against its exercise: runs, feedback and causes.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::SimTime;
use crate::narration::{expectations, fact_sentence, failure_cause, number_format};
use crate::observe::FactId;
use crate::runner::{
    ExpectationFailure, ExpectationOutcome, Run, RunOptions, each, narrow_to_deciding_part,
};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::scenario::plan::Plan;
use crate::scenario::schema::{Scenario, Step};
use crate::scenario::source::Sources;
use crate::scenario::{LoadOutcome, Overrides, load};
use crate::simulation_texts::course::CourseMessage;
use crate::simulation_texts::{Key as _, Lang};

use super::answer_folder::AnswerFolder;
pub use super::check_observation::CheckObservation;
use super::grading_runs::{Detail, run_checks_and_rules};
use super::grading_seeds::check_seed;
use super::grading_texts::GradingMessage;
use super::prediction_checks;
use crate::assets::embedded_assets;
use crate::assets::ron_loader::RonLoader;
use crate::exercises::exercise_files;
use crate::exercises::exercise_schema::{Exercise, ScenarioPart};
use crate::exercises::learner_answers::{self, LearnerAnswers};
use crate::review::find_own_outage;
use crate::solution_rules::remarks::find_remarks;
use crate::wire::recorded_command::CommandVerb;

/// The learner's parsed file.
#[derive(Clone, Debug)]
pub enum Submission {
    /// A scenario, as its plan and its parsed source.
    Scenario(Box<(Plan, Scenario)>),
    /// The learner's answers to the exercise's questions.
    Answers(LearnerAnswers),
}

/// The result of one check or question.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckResult {
    /// The name of the check or question, or `keep.…`.
    pub name: String,
    /// The requirement or question text.
    pub demand: String,
    /// Whether the check passed.
    pub held: bool,
    /// The time at which the expectation was violated or met.
    pub at: Option<SimTime>,
    /// The observed value. For a question, this contains both the actual outcome and the learner's
    /// prediction.
    pub seen: CheckObservation,
    /// The object involved.
    pub object: Option<String>,
    /// The time and description of the nearest cause.
    pub cause: Option<(SimTime, String)>,
    /// The ID of the recorded fact that is the most direct cause of this result.
    pub fact: Option<FactId>,
    /// The case that was graded, or `None` for the base run.
    pub case: Option<String>,
    /// The predicted and the actual value, if this is the result of a question.
    pub sides: Option<(String, String)>,
}

/// The result of grading the learner's file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GradeReport {
    /// The unanswered questions. The simulation is not run until all are answered.
    pub open: Vec<String>,
    /// The result of each check and question, and of each protected part that changed.
    pub lines: Vec<CheckResult>,
    /// The name and feedback of the misconception that matches the failure.
    pub note: Option<(String, String)>,
    /// The parts of the post-exercise explanation that apply to this solution.
    pub did: Vec<String>,
}

impl GradeReport {
    /// Whether every question is answered and every check passed.
    pub fn passed(&self) -> bool {
        self.open.is_empty() && self.lines.iter().all(|line| line.held) && !self.lines.is_empty()
    }

    /// Removes the causes of the failed checks, which the learner has to find. If `text` is still the starter
    /// file or the exercise is an incident, also removes the details that reveal a cause.
    pub fn hide_causes(&mut self, exercise: &Exercise, text: &str) {
        self.join_two_way_answers(exercise);
        if exercise.incident.is_some() {
            self.hide_diagnoses(exercise);
        }
        self.lines.iter_mut().for_each(|line| line.seen.shorten());
        self.add_english_terms(exercise.lang);
        let is_untried = !exercise.kind.answers() && exercise.is_starter_text(text);
        if is_untried {
            self.note = None;
        }
        for line in &mut self.lines {
            line.cause = None;
            if is_untried && line.at.is_none() {
                line.seen = CheckObservation::default();
            }
        }
    }

    /// The remarks on a repair that passes: `did` without the exercise's own passages.
    pub fn remarks(&self, exercise: &Exercise) -> Vec<String> {
        let is_passage = |text: &String| {
            exercise.debrief.did.iter().any(|passage| passage.tr == *text || passage.en == *text)
        };
        self.did.iter().filter(|text| !is_passage(text)).cloned().collect()
    }

    /// Explains why the solution worked: the solution-specific passages, then the general one.
    pub fn why(&self, exercise: &Exercise, lang: Lang) -> String {
        let mut passages: Vec<&str> = self.did.iter().map(String::as_str).collect();
        // A generated incident's passages are supplementary, so they go after the explanation.
        let is_generated = crate::practice::Request::from_id(&exercise.id).is_some();
        passages
            .insert(if is_generated { 0 } else { passages.len() }, exercise.debrief.why.text(lang));
        passages.join(" ")
    }
}

/// Reads the learner's file.
pub fn load_submission(
    exercise: &Exercise,
    name: &str,
    sources: &dyn Sources,
) -> LoadOutcome<Submission> {
    let folder = AnswerFolder { exercise, workspace: sources };
    let sources: &dyn Sources = if name == exercise.desk_file() { &folder } else { sources };
    if exercise.kind.answers() {
        let LoadOutcome { value, files, diagnostics } = learner_answers::load(name, sources);
        let value = value.map(|answers| Submission::Answers(exercise.canonicalize_names(answers)));
        return LoadOutcome { value, files, diagnostics };
    }
    if exercise.has_hidden_scenario() && name == exercise.desk_file() {
        return exercise_files::load_graded_files(exercise, sources);
    }
    if exercise.files.is_empty() {
        return load_scenario(exercise, name, sources);
    }
    exercise_files::load_legacy_answer(exercise, name, sources)
}

pub(crate) fn load_scenario(
    exercise: &Exercise,
    name: &str,
    sources: &dyn Sources,
) -> LoadOutcome<Submission> {
    let sources = &exercise_files::WithCoursePrograms::new(exercise, sources);
    let LoadOutcome { value, files, diagnostics } = load(&[name], &Overrides::default(), sources);
    let mut reading = RonLoader::default();
    let source =
        reading.read_file(name, sources).and_then(|id| reading.deserialize(id, "scenario"));
    let parsed = value.zip(source).map(|parsed| Submission::Scenario(Box::new(parsed)));
    LoadOutcome { value: parsed, files, diagnostics }
}

/// Loads an embedded exercise file. `start` and `solution` select the whole file set; a manifest or script
/// replaces the learner's first file.
pub fn load_embedded(exercise: &Exercise, file: &str) -> LoadOutcome<Submission> {
    let is_whole = matches!(file, "start" | "solution");
    if !exercise.has_hidden_scenario() || file.ends_with(".ron") {
        let file = if is_whole { format!("{file}.ron") } else { file.to_owned() };
        let path = embedded_assets::exercise_file_path(&exercise.id, &file);
        return load_submission(exercise, &path, &embedded_assets::EmbeddedSources);
    }
    let mut texts = exercise.reference_texts(file != "start");
    if let Some(first) = texts.first_mut().filter(|_| !is_whole) {
        let Some(text) = exercise.read_asset(file) else {
            return load_scenario(exercise, file, &embedded_assets::EmbeddedSources);
        };
        text.clone_into(first);
    }
    exercise_files::load_graded_files(exercise, &exercise.build_in_memory_workspace(texts))
}

/// Grades a submission on one seed. `None` uses the scenario's seed.
///
/// Errors: the run could not start, which is a bug in the exercise.
pub fn grade_submission(
    exercise: &Exercise,
    work: &Submission,
    seed: Option<u64>,
    lang: Lang,
) -> Result<GradeReport, String> {
    let translated = match work {
        Submission::Answers(answers) => {
            Some(Submission::Answers(exercise.translate_answers(answers)))
        }
        Submission::Scenario(_) => None,
    };
    let work = translated.as_ref().unwrap_or(work);
    let (mut evidence, mut is_misread) = (None, false);
    let mut verdict = match work {
        Submission::Answers(answers) => {
            let verdict;
            (verdict, is_misread) = prediction_checks::grade_answers(exercise, answers, lang)?;
            verdict
        }
        Submission::Scenario(parsed) => {
            let mut lines = check_protected_parts(exercise, &parsed.1, lang);
            let (checked, gathered) =
                run_checks_and_rules(exercise, &parsed.0, seed, Detail::Explained, lang)?;
            lines.extend(checked);
            evidence = gathered;
            GradeReport { lines, ..GradeReport::default() }
        }
    };
    if !verdict.passed() && verdict.open.is_empty() && !is_misread {
        let mistake = super::common_mistakes::find_misconception(
            exercise,
            work,
            (&verdict, evidence.as_ref()),
        );
        verdict.note = mistake.map(|mistake| (mistake.name.clone(), mistake.note.clone()));
    }
    if let Some(evidence) = evidence.filter(|_| verdict.passed()) {
        let passages = exercise
            .debrief
            .did
            .iter()
            .filter(|passage| passage.when.find_violation(&evidence, lang).is_none());
        let is_english = |text: &str| lang == Lang::En && !text.is_empty();
        verdict.did = passages
            .map(|passage| if is_english(&passage.en) { &passage.en } else { &passage.tr })
            .cloned()
            .collect();
        // Only generated incidents get remarks on unwise repairs. Other exercises have their own passages for
        // them.
        if crate::practice::Request::from_id(&exercise.id).is_some() {
            verdict.did.extend(find_remarks(&evidence, lang));
        }
        let remark =
            |lost: u64| GradingMessage::OwnOutage.fill(lang, &[("count", lost.to_string())]);
        verdict.did.extend(find_own_outage(exercise, &evidence.run).map(remark));
    }
    Ok(verdict)
}

/// Returns the number of passing seeds and the first failing one. Answers and journals use only one seed.
///
/// Errors: the same as for [`grade_submission`].
pub fn grade_extra_seeds(
    exercise: &Exercise,
    work: &Submission,
    seeds: RangeInclusive<u64>,
) -> Result<(u64, Option<u64>), String> {
    if !exercise.needs_more_seeds() || matches!(work, Submission::Answers(_)) {
        return Ok((0, None));
    }
    let grade_seed = |seed: u64| {
        let lines = check_seed(exercise, work, seed)?;
        Ok((seed, lines.iter().all(|line| line.held)))
    };
    let results: Result<Vec<(u64, bool)>, String> =
        each(seeds.collect(), grade_seed).into_iter().collect();
    let results = results?;
    let passed = results.iter().filter(|(_, passed)| *passed).count() as u64;
    Ok((passed, results.iter().find(|(_, passed)| !passed).map(|(seed, _)| *seed)))
}

/// Returns a failure for each protected part that the learner changed.
fn check_protected_parts(exercise: &Exercise, learner: &Scenario, lang: Lang) -> Vec<CheckResult> {
    if is_hidden_scenario(exercise, learner) {
        return Vec::new();
    }
    let path = embedded_assets::exercise_file_path(&exercise.id, "start.ron");
    let start = load_scenario(exercise, &path, &embedded_assets::EmbeddedSources).value;
    let Some(Submission::Scenario(start)) = start else { return Vec::new() };
    protected_part_violations(exercise, &start.1, learner, lang)
}

/// Whether a scenario is the exercise's hidden one, which the learner cannot have changed.
pub(crate) fn is_hidden_scenario(exercise: &Exercise, scenario: &Scenario) -> bool {
    let text = exercise
        .read_asset(exercise_files::HIDDEN_SCENARIO_FILE)
        .filter(|_| exercise.has_hidden_scenario());
    let stage = text.and_then(|text| {
        crate::assets::ron_loader::from_str::<Scenario>("", text, "scenario").value
    });
    stage.as_ref() == Some(scenario)
}

/// Like `check_protected_parts`, but compares against the given starter scenario.
pub(crate) fn protected_part_violations(
    exercise: &Exercise,
    start: &Scenario,
    learner: &Scenario,
    lang: Lang,
) -> Vec<CheckResult> {
    let changed = exercise.keep.iter().filter(|part| !is_part_equal(**part, start, learner));
    let line = |name: &str, requirement: String, observed: CourseMessage| CheckResult {
        name: format!("keep.{name}"),
        demand: requirement,
        held: false,
        at: None,
        seen: observed.fill(lang, &[("count", learner.steps.len().to_string())]).into(),
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    };
    let violation = |part: &ScenarioPart| {
        line(
            part.word(),
            CourseMessage::Kept.fill(lang, &[("part", part.word())]),
            CourseMessage::Changed,
        )
    };
    let mut lines: Vec<CheckResult> = changed.map(violation).collect();
    if let Some(max) = exercise.shrink_to {
        let is_original = |step: &Step| {
            start.steps.iter().any(|old| old.at == step.at && old.action == step.action)
        };
        if !learner.steps.iter().all(is_original) {
            lines.push(line(
                "steps",
                CourseMessage::OnlyFewer.text(lang).to_owned(),
                CourseMessage::Changed,
            ));
        }
        if learner.steps.len() > max {
            let requirement = CourseMessage::FewSteps.fill(lang, &[("most", max.to_string())]);
            lines.push(line("few", requirement, CourseMessage::StepsLeft));
        }
    }
    lines
}

pub(super) fn is_part_equal(part: ScenarioPart, a: &Scenario, b: &Scenario) -> bool {
    match part {
        ScenarioPart::Steps => {
            let timed_actions = |scenario: &Scenario| -> Vec<_> {
                let steps = scenario.steps.iter();
                steps.map(|step| (step.at.clone(), step.action.clone())).collect()
            };
            timed_actions(a) == timed_actions(b)
        }
        ScenarioPart::Apply => a.apply == b.apply,
        ScenarioPart::Traffic => a.traffic == b.traffic,
        ScenarioPart::Nodes => a.cluster.nodes == b.cluster.nodes,
        ScenarioPart::Images => a.cluster.images == b.cluster.images && a.programs == b.programs,
        ScenarioPart::Links => a.cluster.links == b.cluster.links,
        ScenarioPart::Webhooks => a.cluster.webhooks == b.cluster.webhooks,
        ScenarioPart::Settings => a.cluster.settings == b.cluster.settings,
        ScenarioPart::ControlPlanes => a.cluster.control_planes == b.cluster.control_planes,
        ScenarioPart::Etcd => a.cluster.etcd == b.cluster.etcd,
        ScenarioPart::Until => a.until == b.until,
        ScenarioPart::Seed => a.seed == b.seed,
    }
}

/// Runs the checks in declaration order.
pub(super) fn run_checks(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
    lang: Lang,
) -> Result<Vec<CheckResult>, String> {
    Ok(run_checks_and_rules(exercise, plan, seed, Detail::Explained, lang)?.0)
}

pub(crate) fn start_run(plan: Arc<Plan>, seed: Option<u64>) -> Result<Run, String> {
    let mut run =
        Run::new(plan, RunOptions { seed, observe: true }).map_err(|error| error.to_string())?;
    run.skip_inspection();
    Ok(run)
}

pub(super) fn to_check_result(
    name: String,
    expectation: &Expectation,
    outcome: &ExpectationOutcome,
    run: &Run,
    lang: Lang,
) -> CheckResult {
    let note = expectation.note();
    let requirement = if note.is_empty() {
        expectations::describe_expectation(expectation, lang)
    } else {
        note.to_owned()
    };
    let object = expectations::object_of(expectation).map(ToString::to_string);
    let empty = CheckResult {
        name,
        demand: requirement,
        held: true,
        at: None,
        seen: CheckObservation::default(),
        object,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    };
    match outcome {
        ExpectationOutcome::Held(at) => CheckResult { at: *at, ..empty },
        ExpectationOutcome::Broken(finding) => {
            let ExpectationFailure { at, observed, about: object_name } = finding;
            let expectation = &narrow_to_deciding_part(expectation, observed);
            let fact = run.seen().and_then(|observation| {
                failure_cause::nearest_cause(expectation, (*at, object_name.as_ref()), observation)
            });
            let object_name =
                object_name.as_ref().map(|(kind, key)| fact_sentence::object_name(*kind, key));
            let origin = run.seen().zip(fact);
            let cause = origin.and_then(|(observation, fact)| {
                failure_cause::describe_cause(fact, observation, lang)
            });
            let special = describe_command_result(expectation, run, lang)
                .or_else(|| describe_forbidden_state(expectation, lang));
            let observed = special.unwrap_or_else(|| {
                let mut seen = CheckObservation::of_value(observed.clone(), expectation, lang);
                add_called_port(&mut seen, expectation, run, lang);
                seen
            });
            let object = object_name
                .or_else(|| expectations::object_of(expectation).map(ToString::to_string));
            CheckResult { held: false, at: Some(*at), seen: observed, object, cause, fact, ..empty }
        }
    }
}

/// Adds to lost requests the port that the clients call. A learner who has replaced a Service cannot look it up.
fn add_called_port(seen: &mut CheckObservation, expectation: &Expectation, run: &Run, lang: Lang) {
    let missing = run.sim().world().missing_port();
    let Some((service, port)) = missing.filter(|_| matches!(expectation, Expectation::Requests(_)))
    else {
        return;
    };
    let args = [("name", service.name.to_string()), ("port", port.to_string())];
    seen.add_detail(GradingMessage::CalledPort.fill(lang, &args));
}

/// Explains a failed check on a command's result. The grader ran the command, so the learner has not seen it.
fn describe_command_result(
    expectation: &Expectation,
    run: &Run,
    lang: Lang,
) -> Option<CheckObservation> {
    let Expectation::Eventually(window) = expectation else { return None };
    let Predicate::Answer(spec) = &window.that else { return None };
    let mut answers = run.seen()?.answers.iter();
    let (command, outcome) = answers.rfind(|(command, _)| {
        command.verb == CommandVerb::Exec && command.sent.starts_with(spec.to.as_str())
    })?;
    let command = &command.sent;
    Some(match outcome {
        Ok(output) if !output.trim().is_empty() => {
            CheckObservation::of_output(command, output, lang)
        }
        Ok(_) | Err(_) => {
            GradingMessage::NoOutput.fill(lang, &[("command", command.as_str())]).into()
        }
    })
}

/// Explains a failed `never(all(…))`. No single part decides it, and the learner sees only the check's note.
fn describe_forbidden_state(expectation: &Expectation, lang: Lang) -> Option<CheckObservation> {
    let Expectation::Never(window) = expectation else { return None };
    let Predicate::All(_) = &window.that else { return None };
    Some(GradingMessage::ForbiddenState.text(lang).to_owned().into())
}

/// Formats a simulation time for `lang`.
pub fn format_time(at: SimTime, lang: Lang) -> String {
    number_format::compact_timestamp(lang, at)
}
