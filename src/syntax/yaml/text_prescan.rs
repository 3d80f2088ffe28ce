//! Looks at a manifest text without parsing it: its documents, its size, whether it is one at all.
//!
//! Invariant: every function here takes linear time and allocates nothing per byte, so that a
//! text beyond a limit is refused in less time than it took to read it.

use crate::diagnostic::Diagnostic;
use crate::limits::{self, DOCUMENTS, OBJECT_BYTES};
use crate::source::{FileId, Place, Span};
use crate::texts::diagnostics::{input, yaml_syntax};

/// The parts of `text` from `start` on, cut before every `---` line as `kubectl` cuts a file.
///
/// Source: kubernetes/apimachinery:pkg/util/yaml/decoder.go `YAMLReader.Read`.
pub fn documents(text: &str, start: usize) -> impl Iterator<Item = Span> {
    let first = dashed_line(text, start);
    let lines = std::iter::successors(first, move |line| dashed_line(text, *line));
    let mut separators = lines.filter(move |line| {
        text[line + 3..].chars().next().is_none_or(|next| next.is_whitespace() || next == '#')
    });
    let mut from = Some(start);
    std::iter::from_fn(move || {
        let start = from?;
        from = separators.find(|end| !ends_with_directive(&text[start..*end]));
        Some(Span::new(start, from.unwrap_or(text.len())))
    })
}

/// The first line that begins after `from` and with `---`.
fn dashed_line(text: &str, from: usize) -> Option<usize> {
    let (bytes, mut at) = (text.as_bytes(), from + 3);
    // One of three dashes lies on every third byte; a general search takes several times as long.
    while at < bytes.len() {
        if bytes[at] == b'-' && (bytes[at - 1] == b'-' || bytes[at - 1] == b'\n') {
            let is_it = |line: &usize| bytes[line - 1..].starts_with(b"\n---");
            if let Some(line) = (at - 2..=at).find(is_it) {
                return Some(line);
            }
        }
        at += 3;
    }
    None
}

/// `%YAML 1.1` belongs to the document after it.
fn ends_with_directive(text: &str) -> bool {
    text.lines().rev().find(|line| !is_blank(line)).is_some_and(|line| line.starts_with('%'))
}

fn is_blank(line: &str) -> bool {
    let line = line.trim_start();
    line.is_empty() || line.starts_with('#')
}

/// As much of a text as one object may take.
fn head(text: &str) -> &str {
    let end = (0..=text.len().min(OBJECT_BYTES)).rfind(|end| text.is_char_boundary(*end));
    &text[..end.unwrap_or(0)]
}

/// Whether `key` stands in the first object as a key does, in quotes or not.
fn has_key(text: &str, key: &str) -> bool {
    let text = head(text);
    text.match_indices(key).any(|(at, _)| {
        let is_word = text[..at].ends_with(|before: char| before.is_ascii_alphanumeric());
        let is_filler = |letter: char| "\"' \t".contains(letter) || !letter.is_ascii();
        !is_word && text[at + key.len()..].trim_start_matches(is_filler).starts_with(':')
    })
}

/// Whether a text is meant as a manifest, right or wrong, or holds nothing at all.
pub fn is_like_a_manifest(text: &str) -> bool {
    let is_empty = |line: &str| {
        is_blank(line.trim_start_matches("---")) || ["...", "null", "~"].contains(&line.trim())
    };
    has_key(text, "apiVersion")
        || has_key(text, "kind") && has_key(text, "metadata")
        || head(text).lines().all(is_empty)
}

/// The error for an object beyond the limits.
pub(super) fn too_big(place: Place) -> Diagnostic {
    Diagnostic::error(&yaml_syntax::YAML_TOO_BIG, place)
        .arg("depth", limits::DEPTH.to_string())
        .arg("values", limits::OBJECT_VALUES.to_string())
        .arg("bytes", limits::mebibytes(OBJECT_BYTES))
        .arg("aliases", limits::mebibytes(limits::ALIAS_BYTES))
}

/// The error for one document more than a file may have.
pub(super) fn too_many(place: Place) -> Diagnostic {
    Diagnostic::error(&input::TOO_MANY_DOCUMENTS, place).arg("most", DOCUMENTS.to_string())
}

/// Why `text` from `start` on is not worth parsing, if that can be seen without parsing it.
pub fn refusal(text: &str, (file, start): (FileId, usize)) -> Option<Diagnostic> {
    let place = |at: usize| Place { file, span: Span::new(at, at) };
    if let Some(at) = oversized_object(text, start) {
        return Some(too_big(place(at)));
    }
    // A document takes at least two bytes and a line break.
    if text.len() - start < DOCUMENTS * 3 {
        return None;
    }
    for (number, part) in documents(text, start).enumerate() {
        let own = &text[part.start..part.end];
        if number == DOCUMENTS {
            return Some(too_many(place(part.start)));
        }
        if own.len() <= OBJECT_BYTES || has_key(own, "items") {
            continue;
        }
        if !own.trim_start().starts_with('{') {
            return Some(too_big(place(part.start)));
        }
        // JSON objects one after another, each at the start of a line.
        if let Some((at, _)) = own.match_indices("\n{").nth(DOCUMENTS - 1) {
            return Some(too_many(place(part.start + at + 1)));
        }
    }
    None
}

/// Every object has `metadata`, so a long stretch without that word lies within one object. This
/// finds it in a `List` too, and reads only the end of each stretch where all is well.
fn oversized_object(text: &str, start: usize) -> Option<usize> {
    let mut from = start;
    while text.len() - from > OBJECT_BYTES {
        match head(&text[from..]).rfind("metadata") {
            Some(step) if step > 0 => from += step,
            Some(_) | None => return Some(from),
        }
    }
    None
}
