//! Converts simulated timestamps to the client's clock, and returns the timestamps that clients wrote
//! unchanged.
//!
//! Components compare stored times with the virtual clock, so a client's timestamp is stored as a virtual
//! time too. The original value is recorded in the object's unmodelled metadata, and is served until the
//! field changes. The same record stores values that `Time` and `Uid` cannot represent: times before the
//! start of the run, and UIDs that are not UUIDs.
//!
//! Simplified: components and table columns treat a time before the run as the start of the run.

use std::collections::BTreeMap;
use std::ops::Range;

use prova_api::meta::EPOCH_UNIX_SECS;
use prova_api::{Kind, Object, ObjectMeta, Time, Uid, custom_resources};
use prova_apimachinery::time;
use serde_json::{Map, Value, json};

use crate::served_resources::ServedResource;

/// The metadata field that records the values that clients wrote. It maps the path of a timestamp to its
/// `virtual` and `written` forms, and a stored UID to its original text.
const RECORD: &str = "prova/written";

/// The range of timestamps that are shifted, in Unix seconds (about the years 100 to 9000). Zero and values
/// outside this range are sentinels for "never" or "always", and are left unchanged.
const SHIFTABLE_TIMES: Range<i64> = -59_000_000_000..221_845_392_000;

/// Stored in place of a time that is too late for `Time`.
const LATEST_TIME: &str = "2500-01-01T00:00:00Z";

/// Visits the timestamps that components may read or write. For a custom resource, only the metadata is
/// visited.
fn visit_times(
    resource: &ServedResource,
    json: &mut Value,
    visit: &mut dyn FnMut(&str, &mut String, bool),
) {
    let is_custom = custom_resources::is_defined_by_crd(resource.kind);
    resource.schema.visit_times_with_paths(json, &mut |path, text, is_micro_time| {
        // Normalize the path, so that an Event's timestamps have the same paths in both API groups.
        let path = match path {
            "/deprecatedFirstTimestamp" => "/firstTimestamp",
            "/deprecatedLastTimestamp" => "/lastTimestamp",
            path => path,
        };
        if !is_custom || is_set_by_server(path) {
            visit(path, text, is_micro_time);
        }
    });
}

fn is_set_by_server(path: &str) -> bool {
    path.starts_with("/metadata/")
}

fn canonical(text: &str, is_micro_time: bool) -> String {
    let mut text = text.to_owned();
    super::canonicalize_timestamp(&mut text, is_micro_time);
    text
}

/// Adds `seconds` to a timestamp, and pads a whole-second `MicroTime` to six decimals.
fn shift(text: &mut String, is_micro_time: bool, seconds: i64) {
    let Some((clock, suffix)) = text.split_at_checked("2026-01-01T00:00:00".len()) else { return };
    let suffix = if is_micro_time && suffix == "Z" { ".000000Z" } else { suffix };
    let parsed = time::parse(&format!("{clock}Z"));
    if let Some((at, _)) = parsed.filter(|(at, _)| *at != 0 && SHIFTABLE_TIMES.contains(at)) {
        let shifted = time::format(at.saturating_add(seconds), None);
        *text = format!("{}{suffix}", shifted.trim_end_matches('Z'));
    }
}

/// The nearest time that `Time` can represent, in canonical form.
fn nearest_storable(text: &str, is_micro_time: bool) -> String {
    let is_late = || time::parse(text).is_some_and(|(at, _)| at > EPOCH_UNIX_SECS.cast_signed());
    let stored = Time::parse(text).or_else(|| Time::parse(LATEST_TIME).filter(|_| is_late()));
    canonical(&stored.unwrap_or_default().rfc3339(), is_micro_time)
}

/// Visits the UIDs of the references that are stored as `Uid`.
fn visit_uids(kind: Kind, json: &mut Value, visit: &mut dyn FnMut(&mut String)) {
    fn walk(json: &mut Value, visit: &mut dyn FnMut(&mut String)) {
        if let Value::Array(items) = json {
            items.iter_mut().for_each(|item| walk(item, visit));
        } else if let Some(reference) = json.get_mut("targetRef") {
            walk(reference, visit);
        } else if let Some(Value::String(text)) = json.get_mut("uid") {
            visit(text);
        }
    }
    let pointers = [
        "/metadata/ownerReferences",
        "/involvedObject",
        "/regarding",
        "/spec/claimRef",
        "/endpoints",
        "/status/active",
    ];
    let count = if matches!(kind, Kind::Custom(_)) { 1 } else { pointers.len() };
    for pointer in &pointers[..count] {
        json.pointer_mut(pointer).into_iter().for_each(|references| walk(references, visit));
    }
}

/// Converts the JSON of a stored object for a client whose clock is `time_offset` seconds ahead.
pub(super) fn restore_and_shift(resource: &ServedResource, json: &mut Value, time_offset: i64) {
    let metadata = json.get_mut("metadata").and_then(Value::as_object_mut);
    let record = metadata.and_then(|metadata| metadata.remove(RECORD)).unwrap_or_default();
    visit_times(resource, json, &mut |path, text, is_micro_time| {
        if let Some(recorded) = record[path]["virtual"].as_str()
            && nearest_storable(recorded, is_micro_time) == nearest_storable(text, is_micro_time)
        {
            if let Some(written) = record[path]["written"].as_str().filter(|_| time_offset != 0) {
                return written.clone_into(text);
            }
            recorded.clone_into(text);
        }
        shift(text, is_micro_time, time_offset);
    });
    if !record.is_null() {
        visit_uids(resource.kind, json, &mut |uid| {
            if let Some(written) = record[uid.as_str()].as_str() {
                written.clone_into(uid);
            }
        });
    }
}

/// A UID in one of the object's references, as the client wrote it.
pub(crate) fn uid_text(meta: &ObjectMeta, uid: Uid) -> String {
    let stored = uid.to_string();
    let written = meta.rest.get("metadata").and_then(|metadata| metadata[RECORD][&stored].as_str());
    written.map_or(stored, str::to_owned)
}

/// The timestamps of an object before a write.
#[derive(Default)]
pub(crate) struct KnownTimes {
    /// The canonical virtual times, by path.
    times: BTreeMap<String, String>,
    /// The entries of the record that still apply.
    record: Map<String, Value>,
}

impl KnownTimes {
    pub(crate) fn new(resource: &ServedResource, current: Option<&Object>) -> KnownTimes {
        let mut known = KnownTimes::default();
        let Some(current) = current else { return known };
        let record = &current.meta().rest.get("metadata").unwrap_or(&Value::Null)[RECORD];
        visit_times(
            resource,
            &mut super::to_served(resource, current, 0),
            &mut |path, text, is_micro_time| {
                let time = canonical(text, is_micro_time);
                if record[path]["virtual"] == time {
                    known.record.insert(path.to_owned(), record[path].clone());
                }
                known.times.insert(path.to_owned(), time);
            },
        );
        known
    }

    fn find_entry(&self, form: &str, time: &str) -> Option<&Value> {
        self.record.values().find(|entry| entry[form] == time)
    }

    /// Whether a timestamp in the body would map to the same virtual time as a different timestamp that was
    /// recorded earlier. This happens if a client changes a time by exactly the amount that the clock has
    /// jumped.
    pub(crate) fn has_collision(
        &self,
        resource: &ServedResource,
        body: &mut Value,
        time_offset: i64,
    ) -> bool {
        let mut has_collision = false;
        visit_times(resource, body, &mut |path, text, is_micro_time| {
            let mut time = canonical(text, is_micro_time);
            // Skip timestamps that were set by the simulation. Only timestamps written by a client can
            // collide.
            let is_simulated = self.times.contains_key(path) && !self.record.contains_key(path);
            if !is_simulated && !is_set_by_server(path) && time_offset != 0 {
                let written = time.clone();
                shift(&mut time, is_micro_time, time_offset.saturating_neg());
                let earlier =
                    self.find_entry("virtual", &time).and_then(|entry| entry["written"].as_str());
                has_collision |= earlier.is_some_and(|earlier| earlier != written);
            }
        });
        has_collision
    }

    /// Converts the timestamps of a request body to virtual times. A timestamp that a client wrote earlier
    /// maps to the same virtual time as before, even if the clock has jumped since. Returns whether the body
    /// has a new timestamp.
    pub(crate) fn shift_to_virtual(
        &self,
        resource: &ServedResource,
        body: &mut Value,
        time_offset: i64,
    ) -> bool {
        let mut has_new_time = false;
        visit_times(resource, body, &mut |path, text, is_micro_time| {
            let mut shifted = text.clone();
            shift(&mut shifted, is_micro_time, time_offset.saturating_neg());
            let is_echo = self.times.get(path) == Some(&canonical(&shifted, is_micro_time));
            if !is_echo && !is_set_by_server(path) && time_offset != 0 {
                let entry = self.find_entry("written", &canonical(text, is_micro_time));
                match entry.and_then(|entry| entry["virtual"].as_str()) {
                    Some(recorded) => recorded.clone_into(&mut shifted),
                    None => has_new_time = true,
                }
            }
            *text = shifted;
        });
        has_new_time
    }

    /// Builds the record of client-written values for the desired object, and replaces the times that `Time`
    /// cannot parse. `time_offset` is the offset of the client's clock, or zero if the client wrote virtual
    /// times.
    pub(crate) fn build_record(
        &self,
        resource: &ServedResource,
        desired: &mut Value,
        time_offset: i64,
    ) -> Map<String, Value> {
        let mut record = Map::new();
        visit_times(resource, desired, &mut |path, text, is_micro_time| {
            if time::parse(text).is_none() {
                return;
            }
            let (time, stored) =
                (canonical(text, is_micro_time), nearest_storable(text, is_micro_time));
            let entry = if is_set_by_server(path) || self.times.get(path) == Some(&time) {
                self.record.get(path).cloned()
            } else if let Some(entry) = self.find_entry("virtual", &time) {
                Some(entry.clone())
            } else if time_offset != 0 {
                let mut written = time.clone();
                shift(&mut written, is_micro_time, time_offset);
                Some(json!({"virtual": time, "written": written}))
            } else {
                (stored != time).then(|| json!({"virtual": time}))
            };
            record.extend(entry.map(|entry| (path.to_owned(), entry)));
            if Time::parse(text).is_none() {
                *text = stored;
            }
        });
        visit_uids(resource.kind, desired, &mut |text| {
            let uid: Uid = serde_json::from_value(text.as_str().into()).unwrap_or_default();
            if !uid.is_unset() && uid.to_string() != *text {
                record.insert(uid.to_string(), text.as_str().into());
            }
        });
        record
    }
}

/// Stores the result of [`KnownTimes::build_record`] in the object.
pub(crate) fn store_record(object: &mut Object, record: Map<String, Value>) {
    if !record.is_empty() {
        let rest = &mut object.meta_mut().rest;
        let mut metadata =
            rest.get("metadata").and_then(Value::as_object).cloned().unwrap_or_default();
        metadata.insert(RECORD.to_owned(), record.into());
        rest.set("metadata", Some(metadata.into()));
    }
}
