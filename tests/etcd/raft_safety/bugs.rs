//! Each bug switch does real damage in a short schedule that correct nodes survive.

use std::panic::catch_unwind;

use super::*;

fn options(bug: Option<Bug>) -> Options {
    let mut options = Options::default();
    options.bug = bug;
    options
}

/// Plays `schedule` without the bug and with it; the ghost must object only to the second run.
fn shows(bug: Bug, damage: &str, schedule: fn(Options)) {
    schedule(options(None));
    let panic = catch_unwind(|| schedule(options(Some(bug)))).expect_err("the bug does damage");
    let said = panic.downcast_ref::<String>().map(String::as_str);
    let said = said.or(panic.downcast_ref::<&str>().copied()).unwrap_or_default();
    assert!(said.contains(damage), "{said}");
}

impl World {
    /// The first of `ids` campaigns until it leads, and has not sent an entry yet.
    fn elect_among(&mut self, ids: &[u8]) {
        let at = usize::from(ids[0] - 1);
        for _ in 0..3 {
            if self.node(at).role() != Role::Leader {
                self.with(at, Node::campaign);
                self.among(ids, 3);
            }
        }
    }

    fn reboot(&mut self, at: usize) {
        self.crash(at, usize::MAX);
        self.restart(at);
    }

    /// A copy of the message of this kind that is under way to member `to`.
    fn copy_of(&self, name: &str, to: u64) -> Packet {
        let found = self.network.iter().find(|m| m.body.name() == name && m.to == NodeId(to));
        found.expect("such a message is under way").clone()
    }
}

#[test]
fn committing_an_old_term_by_counting_loses_the_entry() {
    // Figure 8 of the paper with three members.
    shows(Bug::CommitOldTerm, "4 leader completeness", |options| {
        let mut world = World::led((3, 3), options);
        (0..3).for_each(|_| world.propose(0));
        world.among(&[1], 1);
        world.elect_among(&[3, 2]);
        world.among(&[3], 1);
        world.reboot(0);
        world.elect_among(&[1, 2]);
        // Member 2 gets two entries of term 1, and not yet the new leader's own.
        world.among(&[1, 2], 4);
        assert_eq!(world.node(1).last().term, 1);
        world.reboot(2);
        world.elect_among(&[3, 2]);
        assert_eq!(world.node(2).role(), Role::Leader);
    });
}

#[test]
fn a_vote_that_is_not_persisted_elects_two_leaders() {
    shows(Bug::VoteNotPersisted, "two leaders", |options| {
        let mut world = World::with_options((3, 3), random_scripts::tight((false, false)), options);
        // The ghost would stop at the second vote already.
        world.ghost.is_off = true;
        world.elect_among(&[1, 2]);
        world.reboot(1);
        world.with(2, Node::campaign);
        world.among(&[2, 3], 3);
        let leads = |at| (world.node(at).role(), world.node(at).term()) == (Role::Leader, 1);
        assert!(leads(0) && !leads(2), "two leaders in term 1");
    });
}

#[test]
fn without_the_log_check_a_leader_lacks_a_committed_entry() {
    shows(Bug::NoLogCheck, "4 leader completeness", |options| {
        let mut world = World::led((3, 3), options);
        world.propose(0);
        world.among(&[1, 2], 4);
        world.elect_among(&[3, 2]);
    });
}

#[test]
fn a_read_without_a_quorum_is_stale_at_a_deposed_leader() {
    shows(Bug::ReadWithoutQuorum, "a read would miss", |options| {
        let mut world = World::led((3, 3), options);
        world.elect_among(&[2, 3]);
        world.among(&[2, 3], 4);
        world.read(0);
    });
}

#[test]
fn a_read_before_the_first_commit_misses_the_last_write_of_the_old_leader() {
    shows(Bug::ReadBeforeCommit, "a read would miss", |options| {
        let mut world = World::led((3, 3), options);
        world.propose(0);
        world.among(&[1, 2], 2);
        world.elect_among(&[2, 3]);
        world.read(1);
        world.among(&[2, 3], 8);
        assert_eq!(world.ghost.answered, 1);
    });
}

#[test]
fn truncating_at_every_append_lets_an_old_message_delete_a_committed_entry() {
    shows(Bug::TruncateOnAppend, "4 leader completeness", |options| {
        let mut world = World::led((3, 3), options);
        world.propose(0);
        let old = world.copy_of("MsgApp", 2);
        world.propose(0);
        world.among(&[1, 2], 2);
        world.deliver(old);
        world.elect_among(&[2, 3]);
    });
}

#[test]
fn committing_beyond_the_match_applies_the_entry_of_a_deposed_leader() {
    shows(Bug::CommitBeyondMatch, "5 state machine safety", |options| {
        let mut world = World::led((3, 3), options);
        world.propose(0);
        world.among(&[1], 1);
        world.elect_among(&[2, 3]);
        world.among(&[2, 3], 4);
        world.tick(1, 1, 0);
        world.flow(6);
    });
}

#[test]
fn resetting_the_timer_at_a_refusal_lets_a_short_log_block_every_election() {
    shows(Bug::ResetTimerOnRejectedVote, "no leader", |options| {
        let mut world = World::with_options((3, 3), Config::new(NodeId(1)), options);
        world.with(0, Node::campaign);
        world.among(&[1, 2], 10);
        world.crash(0, 0);
        // Member 3 has the shorter log and the shorter time-out, and a pre-vote draws no new one.
        for _ in 0..200 {
            world.tick(1, 1, 5);
            world.tick(2, 1, 0);
            world.flow(3);
        }
        assert!(world.node(1).role() == Role::Leader, "no leader in 20 election time-outs");
    });
}

#[test]
fn overlapping_changes_make_two_majorities_that_share_no_member() {
    shows(Bug::OverlappingConfigChanges, "4 leader completeness", |options| {
        let mut world = World::led((3, 5), options);
        world.submit(0, Command::add(4));
        world.submit(0, Command::add(5));
        world.among(&[1, 2], 2);
        world.propose(0);
        world.among(&[1, 4, 5], 16);
        world.elect_among(&[2, 3]);
    });
}

#[test]
fn a_repeated_snapshot_overwrites_committed_entries() {
    shows(Bug::SnapshotOverwritesLog, "7 the commit index never falls", |options| {
        let mut world = World::led((3, 3), options);
        world.propose(0);
        world.among(&[1, 2], 4);
        world.compact(0, 0);
        world.tick(0, 1, 0);
        world.flow(4);
        let snapshot = world.copy_of("MsgSnap", 3);
        world.flow(4);
        world.propose(0);
        world.among(&[1, 3], 4);
        world.deliver(snapshot);
    });
}

#[test]
fn a_reused_read_context_lets_a_late_acknowledgement_confirm_a_stale_read() {
    shows(Bug::ReusedReadContext, "a read would miss", |options| {
        let mut world = World::led((3, 3), options);
        world.read(0);
        world.flow(1);
        let late = world.copy_of("MsgHeartbeatResp", 1);
        world.flow(2);
        world.elect_among(&[2, 3]);
        world.among(&[2, 3], 4);
        world.read(0);
        world.repeat_read(0, 1);
        world.deliver(late);
    });
}

#[test]
fn a_member_that_lost_acknowledged_entries_stops_with_a_reason() {
    let mut world = World::led((3, 3), Options::default());
    world.ghost.is_off = true;
    world.members[1].disk = Storage::new(world.node(0).voters().clone());
    world.reboot(1);
    world.tick(0, 1, 0);
    world.flow(1);
    assert!(world.node(1).failure().is_some_and(|reason| reason.contains("no longer has")));
    assert!(world.network.iter().all(|message| message.from != NodeId(2)));
}

#[test]
fn every_switch_is_found_by_its_name() {
    assert_eq!(Bug::ALL.map(|bug| Bug::named(bug.name())), Bug::ALL.map(Some));
}

proptest! {
    #[test]
    fn no_switch_makes_a_node_panic(
        bug in proptest::sample::select(&Bug::ALL[..]),
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        let config = random_scripts::tight(switches);
        let mut world = World::with_options((3, 5), config, options(Some(bug)));
        world.ghost.is_off = true;
        for step in script {
            world.act_or_change(step);
        }
    }
}
