//! Lease reads: no round of heartbeats, safe with equal clocks, stale with a paused leader.

use prova::raft::ReadOnly;

use super::*;

/// Member 1 leads and holds a lease.
fn leased() -> World {
    let mut options = Options::default();
    options.read_only = ReadOnly::Lease;
    let mut world = World::with_options((3, 3), Config::new(NodeId(1)), options);
    world.with(0, Node::campaign);
    world.flow(10);
    world.tick(0, 1, 0);
    world.flow(2);
    world
}

#[test]
fn a_leader_with_a_lease_answers_without_a_message() {
    let mut world = leased();
    world.read(0);
    assert_eq!((world.ghost.answered, world.network.len()), (1, 0));
}

#[test]
fn a_lease_ends_before_any_follower_may_vote() {
    let mut world = leased();
    world.members[0].cut = true;
    world.tick(0, 8, 0);
    assert!(world.node(0).holds_read_lease());
    world.tick(0, 1, 0);
    world.read(0);
    assert_eq!((world.node(0).role(), world.ghost.answered), (Role::Leader, 0));
}

#[test]
fn a_leader_that_hands_over_has_no_lease() {
    let mut world = leased();
    world.with(0, |node| node.transfer_leader(NodeId(2)));
    assert!(!world.node(0).holds_read_lease());
}

#[test]
fn a_restarted_follower_keeps_its_promise() {
    let mut world = leased();
    for at in [1, 2] {
        world.crash(at, 0);
        world.restart(at);
    }
    world.with(1, Node::campaign);
    world.among(&[2, 3], 8);
    assert_eq!(world.ghost.leaders.len(), 1);
}

#[test]
#[should_panic(expected = "a read would miss what was committed before it")]
fn a_paused_leader_answers_a_stale_read() {
    let mut world = leased();
    world.members[0].cut = true;
    world.tick(2, 10, 9);
    world.tick(1, 10, 0);
    world.flow(10);
    world.read(0);
}

proptest! {
    /// All members tick together; between ticks come reads, writes, cuts, crashes and transfers.
    #[test]
    fn lease_reads_are_fresh_while_clocks_agree(
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..200),
    ) {
        let mut world = leased();
        for [verb, who, what] in script {
            if verb % 32 > 5 {
                world.act([verb, who, what]);
            }
            for at in 0..3 {
                world.tick(at, 1, u32::from(what >> at));
                world.read(at);
            }
            world.flow(usize::from(who % 3));
        }
    }
}
