//! Finds the questions of a quiz that accept no answer.

use crate::simulation_texts::{Key as _, Lang};

use super::quiz::{self, QuizKind};
use crate::assets::ron_loader::{RonLoader, render_load_errors};

crate::texts! {
    enum QuizCheckText {
        Unanswerable { tr: "{file}:{line}: {id} sorusunun doğru yanıtı yok; {advice}", en: "{file}:{line}: the question {id} has no right answer; {advice}" },
        NoRightOption { tr: "en az bir seçeneğe `right: true` yazın", en: "give at least one option `right: true`" },
        NoItems { tr: "sıralanacak öğeleri `Order` içine yazın", en: "list the items to sort in `Order`" },
        NoNumber { tr: "`is` sonlu bir sayı, `tolerance` ise en az 0 olmalı", en: "`is` must be a finite number, and `tolerance` at least 0" },
        NoWord { tr: "`Short` içine en az bir sözcük yazın", en: "list at least one word in `Short`" },
    }
}

/// Returns the errors of a quiz file: those of its syntax, or else one for each question that accepts no answer.
pub(crate) fn check_quiz(name: &str, text: &str, lang: Lang) -> Vec<String> {
    let loaded = quiz::parse(name, text);
    let Some(questions) = &loaded.value else { return vec![render_load_errors(&loaded, lang)] };
    let mut loader = RonLoader::default();
    let id = loader.add_source_file(name, text);
    let tree = loader.parse_tree(id);
    let line_of = |index: usize| {
        let start = tree.as_ref()?.items().get(index)?.span.start;
        Some(loader.files.get(id)?.position(start).line)
    };

    let mut errors = Vec::new();
    for (index, question) in questions.iter().enumerate() {
        let Some(advice) = advice_if_unanswerable(&question.kind) else { continue };
        let line = line_of(index).unwrap_or(1).to_string();
        let args = [
            ("file", name),
            ("line", line.as_str()),
            ("id", question.id.as_str()),
            ("advice", advice.text(lang)),
        ];
        errors.push(QuizCheckText::Unanswerable.fill(lang, &args));
    }
    errors
}

fn advice_if_unanswerable(kind: &QuizKind) -> Option<QuizCheckText> {
    // An empty line skips a question, so a blank word is no answer.
    let is_blank = |words: &[String]| words.iter().all(|word| word.trim().is_empty());
    match kind {
        QuizKind::Choice(choice) => choice
            .options
            .iter()
            .all(|option| !option.right)
            .then_some(QuizCheckText::NoRightOption),
        QuizKind::Order(items) => is_blank(items).then_some(QuizCheckText::NoItems),
        QuizKind::Number(number) => {
            (!kind.is_right(&number.is.to_string())).then_some(QuizCheckText::NoNumber)
        }
        QuizKind::Short(words) => is_blank(words).then_some(QuizCheckText::NoWord),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn errors_of(kind: &str) -> Vec<String> {
        let text = format!("[\n(id: \"23-1\", ask: \"?\", kind: {kind}, why: \"w\")]");
        check_quiz("23.ron", &text, Lang::En)
    }

    #[test]
    fn a_question_that_accepts_no_answer_is_reported_with_its_line() {
        for (broken, repaired) in [
            (r#"Choice(options: [(text: "a")])"#, r#"Choice(options: [(text: "a", right: true)])"#),
            ("Order([])", r#"Order(["a", "b"])"#),
            ("Number(is: 5.0, tolerance: -1.0)", r#"Number(is: -0.5, unit: "s")"#),
            ("Short([])", r#"Short(["a"])"#),
            (r#"Short([" "])"#, r#"Short(["", "a"])"#),
        ] {
            let errors = errors_of(broken).concat();
            assert!(errors.starts_with("23.ron:2: the question 23-1 has no"), "{broken}: {errors}");
            assert_eq!(errors_of(repaired), [""; 0], "{repaired}");
        }
    }

    #[test]
    fn a_choice_whose_second_and_tenth_options_are_right_can_be_answered() {
        let option = |number| format!("(text: \"a\", right: {})", [2, 10].contains(&number));
        let options = Vec::from_iter((1..=10).map(option)).join(", ");
        let text =
            format!("[(id: \"a\", ask: \"?\", kind: Choice(options: [{options}]), why: \"\")]");
        let questions = quiz::parse("a.ron", &text).value.expect("a quiz");
        assert!(questions[0].kind.is_right("2,10"));
    }
}
