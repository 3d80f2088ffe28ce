//! Reconstructs controllers that are missing from a dump, based on their pods. For example, a support bundle
//! may have no DaemonSets, and `kubectl cluster-info dump` has no StatefulSets or Jobs.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::api::{Kind, Node, Object, OwnerReference, Pod, Resource as _, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet};

pub(super) const REVISION_LABEL: &str = "controller-revision-hash";
/// The labels that Kubernetes sets on individual pods.
const CONTROLLER_LABELS: [&str; 7] = [
    REVISION_LABEL,
    "pod-template-generation",
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
    "batch.kubernetes.io/job-completion-index",
    "topology.kubernetes.io/region",
    "topology.kubernetes.io/zone",
];

pub(super) fn is_controller_label(key: &str) -> bool {
    CONTROLLER_LABELS.contains(&key)
}

/// Returns the reconstructed controllers. References to other missing built-in owners are removed, so that
/// their dependents are not collected as garbage.
pub(super) fn reconstruct_owners(objects: &mut [Object]) -> Vec<Object> {
    let mut existing: OrderedSet<Uid> = objects.iter().map(|object| object.meta().uid).collect();
    let mut missing: OrderedMap<Uid, (&OwnerReference, Vec<&Arc<Pod>>)> = OrderedMap::new();
    for pod in objects.iter().filter_map(Pod::of) {
        if let Some(owner) =
            pod.metadata.controller().filter(|owner| !existing.contains(&owner.uid))
        {
            missing.entry(owner.uid).or_insert((owner, Vec::new())).1.push(pod);
        }
    }
    let nodes: Vec<&Arc<Node>> = objects.iter().filter_map(Node::of).collect();
    let controllers = objects.iter().filter(|object| object.template().is_some());
    let mut names: OrderedSet<_> =
        controllers.map(|object| (object.kind(), object.key())).collect();
    let generated =
        missing.into_values().filter_map(|(owner, pods)| build_controller(owner, &pods, &nodes));
    let generated: Vec<Object> =
        generated.filter(|object| names.insert((object.kind(), object.key()))).collect();
    existing.extend(generated.iter().map(|object| object.meta().uid));
    let is_kept = |owner: &OwnerReference| {
        matches!(owner.kind, Kind::Custom(_)) || existing.contains(&owner.uid)
    };
    for object in
        objects.iter_mut().filter(|object| !object.meta().owner_references.iter().all(is_kept))
    {
        object.meta_mut().owner_references.retain(is_kept);
    }
    generated
}

fn build_controller(
    owner: &OwnerReference,
    pods: &[&Arc<Pod>],
    nodes: &[&Arc<Node>],
) -> Option<Object> {
    let newest = *pods.iter().max_by_key(|pod| pod.metadata.creation_timestamp)?;
    let is_shared =
        |key: &str, value: &Str| pods.iter().all(|pod| pod.metadata.labels.get(key) == Some(value));
    let labels = newest
        .metadata
        .labels
        .iter()
        .filter(|(key, value)| !is_controller_label(key) && is_shared(key, value));
    let labels: Json = labels.map(|(key, value)| (key.as_str(), value.as_str())).collect();
    let mut pod_spec = Object::from(newest.clone()).to_json()["spec"].take();
    pod_spec
        .as_object_mut()?
        .retain(|field, _| field != "nodeName" && field != "ephemeralContainers");
    let active =
        pods.iter().filter(|pod| !pod.is_terminal() && !pod.metadata.is_terminating()).count();
    // Use the `OnDelete` strategy if the pods have different revisions. Otherwise the controller would start
    // a rolling update that the dump does not show.
    let is_rolled_out = newest
        .metadata
        .labels
        .get(REVISION_LABEL)
        .is_some_and(|hash| is_shared(REVISION_LABEL, hash));
    let strategy = json!({"type": if is_rolled_out { "RollingUpdate" } else { "OnDelete" }});
    let (mut spec, status) = if matches!(owner.kind, Kind::ReplicaSet | Kind::ReplicationController)
    {
        (json!({"replicas": active}), json!({"replicas": active, "observedGeneration": 1}))
    } else if owner.kind == Kind::DaemonSet {
        exclude_nodes_without_pod(&mut pod_spec, pods, nodes);
        (json!({"updateStrategy": strategy}), json!({}))
    } else if owner.kind == Kind::StatefulSet {
        let ordinals =
            pods.iter().filter_map(|pod| pod.metadata.name.rsplit_once('-')?.1.parse::<u16>().ok());
        let (first, last) = (ordinals.clone().min()?, ordinals.max()?);
        let claims = take_claim_templates(&mut pod_spec, &newest.metadata.name);
        let spec = json!({"replicas": u32::from(last - first) + 1, "ordinals": {"start": first}, "updateStrategy": strategy,
            "serviceName": pod_spec["subdomain"].as_str().unwrap_or_default(), "volumeClaimTemplates": claims});
        (spec, json!({}))
    } else if owner.kind == Kind::Job && active > 0 {
        (json!({"parallelism": active, "manualSelector": true}), json!({"active": active}))
    } else {
        return None;
    };
    let is_plain_selector = owner.kind == Kind::ReplicationController;
    spec["selector"] =
        if is_plain_selector { labels.clone() } else { json!({"matchLabels": labels}) };
    spec["template"] = json!({"metadata": {"labels": labels}, "spec": pod_spec});
    let metadata = json!({"name": owner.name.as_str(), "namespace": newest.metadata.namespace.as_str(),
        "uid": owner.uid.to_string(), "labels": labels, "generation": 1});
    Object::from_json(owner.kind, json!({"metadata": metadata, "spec": spec, "status": status}))
        .ok()
}

/// Adds a node affinity that excludes the nodes without a pod. The DaemonSet controller overwrites each pod's
/// node affinity, so the original can only be inferred from where the pods run.
fn exclude_nodes_without_pod(pod_spec: &mut Json, pods: &[&Arc<Pod>], nodes: &[&Arc<Node>]) {
    let pinned_node = |pod: &Pod| {
        let affinity = serde_json::to_value(&pod.spec.affinity).unwrap_or_default();
        let terms = &affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"];
        Str::from(terms[0]["matchFields"][0]["values"][0].as_str().unwrap_or_default())
    };
    let used: OrderedSet<Str> = pods
        .iter()
        .map(|pod| {
            if pod.spec.node_name.is_empty() {
                pinned_node(pod)
            } else {
                pod.spec.node_name.clone()
            }
        })
        .collect();
    let unused = nodes.iter().map(|node| &node.metadata).filter(|node| {
        !used.contains(&node.name)
            && pods.iter().any(|pod| node.labels.contains_all(&pod.spec.node_selector))
    });
    let fields: Vec<Json> = unused.map(|node| json!({"key": "metadata.name", "operator": "NotIn", "values": [node.name.as_str()]})).collect();
    pod_spec["affinity"] = if fields.is_empty() {
        json!({})
    } else {
        json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchFields": fields}]}}})
    };
}

/// Removes the volumes whose claims are named after the pod, and returns claim templates for them.
fn take_claim_templates(pod_spec: &mut Json, pod: &str) -> Vec<Json> {
    let Some(volumes) = pod_spec.get_mut("volumes").and_then(Json::as_array_mut) else {
        return Vec::new();
    };
    let templated = volumes.extract_if(.., |volume| {
        let claim = volume.pointer("/persistentVolumeClaim/claimName").and_then(Json::as_str);
        claim.is_some_and(|claim| claim.strip_suffix(&format!("-{pod}")) == volume["name"].as_str())
    });
    let spec =
        json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}});
    templated.map(|volume| json!({"metadata": {"name": volume["name"]}, "spec": spec})).collect()
}
