//! The signatures of functions and operators: `(list(A)) -> int` is called as `size(x)`, and
//! `list(A).() -> int` as `x.size()`. `A` and `B` stand for any type, the same one within a line.
//!
//! Simplified: the functions of `authorizer` are not listed; what they give counts as `dyn`.
//! Source: google/cel-go:common/stdlib/standard.go, cel/library.go, ext/{lists,sets,strings}.go;
//! kubernetes/apiserver:pkg/cel/library.

use std::sync::Arc;

use super::named_formats;
use super::types::{CelType, Found};

/// The signatures of one function: its overloads.
type Ways = &'static [&'static str];

const ORDER: Ways = &[
    "(bool, bool) -> bool",
    "(int, int) -> bool",
    "(int, double) -> bool",
    "(int, uint) -> bool",
    "(uint, uint) -> bool",
    "(uint, double) -> bool",
    "(uint, int) -> bool",
    "(double, double) -> bool",
    "(double, int) -> bool",
    "(double, uint) -> bool",
    "(string, string) -> bool",
    "(bytes, bytes) -> bool",
    "(timestamp, timestamp) -> bool",
    "(duration, duration) -> bool",
];
const PRODUCT: Ways = &["(double, double) -> double", "(int, int) -> int", "(uint, uint) -> uint"];
const UTMOST: Ways = &[
    "list(int).() -> int",
    "list(uint).() -> uint",
    "list(double).() -> double",
    "list(bool).() -> bool",
    "list(duration).() -> duration",
    "list(timestamp).() -> timestamp",
    "list(string).() -> string",
    "list(bytes).() -> bytes",
];
const SIZE: Ways = &[
    "(bytes) -> int",
    "bytes.() -> int",
    "(list(A)) -> int",
    "list(A).() -> int",
    "(map(A, B)) -> int",
    "map(A, B).() -> int",
    "(string) -> int",
    "string.() -> int",
];
const DATE: Ways = &["timestamp.() -> int", "timestamp.(string) -> int"];
const CLOCK: Ways = &["timestamp.() -> int", "timestamp.(string) -> int", "duration.() -> int"];
const IS_TEXT: Ways = &["(string) -> bool"];
const IN_TEXT: Ways = &["string.(string) -> bool"];
const OF_TEXT: Ways = &["string.() -> string"];
const PLACE: Ways =
    &["string.(string) -> int", "string.(string, int) -> int", "list(A).(A) -> int"];
const OF_URL: Ways = &["kubernetes.URL.() -> string"];
const OF_IP: Ways = &["net.IP.() -> bool"];
const OF_VERSION: Ways = &["kubernetes.Semver.() -> int"];
const SETS: Ways = &["(list(A), list(A)) -> bool"];
const COMPARED: Ways = &[
    "kubernetes.Quantity.(kubernetes.Quantity) -> bool",
    "kubernetes.Semver.(kubernetes.Semver) -> bool",
];
const CALCULATED: Ways = &[
    "kubernetes.Quantity.(kubernetes.Quantity) -> kubernetes.Quantity",
    "kubernetes.Quantity.(int) -> kubernetes.Quantity",
];

/// Operators, by the names that the parser gives them.
const OPERATORS: &[(&str, Ways)] = &[
    ("_==_", &["(A, A) -> bool"]),
    ("_!=_", &["(A, A) -> bool"]),
    ("_<_", ORDER),
    ("_<=_", ORDER),
    ("_>_", ORDER),
    ("_>=_", ORDER),
    (
        "_+_",
        &[
            "(bytes, bytes) -> bytes",
            "(double, double) -> double",
            "(duration, duration) -> duration",
            "(duration, timestamp) -> timestamp",
            "(timestamp, duration) -> timestamp",
            "(int, int) -> int",
            "(list(A), list(A)) -> list(A)",
            "(string, string) -> string",
            "(uint, uint) -> uint",
        ],
    ),
    (
        "_-_",
        &[
            "(double, double) -> double",
            "(duration, duration) -> duration",
            "(int, int) -> int",
            "(timestamp, duration) -> timestamp",
            "(timestamp, timestamp) -> duration",
            "(uint, uint) -> uint",
        ],
    ),
    ("_*_", PRODUCT),
    ("_/_", PRODUCT),
    ("_%_", &["(int, int) -> int", "(uint, uint) -> uint"]),
    ("-_", &["(double) -> double", "(int) -> int"]),
    ("!_", &["(bool) -> bool"]),
    ("@not_strictly_false", &["(bool) -> bool"]),
    ("_?_:_", &["(bool, A, A) -> A"]),
    ("@in", &["(A, list(A)) -> bool", "(A, map(A, B)) -> bool"]),
    (
        "_[_]",
        &[
            "(list(A), int) -> A",
            "(map(A, B), A) -> B",
            "(optional_type(list(A)), int) -> optional_type(A)",
            "(optional_type(map(A, B)), A) -> optional_type(B)",
        ],
    ),
    (
        "_[?_]",
        &[
            "(list(A), int) -> optional_type(A)",
            "(optional_type(list(A)), int) -> optional_type(A)",
            "(map(A, B), A) -> optional_type(B)",
            "(optional_type(map(A, B)), A) -> optional_type(B)",
        ],
    ),
];

/// Functions and methods, by name.
const FUNCTIONS: &[(&str, Ways)] = &[
    ("add", CALCULATED),
    ("asApproximateFloat", &["kubernetes.Quantity.() -> double"]),
    ("asInteger", &["kubernetes.Quantity.() -> int"]),
    ("bool", &["(bool) -> bool", "(string) -> bool"]),
    ("bytes", &["(bytes) -> bytes", "(string) -> bytes"]),
    ("charAt", &["string.(int) -> string"]),
    ("cidr", &["(string) -> net.CIDR"]),
    (
        "compareTo",
        &[
            "kubernetes.Quantity.(kubernetes.Quantity) -> int",
            "kubernetes.Semver.(kubernetes.Semver) -> int",
        ],
    ),
    ("contains", IN_TEXT),
    ("containsCIDR", &["net.CIDR.(string) -> bool", "net.CIDR.(net.CIDR) -> bool"]),
    ("containsIP", &["net.CIDR.(string) -> bool", "net.CIDR.(net.IP) -> bool"]),
    ("distinct", &["list(A).() -> list(A)"]),
    (
        "double",
        &["(double) -> double", "(int) -> double", "(string) -> double", "(uint) -> double"],
    ),
    ("duration", &["(duration) -> duration", "(string) -> duration"]),
    ("dyn", &["(A) -> dyn"]),
    ("endsWith", IN_TEXT),
    ("family", &["net.IP.() -> int"]),
    ("find", &["string.(string) -> string"]),
    ("findAll", &["string.(string) -> list(string)", "string.(string, int) -> list(string)"]),
    ("first", &["list(A).() -> optional_type(A)"]),
    ("flatten", &["list(list(A)).() -> list(A)", "list(dyn).(int) -> list(dyn)"]),
    ("format", &["string.(list(dyn)) -> string"]),
    ("format.named", &["(string) -> optional_type(kubernetes.NamedFormat)"]),
    ("getDate", DATE),
    ("getDayOfMonth", DATE),
    ("getDayOfWeek", DATE),
    ("getDayOfYear", DATE),
    ("getEscapedPath", OF_URL),
    ("getFullYear", DATE),
    ("getHost", OF_URL),
    ("getHostname", OF_URL),
    ("getHours", CLOCK),
    ("getMilliseconds", CLOCK),
    ("getMinutes", CLOCK),
    ("getMonth", DATE),
    ("getPort", OF_URL),
    ("getQuery", &["kubernetes.URL.() -> map(string, list(string))"]),
    ("getScheme", OF_URL),
    ("getSeconds", CLOCK),
    ("hasValue", &["optional_type(A).() -> bool"]),
    ("indexOf", PLACE),
    (
        "int",
        &[
            "(int) -> int",
            "(double) -> int",
            "(duration) -> int",
            "(string) -> int",
            "(timestamp) -> int",
            "(uint) -> int",
        ],
    ),
    ("ip", &["(string) -> net.IP", "net.CIDR.() -> net.IP"]),
    ("ip.isCanonical", IS_TEXT),
    ("isCIDR", IS_TEXT),
    ("isGlobalUnicast", OF_IP),
    ("isGreaterThan", COMPARED),
    ("isIP", IS_TEXT),
    ("isInteger", &["kubernetes.Quantity.() -> bool"]),
    ("isLessThan", COMPARED),
    ("isLinkLocalMulticast", OF_IP),
    ("isLinkLocalUnicast", OF_IP),
    ("isLoopback", OF_IP),
    ("isQuantity", IS_TEXT),
    ("isSemver", &["(string) -> bool", "(string, bool) -> bool"]),
    (
        "isSorted",
        &[
            "list(int).() -> bool",
            "list(uint).() -> bool",
            "list(double).() -> bool",
            "list(bool).() -> bool",
            "list(duration).() -> bool",
            "list(timestamp).() -> bool",
            "list(string).() -> bool",
            "list(bytes).() -> bool",
        ],
    ),
    ("isURL", IS_TEXT),
    ("isUnspecified", OF_IP),
    ("join", &["list(string).() -> string", "list(string).(string) -> string"]),
    ("jsonpatch.escapeKey", &["(string) -> string"]),
    ("last", &["list(A).() -> optional_type(A)"]),
    ("lastIndexOf", PLACE),
    ("lists.range", &["(int) -> list(int)"]),
    ("lowerAscii", OF_TEXT),
    ("major", OF_VERSION),
    ("masked", &["net.CIDR.() -> net.CIDR"]),
    ("matches", &["(string, string) -> bool", "string.(string) -> bool"]),
    ("max", UTMOST),
    ("min", UTMOST),
    ("minor", OF_VERSION),
    ("optional.none", &["() -> optional_type(A)"]),
    ("optional.of", &["(A) -> optional_type(A)"]),
    ("optional.ofNonZeroValue", &["(A) -> optional_type(A)"]),
    ("optional.unwrap", &["(list(optional_type(A))) -> list(A)"]),
    ("or", &["optional_type(A).(optional_type(A)) -> optional_type(A)"]),
    ("orValue", &["optional_type(A).(A) -> A"]),
    ("patch", OF_VERSION),
    ("prefixLength", &["net.CIDR.() -> int"]),
    ("quantity", &["(string) -> kubernetes.Quantity"]),
    ("replace", &["string.(string, string) -> string", "string.(string, string, int) -> string"]),
    ("reverse", &["list(A).() -> list(A)", "string.() -> string"]),
    ("semver", &["(string) -> kubernetes.Semver", "(string, bool) -> kubernetes.Semver"]),
    ("sets.contains", SETS),
    ("sets.equivalent", SETS),
    ("sets.intersects", SETS),
    ("sign", &["(kubernetes.Quantity) -> int", "kubernetes.Quantity.() -> int"]),
    ("size", SIZE),
    ("slice", &["list(A).(int, int) -> list(A)"]),
    ("sort", &["list(A).() -> list(A)"]),
    ("split", &["string.(string) -> list(string)", "string.(string, int) -> list(string)"]),
    ("startsWith", IN_TEXT),
    (
        "string",
        &[
            "(string) -> string",
            "(bool) -> string",
            "(bytes) -> string",
            "(double) -> string",
            "(duration) -> string",
            "(int) -> string",
            "(timestamp) -> string",
            "(uint) -> string",
            "(net.IP) -> string",
            "(net.CIDR) -> string",
        ],
    ),
    ("strings.quote", &["(string) -> string"]),
    ("sub", CALCULATED),
    ("substring", &["string.(int) -> string", "string.(int, int) -> string"]),
    (
        "sum",
        &[
            "list(int).() -> int",
            "list(uint).() -> uint",
            "list(double).() -> double",
            "list(duration).() -> duration",
        ],
    ),
    ("timestamp", &["(timestamp) -> timestamp", "(int) -> timestamp", "(string) -> timestamp"]),
    ("trim", OF_TEXT),
    ("type", &["(A) -> type"]),
    ("uint", &["(uint) -> uint", "(double) -> uint", "(int) -> uint", "(string) -> uint"]),
    ("unwrapOpt", &["list(optional_type(A)).() -> list(A)"]),
    ("upperAscii", OF_TEXT),
    ("url", &["(string) -> kubernetes.URL"]),
    ("validate", &["kubernetes.NamedFormat.(string) -> optional_type(list(string))"]),
    ("value", &["optional_type(A).() -> A"]),
];

/// The signatures of a function or operator; none when it is not listed.
pub(super) fn ways(name: &str) -> Option<Ways> {
    let found = OPERATORS.iter().chain(FUNCTIONS).find(|(own, _)| *own == name);
    let format = || named_formats::named(name).map(|_| &["() -> kubernetes.NamedFormat"][..]);
    found.map(|(_, ways)| *ways).or_else(format)
}

/// One signature, read.
pub(super) struct Way<F> {
    pub(super) is_method: bool,
    /// The target of a method is the first.
    pub(super) takes: Vec<CelType<F>>,
    pub(super) gives: CelType<F>,
}

impl<F: Copy + PartialEq> Way<F> {
    /// Reads a line of the lists above.
    pub(super) fn read(line: &'static str, found: &mut Found<F>) -> Way<F> {
        let open = [found.open(), found.open()];
        let (takes, gives) = line.split_once(" -> ").unwrap_or((line, "dyn"));
        let (target, args) = match takes.split_once(".(") {
            Some((target, args)) => (Some(target), args),
            None => (None, takes.strip_prefix('(').unwrap_or(takes)),
        };
        let args = parts(args.strip_suffix(')').unwrap_or(args));
        let takes = target.into_iter().chain(args).map(|own| named(own, &open)).collect();
        Way { is_method: target.is_some(), takes, gives: named(gives, &open) }
    }
}

/// What stands between commas that are not in brackets.
fn parts(text: &'static str) -> Vec<&'static str> {
    let (mut all, mut depth, mut start) = (Vec::new(), 0, 0);
    for (place, letter) in text.char_indices() {
        match letter {
            '(' => depth += 1,
            ')' => depth -= 1,
            ',' if depth == 0 => {
                all.push(text[start..place].trim());
                start = place + 1;
            }
            _ => {}
        }
    }
    all.push(text[start..].trim());
    all.retain(|own| !own.is_empty());
    all
}

fn named<F: Copy + PartialEq>(text: &'static str, open: &[CelType<F>; 2]) -> CelType<F> {
    match text {
        "A" => return open[0].clone(),
        "B" => return open[1].clone(),
        "dyn" => return CelType::Dyn,
        "type" => return CelType::Type,
        _ => {}
    }
    let Some((outer, inner)) = text.strip_suffix(')').and_then(|own| own.split_once('(')) else {
        return CelType::Plain(text);
    };
    let mut inner = parts(inner).into_iter().map(|own| Arc::new(named(own, open)));
    match (outer, inner.next(), inner.next()) {
        ("list", Some(item), None) => CelType::List(item),
        ("optional_type", Some(own), None) => CelType::Optional(own),
        ("map", Some(key), Some(value)) => CelType::Map(key, value),
        _ => CelType::Dyn,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_can_be_read() {
        for (name, ways) in OPERATORS.iter().chain(FUNCTIONS) {
            for line in *ways {
                let mut found = Found::<()>::new();
                let way = Way::read(line, &mut found);
                let takes: Vec<String> = way.takes.iter().map(ToString::to_string).collect();
                let (target, args) = takes.split_at(usize::from(way.is_method));
                let target: String = target.iter().map(|own| format!("{own}.")).collect();
                let said = format!("{target}({}) -> {}", args.join(", "), way.gives);
                // What is open is shown as `dyn`.
                assert_eq!(said, line.replace(['A', 'B'], "dyn"), "{name}");
            }
        }
    }
}
