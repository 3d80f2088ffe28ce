//! Validates security contexts. Prova does not simulate them, but a pod that the API server rejects
//! must not start.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateAppArmorProfileField` `validatePodSpecSecurityContext`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::is_user_id;

use super::{FieldError, items};

/// Longest name of a profile that lies on the node \[bytes\].
const LOCALHOST_PROFILE_LENGTH_MAX: usize = 4_095;

/// Checks the security contexts of a pod and of its containers.
pub(super) fn check_security(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let check = |context: Option<&Value>, path: String, errors: &mut Vec<FieldError>| {
        if let Some(context) = context {
            check_context(context, &path, errors);
        }
    };
    check(spec.rest.get("securityContext"), format!("{path}.securityContext"), errors);
    let has_own_users = spec.rest.get("hostUsers") == Some(&false.into());
    for list in ["initContainers", "containers"] {
        let containers = spec.rest.get(list).and_then(Value::as_array).into_iter().flatten();
        for (place, container) in containers.enumerate() {
            let path = format!("{path}.{list}[{place}].securityContext");
            check_power(container.get("securityContext"), &path, errors);
            let mount = container.pointer("/securityContext/procMount").and_then(Value::as_str);
            let mounts = ["Default", "Unmasked"];
            if let Some(mount) = mount.filter(|own| !mounts.contains(own)) {
                let path = format!("{path}.procMount");
                errors.push(FieldError::not_supported(path, mount, &mounts));
            }
            if mount == Some("Unmasked") && !has_own_users {
                let why = "`hostUsers` must be false to use `Unmasked`";
                let path = format!("{path}.procMount");
                errors.push(FieldError::invalid_text(path, "Unmasked", why));
            }
            check(container.get("securityContext"), path, errors);
        }
    }
}

/// Who has every power cannot be kept from gaining more.
fn check_power(context: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    let is = |field: &str, value: bool| {
        context.and_then(|context| context.get(field)) == Some(&value.into())
    };
    if is("privileged", true) && is("allowPrivilegeEscalation", false) {
        let why = "cannot set `allowPrivilegeEscalation` to false and `privileged` to true";
        errors.push(FieldError::invalid(path, "", why));
    }
    let added = context.and_then(|context| context.pointer("/capabilities/add"));
    let is_admin = items(added).any(|(_, own)| own == "CAP_SYS_ADMIN");
    if is_admin && is("allowPrivilegeEscalation", false) {
        let why =
            "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN";
        errors.push(FieldError::invalid(path, "", why));
    }
}

fn check_context(context: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["runAsUser", "runAsGroup", "fsGroup"] {
        let number = context.get(field).and_then(Value::as_i64);
        if let Some(number) = number.filter(|number| !is_user_id(*number)) {
            let why = "must be between 0 and 2147483647, inclusive";
            errors.push(FieldError::invalid(format!("{path}.{field}"), number.to_string(), why));
        }
    }
    for (field, known) in [
        ("fsGroupChangePolicy", ["Always", "OnRootMismatch"]),
        ("seLinuxChangePolicy", ["MountOption", "Recursive"]),
        ("supplementalGroupsPolicy", ["Merge", "Strict"]),
    ] {
        let policy = context.get(field).and_then(Value::as_str);
        if let Some(policy) = policy.filter(|own| !known.contains(own)) {
            errors.push(FieldError::not_supported(format!("{path}.{field}"), policy, &known));
        }
    }
    if let Some(profile) = context.get("seccompProfile").filter(|it| it.is_object()) {
        check_seccomp(profile, &format!("{path}.seccompProfile"), errors);
    }
    if let Some(profile) = context.get("appArmorProfile").filter(|it| it.is_object()) {
        check_app_armor(profile, &format!("{path}.appArmorProfile"), errors);
    }
}

/// Source: `validateSeccompProfileField`.
fn check_seccomp(profile: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = profile.get("type").and_then(Value::as_str).unwrap_or("");
    let local = profile.get("localhostProfile").and_then(Value::as_str);
    let own = || format!("{path}.localhostProfile");
    match (kind, local) {
        ("Localhost", None) => {
            let why = "must be set when seccomp type is Localhost";
            errors.push(FieldError::required(own(), why));
        }
        ("Localhost", Some(name))
            if name.starts_with('/') || name.split('/').any(|it| it == "..") =>
        {
            errors.push(FieldError::invalid_text(own(), name, "must be a relative path"));
        }
        ("RuntimeDefault" | "Unconfined", Some(name)) => {
            let why = "can only be set when seccomp type is Localhost";
            errors.push(FieldError::invalid_text(own(), name, why));
        }
        ("Localhost" | "RuntimeDefault" | "Unconfined", _) => {}
        ("", _) => {
            let why = "type is required when seccompProfile is set";
            errors.push(FieldError::required(format!("{path}.type"), why));
        }
        (other, _) => {
            let known = ["Localhost", "RuntimeDefault", "Unconfined"];
            errors.push(FieldError::not_supported(format!("{path}.type"), other, &known));
        }
    }
}

fn check_app_armor(profile: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = profile.get("type").and_then(Value::as_str).unwrap_or("");
    let local = profile.get("localhostProfile").and_then(Value::as_str);
    let path = |field: &str| format!("{path}.{field}");
    match (kind, local) {
        ("Localhost", None | Some("")) => {
            let why = "must be set when AppArmor type is Localhost";
            errors.push(FieldError::required(path("localhostProfile"), why));
        }
        ("Localhost", Some(name)) => {
            if name.trim() != name {
                let why = "must not be padded with whitespace";
                errors.push(FieldError::invalid_text(path("localhostProfile"), name, why));
            }
            if name.len() > LOCALHOST_PROFILE_LENGTH_MAX {
                let most = LOCALHOST_PROFILE_LENGTH_MAX;
                errors.push(FieldError::too_long(path("localhostProfile"), most));
            }
        }
        ("RuntimeDefault" | "Unconfined", Some(name)) => {
            let why = "can only be set when AppArmor type is Localhost";
            errors.push(FieldError::invalid_text(path("localhostProfile"), name, why));
        }
        ("RuntimeDefault" | "Unconfined", None) => {}
        ("", _) => {
            let why = "type is required when appArmorProfile is set";
            errors.push(FieldError::required(path("type"), why));
        }
        (other, _) => {
            let known = ["Localhost", "RuntimeDefault", "Unconfined"];
            errors.push(FieldError::not_supported(path("type"), other, &known));
        }
    }
}
