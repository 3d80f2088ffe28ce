//! Tests of the Raft and store checks, using members with one defect each in their term, log or store.

use prova_wire::etcd::MemberChange;
use prova_wire::observer_notes::AppliedRevision;

use super::*;

/// Runs `action` after one committed put and returns the violated properties.
fn violations_after(action: impl FnOnce(&mut CheckHarness)) -> Vec<String> {
    let mut harness = CheckHarness::new();
    harness.commit(&put_mutation("a", "1"));
    action(&mut harness);
    harness.violations()
}

const NO_VIOLATIONS: [&str; 0] = [];

#[test]
fn valid_leader_change_has_no_violations() {
    let violations = violations_after(|harness| {
        harness.update_member(0, |old| old.append(1, put_mutation("a", "uncommitted")));
        harness.update_member(1, |new| new.become_leader(2));
        harness.update_member(1, |new| new.append(2, put_mutation("a", "2")));
        let log = harness.members[1].log.clone();
        harness.update_member(0, |old| {
            (old.term, old.role, old.vote, old.log) = (2, Role::Follower, None, log)
        });
        harness.update_member(1, |new| (new.commit, new.applied, new.revision) = (2, 2, 3));
        let reached: Vec<&str> =
            harness.checks.reached_situations().map(|goal| goal.name()).collect();
        assert!(reached.contains(&"log-truncated") && reached.contains(&"deposed-leader"));
    });
    assert_eq!(violations, NO_VIOLATIONS);
}

#[test]
fn two_leaders_or_two_votes_in_one_term_are_detected() {
    assert_eq!(
        violations_after(|harness| harness.update_member(1, |second| second.become_leader(1))),
        ["election-safety"]
    );
    let twice = violations_after(|harness| {
        harness.checks.record_vote(NodeId(3), 1, NodeId(1));
        harness.checks.on_restart(2);
        harness.update_member(2, |third| third.vote = Some(2));
    });
    assert_eq!(twice, ["one-vote-per-term"]);
}

#[test]
fn log_violations_are_detected() {
    let cut = violations_after(|harness| {
        harness.update_member(0, |leader| leader.append(1, put_mutation("b", "1")));
        harness.update_member(0, |leader| leader.log.truncate(1));
    });
    assert_eq!(cut, ["leader-append-only"]);
    assert_eq!(
        violations_after(
            |harness| harness.update_member(2, |member| member.append(1, put_mutation("a", "1")))
        ),
        NO_VIOLATIONS
    );
    assert_eq!(
        violations_after(
            |harness| harness.update_member(2, |member| member.append(1, put_mutation("a", "x")))
        ),
        ["log-matching"]
    );
    assert_eq!(
        violations_after(|harness| harness.update_member(2, |third| third.become_leader(2))),
        ["leader-completeness"]
    );
    let other = violations_after(|harness| {
        harness.update_member(2, |third| third.append(2, put_mutation("a", "x")));
        harness.update_member(2, |third| third.commit = 1);
    });
    assert_eq!(other, ["state-machine-safety"]);
}

#[test]
fn committed_entry_must_be_durable_on_a_quorum() {
    let early = violations_after(|harness| {
        harness.members[1].synced = Some(1);
        harness.commit(&put_mutation("a", "2"));
    });
    assert_eq!(early, ["commit-durability"]);
    assert_eq!(
        violations_after(|harness| harness.update_member(1, |second| second.log.clear())),
        ["commit-durability"]
    );
    assert_eq!(
        violations_after(|harness| harness.update_member(2, |third| third.commit = 1)),
        ["commit-durability"]
    );
}

#[test]
fn commit_index_decreases_only_on_restart_and_term_never_decreases() {
    assert_eq!(
        violations_after(|harness| harness.update_member(0, |first| first.commit = 0)),
        ["monotonic-state"]
    );
    let restart = |action: fn(&mut FakeMember)| {
        violations_after(|harness| {
            harness.checks.on_restart(0);
            harness.update_member(0, |first| {
                first.role = Role::Follower;
                action(first);
            });
        })
    };
    assert_eq!(restart(|first| first.commit = 0), NO_VIOLATIONS);
    assert_eq!(restart(|first| (first.term, first.vote) = (0, None)), ["monotonic-state"]);
}

#[test]
fn checker_rejects_changing_more_than_one_voter_at_a_time() {
    let switch = |ids: &[u64]| {
        let voters = VoterSet::new(ids.iter().copied().map(NodeId));
        violations_after(|harness| {
            harness.update_member(0, |member| {
                (member.voters, member.applied, member.revision) = (voters, 1, 2)
            })
        })
    };
    assert_eq!(switch(&[1, 2, 3, 4]), NO_VIOLATIONS);
    assert_eq!(switch(&[1, 2, 3, 4, 5]), ["configuration-overlap"]);
    let both = violations_after(|harness| {
        for id in [2, 3] {
            harness.update_member(0, |leader| {
                leader.append(1, Mutation::Member(MemberChange::Remove(id)))
            });
        }
    });
    assert_eq!(both, ["configuration-overlap"]);
}

#[test]
fn store_that_differs_from_the_committed_log_is_detected() {
    assert_eq!(
        violations_after(
            |harness| harness.update_member(0, |member| (member.applied, member.revision) = (1, 3))
        ),
        ["revisions"]
    );
    let loads = |value| {
        violations_after(|harness| {
            harness.checks.on_restart(1);
            harness.members[1].pairs = Some(vec![key_value("a", value, 2)]);
            harness.update_member(1, |member| (member.applied, member.revision) = (1, 2));
        })
    };
    assert_eq!(loads("1"), NO_VIOLATIONS);
    assert_eq!(loads("x"), ["replica-equality"]);
    let changes = vec![("a".into(), Some("x".into()))];
    let applied = AppliedRevision { member: 2, revision: 2, changes };
    assert_eq!(
        violations_after(|harness| harness.checks.check_revision(&applied)),
        ["replica-equality"]
    );
    assert_eq!(
        violations_after(|harness| harness.checks.on_panic(1, "out of range")),
        ["no-panic"]
    );
}

#[test]
fn keys_of_a_lease_must_be_deleted_atomically() {
    let deletes = |keys: &[&str]| {
        violations_after(|harness| {
            harness.commit(&Mutation::LeaseGrant { id: 7, ttl: 5 });
            for key in ["x", "y"] {
                let put = PutRequest { lease: 7, ..PutRequest::new(key, "v") };
                harness.commit(&Mutation::Put(Arc::new(put)));
            }
            harness.commit(&Mutation::LeaseRevoke(7));
            let changes = keys.iter().map(|key| ((*key).into(), None)).collect();
            harness.checks.check_revision(&AppliedRevision { member: 1, revision: 5, changes });
        })
    };
    assert_eq!(deletes(&["x", "y"]), NO_VIOLATIONS);
    assert_eq!(deletes(&["x"]), ["lease-atomicity"]);
}

#[test]
fn checker_attributes_only_data_loss_violations_to_disk_rollback() {
    let forget = |harness: &mut CheckHarness| {
        harness.checks.on_fault(1, prova_wire::FaultKind::OldDisk);
        harness.checks.on_restart(1);
        harness.update_member(1, |second| (second.term, second.log) = (0, Vec::new()));
    };
    let lost = violations_after(|harness| {
        forget(harness);
        harness.update_member(2, |third| third.become_leader(2));
    });
    assert_eq!(lost, ["monotonic-state (old_disk)", "leader-completeness (old_disk)"]);
    let later = violations_after(|harness| {
        forget(harness);
        harness.update_member(2, |third| third.append(1, put_mutation("a", "1")));
        [0, 2]
            .into_iter()
            .for_each(|index| harness.update_member(index, |member| member.become_leader(2)));
    });
    assert_eq!(later, ["monotonic-state (old_disk)", "election-safety"]);
    for (term, panic) in [(1, "no-panic (old_disk)"), (2, "no-panic")] {
        let violations = violations_after(|harness| {
            forget(harness);
            harness.update_member(1, |second| second.term = term);
            harness.checks.on_panic(1, "a reason");
        });
        assert_eq!(violations, ["monotonic-state (old_disk)", panic]);
    }
}
