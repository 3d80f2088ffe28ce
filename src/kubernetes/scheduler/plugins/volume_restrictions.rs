//! `VolumeRestrictions`: keeps a pod pending while another pod uses its `ReadWriteOncePod` claim.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go.

use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};
use crate::volume_binder::claim_names;
use crate::wire::decision_reasons::RejectionCause;

const CLAIM_IN_USE: &str = "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access \
                     mode already in-use by another pod";

#[derive(Clone, Copy, Debug, Default)]
pub struct VolumeRestrictions;

impl FilterPlugin for VolumeRestrictions {
    type State = ();

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let namespace = &info.pod.metadata.namespace;
        let exclusive = |name: &crate::api::Str| {
            let claim = snapshot.claims.get(namespace, name);
            claim.is_some_and(|claim| {
                claim.spec.access_modes.iter().any(|mode| mode == "ReadWriteOncePod")
            })
        };
        let exclusive: Vec<_> = claim_names(&info.pod).filter(exclusive).collect();
        let nodes = || snapshot.present().filter(|node| node.claims > 0);
        let pods = || nodes().flat_map(|node| &node.pods);
        let uses_claim = |pod: &PodInfo| {
            pod.pod.metadata.namespace == *namespace
                && claim_names(&pod.pod).any(|name| exclusive.contains(&name))
        };
        let taken = !exclusive.is_empty()
            && pods().filter_map(|uid| snapshot.pod(*uid)).any(|pod| uses_claim(pod));
        if taken { PreFiltered::Ready(()) } else { PreFiltered::Skip }
    }

    fn filter(&self, (): &Self::State, _: &PodInfo, _: &NodeInfo) -> Result<(), FilterRejection> {
        Err(FilterRejection::unschedulable(
            PluginId::VolumeRestrictions,
            FilterReason::Plain(CLAIM_IN_USE),
        )
        .by(RejectionCause::ClaimInUse))
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::PodDeleted(_) | ClusterEvent::Storage(_))
    }

    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::PodDeleted(deleted) => claim_names(&deleted.pod)
                .any(|name| claim_names(&info.pod).any(|other| other == name)),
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
