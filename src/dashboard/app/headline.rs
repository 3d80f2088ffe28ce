//! Chooses the headline of the frame: that of the view, of the causes, or a text that replaces it.

use std::sync::Arc;

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Block, Role, Text};
use crate::dashboard::picture::{Headline, Picture};
use crate::dashboard::screen_model::{Focus, Panel};
use crate::dashboard::views::{VIEWS, headline};
use crate::texts::dashboard::views::headlines::Frame;

use super::App;

impl App {
    /// A text that stands in place of every view's headline, because that would answer what the
    /// reader is being asked. Each reason is one entry; the first that gives a text wins.
    fn replacement(&self) -> Option<Headline> {
        self.unanswered_exercise()
            .or_else(|| self.exercises.unsought_cause(&self.ui))
            .or_else(|| self.ui.open_prediction())
    }

    /// While an exercise's questions fill the screen, the headline must not answer one beside them.
    fn unanswered_exercise(&self) -> Option<Headline> {
        let stage = self.ui.stage.as_deref()?;
        let says = self.words().text(Frame::Asks);
        (stage.asks && stage.focus == Focus::Task).then(|| Headline { says, ..Headline::default() })
    }

    /// The headline above these panels. A replacement also goes into a picture, which speaks its own.
    pub(super) fn headline(&mut self, panels: &mut [Panel]) -> Headline {
        let Some(text) = self.replacement() else { return self.headline_of_view(panels) };
        for panel in panels.iter_mut().filter(|panel| panel.page.picture().is_some()) {
            let page = Arc::make_mut(&mut panel.page);
            let old = std::mem::replace(&mut page.title, Text::plain(text.says.as_str()));
            panel.title.0.retain(|piece| piece.role == Role::Title || !old.0.contains(piece));
            if let Some(Block::Picture(picture)) = page.blocks.first_mut() {
                match picture {
                    Picture::Cluster(it) => it.head = text.clone(),
                    Picture::Ballot(it) => it.head = text.clone(),
                    Picture::Futures(it) => it.head = text.clone(),
                    Picture::Chart(it) => it.head = text.clone(),
                }
            }
        }
        text
    }

    fn headline_of_view(&mut self, panels: &[Panel]) -> Headline {
        let Some(focus) = self.ui.stage.as_ref().map(|stage| stage.focus) else {
            return Headline::default();
        };
        let has_picture = panels.iter().any(|panel| panel.page.picture().is_some());
        let focus = if focus == Focus::Why && !has_picture { Focus::Why } else { Focus::Main };
        let page = self.page(focus);
        if let Some((_, known)) =
            self.ui.cache.headline.as_ref().filter(|it| Arc::ptr_eq(&it.0, &page))
        {
            return known.clone();
        }
        let Some(stage) = self.ui.stage.as_deref() else { return Headline::default() };
        let scene = self.ui.scene(stage, focus);
        let mut made = match (focus, &stage.other) {
            (Focus::Why, _) => headline::of_causes(&scene, &page),
            (_, Some(_)) => headline::of_page(&page),
            (_, None) => VIEWS[stage.view].headline(&scene, &page),
        };
        // A view does not know the reader's own keys.
        made.more = made.more.replace("{key_list}", &self.words().key(Command::List));
        self.ui.cache.headline = Some((page, made.clone()));
        made
    }
}
