//! CEL's semantic version library: `semver('1.2.3').isLessThan(semver('2.0.0'))`.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/semverlib.go.

use std::cmp::Ordering;

use semver::Version;

use super::evaluate::EvalResult;
use super::opaque_values::OpaqueValue;
use super::value::Value;

/// Parses a semantic version.
///
/// Source: blang/semver:v4/semver.go `Parse`.
fn parse_version(text: &str) -> Result<Version, String> {
    if text.is_empty() {
        return Err("Version string empty".to_owned());
    }
    let mut parts = text.splitn(3, '.');
    let (Some(major), Some(minor), Some(rest)) = (parts.next(), parts.next(), parts.next()) else {
        return Err("No Major.Minor.Patch elements found".to_owned());
    };
    let patch = rest.split(['-', '+']).next().unwrap_or("");
    for (name, part) in [("Major", major), ("Minor", minor), ("Patch", patch)] {
        if !part.bytes().all(|byte| byte.is_ascii_digit()) {
            let name = name.to_lowercase();
            return Err(format!("Invalid character(s) found in {name} number {part:?}"));
        }
        if part.len() > 1 && part.starts_with('0') {
            return Err(format!("{name} number must not contain leading zeroes {part:?}"));
        }
    }
    Version::parse(text).map_err(|error| error.to_string())
}

/// Normalizes and parses a version: `v1.2` becomes 1.2.0, and `01.2.3` becomes 1.2.3.
fn parse_tolerant(text: &str) -> Result<Version, String> {
    let text = text.strip_prefix('v').unwrap_or(text);
    let mut parts: Vec<String> = text.splitn(3, '.').map(str::to_owned).collect();
    for part in parts.iter_mut().filter(|part| part.len() > 1) {
        let rest = part.trim_start_matches('0');
        let is_number = rest.starts_with(|ch: char| ch.is_ascii_digit());
        *part = format!("{}{rest}", if is_number { "" } else { "0" });
    }
    if parts.len() < 3 && parts.last().is_some_and(|part| part.contains(['+', '-'])) {
        return Err("short version cannot contain PreRelease/Build meta data".to_owned());
    }
    parts.resize(parts.len().max(3), "0".to_owned());
    parse_version(&parts.join("."))
}

/// Calls a semver function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let parse = |text: &str, rest: &[Value]| match rest {
        [] | [Value::Bool(false)] => Some(parse_version(text)),
        [Value::Bool(true)] => Some(parse_tolerant(text)),
        _ => None,
    };
    match (name, args) {
        ("semver", [Value::Text(text), rest @ ..]) => {
            Some(parse(text, rest)?.map(|version| OpaqueValue::Semver(version).into()))
        }
        ("isSemver", [Value::Text(text), rest @ ..]) => {
            Some(Ok(Value::Bool(parse(text, rest)?.is_ok())))
        }
        (_, [Value::Special(opaque), rest @ ..]) => {
            let OpaqueValue::Semver(version) = &**opaque else { return None };
            let number = |part: u64| Value::Int(i64::try_from(part).unwrap_or(i64::MAX));
            Some(Ok(match (name, rest) {
                ("major", []) => number(version.major),
                ("minor", []) => number(version.minor),
                ("patch", []) => number(version.patch),
                (_, [Value::Special(other)]) => {
                    let OpaqueValue::Semver(other) = &**other else { return None };
                    let order = version.cmp_precedence(other);
                    match name {
                        "isGreaterThan" => Value::Bool(order == Ordering::Greater),
                        "isLessThan" => Value::Bool(order == Ordering::Less),
                        "compareTo" => Value::Int(order as i64),
                        _ => return None,
                    }
                }
                _ => return None,
            }))
        }
        _ => None,
    }
}
