//! Validates an object's types, bounds and fields against a schema, with upstream's messages.
//!
//! Source: kubernetes/kube-openapi:pkg/validation/validate, pkg/validation/errors/schema.go;
//! kubernetes/apiextensions-apiserver:pkg/apiserver/validation/{validation,ratcheting}.go.

use serde_json::{Number, Value as Json};

use crate::api::cel::{has_format, is_beyond, pattern};
use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::{OrderedMap, OrderedSet};

use super::list_types::keys;
use super::normalization::{field, others};
use super::{COMMON, child, quoted, shown};

/// What is wrong.
#[derive(Debug, Default)]
pub(super) struct Found {
    pub(super) errors: Vec<FieldError>,
    /// Whether rules that build on the schema could not be worked out.
    pub(super) is_blocking: bool,
    /// How much fits: of several schemas the one that fits best is the one that was meant.
    fitting: usize,
}

impl Found {
    fn add(&mut self, other: Found) {
        self.errors.extend(other.errors);
        self.is_blocking |= other.is_blocking;
        self.fitting += other.fitting;
    }

    fn refuse(&mut self, path: &str, value: String, why: &str) {
        let why = format!("{path} in body {why}");
        self.errors.push(FieldError::invalid(shown(path), value, &why));
    }

    /// A value that is not what the expressions of the definition count on.
    fn refuse_type(&mut self, path: &str, found: &str, wanted: &str) {
        self.refuse(path, format!("{found:?}"), &format!("must be of type {wanted}: {found:?}"));
        self.is_blocking = true;
    }

    fn block(&mut self, error: FieldError) {
        self.errors.push(error);
        self.is_blocking = true;
    }

    /// What fits none or too many of several schemas.
    fn mismatch(&mut self, path: &str, why: &str) {
        self.errors.push(FieldError::invalid("<nil>", "\"\"", &format!("{path:?} {why}")));
    }
}

/// Checks an object; what has not changed may stay as it is.
pub(super) fn check(schema: &Json, new: &Json, old: Option<&Json>) -> Found {
    node(schema, new, old, "")
}

/// A value that is what it was is not refused.
fn node(schema: &Json, value: &Json, old: Option<&Json>, path: &str) -> Found {
    let found = inner(schema, value, old, path);
    if old == Some(value) { Found { fitting: found.fitting, ..Found::default() } } else { found }
}

fn inner(schema: &Json, value: &Json, old: Option<&Json>, path: &str) -> Found {
    let mut found = Found::default();
    check_type(schema, value, path, &mut found);
    if value.is_null() {
        check_choice(schema, value, path, &mut found);
        return found;
    }
    check_several(schema, value, path, &mut found);
    match value {
        Json::String(text) => check_text(schema, text, path, &mut found),
        Json::Number(number) => check_number(schema, number, path, &mut found),
        Json::Array(items) => check_items(schema, (items, old), path, &mut found),
        Json::Null | Json::Bool(_) | Json::Object(_) => {}
    }
    check_choice(schema, value, path, &mut found);
    if value.is_object() {
        check_fields(schema, (value, old), path, &mut found);
    }
    found
}

fn check_type(schema: &Json, value: &Json, path: &str, found: &mut Found) {
    let either = schema.get("x-kubernetes-int-or-string") == Some(&Json::Bool(true));
    let stated = schema.get("type").and_then(Json::as_str);
    let types: Vec<&str> =
        if either { vec!["integer", "string"] } else { stated.into_iter().collect() };
    let own = match value {
        Json::Null => "null",
        Json::Bool(_) => "boolean",
        Json::Number(number) if number.is_f64() => "number",
        Json::Number(_) => "integer",
        Json::String(_) => "string",
        Json::Array(_) => "array",
        Json::Object(_) => "object",
    };
    let is_whole = value.as_f64().is_some_and(|own| own.fract() == 0.0);
    let fits = types.is_empty()
        || types.contains(&own)
        || own == "null" && schema.get("nullable") == Some(&Json::Bool(true))
        || own == "integer" && types.contains(&"number")
        || own == "number" && is_whole && types.contains(&"integer");
    if fits {
        found.fitting += 1;
        return;
    }
    // A number with a format is called by it, and so is what is given.
    let format = schema.get("format").and_then(Json::as_str);
    let format = format.filter(|own| ["int32", "int64", "float", "double"].contains(own));
    match format.filter(|_| !matches!(value, Json::Null | Json::String(_) | Json::Array(_))) {
        Some(format) => {
            let given = if own == "number" { "float64" } else { "" };
            found.refuse_type(path, given, format);
        }
        None => found.refuse_type(path, own, &types.join(",")),
    }
}

/// `allOf`, `anyOf`, `oneOf`, `not`. They do not ask what was there before: a part that was wrong already
/// would else fit suddenly.
///
/// Source: kubernetes/kube-openapi:pkg/validation/validate/schema_option.go `Options`.
fn check_several(schema: &Json, value: &Json, path: &str, found: &mut Found) {
    let all = |word: &str| -> Vec<Found> {
        let schemas = schema.get(word).and_then(Json::as_array).into_iter().flatten();
        schemas.map(|own| inner(own, value, None, path)).collect()
    };
    let fits = |own: &Found| own.errors.is_empty();
    let any = all("anyOf");
    if !any.is_empty() && !any.iter().any(fits) {
        found.mismatch(path, "must validate at least one schema (anyOf)");
        found.add(best(any));
    }
    let one = all("oneOf");
    let fitting = one.iter().filter(|own| fits(own)).count();
    if !one.is_empty() && fitting != 1 {
        let why = "must validate one and only one schema (oneOf).";
        if fitting == 0 {
            found.mismatch(path, &format!("{why} Found none valid"));
            found.add(best(one));
        } else {
            found.mismatch(path, &format!("{why} Found {fitting} valid alternatives"));
        }
    }
    let every = all("allOf");
    let (count, fitting) = (every.len(), every.iter().filter(|own| fits(own)).count());
    every.into_iter().for_each(|own| found.add(own));
    if fitting != count {
        let none = if fitting == 0 { ". None validated" } else { "" };
        found.mismatch(path, &format!("must validate all the schemas (allOf){none}"));
    }
    let not = schema.get("not").map(|own| inner(own, value, None, path));
    if not.is_some_and(|own| fits(&own)) {
        found.mismatch(path, "must not validate the schema (not)");
    }
}

/// The first of those that fit best.
fn best(all: Vec<Found>) -> Found {
    let most = all.iter().map(|own| own.fitting).max();
    all.into_iter().find(|own| Some(own.fitting) == most).unwrap_or_default()
}

fn bound(schema: &Json, word: &str) -> Option<usize> {
    usize::try_from(schema.get(word)?.as_u64()?).ok()
}

/// The first thing that is wrong with a text, and its format.
fn check_text(schema: &Json, text: &str, path: &str, found: &mut Found) {
    let count = text.chars().count();
    let stated = |word: &str| schema.get(word).and_then(Json::as_str).filter(|own| !own.is_empty());
    if let Some(most) = bound(schema, "maxLength").filter(|most| count > *most) {
        found.block(FieldError::too_long(path, most));
    } else if let Some(least) = bound(schema, "minLength").filter(|least| count < *least) {
        found.refuse(path, format!("{text:?}"), &format!("should be at least {least} chars long"));
    } else if let Some(own) = stated("pattern") {
        let why = match pattern(own) {
            Ok(own) if own.is_match(text) => None,
            Ok(_) => Some(String::new()),
            Err(why) if is_beyond(&why) => None,
            Err(why) => Some(format!(", but pattern is invalid: {why}")),
        };
        if let Some(why) = why {
            found.refuse(path, format!("{text:?}"), &format!("should match '{own}{why}'"));
        }
    }
    let is_text = schema.get("type").is_none_or(|own| own == "string");
    if let Some(format) = stated("format").filter(|own| is_text && !has_format(text, own)) {
        found.refuse_type(path, text, format);
    }
}

fn check_number(schema: &Json, number: &Number, path: &str, found: &mut Found) {
    let Some(own) = number.as_f64() else { return };
    let limit = |word: &str| schema.get(word).and_then(Json::as_f64);
    let excludes = |word: &str| schema.get(word) == Some(&Json::Bool(true));
    let shown = || number.to_string();
    if schema.get("format").is_some_and(|own| own == "int32") && own.abs() > f64::from(i32::MAX) {
        let why = format!("Checked value must be of type integer with format int32 in {path}");
        found.errors.push(FieldError::invalid("<nil>", "\"\"", &why));
    }
    if let Some(factor) = limit("multipleOf").filter(|it| *it > 0.0) {
        // A number that is written as a whole one sees only the whole part of the factor.
        let factor = if number.is_f64() { factor } else { factor.trunc() };
        if factor == 0.0 {
            let why = format!("factor MultipleOf declared for {path} must be positive: 0");
            found.errors.push(FieldError::invalid(path, "0", &why));
        } else if !is_multiple(own, factor) {
            found.refuse(path, shown(), &format!("should be a multiple of {factor}"));
        }
    }
    if let Some(least) = limit("minimum") {
        let is_open = excludes("exclusiveMinimum");
        if own < least || is_open && own <= least {
            let or_equal = if is_open { "" } else { " or equal to" };
            found.refuse(path, shown(), &format!("should be greater than{or_equal} {least}"));
        }
    }
    if let Some(most) = limit("maximum") {
        let is_open = excludes("exclusiveMaximum");
        if own > most || is_open && own >= most {
            let or_equal = if is_open { "" } else { " or equal to" };
            found.refuse(path, shown(), &format!("should be less than{or_equal} {most}"));
        }
    }
}

/// Whether a number is a multiple of a factor, but for what the last digits of a fraction lose.
///
/// Source: kubernetes/kube-openapi:pkg/validation/validate/values.go `MultipleOfNativeType`;
/// go-openapi/swag:convert.go `IsFloat64AJSONInteger`.
fn is_multiple(number: f64, factor: f64) -> bool {
    let times = if factor < 1.0 { 1.0 / factor * number } else { number / factor };
    let whole = times.trunc();
    times == whole || (times - whole).abs() / (times.abs() + whole.abs()) < 1e-9
}

/// What a list had before, by the keys of its items; only a list that is a map has a past.
pub(super) struct Past<'a>(OrderedMap<String, &'a Json>);

impl<'a> Past<'a> {
    pub(super) fn of(schema: &Json, old: Option<&'a Json>) -> Self {
        let is_map = schema.get("x-kubernetes-list-type").is_some_and(|own| own == "map");
        let old = old.and_then(Json::as_array).filter(|_| is_map);
        let mut all = OrderedMap::new();
        for item in old.into_iter().flatten() {
            all.entry(keys(schema, item).to_string()).or_insert(item);
        }
        Past(all)
    }

    /// What was in the place of an item.
    pub(super) fn get(&self, schema: &Json, item: &Json) -> Option<&'a Json> {
        if self.0.is_empty() { None } else { self.0.get(&keys(schema, item).to_string()).copied() }
    }
}

fn check_items(
    schema: &Json,
    (items, old): (&[Json], Option<&Json>),
    path: &str,
    found: &mut Found,
) {
    if let Some(own) = schema.get("items") {
        let past = Past::of(schema, old);
        for (place, item) in items.iter().enumerate() {
            found.add(node(own, item, past.get(schema, item), &format!("{path}[{place}]")));
        }
    }
    let count = items.len();
    if let Some(least) = bound(schema, "minItems").filter(|least| count < *least) {
        found.refuse(path, count.to_string(), &format!("should have at least {least} items"));
    }
    if let Some(most) = bound(schema, "maxItems").filter(|most| count > *most) {
        found.block(FieldError::too_many(path, count, most));
    }
    let must_differ = schema.get("uniqueItems") == Some(&Json::Bool(true));
    let mut known = OrderedSet::new();
    if must_differ && !items.iter().all(|item| known.insert(item.to_string())) {
        found.refuse(path, "\"\"".to_owned(), "shouldn't contain duplicates");
    }
}

/// `enum`: one of these.
fn check_choice(schema: &Json, value: &Json, path: &str, found: &mut Found) {
    let Some(choices) = schema.get("enum").and_then(Json::as_array) else { return };
    if choices.is_empty() || !value.is_null() && choices.contains(value) {
        return;
    }
    let listed = |own: &Json| format!("{:?}", own.as_str().map_or(own.to_string(), str::to_owned));
    let listed: Vec<String> = choices.iter().map(listed).collect();
    found.block(FieldError {
        path: shown(path).to_owned(),
        kind: ErrorType::NotSupported,
        value: quoted(value),
        detail: format!("supported values: {}", listed.join(", ")),
    });
}

fn check_fields(
    schema: &Json,
    (value, old): (&Json, Option<&Json>),
    path: &str,
    found: &mut Found,
) {
    let fields = || value.as_object().into_iter().flatten();
    let count = fields().count();
    if let Some(least) = bound(schema, "minProperties").filter(|least| count < *least) {
        found.refuse(path, count.to_string(), &format!("should have at least {least} properties"));
    }
    if let Some(most) = bound(schema, "maxProperties").filter(|most| count > *most) {
        found.block(FieldError::too_many(shown(path), count, most));
    }
    for (name, inner) in fields() {
        let Some(own) = field(schema, name).or_else(|| others(schema)) else { continue };
        // What every object has is always looked at.
        let is_common = path.is_empty() && COMMON.contains(&name.as_str());
        let old = old.and_then(|own| own.get(name)).filter(|_| !is_common);
        found.add(node(own, inner, old, &child(path, name)));
    }
    let wanted = schema.get("required").and_then(Json::as_array).into_iter().flatten();
    for name in wanted.filter_map(Json::as_str).filter(|name| value.get(name).is_none()) {
        found.block(FieldError::required(child(path, name), ""));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn said(schema: &Json, new: &Json, old: Option<&Json>) -> Vec<String> {
        check(schema, new, old).errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_pattern_that_nobody_can_read_fits_nothing() {
        let schema = json!({"properties": {"a": {"type": "string", "pattern": "^(?=a)"}}});
        let why = "a in body should match '^(?=a), but pattern is invalid: error parsing regexp: \
                   invalid or unsupported Perl syntax: `(?=`'";
        let found = said(&schema, &json!({"a": "ab"}), None);
        assert_eq!(found, [format!("a: Invalid value: \"ab\": {why}")]);
        let schema = json!({"properties": {"a": {"type": "string", "pattern": r"^[\w-./]+\pL$"}}});
        assert_eq!(said(&schema, &json!({"a": "a/b"}), None), [""; 0]);
    }

    #[test]
    fn what_was_wrong_already_does_not_make_another_schema_fit() {
        // `size` is wrong for the second schema, before and after.
        let schema = json!({"properties": {"size": {"type": "integer"}, "b": {"type": "integer"}},
            "oneOf": [{"properties": {"size": {"maximum": 5}}}, {"properties": {"size": {"minimum": 6}}}]});
        let (old, new) = (json!({"size": 3, "b": 1}), json!({"size": 3, "b": 2}));
        assert_eq!(said(&schema, &new, Some(&old)), [""; 0]);
        let schema = json!({"not": {"properties": {"size": {"minimum": 6}}}});
        assert_eq!(said(&schema, &new, Some(&old)), [""; 0]);
    }

    #[test]
    fn a_fraction_may_lose_its_last_digits() {
        for (number, factor, fits) in [
            (0.3, 0.1, true),
            (0.07, 0.01, true),
            (0.35, 0.1, false),
            (9.0, 3.0, true),
            (7.0, 2.0, false),
        ] {
            assert_eq!(is_multiple(number, factor), fits, "{number} {factor}");
        }
        let schema = json!({"properties": {"a": {"type": "number", "multipleOf": 0.5}}});
        assert_eq!(said(&schema, &json!({"a": 1.5}), None), [""; 0]);
        let why = "a: Invalid value: 0: factor MultipleOf declared for a must be positive: 0";
        assert_eq!(said(&schema, &json!({"a": 3}), None), [why]);
    }

    #[test]
    fn an_item_is_found_again_by_its_keys() {
        let schema = json!({"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"],
            "items": {"properties": {"size": {"maximum": 5}}}, "uniqueItems": true});
        let old = json!([{"name": "a", "size": 9}, {"name": "b", "size": 9}]);
        let new = json!([{"name": "b", "size": 9}, {"name": "c", "size": 9}]);
        let found = said(&schema, &new, Some(&old));
        assert_eq!(found.len(), 1, "{found:?}");
        assert!(found[0].contains("[1].size"), "{found:?}");
        let twice = json!([{"name": "b"}, {"name": "b"}]);
        assert!(said(&schema, &twice, None)[0].contains("shouldn't contain duplicates"));
    }
}
