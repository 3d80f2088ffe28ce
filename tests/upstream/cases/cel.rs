//! `k8s/cel`: expressions, and what they come to or why they fail.

use prova::api::cel::{
    AuthorizerCheck, AuthorizerDecision, Expression, OpaqueValue, Value, VariableTypes, Variables,
};
use serde_json::Value as Json;

use super::case::{Case, same, text_or};

/// What an expression can name: the fields of a case's `variables`, and `authorizer`.
struct Named<'a> {
    own: &'a Json,
    /// What is allowed: a check as words that all must be in it.
    allowed: &'a Json,
}

impl Variables for Named<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        if name == "authorizer" {
            return Some(Ok(OpaqueValue::Check(AuthorizerCheck::default()).into()));
        }
        self.own.get(name).map(|own| Ok(Value::from(own)))
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        let account = check.account.as_ref().map(|(namespace, name)| format!("{namespace}:{name}"));
        let asked = serde_json::json!({
            "account": account.unwrap_or_default(), "path": check.path, "group": check.group,
            "resource": check.resource, "subresource": check.subresource,
            "namespace": check.namespace, "name": check.name, "verb": verb,
        });
        let fits = |(field, own): (&String, &Json)| asked.get(field) == Some(own);
        let allowed = self.allowed.as_object().is_some_and(|all| all.iter().all(fits));
        AuthorizerDecision { allowed, reason: String::new() }
    }
}

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let named = Named { own: &input["variables"], allowed: &input["allowed"] };
    let wanted = expect["error"].as_str();
    let expression = match Expression::read(text_or(input, "expression", "")) {
        Ok(expression) => expression,
        Err(why) => return failed(wanted, &why),
    };
    match case.kind() {
        "evaluate" => match expression.evaluate(&named) {
            Ok(value) if wanted.is_some() => Err(format!("came to {value}, and should fail")),
            Ok(value) => matched(&value, expect),
            Err(why) => failed(wanted, &why),
        },
        "refuse" => {
            let mut names = vec!["namespaceObject", "object", "oldObject", "request"];
            names
                .extend(named.own.as_object().into_iter().flatten().map(|(name, _)| name.as_str()));
            let unknown = expression.undeclared(&names);
            let unknown = unknown.map(|name| format!("undeclared reference to '{name}'"));
            match unknown.or_else(|| expression.mismatch(&VariableTypes::new())) {
                Some(why) => failed(wanted, &why),
                None => same("refused", &false, &wanted.is_some()),
            }
        }
        _ => case.unknown_kind(),
    }
}

fn failed(wanted: Option<&str>, why: &str) -> Result<(), String> {
    match wanted {
        Some(wanted) if why.contains(wanted) => Ok(()),
        _ => Err(format!("failed with {why:?}, expected {wanted:?}")),
    }
}

/// Equal as CEL has it; what JSON cannot hold is compared as text, with its type.
fn matched(value: &Value, expect: &Json) -> Result<(), String> {
    if let Some(wanted) = expect.get("value") {
        return same("value", value, &Value::from(wanted));
    }
    if let Some(wanted) = expect.get("optional") {
        let inner = (!wanted.is_null()).then(|| Value::from(wanted).into());
        return same("value", value, &Value::Optional(inner));
    }
    same("type", &value.type_name(), &text_or(expect, "type", ""))?;
    same("text", &value.to_string().as_str(), &text_or(expect, "text", ""))
}
