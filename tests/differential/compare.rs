//! The differences between two records of one situation.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::record::Record;

/// What stands for a field or an object that one side lacks.
const ABSENT: &str = "(absent)";
/// The most differences that are printed for one situation.
const SHOWN_MAX: usize = 6;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Difference {
    /// Counted from 1.
    pub(crate) step: usize,
    /// `Deployment/web.status.replicas`, or `response:POST Pod/a`.
    pub(crate) place: String,
    pub(crate) values: [String; 2],
}

/// A difference that lasts is listed once, at the step where it begins.
pub(crate) fn differences(first: &Record, second: &Record) -> Vec<Difference> {
    let mut found = Vec::new();
    let counts = [first, second].map(|record| record.moments.len().to_string());
    if first.moments.len() != second.moments.len() {
        found.push(Difference { step: 1, place: "number of steps".to_owned(), values: counts });
    }
    let mut known = BTreeSet::new();
    for (index, (one, two)) in first.moments.iter().zip(&second.moments).enumerate() {
        let mut note = |place: String, values: [String; 2]| {
            if known.insert((place.clone(), values.clone())) {
                found.push(Difference { step: index + 1, place, values });
            }
        };
        if one.response != two.response {
            note(format!("response:{}", one.label), [one.response.clone(), two.response.clone()]);
        }
        for key in one.state.keys().chain(two.state.keys()).collect::<BTreeSet<_>>() {
            let (one, two) = (one.state.get(key), two.state.get(key));
            if key.starts_with("events:") || one.is_some() == two.is_some() {
                descend(key.clone(), one, two, &mut note);
            } else {
                note(key.clone(), [one, two].map(show));
            }
        }
    }
    found
}

fn descend(
    place: String,
    one: Option<&Value>,
    two: Option<&Value>,
    note: &mut dyn FnMut(String, [String; 2]),
) {
    if one == two {
        return;
    }
    let both = || one.into_iter().chain(two);
    let keys: BTreeSet<&String> =
        both().filter_map(Value::as_object).flat_map(|map| map.keys()).collect();
    if both().all(Value::is_object) && !keys.is_empty() {
        for key in keys {
            let [one, two] = [one, two].map(|value| value?.get(key));
            descend(format!("{place}.{key}"), one, two, note);
        }
    } else if let (Some(Value::Array(one)), Some(Value::Array(two))) = (one, two)
        && one.len() == two.len()
    {
        for (index, (one, two)) in one.iter().zip(two).enumerate() {
            descend(format!("{place}[{index}]"), Some(one), Some(two), note);
        }
    } else if show(one) == show(two) {
        // A number on one side and the same digits as a string on the other.
        note(place, [one, two].map(|value| value.map_or(ABSENT.to_owned(), Value::to_string)));
    } else {
        note(place, [one, two].map(show));
    }
}

fn show(value: Option<&Value>) -> String {
    match value {
        None => ABSENT.to_owned(),
        Some(Value::String(text)) if !text.is_empty() => text.clone(),
        Some(other) => other.to_string(),
    }
}

/// The first differences, each with the request that it follows.
pub(crate) fn describe(record: &Record, differences: &[Difference], sides: [&str; 2]) -> String {
    let mut text = format!("{}\n", record.name);
    for Difference { step, place, values } in differences.iter().take(SHOWN_MAX) {
        let request = record.moments.iter().take(*step).rfind(|moment| moment.label != "rest");
        let request = request.map_or("", |moment| &moment.label);
        text += &format!("  step {step}, after {request}: {place}\n");
        for (side, value) in sides.iter().zip(values) {
            text += &format!("    {side:<7} {value}\n");
        }
    }
    if differences.len() > SHOWN_MAX {
        text += &format!("  and {} more\n", differences.len() - SHOWN_MAX);
    }
    text
}
