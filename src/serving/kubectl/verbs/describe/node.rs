//! Formats `kubectl describe` output for a node, including the resource requests and limits of its pods.

use std::collections::BTreeSet;

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt};
use crate::go_formatting::{format_age, join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;
use crate::quantity::{Quantity, QuantityExt};
use crate::resource_discovery;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, NAME, fill_template, fill_template_per_item, format_column,
    format_list_section, format_map_section,
};

const SYSTEM_INFO: &str = "System Info:\n  Machine ID:\t{machineID}\n  System \
                           UUID:\t{systemUUID}\n  Boot ID:\t{bootID}\n  Kernel \
                           Version:\t{kernelVersion}\n  OS Image:\t{osImage}\n  Operating \
                           System:\t{operatingSystem}\n  Architecture:\t{architecture}\n  \
                           Container Runtime Version:\t{containerRuntimeVersion}\n  Kubelet \
                           Version:\t{kubeletVersion}\n  Kube-Proxy Version:\t{kubeProxyVersion}\n";

const LEASE: &str = "Lease:\n  HolderIdentity:\t{holderIdentity|<unset>}\n  \
                     AcquireTime:\t{acquireTime:time|<unset>}\n  \
                     RenewTime:\t{renewTime:time|<unset>}\n";

pub(super) fn describe_node(cx: &mut Context<'_>, node: &Value) -> Result<String> {
    let fields =
        format!("spec.nodeName={},status.phase!=Succeeded,status.phase!=Failed", node.name());
    let pods = cx.list("/api/v1/pods", "", &fields).catch_failure()?;
    let lease = cx
        .get(&resource_discovery::resource_path(
            "coordination.k8s.io/v1",
            "leases",
            "kube-node-lease",
            node.name(),
        ))
        .catch_failure()?;
    let role = |(key, value)| {
        if key == "kubernetes.io/role" {
            Some(value)
        } else {
            str::strip_prefix(key, "node-role.kubernetes.io/")
        }
    };
    let roles: BTreeSet<&str> = node
        .string_entries_at("metadata.labels")
        .into_iter()
        .filter_map(role)
        .filter(|role| !role.is_empty())
        .collect();
    let mut taints: Vec<&Value> = node.array_at("spec.taints").iter().collect();
    taints.stable_sort_by_key(|taint| (taint.str_at("effect"), taint.str_at("key")));
    let taints = format_column(taints.into_iter().map(|taint| {
        ["{key}", "?={value}", ":{effect}"].map(|part| fill_template(taint, part)).concat()
    }));
    let mut text = format!(
        "{}Roles:\t{}\n{}",
        fill_template(node, NAME),
        non_empty_or(&join(roles, ","), "<none>"),
        fill_template(node, LABELS_AND_ANNOTATIONS)
    );
    text += &fill_template(node, "CreationTimestamp:\t{metadata.creationTimestamp:time}\n");
    text += &format!("Taints:\t{taints}\nUnschedulable:\t{}\n", node.is_true("spec.unschedulable"));
    text += &lease.map_or_else(
        |error| format!("Lease:\tFailed to get lease: {error}\n"),
        |lease| fill_template(&lease["spec"], LEASE),
    );
    text += &format_list_section(
        node,
        "status.conditions",
        "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t-----------------\t------------------\t------\t-------\n",
        "  {type} \t{status} \t{lastHeartbeatTime:time} \t{lastTransitionTime:time} \t{reason} \
         \t{message}\n",
    );
    text += &format!(
        "Addresses:\n{}",
        fill_template_per_item(node, "status.addresses", "  {type}:\t{address}\n")
    );
    text += &(format_map_section(node.value_at("status.capacity"), "", "Capacity")
        + &format_map_section(node.value_at("status.allocatable"), "", "Allocatable"));
    text += &fill_template(node.value_at("status.nodeInfo"), SYSTEM_INFO);
    text += &fill_template(
        &node["spec"],
        "?PodCIDR:\t{podCIDR}\n?PodCIDRs:\t{podCIDRs:commas}\n?ProviderID:\t{providerID}\n",
    );
    match pods {
        Ok(pods) => Ok(text + &format_allocated_resources(node, &pods, cx.now_nanos)),
        Err(error) if error.status_code() == 403 => Ok(text + "Pods:\tnot authorized\n"),
        Err(error) => Err(error),
    }
}

/// A pod's effective request or limit: the larger of the running total and the peak during initialization.
fn effective_pod_resource(pod: &Value, list: &str, resource: &str) -> Quantity {
    let amount = |container: &Value| {
        Quantity::parse_or_zero(container["resources"][list][resource].str_at(""))
    };
    let mut running = pod
        .array_at("spec.containers")
        .iter()
        .map(amount)
        .fold(Quantity::default(), Quantity::plus);
    let (mut sidecars, mut peak) = (Quantity::default(), Quantity::default());
    for container in pod.array_at("spec.initContainers") {
        let with_sidecars = amount(container).plus(sidecars);
        if container["restartPolicy"] == "Always" {
            (running, sidecars) = (running.plus(amount(container)), with_sidecars);
        }
        peak = std::cmp::max_by_key(with_sidecars, peak, |quantity| quantity.nano);
    }
    match std::cmp::max_by_key(peak, running, |quantity| quantity.nano) {
        total if list == "limits" && total.nano == 0 => total,
        total => {
            total.plus(Quantity::parse_or_zero(pod.value_at("spec.overhead")[resource].str_at("")))
        }
    }
}

fn format_allocated_resources(node: &Value, pods: &[Value], now_nanos: i64) -> String {
    let allocatable = node.value_at(if node.has_value_at("status.allocatable") {
        "status.allocatable"
    } else {
        "status.capacity"
    });
    let cells = |pods: &[Value], resource: &str, with_share: bool| {
        let cell = |list| {
            let total = pods
                .iter()
                .map(|pod| effective_pod_resource(pod, list, resource))
                .fold(Quantity::default(), Quantity::plus);
            let share = total.percent_of(Quantity::parse_or_zero(allocatable[resource].str_at("")));
            if with_share { format!("{total} ({share}%)") } else { total.to_string() }
        };
        ["requests", "limits"].map(cell).join("\t")
    };
    let mut text = format!(
        "Non-terminated Pods:\t({} in total)\n  Namespace\tName\t\tCPU Requests\tCPU \
         Limits\tMemory Requests\tMemory Limits\tAge\n  \
         ---------\t----\t\t------------\t----------\t---------------\t-------------\t---\n",
        pods.len()
    );
    for pod in pods {
        let [cpu, memory] =
            ["cpu", "memory"].map(|resource| cells(std::slice::from_ref(pod), resource, true));
        let age = format_age(pod.str_at("metadata.creationTimestamp"), now_nanos);
        text += &format!("  {}\t{}\t\t{cpu}\t{memory}\t{age}\n", pod.namespace(), pod.name());
    }
    text += "Allocated resources:\n  (Total limits may be over 100 percent, i.e., \
             overcommitted.)\n  Resource\tRequests\tLimits\n  --------\t--------\t------\n";
    let standard = ["cpu", "memory", "ephemeral-storage"];
    let others = allocatable
        .string_entries_at("")
        .into_iter()
        .map(|(name, _)| name)
        .filter(|name| *name != "pods" && !standard.contains(name));
    let (huge_pages, extended): (Vec<_>, Vec<_>) =
        others.partition(|name| name.starts_with("hugepages-"));
    for resource in standard.iter().chain(&huge_pages).chain(&extended) {
        text += &format!("  {resource}\t{}\n", cells(pods, resource, !extended.contains(resource)));
    }
    text
}
