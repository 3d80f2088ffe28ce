//! Checks that a chapter is complete: it has the template's sections in order, and its main idea is
//! short.

use super::directive_parser::{Part, parts};

/// Most words before the first correction: hook, bet, what happened, and the picture in words.
pub const IDEA_MAX: usize = 1000;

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

/// How many words a reader reads.
fn words(text: &str) -> usize {
    let of = |part: Part<'_>| match part {
        Part::Text(text) => {
            text.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
        }
        Part::Directive(one) if one.word == "terim" => one.args.split_whitespace().count(),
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
