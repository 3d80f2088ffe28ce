//! Checks that a chapter contains all sections of the chapter template in the right order, and that its main
//! explanation is short enough.

use crate::course::chapter;
use crate::course::embedded_assets::ORIGINAL_CHAPTERS;
use crate::course::figure_steps::{FigureControls, step_figure_id};
use crate::course::optional_sections::optional_heading;
use crate::course::scene_marks::SceneMarks;
use crate::dashboard::app::scene_view::scene_views;
use crate::ui_texts::Key as _;
use crate::ui_texts::book_listings::ListingText;

use crate::loading::directive_parser::{
    ChapterPart, parse_all_directives, split_chapter, unmatched_tags,
};
use crate::loading::listings::PageProblem;
use crate::loading::source_loader::BookSources;
use crate::page_html::glossary;
use crate::page_html::interactive_widgets::correct_answer_indexes;

/// The maximum number of words before the first correction: the introduction, prediction, result and
/// explanation.
pub const MAX_MAIN_IDEA_WORDS: usize = 2000;

/// The start marker and name of each required section after the introduction.
const REQUIRED_SECTIONS: [(&str, &str); 7] = [
    ("{{#tahmin ", "tahmin"),
    ("{{#sahne ", "sahne"),
    ("{{#iddia ", "sınanmış bir cümle"),
    ("{{#duzeltme ", "düzeltme"),
    ("{{#alistirma ", "alıştırma"),
    ("{{#sinama ", "sınama"),
    ("## Prova neyi göstermez?", "“Prova neyi göstermez?”"),
];

/// Lists the problems with a chapter's structure. The list is empty for a finished chapter.
pub fn find_structure_problems(text: &str) -> Vec<String> {
    let body = text.split_once("-->").map_or(text, |(_, body)| body);
    let (mut messages, mut rest) = (Vec::new(), body);
    let number = chapter::parse("", text)
        .value
        .and_then(|chapter| chapter.head.id.split('-').next()?.parse::<u32>().ok());
    // Chapters after `ORIGINAL_CHAPTERS` may omit the section that corrects the course notes, because the
    // notes do not cover their topics.
    let is_later = number > Some(ORIGINAL_CHAPTERS);
    for (marker, name) in REQUIRED_SECTIONS {
        match rest.split_once(marker) {
            Some((_, after)) => rest = after,
            None if is_later && marker == "{{#duzeltme " => {}
            None => messages.push(format!("bölümde {name} yok ya da yerinde değil")),
        }
    }
    let end = body.find("{{#duzeltme ").or_else(|| body.find("{{#alistirma "));
    let idea = word_count(&body[..end.unwrap_or(body.len())]);
    if idea > MAX_MAIN_IDEA_WORDS {
        messages.push(format!(
            "düzeltmelerden önce {idea} sözcük var; en çok {MAX_MAIN_IDEA_WORDS} olmalı"
        ));
    }
    messages
}

/// Checks the predictions, answers, terms and listings of a page.
pub(crate) fn check_directives(
    text: &str,
    is_finished: bool,
    book: &BookSources,
) -> Vec<PageProblem> {
    let lang = book.lang;
    let stray = |(line, mark)| (line, ListingText::Unclosed.fill(lang, &[("found", mark)]));
    let mut problems: Vec<PageProblem> = unmatched_tags(text).into_iter().map(stray).collect();
    let mut predictions = Vec::new();
    for directive in parse_all_directives(text) {
        let message = match directive.word {
            "tahmin" => {
                predictions.push(directive.args);
                let count = correct_answer_indexes(directive.body.unwrap_or_default()).len();
                (count > 1 || count == 0 && is_finished)
                    .then(|| ListingText::OneMark.fill(lang, &[("count", count.to_string())]))
            }
            "sahne" | "an" | "kubectl" => {
                let marks = SceneMarks::parse(&directive).unwrap_or_default().1;
                marks.view.as_deref().and_then(|view| {
                    let names: Vec<String> =
                        scene_views().into_iter().map(|(name, ..)| name).collect();
                    (!names.iter().any(|name| name == view)).then(|| {
                        ListingText::NoView
                            .fill(lang, &[("view", view), ("all", &names.join(", "))])
                    })
                })
            }
            "sekil" => {
                // A step asks a question too, so it may have an answer.
                predictions.extend(step_figure_id(&directive));
                step_figure_id(&directive).and_then(|id| figure_step_problem(id, book))
            }
            "yanit" if !predictions.contains(&directive.args) => {
                Some(ListingText::NoPrediction.fill(lang, &[("id", directive.args)]))
            }
            "secmeli"
                if text.lines().nth(directive.line - 1).and_then(optional_heading).is_none() =>
            {
                Some(ListingText::MisplacedOptional.text(lang).to_owned())
            }
            "terim" if is_finished && glossary::find_entry(directive.args, book).is_none() => {
                Some(ListingText::NoTerm.fill(lang, &[("word", directive.args)]))
            }
            _ => None,
        };
        problems.extend(message.map(|message| (directive.line, message)));
    }
    for name in ["manifest", "kubectl", "terim"] {
        if is_finished && !parse_all_directives(text).any(|directive| directive.word == name) {
            problems.push((1, ListingText::BlockMissing.fill(lang, &[("word", name)])));
        }
    }
    problems
}

/// Why a figure cannot be a step of the terminal's lesson. The loader reports an unknown figure.
fn figure_step_problem(id: &str, book: &BookSources) -> Option<String> {
    let mut figures = book.stages.iter().flat_map(|(_, chapter)| &chapter.figures);
    let figure = figures.find(|figure| figure.id == id)?.clone();
    let controls = FigureControls {
        kind: figure.kind,
        buttons: figure.buttons,
        switches: figure.switches,
        given: figure.given,
    };
    controls.check(book.lang).err()
}

/// Counts the words of the prose.
fn word_count(text: &str) -> usize {
    let count = |part: ChapterPart<'_>| match part {
        ChapterPart::Text(text) => {
            text.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
        }
        ChapterPart::Directive(directive) if directive.word == "terim" => {
            directive.args.split_whitespace().count()
        }
        ChapterPart::Directive(directive)
            if directive.is_literal() || directive.word == "sekil" =>
        {
            0
        }
        ChapterPart::Directive(directive) => directive.body.map_or(0, word_count),
    };
    split_chapter(text).into_iter().map(count).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_missing_misordered_and_overlong_chapter_sections() {
        let complete = "{{#tahmin a}}?{{/tahmin}} {{#sahne a}} {{#iddia s: x}}Evet.{{/iddia}} {{#duzeltme B1}} \
                     {{#alistirma a}} {{#sinama 1}}\n## Prova neyi göstermez?";
        assert_eq!(find_structure_problems(complete), Vec::<String>::new());
        assert_eq!(find_structure_problems(&complete.replace("{{#sahne a}}", "")).len(), 1);
        assert_eq!(
            find_structure_problems(&format!(
                "{{{{#sinama 1}}}} {}",
                complete.replace("{{#sinama 1}}", "")
            ))
            .len(),
            1
        );
        assert_eq!(
            find_structure_problems(&format!("{}{complete}", "söz ".repeat(MAX_MAIN_IDEA_WORDS)))
                .len(),
            1
        );
        assert_eq!(
            find_structure_problems(&format!("{complete}{}", " söz".repeat(MAX_MAIN_IDEA_WORDS)))
                .len(),
            0
        );
    }
}
