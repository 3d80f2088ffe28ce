//! The description of a node, with the resources of its pods.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::context::Context;
use crate::error::{Catch, Result};
use crate::go_formatting::{age, join, or};
use crate::json_field_access::Json;
use crate::quantity::{Quantity, QuantityExt};
use crate::resource_discovery;
use crate::verbs::describe::output_templates::{
    MARKS, NAME, column, each, fill, map_section, section,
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

pub(super) fn node(cx: &mut Context<'_>, node: &Value) -> Result<String> {
    let fields =
        format!("spec.nodeName={},status.phase!=Succeeded,status.phase!=Failed", node.name());
    let pods = cx.list("/api/v1/pods", "", &fields).caught()?;
    let lease = cx
        .get(&resource_discovery::path(
            "coordination.k8s.io/v1",
            "leases",
            "kube-node-lease",
            node.name(),
        ))
        .caught()?;
    let role = |(key, value)| {
        if key == "kubernetes.io/role" {
            Some(value)
        } else {
            str::strip_prefix(key, "node-role.kubernetes.io/")
        }
    };
    let roles: BTreeSet<&str> = node
        .pairs("metadata.labels")
        .into_iter()
        .filter_map(role)
        .filter(|role| !role.is_empty())
        .collect();
    let mut taints: Vec<&Value> = node.list("spec.taints").iter().collect();
    taints.sort_by_key(|taint| (taint.text("effect"), taint.text("key")));
    let taints =
        column(taints.into_iter().map(|taint| {
            ["{key}", "?={value}", ":{effect}"].map(|part| fill(taint, part)).concat()
        }));
    let mut text = format!(
        "{}Roles:\t{}\n{}",
        fill(node, NAME),
        or(&join(roles, ","), "<none>"),
        fill(node, MARKS)
    );
    text += &fill(node, "CreationTimestamp:\t{metadata.creationTimestamp:time}\n");
    text += &format!("Taints:\t{taints}\nUnschedulable:\t{}\n", node.is_true("spec.unschedulable"));
    text += &lease.map_or_else(
        |error| format!("Lease:\tFailed to get lease: {error}\n"),
        |lease| fill(&lease["spec"], LEASE),
    );
    text += &section(
        node,
        "status.conditions",
        "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t-----------------\t------------------\t------\t-------\n",
        "  {type} \t{status} \t{lastHeartbeatTime:time} \t{lastTransitionTime:time} \t{reason} \
         \t{message}\n",
    );
    text += &format!("Addresses:\n{}", each(node, "status.addresses", "  {type}:\t{address}\n"));
    text += &(map_section(node.at("status.capacity"), "", "Capacity")
        + &map_section(node.at("status.allocatable"), "", "Allocatable"));
    text += &fill(node.at("status.nodeInfo"), SYSTEM_INFO);
    text += &fill(
        &node["spec"],
        "?PodCIDR:\t{podCIDR}\n?PodCIDRs:\t{podCIDRs:commas}\n?ProviderID:\t{providerID}\n",
    );
    match pods {
        Ok(pods) => Ok(text + &allocation(node, &pods, cx.now_nanos)),
        Err(error) if error.code() == 403 => Ok(text + "Pods:\tnot authorized\n"),
        Err(error) => Err(error),
    }
}

/// What a pod requests, or is limited to: the larger of its running and its starting containers.
fn pod_amount(pod: &Value, list: &str, resource: &str) -> Quantity {
    let amount = |container: &Value| Quantity::of(container["resources"][list][resource].text(""));
    let mut running =
        pod.list("spec.containers").iter().map(amount).fold(Quantity::default(), Quantity::plus);
    let (mut sidecars, mut peak) = (Quantity::default(), Quantity::default());
    for container in pod.list("spec.initContainers") {
        let with_sidecars = amount(container).plus(sidecars);
        if container["restartPolicy"] == "Always" {
            (running, sidecars) = (running.plus(amount(container)), with_sidecars);
        }
        peak = std::cmp::max_by_key(with_sidecars, peak, |quantity| quantity.nano);
    }
    match std::cmp::max_by_key(peak, running, |quantity| quantity.nano) {
        total if list == "limits" && total.nano == 0 => total,
        total => total.plus(Quantity::of(pod.at("spec.overhead")[resource].text(""))),
    }
}

fn allocation(node: &Value, pods: &[Value], now_nanos: i64) -> String {
    let allocatable = node.at(if node.has("status.allocatable") {
        "status.allocatable"
    } else {
        "status.capacity"
    });
    let cells = |pods: &[Value], resource: &str, with_share: bool| {
        let cell = |list| {
            let total = pods
                .iter()
                .map(|pod| pod_amount(pod, list, resource))
                .fold(Quantity::default(), Quantity::plus);
            let share = total.percent_of(Quantity::of(allocatable[resource].text("")));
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
        let age = age(pod.text("metadata.creationTimestamp"), now_nanos);
        text += &format!("  {}\t{}\t\t{cpu}\t{memory}\t{age}\n", pod.namespace(), pod.name());
    }
    text += "Allocated resources:\n  (Total limits may be over 100 percent, i.e., \
             overcommitted.)\n  Resource\tRequests\tLimits\n  --------\t--------\t------\n";
    let standard = ["cpu", "memory", "ephemeral-storage"];
    let others = allocatable
        .pairs("")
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
