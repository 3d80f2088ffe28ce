//! Finds the time from which a replay visibly differs from the original run.
//!
//! Any change shifts the random latencies and may rename pods, so the runs are compared by counts per second.

use crate::api::Object;
use crate::api::well_known_constants::READY;
use crate::kernel::SimTime;
use crate::observe::{FactKind, Observation};

/// The numbers of pods, ready pods, terminating pods and Ready nodes.
type ObjectCounts = [i64; 4];

/// A difference in lost requests is noise until it reaches this fraction of its final value.
const NOISE_DIVISOR: u64 = 20;

/// The state of a run at each whole second.
#[derive(Clone, Debug, Default)]
pub(super) struct History {
    objects: Vec<ObjectCounts>,
    /// The requests that were lost up to the end of each second.
    lost: Vec<u64>,
}

fn counts_of(object: Option<&Object>) -> ObjectCounts {
    let flags = match object {
        Some(Object::Pod(pod)) => [true, pod.is_ready(), pod.metadata.is_terminating(), false],
        Some(Object::Node(node)) => [false, false, false, node.status.conditions.is_true(&READY)],
        Some(_) | None => [false; 4],
    };
    flags.map(i64::from)
}

impl History {
    pub(super) fn of(observation: &Observation, end: SimTime) -> History {
        let (mut facts, mut counts) = (observation.facts.iter().peekable(), [0; 4]);
        let objects = (0..=end.as_secs()).map(SimTime::from_secs).map(|at| {
            while let Some((_, fact)) = facts.next_if(|(_, fact)| fact.at <= at) {
                let FactKind::Changed(change) = &fact.what else { continue };
                let (old, new) = (counts_of(change.old.as_ref()), counts_of(change.new.as_ref()));
                counts = std::array::from_fn(|index| counts[index] + new[index] - old[index]);
            }
            counts
        });
        let lost = observation.request_rate.seconds().scan(0, |total, second| {
            *total += u64::from(second.lost);
            Some(*total)
        });
        History { objects: objects.collect(), lost: lost.collect() }
    }

    /// Returns the time at which this run begins to lose fewer requests than `original`, or else the end. If the
    /// pods or nodes differ then, returns the start of that difference, which is what saves the requests.
    pub(super) fn diverges_at(&self, original: &History) -> SimTime {
        let saved = original.lost.iter().zip(&self.lost);
        let saved: Vec<u64> = saved.map(|(before, after)| before.saturating_sub(*after)).collect();
        let noise = saved.last().map_or(0, |total| total / NOISE_DIVISOR);
        let noisy =
            saved.iter().rposition(|saved| *saved <= noise).filter(|at| at + 1 < saved.len());
        let last = self.objects.len().saturating_sub(1);
        let effect = noisy.map_or(last, |second| last.min(second + 2));
        let differs = |second: &usize| self.objects.get(*second) != original.objects.get(*second);
        let start = (0..=effect).rev().take_while(differs).last().unwrap_or(effect);
        SimTime::from_secs(u64::try_from(start).unwrap_or_default())
    }
}
