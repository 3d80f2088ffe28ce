//! Renders diagnostics as text for users and as JSON for editors and scripts.
//!
//! The output is plain text without colour or box drawing, so it suits screen readers, logs and golden files.
//! A front end may add colour.

use std::fmt::Write as _;

use serde_json::{Value, json};
use unicode_width::UnicodeWidthChar as _;

use crate::diagnostic::{Diagnostic, Severity};
use crate::limits;
use crate::simulation_texts::diagnostics::DiagnosticHeading;
use crate::simulation_texts::diagnostics::input::InputLimitMessage;
use crate::simulation_texts::{Key as _, Lang};
use crate::source::{Position, SourceFile, SourceFiles, SourceLocation, Span};

const TAB_WIDTH: usize = 4;
const MAX_EXCERPT_COLUMNS: usize = 120;
const COLUMNS_BEFORE_CARET: usize = 60;
/// An upper bound on the bytes shown on each side of the caret.
const CONTEXT_BYTES: usize = 2048;

/// Renders a diagnostic as multi-line text with a trailing newline.
///
/// ```text
/// hata[P0201]: `Deployment.spec` içinde `replcas` adlı bir alan yok
///   --> shop.yaml:7:3
///    |
///  7 |   replcas: 3
///    |   ^^^^^^^
///    = öneri: `replicas`
/// ```
pub fn render_diagnostic(diagnostic: &Diagnostic, files: &SourceFiles, lang: Lang) -> String {
    let mut out = String::new();
    let severity = severity_word(diagnostic.severity, lang);
    let message = to_single_line(&diagnostic.message(lang));
    let args = diagnostic.words(lang);
    // Writing to a String cannot fail; the results are dropped on purpose in this file.
    let _ = writeln!(out, "{severity}[{}]: {message}", diagnostic.code.code);
    let margin = gutter_width(diagnostic, files);
    write_excerpt(&mut out, files, diagnostic.place, "-->", '^', None, margin);
    for related in &diagnostic.related {
        let label = related.label.fill(lang, &args);
        write_excerpt(&mut out, files, related.place, ":::", '-', Some(&label), margin);
    }
    if !diagnostic.suggestions.is_empty() {
        let suggestions = diagnostic.suggestions.iter().map(|word| to_single_line(word));
        let words: Vec<String> = suggestions.map(|word| format!("`{word}`")).collect();
        let word = DiagnosticHeading::Suggestion.text(lang);
        let _ = writeln!(out, "{:margin$} = {word}: {}", "", words.join(", "));
    }
    if let Some(help) = diagnostic.help_text(lang) {
        let text = to_single_line(&help);
        let _ = writeln!(out, "{:margin$} = {}: {text}", "", DiagnosticHeading::Help.text(lang));
    }
    out
}

/// Formats the location and message on one line: `1:7: …`.
pub fn render_single_line(diagnostic: &Diagnostic, files: &SourceFiles, lang: Lang) -> String {
    let message = to_single_line(&diagnostic.message(lang));
    let location =
        files.get(diagnostic.place.file).map(|file| file.position(diagnostic.place.span.start));
    let location = location.map_or_else(String::new, |at| format!("{}:{}: ", at.line, at.column));
    format!("{location}{message} ({})", diagnostic.code.code)
}

/// Renders all diagnostics, separated by blank lines and followed by a summary.
pub fn render_all_with_summary(
    diagnostics: &[Diagnostic],
    files: &SourceFiles,
    lang: Lang,
) -> String {
    // If the output is truncated, errors take priority over warnings.
    let errors = diagnostics.iter().filter(|entry| entry.severity == Severity::Error).count();
    let mut others = 0..limits::FINDINGS_SHOWN.saturating_sub(errors);
    let visible = diagnostics
        .iter()
        .filter(|entry| entry.severity == Severity::Error || others.next().is_some());
    let visible = visible.take(limits::FINDINGS_SHOWN);
    let mut blocks: Vec<String> =
        visible.map(|entry| render_diagnostic(entry, files, lang)).collect();
    if diagnostics.len() > blocks.len() {
        let count = (diagnostics.len() - blocks.len()).to_string();
        blocks.push(format!("{}\n", InputLimitMessage::NotShown.fill(lang, &[("count", count)])));
    }
    if !diagnostics.is_empty() {
        blocks.push(format!("{}\n", summary(diagnostics, lang)));
    }
    blocks.join("\n")
}

/// The counts by severity, such as "2 errors, 1 warning". Empty if there are none.
pub fn summary(diagnostics: &[Diagnostic], lang: Lang) -> String {
    let words = [
        (Severity::Error, DiagnosticHeading::OneError, DiagnosticHeading::Errors),
        (Severity::Warning, DiagnosticHeading::OneWarning, DiagnosticHeading::Warnings),
        (Severity::Note, DiagnosticHeading::OneNote, DiagnosticHeading::Notes),
    ];
    let mut parts = Vec::new();
    for (severity, singular, plural) in words {
        match diagnostics.iter().filter(|entry| entry.severity == severity).count() {
            0 => {}
            1 => parts.push(singular.text(lang).to_owned()),
            count => parts.push(plural.fill(lang, &[("count", count.to_string())])),
        }
    }
    parts.join(", ")
}

/// The diagnostic as one JSON object with stable English keys.
///
/// `line`, `column`, `end_line` and `end_column` are 1-based, and columns are counted in characters. `start`
/// and `end` are byte offsets.
pub fn to_json(diagnostic: &Diagnostic, files: &SourceFiles, lang: Lang) -> Value {
    let args = diagnostic.words(lang);
    let related: Vec<Value> = diagnostic
        .related
        .iter()
        .map(|related| {
            let mut value = location_json(files, related.place);
            value["message"] = json!(related.label.fill(lang, &args));
            value
        })
        .collect();
    let mut value = location_json(files, diagnostic.place);
    value["schema"] = json!("prova.diagnostic/1");
    value["code"] = json!(diagnostic.code.code);
    value["severity"] = json!(severity_key(diagnostic.severity));
    value["message"] = json!(diagnostic.message(lang));
    value["help"] = json!(diagnostic.help_text(lang));
    value["suggestions"] = json!(diagnostic.suggestions);
    value["related"] = Value::Array(related);
    value
}

fn location_json(files: &SourceFiles, location: SourceLocation) -> Value {
    let Some(file) = files.get(location.file) else { return json!({}) };
    let start = file.position(location.span.start);
    let end = file.position(location.span.end);
    json!({
        "file": file.name,
        "line": start.line, "column": start.column,
        "end_line": end.line, "end_column": end.column,
        "start": location.span.start, "end": location.span.end,
    })
}

fn severity_word(severity: Severity, lang: Lang) -> &'static str {
    match severity {
        Severity::Error => DiagnosticHeading::Error,
        Severity::Warning => DiagnosticHeading::Warning,
        Severity::Note => DiagnosticHeading::Note,
    }
    .text(lang)
}

fn severity_key(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

/// The width of the largest line number shown.
fn gutter_width(diagnostic: &Diagnostic, files: &SourceFiles) -> usize {
    let locations =
        std::iter::once(diagnostic.place).chain(diagnostic.related.iter().map(|entry| entry.place));
    let lines = locations
        .filter_map(|location| Some(files.get(location.file)?.position(location.span.start)));
    let longest = lines.map(|position| position.line.to_string().len()).max();
    longest.unwrap_or(1).max(2)
}

/// Writes the location line, the source line and the caret line.
fn write_excerpt(
    out: &mut String,
    files: &SourceFiles,
    location: SourceLocation,
    arrow: &str,
    mark: char,
    label: Option<&str>,
    margin: usize,
) {
    let Some(file) = files.get(location.file) else { return };
    let start = file.position(location.span.start);
    let name = to_single_line(&file.name);
    let _ = writeln!(out, "{:margin$}{arrow} {name}:{}:{}", "", start.line, start.column);
    let (visible, indent, length) = visible_excerpt(file, location, start);
    let _ = writeln!(out, "{:margin$} |", "");
    let _ = writeln!(out, "{:>margin$} | {visible}", start.line);
    let marks: String = std::iter::repeat_n(mark, length).collect();
    let label = label.map_or(String::new(), |label| format!(" {}", to_single_line(label)));
    let _ = writeln!(out, "{:margin$} | {:indent$}{marks}{label}", "", "");
}

/// Returns the visible part of the line, the caret column and the caret count.
fn visible_excerpt(
    file: &SourceFile,
    location: SourceLocation,
    start: Position,
) -> (String, usize, usize) {
    // A whole JSON file may be on one line, so only the text around the caret is rendered.
    let begin = file.line_start(start.line);
    let end = begin + file.line(start.line).len();
    let near = location.span.start.saturating_sub(CONTEXT_BYTES).clamp(begin, end);
    let line_start = file.slice(Span::new(0, near)).len();
    let line = file.slice(Span::new(line_start, end.min(location.span.start + CONTEXT_BYTES)));
    let from = location.span.start.saturating_sub(line_start);
    let to = location.span.end.saturating_sub(line_start).max(from);
    let mut cells: Vec<(String, usize)> = Vec::new();
    let (mut column, mut indent, mut end) = (0, None, None);
    for (at, ch) in line.char_indices() {
        if at >= from {
            indent.get_or_insert(column);
        }
        if at >= to {
            end.get_or_insert(column);
        }
        let (cell, width) = render_char(ch, column);
        column += width;
        cells.push((cell, width));
    }
    let indent = indent.unwrap_or(column);
    let length = end.unwrap_or(column).saturating_sub(indent).max(1);
    let cut =
        if column > MAX_EXCERPT_COLUMNS { indent.saturating_sub(COLUMNS_BEFORE_CARET) } else { 0 };
    let (mut visible, mut at, mut skipped) = (String::new(), 0, 0);
    for (cell, width) in cells {
        if at < cut {
            skipped = at + width;
        } else if at + width <= cut + MAX_EXCERPT_COLUMNS {
            visible.push_str(&cell);
        }
        at += width;
    }
    (
        visible.trim_end().to_owned(),
        indent - skipped.min(indent),
        length.min(MAX_EXCERPT_COLUMNS - COLUMNS_BEFORE_CARET),
    )
}

/// A character's display text and width at `column`.
fn render_char(ch: char, column: usize) -> (String, usize) {
    if ch == '\t' {
        let width = TAB_WIDTH - column % TAB_WIDTH;
        return (" ".repeat(width), width);
    }
    match ch.width() {
        Some(width) if !is_hidden(ch) => (ch.to_string(), width),
        _ => ("\u{fffd}".to_owned(), 1),
    }
}

/// Invisible characters, such as direction marks, that could alter how the line is displayed.
fn is_hidden(ch: char) -> bool {
    matches!(ch, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}')
        || ch == '\u{feff}'
}

/// Replaces line breaks and control characters with spaces.
fn to_single_line(text: &str) -> String {
    let bad = |ch: char| ch.is_control() || is_hidden(ch);
    if !text.contains(bad) {
        return text.to_owned();
    }
    text.chars().map(|ch| if bad(ch) { ' ' } else { ch }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulation_texts::diagnostics::{SecondaryLabel, schema_mismatch};

    fn sample_diagnostic(text: &str, word: &str) -> (Diagnostic, SourceFiles) {
        let mut files = SourceFiles::new();
        let file = files.add("a.yaml", text);
        let start = text.find(word).unwrap_or(0);
        let location = SourceLocation { file, span: Span::new(start, start + word.len()) };
        let diagnostic = Diagnostic::error(&schema_mismatch::UNKNOWN_FIELD, location)
            .arg("field", word)
            .arg("owner", "Pod.spec");
        (diagnostic, files)
    }

    #[test]
    fn caret_aligns_after_tabs_and_non_ascii_characters() {
        let (diagnostic, files) = sample_diagnostic("a: 1\n\tağaç: {şş: 1, kök: 2}\n", "kök");
        let diagnostic = diagnostic.suggest(["tek".to_owned()]);
        let text = render_diagnostic(&diagnostic, &files, Lang::Tr);
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[1], "  --> a.yaml:2:16");
        assert_eq!(lines[3], " 2 |     ağaç: {şş: 1, kök: 2}");
        assert_eq!(lines[4], "   |                   ^^^");
        assert!(lines[5].ends_with("`tek`"), "{text}");
    }

    #[test]
    fn a_very_long_line_is_cut_around_the_caret() {
        let long = format!("{}kök{}", "x".repeat(400), "y".repeat(400));
        let (diagnostic, files) = sample_diagnostic(&long, "kök");
        let text = render_diagnostic(&diagnostic, &files, Lang::En);
        assert!(text.lines().all(|line| line.chars().count() < 140), "{text}");
        let line = text.lines().nth(3).unwrap_or_default().find("kök");
        let caret = text.lines().nth(4).unwrap_or_default().find('^');
        assert_eq!(line, caret);
    }

    #[test]
    fn control_characters_are_replaced() {
        let (diagnostic, files) = sample_diagnostic("a: \u{1b}[31mkök\u{202e}", "kök");
        let diagnostic = diagnostic.also(SourceLocation::default(), SecondaryLabel::FirstHere);
        let text = render_diagnostic(&diagnostic, &files, Lang::Tr);
        assert!(!text.contains('\u{1b}') && !text.contains('\u{202e}'));
    }

    #[test]
    fn json_diagnostic_has_stable_keys_and_one_based_positions() {
        let (diagnostic, files) = sample_diagnostic("ğ: {kök: 2}\n", "kök");
        let value = to_json(&diagnostic, &files, Lang::En);
        assert_eq!(value["line"], 1);
        assert_eq!(value["column"], 5);
        assert_eq!(value["end_column"], 8);
        assert_eq!(value["code"], "P0201");
        assert_eq!(value["severity"], "error");
    }

    #[test]
    fn the_summary_counts_by_severity() {
        let (diagnostic, _) = sample_diagnostic("kök", "kök");
        let warning = Diagnostic { severity: Severity::Warning, ..diagnostic.clone() };
        let all = [diagnostic.clone(), warning, diagnostic];
        assert_eq!(summary(&all, Lang::Tr), "2 hata, 1 uyarı");
        assert_eq!(summary(&all, Lang::En), "2 errors, 1 warning");
    }
}
