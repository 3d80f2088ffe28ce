//! Fills in the fields that old servers do not write and that tools strip from a dump.
//!
//! An absent field is unknown, not false: each is derived from what the rest of the dump says.

use serde_json::{Value as Json, json};

use super::syntax_tree_to_json::Unread;
use crate::api::{Kind, Uid};
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// What the objects of a dump say about each other.
pub(super) struct Filler {
    /// The UID of each object, by kind, namespace and name.
    uids: OrderedMap<String, Json>,
    /// The nodes on which one of the pods so far runs.
    busy: OrderedSet<String>,
}

impl Filler {
    pub(super) fn of(all: &[Unread]) -> Filler {
        let uids = all.iter().map(|own| (format!("{}/{}", own.kind, own.key), uid(own))).collect();
        Filler { uids, busy: OrderedSet::new() }
    }

    /// Completes the JSON of one object. Nodes must come after all pods.
    pub(super) fn fill(&mut self, unread: &Unread, json: &mut Json) {
        default(&mut json["metadata"], "uid", uid(unread));
        self.find_owners(&mut json["metadata"]);
        if unread.kind == Kind::Pod && pod_status(json).is_some() {
            self.busy.extend(json["spec"]["nodeName"].as_str().map(str::to_owned));
        } else if unread.kind == Kind::Node {
            node_status(json, self.busy.contains(&unread.key));
        }
    }

    /// References without a UID find their owner by name.
    fn find_owners(&self, meta: &mut Json) {
        let namespace = meta["namespace"].as_str().unwrap_or_default().to_owned();
        let owners = meta.get_mut("ownerReferences").and_then(Json::as_array_mut);
        for owner in owners.into_iter().flatten().filter(|owner| owner["uid"].is_null()) {
            let [kind, name] =
                ["kind", "name"].map(|field| owner[field].as_str().unwrap_or_default());
            let (near, global) = (format!("{kind}/{namespace}/{name}"), format!("{kind}/{name}"));
            let uid = self.uids.get(&near).or_else(|| self.uids.get(&global)).cloned();
            let made_up = || Uid::new(fnv::hash_64(&near)).to_string().into();
            default(owner, "uid", uid.unwrap_or_else(made_up));
        }
    }
}

/// An object without a UID gets one.
fn uid(object: &Unread) -> Json {
    if !object.uid.is_null() {
        return object.uid.clone();
    }
    Uid::new(fnv::hash_64(&format!("{}/{}", object.kind, object.key))).to_string().into()
}

/// Sets a field of an object where it is absent or null.
fn default(object: &mut Json, field: &str, value: Json) {
    if let Some(fields) = object.as_object_mut()
        && fields.get(field).is_none_or(Json::is_null)
        && !value.is_null()
    {
        fields.insert(field.to_owned(), value);
    }
}

/// The condition of this type in a status.
fn condition<'a>(status: &'a Json, kind: &str) -> Option<&'a Json> {
    status["conditions"].as_array()?.iter().find(|own| own["type"] == kind)
}

fn add_condition(status: &mut Json, kind: &str, holds: bool) {
    default(status, "conditions", json!([]));
    if let Some(all) = status.get_mut("conditions").and_then(Json::as_array_mut) {
        all.push(json!({"type": kind, "status": if holds { "True" } else { "False" }}));
    }
}

/// Completes the status of a pod whose containers have started; `None` for any other pod.
fn pod_status(pod: &mut Json) -> Option<()> {
    let fields = pod.as_object_mut()?;
    let spec = fields.get("spec")?;
    spec["nodeName"].as_str().filter(|name| !name.is_empty())?;
    let containers = |list: &str| -> Vec<Container> {
        let all = spec[list].as_array().into_iter().flatten();
        all.map(|own| Container::of(own, list == "initContainers")).collect()
    };
    let (init, main) = (containers("initContainers"), containers("containers"));
    let status = fields.get_mut("status").filter(|status| status.is_object())?;
    let said_ready = condition(status, "Ready").map(|own| own["status"] == "True");
    let mut statuses = status["containerStatuses"].as_array().into_iter().flatten();
    let runs = statuses.any(|own| own["ready"] == true || own["state"]["running"].is_object());
    if runs || said_ready == Some(true) {
        default(status, "phase", "Running".into());
    }
    if status["phase"] != "Running" {
        return None;
    }
    let first_ip = status["podIPs"][0]["ip"].clone();
    default(status, "podIP", first_ip);
    let is_ready = said_ready != Some(false);
    let init_ready = container_statuses(status, ("initContainerStatuses", &init), is_ready);
    let main_ready = container_statuses(status, ("containerStatuses", &main), is_ready);
    if said_ready.is_none() {
        add_condition(status, "Ready", init_ready && main_ready);
    }
    Some(())
}

/// What the spec of a container says about its status.
struct Container {
    name: Json,
    has_startup_probe: bool,
    /// An init container that is no sidecar: in a running pod it has completed.
    has_completed: bool,
}

impl Container {
    fn of(spec: &Json, is_init: bool) -> Container {
        Container {
            name: spec["name"].clone(),
            has_startup_probe: !spec["startupProbe"].is_null(),
            has_completed: is_init && spec["restartPolicy"] != "Always",
        }
    }
}

/// Completes one list of container statuses of a running pod; returns whether all are ready.
fn container_statuses(
    status: &mut Json,
    (list, all): (&str, &[Container]),
    pod_ready: bool,
) -> bool {
    default(status, list, json!([]));
    let Some(statuses) = status.get_mut(list).and_then(Json::as_array_mut) else { return false };
    for container in all {
        if statuses.iter().all(|own| own["name"] != container.name) {
            statuses.push(json!({"name": container.name}));
        }
        let Some(own) = statuses.iter_mut().find(|own| own["name"] == container.name) else {
            continue;
        };
        if container.has_completed {
            default(own, "state", json!({"terminated": {"exitCode": 0, "reason": "Completed"}}));
            default(own, "ready", true.into());
            continue;
        }
        default(own, "state", json!({"running": {}}));
        let runs = own["state"]["running"].is_object();
        default(own, "ready", (runs && pod_ready).into());
        // Source: kubernetes/api:core/v1/types.go `ContainerStatus.Started`, new in 1.16.
        let started = runs && (own["ready"] == true || !container.has_startup_probe);
        default(own, "started", started.into());
    }
    statuses.iter().all(|own| own["ready"] == true)
}

/// A Node without a Ready condition is ready only where something shows that a kubelet works there.
fn node_status(node: &mut Json, runs_pods: bool) {
    default(node, "status", json!({}));
    let Some(status) = node.get_mut("status").filter(|status| status.is_object()) else { return };
    for (absent, given) in [("capacity", "allocatable"), ("allocatable", "capacity")] {
        let amounts = status[given].clone();
        default(status, absent, amounts);
    }
    let version = status["nodeInfo"]["kubeletVersion"].as_str().unwrap_or_default();
    if condition(status, "Ready").is_none() && (runs_pods || !version.is_empty()) {
        add_condition(status, "Ready", true);
    }
}
