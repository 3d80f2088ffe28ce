//! Selects the target pod and container for `logs`, `exec` and similar verbs.

use std::cmp::Reverse;

pub(super) use prova_apimachinery::kubectl_rules::{
    controller_reference, is_controlled_by, is_finished,
};
use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::{SECOND_NANOS, join, quote};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::{label_selector_text, resource_discovery};

const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

/// The path of the pod spec in an object of this kind.
pub(super) fn spec_path(kind: &str) -> Option<&'static str> {
    match kind {
        "Pod" => Some("spec"),
        "CronJob" => Some("spec.jobTemplate.spec.template.spec"),
        "Deployment"
        | "ReplicaSet"
        | "StatefulSet"
        | "DaemonSet"
        | "Job"
        | "ReplicationController" => Some("spec.template.spec"),
        _ => None,
    }
}

/// The name of the object's type in Go, which some of kubectl's errors show.
pub(super) fn go_type_name(object: &Value) -> String {
    format!(
        "*{}.{}",
        object.str_at("apiVersion").rsplit('/').next().unwrap_or_default(),
        object.str_at("kind")
    )
}

/// Converts a `POD` or `TYPE/NAME` argument to an operand for object selection.
pub(super) fn pod_operand(arg: &str) -> [String; 1] {
    [if arg.contains('/') { arg.to_owned() } else { format!("pods/{arg}") }]
}

pub(super) fn pod_path(pod: &Value) -> String {
    resource_discovery::resource_path("v1", "pods", pod.namespace(), pod.name())
}

/// Fetches the object specified as `POD` or `TYPE/NAME`.
pub(super) fn find_object(cx: &mut Context<'_>, target: &str) -> Result<Value> {
    let selection = cx.select_all(SelectOptions::by_name(&pod_operand(target)))?;
    Ok(selection.items.first().map(|item| item.object.clone()).unwrap_or_default())
}

/// Returns the object if it is a pod, or else the preferred pod of the workload or Service.
pub(super) fn first_pod(cx: &mut Context<'_>, object: &Value) -> Result<Value> {
    if object["kind"] == "Pod" {
        return Ok(object.clone());
    }
    Ok(find_pods(cx, object, "attach to", 60)?.swap_remove(0))
}

/// Returns the pod for `POD` or `TYPE/NAME`, and the name of the target container.
pub(super) fn find_container(
    cx: &mut Context<'_>,
    target: &str,
    action: &str,
) -> Result<(Value, String)> {
    let object = find_object(cx, target)?;
    let pod = first_pod(cx, &object)?;
    choose_container(cx, &pod, action).map(|container| (pod, container))
}

/// The value of `--container`, or the default container. Fails if the pod has finished.
pub(super) fn choose_container(cx: &mut Context<'_>, pod: &Value, action: &str) -> Result<String> {
    let (args, phase) = (cx.args, pod.str_at("status.phase"));
    if is_finished(pod) {
        return fail(format!(
            "cannot {action} a container in a completed pod; current phase is {phase}"
        ));
    }
    Ok(match args.get_str("container") {
        "" => default_container(cx, pod, args.is_flag_enabled("quiet")).to_owned(),
        name => name.to_owned(),
    })
}

/// The pods of a workload or Service, best candidate first. Waits until at least one exists.
///
/// Source: kubernetes/kubectl:pkg/util/podutils/podutils.go `ByLogging`.
pub(super) fn find_pods(
    cx: &mut Context<'_>,
    object: &Value,
    action: &str,
    timeout_seconds: i64,
) -> Result<Vec<Value>> {
    let (kind, go_type) = (object.str_at("kind"), go_type_name(object));
    let selector = label_selector_text::pod_selector(object);
    if kind == "Service" && selector.is_empty() {
        let name = object.name();
        return fail(format!(
            "cannot {action} {go_type}: invalid service '{name}': Service is defined without a \
             selector"
        ));
    } else if kind != "Service" && spec_path(kind) != Some("spec.template.spec") {
        return fail(format!("cannot {action} {go_type}: selector for {go_type} not implemented"));
    }
    let timeout =
        cx.args.duration_nanos("pod-running-timeout").unwrap_or(timeout_seconds * SECOND_NANOS);
    let deadline = cx.now_nanos.saturating_add(timeout);
    let path = resource_discovery::resource_path("v1", "pods", object.namespace(), "");
    let mut pods = cx.repeat_until_done((), |cx, ()| match cx.list(&path, &selector, "")? {
        pods if !pods.is_empty() => Ok(Some(pods)),
        _ if cx.now_nanos >= deadline => fail(super::wait::TIMED_OUT),
        _ => cx.sleep(1000).map(|()| None),
    })?;
    pods.stable_sort_by_key(|pod| {
        let phase = ["Running", "Unknown", "Pending"]
            .iter()
            .position(|phase| *phase == pod.str_at("status.phase"));
        let is_ready = |c: &&Value| c["type"] == "Ready" && c["status"] == "True";
        let ready_since = pod
            .array_at("status.conditions")
            .iter()
            .find(is_ready)
            .map(|c| c.display_at("lastTransitionTime"));
        let restarts =
            pod.array_at("status.containerStatuses").iter().map(|c| c.i64_at("restartCount")).max();
        let created = pod.display_at("metadata.creationTimestamp");
        (
            !pod.has_value_at("spec.nodeName"),
            phase.unwrap_or(0),
            ready_since.is_none(),
            ready_since,
            Reverse(restarts),
            created,
        )
    });
    Ok(pods)
}

/// The names of all containers, in the order in which they start.
pub(super) fn container_names(pod: &Value) -> Vec<&str> {
    let lists = ["initContainers", "containers", "ephemeralContainers"].into_iter();
    lists
        .flat_map(|list| pod["spec"].array_at(list))
        .map(|container| container.str_at("name"))
        .collect()
}

/// The container to use when none is named.
pub(super) fn default_container<'a>(
    cx: &mut Context<'_>,
    pod: &'a Value,
    is_quiet: bool,
) -> &'a str {
    let names = container_names(pod);
    match pod.annotation(DEFAULT_CONTAINER) {
        Some(name) if names.contains(&name) => return name,
        Some(name) => cx.eprintln(format!(
            "Default container name {} not found in pod {}",
            quote(name),
            pod.name()
        )),
        None => {}
    }
    let first = pod.value_at("spec.containers")[0].str_at("name");
    if names.len() > 1 && !is_quiet {
        let lists = [
            ("containers", ""),
            ("ephemeralContainers", " (ephem)"),
            ("initContainers", " (init)"),
        ];
        let names_list = lists.iter().flat_map(|(list, note)| {
            pod["spec"].array_at(list).iter().map(move |c| format!("{}{note}", c.str_at("name")))
        });
        cx.eprintln(format!(
            "Defaulted container {} out of: {}",
            quote(first),
            join(names_list, ", ")
        ));
    }
    first
}
