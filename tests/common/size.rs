//! The size of the random and exhaustive tests; see `book/manual/contributing.md`.
//!
//! Test programs declare this module `pub`, because each uses only a part of it.
//!
//! `PROVA_TEST_SIZE` is `small` (the default) or `full`. Both sizes run all unit, regression and compatibility
//! tests, and check every scenario's expectations and digest, the golden files, and the outputs and numbers in the
//! manual and the book. The small size samples the exercises, the book's claims, the dashboard's runs, the checks of
//! determinism and the differential test. It runs scenarios with 2 other seeds instead of 20, and draws fewer random
//! cases. It skips the event counts of the largest runs and of dumps.

use std::collections::BTreeMap;
use std::num::NonZeroU16;

use proptest::test_runner::{Config, RngSeed};

/// A value of `PROVA_TEST_SIZE`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TestSize {
    Small,
    /// Exhaustive tests use every input. Random tests multiply their number of cases by this factor.
    Full(NonZeroU16),
}

impl TestSize {
    pub fn parse(text: &str) -> Result<TestSize, String> {
        match text {
            "small" => Ok(TestSize::Small),
            "full" => Ok(TestSize::Full(NonZeroU16::MIN)),
            _ => {
                let factor = text.strip_suffix('x').and_then(|number| number.parse().ok());
                factor.map(TestSize::Full).ok_or_else(|| {
                    format!("PROVA_TEST_SIZE is {text:?}; use small, full or a multiple like 10x")
                })
            }
        }
    }

    fn current() -> TestSize {
        let size = variable("PROVA_TEST_SIZE").map(|text| TestSize::parse(&text));
        size.unwrap_or(Ok(TestSize::Small)).unwrap_or_else(|error| panic!("{error}"))
    }

    /// All items at the full size, or else `count` evenly spaced ones.
    pub fn sample<T>(self, items: Vec<T>, count: usize) -> Vec<T> {
        let total = items.len();
        assert!(total > 0 && count > 0, "an empty sample tests nothing");
        if self != TestSize::Small {
            return items;
        }
        let middles: Vec<usize> =
            (0..count).map(|part| (2 * part + 1) * total / (2 * count)).collect();
        let chosen = items.into_iter().enumerate().filter(|(index, _)| middles.contains(index));
        chosen.map(|(_, item)| item).collect()
    }
}

fn variable(name: &str) -> Option<String> {
    std::env::var_os(name).map(|value| value.to_string_lossy().into_owned())
}

pub fn is_full() -> bool {
    TestSize::current() != TestSize::Small
}

/// The number of cases or seeds of a random test.
pub fn cases(small: u32, full: u32) -> u64 {
    assert!((1..=full).contains(&small), "{small} is not a sample of {full} cases");
    match TestSize::current() {
        TestSize::Small => u64::from(small),
        TestSize::Full(factor) => u64::from(full) * u64::from(factor.get()),
    }
}

/// The value of `PROVA_SEED`, or 1.
pub fn seed() -> u64 {
    variable("PROVA_SEED").map_or(1, |text| {
        text.parse().unwrap_or_else(|_| panic!("PROVA_SEED is {text:?}; use a whole number"))
    })
}

/// The proptest configuration. The small size always runs the same cases. The full size generates new cases
/// unless `PROVA_SEED` is set.
pub fn proptest_config(small: u32, full: u32) -> Config {
    let is_random = is_full() && variable("PROVA_SEED").is_none();
    Config {
        cases: u32::try_from(cases(small, full)).unwrap_or(u32::MAX),
        rng_seed: if is_random { RngSeed::Random } else { RngSeed::Fixed(seed()) },
        ..Config::default()
    }
}

/// The inputs of an exhaustive test: all, or `count` at the small size.
pub fn sample<T>(items: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    TestSize::current().sample(items.into_iter().collect(), count)
}

/// Like [`sample`], with `count` inputs of each kind.
pub fn sample_by_kind<T, K: Ord>(
    items: impl IntoIterator<Item = T>,
    count: usize,
    kind: impl Fn(&T) -> K,
) -> Vec<T> {
    let mut groups = BTreeMap::<K, Vec<T>>::new();
    for item in items {
        groups.entry(kind(&item)).or_default().push(item);
    }
    assert!(!groups.is_empty(), "an empty sample tests nothing");
    groups.into_values().flat_map(|group| sample(group, count)).collect()
}

/// The ids of all exercises. At the small test size, returns only one exercise for each combination of
/// submission type and grading method.
pub fn sampled_exercise_ids() -> Vec<&'static str> {
    sample_by_kind(prova_course::embedded_assets::exercise_ids(), 1, |id| {
        let loaded = prova_course::localized_exercise(id, prova_ui_texts::Lang::Tr);
        let exercise = loaded.and_then(|loaded| loaded.value).expect(id);
        let features =
            [exercise.incident.is_some(), exercise.shrink_to.is_some(), exercise.files.is_empty()];
        (format!("{:?} {:?}", exercise.kind, exercise.program), features)
    })
}
