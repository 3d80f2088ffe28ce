//! The descriptions and enumerations of built-in fields, from `descriptions.txt` and `enums.txt`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::Value;

use crate::schema::builtin_type_table::{self, BuiltinType};

pub(crate) const DESCRIPTIONS: &str = include_str!("descriptions.txt");
pub(crate) const ENUMS: &str = include_str!("enums.txt");

/// The placeholder field name under which the description of a type itself is stored.
pub const WHOLE_TYPE: &str = ".";
/// The placeholder type name under which the descriptions of fields common to all kinds are stored.
pub const ANY_KIND: &str = "meta.v1.*";

/// The label of the line that lists an enumeration, in English and Turkish.
const VALUES_LABEL: (&str, &str) = ("Possible values: ", "Olası değerler: ");
/// The maximum number of enum values that `kubectl explain` shows in a list of fields.
pub const SHOWN_VALUES_MAX: usize = 4;

/// A map keyed by type name, such as `core.v1.Pod`, and field name.
type FieldMap<T> = BTreeMap<(String, &'static str), T>;

/// The English and the Turkish description of each field.
pub static FIELD_DESCRIPTIONS: LazyLock<FieldMap<(&str, &str)>> = LazyLock::new(|| {
    let (mut descriptions, mut heading) = (FieldMap::new(), ("", ""));
    for line in data_lines(DESCRIPTIONS) {
        let Some((fields, texts)) = line.split_once(" | ") else {
            heading = line.split_once(' ').unwrap_or((line, ""));
            continue;
        };
        let ((package, types), texts) = (heading, texts.split_once(" | ").unwrap_or((texts, "")));
        for name in types.split(' ') {
            let keys = fields.split(' ').map(|field| (format!("{package}.{name}"), field));
            descriptions.extend(keys.map(|key| (key, texts)));
        }
    }
    descriptions
});

/// The values of each enumeration, separated by commas.
pub static FIELD_ENUMS: LazyLock<FieldMap<&str>> = LazyLock::new(|| {
    let mut enums = FieldMap::new();
    for (fields, values) in data_lines(ENUMS).filter_map(|line| line.split_once(" | ")) {
        let fields = fields.split(' ').filter_map(|path| path.rsplit_once('.'));
        enums.extend(fields.map(|(name, field)| ((name.to_owned(), field), values)));
    }
    enums
});

fn data_lines(text: &'static str) -> impl Iterator<Item = &'static str> {
    text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// The English description of a field.
pub fn description(type_name: &str, field: &'static str) -> Option<&'static str> {
    let find = |name: &str| FIELD_DESCRIPTIONS.get(&(name.to_owned(), field));
    let is_kind = || {
        let mut kinds = builtin_type_table::kinds().iter();
        kinds.any(|kind| matches!(kind.shape, BuiltinType::Struct(name) if name == type_name))
    };
    find(type_name).or_else(|| find(ANY_KIND).filter(|_| is_kind())).map(|(english, _)| *english)
}

/// Adds `description` and `enum` to the OpenAPI schema of a field.
pub(crate) fn annotate(mut schema: Value, type_name: &str, field: &'static str) -> Value {
    let mut lines = Vec::from_iter(description(type_name, field).map(str::to_owned));
    if let Some(values) = FIELD_ENUMS.get(&(type_name.to_owned(), field)) {
        let mut values: Vec<_> = values.split(',').collect();
        let element =
            ["items", "additionalProperties"].into_iter().find(|key| schema[*key].is_object());
        match element {
            Some(key) => schema[key]["enum"] = values.clone().into(),
            None => schema["enum"] = values.clone().into(),
        }
        // List the values in the description too, because kubectl omits them for the elements of a list or
        // map, and truncates long enumerations.
        if element.is_some() || values.len() > SHOWN_VALUES_MAX {
            values.retain(|value| !value.is_empty());
            lines.push(format!("{}{}", VALUES_LABEL.0, values.join(", ")));
        }
    }
    if !lines.is_empty() {
        schema["description"] = lines.join("\n").into();
    }
    schema
}

/// Translates a description from the OpenAPI documents into Turkish. Descriptions of custom resources are
/// returned unchanged.
pub fn to_turkish(english: &str) -> String {
    let translate = |line: &str| {
        let values = line.strip_prefix(VALUES_LABEL.0);
        let texts = FIELD_DESCRIPTIONS.values().find(|(english, _)| *english == line);
        let text = texts.map(|(_, turkish)| (*turkish).to_owned());
        text.or_else(|| Some(format!("{}{}", VALUES_LABEL.1, values?)))
    };
    let lines: Option<Vec<_>> = english.split('\n').map(translate).collect();
    lines.map_or_else(|| english.to_owned(), |lines| lines.join("\n"))
}
