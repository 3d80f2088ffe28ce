//! Validates ConfigMaps and Secrets: keys, size, and the data that each Secret type requires.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateConfigMap`
//! `ValidateSecret`, and the same with `Update`.

use crate::api::name_syntax::config_key_errors;
use crate::api::omitted_values::is_placeholder;
use crate::api::pods::env_var_resolution::secret_value;
use crate::api::{ConfigMap, Labels, ObjectMeta, Secret};

use super::FieldError;

const MAX_DATA_BYTES: usize = 1024 * 1024;
const IMMUTABLE_ERROR: &str = "field is immutable when `immutable` is set";
/// The annotation that names a token Secret's service account.
const SERVICE_ACCOUNT_NAME: &str = "kubernetes.io/service-account.name";

fn check_keys(data: &Labels, field: &str, errors: &mut Vec<FieldError>) {
    for (key, _) in data.iter() {
        let details = config_key_errors(key);
        let error =
            |detail: &String| FieldError::invalid_text(format!("{field}[{key}]"), key, detail);
        errors.extend(details.iter().map(error));
    }
}

fn total_size(data: &Labels) -> usize {
    data.iter().map(|(_, value)| value.len()).sum()
}

/// Returns the decoded size of base64 data.
fn decoded_size(data: &Labels) -> usize {
    data.iter().map(|(_, value)| value.trim_end_matches('=').len() * 3 / 4).sum()
}

pub(crate) fn check_config_map(map: &ConfigMap, errors: &mut Vec<FieldError>) {
    check_keys(&map.data, "data", errors);
    check_keys(&map.binary_data, "binaryData", errors);
    for (key, _) in map.binary_data.iter().filter(|(key, _)| map.data.get(key).is_some()) {
        let detail = "duplicate of key present in binaryData";
        errors.push(FieldError::invalid_text(format!("data[{key}]"), key, detail));
    }
    if total_size(&map.data) + decoded_size(&map.binary_data) > MAX_DATA_BYTES {
        errors.push(FieldError::too_long("", MAX_DATA_BYTES));
    }
}

/// Validates a ConfigMap update, rejecting changes to an immutable ConfigMap.
pub(crate) fn check_config_map_update(
    new: &ConfigMap,
    old: &ConfigMap,
    errors: &mut Vec<FieldError>,
) {
    check_config_map(new, errors);
    let changed =
        [("data", new.data != old.data), ("binaryData", new.binary_data != old.binary_data)];
    check_immutable((&new.metadata, &old.metadata), &changed, errors);
}

fn check_immutable(
    (new, old): (&ObjectMeta, &ObjectMeta),
    changed: &[(&str, bool)],
    errors: &mut Vec<FieldError>,
) {
    let is_immutable = |meta: &ObjectMeta| meta.rest.get("immutable") == Some(&true.into());
    if !is_immutable(old) {
        return;
    }
    let violated = [("immutable", !is_immutable(new))];
    let violated = violated.iter().chain(changed).filter(|(_, violated)| *violated);
    errors.extend(violated.map(|(field, _)| FieldError::forbidden(*field, IMMUTABLE_ERROR)));
}

/// Checks that registry credentials are valid JSON.
fn check_docker_config(secret: &Secret, key: &str, errors: &mut Vec<FieldError>) {
    let text = secret_value(secret, key);
    if text.is_some_and(|text| serde_json::from_str::<serde_json::Value>(&text).is_err()) {
        let detail = "invalid character";
        let path = format!("data[{key}]");
        errors.push(FieldError::invalid(path, "\"<secret contents redacted>\"", detail));
    }
}

pub(crate) fn check_secret(secret: &Secret, errors: &mut Vec<FieldError>) {
    check_keys(&secret.data, "data", errors);
    if decoded_size(&secret.data) > MAX_DATA_BYTES {
        errors.push(FieldError::too_long("data", MAX_DATA_BYTES));
    }
    let has_key = |key: &str| secret.data.get(key).is_some();
    let mut require = |keys: &[&str]| {
        let missing = keys.iter().filter(|key| !has_key(key));
        errors.extend(missing.map(|key| FieldError::required(format!("data[{key}]"), "")));
    };
    match secret.kind.as_str() {
        "kubernetes.io/tls" => require(&["tls.crt", "tls.key"]),
        "kubernetes.io/ssh-auth" => {
            let key = secret.data.get("ssh-privatekey");
            if key.is_none_or(|key| key.is_empty()) {
                errors.push(FieldError::required("data[ssh-privatekey]", ""));
            }
        }
        "kubernetes.io/dockercfg" => {
            require(&[".dockercfg"]);
            check_docker_config(secret, ".dockercfg", errors);
        }
        "kubernetes.io/dockerconfigjson" => {
            require(&[".dockerconfigjson"]);
            check_docker_config(secret, ".dockerconfigjson", errors);
        }
        "kubernetes.io/basic-auth" if !has_key("username") && !has_key("password") => {
            require(&["username", "password"]);
        }
        "kubernetes.io/service-account-token" => {
            let owner = secret.metadata.annotations.get(SERVICE_ACCOUNT_NAME);
            if owner.is_none_or(|name| name.is_empty()) {
                let path = format!("metadata.annotations[{SERVICE_ACCOUNT_NAME}]");
                errors.push(FieldError::required(path, ""));
            }
        }
        _ => {}
    }
}

/// Validates a Secret update, rejecting a change of type and changes to an immutable Secret.
pub(crate) fn check_secret_update(new: &Secret, old: &Secret, errors: &mut Vec<FieldError>) {
    check_secret(new, errors);
    // The type of a Secret that a cluster dump omits is unknown.
    if new.kind != old.kind && !is_placeholder(&old.metadata) {
        errors.push(FieldError::invalid_text("type", &new.kind, "field is immutable"));
    }
    check_immutable((&new.metadata, &old.metadata), &[("data", new.data != old.data)], errors);
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn error_paths(errors: &[FieldError]) -> Vec<&str> {
        errors.iter().map(|error| error.path.as_str()).collect()
    }

    #[test]
    fn keys_must_be_valid_file_names() {
        let map = serde_json::from_value(json!({"data": {"a/b": "1", "..": "2", "app.conf": "3"}}));
        let mut errors = Vec::new();
        check_config_map(&map.expect("a ConfigMap"), &mut errors);
        assert_eq!(error_paths(&errors), ["data[..]", "data[a/b]"]);
    }

    #[test]
    fn tls_secret_requires_certificate_and_key() {
        let secret = json!({"type": "kubernetes.io/tls", "data": {"tls.crt": ""}});
        let mut errors = Vec::new();
        check_secret(&serde_json::from_value(secret).expect("a Secret"), &mut errors);
        assert_eq!(error_paths(&errors), ["data[tls.key]"]);
    }

    #[test]
    fn rejects_changes_to_an_immutable_config_map() {
        let read = |value: &str| -> ConfigMap {
            let json = json!({"metadata": {"name": "c"}, "data": {"a": value}, "immutable": true});
            let object = crate::api::Object::from_json(crate::api::Kind::ConfigMap, json);
            object
                .expect("a ConfigMap")
                .as_kind::<ConfigMap>()
                .expect("a ConfigMap")
                .as_ref()
                .clone()
        };
        let mut errors = Vec::new();
        check_config_map_update(&read("2"), &read("1"), &mut errors);
        assert_eq!(error_paths(&errors), ["data"]);
    }
}
