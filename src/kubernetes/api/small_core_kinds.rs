//! The Namespace, Lease, Event, ConfigMap and Secret types.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::conditions::Conditions;
use super::defaulting;
use super::kind::Kind;
use super::kind_behavior::{Describe, status_with_conditions};
use super::kind_metadata::{KindMetadata, facts};
use super::labels::Labels;
use super::meta::{ObjectKey, ObjectMeta, Str, Time, Uid};
use super::printer_columns::{self, Column};
use super::validation::{self, FieldError};

/// The finalizer on every new namespace. It is removed once the namespace is empty.
/// Source: kubernetes/api:core/v1/types.go, `FinalizerKubernetes`.
pub const FINALIZER_KUBERNETES: Str = arcstr::literal!("kubernetes");

/// A scope for the names of other objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Namespace {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: NamespaceSpec,
    /// The observed state.
    pub status: NamespaceStatus,
}

/// The desired state of a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NamespaceSpec {
    /// The finalizers that must be removed before the namespace is deleted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<Str>,
}

/// The observed state of a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NamespaceStatus {
    /// The lifecycle phase.
    pub phase: NamespacePhase,
    /// The conditions that explain what blocks deletion.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

/// The lifecycle phase of a namespace.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum NamespacePhase {
    /// Objects can be created in the namespace.
    #[default]
    Active,
    /// The namespace and its contents are being deleted.
    Terminating,
}

/// A renewable lease, used for node heartbeats and leader election.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Lease {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The holder and timing of the lease.
    pub spec: LeaseSpec,
}

/// The holder and timing of a Lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LeaseSpec {
    /// The identity of the current holder.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub holder_identity: Str,
    /// Seconds for which the lease is valid without renewal.
    pub lease_duration_seconds: i32,
    /// The time when the current holder acquired the lease.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acquire_time: Option<Time>,
    /// The time of the last renewal.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renew_time: Option<Time>,
    /// The number of times that the holder has changed.
    pub lease_transitions: i32,
}

/// A human-readable report of something that happened in the cluster. Retained for an hour.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Event {
    /// Standard object metadata. An Event's name consists of the involved object's name, a dot and a
    /// hexadecimal number.
    pub metadata: ObjectMeta,
    /// The object that the event is about.
    pub involved_object: ObjectReference,
    /// A machine-readable reason, such as `Scheduled` or `BackOff`.
    pub reason: Str,
    /// A human-readable message.
    pub message: Str,
    /// `Normal` or `Warning`.
    #[serde(rename = "type")]
    pub kind: EventType,
    /// The number of occurrences.
    pub count: i32,
    /// The time of the first occurrence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_timestamp: Option<Time>,
    /// The time of the most recent occurrence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_timestamp: Option<Time>,
    /// The component that reported the event.
    pub source: EventSource,
}

/// The component that reported an event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EventSource {
    /// The name of the component, such as `kubelet` or `default-scheduler`.
    pub component: Str,
    /// The node name, if a kubelet reported the event.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
}

/// The severity of an event.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum EventType {
    /// An informational event.
    #[default]
    Normal,
    /// An event that may indicate a problem.
    Warning,
}

/// A reference to an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "ObjectReferenceJson", into = "ObjectReferenceJson")]
pub struct ObjectReference {
    /// The kind of the referenced object.
    pub kind: Kind,
    /// The namespace of the referenced object.
    pub namespace: Str,
    /// The name of the referenced object.
    pub name: Str,
    /// The UID of the referenced object.
    pub uid: Uid,
}

/// The JSON form of an [`ObjectReference`], with the kind split into two fields.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "ReferenceJson")]
struct ObjectReferenceJson {
    #[serde(skip_serializing_if = "Str::is_empty")]
    api_version: Str,
    kind: Str,
    #[serde(skip_serializing_if = "Str::is_empty")]
    namespace: Str,
    name: Str,
    #[serde(skip_serializing_if = "Uid::is_unset")]
    uid: Uid,
}

impl Default for ObjectReferenceJson {
    fn default() -> Self {
        ObjectReference::default().into()
    }
}

impl From<ObjectReferenceJson> for ObjectReference {
    fn from(json: ObjectReferenceJson) -> Self {
        let ObjectReferenceJson { api_version, kind, namespace, name, uid } = json;
        ObjectReference { kind: Kind::in_version(&api_version, &kind), namespace, name, uid }
    }
}

impl From<ObjectReference> for ObjectReferenceJson {
    fn from(reference: ObjectReference) -> Self {
        let ObjectReference { kind, namespace, name, uid } = reference;
        let (api_version, kind) = (kind.api_version().into(), kind.name().into());
        ObjectReferenceJson { api_version, kind, namespace, name, uid }
    }
}

impl Default for ObjectReference {
    fn default() -> Self {
        let (namespace, name) = (Str::new(), Str::new());
        ObjectReference { kind: Kind::Pod, namespace, name, uid: Uid::default() }
    }
}

impl ObjectReference {
    /// Creates a reference to the object with this metadata.
    pub fn to(kind: Kind, meta: &ObjectMeta) -> Self {
        ObjectReference {
            kind,
            namespace: meta.namespace.clone(),
            name: meta.name.clone(),
            uid: meta.uid,
        }
    }

    /// Returns the namespace and name of the referenced object.
    pub fn key(&self) -> ObjectKey {
        ObjectKey { namespace: self.namespace.clone(), name: self.name.clone() }
    }
}

/// Holds configuration data for pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ConfigMap {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The configuration data, as key-value pairs.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub data: Labels,
    /// Base64-encoded binary values by key.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub binary_data: Labels,
}

/// Holds sensitive data. Values are base64-encoded, not encrypted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Secret {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The type of the Secret, such as `Opaque`.
    #[serde(rename = "type", skip_serializing_if = "Str::is_empty")]
    pub kind: Str,
    /// The secret data, as key-value pairs with base64-encoded values.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub data: Labels,
    /// The secret data as plain-text key-value pairs. The API server moves these entries to `data`.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub string_data: Labels,
}

impl Describe for Namespace {
    const FACTS: KindMetadata =
        facts!(Namespace, "namespaces", ["ns"], "v1", CLUSTER, "namespaces", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Status", |ns, _| format!("{:?}", ns.status.phase)),
        Column::AGE,
    ];

    fn prepare_for_create(&mut self) {
        self.status = NamespaceStatus::default();
        if !self.spec.finalizers.contains(&FINALIZER_KUBERNETES) {
            self.spec.finalizers.push(FINALIZER_KUBERNETES);
        }
    }

    /// `spec.finalizers` can only be changed through the `finalize` subresource.
    fn prepare_for_update(&mut self, stored: &Self) {
        self.spec = stored.spec.clone();
    }

    status_with_conditions!();

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_namespace_defaults(this);
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateNamespace`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        for finalizer in &self.spec.finalizers {
            validation::object_meta::check_label_key(finalizer, "spec.finalizers", errors);
            validation::object_meta::check_finalizer(
                finalizer,
                &|| "spec.finalizers".to_owned(),
                errors,
            );
        }
    }
}

impl Describe for Lease {
    const FACTS: KindMetadata = facts!(
        Lease,
        "leases",
        [],
        "coordination.k8s.io/v1",
        NAMESPACED,
        "leases",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Holder", |lease, _| lease.spec.holder_identity.to_string()),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 300;

    /// Source: kubernetes/kubernetes:pkg/apis/coordination/validation/validation.go.
    fn check(&self, errors: &mut Vec<FieldError>) {
        // Zero means that the duration is unset.
        if self.spec.lease_duration_seconds < 0 {
            let value = self.spec.lease_duration_seconds.to_string();
            let detail = "must be greater than 0";
            errors.push(FieldError::invalid("spec.leaseDurationSeconds", value, detail));
        }
        validation::check_non_negative(
            self.spec.lease_transitions,
            "spec.leaseTransitions",
            errors,
        );
    }
}

impl Event {
    /// Returns a field that newer clients set and this type does not model.
    fn raw_string(&self, pointer: &str) -> &str {
        self.metadata.rest.at(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    fn raw_time(&self, pointer: &str) -> Option<Time> {
        Time::parse(self.raw_string(pointer))
    }

    fn first_seen(&self) -> Option<Time> {
        self.first_timestamp.or_else(|| self.raw_time("/eventTime"))
    }
}

impl Describe for Event {
    const FACTS: KindMetadata =
        facts!(Event, "events", ["ev"], "v1", NAMESPACED, "events", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::new("Last Seen", |event, now| {
            let series = event.raw_time("/series/lastObservedTime");
            printer_columns::format_age(series.or(event.last_timestamp).or(event.first_seen()), now)
        }),
        Column::new("Type", |event, _| format!("{:?}", event.kind)),
        Column::new("Reason", |event, _| event.reason.to_string()),
        Column::new("Object", |event, _| {
            let (kind, name) = (event.involved_object.kind, &event.involved_object.name);
            let kind = kind.name().to_ascii_lowercase();
            if name.is_empty() { kind } else { format!("{kind}/{name}") }
        }),
        Column::wide("Subobject", |event, _| {
            event.raw_string("/involvedObject/fieldPath").to_owned()
        }),
        Column::wide("Source", |event, _| {
            let or = |value: &Str, field| {
                if value.is_empty() {
                    event.raw_string(field).to_owned()
                } else {
                    value.to_string()
                }
            };
            let component = or(&event.source.component, "/reportingComponent");
            let host = or(&event.source.host, "/reportingInstance");
            if host.is_empty() { component } else { format!("{component}, {host}") }
        }),
        Column::new("Message", |event, _| event.message.trim().to_owned()),
        Column::wide("First Seen", |event, now| {
            printer_columns::format_age(event.first_seen(), now)
        }),
        Column::wide("Count", |event, _| {
            let series = event.metadata.rest.at("/series/count").and_then(Value::as_i64);
            // An Event that occurred only once may not have a count.
            series.unwrap_or(i64::from(event.count.max(1))).to_string()
        }),
        Column::wide("Name", |event, _| event.metadata.name.to_string()),
    ];
    const TYPICAL_SIZE: usize = 700;

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::event::check_event(self, errors);
    }
}

impl Describe for ConfigMap {
    const FACTS: KindMetadata = facts!(
        ConfigMap,
        "configmaps",
        ["cm"],
        "v1",
        NAMESPACED,
        "configmaps",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Data", |map, _| (map.data.len() + map.binary_data.len()).to_string()),
        Column::AGE,
    ];

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_config_map(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_config_map_update(self, stored, errors);
    }
}

impl Describe for Secret {
    const FACTS: KindMetadata =
        facts!(Secret, "secrets", [], "v1", NAMESPACED, "secrets", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Type", |secret, _| secret.kind.to_string()),
        Column::new("Data", |secret, _| secret.data.len().to_string()),
        Column::AGE,
    ];

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_secret_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_secret(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_secret_update(self, stored, errors);
    }
}
