//! Validates ConfigMaps and Secrets: keys, size, and the data that each Secret type requires.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateConfigMap`
//! `ValidateSecret`, and the same with `Update`.

use crate::api::name_syntax::config_key_faults;
use crate::api::pods::env_var_resolution::secret_text;
use crate::api::{ConfigMap, Labels, ObjectMeta, Secret};

use super::FieldError;

/// The most that one object may hold \[bytes\].
const SIZE_MAX: usize = 1024 * 1024;
const SEALED: &str = "field is immutable when `immutable` is set";
/// Whose token a Secret is for.
const SERVICE_ACCOUNT_NAME: &str = "kubernetes.io/service-account.name";

fn check_keys(data: &Labels, field: &str, errors: &mut Vec<FieldError>) {
    for (key, _) in data.iter() {
        let faults = config_key_faults(key);
        let error = |why: &String| FieldError::invalid_text(format!("{field}[{key}]"), key, why);
        errors.extend(faults.iter().map(error));
    }
}

fn size(data: &Labels) -> usize {
    data.iter().map(|(_, value)| value.len()).sum()
}

/// What base64 spells in so many letters.
const fn decoded(letters: usize) -> usize {
    letters / 4 * 3
}

/// Checks a ConfigMap.
pub(crate) fn check_config_map(map: &ConfigMap, errors: &mut Vec<FieldError>) {
    check_keys(&map.data, "data", errors);
    check_keys(&map.binary_data, "binaryData", errors);
    for (key, _) in map.binary_data.iter().filter(|(key, _)| map.data.get(key).is_some()) {
        let why = "duplicate of key present in binaryData";
        errors.push(FieldError::invalid_text(format!("data[{key}]"), key, why));
    }
    if size(&map.data) + decoded(size(&map.binary_data)) > SIZE_MAX {
        errors.push(FieldError::too_long("", SIZE_MAX));
    }
}

/// Checks that a sealed ConfigMap stays as it is.
pub(crate) fn keeps_config_map(new: &ConfigMap, old: &ConfigMap, errors: &mut Vec<FieldError>) {
    check_config_map(new, errors);
    let changed =
        [("data", new.data != old.data), ("binaryData", new.binary_data != old.binary_data)];
    check_seal((&new.metadata, &old.metadata), &changed, errors);
}

fn check_seal(
    (new, old): (&ObjectMeta, &ObjectMeta),
    changed: &[(&str, bool)],
    errors: &mut Vec<FieldError>,
) {
    let is_sealed = |meta: &ObjectMeta| meta.rest.get("immutable") == Some(&true.into());
    if !is_sealed(old) {
        return;
    }
    let broken = [("immutable", !is_sealed(new))];
    let broken = broken.iter().chain(changed).filter(|(_, broken)| *broken);
    errors.extend(broken.map(|(field, _)| FieldError::forbidden(*field, SEALED)));
}

/// Checks that what logs in at a registry can be read.
fn check_json(secret: &Secret, key: &str, errors: &mut Vec<FieldError>) {
    let text = secret_text(secret, key);
    if text.is_some_and(|text| serde_json::from_str::<serde_json::Value>(&text).is_err()) {
        let why = "invalid character";
        let path = format!("data[{key}]");
        errors.push(FieldError::invalid(path, "\"<secret contents redacted>\"", why));
    }
}

/// Checks a Secret.
pub(crate) fn check_secret(secret: &Secret, errors: &mut Vec<FieldError>) {
    check_keys(&secret.data, "data", errors);
    if decoded(size(&secret.data)) > SIZE_MAX {
        errors.push(FieldError::too_long("data", SIZE_MAX));
    }
    let has = |key: &str| secret.data.get(key).is_some();
    let mut needs = |keys: &[&str]| {
        let missing = keys.iter().filter(|key| !has(key));
        errors.extend(missing.map(|key| FieldError::required(format!("data[{key}]"), "")));
    };
    match secret.kind.as_str() {
        "kubernetes.io/tls" => needs(&["tls.crt", "tls.key"]),
        "kubernetes.io/ssh-auth" => {
            let key = secret.data.get("ssh-privatekey");
            if key.is_none_or(|key| key.is_empty()) {
                errors.push(FieldError::required("data[ssh-privatekey]", ""));
            }
        }
        "kubernetes.io/dockercfg" => {
            needs(&[".dockercfg"]);
            check_json(secret, ".dockercfg", errors);
        }
        "kubernetes.io/dockerconfigjson" => {
            needs(&[".dockerconfigjson"]);
            check_json(secret, ".dockerconfigjson", errors);
        }
        "kubernetes.io/basic-auth" if !has("username") && !has("password") => {
            needs(&["username", "password"]);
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

/// Checks that a Secret keeps its type, and a sealed one everything.
pub(crate) fn keeps_secret(new: &Secret, old: &Secret, errors: &mut Vec<FieldError>) {
    check_secret(new, errors);
    if new.kind != old.kind {
        errors.push(FieldError::invalid_text("type", &new.kind, "field is immutable"));
    }
    check_seal((&new.metadata, &old.metadata), &[("data", new.data != old.data)], errors);
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn paths(errors: &[FieldError]) -> Vec<&str> {
        errors.iter().map(|error| error.path.as_str()).collect()
    }

    #[test]
    fn keys_are_names_of_files() {
        let map = serde_json::from_value(json!({"data": {"a/b": "1", "..": "2", "app.conf": "3"}}));
        let mut errors = Vec::new();
        check_config_map(&map.expect("a ConfigMap"), &mut errors);
        assert_eq!(paths(&errors), ["data[..]", "data[a/b]"]);
    }

    #[test]
    fn a_secret_holds_what_its_type_needs() {
        let secret = json!({"type": "kubernetes.io/tls", "data": {"tls.crt": ""}});
        let mut errors = Vec::new();
        check_secret(&serde_json::from_value(secret).expect("a Secret"), &mut errors);
        assert_eq!(paths(&errors), ["data[tls.key]"]);
    }

    #[test]
    fn what_is_sealed_does_not_change() {
        let read = |value: &str| -> ConfigMap {
            let json = json!({"metadata": {"name": "c"}, "data": {"a": value}, "immutable": true});
            let object = crate::api::Object::from_json(crate::api::Kind::ConfigMap, json);
            object.expect("a ConfigMap").as_kind::<ConfigMap>().expect("it is one").as_ref().clone()
        };
        let mut errors = Vec::new();
        keeps_config_map(&read("2"), &read("1"), &mut errors);
        assert_eq!(paths(&errors), ["data"]);
    }
}
