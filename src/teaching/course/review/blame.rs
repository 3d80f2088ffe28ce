//! Finds the parts of a journal that hold the mistakes of a failed attempt.

use crate::kernel::OrderedMap;

use super::Effect;
use super::effects::{Finding, Reason, Replay, Replays, Selection};

/// The findings for the parts that make a check fail but hold no mistake themselves.
type Excused = OrderedMap<usize, Finding>;

impl Finding {
    fn excused(effect: Effect, reason: Reason, counterpart: usize) -> Finding {
        Finding { reason: Some(reason), counterpart: Some(counterpart), ..Finding::new(effect) }
    }
}

impl Replays<'_> {
    /// Whether a check holds with `context` and fails if this part is added.
    pub(super) fn breaks_alone(&mut self, part: usize, check: &str, context: Selection) -> bool {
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

    /// The later part that creates again what `part` deletes.
    fn find_replacement(&mut self, part: usize) -> Option<usize> {
        let (start, alone) = (self.get(0)?, self.get(1 << part)?);
        let count = |replay: &Replay, identity: &String| replay.objects.get(identity).copied();
        let deleted = start
            .objects
            .keys()
            .filter(|identity| count(&alone, identity) < count(&start, identity));
        let deleted: Vec<&String> = deleted.collect();
        let restores = |replay: &Replay| {
            deleted.iter().all(|identity| count(replay, identity) >= count(&start, identity))
        };
        if deleted.is_empty() || !restores(&self.whole) {
            return None;
        }
        (part + 1..self.count)
            .find(|later| self.get(1 << part | 1 << later).is_some_and(|both| restores(&both)))
    }

    /// Like `find_culprits`, but a deletion passes the blame to the command that creates the object again,
    /// and a restart to the change that it puts into effect.
    pub(super) fn find_mistakes(
        &mut self,
        check: &str,
        context: Selection,
        excused: &mut Excused,
    ) -> Selection {
        let mut culprits = self.find_culprits(check, context);
        for part in self.members(culprits) {
            let others = culprits & !(1 << part);
            let (effect, reason, counterpart) = if let Some(creation) = self.find_replacement(part)
            {
                let both = context | 1 << part | 1 << creation;
                culprits = others;
                if others != 0 && self.fails(both, check) != Some(true) {
                    continue;
                }
                culprits |= 1 << creation;
                (Effect::Undone, Reason::Replaced, creation)
            } else if let Some(change) = self.members(others).rfind(|other| *other < part)
                && self
                    .get(self.all & !(1 << part))
                    .is_some_and(|without| without.state == self.whole.state)
            {
                culprits = others;
                (Effect::Harmless, Reason::PutsIntoEffect, change)
            } else {
                continue;
            };
            excused.insert(part, Finding::excused(effect, reason, counterpart));
        }
        culprits
    }

    /// The parts that give a failed rule a new rejected change, in order. The verdict names that of the last.
    fn find_rejected_parts(&mut self, check: &str) -> Vec<usize> {
        if !self.whole.rejected_changes.contains_key(check) {
            return Vec::new();
        }
        let changes: Vec<Option<String>> = (0..=self.count)
            .map(|length| self.get((1 << length) - 1)?.rejected_changes.get(check).cloned())
            .collect();
        let is_new =
            |part: &usize| changes[part + 1].is_some() && changes[part + 1] != changes[*part];
        (0..self.count).filter(is_new).collect()
    }

    /// Marks as undone each part that set a rejected value which a later part overwrote, and returns those parts.
    fn excuse_overwritten(&mut self, check: &str, excused: &mut Excused) -> Selection {
        let (parts, mut overwritten) = (self.find_rejected_parts(check), 0);
        for (&part, &later) in parts.iter().zip(parts.iter().skip(1)) {
            let without = self.faithful(self.all & !(1 << part));
            if without.is_some_and(|without| without.state == self.whole.state) {
                excused.insert(part, Finding::excused(Effect::Undone, Reason::Overwritten, later));
                overwritten |= 1 << part;
            }
        }
        overwritten
    }

    /// Names each rejected change at the part that made it. If the fault already fails the rule, leaving out
    /// that part changes no check, and the reference repair overwrites it, so `blame` does not find it.
    pub(super) fn blame_rejected_changes(&mut self, findings: &mut [Finding]) {
        for (check, change) in self.whole.rejected_changes.clone() {
            let Some(part) = self.find_rejected_parts(&check).pop() else { continue };
            let finding = &mut findings[part];
            if finding.has_no_merit() && finding.reason.is_none() {
                (finding.effect, finding.blocks_repair) = (Effect::Harmful, true);
                finding.requirements.extend(self.whole.failed_checks.get(&check).cloned());
            } else if finding.effect != Effect::Partial {
                continue;
            }
            finding.reason.get_or_insert(Reason::Rejected(change));
        }
        for finding in findings {
            if finding.reason == Some(Reason::Overwritten) && finding.lost_requests > 0 {
                finding.effect = Effect::Harmful;
            }
        }
    }

    /// The findings for the parts that make the attempt fail.
    pub(super) fn blame(&mut self) -> OrderedMap<usize, Finding> {
        let (mut blamed, mut excused) = (OrderedMap::<usize, Finding>::new(), Excused::new());
        let reference = 1 << self.count;
        for (check, requirement) in self.whole.failed_checks.clone() {
            let mut culprits = self.find_mistakes(&check, 0, &mut excused);
            // If the fault already breaks the check, attribute the failure to a part that makes even the
            // reference repair fail, such as deleting the policy that had to be corrected.
            let blocks_repair =
                culprits == 0 && self.fails(self.all | reference, &check) == Some(true);
            if blocks_repair {
                culprits = self.find_mistakes(&check, reference, &mut excused);
            }
            culprits &= !self.excuse_overwritten(&check, &mut excused);
            for part in self.members(culprits) {
                let finding = blamed.entry(part).or_insert_with(|| Finding::new(Effect::Harmful));
                finding.requirements.push(requirement.clone());
                finding.blocks_repair |= blocks_repair;
            }
        }
        // The reference repair would overwrite a change that voids a safeguard, so the search above misses it.
        for safeguard in self.whole.void_safeguards.clone() {
            let is_void = |replays: &mut Self, selection| {
                replays
                    .get(selection)
                    .is_some_and(|replay| replay.void_safeguards.contains(&safeguard))
            };
            if self.whole.is_solved() || is_void(self, reference) {
                continue;
            }
            for part in 0..self.count {
                if !is_void(self, 1 << part) && is_void(self, self.all & !(1 << part)) {
                    continue;
                }
                let mut culprit = part;
                if let Some(creation) = self.find_replacement(part) {
                    if !is_void(self, 1 << part | 1 << creation) {
                        continue;
                    }
                    excused
                        .insert(part, Finding::excused(Effect::Undone, Reason::Replaced, creation));
                    culprit = creation;
                }
                let reason = Some(Reason::Voids(safeguard.clone()));
                blamed
                    .entry(culprit)
                    .or_insert(Finding { reason, ..Finding::new(Effect::Harmful) });
            }
        }
        excused.extend(blamed);
        excused
    }
}
