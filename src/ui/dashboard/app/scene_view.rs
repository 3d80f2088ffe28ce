//! Opens the views that a lesson's scenes name, such as `raft` or `map:services`, and finds where each scene
//! stops.

use crate::course::chapter::{ChapterPassage, chapter_source};
use crate::course::lesson_steps::{LessonStep, load_lesson};
use crate::course::scenario_translations::bookmark_name;
use crate::course::scene_marks::SceneMarks;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::LayerKind;
use crate::dashboard::scene_frames::{find_first_frame, is_shown};
use crate::dashboard::views::{VIEWS, find_view, is_autoscaling_scenario};
use crate::kernel::{OrderedMap, SimTime};
use crate::runner::{MarkKind, TimeMarker};
use crate::scenario::insert_source_entry::with_field;
use crate::scenario::plan::Plan;
use crate::scenario::schema::Bookmark;
use crate::ui_texts::Lang;

use super::open_scenario_state::{LoadedScenario, OpenScenario, load_builtin_scenario, short_name};
use crate::dashboard::views::raft_parts::RaftPart;

/// Lists each view name that a scene may use, with the index of the view and the page to open in it.
pub fn scene_views() -> Vec<(String, usize, Option<Target>)> {
    let mut all = Vec::new();
    for (index, view) in VIEWS.iter().enumerate() {
        all.push((view.id.to_owned(), index, None));
        if let Some(list) = view.list {
            all.push((format!("{}:list", view.id), index, Some(Target::Named(list.to_owned()))));
        }
    }
    if let Some(raft) = find_view("raft") {
        let pages = RaftPart::ALL.map(RaftPart::name).into_iter().chain(["logs".to_owned()]);
        all.extend(pages.map(|page| (format!("raft:{page}"), raft, Some(Target::Named(page)))));
    }
    let layer = |kind: LayerKind| {
        (format!("map:{kind:?}").to_lowercase(), 0, Some(kind.selection_target()))
    };
    all.extend(LayerKind::ALL.map(layer));
    all
}

/// The view in which a scenario opens.
pub(super) fn default_view(plan: &Plan) -> usize {
    let raft = find_view("raft").filter(|_| plan.is_etcd_alone());
    find_view("metrics").filter(|_| is_autoscaling_scenario(plan)).or(raft).unwrap_or(0)
}

/// Whether an exercise has several etcd members, in a chapter that opens with the Raft picture.
pub fn is_raft_exercise(chapter: &str, plan: &Plan) -> bool {
    if plan.cluster.etcd <= 1 {
        return false;
    }
    let Some(Ok(lesson)) = load_lesson(chapter, Lang::Tr) else { return false };
    let first_view = lesson
        .steps
        .into_iter()
        .find_map(|step| if let LessonStep::Watch(watch) = step { watch.marks.view } else { None });
    first_view.is_some_and(|view| view.starts_with("raft"))
}

/// The index of the view with this name, and the page to open in it. By default, the scenario's own view.
pub(crate) fn resolve_view(plan: &Plan, name: Option<&str>) -> (usize, Option<Target>) {
    let found = scene_views().into_iter().find(|(known, ..)| Some(known.as_str()) == name);
    found.map_or_else(|| (default_view(plan), None), |(_, view, page)| (view, page))
}

/// Plays the scenes of a chapter that have a `shows` mark, and reports those whose conditions are never met.
pub fn verify_scenes(chapter: &str, lang: Lang) -> Vec<String> {
    let (Some(Ok(lesson)), Some((path, ..))) =
        (load_lesson(chapter, lang), chapter_source(chapter, lang))
    else {
        return Vec::new();
    };
    let mut sessions = OrderedMap::new();
    let verify = |step: &LessonStep| {
        let (scenario, bookmark, marks) =
            step.scene().filter(|(.., marks)| !marks.shows.is_empty())?;
        let session = sessions.entry((scenario.to_owned(), marks.seed)).or_insert_with(|| {
            let loaded = LoadedScenario {
                lesson: Some(String::new()),
                ..load_builtin_scenario(scenario, lang)?.with_seed(marks.seed)
            };
            OpenScenario::new(loaded).map_err(|error| error.to_string())
        });
        let frame = session.as_mut().map_err(|error| error.clone()).and_then(|session| {
            let at = session.explore_to_time(bookmark);
            session.find_frame(at, marks, lang)
        });
        Some(format!("{path}:{}: {}", marks.line, frame.err()?))
    };
    lesson.steps.iter().filter_map(verify).collect()
}

impl LoadedScenario {
    /// Replaces the scenario's seed, if a scene names another.
    pub(super) fn with_seed(mut self, seed: Option<u64>) -> Self {
        if let Some(seed) = seed {
            std::sync::Arc::make_mut(&mut self.plan).seed = seed;
            self.text = self.text.and_then(|text| with_field(&text, &["seed"], &seed.to_string()));
        }
        self
    }
}

/// The state of the scenes in the notes shown beside a run.
#[derive(Debug, Default)]
pub(super) struct SceneState {
    /// The cached result of each frame search, keyed by bookmark, view and conditions.
    frames: OrderedMap<(SimTime, Option<String>, String), Result<SimTime, String>>,
    /// The view and page that were opened automatically when playback paused at a scene.
    opened: Option<(usize, Option<Target>)>,
    /// The `seed` mark of the scene that opened the run.
    pub(super) seed: Option<u64>,
}

impl OpenScenario {
    pub(super) fn show_scene_view(&mut self, name: Option<&str>) {
        let (view, page) = resolve_view(self.timeline().run().plan(), name);
        self.view = view;
        page.into_iter().for_each(|page| self.panes.views[view].open_detail_page(page));
    }

    /// Removes the scenario's steps after `at`. The map infers its layer from the whole script, so that layer is
    /// opened if the remaining steps suggest another.
    pub(super) fn end_script_keeping_layer(&mut self, at: SimTime) {
        let layer_of = |session: &OpenScenario| {
            crate::dashboard::views::infer_topic(session.timeline().run().plan())
        };
        let layer = layer_of(self);
        self.end_script_at(at);
        let is_inferred = self.view == 0 && self.panes.views[0].open_targets.is_empty();
        if is_inferred && layer != layer_of(self) {
            self.panes.views[0].open_detail_page(layer.selection_target());
        }
    }

    /// Resolves a time or a bookmark, simulating as far as needed.
    pub(super) fn explore_to_time(&mut self, name: Option<&str>) -> SimTime {
        loop {
            if let Some(at) = self.resolve_time(name) {
                return at;
            }
            let steps = self.batch_size();
            self.timeline_mut().explore(steps);
        }
    }

    /// The time at which a scene stops in the original run.
    ///
    /// Errors: no frame meets the conditions of the marks.
    pub(super) fn find_frame(
        &mut self,
        bookmark: SimTime,
        marks: &SceneMarks,
        lang: Lang,
    ) -> Result<SimTime, String> {
        let frame = self.scenes.frames.entry((bookmark, marks.view.clone(), marks.shows.clone()));
        frame
            .or_insert_with(|| {
                find_first_frame(self.live.timeline_of_mut(0), bookmark, marks, lang)
            })
            .clone()
    }

    /// The bookmark, time or own name of a passage's scene, if it is about the open scenario.
    fn scene_name<'p>(&self, passage: &'p ChapterPassage) -> Option<&'p str> {
        let moment = passage.moment.as_ref()?;
        (moment.scenario == short_name(self.name())).then_some(&moment.bookmark)
    }

    /// Finds the frames of the scenes with an `after` mark whose bookmark the cursor has passed. It searches a
    /// copy of the timeline, because a search cannot restore a cursor between two events of the same time.
    pub(super) fn find_frames_of_named_scenes(&mut self) {
        let key_of = |passage: &ChapterPassage| {
            let after =
                passage.marks.after.as_deref().filter(|_| self.scene_name(passage).is_some())?;
            let at = self.resolve_time(Some(after)).filter(|at| *at <= self.now())?;
            let key = (at, passage.marks.view.clone(), passage.marks.shows.clone());
            (!self.scenes.frames.contains_key(&key)).then(|| (key, passage.marks.clone()))
        };
        let lesson =
            self.lesson.iter().filter(|_| self.live.current_number() == 0 && !self.is_changed());
        let missing: Vec<_> =
            lesson.flat_map(|lesson| &lesson.passages).filter_map(key_of).collect();
        for (key, marks) in missing {
            let frame = find_first_frame(&mut self.timeline().clone(), key.0, &marks, Lang::En);
            self.scenes.frames.insert(key, frame);
        }
    }

    /// A bookmark and a marker for each scene with an `after` mark, so that the notes turn to its passage at
    /// its frame. If the run has no such frame, the marker stands at the scene's bookmark.
    pub(super) fn bookmarks_of_scenes(&self, lang: Lang) -> Vec<(Bookmark, TimeMarker)> {
        let (plan, markers) = (self.timeline().run().plan(), self.marks());
        let bookmark_of = |passage: &ChapterPassage| {
            let (alias, marks) = (self.scene_name(passage)?.to_owned(), &passage.marks);
            let after = marks.after.as_deref()?;
            let mut bookmark =
                plan.bookmarks.iter().find(|bookmark| bookmark.is_called(after))?.clone();
            let marker = markers.iter().find(|marker| marker.is_called(after))?.clone();
            let frame =
                self.scenes.frames.get(&(marker.at, marks.view.clone(), marks.shows.clone()));
            let at = frame.and_then(|frame| frame.as_ref().ok().copied()).unwrap_or(marker.at);
            let name = bookmark_name(lang, &alias);
            (bookmark.name.value, bookmark.alias, bookmark.first) = (name.clone(), alias, None);
            Some((bookmark, TimeMarker { at, name, ..marker }))
        };
        self.lesson.iter().flat_map(|lesson| &lesson.passages).filter_map(bookmark_of).collect()
    }

    /// Lists the scenes in the notes as (bookmark time, stop time, marks), omitting scenes with a bookmark
    /// after `to`. The list is empty for a forked or changed run, because the notes describe only the
    /// original run.
    fn scenes_of_notes(&mut self, to: SimTime) -> Vec<(SimTime, SimTime, SceneMarks)> {
        let lesson =
            self.lesson.iter().filter(|_| self.live.current_number() == 0 && !self.is_changed());
        let begun = |passage: &ChapterPassage| {
            let name = self.scene_name(passage)?;
            let bookmark = passage.marks.after.as_deref().unwrap_or(name);
            let at = self.resolve_time(Some(bookmark)).filter(|at| *at <= to)?;
            (!passage.marks.shows.is_empty()).then(|| (at, passage.marks.clone()))
        };
        let scenes: Vec<_> = lesson.flat_map(|lesson| &lesson.passages).filter_map(begun).collect();
        let with_frame =
            |(at, marks)| Some((at, self.find_frame(at, &marks, Lang::En).ok()?, marks));
        scenes.into_iter().filter_map(with_frame).collect()
    }

    /// The first time after `after`, and up to `to`, at which the notes pause playback. They pause where a
    /// scene stops, and at each bookmark that is outside every scene.
    pub(super) fn next_pause_of_notes(&mut self, after: SimTime, to: SimTime) -> Option<SimTime> {
        self.lesson.as_ref()?;
        let (scenes, marks) = (self.scenes_of_notes(to), self.marks());
        // A scene that borrows the name of a bookmark replaces that bookmark's pause.
        let borrowed = self.bookmarks_of_scenes(Lang::Tr);
        let is_replaced =
            |mark: &TimeMarker| borrowed.iter().any(|(_, bookmark)| mark.is_called(&bookmark.name));
        let bookmarks =
            marks.iter().filter(|mark| mark.kind == MarkKind::Bookmark && !is_replaced(mark));
        let bookmarks = bookmarks.map(|mark| mark.at);
        // Without a passage about this run, as in an exercise, nothing would explain a pause during startup.
        let mut passages = self.lesson.iter().flat_map(|lesson| &lesson.passages);
        let is_narrated = passages.any(|passage| self.scene_name(passage).is_some());
        let first_step = self.timeline().run().plan().steps.first().map(|step| step.at);
        let bookmarks = bookmarks.filter(|at| is_narrated || Some(*at) >= first_step);
        // Do not pause at bookmarks between a scene's bookmark and its frame.
        let bookmarks =
            bookmarks.filter(|at| !scenes.iter().any(|(from, frame, _)| from <= at && at <= frame));
        let pauses = scenes.iter().map(|(_, frame, _)| *frame).chain(bookmarks);
        pauses.filter(|at| after < *at && *at <= to).min()
    }

    /// If a scene in the notes stops at the cursor's time, returns that scene's marks.
    pub(super) fn current_scene_of_notes(&mut self) -> Option<SceneMarks> {
        let now = self.now();
        let mut scenes = self.scenes_of_notes(now).into_iter();
        scenes.find(|(_, frame, _)| *frame == now).map(|(.., marks)| marks)
    }

    /// If playback has paused at a scene's frame, opens that scene's view. Applies only if the default view
    /// is open and does not meet the scene's conditions.
    pub(super) fn open_view_of_notes(&mut self) {
        let plan = self.timeline().run().plan();
        let is_default =
            self.view == default_view(plan) && self.panes.views[self.view].open_targets.is_empty();
        if let Some(marks) = self.current_scene_of_notes()
            && is_default
            && !is_shown(self.timeline().run(), None, &marks.shows)
        {
            // The notes follow the run's order, not the lesson's, so they show the whole Raft picture.
            let view = marks.view.as_deref();
            let part = view.and_then(|view| RaftPart::find(view.strip_prefix("raft:")?));
            self.show_scene_view(if part.is_some() { Some("raft") } else { view });
            self.scenes.opened =
                Some((self.view, self.panes.views[self.view].open_targets.last().cloned()));
        }
    }

    /// Whether the view that the notes opened is still open. If so, the notes are shown beside that view,
    /// even if the view is a table.
    pub(super) fn has_view_of_notes(&self) -> bool {
        let current = (self.view, self.panes.views[self.view].open_targets.last().cloned());
        self.scenes.opened == Some(current)
    }

    /// Returns to the default view, unless the user has left the one that the notes opened.
    pub(super) fn close_view_of_notes(&mut self) {
        if self.has_view_of_notes() {
            self.panes.views[self.view].close_all();
            self.show_scene_view(None);
        }
        self.scenes.opened = None;
    }
}
