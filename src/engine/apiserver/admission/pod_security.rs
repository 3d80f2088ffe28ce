//! `PodSecurity`: enforces a namespace's Pod Security Standard, `baseline` or `restricted`, at the
//! latest or a pinned version.
//!
//! `enforce` refuses a pod; `warn` tells whoever writes it or its template; `audit` tells the audit trail.
//!
//! Source: kubernetes/pod-security-admission:admission/admission.go.

use serde_json::Value;

use crate::api::pod_security::{self, NamespacePolicy, PodSecurityViolation, SecurityLevel};
use crate::api::{Kind, Labels, Namespace, Object, ObjectKey, Pod, Resource, Str};
use crate::wire::observer_notes::Notice;

use super::super::status_errors::{forbidden, invalid};
use super::{Attributes, Operation, Plugin, Stop};

/// Subresources of pods that do not change what a pod may do.
const IGNORED: [&str; 8] =
    ["exec", "attach", "binding", "eviction", "log", "portforward", "proxy", "status"];

/// Where the objects that make pods have their template.
const TEMPLATES: [(Kind, &str); 8] = [
    (Kind::ReplicationController, "/spec/template"),
    (Kind::PodTemplate, "/template"),
    (Kind::ReplicaSet, "/spec/template"),
    (Kind::Deployment, "/spec/template"),
    (Kind::StatefulSet, "/spec/template"),
    (Kind::DaemonSet, "/spec/template"),
    (Kind::Job, "/spec/template"),
    (Kind::CronJob, "/spec/jobTemplate/spec/template"),
];

/// The annotation in the audit trail.
/// Source: kubernetes/pod-security-admission:api/constants.go.
const AUDIT_VIOLATIONS: &str = "pod-security.kubernetes.io/audit-violations";

/// How many pods of a namespace are looked at when it demands more.
const EXISTING_PODS_MAX: usize = 3_000;

/// The plugin.
pub(super) struct PodSecurity;

impl Plugin for PodSecurity {
    /// Errors: `Forbidden`, with everything in which a pod breaks the standard of its namespace;
    /// `Invalid` for a namespace that names no standard that there is.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let Some(object) = object.filter(|_| call.operation != Operation::Delete) else {
            return Ok(());
        };
        if object.kind() == Kind::Namespace && call.subresource.is_empty() {
            return check_labels(call, &object.meta().labels);
        }
        let Some(pod) = Pod::of(object).filter(|pod| is_new(call, pod)) else { return Ok(()) };
        let demanded = demanded(call, &pod.metadata.namespace)?.enforce;
        if demanded.level == SecurityLevel::Privileged {
            return Ok(());
        }
        let json = pod_of(object, "").unwrap_or_default();
        let broken = pod_security::violations(&json, demanded, call.known.standards);
        if broken.is_empty() {
            return Ok(());
        }
        let why = format!("violates PodSecurity \"{demanded}\": {}", listed(&broken));
        Err(forbidden(Kind::Pod, &object.meta().name, &why).into())
    }

    fn remarks(&self, call: &Attributes<'_>, object: Option<&Object>) -> Vec<String> {
        let text = |(Notice::Warning(text) | Notice::Audit(_, text)): Notice| text.to_string();
        let mut remarks: Vec<String> = self.notices(call, object).into_iter().map(text).collect();
        remarks.dedup();
        remarks
    }

    fn notices(&self, call: &Attributes<'_>, object: Option<&Object>) -> Vec<Notice> {
        let Some(object) = object.filter(|_| call.operation != Operation::Delete) else {
            return Vec::new();
        };
        if object.kind() == Kind::Namespace {
            let warnings = remarks_on_existing(call, object).into_iter();
            return warnings.map(|text| Notice::Warning(text.into())).collect();
        }
        let place = match Pod::of(object) {
            Some(pod) => Some("").filter(|_| is_new(call, pod)),
            None => TEMPLATES.iter().find(|(kind, _)| *kind == object.kind()).map(|own| own.1),
        };
        let Some(place) =
            place.filter(|_| object.kind() == Kind::Pod || call.subresource.is_empty())
        else {
            return Vec::new();
        };
        let Ok(policy) = demanded(call, &object.meta().namespace) else { return Vec::new() };
        if policy.warn.level.max(policy.audit.level) == SecurityLevel::Privileged {
            return Vec::new();
        }
        let Some(pod) = pod_of(object, place) else { return Vec::new() };
        let broken = |standard| pod_security::violations(&pod, standard, call.known.standards);
        if object.kind() == Kind::Pod && !broken(policy.enforce).is_empty() {
            return Vec::new();
        }
        let said = |standard| {
            let broken = broken(standard);
            let text = format!("would violate PodSecurity \"{standard}\": {}", listed(&broken));
            (!broken.is_empty()).then(|| Str::from(text))
        };
        let audit = said(policy.audit).map(|text| Notice::Audit(AUDIT_VIOLATIONS, text));
        said(policy.warn).map(Notice::Warning).into_iter().chain(audit).collect()
    }
}

/// Whether a pod is made, or changed so that it must keep to the standards anew.
fn is_new(call: &Attributes<'_>, pod: &Pod) -> bool {
    let before = call.old.and_then(Pod::of).filter(|_| call.operation == Operation::Update);
    !IGNORED.contains(&call.subresource)
        && before.is_none_or(|before| pod_security::changes_images(pod, before))
}

/// What a namespace demands.
///
/// Errors: it has to be looked up first.
fn demanded(call: &Attributes<'_>, namespace: &Str) -> Result<NamespacePolicy, Stop> {
    let key = ObjectKey { namespace: Str::new(), name: namespace.clone() };
    let namespace = call.find::<Namespace>(key)?;
    Ok(namespace.map(|own| NamespacePolicy::read(&own.metadata.labels).0).unwrap_or_default())
}

/// The pod that an object is or makes, with its template at this place; none: it makes none.
fn pod_of(object: &Object, place: &str) -> Option<Value> {
    let mut pod = object.to_json().pointer_mut(place)?.take();
    pod_security::default_volume_sources(&mut pod);
    Some(pod)
}

fn listed(broken: &[PodSecurityViolation]) -> String {
    broken.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// Errors: `Invalid`, unless the same was wrong before.
fn check_labels(call: &Attributes<'_>, labels: &Labels) -> Result<(), Stop> {
    let errors = pod_security::label_errors(labels, call.old.map(|old| &old.meta().labels));
    if errors.is_empty() {
        return Ok(());
    }
    Err(invalid(Kind::Namespace, &call.key.name, &errors).into())
}

/// Pods that a namespace has already stay, whatever it demands from now on.
fn remarks_on_existing(call: &Attributes<'_>, namespace: &Object) -> Vec<String> {
    let Some(old) = call.old.filter(|_| call.subresource.is_empty()) else { return Vec::new() };
    let (policy, _) = NamespacePolicy::read(&namespace.meta().labels);
    if !policy.is_stricter_than(&NamespacePolicy::read(&old.meta().labels).0) {
        return Vec::new();
    }
    let name = &namespace.meta().name;
    let pods = call.all::<Pod>().filter(|pod| pod.metadata.namespace == *name);
    let pods: Vec<&Pod> = pods.map(|own| &**own).collect();
    pod_security::existing_pod_warnings(
        (name.as_str(), policy.enforce),
        &pods,
        EXISTING_PODS_MAX,
        |pod| {
            let json = pod_of(&Object::from(pod.clone()), "").unwrap_or_default();
            let broken = pod_security::violations(&json, policy.enforce, call.known.standards);
            broken.iter().map(|own| own.reason).collect::<Vec<_>>().join(", ")
        },
    )
}

#[cfg(test)]
mod tests {
    use super::super::tests::creating;
    use super::*;

    fn labels(pairs: &[(&str, &str)]) -> Labels {
        pairs.iter().fold(Labels::default(), |all, (name, value)| {
            all.with(format!("pod-security.kubernetes.io/{name}"), *value)
        })
    }

    #[test]
    fn a_namespace_names_a_standard_that_there_is() {
        let refused = |pairs: &[(&str, &str)]| {
            let tried = creating(Kind::Namespace, |call| check_labels(&call, &labels(pairs)));
            match tried {
                Err(Stop::Refused(status)) => status.message.to_string(),
                _ => String::new(),
            }
        };
        assert_eq!(refused(&[("enforce", "baseline"), ("enforce-version", "v1.29")]), "");
        assert_eq!(refused(&[("warn", "privileged"), ("warn-version", "latest")]), "");
        let strict = refused(&[("enforce", "strict")]);
        assert!(strict.contains("must be one of privileged, baseline, restricted"), "{strict}");
        for wrong in ["1.29", "v1.029", "v1.", "v2.1", "v1.29.1"] {
            let said = refused(&[("audit-version", wrong)]);
            assert!(said.contains("must be \"latest\" or \"v1.x\""), "{wrong}: {said}");
        }
    }
}
