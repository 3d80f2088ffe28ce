//! Simulates scheduling: runs the scheduler's filters on a copy of the cluster.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/clustersnapshot/predicate.

use std::sync::Arc;

use crate::api::{DaemonSet, Node, ObjectMeta, Pod, Quantity, Str, Uid, well_known_constants};
use crate::kernel::OrderedMap;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::Reason;
use crate::scheduler::framework::Profile;
use crate::scheduler::node_info::{NodeId, PodInfo};

/// Puts a pod on the first of `nodes` that suits it.
///
/// Errors: why the last of them does not suit; nothing, if there was none.
pub(super) fn place(
    (profile, pod): (&Profile, &Arc<PodInfo>),
    cluster: &mut Snapshot,
    nodes: &[NodeId],
) -> Result<(), Option<Reason>> {
    let (states, only) = profile.pre_filter(pod, cluster).map_err(|why| Some(why.reason))?;
    let mut why = None;
    let may = |id: &&NodeId| only.as_ref().is_none_or(|(only, _)| only.contains(id));
    for id in nodes.iter().filter(may) {
        match profile.filter(&states, pod, cluster.node(*id)) {
            Ok(()) => {
                cluster.assume(Arc::clone(pod), *id);
                return Ok(());
            }
            Err(rejection) => why = Some(rejection.reason),
        }
    }
    Err(why)
}

/// The same pod without a node: where would the next one like it go?
pub(super) fn next_of(pod: &Arc<Pod>) -> Arc<PodInfo> {
    let mut next = Pod::clone(pod);
    next.spec.node_name = Str::new();
    Arc::new(PodInfo::of(Arc::new(next)))
}

/// A node as a machine of a group will register it, under this name.
pub(super) fn named(template: &Node, name: &Str) -> Arc<Node> {
    let mut node = template.clone();
    node.metadata.name = name.clone();
    node.metadata.labels =
        node.metadata.labels.with(well_known_constants::LABEL_HOSTNAME, name.clone());
    Arc::new(node)
}

/// What is left of a new machine when the pods of all DaemonSets run on it that want to.
pub(super) fn with_daemons<'d>(
    profile: &Profile,
    template: &Arc<Node>,
    sets: impl Iterator<Item = &'d Arc<DaemonSet>>,
) -> Arc<Node> {
    let mut alone = Snapshot::default();
    alone.set_node(Arc::clone(template));
    let nodes = alone.order().to_vec();
    for (number, set) in (1..).zip(sets) {
        let metadata = ObjectMeta {
            uid: Uid::new(number),
            labels: set.spec.template.metadata.labels.clone(),
            ..ObjectMeta::named(set.metadata.namespace.clone(), set.metadata.name.clone())
        };
        let spec = set.spec.template.spec.clone();
        let pod = Arc::new(Pod { metadata, spec, ..Pod::default() });
        let pod = Arc::new(PodInfo::of(pod));
        // Who does not fit is left out.
        drop(place((profile, &pod), &mut alone, &nodes));
    }
    let mut left = Node::clone(template);
    let Some(taken) = alone.find(&template.metadata.name) else { return Arc::clone(template) };
    let asked = [
        (well_known_constants::CPU, Quantity::from_milli(taken.requested.milli_cpu)),
        (well_known_constants::MEMORY, amount(taken.requested.memory)),
        (well_known_constants::EPHEMERAL_STORAGE, amount(taken.requested.ephemeral_storage)),
        (well_known_constants::PODS, amount(taken.pod_count())),
    ];
    for (name, asked) in asked {
        if let Some(has) = left.status.allocatable.get_mut(&name) {
            has.nano = (has.nano - asked.nano).max(0);
        }
    }
    Arc::new(left)
}

fn amount(units: i64) -> Quantity {
    Quantity::from_units(units, crate::api::quantity::Format::DecimalSI)
}

/// Why pods can't be helped: reasons with the number of groups that each is true of.
///
/// Source: cluster-autoscaler/processors/status/eventing_scale_up_processor.go `ReasonsMessage`.
pub(super) fn reasons_message(all: impl Iterator<Item = String>) -> String {
    let mut counts: OrderedMap<String, usize> = OrderedMap::new();
    for reason in all {
        *counts.entry(reason).or_default() += 1;
    }
    let texts: Vec<String> = counts.iter().map(|(why, count)| format!("{count} {why}")).collect();
    texts.join(", ")
}
