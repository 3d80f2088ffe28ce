//! Tests leader election among three candidates that compete for one Lease, including crashes and network
//! partitions.

use super::*;
use crate::kernel::{Sim, Slot, StartReason};
use crate::testing::{BALANCER, ClientHarness, TestComponent, partition_component};
use crate::wire::Msg;
use crate::wire::api::ApiReply;
use crate::wire::scheduler_messages::SchedulerIn;
use crate::{ClientConfig, Incoming};

/// A test component that only runs leader election and records the periods in which it was the leader.
#[derive(Clone, Debug)]
struct ElectionCandidate {
    client: ApiClient<()>,
    elector: LeaderElector,
    terms: Vec<(SimTime, Option<SimTime>)>,
}

impl ElectionCandidate {
    fn new(name: &'static str) -> Self {
        let wrap = |timer| Msg::from(SchedulerIn::Client(timer));
        let lease = ObjectKey::new("kube-system", "kube-scheduler");
        ElectionCandidate {
            client: ApiClient::new(ClientConfig::new(name), BALANCER, wrap),
            elector: LeaderElector::new(LeaderConfig::new(lease, name)),
            terms: Vec::new(),
        }
    }

    fn end_term(&mut self, now: SimTime) {
        if let Some(term) = self.terms.last_mut().filter(|term| term.1.is_none()) {
            term.1 = Some(now);
        }
    }
}

impl TestComponent for ElectionCandidate {
    fn start(&mut self, cx: &mut Cx<'_>, _: StartReason) {
        self.client.start(cx);
        self.elector.start(cx, &mut self.client);
    }

    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg) {
        if let Msg::Scheduler(SchedulerIn::Api(reply)) = msg {
            self.client.handle(cx, from, reply);
        } else if let Msg::Scheduler(SchedulerIn::Client(timer)) = msg {
            self.client.timer(cx, timer);
        }
        while let Some(incoming) = self.client.next() {
            let Incoming::Leader(input) = incoming else { continue };
            match self.elector.handle(cx, &mut self.client, input) {
                LeadershipChange::Unchanged => {}
                LeadershipChange::Won => self.terms.push((cx.now(), None)),
                LeadershipChange::Lost => {
                    self.end_term(cx.now());
                    self.crash();
                    self.start(cx, StartReason::Restart);
                }
            }
        }
    }

    fn crash(&mut self) {
        self.client.crash();
        self.elector.crash();
    }
}

fn build_election_sim() -> Sim<ClientHarness<ElectionCandidate>> {
    let reply = |reply: ApiReply| Msg::from(SchedulerIn::Api(reply));
    let candidates =
        vec![ElectionCandidate::new("a"), ElectionCandidate::new("b"), ElectionCandidate::new("c")];
    ClientHarness::start_simulation(1, candidates, reply)
}

fn current_leaders(sim: &Sim<ClientHarness<ElectionCandidate>>) -> Vec<usize> {
    let candidates = &sim.world().components;
    (0..candidates.len()).filter(|n| candidates[*n].elector.is_leader()).collect()
}

#[test]
fn exactly_one_candidate_becomes_and_stays_leader() {
    let mut sim = build_election_sim();
    sim.run_for(Span::secs(3));
    let first = current_leaders(&sim);
    assert_eq!(first.len(), 1);
    sim.run_for(Span::mins(10));
    assert_eq!(current_leaders(&sim), first);
    let key = ObjectKey::new("kube-system", "kube-scheduler");
    let lease = sim.world().store.get(Kind::Lease, &key).and_then(Lease::of).unwrap();
    let holder = sim.world().components[first[0]].elector.identity();
    assert_eq!(lease.spec.holder_identity, *holder);
    assert_eq!((lease.spec.lease_transitions, lease.spec.lease_duration_seconds), (0, 15));
    assert!(lease.spec.renew_time > lease.spec.acquire_time);
}

#[test]
fn renewals_leave_no_outdated_timer_in_the_queue() {
    let reply = |reply: ApiReply| Msg::from(SchedulerIn::Api(reply));
    let mut sim = ClientHarness::start_simulation(1, vec![ElectionCandidate::new("a")], reply);
    sim.run_for(Span::secs(61));
    assert_eq!(sim.pending(), 2, "the next renewal, and the next check of the connection");
}

#[test]
fn new_leader_is_elected_after_a_crashed_leaders_lease_expires() {
    let mut sim = build_election_sim();
    sim.run_for(Span::secs(60));
    let old = current_leaders(&sim)[0];
    let slot = sim.world().component_slot(old);
    sim.crash(slot);
    sim.run_for(Span::secs(12));
    assert!(current_leaders(&sim).is_empty(), "the Lease still runs");
    sim.run_for(Span::millis(15_000 + 4_400 * 2 - 12_000));
    let new = current_leaders(&sim);
    assert!(new.len() == 1 && new[0] != old, "{new:?}");
}

#[test]
fn partitioned_leader_steps_down_before_another_takes_over() {
    let mut sim = build_election_sim();
    sim.run_for(Span::secs(60));
    let old = current_leaders(&sim)[0];
    partition_component(&mut sim, old);
    let cut = sim.now();
    sim.run_for(Span::secs(60));
    let ended = sim.world().components[old].terms[0].1.unwrap();
    assert!((Span::secs(9)..=Span::secs(12)).contains(&ended.since(cut)), "{ended}");
    let new = current_leaders(&sim)[0];
    let began = sim.world().components[new].terms[0].0;
    assert!(began > ended, "{began} is not after {ended}");
    sim.links_mut().heal_all();
    sim.run_for(Span::secs(60));
    assert_eq!(current_leaders(&sim), [new], "the old one came back as a follower");
}

#[test]
fn leader_survives_a_short_partition() {
    let mut sim = build_election_sim();
    sim.run_for(Span::secs(60));
    let old = current_leaders(&sim);
    partition_component(&mut sim, old[0]);
    sim.run_for(Span::secs(4));
    sim.links_mut().heal_all();
    sim.run_for(Span::secs(60));
    assert_eq!(current_leaders(&sim), old);
    assert_eq!(sim.world().components[old[0]].terms.len(), 1);
}
