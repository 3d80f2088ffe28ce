//! Shifts a dump's timestamps to before the start of the run.
//!
//! Virtual time begins when the dump was taken, and nothing can be older than its beginning: all
//! moments of the past come to lie in the first tenth of a second, in their order.
//!
//! Simplified: what counts the time since a moment of the past (ages, `ttlSecondsAfterFinished`,
//! back-offs) counts from the beginning of the run.

use serde_json::Value as Json;

use super::Raw;
use crate::api::Time;
use crate::cluster::WallClock;
use crate::kernel::{OrderedMap, SimTime};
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

/// When the dump was taken, by the youngest past moment in it \[ns since 1970\].
pub(super) fn taken(all: &mut [Raw]) -> Option<u64> {
    let mut newest = None;
    for (_, json) in all.iter_mut() {
        each(json, "", &mut |key, text| {
            let happened = key.starts_with("last") || HAPPENED.contains(&key);
            newest = newest.max(Time::unix_nanos(text).filter(|_| happened));
        });
    }
    newest
}

/// Moves every moment to where it lies when `taken` is the beginning of the run; the same as a clock
/// shows it.
pub(super) fn shift(all: &mut [Raw], taken: u64) -> String {
    let mut past: OrderedMap<u64, u64> = OrderedMap::new();
    for (_, json) in all.iter_mut() {
        each(json, "", &mut |key, text| {
            let at = Time::unix_nanos(text).filter(|at| key != AHEAD && *at <= taken);
            past.extend(at.map(|at| (at, 0)));
        });
    }
    let step = STEP.min(Time::PAST / (past.len() as u64 + 1)).max(1);
    (0..).zip(past.values_mut()).for_each(|(place, at)| *at = place * step);
    for (_, json) in all.iter_mut() {
        each(json, "", &mut |_, text| {
            let Some(at) = Time::unix_nanos(text) else { return };
            let moved = past.get(&at).copied().unwrap_or_else(|| at.saturating_sub(taken));
            *text = Time(SimTime::from_nanos(moved)).rfc3339();
        });
    }
    let seconds = i64::try_from(taken / 1_000_000_000).unwrap_or_default();
    WallClock(seconds).write()
}

/// Every text that could be a moment; what people write into objects is none.
fn each(json: &mut Json, key: &str, act: &mut impl FnMut(&str, &mut String)) {
    match json {
        Json::String(text) if text.len() >= 20 && text.as_bytes().get(10) == Some(&b'T') => {
            act(key, text)
        }
        Json::Array(items) => items.iter_mut().for_each(|item| each(item, key, act)),
        Json::Object(fields) => {
            for (name, value) in fields {
                if !["annotations", "labels", "data", "env", "args", "command"].contains(&&**name) {
                    each(value, name, act);
                }
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}
