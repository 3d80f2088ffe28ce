//! User actions during a run, stored separately from the plan.
//!
//! The list only grows, so that the checkpoints of a timeline and its branches share it. A
//! checkpoint knows the actions that were there when it was taken; the later ones join its agenda
//! when somebody stands there.

use std::sync::Arc;

use crate::api::Object;
use crate::kernel::Chunks;
use crate::kernel::SimTime;
use crate::scenario::insert_source_entry::with_entries;
use crate::scenario::steps::Action;

/// Something that a person does at the cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct UserAction {
    /// In the scenario's words: `crash(node("n2"))`.
    pub words: String,
    /// The same as a value.
    pub action: Action,
    /// The objects of an `apply`; empty for all others.
    pub objects: Vec<Object>,
}

impl UserAction {
    /// An action that brings no objects.
    #[must_use]
    pub fn new(action: Action, words: impl Into<String>) -> Self {
        UserAction { words: words.into(), action, objects: Vec::new() }
    }
}

/// An action and the moment at which it takes effect.
type Entry = (SimTime, Arc<UserAction>);

/// All actions of a run, in the order in which they were done.
///
/// That need not be the order of time: who goes back acts before what was done already.
#[derive(Clone, Debug, Default)]
pub struct UserActions {
    list: Chunks<Entry, 64>,
}

impl UserActions {
    /// How many there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Whether nothing was done by hand.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Each with its moment, in the order in which they were done.
    pub fn iter(&self) -> impl Iterator<Item = (SimTime, &UserAction)> {
        self.since(0).map(|(_, at, action)| (at, action))
    }

    /// Those from a number on, with their numbers and moments.
    pub(super) fn since(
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
    pub(super) fn until(&self, at: SimTime) -> UserActions {
        let mut earlier = UserActions::default();
        let all = self.list.iter().filter(|(own, _)| *own <= at);
        all.for_each(|entry| earlier.list.push(entry.clone()));
        earlier
    }

    /// The same list without the action of this number.
    pub(super) fn without(&self, number: usize) -> UserActions {
        let mut rest = UserActions::default();
        let all = self.list.iter().enumerate().filter(|(place, _)| *place != number);
        all.for_each(|(_, entry)| rest.list.push(entry.clone()));
        rest
    }

    /// A scenario's text with the actions at the end of its steps, in the order of time; none when
    /// it is no scenario.
    #[must_use]
    pub fn written_into(&self, scenario: &str) -> Option<String> {
        let mut all: Vec<(SimTime, &UserAction)> = self.iter().collect();
        all.sort_by_key(|(at, _)| *at);
        let step = |(at, action): (SimTime, &UserAction)| {
            format!("(at: \"{}\", do: {})", seconds(at), action.words)
        };
        with_entries(scenario, "steps", all.into_iter().map(step))
    }
}

/// A moment to the last nanosecond, as a person would write it: `62.5s`.
fn seconds(at: SimTime) -> String {
    let (whole, rest) = (at.as_nanos() / 1_000_000_000, at.as_nanos() % 1_000_000_000);
    let text = format!("{whole}.{rest:09}");
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
