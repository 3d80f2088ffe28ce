//! `k8s/rbac`: rule matching, authorization through bindings, and rule coverage.

use prova_api::rbac::{PolicyRule, RbacPolicy, RbacUser, RequestTarget, uncovered_rules};
use prova_api::{Kind, Object, Str};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    match case.kind() {
        "rule_match" => check_rule_match(case),
        "authorize" => check_authorization(case),
        "covers" => check_covers(case),
        _ => case.unknown_kind(),
    }
}

fn deserialize_json<T: for<'de> serde::Deserialize<'de>>(value: &Value) -> Result<T, String> {
    T::deserialize(value).map_err(|error| error.to_string())
}

fn target(request: &Value) -> RequestTarget<'_> {
    let text = |field: &str| request[field].as_str().unwrap_or_default();
    match request["path"].as_str() {
        Some(path) => RequestTarget::Url(path),
        None => RequestTarget::Resource {
            group: text("group"),
            resource: text("resource"),
            subresource: text("subresource"),
            name: text("name"),
        },
    }
}

fn check_rule_match(case: &ConformanceCase) -> Result<(), String> {
    let rule: PolicyRule = deserialize_json(&case.input()["rule"])?;
    let requests = case.input()["requests"].as_array().ok_or("no requests")?;
    let verb = |request: &Value| request["verb"].as_str().unwrap_or_default().to_owned();
    let allowed: Vec<bool> =
        requests.iter().map(|request| rule.allows(&verb(request), target(request))).collect();
    check_eq("allow", &allowed, &deserialize_json(&case.expect()["allow"])?)
}

fn check_covers(case: &ConformanceCase) -> Result<(), String> {
    let rules = |field: &str| deserialize_json::<Vec<PolicyRule>>(&case.input()[field]);
    let left = uncovered_rules(&rules("owner")?, &rules("servant")?);
    check_eq("covered", &Some(left.is_empty()), &case.expect()["covered"].as_bool())?;
    check_eq("uncovered", &left, &deserialize_json(&case.expect()["uncovered"])?)
}

fn check_authorization(case: &ConformanceCase) -> Result<(), String> {
    let mut objects = Vec::new();
    // Prefix the names, because some collide with built-in roles.
    let prefixed = |name: &str| format!("case:{name}");
    let parse = |kind, json| Object::from_json(kind, json).map_err(|error| error.to_string());
    for (name, rules) in case.input()["clusterRoles"].as_object().ok_or("no roles")? {
        let role = json!({"metadata": {"name": prefixed(name)}, "rules": rules});
        objects.push(parse(Kind::ClusterRole, role)?);
    }
    for (index, binding) in case.input()["bindings"].as_array().into_iter().flatten().enumerate() {
        let subjects: Vec<Value> = deserialize_json::<Vec<String>>(&binding["subjects"])?
            .iter()
            .filter_map(|subject| subject.split_once(':'))
            .map(|(kind, name)| json!({"kind": kind, "name": name}))
            .collect();
        let namespace = binding["namespace"].as_str().unwrap_or_default();
        let kind = if namespace.is_empty() { Kind::ClusterRoleBinding } else { Kind::RoleBinding };
        let binding = json!({
            "metadata": {"name": format!("b{index}"), "namespace": namespace},
            "roleRef": {"kind": "ClusterRole", "name": prefixed(binding["clusterRole"].as_str().unwrap_or_default())},
            "subjects": subjects,
        });
        objects.push(parse(kind, binding)?);
    }
    let policy = RbacPolicy::of(&objects);
    for (field, expected) in [("allow_requests", true), ("deny_requests", false)] {
        for request in case.input()[field].as_array().into_iter().flatten() {
            let text = |field: &str| request[field].as_str().unwrap_or_default();
            let groups: Vec<Str> = deserialize_json(&request["groups"])?;
            let caller = RbacUser { name: text("user"), groups: &groups };
            let found = policy.allows(caller, text("namespace"), (text("verb"), target(request)));
            if found.is_some() != expected {
                return Err(format!("{request}: allowed {}", !expected));
            }
        }
    }
    Ok(())
}
