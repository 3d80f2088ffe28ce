//! Runs the prompt's shell at the timeline's cursor, and moves the clock when the shell asks for it.

use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::Role;
use crate::kernel::SimTime;
use crate::narration::number_format::compact_duration;
use crate::prompt_shell::{Output, Status, screen_text};
use crate::runner::WriteOutcome;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;

use super::KubectlPrompt;
use super::scrollback::Scrollback;

/// The length of the command prefix used as a branch name.
const BRANCH_NAME_CHARS: usize = 40;
/// How much of a command's output is kept for comparison with the book's.
const CAPTURED_BYTES_MAX: usize = 1 << 20;

impl KubectlPrompt {
    /// Runs the shell at the timeline's cursor, which `sleep` advances. Returns whether the screen changed.
    pub(in crate::app) fn poll_command(&mut self, ui: &mut UiState) -> bool {
        let (before, mut has_changed) = (std::mem::discriminant(&self.status()), false);
        while ui.client_position().is_some() {
            self.report_extension(ui);
            self.follow_rewind(ui);
            self.postpone_jump_to_end(ui);
            has_changed |= self.poll_shell(ui);
            if self.extend_run(ui) || self.resume_jump_to_end(ui) {
                has_changed = true;
                continue;
            }
            self.polled_at = ui.session.as_ref().map_or(SimTime::ZERO, |session| session.now());
            self.position = ui.client_position().map(|position| (ui.open_count, position));
            let session =
                ui.session.as_mut().filter(|session| session.now() < session.timeline().end());
            let (Status::Sleeping(until), Some(session)) = (self.status(), session) else { break };
            let (until, was_playing) =
                (until.min(session.timeline().end()), session.playback.playing);
            self.slept += until.since(session.now());
            // As in `prova shell`, a sleep changes a session that was reopened.
            if session.live.saved_clock().is_some() {
                session.live.note_side_change();
            }
            session.go_to_time(until);
            (session.playback.playing, has_changed) = (was_playing, true);
        }
        if self.status() == Status::Ready && !self.slept.is_zero() {
            self.has_slept = true;
            let span = compact_duration(ui.display.lang, std::mem::take(&mut self.slept));
            self.print(
                Role::Faint,
                &GuidedPathText::Slept.fill(ui.display.lang, &[("span", span)]),
            );
        }
        if let Some(session) = &mut ui.session {
            session.closing.has_background_write = self.has_background_write();
        }
        has_changed || before != std::mem::discriminant(&self.status())
    }

    /// Turns the clock back, but not the files. Returns false if a background job prevents it.
    pub(in crate::app) fn return_to(&mut self, ui: &mut UiState, at: SimTime) -> bool {
        let shell = self.shell.as_mut().filter(|shell| shell.is_idle());
        let session = ui.session.as_mut().filter(|session| at < session.now());
        let (Some(shell), Some(session)) = (shell, session) else { return false };
        session.timeline_mut().seek(at);
        shell.keep_files();
        self.position = None;
        true
    }

    fn follow_rewind(&mut self, ui: &mut UiState) {
        let position = self.position.filter(|(_, before)| ui.is_rewound_since(*before));
        let (Some((opened, _)), Some(shell)) = (position, &mut self.shell) else { return };
        if !shell.is_idle() {
            self.output.print_line(Role::Warning, KubectlPromptText::Rewound.text(ui.display.lang));
            self.queued.clear();
        }
        // Nobody reads the output of a closed prompt.
        if !self.is_open && opened == ui.open_count && shell.has_background_write() {
            ui.notify(Role::Warning, KubectlPromptText::Rewound.text(ui.display.lang));
        }
        shell.on_rewind(opened != ui.open_count);
        self.is_jump_postponed = false;
    }

    /// Starts to extend the run if a command waits for one. Returns whether it did.
    fn extend_run(&mut self, ui: &mut UiState) -> bool {
        let (Some(shell), Some(session)) = (&mut self.shell, &mut ui.session) else { return false };
        if !shell.take_extension_request() {
            return false;
        }
        self.extended_branch = Some(session.live.current_number());
        let line = shell.masked_line(session.timeline().run());
        session.start_extension(&line.chars().take(BRANCH_NAME_CHARS).collect::<String>())
    }

    /// Says so if the extension has opened a branch.
    fn report_extension(&mut self, ui: &UiState) {
        let (Some(branch), Some(session)) = (self.extended_branch.take(), &ui.session) else {
            return;
        };
        let has_branched = session.live.continues(branch);
        if has_branched && !(session.usage.is_scratch && session.reading.is_reading) {
            let args = [("number", (session.live.current_number() + 1).to_string())];
            self.print(Role::Mark, &KubectlPromptText::Branched.fill(ui.display.lang, &args));
        }
    }

    fn poll_shell(&mut self, ui: &mut UiState) -> bool {
        let shell = self.shell.as_mut().filter(|shell| !shell.is_idle());
        let (Some(shell), Some(session)) = (shell, &mut ui.session) else { return false };
        let name: String = self.command_line.chars().take(BRANCH_NAME_CHARS).collect();
        // An exercise is graded up to its own end.
        shell.can_extend_run = self.exercise_id.is_none() && session.live.has_room_to_extend();
        let outcome =
            session.lend_session(&name, |live| live.write(|timeline| shell.poll(timeline)).1);
        session.live.set_kubeconfigs(shell.kubeconfigs());
        let has_written = outcome != WriteOutcome::Unchanged;
        let has_branched = outcome == WriteOutcome::Branched;
        // A job gets a turn after each step of playback, and playing from event to event skips the time between.
        if has_written
            && shell.has_background_job()
            && session.playback.pace == PlaybackSpeed::Facts
        {
            session.playback.pace = PlaybackSpeed::default();
        }
        if has_branched
            && let Some(last) = session.timeline().actions().last()
            && let Some(command) = last.action.typed_command()
        {
            // The typed line may hold a secret, which the journaled text hides.
            let name: String = command.chars().take(BRANCH_NAME_CHARS).collect();
            session.live.name_branch(&name);
        }
        // A scene of the web workbench has no list of branches. It offers Undo instead.
        if has_branched && !(session.usage.is_scratch && session.reading.is_reading) {
            let args = [("number", (session.live.current_number() + 1).to_string())];
            self.output
                .print_line(Role::Mark, &KubectlPromptText::Branched.fill(ui.display.lang, &args));
        }
        ui.effects.extend(shell.take_effect());
        let outputs = shell.take_output();
        for output in &outputs {
            if self.captured.len() < CAPTURED_BYTES_MAX {
                self.captured.push_str(&output.text());
            }
            match output {
                Output::Stdout(bytes) => self.output.write(Role::Plain, &screen_text(bytes)),
                Output::Stderr(bytes) => self.output.write(Role::Warning, &screen_text(bytes)),
                Output::Note(text) => {
                    self.output.print_wrapped(Role::Mark, text, ui.display.size.0.into())
                }
                Output::Clear => self.output = Scrollback::default(),
                Output::Redraw => self.output.erase_output(),
            }
        }
        if let Status::Exited(_) = shell.status() {
            shell.restart_shell();
            self.close();
        }
        has_written || !outputs.is_empty()
    }
}
