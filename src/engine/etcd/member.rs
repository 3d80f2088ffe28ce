//! The member actor: it drives Raft with the kernel's timers, a disk and a store.
//!
//! ```text
//!   clients ──▶ requests ──▶ raft::Node ──▶ ready: disk (fsync), peers ──▶ apply: store ──▶ watches
//!                  │  reads ──▶ ReadIndex ─────────────┘                       │
//!                  ◀───────────────────────── answers ─────────────────────────┘
//! ```
//! Only the [`Disk`] and the store's file survive a crash; everything else is forgotten, waiting
//! clients included.
//!
//! Simplified: applying takes no time of its own. The founders' Raft ids are 1, 2, 3 …, not hashes.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go, raft.go, v3_server.go.

mod apply_committed_entries;
mod bugs;
mod deadline_timer;
mod defragment;
mod election_trial;
mod injected_faults;
mod lease_forwarding;
mod linearizable_reads;
mod maintenance_requests;
mod membership_changes;
mod peer_connections;
mod pending_requests;
mod process_exit;
mod raft_ready;
mod watch_streams;

use std::sync::Arc;

use crate::etcd::clock::Clock;
use crate::etcd::config::EtcdConfig;
use crate::etcd::disk::Disk;
use crate::etcd::store::Store;
use crate::etcd::watch::{PROGRESS_REPORT_INTERVAL, WatchHub};
use crate::kernel::{Dist, Purpose, SimTime, Slot, Span, Start};
use crate::raft::{self, Index, Node, NodeId, Role, Storage, VoterSet};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{
    Command, EtcdIn, EtcdReply, EtcdResult, EtcdTimer, Image, MemberInfo, PeerMessage,
    member_number,
};

use bugs::BugState;
use deadline_timer::{Deadline, jitter};
use defragment::Defragmentation;
use election_trial::Trial;
pub use injected_faults::MemberFault;
use injected_faults::{Delayed, Faults};
use lease_forwarding::Forwards;
use linearizable_reads::Reads;
use peer_connections::Connections;
use pending_requests::Requests;
use process_exit::Exit;
use watch_streams::{LeaderMonitor, send_watch};

/// The randomised election time-outs.
const ELECTION: Purpose = Purpose::named("etcd.election");
/// The durations of fsyncs.
const FSYNC: Purpose = Purpose::named("etcd.fsync");
/// When a member's ticks fall.
const PHASE: Purpose = Purpose::named("etcd.phase");

/// One member of an etcd cluster.
#[derive(Debug, Clone)]
pub struct Member {
    config: EtcdConfig,
    id: NodeId,
    /// Where the members live; machine 1 comes first.
    peers: Arc<[Slot]>,
    disk: Disk,
    store: Store,
    node: Node<Arc<Command>, Image>,
    requests: Requests,
    reads: Reads,
    forwards: Forwards,
    hub: WatchHub<Slot>,
    /// What clients said before the member was ready to serve; nothing is kept afterwards.
    lobby: Option<Vec<(Slot, EtcdIn)>>,
    defragmentation: Option<Defragmentation>,
    /// The leader that was known when anybody last looked.
    leader: Option<NodeId>,
    /// When this member last became leader.
    lead_since: SimTime,
    /// Whether the timer that looks for ended leases runs.
    lease_timer: bool,
    connections: Connections,
    /// The cluster has removed it.
    removed: bool,
    /// It has joined a cluster and not made itself known yet.
    is_new: bool,
    leader_monitor: LeaderMonitor,
    clock: Clock,
    /// When the next tick is due, by that clock.
    next_tick: SimTime,
    /// What ticks Raft instead, where the election time-out is a range.
    deadline: Option<Deadline>,
    trial: Option<Box<Trial>>,
    /// Why the process ends with the present event.
    exit: Option<Exit>,
    /// To whom it hands over before it stops.
    heir: Option<NodeId>,
    faults: Faults,
    delayed: Delayed,
    /// The member as it was when its data directory was copied.
    old_disk: Option<Box<Member>>,
    bugs: BugState,
}

impl Member {
    /// A new member, the `place`-th (from 0) of those that live at `peers`.
    ///
    /// Panics when `place` is not one of them or the settings contradict each other.
    #[must_use]
    pub fn new(config: EtcdConfig, peers: Arc<[Slot]>, place: usize) -> Self {
        let founders = peers.len();
        Member::with_founders(config, peers, (place, founders))
    }

    /// The same in a cluster that the first `founders` machines begin; the others are for members
    /// that [join](Self::joining) later.
    #[doc(hidden)]
    #[must_use]
    pub fn with_founders(
        config: EtcdConfig,
        peers: Arc<[Slot]>,
        (place, founders): (usize, usize),
    ) -> Self {
        assert!(place < peers.len(), "a member is one of the members");
        let (config, id) = (config.resolved(), NodeId(place as u64 + 1));
        let voters = VoterSet::new((1..=founders as u64).map(NodeId));
        let disk = Disk::new(voters, config.fsync);
        let mut store = Store::new(config.store_config());
        let founder = |id| MemberInfo { id, learner: false, started: true };
        store.know_members((1..=founders as u64).map(founder));
        let (node, exit) = boot(&config, id, &disk, &store);
        Member {
            id,
            peers,
            disk,
            store,
            node,
            requests: Requests::default(),
            reads: Reads::default(),
            forwards: Forwards::default(),
            hub: WatchHub::default(),
            lobby: Some(Vec::new()),
            defragmentation: None,
            leader: None,
            lead_since: SimTime::ZERO,
            lease_timer: false,
            connections: Connections::default(),
            removed: false,
            is_new: false,
            leader_monitor: LeaderMonitor::default(),
            clock: Clock::default(),
            next_tick: SimTime::ZERO,
            deadline: None,
            trial: None,
            exit,
            heir: None,
            faults: Faults::default(),
            delayed: Delayed::default(),
            old_disk: None,
            bugs: BugState::default(),
            config,
        }
    }

    /// The same process on the same disk, with an empty data directory.
    pub(super) fn anew(&self) -> Self {
        let place = place_of(self.id).expect("a member is one of the members");
        let mut member = Member::new(self.config.clone(), self.peers.clone(), place);
        member.inherit_machine(self);
        member
    }

    /// The process starts, at first or again.
    pub fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        if start == Start::Restart {
            self.crash();
        }
        if self.removed {
            return;
        }
        self.open_log(cx);
        if self.exit.is_some() {
            // Only the handler of an event can end a process.
            return cx.after(Span::ZERO, timer(EtcdTimer::Stop));
        }
        self.requests.begin(self.id, cx.now());
        let interval = self.config.heartbeat_interval;
        let phase = Dist::Uniform { low: Span::ZERO, high: interval };
        let phase = phase.draw(cx.chance(PHASE));
        self.next_tick = self.now(cx) + phase;
        self.deadline =
            self.config.raft.election_timeout.map(|_| Deadline::beginning_at(self.next_tick));
        cx.after(phase, timer(EtcdTimer::Tick));
        cx.after(PROGRESS_REPORT_INTERVAL, timer(EtcdTimer::WatchProgress));
        self.connect(cx);
        self.begin_batch(cx);
        self.drive(cx);
        self.set_deadline(cx);
    }

    /// The process dies: what is not on the disk is forgotten.
    pub fn crash(&mut self) {
        self.disk.crash();
        self.store.lessor_mut().demote();
        self.bug_crash();
        (self.node, self.exit) = boot(&self.config, self.id, &self.disk, &self.store);
        self.requests = Requests::default();
        self.reads = Reads::default();
        self.forwards = Forwards::default();
        self.hub = WatchHub::default();
        self.lobby = Some(Vec::new());
        self.defragmentation = None;
        self.leader = None;
        self.lease_timer = false;
        self.leader_monitor = LeaderMonitor::default();
        self.heir = None;
        self.trial = None;
        self.delayed = Delayed::default();
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, message: EtcdIn) {
        if self.removed {
            // The process has ended; its machine answers for it.
            if matches!(message, EtcdIn::Client { .. } | EtcdIn::Watch(_)) {
                cx.stream(from, ApiServerIn::Etcd(EtcdReply::Refused));
            }
            return;
        }
        if self.exit_if_due(cx) {
            return;
        }
        if let Some(lobby) = &mut self.lobby
            && matches!(message, EtcdIn::Client { .. } | EtcdIn::Watch(_))
        {
            return lobby.push((from, message));
        }
        self.catch_up_ticks(cx);
        self.take(cx, from, message);
        self.drive(cx);
        if !self.removed && !self.exit_if_due(cx) {
            self.set_deadline(cx);
        }
    }

    fn take(&mut self, cx: &mut Cx<'_>, from: Slot, message: EtcdIn) {
        if let Some(under_way) = &mut self.defragmentation
            && matches!(message, EtcdIn::Client { .. } | EtcdIn::Watch(_))
        {
            return under_way.said.push((from, message));
        }
        match message {
            EtcdIn::Client { id, request } => self.request(cx, (from, id), *request),
            EtcdIn::Watch(request) => self.watch(cx, from, *request),
            EtcdIn::Peer(message) => {
                // A peer that lags may still write to this machine's former member.
                if !self.is_outsider(cx, (from, message.from)) && message.to == self.id {
                    self.connections.heard(message.from, self.now(cx));
                    if !self.rejects_acknowledged(&message) {
                        self.node.step(*message);
                    }
                }
            }
            EtcdIn::LinkHeartbeat { from: id, skew_ms, dials } => {
                self.take_link_heartbeat(cx, (from, NodeId(id)), skew_ms, dials);
            }
            EtcdIn::Forward { id, request } => self.answer_forward(cx, (from, id), &request),
            EtcdIn::Forwarded { id, result } => self.take_forwarded(cx, id, *result),
            EtcdIn::PeerRefused => self.peer_refused(from),
            EtcdIn::Removed => self.removed = true,
            EtcdIn::Timer(timer) => self.ring(cx, timer),
        }
    }

    /// Lets the clients in that came too early.
    ///
    /// A member that starts first makes itself known to its cluster, which takes a leader and a
    /// majority; until then its clients wait, however long that is.
    /// Simplified: it reads (ReadIndex) where the real one writes its name and addresses.
    /// Source: etcd-io/etcd:server/embed/serve.go, `serve`; server/etcdserver/server.go,
    /// `publishV3`.
    fn serve(&mut self, cx: &mut Cx<'_>) {
        for (from, message) in self.lobby.take().unwrap_or_default() {
            self.take(cx, from, message);
        }
    }

    fn ring(&mut self, cx: &mut Cx<'_>, ring: EtcdTimer) {
        match ring {
            EtcdTimer::Tick => self.tick_if_due(cx),
            EtcdTimer::Synced => self.synced(cx),
            EtcdTimer::Requests => self.expire_requests(cx),
            EtcdTimer::ReadRetry(number) => self.retry_read(cx, number),
            EtcdTimer::Leases => self.end_leases(cx),
            EtcdTimer::WatchProgress => {
                cx.after(PROGRESS_REPORT_INTERVAL, timer(EtcdTimer::WatchProgress));
                let out = self.hub.report_progress(&self.store);
                send_watch(cx, &mut self.hub, out);
            }
            EtcdTimer::ServeAnyway | EtcdTimer::Deadline => {}
            EtcdTimer::Trial => self.ring_trial(cx),
            EtcdTimer::LinkHeartbeat => self.send_link_heartbeats(cx, false),
            EtcdTimer::PeersConnected => self.advance_if_connected(cx),
            EtcdTimer::Delayed(number) => self.send_delayed(cx, number),
            EtcdTimer::Stop => self.stop(cx),
            EtcdTimer::Defragmented => self.defragmented(cx),
            EtcdTimer::Snapshot(to) => self.snapshot_overdue(NodeId(to)),
        }
    }

    fn tick(&mut self, cx: &mut Cx<'_>) {
        if self.deadline.is_none() {
            self.node.tick(|bound| jitter(cx, bound));
        }
    }

    /// However far the clock has jumped, one tick passes: Go's ticker drops those that it missed.
    fn tick_if_due(&mut self, cx: &mut Cx<'_>) {
        let (now, interval) = (self.now(cx), self.config.heartbeat_interval);
        let is_due = self.next_tick <= now;
        if is_due {
            self.next_tick = now + interval;
        }
        cx.after(self.clock.until(self.next_tick, cx.now(), interval), timer(EtcdTimer::Tick));
        if !is_due {
            return;
        }
        self.tick(cx);
        self.send_forwards(cx);
        self.monitor_leader(cx);
        self.bug_tick(now);
        if self.is_new {
            self.publish();
        }
    }

    /// Answers a client in the name of this member, or a peer that has forwarded a request.
    fn reply(&self, cx: &mut Cx<'_>, (client, id): (Slot, u64), mut result: EtcdResult) {
        if let Ok(response) = &mut result {
            let header = response.header_mut();
            header.member_id = self.number();
            header.raft_term = self.node.term();
        }
        if self.peers.contains(&client) {
            return cx.stream(client, EtcdIn::Forwarded { id, result: Box::new(result) });
        }
        let reply = EtcdReply::Response { id, result: Box::new(result) };
        cx.stream(client, ApiServerIn::Etcd(reply));
    }

    /// What the member's monotonic clock shows at a true time.
    #[doc(hidden)]
    #[must_use]
    pub fn clock_at(&self, now: SimTime) -> SimTime {
        self.clock.at(now)
    }

    /// The time on the member's monotonic clock.
    fn now(&self, cx: &Cx<'_>) -> SimTime {
        self.clock.at(cx.now())
    }

    fn is_leader(&self) -> bool {
        self.node.role() == Role::Leader
    }

    /// The Raft id of the member that lives at `slot`.
    fn peer_at(&self, slot: Slot) -> Option<NodeId> {
        let place = self.peers.iter().position(|peer| *peer == slot)?;
        Some(NodeId(self.store.id_of(place as u64 + 1)))
    }

    /// Where the member with a Raft id lives.
    fn slot_of(&self, id: NodeId) -> Option<Slot> {
        self.peers.get(place_of(id)?).copied()
    }

    /// The number of its machine, by which clients know it.
    fn number(&self) -> u64 {
        member_number(self.id.0)
    }
}

/// What one may look at.
impl Member {
    /// Its Raft id.
    #[must_use]
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// Its Raft node.
    #[must_use]
    pub fn node(&self) -> &Node<Arc<Command>, Image> {
        &self.node
    }

    /// Its store. Of a member that shares its versions, only while it acts.
    #[must_use]
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Every member has applied the entries up to `to`: neither its node nor its disk will be asked
    /// for what they say.
    pub(super) fn forget_content(&mut self, from: Index, to: Index) {
        self.node.forget_content(from, to);
        self.disk.log_mut().forget_content(from, to);
    }

    pub(super) fn store_mut(&mut self) -> &mut Store {
        &mut self.store
    }

    /// Its disk.
    #[must_use]
    pub fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Its disk, for the faults that strike it.
    pub fn disk_mut(&mut self) -> &mut Disk {
        &mut self.disk
    }

    /// Its settings.
    #[must_use]
    pub fn config(&self) -> &EtcdConfig {
        &self.config
    }

    /// Whether it has found its cluster since it started, and lets clients in.
    #[doc(hidden)]
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.lobby.is_none()
    }

    /// How many requests wait for an answer.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.requests.waiting() + self.reads.waiting() + self.forwards.waiting()
    }
}

type RaftNode = Node<Arc<Command>, Image>;

/// The node that a disk holds; or a blank one, and why the process cannot start.
fn boot(config: &EtcdConfig, id: NodeId, disk: &Disk, store: &Store) -> (RaftNode, Option<Exit>) {
    let node = Node::restart(config.raft(id), disk.log(), disk.consistent_index());
    let node = node.map_err(Exit::Panic);
    match node.and_then(|node| node.with_options(config.raft_options()).map_err(Exit::Fatal)) {
        Ok(mut node) => {
            // What the store's file says of the members is newer than the log's first voters.
            node.reconfigure(store.voters());
            (node, None)
        }
        Err(exit) => {
            let blank = Node::start(raft::Config::new(id), &Storage::new(VoterSet::default()));
            (blank.expect("the default settings agree, and the disk is empty"), Some(exit))
        }
    }
}

/// The place, from 0, of the machine of the member with a Raft id.
fn place_of(id: NodeId) -> Option<usize> {
    usize::try_from(member_number(id.0).checked_sub(1)?).ok()
}

fn timer(timer: EtcdTimer) -> EtcdIn {
    EtcdIn::Timer(timer)
}

fn peer(message: PeerMessage) -> EtcdIn {
    EtcdIn::Peer(Box::new(message))
}
