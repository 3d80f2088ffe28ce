//! Admission policies with their bindings and parameters.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/policy/{generic,validating,mutating}.

use serde::Deserialize;
use serde_json::Value as Json;

use crate::api::cel::{Expression, Value};
use crate::api::{Kind, LabelSelector, ObjectKey, Str, Unstructured};
use crate::wire::api::StatusReason;

use super::super::{Attributes, Stop};
use super::cel_variables::Seen;
use super::match_constraints::Constraints;
use super::{Budget, expression, hold, items, named, text};

/// Longer messages are not sent \[bytes\].
/// Source: kubernetes/apiserver:pkg/apis/cel/config.go `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_MAX: usize = 5 * 1024;

/// A policy.
#[derive(Clone, Debug)]
pub(in super::super) struct Policy {
    pub(in super::super) name: Str,
    pub(in super::super) constraints: Constraints,
    /// Whether a write goes on when an expression fails.
    pub(in super::super) ignores_failures: bool,
    /// Whether it is asked again when somebody behind it has changed the object.
    pub(in super::super) is_reinvoked: bool,
    pub(in super::super) variables: Vec<(Str, Expression)>,
    pub(in super::super) mutations: Vec<Mutation>,
    pub(in super::super) bindings: Vec<Binding>,
    conditions: Vec<(Str, Expression)>,
    validations: Vec<Validation>,
    params: Option<Kind>,
}

/// What must be true.
#[derive(Clone, Debug)]
struct Validation {
    expression: Expression,
    message: Str,
    message_expression: Option<Expression>,
    reason: StatusReason,
}

/// What is to be changed.
#[derive(Clone, Debug)]
pub(in super::super) enum Mutation {
    /// `ApplyConfiguration`: fields that the object shall have.
    Apply(Expression),
    /// `JSONPatch`: single operations.
    Patch(Expression),
}

/// What makes a policy work, for some writes and with some parameters.
#[derive(Clone, Debug)]
pub(in super::super) struct Binding {
    pub(in super::super) name: Str,
    policy: Str,
    constraints: Option<Constraints>,
    /// What follows from what is not true.
    pub(in super::super) actions: Vec<Str>,
    params: Option<ParamRef>,
}

/// Which objects a policy is given.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct ParamRef {
    name: Str,
    namespace: Str,
    selector: Option<LabelSelector>,
    parameter_not_found_action: Str,
}

impl Binding {
    pub(super) fn of(own: &Unstructured) -> Binding {
        let spec = own.at("/spec").unwrap_or(&Json::Null);
        let params = spec.get("paramRef").map(|own| ParamRef::deserialize(own).unwrap_or_default());
        Binding {
            name: own.metadata.name.clone(),
            policy: text(spec, "policyName"),
            constraints: spec.get("matchResources").map(Constraints::read),
            actions: items(spec.get("validationActions"))
                .filter_map(|own| own.as_str().map(Str::from))
                .collect(),
            params,
        }
    }

    /// Whether `Deny`, `Warn` or `Audit` follows from what is not true.
    pub(in super::super) fn does(&self, action: &str) -> bool {
        self.actions.iter().any(|own| own == action)
    }

    /// Whether it is for a write that its policy is for.
    ///
    /// Errors: the namespace has to be looked up first.
    pub(in super::super) fn match_write(
        &self,
        call: &Attributes<'_>,
        object: Option<&crate::api::Object>,
    ) -> Result<bool, Stop> {
        self.constraints.as_ref().map_or(Ok(true), |own| own.match_write(call, object))
    }
}

impl Policy {
    pub(super) fn of(own: &Unstructured, bindings: &[Binding]) -> Policy {
        let spec = own.at("/spec").unwrap_or(&Json::Null);
        let name = own.metadata.name.clone();
        let kind = |own: &Json| Kind::in_version(&text(own, "apiVersion"), &text(own, "kind"));
        let mine = bindings.iter().filter(|own| own.policy == name).cloned();
        Policy {
            constraints: Constraints::read(&spec["matchConstraints"]),
            ignores_failures: spec["failurePolicy"] == "Ignore",
            is_reinvoked: spec["reinvocationPolicy"] == "IfNeeded",
            variables: named(spec.get("variables")),
            conditions: named(spec.get("matchConditions")),
            validations: items(spec.get("validations")).filter_map(Validation::of).collect(),
            mutations: items(spec.get("mutations")).filter_map(Mutation::of).collect(),
            params: spec.get("paramKind").map(kind),
            bindings: mine.collect(),
            name,
        }
    }

    /// Whether it needs functions that are not simulated before it has said anything. It lets all
    /// pass then, and the doubts of the run name it.
    pub(in super::super) fn is_beyond(&self) -> bool {
        self.variables.iter().chain(&self.conditions).any(|(_, own)| !own.lacks().is_empty())
    }

    /// What the policy is given for a write: one value for each time that it is asked.
    ///
    /// Errors: an object has to be looked up first. Inside: why the binding does not work.
    pub(in super::super) fn params(
        &self,
        call: &Attributes<'_>,
        binding: &Binding,
    ) -> Result<Result<Vec<Value>, &'static str>, Stop> {
        let (Some(kind), Some(wanted)) = (self.params, &binding.params) else {
            return Ok(Ok(vec![Value::Null]));
        };
        let namespace = if !kind.is_namespaced() {
            Str::new()
        } else if !wanted.namespace.is_empty() {
            wanted.namespace.clone()
        } else if !call.key.namespace.is_empty() {
            call.key.namespace.clone()
        } else {
            return Ok(Err("cannot use namespaced paramRef in policy binding that matches \
                           cluster-scoped resources"));
        };
        let found: Vec<Value> = if let Some(selector) = &wanted.selector {
            let all = call.known.caches[kind.index()].all();
            let chosen = all.filter(|own| {
                own.meta().namespace == namespace && selector.matches(&own.meta().labels)
            });
            chosen.map(|own| Value::from(&own.to_json())).collect()
        } else {
            let key = ObjectKey { namespace, name: wanted.name.clone() };
            let own = call.find_object(kind, key)?;
            own.iter().map(|own| Value::from(&own.to_json())).collect()
        };
        if found.is_empty() && wanted.parameter_not_found_action == "Deny" {
            return Ok(Err("no params found for policy binding with `Deny` \
                           parameterNotFoundAction"));
        }
        Ok(Ok(found))
    }

    /// Whether the policy has anything to say of a write.
    ///
    /// Errors: an expression fails.
    pub(in super::super) fn holds_for(&self, seen: &Seen<'_>) -> Result<bool, String> {
        hold(&self.conditions, seen)
    }

    /// Everything that is not true of a write, with the place of its validation and its reason.
    pub(in super::super) fn objections(
        &self,
        seen: &Seen<'_>,
    ) -> Vec<(usize, StatusReason, String)> {
        match self.holds_for(seen) {
            Ok(true) => {}
            Ok(false) => return Vec::new(),
            Err(_) if self.ignores_failures => return Vec::new(),
            Err(why) => return vec![(0, StatusReason::Invalid, why)],
        }
        let mut budget = Budget::new();
        let mut found = Vec::new();
        let all = self.validations.iter().enumerate();
        for (place, own) in all.filter(|(_, own)| own.expression.lacks().is_empty()) {
            match budget.evaluate(&own.expression, seen) {
                Ok(Value::Bool(true)) => {}
                Ok(_) => found.push((place, own.reason, Ok(own))),
                // Nothing else counts then.
                Err(why) if budget.is_spent() => {
                    found = vec![(0, StatusReason::Invalid, Err(why))];
                    break;
                }
                Err(why) => found.push((place, StatusReason::Invalid, Err(why))),
            }
        }
        let told =
            |(place, reason, own): (usize, StatusReason, Result<&Validation, String>)| match own
                .and_then(|own| own.message(seen, &mut budget))
            {
                Ok(why) => Some((place, reason, why)),
                Err(why) => (!self.ignores_failures).then_some((place, StatusReason::Invalid, why)),
            };
        found.into_iter().filter_map(told).collect()
    }
}

impl Validation {
    fn of(own: &Json) -> Option<Validation> {
        let reason = match own["reason"].as_str() {
            Some("Unauthorized") => StatusReason::Unauthorized,
            Some("Forbidden") => StatusReason::Forbidden,
            // Simplified: `RequestEntityTooLarge` is no reason of its own here.
            Some(_) | None => StatusReason::Invalid,
        };
        Some(Validation {
            expression: expression(own, "expression")?,
            message: text(own, "message"),
            message_expression: expression(own, "messageExpression"),
            reason,
        })
    }

    /// What is said when it is not true.
    ///
    /// Errors: working that out costs more than is left.
    /// Simplified: upstream works out what would be said of those that are true, too.
    /// Source: kubernetes/apiserver:pkg/admission/plugin/policy/validating/validator.go.
    fn message(&self, seen: &Seen<'_>, budget: &mut Budget) -> Result<String, String> {
        let worked_out = self.message_expression.as_ref().map(|own| budget.evaluate(own, seen));
        if let (true, Some(Err(why))) = (budget.is_spent(), &worked_out) {
            return Err(format!("failed messageExpression: {why}"));
        }
        let worked_out = worked_out.and_then(Result::ok);
        let worked_out = worked_out.as_ref().and_then(Value::as_text).map(str::trim);
        let fits = |own: &&str| !own.is_empty() && !own.contains('\n') && own.len() <= MESSAGE_MAX;
        Ok(match worked_out.filter(fits).unwrap_or(self.message.trim()) {
            "" => format!("failed expression: {}", self.expression.text.trim()),
            said => said.to_owned(),
        })
    }
}

impl Mutation {
    fn of(own: &Json) -> Option<Mutation> {
        let of = |field: &str| own.get(field).and_then(|own| expression(own, "expression"));
        of("applyConfiguration")
            .map(Mutation::Apply)
            .or_else(|| of("jsonPatch").map(Mutation::Patch))
    }
}
