//! The text layout of `kubectl explain`.
//!
//! Source: kubernetes/kubectl:pkg/explain/v2/templates/plaintext.tmpl.

use prova_apimachinery::field_docs::{self, SHOWN_VALUES_MAX};
use prova_simulation_texts::WordWrapper;
use serde_json::Value;

use crate::go_formatting::{join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;

/// The width of a description without its indentation.
const TEXT_WIDTH: usize = 76;

pub(super) struct Renderer<'a> {
    /// The named schemas of the document.
    pub(super) schemas: &'a Value,
    pub(super) is_recursive: bool,
    pub(super) is_turkish: bool,
}

impl<'a> Renderer<'a> {
    /// Describes the field at `path`, or returns `None` if it does not exist.
    pub(super) fn render(&self, mut schema: &'a Value, path: &[&str]) -> Option<String> {
        for name in path {
            let parts = self.parts(schema, &mut Vec::new());
            schema = parts.into_iter().find_map(|part| part["properties"].get(*name))?;
        }
        let mut text = String::new();
        if let Some(name) = path.last() {
            let values = enum_values(schema).join("\n    ");
            let label = if values.is_empty() { "" } else { "ENUM:\n    " };
            text = format!("FIELD: {name} <{}>\n{label}{values}\n\n", self.type_name(schema));
        }
        let parts = self.parts(schema, &mut Vec::new());
        let descriptions = parts.iter().map(|part| self.description(part));
        let description: String =
            descriptions.filter(|text| !text.is_empty()).map(|text| text + "\n").collect();
        text +=
            &format!("DESCRIPTION:\n{}", format_paragraphs(non_empty_or(&description, "<empty>")));
        let fields = self.list_fields(schema, "  ", Vec::new());
        Some(if fields.is_empty() { text } else { format!("{text}FIELDS:\n{fields}") })
    }

    /// Returns a schema, followed by the schemas of its referenced type and its elements. Skips the types
    /// named in `visited`.
    fn parts(&self, mut schema: &'a Value, visited: &mut Vec<&'a str>) -> Vec<&'a Value> {
        if let Some(name) = referenced_name(schema) {
            if visited.contains(&name) {
                return Vec::new();
            }
            visited.push(name);
            schema = &self.schemas[name];
        }
        let elements = [&schema["items"], &schema["additionalProperties"]];
        let nested =
            schema.array_at("allOf").iter().chain(elements).filter(|part| part.is_object());
        std::iter::once(schema).chain(nested.flat_map(|part| self.parts(part, visited))).collect()
    }

    fn list_fields(&self, schema: &'a Value, indent: &str, mut visited: Vec<&'a str>) -> String {
        let mut text = String::new();
        for part in self.parts(schema, &mut visited) {
            for (name, field) in part["properties"].as_object().into_iter().flatten() {
                let is_required = part.strings_at("required").contains(&name.as_str());
                let mark = if is_required { " -required-" } else { "" };
                text += &format!("{indent}{name}\t<{}>{mark}\n", self.type_name(field));
                let values = enum_values(field);
                if !values.is_empty() {
                    let more = if values.len() > SHOWN_VALUES_MAX { ", ...." } else { "" };
                    let shown = join(values.iter().take(SHOWN_VALUES_MAX), ", ");
                    text += &format!("{indent}enum: {shown}{more}\n");
                }
                text += &if self.is_recursive {
                    self.list_fields(field, &format!("{indent}  "), visited.clone())
                } else {
                    format_paragraphs(non_empty_or(&self.description(field), "<no description>"))
                        + "\n"
                };
            }
        }
        text
    }

    fn description(&self, schema: &Value) -> String {
        let english = schema.str_at("description");
        if self.is_turkish { field_docs::to_turkish(english) } else { english.to_owned() }
    }

    fn type_name(&self, schema: &Value) -> String {
        let child = |key: &str| {
            schema.get(key).filter(|child| child.as_object().is_some_and(|map| !map.is_empty()))
        };
        if let Some(item) = child("items") {
            return format!("[]{}", self.type_name(item));
        } else if let Some(value) = child("additionalProperties") {
            return format!("map[string]{}", self.type_name(value));
        } else if let ([only], None) = (schema.array_at("allOf"), child("properties")) {
            return self.type_name(only);
        }
        let name = referenced_name(schema);
        match name.map_or(schema, |name| &self.schemas[name]).str_at("type") {
            "" | "object" => {
                name.and_then(|name| name.rsplit('.').next()).unwrap_or("Object").to_owned()
            }
            scalar => scalar.to_owned(),
        }
    }
}

fn referenced_name(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.rsplit('/').next()
}

fn enum_values(schema: &Value) -> Vec<String> {
    let format = |value: &Value| match value.as_str() {
        None | Some("") => value.to_string(),
        Some(text) => text.to_owned(),
    };
    schema.array_at("enum").iter().map(format).collect()
}

/// Wraps and indents text, preserving its existing line breaks and spacing.
fn format_paragraphs(text: &str) -> String {
    let mut output = String::new();
    for mut rest in text.split('\n') {
        let mut wrapper = WordWrapper::new(TEXT_WIDTH, |text| text.chars().count());
        while !rest.is_empty() {
            let (gap, tail) = rest.split_at(rest.len() - rest.trim_start().len());
            let word = tail.split(char::is_whitespace).next().unwrap_or_default();
            wrapper.push(gap, word);
            rest = &tail[word.len()..];
        }
        // Drop the empty lines that result from wrapping trailing spaces.
        let lines = wrapper.into_lines().into_iter().filter(|line| !line.is_empty());
        output += &format!("    {}\n", join(lines, "\n    "));
    }
    output
}
