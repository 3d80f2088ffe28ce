//! The currently registered admission webhooks and policies.
//!
//! They are read anew when one of them changes, and never again until then.
//!
//! | file | what lives there |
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
use crate::wire::admission_webhook_messages::WebhookSaid;

use super::super::watchcache::KindCache;

pub(super) use cel_variables::Input;
use cel_variables::Seen;
pub(super) use match_constraints::is_exempt;
pub(super) use policy::{Binding, Mutation, Policy};
pub(super) use webhook::{Answer, Webhook};

/// The kinds that register somebody. The server keeps them in caches of its own from the moment that
/// they play a role; clients are served from etcd.
///
/// Simplified: upstream always keeps them.
pub(in super::super) const KINDS: [Kind; 6] = [
    Kind::MutatingWebhookConfiguration,
    Kind::ValidatingWebhookConfiguration,
    Kind::ValidatingAdmissionPolicy,
    Kind::ValidatingAdmissionPolicyBinding,
    Kind::MutatingAdmissionPolicy,
    Kind::MutatingAdmissionPolicyBinding,
];

/// Everybody who is asked.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct Registrations {
    pub(super) mutating_policies: Vec<Policy>,
    pub(super) mutating_webhooks: Vec<Webhook>,
    pub(super) validating_policies: Vec<Policy>,
    pub(super) validating_webhooks: Vec<Webhook>,
}

impl Registrations {
    /// Reads what the caches hold; `said` tells what webhooks answer, by name.
    pub(in super::super) fn of(
        caches: &[KindCache],
        said: &OrderedMap<Str, WebhookSaid>,
    ) -> Registrations {
        let objects = KINDS.into_iter().flat_map(|kind| caches[kind.index()].all());
        Registrations::read(&objects.collect::<Vec<_>>(), said)
    }

    #[cfg(test)]
    pub(super) fn of_objects(objects: &[Object]) -> Registrations {
        Registrations::read(&objects.iter().collect::<Vec<_>>(), &OrderedMap::new())
    }

    fn read(objects: &[&Object], said: &OrderedMap<Str, WebhookSaid>) -> Registrations {
        let all = |kind: Kind| {
            objects.iter().filter(move |own| own.kind() == kind).filter_map(|own| stored(own))
        };
        let policies = |kind: Kind, binding: Kind| {
            let bindings: Vec<Binding> = all(binding).map(Binding::of).collect();
            all(kind).map(|own| Policy::of(own, &bindings)).collect()
        };
        let webhooks = |kind: Kind| all(kind).flat_map(|own| Webhook::all(own, said)).collect();
        Registrations {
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

    /// Whether somebody may change objects.
    pub(super) fn may_change(&self) -> bool {
        !self.mutating_policies.is_empty() || !self.mutating_webhooks.is_empty()
    }
}

fn stored(object: &Object) -> Option<&Unstructured> {
    if let Object::Stored(own) = object { Some(own) } else { None }
}

/// The items of a list that may be missing.
fn items(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_array).into_iter().flatten()
}

fn text(value: &Value, field: &str) -> Str {
    value[field].as_str().unwrap_or_default().into()
}

/// The expression in a field. One that cannot be read was refused when it was written.
fn expression(value: &Value, field: &str) -> Option<Expression> {
    Expression::read(value[field].as_str()?).ok()
}

/// Expressions with their names: `variables`, `matchConditions`.
fn named(list: Option<&Value>) -> Vec<(Str, Expression)> {
    items(list)
        .filter_map(|own| Some((text(own, "name"), expression(own, "expression")?)))
        .collect()
}

/// What is said when expressions have cost more than they may together.
/// Source: kubernetes/apiserver:pkg/admission/plugin/cel/activation.go `Evaluate`.
const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// What several expressions may still cost together; nothing when they have cost too much.
pub(super) struct Budget(Option<u64>);

impl Budget {
    /// That of a policy.
    pub(super) const fn new() -> Budget {
        Budget(Some(BUDGET))
    }

    /// Whether it is used up, so that no further expression counts.
    const fn is_spent(&self) -> bool {
        self.0.is_none()
    }

    /// What an expression comes to.
    ///
    /// Errors: as the server words them.
    /// Source: as above.
    pub(super) fn evaluate(
        &mut self,
        expression: &Expression,
        seen: &Seen<'_>,
    ) -> Result<crate::api::cel::Value, String> {
        let (found, cost) = expression.count(seen);
        let cost = cost.saturating_add(seen.settle());
        self.0 = self.0.and_then(|left| left.checked_sub(cost));
        if self.is_spent() {
            return Err(OUT_OF_BUDGET.to_owned());
        }
        found.map_err(|why| format!("expression '{}' resulted in error: {why}", expression.text))
    }
}

/// Whether all conditions hold. One that is false decides, even when others fail.
///
/// One that needs what is not simulated counts as true, and the doubts of the run name it.
///
/// Errors: the first that fails; together they cost too much.
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/matchconditions/matcher.go.
fn hold(conditions: &[(Str, Expression)], seen: &Seen<'_>) -> Result<bool, String> {
    let mut budget = Budget(Some(CONDITIONS_BUDGET));
    let mut failed = None;
    let mut is_false = false;
    for (_, condition) in conditions.iter().filter(|(_, own)| own.lacks().is_empty()) {
        match budget.evaluate(condition, seen).map(|own| own.as_bool()) {
            Ok(Some(true)) => {}
            Ok(Some(false) | None) => is_false = true,
            Err(why) if budget.is_spent() => return Err(why),
            Err(why) => failed = failed.or(Some(why)),
        }
    }
    if is_false { Ok(false) } else { failed.map_or(Ok(true), Err) }
}
