//! Creates a strategic merge patch from two objects.

use std::collections::{BTreeMap, VecDeque};

use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use super::apply_patch::merge_key;
use super::list_order::{identity, index_item_positions};
use super::{DELETE_FROM_LIST, Object, PATCH, RETAIN_KEYS, SET_ORDER};
use crate::go_formatting;
use crate::schema::SchemaCursor;

/// Selects which differences the patch includes.
#[derive(Clone, Copy)]
pub(super) struct DiffOptions {
    /// Whether the patch includes added and modified fields.
    pub(super) has_changes: bool,
    pub(super) has_deletions: bool,
}

impl DiffOptions {
    /// Compares two maps. If `retains_keys` is set, the object is a union, so the patch lists the fields to
    /// keep.
    pub(super) fn diff_maps(
        self,
        shape: SchemaCursor<'_>,
        old: &Object,
        new: &Object,
        retains_keys: bool,
    ) -> Result<Object, String> {
        let mut patch = Object::new();
        for (key, value) in new {
            let shape = shape.child_or_unknown(key);
            match (old.get(key), value) {
                (Some(Value::Object(old)), Value::Object(new))
                    if !shape.has_strategy("replace") =>
                {
                    let inner =
                        self.diff_maps(shape, old, new, shape.has_strategy("retainKeys"))?;
                    if !inner.is_empty() {
                        patch.insert(key.clone(), inner.into());
                    }
                }
                (Some(Value::Array(old)), Value::Array(new)) if shape.has_strategy("merge") => {
                    let parts = ["", DELETE_FROM_LIST, SET_ORDER]
                        .into_iter()
                        .zip(self.diff_lists(shape, old, new)?);
                    for (prefix, items) in parts.filter(|(_, items)| !items.is_empty()) {
                        patch.insert(format!("{prefix}{key}"), items.into());
                    }
                }
                // An object that is replaced as a whole is sent even if it is the same.
                (old, _) if self.has_changes && (old != Some(value) || value.is_object()) => {
                    patch.insert(key.clone(), value.clone());
                }
                _ => {}
            }
        }
        let mut removed = old.iter().filter(|(key, _)| !new.contains_key(*key));
        if self.has_deletions {
            patch.extend(removed.clone().map(|(key, _)| (key.clone(), Value::Null)));
        }
        if retains_keys && (!patch.is_empty() || removed.any(|(_, value)| !value.is_null())) {
            let retained = new.iter().filter(|(_, value)| !value.is_null());
            let retained: Vec<_> = retained.map(|(key, _)| key.as_str()).collect();
            if !retained.is_empty() {
                patch.insert(RETAIN_KEYS.to_owned(), retained.into());
            }
        }
        Ok(patch)
    }

    /// Compares two lists. Returns the items for the patch, the scalars to delete, and the new order.
    fn diff_lists(
        self,
        shape: SchemaCursor<'_>,
        old: &[Value],
        new: &[Value],
    ) -> Result<[Vec<Value>; 3], String> {
        if old.is_empty() {
            return Ok([
                if self.has_changes { new.to_vec() } else { Vec::new() },
                Vec::new(),
                Vec::new(),
            ]);
        }
        let key = merge_key(shape, old, new)?;
        // Items that share a merge key, such as the same port number for TCP and UDP, are paired in list
        // order.
        let mut unpaired: BTreeMap<_, VecDeque<_>> = BTreeMap::new();
        for item in old {
            unpaired.entry(identity(item, key)?).or_default().push_back(item);
        }
        let (mut items, mut is_reordered) = (Vec::new(), old.len() != new.len());
        for (position, item) in new.iter().enumerate() {
            let id = identity(item, key)?;
            is_reordered |=
                old.get(position).and_then(|old| identity(old, key).ok()).as_ref() != Some(&id);
            match (unpaired.get_mut(&id).and_then(VecDeque::pop_front), item, key) {
                (Some(Value::Object(old)), Value::Object(new), Some(key)) => {
                    let mut inner =
                        self.diff_maps(shape.item(), old, new, shape.has_strategy("retainKeys"))?;
                    if !inner.is_empty() {
                        inner.insert(key.to_owned(), item[key].clone());
                        items.push(inner.into());
                    }
                }
                (None, ..) if self.has_changes => items.push(item.clone()),
                _ => {}
            }
        }
        if key.is_none() {
            // Upstream compares the new scalars with the sorted old ones, which determines whether `kubectl
            // apply` prints "configured". A two-way patch also includes the one reordering that this
            // comparison would miss.
            let mut sorted = old.to_vec();
            sorted.stable_sort_by_key(go_formatting::format_value);
            is_reordered = sorted != new || (is_reordered && self.has_deletions);
        }
        let order = index_item_positions(new, key)?;
        items.stable_sort_by_key(|item| order.get(&identity(item, key).unwrap_or_default()));
        let name = |item: &Value| key.map_or(item.clone(), |key| json!({key: item[key]}));
        let removed = unpaired.into_values().flatten().filter(|_| self.has_deletions);
        let mut removed: Vec<_> = removed.map(name).collect();
        removed.stable_sort_by_key(|item| {
            go_formatting::format_value(key.map_or(item, |key| &item[key]))
        });
        let has_order =
            !items.is_empty() || !removed.is_empty() || (self.has_changes && is_reordered);
        if let Some(key) = key {
            items.extend(removed.drain(..).map(|item| json!({PATCH: "delete", key: item[key]})));
        }
        Ok([items, removed, new.iter().filter(|_| has_order).map(name).collect()])
    }
}
