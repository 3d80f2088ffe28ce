//! Reads and checks the RON text of a catalogue entry.

use ron::error::{Error, SpannedError};
use ron::extensions::Extensions;

use crate::catalog_entry::Program;
use crate::version_range::BAD_RANGE;
use crate::word_list::ContainsName as _;

/// The recursion limit: enough for any entry, and far too low to overflow the stack.
const MAX_DEPTH: usize = 24;

/// A validated catalogue entry.
#[derive(Clone, Debug)]
pub struct CatalogEntry {
    pub(crate) program: Program,
    pub(crate) text: String,
}

/// An error from parsing a catalogue entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryError {
    /// The byte offset of the error.
    pub offset: usize,
    /// The kind of error.
    pub problem: EntryErrorKind,
}

/// The kinds of error in a catalogue entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryErrorKind {
    /// An unknown field or keyword, with the valid alternatives.
    UnknownName(String, &'static [&'static str]),
    /// A required field is missing.
    MissingField(&'static str),
    /// An invalid version range.
    BadVersions(String),
    /// A repository pattern that can never match an image.
    BadRepository(String),
    /// A variant lists a repository that is not in its entry, or has nested variants.
    BadVariant(String),
    /// Any other error, with the message from the `ron` crate.
    Syntax(String),
}

impl CatalogEntry {
    /// Parses and validates an entry.
    ///
    /// Errors: returns the first problem found in the entry, with its byte offset.
    pub fn parse(text: &str) -> Result<CatalogEntry, EntryError> {
        Ok(CatalogEntry { program: parse_program(text)?, text: text.to_owned() })
    }
}

pub(crate) fn parse_program(text: &str) -> Result<Program, EntryError> {
    let reader = ron::Options::default()
        .with_default_extension(Extensions::IMPLICIT_SOME)
        .with_recursion_limit(MAX_DEPTH);
    let program: Program = reader.from_str(text).map_err(|error| to_entry_error(text, error))?;
    let is_unnamed = |program: &Program| program.repositories.is_empty();
    if is_unnamed(&program) && program.custom_resources.is_empty()
        || program.variants.iter().any(is_unnamed)
    {
        let needle = if is_unnamed(&program) { "(" } else { "variants" };
        let offset = offset_in_code(text, needle);
        return Err(EntryError { offset, problem: EntryErrorKind::MissingField("repositories") });
    }
    let error_at = |name: &String, problem: fn(String) -> EntryErrorKind| EntryError {
        offset: offset_in_code(text, &format!("{name:?}")),
        problem: problem(name.clone()),
    };
    if let Some(name) = program.repositories.iter().find(|name| !is_valid_repository(name)) {
        return Err(error_at(name, EntryErrorKind::BadRepository));
    }
    for variant in &program.variants {
        let is_invalid = |name: &&String| {
            !program.repositories.has(name)
                || !variant.variants.is_empty()
                || !variant.custom_resources.is_empty()
        };
        if let Some(name) = variant.repositories.iter().find(is_invalid) {
            return Err(error_at(name, EntryErrorKind::BadVariant));
        }
    }
    Ok(program)
}

/// Whether a pattern can match an image. Patterns with a registry, `library/` or a tag never match.
fn is_valid_repository(pattern: &str) -> bool {
    let name = pattern.strip_prefix('*').unwrap_or(pattern);
    let name = name.strip_suffix('*').unwrap_or(name);
    let is_allowed =
        |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'_' | b'-' | b'/');
    let has_hostlike_owner = HOSTLIKE_OWNERS.iter().any(|owner| name.starts_with(owner));
    !pattern.is_empty()
        && name.bytes().all(is_allowed)
        && (has_hostlike_owner || crate::reference::repository(name) == name)
}

/// Repository owners whose names look like a registry host, as in `gcr.io/google.com/cloudsdktool/cloud-sdk`.
const HOSTLIKE_OWNERS: [&str; 1] = ["google.com/"];

/// The offset of the first occurrence of `word` outside comment lines.
fn offset_in_code(text: &str, word: &str) -> usize {
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        if let Some(column) = line.find(word).filter(|_| !line.trim_start().starts_with("//")) {
            return start + column;
        }
        start += line.len();
    }
    0
}

fn to_entry_error(text: &str, SpannedError { code, span }: SpannedError) -> EntryError {
    let mut lines = text.split_inclusive('\n');
    let start: usize = lines.by_ref().take(span.start.line.saturating_sub(1)).map(str::len).sum();
    let before = lines.next().unwrap_or_default().chars().take(span.start.col.saturating_sub(1));
    let offset = start + before.map(char::len_utf8).sum::<usize>();
    let problem = if let Error::NoSuchStructField { expected, found, .. }
    | Error::NoSuchEnumVariant { expected, found, .. } = code
    {
        EntryErrorKind::UnknownName(found, expected)
    } else if let Error::MissingStructField { field, .. } = code {
        EntryErrorKind::MissingField(field)
    } else {
        let message = code.to_string();
        let range = message.strip_prefix(BAD_RANGE).map(str::to_owned);
        range.map_or(EntryErrorKind::Syntax(message), EntryErrorKind::BadVersions)
    };
    EntryError { offset, problem }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_error_points_to_the_invalid_line() {
        for (field, expected) in [
            ("prots: [80]", "UnknownName(\"prots\""),
            ("runs: sever", "UnknownName(\"sever\""),
            ("memory: (versions: \"2..\")", "MissingField(\"mebibytes\")"),
            ("memory: (mebibytes: 1, versions: \"2.1\")", "BadVersions(\"2.1\")"),
            ("memory: (mebibytes: 1, versions: \"3..2\")", "BadVersions(\"3..2\")"),
            ("variants: [(repositories: [\"shop/api\"])]", "BadVariant(\"shop/api\")"),
            ("variants: [(ports: [80])]", "MissingField(\"repositories\")"),
            ("ports: [70000]", "Syntax("),
            ("ports: 80", "Syntax("),
        ] {
            let text = format!("// Ürün (web)\n(\n  repositories: [\"shop/web\"],\n  {field},\n)");
            let error = CatalogEntry::parse(&text).expect_err(field);
            assert!(format!("{:?}", error.problem).starts_with(expected), "{field}: {error:?}");
            assert_eq!(text[..error.offset].matches('\n').count(), 3, "{field}");
        }
    }

    #[test]
    fn unmatchable_repository_is_rejected() {
        let problem =
            |name: &str| CatalogEntry::parse(&format!("(repositories: [{name:?}])")).err();
        for name in ["shop/web:1", "quay.io/shop/web", "library/nginx", "a*b", "Shop/web", ""] {
            let expected = EntryErrorKind::BadRepository(name.to_owned());
            assert_eq!(problem(name).map(|error| error.problem), Some(expected));
        }
        for name in ["web", "shop/*", "*/web", "*web*", "rocket.chat"] {
            assert_eq!(problem(name), None);
        }
    }

    #[test]
    fn deeply_nested_entry_is_rejected() {
        assert!(CatalogEntry::parse(&"(variants: [".repeat(10_000)).is_err());
    }
}
