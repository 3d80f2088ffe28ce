//! Applies a strategic merge patch, with its directives.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::{discriminant, take};

use serde_json::Value;

use super::list_order::{Positions, identity, index_item_positions, is_deletion, reorder_items};
use super::{DELETE_FROM_LIST, Object, PATCH, RETAIN_KEYS, SET_ORDER};
use crate::go_formatting;
use crate::schema::SchemaCursor;

/// How many times a patch may refer to the same item. The cost of each merge is proportional to the item's
/// size.
///
/// Simplified: the real API server has no limit.
const MAX_MERGES_PER_ITEM: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MergeMode {
    /// The patch is applied to an object, so patch directives and null values take effect.
    IntoObject,
    /// Two patches are combined, so directives and nulls are kept.
    IntoPatch,
}

impl MergeMode {
    pub(super) fn merge_maps(
        self,
        shape: SchemaCursor<'_>,
        target: &mut Object,
        patch: &Object,
    ) -> Result<(), String> {
        if let Some(directive) = patch.get(PATCH) {
            *target = match directive.as_str() {
                Some("replace") => patch.clone(),
                Some("delete") => Object::new(),
                _ => return Err(unknown_directive_error(directive, &patch.clone().into())),
            };
            target.remove(PATCH);
            return Ok(());
        }
        if self == MergeMode::IntoObject {
            retain_keys(target, patch)?;
        }
        for (key, value) in patch {
            if is_directive(key) && self == MergeMode::IntoPatch {
                target.insert(key.clone(), value.clone());
            }
            if let Some(name) = key.strip_prefix(SET_ORDER) {
                self.merge_ordered_list(
                    shape.child_or_unknown(name),
                    target,
                    name,
                    patch.get(name),
                    value,
                )?;
            } else if !is_directive(key) && !patch.contains_key(&format!("{SET_ORDER}{key}")) {
                self.merge_field(shape.child_or_unknown(key), target, key, value)?;
            }
        }
        for (key, value) in patch.iter().filter(|_| self == MergeMode::IntoObject) {
            let list = key.strip_prefix(DELETE_FROM_LIST).and_then(|name| target.get_mut(name));
            if let (Some(Value::Array(items)), Value::Array(unwanted)) = (list, value) {
                let unwanted = index_item_positions(unwanted, None)?;
                items.retain(|item| !unwanted.contains_key(&item.to_string()));
            }
        }
        Ok(())
    }

    fn merge_field(
        self,
        shape: SchemaCursor<'_>,
        target: &mut Object,
        key: &str,
        patch: &Value,
    ) -> Result<(), String> {
        match (target.get_mut(key), patch) {
            (Some(Value::Object(current)), Value::Object(patch))
                if !shape.has_strategy("replace") =>
            {
                return self.merge_maps(shape, current, patch);
            }
            (Some(Value::Array(current)), Value::Array(patch)) if shape.has_strategy("merge") => {
                return self.merge_lists(shape, current, patch).map(drop);
            }
            (Some(current), _)
                if !patch.is_null() && discriminant(current) == discriminant(patch) =>
            {
                current.clone_from(patch);
            }
            _ => match without_directives(patch, self == MergeMode::IntoObject) {
                Some(value) => drop(target.insert(key.to_owned(), value)),
                None => drop(target.remove(key)),
            },
        }
        Ok(())
    }

    /// Merges a list that has a `$setElementOrder`.
    fn merge_ordered_list(
        self,
        shape: SchemaCursor<'_>,
        target: &mut Object,
        name: &str,
        patch: Option<&Value>,
        order: &Value,
    ) -> Result<(), String> {
        let not_list = |value: &Value| {
            format!("expected a slice, but received a {}", go_formatting::type_name(value))
        };
        let order = order.as_array().ok_or_else(|| not_list(order))?;
        let patch =
            patch.map(|value| value.as_array().ok_or_else(|| not_list(value))).transpose()?;
        let key = shape.merge_key();
        check_order(patch.map_or(&[], Vec::as_slice), order, key)?;
        let (items, before) = match (target.remove(name), patch) {
            (None | Some(Value::Null), None) => return Ok(()),
            (None | Some(Value::Null), Some(patch)) => (
                patch.iter().filter_map(|value| without_directives(value, false)).collect(),
                Positions::new(),
            ),
            (Some(Value::Array(mut items)), Some(patch)) if shape.has_strategy("merge") => {
                let before = self.merge_lists(shape, &mut items, patch)?;
                (items, before)
            }
            (Some(Value::Array(items)), patch) => {
                let before = index_item_positions(&items, key)?;
                (patch.cloned().unwrap_or(items), before)
            }
            (Some(other), _) => return Err(not_list(&other)),
        };
        target.insert(
            name.to_owned(),
            reorder_items(items, &index_item_positions(order, key)?, &before, key)?.into(),
        );
        Ok(())
    }

    /// Merges two lists and returns the positions that the items had before the merge.
    fn merge_lists(
        self,
        shape: SchemaCursor<'_>,
        items: &mut Vec<Value>,
        patch: &[Value],
    ) -> Result<Positions, String> {
        let key = merge_key(shape, items, patch)?;
        let (mut deleted, mut changes, mut replaces) = (BTreeSet::new(), Vec::new(), false);
        for item in patch {
            match item.get(PATCH) {
                None => changes.push(item.clone()),
                Some(_) if is_deletion(item) => drop(deleted.insert(identity(item, key)?)),
                Some(directive) if directive == "replace" => replaces = true,
                Some(directive) if directive == "merge" => {
                    return Err("merging lists cannot yet be specified in the patch".to_owned());
                }
                Some(directive) => return Err(unknown_directive_error(directive, item)),
            }
        }
        if replaces {
            return index_item_positions(&std::mem::replace(items, changes), key);
        }
        let length = items.len();
        let mut seen = BTreeSet::new();
        items.retain(|item| {
            let id = identity(item, key).unwrap_or_default();
            !deleted.contains(&id) && (key.is_some() || seen.insert(id))
        });
        let mut indexes = index_item_positions(items, key)?;
        let mut merges = BTreeMap::new();
        for change in &changes {
            let position = *indexes.entry(identity(change, key)?).or_insert(items.len());
            if key.is_some()
                && *merges.entry(position).and_modify(|count| *count += 1).or_insert(1)
                    > MAX_MERGES_PER_ITEM
            {
                return Err(format!(
                    "more than {MAX_MERGES_PER_ITEM} items of the patch have the same merge key"
                ));
            }
            match (items.get_mut(position), change) {
                (Some(Value::Object(current)), Value::Object(change)) => {
                    self.merge_maps(shape.item(), current, change)?
                }
                (Some(_), _) => {}
                (None, _) => items.push(change.clone()),
            }
        }
        // Upstream deletes and appends in place, so a new item that reuses a deleted item's slot counts as
        // an existing item.
        indexes.retain(|_, position| *position < length);
        *items = reorder_items(take(items), &index_item_positions(&changes, key)?, &indexes, key)?;
        Ok(indexes)
    }
}

/// The merge key of two lists of objects; `None` for scalars.
pub(super) fn merge_key<'a>(
    shape: SchemaCursor<'a>,
    left: &[Value],
    right: &[Value],
) -> Result<Option<&'a str>, String> {
    let mut items = left.iter().chain(right);
    let Some(first) = items.next() else { return Ok(None) };
    if first.is_array() {
        return Err("lists of lists are not supported".to_owned());
    }
    if items.any(|item| discriminant(item) != discriminant(first)) {
        let (left, right) = (go_formatting::format_list(left), go_formatting::format_list(right));
        return Err(format!("list element types are not identical: [{left} {right}]"));
    }
    if !first.is_object() {
        return Ok(None);
    }
    shape.merge_key().map(Some).ok_or_else(|| "cannot merge lists without merge key".to_owned())
}

fn is_directive(key: &str) -> bool {
    key == RETAIN_KEYS || key.starts_with(SET_ORDER) || key.starts_with(DELETE_FROM_LIST)
}

fn unknown_directive_error(directive: &Value, map: &Value) -> String {
    format!(
        "unknown patch type: {} in map: {}",
        go_formatting::format_value(directive),
        go_formatting::format_value(map)
    )
}

fn retain_keys(target: &mut Object, patch: &Object) -> Result<(), String> {
    let Some(keys) = patch.get(RETAIN_KEYS) else { return Ok(()) };
    let invalid = "invalid patch format of retainKeys";
    let keys: BTreeSet<_> =
        keys.as_array().ok_or(invalid)?.iter().filter_map(Value::as_str).collect();
    if patch
        .iter()
        .any(|(key, value)| !value.is_null() && !is_directive(key) && !keys.contains(&**key))
    {
        return Err(invalid.to_owned());
    }
    target.retain(|key, _| keys.contains(&**key));
    Ok(())
}

/// The patch's items must appear in `$setElementOrder`, in the same order.
fn check_order(patch: &[Value], order: &[Value], key: Option<&str>) -> Result<(), String> {
    let mut rest = order.iter();
    for item in patch.iter().filter(|item| !order.is_empty() && item.get(PATCH).is_none()) {
        let id = identity(item, key)?;
        if !rest.any(|other| identity(other, key).is_ok_and(|other| other == id)) {
            let (patch, order) =
                (go_formatting::format_list(patch), go_formatting::format_list(order));
            return Err(format!(
                "The order in patch list:\n{patch}\n doesn't match $setElementOrder list:\n{order}\n"
            ));
        }
    }
    Ok(())
}

/// Prepares a patch value that has no merge target. Objects with `$patch` are dropped.
fn without_directives(value: &Value, drops_nulls: bool) -> Option<Value> {
    match value {
        Value::Null if drops_nulls => None,
        Value::Object(map) if map.contains_key(PATCH) => None,
        Value::Object(map) => {
            let entry = |(key, value): (&String, _)| {
                Some((key.clone(), without_directives(value, drops_nulls)?))
            };
            Some(Value::Object(map.iter().filter_map(entry).collect()))
        }
        Value::Array(items) => {
            let item = |value: &Value| without_directives(value, drops_nulls && !value.is_null());
            Some(items.iter().filter_map(item).collect())
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => Some(value.clone()),
    }
}
