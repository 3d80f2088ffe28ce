//! User actions during a run, stored separately from the plan.
//!
//! The list is append-only, so checkpoints and branches can share it. Actions added after a checkpoint was
//! taken are scheduled when it is restored.

use std::sync::Arc;

use crate::api::Object;
use crate::kernel::{ChunkedList, SimTime, StableSort as _};
use crate::observe::RecordedCommand;
use crate::scenario::insert_source_entry::append_list_entries;
use crate::scenario::steps::Action;

/// An action that the user performs at the current position in the timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct UserAction {
    /// The action in scenario syntax: `crash(node("n2"))`.
    pub words: String,
    /// The parsed action.
    pub action: Action,
    /// The objects of an `apply`; empty for other actions.
    pub objects: Vec<Object>,
}

impl UserAction {
    /// Creates an action without objects.
    pub fn new(action: Action, words: impl Into<String>) -> Self {
        UserAction { words: words.into(), action, objects: Vec::new() }
    }
}

/// Groups consecutive steps into commands, because one typed command can send several requests.
#[derive(Debug, Default)]
pub struct CommandStarts<'a> {
    last_request: Option<(SimTime, &'a str)>,
}

impl<'a> CommandStarts<'a> {
    /// Takes the next step, and returns false if it continues the typed command of the previous one.
    pub fn is_start(&mut self, at: SimTime, action: &'a Action) -> bool {
        let command = action.typed_command();
        let last = std::mem::replace(&mut self.last_request, command.map(|text| (at, text)));
        !last.is_some_and(|(last_at, text)| {
            let request = RecordedCommand { sent: &action.target_text(), typed: command };
            Some(text) == command && last_at <= at && request.continues_after(at.since(last_at))
        })
    }
}

/// An action and the moment at which it takes effect.
type TimedAction = (SimTime, Arc<UserAction>);

/// All user actions of a run, in the order they were added.
///
/// Insertion order can differ from chronological order, because the user can rewind the run before performing
/// an action.
#[derive(Clone, Debug, Default)]
pub struct UserActions {
    list: ChunkedList<TimedAction, 64>,
}

impl UserActions {
    /// The number of actions.
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Whether there are no actions.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Iterates over the actions and their times, in insertion order.
    pub fn iter(&self) -> impl Iterator<Item = (SimTime, &UserAction)> {
        self.iter_from(0).map(|(_, at, action)| (at, action))
    }

    /// The actions from index `number` on, with their indices and times.
    pub(super) fn iter_from(
        &self,
        number: usize,
    ) -> impl Iterator<Item = (usize, SimTime, &UserAction)> {
        let numbered = (number..).zip(self.list.from(number));
        numbered.map(|(number, (at, action))| (number, *at, action.as_ref()))
    }

    pub(super) fn get(&self, number: usize) -> Option<Arc<UserAction>> {
        self.list.get(number).map(|(_, action)| action.clone())
    }

    pub(super) fn push(&mut self, at: SimTime, action: UserAction) {
        self.list.push((at, Arc::new(action)));
    }

    /// The actions that take effect at `at` or before.
    pub(super) fn actions_until(&self, at: SimTime) -> UserActions {
        let mut earlier = UserActions::default();
        let all = self.list.iter().filter(|(time, _)| *time <= at);
        all.for_each(|entry| earlier.list.push(entry.clone()));
        earlier
    }

    /// A copy with the actions whose index satisfies `is_kept`.
    pub(super) fn filtered(&self, is_kept: impl Fn(usize) -> bool) -> UserActions {
        let mut rest = UserActions::default();
        let all = self.list.iter().enumerate().filter(|(index, _)| is_kept(*index));
        all.for_each(|(_, entry)| rest.list.push(entry.clone()));
        rest
    }

    /// Appends the actions to a scenario's steps, in time order. Returns `None` if the text is not a
    /// scenario.
    pub fn written_into(&self, scenario: &str) -> Option<String> {
        let mut all: Vec<(SimTime, &UserAction)> = self.iter().collect();
        all.stable_sort_by_key(|(at, _)| *at);
        append_list_entries(scenario, "steps", all.into_iter().map(format_step))
    }

    /// The actions from index `number` on, as entries of a scenario's `steps`.
    pub fn steps_from(&self, number: usize) -> impl Iterator<Item = String> {
        self.iter_from(number).map(|(_, at, action)| format_step((at, action)))
    }
}

fn format_step((at, action): (SimTime, &UserAction)) -> String {
    format!("(at: \"{}\", do: {})", format_seconds(at), action.words)
}

/// Formats a time with nanosecond precision and no trailing zeros: `62.5s`.
fn format_seconds(at: SimTime) -> String {
    let (secs, rest) = (at.as_nanos() / 1_000_000_000, at.as_nanos() % 1_000_000_000);
    let text = format!("{secs}.{rest:09}");
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
