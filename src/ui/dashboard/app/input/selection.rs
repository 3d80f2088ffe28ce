//! Navigation and selection within a page: up, down, in and out.

use crate::api::Kind;
use crate::dashboard::cells::paging;
use crate::dashboard::key_press::Key;
use crate::dashboard::page_model::{Page, Role, SizeTier, Target};
use crate::dashboard::picture::{Layer, LayerKind, Picture};
use crate::dashboard::screen_model::{Focus, tier_for_screen_size};
use crate::dashboard::selectable_lines::{LineSelection, default_selection, selectable_lines};
use crate::dashboard::view_context::TextFilter;
use crate::dashboard::views::{
    VIEWS, pod_interior, remedy_index, target_for_headline, whole_chain, whole_cluster,
};
use crate::kernel::SimTime;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::general::DashboardText;

use crate::dashboard::app::App;
use crate::dashboard::app::menus::prompt_overlay::PromptKind;
use crate::dashboard::app::open_scenario_state::{
    LoadedScenario, OpenScenario, load_builtin_scenario,
};

/// The navigation state of a panel.
#[derive(Clone, Debug, Default)]
pub(in crate::app) struct PaneNavigation {
    /// The stack of open detail pages, outermost first.
    pub(in crate::app) open_targets: Vec<Target>,
    /// `None` until the user moves the selection.
    pub(in crate::app) selected: Option<LineSelection>,
    /// The line that the user's own notes show while nothing is selected.
    pub(in crate::app) followed: Option<LineSelection>,
    /// The selections to restore on the outer pages.
    saved_selections: Vec<Option<LineSelection>>,
    pub(in crate::app) filter: TextFilter,
    /// Set if the open object is shown as YAML.
    pub(in crate::app) yaml: Option<YamlOrigin>,
    /// Whether the causes panel shows the whole causal chain instead of the card.
    shows_chain: bool,
}

/// Records where the YAML view was opened from, so that closing it returns there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) enum YamlOrigin {
    DetailPage,
    ListRow,
}

impl PaneNavigation {
    /// The value of `ViewContext::raw` for this pane.
    pub(in crate::app) fn is_raw(&self) -> bool {
        self.yaml.is_some() || self.shows_chain
    }

    fn for_causes(shows_chain: bool) -> PaneNavigation {
        // The first sentence must not scroll out of view.
        let selected = Some(LineSelection::Line(0, 0));
        PaneNavigation { selected, shows_chain, ..PaneNavigation::default() }
    }

    /// The selected row, or the page's default.
    pub(in crate::app) fn selection(&self, page: &Page) -> Option<LineSelection> {
        let exists = |stop: &&LineSelection| selectable_lines(page).contains(*stop);
        let selected = self.selected.as_ref().filter(exists).or(self.followed.as_ref());
        selected.cloned().or_else(|| default_selection(page))
    }

    pub(in crate::app) fn open_detail_page(&mut self, target: Target) {
        if self.open_targets.last() == Some(&target) {
            return;
        }
        self.saved_selections.push(self.selected.take());
        self.open_targets.push(target);
        self.yaml = None;
    }

    fn open_yaml(&mut self, object: Target) {
        if self.open_targets.last() == Some(&object) {
            self.yaml = self.yaml.or(Some(YamlOrigin::DetailPage));
            self.selected = None;
        } else {
            self.open_detail_page(object);
            self.yaml = Some(YamlOrigin::ListRow);
        }
    }

    pub(in crate::app) fn close_all(&mut self) {
        while self.try_close_top_page() {}
    }

    pub(super) fn try_close_top_page(&mut self) -> bool {
        if self.yaml.take() == Some(YamlOrigin::DetailPage) {
            self.selected = None;
            return true;
        }
        let closed = self.open_targets.pop().is_some();
        if closed {
            self.selected = self.saved_selections.pop().flatten();
        }
        closed
    }
}

impl App {
    /// Moves the selection down by `delta` rows, or up if `delta` is negative.
    pub(super) fn move_selection(&mut self, delta: i64) {
        let page = self.focused_page();
        let rows = selectable_lines(&page);
        let pane = match &mut self.ui.session {
            Some(session) => session.focused_pane_mut(),
            None => self.standalone_pane_mut(),
        };
        if pane.selected.is_none() && page.picture().is_some() {
            // A diagram starts with nothing highlighted, so the first key press only shows the selection.
            pane.selected = pane.selection(&page);
            return;
        }
        let current =
            pane.selection(&page).and_then(|stop| rows.iter().position(|row| *row == stop));
        let Some(current) = current else { return };
        let moved = i64::try_from(current).unwrap_or(0).saturating_add(delta).max(0);
        let index = usize::try_from(moved).unwrap_or(0).min(rows.len().saturating_sub(1));
        pane.selected = rows.get(index).cloned();
    }

    /// Scrolls the causes panel with a paging key if the panel is focused and its content overflows. Returns
    /// whether the key was handled.
    pub(super) fn try_scroll_causes(&mut self, key: Key) -> bool {
        let Some(session) = self.ui.session.as_deref() else { return false };
        let is_paging = matches!(key, Key::Home | Key::End | Key::PageUp | Key::PageDown);
        if session.focus != Focus::Why || !is_paging {
            return false;
        }
        let (columns, rows) = self.ui.display.size;
        // On the largest screens the panel shares its column with the notes, so it has only half the rows.
        let is_shared =
            tier_for_screen_size(self.ui.display.size) == SizeTier::Huge && session.has_notes();
        let page = self.cached_page(Focus::Why);
        if !paging::may_overflow_screen(&page, (columns, if is_shared { rows / 2 } else { rows })) {
            return false;
        }
        if matches!(key, Key::Home | Key::End) {
            self.move_selection(i64::from(if key == Key::End { i16::MAX } else { i16::MIN }));
        } else {
            self.scroll_page(&page, key == Key::PageDown);
        }
        true
    }

    /// Scrolls the focused panel, which shows `page`, by almost a full screen.
    pub(in crate::app) fn scroll_page(&mut self, page: &Page, is_down: bool) {
        let size = self.ui.display.size;
        let pane = match &mut self.ui.session {
            Some(session) => session.focused_pane_mut(),
            None => self.standalone_pane_mut(),
        };
        let stop = pane
            .selection(page)
            .and_then(|from| paging::selection_after_paging(page, size, &from, is_down));
        pane.selected = stop.or(pane.selected.take());
    }

    /// The pane used when no run is open.
    pub(in crate::app) fn standalone_pane_mut(&mut self) -> &mut PaneNavigation {
        self.exercises.task_pane_mut().unwrap_or(&mut self.ui.home)
    }

    pub(in crate::app) fn selected_target(&mut self) -> Option<Target> {
        let page = self.focused_page();
        let stop = match &mut self.ui.session {
            Some(session) => session.focused_pane_mut().selection(&page),
            None => self.standalone_pane_mut().selection(&page),
        };
        stop.and_then(|stop| stop.target().cloned())
    }

    pub(in crate::app) fn open_selection(&mut self) {
        let outcome = |session: &&mut Box<OpenScenario>| {
            session.focus == Focus::Main && session.outcome_comparison_branch().is_some()
        };
        if let Some(session) = self.ui.session.as_mut().filter(outcome) {
            // Drill down from the outcomes to the field diff.
            session.shows_field_diff = true;
            return;
        }
        if self.exercises.is_task_focused(&self.ui) {
            return self.exercises.activate_task_item(&mut self.ui, &mut self.kubectl);
        }
        let Some(target) = self.selected_target() else {
            self.tell(Role::Unknown, DashboardText::NothingChosen.text(self.ui.display.lang));
            return;
        };
        if let Some(index) = remedy_index(&target) {
            return self.compare_with_remedy(index);
        }
        let target = self.pod_interior_in_picture(&target).unwrap_or(target);
        let Some(session) = &mut self.ui.session else {
            self.open_list_entry(&target);
            return;
        };
        match (session.focus, target) {
            (Focus::Lesson, Target::Moment(at)) if at == session.now() => {
                // The run is already at this passage's time, so prompt for its pending prediction.
                if let Some(name) = self.pending_prediction() {
                    self.ui.prompt_for_prediction(&name);
                }
            }
            (_, Target::Moment(at)) => session.go_to_time(at),
            (Focus::Lesson, Target::Named(name)) => match name.strip_prefix("bet/") {
                Some(name) => self.ui.prompt_for_prediction(name),
                None => self.open_passage(&name),
            },
            (Focus::Why, target) if target == whole_chain() => {
                session.panes.causes = PaneNavigation::for_causes(true);
            }
            (Focus::Why, Target::Fact(id)) => session.go_to_fact(id),
            (Focus::Main, target) if session.comparison.is_some() => {
                (session.comparison, session.shows_field_diff) = (None, false);
                session.focused_pane_mut().open_detail_page(target);
            }
            (Focus::Main, target) => {
                session.panes.views[session.view].open_detail_page(target);
            }
            (Focus::Lesson | Focus::Why | Focus::Task, target) => {
                session.focus = Focus::Main;
                session.comparison = None;
                session.panes.views[session.view].open_detail_page(target);
            }
        }
    }

    /// Returns the containers view for a pod on the map. If that view is already shown, returns `None`, so
    /// that the pod's detail page opens.
    fn pod_interior_in_picture(&mut self, target: &Target) -> Option<Target> {
        let (page, Target::Object(Kind::Pod, key)) = (self.focused_page(), target) else {
            return None;
        };
        let Picture::Cluster(cluster) = page.picture()? else { return None };
        (cluster.layer.layer_kind() != LayerKind::Containers && cluster.person.is_none())
            .then(|| pod_interior(key))
    }

    /// Leaves the exercise and goes back to the list. The user must press the key twice to confirm.
    pub(super) fn leave_task(&mut self) {
        if self.ui.stop_playback() {
            return;
        }
        let lang = self.ui.display.lang;
        match &mut self.ui.session {
            Some(session) if !session.closing.leaving => {
                session.closing.leaving = true;
                self.tell(Role::Unknown, DashboardText::LeaveHow.text(lang));
            }
            Some(_) | None => self.close_scenario(),
        }
    }

    pub(super) fn navigate_back(&mut self) {
        // In an exercise the key returns to the task, even during playback.
        let is_playing = |session: &OpenScenario| {
            session.playback.playing
                && !session.is_seeking()
                && session.focus == Focus::Main
                && !session.has_open_detail()
        };
        let returns_to_task =
            self.exercises.is_open() && self.ui.session.as_deref().is_some_and(is_playing);
        if self.ui.stop_playback() && !returns_to_task {
            return;
        }
        let Some(session) = &mut self.ui.session else { return };
        if session.focus == Focus::Main && session.close_field_diff() {
            return;
        }
        match session.focus {
            Focus::Why if session.panes.causes.shows_chain => {
                session.panes.causes = PaneNavigation::for_causes(false);
            }
            Focus::Why => {
                session.explained = None;
                session.focus = Focus::Main;
            }
            Focus::Lesson => (session.focus, session.reading.shows_notes) = (Focus::Main, false),
            Focus::Task => session.focus = Focus::Main,
            Focus::Main if session.comparison.take().is_some() => {}
            Focus::Main => {
                let pane = session.focused_pane_mut();
                if pane.try_close_top_page() {
                    return;
                }
                if !pane.filter.text.is_empty() {
                    pane.filter = TextFilter::default();
                } else if self.exercises.is_open() {
                    session.focus = Focus::Task;
                } else if session.closing.leaving {
                    self.close_scenario();
                } else {
                    // Ask for confirmation, since one extra key press would lose the timeline position.
                    session.closing.leaving = true;
                    self.tell(Role::Unknown, DashboardText::LeaveHow.text(self.ui.display.lang));
                }
            }
        }
    }

    /// Shows the causes of the selection. From the task or lesson panel, uses the main view's selection. In
    /// the causes panel, opens the whole causal chain unless a fact is selected.
    pub(super) fn explain_selection(&mut self) {
        let is_reading = self.exercises.is_task_focused(&self.ui)
            || self.ui.session.as_ref().is_some_and(|session| session.focus == Focus::Lesson);
        let target = if is_reading { self.main_selection() } else { self.selected_target() };
        let target =
            target.filter(|target| remedy_index(target).is_none() && *target != whole_chain());
        // A row for a resource kind has no causes, so explain the problems in the headline instead.
        let is_kind = matches!(&target, Some(Target::Named(name)) if name.starts_with("kind/"));
        let target = self.unselected_subject().or(is_kind.then(whole_cluster)).or(target);
        let lang = self.ui.display.lang;
        let Some(session) = &mut self.ui.session else { return };
        // On a detail page with no selected row, explain the page's subject.
        let target = target.or_else(|| session.focused_pane_mut().open_targets.last().cloned());
        match target {
            Some(target) => {
                session.explained = Some(target);
                session.panes.causes = PaneNavigation::for_causes(false);
                session.focus = Focus::Why;
            }
            None if session.focus == Focus::Why => {
                session.panes.causes = PaneNavigation::for_causes(true);
            }
            None => self.tell(Role::Unknown, DashboardText::NothingChosen.text(lang)),
        }
    }

    /// The subject to explain when nothing is selected: what the headline of the map or an election is about, or
    /// the whole cluster if the map has no focused object. `None` if the user has selected something.
    fn unselected_subject(&mut self) -> Option<Target> {
        let session = self.ui.session.as_deref()?;
        if session.focus == Focus::Why || session.pane_for_focus(Focus::Main).selected.is_some() {
            return None;
        }
        if let Some(subject) = self.subject_of_stop() {
            return Some(subject);
        }
        let page = self.cached_page(Focus::Main);
        let picture = page.picture()?;
        if let Picture::Cluster(cluster) = picture {
            let cx = self.ui.view_context(self.ui.session.as_deref()?, Focus::Main);
            let is_plain = picture.focus().is_none() && !matches!(cluster.layer, Layer::Chains(_));
            return target_for_headline(&cx, cluster).or_else(|| is_plain.then(whole_cluster));
        }
        let Picture::Ballot(election) = picture else { return None };
        election.headline_member().map(|member| member.target.clone())
    }

    /// Shows the selected object as YAML, defaulting to the object whose detail page is open.
    pub(super) fn show_yaml(&mut self) {
        let selected = self.selected_target();
        let lang = self.ui.display.lang;
        let Some(session) = &mut self.ui.session else { return };
        let is_object = |target: &Target| OpenScenario::target_kind_and_key(target).is_some();
        let pane = session.focused_pane_mut();
        let opened = pane.open_targets.last().cloned().filter(is_object);
        let selected = selected.filter(is_object);
        let object =
            if pane.selected.is_none() { opened.or(selected) } else { selected.or(opened) };
        let Some(object) = object else {
            self.tell(Role::Unknown, DashboardText::NoObject.text(lang));
            return;
        };
        session.focus = Focus::Main;
        session.comparison = None;
        session.panes.views[session.view].open_yaml(object);
    }

    /// Describes the current screen and suggests what to try.
    pub(super) fn show_screen_hint(&mut self) {
        let lang = self.ui.display.lang;
        let hint = match &self.ui.session {
            None => DashboardText::HintHome.pair(),
            Some(session) if session.outcome_comparison_branch().is_some() => {
                DashboardText::HintOutcome.pair()
            }
            Some(session) if session.comparison.is_some() => DashboardText::HintCompare.pair(),
            Some(session) => match session.focus {
                Focus::Lesson => DashboardText::HintLesson.pair(),
                Focus::Why | Focus::Task => DashboardText::HintWhy.pair(),
                Focus::Main => VIEWS[session.view].hint,
            },
        };
        self.ui.show_text(
            PromptKind::Text,
            DashboardText::HintTitle.text(lang),
            &self.words().of(hint),
        );
    }

    pub(super) fn open_list_entry(&mut self, target: &Target) {
        let Target::Named(name) = target else { return };
        if let Some(id) = name.strip_prefix("lesson/") {
            self.with_lessons(|lessons, cx| lessons.open_chapter(cx, id));
        } else if let Some(scenario) = name.strip_prefix("scenario/") {
            self.open_builtin_scenario(scenario, None);
        } else {
            self.open_notes_target(target);
        }
    }

    fn open_builtin_scenario(&mut self, scenario: &str, lesson: Option<&str>) {
        let (opened, lesson) =
            (load_builtin_scenario(scenario, self.ui.display.lang), lesson.map(str::to_owned));
        if let Err(error) = opened.and_then(|opened| self.open(LoadedScenario { lesson, ..opened }))
        {
            self.tell(Role::Bad, error);
        }
    }

    /// Opens the scenario that a lesson passage refers to, at the passage's bookmark.
    pub(super) fn open_passage(&mut self, name: &str) {
        let Some((scenario, bookmark)) =
            name.strip_prefix("passage/").and_then(|rest| rest.split_once('/'))
        else {
            return;
        };
        let lesson = self.ui.session.as_ref().and_then(|session| session.lesson.as_ref());
        let lesson = lesson.map(|lesson| lesson.head.id.clone());
        if self.ui.warn_if_unsaved() {
            return;
        }
        self.open_builtin_scenario(scenario, lesson.as_deref());
        if let Some(session) = &mut self.ui.session {
            session.focus = Focus::Lesson;
            // The time of a conditional bookmark is known only after the run has reached it.
            let marks = session.marks();
            let time = marks.iter().find(|mark| mark.is_called(bookmark)).map(|mark| mark.at);
            match time {
                Some(at) => session.go_to_time(at),
                None => {
                    session.timeline_mut().explore_all();
                    let marks = session.marks();
                    let at = marks.iter().find(|mark| mark.is_called(bookmark));
                    let at = at.map_or(SimTime::ZERO, |mark| mark.at);
                    session.go_to_time(at);
                }
            }
        }
    }
}
