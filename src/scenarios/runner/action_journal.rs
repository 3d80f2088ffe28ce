//! User actions during a run, stored separately from the plan.
//!
//! The list is append-only, so checkpoints and branches can share it. Actions added after a checkpoint was
//! taken are scheduled when it is restored.

use std::sync::Arc;

use prova_apimachinery::message::Request;

use crate::api::Object;
use crate::kernel::{ChunkedList, SimTime, Span};
use crate::request_loops::{LOOP_WINDOW, MIN_LOOP_REQUESTS, compact_steps};
use crate::scenario::insert_source_entry::append_list_entries;
use crate::scenario::steps::Action;
use crate::write_admission::SessionSize;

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
        let (Some((last_at, text)), Action::Request(step)) = (last, action) else { return true };
        if Some(text) != command || at < last_at {
            return true;
        }
        // Describe the request without its body, which can be large and does not affect
        // `continues_after`.
        let request = Request::new(&step.method.value, step.path.value.as_str());
        !prova_rest_api::describe_request(&request, None).continues_after(at.since(last_at))
    }
}

/// How much virtual time of a request loop may stay unsaved. Each save adds an entry to a journal.
const LOOP_SAVE_INTERVAL: Span = Span::mins(1);

#[derive(Clone, Debug)]
struct TimedAction {
    /// The moment at which the action takes effect.
    at: SimTime,
    action: Arc<UserAction>,
    /// The position in a series of equal actions, from 1.
    occurrence: usize,
}

/// All user actions of a run, in the order they were added.
///
/// Insertion order can differ from chronological order, because the user can rewind the run before performing
/// an action.
#[derive(Clone, Debug, Default)]
pub struct UserActions {
    list: ChunkedList<TimedAction, 64>,
    latest_time: SimTime,
    size: SessionSize,
    /// The number of actions, without the repetitions of a request loop at their end.
    count_before_loop: usize,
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
        self.iter_from(0)
    }

    /// The actions from index `number` on, with their times.
    pub fn iter_from(&self, number: usize) -> impl Iterator<Item = (SimTime, &UserAction)> {
        self.list.from(number).map(|entry| (entry.at, entry.action.as_ref()))
    }

    /// The action that was added last.
    pub fn last(&self) -> Option<&UserAction> {
        self.list.get(self.len().checked_sub(1)?).map(|entry| entry.action.as_ref())
    }

    /// Whether a file that holds the first `saved` actions must be written now. Only the repetitions of a request
    /// loop can wait, and only for a virtual minute.
    pub fn is_save_due(&self, saved: usize, now: SimTime) -> bool {
        let Some(first) = self.list.get(saved) else { return false };
        saved < self.count_before_loop || now >= first.at + LOOP_SAVE_INTERVAL
    }

    pub(super) fn latest_time(&self) -> SimTime {
        self.latest_time
    }

    pub(super) fn size(&self) -> SessionSize {
        self.size
    }

    pub(super) fn get(&self, number: usize) -> Option<Arc<UserAction>> {
        self.list.get(number).map(|entry| entry.action.clone())
    }

    pub(super) fn push(&mut self, at: SimTime, action: UserAction) {
        self.push_shared(at, Arc::new(action));
    }

    fn push_shared(&mut self, at: SimTime, action: Arc<UserAction>) {
        let mut recent = self.list.from(self.len().saturating_sub(LOOP_WINDOW)).rev().enumerate();
        let previous = recent.find(|(_, entry)| {
            matches!(action.action, Action::Request(_)) && entry.action == action
        });
        drop(recent);
        // The requests of a loop share their memory.
        let (action, occurrence) = match previous {
            // In a saved file, a step that has the same time as another is never merged into a
            // series of repetitions, so the count starts again after it.
            Some((skipped, previous)) if self.shares_time(self.len() - 1 - skipped, at) => {
                (previous.action.clone(), 1)
            }
            Some((_, previous)) => (previous.action.clone(), previous.occurrence + 1),
            None => (action, 1),
        };
        let skipped =
            previous.map(|(skipped, _)| skipped).filter(|_| occurrence >= MIN_LOOP_REQUESTS);

        let is_looped = occurrence > MIN_LOOP_REQUESTS
            && matches!(&action.action, Action::Request(request) if request.is_for_application());
        if !is_looped {
            self.count_before_loop = self.len() + 1;
        }
        self.size.add(&action.action, skipped, at == self.latest_time);
        self.latest_time = self.latest_time.max(at);
        self.list.push(TimedAction { at, action, occurrence });
    }

    /// Whether the action at `index` has the same time as the one before or after it. `next` is the
    /// time of the action that is about to be added.
    fn shares_time(&self, index: usize, next: SimTime) -> bool {
        let time_of = |index: usize| self.list.get(index).map_or(next, |entry| entry.at);
        let at = time_of(index);
        time_of(index + 1) == at || index.checked_sub(1).map(time_of) == Some(at)
    }

    /// The actions that take effect at `at` or before.
    pub(super) fn actions_until(&self, at: SimTime) -> UserActions {
        self.filtered(|index| self.list.get(index).is_some_and(|entry| entry.at <= at))
    }

    /// A copy with the actions whose index satisfies `is_kept`.
    pub(super) fn filtered(&self, is_kept: impl Fn(usize) -> bool) -> UserActions {
        let mut rest = UserActions::default();
        let all = self.list.iter().enumerate().filter(|(index, _)| is_kept(*index));
        all.for_each(|(_, entry)| rest.push_shared(entry.at, entry.action.clone()));
        rest
    }

    /// Appends the actions to a scenario's steps, in time order. Returns `None` if the text is not a
    /// scenario.
    pub fn written_into(&self, scenario: &str) -> Option<String> {
        append_list_entries(scenario, "steps", self.steps_from(0))
    }

    /// The actions from index `number` on, as entries of a scenario's `steps`. A loop of requests is one entry.
    pub fn steps_from(&self, number: usize) -> impl Iterator<Item = String> {
        let steps = self.iter_from(number).map(|(at, action)| (at, action.words.as_str()));
        let format = |(at, words)| format!("(at: \"{}\", do: {words})", format_seconds(at));
        compact_steps(steps).into_iter().map(format)
    }
}

/// Formats a time with nanosecond precision and no trailing zeros: `62.5s`.
fn format_seconds(at: SimTime) -> String {
    let (secs, rest) = (at.as_nanos() / 1_000_000_000, at.as_nanos() % 1_000_000_000);
    let text = format!("{secs}.{rest:09}");
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
