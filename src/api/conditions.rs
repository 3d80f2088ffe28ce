//! Status conditions: the state of an object, with transition time and reason.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::kernel::Few;

use super::meta::{Str, Time};

/// What nodes call the time at which a condition was last reported.
const HEARTBEAT: &str = "lastHeartbeatTime";

/// Whether a condition holds.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum ConditionStatus {
    /// It holds.
    True,
    /// It does not hold.
    False,
    /// Nobody knows at present.
    #[default]
    Unknown,
}

impl From<bool> for ConditionStatus {
    fn from(holds: bool) -> Self {
        if holds { ConditionStatus::True } else { ConditionStatus::False }
    }
}

/// One condition of any kind of object.
///
/// Simplified: the kinds' condition types differ in which timestamps they carry; here one type
/// carries all of them and leaves out what is unset.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Condition {
    /// Which condition, as in [`super::well_known_constants`].
    #[serde(rename = "type", default)]
    pub kind: Str,
    /// Whether it holds.
    #[serde(default)]
    pub status: ConditionStatus,
    /// When `status` last changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_transition_time: Option<Time>,
    /// When it was last reported (nodes: heartbeat; Deployments: update; Jobs: probe).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_heartbeat_time: Option<Time>,
    /// A word for programs.
    #[serde(default, skip_serializing_if = "Str::is_empty")]
    pub reason: Str,
    /// A sentence for people.
    #[serde(default, skip_serializing_if = "Str::is_empty")]
    pub message: Str,
}

/// The conditions of one object, at most one of each type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Conditions(pub Few<Condition>);

/// Writes the conditions of a kind that calls the time of the last report otherwise.
fn write_as<S: Serializer>(all: &Conditions, name: &str, to: S) -> Result<S::Ok, S::Error> {
    let mut json = serde_json::to_value(all).map_err(serde::ser::Error::custom)?;
    rename(&mut json, (HEARTBEAT, name));
    json.serialize(to)
}

/// Reads what [`write_as`] writes.
fn read_as<'de, D: Deserializer<'de>>(name: &str, from: D) -> Result<Conditions, D::Error> {
    let mut json = Value::deserialize(from)?;
    rename(&mut json, (name, HEARTBEAT));
    Conditions::deserialize(json).map_err(serde::de::Error::custom)
}

fn rename(conditions: &mut Value, (old, new): (&str, &str)) {
    for fields in conditions.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        if let Some(time) = fields.remove(old) {
            fields.insert(new.to_owned(), time);
        }
    }
}

/// A module for `#[serde(with)]`: the JSON form of conditions whose time of report has another name.
macro_rules! reported_at {
    ($module:ident, $name:literal) => {
        pub(crate) mod $module {
            use super::{Conditions, Deserializer, Serializer};

            pub(crate) fn serialize<S: Serializer>(
                all: &Conditions,
                to: S,
            ) -> Result<S::Ok, S::Error> {
                super::write_as(all, $name, to)
            }

            pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
                from: D,
            ) -> Result<Conditions, D::Error> {
                super::read_as($name, from)
            }
        }
    };
}
reported_at!(updated, "lastUpdateTime");
reported_at!(probed, "lastProbeTime");

impl Condition {
    /// A condition without times.
    #[must_use]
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
    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The condition of type `kind`.
    #[inline]
    #[must_use]
    pub fn get(&self, kind: &str) -> Option<&Condition> {
        self.0.iter().find(|condition| condition.kind == kind)
    }

    /// The status of type `kind`.
    #[inline]
    #[must_use]
    pub fn status(&self, kind: &str) -> Option<ConditionStatus> {
        self.get(kind).map(|condition| condition.status)
    }

    /// Whether `kind` is there and holds.
    #[inline]
    #[must_use]
    pub fn is_true(&self, kind: &str) -> bool {
        self.status(kind) == Some(ConditionStatus::True)
    }

    /// Puts `condition` in the place of its type. The transition time moves to `now` only when
    /// the status changes. Returns whether anything but the heartbeat changed.
    pub fn set(&mut self, mut condition: Condition, now: Time) -> bool {
        match self.0.iter_mut().find(|known| known.kind == condition.kind) {
            Some(known) => {
                condition.last_transition_time = if known.status == condition.status {
                    known.last_transition_time
                } else {
                    Some(now)
                };
                let changed = known.status != condition.status
                    || known.reason != condition.reason
                    || known.message != condition.message;
                *known = condition;
                changed
            }
            None => {
                condition.last_transition_time = condition.last_transition_time.or(Some(now));
                self.0.push(condition);
                true
            }
        }
    }

    /// Takes over every condition of `newer` by type, as a strategic merge patch does.
    pub fn merge(&mut self, newer: &Conditions) {
        for condition in &newer.0 {
            match self.0.iter_mut().find(|known| known.kind == condition.kind) {
                Some(known) => *known = condition.clone(),
                None => self.0.push(condition.clone()),
            }
        }
    }

    /// Removes the condition of type `kind`; whether it was there.
    pub fn remove(&mut self, kind: &str) -> bool {
        let before = self.0.len();
        self.0.retain(|condition| condition.kind != kind);
        self.0.len() != before
    }
}
