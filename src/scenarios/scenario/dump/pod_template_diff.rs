//! Compares a pod with its controller's template, in the fields that affect scheduling, admission and
//! readiness.
//!
//! Simplified: injected volumes and environment variables, and rewritten images and probes, are ignored.

use std::sync::Arc;

use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use crate::api::{DaemonSet, Kind, Object, Pod, Quantity, Resource as _, StatefulSet, Str};
use crate::cluster::PodEdit;

use super::reconstruct_owners::{REVISION_LABEL, is_controller_label};

const SPEC_FIELDS: [&str; 7] = [
    "hostNetwork",
    "priorityClassName",
    "resources",
    "runtimeClassName",
    "schedulerName",
    "securityContext",
    "terminationGracePeriodSeconds",
];
const SPEC_LISTS: [&str; 4] =
    ["readinessGates", "schedulingGates", "tolerations", "topologySpreadConstraints"];
const CONTAINER_FIELDS: [&str; 3] = ["lifecycle", "ports", "securityContext"];
/// The fields of an injected container that refer to volumes and objects which a new pod may not have.
const REFERENCE_FIELDS: [&str; 4] = ["env", "envFrom", "volumeDevices", "volumeMounts"];
/// Source: kubernetes/kubernetes:plugin/pkg/admission/defaulttolerationseconds/admission.go.
const DEFAULT_TOLERATION_SECONDS: i64 = 300;

/// The edits that turn a pod made from the template into `pod`.
pub(super) fn diff_pod_and_template(pod: &Arc<Pod>, controller: &Object) -> Vec<PodEdit> {
    let Some(template) = controller.template() else { return Vec::new() };
    let to_json = |spec, labels| {
        let mut object = Object::from(Pod { spec, ..Pod::default() });
        object.meta_mut().labels = labels;
        // Apply the pod defaults before comparing, because templates lack them. For example, a pod's requests
        // default to its limits.
        object.complete();
        object.to_json()
    };
    let before = to_json(template.spec.clone(), template.metadata.labels.clone());
    let after = to_json(pod.spec.clone(), pod.metadata.labels.clone());
    let is_daemon = controller.kind() == Kind::DaemonSet;
    let mut edits = diff_containers(&before["spec"], &after["spec"]);
    if is_outdated(pod, controller) {
        // For a pod of an older template, keep only the injected containers, because other differences may
        // come from the template update.
        edits.retain(|edit| edit.added_container().is_some());
        return edits;
    }
    let mut paths: Vec<Vec<&str>> = SPEC_FIELDS.iter().map(|field| vec!["spec", *field]).collect();
    paths.extend(keys(&after["spec"]["nodeSelector"]).map(|key| vec!["spec", "nodeSelector", key]));
    let labels = keys(&after["metadata"]["labels"]).filter(|key| !is_controller_label(key));
    paths.extend(
        labels
            .filter(|key| template.metadata.labels.get(key).is_none())
            .map(|key| vec!["metadata", "labels", key]),
    );
    for key in keys(&after["spec"]["affinity"]) {
        // Ignore differences that do not come from admission: the DaemonSet controller pins each pod to its
        // node, and the API server expands `matchLabelKeys`.
        let is_rewritten = is_daemon && key == "nodeAffinity"
            || before["spec"]["affinity"][key].to_string().contains("matchLabelKeys");
        paths.extend((!is_rewritten).then(|| vec!["spec", "affinity", key]));
    }
    edits.extend(paths.iter().filter_map(|path| diff_field((&before, &after), None, path)));
    for list in SPEC_LISTS {
        for item in items(&after["spec"][list]) {
            let is_built_in =
                item["key"].as_str().is_some_and(|key| key.starts_with("node.kubernetes.io/"))
                    && (is_daemon || item["tolerationSeconds"] == DEFAULT_TOLERATION_SECONDS);
            if !is_built_in && !items(&before["spec"][list]).contains(item) {
                edits.push(PodEdit::Add { list, item: item.clone() });
            }
        }
    }
    edits
}

fn diff_containers(before: &Json, after: &Json) -> Vec<PodEdit> {
    let mut edits = Vec::new();
    for list in ["initContainers", "containers"] {
        for container in items(&after[list]) {
            let name = container["name"].as_str();
            let Some(declared) =
                items(&before[list]).iter().find(|other| other["name"].as_str() == name)
            else {
                let mut fields = container.as_object().cloned().unwrap_or_default();
                fields.retain(|field, _| !REFERENCE_FIELDS.contains(&field.as_str()));
                edits.push(PodEdit::Add { list, item: fields.into() });
                continue;
            };
            let mut paths: Vec<Vec<&str>> =
                CONTAINER_FIELDS.iter().map(|field| vec![*field]).collect();
            for part in ["requests", "limits"] {
                let amount = |json: &Json, key: &str| {
                    Quantity::deserialize(&json["resources"][part][key])
                        .ok()
                        .map(|amount| amount.nano)
                };
                let changed = keys(&container["resources"][part])
                    .filter(|key| amount(declared, key) != amount(container, key));
                paths.extend(changed.map(|key| vec!["resources", part, key]));
            }
            edits.extend(
                paths.iter().filter_map(|path| diff_field((declared, container), name, path)),
            );
        }
    }
    edits
}

fn diff_field(
    (before, after): (&Json, &Json),
    container: Option<&str>,
    path: &[&str],
) -> Option<PodEdit> {
    let [from, to] = [before, after].map(|json| path.iter().fold(json, |json, key| &json[*key]));
    (from != to && !to.is_null() && *to != json!({})).then(|| PodEdit::Set {
        container: container.map(Str::from),
        path: path.iter().map(|key| (*key).to_owned()).collect(),
        from: from.clone(),
        to: to.clone(),
    })
}

/// Whether the pod was made from an earlier template of its StatefulSet or DaemonSet.
fn is_outdated(pod: &Pod, controller: &Object) -> bool {
    let labels = &pod.metadata.labels;
    if let Some(set) = StatefulSet::of(controller) {
        let current = &set.status.update_revision;
        return !current.is_empty()
            && labels.get(REVISION_LABEL).is_some_and(|name| name != current);
    }
    let generation =
        labels.get("pod-template-generation").and_then(|text| text.parse::<i64>().ok());
    DaemonSet::of(controller).is_some_and(|set| {
        set.status.updated_number_scheduled == 0
            && set
                .template_generation()
                .zip(generation)
                .is_some_and(|(current, used)| used < current)
    })
}

fn keys(json: &Json) -> impl Iterator<Item = &str> {
    json.as_object().into_iter().flat_map(|fields| fields.keys()).map(String::as_str)
}

fn items(json: &Json) -> &[Json] {
    json.as_array().map_or(&[], Vec::as_slice)
}
