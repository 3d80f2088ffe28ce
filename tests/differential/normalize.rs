//! Normalizes objects, Events and responses by removing everything that depends on randomness or timing.
//!
//! A record, which is the normalized result of a test case, writes these values as follows:
//!
//! - Template and revision hashes: `hash1`, `hash2`, … in the order of their first appearance.
//! - Generated name suffixes: `xxxxx`. Objects that are then equal are counted in `copies`. `uidsSeen` shows that
//!   an object was replaced.
//! - UIDs, times, allocated addresses and node ports: `<uid>`, `<time>`, `<ip>`, `<port>`.
//! - A pod's node: `<node>`, unless the pod has the label `pinned`, because only one node is possible. For a
//!   DaemonSet, the set of its pods' nodes.
//! - Empty lists and maps; in a status also zero and false: Absent.
//! - Conditions: By type: status, reason and message.
//! - A pod's status: Phase, readiness, `nominatedNodeName`, `DisruptionTarget`, and `PodScheduled` while it has no
//!   node. Where pod specs are whole, also `qosClass`.
//! - Pod specs and templates: Whole in the generators `apply`, `custom-resources`, `finalizers`, `patches`,
//!   `updates`, `validation` and `zero-values`. Elsewhere a template is its image, and a pod has the fields that
//!   controllers and admission decide.
//! - `managedFields`: Only in `apply`, and only those of the test's own managers.
//! - Responses: Code, reason, message, causes, warnings and the names in a list. Where pod specs are whole, also the
//!   returned object.
//! - Events: The set of messages for each object and reason. `ScalingReplicaSet` loses its numbers, and `Scheduled`
//!   its node.
//! - Left out: Resource versions; generations of ReplicaSets and EndpointSlices; the data of ControllerRevisions;
//!   Endpoints; Events of kubelets, about write conflicts, and about pods that were created and deleted between two
//!   observations.
//!
//! A record lists each step with a JSON merge patch for each changed object.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

use crate::client::Response;
use crate::names::{NameNormalizer, SUFFIX};
use crate::record::ObservedState;
use crate::situation::RecordDetailLevel;
use crate::{array_or_empty, str_or_empty};

const HASH_LABELS: [&str; 3] =
    ["pod-template-hash", "controller-revision-hash", "controller.kubernetes.io/hash"];

/// The pod spec fields that are set by controllers and admission.
const POD_FIELDS: [&str; 7] = [
    "hostname",
    "subdomain",
    "nodeName",
    "priority",
    "priorityClassName",
    "schedulingGates",
    "nodeSelector",
];

/// Event messages caused by write conflicts or stale caches, after which the controller retries.
const RACES: [&str; 5] = [
    "the object has been modified",
    "StorageError: invalid object",
    "because it is being terminated",
    "informer cache is out of date",
    "status unknown for quota",
];

pub(crate) struct Normalizer {
    names: NameNormalizer,
    detail: RecordDetailLevel,
    /// The UIDs that have been observed under each key.
    uids: BTreeMap<String, BTreeSet<String>>,
}

impl Normalizer {
    pub(crate) fn new(namespace: &str, detail: RecordDetailLevel) -> Normalizer {
        Normalizer { names: NameNormalizer::new(namespace), detail, uids: BTreeMap::new() }
    }

    /// Returns the `Kind/name` key of an object or an object reference.
    pub(crate) fn key(&self, object: &Value) -> String {
        let name = str_or_empty(&object.get("metadata").unwrap_or(object)["name"]);
        format!("{}/{}", str_or_empty(&object["kind"]), self.names.normalize_text(name))
    }

    pub(crate) fn observe(&mut self, objects: &[Value], events: &[Value]) -> ObservedState {
        self.register_hashes(objects);
        let mut groups: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        for object in objects {
            let key = self.key(object);
            groups.entry(key.clone()).or_default().push(self.normalize_object(object));
            self.uids
                .entry(key)
                .or_default()
                .insert(str_or_empty(&object["metadata"]["uid"]).to_owned());
        }
        let mut state = self.normalize_events(events);
        for (key, mut group) in groups {
            // Objects whose names differ only in the random suffix form a multiset.
            group.sort_by_cached_key(Value::to_string);
            for (index, equal) in group.chunk_by(PartialEq::eq).enumerate() {
                let mut object = equal.first().cloned().unwrap_or_default();
                if key.ends_with(SUFFIX) {
                    object["copies"] = equal.len().into();
                }
                // The UID count shows whether an object was replaced.
                let uid_count = self.uids.get(&key).map_or(0, BTreeSet::len);
                if index == 0 && uid_count > 1 && !key.starts_with("EndpointSlice/") {
                    object["uidsSeen"] = uid_count.into();
                }
                state.insert(
                    if index == 0 { key.clone() } else { format!("{key}#{}", index + 1) },
                    object,
                );
            }
        }
        state.extend(self.daemon_set_nodes(objects));
        state
    }

    fn register_hashes(&mut self, objects: &[Value]) {
        let mut found = BTreeSet::new();
        for object in objects.iter().filter(|object| object["kind"] != "Pod") {
            let metadata = &object["metadata"];
            let annotated =
                str_or_empty(&metadata["annotations"]["deployment.kubernetes.io/revision"]);
            let revision = object["revision"].as_u64().or(annotated.parse().ok());
            let owner = str_or_empty(&metadata["ownerReferences"][0]["name"]);
            let hashes = HASH_LABELS.iter().filter_map(|label| metadata["labels"][label].as_str());
            found.extend(hashes.map(|hash| (owner, revision, hash)));
        }
        for (_, _, hash) in found {
            self.names.register_hash(hash);
        }
    }

    /// The nodes of each DaemonSet's pods, as a set, because a rollout updates them in random order.
    fn daemon_set_nodes(&self, objects: &[Value]) -> ObservedState {
        let mut nodes: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
        for pod in objects.iter().filter(|object| object["kind"] == "Pod") {
            let owner = &pod["metadata"]["ownerReferences"][0];
            if owner["kind"] == "DaemonSet" {
                let key = format!("nodes:{}", self.key(owner));
                nodes.entry(key).or_default().insert(str_or_empty(&pod["spec"]["nodeName"]));
            }
        }
        nodes.into_iter().map(|(key, nodes)| (key, json!({"names": nodes}))).collect()
    }

    /// Groups Event messages by involved object and reason.
    fn normalize_events(&self, events: &[Value]) -> ObservedState {
        let mut sets: BTreeMap<(String, String), BTreeSet<String>> = BTreeMap::new();
        for event in events {
            let (involved, reason) = (&event["involvedObject"], str_or_empty(&event["reason"]));
            let (key, message) = (self.key(involved), str_or_empty(&event["message"]));
            let is_from_kubelet = event["source"]["component"] == "kubelet"
                || event["reportingComponent"] == "kubelet";
            // The Events of a pod that was created and deleted between two observations depend on timing.
            let is_transient = involved["kind"] == "Pod"
                && !self
                    .uids
                    .get(&key)
                    .is_some_and(|uids| uids.contains(str_or_empty(&involved["uid"])));
            let is_race = RACES.iter().any(|race| message.contains(race));
            if is_from_kubelet || is_transient || is_race || involved["kind"] == "Endpoints" {
                continue;
            }
            let message = message.trim_start_matches("(combined from similar events): ");
            let message = match reason {
                "Scheduled" => message.rsplit_once(" to ").map_or(message, |(start, _)| start),
                // The sizes of a rollout's steps depend on which pods get ready together.
                "ScalingReplicaSet" => {
                    message.split_once(" from ").map_or(message, |(start, _)| start)
                }
                _ => message,
            };
            let reason = if event["type"] == "Normal" {
                reason.to_owned()
            } else {
                format!("{}:{reason}", str_or_empty(&event["type"]))
            };
            sets.entry((key, reason)).or_default().insert(self.names.normalize_text(message));
        }
        let mut state = ObservedState::new();
        for ((key, reason), messages) in sets {
            let joined = messages.into_iter().collect::<Vec<_>>().join(" | ");
            state.entry(format!("events:{key}")).or_default()[reason] = joined.into();
        }
        state
    }

    /// Formats a response as its status code, failure reason and message, listed object names and warnings.
    pub(crate) fn format_response(&self, response: &Response) -> String {
        let Response { code, warnings, body } = response;
        let mut line = code.to_string();
        if *code >= 300 {
            let message = body.as_str().unwrap_or(str_or_empty(&body["message"]));
            line += &format!(" {}: {message}", str_or_empty(&body["reason"]));
            let cause = |cause: &Value| {
                format!(" [{} {}]", str_or_empty(&cause["reason"]), str_or_empty(&cause["field"]))
            };
            // The server lists conflicts in Go map iteration order, which is random.
            line.extend(
                array_or_empty(&body["details"]["causes"])
                    .iter()
                    .map(cause)
                    .collect::<BTreeSet<_>>(),
            );
        }
        for item in array_or_empty(&body["items"]) {
            line += &format!(" {}", str_or_empty(&item["metadata"]["name"]));
        }
        if !str_or_empty(&body["metadata"]["continue"]).is_empty() {
            line += " (continues)";
        }
        for warning in warnings {
            line += &format!(" Warning: {warning}");
        }
        self.names.normalize_text(line.trim_end()).replace('\n', "\\n")
    }

    /// An object in a response. A controller may or may not have written the status of a built-in kind yet.
    pub(crate) fn normalize_response_object(&self, object: &Value) -> Value {
        let mut normalized = self.normalize_object(object);
        if object["kind"] != "Widget" {
            remove_keys_at(&mut normalized, "", &["status"]);
        }
        normalized
    }

    pub(crate) fn normalize_object(&self, object: &Value) -> Value {
        let mut normalized = object.clone();
        let kind = str_or_empty(&object["kind"]);
        remove_keys_at(&mut normalized, "", &["kind", "apiVersion", "metadata"]);
        normalized["metadata"] = self.normalize_metadata(&object["metadata"]);
        key_conditions_by_type(&mut normalized, "/status/conditions");
        match kind {
            "Pod" => self.normalize_pod(&mut normalized),
            "EndpointSlice" => normalize_endpoint_slice(&mut normalized),
            "ControllerRevision" => remove_keys_at(&mut normalized, "", &["data"]),
            "PersistentVolume" => {
                remove_keys_at(&mut normalized, "/spec/claimRef", &["resourceVersion"])
            }
            "CustomResourceDefinition" => remove_keys_at(&mut normalized, "/spec", &["versions"]),
            _ => {}
        }
        // The generation of these kinds depends on how often their controllers write.
        if matches!(kind, "ReplicaSet" | "EndpointSlice") {
            remove_keys_at(&mut normalized, "/metadata", &["generation"]);
            remove_keys_at(&mut normalized, "/status", &["observedGeneration"]);
        }
        if self.detail == RecordDetailLevel::Behavior {
            if let Some(template) = normalized.pointer_mut("/spec/template") {
                *template = template["spec"]["containers"][0]["image"].clone();
            }
            remove_keys_at(&mut normalized, "/spec", &["volumeClaimTemplates"]);
        }
        self.normalize_value("", normalized, false).unwrap_or_else(|| json!({}))
    }

    fn normalize_metadata(&self, metadata: &Value) -> Value {
        let mut normalized = metadata.clone();
        let unique =
            ["name", "generateName", "namespace", "uid", "resourceVersion", "creationTimestamp"];
        remove_keys_at(&mut normalized, "", &unique);
        remove_keys_at(&mut normalized, "", &["managedFields", "ownerReferences"]);
        remove_keys_at(
            &mut normalized,
            "/annotations",
            &["endpoints.kubernetes.io/last-change-trigger-time"],
        );
        let owner = |owner: &Value| {
            let flags =
                ["controller", "blockOwnerDeletion"].into_iter().filter(|flag| owner[flag] == true);
            flags.fold(self.key(owner), |line, flag| format!("{line} {flag}"))
        };
        normalized["owners"] =
            array_or_empty(&metadata["ownerReferences"]).iter().map(owner).collect();
        for entry in array_or_empty(&metadata["managedFields"]) {
            let manager = str_or_empty(&entry["manager"]);
            if self.detail == RecordDetailLevel::Managers && !manager.starts_with("kube") {
                let name = format!(
                    "{manager} {} {}",
                    str_or_empty(&entry["operation"]),
                    str_or_empty(&entry["subresource"])
                );
                normalized["managers"][name.trim_end()] =
                    format_field_set(&entry["fieldsV1"]).into();
            }
        }
        normalized
    }

    /// Omits the fields that the kubelet writes, except the phase and readiness.
    fn normalize_pod(&self, pod: &mut Value) {
        let (status, spec) = (pod["status"].take(), pod["spec"].clone());
        let conditions = &status["conditions"];
        let is_ready = conditions["Ready"] == "True"
            || str_or_empty(&conditions["Ready"]).starts_with("True ");
        pod["status"] = json!({"phase": status["phase"], "ready": is_ready, "disruption": conditions["DisruptionTarget"]});
        pod["status"]["nominatedNodeName"] = status["nominatedNodeName"].clone();
        if !spec["nodeName"].is_string() {
            pod["status"]["scheduled"] = conditions["PodScheduled"].clone();
        }
        if self.detail == RecordDetailLevel::Behavior {
            let fields = POD_FIELDS.iter().filter(|field| spec[**field] != 0);
            pod["spec"] = fields.map(|field| (*field, spec[*field].clone())).collect();
            pod["spec"]["image"] = spec["containers"][0]["image"].clone();
            pod["spec"]["resources"] = spec["containers"][0]["resources"].clone();
            let claims = array_or_empty(&spec["volumes"]).iter();
            pod["spec"]["claims"] = claims
                .filter_map(|volume| volume["persistentVolumeClaim"]["claimName"].as_str())
                .collect();
            remove_keys_at(pod, "/metadata", &["generation"]);
        } else {
            pod["status"]["qosClass"] = status["qosClass"].clone();
        }
        // The scheduler breaks ties at random. Pods with only one feasible node are labelled `pinned`.
        if spec["nodeName"].is_string() && pod["metadata"]["labels"]["pinned"].is_null() {
            pod["spec"]["nodeName"] = "<node>".into();
        }
    }

    /// Replaces generated values, and drops empty ones. In a status, zero and false count as empty.
    fn normalize_value(&self, key: &str, value: Value, is_status: bool) -> Option<Value> {
        match value {
            Value::Null => None,
            Value::Bool(flag) => (flag || !is_status).then_some(value),
            Value::Number(_) if key == "nodePort" || key == "healthCheckNodePort" => {
                Some("<port>".into())
            }
            Value::Number(_) => (value != 0 || !is_status).then_some(value),
            Value::String(string) => (!string.is_empty() || !is_status)
                .then(|| self.names.normalize_text(&string).into()),
            Value::Array(items) => {
                let clean =
                    |item| self.normalize_value("", item, is_status).unwrap_or_else(|| json!({}));
                (!items.is_empty()).then(|| items.into_iter().map(clean).collect())
            }
            Value::Object(fields) => {
                let clean = |(key, value): (String, Value)| {
                    let value = self.normalize_value(&key, value, is_status || key == "status")?;
                    Some((self.names.normalize_text(&key), value))
                };
                let fields: Map<String, Value> = fields.into_iter().filter_map(clean).collect();
                (!fields.is_empty()).then_some(Value::Object(fields))
            }
        }
    }
}

fn remove_keys_at(value: &mut Value, pointer: &str, keys: &[&str]) {
    if let Some(Value::Object(fields)) = value.pointer_mut(pointer) {
        fields.retain(|key, _| !keys.contains(&key.as_str()));
    }
}

/// Turns a list of conditions into a map from the type to `status reason message`.
fn key_conditions_by_type(object: &mut Value, pointer: &str) {
    let Some(conditions) = object.pointer_mut(pointer) else { return };
    let entry = |condition: &Value| {
        let words = ["status", "reason", "message"].map(|field| str_or_empty(&condition[field]));
        (str_or_empty(&condition["type"]).to_owned(), words.join(" ").trim_end().to_owned())
    };
    *conditions = array_or_empty(conditions).iter().map(entry).collect();
}

/// Sorts the endpoints and ports, which the controllers take from maps, and writes each endpoint as a line.
fn normalize_endpoint_slice(slice: &mut Value) {
    let line = |endpoint: &Value| {
        let mut words: Vec<String> = array_or_empty(&endpoint["addresses"])
            .iter()
            .map(|ip| str_or_empty(ip).to_owned())
            .collect();
        words.extend(endpoint["hostname"].as_str().map(|name| format!("hostname={name}")));
        words.extend(endpoint["nodeName"].as_str().map(|_| "<node>".to_owned()));
        let conditions = endpoint["conditions"].as_object().into_iter().flatten();
        words.extend(
            conditions
                .map(|(name, value)| format!("{}{name}", if *value == true { "" } else { "!" })),
        );
        format!("{} {}", str_or_empty(&endpoint["targetRef"]["name"]), words.join(" "))
            .trim_start()
            .to_owned()
    };
    let mut endpoints = array_or_empty(&slice["endpoints"]).to_vec();
    // The sort order must not depend on randomly generated names.
    endpoints.sort_by_cached_key(|endpoint| {
        let name = str_or_empty(&endpoint["targetRef"]["name"]);
        let stem = name.split('-').next().map(str::to_owned);
        (stem, endpoint["conditions"].to_string(), line(endpoint))
    });
    slice["endpoints"] = endpoints.iter().map(line).collect();
    if let Some(ports) = slice["ports"].as_array_mut() {
        ports.sort_by_cached_key(|port| str_or_empty(&port["name"]).to_owned());
    }
}

/// A `fieldsV1` tree on one line: `data(a b) metadata(labels(app))`.
fn format_field_set(tree: &Value) -> String {
    let member = |(key, children): (&String, &Value)| {
        let (key, children) =
            (key.trim_start_matches("f:").replace('"', ""), format_field_set(children));
        if children.is_empty() { key } else { format!("{key}({children})") }
    };
    tree.as_object().into_iter().flatten().map(member).collect::<Vec<_>>().join(" ")
}
