//! Tests of the history checker: client histories with one violation each, and a long valid one.

use prova_kernel::{SimTime, Slot, Span};
use prova_wire::etcd::{
    EtcdRequest, EtcdResponse, Event, KeyRange, LeaseGrantRequest, LeaseGrantResponse, PutResponse,
    RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest, WatchCreateRequest,
    WatchResponse,
};
use prova_wire::etcd_load_messages::ClientHistoryEvent;

use super::*;

const KEY: &str = "/load/k";
const NO_VIOLATIONS: [&str; 0] = [];

impl CheckHarness {
    fn record(&mut self, note: &ClientHistoryEvent) {
        self.checks.on_client_note(note, |_| None);
    }

    fn send(&mut self, id: u64, request: EtcdRequest) {
        self.record(&ClientHistoryEvent::Sent(id, Slot(0), request));
    }

    fn respond(&mut self, id: u64, response: EtcdResponse) {
        self.record(&ClientHistoryEvent::Ended(id, Some(Ok(response))));
    }

    /// Sends a put request whose value is derived from the revision, such as `v2` for revision 2.
    fn send_put(&mut self, revision: i64) {
        let request = PutRequest::new(KEY, format!("v{revision}"));
        self.send(revision.cast_unsigned(), EtcdRequest::Put(request));
    }

    fn acknowledge(&mut self, revision: i64) {
        let done = PutResponse { header: ResponseHeader::at(revision), prev_kv: None };
        self.respond(revision.cast_unsigned(), EtcdResponse::Put(done));
    }

    fn write(&mut self, revision: i64) {
        self.send_put(revision);
        self.commit(&put_mutation(KEY, &format!("v{revision}")));
        self.acknowledge(revision);
    }

    fn send_get(&mut self, serializable: bool) {
        let read = RangeRequest { serializable, ..RangeRequest::new(KeyRange::single(KEY)) };
        self.send(0, EtcdRequest::Range(read));
    }

    /// Responds to the read at `revision` with the value written at `value_revision`.
    fn respond_to_get(&mut self, revision: i64, value_revision: i64) {
        let (header, kvs) = (ResponseHeader::at(revision), vec![key_value_at(value_revision)]);
        self.respond(0, EtcdResponse::Range(RangeResponse { header, kvs, more: false, count: 1 }));
    }
}

fn key_value_at(revision: i64) -> Arc<KeyValue> {
    key_value(KEY, &format!("v{revision}"), revision)
}

/// Runs `action` after acknowledged writes of revisions 2, 3 and 4, and returns the violated properties.
fn violations_after(action: impl FnOnce(&mut CheckHarness)) -> Vec<String> {
    let mut harness = CheckHarness::new();
    (2..=4).for_each(|revision| harness.write(revision));
    action(&mut harness);
    harness.violations()
}

#[test]
fn checker_allows_stale_reads_only_if_serializable_and_rejects_wrong_values() {
    let read = |serializable, revision, value_revision| {
        violations_after(|harness| {
            harness.send_get(serializable);
            harness.respond_to_get(revision, value_revision);
        })
    };
    assert_eq!(read(false, 4, 4), NO_VIOLATIONS);
    assert_eq!(read(false, 3, 3), ["linearizability"]);
    assert_eq!(read(false, 4, 3), ["linearizability"]);
    assert_eq!(read(false, 5, 4), ["linearizability"]);
    assert_eq!(read(true, 3, 3), NO_VIOLATIONS);
    assert_eq!(read(true, 3, 2), ["serializable-reads"]);
    let concurrent = violations_after(|harness| {
        harness.send_get(false);
        harness.write(5);
        harness.respond_to_get(4, 4);
    });
    assert_eq!(concurrent, NO_VIOLATIONS);
}

#[test]
fn checker_detects_duplicated_and_lost_writes() {
    assert_eq!(
        violations_after(|harness| harness.commit(&put_mutation(KEY, "v3"))),
        ["linearizability"]
    );
    let uncommitted = violations_after(|harness| {
        harness.send_put(5);
        harness.acknowledge(5);
    });
    assert_eq!(uncommitted, ["no-lost-writes", "linearizability"]);
    let lost = violations_after(|harness| harness.update_member(2, |third| third.become_leader(2)));
    assert_eq!(lost, ["leader-completeness", "no-lost-writes"]);
}

#[test]
fn long_history_with_timed_out_writes_is_fully_checked() {
    let mut harness = CheckHarness::new();
    let last = 5_001;
    for revision in 2..=last {
        harness.send_put(revision);
        let times_out = revision % 3 == 0;
        if times_out {
            harness.record(&ClientHistoryEvent::Ended(revision.cast_unsigned(), None));
        }
        harness.commit(&put_mutation(KEY, &format!("v{revision}")));
        if !times_out {
            harness.acknowledge(revision);
        }
        harness.send_get(false);
        harness.respond_to_get(revision, revision);
    }
    let requests = harness.checks.request_counts();
    assert_eq!((requests.answered + requests.failed, requests.failed), (10_000, 1_667));
    assert_eq!(harness.violations(), NO_VIOLATIONS);
    assert!(
        harness.checks.reached_situations().any(|goal| goal.name() == "timed-out-write-applied")
    );
    // The last write timed out, but a read has seen it.
    harness.send_get(false);
    harness.respond_to_get(last - 1, last - 1);
    assert_eq!(harness.violations(), ["linearizability"]);
}

#[test]
fn lease_may_end_early_only_by_revocation_or_clock_drift() {
    let revoke = |seconds, before: fn(&mut CheckHarness)| {
        violations_after(|harness| {
            harness.send(9, EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: 5, id: 7 }));
            harness.commit(&Mutation::LeaseGrant { id: 7, ttl: 5 });
            let granted = LeaseGrantResponse { id: 7, ttl: 5, ..LeaseGrantResponse::default() };
            harness.respond(9, EtcdResponse::LeaseGrant(granted));
            before(harness);
            harness.checks.advance_to(SimTime::from_secs(seconds));
            harness.commit(&Mutation::LeaseRevoke(7));
        })
    };
    assert_eq!(revoke(5, |_| {}), NO_VIOLATIONS);
    assert_eq!(revoke(4, |_| {}), ["lease-expiry"]);
    assert_eq!(revoke(4, |harness| harness.send(10, EtcdRequest::LeaseRevoke(7))), NO_VIOLATIONS);
    assert_eq!(
        revoke(4, |harness| add_clock_drift(harness, 0, 1_000)),
        ["lease-expiry (clock_drift)"]
    );
    assert_eq!(revoke(4, |harness| add_clock_drift(harness, 0, 999)), ["lease-expiry"]);
    assert_eq!(revoke(4, |harness| add_clock_drift(harness, 2, 1_000)), ["lease-expiry"]);
}

fn add_clock_drift(harness: &mut CheckHarness, index: usize, millis: u64) {
    harness.checks.on_fault(index, prova_wire::FaultKind::ClockDrift);
    harness.update_member(index, |member| member.clock_ahead = Span::millis(millis));
}

fn event(revision: i64) -> Event {
    Event {
        kv: key_value_at(revision),
        prev_kv: (revision > 2).then(|| key_value_at(revision - 1)),
    }
}

/// The properties violated when a watch from revision 2 gets these responses. Revision 5 writes two keys.
fn watch_violations(responses: Vec<Vec<Event>>) -> Vec<String> {
    violations_after(|harness| {
        let puts = [KEY, "/load/other"].map(|key| RequestOp::Put(PutRequest::new(key, "v5")));
        let txn = TxnRequest { success: puts.into(), ..TxnRequest::default() };
        harness.commit(&Mutation::Txn(Arc::new(txn)));
        let all = WatchCreateRequest::new(KeyRange::all());
        harness.record(&ClientHistoryEvent::Watches(WatchCreateRequest {
            start_revision: 2,
            prev_kv: true,
            ..all
        }));
        for events in responses {
            let response = WatchResponse { events, revision: 4, ..WatchResponse::default() };
            harness.record(&ClientHistoryEvent::Heard(Arc::new(response)));
        }
    })
}

#[test]
fn missed_events_are_detected_when_a_watch_is_cancelled() {
    for (delivered, expected) in [(&[2, 3][..], &[][..]), (&[2], &["watch-reliable"])] {
        let violations = violations_after(|harness| {
            let all = WatchCreateRequest::new(KeyRange::all());
            harness.record(&ClientHistoryEvent::Watches(WatchCreateRequest {
                start_revision: 2,
                prev_kv: true,
                ..all
            }));
            let events = delivered.iter().copied().map(event).collect();
            let last = WatchResponse { revision: 3, canceled: true, ..WatchResponse::default() };
            for response in [WatchResponse { events, ..WatchResponse::default() }, last] {
                harness.record(&ClientHistoryEvent::Heard(Arc::new(response)));
            }
        });
        assert_eq!(violations, expected);
    }
}

#[test]
fn checker_detects_violations_of_each_watch_guarantee() {
    let violations = |responses: &[&[i64]]| {
        watch_violations(
            responses
                .iter()
                .map(|revisions| revisions.iter().copied().map(event).collect())
                .collect(),
        )
    };
    assert_eq!(violations(&[&[2, 3], &[4], &[]]), NO_VIOLATIONS);
    assert_eq!(violations(&[&[2, 4, 3]]), ["watch-ordered"]);
    assert_eq!(violations(&[&[2, 3], &[3, 4]]), ["watch-unique"]);
    assert_eq!(violations(&[&[2], &[4]]), ["watch-reliable"]);
    assert_eq!(
        violations(&[&[2], &[]]),
        ["watch-reliable"],
        "a progress notification passes events"
    );
    assert_eq!(violations(&[&[2, 3, 4, 5]]), ["watch-atomic"]);
    assert_eq!(violations(&[&[3, 4]]), ["watch-resumable"]);
    let without_prev_kv = Event { prev_kv: None, ..event(3) };
    assert_eq!(watch_violations(vec![vec![event(2), without_prev_kv]]), ["watch-prev-value"]);
    let invented = Event { kv: key_value(KEY, "never", 2), prev_kv: None };
    assert_eq!(watch_violations(vec![vec![invented]]), ["watch-reliable"]);
}
