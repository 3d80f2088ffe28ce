//! Translates the titles, notes and comments in a copy of a built-in scenario into English.
//!
//! Names are not translated: random streams depend on them, and commands refer to them.

use crate::course::scenario_translations::{ScenarioTranslations, english_comment};
use crate::ui_texts::Lang;

/// The fields of a scenario that hold text for the reader.
const TEXT_FIELDS: [&str; 3] = ["title:", "notes:", "note:"];

/// Returns the source of a scenario or manifest in `lang`. Text without a translation stays.
pub(super) fn translate_file(name: &str, source: &str, lang: Lang) -> String {
    if lang == Lang::Tr {
        return source.to_owned();
    }
    if name.ends_with(".ron") {
        translate_comments(&translate_text_fields(source), "// ")
    } else {
        translate_comments(source, "# ")
    }
}

fn translate_comments(source: &str, marker: &str) -> String {
    let mut output = String::new();
    for line in source.split_inclusive('\n') {
        let comment = line.split_once(marker).map_or("", |(_, comment)| comment.trim());
        match english_comment(comment) {
            Some(english) => output.push_str(&line.replace(comment, english)),
            None => output.push_str(line),
        }
    }
    output
}

fn translate_text_fields(source: &str) -> String {
    let translations = ScenarioTranslations::of(Lang::En);
    let mut output = String::new();
    let mut rest = source;
    while let Some(first) = rest.chars().next() {
        let mut length = first.len_utf8();
        let mut english = None;
        if rest.starts_with("//") {
            // A quotation mark in a comment does not begin a string.
            length = rest.find('\n').unwrap_or(rest.len());
        } else if let Some(literal) = StringLiteral::at_start_of(rest) {
            length = literal.source_bytes;
            if TEXT_FIELDS.iter().any(|field| output.trim_end().ends_with(*field)) {
                english = translations.said(&literal.value);
            }
        }

        match english {
            Some(text) => output.push_str(&format_literal(text)),
            None => output.push_str(&rest[..length]),
        }
        rest = &rest[length..];
    }
    output
}

/// A quoted or raw RON string.
struct StringLiteral {
    value: String,
    /// Its length in the source, with the delimiters.
    source_bytes: usize,
}

impl StringLiteral {
    fn at_start_of(source: &str) -> Option<StringLiteral> {
        if let Some(raw) = source.strip_prefix('r') {
            let quoted = raw.trim_start_matches('#');
            let hashes = &raw[..raw.len() - quoted.len()];
            let body = quoted.strip_prefix('"')?;
            let (value, rest) = body.split_once(&format!("\"{hashes}"))?;
            let source_bytes = source.len() - rest.len();
            return Some(StringLiteral { value: value.to_owned(), source_bytes });
        }

        let mut characters = source.strip_prefix('"')?.chars();
        let mut value = String::new();
        loop {
            match characters.next()? {
                '"' => break,
                '\\' => match characters.next()? {
                    'n' => value.push('\n'),
                    escaped => value.push(escaped),
                },
                character => value.push(character),
            }
        }
        Some(StringLiteral { value, source_bytes: source.len() - characters.as_str().len() })
    }
}

/// Formats a text of several lines as an indented raw string, and any other as a quoted string.
fn format_literal(text: &str) -> String {
    if !text.contains('\n') || text.contains("\"#") {
        return format!("{text:?}");
    }
    let mut literal = String::from("r#\"\n");
    for line in text.lines() {
        if !line.is_empty() {
            literal.push_str("        ");
        }
        literal.push_str(line);
        literal.push('\n');
    }
    literal.push_str("    \"#");
    literal
}
