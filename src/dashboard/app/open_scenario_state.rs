//! The state of an open scenario: its branches, panes and visible panels.

use std::sync::Arc;

use crate::api::Kind;
use crate::cluster::BuildError;
use crate::course::chapter::localized_chapter;
use crate::course::embedded_assets::EmbeddedSources;
use crate::course::exercise_attempt::FIRST_SEED;
use crate::course::scenario_translations::ScenarioTranslations;
use crate::course::{Chapter, embedded_assets};
use crate::dashboard::lesson_panel::retold;
use crate::dashboard::page_model::Target;
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::Stop;
use crate::dashboard::views::{VIEWS, is_about_scaling, view_named};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::lab::{Options, Timeline};
use crate::observe::{FactId, Observation};
use crate::scenario::check::Now;
use crate::scenario::diagnostic::Severity;
use crate::scenario::insert_source_entry::{moved, reads};
use crate::scenario::{Overrides, Plan, load, render_diagnostics};
use crate::texts::Lang;

use super::election_playback::Votes;
use super::incremental_seek::Chase;
use super::lesson_reader::Then;
use super::playback_controls::{Glide, Pace};
use super::selection::Pane;
use super::traffic_animation::Moves;

/// What the host gives to open a scenario.
#[derive(Clone, Debug)]
pub struct Opened {
    /// Its name: a file's, or a short one.
    pub name: String,
    /// Its text, when it is a scenario (manifests alone have none); sessions are saved into it.
    pub text: Option<String>,
    /// Its plan.
    pub plan: Arc<Plan>,
    /// The lesson to read beside it; none finds one that plays this scenario.
    pub lesson: Option<String>,
}

/// A future with its name.
#[derive(Debug)]
pub(super) struct Branch {
    /// What makes it differ; empty for the first one.
    pub(super) name: String,
    /// The scenario's text that plays it, without what was done by hand; none where no text does.
    pub(super) text: Option<String>,
    /// The run.
    pub(super) timeline: Timeline,
    /// A run that is not the reader's own: the scenario itself, or one that a verdict speaks of, by
    /// its case and seed. What is done there by hand opens a branch.
    pub(super) given: Option<(Option<String>, u64)>,
}

/// What the main panel compares with.
#[derive(Debug)]
pub(super) enum Other {
    /// A moment of the same branch: its name, and what was seen then.
    Moment(String, Box<Observation>),
    /// Another branch at the same moment.
    Branch(usize),
}

/// One open scenario.
#[derive(Debug)]
pub(super) struct Stage {
    pub(super) name: String,
    pub(super) lesson: Option<Chapter>,
    pub(super) branches: Vec<Branch>,
    pub(super) current: usize,
    pub(super) view: usize,
    pub(super) last_view: usize,
    pub(super) panes: Vec<Pane>,
    pub(super) lesson_pane: Pane,
    pub(super) why_pane: Pane,
    pub(super) task_pane: Pane,
    pub(super) other_pane: Pane,
    pub(super) why: Option<Target>,
    pub(super) other: Option<Other>,
    /// Of another branch the fields are seen, and not what came out.
    pub(super) fields: bool,
    pub(super) focus: Focus,
    pub(super) pace: Pace,
    pub(super) playing: bool,
    pub(super) chase: Option<Chase>,
    /// When it was set out on.
    pub(super) left_at: SimTime,
    /// The compared branch that is on its way, and to what moment.
    pub(super) following: Option<(usize, SimTime)>,
    /// Real time that has passed and was not played yet.
    pub(super) waited: Span,
    /// What plays cannot keep its pace.
    pub(super) behind: bool,
    /// A silence that runs by.
    pub(super) glide: Option<Glide>,
    /// What moves on the picture.
    pub(super) moves: Moves,
    /// What was done by hand was saved.
    pub(super) saved: bool,
    /// The reader was told that something would be lost.
    pub(super) warned: bool,
    /// The next key that closes something closes the scenario.
    pub(super) leaving: bool,
    /// The chapter was opened to be read, and the run is its picture.
    pub(super) reads: bool,
    /// What lies ahead is to be guessed: nobody tells it.
    pub(super) secret: bool,
    /// The furthest moment that the reader has seen.
    pub(super) reached: SimTime,
    /// What the reader predicted: how long after the bookmark before each of these comes.
    pub(super) bets: OrderedMap<String, Span>,
    /// Questions of an exercise wait for their answers: no mark names one, wherever the reader was.
    pub(super) asks: bool,
    /// Moments whose prediction was asked for already.
    pub(super) asked: OrderedSet<String>,
    /// What is to be said when the run stands again.
    pub(super) then: Then,
    /// An election that is being watched.
    pub(super) votes: Option<Votes>,
    /// Where the last one that was watched began.
    pub(super) watched: Option<FactId>,
    /// The last change of branch, from and to, if the new branch began with the old one's present.
    pub(super) continues: Option<(usize, usize)>,
    /// A branch's number and its timeline as it was before API clients could write to it.
    pub(super) copy: Option<(usize, Timeline)>,
    /// A server lends the timeline to API clients.
    pub(super) is_served: bool,
    /// The chapter that was asked for by its id, and the language in which `lesson` was read.
    pub(super) lesson_source: (Option<String>, Lang),
    /// The headline while a prediction is on the screen, and nothing ahead may be.
    pub(super) guessing: Option<String>,
    /// The guided path stops the run here.
    pub(super) stop_at: Option<SimTime>,
    /// It is a copy for trying commands, whose future nobody needs to know.
    pub(super) is_scratch: bool,
    /// The step beyond which nothing is played ahead.
    pub(super) ahead_max: Option<u64>,
}

/// The short name of a scenario: `node-failure` for `scenarios/node-failure.ron`.
pub(super) fn short_name(name: &str) -> &str {
    let file = name.rsplit('/').next().unwrap_or(name);
    file.strip_suffix(".ron").unwrap_or(file)
}

/// The lesson of this id, or the one that says most about the scenario; a chapter that only plays it
/// tells of another run, and so does the beginning of one that comes to it later.
pub(super) fn lesson_for(
    id: Option<&str>,
    lang: Lang,
    scenario: &str,
    plan: &Plan,
) -> Option<Chapter> {
    let chapter = |id: &str| localized_chapter(id, lang);
    if let Some(id) = id {
        return chapter(id)?.value;
    }
    let about = |one: &Chapter| {
        let about = |passage: &&crate::course::chapter::ChapterPassage| {
            passage.moment.as_ref().is_some_and(|moment| moment.scenario == scenario)
        };
        one.passages.iter().filter(about).count()
    };
    let ids = embedded_assets::chapters();
    let ids = ids.iter().filter_map(|path| path.rsplit('/').next()?.strip_suffix(".md"));
    let chapters = ids.filter_map(|id| chapter(id)?.value);
    let mut fitting: Vec<Chapter> =
        chapters.filter(|one| !one.head.draft && about(one) > 0).collect();
    fitting.sort_by_key(|one| std::cmp::Reverse(about(one)));
    let found = fitting.into_iter().next()?;
    let first = found.passages.iter().find_map(|passage| passage.moment.as_ref());
    let begins = first.is_some_and(|moment| moment.scenario == scenario);
    Some(if begins { found } else { retold(found, scenario, (&plan.title, &plan.notes)) })
}

impl Stage {
    /// Errors: the cluster cannot be built; a checked plan's can.
    pub(super) fn new(opened: Opened) -> Result<Stage, BuildError> {
        let Opened { name, text, plan, lesson } = opened;
        let raft = view_named("raft").filter(|_| plan.is_etcd_alone());
        let view = view_named("metrics").filter(|_| is_about_scaling(&plan)).or(raft).unwrap_or(0);
        let lesson_source = (lesson, Lang::Tr);
        let lesson = lesson_for(lesson_source.0.as_deref(), Lang::Tr, short_name(&name), &plan);
        let timeline = Timeline::new(plan, Options::default())?;
        let pace = if lesson.is_some() { Pace::Facts } else { Pace::default() };
        Ok(Stage {
            name,
            lesson,
            branches: vec![Branch {
                name: String::new(),
                text,
                timeline,
                given: Some((None, FIRST_SEED)),
            }],
            current: 0,
            view,
            last_view: 0,
            panes: vec![Pane::default(); VIEWS.len()],
            lesson_pane: Pane::default(),
            why_pane: Pane::default(),
            task_pane: Pane::default(),
            other_pane: Pane::default(),
            why: None,
            other: None,
            fields: false,
            focus: Focus::Main,
            pace,
            playing: false,
            chase: None,
            left_at: SimTime::ZERO,
            following: None,
            waited: Span::ZERO,
            behind: false,
            glide: None,
            moves: Moves::default(),
            saved: false,
            warned: false,
            leaving: false,
            reads: false,
            secret: false,
            reached: SimTime::ZERO,
            bets: OrderedMap::new(),
            asks: false,
            asked: OrderedSet::new(),
            then: Then::default(),
            votes: None,
            watched: None,
            continues: None,
            copy: None,
            is_served: false,
            lesson_source,
            guessing: None,
            stop_at: None,
            is_scratch: false,
            ahead_max: None,
        })
    }

    pub(super) fn timeline(&self) -> &Timeline {
        &self.branches[self.current].timeline
    }

    pub(super) fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.branches[self.current].timeline
    }

    pub(super) fn now(&self) -> SimTime {
        self.timeline().cursor().at
    }

    /// What was seen up to the cursor; a run of the dashboard is always observed.
    pub(super) fn seen(&self) -> &Observation {
        self.timeline().run().seen().expect("the dashboard observes its runs")
    }

    /// The cluster at the cursor, for holding a typed step against it.
    pub(super) fn as_it_is(&self) -> Now<'_> {
        let run = self.timeline().run();
        let done = run.actions().iter().map(|(_, action)| &action.action).collect();
        Now { plan: run.plan(), done, cluster: run.sim().world() }
    }

    /// The pane that the reader is in.
    pub(super) fn pane(&mut self) -> &mut Pane {
        match self.focus {
            Focus::Main if self.other.is_some() => &mut self.other_pane,
            Focus::Main => &mut self.panes[self.view],
            Focus::Lesson => &mut self.lesson_pane,
            Focus::Why => &mut self.why_pane,
            Focus::Task => &mut self.task_pane,
        }
    }

    /// The pane of a panel.
    pub(super) fn pane_of(&self, focus: Focus) -> &Pane {
        match focus {
            Focus::Main if self.other.is_some() => &self.other_pane,
            Focus::Main => &self.panes[self.view],
            Focus::Lesson => &self.lesson_pane,
            Focus::Why => &self.why_pane,
            Focus::Task => &self.task_pane,
        }
    }

    /// Takes the place of another run of the same exercise: the reader looks at the same view of the
    /// same moment.
    pub(super) fn succeed(&mut self, old: Stage) {
        let now = old.now();
        (self.view, self.last_view, self.pace) = (old.view, old.last_view, old.pace);
        self.reached = old.reached;
        for (pane, old) in self.panes.iter_mut().zip(&old.panes) {
            pane.filter = old.filter.clone();
        }
        // What the reader did by hand is not lost with the run it was done on.
        for branch in self.branches.iter_mut().filter(|branch| branch.given.is_some()) {
            let same = old.branches.iter().find(|other| other.given == branch.given);
            if let Some(other) = same {
                branch.timeline.take_bookmarks_of(&other.timeline);
            }
        }
        self.branches.extend(old.branches.into_iter().filter(|branch| branch.given.is_none()));
        self.go(now);
    }

    pub(super) fn show(&mut self, view: usize) {
        if view == self.view && self.focus == Focus::Main && self.other.is_none() {
            // The key of the view that is seen closes what was opened in it.
            self.panes[view].close_all();
            return;
        }
        if view != self.view {
            self.last_view = self.view;
        }
        self.view = view;
        self.focus = Focus::Main;
        self.other = None;
    }

    /// The list of all objects of a kind, as `:pods` asks for; what is typed behind it filters.
    pub(super) fn show_kind(&mut self, kind: Kind, filter: &str) {
        let Some(place) = VIEWS.iter().position(|view| view.id == "objects") else { return };
        if place != self.view {
            self.last_view = self.view;
        }
        (self.view, self.focus, self.other) = (place, Focus::Main, None);
        let pane = &mut self.panes[place];
        pane.close_all();
        pane.open(Target::Named(format!("kind/{kind}")));
        filter.clone_into(&mut pane.filter.text);
    }

    /// From a picture to the same as a list, and back; false where there is none.
    pub(super) fn show_list(&mut self) -> bool {
        let Some(list) = VIEWS[self.view].list else { return false };
        (self.focus, self.other) = (Focus::Main, None);
        let pane = &mut self.panes[self.view];
        // Unfolded, it is still the list.
        let there = matches!(pane.inside.last(), Some(Target::Named(it)) if it.split('/').next() == Some(list));
        pane.close_all();
        if !there {
            pane.open(Target::Named(list.to_owned()));
        }
        true
    }

    pub(super) fn show_last(&mut self) {
        let last = self.last_view;
        self.show(last);
    }

    /// The panel after the one that the keys go to, of those that say something; `working`: beside an
    /// exercise; `tells`: the causes have a column of their own.
    pub(super) fn panel_after(&self, working: bool, tells: bool) -> Focus {
        let all = [
            (Focus::Main, true),
            (Focus::Lesson, self.has_notes()),
            (Focus::Why, tells || self.why.is_some()),
            (Focus::Task, working),
        ];
        let here = all.iter().position(|(focus, _)| *focus == self.focus).unwrap_or(0);
        let mut next = all.iter().cycle().skip(here + 1).take(all.len());
        next.find(|(_, seen)| *seen).map_or(Focus::Main, |(focus, _)| *focus)
    }

    /// Whether there is something to read beside the run.
    pub(super) fn has_notes(&self) -> bool {
        self.lesson.is_some() || !self.timeline().run().plan().notes.trim().is_empty()
    }

    /// Whether something is open in the view that a key closes again.
    pub(super) fn has_opened(&self) -> bool {
        match self.focus {
            Focus::Main => {
                let pane = &self.panes[self.view];
                self.other.is_some() || !pane.inside.is_empty() || !pane.filter.is_empty()
            }
            Focus::Why => true,
            Focus::Lesson | Focus::Task => false,
        }
    }

    pub(super) fn point(&mut self, focus: Focus, stop: &Stop) -> bool {
        let before = self.focus;
        self.focus = focus;
        let pane = self.pane();
        let again = before == focus && pane.chosen.as_ref() == Some(stop);
        pane.chosen = Some(stop.clone());
        again
    }

    /// Numbers of facts and messages mean something else on another branch: what was opened or
    /// asked by them is closed.
    pub(super) fn forget_numbers(&mut self) {
        let numbered = |target: &Target| {
            matches!(target, Target::Fact(_) | Target::Message(_) | Target::Call(_))
        };
        (self.other, self.continues) = (None, None);
        self.why = self.why.take().filter(|target| !numbered(target));
        if self.why.is_none() && self.focus == Focus::Why {
            self.focus = Focus::Main;
        }
        self.why_pane = Pane::default();
        for pane in &mut self.panes {
            if pane.inside.iter().any(numbered) {
                let filter = std::mem::take(&mut pane.filter);
                *pane = Pane::default();
                pane.filter = filter;
            }
            pane.chosen = pane.chosen.take().filter(|stop| !stop.target().is_some_and(numbered));
        }
    }

    /// Whether this branch is another run than the scenario.
    pub(super) fn is_changed(&self) -> bool {
        let branch = &self.branches[self.current];
        !branch.timeline.actions().is_empty()
            || branch.given.is_none() && branch.text != self.branches[0].text
    }

    /// The branch as a scenario's text for the file `new`; none where nothing was changed, or where
    /// no text plays it.
    pub(super) fn session(&self, new: &str) -> Option<String> {
        let text = self.branches[self.current].text.as_deref().filter(|_| self.is_changed())?;
        let told = self.timeline().actions().written_into(text)?;
        // What no reader of scenarios reads is not a session.
        moved(&told, &self.name, new).filter(|text| reads(text))
    }

    /// Whether a cluster is so big that nothing is played ahead.
    pub(super) fn is_large(&self) -> bool {
        self.timeline().run().is_large()
    }

    /// The object that a target stands for.
    pub(super) fn object_of(target: &Target) -> Option<(Kind, &crate::api::ObjectKey)> {
        match target {
            Target::Object(kind, key) => Some((*kind, key)),
            Target::Fact(_)
            | Target::Process(_)
            | Target::Message(_)
            | Target::Call(_)
            | Target::Moment(_)
            | Target::Named(_) => None,
        }
    }
}

/// A scenario that travels with the program.
///
/// Errors: what is wrong with it, in words.
pub(super) fn from_shelf(scenario: &str, lang: Lang) -> Result<Opened, String> {
    let name = format!("scenarios/{scenario}.ron");
    let loaded = load(&[&name], &Overrides::default(), &EmbeddedSources);
    let Some(mut plan) = loaded.value else {
        let errors = loaded.diagnostics.iter().filter(|one| one.severity == Severity::Error);
        let all: Vec<_> = errors.cloned().collect();
        return Err(render_diagnostics::all_to_text(&all, &loaded.files, lang));
    };
    ScenarioTranslations::of(lang).put_into(&mut plan);
    let text = embedded_assets::text(&name).map(str::to_owned);
    Ok(Opened { name, text, plan: Arc::new(plan), lesson: None })
}
