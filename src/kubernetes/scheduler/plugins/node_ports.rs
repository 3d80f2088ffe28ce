//! `NodePorts`: keeps two pods from using the same host port.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeports.

use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};
use crate::wire::decision_reasons::RejectionCause;

pub const NO_FREE_PORTS: &str = "node(s) didn't have free ports for the requested pod ports";

#[derive(Clone, Copy, Debug, Default)]
pub struct NodePorts;

impl FilterPlugin for NodePorts {
    type State = ();

    fn pre_filter(&self, pod: &PodInfo, _: &mut Snapshot) -> PreFiltered<()> {
        if pod.ports.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(()) }
    }

    fn filter(&self, (): &(), pod: &PodInfo, node: &NodeInfo) -> Result<(), FilterRejection> {
        if node.has_free(&pod.ports) {
            return Ok(());
        }
        Err(FilterRejection::unschedulable(PluginId::NodePorts, FilterReason::Plain(NO_FREE_PORTS))
            .by(RejectionCause::HostPort))
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. } | ClusterEvent::PodDeleted(_))
    }

    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::Node { old, .. } => old.is_none(),
            ClusterEvent::PodDeleted(deleted) => {
                deleted.ports.iter().any(|freed| pod.ports.iter().any(|port| port.conflicts(freed)))
            }
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::Storage(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodScaledDown => false,
        }
    }
}
