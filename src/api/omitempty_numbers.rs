//! Numbers that Kubernetes omits from an object's JSON while they are zero.
//!
//! Source: the `omitempty` tags in kubernetes/api:{apps,core}/v1/types.go.

use serde_json::Value;

/// A part of an object and a field of that part: `("status", "readyReplicas")`.
type Field = (&'static str, &'static str);

const OF_EVERY_WORKLOAD: &[Field] =
    &[("spec", "minReadySeconds"), ("status", "observedGeneration")];

/// The counters in `status` that a workload of this kind omits; none for other kinds.
fn counters(kind: &str) -> Option<&'static [&'static str]> {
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

fn fields(kind: &str) -> impl Iterator<Item = Field> {
    counters(kind).into_iter().flat_map(|counters| {
        OF_EVERY_WORKLOAD.iter().copied().chain(counters.iter().map(|name| ("status", *name)))
    })
}

/// Whether `part.field` of a built-in kind is a number whose absence means zero.
#[must_use]
pub fn is_omitted_when_zero(kind: &str, (part, field): (&str, &str)) -> bool {
    fields(kind).any(|known| known.0 == part && known.1 == field)
}

/// Removes these numbers from the JSON of a built-in kind where they are zero.
pub(super) fn omit_zeros(kind: &str, object: &mut Value) {
    for (part, field) in fields(kind) {
        if let Some(part) = object.get_mut(part).and_then(Value::as_object_mut)
            && part.get(field).is_some_and(|number| *number == 0)
        {
            part.remove(field);
        }
    }
}
