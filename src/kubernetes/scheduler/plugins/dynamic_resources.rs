//! `DynamicResources`: keeps a pod pending until its ResourceClaims exist and can be allocated. It filters
//! nodes by their devices, and prefers nodes that have the pod's most preferred devices.
//!
//! Simplified: upstream does not enqueue a pod whose claims do not exist yet (`PreEnqueue`); here it fails
//! with an Event.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go.

use crate::api::resource_claims::pod_claims;
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::devices::{DeviceRequirements, has_extended_requests};
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered, ScorePlugin, normalize_scores};
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::wire::decision_reasons::RejectionCause;

/// The claim's allocated devices are not reachable from the node.
const UNREACHABLE: &str = "resourceclaim not available on the node";

/// The node has too few free matching devices.
const NO_DEVICE: &str = "cannot allocate all claims";

#[derive(Clone, Copy, Debug, Default)]
pub struct DynamicResources;

fn unresolvable_rejection(reason: FilterReason) -> FilterRejection {
    FilterRejection::unresolvable(PluginId::DynamicResources, reason)
}

impl FilterPlugin for DynamicResources {
    type State = DeviceRequirements;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        match snapshot.devices.wishes(&info.pod) {
            Ok(None) => PreFiltered::Skip,
            Ok(Some(needs)) => PreFiltered::Ready(needs),
            Err(error) => {
                PreFiltered::Rejected(unresolvable_rejection(FilterReason::Text(error.into())))
            }
        }
    }

    fn filter(
        &self,
        needs: &Self::State,
        pod: &PodInfo,
        info: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let Some(node) = &info.node else {
            return Err(unresolvable_rejection(FilterReason::Plain(NO_DEVICE)));
        };
        let meta = &node.metadata;
        if !needs.are_near(&meta.name, &meta.labels) {
            return Err(unresolvable_rejection(FilterReason::Plain(UNREACHABLE)));
        }
        match needs.on(&pod.pod, &info.allocatable).choose(&meta.name) {
            Ok(Some(_)) => Ok(()),
            Ok(None) => {
                Err(unresolvable_rejection(FilterReason::Plain(NO_DEVICE))
                    .by(RejectionCause::NoDevice))
            }
            Err(error) => Err(unresolvable_rejection(FilterReason::Text(error.into()))),
        }
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. } | ClusterEvent::Devices)
    }

    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::Devices | ClusterEvent::Node { .. } => {
                !pod_claims(&info.pod).is_empty() || has_extended_requests(&info.pod)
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
    type State = DeviceRequirements;

    fn pre_score(
        &self,
        info: &PodInfo,
        _: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<DeviceRequirements> {
        info.pod.spec.rest.get("resourceClaims")?;
        snapshot
            .devices
            .wishes(&info.pod)
            .ok()
            .flatten()
            .filter(DeviceRequirements::have_alternatives)
    }

    fn score(&self, needs: &DeviceRequirements, node: &NodeInfo, _: &Snapshot) -> i64 {
        needs.rank(&node.name)
    }

    fn normalize(&self, _: &DeviceRequirements, scores: &mut [i64]) {
        normalize_scores(scores, false);
    }
}
