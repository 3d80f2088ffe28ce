//! Members whose terms, logs and stores are wrong in one way each.

use prova::wire::etcd::MemberChange;
use prova::wire::observer_notes::AppliedRevision;

use super::*;

/// What breaks when this follows one committed put.
fn after(act: impl FnOnce(&mut Stage)) -> Vec<String> {
    let mut stage = Stage::new();
    stage.commit(&put("a", "1"));
    act(&mut stage);
    stage.broken()
}

const NOTHING: [&str; 0] = [];

#[test]
fn a_sound_change_of_leader_breaks_nothing() {
    let broken = after(|stage| {
        stage.change(0, |old| old.append(1, put("a", "uncommitted")));
        stage.change(1, |new| new.lead(2));
        stage.change(1, |new| new.append(2, put("a", "2")));
        let log = stage.members[1].log.clone();
        stage.change(0, |old| {
            (old.term, old.role, old.vote, old.log) = (2, Role::Follower, None, log)
        });
        stage.change(1, |new| (new.commit, new.applied, new.revision) = (2, 2, 3));
        let reached: Vec<&str> = stage.checks.reached_situations().map(|it| it.name()).collect();
        assert!(reached.contains(&"log-truncated") && reached.contains(&"deposed-leader"));
    });
    assert_eq!(broken, NOTHING);
}

#[test]
fn two_leaders_and_two_votes_in_a_term_are_found() {
    assert_eq!(after(|it| it.change(1, |second| second.lead(1))), ["election-safety"]);
    let twice = after(|it| {
        it.checks.record_vote(NodeId(3), 1, NodeId(1));
        it.checks.on_restart(2);
        it.change(2, |third| third.vote = Some(2));
    });
    assert_eq!(twice, ["one-vote-per-term"]);
}

#[test]
fn wrong_logs_are_found() {
    let cut = after(|it| {
        it.change(0, |leader| leader.append(1, put("b", "1")));
        it.change(0, |leader| leader.log.truncate(1));
    });
    assert_eq!(cut, ["leader-append-only"]);
    assert_eq!(after(|it| it.change(2, |own| own.append(1, put("a", "1")))), NOTHING);
    assert_eq!(after(|it| it.change(2, |own| own.append(1, put("a", "x")))), ["log-matching"]);
    assert_eq!(after(|it| it.change(2, |third| third.lead(2))), ["leader-completeness"]);
    let other = after(|it| {
        it.change(2, |third| third.append(2, put("a", "x")));
        it.change(2, |third| third.commit = 1);
    });
    assert_eq!(other, ["state-machine-safety"]);
}

#[test]
fn a_commit_needs_the_disks_of_a_quorum_and_stays_there() {
    let early = after(|it| {
        it.members[1].synced = Some(1);
        it.commit(&put("a", "2"));
    });
    assert_eq!(early, ["commit-durability"]);
    assert_eq!(after(|it| it.change(1, |second| second.log.clear())), ["commit-durability"]);
    assert_eq!(after(|it| it.change(2, |third| third.commit = 1)), ["commit-durability"]);
}

#[test]
fn only_a_restart_takes_a_commit_index_back_and_nothing_a_term() {
    assert_eq!(after(|it| it.change(0, |first| first.commit = 0)), ["monotonic-state"]);
    let restart = |act: fn(&mut Fake)| {
        after(|it| {
            it.checks.on_restart(0);
            it.change(0, |first| {
                first.role = Role::Follower;
                act(first);
            });
        })
    };
    assert_eq!(restart(|first| first.commit = 0), NOTHING);
    assert_eq!(restart(|first| (first.term, first.vote) = (0, None)), ["monotonic-state"]);
}

#[test]
fn configurations_change_by_one_member_at_a_time() {
    let switch = |ids: &[u64]| {
        let voters = VoterSet::new(ids.iter().copied().map(NodeId));
        after(|it| it.change(0, |own| (own.voters, own.applied, own.revision) = (voters, 1, 2)))
    };
    assert_eq!(switch(&[1, 2, 3, 4]), NOTHING);
    assert_eq!(switch(&[1, 2, 3, 4, 5]), ["configuration-overlap"]);
    let both = after(|it| {
        for id in [2, 3] {
            it.change(0, |leader| leader.append(1, Mutation::Member(MemberChange::Remove(id))));
        }
    });
    assert_eq!(both, ["configuration-overlap"]);
}

#[test]
fn a_store_that_differs_from_the_committed_log_is_found() {
    assert_eq!(after(|it| it.change(0, |own| (own.applied, own.revision) = (1, 3))), ["revisions"]);
    let loads = |value| {
        after(|it| {
            it.checks.on_restart(1);
            it.members[1].pairs = Some(vec![pair("a", value, 2)]);
            it.change(1, |own| (own.applied, own.revision) = (1, 2));
        })
    };
    assert_eq!(loads("1"), NOTHING);
    assert_eq!(loads("x"), ["replica-equality"]);
    let changes = vec![("a".into(), Some("x".into()))];
    let written = AppliedRevision { member: 2, revision: 2, changes };
    assert_eq!(after(|it| it.checks.check_revision(&written)), ["replica-equality"]);
    assert_eq!(after(|it| it.checks.on_panic(1, "out of range")), ["no-panic"]);
}

#[test]
fn the_keys_of_a_lease_go_together() {
    let deletes = |keys: &[&str]| {
        after(|it| {
            it.commit(&Mutation::LeaseGrant { id: 7, ttl: 5 });
            for key in ["x", "y"] {
                let put = PutRequest { lease: 7, ..PutRequest::new(key, "v") };
                it.commit(&Mutation::Put(Arc::new(put)));
            }
            it.commit(&Mutation::LeaseRevoke(7));
            let changes = keys.iter().map(|key| ((*key).into(), None)).collect();
            it.checks.check_revision(&AppliedRevision { member: 1, revision: 5, changes });
        })
    };
    assert_eq!(deletes(&["x", "y"]), NOTHING);
    assert_eq!(deletes(&["x"]), ["lease-atomicity"]);
}

#[test]
fn an_old_disk_excuses_only_what_it_has_forgotten() {
    let forget = |it: &mut Stage| {
        it.checks.on_fault(1, "old_disk");
        it.checks.on_restart(1);
        it.change(1, |second| (second.term, second.log) = (0, Vec::new()));
    };
    let lost = after(|it| {
        forget(it);
        it.change(2, |third| third.lead(2));
    });
    assert_eq!(lost, ["monotonic-state (old_disk)", "leader-completeness (old_disk)"]);
    let later = after(|it| {
        forget(it);
        it.change(2, |third| third.append(1, put("a", "1")));
        [0, 2].into_iter().for_each(|place| it.change(place, |own| own.lead(2)));
    });
    assert_eq!(later, ["monotonic-state (old_disk)", "election-safety"]);
    for (term, panic) in [(1, "no-panic (old_disk)"), (2, "no-panic")] {
        let found = after(|it| {
            forget(it);
            it.change(1, |second| second.term = term);
            it.checks.on_panic(1, "a reason");
        });
        assert_eq!(found, ["monotonic-state (old_disk)", panic]);
    }
}
