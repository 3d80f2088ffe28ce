//! Renders a branch of a session as a scenario that replays to the same digest, and that opens as the same session.

use serde_json::Value;

use crate::kernel::SimTime;
use crate::scenario::insert_source_entry::{append_list_entries, field_span, with_field};

use super::Session;
use super::saved::{BranchNotes, MARKER};

/// Formats a time as the value of a scenario's `until` or `clock`.
pub fn format_time_field(time: SimTime) -> String {
    format!("\"{}\"", time.since(SimTime::ZERO))
}

/// Gives each version of a kubeconfig the `users` of the last one, so that a token which was deleted is not saved.
/// An earlier version that kubectl did not write, as JSON, is left out.
fn with_latest_users(versions: &[(SimTime, String)]) -> Vec<(u64, String)> {
    let Some(((last_at, last), earlier)) = versions.split_last() else { return Vec::new() };
    let parse = |text: &str| serde_json::from_str::<Value>(text).ok().filter(Value::is_object);
    let users = parse(last).map(|config| config["users"].clone());

    let mut saved = Vec::new();
    for (at, text) in earlier {
        let Some((mut config, users)) = parse(text).zip(users.as_ref()) else { continue };
        if config["users"] == *users {
            saved.push((at.as_nanos(), text.clone()));
        } else {
            config["users"] = users.clone();
            saved.push((at.as_nanos(), config.to_string()));
        }
    }
    saved.push((last_at.as_nanos(), last.clone()));
    saved
}

/// The methods with a `number` are about that branch, which must exist.
impl Session {
    /// The time at which the text ends.
    pub fn end_of(&self, number: usize) -> SimTime {
        let timeline = &self.branches[number].timeline;
        let reached = timeline.frontier().at.max(timeline.actions().latest_time());
        self.scenario_end.map_or(timeline.end(), |end| end.max(reached))
    }

    /// The time at which the text continues when it is opened again.
    pub fn clock_of(&self, number: usize) -> SimTime {
        let timeline = &self.branches[number].timeline;
        if number == self.current && self.is_marked(number) {
            timeline.cursor().at
        } else if self.scenario_end.is_some() {
            timeline.frontier().at
        } else {
            timeline.end()
        }
    }

    /// What the text holds besides the source, the actions and those two times. A host that updates a file in place
    /// renders it again when this changes.
    pub fn notes_of(&self, number: usize) -> BranchNotes {
        let branch = &self.branches[number];
        let scenario_end = self.scenario_end.filter(|end| *end < self.end_of(number));
        let bookmarks = branch.timeline.user_bookmarks.iter();
        BranchNotes {
            has_fixed_end: self.scenario_end.is_none(),
            scenario_end: scenario_end.map(SimTime::as_nanos),
            bookmarks: bookmarks.map(|(name, at)| (name.clone(), at.as_nanos())).collect(),
            kubeconfigs: with_latest_users(branch.own_kubeconfigs()),
        }
    }

    /// Whether the text has a part of the user's. Otherwise it is a plain scenario.
    fn is_marked(&self, number: usize) -> bool {
        let branch = &self.branches[number];
        self.scenario_end.is_some()
            || number == self.current && self.has_side_changes
            || !branch.timeline.actions().is_empty()
            || !branch.timeline.user_bookmarks.is_empty()
            || !branch.own_kubeconfigs().is_empty()
    }

    /// The scenario for the file [`Session::path`], with the user's actions as its last steps. `None` if the branch
    /// has no source.
    pub fn text(&self, number: usize) -> Option<String> {
        let branch = self.branch(number)?;
        let mut text = branch.timeline.known().with_trial_times(branch.source()?);
        // A marker that is left in the source would claim steps of the scenario, unless a later one follows.
        if !self.is_marked(number) && !text.contains(MARKER) {
            return Some(text);
        }

        let (end, clock) = (self.end_of(number), self.clock_of(number));
        if self.scenario_end.is_some() || field_span(&text, "until").is_none() {
            text = with_field(&text, &["until"], &format_time_field(end))?;
        }
        if clock < end || field_span(&text, "clock").is_some() {
            text = with_field(&text, &["clock"], &format_time_field(clock))?;
        }
        if let Some((_, kubeconfig)) = branch.own_kubeconfigs().last() {
            text = with_field(&text, &["kubeconfig"], &format!("{kubeconfig:?}"))?;
        }
        let marker = std::iter::once(self.notes_of(number).to_marker());
        append_list_entries(&text, "steps", marker.chain(branch.timeline.actions().steps_from(0)))
    }
}
