//! Validates the Windows-only and Linux-only fields of a pod.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateOS` `validateLinux`
//! `validateWindows` `validateWindowsSecurityContextOptions` `validateWindowsHostProcessPod`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::{dns1123_subdomain_errors, is_dns1123_label};

use crate::validation::{FieldError, indexed_items, str_field};

/// The maximum size of a GMSA credential spec.
const MAX_GMSA_SPEC_KIB: usize = 64;
const DOMAIN_LENGTH_LIMIT: usize = 256;
const USER_LENGTH_MAX: usize = 104;
const NETBIOS_LENGTH_MAX: usize = 15;
/// The pod fields that a Windows pod must not set.
const LINUX_ONLY_POD_FIELDS: [&str; 15] = [
    "securityContext.appArmorProfile",
    "securityContext.seLinuxOptions",
    "hostUsers",
    "hostPID",
    "hostIPC",
    "securityContext.seccompProfile",
    "securityContext.fsGroup",
    "securityContext.fsGroupChangePolicy",
    "securityContext.sysctls",
    "shareProcessNamespace",
    "securityContext.runAsUser",
    "securityContext.runAsGroup",
    "securityContext.supplementalGroups",
    "securityContext.supplementalGroupsPolicy",
    "securityContext.seLinuxChangePolicy",
];
/// The container security context fields that a Windows pod must not set.
const LINUX_ONLY_CONTAINER_FIELDS: [&str; 10] = [
    "appArmorProfile",
    "seLinuxOptions",
    "seccompProfile",
    "capabilities",
    "readOnlyRootFilesystem",
    "privileged",
    "allowPrivilegeEscalation",
    "procMount",
    "runAsUser",
    "runAsGroup",
];

/// Checks that a pod sets only the fields that its OS supports.
pub(crate) fn check_os(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let context = spec.rest.get("securityContext");
    let mut contexts = Vec::new();
    for list in ["initContainers", "containers"] {
        for (index, container) in indexed_items(spec.rest.get(list)) {
            if let Some(context) = container.get("securityContext") {
                contexts.push((format!("{path}.{list}[{index}].securityContext"), context));
            }
        }
    }
    let pod_context = context.map(|context| (format!("{path}.securityContext"), context));
    for (path, context) in pod_context.iter().chain(&contexts) {
        if let Some(options) = context.get("windowsOptions") {
            check_windows_options(options, &format!("{path}.windowsOptions"), errors);
        }
    }
    check_host_process(spec, &contexts, path, errors);
    let Some(os) = spec.rest.get("os") else { return };
    match str_field(os, "name") {
        "" => errors.push(FieldError::required(format!("{path}.os.name"), "")),
        "linux" => {
            for (path, context) in pod_context.iter().chain(&contexts) {
                if context.get("windowsOptions").is_some() {
                    let detail = "windows options cannot be set for a linux pod";
                    errors.push(FieldError::forbidden(format!("{path}.windowsOptions"), detail));
                }
            }
        }
        "windows" => check_windows_pod_fields(spec, &contexts, path, errors),
        other => {
            let supported = ["linux", "windows"];
            errors.push(FieldError::not_supported(format!("{path}.os"), other, &supported));
        }
    }
}

fn check_windows_pod_fields(
    spec: &PodSpec,
    contexts: &[(String, &Value)],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let detail = "cannot be set for a windows pod";
    for field in LINUX_ONLY_POD_FIELDS {
        let value = spec.rest.at(&format!("/{}", field.replace('.', "/")));
        let is_set = match field {
            "hostPID" | "hostIPC" => value == Some(&true.into()),
            "securityContext.sysctls" => indexed_items(value).next().is_some(),
            _ => value.is_some_and(|value| !value.is_null()),
        };
        if is_set {
            errors.push(FieldError::forbidden(format!("{path}.{field}"), detail));
        }
    }
    for (path, context) in contexts {
        let is_set = |field: &&str| context.get(field).is_some_and(|value| !value.is_null());
        for field in LINUX_ONLY_CONTAINER_FIELDS.iter().filter(|field| is_set(field)) {
            errors.push(FieldError::forbidden(format!("{path}.{field}"), detail));
        }
    }
}

/// Either all containers of a pod are HostProcess containers, or none is.
fn check_host_process(
    spec: &PodSpec,
    contexts: &[(String, &Value)],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let host_process =
        |context: &Value| context.pointer("/windowsOptions/hostProcess").and_then(Value::as_bool);
    let pod_value = spec.rest.get("securityContext").and_then(host_process);
    let explicit: Vec<_> = contexts
        .iter()
        .filter_map(|(path, context)| Some((path, host_process(context)?)))
        .collect();
    for (path, enabled) in &explicit {
        if let Some(pod_value) = pod_value.filter(|pod_value| pod_value != enabled) {
            let detail = format!(
                "pod hostProcess value must be identical if both are specified, was {pod_value}"
            );
            let path = format!("{path}.windowsOptions.hostProcess");
            errors.push(FieldError::invalid(path, enabled.to_string(), &detail));
        }
    }
    let containers = spec.containers.len() + spec.init_containers.len();
    let inherited = if pod_value == Some(true) { containers - explicit.len() } else { 0 };
    let count = explicit.iter().filter(|(_, enabled)| *enabled).count() + inherited;
    if count == 0 {
        return;
    }
    if count != containers {
        let detail = "If pod contains any hostProcess containers then all containers must be HostProcess containers";
        errors.push(FieldError::invalid_text(path, "", detail));
    }
    if !spec.host_network {
        let detail = "hostNetwork must be true if pod contains any hostProcess containers";
        errors.push(FieldError::invalid(format!("{path}.hostNetwork"), "false", detail));
    }
}

fn check_windows_options(options: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let get_str = |field: &str| options.get(field).and_then(Value::as_str);
    let mut invalid = |field: &str, value: &str, detail: &str| {
        errors.push(FieldError::invalid_text(format!("{path}.{field}"), value, detail));
    };
    if let Some(name) = get_str("gmsaCredentialSpecName") {
        for problem in dns1123_subdomain_errors(name) {
            invalid("gmsaCredentialSpecName", name, &problem);
        }
    }
    match get_str("gmsaCredentialSpec") {
        Some("") => {
            invalid("gmsaCredentialSpec", "", "gmsaCredentialSpec cannot be an empty string");
        }
        Some(account) if account.len() > MAX_GMSA_SPEC_KIB * 1024 => {
            let detail = format!("gmsaCredentialSpec size must be under {MAX_GMSA_SPEC_KIB} KiB");
            invalid("gmsaCredentialSpec", account, &detail);
        }
        _ => {}
    }
    if let Some(name) = get_str("runAsUserName") {
        for problem in user_name_errors(name) {
            invalid("runAsUserName", name, &format!("runAsUserName{problem}"));
        }
    }
}

/// Validates a user name of the form `DOMAIN\user` or `user`.
fn user_name_errors(name: &str) -> Vec<String> {
    let (domain, user) = match name.split_once('\\') {
        _ if name.is_empty() => return vec![" cannot be an empty string".into()],
        _ if name.contains(|ch: char| ch.is_ascii_control()) => {
            return vec![" cannot contain control characters".into()];
        }
        Some((_, user)) if user.contains('\\') => {
            return vec![" cannot contain more than one backslash".into()];
        }
        Some((domain, user)) => (Some(domain), user),
        None => (None, name),
    };
    let is_netbios = |domain: &str| {
        (1..=NETBIOS_LENGTH_MAX).contains(&domain.chars().count())
            && !domain.starts_with('.')
            && !domain.contains(['\\', '/', ':', '*', '?', '"', '<', '>', '|'])
    };
    let is_dns =
        |domain: &str| domain.split('.').all(|part| is_dns1123_label(&part.to_ascii_lowercase()));
    let problems = [
        (
            domain.is_some_and(|domain| domain.len() >= DOMAIN_LENGTH_LIMIT),
            format!("'s Domain length must be under {DOMAIN_LENGTH_LIMIT} characters"),
        ),
        (
            domain.is_some_and(|domain| !is_netbios(domain) && !is_dns(domain)),
            "'s Domain doesn't match the NetBios nor the DNS format".into(),
        ),
        (user.is_empty(), "'s User cannot be empty".into()),
        (
            user.len() > USER_LENGTH_MAX,
            format!("'s User length must not be longer than {USER_LENGTH_MAX} characters"),
        ),
        (
            !user.is_empty() && user.chars().all(|ch| ['.', ' '].contains(&ch)),
            "'s User cannot contain only periods or spaces".into(),
        ),
        (
            user.contains(|ch| "\"/\\:;|=,+*?<>@[]".contains(ch)),
            "'s User cannot contain the following characters: \"/\\:;|=,+*?<>@[]".into(),
        ),
    ];
    problems.into_iter().filter(|(failed, _)| *failed).map(|(_, detail)| detail).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_user_name_may_have_a_domain() {
        for name in ["bob", "DOMAIN\\bob", "my.domain.example\\bob", "mr. bob"] {
            assert_eq!(user_name_errors(name), [""; 0], "{name}");
        }
        for (name, problem) in [
            ("", "an empty string"),
            ("a\\b\\c", "more than one backslash"),
            ("\\bob", "nor the DNS format"),
            ("DOMAIN\\", "'s User cannot be empty"),
            ("...", "only periods or spaces"),
            ("bo:b", "the following characters"),
        ] {
            let problems = user_name_errors(name);
            assert!(problems.len() == 1 && problems[0].contains(problem), "{name}: {problems:?}");
        }
    }
}
