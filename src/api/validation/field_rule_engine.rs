//! Table-driven validation of single fields: each row is a field path and its rule.
//!
//! A way is names between dots; `[]` behind a name means each item of a list, `{}` each value of a map.
//! Nothing is asked of the fields of something that is not there.

use serde_json::Value;

use super::object_meta::{check_key, check_value, no_label, no_subdomain};
use super::{FieldError, items};

/// The way to a field, and its rules in the order in which they are asked.
pub(super) type Row = (&'static str, &'static [Rule]);

/// What holds for a field. All but the first ask nothing of one that is not there.
#[derive(Clone, Copy)]
pub(super) enum Rule {
    /// It is there and not empty; else this is said, and no further rule is asked.
    Required(&'static str),
    /// Empty is the same as not there.
    Optional,
    /// It is not there.
    Forbidden(&'static str),
    /// A DNS label.
    Label,
    /// A DNS name.
    Subdomain,
    /// The key of a label.
    Key,
    /// The value of a label.
    LabelValue,
    /// The name of a driver.
    Driver,
    /// One of these words.
    Word(&'static [&'static str]),
    /// A number from the first to the second.
    Between(i64, i64, &'static str),
    /// A text of at most so many bytes, or a list of at most so many items.
    AtMost(usize),
    /// No two items have the same in this field; without a field, no two are the same.
    Unique(&'static str),
    /// Where `*` stands in this list of such things, nothing else does.
    Alone(&'static str),
    /// Its own fields have these rules.
    Fields(&'static [Row]),
    /// A rule that is no row.
    With(fn(&Value, &str, &mut Vec<FieldError>)),
}

/// A field that must be there, and no more is said.
pub(super) const NEEDED: Rule = Rule::Required("");
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateCSIDriverName`.
const DRIVER_LENGTH_MAX: usize = 63;

/// Holds `value`, which stands at `path`, to the rows.
pub(super) fn hold(value: &Value, path: &str, rows: &[Row], errors: &mut Vec<FieldError>) {
    for (way, rules) in rows {
        follow(value, path, (way, rules), errors);
    }
}

fn follow(value: &Value, path: &str, (way, rules): (&str, &[Rule]), errors: &mut Vec<FieldError>) {
    let (step, rest) = way.split_once('.').unwrap_or((way, ""));
    let name = step.trim_end_matches(['[', ']', '{', '}']);
    let path = if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    let mut arrive = |own: Option<&Value>, path: &str| match own {
        _ if rest.is_empty() => ask(own, path, rules, errors),
        Some(own) => follow(own, path, (rest, rules), errors),
        None => {}
    };
    let own = value.get(name).filter(|own| !own.is_null());
    if step.ends_with("[]") {
        items(own).for_each(|(place, item)| arrive(Some(item), &format!("{path}[{place}]")));
    } else if step.ends_with("{}") {
        let entries = own.and_then(Value::as_object).into_iter().flatten();
        entries.for_each(|(key, item)| arrive(Some(item), &format!("{path}[{key}]")));
    } else {
        arrive(own, &path);
    }
}

/// Whether Go cannot tell a value from one that is not there.
pub(super) fn is_zero(value: &Value) -> bool {
    value.is_null() || value == "" || value == 0 || value.as_array().is_some_and(Vec::is_empty)
}

fn ask(value: Option<&Value>, path: &str, rules: &[Rule], errors: &mut Vec<FieldError>) {
    for rule in rules {
        match (rule, value.filter(|own| !is_zero(own))) {
            (Rule::Required(why), None) => return errors.push(FieldError::required(path, why)),
            (Rule::Optional, None) => return,
            _ => value.into_iter().for_each(|own| rule.check(own, path, errors)),
        }
    }
}

impl Rule {
    fn check(self, value: &Value, path: &str, errors: &mut Vec<FieldError>) {
        let text = value.as_str().unwrap_or_default();
        let list = value.as_array().map(Vec::as_slice).unwrap_or_default();
        match self {
            Rule::Forbidden(why) => errors.push(FieldError::forbidden(path, why)),
            Rule::Label => no_label(path, text, errors),
            Rule::Subdomain => no_subdomain(path, text, errors),
            Rule::Key => check_key(text, path, errors),
            Rule::LabelValue => check_value(text, path, errors),
            Rule::Driver => {
                Rule::AtMost(DRIVER_LENGTH_MAX).check(value, path, errors);
                no_subdomain(path, &text.to_ascii_lowercase(), errors);
            }
            Rule::Word(known) if !known.contains(&text) => {
                errors.push(FieldError::not_supported(path, text, known));
            }
            Rule::Between(least, most, why)
                if value.as_i64().is_some_and(|own| !(least..=most).contains(&own)) =>
            {
                errors.push(FieldError::invalid_json(path, value, why));
            }
            Rule::AtMost(most) if text.len() > most => {
                errors.push(FieldError::too_long(path, most))
            }
            Rule::AtMost(most) if list.len() > most => {
                errors.push(FieldError::too_many(path, list.len(), most));
            }
            Rule::Unique(field) => check_unique(list, (path, field), errors),
            Rule::Alone(what) if list.len() > 1 && list.iter().any(|own| own == "*") => {
                let why = format!("if '*' is present, must not specify other {what}");
                errors.push(FieldError::invalid_json(path, value, &why));
            }
            Rule::Fields(rows) => hold(value, path, rows, errors),
            Rule::With(rule) => rule(value, path, errors),
            Rule::Required(_)
            | Rule::Optional
            | Rule::Word(_)
            | Rule::Between(..)
            | Rule::AtMost(_)
            | Rule::Alone(_) => {}
        }
    }
}

fn check_unique(list: &[Value], (path, field): (&str, &str), errors: &mut Vec<FieldError>) {
    let keys: Vec<&Value> =
        list.iter().map(|own| if field.is_empty() { own } else { &own[field] }).collect();
    for (place, key) in keys.iter().enumerate().filter(|(place, key)| keys[..*place].contains(key))
    {
        let path = format!("{path}[{place}].{field}");
        let twin = FieldError::duplicate(path.trim_end_matches('.'), "");
        errors.push(if key.is_null() {
            twin
        } else {
            FieldError { value: key.to_string(), ..twin }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_way_leads_through_lists_and_maps_and_ends_where_nothing_is() {
        const ROWS: &[Row] = &[
            ("a[].b{}.c", &[NEEDED, Rule::AtMost(1)]),
            ("a", &[Rule::Unique("d")]),
            ("a[].d", &[Rule::Optional, Rule::Word(&["x"])]),
            ("e.f", &[NEEDED]),
        ];
        let value =
            json!({"a": [{"b": {"k": {}, "l": {"c": "xx"}}, "d": ""}, {"d": ""}, {"d": "y"}]});
        let mut errors = Vec::new();
        hold(&value, "", ROWS, &mut errors);
        let paths: Vec<&str> = errors.iter().map(|own| own.path.as_str()).collect();
        assert_eq!(paths, ["a[0].b[k].c", "a[0].b[l].c", "a[1].d", "a[2].d"]);
    }
}
