//! The recorded results of a test case, and their text format.
//!
//! ```text
//! = deployments:1 5f3a9c01            the situation, and the checksum of its steps
//! > POST Deployment/web => 201        a step and its response
//! > rest
//! Deployment/web {"spec":{…}}         what has changed, as a JSON merge patch; `null`: gone
//! ```

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::Result;

/// Normalised objects and Events by key. Invariant: a value is a JSON object without `null` fields.
pub(crate) type ObservedState = BTreeMap<String, Value>;

/// A step, its response and the observed state after it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StepRecord {
    pub(crate) label: String,
    pub(crate) response: String,
    pub(crate) state: ObservedState,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CaseRecord {
    /// The test case name, in the form `generator:seed`.
    pub(crate) name: String,
    pub(crate) digest: String,
    pub(crate) steps: Vec<StepRecord>,
}

impl CaseRecord {
    pub(crate) fn generator_and_seed(&self) -> Result<(&str, u32)> {
        let parts =
            self.name.split_once(':').and_then(|(name, seed)| Some((name, seed.parse().ok()?)));
        parts.ok_or(format!("{} is not GENERATOR:SEED", self.name))
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = format!("= {} {}\n", self.name, self.digest);
        let mut before = &ObservedState::new();
        for StepRecord { label, response, state } in &self.steps {
            let arrow = if response.is_empty() { "" } else { " => " };
            text += &format!("> {label}{arrow}{response}\n");
            for key in before.keys().chain(state.keys()).collect::<BTreeSet<_>>() {
                if let Some(patch) = create_merge_patch(before.get(key), state.get(key)) {
                    text += &format!("{key} {patch}\n");
                }
            }
            before = state;
        }
        text
    }
}

pub(crate) fn parse(text: &str) -> Result<Vec<CaseRecord>> {
    let mut records = Vec::new();
    for (index, line) in text.lines().enumerate().filter(|(_, line)| !line.is_empty()) {
        add_line(&mut records, line)
            .ok_or(format!("line {} is not part of a record", index + 1))?;
    }
    Ok(records)
}

fn add_line(records: &mut Vec<CaseRecord>, line: &str) -> Option<()> {
    match line.split_once(' ')? {
        ("=", rest) => {
            let (name, digest) = rest.split_once(' ')?;
            records.push(CaseRecord {
                name: name.into(),
                digest: digest.into(),
                steps: Vec::new(),
            });
        }
        (">", rest) => {
            let steps = &mut records.last_mut()?.steps;
            let (label, response) = rest.split_once(" => ").unwrap_or((rest, ""));
            let state = steps.last().map(|last| last.state.clone()).unwrap_or_default();
            steps.push(StepRecord { label: label.into(), response: response.into(), state });
        }
        (key, "null") => drop(records.last_mut()?.steps.last_mut()?.state.remove(key)?),
        (key, patch) => {
            let state = &mut records.last_mut()?.steps.last_mut()?.state;
            apply_merge_patch(
                state.entry(key.to_owned()).or_default(),
                serde_json::from_str(patch).ok()?,
            );
        }
    }
    Some(())
}

/// The merge patch from one value to another, if they differ.
fn create_merge_patch(before: Option<&Value>, after: Option<&Value>) -> Option<Value> {
    match (before, after) {
        _ if before == after => None,
        (Some(Value::Object(before)), Some(Value::Object(after))) => {
            let keys = before.keys().chain(after.keys());
            Some(
                keys.filter_map(|key| {
                    Some((key, create_merge_patch(before.get(key), after.get(key))?))
                })
                .collect(),
            )
        }
        _ => Some(after.cloned().unwrap_or_default()),
    }
}

fn apply_merge_patch(value: &mut Value, patch: Value) {
    match (value, patch) {
        (Value::Object(fields), Value::Object(changes)) => {
            for (key, change) in changes {
                if change.is_null() {
                    fields.remove(&key);
                } else {
                    apply_merge_patch(fields.entry(key).or_insert(Value::Null), change);
                }
            }
        }
        (value, patch) => *value = patch,
    }
}
