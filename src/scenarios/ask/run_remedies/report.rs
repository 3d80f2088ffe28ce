//! The remedies that a search has found, with their commands and measured effects.

use crate::ask::localize;
use crate::kernel::SimTime;
use crate::narration::number_format::{compact_timestamp, format_count};
use crate::runner::Variation;
use crate::ui_texts::ask::RemedyText;
use crate::ui_texts::{Key as _, Lang};

use super::candidates::{Change, start_time, to_variation};
use super::measurement::Measurement;

/// A change that helped in a replay.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Remedy {
    changes: Vec<Change>,
    /// Whether the original run fails and the changed one passes.
    pub passes: bool,
    /// Whether the original run passes and the changed one does not. This can happen if the scenario expects
    /// the outage that the change prevents.
    stops_passing: bool,
    still_fails: bool,
    /// Whether several clients lost requests. The counts below are then sums, unlike those of the diagnosis.
    has_several_clients: bool,
    /// The number of requests that are lost with the change.
    pub lost: u64,
    /// The number of requests that are lost without it.
    pub lost_before: u64,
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
    /// Whether a step is known to cause the problem.
    pub(crate) has_faulty_step: bool,
}

impl Remedy {
    pub(super) fn new(changes: &[Change], before: &Measurement, after: &Measurement) -> Remedy {
        Remedy {
            changes: changes.to_vec(),
            passes: before.has_failed() && after.has_passed(),
            stops_passing: before.has_passed() && !after.has_passed(),
            still_fails: before.has_failed() && !after.has_passed(),
            has_several_clients: before.clients_with_losses > 1,
            lost: after.lost,
            lost_before: before.lost,
        }
    }

    /// The sort key. The better remedy has the smaller one.
    pub(super) fn rank(&self) -> (bool, u64, usize) {
        (!self.passes, self.lost, self.changes.len())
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

    /// Formats each command as one line that includes the time to run it.
    pub fn command_lines(&self, lang: Lang) -> Vec<String> {
        let (at, commands) = self.commands().unwrap_or_default();
        let at = compact_timestamp(lang, at);
        let line =
            |command: String| localize!(lang, RemedyText::Command, at = at, command = command);
        commands.into_iter().map(line).collect()
    }

    /// What the remedy changes.
    pub fn change(&self, lang: Lang) -> String {
        self.changes.iter().map(|change| change.describe(lang)).collect::<Vec<_>>().join("; ")
    }

    /// What the remedy changes, and its measured effect.
    pub fn text(&self, lang: Lang) -> String {
        let key = match (self.passes, self.lost < self.lost_before) {
            (true, false) => RemedyText::Passes,
            (true, true) => RemedyText::PassesWithFewerLost,
            (false, _) => RemedyText::FewerLost,
        };
        let [after, before] = [self.lost, self.lost_before].map(|count| format_count(lang, count));
        let mut effect = localize!(lang, key, after = after, before = before);
        if self.has_several_clients && key != RemedyText::Passes {
            effect = localize!(lang, RemedyText::OfAllClients, effect = effect);
        }
        if self.stops_passing {
            effect = localize!(lang, RemedyText::OtherExpectations, effect = effect);
        } else if self.still_fails {
            effect = localize!(lang, RemedyText::StillFails, effect = effect);
        }
        localize!(lang, RemedyText::Effect, change = self.change(lang), effect = effect)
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
        let remark = localize!(lang, RemedyText::NothingHelps, count = self.tried);
        (self.remedies.is_empty() && self.tried > 0).then(|| match self.has_faulty_step {
            true => localize!(lang, RemedyText::CorrectTheStep, remark = remark),
            false => remark,
        })
    }
}
