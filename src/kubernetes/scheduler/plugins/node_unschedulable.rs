//! `NodeUnschedulable`: filters out cordoned nodes.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeunschedulable.

use crate::api::toleration::is_tolerated;
use crate::api::well_known_constants::TAINT_UNSCHEDULABLE;
use crate::api::{Str, Taint, TaintEffect, Toleration};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};
use crate::wire::decision_reasons::RejectionCause;

pub const UNSCHEDULABLE: &str = "node(s) were unschedulable";

#[derive(Clone, Copy, Debug, Default)]
pub struct NodeUnschedulable;

fn tolerates_cordon(tolerations: &[Toleration]) -> bool {
    let cordon = Taint {
        key: TAINT_UNSCHEDULABLE,
        value: Str::new(),
        effect: TaintEffect::NoSchedule,
        time_added: None,
    };
    is_tolerated(&cordon, tolerations, false)
}

impl FilterPlugin for NodeUnschedulable {
    type State = ();

    fn pre_filter(&self, pod: &PodInfo, _: &mut Snapshot) -> PreFiltered<()> {
        if tolerates_cordon(&pod.pod.spec.tolerations) {
            PreFiltered::Skip
        } else {
            PreFiltered::Ready(())
        }
    }

    fn filter(&self, (): &(), _: &PodInfo, node: &NodeInfo) -> Result<(), FilterRejection> {
        if node.unschedulable {
            let reason = FilterReason::Plain(UNSCHEDULABLE);
            return Err(FilterRejection::unresolvable(PluginId::NodeUnschedulable, reason)
                .by(RejectionCause::Cordon));
        }
        Ok(())
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. })
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        let ClusterEvent::Node { old, new } = event else { return false };
        !new.spec.unschedulable && old.as_ref().is_none_or(|old| old.spec.unschedulable)
    }
}
