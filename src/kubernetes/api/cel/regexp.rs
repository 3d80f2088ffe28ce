//! Regular expressions in Go's RE2 syntax: `object.metadata.name.matches('^[a-z]+$')`.
//!
//! Source: golang/go:src/regexp/syntax/parse.go; kubernetes/apiserver:pkg/cel/library/regex.go.

mod re2_to_regex_lite;

use std::cell::Cell;
use std::sync::Arc;

use regex_lite::Regex;

use super::evaluate::EvalResult;
use super::value::Value;
use crate::kernel::OrderedMap;

/// Compiles a regular expression in RE2 syntax.
///
/// Errors: the pattern is invalid or uses an unsimulated feature; see [`is_unsimulated_regex_error`].
pub fn compile_regex(text: &str) -> Result<Regex, String> {
    let Some(source) = re2_to_regex_lite::translate(text)? else {
        return Err("classes of Unicode are not simulated".to_owned());
    };
    // The pattern is valid in Go, so an error here means that it is too large.
    Regex::new(&source).map_err(|error| format!("not simulated: {error}"))
}

const CACHE_CAPACITY: usize = 100;

type CompiledRegex = Result<Arc<Regex>, String>;

/// Caches compiled patterns during one evaluation, because loops reuse them.
#[derive(Default)]
pub(super) struct RegexCache(Cell<OrderedMap<Arc<str>, CompiledRegex>>);

impl RegexCache {
    /// Returns the cached pattern, compiling it on first use.
    ///
    /// Errors: see [`compile_regex`].
    fn get(&self, text: &Arc<str>) -> CompiledRegex {
        let mut cache = self.0.take();
        if cache.len() >= CACHE_CAPACITY && !cache.contains_key(text) {
            cache.clear();
        }
        let regex =
            cache.entry(text.clone()).or_insert_with(|| compile_regex(text).map(Arc::new)).clone();
        self.0.set(cache);
        regex
    }
}

/// Whether the error was caused by a pattern that is valid in Go but not simulated, such as one that uses
/// Unicode classes.
pub fn is_unsimulated_regex_error(error: &str) -> bool {
    !error.starts_with(re2_to_regex_lite::ERROR_PREFIX)
}

/// Calls a regular expression function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value], cache: &RegexCache) -> Option<EvalResult> {
    let [Value::Text(input), Value::Text(text), rest @ ..] = args else { return None };
    let max = match (name, rest) {
        ("matches" | "find" | "findAll", []) => usize::MAX,
        // A negative limit means no limit.
        ("findAll", [Value::Int(max)]) => usize::try_from(*max).unwrap_or(usize::MAX),
        _ => return None,
    };
    Some(cache.get(text).map(|pattern| match name {
        "matches" => Value::Bool(pattern.is_match(input)),
        "find" => Value::text(pattern.find(input).map_or("", |found| found.as_str())),
        _ => {
            let found = pattern.find_iter(input).take(max);
            Value::list(found.map(|found| Value::text(found.as_str())).collect())
        }
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_like_go() {
        for (text, matching, other) in [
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
            let regex = compile_regex(text).expect(text);
            assert!(regex.is_match(matching) && !regex.is_match(other), "{text}");
        }
    }

    #[test]
    fn invalid_patterns_return_go_errors() {
        for (text, expected) in [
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
            let error = compile_regex(text).err();
            assert_eq!(error, Some(format!("error parsing regexp: {expected}")), "{text}");
        }
        for text in [r"^\pL+$", r"[\p{Greek}a]", r"\P{^Lu}"] {
            assert!(
                compile_regex(text).is_err_and(|error| is_unsimulated_regex_error(&error)),
                "{text}"
            );
        }
    }
}
