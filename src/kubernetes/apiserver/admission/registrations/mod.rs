//! The currently registered admission webhooks and policies.
//!
//! The webhooks and policies are parsed again only when one of them changes.
//!
//! | File | Contents |
//! |---|---|
//! | `match_constraints` | match constraints |
//! | `cel_variables` | the variables of CEL expressions |
//! | `policy` | policies with their bindings and parameters |
//! | `cel_authorizer` | the CEL variable `authorizer` |
//! | `webhook` | webhooks and their configured responses |
//!
//! Source: kubernetes/apiserver:pkg/admission/configuration, pkg/admission/plugin/policy/generic.

mod cel_authorizer;
mod cel_variables;
mod match_constraints;
mod policy;
mod webhook;

use serde_json::Value;

use crate::api::cel::{BUDGET, CONDITIONS_BUDGET, Expression};
use crate::api::{Kind, Object, Str, Unstructured};
use crate::kernel::OrderedMap;
use crate::wire::admission_webhook_messages::WebhookResponseSpec;

use super::super::storage::watchcache::KindCache;

pub(super) use cel_variables::AdmissionCelInput;
use cel_variables::PolicyActivation;
pub(super) use match_constraints::is_exempt;
pub(super) use policy::{AdmissionPolicy, AdmissionPolicyBinding, PolicyMutation};
pub(super) use webhook::{RegisteredWebhook, WebhookResponse};

/// The admission configuration kinds. Once they are in use, the server caches them internally. Client reads
/// go to etcd.
///
/// Simplified: the upstream API server always caches these kinds.
pub(in super::super) const REGISTRATIONS: [Kind; 6] = [
    Kind::MutatingWebhookConfiguration,
    Kind::ValidatingWebhookConfiguration,
    Kind::ValidatingAdmissionPolicy,
    Kind::ValidatingAdmissionPolicyBinding,
    Kind::MutatingAdmissionPolicy,
    Kind::MutatingAdmissionPolicyBinding,
];

#[derive(Clone, Debug, Default)]
pub(in super::super) struct AdmissionRegistrations {
    pub(super) mutating_policies: Vec<AdmissionPolicy>,
    pub(super) mutating_webhooks: Vec<RegisteredWebhook>,
    pub(super) validating_policies: Vec<AdmissionPolicy>,
    pub(super) validating_webhooks: Vec<RegisteredWebhook>,
}

impl AdmissionRegistrations {
    /// Parses the cached configuration. `models` gives the simulated response of each webhook, by name.
    pub(in super::super) fn from_caches(
        caches: &[KindCache],
        models: &OrderedMap<Str, WebhookResponseSpec>,
    ) -> AdmissionRegistrations {
        let objects = REGISTRATIONS.into_iter().flat_map(|kind| caches[kind.index()].all());
        AdmissionRegistrations::parse(&objects.collect::<Vec<_>>(), models)
    }

    #[cfg(test)]
    pub(super) fn from_objects(objects: &[Object]) -> AdmissionRegistrations {
        AdmissionRegistrations::parse(&objects.iter().collect::<Vec<_>>(), &OrderedMap::new())
    }

    fn parse(
        objects: &[&Object],
        models: &OrderedMap<Str, WebhookResponseSpec>,
    ) -> AdmissionRegistrations {
        let of_kind = |kind: Kind| {
            objects
                .iter()
                .filter(move |object| object.kind() == kind)
                .filter_map(|object| as_unstructured(object))
        };
        let policies = |kind: Kind, binding: Kind| {
            let bindings: Vec<AdmissionPolicyBinding> =
                of_kind(binding).map(AdmissionPolicyBinding::parse).collect();
            of_kind(kind).map(|object| AdmissionPolicy::parse(object, &bindings)).collect()
        };
        let webhooks = |kind: Kind| {
            of_kind(kind).flat_map(|object| RegisteredWebhook::parse_all(object, models)).collect()
        };
        AdmissionRegistrations {
            mutating_policies: policies(
                Kind::MutatingAdmissionPolicy,
                Kind::MutatingAdmissionPolicyBinding,
            ),
            mutating_webhooks: webhooks(Kind::MutatingWebhookConfiguration),
            validating_policies: policies(
                Kind::ValidatingAdmissionPolicy,
                Kind::ValidatingAdmissionPolicyBinding,
            ),
            validating_webhooks: webhooks(Kind::ValidatingWebhookConfiguration),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.has_mutators()
            && self.validating_policies.is_empty()
            && self.validating_webhooks.is_empty()
    }

    pub(super) fn has_mutators(&self) -> bool {
        !self.mutating_policies.is_empty() || !self.mutating_webhooks.is_empty()
    }
}

fn as_unstructured(object: &Object) -> Option<&Unstructured> {
    if let Object::Stored(stored) = object { Some(stored) } else { None }
}

/// Iterates over a JSON array. A missing array is treated as empty.
fn json_array_items(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_array).into_iter().flatten()
}

fn string_field(value: &Value, field: &str) -> Str {
    value[field].as_str().unwrap_or_default().into()
}

/// Parses the CEL expression in a field. Invalid expressions were already rejected on write.
fn expression_field(value: &Value, field: &str) -> Option<Expression> {
    Expression::read(value[field].as_str()?).ok()
}

/// Parses a list of named expressions, such as `variables` or `matchConditions`.
fn named_expressions(list: Option<&Value>) -> Vec<(Str, Expression)> {
    json_array_items(list)
        .filter_map(|entry| {
            Some((string_field(entry, "name"), expression_field(entry, "expression")?))
        })
        .collect()
}

/// The error message for an exhausted cost budget.
/// Source: kubernetes/apiserver:pkg/admission/plugin/cel/activation.go `Evaluate`.
const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// The remaining CEL cost budget, or `None` if it was exceeded.
pub(super) struct CelCostBudget(Option<u64>);

impl CelCostBudget {
    /// Creates the CEL cost budget for evaluating one policy.
    pub(super) const fn new() -> CelCostBudget {
        CelCostBudget(Some(BUDGET))
    }

    const fn is_exhausted(&self) -> bool {
        self.0.is_none()
    }

    /// Evaluates an expression and charges its cost.
    ///
    /// Errors: the evaluation fails or exhausts the cost budget. The error messages match upstream.
    /// Source: as above.
    pub(super) fn evaluate(
        &mut self,
        expression: &Expression,
        activation: &PolicyActivation<'_>,
    ) -> Result<crate::api::cel::Value, String> {
        let (result, cost) = expression.count(activation);
        let cost = cost.saturating_add(activation.take_cost());
        self.0 = self.0.and_then(|left| left.checked_sub(cost));
        if self.is_exhausted() {
            return Err(OUT_OF_BUDGET.to_owned());
        }
        result
            .map_err(|error| format!("expression '{}' resulted in error: {error}", expression.text))
    }
}

/// Whether all match conditions are true. A false condition takes precedence over errors.
///
/// A condition that uses a feature the simulator does not support is treated as true, and is reported as a
/// limitation of the run.
///
/// Errors: the first evaluation error, or an exhausted budget.
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/matchconditions/matcher.go.
fn evaluate_match_conditions(
    conditions: &[(Str, Expression)],
    activation: &PolicyActivation<'_>,
) -> Result<bool, String> {
    let mut budget = CelCostBudget(Some(CONDITIONS_BUDGET));
    let mut failed = None;
    let mut is_false = false;
    for (_, condition) in conditions.iter().filter(|(_, condition)| condition.lacks().is_empty()) {
        match budget.evaluate(condition, activation).map(|value| value.as_bool()) {
            Ok(Some(true)) => {}
            Ok(Some(false) | None) => is_false = true,
            Err(error) if budget.is_exhausted() => return Err(error),
            Err(error) => failed = failed.or(Some(error)),
        }
    }
    if is_false { Ok(false) } else { failed.map_or(Ok(true), Err) }
}
