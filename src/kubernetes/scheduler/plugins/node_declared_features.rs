//! `NodeDeclaredFeatures`: filters out nodes whose kubelet does not declare a recent feature that
//! the pod needs.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodedeclaredfeatures.

use crate::api::Str;
use crate::api::declared_features::required_features;
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};

const UNDECLARED: &str = "node(s) didn't match Pod's required features";

#[derive(Clone, Copy, Debug, Default)]
pub struct NodeDeclaredFeatures;

impl FilterPlugin for NodeDeclaredFeatures {
    /// The features that the pod needs.
    type State = Vec<Str>;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        let needed = required_features(&info.pod.spec);
        if needed.is_empty() || snapshot.ignores_declared_features {
            PreFiltered::Skip
        } else {
            PreFiltered::Ready(needed)
        }
    }

    fn filter(
        &self,
        needed: &Self::State,
        _: &PodInfo,
        info: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let declared = info.node.as_ref().map_or(&[][..], |node| &node.status.declared_features);
        if needed.iter().all(|feature| declared.contains(feature)) {
            return Ok(());
        }
        Err(FilterRejection::unresolvable(
            PluginId::NodeDeclaredFeatures,
            FilterReason::Plain(UNDECLARED),
        ))
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. })
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        let ClusterEvent::Node { old, new } = event else { return false };
        old.as_ref().is_none_or(|old| old.status.declared_features != new.status.declared_features)
    }
}
