//! Prepares a verdict for the learner: removes what would reveal an answer, and explains the Turkish terms.

use crate::runner::ObservedValue;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::simulation_texts::{Key as _, Lang};

use super::grading::{CheckResult, GradeReport};
use super::grading_texts::GradingMessage;
use crate::exercises::exercise_schema::{Exercise, ObjectRule};
use crate::exercises::typed_answers::AnswerText;

/// English terms that students will meet at work, each with the Turkish word forms that verdicts use.
const TERMS: [(&str, &str); 6] = [
    ("endpoint", "uç uçlar uçları"),
    ("taint", "leke lekesi"),
    ("Lease", "kira kirası"),
    ("volume", "birim birimi"),
    ("scheduler", "zamanlayıcı"),
    ("eviction", "tahliye"),
];

/// Whether this part of a failed `all` examines the same subject as the part that decided it.
fn is_subject_of(part: &Predicate, seen: Option<&ObservedValue>) -> bool {
    let subject = if let Predicate::Ready(spec) | Predicate::Available(spec) = part {
        Some(spec.of.value.to_string())
    } else if let Predicate::RolledOut(spec) = part {
        Some(spec.of.value.to_string())
    } else if let Predicate::Pods(spec) = part {
        spec.of.as_ref().map(|target| target.value.to_string())
    } else if let Predicate::Endpoints(spec) = part {
        Some(spec.service.value.clone())
    } else {
        None
    };
    let deciding = seen.and_then(ObservedValue::deciding_operand);
    deciding.is_some_and(|label| subject.as_ref() == Some(&label.subject))
}

/// The consequence of a failed predicate for the application. `None` if the predicate's own description
/// already states it.
fn consequence(predicate: &Predicate, seen: Option<&ObservedValue>) -> Option<GradingMessage> {
    match predicate {
        // Say only what is true of each part that may have failed.
        Predicate::All(parts) => {
            let is_known = parts.iter().any(|part| is_subject_of(part, seen));
            let suspects = parts.iter().filter(|part| !is_known || is_subject_of(part, seen));
            let messages = suspects.map(|part| consequence(part, seen));
            messages.reduce(|a, b| if a == b { a } else { Some(GradingMessage::OtherState) })?
        }
        Predicate::Any(parts) => parts.iter().find_map(|part| consequence(part, seen)),
        Predicate::Not(part) => consequence(part, seen).map(|_| GradingMessage::OtherState),
        Predicate::Ready(_) | Predicate::Available(_) | Predicate::RolledOut(_) => {
            Some(GradingMessage::PodsNotReady)
        }
        Predicate::Data(_) => Some(GradingMessage::RecordLost),
        // Hide the output of commands such as `logs` and `describe`, because it would reveal the cause. The
        // output of `exec` shows only a symptom, so it is kept.
        Predicate::Answer(answer) => {
            (!answer.to.starts_with("kubectl exec")).then_some(GradingMessage::HiddenOutput)
        }
        Predicate::Pods(_) | Predicate::Endpoints(_) => None,
        Predicate::Condition(_)
        | Predicate::Exists(_)
        | Predicate::Encrypted(_)
        | Predicate::Leader(_)
        | Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Event(_)
        | Predicate::Field(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Audited(_)
        | Predicate::Linearizable(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_) => Some(GradingMessage::OtherState),
    }
}

/// Describes the first ready replica count in `seen` that is too low. Without revealing a cause, this
/// explains why a workload that was scaled down fails although all of its pods are ready.
fn replica_shortfall(seen: Option<&ObservedValue>, lang: Lang) -> Option<String> {
    let count = seen?.ready_shortfall()?;
    let args = [("have", count.actual.to_string()), ("wanted", count.desired.to_string())];
    Some(GradingMessage::TooFewReady.fill(lang, &args))
}

/// Whether the message of a failed rule names a field or a predicate, and so may reveal the cause.
pub(super) fn names_a_field(rule: &ObjectRule) -> bool {
    if let ObjectRule::All(rules) | ObjectRule::Any(rules) = rule {
        rules.iter().all(names_a_field)
    } else {
        matches!(rule, ObjectRule::Has(_) | ObjectRule::Holds(_) | ObjectRule::Not(_))
    }
}

impl Exercise {
    /// Whether the result of a rule describes a change that the learner made. Only then does it have an object.
    pub(crate) fn is_own_change(&self, line: &CheckResult) -> bool {
        line.object.is_some() && self.rules.iter().any(|rule| rule.name == line.name)
    }
}

impl GradeReport {
    /// Replaces the failure messages of an incident with their consequences for the application. The original
    /// messages could reveal the cause, which the learner has to find.
    pub(super) fn hide_diagnoses(&mut self, exercise: &Exercise) {
        let checks = exercise.checks.iter().enumerate().map(|(number, check)| {
            let name = exercise.check_name(number);
            let seen =
                self.lines.iter().find(|line| line.name == name).and_then(|line| line.seen.value());
            let message = match &check.that {
                Expectation::Always(spec) => consequence(&spec.that, seen),
                Expectation::Never(spec) => {
                    consequence(&spec.that, seen).map(|_| GradingMessage::OtherState)
                }
                Expectation::Eventually(spec) | Expectation::Settles(spec) => {
                    consequence(&spec.that, seen)
                }
                Expectation::Before(_)
                | Expectation::Count(_)
                | Expectation::Elections(_)
                | Expectation::Guarantee(_)
                | Expectation::Requests(_)
                | Expectation::Upkeep(_) => None,
            };
            (name, message)
        });
        let checks: Vec<_> = checks.collect();
        let rules = exercise.rules.iter().map(|rule| {
            (rule.name.clone(), names_a_field(&rule.that).then_some(GradingMessage::OtherState))
        });
        // Omit the case names of a generated incident. They exist only in English, and each check's
        // description already says which case it tests.
        if crate::practice::Request::from_id(&exercise.id).is_some() {
            self.lines.iter_mut().for_each(|line| line.case = None);
        }
        for (name, message) in checks.into_iter().chain(rules) {
            let stated =
                exercise.incident.as_ref().and_then(|incident| incident.otherwise.get(&name));
            let stated = stated.map(|consequence| consequence.text(exercise.lang));
            let text = stated.or(message.map(|message| message.text(exercise.lang)));
            let failed = self.lines.iter_mut().find(|line| {
                !line.held && line.name == name && (stated.is_some() || !line.seen.is_empty())
            });
            if let Some((line, text)) = failed.zip(text) {
                if exercise.is_own_change(line) {
                    if let Some(text) = stated {
                        line.seen = format!("{text} ({})", line.seen).into();
                    }
                    continue;
                }
                let is_counted = stated.is_none() && message == Some(GradingMessage::PodsNotReady);
                let counts =
                    replica_shortfall(line.seen.value(), exercise.lang).filter(|_| is_counted);
                line.seen = counts.unwrap_or_else(|| text.to_owned()).into();
            }
        }
    }

    /// If any two-choice question was answered wrongly, merges the results of all such questions into one.
    /// Saying which question was wrong would reveal its answer.
    pub(super) fn join_two_way_answers(&mut self, exercise: &Exercise) {
        let answer = |line: &CheckResult| {
            let question = exercise.questions.iter().find(|question| question.name == line.name)?;
            let (answer, _) =
                line.sides.clone().filter(|_| exercise.choices(question).len() == 2)?;
            exercise.check_choice(question, &answer).is_ok().then_some(answer)
        };
        let answers: Vec<String> = self.lines.iter().filter_map(answer).collect();
        let wrong = self.lines.iter().find(|line| !line.held && answer(line).is_some());
        let Some(wrong) = wrong.filter(|_| answers.len() > 1).cloned() else { return };
        self.lines.retain(|line| answer(line).is_none());
        self.lines.push(CheckResult {
            name: String::new(),
            demand: AnswerText::TwoWay.fill(exercise.lang, &[("count", answers.len().to_string())]),
            seen: AnswerText::SomeWrong
                .fill(exercise.lang, &[("answers", answers.join(", "))])
                .into(),
            sides: Some((answers.join(", "), String::new())),
            ..wrong
        });
    }

    /// The merged result of the two-choice questions, if any. It replaces several results, so counting the
    /// passed results then gives a wrong number.
    pub fn joined_answers(&self) -> Option<&CheckResult> {
        self.lines.iter().find(|line| line.name.is_empty() && line.sides.is_some())
    }

    /// Adds the English terms to a Turkish verdict, because the learner may not yet have read the chapter
    /// that introduces them.
    pub(super) fn add_english_terms(&mut self, lang: Lang) {
        for line in self.lines.iter_mut().filter(|line| lang == Lang::Tr && line.sides.is_none()) {
            line.seen = with_english_terms(&line.seen.to_string()).into();
        }
    }
}

fn with_english_terms(text: &str) -> String {
    let gloss = |word: &str| {
        let term = TERMS.iter().find(|(english, forms)| {
            forms.split(' ').any(|form| form == word) && !text.contains(&format!("({english})"))
        });
        term.map_or_else(|| word.to_owned(), |(english, _)| format!("{word} ({english})"))
    };
    text.split(' ').map(gloss).collect::<Vec<_>>().join(" ")
}
