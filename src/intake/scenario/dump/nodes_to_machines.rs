//! Converts a dump's Nodes to simulated machines, with their capacity, location and registration.

use std::sync::Arc;

use crate::api::well_known_constants::{self, LABEL_ZONE};
use crate::api::{Node, Object, ObjectKey, Pod, Quantity, Resource as _, Service, Str};
use crate::cluster::NodeSpec;
use crate::kernel::OrderedMap;

use super::Standing;

/// What marks the machines of a control plane; the second is the old word.
const CONTROL_PLANE: [&str; 2] =
    ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];
/// Where zones stood before 1.17.
const OLD_ZONE: &str = "failure-domain.beta.kubernetes.io/zone";
/// Where a managed control plane stands: it outlives each zone of its nodes.
const MANAGED: &str = "control-plane";
/// More control plane machines than this are nodes like others.
const PLANES_MAX: usize = 7;
/// The usual range of Services begins so: 10.96.0.0/12.
const USUAL_SERVICES: std::ops::Range<u8> = 96..112;

/// The machines of a dump.
pub(super) fn of(objects: &[Object]) -> Standing {
    let mut standing = Standing::default();
    let nodes: Vec<&Arc<Node>> = objects.iter().filter_map(Node::of).collect();
    for node in &nodes {
        let is_plane = CONTROL_PLANE.iter().any(|key| node.metadata.labels.get(key).is_some());
        if is_plane && standing.control_plane.len() < PLANES_MAX {
            standing.control_plane.push(machine(node));
        } else {
            standing.nodes.push(machine(node));
        }
    }
    let mut versions = nodes.iter().map(|node| node.status.node_info.kubelet_version.as_str());
    let version = versions.find(|version| !version.is_empty()).unwrap_or_default();
    let mut parts = version.trim_start_matches('v').split('.');
    standing.version =
        format!("{}.{}", parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let members = objects.iter().filter_map(Pod::of).filter(|pod| {
        let name = pod.metadata.name.strip_prefix("etcd-");
        name.is_some_and(|name| name == pod.spec.node_name.as_str())
    });
    let planes = standing.control_plane.len().max(1);
    let members = Some(members.count()).filter(|count| *count > 0).unwrap_or(planes);
    standing.etcd = u32::try_from(members.min(PLANES_MAX)).unwrap_or(1);
    if standing.control_plane.is_empty() {
        // A managed control plane: its machine is there, and no node.
        let mut names = (1..).map(|number| format!("cp-{number}"));
        let free = |name: &String| nodes.iter().all(|node| node.metadata.name != name.as_str());
        let name = names.find(free).unwrap_or_default();
        let spec = NodeSpec { registers: false, zone: MANAGED.into(), ..NodeSpec::named(name) };
        standing.control_plane.push(spec);
    }
    standing.settings = services(objects).into_iter().collect();
    standing
}

/// The machine of a node.
fn machine(node: &Arc<Node>) -> NodeSpec {
    let (meta, capacity) = (&node.metadata, &node.status.capacity);
    let amount = |name: &Str| capacity.get(name).map_or(0, Quantity::value);
    let usual = NodeSpec::named(meta.name.clone());
    let zone = meta.labels.get(&LABEL_ZONE).or_else(|| meta.labels.get(OLD_ZONE));
    let known = [
        well_known_constants::CPU,
        well_known_constants::MEMORY,
        well_known_constants::PODS,
        well_known_constants::EPHEMERAL_STORAGE,
    ];
    let others = capacity.iter().filter(|(name, _)| !known.contains(name));
    let extended: OrderedMap<Str, i64> =
        others.map(|(name, amount)| (name.clone(), amount.value())).collect();
    NodeSpec {
        cpu_milli: capacity
            .get(&well_known_constants::CPU)
            .map_or(usual.cpu_milli, Quantity::milli_value),
        memory: amount(&well_known_constants::MEMORY),
        pods: amount(&well_known_constants::PODS),
        ephemeral_storage: amount(&well_known_constants::EPHEMERAL_STORAGE),
        extended,
        zone: zone.cloned().unwrap_or(usual.zone.clone()),
        labels: meta.labels.clone(),
        taints: node.spec.taints.clone(),
        known: Some(node.clone()),
        // Only a kubelet writes the first Ready condition.
        registers: node.status.conditions.get(&well_known_constants::READY).is_some(),
        ..usual
    }
}

/// The range of Services, where that of the first one is not the usual.
///
/// Simplified: a dump does not say how wide the range is; most have 65,536 addresses.
fn services(objects: &[Object]) -> Option<(String, String)> {
    let first = ObjectKey::new("default", "kubernetes");
    let service = objects.iter().filter_map(Service::of).find(|own| own.metadata.key() == first)?;
    let parts: Vec<u8> =
        service.spec.cluster_ip.split('.').filter_map(|part| part.parse().ok()).collect();
    let [one, two, _, _] = parts.as_slice() else { return None };
    let usual = *one == 10 && USUAL_SERVICES.contains(two);
    let name = "kube-apiserver.service-cluster-ip-range".to_owned();
    (!usual).then(|| (name, format!("{one}.{two}.0.0/16")))
}
