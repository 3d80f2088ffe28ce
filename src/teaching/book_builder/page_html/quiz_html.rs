//! Renders a quiz question as HTML: choosing an answer reveals its explanation.

use std::fmt::Write as _;

use crate::course::quiz::{Quiz, QuizKind, QuizOption};
use crate::ui_texts::book_pages::BookPageText;
use crate::ui_texts::{Key as _, Lang};

use super::directive_expansion::escape;
use super::interactive_widgets::render_inline_markdown;
use crate::languages::turkish_numbers::{format_number, localize_number};
use crate::scenario_runs::scenario_measurements::SCALE;

/// Renders a question with its answers. The HTML works without scripts.
pub(super) fn render_question(lang: Lang, quiz: &Quiz) -> String {
    let body = match &quiz.kind {
        QuizKind::Choice(_) => render_choices(lang, quiz, &quiz.choices()),
        QuizKind::Order(right) => {
            let list = |items: &[String]| -> String {
                items
                    .iter()
                    .map(|option| format!("<li>{}</li>", render_inline_markdown(option)))
                    .collect()
            };
            format!(
                "<ul>{}</ul>{}",
                list(&quiz.options()),
                render_collapsed_answer(lang, quiz, &format!("<ol>{}</ol>", list(right)))
            )
        }
        QuizKind::Number(number) => {
            let format =
                |value: f64| localize_number(lang, format_turkish_number(&value.to_string()));
            let (value, tolerance) = (format(number.is), format(number.tolerance));
            let answer = format!("<p>{value} {} (± {tolerance})</p>", escape(&number.unit));
            render_collapsed_answer(lang, quiz, &answer)
        }
        QuizKind::Short(accepted) => render_collapsed_answer(
            lang,
            quiz,
            &format!("<p>{}</p>", escape(&accepted.join(" / "))),
        ),
    };
    format!(
        "\n\n<section class=\"sinama\" aria-label=\"{} {}\"><p><strong>{}</strong></p>{body}</section>\n\n",
        BookPageText::Question.text(lang),
        escape(&quiz.id),
        render_inline_markdown(&quiz.ask)
    )
}

/// Formats `4480` as `4.480` and `0.5` as `0,5`.
fn format_turkish_number(number: &str) -> String {
    let (integer, rest) = number.split_once('.').unwrap_or((number, ""));
    let integer = integer
        .parse()
        .map_or_else(|_| integer.to_owned(), |integer: u64| format_number(integer * SCALE, 0));
    if rest.is_empty() { integer } else { format!("{integer},{rest}") }
}

/// Renders one input per answer, followed by its explanation. Several answers may be correct.
fn render_choices(lang: Lang, quiz: &Quiz, options: &[&QuizOption]) -> String {
    let several = options.iter().filter(|option| option.right).count() > 1;
    let kind = if several { "checkbox" } else { "radio" };
    let mut out = String::new();
    for option in options {
        let (verdict, explanation) = match (option.right, option.note.as_str()) {
            (true, "") => (BookPageText::Correct.text(lang), quiz.why.as_str()),
            (true, note) => (BookPageText::Correct.text(lang), note),
            (false, note) => (BookPageText::Incorrect.text(lang), note),
        };
        // Writing to a String cannot fail.
        let _ = write!(
            out,
            "<label><input type=\"{kind}\" name=\"s-{}\"><span>{}<small>{verdict} {}</small></span></label>",
            escape(&quiz.id),
            render_inline_markdown(&option.text),
            render_inline_markdown(explanation)
        );
    }
    out
}

fn render_collapsed_answer(lang: Lang, quiz: &Quiz, answer: &str) -> String {
    let explanation = render_inline_markdown(&quiz.why);
    format!(
        "<details><summary>{}</summary>{answer}<p>{explanation}</p></details>",
        BookPageText::ShowAnswer.text(lang)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::quiz::MultipleChoice;

    #[test]
    fn each_answer_shows_its_explanation() {
        let option = |text: &str, right, note: &str| QuizOption {
            text: text.to_owned(),
            right,
            note: note.to_owned(),
        };
        let options = vec![option("`evet`", true, ""), option("hayır", false, "Bakın.")];
        let quiz = Quiz {
            id: "1-1".to_owned(),
            ask: "3 > 2 mi?".to_owned(),
            kind: QuizKind::Choice(MultipleChoice { options }),
            why: "Üç büyüktür.".to_owned(),
        };
        let html = render_question(Lang::Tr, &quiz);
        assert_eq!(html.matches("type=\"radio\"").count(), 2, "{html}");
        assert!(html.contains("<code>evet</code>"), "{html}");
        assert!(
            html.contains("✔ Doğru. Üç büyüktür.") && html.contains("✖ Yanlış. Bakın."),
            "{html}"
        );
        assert_eq!([format_turkish_number("4480"), format_turkish_number("0.5")], ["4.480", "0,5"]);
    }
}
