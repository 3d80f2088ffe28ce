//! Device taints: their sources, and the tolerations of claims.
//!
//! Simplified: they count in every version; upstream those of slices do since 1.36, those of rules since 1.37.
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/dynamic-resource-allocation:
//! resourceclaim/devicetoleration.go.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::device_taint_rule::DeviceTaint;
use crate::api::resource_claims::DeviceId;
use crate::api::{DeviceTaintRule, Object, Str, json_deserializer};

/// The effect that ends the pods which have the device.
pub const NO_EXECUTE: &str = "NoExecute";

/// Which taints of devices a request puts up with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceToleration {
    /// The key of the taint; empty: any.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub key: Str,
    /// `Equal`, which is the default, or `Exists`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub operator: Str,
    /// The value of the taint, for `Equal`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// The effect of the taint; empty: any.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub effect: Str,
    /// For how long a taint with `NoExecute` is borne \[s\]; none: for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub toleration_seconds: Option<i64>,
}

impl DeviceToleration {
    /// The tolerations of a request, as it was written.
    #[must_use]
    pub fn of(request: &Value) -> Vec<DeviceToleration> {
        request
            .get("tolerations")
            .and_then(|own| json_deserializer::read(own).ok())
            .unwrap_or_default()
    }

    /// Whether it covers `taint`.
    #[must_use]
    pub fn tolerates(&self, taint: &DeviceTaint) -> bool {
        (self.effect.is_empty() || self.effect == taint.effect)
            && (self.key.is_empty() || self.key == taint.key)
            && (self.operator == "Exists" || self.value == taint.value)
    }
}

/// The taints of a device: those in its `entry` of a slice, and those of the rules that mean it.
#[must_use]
pub fn taints_of(id: &DeviceId, entry: &Value, rules: &[&Object]) -> Vec<DeviceTaint> {
    let own = entry.get("taints").and_then(|own| json_deserializer::read(own).ok());
    let mut taints: Vec<DeviceTaint> = own.unwrap_or_default();
    let rules = rules.iter().filter_map(|own| own.as_kind::<DeviceTaintRule>());
    taints.extend(rules.filter(|own| own.means(id)).map(|own| own.spec.taint.clone()));
    taints
}

/// Whether a request with these tolerations can get a device with these taints.
#[must_use]
pub fn can_be_allocated(taints: &[DeviceTaint], tolerations: &[DeviceToleration]) -> bool {
    let mut barring =
        taints.iter().filter(|own| ["NoSchedule", NO_EXECUTE].contains(&&*own.effect));
    barring.all(|taint| tolerations.iter().any(|own| own.tolerates(taint)))
}
