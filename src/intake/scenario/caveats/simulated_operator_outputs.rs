//! The simulated operators: the objects that they will create, and caveats for what could block
//! them.

use std::cell::LazyCell;

use super::object_index::Objects;
use super::{Caveat, Turn, predict_generated_secrets};
use crate::api::rbac::RbacPolicy;
use crate::api::{DaemonSet, Kind, Object, prometheus_operator};
use crate::controllers::longhorn_pod_labels::manager_pod_labels;
use crate::controllers::prometheus_operator::{operator_container, stateful_set, unknown_fields};

/// Parts of the names of the flags by which the Prometheus operator leaves some objects to others.
/// Source: prometheus-operator/prometheus-operator:cmd/operator/main.go.
const NARROWING: [&str; 4] = ["--namespaces", "--deny-namespaces", "-instance-", "--controller-id"];

/// What it writes for each server; without one of them it makes no pods.
const WRITTEN: [Kind; 4] = [Kind::ConfigMap, Kind::Secret, Kind::Service, Kind::StatefulSet];

/// The workloads whose pods no manifest shows as they will be: the StatefulSets that an operator among the
/// objects makes, and Longhorn's DaemonSet with the labels that its pods give themselves.
pub(in crate::scenario) fn made(objects: &[&Object]) -> Vec<Object> {
    let operator = objects.iter().find_map(|own| operator_container(own));
    let owners = objects.iter().filter(|own| prometheus_operator::KINDS.contains(&own.kind()));
    let sets = owners.filter_map(|own| stateful_set(own, operator?)).map(Object::from);
    sets.chain(objects.iter().filter_map(|own| labelled(own))).collect()
}

fn labelled(object: &Object) -> Option<Object> {
    let more = manager_pod_labels(object)?;
    let mut set = DaemonSet::clone(object.as_kind::<DaemonSet>()?);
    let labels = &mut set.spec.template.metadata.labels;
    *labels =
        labels.iter().chain(more.iter()).map(|(key, value)| (key.clone(), value.clone())).collect();
    Some(set.into())
}

/// Missing rights, flags and fields by which the real programs would make something else, or nothing.
pub(super) fn hindrances(all: &Objects<'_>) -> Vec<Caveat> {
    let policy = LazyCell::new(|| RbacPolicy::of(all.iter().copied()));
    let lacks = |object: &Object, (verb, kind): (&str, Kind), namespace: &str| {
        let field = format!("{verb} {}", kind.facts().plural);
        let is_allowed =
            predict_generated_secrets::may_do(object, &policy, (verb, kind), namespace);
        (!is_allowed).then(|| Caveat::new(object, &field, Turn::Forbidden))
    };
    let managers = all.of_kind(Kind::DaemonSet).filter(|own| manager_pod_labels(own).is_some());
    let mut doubts: Vec<Caveat> = managers
        .filter_map(|own| lacks(own, ("update", Kind::Pod), &own.meta().namespace))
        .collect();
    let owners = || prometheus_operator::KINDS.into_iter().flat_map(|kind| all.of_kind(kind));
    let operator =
        all.of_kind(Kind::Deployment).find_map(|own| Some((own, operator_container(own)?)));
    let Some((object, operator)) = operator.filter(|_| owners().next().is_some()) else {
        return doubts;
    };
    let flags = operator.args.iter().map(|own| own.split('=').next().unwrap_or_default());
    let narrowing = flags.filter(|flag| NARROWING.iter().any(|part| flag.contains(part)));
    doubts.extend(narrowing.map(|flag| Caveat::new(object, flag, Turn::Waits)));
    for owner in owners() {
        doubts.extend(lacks(object, ("list", owner.kind()), ""));
        doubts.extend(
            WRITTEN
                .into_iter()
                .filter_map(|kind| lacks(object, ("create", kind), &owner.meta().namespace)),
        );
        let mut fields = unknown_fields(owner);
        fields.extend(stateful_set(owner, operator).is_none().then(|| "spec".to_owned()));
        doubts.extend(fields.iter().map(|field| Caveat::new(owner, field, Turn::Waits)));
    }
    doubts
}
