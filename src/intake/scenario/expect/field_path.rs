//! The path to a field of an object: `spec.template.spec.containers[0].image`.
//!
//! A key with a dot stands in a bracket, `metadata.annotations['deployment.kubernetes.io/revision']`,
//! or has its dots escaped as in kubectl's jsonpath, `…annotations.deployment\.kubernetes\.io/revision`.

use std::fmt;
use std::sync::LazyLock;

use serde::Deserialize;
use serde_json::Value;

use crate::api::omitempty_numbers::is_omitted_when_zero;

/// One step of a way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Into a field or the value of a key.
    Key(String),
    /// To an item of a list, from 0.
    Item(usize),
}

/// A way, with its text.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "String")]
pub struct FieldPath {
    text: String,
    steps: Vec<Step>,
}

impl From<String> for FieldPath {
    fn from(text: String) -> FieldPath {
        let steps = steps(&text);
        FieldPath { text, steps }
    }
}

impl fmt::Display for FieldPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The steps of a text. What is no way leads nowhere, which the checks say.
fn steps(text: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut key = String::new();
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => key.extend(letters.next()),
            '.' | '[' => {
                if !key.is_empty() {
                    steps.push(Step::Key(std::mem::take(&mut key)));
                }
                if letter == '[' {
                    steps.push(bracket(&mut letters));
                }
            }
            other => key.push(other),
        }
    }
    if !key.is_empty() {
        steps.push(Step::Key(key));
    }
    steps
}

/// What stands up to the closing bracket: a number, or a key in quotes of either kind.
fn bracket(letters: &mut std::str::Chars<'_>) -> Step {
    let rest = letters.as_str();
    let quote = rest.chars().next().filter(|letter| matches!(letter, '\'' | '"'));
    let end = match quote {
        Some(quote) => rest.find(&format!("{quote}]")).map(|end| end + 1),
        None => rest.find(']'),
    };
    let inside = &rest[..end.unwrap_or(rest.len())];
    *letters = rest[inside.len()..].strip_prefix(']').unwrap_or_default().chars();
    match (quote, inside.parse()) {
        (None, Ok(number)) => Step::Item(number),
        (None, Err(_)) => Step::Key(inside.to_owned()),
        (Some(quote), _) => Step::Key(inside.trim_matches(quote).to_owned()),
    }
}

impl FieldPath {
    /// What stands at the end of the way; null where it leads nowhere, and 0 for a counter that
    /// Kubernetes omits while it is zero.
    pub fn find<'v>(&self, object: &'v Value) -> &'v Value {
        static ZERO: LazyLock<Value> = LazyLock::new(|| Value::from(0));
        if let ([Step::Key(part), Step::Key(field)], Some(kind)) =
            (self.steps.as_slice(), object["kind"].as_str())
            && object[part][field].is_null()
            && matches!(object["apiVersion"].as_str(), Some("apps/v1" | "v1"))
            && is_omitted_when_zero(kind, (part, field))
        {
            return &ZERO;
        }
        self.steps.iter().fold(object, |at, step| match step {
            Step::Key(key) => &at[key],
            Step::Item(number) => &at[number],
        })
    }

    /// An object that has nothing but an empty value at the end of the way.
    pub(crate) fn alone(&self) -> Value {
        self.steps.iter().rev().fold(Value::Null, |value, step| match step {
            Step::Key(key) => Value::Object([(key.clone(), value)].into_iter().collect()),
            Step::Item(_) => Value::Array(vec![value]),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn keys_with_dots_are_reached() {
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
