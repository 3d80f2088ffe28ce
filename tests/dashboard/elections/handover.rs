//! Tests that the election picture distinguishes a handover from a crash and a timeout.

use prova_kernel::SimTime;

use super::picture_of;
use crate::interventions::Intervened;

#[test]
fn stopped_leader_hands_over_and_crashed_leader_does_not() {
    for (step, is_graceful) in [("stop_member", true), ("crash", false)] {
        let mut intervened = Intervened::open("leader-election");
        intervened.go_to(SimTime::from_secs(10));
        intervened.enter(&format!("do {step}(leader(etcd))"));
        intervened.go_to(SimTime::from_secs(15));
        let rows = picture_of(intervened.run()).rows;
        let has = |words: &str| rows.iter().any(|row| row.sentence.contains(words));
        assert_eq!(has("transfers its leadership"), is_graceful, "{rows:?}");
        assert_eq!(has("stops gracefully"), is_graceful, "{rows:?}");
        assert_eq!(has("crashes"), !is_graceful, "{rows:?}");
    }
}
