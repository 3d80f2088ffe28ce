//! DeviceTaintRule: applies a taint to selected devices.
//!
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/kubernetes:pkg/apis/resource/validation.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::name_syntax::{is_label_value, label_key_errors};
use crate::api::printer_columns::Column;
use crate::api::resource_claims::DeviceId;
use crate::api::validation::FieldError;
use crate::api::validation::object_meta::LABEL_VALUE_ERROR;

const EFFECTS: [&str; 3] = ["NoExecute", "NoSchedule", "None"];

/// Taints the devices that match its selector.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaintRule {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// Specifies which devices to taint and which taint to apply.
    pub spec: DeviceTaintRuleSpec,
}

/// The desired state of a DeviceTaintRule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaintRuleSpec {
    /// Selects the devices to taint. If unset, no device matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device_selector: Option<DeviceTaintSelector>,
    /// The taint to apply.
    pub taint: DeviceTaint,
}

/// Selects devices by driver, pool and name. An unset field matches any value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct DeviceTaintSelector {
    /// The driver name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub driver: Option<Str>,
    /// The pool name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pool: Option<Str>,
    /// The device name within the pool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device: Option<Str>,
}

impl DeviceTaintRule {
    /// Whether the rule selects a device.
    pub fn means(&self, id: &DeviceId) -> bool {
        self.spec.device_selector.as_ref().is_some_and(|selector| {
            let parts = [
                (&selector.driver, &id.driver),
                (&selector.pool, &id.pool),
                (&selector.device, &id.device),
            ];
            parts
                .into_iter()
                .all(|(filter, actual)| filter.as_ref().is_none_or(|name| name == actual))
        })
    }
}

/// A taint of a device.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeviceTaint {
    /// The taint key, in label key syntax.
    pub key: Str,
    /// The taint value, in label value syntax.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// `NoSchedule`, `NoExecute`, or the informational `None`.
    pub effect: Str,
    /// The time when the taint was added.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_added: Option<Time>,
}

impl Describe for DeviceTaintRule {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Key", |rule, _| rule.spec.taint.key.to_string()),
        Column::new("Value", |rule, _| rule.spec.taint.value.to_string()),
        Column::new("Effect", |rule, _| rule.spec.taint.effect.to_string()),
        Column::new("TimeAdded", |rule, now| {
            crate::api::printer_columns::format_age(
                rule.spec.taint.time_added.or(rule.metadata.creation_timestamp),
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
        for detail in label_key_errors(key) {
            errors.push(FieldError::invalid_text("spec.taint.key", key, &detail));
        }
        if !is_label_value(value) {
            errors.push(FieldError::invalid_text("spec.taint.value", value, LABEL_VALUE_ERROR));
        }
        if !EFFECTS.contains(&effect.as_str()) {
            errors.push(FieldError::not_supported("spec.taint.effect", effect, &EFFECTS));
        }
    }
}
