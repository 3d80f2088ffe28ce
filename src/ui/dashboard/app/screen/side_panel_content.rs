//! Fills unused panel space with a preview of the selected row and the latest events.

use std::sync::Arc;

use crate::dashboard::page_model::{Block, Page, Role, SizeTier, Target, Text};
use crate::dashboard::screen_model::{Focus, Panel, tier_for_screen_size};
use crate::dashboard::view_context::{TextFilter, ViewContext};
use crate::dashboard::views::{VIEWS, latest_events_page, recent_activity_page};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::why::CauseViewText;

use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;

impl UiState {
    /// Adds extra pages for each panel's unused space. Skipped in a large cluster, where they take too long
    /// to build.
    pub(super) fn fill_spare_space(&self, panels: &mut [Panel]) {
        let Some(session) = self.session.as_deref() else { return };
        // The verdict view gets no extra pages.
        let is_verdict = VIEWS[session.view].id == "verdict";
        // The messages view shows extra pages only on a wide screen.
        let is_messages = VIEWS[session.view].id == "messages"
            && tier_for_screen_size(self.display.size) < SizeTier::Wide;
        let is_plain = is_messages
            || self.display.projector.is_some()
            || session.comparison.is_some()
            || is_verdict;
        let has_picture = panels.iter().any(|panel| panel.page.picture().is_some());
        if tier_for_screen_size(self.display.size) < SizeTier::Normal
            || is_plain
            || has_picture
            || session.is_large_cluster()
        {
            return;
        }
        let unfiltered = TextFilter::default();
        let cx = ViewContext {
            chosen: None,
            raw: false,
            filter: &unfiltered,
            ..self.view_context(session, Focus::Main)
        };
        let has_causes = panels.iter().any(|panel| panel.focus == Focus::Why);
        let (events, facts) = (latest_events_page(&cx), recent_activity_page(&cx));
        // A process has no Events, and those of other objects could be mistaken for its causes.
        let events = events.filter(|_| !matches!(cx.inside, Some(Target::Process(_))));
        // A run without Kubernetes has no Events, so the causes panel shows recent facts instead.
        let (beside, below) = match (has_causes, events) {
            (true, None) => (facts, Vec::new()),
            (true, events) => (events, vec![facts]),
            (false, events) => (None, vec![facts, events]),
        };
        for panel in panels {
            let pages = match panel.focus {
                Focus::Main => {
                    let (first, list) =
                        (selection_preview(session, panel, &cx), machine_list_page(panel, &cx));
                    let (first, last) = if first.is_some() { (first, list) } else { (list, None) };
                    [vec![first], below.clone(), vec![last]].concat()
                }
                Focus::Why => vec![beside.clone()],
                Focus::Lesson | Focus::Task => Vec::new(),
            };
            panel.spare = pages.into_iter().flatten().map(Arc::new).collect();
        }
    }
}

/// The detail page of the selected row, if it adds any information.
fn selection_preview(session: &OpenScenario, panel: &Panel, cx: &ViewContext<'_>) -> Option<Page> {
    let pane = session.pane_for_focus(Focus::Main);
    let is_new = |target: &&Target| {
        pane.open_targets.last() != Some(*target) && !matches!(target, Target::Moment(_))
    };
    let target = panel.chosen.as_ref().and_then(|stop| stop.target()).filter(is_new);
    // A page that highlights its selection already shows the details.
    let target = target.filter(|_| !VIEWS[session.view].lights_choice);
    let page =
        target.map(|target| VIEWS[session.view].page(&ViewContext { inside: Some(target), ..*cx }));
    if let Some(mut page) = page.filter(|page| page.picture().is_none()) {
        page.blocks.retain(|block| {
            matches!(block, Block::Heading(_)) || !panel.page.blocks.contains(block)
        });
        let lead = Text::new(Role::Faint, format!("{}  ", CauseViewText::Chosen.text(cx.lang)));
        if page.blocks.iter().any(|block| !matches!(block, Block::Heading(_))) {
            return Some(Page { title: Text([lead.0, page.title.0].concat()), ..page });
        }
    }
    None
}

/// Builds a page that lists the machines, or returns `None` if the panel already shows them.
fn machine_list_page(panel: &Panel, cx: &ViewContext<'_>) -> Option<Page> {
    let list = Target::Named(VIEWS[0].list?.to_owned());
    let mut page = VIEWS[0].page(&ViewContext { inside: Some(&list), ..*cx });
    let is_map = matches!(panel.page.blocks.first(), Some(Block::Map(_)));
    let is_shown = is_map || page.blocks == panel.page.blocks;
    // Remove the row that expands the system pods, which cannot be selected here.
    page.blocks.retain(|block| !matches!(block, Block::Chain(_)));
    let title = Text::new(Role::Faint, CauseViewText::Machines.text(cx.lang));
    (!is_shown).then_some(Page { title, ..page })
}
