//! The scheduler actor: its watches, the timing of its cycles, and its reports.
//!
//! One pod is decided on at a time, and the decision takes virtual time; bindings are written
//! while the next pods are being decided on.

use std::sync::Arc;

use crate::api::{
    CSINode, Namespace, Node, PersistentVolume, PersistentVolumeClaim, Pod, PodDisruptionBudget,
    ReplicaSet, Service, StorageClass, Str, Uid,
};
use crate::client::{
    Alarm, ApiClient, EventRecorder, EventsConfig, Incoming, Informer, InformerId, LeaderElector,
    Leadership,
};
use crate::kernel::{Purpose, Slot, Start, Timer};
use crate::wire::Cx;
use crate::wire::Msg;
use crate::wire::api::{ApiOk, Status};
use crate::wire::scheduler_messages::SchedulerIn;

use super::cluster_snapshot::Snapshot;
use super::config::{Config, NAME};
use super::framework::Profile;
use super::node_info::PodInfo;
use super::nominator::Nominated;
use super::owner_informers::Owners;
use super::pods_awaiting_volumes::HeldPods;
use super::prebind_devices::{DEVICES, ReservingPods};
use super::preemption_executor::{Attempt, Preemptions};
use super::profiles::{Idle, others};
use super::queue::Queue;
use super::scheduling_cycle::{Algorithm, Outcome};

const PODS: InformerId = InformerId(0);
const NODES: InformerId = InformerId(1);
const SERVICES: InformerId = InformerId(2);
const REPLICA_SETS: InformerId = InformerId(3);
const NAMESPACES: InformerId = InformerId(4);
const CLAIMS: InformerId = InformerId(5);
const VOLUMES: InformerId = InformerId(6);
/// Behind those of `owners`.
const CLASSES: InformerId = InformerId(101);
const DRIVERS: InformerId = InformerId(102);
/// Behind those of `owners`.
const BUDGETS: InformerId = InformerId(100);

/// Breaks ties between equally good nodes.
const TIE: Purpose = Purpose::named("scheduler-tie");

/// A call of the scheduler.
#[derive(Clone, Debug)]
pub(super) enum Tag {
    /// The binding of this pod to this node.
    Bind(Arc<PodInfo>, Str),
    /// What a claim of this pod gets before the pod is bound.
    Volume(Uid),
    /// The devices of this pod, in one of its claims.
    Devices(Uid),
    /// Something in the status of a pod, which nobody waits for.
    Condition,
    /// That a pod could not be given a node: the next one is not looked at before this is written.
    Failure,
    /// The deletion of the second pod, which makes room for the first.
    Victim(Uid, Uid),
}

/// A decision that takes effect at the end of its cycle.
#[derive(Clone, Debug)]
pub(super) enum Decision {
    /// The pod shall run on this node.
    Place(Arc<PodInfo>, Str),
    /// No node for the pod; perhaps others go for it.
    Refuse(Arc<PodInfo>, Outcome, Attempt),
}

/// A scheduler.
#[derive(Clone, Debug)]
pub struct Scheduler {
    pub(super) config: Config,
    /// The profile that decides at the moment, by its name.
    pub(super) in_use: Str,
    pub(super) profile: Profile,
    pub(super) others: Vec<Idle>,
    pub(super) client: ApiClient<Tag>,
    pub(super) recorder: EventRecorder,
    pub(super) pods: Informer<Pod>,
    pub(super) snapshot: Snapshot,
    pub(super) queue: Queue,
    pub(super) algorithm: Algorithm,
    elector: LeaderElector,
    owners: Owners,
    nodes: Informer<Node>,
    services: Informer<Service>,
    replica_sets: Informer<ReplicaSet>,
    namespaces: Informer<Namespace>,
    pub(super) claims: Informer<PersistentVolumeClaim>,
    pub(super) volumes: Informer<PersistentVolume>,
    classes: Informer<StorageClass>,
    drivers: Informer<CSINode>,
    /// Pods that have a node and wait for their volumes there.
    pub(super) held: HeldPods,
    /// Pods that have a node and whose device claims are being written.
    pub(super) reserving: ReservingPods,
    pub(super) budgets: Informer<PodDisruptionBudget>,
    pub(super) nominated: Nominated,
    pub(super) preemptions: Preemptions,
    cycle: Timer,
    decision: Option<Decision>,
    /// Whether a failure is being written. Upstream writes it in the loop that takes one pod after
    /// the other, so that many pods without a node go no faster than the client's limit.
    /// Source: kubernetes/kubernetes:pkg/scheduler/schedule_one.go `handleSchedulingFailure`;
    /// the gate SchedulerAsyncAPICalls, which ends that, is off by default.
    pub(super) writes_failure: bool,
    /// Whether FailedScheduling leaves out which taints a pod does not tolerate.
    hides_taints: bool,
    /// Whether the note of a decision has each plugin's score for each node.
    pub(crate) describes_scores: bool,
    flush: Alarm,
}

fn wrap(timer: crate::wire::api::ClientTimer) -> Msg {
    SchedulerIn::Client(timer).into()
}

impl Scheduler {
    /// A scheduler that reaches the API servers through `balancer` and stands for election as
    /// `identity` (its host).
    #[must_use]
    pub fn new(config: Config, balancer: Slot, identity: impl Into<Str>) -> Self {
        let events = EventsConfig::new(NAME, Str::new()).limited_to(
            config.kube_api_qps,
            config.kube_api_burst,
            1,
        );
        Scheduler {
            in_use: NAME,
            profile: config.profile(),
            others: others(&config),
            client: ApiClient::new(config.client(), balancer, wrap),
            recorder: EventRecorder::new(events),
            pods: Informer::new(PODS),
            snapshot: Snapshot::default(),
            queue: Queue::new(config.queue()),
            algorithm: Algorithm::new(config.percentage_of_nodes_to_score),
            elector: LeaderElector::new(config.leader(identity.into())),
            owners: Owners::new(),
            nodes: Informer::new(NODES),
            services: Informer::new(SERVICES),
            replica_sets: Informer::new(REPLICA_SETS),
            namespaces: Informer::new(NAMESPACES),
            claims: Informer::new(CLAIMS),
            volumes: Informer::new(VOLUMES),
            classes: Informer::new(CLASSES),
            drivers: Informer::new(DRIVERS),
            held: HeldPods::default(),
            reserving: ReservingPods::default(),
            budgets: Informer::new(BUDGETS),
            nominated: Nominated::default(),
            preemptions: Preemptions::default(),
            cycle: Timer::default(),
            decision: None,
            writes_failure: false,
            hides_taints: false,
            describes_scores: true,
            flush: Alarm::default(),
            config,
        }
    }

    /// Leaves the keys and values of taints out of FailedScheduling.
    #[must_use]
    pub(crate) const fn hiding_taints(mut self, hides: bool) -> Self {
        self.hides_taints = hides;
        self
    }

    /// Begins a life: watches at once, works as soon as it leads.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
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
        if self.config.elects_leader() {
            self.elector.start(cx, &mut self.client);
        }
    }

    /// Forgets everything: a scheduler keeps nothing on disk.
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
        self.held = HeldPods::default();
        self.reserving = ReservingPods::default();
        self.budgets.crash();
        self.nominated = Nominated::default();
        self.preemptions = Preemptions::default();
        self.elector.crash();
        self.snapshot = Snapshot::default();
        self.queue = Queue::new(self.config.queue());
        self.in_use = NAME;
        self.profile = self.config.profile();
        self.others = others(&self.config);
        self.algorithm = Algorithm::new(self.config.percentage_of_nodes_to_score);
        self.decision = None;
        self.writes_failure = false;
        self.cycle.stop();
        self.flush.stop();
    }

    /// A message or a timer.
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
            self.take(cx, incoming);
        }
        self.watch_devices(cx);
        self.look_at_held(cx);
        self.begin_cycle(cx);
        let due = self.queue.next_flush(cx.now()).into_iter().chain(self.held.next_due()).min();
        self.flush.set_if(cx, due, |ticket| SchedulerIn::Flush(ticket).into());
    }

    /// Whether this scheduler leads; without leader election every one does.
    #[must_use]
    pub const fn is_leader(&self) -> bool {
        !self.config.elects_leader() || self.elector.is_leader()
    }

    /// The pods that wait.
    #[must_use]
    pub const fn queue(&self) -> &Queue {
        &self.queue
    }

    /// Its picture of the cluster.
    #[must_use]
    pub const fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    fn take(&mut self, cx: &mut Cx<'_>, incoming: Incoming<Tag>) {
        match incoming {
            Incoming::Answer { tag, result } => self.answer(cx, tag, result),
            Incoming::Feed(PODS, feed) => {
                for delta in self.pods.apply(feed) {
                    self.on_pod(delta.old, delta.new, cx.now());
                }
            }
            Incoming::Feed(NODES, feed) => {
                for delta in self.nodes.apply(feed) {
                    self.on_node(delta.old, delta.new, cx.now());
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
                    self.on_claim(delta.key(), delta.new, cx.now());
                }
            }
            Incoming::Feed(VOLUMES, feed) => {
                for delta in self.volumes.apply(feed) {
                    self.on_volume(&delta.key().name, delta.new, cx.now());
                }
            }
            Incoming::Feed(CLASSES, feed) => {
                for delta in self.classes.apply(feed) {
                    self.on_class(&delta.key().name, delta.new, cx.now());
                }
            }
            Incoming::Feed(DRIVERS, feed) => {
                for delta in self.drivers.apply(feed) {
                    self.snapshot.claims.set_drivers(&delta.key().name, delta.new);
                }
            }
            Incoming::Feed(BUDGETS, feed) => drop(self.budgets.apply(feed)),
            Incoming::Feed(InformerId(number @ DEVICES..), feed) => {
                self.on_devices(cx, number, feed);
            }
            Incoming::Feed(id, feed) => {
                self.owners.apply(id, feed, &mut self.snapshot.selectors);
            }
            Incoming::Leader(input) => match self.elector.handle(cx, &mut self.client, input) {
                Leadership::Unchanged | Leadership::Won => {}
                // The real process exits here and is started again.
                Leadership::Lost => {
                    self.crash();
                    self.start(cx, Start::Restart);
                }
            },
            Incoming::Events(input) => self.recorder.handle(cx, &mut self.client, input),
        }
    }

    fn answer(&mut self, cx: &mut Cx<'_>, tag: Tag, result: Result<ApiOk, Status>) {
        match (tag, result) {
            (Tag::Bind(pod, node), Ok(_)) => self.bound(cx, &pod, &node),
            (Tag::Bind(pod, _), Err(status)) => self.binding_failed(cx, &pod, &status),
            // A condition that could not be written is written with the next failure.
            (Tag::Condition, Ok(_) | Err(_)) => {}
            (Tag::Volume(pod), result) => self.volume_written(pod, result),
            (Tag::Devices(pod), result) => self.claim_written(cx, pod, result),
            (Tag::Failure, Ok(_) | Err(_)) => self.writes_failure = false,
            (Tag::Victim(pod, victim), result) => {
                self.victim_is_told(pod, victim, result.is_err(), cx.now());
            }
        }
    }

    /// Whether every informer has had its first list.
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
            && self.knows_devices()
    }

    /// Decides on the next pod, unless a decision is under way.
    fn begin_cycle(&mut self, cx: &mut Cx<'_>) {
        let busy = self.cycle.armed() || self.writes_failure;
        if busy || !self.is_leader() || !self.has_synced() {
            return;
        }
        while let Some(pod) = self.queue.pop() {
            if self.skips(cx, &pod) || self.waits_for_victims(&pod) {
                continue;
            }
            self.take_up(&pod.pod);
            let Scheduler { algorithm, profile, snapshot, nominated, .. } = self;
            let mut found =
                nominated.respected(&pod, snapshot, |snapshot| match nominated.node_of(&pod) {
                    Some(node) if algorithm.suits_nominated(profile, &pod, snapshot, node) => {
                        Outcome::Node(node)
                    }
                    _ => algorithm.schedule(profile, &pod, snapshot, || cx.chance(TIE)),
                });
            let victims = self.find_victims(cx, &pod, &mut found);
            self.note_decision(cx, &pod, &found);
            self.decision = Some(match found {
                Outcome::Node(id) => {
                    let node = self.snapshot.node(id).name.clone();
                    self.snapshot.assume(Arc::clone(&pod), id);
                    self.nominated.remove(pod.pod.metadata.uid);
                    self.queue.decided(pod.pod.metadata.uid);
                    Decision::Place(pod, node)
                }
                Outcome::NoNodes | Outcome::Unschedulable { .. } => {
                    Decision::Refuse(pod, found, victims)
                }
            });
            let takes = self.config.cost.of(self.algorithm.work());
            self.cycle.arm(cx, takes, |ticket| SchedulerIn::Cycle(ticket).into());
            return;
        }
    }

    /// The decision takes effect.
    fn end_cycle(&mut self, cx: &mut Cx<'_>) {
        match self.decision.take() {
            Some(Decision::Place(pod, node)) => self.reserve(cx, pod, node),
            Some(Decision::Refuse(pod, outcome, attempt)) => match attempt {
                Attempt::NotAllowed => self.refuse(cx, &pod, &outcome, None),
                Attempt::Nobody => {
                    self.nominated.remove(pod.pod.metadata.uid);
                    self.refuse(cx, &pod, &outcome, Some(Str::new()));
                }
                Attempt::Found(chosen) => {
                    let node = self.snapshot.node(chosen.node).name.clone();
                    self.nominated.insert(Arc::clone(&pod), chosen.node);
                    self.refuse(cx, &pod, &outcome, Some(node));
                    self.preempt(cx, &pod, chosen, &outcome);
                }
            },
            None => {}
        }
    }
}
