//! Regular expressions in Go's RE2 syntax: `object.metadata.name.matches('^[a-z]+$')`.
//!
//! Source: golang/go:src/regexp/syntax/parse.go; kubernetes/apiserver:pkg/cel/library/regex.go.

mod re2_to_regex_lite;

use std::cell::Cell;
use std::sync::Arc;

use regex_lite::Regex;

use super::evaluate::Outcome;
use super::value::Value;
use crate::kernel::OrderedMap;

/// Reads a pattern.
///
/// Errors: what is wrong with it, or what of it is not simulated, see [`is_beyond`].
pub fn pattern(text: &str) -> Result<Regex, String> {
    let Some(own) = re2_to_regex_lite::translated(text)? else {
        return Err("classes of Unicode are not simulated".to_owned());
    };
    // Go can read it; so it is only too large here.
    Regex::new(&own).map_err(|why| format!("not simulated: {why}"))
}

/// So many patterns are kept.
const KEPT_MAX: usize = 100;

/// A pattern as it was read, or why it cannot be.
type Read = Result<Arc<Regex>, String>;

/// The patterns that one expression has read: a loop needs them again and again.
#[derive(Default)]
pub(super) struct Patterns(Cell<OrderedMap<Arc<str>, Read>>);

impl Patterns {
    /// Reads a pattern, if it is a new one.
    ///
    /// Errors: see [`pattern`].
    fn get(&self, text: &Arc<str>) -> Read {
        let mut all = self.0.take();
        if all.len() >= KEPT_MAX && !all.contains_key(text) {
            all.clear();
        }
        let found = all.entry(text.clone()).or_insert_with(|| pattern(text).map(Arc::new)).clone();
        self.0.set(all);
        found
    }
}

/// Whether a pattern fails only here: Go can read classes of Unicode.
#[must_use]
pub fn is_beyond(why: &str) -> bool {
    !why.starts_with(re2_to_regex_lite::FAILED)
}

/// Calls a function that searches a text; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value], known: &Patterns) -> Option<Outcome> {
    let [Value::Text(own), Value::Text(text), rest @ ..] = args else { return None };
    let most = match (name, rest) {
        ("matches" | "find" | "findAll", []) => usize::MAX,
        // Below 0 there is no end.
        ("findAll", [Value::Int(most)]) => usize::try_from(*most).unwrap_or(usize::MAX),
        _ => return None,
    };
    Some(known.get(text).map(|pattern| match name {
        "matches" => Value::Bool(pattern.is_match(own)),
        "find" => Value::text(pattern.find(own).map_or("", |found| found.as_str())),
        _ => {
            let found = pattern.find_iter(own).take(most);
            Value::list(found.map(|found| Value::text(found.as_str())).collect())
        }
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_are_read_as_go_reads_them() {
        for (text, fitting, other) in [
            (r"^[\w-.:/]+$", "a-b.c:/", "a b"),
            (r"^[a-z\d-_]+$", "a-1_", "a+"),
            ("^{a}{2}$", "{a}}", "a"),
            ("^a{,2}$", "a{,2}", "aa"),
            (r"^\Qa.b*\E$", "a.b*", "axb"),
            (r"^\101\x42\x{43}\_$", "ABC_", "abc"),
            ("^[[a]&&~~]+$", "[&&~~]", "b"),
            ("^[]a]+$", "]a", "b"),
            ("^[^]a]+$", "bc", "]"),
            ("^[[:alpha:]-]+$", "a-b", "1"),
            ("(?ii)^(?P<1>AB|cd){1,2}$", "abCD", "ac"),
            (r"^\s\S$", " a", "\u{b}a"),
            ("^(a|b|)?c{0,2}$", "bcc", "bccc"),
            ("^a(?)b$", "ab", "a"),
        ] {
            let own = pattern(text).expect(text);
            assert!(own.is_match(fitting) && !own.is_match(other), "{text}");
        }
    }

    #[test]
    fn only_what_go_refuses_is_an_error() {
        for (text, wanted) in [
            ("x++", "invalid nested repetition operator: `++`"),
            ("ax*{2}?b", "invalid nested repetition operator: `*{2}?`"),
            ("*", "missing argument to repetition operator: `*`"),
            ("a|+?", "missing argument to repetition operator: `+?`"),
            ("a{2,1}", "invalid repeat count: `{2,1}`"),
            ("(a{100}){11}", "invalid repeat count: `{11}`"),
            (")", "unexpected ): `)`"),
            ("(a", "missing closing ): `(a`"),
            ("a[b", "missing closing ]: `[b`"),
            ("[z-a]", "invalid character class range: `z-a`"),
            ("[[:word]:]", "invalid character class range: `[:word]:]`"),
            (r"\p{L", r"invalid character class range: `\p{L`"),
            (r"\pX", r"invalid character class range: `\pX`"),
            ("(?=a)", "invalid or unsupported Perl syntax: `(?=`"),
            ("(?<=a)", "invalid named capture: `(?<=a)`"),
            (r"(a)\1", r"invalid escape sequence: `\1`"),
            (r"\Z", r"invalid escape sequence: `\Z`"),
            (r"\x{}", r"invalid escape sequence: `\x{}`"),
            ("a\\", "trailing backslash at end of expression: ``"),
        ] {
            let why = pattern(text).err();
            assert_eq!(why, Some(format!("error parsing regexp: {wanted}")), "{text}");
        }
        for text in [r"^\pL+$", r"[\p{Greek}a]", r"\P{^Lu}"] {
            assert!(pattern(text).is_err_and(|why| is_beyond(&why)), "{text}");
        }
    }
}
