//! The property tests: random scripts of faults, with and without membership changes.

use super::*;

/// Small messages and windows, so that short scripts reach the limits.
pub(super) fn tight((pre_vote, check_quorum): (bool, bool)) -> Config {
    Config {
        pre_vote,
        check_quorum,
        max_inflight_msgs: 3,
        max_size_per_msg: 2 * Command::Put(0).size(),
        ..Config::new(NodeId(1))
    }
}

fn run(count: u64, switches: (bool, bool), script: &[[u8; 3]]) {
    let mut world = World::new(count, tight(switches));
    for step in script {
        world.act(*step);
    }
    world.heal();
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 3_000, ..ProptestConfig::default() })]

    #[test]
    fn three_members_stay_safe_and_come_back(
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        run(3, switches, &script);
    }

    #[test]
    fn a_lone_member_stays_safe_and_comes_back(
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..200),
    ) {
        run(1, (true, true), &script);
    }

    #[test]
    fn five_members_stay_safe_and_come_back(
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..900),
    ) {
        run(5, switches, &script);
    }

    #[test]
    fn changing_members_stay_safe_and_come_back(
        voters in 1..=5_u64,
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        let mut world = World::with_options((voters, 5), tight(switches), Options::default());
        for step in script {
            world.act_or_change(step);
        }
        world.heal();
    }
}

#[test]
fn votes_asked_for_before_a_crash_do_not_count_for_a_shorter_log() {
    // A candidate with an entry still on its way to the disk asks for votes, crashes, and stands
    // again in the same term without that entry; then the old answers arrive.
    let script = [[2, 20, 55], [162, 31, 13], [114, 4, 37], [83, 0, 0], [98, 4, 0]];
    run(3, (false, false), &script);
}

#[test]
fn a_lone_member_answers_no_read_before_it_knows_its_commit_index() {
    // It commits entries, crashes before the commit index is on its disk, and leads again.
    let mut world = World::new(1, Config::new(NodeId(1)));
    world.tick(0, 10, 0);
    world.flow(1);
    world.propose(0);
    world.persist(0);
    world.crash(0, 0);
    world.restart(0);
    world.tick(0, 10, 0);
    world.persist(0);
    assert_eq!(world.members[0].role, Role::Leader);
    assert!(world.ghost.committed.contains_key(&(world.members[0].commit + 1)));
    world.read(0);
    world.heal();
}

#[test]
fn the_ghost_is_not_asleep() {
    // The scripts are worth something only if they lead to elections, commits and snapshots.
    let mut world = World::new(3, Config::new(NodeId(1)));
    world.tick(0, 20, 0);
    world.flow(6);
    world.propose(0);
    world.flow(6);
    assert_eq!(world.ghost.leaders.len(), 1);
    assert_eq!(world.ghost.committed.len(), 2);
    world.crash(2, 0);
    world.propose(0);
    world.flow(6);
    world.compact(0, 0);
    world.restart(2);
    world.tick(0, 1, 0);
    world.flow(8);
    assert_eq!(world.members[2].image, world.members[0].image);
    assert!(matches!(world.members[0].node.as_ref().map(|node| node.entries().count()), Some(0)));
    let empty: Payload<u64> = Payload::Empty;
    assert_ne!(empty, Payload::Normal(0));
}
