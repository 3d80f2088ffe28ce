//! The checks of the `baseline` level, which `restricted` includes.
//!
//! Source: kubernetes/pod-security-admission:policy/check_*.go.

use serde_json::Value;

use crate::api::validation::security_annotations::{APP_ARMOR, SECCOMP_CONTAINER, SECCOMP_POD};
use crate::kernel::OrderedSet;

use super::check_helpers::{Subject, containers, context, list, plural, quoted, setters, text};
use super::{Broken, Check, NEVER};

/// Capabilities that every container has anyway.
const USUAL_CAPABILITIES: [&str; 13] = [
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

/// Types of SELinux that bind a container as usual, each with the version since which it does.
const USUAL_SELINUX: [(&str, u32); 5] = [
    ("", 0),
    ("container_t", 0),
    ("container_init_t", 0),
    ("container_kvm_t", 0),
    ("container_engine_t", 31),
];

/// Kernel settings that concern nobody but the pod, each with the version since which it is known.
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

/// Since when a field names the seccomp profile.
const SECCOMP_FIELD: u32 = 19;

/// The rules, by upstream's names and in their order.
pub(super) const CHECKS: &[Check] = &[
    Check { id: "appArmorProfile", since: 0, until: NEVER, rule: app_armor },
    Check { id: "capabilities_baseline", since: 0, until: 22, rule: capabilities },
    Check { id: "hostNamespaces", since: 0, until: NEVER, rule: host_namespaces },
    Check { id: "hostPathVolumes", since: 0, until: 0, rule: host_paths },
    Check { id: "hostPorts", since: 0, until: NEVER, rule: host_ports },
    Check { id: "hostProbesAndHostLifecycle", since: 34, until: NEVER, rule: other_hosts },
    Check { id: "privileged", since: 0, until: NEVER, rule: privileged },
    Check { id: "procMount", since: 0, until: 35, rule: foreign_proc },
    Check { id: "seLinuxOptions", since: 0, until: NEVER, rule: selinux },
    Check { id: "seccompProfile_baseline", since: 0, until: SECCOMP_FIELD, rule: seccomp },
    Check { id: "sysctls", since: 0, until: NEVER, rule: sysctls },
    Check { id: "windowsHostProcess", since: 0, until: NEVER, rule: host_process },
];

/// Whether a list has a word in a version.
fn knows(words: &[(&str, u32)], word: &str, minor: u32) -> bool {
    words.iter().any(|(own, since)| *own == word && *since <= minor)
}

fn app_armor(pod: &Subject<'_>) -> Broken {
    let is_usual = |profile: &str| {
        ["", "runtime/default"].contains(&profile) || profile.starts_with("localhost/")
    };
    let noted =
        pod.annotations().filter(|(name, own)| name.starts_with(APP_ARMOR) && !is_usual(own));
    let noted: OrderedSet<String> = noted.map(|(name, own)| format!("{name}={own:?}")).collect();
    let (who, kinds) = pod.unconfined("appArmorProfile");
    let annotations = plural(noted.len(), "annotation", "annotations").to_owned();
    let who = who.into_iter().chain((!noted.is_empty()).then_some(annotations));
    let who = who.collect::<Vec<_>>().join(" and ");
    let values: Vec<String> = kinds.into_iter().map(str::to_owned).chain(noted).collect();
    let reason = plural(values.len(), "forbidden AppArmor profile", "forbidden AppArmor profiles");
    let detail = || format!("{who} must not set AppArmor profile type to {}", quoted(&values));
    (!who.is_empty()).then(|| (reason, detail()))
}

fn capabilities(pod: &Subject<'_>) -> Broken {
    Some(("non-default capabilities", pod.added_capabilities(&USUAL_CAPABILITIES)?))
}

fn host_namespaces(pod: &Subject<'_>) -> Broken {
    let fields = ["hostNetwork", "hostPID", "hostIPC"].into_iter();
    let shared = fields.filter(|field| pod.spec.get(*field) == Some(&Value::Bool(true)));
    let shared: Vec<String> = shared.map(|field| format!("{field}=true")).collect();
    (!shared.is_empty()).then(|| ("host namespaces", shared.join(", ")))
}

fn host_paths(pod: &Subject<'_>) -> Broken {
    let is_path = |own: &&Value| own.get("hostPath").is_some_and(|own| !own.is_null());
    let volumes = list(pod.spec, "volumes").filter(is_path);
    let names: Vec<&str> = volumes.map(|own| text(own, "name")).collect();
    let what = plural(names.len(), "volume", "volumes");
    (!names.is_empty()).then(|| ("hostPath volumes", format!("{what} {}", quoted(&names))))
}

fn host_ports(pod: &Subject<'_>) -> Broken {
    let (names, ports) = pod.find(|own| {
        let ports = list(own, "ports").filter_map(|port| port.get("hostPort")?.as_i64());
        // Upstream sorts them as texts.
        ports.filter(|port| *port != 0).map(|port| port.to_string()).collect::<Vec<_>>()
    });
    let (uses, what) =
        (plural(names.len(), "uses", "use"), plural(ports.len(), "hostPort", "hostPorts"));
    let ports: Vec<String> = ports.into_iter().collect();
    Some(("hostPort", format!("{} {uses} {what} {}", containers(&names)?, ports.join(", "))))
}

/// Probes and hooks that ask another host than the pod.
fn other_hosts(pod: &Subject<'_>) -> Broken {
    let (names, hosts) = pod.find(asked_hosts);
    // Here alone upstream sorts the containers, and names each once.
    let names: OrderedSet<&str> = names.into_iter().collect();
    let names: Vec<&str> = names.into_iter().collect();
    let reason = "probe or lifecycle host";
    let uses = plural(names.len(), "uses", "use");
    let what = plural(hosts.len(), reason, "probe or lifecycle hosts");
    Some((reason, format!("{} {uses} {what} {}", containers(&names)?, quoted(&hosts))))
}

fn asked_hosts(container: &Value) -> Vec<&str> {
    let handlers = [
        "livenessProbe",
        "readinessProbe",
        "startupProbe",
        "lifecycle/postStart",
        "lifecycle/preStop",
    ];
    let asked = handlers.into_iter().flat_map(|handler| {
        ["httpGet", "tcpSocket"].map(|how| container.pointer(&format!("/{handler}/{how}/host")))
    });
    asked.flatten().filter_map(Value::as_str).filter(|host| !host.is_empty()).collect()
}

fn privileged(pod: &Subject<'_>) -> Broken {
    let names = pod.named(|own| context(own, "privileged") == Some(&Value::Bool(true)));
    let who = containers(&names)?;
    Some(("privileged", format!("{who} must not set securityContext.privileged=true")))
}

fn foreign_proc(pod: &Subject<'_>) -> Broken {
    if pod.has_own_users() { None } else { open_proc(pod) }
}

/// The same for pods with users of their own, too.
pub(super) fn open_proc(pod: &Subject<'_>) -> Broken {
    let (names, mounts) = pod.find(|own| {
        context(own, "procMount").and_then(Value::as_str).filter(|mount| *mount != "Default")
    });
    let (who, mounts) = (containers(&names)?, quoted(&mounts));
    Some(("procMount", format!("{who} must not set securityContext.procMount to {mounts}")))
}

fn selinux(pod: &Subject<'_>) -> Broken {
    const FIELD: &str = "seLinuxOptions";
    let is_usual = |kind: &str| knows(&USUAL_SELINUX, kind, pod.minor);
    let is_wrong = |own: &Value| {
        context(own, FIELD).is_some_and(|own| {
            !is_usual(text(own, "type"))
                || !text(own, "user").is_empty()
                || !text(own, "role").is_empty()
        })
    };
    let who = setters(is_wrong(pod.spec), &pod.named(is_wrong))?;
    let kinds = pod.contexts(FIELD).map(|own| text(own, "type"));
    let kinds: OrderedSet<&str> = kinds.filter(|kind| !is_usual(kind)).collect();
    let mut wrong = Vec::new();
    if !kinds.is_empty() {
        wrong.push(format!("{} {}", plural(kinds.len(), "type", "types"), quoted(&kinds)));
    }
    for field in ["user", "role"] {
        if pod.contexts(FIELD).any(|own| !text(own, field).is_empty()) {
            wrong.push(format!("{field} may not be set"));
        }
    }
    let wrong = wrong.join("; ");
    Some((FIELD, format!("{who} set forbidden securityContext.seLinuxOptions: {wrong}")))
}

/// Before there was a field, annotations named the profile.
fn seccomp(pod: &Subject<'_>) -> Broken {
    if pod.minor >= SECCOMP_FIELD {
        return open_seccomp(pod);
    }
    let is_usual = |profile: &str| {
        ["runtime/default", "docker/default"].contains(&profile)
            || profile.starts_with("localhost/")
    };
    let names = pod.named(|_| true);
    let is_meant = |note: &str| {
        note == SECCOMP_POD
            || note.strip_prefix(SECCOMP_CONTAINER).is_some_and(|own| names.contains(&own))
    };
    let noted = pod.annotations().filter(|(name, own)| is_meant(name) && !is_usual(own));
    let noted: OrderedSet<String> = noted.map(|(name, own)| format!("{name}={own:?}")).collect();
    let noted: Vec<String> = noted.into_iter().collect();
    let what = plural(noted.len(), "annotation", "annotations");
    let detail = || format!("forbidden {what} {}", noted.join(", "));
    (!noted.is_empty()).then(|| ("seccompProfile", detail()))
}

pub(super) fn open_seccomp(pod: &Subject<'_>) -> Broken {
    let (who, kinds) = pod.unconfined("seccompProfile");
    let (who, kinds) = (who?, quoted(&kinds));
    let detail = format!("{who} must not set securityContext.seccompProfile.type to {kinds}");
    Some(("seccompProfile", detail))
}

fn sysctls(pod: &Subject<'_>) -> Broken {
    let all = context(pod.spec, "sysctls").and_then(Value::as_array).into_iter().flatten();
    let names = all.map(|own| text(own, "name"));
    let names: Vec<&str> = names.filter(|own| !knows(&SAFE_SYSCTLS, own, pod.minor)).collect();
    (!names.is_empty()).then(|| ("forbidden sysctls", names.join(", ")))
}

fn host_process(pod: &Subject<'_>) -> Broken {
    let is_host = |own: &Value| {
        let options = context(own, "windowsOptions");
        options.and_then(|own| own.get("hostProcess")) == Some(&Value::Bool(true))
    };
    let who = setters(is_host(pod.spec), &pod.named(is_host))?;
    let detail = format!("{who} must not set securityContext.windowsOptions.hostProcess=true");
    Some(("hostProcess", detail))
}
