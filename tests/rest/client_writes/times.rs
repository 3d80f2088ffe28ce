//! Tests that timestamps written by a client are preserved when the offset between simulated time and the
//! wall clock changes.

use super::*;
use crate::session::{APPLY, EMPTY};

const YEAR: i64 = 365 * 86_400;

#[test]
fn a_lease_keeps_any_time_and_reapplying_it_after_a_jump_writes_nothing() {
    let mut session = RestSession::new(EMPTY);
    let target = "/apis/coordination.k8s.io/v1/namespaces/default/leases/a?fieldManager=test";
    for day in ["1969-07-20", "1970-01-01", "2026-12-30", "2026-12-31", "2031-05-05", "9999-12-31"]
    {
        let time = format!("{day}T00:00:00.000250Z");
        let lease = json!({"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "spec": {"renewTime": time}});
        session.clients.set_time_offset(YEAR);
        let (_, first) = session.send_as("PATCH", target, (APPLY, &lease));
        session.clients.set_time_offset(YEAR - 600);
        let (_, second) = session.send_as("PATCH", target, (APPLY, &lease));
        assert_eq!(first["spec"]["renewTime"], time, "{first}");
        assert_eq!(second["spec"], first["spec"]);
        let (first, second) = (&first["metadata"], &second["metadata"]);
        assert_eq!(first["resourceVersion"], second["resourceVersion"], "{day}");
        assert_ne!(first["creationTimestamp"], second["creationTimestamp"]);
        assert!(!second.to_string().contains("prova"), "{second}");
    }
    // After subtracting their clock offsets, both timestamps are the same simulated time. Each must still be
    // returned as written.
    for (offset, time) in
        [(YEAR, "2028-01-01T00:10:00.000000Z"), (YEAR - 600, "2028-01-01T00:00:00.000000Z")]
    {
        session.clients.set_time_offset(offset);
        let patched = patch(&mut session, target, &json!({"spec": {"renewTime": time}}));
        assert_eq!(patched["spec"]["renewTime"], time);
    }
    session.assert_replays();
}

#[test]
fn a_condition_keeps_its_time_while_the_kubelet_writes_others() {
    let mut session = RestSession::new(EMPTY);
    session.clients.set_time_offset(YEAR);
    create(&mut session, PODS, &pod("a"));
    session.advance(1);
    let condition =
        json!({"type": "Warm", "status": "True", "lastTransitionTime": "2024-02-29T12:00:00Z"});
    let target = format!("{PODS}/a/status");
    patch(
        &mut session,
        &target,
        &json!([{"op": "add", "path": "/status/conditions/-", "value": condition}]),
    );
    session.advance(20);
    session.clients.set_time_offset(YEAR + 86_400);
    let (_, found) = session.get(&target);
    let conditions = found["status"]["conditions"].as_array().expect("conditions");
    let day = |name: &str| {
        conditions.iter().find(|entry| entry["type"] == name)?["lastTransitionTime"]
            .as_str()?
            .get(..10)
    };
    assert_eq!((day("Warm"), day("PodScheduled")), (Some("2024-02-29"), Some("2027-01-02")));
}

#[test]
fn times_in_a_custom_resource_are_never_shifted() {
    let mut session = RestSession::new(EMPTY);
    session.clients.set_time_offset(YEAR);
    let (lit, cold) = ("2029-03-01T10:00:00.5+02:00", "2029-04-01T00:00:00Z");
    let fields = json!({"lit": {"type": "string", "format": "date-time", "enum": [lit]},
        "cold": {"type": "string", "format": "date-time", "default": cold}});
    create(&mut session, DEFINITIONS, &kiln_definition(&fields, &json!({})));
    create(&mut session, KILNS, &kiln("a", &json!({"lit": lit})));
    session.clients.set_time_offset(YEAR - 600);
    assert_eq!(session.get(&format!("{KILNS}/a")).1["spec"], json!({"lit": lit, "cold": cold}));
}
