//! Match constraints: select the writes that a webhook or policy applies to.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/{rules,namespace,object},
//! pkg/admission/plugin/policy/matching/matching.go.

use serde::Deserialize;
use serde_json::Value;

use crate::api::{Kind, LabelSelector, Labels, Namespace, Object, ObjectKey, Str};

use super::super::{AdmissionStop, Attributes, Operation};

/// Selects the writes that a webhook or policy applies to.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(in super::super) struct Constraints {
    #[serde(alias = "rules")]
    resource_rules: Vec<ResourceMatchRule>,
    exclude_resource_rules: Vec<ResourceMatchRule>,
    namespace_selector: Option<LabelSelector>,
    object_selector: Option<LabelSelector>,
    match_policy: Str,
}

/// Matches writes by operation and resource.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Rule")]
struct ResourceMatchRule {
    operations: Vec<Str>,
    api_groups: Vec<Str>,
    api_versions: Vec<Str>,
    resources: Vec<Str>,
    resource_names: Vec<Str>,
    scope: Option<Str>,
}

/// Admission configuration objects are exempt, because otherwise a broken one could not be deleted.
///
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/rules/rules.go
/// `IsExemptAdmissionConfigurationResource`.
pub(in super::super) fn is_exempt(kind: Kind) -> bool {
    kind.group() == Kind::ValidatingAdmissionPolicy.group()
}

impl Constraints {
    pub(super) fn from_json(json: &Value) -> Constraints {
        Constraints::deserialize(json).unwrap_or_default()
    }

    /// Whether a write matches. Without resource rules, as in a binding, only the selectors apply.
    ///
    /// Errors: the namespace must be read from etcd first.
    pub(in super::super) fn matches_write(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<bool, AdmissionStop> {
        let is_exact = self.match_policy == "Exact";
        let any_matches =
            |rules: &[ResourceMatchRule]| rules.iter().any(|rule| rule.matches(call, is_exact));
        if !self.resource_rules.is_empty() && !any_matches(&self.resource_rules)
            || any_matches(&self.exclude_resource_rules)
        {
            return Ok(false);
        }
        let labels = |object: Option<&Object>| object.map(|object| object.meta().labels.clone());
        if let Some(selector) =
            self.object_selector.as_ref().filter(|selector| !selector.is_empty())
        {
            let mut both = [labels(object), labels(call.old)].into_iter().flatten();
            if !both.any(|labels| selector.matches(&labels)) {
                return Ok(false);
            }
        }
        let Some(selector) =
            self.namespace_selector.as_ref().filter(|selector| !selector.is_empty())
        else {
            return Ok(true);
        };
        // Cluster-scoped objects always match.
        let labels = namespace_labels(call, object)?;
        Ok(labels.is_none_or(|labels| selector.matches(&labels)))
    }
}

/// The labels of the write's namespace, or `None` for cluster-scoped objects.
fn namespace_labels(
    call: &Attributes<'_>,
    object: Option<&Object>,
) -> Result<Option<Labels>, AdmissionStop> {
    if call.kind == Kind::Namespace {
        return Ok(object.or(call.old).map(|object| object.meta().labels.clone()));
    }
    if !call.kind.is_namespaced() {
        return Ok(None);
    }
    let key = ObjectKey { namespace: Str::new(), name: call.key.namespace.clone() };
    Ok(Some(
        call.get_from_cache_or_etcd::<Namespace>(key)?
            .map(|namespace| namespace.metadata.labels.clone())
            .unwrap_or_default(),
    ))
}

impl ResourceMatchRule {
    /// Simplified: each kind has one version, so an `Equivalent` rule matches any version but never an older
    /// API group.
    fn matches(&self, call: &Attributes<'_>, is_exact: bool) -> bool {
        let matches_any = |patterns: &[Str], value: &str| {
            patterns.iter().any(|pattern| pattern == "*" || pattern == value)
        };
        let kind = call.kind;
        let version = kind.api_version().rsplit('/').next().unwrap_or_default();
        let operation = call.operation.name();
        let is_namespaced = kind.is_namespaced();
        let in_scope = match self.scope.as_deref() {
            Some("Namespaced") => is_namespaced,
            Some("Cluster") => !is_namespaced,
            Some(_) | None => true,
        };
        let resource = |pattern: &Str| {
            let (name, subresource) = pattern.split_once('/').unwrap_or((pattern, ""));
            (name == "*" || name == kind.plural())
                && (subresource == "*" || subresource == call.subresource)
        };
        in_scope
            && matches_any(&self.operations, operation)
            && matches_any(&self.api_groups, kind.group())
            && (!is_exact || matches_any(&self.api_versions, version))
            && self.resources.iter().any(resource)
            && (self.resource_names.is_empty() || self.resource_names.contains(&call.key.name))
    }
}

impl Operation {
    /// Returns the operation's name as it appears in match rules and admission requests.
    pub(in super::super) const fn name(self) -> &'static str {
        match self {
            Operation::Create => "CREATE",
            Operation::Update => "UPDATE",
            Operation::Delete => "DELETE",
        }
    }
}
