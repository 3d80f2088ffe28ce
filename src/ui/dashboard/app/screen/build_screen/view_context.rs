//! Builds the context that views are rendered from.

use crate::dashboard::page_model::Target;
use crate::dashboard::screen_model::{Focus, page_tier};
use crate::dashboard::selectable_lines::LineSelection;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::VIEWS;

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
            stops: session.lecture.stops(),
            lang,
            ascii: self.display.ascii,
            tier: page_tier(self.display.size),
            chosen: selection,
            inside: pane.open_targets.last(),
            raw: pane.is_raw(),
            filter: &pane.filter,
            asks: session.spoilers.has_open_questions,
            hides_answers: session.hides_answers(),
        }
    }
}

/// A panel's selection. The messages view shows the history of the object selected or opened in the previous
/// view.
pub(super) fn selected_target(session: &OpenScenario, focus: Focus) -> Option<&Target> {
    let pane = session.pane_for_focus(focus);
    let is_history = VIEWS[session.view].id == "messages" && pane.open_targets.is_empty();
    if focus != Focus::Main || !is_history || !pane.filter.is_empty() {
        return pane.selected.as_ref().and_then(LineSelection::target);
    }
    let before = session.panes.views.get(session.last_view)?;
    let targets = before.selected.as_ref().and_then(LineSelection::target).into_iter();
    targets.chain(before.open_targets.last()).find(|target| matches!(target, Target::Object(..)))
}
