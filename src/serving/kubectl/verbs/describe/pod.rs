//! Formats pods and pod templates for `kubectl describe`.

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::Result;
use crate::go_formatting::join;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, NAME_AND_NAMESPACE, fill_template, fill_template_per_item,
    format_column, format_controlled_by, format_list_section, format_phase,
};
use crate::verbs::describe::{container, storage};

pub(super) fn describe_pod(cx: &mut Context<'_>, pod: &Value) -> Result<String> {
    let spec = &pod["spec"];
    let mut text = fill_template(pod, NAME_AND_NAMESPACE);
    text += &fill_template(
        spec,
        "?Priority:\t{priority}\n?Priority Class Name:\t{priorityClassName}\n?Runtime Class \
         Name:\t{runtimeClassName}\n?Service Account:\t{serviceAccountName}\n",
    );
    text += &fill_template(
        pod,
        if spec.has_value_at("nodeName") {
            "Node:\t{spec.nodeName}/{status.hostIP}\n"
        } else {
            "Node:\t<none>\n"
        },
    );
    text += &(fill_template(pod, "?Start Time:\t{status.startTime:time}\n")
        + &fill_template(pod, LABELS_AND_ANNOTATIONS));
    let phase = format_phase(pod, cx.now_nanos);
    text += &format!("Status:\t{phase}\n");
    if phase.starts_with("Terminating") {
        text += &fill_template(
            pod,
            "Termination Grace Period:\t{metadata.deletionGracePeriodSeconds|0}s\n",
        );
    }
    text += &fill_template(
        pod,
        "?Reason:\t{status.reason}\n?Message:\t{status.message}\n?SeccompProfile:\t{spec.\
         securityContext.seccompProfile.type}\n?LocalhostProfile:\t{spec.securityContext.\
         seccompProfile.localhostProfile}\nIP:\t{status.podIP}\n",
    );
    text += if pod.array_at("status.podIPs").is_empty() { "IPs:\t<none>\n" } else { "IPs:\n" };
    text += &(fill_template_per_item(pod, "status.podIPs", "  IP:\t{ip}\n")
        + &format_controlled_by(pod));
    text += &fill_template(
        pod,
        "?NominatedNodeName:\t{status.nominatedNodeName}\n?{spec.resources:if}Resources:\n",
    );
    text += &container::format_resources(&spec["resources"], "  ");
    text += &format_containers(spec, pod);
    text += &fill_template(
        spec,
        "?{readinessGates:if}Readiness Gates:\n?{readinessGates:if}  Type\tStatus\n",
    );
    for gate in spec.array_at("readinessGates") {
        let condition =
            pod.array_at("status.conditions").iter().find(|c| c["type"] == gate["conditionType"]);
        text += &format!(
            "  {} \t{} \n",
            gate.str_at("conditionType"),
            condition.map_or("<none>", |c| c.str_at("status"))
        );
    }
    text += &format_list_section(
        pod,
        "status.conditions",
        "Conditions:\n  Type\tStatus\n",
        "  {type} \t{status} \n",
    );
    text += &format_volumes(spec, "");
    text += &fill_template(
        pod,
        "QoS Class:\t{status.qosClass|BestEffort}\nNode-Selectors:\t{spec.nodeSelector:labels}\n",
    );
    Ok(text + &format_tolerations(spec, "") + &format_spread_constraints(spec, ""))
}

/// The tab-separated description of a pod template.
pub(in crate::verbs) fn describe_pod_template(template: &Value) -> String {
    let spec = &template["spec"];
    let mut text = fill_template(
        template,
        "Pod Template:\n  Labels:\t{metadata.labels:labels}\n?  \
         Annotations:\t{metadata.annotations:annotations}\n?  Service \
         Account:\t{spec.serviceAccountName}\n",
    );
    text += &(format_containers(spec, &Value::Null)
        + &format_volumes(spec, "  ")
        + &format_spread_constraints(spec, "  "));
    text += &fill_template(
        spec,
        "?  Priority Class Name:\t{priorityClassName}\n  Node-Selectors:\t{nodeSelector:labels}\n",
    );
    text + &format_tolerations(spec, "  ")
}

fn format_containers(spec: &Value, pod: &Value) -> String {
    let lists = [
        ("Init Containers", "initContainers", "status.initContainerStatuses"),
        ("Containers", "containers", "status.containerStatuses"),
        ("Ephemeral Containers", "ephemeralContainers", "status.ephemeralContainerStatuses"),
    ];
    let present = lists
        .into_iter()
        .filter(|(_, key, _)| *key == "containers" || !spec.array_at(key).is_empty());
    present
        .map(|(title, key, statuses)| {
            container::describe_containers(title, spec.array_at(key), pod.array_at(statuses), pod)
        })
        .collect()
}

fn format_volumes(spec: &Value, indent: &str) -> String {
    if spec.array_at("volumes").is_empty() {
        return format!("{indent}Volumes:\t<none>\n");
    }
    let name_indent = if indent.is_empty() { "  " } else { "   " };
    let volume = |volume: &Value| {
        format!(
            "{name_indent}{}:\n{}",
            volume.str_at("name"),
            storage::format_volume_source(volume)
        )
    };
    format!("{indent}Volumes:\n{}", spec.array_at("volumes").iter().map(volume).collect::<String>())
}

fn format_tolerations(spec: &Value, indent: &str) -> String {
    let mut tolerations: Vec<&Value> = spec.array_at("tolerations").iter().collect();
    tolerations.stable_sort_by_key(|toleration| toleration.str_at("key"));
    let line = |toleration: &Value| {
        let mut text = ["{key}", "?={value}", "?:{effect}"]
            .map(|part| fill_template(toleration, part))
            .concat();
        if toleration["operator"] == "Exists" && toleration.str_at("value").is_empty() {
            text += if text.is_empty() { "op=Exists" } else { " op=Exists" };
        }
        text + &fill_template(toleration, "? for {tolerationSeconds}s")
    };
    format!("{indent}Tolerations:\t{}\n", format_column(tolerations.into_iter().map(line)))
}

fn format_spread_constraints(spec: &Value, indent: &str) -> String {
    let mut constraints: Vec<&Value> = spec.array_at("topologySpreadConstraints").iter().collect();
    if constraints.is_empty() {
        return String::new();
    }
    constraints.stable_sort_by_key(|constraint| constraint.str_at("topologyKey"));
    let line = |constraint: &Value| {
        fill_template(
            constraint,
            "{topologyKey}:{whenUnsatisfiable} when max skew {maxSkew} is exceeded",
        ) + &fill_template(constraint, "? for selector {labelSelector:selector}")
    };
    format!(
        "{indent}Topology Spread Constraints:\t{}\n",
        join(constraints.into_iter().map(line), &format!("\n{indent}\t"))
    )
}
