//! The state that all parts of the dashboard share.

use crate::dashboard::effective_keymap::{Keymap, MessageFormatter};
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::dashboard::general::DashboardText;

use super::host::serving;
use super::input::selection::PaneNavigation;
use super::menus::prompt_overlay::PromptOverlay;
use super::open_scenario_state::OpenScenario;
use super::screen::build_screen;
use super::{DisplayOptions, HostEffect};

/// The open scenario, its overlays, and the pending effects for the host.
///
/// Invariant: independent of the guided path, exercises and the kubectl prompt.
#[derive(Debug)]
pub(super) struct UiState {
    pub(super) display: DisplayOptions,
    pub(super) keys: Keymap,
    /// The selection in the list of lessons and scenarios.
    pub(super) home: PaneNavigation,
    pub(super) session: Option<Box<OpenScenario>>,
    pub(super) overlay: Option<PromptOverlay>,
    pub(super) server: Option<serving::ServerSession>,
    pub(super) notice: Option<Text>,
    pub(super) effects: Vec<HostEffect>,
    /// The number of scenarios opened so far.
    pub(super) open_count: usize,
    pub(super) cache: build_screen::PageCache,
    pub(super) is_in_browser: bool,
}

impl UiState {
    pub(super) fn new(display: DisplayOptions) -> UiState {
        UiState {
            display,
            keys: Keymap::default(),
            home: PaneNavigation::default(),
            session: None,
            overlay: None,
            server: None,
            notice: None,
            effects: Vec::new(),
            open_count: 0,
            cache: build_screen::PageCache::default(),
            is_in_browser: false,
        }
    }

    pub(super) fn notify(&mut self, role: Role, text: impl Into<String>) {
        let text = text.into();
        let first = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
        self.notice = Some(Text::state(role, first.trim(), self.display.ascii));
    }

    pub(super) fn is_playing(&self) -> bool {
        self.session.as_ref().is_some_and(|session| session.playback.playing)
    }

    /// Warns once about unsaved changes or an unfinished background job. Returns true if it showed the warning.
    pub(super) fn warn_if_unsaved(&mut self) -> bool {
        let unsaved = |session: &&mut Box<OpenScenario>| {
            session.is_changed()
                && (!session.closing.saved || session.closing.has_background_write)
                && !session.closing.warned
        };
        let Some(session) = self.session.as_mut().filter(unsaved) else { return false };
        session.closing.warned = true;
        let warning =
            if session.closing.saved { DashboardText::JobRunning } else { DashboardText::Unsaved };
        self.notify(Role::Warning, self.words().text(warning));
        true
    }

    pub(super) fn words(&self) -> MessageFormatter<'_> {
        MessageFormatter { lang: self.display.lang, keys: &self.keys }
    }
}
