//! The checks of the `baseline` level, which `restricted` includes.
//!
//! Source: kubernetes/pod-security-admission:policy/check_*.go.

use serde_json::Value;

use crate::api::validation::pods::security_annotations::{
    APP_ARMOR, SECCOMP_CONTAINER, SECCOMP_POD,
};
use crate::kernel::OrderedSet;

use super::check_helpers::{
    PodUnderCheck, format_containers, format_violators, join_quoted, list_field, pluralize,
    security_field, string_field,
};
use super::{CheckFailure, NEVER, PodSecurityCheck};

/// The capabilities that containers have by default.
const DEFAULT_CAPABILITIES: [&str; 13] = [
    "AUDIT_WRITE",
    "CHOWN",
    "DAC_OVERRIDE",
    "FOWNER",
    "FSETID",
    "KILL",
    "MKNOD",
    "NET_BIND_SERVICE",
    "SETFCAP",
    "SETGID",
    "SETPCAP",
    "SETUID",
    "SYS_CHROOT",
];

/// The allowed SELinux types, each with the minor version that first allows it.
const ALLOWED_SELINUX_TYPES: [(&str, u32); 5] = [
    ("", 0),
    ("container_t", 0),
    ("container_init_t", 0),
    ("container_kvm_t", 0),
    ("container_engine_t", 31),
];

/// The sysctls that affect only the pod, each with the minor version that first allows it.
const SAFE_SYSCTLS: [(&str, u32); 14] = [
    ("kernel.shm_rmid_forced", 0),
    ("net.ipv4.ip_local_port_range", 0),
    ("net.ipv4.tcp_syncookies", 0),
    ("net.ipv4.ping_group_range", 0),
    ("net.ipv4.ip_unprivileged_port_start", 0),
    ("net.ipv4.ip_local_reserved_ports", 27),
    ("net.ipv4.tcp_keepalive_time", 29),
    ("net.ipv4.tcp_fin_timeout", 29),
    ("net.ipv4.tcp_keepalive_intvl", 29),
    ("net.ipv4.tcp_keepalive_probes", 29),
    ("net.ipv4.tcp_rmem", 32),
    ("net.ipv4.tcp_wmem", 32),
    ("net.ipv4.tcp_slow_start_after_idle", 37),
    ("net.ipv4.tcp_notsent_lowat", 37),
];

/// The minor version that introduced the `seccompProfile` field.
const SECCOMP_FIELD_SINCE: u32 = 19;

/// The checks of the `baseline` level, with the same IDs and in the same order as in Kubernetes.
pub(super) const CHECKS: &[PodSecurityCheck] = &[
    PodSecurityCheck { id: "appArmorProfile", since: 0, until: NEVER, rule: check_app_armor },
    PodSecurityCheck { id: "capabilities_baseline", since: 0, until: 22, rule: check_capabilities },
    PodSecurityCheck { id: "hostNamespaces", since: 0, until: NEVER, rule: check_host_namespaces },
    PodSecurityCheck { id: "hostPathVolumes", since: 0, until: 0, rule: check_host_paths },
    PodSecurityCheck { id: "hostPorts", since: 0, until: NEVER, rule: check_host_ports },
    PodSecurityCheck {
        id: "hostProbesAndHostLifecycle",
        since: 34,
        until: NEVER,
        rule: check_probe_hosts,
    },
    PodSecurityCheck { id: "privileged", since: 0, until: NEVER, rule: check_privileged },
    PodSecurityCheck { id: "procMount", since: 0, until: 35, rule: check_proc_mount },
    PodSecurityCheck { id: "seLinuxOptions", since: 0, until: NEVER, rule: check_selinux },
    PodSecurityCheck {
        id: "seccompProfile_baseline",
        since: 0,
        until: SECCOMP_FIELD_SINCE,
        rule: check_seccomp,
    },
    PodSecurityCheck { id: "sysctls", since: 0, until: NEVER, rule: check_sysctls },
    PodSecurityCheck { id: "windowsHostProcess", since: 0, until: NEVER, rule: check_host_process },
];

fn is_allowed_in_version(allowed: &[(&str, u32)], value: &str, minor: u32) -> bool {
    allowed.iter().any(|(name, since)| *name == value && *since <= minor)
}

fn check_app_armor(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let is_allowed = |profile: &str| {
        ["", "runtime/default"].contains(&profile) || profile.starts_with("localhost/")
    };
    let forbidden =
        pod.annotations().filter(|(name, value)| name.starts_with(APP_ARMOR) && !is_allowed(value));
    let forbidden: OrderedSet<String> =
        forbidden.map(|(name, value)| format!("{name}={value:?}")).collect();
    let (culprits, kinds) = pod.unconfined_profiles("appArmorProfile");
    let annotations = pluralize(forbidden.len(), "annotation", "annotations").to_owned();
    let culprits = culprits.into_iter().chain((!forbidden.is_empty()).then_some(annotations));
    let culprits = culprits.collect::<Vec<_>>().join(" and ");
    let values: Vec<String> = kinds.into_iter().map(str::to_owned).chain(forbidden).collect();
    let reason =
        pluralize(values.len(), "forbidden AppArmor profile", "forbidden AppArmor profiles");
    let detail =
        || format!("{culprits} must not set AppArmor profile type to {}", join_quoted(&values));
    (!culprits.is_empty()).then(|| (reason, detail()))
}

fn check_capabilities(pod: &PodUnderCheck<'_>) -> CheckFailure {
    Some(("non-default capabilities", pod.describe_added_capabilities(&DEFAULT_CAPABILITIES)?))
}

fn check_host_namespaces(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let fields = ["hostNetwork", "hostPID", "hostIPC"].into_iter();
    let shared = fields.filter(|field| pod.spec.get(*field) == Some(&Value::Bool(true)));
    let shared: Vec<String> = shared.map(|field| format!("{field}=true")).collect();
    (!shared.is_empty()).then(|| ("host namespaces", shared.join(", ")))
}

fn check_host_paths(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let is_path = |volume: &&Value| volume.get("hostPath").is_some_and(|source| !source.is_null());
    let volumes = list_field(pod.spec, "volumes").filter(is_path);
    let names: Vec<&str> = volumes.map(|volume| string_field(volume, "name")).collect();
    let noun = pluralize(names.len(), "volume", "volumes");
    (!names.is_empty()).then(|| ("hostPath volumes", format!("{noun} {}", join_quoted(&names))))
}

fn check_host_ports(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let (names, ports) = pod.collect_from_containers(|container| {
        let ports =
            list_field(container, "ports").filter_map(|port| port.get("hostPort")?.as_i64());
        // Upstream sorts the ports as strings.
        ports.filter(|port| *port != 0).map(|port| port.to_string()).collect::<Vec<_>>()
    });
    let (uses, noun) =
        (pluralize(names.len(), "uses", "use"), pluralize(ports.len(), "hostPort", "hostPorts"));
    let ports: Vec<String> = ports.into_iter().collect();
    Some(("hostPort", format!("{} {uses} {noun} {}", format_containers(&names)?, ports.join(", "))))
}

/// Forbids probes and lifecycle hooks that target another host.
fn check_probe_hosts(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let (names, hosts) = pod.collect_from_containers(handler_hosts);
    // Upstream sorts and deduplicates container names only in this check.
    let names: OrderedSet<&str> = names.into_iter().collect();
    let names: Vec<&str> = names.into_iter().collect();
    let reason = "probe or lifecycle host";
    let uses = pluralize(names.len(), "uses", "use");
    let noun = pluralize(hosts.len(), reason, "probe or lifecycle hosts");
    Some((reason, format!("{} {uses} {noun} {}", format_containers(&names)?, join_quoted(&hosts))))
}

fn handler_hosts(container: &Value) -> Vec<&str> {
    let handlers = [
        "livenessProbe",
        "readinessProbe",
        "startupProbe",
        "lifecycle/postStart",
        "lifecycle/preStop",
    ];
    let hosts = handlers.into_iter().flat_map(|handler| {
        ["httpGet", "tcpSocket"]
            .map(|action| container.pointer(&format!("/{handler}/{action}/host")))
    });
    hosts.flatten().filter_map(Value::as_str).filter(|host| !host.is_empty()).collect()
}

fn check_privileged(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let names = pod.matching_container_names(|container| {
        security_field(container, "privileged") == Some(&Value::Bool(true))
    });
    let culprits = format_containers(&names)?;
    Some(("privileged", format!("{culprits} must not set securityContext.privileged=true")))
}

fn check_proc_mount(pod: &PodUnderCheck<'_>) -> CheckFailure {
    if pod.uses_user_namespace() { None } else { check_proc_mount_strict(pod) }
}

/// Checks `procMount` even for pods in a user namespace.
pub(super) fn check_proc_mount_strict(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let (names, mounts) = pod.collect_from_containers(|container| {
        security_field(container, "procMount")
            .and_then(Value::as_str)
            .filter(|mount| *mount != "Default")
    });
    let (culprits, mounts) = (format_containers(&names)?, join_quoted(&mounts));
    Some(("procMount", format!("{culprits} must not set securityContext.procMount to {mounts}")))
}

fn check_selinux(pod: &PodUnderCheck<'_>) -> CheckFailure {
    const FIELD: &str = "seLinuxOptions";
    let is_allowed = |kind: &str| is_allowed_in_version(&ALLOWED_SELINUX_TYPES, kind, pod.minor);
    let is_forbidden = |spec: &Value| {
        security_field(spec, FIELD).is_some_and(|options| {
            !is_allowed(string_field(options, "type"))
                || !string_field(options, "user").is_empty()
                || !string_field(options, "role").is_empty()
        })
    };
    let culprits =
        format_violators(is_forbidden(pod.spec), &pod.matching_container_names(is_forbidden))?;
    let kinds = pod.security_context_values(FIELD).map(|options| string_field(options, "type"));
    let kinds: OrderedSet<&str> = kinds.filter(|kind| !is_allowed(kind)).collect();
    let mut problems = Vec::new();
    if !kinds.is_empty() {
        problems.push(format!(
            "{} {}",
            pluralize(kinds.len(), "type", "types"),
            join_quoted(&kinds)
        ));
    }
    for field in ["user", "role"] {
        if pod
            .security_context_values(FIELD)
            .any(|options| !string_field(options, field).is_empty())
        {
            problems.push(format!("{field} may not be set"));
        }
    }
    let problems = problems.join("; ");
    Some((FIELD, format!("{culprits} set forbidden securityContext.seLinuxOptions: {problems}")))
}

/// Checks the seccomp profile, which older versions set through annotations.
fn check_seccomp(pod: &PodUnderCheck<'_>) -> CheckFailure {
    if pod.minor >= SECCOMP_FIELD_SINCE {
        return check_seccomp_field(pod);
    }
    let is_allowed = |profile: &str| {
        ["runtime/default", "docker/default"].contains(&profile)
            || profile.starts_with("localhost/")
    };
    let names = pod.matching_container_names(|_| true);
    let applies = |key: &str| {
        key == SECCOMP_POD
            || key.strip_prefix(SECCOMP_CONTAINER).is_some_and(|name| names.contains(&name))
    };
    let forbidden = pod.annotations().filter(|(name, value)| applies(name) && !is_allowed(value));
    let forbidden: OrderedSet<String> =
        forbidden.map(|(name, value)| format!("{name}={value:?}")).collect();
    let forbidden: Vec<String> = forbidden.into_iter().collect();
    let noun = pluralize(forbidden.len(), "annotation", "annotations");
    let detail = || format!("forbidden {noun} {}", forbidden.join(", "));
    (!forbidden.is_empty()).then(|| ("seccompProfile", detail()))
}

pub(super) fn check_seccomp_field(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let (culprits, kinds) = pod.unconfined_profiles("seccompProfile");
    let (culprits, kinds) = (culprits?, join_quoted(&kinds));
    let detail = format!("{culprits} must not set securityContext.seccompProfile.type to {kinds}");
    Some(("seccompProfile", detail))
}

fn check_sysctls(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let entries =
        security_field(pod.spec, "sysctls").and_then(Value::as_array).into_iter().flatten();
    let names = entries.map(|sysctl| string_field(sysctl, "name"));
    let names: Vec<&str> =
        names.filter(|name| !is_allowed_in_version(&SAFE_SYSCTLS, name, pod.minor)).collect();
    (!names.is_empty()).then(|| ("forbidden sysctls", names.join(", ")))
}

fn check_host_process(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let is_host = |spec: &Value| {
        let options = security_field(spec, "windowsOptions");
        options.and_then(|options| options.get("hostProcess")) == Some(&Value::Bool(true))
    };
    let culprits = format_violators(is_host(pod.spec), &pod.matching_container_names(is_host))?;
    let detail = format!("{culprits} must not set securityContext.windowsOptions.hostProcess=true");
    Some(("hostProcess", detail))
}
