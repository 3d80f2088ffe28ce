//! Evaluates the CEL rules of `x-kubernetes-validations` on an object and its fields.
//!
//! A rule that speaks of `oldSelf` compares with what was there before; without a past it is left out,
//! unless it says that it can do without (`optionalOldSelf`).
//!
//! Simplified: a rule with functions that are not simulated counts as true.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/validation.go.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{BUDGET, EXCEEDED, Expression, Value, Variables};
use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::OrderedMap;

use super::normalization::{field, others};
use super::object_validation::Past;
use super::{COMMON, cel_values, child, quoted, shown};

/// Longer messages are not sent \[bytes\].
/// Source: kubernetes/apiserver:pkg/apis/cel/config.go `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_MAX: usize = 5 * 1024;

const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// No further rule is worked out: together they have cost too much.
struct Spent;

/// One part of an object, as rules see it.
#[derive(Clone, Copy)]
struct Part<'a> {
    schema: &'a Json,
    value: &'a Json,
    /// What was in its place.
    old: Option<&'a Json>,
    /// Whether the part that it belongs to has not changed.
    is_kept: bool,
}

/// What an expression can name.
struct Seen {
    own: Value,
    old: Option<Value>,
}

impl Variables for Seen {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        match name {
            "self" => Some(Ok(self.own.clone())),
            "oldSelf" => self.old.clone().map(Ok),
            _ => None,
        }
    }
}

/// An expression that was read, and what counts of it wherever it is used.
#[derive(Clone)]
struct Known {
    expression: Expression,
    /// Whether it compares with what was there before.
    is_transition: bool,
    /// Whether it has functions that are not simulated.
    is_lacking: bool,
}

/// What is found, and what may still be spent.
struct Judge {
    errors: Vec<FieldError>,
    left: u64,
    /// What was read, by its text: each item of a list has the same rules.
    known: OrderedMap<String, Result<Known, String>>,
}

/// Whether a schema has rules anywhere.
pub(super) fn has_rules(schema: &Json) -> bool {
    let own = schema.get("x-kubernetes-validations").and_then(Json::as_array);
    let inner = ["items", "additionalProperties"].into_iter().filter_map(|word| schema.get(word));
    let fields = schema.get("properties").and_then(Json::as_object);
    let all = schema.get("allOf").and_then(Json::as_array);
    own.is_some_and(|own| !own.is_empty())
        || inner.chain(all.into_iter().flatten()).any(has_rules)
        || fields.is_some_and(|own| own.values().any(has_rules))
}

/// Everything that is not true.
pub(super) fn check(schema: &Json, new: &Json, old: Option<&Json>) -> Vec<FieldError> {
    let mut judge = Judge { errors: Vec::new(), left: BUDGET, known: OrderedMap::new() };
    let whole = Part { schema, value: new, old, is_kept: false };
    // When everything is spent, the last error says so.
    let _: Result<(), Spent> = judge.node(whole, schema, "");
    judge.errors
}

impl Judge {
    /// Looks at a part and at all that is in it; `rules` is the schema that has the rules: the part's own,
    /// or one that it must fit besides.
    fn node(&mut self, part: Part<'_>, rules: &Json, path: &str) -> Result<(), Spent> {
        let Part { schema, value, old, is_kept } = part;
        if value.is_null() || !has_rules(rules) {
            return Ok(());
        }
        self.rules(part, rules, path)?;
        for own in rules.get("allOf").and_then(Json::as_array).into_iter().flatten() {
            self.node(part, own, path)?;
        }
        let is_kept = old.map_or(is_kept, |own| own == value);
        for (name, value) in value.as_object().into_iter().flatten() {
            let known = field(rules, name).zip(field(schema, name));
            let (at, known) = match known {
                Some(known) => (child(path, name), Some(known)),
                None => (format!("{path}[{name}]"), others(rules).zip(others(schema))),
            };
            let Some((rules, schema)) = known else { continue };
            let is_common = path.is_empty() && COMMON.contains(&name.as_str());
            let old = old.and_then(|own| own.get(name)).filter(|own| !own.is_null());
            let part = Part { schema, value, old, is_kept: is_kept && !is_common };
            self.node(part, rules, &at)?;
        }
        let Some(items) = value.as_array() else { return Ok(()) };
        let Some((rules, own)) = rules.get("items").zip(schema.get("items")) else { return Ok(()) };
        let past = Past::of(schema, old);
        for (place, value) in items.iter().enumerate() {
            let part = Part { schema: own, value, old: past.get(schema, value), is_kept };
            self.node(part, rules, &format!("{path}[{place}]"))?;
        }
        Ok(())
    }

    /// Reads an expression, if it is a new one.
    ///
    /// Errors: what is wrong with its syntax.
    fn read(&mut self, text: &str) -> Result<Known, String> {
        if let Some(known) = self.known.get(text) {
            return known.clone();
        }
        let found = Expression::read(text).map(|expression| Known {
            is_transition: expression.undeclared(&["self"]).is_some_and(|own| own == "oldSelf"),
            is_lacking: !expression.lacks().is_empty(),
            expression,
        });
        self.known.insert(text.to_owned(), found.clone());
        found
    }

    fn rules(&mut self, part: Part<'_>, rules: &Json, path: &str) -> Result<(), Spent> {
        let all = rules.get("x-kubernetes-validations").and_then(Json::as_array);
        let Some(all) = all.filter(|own| !own.is_empty()) else { return Ok(()) };
        let own = cel_values::value(part.value, Some(part.schema));
        let old = part.old.map(|old| cel_values::value(old, Some(part.schema)));
        for rule in all {
            let may_lack = rule["optionalOldSelf"] == true;
            let old = if may_lack {
                Some(Value::Optional(old.clone().map(Arc::new)))
            } else {
                old.clone()
            };
            self.rule(part, rule, &Seen { own: own.clone(), old }, path)?;
        }
        Ok(())
    }

    fn rule(&mut self, part: Part<'_>, rule: &Json, seen: &Seen, path: &str) -> Result<(), Spent> {
        let text = |field: &str| rule[field].as_str().unwrap_or_default();
        let kind = part.schema["type"].as_str().unwrap_or_default();
        let Known { expression, is_transition, is_lacking } = match self.read(text("rule")) {
            Ok(known) => known,
            Err(why) => {
                self.refuse(path, kind, &format!("rule compile error: compilation failed: {why}"));
                return Ok(());
            }
        };
        if is_transition && seen.old.is_none() || is_lacking {
            return Ok(());
        }
        let message = text("message").trim();
        let named = if message.is_empty() { text("rule").trim() } else { message };
        if self.holds(&expression, seen, (path, kind, named))? {
            return Ok(());
        }
        let at = placed(path, text("fieldPath"), part.schema);
        let said = self.message(text("messageExpression"), seen);
        // A part that is as it was is not refused for what was wrong already.
        let is_kept = !is_transition && part.old.map_or(part.is_kept, |old| old == part.value);
        let said = match said {
            Ok(said) => said,
            Err(why) => {
                if !is_kept {
                    self.refuse(&at, kind, &why);
                }
                return Err(Spent);
            }
        };
        let said = said.unwrap_or_else(|| match message {
            "" => format!("failed rule: {}", text("rule").trim()),
            message => message.to_owned(),
        });
        if !is_kept {
            self.errors.push(refusal(&at, part.value, &said, text("reason")));
        }
        Ok(())
    }

    /// Whether a rule is true, or has failed, which is said then.
    ///
    /// Errors: no further rule counts.
    fn holds(
        &mut self,
        expression: &Expression,
        seen: &Seen,
        (path, kind, named): (&str, &str, &str),
    ) -> Result<bool, Spent> {
        let Ok(found) = self.evaluate(expression, seen) else {
            self.refuse(path, kind, OUT_OF_BUDGET);
            return Err(Spent);
        };
        let why = match found {
            Ok(found) => return Ok(found.as_bool() == Some(true)),
            Err(why) => why,
        };
        if why == EXCEEDED {
            let what =
                "no further validation rules will be run due to call cost exceeds limit for rule";
            self.refuse(path, kind, &format!("'{why}': {what}: {named}"));
            return Err(Spent);
        }
        let said = if why.starts_with("no such overload") {
            let what = "call arguments did not match a supported operator, function or macro signature for rule";
            format!("'{why}': {what}: {named}")
        } else {
            format!("{why} evaluating rule: {named}")
        };
        self.refuse(path, kind, &said);
        Ok(true)
    }

    /// What an expression comes to.
    ///
    /// Errors: it costs more than is left.
    fn evaluate(
        &mut self,
        expression: &Expression,
        seen: &Seen,
    ) -> Result<Result<Value, String>, Spent> {
        let (found, cost) = expression.count(seen);
        self.left = self.left.checked_sub(cost).ok_or(Spent)?;
        Ok(found)
    }

    /// What `messageExpression` says; nothing when it is none, or fails.
    ///
    /// Errors: it costs too much.
    fn message(&mut self, text: &str, seen: &Seen) -> Result<Option<String>, String> {
        let known = if text.is_empty() { None } else { self.read(text).ok() };
        let Some(known) = known.filter(|own| !own.is_lacking) else { return Ok(None) };
        match self.evaluate(&known.expression, seen) {
            Err(Spent) => Err("messageExpression evaluation failed due to running out of cost \
                               budget, no further validation rules will be run"
                .to_owned()),
            Ok(Err(why)) if why == EXCEEDED => Err(format!(
                "no further validation rules will be run due to call cost exceeds limit for messageExpression: {text:?}"
            )),
            Ok(found) => {
                let found =
                    found.ok().and_then(|own| own.as_text().map(|own| own.trim().to_owned()));
                let fits = |own: &String| {
                    !own.is_empty() && !own.contains('\n') && own.len() <= MESSAGE_MAX
                };
                Ok(found.filter(fits))
            }
        }
    }

    /// A rule that says nothing of the object: upstream shows the type in place of the value.
    fn refuse(&mut self, path: &str, kind: &str, why: &str) {
        self.errors.push(FieldError::invalid_text(shown(path), kind, why));
    }
}

/// The error with the reason that a rule gives; objects and lists are not shown.
fn refusal(path: &str, value: &Json, said: &str, reason: &str) -> FieldError {
    let path = shown(path);
    let value = if value.is_object() || value.is_array() { String::new() } else { quoted(value) };
    match reason {
        "FieldValueForbidden" => FieldError::forbidden(path, said),
        "FieldValueRequired" => FieldError::required(path, said),
        "FieldValueDuplicate" => FieldError {
            path: path.to_owned(),
            kind: ErrorType::Duplicate,
            value,
            detail: String::new(),
        },
        _ => FieldError::invalid(path, value, said),
    }
}

/// The place that a rule blames: `.spec.replicas`, `.labels['a.b']`.
fn placed(path: &str, blamed: &str, schema: &Json) -> String {
    let (mut at, mut rest, mut schema) = (path.to_owned(), blamed.trim(), Some(schema));
    while !rest.is_empty() {
        let (name, next) = if let Some(inner) = rest.strip_prefix("['") {
            inner.split_once("']").unwrap_or((inner, ""))
        } else {
            let inner = rest.strip_prefix('.').unwrap_or(rest);
            inner.split_at(inner.find(['.', '[']).unwrap_or(inner.len()))
        };
        let known = schema.and_then(|own| field(own, name));
        let is_listed = known.is_some() || schema.and_then(others).is_none();
        at = if is_listed { child(&at, name) } else { format!("{at}[{name}]") };
        schema = known.or_else(|| schema.and_then(others));
        rest = if next.len() < rest.len() { next } else { "" };
    }
    at
}
