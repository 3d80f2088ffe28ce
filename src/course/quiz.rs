//! The quiz after a chapter: questions with known answers.

use serde::Deserialize;

use crate::scenario::Loaded;
use crate::texts::{Lang, decimal, fold};

use super::{embedded_assets, ron_loader};

/// One question.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Quiz {
    /// Its id.
    pub id: String,
    /// What is asked.
    pub ask: String,
    /// How it is answered.
    pub kind: QuizKind,
    /// Why the right answer is right.
    pub why: String,
}

/// How a question is answered.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub enum QuizKind {
    /// One or several of some options.
    Choice(Choice),
    /// The right order.
    Order(Vec<String>),
    /// A number.
    Number(Number),
    /// A word; any of these.
    Short(Vec<String>),
}

/// Options to choose from.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Choice {
    /// The options.
    pub options: Vec<Opt>,
}

/// An option.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Opt {
    /// Its words.
    pub text: String,
    /// Whether it is right.
    #[serde(default)]
    pub right: bool,
    /// What to tell whoever chose it.
    #[serde(default)]
    pub note: String,
}

/// A number, more or less.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Number {
    /// The right one.
    pub is: f64,
    /// How far off an answer may be.
    #[serde(default)]
    pub tolerance: f64,
    /// The unit.
    #[serde(default)]
    pub unit: String,
}

impl QuizKind {
    /// Whether an answer is right: numbers of options from 1, words, or a number, parted by commas.
    #[must_use]
    pub fn is_right(&self, answer: &str) -> bool {
        let parts: Vec<String> = answer.split(',').map(|part| fold(part.trim())).collect();
        match self {
            QuizKind::Choice(choice) => {
                let right = choice.options.iter().enumerate().filter(|(_, one)| one.right);
                let right: Vec<String> = right.map(|(at, _)| (at + 1).to_string()).collect();
                let mut given = parts;
                given.sort_unstable();
                given == right
            }
            QuizKind::Order(words) => {
                // A step of an order may hold a comma itself.
                let steps = words.iter().flat_map(|word| word.split(','));
                steps.map(|part| fold(part.trim())).collect::<Vec<_>>() == parts
            }
            QuizKind::Number(number) => {
                let given = answer.trim().replace(',', ".").parse::<f64>();
                given.is_ok_and(|given| (given - number.is).abs() <= number.tolerance + 1e-9)
            }
            QuizKind::Short(accepted) => {
                accepted.iter().any(|word| fold(word.trim()) == fold(answer.trim()))
            }
        }
    }
}

#[doc(hidden)]
impl Quiz {
    /// What there is to choose from or to put in order, as it is shown.
    #[must_use]
    pub fn options(&self) -> Vec<String> {
        match &self.kind {
            QuizKind::Choice(choice) => choice.options.iter().map(|one| one.text.clone()).collect(),
            QuizKind::Order(right) => {
                let mut mixed = right.clone();
                mixed.sort();
                mixed
            }
            QuizKind::Number(_) | QuizKind::Short(_) => Vec::new(),
        }
    }

    /// Whether an answer is right. In an order, a number stands for the option shown with it.
    #[must_use]
    pub fn accepts(&self, answer: &str) -> bool {
        let QuizKind::Order(_) = &self.kind else { return self.kind.is_right(answer) };
        let shown = self.options();
        let word = |part: &str| {
            let number = part.trim().parse::<usize>().ok();
            let named = number.and_then(|number| shown.get(number.checked_sub(1)?)).cloned();
            named.unwrap_or_else(|| part.trim().to_owned())
        };
        self.kind.is_right(&answer.split(',').map(word).collect::<Vec<_>>().join(","))
    }

    /// The notes on the wrong options of an answer.
    #[must_use]
    pub fn notes(&self, answer: &str) -> Vec<&str> {
        let QuizKind::Choice(choice) = &self.kind else { return Vec::new() };
        let chosen = answer.split(',').filter_map(|part| part.trim().parse::<usize>().ok());
        let chosen = chosen.filter_map(|number| choice.options.get(number.checked_sub(1)?));
        let wrong = chosen.filter(|one| !one.right && !one.note.is_empty());
        wrong.map(|one| one.note.as_str()).collect()
    }

    /// The right answer in words.
    #[must_use]
    pub fn solution(&self, lang: Lang) -> String {
        match &self.kind {
            QuizKind::Choice(choice) => {
                let right = choice.options.iter().filter(|one| one.right);
                right.map(|one| one.text.as_str()).collect::<Vec<_>>().join("; ")
            }
            QuizKind::Order(right) => right.join(" → "),
            QuizKind::Number(number) => {
                let is = decimal(lang, &number.is.to_string());
                format!("{is} {}", number.unit).trim().to_owned()
            }
            QuizKind::Short(accepted) => accepted.first().cloned().unwrap_or_default(),
        }
    }
}

/// Reads a quiz file.
#[must_use]
pub fn parse(name: &str, text: &str) -> Loaded<Vec<Quiz>> {
    ron_loader::one(name, text, "quiz")
}

/// The questions of a chapter, by the number at the beginning of its id.
#[must_use]
pub fn of_chapter(id: &str) -> Option<Loaded<Vec<Quiz>>> {
    spoken(id, Lang::Tr)
}

/// The same in a language.
#[must_use]
pub fn spoken(id: &str, lang: Lang) -> Option<Loaded<Vec<Quiz>>> {
    let number = id.split('-').next().unwrap_or(id);
    let [turkish, english] = ["", "en/"].map(|folder| format!("book/quizzes/{folder}{number}.ron"));
    // A teacher's own quiz need not have a translation.
    let is_untranslated = embedded_assets::is_own(&turkish) && !embedded_assets::is_own(&english);
    let path = if lang == Lang::Tr || is_untranslated { turkish } else { english };
    Some(parse(&path, embedded_assets::text(&path)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_quiz_asks_the_same_in_english() {
        let form = |quiz: &Quiz| {
            let right: Vec<bool> = match &quiz.kind {
                QuizKind::Choice(choice) => choice.options.iter().map(|one| one.right).collect(),
                QuizKind::Order(steps) => vec![true; steps.len()],
                QuizKind::Number(_) | QuizKind::Short(_) => Vec::new(),
            };
            (quiz.id.clone(), right)
        };
        for path in embedded_assets::quizzes() {
            let number = path.rsplit('/').next().and_then(|name| name.strip_suffix(".ron"));
            let [turkish, english] = [Lang::Tr, Lang::En].map(|lang| {
                let quiz = spoken(number.unwrap_or_default(), lang);
                quiz.and_then(|loaded| loaded.value).unwrap_or_default()
            });
            assert!(!turkish.is_empty(), "{path}");
            let forms = |all: &[Quiz]| all.iter().map(form).collect::<Vec<_>>();
            assert_eq!(forms(&turkish), forms(&english), "{path}");
            assert!(turkish.iter().zip(&english).all(|(one, other)| one.ask != other.ask));
        }
    }

    #[test]
    fn every_form_of_question_is_read_and_judged() {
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
        let wrong = ["2", "tahliye, leke", "40", "lider"];
        for ((quiz, right), wrong) in all.iter().zip(right).zip(wrong) {
            assert!(quiz.kind.is_right(right) && !quiz.kind.is_right(wrong), "{}", quiz.id);
        }
    }
}
