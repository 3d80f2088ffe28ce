//! Runs the student's shell against a timeline, outside the dashboard.

use std::io::{IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::dashboard::app::HostEffect;
use crate::kernel::Span;
use crate::prompt_shell::{HostFiles, Output, Status, Workstation, screen_text};
use crate::runner::{Branch, Session, Timeline, WriteOutcome};
use crate::ui_texts::Key as _;
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::shell::ShellText;

use super::boot_served_cluster::report_failure;
use super::real_time_pacing::time_after;
use super::save_as_scenario::save_session;
use super::session_recorder::{RecordedSession, SessionRecorder};
use crate::cli::editor_command::configured_editor;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::prompt_files::PromptFiles;
use crate::cli::read_text_file::stdin_refusal;
use crate::cli::{kubectl_files, shell_files};

#[derive(Debug)]
pub(crate) struct ShellDriver {
    pub(crate) workstation: Workstation,
    pub(crate) session: Session,
    /// Whether the shell belongs to an exercise, whose session is not saved as a scenario.
    is_exercise: bool,
    /// Saves the session as it changes.
    pub(crate) recorder: Option<SessionRecorder>,
    /// The files of the workstation, as they are kept with the session.
    pub(crate) prompt_files: PromptFiles,
    /// Whether another thread reads standard input, and so would consume the key presses meant for an editor.
    pub(crate) is_input_shared: bool,
}

/// The exit code of a shell that a signal has ended.
pub(crate) const INTERRUPTED: i32 = 130;

pub(crate) fn exit_with(code: i32) -> CliExit {
    if code == 0 { CliExit::Success } else { CliExit::Kubectl(u8::try_from(code).unwrap_or(1)) }
}

impl ShellDriver {
    pub(crate) fn new(
        workstation: Workstation,
        session: Session,
        recorder: Option<SessionRecorder>,
    ) -> ShellDriver {
        ShellDriver {
            workstation,
            session,
            is_exercise: false,
            recorder,
            prompt_files: PromptFiles::default(),
            is_input_shared: false,
        }
    }

    pub(crate) fn for_exercise(workstation: Workstation, timeline: Timeline) -> ShellDriver {
        let session = Session::new(String::new(), Branch::new(None, timeline));
        ShellDriver { is_exercise: true, ..ShellDriver::new(workstation, session, None) }
    }

    pub(crate) fn timeline(&self) -> &Timeline {
        self.session.timeline()
    }

    pub(crate) fn timeline_mut(&mut self) -> &mut Timeline {
        self.session.timeline_mut()
    }

    /// Runs the shell until it blocks. Its writes are saved before their output is shown.
    pub(crate) fn poll(&mut self, screen: &mut CliScreen) -> Status {
        let (before, was_idle) = (self.timeline().run().now(), self.workstation.is_idle());
        let was_running = !matches!(self.workstation.status(), Status::Ready | Status::Reading);
        let (status, outcome) = self.session.write(|timeline| self.workstation.poll(timeline));
        screen.unsaved.update(Some(&self.workstation));
        self.session.set_kubeconfigs(self.workstation.kubeconfigs());
        let Some(recorder) = &mut self.recorder else { return status };

        // The branch that was left keeps the files from before the rewind.
        if outcome == WriteOutcome::Branched {
            recorder.record(&self.session, &mut self.prompt_files);
        }
        if self.prompt_files.follow(Some(&self.workstation)) {
            self.session.note_side_change();
        }
        if matches!(status, Status::Sleeping(_)) || self.session.timeline().run().now() < before {
            recorder.on_clock_moved();
        }
        let has_job_ended = !was_idle && self.workstation.is_idle();
        if was_running && matches!(status, Status::Ready | Status::Reading) || has_job_ended {
            recorder.on_command_ended();
        }
        recorder.record(&self.session, &mut self.prompt_files);
        recorder.take_warnings().iter().for_each(|warning| self.workstation.note(warning));
        status
    }

    /// Completes the files of a session that is being recorded, and reports them.
    pub(crate) fn finish_recording(&mut self, screen: &mut CliScreen) -> Option<RecordedSession> {
        Some(self.recorder.take()?.finish(&self.session, &mut self.prompt_files, screen))
    }

    /// Call this when the shell ends. Reports the jobs that end with it, unless the shell has done so.
    pub(crate) fn report_cut_jobs(&self, screen: &mut CliScreen) {
        if self.workstation.has_unfinished_job() && !self.workstation.has_background_wait_expired()
        {
            screen.error(&format!("[prova] {}", ShellText::JobUnfinished.text(screen.lang)));
        }
        if self.workstation.has_listening_job() {
            screen.error(&format!("[prova] {}", ShellText::ListenerStopped.text(screen.lang)));
        }
    }

    pub(crate) fn execute(&mut self, effect: HostEffect, screen: &mut CliScreen) {
        let lang = screen.lang;
        let can_edit = if std::io::stdin().is_terminal() {
            !self.is_input_shared
        } else {
            configured_editor().is_some()
        };
        let answer = match (effect, can_edit) {
            (HostEffect::ReadManifests(name), _) => kubectl_files::read_manifest_files(&name),
            (HostEffect::ReadFile(name), _) => kubectl_files::read_file(&name),
            (HostEffect::ListFolder(name), _) => shell_files::list_folder(&name, lang),
            (HostEffect::WriteFile { name, bytes, replace }, _) => {
                shell_files::write_file(&name, &bytes, replace, lang)
            }
            (HostEffect::Save { name, .. }, _) => shell_files::check_writable(&name, lang)
                .map_err(|error| format!("save: {name}: {error}"))
                .and_then(|()| self.save(&name, screen)),
            (HostEffect::EditText(text), _) => {
                screen.unsaved.has_typed_text = true;
                kubectl_files::edit_text(&text, lang)
            }
            (HostEffect::EditFile { program, name, text }, true) => {
                shell_files::edit_file(&program, &name, &text, &mut screen.unsaved, lang)
            }
            _ => Err(ShellText::NoEditor.text(lang).to_owned()),
        };
        self.workstation.provide(answer);
    }

    /// Writes the session as a scenario.
    pub(crate) fn save(&mut self, file: &str, screen: &mut CliScreen) -> HostFiles {
        let lang = screen.lang;
        if self.is_exercise {
            return Err(ShellText::NoSession.text(lang).to_owned());
        }
        self.prompt_files.follow(Some(&self.workstation));
        save_session(&self.session, &self.prompt_files, file, lang)?
            .iter()
            .for_each(|saved| screen.print_info(&saved.text(lang)));
        Ok(Vec::new())
    }

    /// Runs at full speed until the shell needs input or exits. If a command is still waiting after `limit`,
    /// reports it, stops it and returns `None`. Once `shutdown` is set, the shell is treated as exited.
    pub(crate) fn run_until_input(
        &mut self,
        limit: Span,
        shutdown: &AtomicBool,
        screen: &mut CliScreen,
    ) -> Option<Status> {
        screen.unsaved.watch_terminal(screen.lang);
        let mut deadline = time_after(self.timeline(), limit);
        while !shutdown.load(Ordering::SeqCst) {
            let status = self.poll(screen);
            self.print_output(screen);
            let now = self.timeline().run().now();
            match status {
                Status::Ready | Status::Reading | Status::Exited(_) => return Some(status),
                Status::NeedsHost => {
                    let effect = self.workstation.take_effect()?;
                    self.execute(effect, screen);
                }
                Status::Busy | Status::Sleeping(_) | Status::Waiting(_) if now >= deadline => {
                    let text =
                        ShellText::StillWaits.fill(screen.lang, &[("limit", limit.to_string())]);
                    report_failure(screen, &text, CliExit::Failed);
                    self.workstation.stop_command();
                    return None;
                }
                Status::Busy => {}
                Status::Sleeping(until) => {
                    deadline = (deadline + until.since(now)).min(self.timeline().end());
                    self.timeline_mut().seek(until.min(deadline));
                }
                Status::Waiting(until) => self.timeline_mut().seek(until.min(deadline)),
            }
        }
        Some(Status::Exited(INTERRUPTED))
    }

    /// Runs until the background jobs have finished their writes. Returns whether there were any.
    pub(crate) fn finish_background_writes(
        &mut self,
        limit: Span,
        shutdown: &AtomicBool,
        screen: &mut CliScreen,
    ) -> bool {
        if !self.workstation.has_background_write() {
            return false;
        }
        self.workstation.finish_background_writes();
        self.run_until_input(limit, shutdown, screen);
        true
    }

    /// Feeds lines to the shell whenever it is ready for input, and returns the exit code. Nothing more runs
    /// once `shutdown` is set.
    pub(crate) fn run_script(
        &mut self,
        next_line: &mut dyn FnMut() -> Option<String>,
        limit: Span,
        shutdown: &AtomicBool,
        screen: &mut CliScreen,
    ) -> CliExit {
        loop {
            match self.run_until_input(limit, shutdown, screen) {
                None => {
                    self.report_cut_jobs(screen);
                    return CliExit::Failed;
                }
                Some(Status::Exited(code)) => {
                    self.report_cut_jobs(screen);
                    return exit_with(code);
                }
                Some(_) => match next_line() {
                    Some(line) => {
                        drop(self.workstation.enter_line(line.trim_end_matches(['\r', '\n'])))
                    }
                    // Stop here, because ending the input would run a command with a truncated
                    // here-document.
                    None if stdin_refusal(screen.lang).is_some() => return CliExit::Invalid,
                    None => self.workstation.end_input(),
                },
            }
        }
    }

    fn print_output(&mut self, screen: &mut CliScreen) {
        for output in self.workstation.take_output() {
            match output {
                Output::Stdout(bytes) => screen.write(&screen_text(&bytes)),
                Output::Stderr(bytes) => {
                    let _ = std::io::stderr()
                        .write_all(escape_unprintable(&screen_text(&bytes)).as_bytes());
                }
                Output::Note(text) => screen.error(&text),
                Output::Clear | Output::Redraw => {}
            }
            screen.flush();
        }
    }
}
