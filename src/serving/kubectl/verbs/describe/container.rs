//! Formats the containers of a pod or pod template for `kubectl describe`.

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::go_formatting::{join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;
use crate::quantity::{Quantity, QuantityExt};
use crate::verbs::describe::output_templates::{
    fill_template, format_list_section, format_map_section,
};

/// Describes a list of containers. `pod` is null for a pod template.
pub(super) fn describe_containers(
    title: &str,
    containers: &[Value],
    statuses: &[Value],
    pod: &Value,
) -> String {
    let (indent, name_indent) = if pod.is_null() { ("  ", "   ") } else { ("", "  ") };
    let mut text =
        format!("{indent}{title}:{}\n", if containers.is_empty() { " <none>" } else { "" });
    for container in containers {
        let status = statuses.iter().find(|status| status["name"] == container["name"]);
        let fill_status =
            |template| status.map(|status| fill_template(status, template)).unwrap_or_default();
        text += &format!("{name_indent}{}:\n", container.str_at("name"));
        text += &fill_status("    Container ID:\t{containerID}\n");
        text += &fill_template(container, "    Image:\t{image}\n");
        text += &fill_status("    Image ID:\t{imageID}\n");
        text += &format_ports(container, "Port", "{containerPort|0}/{protocol}");
        text += &format_ports(container, "Host Port", "{hostPort|0}/{protocol}");
        text += &fill_template(
            container,
            "?    SeccompProfile:\t{securityContext.seccompProfile.type}\n?      \
                 LocalhostProfile:\t{securityContext.seccompProfile.localhostProfile}\n?{command:\
                 if}    Command:\n?      {command:lines}\n?{args:if}    Args:\n?      \
                 {args:lines}\n",
        );
        if let Some(status) = status {
            text += &format_state("State", &status["state"]);
            if status.has_value_at("lastState.terminated") {
                text += &format_state("Last State", &status["lastState"]);
            }
        }
        text += &fill_status("    Ready:\t{ready:bool}\n    Restart Count:\t{restartCount|0}\n");
        text += &format_resources(&container["resources"], "    ");
        for (title, key) in [
            ("Liveness", "livenessProbe"),
            ("Readiness", "readinessProbe"),
            ("Startup", "startupProbe"),
        ] {
            if container.has_value_at(key) {
                text += &format!("    {title}:\t{}\n", format_probe(&container[key]));
            }
        }
        text += &format_env(container, pod);
        text += &format_mounts(container);
    }
    text
}

pub(super) fn format_resources(resources: &Value, indent: &str) -> String {
    format_map_section(&resources["limits"], indent, "Limits")
        + &format_map_section(&resources["requests"], indent, "Requests")
}

fn format_ports(container: &Value, title: &str, template: &str) -> String {
    let ports = container.array_at("ports");
    let texts = join(
        ports.iter().map(|port| fill_template(port, template) + &fill_template(port, "? ({name})")),
        ", ",
    );
    format!(
        "    {title}{}:\t{}\n",
        if ports.len() > 1 { "s" } else { "" },
        non_empty_or(&texts, "<none>")
    )
}

fn format_state(title: &str, state: &Value) -> String {
    let details = if state.has_value_at("running") {
        fill_template(&state["running"], "Running\n      Started:\t{startedAt:time}\n")
    } else if state.has_value_at("terminated") {
        fill_template(
            &state["terminated"],
            "Terminated\n?      Reason:\t{reason}\n?      Message:\t{message}\n      Exit Code:\t{exitCode|0}\n\
             ?      Signal:\t{signal}\n      Started:\t{startedAt:time}\n      Finished:\t{finishedAt:time}\n",
        )
    } else {
        fill_template(state, "Waiting\n?      Reason:\t{waiting.reason}\n")
    };
    format!("    {title}:\t{details}")
}

fn format_probe(probe: &Value) -> String {
    let action = if probe.has_value_at("exec") {
        fill_template(probe, "exec {exec.command|[]}")
    } else if probe.has_value_at("httpGet") {
        let (scheme, path) =
            (probe.str_at("httpGet.scheme").to_lowercase(), probe.str_at("httpGet.path"));
        let slash = if path.is_empty() || path.starts_with('/') { "" } else { "/" };
        let path = path.replace('?', "%3F").replace(' ', "%20");
        format!(
            "http-get {scheme}://{}{slash}{path}",
            fill_template(probe, "{httpGet.host}:{httpGet.port}")
        )
    } else if probe.has_value_at("tcpSocket") {
        fill_template(probe, "tcp-socket {tcpSocket.host}:{tcpSocket.port}")
    } else if probe.has_value_at("grpc") {
        fill_template(probe, "grpc <pod>:{grpc.port} {grpc.service}")
    } else {
        "unknown".to_owned()
    };
    let timing = " delay={initialDelaySeconds|0}s timeout={timeoutSeconds|0}s \
                  period={periodSeconds|0}s #success={successThreshold|0} \
                  #failure={failureThreshold|0}";
    action + &fill_template(probe, timing)
}

fn format_env(container: &Value, pod: &Value) -> String {
    let mut text = fill_template(container, "?{envFrom:if}    Environment Variables from:\n");
    for source in container.array_at("envFrom") {
        let (kind, key) = if source.has_value_at("secretRef") {
            ("Secret", "secretRef")
        } else {
            ("ConfigMap", "configMapRef")
        };
        let (name, prefix) =
            (source[key].str_at("name"), fill_template(source, "? with prefix '{prefix}'"));
        text += &format!(
            "      {name}\t{kind}{prefix}\tOptional: {}\n",
            source[key].is_true("optional")
        );
    }
    text += if container.array_at("env").is_empty() {
        "    Environment:\t<none>\n"
    } else {
        "    Environment:\n"
    };
    for variable in container.array_at("env") {
        let from = &variable["valueFrom"];
        let value = if from.has_value_at("fieldRef") {
            resolve_field_ref(pod, from.str_at("fieldRef.fieldPath"))
                + &fill_template(&from["fieldRef"], " ({apiVersion}:{fieldPath})")
        } else if from.has_value_at("resourceFieldRef") {
            resolve_resource_field_ref(container, &from["resourceFieldRef"])
        } else if from.has_value_at("secretKeyRef") {
            fill_template(
                &from["secretKeyRef"],
                "<set to the key '{key}' in secret '{name}'>\tOptional: {optional|false}",
            )
        } else if from.has_value_at("configMapKeyRef") {
            fill_template(
                &from["configMapKeyRef"],
                "<set to the key '{key}' of config map '{name}'>\tOptional: {optional|false}",
            )
        } else {
            variable.str_at("value").replace('\n', "\n      \t")
        };
        text += &format!("      {}:\t{value}\n", variable.str_at("name"));
    }
    text
}

/// kubectl resolves only these two fields.
fn resolve_field_ref(pod: &Value, path: &str) -> String {
    if ["metadata.name", "metadata.namespace"].contains(&path) {
        pod.display_at(path)
    } else {
        String::new()
    }
}

fn resolve_resource_field_ref(container: &Value, selector: &Value) -> String {
    let resource = selector.str_at("resource");
    let (list, name) = resource.split_once('.').unwrap_or_default();
    let amount = Quantity::parse_or_zero(container["resources"][list][name].str_at(""))
        .millis()
        .unsigned_abs();
    let divisor = Some(Quantity::parse_or_zero(selector.str_at("divisor")).millis().unsigned_abs())
        .filter(|d| *d > 0);
    match amount.div_ceil(divisor.unwrap_or(1000)) {
        0 if ["limits.cpu", "limits.memory"].contains(&resource) => {
            format!("node allocatable ({resource})")
        }
        value => format!("{value} ({resource})"),
    }
}

fn format_mounts(container: &Value) -> String {
    let mut mounts: Vec<&Value> = container.array_at("volumeMounts").iter().collect();
    mounts.stable_sort_by_key(|mount| mount.str_at("mountPath"));
    let none = if mounts.is_empty() { "\t<none>" } else { "" };
    let mut text = format!("    Mounts:{none}\n");
    for mount in mounts {
        let mode = if mount.is_true("readOnly") { "ro" } else { "rw" };
        text += &format!(
            "      {} ({mode}{})\n",
            fill_template(mount, "{mountPath} from {name}"),
            fill_template(mount, "?,path=\"{subPath}\"")
        );
    }
    text + &format_list_section(
        container,
        "volumeDevices",
        &format!("    Devices:{none}\n"),
        "      {devicePath} from {name}\n",
    )
}
