//! Tests of seating, queuing and rejecting requests.

use super::super::authenticate::authenticate;
use super::*;

/// The level on which somebody does this, and what becomes of the call.
fn enter(
    fairness: &mut Fairness,
    call: u64,
    user: &'static str,
    (verb, kind, namespace): (&'static str, Kind, &'static str),
) -> (String, Seat, Admitted) {
    let who = authenticate(&user.into()).expect("a name");
    let asked = Asked { who: Some(&who), verb, kind, subresource: "", namespace };
    let (seat, admitted) = fairness.enter(SimTime::ZERO, call, &asked, 1);
    (fairness.levels[usize::from(seat.level)].name.to_string(), seat, admitted)
}

#[test]
fn callers_belong_to_the_levels_of_a_real_cluster() {
    let mut fairness = Fairness::usual(600);
    let limits: Vec<(&str, u32)> =
        fairness.levels.iter().map(|level| (level.name.as_str(), level.nominal)).collect();
    // As `kubectl get --raw /metrics` of a real server with the default flags shows them.
    for level in [("system", 74), ("leader-election", 25), ("workload-low", 245), ("exempt", 0)] {
        assert!(limits.contains(&level), "{level:?} in {limits:?}");
    }
    let mut check = |user, what, level: &str| {
        assert_eq!(enter(&mut fairness, 0, user, what).0, level, "{user} {what:?}");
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
fn a_flood_waits_and_is_sent_away_while_others_of_its_level_go_on() {
    let mut fairness = Fairness::usual(60);
    let list = ("list", Kind::Pod, "");
    let mut seats = Vec::new();
    let mut away = 0;
    for call in 0..1000 {
        match enter(&mut fairness, call, "system:serviceaccount:a:flood", list) {
            (_, seat, Admitted::Now) => seats.push(seat),
            (_, _, Admitted::Later) => {}
            (_, _, Admitted::No) => away += 1,
        }
    }
    // Six queues of fifty are its hand.
    assert_eq!(seats.len() + 300 + away, 1000);
    let (_, _, admitted) = enter(&mut fairness, 1000, "system:serviceaccount:b:calm", list);
    assert_eq!(admitted, Admitted::Later);
    let turns: Vec<u64> =
        seats.into_iter().flat_map(|seat| fairness.leave(SimTime::ZERO, seat)).collect();
    assert!(turns.contains(&1000), "the calm one has waited for too long");
}

#[test]
fn levels_lend_seats_that_they_do_not_need_and_get_them_back() {
    let mut fairness = Fairness::usual(600);
    let at = SimTime::from_secs;
    let limit = |fairness: &Fairness, name: &str| {
        fairness.levels.iter().find(|level| level.name == name).map_or(0, |level| level.limit)
    };
    let _ = fairness.lend(at(0));
    for call in 0..500 {
        let _ =
            enter(&mut fairness, call, "system:serviceaccount:a:flood", ("list", Kind::Pod, ""));
    }
    assert!(!fairness.lend(at(10)).is_empty());
    let flooded = limit(&fairness, "workload-low");
    assert!(flooded > 245, "{flooded}");
    // Whoever is idle keeps what he never lends.
    assert!(limit(&fairness, "leader-election") >= 25 && limit(&fairness, "system") >= 50);
}
