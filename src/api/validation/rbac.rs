//! Validates roles and role bindings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/rbac/validation/validation.go.

use serde_json::Value;

use crate::api::name_syntax::is_dns1123_subdomain;
use crate::api::{Kind, Stored};

use super::object_meta::{no_path_segment, no_subdomain};
use super::selector::check_written_selector;
use super::{FieldError, items, text};

pub(super) const RBAC: &str = "rbac.authorization.k8s.io";

pub(super) fn check_role(role: &Stored, errors: &mut Vec<FieldError>) {
    for (place, rule) in items(role.at("/rules")) {
        check_rule(rule, role.kind == Kind::Role, &format!("rules[{place}]"), errors);
    }
    let Some(gathers) = role.at("/aggregationRule") else { return };
    let selectors = gathers.get("clusterRoleSelectors");
    if items(selectors).next().is_none() {
        let why = "at least one clusterRoleSelector required if aggregationRule is non-nil";
        errors.push(FieldError::required("aggregationRule.clusterRoleSelectors", why));
    }
}

fn check_rule(rule: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let has = |field: &str| items(rule.get(field)).next().is_some();
    if !has("verbs") {
        let why = "verbs must contain at least one value";
        errors.push(FieldError::required(path("verbs"), why));
    }
    if has("nonResourceURLs") {
        let shown = rule["nonResourceURLs"].to_string();
        if namespaced {
            let why = "namespaced rules cannot apply to non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), shown.clone(), why));
        }
        if ["apiGroups", "resources", "resourceNames"].into_iter().any(has) {
            let why = "rules cannot apply to both regular resources and non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), shown, why));
        }
        return;
    }
    if !has("apiGroups") {
        let why = "resource rules must supply at least one api group";
        errors.push(FieldError::required(path("apiGroups"), why));
    }
    if !has("resources") {
        let why = "resource rules must supply at least one resource";
        errors.push(FieldError::required(path("resources"), why));
    }
}

pub(super) fn check_binding(binding: &Stored, errors: &mut Vec<FieldError>) {
    let namespaced = binding.kind == Kind::RoleBinding;
    let role = binding.at("/roleRef").unwrap_or(&Value::Null);
    // A group that nobody wrote is this one, by default.
    if !["", RBAC].contains(&text(role, "apiGroup")) {
        errors.push(FieldError::not_supported("roleRef.apiGroup", text(role, "apiGroup"), &[RBAC]));
    }
    let kinds: &[&str] = if namespaced { &["ClusterRole", "Role"] } else { &["ClusterRole"] };
    if !kinds.contains(&text(role, "kind")) {
        errors.push(FieldError::not_supported("roleRef.kind", text(role, "kind"), kinds));
    }
    let name = text(role, "name");
    if name.is_empty() {
        errors.push(FieldError::required("roleRef.name", ""));
    } else {
        no_path_segment("roleRef.name", name, errors);
    }
    for (place, subject) in items(binding.at("/subjects")) {
        check_subject(subject, namespaced, &format!("subjects[{place}]"), errors);
    }
}

fn check_subject(subject: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let (name, group) = (text(subject, "name"), text(subject, "apiGroup"));
    if name.is_empty() {
        errors.push(FieldError::required(path("name"), ""));
    }
    match text(subject, "kind") {
        "ServiceAccount" => {
            if !name.is_empty() && !is_dns1123_subdomain(name) {
                no_subdomain(path("name"), name, errors);
            }
            if !group.is_empty() {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[""]));
            }
            if !namespaced && text(subject, "namespace").is_empty() {
                errors.push(FieldError::required(path("namespace"), ""));
            }
        }
        "User" | "Group" => {
            if !["", RBAC].contains(&group) {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[RBAC]));
            }
        }
        other => {
            let known = ["Group", "ServiceAccount", "User"];
            errors.push(FieldError::not_supported(path("kind"), other, &known));
        }
    }
}

/// Labels that select something, wherever they stand.
pub(super) fn check_selectors(value: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (place, item) in items(Some(value)) {
        check_selectors(item, &format!("{path}[{place}]"), errors);
    }
    // Nodes are selected by other rules, and a driver's parameters by none.
    if [".nodeAffinity", ".nodeSelector", ".parameters"].iter().any(|end| path.ends_with(end)) {
        return;
    }
    if value.get("matchLabels").or_else(|| value.get("matchExpressions")).is_some() {
        return check_written_selector(value, path, errors);
    }
    for (name, inner) in value.as_object().into_iter().flatten() {
        check_selectors(inner, &format!("{path}.{name}"), errors);
    }
}
