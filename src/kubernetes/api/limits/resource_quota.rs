//! ResourceQuota: limits a namespace's total resources and object counts.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::Operator;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::quantity::ResourceList;
use crate::api::validation::FieldError;

/// Limits the total resource usage of a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuota {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired limits.
    pub spec: ResourceQuotaSpec,
    /// The enforced limits and current usage.
    pub status: ResourceQuotaStatus,
}

/// The desired limits of a ResourceQuota.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuotaSpec {
    /// The limit of each resource, such as `requests.cpu`, `pods` or `count/deployments.apps`.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub hard: ResourceList,
    /// The quota applies only to objects that match all of these scopes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<Str>,
    /// Like `scopes`, but with operators and values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope_selector: Option<ScopeSelector>,
}

/// Selects the objects that a quota applies to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScopeSelector {
    /// The requirements, all of which must match.
    pub match_expressions: Vec<ScopeRequirement>,
}

/// One requirement of a scope selector.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ScopeRequirement {
    /// `Terminating`, `NotTerminating`, `BestEffort`, `NotBestEffort`, `PriorityClass` or
    /// `CrossNamespacePodAffinity` for pods, `VolumeAttributesClass` for claims.
    pub scope_name: Str,
    /// The comparison operator.
    pub operator: Operator,
    /// The values to compare with.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<Str>,
}

/// The status computed by the quota controller and updated by admission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuotaStatus {
    /// The enforced limits, which the controller copies from the spec.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub hard: ResourceList,
    /// The current usage of each resource.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub used: ResourceList,
}

impl ResourceQuotaStatus {
    /// Formats usage like kubectl: `pods: 2/10, requests.cpu: 1/4`.
    fn format_usage(&self, limits: bool) -> String {
        let bounds = self.hard.iter().filter(|(name, _)| name.starts_with("limits.") == limits);
        let uses = bounds.map(|(name, hard)| {
            let used = self.used.get(name).map_or_else(|| "0".to_owned(), ToString::to_string);
            format!("{name}: {used}/{hard}")
        });
        uses.collect::<Vec<_>>().join(", ")
    }
}

const SCOPES: [&str; 7] = [
    "Terminating",
    "NotTerminating",
    "BestEffort",
    "NotBestEffort",
    "PriorityClass",
    "CrossNamespacePodAffinity",
    "VolumeAttributesClass",
];

/// Whether a quota with `scope` can limit the resource `name`.
///
/// Non-standard names, such as `count/pods` or `requests.example.com/gpu`, are always valid.
/// Source: pkg/apis/core/helper/helpers.go, `IsResourceQuotaScopeValidForResource`.
fn is_scope_valid_for_resource(scope: &str, name: &str) -> bool {
    let compute =
        ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
    name.contains('/')
        || match scope {
            "BestEffort" => name == "pods",
            "VolumeAttributesClass" => {
                ["persistentvolumeclaims", "requests.storage"].contains(&name)
            }
            _ => name == "pods" || compute.contains(&name),
        }
}

/// Source: pkg/apis/core/helper/helpers.go, `standardQuotaResources`.
pub(crate) fn is_standard_quota_resource(name: &str) -> bool {
    let names = [
        "configmaps",
        "cpu",
        "ephemeral-storage",
        "limits.cpu",
        "limits.ephemeral-storage",
        "limits.memory",
        "memory",
        "persistentvolumeclaims",
        "pods",
        "replicationcontrollers",
        "requests.cpu",
        "requests.ephemeral-storage",
        "requests.memory",
        "requests.storage",
        "resourcequotas",
        "secrets",
        "services",
        "services.loadbalancers",
        "services.nodeports",
    ];
    names.contains(&name)
        || ["hugepages-", "requests.hugepages-"].iter().any(|prefix| name.starts_with(prefix))
}

/// Source: kubernetes/kubernetes:pkg/apis/core/helper/helpers.go `IsIntegerResourceName`.
fn is_integer_resource(name: &str) -> bool {
    let names = [
        "configmaps",
        "persistentvolumeclaims",
        "pods",
        "replicationcontrollers",
        "resourcequotas",
        "secrets",
        "services",
        "services.loadbalancers",
        "services.nodeports",
    ];
    let is_extended = name.contains('/') && !name.contains("kubernetes.io/");
    names.contains(&name) || is_extended && !name.starts_with("requests.")
}

/// Validates one requirement of a scope selector.
/// Source: validation.go, `validateScopedResourceSelectorRequirement`.
fn check_selector(scope: &ScopeRequirement, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("spec.scopeSelector.matchExpressions.{field}");
    let with_class =
        ["PriorityClass", "VolumeAttributesClass"].contains(&scope.scope_name.as_str());
    if !with_class && scope.operator != Operator::Exists {
        let detail = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, \
                   ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, \
                   ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
        errors.push(FieldError::invalid_text(
            path("operator"),
            &format!("{:?}", scope.operator),
            detail,
        ));
    }
    let listed = matches!(scope.operator, Operator::In | Operator::NotIn);
    if listed && scope.values.is_empty() {
        let detail =
            "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
        errors.push(FieldError::required(path("values"), detail));
    }
    if !listed && !scope.values.is_empty() {
        let detail =
            "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
        errors.push(FieldError::invalid_json(path("values"), &scope.values, detail));
    }
}

impl ResourceQuota {
    /// Returns the requirements from both `scopes` and `scope_selector`.
    pub(crate) fn scope_requirements(&self) -> impl Iterator<Item = ScopeRequirement> {
        let exists = |scope: &Str| ScopeRequirement {
            scope_name: scope.clone(),
            operator: Operator::Exists,
            values: Vec::new(),
        };
        let selector =
            self.spec.scope_selector.iter().flat_map(|selector| &selector.match_expressions);
        self.spec.scopes.iter().map(exists).chain(selector.cloned())
    }
}

impl Describe for ResourceQuota {
    const FACTS: KindMetadata = facts!(
        ResourceQuota,
        "resourcequotas",
        ["quota"],
        "v1",
        NAMESPACED,
        "resourcequotas",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Request", |quota, _| quota.status.format_usage(false)),
        Column::new("Limit", |quota, _| quota.status.format_usage(true)),
        Column::AGE,
    ];

    fn prepare_for_create(&mut self) {
        self.status = ResourceQuotaStatus::default();
    }

    fn take_status(&mut self, from: &Self) {
        self.status = from.status.clone();
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidateResourceQuotaSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        for (name, amount) in &self.spec.hard {
            if !name.contains('/') && !is_standard_quota_resource(name) {
                let detail = "must be a standard resource for quota";
                errors.push(FieldError::invalid_text(format!("spec.hard[{name}]"), name, detail));
            }
            let detail = if amount.nano < 0 {
                "must be greater than or equal to 0"
            } else if is_integer_resource(name) && amount.milli_value() % 1_000 != 0 {
                "must be an integer"
            } else {
                continue;
            };
            let path = format!("spec.hard[{name}]");
            errors.push(FieldError::invalid_text(path, &amount.to_string(), detail));
        }
        let scopes: Vec<Str> = self.scope_requirements().map(|scope| scope.scope_name).collect();
        let has_scope = |name: &str| scopes.iter().any(|scope| scope == name);
        let listed = &self.spec.scopes;
        if scopes.iter().any(|scope| !SCOPES.contains(&scope.as_str())) {
            errors.push(FieldError::invalid_json("spec.scopes", listed, "unsupported scope"));
        }
        for scope in
            self.scope_requirements().filter(|scope| SCOPES.contains(&scope.scope_name.as_str()))
        {
            let name = scope.scope_name.as_str();
            if self.spec.hard.keys().any(|resource| !is_scope_valid_for_resource(name, resource)) {
                let detail = "unsupported scope applied to resource";
                let listed = self.spec.scopes.contains(&scope.scope_name);
                let path =
                    if listed { "spec.scopes" } else { "spec.scopeSelector.matchExpressions" };
                errors.push(FieldError::invalid(path, format!("[{name:?}]"), detail));
            }
        }
        for scope in
            self.spec.scope_selector.iter().flat_map(|selector| &selector.match_expressions)
        {
            check_selector(scope, errors);
        }
        if has_scope("BestEffort") && has_scope("NotBestEffort")
            || has_scope("Terminating") && has_scope("NotTerminating")
        {
            errors.push(FieldError::invalid_json("spec.scopes", listed, "conflicting scopes"));
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        if self.spec.scopes != stored.spec.scopes {
            let detail = "field is immutable";
            errors.push(FieldError::invalid_json("spec.scopes", &self.spec.scopes, detail));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn scope_must_apply_to_the_limited_resources() {
        let error_count = |spec: serde_json::Value| {
            let quota = serde_json::from_value(json!({"metadata": {"name": "q"}, "spec": spec}));
            let quota: ResourceQuota = quota.expect("a quota");
            let mut errors = Vec::new();
            quota.check(&mut errors);
            errors.len()
        };
        let by_class = |operator: &str, values: &[&str]| {
            json!({"matchExpressions": [
                {"scopeName": "PriorityClass", "operator": operator, "values": values},
            ]})
        };
        assert_eq!(
            error_count(json!({"hard": {"requests.cpu": "1"}, "scopes": ["BestEffort"]})),
            1
        );
        assert_eq!(error_count(json!({"hard": {"pods": "1"}, "scopes": ["BestEffort"]})), 0);
        assert_eq!(error_count(json!({"hard": {"count/pods": "1"}, "scopes": ["BestEffort"]})), 0);
        let storage = json!({"requests.storage": "5Gi"});
        assert_eq!(
            error_count(json!({"hard": storage, "scopeSelector": by_class("In", &["x"])})),
            1
        );
        let cpu = json!({"cpu": "5"});
        assert_eq!(error_count(json!({"hard": cpu, "scopeSelector": by_class("In", &["x"])})), 0);
        assert_eq!(error_count(json!({"hard": cpu, "scopeSelector": by_class("In", &[])})), 1);
        assert_eq!(
            error_count(json!({"hard": cpu, "scopeSelector": by_class("DoesNotExist", &[])})),
            0
        );
    }
}
