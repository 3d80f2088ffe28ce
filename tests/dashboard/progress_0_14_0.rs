//! Opens the lesson positions that release 0.14.0 stored.

use crate::progress_0_9_0::check_positions;

const ANCHORS: &str = include_str!("../compatibility/0.14.0/lesson-anchors.txt");

#[test]
fn every_position_opens_at_the_same_passage() {
    assert_eq!(ANCHORS.split("\n\n").count(), 1 + 22, "a comment, and then each chapter");
    check_positions(ANCHORS);
}
