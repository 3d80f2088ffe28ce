//! Checks the estimated cost of a CRD's validation rules against the budget. The estimate assumes the maximum
//! list and string lengths, so `maxItems` and `maxLength` lower it.
//!
//! Simplified: the estimate is lower than Kubernetes' (see [`Expression::least_cost`]), so a rule just above
//! the limit is accepted. The cost of message expressions and the total cost of all rules are not estimated.
//! Source: kubernetes/apiserver:pkg/cel/common/schemas.go, pkg/cel/limits.go;
//! kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/{validation,cel_validation}.go.

use serde_json::Value as Json;

use crate::api::cel::{Expression, SchemaSizes};

use super::cel_values::escape_field_name;
use super::normalization::{additional_properties, is_keyword_true, property_schema};
use super::structural_schema_check::{declared_properties, declared_type};

/// The maximum estimated cost of a rule: upstream's `StaticEstimatedCostLimit`.
const LIMIT: u64 = 10_000_000;
const MAX_REQUEST_BYTES: u64 = 3 * 1024 * 1024;
/// The size of the quotes or brackets around a string, list or map.
const DELIMITER_BYTES: u64 = 2;

#[derive(Clone, Copy)]
struct SizedSchema<'a>(&'a Json);

impl PartialEq for SizedSchema<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl SchemaSizes for SizedSchema<'_> {
    fn field(self, name: &str) -> Option<Self> {
        let by_escaped_name = || {
            declared_properties(self.0)
                .find(|(key, _)| escape_field_name(key) == name)
                .map(|(_, schema)| schema)
        };
        property_schema(self.0, name).or_else(by_escaped_name).map(SizedSchema)
    }

    fn items(self) -> Option<Self> {
        let schema =
            if self.is_list() { self.0.get("items") } else { additional_properties(self.0) };
        schema.map(SizedSchema)
    }

    fn is_list(self) -> bool {
        declared_type(self.0) == "array"
    }

    fn most(self) -> u64 {
        let schema = self.0;
        let text = || schema_limit(schema, "maxLength").map(|max| max.saturating_mul(4));
        if is_keyword_true(schema, "x-kubernetes-int-or-string") {
            return text().unwrap_or(MAX_REQUEST_BYTES - DELIMITER_BYTES);
        }
        let max_count = |schema: &Json, overhead: u64| {
            (MAX_REQUEST_BYTES - DELIMITER_BYTES) / (min_json_size(schema) + overhead)
        };
        match (declared_type(schema), schema.get("format").and_then(Json::as_str)) {
            ("array", _) => schema_limit(schema, "maxItems")
                .unwrap_or_else(|| schema.get("items").map_or(0, |items| max_count(items, 1))),
            ("object", _) => additional_properties(schema).map_or(0, |inner| {
                schema_limit(schema, "maxProperties").unwrap_or_else(|| max_count(inner, 6))
            }),
            ("string", Some("date" | "date-time" | "duration")) => 0,
            ("string", Some("byte")) => {
                schema_limit(schema, "maxLength").unwrap_or(MAX_REQUEST_BYTES - DELIMITER_BYTES)
            }
            ("string", _) => text()
                .or_else(|| max_enum_value_len(schema))
                .unwrap_or(MAX_REQUEST_BYTES - DELIMITER_BYTES),
            _ => 0,
        }
    }
}

/// Returns the value of a numeric keyword such as `maxItems`.
fn schema_limit(schema: &Json, keyword: &str) -> Option<u64> {
    let value = schema.get(keyword).filter(|value| !value.is_null())?;
    Some(value.as_u64().unwrap_or(0))
}

/// Returns the length in bytes of the longest string in `enum`.
fn max_enum_value_len(schema: &Json) -> Option<u64> {
    let values = schema.get("enum")?.as_array().filter(|values| !values.is_empty())?;
    values.iter().map(|value| value.as_str().map_or(0, str::len) as u64).max()
}

fn min_json_size(schema: &Json) -> u64 {
    if is_keyword_true(schema, "x-kubernetes-int-or-string") {
        return 1;
    }
    match (declared_type(schema), schema.get("format").and_then(Json::as_str)) {
        ("boolean", _) => 4,
        ("integer" | "number", _) => 1,
        ("string", Some("date")) => 12,
        ("string", Some("date-time")) => 21,
        ("string", Some("duration")) => 3,
        ("object", _) if additional_properties(schema).is_none() => {
            let required = schema.get("required").and_then(Json::as_array).into_iter().flatten();
            let named =
                required.filter_map(Json::as_str).map(|name| (name, property_schema(schema, name)));
            let has_default =
                |schema: &Json| schema.get("default").is_some_and(|value| !value.is_null());
            let mandatory = named.filter(|(_, schema)| !schema.is_some_and(has_default));
            let size = |(name, schema): (&str, Option<&Json>)| {
                name.len() as u64 + schema.map_or(DELIMITER_BYTES, min_json_size) + 4
            };
            DELIMITER_BYTES + mandatory.map(size).sum::<u64>()
        }
        _ => DELIMITER_BYTES,
    }
}

/// The maximum number of times that a schema node occurs in an object, or `None` if unbounded.
#[derive(Clone, Copy)]
pub(super) struct Cardinality(Option<u64>);

impl Cardinality {
    /// The cardinality of the root object.
    pub(super) const ONE: Cardinality = Cardinality(Some(1));

    /// Returns the cardinality of the elements under `items` or `additionalProperties`.
    pub(super) fn for_elements(self, schema: &Json, keyword: &str) -> Cardinality {
        let max = if keyword == "items" { "maxItems" } else { "maxProperties" };
        Cardinality(
            self.0.zip(schema_limit(schema, max)).map(|(count, max)| count.saturating_mul(max)),
        )
    }
}

/// Returns an error message if the rule's estimated cost exceeds the limit.
pub(super) fn cost_limit_error(
    rule: &Expression,
    schema: &Json,
    count: Cardinality,
) -> Option<String> {
    let count = count.0.unwrap_or_else(|| MAX_REQUEST_BYTES / (min_json_size(schema) + 1));
    let cost = rule.least_cost(SizedSchema(schema)).saturating_mul(count);
    (cost > LIMIT).then(|| {
        let factor = (cost / LIMIT).min(100);
        format!(
            "estimated rule cost exceeds budget by factor of more than {factor}x (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn exceeds_budget(schema: &Json, rule: &str) -> bool {
        let rule = Expression::read(rule).expect("a rule");
        cost_limit_error(&rule, schema, Cardinality::ONE).is_some()
    }

    #[test]
    fn nested_loops_exceed_the_budget_without_size_limits() {
        let list = |max: Json, length: Json| {
            json!({"type": "array", "maxItems": max, "items": {"type": "object", "properties": {
                "name": {"type": "string", "maxLength": length}, "size": {"type": "integer"}}}})
        };
        let unique = "self.all(x, self.exists_one(y, x.name == y.name))";
        assert!(exceeds_budget(&list(json!(null), json!(null)), unique));
        assert!(exceeds_budget(&list(json!(100), json!(null)), unique));
        assert!(!exceeds_budget(&list(json!(100), json!(63)), unique));
        assert!(!exceeds_budget(&list(json!(null), json!(63)), "self.all(x, x.size > 1)"));
        assert!(exceeds_budget(
            &list(json!(null), json!(null)),
            "self.all(x, x.name.contains('a'))"
        ));
    }

    #[test]
    fn rule_cost_is_multiplied_by_cardinality() {
        let rule = Expression::read("self.contains('a')").expect("a rule");
        let schema = json!({"type": "string"});
        let list = json!({"type": "array", "maxItems": 10, "items": schema});
        assert!(cost_limit_error(&rule, &schema, Cardinality::ONE).is_none());
        assert!(
            cost_limit_error(&rule, &schema, Cardinality::ONE.for_elements(&list, "items"))
                .is_none()
        );
        let error = cost_limit_error(
            &rule,
            &schema,
            Cardinality::ONE.for_elements(&json!({"type": "array"}), "items"),
        );
        assert!(error.expect("too much").contains("by factor of more than 100x"));
    }
}
