//! Writes quizzes in GIFT, the text format that Moodle's question bank imports.
//!
//! Source: Moodle's importer, `question/format/gift/format.php`.

use crate::simulation_texts::fold_case_and_diacritics;

use super::quiz::{Quiz, QuizKind, QuizOption};

/// Formats the questions of one chapter, in the category `Prova/TITLE`.
pub fn to_gift(title: &str, questions: &[Quiz]) -> String {
    // Double each slash, because a single slash would start a subcategory.
    let category = title.replace('/', "//").replace(char::is_control, " ");
    let questions: String = questions.iter().map(format_question).collect();
    format!("$CATEGORY: Prova/{category}\n\n{questions}")
}

fn format_question(quiz: &Quiz) -> String {
    let mut text = to_html(&quiz.ask);
    let answers: Vec<String> = match &quiz.kind {
        QuizKind::Choice(choice) => format_options(&choice.options),
        // Moodle's GIFT has no ordering question, so each step is matched with its position.
        QuizKind::Order(steps) => {
            let pair =
                |(step, position): (&String, u32)| format!("={} -> {position}", to_html(step));
            steps.iter().zip(1..).map(pair).collect()
        }
        QuizKind::Number(number) => {
            if !number.unit.is_empty() {
                text = format!("{text} ({})", to_html(&number.unit));
            }
            vec![format!("={}:{}", number.is, number.tolerance)]
        }
        QuizKind::Short(accepted) => accepted.iter().flat_map(|word| format_short(word)).collect(),
    };
    let numeric = if matches!(quiz.kind, QuizKind::Number(_)) { "#" } else { "" };
    let (name, answers, why) = (escape(&quiz.id), answers.join("\n"), to_html(&quiz.why));
    format!("::{name}::[html]{text} {{{numeric}\n{answers}\n####{why}\n}}\n\n")
}

fn format_options(options: &[QuizOption]) -> Vec<String> {
    let right_count = options.iter().filter(|option| option.right).count();
    let format_option = |option: &QuizOption| {
        let weight = match (option.right, right_count) {
            (true, 1) => "=".to_owned(),
            (false, 1) => "~".to_owned(),
            (true, _) => format!("~%{:.5}%", 100.0 / right_count as f64),
            // Penalize wrong options. Otherwise, ticking every option would earn full marks.
            (false, _) => "~%-100%".to_owned(),
        };
        let separator = if option.note.is_empty() { "" } else { "#" };
        format!("{weight}{}{separator}{}", to_html(&option.text), to_html(&option.note))
    };
    options.iter().map(format_option).collect()
}

/// Formats the accepted spellings of a short answer. Moodle ignores case but not diacritics, so the spelling
/// without diacritics is added as a second answer.
fn format_short(word: &str) -> Vec<String> {
    let folded = Some(fold_case_and_diacritics(word)).filter(|text| *text != word.to_lowercase());
    // Escape `*`, which is a wildcard. `->` cannot be escaped and would turn this into a matching question,
    // so insert a wildcard between its two characters.
    let format_word =
        |text: String| format!("=%100%{}", escape(&text.replace('*', "\\*").replace("->", "-*>")));
    [word.to_owned()].into_iter().chain(folded).map(format_word).collect()
}

fn to_html(text: &str) -> String {
    let text = text.trim().replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    // Escape `%` and `[`. At the start of an answer, Moodle would read them as a weight or a format name.
    let mut html = text.replace('%', "&#37;").replace('[', "&#91;").replace('\n', "<br>");
    while let Some((before, (code, after))) =
        html.split_once('`').and_then(|(before, rest)| Some((before, rest.split_once('`')?)))
    {
        // Escape `**` inside code, so that the code below does not convert it to bold text.
        html = format!("{before}<code>{}</code>{after}", code.replace("**", "&#42;&#42;"));
    }
    while html.matches("**").count() > 1 {
        html = html.replacen("**", "<strong>", 1).replacen("**", "</strong>", 1);
    }
    let html = html.replace("&#42;", "*");
    escape(&html)
}

fn escape(text: &str) -> String {
    let escape_char = |ch: char| "\\~=#{}:".contains(ch).then_some('\\').into_iter().chain([ch]);
    text.replace(char::is_control, " ").chars().flat_map(escape_char).collect()
}
