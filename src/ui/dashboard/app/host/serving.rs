//! The dashboard's side of `:serve`. The host owns the socket and borrows the timeline.

use crate::dashboard::page_model::Role;
use crate::kernel::Span;
use crate::runner::{ExtensionProgress, Session, Timeline, WriteOutcome};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;
use crate::ui_texts::serve::ServeCommandText;

use super::lend_timeline_to_clients::ClientPosition;
use crate::dashboard::app::menus::prompt_overlay::PromptKind;
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::app::{App, HostEffect};

#[derive(Debug)]
pub(in crate::app) struct ServerSession {
    /// The server's URL.
    server: String,
    /// The kubeconfig's file name in the working directory.
    file: String,
    /// The shell commands that select the kubeconfig.
    lines: Vec<String>,
    position: Option<ClientPosition>,
}

impl UiState {
    pub(in crate::app) fn is_served(&self) -> bool {
        self.server.is_some()
    }

    pub(in crate::app) fn set_speed(&mut self, factor: u32) {
        if let Some(session) = &mut self.session {
            (session.playback.pace, session.playback.fast_forward, session.playback.pending_time) =
                (PlaybackSpeed::from_multiplier(factor), None, Span::ZERO);
        }
    }

    pub(in crate::app) fn set_playing(&mut self, is_playing: bool) {
        let Some(session) = &mut self.session else { return };
        if !is_playing {
            session.stop();
        } else if session.now() < session.timeline().end() {
            session.play();
        }
    }
}

impl App {
    /// The name of the open scenario, and the current timeline.
    pub fn timeline(&self) -> Option<(&str, &Timeline)> {
        self.ui.session.as_ref().map(|session| (session.name(), session.timeline()))
    }

    /// Called when the host has executed [`HostEffect::Serve`]. Switches to real-time speed, which clients
    /// expect.
    pub fn on_server_started(&mut self, server: &str, file: &str, lines: Vec<String>) {
        let (server, file) = (server.to_owned(), file.to_owned());
        self.ui.server = Some(ServerSession { server, file, lines, position: None });
        self.set_speed(1);
        self.show_server_details();
    }

    pub fn on_server_stopped(&mut self) {
        self.ui.server = None;
        if let Some(session) = &mut self.ui.session {
            session.usage.is_served = false;
        }
        self.tell(Role::Mark, KubectlPromptText::ServeEnded.text(self.ui.display.lang));
    }

    /// Calls `pump` with the session and a flag that indicates whether it was rewound or switched to another
    /// branch since the last call. Does nothing during a seek, or while the run is being extended.
    /// Returns true if the screen changed.
    pub fn serve(&mut self, pump: impl FnOnce(&mut Session, bool) -> WriteOutcome) -> bool {
        if self.is_served() {
            self.exercises.seek_to_journal_end(&mut self.ui);
        }
        let (Some(serving), Some(before)) = (&self.ui.server, self.ui.client_position()) else {
            return false;
        };
        let is_rewound = serving.position.is_some_and(|last| self.ui.is_rewound_since(last));
        let name = KubectlPromptText::ClientsBranch.text(self.ui.display.lang);
        let Some(session) = &mut self.ui.session else { return false };
        session.usage.is_served = true;
        let extension = session.extend_by_batch(session.first_batch_size(), name);
        if extension == ExtensionProgress::Pending {
            // Clients wait, because the current run has no time left for their writes.
            return true;
        }
        let is_extended = extension != ExtensionProgress::Unchanged;
        let outcome = session.lend_session(name, |live| pump(live, is_rewound));
        let has_written = outcome != WriteOutcome::Unchanged;
        let position = self.ui.client_position();
        if let Some(serving) = &mut self.ui.server {
            serving.position = position;
        }
        if has_written {
            self.notify_last_action();
        }
        self.poll_kubectl() || is_extended || has_written || position != Some(before)
    }

    /// The playback speed as a multiple of real time, at least 1.
    pub fn speed(&self) -> u32 {
        let hundredths = self
            .ui
            .session
            .as_ref()
            .and_then(|session| session.playback.pace.hundredths_per_second());
        u32::try_from(hundredths.unwrap_or(0) / 100).unwrap_or(u32::MAX).max(1)
    }

    /// Starts the server, or shows its connection details if it is already running.
    pub(in crate::app) fn request_server_start(&mut self) {
        if self.is_served() {
            self.show_server_details()
        } else {
            self.ui.effects.push(HostEffect::Serve)
        }
    }

    pub(in crate::app) fn request_server_stop(&mut self) {
        if self.is_served() {
            self.ui.effects.push(HostEffect::StopServing);
        } else {
            self.tell(Role::Unknown, self.words().text(KubectlPromptText::NotServing));
        }
    }

    /// Returns the server's status label, such as `serving 127.0.0.1:40123`.
    pub(in crate::app) fn server_status_text(&self) -> Option<String> {
        let address = self.ui.server.as_ref()?.server.trim_start_matches("https://");
        Some(KubectlPromptText::Serving.fill(self.ui.display.lang, &[("address", address)]))
    }

    fn show_server_details(&mut self) {
        let (lang, Some(serving)) = (self.ui.display.lang, &self.ui.server) else { return };
        let ready = ServeCommandText::Ready.fill(lang, &[("server", &serving.server)]);
        let help = self.words().fill(KubectlPromptText::ServeUsage, &[("file", &serving.file)]);
        let text = format!("{ready}\n\n{}\n\n{help}", serving.lines.join("\n"));
        self.ui.show_text(PromptKind::Text, KubectlPromptText::ServeTitle.text(lang), &text);
    }

    fn notify_last_action(&mut self) {
        let lang = self.ui.display.lang;
        let last = self.ui.session.as_ref().and_then(|session| session.timeline().actions().last());
        let Some(last) = last else { return };
        let action = last.action.title(lang);
        self.tell(Role::Act, KubectlPromptText::ClientAction.fill(lang, &[("what", action)]));
    }
}
