//! Validates a CRD apart from its schemas: names, versions, columns and subresources.
//!
//! Simplified: an update is also rejected for errors that the old definition already had. Kubernetes
//! tolerates some of them.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceDefinitionSpec`, pkg/apis/apiextensions/v1/{conversion,defaults}.go,
//! pkg/apihelpers/helpers.go.

use serde_json::Value as Json;

use crate::api::Unstructured;
use crate::api::cel::dns1035_label_errors;
use crate::api::name_syntax::dns1123_subdomain_errors;
use crate::api::validation::FieldError;

use super::{conversion_validation, crd_schema_validation, printer_column_validation};

/// The annotation required on CRDs in Kubernetes' own API groups.
const APPROVAL_ANNOTATION: &str = "api-approved.kubernetes.io";
const ENHANCEMENT: &str = "see https://github.com/kubernetes/enhancements/pull/1111";
/// The maximum length of a `deprecationWarning` in bytes.
const MAX_WARNING_BYTES: usize = 256;

/// Returns the value of a field for each CRD version, with the path to use in errors. If all versions have
/// the same value, the API server stores it only once, as `spec.{shared}`.
pub(super) fn per_version_field<'a>(
    versions: &'a [Json],
    field: &str,
    shared: &str,
) -> Vec<(String, &'a Json)> {
    let is_set = |value: &&Json| !value.is_null() && !value.as_array().is_some_and(Vec::is_empty);
    let values = || versions.iter().map(|version| version.get(field).filter(is_set));
    let first = values().next().flatten();
    if values().all(|value| value == first) {
        return first.map(|value| (format!("spec.{shared}"), value)).into_iter().collect();
    }
    let indexed = values().enumerate();
    indexed
        .filter_map(|(index, value)| Some((format!("spec.versions[{index}].{field}"), value?)))
        .collect()
}

pub(super) fn string_field<'a>(json: &'a Json, field: &str) -> &'a str {
    json.get(field).and_then(Json::as_str).unwrap_or_default()
}

/// Validates a CRD on create or update.
pub(crate) fn validate_crd(definition: &Unstructured, errors: &mut Vec<FieldError>) {
    let null = Json::Null;
    let spec = definition.at("/spec").unwrap_or(&null);
    let versions = spec.get("versions").and_then(Json::as_array);
    let versions = versions.map(Vec::as_slice).unwrap_or_default();
    check_group(definition, string_field(spec, "group"), errors);
    match string_field(spec, "scope") {
        "" => errors.push(FieldError::required("spec.scope", "")),
        "Cluster" | "Namespaced" => {}
        other => {
            let scopes = ["Cluster", "Namespaced"];
            errors.push(FieldError::not_supported("spec.scope", other, &scopes));
        }
    }
    check_versions(versions, errors);
    check_names(spec.get("names").unwrap_or(&null), errors);
    crd_schema_validation::check_schemas(versions, errors);
    printer_column_validation::validate_versions(versions, errors);
    if let Some(conversion) = spec.get("conversion").filter(|conversion| !conversion.is_null()) {
        conversion_validation::validate_conversion(conversion, errors);
    }
    if spec.get("preserveUnknownFields") == Some(&Json::Bool(true)) {
        let detail = "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
        errors.push(FieldError::invalid("spec.preserveUnknownFields", "true", detail));
    }
}

/// Validates the group. `k8s.io` and `kubernetes.io` groups require an approval annotation.
fn check_group(definition: &Unstructured, group: &str, errors: &mut Vec<FieldError>) {
    let details = dns1123_subdomain_errors(group);
    if group.is_empty() {
        errors.push(FieldError::required("spec.group", ""));
    } else if !details.is_empty() {
        errors.push(FieldError::invalid_text("spec.group", group, &details.join(",")));
    } else if !group.contains('.') {
        let detail = "should be a domain with at least one dot";
        errors.push(FieldError::invalid_text("spec.group", group, detail));
    }
    let is_kubernetes = ["k8s.io", "kubernetes.io"].iter().any(|domain| {
        group.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
    });
    let approval = definition
        .metadata
        .annotations
        .get(APPROVAL_ANNOTATION)
        .map(|value| &**value)
        .unwrap_or_default();
    let is_url = approval.split_once("://").is_some_and(|(scheme, rest)| {
        !scheme.is_empty() && !rest.starts_with('/') && !rest.is_empty()
    });
    if !is_kubernetes || approval.starts_with("unapproved") || is_url {
        return;
    }
    let at = format!("metadata.annotations[{APPROVAL_ANNOTATION}]");
    let detail = format!("protected groups must have approval annotation {APPROVAL_ANNOTATION:?}");
    errors.push(if approval.is_empty() {
        FieldError::required(at, &format!("{detail}, {ENHANCEMENT}"))
    } else {
        let hint = "with either a URL or a reason starting with \"unapproved\"";
        FieldError::invalid_text(at, approval, &format!("{detail} {hint}, {ENHANCEMENT}"))
    });
}

/// Validates version names and warnings. `validation` checks that there is one storage version and that each
/// has a schema.
fn check_versions(versions: &[Json], errors: &mut Vec<FieldError>) {
    for (index, version) in versions.iter().enumerate() {
        let (at, name) = (format!("spec.versions[{index}]"), string_field(version, "name"));
        let details = dns1035_label_errors(name);
        if !details.is_empty() {
            errors.push(FieldError::invalid_text(format!("{at}.name"), name, &details.join(",")));
        }
        let Some(warning) = version.get("deprecationWarning").and_then(Json::as_str) else {
            continue;
        };
        let invalid = warning.char_indices().find(|(_, ch)| ch.is_control());
        let problems = [
            (version.get("deprecated") != Some(&Json::Bool(true)))
                .then(|| "can only be set for deprecated versions".to_owned()),
            (warning.len() > MAX_WARNING_BYTES)
                .then(|| format!("must be <= {MAX_WARNING_BYTES} characters long")),
            warning.is_empty().then(|| "must not be an empty string".to_owned()),
            invalid.map(|(index, _)| {
                format!("must only contain printable UTF-8 characters; non-printable character found at index {index}")
            }),
        ];
        // If the version is not deprecated, report only that it must not have a deprecation warning.
        let count = if problems[0].is_some() { 1 } else { problems.len() };
        for detail in problems.into_iter().take(count).flatten() {
            errors.push(FieldError::invalid_text(
                format!("{at}.deprecationWarning"),
                warning,
                &detail,
            ));
        }
    }
    let name = |version: &Json| string_field(version, "name").to_owned();
    let is_duplicate = |index: usize| {
        versions[..index].iter().any(|version| name(version) == name(&versions[index]))
    };
    if (0..versions.len()).any(is_duplicate) {
        errors.push(FieldError::invalid("spec.versions", "", "must contain unique version names"));
    }
}

fn check_names(names: &Json, errors: &mut Vec<FieldError>) {
    for field in
        ["plural", "kind"].into_iter().filter(|field| string_field(names, field).is_empty())
    {
        errors.push(FieldError::required(format!("spec.names.{field}"), ""));
    }
    let mut validate = |field: String, name: &str, may_be_mixed: bool| {
        let lower = if may_be_mixed { name.to_lowercase() } else { name.to_owned() };
        let details = dns1035_label_errors(&lower).join(",");
        if (!name.is_empty() || field.ends_with(']')) && !details.is_empty() {
            let mixed = "may have mixed case, but should otherwise match: ";
            let detail = if may_be_mixed { format!("{mixed}{details}") } else { details };
            errors.push(FieldError::invalid_text(format!("spec.names.{field}"), name, &detail));
        }
    };
    for (field, may_be_mixed) in
        [("plural", false), ("singular", false), ("kind", true), ("listKind", true)]
    {
        validate(field.to_owned(), string_field(names, field), may_be_mixed);
    }
    for field in ["shortNames", "categories"] {
        let values = names.get(field).and_then(Json::as_array).into_iter().flatten();
        for (index, name) in values.enumerate() {
            validate(format!("{field}[{index}]"), name.as_str().unwrap_or_default(), false);
        }
    }
    let (kind, list) = (string_field(names, "kind"), string_field(names, "listKind"));
    if !kind.is_empty() && kind == list {
        let detail = "kind and listKind may not be the same";
        errors.push(FieldError::invalid_text("spec.names.listKind", list, detail));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::crd_update_validation;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn crd_with_field(change: (&str, Json)) -> Unstructured {
        let schema = json!({"openAPIV3Schema": {"type": "object", "properties": {
            "spec": {"type": "object", "properties": {"size": {"type": "integer"}}}}}});
        let mut json = json!({"metadata": {"name": "shops.example.com", "annotations": {}},
            "spec": {"group": "example.com", "scope": "Namespaced",
                "names": {"kind": "Shop", "plural": "shops", "shortNames": ["sh"]},
                "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema,
                    "subresources": {"status": {}, "scale": {
                        "specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}},
                    "selectableFields": [{"jsonPath": ".spec.size"}],
                    "additionalPrinterColumns": [
                        {"name": "Size", "type": "integer", "jsonPath": ".spec.size"}]}]}});
        let (path, value) = change;
        let (parent, name) = path.rsplit_once('/').expect("a path");
        let parent = json.pointer_mut(parent).expect(parent);
        if let Json::Array(values) = parent {
            values.push(value);
        } else {
            parent[name] = value;
        }
        match Object::from_json(Kind::CustomResourceDefinition, json) {
            Ok(Object::Stored(crd)) => crd.as_ref().clone(),
            other => panic!("{other:?}"),
        }
    }

    fn validation_errors(path: &str, value: Json) -> Vec<String> {
        let mut errors = Vec::new();
        validate_crd(&crd_with_field((path, value)), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn accepts_valid_crds() {
        let client = json!({"service": {"name": "a", "namespace": "b"}});
        let webhook = json!({"clientConfig": client, "conversionReviewVersions": ["v1"]});
        for (path, value) in [
            ("/spec/preserveUnknownFields", json!(false)),
            ("/spec/group", json!("a.x-k8s.io")),
            ("/spec/conversion", json!({"strategy": "None"})),
            ("/spec/conversion", json!({"strategy": "Webhook", "webhook": webhook})),
            ("/spec/names/listKind", json!("ShopList")),
            ("/spec/versions/0/additionalPrinterColumns", json!([])),
            (
                "/spec/versions/0/additionalPrinterColumns/-",
                json!({"name": "A", "type": "string", "jsonPath": ".status.conditions[?(@.type==\"Ready\")].status"}),
            ),
        ] {
            assert_eq!(validation_errors(path, value.clone()), [""; 0], "{path} {value}");
        }
    }

    /// Asserts that each change causes an error containing the given text.
    fn assert_rejected<const N: usize>(cases: [(&str, Json, &str); N]) {
        for (path, value, expected) in cases {
            let errors = validation_errors(path, value.clone());
            assert!(
                errors.iter().any(|error| error.contains(expected)),
                "{path} {value}: {errors:?}"
            );
        }
    }

    #[test]
    fn rejects_invalid_names_and_versions() {
        let name = "a DNS-1035 label must consist of";
        assert_rejected([
            ("/spec/group", json!("example"), "should be a domain with at least one dot"),
            ("/spec/group", json!("a.k8s.io"), "protected groups must have approval annotation"),
            ("/spec/scope", json!("Namespace"), "spec.scope: Unsupported value: \"Namespace\""),
            (
                "/spec/names/kind",
                json!("my_shop"),
                "may have mixed case, but should otherwise match",
            ),
            ("/spec/names/listKind", json!("Shop"), "kind and listKind may not be the same"),
            ("/spec/names/shortNames", json!(["Sh"]), name),
            ("/spec/versions/-", json!({"name": "v1"}), "must contain unique version names"),
            ("/spec/versions/-", json!({"name": "1"}), name),
            ("/spec/versions/0/deprecationWarning", json!("old"), "only be set for deprecated"),
            ("/spec/preserveUnknownFields", json!(true), "Invalid value: true: cannot set to true"),
        ]);
    }

    #[test]
    fn rejects_invalid_conversion_settings() {
        let (path, webhook) = ("/spec/conversion", json!({"strategy": "Webhook"}));
        let invalid = json!({"strategy": "None", "webhook": {"conversionReviewVersions": ["v1"]}});
        assert_rejected([
            (path, webhook.clone(), "webhookClientConfig: Required value: required when strategy"),
            (path, webhook, "spec.conversion.conversionReviewVersions: Required value"),
            (path, invalid, "should not be set when strategy is not set to Webhook"),
            (path, json!({"strategy": "Magic"}), "strategy: Unsupported value: \"Magic\""),
        ]);
    }

    #[test]
    fn rejects_invalid_columns_and_subresources() {
        let column = |field: &str, value: &str| {
            let mut column = json!({"name": "A", "type": "string", "jsonPath": ".a"});
            column[field] = json!(value);
            column
        };
        let columns = "/spec/versions/0/additionalPrinterColumns/-";
        let scale = "/spec/versions/0/subresources/scale";
        let selected = "/spec/versions/0/selectableFields";
        let path_error = "spec.additionalPrinterColumns[1].JSONPath: Invalid value: \"spec.a\"";
        let outside_spec = json!({"specReplicasPath": ".a", "statusReplicasPath": ".status.a"});
        let schema = "/spec/versions/0/schema/openAPIV3Schema/oneOf";
        assert_rejected([
            (columns, column("jsonPath", "spec.a"), path_error),
            (columns, column("type", "text"), "must be one of boolean,date,integer,number,string"),
            (columns, column("format", "int"), "must be one of byte,date,date-time,double"),
            (scale, json!({"specReplicasPath": ".spec.a"}), "statusReplicasPath: Required value"),
            (scale, outside_spec, "should be a json path under .spec"),
            (selected, json!([{"jsonPath": ".spec.sise"}]), "does not refer to a valid field"),
            (selected, json!([{"jsonPath": ".spec"}]), "must point to a field of type string"),
            (schema, json!([{"required": ["spec"]}]), "at the root of the schema if the status"),
        ]);
    }

    #[test]
    fn update_rejects_changes_to_scope_kind_and_stored_versions() {
        let changed = |path: &str, value: Json| {
            let (old, new) = (crd_with_field(("/spec/a", json!(1))), crd_with_field((path, value)));
            let mut errors = Vec::new();
            crd_update_validation::validate_crd_update(&new, &old, &mut errors);
            errors.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let other = json!([{"name": "v2", "served": true, "storage": true}]);
        assert_eq!(changed("/spec/versions/-", json!({"name": "v2"})), [""; 0]);
        for (path, value, expected) in [
            (
                "/spec/scope",
                json!("Cluster"),
                "spec.scope: Invalid value: \"Cluster\": field is immutable",
            ),
            (
                "/spec/names/kind",
                json!("Store"),
                "spec.names.kind: Invalid value: \"Store\": field is immutable",
            ),
            (
                "/spec/versions",
                other,
                "status.storedVersions[0]: Invalid value: \"v1\": missing from spec.versions",
            ),
        ] {
            let errors = changed(path, value);
            assert!(errors.len() == 1 && errors[0].starts_with(expected), "{errors:?}");
        }
    }
}
