//! Evaluates a predicate against the current state.
//!
//! A name pattern (`replicaset/web-*`) must match at least one object, and all matches must satisfy the
//! predicate.

pub(super) mod access;
pub(super) mod command_answers;
pub(super) mod incremental_counts;
pub(super) mod past_matches;
pub(super) mod resource_names;
pub(super) mod scenario_syntax;
pub(super) mod short_labels;

use crate::api::{
    Deployment, EndpointSlice, Kind, Node, Object, ObjectKey, Pod, PodPhase, Service,
    WorkloadProgress,
};
use crate::cluster::ElectionGroup;
use crate::kernel::OrderedSet;
use crate::observe::{CommittedState, Observation, is_system_pod};
use crate::observed_value::{ObservedValue, ReplicaCount};
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{
    EndpointsPredicate, FieldPredicate, FileContentPredicate, HasCondition, LeaderPredicate,
    PodsPredicate, Predicate, Replicas,
};
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::target::Election;

use super::cluster_spec::service_key;
pub use access::{build_rbac_policy, check_access};
use incremental_counts::MatchCount;
use past_matches::WHOLE_RUN;
pub use resource_names::parse_rbac_target;
use short_labels::predicate_label;

/// The result of a predicate.
#[derive(Clone, Debug, Default)]
pub struct Evaluation {
    /// Whether the predicate is true.
    pub holds: bool,
    /// The value that made it true or false.
    pub observed: ObservedValue,
}

impl Evaluation {
    pub(crate) const fn new(holds: bool, observed: ObservedValue) -> Evaluation {
        Evaluation { holds, observed }
    }

    /// The result of a predicate whose object does not exist.
    const fn missing() -> Evaluation {
        Evaluation::new(false, ObservedValue::Missing)
    }
}

/// Returns whether `predicate` holds in the current state.
pub fn holds(predicate: &Predicate, observation: &Observation) -> bool {
    evaluate_predicate(predicate, observation).holds
}

/// Evaluates `predicate` against the current state.
pub fn evaluate_predicate(predicate: &Predicate, observation: &Observation) -> Evaluation {
    let model = &observation.model;
    match predicate {
        Predicate::Ready(spec) => check_replicas(spec, model, false),
        Predicate::Available(spec) => check_replicas(spec, model, true),
        Predicate::RolledOut(spec) => check_all_matches(&spec.of.value, model, check_rolled_out),
        Predicate::Pods(spec) => check_pods(spec, model),
        Predicate::Condition(spec) => {
            check_all_matches(&spec.of.value, model, |object| check_condition(spec, object))
        }
        Predicate::Exists(spec) => {
            let found = matching_objects(&spec.of.value, model).next().is_some()
                || !derived_endpoints(&spec.of.value, model).is_empty();
            Evaluation::new(
                found,
                if found { ObservedValue::Exists } else { ObservedValue::Missing },
            )
        }
        Predicate::Encrypted(spec) => check_encrypted(&spec.of.value, model),
        Predicate::Endpoints(spec) => check_endpoints(spec, model),
        Predicate::Leader(spec) => check_leader(spec, observation),
        Predicate::Tainted(spec) => {
            let node = get_node(&spec.node.value, model);
            let taints = node.map(|node| node.spec.taints.as_slice()).unwrap_or_default();
            let found = taints.iter().any(|taint| {
                taint.key == spec.key && spec.effect.is_none_or(|effect| effect == taint.effect)
            });
            let keys = taints.iter().map(|taint| taint.key.clone()).collect();
            Evaluation::new(found, ObservedValue::Taints(keys))
        }
        Predicate::Cordoned(name) => {
            let cordoned = get_node(&name.value, model).is_some_and(|node| node.spec.unschedulable);
            Evaluation::new(cordoned, ObservedValue::Unschedulable(cordoned))
        }
        Predicate::Can(spec) => access::evaluate_access(spec, model),
        Predicate::WhoCan(spec) => access::check_permitted_subjects(spec, model),
        Predicate::Event(filter) => {
            // Expired Events still count, and so do those of a dump, which were never written in this run.
            let is_stored =
                || model.of::<crate::api::Event>().any(|event| event_matches(filter, event));
            event_result(past_matches::has_event(filter, WHOLE_RUN, observation) || is_stored())
        }
        Predicate::Field(spec) => {
            check_all_matches(&spec.of.value, model, |object| check_field(spec, object))
        }
        Predicate::Data(spec) => check_file_data(spec, observation),
        Predicate::Answer(spec) => past_matches::find_answer(spec, WHOLE_RUN, observation),
        Predicate::Linearizable(spec) => {
            super::linearizability_check::check_linearizable(spec, observation.history.requests())
        }
        Predicate::Holds(spec) => super::etcd_properties::evaluate_property(spec, observation),
        Predicate::Etcd(state) => super::etcd_properties::evaluate_state(*state, observation),
        Predicate::Audited(spec) => past_matches::find_audit_entry(spec, WHOLE_RUN, observation),
        Predicate::All(_) | Predicate::Any(_) | Predicate::Not(_) => {
            evaluate_composite(predicate, &mut |leaf| evaluate_predicate(leaf, observation))
        }
    }
}

/// Evaluates `all`, `any` and `not`, and reports the operands that determine the result. `leaf` is called
/// once per leaf predicate, from left to right.
pub(super) fn evaluate_composite(
    predicate: &Predicate,
    leaf: &mut dyn FnMut(&Predicate) -> Evaluation,
) -> Evaluation {
    if let Predicate::Not(part) = predicate {
        let result = evaluate_composite(part, leaf);
        return Evaluation::new(!result.holds, result.observed);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else { return leaf(predicate) };
    let results: Vec<Evaluation> =
        parts.iter().map(|part| evaluate_composite(part, leaf)).collect();
    let labeled = |(part, result): (&Predicate, &Evaluation)| match predicate_label(part) {
        Some(label) => ObservedValue::OfOperand(label, Box::new(result.observed.clone())),
        None => result.observed.clone(),
    };
    let is_any = matches!(predicate, Predicate::Any(_));
    match parts.iter().zip(&results).find(|(_, result)| result.holds == is_any) {
        Some(deciding) => Evaluation::new(is_any, labeled(deciding)),
        None if is_any => {
            // Alternatives that differ only in the expected value report the same observed value, so remove
            // the duplicates.
            let mut values: Vec<ObservedValue> = parts.iter().zip(&results).map(labeled).collect();
            values.dedup();
            Evaluation::new(false, ObservedValue::Alternatives(values))
        }
        None => Evaluation::new(true, ObservedValue::AllHold),
    }
}

/// Whether `predicate` would hold if its leaves had these values, from left to right.
pub(super) fn holds_with_leaves(
    predicate: &Predicate,
    mut values: impl Iterator<Item = bool>,
) -> bool {
    let mut leaf =
        |_: &Predicate| Evaluation::new(values.next() == Some(true), ObservedValue::Nothing);
    evaluate_composite(predicate, &mut leaf).holds
}

/// Returns the leaf predicates (the innermost operands of `all`, `any` and `not`) from left to right, each
/// with the value that it needs for `predicate` to equal `wanted`.
pub(super) fn signed_leaves(predicate: &Predicate, wanted: bool) -> Vec<(&Predicate, bool)> {
    if let Predicate::Not(part) = predicate {
        return signed_leaves(part, !wanted);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else {
        return vec![(predicate, wanted)];
    };
    parts.iter().flat_map(|part| signed_leaves(part, wanted)).collect()
}

/// The result of an `event` predicate.
pub(super) fn event_result(found: bool) -> Evaluation {
    Evaluation::new(found, if found { ObservedValue::Seen } else { ObservedValue::NotSeen })
}

/// Evaluates `check` on every matching object. If any object fails the check, the first failure is returned.
fn check_all_matches(
    target: &ObjectRef,
    model: &CommittedState,
    check: impl Fn(&Object) -> Evaluation,
) -> Evaluation {
    let derived = derived_endpoints(target, model);
    // If an Endpoints object is computed from EndpointSlices, skip its stored copy, whose addresses are
    // stale.
    let stored = matching_objects(target, model)
        .filter(|object| derived.iter().all(|other| other.meta().name != object.meta().name));
    let results = stored.chain(&derived).map(|object| (object, check(object)));
    let Some((object, result)) = first_failure(results, |(_, result)| result.holds) else {
        return Evaluation::missing();
    };
    if !target.is_pattern() {
        return result;
    }
    let name = object.meta().name.clone();
    Evaluation::new(result.holds, ObservedValue::OfObject(name, Box::new(result.observed)))
}

/// The first result that does not hold, or else the first result.
fn first_failure<T>(mut results: impl Iterator<Item = T>, holds: impl Fn(&T) -> bool) -> Option<T> {
    let first = results.next()?;
    if !holds(&first) {
        return Some(first);
    }
    results.find(|result| !holds(result)).or(Some(first))
}

/// Whether all matching objects are encrypted in etcd (`k8s:enc:…`).
fn check_encrypted(target: &ObjectRef, model: &CommittedState) -> Evaluation {
    let seals =
        matching_objects(target, model).map(|object| model.seal(target.kind, &object.key()));
    let Some(seal) = first_failure(seals, Option::is_some) else { return Evaluation::missing() };
    Evaluation::new(seal.is_some(), ObservedValue::Encryption(seal.map(ToString::to_string)))
}

/// Whether an Event matches a filter.
pub fn event_matches(filter: &EventFilter, event: &crate::api::Event) -> bool {
    let involved = &event.involved_object;
    filter.reason.as_ref().is_none_or(|reason| event.reason == reason.value)
        && filter.kind.is_none_or(|kind| kind == event.kind)
        && filter.contains.as_ref().is_none_or(|part| event.message.contains(part.as_str()))
        && filter.about.as_ref().is_none_or(|target| {
            target.value.matches(involved.kind, &involved.namespace, &involved.name)
        })
}

pub(super) fn matching_objects<'a>(
    target: &'a ObjectRef,
    model: &'a CommittedState,
) -> impl Iterator<Item = &'a Object> {
    let named = if target.is_pattern() { None } else { get_object(target, model) };
    let namespace = if target.kind.is_namespaced() { target.namespace.as_str() } else { "" };
    let all = target
        .name
        .strip_suffix('*')
        .map(|start| model.objects_with_name_prefix(target.kind, (namespace, start)));
    named.into_iter().chain(all.into_iter().flatten())
}

/// The matching Endpoints that the control plane manages, as API clients see them.
pub(super) fn derived_endpoints(target: &ObjectRef, model: &CommittedState) -> Vec<Object> {
    if target.kind != Kind::Endpoints {
        return Vec::new();
    }
    let services = ObjectRef { kind: Kind::Service, ..target.clone() };
    let derive = |object: &Object| {
        let (service, key) = (object.as_kind::<Service>()?, object.key());
        let slices: Vec<&EndpointSlice> =
            model.slices_of(&key).into_iter().map(|slice| &**slice).collect();
        prova_rest_api::derive_endpoints(service, &slices, model.get(Kind::Endpoints, &key))
    };
    matching_objects(&services, model).filter_map(derive).collect()
}

fn get_object<'a>(target: &ObjectRef, model: &'a CommittedState) -> Option<&'a Object> {
    let namespace = if target.kind.is_namespaced() { target.namespace.as_str() } else { "" };
    model.get(target.kind, &ObjectKey::new(namespace, target.name.as_str()))
}

fn get_node<'a>(name: &str, model: &'a CommittedState) -> Option<&'a Node> {
    match model.get(Kind::Node, &ObjectKey::new("", name)) {
        Some(Object::Node(node)) => Some(node),
        _ => None,
    }
}

/// Compares ready or available replicas with the desired count, summed over a pattern's matches.
fn check_replicas(spec: &Replicas, model: &CommittedState, available: bool) -> Evaluation {
    let target = &spec.of.value;
    if matches!(target.kind, Kind::Pod | Kind::Node) {
        return MatchCount::from_objects(matching_objects(target, model), is_ready)
            .evaluate_readiness(spec);
    }
    let counts = |object: &Object| {
        let (ready, num_available, expected) = if let Object::Deployment(deployment) = object {
            (
                deployment.status.ready_replicas,
                deployment.status.available_replicas,
                deployment.spec.replicas,
            )
        } else if let Object::ReplicaSet(set) = object {
            (set.status.ready_replicas, set.status.available_replicas, set.spec.replicas)
        } else {
            object
                .progress()
                .map(|progress| (progress.ready, progress.available, progress.wanted))?
        };
        Some((i64::from(if available { num_available } else { ready }), i64::from(expected)))
    };
    let all: Vec<(i64, i64)> = matching_objects(target, model).filter_map(counts).collect();
    let (actual, desired) = match (all.first(), spec.replicas) {
        (None, _) => return Evaluation::missing(),
        (Some(_), Some(expected)) => (all.iter().map(|(have, _)| have).sum(), i64::from(expected)),
        (Some(first), None) => {
            *all.iter().find(|(have, expected)| have < expected).unwrap_or(first)
        }
    };
    let count = ReplicaCount { actual, desired };
    let observed =
        if available { ObservedValue::Available(count) } else { ObservedValue::Ready(count) };
    Evaluation::new(actual >= desired, observed)
}

fn is_ready(object: &Object) -> bool {
    if let Object::Pod(pod) = object {
        return pod.is_ready() || pod.status.phase == PodPhase::Succeeded;
    }
    let Object::Node(node) = object else { return false };
    node.status.conditions.is_true(&crate::api::well_known_constants::READY)
}

/// Uses the same criteria as `kubectl rollout status`.
/// Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.
fn check_rolled_out(object: &Object) -> Evaluation {
    if let Some(progress) = object.progress() {
        let WorkloadProgress { wanted, have, updated, available, .. } = progress;
        let observed = ObservedValue::Rollout {
            updated: ReplicaCount::new(updated, wanted),
            available: available.into(),
            total: have.into(),
        };
        return Evaluation::new(progress.rolled_out, observed);
    }
    let Object::Deployment(deployment) = object else { return Evaluation::missing() };
    let Deployment { metadata, spec, status } = deployment.as_ref();
    let done = status.observed_generation >= metadata.generation
        && status.updated_replicas >= spec.replicas
        && status.replicas <= status.updated_replicas
        && status.available_replicas >= status.updated_replicas;
    let observed = ObservedValue::Rollout {
        updated: ReplicaCount::new(status.updated_replicas, spec.replicas),
        available: status.available_replicas.into(),
        total: status.replicas.into(),
    };
    Evaluation::new(done, observed)
}

pub(super) fn is_within_bounds(
    count: u64,
    (min, max, exactly): (Option<u64>, Option<u64>, Option<u64>),
) -> bool {
    let is_unbounded = min.is_none() && max.is_none() && exactly.is_none();
    min.is_none_or(|min| count >= min)
        && max.is_none_or(|max| count <= max)
        && exactly.is_none_or(|exactly| count == exactly)
        && (!is_unbounded || count > 0)
}

fn check_pods(spec: &PodsPredicate, model: &CommittedState) -> Evaluation {
    let fits = |pod: &&Pod| pod_matches(spec, pod);
    let count = match (&spec.of, spec.phase) {
        (None, Some(phase)) if spec.ready.is_none() && spec.on.is_none() => model.in_phase(phase),
        (None, _) => {
            model.of::<Pod>().filter(|pod| !is_system_pod(pod)).filter(fits).count() as u64
        }
        (Some(target), _) => cached_pod_count(spec, &target.value, model).unwrap_or_else(|| {
            pods_of(&target.value, model).into_iter().filter(fits).count() as u64
        }),
    };
    evaluate_pod_count(spec, count)
}

/// Whether a pod matches the phase, readiness and node in `spec`.
fn pod_matches(spec: &PodsPredicate, pod: &Pod) -> bool {
    spec.phase.is_none_or(|phase| pod.status.phase == phase)
        && spec.ready.is_none_or(|ready| pod.is_ready() == ready)
        && spec.on.as_ref().is_none_or(|node| pod.spec.node_name == node.value)
}

fn evaluate_pod_count(spec: &PodsPredicate, count: u64) -> Evaluation {
    let fits = is_within_bounds(count, (spec.at_least, spec.at_most, spec.exactly));
    Evaluation::new(fits, ObservedValue::Pods(count))
}

/// The model's cached count of a workload's pods, or `None` if they must be counted.
fn cached_pod_count(
    spec: &PodsPredicate,
    target: &ObjectRef,
    model: &CommittedState,
) -> Option<u64> {
    if spec.on.is_some() || target.kind == Kind::Namespace {
        return None;
    }
    let fits = |phase: PodPhase, ready: bool| {
        spec.phase.is_none_or(|expected| phase == expected)
            && spec.ready.is_none_or(|expected| ready == expected)
    };
    matching_objects(target, model).map(|owner| model.count_pods_of(owner, fits)).sum()
}

/// Returns the pods that match a reference, or the pods that belong to the matching objects.
pub(super) fn pods_of<'a>(target: &ObjectRef, model: &'a CommittedState) -> Vec<&'a Pod> {
    if target.kind == Kind::Namespace {
        let in_namespace =
            |pod: &&Pod| target.matches(Kind::Namespace, "", &pod.metadata.namespace);
        return model.of::<Pod>().filter(in_namespace).collect();
    }
    let keys: Vec<ObjectKey> = matching_objects(target, model).map(Object::key).collect();
    let mut pods: Vec<&Pod> = keys.iter().flat_map(|key| model.pods_of(target.kind, key)).collect();
    // Two Services may select one pod.
    let mut names = OrderedSet::new();
    pods.retain(|pod| target.kind != Kind::Service || names.insert(&pod.metadata.name));
    pods
}

fn check_condition(spec: &HasCondition, object: &Object) -> Evaluation {
    let found = match object.conditions() {
        Some(conditions) => conditions
            .get(&spec.kind)
            .map(|found| (format!("{:?}", found.status), found.reason.to_string())),
        None => untyped_condition(&spec.kind, object),
    };
    let fits = found.as_ref().is_some_and(|(status, reason)| {
        *status == format!("{:?}", spec.is)
            && spec.reason.as_ref().is_none_or(|expected| reason == expected)
    });
    Evaluation::new(fits, ObservedValue::Condition { kind: spec.kind.to_string(), status: found })
}

/// The status and reason of a condition on an unstructured object, such as a Gateway.
fn untyped_condition(kind: &str, object: &Object) -> Option<(String, String)> {
    let json = object.to_json();
    let all = json.pointer("/status/conditions")?.as_array()?;
    let found = all.iter().find(|condition| condition["type"] == kind)?;
    let text = |field: &str| found[field].as_str().unwrap_or_default().to_owned();
    Some((text("status"), text("reason")))
}

fn check_endpoints(spec: &EndpointsPredicate, model: &CommittedState) -> Evaluation {
    let count = model.ready_endpoints(&service_key(&spec.service.value)) as u64;
    let fits = is_within_bounds(count, (spec.at_least, spec.at_most, spec.exactly));
    Evaluation::new(fits, ObservedValue::ReadyEndpoints(count))
}

fn check_leader(spec: &LeaderPredicate, observation: &Observation) -> Evaluation {
    let (metrics, group) = (&observation.metrics, ElectionGroup::from(spec.of));
    let leader = match spec.of {
        Election::Etcd => metrics.raft_leader_known(),
        Election::Scheduler => metrics.lease_leader("kube-scheduler"),
        Election::ControllerManager => metrics.lease_leader("kube-controller-manager"),
    };
    let leader = leader.filter(|_| !observation.has_leader_timed_out(group));
    let (Some(_), Some(number)) = (&leader, &spec.is) else {
        return Evaluation::new(leader.is_some(), ObservedValue::Leader(leader));
    };

    let directory = &observation.directory;
    let winner = metrics.last_winner(group);
    let expected = number.value.checked_sub(1).map(|index| directory.slot(group.role(index)));
    let name = winner.map(|slot| directory.name(slot).to_string());
    Evaluation::new(winner == expected, ObservedValue::Leader(name))
}

/// Checks a file's contents in every ready pod and reports the first mismatch.
fn check_file_data(spec: &FileContentPredicate, observation: &Observation) -> Evaluation {
    let pods = pods_of(&spec.of.value, &observation.model);
    let container = spec.container.as_deref();
    let results = pods.into_iter().filter(|pod| pod.is_ready()).map(|pod| {
        let found = observation.disks.read(&observation.model, (pod, container), &spec.path);
        let is_met =
            found.is_some_and(|text| spec.is.as_ref().is_none_or(|expected| *text == expected.0));
        let content = found.map(|text| text.to_string());
        Evaluation::new(is_met, ObservedValue::File { pod: pod.metadata.name.clone(), content })
    });
    first_failure(results, |result| result.holds)
        .unwrap_or(Evaluation::new(false, ObservedValue::NoReadyPod))
}

fn check_field(spec: &FieldPredicate, object: &Object) -> Evaluation {
    let (holds, value) = spec.compare(&object.to_json());
    Evaluation::new(holds, ObservedValue::Field { path: spec.path.value.to_string(), value })
}
