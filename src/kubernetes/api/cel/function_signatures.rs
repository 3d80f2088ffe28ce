//! The signatures of functions and operators: `(list(A)) -> int` is called as `size(x)`, and
//! `list(A).() -> int` as `x.size()`. `A` and `B` stand for any type, the same one within a line.
//!
//! Simplified: the `authorizer` functions are not listed, and their result type is `dyn`.
//! Source: google/cel-go:common/stdlib/standard.go, cel/library.go, ext/{lists,sets,strings}.go;
//! kubernetes/apiserver:pkg/cel/library.

use std::sync::Arc;

use super::named_formats;
use super::types::{CelType, TypeBindings};

/// The signatures of one function.
type Overloads = &'static [&'static str];

const ORDERING: Overloads = &[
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
const MUL_DIV: Overloads =
    &["(double, double) -> double", "(int, int) -> int", "(uint, uint) -> uint"];
const MIN_MAX: Overloads = &[
    "list(int).() -> int",
    "list(uint).() -> uint",
    "list(double).() -> double",
    "list(bool).() -> bool",
    "list(duration).() -> duration",
    "list(timestamp).() -> timestamp",
    "list(string).() -> string",
    "list(bytes).() -> bytes",
];
const SIZE: Overloads = &[
    "(bytes) -> int",
    "bytes.() -> int",
    "(list(A)) -> int",
    "list(A).() -> int",
    "(map(A, B)) -> int",
    "map(A, B).() -> int",
    "(string) -> int",
    "string.() -> int",
];
const DATE_GETTER: Overloads = &["timestamp.() -> int", "timestamp.(string) -> int"];
const TIME_GETTER: Overloads =
    &["timestamp.() -> int", "timestamp.(string) -> int", "duration.() -> int"];
const STRING_CHECK: Overloads = &["(string) -> bool"];
const SUBSTRING_CHECK: Overloads = &["string.(string) -> bool"];
const STRING_TRANSFORM: Overloads = &["string.() -> string"];
const INDEX_OF: Overloads =
    &["string.(string) -> int", "string.(string, int) -> int", "list(A).(A) -> int"];
const URL_GETTER: Overloads = &["kubernetes.URL.() -> string"];
const IP_CHECK: Overloads = &["net.IP.() -> bool"];
const SEMVER_GETTER: Overloads = &["kubernetes.Semver.() -> int"];
const SETS: Overloads = &["(list(A), list(A)) -> bool"];
const COMPARE_METHOD: Overloads = &[
    "kubernetes.Quantity.(kubernetes.Quantity) -> bool",
    "kubernetes.Semver.(kubernetes.Semver) -> bool",
];
const QUANTITY_ARITHMETIC: Overloads = &[
    "kubernetes.Quantity.(kubernetes.Quantity) -> kubernetes.Quantity",
    "kubernetes.Quantity.(int) -> kubernetes.Quantity",
];

/// Operator overloads, keyed by the parser's operator name.
const OPERATORS: &[(&str, Overloads)] = &[
    ("_==_", &["(A, A) -> bool"]),
    ("_!=_", &["(A, A) -> bool"]),
    ("_<_", ORDERING),
    ("_<=_", ORDERING),
    ("_>_", ORDERING),
    ("_>=_", ORDERING),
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
    ("_*_", MUL_DIV),
    ("_/_", MUL_DIV),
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
const FUNCTIONS: &[(&str, Overloads)] = &[
    ("add", QUANTITY_ARITHMETIC),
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
    ("contains", SUBSTRING_CHECK),
    ("containsCIDR", &["net.CIDR.(string) -> bool", "net.CIDR.(net.CIDR) -> bool"]),
    ("containsIP", &["net.CIDR.(string) -> bool", "net.CIDR.(net.IP) -> bool"]),
    ("distinct", &["list(A).() -> list(A)"]),
    (
        "double",
        &["(double) -> double", "(int) -> double", "(string) -> double", "(uint) -> double"],
    ),
    ("duration", &["(duration) -> duration", "(string) -> duration"]),
    ("dyn", &["(A) -> dyn"]),
    ("endsWith", SUBSTRING_CHECK),
    ("family", &["net.IP.() -> int"]),
    ("find", &["string.(string) -> string"]),
    ("findAll", &["string.(string) -> list(string)", "string.(string, int) -> list(string)"]),
    ("first", &["list(A).() -> optional_type(A)"]),
    ("flatten", &["list(list(A)).() -> list(A)", "list(dyn).(int) -> list(dyn)"]),
    ("format", &["string.(list(dyn)) -> string"]),
    ("format.named", &["(string) -> optional_type(kubernetes.NamedFormat)"]),
    ("getDate", DATE_GETTER),
    ("getDayOfMonth", DATE_GETTER),
    ("getDayOfWeek", DATE_GETTER),
    ("getDayOfYear", DATE_GETTER),
    ("getEscapedPath", URL_GETTER),
    ("getFullYear", DATE_GETTER),
    ("getHost", URL_GETTER),
    ("getHostname", URL_GETTER),
    ("getHours", TIME_GETTER),
    ("getMilliseconds", TIME_GETTER),
    ("getMinutes", TIME_GETTER),
    ("getMonth", DATE_GETTER),
    ("getPort", URL_GETTER),
    ("getQuery", &["kubernetes.URL.() -> map(string, list(string))"]),
    ("getScheme", URL_GETTER),
    ("getSeconds", TIME_GETTER),
    ("hasValue", &["optional_type(A).() -> bool"]),
    ("indexOf", INDEX_OF),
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
    ("ip.isCanonical", STRING_CHECK),
    ("isCIDR", STRING_CHECK),
    ("isGlobalUnicast", IP_CHECK),
    ("isGreaterThan", COMPARE_METHOD),
    ("isIP", STRING_CHECK),
    ("isInteger", &["kubernetes.Quantity.() -> bool"]),
    ("isLessThan", COMPARE_METHOD),
    ("isLinkLocalMulticast", IP_CHECK),
    ("isLinkLocalUnicast", IP_CHECK),
    ("isLoopback", IP_CHECK),
    ("isQuantity", STRING_CHECK),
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
    ("isURL", STRING_CHECK),
    ("isUnspecified", IP_CHECK),
    ("join", &["list(string).() -> string", "list(string).(string) -> string"]),
    ("jsonpatch.escapeKey", &["(string) -> string"]),
    ("last", &["list(A).() -> optional_type(A)"]),
    ("lastIndexOf", INDEX_OF),
    ("lists.range", &["(int) -> list(int)"]),
    ("lowerAscii", STRING_TRANSFORM),
    ("major", SEMVER_GETTER),
    ("masked", &["net.CIDR.() -> net.CIDR"]),
    ("matches", &["(string, string) -> bool", "string.(string) -> bool"]),
    ("max", MIN_MAX),
    ("min", MIN_MAX),
    ("minor", SEMVER_GETTER),
    ("optional.none", &["() -> optional_type(A)"]),
    ("optional.of", &["(A) -> optional_type(A)"]),
    ("optional.ofNonZeroValue", &["(A) -> optional_type(A)"]),
    ("optional.unwrap", &["(list(optional_type(A))) -> list(A)"]),
    ("or", &["optional_type(A).(optional_type(A)) -> optional_type(A)"]),
    ("orValue", &["optional_type(A).(A) -> A"]),
    ("patch", SEMVER_GETTER),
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
    ("startsWith", SUBSTRING_CHECK),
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
    ("sub", QUANTITY_ARITHMETIC),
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
    ("trim", STRING_TRANSFORM),
    ("type", &["(A) -> type"]),
    ("uint", &["(uint) -> uint", "(double) -> uint", "(int) -> uint", "(string) -> uint"]),
    ("unwrapOpt", &["list(optional_type(A)).() -> list(A)"]),
    ("upperAscii", STRING_TRANSFORM),
    ("url", &["(string) -> kubernetes.URL"]),
    ("validate", &["kubernetes.NamedFormat.(string) -> optional_type(list(string))"]),
    ("value", &["optional_type(A).() -> A"]),
];

/// Returns the signatures of a function or operator, if it is listed.
pub(super) fn find_overloads(name: &str) -> Option<Overloads> {
    let found = OPERATORS.iter().chain(FUNCTIONS).find(|(function, _)| *function == name);
    let format =
        || named_formats::format_for_function(name).map(|_| &["() -> kubernetes.NamedFormat"][..]);
    found.map(|(_, overloads)| *overloads).or_else(format)
}

/// A parsed function signature.
pub(super) struct Overload<F> {
    pub(super) is_method: bool,
    /// For a method, the first parameter is the receiver.
    pub(super) params: Vec<CelType<F>>,
    pub(super) result: CelType<F>,
}

impl<F: Copy + PartialEq> Overload<F> {
    /// Parses an entry of the tables above.
    pub(super) fn parse(line: &'static str, bindings: &mut TypeBindings<F>) -> Overload<F> {
        let vars = [bindings.new_variable(), bindings.new_variable()];
        let (params, result) = line.split_once(" -> ").unwrap_or((line, "dyn"));
        let (target, args) = match params.split_once(".(") {
            Some((target, args)) => (Some(target), args),
            None => (None, params.strip_prefix('(').unwrap_or(params)),
        };
        let args = split_type_list(args.strip_suffix(')').unwrap_or(args));
        let params = target.into_iter().chain(args).map(|part| parse_type(part, &vars)).collect();
        Overload { is_method: target.is_some(), params, result: parse_type(result, &vars) }
    }
}

/// Splits at commas outside of parentheses.
fn split_type_list(text: &'static str) -> Vec<&'static str> {
    let (mut parts, mut depth, mut start) = (Vec::new(), 0, 0);
    for (index, ch) in text.char_indices() {
        match ch {
            '(' => depth += 1,
            ')' => depth -= 1,
            ',' if depth == 0 => {
                parts.push(text[start..index].trim());
                start = index + 1;
            }
            _ => {}
        }
    }
    parts.push(text[start..].trim());
    parts.retain(|part| !part.is_empty());
    parts
}

fn parse_type<F: Copy + PartialEq>(text: &'static str, vars: &[CelType<F>; 2]) -> CelType<F> {
    match text {
        "A" => return vars[0].clone(),
        "B" => return vars[1].clone(),
        "dyn" => return CelType::Dyn,
        "type" => return CelType::Type,
        _ => {}
    }
    let Some((outer, inner)) = text.strip_suffix(')').and_then(|part| part.split_once('(')) else {
        return CelType::Plain(text);
    };
    let mut inner = split_type_list(inner).into_iter().map(|part| Arc::new(parse_type(part, vars)));
    match (outer, inner.next(), inner.next()) {
        ("list", Some(item), None) => CelType::List(item),
        ("optional_type", Some(value), None) => CelType::Optional(value),
        ("map", Some(key), Some(value)) => CelType::Map(key, value),
        _ => CelType::Dyn,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_signature_round_trips() {
        for (name, overloads) in OPERATORS.iter().chain(FUNCTIONS) {
            for line in *overloads {
                let mut bindings = TypeBindings::<()>::new();
                let overload = Overload::parse(line, &mut bindings);
                let params: Vec<String> = overload.params.iter().map(ToString::to_string).collect();
                let (target, args) = params.split_at(usize::from(overload.is_method));
                let target: String = target.iter().map(|ty| format!("{ty}.")).collect();
                let formatted = format!("{target}({}) -> {}", args.join(", "), overload.result);
                // Unbound type variables are printed as `dyn`.
                assert_eq!(formatted, line.replace(['A', 'B'], "dyn"), "{name}");
            }
        }
    }
}
