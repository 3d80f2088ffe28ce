//! The additional checks of the `restricted` level.
//!
//! Source: kubernetes/pod-security-admission:policy/check_*.go.

use crate::kernel::OrderedSet;

use serde_json::Value;

use super::baseline::{open_proc, open_seccomp};
use super::check_helpers::{
    Subject, containers, context, list, plural, quoted, setters, text, texts,
};
use super::{Broken, Check, NEVER};

/// Volumes that hold nothing of the machine.
const PLAIN_VOLUMES: [&str; 9] = [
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

/// All others that there are.
const OTHER_VOLUMES: [&str; 21] = [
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

/// The rules, by upstream's names and in their order.
pub(super) const CHECKS: &[Check] = &[
    Check { id: "allowPrivilegeEscalation", since: 8, until: NEVER, rule: escalation },
    Check { id: "capabilities_restricted", since: 22, until: NEVER, rule: capabilities },
    Check { id: "procMount_restricted", since: 35, until: NEVER, rule: open_proc },
    Check { id: "restrictedVolumes", since: 0, until: NEVER, rule: volumes },
    Check { id: "runAsNonRoot", since: 0, until: NEVER, rule: non_root },
    Check { id: "runAsUser", since: 23, until: NEVER, rule: root },
    Check { id: "seccompProfile_restricted", since: 19, until: NEVER, rule: seccomp },
];

fn escalation(pod: &Subject<'_>) -> Broken {
    if pod.is_for_windows() {
        return None;
    }
    let is_kept = |own| context(own, "allowPrivilegeEscalation") == Some(&Value::Bool(false));
    let who = containers(&pod.named(|own| !is_kept(own)))?;
    let detail = format!("{who} must set securityContext.allowPrivilegeEscalation=false");
    Some(("allowPrivilegeEscalation != false", detail))
}

fn capabilities(pod: &Subject<'_>) -> Broken {
    if pod.is_for_windows() {
        return None;
    }
    let keeps = pod.named(|own| {
        !texts(own.pointer("/securityContext/capabilities/drop")).any(|name| name == "ALL")
    });
    let keeps = containers(&keeps)
        .map(|who| format!("{who} must set securityContext.capabilities.drop=[\"ALL\"]"));
    let added = pod.added_capabilities(&["NET_BIND_SERVICE"]);
    let wrong: Vec<String> = keeps.into_iter().chain(added).collect();
    (!wrong.is_empty()).then(|| ("unrestricted capabilities", wrong.join("; ")))
}

fn volumes(pod: &Subject<'_>) -> Broken {
    let (mut names, mut kinds) = (Vec::new(), OrderedSet::new());
    for volume in list(pod.spec, "volumes") {
        let is = |kind: &&str| volume.get(*kind).is_some_and(|own| !own.is_null());
        if !PLAIN_VOLUMES.iter().any(is) {
            names.push(text(volume, "name"));
            kinds.insert(OTHER_VOLUMES.into_iter().find(is).unwrap_or("unknown"));
        }
    }
    let what = plural(names.len(), "volume", "volumes");
    let uses = plural(names.len(), "uses", "use");
    let which = plural(kinds.len(), "restricted volume type", "restricted volume types");
    let (listed, kinds) = (quoted(&names), quoted(&kinds));
    let detail = || format!("{what} {listed} {uses} {which} {kinds}");
    (!names.is_empty()).then(|| ("restricted volume types", detail()))
}

fn non_root(pod: &Subject<'_>) -> Broken {
    const REASON: &str = "runAsNonRoot != true";
    if pod.has_own_users() {
        return None;
    }
    let says = |own, value| context(own, "runAsNonRoot") == Some(&Value::Bool(value));
    if let Some(who) = setters(says(pod.spec, false), &pod.named(|own| says(own, false))) {
        return Some((REASON, format!("{who} must not set securityContext.runAsNonRoot=false")));
    }
    if says(pod.spec, true) {
        return None;
    }
    let who = containers(&pod.named(|own| context(own, "runAsNonRoot").is_none()))?;
    Some((REASON, format!("pod or {who} must set securityContext.runAsNonRoot=true")))
}

fn root(pod: &Subject<'_>) -> Broken {
    if pod.has_own_users() {
        return None;
    }
    let is_root = |own: &Value| context(own, "runAsUser").and_then(Value::as_i64) == Some(0);
    let who = setters(is_root(pod.spec), &pod.named(is_root))?;
    Some(("runAsUser=0", format!("{who} must not set runAsUser=0")))
}

fn seccomp(pod: &Subject<'_>) -> Broken {
    const FIELD: &str = "seccompProfile";
    if pod.is_for_windows() {
        return None;
    }
    let open = open_seccomp(pod);
    if open.is_some() || context(pod.spec, FIELD).is_some() {
        return open;
    }
    let who = containers(&pod.named(|own| context(own, FIELD).is_none()))?;
    let wanted = "securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"";
    Some((FIELD, format!("pod or {who} must set {wanted}")))
}
