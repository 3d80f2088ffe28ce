//! The entries of `metadata.managedFields`: reading, writing, limiting and naming them.
//!
//! Source: kubernetes/apimachinery:pkg/util/managedfields/internal/managedfields.go and capmanagers.go.

use std::collections::BTreeMap;

use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use super::Manager;
use super::set::FieldPathSet;

/// The maximum number of Update entries per object. Older ones are merged.
const MAX_UPDATE_MANAGERS: usize = 10;

/// The maximum length of a name in a parsed `managedFields` entry. The limit is needed because every conflict
/// message repeats the name. Valid names are shorter.
const MAX_NAME_LEN: usize = 512;

/// The identity of a `managedFields` entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ManagerKey {
    name: String,
    is_update: bool,
    /// The API version of an Update entry. It is empty for Apply, which uses one entry for all versions.
    api_version: String,
    subresource: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ManagerEntry {
    pub(super) api_version: String,
    /// Empty if the entry has no timestamp.
    pub(super) time: String,
    pub(super) fields: FieldPathSet,
}

pub(super) type ManagerEntries = BTreeMap<ManagerKey, ManagerEntry>;

impl ManagerKey {
    pub(super) fn from_manager(manager: &Manager, is_update: bool) -> ManagerKey {
        ManagerKey {
            name: if manager.name.is_empty() { "unknown" } else { &manager.name }.to_owned(),
            is_update,
            api_version: if is_update { manager.api_version.clone() } else { String::new() },
            subresource: manager.subresource.clone(),
        }
    }

    /// Formats the manager for a conflict message.
    pub(super) fn describe(&self) -> String {
        let mut text = Value::from(&*self.name).to_string();
        if !self.subresource.is_empty() {
            text += &format!(" with subresource {:?}", self.subresource);
        }
        if self.is_update {
            text += &format!(" using {}", self.api_version);
        }
        text
    }
}

/// Parses an object's entries. The result is empty if any entry is malformed.
pub(super) fn parse_manager_entries(object: &Value) -> ManagerEntries {
    let list = object["metadata"]["managedFields"].as_array().into_iter().flatten();
    list.map(parse_manager_entry).collect::<Option<_>>().unwrap_or_default()
}

fn parse_manager_entry(json: &Value) -> Option<(ManagerKey, ManagerEntry)> {
    let text = |key: &str| json[key].as_str().unwrap_or_default().to_owned();
    let (is_update, api_version) = (json["operation"] == "Update", text("apiVersion"));
    let has_operation = is_update || json["operation"] == "Apply";
    let is_too_long =
        ["manager", "subresource", "apiVersion"].iter().any(|key| text(key).len() > MAX_NAME_LEN);
    if !has_operation || is_too_long || api_version.is_empty() || json["fieldsType"] != "FieldsV1" {
        return None;
    }
    let mut fields = if json["fieldsV1"].is_null() {
        FieldPathSet::new(false)
    } else {
        FieldPathSet::from_json(&json["fieldsV1"])?
    };
    fields.is_member = false;
    let owner = ManagerKey {
        name: text("manager"),
        is_update,
        api_version: if is_update { api_version.clone() } else { String::new() },
        subresource: text("subresource"),
    };
    Some((owner, ManagerEntry { api_version, time: text("time"), fields }))
}

/// Writes the non-empty entries, sorted by operation (Apply first) and then by time.
pub(super) fn write_manager_entries(object: &mut Value, entries: &ManagerEntries) {
    let mut sorted: Vec<_> = entries.iter().filter(|(_, entry)| !entry.fields.is_empty()).collect();
    sorted.stable_sort_by_key(|(owner, entry)| {
        (owner.is_update, &entry.time, &owner.name, &entry.api_version)
    });
    let list: Vec<_> = sorted.into_iter().map(|(owner, entry)| entry_json(owner, entry)).collect();
    let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) else { return };
    if list.is_empty() {
        metadata.remove("managedFields");
    } else {
        metadata.insert("managedFields".to_owned(), list.into());
    }
}

fn entry_json(owner: &ManagerKey, entry: &ManagerEntry) -> Value {
    let mut json = json!({
        "operation": if owner.is_update { "Update" } else { "Apply" },
        "apiVersion": entry.api_version,
        "fieldsType": "FieldsV1",
    });
    json["fieldsV1"] = entry.fields.to_json();
    for (key, text) in
        [("manager", &owner.name), ("time", &entry.time), ("subresource", &owner.subresource)]
    {
        if !text.is_empty() {
            json[key] = text.as_str().into();
        }
    }
    json
}

/// Merges the oldest updates of each version into the manager `ancient-changes`.
pub(super) fn cap_update_managers(entries: &mut ManagerEntries) {
    entries.retain(|_, entry| !entry.fields.is_empty());
    let updaters = entries.iter().filter(|(owner, _)| owner.is_update);
    let mut updaters: Vec<_> =
        updaters.map(|(owner, entry)| (entry.time.clone(), owner.clone())).collect();
    updaters.stable_sort();
    let appliers = entries.len() - updaters.len();
    let mut oldest = BTreeMap::new();
    for (time, owner) in updaters {
        let api_version = owner.api_version.clone();
        let first = oldest.entry(api_version.clone()).or_insert(owner.clone());
        if *first == owner || entries.len() - appliers <= MAX_UPDATE_MANAGERS {
            continue;
        }
        let name = "ancient-changes".to_owned();
        let bucket = ManagerKey { name, subresource: String::new(), ..owner.clone() };
        let existing = entries.remove(&bucket).or_else(|| entries.remove(first));
        let mut fields = entries.remove(&owner).unwrap_or_default().fields;
        fields.union_with(&existing.unwrap_or_default().fields);
        entries.insert(bucket, ManagerEntry { api_version, time, fields });
    }
}
