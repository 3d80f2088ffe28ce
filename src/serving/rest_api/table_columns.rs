//! The columns and cells of Tables.
//!
//! The `api` module defines the columns of built-in kinds as plain text. This module adds the column types
//! that clients see.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go;
//! kubernetes/apiextensions-apiserver:pkg/registry/customresource/tableconvertor/tableconvertor.go.

use prova_api::meta::EPOCH_UNIX_SECS;
use prova_api::{Kind, Object, Time};
use prova_apimachinery::{jsonpath, time};
use serde_json::{Value, json};

use crate::served_resources::ServedResource;
use crate::{RestContext, convert};

/// The columns of built-in kinds that hold numbers.
const INTEGERS: [&str; 12] = [
    "Active",
    "Allowed Disruptions",
    "Available",
    "Current",
    "Desired",
    "Drivers",
    "Mutations",
    "Ready",
    "Up-to-date",
    "Validations",
    "Value",
    "Webhooks",
];

/// Columns that are declared as strings but hold numbers.
const UNDECLARED_INTEGERS: [&str; 8] = [
    "Available",
    "Count",
    "Data",
    "MatchingPrecedence",
    "MaxPods",
    "Replicas",
    "Revision",
    "Up-to-date",
];

const BOOLEANS: [&str; 7] = [
    "AttachRequired",
    "Attached",
    "Global-Default",
    "PodInfoOnMount",
    "RequiresRepublish",
    "StorageCapacity",
    "Suspend",
];

/// Kinds whose columns are all strings, even those named like numeric columns.
const ONLY_STRINGS: [Kind; 4] =
    [Kind::Pod, Kind::Deployment, Kind::StatefulSet, Kind::DeviceTaintRule];

/// Builds a column definition. kubectl prefixes cells in the `name` format with the kind.
pub(crate) fn column_definition(name: &str, kind: &str, priority: i64) -> Value {
    let format = if name == "Name" { "name" } else { "" };
    json!({"name": name, "type": kind, "format": format, "description": "", "priority": priority})
}

/// The column definitions of a resource.
pub(crate) fn columns(resource: &ServedResource) -> Value {
    let Some(printer_columns) = printer_columns(resource) else {
        let headings = resource.kind.columns().into_iter();
        let define = |name, is_wide| {
            column_definition(name, column_type(resource.kind, name), i64::from(is_wide))
        };
        return headings.map(|heading| define(heading.name, heading.wide)).collect();
    };
    let defined = printer_columns.iter().map(|column| {
        let text = |field: &str| column[field].as_str().unwrap_or_default();
        json!({
            "name": text("name"), "type": text("type"), "format": text("format"),
            "description": text("description"), "priority": column["priority"].as_i64().unwrap_or(0),
        })
    });
    std::iter::once(column_definition("Name", "string", 0)).chain(defined).collect()
}

/// The cells of an object's row.
pub(crate) fn row_cells(
    env: RestContext<'_>,
    resource: &ServedResource,
    object: &Object,
) -> Vec<Value> {
    if let Some(printer_columns) = printer_columns(resource) {
        let served = convert::to_response_json(resource, object, env.time_offset);
        let cells = printer_columns
            .iter()
            .map(|column| custom_cell(env, column, &served).unwrap_or_default());
        return std::iter::once(object.meta().name.as_str().into()).chain(cells).collect();
    }
    // A node's wide output includes fields that are not stored and are added only for API responses.
    let completed = (resource.kind == Kind::Node).then(|| convert::to_served(resource, object, 0));
    let completed = completed.and_then(|json| Object::from_json(Kind::Node, json).ok());
    let texts = completed.as_ref().unwrap_or(object).cells(Time(env.sim.now()));
    let cells = resource.kind.columns().into_iter().zip(texts).map(|(heading, text)| {
        let typed = match column_type(resource.kind, heading.name) {
            "boolean" => text.to_ascii_lowercase().parse::<bool>().ok().map(Value::from),
            "date" => {
                time::parse(&text).map(|(at, _)| time::format(at + env.time_offset, None).into())
            }
            kind if kind == "integer" || UNDECLARED_INTEGERS.contains(&heading.name) => {
                text.parse::<i64>().ok().map(Value::from)
            }
            _ => None,
        };
        // `Suspend` is declared as a boolean, and holds the text `True` or `False`.
        typed.filter(|_| heading.name != "Suspend").unwrap_or(Value::String(text))
    });
    cells.collect()
}

/// The columns and the cells of a Scale.
pub(crate) fn scale_table(
    env: RestContext<'_>,
    object: &Object,
    scale: &Value,
) -> (Value, Vec<Value>) {
    let columns =
        [("Name", "string"), ("Desired", "integer"), ("Available", "integer"), ("Age", "string")];
    let replicas = |part: &str| scale[part]["replicas"].as_i64().unwrap_or(0).into();
    let created = scale["metadata"]["creationTimestamp"].as_str().unwrap_or_default();
    let name = object.meta().name.as_str().into();
    let cells = vec![name, replicas("spec"), replicas("status"), format_age(env, created).into()];
    (columns.iter().map(|(name, kind)| column_definition(name, kind, 0)).collect(), cells)
}

fn column_type(kind: Kind, name: &str) -> &'static str {
    match name {
        "Created At" | "TimeAdded" => "date",
        _ if ONLY_STRINGS.contains(&kind) => "string",
        _ if INTEGERS.contains(&name) => "integer",
        _ if BOOLEANS.contains(&name) => "boolean",
        _ => "string",
    }
}

/// The `additionalPrinterColumns` of a custom resource, if it has any.
fn printer_columns(resource: &ServedResource) -> Option<&Vec<Value>> {
    resource.definition.as_ref()?["additionalPrinterColumns"]
        .as_array()
        .filter(|columns| !columns.is_empty())
}

/// Returns the first value that matches a printer column's JSONPath, if the value has the column's declared
/// type.
fn custom_cell(env: RestContext<'_>, column: &Value, served: &Value) -> Option<Value> {
    let path = column["jsonPath"].as_str()?;
    let value = *jsonpath::find_values_at_path(&format!("{{{path}}}"), served).ok()?.first()?;
    match column["type"].as_str()? {
        "string" if !value.is_string() && !value.is_null() => Some(value.to_string().into()),
        "string" => Some(value.clone()),
        "integer" => value.as_i64().map(Value::from),
        "number" => value.is_number().then(|| value.clone()),
        "boolean" => value.as_bool().map(Value::from),
        "date" => Some(format_age(env, value.as_str()?).into()),
        _ => None,
    }
}

/// The age of a timestamp in a served object.
fn format_age(env: RestContext<'_>, timestamp: &str) -> String {
    let now = (EPOCH_UNIX_SECS + env.sim.now().as_secs()).cast_signed() + env.time_offset;
    match time::parse(timestamp) {
        Some((at, _)) => time::human_duration(now - at),
        None if timestamp.is_empty() => "<unknown>".to_owned(),
        None => "<invalid>".to_owned(),
    }
}
