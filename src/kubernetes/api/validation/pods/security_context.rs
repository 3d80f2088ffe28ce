//! Validates security contexts. Prova does not simulate them, but a pod that the API server rejects
//! must not start.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateAppArmorProfileField` `validatePodSpecSecurityContext`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::is_user_id;

use crate::validation::{FieldError, indexed_items};

/// The maximum length of a localhost profile name, in bytes.
const LOCALHOST_PROFILE_LENGTH_MAX: usize = 4_095;

/// Checks the security contexts of a pod and of its containers.
pub(crate) fn check_security_contexts(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let check = |context: Option<&Value>, path: String, errors: &mut Vec<FieldError>| {
        if let Some(context) = context {
            check_context(context, &path, errors);
        }
    };
    check(spec.rest.get("securityContext"), format!("{path}.securityContext"), errors);
    let has_user_namespace = spec.rest.get("hostUsers") == Some(&false.into());
    for list in ["initContainers", "containers"] {
        let containers = spec.rest.get(list).and_then(Value::as_array).into_iter().flatten();
        for (index, container) in containers.enumerate() {
            let path = format!("{path}.{list}[{index}].securityContext");
            check_privilege_escalation(container.get("securityContext"), &path, errors);
            let mount = container.pointer("/securityContext/procMount").and_then(Value::as_str);
            let mounts = ["Default", "Unmasked"];
            if let Some(mount) = mount.filter(|mount| !mounts.contains(mount)) {
                let path = format!("{path}.procMount");
                errors.push(FieldError::not_supported(path, mount, &mounts));
            }
            if mount == Some("Unmasked") && !has_user_namespace {
                let detail = "`hostUsers` must be false to use `Unmasked`";
                let path = format!("{path}.procMount");
                errors.push(FieldError::invalid_text(path, "Unmasked", detail));
            }
            check(container.get("securityContext"), path, errors);
        }
    }
}

/// A container that is privileged or has `CAP_SYS_ADMIN` cannot disable privilege escalation.
fn check_privilege_escalation(context: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    let field_equals = |field: &str, value: bool| {
        context.and_then(|context| context.get(field)) == Some(&value.into())
    };
    if field_equals("privileged", true) && field_equals("allowPrivilegeEscalation", false) {
        let detail = "cannot set `allowPrivilegeEscalation` to false and `privileged` to true";
        errors.push(FieldError::invalid(path, "", detail));
    }
    let added = context.and_then(|context| context.pointer("/capabilities/add"));
    let is_admin = indexed_items(added).any(|(_, capability)| capability == "CAP_SYS_ADMIN");
    if is_admin && field_equals("allowPrivilegeEscalation", false) {
        let detail =
            "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN";
        errors.push(FieldError::invalid(path, "", detail));
    }
}

fn check_context(context: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["runAsUser", "runAsGroup", "fsGroup"] {
        let number = context.get(field).and_then(Value::as_i64);
        if let Some(number) = number.filter(|number| !is_user_id(*number)) {
            let detail = "must be between 0 and 2147483647, inclusive";
            errors.push(FieldError::invalid(format!("{path}.{field}"), number.to_string(), detail));
        }
    }
    for (field, supported) in [
        ("fsGroupChangePolicy", ["Always", "OnRootMismatch"]),
        ("seLinuxChangePolicy", ["MountOption", "Recursive"]),
        ("supplementalGroupsPolicy", ["Merge", "Strict"]),
    ] {
        let policy = context.get(field).and_then(Value::as_str);
        if let Some(policy) = policy.filter(|policy| !supported.contains(policy)) {
            errors.push(FieldError::not_supported(format!("{path}.{field}"), policy, &supported));
        }
    }
    if let Some(profile) = context.get("seccompProfile").filter(|value| value.is_object()) {
        check_seccomp(profile, &format!("{path}.seccompProfile"), errors);
    }
    if let Some(profile) = context.get("appArmorProfile").filter(|value| value.is_object()) {
        check_app_armor(profile, &format!("{path}.appArmorProfile"), errors);
    }
}

/// Source: `validateSeccompProfileField`.
fn check_seccomp(profile: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = profile.get("type").and_then(Value::as_str).unwrap_or("");
    let local = profile.get("localhostProfile").and_then(Value::as_str);
    let profile_path = || format!("{path}.localhostProfile");
    match (kind, local) {
        ("Localhost", None) => {
            let detail = "must be set when seccomp type is Localhost";
            errors.push(FieldError::required(profile_path(), detail));
        }
        ("Localhost", Some(name))
            if name.starts_with('/') || name.split('/').any(|segment| segment == "..") =>
        {
            errors.push(FieldError::invalid_text(profile_path(), name, "must be a relative path"));
        }
        ("RuntimeDefault" | "Unconfined", Some(name)) => {
            let detail = "can only be set when seccomp type is Localhost";
            errors.push(FieldError::invalid_text(profile_path(), name, detail));
        }
        ("Localhost" | "RuntimeDefault" | "Unconfined", _) => {}
        ("", _) => {
            let detail = "type is required when seccompProfile is set";
            errors.push(FieldError::required(format!("{path}.type"), detail));
        }
        (other, _) => {
            let supported = ["Localhost", "RuntimeDefault", "Unconfined"];
            errors.push(FieldError::not_supported(format!("{path}.type"), other, &supported));
        }
    }
}

fn check_app_armor(profile: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = profile.get("type").and_then(Value::as_str).unwrap_or("");
    let local = profile.get("localhostProfile").and_then(Value::as_str);
    let path = |field: &str| format!("{path}.{field}");
    match (kind, local) {
        ("Localhost", None | Some("")) => {
            let detail = "must be set when AppArmor type is Localhost";
            errors.push(FieldError::required(path("localhostProfile"), detail));
        }
        ("Localhost", Some(name)) => {
            if name.trim() != name {
                let detail = "must not be padded with whitespace";
                errors.push(FieldError::invalid_text(path("localhostProfile"), name, detail));
            }
            if name.len() > LOCALHOST_PROFILE_LENGTH_MAX {
                let max = LOCALHOST_PROFILE_LENGTH_MAX;
                errors.push(FieldError::too_long(path("localhostProfile"), max));
            }
        }
        ("RuntimeDefault" | "Unconfined", Some(name)) => {
            let detail = "can only be set when AppArmor type is Localhost";
            errors.push(FieldError::invalid_text(path("localhostProfile"), name, detail));
        }
        ("RuntimeDefault" | "Unconfined", None) => {}
        ("", _) => {
            let detail = "type is required when appArmorProfile is set";
            errors.push(FieldError::required(path("type"), detail));
        }
        (other, _) => {
            let supported = ["Localhost", "RuntimeDefault", "Unconfined"];
            errors.push(FieldError::not_supported(path("type"), other, &supported));
        }
    }
}
