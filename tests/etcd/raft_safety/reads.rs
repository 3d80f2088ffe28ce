//! Reads at a leader that is deposed while acknowledgements of its heartbeats are still under way.

use super::*;

/// Member 1 leads and has answered one read; the network still holds member 2's acknowledgement.
fn with_a_late_acknowledgement() -> (World, Packet) {
    let config = Config { pre_vote: false, check_quorum: false, ..Config::new(NodeId(1)) };
    let mut world = World::new(3, config);
    world.tick(0, 10, 0);
    world.flow(6);
    world.read(0);
    world.flow(1);
    let late = world.network.remove(0);
    assert!(matches!(late.body, Body::HeartbeatResponse { context: Some(_) }), "{late:?}");
    world.flow(2);
    (world, late)
}

/// Members 2 and 3 elect a leader and commit an entry without member 1 hearing of it.
fn depose_the_first(world: &mut World) {
    world.members[0].cut = true;
    world.tick(1, 20, 0);
    world.flow(6);
    world.propose(1);
    world.flow(6);
    assert!(world.members[1].commit > world.members[0].commit);
    assert_eq!(world.members[0].role, Role::Leader, "it still believes that it leads");
}

#[test]
fn a_late_acknowledgement_does_not_confirm_a_read_before_a_repeated_context() {
    let (mut world, late) = with_a_late_acknowledgement();
    depose_the_first(&mut world);
    world.read(0);
    world.repeat_read(0, 1);
    // The ghost fails the test if the new read is answered with the old commit index.
    world.deliver(late);
}

proptest! {
    /// New reads, repeated contexts and copies of the late acknowledgement, in any order.
    #[test]
    fn a_deposed_leader_answers_no_new_read(
        script in proptest::collection::vec((0..3_u8, any::<u8>()), 0..12),
    ) {
        let (mut world, late) = with_a_late_acknowledgement();
        depose_the_first(&mut world);
        for (verb, back) in script {
            match verb {
                0 => world.read(0),
                1 => world.repeat_read(0, back),
                _ => world.deliver(late.clone()),
            }
        }
        world.heal();
    }
}
