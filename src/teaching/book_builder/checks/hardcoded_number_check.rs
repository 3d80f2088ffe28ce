//! Finds hard-coded quantities in the book's text. Every quantity must either come from a simulation or be
//! annotated with the reason that it is hard-coded.
//!
//! A quantity is a number, in digits or words, before a unit of time or size, before a counted noun, or after
//! `yüzde`. This excludes years, versions, ports and status codes.

use crate::ui_texts::book_pages::TranslationCheckText;
use crate::ui_texts::{Key as _, Lang};

use crate::languages::english_numbers;
use crate::languages::turkish_numbers::{is_ordinal, parse_number_word, to_lowercase, unit_factor};
use crate::loading::directive_parser::parse_all_directives;

/// The accepted reasons for a hard-coded quantity in `{{#elle REASON}}…{{/elle}}`. See `book/README.md`.
pub const REASONS: [&str; 7] = ["ornek", "hesap", "oneri", "secenek", "kaynak", "kabaca", "iddia"];

const COUNTED_NOUN_STEMS: &[&str] = &[
    "adres",
    "çekirde",
    "disk",
    "düğüm",
    "gün",
    "hafta",
    "isteğ",
    "istek",
    "kat",
    "kez",
    "konteyner",
    "kopya",
    "makine",
    "müşteri",
    "pod",
    "sipariş",
    "tane",
    "tohum",
    "üye",
    "yıl",
];

/// A separator token that prevents the words on either side from being read as one phrase.
const BOUNDARY: &str = "§";

/// The opening delimiter, closing delimiter and replacement of each non-prose construct. The first match
/// wins.
const NON_PROSE: [(&str, &str, &str); 11] = [
    ("<!--", "-->", BOUNDARY),
    ("{{#manifest ", "{{/manifest}}", BOUNDARY),
    ("{{#kubectl ", "{{/kubectl}}", BOUNDARY),
    ("[x]", " ", " "),
    ("```", "```", BOUNDARY),
    ("`", "`", BOUNDARY),
    ("](", ")", " "),
    ("{{#sayi ", "{{/sayi}}", BOUNDARY),
    ("{{#elle ", "{{/elle}}", BOUNDARY),
    ("{{#terim", " ", " "),
    ("{{", "}}", " "),
];

/// Finds the quantities in Turkish prose, with their lines.
fn find_turkish_quantities(prose: &str) -> Vec<(usize, String)> {
    let words = tokenize(prose);
    let (mut found, mut at) = (Vec::new(), 0);
    while at < words.len() {
        let end = find_number_end(&words, at);
        if let Some(last) = (end > at).then(|| find_quantity_end(&words, at, end)).flatten() {
            let phrase: Vec<&str> = words[at..last].iter().map(|(_, word)| *word).collect();
            found.push((words[at].0, phrase.join(" ")));
        }
        at = end.max(at + 1);
    }
    found
}

/// Reports the hard-coded quantities in a text, with their lines.
pub(crate) fn find_hardcoded_numbers(lang: Lang, text: &str) -> Vec<(usize, String)> {
    let quantities = match lang {
        Lang::Tr => find_turkish_quantities(&strip_non_prose(text)),
        Lang::En => english_numbers::find_quantities(&strip_non_prose(text)),
    };
    let to_problem = |(line, words): (usize, String)| {
        (line, TranslationCheckText::HardcodedNumber.fill(lang, &[("words", words)]))
    };
    let mut found: Vec<(usize, String)> = quantities.into_iter().map(to_problem).collect();
    let claims = parse_all_directives(text)
        .filter(|directive| directive.word == "iddia")
        .filter_map(|directive| directive.body);
    let claims: Vec<_> = claims.map(|body| body.as_bytes().as_ptr_range()).collect();
    for directive in parse_all_directives(text)
        .filter(|directive| (directive.word, directive.args) == ("elle", "iddia"))
    {
        if !claims.iter().any(|claim| claim.contains(&directive.args.as_ptr())) {
            found.push((directive.line, TranslationCheckText::OutsideClaim.text(lang).to_owned()));
        }
    }
    found
}

/// Removes everything but prose, preserving line numbers.
fn strip_non_prose(text: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(ch) = rest.chars().next() {
        let hidden = NON_PROSE.iter().find_map(|(opens, closes, replacement)| {
            let content_len = rest.strip_prefix(opens)?.find(closes)?;
            Some((opens.len() + content_len + closes.len(), *replacement))
        });
        let length = hidden.map_or(ch.len_utf8(), |(length, _)| length);
        match hidden {
            Some((_, replacement)) => {
                // Put a boundary on each line, because an empty line would end the paragraph.
                let lines = rest[..length].split('\n').map(|_| replacement);
                out.push_str(&lines.collect::<Vec<_>>().join("\n"));
            }
            None => out.push(ch),
        }
        rest = &rest[length..];
    }
    out
}

/// Splits text into word and punctuation tokens, each with its line number. A boundary token is inserted at
/// each empty line and list item.
fn tokenize(prose: &str) -> Vec<(usize, &str)> {
    let mut words = Vec::new();
    for (number, line) in prose.lines().enumerate() {
        if line.is_empty() || line.starts_with("* ") {
            words.push((number + 1, BOUNDARY));
        }
        let mut rest = line;
        while let Some(start) = rest.find(|ch: char| !ch.is_whitespace() && !"*[".contains(ch)) {
            let (word, tail) = rest[start..].split_at(word_length(&rest[start..]));
            words.push((number + 1, word));
            rest = tail;
        }
    }
    words
}

/// Returns the length of the first token. `etcd-1'in`, `4.480` and `60\.` are one token each, as is each
/// punctuation mark.
fn word_length(text: &str) -> usize {
    let Some(first) = text.chars().next() else { return 0 };
    if !first.is_alphanumeric() {
        return first.len_utf8();
    }
    let inner = if first.is_ascii_digit() { "-–'.,\\" } else { "-'" };
    let end = text.find(|ch: char| !ch.is_alphanumeric() && !inner.contains(ch));
    text[..end.unwrap_or(text.len())].trim_end_matches(',').len()
}

/// The end index of the number that starts at `at`, or `at` if there is none.
fn find_number_end(words: &[(usize, &str)], at: usize) -> usize {
    let first = words[at].1;
    if first.starts_with(|ch: char| ch.is_ascii_digit()) {
        let stem = first.split('\'').next().unwrap_or(first);
        return at + usize::from(!stem.contains(char::is_alphabetic));
    }
    // In `ön yüz` (front end), `yüz` does not mean "hundred".
    if at > 0 && to_lowercase(words[at - 1].1) == "ön" {
        return at;
    }
    let spelled = words[at..].iter().take_while(|(_, token)| parse_number_word(token).is_some());
    let ordinal = spelled.clone().position(|(_, token)| is_ordinal(token));
    at + ordinal.map_or_else(|| spelled.count(), |index| index + 1)
}

/// The end index of the quantity whose number spans `at..end`, or `None` for a plain number.
fn find_quantity_end(words: &[(usize, &str)], at: usize, end: usize) -> Option<usize> {
    let text = |index: usize| words.get(index).map_or(BOUNDARY, |(_, word)| *word);
    let last = text(end - 1);
    if at > 0 && matches!(to_lowercase(text(at - 1)).as_str(), "yüzde" | "%") {
        return Some(end);
    }
    if last.contains('\'') {
        return None;
    }
    if unit_factor(text(end)).is_some() {
        return Some(end + 1);
    }
    // `bir pod` ("a pod") and `üçüncü disk` ("the third disk") are not quantities.
    if end == at + 1 && to_lowercase(last) == "bir" || is_ordinal(last) || last.ends_with('.') {
        return None;
    }
    let is_counted =
        |index| COUNTED_NOUN_STEMS.iter().any(|stem| to_lowercase(text(index)).starts_with(stem));
    let has_adjective = text(end).starts_with(char::is_alphabetic) && is_counted(end + 1);
    is_counted(end).then_some(end + 1).or_else(|| has_adjective.then_some(end + 2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hardcoded_quantity_is_reported_with_its_line() {
        for text in [
            "Pay 50 saniyedir.",
            "60\\. saniyede çöker.",
            "Sinyal 100 ms'de bir gelir.",
            "**On beş**\nsaniye bekler.",
            "Üçüncü dakikada",
            "bir buçuk dakika",
            "1–2 saniye",
            "Sınır 2 GB'tır.",
            "üç yeni pod",
            "İki {{#terim düğüm}}de",
            "isteklerin yüzde 40'ı",
            "{{#iddia s: never(x)}}4.480 istek{{/iddia}}",
            "{{#elle iddia}}üç pod{{/elle}}",
        ] {
            let found = find_hardcoded_numbers(Lang::Tr, &format!("<!--\n3 pod\n-->\n{text}"));
            assert_eq!(found.iter().map(|problem| problem.0).collect::<Vec<_>>(), [4], "{text}");
        }
    }

    #[test]
    fn check_ignores_annotated_numbers_and_non_quantities() {
        for text in [
            "{{#sayi pay}}50 saniye{{/sayi}}, {{#sayi fark}}49{{/sayi}} saniye",
            "{{#elle hesap}}beş üye{{/elle}}",
            "{{#iddia s: x}}{{#elle iddia}}üç pod{{/elle}}{{/iddia}}",
            "Kubernetes 1.35'ten beri pod 403 alır; 14. bölümde, Mart 2026'da.",
            "Bir pod, ikinci bir makine, üçüncü disk, ön yüz kopyası, etcd-2 üyesi",
            "`sleep 5 s`\n```\n3 pod\n```",
            "# Makinenin Altı\n\nKonteynerleri",
        ] {
            assert_eq!(find_hardcoded_numbers(Lang::Tr, text), [], "{text}");
        }
    }
}
