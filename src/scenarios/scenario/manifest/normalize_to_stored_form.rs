//! Normalizes a manifest to the form in which the API server stores it.
//!
//! Most fields of built-in types do not distinguish empty from unset.
//!
//! The normal form of `prova-apimachinery` is for serving and comparing JSON. It cannot replace this module:
//! the stored form determines template hashes, and with them the pod names in saved sessions.

use prova_apimachinery::kubectl_rules::manifest::whole_number;
use prova_apimachinery::normal_form::{null_item_value, trim_quantity};
use serde_json::Value as Json;

use super::schema_check::BuiltinType;
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};

/// Fields for which an empty string (or port 0) means unset, as (parent keys, field names).
///
/// Fields for which Kubernetes rejects the empty string are not listed.
///
/// Source: kubernetes/kubernetes:pkg/apis/{apps,batch,core,resource}/v1/defaults.go; the fields with
/// `+default` in kubernetes/api:core/v1/types.go and resource/v1/types.go; `ValidateTolerations` and
/// `legacyValidateEvent` in kubernetes/kubernetes:pkg/apis/core/validation.
const MAY_BE_EMPTY: &[(&[&str], &[&str])] = &[
    (
        &["containers", "ephemeralContainers", "initContainers"],
        &["imagePullPolicy", "terminationMessagePolicy"],
    ),
    (&["Event"], &["type"]),
    (&["exactly", "firstAvailable"], &["allocationMode"]),
    (&["httpGet"], &["scheme"]),
    (&["image"], &["pullPolicy"]),
    (&["onPodConditions"], &["status"]),
    (&["persistentVolumeClaimRetentionPolicy"], &["whenDeleted", "whenScaled"]),
    (&["ports"], &["hostPort", "nodePort", "protocol", "targetPort"]),
    (
        &["spec"],
        &[
            "concurrencyPolicy",
            "dnsPolicy",
            "externalTrafficPolicy",
            "persistentVolumeReclaimPolicy",
            "podManagementPolicy",
            "restartPolicy",
            "sessionAffinity",
            "type",
        ],
    ),
    (&["strategy", "updateStrategy"], &["type"]),
    (&["tolerations"], &["effect", "operator"]),
];

/// Removes empty metadata fields, so that kubectl's default namespace applies. Cluster-scoped objects lose
/// their namespace.
///
/// Source: kubernetes/cli-runtime:pkg/resource/visitor.go `SetNamespace`, `FilterNamespace`.
pub(super) fn normalize_metadata(root: &mut SyntaxNode, is_namespaced: bool) {
    let Value::Map(entries) = &mut root.value else { return };
    let Some(meta) = entries.iter_mut().find(|entry| entry.key == "metadata") else { return };
    normalize_values(&mut meta.value, "metadata");
    let Value::Map(fields) = &mut meta.value.value else { return };
    for field in fields.iter_mut() {
        let Value::Map(pairs) = &mut field.value.value else { continue };
        if field.key == "labels" {
            pairs.retain(|label| !is_null(label));
        } else if field.key == "annotations" {
            // kubectl decodes annotations as strings before adding its own.
            let nulls = pairs.iter_mut().filter(|annotation| is_null(annotation));
            nulls.for_each(|annotation| annotation.value.value = Value::Str(String::new()));
        }
    }
    fields.retain(|field| match field.key.as_str() {
        "namespace" => is_namespaced && !is_empty(&field.value.value),
        "annotations" | "finalizers" | "labels" | "ownerReferences" => {
            field.value.value != Value::Null
        }
        _ => true,
    });
}

/// Treats empty enum values as unset, and removes line breaks from base64 data.
pub(super) fn normalize_values(node: &mut SyntaxNode, owner: &str) {
    if let Value::Seq(items) = &mut node.value {
        items.iter_mut().for_each(|item| normalize_values(item, owner));
    }
    let Value::Map(entries) = &mut node.value else { return };
    for entry in entries {
        let key = entry.key.as_str();
        let value = &mut entry.value.value;
        let bytes =
            owner == "binaryData" || (owner, key) == ("Secret", "data") || key == "caBundle";
        if may_be_empty(owner, key)
            && (is_empty(value) || *value == Value::Int(0) && key.ends_with("Port"))
        {
            *value = Value::Null;
        } else if let (Value::Str(text), true) = (value, bytes) {
            text.retain(|ch| !matches!(ch, '\n' | '\r'));
        } else {
            normalize_values(&mut entry.value, if bytes { "binaryData" } else { key });
        }
    }
}

/// Coerces values as Go and kubectl do: `1.0` becomes an integer, a `null` list item becomes the zero value,
/// and a `null` map entry is removed. The rules are those of the built-in kubectl and the API server, applied
/// to the syntax tree so that diagnostics keep their locations.
///
/// Source: kubernetes-sigs/yaml:yaml.go `YAMLToJSON`; kubernetes/apimachinery:pkg/api/resource/quantity.go
/// `UnmarshalJSON`.
pub(super) fn coerce_to_schema(node: &mut SyntaxNode, schema: &'static BuiltinType) {
    let is_integer =
        matches!(schema, BuiltinType::Int32 | BuiltinType::Int64 | BuiltinType::IntOrText);
    if let (Value::Float(number), true) = (&node.value, is_integer)
        && let Some(integer) = whole_number(*number)
    {
        node.value = Value::Int(integer.into());
    }
    if let (Value::Str(text), BuiltinType::Quantity) = (&mut node.value, schema) {
        trim_quantity(text);
    }
    if let (Value::Seq(items), BuiltinType::List(item)) = (&mut node.value, schema) {
        items.iter_mut().for_each(|element| coerce_list_item(element, item));
    }
    let Value::Map(entries) = &mut node.value else { return };
    if matches!(schema, BuiltinType::Map(_)) {
        entries.retain(|entry| !is_null(entry));
    }
    for entry in entries {
        if let Some(inner) = schema.child_type(&entry.key) {
            coerce_to_schema(&mut entry.value, inner);
        }
    }
}

fn coerce_list_item(node: &mut SyntaxNode, schema: &'static BuiltinType) {
    if node.value == Value::Null && node.id != SyntaxNode::BROKEN {
        node.value = match null_item_value(schema) {
            Json::String(text) => Value::Str(text),
            Json::Number(_) => Value::Int(0),
            Json::Object(_) => Value::Map(Vec::new()),
            Json::Null | Json::Bool(_) | Json::Array(_) => Value::Null,
        };
    }
    coerce_to_schema(node, schema);
}

fn is_null(entry: &MapEntry) -> bool {
    entry.value.value == Value::Null && entry.value.id != SyntaxNode::BROKEN
}

fn may_be_empty(owner: &str, key: &str) -> bool {
    MAY_BE_EMPTY.iter().any(|(owners, fields)| owners.contains(&owner) && fields.contains(&key))
}

fn is_empty(value: &Value) -> bool {
    [Value::Null, Value::Str(String::new())].contains(value)
}

#[cfg(test)]
mod tests {
    use crate::api::Object;
    use crate::diagnostic::Diagnostics;
    use crate::source::SourceFiles;

    /// Returns `None` if the manifest has errors.
    fn parse_manifest_objects(text: &str) -> Option<Vec<Object>> {
        let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
        let id = files.add("a.yaml", text.to_owned());
        let manifest = super::super::document_to_object::parse_and_diagnose_manifest(
            &files,
            (id, None),
            &mut diagnostics,
        );
        let objects = manifest.objects.into_iter().map(|item| item.object).collect();
        (!diagnostics.has_errors()).then_some(objects)
    }

    /// Builds a manifest in which `@` marks where a test inserts text.
    fn manifest_template(kind: &str, body: &str) -> String {
        let version = match kind {
            "Deployment" | "StatefulSet" => "apps/v1",
            "Job" => "batch/v1",
            "NetworkPolicy" => "networking.k8s.io/v1",
            "ResourceClaim" => "resource.k8s.io/v1",
            "Thing" => "example.com/v1",
            _ => "v1",
        };
        let pod = "containers: [{name: c, image: nginx}]";
        let template = format!("template: {{metadata: {{labels: {{a: b}}}}, spec: {{{pod}}}}}");
        let body = body.replace("TEMPLATE", &template).replace("POD", pod);
        format!("{{apiVersion: {version}, kind: {kind}, {body}}}")
    }

    #[test]
    fn empty_enum_value_equals_unset() {
        let retention = "metadata: {name: a}, spec: {serviceName: a, selector: {matchLabels: {a: b}}, \
            persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete@}, TEMPLATE}";
        let conditions = "metadata: {name: a}, spec: {podFailurePolicy: {rules: [{action: Ignore, \
            onPodConditions: [{type: DisruptionTarget@}]}]}, \
            template: {spec: {restartPolicy: Never, POD}}}";
        let claim = "metadata: {name: a}, spec: {devices: {requests: [{name: a, \
            exactly: {deviceClassName: gpu@}}]}}";
        for (kind, body, empty) in [
            ("Pod", "metadata: {name: a@}, spec: {POD}", "namespace: \"\""),
            ("Pod", "metadata: {name: a@}, spec: {POD}", "namespace: null, annotations: null"),
            ("Thing", "metadata: {name: a@}", "namespace: null, annotations: null"),
            ("Thing", "metadata: {name: a@}", "namespace: \"\""),
            ("Pod", "metadata: {name: a}, spec: {POD@}", "restartPolicy: \"\", dnsPolicy: \"\""),
            (
                "Pod",
                "metadata: {name: a}, spec: {tolerations: [{key: a, value: b@}], POD}",
                "operator: \"\", effect: \"\"",
            ),
            (
                "Service",
                "metadata: {name: a}, spec: {ports: [{port: 80}]@}",
                "type: \"\", externalTrafficPolicy: \"\", sessionAffinity: \"\"",
            ),
            (
                "Service",
                "metadata: {name: a}, spec: {type: NodePort, ports: [{port: 80@}]}",
                "protocol: \"\", targetPort: 0, nodePort: 0",
            ),
            ("StatefulSet", retention, "whenScaled: \"\""),
            ("Job", conditions, "status: \"\""),
            ("ResourceClaim", claim, "allocationMode: \"\""),
        ] {
            let text = manifest_template(kind, body);
            let without = parse_manifest_objects(&text.replace('@', ""));
            assert!(without.as_ref().is_some_and(|objects| objects.len() == 1), "{text}");
            assert_eq!(
                parse_manifest_objects(&text.replace('@', &format!(", {empty}"))),
                without,
                "{text}: {empty}"
            );
        }
    }

    #[test]
    fn values_are_coerced_as_in_go() {
        let sized =
            "metadata: {name: a}, spec: {replicas: @, selector: {matchLabels: {a: b}}, TEMPLATE}";
        let pod = |fields: &str| {
            format!(
                "metadata: {{name: a}}, spec: {{containers: [{{name: c, image: x, {fields}}}]}}"
            )
        };
        let args = pod("args: [a, @]");
        let cpu = pod("resources: {limits: {cpu: @}}");
        let rules = "metadata: {name: a}, spec: {podSelector: {}, ingress: [@]}";
        for (kind, body, input, expected) in [
            ("Deployment", sized, "2.0", "2"),
            ("Pod", &args, "null", "''"),
            ("Pod", &cpu, "'1 '", "'1'"),
            ("NetworkPolicy", rules, "null", "{}"),
        ] {
            let text = manifest_template(kind, body);
            assert!(parse_manifest_objects(&text.replace('@', expected)).is_some(), "{text}");
            assert_eq!(
                parse_manifest_objects(&text.replace('@', input)),
                parse_manifest_objects(&text.replace('@', expected)),
                "{text}"
            );
        }
        assert_eq!(
            parse_manifest_objects(&manifest_template("Deployment", sized).replace('@', "2.5")),
            None
        );
    }

    #[test]
    fn micro_times_require_six_decimals() {
        let lease = |time: &str| {
            parse_manifest_objects(&format!(
                "{{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {{name: a}}, \
                spec: {{renewTime: '2026-01-01T00:00:00{time}Z'}}}}"
            ))
            .is_some()
        };
        assert_eq!([".000000", "", ".123", ".1234567"].map(lease), [true, false, false, false]);
        let event = |series: &str| {
            parse_manifest_objects(&format!("{{apiVersion: events.k8s.io/v1, kind: Event, metadata: {{name: a}}, type: Normal, \
                eventTime: '2026-01-01T00:00:00.000000Z', reportingController: a.b/c, reportingInstance: c, \
                action: Look, reason: Seen, regarding: {{kind: Node, name: n1}}, {series}}}")).is_some()
        };
        let complete = "series: {count: 2, lastObservedTime: '2026-01-01T00:01:00.000000Z'}";
        assert_eq!(
            ["", complete, "series: {count: 2}", "deprecatedCount: 2"].map(event),
            [true, true, false, false]
        );
    }

    #[test]
    fn empty_required_enum_value_is_rejected() {
        for (kind, body) in [
            ("Node", "metadata: {name: a}, spec: {taints: [{key: a, effect: @}]}"),
            (
                "Deployment",
                "metadata: {name: a}, spec: {TEMPLATE, selector: {matchLabels: {a: b}, \
                 matchExpressions: [{key: a, operator: @}]}}",
            ),
            (
                "Pod",
                "metadata: {name: a}, spec: {POD, initContainers: [{name: i, image: nginx, \
                 restartPolicy: @}]}",
            ),
        ] {
            let text = manifest_template(kind, body);
            let valid = ["NoSchedule", "Exists", "Always"];
            assert!(
                valid.iter().any(|word| parse_manifest_objects(&text.replace('@', word)).is_some()),
                "{text}"
            );
            assert_eq!(parse_manifest_objects(&text.replace('@', "\"\"")), None, "{text}");
        }
    }
}
