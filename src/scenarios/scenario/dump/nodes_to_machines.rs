//! Converts a dump's Nodes to simulated machines, with their capacity, location and registration.

use std::sync::Arc;

use crate::api::well_known_constants::{self, LABEL_ZONE};
use crate::api::{Node, Object, ObjectKey, Pod, Quantity, Resource as _, Service, Str};
use crate::cluster::NodeSpec;
use crate::kernel::OrderedMap;

use super::ClusterDump;

/// The labels that identify control plane nodes. The second one is the legacy label.
const CONTROL_PLANE_LABELS: [&str; 2] =
    ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];
/// The zone label before Kubernetes 1.17.
const LEGACY_ZONE_LABEL: &str = "failure-domain.beta.kubernetes.io/zone";
/// A managed control plane gets its own zone, so that it survives zone failures.
const MANAGED_ZONE: &str = "control-plane";
/// Control plane nodes beyond this limit are treated as workers.
const MAX_CONTROL_PLANE_NODES: usize = 7;
/// The second octet of the default Service CIDR, 10.96.0.0/12.
const DEFAULT_SERVICE_OCTETS: std::ops::Range<u8> = 96..112;

pub(super) fn dump_from_nodes(objects: &[Object]) -> ClusterDump {
    let mut dump = ClusterDump::default();
    let nodes: Vec<&Arc<Node>> = objects.iter().filter_map(Node::of).collect();
    for node in &nodes {
        let is_plane =
            CONTROL_PLANE_LABELS.iter().any(|key| node.metadata.labels.get(key).is_some());
        if is_plane && dump.control_plane.len() < MAX_CONTROL_PLANE_NODES {
            dump.control_plane.push(node_spec(node));
        } else {
            dump.nodes.push(node_spec(node));
        }
    }
    let mut versions = nodes.iter().map(|node| node.status.node_info.kubelet_version.as_str());
    let version = versions.find(|version| !version.is_empty()).unwrap_or_default();
    let mut parts = version.trim_start_matches('v').split('.');
    dump.version =
        format!("{}.{}", parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let members = objects.iter().filter_map(Pod::of).filter(|pod| {
        let name = pod.metadata.name.strip_prefix("etcd-");
        name.is_some_and(|name| name == pod.spec.node_name.as_str())
    });
    let planes = dump.control_plane.len().max(1);
    let members = Some(members.count()).filter(|count| *count > 0).unwrap_or(planes);
    dump.etcd = u32::try_from(members.min(MAX_CONTROL_PLANE_NODES)).unwrap_or(1);
    if dump.control_plane.is_empty() {
        // A managed control plane has a machine but no Node.
        let mut names = (1..).map(|number| format!("cp-{number}"));
        let free = |name: &String| nodes.iter().all(|node| node.metadata.name != name.as_str());
        let name = names.find(free).unwrap_or_default();
        let spec =
            NodeSpec { registers: false, zone: MANAGED_ZONE.into(), ..NodeSpec::named(name) };
        dump.control_plane.push(spec);
    }
    dump.settings = service_cidr_setting(objects).into_iter().collect();
    dump
}

fn node_spec(node: &Arc<Node>) -> NodeSpec {
    let (meta, capacity) = (&node.metadata, &node.status.capacity);
    let amount = |name: &Str| capacity.get(name).map_or(0, Quantity::value);
    let default = NodeSpec::named(meta.name.clone());
    let zone = meta.labels.get(&LABEL_ZONE).or_else(|| meta.labels.get(LEGACY_ZONE_LABEL));
    let standard = [
        well_known_constants::CPU,
        well_known_constants::MEMORY,
        well_known_constants::PODS,
        well_known_constants::EPHEMERAL_STORAGE,
    ];
    let others = capacity.iter().filter(|(name, _)| !standard.contains(name));
    let extended: OrderedMap<Str, i64> =
        others.map(|(name, amount)| (name.clone(), amount.value())).collect();
    NodeSpec {
        cpu_milli: capacity
            .get(&well_known_constants::CPU)
            .map_or(default.cpu_milli, Quantity::milli_value),
        memory: amount(&well_known_constants::MEMORY),
        pods: amount(&well_known_constants::PODS),
        ephemeral_storage: amount(&well_known_constants::EPHEMERAL_STORAGE),
        extended,
        zone: zone.cloned().unwrap_or(default.zone.clone()),
        labels: meta.labels.clone(),
        taints: node.spec.taints.clone(),
        known: Some(node.clone()),
        // Only a kubelet writes the first Ready condition.
        registers: node.status.conditions.get(&well_known_constants::READY).is_some(),
        ..default
    }
}

/// The Service CIDR setting, if the `kubernetes` Service is outside the default range.
///
/// Simplified: a dump does not include the prefix length, so the common /16 is assumed.
fn service_cidr_setting(objects: &[Object]) -> Option<(String, String)> {
    let first = ObjectKey::new("default", "kubernetes");
    let service =
        objects.iter().filter_map(Service::of).find(|service| service.metadata.key() == first)?;
    let parts: Vec<u8> =
        service.spec.cluster_ip.split('.').filter_map(|part| part.parse().ok()).collect();
    let [octet1, octet2, _, _] = parts.as_slice() else { return None };
    let is_default = *octet1 == 10 && DEFAULT_SERVICE_OCTETS.contains(octet2);
    let name = "kube-apiserver.service-cluster-ip-range".to_owned();
    (!is_default).then(|| (name, format!("{octet1}.{octet2}.0.0/16")))
}
