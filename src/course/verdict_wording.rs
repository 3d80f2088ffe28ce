//! Prepares a verdict for the learner: it gives no answer away, and explains its Turkish terms.

use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::texts::verdict::ObservationText;
use crate::texts::{Key as _, Lang};

use super::exercise_schema::Exercise;
use super::grading::{CheckResult, GradeReport};
use super::grading_texts::GradingMessage;
use super::typed_answers::AnswerText;

/// The words that students hear in English at work, with their Turkish forms in verdicts.
const TERMS: [(&str, &str); 6] = [
    ("endpoint", "uç uçlar uçları"),
    ("taint", "leke lekesi"),
    ("Lease", "kira kirası"),
    ("volume", "birim birimi"),
    ("scheduler", "zamanlayıcı"),
    ("eviction", "tahliye"),
];

/// Whether a predicate reads what `kubectl logs`, `describe` and the like print. `exec` shows only a symptom.
fn reads_diagnosis(predicate: &Predicate) -> bool {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        parts.iter().any(reads_diagnosis)
    } else if let Predicate::Not(part) = predicate {
        reads_diagnosis(part)
    } else {
        matches!(predicate, Predicate::Answer(answer) if !answer.to.starts_with("kubectl exec"))
    }
}

/// Fits a command's output into a sentence. The title of an HTML page stands for the page.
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

/// The words of a message from the last `start` before `placeholder` up to it.
fn words_before<'t>(message: &'t str, start: char, placeholder: &str) -> &'t str {
    let head = message.split_once(placeholder).map_or(message, |(head, _)| head);
    &head[head.rfind(start).unwrap_or(0)..]
}

impl GradeReport {
    /// Shortens commands' outputs and drops latencies that were not measured. A grade in JSON keeps both.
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

    /// Hides the logs that an incident's checks have read, since finding them is the task.
    pub(super) fn hide_diagnoses(&mut self, exercise: &Exercise) {
        for (number, check) in exercise.checks.iter().enumerate() {
            let is_revealing = match &check.that {
                Expectation::Always(spec) | Expectation::Never(spec) => reads_diagnosis(&spec.that),
                Expectation::Eventually(spec) | Expectation::Settles(spec) => {
                    reads_diagnosis(&spec.that)
                }
                Expectation::Before(_)
                | Expectation::Count(_)
                | Expectation::Guarantee(_)
                | Expectation::Requests(_)
                | Expectation::Upkeep(_) => false,
            };
            let name = exercise.check_name(number);
            let failed = self.lines.iter_mut().find(|line| !line.held && line.name == name);
            if let Some(line) = failed.filter(|_| is_revealing) {
                GradingMessage::HiddenOutput.text(exercise.lang).clone_into(&mut line.seen);
            }
        }
    }

    /// Joins the questions with two choices while one is wrong, since naming it would name its answer.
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

    /// A verdict can come before the chapter that teaches its words.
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
