//! Match constraints: select the writes that a webhook or policy applies to.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/{rules,namespace,object},
//! pkg/admission/plugin/policy/matching/matching.go.

use serde::Deserialize;
use serde_json::Value;

use crate::api::{Kind, LabelSelector, Labels, Namespace, Object, ObjectKey, Str};

use super::super::{Attributes, Operation, Stop};

/// What it is asked about.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(in super::super) struct Constraints {
    #[serde(alias = "rules")]
    resource_rules: Vec<Rule>,
    exclude_resource_rules: Vec<Rule>,
    namespace_selector: Option<LabelSelector>,
    object_selector: Option<LabelSelector>,
    match_policy: Str,
}

/// Some writes.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Rule {
    operations: Vec<Str>,
    api_groups: Vec<Str>,
    api_versions: Vec<Str>,
    resources: Vec<Str>,
    resource_names: Vec<Str>,
    scope: Option<Str>,
}

/// Registrations themselves are never judged: nobody could take a broken one away.
///
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/rules/rules.go
/// `IsExemptAdmissionConfigurationResource`.
pub(in super::super) fn is_exempt(kind: Kind) -> bool {
    kind.group() == Kind::ValidatingAdmissionPolicy.group()
}

impl Constraints {
    pub(super) fn read(json: &Value) -> Constraints {
        Constraints::deserialize(json).unwrap_or_default()
    }

    /// Whether a write is meant; without rules every one that the selectors choose, as in a binding.
    ///
    /// Errors: the namespace has to be looked up first.
    pub(in super::super) fn match_write(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<bool, Stop> {
        let is_exact = self.match_policy == "Exact";
        let meant = |rules: &[Rule]| rules.iter().any(|rule| rule.matches(call, is_exact));
        if !self.resource_rules.is_empty() && !meant(&self.resource_rules)
            || meant(&self.exclude_resource_rules)
        {
            return Ok(false);
        }
        let labels = |own: Option<&Object>| own.map(|own| own.meta().labels.clone());
        if let Some(selector) = self.object_selector.as_ref().filter(|own| !own.is_empty()) {
            let mut both = [labels(object), labels(call.old)].into_iter().flatten();
            if !both.any(|own| selector.matches(&own)) {
                return Ok(false);
            }
        }
        let Some(selector) = self.namespace_selector.as_ref().filter(|own| !own.is_empty()) else {
            return Ok(true);
        };
        // What lies in no namespace is always meant.
        let labels = namespace_labels(call, object)?;
        Ok(labels.is_none_or(|own| selector.matches(&own)))
    }
}

/// The labels of the namespace that a write is about; none when it is about none.
fn namespace_labels(
    call: &Attributes<'_>,
    object: Option<&Object>,
) -> Result<Option<Labels>, Stop> {
    if call.kind == Kind::Namespace {
        return Ok(object.or(call.old).map(|own| own.meta().labels.clone()));
    }
    if !call.kind.is_namespaced() {
        return Ok(None);
    }
    let key = ObjectKey { namespace: Str::new(), name: call.key.namespace.clone() };
    Ok(Some(
        call.find::<Namespace>(key)?.map(|own| own.metadata.labels.clone()).unwrap_or_default(),
    ))
}

impl Rule {
    /// Simplified: kinds have one version here, so an `Equivalent` rule means it by any version, and
    /// never by an older group.
    fn matches(&self, call: &Attributes<'_>, is_exact: bool) -> bool {
        let has = |all: &[Str], word: &str| all.iter().any(|own| own == "*" || own == word);
        let kind = call.kind;
        let version = kind.api_version().rsplit('/').next().unwrap_or_default();
        let operation = call.operation.name();
        let is_inside = kind.is_namespaced();
        let in_scope = match self.scope.as_deref() {
            Some("Namespaced") => is_inside,
            Some("Cluster") => !is_inside,
            Some(_) | None => true,
        };
        let resource = |own: &Str| {
            let (name, part) = own.split_once('/').unwrap_or((own, ""));
            (name == "*" || name == kind.plural()) && (part == "*" || part == call.subresource)
        };
        in_scope
            && has(&self.operations, operation)
            && has(&self.api_groups, kind.group())
            && (!is_exact || has(&self.api_versions, version))
            && self.resources.iter().any(resource)
            && (self.resource_names.is_empty() || self.resource_names.contains(&call.key.name))
    }
}

impl Operation {
    /// As rules and requests name it.
    pub(in super::super) const fn name(self) -> &'static str {
        match self {
            Operation::Create => "CREATE",
            Operation::Update => "UPDATE",
            Operation::Delete => "DELETE",
        }
    }
}
