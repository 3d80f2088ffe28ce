//! Compares two points in time or two branches: the objects and fields that differ, and why.

use serde_json::Value;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::observe::{FactId, Observation};

/// How an object differs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObjectDiffKind {
    /// The object exists only in the second state.
    Added,
    /// The object exists only in the first state.
    Removed,
    /// The changed fields, as (path, old value, new value).
    Changed(Vec<(String, String, String)>),
}

/// One object that differs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectDifference {
    /// The object's kind.
    pub kind: Kind,
    /// The object's namespace and name.
    pub key: ObjectKey,
    /// How the object differs.
    pub difference: ObjectDiffKind,
    /// The latest fact recorded about the object in the second state. `None` if the first state contains the
    /// same fact, because it then cannot explain the difference.
    pub why: Option<FactId>,
}

/// Fields that change on routine writes and are ignored.
const IGNORED_FIELDS: &[&str] = &[
    "metadata.resourceVersion",
    "metadata.managedFields",
    "spec.renewTime",
    "lastHeartbeatTime",
    "lastTransitionTime",
    "lastUpdateTime",
    "lastProbeTime",
    "metadata.generation",
];

/// Kinds that hold only events or heartbeats.
const IGNORED_KINDS: &[Kind] = &[Kind::Event, Kind::Lease];

type ObjectPair<'o> = (Option<&'o Object>, Option<&'o Object>);

/// The objects that differ between two states, sorted by kind and name.
pub fn compare(first: &Observation, second: &Observation) -> Vec<ObjectDifference> {
    let mut all: OrderedMap<(Kind, ObjectKey), ObjectPair<'_>> = OrderedMap::new();
    for kind in Kind::ALL.iter().filter(|kind| !IGNORED_KINDS.contains(kind)) {
        for object in first.model.all(*kind) {
            all.entry((*kind, object.key())).or_default().0 = Some(object);
        }
        for object in second.model.all(*kind) {
            all.entry((*kind, object.key())).or_default().1 = Some(object);
        }
    }
    let differing = all.into_iter().filter_map(|((kind, key), (old, new))| {
        let difference = match (old, new) {
            (None, Some(_)) => ObjectDiffKind::Added,
            (Some(_), None) => ObjectDiffKind::Removed,
            // Most objects are identical, so avoid serializing them.
            (Some(old), Some(new)) if old == new => return None,
            (Some(old), Some(new)) => {
                let fields = differing_fields(old, new);
                (!fields.is_empty()).then_some(ObjectDiffKind::Changed(fields))?
            }
            (None, None) => return None,
        };
        let latest_fact = |world: &Observation| {
            let fact = world.facts.get(world.facts.newest(kind, &key)?)?;
            Some((fact.at, fact.event))
        };
        let is_new = latest_fact(second) != latest_fact(first);
        let cause = second.facts.newest(kind, &key).filter(|_| is_new);
        Some(ObjectDifference { kind, key, difference, why: cause })
    });
    differing.collect()
}

/// The fields in which two objects differ: path, first value, second value.
pub fn differing_fields(old: &Object, new: &Object) -> Vec<(String, String, String)> {
    let as_json = |object: &Object| serde_json::to_value(object).unwrap_or(Value::Null);
    let mut diffs = Vec::new();
    diff_values("", &as_json(old), &as_json(new), &mut diffs);
    diffs
}

fn diff_values(path: &str, old: &Value, new: &Value, diffs: &mut Vec<(String, String, String)>) {
    if old == new || IGNORED_FIELDS.iter().any(|noise| path.ends_with(noise)) {
        return;
    }
    match (old, new) {
        (Value::Object(left), Value::Object(right)) => {
            let mut names: Vec<&String> = left.keys().chain(right.keys()).collect();
            names.stable_sort();
            names.dedup();
            for name in names {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                let at = |map: &serde_json::Map<String, Value>| {
                    map.get(name).cloned().unwrap_or(Value::Null)
                };
                diff_values(&path, &at(left), &at(right), diffs);
            }
        }
        (Value::Array(left), Value::Array(right))
            if has_unique_names(left) && has_unique_names(right) =>
        {
            diff_by_name(path, left, right, diffs);
        }
        (Value::Array(left), Value::Array(right)) if left.len() == right.len() => {
            for (index, (left, right)) in left.iter().zip(right).enumerate() {
                diff_values(&format!("{path}[{index}]"), left, right, diffs);
            }
        }
        _ => diffs.push((path.to_owned(), format_value(old), format_value(new))),
    }
}

/// The value of a list entry's merge key.
fn merge_key_value(entry: &Value) -> Option<&str> {
    ["type", "name"].iter().find_map(|key| entry.get(key)?.as_str())
}

fn has_unique_names(list: &[Value]) -> bool {
    let mut names: Vec<&str> = list.iter().filter_map(merge_key_value).collect();
    let all = names.len() == list.len();
    names.sort_unstable();
    names.dedup();
    all && names.len() == list.len()
}

/// Compares list entries by name rather than by position.
fn diff_by_name(
    path: &str,
    left: &[Value],
    right: &[Value],
    diffs: &mut Vec<(String, String, String)>,
) {
    let find = |list: &[Value], name: &str| {
        list.iter()
            .find(|entry| merge_key_value(entry) == Some(name))
            .cloned()
            .unwrap_or(Value::Null)
    };
    let mut names: Vec<&str> = left.iter().chain(right).filter_map(merge_key_value).collect();
    names.sort_unstable();
    names.dedup();
    for name in names {
        diff_values(&format!("{path}[{name}]"), &find(left, name), &find(right, name), diffs);
    }
}

fn format_value(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => "-".to_owned(),
        Value::Bool(_) | Value::Number(_) | Value::Array(_) | Value::Object(_) => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn lists_are_compared_by_name_and_transition_times_are_ignored() {
        let old = json!({"conditions": [
            {"type": "Ready", "status": "True", "lastTransitionTime": "1"},
            {"type": "Disk", "status": "False"},
        ]});
        let new = json!({"conditions": [
            {"type": "Disk", "status": "False"},
            {"type": "Ready", "status": "Unknown", "lastTransitionTime": "2"},
        ]});
        let mut diffs = Vec::new();
        diff_values("", &old, &new, &mut diffs);
        let expected = ("conditions[Ready].status", "True", "Unknown");
        assert_eq!(diffs, [(expected.0.to_owned(), expected.1.to_owned(), expected.2.to_owned())]);
    }
}
