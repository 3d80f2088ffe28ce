//! Validates a container's fields other than image, resources, environment and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `validateContainerRestartPolicy` `validateResizePolicy`.

use serde_json::Value;

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::RestartPolicy;
use crate::api::pod_volumes::Volume;
use crate::api::{Container, PodSpec};

use super::object_meta::no_label;
use super::pod_volumes::check_steps;
use super::volume_mounts::{check_devices, check_mount};
use super::{FieldError, items, text};

/// Most rules of a container about its restarts.
const RULES_MAX: usize = 20;
/// Most exit codes of a rule.
const CODES_MAX: usize = 255;

/// Checks what the type of a container has no place for: `left`.
pub(super) fn check_rest(
    (container, spec): (&Container, &PodSpec),
    left: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let Some(left) = left.filter(|own| !own.is_null()) else { return };
    let (policy, known) =
        (text(left, "terminationMessagePolicy"), ["File", "FallbackToLogsOnError"]);
    if !policy.is_empty() && !known.contains(&policy) {
        let path = format!("{}.terminationMessagePolicy", at());
        errors.push(FieldError::not_supported(path, policy, &known));
    }
    check_restarts(container, left, at, errors);
    check_resizes(left, spec.restart_policy == RestartPolicy::Never, at, errors);
    for (place, mount) in items(left.get("volumeMounts")) {
        check_mount((container, mount), left, (at, place), errors);
    }
    check_devices((container, spec), left, at, errors);
    check_claims(left, spec, at, errors);
    check_files(left, spec, at, errors);
}

/// Who may resize a container, and what it costs.
fn check_resizes(left: &Value, ends: bool, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let path = || format!("{}.resizePolicy", at());
    let mut names = Vec::new();
    for (place, policy) in items(left.get("resizePolicy")) {
        let name = text(policy, "resourceName");
        if names.contains(&name) {
            errors.push(FieldError::duplicate(format!("{}[{place}]", path()), name));
        }
        names.push(name);
        let known: [(&str, &[&str]); 2] = [
            ("resourceName", &["cpu", "memory"]),
            ("restartPolicy", &["NotRequired", "RestartContainer"]),
        ];
        for (field, known) in known {
            match text(policy, field) {
                "" => errors.push(FieldError::required(path(), "")),
                value if known.contains(&value) => {}
                value => errors.push(FieldError::not_supported(path(), value, known)),
            }
        }
        let restart = text(policy, "restartPolicy");
        if ends && restart != "NotRequired" {
            let why = "must be 'NotRequired' when `restartPolicy` is 'Never'";
            errors.push(FieldError::invalid_text(path(), restart, why));
        }
    }
}

/// Rules about exit codes complete a policy of the container's own.
fn check_restarts(
    container: &Container,
    left: &Value,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let rules: Vec<_> = items(left.get("restartPolicyRules")).collect();
    if !rules.is_empty() && container.restart_policy.is_none() {
        let why = "must specify restartPolicy when restart rules are used";
        errors.push(FieldError::required(format!("{}.restartPolicy", at()), why));
    }
    if rules.len() > RULES_MAX {
        let path = format!("{}.restartPolicyRules", at());
        errors.push(FieldError::too_many(path, rules.len(), RULES_MAX));
    }
    for (place, rule) in rules {
        let path = |field: &str| format!("{}.restartPolicyRules[{place}].{field}", at());
        let known = ["Restart", "RestartAllContainers"];
        if !known.contains(&text(rule, "action")) {
            errors.push(FieldError::not_supported(path("action"), text(rule, "action"), &known));
        }
        let Some(codes) = rule.get("exitCodes") else {
            errors.push(FieldError::required(path("exitCodes"), "must be specified"));
            continue;
        };
        let known = ["In", "NotIn"];
        if !known.contains(&text(codes, "operator")) {
            let path = path("exitCodes.operator");
            errors.push(FieldError::not_supported(path, text(codes, "operator"), &known));
        }
        let count = items(codes.get("values")).count();
        if count > CODES_MAX {
            errors.push(FieldError::too_many(path("exitCodes.values"), count, CODES_MAX));
        }
    }
}

/// Variables that stand in a file, which an earlier container has written.
///
/// Source: as above, `validateFileKeySelector` `validateFileKeyRefVolumes`.
fn check_files(
    left: &Value,
    spec: &PodSpec,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (place, variable) in items(left.get("env")) {
        let Some(file) = variable.pointer("/valueFrom/fileKeyRef") else { continue };
        let path = |field: &str| format!("{}.env[{place}].valueFrom.fileKeyRef.{field}", at());
        for field in ["key", "volumeName", "path"] {
            if text(file, field).is_empty() {
                errors.push(FieldError::required(path(field), ""));
            }
        }
        check_steps(text(file, "path"), &|| path("path"), errors);
        let name = text(file, "volumeName");
        // A volume that names no source is an empty folder.
        let has_none = |place: usize, own: &Volume| {
            *own == Volume { name: own.name.clone(), ..Volume::default() }
                && spec.rest.at(&format!("/volumes/{place}")).is_none_or(Value::is_null)
        };
        match spec.volumes.iter().enumerate().find(|(_, own)| own.name == name) {
            Some((place, own)) if own.empty_dir.is_some() || has_none(place, own) => {}
            Some(_) => {
                let why = "referenced volume must be of type emptyDir";
                errors.push(FieldError::invalid_text(path("volumeName"), name, why));
            }
            None => errors.push(FieldError::not_found(path("volumeName"), name)),
        }
    }
}

/// Devices that the pod has claimed. Source: as above, `validateResourceClaimNames`.
fn check_claims(
    left: &Value,
    spec: &PodSpec,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let known = || items(spec.rest.get("resourceClaims")).map(|(_, own)| text(own, "name"));
    for (place, claim) in items(left.pointer("/resources/claims")) {
        let (name, path) = (text(claim, "name"), format!("{}.resources.claims[{place}]", at()));
        let request = text(claim, "request");
        if !request.is_empty() && !is_dns1123_label(request) {
            no_label(format!("{path}.request"), request, errors);
        }
        // Who names no request means all of them.
        let earlier = || items(left.pointer("/resources/claims")).take(place);
        let is_asked = |wanted: &str| {
            earlier().any(|(_, own)| text(own, "name") == name && text(own, "request") == wanted)
        };
        if name.is_empty() {
            errors.push(FieldError::required(path, ""));
            continue;
        }
        if is_asked("") || request.is_empty() && earlier().any(|(_, own)| text(own, "name") == name)
        {
            errors.push(FieldError::duplicate(path.clone(), name));
        } else if is_asked(request) {
            errors.push(FieldError::duplicate(path.clone(), &format!("{name}/{request}")));
        }
        if !known().any(|own| own == name) {
            let all: Vec<&str> = known().collect();
            let why = "must be one of the names in pod.spec.resourceClaims";
            let rest = if all.is_empty() {
                " which is empty".into()
            } else {
                format!(": {}", all.join(", "))
            };
            let detail = format!("{why}{rest}");
            errors.push(FieldError { detail, ..FieldError::not_found(path, name) });
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object, validation};

    fn said(spec: &Value, field: &str, value: Value) -> Vec<String> {
        let mut container = json!({"name": "c", "image": "x"});
        container[field] = value;
        let mut spec = spec.clone();
        spec["containers"] = json!([container]);
        let json = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": spec});
        let mut pod = Object::from_json(Kind::Pod, json).expect("a pod");
        pod.complete();
        validation::create(&pod).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn what_a_container_says_must_make_sense() {
        let rules = json!([{"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}]);
        let get = |port: Value| json!({"httpGet": {"path": "/", "port": port}});
        let mount = json!([{"name": "v", "mountPath": "/v", "mountPropagation": "Bidirectional"}]);
        let device = json!([{"name": "v", "devicePath": "/dev/v"}]);
        let resize = json!([{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]);
        let spec = json!({"restartPolicy": "Never", "volumes": [{"name": "v", "emptyDir": {}}]});
        for (field, value, wanted) in [
            ("restartPolicyRules", rules, "must specify restartPolicy when restart rules"),
            ("readinessProbe", get(json!("8080")), "must contain at least one letter (a-z)"),
            ("livenessProbe", get(json!(0)), "must be between 1 and 65535, inclusive"),
            ("livenessProbe", json!({"exec": {"command": []}}), "exec.command: Required value"),
            ("lifecycle", json!({"stopSignal": "SIGUSR1"}), "with empty `spec.os.name`"),
            ("volumeMounts", mount, "only to privileged containers"),
            ("volumeDevices", device, "for block mode"),
            ("resizePolicy", resize, "must be 'NotRequired' when `restartPolicy` is 'Never'"),
            ("resources", json!({"claims": [{"name": "gpu"}]}), "which is empty"),
        ] {
            let errors = said(&spec, field, value);
            assert!(errors.len() == 1 && errors[0].contains(wanted), "{field}: {errors:?}");
        }
        assert_eq!(said(&spec, "readinessProbe", get(json!("http"))), [""; 0]);
        assert_eq!(said(&spec, "startupProbe", get(json!(8080))), [""; 0]);
    }
}
