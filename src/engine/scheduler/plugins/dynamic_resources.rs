//! `DynamicResources`: keeps a pod pending until its ResourceClaims exist and can be allocated,
//! filters nodes by their devices, and prefers those that have its first choice.
//!
//! Simplified: upstream does not even try a pod whose claims are not made yet (`PreEnqueue`); here an
//! Event says so.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go.

use crate::api::resource_claims::pod_claims;
use crate::scheduler::cluster_events::ClusterEvent;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::devices::{Wishes, asks_for_extended};
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{
    FilterPlugin, PluginId, PreFiltered, ScorePlugin, default_normalize,
};
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};

/// The devices that a claim has cannot be reached from this machine.
const FAR_AWAY: &str = "resourceclaim not available on the node";

/// The machine has no such devices, or not enough of them free.
const NO_DEVICE: &str = "cannot allocate all claims";

/// The plugin.
#[derive(Clone, Copy, Debug, Default)]
pub struct DynamicResources;

fn refused(reason: Reason) -> Rejection {
    Rejection::unresolvable(PluginId::DynamicResources, reason)
}

impl FilterPlugin for DynamicResources {
    type State = Wishes;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        match snapshot.devices.wishes(&info.pod) {
            Ok(None) => PreFiltered::Skip,
            Ok(Some(wishes)) => PreFiltered::Ready(wishes),
            Err(why) => PreFiltered::Rejected(refused(Reason::Text(why.into()))),
        }
    }

    fn filter(
        &self,
        wishes: &Self::State,
        pod: &PodInfo,
        info: &NodeInfo,
    ) -> Result<(), Rejection> {
        let Some(node) = &info.node else { return Err(refused(Reason::Plain(NO_DEVICE))) };
        let meta = &node.metadata;
        if !wishes.are_near(&meta.name, &meta.labels) {
            return Err(refused(Reason::Plain(FAR_AWAY)));
        }
        match wishes.on(&pod.pod, &info.allocatable).choose(&meta.name) {
            Ok(Some(_)) => Ok(()),
            Ok(None) => Err(refused(Reason::Plain(NO_DEVICE))),
            Err(why) => Err(refused(Reason::Text(why.into()))),
        }
    }

    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::Devices | ClusterEvent::Node { .. } => {
                !pod_claims(&info.pod).is_empty() || asks_for_extended(&info.pod)
            }
            ClusterEvent::Storage(_)
            | ClusterEvent::NodeDeleted(_)
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::PodDeleted(_)
            | ClusterEvent::PodScaledDown => false,
        }
    }
}

impl ScorePlugin for DynamicResources {
    type State = Wishes;

    fn pre_score(&self, info: &PodInfo, _: &[NodeId], snapshot: &mut Snapshot) -> Option<Wishes> {
        info.pod.spec.rest.get("resourceClaims")?;
        snapshot.devices.wishes(&info.pod).ok().flatten().filter(Wishes::have_alternatives)
    }

    fn score(&self, wishes: &Wishes, node: &NodeInfo, _: &Snapshot) -> i64 {
        wishes.rank(&node.name)
    }

    fn normalize(&self, _: &Wishes, scores: &mut [i64]) {
        default_normalize(scores, false);
    }
}
