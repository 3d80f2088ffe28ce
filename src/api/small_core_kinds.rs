//! The small kinds: Namespace, Lease, Event, ConfigMap, Secret.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::conditions::Conditions;
use super::defaulting;
use super::kind::Kind;
use super::kind_behavior::{Describe, status_with_conditions};
use super::kind_metadata::{Facts, facts};
use super::labels::Labels;
use super::meta::{ObjectKey, ObjectMeta, Str, Time, Uid};
use super::printer_columns::{self, Column};
use super::validation::{self, FieldError};

/// The finalizer that every namespace is born with: it goes when the namespace is empty.
/// Source: kubernetes/api:core/v1/types.go, `FinalizerKubernetes`.
pub const FINALIZER_KUBERNETES: Str = arcstr::literal!("kubernetes");

/// A scope for the names of other objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Namespace {
    /// Name.
    pub metadata: ObjectMeta,
    /// Finalizers (`kubernetes`) that must be gone before the namespace is.
    pub spec: NamespaceSpec,
    /// Active or Terminating.
    pub status: NamespaceStatus,
}

/// The wanted state of a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NamespaceSpec {
    /// Who must still clean up.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<Str>,
}

/// Where a namespace stands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NamespaceStatus {
    /// Active or Terminating.
    pub phase: NamespacePhase,
    /// What keeps a namespace that is being deleted.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

/// Active or Terminating.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum NamespacePhase {
    /// Objects may be created in it.
    #[default]
    Active,
    /// It is being emptied.
    Terminating,
}

/// A claim that must be renewed: node heartbeats and leader election.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Lease {
    /// Name.
    pub metadata: ObjectMeta,
    /// The claim.
    pub spec: LeaseSpec,
}

/// The claim itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LeaseSpec {
    /// Who holds it.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub holder_identity: Str,
    /// How long it lasts without renewal \[s\].
    pub lease_duration_seconds: i32,
    /// When this holder got it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acquire_time: Option<Time>,
    /// When it was last renewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renew_time: Option<Time>,
    /// How often the holder changed.
    pub lease_transitions: i32,
}

/// Something that happened, told to people. Kept for an hour.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Event {
    /// Name: the object's, a dot, and a number in hexadecimal.
    pub metadata: ObjectMeta,
    /// What it is about.
    pub involved_object: ObjectReference,
    /// A word for programs: `Scheduled`, `BackOff`, …
    pub reason: Str,
    /// A sentence for people.
    pub message: Str,
    /// Good or worrying.
    #[serde(rename = "type")]
    pub kind: EventType,
    /// How often it happened.
    pub count: i32,
    /// For the first time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_timestamp: Option<Time>,
    /// For the last time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_timestamp: Option<Time>,
    /// Who tells it.
    pub source: EventSource,
}

/// Who tells an event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EventSource {
    /// `kubelet`, `default-scheduler`, …
    pub component: Str,
    /// The node, for a kubelet.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
}

/// Good or worrying.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum EventType {
    /// As planned.
    #[default]
    Normal,
    /// Worth a look.
    Warning,
}

/// Points at an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "ReferenceJson", into = "ReferenceJson")]
pub struct ObjectReference {
    /// Its kind.
    pub kind: Kind,
    /// Its namespace.
    pub namespace: Str,
    /// Its name.
    pub name: Str,
    /// Its identity.
    pub uid: Uid,
}

/// The JSON form of an [`ObjectReference`]: the kind stands in two fields.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct ReferenceJson {
    #[serde(skip_serializing_if = "Str::is_empty")]
    api_version: Str,
    kind: Str,
    #[serde(skip_serializing_if = "Str::is_empty")]
    namespace: Str,
    name: Str,
    #[serde(skip_serializing_if = "Uid::is_unset")]
    uid: Uid,
}

impl Default for ReferenceJson {
    fn default() -> Self {
        ObjectReference::default().into()
    }
}

impl From<ReferenceJson> for ObjectReference {
    fn from(json: ReferenceJson) -> Self {
        let ReferenceJson { api_version, kind, namespace, name, uid } = json;
        ObjectReference { kind: Kind::in_version(&api_version, &kind), namespace, name, uid }
    }
}

impl From<ObjectReference> for ReferenceJson {
    fn from(reference: ObjectReference) -> Self {
        let ObjectReference { kind, namespace, name, uid } = reference;
        let (api_version, kind) = (kind.api_version().into(), kind.name().into());
        ReferenceJson { api_version, kind, namespace, name, uid }
    }
}

impl Default for ObjectReference {
    fn default() -> Self {
        let (namespace, name) = (Str::new(), Str::new());
        ObjectReference { kind: Kind::Pod, namespace, name, uid: Uid::default() }
    }
}

impl ObjectReference {
    /// Points at the object with this metadata.
    #[must_use]
    pub fn to(kind: Kind, meta: &ObjectMeta) -> Self {
        ObjectReference {
            kind,
            namespace: meta.namespace.clone(),
            name: meta.name.clone(),
            uid: meta.uid,
        }
    }

    /// Namespace and name.
    #[must_use]
    pub fn key(&self) -> ObjectKey {
        ObjectKey { namespace: self.namespace.clone(), name: self.name.clone() }
    }
}

/// Configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ConfigMap {
    /// Name.
    pub metadata: ObjectMeta,
    /// Values by key.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub data: Labels,
    /// Values that are no text, by key, in base64.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub binary_data: Labels,
}

/// Configuration that should not be shown; base64 is a spelling, no encryption.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Secret {
    /// Name.
    pub metadata: ObjectMeta,
    /// `Opaque` and others.
    #[serde(rename = "type", skip_serializing_if = "Str::is_empty")]
    pub kind: Str,
    /// Values by key, in base64.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub data: Labels,
    /// Values by key, in plain text; the API server moves them to `data`.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub string_data: Labels,
}

impl Describe for Namespace {
    const FACTS: Facts =
        facts!(Namespace, "namespaces", ["ns"], "v1", CLUSTER, "namespaces", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Status", |it, _| format!("{:?}", it.status.phase)),
        Column::AGE,
    ];

    fn prepare_for_create(&mut self) {
        self.status = NamespaceStatus::default();
        if !self.spec.finalizers.contains(&FINALIZER_KUBERNETES) {
            self.spec.finalizers.push(FINALIZER_KUBERNETES);
        }
    }

    /// The finalizers of its spec change through the subresource `finalize` only.
    fn prepare_for_update(&mut self, stored: &Self) {
        self.spec = stored.spec.clone();
    }

    status_with_conditions!();

    fn complete(this: &mut Arc<Self>) {
        defaulting::namespace(this);
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateNamespace`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        for finalizer in &self.spec.finalizers {
            validation::object_meta::check_key(finalizer, "spec.finalizers", errors);
            validation::object_meta::check_finalizer(
                finalizer,
                &|| "spec.finalizers".to_owned(),
                errors,
            );
        }
    }
}

impl Describe for Lease {
    const FACTS: Facts = facts!(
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
        Column::new("Holder", |it, _| it.spec.holder_identity.to_string()),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 300;

    /// Source: kubernetes/kubernetes:pkg/apis/coordination/validation/validation.go.
    fn check(&self, errors: &mut Vec<FieldError>) {
        // 0 stands for a duration that nobody has written.
        if self.spec.lease_duration_seconds < 0 {
            let value = self.spec.lease_duration_seconds.to_string();
            let why = "must be greater than 0";
            errors.push(FieldError::invalid("spec.leaseDurationSeconds", value, why));
        }
        validation::not_negative(self.spec.lease_transitions, "spec.leaseTransitions", errors);
    }
}

impl Event {
    /// What newer programs write in fields of their own.
    fn said(&self, pointer: &str) -> &str {
        self.metadata.rest.at(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    fn moment(&self, pointer: &str) -> Option<Time> {
        Time::parse(self.said(pointer))
    }

    fn first_seen(&self) -> Option<Time> {
        self.first_timestamp.or_else(|| self.moment("/eventTime"))
    }
}

impl Describe for Event {
    const FACTS: Facts =
        facts!(Event, "events", ["ev"], "v1", NAMESPACED, "events", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::new("Last Seen", |it, now| {
            let of_series = it.moment("/series/lastObservedTime");
            printer_columns::since(of_series.or(it.last_timestamp).or(it.first_seen()), now)
        }),
        Column::new("Type", |it, _| format!("{:?}", it.kind)),
        Column::new("Reason", |it, _| it.reason.to_string()),
        Column::new("Object", |it, _| {
            let (kind, name) = (it.involved_object.kind, &it.involved_object.name);
            let kind = kind.name().to_ascii_lowercase();
            if name.is_empty() { kind } else { format!("{kind}/{name}") }
        }),
        Column::wide("Subobject", |it, _| it.said("/involvedObject/fieldPath").to_owned()),
        Column::wide("Source", |it, _| {
            let or = |own: &Str, field| {
                if own.is_empty() { it.said(field).to_owned() } else { own.to_string() }
            };
            let teller = or(&it.source.component, "/reportingComponent");
            let place = or(&it.source.host, "/reportingInstance");
            if place.is_empty() { teller } else { format!("{teller}, {place}") }
        }),
        Column::new("Message", |it, _| it.message.trim().to_owned()),
        Column::wide("First Seen", |it, now| printer_columns::since(it.first_seen(), now)),
        Column::wide("Count", |it, _| {
            let of_series = it.metadata.rest.at("/series/count").and_then(Value::as_i64);
            // An event that happened once need not say so.
            of_series.unwrap_or(i64::from(it.count.max(1))).to_string()
        }),
        Column::wide("Name", |it, _| it.metadata.name.to_string()),
    ];
    const TYPICAL_SIZE: usize = 700;

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::event::check(self, errors);
    }
}

impl Describe for ConfigMap {
    const FACTS: Facts = facts!(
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
        Column::new("Data", |it, _| (it.data.len() + it.binary_data.len()).to_string()),
        Column::AGE,
    ];

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_config_map(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::config_data::keeps_config_map(self, stored, errors);
    }
}

impl Describe for Secret {
    const FACTS: Facts =
        facts!(Secret, "secrets", [], "v1", NAMESPACED, "secrets", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Type", |it, _| it.kind.to_string()),
        Column::new("Data", |it, _| it.data.len().to_string()),
        Column::AGE,
    ];

    fn complete(this: &mut Arc<Self>) {
        defaulting::secret(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::config_data::check_secret(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::config_data::keeps_secret(self, stored, errors);
    }
}
