//! Table-driven validation of single fields: each row is a field path and its rule.
//!
//! A path is a dot-separated list of names. `[]` after a name selects each list item, and `{}` each map
//! value. The fields of a missing parent are not validated.

use serde_json::Value;

use super::object_meta::{
    check_dns_label, check_dns_subdomain, check_label_key, check_label_value,
};
use super::{FieldError, indexed_items};

/// A field path and its rules, in evaluation order.
pub(super) type FieldPathRules = (&'static str, &'static [FieldRule]);

/// A validation rule. All except `Required` accept a missing field.
#[derive(Clone, Copy)]
pub(super) enum FieldRule {
    /// The field must not be empty. If it is, the given message is reported and the remaining rules are
    /// skipped.
    Required(&'static str),
    /// Skips the remaining rules if the field is empty.
    Optional,
    /// The field must not be set.
    Forbidden(&'static str),
    DnsLabel,
    Subdomain,
    LabelKey,
    LabelValue,
    DriverName,
    OneOf(&'static [&'static str]),
    /// The field must be a number within the given inclusive range. The string is the error message.
    Between(i64, i64, &'static str),
    /// Limits the number of bytes in a string, or the number of items in a list.
    AtMost(usize),
    /// The given field must be unique across list items. If the field name is empty, entire items are
    /// compared.
    Unique(&'static str),
    /// If the list contains `*`, it must not contain anything else. The string describes the items in the
    /// error message.
    SoleWildcard(&'static str),
    /// Applies a nested table to the value's fields.
    Fields(&'static [FieldPathRules]),
    Custom(fn(&Value, &str, &mut Vec<FieldError>)),
}

/// A required field without an error detail.
pub(super) const REQUIRED: FieldRule = FieldRule::Required("");
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateCSIDriverName`.
const DRIVER_LENGTH_MAX: usize = 63;

/// Validates `value`, located at `path`, against a table of rules.
pub(super) fn check_against_rule_table(
    value: &Value,
    path: &str,
    rows: &[FieldPathRules],
    errors: &mut Vec<FieldError>,
) {
    for (pattern, rules) in rows {
        check_at_path(value, path, (pattern, rules), errors);
    }
}

fn check_at_path(
    value: &Value,
    path: &str,
    (pattern, rules): (&str, &[FieldRule]),
    errors: &mut Vec<FieldError>,
) {
    let (step, rest) = pattern.split_once('.').unwrap_or((pattern, ""));
    let name = step.trim_end_matches(['[', ']', '{', '}']);
    let path = if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    let mut visit = |child: Option<&Value>, path: &str| match child {
        _ if rest.is_empty() => apply_rules(child, path, rules, errors),
        Some(child) => check_at_path(child, path, (rest, rules), errors),
        None => {}
    };
    let child = value.get(name).filter(|child| !child.is_null());
    if step.ends_with("[]") {
        indexed_items(child)
            .for_each(|(index, item)| visit(Some(item), &format!("{path}[{index}]")));
    } else if step.ends_with("{}") {
        let entries = child.and_then(Value::as_object).into_iter().flatten();
        entries.for_each(|(key, item)| visit(Some(item), &format!("{path}[{key}]")));
    } else {
        visit(child, &path);
    }
}

/// Whether this is a Go zero value, which is indistinguishable from an unset field.
pub(super) fn is_zero(value: &Value) -> bool {
    value.is_null() || value == "" || value == 0 || value.as_array().is_some_and(Vec::is_empty)
}

fn apply_rules(
    value: Option<&Value>,
    path: &str,
    rules: &[FieldRule],
    errors: &mut Vec<FieldError>,
) {
    for rule in rules {
        match (rule, value.filter(|value| !is_zero(value))) {
            (FieldRule::Required(detail), None) => {
                return errors.push(FieldError::required(path, detail));
            }
            (FieldRule::Optional, None) => return,
            _ => value.into_iter().for_each(|value| rule.check(value, path, errors)),
        }
    }
}

impl FieldRule {
    fn check(self, value: &Value, path: &str, errors: &mut Vec<FieldError>) {
        let text = value.as_str().unwrap_or_default();
        let list = value.as_array().map(Vec::as_slice).unwrap_or_default();
        match self {
            FieldRule::Forbidden(detail) => errors.push(FieldError::forbidden(path, detail)),
            FieldRule::DnsLabel => check_dns_label(path, text, errors),
            FieldRule::Subdomain => check_dns_subdomain(path, text, errors),
            FieldRule::LabelKey => check_label_key(text, path, errors),
            FieldRule::LabelValue => check_label_value(text, path, errors),
            FieldRule::DriverName => {
                FieldRule::AtMost(DRIVER_LENGTH_MAX).check(value, path, errors);
                check_dns_subdomain(path, &text.to_ascii_lowercase(), errors);
            }
            FieldRule::OneOf(allowed) if !allowed.contains(&text) => {
                errors.push(FieldError::not_supported(path, text, allowed));
            }
            FieldRule::Between(min, max, detail)
                if value.as_i64().is_some_and(|number| !(min..=max).contains(&number)) =>
            {
                errors.push(FieldError::invalid_json(path, value, detail));
            }
            FieldRule::AtMost(max) if text.len() > max => {
                errors.push(FieldError::too_long(path, max))
            }
            FieldRule::AtMost(max) if list.len() > max => {
                errors.push(FieldError::too_many(path, list.len(), max));
            }
            FieldRule::Unique(field) => check_unique(list, (path, field), errors),
            FieldRule::SoleWildcard(noun)
                if list.len() > 1 && list.iter().any(|item| item == "*") =>
            {
                let detail = format!("if '*' is present, must not specify other {noun}");
                errors.push(FieldError::invalid_json(path, value, &detail));
            }
            FieldRule::Fields(rows) => check_against_rule_table(value, path, rows, errors),
            FieldRule::Custom(rule) => rule(value, path, errors),
            FieldRule::Required(_)
            | FieldRule::Optional
            | FieldRule::OneOf(_)
            | FieldRule::Between(..)
            | FieldRule::AtMost(_)
            | FieldRule::SoleWildcard(_) => {}
        }
    }
}

fn check_unique(list: &[Value], (path, field): (&str, &str), errors: &mut Vec<FieldError>) {
    let keys: Vec<&Value> =
        list.iter().map(|item| if field.is_empty() { item } else { &item[field] }).collect();
    for (index, key) in keys.iter().enumerate().filter(|(index, key)| keys[..*index].contains(key))
    {
        let path = format!("{path}[{index}].{field}");
        let duplicate = FieldError::duplicate(path.trim_end_matches('.'), "");
        errors.push(if key.is_null() {
            duplicate
        } else {
            FieldError { value: key.to_string(), ..duplicate }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn field_rules_apply_to_list_and_map_items_and_skip_missing_parents() {
        const ROWS: &[FieldPathRules] = &[
            ("a[].b{}.c", &[REQUIRED, FieldRule::AtMost(1)]),
            ("a", &[FieldRule::Unique("d")]),
            ("a[].d", &[FieldRule::Optional, FieldRule::OneOf(&["x"])]),
            ("e.f", &[REQUIRED]),
        ];
        let value =
            json!({"a": [{"b": {"k": {}, "l": {"c": "xx"}}, "d": ""}, {"d": ""}, {"d": "y"}]});
        let mut errors = Vec::new();
        check_against_rule_table(&value, "", ROWS, &mut errors);
        let paths: Vec<&str> = errors.iter().map(|error| error.path.as_str()).collect();
        assert_eq!(paths, ["a[0].b[k].c", "a[0].b[l].c", "a[1].d", "a[2].d"]);
    }
}
