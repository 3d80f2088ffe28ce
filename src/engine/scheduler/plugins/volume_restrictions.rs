//! `VolumeRestrictions`: keeps a pod pending while another pod uses its `ReadWriteOncePod` claim.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go.

use crate::scheduler::cluster_events::ClusterEvent;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::scheduler::node_info::{NodeInfo, PodInfo};
use crate::scheduler::volume_binder::claimed;

/// Another pod has the claim.
const TAKEN: &str = "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access \
                     mode already in-use by another pod";

/// The plugin.
#[derive(Clone, Copy, Debug, Default)]
pub struct VolumeRestrictions;

impl FilterPlugin for VolumeRestrictions {
    type State = ();

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let namespace = &info.pod.metadata.namespace;
        let single = |name: &crate::api::Str| {
            let claim = snapshot.claims.get(namespace, name);
            claim.is_some_and(|own| own.spec.access_modes.iter().any(|it| it == "ReadWriteOncePod"))
        };
        let single: Vec<_> = claimed(&info.pod).filter(single).collect();
        let nodes = || snapshot.present().filter(|node| node.claims > 0);
        let pods = || nodes().flat_map(|node| &node.pods);
        let has = |pod: &PodInfo| {
            pod.pod.metadata.namespace == *namespace
                && claimed(&pod.pod).any(|name| single.contains(&name))
        };
        let taken =
            !single.is_empty() && pods().filter_map(|uid| snapshot.pod(*uid)).any(|pod| has(pod));
        if taken { PreFiltered::Ready(()) } else { PreFiltered::Skip }
    }

    fn filter(&self, (): &Self::State, _: &PodInfo, _: &NodeInfo) -> Result<(), Rejection> {
        Err(Rejection::unschedulable(PluginId::VolumeRestrictions, Reason::Plain(TAKEN)))
    }

    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::PodDeleted(gone) => {
                claimed(&gone.pod).any(|name| claimed(&info.pod).any(|own| own == name))
            }
            ClusterEvent::Storage(_) => true,
            ClusterEvent::Node { .. }
            | ClusterEvent::NodeDeleted(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::PodScaledDown => false,
        }
    }
}
