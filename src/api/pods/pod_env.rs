//! A container's environment variables, and their references to ConfigMaps, Secrets and fields.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::meta::Str;
use crate::api::pod::Container;

/// The value of a variable that a program has, and that was not read because it may be a password.
pub const UNTOLD: &str = ".";

/// One environment variable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EnvVar {
    /// Its name.
    pub name: Str,
    /// Its value, where it is written down.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// Or where the value comes from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_from: Option<Arc<EnvVarSource>>,
}

/// Where the value of an environment variable comes from; exactly one is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EnvVarSource {
    /// A key of a ConfigMap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_key_ref: Option<KeySelector>,
    /// A key of a Secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_key_ref: Option<KeySelector>,
    /// A field of the pod itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field_ref: Option<FieldSelector>,
    /// What a container asks for or may use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_field_ref: Option<ResourceFieldSelector>,
}

/// One key of a ConfigMap or Secret in the pod's namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeySelector {
    /// The object.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The key.
    pub key: Str,
    /// Whether the container starts without it. Default: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A field of the pod: `metadata.name`, `status.podIP`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct FieldSelector {
    /// The version whose fields are meant. Default: `v1`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub api_version: Str,
    /// The path.
    pub field_path: Str,
}

/// A request or limit of a container: `limits.memory`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceFieldSelector {
    /// Whose; empty means the container that asks.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub container_name: Str,
    /// Which.
    pub resource: Str,
    /// In which unit: `1`, `1m`, `1Mi`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub divisor: Option<crate::api::Quantity>,
}

/// Every key of a ConfigMap or Secret as environment variables.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EnvFromSource {
    /// Put before every name.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub prefix: Str,
    /// The ConfigMap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<SourceRef>,
    /// Or the Secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SourceRef>,
}

/// A whole ConfigMap or Secret in the pod's namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SourceRef {
    /// The object.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Whether the container starts without it. Default: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

impl Container {
    /// Whether the value of any environment variable comes from a ConfigMap or Secret.
    #[must_use]
    pub fn reads_sources(&self) -> bool {
        let from_key = |source: &Arc<EnvVarSource>| {
            source.config_map_key_ref.is_some() || source.secret_key_ref.is_some()
        };
        !self.env_from.is_empty()
            || self.env.iter().any(|own| own.value_from.as_ref().is_some_and(from_key))
    }
}
