//! Equivalent ways to write one object: zero values, nulls, explicit defaults and other units.
//!
//! The second write changes nothing, the third changes one field, and the last may change it back.

use super::samples::{NAME, Sample};
use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let sample = Sample::for_seed(rng);
    let spell = |rng: &mut SplitMix64| -> Vec<_> {
        sample.spellings.iter().filter(|_| rng.sample_one_in(2)).cloned().collect()
    };
    situation.create(sample.kind, NAME, sample.edited(&spell(rng)));
    situation.settle();
    for has_change in [false, true, false] {
        let mut edits = spell(rng);
        edits.extend(has_change.then(|| rng.pick(&sample.changes)));
        sample.write(situation, rng, &edits);
    }
}
