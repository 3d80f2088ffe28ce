//! The Kubernetes API types.
//!
//! The types mirror the Kubernetes API and its JSON form, limited to the fields that Prova simulates. An
//! [`Object`] is a shared pointer to an immutable value: cloning copies the pointer, and mutation creates a
//! new value.
//!
//! | File | Contents |
//! |---|---|
//! | `kind` | [`Kind`]: the list of all kinds |
//! | `interned_custom_kinds` | interned metadata of custom kinds |
//! | `kind_metadata` `kind_behavior` `printer_columns` | per-kind names, defaults, validation and table columns |
//! | `long_tables/` | the longer `kubectl get` tables |
//! | `object` | [`Object`], [`Resource`]: any object, and the common interface |
//! | `cel` | CEL expressions |
//! | `json_deserializer` `omitempty_numbers` | JSON deserialization · `omitempty` numeric fields |
//! | `unsimulated_fields` `unstructured` | fields and objects that are stored but not simulated |
//! | `omitted_values` | the marker for values that a cluster dump omits |
//! | `custom_resources` | schema validation of custom resources |
//! | `defaulting` `service_defaults` `validation` | API server defaulting and validation |
//! | `meta` | object metadata |
//! | `labels` | label sets and selectors in manifests |
//! | `label_selector_parser` | label selector strings |
//! | `name_syntax` | syntax checks of names |
//! | `quantity` | resource quantities such as `100m` and `64Mi` |
//! | `base64` | the encoding of Secrets and binary data |
//! | `intstr` | `IntOrString` |
//! | `conditions` | status conditions |
//! | `borrowed_object_key` | borrowed keys for lookups |
//! | `pods` `pod_security` | the Pod and the parts of its spec and status · the Pod Security Standards |
//! | `nodes` | nodes, their selectors, features and devices |
//! | `apps` `batch` | Deployments and other workloads · Jobs, CronJobs and schedules |
//! | `networking` | Services, Ingresses, network policies and the Gateway API |
//! | `storage` | volumes, claims, storage classes and attachments |
//! | `limits` | quotas, LimitRanges, disruption budgets and priorities |
//! | `rbac` `service_account` | roles, bindings and authorization · ServiceAccounts |
//! | `horizontal_pod_autoscaler` `certificate_signing_request` `small_core_kinds` | the other kinds |
//! | `prometheus_operator` | the Prometheus operator's workload kinds |
//! | `well_known_constants` | well-known reasons, conditions, taints and labels |

#![warn(missing_docs)]

extern crate self as api;
use prova_kernel as kernel;

#[expect(missing_docs, reason = "the fields are those of the Kubernetes API reference")]
mod apps;
pub mod base64;
mod batch;
mod borrowed_object_key;
pub mod cel;
pub mod certificate_signing_request;
pub mod command_failure;
pub mod conditions;
pub mod custom_resources;
mod defaulting;
pub mod horizontal_pod_autoscaler;
mod interned_custom_kinds;
pub mod intstr;
pub mod json_deserializer;
pub mod kind;
mod kind_behavior;
pub mod kind_metadata;
pub mod label_selector_parser;
pub mod labels;
mod limits;
mod long_tables;
pub mod meta;
pub mod name_syntax;
mod networking;
mod nodes;
pub mod object;
pub mod omitempty_numbers;
pub mod omitted_values;
pub mod pod_security;
mod pods;
pub mod printer_columns;
pub mod prometheus_operator;
pub mod quantity;
pub mod rbac;
pub mod service_account;
mod service_defaults;
pub mod small_core_kinds;
mod storage;
mod unsimulated_fields;
mod unstructured;
pub mod validation;
pub mod well_known_constants;

pub use apps::{controller_revision, daemon_set, deployment, replication_controller, stateful_set};
pub use batch::{cron_job, cron_schedule, job, job_policy, time_zone};
pub use limits::{limit_range, pod_disruption_budget, priority_class, quota_usage, resource_quota};
pub use networking::{gateway, ingress, network_policy, service, service_traffic};
pub use nodes::{
    declared_features, device_taint_rule, device_taints, node, node_selector, resource_claims,
};
pub use pods::{
    pod, pod_affinity, pod_env, pod_probes, pod_resize, pod_resources, pod_scheduling, pod_status,
    pod_volumes, toleration,
};
pub use storage::{
    persistent_volume, persistent_volume_claim, storage_capacity, storage_class, volume_attachment,
    volume_source,
};

pub use borrowed_object_key::KeyRef;
pub use conditions::{Condition, ConditionStatus, Conditions};
pub use controller_revision::ControllerRevision;
pub use cron_job::CronJob;
pub use daemon_set::DaemonSet;
pub use deployment::{Deployment, ReplicaSet};
pub use device_taint_rule::DeviceTaintRule;
pub use horizontal_pod_autoscaler::HorizontalPodAutoscaler;
pub use intstr::IntOrString;
pub use job::Job;
pub use kind::{CustomKind, Kind};
pub use kind_behavior::{Describe, WorkloadProgress};
pub use kind_metadata::{KindMetadata, KindSupport};
pub use labels::{LabelRequirement, LabelSelector, Labels, Operator};
pub use limit_range::LimitRange;
pub use meta::{ObjectKey, ObjectMeta, OwnerReference, Str, Time, Uid};
pub use node::{Node, Taint, TaintEffect};
pub use object::{Object, Resource};
pub use persistent_volume::PersistentVolume;
pub use persistent_volume_claim::PersistentVolumeClaim;
pub use pod::{Container, Pod, PodPhase, PodSpec, PodStatus, PodTemplateSpec, Toleration};
pub use pod_disruption_budget::PodDisruptionBudget;
pub use priority_class::PriorityClass;
pub use quantity::{Quantity, ResourceList};
pub use replication_controller::ReplicationController;
pub use resource_quota::ResourceQuota;
pub use service::{EndpointSlice, Service};
pub use service_account::ServiceAccount;
pub use small_core_kinds::{
    ConfigMap, Event, EventType, Lease, Namespace, ObjectReference, Secret,
};
pub use stateful_set::StatefulSet;
pub use storage_class::StorageClass;
pub use unsimulated_fields::RawFields;
pub use unstructured::{CrdSummary, Unstructured};
pub use volume_attachment::{CSINode, VolumeAttachment};
