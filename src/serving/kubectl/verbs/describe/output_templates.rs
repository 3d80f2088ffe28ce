//! The template language for `kubectl describe` output.

use prova_apimachinery::time;
use serde_json::Value;

use crate::go_formatting::{format_age, join, non_empty_or};
use crate::json_field_access::{JsonFieldAccess, go_format};
use crate::label_selector_text;
use crate::verbs::mutation_helpers::LAST_APPLIED;
use crate::verbs::target_pod;

pub(super) const NAME: &str = "Name:\t{metadata.name}\n";
pub(super) const NAME_AND_NAMESPACE: &str =
    "Name:\t{metadata.name}\nNamespace:\t{metadata.namespace}\n";
pub(super) const LABELS_AND_ANNOTATIONS: &str =
    "Labels:\t{metadata.labels:labels}\nAnnotations:\t{metadata.annotations:annotations}\n";
/// The [`NAME_AND_NAMESPACE`] template followed by [`LABELS_AND_ANNOTATIONS`].
pub(super) const METADATA: &str = "Name:\t{metadata.name}\nNamespace:\t{metadata.namespace}\nLabels:\
                               \t{metadata.labels:labels}\nAnnotations:\t{metadata.annotations:\
                               annotations}\n";

const ANNOTATION_WIDTH: usize = 140;

/// Replaces each `{PATH[:FORMAT][|FALLBACK]}` of a template with a field of `object`.
///
/// The fallback replaces a missing or empty field. A line that starts with `?` is omitted if its first field
/// is missing or empty; `?{PATH:if}` tests a field without printing it. [`format_field`] lists the formats.
pub(super) fn fill_template(object: &Value, template: &str) -> String {
    let mut text = String::new();
    for line in template.split_inclusive('\n') {
        let mut parts = line.trim_start_matches('?').split('{');
        let (mut filled, mut is_conditional) =
            (parts.next().unwrap_or_default().to_owned(), line.starts_with('?'));
        for part in parts {
            let (field, rest) = part.split_once('}').unwrap_or((part, ""));
            let (field, fallback) = field.split_once('|').unwrap_or((field, ""));
            let (path, name) = field.split_once(':').unwrap_or((field, ""));
            let value = object.value_at(path);
            let is_missing =
                value.is_null() || value == "" || value.as_array().is_some_and(Vec::is_empty);
            if std::mem::take(&mut is_conditional) && is_missing {
                filled.clear();
                break;
            }
            filled += &if is_missing && !fallback.is_empty() {
                fallback.to_owned()
            } else {
                format_field(value, name)
            };
            filled += rest;
        }
        text += &filled;
    }
    text
}

/// Fills the template for each item of the list at `path`.
pub(super) fn fill_template_per_item(object: &Value, path: &str, template: &str) -> String {
    object.array_at(path).iter().map(|item| fill_template(item, template)).collect()
}

/// Like [`fill_template_per_item`], but adds a heading. Returns an empty string if the list is empty.
pub(super) fn format_list_section(
    object: &Value,
    path: &str,
    heading: &str,
    template: &str,
) -> String {
    if object.array_at(path).is_empty() {
        String::new()
    } else {
        heading.to_owned() + &fill_template_per_item(object, path, template)
    }
}

/// Formats a map as indented key-value lines under a heading. Returns an empty string for an empty map.
pub(super) fn format_map_section(map: &Value, indent: &str, title: &str) -> String {
    let lines: String = map
        .string_entries_at("")
        .iter()
        .map(|(key, value)| format!("{indent}  {key}:\t{value}\n"))
        .collect();
    if lines.is_empty() { lines } else { format!("{indent}{title}:\n{lines}") }
}

/// Formats a list of values for the second output column, or `<none>` if it is empty.
pub(super) fn format_column(values: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    non_empty_or(&join(values, "\n\t"), "<none>").to_owned()
}

/// Returns the object's phase, or a text such as `Terminating (lasts 5s)` if it is being deleted.
pub(super) fn format_phase(object: &Value, now_nanos: i64) -> String {
    match object.str_at("metadata.deletionTimestamp") {
        since if since.is_empty() || target_pod::is_finished(object) => {
            object.display_at("status.phase")
        }
        since => format!("Terminating (lasts {})", format_age(since, now_nanos)),
    }
}

pub(super) fn format_controlled_by(object: &Value) -> String {
    target_pod::controller_reference(object)
        .map(|owner| fill_template(owner, "Controlled By:\t{kind}/{name}\n"))
        .unwrap_or_default()
}

fn format_field(value: &Value, name: &str) -> String {
    match name {
        "if" => String::new(),
        "time" => format_rfc_1123(value.str_at("")),
        "commas" => value.strings_at("").join(","),
        "spaced" => value.strings_at("").join(", "),
        "bool" => if value == true { "True" } else { "False" }.to_owned(),
        "lines" => value.strings_at("").join("\n").replace('\n', "\n      "),
        "labels" => format_column(
            value.string_entries_at("").iter().map(|(key, value)| format!("{key}={value}")),
        ),
        "annotations" => format_column(
            value
                .string_entries_at("")
                .into_iter()
                .filter(|(key, _)| *key != LAST_APPLIED)
                .map(format_annotation),
        ),
        "set" => label_selector_text::format_labels_or_none(value),
        "selector" => {
            non_empty_or(&label_selector_text::format_selector(value), "<none>").to_owned()
        }
        "modes" => {
            let modes = [
                ("ReadWriteOnce", "RWO"),
                ("ReadOnlyMany", "ROX"),
                ("ReadWriteMany", "RWX"),
                ("ReadWriteOncePod", "RWOP"),
            ];
            join(
                modes
                    .iter()
                    .filter(|(mode, _)| value.strings_at("").contains(mode))
                    .map(|(_, short)| short),
                ",",
            )
        }
        _ if value.is_null() => String::new(),
        _ => go_format(value),
    }
}

fn format_annotation((key, value): (&str, &str)) -> String {
    let value = value.strip_suffix('\n').unwrap_or(value);
    if key.len() + value.len() + 2 <= ANNOTATION_WIDTH && !value.contains('\n') {
        return format!("{key}: {value}");
    }
    let line =
        |line: &str| match line.char_indices().find(|(index, _)| *index >= ANNOTATION_WIDTH - 2) {
            Some((end, _)) => format!("\n\t  {}...", &line[..end]),
            None => format!("\n\t  {line}"),
        };
    format!("{key}:{}", value.split('\n').map(line).collect::<String>())
}

/// Formats a timestamp like `Thu, 01 Jan 2026 00:00:00 +0000`. Simplified: the time zone is always UTC.
fn format_rfc_1123(timestamp: &str) -> String {
    let Some((seconds, _)) = time::parse(timestamp) else {
        return "Mon, 01 Jan 0001 00:00:00 +0000".to_owned();
    };
    let utc = time::format(seconds, None);
    let [year, month, day, clock] =
        [0..4, 5..7, 8..10, 11..19].map(|range| utc.get(range).unwrap_or_default());
    let weekday = usize::try_from(seconds.div_euclid(86_400).rem_euclid(7)).unwrap_or_default();
    let weekday = "Thu Fri Sat Sun Mon Tue Wed".split(' ').nth(weekday).unwrap_or_default();
    let month = "- Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec"
        .split(' ')
        .nth(month.parse().unwrap_or(0))
        .unwrap_or_default();
    format!("{weekday}, {day} {month} {year} {clock} +0000")
}
