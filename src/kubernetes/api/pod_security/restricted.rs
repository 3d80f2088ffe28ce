//! The additional checks of the `restricted` level.
//!
//! Source: kubernetes/pod-security-admission:policy/check_*.go.

use crate::kernel::OrderedSet;

use serde_json::Value;

use super::baseline::{check_proc_mount_strict, check_seccomp_field};
use super::check_helpers::{
    PodUnderCheck, format_containers, format_violators, join_quoted, list_field, pluralize,
    security_field, string_field, string_items,
};
use super::{CheckFailure, NEVER, PodSecurityCheck};

/// The volume types that do not expose the host.
const ALLOWED_VOLUMES: [&str; 9] = [
    "configMap",
    "csi",
    "downwardAPI",
    "emptyDir",
    "ephemeral",
    "image",
    "persistentVolumeClaim",
    "projected",
    "secret",
];

const RESTRICTED_VOLUMES: [&str; 21] = [
    "hostPath",
    "gcePersistentDisk",
    "awsElasticBlockStore",
    "gitRepo",
    "nfs",
    "iscsi",
    "glusterfs",
    "rbd",
    "flexVolume",
    "cinder",
    "cephfs",
    "flocker",
    "fc",
    "azureFile",
    "vsphereVolume",
    "quobyte",
    "azureDisk",
    "photonPersistentDisk",
    "portworxVolume",
    "scaleIO",
    "storageos",
];

/// The checks of the `restricted` level, with the same IDs and in the same order as in Kubernetes.
pub(super) const CHECKS: &[PodSecurityCheck] = &[
    PodSecurityCheck {
        id: "allowPrivilegeEscalation",
        since: 8,
        until: NEVER,
        rule: check_privilege_escalation,
    },
    PodSecurityCheck {
        id: "capabilities_restricted",
        since: 22,
        until: NEVER,
        rule: check_capabilities,
    },
    PodSecurityCheck {
        id: "procMount_restricted",
        since: 35,
        until: NEVER,
        rule: check_proc_mount_strict,
    },
    PodSecurityCheck { id: "restrictedVolumes", since: 0, until: NEVER, rule: check_volumes },
    PodSecurityCheck { id: "runAsNonRoot", since: 0, until: NEVER, rule: check_run_as_non_root },
    PodSecurityCheck { id: "runAsUser", since: 23, until: NEVER, rule: check_run_as_user },
    PodSecurityCheck {
        id: "seccompProfile_restricted",
        since: 19,
        until: NEVER,
        rule: check_seccomp,
    },
];

fn check_privilege_escalation(pod: &PodUnderCheck<'_>) -> CheckFailure {
    if pod.is_exempt_windows_pod() {
        return None;
    }
    let is_disabled =
        |spec| security_field(spec, "allowPrivilegeEscalation") == Some(&Value::Bool(false));
    let culprits = format_containers(&pod.matching_container_names(|spec| !is_disabled(spec)))?;
    let detail = format!("{culprits} must set securityContext.allowPrivilegeEscalation=false");
    Some(("allowPrivilegeEscalation != false", detail))
}

fn check_capabilities(pod: &PodUnderCheck<'_>) -> CheckFailure {
    if pod.is_exempt_windows_pod() {
        return None;
    }
    let missing_drop = pod.matching_container_names(|spec| {
        !string_items(spec.pointer("/securityContext/capabilities/drop")).any(|name| name == "ALL")
    });
    let missing_drop = format_containers(&missing_drop)
        .map(|culprits| format!("{culprits} must set securityContext.capabilities.drop=[\"ALL\"]"));
    let added = pod.describe_added_capabilities(&["NET_BIND_SERVICE"]);
    let problems: Vec<String> = missing_drop.into_iter().chain(added).collect();
    (!problems.is_empty()).then(|| ("unrestricted capabilities", problems.join("; ")))
}

fn check_volumes(pod: &PodUnderCheck<'_>) -> CheckFailure {
    let (mut names, mut kinds) = (Vec::new(), OrderedSet::new());
    for volume in list_field(pod.spec, "volumes") {
        let has_type = |kind: &&str| volume.get(*kind).is_some_and(|source| !source.is_null());
        if !ALLOWED_VOLUMES.iter().any(has_type) {
            names.push(string_field(volume, "name"));
            kinds.insert(RESTRICTED_VOLUMES.into_iter().find(has_type).unwrap_or("unknown"));
        }
    }
    let noun = pluralize(names.len(), "volume", "volumes");
    let uses = pluralize(names.len(), "uses", "use");
    let type_noun = pluralize(kinds.len(), "restricted volume type", "restricted volume types");
    let (listed, kinds) = (join_quoted(&names), join_quoted(&kinds));
    let detail = || format!("{noun} {listed} {uses} {type_noun} {kinds}");
    (!names.is_empty()).then(|| ("restricted volume types", detail()))
}

fn check_run_as_non_root(pod: &PodUnderCheck<'_>) -> CheckFailure {
    const REASON: &str = "runAsNonRoot != true";
    if pod.uses_user_namespace() {
        return None;
    }
    let is_set_to = |spec, value| security_field(spec, "runAsNonRoot") == Some(&Value::Bool(value));
    if let Some(culprits) = format_violators(
        is_set_to(pod.spec, false),
        &pod.matching_container_names(|spec| is_set_to(spec, false)),
    ) {
        return Some((
            REASON,
            format!("{culprits} must not set securityContext.runAsNonRoot=false"),
        ));
    }
    if is_set_to(pod.spec, true) {
        return None;
    }
    let culprits = format_containers(
        &pod.matching_container_names(|spec| security_field(spec, "runAsNonRoot").is_none()),
    )?;
    Some((REASON, format!("pod or {culprits} must set securityContext.runAsNonRoot=true")))
}

fn check_run_as_user(pod: &PodUnderCheck<'_>) -> CheckFailure {
    if pod.uses_user_namespace() {
        return None;
    }
    let is_root =
        |spec: &Value| security_field(spec, "runAsUser").and_then(Value::as_i64) == Some(0);
    let culprits = format_violators(is_root(pod.spec), &pod.matching_container_names(is_root))?;
    Some(("runAsUser=0", format!("{culprits} must not set runAsUser=0")))
}

fn check_seccomp(pod: &PodUnderCheck<'_>) -> CheckFailure {
    const FIELD: &str = "seccompProfile";
    if pod.is_exempt_windows_pod() {
        return None;
    }
    let failure = check_seccomp_field(pod);
    if failure.is_some() || security_field(pod.spec, FIELD).is_some() {
        return failure;
    }
    let culprits = format_containers(
        &pod.matching_container_names(|spec| security_field(spec, FIELD).is_none()),
    )?;
    let required = "securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"";
    Some((FIELD, format!("pod or {culprits} must set {required}")))
}
