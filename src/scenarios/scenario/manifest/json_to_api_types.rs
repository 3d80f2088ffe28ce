//! Converts Kubernetes JSON to Prova's API types and lists the ignored fields.

use prova_apimachinery::json_field_access::JsonFieldAccess as _;
use prova_apimachinery::kubectl_rules::manifest::{self, EVENT_FIELDS};
use prova_apimachinery::normal_form::{decode_object, find_unsupported_value};
use serde_json::{Value as Json, json};

use super::accepted_kinds::AcceptedKind;
use super::explicit_nulls::ExplicitNullFields;
use crate::api::json_deserializer::{UnsupportedValue, remove_nulls};
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Kind, Object};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::source::{FileId, SourceLocation, Span};
use crate::syntax_tree::SyntaxNode;

const MAX_LISTED_PATHS: usize = 12;

/// The metadata fields that the API server sets, regardless of their values in the manifest.
const SERVER_METADATA: &[&str] = &[
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "managedFields",
    "selfLink",
];

/// Fields that the API types store untyped, but that need no warning because they are simulated or have no
/// effect in a real cluster.
const SIMULATED_UNTYPED_FIELDS: &[&str] = &[
    "volumes[].hostPath",
    "volumes[].nfs",
    "lifecycle.postStart.tcpSocket",
    "lifecycle.preStop.tcpSocket",
    "[].resizePolicy",
    "[].resources.claims",
    "[].restartPolicyRules",
    "[].terminationMessagePath",
    "[].terminationMessagePolicy",
    "spec.metrics[].external",
    "spec.metrics[].object",
    "spec.metrics[].pods",
    "spec.resourceClaims",
    "spec.resources",
    "spec.externalTrafficPolicy",
    "spec.internalTrafficPolicy",
    "spec.loadBalancerClass",
    "spec.sessionAffinityConfig",
    "spec.trafficDistribution",
    ".securityContext",
    "[].appProtocol",
    "[].stdin",
    "[].tty",
    "[].workingDir",
    "automountServiceAccountToken",
    "description",
    "immutable",
    "spec.dnsConfig",
    "spec.dnsPolicy",
    "spec.enableServiceLinks",
    "spec.hostAliases",
    "spec.hostIPC",
    "spec.hostPID",
    "spec.hostUsers",
    "spec.hostname",
    "spec.os",
    "spec.preemptionPolicy",
    "spec.runtimeClassName",
    "spec.serviceAccount",
    "spec.shareProcessNamespace",
    "spec.subdomain",
    "template.metadata.creationTimestamp",
    "template.metadata.name",
    "template.metadata.namespace",
];

/// A file's valid but unsimulated fields.
#[derive(Default)]
pub(super) struct IgnoredFields {
    paths: Vec<String>,
    first: Option<Span>,
}

impl IgnoredFields {
    fn add(&mut self, kind: Kind, path: &str, root: &SyntaxNode) {
        if SIMULATED_UNTYPED_FIELDS.iter().any(|suffix| path.ends_with(suffix)) {
            return;
        }
        let keys: Vec<&str> = path.split('.').collect();
        let full_path = format!("{}.{}", kind.name(), path);
        if self.paths.contains(&full_path) {
            return;
        }
        if self.first.is_none() {
            self.first = root.entry(keys[0]).map(|entry| key_span_at(entry, &keys[1..]));
        }
        self.paths.push(full_path);
    }

    /// Builds a single diagnostic note that lists each ignored field once.
    pub(super) fn into_note(self, file: FileId) -> Option<Diagnostic> {
        let span = self.first.filter(|_| !self.paths.is_empty())?;
        let count = self.paths.len();
        let mut fields = self.paths[..count.min(MAX_LISTED_PATHS)].join(", ");
        if count > MAX_LISTED_PATHS {
            fields.push_str(&format!(" … (+{})", count - MAX_LISTED_PATHS));
        }
        let note =
            Diagnostic::note(&schema_mismatch::FIELDS_NOT_SIMULATED, SourceLocation { file, span });
        Some(note.arg("count", count.to_string()).arg("fields", fields))
    }
}

/// The span of the last key in a path. A list segment (`containers[]`) uses the first matching item.
fn key_span_at(entry: &crate::syntax_tree::MapEntry, rest: &[&str]) -> Span {
    let Some((next, rest)) = rest.split_first() else { return entry.key_span };
    let key = next.trim_end_matches("[]");
    let items = entry.value.items();
    let owner = items.iter().find(|item| item.entry(key).is_some()).unwrap_or(&entry.value);
    owner.entry(key).map_or(entry.key_span, |entry| key_span_at(entry, rest))
}

/// The maximum total size of an object's annotations, in bytes.
/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go, `TotalAnnotationSizeLimitB`.
const ANNOTATIONS_MAX: usize = 256 * 1024;

/// Converts JSON to an API object. Also returns whether the last-applied annotation fits within the size
/// limit. Unknown fields are added to `ignored`.
///
/// Errors: the JSON does not deserialize into the API type.
pub(super) fn to_object(
    (row, mut json): (&AcceptedKind, Json),
    (root, nulls): (&SyntaxNode, &ExplicitNullFields),
    ignored: &mut IgnoredFields,
) -> Result<(Object, bool), String> {
    let kind = row.storage_kind();
    remove_server_fields(kind, &mut json);
    remove_nulls(&mut json);
    let mut applied = json.clone();
    nulls.restore(&mut applied);

    manifest::convert_to_storage_version(kind, row.api_version, &mut json);
    let mut note = |path: &str| {
        ignored.add(kind, &strip_path_indexes(path), root);
    };
    let mut object = decode_object(kind, json, &mut note).map_err(|error| error.to_string())?;
    // Admission distinguishes an explicit 0 from unset, but the typed field cannot.
    if let Object::Pod(pod) = &mut object
        && applied["spec"]["priority"] == 0
    {
        std::sync::Arc::make_mut(pod).spec.rest.set("priority", Some(0.into()));
    }
    Ok(with_last_applied(object, applied))
}

/// Converts the object without the last-applied annotation.
///
/// Errors: the JSON does not deserialize into the API type. If an enum value is the reason, it is returned.
pub(super) fn object_for_validation(
    row: &AcceptedKind,
    mut json: Json,
) -> Result<Object, Option<UnsupportedValue>> {
    let kind = row.storage_kind();
    remove_server_fields(kind, &mut json);
    remove_nulls(&mut json);
    manifest::convert_to_storage_version(kind, row.api_version, &mut json);
    decode_object(kind, json.clone(), &mut |_| {}).map_err(|_| find_unsupported_value(kind, json))
}

/// Adds the last-applied annotation and returns whether it fits. If not, it is omitted, as with `kubectl
/// apply --server-side`.
fn with_last_applied(mut object: Object, mut applied: Json) -> (Object, bool) {
    manifest::convert_whole_numbers(&mut applied);
    let text = manifest::last_applied_text(&applied);
    let annotated = object.meta().annotations.with(ANNOTATION_LAST_APPLIED, text);
    let size: usize = annotated.iter().map(|(key, value)| key.len() + value.len()).sum();
    let fits = size <= ANNOTATIONS_MAX;
    if fits {
        object.meta_mut().annotations = annotated;
    }
    (object, fits)
}

/// Sets the namespace of an object and of its last-applied annotation. An empty one is removed.
pub(crate) fn move_to_namespace(object: &mut Object, namespace: &str) {
    let meta = object.meta_mut();
    meta.namespace = namespace.into();

    let Some(text) = meta.annotations.get(&ANNOTATION_LAST_APPLIED) else { return };
    let Ok(mut applied) = serde_json::from_str::<Json>(text) else { return };
    applied.remove("metadata", "namespace");
    applied.set_unless_empty("metadata.namespace", namespace);
    let text = manifest::last_applied_text(&applied);
    meta.annotations = meta.annotations.with(ANNOTATION_LAST_APPLIED, text);
}

/// Converts JSON to a custom resource.
///
/// Errors: the metadata is malformed.
pub(super) fn to_custom_resource(
    kind: Kind,
    mut json: Json,
    nulls: &ExplicitNullFields,
) -> Result<Object, String> {
    remove_server_fields(kind, &mut json);
    manifest::convert_whole_numbers(&mut json);
    let mut stored = json.clone();
    manifest::convert_to_storage_version(kind, kind.api_version(), &mut stored);
    let object = Object::from_json(kind, stored).map_err(|error| error.to_string())?;
    nulls.restore(&mut json);
    Ok(with_last_applied(object, json).0)
}

/// CRD field paths, as (internal, v1). Internally, fields that all versions share are stored once; they map
/// to the first version.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/v1/conversion.go
const CRD_FIELD_PATHS: [(&str, &str); 6] = [
    ("spec.validation.", "spec.versions[0].schema."),
    ("spec.subresources", "spec.versions[0].subresources"),
    ("spec.additionalPrinterColumns", "spec.versions[0].additionalPrinterColumns"),
    ("spec.selectableFields", "spec.versions[0].selectableFields"),
    ("spec.conversion.webhookClientConfig", "spec.conversion.webhook.clientConfig"),
    (
        "spec.conversion.conversionReviewVersions",
        "spec.conversion.webhook.conversionReviewVersions",
    ),
];

/// Converts a field path from the storage version, which validation uses, to the manifest's `apiVersion`.
pub(super) fn versioned_field_path(version: &str, path: &str) -> String {
    if version == "autoscaling/v1" && path.starts_with("spec.metrics") {
        // An error on `spec.metrics` itself can only be caused by `minReplicas: 0`, which requires a metric
        // type that `autoscaling/v1` cannot express.
        let is_item = path.starts_with("spec.metrics[");
        let field = if is_item { "targetCPUUtilizationPercentage" } else { "minReplicas" };
        return format!("spec.{field}");
    }
    if version == "apiextensions.k8s.io/v1" {
        let part = CRD_FIELD_PATHS.iter().find(|(internal, _)| path.starts_with(internal));
        let path =
            part.map_or(path.into(), |(internal, versioned)| path.replacen(internal, versioned, 1));
        return path.replace(".JSONPath", ".jsonPath");
    }
    let first = path.split(['.', '[']).next().unwrap_or_default();
    let renamed = EVENT_FIELDS.iter().find(|(_, old)| *old == first);
    match renamed.filter(|_| version == "events.k8s.io/v1") {
        Some((new, old)) => path.replacen(old, new, 1),
        None => path.to_owned(),
    }
}

fn remove_server_fields(kind: Kind, json: &mut Json) {
    if let Some(meta) = json.get_mut("metadata").and_then(Json::as_object_mut) {
        for field in SERVER_METADATA {
            meta.remove(*field);
        }
        if kind.is_namespaced() && !meta.contains_key("namespace") {
            meta.insert("namespace".to_owned(), json!("default"));
        }
    }
}

/// Removes list indexes from a field path. For example, `spec.containers.0.image` becomes
/// `spec.containers[].image`.
fn strip_path_indexes(path: &str) -> String {
    let mut out = String::new();
    for part in path.split('.') {
        if part.bytes().all(|byte| byte.is_ascii_digit()) {
            out.push_str("[]");
            continue;
        }
        if !out.is_empty() {
            out.push('.');
        }
        out.push_str(part);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::syntax_tree::Value;

    #[test]
    fn last_applied_annotation_is_set_only_if_it_fits() {
        let applied = |size: usize| {
            let json =
                json!({"metadata": {"name": "a"}, "data": {"a": "x".repeat(size), "b": null}});
            let row = super::super::accepted_kinds::find_kind("ConfigMap", None).unwrap();
            let root = SyntaxNode { id: 0, span: Span::default(), value: Value::Null };
            let (object, fits) = to_object(
                (row, json),
                (&root, &ExplicitNullFields::default()),
                &mut IgnoredFields::default(),
            )
            .unwrap();
            (object.meta().annotations.get(&ANNOTATION_LAST_APPLIED).is_some(), fits)
        };
        assert_eq!(applied(1_000), (true, true));
        assert_eq!(applied(300_000), (false, false));
    }

    #[test]
    fn field_paths_use_the_manifests_api_version() {
        for (version, internal, versioned) in [
            ("autoscaling/v1", "spec.metrics", "spec.minReplicas"),
            (
                "autoscaling/v1",
                "spec.metrics[0].resource.target.averageUtilization",
                "spec.targetCPUUtilizationPercentage",
            ),
            ("autoscaling/v1", "spec.maxReplicas", "spec.maxReplicas"),
            ("autoscaling/v2", "spec.metrics", "spec.metrics"),
            ("events.k8s.io/v1", "involvedObject.namespace", "regarding.namespace"),
            (
                "apiextensions.k8s.io/v1",
                "spec.validation.openAPIV3Schema.properties[spec]",
                "spec.versions[0].schema.openAPIV3Schema.properties[spec]",
            ),
            (
                "apiextensions.k8s.io/v1",
                "spec.subresources.scale.specReplicasPath",
                "spec.versions[0].subresources.scale.specReplicasPath",
            ),
            (
                "apiextensions.k8s.io/v1",
                "spec.additionalPrinterColumns[1].JSONPath",
                "spec.versions[0].additionalPrinterColumns[1].jsonPath",
            ),
            ("apiextensions.k8s.io/v1", "spec.versions[1].schema", "spec.versions[1].schema"),
            ("v1", "involvedObject.namespace", "involvedObject.namespace"),
        ] {
            assert_eq!(versioned_field_path(version, internal), versioned, "{version}");
        }
    }

    #[test]
    fn list_indexes_are_removed_from_paths() {
        assert_eq!(strip_path_indexes("spec.containers.0.image"), "spec.containers[].image");
    }
}
