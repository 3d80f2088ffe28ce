//! Lists the component that writes an object's status in `managedFields`.
//!
//! The entry is derived for responses, because tracking every write of a component would be too slow.
//!
//! Simplified: only objects that clients manage get the entry, it covers only the status, and it causes no
//! conflicts.

use prova_apimachinery::managed_fields::{self, Manager};
use serde_json::{Value, json};

use crate::served_resources::ServedResource;

/// Returns the component that writes the status, and a field whose presence shows that it has been written.
fn status_writer(resource: &ServedResource) -> Option<(&'static str, &'static str)> {
    let field = match resource.kind_name.as_str() {
        _ if resource.schema.is_custom() => return None,
        "Pod" => return Some(("kubelet", "startTime")),
        "Deployment"
        | "ReplicaSet"
        | "StatefulSet"
        | "DaemonSet"
        | "ReplicationController"
        | "PodDisruptionBudget" => "observedGeneration",
        "Job" => "startTime",
        "CronJob" => "lastScheduleTime",
        "HorizontalPodAutoscaler" => "conditions",
        "PersistentVolumeClaim" => "capacity",
        "ResourceQuota" => "hard",
        _ => return None,
    };
    Some(("kube-controller-manager", field))
}

fn is_status_entry_of(entry: &Value, manager: &str) -> bool {
    entry["manager"] == manager && entry["subresource"] == "status"
}

/// Appends an entry for the status fields that no client owns.
pub(super) fn add_entry(resource: &ServedResource, json: &mut Value) {
    let Some(entries) = json["metadata"]["managedFields"].as_array() else { return };
    let Some((name, evidence)) = status_writer(resource) else { return };
    let mut status = json["status"].as_object().cloned().unwrap_or_default();
    status.retain(|field, _| {
        entries.iter().all(|entry| entry["fieldsV1"]["f:status"][format!("f:{field}")].is_null())
    });
    let is_written = status.get(evidence).is_some_and(|value| !value.is_null());
    if !is_written || entries.iter().any(|entry| is_status_entry_of(entry, name)) {
        return;
    }
    let mut written = json!({"metadata": {}, "status": status});
    let mut time = json["metadata"]["creationTimestamp"].as_str().unwrap_or_default().to_owned();
    resource.schema.visit_times(&mut written, &mut |text, _| {
        if *text > time {
            time.clone_from(text);
        }
    });
    let (name, subresource) = (name.to_owned(), "status".to_owned());
    let manager = Manager {
        name,
        api_version: resource.api_version(),
        subresource,
        time,
        has_status_subresource: true,
    };
    managed_fields::update_field_ownership(&resource.schema, None, &mut written, &manager);
    if let Some(entries) = json["metadata"]["managedFields"].as_array_mut() {
        entries.extend(written.pointer("/metadata/managedFields/0").cloned());
    }
}

/// Removes the derived entry from an object that a client sends back.
pub(crate) fn remove_entry(resource: &ServedResource, desired: &mut Value, live: &Value) {
    let Some((name, _)) = status_writer(resource) else { return };
    let mut stored = live["metadata"]["managedFields"].as_array().into_iter().flatten();
    if !stored.any(|entry| is_status_entry_of(entry, name))
        && let Some(Value::Array(entries)) = desired.pointer_mut("/metadata/managedFields")
    {
        entries.retain(|entry| !is_status_entry_of(entry, name));
    }
}
