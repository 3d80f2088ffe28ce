//! Grades the learner's file against its exercise: runs, feedback and causes.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::{OrderedMap, SimTime};
use crate::lab::{Finding, Options, Outcome, Run, each};
use crate::observe::FactId;
use crate::scenario::expect::{Demand as _, Expectation};
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::schema::{Scenario, Step};
use crate::scenario::source::Sources;
use crate::scenario::{Loaded, Overrides, load};
use crate::tell::{
    expectations, fact_sentence, failure_cause, number_format, observed_values, verdict,
};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;

use super::embedded_assets;
use super::exercise_schema::{Exercise, Part};
use super::learner_answers::{self, Answers};
use super::prediction_checks;
use super::ron_loader::Reading;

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
}

impl Verdict {
    /// Whether all is well.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.open.is_empty() && self.lines.iter().all(|line| line.held) && !self.lines.is_empty()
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
    let Loaded { value, files, diagnostics } = load(&[name], &Overrides::default(), sources);
    let mut reading = Reading::default();
    let words = reading.fetch(name, sources).and_then(|id| reading.value(id, "scenario"));
    let both = value.zip(words).map(|both| Work::Scenario(Box::new(both)));
    Loaded { value: both, files, diagnostics }
}

/// The file of an exercise as it travels with the program, read.
#[must_use]
pub fn shelved(exercise: &Exercise, file: &str) -> Loaded<Work> {
    work(exercise, &embedded_assets::path_of(&exercise.id, file), &embedded_assets::Shelf)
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
    let mut verdict = match work {
        Work::Answers(answers) => prediction_checks::judge(exercise, answers, lang)?,
        Work::Scenario(both) => {
            let mut lines = kept(exercise, &both.1, lang);
            lines.extend(checked(exercise, &both.0, seed, lang)?);
            Verdict { lines, ..Verdict::default() }
        }
    };
    if !verdict.passed() && verdict.open.is_empty() {
        let told = super::common_mistakes::told(exercise, work, &verdict);
        verdict.note = told.map(|one| (one.name.clone(), one.note.clone()));
    }
    Ok(verdict)
}

/// How many of the seeds pass, and the first that does not. Answers have one seed only.
///
/// Errors: as [`judge`].
pub fn more_seeds(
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
    let start = shelved(exercise, "start.ron").value;
    let Some(Work::Scenario(start)) = start else { return Vec::new() };
    not_kept(exercise, &start.1, learner, lang)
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

fn same(part: Part, a: &Scenario, b: &Scenario) -> bool {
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

/// The plan of a case: the learner's with the steps of the case and the checks of the exercise.
pub(super) fn staged(exercise: &Exercise, plan: &Plan, case: Option<&str>) -> Plan {
    let wanted = exercise.checks.iter().filter(|check| check.case.as_deref() == case);
    let mut plan = plan.clone().judged_by(wanted.map(|check| check.that.clone()));
    let more = exercise.cases.iter().filter(|one| Some(one.name.as_str()) == case);
    for step in more.flat_map(|one| &one.steps) {
        plan.steps.push(PlannedStep {
            at: SimTime::ZERO + step.at.value.0,
            action: step.action.clone(),
            objects: Vec::new(),
            note: step.note.clone(),
        });
    }
    plan.steps.sort_by_key(|step| step.at);
    plan
}

/// Every check in the order of the exercise.
pub(super) fn checked(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
    lang: Lang,
) -> Result<Vec<Line>, String> {
    let mut lines = OrderedMap::new();
    let mut cases: Vec<Option<&str>> = vec![None];
    cases.extend(exercise.cases.iter().map(|case| Some(case.name.as_str())));
    for case in cases {
        let numbers = exercise.checks.iter().enumerate();
        let numbers = numbers.filter(|(_, check)| check.case.as_deref() == case);
        let numbers: Vec<usize> = numbers.map(|(number, _)| number).collect();
        if numbers.is_empty() {
            continue;
        }
        let mut run = begin(Arc::new(staged(exercise, plan, case)), seed)?;
        let report = run.finish();
        for (place, (number, outcome)) in numbers.into_iter().zip(&report.outcomes).enumerate() {
            let check = &exercise.checks[number];
            let mut line = line(exercise.check_name(number), &check.that, (outcome, &run), lang);
            if let Some(why) = verdict::why_open(place, &run, &report, lang) {
                (line.held, line.seen) = (false, why);
            }
            lines.insert(number, Line { case: case.map(str::to_owned), ..line });
        }
    }
    Ok(lines.into_values().collect())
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
            let fact = run
                .seen()
                .and_then(|seen| failure_cause::nearest_cause(that, (*at, about.as_ref()), seen));
            let about = about.as_ref().map(|(kind, key)| fact_sentence::object(*kind, key));
            let told = run.seen().zip(fact);
            let cause = told.and_then(|(seen, fact)| failure_cause::sentence(fact, seen, lang));
            let seen = observed_values::sentence(seen, lang);
            let object = about.or_else(|| empty.object.clone());
            Line { held: false, at: Some(*at), seen, object, cause, fact, ..empty }
        }
    }
}

/// A moment, as a language writes it.
#[must_use]
pub fn moment(at: SimTime, lang: Lang) -> String {
    number_format::moment(lang, at)
}
