//! Reads and checks the RON text of a catalogue entry.

use ron::error::{Error, SpannedError};
use ron::extensions::Extensions;

use crate::catalog_entry::Program;
use crate::version_range::BAD_RANGE;
use crate::word_list::Names as _;

/// Deeper than any entry, and far less than the stack holds.
const DEPTH_MAX: usize = 24;

/// A checked entry.
#[derive(Clone, Debug)]
pub struct Entry {
    pub(crate) program: Program,
    pub(crate) text: String,
}

/// Why a text is no entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryError {
    /// Where, as a byte offset.
    pub offset: usize,
    /// What.
    pub problem: Problem,
}

/// What is wrong with an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// A field or a keyword that does not exist here, and those that do.
    UnknownName(String, &'static [&'static str]),
    /// A required field is missing.
    MissingField(&'static str),
    /// A string that is no range of versions.
    BadVersions(String),
    /// A repository that no image can have.
    BadRepository(String),
    /// A variant names a repository that its entry does not, or has variants itself.
    BadVariant(String),
    /// Anything else, in the words of the `ron` crate.
    Syntax(String),
}

impl Entry {
    /// Reads an entry.
    ///
    /// Errors: the first problem, with its place.
    pub fn parse(text: &str) -> Result<Entry, EntryError> {
        Ok(Entry { program: program(text)?, text: text.to_owned() })
    }
}

pub(crate) fn program(text: &str) -> Result<Program, EntryError> {
    let reader = ron::Options::default()
        .with_default_extension(Extensions::IMPLICIT_SOME)
        .with_recursion_limit(DEPTH_MAX);
    let program: Program = reader.from_str(text).map_err(|error| located(text, error))?;
    let is_unnamed = |own: &Program| own.repositories.is_empty();
    if is_unnamed(&program) || program.variants.iter().any(is_unnamed) {
        let place = if is_unnamed(&program) { "(" } else { "variants" };
        let offset = offset_in_code(text, place);
        return Err(EntryError { offset, problem: Problem::MissingField("repositories") });
    }
    let at = |name: &String, problem: fn(String) -> Problem| EntryError {
        offset: offset_in_code(text, &format!("{name:?}")),
        problem: problem(name.clone()),
    };
    if let Some(name) = program.repositories.iter().find(|name| !is_repository(name)) {
        return Err(at(name, Problem::BadRepository));
    }
    for variant in &program.variants {
        let is_stray =
            |name: &&String| !program.repositories.has(name) || !variant.variants.is_empty();
        if let Some(name) = variant.repositories.iter().find(is_stray) {
            return Err(at(name, Problem::BadVariant));
        }
    }
    Ok(program)
}

/// Whether a name can match: one with a registry, `library/` or a tag never would.
fn is_repository(pattern: &str) -> bool {
    let name = pattern.strip_prefix('*').unwrap_or(pattern);
    let name = name.strip_suffix('*').unwrap_or(name);
    let is_plain = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'_' | b'-' | b'/');
    let is_after_registry = BEHIND_A_REGISTRY.iter().any(|own| name.starts_with(own));
    !pattern.is_empty()
        && name.bytes().all(is_plain)
        && (is_after_registry || crate::reference::repository(name) == name)
}

/// Owners that look like a registry: `gcr.io/google.com/cloudsdktool/cloud-sdk`.
const BEHIND_A_REGISTRY: [&str; 1] = ["google.com/"];

/// Where a word first stands outside of a comment line.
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

fn located(text: &str, SpannedError { code, span }: SpannedError) -> EntryError {
    let mut lines = text.split_inclusive('\n');
    let start: usize = lines.by_ref().take(span.start.line.saturating_sub(1)).map(str::len).sum();
    let before = lines.next().unwrap_or_default().chars().take(span.start.col.saturating_sub(1));
    let offset = start + before.map(char::len_utf8).sum::<usize>();
    let problem = if let Error::NoSuchStructField { expected, found, .. }
    | Error::NoSuchEnumVariant { expected, found, .. } = code
    {
        Problem::UnknownName(found, expected)
    } else if let Error::MissingStructField { field, .. } = code {
        Problem::MissingField(field)
    } else {
        let words = code.to_string();
        let range = words.strip_prefix(BAD_RANGE).map(str::to_owned);
        range.map_or(Problem::Syntax(words), Problem::BadVersions)
    };
    EntryError { offset, problem }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_entry_is_refused_at_the_line_of_its_mistake() {
        for (field, wanted) in [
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
            let error = Entry::parse(&text).expect_err(field);
            assert!(format!("{:?}", error.problem).starts_with(wanted), "{field}: {error:?}");
            assert_eq!(text[..error.offset].matches('\n').count(), 3, "{field}");
        }
    }

    #[test]
    fn a_repository_that_could_never_match_is_refused() {
        let problem = |name: &str| Entry::parse(&format!("(repositories: [{name:?}])")).err();
        for name in ["shop/web:1", "quay.io/shop/web", "library/nginx", "a*b", "Shop/web", ""] {
            let wanted = Problem::BadRepository(name.to_owned());
            assert_eq!(problem(name).map(|own| own.problem), Some(wanted));
        }
        for name in ["web", "shop/*", "*/web", "*web*", "rocket.chat"] {
            assert_eq!(problem(name), None);
        }
    }

    #[test]
    fn deep_nesting_is_an_error() {
        assert!(Entry::parse(&"(variants: [".repeat(10_000)).is_err());
    }
}
