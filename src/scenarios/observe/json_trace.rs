//! The trace: one JSON line per notable fact, with stable English keys.
//!
//! ```json
//! {"v":1,"n":42,"t_ns":12500000000,"event":9120,"causes":[40],"actor":"kcm-1","what":"pod.phase",
//!  "object":"Pod default/web-1","from":"Pending","to":"Running"}
//! ```

use serde_json::{Map, Value};

use crate::cluster::Directory;

use super::fact_fields::describe_fact;
use super::facts::{FactId, FactStore};

/// The schema version of the trace. Incremented when a key changes its meaning.
pub const TRACE_SCHEMA: u32 = 1;

/// Formats a fact as JSON lines, without trailing newlines.
pub fn format_trace_lines(facts: &FactStore, id: FactId, directory: &Directory) -> Vec<String> {
    let Some(fact) = facts.get(id) else { return Vec::new() };
    let causes: Vec<Value> = facts.causes(id).map(|cause| cause.0.into()).collect();
    let line = |entry: super::fact_fields::FactFields| {
        let is_typed = entry.what == "kubectl" && entry.field("request").is_some();
        let mut map = Map::new();
        map.insert("v".into(), TRACE_SCHEMA.into());
        map.insert("n".into(), id.0.into());
        map.insert("t_ns".into(), fact.at.as_nanos().into());
        map.insert("event".into(), fact.event.0.into());
        map.insert("causes".into(), causes.clone().into());
        map.insert("actor".into(), directory.name(fact.actor).as_str().into());
        map.insert("what".into(), entry.what.into());
        if let Some((kind, key)) = entry.object {
            map.insert("object".into(), format!("{kind} {key}").into());
        }
        for (name, value) in entry.fields {
            // In a trace, `command` is always what was sent.
            let name = match name {
                "command" if is_typed => "typed",
                "request" if is_typed => "command",
                _ => name,
            };
            map.insert(name.into(), value.into());
        }
        Value::Object(map).to_string()
    };
    describe_fact(fact, directory).into_iter().map(line).collect()
}
