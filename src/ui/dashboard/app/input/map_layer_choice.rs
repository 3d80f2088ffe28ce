//! Manual selection of the map layer, and of the election that the Raft view shows.

use crate::cluster::ElectionGroup;
use crate::dashboard::page_model::{Role, Target};
use crate::dashboard::picture::{LayerKind, Picture};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::views::VIEWS;
use crate::dashboard::views::elections::{Election, GROUP_PAGES, group_of_page};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use crate::dashboard::app::ui_state::UiState;

impl UiState {
    /// Switches the Raft view to the next group that elects a leader.
    fn open_election_after(&mut self, current: ElectionGroup) {
        let mut pages = GROUP_PAGES.into_iter().cycle().skip_while(|(group, _)| *group != current);
        let (Some((_, name)), Some(session)) = (pages.nth(1), &mut self.session) else { return };
        (session.focus, session.comparison) = (Focus::Main, None);
        session.panes.views[session.view].close_all();
        session.panes.views[session.view].open_detail_page(Target::Named(name.to_owned()));
    }

    /// Opens the next layer like a detail page, so closing it restores automatic layer selection.
    pub(super) fn open_next_layer(&mut self) {
        let lang = self.display.lang;
        let Some(session) = self.session.as_deref() else { return };
        let mut cx = self.view_context(session, Focus::Main);
        if cx.run.plan().manual_deployment.is_some() {
            return self.notify(Role::Unknown, LayerLabel::OnlyMachines.text(lang));
        }
        if VIEWS[session.view].id == "raft" && !cx.run.plan().is_etcd_alone() {
            let group = cx.inside.and_then(group_of_page).unwrap_or(Election::shown(cx.seen).group);
            return self.open_election_after(group);
        }
        let opened = &session.panes.views[0].open_targets;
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
        session.panes.views[0].close_all();
        session.panes.views[0].open_detail_page(next.selection_target());
        self.notify(
            Role::Accent,
            LayerLabel::Chosen.fill(lang, &[("name", next.label().text(lang))]),
        );
    }
}
