//! The cluster autoscaler: adds machines for unschedulable pods and removes unneeded ones.
//!
//! The autoscaler is an add-on, not part of Kubernetes. Without it, pods that do not fit stay pending
//! forever. Every ten seconds it fetches the node groups from the cloud and runs the scheduler's filters to
//! check whether a new machine would help.
//!
//! | File | Contents |
//! |---|---|
//! | `cloud_provider` | the cloud provider |
//! | `cluster_snapshot` | the autoscaler's snapshot of the cluster |
//! | `clusterstate` | upcoming machines, failed scale-ups, cluster health |
//! | `scheduling_simulation` `similar_pods_cache` | simulated scheduling, and cached results for equivalent pods |
//! | `scale_up` | choosing the node group and the number of nodes to add |
//! | `scale_down` `drainability` | unneeded nodes, and pods that block a removal |
//! | `scale_down_actuation` | draining and deleting a node |
//! | `config` | the flags |
//!
//! Simplified: it is a standalone process, whereas upstream it is a leader-elected Deployment in
//! `kube-system`. Its status Events refer to a ConfigMap that is never written.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler, version 1.37, core/static_autoscaler.go `RunOnce`.

use prova_api as api;
use prova_client as client;
use prova_kernel as kernel;
use prova_scheduler as scheduler;
use prova_wire as wire;
use prova_wire::setting;

mod cloud_provider;
mod cluster_snapshot;
mod clusterstate;
mod config;
mod drainability;
mod scale_down;
mod scale_down_actuation;
mod scale_up;
mod scheduling_simulation;
mod similar_pods_cache;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectReference, Str, Uid, well_known_constants};
use crate::client::{
    ApiClient, ClientConfig, DeadlineTimer, EventDetails, EventRecorder, EventsConfig, Incoming,
};
use crate::kernel::{OrderedMap, SimTime, Slot, StartReason, Timer};
use crate::scheduler::framework::Profile;
use crate::wire::Cx;
use crate::wire::api::{ApiOk, Status};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::{CloudIn, NodeGroupInfo};
use crate::wire::decision_reasons::{ScaleDownOutcome, ScaleUpOutcome};

use cluster_snapshot::ClusterSnapshot;
use clusterstate::NodeGroupBackoff;
use scale_down_actuation::NodeDeletion;

pub use cloud_provider::{NodeGroup, SimulatedCloud};
pub use config::{Config, SETTINGS};

/// The autoscaler's service account in `kube-system`.
/// Source: kubernetes/autoscaler:cluster-autoscaler/cloudprovider/aws/examples.
const ACCOUNT: &str = "cluster-autoscaler";
/// The taint on a node that is being removed.
const TO_BE_DELETED: Str = arcstr::literal!("ToBeDeletedByClusterAutoscaler");
/// The ConfigMap that the autoscaler's status Events refer to.
/// Source: config/flags/flags.go `status-config-map-name`.
const STATUS_CONFIG_MAP: Str = arcstr::literal!("cluster-autoscaler-status");

/// The autoscaler's configuration of a node group.
#[derive(Clone, Debug)]
pub struct NodeGroupLimits {
    pub name: Str,
    /// The minimum number of nodes.
    pub min: u32,
    /// The maximum number of nodes.
    pub max: u32,
    /// The Node that a new machine of this group would register.
    pub template: Arc<Node>,
}

/// Identifies the API request that a response belongs to.
#[derive(Clone, Debug)]
enum AutoscalerCallTag {
    /// An eviction, with the node name and pod UID.
    Evict(Str, Uid),
    Other,
}

#[derive(Clone, Debug)]
pub struct Autoscaler {
    config: Arc<Config>,
    cloud: Slot,
    groups: Arc<[NodeGroupLimits]>,
    /// Simplified: the autoscaler always uses the default scheduler profile, regardless of the cluster's
    /// configuration.
    profile: Arc<Profile>,
    client: ApiClient<AutoscalerCallTag>,
    recorder: EventRecorder,
    snapshot: ClusterSnapshot,
    scan: Timer,
    backoffs: Vec<NodeGroupBackoff>,
    /// The deadline of each group's pending scale-up, if any.
    scale_up_deadlines: Vec<Option<SimTime>>,
    /// When each machine was first seen without a Node.
    unregistered: OrderedMap<Str, SimTime>,
    last_scale_up: Option<SimTime>,
    last_failure: Option<SimTime>,
    /// When each node became unneeded.
    unneeded: OrderedMap<Str, SimTime>,
    /// When to check each unremovable node again.
    recheck: OrderedMap<Str, SimTime>,
    removals: Vec<NodeDeletion>,
    removal_timer: DeadlineTimer,
}

impl Autoscaler {
    /// Creates an autoscaler that reaches the API servers through `balancer` and requests machines from
    /// `cloud`.
    pub fn new(
        config: Config,
        groups: Arc<[NodeGroupLimits]>,
        (balancer, cloud): (Slot, Slot),
    ) -> Self {
        let wrap = |timer| AutoscalerIn::Client(timer).into();
        Autoscaler {
            cloud,
            profile: Arc::new(Profile::default()),
            client: ApiClient::new(ClientConfig::of_account(ACCOUNT), balancer, wrap),
            recorder: EventRecorder::new(EventsConfig::new("cluster-autoscaler", Str::new())),
            snapshot: ClusterSnapshot::new(),
            scan: Timer::default(),
            backoffs: vec![NodeGroupBackoff::default(); groups.len()],
            scale_up_deadlines: vec![None; groups.len()],
            unregistered: OrderedMap::new(),
            last_scale_up: None,
            last_failure: None,
            unneeded: OrderedMap::new(),
            recheck: OrderedMap::new(),
            removals: Vec::new(),
            removal_timer: DeadlineTimer::default(),
            config: Arc::new(config),
            groups,
        }
    }

    /// Starts the informers and schedules the first scan.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.client.start(cx);
        self.snapshot.start_informers(cx, &mut self.client);
        self.arm_scan_timer(cx);
    }

    /// Discards all state, including how long nodes have been unneeded.
    ///
    /// Simplified: a node being removed keeps its taint. Upstream removes the taint at the next start.
    pub fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
        self.snapshot = ClusterSnapshot::new();
        self.scan.stop();
        self.backoffs = vec![NodeGroupBackoff::default(); self.groups.len()];
        self.scale_up_deadlines = vec![None; self.groups.len()];
        self.unregistered.clear();
        (self.last_scale_up, self.last_failure) = (None, None);
        self.unneeded.clear();
        self.recheck.clear();
        self.removals.clear();
        self.removal_timer.stop();
    }

    /// Handles a message or timer.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: AutoscalerIn) {
        match msg {
            AutoscalerIn::Api(reply) => self.client.handle(cx, from, reply),
            AutoscalerIn::Client(timer) => self.client.timer(cx, timer),
            AutoscalerIn::Scan(ticket) => {
                if self.scan.rings(ticket) {
                    cx.stream(self.cloud, CloudIn::Describe);
                    self.arm_scan_timer(cx);
                }
            }
            AutoscalerIn::Groups(groups) => self.run_scaling_iteration(cx, &groups),
            AutoscalerIn::Removal(ticket) => self.on_removal_timer(cx, ticket),
        }
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Feed(id, feed) => self.snapshot.apply(id, feed),
                Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
                Incoming::Answer { tag, result } => self.handle_response(cx, &tag, &result),
                Incoming::Leader(_) => {}
            }
        }
    }

    fn handle_response(
        &mut self,
        cx: &Cx<'_>,
        tag: &AutoscalerCallTag,
        result: &Result<ApiOk, Status>,
    ) {
        if let AutoscalerCallTag::Evict(node, pod) = tag {
            self.handle_eviction_result(cx.now(), (node, *pod), result);
        }
    }

    fn arm_scan_timer(&mut self, cx: &mut Cx<'_>) {
        self.scan.arm(cx, self.config.scan_interval, |ticket| AutoscalerIn::Scan(ticket).into());
    }

    /// Runs one autoscaling iteration with the node groups reported by the cloud.
    fn run_scaling_iteration(&mut self, cx: &mut Cx<'_>, groups: &[NodeGroupInfo]) {
        if !self.snapshot.has_synced() {
            return;
        }
        self.track_unregistered_machines(groups, cx.now());
        for (number, group) in groups.iter().enumerate() {
            self.update_scale_request(cx, number, group);
            self.handle_creation_errors(cx, number, group);
            self.delete_overdue_machines(cx, number, group);
        }
        if !self.is_cluster_healthy(cx.now()) {
            self.unneeded.clear();
            for pod in self.unschedulable_pods(cx) {
                scale_up::record_outcome(cx, pod, ScaleUpOutcome::ClusterUnhealthy);
            }
            record_for_all_machines(cx, groups, &ScaleDownOutcome::ClusterUnhealthy);
            return self.record_status_event(
                cx,
                EventDetails::warning("ClusterUnhealthy", "Cluster is unhealthy"),
            );
        }
        let mut snapshot = self.snapshot.cluster.clone();
        self.add_upcoming_nodes(&mut snapshot, groups, cx.now());
        let unschedulable = self.filter_out_schedulable(cx, &mut snapshot);
        let may_remove = self.scale_up(cx, (&snapshot, groups), &unschedulable);
        if self.config.scale_down_enabled {
            self.scale_down(cx, (&mut snapshot, groups), may_remove);
        } else {
            record_for_all_machines(cx, groups, &ScaleDownOutcome::Disabled);
        }
    }

    fn record_event(&mut self, cx: &mut Cx<'_>, object: &ObjectReference, event: EventDetails) {
        self.recorder.record(cx, &mut self.client, object, event);
    }

    /// Records an Event on the autoscaler's status ConfigMap.
    fn record_status_event(&mut self, cx: &mut Cx<'_>, event: EventDetails) {
        let object = ObjectReference {
            kind: Kind::ConfigMap,
            namespace: well_known_constants::NS_KUBE_SYSTEM,
            name: STATUS_CONFIG_MAP,
            ..ObjectReference::default()
        };
        self.record_event(cx, &object, event);
    }
}

fn record_for_all_machines(cx: &mut Cx<'_>, groups: &[NodeGroupInfo], outcome: &ScaleDownOutcome) {
    for machine in groups.iter().flat_map(|group| &group.machines) {
        scale_down::record_outcome(cx, &machine.name, outcome.clone());
    }
}
