//! Finds the workloads that a PodDisruptionBudget, an autoscaler or a NetworkPolicy no longer protects,
//! whether that object was deleted or only changed.

use serde_json::json;

use crate::api::network_policy::PolicyDirection;
use crate::api::{HorizontalPodAutoscaler, Kind, PodDisruptionBudget};
use crate::kernel::OrderedSet;

use super::object_fields::ObjectFields;
use super::object_links::{Connection, allowed_connections, governing, pod_labels};
use super::object_rules::{RuleInputs, find_same_object};
use super::resilience_rules::delays_scale_up;

/// The name of a safeguard's kind, and the name of the workload that it protected.
pub(crate) type VoidSafeguard = (&'static str, String);

pub(crate) fn find_void_safeguards(inputs: &RuleInputs) -> OrderedSet<VoidSafeguard> {
    let mut found = OrderedSet::new();
    for old in inputs.before.iter().filter(|old| old.source.template().is_some()) {
        let Some(new) = find_same_object(old, &inputs.after) else { continue };
        let pairs =
            protections(old, &inputs.before).into_iter().zip(protections(new, &inputs.after));
        let lost = pairs.filter(|((_, earlier), (_, later))| *earlier && !*later);
        found.extend(lost.map(|((kind, _), _)| (kind.name(), old.name())));
    }
    found
}

/// For each kind of safeguard, whether one has an effect on the workload.
fn protections(workload: &ObjectFields, objects: &[ObjectFields]) -> [(Kind, bool); 4] {
    let keeps_pods = governing::<PodDisruptionBudget>(workload, objects)
        .any(|budget| budget.status.desired_healthy > 0 || budget.status.expected_pods == 0);
    let can_scale = governing::<HorizontalPodAutoscaler>(workload, objects)
        .any(|hpa| hpa.spec.min_replicas < hpa.spec.max_replicas && !delays_scale_up(hpa));
    let selects_all = |connection: &Connection| {
        let mut selectors = connection.peer.as_object().into_iter().flatten();
        selectors.all(|(_, selector)| *selector == json!({}))
    };
    let isolates = |direction| {
        pod_labels(workload)
            .and_then(|labels| {
                allowed_connections(&workload.key.namespace, labels, direction, objects)
            })
            .is_some_and(|allowed| !allowed.iter().any(selects_all))
    };
    [
        (Kind::PodDisruptionBudget, keeps_pods),
        (Kind::HorizontalPodAutoscaler, can_scale),
        (Kind::NetworkPolicy, isolates(PolicyDirection::Ingress)),
        (Kind::NetworkPolicy, isolates(PolicyDirection::Egress)),
    ]
}
