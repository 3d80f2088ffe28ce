//! Evaluates a predicate on the present state.
//!
//! A name pattern (`replicaset/web-*`) needs at least one match, and every match must fit.

pub(super) mod incremental_counts;
pub(super) mod short_labels;

use crate::api::Deployment;
use crate::api::Kind;
use crate::api::Node;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::PodPhase;
use crate::api::Str;
use crate::api::WorkloadProgress;
use crate::api::rbac::{RbacPolicy, RbacUser, RequestTarget};
use crate::kernel::{OrderedSet, SimTime};
use crate::observe::CommittedState;
use crate::observe::Observation;
use crate::observe::is_system_pod;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{
    AccessCheck, Audited, CommandOutputPredicate, EndpointsPredicate, FieldPredicate,
    FileContentPredicate, HasCondition, PodsPredicate, Predicate, Replicas, WhoCan,
};
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::target::Election;
use crate::wire::audit_event::AuditEvent;

use super::cluster_spec::service_key;
use incremental_counts::Tally;
use short_labels::label;

/// Whether a predicate holds, and what was seen.
pub(super) type Evaluation = (bool, String);

/// Whether `predicate` holds, and what was seen (short, for people and programs).
#[must_use]
pub fn holds(predicate: &Predicate, seen: &Observation) -> (bool, String) {
    let model = &seen.model;
    match predicate {
        Predicate::Ready(what) => replicas(what, model, false),
        Predicate::Available(what) => replicas(what, model, true),
        Predicate::RolledOut(what) => every_match(&what.of.value, model, rolled_out),
        Predicate::Pods(what) => pods(what, model),
        Predicate::Condition(what) => {
            every_match(&what.of.value, model, |object| condition(what, object))
        }
        Predicate::Exists(what) => {
            let found = matching(&what.of.value, model).next().is_some();
            (found, if found { "exists".into() } else { "missing".into() })
        }
        Predicate::Encrypted(what) => encrypted(&what.of.value, model),
        Predicate::Endpoints(what) => endpoints(what, model),
        Predicate::Leader(election) => leader(*election, seen),
        Predicate::Tainted(what) => {
            let node = node(&what.node.value, model);
            let taints = node.map(|node| node.spec.taints.as_slice()).unwrap_or_default();
            let found = taints.iter().any(|taint| {
                taint.key == what.key && what.effect.is_none_or(|effect| effect == taint.effect)
            });
            let names: Vec<&str> = taints.iter().map(|taint| taint.key.as_str()).collect();
            (found, format!("taints [{}]", names.join(", ")))
        }
        Predicate::Cordoned(name) => {
            let cordoned = node(&name.value, model).is_some_and(|node| node.spec.unschedulable);
            (cordoned, format!("unschedulable={cordoned}"))
        }
        Predicate::Can(what) => can(what, model),
        Predicate::WhoCan(what) => who_can(what, model),
        Predicate::Event(filter) => {
            let fits = |event: &crate::api::Event| event_fits(filter, event);
            // An Event that has expired was seen all the same.
            let written = seen.metrics.event_beyond(0, (SimTime::ZERO, SimTime::MAX), fits);
            event_seen(written.is_some() || model.of::<crate::api::Event>().any(fits))
        }
        Predicate::Field(what) => every_match(&what.of.value, model, |object| field(what, object)),
        Predicate::Data(what) => data(what, seen),
        Predicate::Answer(what) => answer(what, seen),
        Predicate::Linearizable(what) => {
            super::linearizability_check::linearizable(what, seen.history.requests())
        }
        Predicate::Holds(what) => super::etcd_properties::holds(what, seen),
        Predicate::Etcd(state) => super::etcd_properties::is_in(*state, seen),
        Predicate::Audited(what) => audited(what, seen),
        Predicate::All(_) | Predicate::Any(_) | Predicate::Not(_) => {
            combine(predicate, &mut |leaf| holds(leaf, seen))
        }
    }
}

/// Evaluates `all`, `any` and `not`, and names the parts that decide. `leaf` is called once for every
/// other predicate, from left to right.
pub(super) fn combine(
    predicate: &Predicate,
    leaf: &mut dyn FnMut(&Predicate) -> Evaluation,
) -> Evaluation {
    if let Predicate::Not(part) = predicate {
        let (held, text) = combine(part, leaf);
        return (!held, text);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else { return leaf(predicate) };
    let results: Vec<Evaluation> = parts.iter().map(|part| combine(part, leaf)).collect();
    let named = |(part, (_, text)): (&Predicate, &Evaluation)| match label(part) {
        Some(label) => format!("`{label}`: {text}"),
        None => text.clone(),
    };
    let is_any = matches!(predicate, Predicate::Any(_));
    match parts.iter().zip(&results).find(|(_, (held, _))| *held == is_any) {
        Some(deciding) => (is_any, named(deciding)),
        None if is_any => {
            (false, parts.iter().zip(&results).map(named).collect::<Vec<_>>().join("; "))
        }
        None => (true, "all hold".into()),
    }
}

/// The result of an `event` predicate.
pub(super) fn event_seen(found: bool) -> Evaluation {
    (found, if found { "seen".into() } else { "not seen".into() })
}

/// Evaluates `check` on every object that a reference means; the first that fails decides.
fn every_match(
    of: &ObjectRef,
    model: &CommittedState,
    check: impl Fn(&Object) -> Evaluation,
) -> Evaluation {
    let mut results = matching(of, model).map(|object| (object, check(object)));
    let Some(first) = results.next() else { return (false, "missing".into()) };
    let (object, (held, text)) =
        if first.1.0 { results.find(|(_, (held, _))| !held).unwrap_or(first) } else { first };
    (held, if of.is_pattern() { format!("`{}`: {text}", object.meta().name) } else { text })
}

/// How objects lie in etcd: `k8s:enc:…` or in plain text, which is what counts when one of them does.
fn encrypted(of: &ObjectRef, model: &CommittedState) -> (bool, String) {
    let mut all = matching(of, model).map(|object| model.seal(of.kind, &object.key()));
    let Some(first) = all.next() else { return (false, "missing".into()) };
    let found = if first.is_some() { all.find(Option::is_none).unwrap_or(first) } else { first };
    (found.is_some(), found.map_or_else(|| "readable".to_owned(), ToString::to_string))
}

/// What roles and bindings allow now.
#[must_use]
pub fn policy_of(model: &CommittedState) -> RbacPolicy {
    let kinds = [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
    RbacPolicy::stored(kinds.into_iter().flat_map(|kind| model.all(kind)))
}

/// What a rule would name: `pods/log`, `deployments.apps`, or `deployments` for short; or a path that is
/// no resource, `/healthz`.
#[must_use]
pub fn rule_target(written: &str) -> RequestTarget<'_> {
    if written.starts_with('/') {
        return RequestTarget::Url(written);
    }
    let (named, subresource) = written.split_once('/').unwrap_or((written, ""));
    let known = || Kind::ALL.into_iter().find(|kind| kind.plural() == named);
    let (resource, group) = match named.split_once('.') {
        Some(parts) => parts,
        None => (named, known().map_or("", |kind| kind.group())),
    };
    RequestTarget::Resource { group, resource, subresource, name: "" }
}

/// Whether roles and bindings let somebody do something: `yes` or `no`, as `kubectl auth can-i` says.
///
/// Source of the groups: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
#[must_use]
pub fn can(what: &AccessCheck, model: &CommittedState) -> (bool, String) {
    const MASTERS: &str = "system:masters";
    let mut groups: Vec<Str> = what.groups.iter().map(|group| group.as_str().into()).collect();
    if groups.iter().any(|group| group == MASTERS) {
        return (true, format!("yes: {MASTERS}"));
    }
    let account = what.user.strip_prefix("system:serviceaccount:");
    if let Some((home, _)) = account.and_then(|own| own.split_once(':')) {
        groups.extend([
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{home}").into(),
        ]);
    }
    let is_known = what.user != "system:anonymous";
    groups.push(if is_known { "system:authenticated" } else { "system:unauthenticated" }.into());
    let (namespace, target) = match rule_target(&what.resource) {
        RequestTarget::Resource { group, resource, subresource, .. } => {
            // A RoleBinding says nothing of what is in no namespace, but for its own namespace.
            let is_it = |kind: &Kind| kind.plural() == resource && kind.group() == group;
            let kind = Kind::ALL.into_iter().find(is_it).filter(|kind| *kind != Kind::Namespace);
            let is_inside = kind.is_none_or(|kind| kind.is_namespaced());
            let target = RequestTarget::Resource { group, resource, subresource, name: &what.name };
            (if is_inside { what.namespace.as_str() } else { "" }, target)
        }
        path @ RequestTarget::Url(_) => ("", path),
    };
    let (policy, caller) = (policy_of(model), RbacUser { name: &what.user, groups: &groups });
    let found = policy.allows(caller, namespace, (&what.verb, target));
    (found.is_some(), found.map_or("no".to_owned(), |binding| format!("yes: {binding}")))
}

/// Whether exactly these may do something, besides those who may by the same binding in every cluster.
fn who_can(what: &WhoCan, model: &CommittedState) -> (bool, String) {
    let policy = policy_of(model);
    let found = policy.who_else_can(&what.namespace, (&what.verb, rule_target(&what.resource)));
    let found: OrderedSet<String> = found.into_iter().map(|(subject, _)| subject).collect();
    let wanted: OrderedSet<String> = what.are.iter().cloned().collect();
    (found == wanted, found.into_iter().collect::<Vec<_>>().join(", "))
}

/// Whether an Event fits a filter.
#[must_use]
pub fn event_fits(filter: &EventFilter, event: &crate::api::Event) -> bool {
    let about = &event.involved_object;
    filter.reason.as_ref().is_none_or(|reason| event.reason == reason.value)
        && filter.kind.is_none_or(|kind| kind == event.kind)
        && filter.contains.as_ref().is_none_or(|part| event.message.contains(part.as_str()))
        && filter
            .about
            .as_ref()
            .is_none_or(|of| of.value.matches(about.kind, &about.namespace, &about.name))
}

/// The objects that a reference means.
fn matching<'a>(of: &'a ObjectRef, model: &'a CommittedState) -> impl Iterator<Item = &'a Object> {
    let named = if of.is_pattern() { None } else { one(of, model) };
    let namespace = if of.kind.is_namespaced() { of.namespace.as_str() } else { "" };
    let all = of.name.strip_suffix('*').map(|start| model.with_prefix(of.kind, (namespace, start)));
    named.into_iter().chain(all.into_iter().flatten())
}

fn one<'a>(of: &ObjectRef, model: &'a CommittedState) -> Option<&'a Object> {
    let namespace = if of.kind.is_namespaced() { of.namespace.as_str() } else { "" };
    model.get(of.kind, &ObjectKey::new(namespace, of.name.as_str()))
}

fn node<'a>(name: &str, model: &'a CommittedState) -> Option<&'a Node> {
    match model.get(Kind::Node, &ObjectKey::new("", name)) {
        Some(Object::Node(node)) => Some(node),
        _ => None,
    }
}

/// Ready or available replicas against the wanted number. Those of a pattern's matches are added up.
fn replicas(what: &Replicas, model: &CommittedState, available: bool) -> Evaluation {
    let of = &what.of.value;
    if matches!(of.kind, Kind::Pod | Kind::Node) {
        return Tally::of(matching(of, model), is_ready).ready(what);
    }
    let counts = |object: &Object| {
        let (ready, of_age, wanted) = if let Object::Deployment(it) = object {
            (it.status.ready_replicas, it.status.available_replicas, it.spec.replicas)
        } else if let Object::ReplicaSet(it) = object {
            (it.status.ready_replicas, it.status.available_replicas, it.spec.replicas)
        } else {
            object.progress().map(|it| (it.ready, it.available, it.wanted))?
        };
        Some((i64::from(if available { of_age } else { ready }), i64::from(wanted)))
    };
    let all: Vec<(i64, i64)> = matching(of, model).filter_map(counts).collect();
    let (have, wanted) = match (all.first(), what.replicas) {
        (None, _) => return (false, "missing".into()),
        (Some(_), Some(wanted)) => (all.iter().map(|(have, _)| have).sum(), i64::from(wanted)),
        (Some(first), None) => *all.iter().find(|(have, wanted)| have < wanted).unwrap_or(first),
    };
    let word = if available { "available" } else { "ready" };
    (have >= wanted, format!("{word} {have}/{wanted}"))
}

fn is_ready(object: &Object) -> bool {
    if let Object::Pod(pod) = object {
        return pod.is_well();
    }
    let Object::Node(node) = object else { return false };
    node.status.conditions.is_true(&crate::api::well_known_constants::READY)
}

/// As `kubectl rollout status` decides.
/// Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.
fn rolled_out(object: &Object) -> Evaluation {
    if let Some(it) = object.progress() {
        let WorkloadProgress { wanted, have, updated, available, .. } = it;
        let text = format!("updated {updated}/{wanted}, available {available}, total {have}");
        return (it.rolled_out, text);
    }
    let Object::Deployment(deployment) = object else { return (false, "missing".into()) };
    let Deployment { metadata, spec, status } = deployment.as_ref();
    let done = status.observed_generation >= metadata.generation
        && status.updated_replicas >= spec.replicas
        && status.replicas <= status.updated_replicas
        && status.available_replicas >= status.updated_replicas;
    let text = format!(
        "updated {}/{}, available {}, total {}",
        status.updated_replicas, spec.replicas, status.available_replicas, status.replicas
    );
    (done, text)
}

fn within(count: u64, (least, most, exactly): (Option<u64>, Option<u64>, Option<u64>)) -> bool {
    let nothing_said = least.is_none() && most.is_none() && exactly.is_none();
    least.is_none_or(|least| count >= least)
        && most.is_none_or(|most| count <= most)
        && exactly.is_none_or(|exactly| count == exactly)
        && (!nothing_said || count > 0)
}

fn pods(what: &PodsPredicate, model: &CommittedState) -> Evaluation {
    let fits = |pod: &&Pod| pod_fits(what, pod);
    let count = match (&what.of, what.phase) {
        (None, Some(phase)) if what.ready.is_none() && what.on.is_none() => model.in_phase(phase),
        (None, _) => {
            model.of::<Pod>().filter(|pod| !is_system_pod(pod)).filter(fits).count() as u64
        }
        (Some(of), _) => controlled(what, &of.value, model)
            .unwrap_or_else(|| pods_of(&of.value, model).into_iter().filter(fits).count() as u64),
    };
    pod_count(what, count)
}

/// Whether a pod has the phase, the readiness and the node that are asked for.
fn pod_fits(what: &PodsPredicate, pod: &Pod) -> bool {
    what.phase.is_none_or(|phase| pod.status.phase == phase)
        && what.ready.is_none_or(|ready| pod.is_ready() == ready)
        && what.on.as_ref().is_none_or(|node| pod.spec.node_name == node.value)
}

fn pod_count(what: &PodsPredicate, count: u64) -> Evaluation {
    (within(count, (what.at_least, what.at_most, what.exactly)), format!("{count} pods"))
}

/// The count of the pods that workloads control, which the model keeps; none when it must be made.
fn controlled(what: &PodsPredicate, of: &ObjectRef, model: &CommittedState) -> Option<u64> {
    if what.on.is_some() || of.kind == Kind::Namespace {
        return None;
    }
    let fits = |phase: PodPhase, ready: bool| {
        what.phase.is_none_or(|wanted| phase == wanted)
            && what.ready.is_none_or(|wanted| ready == wanted)
    };
    matching(of, model).map(|owner| model.count_pods_of(owner, fits)).sum()
}

/// The pods that a reference means: pods by name, or those of every object it names.
fn pods_of<'a>(of: &ObjectRef, model: &'a CommittedState) -> Vec<&'a Pod> {
    if of.kind == Kind::Namespace {
        let is_inside = |pod: &&Pod| of.matches(Kind::Namespace, "", &pod.metadata.namespace);
        return model.of::<Pod>().filter(is_inside).collect();
    }
    let keys: Vec<ObjectKey> = matching(of, model).map(Object::key).collect();
    let mut pods: Vec<&Pod> = keys.iter().flat_map(|key| model.pods_of(of.kind, key)).collect();
    // Two Services may select one pod.
    let mut known = OrderedSet::new();
    pods.retain(|pod| of.kind != Kind::Service || known.insert(&pod.metadata.name));
    pods
}

fn condition(what: &HasCondition, object: &Object) -> Evaluation {
    let found = match object.conditions() {
        Some(conditions) => conditions
            .get(&what.kind)
            .map(|found| (format!("{:?}", found.status), found.reason.to_string())),
        None => untyped_condition(&what.kind, object),
    };
    let Some((status, reason)) = found else { return (false, format!("{} unset", what.kind)) };
    let fits = status == format!("{:?}", what.is)
        && what.reason.as_ref().is_none_or(|wanted| reason == *wanted);
    (fits, format!("{}={status} ({reason})", what.kind))
}

/// Status and reason of a condition of a kind that is kept as JSON, such as a Gateway.
fn untyped_condition(kind: &str, object: &Object) -> Option<(String, String)> {
    let json = object.to_json();
    let all = json.pointer("/status/conditions")?.as_array()?;
    let found = all.iter().find(|condition| condition["type"] == kind)?;
    let text = |field: &str| found[field].as_str().unwrap_or_default().to_owned();
    Some((text("status"), text("reason")))
}

fn endpoints(what: &EndpointsPredicate, model: &CommittedState) -> (bool, String) {
    let count = model.ready_endpoints(&service_key(&what.service.value)) as u64;
    (within(count, (what.at_least, what.at_most, what.exactly)), format!("{count} ready endpoints"))
}

fn leader(election: Election, seen: &Observation) -> (bool, String) {
    let leader = match election {
        Election::Etcd => seen.metrics.raft_leader_known(),
        Election::Scheduler => seen.metrics.lease_leader("kube-scheduler"),
        Election::ControllerManager => seen.metrics.lease_leader("kube-controller-manager"),
    };
    match leader {
        Some(name) => (true, format!("leader {name}")),
        None => (false, "no leader".into()),
    }
}

/// Whether such an entry stands in the audit trail.
fn audited(what: &Audited, seen: &Observation) -> Evaluation {
    let found = seen.trail.iter().find_map(|(_, event)| audit_match(what, event));
    found.unwrap_or_else(|| (false, "no such entry".into()))
}

/// The result of an `audited` predicate, if this event makes it true.
pub(super) fn audit_match(what: &Audited, event: &AuditEvent) -> Option<Evaluation> {
    let is = |wanted: &Option<String>, found: &str| wanted.as_ref().is_none_or(|own| own == found);
    let who = is(&what.user, &event.user) || what.user.as_deref() == event.acts_as.as_deref();
    let (namespace, name) = (&event.key.namespace, &event.key.name);
    let fits = who
        && is(&what.verb, event.verb)
        && what.of.as_ref().is_none_or(|of| of.value.matches(event.kind, namespace, name))
        && what.code.is_none_or(|code| code == event.code);
    fits.then(|| (true, format!("{} {} {name}", event.user, event.verb)))
}

/// Whether a command was answered so; otherwise what it was answered last.
fn answer(what: &CommandOutputPredicate, seen: &Observation) -> (bool, String) {
    let mut last = None;
    for (command, outcome) in seen.answers.iter() {
        if !command.starts_with(what.to.as_str()) {
            continue;
        }
        let (failed, text) = match outcome {
            Ok(text) => (false, text),
            Err(text) => (true, text),
        };
        let says = what.says.as_ref().is_none_or(|part| text.contains(part.as_str()));
        if says && what.failed.is_none_or(|wanted| wanted == failed) {
            return (true, text.to_string());
        }
        last = Some(text);
    }
    (false, last.map_or_else(|| "not seen".to_owned(), ToString::to_string))
}

/// What every ready pod finds in a file; the first that finds something else is told.
fn data(what: &FileContentPredicate, seen: &Observation) -> (bool, String) {
    let pods = pods_of(&what.of.value, &seen.model);
    let container = what.container.as_deref();
    let mut all = pods.into_iter().filter(|pod| pod.is_ready()).map(|pod| {
        let found = seen.disks.read(&seen.model, (pod, container), &what.path);
        let held = found.is_some_and(|text| what.is.as_ref().is_none_or(|is| *text == is.0));
        let text = found.map_or_else(|| "no such file".to_owned(), |text| format!("{text:?}"));
        (held, format!("{}: {text}", pod.metadata.name))
    });
    let Some(first) = all.next() else { return (false, "no ready pod".into()) };
    if first.0 { all.find(|(held, _)| !held).unwrap_or(first) } else { first }
}

fn field(what: &FieldPredicate, object: &Object) -> Evaluation {
    let json = object.to_json();
    let at = what.path.value.find(&json);
    let text = at.as_str().map_or_else(|| at.to_string(), str::to_owned);
    (text == what.is.0, format!("{} = {text}", what.path.value))
}
