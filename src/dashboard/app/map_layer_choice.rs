//! Cycles through the map's layers by hand.

use crate::dashboard::page_model::Role;
use crate::dashboard::picture::{Picture, Topic};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::views::VIEWS;
use crate::texts::Key as _;
use crate::texts::dashboard::views::map_layers::LayerLabel as W;

use super::ui_state::UiState;

impl UiState {
    /// Shows the layer after the one on the map. It is opened like anything else in a view, so closing
    /// it gives the choice back to the map.
    pub(super) fn next_layer(&mut self) {
        let lang = self.look.lang;
        let Some(stage) = self.stage.as_deref() else { return };
        let mut scene = self.scene(stage, Focus::Main);
        if scene.run.plan().by_hand.is_some() {
            return self.tell(Role::Unknown, W::OnlyMachines.text(lang));
        }
        let opened = &stage.panes[0].inside;
        let chosen = Topic::ALL.into_iter().find(|own| opened.contains(&own.target()));
        scene.inside = None;
        let shown = chosen.unwrap_or_else(|| match VIEWS[0].page(&scene).picture() {
            Some(Picture::Cluster(cluster)) => cluster.layer.subject(),
            Some(Picture::Ballot(_) | Picture::Futures(_) | Picture::Chart(_)) | None => {
                Topic::Machines
            }
        });
        let next = shown.next();
        let Some(stage) = &mut self.stage else { return };
        if stage.view != 0 {
            stage.show(0);
        }
        (stage.focus, stage.other) = (Focus::Main, None);
        stage.panes[0].close_all();
        stage.panes[0].open(next.target());
        self.tell(Role::Accent, W::Chosen.fill(lang, &[("name", next.label().text(lang))]));
    }
}
