//! Tests that the election picture counts a member that was added and never started.

use prova_kernel::SimTime;

use super::picture_of;
use crate::interventions::Intervened;

#[test]
fn unstarted_member_counts_in_the_headline_and_the_ballots() {
    let mut intervened = Intervened::open("leader-election");
    intervened.go_to(SimTime::from_secs(10));
    intervened.enter(r#"do etcdctl("member add etcd-4 --peer-urls=https://10.0.0.14:2380")"#);
    intervened.go_to(SimTime::from_secs(15));
    intervened.enter("do crash(leader(etcd))");
    intervened.go_to(SimTime::from_secs(25));

    let picture = picture_of(intervened.run());
    assert!(picture.head.says.contains("2 of 4 members"), "{:?}", picture.head);
    assert!(picture.head.more.contains("etcd-4"), "{:?}", picture.head);
    assert_eq!(picture.seats.iter().map(|seat| seat.ballots.len()).max(), Some(4));
}
