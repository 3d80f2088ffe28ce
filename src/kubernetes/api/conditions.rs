//! Status conditions: the state of an object, with transition time and reason.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::kernel::SharedList;

use super::meta::{Str, Time};

/// The name of the field that holds the last heartbeat time in a node condition.
const HEARTBEAT: &str = "lastHeartbeatTime";

/// The status of a condition.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum ConditionStatus {
    /// The condition is true.
    True,
    /// The condition is false.
    False,
    /// The state of the condition is unknown.
    #[default]
    Unknown,
}

impl From<bool> for ConditionStatus {
    fn from(value: bool) -> Self {
        if value { ConditionStatus::True } else { ConditionStatus::False }
    }
}

/// A status condition, shared by all kinds.
///
/// Simplified: upstream has a condition type per kind, with different timestamps. This type has all of them
/// and omits unset ones.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Condition {
    /// The condition type; see [`super::well_known_constants`].
    #[serde(rename = "type", default)]
    pub kind: Str,
    /// The status of the condition.
    #[serde(default)]
    pub status: ConditionStatus,
    /// When `status` last changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_transition_time: Option<Time>,
    /// The time of the last heartbeat (Node), update (Deployment) or probe (Job).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_heartbeat_time: Option<Time>,
    /// A machine-readable reason.
    #[serde(default, skip_serializing_if = "Str::is_empty")]
    pub reason: Str,
    /// A human-readable message.
    #[serde(default, skip_serializing_if = "Str::is_empty")]
    pub message: Str,
}

/// The conditions of one object, at most one of each type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Conditions(pub SharedList<Condition>);

/// Serializes conditions with `lastHeartbeatTime` renamed to `name`.
fn serialize_renamed<S: Serializer>(
    conditions: &Conditions,
    name: &str,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let mut json = serde_json::to_value(conditions).map_err(serde::ser::Error::custom)?;
    rename_field(&mut json, (HEARTBEAT, name));
    json.serialize(serializer)
}

/// The inverse of [`serialize_renamed`].
fn deserialize_renamed<'de, D: Deserializer<'de>>(
    name: &str,
    deserializer: D,
) -> Result<Conditions, D::Error> {
    let mut json = Value::deserialize(deserializer)?;
    rename_field(&mut json, (name, HEARTBEAT));
    Conditions::deserialize(json).map_err(serde::de::Error::custom)
}

fn rename_field(conditions: &mut Value, (old, new): (&str, &str)) {
    for fields in conditions.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        if let Some(time) = fields.remove(old) {
            fields.insert(new.to_owned(), time);
        }
    }
}

/// Defines a `#[serde(with)]` module that serializes the `lastHeartbeatTime` of conditions under a different
/// field name.
macro_rules! reported_at {
    ($module:ident, $name:literal) => {
        pub(crate) mod $module {
            use super::{Conditions, Deserializer, Serializer};

            pub(crate) fn serialize<S: Serializer>(
                all: &Conditions,
                to: S,
            ) -> Result<S::Ok, S::Error> {
                super::serialize_renamed(all, $name, to)
            }

            pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
                from: D,
            ) -> Result<Conditions, D::Error> {
                super::deserialize_renamed($name, from)
            }
        }
    };
}
reported_at!(updated, "lastUpdateTime");
reported_at!(probed, "lastProbeTime");

impl Condition {
    /// Creates a condition without timestamps.
    pub fn new(kind: Str, status: impl Into<ConditionStatus>, reason: Str, message: Str) -> Self {
        Condition {
            kind,
            status: status.into(),
            last_transition_time: None,
            last_heartbeat_time: None,
            reason,
            message,
        }
    }
}

impl Conditions {
    /// Whether there are no conditions.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The condition of type `kind`.
    #[inline]
    pub fn get(&self, kind: &str) -> Option<&Condition> {
        self.0.iter().find(|condition| condition.kind == kind)
    }

    /// Returns the status of the condition of type `kind`.
    #[inline]
    pub fn status(&self, kind: &str) -> Option<ConditionStatus> {
        self.get(kind).map(|condition| condition.status)
    }

    /// Whether the condition `kind` is present and true.
    #[inline]
    pub fn is_true(&self, kind: &str) -> bool {
        self.status(kind) == Some(ConditionStatus::True)
    }

    /// Adds or replaces the condition of this type. The transition time is set to `now` only if the status
    /// changes. Returns whether anything other than the heartbeat changed.
    pub fn set(&mut self, mut condition: Condition, now: Time) -> bool {
        match self.0.iter_mut().find(|existing| existing.kind == condition.kind) {
            Some(existing) => {
                condition.last_transition_time = if existing.status == condition.status {
                    existing.last_transition_time
                } else {
                    Some(now)
                };
                let changed = existing.status != condition.status
                    || existing.reason != condition.reason
                    || existing.message != condition.message;
                *existing = condition;
                changed
            }
            None => {
                condition.last_transition_time = condition.last_transition_time.or(Some(now));
                self.0.push(condition);
                true
            }
        }
    }

    /// Merges in the conditions of `newer` by type, like a strategic merge patch.
    pub fn merge(&mut self, newer: &Conditions) {
        for condition in &newer.0 {
            match self.0.iter_mut().find(|existing| existing.kind == condition.kind) {
                Some(existing) => *existing = condition.clone(),
                None => self.0.push(condition.clone()),
            }
        }
    }

    /// Removes the condition of type `kind`. Returns whether it was present.
    pub fn remove(&mut self, kind: &str) -> bool {
        let before = self.0.len();
        self.0.retain(|condition| condition.kind != kind);
        self.0.len() != before
    }
}
