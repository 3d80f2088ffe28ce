//! Compares the learner's predictions with the outcomes of runs.

use std::sync::Arc;

use crate::kernel::{SimTime, StableSort as _};
use crate::runner::{ExpectationOutcome, Run, event_matches, find_measure_by_name};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Ratio;
use crate::scenario::source::Sources as _;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{Overrides, load};
use crate::simulation_texts::course::CourseMessage;
use crate::simulation_texts::{Key as _, Lang, fold_case_and_diacritics, localize_decimal};

use super::grading::{CheckResult, GradeReport, start_run};
use crate::assets::scenario_translations::ScenarioTranslations;
use crate::assets::{embedded_assets, ron_loader};
use crate::exercises::exercise_schema::{
    EventCountQuery, Exercise, ExerciseQuestion, ExpectedAnswer, Tolerance,
};
use crate::exercises::learner_answers::{LearnerAnswer, LearnerAnswers};
use crate::exercises::typed_answers::AnswerText;

/// Grades the learner's answers. The simulation is not run if any answer is missing. The returned flag is
/// true if an answer looks like an input mistake, such as minutes instead of seconds, rather than a
/// misconception.
pub(super) fn grade_answers(
    exercise: &Exercise,
    answers: &LearnerAnswers,
    lang: Lang,
) -> Result<(GradeReport, bool), String> {
    let is_blank = |question: &&ExerciseQuestion| {
        answers.get(&question.name).is_none_or(|answer| *answer == LearnerAnswer::Hole)
    };
    let unanswered: Vec<&ExerciseQuestion> = exercise.questions.iter().filter(is_blank).collect();
    if !unanswered.is_empty() {
        let unanswered = unanswered.into_iter().map(|question| question.name.clone()).collect();
        return Ok((GradeReport { open: unanswered, ..GradeReport::default() }, false));
    }
    let truths = correct_answers(exercise)?;
    let mut is_misread = false;
    let lines = exercise.questions.iter().zip(&truths).map(|(question, truth)| {
        let answer = answers.get(&question.name).cloned().unwrap_or(LearnerAnswer::Hole);
        let line = grade_answer(question, (&answer, truth), lang);
        if line.held {
            return line;
        }
        // Do not reveal the correct answer; the learner can find it in the run.
        let mut line = hide_correct_answer(line, (&answer, &truth.value), lang);
        if let Err(message) = exercise.check_choice(question, &answer.shown()) {
            line.seen = message.into();
        } else if let (LearnerAnswer::Number(number), "s") = (&answer, question.unit.as_str())
            && is_within_tolerance(
                &LearnerAnswer::Number(number * 60.0),
                &truth.value,
                question.tolerance,
            )
        {
            let number = localize_decimal(lang, &format_number(*number));
            (line.seen, is_misread) =
                (AnswerText::MeantMinutes.fill(lang, &[("number", number)]).into(), true);
        }
        line
    });
    let lines = lines.collect();
    Ok((GradeReport { lines, ..GradeReport::default() }, is_misread))
}

/// Sorts the items of an ordering question by reversed spelling, so that their position gives no hint. Items
/// with a common prefix are usually related.
pub fn shuffled_options(right: &[String]) -> Vec<String> {
    let mut offered = right.to_vec();
    offered.stable_sort_by_key(|word| {
        fold_case_and_diacritics(word).chars().rev().collect::<String>()
    });
    offered
}

fn grade_answer(
    question: &ExerciseQuestion,
    (answer, truth): (&LearnerAnswer, &CorrectAnswer),
    lang: Lang,
) -> CheckResult {
    let is_correct = is_within_tolerance(answer, &truth.value, question.tolerance);
    let with_unit = |value: &LearnerAnswer| {
        let number = match value {
            LearnerAnswer::Number(number) => localize_decimal(lang, &format_number(*number)),
            LearnerAnswer::Hole | LearnerAnswer::Text(_) | LearnerAnswer::List(_) => value.shown(),
        };
        format!("{number} {}", question.unit).trim().to_owned()
    };
    let sides = (with_unit(answer), with_unit(&truth.value));
    let args = [("predicted", sides.0.as_str()), ("outcome", sides.1.as_str())];
    CheckResult {
        name: question.name.clone(),
        demand: question.ask.clone(),
        held: is_correct,
        at: truth.at,
        // Show the value only once if both are equal.
        seen: match sides.0 == sides.1 {
            true => CourseMessage::Right.fill(lang, &[("answer", sides.0.as_str())]).into(),
            false => CourseMessage::Sides.fill(lang, &args).into(),
        },
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: Some(sides),
    }
}

/// Removes the correct answer from a failed result. For a number, reports whether it is too high or too low.
fn hide_correct_answer(
    line: CheckResult,
    (answer, truth): (&LearnerAnswer, &LearnerAnswer),
    lang: Lang,
) -> CheckResult {
    let submitted = line.sides.map(|(submitted, _)| submitted).unwrap_or_default();
    let key = match (answer, truth) {
        (LearnerAnswer::Number(answer), LearnerAnswer::Number(truth)) if answer < truth => {
            CourseMessage::TooLow
        }
        (LearnerAnswer::Number(_), LearnerAnswer::Number(_)) => CourseMessage::TooHigh,
        _ => CourseMessage::NotYet,
    };
    let feedback = key.fill(lang, &[("answer", submitted.as_str())]);
    CheckResult { at: None, seen: feedback.into(), sides: Some((submitted, String::new())), ..line }
}

fn format_number(number: f64) -> String {
    let text = format!("{number:.2}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

fn is_within_tolerance(
    answer: &LearnerAnswer,
    truth: &LearnerAnswer,
    tolerance: Tolerance,
) -> bool {
    let (LearnerAnswer::Number(answer), LearnerAnswer::Number(truth)) = (answer, truth) else {
        return answer.is(&truth.shown());
    };
    (answer - truth).abs() <= tolerance.room(*truth) + 0.000_002
}

struct CorrectAnswer {
    value: LearnerAnswer,
    at: Option<SimTime>,
}

/// The path of the scenario that the questions are about.
pub fn scenario_path(exercise: &Exercise) -> String {
    let named = exercise.scenario.as_deref().unwrap_or("stage.ron");
    let local = embedded_assets::exercise_file_path(&exercise.id, named);
    if embedded_assets::EmbeddedSources.read(&local).is_ok() {
        local
    } else {
        format!("scenarios/{}.ron", named.trim_end_matches(".ron"))
    }
}

/// The plan that the questions are about.
pub(crate) fn load_plan(exercise: &Exercise) -> Result<Plan, String> {
    let path = scenario_path(exercise);
    let loaded = load(&[&path], &Overrides::default(), &embedded_assets::EmbeddedSources);
    let errors = ron_loader::render_load_errors(&loaded, Lang::En);
    let mut plan = loaded.value.ok_or(errors)?;
    ScenarioTranslations::of(exercise.lang).put_into(&mut plan);
    Ok(plan)
}

/// Computes the correct answers to all questions from a single run.
fn correct_answers(exercise: &Exercise) -> Result<Vec<CorrectAnswer>, String> {
    let mut plan = load_plan(exercise)?;
    let mut expect: Vec<(usize, Expectation)> = Vec::new();
    for (number, question) in exercise.questions.iter().enumerate() {
        expect.extend(
            required_expectations(&question.is)
                .into_iter()
                .map(|expectation| (number, expectation)),
        );
    }
    plan.expect =
        expect.iter().map(|(_, expectation)| Spanned::bare(expectation.clone())).collect();
    let mut run = start_run(Arc::new(plan), None)?;
    let report = run.finish();
    let outcomes_of = |number: usize| {
        let pairs = expect.iter().zip(&report.outcomes);
        pairs.filter(move |((owner, _), _)| *owner == number).map(|(_, outcome)| outcome)
    };
    let mut found = Vec::new();
    for (number, question) in exercise.questions.iter().enumerate() {
        let outcomes: Vec<&ExpectationOutcome> = outcomes_of(number).collect();
        if let Some(ExpectationOutcome::Broken(broken)) =
            outcomes.iter().find(|outcome| outcome.is_broken())
        {
            let name = &question.name;
            return Err(format!("{}: {name}: {} ({})", exercise.id, broken.observed, broken.at));
        }
        let value = correct_answer(&question.is, outcomes.first().copied(), &run);
        found.push(value.ok_or_else(|| format!("{}: {}", exercise.id, question.name))?);
    }
    Ok(found)
}

/// The expectations that must hold for the answer to be valid.
pub(crate) fn required_expectations(truth: &ExpectedAnswer) -> Vec<Expectation> {
    match truth {
        ExpectedAnswer::First(first) => vec![Expectation::Eventually(Sometime {
            that: first.that.clone(),
            from: first.from.clone(),
            within: None,
            note: String::new(),
        })],
        ExpectedAnswer::Text(expected) => expected.proof.clone(),
        ExpectedAnswer::Order(ordered) => ordered.proof.clone(),
        ExpectedAnswer::Near(client) => vec![Expectation::Requests(expect_responses(client))],
        ExpectedAnswer::Measure(_) | ExpectedAnswer::Count(_) => Vec::new(),
    }
}

/// Expects the client to exist and to receive responses.
fn expect_responses(client: &str) -> Requests {
    Requests {
        traffic: Some(Spanned::bare(client.to_owned())),
        lost_at_most: None,
        lost_at_least: None,
        availability_at_least: None,
        pods_at_most: None,
        pods_at_least: None,
        near_at_least: Some(Ratio(0)),
        p99_at_most: None,
        p99_at_least: None,
        from: Spanned::default(),
        until: None,
        note: String::new(),
    }
}

fn correct_answer(
    truth: &ExpectedAnswer,
    outcome: Option<&ExpectationOutcome>,
    run: &Run,
) -> Option<CorrectAnswer> {
    let untimed = |value: LearnerAnswer| Some(CorrectAnswer { value, at: None });
    match truth {
        ExpectedAnswer::First(first) => {
            let Some(ExpectationOutcome::Held(Some(at))) = outcome else { return None };
            let since = SimTime::ZERO + first.since.map_or(first.from.value.0, |since| since.0);
            let value = LearnerAnswer::Number(at.since(since).as_secs_f64());
            Some(CorrectAnswer { value, at: Some(*at) })
        }
        ExpectedAnswer::Measure(name) => {
            let measure = find_measure_by_name(name)?;
            let value = *measure.of(run).first()? as f64;
            untimed(LearnerAnswer::Number(if measure.unit == "ms" {
                value / 1000.0
            } else {
                value
            }))
        }
        ExpectedAnswer::Count(counted) => {
            untimed(LearnerAnswer::Number(count_events(counted, run)? as f64))
        }
        ExpectedAnswer::Near(client) => {
            let metrics = &run.seen()?.metrics;
            let (served, _) = metrics.requests_of(Some(client));
            let percent = (metrics.near_of(Some(client)) * 100).checked_div(served)?;
            untimed(LearnerAnswer::Number(percent as f64))
        }
        ExpectedAnswer::Text(expected) => untimed(LearnerAnswer::Text(expected.is.clone())),
        ExpectedAnswer::Order(ordered) => untimed(LearnerAnswer::List(ordered.is.clone())),
    }
}

fn count_events(counted: &EventCountQuery, run: &Run) -> Option<u64> {
    let Events::Event(filter) = &counted.of;
    let until = counted.until.as_ref().map(|until| SimTime::ZERO + until.value.0);
    let (from, until) = (SimTime::ZERO + counted.from.value.0, until.unwrap_or(SimTime::MAX));
    let observation = run.seen()?;
    Some(observation.metrics.events_between(from, until, |event| event_matches(filter, event)))
}
