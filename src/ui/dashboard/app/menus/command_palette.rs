//! The command palette and the help, which lists the key bindings, including the user's own.

use crate::dashboard::default_key_bindings::{BINDINGS, Command};
use crate::dashboard::effective_keymap::MessageFormatter;
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::views::{VIEWS, find_view};
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Lang, fold_case_and_diacritics};

use super::prompt_actions::MenuAction;
use super::prompt_overlay::{MenuItem, PromptKind};
use crate::dashboard::app::ui_state::UiState;

impl UiState {
    pub(in crate::app) fn open_command_palette(&mut self) {
        let items = palette_items(self.words(), |name, other, keys| {
            // The search also matches the name in the other language.
            let description =
                Text::plain("").and(Role::Key, keys).and(Role::Faint, format!("  {other}"));
            [Text::plain(name), description]
        });
        self.open_prompt(
            PromptKind::Palette,
            DashboardText::PaletteTitle,
            Some(DashboardText::PaletteLabel),
            items,
        );
        self.set_prompt_help(DashboardText::PaletteHow);
    }

    pub(in crate::app) fn open_help(&mut self) {
        let lang = self.display.lang;
        let mut items = Vec::new();
        for row in BINDINGS {
            let description = Text::plain(row.help.template(lang));
            // A command without a key binding is invoked by name.
            let is_unbound = self.keys.keys(row.command).is_empty();
            let keys = if is_unbound {
                self.words().key(row.command)
            } else {
                self.keys.shown(row.command)
            };
            let keys = Text::new(Role::Key, keys);
            items.push(MenuItem::new(keys, description, MenuAction::Command(row.command)));
        }
        for (index, view) in VIEWS.iter().enumerate() {
            let keys = Text::new(Role::Key, view.shown_key());
            let description = Text::plain(view.name.template(lang));
            items.push(MenuItem::new(keys, description, MenuAction::Command(Command::View(index))));
        }
        self.open_prompt(
            PromptKind::Help,
            DashboardText::HelpTitle,
            Some(DashboardText::NarrowLabel),
            items,
        );
    }
}

/// Finds a command by its English or Turkish name.
pub(super) fn find_command_by_name(line: &str) -> Option<Command> {
    let query = fold_case_and_diacritics(line.trim());
    let matches = |name: &crate::ui_texts::LocalizedText| {
        fold_case_and_diacritics(name.tr) == query || fold_case_and_diacritics(name.en) == query
    };
    let view = find_view(line.trim()).map(Command::View);
    let row = BINDINGS.iter().find(|row| matches(&row.name)).map(|row| row.command);
    row.or(view)
}

fn palette_items(
    MessageFormatter { lang, keys }: MessageFormatter<'_>,
    format_columns: impl Fn(&str, &str, &str) -> [Text; 2],
) -> Vec<MenuItem> {
    let other = match lang {
        Lang::Tr => Lang::En,
        Lang::En => Lang::Tr,
    };
    let views = VIEWS.iter().enumerate().map(|(index, view)| {
        let key = view.shown_key();
        let columns = format_columns(view.name.template(lang), view.name.template(other), &key);
        MenuItem { columns, action: MenuAction::Command(Command::View(index)) }
    });
    let rows = BINDINGS.iter().map(|row| {
        let key_label = keys.shown(row.command);
        let columns = format_columns(row.name.template(lang), row.name.template(other), &key_label);
        MenuItem { columns, action: MenuAction::Command(row.command) }
    });
    rows.chain(views).collect()
}
