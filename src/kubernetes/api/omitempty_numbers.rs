//! Numeric `omitempty` fields, which are omitted from JSON when zero.
//!
//! Source: the `omitempty` tags in kubernetes/api:{apps,core}/v1/types.go.

use serde_json::Value;

/// A top-level section and one of its fields, such as `("status", "readyReplicas")`.
type SectionField = (&'static str, &'static str);

const COMMON_WORKLOAD_FIELDS: &[SectionField] =
    &[("spec", "minReadySeconds"), ("status", "observedGeneration")];

/// Returns the `omitempty` counters in a workload's status, or `None` for other kinds.
fn status_counters(kind: &str) -> Option<&'static [&'static str]> {
    Some(match kind {
        "Deployment" => &[
            "availableReplicas",
            "readyReplicas",
            "replicas",
            "unavailableReplicas",
            "updatedReplicas",
        ],
        "ReplicaSet" | "ReplicationController" => {
            &["availableReplicas", "fullyLabeledReplicas", "readyReplicas"]
        }
        "StatefulSet" => &["currentReplicas", "readyReplicas", "updatedReplicas"],
        "DaemonSet" => &["numberAvailable", "numberUnavailable", "updatedNumberScheduled"],
        _ => return None,
    })
}

fn omitempty_fields(kind: &str) -> impl Iterator<Item = SectionField> {
    status_counters(kind).into_iter().flat_map(|counters| {
        COMMON_WORKLOAD_FIELDS.iter().copied().chain(counters.iter().map(|name| ("status", *name)))
    })
}

/// Whether a field of a built-in kind is a number that is omitted from JSON when it is zero.
pub fn is_omitted_when_zero(kind: &str, (section, field): (&str, &str)) -> bool {
    omitempty_fields(kind).any(|entry| entry.0 == section && entry.1 == field)
}

/// Removes `omitempty` numbers that are zero from the JSON of a built-in kind.
pub(super) fn omit_zeros(kind: &str, object: &mut Value) {
    for (section, field) in omitempty_fields(kind) {
        if let Some(section) = object.get_mut(section).and_then(Value::as_object_mut)
            && section.get(field).is_some_and(|number| *number == 0)
        {
            section.remove(field);
        }
    }
}
