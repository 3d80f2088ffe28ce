//! Keeps the file of a running session up to date. The shell, `serve` and the dashboard all save through it, and
//! decide only what the file is called.
//!
//! A new step is appended in place, and any other change replaces the file atomically. After SIGKILL or a crash,
//! the file is therefore complete, but padded with blank space. If a write fails, the file stays valid, a copy goes
//! to the temporary folder, and the write is tried again every second.

#![expect(clippy::disallowed_types, reason = "writes are delayed and retried in real time")]

use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::kernel::SimTime;
use crate::runner::UserActions;
use crate::scenario::steps::Action;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use super::atomic_write::StateDirLock;
use super::growing_scenario::{GrowingScenario, SessionTimes, WriteFile};
use super::private_files::RescueCopy;

/// The pause after a failed write, because each attempt renders the whole session.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// How long the repetitions of a request loop may stay unsaved, in real time.
const LOOP_DELAY: Duration = Duration::from_secs(1);
/// After this many appended requests to applications, the file is rewritten, which merges those of a loop.
const MAX_APPENDED_LOOP_STEPS: usize = 60;

/// Writes a session's text under the given name, with the function that creates or replaces that file.
pub(crate) type Store<'a> = &'a mut dyn FnMut(&str, &str, WriteFile) -> io::Result<()>;

/// A front end's session, together with its rules for naming files.
pub(crate) trait StoredSession {
    fn state(&self) -> SessionState<'_>;

    /// Renders the session as a scenario for `file`.
    fn text(&self, file: &str) -> Option<String>;

    /// The command with which the user saves the session elsewhere.
    fn save_command(&self) -> &'static str;

    /// Takes the lock that keeps other processes from writing the same file, if it is shared.
    fn lock(&self) -> Result<Option<StateDirLock>, String> {
        Ok(None)
    }

    /// Saves the branches that the user has left, chooses the session's file, and passes its text to `store`.
    /// `previous` is the file that this session wrote last.
    ///
    /// Errors: a localized message.
    fn rewrite(
        &mut self,
        previous: Option<&GrowingScenario>,
        store: Store<'_>,
    ) -> Result<(), String>;
}

#[derive(Debug)]
pub(crate) struct SessionState<'a> {
    pub(crate) actions: &'a UserActions,
    /// The time at the cursor.
    pub(crate) now: SimTime,
    pub(crate) times: SessionTimes,
    pub(crate) revision: Revision,
}

/// The parts of a session that cannot be updated in place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Revision {
    pub(crate) branch: usize,
    pub(crate) kubeconfig: Option<String>,
    /// The number of trial Jobs that have begun.
    pub(crate) trial_count: usize,
}

/// What the file holds.
#[derive(Debug, PartialEq, Eq)]
struct SavedState {
    action_count: usize,
    last_action_at: Option<SimTime>,
    times: SessionTimes,
    revision: Revision,
}

impl SavedState {
    fn of(state: &SessionState<'_>) -> SavedState {
        SavedState {
            action_count: state.actions.len(),
            last_action_at: time_of_last(state.actions, state.actions.len()),
            times: state.times,
            revision: state.revision.clone(),
        }
    }

    /// Whether `state` differs only by later steps and by its times.
    fn is_continued_by(&self, state: &SessionState<'_>) -> bool {
        self.revision == state.revision
            && self.last_action_at == time_of_last(state.actions, self.action_count)
    }
}

/// The time of the last of the first `count` actions.
fn time_of_last(actions: &UserActions, count: usize) -> Option<SimTime> {
    let index = count.checked_sub(1).filter(|index| *index < actions.len())?;
    actions.iter_from(index).next().map(|(at, _)| at)
}

fn is_for_application(action: &Action) -> bool {
    matches!(action, Action::Request(request) if request.is_for_application())
}

#[derive(Debug, Default)]
pub(crate) struct SessionWriter {
    /// The file that was written last.
    file: Option<GrowingScenario>,
    /// Whether `file` holds the state in `saved`. False if the session could not be rendered as a
    /// scenario.
    is_file_current: bool,
    /// `None` before the first write, and after a failed one.
    saved: Option<SavedState>,
    saved_at: Option<Instant>,
    appended_loop_steps: usize,
    failed_at: Option<Instant>,
    rescue: RescueCopy,
}

impl SessionWriter {
    /// Writes the changes since the last call. Returns the warning for the first failure of a series.
    pub(crate) fn update(&mut self, session: &mut dyn StoredSession, lang: Lang) -> Option<String> {
        if !self.is_write_due(&session.state()) {
            return None;
        }
        let error = self.write_changes(session).err()?;

        let copy = self.write_rescue_copy(session);
        if self.failed_at.replace(Instant::now()).is_some() {
            return None;
        }
        Some(match copy {
            Some(file) => {
                OutputFileText::SessionRescued.fill(lang, &[("error", error), ("file", file)])
            }
            None => OutputFileText::SessionInMemory
                .fill(lang, &[("error", error.as_str()), ("command", session.save_command())]),
        })
    }

    /// Writes the session a last time, without blank space.
    ///
    /// Errors: a localized message.
    pub(crate) fn finish(&mut self, session: &mut dyn StoredSession) -> Result<(), String> {
        // Append first: that uses the file's blank space, so it succeeds even on a full disk, where
        // the rewrite below fails.
        let is_saved = self.saved.is_some() && self.write_changes(session).is_ok();

        let _lock = session.lock()?;
        let mut store =
            |name: &str, text: &str, write: WriteFile| write(Path::new(name), text.as_bytes());
        let result = session.rewrite(self.file.as_ref(), &mut store);
        if !is_saved {
            result?;
        }
        self.rescue.remove();
        Ok(())
    }

    /// Lets the next update write the repetitions of a loop without delay.
    pub(crate) const fn end_loop_delay(&mut self) {
        self.saved_at = None;
    }

    /// Saves the session in the system's temporary folder, and returns the file's name.
    pub(crate) fn write_rescue_copy(&mut self, session: &dyn StoredSession) -> Option<String> {
        self.rescue.write(|file| session.text(file))
    }

    /// Call this once the session is in another file.
    pub(crate) fn remove_rescue_copy(&mut self) {
        self.rescue.remove();
    }

    fn is_write_due(&self, state: &SessionState<'_>) -> bool {
        if let Some(failed_at) = self.failed_at {
            return failed_at.elapsed() >= RETRY_DELAY;
        }
        let Some(saved) = self.saved.as_ref().filter(|saved| saved.is_continued_by(state)) else {
            return true;
        };
        if state.actions.len() == saved.action_count {
            return state.times != saved.times;
        }
        // The repetitions of a loop are written together a little later.
        state.actions.is_save_due(saved.action_count, state.now)
            || self.saved_at.is_none_or(|at| at.elapsed() >= LOOP_DELAY)
    }

    fn write_changes(&mut self, session: &mut dyn StoredSession) -> Result<(), String> {
        let saved = self.saved.take();
        let _lock = session.lock()?;
        if !saved.is_some_and(|saved| self.append(&saved, &session.state())) {
            self.rewrite(session)?;
        }

        self.saved = Some(SavedState::of(&session.state()));
        self.saved_at = Some(Instant::now());
        self.failed_at = None;
        self.rescue.remove();
        Ok(())
    }

    /// Updates the file in place. Returns whether that was possible.
    fn append(&mut self, saved: &SavedState, state: &SessionState<'_>) -> bool {
        let Some(file) = self.file.as_mut().filter(|file| file.is_in_place()) else { return false };
        let has_new_steps = state.actions.len() > saved.action_count;
        // Appending needs a `steps` list that ends with a comma. That is certain only once the
        // session has written a step of its own.
        let can_append = self.is_file_current
            && saved.is_continued_by(state)
            && self.appended_loop_steps < MAX_APPENDED_LOOP_STEPS
            && (saved.action_count > 0 || !has_new_steps);
        if !can_append {
            return false;
        }

        let steps: Vec<String> = state.actions.steps_from(saved.action_count).collect();
        let mut appended = state.actions.iter_from(saved.action_count);
        if appended.any(|(_, action)| is_for_application(&action.action)) {
            self.appended_loop_steps += steps.len();
        }
        // Update the end first, so that the file never has a step after it.
        (state.times == saved.times || file.set_times(state.times).is_ok())
            && steps.iter().all(|step| file.push_step(step).is_ok())
    }

    fn rewrite(&mut self, session: &mut dyn StoredSession) -> Result<(), String> {
        let mut written = None;
        session.rewrite(self.file.as_ref(), &mut |name, text, write| {
            written = Some(GrowingScenario::write(Path::new(name), text, write)?);
            Ok(())
        })?;
        self.is_file_current = written.is_some();
        self.file = written.or(self.file.take());
        self.appended_loop_steps = 0;
        Ok(())
    }
}
