//! Shifts a dump's timestamps to before the start of the run.
//!
//! Virtual time starts when the dump was taken and cannot be negative, so past timestamps are compressed into
//! the first 100 ms, preserving their order.
//!
//! Simplified: elapsed times (ages, `ttlSecondsAfterFinished`, back-offs) count from the start of the run.

use serde_json::Value as Json;

use crate::api::Time;
use crate::cluster::WallClock;
use crate::kernel::{OrderedMap, SimTime};
use crate::syntax_tree::{SyntaxNode, Value};
use crate::wire::setting_definition::SettingValue as _;

/// The maximum spacing of compressed past timestamps.
const STEP_NANOS: u64 = 1_000;

const FUTURE_FIELD: &str = "deletionTimestamp";

/// The timestamp fields that record past events, in addition to fields whose names start with `last`. Other
/// timestamps, such as a certificate's expiry time, may be in the future.
const PAST_FIELDS: [&str; 9] = [
    "acquireTime",
    "completionTime",
    "creationTimestamp",
    "eventTime",
    "finishedAt",
    "renewTime",
    "startTime",
    "startedAt",
    "timeAdded",
];

/// An object's timestamps, in Unix nanoseconds.
#[derive(Debug, Default)]
pub(super) struct Timestamps {
    /// The latest timestamp of a past event.
    newest: Option<u64>,
    /// All timestamps except `deletionTimestamp`.
    all: Vec<u64>,
}

impl Timestamps {
    pub(super) fn from_json(json: &mut Json) -> Timestamps {
        let mut timestamps = Timestamps::default();
        for_each_timestamp(json, "", &mut |key, text| timestamps.add_timestamp(key, text));
        timestamps
    }

    /// Like `from_json`, without converting the tree.
    pub(super) fn from_tree(node: &SyntaxNode) -> Timestamps {
        let mut timestamps = Timestamps::default();
        timestamps.collect_from_node("", node);
        timestamps
    }

    fn collect_from_node(&mut self, key: &str, node: &SyntaxNode) {
        if let Value::Str(text) = &node.value {
            if may_be_timestamp(text) {
                self.add_timestamp(key, text);
            }
        } else if let Value::Seq(items) = &node.value {
            items.iter().for_each(|item| self.collect_from_node(key, item));
        } else if let Value::Map(entries) = &node.value {
            for entry in entries {
                // A `uid` value is never a timestamp, even if it looks like one.
                let is_uid =
                    matches!((entry.key.as_bytes(), &entry.value.value), (b"uid", Value::Str(_)));
                if !is_uid && !is_user_data(&entry.key) {
                    self.collect_from_node(&entry.key, &entry.value);
                }
            }
        }
    }

    fn add_timestamp(&mut self, key: &str, text: &str) {
        let Some(at) = Time::unix_nanos(text) else { return };
        if key.starts_with("last") || PAST_FIELDS.contains(&key) {
            self.newest = self.newest.max(Some(at));
        }
        if key != FUTURE_FIELD && self.all.last() != Some(&at) {
            self.all.push(at);
        }
    }
}

/// Maps a dump's timestamps to virtual time.
pub(super) struct TimestampShift {
    /// The time of the dump in Unix nanoseconds, estimated from its latest past timestamp.
    pub(super) dumped_at: u64,
    past: OrderedMap<u64, u64>,
    /// Caches the last conversion, since adjacent timestamps are often equal.
    last: (String, String),
}

impl TimestampShift {
    pub(super) fn new<'m>(objects: impl Iterator<Item = &'m Timestamps> + Clone) -> TimestampShift {
        let dumped_at = objects.clone().filter_map(|times| times.newest).max().unwrap_or_default();
        let all = objects.flat_map(|times| &times.all).filter(|at| **at <= dumped_at);
        let mut past: OrderedMap<u64, u64> = all.map(|at| (*at, 0)).collect();
        let step = STEP_NANOS.min(Time::PAST / (past.len() as u64 + 1)).max(1);
        (0..).zip(past.values_mut()).for_each(|(index, at)| *at = index * step);
        TimestampShift { dumped_at, past, last: Default::default() }
    }

    /// Rewrites every timestamp so that the run starts at `dumped_at`.
    pub(super) fn apply(&mut self, json: &mut Json) {
        for_each_timestamp(json, "", &mut |_, text| {
            if *text != self.last.0 {
                let Some(at) = Time::unix_nanos(text) else { return };
                let shifted =
                    self.past.get(&at).copied().unwrap_or(at.saturating_sub(self.dumped_at));
                self.last = (text.clone(), Time(SimTime::from_nanos(shifted)).rfc3339());
            }
            text.clone_from(&self.last.1);
        });
    }

    /// The wall-clock time at the start of the run.
    pub(super) fn format_start_time(&self) -> String {
        WallClock(i64::try_from(self.dumped_at / 1_000_000_000).unwrap_or_default()).write()
    }
}

fn may_be_timestamp(text: &str) -> bool {
    text.len() >= 20 && text.as_bytes()[10] == b'T'
}

fn is_user_data(key: &str) -> bool {
    matches!(key.as_bytes(), b"annotations" | b"labels" | b"data" | b"env" | b"args" | b"command")
}

/// Visits every string that may be a timestamp, skipping user data.
fn for_each_timestamp(json: &mut Json, key: &str, visit: &mut impl FnMut(&str, &mut String)) {
    match json {
        Json::String(text) if may_be_timestamp(text) => visit(key, text),
        Json::Array(items) => {
            items.iter_mut().for_each(|item| for_each_timestamp(item, key, visit))
        }
        Json::Object(fields) => {
            for (name, value) in fields {
                if !is_user_data(name) {
                    for_each_timestamp(value, name, visit);
                }
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}
