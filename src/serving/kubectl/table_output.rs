//! Table output: server-side tables, custom columns, and sorting by JSONPath.

use std::cmp::Ordering;

use prova_apimachinery::jsonpath;
use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::api_client::into_list_items;
use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::{escape_terminal, format_age, join, quote};
use crate::json_field_access::{JsonFieldAccess, go_format};
use crate::label_selector_text;
use crate::quantity::{Quantity, QuantityExt};

/// Turns the server's tables into tab-separated lines.
#[derive(Clone, Debug, Default)]
pub(crate) struct TablePrinter {
    pub(crate) with_namespace: bool,
    /// The prefix of each name, such as `pod/`.
    pub(crate) name_prefix: String,
    /// Saved because later watch events omit the column definitions.
    columns: Vec<Value>,
    has_printed_header: bool,
}

impl TablePrinter {
    pub(crate) fn new(with_namespace: bool, name_prefix: String) -> TablePrinter {
        TablePrinter { with_namespace, name_prefix, ..TablePrinter::default() }
    }

    /// Formats the rows of a table. A non-empty `event` is printed in the EVENT column.
    pub(crate) fn format_rows(&mut self, args: &KubectlArgs, table: &Value, event: &str) -> String {
        if !table.array_at("columnDefinitions").is_empty() {
            self.columns = table.array_at("columnDefinitions").to_vec();
        }
        let is_wide = args.get_str("output") == "wide";
        let visible = self.columns.iter().enumerate();
        let visible: Vec<_> =
            visible.filter(|(_, c)| is_wide || c.i64_at("priority") == 0).collect();
        let name_column = self.columns.iter().position(|column| column.str_at("format") == "name");
        let (keys, shows_labels) =
            (args.get_list("label-columns"), args.is_flag_enabled("show-labels"));
        let mut text = String::new();
        for row in table.array_at("rows") {
            let (mut cells, object) = (Vec::new(), &row["object"]);
            cells.extend((!event.is_empty()).then(|| ("EVENT", format!("{event:<8}"))));
            cells.extend(self.with_namespace.then(|| ("NAMESPACE", object.namespace().to_owned())));
            for (index, column) in &visible {
                let prefix = if name_column == Some(*index) { &self.name_prefix } else { "" };
                let cell = row["cells"][index].display_at("");
                let truncated =
                    cell.split_once(['\x0c', '\n', '\r']).map(|(first, _)| format!("{first}..."));
                cells.push((
                    column.str_at("name"),
                    format!("{prefix}{}", truncated.unwrap_or(cell)),
                ));
            }
            let labels = object.value_at("metadata.labels");
            for key in &keys {
                cells.push((key.rsplit('/').next().unwrap_or(key), labels[key].display_at("")));
            }
            cells.extend(
                shows_labels
                    .then(|| ("LABELS", label_selector_text::format_labels_or_none(labels))),
            );
            if !args.is_flag_enabled("no-headers")
                && !std::mem::replace(&mut self.has_printed_header, true)
            {
                text += &(join(cells.iter().map(|(title, _)| title.to_uppercase()), "\t") + "\n");
            }
            text += &(join(cells.iter().map(|(_, cell)| escape_terminal(cell)), "\t") + "\n");
        }
        text
    }
}

/// Converts a response to a table. If the server returned plain objects, the table shows their names and
/// ages.
pub(crate) fn convert_to_table(response: &Value, now_nanos: i64) -> Value {
    if response.str_at("kind") == "Table" {
        return response.clone();
    }
    let objects = if response.has_value_at("items") {
        into_list_items(response.clone())
    } else {
        vec![response.clone()]
    };
    let row = |object: &Value| {
        let age = format_age(object.str_at("metadata.creationTimestamp"), now_nanos);
        json!({"cells": [object.name(), age], "object": object})
    };
    let rows: Vec<Value> = objects.iter().map(row).collect();
    json!({"columnDefinitions": [{"name": "Name", "format": "name"}, {"name": "Age"}], "rows": rows})
}

/// Normalizes a JSONPath expression written as `a.b`, `.a.b`, `{a.b}` or `{.a.b}`.
pub(crate) fn normalize_jsonpath(path: &str) -> Result<String> {
    let inner = path.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')).unwrap_or(path);
    if inner.contains(['{', '}']) {
        return fail(
            "unexpected path string, expected a 'name1.name2' or '.name1.name2' or \
             '{name1.name2}' or '{.name1.name2}'",
        );
    }
    Ok(format!("{{.{}}}", inner.strip_prefix('.').unwrap_or(inner)))
}

/// Parses the column headers and paths given with `-o custom-columns`. Returns `None` for any other output
/// format.
pub(crate) fn parse_custom_columns(cx: &mut Context<'_>) -> Result<Option<Vec<(String, String)>>> {
    let output = cx.args.get_str("output");
    let (format, spec) = output.split_once('=').unwrap_or((output, ""));
    let column = |(title, path): (&str, &str)| Ok((title.to_owned(), normalize_jsonpath(path)?));
    let columns: Result<Vec<_>> = match format {
        "custom-columns" | "custom-columns-file" if spec.is_empty() => {
            fail("custom-columns format specified but no custom columns given")
        }
        "custom-columns" => (spec.split(','))
            .map(|part| match part.split_once(':') {
                Some(pair) => column(pair),
                None => fail(format!(
                    "unexpected custom-columns spec: {part}, expected <header>:<json-path-expr>"
                )),
            })
            .collect(),
        "custom-columns-file" => {
            let text = String::from_utf8_lossy(&cx.read_file(spec)?).into_owned();
            let line = |n| text.lines().nth(n).unwrap_or_default().split_whitespace();
            let (titles, paths) = (line(0).count(), line(1).count());
            if titles != paths {
                return fail(format!(
                    "number of headers ({titles}) and field specifications ({paths}) don't match"
                ));
            }
            line(0).zip(line(1)).map(column).collect()
        }
        _ => return Ok(None),
    };
    columns.map(Some)
}

/// Formats objects as tab-separated lines for `-o custom-columns`.
pub(crate) fn format_custom_columns(
    columns: &[(String, String)],
    objects: &[Value],
    with_header: bool,
) -> Result<String> {
    let mut text = String::new();
    if with_header {
        text = join(columns.iter().map(|(title, _)| title), "\t") + "\n";
    }
    for object in objects {
        let mut cells = Vec::new();
        for (_, path) in columns {
            cells.push(match &jsonpath::find_values_at_path(path, object)?[..] {
                [] => "<none>".to_owned(),
                found => escape_terminal(&join(found.iter().map(|value| go_format(value)), ",")),
            });
        }
        text += &(cells.join("\t") + "\n");
    }
    Ok(text)
}

/// Sorts items by a JSONPath field. `object_path` locates the object within each item, and `path` selects its
/// field.
pub(crate) fn sort_by_jsonpath(items: &mut [Value], object_path: &str, path: &str) -> Result {
    if path.is_empty() || items.is_empty() {
        return Ok(());
    }
    let path = normalize_jsonpath(path)?;
    let mut keyed = Vec::new();
    for item in items.iter_mut() {
        let key = jsonpath::find_values_at_path(&path, item.value_at(object_path))?
            .first()
            .map(|key| (*key).clone());
        keyed.push((key, item.take()));
    }
    if keyed.iter().all(|(key, _)| key.is_none()) {
        return fail(format!(
            "couldn't find any field with path {} in the list of objects",
            quote(&path)
        ));
    }
    // kubectl treats an object without the field as less than any other, which reverses the order of such
    // objects.
    let (mut sorted, mut present): (Vec<_>, Vec<_>) =
        keyed.into_iter().partition(|(key, _)| key.is_none());
    sorted.reverse();
    let key = |entry: &(Option<Value>, Value)| entry.0.as_ref().map(go_format).unwrap_or_default();
    let are_quantities = present.iter().all(|entry| Quantity::parse(&key(entry)).is_some());
    present.stable_sort_by(|a, b| compare_sort_keys(&key(a), &key(b), are_quantities));
    for (slot, (_, item)) in items.iter_mut().zip(sorted.into_iter().chain(present)) {
        *slot = item;
    }
    Ok(())
}

fn compare_sort_keys(a: &str, b: &str, are_quantities: bool) -> Ordering {
    if are_quantities {
        Quantity::parse_or_zero(a).cmp(&Quantity::parse_or_zero(b))
    } else {
        a.cmp(b)
    }
}
