//! Checks an applied configuration against its schema.
//!
//! Source: kubernetes-sigs/structured-merge-diff:typed/validate.go.

use std::collections::BTreeSet;

use serde_json::Value;

use super::set::describe;
use super::typed_value_operations::{element_of, is_associative};
use crate::go_formatting;
use crate::schema::{Shape, has_room};

pub(super) fn validate(shape: Shape<'_>, value: &Value) -> Result<(), String> {
    let mut walk = Walk { path: String::new(), errors: Vec::new() };
    walk.visit(shape, "", value);
    match &walk.errors[..] {
        [] => Ok(()),
        [only] => Err(only.clone()),
        all => Err(format!("errors:\n  {}", all.join("\n  "))),
    }
}

struct Walk {
    path: String,
    errors: Vec<String>,
}

impl Walk {
    fn fail(&mut self, step: &str, message: &str) {
        if has_room(&self.errors) {
            self.errors.push(format!("{}{step}: {message}", self.path));
        }
    }

    fn visit(&mut self, shape: Shape<'_>, step: &str, value: &Value) {
        if let Some(message) = mismatch(shape.json_type(), value) {
            return self.fail(step, &message);
        }
        let length = self.path.len();
        self.path.push_str(step);
        if let Value::Object(map) = value {
            for (key, value) in map {
                let Some(child) = shape.child(key) else {
                    self.fail(&format!(".{key}"), "field not declared in schema");
                    break;
                };
                self.visit(child, &format!(".{key}"), value);
            }
        } else if let Value::Array(items) = value {
            self.items(shape, items);
        }
        self.path.truncate(length);
    }

    fn items(&mut self, shape: Shape<'_>, items: &[Value]) {
        let mut seen = BTreeSet::new();
        for (index, item) in items.iter().enumerate() {
            let step = match is_associative(shape).then(|| element_of(shape, item)) {
                None => format!("[{index}]"),
                Some(Ok(element)) => describe(&element),
                Some(Err(message)) => return self.fail("", &format!("element {index}: {message}")),
            };
            if !seen.insert(step.clone()) {
                self.fail("", &format!("duplicate entries for key {step}"));
            }
            self.visit(shape.item(), &step, item);
        }
    }
}

fn mismatch(json_type: &str, value: &Value) -> Option<String> {
    let printed = || format!("&{{{}}}", go_formatting::print(value));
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
