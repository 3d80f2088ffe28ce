//! Prepares a verdict for the learner: removes what would reveal an answer, and explains the Turkish terms.
//!
//! `GradeReport::hide_causes` is public and receives only the finished sentences, because `CheckResult` is a struct of
//! 0.1.0 and cannot gain a field for the observed value. So this module reads those sentences. It changes no mark.

use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::simulation_texts::verdict::ObservationText;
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

/// Whether `seen`, the observed value of a failed `all`, begins with the subject of this part.
fn is_subject_of(part: &Predicate, seen: &str) -> bool {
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
    subject.is_some_and(|subject| seen.starts_with(&format!("{subject}: ")))
}

/// The consequence of a failed predicate for the application. `None` if the predicate's own description
/// already states it.
fn consequence(predicate: &Predicate, seen: &str) -> Option<GradingMessage> {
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
fn replica_shortfall(seen: &str, lang: Lang) -> Option<String> {
    seen.split("; ").find_map(|part| {
        let text = part.rsplit(": ").next()?;
        let mut counts = text.split([' ', ',']).filter_map(|word| word.parse::<u32>().ok());
        let (first, second) = (counts.next()?, counts.next()?);
        let args = [("have", first.min(second)), ("wanted", first.max(second))];
        let args = args.map(|(name, count)| (name, count.to_string()));
        (first != second && ObservationText::Ready.fill(lang, &args) == text)
            .then(|| GradingMessage::TooFewReady.fill(lang, &args))
    })
}

/// Whether the message of a failed rule names a field or a predicate, and so may reveal the cause.
pub(super) fn names_a_field(rule: &ObjectRule) -> bool {
    if let ObjectRule::All(rules) | ObjectRule::Any(rules) = rule {
        rules.iter().all(names_a_field)
    } else {
        matches!(rule, ObjectRule::Has(_) | ObjectRule::Holds(_) | ObjectRule::Not(_))
    }
}

/// Shortens a command's output to fit into a sentence. An HTML page is replaced by its title.
fn summarize_output(output: &str) -> String {
    const CHARS_MAX: usize = 200;
    let title = output.split_once("<title>").and_then(|(_, rest)| rest.split_once("</title>"));
    let words: Vec<&str> = title.map_or(output, |(title, _)| title).split_whitespace().collect();
    let mut line = words.join(" ");
    if let Some((end, _)) = line.char_indices().nth(CHARS_MAX) {
        line.replace_range(end.., "…");
    }
    line
}

/// Returns the text that precedes `placeholder` in `message`, beginning at the nearest `start` character.
fn words_before<'t>(message: &'t str, start: char, placeholder: &str) -> &'t str {
    let head = message.split_once(placeholder).map_or(message, |(head, _)| head);
    &head[head.rfind(start).unwrap_or(0)..]
}

impl Exercise {
    /// Whether the result of a rule describes a change that the learner made. Only then does it have an object.
    pub(crate) fn is_own_change(&self, line: &CheckResult) -> bool {
        line.object.is_some() && self.rules.iter().any(|rule| rule.name == line.name)
    }
}

impl GradeReport {
    /// Shortens command output and omits latencies that were not measured. JSON grade reports are not
    /// shortened in this way.
    pub(super) fn shorten_observations(&mut self) {
        for lang in [Lang::Tr, Lang::En] {
            let latency = words_before(ObservationText::Requests.text(lang), ';', "{latency}");
            let printed = words_before(GradingMessage::OtherOutput.text(lang), '`', "{output}");
            for line in &mut self.lines {
                line.seen = match line.seen.split_once(printed) {
                    Some((command, output)) => {
                        [command, printed, &summarize_output(output)].concat()
                    }
                    None => line.seen.replace(&format!("{latency}-"), ""),
                };
            }
        }
    }

    /// Replaces the failure messages of an incident with their consequences for the application. The original
    /// messages could reveal the cause, which the learner has to find.
    pub(super) fn hide_diagnoses(&mut self, exercise: &Exercise) {
        let checks = exercise.checks.iter().enumerate().map(|(number, check)| {
            let name = exercise.check_name(number);
            let seen =
                self.lines.iter().find(|line| line.name == name).map_or("", |line| &line.seen);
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
                    line.seen =
                        stated.map_or(line.seen.clone(), |text| format!("{text} ({})", line.seen));
                    continue;
                }
                let is_counted = stated.is_none() && message == Some(GradingMessage::PodsNotReady);
                let counts = replica_shortfall(&line.seen, exercise.lang).filter(|_| is_counted);
                line.seen = counts.unwrap_or_else(|| text.to_owned());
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
            seen: AnswerText::SomeWrong.fill(exercise.lang, &[("answers", answers.join(", "))]),
            sides: Some((answers.join(", "), String::new())),
            ..wrong
        });
    }

    /// The merged result of the two-choice questions, if any. It replaces several results, so counting the
    /// passed results then gives a wrong number.
    #[doc(hidden)]
    pub fn joined_answers(&self) -> Option<&CheckResult> {
        self.lines.iter().find(|line| line.name.is_empty() && line.sides.is_some())
    }

    /// Adds the English terms to a Turkish verdict, because the learner may not yet have read the chapter
    /// that introduces them.
    pub(super) fn add_english_terms(&mut self, lang: Lang) {
        for line in self.lines.iter_mut().filter(|line| lang == Lang::Tr && line.sides.is_none()) {
            for text in
                [&mut line.seen].into_iter().chain(line.cause.as_mut().map(|(_, text)| text))
            {
                *text = with_english_terms(text);
            }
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
