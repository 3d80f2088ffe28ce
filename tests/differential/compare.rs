//! Compares two records of one test case.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::record::CaseRecord;

/// The placeholder for a field or object that is missing on one side.
const ABSENT: &str = "(absent)";
/// The maximum number of differences printed per test case.
const MAX_PRINTED: usize = 6;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RecordDifference {
    /// The 1-based step number.
    pub(crate) step: usize,
    /// The location of the difference, such as `Deployment/web.status.replicas` or `response:POST Pod/a`.
    pub(crate) path: String,
    pub(crate) values: [String; 2],
}

/// Returns the differences between two records. One that persists is listed only at the first step where it
/// appears.
pub(crate) fn differences(first: &CaseRecord, second: &CaseRecord) -> Vec<RecordDifference> {
    let mut found = Vec::new();
    let counts = [first, second].map(|record| record.steps.len().to_string());
    if first.steps.len() != second.steps.len() {
        found.push(RecordDifference {
            step: 1,
            path: "number of steps".to_owned(),
            values: counts,
        });
    }
    let mut reported = BTreeSet::new();
    for (index, (left, right)) in first.steps.iter().zip(&second.steps).enumerate() {
        let mut note = |path: String, values: [String; 2]| {
            if reported.insert((path.clone(), values.clone())) {
                found.push(RecordDifference { step: index + 1, path, values });
            }
        };
        if left.response != right.response {
            note(
                format!("response:{}", left.label),
                [left.response.clone(), right.response.clone()],
            );
        }
        for key in left.state.keys().chain(right.state.keys()).collect::<BTreeSet<_>>() {
            let (left, right) = (left.state.get(key), right.state.get(key));
            if key.starts_with("events:") || left.is_some() == right.is_some() {
                diff_values(key.clone(), left, right, &mut note);
            } else {
                note(key.clone(), [left, right].map(format_value));
            }
        }
    }
    found
}

fn diff_values(
    path: String,
    left: Option<&Value>,
    right: Option<&Value>,
    note: &mut dyn FnMut(String, [String; 2]),
) {
    if left == right {
        return;
    }
    let both = || left.into_iter().chain(right);
    let keys: BTreeSet<&String> =
        both().filter_map(Value::as_object).flat_map(|map| map.keys()).collect();
    if both().all(Value::is_object) && !keys.is_empty() {
        for key in keys {
            let [left, right] = [left, right].map(|value| value?.get(key));
            diff_values(format!("{path}.{key}"), left, right, note);
        }
    } else if let (Some(Value::Array(left)), Some(Value::Array(right))) = (left, right)
        && left.len() == right.len()
    {
        for (index, (left, right)) in left.iter().zip(right).enumerate() {
            diff_values(format!("{path}[{index}]"), Some(left), Some(right), note);
        }
    } else if format_value(left) == format_value(right) {
        // The values differ only in type: one is a number, and the other is a string with the same digits.
        note(path, [left, right].map(|value| value.map_or(ABSENT.to_owned(), Value::to_string)));
    } else {
        note(path, [left, right].map(format_value));
    }
}

fn format_value(value: Option<&Value>) -> String {
    match value {
        None => ABSENT.to_owned(),
        Some(Value::String(text)) if !text.is_empty() => text.clone(),
        Some(other) => other.to_string(),
    }
}

/// Formats the first few differences, each with the request that preceded it.
pub(crate) fn format_differences(
    record: &CaseRecord,
    differences: &[RecordDifference],
    sides: [&str; 2],
) -> String {
    let mut text = format!("{}\n", record.name);
    for RecordDifference { step, path, values } in differences.iter().take(MAX_PRINTED) {
        let request = record.steps.iter().take(*step).rfind(|moment| moment.label != "rest");
        let request = request.map_or("", |moment| &moment.label);
        text += &format!("  step {step}, after {request}: {path}\n");
        for (side, value) in sides.iter().zip(values) {
            text += &format!("    {side:<7} {value}\n");
        }
    }
    if differences.len() > MAX_PRINTED {
        text += &format!("  and {} more\n", differences.len() - MAX_PRINTED);
    }
    text
}
