//! Tests for dispatching, queuing and rejecting requests.

use super::super::auth::authenticate::authenticate;
use super::*;

/// Submits a request and returns its priority level, seat and admission result.
fn admit_test_request(
    fairness: &mut FlowController,
    call: u64,
    user: &'static str,
    verb: &'static str,
    kind: Kind,
    namespace: &'static str,
) -> (String, SeatAssignment, FlowDecision) {
    let identity = authenticate(&user.into()).expect("a name");
    let request =
        RequestDigest { identity: Some(&identity), verb, kind, subresource: "", namespace };
    let (seat, admitted) = fairness.admit(SimTime::ZERO, call, &request, 1);
    (fairness.levels[usize::from(seat.level)].name.to_string(), seat, admitted)
}

#[test]
fn default_schemas_assign_upstream_priority_levels() {
    let mut fairness = FlowController::with_defaults(600);
    let limits: Vec<(&str, u32)> =
        fairness.levels.iter().map(|level| (level.name.as_str(), level.nominal)).collect();
    // The values from `kubectl get --raw /metrics` on a real server with default flags.
    for level in [("system", 74), ("leader-election", 25), ("workload-low", 245), ("exempt", 0)] {
        assert!(limits.contains(&level), "{level:?} in {limits:?}");
    }
    let mut check = |user, (verb, kind, namespace), level: &str| {
        assert_eq!(
            admit_test_request(&mut fairness, 0, user, verb, kind, namespace).0,
            level,
            "{user} {verb} {kind:?}"
        );
    };
    check("system:node:n1", ("update", Kind::Lease, "kube-node-lease"), "node-high");
    check("system:node:n1", ("get", Kind::Secret, "shop"), "system");
    check("system:kube-scheduler", ("update", Kind::Lease, "kube-system"), "leader-election");
    check("system:kube-scheduler", ("create", Kind::Pod, "shop"), "workload-high");
    check("system:serviceaccount:kube-system:dns", ("list", Kind::Pod, ""), "workload-high");
    check("system:serviceaccount:shop:robot", ("list", Kind::Pod, ""), "workload-low");
    check("ayse", ("get", Kind::Pod, "shop"), "global-default");
    check("/O=system:masters/CN=root", ("get", Kind::Pod, "shop"), "exempt");
}

#[test]
fn flooding_flow_does_not_starve_other_flows_in_its_level() {
    let mut fairness = FlowController::with_defaults(60);
    let mut seats = Vec::new();
    let mut rejected = 0;
    for call in 0..1000 {
        match admit_test_request(
            &mut fairness,
            call,
            "system:serviceaccount:a:flood",
            "list",
            Kind::Pod,
            "",
        ) {
            (_, seat, FlowDecision::Execute) => seats.push(seat),
            (_, _, FlowDecision::Queue) => {}
            (_, _, FlowDecision::Reject) => rejected += 1,
        }
    }
    // The flow can use six queues of 50 requests each.
    assert_eq!(seats.len() + 300 + rejected, 1000);
    let (_, _, admitted) = admit_test_request(
        &mut fairness,
        1000,
        "system:serviceaccount:b:calm",
        "list",
        Kind::Pod,
        "",
    );
    assert_eq!(admitted, FlowDecision::Queue);
    let dispatched: Vec<u64> =
        seats.into_iter().flat_map(|seat| fairness.release(SimTime::ZERO, seat)).collect();
    assert!(dispatched.contains(&1000), "the calm one has waited for too long");
}

#[test]
fn busy_level_borrows_only_lendable_seats() {
    let mut fairness = FlowController::with_defaults(600);
    let at = SimTime::from_secs;
    let limit = |fairness: &FlowController, name: &str| {
        fairness.levels.iter().find(|level| level.name == name).map_or(0, |level| level.limit)
    };
    let _ = fairness.adjust_borrowing(at(0));
    for call in 0..500 {
        let _ = admit_test_request(
            &mut fairness,
            call,
            "system:serviceaccount:a:flood",
            "list",
            Kind::Pod,
            "",
        );
    }
    assert!(!fairness.adjust_borrowing(at(10)).is_empty());
    let flooded = limit(&fairness, "workload-low");
    assert!(flooded > 245, "{flooded}");
    // Idle levels keep their non-lendable seats.
    assert!(limit(&fairness, "leader-election") >= 25 && limit(&fairness, "system") >= 50);
}
