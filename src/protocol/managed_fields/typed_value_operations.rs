//! Operations on a value that follow its schema: its fields, comparison, merging and removal.
//!
//! Source: kubernetes-sigs/structured-merge-diff:typed.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use super::set::Set;
use crate::go_formatting;
use crate::schema::{ListType, Shape};

/// The path element of an item of a list that is not atomic.
pub(super) fn element_of(list: Shape<'_>, item: &Value) -> Result<String, String> {
    let ListType::Map(names) = list.list_type() else {
        return Ok(format!("v:{}", go_formatting::json(item)));
    };
    if !item.is_object() {
        let found = if item.is_null() { "a null element" } else { "non-map elements" };
        return Err(format!("associative list with keys may not have {found}"));
    }
    let key = |name: &&str| {
        let value = item.get(name).cloned().or_else(|| list.item().under(name).default())?;
        Some(((*name).to_owned(), value))
    };
    let keys: Map<_, _> = names.iter().filter_map(key).collect();
    if keys.is_empty() {
        let names: Vec<_> = names.iter().map(|name| format!("{name:?}")).collect();
        return Err(format!(
            "associative list with keys has an element that omits all key fields [{}] (and doesn't \
             have default values for any key fields)",
            names.join(" ")
        ));
    }
    Ok(format!("k:{}", go_formatting::json(&keys.into())))
}

/// A part of a value that can have owners of its own.
struct Part<'a> {
    shape: Shape<'a>,
    /// More than one if list items share a key; they are then owned together.
    values: Vec<&'a Value>,
    is_declared: bool,
}

/// The parts of a value by path element; none for a scalar or an atomic collection.
fn parts<'a>(shape: Shape<'a>, value: Option<&'a Value>) -> BTreeMap<String, Part<'a>> {
    let mut parts = BTreeMap::new();
    match value {
        Some(Value::Object(map)) if !shape.is_atomic_map() => {
            for (key, value) in map {
                let is_declared = shape.field(key).is_some();
                parts.insert(
                    format!("f:{key}"),
                    Part { shape: shape.under(key), values: vec![value], is_declared },
                );
            }
        }
        Some(Value::Array(items)) if is_associative(shape) => {
            for item in items {
                let Ok(element) = element_of(shape, item) else { continue };
                let new = Part { shape: shape.item(), values: Vec::new(), is_declared: false };
                parts.entry(element).or_insert(new).values.push(item);
            }
        }
        _ => {}
    }
    parts
}

pub(super) fn is_associative(list: Shape<'_>) -> bool {
    !matches!(list.list_type(), ListType::Atomic)
}

/// The fields that a manager owns by applying a value.
pub(super) fn field_set(shape: Shape<'_>, value: &Value) -> Set {
    let parts = parts(shape, Some(value));
    let mut set = Set::new(parts.is_empty() && !(value.is_array() && is_associative(shape)));
    for (element, part) in parts {
        let mut child =
            if let [only] = part.values[..] { field_set(part.shape, only) } else { Set::new(true) };
        child.is_member |= !part.is_declared;
        set.put(&element, child);
    }
    set
}

#[derive(Default)]
pub(super) struct Comparison {
    /// Added or modified.
    pub(super) changed: Set,
    pub(super) removed: Set,
}

pub(super) fn compare(shape: Shape<'_>, old: Option<&Value>, new: Option<&Value>) -> Comparison {
    let mut result = Comparison::default();
    if old == new {
        return result;
    }
    let (old_parts, new_parts) = (parts(shape, old), parts(shape, new));
    let is_collection = |own: &Value| own.is_null() || own.is_object() || own.is_array();
    let is_leaf = (old_parts.is_empty() && new_parts.is_empty())
        || !old.into_iter().chain(new).all(is_collection);
    result.changed.is_member = new.is_some() && (old.is_none() || is_leaf);
    result.removed.is_member = new.is_none();
    for (element, part) in
        old_parts.iter().chain(new_parts.iter().filter(|own| !old_parts.contains_key(own.0)))
    {
        let [old, new] =
            [&old_parts, &new_parts].map(|own| own.get(element).map_or(&[][..], |own| &own.values));
        let mut inner = compare(part.shape, single(old), single(new));
        inner.changed.is_member |= new.len() > 1 && old != new;
        inner.removed.is_member |= old.len() > 1 && new.len() <= 1;
        result.changed.put(element, inner.changed);
        result.removed.put(element, inner.removed);
    }
    result
}

fn single<'a>(values: &[&'a Value]) -> Option<&'a Value> {
    if let [only] = values { Some(only) } else { None }
}

/// Lays an applied value over a live one.
pub(super) fn merge(shape: Shape<'_>, live: &Value, applied: &Value) -> Value {
    match (live, applied) {
        (Value::Object(live), Value::Object(applied)) if !shape.is_atomic_map() => {
            let mut merged = live.clone();
            for (key, value) in applied {
                merged.insert(
                    key.clone(),
                    merge(shape.under(key), live.get(key).unwrap_or(&Value::Null), value),
                );
            }
            merged.into()
        }
        (Value::Array(live), Value::Array(applied)) if is_associative(shape) => {
            merge_lists(shape, live, applied).into()
        }
        (_, Value::Null) if !parts(shape, Some(live)).is_empty() => live.clone(),
        _ => applied.clone(),
    }
}

/// The applied items get the applied order. The others keep their places among them where they can.
fn merge_lists(shape: Shape<'_>, live: &[Value], applied: &[Value]) -> Vec<Value> {
    let keyed = |item| (element_of(shape, item).unwrap_or_default(), item);
    let (live, applied): (Vec<_>, Vec<_>) =
        (live.iter().map(keyed).collect(), applied.iter().map(keyed).collect());
    let mut live_by_key = BTreeMap::new();
    for (key, item) in &live {
        live_by_key.entry(key).and_modify(|own| *own = &Value::Null).or_insert(*item);
    }
    let applied_keys: BTreeSet<_> = applied.iter().map(|(key, _)| key).collect();
    let mut shared =
        applied.iter().map(|(key, _)| key).filter(|key| live_by_key.contains_key(key)).peekable();
    let (mut rest, mut merged) = (live.iter().peekable(), Vec::new());
    let is_other = |key: &String| !applied_keys.contains(key);
    for (key, item) in &applied {
        let next_shared = shared.peek().copied();
        while let Some((own, other)) =
            rest.next_if(|(own, _)| is_other(own) || next_shared.is_some_and(|next| next != own))
        {
            merged.extend(is_other(own).then(|| (*other).clone()));
        }
        rest.next_if(|(own, _)| own == key || next_shared.is_none());
        shared.next_if(|own| *own == key);
        merged.push(merge(shape.item(), live_by_key.get(key).unwrap_or(&&Value::Null), item));
    }
    merged.extend(rest.filter(|(own, _)| is_other(own)).map(|(_, item)| (*item).clone()));
    merged
}

/// A value without the members of a set. A collection that loses its last part becomes null, which
/// a custom kind keeps. With `drops_emptied`, a built-in type leaves it out, as its Go type would.
pub(super) fn without(shape: Shape<'_>, value: &Value, set: &Set, drops_emptied: bool) -> Value {
    let keep = |shape, element: &str, value: &Value| match set.child(element) {
        None => Some(value.clone()),
        Some(own) if own.is_member => None,
        Some(own) => Some(without(shape, value, own, drops_emptied))
            .filter(|own| !(own.is_null() && drops_emptied && matches!(shape, Shape::BuiltIn(..)))),
    };
    match value {
        Value::Object(map) if !shape.is_atomic_map() => {
            let entry = |(key, own): (&String, _)| {
                Some((key.clone(), keep(shape.under(key), &format!("f:{key}"), own)?))
            };
            let map: Map<_, _> = map.iter().filter_map(entry).collect();
            if map.is_empty() { Value::Null } else { map.into() }
        }
        Value::Array(items) if is_associative(shape) => {
            let item = |own| keep(shape.item(), &element_of(shape, own).unwrap_or_default(), own);
            let items: Vec<_> = items.iter().filter_map(item).collect();
            if items.is_empty() { Value::Null } else { items.into() }
        }
        Value::Null
        | Value::Bool(_)
        | Value::Number(_)
        | Value::String(_)
        | Value::Array(_)
        | Value::Object(_) => value.clone(),
    }
}
