//! Implements `kubectl describe`, including the table of per-kind formatters, the generic formatter and the
//! Events section.
//!
//! Source: kubernetes/kubectl:pkg/describe/describe.go, for the layout of every description.

mod config_data;
mod container;
mod namespace;
mod network;
mod node;
mod output_templates;
mod pod;
mod priority_class;
mod rbac;
mod storage;
mod workload;

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::go_formatting::{escape_terminal, non_empty_or};
use crate::json_field_access::{JsonFieldAccess, go_format};
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::resource_discovery::{self, qualified_name};
use crate::tab_writer;
use crate::verbs::{FILE_FLAGS, Verb, events, get};

use output_templates::{METADATA, fill_template};
pub(super) use pod::describe_pod_template;
pub(super) use rbac::format_policy_rule_rows;

pub(super) const VERB: Verb = Verb {
    name: "describe",
    aliases: &[],
    usage: "(TYPE [NAME_PREFIX | -l SELECTOR] | TYPE/NAME | -f FILE)",
    summary: "Show details of a resource or a group of resources",
    flags: &[FILE_FLAGS, "A/all-namespaces l/selector= show-events chunk-size=int"],
    run,
};

/// A function that describes one object as tab-separated text.
type Describer = fn(&mut Context<'_>, &Value) -> Result<String>;

/// Whether a description ends with the object's events.
const EVENTS: bool = true;
const NO_EVENTS: bool = false;

const DESCRIBERS: &[(&str, Describer, bool)] = &[
    ("ClusterRole.rbac.authorization.k8s.io", rbac::describe_role, NO_EVENTS),
    ("ClusterRoleBinding.rbac.authorization.k8s.io", rbac::describe_binding, NO_EVENTS),
    ("ConfigMap", config_data::describe_config_map, EVENTS),
    ("CronJob.batch", workload::describe_cron_job, EVENTS),
    ("DaemonSet.apps", workload::describe_daemon_set, EVENTS),
    ("Deployment.apps", workload::describe_deployment, EVENTS),
    ("EndpointSlice.discovery.k8s.io", network::describe_endpoint_slice, EVENTS),
    ("Endpoints", network::describe_endpoints, EVENTS),
    ("HorizontalPodAutoscaler.autoscaling", workload::describe_autoscaler, EVENTS),
    ("Ingress.networking.k8s.io", network::describe_ingress, EVENTS),
    ("IngressClass.networking.k8s.io", network::describe_ingress_class, EVENTS),
    ("Job.batch", workload::describe_job, EVENTS),
    ("LimitRange", namespace::describe_limit_range, NO_EVENTS),
    ("Namespace", namespace::describe_namespace, NO_EVENTS),
    ("NetworkPolicy.networking.k8s.io", network::describe_network_policy, NO_EVENTS),
    ("Node", node::describe_node, EVENTS),
    ("PersistentVolume", storage::describe_volume, EVENTS),
    ("PersistentVolumeClaim", storage::describe_claim, EVENTS),
    ("Pod", pod::describe_pod, EVENTS),
    ("PodDisruptionBudget.policy", workload::describe_disruption_budget, EVENTS),
    ("PriorityClass.scheduling.k8s.io", priority_class::describe_priority_class, EVENTS),
    ("ReplicaSet.apps", workload::describe_replica_set, EVENTS),
    ("ReplicationController", workload::describe_replica_set, EVENTS),
    ("ResourceQuota", namespace::describe_quota, NO_EVENTS),
    ("Role.rbac.authorization.k8s.io", rbac::describe_role, NO_EVENTS),
    ("RoleBinding.rbac.authorization.k8s.io", rbac::describe_binding, NO_EVENTS),
    ("Secret", config_data::describe_secret, NO_EVENTS),
    ("Service", network::describe_service, EVENTS),
    ("ServiceAccount", rbac::describe_service_account, EVENTS),
    ("StatefulSet.apps", workload::describe_stateful_set, EVENTS),
    ("StorageClass.storage.k8s.io", storage::describe_storage_class, EVENTS),
];

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if args.operands.is_empty() && args.get("filename").is_none() {
        return fail(get::MISSING_TYPE.replace("VERB", "describe"));
    }
    let selection = cx.select_objects(SelectOptions::by_name_or_all(&args.operands))?;
    if let ([kind, prefix], [missing]) = (&args.operands[..], &selection.errors[..])
        && missing.status_code() == 404
        && !kind.contains(',')
    {
        if kind.contains('/') {
            return Err(missing.clone());
        }
        let all = cx.select_all(SelectOptions::by_name_or_all(std::slice::from_ref(kind)))?;
        let matching: Vec<_> =
            all.items.iter().filter(|item| item.name.starts_with(prefix)).collect();
        if matching.is_empty() {
            return Err(missing.clone());
        }
        let errors = cx
            .for_each(&matching, |cx, item| describe(cx, item).and_then(|text| cx.println(text)))?;
        return crate::error::aggregate_errors(errors);
    }
    if selection.items.is_empty() && selection.errors.is_empty() {
        get::print_no_resources(cx, true);
    }
    cx.for_each_selected_object(&selection, |cx, item| {
        let text = describe(cx, item)?;
        cx.print(if selection.is_first(item) { text } else { format!("\n\n{text}") })
    })
}

fn describe(cx: &mut Context<'_>, item: &ResourceInfo) -> Result<String> {
    let kind = qualified_name(&item.resource.kind, &item.resource.group);
    let entry = DESCRIBERS.iter().find(|(name, ..)| *name == kind);
    let (describer, has_events) =
        entry.map_or((describe_generic as Describer, EVENTS), |(_, f, events)| (*f, *events));
    let mut text = describer(cx, &item.object)?;
    if has_events && !cx.args.is_flag_disabled("show-events") {
        text += &describe_events(cx, &item.object)?;
    }
    Ok(tab_writer::align_description(&escape_terminal(&text)))
}

fn describe_events(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let (name, namespace, kind) = (object.name(), object.namespace(), object.str_at("kind"));
    let mut uids = vec![
        object.annotation("kubernetes.io/config.mirror").unwrap_or(object.str_at("metadata.uid")),
    ];
    // In Events, the kubelet uses its node's name in place of the node's UID.
    uids.extend((kind == "Node" && uids[0] != name).then_some(name));
    let (path, mut events) =
        (resource_discovery::resource_path("v1", "events", namespace, ""), Vec::new());
    for uid in uids {
        let terms = [("name", name), ("namespace", namespace), ("kind", kind), ("uid", uid)];
        let terms = terms.iter().filter(|(key, value)| *key != "uid" || !value.is_empty());
        let fields = crate::go_formatting::join(
            terms.map(|(key, value)| format!("involvedObject.{key}={value}")),
            ",",
        );
        events.extend(cx.list(&path, "", &fields).catch_failure()?.unwrap_or_default());
    }
    if events.is_empty() {
        return Ok("Events:\t<none>\n".to_owned());
    }
    events.stable_sort_by_key(|event| event.display_at("lastTimestamp"));
    let mut text = "Events:\n  Type\tReason\tAge\tFrom\tMessage\n  \
                    ----\t------\t----\t----\t-------\n"
        .to_owned();
    for event in &events {
        let source =
            non_empty_or(event.str_at("source.component"), event.str_at("reportingComponent"));
        let (age, message) =
            (events::format_interval(event, cx.now_nanos), event.str_at("message").trim());
        text += &format!(
            "  {}\t{}\t{age}\t{source}\t{message}\n",
            event.str_at("type"),
            event.str_at("reason")
        );
    }
    Ok(text)
}

fn describe_generic(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let mut rest = object.clone();
    for key in ["managedFields", "name", "namespace", "labels", "annotations"] {
        rest.remove("metadata", key);
    }
    Ok(fill_template(object, METADATA) + &format_unstructured(&rest, ""))
}

fn format_unstructured(value: &Value, indent: &str) -> String {
    let child_indent = format!("{indent}  ");
    let field = |(key, field): (&String, &Value)| match field {
        Value::Object(_) => {
            format!("{indent}{}:\n{}", field_title(key), format_unstructured(field, &child_indent))
        }
        Value::Array(items) => {
            let lines: String =
                items.iter().map(|item| format_unstructured(item, &child_indent)).collect();
            format!("{indent}{}:\n{lines}", field_title(key))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {
            format!("{indent}{}:\t{}\n", field_title(key), go_format(field))
        }
    };
    match value.as_object() {
        Some(fields) => fields.iter().map(field).collect(),
        None => format!("{indent}{}\n", go_format(value)),
    }
}

/// Turns `apiVersion` into `API Version`.
fn field_title(key: &str) -> String {
    let chars: Vec<char> = key.chars().collect();
    if chars.iter().any(|c| !c.is_alphabetic() && *c != '-') {
        return key.to_owned();
    }
    let mut spaced = String::new();
    for (index, c) in chars.iter().enumerate() {
        let previous = index.checked_sub(1).map(|index| chars[index]);
        let starts_word = previous.is_some_and(|previous| {
            let next_is_lower = chars.get(index + 1).is_some_and(|next| next.is_lowercase());
            (previous == '-') != (*c == '-')
                || c.is_uppercase() && (previous.is_lowercase() || next_is_lower)
        });
        spaced.extend(starts_word.then_some(' ').into_iter().chain([*c]));
    }
    let word = |word: &str| match word.to_uppercase() {
        upper if ["API", "URL", "UID", "OSB", "GUID"].contains(&upper.as_str()) => upper,
        upper => upper.chars().take(1).chain(word.chars().skip(1)).collect(),
    };
    crate::go_formatting::join(spaced.split(' ').map(word), " ")
}
