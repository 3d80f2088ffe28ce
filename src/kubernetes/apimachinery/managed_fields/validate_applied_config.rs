//! Checks an applied configuration against its schema.
//!
//! Source: kubernetes-sigs/structured-merge-diff:typed/validate.go.

use std::collections::BTreeSet;

use serde_json::Value;

use super::set::format_path_element;
use super::typed_value_operations::{is_associative, list_item_path_element};
use crate::go_formatting;
use crate::schema::{SchemaCursor, is_below_error_limit};

pub(super) fn validate(shape: SchemaCursor<'_>, value: &Value) -> Result<(), String> {
    let mut validator = AppliedConfigValidator { path: String::new(), errors: Vec::new() };
    validator.visit(shape, "", value);
    match &validator.errors[..] {
        [] => Ok(()),
        [only] => Err(only.clone()),
        all => Err(format!("errors:\n  {}", all.join("\n  "))),
    }
}

struct AppliedConfigValidator {
    path: String,
    errors: Vec<String>,
}

impl AppliedConfigValidator {
    fn add_error(&mut self, step: &str, message: &str) {
        if is_below_error_limit(&self.errors) {
            self.errors.push(format!("{}{step}: {message}", self.path));
        }
    }

    fn visit(&mut self, shape: SchemaCursor<'_>, step: &str, value: &Value) {
        if let Some(message) = type_mismatch(shape.json_type(), value) {
            return self.add_error(step, &message);
        }
        let length = self.path.len();
        self.path.push_str(step);
        if let Value::Object(map) = value {
            for (key, value) in map {
                let Some(child) = shape.child(key) else {
                    self.add_error(&format!(".{key}"), "field not declared in schema");
                    break;
                };
                self.visit(child, &format!(".{key}"), value);
            }
        } else if let Value::Array(items) = value {
            self.visit_items(shape, items);
        }
        self.path.truncate(length);
    }

    fn visit_items(&mut self, shape: SchemaCursor<'_>, items: &[Value]) {
        let mut seen = BTreeSet::new();
        for (index, item) in items.iter().enumerate() {
            let step = match is_associative(shape).then(|| list_item_path_element(shape, item)) {
                None => format!("[{index}]"),
                Some(Ok(element)) => format_path_element(&element),
                Some(Err(message)) => {
                    return self.add_error("", &format!("element {index}: {message}"));
                }
            };
            if !seen.insert(step.clone()) {
                self.add_error("", &format!("duplicate entries for key {step}"));
            }
            self.visit(shape.item(), &step, item);
        }
    }
}

fn type_mismatch(json_type: &str, value: &Value) -> Option<String> {
    let printed = || format!("&{{{}}}", go_formatting::format_value(value));
    Some(match json_type {
        _ if value.is_null() => return None,
        "integer" | "number" if !value.is_number() => {
            format!("expected numeric (int or float), got {}", go_formatting::type_name(value))
        }
        "string" if !value.is_string() => {
            format!("expected string, got &value.valueUnstructured{{Value:{value}}}")
        }
        "boolean" if !value.is_boolean() => format!("expected boolean, got {}", printed()),
        "array" if !value.is_array() => format!("expected list, got {}", printed()),
        "object" if !value.is_object() => format!("expected map, got {}", printed()),
        _ => return None,
    })
}
