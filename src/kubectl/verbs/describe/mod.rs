//! `kubectl describe`: the list of describers, the generic one, and events.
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

use serde_json::Value;

use crate::context::Context;
use crate::error::{Catch, Result, fail};
use crate::go_formatting::{escape_terminal, or};
use crate::json_field_access::{Json, go_format};
use crate::object_selection::{Item, Select};
use crate::resource_discovery::{self, qualified};
use crate::tab_writer;
use crate::verbs::{FILES, Verb, events, get};

use output_templates::{HEAD, fill};
pub(super) use pod::template as template_text;
pub(super) use rbac::rule_rows;

pub(super) const VERB: Verb = Verb {
    name: "describe",
    aliases: &[],
    usage: "(TYPE [NAME_PREFIX | -l SELECTOR] | TYPE/NAME | -f FILE)",
    summary: "Show details of a resource or a group of resources",
    flags: &[FILES, "A/all-namespaces l/selector= show-events chunk-size=int"],
    run,
};

/// Returns tab-separated text.
type Describer = fn(&mut Context<'_>, &Value) -> Result<String>;

/// Whether a description ends with the object's events.
const EVENTS: bool = true;
const NO_EVENTS: bool = false;

const DESCRIBERS: &[(&str, Describer, bool)] = &[
    ("ClusterRole.rbac.authorization.k8s.io", rbac::role, NO_EVENTS),
    ("ClusterRoleBinding.rbac.authorization.k8s.io", rbac::binding, NO_EVENTS),
    ("ConfigMap", config_data::config_map, EVENTS),
    ("CronJob.batch", workload::cron_job, EVENTS),
    ("DaemonSet.apps", workload::daemon_set, EVENTS),
    ("Deployment.apps", workload::deployment, EVENTS),
    ("EndpointSlice.discovery.k8s.io", network::endpoint_slice, EVENTS),
    ("Endpoints", network::endpoints, EVENTS),
    ("HorizontalPodAutoscaler.autoscaling", workload::autoscaler, EVENTS),
    ("Ingress.networking.k8s.io", network::ingress, EVENTS),
    ("IngressClass.networking.k8s.io", network::ingress_class, EVENTS),
    ("Job.batch", workload::job, EVENTS),
    ("LimitRange", namespace::limit_range, NO_EVENTS),
    ("Namespace", namespace::namespace, NO_EVENTS),
    ("NetworkPolicy.networking.k8s.io", network::policy, NO_EVENTS),
    ("Node", node::node, EVENTS),
    ("PersistentVolume", storage::volume, EVENTS),
    ("PersistentVolumeClaim", storage::claim, EVENTS),
    ("Pod", pod::pod, EVENTS),
    ("PodDisruptionBudget.policy", workload::disruption_budget, EVENTS),
    ("PriorityClass.scheduling.k8s.io", priority_class::priority_class, EVENTS),
    ("ReplicaSet.apps", workload::replica_set, EVENTS),
    ("ReplicationController", workload::replica_set, EVENTS),
    ("ResourceQuota", namespace::quota, NO_EVENTS),
    ("Role.rbac.authorization.k8s.io", rbac::role, NO_EVENTS),
    ("RoleBinding.rbac.authorization.k8s.io", rbac::binding, NO_EVENTS),
    ("Secret", config_data::secret, NO_EVENTS),
    ("Service", network::service, EVENTS),
    ("ServiceAccount", rbac::service_account, EVENTS),
    ("StatefulSet.apps", workload::stateful_set, EVENTS),
    ("StorageClass.storage.k8s.io", storage::class, EVENTS),
];

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if args.operands.is_empty() && args.get("filename").is_none() {
        return fail(get::MISSING_TYPE.replace("VERB", "describe"));
    }
    let selection = cx.select(Select::listed(&args.operands))?;
    if let ([kind, prefix], [missing]) = (&args.operands[..], &selection.errors[..])
        && missing.code() == 404
        && !kind.contains(',')
    {
        if kind.contains('/') {
            return Err(missing.clone());
        }
        let all = cx.select_all(Select::listed(std::slice::from_ref(kind)))?;
        let matching: Vec<_> =
            all.items.iter().filter(|item| item.name.starts_with(prefix)).collect();
        if matching.is_empty() {
            return Err(missing.clone());
        }
        let errors =
            cx.each(&matching, |cx, item| describe(cx, item).and_then(|text| cx.say(text)))?;
        return crate::error::all_of(errors);
    }
    if selection.items.is_empty() && selection.errors.is_empty() {
        get::note_nothing_found(cx, true);
    }
    cx.visit(&selection, |cx, item| {
        let text = describe(cx, item)?;
        cx.print(if selection.is_first(item) { text } else { format!("\n\n{text}") })
    })
}

fn describe(cx: &mut Context<'_>, item: &Item) -> Result<String> {
    let kind = qualified(&item.resource.kind, &item.resource.group);
    let known = DESCRIBERS.iter().find(|(name, ..)| *name == kind);
    let (describer, has_events) =
        known.map_or((generic as Describer, EVENTS), |(_, f, events)| (*f, *events));
    let mut text = describer(cx, &item.object)?;
    if has_events && !cx.args.is_off("show-events") {
        text += &events(cx, &item.object)?;
    }
    Ok(tab_writer::description(&escape_terminal(&text)))
}

fn events(cx: &mut Context<'_>, object: &Value) -> Result<String> {
    let (name, namespace, kind) = (object.name(), object.namespace(), object.text("kind"));
    let mut uids = vec![
        object.annotation("kubernetes.io/config.mirror").unwrap_or(object.text("metadata.uid")),
    ];
    // The kubelet refers to its node with the name in place of the UID.
    uids.extend((kind == "Node" && uids[0] != name).then_some(name));
    let (path, mut events) = (resource_discovery::path("v1", "events", namespace, ""), Vec::new());
    for uid in uids {
        let terms = [("name", name), ("namespace", namespace), ("kind", kind), ("uid", uid)];
        let terms = terms.iter().filter(|(key, value)| *key != "uid" || !value.is_empty());
        let fields = crate::go_formatting::join(
            terms.map(|(key, value)| format!("involvedObject.{key}={value}")),
            ",",
        );
        events.extend(cx.list(&path, "", &fields).caught()?.unwrap_or_default());
    }
    if events.is_empty() {
        return Ok("Events:\t<none>\n".to_owned());
    }
    events.sort_by_cached_key(|event| event.shown("lastTimestamp"));
    let mut text = "Events:\n  Type\tReason\tAge\tFrom\tMessage\n  \
                    ----\t------\t----\t----\t-------\n"
        .to_owned();
    for event in &events {
        let source = or(event.text("source.component"), event.text("reportingComponent"));
        let (age, message) = (events::interval(event, cx.now_nanos), event.text("message").trim());
        text += &format!(
            "  {}\t{}\t{age}\t{source}\t{message}\n",
            event.text("type"),
            event.text("reason")
        );
    }
    Ok(text)
}

fn generic(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let mut rest = object.clone();
    for key in ["managedFields", "name", "namespace", "labels", "annotations"] {
        rest.remove("metadata", key);
    }
    Ok(fill(object, HEAD) + &outline(&rest, ""))
}

fn outline(value: &Value, indent: &str) -> String {
    let deeper = format!("{indent}  ");
    let field = |(key, field): (&String, &Value)| match field {
        Value::Object(_) => format!("{indent}{}:\n{}", title(key), outline(field, &deeper)),
        Value::Array(items) => {
            let lines: String = items.iter().map(|item| outline(item, &deeper)).collect();
            format!("{indent}{}:\n{lines}", title(key))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {
            format!("{indent}{}:\t{}\n", title(key), go_format(field))
        }
    };
    match value.as_object() {
        Some(fields) => fields.iter().map(field).collect(),
        None => format!("{indent}{}\n", go_format(value)),
    }
}

/// Turns `apiVersion` into `API Version`.
fn title(key: &str) -> String {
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
