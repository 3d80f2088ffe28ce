//! The remedies that a search has found, with their commands and measured effects.

use crate::ask::localize;
use crate::ask::survey::workload_name;
use crate::kernel::SimTime;
use crate::narration::number_format::{compact_timestamp, format_count};
use crate::runner::Variation;
use crate::ui_texts::ask::RemedyText;
use crate::ui_texts::{Key as _, Lang};

use super::candidates::{Change, start_time, to_variation};
use super::measurement::Measurement;
use super::scope::Scope;

/// A change that helped in a replay.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Remedy {
    changes: Vec<Change>,
    /// Whether the original run fails and the changed one passes.
    pub passes: bool,
    /// Whether the run passes, or nothing is left of the subject's problems.
    pub(super) suffices: bool,
    /// The name of the subject, if it fails only without the change.
    repaired: Option<String>,
    /// Whether the original run fails, and the changed one does not pass either.
    pub still_fails: bool,
    /// Whether several clients lost requests. `lost` and `lost_before` are then sums.
    has_several_clients: bool,
    /// The number of lost requests that concern the subject, with the change.
    pub(super) lost_in_scope: u64,
    /// If the subject is a client, the number of requests that it loses without the change.
    client_lost_before: Option<u64>,
    /// The number of requests that all clients lose with the change.
    pub lost: u64,
    /// The number of requests that they lose without it.
    pub lost_before: u64,
    /// The time from which the changed run visibly differs from the original.
    pub diverges_at: SimTime,
}

/// The result of a search for remedies.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Remedies {
    /// The changes that help, the best first.
    pub remedies: Vec<Remedy>,
    /// The number of changes that were replayed.
    pub tried: usize,
    /// Whether the search stopped at the event limit.
    pub is_limited: bool,
    /// Whether the changes had to improve one client or object, and not the whole run.
    pub(super) has_subject: bool,
    /// Whether the unchanged run fails.
    pub(super) has_failed: bool,
}

impl Remedy {
    pub(super) fn new(
        changes: &[Change],
        scope: &Scope,
        before: &Measurement,
        after: &Measurement,
    ) -> Remedy {
        let passes = before.has_failed() && after.has_passed();
        let is_repaired = before.has_failed_object && !after.has_failed_object;
        Remedy {
            changes: changes.to_vec(),
            passes,
            suffices: passes || after.is_subject_well(),
            repaired: scope.object().filter(|_| is_repaired).map(workload_name),
            lost_in_scope: after.lost_in_scope,
            client_lost_before: matches!(scope, Scope::Client(_)).then_some(before.lost_in_scope),
            still_fails: before.has_failed() && !after.has_passed(),
            has_several_clients: before.clients_with_losses > 1,
            lost: after.lost,
            lost_before: before.lost,
            diverges_at: after.history.diverges_at(&before.history),
        }
    }

    /// The sort key. The better remedy has the smaller one.
    pub(super) fn rank(&self) -> (bool, bool, u64, usize) {
        (!self.passes, !self.suffices, self.lost_in_scope, self.changes.len())
    }

    /// Returns the replayed change as a variation, with which the run can be forked.
    pub fn variation(&self) -> Variation {
        to_variation(&self.changes)
    }

    /// The value for `--set`, if the remedy changes a setting.
    pub fn assignment(&self) -> Option<&str> {
        self.changes.iter().find_map(Change::assignment)
    }

    /// The kubectl commands, and the time of the first. Each further one follows a millisecond later.
    pub fn commands(&self) -> Option<(SimTime, Vec<String>)> {
        let arguments = self.changes.iter().filter_map(Change::kubectl_arguments);
        let commands = arguments.map(|arguments| format!("kubectl {arguments}"));
        Some((start_time(&self.changes)?, commands.collect()))
    }

    /// The commands as entries of a scenario's `steps`.
    pub fn scenario_steps(&self) -> Vec<String> {
        let steps = self.variation().added.into_iter();
        steps
            .map(|(at, step)| format!("(at: \"{}\", do: {})", at.since(SimTime::ZERO), step.words))
            .collect()
    }

    /// The lines that apply the remedy: its `--set` flag, or each command with the time to run it.
    pub fn command_lines(&self, lang: Lang) -> Vec<String> {
        if let Some(assignment) = self.assignment() {
            return vec![format!("--set {assignment}")];
        }
        let (at, commands) = self.commands().unwrap_or_default();
        let at = compact_timestamp(lang, at);
        let line =
            |command: String| localize!(lang, RemedyText::Command, at = at, command = command);
        commands.into_iter().map(line).collect()
    }

    /// What the remedy changes, in words.
    pub fn change(&self, lang: Lang) -> String {
        self.changes.iter().map(|change| change.describe(lang)).collect::<Vec<_>>().join("; ")
    }

    /// The measured effect of the change.
    pub fn effect(&self, lang: Lang) -> String {
        let client_before = self.client_lost_before.filter(|_| self.has_several_clients);
        let (after, before) = client_before
            .map_or((self.lost, self.lost_before), |before| (self.lost_in_scope, before));
        let key = match (self.passes, after < before) {
            (true, false) => RemedyText::Passes,
            (true, true) => RemedyText::PassesWithFewerLost,
            (false, false) => RemedyText::Repairs,
            (false, true) => RemedyText::FewerLost,
        };
        let count = |count| format_count(lang, count);
        let object = self.repaired.as_deref().unwrap_or_default();
        let mut effect =
            localize!(lang, key, after = count(after), before = count(before), object = object);
        if self.has_several_clients && after < before {
            let key = if client_before.is_some() {
                RemedyText::WithTotal
            } else {
                RemedyText::OfAllClients
            };
            let (after, before) = (count(self.lost), count(self.lost_before));
            effect = localize!(lang, key, effect = effect, after = after, before = before);
        }
        if self.still_fails {
            effect = localize!(lang, RemedyText::StillFails, effect = effect);
        }
        effect
    }

    /// What the remedy changes, and its measured effect.
    pub fn text(&self, lang: Lang) -> String {
        localize!(lang, RemedyText::Effect, change = self.change(lang), effect = self.effect(lang))
    }
}

impl Remedies {
    /// The heading, or `None` if there is nothing to report.
    pub fn heading(&self, lang: Lang) -> Option<&'static str> {
        (self.tried > 0 || self.is_limited).then(|| RemedyText::Helped.text(lang))
    }

    /// Says why the list is empty or may be incomplete.
    pub fn remark(&self, lang: Lang) -> Option<String> {
        if self.is_limited {
            return Some(RemedyText::SearchLimited.text(lang).to_owned());
        }
        let key = match (self.has_subject, self.has_failed) {
            (true, _) => RemedyText::NothingSolves,
            (false, true) => RemedyText::NothingHelps,
            (false, false) => RemedyText::NothingSaves,
        };
        (self.remedies.is_empty() && self.tried > 0)
            .then(|| localize!(lang, key, count = self.tried))
    }
}
