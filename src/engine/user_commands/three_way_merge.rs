//! The three-way merge used by `kubectl apply`. It starts from the live object, deletes the fields removed
//! since the last applied configuration, and then applies the new configuration.
//!
//! Some lists are merged item by item, which preserves items added by other clients. The real kubectl sends a
//! strategic merge patch with directives (`$setElementOrder`, `$retainKeys`, `$deleteFromPrimitiveList`) for
//! the API server to apply. This module computes the result directly.
//!
//! Source: kubernetes/apimachinery:pkg/util/{strategicpatch,jsonmergepatch}/patch.go.

use serde_json::{Map, Value};

#[doc(hidden)]
pub use crate::aliases::user_commands_three_way_merge::*;

/// The names of the fields that are merged instead of replaced.
#[derive(Clone, Copy, Debug, Default)]
pub struct MergeStrategy<'a> {
    /// Lists that are merged by item, each with its merge key.
    pub keys: &'a [(&'a str, &'a str)],
    /// Lists of primitive values that are merged as sets.
    pub sets: &'a [&'a str],
    /// Union fields (`retainKeys`), in which keys that are not applied are cleared.
    pub retained: &'a [&'a str],
}

/// Source: the `patchMergeKey` tags in kubernetes/api:*/v1/types.go and
/// kubernetes/apimachinery:pkg/apis/meta/v1/types.go.
///
/// Simplified: a field is matched by name only, regardless of its parent.
const MERGE_KEYS: [(&str, &str); 17] = [
    ("ports", "containerPort"),
    ("ports", "port"),
    ("containers", "name"),
    ("initContainers", "name"),
    ("ephemeralContainers", "name"),
    ("volumes", "name"),
    ("env", "name"),
    ("volumeMounts", "mountPath"),
    ("volumeDevices", "devicePath"),
    ("imagePullSecrets", "name"),
    ("hostAliases", "ip"),
    ("topologySpreadConstraints", "topologyKey"),
    ("ownerReferences", "uid"),
    ("secrets", "name"),
    ("resourceClaims", "name"),
    ("schedulingGates", "name"),
    ("webhooks", "name"),
];

impl MergeStrategy<'static> {
    /// The strategy for built-in kinds.
    pub const TYPED: Self = MergeStrategy {
        keys: &MERGE_KEYS,
        sets: &["finalizers"],
        retained: &["strategy", "volumes", "resourceClaims"],
    };

    /// The strategy for custom resources, whose lists have no known merge keys and are replaced.
    pub const CUSTOM: Self = MergeStrategy { keys: &[], sets: &[], retained: &[] };

    /// The strategy for built-in kinds with no last applied configuration. Ports and finalizers are replaced,
    /// because removed items cannot be distinguished from those of other clients.
    pub(super) fn without_last_applied() -> Self {
        MergeStrategy { keys: &MergeStrategy::TYPED.keys[2..], sets: &[], ..MergeStrategy::TYPED }
    }
}

/// Identifies an item within a list.
#[derive(Clone, Copy)]
enum MergeKey<'a> {
    Field(&'a str),
    Itself,
}

impl MergeKey<'_> {
    fn value_of(self, item: &Value) -> &Value {
        match self {
            MergeKey::Field(name) => item.get(name).unwrap_or(&Value::Null),
            MergeKey::Itself => item,
        }
    }

    fn contains(self, list: &[Value], item: &Value) -> bool {
        list.iter().any(|other| self.value_of(other) == self.value_of(item))
    }
}

impl MergeStrategy<'_> {
    /// Merges `desired` into `live` and removes the fields that are in `last` but not in `desired`. A null
    /// value deletes its field.
    pub fn merged(&self, live: &Value, last: &Value, desired: &Value) -> Value {
        let Value::Object(desired) = desired else { return desired.clone() };
        let mut next = live.as_object().cloned().unwrap_or_default();
        for name in last.as_object().into_iter().flat_map(Map::keys) {
            if !desired.contains_key(name) {
                next.remove(name);
            }
        }
        for (name, desired) in desired {
            let live = next.remove(name).unwrap_or_default();
            let last = last.get(name).unwrap_or(&Value::Null);
            let value = match desired {
                Value::Null => continue,
                Value::Array(items) => {
                    let lists = [as_list(&live), as_list(last), items.as_slice()];
                    let identity = self.merge_key(name, lists);
                    identity.map_or_else(
                        || desired.clone(),
                        |id| self.merge_lists(name, id, lists).into(),
                    )
                }
                Value::Bool(_) | Value::Number(_) | Value::String(_) | Value::Object(_) => {
                    self.retain_keys(name, self.merged(&live, last, desired), desired)
                }
            };
            next.insert(name.clone(), value);
        }
        Value::Object(next)
    }

    /// Returns the key by which a list's items are merged, or `None` if the list is replaced as a whole.
    fn merge_key(&self, name: &str, [live, last, desired]: [&[Value]; 3]) -> Option<MergeKey<'_>> {
        if self.sets.contains(&name) {
            return Some(MergeKey::Itself);
        }
        let sample = desired.iter().chain(last).chain(live).next()?;
        let keys = self.keys.iter().filter(|(list, _)| *list == name).map(|(_, key)| *key);
        keys.map(MergeKey::Field).find(|key| !key.value_of(sample).is_null())
    }

    /// Returns the applied items in order. Items added by other clients keep their relative positions.
    fn merge_lists(&self, name: &str, id: MergeKey<'_>, lists: [&[Value]; 3]) -> Vec<Value> {
        let [live, last, desired] = lists;
        let is_deleted =
            |item: &&Value| item.get("$patch").is_some_and(|directive| directive == "delete");
        let merged = |item: &Value| {
            let [live, last] = [live, last].map(|list| {
                let existing = list.iter().find(|other| id.value_of(other) == id.value_of(item));
                existing.unwrap_or(&Value::Null)
            });
            self.retain_keys(name, self.merged(live, last, item), item)
        };
        let mut applied: Vec<Value> =
            desired.iter().filter(|item| !is_deleted(item)).map(merged).collect();
        // Group items with the same key.
        applied.sort_by_key(|item| {
            desired.iter().position(|other| id.value_of(other) == id.value_of(item))
        });
        let is_foreign = |item: &&Value| !id.contains(desired, item) && !id.contains(last, item);
        let order = live_order(id, lists, &applied);
        let position = |item: &Value| order.iter().position(|other| other == id.value_of(item));
        let mut foreign = live.iter().filter(is_foreign).peekable();
        let mut next = Vec::new();
        for item in applied {
            let at = position(&item);
            while let Some(other) = foreign.next_if(|other| at.is_some() && position(other) < at) {
                next.push(other.clone());
            }
            next.push(item);
        }
        next.extend(foreign.cloned());
        next
    }

    /// Clears the keys of a union field that were not applied: `strategy: {type: Recreate}` removes
    /// `rollingUpdate`.
    fn retain_keys(&self, name: &str, mut next: Value, desired: &Value) -> Value {
        if self.retained.contains(&name)
            && let (Value::Object(next), Value::Object(desired)) = (&mut next, desired)
        {
            next.retain(|field, _| desired.contains_key(field));
        }
        next
    }
}

fn as_list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the item order of the live list, which is used to position items added by other clients. New items
/// take the positions of removed items, because the upstream implementation reuses those positions.
fn live_order(
    id: MergeKey<'_>,
    [live, last, desired]: [&[Value]; 3],
    applied: &[Value],
) -> Vec<Value> {
    let stays = |item: &&Value| match id {
        MergeKey::Field(_) => id.contains(desired, item) || !id.contains(last, item),
        MergeKey::Itself => true,
    };
    let mut order: Vec<Value> =
        live.iter().filter(stays).map(|item| id.value_of(item).clone()).collect();
    let freed = live.len() - order.len();
    let new = applied.iter().filter(|item| !id.contains(live, item)).take(freed);
    order.extend(new.map(|item| id.value_of(item).clone()));
    order
}
