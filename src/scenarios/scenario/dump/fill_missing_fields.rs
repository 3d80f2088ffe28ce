//! Fills in the fields that old servers do not write and that tools strip from a dump.
//!
//! An absent field is unknown, not false, so it is inferred from the rest of the dump.

use serde_json::{Value as Json, json};

use super::syntax_tree_to_json::RawObject;
use crate::api::{Kind, Uid};
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// Cross-object information for inferring missing fields.
pub(super) struct FieldFiller {
    /// The UID of each object, by kind, namespace and name.
    uids: OrderedMap<String, Json>,
    nodes_with_pods: OrderedSet<String>,
    /// The number of pods whose masked address has been replaced.
    masked_pods: u32,
}

impl FieldFiller {
    pub(super) fn new(all: &[RawObject]) -> FieldFiller {
        let uids = all
            .iter()
            .map(|raw| (format!("{}/{}", raw.kind, raw.key), uid_or_generated(raw)))
            .collect();
        FieldFiller { uids, nodes_with_pods: OrderedSet::new(), masked_pods: 0 }
    }

    /// Fills in the missing fields in an object's JSON. All pods must be processed before any Node.
    pub(super) fn fill_missing_fields(&mut self, raw: &RawObject, json: &mut Json) {
        set_if_absent(&mut json["metadata"], "uid", uid_or_generated(raw));
        if raw.kind == Kind::Pod {
            add_mirror_pod_owner(json);
            self.replace_masked_address(json);
        }
        self.resolve_owner_uids(&mut json["metadata"]);
        if raw.kind == Kind::Pod && fill_pod_status(json).is_some() {
            self.nodes_with_pods.extend(json["spec"]["nodeName"].as_str().map(str::to_owned));
        } else if raw.kind == Kind::Node {
            fill_node_status(json, self.nodes_with_pods.contains(&raw.key));
        }
    }

    /// Assigns a pod a unique IP address if an anonymizer has masked it. Otherwise all pods would have the
    /// same address and be merged into one endpoint.
    fn replace_masked_address(&mut self, pod: &mut Json) {
        let is_masked =
            |ip: &str| !ip.chars().all(|ch| ch.is_ascii_hexdigit() || ".:".contains(ch));
        if pod["status"]["podIP"].as_str().is_some_and(is_masked) {
            self.masked_pods += 1;
            let [_, second, third, fourth] = self.masked_pods.to_be_bytes();
            let ip = format!("100.{second}.{third}.{fourth}");
            pod["status"]["podIPs"] = json!([{"ip": ip}]);
            pod["status"]["podIP"] = ip.into();
        }
    }

    /// Fills in missing owner UIDs by name.
    fn resolve_owner_uids(&self, meta: &mut Json) {
        let namespace = meta["namespace"].as_str().unwrap_or_default().to_owned();
        let owners = meta.get_mut("ownerReferences").and_then(Json::as_array_mut);
        for owner in owners.into_iter().flatten().filter(|owner| owner["uid"].is_null()) {
            let [kind, name] =
                ["kind", "name"].map(|field| owner[field].as_str().unwrap_or_default());
            let (namespaced, global) =
                (format!("{kind}/{namespace}/{name}"), format!("{kind}/{name}"));
            let uid = self.uids.get(&namespaced).or_else(|| self.uids.get(&global)).cloned();
            let generated = || Uid::new(fnv::hash_64(&namespaced)).to_string().into();
            set_if_absent(owner, "uid", uid.unwrap_or_else(generated));
        }
    }
}

/// Sets the Node as the owner of a mirror pod, because old kubelets do not set this owner reference.
fn add_mirror_pod_owner(pod: &mut Json) {
    let node = &pod["spec"]["nodeName"];
    if node.is_string() && pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_string()
    {
        let owners =
            json!([{"apiVersion": "v1", "kind": "Node", "name": node, "controller": true}]);
        set_if_absent(&mut pod["metadata"], "ownerReferences", owners);
    }
}

fn uid_or_generated(object: &RawObject) -> Json {
    if !object.uid.is_null() {
        return object.uid.clone();
    }
    Uid::new(fnv::hash_64(&format!("{}/{}", object.kind, object.key))).to_string().into()
}

/// Sets a field of an object where it is absent or null.
fn set_if_absent(object: &mut Json, field: &str, value: Json) {
    if let Some(fields) = object.as_object_mut()
        && fields.get(field).is_none_or(Json::is_null)
        && !value.is_null()
    {
        fields.insert(field.to_owned(), value);
    }
}

fn find_condition<'a>(status: &'a Json, kind: &str) -> Option<&'a Json> {
    status["conditions"].as_array()?.iter().find(|condition| condition["type"] == kind)
}

fn add_condition(status: &mut Json, kind: &str, holds: bool) {
    set_if_absent(status, "conditions", json!([]));
    if let Some(all) = status.get_mut("conditions").and_then(Json::as_array_mut) {
        all.push(json!({"type": kind, "status": if holds { "True" } else { "False" }}));
    }
}

/// Fills in missing status fields for a pod whose containers have started. Returns `None` for any other pod.
fn fill_pod_status(pod: &mut Json) -> Option<()> {
    let fields = pod.as_object_mut()?;
    let spec = fields.get("spec")?;
    spec["nodeName"].as_str().filter(|name| !name.is_empty())?;
    let containers = |list: &str| -> Vec<ContainerSpecInfo> {
        let all = spec[list].as_array().into_iter().flatten();
        all.map(|container| ContainerSpecInfo::from_spec(container, list == "initContainers"))
            .collect()
    };
    let (init, main) = (containers("initContainers"), containers("containers"));
    let status = fields.get_mut("status").filter(|status| status.is_object())?;
    let reported_ready =
        find_condition(status, "Ready").map(|condition| condition["status"] == "True");
    let mut statuses = status["containerStatuses"].as_array().into_iter().flatten();
    let runs =
        statuses.any(|entry| entry["ready"] == true || entry["state"]["running"].is_object());
    if runs || reported_ready == Some(true) {
        set_if_absent(status, "phase", "Running".into());
    }
    if status["phase"] != "Running" {
        return None;
    }
    let first_ip = status["podIPs"][0]["ip"].clone();
    set_if_absent(status, "podIP", first_ip);
    let is_ready = reported_ready != Some(false);
    let init_ready = fill_container_statuses(status, ("initContainerStatuses", &init), is_ready);
    let main_ready = fill_container_statuses(status, ("containerStatuses", &main), is_ready);
    if reported_ready.is_none() {
        add_condition(status, "Ready", init_ready && main_ready);
    }
    Some(())
}

struct ContainerSpecInfo {
    name: Json,
    has_startup_probe: bool,
    /// True for init containers other than sidecars, which have completed in a running pod.
    has_completed: bool,
}

impl ContainerSpecInfo {
    fn from_spec(spec: &Json, is_init: bool) -> ContainerSpecInfo {
        ContainerSpecInfo {
            name: spec["name"].clone(),
            has_startup_probe: !spec["startupProbe"].is_null(),
            has_completed: is_init && spec["restartPolicy"] != "Always",
        }
    }
}

/// Completes one list of container statuses of a running pod; returns whether all are ready.
fn fill_container_statuses(
    status: &mut Json,
    (list, all): (&str, &[ContainerSpecInfo]),
    pod_ready: bool,
) -> bool {
    set_if_absent(status, list, json!([]));
    let Some(statuses) = status.get_mut(list).and_then(Json::as_array_mut) else { return false };
    for container in all {
        if statuses.iter().all(|entry| entry["name"] != container.name) {
            statuses.push(json!({"name": container.name}));
        }
        let Some(entry) = statuses.iter_mut().find(|entry| entry["name"] == container.name) else {
            continue;
        };
        if container.has_completed {
            set_if_absent(
                entry,
                "state",
                json!({"terminated": {"exitCode": 0, "reason": "Completed"}}),
            );
            set_if_absent(entry, "ready", true.into());
            continue;
        }
        set_if_absent(entry, "state", json!({"running": {}}));
        let runs = entry["state"]["running"].is_object();
        set_if_absent(entry, "ready", (runs && pod_ready).into());
        // Source: kubernetes/api:core/v1/types.go `ContainerStatus.Started`, new in 1.16.
        let started = runs && (entry["ready"] == true || !container.has_startup_probe);
        set_if_absent(entry, "started", started.into());
    }
    statuses.iter().all(|entry| entry["ready"] == true)
}

/// A Node without a Ready condition counts as ready only if it runs pods or reports a kubelet version.
fn fill_node_status(node: &mut Json, runs_pods: bool) {
    set_if_absent(node, "status", json!({}));
    let Some(status) = node.get_mut("status").filter(|status| status.is_object()) else { return };
    for (absent, source) in [("capacity", "allocatable"), ("allocatable", "capacity")] {
        let amounts = status[source].clone();
        set_if_absent(status, absent, amounts);
    }
    let version = status["nodeInfo"]["kubeletVersion"].as_str().unwrap_or_default();
    if find_condition(status, "Ready").is_none() && (runs_pods || !version.is_empty()) {
        add_condition(status, "Ready", true);
    }
}
