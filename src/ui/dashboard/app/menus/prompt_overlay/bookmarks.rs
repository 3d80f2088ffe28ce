//! The prompts that create and list bookmarks.

use crate::dashboard::page_model::{Role, Text};
use crate::narration::fact_sentence::describe_target;
use crate::narration::number_format;
use crate::runner::MarkKind;
use crate::ui_texts::dashboard::general::DashboardText;

use super::super::prompt_actions::MenuAction;
use super::{MenuItem, PromptKind};
use crate::dashboard::app::playback::goto_parser::mark_name;
use crate::dashboard::app::ui_state::UiState;

impl UiState {
    pub(crate) fn open_bookmark_prompt(&mut self) {
        self.open_prompt(
            PromptKind::Mark,
            DashboardText::MarkTitle,
            Some(DashboardText::MarkLabel),
            Vec::new(),
        );
    }

    pub(crate) fn open_bookmark_list(&mut self) {
        let items = self.bookmark_menu_items();
        let is_empty = items.is_empty();
        self.open_prompt(
            PromptKind::Marks,
            DashboardText::MarksTitle,
            Some(DashboardText::NarrowLabel),
            items,
        );
        if is_empty {
            self.set_prompt_help(DashboardText::NoMarks);
        }
    }

    /// The timeline's marks as menu items.
    pub(super) fn bookmark_menu_items(&self) -> Vec<MenuItem> {
        let (lang, ascii) = (self.display.lang, self.display.ascii);
        let Some(session) = &self.session else { return Vec::new() };
        let marks = session.visible_marks();
        let item = |mark: &crate::runner::TimeMarker| {
            let role = match mark.kind {
                MarkKind::Step => Role::Warning,
                MarkKind::Bookmark | MarkKind::Own => Role::Mark,
                MarkKind::Action => Role::Act,
            };
            // If a scenario step has no note, show the object that it acts on instead.
            let detail = match mark.note.as_str() {
                "" => describe_target(&mark.target, lang),
                note => note.to_owned(),
            };
            let description = Text::state(role, mark_name(mark, lang), ascii)
                .and(Role::Faint, if detail.is_empty() { "" } else { "  " })
                .and(Role::Plain, detail);
            MenuItem::new(
                Text::plain(number_format::format_timestamp(lang, mark.at)),
                description,
                MenuAction::GoTo(mark.at),
            )
        };
        marks.iter().map(item).collect()
    }
}
