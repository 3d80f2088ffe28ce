//! DeviceTaintRule: keeps claims off some devices, as a taint keeps pods off a node.
//!
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/kubernetes:pkg/apis/resource/validation.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::name_syntax::{is_label_value, label_key_faults};
use crate::api::printer_columns::Column;
use crate::api::resource_claims::DeviceId;
use crate::api::validation::{FieldError, object_meta::LABEL_VALUE};

/// What a taint of a device can do.
const EFFECTS: [&str; 3] = ["NoExecute", "NoSchedule", "None"];

/// Taints the devices that its selector means.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaintRule {
    /// Its name, which nobody refers to.
    pub metadata: ObjectMeta,
    /// The devices and their taint.
    pub spec: DeviceTaintRuleSpec,
}

/// What a rule does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaintRuleSpec {
    /// Which devices; none: no device.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device_selector: Option<DeviceTaintSelector>,
    /// What the devices get.
    pub taint: DeviceTaint,
}

/// Devices by the parts of their names; a part that is left out means any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct DeviceTaintSelector {
    /// Their driver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub driver: Option<Str>,
    /// Their pool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pool: Option<Str>,
    /// Their name in the pool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device: Option<Str>,
}

impl DeviceTaintRule {
    /// Whether it taints a device.
    #[must_use]
    pub fn means(&self, id: &DeviceId) -> bool {
        self.spec.device_selector.as_ref().is_some_and(|own| {
            let parts =
                [(&own.driver, &id.driver), (&own.pool, &id.pool), (&own.device, &id.device)];
            parts.into_iter().all(|(wanted, is)| wanted.as_ref().is_none_or(|own| own == is))
        })
    }
}

/// A taint of a device.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaint {
    /// The name of a label.
    pub key: Str,
    /// The value of a label.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// `NoSchedule`, `NoExecute`, or `None`, which only tells.
    pub effect: Str,
    /// Since when it counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_added: Option<Time>,
}

impl Describe for DeviceTaintRule {
    const FACTS: Facts = facts!(
        DeviceTaintRule,
        "devicetaintrules",
        [],
        "resource.k8s.io/v1",
        CLUSTER,
        "devicetaintrules",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Key", |it, _| it.spec.taint.key.to_string()),
        Column::new("Value", |it, _| it.spec.taint.value.to_string()),
        Column::new("Effect", |it, _| it.spec.taint.effect.to_string()),
        Column::new("TimeAdded", |it, now| {
            crate::api::printer_columns::since(
                it.spec.taint.time_added.or(it.metadata.creation_timestamp),
                now,
            )
        }),
        Column::AGE,
    ];

    fn same_spec(&self, other: &Self) -> bool {
        (&self.spec, self.metadata.rest.get("spec"))
            == (&other.spec, other.metadata.rest.get("spec"))
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        let DeviceTaint { key, value, effect, .. } = &self.spec.taint;
        for why in label_key_faults(key) {
            errors.push(FieldError::invalid_text("spec.taint.key", key, &why));
        }
        if !is_label_value(value) {
            errors.push(FieldError::invalid_text("spec.taint.value", value, LABEL_VALUE));
        }
        if !EFFECTS.contains(&effect.as_str()) {
            errors.push(FieldError::not_supported("spec.taint.effect", effect, &EFFECTS));
        }
    }
}
