//! Builds a screen from the dashboard's state.

mod comparison_page;
mod replayed_pages;
mod view_context;

use std::sync::Arc;

use crate::dashboard::lesson_panel::notes_page;
use crate::dashboard::page_model::{Page, Role, SizeTier, Target, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::screen_model::{Focus, OverlayView, Panel, Screen, tier_for_screen_size};
use crate::dashboard::selectable_lines::LineSelection;
use crate::dashboard::view_context::TextFilter;
use crate::dashboard::views::{VIEWS, election_page, raft_page, side_panel_blocks};
use crate::kernel::SimTime;
use crate::narration::explanation::Subject;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText as Exercise;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::views;

use crate::dashboard::app::App;
use crate::dashboard::app::menus::palette_line::PaletteLine;
use crate::dashboard::app::menus::prompt_overlay::{PromptKind, PromptOverlay};
use crate::dashboard::app::open_scenario_state::{ComparisonBase, OpenScenario};
use replayed_pages::has_cause_chain;
use view_context::selected_target;

/// The pages built for the current state.
#[derive(Debug, Default)]
pub(in crate::app) struct PageCache {
    pages: Vec<(Focus, PageKey, Arc<Page>)>,
    /// The last headline, and the page that it was built for.
    pub(in crate::app) headline: Option<(Arc<Page>, Headline)>,
}

/// The cache key: all state that a page depends on.
#[derive(Clone, Debug, PartialEq)]
struct PageKey {
    hides_answers: bool,
    asks_prediction: bool,
    branch: usize,
    step: u64,
    at: u64,
    /// How far the run was simulated ahead, for pages that use it.
    lookahead: (SimTime, usize, usize),
    /// The revision of the stops, which the log shows.
    stops: u64,
    view: usize,
    /// Two flags: whether the user reached the current time by single-stepping, and whether a Raft election
    /// is being shown.
    stepped: (bool, bool),
    /// Whether playback is running, during which causes are not shown.
    is_playing: bool,
    inside: Option<Target>,
    /// Whether the object is shown as YAML, or the explanation with its whole causal chain.
    raw: bool,
    filter: TextFilter,
    selection: Option<Target>,
    /// The name and step of the comparison target.
    comparing: Option<(String, u64)>,
    /// The progress of the replays that the page shows, and whether the page's panel has the focus.
    replays: Option<((Subject, [bool; 3]), bool)>,
    options: (crate::ui_texts::Lang, bool, (u16, u16)),
}

impl App {
    /// Builds the screen for the current state.
    pub fn screen(&mut self) -> Screen {
        self.ui.sync_compared_branch();
        self.ui.translate_lesson();
        self.update_stops();
        if let Some(session) = &mut self.ui.session {
            session.mark_time_reached();
            session.reading.own_notes.iter_mut().for_each(|notes| notes.is_seen = true);
        }
        let options = self.ui.display;
        let mut panels = self.build_panels();
        self.request_replays_for(&panels);
        self.hide_countdowns(&mut panels);
        self.ui.fill_spare_space(&mut panels);
        self.ui.add_guiding_sentence(&mut panels);
        if let (Some(session), Some(panel)) =
            (&mut self.ui.session, panels.iter().find(|panel| panel.focus == Focus::Main))
        {
            session.update_animation(&panel.page);
        }
        let headline = self.headline(&mut panels);
        let observation = self.ui.session.as_deref().map(OpenScenario::observation);
        let requests = observation
            .map(|observation| observation.request_rate.seconds().collect())
            .unwrap_or_default();
        let overlay = self.ui.overlay.as_ref().map(|overlay| self.build_overlay(overlay));
        let console = self.kubectl.build_console_view(
            &self.ui,
            self.output_row_count(),
            self.lessons.input_placeholder(&self.ui),
            self.lessons.is_active() || self.exercises.is_open(),
        );
        let status = self
            .exercises
            .seed_check_status(&self.ui)
            .filter(|_| overlay.is_none() && console.is_none());
        Screen {
            lang: options.lang,
            ascii: options.ascii,
            projector: options.projector.is_some(),
            size: options.size,
            top: self.top_bar_text(),
            headline,
            caption: self.caption(&panels),
            notes: self.notes_of_stop(),
            requests,
            title: self.title(),
            motion: self.ui.animation_state(),
            tabs: self.build_view_tabs(),
            panels,
            strip: self.timeline_strip(),
            bar: self.key_hints(),
            more: self.help_hint(),
            overlay,
            notice: self.ui.notice.clone().or(status),
            console,
            lesson: self.lessons.lesson_card(&self.ui, &self.kubectl, &self.exercises),
        }
    }

    fn build_overlay(&self, overlay: &PromptOverlay) -> OverlayView {
        let empty = DashboardText::NothingFits
            .fill(self.ui.display.lang, &[("word", overlay.typed.as_str())]);
        let is_command = overlay.kind == PromptKind::Palette
            && PaletteLine::parse(overlay.typed.trim(), self.ui.session.is_some()).is_some();
        // The go-to line takes any time, so a text that matches no bookmark is not wrong.
        let empty =
            if is_command || overlay.kind == PromptKind::Goto { String::new() } else { empty };
        let (page, selection) = overlay.build_page_and_selection(&empty);
        let input = overlay.label.clone().map(|label| (label, overlay.typed.clone()));
        OverlayView {
            title: overlay.title.clone(),
            input,
            page,
            chosen: selection,
            low: overlay.is_docked_at_bottom(),
        }
    }

    pub(in crate::app) fn focused_page(&mut self) -> Arc<Page> {
        let default = if self.exercises.is_open() { Focus::Task } else { Focus::Main };
        let focus = self.ui.session.as_ref().map_or(default, |session| session.focus);
        self.cached_page(focus)
    }

    /// The main view's selection, regardless of focus.
    pub(in crate::app) fn main_selection(&mut self) -> Option<Target> {
        let page = self.cached_page(Focus::Main);
        let session = self.ui.session.as_ref()?;
        session.pane_for_focus(Focus::Main).selection(&page)?.target().cloned()
    }

    fn build_panels(&mut self) -> Vec<Panel> {
        let focus = self
            .ui
            .session
            .as_ref()
            .map(|session| session.focus)
            .filter(|_| !self.exercises.are_views_locked() && !self.is_run_hidden());
        let in_exercise = self.exercises.is_open();
        let Some(focus) = focus else {
            let default = if in_exercise { Focus::Task } else { Focus::Main };
            return vec![self.build_panel(default)];
        };
        self.visible_panels(focus, in_exercise)
            .into_iter()
            .map(|focus| self.build_panel(focus))
            .collect()
    }

    /// The visible panels, from left to right. Empty panels are omitted.
    fn visible_panels(&mut self, focus: Focus, in_exercise: bool) -> Vec<Focus> {
        let comparing =
            self.ui.session.as_ref().is_some_and(|session| session.comparison.is_some());
        let tier = tier_for_screen_size(self.ui.display.size);
        // A comparison needs the full width for two values and a reason.
        if comparing && focus == Focus::Main
            || tier < SizeTier::Wide
            || self.ui.display.projector.is_some()
        {
            return vec![focus];
        }
        let main = self.cached_page(Focus::Main);
        let selection = self
            .ui
            .session
            .as_deref()
            .and_then(|session| session.pane_for_focus(Focus::Main).selection(&main));
        let object = selection
            .as_ref()
            .and_then(LineSelection::target)
            .and_then(OpenScenario::target_kind_and_key)
            .is_some();
        let is_fact =
            matches!(selection.as_ref().and_then(LineSelection::target), Some(Target::Fact(_)));
        let causes = (object
            || is_fact && !self.ui.session.as_deref().is_some_and(OpenScenario::is_large_cluster))
            && main.picture().is_none()
            && self.has_causes();
        let Some(session) = self.ui.session.as_deref() else { return vec![focus] };
        let picture = main.picture();
        // Show causes automatically for a problem in a paused diagram, and for the selected object in a
        // list.
        let follows = match picture {
            Some(picture) => {
                tier == SizeTier::Huge && !session.playback.playing && picture.focus().is_some()
            }
            None => !comparing && causes,
        };
        let show_causes = session.explained.is_some() || focus == Focus::Why || follows;
        let show_lesson = session.reading.is_reading || focus == Focus::Lesson;
        let mut visible = if in_exercise { vec![Focus::Task] } else { Vec::new() };
        if !in_exercise || tier == SizeTier::Huge || matches!(focus, Focus::Main | Focus::Task) {
            visible.push(Focus::Main);
        }
        // On a large screen, the column next to a diagram shows the notes, or the known events if there are
        // none.
        let has_side_column = tier == SizeTier::Huge && picture.is_some() && !in_exercise;
        let notes = has_side_column && session.has_notes()
            || session.reading.shows_notes && (picture.is_some() || session.has_view_of_notes());
        let show_events = has_side_column && !notes && !show_lesson;
        let side =
            [(Focus::Lesson, show_lesson || notes), (Focus::Why, show_causes || show_events)];
        let mut side: Vec<Focus> = side
            .into_iter()
            .filter(|(_, is_visible)| *is_visible)
            .map(|(focus, _)| focus)
            .collect();
        if tier == SizeTier::Wide && side.len() > 1 {
            // Only one side panel fits. Prefer the focused panel, and then the causes panel if the user
            // asked for an explanation.
            let has_query = session.explained.is_some() && focus != Focus::Lesson;
            side = vec![if has_query || focus == Focus::Why { Focus::Why } else { Focus::Lesson }];
        }
        if in_exercise && tier == SizeTier::Wide && visible.len() > 1 {
            side.clear();
        }
        // All text panels share one column, because a diagram needs the width.
        let index = if in_exercise && picture.is_some() { 1 } else { visible.len() };
        visible.splice(index..index, side);
        visible
    }

    /// Whether the causes panel has any content.
    fn has_causes(&mut self) -> bool {
        has_cause_chain(&self.cached_page(Focus::Why))
    }

    /// The next panel in focus order, or `None` if there is only one.
    pub(in crate::app) fn next_panel(&self) -> Option<Focus> {
        let session = self.ui.session.as_deref()?;
        let has_column = self.has_causes_column(session);
        let next = session.panel_after(self.exercises.is_open(), has_column);
        (next != session.focus).then_some(next)
    }

    pub(in crate::app) fn focus_panel(&mut self, panel: Focus) {
        if let Some(session) = &mut self.ui.session {
            session.focus = panel;
            session.reading.shows_notes |= panel == Focus::Lesson && !self.exercises.is_open();
        }
    }

    /// Whether the causes have their own column, with space for all known events.
    fn has_causes_column(&self, session: &OpenScenario) -> bool {
        tier_for_screen_size(self.ui.display.size) == SizeTier::Huge
            && !self.exercises.is_open()
            && !session.has_notes()
    }

    fn build_panel(&mut self, focus: Focus) -> Panel {
        let lang = self.ui.display.lang;
        let page = self.cached_page(focus);
        let (name, pane, active) = match &self.ui.session {
            None if focus == Focus::Task => {
                let pane = self.exercises.task_pane().unwrap_or(&self.ui.home);
                (Exercise::Name.text(lang), pane, true)
            }
            None => (DashboardText::HomePanel.text(lang), &self.ui.home, true),
            Some(session) => {
                let (name, pane) = match focus {
                    Focus::Main if session.comparison.is_some() => {
                        (views::compare::NAME.template(lang), &session.panes.comparison)
                    }
                    Focus::Main => (
                        VIEWS[session.view].name.template(lang),
                        &session.panes.views[session.view],
                    ),
                    Focus::Lesson => (DashboardText::LessonName.text(lang), &session.panes.lesson),
                    Focus::Why if session.explained.is_none() && !has_cause_chain(&page) => {
                        (views::why::CauseViewText::Events.text(lang), &session.panes.causes)
                    }
                    Focus::Why => (views::why::NAME.template(lang), &session.panes.causes),
                    Focus::Task => (Exercise::Name.text(lang), &session.panes.task),
                };
                (name, pane, session.focus == focus)
            }
        };
        let mut title = Text::new(Role::Title, name);
        if (self.ui.session.is_some() || focus == Focus::Task) && !page.title.letters().is_empty() {
            title = title.and(Role::Faint, "  ");
            title.0.extend(page.title.0.iter().cloned());
        }
        // The lesson panel hides no lines. Its filter is what the user searches their own notes for.
        if !pane.filter.text.is_empty() && focus != Focus::Lesson {
            let args = [("text", pane.filter.text.as_str())];
            title =
                title.and(Role::Accent, format!("  {}", DashboardText::Filtered.fill(lang, &args)));
        }
        let moved = pane.selected.is_some();
        Panel {
            focus,
            title,
            chosen: pane.selection(&page),
            page,
            spare: Vec::new(),
            active,
            moved,
        }
    }

    /// Returns a panel's page, rebuilding it only if its cache key has changed.
    pub(in crate::app) fn cached_page(&mut self, focus: Focus) -> Arc<Page> {
        // The task page is short and its content comes from the host, so it is not cached.
        if focus == Focus::Task {
            return Arc::new(self.exercises.task_page(&self.ui));
        }
        if focus == Focus::Lesson
            && let Some(page) = self.ui.own_notes_page()
        {
            return page;
        }
        if focus == Focus::Why && tier_for_screen_size(self.ui.display.size) >= SizeTier::Wide {
            // The causes page takes its target from the main page, so build that first.
            self.cached_page(Focus::Main);
        }
        self.update_stops_if_moved();
        let Some(key) = self.page_key(focus) else {
            return Arc::new(self.lessons.home_page(&self.ui, &self.exercises));
        };
        let cached =
            self.ui.cache.pages.iter().find(|(panel, old, _)| *panel == focus && *old == key);
        if let Some((_, _, page)) = cached {
            return page.clone();
        }
        let page = Arc::new(self.build_page(focus));
        self.ui.cache.pages.retain(|(panel, _, _)| *panel != focus);
        self.ui.cache.pages.push((focus, key, page.clone()));
        page
    }

    fn page_key(&self, focus: Focus) -> Option<PageKey> {
        let session = self.ui.session.as_deref()?;
        let pane = session.pane_for_focus(focus);
        let cursor = session.timeline().cursor();
        let why_target = match focus {
            Focus::Why => self.causes_panel_target(session),
            Focus::Main | Focus::Lesson | Focus::Task => None,
        };
        // The lesson page depends on how far the user has watched and on their predictions.
        let read = || {
            (session.spoilers.reached, session.marks().len(), session.spoilers.predictions.len())
        };
        let lookahead = (focus == Focus::Lesson).then(read).unwrap_or_default();
        let highlights = focus == Focus::Main && VIEWS[session.view].lights_choice;
        let selection = selected_target(session, focus).cloned();
        Some(PageKey {
            branch: session.live.current_number(),
            hides_answers: session.hides_answers(),
            asks_prediction: focus == Focus::Lesson && session.notes_ask(),
            step: cursor.step,
            at: cursor.at.as_nanos(),
            lookahead,
            stops: session.lecture.revision(),
            view: session.view,
            stepped: match focus {
                Focus::Main => {
                    (session.playback.animation.stepped, session.playback.election.is_some())
                }
                Focus::Lesson | Focus::Why | Focus::Task => (false, false),
            },
            is_playing: session.playback.playing && focus == Focus::Why,
            inside: pane.open_targets.last().cloned().or(why_target),
            raw: pane.is_raw(),
            filter: pane.filter.clone(),
            selection: selection.filter(|_| highlights),
            comparing: match (&session.comparison, focus) {
                (Some(ComparisonBase::Branch(number)), Focus::Main) => {
                    let step =
                        session.live.branch(*number).map(|branch| branch.timeline().cursor().step);
                    // The outcome changes once the rest of the run has been simulated.
                    let mode = (session.shows_field_diff, session.unexplored_branch());
                    Some((format!("{number} {mode:?}"), step.unwrap_or(0)))
                }
                (Some(ComparisonBase::Moment(name, _)), Focus::Main) => Some((name.clone(), 0)),
                (None, Focus::Main) => {
                    session.unexplored_branch().map(|base| (base.to_string(), 0))
                }
                (Some(_), Focus::Lesson | Focus::Why | Focus::Task) | (None, _) => None,
            },
            replays: session.replays_in_panel(focus),
            options: (self.ui.display.lang, self.ui.display.ascii, self.ui.display.size),
        })
    }

    fn build_page(&self, focus: Focus) -> Page {
        let Some(session) = self.ui.session.as_deref() else {
            return self.lessons.home_page(&self.ui, &self.exercises);
        };
        let cx = self.ui.view_context(session, focus);
        match focus {
            Focus::Task => self.exercises.task_page(&self.ui),
            Focus::Main => match &session.comparison {
                Some(other) => self.comparison_page(session, other, &cx),
                None if session.shows_verdict() => self.verdict_page(session, &cx),
                None => {
                    // The map switches to the election view automatically, both when stepping and during
                    // playback.
                    let on_map = session.view == 0 && cx.inside.is_none();
                    let election = match (
                        on_map,
                        session.playback.election,
                        session.playback.animation.stepped,
                    ) {
                        (true, Some(_), _) => Some(raft_page(&cx)),
                        (true, None, true) => election_page(&cx),
                        (true, None, false) | (false, ..) => None,
                    };
                    election.unwrap_or_else(|| VIEWS[session.view].page(&cx))
                }
            },
            Focus::Why => {
                let target = self
                    .causes_panel_target(session)
                    .filter(|_| session.explained.is_some() || !session.playback.playing);
                let has_column = self.has_causes_column(session);
                let mut page = match &target {
                    Some(target) => self.causes_page(session, &cx, target),
                    None if has_column => Page::default(),
                    None => notes_page(
                        "",
                        &self.words().text(DashboardText::WhyEmpty),
                        true,
                        self.words(),
                    ),
                };
                if has_column {
                    page.blocks.extend(side_panel_blocks(&cx, target.as_ref()));
                }
                page
            }
            Focus::Lesson => session.lesson_page(self.words()),
        }
    }

    /// The target whose causes are shown. On a wide screen it defaults to the current selection.
    pub(in crate::app) fn causes_panel_target(&self, session: &OpenScenario) -> Option<Target> {
        let selection = || {
            let (_, _, page) =
                self.ui.cache.pages.iter().find(|(panel, ..)| *panel == Focus::Main)?;
            let pane = session.pane_for_focus(Focus::Main);
            // A diagram without problems has no target until the user selects one.
            let is_healthy = page.picture().is_some_and(|picture| picture.focus().is_none());
            if is_healthy && pane.selected.is_none() {
                return None;
            }
            pane.selection(page)?.target().cloned()
        };
        let always = tier_for_screen_size(self.ui.display.size) >= SizeTier::Wide;
        session.explained.clone().or_else(|| if always { selection() } else { None })
    }
}
