//! Recognizes common mistakes from the failed checks and the given answers.

use crate::scenario::scalar_types::Duration;
use crate::scenario::settings;

use super::grading::{GradeReport, Submission};
use crate::exercises::exercise_schema::{Exercise, Misconception, MisconceptionCondition};
use crate::exercises::learner_answers::LearnerAnswer;
use crate::solution_rules::object_rules::{ObjectRule, RuleInputs};

/// The first misconception whose conditions match a failed attempt.
pub(super) fn find_misconception<'e>(
    exercise: &'e Exercise,
    work: &Submission,
    (verdict, evidence): (&GradeReport, Option<&RuleInputs>),
) -> Option<&'e Misconception> {
    let is_true = |rule: &ObjectRule| {
        evidence.is_some_and(|evidence| rule.find_violation(evidence, exercise.lang).is_none())
    };
    let holds = |when: &MisconceptionCondition| {
        condition_matches(when, work, verdict) && when.that.as_ref().is_none_or(is_true)
    };
    let matches = |mistake: &&Misconception| mistake.when.iter().all(holds);
    exercise.misconceptions.iter().find(matches)
}

fn condition_matches(
    when: &MisconceptionCondition,
    work: &Submission,
    verdict: &GradeReport,
) -> bool {
    let failed = when
        .failed
        .as_ref()
        .is_none_or(|name| verdict.lines.iter().any(|line| !line.held && line.name == *name));
    let answered = when.answer.as_ref().is_none_or(|name| match work {
        Submission::Answers(answers) => {
            answers.get(name).is_some_and(|answer| answer_matches(when, answer))
        }
        Submission::Scenario(_) => false,
    });
    let set = when.setting.as_ref().is_none_or(|name| match work {
        Submission::Scenario(scenario) => setting_value(name, scenario.0.cluster.settings.iter())
            .is_some_and(|value| {
                let number = parse_number(&value).map(LearnerAnswer::Number);
                answer_matches(when, &number.unwrap_or(LearnerAnswer::Text(value)))
            }),
        Submission::Answers(_) => false,
    });
    failed && answered && set
}

/// Whether the learner's answer matches the numeric range and text specified in `when`.
fn answer_matches(when: &MisconceptionCondition, answer: &LearnerAnswer) -> bool {
    let text = when.text.as_ref().is_none_or(|text| answer.is(text));
    let bounded = when.from.is_some() || when.to.is_some();
    let in_range = match answer {
        LearnerAnswer::Number(number) => {
            when.from.is_none_or(|from| *number >= from) && when.to.is_none_or(|to| *number <= to)
        }
        LearnerAnswer::Hole | LearnerAnswer::Text(_) | LearnerAnswer::List(_) => !bounded,
    };
    text && in_range
}

/// The overridden value of a setting, or its default.
fn setting_value<'a>(
    name: &str,
    changed: impl Iterator<Item = (&'a String, &'a String)>,
) -> Option<String> {
    let setting = settings::find(name).ok()?;
    let full = setting.full_name();
    let mut changed = changed;
    let custom = changed.find(|(name, _)| **name == full).map(|(_, value)| value.clone());
    Some(custom.unwrap_or(setting.default))
}

fn parse_number(text: &str) -> Option<f64> {
    let plain = text.parse::<f64>().ok();
    plain.or_else(|| text.parse::<Duration>().ok().map(|span| span.0.as_secs_f64()))
}
