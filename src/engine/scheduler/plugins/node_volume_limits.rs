//! `NodeVolumeLimits`: filters out nodes that have reached a driver's volume attachment limit.
//!
//! Simplified: disks that wait to be detached do not count.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodevolumelimits/csi.go.

use crate::api::volume_source::StorageMedium;
use crate::api::{Pod, Str};
use crate::kernel::OrderedSet;
use crate::scheduler::cluster_events::ClusterEvent;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::scheduler::node_info::{NodeInfo, PodInfo};
use crate::scheduler::volume_binder::{Claims, claimed};

/// The machine has as many disks as it can have.
const FULL: &str = "node(s) exceed max volume count";

/// The plugin.
#[derive(Clone, Copy, Debug, Default)]
pub struct NodeVolumeLimits;

/// A disk: its driver, and what the driver calls it.
type Disk = (Str, Str);

/// The disks of a pod; those that are not made yet by their claims.
fn disks(claims: &Claims, pod: &Pod) -> OrderedSet<Disk> {
    let there = claims.volumes_of(pod).filter_map(|own| match own.medium() {
        StorageMedium::Disk { driver, handle } => Some((driver, handle)),
        StorageMedium::Machine(_) | StorageMedium::Server(_) => None,
    });
    let namespace = &pod.metadata.namespace;
    let all = claimed(pod).filter_map(|name| claims.get(namespace, &name));
    let to_come = all.filter(|own| own.spec.volume_name.is_empty()).filter_map(|own| {
        let driver = claims.provisioner(own.class())?;
        Some((driver, Str::from(format!("{}", own.metadata.key()))))
    });
    there.chain(to_come).collect()
}

/// Whether a machine cannot take all disks that are `wanted`; `limits`: the most of each driver.
fn is_full(
    snapshot: &Snapshot,
    place: &NodeInfo,
    wanted: &OrderedSet<Disk>,
    limits: &[(&Str, usize)],
) -> bool {
    // Nobody has more disks than claims, and few machines are nearly full: most need no count.
    let at_most = place.claims + wanted.len();
    if limits.iter().all(|(_, most)| at_most <= *most) {
        return false;
    }
    let pods = place.pods.iter().filter_map(|uid| snapshot.pod(*uid));
    let there: OrderedSet<Disk> = pods.flat_map(|own| disks(&snapshot.claims, &own.pod)).collect();
    limits.iter().any(|(driver, most)| {
        let new = wanted.difference(&there).filter(|(of, _)| of == *driver).count();
        let old = there.iter().filter(|(of, _)| of == *driver).count();
        new > 0 && old + new > *most
    })
}

impl FilterPlugin for NodeVolumeLimits {
    /// The machines that are full.
    type State = OrderedSet<Str>;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let claims = &snapshot.claims;
        if claims.drivers().is_empty() || claimed(&info.pod).next().is_none() {
            return PreFiltered::Skip;
        }
        let wanted = disks(claims, &info.pod);
        let mut full = OrderedSet::new();
        for (name, node) in claims.drivers() {
            let limited = node.spec.drivers.iter().filter_map(|driver| {
                let most = driver.allocatable.as_ref()?.count?;
                let adds = wanted.iter().any(|(of, _)| *of == driver.name);
                adds.then_some((&driver.name, usize::try_from(most).unwrap_or(usize::MAX)))
            });
            let limits: Vec<(&Str, usize)> = limited.collect();
            let place = snapshot.find(name).filter(|_| !limits.is_empty());
            if place.is_some_and(|place| is_full(snapshot, place, &wanted, &limits)) {
                full.insert(name.clone());
            }
        }
        if full.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(full) }
    }

    fn filter(&self, full: &Self::State, _: &PodInfo, info: &NodeInfo) -> Result<(), Rejection> {
        if full.contains(&info.name) {
            let reason = Reason::Plain(FULL);
            return Err(Rejection::unschedulable(PluginId::NodeVolumeLimits, reason));
        }
        Ok(())
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::PodDeleted(gone) => claimed(&gone.pod).next().is_some(),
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

    fn read<T: serde::de::DeserializeOwned>(json: serde_json::Value) -> T {
        serde_json::from_value(json).expect("an object")
    }

    #[test]
    fn a_machine_takes_as_many_disks_as_its_driver_says() {
        let mut snapshot = Snapshot::default();
        let node: Node = read(serde_json::json!({"metadata": {"name": "n1"}}));
        snapshot.set_node(Arc::new(node));
        let drivers: CSINode = read(serde_json::json!({
            "spec": {"drivers": [{"name": "disk.example.com", "allocatable": {"count": 1}}]},
        }));
        snapshot.claims.set_drivers(&"n1".into(), Some(Arc::new(drivers)));
        let mut pod = |name: &str, node: &str| -> Arc<Pod> {
            let claim: PersistentVolumeClaim = read(serde_json::json!({
                "spec": {"volumeName": name}, "status": {"phase": "Bound"},
            }));
            let volume: PersistentVolume = read(serde_json::json!({
                "metadata": {"name": name},
                "spec": {"csi": {"driver": "disk.example.com", "volumeHandle": name}},
            }));
            snapshot.claims.set_claim(ObjectKey::new("", name), Some(Arc::new(claim)));
            snapshot.claims.set_volume(&name.into(), Some(Arc::new(volume)));
            let volumes = serde_json::json!([
                {"name": "v", "persistentVolumeClaim": {"claimName": name}},
            ]);
            let uid = crate::api::Uid::new(name.len() as u64).to_string();
            Arc::new(read(serde_json::json!({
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
