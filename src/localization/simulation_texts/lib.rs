//! Turkish and English localization, and the messages of the simulation. Front-end messages are in
//! `prova-ui-texts`.
//!
//! Code refers to texts by key, so that a native speaker can review a language in one place and no message is
//! concatenated from fragments. A message is a template with named placeholders (`{pod} adlı pod silindi`);
//! arguments are never inflected.
//!
//! Each step or fault defines its messages in its own file (`prova_scenario::steps`). The same tests cover
//! them.

pub mod argument;
pub mod autoscaling;
pub mod course;
pub mod decisions;
pub mod diagnosis;
pub mod diagnostics;
pub mod earlier_problems;
mod english_plurals;
pub mod escaping;
pub mod etcd_properties;
pub mod learner_program;
pub mod narration;
pub mod network;
pub mod story;
pub mod verdict;
pub mod version_compatibility;
pub mod waits;
mod word_wrap;

pub use word_wrap::{WordWrapper, wrap_words};

use std::fmt::Write as _;

/// A supported language.
///
/// Kubernetes terms (kinds, fields, reasons) are not translated. Default: Turkish.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lang {
    /// Turkish.
    #[default]
    Tr,
    /// English.
    En,
}

impl Lang {
    /// Parses a language code (`tr` or `en`). Returns `None` for an unsupported code.
    pub fn from_code(code: &str) -> Option<Lang> {
        match code {
            "tr" => Some(Lang::Tr),
            "en" => Some(Lang::En),
            _ => None,
        }
    }

    /// The ISO 639-1 code, as `--lang` takes it.
    pub fn code(self) -> &'static str {
        match self {
            Lang::Tr => "tr",
            Lang::En => "en",
        }
    }
}

/// A message in both languages, with the same placeholders in each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LocalizedText {
    pub tr: &'static str,
    pub en: &'static str,
}

impl LocalizedText {
    /// The raw template in `lang`.
    pub fn template(&self, lang: Lang) -> &'static str {
        match lang {
            Lang::Tr => self.tr,
            Lang::En => self.en,
        }
    }

    /// Formats the message in `lang`, replacing each `{name}` with its argument.
    ///
    /// A placeholder without an argument is left in the output, so that the mistake is noticed in review.
    pub fn fill<V: AsRef<str>>(&self, lang: Lang, args: &[(&str, V)]) -> String {
        fill_placeholders(self.template(lang), args)
    }
}

/// Replaces each `{name}` of `template` by the argument `name`.
///
/// Arguments are inserted verbatim, including any braces. `{shell_name}` inserts the argument `name` with
/// shell quoting, for suggested commands. `{name:possessive}` adds the Turkish suffix of a number: `14'ü`, `12'si`.
/// `{name:part}` does the same, but gives `hepsi` (all of them) if it equals the template's first number.
///
/// Plurals agree with the nearest preceding numeric argument: `{count} pod(s)` gives `1 pod` and `2 pods`.
/// Other forms are written `(singular|plural)`: `entr(y|ies)`, `(is|are)`.
///
/// Turkish needs another sentence for "none of them" and for "the only one". Such variants follow the
/// template as `¦ ready=0 all=1: sentence`, and the first one whose arguments all have these values is used.
pub fn fill_placeholders<V: AsRef<str>>(template: &str, args: &[(&str, V)]) -> String {
    let template = select_variant(template, args);
    let mut out = String::with_capacity(template.len() + 32);
    let (mut rest, mut whole) = (template, None);
    let mut number = english_plurals::GrammaticalNumber::Unknown;
    while let Some(open) = rest.find('{') {
        number.push_inflected(&rest[..open], &mut out);
        let tail = &rest[open + 1..];
        let Some(close) = tail.find('}').filter(|close| is_placeholder(&tail[..*close])) else {
            out.push('{');
            rest = tail;
            continue;
        };
        let (name, form) = tail[..close].split_once(':').unwrap_or((&tail[..close], ""));
        let shell_name = name.strip_prefix("shell_");
        let arg = args.iter().find(|(key, _)| *key == shell_name.unwrap_or(name));
        let value = arg.map(|(_, value)| value.as_ref());
        number = number.infer_from_value(value.unwrap_or_default());
        match value {
            Some(value) if shell_name.is_some() => out.push_str(&escaping::shell_quote(value)),
            Some(value) if form == "part" && whole == Some(value) && value != "1" => {
                out.push_str("hepsi")
            }
            Some(value) if !form.is_empty() => out.extend([value, possessive_suffix(value)]),
            Some(value) => out.push_str(value),
            None => {
                // Writing to a String cannot fail.
                let _ = write!(out, "{{{name}}}");
            }
        }
        whole = whole.or(value.filter(|value| value.starts_with(|ch: char| ch.is_ascii_digit())));
        rest = &tail[close + 1..];
    }
    number.push_inflected(rest, &mut out);
    out
}

fn select_variant<'t, V: AsRef<str>>(template: &'t str, args: &[(&str, V)]) -> &'t str {
    let Some((general, variants)) = template.split_once(" ¦ ") else { return template };
    let holds = |condition: &str| {
        args.iter().any(|(name, value)| condition.split_once('=') == Some((name, value.as_ref())))
    };
    let mut variants = variants.split(" ¦ ").filter_map(|variant| variant.split_once(": "));
    variants.find(|(when, _)| when.split(' ').all(holds)).map_or(general, |(_, sentence)| sentence)
}

/// Returns the Turkish possessive suffix of a number, as in "14'ü" (14 of them). The suffix depends on the
/// last word of the number when it is read aloud.
fn possessive_suffix(number: &str) -> &'static str {
    const ONES: [&str; 10] = ["'ı", "'i", "'si", "'ü", "'ü", "'i", "'sı", "'si", "'i", "'u"];
    const TENS: [&str; 10] = ["", "'u", "'si", "'u", "'ı", "'si", "'ı", "'i", "'i", "'ı"];
    let digits =
        number.bytes().rev().filter(u8::is_ascii_digit).map(|digit| usize::from(digit - b'0'));
    match digits.enumerate().find(|(_, digit)| *digit > 0) {
        None => ONES[0],
        Some((0, digit)) => ONES[digit],
        Some((1, digit)) => TENS[digit],
        Some((2, _)) => "'ü",
        Some((3..=5, _)) => "'i",
        Some(_) => "'u",
    }
}

/// Placeholder names are lowercase. Any other braces are literal text.
fn is_placeholder(name: &str) -> bool {
    let name = name.trim_end_matches(":possessive").trim_end_matches(":part");
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
}

/// The sorted, deduplicated placeholder names of a template.
pub fn extract_placeholder_names(template: &str) -> Vec<&str> {
    let mut names: Vec<&str> = template
        .split('{')
        .skip(1)
        .filter_map(|part| part.split_once('}').map(|(name, _)| name))
        .filter(|name| is_placeholder(name))
        .filter_map(|name| name.split(':').next())
        .collect();
    names.sort_unstable();
    names.dedup();
    names
}

/// A message key: an enum with one variant per message.
///
/// Declare such enums with [`texts!`](crate::texts!).
pub trait Key: Copy + 'static {
    /// All keys, in declaration order.
    const ALL: &'static [Self];

    /// The message in both languages.
    fn pair(self) -> LocalizedText;

    /// The variant name, for test failures.
    fn name(self) -> &'static str;

    /// The message in `lang`, for messages without placeholders.
    fn text(self, lang: Lang) -> &'static str {
        self.pair().template(lang)
    }

    /// Formats the message in `lang` with `args`.
    fn fill<V: AsRef<str>>(self, lang: Lang, args: &[(&str, V)]) -> String {
        self.pair().fill(lang, args)
    }
}

/// Declares an enum of message keys with their texts in both languages, and a test that they are complete.
///
/// ```ignore
/// texts! {
///     /// Narration messages.
///     pub enum Narration {
///         NodeCrashed { tr: "{node} adlı düğüm çöktü", en: "node {node} crashed" },
///     }
/// }
/// ```
#[macro_export]
macro_rules! texts {
    (
        $(#[$meta:meta])*
        $vis:vis enum $name:ident {
            $($variant:ident { tr: $tr:expr, en: $en:expr $(,)? }),+ $(,)?
        }
    ) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        $vis enum $name {
            $(#[doc = $en] $variant,)+
        }

        impl $crate::Key for $name {
            const ALL: &'static [Self] = &[$(Self::$variant),+];

            fn pair(self) -> $crate::LocalizedText {
                match self {
                    $(Self::$variant => $crate::LocalizedText { tr: $tr, en: $en },)+
                }
            }

            fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => stringify!($variant),)+
                }
            }
        }

        #[test]
        #[expect(non_snake_case, reason = "the test has the name of the enum that it checks")]
        fn $name() {
            $crate::assert_all_keys_translated::<$name>();
        }
    };
}

/// Localizes the decimal separator: `12.5` in English is `12,5` in Turkish.
///
/// `number` must already be formatted with a decimal point. Thousands separators are not added.
pub fn localize_decimal(lang: Lang, number: &str) -> String {
    match lang {
        Lang::Tr => number.replace('.', ","),
        Lang::En => number.to_owned(),
    }
}

/// Normalizes a word for comparison, ignoring case and Turkish diacritics.
///
/// `DÜĞÜM`, `düğüm` and `dugum` fold to the same string; so do `I`, `ı`, `İ` and `i`, because
/// `to_lowercase` alone does not know Turkish. For search and did-you-mean only, never for data.
pub fn fold_case_and_diacritics(word: &str) -> String {
    word.chars().flat_map(fold_char).collect()
}

fn fold_char(ch: char) -> impl Iterator<Item = char> {
    let plain = match ch {
        'I' | 'ı' | 'İ' | 'î' | 'Î' => Some('i'),
        'ç' | 'Ç' => Some('c'),
        'ğ' | 'Ğ' => Some('g'),
        'ö' | 'Ö' => Some('o'),
        'ş' | 'Ş' => Some('s'),
        'ü' | 'Ü' | 'û' | 'Û' => Some('u'),
        'â' | 'Â' => Some('a'),
        _ => None,
    };
    let lower = plain.is_none().then(|| ch.to_lowercase());
    plain.into_iter().chain(lower.into_iter().flatten())
}

/// Panics unless every key has both languages with the same placeholders.
pub fn assert_all_keys_translated<K: Key>() {
    for &key in K::ALL {
        assert_translation_complete(key.name(), key.pair());
    }
}

/// Panics unless `pair` is complete. `name` identifies it in the panic message.
pub fn assert_translation_complete(name: &str, pair: LocalizedText) {
    assert!(!pair.tr.trim().is_empty(), "{name}: Turkish is missing");
    assert!(!pair.en.trim().is_empty(), "{name}: English is missing");
    // In an English text that also serves as a pattern, `{_}` matches text that the translation omits.
    let mut english = extract_placeholder_names(pair.en);
    english.retain(|placeholder| *placeholder != "_");
    let turkish = extract_placeholder_names(pair.tr);
    assert_eq!(turkish, english, "{name}: the languages have different placeholders");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn possessive_suffix_follows_the_spoken_number() {
        for expected in ["0'ı", "6'sı", "12'si", "14'ü", "30'u", "50'si", "200'ü", "5.000'i"] {
            let number = expected.split('\'').next().unwrap_or_default();
            assert_eq!(fill_placeholders("{count:possessive}", &[("count", number)]), expected);
        }
        let fill = |ready| {
            fill_placeholders("{all} podun {ready:part}", &[("all", "9"), ("ready", ready)])
        };
        assert_eq!([fill("8"), fill("9")], ["9 podun 8'i", "9 podun hepsi"]);
    }

    #[test]
    fn first_variant_whose_conditions_all_hold_replaces_the_template() {
        let template =
            "{all} podun {ready:part} ¦ all=1 ready=0: tek pod değil ¦ ready=0: {all}: hiçbiri";
        let fill = |all, ready| fill_placeholders(template, &[("all", all), ("ready", ready)]);
        let filled = [fill("3", "1"), fill("1", "0"), fill("10", "0"), fill("20", "10")];
        assert_eq!(filled, ["3 podun 1'i", "tek pod değil", "10: hiçbiri", "20 podun 10'u"]);
    }

    #[test]
    fn fill_replaces_known_placeholders_and_keeps_unknown_ones() {
        let args = [("pod", "web-{x}"), ("node", "n1")];
        assert_eq!(fill_placeholders("{pod} on {node}: {why} {", &args), "web-{x} on n1: {why} {");
        assert_eq!(extract_placeholder_names("{b} {a} {b}"), ["a", "b"]);
    }

    #[test]
    fn folding_ignores_case_and_turkish_diacritics() {
        for word in ["DÜĞÜM", "düğüm", "dugum", "Dügüm"] {
            assert_eq!(fold_case_and_diacritics(word), "dugum");
        }
        for word in ["ILIK", "ılık", "İLİK", "ilik"] {
            assert_eq!(fold_case_and_diacritics(word), "ilik");
        }
    }

    #[test]
    fn turkish_numbers_use_a_decimal_comma() {
        assert_eq!(localize_decimal(Lang::Tr, "12.500"), "12,500");
        assert_eq!(localize_decimal(Lang::En, "12.500"), "12.500");
        assert_eq!(Lang::from_code(Lang::Tr.code()), Some(Lang::Tr));
    }

    crate::texts! {
        enum SampleMessage {
            Started { tr: "{pod} adlı pod başladı", en: "pod {pod} started" },
            Done { tr: "bitti", en: "done" },
        }
    }

    #[test]
    fn texts_macro_declares_both_languages() {
        assert_eq!(
            SampleMessage::Started.fill(Lang::Tr, &[("pod", "web")]),
            "web adlı pod başladı"
        );
        assert_eq!(SampleMessage::Done.text(Lang::En), "done");
    }
}
