//! ResourceQuota: limits a namespace's total resources and object counts.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::Operator;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::quantity::ResourceList;
use crate::api::validation::FieldError;

/// Bounds for the sum of what is in a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuota {
    /// Its namespace is the one that it is for.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: ResourceQuotaSpec,
    /// What was counted.
    pub status: ResourceQuotaStatus,
}

/// The wanted bounds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuotaSpec {
    /// The most of each: `requests.cpu`, `pods`, `count/deployments.apps` …
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub hard: ResourceList,
    /// Only pods count that all of these hold for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<Str>,
    /// The same, with values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope_selector: Option<ScopeSelector>,
}

/// Which pods count.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScopeSelector {
    /// All must hold.
    pub match_expressions: Vec<ScopeRequirement>,
}

/// One requirement on the pods that count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ScopeRequirement {
    /// `Terminating`, `NotTerminating`, `BestEffort`, `NotBestEffort`, `PriorityClass` or
    /// `CrossNamespacePodAffinity` for pods, `VolumeAttributesClass` for claims.
    pub scope_name: Str,
    /// How it compares.
    pub operator: Operator,
    /// With what.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<Str>,
}

/// What the quota controller counted, and what was let in since.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceQuotaStatus {
    /// The bounds that hold; those of the spec as soon as the controller has seen them.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub hard: ResourceList,
    /// How much of each is used.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub used: ResourceList,
}

impl ResourceQuotaStatus {
    /// What is used of what, as kubectl lists it: `pods: 2/10, requests.cpu: 1/4`.
    fn uses(&self, of_limits: bool) -> String {
        let bounds = self.hard.iter().filter(|(name, _)| name.starts_with("limits.") == of_limits);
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

/// Whether a quota with `scope` can bound the resource called `name`.
///
/// Names that Kubernetes does not know of itself (`count/pods`, `requests.example.com/gpu`) are not
/// looked at.
/// Source: pkg/apis/core/helper/helpers.go, `IsResourceQuotaScopeValidForResource`.
fn can_bound(scope: &str, name: &str) -> bool {
    let of_pods =
        ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
    name.contains('/')
        || match scope {
            "BestEffort" => name == "pods",
            "VolumeAttributesClass" => {
                ["persistentvolumeclaims", "requests.storage"].contains(&name)
            }
            _ => name == "pods" || of_pods.contains(&name),
        }
}

/// Whether Kubernetes itself knows a resource that a quota can bound.
/// Source: pkg/apis/core/helper/helpers.go, `standardQuotaResources`.
pub(crate) fn is_known(name: &str) -> bool {
    let known = [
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
    known.contains(&name)
        || ["hugepages-", "requests.hugepages-"].iter().any(|own| name.starts_with(own))
}

/// Whether there are only whole ones of it.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/helper/helpers.go `IsIntegerResourceName`.
fn is_counted(name: &str) -> bool {
    let known = [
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
    let is_foreign = name.contains('/') && !name.contains("kubernetes.io/");
    known.contains(&name) || is_foreign && !name.starts_with("requests.")
}

/// What is wrong with one requirement of a selector.
/// Source: validation.go, `validateScopedResourceSelectorRequirement`.
fn check_selector(scope: &ScopeRequirement, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("spec.scopeSelector.matchExpressions.{field}");
    let with_class =
        ["PriorityClass", "VolumeAttributesClass"].contains(&scope.scope_name.as_str());
    if !with_class && scope.operator != Operator::Exists {
        let why = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, \
                   ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, \
                   ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
        errors.push(FieldError::invalid_text(
            path("operator"),
            &format!("{:?}", scope.operator),
            why,
        ));
    }
    let listed = matches!(scope.operator, Operator::In | Operator::NotIn);
    if listed && scope.values.is_empty() {
        let why =
            "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
        errors.push(FieldError::required(path("values"), why));
    }
    if !listed && !scope.values.is_empty() {
        let why =
            "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
        errors.push(FieldError::invalid_json(path("values"), &scope.values, why));
    }
}

impl ResourceQuota {
    /// Everything that must hold for a pod to count.
    pub(crate) fn requirements(&self) -> impl Iterator<Item = ScopeRequirement> {
        let exists = |scope: &Str| ScopeRequirement {
            scope_name: scope.clone(),
            operator: Operator::Exists,
            values: Vec::new(),
        };
        let selector = self.spec.scope_selector.iter().flat_map(|own| &own.match_expressions);
        self.spec.scopes.iter().map(exists).chain(selector.cloned())
    }
}

impl Describe for ResourceQuota {
    const FACTS: Facts = facts!(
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
        Column::new("Request", |it, _| it.status.uses(false)),
        Column::new("Limit", |it, _| it.status.uses(true)),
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
            if !name.contains('/') && !is_known(name) {
                let why = "must be a standard resource for quota";
                errors.push(FieldError::invalid_text(format!("spec.hard[{name}]"), name, why));
            }
            let why = if amount.nano < 0 {
                "must be greater than or equal to 0"
            } else if is_counted(name) && amount.milli_value() % 1_000 != 0 {
                "must be an integer"
            } else {
                continue;
            };
            let path = format!("spec.hard[{name}]");
            errors.push(FieldError::invalid_text(path, &amount.to_string(), why));
        }
        let scopes: Vec<Str> = self.requirements().map(|one| one.scope_name).collect();
        let has = |name: &str| scopes.iter().any(|scope| scope == name);
        let listed = &self.spec.scopes;
        if scopes.iter().any(|scope| !SCOPES.contains(&scope.as_str())) {
            errors.push(FieldError::invalid_json("spec.scopes", listed, "unsupported scope"));
        }
        for scope in self.requirements().filter(|one| SCOPES.contains(&one.scope_name.as_str())) {
            let name = scope.scope_name.as_str();
            if self.spec.hard.keys().any(|resource| !can_bound(name, resource)) {
                let why = "unsupported scope applied to resource";
                let listed = self.spec.scopes.contains(&scope.scope_name);
                let path =
                    if listed { "spec.scopes" } else { "spec.scopeSelector.matchExpressions" };
                errors.push(FieldError::invalid(path, format!("[{name:?}]"), why));
            }
        }
        for scope in self.spec.scope_selector.iter().flat_map(|own| &own.match_expressions) {
            check_selector(scope, errors);
        }
        if has("BestEffort") && has("NotBestEffort") || has("Terminating") && has("NotTerminating")
        {
            errors.push(FieldError::invalid_json("spec.scopes", listed, "conflicting scopes"));
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        if self.spec.scopes != stored.spec.scopes {
            let why = "field is immutable";
            errors.push(FieldError::invalid_json("spec.scopes", &self.spec.scopes, why));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_scope_bounds_only_what_it_can_count() {
        let wrong = |spec: serde_json::Value| {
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
        assert_eq!(wrong(json!({"hard": {"requests.cpu": "1"}, "scopes": ["BestEffort"]})), 1);
        assert_eq!(wrong(json!({"hard": {"pods": "1"}, "scopes": ["BestEffort"]})), 0);
        assert_eq!(wrong(json!({"hard": {"count/pods": "1"}, "scopes": ["BestEffort"]})), 0);
        let storage = json!({"requests.storage": "5Gi"});
        assert_eq!(wrong(json!({"hard": storage, "scopeSelector": by_class("In", &["x"])})), 1);
        let cpu = json!({"cpu": "5"});
        assert_eq!(wrong(json!({"hard": cpu, "scopeSelector": by_class("In", &["x"])})), 0);
        assert_eq!(wrong(json!({"hard": cpu, "scopeSelector": by_class("In", &[])})), 1);
        assert_eq!(wrong(json!({"hard": cpu, "scopeSelector": by_class("DoesNotExist", &[])})), 0);
    }
}
