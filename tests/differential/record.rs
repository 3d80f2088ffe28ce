//! The record of a situation, and its text form.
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
pub(crate) type State = BTreeMap<String, Value>;

/// A step, its response, and all that is known after it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Moment {
    pub(crate) label: String,
    pub(crate) response: String,
    pub(crate) state: State,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Record {
    /// `generator:seed`
    pub(crate) name: String,
    pub(crate) digest: String,
    pub(crate) moments: Vec<Moment>,
}

impl Record {
    pub(crate) fn generator_and_seed(&self) -> Result<(&str, u32)> {
        let parts =
            self.name.split_once(':').and_then(|(name, seed)| Some((name, seed.parse().ok()?)));
        parts.ok_or(format!("{} is not GENERATOR:SEED", self.name))
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = format!("= {} {}\n", self.name, self.digest);
        let mut before = &State::new();
        for Moment { label, response, state } in &self.moments {
            let arrow = if response.is_empty() { "" } else { " => " };
            text += &format!("> {label}{arrow}{response}\n");
            for key in before.keys().chain(state.keys()).collect::<BTreeSet<_>>() {
                if let Some(patch) = patch(before.get(key), state.get(key)) {
                    text += &format!("{key} {patch}\n");
                }
            }
            before = state;
        }
        text
    }
}

pub(crate) fn parse(text: &str) -> Result<Vec<Record>> {
    let mut records = Vec::new();
    for (index, line) in text.lines().enumerate().filter(|(_, line)| !line.is_empty()) {
        add_line(&mut records, line)
            .ok_or(format!("line {} is not part of a record", index + 1))?;
    }
    Ok(records)
}

fn add_line(records: &mut Vec<Record>, line: &str) -> Option<()> {
    match line.split_once(' ')? {
        ("=", rest) => {
            let (name, digest) = rest.split_once(' ')?;
            records.push(Record { name: name.into(), digest: digest.into(), moments: Vec::new() });
        }
        (">", rest) => {
            let moments = &mut records.last_mut()?.moments;
            let (label, response) = rest.split_once(" => ").unwrap_or((rest, ""));
            let state = moments.last().map(|last| last.state.clone()).unwrap_or_default();
            moments.push(Moment { label: label.into(), response: response.into(), state });
        }
        (key, "null") => drop(records.last_mut()?.moments.last_mut()?.state.remove(key)?),
        (key, patch) => {
            let state = &mut records.last_mut()?.moments.last_mut()?.state;
            apply(state.entry(key.to_owned()).or_default(), serde_json::from_str(patch).ok()?);
        }
    }
    Some(())
}

/// The merge patch from one value to another, if they differ.
fn patch(before: Option<&Value>, after: Option<&Value>) -> Option<Value> {
    match (before, after) {
        _ if before == after => None,
        (Some(Value::Object(before)), Some(Value::Object(after))) => {
            let keys = before.keys().chain(after.keys());
            Some(
                keys.filter_map(|key| Some((key, patch(before.get(key), after.get(key))?)))
                    .collect(),
            )
        }
        _ => Some(after.cloned().unwrap_or_default()),
    }
}

fn apply(value: &mut Value, patch: Value) {
    match (value, patch) {
        (Value::Object(fields), Value::Object(changes)) => {
            for (key, change) in changes {
                if change.is_null() {
                    fields.remove(&key);
                } else {
                    apply(fields.entry(key).or_insert(Value::Null), change);
                }
            }
        }
        (value, patch) => *value = patch,
    }
}
