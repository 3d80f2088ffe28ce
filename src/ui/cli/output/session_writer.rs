//! Keeps the file of a running session up to date. The shell, `serve` and the dashboard all save through it, and
//! decide only what the file is called.
//!
//! A new step is appended in place, and any other change replaces the file atomically. So does a step that finds no
//! more room, which also merges the requests of loops. After SIGKILL or a crash,
//! the file is therefore complete, but padded with blank space. If a write fails, the file stays valid, a copy goes
//! to the temporary folder, and the write is tried again every second.

#![expect(clippy::disallowed_types, reason = "writes are delayed and retried in real time")]

use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::kernel::SimTime;
use crate::runner::{BranchNotes, Session, UserActions};
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use super::atomic_write::StateDirLock;
use super::growing_scenario::{GrowingScenario, SessionTimes, WriteFile};
use super::private_files::RescueCopy;
use super::prompt_files::PromptFiles;

/// The pause after a failed write, because each attempt renders the whole session.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// How long the repetitions of a request loop, and the files that a running command writes, may stay unsaved, in
/// real time.
const LOOP_DELAY: Duration = Duration::from_secs(1);
/// The same for time that passes by itself.
const CLOCK_DELAY: Duration = Duration::from_secs(5);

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

    /// Stores the prompt's files with the session's file, which has just been written, for the last time if `is_closed`.
    fn keep_prompt_files(&mut self, is_closed: bool);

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
    actions: &'a UserActions,
    /// The time at the cursor.
    now: SimTime,
    times: SessionTimes,
    revision: Revision,
    files_revision: u64,
}

impl SessionState<'_> {
    pub(crate) fn of<'a>(session: &'a Session, files: &PromptFiles) -> SessionState<'a> {
        let (branch, timeline) = (session.current_number(), session.timeline());
        let trial_count = timeline.known().trial_count();
        SessionState {
            actions: timeline.actions(),
            now: timeline.run().now(),
            times: SessionTimes { end: session.end_of(branch), clock: session.clock_of(branch) },
            revision: Revision { branch, notes: session.notes_of(branch), trial_count },
            files_revision: files.revision(),
        }
    }
}

/// The parts of a session that cannot be updated in place.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Revision {
    branch: usize,
    notes: BranchNotes,
    /// The number of trial Jobs that have begun.
    trial_count: usize,
}

/// What the file holds.
#[derive(Debug, PartialEq, Eq)]
struct SavedState {
    action_count: usize,
    last_action_at: Option<SimTime>,
    times: SessionTimes,
    revision: Revision,
    files_revision: u64,
}

impl SavedState {
    fn of(state: &SessionState<'_>) -> SavedState {
        SavedState {
            action_count: state.actions.len(),
            last_action_at: time_of_last(state.actions, state.actions.len()),
            times: state.times,
            revision: state.revision.clone(),
            files_revision: state.files_revision,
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
    /// Whether the next update writes even the changes that could wait.
    is_flushing: bool,
    failed_at: Option<Instant>,
    rescue: RescueCopy,
}

impl SessionWriter {
    /// Writes the changes since the last call. Returns the warning for the first failure of a series.
    pub(crate) fn update(&mut self, session: &mut dyn StoredSession, lang: Lang) -> Option<String> {
        let is_flushing = std::mem::take(&mut self.is_flushing);
        if !self.is_write_due(&session.state(), is_flushing) {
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
        session.keep_prompt_files(true);
        self.rescue.remove();
        Ok(())
    }

    /// Lets the next update write even the changes that could wait. Call this when a command has ended.
    pub(crate) const fn flush_next_update(&mut self) {
        self.is_flushing = true;
    }

    /// Saves the session in the system's temporary folder, and returns the file's name.
    pub(crate) fn write_rescue_copy(&mut self, session: &dyn StoredSession) -> Option<String> {
        self.rescue.write(|file| session.text(file))
    }

    /// Call this once the session is in another file.
    pub(crate) fn remove_rescue_copy(&mut self) {
        self.rescue.remove();
    }

    fn is_write_due(&self, state: &SessionState<'_>, is_flushing: bool) -> bool {
        if let Some(failed_at) = self.failed_at {
            return failed_at.elapsed() >= RETRY_DELAY;
        }
        let Some(saved) = self.saved.as_ref().filter(|saved| saved.is_continued_by(state)) else {
            return true;
        };
        let has_waited = |delay| self.saved_at.is_none_or(|at| at.elapsed() >= delay);
        if state.actions.len() > saved.action_count || state.files_revision != saved.files_revision
        {
            let is_urgent = state.actions.is_save_due(saved.action_count, state.now);
            return is_urgent || is_flushing || has_waited(LOOP_DELAY);
        }
        // An idle session does not compete for a file that another program has written.
        let is_in_place = || self.file.as_ref().is_some_and(GrowingScenario::is_in_place);
        state.times != saved.times && (is_flushing || has_waited(CLOCK_DELAY) && is_in_place())
    }

    fn write_changes(&mut self, session: &mut dyn StoredSession) -> Result<(), String> {
        let saved = self.saved.take();
        let _lock = session.lock()?;
        if !saved.is_some_and(|saved| self.append(&saved, &session.state())) {
            self.rewrite(session)?;
        }
        session.keep_prompt_files(false);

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
            && (saved.action_count > 0 || !has_new_steps);
        if !can_append {
            return false;
        }

        let steps: Vec<String> = state.actions.steps_from(saved.action_count).collect();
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
        Ok(())
    }
}
