//! Resolves a container's environment variables from ConfigMaps and Secrets.

use crate::api::pod_env::{EnvFromSource, EnvVar, EnvVarSource, KeySelector};
use crate::api::{Container, Kind, Object, PodSpec, Secret, Str, base64};

/// The text under a key of a ConfigMap or Secret.
fn text(object: &Object, key: &str) -> Option<String> {
    if let Object::ConfigMap(map) = object {
        return map.data.get(key).map(ToString::to_string);
    }
    let Object::Secret(secret) = object else { return None };
    secret_text(secret, key)
}

/// The text under a key of a Secret.
pub(crate) fn secret_text(secret: &Secret, key: &str) -> Option<String> {
    let plain = secret.string_data.get(key).map(ToString::to_string);
    plain.or_else(|| String::from_utf8(base64::decode_lenient(secret.data.get(key)?)?).ok())
}

fn keys(object: &Object) -> Vec<&Str> {
    if let Object::ConfigMap(map) = object {
        return map.data.iter().map(|(key, _)| key).collect();
    }
    let Object::Secret(secret) = object else { return Vec::new() };
    secret.data.iter().chain(secret.string_data.iter()).map(|(key, _)| key).collect()
}

/// A variable whose value is written down. A dollar in it stands for itself.
fn written(name: String, value: &str) -> EnvVar {
    EnvVar { name: name.into(), value: value.replace('$', "$$").into(), value_from: None }
}

impl Object {
    /// The text under a key of a ConfigMap or Secret.
    #[must_use]
    pub fn text_of(&self, key: &str) -> Option<String> {
        text(self, key)
    }

    /// All texts of a ConfigMap or Secret; none of any other object.
    #[must_use]
    pub fn texts(&self) -> Vec<String> {
        keys(self).into_iter().filter_map(|key| text(self, key)).collect()
    }
}

impl Container {
    /// The container with the values of its variables written down, as far as `find` has the objects
    /// that they come from. What is optional and not there is left out.
    #[must_use]
    pub fn with_values<'o>(&self, find: &dyn Fn(Kind, &Str) -> Option<&'o Object>) -> Container {
        let mut own = self.clone();
        let mut env = Vec::new();
        own.env_from.retain(|from| {
            let EnvFromSource { prefix, config_map_ref, secret_ref } = from;
            let map = config_map_ref.as_ref().map(|own| (Kind::ConfigMap, own));
            let source = map.or(secret_ref.as_ref().map(|own| (Kind::Secret, own)));
            let Some((kind, source)) = source else { return true };
            let Some(object) = find(kind, &source.name) else {
                return source.optional != Some(true);
            };
            let values = keys(object).into_iter().filter_map(|key| Some((key, text(object, key)?)));
            env.extend(values.map(|(key, value)| written(format!("{prefix}{key}"), &value)));
            false
        });
        for variable in std::mem::take(&mut own.env) {
            let value = variable.value_from.as_deref().and_then(|from| {
                let EnvVarSource { config_map_key_ref, secret_key_ref, .. } = from;
                let of = |kind, own: &KeySelector| text(find(kind, &own.name)?, &own.key);
                let map = config_map_key_ref.as_ref().and_then(|own| of(Kind::ConfigMap, own));
                map.or_else(|| of(Kind::Secret, secret_key_ref.as_ref()?))
            });
            env.push(match value {
                Some(value) => written(variable.name.to_string(), &value),
                None => variable,
            });
        }
        own.env = env;
        own
    }
}

impl PodSpec {
    /// The pod with another container in the place of its own at `place`, init containers first.
    #[must_use]
    pub fn with_container(&self, place: usize, container: Container) -> PodSpec {
        let mut spec = self.clone();
        let inits = spec.init_containers.len();
        let (list, place) = match place.checked_sub(inits) {
            None => (&mut spec.init_containers, place),
            Some(rest) => (&mut spec.containers, rest),
        };
        let mut all = list.to_vec();
        if let Some(own) = all.get_mut(place) {
            *own = container;
        }
        *list = all.into();
        spec
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_of_maps_and_secrets_are_written_down() {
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
        let found = container.with_values(&|kind, name| match (kind, name.as_str()) {
            (Kind::ConfigMap, "m") => Some(&map),
            (Kind::Secret, "s") => Some(&secret),
            _ => None,
        });
        let values: Vec<(&str, &str)> =
            found.env.iter().map(|own| (own.name.as_str(), own.value.as_str())).collect();
        assert_eq!(values, [("M_a", "1"), ("M_b", "$$(X)"), ("P", "secret"), ("Q", "")]);
        assert!(found.env_from.is_empty() && found.env[3].value_from.is_some());
    }
}
