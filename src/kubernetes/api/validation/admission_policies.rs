//! Validates CEL admission policies and their bindings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/validation.go;
//! kubernetes/apiserver:pkg/admission/plugin/cel/compile.go.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::cel::{Expression, VariableTypes};
use crate::api::name_syntax::is_dns1123_subdomain;
use crate::kernel::OrderedSet;

use super::object_meta::{check_dns_subdomain, check_label_key, is_path_segment};
use super::webhook_configurations::{FAILURE_POLICIES, check_enum};
use super::{FieldError, indexed_items, str_field};

const MAX_MATCH_CONDITIONS: usize = 64;

/// The optional variables that a policy's expressions can use.
#[derive(Clone, Debug, Default)]
pub(super) struct PolicyEnvironment {
    /// Whether there is a `paramKind`.
    has_params: bool,
    /// The types of the policy's variables, or `None` if they are not in scope.
    variables: Option<VariableTypes>,
}

/// The required result type of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExpectedType {
    Bool,
    /// A message expression, which cannot use the authorizer.
    Text,
    /// An audit annotation value: a string or null.
    Annotation,
    Any,
}

impl PolicyEnvironment {
    /// Returns the error message if an expression is invalid.
    fn find_compile_error(&self, source: &str, expected: ExpectedType) -> Option<String> {
        let failed = |detail: String| Some(format!("compilation failed: {detail}"));
        let expression = match Expression::read(source) {
            Ok(expression) => expression,
            Err(detail) => return failed(detail),
        };
        let mut declared = vec!["namespaceObject", "object", "oldObject", "request"];
        declared.extend(self.has_params.then_some("params"));
        declared.extend(self.variables.as_ref().map(|_| "variables"));
        declared.extend((expected != ExpectedType::Text).then_some("authorizer"));
        if let Some(name) = expression.undeclared(&declared) {
            return failed(format!("undeclared reference to '{name}' (in container '')"));
        }
        let empty = VariableTypes::new();
        let variables = self.variables.as_ref().unwrap_or(&empty);
        match expression.mismatch(variables) {
            // The expression compiles, but program instantiation fails.
            Some(detail) if detail.starts_with("program") => return Some(detail),
            Some(detail) => return failed(detail),
            None => {}
        }
        let expected = match expected {
            ExpectedType::Bool => "bool",
            ExpectedType::Text => "string",
            ExpectedType::Annotation => {
                let other =
                    expression.result(variables).filter(|ty| !["null_type", "string"].contains(ty));
                return other.map(|_| "must evaluate to one of [string null_type]".to_owned());
            }
            ExpectedType::Any => return None,
        };
        let result = expression.result(variables).filter(|ty| *ty != expected)?;
        Some(format!("must evaluate to {expected} but got {result}"))
    }

    fn check_expression(
        &self,
        source: &str,
        expected: ExpectedType,
        path: String,
        errors: &mut Vec<FieldError>,
    ) {
        if let Some(detail) = self.find_compile_error(source, expected) {
            errors.push(FieldError::invalid_text(path, source, &detail));
        }
    }
}

/// Validates the `matchConditions` of the webhook or policy at `path`.
pub(super) fn check_match_conditions(
    parent: &Value,
    env: &PolicyEnvironment,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    // Match conditions cannot use the policy's variables.
    let env = PolicyEnvironment { variables: None, ..env.clone() };
    let path = format!("{path}.matchConditions");
    let conditions: Vec<_> = indexed_items(parent.get("matchConditions")).collect();
    if conditions.len() > MAX_MATCH_CONDITIONS {
        errors.push(FieldError::too_many(path.clone(), conditions.len(), MAX_MATCH_CONDITIONS));
    }
    let mut unique = OrderedSet::new();
    for (index, condition) in conditions {
        let at = |field: &str| format!("{path}[{index}].{field}");
        let (name, source) =
            (str_field(condition, "name"), str_field(condition, "expression").trim());
        if source.is_empty() {
            errors.push(FieldError::required(at("expression"), ""));
        } else {
            env.check_expression(source, ExpectedType::Bool, at("expression"), errors);
        }
        if name.is_empty() {
            errors.push(FieldError::required(at("name"), ""));
        } else if !unique.insert(name) {
            errors.push(FieldError::duplicate(at("name"), name));
        } else {
            check_label_key(name, &at("name"), errors);
        }
    }
}

/// Validates the fields that all policies share. Returns the environment for the remaining expressions.
fn check_common_policy_fields(spec: &Value, errors: &mut Vec<FieldError>) -> PolicyEnvironment {
    check_enum(spec, "failurePolicy", &FAILURE_POLICIES, "spec", errors);
    if let Some(parameters) = spec.get("paramKind") {
        for field in ["apiVersion", "kind"] {
            if str_field(parameters, field).is_empty() {
                errors.push(FieldError::required(format!("spec.paramKind.{field}"), ""));
            }
        }
    }
    let path = "spec.matchConstraints";
    match spec.get("matchConstraints") {
        None => errors.push(FieldError::required(path, "")),
        Some(constraints) => {
            if indexed_items(constraints.get("resourceRules")).next().is_none() {
                errors.push(FieldError::required(format!("{path}.resourceRules"), ""));
            }
        }
    }
    let mut env =
        PolicyEnvironment { has_params: spec.get("paramKind").is_some(), variables: None };
    check_match_conditions(spec, &env, "spec", errors);
    for (index, variable) in indexed_items(spec.get("variables")) {
        let at = |field: &str| format!("spec.variables[{index}].{field}");
        let (name, source) = (str_field(variable, "name"), str_field(variable, "expression"));
        let is_ident = |ch: char| ch.is_ascii_alphanumeric() || ch == '_';
        if name.trim().is_empty() {
            errors.push(FieldError::required(at("name"), "name is not specified"));
        } else if !name.chars().all(is_ident) || name.starts_with(|ch: char| ch.is_ascii_digit()) {
            let detail = "name is not a valid CEL identifier";
            errors.push(FieldError::invalid_text(at("name"), name, detail));
        }
        let types = env.variables.get_or_insert_default();
        let kind = Expression::read(source).ok().and_then(|expr| expr.result(types));
        if source.trim().is_empty() {
            errors.push(FieldError::required(at("expression"), "expression is not specified"));
        } else {
            env.check_expression(source, ExpectedType::Any, at("expression"), errors);
        }
        env.variables.get_or_insert_default().insert(name.to_owned(), kind);
    }
    env
}

/// Validates a ValidatingAdmissionPolicy.
pub(super) fn check_admission_policy(policy: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = policy.at("/spec").unwrap_or(&Value::Null);
    let env = check_common_policy_fields(spec, errors);
    let fields = ["validations", "auditAnnotations"];
    if fields.iter().all(|field| indexed_items(spec.get(field)).next().is_none()) {
        for field in fields {
            let detail = "validations or auditAnnotations must contain at least one item";
            errors.push(FieldError::required(format!("spec.{field}"), detail));
        }
    }
    for (index, validation) in indexed_items(spec.get("validations")) {
        let at = |field: &str| format!("spec.validations[{index}].{field}");
        let source = str_field(validation, "expression");
        if source.trim().is_empty() {
            errors.push(FieldError::required(at("expression"), "expression is not specified"));
        } else {
            env.check_expression(source, ExpectedType::Bool, at("expression"), errors);
        }
        let source = str_field(validation, "messageExpression");
        if !source.is_empty() && source.trim().is_empty() {
            let detail = "must be non-empty if specified";
            errors.push(FieldError::invalid_text(at("messageExpression"), source, detail));
        } else if !source.is_empty() {
            env.check_expression(source, ExpectedType::Text, at("messageExpression"), errors);
        }
        let message = str_field(validation, "message");
        if message.trim().contains(['\n', '\r']) {
            let detail = "message must not contain line breaks";
            errors.push(FieldError::invalid_text(at("message"), message, detail));
        }
        let allowed = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
        let path = format!("spec.validations[{index}]");
        check_enum(validation, "reason", &allowed, &path, errors);
    }
    for (index, annotation) in indexed_items(spec.get("auditAnnotations")) {
        let key = format!("{}/{}", policy.metadata.name, str_field(annotation, "key"));
        check_label_key(&key, &format!("spec.auditAnnotations[{index}].key"), errors);
        let path = format!("spec.auditAnnotations[{index}].valueExpression");
        let source = str_field(annotation, "valueExpression");
        if source.trim().is_empty() {
            errors.push(FieldError::required(path, "valueExpression is not specified"));
        } else {
            env.check_expression(source, ExpectedType::Annotation, path, errors);
        }
    }
}

/// Validates a MutatingAdmissionPolicy.
pub(super) fn check_mutating_policy(policy: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = policy.at("/spec").unwrap_or(&Value::Null);
    let env = check_common_policy_fields(spec, errors);
    if str_field(spec, "reinvocationPolicy").is_empty() {
        errors.push(FieldError::required("spec.reinvocationPolicy", ""));
    }
    check_enum(spec, "reinvocationPolicy", &["IfNeeded", "Never"], "spec", errors);
    // `DELETE` requests cannot be mutated.
    let allowed = ["*", "CONNECT", "CREATE", "UPDATE"];
    for (_, rule) in indexed_items(spec.pointer("/matchConstraints/resourceRules")) {
        for operation in
            indexed_items(rule.get("operations")).filter_map(|(_, value)| value.as_str())
        {
            if !allowed.contains(&operation) {
                let path = "spec.matchConstraints.resourceRules.operations";
                errors.push(FieldError::not_supported(path, operation, &allowed));
            }
        }
    }
    if indexed_items(spec.get("mutations")).next().is_none() {
        let detail = "mutations must contain at least one item";
        errors.push(FieldError::required("spec.mutations", detail));
    }
    for (index, mutation) in indexed_items(spec.get("mutations")) {
        let at = |field: &str| format!("spec.mutations[{index}].{field}");
        let allowed = ["ApplyConfiguration", "JSONPatch"];
        let kind = str_field(mutation, "patchType");
        let field = if kind == "JSONPatch" { "jsonPatch" } else { "applyConfiguration" };
        if kind.is_empty() {
            errors.push(FieldError::required(at("patchType"), ""));
        } else if !allowed.contains(&kind) {
            errors.push(FieldError::not_supported(at("patchType"), kind, &allowed));
        } else if mutation.get(field).is_none() {
            let detail = format!("must be specified when patchType is {kind}");
            errors.push(FieldError::required(at(field), &detail));
        }
        for field in ["applyConfiguration", "jsonPatch"] {
            let source = mutation.get(field).map_or("", |patch| str_field(patch, "expression"));
            if !source.trim().is_empty() {
                let path = format!("{}.expression", at(field));
                env.check_expression(source, ExpectedType::Any, path, errors);
            } else if mutation.get(field).is_some() {
                errors.push(FieldError::required(format!("{}.expression", at(field)), ""));
            }
        }
    }
}

/// Validates a binding's policy name and parameter reference.
pub(super) fn check_mutating_binding(binding: &Unstructured, errors: &mut Vec<FieldError>) {
    let policy = binding.at("/spec/policyName").and_then(Value::as_str).unwrap_or("");
    if policy.is_empty() {
        errors.push(FieldError::required("spec.policyName", ""));
    } else if !is_dns1123_subdomain(policy) {
        check_dns_subdomain("spec.policyName", policy, errors);
    }
    let Some(params) = binding.at("/spec/paramRef") else { return };
    let path = |field: &str| format!("spec.paramRef.{field}");
    let (name, has_selector) = (str_field(params, "name"), params.get("selector").is_some());
    if name.is_empty() && !has_selector {
        let detail = "one of name or selector must be specified";
        errors.push(FieldError::required("spec.paramRef", detail));
    } else if !name.is_empty() && has_selector {
        for field in ["name", "selector"] {
            let detail = "name and selector are mutually exclusive";
            errors.push(FieldError::forbidden(path(field), detail));
        }
    } else if !name.is_empty() && !is_path_segment(name) {
        let detail = "may not be '.', '..', or contain '/' or '%'";
        errors.push(FieldError::invalid_text(path("name"), name, detail));
    }
    if str_field(params, "parameterNotFoundAction").is_empty() {
        errors.push(FieldError::required(path("parameterNotFoundAction"), ""));
    }
    let allowed = ["Deny", "Allow"];
    check_enum(params, "parameterNotFoundAction", &allowed, "spec.paramRef", errors);
}

/// Validates a ValidatingAdmissionPolicyBinding, including its validation actions.
pub(super) fn check_policy_binding(binding: &Unstructured, errors: &mut Vec<FieldError>) {
    check_mutating_binding(binding, errors);
    let (path, allowed) = ("spec.validationActions", ["Audit", "Deny", "Warn"]);
    let mut actions = OrderedSet::new();
    for (index, action) in indexed_items(binding.at("/spec/validationActions")) {
        let action = action.as_str().unwrap_or("");
        if !allowed.contains(&action) {
            errors.push(FieldError::not_supported(format!("{path}[{index}]"), action, &allowed));
        }
        if !actions.insert(action) {
            errors.push(FieldError::duplicate(format!("{path}[{index}]"), action));
        }
    }
    if actions.is_empty() {
        errors.push(FieldError::required(path, "at least one validation action is required"));
    } else if actions.contains("Deny") && actions.contains("Warn") {
        let detail = "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)";
        errors.push(FieldError::invalid(path, "", detail));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::Kind;
    use crate::api::validation::validation_errors_on_create;

    #[test]
    fn policy_requires_validations_and_binding_requires_actions() {
        let policy = |spec| {
            validation_errors_on_create(Kind::ValidatingAdmissionPolicy, json!({"spec": spec}))
                .len()
        };
        let rules = json!({"resourceRules": [{"operations": ["CREATE"], "apiGroups": ["apps"],
            "apiVersions": ["v1"], "resources": ["deployments"]}]});
        let checks = json!([{"expression": "object.spec.replicas <= 2"}]);
        assert_eq!(policy(json!({"matchConstraints": rules, "validations": checks})), 0);
        assert_eq!(policy(json!({"matchConstraints": rules})), 2);
        assert_eq!(policy(json!({"validations": checks})), 1);
        let binding = |actions: Value| {
            let spec = json!({"policyName": "a", "validationActions": actions});
            validation_errors_on_create(
                Kind::ValidatingAdmissionPolicyBinding,
                json!({"spec": spec}),
            )
            .len()
        };
        assert_eq!((binding(json!(["Deny"])), binding(json!(["Refuse"]))), (0, 1));
        assert_eq!((binding(json!([])), binding(json!(["Deny", "Warn"]))), (1, 1));
    }

    #[test]
    fn rejects_undeclared_references_and_wrong_result_types() {
        let policy = |field: &str, value: Value| {
            let rules = json!({"resourceRules": [{"operations": ["CREATE"], "apiGroups": ["apps"],
                "apiVersions": ["v1"], "resources": ["deployments"]}]});
            let variables = json!([{"name": "most", "expression": "5"}]);
            let mut check = json!({"expression": "object.spec.replicas <= variables.most"});
            check[field] = value;
            let spec = json!({"matchConstraints": rules, "variables": variables,
                "validations": [check]});
            validation_errors_on_create(Kind::ValidatingAdmissionPolicy, json!({"spec": spec}))
        };
        assert_eq!(
            policy("messageExpression", json!("'at most ' + string(variables.most)")),
            [""; 0]
        );
        for (field, value, expected) in [
            ("expression", "object.spec.paused", "must evaluate to bool but got dyn"),
            ("expression", "params.most > 1", "undeclared reference to 'params'"),
            ("expression", "request.object.kind == 'A'", "undefined field 'object'"),
            ("messageExpression", "variables.most", "must evaluate to string but got int"),
            ("messageExpression", "'a' + variables.most", "no matching overload for '_+_'"),
            ("messageExpression", "string(authorizer)", "undeclared reference to 'authorizer'"),
            ("reason", "Because", "Unsupported value"),
        ] {
            let errors = policy(field, json!(value));
            assert!(errors.len() == 1 && errors[0].contains(expected), "{value}: {errors:?}");
        }
    }

    #[test]
    fn param_ref_requires_exactly_one_of_name_and_selector() {
        let binding = |params: Value| {
            let spec =
                json!({"policyName": "a", "validationActions": ["Deny"], "paramRef": params});
            validation_errors_on_create(
                Kind::ValidatingAdmissionPolicyBinding,
                json!({"spec": spec}),
            )
            .len()
        };
        let valid = json!({"name": "limits", "parameterNotFoundAction": "Deny"});
        assert_eq!((binding(valid), binding(json!({"name": "limits"}))), (0, 1));
        assert_eq!(binding(json!({"parameterNotFoundAction": "Deny"})), 1);
        let both = json!({"name": "a", "selector": {}, "parameterNotFoundAction": "Allow"});
        assert_eq!(binding(both), 2);
    }
}
