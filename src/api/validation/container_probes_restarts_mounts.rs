//! Validates a container's fields other than image, resources and environment: probe targets,
//! restart policy and volume mounts.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateHTTPGetAction`
//! `ValidatePortNumOrName` `validateContainerRestartPolicy`
//! `validateMountPropagation` `ValidateVolumeDevices` `validateResizePolicy`.

use serde_json::Value;

use crate::api::name_syntax::{
    is_dns1123_label, is_http_header_name, is_port_name, is_port_number, port_name_faults,
};
use crate::api::pod::{Probe, RestartPolicy};
use crate::api::pod_env_and_volumes::Volume;
use crate::api::pod_probes::HttpGetAction;
use crate::api::{Container, IntOrString, PodSpec};

use super::object_meta::no_label;
use super::pod::PORT_RANGE;
use super::pod_volumes::{check_below, check_steps};
use super::{FieldError, items, text};

/// Most rules of a container about its restarts.
const RULES_MAX: usize = 20;
/// Most exit codes of a rule.
const CODES_MAX: usize = 255;
const HEADER: &str = "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";
/// How mounts inside a mount are passed on.
const PROPAGATIONS: [&str; 3] = ["Bidirectional", "HostToContainer", "None"];

/// Checks a port that is named or numbered.
pub(super) fn check_target(
    port: &IntOrString,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    match port {
        IntOrString::Int(number) if is_port_number((*number).into()) => {}
        IntOrString::Int(number) => {
            errors.push(FieldError::invalid(at(), number.to_string(), PORT_RANGE));
        }
        IntOrString::String(name) if is_port_name(name) => {}
        IntOrString::String(name) => {
            let faults = port_name_faults(name);
            errors.extend(faults.iter().map(|why| FieldError::invalid_text(at(), name, why)));
        }
    }
}

/// Checks whom a probe asks.
pub(super) fn check_asked(probe: &Probe, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if probe.exec.as_ref().is_some_and(|own| own.command.is_empty()) {
        errors.push(FieldError::required(format!("{}.exec.command", at()), ""));
    }
    if let Some(own) = &probe.http_get {
        check_get(own, &|| format!("{}.httpGet", at()), errors);
    }
    if let Some(own) = &probe.tcp_socket {
        check_target(&own.port, &|| format!("{}.tcpSocket.port", at()), errors);
    }
    if let Some(own) = &probe.grpc {
        check_target(&IntOrString::Int(own.port), &|| format!("{}.grpc.port", at()), errors);
    }
}

/// Checks a request of a probe or of a hook.
pub(super) fn check_get(
    get: &HttpGetAction,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_target(&get.port, &|| format!("{}.port", at()), errors);
    if !["", "HTTP", "HTTPS"].contains(&get.scheme.as_str()) {
        let path = format!("{}.scheme", at());
        errors.push(FieldError::not_supported(path, &get.scheme, &["HTTP", "HTTPS"]));
    }
    for header in get.http_headers.iter().filter(|it| !is_http_header_name(&it.name)) {
        let path = format!("{}.httpHeaders", at());
        errors.push(FieldError::invalid_text(path, &header.name, HEADER));
    }
}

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

/// Checks how a volume is mounted. Upstream leaves the place of the mount out of most ways.
fn check_mount(
    (container, mount): (&Container, &Value),
    left: &Value,
    (at, place): (&dyn Fn() -> String, usize),
    errors: &mut Vec<FieldError>,
) {
    let path = |field: &str| format!("{}.volumeMounts.{field}", at());
    let typed = container.volume_mounts.get(place);
    let (propagation, recursive) =
        (text(mount, "mountPropagation"), text(mount, "recursiveReadOnly"));
    let expression = text(mount, "subPathExpr");
    if !expression.is_empty() {
        if typed.is_some_and(|own| !own.sub_path.is_empty()) {
            let why = "subPathExpr and subPath are mutually exclusive";
            let path = format!("{}.volumeMounts[{place}].subPathExpr", at());
            errors.push(FieldError::invalid_text(path, expression, why));
        }
        check_below(expression, &|| path("subPathExpr"), errors);
    }
    let is_privileged =
        left.pointer("/securityContext/privileged").and_then(Value::as_bool) == Some(true);
    if mount.get("mountPropagation").is_some() && !PROPAGATIONS.contains(&propagation) {
        let path = path("mountPropagation");
        errors.push(FieldError::not_supported(path, propagation, &PROPAGATIONS));
    } else if propagation == "Bidirectional" && !is_privileged {
        let why = "Bidirectional mount propagation is available only to privileged containers";
        errors.push(FieldError::forbidden(path("mountPropagation"), why));
    }
    let path = || path("recursiveReadOnly");
    match recursive {
        "" if mount.get("recursiveReadOnly").is_none() => {}
        "Disabled" => {}
        "Enabled" | "IfPossible" => {
            if !typed.is_some_and(|own| own.read_only) {
                let why = "may only be specified when readOnly is true";
                errors.push(FieldError::forbidden(path(), why));
            }
            if !["", "None"].contains(&propagation) {
                let why = "may only be specified when mountPropagation is None or not specified";
                errors.push(FieldError::forbidden(path(), why));
            }
        }
        _ => {
            let known = ["Disabled", "Enabled", "IfPossible"];
            errors.push(FieldError::not_supported(path(), recursive, &known));
        }
    }
}

/// Disks that a container gets as devices, and not as folders.
fn check_devices(
    (container, spec): (&Container, &PodSpec),
    left: &Value,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let devices = || items(left.get("volumeDevices"));
    for (place, device) in devices() {
        let (name, device_path) = (text(device, "name"), text(device, "devicePath"));
        let earlier = |field: &str| {
            let value = text(device, field);
            !value.is_empty() && devices().take(place).any(|(_, own)| text(own, field) == value)
        };
        let mut say = |field: &str, value: &str, wrong: bool, why: &str| {
            if wrong {
                let path = format!("{}.volumeDevices[{place}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, why));
            }
        };
        let volume = spec.volumes.iter().find(|own| own.name == name);
        let is_disk =
            |own: &Volume| own.persistent_volume_claim.is_some() || !own.ephemeral.is_none();
        let block =
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
        let climbs = device_path.split('/').any(|step| step == "..");
        let mounts = &container.volume_mounts;
        let named = mounts.iter().any(|own| own.name == name);
        let placed = mounts.iter().any(|own| own.mount_path == device_path);
        say("name", name, earlier("name"), "must be unique");
        say("name", name, volume.is_some_and(|own| !is_disk(own)), block);
        say("name", name, named, "must not already exist in volumeMounts");
        say("devicePath", device_path, earlier("devicePath"), "must be unique");
        say("devicePath", device_path, climbs, "can not contain backsteps ('..')");
        let why = "must not already exist as a path in volumeMounts";
        say("devicePath", device_path, placed && !device_path.is_empty(), why);
        let path = |field: &str| format!("{}.volumeDevices[{place}].{field}", at());
        if name.is_empty() {
            errors.push(FieldError::required(path("name"), ""));
        } else if volume.is_none() {
            errors.push(FieldError::not_found(path("name"), name));
        }
        if device_path.is_empty() {
            errors.push(FieldError::required(path("devicePath"), ""));
        }
    }
    for (place, mount) in container.volume_mounts.iter().enumerate() {
        for (field, value, other, why) in [
            ("name", &mount.name, "name", "must not already exist in volumeDevices"),
            (
                "mountPath",
                &mount.mount_path,
                "devicePath",
                "must not already exist as a path in volumeDevices",
            ),
        ] {
            if !value.is_empty() && devices().any(|(_, own)| text(own, other) == value.as_str()) {
                let path = format!("{}.volumeMounts[{place}].{field}", at());
                errors.push(FieldError::invalid_text(path, value, why));
            }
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
