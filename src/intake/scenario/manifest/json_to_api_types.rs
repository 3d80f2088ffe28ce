//! Converts Kubernetes JSON to Prova's API types and lists the ignored fields.

use serde_json::{Value as Json, json};

use super::accepted_kinds::KindRow;
use super::explicit_nulls::Nulls;
use crate::api::custom_resources::is_defined_by_crd;
use crate::api::json_deserializer::remove_nulls;
use crate::api::{Kind, Object, well_known_constants};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::source::{FileId, Place, Span};
use crate::scenario::syntax_tree::Node;
use crate::texts::diagnostics::schema_mismatch;

/// At most this many paths are spelled out in the note; the rest is a number.
const PATHS_SHOWN: usize = 12;

/// Metadata that the API server writes itself, whatever a manifest says.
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

/// Fields that have no place in a type, and that somebody follows all the same: where the data of a pod
/// lies, whether a change of resources takes a new start, which devices it claims, which way requests go,
/// where a container's last words are.
const READ_ALL_THE_SAME: &[&str] = &[
    "volumes[].hostPath",
    "volumes[].nfs",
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
];

/// The fields of one file that Kubernetes knows and Prova does not simulate.
#[derive(Default)]
pub(super) struct Ignored {
    paths: Vec<String>,
    first: Option<Span>,
}

impl Ignored {
    fn add(&mut self, kind: Kind, path: &str, root: &Node) {
        if READ_ALL_THE_SAME.iter().any(|own| path.ends_with(own)) {
            return;
        }
        let known = format!("{}.{}", kind.name(), path);
        if self.paths.contains(&known) {
            return;
        }
        if self.first.is_none() {
            let keys: Vec<&str> = path.split('.').collect();
            self.first = root.entry(keys[0]).map(|entry| place_of(entry, &keys[1..]));
        }
        self.paths.push(known);
    }

    /// One note that lists every path once.
    pub(super) fn into_note(self, file: FileId) -> Option<Diagnostic> {
        let span = self.first.filter(|_| !self.paths.is_empty())?;
        let count = self.paths.len();
        let mut fields = self.paths[..count.min(PATHS_SHOWN)].join(", ");
        if count > PATHS_SHOWN {
            fields.push_str(&format!(" … (+{})", count - PATHS_SHOWN));
        }
        let note = Diagnostic::note(&schema_mismatch::FIELDS_NOT_SIMULATED, Place { file, span });
        Some(note.arg("count", count.to_string()).arg("fields", fields))
    }
}

/// The place of the key at the end of a path; list steps (`containers[]`) enter the first item.
fn place_of(entry: &crate::scenario::syntax_tree::Entry, rest: &[&str]) -> Span {
    let Some((next, rest)) = rest.split_first() else { return entry.key_span };
    let key = next.trim_end_matches("[]");
    let items = entry.value.items();
    let owner = items.iter().find(|item| item.entry(key).is_some()).unwrap_or(&entry.value);
    owner.entry(key).map_or(entry.key_span, |entry| place_of(entry, rest))
}

/// Most bytes of all annotations of an object together.
/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go, `TotalAnnotationSizeLimitB`.
const ANNOTATIONS_MAX: usize = 256 * 1024;

/// Makes the object, and says whether what was written fits into an annotation of it; paths that have
/// no place in its type go to `ignored`.
///
/// Errors: the API's own types cannot take it.
pub(super) fn object(
    (row, mut json): (&KindRow, Json),
    (root, nulls): (&Node, &Nulls),
    ignored: &mut Ignored,
) -> Result<(Object, bool), String> {
    let kind = row.stored_as();
    prepare(kind, row, &mut json);
    let mut note = |path: &str| {
        ignored.add(kind, &without_indexes(path), root);
    };
    let mut written = json.clone();
    nulls.restore(&mut written);
    let mut object = Object::read(kind, json, &mut note).map_err(|error| error.to_string())?;
    // Admission tells a stated 0 from none, which the type cannot.
    if let Object::Pod(pod) = &mut object
        && written["spec"]["priority"] == 0
    {
        std::sync::Arc::make_mut(pod).spec.rest.set("priority", Some(0.into()));
    }
    Ok(as_applied(object, written))
}

/// The object alone, for the API server's rules.
///
/// Errors: its type cannot take what is written.
pub(super) fn view(row: &KindRow, mut json: Json) -> Result<Object, String> {
    let kind = row.stored_as();
    prepare(kind, row, &mut json);
    Object::from_json(kind, json).map_err(|error| error.to_string())
}

/// The object as `kubectl apply` sends it: with an annotation that holds what was written; and whether
/// it has room there. What has none is sent as `kubectl apply --server-side` does, without it.
///
/// Source: kubernetes/kubectl:pkg/util/apply.go, `GetModifiedConfiguration`.
fn as_applied(mut object: Object, mut written: Json) -> (Object, bool) {
    if let Some(meta) = written.get_mut("metadata").and_then(Json::as_object_mut) {
        meta.entry("annotations").or_insert_with(|| json!({}));
    }
    if let Some(fields) = written.as_object_mut() {
        fields.insert("apiVersion".to_owned(), object.kind().api_version().into());
        fields.insert("kind".to_owned(), object.kind().name().into());
    }
    let annotations = &object.meta().annotations;
    let annotated =
        annotations.with(well_known_constants::ANNOTATION_LAST_APPLIED, written.to_string());
    let size: usize = annotated.iter().map(|(key, value)| key.len() + value.len()).sum();
    let fits = size <= ANNOTATIONS_MAX;
    if fits {
        object.meta_mut().annotations = annotated;
    }
    (object, fits)
}

/// Makes a custom resource.
///
/// Errors: its metadata has another shape than Kubernetes'.
pub(super) fn custom(kind: Kind, mut json: Json, nulls: &Nulls) -> Result<Object, String> {
    without_server_fields(kind, &mut json);
    let object = Object::from_json(kind, json.clone()).map_err(|error| error.to_string())?;
    nulls.restore(&mut json);
    Ok(as_applied(object, json).0)
}

/// Fields of an Event in `events.k8s.io/v1`, and what `v1` calls them.
const EVENT_FIELDS: [(&str, &str); 7] = [
    ("regarding", "involvedObject"),
    ("note", "message"),
    ("reportingController", "reportingComponent"),
    ("deprecatedSource", "source"),
    ("deprecatedFirstTimestamp", "firstTimestamp"),
    ("deprecatedLastTimestamp", "lastTimestamp"),
    ("deprecatedCount", "count"),
];

/// What the server's rules call parts of a CustomResourceDefinition, and where these are written. What is the
/// same in all versions the server keeps only once; here the first version is named for it.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/v1/conversion.go
const DEFINITION_PARTS: [(&str, &str); 6] = [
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

/// The path of a field in the `apiVersion` in which the object is written. The server's rules name fields
/// as in the version in which it stores the object.
pub(super) fn as_written(version: &str, path: &str) -> String {
    if version == "autoscaling/v1" && path.starts_with("spec.metrics") {
        // Only `minReplicas: 0` is refused for `spec.metrics` as a whole: it needs a metric that v1 cannot
        // name.
        let is_of_one = path.starts_with("spec.metrics[");
        let field = if is_of_one { "targetCPUUtilizationPercentage" } else { "minReplicas" };
        return format!("spec.{field}");
    }
    if version == "apiextensions.k8s.io/v1" {
        let part = DEFINITION_PARTS.iter().find(|(told, _)| path.starts_with(told));
        let path = part.map_or(path.into(), |(told, written)| path.replacen(told, written, 1));
        return path.replace(".JSONPath", ".jsonPath");
    }
    let first = path.split(['.', '[']).next().unwrap_or_default();
    let renamed = EVENT_FIELDS.iter().find(|(_, old)| *old == first);
    match renamed.filter(|_| version == "events.k8s.io/v1") {
        Some((new, old)) => path.replacen(old, new, 1),
        None => path.to_owned(),
    }
}

/// Brings the JSON into the form in which the API server takes it.
fn prepare(kind: Kind, row: &KindRow, json: &mut Json) {
    without_server_fields(kind, json);
    remove_nulls(json);
    if row.api_version == "autoscaling/v1" {
        from_v1(json);
    }
    if row.api_version == "events.k8s.io/v1" {
        from_events(json);
    }
}

/// `events.k8s.io/v1` has other names for the fields of an Event.
///
/// Source: kubernetes/kubernetes:pkg/apis/events/v1/conversion.go
fn from_events(json: &mut Json) {
    let Some(event) = json.as_object_mut() else { return };
    for (new, old) in EVENT_FIELDS {
        if let Some(value) = event.remove(new) {
            event.insert(old.to_owned(), value);
        }
    }
}

fn without_server_fields(kind: Kind, json: &mut Json) {
    if let Some(meta) = json.get_mut("metadata").and_then(Json::as_object_mut) {
        for field in SERVER_METADATA {
            meta.remove(*field);
        }
        if kind.is_namespaced() && !meta.contains_key("namespace") {
            meta.insert("namespace".to_owned(), json!("default"));
        }
    }
    // Of a custom resource only its definition tells whether the status is the server's.
    if kind != Kind::Node
        && !is_defined_by_crd(kind)
        && let Some(object) = json.as_object_mut()
    {
        object.remove("status");
    }
}

/// `autoscaling/v1` knows one number, `targetCPUUtilizationPercentage`; v2 has a list of metrics.
///
/// Source: kubernetes/kubernetes:pkg/apis/autoscaling/v1/conversion.go
pub(crate) fn from_v1(json: &mut Json) {
    let Some(spec) = json.get_mut("spec").and_then(Json::as_object_mut) else { return };
    if let Some(percent) = spec.remove("targetCPUUtilizationPercentage") {
        let target = json!({"type": "Utilization", "averageUtilization": percent});
        let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": target}});
        spec.insert("metrics".to_owned(), json!([metric]));
    }
}

/// `spec.containers.0.image` becomes `spec.containers[].image`.
fn without_indexes(path: &str) -> String {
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
    use crate::scenario::syntax_tree::Value;

    #[test]
    fn what_was_written_is_kept_where_there_is_room() {
        let applied = |size: usize| {
            let json =
                json!({"metadata": {"name": "a"}, "data": {"a": "x".repeat(size), "b": null}});
            let row = super::super::accepted_kinds::find("ConfigMap", None).unwrap();
            let root = Node { id: 0, span: Span::default(), value: Value::Null };
            let (object, fits) =
                object((row, json), (&root, &Nulls::default()), &mut Ignored::default()).unwrap();
            (
                object
                    .meta()
                    .annotations
                    .get(&well_known_constants::ANNOTATION_LAST_APPLIED)
                    .is_some(),
                fits,
            )
        };
        assert_eq!(applied(1_000), (true, true));
        assert_eq!(applied(300_000), (false, false));
    }

    #[test]
    fn a_way_is_told_in_the_version_of_the_text() {
        for (version, told, written) in [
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
            assert_eq!(as_written(version, told), written, "{version}");
        }
    }

    #[test]
    fn indexes_and_options_leave_a_path() {
        assert_eq!(without_indexes("spec.containers.0.image"), "spec.containers[].image");
    }
}
