//! The state that all parts of the dashboard share.

use crate::dashboard::effective_keymap::{Keymap, Words};
use crate::dashboard::page_model::{Role, Text};
use crate::texts::dashboard::general::Say;

use super::open_scenario_state::Stage;
use super::prompt_overlay::Overlay;
use super::selection::Pane;
use super::{DisplayOptions, Effect, build_screen, serving};

/// The open scenario, what is shown over it, and the requests to the host.
///
/// Invariant: it knows nothing of the guided path, exercises or the kubectl prompt.
#[derive(Debug)]
pub(super) struct UiState {
    pub(super) look: DisplayOptions,
    pub(super) keys: Keymap,
    /// Lessons and scenarios, and where the reader stands among them.
    pub(super) home: Pane,
    pub(super) stage: Option<Box<Stage>>,
    pub(super) overlay: Option<Overlay>,
    pub(super) served: Option<serving::Served>,
    pub(super) notice: Option<Text>,
    pub(super) effects: Vec<Effect>,
    /// How many scenarios were opened.
    pub(super) opened: usize,
    pub(super) cache: build_screen::Cache,
    pub(super) is_in_browser: bool,
}

impl UiState {
    pub(super) fn new(look: DisplayOptions) -> UiState {
        UiState {
            look,
            keys: Keymap::default(),
            home: Pane::default(),
            stage: None,
            overlay: None,
            served: None,
            notice: None,
            effects: Vec::new(),
            opened: 0,
            cache: build_screen::Cache::default(),
            is_in_browser: false,
        }
    }

    pub(super) fn tell(&mut self, role: Role, text: impl Into<String>) {
        let text = text.into();
        let first = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
        self.notice = Some(Text::state(role, first.trim(), self.look.ascii));
    }

    pub(super) fn is_playing(&self) -> bool {
        self.stage.as_ref().is_some_and(|stage| stage.playing)
    }

    /// What would be lost is said once, before it is.
    pub(super) fn warned(&mut self) -> bool {
        let unsaved = |stage: &&mut Box<Stage>| stage.is_changed() && !stage.saved && !stage.warned;
        let Some(stage) = self.stage.as_mut().filter(unsaved) else { return false };
        stage.warned = true;
        self.tell(Role::Warning, self.words().text(Say::Unsaved));
        true
    }

    pub(super) fn words(&self) -> Words<'_> {
        Words { lang: self.look.lang, keys: &self.keys }
    }
}
