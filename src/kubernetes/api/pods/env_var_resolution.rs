//! Resolves a container's environment variables from ConfigMaps and Secrets.

use crate::api::pod_env::{EnvFromSource, EnvVar, EnvVarSource, KeySelector};
use crate::api::{Container, Kind, Object, PodSpec, Secret, Str, base64};

/// Returns the value of a key in a ConfigMap or Secret.
fn data_value(object: &Object, key: &str) -> Option<String> {
    if let Object::ConfigMap(map) = object {
        return map.data.get(key).map(ToString::to_string);
    }
    let Object::Secret(secret) = object else { return None };
    secret_value(secret, key)
}

pub(crate) fn secret_value(secret: &Secret, key: &str) -> Option<String> {
    let plain = secret.string_data.get(key).map(ToString::to_string);
    plain.or_else(|| String::from_utf8(base64::decode_lenient(secret.data.get(key)?)?).ok())
}

fn data_keys(object: &Object) -> Vec<&Str> {
    if let Object::ConfigMap(map) = object {
        return map.data.iter().map(|(key, _)| key).collect();
    }
    let Object::Secret(secret) = object else { return Vec::new() };
    secret.data.iter().chain(secret.string_data.iter()).map(|(key, _)| key).collect()
}

/// Creates a variable with a literal value, escaping `$`.
fn literal_env_var(name: String, value: &str) -> EnvVar {
    EnvVar { name: name.into(), value: value.replace('$', "$$").into(), value_from: None }
}

impl Object {
    /// Returns the value of a key in a ConfigMap or Secret.
    pub fn text_of(&self, key: &str) -> Option<String> {
        data_value(self, key)
    }

    /// Returns all values of a ConfigMap or Secret, or nothing for other kinds.
    pub fn texts(&self) -> Vec<String> {
        data_keys(self).into_iter().filter_map(|key| data_value(self, key)).collect()
    }
}

impl Container {
    /// Returns a copy in which ConfigMap and Secret references are replaced with their values, as looked up
    /// by `find`. References to missing optional sources are removed.
    #[must_use]
    pub fn with_values<'o>(&self, find: &dyn Fn(Kind, &Str) -> Option<&'o Object>) -> Container {
        let mut resolved = self.clone();
        let mut env = Vec::new();
        resolved.env_from.retain(|from| {
            let EnvFromSource { prefix, config_map_ref, secret_ref } = from;
            let map = config_map_ref.as_ref().map(|source| (Kind::ConfigMap, source));
            let source = map.or(secret_ref.as_ref().map(|source| (Kind::Secret, source)));
            let Some((kind, source)) = source else { return true };
            let Some(object) = find(kind, &source.name) else {
                return source.optional != Some(true);
            };
            let values = data_keys(object)
                .into_iter()
                .filter_map(|key| Some((key, data_value(object, key)?)));
            env.extend(
                values.map(|(key, value)| literal_env_var(format!("{prefix}{key}"), &value)),
            );
            false
        });
        for variable in std::mem::take(&mut resolved.env) {
            let value = variable.value_from.as_deref().and_then(|from| {
                let EnvVarSource { config_map_key_ref, secret_key_ref, .. } = from;
                let lookup = |kind, selector: &KeySelector| {
                    data_value(find(kind, &selector.name)?, &selector.key)
                };
                let map = config_map_key_ref
                    .as_ref()
                    .and_then(|selector| lookup(Kind::ConfigMap, selector));
                map.or_else(|| lookup(Kind::Secret, secret_key_ref.as_ref()?))
            });
            env.push(match value {
                Some(value) => literal_env_var(variable.name.to_string(), &value),
                None => variable,
            });
        }
        resolved.env = env;
        resolved
    }
}

impl PodSpec {
    /// Returns a copy with the container at `index` replaced. Init containers are counted first.
    #[must_use]
    pub fn with_container(&self, index: usize, container: Container) -> PodSpec {
        let mut spec = self.clone();
        let inits = spec.init_containers.len();
        let (list, index) = match index.checked_sub(inits) {
            None => (&mut spec.init_containers, index),
            Some(rest) => (&mut spec.containers, rest),
        };
        let mut containers = list.to_vec();
        if let Some(slot) = containers.get_mut(index) {
            *slot = container;
        }
        *list = containers.into();
        spec
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolves_config_map_and_secret_references() {
        let object = |kind, json| Object::from_json(kind, json).expect("an object");
        let map = object(Kind::ConfigMap, serde_json::json!({"data": {"a": "1", "b": "$(X)"}}));
        let secret = object(Kind::Secret, serde_json::json!({"data": {"p": "c2VjcmV0"}}));
        let container: Container = serde_json::from_value(serde_json::json!({
            "envFrom": [{"prefix": "M_", "configMapRef": {"name": "m"}},
                        {"secretRef": {"name": "none", "optional": true}}],
            "env": [{"name": "P", "valueFrom": {"secretKeyRef": {"name": "s", "key": "p"}}},
                    {"name": "Q", "valueFrom": {"secretKeyRef": {"name": "s", "key": "q"}}}],
        }))
        .expect("a container");
        let resolved = container.with_values(&|kind, name| match (kind, name.as_str()) {
            (Kind::ConfigMap, "m") => Some(&map),
            (Kind::Secret, "s") => Some(&secret),
            _ => None,
        });
        let values: Vec<(&str, &str)> =
            resolved.env.iter().map(|var| (var.name.as_str(), var.value.as_str())).collect();
        assert_eq!(values, [("M_a", "1"), ("M_b", "$$(X)"), ("P", "secret"), ("Q", "")]);
        assert!(resolved.env_from.is_empty() && resolved.env[3].value_from.is_some());
    }
}
