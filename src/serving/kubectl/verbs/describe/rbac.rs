//! The descriptions of ServiceAccounts, roles and bindings.

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt};
use crate::json_field_access::JsonFieldAccess;
use crate::resource_discovery::{self, qualified_name};
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, METADATA, NAME, fill_template, fill_template_per_item, format_column,
};

pub(super) fn describe_service_account(cx: &mut Context<'_>, account: &Value) -> Result<String> {
    let secrets = cx
        .list(&resource_discovery::resource_path("v1", "secrets", account.namespace(), ""), "", "")
        .catch_failure()?
        .ok();
    let reference = |reference: &Value| {
        let name = reference.str_at("name");
        let is_missing = secrets
            .as_ref()
            .is_some_and(|secrets| !secrets.iter().any(|secret| secret.name() == name));
        format!("{name}{}", if is_missing { " (not found)" } else { "" })
    };
    let is_token = |secret: &&Value| {
        secret.annotation("kubernetes.io/service-account.uid")
            == Some(account.str_at("metadata.uid"))
    };
    Ok(format!(
        "{}Image pull secrets:\t{}\nMountable secrets: \t{}\nTokens:            \t{}\n",
        fill_template(account, METADATA),
        format_column(account.array_at("imagePullSecrets").iter().map(reference)),
        format_column(account.array_at("secrets").iter().map(reference)),
        format_column(secrets.iter().flatten().filter(is_token).map(JsonFieldAccess::name)),
    ))
}

pub(super) fn describe_role(_: &mut Context<'_>, role: &Value) -> Result<String> {
    let heading = "PolicyRule:\n  Resources\tNon-Resource URLs\tResource Names\tVerbs\n  \
                   ---------\t-----------------\t--------------\t-----\n";
    let rows: String = format_policy_rule_rows(role.array_at("rules"))
        .iter()
        .map(|row| format!("  {row}\n"))
        .collect();
    Ok(fill_template(role, &[NAME, LABELS_AND_ANNOTATIONS, heading].concat()) + &rows)
}

pub(super) fn describe_binding(_: &mut Context<'_>, binding: &Value) -> Result<String> {
    let details = "Role:\n  Kind:\t{roleRef.kind}\n  Name:\t{roleRef.name}\nSubjects:\n  \
                   Kind\tName\tNamespace\n  ----\t----\t---------\n";
    Ok(fill_template(binding, &[NAME, LABELS_AND_ANNOTATIONS, details].concat())
        + &fill_template_per_item(binding, "subjects", "  {kind}\t{name}\t{namespace}\n"))
}

/// Policy rules as tab-separated rows: one for each resource and name, and one for each URL and verb.
pub(in crate::verbs) fn format_policy_rule_rows(rules: &[Value]) -> Vec<String> {
    // Each row pairs a (group, resource, name, URL) key with its verbs.
    let mut rows: Vec<([&str; 4], Vec<&str>)> = Vec::new();
    for rule in rules {
        let (verbs, mut names) = (rule.strings_at("verbs"), rule.strings_at("resourceNames"));
        names.extend(names.is_empty().then_some(""));
        for (group, resource) in rule
            .strings_at("apiGroups")
            .into_iter()
            .flat_map(|g| rule.strings_at("resources").into_iter().map(move |r| (g, r)))
        {
            for key in names.iter().map(|name| [group, resource, name, ""]) {
                match rows.iter_mut().find(|(row_key, _)| *row_key == key) {
                    Some((_, row_verbs)) => row_verbs.extend(
                        verbs.iter().filter(|verb| !row_verbs.contains(verb)).collect::<Vec<_>>(),
                    ),
                    None => rows.push((key, verbs.clone())),
                }
            }
        }
        for url in rule.strings_at("nonResourceURLs") {
            rows.extend(verbs.iter().map(|verb| (["", "", "", url], vec![*verb])));
        }
    }
    // kubectl sorts by the Go struct's string form, in which every list ends with a bracket.
    rows.stable_sort_by_key(|(key, verbs)| format!("{}]{}]", verbs.join(" "), key.join("]")));
    let row = |([group, resource, name, url], verbs): ([&str; 4], Vec<&str>)| {
        let (plural, subresource) = resource.split_at(resource.find('/').unwrap_or(resource.len()));
        format!(
            "{}{subresource}\t[{url}]\t[{name}]\t[{}]",
            qualified_name(plural, group),
            verbs.join(" ")
        )
    };
    rows.into_iter().map(row).collect()
}
