//! The quiz after a chapter: questions with known answers.

use serde::Deserialize;

use crate::kernel::StableSort as _;
use crate::scenario::LoadOutcome;
use crate::simulation_texts::{Key as _, Lang, fold_case_and_diacritics, localize_decimal};

use super::option_order::{display_order, displayed};
use crate::assets::{embedded_assets, ron_loader};
use crate::exercises::typed_answers::{AnswerText, parse_quantity, remove_thousands_separator};
use crate::grader::prediction_checks::shuffled_options;

/// One question.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Quiz {
    /// The question ID.
    pub id: String,
    /// The question text.
    pub ask: String,
    /// The answer format.
    pub kind: QuizKind,
    /// The explanation of the correct answer.
    pub why: String,
}

/// How a question is answered.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub enum QuizKind {
    /// One or more choices from a list of options.
    Choice(MultipleChoice),
    /// A list of items that the learner must put in this order.
    Order(Vec<String>),
    /// A number.
    Number(NumericAnswer),
    /// A short answer that matches any of these words.
    Short(Vec<String>),
}

/// Options to choose from.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Choice")]
pub struct MultipleChoice {
    /// The options.
    pub options: Vec<QuizOption>,
}

/// One option of a multiple-choice question.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Opt")]
pub struct QuizOption {
    /// The option text.
    pub text: String,
    /// Whether the option is correct.
    #[serde(default)]
    pub right: bool,
    /// Feedback for a learner who chose this option.
    #[serde(default)]
    pub note: String,
}

/// A numeric answer with a tolerance.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Number")]
pub struct NumericAnswer {
    /// The correct value.
    pub is: f64,
    /// How far off an answer may be.
    #[serde(default)]
    pub tolerance: f64,
    /// The unit.
    #[serde(default)]
    pub unit: String,
}

impl QuizKind {
    /// Whether `answer` is correct. It is a number, or a comma-separated list of words or 1-based option
    /// numbers.
    pub fn is_right(&self, answer: &str) -> bool {
        let parts: Vec<String> =
            answer.split(',').map(|part| fold_case_and_diacritics(part.trim())).collect();
        match self {
            QuizKind::Choice(choice) => {
                let right = choice.options.iter().enumerate().filter(|(_, option)| option.right);
                let mut right: Vec<String> = right.map(|(at, _)| (at + 1).to_string()).collect();
                right.sort_unstable();
                let mut submitted = parts;
                submitted.sort_unstable();
                submitted == right
            }
            QuizKind::Order(words) => {
                // An item may itself contain a comma.
                let steps = words.iter().flat_map(|word| word.split(','));
                steps.map(|part| fold_case_and_diacritics(part.trim())).collect::<Vec<_>>() == parts
            }
            QuizKind::Number(number) => {
                // Try both readings of a number such as `1,000`, which is 1 in Turkish notation and 1000 in
                // English notation. Learners use both notations.
                [answer, &remove_thousands_separator(answer)]
                    .iter()
                    .filter_map(|reading| parse_quantity(reading, &number.unit))
                    .any(|submitted| (submitted - number.is).abs() <= number.tolerance + 1e-9)
            }
            QuizKind::Short(accepted) => accepted.iter().any(|word| {
                fold_case_and_diacritics(word.trim()) == fold_case_and_diacritics(answer.trim())
            }),
        }
    }
}

impl Quiz {
    /// The options of a multiple-choice question, in display order.
    pub fn choices(&self) -> Vec<&QuizOption> {
        let QuizKind::Choice(choice) = &self.kind else { return Vec::new() };
        displayed(&self.id, &choice.options)
    }

    /// The options to choose from or to order, in display order.
    pub fn options(&self) -> Vec<String> {
        match &self.kind {
            QuizKind::Choice(_) => {
                self.choices().iter().map(|option| option.text.clone()).collect()
            }
            QuizKind::Order(right) => {
                let mut mixed = right.clone();
                mixed.stable_sort();
                if mixed == *right { shuffled_options(right) } else { mixed }
            }
            QuizKind::Number(_) | QuizKind::Short(_) => Vec::new(),
        }
    }

    /// Whether `answer` has the form that the question asks for, and so can count as an attempt.
    pub fn can_read(&self, answer: &str) -> bool {
        let QuizKind::Number(number) = &self.kind else { return true };
        let readings = [answer, &remove_thousands_separator(answer)];
        readings.iter().any(|reading| parse_quantity(reading, &number.unit).is_some())
    }

    /// Whether `answer` is correct. Numbers refer to the displayed options.
    pub fn accepts(&self, answer: &str) -> bool {
        if let QuizKind::Choice(choice) = &self.kind {
            let order = display_order(&self.id, choice.options.len());
            let stored = |part: &str| {
                let index = order.get(part.trim().parse::<usize>().ok()?.checked_sub(1)?)?;
                Some((index + 1).to_string())
            };
            let numbers: Option<Vec<String>> = answer.split(',').map(stored).collect();
            return numbers.is_some_and(|numbers| self.kind.is_right(&numbers.join(",")));
        }
        let QuizKind::Order(_) = &self.kind else { return self.kind.is_right(answer) };
        let options = self.options();
        let word = |part: &str| {
            let number = part.trim().parse::<usize>().ok();
            let named = number.and_then(|number| options.get(number.checked_sub(1)?)).cloned();
            named.unwrap_or_else(|| part.trim().to_owned())
        };
        self.kind.is_right(&answer.split(',').map(word).collect::<Vec<_>>().join(","))
    }

    /// Returns the feedback for each incorrect option that the learner chose, and names that option.
    pub fn notes(&self, answer: &str, lang: Lang) -> Vec<String> {
        let options = self.choices();
        let chosen = answer.split(',').filter_map(|part| part.trim().parse::<usize>().ok());
        let chosen = chosen.filter_map(|number| options.get(number.checked_sub(1)?).copied());
        let wrong_options = chosen.filter(|option| !option.right && !option.note.is_empty());
        let note = |option: &QuizOption| {
            let args = [("answer", option.text.trim_end_matches('.')), ("note", &option.note)];
            AnswerText::WhyWrong.fill(lang, &args)
        };
        wrong_options.map(note).collect()
    }

    /// Formats the correct answer.
    pub fn solution(&self, lang: Lang) -> String {
        match &self.kind {
            QuizKind::Choice(choice) => {
                let right = choice.options.iter().filter(|option| option.right);
                right.map(|option| option.text.as_str()).collect::<Vec<_>>().join("; ")
            }
            QuizKind::Order(right) => right.join(" → "),
            QuizKind::Number(number) => {
                let value = localize_decimal(lang, &number.is.to_string());
                format!("{value} {}", number.unit).trim().to_owned()
            }
            QuizKind::Short(accepted) => accepted.first().cloned().unwrap_or_default(),
        }
    }
}

/// Reads a quiz file.
pub fn parse(name: &str, text: &str) -> LoadOutcome<Vec<Quiz>> {
    ron_loader::from_str(name, text, "quiz")
}

/// Loads the questions of a chapter in `lang`, using the number at the start of the chapter's ID.
pub fn localized_quiz(id: &str, lang: Lang) -> Option<LoadOutcome<Vec<Quiz>>> {
    let number = id.split('-').next().unwrap_or(id);
    let [turkish, english] = ["", "en/"].map(|folder| format!("book/quizzes/{folder}{number}.ron"));
    // A teacher's own quiz need not have a translation.
    let is_untranslated =
        embedded_assets::is_custom(&turkish) && !embedded_assets::is_custom(&english);
    let path = if lang == Lang::Tr || is_untranslated { turkish } else { english };
    Some(parse(&path, embedded_assets::text(&path)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn english_quizzes_match_the_turkish_structure() {
        let shape = |quiz: &Quiz| {
            let right: Vec<bool> = match &quiz.kind {
                QuizKind::Choice(choice) => {
                    choice.options.iter().map(|option| option.right).collect()
                }
                QuizKind::Order(steps) => vec![true; steps.len()],
                QuizKind::Number(_) | QuizKind::Short(_) => Vec::new(),
            };
            (quiz.id.clone(), right)
        };
        for path in embedded_assets::quiz_paths() {
            let number = path.rsplit('/').next().and_then(|name| name.strip_suffix(".ron"));
            let [turkish, english] = [Lang::Tr, Lang::En].map(|lang| {
                let quiz = localized_quiz(number.unwrap_or_default(), lang);
                quiz.and_then(|loaded| loaded.value).unwrap_or_default()
            });
            assert!(!turkish.is_empty(), "{path}");
            let shapes = |all: &[Quiz]| all.iter().map(shape).collect::<Vec<_>>();
            assert_eq!(shapes(&turkish), shapes(&english), "{path}");
            assert!(
                turkish.iter().zip(&english).all(|(original, other)| original.ask != other.ask)
            );
        }
    }

    #[test]
    fn every_question_kind_is_parsed_and_graded() {
        let text = r#"[
            (id: "a", ask: "?", kind: Choice(options: [(text: "x", right: true, note: ""), (text: "y", right: false, note: "n")]), why: "w"),
            (id: "b", ask: "?", kind: Order(["leke", "tahliye"]), why: "w"),
            (id: "c", ask: "?", kind: Number(is: 50.0, tolerance: 5.0, unit: "s"), why: "w"),
            (id: "d", ask: "?", kind: Short(["yeter çoğunluk", "quorum"]), why: "w"),
        ]"#;
        let loaded = parse("q.ron", text);
        assert_eq!(loaded.diagnostics, []);
        let all = loaded.value.unwrap_or_default();
        let right = ["1", "Leke, tahliye", "46,5", "QUORUM"];
        let wrong_answers = ["2", "tahliye, leke", "40", "lider"];
        for ((quiz, right), wrong_answer) in all.iter().zip(right).zip(wrong_answers) {
            assert!(quiz.kind.is_right(right) && !quiz.kind.is_right(wrong_answer), "{}", quiz.id);
        }
    }

    #[test]
    fn number_may_have_a_thousands_separator() {
        let kind =
            QuizKind::Number(NumericAnswer { is: 1500.0, tolerance: 0.0, unit: "ms".to_owned() });
        for answer in ["1500", "1,500", "1.500 ms", "1,500 s"] {
            assert!(kind.is_right(answer), "{answer}");
        }
        for answer in ["15,00", "150.0", "0,1500", "1,501"] {
            assert!(!kind.is_right(answer), "{answer}");
        }
    }
}
