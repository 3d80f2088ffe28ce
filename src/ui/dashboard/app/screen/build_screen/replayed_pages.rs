//! Builds the two pages that show the results of replays: the causes and the verdict.

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Block, Page, Target};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::{
    Replayed, VIEWS, fork_verdict_page, remedy_index, replayed_causes_page, target_subject,
};
use crate::narration::explanation::Subject;

impl OpenScenario {
    /// The progress of the replays that a panel may show, and whether the panel has the focus.
    pub(super) fn replays_in_panel(&self, panel: Focus) -> Option<((Subject, [bool; 3]), bool)> {
        let shows_replays = panel == Focus::Why || panel == Focus::Main && self.shows_verdict();
        Some((self.replay_progress().filter(|_| shows_replays)?, self.focus == panel))
    }
}

impl App {
    pub(in crate::app) fn causes_page(
        &self,
        session: &OpenScenario,
        cx: &ViewContext<'_>,
        target: &Target,
    ) -> Page {
        let key = |command| (session.focus == Focus::Why).then(|| self.words().key(command));
        let keys = [Command::Fork, Command::Why].map(key);
        let [fork_key, why_key] = keys.each_ref().map(Option::as_deref);
        let replayed = target_subject(cx, target).map(|subject| session.replayed(&subject));
        let settings = &session.changed_settings();
        let replayed = Replayed { fork_key, why_key, settings, ..replayed.unwrap_or_default() };
        replayed_causes_page(cx, target, replayed)
    }

    /// Whether the focused panel lists remedies, which may be out of view. The fork key then opens one.
    pub(in crate::app) fn lists_remedies(&self) -> bool {
        let focus = self.ui.session.as_ref().map(|session| session.focus);
        let page = self.ui.cache.pages.iter().find(|(panel, ..)| Some(*panel) == focus);
        page.is_some_and(|(_, _, page)| page.targets().into_iter().find_map(remedy_index).is_some())
    }

    pub(super) fn verdict_page(&self, session: &OpenScenario, cx: &ViewContext<'_>) -> Page {
        let key = (session.focus == Focus::Main).then(|| self.words().key(Command::Fork));
        let (fork_key, settings) = (key.as_deref(), &session.changed_settings());
        let replayed = Replayed { fork_key, settings, ..session.replayed_verdict() };
        let mut page = match session.compare_with_base(cx.lang) {
            Some((change, result)) => fork_verdict_page(cx, change, &result),
            None => VIEWS[session.view].page(cx),
        };
        page.blocks.extend(replayed.blocks(cx));
        page
    }
}

pub(super) fn has_cause_chain(page: &Page) -> bool {
    page.blocks.iter().any(|block| matches!(block, Block::Chain(links) if !links.is_empty()))
}
