//! Navigation and selection within a page: up, down, in and out.

use crate::dashboard::cells::paging;
use crate::dashboard::page_model::{Page, Role, Target};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::{Stop, first_stop, stops};
use crate::dashboard::view_context::Filter;
use crate::dashboard::views::VIEWS;
use crate::kernel::SimTime;
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;

use super::App;
use super::open_scenario_state::{Opened, Stage, from_shelf};
use super::prompt_overlay::Ask;

/// Where the reader is in a panel.
#[derive(Clone, Debug, Default)]
pub(super) struct Pane {
    /// What was opened, the outermost first.
    pub(super) inside: Vec<Target>,
    /// The line; none before the reader moves.
    pub(super) chosen: Option<Stop>,
    /// The lines on which the outer pages were left.
    left: Vec<Option<Stop>>,
    /// What is let through.
    pub(super) filter: Filter,
    /// What is open is seen as YAML.
    pub(super) raw: Option<Raw>,
}

/// How an object came to be seen as YAML: the key that closes it leads back there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Raw {
    /// From its own page.
    Turned,
    /// From a line of another page.
    Opened,
}

impl Pane {
    /// The line the reader stands on.
    pub(super) fn stop(&self, page: &Page) -> Option<Stop> {
        let there = |stop: &&Stop| stops(page).contains(*stop);
        self.chosen.as_ref().filter(there).cloned().or_else(|| first_stop(page))
    }

    pub(super) fn open(&mut self, target: Target) {
        if self.inside.last() == Some(&target) {
            return;
        }
        self.left.push(self.chosen.take());
        self.inside.push(target);
        self.raw = None;
    }

    /// Shows an object as YAML.
    fn open_raw(&mut self, object: Target) {
        if self.inside.last() == Some(&object) {
            self.raw = self.raw.or(Some(Raw::Turned));
            self.chosen = None;
        } else {
            self.open(object);
            self.raw = Some(Raw::Opened);
        }
    }

    pub(super) fn close_all(&mut self) {
        while self.close() {}
    }

    fn close(&mut self) -> bool {
        if self.raw.take() == Some(Raw::Turned) {
            self.chosen = None;
            return true;
        }
        let closed = self.inside.pop().is_some();
        if closed {
            self.chosen = self.left.pop().flatten();
        }
        closed
    }
}

impl App {
    /// So many lines down, or up.
    pub(super) fn step_lines(&mut self, by: i64) {
        let page = self.focused_page();
        let all = stops(&page);
        let pane = match &mut self.ui.stage {
            Some(stage) => stage.pane(),
            None => self.lone_pane(),
        };
        if pane.chosen.is_none() && page.picture().is_some() {
            // Nothing is marked on a picture before the reader moves: the first move marks it.
            pane.chosen = pane.stop(&page);
            return;
        }
        let here = pane.stop(&page).and_then(|stop| all.iter().position(|one| *one == stop));
        let Some(here) = here else { return };
        let moved = i64::try_from(here).unwrap_or(0).saturating_add(by).max(0);
        let place = usize::try_from(moved).unwrap_or(0).min(all.len().saturating_sub(1));
        pane.chosen = all.get(place).cloned();
    }

    /// Most of a screen down or up in the task.
    pub(super) fn turn_task(&mut self, is_down: bool) {
        let (page, size) = (self.exercises.task_page(&self.ui), self.ui.look.size);
        let pane = match &mut self.ui.stage {
            Some(stage) => stage.pane(),
            None => self.lone_pane(),
        };
        let stop = pane.stop(&page).and_then(|from| paging::turned(&page, size, &from, is_down));
        pane.chosen = stop.or(pane.chosen.take());
    }

    /// The pane of the only panel while no run is open.
    pub(super) fn lone_pane(&mut self) -> &mut Pane {
        self.exercises.task_pane_mut().unwrap_or(&mut self.ui.home)
    }

    /// What the reader stands on.
    pub(super) fn chosen(&mut self) -> Option<Target> {
        let page = self.focused_page();
        let stop = match &mut self.ui.stage {
            Some(stage) => stage.pane().stop(&page),
            None => self.lone_pane().stop(&page),
        };
        stop.and_then(|stop| stop.target().cloned())
    }

    pub(super) fn go_in(&mut self) {
        let outcome =
            |stage: &&mut Box<Stage>| stage.focus == Focus::Main && stage.outcome().is_some();
        if let Some(stage) = self.ui.stage.as_mut().filter(outcome) {
            // Behind what came out stand the objects and their fields.
            stage.fields = true;
            return;
        }
        if self.exercises.is_in_task(&self.ui) {
            return self.exercises.go_in_task(&mut self.ui, &mut self.kubectl);
        }
        let Some(target) = self.chosen() else {
            self.tell(Role::Unknown, Say::NothingChosen.text(self.ui.look.lang));
            return;
        };
        let Some(stage) = &mut self.ui.stage else {
            self.open_named(&target);
            return;
        };
        match (stage.focus, target) {
            (Focus::Lesson, Target::Moment(at)) if at == stage.now() => {
                // The passage is read; what it asks is answered.
                if let Some(name) = self.bet_due() {
                    self.ui.ask_bet(&name);
                }
            }
            (_, Target::Moment(at)) => stage.go(at),
            (Focus::Lesson, Target::Named(name)) => match name.strip_prefix("bet/") {
                Some(name) => self.ui.ask_bet(name),
                None => self.open_passage(&name),
            },
            (Focus::Why, Target::Fact(id)) => stage.go_fact(id),
            (Focus::Main, target) if stage.other.is_some() => {
                (stage.other, stage.fields) = (None, false);
                stage.pane().open(target);
            }
            (Focus::Main, target) => {
                stage.panes[stage.view].open(target);
            }
            (Focus::Lesson | Focus::Why | Focus::Task, target) => {
                stage.focus = Focus::Main;
                stage.other = None;
                stage.panes[stage.view].open(target);
            }
        }
    }

    /// Out of an exercise: to the list, after a second press.
    pub(super) fn leave_task(&mut self) {
        if self.ui.leave_way() {
            return;
        }
        let lang = self.ui.look.lang;
        match &mut self.ui.stage {
            Some(stage) if !stage.leaving => {
                stage.leaving = true;
                self.tell(Role::Unknown, Say::LeaveHow.text(lang));
            }
            Some(_) | None => self.close(),
        }
    }

    pub(super) fn go_out(&mut self) {
        // In an exercise the key leads back to the task, also from what plays.
        let plays = |stage: &Stage| {
            stage.playing
                && !stage.is_chasing()
                && stage.focus == Focus::Main
                && !stage.has_opened()
        };
        let home = self.exercises.is_open() && self.ui.stage.as_deref().is_some_and(plays);
        if self.ui.leave_way() && !home {
            return;
        }
        let Some(stage) = &mut self.ui.stage else { return };
        if stage.focus == Focus::Main && stage.leave_fields() {
            return;
        }
        match stage.focus {
            Focus::Why => {
                stage.why = None;
                stage.focus = Focus::Main;
            }
            Focus::Lesson | Focus::Task => stage.focus = Focus::Main,
            Focus::Main if stage.other.take().is_some() => {}
            Focus::Main => {
                let pane = stage.pane();
                if pane.close() {
                    return;
                }
                if !pane.filter.text.is_empty() {
                    pane.filter = Filter::default();
                } else if self.exercises.is_open() {
                    stage.focus = Focus::Task;
                } else if stage.leaving {
                    self.close();
                } else {
                    // The place in time would be lost by one key too many.
                    stage.leaving = true;
                    self.tell(Role::Unknown, Say::LeaveHow.text(self.ui.look.lang));
                }
            }
        }
    }

    /// Asks for the causes of what is chosen; from a task or a lesson, of what the view beside it stands on.
    pub(super) fn why(&mut self) {
        let reads = self.exercises.is_in_task(&self.ui)
            || self.ui.stage.as_ref().is_some_and(|own| own.focus == Focus::Lesson);
        let target = if reads { self.chosen_in_view() } else { self.chosen() };
        let lang = self.ui.look.lang;
        let Some(stage) = &mut self.ui.stage else { return };
        // On the inside of something, the thing itself is asked about when no line is.
        let target = target.or_else(|| stage.pane().inside.last().cloned());
        match target {
            Some(target) => {
                stage.why = Some(target);
                stage.why_pane = Pane::default();
                stage.focus = Focus::Why;
            }
            None => self.tell(Role::Unknown, Say::NothingChosen.text(lang)),
        }
    }

    /// Shows the chosen object as YAML; inside of an object it is that one, until the reader chooses
    /// another.
    pub(super) fn raw(&mut self) {
        let chosen = self.chosen();
        let lang = self.ui.look.lang;
        let Some(stage) = &mut self.ui.stage else { return };
        let is_object = |target: &Target| Stage::object_of(target).is_some();
        let pane = stage.pane();
        let inside = pane.inside.last().cloned().filter(is_object);
        let chosen = chosen.filter(is_object);
        let object = if pane.chosen.is_none() { inside.or(chosen) } else { chosen.or(inside) };
        let Some(object) = object else {
            self.tell(Role::Unknown, Say::NoObject.text(lang));
            return;
        };
        stage.focus = Focus::Main;
        stage.other = None;
        stage.panes[stage.view].open_raw(object);
    }

    /// What this screen shows, and what to try.
    pub(super) fn hint(&mut self) {
        let lang = self.ui.look.lang;
        let hint = match &self.ui.stage {
            None => Say::HintHome.pair(),
            Some(stage) if stage.outcome().is_some() => Say::HintOutcome.pair(),
            Some(stage) if stage.other.is_some() => Say::HintCompare.pair(),
            Some(stage) => match stage.focus {
                Focus::Lesson => Say::HintLesson.pair(),
                Focus::Why | Focus::Task => Say::HintWhy.pair(),
                Focus::Main => VIEWS[stage.view].hint,
            },
        };
        self.ui.show_text(Ask::Text, Say::HintTitle.text(lang), &self.words().of(hint));
    }

    /// Opens what a line of the list names.
    pub(super) fn open_named(&mut self, target: &Target) {
        let Target::Named(name) = target else { return };
        if let Some(id) = name.strip_prefix("lesson/") {
            self.with_lessons(|lessons, cx| lessons.open_chapter(cx, id));
        } else if let Some(scenario) = name.strip_prefix("scenario/") {
            self.open_shelf(scenario, None);
        }
    }

    /// Opens a scenario that travels with the program.
    fn open_shelf(&mut self, scenario: &str, lesson: Option<&str>) {
        let (opened, lesson) = (from_shelf(scenario, self.ui.look.lang), lesson.map(str::to_owned));
        if let Err(why) = opened.and_then(|opened| self.open(Opened { lesson, ..opened })) {
            self.tell(Role::Bad, why);
        }
    }

    /// Opens the scenario of a passage that speaks of another one, at its moment.
    pub(super) fn open_passage(&mut self, name: &str) {
        let Some((scenario, bookmark)) =
            name.strip_prefix("passage/").and_then(|rest| rest.split_once('/'))
        else {
            return;
        };
        let lesson = self.ui.stage.as_ref().and_then(|stage| stage.lesson.as_ref());
        let lesson = lesson.map(|lesson| lesson.head.id.clone());
        if self.ui.warned() {
            return;
        }
        self.open_shelf(scenario, lesson.as_deref());
        if let Some(stage) = &mut self.ui.stage {
            stage.focus = Focus::Lesson;
            // A bookmark that waits for something to be true is known once it was played.
            let marks = stage.marks();
            let known = marks.iter().find(|mark| mark.is_called(bookmark)).map(|mark| mark.at);
            match known {
                Some(at) => stage.go(at),
                None => {
                    stage.timeline_mut().explore_all();
                    let marks = stage.marks();
                    let at = marks.iter().find(|mark| mark.is_called(bookmark));
                    let at = at.map_or(SimTime::ZERO, |mark| mark.at);
                    stage.go(at);
                }
            }
        }
    }
}
