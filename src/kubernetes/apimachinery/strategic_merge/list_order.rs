//! The identity and the order of list items in strategic merge patches.

use std::collections::BTreeMap;

use prova_kernel::StableSort as _;
use serde_json::Value;

use super::PATCH;
use crate::go_formatting;

/// Maps each list item's merge key or scalar value to the index where it first appears.
pub(super) type Positions = BTreeMap<String, usize>;

/// The identity of a list item: its merge key value, or the item itself for scalars.
pub(super) fn identity(item: &Value, key: Option<&str>) -> Result<String, String> {
    let Some(key) = key else { return Ok(item.to_string()) };
    let missing = || {
        format!(
            "map: {} does not contain declared merge key: {key}",
            go_formatting::format_value(item)
        )
    };
    item.get(key).map(Value::to_string).ok_or_else(missing)
}

pub(super) fn index_item_positions(
    items: &[Value],
    key: Option<&str>,
) -> Result<Positions, String> {
    let mut positions = Positions::new();
    for (position, item) in items.iter().enumerate() {
        positions.entry(identity(item, key)?).or_insert(position);
    }
    Ok(positions)
}

pub(super) fn is_deletion(item: &Value) -> bool {
    item[PATCH] == "delete"
}

/// Sorts the items listed in `order`. Unlisted items stay ahead of the listed items that they preceded in
/// `before`. New items are placed as early as possible.
pub(super) fn reorder_items(
    items: Vec<Value>,
    order: &Positions,
    before: &Positions,
    key: Option<&str>,
) -> Result<Vec<Value>, String> {
    let (mut named, mut others) = (Vec::new(), Vec::new());
    for item in items {
        let identity = identity(&item, key)?;
        let old = before.get(&identity).copied();
        match order.get(&identity) {
            Some(new) => named.push((Some(*new), old, item)),
            None => others.push((old, old, item)),
        }
    }
    for part in [&mut named, &mut others] {
        part.stable_sort_by_key(|(position, _, item)| {
            (is_deletion(item), position.unwrap_or(usize::MAX))
        });
    }
    let (mut others, mut arranged) = (others.into_iter().peekable(), Vec::new());
    for (_, old, item) in named {
        while let Some((_, _, other)) =
            others.next_if(|(_, position, _)| position.is_some() && *position < old)
        {
            arranged.push(other);
        }
        arranged.push(item);
    }
    arranged.extend(others.map(|(_, _, item)| item));
    Ok(arranged)
}
