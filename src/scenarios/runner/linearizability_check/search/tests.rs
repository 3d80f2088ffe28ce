//! Tests the search against brute force, and on histories too large for brute force.

use crate::kernel::{OrderedSet, Purpose, Slot, Stream};

use super::*;

const VALUES: [RegisterValue<'static>; 4] = [None, Some("a"), Some("b"), Some("c")];

fn write_operation(value: &str, began: u64, ended: Option<u64>) -> KeyOperation<'_> {
    KeyOperation { command: "put", writes: true, value: Some(value), began, ended }
}

fn read_operation(value: &str, began: u64, ended: u64) -> KeyOperation<'_> {
    KeyOperation { command: "get", writes: false, value: Some(value), began, ended: Some(ended) }
}

fn impossible_read_end(calls: &[KeyOperation<'_>]) -> Option<u64> {
    first_impossible_read(calls).and_then(|read| read.ended)
}

/// The reference implementation: tries every order consistent with the start and end times.
fn has_linearization(calls: &[KeyOperation<'_>]) -> bool {
    let mut tried = OrderedSet::new();
    let mut states: Vec<(u32, RegisterValue<'_>)> = vec![(0, None)];
    while let Some((done, value)) = states.pop() {
        let open = || calls.iter().enumerate().filter(|(index, _)| done >> index & 1 == 0);
        let Some(deadline) = open().filter_map(|(_, call)| call.ended).min() else { return true };
        for (index, call) in open().filter(|(_, call)| call.began < deadline) {
            let next = (done | 1 << index, call.value);
            if (call.writes || call.value == value) && tried.insert(next) {
                states.push(next);
            }
        }
    }
    false
}

/// The earliest end time at which the history stops being linearizable.
fn brute_force_violation(calls: &[KeyOperation<'_>]) -> Option<u64> {
    let fails_at = |end: &u64| {
        let so_far = calls.iter().filter(|call| call.writes || call.ended <= Some(*end));
        !has_linearization(&so_far.copied().collect::<Vec<_>>())
    };
    calls.iter().filter(|call| !call.writes).filter_map(|call| call.ended).filter(fails_at).min()
}

/// Generates up to 12 calls on a few values, from nearly sequential to fully concurrent. Some start
/// simultaneously.
fn random_history(seed: u64) -> Vec<KeyOperation<'static>> {
    let mut rng = Stream::new(seed, Slot(0), Purpose::named("history"));
    let (values, longest) = (2 + rng.index(3), rng.between(1, 16));
    let call = |index: u64| {
        let (writes, began) = (rng.below(5) < 3, rng.below(16));
        let ended = (began + rng.below(longest)) * 16 + index + 2;
        let fails = writes && rng.below(5) < 2;
        KeyOperation {
            command: "",
            writes,
            value: VALUES[rng.index(values)],
            began: began * 16 + 1,
            ended: (!fails).then_some(ended),
        }
    };
    (0..=seed % 12).map(call).collect()
}

#[test]
fn search_matches_brute_force() {
    let mut impossible = 0;
    for seed in 0..60_000 {
        let calls = random_history(seed);
        let found = impossible_read_end(&calls);
        assert_eq!(found, brute_force_violation(&calls), "seed {seed}: {calls:#?}");
        impossible += u32::from(found.is_some());
    }
    assert!((10_000..50_000).contains(&impossible), "both answers are common: {impossible}");
}

#[test]
fn each_failed_write_takes_effect_at_most_once() {
    for distinct in [2, 7, 400] {
        let values: Vec<String> = (0..400).map(|number| (number % distinct).to_string()).collect();
        let mut calls = vec![write_operation("old", 1, Some(2))];
        calls.extend(values.iter().zip(3..).map(|(value, at)| write_operation(value, at, None)));
        let reads = values.iter().rev().zip((1_000..).step_by(2));
        calls.extend(reads.map(|(value, at)| read_operation(value, at, at + 1)));
        assert_eq!(impossible_read_end(&calls), None);
        calls.push(read_operation("1", 5_000, 5_001));
        assert_eq!(impossible_read_end(&calls), Some(5_001), "every 1 is used up");
    }
}

#[test]
fn stale_read_is_detected_despite_many_failed_writes() {
    let values: Vec<String> = (0..1_000).map(|number| number.to_string()).collect();
    let mut calls =
        vec![write_operation("old", 1, Some(2)), write_operation("new", 2_000, Some(2_001))];
    calls.extend(values.iter().zip(3..).map(|(value, at)| write_operation(value, at, None)));
    calls.push(read_operation("old", 2_002, 2_003));
    assert_eq!(impossible_read_end(&calls), Some(2_003));
}

#[test]
fn search_handles_many_concurrent_calls() {
    for distinct in [3, 60] {
        let values: Vec<String> = (0..60).map(|number| (number % distinct).to_string()).collect();
        let mut calls = Vec::new();
        for (value, at) in values.iter().zip(0..) {
            calls.push(write_operation(value, 1 + at, Some(2_000 + at * 7 % 60 * 2)));
            calls.push(write_operation(value, 100 + at, None));
            calls.push(read_operation(value, 200 + at, 2_001 + at * 2));
        }
        assert_eq!(impossible_read_end(&calls), None);
        calls.push(read_operation("never written", 3_000, 3_001));
        assert_eq!(impossible_read_end(&calls), Some(3_001));
    }
}

/// Generates 600 calls to a correct register, up to 12 at once. Half of the writes fail and take effect later
/// or never.
fn register_history(seed: u64, values: &[String]) -> Vec<KeyOperation<'_>> {
    let mut rng = Stream::new(seed, Slot(0), Purpose::named("register"));
    let timed = |index: u64| {
        let (writes, began, duration) = (rng.below(2) == 0, index * 10, rng.between(1, 12) * 10);
        let fails = writes && rng.below(2) == 0;
        let effect = began + rng.below(if fails { 3_000 } else { duration });
        let value = Some(values[rng.index(values.len())].as_str());
        let ended = (!fails).then_some(began + duration + 5);
        (effect, KeyOperation { command: "", writes, value, began, ended })
    };
    let mut calls: Vec<(u64, KeyOperation<'_>)> = (1..=600).map(timed).collect();
    calls.sort_by_key(|(effect, _)| *effect);
    let mut stored = None;
    for (_, call) in &mut calls {
        if call.writes { stored = call.value } else { call.value = stored }
    }
    calls.into_iter().map(|(_, call)| call).collect()
}

#[test]
fn long_valid_history_passes_and_read_of_unwritten_value_fails() {
    for (seed, distinct) in [2, 3, 5, 10, 20, 40, 100, 1_000].into_iter().enumerate() {
        let values: Vec<String> = (0..distinct).map(|number| number.to_string()).collect();
        let mut calls = register_history(seed as u64, &values);
        assert_eq!(impossible_read_end(&calls), None, "{distinct} values");
        calls.push(read_operation("never written", 9_000, 9_001));
        assert_eq!(impossible_read_end(&calls), Some(9_001), "{distinct} values");
    }
}
