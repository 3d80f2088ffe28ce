//! The student's shell and the cluster for one part of an exam. Each API write is saved immediately to the
//! part's journal, the log of write requests that is replayed to restore the cluster.

use std::path::Path;
use std::sync::Arc;

use crate::course::exam::{ExamError, ExamFile};
use crate::course::exercise_revision::workspace_path;
use crate::course::incident_journal::{self, MAX_TIME, strip_trailing_clock_line};
use crate::course::journal_recorder::JournalRecorder;
use crate::course::{Exercise, Submission};
use crate::prompt_shell::{Status, Workstation};
use crate::runner::{RunOptions, Timeline};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang, fold_case_and_diacritics};

use super::storage::{self, unix_now};
use crate::cli::exercises::user_data;
use crate::cli::output::atomic_write;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::set_aside::write_aside;
use crate::cli::serving::shell_driver::ShellDriver;
use crate::cli::tui::shell_terminal::ShellHost;
use crate::cli::workspace_root::locate;

/// How long the simulation keeps running at the prompt after each input line. `WAITING_SECS` applies instead
/// while a command waits. The limits keep an idle terminal from using up the incident's virtual time.
const IDLE_SECS: u64 = 60;
const WAITING_SECS: u64 = 900;
/// The student is reminded of the time limit when this many seconds remain.
const REMINDER_SECS: [u64; 2] = [300, 60];
/// The interval at which a failed save is retried while the student enters no commands.
const RETRY_SECS: u64 = 10;

/// A journal that could not be stored.
struct FailedSave {
    journal: String,
    warning: String,
    retry_at: u64,
}

pub(super) struct ExamSession {
    pub(super) file: ExamFile,
    pub(super) shell: ShellDriver,
    pub(super) exercise: Exercise,
    /// What is in the journal, whether or not it has been saved.
    pub(super) recorder: JournalRecorder,
    /// The command line that the shell is running. It is written to the journal as a comment.
    pub(super) command: String,
    lang: Lang,
    part: usize,
    failed_save: Option<FailedSave>,
    /// Whether the student has been warned that saving fails, and has not yet been told that it works again.
    is_warned: bool,
    last_line_at: u64,
    last_seconds_left: u64,
}

impl ExamSession {
    /// Opens an exam part by replaying its journal. `part` is a zero-based index.
    pub(super) fn open(file: ExamFile, part: usize, lang: Lang) -> Result<ExamSession, String> {
        let (exercise, submission) = file.load(part, lang).map_err(|error| error.text(lang))?;
        let Submission::Scenario(scenario) = submission else {
            return Err(ExamError::OtherCauses.text(lang));
        };
        let plan = incident_journal::build_interactive_plan(&scenario.0, MAX_TIME);
        let mut timeline = Timeline::new(Arc::new(plan), RunOptions { seed: None, observe: false })
            .map_err(|error| error.to_string())?;
        timeline.seek(scenario.0.until);
        let task = (workspace_path(&exercise, "task.md"), exercise.text().to_owned());
        // Skip the first starter file. It is the journal, which an exam stores in the exam file instead.
        for (name, text) in exercise.starter_files().into_iter().skip(1).chain([task]) {
            // The error is ignored: an existing file is kept, and an unwritable folder is reported when
            // saving.
            let _ = user_data::begin_workspace(|| {
                atomic_write::create_new_file(Path::new(&locate(&name)), text.as_bytes())
            });
        }
        let workstation = Workstation::new(lang, Some(&exercise), true);
        Ok(ExamSession {
            file,
            shell: ShellDriver::for_exercise(workstation, timeline),
            exercise,
            recorder: JournalRecorder::starting_at(scenario.0.until),
            command: String::new(),
            lang,
            part,
            failed_save: None,
            is_warned: false,
            last_line_at: unix_now(),
            last_seconds_left: 0,
        })
    }

    /// Stores the new writes and the simulated time. If the file cannot be written, the next call stores them.
    ///
    /// Errors: the time is up, another window has changed this part, or the file cannot be written.
    pub(super) fn save(&mut self) -> Result<(), String> {
        let (lang, part) = (self.lang, self.part);
        let expected = self.file.journal(part).to_owned();
        let journal = self.failed_save.take().map_or_else(|| expected.clone(), |save| save.journal);
        let text = self.recorder.record(&journal, &self.command, self.shell.timeline());
        let expected = strip_trailing_clock_line(&expected);
        let outcome = storage::update(&mut self.file, lang, |file| {
            // Accept a stored journal that already contains some of this terminal's new writes, because a
            // failed save may still have updated the backup copy.
            let stored = strip_trailing_clock_line(file.journal(part));
            let is_from_this_window = stored.starts_with(expected) && text.starts_with(stored);
            is_from_this_window.then(|| file.record(part, &text, unix_now()))
        });
        match outcome {
            Ok(Some(result)) => result.map_err(|error| error.text(lang)),
            Ok(None) if strip_trailing_clock_line(&text) == expected => self.switch_to(part),
            Ok(None) => self.switch_to(part).and(Err(ExamText::OtherWindow.text(lang).to_owned())),
            Err(error) => {
                let warning = ExamText::NotSaved.fill(lang, &[("error", &error)]);
                let retry_at = unix_now() + RETRY_SECS;
                self.failed_save = Some(FailedSave { journal: text, warning, retry_at });
                Err(error)
            }
        }
    }

    /// Like `save`, but a failed write is not an error while the exam has time left.
    pub(super) fn save_or_defer(&mut self) -> Result<(), String> {
        let result = self.save();
        let has_time = self.file.seconds_left(unix_now()) != Some(0);
        if self.failed_save.is_some() && has_time { Ok(()) } else { result }
    }

    fn save_warning(&self) -> Option<String> {
        self.failed_save.as_ref().map(|save| save.warning.clone())
    }

    fn switch_to(&mut self, part: usize) -> Result<(), String> {
        let opened = ExamSession::open(self.file.clone(), part, self.lang)?;
        *self = ExamSession {
            last_seconds_left: self.last_seconds_left,
            is_warned: self.is_warned,
            ..opened
        };
        Ok(())
    }

    pub(super) fn reset(&mut self) -> Result<String, String> {
        let (lang, part) = (self.lang, self.part);
        let journal_file = self.exercise.desk_file();
        let copy = storage::update(&mut self.file, lang, |file| {
            let is_kept = file.is_attempted(part) && file.seconds_left(unix_now()) != Some(0);
            let copy = is_kept
                .then(|| keep_journal(&journal_file, file.journal(part), lang))
                .transpose()?;
            file.record(part, "", unix_now()).map(|()| copy).map_err(|error| error.text(lang))
        })??;
        self.switch_to(part)?;
        let mut lines = vec![self.fill(ExamText::WasReset)];
        lines.extend(copy.map(|copy| ExamText::WorkSetAside.fill(lang, &[("files", copy)])));
        Ok(lines.join("\n"))
    }

    /// Formats a message, substituting the current part number and the total number of parts.
    pub(super) fn fill(&self, key: ExamText) -> String {
        let args = [("part", self.part + 1), ("count", self.file.code().part_count())];
        key.fill(self.lang, &args.map(|(name, number)| (name, number.to_string())))
    }

    pub(super) fn task(&self) -> String {
        let Exercise { title, .. } = &self.exercise;
        format!(
            "{} · {title}\n\n{}\n",
            self.fill(ExamText::PartHeading),
            self.exercise.plain_task(78)
        )
    }

    /// Grades the current part. Returns whether it passed, and the message to show to the student.
    pub(super) fn check(&self) -> Result<(bool, String), String> {
        let check = self.file.check(self.part, self.lang).map_err(|error| error.text(self.lang))?;
        let key = if check.is_passed { ExamText::Repaired } else { ExamText::NotRepaired };
        let mut lines = vec![self.fill(key)];
        for (requirement, changes) in &check.unmet {
            lines.push(ExamText::Unmet.fill(self.lang, &[("requirement", requirement)]));
            lines.extend(changes.iter().map(|change| format!("  {change}")));
        }
        lines.extend(check.remarks);
        Ok((check.is_passed, lines.join("\n")))
    }

    /// Runs a line if it is one of the exam's own commands.
    fn run_exam_command(&mut self, line: &str) -> Result<Option<String>, String> {
        let (line, count) = (fold_case_and_diacritics(line), self.file.code().part_count());
        let index =
            |word: &str| word.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        Ok(Some(match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["task" | "gorev"] => self.task(),
            // After a failed save, show a warning instead of running these commands. They read the stored
            // journals, which do not contain the unsaved work.
            _ if self.failed_save.is_some() && grades_or_leaves_part(&line) => {
                self.save_warning().unwrap_or_default()
            }
            ["check" | "denetle"] => self.check()?.1,
            ["status" | "durum" | "time" | "sure"] => describe_status(&self.file, self.lang),
            ["next" | "sonraki"] => {
                self.switch_to((self.part + 1) % count).map(|()| self.task())?
            }
            ["part" | "soru", number] => {
                self.switch_to(index(number).unwrap_or(count)).map(|()| self.task())?
            }
            // The part number is required, so that typing `reset` to clear the terminal does not reset the
            // part.
            ["reset" | "bastan", number] if index(number) == Some(self.part) => self.reset()?,
            ["reset" | "bastan", _] => self.fill(ExamText::OtherPartNotReset),
            ["reset" | "bastan" | "rewind", ..] | ["part" | "soru" | "help" | "yardim" | "?"] => {
                self.fill(ExamText::Commands)
            }
            ["hint" | "ipucu" | "solution" | "cozum"] => self.fill(ExamText::NoHints),
            [_, ..] if self.recorder.clock() >= MAX_TIME && line.trim() != "exit" => {
                self.fill(ExamText::ClusterTimeUsed)
            }
            _ => return Ok(None),
        }))
    }
}

/// Sets a part's journal aside in the part's folder, under the name that `learn --reset` gives to a journal.
fn keep_journal(name: &str, journal: &str, lang: Lang) -> Result<String, String> {
    let copy = write_aside(&locate(name), journal.as_bytes());
    copy.map_err(|error| write_error_mapper(name)(error).text(lang))
}

/// Whether a line is one of the exam's commands that read the stored journals.
pub(super) fn grades_or_leaves_part(line: &str) -> bool {
    let line = fold_case_and_diacritics(line);
    let words: Vec<&str> = line.split_whitespace().collect();
    matches!(words[..], ["check" | "denetle" | "next" | "sonraki"] | ["part" | "soru", _])
}

fn describe_time_left(seconds: u64, lang: Lang) -> String {
    ExamText::TimeLeft.fill(lang, &[("minutes", seconds.div_ceil(60).to_string())])
}

/// Describes the exam's status: the parts that have changes, the remaining time, and the file to submit.
pub(super) fn describe_status(file: &ExamFile, lang: Lang) -> String {
    let untouched = (0..file.code().part_count()).filter(|part| !file.is_attempted(*part));
    let parts = untouched.map(|part| (part + 1).to_string()).collect::<Vec<_>>().join(", ");
    let seconds = file.seconds_left(unix_now()).filter(|seconds| *seconds > 0);
    let lines = [
        (!parts.is_empty()).then(|| ExamText::Untouched.fill(lang, &[("parts", &parts)])),
        seconds.map(|seconds| describe_time_left(seconds, lang)),
        Some(ExamText::HandIn.fill(lang, &[("file", storage::file_path(file.code()))])),
    ];
    lines.into_iter().flatten().collect::<Vec<_>>().join("\n")
}

impl ShellHost for ExamSession {
    fn shell(&mut self) -> &mut ShellDriver {
        &mut self.shell
    }

    fn after_poll(&mut self) -> Result<Option<String>, String> {
        let seconds = self.file.seconds_left(unix_now()).unwrap_or(u64::MAX);
        let is_retry_due =
            self.failed_save.as_ref().is_some_and(|save| save.retry_at <= unix_now());
        let has_written = self.recorder.is_due(self.shell.timeline());
        if seconds == 0 || is_retry_due || has_written {
            self.save_or_defer()?;
        }
        if self.is_warned != self.failed_save.is_some() {
            self.is_warned = !self.is_warned;
            return Ok(self.save_warning().or_else(|| Some(self.fill(ExamText::SavedAgain))));
        }
        let passed = seconds..std::mem::replace(&mut self.last_seconds_left, seconds);
        let is_due = REMINDER_SECS.iter().any(|reminder| passed.contains(reminder));
        Ok(is_due.then(|| describe_time_left(seconds, self.lang)))
    }

    fn intercept(&mut self, line: &str) -> Option<String> {
        self.last_line_at = unix_now();
        if self.shell.workstation.status() != Status::Ready {
            return None;
        }
        let had_job = self.shell.workstation.has_unfinished_job()
            && !self.shell.workstation.has_background_wait_expired();
        let answer = self.save_or_defer().and_then(|()| self.run_exam_command(line));
        // Switching to another part, or a reset, replaces the shell and so ends its jobs.
        if had_job && !self.shell.workstation.has_unfinished_job() {
            self.shell.workstation.note(ShellText::JobUnfinished.text(self.lang));
        }
        line.clone_into(&mut self.command);
        answer.unwrap_or_else(Some)
    }

    fn is_clock_paused(&self) -> bool {
        let is_idle = matches!(self.shell.workstation.status(), Status::Ready | Status::Reading);
        unix_now().saturating_sub(self.last_line_at)
            > if is_idle { IDLE_SECS } else { WAITING_SECS }
    }
}
