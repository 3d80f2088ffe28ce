//! Formats numbers for Turkish prose: `48,7`, `4.480`, `on beş saniye`.

use crate::ui_texts::book_pages::TranslationCheckText;
use crate::ui_texts::{Key as _, Lang};

use super::english_numbers;
use crate::scenario_runs::scenario_measurements::SCALE;

/// One half, in thousandths.
const HALF: u64 = SCALE / 2;

const ONES: [&str; 9] = ["bir", "iki", "üç", "dört", "beş", "altı", "yedi", "sekiz", "dokuz"];

/// The Turkish words for the multiples of ten, from 10 to 100.
const TENS: [&str; 10] =
    ["on", "yirmi", "otuz", "kırk", "elli", "altmış", "yetmiş", "seksen", "doksan", "yüz"];

const ORDINALS: [&str; 10] = [
    "birinci",
    "ikinci",
    "üçüncü",
    "dördüncü",
    "beşinci",
    "altıncı",
    "yedinci",
    "sekizinci",
    "dokuzuncu",
    "onuncu",
];

/// Unit names, symbols and factors, in thousandths of a second or byte. Sizes are binary, as in etcd.
pub(super) const UNITS: [(&str, &[&str], u64); 7] = [
    ("milisaniye", &["ms"], 1),
    ("saniye", &["s", "sn"], SCALE),
    ("dakika", &["dk"], 60 * SCALE),
    ("saat", &[], 3600 * SCALE),
    ("kilobayt", &["KB", "Ki", "KiB"], SCALE << 10),
    ("megabayt", &["MB", "Mi", "MiB"], SCALE << 20),
    ("gigabayt", &["GB", "Gi", "GiB"], SCALE << 30),
];

/// The number at the start of a phrase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ParsedNumber<'t> {
    /// The value, in thousandths.
    pub(crate) value: u64,
    /// The number of decimal places, or `None` if the number is spelled out.
    pub(crate) decimals: Option<usize>,
    /// The rest of the phrase.
    pub(crate) rest: &'t str,
}

/// Lowercases a word with the Turkish rules for dotted and dotless I.
pub(crate) fn to_lowercase(word: &str) -> String {
    word.replace('İ', "i").replace('I', "ı").to_lowercase()
}

/// The value of a number word, in thousandths.
pub(crate) fn parse_number_word(word: &str) -> Option<u64> {
    let word = to_lowercase(word);
    let position =
        |list: &[&str]| (1_u64..).zip(list).find(|(_, name)| **name == word).map(|entry| entry.0);
    match word.as_str() {
        "yarım" | "buçuk" => Some(HALF),
        // `dört` (four) becomes `dörd` before a vowel, as in `dörde`.
        "dörd" => Some(4 * SCALE),
        "bin" => Some(1000 * SCALE),
        _ => position(&ONES)
            .or(position(&ORDINALS))
            .or(position(&TENS).map(|value| value * 10))
            .map(|value| value * SCALE),
    }
}

pub(crate) fn is_ordinal(word: &str) -> bool {
    ORDINALS.contains(&to_lowercase(word).as_str())
}

/// The factor of the unit at the start of `text`, ignoring suffixes.
pub(crate) fn unit_factor(text: &str) -> Option<u64> {
    let first = text.split(|ch: char| !ch.is_alphanumeric()).find(|token| !token.is_empty())?;
    let fits = |name: &str, symbols: &[&str]| {
        to_lowercase(first).starts_with(name) || symbols.contains(&first)
    };
    UNITS.iter().find(|(name, symbols, _)| fits(name, symbols)).map(|unit| unit.2)
}

fn parse_digits(text: &str) -> Option<ParsedNumber<'_>> {
    let end = text.find(|ch: char| !ch.is_ascii_digit() && !".,".contains(ch));
    let digits = text[..end.unwrap_or(text.len())].trim_end_matches(['.', ',']);
    let plain = digits.replace('.', "");
    let (integer, fraction) = plain.split_once(',').unwrap_or((&plain, ""));
    let thousandths = format!("{fraction:0<3}");
    let value = integer.parse::<u64>().ok()? * SCALE + thousandths.get(..3)?.parse::<u64>().ok()?;
    Some(ParsedNumber { value, decimals: Some(fraction.len().min(3)), rest: &text[digits.len()..] })
}

fn parse_number_words(text: &str) -> Option<ParsedNumber<'_>> {
    let (mut value, mut rest) = (0_u64, text);
    loop {
        let (first, tail) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        let Some(next) = parse_number_word(first) else { break };
        value = if next >= 100 * SCALE {
            // In `iki bin üç yüz` (2,300), `yüz` (hundred) multiplies only `üç` (three), not the thousands.
            value - value % next + (value % next).max(SCALE) * (next / SCALE)
        } else if value.is_multiple_of(10_u64.pow(next.ilog10() + 1)) {
            value + next
        } else {
            // `bir iki` means "a few", not three.
            return None;
        };
        rest = tail.trim_start();
    }
    (value > 0).then_some(ParsedNumber { value, decimals: None, rest })
}

/// Formats a value in thousandths with `decimals` decimal places.
pub fn format_number(value: u64, decimals: usize) -> String {
    let unit = match decimals {
        0 => SCALE,
        1 => 100,
        2 => 10,
        _ => 1,
    };
    let rounded = (value + unit / 2) / unit * unit;
    let integer = (rounded / SCALE).to_string();
    let mut out = String::new();
    for (index, digit) in integer.char_indices() {
        if index > 0 && (integer.len() - index).is_multiple_of(3) {
            out.push('.');
        }
        out.push(digit);
    }
    if decimals > 0 {
        out.push(',');
        out.push_str(&format!("{:03}", rounded % SCALE)[..decimals.min(3)]);
    }
    out
}

/// Converts a Turkish-formatted number to the separators of `lang`.
pub(crate) fn localize_number(lang: Lang, number: String) -> String {
    let swap = |ch| match ch {
        '.' => ',',
        ',' => '.',
        digit => digit,
    };
    if lang == Lang::En { number.chars().map(swap).collect() } else { number }
}

/// Formats a value as an integer, or with one decimal place if it is fractional and below 10.
pub fn format_rounded(value: u64) -> String {
    let is_integer = value.is_multiple_of(SCALE) || value >= 10 * SCALE;
    format_number(value, usize::from(!is_integer))
}

/// Checks that `phrase` states `value`, and returns it unchanged. It is never rewritten here, because the
/// chapter's text is the only source of what the site and the terminal print.
///
/// Errors: the phrase does not start with a number, or it states another value. An exact value must match
/// exactly. A measured value is first rounded to the precision of the phrase's digits or number words.
pub(crate) fn update_phrase(
    lang: Lang,
    phrase: &str,
    value: u64,
    is_exact: bool,
) -> Result<String, String> {
    let old = match lang {
        Lang::Tr => parse_digits(phrase).or_else(|| parse_number_words(phrase)),
        Lang::En => english_numbers::parse_number(phrase),
    };
    let old =
        old.ok_or_else(|| TranslationCheckText::NoNumber.fill(lang, &[("written", phrase)]))?;
    let unit = if lang == Lang::En {
        english_numbers::unit_factor(old.rest)
    } else {
        unit_factor(old.rest)
    };
    let unit = unit.unwrap_or(SCALE);
    let write = |value, decimals| localize_number(lang, format_number(value, decimals));
    let new = value.saturating_mul(SCALE) / unit;
    let error = new.abs_diff(old.value);
    let fits = match old.decimals {
        _ if is_exact => old.value.saturating_mul(unit) == value.saturating_mul(SCALE),
        Some(decimals) => write(new, decimals) == write(old.value, decimals),
        None if old.value.is_multiple_of(SCALE) => error < HALF,
        None => error < HALF / 2,
    };
    if !fits {
        let new = write(new, if new.is_multiple_of(SCALE) { 0 } else { 3 });
        return Err(
            TranslationCheckText::NumberChanged.fill(lang, &[("written", phrase), ("new", &new)])
        );
    }
    Ok(phrase.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_in_digits_must_equal_the_rounded_value() {
        for (phrase, value, wrong) in [
            ("49", 48_749, 49_500),
            ("48,3", 48_250, 48_249),
            ("4.480", 4_480_000, 4_481_000),
            ("0", 0, 1_000),
            ("60\\. saniyede", 60_000, 62_000),
        ] {
            assert_eq!(update_phrase(Lang::Tr, phrase, value, false).as_deref(), Ok(phrase));
            assert!(update_phrase(Lang::Tr, phrase, wrong, false).is_err(), "{phrase}");
        }
        assert!(update_phrase(Lang::Tr, "çok", 1, false).is_err());
    }

    #[test]
    fn spelled_out_number_must_equal_the_value_in_exact_mode() {
        for (phrase, value) in [
            ("On beş\nsaniye", 15_000),
            ("İki yüz kırk pod", 240_000),
            ("iki bin üç yüz", 2_300_000),
            ("Üçüncü dakikada", 180_000),
            ("bir buçuk dakika", 90_000),
            ("100 ms'de", 100),
            ("60. saniyede", 60_000),
            ("2 GB'tır", 2_000 << 30),
        ] {
            assert_eq!(update_phrase(Lang::Tr, phrase, value, true).as_deref(), Ok(phrase));
            assert!(update_phrase(Lang::Tr, phrase, value + 1, true).is_err(), "{phrase}");
        }
        assert_eq!(
            update_phrase(Lang::Tr, "altı dakika", 358_000, false).as_deref(),
            Ok("altı dakika")
        );
        assert!(update_phrase(Lang::Tr, "altı dakika", 320_000, false).is_err());
        assert!(update_phrase(Lang::Tr, "üç pod", 4_000, false).is_err());
        assert!(update_phrase(Lang::Tr, "bir iki saniye", 3_000, false).is_err());
    }

    #[test]
    fn numbers_are_rounded_and_grouped() {
        assert_eq!(
            [format_rounded(3_000), format_rounded(873), format_rounded(48_749)],
            ["3", "0,9", "49"]
        );
        assert_eq!(format_number(1_234_567_000, 0), "1.234.567");
    }
}
