//! LimitRange: resource constraints on each container, pod or claim in a namespace.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::name_syntax::label_key_faults;
use crate::api::printer_columns::Column;
use crate::api::quantity::{Quantity, ResourceList};
use crate::api::validation::FieldError;

/// Bounds and defaults for what is made in a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRange {
    /// Its namespace is the one that it is for.
    pub metadata: ObjectMeta,
    /// The rules.
    pub spec: LimitRangeSpec,
}

/// The rules of a LimitRange.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRangeSpec {
    /// One for each sort of thing.
    pub limits: Vec<LimitRangeItem>,
}

/// The rules for one sort of thing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LimitRangeItem {
    /// `Container`, `Pod` or `PersistentVolumeClaim`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The most of a resource.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub max: ResourceList,
    /// The least of a resource.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub min: ResourceList,
    /// The limit of containers that state none.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub default: ResourceList,
    /// The request of containers that state none.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub default_request: ResourceList,
    /// How many times the request a limit may be.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub max_limit_request_ratio: ResourceList,
}

/// The type of rules for containers.
pub(crate) const CONTAINER: &str = "Container";
/// The type of rules for whole pods.
pub(crate) const POD: &str = "Pod";
/// The type of rules for claims.
pub(crate) const CLAIM: &str = "PersistentVolumeClaim";

impl Describe for LimitRange {
    const FACTS: Facts = facts!(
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
        Column::new("Created At", |it, _| {
            it.metadata.creation_timestamp.map_or_else(String::new, Time::rfc3339)
        }),
    ];

    fn complete(this: &mut Arc<Self>) {
        if this.spec.limits.iter().any(|item| *item != item.completed()) {
            let limits = &mut Arc::make_mut(this).spec.limits;
            *limits = limits.iter().map(LimitRangeItem::completed).collect();
        }
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        let limits = &self.spec.limits;
        for (place, item) in limits.iter().enumerate() {
            let path = format!("spec.limits[{place}]");
            check_type(&item.kind, &format!("{path}.type"), errors);
            if limits[..place].iter().any(|other| other.kind == item.kind) {
                errors.push(FieldError::duplicate(format!("{path}.type"), &item.kind));
            }
            item.check(&path, errors);
        }
    }
}

impl LimitRangeItem {
    /// With the defaults that follow from the bounds.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go, `SetDefaults_LimitRangeItem`.
    fn completed(&self) -> Self {
        let mut item = self.clone();
        if item.kind == CONTAINER {
            fill(&mut item.default, &self.max);
            let limits = item.default.clone();
            fill(&mut item.default_request, &limits);
            fill(&mut item.default_request, &self.min);
        }
        item
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go, `ValidateLimitRange`.
    fn check(&self, path: &str, errors: &mut Vec<FieldError>) {
        if self.kind == POD {
            for (field, list) in
                [("default", &self.default), ("defaultRequest", &self.default_request)]
            {
                if !list.is_empty() {
                    let why = format!("may not be specified when `type` is '{POD}'");
                    errors.push(FieldError::forbidden(format!("{path}.{field}"), &why));
                }
            }
        }
        if self.kind == CLAIM
            && !self.min.contains_key("storage")
            && !self.max.contains_key("storage")
        {
            let why =
                "either minimum or maximum storage value is required, but neither was provided";
            errors.push(FieldError::required(format!("{path}.limits"), why));
        }
        let ordered: [(&str, &str, Side<'_>, Side<'_>); 6] = [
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
        for (field, shown, (low_name, low), (high_name, high)) in ordered {
            for (name, least) in low {
                let Some(most) = high.get(name).filter(|most| least > *most) else { continue };
                let value = if shown == "low" { least } else { most };
                let why =
                    format!("{low_name} value {least} is greater than {high_name} value {most}");
                let path = format!("{path}.{field}[{name}]");
                errors.push(FieldError::invalid_text(path, &value.to_string(), &why));
            }
        }
        for (name, ratio) in &self.max_limit_request_ratio {
            if *ratio < Quantity::from_milli(1_000) {
                let path = format!("{path}.maxLimitRequestRatio[{name}]");
                let why = format!("ratio {ratio} is less than 1");
                errors.push(FieldError::invalid_text(path, &ratio.to_string(), &why));
            }
            self.check_ratio((name, *ratio), path, errors);
        }
    }
}

impl LimitRangeItem {
    /// A limit can be no more times its request than the bounds allow.
    fn check_ratio(
        &self,
        (name, ratio): (&str, Quantity),
        path: &str,
        errors: &mut Vec<FieldError>,
    ) {
        let (Some(min), Some(max)) = (self.min.get(name), self.max.get(name)) else { return };
        #[expect(clippy::cast_precision_loss, reason = "upstream divides floating numbers, too")]
        let as_float = |amount: Quantity| amount.milli_value() as f64;
        let most = as_float(*max) / as_float(*min);
        if as_float(ratio) / 1_000.0 > most {
            let path = format!("{path}.maxLimitRequestRatio[{name}]");
            let why = format!("ratio {ratio} is greater than max/min = {most:.6}");
            errors.push(FieldError::invalid_text(path, &ratio.to_string(), &why));
        }
    }
}

/// A list of amounts, and what messages call it.
type Side<'a> = (&'a str, &'a ResourceList);

/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateLimitRangeTypeName`.
fn check_type(kind: &str, path: &str, errors: &mut Vec<FieldError>) {
    let faults = label_key_faults(kind);
    errors.extend(faults.iter().map(|why| FieldError::invalid_text(path, kind, why)));
    if faults.is_empty() && !kind.contains('/') && ![POD, CONTAINER, CLAIM].contains(&kind) {
        let why = "must be a standard limit type or fully qualified";
        errors.push(FieldError::invalid_text(path, kind, why));
    }
}

/// Takes over what is missing.
fn fill(list: &mut ResourceList, from: &ResourceList) {
    for (name, amount) in from {
        list.entry(name.clone()).or_insert(*amount);
    }
}

#[cfg(test)]
mod tests {
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn range(item: serde_json::Value) -> Object {
        let spec = json!({"metadata": {"name": "r"}, "spec": {"limits": [item]}});
        let mut object = Object::from_json(Kind::LimitRange, spec).expect("a range");
        object.complete();
        object
    }

    #[test]
    fn the_bounds_are_defaults_where_none_are_stated() {
        let object =
            range(json!({"type": "Container", "max": {"cpu": "2"}, "min": {"memory": "1Gi"}}));
        let item = &object.to_json()["spec"]["limits"][0];
        assert_eq!(item["default"], json!({"cpu": "2"}));
        assert_eq!(item["defaultRequest"], json!({"cpu": "2", "memory": "1Gi"}));
    }

    #[test]
    fn bounds_that_contradict_each_other_are_refused() {
        let wrong = |item| {
            let mut errors = Vec::new();
            range(item).check(&mut errors);
            errors.first().map(ToString::to_string)
        };
        assert_eq!(wrong(json!({"type": "Container", "max": {"cpu": "1"}})), None);
        assert_eq!(
            wrong(json!({"type": "Pod", "max": {"cpu": "1"}, "min": {"cpu": "2"}})).as_deref(),
            Some(
                "spec.limits[0].min[cpu]: Invalid value: \"2\": min value 2 is greater than max value 1"
            )
        );
        assert!(wrong(json!({"type": "Pod", "default": {"cpu": "1"}})).is_some());
        assert!(wrong(json!({"type": "PersistentVolumeClaim"})).is_some());
    }
}
