//! Simulates scheduling: runs the scheduler's filters on a copy of the cluster.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/clustersnapshot/predicate.

use std::sync::Arc;

use crate::api::{DaemonSet, Node, ObjectMeta, Pod, Quantity, Str, Uid, well_known_constants};
use crate::kernel::OrderedMap;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::FilterReason;
use crate::scheduler::framework::Profile;
use crate::scheduler::node_info::{NodeId, PodInfo};

/// Places a pod on the first of `nodes` that passes the filters.
///
/// Errors: the last node's rejection reason, or `None` if no node was tried.
pub(super) fn try_schedule(
    (profile, pod): (&Profile, &Arc<PodInfo>),
    cluster: &mut Snapshot,
    nodes: &[NodeId],
) -> Result<(), Option<FilterReason>> {
    let (states, only) =
        profile.pre_filter(pod, cluster).map_err(|rejection| Some(rejection.reason))?;
    let mut reason = None;
    let is_allowed = |id: &&NodeId| only.as_ref().is_none_or(|(only, _)| only.contains(id));
    for id in nodes.iter().filter(is_allowed) {
        match profile.filter(&states, pod, cluster.node(*id)) {
            Ok(()) => {
                cluster.assume(Arc::clone(pod), *id);
                return Ok(());
            }
            Err(rejection) => reason = Some(rejection.reason),
        }
    }
    Err(reason)
}

/// Copies a pod without its node, to simulate scheduling its replacement.
pub(super) fn unbound_copy(pod: &Arc<Pod>) -> Arc<PodInfo> {
    let mut next = Pod::clone(pod);
    next.spec.node_name = Str::new();
    Arc::new(PodInfo::of(Arc::new(next)))
}

pub(super) fn node_from_template(template: &Node, name: &Str) -> Arc<Node> {
    let mut node = template.clone();
    node.metadata.name = name.clone();
    node.metadata.labels =
        node.metadata.labels.with(well_known_constants::LABEL_HOSTNAME, name.clone());
    Arc::new(node)
}

/// Subtracts the requests of all matching DaemonSet pods from a template's allocatable resources.
pub(super) fn subtract_daemon_requests<'d>(
    profile: &Profile,
    template: &Arc<Node>,
    sets: impl Iterator<Item = &'d Arc<DaemonSet>>,
) -> Arc<Node> {
    let mut snapshot = Snapshot::default();
    snapshot.set_node(Arc::clone(template));
    let nodes = snapshot.order().to_vec();
    for (number, set) in (1..).zip(sets) {
        let metadata = ObjectMeta {
            uid: Uid::new(number),
            labels: set.spec.template.metadata.labels.clone(),
            ..ObjectMeta::named(set.metadata.namespace.clone(), set.metadata.name.clone())
        };
        let spec = set.spec.template.with_pod_defaults().spec;
        let pod = Arc::new(Pod { metadata, spec, ..Pod::default() });
        let pod = Arc::new(PodInfo::of(pod));
        // Skip pods that do not fit.
        drop(try_schedule((profile, &pod), &mut snapshot, &nodes));
    }
    let mut remaining = Node::clone(template);
    let Some(info) = snapshot.find(&template.metadata.name) else { return Arc::clone(template) };
    let requests = [
        (well_known_constants::CPU, Quantity::from_milli(info.requested.milli_cpu)),
        (well_known_constants::MEMORY, to_quantity(info.requested.memory)),
        (well_known_constants::EPHEMERAL_STORAGE, to_quantity(info.requested.ephemeral_storage)),
        (well_known_constants::PODS, to_quantity(info.pod_count())),
    ];
    for (name, requested) in requests {
        if let Some(allocatable) = remaining.status.allocatable.get_mut(&name) {
            allocatable.nano = (allocatable.nano - requested.nano).max(0);
        }
    }
    Arc::new(remaining)
}

fn to_quantity(units: i64) -> Quantity {
    Quantity::from_units(units, crate::api::quantity::QuantityFormat::DecimalSI)
}

/// Formats the reasons for not scaling up, each with the number of groups it applies to.
///
/// Source: cluster-autoscaler/processors/status/eventing_scale_up_processor.go `ReasonsMessage`.
pub(super) fn format_no_scale_up_reasons(reasons: impl Iterator<Item = String>) -> String {
    let mut counts: OrderedMap<String, usize> = OrderedMap::new();
    for reason in reasons {
        *counts.entry(reason).or_default() += 1;
    }
    let texts: Vec<String> =
        counts.iter().map(|(reason, count)| format!("{count} {reason}")).collect();
    texts.join(", ")
}
