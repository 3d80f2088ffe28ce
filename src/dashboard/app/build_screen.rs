//! Builds a screen from the dashboard's state.

use std::sync::Arc;

use crate::dashboard::lesson_panel::notes_page;
use crate::dashboard::page_model::{Block, Page, Role, Target, Text, Tier};
use crate::dashboard::picture::Headline;
use crate::dashboard::screen_model::{Focus, Over, Panel, Screen, page_tier, tier};
use crate::dashboard::selectable_lines::Stop;
use crate::dashboard::view_context::{Filter, Scene};
use crate::dashboard::views::{VIEWS, ballot, compare_page, election, known_beside, why};
use crate::kernel::SimTime;
use crate::lab::compare;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::exercise_panel::Task as Exercise;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::views;

use super::App;
use super::open_scenario_state::{Other, Stage};
use super::prompt_overlay::Overlay;
use super::screen_frame::strip;
use super::ui_state::UiState;

/// Pages that were made for this version of the state.
#[derive(Debug, Default)]
pub(super) struct Cache {
    pages: Vec<(Focus, PageKey, Arc<Page>)>,
    /// The last headline, and the page that it was made for.
    pub(super) headline: Option<(Arc<Page>, Headline)>,
}

/// What a page depends on.
#[derive(Clone, Debug, PartialEq)]
struct PageKey {
    branch: usize,
    step: u64,
    at: u64,
    /// What was played ahead, for pages that look there.
    known: (SimTime, usize, usize),
    view: usize,
    /// The reader came by a single step; an election is watched.
    stepped: (bool, bool),
    /// It plays: nobody reads causes then.
    plays: bool,
    inside: Option<Target>,
    /// It is seen as YAML.
    raw: bool,
    filter: Filter,
    chosen: Option<Target>,
    /// With what the page compares: its name, and where that stands.
    comparing: Option<(String, u64)>,
    look: (crate::texts::Lang, bool, (u16, u16)),
}

impl UiState {
    /// What the pages of a panel are made from.
    pub(super) fn scene<'s>(&self, stage: &'s Stage, focus: Focus) -> Scene<'s> {
        let lang = self.look.lang;
        let pane = stage.pane_of(focus);
        let chosen = selected(stage, focus);
        let run = stage.timeline().run();
        let seen = stage.seen();
        Scene {
            run,
            seen,
            known: stage.timeline().known().seen().unwrap_or(seen),
            lang,
            ascii: self.look.ascii,
            tier: page_tier(self.look.size),
            chosen,
            inside: pane.inside.last(),
            raw: pane.raw.is_some(),
            filter: &pane.filter,
            asks: stage.asks,
        }
    }
}

impl App {
    /// The screen as it is now.
    pub fn screen(&mut self) -> Screen {
        self.ui.follow();
        self.ui.translate_lesson();
        if let Some(stage) = &mut self.ui.stage {
            stage.look();
        }
        let look = self.ui.look;
        let mut panels = self.panels();
        self.hide_forecasts(&mut panels);
        self.ui.fill(&mut panels);
        if let (Some(stage), Some(panel)) =
            (&mut self.ui.stage, panels.iter().find(|panel| panel.focus == Focus::Main))
        {
            stage.watch(&panel.page);
        }
        let headline = self.headline(&mut panels);
        let seen = self.ui.stage.as_deref().map(Stage::seen);
        let requests = seen.map(|seen| seen.flow.seconds().collect()).unwrap_or_default();
        let overlay = self.ui.overlay.as_ref().map(|overlay| self.over(overlay));
        let console =
            self.kubectl.console(&self.ui, self.output_rows(), self.lessons.placeholder(&self.ui));
        let status =
            self.exercises.confirming(&self.ui).filter(|_| overlay.is_none() && console.is_none());
        Screen {
            lang: look.lang,
            ascii: look.ascii,
            projector: look.projector.is_some(),
            size: look.size,
            top: self.top(),
            headline,
            requests,
            title: self.title(),
            motion: self.ui.motion(),
            tabs: self.tabs(),
            panels,
            strip: self.ui.stage.as_ref().filter(|_| !self.exercises.is_sealed()).map(|stage| {
                let mut strip = strip(stage, look.lang);
                strip.marks.extend(self.exercises.violations(&self.ui));
                strip.marks.sort_by_key(|mark| mark.at);
                strip
            }),
            bar: self.bar(),
            more: self.more(),
            overlay,
            notice: self.ui.notice.clone().or(status),
            console,
            lesson: self.lessons.lesson_card(&self.ui, &self.kubectl, &self.exercises),
        }
    }

    fn over(&self, overlay: &Overlay) -> Over {
        let empty = Say::NothingFits.fill(self.ui.look.lang, &[("word", overlay.typed.as_str())]);
        let (page, chosen) = overlay.page(&empty);
        let input = overlay.label.clone().map(|label| (label, overlay.typed.clone()));
        Over { title: overlay.title.clone(), input, page, chosen, low: overlay.is_low() }
    }

    /// The page that the keys go to.
    pub(super) fn focused_page(&mut self) -> Arc<Page> {
        let alone = if self.exercises.is_open() { Focus::Task } else { Focus::Main };
        let focus = self.ui.stage.as_ref().map_or(alone, |stage| stage.focus);
        self.page(focus)
    }

    /// What the view stands on, wherever the keys go.
    pub(super) fn chosen_in_view(&mut self) -> Option<Target> {
        let page = self.page(Focus::Main);
        let stage = self.ui.stage.as_ref()?;
        stage.pane_of(Focus::Main).stop(&page)?.target().cloned()
    }

    fn panels(&mut self) -> Vec<Panel> {
        let focus =
            self.ui.stage.as_ref().map(|stage| stage.focus).filter(|_| !self.exercises.is_sealed());
        let working = self.exercises.is_open();
        let Some(focus) = focus else {
            let alone = if working { Focus::Task } else { Focus::Main };
            return vec![self.panel(alone)];
        };
        self.shown(focus, working).into_iter().map(|focus| self.panel(focus)).collect()
    }

    /// Which panels are seen, from left to right; none stands there empty.
    fn shown(&mut self, focus: Focus, working: bool) -> Vec<Focus> {
        let comparing = self.ui.stage.as_ref().is_some_and(|stage| stage.other.is_some());
        let tier = tier(self.ui.look.size);
        // Two values and a reason want the whole width.
        if comparing && focus == Focus::Main
            || tier < Tier::Wide
            || self.ui.look.projector.is_some()
        {
            return vec![focus];
        }
        let main = self.page(Focus::Main);
        let chosen =
            self.ui.stage.as_deref().and_then(|stage| stage.pane_of(Focus::Main).stop(&main));
        let object = chosen.as_ref().and_then(Stop::target).and_then(Stage::object_of).is_some();
        let is_fact = matches!(chosen.as_ref().and_then(Stop::target), Some(Target::Fact(_)));
        let causes = (object || is_fact && !self.ui.stage.as_deref().is_some_and(Stage::is_large))
            && main.picture().is_none()
            && self.has_causes();
        let Some(stage) = self.ui.stage.as_deref() else { return vec![focus] };
        let picture = main.picture();
        // Who stands still sees at once why something is in trouble, and whoever goes through a list
        // of objects what became of each.
        let follows = match picture {
            Some(picture) => tier == Tier::Huge && !stage.playing && picture.focus().is_some(),
            None => !comparing && causes,
        };
        let answers = stage.why.is_some() || focus == Focus::Why || follows;
        let reads = stage.reads || focus == Focus::Lesson;
        let mut shown = if working { vec![Focus::Task] } else { Vec::new() };
        if !working || tier == Tier::Huge || matches!(focus, Focus::Main | Focus::Task) {
            shown.push(Focus::Main);
        }
        // On a large screen the notes have a place of their own beside the picture; where there are
        // none, what is known has it.
        let beside = tier == Tier::Huge && picture.is_some() && !working;
        let notes = beside && stage.has_notes();
        let known = beside && !notes && !reads;
        let side = [(Focus::Lesson, reads || notes), (Focus::Why, answers || known)];
        let mut side: Vec<Focus> =
            side.into_iter().filter(|(_, wanted)| *wanted).map(|(focus, _)| focus).collect();
        if tier == Tier::Wide && side.len() > 1 {
            // There is room for one: what the reader is in, then what was asked.
            let asked = stage.why.is_some() && focus != Focus::Lesson;
            side = vec![if asked || focus == Focus::Why { Focus::Why } else { Focus::Lesson }];
        }
        if working && tier == Tier::Wide && shown.len() > 1 {
            side.clear();
        }
        // Beside a picture all that is read stands in one column: the picture needs the width.
        let place = if working && picture.is_some() { 1 } else { shown.len() };
        shown.splice(place..place, side);
        shown
    }

    /// Whether the causes that would stand beside the view say anything.
    fn has_causes(&mut self) -> bool {
        tells_causes(&self.page(Focus::Why))
    }

    /// The panel to which the key leads; none where there is only one.
    pub(super) fn next_panel(&self) -> Option<Focus> {
        let stage = self.ui.stage.as_deref()?;
        let tells = self.has_room_beside(stage);
        let next = stage.panel_after(self.exercises.is_open(), tells);
        (next != stage.focus).then_some(next)
    }

    /// The keys go to another panel.
    pub(super) fn look_into(&mut self, panel: Focus) {
        if let Some(stage) = &mut self.ui.stage {
            stage.focus = panel;
        }
    }

    /// Whether the causes have a column of their own, with room for all that is known.
    fn has_room_beside(&self, stage: &Stage) -> bool {
        tier(self.ui.look.size) == Tier::Huge && !self.exercises.is_open() && !stage.has_notes()
    }

    fn panel(&mut self, focus: Focus) -> Panel {
        let lang = self.ui.look.lang;
        let page = self.page(focus);
        let (name, pane, active) = match &self.ui.stage {
            None if focus == Focus::Task => {
                let pane = self.exercises.task_pane().unwrap_or(&self.ui.home);
                (Exercise::Name.text(lang), pane, true)
            }
            None => (Say::HomePanel.text(lang), &self.ui.home, true),
            Some(stage) => {
                let (name, pane) = match focus {
                    Focus::Main if stage.other.is_some() => {
                        (views::compare::NAME.template(lang), &stage.other_pane)
                    }
                    Focus::Main => {
                        (VIEWS[stage.view].name.template(lang), &stage.panes[stage.view])
                    }
                    Focus::Lesson => (Say::LessonName.text(lang), &stage.lesson_pane),
                    Focus::Why if stage.why.is_none() && !tells_causes(&page) => {
                        (views::why::WhyWords::Events.text(lang), &stage.why_pane)
                    }
                    Focus::Why => (views::why::NAME.template(lang), &stage.why_pane),
                    Focus::Task => (Exercise::Name.text(lang), &stage.task_pane),
                };
                (name, pane, stage.focus == focus)
            }
        };
        let mut title = Text::new(Role::Title, name);
        if (self.ui.stage.is_some() || focus == Focus::Task) && !page.title.letters().is_empty() {
            title = title.and(Role::Faint, "  ");
            title.0.extend(page.title.0.iter().cloned());
        }
        if !pane.filter.text.is_empty() {
            let args = [("text", pane.filter.text.as_str())];
            title = title.and(Role::Accent, format!("  {}", Say::Filtered.fill(lang, &args)));
        }
        let moved = pane.chosen.is_some();
        Panel { focus, title, chosen: pane.stop(&page), page, spare: Vec::new(), active, moved }
    }

    /// A panel's page; made anew only when something that it depends on changed.
    pub(super) fn page(&mut self, focus: Focus) -> Arc<Page> {
        // What the task says is told by the host; it is never long.
        if focus == Focus::Task {
            return Arc::new(self.exercises.task_page(&self.ui));
        }
        if focus == Focus::Why && tier(self.ui.look.size) >= Tier::Wide {
            // Its question is taken from the main page.
            self.page(Focus::Main);
        }
        let Some(key) = self.page_key(focus) else {
            return Arc::new(self.lessons.home_page(&self.ui, &self.exercises));
        };
        let known = self.ui.cache.pages.iter().find(|(of, old, _)| *of == focus && *old == key);
        if let Some((_, _, page)) = known {
            return page.clone();
        }
        let page = Arc::new(self.build(focus));
        self.ui.cache.pages.retain(|(of, _, _)| *of != focus);
        self.ui.cache.pages.push((focus, key, page.clone()));
        page
    }

    fn page_key(&self, focus: Focus) -> Option<PageKey> {
        let stage = self.ui.stage.as_deref()?;
        let pane = stage.pane_of(focus);
        let cursor = stage.timeline().cursor();
        let why = match focus {
            Focus::Why => self.asked(stage),
            Focus::Main | Focus::Lesson | Focus::Task => None,
        };
        // The lesson knows what was seen, and what was predicted.
        let read = || (stage.reached, stage.marks().len(), stage.bets.len());
        let known = (focus == Focus::Lesson).then(read).unwrap_or_default();
        let lights = focus == Focus::Main && VIEWS[stage.view].lights_choice;
        let chosen = selected(stage, focus).cloned();
        Some(PageKey {
            branch: stage.current,
            step: cursor.step,
            at: cursor.at.as_nanos(),
            known,
            view: stage.view,
            stepped: match focus {
                Focus::Main => (stage.moves.stepped, stage.votes.is_some()),
                Focus::Lesson | Focus::Why | Focus::Task => (false, false),
            },
            plays: stage.playing && focus == Focus::Why,
            inside: pane.inside.last().cloned().or(why),
            raw: pane.raw.is_some(),
            filter: pane.filter.clone(),
            chosen: chosen.filter(|_| lights),
            comparing: match (&stage.other, focus) {
                (Some(Other::Branch(number)), Focus::Main) => {
                    let step = stage.branches.get(*number).map(|one| one.timeline.cursor().step);
                    // An outcome is another when the rest was played.
                    let how = (stage.fields, stage.foresees());
                    Some((format!("{number} {how:?}"), step.unwrap_or(0)))
                }
                (Some(Other::Moment(name, _)), Focus::Main) => Some((name.clone(), 0)),
                (Some(_), Focus::Lesson | Focus::Why | Focus::Task) | (None, _) => None,
            },
            look: (self.ui.look.lang, self.ui.look.ascii, self.ui.look.size),
        })
    }

    fn build(&self, focus: Focus) -> Page {
        let Some(stage) = self.ui.stage.as_deref() else {
            return self.lessons.home_page(&self.ui, &self.exercises);
        };
        let scene = self.ui.scene(stage, focus);
        match focus {
            Focus::Task => self.exercises.task_page(&self.ui),
            Focus::Main => match &stage.other {
                Some(other) => self.differences(stage, other, &scene),
                None => {
                    // An election opens by itself, for who steps through it on the map and for who
                    // lets it play.
                    let on_map = stage.view == 0 && scene.inside.is_none();
                    let election = match (on_map, stage.votes, stage.moves.stepped) {
                        (true, Some(_), _) => Some(ballot(&scene)),
                        (true, None, true) => election(&scene),
                        (true, None, false) | (false, ..) => None,
                    };
                    election.unwrap_or_else(|| VIEWS[stage.view].page(&scene))
                }
            },
            Focus::Why => {
                let asked = self.asked(stage).filter(|_| stage.why.is_some() || !stage.playing);
                let room = self.has_room_beside(stage);
                let mut page = match &asked {
                    Some(target) => why(&scene, target),
                    None if room => Page::default(),
                    None => notes_page("", &self.words().text(Say::WhyEmpty), true, self.words()),
                };
                if room {
                    page.blocks.extend(known_beside(&scene, asked.as_ref()));
                }
                page
            }
            Focus::Lesson => stage.lesson_page(self.words()),
        }
    }

    /// What the causes are asked of; where their panel is always seen, of what a key would ask about.
    fn asked(&self, stage: &Stage) -> Option<Target> {
        let chosen = || {
            let (_, _, page) = self.ui.cache.pages.iter().find(|(of, ..)| *of == Focus::Main)?;
            let pane = stage.pane_of(Focus::Main);
            // On a calm picture nothing is asked about before the reader moves.
            let calm = page.picture().is_some_and(|picture| picture.focus().is_none());
            if calm && pane.chosen.is_none() {
                return None;
            }
            pane.stop(page)?.target().cloned()
        };
        let always = tier(self.ui.look.size) >= Tier::Wide;
        stage.why.clone().or_else(|| if always { chosen() } else { None })
    }

    fn differences(&self, stage: &Stage, other: &Other, scene: &Scene<'_>) -> Page {
        let here = number_format::moment(self.ui.look.lang, stage.now());
        if let Some(other) = stage.outcome() {
            return self.ui.outcomes(stage, other);
        }
        match other {
            Other::Moment(name, then) => {
                let found = compare(then, scene.seen);
                compare_page(scene, (name, &here), &found)
            }
            Other::Branch(number) => {
                let theirs = stage.branches.get(*number).and_then(|one| one.timeline.run().seen());
                let found = theirs.map(|theirs| compare(theirs, scene.seen)).unwrap_or_default();
                let (left, right) =
                    (self.ui.branch_name(*number), self.ui.branch_name(stage.current));
                compare_page(scene, (&left, &right), &found)
            }
        }
    }
}

/// What the reader has selected for a panel. The story in the messages view is that of the object
/// selected, or opened, in the view before.
fn selected(stage: &Stage, focus: Focus) -> Option<&Target> {
    let pane = stage.pane_of(focus);
    let is_story = VIEWS[stage.view].id == "messages" && pane.inside.is_empty();
    if focus != Focus::Main || !is_story || !pane.filter.is_empty() {
        return pane.chosen.as_ref().and_then(Stop::target);
    }
    let before = stage.panes.get(stage.last_view)?;
    let all = before.chosen.as_ref().and_then(Stop::target).into_iter();
    all.chain(before.inside.last()).find(|target| matches!(target, Target::Object(..)))
}

/// Whether there is a chain of causes on a page.
fn tells_causes(page: &Page) -> bool {
    page.blocks.iter().any(|block| matches!(block, Block::Chain(links) if !links.is_empty()))
}
