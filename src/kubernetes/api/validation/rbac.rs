//! Validates roles and role bindings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/rbac/validation/validation.go.

use serde_json::Value;

use crate::api::name_syntax::is_dns1123_subdomain;
use crate::api::{Kind, Unstructured};

use super::object_meta::{check_dns_subdomain, check_path_segment};
use super::selector::check_json_selector;
use super::{FieldError, indexed_items, str_field};

pub(super) const RBAC_GROUP: &str = "rbac.authorization.k8s.io";

pub(super) fn check_role(role: &Unstructured, errors: &mut Vec<FieldError>) {
    for (index, rule) in indexed_items(role.at("/rules")) {
        check_policy_rule(rule, role.kind == Kind::Role, &format!("rules[{index}]"), errors);
    }
    let Some(aggregation) = role.at("/aggregationRule") else { return };
    let selectors = aggregation.get("clusterRoleSelectors");
    if indexed_items(selectors).next().is_none() {
        let detail = "at least one clusterRoleSelector required if aggregationRule is non-nil";
        errors.push(FieldError::required("aggregationRule.clusterRoleSelectors", detail));
    }
}

fn check_policy_rule(rule: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let has_items = |field: &str| indexed_items(rule.get(field)).next().is_some();
    if !has_items("verbs") {
        let detail = "verbs must contain at least one value";
        errors.push(FieldError::required(path("verbs"), detail));
    }
    if has_items("nonResourceURLs") {
        let value = rule["nonResourceURLs"].to_string();
        if namespaced {
            let detail = "namespaced rules cannot apply to non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), value.clone(), detail));
        }
        if ["apiGroups", "resources", "resourceNames"].into_iter().any(has_items) {
            let detail = "rules cannot apply to both regular resources and non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), value, detail));
        }
        return;
    }
    if !has_items("apiGroups") {
        let detail = "resource rules must supply at least one api group";
        errors.push(FieldError::required(path("apiGroups"), detail));
    }
    if !has_items("resources") {
        let detail = "resource rules must supply at least one resource";
        errors.push(FieldError::required(path("resources"), detail));
    }
}

pub(super) fn check_role_binding(binding: &Unstructured, errors: &mut Vec<FieldError>) {
    let namespaced = binding.kind == Kind::RoleBinding;
    let role = binding.at("/roleRef").unwrap_or(&Value::Null);
    // An empty group defaults to the RBAC group.
    if !["", RBAC_GROUP].contains(&str_field(role, "apiGroup")) {
        errors.push(FieldError::not_supported(
            "roleRef.apiGroup",
            str_field(role, "apiGroup"),
            &[RBAC_GROUP],
        ));
    }
    let kinds: &[&str] = if namespaced { &["ClusterRole", "Role"] } else { &["ClusterRole"] };
    if !kinds.contains(&str_field(role, "kind")) {
        errors.push(FieldError::not_supported("roleRef.kind", str_field(role, "kind"), kinds));
    }
    let name = str_field(role, "name");
    if name.is_empty() {
        errors.push(FieldError::required("roleRef.name", ""));
    } else {
        check_path_segment("roleRef.name", name, errors);
    }
    for (index, subject) in indexed_items(binding.at("/subjects")) {
        check_subject(subject, namespaced, &format!("subjects[{index}]"), errors);
    }
}

fn check_subject(subject: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let (name, group) = (str_field(subject, "name"), str_field(subject, "apiGroup"));
    if name.is_empty() {
        errors.push(FieldError::required(path("name"), ""));
    }
    match str_field(subject, "kind") {
        "ServiceAccount" => {
            if !name.is_empty() && !is_dns1123_subdomain(name) {
                check_dns_subdomain(path("name"), name, errors);
            }
            if !group.is_empty() {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[""]));
            }
            if !namespaced && str_field(subject, "namespace").is_empty() {
                errors.push(FieldError::required(path("namespace"), ""));
            }
        }
        "User" | "Group" => {
            if !["", RBAC_GROUP].contains(&group) {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[RBAC_GROUP]));
            }
        }
        other => {
            let supported = ["Group", "ServiceAccount", "User"];
            errors.push(FieldError::not_supported(path("kind"), other, &supported));
        }
    }
}

/// Validates all label selectors in a value, recursively.
pub(super) fn check_selectors(value: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (index, item) in indexed_items(Some(value)) {
        check_selectors(item, &format!("{path}[{index}]"), errors);
    }
    // Node selectors have their own rules, and driver parameters are not validated.
    if [".nodeAffinity", ".nodeSelector", ".parameters"].iter().any(|end| path.ends_with(end)) {
        return;
    }
    if value.get("matchLabels").or_else(|| value.get("matchExpressions")).is_some() {
        return check_json_selector(value, path, errors);
    }
    for (name, inner) in value.as_object().into_iter().flatten() {
        check_selectors(inner, &format!("{path}.{name}"), errors);
    }
}
