//! The scheduler actor: its watches, the timing of its cycles, and its reports.
//!
//! Pods are scheduled one at a time, and each cycle takes virtual time. Bindings are written concurrently
//! with later cycles.

use std::sync::Arc;

use crate::api::{
    CSINode, Namespace, Node, PersistentVolume, PersistentVolumeClaim, Pod, PodDisruptionBudget,
    ReplicaSet, Service, StorageClass, Str, Uid,
};
use crate::client::{
    ApiClient, CandidateHost, DeadlineTimer, EventRecorder, EventsConfig, Incoming, Informer,
    InformerId, LeaderElector, LeadershipChange,
};
use crate::kernel::{Purpose, Slot, StartReason, Timer};
use crate::wire::api::{ApiOk, Status};
use crate::wire::scheduler_messages::SchedulerIn;
use crate::wire::{Cx, Msg};

use super::cluster_snapshot::Snapshot;
use super::config::{Config, NAME};
use super::framework::Profile;
use super::indexes::owner_informers::OwnerInformers;
use super::node_info::PodInfo;
use super::nominator::Nominator;
use super::pods_awaiting_volumes::PodsAwaitingVolumes;
use super::prebind_devices::{DeviceReservationState, FIRST_DEVICE_INFORMER_ID};
use super::preemption_executor::{ActivePreemptions, PreemptionResult};
use super::profiles::{InactiveProfile, inactive_profiles};
use super::queue::SchedulingQueue;
use super::scheduling_cycle::{ScheduleResult, SchedulingAlgorithm};

const PODS: InformerId = InformerId(0);
const NODES: InformerId = InformerId(1);
const SERVICES: InformerId = InformerId(2);
const REPLICA_SETS: InformerId = InformerId(3);
const NAMESPACES: InformerId = InformerId(4);
const CLAIMS: InformerId = InformerId(5);
const VOLUMES: InformerId = InformerId(6);
/// The StorageClass informer. Its ID is above the range that `OwnerInformers` uses.
const CLASSES: InformerId = InformerId(101);
const DRIVERS: InformerId = InformerId(102);
/// The PodDisruptionBudget informer. Its ID is above the range that `OwnerInformers` uses.
const BUDGETS: InformerId = InformerId(100);

/// The random stream for breaking ties between nodes with equal scores.
const TIE_BREAK_STREAM: Purpose = Purpose::named("scheduler-tie");

/// Identifies the purpose of a scheduler API request.
#[derive(Clone, Debug)]
pub(super) enum SchedulerRequestTag {
    /// The binding of this pod to this node.
    Bind(Arc<PodInfo>, Str),
    /// A request that binds a volume for the pod with this UID.
    Volume(Uid),
    /// A request that saves a device allocation for the pod with this UID.
    Devices(Uid),
    /// A pod status patch whose response is ignored.
    Condition,
    /// A pod status patch that records a scheduling failure. The next scheduling cycle waits for its
    /// response.
    Failure,
    /// The deletion of a preemption victim: the preemptor's UID, then the victim's.
    Victim(Uid, Uid),
}

/// A decision that takes effect at the end of its cycle.
#[derive(Clone, Debug)]
pub(super) enum CycleDecision {
    /// Bind the pod to this node.
    Bind(Arc<PodInfo>, Str),
    /// No node fits. Includes the result of the preemption attempt.
    Unschedulable(Arc<PodInfo>, ScheduleResult, PreemptionResult),
}

/// The kube-scheduler actor.
#[derive(Clone, Debug)]
pub struct Scheduler {
    pub(super) config: Config,
    /// The name of the active profile.
    pub(super) active_profile: Str,
    pub(super) profile: Profile,
    pub(super) inactive_profiles: Vec<InactiveProfile>,
    pub(super) client: ApiClient<SchedulerRequestTag>,
    pub(super) recorder: EventRecorder,
    pub(super) pods: Informer<Pod>,
    pub(super) snapshot: Snapshot,
    pub(super) queue: SchedulingQueue,
    pub(super) algorithm: SchedulingAlgorithm,
    elector: LeaderElector,
    owners: OwnerInformers,
    nodes: Informer<Node>,
    services: Informer<Service>,
    replica_sets: Informer<ReplicaSet>,
    namespaces: Informer<Namespace>,
    pub(super) claims: Informer<PersistentVolumeClaim>,
    pub(super) volumes: Informer<PersistentVolume>,
    classes: Informer<StorageClass>,
    drivers: Informer<CSINode>,
    /// Assumed pods that wait for their volumes to be bound.
    pub(super) awaiting_volumes: PodsAwaitingVolumes,
    /// Assumed pods whose ResourceClaims are being written.
    pub(super) reserving: DeviceReservationState,
    pub(super) budgets: Informer<PodDisruptionBudget>,
    pub(super) nominated: Nominator,
    pub(super) preemptions: ActivePreemptions,
    cycle: Timer,
    decision: Option<CycleDecision>,
    /// Whether a scheduling failure is being written to a pod's status. The real scheduler does this inside
    /// its scheduling loop, so the client's rate limit also limits how fast unschedulable pods are processed.
    /// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `handleSchedulingFailure`;
    /// the gate SchedulerAsyncAPICalls, which ends that, is off by default.
    pub(super) writes_failure: bool,
    /// Whether FailedScheduling messages omit the untolerated taints.
    hides_taints: bool,
    /// Whether recorded decisions include per-plugin node scores.
    pub describes_scores: bool,
    flush: DeadlineTimer,
}

fn timer_message(timer: crate::wire::api::ClientTimer) -> Msg {
    SchedulerIn::Client(timer).into()
}

impl Scheduler {
    /// Creates a scheduler that reaches the API servers through `balancer` and uses `identity` (its host) for
    /// leader election.
    pub fn new(config: Config, balancer: Slot, identity: impl Into<Str>) -> Self {
        let events = EventsConfig::new(NAME, Str::new()).limited_to(
            config.kube_api_qps,
            config.kube_api_burst,
            1,
        );
        Scheduler {
            active_profile: NAME,
            profile: config.profile(),
            inactive_profiles: inactive_profiles(&config),
            client: ApiClient::new(config.client(), balancer, timer_message),
            recorder: EventRecorder::new(events),
            pods: Informer::new(PODS),
            snapshot: Snapshot::default(),
            queue: SchedulingQueue::new(config.queue()),
            algorithm: SchedulingAlgorithm::new(config.percentage_of_nodes_to_score),
            elector: LeaderElector::new(config.leader(identity.into())),
            owners: OwnerInformers::new(),
            nodes: Informer::new(NODES),
            services: Informer::new(SERVICES),
            replica_sets: Informer::new(REPLICA_SETS),
            namespaces: Informer::new(NAMESPACES),
            claims: Informer::new(CLAIMS),
            volumes: Informer::new(VOLUMES),
            classes: Informer::new(CLASSES),
            drivers: Informer::new(DRIVERS),
            awaiting_volumes: PodsAwaitingVolumes::default(),
            reserving: DeviceReservationState::default(),
            budgets: Informer::new(BUDGETS),
            nominated: Nominator::default(),
            preemptions: ActivePreemptions::default(),
            cycle: Timer::default(),
            decision: None,
            writes_failure: false,
            hides_taints: false,
            describes_scores: true,
            flush: DeadlineTimer::default(),
            config,
        }
    }

    /// Omits taint keys and values from FailedScheduling messages.
    #[must_use]
    pub const fn with_hidden_taints(mut self, hides: bool) -> Self {
        self.hides_taints = hides;
        self
    }

    /// Sets the machine on which the scheduler runs as a static pod.
    ///
    /// Source: kubernetes/kubernetes:cmd/kube-scheduler/app/server.go `OnStoppedLeading`.
    #[must_use]
    pub const fn with_host(mut self, host: CandidateHost) -> Self {
        self.elector.set_host(host, "Leaderelection lost");
        self
    }

    /// Starts the informers. Scheduling begins once this instance is the leader.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.snapshot.hides_taints = self.hides_taints;
        self.snapshot.ignores_declared_features = !self.config.node_declared_features;
        self.snapshot.devices.ignores_extended = !self.config.extended_resources_by_class;
        self.client.start(cx);
        self.owners.start(cx, &mut self.client);
        self.client.inform(cx, &self.nodes);
        self.client.inform(cx, &self.services);
        self.client.inform(cx, &self.replica_sets);
        self.client.inform(cx, &self.namespaces);
        self.client.inform(cx, &self.claims);
        self.client.inform(cx, &self.volumes);
        self.client.inform(cx, &self.classes);
        self.client.inform(cx, &self.drivers);
        self.client.inform(cx, &self.budgets);
        self.client.inform(cx, &self.pods);
        if self.config.is_leader_election_enabled() {
            self.elector.start(cx, &mut self.client);
        }
    }

    /// Discards all state, since a scheduler persists nothing.
    pub fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
        self.owners.crash();
        self.pods.crash();
        self.nodes.crash();
        self.services.crash();
        self.replica_sets.crash();
        self.namespaces.crash();
        self.claims.crash();
        self.volumes.crash();
        self.classes.crash();
        self.drivers.crash();
        self.awaiting_volumes = PodsAwaitingVolumes::default();
        self.reserving = DeviceReservationState::default();
        self.budgets.crash();
        self.nominated = Nominator::default();
        self.preemptions = ActivePreemptions::default();
        self.elector.crash();
        self.snapshot = Snapshot::default();
        self.queue = SchedulingQueue::new(self.config.queue());
        self.active_profile = NAME;
        self.profile = self.config.profile();
        self.inactive_profiles = inactive_profiles(&self.config);
        self.algorithm = SchedulingAlgorithm::new(self.config.percentage_of_nodes_to_score);
        self.decision = None;
        self.writes_failure = false;
        self.cycle.stop();
        self.flush.stop();
    }

    /// Handles a message or a timer.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: SchedulerIn) {
        match msg {
            SchedulerIn::Api(reply) => self.client.handle(cx, from, reply),
            SchedulerIn::Client(timer) => self.client.timer(cx, timer),
            SchedulerIn::Cycle(ticket) => {
                if self.cycle.rings(ticket) {
                    self.end_cycle(cx);
                }
            }
            SchedulerIn::Flush(ticket) => {
                if self.flush.rings(ticket) {
                    self.queue.flush(cx.now());
                }
            }
        }
        while let Some(incoming) = self.client.next() {
            self.handle_incoming(cx, incoming);
        }
        self.watch_devices(cx);
        self.check_pending_volumes(cx);
        self.begin_cycle(cx);
        let due = self
            .queue
            .next_flush(cx.now())
            .into_iter()
            .chain(self.awaiting_volumes.next_deadline())
            .min();
        self.flush.set_if(cx, due, |ticket| SchedulerIn::Flush(ticket).into());
    }

    /// Returns whether this scheduler is the leader. Always true if leader election is disabled.
    pub const fn is_leader(&self) -> bool {
        !self.config.is_leader_election_enabled() || self.elector.is_leader()
    }

    /// The scheduling queue.
    pub const fn queue(&self) -> &SchedulingQueue {
        &self.queue
    }

    /// The scheduler's snapshot of the cluster.
    pub const fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    fn handle_incoming(&mut self, cx: &mut Cx<'_>, incoming: Incoming<SchedulerRequestTag>) {
        match incoming {
            Incoming::Answer { tag, result } => self.on_api_response(cx, tag, result),
            Incoming::Feed(PODS, feed) => {
                for delta in self.pods.apply(feed) {
                    self.on_pod_event(delta.old, delta.new, cx.now());
                }
            }
            Incoming::Feed(NODES, feed) => {
                for delta in self.nodes.apply(feed) {
                    self.on_node_event(delta.old, delta.new, cx.now());
                }
            }
            Incoming::Feed(SERVICES, feed) => {
                for delta in self.services.apply(feed) {
                    self.snapshot.selectors.set_service(&delta.key(), delta.new.as_deref());
                }
            }
            Incoming::Feed(REPLICA_SETS, feed) => {
                for delta in self.replica_sets.apply(feed) {
                    self.snapshot.selectors.set_replica_set(&delta.key(), delta.new.as_deref());
                }
            }
            Incoming::Feed(NAMESPACES, feed) => {
                for delta in self.namespaces.apply(feed) {
                    let labels = delta.new.as_deref().map(|namespace| &namespace.metadata.labels);
                    self.snapshot.set_namespace(&delta.key().name, labels);
                }
            }
            Incoming::Feed(CLAIMS, feed) => {
                for delta in self.claims.apply(feed) {
                    self.on_claim_event(delta.key(), delta.new, cx.now());
                }
            }
            Incoming::Feed(VOLUMES, feed) => {
                for delta in self.volumes.apply(feed) {
                    self.on_volume_event(&delta.key().name, delta.new, cx.now());
                }
            }
            Incoming::Feed(CLASSES, feed) => {
                for delta in self.classes.apply(feed) {
                    self.on_storage_class_event(&delta.key().name, delta.new, cx.now());
                }
            }
            Incoming::Feed(DRIVERS, feed) => {
                for delta in self.drivers.apply(feed) {
                    self.snapshot.claims.set_drivers(&delta.key().name, delta.new);
                }
            }
            Incoming::Feed(BUDGETS, feed) => drop(self.budgets.apply(feed)),
            Incoming::Feed(InformerId(number @ FIRST_DEVICE_INFORMER_ID..), feed) => {
                self.on_device_or_capacity_update(cx, number, feed);
            }
            Incoming::Feed(id, feed) => {
                self.owners.apply(id, feed, &mut self.snapshot.selectors);
            }
            Incoming::Leader(input) => match self.elector.handle(cx, &mut self.client, input) {
                LeadershipChange::Unchanged => {}
                LeadershipChange::Won => self.elector.record_takeover(cx, &mut self.client, NAME),
                // The real kube-scheduler exits when it loses leadership, and is then restarted.
                LeadershipChange::Lost => {
                    self.crash();
                    self.start(cx, StartReason::Restart);
                }
            },
            Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
        }
    }

    fn on_api_response(
        &mut self,
        cx: &mut Cx<'_>,
        tag: SchedulerRequestTag,
        result: Result<ApiOk, Status>,
    ) {
        match (tag, result) {
            (SchedulerRequestTag::Bind(pod, node), Ok(_)) => self.on_bound(cx, &pod, &node),
            (SchedulerRequestTag::Bind(pod, _), Err(status)) => {
                self.on_binding_failed(cx, &pod, &status)
            }
            // A failed condition write is retried at the next scheduling failure.
            (SchedulerRequestTag::Condition, Ok(_) | Err(_)) => {}
            (SchedulerRequestTag::Volume(pod), result) => self.on_volume_written(pod, result),
            (SchedulerRequestTag::Devices(pod), result) => self.on_claim_written(cx, pod, result),
            (SchedulerRequestTag::Failure, Ok(_) | Err(_)) => self.writes_failure = false,
            (SchedulerRequestTag::Victim(pod, victim), result) => {
                self.on_victim_deleted(pod, victim, result.is_err(), cx.now());
            }
        }
    }

    fn has_synced(&self) -> bool {
        self.pods.has_synced()
            && self.owners.has_synced()
            && self.nodes.has_synced()
            && self.services.has_synced()
            && self.replica_sets.has_synced()
            && self.namespaces.has_synced()
            && self.claims.has_synced()
            && self.volumes.has_synced()
            && self.classes.has_synced()
            && self.drivers.has_synced()
            && self.budgets.has_synced()
            && self.has_synced_lazy_watches()
    }

    /// Schedules the next pod, unless a cycle is in progress.
    fn begin_cycle(&mut self, cx: &mut Cx<'_>) {
        let busy = self.cycle.armed() || self.writes_failure;
        if busy || !self.is_leader() || !self.has_synced() {
            return;
        }
        while let Some(pod) = self.queue.pop() {
            if self.should_skip_scheduling(cx, &pod) || self.hold_if_awaiting_victims(&pod) {
                continue;
            }
            self.activate_profile(&pod.pod);
            let Scheduler { algorithm, profile, snapshot, nominated, .. } = self;
            let mut outcome =
                nominated.respected(&pod, snapshot, |snapshot| match nominated.node_of(&pod) {
                    Some(node) if algorithm.suits_nominated(profile, &pod, snapshot, node) => {
                        ScheduleResult::Node(node)
                    }
                    _ => {
                        algorithm.schedule(profile, &pod, snapshot, || cx.chance(TIE_BREAK_STREAM))
                    }
                });
            let victims = self.find_victims(cx, &pod, &mut outcome);
            self.record_decision(cx, &pod, &outcome, &victims);
            self.decision = Some(match outcome {
                ScheduleResult::Node(id) => {
                    let node = self.snapshot.node(id).name.clone();
                    self.snapshot.assume(Arc::clone(&pod), id);
                    self.nominated.remove(pod.pod.metadata.uid);
                    self.queue.decided(pod.pod.metadata.uid);
                    CycleDecision::Bind(pod, node)
                }
                ScheduleResult::NoNodes | ScheduleResult::Unschedulable { .. } => {
                    CycleDecision::Unschedulable(pod, outcome, victims)
                }
            });
            let duration = self.config.cost.of(self.algorithm.work());
            self.cycle.arm(cx, duration, |ticket| SchedulerIn::Cycle(ticket).into());
            return;
        }
    }

    /// Applies the cycle's decision.
    fn end_cycle(&mut self, cx: &mut Cx<'_>) {
        match self.decision.take() {
            Some(CycleDecision::Bind(pod, node)) => self.start_binding_cycle(cx, pod, node),
            Some(CycleDecision::Unschedulable(pod, outcome, attempt)) => match attempt {
                PreemptionResult::NotEligible => {
                    self.handle_unschedulable(cx, &pod, &outcome, None)
                }
                PreemptionResult::NoCandidate => {
                    self.nominated.remove(pod.pod.metadata.uid);
                    self.handle_unschedulable(cx, &pod, &outcome, Some(Str::new()));
                }
                PreemptionResult::Found(chosen) => {
                    let node = self.snapshot.node(chosen.node).name.clone();
                    self.nominated.insert(Arc::clone(&pod), chosen.node);
                    self.handle_unschedulable(cx, &pod, &outcome, Some(node));
                    self.preempt(cx, &pod, chosen, &outcome);
                }
            },
            None => {}
        }
    }
}
