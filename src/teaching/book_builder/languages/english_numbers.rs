//! Reads numbers and units in English prose: `4,480`, `twenty-one pods`, `half a second`.

use super::turkish_numbers::{ParsedNumber, UNITS};
use crate::scenario_runs::scenario_measurements::SCALE;

const ZERO_TO_NINETEEN: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen \
                     fourteen fifteen sixteen seventeen eighteen nineteen";
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety";
const ORDINALS: &str = "first second third fourth fifth sixth seventh eighth ninth tenth";
/// The English names of [`UNITS`], in the same order.
const UNIT_NAMES: &str = "millisecond second minute hour kilobyte megabyte gigabyte";
/// The countable nouns. A number followed by one of them is treated as a quantity.
const COUNTED_NOUNS: &str = "address addresses container copy copies core customer day disk machine member \
                       node order pod replica request seed times week year";

fn word_index(list: &str, word: &str) -> Option<u64> {
    (0..)
        .zip(list.split(' '))
        .find(|(_, candidate)| candidate.eq_ignore_ascii_case(word))
        .map(|entry| entry.0)
}

fn parse_cardinal(word: &str) -> Option<u64> {
    let large = word_index("hundred thousand", word).map(|index| 100 + index * 900);
    word_index(ZERO_TO_NINETEEN, word)
        .or(word_index(TENS, word).map(|index| index * 10 + 20))
        .or(large)
}

fn split_first_word(text: &str) -> (&str, &str) {
    let text = text.trim_start_matches(|ch: char| ch.is_whitespace() || "-*".contains(ch));
    text.split_at(text.find(|ch: char| !ch.is_alphanumeric()).unwrap_or(text.len()))
}

/// Returns the rest of `text` if it starts with `words`.
fn strip_leading_words<'t>(text: &'t str, words: &str) -> Option<&'t str> {
    words.split(' ').try_fold(text, |text, word| {
        let (first, rest) = split_first_word(text);
        first.eq_ignore_ascii_case(word).then_some(rest)
    })
}

/// Returns the conversion factor of the unit name at the start of `text`.
pub(crate) fn unit_factor(text: &str) -> Option<u64> {
    let (word, _) = split_first_word(text);
    let mut units = UNITS.iter().zip(UNIT_NAMES.split(' '));
    let singular = word.strip_suffix('s').unwrap_or(word);
    let found =
        units.find(|(unit, name)| name.eq_ignore_ascii_case(singular) || unit.1.contains(&word));
    found.map(|(unit, _)| unit.2)
}

/// Parses the number at the start of `text`.
pub(super) fn parse_number(text: &str) -> Option<ParsedNumber<'_>> {
    parse_digits(text).or_else(|| parse_number_words(text))
}

fn parse_digits(text: &str) -> Option<ParsedNumber<'_>> {
    let end = text.find(|ch: char| !ch.is_ascii_digit() && !".,".contains(ch));
    let digits = text[..end.unwrap_or(text.len())].trim_end_matches(['.', ',']);
    let plain = digits.replace(',', "");
    let (integer, fraction) = plain.split_once('.').unwrap_or((&plain, ""));
    let thousandths: u64 = format!("{fraction:0<3}").get(..3)?.parse().ok()?;
    let value = integer.parse::<u64>().ok()?.checked_mul(SCALE)?.checked_add(thousandths)?;
    let rest = &text[digits.len()..];
    // Updating the digits of `61st` would give `62st`, so ordinals are treated as spelled out.
    Some(match ["st", "nd", "rd", "th"].iter().find_map(|suffix| rest.strip_prefix(suffix)) {
        Some(rest) => ParsedNumber { value, decimals: None, rest },
        None => ParsedNumber { value, decimals: Some(fraction.len().min(3)), rest },
    })
}

fn parse_number_words(text: &str) -> Option<ParsedNumber<'_>> {
    let number = |value, rest| Some(ParsedNumber { value, decimals: None, rest });
    if let Some(rest) = strip_leading_words(text, "half a").or(strip_leading_words(text, "half an"))
    {
        return number(SCALE / 2, rest);
    }
    let (first, tail) = split_first_word(text);
    let times = word_index("once twice", first).or(word_index("- both", first));
    if let Some(index) = word_index(ORDINALS, first).or(times) {
        return number((index + 1) * SCALE, tail);
    }
    let article = strip_leading_words(text, "a").or(strip_leading_words(text, "an"));
    let (mut value, mut rest) = (article.map(|_| 1_u64), article.unwrap_or(text));
    loop {
        let so_far = value.unwrap_or(0);
        let (word, tail) = split_first_word(
            strip_leading_words(rest, "and").filter(|_| so_far >= 100).unwrap_or(rest),
        );
        value = Some(match parse_cardinal(word) {
            Some(next) if next >= 100 => {
                (so_far - so_far % next).checked_add((so_far % next).max(1) * next)?
            }
            Some(next) if so_far.is_multiple_of(if next < 10 { 10 } else { 100 }) => so_far + next,
            Some(_) | None => break,
        });
        rest = tail;
    }
    let value = value?.checked_mul(SCALE)?;
    match strip_leading_words(rest, "and a half") {
        Some(rest) => number(value + SCALE / 2, rest),
        None => number(value, rest),
    }
}

/// Finds the numbers that precede a unit or a counted noun, with their lines.
pub(crate) fn find_quantities(prose: &str) -> Vec<(usize, String)> {
    let (mut found, mut done) = (Vec::new(), 0);
    for (at, _) in prose.char_indices().filter(|(_, ch)| ch.is_ascii_alphanumeric()) {
        let is_inside =
            prose[..at].ends_with(|ch: char| ch.is_alphanumeric() || "-'’.".contains(ch));
        if at < done || is_inside {
            continue;
        }
        let paragraph = prose[at..].split("\n\n").next().unwrap_or_default();
        let phrase = paragraph.split("\n* ").next().unwrap_or_default();
        let label = prose[..at].split_whitespace().next_back().unwrap_or_default();
        let is_label = word_index("chapter kubernetes version port", label).is_some();
        if let Some(length) = quantity_length(phrase).filter(|_| !is_label) {
            let words: Vec<&str> = phrase[..length].split_whitespace().collect();
            found.push((prose[..at].matches('\n').count() + 1, words.join(" ")));
            done = at + length;
        }
    }
    found
}

fn quantity_length(phrase: &str) -> Option<usize> {
    let (first, _) = split_first_word(phrase);
    // "A second pod" and "the first minute" are not quantities.
    if word_index("a an once twice both", first).or(word_index(ORDINALS, first)).is_some() {
        let (_, rest) = split_first_word(phrase);
        word_index("hundred thousand", split_first_word(rest).0)?;
    }
    let number = parse_number(phrase)?;
    let (next, tail) = split_first_word(number.rest);
    let (second, last) = split_first_word(tail);
    let is_counted = |word: &str| {
        word_index(COUNTED_NOUNS, word)
            .or(word_index(COUNTED_NOUNS, word.strip_suffix('s').unwrap_or(word)))
            .is_some()
    };
    let rest = if let Some(rest) = number.rest.strip_prefix('%') {
        rest
    } else if unit_factor(next).is_some() || next == "percent" {
        tail
    } else if number.value == SCALE && number.decimals.is_none() {
        // Do not treat "one pod" as a quantity. The same rule applies to the Turkish `bir pod`.
        return None;
    } else if is_counted(next) {
        tail
    } else {
        let is_adjective = word_index("a an and for in is of on or the to", next).is_none();
        (is_adjective && is_counted(second) && second.ends_with('s')).then_some(last)?
    };
    Some(phrase.len() - rest.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::languages::turkish_numbers::update_phrase;
    use crate::ui_texts::Lang;

    #[test]
    fn english_numbers_are_parsed_and_updated() {
        for (text, value) in [
            ("Twenty-one pods", 21_000),
            ("two hundred and forty", 240_000),
            ("five-minute", 300_000),
            ("one and a half minutes", 90_000),
            ("half a second", 500),
            ("3rd minute", 180_000),
            ("4,480", 4_480_000),
        ] {
            assert_eq!(update_phrase(Lang::En, text, value, true).as_deref(), Ok(text));
            assert!(update_phrase(Lang::En, text, value + 1, true).is_err(), "{text}");
        }
        assert_eq!(update_phrase(Lang::En, "48.3 s", 48_250, false).as_deref(), Ok("48.3 s"));
    }

    #[test]
    fn find_quantities_ignores_ordinals_and_names() {
        let prose =
            "A second pod, one node, etcd-2 members.\nThree new pods wait 50 seconds; 40% fail.";
        let found: Vec<String> =
            find_quantities(prose).into_iter().map(|quantity| quantity.1).collect();
        assert_eq!(found, ["Three new pods", "50 seconds", "40%"]);
    }
}
