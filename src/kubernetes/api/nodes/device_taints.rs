//! Device taints and tolerations.
//!
//! Simplified: device taints apply in all Kubernetes versions. Real clusters apply ResourceSlice taints from
//! 1.36 and DeviceTaintRule taints from 1.37.
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/dynamic-resource-allocation:
//! resourceclaim/devicetoleration.go.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::device_taint_rule::DeviceTaint;
use crate::api::resource_claims::DeviceId;
use crate::api::{DeviceTaintRule, Object, Str, json_deserializer};

/// The effect that evicts pods using the device.
pub const NO_EXECUTE: &str = "NoExecute";

/// Allows a request to use devices with a matching taint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceToleration {
    /// The taint key. Empty matches any key.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub key: Str,
    /// `Equal`, which is the default, or `Exists`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub operator: Str,
    /// The taint value to match when the operator is `Equal`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// The taint effect. Empty matches any effect.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub effect: Str,
    /// Seconds for which a `NoExecute` taint is tolerated. Unset means forever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub toleration_seconds: Option<i64>,
}

impl DeviceToleration {
    /// Parses the tolerations of a device request.
    pub fn of(request: &Value) -> Vec<DeviceToleration> {
        request
            .get("tolerations")
            .and_then(|json| json_deserializer::read(json).ok())
            .unwrap_or_default()
    }

    /// Whether this toleration matches `taint`.
    pub fn tolerates(&self, taint: &DeviceTaint) -> bool {
        (self.effect.is_empty() || self.effect == taint.effect)
            && (self.key.is_empty() || self.key == taint.key)
            && (self.operator == "Exists" || self.value == taint.value)
    }
}

/// Returns the taints of a device, both from its `entry` in the ResourceSlice and from matching
/// DeviceTaintRules.
pub fn collect_device_taints(id: &DeviceId, entry: &Value, rules: &[&Object]) -> Vec<DeviceTaint> {
    let listed = entry.get("taints").and_then(|json| json_deserializer::read(json).ok());
    let mut taints: Vec<DeviceTaint> = listed.unwrap_or_default();
    let rules = rules.iter().filter_map(|rule| rule.as_kind::<DeviceTaintRule>());
    taints.extend(rules.filter(|rule| rule.means(id)).map(|rule| rule.spec.taint.clone()));
    taints
}

/// Whether the tolerations allow allocating a device with these taints.
pub fn can_be_allocated(taints: &[DeviceTaint], tolerations: &[DeviceToleration]) -> bool {
    let mut blocking =
        taints.iter().filter(|taint| ["NoSchedule", NO_EXECUTE].contains(&&*taint.effect));
    blocking.all(|taint| tolerations.iter().any(|toleration| toleration.tolerates(taint)))
}
