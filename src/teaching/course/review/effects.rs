//! Finds the effect of each part of a learner's journal by replaying the journal with and without that part.
//! A part is one command, or a group of consecutive commands if the journal is long.
//!
//! The parts that make the attempt fail are found first, and the others are judged without them. Leaving out
//! one part is not enough: if two parts make the same repair or cause the same outage, removing either changes
//! nothing. So each part is also added alone to the smallest journal that achieves the same result.

use crate::kernel::{OrderedMap, OrderedSet};
use crate::solution_rules::run_verdict_rule;

use super::Effect;

/// A bit mask that selects which of the journal's commands (or groups of commands) are replayed.
/// The bit after the last command selects the reference repair, which then follows the commands.
pub(super) type Selection = u32;

/// The maximum number of passes in the search for a smallest journal.
const MAX_PASSES: usize = 3;
/// The noise threshold for lost requests: this many seconds of traffic, and at least this many requests. Any
/// command changes the random latencies, and therefore the recovery time.
const CHANCE: u64 = 2;
/// Two outages are similar if they differ by at most this multiple of the noise threshold.
const SIMILAR_OUTAGE: u64 = 10;

/// The result of one replay.
#[derive(Clone, Debug, Default)]
pub(super) struct Replay {
    /// The requirement of each failed check, by the check's name.
    pub(super) failed_checks: OrderedMap<String, String>,
    pub(super) lost_requests: u64,
    pub(super) requests_per_second: u64,
    /// The commands on pods that the API server rejected. This can happen in a replay because omitting an
    /// earlier command changes the generated pod names.
    pub(super) missed_pods: OrderedSet<String>,
}

impl Replay {
    fn is_solved(&self) -> bool {
        self.failed_checks.is_empty()
    }

    fn holds(&self, check: &str) -> bool {
        // A failure of the run verdict rule is not reported while another check fails, so the rule is known
        // to hold only if every check passes.
        if check == run_verdict_rule::NAME {
            self.is_solved()
        } else {
            !self.failed_checks.contains_key(check)
        }
    }

    /// The checks that fail here and hold in `other`.
    fn broken_since<'r>(
        &'r self,
        other: &'r Replay,
    ) -> impl Iterator<Item = (&'r String, &'r String)> {
        self.failed_checks.iter().filter(|(check, _)| other.holds(check))
    }

    fn is_worse_than(&self, other: &Replay) -> bool {
        self.broken_since(other).next().is_some()
    }

    fn chance(&self) -> u64 {
        CHANCE * self.requests_per_second.max(1)
    }

    /// How many more requests are lost here than in `other`, or 0 if that is within the noise threshold.
    fn cost_since(&self, other: &Replay) -> u64 {
        Some(self.lost_requests.saturating_sub(other.lost_requests))
            .filter(|cost| *cost > self.chance())
            .unwrap_or(0)
    }
}

#[derive(Clone, Debug)]
pub(super) struct Finding {
    pub(super) effect: Effect,
    pub(super) lost_requests: u64,
    /// The requirements that the part breaks, or that still fail after a partial repair.
    pub(super) requirements: Vec<String>,
    /// Whether the command prevents the repair of a requirement that was already failing.
    pub(super) blocks_repair: bool,
    /// Another part that has the same effect as this part.
    pub(super) alternative: Option<usize>,
    /// The part that undoes this part, or that this part undoes.
    pub(super) counterpart: Option<usize>,
}

impl Finding {
    fn new(effect: Effect) -> Finding {
        Finding {
            effect,
            lost_requests: 0,
            requirements: Vec::new(),
            blocks_repair: false,
            alternative: None,
            counterpart: None,
        }
    }

    fn naming<'r>(
        effect: Effect,
        checks: impl Iterator<Item = (&'r String, &'r String)>,
    ) -> Finding {
        Finding {
            requirements: checks.map(|(_, text)| text.clone()).collect(),
            ..Finding::new(effect)
        }
    }

    /// Creates the finding for a command that contributes to `result`.
    fn helping(result: &Replay) -> Finding {
        let effect = if result.is_solved() { Effect::Needed } else { Effect::Partial };
        Finding::naming(effect, result.failed_checks.iter())
    }
}

pub(super) struct Replays<'r> {
    replay: &'r dyn Fn(Selection) -> Result<Replay, String>,
    /// `None` stands for a selection that cannot be replayed.
    known: OrderedMap<Selection, Option<Replay>>,
    count: usize,
    all: Selection,
    pub(super) whole: Replay,
}

impl<'r> Replays<'r> {
    /// Errors: the whole journal cannot be replayed.
    pub(super) fn new(
        count: usize,
        replay: &'r dyn Fn(Selection) -> Result<Replay, String>,
    ) -> Result<Self, String> {
        let all = (1 << count) - 1;
        let whole = replay(all)?;
        Ok(Replays {
            replay,
            known: OrderedMap::from([(all, Some(whole.clone()))]),
            count,
            all,
            whole,
        })
    }

    fn get(&mut self, selection: Selection) -> Option<Replay> {
        let replay = self.replay;
        self.known.entry(selection).or_insert_with(|| replay(selection).ok()).clone()
    }

    /// Replays the selected commands. Returns `None` if one of them refers to a pod that exists only when all
    /// commands are replayed.
    fn faithful(&mut self, selection: Selection) -> Option<Replay> {
        self.get(selection).filter(|replay| replay.missed_pods.is_subset(&self.whole.missed_pods))
    }

    /// Whether a check holds in `other` but fails in `selection`, or either selection cannot be replayed.
    fn may_be_worse(&mut self, selection: Selection, other: Selection) -> bool {
        self.get(selection)
            .zip(self.get(other))
            .is_none_or(|(replay, other)| replay.is_worse_than(&other))
    }

    /// Whether a check holds with `context` and fails if this part is added.
    fn breaks_alone(&mut self, part: usize, check: &str, context: Selection) -> bool {
        self.fails(context, check) == Some(false)
            && self.fails(context | 1 << part, check) == Some(true)
    }

    fn fails(&mut self, selection: Selection, check: &str) -> Option<bool> {
        self.get(selection).map(|replay| replay.failed_checks.contains_key(check))
    }

    /// The members of `parts` whose individual removal makes the check pass. Every replay includes `context`.
    fn find_decisive(&mut self, check: &str, parts: Selection, context: Selection) -> Selection {
        let members = (0..self.count).filter(|part| parts & 1 << part != 0);
        let decisive = members.filter(|part| {
            let without = parts & !(1 << part) | context;
            self.get(without).is_some_and(|replay| replay.holds(check))
                && (self.faithful(without).is_some() || self.breaks_alone(*part, check, context))
        });
        decisive.map(|part| 1 << part).sum()
    }

    /// The parts that make a check fail in the whole journal with `context`.
    fn find_culprits(&mut self, check: &str, context: Selection) -> Selection {
        let mut culprits = self.find_decisive(check, self.all, context);
        if culprits != 0 {
            return culprits;
        }
        // If several parts each break the check, it still fails when any one of them is removed.
        let candidates = (0..self.count).filter(|part| self.breaks_alone(*part, check, context));
        let candidates: Vec<Selection> = candidates.map(|part| 1 << part).collect();
        let rest = self.all & !candidates.iter().sum::<Selection>();
        // Other parts may break the check only in combination, such as a Role and its binding.
        if self.fails(rest | context, check) == Some(true) {
            culprits = self.find_decisive(check, rest, context);
        }
        // Exclude a candidate if one of the remaining parts undoes it.
        let rest = rest & !culprits | context;
        let lasting = candidates.iter().filter(|bit| self.fails(rest | *bit, check) != Some(false));
        match culprits | lasting.sum::<Selection>() {
            0 => candidates.iter().sum(),
            culprits => culprits,
        }
    }

    /// The smallest subset of `parts` that still passes every check that `parts` passes.
    fn smallest(&mut self, parts: Selection) -> Selection {
        let bits = (0..self.count).rev().map(|part| 1 << part).filter(|bit| parts & bit != 0);
        let mut kept = bits.clone().filter(|bit| self.may_be_worse(parts & !bit, parts)).sum();
        if self.may_be_worse(kept, parts) {
            kept = parts;
        }
        for _ in 0..MAX_PASSES {
            let before: Selection = kept;
            for bit in bits.clone().filter(|bit| before & bit != 0) {
                if !self.may_be_worse(kept & !bit, kept) {
                    kept &= !bit;
                }
            }
            if kept == before {
                break;
            }
        }
        kept
    }

    pub(super) fn classify(&mut self) -> Vec<Finding> {
        let (mut broken, mut blocking) = (vec![Vec::new(); self.count], 0);
        for (check, requirement) in self.whole.failed_checks.clone() {
            let (mut culprits, reference) = (self.find_culprits(&check, 0), 1 << self.count);
            // If the fault already breaks the check, attribute the failure to a part that makes even the
            // reference repair fail, such as deleting the policy that had to be corrected.
            if culprits == 0 && self.fails(self.all | reference, &check) == Some(true) {
                culprits = self.find_culprits(&check, reference);
                blocking |= culprits;
            }
            (0..self.count)
                .filter(|part| culprits & 1 << part != 0)
                .for_each(|part| broken[part].push(requirement.clone()));
        }
        let innocent =
            (0..self.count).filter(|part| broken[*part].is_empty()).map(|part| 1 << part).sum();
        let smallest = self.smallest(innocent);
        let finding = |(part, requirements): (usize, Vec<String>)| {
            let without = self.faithful(self.all & !(1 << part));
            let cost = without.as_ref().map_or(0, |without| self.whole.cost_since(without));
            let finding = match requirements[..] {
                [] => self.classify_part(1 << part, smallest, without.as_ref()),
                _ => Finding { requirements, ..Finding::new(Effect::Harmful) },
            };
            Finding {
                lost_requests: if cost > 0 { cost } else { finding.lost_requests },
                blocks_repair: blocking & 1 << part != 0,
                ..finding
            }
        };
        let mut findings: Vec<Finding> = broken.into_iter().enumerate().map(finding).collect();
        self.pair_undone(&mut findings, innocent, smallest);
        self.pair_alternatives(&mut findings, smallest);
        findings
    }

    /// Classifies the part that `bit` selects. `without` is the result of `faithful` for all other parts.
    fn classify_part(
        &mut self,
        bit: Selection,
        smallest: Selection,
        without: Option<&Replay>,
    ) -> Finding {
        let (best, whole) = (self.get(smallest), self.whole.clone());
        let pair = best.zip(self.faithful(smallest ^ bit));
        if smallest & bit != 0 {
            return pair.map_or_else(
                || Finding::new(Effect::Unknown),
                |(best, _)| Finding::helping(&best),
            );
        }
        match (without, pair) {
            // In a failed attempt, a command may have undone only some of the damage. `pair_undone` handles a
            // complete undo.
            (Some(without), _) if without.is_worse_than(&whole) && !whole.is_solved() => {
                Finding::helping(&whole)
            }
            (Some(without), _) if without.is_worse_than(&whole) => Finding::new(Effect::Undoes),
            // Replayed alone, a command that is never undone loses requests until the end of the run. That
            // overstates its cost in the actual journal, so the number is ignored.
            (_, Some((best, added))) if added.is_worse_than(&best) => {
                Finding::naming(Effect::Harmful, added.broken_since(&best))
            }
            (_, Some((best, added))) if added.cost_since(&best) > 0 => {
                Finding { lost_requests: added.cost_since(&best), ..Finding::new(Effect::Harmful) }
            }
            (Some(without), _) if whole.cost_since(without) > 0 => Finding::new(Effect::Harmful),
            (_, Some((best, added))) if best.is_worse_than(&added) => Finding::helping(&added),
            (Some(_), Some(_)) => Finding::new(Effect::Harmless),
            (None, _) | (_, None) => Finding::new(Effect::Unknown),
        }
    }

    /// Pairs each part that temporarily breaks a check with the later part that undoes the damage.
    fn pair_undone(&mut self, findings: &mut [Finding], innocent: Selection, smallest: Selection) {
        let Some(result) = self.get(innocent) else { return };
        for undo in (0..self.count).filter(|part| innocent & 1 << part != 0) {
            let rest = innocent & !(1 << undo);
            let Some(left) = self.get(rest).filter(|left| left.is_worse_than(&result)) else {
                continue;
            };
            for part in (0..undo).rev().filter(|part| innocent & !smallest & 1 << part != 0) {
                let Some(neither) = self.get(rest & !(1 << part)) else { continue };
                let undone = left.broken_since(&neither).filter(|(check, _)| result.holds(check));
                let mut finding = Finding::naming(Effect::Undone, undone);
                let is_certain =
                    self.faithful(rest).and(self.faithful(rest & !(1 << part))).is_some()
                        || left
                            .broken_since(&neither)
                            .any(|(check, _)| self.breaks_alone(part, check, 0));
                if finding.requirements.is_empty() || !is_certain {
                    continue;
                }
                (finding.lost_requests, finding.counterpart) =
                    (findings[part].lost_requests, Some(undo));
                // An undone part stays harmful only if it lost requests. A pause or a cordon that was undone
                // in time did no harm.
                if findings[part].effect == Effect::Harmful && finding.lost_requests > 0 {
                    finding.effect = Effect::Harmful;
                }
                findings[part] = finding;
                if smallest & 1 << undo == 0 {
                    let lost_requests = findings[undo].lost_requests;
                    findings[undo] = Finding {
                        lost_requests,
                        counterpart: Some(part),
                        ..Finding::new(Effect::Undoes)
                    };
                }
            }
        }
    }

    /// Marks parts as interchangeable if either completes the repair with a similar outage. If the outages
    /// differ, the part that loses fewer requests is marked as needed.
    fn pair_alternatives(&mut self, findings: &mut [Finding], smallest: Selection) {
        let Some(best) = self.get(smallest).filter(Replay::is_solved) else { return };
        for part in (0..self.count).filter(|part| smallest & 1 << part != 0) {
            if findings[part].effect != Effect::Needed
                || self.may_be_worse(self.all & !(1 << part), self.all)
            {
                continue;
            }
            for other in 0..self.count {
                let is_candidate = findings[other].effect == Effect::Harmless;
                let swapped =
                    is_candidate.then(|| self.faithful(smallest & !(1 << part) | 1 << other));
                let Some(swapped) = swapped.flatten().filter(Replay::is_solved) else { continue };
                if swapped.lost_requests.abs_diff(best.lost_requests)
                    <= SIMILAR_OUTAGE * best.chance()
                {
                    for (index, alternative) in [(part, other), (other, part)] {
                        (findings[index].effect, findings[index].alternative) =
                            (Effect::Interchangeable, Some(alternative));
                    }
                } else if swapped.lost_requests < best.lost_requests {
                    findings.swap(part, other);
                    break;
                }
            }
        }
    }
}
