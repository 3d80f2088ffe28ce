//! Checks the estimated cost of a CRD's validation rules against the budget. No object exists yet,
//! so lists and strings count at the schema's maximum length: `maxItems` and `maxLength` make a
//! rule cheaper.
//!
//! Simplified: the estimate is lower than that of Kubernetes (see [`Expression::least_cost`]), so a rule just
//! above the limit is taken. The cost of messages, and that of all rules together, is not estimated.
//! Source: kubernetes/apiserver:pkg/cel/common/schemas.go, pkg/cel/limits.go;
//! kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/{validation,cel_validation}.go.

use serde_json::Value as Json;

use crate::api::cel::{Expression, Sizes};

use super::cel_values::escaped;
use super::normalization::{field, others, says};
use super::structural_schema_check::{fields, kind};

/// The most that a rule may cost, in CEL's units of cost: `StaticEstimatedCostLimit`.
const LIMIT: u64 = 10_000_000;
/// Largest request \[bytes\].
const REQUEST_MAX: u64 = 3 * 1024 * 1024;
/// The two quotes or brackets around a text, a list or a map \[bytes\].
const AROUND: u64 = 2;

/// A value with this schema.
#[derive(Clone, Copy)]
struct Sized<'a>(&'a Json);

impl PartialEq for Sized<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Sizes for Sized<'_> {
    fn field(self, name: &str) -> Option<Self> {
        let others = || fields(self.0).find(|(own, _)| escaped(own) == name).map(|(_, own)| own);
        field(self.0, name).or_else(others).map(Sized)
    }

    fn items(self) -> Option<Self> {
        let own = if self.is_list() { self.0.get("items") } else { others(self.0) };
        own.map(Sized)
    }

    fn is_list(self) -> bool {
        kind(self.0) == "array"
    }

    fn most(self) -> u64 {
        let own = self.0;
        let text = || bound(own, "maxLength").map(|most| most.saturating_mul(4));
        if says(own, "x-kubernetes-int-or-string") {
            return text().unwrap_or(REQUEST_MAX - AROUND);
        }
        let fitting = |own: &Json, beside: u64| (REQUEST_MAX - AROUND) / (least(own) + beside);
        match (kind(own), own.get("format").and_then(Json::as_str)) {
            ("array", _) => bound(own, "maxItems")
                .unwrap_or_else(|| own.get("items").map_or(0, |own| fitting(own, 1))),
            ("object", _) => others(own).map_or(0, |inner| {
                bound(own, "maxProperties").unwrap_or_else(|| fitting(inner, 6))
            }),
            ("string", Some("date" | "date-time" | "duration")) => 0,
            ("string", Some("byte")) => bound(own, "maxLength").unwrap_or(REQUEST_MAX - AROUND),
            ("string", _) => text().or_else(|| longest(own)).unwrap_or(REQUEST_MAX - AROUND),
            _ => 0,
        }
    }
}

/// The number that a word of a schema gives, such as `maxItems`.
fn bound(schema: &Json, word: &str) -> Option<u64> {
    let own = schema.get(word).filter(|own| !own.is_null())?;
    Some(own.as_u64().unwrap_or(0))
}

/// The length of the longest text in `enum` \[bytes\].
fn longest(schema: &Json) -> Option<u64> {
    let all = schema.get("enum")?.as_array().filter(|all| !all.is_empty())?;
    all.iter().map(|own| own.as_str().map_or(0, str::len) as u64).max()
}

/// The fewest bytes that a value takes in JSON.
fn least(schema: &Json) -> u64 {
    if says(schema, "x-kubernetes-int-or-string") {
        return 1;
    }
    match (kind(schema), schema.get("format").and_then(Json::as_str)) {
        ("boolean", _) => 4,
        ("integer" | "number", _) => 1,
        ("string", Some("date")) => 12,
        ("string", Some("date-time")) => 21,
        ("string", Some("duration")) => 3,
        ("object", _) if others(schema).is_none() => {
            let required = schema.get("required").and_then(Json::as_array).into_iter().flatten();
            let named = required.filter_map(Json::as_str).map(|name| (name, field(schema, name)));
            let has_default = |own: &Json| own.get("default").is_some_and(|own| !own.is_null());
            let written = named.filter(|(_, own)| !own.is_some_and(has_default));
            let size = |(name, own): (&str, Option<&Json>)| {
                name.len() as u64 + own.map_or(AROUND, least) + 4
            };
            AROUND + written.map(size).sum::<u64>()
        }
        _ => AROUND,
    }
}

/// How many values of one part of a schema an object can have; none when no bound is written.
#[derive(Clone, Copy)]
pub(super) struct Count(Option<u64>);

impl Count {
    /// The whole object.
    pub(super) const ONE: Count = Count(Some(1));

    /// As many as fit into each of these: `word` is `items` or `additionalProperties`.
    pub(super) fn each(self, schema: &Json, word: &str) -> Count {
        let most = if word == "items" { "maxItems" } else { "maxProperties" };
        Count(self.0.zip(bound(schema, most)).map(|(all, most)| all.saturating_mul(most)))
    }
}

/// Why a rule about each of the values of a schema costs too much, if that is certain.
pub(super) fn exceeded(rule: &Expression, schema: &Json, count: Count) -> Option<String> {
    let count = count.0.unwrap_or_else(|| REQUEST_MAX / (least(schema) + 1));
    let cost = rule.least_cost(Sized(schema)).saturating_mul(count);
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

    fn is_too_dear(schema: &Json, rule: &str) -> bool {
        let rule = Expression::read(rule).expect("a rule");
        exceeded(&rule, schema, Count::ONE).is_some()
    }

    #[test]
    fn loops_in_loops_need_a_bound() {
        let list = |most: Json, length: Json| {
            json!({"type": "array", "maxItems": most, "items": {"type": "object", "properties": {
                "name": {"type": "string", "maxLength": length}, "size": {"type": "integer"}}}})
        };
        let unique = "self.all(x, self.exists_one(y, x.name == y.name))";
        assert!(is_too_dear(&list(json!(null), json!(null)), unique));
        assert!(is_too_dear(&list(json!(100), json!(null)), unique));
        assert!(!is_too_dear(&list(json!(100), json!(63)), unique));
        assert!(!is_too_dear(&list(json!(null), json!(63)), "self.all(x, x.size > 1)"));
        assert!(is_too_dear(&list(json!(null), json!(null)), "self.all(x, x.name.contains('a'))"));
    }

    #[test]
    fn a_rule_counts_for_every_value_of_its_kind() {
        let rule = Expression::read("self.contains('a')").expect("a rule");
        let own = json!({"type": "string"});
        let list = json!({"type": "array", "maxItems": 10, "items": own});
        assert!(exceeded(&rule, &own, Count::ONE).is_none());
        assert!(exceeded(&rule, &own, Count::ONE.each(&list, "items")).is_none());
        let why = exceeded(&rule, &own, Count::ONE.each(&json!({"type": "array"}), "items"));
        assert!(why.expect("too much").contains("by factor of more than 100x"));
    }
}
