//! The command palette and the help, which lists the key bindings, including the user's own.

use crate::dashboard::default_key_bindings::{BINDINGS, Command};
use crate::dashboard::effective_keymap::Words;
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::views::{VIEWS, view_named};
use crate::texts::dashboard::general::Say;
use crate::texts::{Lang, fold};

use super::prompt_actions::Doing;
use super::prompt_overlay::{Ask, Item};
use super::ui_state::UiState;

impl UiState {
    pub(super) fn ask_palette(&mut self) {
        let items = commands(self.words(), |name, other, keys| {
            // The name in the other language is found, too.
            let about = Text::plain("").and(Role::Key, keys).and(Role::Faint, format!("  {other}"));
            [Text::plain(name), about]
        });
        self.ask(Ask::Palette, Say::PaletteTitle, Some(Say::PaletteLabel), items);
        self.explain(Say::PaletteHow);
    }

    pub(super) fn ask_help(&mut self) {
        let lang = self.look.lang;
        let mut items = Vec::new();
        for row in BINDINGS {
            let about = Text::plain(row.help.template(lang));
            // What has no key is reached by its name.
            let named = self.keys.keys(row.command).is_empty();
            let keys =
                if named { self.words().key(row.command) } else { self.keys.shown(row.command) };
            let keys = Text::new(Role::Key, keys);
            items.push(Item::new(keys, about, Doing::Command(row.command)));
        }
        for (place, view) in VIEWS.iter().enumerate() {
            let keys = Text::new(Role::Key, view.shown_key());
            let about = Text::plain(view.name.template(lang));
            items.push(Item::new(keys, about, Doing::Command(Command::View(place))));
        }
        self.ask(Ask::Help, Say::HelpTitle, Some(Say::NarrowLabel), items);
    }
}

/// The command of this name, in either language.
pub(super) fn named(line: &str) -> Option<Command> {
    let wanted = fold(line.trim());
    let is = |name: &crate::texts::Pair| fold(name.tr) == wanted || fold(name.en) == wanted;
    let view = view_named(line.trim()).map(Command::View);
    let row = BINDINGS.iter().find(|row| is(&row.name)).map(|row| row.command);
    row.or(view)
}

fn commands(
    Words { lang, keys }: Words<'_>,
    words: impl Fn(&str, &str, &str) -> [Text; 2],
) -> Vec<Item> {
    let other = match lang {
        Lang::Tr => Lang::En,
        Lang::En => Lang::Tr,
    };
    let views = VIEWS.iter().enumerate().map(|(place, view)| {
        let key = view.shown_key();
        let words = words(view.name.template(lang), view.name.template(other), &key);
        Item { words, doing: Doing::Command(Command::View(place)) }
    });
    let rows = BINDINGS.iter().map(|row| {
        let shown = keys.shown(row.command);
        let words = words(row.name.template(lang), row.name.template(other), &shown);
        Item { words, doing: Doing::Command(row.command) }
    });
    rows.chain(views).collect()
}
