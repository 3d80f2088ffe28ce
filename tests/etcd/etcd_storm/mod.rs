//! Random fault tests for etcd: clients write during crashes, pauses, partitions and slow disks. Raft's
//! invariants are checked throughout. Afterwards the cluster must converge: one leader, equal stores and no
//! acknowledged write lost.

use crate::etcd_harness;
mod schedules;

use std::collections::{BTreeMap, BTreeSet};

use prova_etcd::{EtcdConfig, Member};
use prova_kernel::{ActorState, DurationDistribution, NoteRecord, Slot, Span};
use prova_wire::Note;
use prova_wire::etcd::{
    EtcdRequest, EtcdResponse, KeyRange, LeaseGrantRequest, PutRequest, RangeRequest, Revision,
    WatchCreateRequest, WatchRequest,
};
use prova_wire::observer_notes::{RaftNote, RaftRole};

use etcd_harness::EtcdHarness;

/// A small PRNG that makes a run reproducible from its seed.
struct TestRng(u64);

impl TestRng {
    fn next_below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963);
        (self.0 >> 33) % bound
    }

    fn random_index(&mut self, count: usize) -> usize {
        usize::try_from(self.next_below(count as u64)).expect("few members")
    }
}

#[derive(Default)]
struct InvariantChecker {
    leaders: BTreeMap<u64, u64>,
    applied: BTreeMap<u64, u64>,
    revisions: BTreeMap<Revision, String>,
    terms: BTreeMap<u64, u64>,
    snapshots: usize,
}

impl InvariantChecker {
    fn check_note(&mut self, record: &NoteRecord<Note>) {
        if let Note::Raft(RaftNote::Role { member, term, role, .. }) = &record.note {
            let before = self.terms.insert(*member, *term).unwrap_or(0);
            assert!(before <= *term, "member {member} went back from term {before} to {term}");
            if *role == RaftRole::Leader {
                let first = *self.leaders.entry(*term).or_insert(*member);
                assert_eq!(first, *member, "two leaders in term {term}");
            }
        } else if let Note::Raft(RaftNote::AppliedEntry { index, term, .. }) = &record.note {
            let first = *self.applied.entry(*index).or_insert(*term);
            assert_eq!(first, *term, "two different entries applied at {index}");
        } else if let Note::Raft(RaftNote::Restored { .. }) = &record.note {
            self.snapshots += 1;
        } else if let Note::Applied(applied) = &record.note {
            let changes = format!("{:?}", applied.changes);
            let first = self.revisions.entry(applied.revision).or_insert_with(|| changes.clone());
            assert_eq!(*first, changes, "revision {} differs", applied.revision);
        }
    }
}

/// One random fault run, with its pending and acknowledged requests.
struct Storm {
    harness: EtcdHarness,
    rng: TestRng,
    checker: InvariantChecker,
    pending: BTreeMap<u64, (String, Revision)>,
    acknowledged: BTreeMap<String, Revision>,
    request_count: u64,
    /// The member that serves the watch.
    watch_member: usize,
    /// Whether the watch was lost because its member crashed.
    watch_lost: bool,
    watched_revisions: BTreeSet<Revision>,
}

impl Storm {
    fn new(members: usize, seed: u64) -> Self {
        let config = EtcdConfig {
            snapshot_count: 40,
            snapshot_catch_up_entries: 10,
            pre_vote: !seed.is_multiple_of(4),
            ..EtcdConfig::default()
        };
        let mut harness = EtcdHarness::new(members, config, seed);
        harness.wait_for_leader();
        let mut storm = Storm {
            harness,
            rng: TestRng(seed),
            checker: InvariantChecker::default(),
            pending: BTreeMap::new(),
            acknowledged: BTreeMap::new(),
            request_count: 0,
            watch_member: 0,
            watch_lost: false,
            watched_revisions: BTreeSet::new(),
        };
        storm.open_watch();
        storm
    }

    /// Watches all keys, starting after the last received revision.
    fn open_watch(&mut self) {
        let start_revision = self.watched_revisions.last().map_or(1, |last| last + 1);
        let request = WatchCreateRequest {
            start_revision,
            ..WatchCreateRequest::new(KeyRange::from_key("\0"))
        };
        self.harness.watch(self.watch_member, WatchRequest::Create(request));
    }

    /// Checks that watch events are ordered and unique, and that no revision is split across responses.
    fn check_watch(&mut self) {
        for response in self.harness.take_watch_responses() {
            assert!(!response.canceled, "nothing is compacted here");
            let revisions: BTreeSet<Revision> =
                response.events.iter().map(|event| event.kv.mod_revision).collect();
            for revision in revisions {
                let last = self.watched_revisions.last().copied().unwrap_or(0);
                assert!(revision > last, "revision {revision} came after {last}");
                self.watched_revisions.insert(revision);
            }
        }
        let slot = Slot(u32::try_from(self.watch_member).expect("few members"));
        self.watch_lost |= self.harness.sim.state(slot) == ActorState::Crashed;
        if self.watch_lost {
            let running = |index: &usize| {
                let slot = Slot(u32::try_from(*index).expect("few members"));
                self.harness.sim.state(slot) == ActorState::Running
            };
            if let Some(index) = (0..self.harness.sim.world().members.len()).find(running) {
                self.watch_member = index;
                self.watch_lost = false;
                self.open_watch();
            }
        }
    }

    fn advance_and_check(&mut self, span: Span) {
        let checker = &mut self.checker;
        self.harness.run(span, &mut |record| checker.check_note(record));
        self.check_watch();
        for id in self.pending.keys().copied().collect::<Vec<_>>() {
            let Some((_, result)) = self.harness.take_response(id) else { continue };
            let Some((key, min_revision)) = self.pending.remove(&id) else { continue };
            match result {
                Ok(EtcdResponse::Put(put)) => {
                    assert!(put.header.revision > min_revision, "a write got an old revision");
                    self.acknowledged.insert(key, put.header.revision);
                }
                Ok(EtcdResponse::Range(range)) => {
                    assert!(range.header.revision >= min_revision, "a linearizable read was stale");
                }
                Ok(_) | Err(_) => {}
            }
        }
    }

    /// Sends a random request. Its response must not be older than the latest revision acknowledged so far.
    fn send_random_request(&mut self) {
        let members = self.harness.sim.world().members.len();
        let index = self.rng.random_index(members);
        let min_revision = self.acknowledged.values().copied().max().unwrap_or(0);
        self.request_count += 1;
        let key = format!("k{:05}", self.request_count);
        let request = match self.rng.next_below(8) {
            0 | 1 => EtcdRequest::Range(RangeRequest::new(KeyRange::prefix("k"))),
            2 => EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: 5, id: 0 }),
            _ => EtcdRequest::Put(PutRequest::new(key.as_str(), "v")),
        };
        let id = self.harness.send_request(index, request);
        self.pending.insert(id, (key, min_revision));
    }

    fn random_slot(&mut self) -> Slot {
        let members = self.harness.sim.world().members.len();
        Slot(u32::try_from(self.rng.random_index(members)).expect("few members"))
    }

    fn inject_random_fault(&mut self) {
        let members = self.harness.sim.world().members.len();
        let slot = self.random_slot();
        match self.rng.next_below(10) {
            0 | 1 => self.harness.sim.crash(slot),
            2..=4 => {
                for index in 0..members {
                    let slot = Slot(u32::try_from(index).expect("few members"));
                    self.harness.sim.restart(slot);
                    self.harness.sim.resume(slot);
                }
            }
            5 => self.harness.sim.pause(slot),
            6 => self.harness.partition(&[slot.index()]),
            7 | 8 => self.harness.heal(),
            _ => {
                let span = Span::millis(1 + self.rng.next_below(60));
                let member = &mut self.harness.sim.world_mut().members[slot.index()];
                member.disk_mut().set_fsync(DurationDistribution::Constant(span));
            }
        }
    }

    /// Ends all faults and checks that the members converge within 30 s.
    fn heal_and_verify(&mut self) {
        self.harness.heal();
        for index in 0..self.harness.sim.world().members.len() {
            let slot = Slot(u32::try_from(index).expect("few members"));
            self.harness.sim.restart(slot);
            self.harness.sim.resume(slot);
            assert_eq!(self.harness.sim.state(slot), ActorState::Running);
            let disk = self.harness.sim.world_mut().members[index].disk_mut();
            disk.set_fsync(DurationDistribution::Constant(Span::millis(3)));
        }
        self.advance_and_check(Span::secs(30));
        assert!(self.harness.leader().is_some(), "a healthy cluster has a leader");
        let (_, last) = self.harness.call(0, EtcdRequest::Put(PutRequest::new("last", "v")));
        assert!(last.is_ok(), "a healthy cluster takes a write: {last:?}");
        self.advance_and_check(Span::secs(1));
        let members = &self.harness.sim.world().members;
        let hash = |member: &Member| member.store().hash_kv(0).map(|hash| hash.hash);
        for member in members {
            assert_eq!(member.waiting(), 0, "every request is answered in the end");
            assert_eq!(hash(member), hash(&members[0]), "all stores are equal");
        }
        let missed: Vec<_> =
            self.checker.revisions.keys().filter(|r| !self.watched_revisions.contains(r)).collect();
        assert!(missed.is_empty(), "the watcher missed {missed:?}");
        for (key, revision) in &self.acknowledged {
            let found = members[0].store().get(key).map(|kv| kv.mod_revision);
            assert_eq!(found, Some(*revision), "{key} was acknowledged and is lost");
        }
    }
}

fn run_storm(members: usize, seed: u64) -> (u64, usize, usize) {
    let mut storm = Storm::new(members, seed);
    for _ in 0..150 {
        for _ in 0..storm.rng.next_below(4) {
            storm.send_random_request();
        }
        if storm.rng.next_below(4) == 0 {
            storm.inject_random_fault();
        }
        let span = Span::millis(1 + storm.rng.next_below(400));
        storm.advance_and_check(span);
    }
    storm.heal_and_verify();
    (storm.harness.sim.digest().value(), storm.acknowledged.len(), storm.checker.snapshots)
}

#[test]
fn random_faults_lose_no_writes_with_three_or_five_members() {
    let mut writes = 0;
    let mut snapshots = 0;
    let seeds = crate::size::cases(8, 40);
    for seed in 1..=seeds {
        let members = if seed % 2 == 0 { 5 } else { 3 };
        let (_, acknowledged, restored) = run_storm(members, seed);
        writes += acknowledged;
        snapshots += restored;
    }
    assert!(writes as u64 > seeds * 75 / 2, "the storms are no dead calm: {writes} writes");
    assert!(snapshots as u64 > seeds / 8, "members that lag get snapshots: {snapshots}");
}

#[test]
fn same_seed_gives_the_same_run() {
    assert_eq!(run_storm(3, 7), run_storm(3, 7));
    assert_ne!(run_storm(3, 7).0, run_storm(3, 8).0);
}
