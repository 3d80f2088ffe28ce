//! Fills the space that a page leaves with a preview of the selected line and the latest events.

use std::sync::Arc;

use crate::dashboard::page_model::{Block, Page, Role, Target, Text, Tier};
use crate::dashboard::screen_model::{Focus, Panel, tier};
use crate::dashboard::view_context::{Filter, Scene};
use crate::dashboard::views::{VIEWS, last_events, last_happened};
use crate::texts::Key as _;
use crate::texts::dashboard::views::why::WhyWords;

use super::open_scenario_state::Stage;
use super::ui_state::UiState;

impl UiState {
    /// Gives each panel the pages for the room that it may leave. In a large cluster a key has no time for
    /// a second page.
    pub(super) fn fill(&self, panels: &mut [Panel]) {
        let Some(stage) = self.stage.as_deref() else { return };
        // A verdict stands alone.
        let is_verdict = VIEWS[stage.view].id == "verdict";
        // So does a story, unless the screen is large.
        let is_story = VIEWS[stage.view].id == "messages" && tier(self.look.size) < Tier::Wide;
        let is_plain =
            is_story || self.look.projector.is_some() || stage.other.is_some() || is_verdict;
        let has_picture = panels.iter().any(|panel| panel.page.picture().is_some());
        if tier(self.look.size) < Tier::Normal || is_plain || has_picture || stage.is_large() {
            return;
        }
        let unfiltered = Filter::default();
        let scene = Scene {
            chosen: None,
            raw: false,
            filter: &unfiltered,
            ..self.scene(stage, Focus::Main)
        };
        let has_causes = panels.iter().any(|panel| panel.focus == Focus::Why);
        let (events, happened) = (last_events(&scene), last_happened(&scene));
        // Where there is no Kubernetes there are no Events, and the causes get what happened.
        let (beside, below) = match (has_causes, events) {
            (true, None) => (happened, Vec::new()),
            (true, events) => (events, vec![happened]),
            (false, events) => (None, vec![happened, events]),
        };
        for panel in panels {
            let pages = match panel.focus {
                Focus::Main => {
                    let (first, list) = (opened(stage, panel, &scene), machines(panel, &scene));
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

/// What the chosen line opens, if that is anything new.
fn opened(stage: &Stage, panel: &Panel, scene: &Scene<'_>) -> Option<Page> {
    let pane = stage.pane_of(Focus::Main);
    let is_new = |target: &&Target| {
        pane.inside.last() != Some(*target) && !matches!(target, Target::Moment(_))
    };
    let target = panel.chosen.as_ref().and_then(|stop| stop.target()).filter(is_new);
    // A page that lights its chosen line has told of it already.
    let target = target.filter(|_| !VIEWS[stage.view].lights_choice);
    let page =
        target.map(|target| VIEWS[stage.view].page(&Scene { inside: Some(target), ..*scene }));
    if let Some(mut page) = page.filter(|page| page.picture().is_none()) {
        page.blocks.retain(|block| {
            matches!(block, Block::Heading(_)) || !panel.page.blocks.contains(block)
        });
        let lead = Text::new(Role::Faint, format!("{}  ", WhyWords::Chosen.text(scene.lang)));
        if page.blocks.iter().any(|block| !matches!(block, Block::Heading(_))) {
            return Some(Page { title: Text([lead.0, page.title.0].concat()), ..page });
        }
    }
    None
}

/// The machines as a list, unless the panel shows that.
fn machines(panel: &Panel, scene: &Scene<'_>) -> Option<Page> {
    let list = Target::Named(VIEWS[0].list?.to_owned());
    let mut page = VIEWS[0].page(&Scene { inside: Some(&list), ..*scene });
    let is_map = matches!(panel.page.blocks.first(), Some(Block::Map(_)));
    let is_shown = is_map || page.blocks == panel.page.blocks;
    // No key reaches the row that unfolds the system's pods here.
    page.blocks.retain(|block| !matches!(block, Block::Chain(_)));
    let title = Text::new(Role::Faint, WhyWords::Machines.text(scene.lang));
    (!is_shown).then_some(Page { title, ..page })
}
