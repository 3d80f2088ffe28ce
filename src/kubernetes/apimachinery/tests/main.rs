//! Tests against recorded output of a real API server and kubectl, and seeded property tests.

#![cfg(test)]

mod managed_fields;
mod openapi;
mod output;
mod patches;
mod properties;
mod schema;

use prova_apimachinery::schema::Schema;
use serde_json::Value;

/// Parses the test cases recorded by `.ci/protocol-records`.
fn parse_cases(lines: &str) -> Vec<Value> {
    let cases: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(!cases.is_empty());
    cases
}

fn str_or_empty(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The schema of an object's kind, which is `custom` unless the kind is built in.
fn schema_of(object: &Value, custom: &Value) -> Schema {
    Schema::built_in(str_or_empty(&object["apiVersion"]), str_or_empty(&object["kind"]))
        .unwrap_or_else(|| Schema::custom(Some(custom)))
}

fn decode_hex(text: &str) -> Vec<u8> {
    let byte = |at| u8::from_str_radix(&text[at..at + 2], 16).unwrap();
    (0..text.len()).step_by(2).map(byte).collect()
}

/// Collects mismatches with the recorded output, so that one run reports all of them.
#[derive(Default)]
struct Differences(Vec<String>);

impl Differences {
    fn compare(&mut self, path: &str, actual: &Value, real: &Value) {
        match (actual, real) {
            (Value::Object(a), Value::Object(b)) if a.keys().eq(b.keys()) => {
                a.iter().for_each(|(key, value)| {
                    self.compare(&format!("{path}.{key}"), value, &b[key])
                });
            }
            (Value::Array(a), Value::Array(b)) if a.len() == 1 && b.len() == 1 => {
                self.compare(path, &a[0], &b[0]);
            }
            _ if actual != real => self.0.push(format!("{path}\n  ours {actual}\n  real {real}")),
            _ => {}
        }
    }

    fn assert_none(self) {
        assert!(self.0.is_empty(), "{} differences:\n{}", self.0.len(), self.0.join("\n"));
    }
}
