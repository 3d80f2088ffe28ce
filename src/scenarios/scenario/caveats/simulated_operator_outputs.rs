//! The simulated operators: the objects that they will create, and caveats for what could block
//! them.

use std::cell::LazyCell;

use super::object_index::ObjectIndex;
use super::{Caveat, CaveatKind, predict_generated_secrets};
use crate::api::rbac::RbacPolicy;
use crate::api::{DaemonSet, Kind, Object, prometheus_operator};
use crate::controllers::longhorn_pod_labels::manager_pod_labels;
use crate::controllers::prometheus_operator::{operator_container, stateful_set, unknown_fields};

/// Substrings of the flags that restrict which objects the Prometheus operator manages.
/// Source: prometheus-operator/prometheus-operator:cmd/operator/main.go.
const SCOPE_FLAGS: [&str; 4] =
    ["--namespaces", "--deny-namespaces", "-instance-", "--controller-id"];

/// The kinds that the operator must be able to create for each server.
const CREATED_KINDS: [Kind; 4] = [Kind::ConfigMap, Kind::Secret, Kind::Service, Kind::StatefulSet];

/// Workloads that differ from the manifests at run time: operator-created StatefulSets, and Longhorn's
/// DaemonSet with its self-assigned pod labels.
pub(crate) fn generated_workloads(objects: &[&Object]) -> Vec<Object> {
    let operator = objects.iter().find_map(|object| operator_container(object));
    let owners =
        objects.iter().filter(|object| prometheus_operator::KINDS.contains(&object.kind()));
    let sets = owners.filter_map(|object| stateful_set(object, operator?)).map(Object::from);
    sets.chain(objects.iter().filter_map(|object| with_runtime_labels(object))).collect()
}

fn with_runtime_labels(object: &Object) -> Option<Object> {
    let extra = manager_pod_labels(object)?;
    let mut set = DaemonSet::clone(object.as_kind::<DaemonSet>()?);
    let labels = &mut set.spec.template.metadata.labels;
    *labels = labels
        .iter()
        .chain(extra.iter())
        .map(|(key, value)| (key.clone(), value.clone()))
        .collect();
    Some(set.into())
}

/// Caveats for missing permissions, flags and fields that would change the real operators' output.
pub(super) fn operator_caveats(objects: &ObjectIndex<'_>) -> Vec<Caveat> {
    let policy = LazyCell::new(|| RbacPolicy::of(objects.iter().copied()));
    let forbidden = |object: &Object, (verb, kind): (&str, Kind), namespace: &str| {
        let field = format!("{verb} {}", kind.facts().plural);
        let is_allowed =
            predict_generated_secrets::is_authorized(object, &policy, (verb, kind), namespace);
        (!is_allowed).then(|| Caveat::new(object, &field, CaveatKind::Forbidden))
    };
    let managers = objects
        .objects_of_kind(Kind::DaemonSet)
        .filter(|object| manager_pod_labels(object).is_some());
    let mut caveats: Vec<Caveat> = managers
        .filter_map(|object| forbidden(object, ("update", Kind::Pod), &object.meta().namespace))
        .collect();
    let owners =
        || prometheus_operator::KINDS.into_iter().flat_map(|kind| objects.objects_of_kind(kind));
    let operator = objects
        .objects_of_kind(Kind::Deployment)
        .find_map(|object| Some((object, operator_container(object)?)));
    let Some((object, operator)) = operator.filter(|_| owners().next().is_some()) else {
        return caveats;
    };
    let flags = operator.args.iter().map(|arg| arg.split('=').next().unwrap_or_default());
    let narrowing = flags.filter(|flag| SCOPE_FLAGS.iter().any(|part| flag.contains(part)));
    caveats.extend(narrowing.map(|flag| Caveat::new(object, flag, CaveatKind::Waits)));
    for owner in owners() {
        caveats.extend(forbidden(object, ("list", owner.kind()), ""));
        caveats.extend(
            CREATED_KINDS
                .into_iter()
                .filter_map(|kind| forbidden(object, ("create", kind), &owner.meta().namespace)),
        );
        let mut fields = unknown_fields(owner);
        fields.extend(stateful_set(owner, operator).is_none().then(|| "spec".to_owned()));
        caveats.extend(fields.iter().map(|field| Caveat::new(owner, field, CaveatKind::Waits)));
    }
    caveats
}
