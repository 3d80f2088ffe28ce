//! Finds the effect of each part of a learner's journal by replaying the journal with and without that part.
//! A part is one command, or a group of consecutive commands if the journal is long.
//!
//! Leaving out one part is not enough: if two parts make the same repair or cause the same outage, removing
//! either changes nothing. So each part is also added alone to the smallest journal that achieves the same
//! result.

use crate::kernel::{OrderedMap, OrderedSet};

use super::Effect;

/// A bit mask that selects which of the journal's commands (or groups of commands) are replayed.
pub(super) type Selection = u32;

/// The maximum number of passes in the search for a smallest journal.
const MAX_PASSES: usize = 3;

/// The result of one replay.
#[derive(Clone, Debug, Default)]
pub(super) struct Replay {
    pub(super) failed_checks: OrderedSet<String>,
    pub(super) lost_requests: u64,
    /// The commands on pods that the API server rejected. This can happen in a replay because omitting an
    /// earlier command changes the generated pod names.
    pub(super) missed_pods: OrderedSet<String>,
}

impl Replay {
    fn is_worse_than(&self, other: &Replay) -> bool {
        !self.failed_checks.is_subset(&other.failed_checks)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Finding {
    pub(super) effect: Effect,
    pub(super) lost_requests: u64,
    /// Another part that has the same effect as this part.
    pub(super) alternative: Option<usize>,
}

pub(super) struct Replays<'r> {
    replay: &'r dyn Fn(Selection) -> Result<Replay, String>,
    known: OrderedMap<Selection, Replay>,
    count: usize,
}

impl<'r> Replays<'r> {
    pub(super) fn new(
        count: usize,
        replay: &'r dyn Fn(Selection) -> Result<Replay, String>,
    ) -> Self {
        Replays { replay, known: OrderedMap::new(), count }
    }

    fn get(&mut self, selection: Selection) -> Result<Replay, String> {
        if let Some(known) = self.known.get(&selection) {
            return Ok(known.clone());
        }
        let replay = (self.replay)(selection)?;
        self.known.insert(selection, replay.clone());
        Ok(replay)
    }

    pub(super) fn whole(&mut self) -> Result<Replay, String> {
        self.without(0)
    }

    fn without(&mut self, parts: Selection) -> Result<Replay, String> {
        self.get(((1 << self.count) - 1) & !parts)
    }

    fn smallest(&mut self) -> Result<Selection, String> {
        let (whole, mut kept) = (self.whole()?, 0);
        for part in 0..self.count {
            kept |= Selection::from(self.without(1 << part)?.is_worse_than(&whole)) << part;
        }
        if self.get(kept)?.is_worse_than(&whole) {
            kept = (1 << self.count) - 1;
        }
        for _ in 0..MAX_PASSES {
            let before = kept;
            for bit in (0..self.count).rev().map(|part| 1 << part).filter(|bit| before & bit != 0) {
                if !self.get(kept & !bit)?.is_worse_than(&self.get(kept)?) {
                    kept &= !bit;
                }
            }
            if kept == before {
                break;
            }
        }
        Ok(kept)
    }

    pub(super) fn classify(&mut self) -> Result<Vec<Finding>, String> {
        let smallest = self.smallest()?;
        let findings = (0..self.count).map(|part| self.classify_part(1 << part, smallest));
        let mut findings = findings.collect::<Result<Vec<_>, _>>()?;
        let (whole, best) = (self.whole()?, self.get(smallest)?);
        for part in 0..self.count {
            if findings[part].effect != Effect::Needed
                || self.without(1 << part)?.is_worse_than(&whole)
            {
                continue;
            }
            for other in (0..self.count).filter(|other| smallest & 1 << other == 0) {
                if findings[other].effect == Effect::Harmless
                    && !self.get(smallest & !(1 << part) | 1 << other)?.is_worse_than(&best)
                {
                    for (index, alternative) in [(part, other), (other, part)] {
                        (findings[index].effect, findings[index].alternative) =
                            (Effect::Interchangeable, Some(alternative));
                    }
                }
            }
        }
        Ok(findings)
    }

    fn classify_part(&mut self, bit: Selection, smallest: Selection) -> Result<Finding, String> {
        let (whole, without) = (self.whole()?, self.without(bit)?);
        let (best, toggled) = (self.get(smallest)?, self.get(smallest ^ bit)?);
        let is_comparable = |replay: &Replay| replay.missed_pods.is_subset(&whole.missed_pods);
        let is_in_smallest = smallest & bit != 0;
        let cost = is_comparable(&without)
            .then(|| whole.lost_requests.saturating_sub(without.lost_requests));
        let cost_alone = (!is_in_smallest && is_comparable(&toggled))
            .then(|| toggled.lost_requests.saturating_sub(best.lost_requests));
        let is_harmful = cost.is_some_and(|cost| cost > 0 || whole.is_worse_than(&without))
            || cost_alone.is_some_and(|cost| cost > 0 || toggled.is_worse_than(&best));
        let effect = match () {
            () if is_in_smallest && is_comparable(&toggled) => Effect::Needed,
            () if is_in_smallest => Effect::Unknown,
            () if cost.is_some() && without.is_worse_than(&whole) => Effect::Undoes,
            () if is_harmful => Effect::Harmful,
            // If a later command undid this repair, its benefit is visible only when it is replayed alone.
            () if cost_alone.is_some() && best.is_worse_than(&toggled) => Effect::Needed,
            () if cost.is_none() && cost_alone.is_none() => Effect::Unknown,
            () => Effect::Harmless,
        };
        // Replayed alone, a command that is never undone loses requests until the end of the run. That
        // overstates its cost in the actual journal, so the number is ignored.
        let cost_alone =
            cost_alone.filter(|_| effect == Effect::Harmful && !toggled.is_worse_than(&best));
        let lost_requests = cost.filter(|cost| *cost > 0).or(cost_alone).unwrap_or(0);
        Ok(Finding { effect, lost_requests, alternative: None })
    }
}
