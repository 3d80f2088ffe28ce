//! Admission policies with their bindings and parameters.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/policy/{generic,validating,mutating}.

use serde::Deserialize;
use serde_json::Value as Json;

use crate::api::cel::{Expression, Value};
use crate::api::{Kind, LabelSelector, ObjectKey, Str, Unstructured};
use crate::wire::api::StatusReason;

use super::super::{AdmissionStop, Attributes};
use super::cel_variables::PolicyActivation;
use super::match_constraints::Constraints;
use super::{
    CelCostBudget, evaluate_match_conditions, expression_field, json_array_items,
    named_expressions, string_field,
};

/// The maximum length of an evaluated message, in bytes.
/// Source: kubernetes/apiserver:pkg/apis/cel/config.go `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_MAX: usize = 5 * 1024;

/// A validating or mutating admission policy.
#[derive(Clone, Debug)]
pub(in super::super) struct AdmissionPolicy {
    pub(in super::super) name: Str,
    pub(in super::super) constraints: Constraints,
    /// Whether `failurePolicy` is `Ignore`.
    pub(in super::super) ignores_failures: bool,
    /// Whether `reinvocationPolicy` is `IfNeeded`.
    pub(in super::super) is_reinvoked: bool,
    pub(in super::super) variables: Vec<(Str, Expression)>,
    pub(in super::super) mutations: Vec<PolicyMutation>,
    pub(in super::super) bindings: Vec<AdmissionPolicyBinding>,
    conditions: Vec<(Str, Expression)>,
    validations: Vec<Validation>,
    params: Option<Kind>,
}

#[derive(Clone, Debug)]
struct Validation {
    expression: Expression,
    message: Str,
    message_expression: Option<Expression>,
    reason: StatusReason,
}

#[derive(Clone, Debug)]
pub(in super::super) enum PolicyMutation {
    /// An expression that yields an `ApplyConfiguration`.
    Apply(Expression),
    /// An expression that yields `JSONPatch` operations.
    Patch(Expression),
}

/// Applies a policy to selected writes, with optional parameters.
#[derive(Clone, Debug)]
pub(in super::super) struct AdmissionPolicyBinding {
    pub(in super::super) name: Str,
    policy: Str,
    constraints: Option<Constraints>,
    /// The `validationActions`: `Deny`, `Warn` or `Audit`.
    pub(in super::super) actions: Vec<Str>,
    params: Option<ParamRef>,
}

/// Selects a policy's parameter objects.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct ParamRef {
    name: Str,
    namespace: Str,
    selector: Option<LabelSelector>,
    parameter_not_found_action: Str,
}

impl AdmissionPolicyBinding {
    pub(super) fn parse(object: &Unstructured) -> AdmissionPolicyBinding {
        let spec = object.at("/spec").unwrap_or(&Json::Null);
        let params =
            spec.get("paramRef").map(|json| ParamRef::deserialize(json).unwrap_or_default());
        AdmissionPolicyBinding {
            name: object.metadata.name.clone(),
            policy: string_field(spec, "policyName"),
            constraints: spec.get("matchResources").map(Constraints::from_json),
            actions: json_array_items(spec.get("validationActions"))
                .filter_map(|entry| entry.as_str().map(Str::from))
                .collect(),
            params,
        }
    }

    pub(in super::super) fn has_action(&self, action: &str) -> bool {
        self.actions.iter().any(|entry| entry == action)
    }

    /// Whether the binding applies to a write request. The caller has already checked that the policy
    /// applies.
    ///
    /// Errors: the namespace must be read from etcd first.
    pub(in super::super) fn matches_write(
        &self,
        call: &Attributes<'_>,
        object: Option<&crate::api::Object>,
    ) -> Result<bool, AdmissionStop> {
        self.constraints
            .as_ref()
            .map_or(Ok(true), |constraints| constraints.matches_write(call, object))
    }
}

impl AdmissionPolicy {
    pub(super) fn parse(
        object: &Unstructured,
        bindings: &[AdmissionPolicyBinding],
    ) -> AdmissionPolicy {
        let spec = object.at("/spec").unwrap_or(&Json::Null);
        let name = object.metadata.name.clone();
        let kind = |json: &Json| {
            Kind::in_version(&string_field(json, "apiVersion"), &string_field(json, "kind"))
        };
        let bound = bindings.iter().filter(|binding| binding.policy == name).cloned();
        AdmissionPolicy {
            constraints: Constraints::from_json(&spec["matchConstraints"]),
            ignores_failures: spec["failurePolicy"] == "Ignore",
            is_reinvoked: spec["reinvocationPolicy"] == "IfNeeded",
            variables: named_expressions(spec.get("variables")),
            conditions: named_expressions(spec.get("matchConditions")),
            validations: json_array_items(spec.get("validations"))
                .filter_map(Validation::parse)
                .collect(),
            mutations: json_array_items(spec.get("mutations"))
                .filter_map(PolicyMutation::parse)
                .collect(),
            params: spec.get("paramKind").map(kind),
            bindings: bound.collect(),
            name,
        }
    }

    /// Whether a variable or match condition uses a CEL function that the simulator does not support. Such a
    /// policy allows all requests and is reported as a limitation of the run.
    pub(in super::super) fn uses_unsupported_cel(&self) -> bool {
        self.variables
            .iter()
            .chain(&self.conditions)
            .any(|(_, expression)| !expression.lacks().is_empty())
    }

    /// Resolves the parameter objects. The policy is evaluated once for each.
    ///
    /// Errors: an object must be read from etcd first. The inner error reports a misconfigured binding.
    pub(in super::super) fn resolve_params(
        &self,
        call: &Attributes<'_>,
        binding: &AdmissionPolicyBinding,
    ) -> Result<Result<Vec<Value>, &'static str>, AdmissionStop> {
        let (Some(kind), Some(param_ref)) = (self.params, &binding.params) else {
            return Ok(Ok(vec![Value::Null]));
        };
        let namespace = if !kind.is_namespaced() {
            Str::new()
        } else if !param_ref.namespace.is_empty() {
            param_ref.namespace.clone()
        } else if !call.key.namespace.is_empty() {
            call.key.namespace.clone()
        } else {
            return Ok(Err("cannot use namespaced paramRef in policy binding that matches \
                           cluster-scoped resources"));
        };
        let found: Vec<Value> = if let Some(selector) = &param_ref.selector {
            let objects = call.context.caches[kind.index()].all();
            let selected = objects.filter(|object| {
                object.meta().namespace == namespace && selector.matches(&object.meta().labels)
            });
            selected.map(|object| Value::from(&object.to_json())).collect()
        } else {
            let key = ObjectKey { namespace, name: param_ref.name.clone() };
            let object = call.find_object(kind, key)?;
            object.iter().map(|object| Value::from(&object.to_json())).collect()
        };
        if found.is_empty() && param_ref.parameter_not_found_action == "Deny" {
            return Ok(Err("no params found for policy binding with `Deny` \
                           parameterNotFoundAction"));
        }
        Ok(Ok(found))
    }

    /// Evaluates the policy's match conditions.
    ///
    /// Errors: an expression fails.
    pub(in super::super) fn matches_conditions(
        &self,
        activation: &PolicyActivation<'_>,
    ) -> Result<bool, String> {
        evaluate_match_conditions(&self.conditions, activation)
    }

    /// Returns the index, reason and message of each failed validation.
    pub(in super::super) fn find_violations(
        &self,
        activation: &PolicyActivation<'_>,
    ) -> Vec<(usize, StatusReason, String)> {
        match self.matches_conditions(activation) {
            Ok(true) => {}
            Ok(false) => return Vec::new(),
            Err(_) if self.ignores_failures => return Vec::new(),
            Err(error) => return vec![(0, StatusReason::Invalid, error)],
        }
        let mut budget = CelCostBudget::new();
        let mut failures = Vec::new();
        let validations = self.validations.iter().enumerate();
        for (index, validation) in
            validations.filter(|(_, validation)| validation.expression.lacks().is_empty())
        {
            match budget.evaluate(&validation.expression, activation) {
                Ok(Value::Bool(true)) => {}
                Ok(_) => failures.push((index, validation.reason, Ok(validation))),
                // If the cost budget is exhausted, report only that error and discard the other failures.
                Err(error) if budget.is_exhausted() => {
                    failures = vec![(0, StatusReason::Invalid, Err(error))];
                    break;
                }
                Err(error) => failures.push((index, StatusReason::Invalid, Err(error))),
            }
        }
        let with_message =
            |(index, reason, result): (usize, StatusReason, Result<&Validation, String>)| {
                match result
                    .and_then(|validation| validation.failure_message(activation, &mut budget))
                {
                    Ok(message) => Some((index, reason, message)),
                    Err(error) => {
                        (!self.ignores_failures).then_some((index, StatusReason::Invalid, error))
                    }
                }
            };
        failures.into_iter().filter_map(with_message).collect()
    }
}

impl Validation {
    fn parse(json: &Json) -> Option<Validation> {
        let reason = match json["reason"].as_str() {
            Some("Unauthorized") => StatusReason::Unauthorized,
            Some("Forbidden") => StatusReason::Forbidden,
            // Simplified: `RequestEntityTooLarge` is treated as `Invalid`.
            Some(_) | None => StatusReason::Invalid,
        };
        Some(Validation {
            expression: expression_field(json, "expression")?,
            message: string_field(json, "message"),
            message_expression: expression_field(json, "messageExpression"),
            reason,
        })
    }

    /// The message to report when the validation fails.
    ///
    /// Errors: evaluating the message exhausts the budget.
    /// Simplified: upstream also evaluates the messages of validations that pass.
    /// Source: kubernetes/apiserver:pkg/admission/plugin/policy/validating/validator.go.
    fn failure_message(
        &self,
        activation: &PolicyActivation<'_>,
        budget: &mut CelCostBudget,
    ) -> Result<String, String> {
        let evaluated = self
            .message_expression
            .as_ref()
            .map(|expression| budget.evaluate(expression, activation));
        if let (true, Some(Err(error))) = (budget.is_exhausted(), &evaluated) {
            return Err(format!("failed messageExpression: {error}"));
        }
        let evaluated = evaluated.and_then(Result::ok);
        let evaluated = evaluated.as_ref().and_then(Value::as_text).map(str::trim);
        let is_valid = |message: &&str| {
            !message.is_empty() && !message.contains('\n') && message.len() <= MESSAGE_MAX
        };
        Ok(match evaluated.filter(is_valid).unwrap_or(self.message.trim()) {
            "" => format!("failed expression: {}", self.expression.text.trim()),
            message => message.to_owned(),
        })
    }
}

impl PolicyMutation {
    fn parse(json: &Json) -> Option<PolicyMutation> {
        let expression_in =
            |field: &str| json.get(field).and_then(|json| expression_field(json, "expression"));
        expression_in("applyConfiguration")
            .map(PolicyMutation::Apply)
            .or_else(|| expression_in("jsonPatch").map(PolicyMutation::Patch))
    }
}
