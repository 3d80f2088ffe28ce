//! Grades the learner's file against its exercise: runs, feedback and causes.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::SimTime;
use crate::lab::narrowed;
use crate::lab::{Finding, Options, Outcome, Run, each};
use crate::narration::{
    expectations, fact_sentence, failure_cause, number_format, observed_values,
};
use crate::observe::FactId;
use crate::scenario::expect::{Demand as _, Expectation};
use crate::scenario::plan::Plan;
use crate::scenario::schema::{Scenario, Step};
use crate::scenario::source::Sources;
use crate::scenario::{Loaded, Overrides, load};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;

use super::exercise_schema::{Exercise, Part};
use super::grading_runs::examine;
use super::learner_answers::{self, Answers};
use super::prediction_checks;
use super::ron_loader::Reading;
use super::{embedded_assets, exercise_files};

/// The learner's file, read.
#[derive(Clone, Debug)]
pub enum Work {
    /// A scenario: its plan, and the words as they stand.
    Scenario(Box<(Plan, Scenario)>),
    /// Answers.
    Answers(Answers),
}

/// One line of a verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// The name of the check or question, or `keep.…`.
    pub name: String,
    /// What was demanded or asked.
    pub demand: String,
    /// Whether it held.
    pub held: bool,
    /// The moment that matters: of the violation, or at which it was met.
    pub at: Option<SimTime>,
    /// What was seen instead; for a question, the outcome beside the prediction.
    pub seen: String,
    /// The object that it is about.
    pub object: Option<String>,
    /// The nearest cause and its moment.
    pub cause: Option<(SimTime, String)>,
    /// The fact in the run that is the nearest cause.
    pub fact: Option<FactId>,
    /// The case in whose run it was judged; none is the plain run.
    pub case: Option<String>,
    /// For a question: prediction and outcome.
    pub sides: Option<(String, String)>,
}

/// What became of the learner's file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Verdict {
    /// Questions without an answer; while there are any, nothing is run.
    pub open: Vec<String>,
    /// Every check or question, and every part that is not as it was.
    pub lines: Vec<Line>,
    /// The note of the misconception that the failure shows.
    pub note: Option<(String, String)>,
    /// The passages of the debrief that are true of this solution.
    pub did: Vec<String>,
}

impl Verdict {
    /// Whether all is well.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.open.is_empty() && self.lines.iter().all(|line| line.held) && !self.lines.is_empty()
    }

    /// Takes out what would name the cause to a learner whose files hold `text`: before the first
    /// attempt, and in an incident, whose subject is to find it.
    #[doc(hidden)]
    pub fn conceal(&mut self, exercise: &Exercise, text: &str) {
        let is_untried = !exercise.kind.answers() && exercise.is_start(text);
        if is_untried {
            self.note = None;
        }
        for line in self.lines.iter_mut().filter(|_| is_untried || exercise.incident.is_some()) {
            line.cause = None;
            if is_untried && line.at.is_none() {
                line.seen.clear();
            }
        }
    }

    /// Why the solution worked: what is true of this one, then what is true of all.
    #[must_use]
    pub fn why(&self, exercise: &Exercise, lang: Lang) -> String {
        let passages = self.did.iter().map(String::as_str).chain([exercise.debrief.why.text(lang)]);
        passages.collect::<Vec<_>>().join(" ")
    }
}

/// Reads the learner's file.
#[must_use]
pub fn work(exercise: &Exercise, name: &str, sources: &dyn Sources) -> Loaded<Work> {
    if exercise.kind.answers() {
        let Loaded { value, files, diagnostics } = learner_answers::load(name, sources);
        let value = value.map(|answers| Work::Answers(exercise.by_names(answers)));
        return Loaded { value, files, diagnostics };
    }
    if exercise.has_stage() && name == exercise.desk_file() {
        return exercise_files::load(exercise, sources);
    }
    if exercise.files.is_empty() {
        return scenario(name, sources);
    }
    exercise_files::old_answer(exercise, name, sources)
}

/// Reads a scenario as it stands.
pub(super) fn scenario(name: &str, sources: &dyn Sources) -> Loaded<Work> {
    let Loaded { value, files, diagnostics } = load(&[name], &Overrides::default(), sources);
    let mut reading = Reading::default();
    let words = reading.fetch(name, sources).and_then(|id| reading.value(id, "scenario"));
    let both = value.zip(words).map(|both| Work::Scenario(Box::new(both)));
    Loaded { value: both, files, diagnostics }
}

/// A file of an exercise as it travels with the program, read. `start` and `solution` name all the
/// files of these; a manifest or a script stands for the learner's first file.
#[must_use]
pub fn shelved(exercise: &Exercise, file: &str) -> Loaded<Work> {
    let is_whole = matches!(file, "start" | "solution");
    if !exercise.has_stage() || file.ends_with(".ron") {
        let file = if is_whole { format!("{file}.ron") } else { file.to_owned() };
        let path = embedded_assets::path_of(&exercise.id, &file);
        return work(exercise, &path, &embedded_assets::Shelf);
    }
    let mut texts = exercise.authored(file != "start");
    if let Some(first) = texts.first_mut().filter(|_| !is_whole) {
        let Some(text) = exercise.asset(file) else {
            return scenario(file, &embedded_assets::Shelf);
        };
        text.clone_into(first);
    }
    exercise_files::load(exercise, &exercise.desk_with(texts))
}

/// Judges one seed; none means the scenario's own.
///
/// Errors: why no run could be made, a mistake of the exercise.
pub fn judge(
    exercise: &Exercise,
    work: &Work,
    seed: Option<u64>,
    lang: Lang,
) -> Result<Verdict, String> {
    let understood = match work {
        Work::Answers(answers) => Some(Work::Answers(exercise.understood(answers))),
        Work::Scenario(_) => None,
    };
    let work = understood.as_ref().unwrap_or(work);
    let mut evidence = None;
    let mut verdict = match work {
        Work::Answers(answers) => prediction_checks::judge(exercise, answers, lang)?,
        Work::Scenario(both) => {
            let mut lines = kept(exercise, &both.1, lang);
            let (checked, gathered) = examine(exercise, &both.0, seed, lang)?;
            lines.extend(checked);
            evidence = gathered;
            Verdict { lines, ..Verdict::default() }
        }
    };
    if !verdict.passed() && verdict.open.is_empty() {
        let told = super::common_mistakes::told(exercise, work, (&verdict, evidence.as_ref()));
        verdict.note = told.map(|one| (one.name.clone(), one.note.clone()));
    }
    if let Some(evidence) = evidence.filter(|_| verdict.passed()) {
        let did =
            exercise.debrief.did.iter().filter(|it| it.when.objection(&evidence, lang).is_none());
        let is_english = |text: &str| lang == Lang::En && !text.is_empty();
        verdict.did =
            did.map(|it| if is_english(&it.en) { &it.en } else { &it.tr }).cloned().collect();
    }
    Ok(verdict)
}

/// How many of the seeds pass, and the first that does not. Answers and journals have one
/// seed only.
///
/// Errors: as [`judge`].
pub fn more_seeds(
    exercise: &Exercise,
    work: &Work,
    seeds: RangeInclusive<u64>,
) -> Result<(u64, Option<u64>), String> {
    if exercise.has_seeds() { on_seeds(exercise, work, seeds) } else { Ok((0, None)) }
}

/// The same for an author's solution, whose script holds on every seed.
pub(super) fn on_seeds(
    exercise: &Exercise,
    work: &Work,
    seeds: RangeInclusive<u64>,
) -> Result<(u64, Option<u64>), String> {
    let Work::Scenario(both) = work else { return Ok((0, None)) };
    let one = |seed: u64| {
        let lines = checked(exercise, &both.0, Some(seed), Lang::En)?;
        Ok((seed, lines.iter().all(|line| line.held)))
    };
    let results: Result<Vec<(u64, bool)>, String> =
        each(seeds.collect(), one).into_iter().collect();
    let results = results?;
    let passed = results.iter().filter(|(_, passed)| *passed).count() as u64;
    Ok((passed, results.iter().find(|(_, passed)| !passed).map(|(seed, _)| *seed)))
}

/// Parts that had to stay and did not.
fn kept(exercise: &Exercise, learner: &Scenario, lang: Lang) -> Vec<Line> {
    if is_stage(exercise, learner) {
        return Vec::new();
    }
    let path = embedded_assets::path_of(&exercise.id, "start.ron");
    let start = scenario(&path, &embedded_assets::Shelf).value;
    let Some(Work::Scenario(start)) = start else { return Vec::new() };
    not_kept(exercise, &start.1, learner, lang)
}

/// Whether a scenario is the exercise's hidden one, which the learner cannot have changed.
pub(super) fn is_stage(exercise: &Exercise, scenario: &Scenario) -> bool {
    let text = exercise.asset(exercise_files::STAGE).filter(|_| exercise.has_stage());
    let stage =
        text.and_then(|text| super::ron_loader::one::<Scenario>("", text, "scenario").value);
    stage.as_ref() == Some(scenario)
}

/// The same against any start.
pub(super) fn not_kept(
    exercise: &Exercise,
    start: &Scenario,
    learner: &Scenario,
    lang: Lang,
) -> Vec<Line> {
    let changed = exercise.keep.iter().filter(|part| !same(**part, start, learner));
    let line = |name: &str, demand: String, seen: Course| Line {
        name: format!("keep.{name}"),
        demand,
        held: false,
        at: None,
        seen: seen.fill(lang, &[("count", learner.steps.len().to_string())]),
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    };
    let of_part = |part: &Part| {
        line(part.word(), Course::Kept.fill(lang, &[("part", part.word())]), Course::Changed)
    };
    let mut lines: Vec<Line> = changed.map(of_part).collect();
    if let Some(most) = exercise.shrink_to {
        let known = |step: &Step| {
            start.steps.iter().any(|old| old.at == step.at && old.action == step.action)
        };
        if !learner.steps.iter().all(known) {
            lines.push(line("steps", Course::OnlyFewer.text(lang).to_owned(), Course::Changed));
        }
        if learner.steps.len() > most {
            let demand = Course::FewSteps.fill(lang, &[("most", most.to_string())]);
            lines.push(line("few", demand, Course::StepsLeft));
        }
    }
    lines
}

pub(super) fn same(part: Part, a: &Scenario, b: &Scenario) -> bool {
    match part {
        Part::Steps => {
            let bare = |one: &Scenario| -> Vec<_> {
                let steps = one.steps.iter();
                steps.map(|step| (step.at.clone(), step.action.clone())).collect()
            };
            bare(a) == bare(b)
        }
        Part::Apply => a.apply == b.apply,
        Part::Traffic => a.traffic == b.traffic,
        Part::Nodes => a.cluster.nodes == b.cluster.nodes,
        Part::Images => a.cluster.images == b.cluster.images && a.programs == b.programs,
        Part::Links => a.cluster.links == b.cluster.links,
        Part::Webhooks => a.cluster.webhooks == b.cluster.webhooks,
        Part::Settings => a.cluster.settings == b.cluster.settings,
        Part::ControlPlanes => a.cluster.control_planes == b.cluster.control_planes,
        Part::Etcd => a.cluster.etcd == b.cluster.etcd,
        Part::Until => a.until == b.until,
        Part::Seed => a.seed == b.seed,
    }
}

/// Every check in the order of the exercise.
pub(super) fn checked(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
    lang: Lang,
) -> Result<Vec<Line>, String> {
    Ok(examine(exercise, plan, seed, lang)?.0)
}

/// Begins a run.
pub(super) fn begin(plan: Arc<Plan>, seed: Option<u64>) -> Result<Run, String> {
    Run::new(plan, Options { seed, observe: true }).map_err(|why| why.to_string())
}

/// A judged expectation as a line.
pub(super) fn line(
    name: String,
    that: &Expectation,
    (outcome, run): (&Outcome, &Run),
    lang: Lang,
) -> Line {
    let note = that.note();
    let demand = if note.is_empty() { expectations::sentence(that, lang) } else { note.to_owned() };
    let object = expectations::object_of(that).map(ToString::to_string);
    let empty = Line {
        name,
        demand,
        held: true,
        at: None,
        seen: String::new(),
        object,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    };
    match outcome {
        Outcome::Held(at) => Line { at: *at, ..empty },
        Outcome::Broken(finding) => {
            let Finding { at, seen, about } = finding;
            let that = &narrowed(that, seen);
            let fact = run
                .seen()
                .and_then(|seen| failure_cause::nearest_cause(that, (*at, about.as_ref()), seen));
            let about = about.as_ref().map(|(kind, key)| fact_sentence::object(*kind, key));
            let told = run.seen().zip(fact);
            let cause = told.and_then(|(seen, fact)| failure_cause::sentence(fact, seen, lang));
            let seen = observed_values::sentence(seen, lang);
            let object = about.or_else(|| expectations::object_of(that).map(ToString::to_string));
            Line { held: false, at: Some(*at), seen, object, cause, fact, ..empty }
        }
    }
}

/// A moment, as a language writes it.
#[must_use]
pub fn moment(at: SimTime, lang: Lang) -> String {
    number_format::moment(lang, at)
}
