//! Marks the user's part of a saved session, and separates it from the scenario again.
//!
//! The user's actions are the last entries of `steps`. They follow a comment that also holds what a scenario has no
//! field for, so that the file stays a scenario that earlier releases run:
//!
//! ```text
//! steps: [
//!     (at: "60s", do: crash(node("n1"))),
//!     // prova-session-steps {"bookmarks":[["before",70000000000]]},
//!     (at: "75s", do: recover(node("n1"))),
//! ],
//! ```

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::kernel::{SimTime, Span};
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::expect::ExpectationSpec as _;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::ron::parse_ron_file;
use crate::scenario::source::SourceFiles;
use crate::scenario::syntax_tree::SyntaxNode;
use crate::{UserAction, UserActions, expand_steps};

pub(super) const MARKER: &str = "// prova-session-steps ";

/// What a branch holds besides its scenario, its actions and its times. All times are in nanoseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default)]
pub struct BranchNotes {
    /// Whether the run was not open-ended, as in the dashboard.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) has_fixed_end: bool,
    /// The scenario's own end, if the run has gone beyond it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) scenario_end: Option<u64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) bookmarks: Vec<(String, u64)>,
    /// Each version of the prompt's kubeconfig, because a rewind returns to the namespace of its time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) kubeconfigs: Vec<(u64, String)>,
}

impl BranchNotes {
    /// The comment that precedes the user's steps.
    pub(super) fn to_marker(&self) -> String {
        format!("{MARKER}{}", serde_json::json!(self))
    }
}

/// A saved session, split into its scenario and the user's part.
pub(super) struct SavedSession {
    /// The scenario's source and plan, without the user's part.
    pub(super) source: String,
    pub(super) plan: Plan,
    pub(super) actions: UserActions,
    pub(super) notes: BranchNotes,
}

impl SavedSession {
    /// Splits a text and the plan that was loaded from it. Returns `None` for a scenario without the marker, such as
    /// a session of an earlier release.
    pub(super) fn read(text: &str, plan: &Plan) -> Option<SavedSession> {
        let marker = Marker::find(text)?;
        let json = text[marker.line.clone()].strip_prefix(MARKER)?.trim_end().trim_end_matches(',');
        let mut notes: BranchNotes = serde_json::from_str(json).unwrap_or_default();

        let own_steps = marker.own_steps(text);
        let (steps, actions) = take_actions(plan, &own_steps)?;
        let mut source = without_field(&marker.remove(text, &own_steps), "clock");
        let mut plan = Plan { steps, clock: None, ..plan.clone() };

        // The field wins if somebody has edited it.
        if notes.kubeconfigs.last().map(|(_, text)| text) == plan.kubeconfig.as_ref() {
            (source, plan.kubeconfig) = (without_field(&source, "kubeconfig"), None);
        } else {
            notes.kubeconfigs.clear();
        }
        notes.scenario_end.take_if(|end| !can_end_at(&plan, SimTime::from_nanos(*end)));
        Some(SavedSession { source, plan, actions, notes })
    }
}

/// Turns a saved session into a plain scenario, in which the user's steps are the scenario's own.
pub fn session_as_scenario(text: &str) -> String {
    match Marker::find(text) {
        Some(marker) => without_field(&marker.remove(text, &[]), "clock"),
        None => text.to_owned(),
    }
}

/// An entry of `steps` that is one of the user's actions, or a loop of them.
struct OwnStep<'t> {
    entry: Range<usize>,
    at: SimTime,
    words: &'t str,
}

/// The last marker of a text.
struct Marker {
    /// The comment, without its line break.
    line: Range<usize>,
    later_entries: Vec<SyntaxNode>,
}

impl Marker {
    /// Looks only between the entries of `steps`, because a manifest or a request may contain any text.
    fn find(text: &str) -> Option<Marker> {
        if !text.contains(MARKER) {
            return None;
        }
        let root = parse_tree(text)?;
        let list = root.get("steps")?;
        let entries = list.items();
        (0..=entries.len()).rev().find_map(|index| {
            let from = entries[..index].last().map_or(list.span.start, |entry| entry.span.end);
            let to = entries.get(index).map_or(list.span.end, |entry| entry.span.start);
            let start = from + text.get(from..to)?.rfind(MARKER)?;
            let end = start + text[start..to].find('\n')?;
            Some(Marker { line: start..end, later_entries: entries[index..].to_vec() })
        })
    }

    /// The entries after the marker that can be written again without a loss. One to which somebody has added a
    /// field or a comment belongs to the scenario, and so do those before it, which keeps their order.
    fn own_steps<'t>(&self, text: &'t str) -> Vec<OwnStep<'t>> {
        let mut own_steps: Vec<OwnStep<'t>> = Vec::new();
        for entry in self.later_entries.iter().rev() {
            let is_followed_by_comment = own_steps
                .last()
                .is_some_and(|next| text[entry.span.end..next.entry.start].contains('/'));
            match read_plain_step(text, entry) {
                Some(step) if !is_followed_by_comment => own_steps.push(step),
                Some(_) | None => break,
            }
        }
        own_steps.reverse();
        own_steps
    }

    /// The text without the marker and without the entries `own_steps`.
    fn remove(&self, text: &str, own_steps: &[OwnStep<'_>]) -> String {
        let before = text[..self.line.start].trim_end();
        let (Some(first), Some(last)) = (own_steps.first(), own_steps.last()) else {
            return format!("{before}{}", &text[self.line.end..]);
        };
        let between = text[self.line.end..first.entry.start].trim_end();
        let after = text[last.entry.end..].trim_start();
        let after = after.strip_prefix(',').unwrap_or(after).trim_start();
        format!("{before}{between}\n    {after}")
    }
}

fn read_plain_step<'t>(text: &'t str, entry: &SyntaxNode) -> Option<OwnStep<'t>> {
    let at: Span = entry.get("at")?.text()?.parse().ok()?;
    let action = entry.get("do")?.span;
    // No action can take effect at time zero.
    if entry.entries().len() != 2 || at.is_zero() {
        return None;
    }
    let words = text.get(action.start..action.end)?;
    Some(OwnStep { entry: entry.span.start..entry.span.end, at: SimTime::ZERO + at, words })
}

/// Divides the plan's steps into the scenario's and the user's. Of the steps of one instant, hers are the last.
fn take_actions(plan: &Plan, own_steps: &[OwnStep<'_>]) -> Option<(Vec<PlannedStep>, UserActions)> {
    let mut unmatched = expand_steps(own_steps.iter().map(|step| (step.at, step.words))).ok()?;
    let (mut steps, mut taken) = (Vec::new(), Vec::new());
    for step in plan.steps.iter().rev() {
        match unmatched.pop_if(|(at, _)| *at == step.at) {
            Some((_, words)) => taken.push((step, words)),
            None => steps.push(step.clone()),
        }
    }
    if !unmatched.is_empty() {
        return None;
    }

    steps.reverse();
    let mut actions = UserActions::default();
    for (step, words) in taken.into_iter().rev() {
        let (action, objects) = (step.action.value.clone(), step.objects.clone());
        actions.push(step.at, UserAction { words, action, objects });
    }
    Some((steps, actions))
}

/// Whether the scenario is valid with this end. Somebody may have added later entries to the saved file.
fn can_end_at(plan: &Plan, end: SimTime) -> bool {
    let length = end.since(SimTime::ZERO);
    let mut bookmarks = plan.bookmarks.iter().filter_map(|bookmark| bookmark.at.as_ref());
    plan.steps.iter().all(|step| step.at <= end)
        && plan.expect.iter().all(|expectation| expectation.value.begins().0 < length)
        && bookmarks.all(|at| at.value.0 <= length)
}

/// Removes a top-level field, with its line if nothing else is on it.
fn without_field(text: &str, name: &str) -> String {
    let root = parse_tree(text);
    let Some(field) = root.as_ref().and_then(|root| root.entry(name)) else {
        return text.to_owned();
    };
    let before = &text[..field.key_span.start];
    let after = text[field.value.span.end..].trim_start_matches(' ');
    let after = after.strip_prefix(',').unwrap_or(after);
    match before.trim_end_matches(' ').strip_suffix('\n') {
        Some(earlier_lines) if after.starts_with('\n') => format!("{earlier_lines}{after}"),
        Some(_) | None => format!("{before}{after}"),
    }
}

fn parse_tree(text: &str) -> Option<SyntaxNode> {
    let mut files = SourceFiles::new();
    let id = files.add("session", text);
    parse_ron_file(files.get(id)?, id, &mut Diagnostics::new())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::source::InMemorySources;
    use crate::scenario::{Overrides, load};

    const GIVEN: &str = r#"(at: "20s", do: cordon("n1")),"#;
    const FIRST: &str = r#"(at: "20s", do: cordon("n2")),"#;
    const SECOND: &str = r#"(at: "30.000000001s", do: cordon("n3")),"#;

    fn read(lines: &[&str]) -> Option<SavedSession> {
        let steps = lines.join("\n");
        let text = format!("(title: \"t\", until: \"40s\", cluster: (), steps: [\n{steps}\n])");
        let sources = InMemorySources::new().with("a.ron", text.clone());
        let plan = load(&["a.ron"], &Overrides::default(), &sources).value.unwrap();
        SavedSession::read(&text, &plan)
    }

    fn words(saved: &SavedSession) -> Vec<&str> {
        saved.actions.iter().map(|(_, action)| action.words.as_str()).collect()
    }

    #[test]
    fn the_steps_after_the_marker_are_the_users() {
        let saved = read(&[GIVEN, MARKER, FIRST, SECOND]).unwrap();
        assert_eq!(words(&saved), [r#"cordon("n2")"#, r#"cordon("n3")"#]);
        assert_eq!(saved.plan.steps.len(), 1);
        assert!(saved.source.ends_with(&format!("{GIVEN}\n    ])")), "{}", saved.source);
    }

    #[test]
    fn a_step_with_a_note_or_a_comment_stays_in_the_source() {
        let noted = FIRST.replace("do:", "note: \"mine\", do:");
        for first in [noted, format!("{FIRST} // mine")] {
            let saved = read(&[MARKER, &first, SECOND]).unwrap();
            assert_eq!(words(&saved), [r#"cordon("n3")"#]);
            assert!(saved.source.contains(&first), "{}", saved.source);
        }
    }

    #[test]
    fn a_marker_inside_a_step_is_text() {
        let noted = GIVEN.replace("do:", &format!("note: \"\n{MARKER}\n\", do:"));
        assert!(read(&[&noted, FIRST]).is_none());
    }
}
