//! The path to a field of an object: `spec.template.spec.containers[0].image`.
//!
//! A key that contains dots is written in brackets,
//! `metadata.annotations['deployment.kubernetes.io/revision']`, or escaped as in kubectl's JSONPath,
//! `…annotations.deployment\.kubernetes\.io/revision`.

use std::fmt;
use std::sync::LazyLock;

use serde::Deserialize;
use serde_json::Value;

use crate::api::omitempty_numbers::is_omitted_when_zero;

/// One segment of a field path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldPathSegment {
    /// A field name or map key.
    Key(String),
    /// A zero-based list index.
    Item(usize),
}

/// A parsed field path and its source text.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "String")]
pub struct FieldPath {
    text: String,
    steps: Vec<FieldPathSegment>,
}

impl From<String> for FieldPath {
    fn from(text: String) -> FieldPath {
        let steps = parse_segments(&text);
        FieldPath { text, steps }
    }
}

impl fmt::Display for FieldPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Splits a field path into segments. Parsing never fails; a malformed path matches no field and is reported
/// during validation.
fn parse_segments(text: &str) -> Vec<FieldPathSegment> {
    let mut steps = Vec::new();
    let mut key = String::new();
    let mut chars = text.chars();
    while let Some(ch) = chars.next() {
        match ch {
            '\\' => key.extend(chars.next()),
            '.' | '[' => {
                if !key.is_empty() {
                    steps.push(FieldPathSegment::Key(std::mem::take(&mut key)));
                }
                if ch == '[' {
                    steps.push(parse_bracket(&mut chars));
                }
            }
            other => key.push(other),
        }
    }
    if !key.is_empty() {
        steps.push(FieldPathSegment::Key(key));
    }
    steps
}

/// Parses an index or a quoted key up to the closing bracket.
fn parse_bracket(chars: &mut std::str::Chars<'_>) -> FieldPathSegment {
    let rest = chars.as_str();
    let quote = rest.chars().next().filter(|ch| matches!(ch, '\'' | '"'));
    let end = match quote {
        Some(quote) => rest.find(&format!("{quote}]")).map(|end| end + 1),
        None => rest.find(']'),
    };
    let content = &rest[..end.unwrap_or(rest.len())];
    *chars = rest[content.len()..].strip_prefix(']').unwrap_or_default().chars();
    match (quote, content.parse()) {
        (None, Ok(number)) => FieldPathSegment::Item(number),
        (None, Err(_)) => FieldPathSegment::Key(content.to_owned()),
        (Some(quote), _) => FieldPathSegment::Key(content.trim_matches(quote).to_owned()),
    }
}

impl FieldPath {
    /// The value at this path. Null if it is absent, or 0 for a counter that Kubernetes omits when zero.
    pub fn find<'v>(&self, object: &'v Value) -> &'v Value {
        static ZERO: LazyLock<Value> = LazyLock::new(|| Value::from(0));
        if let ([FieldPathSegment::Key(part), FieldPathSegment::Key(field)], Some(kind)) =
            (self.steps.as_slice(), object["kind"].as_str())
            && object[part][field].is_null()
            && matches!(object["apiVersion"].as_str(), Some("apps/v1" | "v1"))
            && is_omitted_when_zero(kind, (part, field))
        {
            return &ZERO;
        }
        self.steps.iter().fold(object, |value, step| match step {
            FieldPathSegment::Key(key) => &value[key],
            FieldPathSegment::Item(number) => &value[number],
        })
    }

    pub(super) fn segments(&self) -> &[FieldPathSegment] {
        &self.steps
    }

    /// The path to the enclosing map or struct, and the key in it.
    pub fn split_last_key(&self) -> Option<(FieldPath, &str)> {
        let (FieldPathSegment::Key(key), parent) = self.steps.split_last()? else { return None };
        Some((FieldPath { text: String::new(), steps: parent.to_vec() }, key))
    }

    /// An object that contains only this path, with a null value.
    pub(crate) fn skeleton_object(&self) -> Value {
        self.steps.iter().rev().fold(Value::Null, |value, step| match step {
            FieldPathSegment::Key(key) => {
                Value::Object([(key.clone(), value)].into_iter().collect())
            }
            FieldPathSegment::Item(_) => Value::Array(vec![value]),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn keys_with_dots_can_be_quoted_or_escaped() {
        let object = json!({"a": {"b.c/d": ["x", {"e": 1}]}});
        for path in ["a['b.c/d'][1].e", "a[\"b.c/d\"][1].e", r"a.b\.c/d[1].e", "['a'][b.c/d][1].e"]
        {
            assert_eq!(FieldPath::from(path.to_owned()).find(&object), &json!(1), "{path}");
        }
        for path in ["a.b.c/d", "a[", "a['", "", "x[0]"] {
            let found = FieldPath::from(path.to_owned());
            assert_ne!(found.find(&object), &json!(1), "{path}");
        }
    }
}
