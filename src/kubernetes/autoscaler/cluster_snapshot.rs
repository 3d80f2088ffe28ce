//! The autoscaler's cluster snapshot. It uses the scheduler's data structure and is updated by the
//! autoscaler's informers.
//!
//! Simplified: DRA devices are not included, so pods that claim them never trigger a scale-up.

use std::sync::Arc;

use crate::api::{
    CSINode, DaemonSet, Namespace, Node, PersistentVolume, PersistentVolumeClaim, Pod,
    PodDisruptionBudget, StorageClass,
};
use crate::client::{ApiClient, Delta, Informer, InformerId, InformerUpdate};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::wire::Cx;

const PODS: InformerId = InformerId(0);
const NODES: InformerId = InformerId(1);
const BUDGETS: InformerId = InformerId(2);
const DAEMON_SETS: InformerId = InformerId(3);
const NAMESPACES: InformerId = InformerId(4);
const CLAIMS: InformerId = InformerId(5);
const VOLUMES: InformerId = InformerId(6);
const CLASSES: InformerId = InformerId(7);
const DRIVERS: InformerId = InformerId(8);

/// Pods below this priority neither trigger a scale-up nor block a scale-down.
/// Source: config/flags/flags.go `expendable-pods-priority-cutoff`.
pub(super) const EXPENDABLE_PRIORITY_CUTOFF: i32 = -10;

#[derive(Clone, Debug)]
pub(super) struct ClusterSnapshot {
    pub(super) pods: Informer<Pod>,
    pub(super) nodes: Informer<Node>,
    pub(super) budgets: Informer<PodDisruptionBudget>,
    pub(super) daemon_sets: Informer<DaemonSet>,
    namespaces: Informer<Namespace>,
    claims: Informer<PersistentVolumeClaim>,
    volumes: Informer<PersistentVolume>,
    classes: Informer<StorageClass>,
    drivers: Informer<CSINode>,
    /// The cluster state in the form that the scheduler's filters use.
    pub(super) cluster: Snapshot,
}

impl ClusterSnapshot {
    pub(super) fn new() -> Self {
        ClusterSnapshot {
            pods: Informer::new(PODS),
            nodes: Informer::new(NODES),
            budgets: Informer::new(BUDGETS),
            daemon_sets: Informer::new(DAEMON_SETS),
            namespaces: Informer::new(NAMESPACES),
            claims: Informer::new(CLAIMS),
            volumes: Informer::new(VOLUMES),
            classes: Informer::new(CLASSES),
            drivers: Informer::new(DRIVERS),
            cluster: Snapshot::default(),
        }
    }

    pub(super) fn start_informers<T: Clone + std::fmt::Debug>(
        &self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        client.inform(cx, &self.pods);
        client.inform(cx, &self.nodes);
        client.inform(cx, &self.budgets);
        client.inform(cx, &self.daemon_sets);
        client.inform(cx, &self.namespaces);
        client.inform(cx, &self.claims);
        client.inform(cx, &self.volumes);
        client.inform(cx, &self.classes);
        client.inform(cx, &self.drivers);
    }

    /// Whether all informers have completed their initial list.
    pub(super) fn has_synced(&self) -> bool {
        self.pods.has_synced()
            && self.nodes.has_synced()
            && self.budgets.has_synced()
            && self.daemon_sets.has_synced()
            && self.namespaces.has_synced()
            && self.claims.has_synced()
            && self.volumes.has_synced()
            && self.classes.has_synced()
            && self.drivers.has_synced()
    }

    /// Applies an informer update to the autoscaler's cluster snapshot.
    pub(super) fn apply(&mut self, id: InformerId, feed: InformerUpdate) {
        let ClusterSnapshot { cluster, .. } = self;
        match id {
            PODS => self.pods.apply(feed).for_each(|delta| apply_pod_delta(cluster, delta)),
            NODES => self.nodes.apply(feed).for_each(|delta| match delta.new {
                Some(node) => cluster.set_node(node),
                None => cluster.remove_node(&delta.key().name),
            }),
            NAMESPACES => self.namespaces.apply(feed).for_each(|delta| {
                let labels = delta.new.as_deref().map(|namespace| &namespace.metadata.labels);
                cluster.set_namespace(&delta.key().name, labels);
            }),
            CLAIMS => self.claims.apply(feed).for_each(|delta| {
                cluster.claims.set_claim(delta.key(), delta.new);
            }),
            VOLUMES => self.volumes.apply(feed).for_each(|delta| {
                cluster.claims.set_volume(&delta.key().name, delta.new);
            }),
            CLASSES => self.classes.apply(feed).for_each(|delta| {
                cluster.claims.set_class(&delta.key().name, delta.new);
            }),
            DRIVERS => self.drivers.apply(feed).for_each(|delta| {
                cluster.claims.set_drivers(&delta.key().name, delta.new);
            }),
            BUDGETS => drop(self.budgets.apply(feed)),
            _ => drop(self.daemon_sets.apply(feed)),
        }
    }
}

/// Updates the snapshot for a pod change. Terminal and expendable pods are excluded.
///
/// Source: core/utils/expendable.go `FilterOutExpendablePods`.
fn apply_pod_delta(cluster: &mut Snapshot, Delta { old, new }: Delta<Pod>) {
    let is_placed = |pod: &Arc<Pod>| {
        let counts = !pod.is_terminal() && pod.spec.priority >= EXPENDABLE_PRIORITY_CUTOFF;
        counts && !pod.spec.node_name.is_empty()
    };
    let placed = new.filter(is_placed);
    if let Some(old) =
        old.filter(|old| placed.as_ref().is_none_or(|new| new.metadata.uid != old.metadata.uid))
    {
        cluster.remove_pod(old.metadata.uid);
    }
    if let Some(pod) = placed {
        cluster.set_pod(pod);
    }
}
