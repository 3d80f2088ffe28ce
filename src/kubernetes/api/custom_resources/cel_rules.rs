//! Evaluates the CEL rules of `x-kubernetes-validations` on an object and its fields.
//!
//! A rule that uses `oldSelf` is a transition rule. It is skipped if there is no old value, unless it sets
//! `optionalOldSelf`.
//!
//! Simplified: a rule that uses unsimulated functions always passes.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/validation.go.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{BUDGET, EXCEEDED, Expression, Value, VariableResolver};
use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::OrderedMap;

use super::normalization::{additional_properties, property_schema};
use super::object_validation::OldListItems;
use super::{META_FIELDS, cel_values, child_path, display_path, display_value};

/// The maximum size of an evaluated message in bytes.
/// Source: kubernetes/apiserver:pkg/apis/cel/config.go `MaxEvaluatedMessageExpressionSizeBytes`.
const MAX_MESSAGE_BYTES: usize = 5 * 1024;

const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// The cost budget is used up, so no further rules are evaluated.
struct BudgetExhausted;

/// A value within an object, with its schema.
#[derive(Clone, Copy)]
struct RuleTarget<'a> {
    schema: &'a Json,
    value: &'a Json,
    /// The corresponding value in the old object.
    old: Option<&'a Json>,
    /// Whether the parent value is unchanged.
    unchanged: bool,
}

/// The CEL variables `self` and `oldSelf`.
struct RuleVariables {
    value: Value,
    old: Option<Value>,
}

impl VariableResolver for RuleVariables {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        match name {
            "self" => Some(Ok(self.value.clone())),
            "oldSelf" => self.old.clone().map(Ok),
            _ => None,
        }
    }
}

#[derive(Clone)]
struct CompiledRule {
    expression: Expression,
    /// Whether the rule uses `oldSelf`.
    is_transition: bool,
    /// Whether the rule uses functions that are not simulated.
    is_unsimulated: bool,
}

/// Collects rule violations and tracks the remaining cost budget.
struct RuleValidator {
    errors: Vec<FieldError>,
    budget: u64,
    /// A cache of compiled expressions, keyed by source text. All items of a list use the same rules.
    cache: OrderedMap<String, Result<CompiledRule, String>>,
}

/// Whether a schema or any nested schema has CEL rules.
pub(super) fn has_rules(schema: &Json) -> bool {
    let rules = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    let inner =
        ["items", "additionalProperties"].into_iter().filter_map(|keyword| schema.get(keyword));
    let fields = schema.get("properties").and_then(Json::as_object);
    let all_of = schema.get("allOf").and_then(Json::as_array);
    rules.is_some_and(|rules| !rules.is_empty())
        || inner.chain(all_of.into_iter().flatten()).any(has_rules)
        || fields.is_some_and(|fields| fields.values().any(has_rules))
}

/// Evaluates all rules and returns the violations.
pub(super) fn validate_rules(schema: &Json, new: &Json, old: Option<&Json>) -> Vec<FieldError> {
    let mut validator =
        RuleValidator { errors: Vec::new(), budget: BUDGET, cache: OrderedMap::new() };
    let root = RuleTarget { schema, value: new, old, unchanged: false };
    // An exhausted budget has already been reported as the last error.
    let _: Result<(), BudgetExhausted> = validator.validate_node(root, schema, "");
    validator.errors
}

impl RuleValidator {
    /// Validates a value recursively. `rules` is the value's own schema or one of its `allOf` schemas.
    fn validate_node(
        &mut self,
        target: RuleTarget<'_>,
        rules: &Json,
        path: &str,
    ) -> Result<(), BudgetExhausted> {
        let RuleTarget { schema, value, old, unchanged } = target;
        if value.is_null() || !has_rules(rules) {
            return Ok(());
        }
        self.check_rules(target, rules, path)?;
        for subschema in rules.get("allOf").and_then(Json::as_array).into_iter().flatten() {
            self.validate_node(target, subschema, path)?;
        }
        let unchanged = old.map_or(unchanged, |old| old == value);
        for (name, value) in value.as_object().into_iter().flatten() {
            let schemas = property_schema(rules, name).zip(property_schema(schema, name));
            let (at, schemas) = match schemas {
                Some(schemas) => (child_path(path, name), Some(schemas)),
                None => (
                    format!("{path}[{name}]"),
                    additional_properties(rules).zip(additional_properties(schema)),
                ),
            };
            let Some((rules, schema)) = schemas else { continue };
            let is_common = path.is_empty() && META_FIELDS.contains(&name.as_str());
            let old = old.and_then(|old| old.get(name)).filter(|old| !old.is_null());
            let target = RuleTarget { schema, value, old, unchanged: unchanged && !is_common };
            self.validate_node(target, rules, &at)?;
        }
        let Some(items) = value.as_array() else { return Ok(()) };
        let Some((rules, item_schema)) = rules.get("items").zip(schema.get("items")) else {
            return Ok(());
        };
        let old_items = OldListItems::new(schema, old);
        for (index, value) in items.iter().enumerate() {
            let target = RuleTarget {
                schema: item_schema,
                value,
                old: old_items.get(schema, value),
                unchanged,
            };
            self.validate_node(target, rules, &format!("{path}[{index}]"))?;
        }
        Ok(())
    }

    /// Parses an expression, using the cache.
    ///
    /// Errors: a syntax error.
    fn compile(&mut self, text: &str) -> Result<CompiledRule, String> {
        if let Some(compiled) = self.cache.get(text) {
            return compiled.clone();
        }
        let result = Expression::read(text).map(|expression| CompiledRule {
            is_transition: expression.undeclared(&["self"]).is_some_and(|name| name == "oldSelf"),
            is_unsimulated: !expression.lacks().is_empty(),
            expression,
        });
        self.cache.insert(text.to_owned(), result.clone());
        result
    }

    fn check_rules(
        &mut self,
        target: RuleTarget<'_>,
        rules: &Json,
        path: &str,
    ) -> Result<(), BudgetExhausted> {
        let rules = rules.get("x-kubernetes-validations").and_then(Json::as_array);
        let Some(rules) = rules.filter(|rules| !rules.is_empty()) else { return Ok(()) };
        let value = cel_values::to_cel_value(target.value, Some(target.schema));
        let old = target.old.map(|old| cel_values::to_cel_value(old, Some(target.schema)));
        for rule in rules {
            let optional_old = rule["optionalOldSelf"] == true;
            let old = if optional_old {
                Some(Value::Optional(old.clone().map(Arc::new)))
            } else {
                old.clone()
            };
            self.check_rule(target, rule, &RuleVariables { value: value.clone(), old }, path)?;
        }
        Ok(())
    }

    fn check_rule(
        &mut self,
        target: RuleTarget<'_>,
        rule: &Json,
        variables: &RuleVariables,
        path: &str,
    ) -> Result<(), BudgetExhausted> {
        let text = |field: &str| rule[field].as_str().unwrap_or_default();
        let kind = target.schema["type"].as_str().unwrap_or_default();
        let CompiledRule { expression, is_transition, is_unsimulated } =
            match self.compile(text("rule")) {
                Ok(compiled) => compiled,
                Err(error) => {
                    self.push_rule_error(
                        path,
                        kind,
                        &format!("rule compile error: compilation failed: {error}"),
                    );
                    return Ok(());
                }
            };
        if is_transition && variables.old.is_none() || is_unsimulated {
            return Ok(());
        }
        let message = text("message").trim();
        let label = if message.is_empty() { text("rule").trim() } else { message };
        if self.evaluate_rule(&expression, variables, path, kind, label)? {
            return Ok(());
        }
        let at = resolve_field_path(path, text("fieldPath"), target.schema);
        let detail = self.evaluate_message(text("messageExpression"), variables);
        // Ratcheting: an unchanged value is not rejected for an existing violation.
        let unchanged =
            !is_transition && target.old.map_or(target.unchanged, |old| old == target.value);
        let detail = match detail {
            Ok(detail) => detail,
            Err(error) => {
                if !unchanged {
                    self.push_rule_error(&at, kind, &error);
                }
                return Err(BudgetExhausted);
            }
        };
        let detail = detail.unwrap_or_else(|| match message {
            "" => format!("failed rule: {}", text("rule").trim()),
            message => message.to_owned(),
        });
        if !unchanged {
            self.errors.push(violation_error(&at, target.value, &detail, text("reason")));
        }
        Ok(())
    }

    /// Evaluates a rule and returns `false` if it is violated. If evaluation fails, records the error and
    /// returns `true`.
    ///
    /// Errors: a cost limit is exceeded.
    fn evaluate_rule(
        &mut self,
        expression: &Expression,
        variables: &RuleVariables,
        path: &str,
        kind: &str,
        label: &str,
    ) -> Result<bool, BudgetExhausted> {
        let Ok(result) = self.evaluate(expression, variables) else {
            self.push_rule_error(path, kind, OUT_OF_BUDGET);
            return Err(BudgetExhausted);
        };
        let error = match result {
            Ok(result) => return Ok(result.as_bool() == Some(true)),
            Err(error) => error,
        };
        if error == EXCEEDED {
            let reason =
                "no further validation rules will be run due to call cost exceeds limit for rule";
            self.push_rule_error(path, kind, &format!("'{error}': {reason}: {label}"));
            return Err(BudgetExhausted);
        }
        let detail = if error.starts_with("no such overload") {
            let reason = "call arguments did not match a supported operator, function or macro signature for rule";
            format!("'{error}': {reason}: {label}")
        } else {
            format!("{error} evaluating rule: {label}")
        };
        self.push_rule_error(path, kind, &detail);
        Ok(true)
    }

    /// Evaluates an expression and charges its cost to the budget.
    fn evaluate(
        &mut self,
        expression: &Expression,
        variables: &RuleVariables,
    ) -> Result<Result<Value, String>, BudgetExhausted> {
        let (result, cost) = expression.count(variables);
        self.budget = self.budget.checked_sub(cost).ok_or(BudgetExhausted)?;
        Ok(result)
    }

    /// Evaluates `messageExpression`. Returns `None` if it is unset or fails.
    ///
    /// Errors: a cost limit is exceeded.
    fn evaluate_message(
        &mut self,
        text: &str,
        variables: &RuleVariables,
    ) -> Result<Option<String>, String> {
        let compiled = if text.is_empty() { None } else { self.compile(text).ok() };
        let Some(compiled) = compiled.filter(|rule| !rule.is_unsimulated) else { return Ok(None) };
        match self.evaluate(&compiled.expression, variables) {
            Err(BudgetExhausted) => {
                Err("messageExpression evaluation failed due to running out of cost \
                               budget, no further validation rules will be run"
                    .to_owned())
            }
            Ok(Err(error)) if error == EXCEEDED => Err(format!(
                "no further validation rules will be run due to call cost exceeds limit for messageExpression: {text:?}"
            )),
            Ok(result) => {
                let result = result
                    .ok()
                    .and_then(|value| value.as_text().map(|text| text.trim().to_owned()));
                let is_valid = |text: &String| {
                    !text.is_empty() && !text.contains('\n') && text.len() <= MAX_MESSAGE_BYTES
                };
                Ok(result.filter(is_valid))
            }
        }
    }

    /// Reports a rule that could not be evaluated. Like upstream, shows the type instead of the value.
    fn push_rule_error(&mut self, path: &str, kind: &str, error: &str) {
        self.errors.push(FieldError::invalid_text(display_path(path), kind, error));
    }
}

/// Builds the error for a rule's `reason`. Object and list values are omitted.
fn violation_error(path: &str, value: &Json, detail: &str, reason: &str) -> FieldError {
    let path = display_path(path);
    let value =
        if value.is_object() || value.is_array() { String::new() } else { display_value(value) };
    match reason {
        "FieldValueForbidden" => FieldError::forbidden(path, detail),
        "FieldValueRequired" => FieldError::required(path, detail),
        "FieldValueDuplicate" => FieldError {
            path: path.to_owned(),
            kind: ErrorType::Duplicate,
            value,
            detail: String::new(),
        },
        _ => FieldError::invalid(path, value, detail),
    }
}

/// Appends a rule's `fieldPath`, such as `.spec.replicas` or `.labels['a.b']`, to `path`.
fn resolve_field_path(path: &str, field_path: &str, schema: &Json) -> String {
    let (mut at, mut rest, mut schema) = (path.to_owned(), field_path.trim(), Some(schema));
    while !rest.is_empty() {
        let (name, next) = if let Some(inner) = rest.strip_prefix("['") {
            inner.split_once("']").unwrap_or((inner, ""))
        } else {
            let inner = rest.strip_prefix('.').unwrap_or(rest);
            inner.split_at(inner.find(['.', '[']).unwrap_or(inner.len()))
        };
        let property = schema.and_then(|schema| property_schema(schema, name));
        let is_listed = property.is_some() || schema.and_then(additional_properties).is_none();
        at = if is_listed { child_path(&at, name) } else { format!("{at}[{name}]") };
        schema = property.or_else(|| schema.and_then(additional_properties));
        rest = if next.len() < rest.len() { next } else { "" };
    }
    at
}
