//! Builds the context that views are rendered from.

use crate::dashboard::screen_model::{Focus, page_tier};
use crate::dashboard::view_context::ViewContext;

use super::selected_target;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;

impl UiState {
    /// The context from which a panel's pages are built.
    pub(crate) fn view_context<'s>(
        &self,
        session: &'s OpenScenario,
        focus: Focus,
    ) -> ViewContext<'s> {
        let lang = self.display.lang;
        let pane = session.pane_for_focus(focus);
        let selection = selected_target(session, focus);
        let run = session.timeline().run();
        let observation = session.observation();
        ViewContext {
            run,
            seen: observation,
            known: session.timeline().known().seen().unwrap_or(observation),
            lang,
            ascii: self.display.ascii,
            tier: page_tier(self.display.size),
            chosen: selection,
            inside: pane.open_targets.last(),
            raw: pane.is_raw(),
            filter: &pane.filter,
            asks: session.has_open_questions,
            hides_answers: session.hides_answers(),
        }
    }
}
