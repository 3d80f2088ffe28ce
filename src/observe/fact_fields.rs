//! Describes a fact as a machine-readable name and a few named fields.
//!
//! The trace writes these as JSON and the faces turn them into sentences, so both tell the same.

mod cloud_machines;
mod component_notes;
mod etcd_restore_losses;
mod network_rules;

use crate::api::ConditionStatus;
use crate::api::Deployment;
use crate::api::EndpointSlice;
use crate::api::Kind;
use crate::api::Node;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::PodDisruptionBudget;
use crate::api::ReplicaSet;
use crate::api::Resource;
use crate::api::ResourceQuota;
use crate::api::Str;
use crate::api::Time;
use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::well_known_constants;
use crate::cluster::Directory;

use super::committed_state::Change;
use super::facts::{Fact, What};
use super::notable_changes::restarts;
use component_notes::noted;
pub use component_notes::{lost_name, role_name};

/// One thing that a fact says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FactFields {
    /// A word for programs: `pod.phase`, `raft.role`, …
    pub what: &'static str,
    /// The object it is about.
    pub object: Option<(Kind, ObjectKey)>,
    /// Named values, in a fixed order.
    pub fields: Vec<(&'static str, String)>,
}

impl FactFields {
    fn new(what: &'static str) -> Self {
        FactFields { what, object: None, fields: Vec::new() }
    }

    fn about(what: &'static str, change: &Change) -> Self {
        FactFields { what, object: Some((change.kind, change.key.clone())), fields: Vec::new() }
    }

    fn of(what: &'static str, kind: Kind, key: &ObjectKey) -> Self {
        FactFields { what, object: Some((kind, key.clone())), fields: Vec::new() }
    }

    fn with(mut self, name: &'static str, value: impl ToString) -> Self {
        self.fields.push((name, value.to_string()));
        self
    }

    /// The value called `name`.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str())
    }
}

/// Everything that a fact says, the most important thing first.
#[must_use]
pub fn tell(fact: &Fact, directory: &Directory) -> Vec<FactFields> {
    match &fact.what {
        What::Changed(change) => changed(change, Time(fact.at)),
        What::Noted(note) => noted(note, directory).into_iter().collect(),
    }
}

fn changed(change: &Change, now: Time) -> Vec<FactFields> {
    match (&change.old, &change.new) {
        (_, Some(Object::Event(event))) => {
            let about = &event.involved_object;
            vec![FactFields {
                what: "event",
                object: Some((about.kind, about.key())),
                fields: vec![
                    ("type", format!("{:?}", event.kind)),
                    ("reason", event.reason.to_string()),
                    ("message", event.message.to_string()),
                    ("source", event.source.component.to_string()),
                    ("count", event.count.to_string()),
                ],
            }]
        }
        (None, Some(new)) => created(change, new),
        (Some(_), None) => vec![FactFields::about("object.deleted", change)],
        (Some(old), Some(new)) => updated(change, (old, new), now),
        (None, None) => Vec::new(),
    }
}

fn created(change: &Change, new: &Object) -> Vec<FactFields> {
    let owner = new.meta().controller().map(|owner| format!("{}/{}", owner.kind, owner.name));
    let told = FactFields::about("object.created", change);
    vec![match owner {
        Some(owner) => told.with("owner", owner),
        None => told,
    }]
}

fn updated(change: &Change, (old, new): (&Object, &Object), now: Time) -> Vec<FactFields> {
    let mut told = match (old, new) {
        (Object::Pod(old), Object::Pod(new)) => pod(change, old, new),
        (Object::Node(old), Object::Node(new)) => node(change, old, new),
        (Object::Deployment(old), Object::Deployment(new)) => deployment(change, old, new),
        (Object::ReplicaSet(old), Object::ReplicaSet(new)) => replica_set(change, old, new),
        (Object::EndpointSlice(old), Object::EndpointSlice(new)) => endpoints(change, old, new),
        (Object::Lease(_), Object::Lease(new)) => {
            vec![
                FactFields::about("lease.holder", change).with("holder", &new.spec.holder_identity),
            ]
        }
        (Object::PodDisruptionBudget(old), Object::PodDisruptionBudget(new)) => {
            budget(change, old, new)
        }
        (Object::ResourceQuota(_), Object::ResourceQuota(new)) => {
            vec![FactFields::about("quota.used", change).with("used", used(new))]
        }
        _ => workload(change, old, new),
    };
    if old.meta().deletion_timestamp.is_none() && new.meta().deletion_timestamp.is_some() {
        let grace = new.meta().deletion_grace_period_seconds.unwrap_or(0);
        told.push(FactFields::about("object.terminating", change).with("grace_s", grace));
    }
    if told.is_empty() {
        let before = columns(old, now);
        let mut news = columns(new, now);
        news.retain(|own| !before.contains(own));
        told.push(if news.is_empty() {
            FactFields::about("object.changed", change)
        } else {
            FactFields::about("object.columns", change).with("columns", news.join(", "))
        });
    }
    told
}

/// Kinds that have no sentences of their own, and whose state stands in the columns of `kubectl get`.
const IN_COLUMNS: [Kind; 7] = [
    Kind::CSIStorageCapacity,
    Kind::CronJob,
    Kind::HorizontalPodAutoscaler,
    Kind::Job,
    Kind::PersistentVolume,
    Kind::PersistentVolumeClaim,
    Kind::ResourceClaim,
];
/// Columns that say nothing of how an object stands.
const IDLE: [&str; 4] = ["Age", "Duration", "Last Schedule", "Name"];

/// How an object of such a kind stands: `Status Failed`, `Completions 0/1`; nothing for another kind.
#[must_use]
pub fn columns(object: &Object, now: Time) -> Vec<String> {
    if !IN_COLUMNS.contains(&object.kind()) {
        return Vec::new();
    }
    let all = object.kind().columns().into_iter().zip(object.cells(now));
    let said = all.filter(|(heading, cell)| {
        !heading.wide
            && !IDLE.contains(&heading.name)
            && !["", "<none>", "<unset>"].contains(&cell.as_str())
    });
    said.map(|(heading, cell)| format!("{} {cell}", heading.name)).collect()
}

fn pod(change: &Change, old: &Pod, new: &Pod) -> Vec<FactFields> {
    let mut told = Vec::new();
    if old.spec.node_name != new.spec.node_name {
        told.push(FactFields::about("pod.bound", change).with("node", &new.spec.node_name));
    }
    if old.status.phase != new.status.phase && !new.status.reason.is_empty() {
        told.push(
            FactFields::about("pod.failed", change)
                .with("node", &new.spec.node_name)
                .with("reason", &new.status.reason)
                .with("message", new.status.message.trim()),
        );
    }
    if old.status.phase != new.status.phase {
        let (from, to) = (old.status.phase, new.status.phase);
        told.push(
            FactFields::about("pod.phase", change)
                .with("from", format!("{from:?}"))
                .with("to", format!("{to:?}"))
                .with("node", &new.spec.node_name),
        );
    }
    if old.is_ready() != new.is_ready() {
        told.push(
            FactFields::about("pod.ready", change)
                .with("ready", new.is_ready())
                .with("node", &new.spec.node_name),
        );
    }
    let scheduled = new.status.conditions.get(&well_known_constants::POD_SCHEDULED);
    if let Some(condition) = scheduled.filter(|found| found.status == ConditionStatus::False)
        && old.status.conditions.get(&well_known_constants::POD_SCHEDULED) != Some(condition)
    {
        told.push(
            FactFields::about("pod.unschedulable", change)
                .with("reason", &condition.reason)
                .with("message", &condition.message),
        );
    }
    if restarts(new) > restarts(old) {
        told.push(
            FactFields::about("pod.restarted", change)
                .with("restarts", restarts(new))
                .with("why", last_end(old, new)),
        );
    }
    told
}

/// How the run before ended of the container that was started again: `OOMKilled, 137`.
fn last_end(old: &Pod, new: &Pod) -> String {
    let all = |pod: &Pod| {
        let status = &pod.status;
        let init = status.init_container_statuses.iter();
        init.chain(&status.container_statuses).cloned().collect::<Vec<_>>()
    };
    let before = all(old);
    let count =
        |name: &Str| before.iter().find(|own| own.name == *name).map_or(0, |own| own.restart_count);
    let again = all(new).into_iter().find(|own| own.restart_count > count(&own.name));
    let end = again.and_then(|own| own.last_state.terminated.or(own.state.terminated));
    end.map(|end| format!("{}, {}", end.reason, end.exit_code)).unwrap_or_default()
}

fn node(change: &Change, old: &Node, new: &Node) -> Vec<FactFields> {
    let mut told = Vec::new();
    let ready = |node: &Node| node.status.conditions.status(&well_known_constants::READY);
    if ready(old) != ready(new) {
        let condition = new.status.conditions.get(&well_known_constants::READY);
        told.push(
            FactFields::about("node.ready", change)
                .with("status", ready(new).map_or("-".into(), |status| format!("{status:?}")))
                .with("reason", condition.map(|found| found.reason.as_str()).unwrap_or_default()),
        );
    }
    for kind in [
        well_known_constants::MEMORY_PRESSURE,
        well_known_constants::DISK_PRESSURE,
        well_known_constants::PID_PRESSURE,
    ] {
        let holds = |node: &Node| node.status.conditions.is_true(&kind);
        if holds(old) != holds(new) {
            told.push(
                FactFields::about("node.pressure", change)
                    .with("condition", &kind)
                    .with("holds", holds(new)),
            );
        }
    }
    let name = |taint: &crate::api::Taint| format!("{}:{}", taint.key, taint.effect.name());
    let missing = |of: &Node, than: &Node| -> Vec<String> {
        let there: Vec<String> = than.spec.taints.iter().map(name).collect();
        of.spec.taints.iter().map(name).filter(|taint| !there.contains(taint)).collect()
    };
    let (added, removed) = (missing(new, old), missing(old, new));
    if !added.is_empty() {
        told.push(FactFields::about("node.tainted", change).with("taints", added.join(",")));
    }
    if !removed.is_empty() {
        told.push(FactFields::about("node.untainted", change).with("taints", removed.join(",")));
    }
    if old.spec.unschedulable != new.spec.unschedulable {
        let cordoned = new.spec.unschedulable;
        told.push(FactFields::about("node.cordoned", change).with("cordoned", cordoned));
    }
    told
}

fn deployment(change: &Change, old: &Deployment, new: &Deployment) -> Vec<FactFields> {
    let mut told = Vec::new();
    if old.spec.replicas != new.spec.replicas {
        told.push(scaled(change, old.spec.replicas, new.spec.replicas));
    }
    if old.spec.template != new.spec.template {
        let images: Vec<&str> =
            new.spec.template.spec.containers.iter().map(|c| c.image.as_str()).collect();
        told.push(
            FactFields::about("deployment.template", change).with("images", images.join(",")),
        );
    }
    if old.status.available_replicas != new.status.available_replicas
        || old.status.updated_replicas != new.status.updated_replicas
    {
        told.push(
            FactFields::about("deployment.progress", change)
                .with("updated", new.status.updated_replicas)
                .with("available", new.status.available_replicas)
                .with("wanted", new.spec.replicas),
        );
    }
    told
}

fn budget(
    change: &Change,
    old: &PodDisruptionBudget,
    new: &PodDisruptionBudget,
) -> Vec<FactFields> {
    let (before, after) = (&old.status, &new.status);
    if before.disruptions_allowed == after.disruptions_allowed
        && before.current_healthy == after.current_healthy
    {
        return Vec::new();
    }
    vec![
        FactFields::about("budget.counted", change)
            .with("healthy", after.current_healthy)
            .with("desired", after.desired_healthy)
            .with("allowed", after.disruptions_allowed),
    ]
}

/// What a quota bounds, as `kubectl describe` shows it: `pods: 3/10, requests.cpu: 1/2`.
#[must_use]
pub fn used(quota: &ResourceQuota) -> String {
    let status = &quota.status;
    let texts = status.hard.iter().map(|(name, hard)| {
        let used = status.used.get(name).copied().unwrap_or_default();
        format!("{name}: {used}/{hard}")
    });
    texts.collect::<Vec<_>>().join(", ")
}

/// Another kind that makes pods of a template.
fn workload(change: &Change, old: &Object, new: &Object) -> Vec<FactFields> {
    let mut told = Vec::new();
    if let (Some(from), Some(to)) = (old.replicas(), new.replicas())
        && from != to
    {
        told.push(scaled(change, from, to));
    }
    if let (Some(before), Some(after)) = (old.template(), new.template())
        && before != after
    {
        let images: Vec<&str> = after.spec.containers.iter().map(|c| c.image.as_str()).collect();
        told.push(
            FactFields::about("deployment.template", change).with("images", images.join(",")),
        );
    }
    // A ReplicationController knows no new pods and old ones.
    if new.kind() != Kind::ReplicationController
        && let (Some(before), Some(after)) = (old.progress(), new.progress())
        && (before.available != after.available || before.updated != after.updated)
    {
        told.push(
            FactFields::about("deployment.progress", change)
                .with("updated", after.updated)
                .with("available", after.available)
                .with("wanted", after.wanted),
        );
    }
    told
}

fn replica_set(change: &Change, old: &ReplicaSet, new: &ReplicaSet) -> Vec<FactFields> {
    if old.spec.replicas == new.spec.replicas {
        return Vec::new();
    }
    vec![scaled(change, old.spec.replicas, new.spec.replicas)]
}

fn scaled(change: &Change, from: i32, to: i32) -> FactFields {
    FactFields::about("object.scaled", change).with("from", from).with("to", to)
}

fn endpoints(change: &Change, old: &EndpointSlice, new: &EndpointSlice) -> Vec<FactFields> {
    let ready = |slice: &EndpointSlice| {
        slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count()
    };
    if ready(old) == ready(new) && old.endpoints.len() == new.endpoints.len() {
        return Vec::new();
    }
    let service = new.meta().labels.get(&SERVICE_NAME_LABEL).cloned().unwrap_or_default();
    vec![
        FactFields::about("endpoints.ready", change)
            .with("service", service)
            .with("from", ready(old))
            .with("to", ready(new)),
    ]
}
