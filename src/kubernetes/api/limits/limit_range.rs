//! LimitRange: resource constraints on each container, pod or claim in a namespace.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::name_syntax::label_key_errors;
use crate::api::printer_columns::Column;
use crate::api::quantity::{Quantity, ResourceList};
use crate::api::validation::FieldError;

/// Resource limits and defaults for objects in a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRange {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The limits to enforce.
    pub spec: LimitRangeSpec,
}

/// The limits of a LimitRange.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRangeSpec {
    /// One entry for each type of object.
    pub limits: Vec<LimitRangeItem>,
}

/// The limits for one type of object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRangeItem {
    /// `Container`, `Pod` or `PersistentVolumeClaim`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The maximum of each resource.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub max: ResourceList,
    /// The minimum of each resource.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub min: ResourceList,
    /// The default limits of containers.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub default: ResourceList,
    /// The default requests of containers.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub default_request: ResourceList,
    /// The maximum ratio of limit to request.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub max_limit_request_ratio: ResourceList,
}

pub(crate) const CONTAINER: &str = "Container";
pub(crate) const POD: &str = "Pod";
pub(crate) const CLAIM: &str = "PersistentVolumeClaim";

impl Describe for LimitRange {
    const FACTS: KindMetadata = facts!(
        LimitRange,
        "limitranges",
        ["limits"],
        "v1",
        NAMESPACED,
        "limitranges",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Created At", |range, _| {
            range.metadata.creation_timestamp.map_or_else(String::new, Time::rfc3339)
        }),
    ];

    fn complete(this: &mut Arc<Self>) {
        if this.spec.limits.iter().any(|item| *item != item.with_defaults()) {
            let limits = &mut Arc::make_mut(this).spec.limits;
            *limits = limits.iter().map(LimitRangeItem::with_defaults).collect();
        }
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        let limits = &self.spec.limits;
        for (index, item) in limits.iter().enumerate() {
            let path = format!("spec.limits[{index}]");
            check_type(&item.kind, &format!("{path}.type"), errors);
            if limits[..index].iter().any(|other| other.kind == item.kind) {
                errors.push(FieldError::duplicate(format!("{path}.type"), &item.kind));
            }
            item.validate(&path, errors);
        }
    }
}

impl LimitRangeItem {
    /// Returns a copy with the defaults derived from `min` and `max`.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go, `SetDefaults_LimitRangeItem`.
    fn with_defaults(&self) -> Self {
        let mut item = self.clone();
        if item.kind == CONTAINER {
            insert_missing(&mut item.default, &self.max);
            let limits = item.default.clone();
            insert_missing(&mut item.default_request, &limits);
            insert_missing(&mut item.default_request, &self.min);
        }
        item
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go, `ValidateLimitRange`.
    fn validate(&self, path: &str, errors: &mut Vec<FieldError>) {
        if self.kind == POD {
            for (field, list) in
                [("default", &self.default), ("defaultRequest", &self.default_request)]
            {
                if !list.is_empty() {
                    let detail = format!("may not be specified when `type` is '{POD}'");
                    errors.push(FieldError::forbidden(format!("{path}.{field}"), &detail));
                }
            }
        }
        if self.kind == CLAIM
            && !self.min.contains_key("storage")
            && !self.max.contains_key("storage")
        {
            let detail =
                "either minimum or maximum storage value is required, but neither was provided";
            errors.push(FieldError::required(format!("{path}.limits"), detail));
        }
        let ordered: [(&str, &str, NamedResources<'_>, NamedResources<'_>); 6] = [
            ("min", "low", ("min", &self.min), ("max", &self.max)),
            (
                "defaultRequest",
                "high",
                ("min", &self.min),
                ("default request", &self.default_request),
            ),
            (
                "defaultRequest",
                "low",
                ("default request", &self.default_request),
                ("max", &self.max),
            ),
            (
                "defaultRequest",
                "low",
                ("default request", &self.default_request),
                ("default limit", &self.default),
            ),
            ("default", "low", ("min", &self.min), ("default", &self.default)),
            ("default", "high", ("default", &self.default), ("max", &self.max)),
        ];
        for (field, reported, (low_name, low), (high_name, high)) in ordered {
            for (name, min) in low {
                let Some(max) = high.get(name).filter(|max| min > *max) else { continue };
                let value = if reported == "low" { min } else { max };
                let detail =
                    format!("{low_name} value {min} is greater than {high_name} value {max}");
                let path = format!("{path}.{field}[{name}]");
                errors.push(FieldError::invalid_text(path, &value.to_string(), &detail));
            }
        }
        for (name, ratio) in &self.max_limit_request_ratio {
            if *ratio < Quantity::from_milli(1_000) {
                let path = format!("{path}.maxLimitRequestRatio[{name}]");
                let detail = format!("ratio {ratio} is less than 1");
                errors.push(FieldError::invalid_text(path, &ratio.to_string(), &detail));
            }
            self.check_ratio((name, *ratio), path, errors);
        }
    }
}

impl LimitRangeItem {
    /// The ratio may not exceed `max / min`.
    fn check_ratio(
        &self,
        (name, ratio): (&str, Quantity),
        path: &str,
        errors: &mut Vec<FieldError>,
    ) {
        let (Some(min), Some(max)) = (self.min.get(name), self.max.get(name)) else { return };
        #[expect(clippy::cast_precision_loss, reason = "upstream also uses float division")]
        let as_float = |amount: Quantity| amount.milli_value() as f64;
        let max_ratio = as_float(*max) / as_float(*min);
        if as_float(ratio) / 1_000.0 > max_ratio {
            let path = format!("{path}.maxLimitRequestRatio[{name}]");
            let detail = format!("ratio {ratio} is greater than max/min = {max_ratio:.6}");
            errors.push(FieldError::invalid_text(path, &ratio.to_string(), &detail));
        }
    }
}

/// A resource list and its name in error messages.
type NamedResources<'a> = (&'a str, &'a ResourceList);

/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateLimitRangeTypeName`.
fn check_type(kind: &str, path: &str, errors: &mut Vec<FieldError>) {
    let details = label_key_errors(kind);
    errors.extend(details.iter().map(|detail| FieldError::invalid_text(path, kind, detail)));
    if details.is_empty() && !kind.contains('/') && ![POD, CONTAINER, CLAIM].contains(&kind) {
        let detail = "must be a standard limit type or fully qualified";
        errors.push(FieldError::invalid_text(path, kind, detail));
    }
}

fn insert_missing(list: &mut ResourceList, from: &ResourceList) {
    for (name, amount) in from {
        list.entry(name.clone()).or_insert(*amount);
    }
}

#[cfg(test)]
mod tests {
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn limit_range(item: serde_json::Value) -> Object {
        let spec = json!({"metadata": {"name": "r"}, "spec": {"limits": [item]}});
        let mut object = Object::from_json(Kind::LimitRange, spec).expect("a range");
        object.complete();
        object
    }

    #[test]
    fn defaults_are_derived_from_min_and_max() {
        let object = limit_range(
            json!({"type": "Container", "max": {"cpu": "2"}, "min": {"memory": "1Gi"}}),
        );
        let item = &object.to_json()["spec"]["limits"][0];
        assert_eq!(item["default"], json!({"cpu": "2"}));
        assert_eq!(item["defaultRequest"], json!({"cpu": "2", "memory": "1Gi"}));
    }

    #[test]
    fn rejects_inconsistent_limits() {
        let first_error = |item| {
            let mut errors = Vec::new();
            limit_range(item).check(&mut errors);
            errors.first().map(ToString::to_string)
        };
        assert_eq!(first_error(json!({"type": "Container", "max": {"cpu": "1"}})), None);
        assert_eq!(
            first_error(json!({"type": "Pod", "max": {"cpu": "1"}, "min": {"cpu": "2"}}))
                .as_deref(),
            Some(
                "spec.limits[0].min[cpu]: Invalid value: \"2\": min value 2 is greater than max value 1"
            )
        );
        assert!(first_error(json!({"type": "Pod", "default": {"cpu": "1"}})).is_some());
        assert!(first_error(json!({"type": "PersistentVolumeClaim"})).is_some());
    }
}
