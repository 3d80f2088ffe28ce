//! The cluster autoscaler: adds machines for unschedulable pods and removes unneeded ones.
//!
//! It is no part of Kubernetes. Without it, pods that do not fit wait for ever, since nothing in a cluster
//! can make a machine. Every ten seconds it asks the cloud how its node groups are, and looks at the
//! cluster with the scheduler's own filters: where would a pod fit if there was one machine more?
//!
//! | file | what lives there |
//! |---|---|
//! | `cloud_provider` | the cloud provider |
//! | `cluster_snapshot` | its snapshot of the cluster |
//! | `clusterstate` | upcoming machines, failed scale-ups, cluster health |
//! | `scheduling_simulation` `similar_pods_cache` | simulated scheduling · cached results for equivalent pods |
//! | `scale_up` | choice of the node group and its increase |
//! | `scale_down` `drainability` | unneeded nodes · pods that block a removal |
//! | `scale_down_actuation` | draining and deleting a node |
//! | `config` | the flags |
//!
//! Simplified: it is a process of its own that never moves; upstream it is a Deployment in `kube-system`
//! with a leader. Its Events about itself are about a ConfigMap that is not written.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler, version 1.37, core/static_autoscaler.go `RunOnce`.
//!
//! Layer: 3
//! Imports: kernel, api, wire, client, scheduler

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
use crate::client::{Alarm, ApiClient, ClientConfig, EventRecorder, EventsConfig, Incoming, Told};
use crate::kernel::{OrderedMap, SimTime, Slot, Start, Timer};
use crate::scheduler::framework::Profile;
use crate::wire::Cx;
use crate::wire::api::{ApiOk, Status};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::{CloudIn, GroupShown};

use cluster_snapshot::ClusterSnapshot;
use clusterstate::BackOff;
use scale_down_actuation::Removal;

pub use cloud_provider::{Cloud, NodeGroup};
pub use config::{Config, SETTINGS};

/// Its account in `kube-system`.
/// Source: kubernetes/autoscaler:cluster-autoscaler/cloudprovider/aws/examples.
const ACCOUNT: &str = "cluster-autoscaler";
/// The taint on a node that is being removed.
const TO_BE_DELETED: Str = arcstr::literal!("ToBeDeletedByClusterAutoscaler");
/// What its Events about itself are about.
/// Source: config/flags/flags.go `status-config-map-name`.
const STATUS: Str = arcstr::literal!("cluster-autoscaler-status");

/// A node group as the autoscaler is told of it.
#[derive(Clone, Debug)]
pub struct Group {
    /// Its name.
    pub name: Str,
    /// Its least size.
    pub min: u32,
    /// Its greatest size.
    pub max: u32,
    /// How a machine of it registers.
    pub template: Arc<Node>,
}

/// What a call was about.
#[derive(Clone, Debug)]
enum Tag {
    /// The eviction of this pod, whose node goes.
    Evict(Str, Uid),
    Other,
}

/// The cluster autoscaler.
#[derive(Clone, Debug)]
pub struct Autoscaler {
    config: Arc<Config>,
    cloud: Slot,
    groups: Arc<[Group]>,
    /// Simplified: the scheduler's defaults, whatever the cluster's scheduler is told.
    profile: Arc<Profile>,
    client: ApiClient<Tag>,
    recorder: EventRecorder,
    snapshot: ClusterSnapshot,
    scan: Timer,
    back_offs: Vec<BackOff>,
    /// Until when the machines are waited for that were ordered of each group; none when all are there.
    awaited: Vec<Option<SimTime>>,
    /// Since when which machines have been seen without a node.
    unregistered: OrderedMap<Str, SimTime>,
    last_scale_up: Option<SimTime>,
    last_failure: Option<SimTime>,
    /// Since when which nodes are unneeded.
    unneeded: OrderedMap<Str, SimTime>,
    /// When nodes are looked at again that had to stay.
    recheck: OrderedMap<Str, SimTime>,
    removals: Vec<Removal>,
    removing: Alarm,
}

impl Autoscaler {
    /// An autoscaler that reaches the API servers through `balancer`, and orders from `cloud`.
    #[must_use]
    pub fn new(config: Config, groups: Arc<[Group]>, (balancer, cloud): (Slot, Slot)) -> Self {
        let wrap = |timer| AutoscalerIn::Client(timer).into();
        Autoscaler {
            cloud,
            profile: Arc::new(Profile::default()),
            client: ApiClient::new(ClientConfig::of_account(ACCOUNT), balancer, wrap),
            recorder: EventRecorder::new(EventsConfig::new("cluster-autoscaler", Str::new())),
            snapshot: ClusterSnapshot::new(),
            scan: Timer::default(),
            back_offs: vec![BackOff::default(); groups.len()],
            awaited: vec![None; groups.len()],
            unregistered: OrderedMap::new(),
            last_scale_up: None,
            last_failure: None,
            unneeded: OrderedMap::new(),
            recheck: OrderedMap::new(),
            removals: Vec::new(),
            removing: Alarm::default(),
            config: Arc::new(config),
            groups,
        }
    }

    /// Begins to watch, and looks for the first time after one interval.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
        self.client.start(cx);
        self.snapshot.start(cx, &mut self.client);
        self.arm_scan(cx);
    }

    /// Forgets everything, also since when which node is unneeded.
    ///
    /// Simplified: a taint stays on a node whose removal was under way; upstream takes it off at its next
    /// start.
    pub fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
        self.snapshot = ClusterSnapshot::new();
        self.scan.stop();
        self.back_offs = vec![BackOff::default(); self.groups.len()];
        self.awaited = vec![None; self.groups.len()];
        self.unregistered.clear();
        (self.last_scale_up, self.last_failure) = (None, None);
        self.unneeded.clear();
        self.recheck.clear();
        self.removals.clear();
        self.removing.stop();
    }

    /// A message or a timer.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: AutoscalerIn) {
        match msg {
            AutoscalerIn::Api(reply) => self.client.handle(cx, from, reply),
            AutoscalerIn::Client(timer) => self.client.timer(cx, timer),
            AutoscalerIn::Scan(ticket) => {
                if self.scan.rings(ticket) {
                    cx.stream(self.cloud, CloudIn::Describe);
                    self.arm_scan(cx);
                }
            }
            AutoscalerIn::Groups(groups) => self.run_once(cx, &groups),
            AutoscalerIn::Removal(ticket) => self.removal_due(cx, ticket),
        }
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Feed(id, feed) => self.snapshot.apply(id, feed),
                Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
                Incoming::Answer { tag, result } => self.answer(cx, &tag, &result),
                Incoming::Leader(_) => {}
            }
        }
    }

    fn answer(&mut self, cx: &Cx<'_>, tag: &Tag, result: &Result<ApiOk, Status>) {
        if let Tag::Evict(node, pod) = tag {
            self.evicted(cx.now(), (node, *pod), result);
        }
    }

    fn arm_scan(&mut self, cx: &mut Cx<'_>) {
        self.scan.arm(cx, self.config.scan_interval, |ticket| AutoscalerIn::Scan(ticket).into());
    }

    /// Since when nodes are unneeded, by name.
    #[must_use]
    pub const fn unneeded(&self) -> &OrderedMap<Str, SimTime> {
        &self.unneeded
    }

    /// One look at the cluster, with what the cloud has said of its groups.
    fn run_once(&mut self, cx: &mut Cx<'_>, groups: &[GroupShown]) {
        if !self.snapshot.has_synced() {
            return;
        }
        self.look_for_unregistered(groups, cx.now());
        for (number, group) in groups.iter().enumerate() {
            self.wait_for_machines(cx, number, group);
            self.hear_of_failures(cx, number, group);
            self.give_up_unregistered(cx, number, group);
        }
        if !self.is_cluster_healthy(cx.now()) {
            self.unneeded.clear();
            return self.log(cx, Told::warning("ClusterUnhealthy", "Cluster is unhealthy"));
        }
        let mut trial = self.snapshot.cluster.clone();
        self.add_upcoming(&mut trial, groups, cx.now());
        let waiting = self.without_place(&mut trial);
        let may_remove = self.scale_up(cx, (&trial, groups), &waiting);
        if self.config.scale_down_enabled {
            self.scale_down(cx, (&mut trial, groups), may_remove);
        }
    }

    /// Tells something about an object.
    fn tell(&mut self, cx: &mut Cx<'_>, about: &ObjectReference, told: Told) {
        self.recorder.record(cx, &mut self.client, about, told);
    }

    /// Tells something about itself.
    fn log(&mut self, cx: &mut Cx<'_>, told: Told) {
        let about = ObjectReference {
            kind: Kind::ConfigMap,
            namespace: well_known_constants::NS_KUBE_SYSTEM,
            name: STATUS,
            ..ObjectReference::default()
        };
        self.tell(cx, &about, told);
    }
}
