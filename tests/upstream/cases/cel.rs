//! `k8s/cel`: results and errors of CEL expressions.

use prova_api::cel::{
    AuthorizerCheck, AuthorizerDecision, Expression, OpaqueValue, Value, VariableResolver,
    VariableTypes,
};
use serde_json::Value as Json;

use super::case::{ConformanceCase, check_eq, text_or};

/// The variables in scope: the case's `variables`, and `authorizer`.
struct CaseVariables<'a> {
    values: &'a Json,
    /// The attributes that an authorization check must have to be allowed.
    allowed: &'a Json,
}

impl VariableResolver for CaseVariables<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        if name == "authorizer" {
            return Some(Ok(OpaqueValue::Check(AuthorizerCheck::default()).into()));
        }
        self.values.get(name).map(|value| Ok(Value::from(value)))
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        let account = check.account.as_ref().map(|(namespace, name)| format!("{namespace}:{name}"));
        let attributes = serde_json::json!({
            "account": account.unwrap_or_default(), "path": check.path, "group": check.group,
            "resource": check.resource, "subresource": check.subresource,
            "namespace": check.namespace, "name": check.name, "verb": verb,
        });
        let fits = |(field, value): (&String, &Json)| attributes.get(field) == Some(value);
        let allowed = self.allowed.as_object().is_some_and(|all| all.iter().all(fits));
        AuthorizerDecision { allowed, reason: String::new() }
    }
}

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let variables = CaseVariables { values: &input["variables"], allowed: &input["allowed"] };
    let expected = expect["error"].as_str();
    let expression = match Expression::read(text_or(input, "expression", "")) {
        Ok(expression) => expression,
        Err(error) => return check_error(expected, &error),
    };
    match case.kind() {
        "evaluate" => match expression.evaluate(&variables) {
            Ok(value) if expected.is_some() => Err(format!("came to {value}, and should fail")),
            Ok(value) => check_value(&value, expect),
            Err(error) => check_error(expected, &error),
        },
        "refuse" => {
            let mut names = vec!["namespaceObject", "object", "oldObject", "request"];
            names.extend(
                variables.values.as_object().into_iter().flatten().map(|(name, _)| name.as_str()),
            );
            let unknown = expression.undeclared(&names);
            let unknown = unknown.map(|name| format!("undeclared reference to '{name}'"));
            match unknown.or_else(|| expression.mismatch(&VariableTypes::new())) {
                Some(error) => check_error(expected, &error),
                None => check_eq("refused", &false, &expected.is_some()),
            }
        }
        _ => case.unknown_kind(),
    }
}

fn check_error(expected: Option<&str>, error: &str) -> Result<(), String> {
    match expected {
        Some(expected) if error.contains(expected) => Ok(()),
        _ => Err(format!("failed with {error:?}, expected {expected:?}")),
    }
}

/// Uses CEL equality. Values that JSON cannot represent are compared by type and text.
fn check_value(value: &Value, expect: &Json) -> Result<(), String> {
    if let Some(expected) = expect.get("value") {
        return check_eq("value", value, &Value::from(expected));
    }
    if let Some(expected) = expect.get("optional") {
        let inner = (!expected.is_null()).then(|| Value::from(expected).into());
        return check_eq("value", value, &Value::Optional(inner));
    }
    check_eq("type", &value.type_name(), &text_or(expect, "type", ""))?;
    check_eq("text", &value.to_string().as_str(), &text_or(expect, "text", ""))
}
