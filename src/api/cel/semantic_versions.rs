//! CEL's semantic version library: `semver('1.2.3').isLessThan(semver('2.0.0'))`.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/semverlib.go.

use std::cmp::Ordering;

use semver::Version;

use super::evaluate::Outcome;
use super::opaque_values::Special;
use super::value::Value;

/// Reads a version.
///
/// Errors: why it is none.
/// Source: blang/semver:v4/semver.go `Parse`.
fn read(text: &str) -> Result<Version, String> {
    if text.is_empty() {
        return Err("Version string empty".to_owned());
    }
    let mut parts = text.splitn(3, '.');
    let (Some(major), Some(minor), Some(rest)) = (parts.next(), parts.next(), parts.next()) else {
        return Err("No Major.Minor.Patch elements found".to_owned());
    };
    let patch = rest.split(['-', '+']).next().unwrap_or("");
    for (name, part) in [("Major", major), ("Minor", minor), ("Patch", patch)] {
        if !part.bytes().all(|own| own.is_ascii_digit()) {
            let name = name.to_lowercase();
            return Err(format!("Invalid character(s) found in {name} number {part:?}"));
        }
        if part.len() > 1 && part.starts_with('0') {
            return Err(format!("{name} number must not contain leading zeroes {part:?}"));
        }
    }
    Version::parse(text).map_err(|why| why.to_string())
}

/// Makes a version of what people write: `v1.2` is 1.2.0, `01.2.3` is 1.2.3.
///
/// Errors: it is none even so.
fn read_tolerantly(text: &str) -> Result<Version, String> {
    let text = text.strip_prefix('v').unwrap_or(text);
    let mut parts: Vec<String> = text.splitn(3, '.').map(str::to_owned).collect();
    for part in parts.iter_mut().filter(|own| own.len() > 1) {
        let rest = part.trim_start_matches('0');
        let is_number = rest.starts_with(|own: char| own.is_ascii_digit());
        *part = format!("{}{rest}", if is_number { "" } else { "0" });
    }
    if parts.len() < 3 && parts.last().is_some_and(|own| own.contains(['+', '-'])) {
        return Err("short version cannot contain PreRelease/Build meta data".to_owned());
    }
    parts.resize(parts.len().max(3), "0".to_owned());
    read(&parts.join("."))
}

/// Calls a function about versions; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let found = |text: &str, rest: &[Value]| match rest {
        [] | [Value::Bool(false)] => Some(read(text)),
        [Value::Bool(true)] => Some(read_tolerantly(text)),
        _ => None,
    };
    match (name, args) {
        ("semver", [Value::Text(text), rest @ ..]) => {
            Some(found(text, rest)?.map(|own| Special::Semver(own).into()))
        }
        ("isSemver", [Value::Text(text), rest @ ..]) => {
            Some(Ok(Value::Bool(found(text, rest)?.is_ok())))
        }
        (_, [Value::Special(own), rest @ ..]) => {
            let Special::Semver(own) = &**own else { return None };
            let number = |own: u64| Value::Int(i64::try_from(own).unwrap_or(i64::MAX));
            Some(Ok(match (name, rest) {
                ("major", []) => number(own.major),
                ("minor", []) => number(own.minor),
                ("patch", []) => number(own.patch),
                (_, [Value::Special(other)]) => {
                    let Special::Semver(other) = &**other else { return None };
                    let order = own.cmp_precedence(other);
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
