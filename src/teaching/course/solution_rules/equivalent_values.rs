//! Compares fields semantically. For example, an explicit default equals an omitted field, `0.5` equals
//! `500m`, and a port's name equals its number.

use serde_json::Value;

use crate::api::Quantity;
use crate::images::reference::familiar_name;

use super::object_fields::{ObjectFields, PathSegments};
use super::typed_path::TypedPath;

/// Maps each field, written as `Type.field`, to the JSON value that is equivalent to omitting it.
///
/// Source: the field descriptions of the Kubernetes API reference.
#[rustfmt::skip]
const DEFAULTS: &[(&str, &str)] = &[
    ("DeploymentSpec.replicas StatefulSetSpec.replicas ReplicaSetSpec.replicas ReplicationControllerSpec.replicas
      JobSpec.completions JobSpec.parallelism Probe.timeoutSeconds Probe.successThreshold", "1"),
    ("PodSpec.restartPolicy", r#""Always""#),
    ("PodSpec.dnsPolicy", r#""ClusterFirst""#),
    ("PodSpec.schedulerName", r#""default-scheduler""#),
    ("PodSpec.serviceAccountName", r#""default""#),
    ("PodSpec.terminationGracePeriodSeconds", "30"),
    ("PodSpec.enableServiceLinks", "true"),
    ("ServiceSpec.sessionAffinity", r#""None""#),
    ("ServiceSpec.type", r#""ClusterIP""#),
    ("PersistentVolumeSpec.volumeMode PersistentVolumeClaimSpec.volumeMode", r#""Filesystem""#),
    ("PodSpec.securityContext Container.securityContext PodSpec.resources Container.resources
      MutatingWebhook.namespaceSelector ValidatingWebhook.namespaceSelector
      MutatingWebhook.objectSelector ValidatingWebhook.objectSelector", "{}"),
    ("VolumeMount.readOnly PersistentVolumeClaimVolumeSource.readOnly NFSVolumeSource.readOnly
      CSIVolumeSource.readOnly CSIPersistentVolumeSource.readOnly", "false"),
    ("Container.terminationMessagePath", r#""/dev/termination-log""#),
    ("Container.terminationMessagePolicy", r#""File""#),
    ("ContainerPort.protocol ServicePort.protocol NetworkPolicyPort.protocol EndpointPort.protocol", r#""TCP""#),
    ("HTTPGetAction.scheme", r#""HTTP""#),
    ("Toleration.operator", r#""Equal""#),
    ("Probe.initialDelaySeconds", "0"),
    ("Probe.periodSeconds", "10"),
    ("Probe.failureThreshold", "3"),
    ("MutatingWebhook.failurePolicy ValidatingWebhook.failurePolicy", r#""Fail""#),
    ("MutatingWebhook.matchPolicy ValidatingWebhook.matchPolicy", r#""Equivalent""#),
    ("RuleWithOperations.scope", r#""*""#),
    ("WebhookClientConfig.service.port", "443"),
];

/// Whether a field has equivalent values in two versions of an object.
pub(crate) fn is_equivalent(old: &ObjectFields, new: &ObjectFields, path: &PathSegments) -> bool {
    old.values.get(path) == new.values.get(path)
        || effective_value(old, path)
            .zip(effective_value(new, path))
            .is_some_and(|(before, after)| is_same_value(path, &before, &after))
}

/// Whether two values of the field at `path` are equivalent.
pub(super) fn is_same_value(path: &PathSegments, left: &Value, right: &Value) -> bool {
    let is_same = match path.as_slice() {
        [.., last] if last == "image" => {
            let names = left.as_str().zip(right.as_str());
            names.is_some_and(|(left, right)| familiar_name(left) == familiar_name(right))
        }
        [.., last] if last == "schedule" => {
            let fields = |value: &Value| {
                let fields = value.as_str()?.split_whitespace();
                Some(
                    fields
                        .map(|field| if field == "*/1" { "*" } else { field })
                        .collect::<Vec<_>>()
                        .join(" "),
                )
            };
            fields(left).is_some_and(|left| Some(left) == fields(right))
        }
        [.., list, _] if ["requests", "limits", "hard", "capacity"].contains(&list.as_str()) => {
            let amounts = parse_quantity(left).zip(parse_quantity(right));
            amounts.is_some_and(|(left, right)| {
                left.partial_cmp(&right).is_some_and(|order| order.is_eq())
            })
        }
        _ => false,
    };
    is_same || left == right
}

/// A number, or a quantity such as `250m` or `1Gi`.
pub(crate) fn parse_quantity(value: &Value) -> Option<Quantity> {
    value.as_str().map_or_else(|| value.to_string().parse(), str::parse).ok()
}

/// The effective value of a field: the explicit value, or else the value implied by other fields, other
/// objects or a default.
pub(super) fn effective_value(object: &ObjectFields, path: &PathSegments) -> Option<Value> {
    let (last, parent) = path.split_last()?;
    let child =
        |parent: &[String], name: &str| object.values.get(&[parent, &[name.to_owned()]].concat());
    match (object.values.get(path).or(object.implied.get(path)), last.as_str()) {
        (Some(name @ Value::String(_)), "port") => {
            // Here the path has a suffix such as `readinessProbe.httpGet.port`.
            let ports =
                [parent.get(..parent.len().checked_sub(2)?)?, &["ports".to_owned()]].concat();
            let mut fields = object.values.iter();
            let (named, _) =
                fields.find(|(field, value)| field.starts_with(&ports) && *value == name)?;
            child(named.split_last()?.1, "containerPort").cloned()
        }
        (Some(value), _) => Some(value.clone()),
        (None, "targetPort") => child(parent, "port").cloned(),
        (None, "imagePullPolicy") => {
            let name = child(parent, "image")?.as_str()?.rsplit('/').next()?;
            let is_latest = !name.contains(':') || name.ends_with(":latest");
            Some(if is_latest { "Always" } else { "IfNotPresent" }.into())
        }
        (None, _) => default_value(&TypedPath::new(object.kind, path)),
    }
}

pub(super) fn default_value(field: &TypedPath<'_>) -> Option<Value> {
    serde_json::from_str(DEFAULTS.iter().find(|(names, _)| field.is(names))?.1).ok()
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_default_names_a_field_of_kubernetes() {
        let names: Vec<&str> = super::DEFAULTS.iter().map(|row| row.0).collect();
        crate::solution_rules::typed_path::tests::assert_known(&names.join(" "));
    }
}
