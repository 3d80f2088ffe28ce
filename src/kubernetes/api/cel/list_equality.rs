//! List values and their equality. Lists with `x-kubernetes-list-type: set` or `map` ignore order, and `+`
//! merges duplicates.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go `unstructuredSetList`,
//! `unstructuredMapList`.

use std::ops::Deref;
use std::sync::Arc;

use crate::kernel::StableSort as _;

use super::value::{MapKey, Value};

/// How list items are identified, according to `x-kubernetes-list-type`.
#[derive(Clone, Debug, Default)]
pub enum ListSemantics {
    /// `atomic` or unset: items are identified by index.
    #[default]
    Listed,
    /// `set`: items are identified by value.
    Set,
    /// `map`: items are identified by the fields in `x-kubernetes-list-map-keys`.
    Keyed(Arc<[MapKey]>),
}

/// The items of a list.
#[derive(Clone, Debug)]
pub struct ListValue {
    items: Vec<Value>,
    order: ListSemantics,
}

impl Deref for ListValue {
    type Target = [Value];

    fn deref(&self) -> &[Value] {
        &self.items
    }
}

/// The identity of an item: its value, or the values of its key fields.
type ItemKey = Vec<Option<String>>;

/// Returns a comparable string for a scalar, or `None` for lists, maps and optionals.
fn scalar_key(value: &Value) -> Option<String> {
    let has_parts = matches!(value, Value::List(_) | Value::Map(_) | Value::Optional(_));
    (!has_parts).then(|| format!("{value:?}"))
}

impl ListValue {
    pub(super) fn new(items: Vec<Value>, order: ListSemantics) -> ListValue {
        ListValue { items, order }
    }

    /// Returns the key that identifies a list item, or `None` if the item is identified only by its index.
    fn item_key(&self, value: &Value) -> Option<ItemKey> {
        match &self.order {
            ListSemantics::Listed => None,
            ListSemantics::Set => scalar_key(value).map(|value| vec![Some(value)]),
            ListSemantics::Keyed(keys) => {
                let Value::Map(fields) = value else { return None };
                Some(keys.iter().map(|key| fields.get(key).and_then(scalar_key)).collect())
            }
        }
    }

    /// Returns `(key, index, item)` sorted by key, or `None` if the items have no keys.
    fn sorted_by_key<'a>(&self, items: &'a [Value]) -> Option<Vec<(ItemKey, usize, &'a Value)>> {
        let with_key =
            |(index, value): (usize, &'a Value)| Some((self.item_key(value)?, index, value));
        let mut entries = items.iter().enumerate().map(with_key).collect::<Option<Vec<_>>>()?;
        entries.stable_sort_by(|a, b| a.0.cmp(&b.0));
        Some(entries)
    }

    /// Concatenates two lists. The list type of `self` determines which items are duplicates.
    pub(super) fn concat(&self, other: &ListValue) -> ListValue {
        let mut items = self.items.clone();
        let keys: Option<Vec<ItemKey>> = other.iter().map(|value| self.item_key(value)).collect();
        let Some((mut existing, keys)) = self.sorted_by_key(self).zip(keys) else {
            items.extend_from_slice(other);
            return ListValue::new(items, self.order.clone());
        };
        for (key, item) in keys.into_iter().zip(other.iter()) {
            match existing.binary_search_by(|entry| entry.0.cmp(&key)) {
                // An item with the same key replaces the existing one.
                Ok(position) => items[existing[position].1] = item.clone(),
                Err(position) => {
                    existing.insert(position, (key, items.len(), item));
                    items.push(item.clone());
                }
            }
        }
        ListValue::new(items, self.order.clone())
    }
}

impl PartialEq for ListValue {
    /// Compares two lists according to the list type of `self`.
    fn eq(&self, other: &ListValue) -> bool {
        let Some((entries, others)) = self.sorted_by_key(self).zip(self.sorted_by_key(other))
        else {
            return self.items == other.items;
        };
        let mut pairs = entries.iter().zip(&others);
        entries.len() == others.len()
            && pairs.all(|((a, _, left), (b, _, right))| a == b && left == right)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value as Json, json};

    fn make_list(json: &Json, order: &ListSemantics) -> Value {
        let items = json.as_array().into_iter().flatten().map(Value::from).collect();
        Value::List(Arc::new(ListValue::new(items, order.clone())))
    }

    #[test]
    fn set_and_map_lists_ignore_order_and_merge_duplicates() {
        let keyed = ListSemantics::Keyed([MapKey::Text("name".into())].into());
        for (order, a, b, equal) in [
            (ListSemantics::Listed, json!([1, 2]), json!([2, 1]), false),
            (ListSemantics::Set, json!([1, 2]), json!([2, 1]), true),
            (ListSemantics::Set, json!([1, 2]), json!([1, 3]), false),
            (ListSemantics::Set, json!([1, 2]), json!([1]), false),
            (
                keyed.clone(),
                json!([{"name": "a"}, {"name": "b"}]),
                json!([{"name": "b"}, {"name": "a"}]),
                true,
            ),
            (keyed.clone(), json!([{"name": "a", "b": 1}]), json!([{"name": "a", "b": 2}]), false),
        ] {
            assert_eq!(make_list(&a, &order) == make_list(&b, &order), equal, "{order:?}: {a} {b}");
        }
        let sum = |order: &ListSemantics, a: &Json, b: &Json| {
            let (Value::List(a), Value::List(b)) = (make_list(a, order), make_list(b, order))
            else {
                return Json::Null;
            };
            Value::List(Arc::new(a.concat(&b))).to_json()
        };
        assert_eq!(sum(&ListSemantics::Listed, &json!([1]), &json!([1, 2])), json!([1, 1, 2]));
        assert_eq!(sum(&ListSemantics::Set, &json!([1]), &json!([1, 2])), json!([1, 2]));
        let (a, b) =
            (json!([{"name": "a", "b": 1}]), json!([{"name": "c"}, {"name": "a", "b": 2}]));
        assert_eq!(sum(&keyed, &a, &b), json!([{"name": "a", "b": 2}, {"name": "c"}]));
    }
}
