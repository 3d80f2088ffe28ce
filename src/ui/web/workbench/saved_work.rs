//! Stores the student's steps, transcript and shell settings in each scene, so that it opens again as it was left.
//!
//! Each scene has a file `.prova/workbench-run-ID.json`, which keeps up to 16 KiB of its terminal.
//!
//! An exercise's cluster is rebuilt from its files, and the steps are the student's experiments on it. An
//! incident has no steps here, because its journal holds them.

use prova_kernel::SimTime;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::request::Texts;
use super::terminal::role_of;
use super::transcript::stored_lines;
use super::undo::DiscardedSteps;
use super::{Source, Step, Workbench};
use crate::workspace::{REPLACED_SUFFIX, run_name};

/// The end time of a restored run is capped at this value, because the workbench never stores a longer run.
const END_MAX: SimTime = SimTime::from_secs(31 * 24 * 3_600);

#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
#[serde(default)]
pub(super) struct SavedWork {
    transcript: Vec<(u8, String)>,
    #[serde(with = "compacted")]
    steps: Vec<Step>,
    undo_counts: Vec<usize>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    discarded: Vec<DiscardedSteps>,
    at_nanos: u64,
    end_nanos: u64,
    until_millis: u64,
    pace: u64,
    is_playing: bool,
    kubeconfig: Option<String>,
    /// The commands that restore the shell's directory, variables and aliases.
    shell_settings: Vec<String>,
    /// The shell's files outside the editor's folder, such as those in `/tmp`, by absolute path.
    #[serde(skip_serializing_if = "Texts::is_empty")]
    other_files: Texts,
    /// Whether the scenario's own steps were removed.
    is_unscripted: bool,
    /// The time after which the scenario's own steps were removed. Work that was stored without it keeps the whole
    /// script, because the names of its pods depend on those steps.
    #[serde(skip_serializing_if = "Option::is_none")]
    script_end_nanos: Option<u64>,
    /// False for steps that name the pods of the manifests that the scenarios applied up to 0.12.0.
    uses_current_manifest: bool,
}

/// Stores the requests of a loop as one step.
pub(super) mod compacted {
    use prova_kernel::SimTime;
    use prova_runner::{compact_steps, expand_steps};
    use serde::{Deserialize as _, Deserializer, Serializer};

    use super::Step;

    fn timed((nanos, step): &Step) -> (SimTime, &str) {
        (SimTime::from_nanos(*nanos), step)
    }

    fn in_nanos((at, step): (SimTime, String)) -> Step {
        (at.as_nanos(), step)
    }

    pub(in crate::workbench) fn serialize<S: Serializer>(
        steps: &[Step],
        to: S,
    ) -> Result<S::Ok, S::Error> {
        to.collect_seq(compact_steps(steps.iter().map(timed)).into_iter().map(in_nanos))
    }

    pub(in crate::workbench) fn deserialize<'d, D: Deserializer<'d>>(
        from: D,
    ) -> Result<Vec<Step>, D::Error> {
        let steps = expand_steps(Vec::<Step>::deserialize(from)?.iter().map(timed));
        Ok(steps.map_err(serde::de::Error::custom)?.into_iter().map(in_nanos).collect())
    }
}

impl SavedWork {
    /// Whether both have the same steps and output, wherever their clocks stand.
    fn has_same_content(&self, other: &SavedWork) -> bool {
        self.steps == other.steps && self.transcript == other.transcript
    }
}

impl Workbench {
    fn read_work(&self, name: &str) -> Option<SavedWork> {
        serde_json::from_str(self.host.store.text(name)?).ok()
    }

    pub(super) fn has_steps_for_earlier_manifest(&self, id: &str) -> bool {
        let work = self.read_work(&run_name(id));
        work.is_some_and(|work| !work.uses_current_manifest && !work.steps.is_empty())
    }

    /// Restores the student's saved work. Returns whether there was any.
    pub(super) fn restore_work(&mut self) -> bool {
        let Some(work) = self.read_work(&run_name(&self.open.id)) else { return false };
        if matches!(self.open.source, Source::Exercise) {
            self.restore_experiments(&work);
        } else {
            let end = SimTime::from_nanos(work.end_nanos).min(END_MAX);
            if work.is_unscripted {
                self.remove_script();
            }
            if let Some(nanos) = work.script_end_nanos {
                self.end_script_at(SimTime::from_nanos(nanos));
            }
            if let Err(error) = self.replace_steps(&work.steps, end) {
                self.host.warn(error);
                return false;
            }
            self.host.app.seek(SimTime::from_nanos(work.at_nanos), None);
            self.open.undo_counts.clone_from(&work.undo_counts);
            self.open.discarded.clone_from(&work.discarded);
            self.open.spec.until = work.until_millis.min(super::player::millis_of(self.end()));
            (self.open.spec.pace, self.open.is_playing) = (work.pace.max(1), work.is_playing);
        }
        if let Some(shell) = self.host.app.shell_mut() {
            // The files come first, because the settings may change into their directory.
            work.other_files.iter().for_each(|(path, text)| shell.restore_file(path, text));
            shell.restore_settings(work.kubeconfig.as_deref(), &work.shell_settings);
        }
        self.host.app.clear_prompt();
        for (style, line) in &work.transcript {
            self.host.app.restore_prompt_line(role_of(*style), line);
        }
        self.host.load_history();
        (self.open.is_touched, self.open.is_following) = (true, true);
        self.open.saved = Some(work);
        true
    }

    /// Repeats the stored steps on the run that the grader has opened.
    pub(super) fn restore_experiments(&mut self, work: &SavedWork) {
        if self.host.app.is_in_incident() || self.steps() == work.steps {
            return;
        }
        let end = SimTime::from_nanos(work.end_nanos).min(END_MAX);
        if let Err(error) = self.replace_steps(&work.steps, end) {
            return self.host.warn(error);
        }
        if self.is_changed() {
            self.host.app.seek(SimTime::from_nanos(work.at_nanos), None);
            self.open.spec.until = work.until_millis.min(super::player::millis_of(self.end()));
            self.open.is_playing = work.is_playing;
        }
    }

    /// Keeps the stored run under another name, so that the scene or the task starts over.
    pub(super) fn set_work_aside(&mut self) {
        self.host.store.rename_with_suffix(&run_name(&self.open.id), REPLACED_SUFFIX);
    }

    /// Follows a file that another tab, an import or a restored version has changed.
    pub(super) fn follow_file(&mut self, name: &str) {
        if self.folder().is_some_and(|folder| name.starts_with(&folder)) {
            self.load_files();
            (self.open.answers, self.open.answer_errors) = Default::default();
        } else if name == run_name(&self.open.id) {
            let is_same = match (&self.read_work(name), &self.open.saved) {
                (Some(stored), Some(known)) => stored.has_same_content(known),
                (stored, known) => stored == known,
            };
            self.open.is_stale |= !is_same;
            self.open.is_following = true;
        }
    }

    /// Opens the stored work if it is newer than the work that is open.
    pub(super) fn open_newer_work(&mut self) -> Result<(), String> {
        if !std::mem::take(&mut self.open.is_stale) {
            return Ok(());
        }
        let line = self.host.app.unentered_line();
        match self.open.source.clone() {
            Source::Scene(requested) => self.open_scene(*requested, None)?,
            Source::Link(fragment) => self.open_link(&fragment, true)?,
            Source::Exercise | Source::Nothing => {
                if !self.restore_work() {
                    (self.open.is_touched, self.open.saved) = (false, None);
                    self.greet();
                }
                return Ok(());
            }
        }
        self.open.is_playing = false;
        self.host.app.ensure_prompt();
        self.host.app.paste(&line);
        Ok(())
    }

    fn stored_step_count(&self) -> usize {
        self.open.saved.as_ref().map_or(0, |saved| saved.steps.len())
    }

    pub(super) fn store_work(&mut self) {
        if !self.open.is_touched || self.open.run_number.is_none() || self.open.is_stale {
            return;
        }
        if self.wake_millis().is_some()
            && self.host.is_loop_save_postponed(self.stored_step_count())
        {
            return;
        }
        let mut work = self.open.saved.clone().unwrap_or_default();
        work.transcript = stored_lines(self.host.app.prompt_lines(), self.host.lang());
        work.is_unscripted = self.open.is_unscripted;
        work.uses_current_manifest = !self.open.uses_earlier_manifest;
        work.script_end_nanos = self.open.script_end.map(SimTime::as_nanos);
        if let Some(settings) = self.host.app.shell_mut().and_then(|shell| shell.settings()) {
            (work.kubeconfig, work.shell_settings) = settings;
        }
        work.other_files = self.files_outside_folder();
        if matches!(self.open.source, Source::Exercise) && !self.is_changed() {
            work.steps.clear();
        } else {
            (work.steps, work.undo_counts) = (self.steps(), self.open.undo_counts.clone());
            work.discarded.clone_from(&self.open.discarded);
            (work.pace, work.is_playing) = (self.open.spec.pace, self.open.is_playing);
            // While the clock runs, update the stored time only if something else changed, to avoid a write
            // on every tick.
            if self.wake_millis().is_none() || self.open.saved.as_ref() != Some(&work) {
                (work.at_nanos, work.end_nanos) = (self.now().as_nanos(), self.end().as_nanos());
                work.until_millis = self.open.spec.until;
            }
        }
        let is_stored = self.open.saved.as_ref().is_some_and(|saved| {
            *saved == work || self.open.is_following && saved.has_same_content(&work)
        });
        if !is_stored {
            self.host.store.store_file_only(&run_name(&self.open.id), &json!(work).to_string());
            self.open.saved = Some(work);
        }
    }
}
