//! Tests the choice of inputs at each test size.

use crate::size::TestSize;

#[test]
fn invalid_test_size_is_rejected() {
    for text in ["", "ful", "FULL", "1", "x", "0x", "-2x", "1.5x", "70000x"] {
        assert!(TestSize::parse(text).is_err_and(|error| error.contains("small, full")), "{text}");
    }
}

#[test]
fn small_sample_is_evenly_spaced_and_full_sample_is_complete() {
    let all: Vec<u8> = (0..9).collect();
    let sample = |size, count| TestSize::parse(size).expect(size).sample(all.clone(), count);
    assert_eq!(sample("small", 3), [1, 4, 7]);
    for (size, count) in [("small", 9), ("small", 10), ("full", 1), ("10x", 1)] {
        assert_eq!(sample(size, count), all, "{size} {count}");
    }
}

#[test]
#[should_panic(expected = "an empty sample")]
fn empty_sample_fails_the_test() {
    TestSize::Small.sample(Vec::<u8>::new(), 3);
}
