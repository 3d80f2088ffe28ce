//! List values and their equality. Lists with `x-kubernetes-list-type: set` or `map` ignore order,
//! and `+` adds no item that is already present.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/valuesunstructured.go `unstructuredSetList`,
//! `unstructuredMapList`.

use std::ops::Deref;
use std::sync::Arc;

use super::value::{Key, Value};

/// What tells the items of a list apart, by its `x-kubernetes-list-type`.
#[derive(Clone, Debug, Default)]
pub enum Order {
    /// `atomic`, or no type: their places.
    #[default]
    Listed,
    /// `set`: their values.
    Set,
    /// `map`: the values of these fields, its `x-kubernetes-list-map-keys`.
    Keyed(Arc<[Key]>),
}

/// The items of a list.
#[derive(Clone, Debug)]
pub struct Items {
    all: Vec<Value>,
    order: Order,
}

impl Deref for Items {
    type Target = [Value];

    fn deref(&self) -> &[Value] {
        &self.all
    }
}

/// What tells an item apart: its value, or the values of its fields that are keys.
type Mark = Vec<Option<String>>;

/// A value as a text that can be compared; none for lists, maps and optional values.
fn single(own: &Value) -> Option<String> {
    let has_parts = matches!(own, Value::List(_) | Value::Map(_) | Value::Optional(_));
    (!has_parts).then(|| format!("{own:?}"))
}

impl Items {
    pub(super) fn new(all: Vec<Value>, order: Order) -> Items {
        Items { all, order }
    }

    /// What tells one item apart; none if only its place does.
    fn mark(&self, own: &Value) -> Option<Mark> {
        match &self.order {
            Order::Listed => None,
            Order::Set => single(own).map(|own| vec![Some(own)]),
            Order::Keyed(keys) => {
                let Value::Map(fields) = own else { return None };
                Some(keys.iter().map(|key| fields.get(key).and_then(single)).collect())
            }
        }
    }

    /// The items of a list with their places, sorted by what tells them apart; none if only places do.
    fn sorted<'a>(&self, all: &'a [Value]) -> Option<Vec<(Mark, usize, &'a Value)>> {
        let mark = |(place, own): (usize, &'a Value)| Some((self.mark(own)?, place, own));
        let mut found = all.iter().enumerate().map(mark).collect::<Option<Vec<_>>>()?;
        found.sort_by(|a, b| a.0.cmp(&b.0));
        Some(found)
    }

    /// Both lists as one. The type of the first says which items count as the same.
    pub(super) fn with(&self, other: &Items) -> Items {
        let mut all = self.all.clone();
        let marks: Option<Vec<Mark>> = other.iter().map(|own| self.mark(own)).collect();
        let Some((mut known, marks)) = self.sorted(self).zip(marks) else {
            all.extend_from_slice(other);
            return Items::new(all, self.order.clone());
        };
        for (mark, item) in marks.into_iter().zip(other.iter()) {
            match known.binary_search_by(|own| own.0.cmp(&mark)) {
                // What has the same keys takes the place of what was there.
                Ok(found) => all[known[found].1] = item.clone(),
                Err(between) => {
                    known.insert(between, (mark, all.len(), item));
                    all.push(item.clone());
                }
            }
        }
        Items::new(all, self.order.clone())
    }
}

impl PartialEq for Items {
    /// The type of the first list decides.
    fn eq(&self, other: &Items) -> bool {
        let Some((own, others)) = self.sorted(self).zip(self.sorted(other)) else {
            return self.all == other.all;
        };
        let mut pairs = own.iter().zip(&others);
        own.len() == others.len() && pairs.all(|((a, _, one), (b, _, it))| a == b && one == it)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value as Json, json};

    fn list(json: &Json, order: &Order) -> Value {
        let all = json.as_array().into_iter().flatten().map(Value::from).collect();
        Value::List(Arc::new(Items::new(all, order.clone())))
    }

    #[test]
    fn the_order_of_some_lists_does_not_count() {
        let keyed = Order::Keyed([Key::Text("name".into())].into());
        for (order, a, b, are_same) in [
            (Order::Listed, json!([1, 2]), json!([2, 1]), false),
            (Order::Set, json!([1, 2]), json!([2, 1]), true),
            (Order::Set, json!([1, 2]), json!([1, 3]), false),
            (Order::Set, json!([1, 2]), json!([1]), false),
            (
                keyed.clone(),
                json!([{"name": "a"}, {"name": "b"}]),
                json!([{"name": "b"}, {"name": "a"}]),
                true,
            ),
            (keyed.clone(), json!([{"name": "a", "b": 1}]), json!([{"name": "a", "b": 2}]), false),
        ] {
            assert_eq!(list(&a, &order) == list(&b, &order), are_same, "{order:?}: {a} {b}");
        }
        let sum = |order: &Order, a: &Json, b: &Json| {
            let (Value::List(a), Value::List(b)) = (list(a, order), list(b, order)) else {
                return Json::Null;
            };
            Value::List(Arc::new(a.with(&b))).to_json()
        };
        assert_eq!(sum(&Order::Listed, &json!([1]), &json!([1, 2])), json!([1, 1, 2]));
        assert_eq!(sum(&Order::Set, &json!([1]), &json!([1, 2])), json!([1, 2]));
        let (a, b) =
            (json!([{"name": "a", "b": 1}]), json!([{"name": "c"}, {"name": "a", "b": 2}]));
        assert_eq!(sum(&keyed, &a, &b), json!([{"name": "a", "b": 2}, {"name": "c"}]));
    }
}
