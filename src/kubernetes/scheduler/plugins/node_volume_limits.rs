//! `NodeVolumeLimits`: filters out nodes that have reached a driver's volume attachment limit.
//!
//! Simplified: disks that wait to be detached do not count.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodevolumelimits/csi.go.

use crate::api::volume_source::StorageMedium;
use crate::api::{Pod, Str};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::kernel::OrderedSet;
use crate::node_info::{NodeInfo, PodInfo};
use crate::volume_binder::{StorageCache, claim_names};

const MAX_VOLUMES_EXCEEDED: &str = "node(s) exceed max volume count";

#[derive(Clone, Copy, Debug, Default)]
pub struct NodeVolumeLimits;

/// A CSI driver name and volume handle.
type AttachedDisk = (Str, Str);

/// Returns the disks that a pod needs attached. A disk that is not provisioned yet is identified by its
/// claim.
fn pod_disks(claims: &StorageCache, pod: &Pod) -> OrderedSet<AttachedDisk> {
    let existing = claims.volumes_of(pod).filter_map(|volume| match volume.medium() {
        StorageMedium::Disk { driver, handle } => Some((driver, handle)),
        StorageMedium::Machine(_) | StorageMedium::Server(_) => None,
    });
    let namespace = &pod.metadata.namespace;
    let all = claim_names(pod).filter_map(|name| claims.get(namespace, &name));
    let unbound = all.filter(|claim| claim.spec.volume_name.is_empty()).filter_map(|claim| {
        let driver = claims.provisioner(claim.class())?;
        Some((driver, Str::from(format!("{}", claim.metadata.key()))))
    });
    existing.chain(unbound).collect()
}

/// Whether attaching the required disks would exceed a driver's limit.
fn exceeds_attach_limit(
    snapshot: &Snapshot,
    node_info: &NodeInfo,
    required: &OrderedSet<AttachedDisk>,
    limits: &[(&Str, usize)],
) -> bool {
    // A node cannot have more disks than claims, so for most nodes the disks do not need to be counted
    // exactly.
    let upper_bound = node_info.claims + required.len();
    if limits.iter().all(|(_, max)| upper_bound <= *max) {
        return false;
    }
    let pods = node_info.pods.iter().filter_map(|uid| snapshot.pod(*uid));
    let existing: OrderedSet<AttachedDisk> =
        pods.flat_map(|info| pod_disks(&snapshot.claims, &info.pod)).collect();
    limits.iter().any(|(driver, max)| {
        let new = required.difference(&existing).filter(|(owner, _)| owner == *driver).count();
        let old = existing.iter().filter(|(owner, _)| owner == *driver).count();
        new > 0 && old + new > *max
    })
}

impl FilterPlugin for NodeVolumeLimits {
    /// The nodes whose attach limit would be exceeded.
    type State = OrderedSet<Str>;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let claims = &snapshot.claims;
        if claims.drivers().is_empty() || claim_names(&info.pod).next().is_none() {
            return PreFiltered::Skip;
        }
        let required = pod_disks(claims, &info.pod);
        let mut full = OrderedSet::new();
        for (name, node) in claims.drivers() {
            let limited = node.spec.drivers.iter().filter_map(|driver| {
                let max = driver.allocatable.as_ref()?.count?;
                let adds = required.iter().any(|(owner, _)| *owner == driver.name);
                adds.then_some((&driver.name, usize::try_from(max).unwrap_or(usize::MAX)))
            });
            let limits: Vec<(&Str, usize)> = limited.collect();
            let node_info = snapshot.find(name).filter(|_| !limits.is_empty());
            if node_info.is_some_and(|node_info| {
                exceeds_attach_limit(snapshot, node_info, &required, &limits)
            }) {
                full.insert(name.clone());
            }
        }
        if full.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(full) }
    }

    fn filter(
        &self,
        full: &Self::State,
        _: &PodInfo,
        info: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        if full.contains(&info.name) {
            let reason = FilterReason::Plain(MAX_VOLUMES_EXCEEDED);
            return Err(FilterRejection::unschedulable(PluginId::NodeVolumeLimits, reason));
        }
        Ok(())
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(
            event,
            ClusterEvent::Node { .. } | ClusterEvent::PodDeleted(_) | ClusterEvent::Storage(_)
        )
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::PodDeleted(deleted) => claim_names(&deleted.pod).next().is_some(),
            ClusterEvent::Storage(_) | ClusterEvent::Node { .. } => true,
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::PodScaledDown => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::api::{CSINode, Node, ObjectKey, PersistentVolume, PersistentVolumeClaim};

    fn from_json<T: serde::de::DeserializeOwned>(json: serde_json::Value) -> T {
        serde_json::from_value(json).expect("an object")
    }

    #[test]
    fn node_is_rejected_at_the_driver_attach_limit() {
        let mut snapshot = Snapshot::default();
        let node: Node = from_json(serde_json::json!({"metadata": {"name": "n1"}}));
        snapshot.set_node(Arc::new(node));
        let drivers: CSINode = from_json(serde_json::json!({
            "spec": {"drivers": [{"name": "disk.example.com", "allocatable": {"count": 1}}]},
        }));
        snapshot.claims.set_drivers(&"n1".into(), Some(Arc::new(drivers)));
        let mut pod = |name: &str, node: &str| -> Arc<Pod> {
            let claim: PersistentVolumeClaim = from_json(serde_json::json!({
                "spec": {"volumeName": name}, "status": {"phase": "Bound"},
            }));
            let volume: PersistentVolume = from_json(serde_json::json!({
                "metadata": {"name": name},
                "spec": {"csi": {"driver": "disk.example.com", "volumeHandle": name}},
            }));
            snapshot.claims.set_claim(ObjectKey::new("", name), Some(Arc::new(claim)));
            snapshot.claims.set_volume(&name.into(), Some(Arc::new(volume)));
            let volumes = serde_json::json!([
                {"name": "v", "persistentVolumeClaim": {"claimName": name}},
            ]);
            let uid = crate::api::Uid::new(name.len() as u64).to_string();
            Arc::new(from_json(serde_json::json!({
                "metadata": {"name": name, "uid": uid},
                "spec": {"nodeName": node, "volumes": volumes},
            })))
        };
        let (first, second) = (pod("a", "n1"), pod("bb", ""));
        let full = |snapshot: &mut Snapshot| {
            let info = PodInfo::of(second.clone());
            matches!(NodeVolumeLimits.pre_filter(&info, snapshot), PreFiltered::Ready(_))
        };
        assert!(!full(&mut snapshot));
        snapshot.set_pod(first.clone());
        assert!(full(&mut snapshot));
        snapshot.remove_pod(first.metadata.uid);
        assert!(!full(&mut snapshot), "its disk can go, too");
    }
}
