//! Checks the table of Kubernetes types, `src/kubernetes/apimachinery/shapes.txt`, against `k8s-openapi`.
//!
//! `cargo test -p prova-shapes` runs the comparison, and `PROVA_REWRITE=1` regenerates the table. To support
//! a new Kubernetes version, select the matching `k8s-openapi` feature and regenerate the table. The
//! annotations after `;` come from `.ci/protocol-marks` and are preserved.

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

const TABLE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../src/kubernetes/apimachinery/shapes.txt");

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
    format_kind_row::<core::Namespace>,
    format_kind_row::<core::Node>,
    format_kind_row::<core::Pod>,
    format_kind_row::<core::Service>,
    format_kind_row::<core::ConfigMap>,
    format_kind_row::<core::Secret>,
    format_kind_row::<core::Event>,
    format_kind_row::<events::Event>,
    format_kind_row::<apps::Deployment>,
    format_kind_row::<apps::ReplicaSet>,
    format_kind_row::<autoscaling::HorizontalPodAutoscaler>,
    format_kind_row::<autoscaling_v1::HorizontalPodAutoscaler>,
    format_kind_row::<coordination::Lease>,
    format_kind_row::<discovery::EndpointSlice>,
    format_kind_row::<apps::StatefulSet>,
    format_kind_row::<apps::DaemonSet>,
    format_kind_row::<batch::Job>,
    format_kind_row::<batch::CronJob>,
    format_kind_row::<core::ReplicationController>,
    format_kind_row::<core::ServiceAccount>,
    format_kind_row::<core::PersistentVolume>,
    format_kind_row::<core::PersistentVolumeClaim>,
    format_kind_row::<core::LimitRange>,
    format_kind_row::<core::ResourceQuota>,
    format_kind_row::<core::Endpoints>,
    format_kind_row::<core::PodTemplate>,
    format_kind_row::<apps::ControllerRevision>,
    format_kind_row::<networking::Ingress>,
    format_kind_row::<networking::IngressClass>,
    format_kind_row::<networking::NetworkPolicy>,
    format_kind_row::<networking::IPAddress>,
    format_kind_row::<networking::ServiceCIDR>,
    format_kind_row::<rbac::Role>,
    format_kind_row::<rbac::RoleBinding>,
    format_kind_row::<rbac::ClusterRole>,
    format_kind_row::<rbac::ClusterRoleBinding>,
    format_kind_row::<policy::PodDisruptionBudget>,
    format_kind_row::<scheduling::PriorityClass>,
    format_kind_row::<storage::StorageClass>,
    format_kind_row::<storage::CSIDriver>,
    format_kind_row::<storage::CSINode>,
    format_kind_row::<storage::CSIStorageCapacity>,
    format_kind_row::<storage::VolumeAttachment>,
    format_kind_row::<storage::VolumeAttributesClass>,
    format_kind_row::<node::RuntimeClass>,
    format_kind_row::<flowcontrol::FlowSchema>,
    format_kind_row::<flowcontrol::PriorityLevelConfiguration>,
    format_kind_row::<admission::MutatingWebhookConfiguration>,
    format_kind_row::<admission::ValidatingWebhookConfiguration>,
    format_kind_row::<admission::ValidatingAdmissionPolicy>,
    format_kind_row::<admission::ValidatingAdmissionPolicyBinding>,
    format_kind_row::<admission::MutatingAdmissionPolicy>,
    format_kind_row::<admission::MutatingAdmissionPolicyBinding>,
    format_kind_row::<certificates::CertificateSigningRequest>,
    format_kind_row::<resource::DeviceClass>,
    format_kind_row::<resource::DeviceTaintRule>,
    format_kind_row::<resource::ResourceClaim>,
    format_kind_row::<resource::ResourceClaimTemplate>,
    format_kind_row::<resource::ResourceSlice>,
    format_kind_row::<extensions::CustomResourceDefinition>,
    format_kind_row::<aggregation::APIService>,
    format_kind_row::<certificates::ClusterTrustBundle>,
    format_kind_row::<certificates::PodCertificateRequest>,
    format_kind_row::<migration::StorageVersionMigration>,
];

/// The kinds that are sent to the API server but not stored.
const BODIES: &[fn(&mut SchemaGenerator) -> String] = &[
    format_kind_row::<autoscaling_v1::Scale>,
    format_kind_row::<policy::Eviction>,
    format_kind_row::<core::Binding>,
    format_kind_row::<core::ComponentStatus>,
    format_kind_row::<authentication::TokenRequest>,
    format_kind_row::<authentication::TokenReview>,
    format_kind_row::<authentication::SelfSubjectReview>,
    format_kind_row::<authorization::SubjectAccessReview>,
    format_kind_row::<authorization::LocalSubjectAccessReview>,
    format_kind_row::<authorization::SelfSubjectAccessReview>,
    format_kind_row::<authorization::SelfSubjectRulesReview>,
];

fn format_kind_row<T: Resource + JsonSchema>(generator: &mut SchemaGenerator) -> String {
    generator.subschema_for::<T>();
    format!("{} {} {}\n", T::KIND, T::API_VERSION, short_name(&T::schema_name()))
}

fn format_kind_rows(generator: &mut SchemaGenerator) -> String {
    generator.subschema_for::<meta::DeleteOptions>();
    generator.subschema_for::<meta::ListMeta>();
    let rows = ROWS.iter().map(|row| ("kind ", row)).chain(BODIES.iter().map(|row| ("body ", row)));
    rows.map(|(label, row)| label.to_owned() + &row(generator)).collect()
}

/// Parses the table's annotations, keyed by type and field name. Annotations on the type itself use an empty
/// field name.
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

/// Shortens a schema name, for example from `io.k8s.api.core.v1.Pod` to `core.v1.Pod`.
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
    let mut table = format!("{HEADER}{}\n", format_kind_rows(&mut generator));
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
    // Writing an unchanged table would make Cargo rebuild most packages.
    if std::env::var_os("PROVA_REWRITE").is_some()
        && std::fs::read_to_string(TABLE).unwrap_or_default() != table
    {
        std::fs::write(TABLE, &table).expect("the table can be written");
    }
    let stored = std::fs::read_to_string(TABLE).unwrap_or_default();
    assert!(stored == table, "{TABLE} is old: .ci/rewrite-golden-files updates it");
}
