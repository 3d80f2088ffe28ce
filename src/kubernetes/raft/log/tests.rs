//! Tests of appending to, truncating and compacting a log.

use super::*;

fn log_with_terms(terms: &[Term]) -> RaftLog<u64, ()> {
    let entries = (1..).zip(terms).map(|(index, term)| make_entry(index, *term)).collect();
    RaftLog::from_persisted_state(None, entries, 0, 0).unwrap()
}

fn make_entry(index: Index, term: Term) -> Entry<u64> {
    Entry { term, index, payload: Payload::Normal(index) }
}

fn entry_terms(log: &RaftLog<u64, ()>) -> Vec<Term> {
    log.entries().map(|entry| entry.term).collect()
}

fn append(
    log: &mut RaftLog<u64, ()>,
    prev: (Index, Term),
    terms: &[Term],
) -> Option<AppendOutcome> {
    let entries = (prev.0 + 1..).zip(terms).map(|(index, term)| make_entry(index, *term)).collect();
    log.try_append(Position { index: prev.0, term: prev.1 }, &entries)
}

#[test]
fn append_requires_a_matching_previous_entry_and_truncates_only_on_conflict() {
    type AppendTestCase<'a> =
        (&'a [Term], (Index, Term), &'a [Term], Option<(Index, Option<Index>)>, &'a [Term]);
    let rows: [AppendTestCase<'_>; 7] = [
        (&[1, 1], (2, 1), &[2], Some((3, None)), &[1, 1, 2]),
        (&[1, 1], (3, 1), &[2], None, &[1, 1]),
        (&[1, 1], (2, 2), &[2], None, &[1, 1]),
        (&[1, 1, 1], (1, 1), &[2], Some((2, Some(2))), &[1, 2]),
        (&[1, 1, 1], (0, 0), &[1], Some((1, None)), &[1, 1, 1]),
        (&[1, 1, 1], (1, 1), &[], Some((1, None)), &[1, 1, 1]),
        (&[1, 1, 2, 2], (1, 1), &[1, 2, 3], Some((4, Some(4))), &[1, 1, 2, 3]),
    ];
    for (initial, prev, new, expect, after) in rows {
        let mut log = log_with_terms(initial);
        let got = append(&mut log, prev, new);
        assert_eq!(got.map(|e| (e.matched, e.truncated)), expect, "{initial:?} {prev:?} {new:?}");
        assert_eq!(entry_terms(&log), after, "{initial:?} {prev:?} {new:?}");
    }
}

#[test]
#[should_panic(expected = "a committed entry is never truncated")]
fn conflict_with_a_committed_entry_panics() {
    let mut log = log_with_terms(&[1, 1]);
    log.commit_to(2);
    append(&mut log, (1, 1), &[2]);
}

#[test]
fn is_up_to_date_compares_term_then_length() {
    let log = log_with_terms(&[1, 2, 2]);
    let rows = [((3, 2), true), ((2, 2), false), ((4, 2), true), ((9, 1), false), ((1, 3), true)];
    for ((index, term), expect) in rows {
        assert_eq!(log.is_up_to_date(Position { index, term }), expect, "{index} {term}");
    }
}

#[test]
fn find_conflict_by_term_skips_entries_with_higher_terms() {
    let log = log_with_terms(&[1, 3, 3, 4, 4, 5]);
    let rows = [((6, 3), (3, 3)), ((6, 2), (1, 1)), ((5, 9), (5, 4)), ((6, 0), (0, 0))];
    for ((index, term), (at, expected)) in rows {
        assert_eq!(log.find_conflict_by_term(index, term), Position { index: at, term: expected });
    }
}

#[test]
fn truncation_lowers_the_stable_index_until_new_entries_are_persisted() {
    let mut log = log_with_terms(&[1]);
    append(&mut log, (1, 1), &[1, 1]);
    assert_eq!(log.take_unwritten().1.len(), 2);
    log.mark_persisted_up_to(3);
    append(&mut log, (1, 1), &[2]);
    assert_eq!(log.stable(), 1);
    assert_eq!(log.take_unwritten().1, [make_entry(2, 2)]);
}

#[test]
fn committed_entries_are_delivered_once_and_only_when_stable() {
    let mut log = log_with_terms(&[1]);
    append(&mut log, (1, 1), &[1, 1]);
    log.commit_to(3);
    assert_eq!(log.take_committed(Bytes::MAX).len(), 1);
    log.take_unwritten();
    log.mark_persisted_up_to(3);
    assert_eq!(log.take_committed(8).len(), 1, "a batch is limited by its size");
    assert_eq!(log.take_committed(0).len(), 1, "but one entry is always sent");
    assert!(!log.has_deliverable_entries());
}

#[test]
fn compaction_stops_at_the_snapshot_and_keeps_the_last_compacted_term() {
    let mut log = log_with_terms(&[1, 2, 3]);
    log.commit_to(3);
    log.take_committed(Bytes::MAX);
    log.mark_applied_up_to(2);
    assert!(!log.compact(2), "no snapshot covers the entries yet");
    assert!(log.create_snapshot(3, VoterSet::default(), ()).is_none(), "3 is not applied");
    assert!(log.create_snapshot(2, VoterSet::default(), ()).is_some());
    assert!(log.compact(3));
    assert_eq!((log.first_index(), log.term(2), log.term(1)), (3, Some(2), None));
}

#[test]
fn restart_keeps_entries_older_than_the_snapshot() {
    let snapshot = Snapshot {
        position: Position { index: 3, term: 2 },
        voters: VoterSet::default(),
        data: (),
    };
    let entries = VecDeque::from([make_entry(2, 1), make_entry(3, 2), make_entry(4, 2)]);
    let log = RaftLog::from_persisted_state(Some(snapshot.clone()), entries, 4, 0).unwrap();
    assert_eq!((log.first_index(), log.applied(), log.committed_index()), (3, 3, 4));
    let gap = VecDeque::from([make_entry(5, 2)]);
    assert!(RaftLog::<u64, ()>::from_persisted_state(Some(snapshot), gap, 0, 0).is_err());
    assert!(RaftLog::<u64, ()>::from_persisted_state(None, VecDeque::new(), 1, 0).is_err());
}
