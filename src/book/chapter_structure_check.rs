//! Checks that a chapter is complete: it has the template's sections in order, and its main idea is
//! short.

use crate::texts::Key as _;
use crate::texts::book_listings::Listing;

use super::directive_parser::{Part, directives, parts, strays};
use super::glossary;
use super::interactive_widgets::marked;
use super::listings::Problem;
use super::source_loader::Shelf;

/// Most words before the first correction: hook, bet, what happened, and the picture in words.
pub const IDEA_MAX: usize = 2000;

/// The steps behind the hook, by how each begins, and their names.
const STEPS: [(&str, &str); 7] = [
    ("{{#tahmin ", "tahmin"),
    ("{{#sahne ", "sahne"),
    ("{{#iddia ", "sınanmış bir cümle"),
    ("{{#duzeltme ", "düzeltme"),
    ("{{#alistirma ", "alıştırma"),
    ("{{#sinama ", "sınama"),
    ("## Prova neyi göstermez?", "“Prova neyi göstermez?”"),
];

/// What a chapter lacks; nothing when it is finished.
#[must_use]
pub fn unfinished(text: &str) -> Vec<String> {
    let body = text.split_once("-->").map_or(text, |(_, body)| body);
    let (mut lacks, mut rest) = (Vec::new(), body);
    for (begins, name) in STEPS {
        match rest.split_once(begins) {
            Some((_, behind)) => rest = behind,
            None => lacks.push(format!("bölümde {name} yok ya da yerinde değil")),
        }
    }
    let idea = words(body.split("{{#duzeltme ").next().unwrap_or(body));
    if idea > IDEA_MAX {
        lacks.push(format!("düzeltmelerden önce {idea} sözcük var; en çok {IDEA_MAX} olmalı"));
    }
    lacks
}

/// What is wrong with the predictions, answers, terms and listings of a page.
pub(super) fn problems(text: &str, is_finished: bool, shelf: &Shelf) -> Vec<Problem> {
    let lang = shelf.lang;
    let stray = |(line, mark)| (line, Listing::Unclosed.fill(lang, &[("found", mark)]));
    let mut found: Vec<Problem> = strays(text).into_iter().map(stray).collect();
    let mut predictions = Vec::new();
    for one in directives(text) {
        let what = match one.word {
            "tahmin" => {
                predictions.push(one.args);
                let count = marked(one.body.unwrap_or_default()).len();
                (count > 1 || count == 0 && is_finished)
                    .then(|| Listing::OneMark.fill(lang, &[("count", count.to_string())]))
            }
            "yanit" if !predictions.contains(&one.args) => {
                Some(Listing::NoPrediction.fill(lang, &[("id", one.args)]))
            }
            "terim" if is_finished && glossary::find(one.args, shelf).is_none() => {
                Some(Listing::NoTerm.fill(lang, &[("word", one.args)]))
            }
            _ => None,
        };
        found.extend(what.map(|what| (one.line, what)));
    }
    for word in ["manifest", "kubectl", "terim"] {
        if is_finished && !directives(text).any(|one| one.word == word) {
            found.push((1, Listing::BlockMissing.fill(lang, &[("word", word)])));
        }
    }
    found
}

/// How many words a reader reads.
fn words(text: &str) -> usize {
    let of = |part: Part<'_>| match part {
        Part::Text(text) => {
            text.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
        }
        Part::Directive(one) if one.word == "terim" => one.args.split_whitespace().count(),
        Part::Directive(one) if one.is_literal() || one.word == "sekil" => 0,
        Part::Directive(one) => one.body.map_or(0, words),
    };
    parts(text).into_iter().map(of).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_step_a_step_out_of_place_and_a_long_idea_are_told() {
        let whole = "{{#tahmin a}}?{{/tahmin}} {{#sahne a}} {{#iddia s: x}}Evet.{{/iddia}} {{#duzeltme B1}} \
                     {{#alistirma a}} {{#sinama 1}}\n## Prova neyi göstermez?";
        assert_eq!(unfinished(whole), Vec::<String>::new());
        assert_eq!(unfinished(&whole.replace("{{#sahne a}}", "")).len(), 1);
        assert_eq!(
            unfinished(&format!("{{{{#sinama 1}}}} {}", whole.replace("{{#sinama 1}}", ""))).len(),
            1
        );
        assert_eq!(unfinished(&format!("{}{whole}", "söz ".repeat(IDEA_MAX))).len(), 1);
        assert_eq!(unfinished(&format!("{whole}{}", " söz".repeat(IDEA_MAX))).len(), 0);
    }
}
