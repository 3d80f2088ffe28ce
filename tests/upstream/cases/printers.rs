//! `k8s/printers`: the output of `kubectl get`.

use prova_api::{Kind, Object, Time};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let name = text_or(input, "kind", "");
    let kind = Kind::ALL.into_iter().find(|kind| kind.name() == name);
    let kind = kind.ok_or_else(|| format!("no kind {name:?}"))?;
    let headings = kind.columns();
    match case.kind() {
        "columns" => {
            let columns: Vec<Value> =
                headings.iter().map(|column| json!([column.name, column.wide])).collect();
            check_eq("columns", &Value::Array(columns), &expect["columns"])
        }
        "row" => {
            let now = Time::parse(text_or(input, "now", "")).ok_or("no moment `now`")?;
            let object = Object::from_json(kind, input["object"].clone());
            let cells = object.map_err(|error| error.to_string())?.cells(now);
            for (heading, expected) in expect.as_object().into_iter().flatten() {
                let index = headings.iter().position(|column| column.name == heading.as_str());
                let cell = index.and_then(|index| cells.get(index)).map(String::as_str);
                check_eq(heading, &cell, &expected.as_str())?;
            }
            Ok(())
        }
        _ => case.unknown_kind(),
    }
}
