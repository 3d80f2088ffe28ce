//! Checks that replicas and endpoints have converged.
//!
//! `replicas-converged` holds if all of the following are true:
//!
//! - Every node is ready, and runs only pods that exist in the API.
//! - No pod or workload is terminating, unless a user's finalizer holds it.
//! - Every pod with a controller still has that owner, and is either finished, or ready and running.
//! - Every Job is finished or suspended, and has no active pod.
//! - Every other workload has the desired number of pods, and its status reports them as ready. Except in a
//!   ReplicaSet, each pod's first container has the template's image.

use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{EndpointSlice, Kind, Node, Object, ObjectKey, Pod, Service, Str};
use crate::kernel::OrderedSet;

use super::finalizers::has_user_finalizer;
use super::running_pods::pods_running_on_node;
use super::{ClusterView, GuaranteeViolation, is_active};

/// Finds the first node, pod or workload that has not converged, checking causes before effects.
pub(super) fn check_replicas(view: ClusterView<'_>) -> Option<GuaranteeViolation> {
    let kinds = [Kind::Deployment, Kind::ReplicaSet, Kind::StatefulSet, Kind::DaemonSet, Kind::Job];
    let mut workloads = kinds.into_iter().flat_map(|kind| view.model.all(kind));
    let of_node = |node: &Node| {
        check_node(node, view)
            .map(|values| GuaranteeViolation::new(Kind::Node, &node.metadata.key(), values))
    };
    let of_pod = |pod: &Pod| {
        check_pod(pod, view)
            .map(|values| GuaranteeViolation::new(Kind::Pod, &pod.metadata.key(), values))
    };
    let of_workload = |object: &Object| {
        check_workload(object, view)
            .map(|values| GuaranteeViolation::new(object.kind(), &object.key(), values))
    };
    let found = view.model.of::<Node>().find_map(of_node);
    found
        .or_else(|| view.model.of::<Pod>().find_map(of_pod))
        .or_else(|| workloads.find_map(of_workload))
}

/// Checks that a node is ready and runs only pods that exist in the API.
fn check_node(node: &Node, view: ClusterView<'_>) -> Option<String> {
    if !node.status.conditions.is_true(&READY) {
        return Some("NotReady".to_owned());
    }
    let is_stray = |pod: &&Pod| {
        let stored = view.model.get(Kind::Pod, &pod.metadata.key());
        stored.is_none_or(|object| object.meta().uid != pod.metadata.uid && !is_mirror(object))
    };
    let stray = pods_running_on_node(&node.metadata.name, view).find(is_stray)?;
    Some(format!("pod/{} Running, NotFound", stray.metadata.name))
}

fn is_mirror(pod: &Object) -> bool {
    pod.meta().annotations.get("kubernetes.io/config.mirror").is_some()
}

/// Checks that a pod's owner exists, that it is not stuck terminating, and that it runs if it is ready.
fn check_pod(pod: &Pod, view: ClusterView<'_>) -> Option<String> {
    let meta = &pod.metadata;
    if meta.is_terminating() {
        return (!has_user_finalizer(meta)).then(|| "Terminating".to_owned());
    }
    let owner = meta.controller().filter(|owner| owner.kind != Kind::Node)?;
    let stored =
        view.model.get(owner.kind, &ObjectKey::new(meta.namespace.clone(), owner.name.clone()));
    if stored.is_none_or(|stored| stored.meta().uid != owner.uid) {
        return Some(format!("ownerReferences: {} NotFound", owner.name));
    }
    if pod.is_terminal() {
        return None;
    }
    let node = &pod.spec.node_name;
    if !pod.is_ready() {
        return Some(format!("{:?}, Ready=False @{node}", pod.status.phase));
    }
    let is_simulated = view.world.runtime(node).is_some();
    let runs = pods_running_on_node(node, view).any(|running| running.metadata.uid == meta.uid);
    (is_simulated && !runs).then(|| format!("Ready=True, containers 0 @{node}"))
}

/// Checks that a workload has the desired number of up-to-date pods and an accurate status.
fn check_workload(object: &Object, view: ClusterView<'_>) -> Option<String> {
    if object.meta().is_terminating() {
        return (!has_user_finalizer(object.meta())).then(|| "Terminating".to_owned());
    }
    let mut pods = view.model.pods_of(object.kind(), &object.key());
    pods.retain(|pod| is_active(pod));
    if let Object::Job(job) = object {
        let is_done = (job.is_finished() || job.spec.suspend) && pods.is_empty();
        return (!is_done).then(|| format!("finished={}, pods {}", job.is_finished(), pods.len()));
    }
    let actual = i32::try_from(pods.len()).unwrap_or(i32::MAX);
    let progress = object.progress();
    let desired = object.replicas().or(progress.as_ref().map(|progress| progress.wanted))?;
    if actual != desired {
        return Some(format!("pods {actual}, replicas {desired}"));
    }
    if object.kind() == Kind::DaemonSet
        && let Some(node) = node_without_daemon(object, &pods, view)
    {
        return Some(format!("pods 0 @{node}"));
    }
    let reported = if let Object::Deployment(deployment) = object {
        deployment.status.ready_replicas
    } else if let Object::ReplicaSet(set) = object {
        set.status.ready_replicas
    } else {
        progress?.ready
    };
    if reported != actual {
        return Some(format!("pods {actual}, readyReplicas {reported}"));
    }
    let image = &object.pod_spec()?.containers.first()?.image;
    let is_old = |pod: &&&Pod| {
        pod.spec.containers.first().is_some_and(|container| container.image != *image)
    };
    let old = pods.iter().find(is_old).filter(|_| object.kind() != Kind::ReplicaSet)?;
    Some(format!("pod/{}: image ≠ {image}", old.metadata.name))
}

/// Finds an untainted node that lacks a pod of a cluster-wide DaemonSet.
fn node_without_daemon<'r>(set: &Object, pods: &[&Pod], view: ClusterView<'r>) -> Option<&'r Str> {
    let spec = set.pod_spec()?;
    let selects_all = spec.node_selector.is_empty() && spec.affinity.is_none();
    let nodes = view.model.of::<Node>().filter(|node| selects_all && node.spec.taints.is_empty());
    nodes
        .map(|node| &node.metadata.name)
        .find(|name| pods.iter().all(|pod| pod.spec.node_name != **name))
}

/// Finds the first Service whose EndpointSlices or per-node proxy rules do not match its ready pods.
pub(super) fn check_endpoints(view: ClusterView<'_>) -> Option<GuaranteeViolation> {
    let mut services =
        view.model.of::<Service>().filter(|service| !service.spec.selector.is_empty());
    services.find_map(|service| {
        let key = service.metadata.key();
        let pods = view.model.pods_of(Kind::Service, &key).into_iter().filter(|pod| {
            let is_published = service.spec.publish_not_ready_addresses && !pod.is_terminal();
            !pod.status.pod_ip.is_empty() && (is_published || is_active(pod) && pod.is_ready())
        });
        let desired: OrderedSet<&Str> = pods.map(|pod| &pod.status.pod_ip).collect();
        let differs = |source: &str, found: OrderedSet<&Str>| {
            let values = || format!("{source} {found:?} ≠ pods {desired:?}").replace('"', "");
            (found != desired).then(|| GuaranteeViolation::new(Kind::Service, &key, values()))
        };
        let mut proxies = view.world.node_names().filter(|_| !service.spec.is_headless());
        differs("EndpointSlice", ready_addresses(view.model.slices_of(&key))).or_else(|| {
            proxies.find_map(|node| {
                view.model.get(Kind::Node, &ObjectKey::new("", node.clone()))?;
                let rules = view.world.rules_on(node, &key);
                let found = ready_addresses(rules.into_iter().flat_map(|rule| &rule.slices));
                (found != desired).then(|| differs(&format!("kube-proxy @{node}"), found))?
            })
        })
    })
}

fn ready_addresses<'r>(
    slices: impl IntoIterator<Item = &'r Arc<EndpointSlice>>,
) -> OrderedSet<&'r Str> {
    let all = slices.into_iter().flat_map(|slice| &slice.endpoints);
    all.filter(|endpoint| endpoint.conditions.ready)
        .flat_map(|endpoint| &endpoint.addresses)
        .collect()
}
