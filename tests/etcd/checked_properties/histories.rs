//! Client histories that are wrong in one way each, and a long one that is right.

use prova::kernel::{SimTime, Slot, Span};
use prova::wire::etcd::{
    EtcdRequest, EtcdResponse, Event, KeyRange, LeaseGrantRequest, LeaseGrantResponse, PutResponse,
    RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest, WatchCreate, WatchResponse,
};
use prova::wire::etcd_load_messages::ClientNote;

use super::*;

const KEY: &str = "/load/k";
const NOTHING: [&str; 0] = [];

impl Stage {
    fn note(&mut self, note: &ClientNote) {
        self.checks.on_client_note(note, |_| None);
    }

    fn send(&mut self, id: u64, request: EtcdRequest) {
        self.note(&ClientNote::Sent(id, Slot(0), request));
    }

    fn answer(&mut self, id: u64, response: EtcdResponse) {
        self.note(&ClientNote::Ended(id, Some(Ok(response))));
    }

    /// Sends a put of the value `v2` for revision 2, and so on.
    fn send_put(&mut self, revision: i64) {
        let request = PutRequest::new(KEY, format!("v{revision}"));
        self.send(revision.cast_unsigned(), EtcdRequest::Put(request));
    }

    fn acknowledge(&mut self, revision: i64) {
        let done = PutResponse { header: ResponseHeader::at(revision), prev_kv: None };
        self.answer(revision.cast_unsigned(), EtcdResponse::Put(done));
    }

    fn write(&mut self, revision: i64) {
        self.send_put(revision);
        self.commit(&put(KEY, &format!("v{revision}")));
        self.acknowledge(revision);
    }

    fn send_get(&mut self, serializable: bool) {
        let read = RangeRequest { serializable, ..RangeRequest::new(KeyRange::single(KEY)) };
        self.send(0, EtcdRequest::Range(read));
    }

    /// Answers the read at a revision with the value of another, or of the same.
    fn find(&mut self, revision: i64, of: i64) {
        let (header, kvs) = (ResponseHeader::at(revision), vec![version(of)]);
        self.answer(0, EtcdResponse::Range(RangeResponse { header, kvs, more: false, count: 1 }));
    }
}

fn version(revision: i64) -> Arc<KeyValue> {
    pair(KEY, &format!("v{revision}"), revision)
}

/// What breaks when this follows acknowledged writes of the revisions 2, 3 and 4.
fn after(act: impl FnOnce(&mut Stage)) -> Vec<String> {
    let mut stage = Stage::new();
    (2..=4).for_each(|revision| stage.write(revision));
    act(&mut stage);
    stage.broken()
}

#[test]
fn only_a_serializable_read_may_be_stale_and_none_wrong() {
    let read = |serializable, revision, of| {
        after(|it| {
            it.send_get(serializable);
            it.find(revision, of);
        })
    };
    assert_eq!(read(false, 4, 4), NOTHING);
    assert_eq!(read(false, 3, 3), ["linearizability"]);
    assert_eq!(read(false, 4, 3), ["linearizability"]);
    assert_eq!(read(false, 5, 4), ["linearizability"]);
    assert_eq!(read(true, 3, 3), NOTHING);
    assert_eq!(read(true, 3, 2), ["serializable-reads"]);
    let concurrent = after(|it| {
        it.send_get(false);
        it.write(5);
        it.find(4, 4);
    });
    assert_eq!(concurrent, NOTHING);
}

#[test]
fn a_write_takes_effect_once_and_is_never_lost() {
    assert_eq!(after(|it| it.commit(&put(KEY, "v3"))), ["linearizability"]);
    let uncommitted = after(|it| {
        it.send_put(5);
        it.acknowledge(5);
    });
    assert_eq!(uncommitted, ["no-lost-writes", "linearizability"]);
    let lost = after(|it| it.change(2, |third| third.lead(2)));
    assert_eq!(lost, ["leader-completeness", "no-lost-writes"]);
}

#[test]
fn ten_thousand_operations_with_timed_out_writes_are_checked_to_the_last() {
    let mut stage = Stage::new();
    let last = 5_001;
    for revision in 2..=last {
        stage.send_put(revision);
        let times_out = revision % 3 == 0;
        if times_out {
            stage.note(&ClientNote::Ended(revision.cast_unsigned(), None));
        }
        stage.commit(&put(KEY, &format!("v{revision}")));
        if !times_out {
            stage.acknowledge(revision);
        }
        stage.send_get(false);
        stage.find(revision, revision);
    }
    let requests = stage.checks.requests();
    assert_eq!((requests.answered + requests.failed, requests.failed), (10_000, 1_667));
    assert_eq!(stage.broken(), NOTHING);
    assert!(stage.checks.reached_situations().any(|it| it.name() == "timed-out-write-applied"));
    // The last write timed out, but a read has seen it.
    stage.send_get(false);
    stage.find(last - 1, last - 1);
    assert_eq!(stage.broken(), ["linearizability"]);
}

#[test]
fn a_lease_ends_early_only_on_request_or_by_a_wrong_clock() {
    let revoke = |seconds, before: fn(&mut Stage)| {
        after(|it| {
            it.send(9, EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: 5, id: 7 }));
            it.commit(&Mutation::LeaseGrant { id: 7, ttl: 5 });
            let granted = LeaseGrantResponse { id: 7, ttl: 5, ..LeaseGrantResponse::default() };
            it.answer(9, EtcdResponse::LeaseGrant(granted));
            before(it);
            it.checks.advance_to(SimTime::from_secs(seconds));
            it.commit(&Mutation::LeaseRevoke(7));
        })
    };
    assert_eq!(revoke(5, |_| {}), NOTHING);
    assert_eq!(revoke(4, |_| {}), ["lease-expiry"]);
    assert_eq!(revoke(4, |it| it.send(10, EtcdRequest::LeaseRevoke(7))), NOTHING);
    assert_eq!(revoke(4, |it| drift(it, 0, 1_000)), ["lease-expiry (clock_drift)"]);
    assert_eq!(revoke(4, |it| drift(it, 0, 999)), ["lease-expiry"]);
    assert_eq!(revoke(4, |it| drift(it, 2, 1_000)), ["lease-expiry"]);
}

/// The clock of the member in a place gains so many milliseconds.
fn drift(stage: &mut Stage, place: usize, millis: u64) {
    stage.checks.on_fault(place, "clock_drift");
    stage.change(place, |member| member.clock_ahead = Span::millis(millis));
}

fn event(revision: i64) -> Event {
    Event { kv: version(revision), prev_kv: (revision > 2).then(|| version(revision - 1)) }
}

/// What breaks when a watch from revision 2 gets these responses. Revision 5 writes two keys.
fn watched(responses: Vec<Vec<Event>>) -> Vec<String> {
    after(|it| {
        let puts = [KEY, "/load/other"].map(|key| RequestOp::Put(PutRequest::new(key, "v5")));
        let txn = TxnRequest { success: puts.into(), ..TxnRequest::default() };
        it.commit(&Mutation::Txn(Arc::new(txn)));
        let all = WatchCreate::new(KeyRange::all());
        it.note(&ClientNote::Watches(WatchCreate { start_revision: 2, prev_kv: true, ..all }));
        for events in responses {
            let response = WatchResponse { events, revision: 4, ..WatchResponse::default() };
            it.note(&ClientNote::Heard(Arc::new(response)));
        }
    })
}

#[test]
fn a_watch_that_has_fallen_silent_is_found_when_it_is_cancelled() {
    for (delivered, expected) in [(&[2, 3][..], &[][..]), (&[2], &["watch-reliable"])] {
        let found = after(|it| {
            let all = WatchCreate::new(KeyRange::all());
            it.note(&ClientNote::Watches(WatchCreate { start_revision: 2, prev_kv: true, ..all }));
            let events = delivered.iter().copied().map(event).collect();
            let last = WatchResponse { revision: 3, canceled: true, ..WatchResponse::default() };
            for response in [WatchResponse { events, ..WatchResponse::default() }, last] {
                it.note(&ClientNote::Heard(Arc::new(response)));
            }
        });
        assert_eq!(found, expected);
    }
}

#[test]
fn each_guarantee_of_a_watch_is_checked() {
    let of = |responses: &[&[i64]]| {
        watched(responses.iter().map(|own| own.iter().copied().map(event).collect()).collect())
    };
    assert_eq!(of(&[&[2, 3], &[4], &[]]), NOTHING);
    assert_eq!(of(&[&[2, 4, 3]]), ["watch-ordered"]);
    assert_eq!(of(&[&[2, 3], &[3, 4]]), ["watch-unique"]);
    assert_eq!(of(&[&[2], &[4]]), ["watch-reliable"]);
    assert_eq!(of(&[&[2], &[]]), ["watch-reliable"], "a progress notification passes events");
    assert_eq!(of(&[&[2, 3, 4, 5]]), ["watch-atomic"]);
    assert_eq!(of(&[&[3, 4]]), ["watch-resumable"]);
    let forgetful = Event { prev_kv: None, ..event(3) };
    assert_eq!(watched(vec![vec![event(2), forgetful]]), ["watch-prev-value"]);
    let invented = Event { kv: pair(KEY, "never", 2), prev_kv: None };
    assert_eq!(watched(vec![vec![invented]]), ["watch-reliable"]);
}
