//! `NodeName`: restricts a pod to the node named in its spec.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodename.

use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};

pub const OTHER_NODE: &str = "node(s) didn't match the requested node name";

#[derive(Clone, Copy, Debug, Default)]
pub struct NodeName;

impl FilterPlugin for NodeName {
    type State = ();

    fn pre_filter(&self, pod: &PodInfo, _: &mut Snapshot) -> PreFiltered<()> {
        if pod.pod.spec.node_name.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(()) }
    }

    fn filter(&self, (): &(), pod: &PodInfo, node: &NodeInfo) -> Result<(), FilterRejection> {
        if pod.pod.spec.node_name == node.name {
            return Ok(());
        }
        Err(FilterRejection::unresolvable(PluginId::NodeName, FilterReason::Plain(OTHER_NODE)))
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. })
    }

    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let ClusterEvent::Node { old: None, new } = event else { return false };
        new.metadata.name == pod.pod.spec.node_name
    }
}
