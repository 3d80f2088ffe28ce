//! Validates Windows pods: the fields that only they may set, and those that they may not.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateOS` `validateLinux`
//! `validateWindows` `validateWindowsSecurityContextOptions` `validateWindowsHostProcessPod`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::{dns1123_subdomain_faults, is_dns1123_label};

use super::{FieldError, items, text};

/// Longest description of a group's account \[KiB\].
const ACCOUNT_KIB_MAX: usize = 64;
const DOMAIN_LENGTH_END: usize = 256;
const USER_LENGTH_MAX: usize = 104;
const NETBIOS_LENGTH_MAX: usize = 15;
/// What a pod of Windows has no use for, in its own context and next to it.
const OF_LINUX_PODS: [&str; 15] = [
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
/// And in those of its containers.
const OF_LINUX_CONTAINERS: [&str; 10] = [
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

/// Checks that a pod says only what its system understands.
pub(super) fn check_system(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let own = spec.rest.get("securityContext");
    let mut contexts = Vec::new();
    for list in ["initContainers", "containers"] {
        for (place, container) in items(spec.rest.get(list)) {
            if let Some(context) = container.get("securityContext") {
                contexts.push((format!("{path}.{list}[{place}].securityContext"), context));
            }
        }
    }
    let of_pod = own.map(|own| (format!("{path}.securityContext"), own));
    for (path, context) in of_pod.iter().chain(&contexts) {
        if let Some(options) = context.get("windowsOptions") {
            check_options(options, &format!("{path}.windowsOptions"), errors);
        }
    }
    check_host_process(spec, &contexts, path, errors);
    let Some(system) = spec.rest.get("os") else { return };
    match text(system, "name") {
        "" => errors.push(FieldError::required(format!("{path}.os.name"), "")),
        "linux" => {
            for (path, context) in of_pod.iter().chain(&contexts) {
                if context.get("windowsOptions").is_some() {
                    let why = "windows options cannot be set for a linux pod";
                    errors.push(FieldError::forbidden(format!("{path}.windowsOptions"), why));
                }
            }
        }
        "windows" => check_windows(spec, &contexts, path, errors),
        other => {
            let known = ["linux", "windows"];
            errors.push(FieldError::not_supported(format!("{path}.os"), other, &known));
        }
    }
}

fn check_windows(
    spec: &PodSpec,
    contexts: &[(String, &Value)],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let why = "cannot be set for a windows pod";
    for field in OF_LINUX_PODS {
        let value = spec.rest.at(&format!("/{}", field.replace('.', "/")));
        let says = match field {
            "hostPID" | "hostIPC" => value == Some(&true.into()),
            "securityContext.sysctls" => items(value).next().is_some(),
            _ => value.is_some_and(|own| !own.is_null()),
        };
        if says {
            errors.push(FieldError::forbidden(format!("{path}.{field}"), why));
        }
    }
    for (path, context) in contexts {
        let there = |field: &&str| context.get(field).is_some_and(|own| !own.is_null());
        for field in OF_LINUX_CONTAINERS.iter().filter(|field| there(field)) {
            errors.push(FieldError::forbidden(format!("{path}.{field}"), why));
        }
    }
}

/// Containers that are plain processes of the machine are so together.
fn check_host_process(
    spec: &PodSpec,
    contexts: &[(String, &Value)],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let says =
        |context: &Value| context.pointer("/windowsOptions/hostProcess").and_then(Value::as_bool);
    let all = spec.rest.get("securityContext").and_then(says);
    let own: Vec<_> =
        contexts.iter().filter_map(|(path, context)| Some((path, says(context)?))).collect();
    for (path, is) in &own {
        if let Some(all) = all.filter(|all| all != is) {
            let why =
                format!("pod hostProcess value must be identical if both are specified, was {all}");
            let path = format!("{path}.windowsOptions.hostProcess");
            errors.push(FieldError::invalid(path, is.to_string(), &why));
        }
    }
    let containers = spec.containers.len() + spec.init_containers.len();
    let inherit = if all == Some(true) { containers - own.len() } else { 0 };
    let count = own.iter().filter(|(_, is)| *is).count() + inherit;
    if count == 0 {
        return;
    }
    if count != containers {
        let why = "If pod contains any hostProcess containers then all containers must be HostProcess containers";
        errors.push(FieldError::invalid_text(path, "", why));
    }
    if !spec.host_network {
        let why = "hostNetwork must be true if pod contains any hostProcess containers";
        errors.push(FieldError::invalid(format!("{path}.hostNetwork"), "false", why));
    }
}

fn check_options(options: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let given = |field: &str| options.get(field).and_then(Value::as_str);
    let mut say = |field: &str, value: &str, why: &str| {
        errors.push(FieldError::invalid_text(format!("{path}.{field}"), value, why));
    };
    if let Some(name) = given("gmsaCredentialSpecName") {
        for fault in dns1123_subdomain_faults(name) {
            say("gmsaCredentialSpecName", name, &fault);
        }
    }
    match given("gmsaCredentialSpec") {
        Some("") => {
            say("gmsaCredentialSpec", "", "gmsaCredentialSpec cannot be an empty string");
        }
        Some(account) if account.len() > ACCOUNT_KIB_MAX * 1024 => {
            let why = format!("gmsaCredentialSpec size must be under {ACCOUNT_KIB_MAX} KiB");
            say("gmsaCredentialSpec", account, &why);
        }
        _ => {}
    }
    if let Some(name) = given("runAsUserName") {
        for fault in user_faults(name) {
            say("runAsUserName", name, &format!("runAsUserName{fault}"));
        }
    }
}

/// What is wrong with the name of a user: `DOMAIN\user` or `user`.
fn user_faults(name: &str) -> Vec<String> {
    let (domain, user) = match name.split_once('\\') {
        _ if name.is_empty() => return vec![" cannot be an empty string".into()],
        _ if name.contains(|letter: char| letter.is_ascii_control()) => {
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
    let faults = [
        (
            domain.is_some_and(|own| own.len() >= DOMAIN_LENGTH_END),
            format!("'s Domain length must be under {DOMAIN_LENGTH_END} characters"),
        ),
        (
            domain.is_some_and(|own| !is_netbios(own) && !is_dns(own)),
            "'s Domain doesn't match the NetBios nor the DNS format".into(),
        ),
        (user.is_empty(), "'s User cannot be empty".into()),
        (
            user.len() > USER_LENGTH_MAX,
            format!("'s User length must not be longer than {USER_LENGTH_MAX} characters"),
        ),
        (
            !user.is_empty() && user.chars().all(|letter| ['.', ' '].contains(&letter)),
            "'s User cannot contain only periods or spaces".into(),
        ),
        (
            user.contains(|letter| "\"/\\:;|=,+*?<>@[]".contains(letter)),
            "'s User cannot contain the following characters: \"/\\:;|=,+*?<>@[]".into(),
        ),
    ];
    faults.into_iter().filter(|(wrong, _)| *wrong).map(|(_, why)| why).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_of_windows_have_a_domain_or_none() {
        for name in ["bob", "DOMAIN\\bob", "my.domain.example\\bob", "mr. bob"] {
            assert_eq!(user_faults(name), [""; 0], "{name}");
        }
        for (name, fault) in [
            ("", "an empty string"),
            ("a\\b\\c", "more than one backslash"),
            ("\\bob", "nor the DNS format"),
            ("DOMAIN\\", "'s User cannot be empty"),
            ("...", "only periods or spaces"),
            ("bo:b", "the following characters"),
        ] {
            let faults = user_faults(name);
            assert!(faults.len() == 1 && faults[0].contains(fault), "{name}: {faults:?}");
        }
    }
}
