//! The Pod Security Standards: the levels that a namespace can enforce, and a pod's violations.
//!
//! | file | what lives there |
//! |---|---|
//! | `mod` | the standards by level and version, and a pod's violations |
//! | `namespace_policy` | a namespace's policy labels, and warnings when they become stricter |
//! | `check_helpers` | the view of a pod that the checks inspect; message helpers |
//! | `baseline` `restricted` | the checks of each level |
//!
//! Simplified: nobody is exempt, and a namespace without labels demands nothing.
//! Source: kubernetes/pod-security-admission:policy/registry.go, policy/checks.go, api/helpers.go.

mod baseline;
mod check_helpers;
mod namespace_policy;
mod restricted;

use std::fmt;

use serde_json::Value;

pub use namespace_policy::{Policy, changes_images, warnings, wrong_labels};

use check_helpers::Subject;

/// How strict a standard is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Everything is allowed.
    #[default]
    Privileged,
    /// Nothing that is known to reach beyond the pod.
    Baseline,
    /// What hardened pods keep to.
    Restricted,
}

/// A level as it was in a version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Standard {
    /// How strict.
    pub level: Level,
    /// The minor version of Kubernetes; none: the newest.
    pub version: Option<u32>,
}

impl fmt::Display for Standard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let level = match self.level {
            Level::Privileged => "privileged",
            Level::Baseline => "baseline",
            Level::Restricted => "restricted",
        };
        match self.version {
            Some(minor) => write!(f, "{level}:v1.{minor}"),
            None => write!(f, "{level}:latest"),
        }
    }
}

/// One rule that a pod breaks. `Display` gives Kubernetes' text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The rule, by upstream's name.
    pub check: &'static str,
    /// What is wrong, in a few words.
    pub reason: &'static str,
    /// Who does it, and what should stand there.
    pub detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.reason, self.detail)
    }
}

/// Why a rule is broken: the reason and the detail. None: it is kept.
type Broken = Option<(&'static str, String)>;

/// One rule.
struct Check {
    id: &'static str,
    /// The minor version that brought it.
    since: u32,
    /// Since when `restricted` has a stricter rule in its place.
    until: u32,
    rule: fn(&Subject<'_>) -> Broken,
}

/// `restricted` never replaces this rule.
const NEVER: u32 = u32::MAX;

/// Every rule of a standard that a pod breaks, in upstream's order. `pod` is the JSON of a pod or of a
/// template; `newest` is the newest minor version that is known.
#[must_use]
pub fn violations(pod: &Value, standard: Standard, newest: u32) -> Vec<Violation> {
    if standard.level == Level::Privileged {
        return Vec::new();
    }
    let minor = standard.version.map_or(newest, |version| version.min(newest));
    let is_strict = standard.level == Level::Restricted;
    let subject = Subject::new(pod, minor);
    let mild = baseline::CHECKS.iter().filter(|own| !(is_strict && own.until <= minor));
    let strict = restricted::CHECKS.iter().filter(|_| is_strict);
    let known = mild.chain(strict).filter(|own| own.since <= minor);
    let broken = known.filter_map(|own| {
        let (reason, detail) = (own.rule)(&subject)?;
        Some(Violation { check: own.id, reason, detail })
    });
    broken.collect()
}

/// A volume of which nothing is said is an empty directory; the types of `api` do not say so.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Volume`.
pub fn fill_volumes(pod: &mut Value) {
    let volumes = pod.pointer_mut("/spec/volumes").and_then(Value::as_array_mut);
    for volume in volumes.into_iter().flatten().filter_map(Value::as_object_mut) {
        if volume.iter().all(|(field, own)| field == "name" || own.is_null()) {
            volume.insert("emptyDir".to_owned(), Value::Object(serde_json::Map::new()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn of(spec: &Value, level: Level, minor: u32) -> Vec<String> {
        let standard = Standard { level, version: Some(minor) };
        let broken = violations(&json!({"spec": spec}), standard, 37);
        broken.iter().map(ToString::to_string).collect()
    }

    fn hardened() -> Value {
        json!({
            "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [{"name": "c", "securityContext": {
                "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
            }}],
        })
    }

    #[test]
    fn a_message_names_who_breaks_what() {
        let plain = json!({"containers": [{"name": "c"}]});
        assert_eq!(of(&plain, Level::Baseline, 37), [""; 0]);
        assert_eq!(
            of(&plain, Level::Restricted, 37),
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
        assert_eq!(of(&hardened(), Level::Restricted, 37), [""; 0]);
    }

    #[test]
    fn a_stricter_rule_takes_the_place_of_a_milder_one() {
        let mut own = hardened();
        own["volumes"] = json!([{"name": "v", "hostPath": {"path": "/"}}, {"name": "e"}]);
        let mut pod = json!({"spec": own});
        fill_volumes(&mut pod);
        let own = pod["spec"].take();
        let strict =
            "restricted volume types (volume \"v\" uses restricted volume type \"hostPath\")";
        assert_eq!(of(&own, Level::Restricted, 37), [strict]);
        assert_eq!(of(&own, Level::Baseline, 37), ["hostPath volumes (volume \"v\")"]);
    }

    #[test]
    fn no_version_is_newer_than_the_server() {
        let sysctls = json!([{"name": "net.ipv4.tcp_rmem", "value": "1"}]);
        let pod = json!({"spec": {"securityContext": {"sysctls": sysctls}}});
        for version in [None, Some(32), Some(99)] {
            let standard = Standard { level: Level::Baseline, version };
            assert_eq!(violations(&pod, standard, 31).len(), 1);
            assert_eq!(violations(&pod, standard, 32).len(), 0);
        }
    }
}
