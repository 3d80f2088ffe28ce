//! Validates a container's fields other than image, resources, environment and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `validateContainerRestartPolicy` `validateResizePolicy`.

use serde_json::Value;

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::RestartPolicy;
use crate::api::pod_volumes::Volume;
use crate::api::{Container, PodSpec};

use super::pod_volumes::check_no_backsteps;
use super::volume_mounts::{check_mount, check_volume_devices};
use crate::validation::object_meta::check_dns_label;
use crate::validation::{FieldError, indexed_items, str_field};

const MAX_RESTART_RULES: usize = 20;
const MAX_EXIT_CODES: usize = 255;

/// Validates the container fields that the `Container` type does not model.
pub(crate) fn check_raw_fields(
    (container, spec): (&Container, &PodSpec),
    raw: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let Some(raw) = raw.filter(|raw| !raw.is_null()) else { return };
    let (policy, allowed) =
        (str_field(raw, "terminationMessagePolicy"), ["File", "FallbackToLogsOnError"]);
    if !policy.is_empty() && !allowed.contains(&policy) {
        let path = format!("{}.terminationMessagePolicy", at());
        errors.push(FieldError::not_supported(path, policy, &allowed));
    }
    check_restart_rules(container, raw, at, errors);
    check_resize_policy(raw, spec.restart_policy == RestartPolicy::Never, at, errors);
    for (index, mount) in indexed_items(raw.get("volumeMounts")) {
        check_mount(container, mount, raw, at, index, errors);
    }
    check_volume_devices((container, spec), raw, at, errors);
    check_resource_claims(raw, spec, at, errors);
    check_file_key_refs(raw, spec, at, errors);
}

fn check_resize_policy(
    raw: &Value,
    never_restarts: bool,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let path = || format!("{}.resizePolicy", at());
    let mut names = Vec::new();
    for (index, policy) in indexed_items(raw.get("resizePolicy")) {
        let name = str_field(policy, "resourceName");
        if names.contains(&name) {
            errors.push(FieldError::duplicate(format!("{}[{index}]", path()), name));
        }
        names.push(name);
        let allowed: [(&str, &[&str]); 2] = [
            ("resourceName", &["cpu", "memory"]),
            ("restartPolicy", &["NotRequired", "RestartContainer"]),
        ];
        for (field, allowed) in allowed {
            match str_field(policy, field) {
                "" => errors.push(FieldError::required(path(), "")),
                value if allowed.contains(&value) => {}
                value => errors.push(FieldError::not_supported(path(), value, allowed)),
            }
        }
        let restart = str_field(policy, "restartPolicy");
        if never_restarts && restart != "NotRequired" {
            let message = "must be 'NotRequired' when `restartPolicy` is 'Never'";
            errors.push(FieldError::invalid_text(path(), restart, message));
        }
    }
}

/// Restart rules require the container to set its own restart policy.
fn check_restart_rules(
    container: &Container,
    raw: &Value,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let rules: Vec<_> = indexed_items(raw.get("restartPolicyRules")).collect();
    if !rules.is_empty() && container.restart_policy.is_none() {
        let message = "must specify restartPolicy when restart rules are used";
        errors.push(FieldError::required(format!("{}.restartPolicy", at()), message));
    }
    if rules.len() > MAX_RESTART_RULES {
        let path = format!("{}.restartPolicyRules", at());
        errors.push(FieldError::too_many(path, rules.len(), MAX_RESTART_RULES));
    }
    for (index, rule) in rules {
        let path = |field: &str| format!("{}.restartPolicyRules[{index}].{field}", at());
        let allowed = ["Restart", "RestartAllContainers"];
        if !allowed.contains(&str_field(rule, "action")) {
            errors.push(FieldError::not_supported(
                path("action"),
                str_field(rule, "action"),
                &allowed,
            ));
        }
        let Some(codes) = rule.get("exitCodes") else {
            errors.push(FieldError::required(path("exitCodes"), "must be specified"));
            continue;
        };
        let allowed = ["In", "NotIn"];
        if !allowed.contains(&str_field(codes, "operator")) {
            let path = path("exitCodes.operator");
            errors.push(FieldError::not_supported(path, str_field(codes, "operator"), &allowed));
        }
        let count = indexed_items(codes.get("values")).count();
        if count > MAX_EXIT_CODES {
            errors.push(FieldError::too_many(path("exitCodes.values"), count, MAX_EXIT_CODES));
        }
    }
}

/// Validates environment variables read from a file that an earlier container wrote.
///
/// Source: as above, `validateFileKeySelector` `validateFileKeyRefVolumes`.
fn check_file_key_refs(
    raw: &Value,
    spec: &PodSpec,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (index, variable) in indexed_items(raw.get("env")) {
        let Some(file) = variable.pointer("/valueFrom/fileKeyRef") else { continue };
        let path = |field: &str| format!("{}.env[{index}].valueFrom.fileKeyRef.{field}", at());
        for field in ["key", "volumeName", "path"] {
            if str_field(file, field).is_empty() {
                errors.push(FieldError::required(path(field), ""));
            }
        }
        check_no_backsteps(str_field(file, "path"), &|| path("path"), errors);
        let name = str_field(file, "volumeName");
        // A volume without a source defaults to `emptyDir`.
        let has_no_source = |index: usize, volume: &Volume| {
            *volume == Volume { name: volume.name.clone(), ..Volume::default() }
                && spec.rest.at(&format!("/volumes/{index}")).is_none_or(Value::is_null)
        };
        match spec.volumes.iter().enumerate().find(|(_, volume)| volume.name == name) {
            Some((index, volume)) if volume.empty_dir.is_some() || has_no_source(index, volume) => {
            }
            Some(_) => {
                let message = "referenced volume must be of type emptyDir";
                errors.push(FieldError::invalid_text(path("volumeName"), name, message));
            }
            None => errors.push(FieldError::not_found(path("volumeName"), name)),
        }
    }
}

/// Source: as above, `validateResourceClaimNames`.
fn check_resource_claims(
    raw: &Value,
    spec: &PodSpec,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let declared = || {
        indexed_items(spec.rest.get("resourceClaims")).map(|(_, claim)| str_field(claim, "name"))
    };
    for (index, claim) in indexed_items(raw.pointer("/resources/claims")) {
        let (name, path) =
            (str_field(claim, "name"), format!("{}.resources.claims[{index}]", at()));
        let request = str_field(claim, "request");
        if !request.is_empty() && !is_dns1123_label(request) {
            check_dns_label(format!("{path}.request"), request, errors);
        }
        // An entry that does not specify a `request` applies to all requests in the claim.
        let earlier = || indexed_items(raw.pointer("/resources/claims")).take(index);
        let is_duplicate = |request: &str| {
            earlier().any(|(_, claim)| {
                str_field(claim, "name") == name && str_field(claim, "request") == request
            })
        };
        if name.is_empty() {
            errors.push(FieldError::required(path, ""));
            continue;
        }
        if is_duplicate("")
            || request.is_empty() && earlier().any(|(_, claim)| str_field(claim, "name") == name)
        {
            errors.push(FieldError::duplicate(path.clone(), name));
        } else if is_duplicate(request) {
            errors.push(FieldError::duplicate(path.clone(), &format!("{name}/{request}")));
        }
        if !declared().any(|claim| claim == name) {
            let names: Vec<&str> = declared().collect();
            let message = "must be one of the names in pod.spec.resourceClaims";
            let rest = if names.is_empty() {
                " which is empty".into()
            } else {
                format!(": {}", names.join(", "))
            };
            let detail = format!("{message}{rest}");
            errors.push(FieldError { detail, ..FieldError::not_found(path, name) });
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object, validation};

    fn validation_errors(spec: &Value, field: &str, value: Value) -> Vec<String> {
        let mut container = json!({"name": "c", "image": "x"});
        container[field] = value;
        let mut spec = spec.clone();
        spec["containers"] = json!([container]);
        let json = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": spec});
        let mut pod = Object::from_json(Kind::Pod, json).expect("a pod");
        pod.complete();
        validation::validate_create(&pod).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn rejects_invalid_probes_restart_rules_and_mounts() {
        let rules = json!([{"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}]);
        let get = |port: Value| json!({"httpGet": {"path": "/", "port": port}});
        let mount = json!([{"name": "v", "mountPath": "/v", "mountPropagation": "Bidirectional"}]);
        let device = json!([{"name": "v", "devicePath": "/dev/v"}]);
        let resize = json!([{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]);
        let spec = json!({"restartPolicy": "Never", "volumes": [{"name": "v", "emptyDir": {}}]});
        for (field, value, expected) in [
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
            let errors = validation_errors(&spec, field, value);
            assert!(errors.len() == 1 && errors[0].contains(expected), "{field}: {errors:?}");
        }
        assert_eq!(validation_errors(&spec, "readinessProbe", get(json!("http"))), [""; 0]);
        assert_eq!(validation_errors(&spec, "startupProbe", get(json!(8080))), [""; 0]);
    }
}
