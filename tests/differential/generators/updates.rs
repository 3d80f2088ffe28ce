//! Generates updates that follow a create, to test how the defaults set by one write affect the next write.

use super::samples::{NAME, Sample};
use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let sample = Sample::for_seed(rng);
    situation.create(sample.kind, NAME, sample.object.clone());
    situation.settle();
    for _ in 0..3 {
        let changes = [rng.pick(&sample.changes), rng.pick(&sample.changes)];
        sample.write(situation, rng, &changes);
    }
}
