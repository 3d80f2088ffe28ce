//! Checks a step typed during a run against the current state of the cluster.

use crate::api::Kind;
use crate::cluster::Cluster;
use crate::kernel::OrderedSet;
use crate::scenario::plan::Plan;
use crate::scenario::steps::Action;

use super::{Names, World};

/// A running cluster, and what led to it.
#[derive(Clone, Debug)]
pub struct Now<'r> {
    /// The plan of the run.
    pub plan: &'r Plan,
    /// What was done by hand besides.
    pub done: Vec<&'r Action>,
    /// The cluster.
    pub cluster: &'r Cluster,
}

impl World {
    /// Everything that a name can mean to `action` now. Who asks the API server for a node finds
    /// only those that have registered; a machine can be struck before.
    pub(crate) fn live(now: &Now<'_>, action: &Action) -> World {
        let plan = &now.plan.cluster;
        let mut names = Names::default();
        let planned = now.plan.steps.iter().map(|step| &step.action.value);
        planned.chain(now.done.iter().copied()).for_each(|action| action.names(&mut names));
        let zones = plan.nodes.iter().filter_map(|node| node.zone.clone());
        let mut world = World {
            zones: zones.chain(plan.control_plane_zones.iter().cloned()).collect(),
            control_planes: plan.control_planes,
            etcd: plan.etcd,
            external_etcd: plan.external_etcd,
            images: names.images.into_iter().chain(plan.images.keys().cloned()).collect(),
            traffic: now.plan.traffic.iter().map(|one| one.name.value.clone()).collect(),
            faults: names.faults,
            snapshots: names.snapshots,
            by_hand: now.plan.by_hand.is_some(),
            live: true,
            ..World::default()
        };
        for object in Kind::ALL.into_iter().flat_map(|kind| now.cluster.stored(kind)) {
            world.add(&object);
        }
        if !action.is_of_objects() {
            let machines: OrderedSet<String> =
                now.cluster.node_names().map(ToString::to_string).collect();
            world.nodes = machines;
        }
        world
    }
}
