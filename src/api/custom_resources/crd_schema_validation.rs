//! Validates the schemas and rules of a CRD itself, before any object exists.
//!
//! Simplified: defaults are not held against rules. Of a wrong rule only its text and its first mistake are
//! shown, without the line.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceDefinitionOpenAPISchema`, pkg/apiserver/schema/defaulting/validation.go.

use serde_json::Value as Json;

use crate::api::cel::Expression;
use crate::api::validation::FieldError;

use super::cel_cost_budget::{self, Count};
use super::crd_validation::spread;
use super::structural_schema_check::{fields as properties, has};
use super::{
    COMMON, cel_types, normalization, object_validation, schema_keyword_validation,
    structural_schema_check,
};

/// What rules can name.
const NAMES: [&str; 2] = ["self", "oldSelf"];

/// Words that the schema of a whole object cannot have when its status is a subresource: they would not
/// hold for the status alone.
const NOT_WITH_STATUS: [&str; 14] = [
    "additionalProperties",
    "allOf",
    "anyOf",
    "default",
    "enum",
    "maxProperties",
    "minProperties",
    "not",
    "oneOf",
    "x-kubernetes-embedded-resource",
    "x-kubernetes-int-or-string",
    "x-kubernetes-list-map-keys",
    "x-kubernetes-list-type",
    "x-kubernetes-map-type",
];
/// What the API server says then; it names the fields of its own Go type.
const WITH_STATUS: &str = "only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations] fields are allowed at the root of the schema if the status subresource is enabled";

/// Checks the schemas of all versions, with the rules in them.
pub(super) fn check_schemas(versions: &[Json], errors: &mut Vec<FieldError>) {
    let has_status =
        |own: &Json| own.pointer("/subresources/status").is_some_and(|it| !it.is_null());
    for (path, own) in spread(versions, "schema", "validation") {
        let Some(schema) = own.get("openAPIV3Schema") else { continue };
        let is_shared = path == "spec.validation";
        let is_its = |version: &&Json| {
            is_shared || version.get("schema").is_some_and(|it| std::ptr::eq(it, own))
        };
        let path = format!("{path}.openAPIV3Schema");
        if versions.iter().filter(is_its).any(has_status)
            && NOT_WITH_STATUS.iter().any(|word| has(schema, word))
        {
            errors.push(FieldError::invalid(&*path, "", WITH_STATUS));
        }
        if normalization::says(schema, "nullable") {
            let why = "nullable cannot be true at the root";
            errors.push(FieldError::forbidden(format!("{path}.nullable"), why));
        }
        check(schema, &path, errors);
    }
}

/// Rules are looked at when nothing else is wrong: they build on the types.
fn check(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let mut found = structural_schema_check::check(schema, path);
    if found.is_empty() {
        defaults(schema, true, path, &mut found);
    }
    schema_keyword_validation::check(schema, path, &mut found);
    if found.is_empty() {
        search(schema, Place { path, is_root: true, lost: None, count: Count::ONE }, &mut found);
    }
    errors.append(&mut found);
}

/// Defaults must be what their schema asks for.
fn defaults(schema: &Json, is_root: bool, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(own) = schema.get("default").filter(|own| !own.is_null()) {
        let path = format!("{path}.default");
        if normalization::has_unknown(own, schema) {
            errors.push(FieldError::invalid_json(&*path, own, "must not have unknown fields"));
        }
        for mut error in object_validation::check(schema, own, None).errors {
            error.path = match error.path.as_str() {
                "<nil>" | "" => path.clone(),
                inner => format!("{path}.{inner}"),
            };
            errors.push(error);
        }
    }
    for (name, own) in properties(schema) {
        // What every object has is known without a schema.
        if !is_root || !COMMON.contains(&name.as_str()) {
            defaults(own, false, &format!("{path}.properties[{name}]"), errors);
        }
    }
    if let Some(own) = schema.get("items") {
        defaults(own, false, &format!("{path}.items"), errors);
    }
}

/// Where a schema stands.
#[derive(Clone, Copy)]
struct Place<'a> {
    path: &'a str,
    is_root: bool,
    /// The path of a list around it whose items have no keys: nobody can tell which of them is which in the
    /// old object, so its rules cannot use `oldSelf`.
    lost: Option<&'a str>,
    /// How many values of it an object can have.
    count: Count,
}

fn search(schema: &Json, place: Place<'_>, errors: &mut Vec<FieldError>) {
    let Place { path, lost, count, .. } = place;
    for (name, own) in properties(schema) {
        let path = format!("{path}.properties[{name}]");
        search(own, Place { path: &path, is_root: false, lost, count }, errors);
    }
    let is_map = schema.get("x-kubernetes-list-type").is_some_and(|own| own == "map");
    let items = lost.or_else(|| (!is_map).then_some(path));
    for (word, lost) in [("additionalProperties", lost), ("items", items)] {
        let path = format!("{path}.{word}");
        let count = count.each(schema, word);
        let place = Place { path: &path, is_root: false, lost, count };
        schema.get(word).iter().for_each(|own| search(own, place, errors));
    }
    let rules = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    let Some(rules) = rules.filter(|own| !own.is_empty()) else { return };
    let path = format!("{path}.x-kubernetes-validations");
    let is_whole = place.is_root || normalization::says(schema, "x-kubernetes-embedded-resource");
    let Some(own) = cel_types::of(schema, is_whole) else {
        let why = "internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";
        return errors.push(FieldError::invalid(path, "", why));
    };
    for (number, rule) in rules.iter().enumerate() {
        let is_dear = |rule: &Expression| cel_cost_budget::exceeded(rule, schema, count);
        check_rule(rule, (&own, &is_dear), (&format!("{path}[{number}]"), lost), errors);
    }
}

/// Says why a rule costs too much, if it does.
type Dear<'a> = dyn Fn(&Expression) -> Option<String> + 'a;

fn check_rule(
    rule: &Json,
    (own, is_dear): (&cel_types::Typed<'_>, &Dear<'_>),
    (path, lost): (&str, Option<&str>),
    errors: &mut Vec<FieldError>,
) {
    let text = |field: &str| rule.get(field).and_then(Json::as_str).unwrap_or_default();
    let refusal = |field: &str, why: &str| {
        FieldError::invalid_text(format!("{path}.{field}"), text(field), why)
    };
    let about = (own, normalization::says(rule, "optionalOldSelf"));
    let expression = match read(text("rule"), about, "bool") {
        Ok(expression) => expression,
        Err(why) => return errors.push(refusal("rule", &why)),
    };
    if let Some(why) = is_dear(&expression) {
        errors.push(FieldError::forbidden(format!("{path}.rule"), &why));
    }
    if !text("messageExpression").is_empty()
        && let Err(why) = read(text("messageExpression"), about, "string")
    {
        errors.push(refusal("messageExpression", &why));
    }
    if expression.undeclared(&["self"]).is_none() {
        if let Some(own) = rule.get("optionalOldSelf").filter(|own| !own.is_null()) {
            let why = "may not be set if oldSelf is not used in rule";
            let path = format!("{path}.optionalOldSelf");
            errors.push(FieldError::invalid(path, own.to_string(), why));
        }
    } else if let Some(lost) = lost {
        let why = format!(
            "oldSelf cannot be used on the uncorrelatable portion of the schema within {lost}"
        );
        errors.push(refusal("rule", &why));
    }
}

/// Reads an expression about a value of a type; `result` is what it has to come to.
///
/// Errors: why it is refused.
fn read(
    text: &str,
    about: (&cel_types::Typed<'_>, bool),
    result: &'static str,
) -> Result<Expression, String> {
    // Of a message its errors say that they are about it.
    let failed = |why: String| {
        let what = if result == "bool" { "" } else { "messageExpression " };
        format!("{what}compilation failed: {why}")
    };
    let expression = Expression::read(text).map_err(failed)?;
    if let Some(name) = expression.undeclared(&NAMES) {
        return Err(failed(format!("undeclared reference to '{name}' (in container '')")));
    }
    match cel_types::result(&expression, about) {
        Err(why) => Err(failed(why)),
        Ok(found) if found == result => Ok(expression),
        Ok(_) if result == "bool" => Err("cel expression must evaluate to a bool".to_owned()),
        Ok(_) => Err("messageExpression must evaluate to a string".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::tests::said_of_field;
    use serde_json::json;

    fn said(field: &Json) -> Vec<String> {
        said_of_field(check, field)
    }

    #[test]
    fn a_default_fits_its_schema() {
        assert_eq!(said(&json!({"type": "integer", "default": 3})), [""; 0]);
        let found = said(&json!({"type": "integer", "default": "3"}));
        assert!(found[0].starts_with("s.properties[a].default: Invalid value"), "{found:?}");
        let part = json!({"type": "object", "properties": {"b": {"type": "integer"}},
            "default": {"c": 1}});
        assert!(said(&part)[0].ends_with("must not have unknown fields"));
    }

    #[test]
    fn the_items_of_a_map_have_their_keys() {
        let list = |required: Json| {
            json!({"type": "array", "x-kubernetes-list-type": "map",
                "x-kubernetes-list-map-keys": ["name"],
                "items": {"type": "object", "required": required,
                    "properties": {"name": {"type": "string"}}}})
        };
        assert_eq!(said(&list(json!(["name"]))), [""; 0]);
        let found = said(&list(json!([])));
        assert!(found[0].starts_with("s.properties[a].items.properties[name].default: Required"));
    }

    #[test]
    fn a_rule_that_may_cost_too_much_is_refused() {
        let list = |most: usize| {
            json!({"type": "array", "maxItems": most, "items": {"type": "array", "maxItems": 10,
                "items": {"type": "string", "x-kubernetes-validations": [
                    {"rule": "self.contains('a')"}]}}})
        };
        let found = said(&list(1_000_000));
        let why = "s.properties[a].items.items.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x (try simplifying";
        assert!(found.len() == 1 && found[0].starts_with(why), "{found:?}");
        assert_eq!(said(&list(1)), [""; 0]);
    }

    #[test]
    fn only_items_that_are_found_again_have_a_past() {
        let list = |kind: &str| {
            json!({"type": "array", "x-kubernetes-list-type": kind,
                "x-kubernetes-list-map-keys": if kind == "map" { json!(["name"]) } else { json!([]) },
                "items": {"type": "object", "required": ["name"],
                    "properties": {"name": {"type": "string"}},
                    "x-kubernetes-validations": [{"rule": "self == oldSelf"}]}})
        };
        assert_eq!(said(&list("map")), [""; 0]);
        let found = said(&list("atomic"));
        let why = "oldSelf cannot be used on the uncorrelatable portion of the schema within s.properties[a]";
        assert!(found[0].ends_with(why), "{found:?}");
    }
}
