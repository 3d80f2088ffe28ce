//! Checks the table of Kubernetes types, `src/protocol/shapes.txt`, against `k8s-openapi`.
//!
//! `cargo test -p prova-shapes` compares them; `PROVA_REWRITE=1` regenerates the table. A new Kubernetes
//! version needs only that and the matching `k8s-openapi` feature. The marks after `;` come from
//! `.ci/protocol-marks` and are kept.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use k8s_openapi::Resource;
use k8s_openapi::api::admissionregistration::v1 as admission;
use k8s_openapi::api::apps::v1 as apps;
use k8s_openapi::api::authentication::v1 as authentication;
use k8s_openapi::api::authorization::v1 as authorization;
use k8s_openapi::api::autoscaling::{v1 as autoscaling_v1, v2 as autoscaling};
use k8s_openapi::api::batch::v1 as batch;
use k8s_openapi::api::certificates::v1 as certificates;
use k8s_openapi::api::coordination::v1 as coordination;
use k8s_openapi::api::core::v1 as core;
use k8s_openapi::api::discovery::v1 as discovery;
use k8s_openapi::api::events::v1 as events;
use k8s_openapi::api::flowcontrol::v1 as flowcontrol;
use k8s_openapi::api::networking::v1 as networking;
use k8s_openapi::api::node::v1 as node;
use k8s_openapi::api::policy::v1 as policy;
use k8s_openapi::api::rbac::v1 as rbac;
use k8s_openapi::api::resource::v1 as resource;
use k8s_openapi::api::scheduling::v1 as scheduling;
use k8s_openapi::api::storage::v1 as storage;
use k8s_openapi::api::storagemigration::v1 as migration;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1 as extensions;
use k8s_openapi::apimachinery::pkg::apis::meta::v1 as meta;
use k8s_openapi::kube_aggregator::pkg::apis::apiregistration::v1 as aggregation;
use k8s_openapi::schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value};

const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../src/protocol/shapes.txt");

const HEADER: &str = "\
# The types of Kubernetes 1.37. `PROVA_REWRITE=1 cargo test -p prova-shapes` writes them from k8s-openapi, which
# has them from Kubernetes' own OpenAPI document. `.ci/protocol-marks` writes the marks after `;` and lists them.
#
# `kind`, its name, its version, its type; of several versions the one to recommend first.
# `body`: the same for a kind that is only the body of a request, never a manifest.
# A type, its fields and their types: [list], {map of texts to}, one|other.

";

/// The supported kinds, with one row per version and the recommended version first.
const ROWS: &[fn(&mut SchemaGenerator) -> String] = &[
    row::<core::Namespace>,
    row::<core::Node>,
    row::<core::Pod>,
    row::<core::Service>,
    row::<core::ConfigMap>,
    row::<core::Secret>,
    row::<core::Event>,
    row::<events::Event>,
    row::<apps::Deployment>,
    row::<apps::ReplicaSet>,
    row::<autoscaling::HorizontalPodAutoscaler>,
    row::<autoscaling_v1::HorizontalPodAutoscaler>,
    row::<coordination::Lease>,
    row::<discovery::EndpointSlice>,
    row::<apps::StatefulSet>,
    row::<apps::DaemonSet>,
    row::<batch::Job>,
    row::<batch::CronJob>,
    row::<core::ReplicationController>,
    row::<core::ServiceAccount>,
    row::<core::PersistentVolume>,
    row::<core::PersistentVolumeClaim>,
    row::<core::LimitRange>,
    row::<core::ResourceQuota>,
    row::<core::Endpoints>,
    row::<core::PodTemplate>,
    row::<apps::ControllerRevision>,
    row::<networking::Ingress>,
    row::<networking::IngressClass>,
    row::<networking::NetworkPolicy>,
    row::<networking::IPAddress>,
    row::<networking::ServiceCIDR>,
    row::<rbac::Role>,
    row::<rbac::RoleBinding>,
    row::<rbac::ClusterRole>,
    row::<rbac::ClusterRoleBinding>,
    row::<policy::PodDisruptionBudget>,
    row::<scheduling::PriorityClass>,
    row::<storage::StorageClass>,
    row::<storage::CSIDriver>,
    row::<storage::CSINode>,
    row::<storage::CSIStorageCapacity>,
    row::<storage::VolumeAttachment>,
    row::<storage::VolumeAttributesClass>,
    row::<node::RuntimeClass>,
    row::<flowcontrol::FlowSchema>,
    row::<flowcontrol::PriorityLevelConfiguration>,
    row::<admission::MutatingWebhookConfiguration>,
    row::<admission::ValidatingWebhookConfiguration>,
    row::<admission::ValidatingAdmissionPolicy>,
    row::<admission::ValidatingAdmissionPolicyBinding>,
    row::<admission::MutatingAdmissionPolicy>,
    row::<admission::MutatingAdmissionPolicyBinding>,
    row::<certificates::CertificateSigningRequest>,
    row::<resource::DeviceClass>,
    row::<resource::DeviceTaintRule>,
    row::<resource::ResourceClaim>,
    row::<resource::ResourceClaimTemplate>,
    row::<resource::ResourceSlice>,
    row::<extensions::CustomResourceDefinition>,
    row::<aggregation::APIService>,
    row::<certificates::ClusterTrustBundle>,
    row::<certificates::PodCertificateRequest>,
    row::<migration::StorageVersionMigration>,
];

/// The kinds that are sent to the API server but not stored.
const BODIES: &[fn(&mut SchemaGenerator) -> String] = &[
    row::<autoscaling_v1::Scale>,
    row::<policy::Eviction>,
    row::<core::Binding>,
    row::<core::ComponentStatus>,
    row::<authentication::TokenRequest>,
    row::<authentication::TokenReview>,
    row::<authentication::SelfSubjectReview>,
    row::<authorization::SubjectAccessReview>,
    row::<authorization::LocalSubjectAccessReview>,
    row::<authorization::SelfSubjectAccessReview>,
    row::<authorization::SelfSubjectRulesReview>,
];

fn row<T: Resource + JsonSchema>(generator: &mut SchemaGenerator) -> String {
    generator.subschema_for::<T>();
    format!("{} {} {}\n", T::KIND, T::API_VERSION, short_name(&T::schema_name()))
}

fn kinds(generator: &mut SchemaGenerator) -> String {
    generator.subschema_for::<meta::DeleteOptions>();
    generator.subschema_for::<meta::ListMeta>();
    let rows = ROWS.iter().map(|row| ("kind ", row)).chain(BODIES.iter().map(|row| ("body ", row)));
    rows.map(|(label, row)| label.to_owned() + &row(generator)).collect()
}

/// The marks of a table by type and field; those of a type itself have the empty field name.
fn parse_marks(table: &str) -> BTreeMap<(&str, &str), &str> {
    let mut marks = BTreeMap::new();
    for line in table.lines().filter(|line| !line.starts_with('#')) {
        let name = line.split([' ', ';']).next().unwrap_or_default();
        for word in line.split(' ') {
            let Some(start) = word.find(';') else { continue };
            let field = word[..start].split_once(':').map_or("", |(field, _)| field);
            marks.insert((name, field), &word[start..]);
        }
    }
    marks
}

/// `core.v1.Pod` for `io.k8s.api.core.v1.Pod`.
fn short_name(name: &str) -> &str {
    let start = name.rmatch_indices('.').nth(2).map_or(0, |(at, _)| at + 1);
    &name[start..]
}

/// Formats a schema's type in the table's notation.
fn type_notation<'s>(schema: &'s Value, definitions: &'s Map<String, Value>) -> Cow<'s, str> {
    if let Some(name) = schema["$ref"].as_str().and_then(|reference| reference.rsplit('/').next()) {
        return match short_name(name).rsplit('.').next().unwrap_or_default() {
            "IntOrString" => "int-or-text".into(),
            "MicroTime" => "micro-time".into(),
            "Quantity" => "quantity".into(),
            "Time" => "time".into(),
            _ if definitions[name]["properties"].is_object() => short_name(name).into(),
            _ => type_notation(&definitions[name], definitions),
        };
    }
    if let Some(choices) = schema["oneOf"].as_array() {
        let words: Vec<_> =
            choices.iter().map(|choice| type_notation(choice, definitions)).collect();
        return words.join("|").into();
    }
    match (schema["type"].as_str(), schema["format"].as_str()) {
        (Some("string"), Some("byte")) => "bytes".into(),
        (Some("string"), _) => "text".into(),
        (Some("boolean"), _) => "bool".into(),
        (Some("number"), _) => "number".into(),
        (Some("integer"), Some("int32")) => "int32".into(),
        (Some("integer"), _) => "int64".into(),
        (Some("array"), _) => format!("[{}]", type_notation(&schema["items"], definitions)).into(),
        _ if schema["additionalProperties"].is_object() => {
            format!("{{{}}}", type_notation(&schema["additionalProperties"], definitions)).into()
        }
        _ => "any".into(),
    }
}

#[test]
fn type_table_matches_k8s_openapi() {
    let mut generator = SchemaGenerator::default();
    let mut table = format!("{HEADER}{}\n", kinds(&mut generator));
    let types = generator.definitions();
    let old = std::fs::read_to_string(TABLE).unwrap_or_default();
    let marks = parse_marks(&old);
    for (name, schema) in types {
        let Some(fields) = schema["properties"].as_object() else { continue };
        let marks_of = |field| marks.get(&(short_name(name), field)).copied().unwrap_or_default();
        table.push_str(short_name(name));
        table.push_str(marks_of(""));
        for (field, schema) in fields {
            let (word, marks) = (type_notation(schema, types), marks_of(field));
            write!(table, " {field}:{word}{marks}").expect("writing to a string cannot fail");
        }
        table.push('\n');
    }
    if std::env::var_os("PROVA_REWRITE").is_some() {
        std::fs::write(TABLE, &table).expect("the table can be written");
    }
    let stored = std::fs::read_to_string(TABLE).unwrap_or_default();
    assert!(stored == table, "{TABLE} is old: PROVA_REWRITE=1 cargo test -p prova-shapes");
}
