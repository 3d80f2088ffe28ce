//! Checks a step typed during a run against the current state of the cluster.

use crate::api::Kind;
use crate::cluster::Cluster;
use crate::kernel::OrderedSet;
use crate::plan::Plan;
use crate::steps::Action;

use super::{DeclaredNames, NameInventory};

/// A running cluster with its plan and user actions.
#[derive(Clone, Debug)]
pub struct LiveClusterState<'r> {
    /// The plan of the run.
    pub plan: &'r Plan,
    /// The actions that the user has performed so far.
    pub done: Vec<&'r Action>,
    /// The current state of the cluster.
    pub cluster: &'r Cluster,
}

impl NameInventory {
    /// The names that `action` can use now. API actions see only registered nodes; faults can also target
    /// unregistered machines.
    pub(crate) fn from_live_state(now: &LiveClusterState<'_>, action: &Action) -> NameInventory {
        let plan = &now.plan.cluster;
        let mut names = DeclaredNames::default();
        let planned = now.plan.steps.iter().map(|step| &step.action.value);
        planned.chain(now.done.iter().copied()).for_each(|action| action.names(&mut names));
        let zones = plan.nodes.iter().filter_map(|node| node.zone.clone());
        let mut world = NameInventory {
            zones: zones.chain(plan.control_plane_zones.iter().cloned()).collect(),
            control_planes: plan.control_planes,
            etcd: plan.etcd,
            external_etcd: plan.external_etcd,
            has_metrics_server: now.cluster.metrics_server().is_some(),
            images: names.images.into_iter().chain(plan.images.keys().cloned()).collect(),
            traffic: now.plan.traffic.iter().map(|client| client.name.value.clone()).collect(),
            faults: names.faults,
            snapshots: names.snapshots,
            without_kubernetes: now.plan.manual_deployment.is_some(),
            live: true,
            ..NameInventory::default()
        };
        for object in Kind::ALL.into_iter().flat_map(|kind| now.cluster.stored(kind)) {
            world.add_object(&object);
        }
        if !action.needs_objects() {
            let machines: OrderedSet<String> =
                now.cluster.node_names().map(ToString::to_string).collect();
            world.nodes = machines;
        }
        world
    }
}
