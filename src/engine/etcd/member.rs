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
//! Simplified: applying takes no time of its own; a connection that broke is noticed only by silence, so the error "possibly due to connection
//! lost" is never given. The founders' Raft ids are 1, 2, 3 …, not hashes.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go, raft.go, v3_server.go.

mod apply_committed_entries;
mod defragment;
mod lease_forwarding;
mod linearizable_reads;
mod maintenance_requests;
mod membership_changes;
mod pending_requests;
mod raft_ready;

use std::sync::Arc;

use crate::etcd::config::EtcdConfig;
use crate::etcd::disk::Disk;
use crate::etcd::store::Store;
use crate::etcd::watch::{Outgoing, PROGRESS_REPORT_INTERVAL, WatchHub};
use crate::kernel::{Dist, Purpose, SimTime, Slot, Span, Start};
use crate::raft::{Index, Node, NodeId, Role, VoterSet};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{
    Command, EtcdIn, EtcdReply, EtcdResult, EtcdTimer, Image, MemberInfo, PeerMessage,
    WatchRequest, member_number,
};

use defragment::Defragmentation;
use lease_forwarding::Forwards;
use linearizable_reads::Reads;
use membership_changes::Connections;
use pending_requests::Requests;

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
}

impl Member {
    /// A new member, the `place`-th (from 0) of those that live at `peers`.
    ///
    /// Panics when `place` is not one of them or the settings contradict each other.
    #[must_use]
    pub fn new(config: EtcdConfig, peers: Arc<[Slot]>, place: usize) -> Self {
        assert!(place < peers.len(), "a member is one of the members");
        let id = NodeId(place as u64 + 1);
        let voters = VoterSet::new((1..=peers.len() as u64).map(NodeId));
        let disk = Disk::new(voters, config.fsync);
        let mut store = Store::new(config.store);
        let founder = |id| MemberInfo { id, learner: false, started: true };
        store.know_members((1..=peers.len() as u64).map(founder));
        let node = boot(&config, id, &disk, &store);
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
            config,
        }
    }

    /// The same process on the same disk, with an empty data directory.
    pub(super) fn anew(&self) -> Self {
        let place = place_of(self.id).expect("a member is one of the members");
        let mut member = Member::new(self.config.clone(), self.peers.clone(), place);
        member.disk.set_fsync(self.disk.fsync());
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
        self.connections = Connections::new(self.peers.len(), cx.now());
        self.requests.begin(self.id, cx.now());
        let interval = self.config.heartbeat_interval;
        let phase = Dist::Uniform { low: Span::ZERO, high: interval };
        let phase = phase.draw(cx.chance(PHASE));
        cx.after(phase, timer(EtcdTimer::Tick));
        cx.after(PROGRESS_REPORT_INTERVAL, timer(EtcdTimer::WatchProgress));
        cx.after(self.config.wait_cluster_ready_timeout, timer(EtcdTimer::ServeAnyway));
        self.advance_first_ticks(cx);
        self.begin_batch(cx);
        self.drive(cx);
    }

    /// The process dies: what is not on the disk is forgotten.
    pub fn crash(&mut self) {
        self.disk.crash();
        self.store.lessor_mut().demote();
        self.node = boot(&self.config, self.id, &self.disk, &self.store);
        self.requests = Requests::default();
        self.reads = Reads::default();
        self.forwards = Forwards::default();
        self.hub = WatchHub::default();
        self.lobby = Some(Vec::new());
        self.defragmentation = None;
        self.leader = None;
        self.lease_timer = false;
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
        if let Some(lobby) = &mut self.lobby
            && matches!(message, EtcdIn::Client { .. } | EtcdIn::Watch(_))
        {
            return lobby.push((from, message));
        }
        self.take(cx, from, message);
        self.drive(cx);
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
                if !self.is_outsider(cx, message.from) && message.to == self.id {
                    self.connections.heard(message.from, cx.now());
                    self.node.step(*message);
                }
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
    /// majority; until then its clients wait.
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
            EtcdTimer::Tick => {
                cx.after(self.config.heartbeat_interval, timer(EtcdTimer::Tick));
                self.tick(cx);
                self.send_forwards(cx);
                if self.is_new {
                    self.publish();
                }
            }
            EtcdTimer::Synced => self.synced(cx),
            EtcdTimer::Requests => self.expire_requests(cx),
            EtcdTimer::ReadRetry(number) => self.retry_read(cx, number),
            EtcdTimer::Leases => self.end_leases(cx),
            EtcdTimer::WatchProgress => {
                cx.after(PROGRESS_REPORT_INTERVAL, timer(EtcdTimer::WatchProgress));
                let out = self.hub.report_progress(&self.store);
                send_watch(cx, &mut self.hub, out);
            }
            EtcdTimer::ServeAnyway => self.serve(cx),
            EtcdTimer::Defragmented => self.defragmented(cx),
            EtcdTimer::Snapshot(to) => self.snapshot_overdue(NodeId(to)),
        }
    }

    fn tick(&mut self, cx: &mut Cx<'_>) {
        self.node.tick(|bound| {
            let drawn = cx.chance(ELECTION).below(u64::from(bound));
            u32::try_from(drawn).expect("a draw is below its bound")
        });
    }

    /// A member that starts need not wait its whole first time-out: the leader, if there is one,
    /// speaks within a tick, and two are left to hear it. A lone member waits for nobody.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `adjustTicks`.
    fn advance_first_ticks(&mut self, cx: &mut Cx<'_>) {
        if self.config.initial_election_tick_advance {
            let left = if self.peers.len() == 1 { 1 } else { 2 };
            for _ in left..self.config.election_ticks() {
                self.tick(cx);
            }
        }
    }

    fn watch(&mut self, cx: &mut Cx<'_>, client: Slot, request: WatchRequest) {
        if self.is_learner() {
            return cx.stream(client, ApiServerIn::Etcd(EtcdReply::Refused));
        }
        let out = match request {
            WatchRequest::Create(wish) => self.hub.create(&self.store, client, wish),
            WatchRequest::Cancel(id) => self.hub.cancel(&self.store, client, id),
            WatchRequest::Progress => self.hub.progress(&self.store, client),
            WatchRequest::CloseStream => {
                self.hub.close(client);
                Vec::new()
            }
        };
        send_watch(cx, &mut self.hub, out);
    }

    /// Answers a client, in the name of this member.
    fn reply(&self, cx: &mut Cx<'_>, (client, id): (Slot, u64), mut result: EtcdResult) {
        if let Ok(response) = &mut result {
            let header = response.header_mut();
            header.member_id = self.number();
            header.raft_term = self.node.term();
        }
        let reply = EtcdReply::Response { id, result: Box::new(result) };
        cx.stream(client, ApiServerIn::Etcd(reply));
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

    /// How many requests wait for an answer.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.requests.waiting() + self.reads.waiting() + self.forwards.waiting()
    }
}

/// What the store's file says of the members is newer than the log's first voters.
fn boot(config: &EtcdConfig, id: NodeId, disk: &Disk, store: &Store) -> Node<Arc<Command>, Image> {
    let mut node = Node::restart(config.raft(id), disk.log(), disk.consistent_index())
        .expect("the settings agree and the disk was written in order");
    node.reconfigure(store.voters());
    node
}

/// The place, from 0, of the machine of the member with a Raft id.
fn place_of(id: NodeId) -> Option<usize> {
    usize::try_from(member_number(id.0).checked_sub(1)?).ok()
}

fn timer(timer: EtcdTimer) -> EtcdIn {
    EtcdIn::Timer(timer)
}

/// Sends what the hub hands out, each response with its place on its stream. Who speaks on a
/// stream that this life of the member does not know is refused, as TCP's reset would do it.
fn send_watch(cx: &mut Cx<'_>, hub: &mut WatchHub<Slot>, out: Outgoing<Slot>) {
    for (client, mut response) in out {
        let reply = match hub.next_place(client) {
            Some(place) => {
                Arc::make_mut(&mut response).place = place;
                EtcdReply::Watch(response)
            }
            None => EtcdReply::Refused,
        };
        cx.stream(client, ApiServerIn::Etcd(reply));
    }
}

fn peer(message: PeerMessage) -> EtcdIn {
    EtcdIn::Peer(Box::new(message))
}
