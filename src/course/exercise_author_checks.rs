//! Verifies for its author that an exercise meets the requirements on exercises.

use unicode_width::UnicodeWidthStr as _;

use crate::kernel::{OrderedMap, SimTime};
use crate::scenario::diagnostic::Severity;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Count;
use crate::scenario::plan::PlannedStep;
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::Step;
use crate::scenario::source::Sources;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{Besides, Loaded, findings};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;

use super::exercise_attempt::first_seed;
use super::exercise_files::{STAGE, Staged};
use super::exercise_schema::{self, Exercise, Kind, Truth};
use super::exercise_translation::english;
use super::grading::{self, Work, judge, on_seeds};
use super::grading_cases::trials;
use super::grading_texts::Grading;
use super::incident_journal;
use super::{chapter, embedded_assets, prediction_checks, quiz, ron_loader, solution_variants};

/// Rungs of a hint.
const HINTS: usize = 4;
/// Another good solution is tried on one of so many seeds: of a hundred, as many as a learner's.
const VARIANT_SHARE: u64 = 5;
/// Fewest near-misses of a built-in repair or incident.
const NEAR_MISSES: usize = 2;
/// Most lines of a task.
const LINES_MAX: usize = 12;
/// Most columns of a task.
const COLUMNS_MAX: usize = 80;

/// Everything that is wrong with the exercises, each with its id in front; empty when all is well.
#[must_use]
pub fn verify(ids: &[&str], seeds: u64, lang: Lang) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut seen: OrderedMap<String, &str> = OrderedMap::new();
    for id in ids {
        let Some(loaded) = exercise_schema::exercise(id) else {
            wrong.push(format!("{id}: {}", Course::NoExercise.fill(lang, &[("id", *id)])));
            continue;
        };
        let Some(exercise) = &loaded.value else {
            wrong.push(format!("{id}: {}", ron_loader::errors(&loaded, lang).trim_end()));
            continue;
        };
        let demands = format!(
            "{:?}",
            (&exercise.checks, &exercise.cases, &exercise.questions, &exercise.rules)
        );
        if let Some(other) = seen.insert(demands, id) {
            wrong.push(format!("{id}: {}", Course::SameChecks.fill(lang, &[("other", other)])));
        }
        wrong
            .extend(one(exercise, id, seeds, lang).into_iter().map(|text| format!("{id}: {text}")));
    }
    wrong
}

/// What cannot be read of the lessons and quizzes of a course of one's own.
#[must_use]
pub fn own_lessons(lang: Lang) -> Vec<String> {
    let own = |paths: Vec<String>| {
        let paths = paths.into_iter().filter(|path| embedded_assets::is_own(path));
        paths.filter_map(|path| Some((embedded_assets::text(&path)?, path)))
    };
    let lessons = own(embedded_assets::chapters())
        .map(|(text, path)| ron_loader::errors(&chapter::parse(&path, text), lang));
    let quizzes = own(embedded_assets::quizzes())
        .map(|(text, path)| ron_loader::errors(&quiz::parse(&path, text), lang));
    lessons.chain(quizzes).filter(|wrong| !wrong.trim().is_empty()).collect()
}

fn one(exercise: &Exercise, id: &str, seeds: u64, lang: Lang) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut demand = |held: bool, text: String| {
        if !held {
            wrong.push(text);
        }
    };
    let path = embedded_assets::path_of(id, "exercise.ron");
    let written =
        embedded_assets::text(&path).and_then(|text| exercise_schema::parse(&path, text).value);
    let written = written.map(|exercise| exercise.id).unwrap_or_default();
    demand(written == id, Course::WrongId.fill(lang, &[("id", written.as_str())]));
    demand(exercise.hints.len() == HINTS, Course::FourHints.text(lang).to_owned());
    // A teacher's own exercise needs no second language and no near-misses; what it has is tried.
    let ours = embedded_assets::is_built_in(id);
    for name in ["text.md"].into_iter().chain(ours.then_some("text.en.md")) {
        let text = embedded_assets::text(&embedded_assets::path_of(id, name)).unwrap_or_default();
        let fits = text.lines().count() <= LINES_MAX
            && text.lines().all(|line| line.width() <= COLUMNS_MAX)
            && !text.trim().is_empty();
        demand(fits, Course::LongText.fill(lang, &[("file", name)]));
    }
    let english = english(id);
    let told = english.as_ref().map(|loaded| (ron_loader::errors(loaded, lang), &loaded.value));
    let untold = match told {
        Some((_, Some(english))) => exercise.untold(english).join(", "),
        Some((wrong, None)) => wrong,
        None if ours => "en.ron".to_owned(),
        None => String::new(),
    };
    demand(untold.is_empty(), Course::NoEnglish.fill(lang, &[("names", untold.as_str())]));
    let empty =
        exercise.checks.is_empty() && exercise.questions.is_empty() && exercise.rules.is_empty();
    demand(!empty, Course::NoChecks.text(lang).to_owned());
    let known = |name: &Option<String>| {
        name.as_ref().is_none_or(|name| exercise.cases.iter().any(|case| case.name == *name))
    };
    let cases = exercise.checks.iter().all(|check| known(&check.case));
    demand(cases, Course::UnknownCase.text(lang).to_owned());
    let told = [&exercise.debrief.why, &exercise.debrief.real];
    let told = !told.iter().any(|both| both.tr.trim().is_empty() || ours && both.en.is_empty());
    demand(told, Course::NoDebrief.text(lang).to_owned());
    let fewest = if exercise.kind == Kind::K { 1 } else { NEAR_MISSES };
    let varied = exercise.almost.len() >= fewest && !exercise.also_right.is_empty();
    demand(
        varied || !ours || exercise.kind.answers(),
        Grading::FewNearMisses.text(lang).to_owned(),
    );
    wrong.extend(references(exercise, lang));
    wrong.extend(names(exercise, lang));
    wrong.extend(start(exercise, lang));
    wrong.extend(solution(exercise, seeds, lang));
    // A sample that is a near-miss was tried with those.
    let is_tried =
        |sample: &String| exercise.almost.iter().any(|it| it.name.as_ref() == Some(sample));
    for mistake in exercise.misconceptions.iter().filter(|it| !is_tried(&it.sample)) {
        let told = passes(exercise, &mistake.sample, lang).map(|verdict| verdict.note);
        let args = [("sample", mistake.sample.as_str()), ("name", mistake.name.as_str())];
        match told {
            Ok(Some((name, _))) if name == mistake.name => {}
            Ok(_) => wrong.push(Course::NoNote.fill(lang, &args)),
            Err(why) => wrong.push(why),
        }
    }
    wrong
}

/// Files and checks that the exercise names and does not have.
fn references(exercise: &Exercise, lang: Lang) -> Vec<String> {
    let starts = exercise.files.iter().map(|file| format!("start/{file}"));
    let files =
        starts.chain(exercise.given.iter().cloned()).filter(|it| exercise.asset(it).is_none());
    let mut wrong: Vec<String> =
        files.map(|it| Grading::NoSuchFile.fill(lang, &[("file", it)])).collect();
    let known: Vec<String> = (0..exercise.checks.len()).map(|it| exercise.check_name(it)).collect();
    for case in &exercise.cases {
        let unknown = case.checks.iter().filter(|name| !known.contains(name));
        wrong.extend(unknown.map(|name| Grading::NoSuchCheck.fill(lang, &[("name", name)])));
        let is_idle = case.checks.is_empty()
            && exercise.checks.iter().all(|it| it.case.as_ref() != Some(&case.name));
        if is_idle && exercise.has_stage() {
            wrong.push(Grading::IdleCase.fill(lang, &[("name", &case.name)]));
        }
    }
    wrong
}

/// Names and windows in the checks and questions that the scenario does not know.
fn names(exercise: &Exercise, lang: Lang) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut hold =
        |(file, sources): (&str, &dyn Sources), steps: &[Step], expect: &[Expectation]| {
            let found = findings(file, Besides { steps, expect }, sources);
            for one in found.iter().filter(|one| one.severity == Severity::Error) {
                let args = [("file", file.to_owned()), ("what", one.message(lang))];
                wrong.push(Course::NotInScenario.fill(lang, &args));
            }
        };
    if exercise.kind.answers() {
        let truths = exercise.questions.iter().map(|question| &question.is);
        let expect: Vec<Expectation> = truths
            .flat_map(|truth| prediction_checks::demands(truth).into_iter().chain(counted(truth)))
            .collect();
        hold((&prediction_checks::path(exercise), &embedded_assets::Shelf), &[], &expect);
        return wrong;
    }
    let disk = exercise.desk_with(exercise.authored(true));
    let file = if exercise.has_stage() { STAGE } else { "solution.ron" };
    // A check may name what the solution of an incident creates.
    let mut commands = Vec::new();
    if let (Some(incident), Ok(Work::Scenario(both))) =
        (&exercise.incident, loaded(exercise, "solution", lang))
    {
        commands.extend(both.0.steps.into_iter().filter(|step| step.at > incident.opening()));
    }
    let written = |step: PlannedStep| {
        let at = Spanned::bare(Duration(step.at.since(SimTime::ZERO)));
        Step { at, action: step.action, note: step.note }
    };
    let origin = commands.last().map_or(SimTime::ZERO, |step| step.at);
    for trial in trials(exercise, None) {
        // What cannot be read is reported with the solution.
        let (Ok(text), Ok(steps)) = (trial.scenario(exercise, file), trial.steps(exercise, origin))
        else {
            continue;
        };
        let steps: Vec<Step> = commands.iter().cloned().chain(steps).map(written).collect();
        let expect: Vec<Expectation> =
            trial.checks(exercise).iter().map(|it| it.1.that.clone()).collect();
        let sources = Staged { exercise, disk: &disk, scenario: Some(&text) };
        hold((&sources.name(), &sources), &steps, &expect);
    }
    wrong.dedup();
    wrong
}

/// The events that a question counts, as an expectation that always holds.
fn counted(truth: &Truth) -> Option<Expectation> {
    let Truth::Count(counted) = truth else { return None };
    Some(Expectation::Count(Count {
        of: counted.of.clone(),
        at_least: Some(0),
        at_most: None,
        exactly: None,
        from: counted.from.clone(),
        until: counted.until.clone(),
        note: String::new(),
    }))
}

/// The verdict on a file of the exercise.
fn passes(exercise: &Exercise, file: &str, lang: Lang) -> Result<grading::Verdict, String> {
    judge(exercise, &loaded(exercise, file, lang)?, first_seed(exercise), lang)
}

fn loaded(exercise: &Exercise, file: &str, lang: Lang) -> Result<Work, String> {
    let loaded: Loaded<Work> = grading::shelved(exercise, file);
    let wrong = ron_loader::errors(&loaded, lang);
    loaded.value.ok_or(wrong)
}

fn start(exercise: &Exercise, lang: Lang) -> Option<String> {
    match passes(exercise, "start", lang) {
        Ok(verdict) if !verdict.passed() => None,
        Ok(_) => Some(Course::StartPasses.text(lang).to_owned()),
        Err(why) => Some(why),
    }
}

fn solution(exercise: &Exercise, seeds: u64, lang: Lang) -> Vec<String> {
    let work = match loaded(exercise, "solution", lang) {
        Ok(work) => work,
        Err(why) => return vec![why],
    };
    let mut wrong = incident_journal::failed_commands(exercise, &work, lang);
    match judge(exercise, &work, first_seed(exercise), lang) {
        Ok(verdict) if verdict.passed() => {}
        Ok(verdict) => {
            for line in verdict.lines.iter().filter(|line| !line.held) {
                let args = [("demand", line.demand.as_str()), ("seen", line.seen.as_str())];
                wrong.push(Course::SolutionFails.fill(lang, &args));
            }
            let open = verdict.open.join(", ");
            if !open.is_empty() {
                wrong.push(Course::Open.fill(lang, &[("names", open)]));
            }
        }
        Err(why) => wrong.push(why),
    }
    if !wrong.is_empty() {
        return wrong;
    }
    match on_seeds(exercise, &work, 2..=seeds) {
        Ok((_, None)) => {}
        Ok((_, Some(seed))) => {
            wrong.push(Course::SeedFails.fill(lang, &[("seed", seed.to_string())]));
        }
        Err(why) => wrong.push(why),
    }
    wrong.extend(without_difficulty(exercise, &work, lang));
    wrong.extend(old_solution(exercise, lang));
    wrong.extend(solution_variants::lax(exercise, &work, lang));
    wrong.extend(solution_variants::wrong(exercise, seeds.div_ceil(VARIANT_SHARE), lang));
    wrong
}

/// A right answer of release 0.1.0 stays right after its exercise has become manifests.
fn old_solution(exercise: &Exercise, lang: Lang) -> Option<String> {
    let name = "solution.ron";
    exercise.asset(name).filter(|_| !exercise.files.is_empty())?;
    let why = match passes(exercise, name, lang) {
        Ok(verdict) => verdict
            .lines
            .iter()
            .find(|it| !it.held)
            .map(|it| format!("{} ({})", it.demand, it.seen))?,
        Err(why) => why,
    };
    Some(Grading::CorrectFails.fill(lang, &[("name", name), ("why", &why)]))
}

/// Whoever deletes the steps has solved nothing.
fn without_difficulty(exercise: &Exercise, work: &Work, lang: Lang) -> Option<String> {
    let Work::Scenario(both) = work else { return None };
    if both.1.steps.is_empty() || exercise.has_stage() {
        return None;
    }
    let mut bare = both.clone();
    bare.0.steps.clear();
    bare.1.steps.clear();
    match judge(exercise, &Work::Scenario(bare), Some(1), lang) {
        Ok(verdict) if !verdict.passed() => None,
        Ok(_) => Some(Course::DifficultyGone.text(lang).to_owned()),
        Err(why) => Some(why),
    }
}

/// The former way to [`verify`] every exercise.
#[doc(hidden)]
#[must_use]
pub fn verify_all(seeds: u64, lang: Lang) -> Vec<String> {
    verify(&embedded_assets::exercise_ids(), seeds, lang)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(id: &str) -> Exercise {
        exercise_schema::exercise(id)
            .and_then(|loaded| loaded.value)
            .expect("an exercise of the shelf")
    }

    #[test]
    fn a_name_in_a_check_that_the_scenario_does_not_have_is_reported() {
        let mut shop = known("17-c-cogunluksuz-magaza");
        assert_eq!(names(&shop, Lang::Tr), Vec::<String>::new());
        for check in &mut shop.checks {
            if let Expectation::Requests(requests) = &mut check.that {
                requests.traffic = Some(Spanned::bare("musteriler".to_owned()));
            }
        }
        let wrong = names(&shop, Lang::Tr);
        assert!(matches!(wrong.as_slice(), [one] if one.contains("musteriler")), "{wrong:?}");
    }

    #[test]
    fn a_name_in_a_question_or_a_case_is_held_against_the_scenario_too() {
        let mut failure = known("14-a-dugum-zaman-cizgisi");
        failure.scenario = Some("first-cluster".to_owned());
        let wrong = names(&failure, Lang::Tr);
        assert!(wrong.iter().any(|one| one.contains("frontend")), "{wrong:?}");
        let mut alarm = known("14-b-alarmi-kisalt");
        let other = known("12-c-bolunmeyi-kur");
        alarm.cases.clone_from(&other.cases);
        assert!(
            !names(&alarm, Lang::Tr).is_empty(),
            "one etcd member only, the case strikes three"
        );
    }
}
