//! The three-way merge of `kubectl apply`: the live object, minus fields removed since the last
//! applied configuration, plus the new configuration.
//!
//! Some lists are merged item by item, so that what somebody else has put there stays. kubectl writes
//! the difference as a strategic merge patch with its directives (`$setElementOrder`, `$retainKeys`,
//! `$deleteFromPrimitiveList`), and the API server follows them; here stands what comes out.
//!
//! Source: kubernetes/apimachinery:pkg/util/{strategicpatch,jsonmergepatch}/patch.go.

use serde_json::{Map, Value};

/// Which fields are not simply replaced, by their names.
#[derive(Clone, Copy, Debug, Default)]
pub struct Strategy<'a> {
    /// Lists whose items are merged, and the field that tells the items apart.
    pub keys: &'a [(&'a str, &'a str)],
    /// Lists of single values, to which each side adds its own.
    pub sets: &'a [&'a str],
    /// What is one choice among several, so that nothing of another choice may stay beside it.
    pub retained: &'a [&'a str],
}

/// Source: the `patchMergeKey` tags in kubernetes/api:*/v1/types.go and
/// kubernetes/apimachinery:pkg/apis/meta/v1/types.go.
///
/// Simplified: a field is known by its name alone, whatever it belongs to.
const KEYS: [(&str, &str); 17] = [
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

impl Strategy<'static> {
    /// Kubernetes' own kinds.
    pub const TYPED: Self = Strategy {
        keys: &KEYS,
        sets: &["finalizers"],
        retained: &["strategy", "volumes", "resourceClaims"],
    };

    /// Custom kinds: nobody knows their lists, so each is replaced as a whole.
    pub const CUSTOM: Self = Strategy { keys: &[], sets: &[], retained: &[] };

    /// Kubernetes' own kinds, where nobody knows what was applied last: ports and finalizers that are
    /// not wanted now could not be told from those of others, and go.
    pub(super) fn without_past() -> Self {
        Strategy { keys: &Strategy::TYPED.keys[2..], sets: &[], ..Strategy::TYPED }
    }
}

/// What tells the items of a list apart.
#[derive(Clone, Copy)]
enum Identity<'a> {
    Field(&'a str),
    Itself,
}

impl Identity<'_> {
    fn of(self, item: &Value) -> &Value {
        match self {
            Identity::Field(name) => item.get(name).unwrap_or(&Value::Null),
            Identity::Itself => item,
        }
    }

    fn has(self, list: &[Value], item: &Value) -> bool {
        list.iter().any(|own| self.of(own) == self.of(item))
    }
}

impl Strategy<'_> {
    /// `present`, without what was applied `last` and no longer is, with what is applied `now`. A
    /// field that is wanted to be null goes.
    #[must_use]
    pub fn merged(&self, present: &Value, last: &Value, now: &Value) -> Value {
        let Value::Object(now) = now else { return now.clone() };
        let mut next = present.as_object().cloned().unwrap_or_default();
        for name in last.as_object().into_iter().flat_map(Map::keys) {
            if !now.contains_key(name) {
                next.remove(name);
            }
        }
        for (name, now) in now {
            let present = next.remove(name).unwrap_or_default();
            let last = last.get(name).unwrap_or(&Value::Null);
            let value = match now {
                Value::Null => continue,
                Value::Array(items) => {
                    let lists = [list(&present), list(last), items.as_slice()];
                    let identity = self.identity(name, lists);
                    identity.map_or_else(|| now.clone(), |id| self.items(name, id, lists).into())
                }
                Value::Bool(_) | Value::Number(_) | Value::String(_) | Value::Object(_) => {
                    self.retained(name, self.merged(&present, last, now), now)
                }
            };
            next.insert(name.clone(), value);
        }
        Value::Object(next)
    }

    /// How the items of a list are told apart; none when the list is replaced as a whole.
    fn identity(&self, name: &str, [present, last, now]: [&[Value]; 3]) -> Option<Identity<'_>> {
        if self.sets.contains(&name) {
            return Some(Identity::Itself);
        }
        let sample = now.iter().chain(last).chain(present).next()?;
        let keys = self.keys.iter().filter(|(list, _)| *list == name).map(|(_, key)| *key);
        keys.map(Identity::Field).find(|key| !key.of(sample).is_null())
    }

    /// Those applied now in their order, and between them, where they stood, those that somebody else
    /// has put there.
    fn items(&self, name: &str, id: Identity<'_>, lists: [&[Value]; 3]) -> Vec<Value> {
        let [present, last, now] = lists;
        let is_wanted_away =
            |item: &&Value| item.get("$patch").is_some_and(|word| word == "delete");
        let merged = |item: &Value| {
            let [present, last] = [present, last].map(|list| {
                let known = list.iter().find(|own| id.of(own) == id.of(item));
                known.unwrap_or(&Value::Null)
            });
            self.retained(name, self.merged(present, last, item), item)
        };
        let mut own: Vec<Value> =
            now.iter().filter(|item| !is_wanted_away(item)).map(merged).collect();
        // Items with the same key stand side by side.
        own.sort_by_key(|item| now.iter().position(|other| id.of(other) == id.of(item)));
        let is_foreign = |item: &&Value| !id.has(now, item) && !id.has(last, item);
        let order = order(id, lists, &own);
        let place = |item: &Value| order.iter().position(|other| other == id.of(item));
        let mut foreign = present.iter().filter(is_foreign).peekable();
        let mut next = Vec::new();
        for item in own {
            let at = place(&item);
            while let Some(other) = foreign.next_if(|other| at.is_some() && place(other) < at) {
                next.push(other.clone());
            }
            next.push(item);
        }
        next.extend(foreign.cloned());
        next
    }

    /// A merged value; where it is one choice among several, without what belongs to others:
    /// `strategy: {type: Recreate}` leaves no `rollingUpdate`.
    fn retained(&self, name: &str, mut next: Value, now: &Value) -> Value {
        if self.retained.contains(&name)
            && let (Value::Object(next), Value::Object(now)) = (&mut next, now)
        {
            next.retain(|field, _| now.contains_key(field));
        }
        next
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The order by which items of others find their place: that of the list that is there. New items
/// count as if they stood where items were taken out, since upstream's list uses those places again.
fn order(id: Identity<'_>, [present, last, now]: [&[Value]; 3], own: &[Value]) -> Vec<Value> {
    let stays = |item: &&Value| match id {
        Identity::Field(_) => id.has(now, item) || !id.has(last, item),
        Identity::Itself => true,
    };
    let mut order: Vec<Value> =
        present.iter().filter(stays).map(|item| id.of(item).clone()).collect();
    let freed = present.len() - order.len();
    let new = own.iter().filter(|item| !id.has(present, item)).take(freed);
    order.extend(new.map(|item| id.of(item).clone()));
    order
}
