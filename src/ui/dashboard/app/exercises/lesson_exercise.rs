//! An exercise that is opened as a step of a lesson.

use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::TaskItem;
use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::ui_texts::dashboard::guided_path::GuidedPathText;

use super::Exercises;

impl Exercises {
    pub(crate) fn open_in_lesson(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut KubectlPrompt,
        id: &str,
    ) -> Result<(), String> {
        self.open(ui, kubectl, id)?;
        if let Some(session) = &mut self.exercise_session {
            session.is_in_lesson = true;
        }
        Ok(())
    }

    pub(crate) fn has_saved(&self) -> bool {
        self.exercise_session.as_ref().is_some_and(|session| session.has_saved)
    }
}

/// In a lesson, Enter opens the next step rather than the next exercise. The link itself stays, because
/// selecting it scrolls the explanation into view.
pub(super) fn relabel_next_link(page: &mut Page, ui: &UiState) {
    for block in &mut page.blocks {
        if let Block::Chain(links) = block
            && let [link] = links.as_mut_slice()
            && let Some(TaskItem::Exercise(_)) = link.target.as_ref().and_then(TaskItem::of)
        {
            let label = ui.words().text(GuidedPathText::Continue);
            link.text = Text::state(Role::Act, label, ui.display.ascii);
        }
    }
}
