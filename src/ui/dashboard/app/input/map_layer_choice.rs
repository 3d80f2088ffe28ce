//! Manual selection of the map layer.

use crate::dashboard::page_model::Role;
use crate::dashboard::picture::{LayerKind, Picture};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::views::VIEWS;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use crate::dashboard::app::ui_state::UiState;

impl UiState {
    /// Opens the next layer like a detail page, so closing it restores automatic layer selection.
    pub(super) fn open_next_layer(&mut self) {
        let lang = self.display.lang;
        let Some(session) = self.session.as_deref() else { return };
        let mut cx = self.view_context(session, Focus::Main);
        if cx.run.plan().by_hand.is_some() {
            return self.notify(Role::Unknown, LayerLabel::OnlyMachines.text(lang));
        }
        let opened = &session.panes[0].open_targets;
        let selected =
            LayerKind::ALL.into_iter().find(|topic| opened.contains(&topic.selection_target()));
        cx.inside = None;
        let current = selected.unwrap_or_else(|| match VIEWS[0].page(&cx).picture() {
            Some(Picture::Cluster(cluster)) => cluster.layer.layer_kind(),
            Some(Picture::Ballot(_) | Picture::Futures(_) | Picture::Chart(_)) | None => {
                LayerKind::Machines
            }
        });
        let next = current.next();
        let Some(session) = &mut self.session else { return };
        if session.view != 0 {
            session.show_view(0);
        }
        (session.focus, session.comparison) = (Focus::Main, None);
        session.panes[0].close_all();
        session.panes[0].open_detail_page(next.selection_target());
        self.notify(
            Role::Accent,
            LayerLabel::Chosen.fill(lang, &[("name", next.label().text(lang))]),
        );
    }
}
