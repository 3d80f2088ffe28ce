//! A container's environment variables, and their references to ConfigMaps, Secrets and fields.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::meta::Str;
use crate::api::pod::Container;

/// The placeholder that replaces an environment variable's value when it is redacted because it might be a
/// password.
pub const REDACTED_VALUE: &str = ".";

/// One environment variable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EnvVar {
    /// The name of the variable.
    pub name: Str,
    /// The literal value.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// The source of the value, if it is not a literal.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_from: Option<Arc<EnvVarSource>>,
}

/// The source of an environment variable's value. Exactly one field must be set.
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
    pub field_ref: Option<ObjectFieldSelector>,
    /// A resource request or limit of a container.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_field_ref: Option<ResourceFieldSelector>,
}

/// One key of a ConfigMap or Secret in the pod's namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeySelector {
    /// The name of the ConfigMap or Secret.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The key to select.
    pub key: Str,
    /// Whether the key may be missing. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// Selects a field of the pod, such as `metadata.name` or `status.podIP`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "FieldSelector")]
pub struct ObjectFieldSelector {
    /// The API version that the path refers to. Default: `v1`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub api_version: Str,
    /// The path of the field.
    pub field_path: Str,
}

/// Selects a resource request or limit of a container, such as `limits.memory`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceFieldSelector {
    /// The container name. Empty means the current container.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub container_name: Str,
    /// The resource to select, such as `limits.memory`.
    pub resource: Str,
    /// The unit of the result, such as `1`, `1m` or `1Mi`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub divisor: Option<crate::api::Quantity>,
}

/// Imports all keys of a ConfigMap or Secret as environment variables.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EnvFromSource {
    /// A prefix for each variable name.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub prefix: Str,
    /// The ConfigMap to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<SourceRef>,
    /// The Secret to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SourceRef>,
}

/// A reference to a ConfigMap or Secret in the pod's namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SourceRef {
    /// The name of the ConfigMap or Secret.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Whether the object may be missing. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

impl Container {
    /// Whether the value of any environment variable comes from a ConfigMap or Secret.
    pub fn reads_sources(&self) -> bool {
        let from_key = |source: &Arc<EnvVarSource>| {
            source.config_map_key_ref.is_some() || source.secret_key_ref.is_some()
        };
        !self.env_from.is_empty()
            || self.env.iter().any(|var| var.value_from.as_ref().is_some_and(from_key))
    }
}
