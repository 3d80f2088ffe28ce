//! Records the digests of a run and finds the first point at which two runs diverge.
//!
//! The scenario and seed are enough to replay a run, so no events are stored. A recording holds periodic
//! digests, which locate a divergence.

use serde::{Deserialize, Serialize};

use crate::kernel::{SimTime, Span};

use super::run::Run;

/// The virtual time between two checkpoints of a recording.
pub const CHECKPOINT_EVERY: Span = Span::secs(10);

/// The digest at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The time in nanoseconds.
    pub t_ns: u64,
    /// The number of events delivered so far.
    pub delivered: u64,
    /// The digest.
    pub digest: String,
}

/// The point at which two runs diverge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DigestDivergence {
    /// The last time at which the runs matched, in nanoseconds.
    pub after_ns: u64,
    /// The first time at which they differ, in nanoseconds.
    pub at_ns: u64,
    /// The recorded checkpoint.
    pub recorded: Checkpoint,
    /// The checkpoint from the replay.
    pub found: Checkpoint,
}

/// Runs to the end, taking checkpoints at regular intervals.
pub fn record(run: &mut Run) -> Vec<Checkpoint> {
    let mut checkpoints = Vec::new();
    let end = run.plan().until;
    let mut mark = SimTime::ZERO + CHECKPOINT_EVERY;
    loop {
        let at = mark.min(end);
        run.play_until(at);
        checkpoints.push(checkpoint(run));
        if at == end {
            return checkpoints;
        }
        mark += CHECKPOINT_EVERY;
    }
}

/// Takes a checkpoint at the current time.
pub fn checkpoint(run: &Run) -> Checkpoint {
    Checkpoint {
        t_ns: run.now().as_nanos(),
        delivered: run.sim().delivered(),
        digest: run.sim().digest().to_string(),
    }
}

/// The first difference between a recording and its replay.
pub fn first_difference(recorded: &[Checkpoint], found: &[Checkpoint]) -> Option<DigestDivergence> {
    let mut after_ns = 0;
    for (old, new) in recorded.iter().zip(found) {
        if old != new {
            let (recorded, found) = (old.clone(), new.clone());
            return Some(DigestDivergence { after_ns, at_ns: old.t_ns, recorded, found });
        }
        after_ns = old.t_ns;
    }
    match (recorded.get(found.len()), found.get(recorded.len())) {
        (None, None) => None,
        (old, new) => {
            let last = |list: &[Checkpoint]| list.last().cloned();
            let recorded_end = old.cloned().or_else(|| last(recorded))?;
            let found_end = new.cloned().or_else(|| last(found))?;
            let at_ns = recorded_end.t_ns.max(found_end.t_ns);
            Some(DigestDivergence { after_ns, at_ns, recorded: recorded_end, found: found_end })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_checkpoint(t_ns: u64, digest: &str) -> Checkpoint {
        Checkpoint { t_ns, delivered: t_ns, digest: digest.into() }
    }

    #[test]
    fn first_difference_finds_the_first_mismatched_digest() {
        let left = [new_checkpoint(1, "a"), new_checkpoint(2, "b"), new_checkpoint(3, "c")];
        let right = [new_checkpoint(1, "a"), new_checkpoint(2, "x"), new_checkpoint(3, "y")];
        let found = first_difference(&left, &right).map(|found| (found.after_ns, found.at_ns));
        assert_eq!(found, Some((1, 2)));
        assert_eq!(first_difference(&left, &left), None);
        let shorter = first_difference(&left, &left[..2]).map(|found| found.after_ns);
        assert_eq!(shorter, Some(2));
    }
}
