//! Validates a CRD apart from its schemas: names, versions, columns and subresources.
//!
//! Simplified: an update is refused for mistakes that the old definition had, too; Kubernetes forgives some.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceDefinitionSpec`, pkg/apis/apiextensions/v1/{conversion,defaults}.go,
//! pkg/apihelpers/helpers.go.

use serde_json::Value as Json;

use crate::api::Stored;
use crate::api::cel::dns1035_label_faults;
use crate::api::name_syntax::dns1123_subdomain_faults;
use crate::api::validation::FieldError;

use super::{conversion_validation, crd_schema_validation, printer_column_validation};

/// The annotation that definitions in groups of Kubernetes itself must have.
const APPROVED: &str = "api-approved.kubernetes.io";
const ENHANCEMENT: &str = "see https://github.com/kubernetes/enhancements/pull/1111";
/// The longest `deprecationWarning` of a version \[bytes\].
const WARNING_MAX: usize = 256;

/// A field of all versions, with the paths that errors name. The API server keeps a field that is the same in
/// all versions only once, in `spec`, under the name `shared`.
pub(super) fn spread<'a>(
    versions: &'a [Json],
    field: &str,
    shared: &str,
) -> Vec<(String, &'a Json)> {
    let has_any = |own: &&Json| !own.is_null() && !own.as_array().is_some_and(Vec::is_empty);
    let all = || versions.iter().map(|own| own.get(field).filter(has_any));
    let first = all().next().flatten();
    if all().all(|own| own == first) {
        return first.map(|own| (format!("spec.{shared}"), own)).into_iter().collect();
    }
    let each = all().enumerate();
    each.filter_map(|(place, own)| Some((format!("spec.versions[{place}].{field}"), own?)))
        .collect()
}

pub(super) fn text<'a>(own: &'a Json, field: &str) -> &'a str {
    own.get(field).and_then(Json::as_str).unwrap_or_default()
}

/// Checks a definition as it is created, or as an update leaves it.
pub(crate) fn check(definition: &Stored, errors: &mut Vec<FieldError>) {
    let nothing = Json::Null;
    let spec = definition.at("/spec").unwrap_or(&nothing);
    let versions = spec.get("versions").and_then(Json::as_array);
    let versions = versions.map(Vec::as_slice).unwrap_or_default();
    check_group(definition, text(spec, "group"), errors);
    match text(spec, "scope") {
        "" => errors.push(FieldError::required("spec.scope", "")),
        "Cluster" | "Namespaced" => {}
        other => {
            let known = ["Cluster", "Namespaced"];
            errors.push(FieldError::not_supported("spec.scope", other, &known));
        }
    }
    check_versions(versions, errors);
    check_names(spec.get("names").unwrap_or(&nothing), errors);
    crd_schema_validation::check_schemas(versions, errors);
    printer_column_validation::check(versions, errors);
    if let Some(own) = spec.get("conversion").filter(|own| !own.is_null()) {
        conversion_validation::check(own, errors);
    }
    if spec.get("preserveUnknownFields") == Some(&Json::Bool(true)) {
        let why = "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
        errors.push(FieldError::invalid("spec.preserveUnknownFields", "true", why));
    }
}

/// Checks the group. Those of Kubernetes itself (`k8s.io`, `kubernetes.io`) need an annotation that says
/// where the definition was approved.
fn check_group(definition: &Stored, group: &str, errors: &mut Vec<FieldError>) {
    let faults = dns1123_subdomain_faults(group);
    if group.is_empty() {
        errors.push(FieldError::required("spec.group", ""));
    } else if !faults.is_empty() {
        errors.push(FieldError::invalid_text("spec.group", group, &faults.join(",")));
    } else if !group.contains('.') {
        let why = "should be a domain with at least one dot";
        errors.push(FieldError::invalid_text("spec.group", group, why));
    }
    let is_kubernetes = ["k8s.io", "kubernetes.io"]
        .iter()
        .any(|own| group.strip_suffix(own).is_some_and(|own| own.is_empty() || own.ends_with('.')));
    let word = definition.metadata.annotations.get(APPROVED).map(|own| &**own).unwrap_or_default();
    let is_address = word.split_once("://").is_some_and(|(scheme, rest)| {
        !scheme.is_empty() && !rest.starts_with('/') && !rest.is_empty()
    });
    if !is_kubernetes || word.starts_with("unapproved") || is_address {
        return;
    }
    let at = format!("metadata.annotations[{APPROVED}]");
    let why = format!("protected groups must have approval annotation {APPROVED:?}");
    errors.push(if word.is_empty() {
        FieldError::required(at, &format!("{why}, {ENHANCEMENT}"))
    } else {
        let how = "with either a URL or a reason starting with \"unapproved\"";
        FieldError::invalid_text(at, word, &format!("{why} {how}, {ENHANCEMENT}"))
    });
}

/// Checks the names and warnings of versions. That one of them is stored and each has a schema, `validation`
/// checks.
fn check_versions(versions: &[Json], errors: &mut Vec<FieldError>) {
    for (place, own) in versions.iter().enumerate() {
        let (at, name) = (format!("spec.versions[{place}]"), text(own, "name"));
        let faults = dns1035_label_faults(name);
        if !faults.is_empty() {
            errors.push(FieldError::invalid_text(format!("{at}.name"), name, &faults.join(",")));
        }
        let Some(warning) = own.get("deprecationWarning").and_then(Json::as_str) else { continue };
        let odd = warning.char_indices().find(|(_, own)| own.is_control());
        let wrong = [
            (own.get("deprecated") != Some(&Json::Bool(true)))
                .then(|| "can only be set for deprecated versions".to_owned()),
            (warning.len() > WARNING_MAX)
                .then(|| format!("must be <= {WARNING_MAX} characters long")),
            warning.is_empty().then(|| "must not be an empty string".to_owned()),
            odd.map(|(place, _)| {
                format!("must only contain printable UTF-8 characters; non-printable character found at index {place}")
            }),
        ];
        // Where no warning may stand, only that is told.
        let count = if wrong[0].is_some() { 1 } else { wrong.len() };
        for why in wrong.into_iter().take(count).flatten() {
            errors.push(FieldError::invalid_text(
                format!("{at}.deprecationWarning"),
                warning,
                &why,
            ));
        }
    }
    let name = |own: &Json| text(own, "name").to_owned();
    let is_known =
        |place: usize| versions[..place].iter().any(|own| name(own) == name(&versions[place]));
    if (0..versions.len()).any(is_known) {
        errors.push(FieldError::invalid("spec.versions", "", "must contain unique version names"));
    }
}

fn check_names(names: &Json, errors: &mut Vec<FieldError>) {
    for field in ["plural", "kind"].into_iter().filter(|field| text(names, field).is_empty()) {
        errors.push(FieldError::required(format!("spec.names.{field}"), ""));
    }
    let mut look = |field: String, own: &str, may_be_mixed: bool| {
        let small = if may_be_mixed { own.to_lowercase() } else { own.to_owned() };
        let faults = dns1035_label_faults(&small).join(",");
        if (!own.is_empty() || field.ends_with(']')) && !faults.is_empty() {
            let mixed = "may have mixed case, but should otherwise match: ";
            let why = if may_be_mixed { format!("{mixed}{faults}") } else { faults };
            errors.push(FieldError::invalid_text(format!("spec.names.{field}"), own, &why));
        }
    };
    for (field, may_be_mixed) in
        [("plural", false), ("singular", false), ("kind", true), ("listKind", true)]
    {
        look(field.to_owned(), text(names, field), may_be_mixed);
    }
    for field in ["shortNames", "categories"] {
        let all = names.get(field).and_then(Json::as_array).into_iter().flatten();
        for (place, own) in all.enumerate() {
            look(format!("{field}[{place}]"), own.as_str().unwrap_or_default(), false);
        }
    }
    let (kind, list) = (text(names, "kind"), text(names, "listKind"));
    if !kind.is_empty() && kind == list {
        let why = "kind and listKind may not be the same";
        errors.push(FieldError::invalid_text("spec.names.listKind", list, why));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::custom_resources::crd_update_validation;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn definition(change: (&str, Json)) -> Stored {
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
        let (owner, name) = path.rsplit_once('/').expect("a path");
        let owner = json.pointer_mut(owner).expect(owner);
        if let Json::Array(all) = owner {
            all.push(value);
        } else {
            owner[name] = value;
        }
        match Object::from_json(Kind::CustomResourceDefinition, json) {
            Ok(Object::Stored(own)) => own.as_ref().clone(),
            other => panic!("{other:?}"),
        }
    }

    fn said(path: &str, value: Json) -> Vec<String> {
        let mut errors = Vec::new();
        check(&definition((path, value)), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_definition_without_mistakes_is_taken() {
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
            assert_eq!(said(path, value.clone()), [""; 0], "{path} {value}");
        }
    }

    /// Each change brings a mistake, which is told in these words.
    fn refused<const N: usize>(all: [(&str, Json, &str); N]) {
        for (path, value, wanted) in all {
            let found = said(path, value.clone());
            assert!(found.iter().any(|own| own.contains(wanted)), "{path} {value}: {found:?}");
        }
    }

    #[test]
    fn names_and_versions_have_their_form() {
        let name = "a DNS-1035 label must consist of";
        refused([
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
    fn another_version_needs_a_webhook_that_can_be_reached() {
        let (path, webhook) = ("/spec/conversion", json!({"strategy": "Webhook"}));
        let odd = json!({"strategy": "None", "webhook": {"conversionReviewVersions": ["v1"]}});
        refused([
            (path, webhook.clone(), "webhookClientConfig: Required value: required when strategy"),
            (path, webhook, "spec.conversion.conversionReviewVersions: Required value"),
            (path, odd, "should not be set when strategy is not set to Webhook"),
            (path, json!({"strategy": "Magic"}), "strategy: Unsupported value: \"Magic\""),
        ]);
    }

    #[test]
    fn columns_and_subresources_lead_to_fields() {
        let column = |field: &str, value: &str| {
            let mut column = json!({"name": "A", "type": "string", "jsonPath": ".a"});
            column[field] = json!(value);
            column
        };
        let columns = "/spec/versions/0/additionalPrinterColumns/-";
        let scale = "/spec/versions/0/subresources/scale";
        let selected = "/spec/versions/0/selectableFields";
        let way = "spec.additionalPrinterColumns[1].JSONPath: Invalid value: \"spec.a\"";
        let elsewhere = json!({"specReplicasPath": ".a", "statusReplicasPath": ".status.a"});
        let schema = "/spec/versions/0/schema/openAPIV3Schema/oneOf";
        refused([
            (columns, column("jsonPath", "spec.a"), way),
            (columns, column("type", "text"), "must be one of boolean,date,integer,number,string"),
            (columns, column("format", "int"), "must be one of byte,date,date-time,double"),
            (scale, json!({"specReplicasPath": ".spec.a"}), "statusReplicasPath: Required value"),
            (scale, elsewhere, "should be a json path under .spec"),
            (selected, json!([{"jsonPath": ".spec.sise"}]), "does not refer to a valid field"),
            (selected, json!([{"jsonPath": ".spec"}]), "must point to a field of type string"),
            (schema, json!([{"required": ["spec"]}]), "at the root of the schema if the status"),
        ]);
    }

    #[test]
    fn objects_stay_where_they_are() {
        let changed = |path: &str, value: Json| {
            let (old, new) = (definition(("/spec/a", json!(1))), definition((path, value)));
            let mut errors = Vec::new();
            crd_update_validation::check(&new, &old, &mut errors);
            errors.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let other = json!([{"name": "v2", "served": true, "storage": true}]);
        assert_eq!(changed("/spec/versions/-", json!({"name": "v2"})), [""; 0]);
        for (path, value, wanted) in [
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
            let found = changed(path, value);
            assert!(found.len() == 1 && found[0].starts_with(wanted), "{found:?}");
        }
    }
}
