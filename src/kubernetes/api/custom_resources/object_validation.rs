//! Validates an object's types, bounds and fields against a schema, with upstream's messages.
//!
//! Source: kubernetes/kube-openapi:pkg/validation/validate, pkg/validation/errors/schema.go;
//! kubernetes/apiextensions-apiserver:pkg/apiserver/validation/{validation,ratcheting}.go.

use serde_json::{Number, Value as Json};

use crate::api::cel::{compile_regex, has_format, is_unsimulated_regex_error};
use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::{OrderedMap, OrderedSet};

use super::list_types::list_map_keys;
use super::normalization::{additional_properties, property_schema};
use super::{META_FIELDS, child_path, display_path, display_value};

/// The result of validating a value against a schema.
#[derive(Debug, Default)]
pub(super) struct SchemaValidationOutcome {
    pub(super) errors: Vec<FieldError>,
    /// Whether an error prevents the CEL rules from being evaluated.
    pub(super) is_blocking: bool,
    /// The number of values that have the expected type. Used to choose the best match among alternative
    /// schemas.
    matches: usize,
}

impl SchemaValidationOutcome {
    fn merge(&mut self, other: SchemaValidationOutcome) {
        self.errors.extend(other.errors);
        self.is_blocking |= other.is_blocking;
        self.matches += other.matches;
    }

    fn push_invalid(&mut self, path: &str, value: String, detail: &str) {
        let detail = format!("{path} in body {detail}");
        self.errors.push(FieldError::invalid(display_path(path), value, &detail));
    }

    /// Records a type error. This prevents the CEL rules from being evaluated, because they rely on the
    /// declared types.
    fn push_type_error(&mut self, path: &str, actual: &str, expected: &str) {
        self.push_invalid(
            path,
            format!("{actual:?}"),
            &format!("must be of type {expected}: {actual:?}"),
        );
        self.is_blocking = true;
    }

    fn push_blocking(&mut self, error: FieldError) {
        self.errors.push(error);
        self.is_blocking = true;
    }

    /// Reports a value that matches none of the alternative schemas, or more of them than allowed.
    fn push_combinator_error(&mut self, path: &str, detail: &str) {
        self.errors.push(FieldError::invalid("<nil>", "\"\"", &format!("{path:?} {detail}")));
    }
}

/// Validates an object, ignoring errors in values that are unchanged from `old`.
pub(super) fn validate_object(
    schema: &Json,
    new: &Json,
    old: Option<&Json>,
) -> SchemaValidationOutcome {
    validate_with_ratcheting(schema, new, old, "")
}

/// Validates a value, and ignores its errors if the update did not change it.
fn validate_with_ratcheting(
    schema: &Json,
    value: &Json,
    old: Option<&Json>,
    path: &str,
) -> SchemaValidationOutcome {
    let result = validate_value(schema, value, old, path);
    if old == Some(value) {
        SchemaValidationOutcome { matches: result.matches, ..SchemaValidationOutcome::default() }
    } else {
        result
    }
}

fn validate_value(
    schema: &Json,
    value: &Json,
    old: Option<&Json>,
    path: &str,
) -> SchemaValidationOutcome {
    let mut result = SchemaValidationOutcome::default();
    check_type(schema, value, path, &mut result);
    if value.is_null() {
        check_enum(schema, value, path, &mut result);
        return result;
    }
    check_combinators(schema, value, path, &mut result);
    match value {
        Json::String(text) => check_string(schema, text, path, &mut result),
        Json::Number(number) => check_number(schema, number, path, &mut result),
        Json::Array(items) => check_items(schema, (items, old), path, &mut result),
        Json::Null | Json::Bool(_) | Json::Object(_) => {}
    }
    check_enum(schema, value, path, &mut result);
    if value.is_object() {
        check_fields(schema, (value, old), path, &mut result);
    }
    result
}

fn check_type(schema: &Json, value: &Json, path: &str, result: &mut SchemaValidationOutcome) {
    let int_or_string = schema.get("x-kubernetes-int-or-string") == Some(&Json::Bool(true));
    let declared = schema.get("type").and_then(Json::as_str);
    let types: Vec<&str> =
        if int_or_string { vec!["integer", "string"] } else { declared.into_iter().collect() };
    let kind = match value {
        Json::Null => "null",
        Json::Bool(_) => "boolean",
        Json::Number(number) if number.is_f64() => "number",
        Json::Number(_) => "integer",
        Json::String(_) => "string",
        Json::Array(_) => "array",
        Json::Object(_) => "object",
    };
    let is_integer = value.as_f64().is_some_and(|number| number.fract() == 0.0);
    let is_valid = types.is_empty()
        || types.contains(&kind)
        || kind == "null" && schema.get("nullable") == Some(&Json::Bool(true))
        || kind == "integer" && types.contains(&"number")
        || kind == "number" && is_integer && types.contains(&"integer");
    if is_valid {
        result.matches += 1;
        return;
    }
    // If the schema has a numeric format, the Kubernetes error message shows formats instead of types.
    let format = schema.get("format").and_then(Json::as_str);
    let format = format.filter(|format| ["int32", "int64", "float", "double"].contains(format));
    match format.filter(|_| !matches!(value, Json::Null | Json::String(_) | Json::Array(_))) {
        Some(format) => {
            let actual = if kind == "number" { "float64" } else { "" };
            result.push_type_error(path, actual, format);
        }
        None => result.push_type_error(path, kind, &types.join(",")),
    }
}

/// Checks `allOf`, `anyOf`, `oneOf` and `not` without ratcheting, which would make an unchanged value match
/// every branch.
///
/// Source: kubernetes/kube-openapi:pkg/validation/validate/schema_option.go `Options`.
fn check_combinators(
    schema: &Json,
    value: &Json,
    path: &str,
    result: &mut SchemaValidationOutcome,
) {
    let branches = |keyword: &str| -> Vec<SchemaValidationOutcome> {
        let schemas = schema.get(keyword).and_then(Json::as_array).into_iter().flatten();
        schemas.map(|branch| validate_value(branch, value, None, path)).collect()
    };
    let is_valid = |branch: &SchemaValidationOutcome| branch.errors.is_empty();
    let any_of = branches("anyOf");
    if !any_of.is_empty() && !any_of.iter().any(is_valid) {
        result.push_combinator_error(path, "must validate at least one schema (anyOf)");
        result.merge(best_match(any_of));
    }
    let one_of = branches("oneOf");
    let matches = one_of.iter().filter(|branch| is_valid(branch)).count();
    if !one_of.is_empty() && matches != 1 {
        let detail = "must validate one and only one schema (oneOf).";
        if matches == 0 {
            result.push_combinator_error(path, &format!("{detail} Found none valid"));
            result.merge(best_match(one_of));
        } else {
            result.push_combinator_error(
                path,
                &format!("{detail} Found {matches} valid alternatives"),
            );
        }
    }
    let all_of = branches("allOf");
    let (count, matches) = (all_of.len(), all_of.iter().filter(|branch| is_valid(branch)).count());
    all_of.into_iter().for_each(|branch| result.merge(branch));
    if matches != count {
        let none = if matches == 0 { ". None validated" } else { "" };
        result.push_combinator_error(path, &format!("must validate all the schemas (allOf){none}"));
    }
    let not = schema.get("not").map(|branch| validate_value(branch, value, None, path));
    if not.is_some_and(|branch| is_valid(&branch)) {
        result.push_combinator_error(path, "must not validate the schema (not)");
    }
}

/// Returns the first result with the most matches.
fn best_match(results: Vec<SchemaValidationOutcome>) -> SchemaValidationOutcome {
    let max = results.iter().map(|branch| branch.matches).max();
    results.into_iter().find(|branch| Some(branch.matches) == max).unwrap_or_default()
}

fn schema_limit(schema: &Json, keyword: &str) -> Option<usize> {
    usize::try_from(schema.get(keyword)?.as_u64()?).ok()
}

/// Reports the first length or pattern violation, and any format violation.
fn check_string(schema: &Json, text: &str, path: &str, result: &mut SchemaValidationOutcome) {
    let count = text.chars().count();
    let declared = |keyword: &str| {
        schema.get(keyword).and_then(Json::as_str).filter(|value| !value.is_empty())
    };
    if let Some(max) = schema_limit(schema, "maxLength").filter(|max| count > *max) {
        result.push_blocking(FieldError::too_long(path, max));
    } else if let Some(min) = schema_limit(schema, "minLength").filter(|min| count < *min) {
        result.push_invalid(
            path,
            format!("{text:?}"),
            &format!("should be at least {min} chars long"),
        );
    } else if let Some(source) = declared("pattern") {
        let detail = match compile_regex(source) {
            Ok(regex) if regex.is_match(text) => None,
            Ok(_) => Some(String::new()),
            Err(detail) if is_unsimulated_regex_error(&detail) => None,
            Err(detail) => Some(format!(", but pattern is invalid: {detail}")),
        };
        if let Some(detail) = detail {
            result.push_invalid(
                path,
                format!("{text:?}"),
                &format!("should match '{source}{detail}'"),
            );
        }
    }
    let is_text = schema.get("type").is_none_or(|kind| kind == "string");
    if let Some(format) = declared("format").filter(|format| is_text && !has_format(text, format)) {
        result.push_type_error(path, text, format);
    }
}

fn check_number(schema: &Json, number: &Number, path: &str, result: &mut SchemaValidationOutcome) {
    let Some(value) = number.as_f64() else { return };
    let limit = |keyword: &str| schema.get(keyword).and_then(Json::as_f64);
    let excludes = |keyword: &str| schema.get(keyword) == Some(&Json::Bool(true));
    let display = || number.to_string();
    if schema.get("format").is_some_and(|format| format == "int32")
        && value.abs() > f64::from(i32::MAX)
    {
        let detail = format!("Checked value must be of type integer with format int32 in {path}");
        result.errors.push(FieldError::invalid("<nil>", "\"\"", &detail));
    }
    if let Some(factor) = limit("multipleOf").filter(|factor| *factor > 0.0) {
        // If the value is an integer, truncate the `multipleOf` factor to an integer too.
        let factor = if number.is_f64() { factor } else { factor.trunc() };
        if factor == 0.0 {
            let detail = format!("factor MultipleOf declared for {path} must be positive: 0");
            result.errors.push(FieldError::invalid(path, "0", &detail));
        } else if !is_multiple(value, factor) {
            result.push_invalid(path, display(), &format!("should be a multiple of {factor}"));
        }
    }
    if let Some(min) = limit("minimum") {
        let exclusive = excludes("exclusiveMinimum");
        if value < min || exclusive && value <= min {
            let or_equal = if exclusive { "" } else { " or equal to" };
            result.push_invalid(
                path,
                display(),
                &format!("should be greater than{or_equal} {min}"),
            );
        }
    }
    if let Some(max) = limit("maximum") {
        let exclusive = excludes("exclusiveMaximum");
        if value > max || exclusive && value >= max {
            let or_equal = if exclusive { "" } else { " or equal to" };
            result.push_invalid(path, display(), &format!("should be less than{or_equal} {max}"));
        }
    }
}

/// Whether `number` is a multiple of `factor`, allowing for floating-point rounding errors.
///
/// Source: kubernetes/kube-openapi:pkg/validation/validate/values.go `MultipleOfNativeType`;
/// go-openapi/swag:convert.go `IsFloat64AJSONInteger`.
fn is_multiple(number: f64, factor: f64) -> bool {
    let quotient = if factor < 1.0 { 1.0 / factor * number } else { number / factor };
    let truncated = quotient.trunc();
    quotient == truncated
        || (quotient - truncated).abs() / (quotient.abs() + truncated.abs()) < 1e-9
}

/// The items of the list before the update, indexed by their map keys. Empty unless the list type is `map`.
pub(super) struct OldListItems<'a>(OrderedMap<String, &'a Json>);

impl<'a> OldListItems<'a> {
    pub(super) fn new(schema: &Json, old: Option<&'a Json>) -> Self {
        let is_map = schema.get("x-kubernetes-list-type").is_some_and(|kind| kind == "map");
        let old = old.and_then(Json::as_array).filter(|_| is_map);
        let mut by_key = OrderedMap::new();
        for item in old.into_iter().flatten() {
            by_key.entry(list_map_keys(schema, item).to_string()).or_insert(item);
        }
        OldListItems(by_key)
    }

    /// Returns the old item with the same keys.
    pub(super) fn get(&self, schema: &Json, item: &Json) -> Option<&'a Json> {
        if self.0.is_empty() {
            None
        } else {
            self.0.get(&list_map_keys(schema, item).to_string()).copied()
        }
    }
}

fn check_items(
    schema: &Json,
    (items, old): (&[Json], Option<&Json>),
    path: &str,
    result: &mut SchemaValidationOutcome,
) {
    if let Some(item_schema) = schema.get("items") {
        let old_items = OldListItems::new(schema, old);
        for (index, item) in items.iter().enumerate() {
            result.merge(validate_with_ratcheting(
                item_schema,
                item,
                old_items.get(schema, item),
                &format!("{path}[{index}]"),
            ));
        }
    }
    let count = items.len();
    if let Some(min) = schema_limit(schema, "minItems").filter(|min| count < *min) {
        result.push_invalid(path, count.to_string(), &format!("should have at least {min} items"));
    }
    if let Some(max) = schema_limit(schema, "maxItems").filter(|max| count > *max) {
        result.push_blocking(FieldError::too_many(path, count, max));
    }
    let must_differ = schema.get("uniqueItems") == Some(&Json::Bool(true));
    let mut unique = OrderedSet::new();
    if must_differ && !items.iter().all(|item| unique.insert(item.to_string())) {
        result.push_invalid(path, "\"\"".to_owned(), "shouldn't contain duplicates");
    }
}

fn check_enum(schema: &Json, value: &Json, path: &str, result: &mut SchemaValidationOutcome) {
    let Some(choices) = schema.get("enum").and_then(Json::as_array) else { return };
    if choices.is_empty() || !value.is_null() && choices.contains(value) {
        return;
    }
    let listed =
        |choice: &Json| format!("{:?}", choice.as_str().map_or(choice.to_string(), str::to_owned));
    let listed: Vec<String> = choices.iter().map(listed).collect();
    result.push_blocking(FieldError {
        path: display_path(path).to_owned(),
        kind: ErrorType::NotSupported,
        value: display_value(value),
        detail: format!("supported values: {}", listed.join(", ")),
    });
}

fn check_fields(
    schema: &Json,
    (value, old): (&Json, Option<&Json>),
    path: &str,
    result: &mut SchemaValidationOutcome,
) {
    let fields = || value.as_object().into_iter().flatten();
    let count = fields().count();
    if let Some(min) = schema_limit(schema, "minProperties").filter(|min| count < *min) {
        result.push_invalid(
            path,
            count.to_string(),
            &format!("should have at least {min} properties"),
        );
    }
    if let Some(max) = schema_limit(schema, "maxProperties").filter(|max| count > *max) {
        result.push_blocking(FieldError::too_many(display_path(path), count, max));
    }
    for (name, inner) in fields() {
        let Some(property) =
            property_schema(schema, name).or_else(|| additional_properties(schema))
        else {
            continue;
        };
        // Errors in `apiVersion`, `kind` and `metadata` are always reported, even if these fields are
        // unchanged.
        let is_common = path.is_empty() && META_FIELDS.contains(&name.as_str());
        let old = old.and_then(|old| old.get(name)).filter(|_| !is_common);
        result.merge(validate_with_ratcheting(property, inner, old, &child_path(path, name)));
    }
    let required = schema.get("required").and_then(Json::as_array).into_iter().flatten();
    for name in required.filter_map(Json::as_str).filter(|name| value.get(name).is_none()) {
        result.push_blocking(FieldError::required(child_path(path, name), ""));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn validation_errors(schema: &Json, new: &Json, old: Option<&Json>) -> Vec<String> {
        validate_object(schema, new, old).errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn invalid_regex_pattern_produces_a_validation_error() {
        let schema = json!({"properties": {"a": {"type": "string", "pattern": "^(?=a)"}}});
        let detail = "a in body should match '^(?=a), but pattern is invalid: error parsing regexp: \
                   invalid or unsupported Perl syntax: `(?=`'";
        let errors = validation_errors(&schema, &json!({"a": "ab"}), None);
        assert_eq!(errors, [format!("a: Invalid value: \"ab\": {detail}")]);
        let schema = json!({"properties": {"a": {"type": "string", "pattern": r"^[\w-./]+\pL$"}}});
        assert_eq!(validation_errors(&schema, &json!({"a": "a/b"}), None), [""; 0]);
    }

    #[test]
    fn ratcheting_does_not_apply_inside_combinators() {
        // `size` violates the second schema both before and after the update.
        let schema = json!({"properties": {"size": {"type": "integer"}, "b": {"type": "integer"}},
            "oneOf": [{"properties": {"size": {"maximum": 5}}}, {"properties": {"size": {"minimum": 6}}}]});
        let (old, new) = (json!({"size": 3, "b": 1}), json!({"size": 3, "b": 2}));
        assert_eq!(validation_errors(&schema, &new, Some(&old)), [""; 0]);
        let schema = json!({"not": {"properties": {"size": {"minimum": 6}}}});
        assert_eq!(validation_errors(&schema, &new, Some(&old)), [""; 0]);
    }

    #[test]
    fn multiple_of_tolerates_rounding_errors() {
        for (number, factor, is_valid) in [
            (0.3, 0.1, true),
            (0.07, 0.01, true),
            (0.35, 0.1, false),
            (9.0, 3.0, true),
            (7.0, 2.0, false),
        ] {
            assert_eq!(is_multiple(number, factor), is_valid, "{number} {factor}");
        }
        let schema = json!({"properties": {"a": {"type": "number", "multipleOf": 0.5}}});
        assert_eq!(validation_errors(&schema, &json!({"a": 1.5}), None), [""; 0]);
        let detail = "a: Invalid value: 0: factor MultipleOf declared for a must be positive: 0";
        assert_eq!(validation_errors(&schema, &json!({"a": 3}), None), [detail]);
    }

    #[test]
    fn ratcheting_correlates_list_items_by_key() {
        let schema = json!({"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"],
            "items": {"properties": {"size": {"maximum": 5}}}, "uniqueItems": true});
        let old = json!([{"name": "a", "size": 9}, {"name": "b", "size": 9}]);
        let new = json!([{"name": "b", "size": 9}, {"name": "c", "size": 9}]);
        let errors = validation_errors(&schema, &new, Some(&old));
        assert_eq!(errors.len(), 1, "{errors:?}");
        assert!(errors[0].contains("[1].size"), "{errors:?}");
        let duplicated = json!([{"name": "b"}, {"name": "b"}]);
        assert!(
            validation_errors(&schema, &duplicated, None)[0]
                .contains("shouldn't contain duplicates")
        );
    }
}
