//! Prepares a verdict for the learner: it gives no answer away, and explains its Turkish terms.

use crate::texts::{Key as _, Lang};

use super::exercise_schema::Exercise;
use super::grading::{CheckResult, GradeReport};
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

impl GradeReport {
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
