//! `k8s/printers`: what `kubectl get` shows.

use prova::api::{Kind, Object, Time};
use serde_json::{Value, json};

use super::case::{Case, same, text_or};

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let name = text_or(input, "kind", "");
    let kind = Kind::ALL.into_iter().find(|kind| kind.name() == name);
    let kind = kind.ok_or_else(|| format!("no kind {name:?}"))?;
    let headings = kind.columns();
    match case.kind() {
        "columns" => {
            let own: Vec<Value> = headings.iter().map(|own| json!([own.name, own.wide])).collect();
            same("columns", &Value::Array(own), &expect["columns"])
        }
        "row" => {
            let now = Time::parse(text_or(input, "now", "")).ok_or("no moment `now`")?;
            let object = Object::from_json(kind, input["object"].clone());
            let cells = object.map_err(|error| error.to_string())?.cells(now);
            for (heading, wanted) in expect.as_object().into_iter().flatten() {
                let place = headings.iter().position(|own| own.name == heading.as_str());
                let cell = place.and_then(|place| cells.get(place)).map(String::as_str);
                same(heading, &cell, &wanted.as_str())?;
            }
            Ok(())
        }
        _ => case.unknown_kind(),
    }
}
