//! Shifts a dump's timestamps to before the start of the run.
//!
//! Virtual time begins when the dump was taken, and nothing can be older than its beginning: all
//! moments of the past come to lie in the first tenth of a second, in their order.
//!
//! Simplified: what counts the time since a moment of the past (ages, `ttlSecondsAfterFinished`,
//! back-offs) counts from the beginning of the run.

use serde_json::Value as Json;

use crate::api::Time;
use crate::cluster::WallClock;
use crate::kernel::{OrderedMap, SimTime};
use crate::scenario::syntax_tree::{Node, Value};
use crate::wire::setting_definition::SettingValue as _;

/// Two moments of a short past lie so far apart \[ns\].
const STEP: u64 = 1_000;

/// Moments that lie ahead: a pod will be gone then.
const AHEAD: &str = "deletionTimestamp";

/// The fields that record when something happened, besides those that begin with `last`. Others, such as the
/// expiry of a certificate, may lie in the future.
const HAPPENED: [&str; 9] = [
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

/// The moments in one object \[ns since 1970\].
#[derive(Debug, Default)]
pub(super) struct Moments {
    /// The latest at which something happened.
    newest: Option<u64>,
    /// All but those that lie ahead by their nature.
    all: Vec<u64>,
}

impl Moments {
    pub(super) fn of_json(json: &mut Json) -> Moments {
        let mut moments = Moments::default();
        each(json, "", &mut |key, text| moments.add(key, text));
        moments
    }

    /// The same as of the tree's JSON, without making that.
    pub(super) fn of_tree(node: &Node) -> Moments {
        let mut moments = Moments::default();
        moments.search("", node);
        moments
    }

    fn search(&mut self, key: &str, node: &Node) {
        if let Value::Str(text) = &node.value {
            if may_be_moment(text) {
                self.add(key, text);
            }
        } else if let Value::Seq(items) = &node.value {
            items.iter().for_each(|item| self.search(key, item));
        } else if let Value::Map(entries) = &node.value {
            for entry in entries {
                // A text under `uid` is a UID in the JSON, whatever it looks like.
                let is_uid =
                    matches!((entry.key.as_bytes(), &entry.value.value), (b"uid", Value::Str(_)));
                if !is_uid && !is_written_by_people(&entry.key) {
                    self.search(&entry.key, &entry.value);
                }
            }
        }
    }

    fn add(&mut self, key: &str, text: &str) {
        let Some(at) = Time::unix_nanos(text) else { return };
        if key.starts_with("last") || HAPPENED.contains(&key) {
            self.newest = self.newest.max(Some(at));
        }
        if key != AHEAD && self.all.last() != Some(&at) {
            self.all.push(at);
        }
    }
}

/// Where the moments of a dump lie in the run.
pub(super) struct Shift {
    /// When the dump was taken, by the youngest past moment in it \[ns since 1970\].
    pub(super) taken: u64,
    past: OrderedMap<u64, u64>,
    /// The last text that was moved, before and after; neighbors are often equal.
    last: (String, String),
}

impl Shift {
    pub(super) fn of<'m>(objects: impl Iterator<Item = &'m Moments> + Clone) -> Shift {
        let taken = objects.clone().filter_map(|own| own.newest).max().unwrap_or_default();
        let all = objects.flat_map(|own| &own.all).filter(|at| **at <= taken);
        let mut past: OrderedMap<u64, u64> = all.map(|at| (*at, 0)).collect();
        let step = STEP.min(Time::PAST / (past.len() as u64 + 1)).max(1);
        (0..).zip(past.values_mut()).for_each(|(place, at)| *at = place * step);
        Shift { taken, past, last: Default::default() }
    }

    /// Moves every moment to where it lies when `taken` is the beginning of the run.
    pub(super) fn apply(&mut self, json: &mut Json) {
        each(json, "", &mut |_, text| {
            if *text != self.last.0 {
                let Some(at) = Time::unix_nanos(text) else { return };
                let moved = self.past.get(&at).copied().unwrap_or(at.saturating_sub(self.taken));
                self.last = (text.clone(), Time(SimTime::from_nanos(moved)).rfc3339());
            }
            text.clone_from(&self.last.1);
        });
    }

    /// The beginning of the run as a clock shows it.
    pub(super) fn clock(&self) -> String {
        WallClock(i64::try_from(self.taken / 1_000_000_000).unwrap_or_default()).write()
    }
}

fn may_be_moment(text: &str) -> bool {
    text.len() >= 20 && text.as_bytes()[10] == b'T'
}

fn is_written_by_people(key: &str) -> bool {
    matches!(key.as_bytes(), b"annotations" | b"labels" | b"data" | b"env" | b"args" | b"command")
}

/// Every text that could be a moment; what people write into objects is none.
fn each(json: &mut Json, key: &str, act: &mut impl FnMut(&str, &mut String)) {
    match json {
        Json::String(text) if may_be_moment(text) => act(key, text),
        Json::Array(items) => items.iter_mut().for_each(|item| each(item, key, act)),
        Json::Object(fields) => {
            for (name, value) in fields {
                if !is_written_by_people(name) {
                    each(value, name, act);
                }
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}
