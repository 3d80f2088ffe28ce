//! Validates the schemas and CEL rules of a CRD.
//!
//! Simplified: defaults are not validated against rules. For an invalid rule, only its text and first error
//! are shown, without a line number.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `ValidateCustomResourceDefinitionOpenAPISchema`, pkg/apiserver/schema/defaulting/validation.go.

use serde_json::Value as Json;

use crate::api::cel::Expression;
use crate::api::validation::FieldError;

use super::cel_cost_budget::{self, Cardinality};
use super::crd_validation::per_version_field;
use super::structural_schema_check::{declared_properties as properties, has_keyword};
use super::{
    META_FIELDS, cel_types, normalization, object_validation, schema_keyword_validation,
    structural_schema_check,
};

const RULE_VARIABLES: [&str; 2] = ["self", "oldSelf"];

/// Keywords that are forbidden at the schema root if the status subresource is enabled, because they would
/// not apply to the status alone.
const FORBIDDEN_WITH_STATUS: [&str; 14] = [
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
/// The API server's message, which lists the fields of its Go type.
const STATUS_ROOT_ERROR: &str = "only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations] fields are allowed at the root of the schema if the status subresource is enabled";

/// Validates the schemas and CEL rules of all versions.
pub(super) fn check_schemas(versions: &[Json], errors: &mut Vec<FieldError>) {
    let has_status = |version: &Json| {
        version.pointer("/subresources/status").is_some_and(|value| !value.is_null())
    };
    for (path, validation) in per_version_field(versions, "schema", "validation") {
        let Some(schema) = validation.get("openAPIV3Schema") else { continue };
        let is_shared = path == "spec.validation";
        let uses_schema = |version: &&Json| {
            is_shared || version.get("schema").is_some_and(|value| std::ptr::eq(value, validation))
        };
        let path = format!("{path}.openAPIV3Schema");
        if versions.iter().filter(uses_schema).any(has_status)
            && FORBIDDEN_WITH_STATUS.iter().any(|keyword| has_keyword(schema, keyword))
        {
            errors.push(FieldError::invalid(&*path, "", STATUS_ROOT_ERROR));
        }
        if normalization::is_keyword_true(schema, "nullable") {
            let detail = "nullable cannot be true at the root";
            errors.push(FieldError::forbidden(format!("{path}.nullable"), detail));
        }
        validate_schema(schema, &path, errors);
    }
}

/// Rules depend on the types, so they are validated only if the schema has no other errors.
fn validate_schema(schema: &Json, path: &str, errors: &mut Vec<FieldError>) {
    let mut found = structural_schema_check::validate_structural(schema, path);
    if found.is_empty() {
        validate_defaults(schema, true, path, &mut found);
    }
    schema_keyword_validation::validate_keywords(schema, path, &mut found);
    if found.is_empty() {
        validate_nested_rules(
            schema,
            SchemaPosition { path, is_root: true, uncorrelatable: None, count: Cardinality::ONE },
            &mut found,
        );
    }
    errors.append(&mut found);
}

/// Validates each default against its schema.
fn validate_defaults(schema: &Json, is_root: bool, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(value) = schema.get("default").filter(|value| !value.is_null()) {
        let path = format!("{path}.default");
        if normalization::has_unknown_fields(value, schema) {
            errors.push(FieldError::invalid_json(&*path, value, "must not have unknown fields"));
        }
        for mut error in object_validation::validate_object(schema, value, None).errors {
            error.path = match error.path.as_str() {
                "<nil>" | "" => path.clone(),
                inner => format!("{path}.{inner}"),
            };
            errors.push(error);
        }
    }
    for (name, child) in properties(schema) {
        // `apiVersion`, `kind` and `metadata` need no schema.
        if !is_root || !META_FIELDS.contains(&name.as_str()) {
            validate_defaults(child, false, &format!("{path}.properties[{name}]"), errors);
        }
    }
    if let Some(child) = schema.get("items") {
        validate_defaults(child, false, &format!("{path}.items"), errors);
    }
}

#[derive(Clone, Copy)]
struct SchemaPosition<'a> {
    path: &'a str,
    is_root: bool,
    /// The path of an enclosing list that has no map keys. The items of such a list cannot be matched to
    /// items in the old object, so their rules cannot use `oldSelf`.
    uncorrelatable: Option<&'a str>,
    /// The maximum number of times that this schema node can occur in one object.
    count: Cardinality,
}

fn validate_nested_rules(
    schema: &Json,
    position: SchemaPosition<'_>,
    errors: &mut Vec<FieldError>,
) {
    let SchemaPosition { path, uncorrelatable, count, .. } = position;
    for (name, child) in properties(schema) {
        let path = format!("{path}.properties[{name}]");
        validate_nested_rules(
            child,
            SchemaPosition { path: &path, is_root: false, uncorrelatable, count },
            errors,
        );
    }
    let is_map = schema.get("x-kubernetes-list-type").is_some_and(|value| value == "map");
    let items = uncorrelatable.or_else(|| (!is_map).then_some(path));
    for (keyword, uncorrelatable) in [("additionalProperties", uncorrelatable), ("items", items)] {
        let path = format!("{path}.{keyword}");
        let count = count.for_elements(schema, keyword);
        let position = SchemaPosition { path: &path, is_root: false, uncorrelatable, count };
        schema.get(keyword).iter().for_each(|child| validate_nested_rules(child, position, errors));
    }
    let rules = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    let Some(rules) = rules.filter(|rules| !rules.is_empty()) else { return };
    let path = format!("{path}.x-kubernetes-validations");
    let is_resource = position.is_root
        || normalization::is_keyword_true(schema, "x-kubernetes-embedded-resource");
    let Some(ty) = cel_types::schema_type(schema, is_resource) else {
        let detail = "internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";
        return errors.push(FieldError::invalid(path, "", detail));
    };
    for (index, rule) in rules.iter().enumerate() {
        let cost_error = |rule: &Expression| cel_cost_budget::cost_limit_error(rule, schema, count);
        check_rule(rule, &ty, &cost_error, &format!("{path}[{index}]"), uncorrelatable, errors);
    }
}

/// Returns an error message if a rule exceeds the cost limit.
type CostCheck<'a> = dyn Fn(&Expression) -> Option<String> + 'a;

fn check_rule(
    rule: &Json,
    ty: &cel_types::SchemaType<'_>,
    cost_error: &CostCheck<'_>,
    path: &str,
    uncorrelatable: Option<&str>,
    errors: &mut Vec<FieldError>,
) {
    let text = |field: &str| rule.get(field).and_then(Json::as_str).unwrap_or_default();
    let invalid = |field: &str, detail: &str| {
        FieldError::invalid_text(format!("{path}.{field}"), text(field), detail)
    };
    let types = (ty, normalization::is_keyword_true(rule, "optionalOldSelf"));
    let expression = match compile_rule(text("rule"), types, "bool") {
        Ok(expression) => expression,
        Err(detail) => return errors.push(invalid("rule", &detail)),
    };
    if let Some(detail) = cost_error(&expression) {
        errors.push(FieldError::forbidden(format!("{path}.rule"), &detail));
    }
    if !text("messageExpression").is_empty()
        && let Err(detail) = compile_rule(text("messageExpression"), types, "string")
    {
        errors.push(invalid("messageExpression", &detail));
    }
    if expression.undeclared(&["self"]).is_none() {
        if let Some(value) = rule.get("optionalOldSelf").filter(|value| !value.is_null()) {
            let detail = "may not be set if oldSelf is not used in rule";
            let path = format!("{path}.optionalOldSelf");
            errors.push(FieldError::invalid(path, value.to_string(), detail));
        }
    } else if let Some(uncorrelatable) = uncorrelatable {
        let detail = format!(
            "oldSelf cannot be used on the uncorrelatable portion of the schema within {uncorrelatable}"
        );
        errors.push(invalid("rule", &detail));
    }
}

/// Parses and type-checks an expression whose result must have the type `expected`.
fn compile_rule(
    text: &str,
    types: (&cel_types::SchemaType<'_>, bool),
    expected: &'static str,
) -> Result<Expression, String> {
    // Errors in a `messageExpression` are prefixed with the field name.
    let failed = |detail: String| {
        let prefix = if expected == "bool" { "" } else { "messageExpression " };
        format!("{prefix}compilation failed: {detail}")
    };
    let expression = Expression::read(text).map_err(failed)?;
    if let Some(name) = expression.undeclared(&RULE_VARIABLES) {
        return Err(failed(format!("undeclared reference to '{name}' (in container '')")));
    }
    match cel_types::infer_result_type(&expression, types) {
        Err(detail) => Err(failed(detail)),
        Ok(found) if found == expected => Ok(expression),
        Ok(_) if expected == "bool" => Err("cel expression must evaluate to a bool".to_owned()),
        Ok(_) => Err("messageExpression must evaluate to a string".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::tests::field_errors;
    use serde_json::json;

    fn validation_errors(field: &Json) -> Vec<String> {
        field_errors(validate_schema, field)
    }

    #[test]
    fn default_must_match_its_schema() {
        assert_eq!(validation_errors(&json!({"type": "integer", "default": 3})), [""; 0]);
        let errors = validation_errors(&json!({"type": "integer", "default": "3"}));
        assert!(errors[0].starts_with("s.properties[a].default: Invalid value"), "{errors:?}");
        let part = json!({"type": "object", "properties": {"b": {"type": "integer"}},
            "default": {"c": 1}});
        assert!(validation_errors(&part)[0].ends_with("must not have unknown fields"));
    }

    #[test]
    fn list_map_keys_must_be_required_or_defaulted() {
        let list = |required: Json| {
            json!({"type": "array", "x-kubernetes-list-type": "map",
                "x-kubernetes-list-map-keys": ["name"],
                "items": {"type": "object", "required": required,
                    "properties": {"name": {"type": "string"}}}})
        };
        assert_eq!(validation_errors(&list(json!(["name"]))), [""; 0]);
        let errors = validation_errors(&list(json!([])));
        assert!(errors[0].starts_with("s.properties[a].items.properties[name].default: Required"));
    }

    #[test]
    fn rejects_rule_over_the_estimated_cost_limit() {
        let list = |max: usize| {
            json!({"type": "array", "maxItems": max, "items": {"type": "array", "maxItems": 10,
                "items": {"type": "string", "x-kubernetes-validations": [
                    {"rule": "self.contains('a')"}]}}})
        };
        let errors = validation_errors(&list(1_000_000));
        let detail = "s.properties[a].items.items.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x (try simplifying";
        assert!(errors.len() == 1 && errors[0].starts_with(detail), "{errors:?}");
        assert_eq!(validation_errors(&list(1)), [""; 0]);
    }

    #[test]
    fn old_self_requires_correlatable_list_items() {
        let list = |kind: &str| {
            json!({"type": "array", "x-kubernetes-list-type": kind,
                "x-kubernetes-list-map-keys": if kind == "map" { json!(["name"]) } else { json!([]) },
                "items": {"type": "object", "required": ["name"],
                    "properties": {"name": {"type": "string"}},
                    "x-kubernetes-validations": [{"rule": "self == oldSelf"}]}})
        };
        assert_eq!(validation_errors(&list("map")), [""; 0]);
        let errors = validation_errors(&list("atomic"));
        let detail = "oldSelf cannot be used on the uncorrelatable portion of the schema within s.properties[a]";
        assert!(errors[0].ends_with(detail), "{errors:?}");
    }
}
