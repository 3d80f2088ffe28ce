//! Compares the learner's predictions with the outcomes of runs.

use std::sync::Arc;

use crate::kernel::SimTime;
use crate::lab::{Outcome, Run, event_fits, measure};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Ratio;
use crate::scenario::source::Sources as _;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{Overrides, load};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;
use crate::texts::{decimal, fold};

use super::exercise_schema::{Counted, Exercise, Question, Tolerance, Truth};
use super::grading::{Line, Verdict, begin};
use super::learner_answers::{Answer, Answers};
use super::scenario_translations::Texts;
use super::{embedded_assets, ron_loader};

/// Judges answers; nothing is run while one is missing.
pub(super) fn judge(exercise: &Exercise, answers: &Answers, lang: Lang) -> Result<Verdict, String> {
    let hole = |question: &&Question| {
        answers.get(&question.name).is_none_or(|answer| *answer == Answer::Hole)
    };
    let open: Vec<&Question> = exercise.questions.iter().filter(hole).collect();
    if !open.is_empty() {
        let open = open.into_iter().map(|question| question.name.clone()).collect();
        return Ok(Verdict { open, ..Verdict::default() });
    }
    let truths = truths(exercise)?;
    let lines = exercise.questions.iter().zip(&truths).map(|(question, truth)| {
        let answer = answers.get(&question.name).cloned().unwrap_or(Answer::Hole);
        let line = line(question, (&answer, truth), lang);
        // Whoever was wrong is not told what is right: the run is open, and shows it.
        if line.held { line } else { unsolved(line, (&answer, &truth.value), lang) }
    });
    Ok(Verdict { lines: lines.collect(), ..Verdict::default() })
}

/// What an order is made of, as it is offered: by the alphabet from the last letter on, so that the
/// places say nothing. Words that begin alike mostly belong together, too.
#[must_use]
pub fn offered(right: &[String]) -> Vec<String> {
    let mut offered = right.to_vec();
    offered.sort_by_key(|word| fold(word).chars().rev().collect::<String>());
    offered
}

fn line(question: &Question, (answer, truth): (&Answer, &Found), lang: Lang) -> Line {
    let held = fits(answer, &truth.value, question.tolerance);
    let with_unit = |one: &Answer| {
        let number = match one {
            Answer::Number(number) => decimal(lang, &trimmed(*number)),
            Answer::Hole | Answer::Text(_) | Answer::List(_) => one.shown(),
        };
        format!("{number} {}", question.unit).trim().to_owned()
    };
    let sides = (with_unit(answer), with_unit(&truth.value));
    let args = [("predicted", sides.0.as_str()), ("outcome", sides.1.as_str())];
    Line {
        name: question.name.clone(),
        demand: question.ask.clone(),
        held,
        at: truth.at,
        // What is the same need not be said twice.
        seen: match sides.0 == sides.1 {
            true => Course::Right.fill(lang, &[("answer", sides.0.as_str())]),
            false => Course::Sides.fill(lang, &args),
        },
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: Some(sides),
    }
}

/// The line of a wrong answer to what can still be found; of a number, which way it is off.
fn unsolved(line: Line, (answer, truth): (&Answer, &Answer), lang: Lang) -> Line {
    let given = line.sides.map(|(given, _)| given).unwrap_or_default();
    let key = match (answer, truth) {
        (Answer::Number(answer), Answer::Number(truth)) if answer < truth => Course::TooLow,
        (Answer::Number(_), Answer::Number(_)) => Course::TooHigh,
        _ => Course::NotYet,
    };
    let seen = key.fill(lang, &[("answer", given.as_str())]);
    Line { at: None, seen, sides: Some((given, String::new())), ..line }
}

fn trimmed(number: f64) -> String {
    let text = format!("{number:.2}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Whether an answer is near enough.
fn fits(answer: &Answer, truth: &Answer, tolerance: Tolerance) -> bool {
    let (Answer::Number(answer), Answer::Number(truth)) = (answer, truth) else {
        return answer.is(&truth.shown());
    };
    (answer - truth).abs() <= tolerance.room(*truth) + 0.000_002
}

/// A truth, and the moment it belongs to.
struct Found {
    value: Answer,
    at: Option<SimTime>,
}

/// The path of the scenario that the questions are about.
pub(super) fn path(exercise: &Exercise) -> String {
    let named = exercise.scenario.as_deref().unwrap_or("stage.ron");
    let own = embedded_assets::path_of(&exercise.id, named);
    if embedded_assets::Shelf.read(&own).is_ok() {
        own
    } else {
        format!("scenarios/{}.ron", named.trim_end_matches(".ron"))
    }
}

/// The plan that the questions are about.
pub(super) fn plan(exercise: &Exercise) -> Result<Plan, String> {
    let path = path(exercise);
    let loaded = load(&[&path], &Overrides::default(), &embedded_assets::Shelf);
    let wrong = ron_loader::errors(&loaded, Lang::En);
    let mut plan = loaded.value.ok_or(wrong)?;
    Texts::of(exercise.lang).put_into(&mut plan);
    Ok(plan)
}

/// The truth of every question, from one run.
fn truths(exercise: &Exercise) -> Result<Vec<Found>, String> {
    let mut plan = plan(exercise)?;
    let mut expect: Vec<(usize, Expectation)> = Vec::new();
    for (number, question) in exercise.questions.iter().enumerate() {
        expect.extend(demands(&question.is).into_iter().map(|one| (number, one)));
    }
    plan.expect = expect.iter().map(|(_, one)| Spanned::bare(one.clone())).collect();
    let mut run = begin(Arc::new(plan), None)?;
    let report = run.finish();
    let of = |number: usize| {
        let own = expect.iter().zip(&report.outcomes);
        own.filter(move |((whose, _), _)| *whose == number).map(|(_, outcome)| outcome)
    };
    let mut found = Vec::new();
    for (number, question) in exercise.questions.iter().enumerate() {
        let outcomes: Vec<&Outcome> = of(number).collect();
        if let Some(Outcome::Broken(broken)) = outcomes.iter().find(|one| one.is_broken()) {
            let name = &question.name;
            return Err(format!("{}: {name}: {} ({})", exercise.id, broken.seen, broken.at));
        }
        let value = truth(&question.is, outcomes.first().copied(), &run);
        found.push(value.ok_or_else(|| format!("{}: {}", exercise.id, question.name))?);
    }
    Ok(found)
}

/// What must hold for a truth to be one.
pub(super) fn demands(truth: &Truth) -> Vec<Expectation> {
    match truth {
        Truth::First(first) => vec![Expectation::Eventually(Sometime {
            that: first.that.clone(),
            from: first.from.clone(),
            within: None,
            note: String::new(),
        })],
        Truth::Text(worded) => worded.proof.clone(),
        Truth::Order(ordered) => ordered.proof.clone(),
        Truth::Near(client) => vec![Expectation::Requests(answered(client))],
        Truth::Measure(_) | Truth::Count(_) => Vec::new(),
    }
}

/// That a client is there, and that somebody answers it.
fn answered(client: &str) -> Requests {
    Requests {
        traffic: Some(Spanned::bare(client.to_owned())),
        lost_at_most: None,
        lost_at_least: None,
        availability_at_least: None,
        pods_at_most: None,
        pods_at_least: None,
        near_at_least: Some(Ratio(0)),
        p99_at_most: None,
        from: Spanned::default(),
        until: None,
        note: String::new(),
    }
}

fn truth(truth: &Truth, outcome: Option<&Outcome>, run: &Run) -> Option<Found> {
    let bare = |value: Answer| Some(Found { value, at: None });
    match truth {
        Truth::First(first) => {
            let Some(Outcome::Held(Some(at))) = outcome else { return None };
            let since = SimTime::ZERO + first.since.map_or(first.from.value.0, |since| since.0);
            let value = Answer::Number(at.since(since).as_secs_f64());
            Some(Found { value, at: Some(*at) })
        }
        Truth::Measure(name) => {
            let measure = measure(name)?;
            let value = *measure.of(run).first()? as f64;
            bare(Answer::Number(if measure.unit == "ms" { value / 1000.0 } else { value }))
        }
        Truth::Count(counted) => bare(Answer::Number(count(counted, run)? as f64)),
        Truth::Near(client) => {
            let metrics = &run.seen()?.metrics;
            let (served, _) = metrics.requests_of(Some(client));
            let percent = (metrics.near_of(Some(client)) * 100).checked_div(served)?;
            bare(Answer::Number(percent as f64))
        }
        Truth::Text(worded) => bare(Answer::Text(worded.is.clone())),
        Truth::Order(ordered) => bare(Answer::List(ordered.is.clone())),
    }
}

fn count(counted: &Counted, run: &Run) -> Option<u64> {
    let Events::Event(filter) = &counted.of;
    let until = counted.until.as_ref().map(|until| SimTime::ZERO + until.value.0);
    let (from, until) = (SimTime::ZERO + counted.from.value.0, until.unwrap_or(SimTime::MAX));
    let seen = run.seen()?;
    Some(seen.metrics.events_between(from, until, |event| event_fits(filter, event)))
}
