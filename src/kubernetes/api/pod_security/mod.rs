//! Checks pods against the Pod Security Standards.
//!
//! | File | Contents |
//! |---|---|
//! | `mod` | the standards by level and version, and a pod's violations |
//! | `namespace_policy` | a namespace's policy labels, and warnings when they become stricter |
//! | `check_helpers` | the view of a pod that the checks inspect; message helpers |
//! | `baseline` `restricted` | the checks of each level |
//!
//! Simplified: there are no exemptions, and a namespace without labels is unrestricted.
//! Source: kubernetes/pod-security-admission:policy/registry.go, policy/checks.go, api/helpers.go.

mod baseline;
mod check_helpers;
mod namespace_policy;
mod restricted;

use std::fmt;

use serde_json::Value;

pub use namespace_policy::{
    NamespacePolicy, existing_pod_warnings, has_image_changes, label_errors,
};

use check_helpers::PodUnderCheck;

/// A level of the Pod Security Standards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SecurityLevel {
    /// Everything is allowed.
    #[default]
    Privileged,
    /// Prevents known privilege escalations.
    Baseline,
    /// Enforces pod hardening best practices.
    Restricted,
}

/// A security level at a specific Kubernetes version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PodSecurityStandard {
    /// The security level.
    pub level: SecurityLevel,
    /// The Kubernetes minor version. `None` means latest.
    pub version: Option<u32>,
}

impl fmt::Display for PodSecurityStandard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let level = match self.level {
            SecurityLevel::Privileged => "privileged",
            SecurityLevel::Baseline => "baseline",
            SecurityLevel::Restricted => "restricted",
        };
        match self.version {
            Some(minor) => write!(f, "{level}:v1.{minor}"),
            None => write!(f, "{level}:latest"),
        }
    }
}

/// A check that a pod fails. `Display` prints Kubernetes' message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodSecurityViolation {
    /// The upstream ID of the check.
    pub check: &'static str,
    /// A short description of the violation.
    pub reason: &'static str,
    /// A description of which containers violate the check and which values they must use.
    pub detail: String,
}

impl fmt::Display for PodSecurityViolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.reason, self.detail)
    }
}

/// The reason and detail of a failed check, or `None` if it passes.
type CheckFailure = Option<(&'static str, String)>;

struct PodSecurityCheck {
    id: &'static str,
    /// The minor version that introduced the check.
    since: u32,
    /// The minor version in which the `restricted` level replaces this check with a stricter one.
    until: u32,
    rule: fn(&PodUnderCheck<'_>) -> CheckFailure,
}

/// The `until` value of a check that the `restricted` level never replaces.
const NEVER: u32 = u32::MAX;

/// Returns a pod's violations in upstream's order. `pod` is the JSON of a pod or template, and `newest` is
/// the latest known minor version.
pub fn violations(
    pod: &Value,
    standard: PodSecurityStandard,
    newest: u32,
) -> Vec<PodSecurityViolation> {
    if standard.level == SecurityLevel::Privileged {
        return Vec::new();
    }
    let minor = standard.version.map_or(newest, |version| version.min(newest));
    let is_strict = standard.level == SecurityLevel::Restricted;
    let subject = PodUnderCheck::new(pod, minor);
    let base = baseline::CHECKS.iter().filter(|check| !(is_strict && check.until <= minor));
    let strict = restricted::CHECKS.iter().filter(|_| is_strict);
    let active = base.chain(strict).filter(|check| check.since <= minor);
    let failed = active.filter_map(|check| {
        let (reason, detail) = (check.rule)(&subject)?;
        Some(PodSecurityViolation { check: check.id, reason, detail })
    });
    failed.collect()
}

/// Sets `emptyDir` as the source of any volume that has none. The `api` types do not apply this default.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Volume`.
pub fn apply_volume_source_defaults(pod: &mut Value) {
    let volumes = pod.pointer_mut("/spec/volumes").and_then(Value::as_array_mut);
    for volume in volumes.into_iter().flatten().filter_map(Value::as_object_mut) {
        if volume.iter().all(|(field, value)| field == "name" || value.is_null()) {
            volume.insert("emptyDir".to_owned(), Value::Object(serde_json::Map::new()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn violation_messages(spec: &Value, level: SecurityLevel, minor: u32) -> Vec<String> {
        let standard = PodSecurityStandard { level, version: Some(minor) };
        let failed = violations(&json!({"spec": spec}), standard, 37);
        failed.iter().map(ToString::to_string).collect()
    }

    fn hardened_spec() -> Value {
        json!({
            "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [{"name": "c", "securityContext": {
                "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
            }}],
        })
    }

    #[test]
    fn violation_messages_name_the_container_and_field() {
        let plain = json!({"containers": [{"name": "c"}]});
        assert_eq!(violation_messages(&plain, SecurityLevel::Baseline, 37), [""; 0]);
        assert_eq!(
            violation_messages(&plain, SecurityLevel::Restricted, 37),
            [
                "allowPrivilegeEscalation != false (container \"c\" must set \
                 securityContext.allowPrivilegeEscalation=false)",
                "unrestricted capabilities (container \"c\" must set \
                 securityContext.capabilities.drop=[\"ALL\"])",
                "runAsNonRoot != true (pod or container \"c\" must set \
                 securityContext.runAsNonRoot=true)",
                "seccompProfile (pod or container \"c\" must set \
                 securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\")",
            ]
        );
        assert_eq!(violation_messages(&hardened_spec(), SecurityLevel::Restricted, 37), [""; 0]);
    }

    #[test]
    fn host_path_volume_reports_one_violation_at_baseline_and_restricted_levels() {
        let mut spec = hardened_spec();
        spec["volumes"] = json!([{"name": "v", "hostPath": {"path": "/"}}, {"name": "e"}]);
        let mut pod = json!({"spec": spec});
        apply_volume_source_defaults(&mut pod);
        let spec = pod["spec"].take();
        let strict =
            "restricted volume types (volume \"v\" uses restricted volume type \"hostPath\")";
        assert_eq!(violation_messages(&spec, SecurityLevel::Restricted, 37), [strict]);
        assert_eq!(
            violation_messages(&spec, SecurityLevel::Baseline, 37),
            ["hostPath volumes (volume \"v\")"]
        );
    }

    #[test]
    fn policy_version_is_capped_at_the_server_version() {
        let sysctls = json!([{"name": "net.ipv4.tcp_rmem", "value": "1"}]);
        let pod = json!({"spec": {"securityContext": {"sysctls": sysctls}}});
        for version in [None, Some(32), Some(99)] {
            let standard = PodSecurityStandard { level: SecurityLevel::Baseline, version };
            assert_eq!(violations(&pod, standard, 31).len(), 1);
            assert_eq!(violations(&pod, standard, 32).len(), 0);
        }
    }
}
