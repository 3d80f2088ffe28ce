//! Validates CEL admission policies and their bindings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/validation.go;
//! kubernetes/apiserver:pkg/admission/plugin/cel/compile.go.

use serde_json::Value;

use crate::api::Stored;
use crate::api::cel::{Expression, Own};
use crate::api::name_syntax::is_dns1123_subdomain;
use crate::kernel::OrderedSet;

use super::object_meta::{check_key, is_path_segment, no_subdomain};
use super::webhook_configurations::{FAILURE_POLICIES, check_word};
use super::{FieldError, items, text};

/// Most conditions of a policy or webhook.
const CONDITIONS_MAX: usize = 64;

/// What expressions can name besides what all of them can.
#[derive(Clone, Debug, Default)]
pub(super) struct Names {
    /// Whether there is a `paramKind`.
    has_params: bool,
    /// The policy's own variables, with their types; none where they do not count.
    own: Option<Own>,
}

/// Of what type an expression must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Wanted {
    Bool,
    /// A message; the authorizer is not asked for it.
    Text,
    /// What an audit annotation says, or nothing.
    Annotation,
    Any,
}

impl Names {
    /// Why an expression is refused.
    fn wrong(&self, written: &str, wanted: Wanted) -> Option<String> {
        let failed = |why: String| Some(format!("compilation failed: {why}"));
        let expression = match Expression::read(written) {
            Ok(expression) => expression,
            Err(why) => return failed(why),
        };
        let mut names = vec!["namespaceObject", "object", "oldObject", "request"];
        names.extend(self.has_params.then_some("params"));
        names.extend(self.own.as_ref().map(|_| "variables"));
        names.extend((wanted != Wanted::Text).then_some("authorizer"));
        if let Some(name) = expression.undeclared(&names) {
            return failed(format!("undeclared reference to '{name}' (in container '')"));
        }
        let none = Own::new();
        let own = self.own.as_ref().unwrap_or(&none);
        match expression.mismatch(own) {
            // It is read, and no program can be made of it.
            Some(why) if why.starts_with("program") => return Some(why),
            Some(why) => return failed(why),
            None => {}
        }
        let wanted = match wanted {
            Wanted::Bool => "bool",
            Wanted::Text => "string",
            Wanted::Annotation => {
                let other =
                    expression.result(own).filter(|it| !["null_type", "string"].contains(it));
                return other.map(|_| "must evaluate to one of [string null_type]".to_owned());
            }
            Wanted::Any => return None,
        };
        let result = expression.result(own).filter(|own| *own != wanted)?;
        Some(format!("must evaluate to {wanted} but got {result}"))
    }

    fn check(&self, written: &str, wanted: Wanted, path: String, errors: &mut Vec<FieldError>) {
        if let Some(why) = self.wrong(written, wanted) {
            errors.push(FieldError::invalid_text(path, written, &why));
        }
    }
}

/// Checks the `matchConditions` of a webhook or policy; `path` is its own.
pub(super) fn check_conditions(
    of: &Value,
    names: &Names,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    // A policy's variables come after its conditions.
    let names = Names { own: None, ..names.clone() };
    let path = format!("{path}.matchConditions");
    let conditions: Vec<_> = items(of.get("matchConditions")).collect();
    if conditions.len() > CONDITIONS_MAX {
        errors.push(FieldError::too_many(path.clone(), conditions.len(), CONDITIONS_MAX));
    }
    let mut known = OrderedSet::new();
    for (place, condition) in conditions {
        let at = |field: &str| format!("{path}[{place}].{field}");
        let (name, written) = (text(condition, "name"), text(condition, "expression").trim());
        if written.is_empty() {
            errors.push(FieldError::required(at("expression"), ""));
        } else {
            names.check(written, Wanted::Bool, at("expression"), errors);
        }
        if name.is_empty() {
            errors.push(FieldError::required(at("name"), ""));
        } else if !known.insert(name) {
            errors.push(FieldError::duplicate(at("name"), name));
        } else {
            check_key(name, &at("name"), errors);
        }
    }
}

/// Checks what all policies have: parameters, constraints, conditions, variables. Gives what their
/// other expressions can name.
fn check_common(spec: &Value, errors: &mut Vec<FieldError>) -> Names {
    check_word(spec, "failurePolicy", &FAILURE_POLICIES, "spec", errors);
    if let Some(parameters) = spec.get("paramKind") {
        for field in ["apiVersion", "kind"] {
            if text(parameters, field).is_empty() {
                errors.push(FieldError::required(format!("spec.paramKind.{field}"), ""));
            }
        }
    }
    let path = "spec.matchConstraints";
    match spec.get("matchConstraints") {
        None => errors.push(FieldError::required(path, "")),
        Some(own) => {
            if items(own.get("resourceRules")).next().is_none() {
                errors.push(FieldError::required(format!("{path}.resourceRules"), ""));
            }
        }
    }
    let mut names = Names { has_params: spec.get("paramKind").is_some(), own: None };
    check_conditions(spec, &names, "spec", errors);
    for (place, variable) in items(spec.get("variables")) {
        let at = |field: &str| format!("spec.variables[{place}].{field}");
        let (name, written) = (text(variable, "name"), text(variable, "expression"));
        let fits = |own: char| own.is_ascii_alphanumeric() || own == '_';
        if name.trim().is_empty() {
            errors.push(FieldError::required(at("name"), "name is not specified"));
        } else if !name.chars().all(fits) || name.starts_with(|own: char| own.is_ascii_digit()) {
            let why = "name is not a valid CEL identifier";
            errors.push(FieldError::invalid_text(at("name"), name, why));
        }
        let known = names.own.get_or_insert_default();
        let kind = Expression::read(written).ok().and_then(|own| own.result(known));
        if written.trim().is_empty() {
            errors.push(FieldError::required(at("expression"), "expression is not specified"));
        } else {
            names.check(written, Wanted::Any, at("expression"), errors);
        }
        names.own.get_or_insert_default().insert(name.to_owned(), kind);
    }
    names
}

/// Checks a policy that may refuse.
pub(super) fn check_admission_policy(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let names = check_common(spec, errors);
    let what = ["validations", "auditAnnotations"];
    if what.iter().all(|field| items(spec.get(field)).next().is_none()) {
        for field in what {
            let why = "validations or auditAnnotations must contain at least one item";
            errors.push(FieldError::required(format!("spec.{field}"), why));
        }
    }
    for (place, validation) in items(spec.get("validations")) {
        let at = |field: &str| format!("spec.validations[{place}].{field}");
        let written = text(validation, "expression");
        if written.trim().is_empty() {
            errors.push(FieldError::required(at("expression"), "expression is not specified"));
        } else {
            names.check(written, Wanted::Bool, at("expression"), errors);
        }
        let written = text(validation, "messageExpression");
        if !written.is_empty() && written.trim().is_empty() {
            let why = "must be non-empty if specified";
            errors.push(FieldError::invalid_text(at("messageExpression"), written, why));
        } else if !written.is_empty() {
            names.check(written, Wanted::Text, at("messageExpression"), errors);
        }
        let message = text(validation, "message");
        if message.trim().contains(['\n', '\r']) {
            let why = "message must not contain line breaks";
            errors.push(FieldError::invalid_text(at("message"), message, why));
        }
        let known = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
        let path = format!("spec.validations[{place}]");
        check_word(validation, "reason", &known, &path, errors);
    }
    for (place, annotation) in items(spec.get("auditAnnotations")) {
        let key = format!("{}/{}", own.metadata.name, text(annotation, "key"));
        check_key(&key, &format!("spec.auditAnnotations[{place}].key"), errors);
        let path = format!("spec.auditAnnotations[{place}].valueExpression");
        let written = text(annotation, "valueExpression");
        if written.trim().is_empty() {
            errors.push(FieldError::required(path, "valueExpression is not specified"));
        } else {
            names.check(written, Wanted::Annotation, path, errors);
        }
    }
}

/// Checks a policy that changes objects.
pub(super) fn check_mutating_policy(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let names = check_common(spec, errors);
    if text(spec, "reinvocationPolicy").is_empty() {
        errors.push(FieldError::required("spec.reinvocationPolicy", ""));
    }
    check_word(spec, "reinvocationPolicy", &["IfNeeded", "Never"], "spec", errors);
    // What is deleted can't be changed.
    let known = ["*", "CONNECT", "CREATE", "UPDATE"];
    for (_, rule) in items(spec.pointer("/matchConstraints/resourceRules")) {
        for word in items(rule.get("operations")).filter_map(|(_, own)| own.as_str()) {
            if !known.contains(&word) {
                let path = "spec.matchConstraints.resourceRules.operations";
                errors.push(FieldError::not_supported(path, word, &known));
            }
        }
    }
    if items(spec.get("mutations")).next().is_none() {
        let why = "mutations must contain at least one item";
        errors.push(FieldError::required("spec.mutations", why));
    }
    for (place, mutation) in items(spec.get("mutations")) {
        let at = |field: &str| format!("spec.mutations[{place}].{field}");
        let known = ["ApplyConfiguration", "JSONPatch"];
        let kind = text(mutation, "patchType");
        let field = if kind == "JSONPatch" { "jsonPatch" } else { "applyConfiguration" };
        if kind.is_empty() {
            errors.push(FieldError::required(at("patchType"), ""));
        } else if !known.contains(&kind) {
            errors.push(FieldError::not_supported(at("patchType"), kind, &known));
        } else if mutation.get(field).is_none() {
            let why = format!("must be specified when patchType is {kind}");
            errors.push(FieldError::required(at(field), &why));
        }
        for field in ["applyConfiguration", "jsonPatch"] {
            let written = mutation.get(field).map_or("", |own| text(own, "expression"));
            if !written.trim().is_empty() {
                let path = format!("{}.expression", at(field));
                names.check(written, Wanted::Any, path, errors);
            } else if mutation.get(field).is_some() {
                errors.push(FieldError::required(format!("{}.expression", at(field)), ""));
            }
        }
    }
}

/// Checks which policy a binding means, and with which parameters.
pub(super) fn check_mutating_binding(own: &Stored, errors: &mut Vec<FieldError>) {
    let policy = own.at("/spec/policyName").and_then(Value::as_str).unwrap_or("");
    if policy.is_empty() {
        errors.push(FieldError::required("spec.policyName", ""));
    } else if !is_dns1123_subdomain(policy) {
        no_subdomain("spec.policyName", policy, errors);
    }
    let Some(params) = own.at("/spec/paramRef") else { return };
    let path = |field: &str| format!("spec.paramRef.{field}");
    let (name, has_selector) = (text(params, "name"), params.get("selector").is_some());
    if name.is_empty() && !has_selector {
        let why = "one of name or selector must be specified";
        errors.push(FieldError::required("spec.paramRef", why));
    } else if !name.is_empty() && has_selector {
        for field in ["name", "selector"] {
            let why = "name and selector are mutually exclusive";
            errors.push(FieldError::forbidden(path(field), why));
        }
    } else if !name.is_empty() && !is_path_segment(name) {
        let why = "may not be '.', '..', or contain '/' or '%'";
        errors.push(FieldError::invalid_text(path("name"), name, why));
    }
    if text(params, "parameterNotFoundAction").is_empty() {
        errors.push(FieldError::required(path("parameterNotFoundAction"), ""));
    }
    let known = ["Deny", "Allow"];
    check_word(params, "parameterNotFoundAction", &known, "spec.paramRef", errors);
}

/// Checks what a binding does with the answer of its policy.
pub(super) fn check_policy_binding(own: &Stored, errors: &mut Vec<FieldError>) {
    check_mutating_binding(own, errors);
    let (path, known) = ("spec.validationActions", ["Audit", "Deny", "Warn"]);
    let mut actions = OrderedSet::new();
    for (place, action) in items(own.at("/spec/validationActions")) {
        let action = action.as_str().unwrap_or("");
        if !known.contains(&action) {
            errors.push(FieldError::not_supported(format!("{path}[{place}]"), action, &known));
        }
        if !actions.insert(action) {
            errors.push(FieldError::duplicate(format!("{path}[{place}]"), action));
        }
    }
    if actions.is_empty() {
        errors.push(FieldError::required(path, "at least one validation action is required"));
    } else if actions.contains("Deny") && actions.contains("Warn") {
        let why = "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)";
        errors.push(FieldError::invalid(path, "", why));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::Kind;
    use crate::api::validation::said;

    #[test]
    fn a_policy_says_what_it_wants_and_a_binding_what_follows() {
        let policy = |spec| said(Kind::ValidatingAdmissionPolicy, json!({"spec": spec})).len();
        let rules = json!({"resourceRules": [{"operations": ["CREATE"], "apiGroups": ["apps"],
            "apiVersions": ["v1"], "resources": ["deployments"]}]});
        let checks = json!([{"expression": "object.spec.replicas <= 2"}]);
        assert_eq!(policy(json!({"matchConstraints": rules, "validations": checks})), 0);
        assert_eq!(policy(json!({"matchConstraints": rules})), 2);
        assert_eq!(policy(json!({"validations": checks})), 1);
        let binding = |actions: Value| {
            let spec = json!({"policyName": "a", "validationActions": actions});
            said(Kind::ValidatingAdmissionPolicyBinding, json!({"spec": spec})).len()
        };
        assert_eq!((binding(json!(["Deny"])), binding(json!(["Refuse"]))), (0, 1));
        assert_eq!((binding(json!([])), binding(json!(["Deny", "Warn"]))), (1, 1));
    }

    #[test]
    fn an_expression_names_what_there_is_and_comes_to_what_is_wanted() {
        let policy = |field: &str, value: Value| {
            let rules = json!({"resourceRules": [{"operations": ["CREATE"], "apiGroups": ["apps"],
                "apiVersions": ["v1"], "resources": ["deployments"]}]});
            let variables = json!([{"name": "most", "expression": "5"}]);
            let mut check = json!({"expression": "object.spec.replicas <= variables.most"});
            check[field] = value;
            let spec = json!({"matchConstraints": rules, "variables": variables,
                "validations": [check]});
            said(Kind::ValidatingAdmissionPolicy, json!({"spec": spec}))
        };
        assert_eq!(
            policy("messageExpression", json!("'at most ' + string(variables.most)")),
            [""; 0]
        );
        for (field, value, wanted) in [
            ("expression", "object.spec.paused", "must evaluate to bool but got dyn"),
            ("expression", "params.most > 1", "undeclared reference to 'params'"),
            ("expression", "request.object.kind == 'A'", "undefined field 'object'"),
            ("messageExpression", "variables.most", "must evaluate to string but got int"),
            ("messageExpression", "'a' + variables.most", "no matching overload for '_+_'"),
            ("messageExpression", "string(authorizer)", "undeclared reference to 'authorizer'"),
            ("reason", "Because", "Unsupported value"),
        ] {
            let errors = policy(field, json!(value));
            assert!(errors.len() == 1 && errors[0].contains(wanted), "{value}: {errors:?}");
        }
    }

    #[test]
    fn a_binding_names_its_parameters_one_way() {
        let binding = |params: Value| {
            let spec =
                json!({"policyName": "a", "validationActions": ["Deny"], "paramRef": params});
            said(Kind::ValidatingAdmissionPolicyBinding, json!({"spec": spec})).len()
        };
        let good = json!({"name": "limits", "parameterNotFoundAction": "Deny"});
        assert_eq!((binding(good), binding(json!({"name": "limits"}))), (0, 1));
        assert_eq!(binding(json!({"parameterNotFoundAction": "Deny"})), 1);
        let both = json!({"name": "a", "selector": {}, "parameterNotFoundAction": "Allow"});
        assert_eq!(binding(both), 2);
    }
}
