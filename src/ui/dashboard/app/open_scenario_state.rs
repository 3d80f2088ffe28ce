//! The state of an open scenario: its branches, panes and visible panels.

use std::sync::Arc;

use crate::api::Kind;
use crate::cluster::BuildError;
use crate::course::embedded_assets::EmbeddedSources;
use crate::course::exercise_attempt::FIRST_SEED;
use crate::course::practice::Request;
use crate::course::scenario_translations::ScenarioTranslations;
use crate::course::{Chapter, embedded_assets};
use crate::dashboard::page_model::Target;
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::LineSelection;
use crate::dashboard::views::VIEWS;
use crate::kernel::SimTime;
use crate::observe::Observation;
use crate::runner::{Branch, BranchOrigin, Session, Timeline};
use crate::scenario::check::LiveClusterState;
use crate::scenario::diagnostic::Severity;
use crate::scenario::insert_source_entry::{is_valid_ron, rebase_paths};
use crate::scenario::source::{ReadError, Sources as _};
use crate::scenario::{Overrides, Plan, load, render_diagnostics};
use crate::ui_texts::Lang;

use super::changed_settings::UnchangedScenario;
use super::input::selection::PaneNavigation;
use super::lesson_lookup::find_lesson;
use super::open_scenario_parts::{Closing, Panes, Playback, Reading, Seeking, Spoilers, Usage};
use super::playback::playback_controls::PlaybackSpeed;
use super::replay_search::ReplaySearch;

/// A scenario that the host has loaded for the dashboard to open.
#[derive(Clone, Debug)]
pub struct LoadedScenario {
    /// The file name or short name of the scenario.
    pub name: String,
    /// The scenario source, used for saving sessions. `None` if only manifests were loaded.
    pub text: Option<String>,
    /// The plan to run.
    pub plan: Arc<Plan>,
    /// The lesson to show beside the run. If `None`, a lesson that uses this scenario is chosen.
    pub lesson: Option<String>,
}

/// The baseline that the main panel compares the current state with.
#[derive(Debug)]
pub(super) enum ComparisonBase {
    /// Another time on the same branch, with its label and observation.
    Moment(String, Box<Observation>),
    /// Compares with another branch at the same simulated time.
    Branch(usize),
}

#[derive(Debug)]
pub(super) struct OpenScenario {
    /// The run with its branches.
    pub(super) live: Session,
    pub(super) lesson: Option<Chapter>,
    /// The scenario without the settings of the command line, if there are any.
    pub(super) unchanged: Option<UnchangedScenario>,
    pub(super) view: usize,
    pub(super) last_view: usize,
    pub(super) explained: Option<Target>,
    pub(super) search: Option<ReplaySearch>,
    pub(super) comparison: Option<ComparisonBase>,
    /// Whether a branch comparison shows the field diff instead of the outcomes.
    pub(super) shows_field_diff: bool,
    pub(super) focus: Focus,
    pub(super) lecture: super::lecture::Lecture,
    pub(super) scenes: super::scene_view::SceneState,
    pub(super) panes: Panes,
    pub(super) playback: Playback,
    pub(super) seeking: Seeking,
    pub(super) closing: Closing,
    pub(super) spoilers: Spoilers,
    pub(super) reading: Reading,
    pub(super) usage: Usage,
}

/// The short name of a scenario: `node-failure` for `scenarios/node-failure.ron`.
pub(super) fn short_name(name: &str) -> &str {
    let file = name.rsplit('/').next().unwrap_or(name);
    file.strip_suffix(".ron").unwrap_or(file)
}

/// The origin of a scenario's own run, or of the first run of an exercise's case.
pub(super) fn scenario_origin(case: Option<String>) -> BranchOrigin {
    BranchOrigin { case, seed: FIRST_SEED }
}

impl OpenScenario {
    /// Errors: the cluster cannot be built. This never happens for a validated plan.
    pub(super) fn new(opened: LoadedScenario) -> Result<OpenScenario, BuildError> {
        let LoadedScenario { name, text, plan, lesson } = opened;
        let view = super::scene_view::default_view(&plan);
        let lesson_source = (lesson, Lang::Tr);
        let lesson = find_lesson(lesson_source.0.as_deref(), Lang::Tr, short_name(&name), &plan);
        let pace = if lesson.is_some() { PlaybackSpeed::Facts } else { PlaybackSpeed::default() };
        let first = Branch::open(text, plan)?.with_origin(Some(scenario_origin(None)));
        let live = Session::new(name, first);
        Ok(OpenScenario {
            closing: Closing { saved: live.saved_clock().is_some(), ..Closing::default() },
            live,
            lesson,
            unchanged: None,
            view,
            last_view: 0,
            explained: None,
            search: None,
            comparison: None,
            shows_field_diff: false,
            focus: Focus::Main,
            lecture: super::lecture::Lecture::default(),
            scenes: super::scene_view::SceneState::default(),
            panes: Panes {
                views: vec![PaneNavigation::default(); VIEWS.len()],
                ..Panes::default()
            },
            playback: Playback { pace, ..Playback::default() },
            seeking: Seeking::default(),
            spoilers: Spoilers::default(),
            reading: Reading { lesson_source, ..Reading::default() },
            usage: Usage::default(),
        })
    }

    /// The file name or short name of the scenario.
    pub(super) fn name(&self) -> &str {
        self.live.path()
    }

    pub(super) fn timeline(&self) -> &Timeline {
        self.live.timeline()
    }

    pub(super) fn timeline_mut(&mut self) -> &mut Timeline {
        self.live.timeline_mut()
    }

    pub(super) fn now(&self) -> SimTime {
        self.timeline().cursor().at
    }

    /// Returns the observed state of the run up to the timeline cursor. The dashboard always records this
    /// state.
    pub(super) fn observation(&self) -> &Observation {
        self.timeline().run().seen().expect("the dashboard observes its runs")
    }

    /// Returns the cluster state at the timeline cursor, which is used to validate a scenario step entered by
    /// the user.
    pub(super) fn current_cluster_state(&self) -> LiveClusterState<'_> {
        let run = self.timeline().run();
        let done = run.actions().iter().map(|(_, action)| &action.action).collect();
        LiveClusterState { plan: run.plan(), done, cluster: run.sim().world() }
    }

    pub(super) fn focused_pane_mut(&mut self) -> &mut PaneNavigation {
        match self.focus {
            Focus::Main if self.comparison.is_some() => &mut self.panes.comparison,
            Focus::Main => &mut self.panes.views[self.view],
            Focus::Lesson => &mut self.panes.lesson,
            Focus::Why => &mut self.panes.causes,
            Focus::Task => &mut self.panes.task,
        }
    }

    pub(super) fn pane_for_focus(&self, focus: Focus) -> &PaneNavigation {
        match focus {
            Focus::Main if self.comparison.is_some() => &self.panes.comparison,
            Focus::Main => &self.panes.views[self.view],
            Focus::Lesson => &self.panes.lesson,
            Focus::Why => &self.panes.causes,
            Focus::Task => &self.panes.task,
        }
    }

    /// Replaces an earlier run of the same exercise, keeping its view and time.
    pub(super) fn inherit_state_from(&mut self, old: OpenScenario) {
        let now = old.now();
        (self.view, self.last_view, self.playback.pace) =
            (old.view, old.last_view, old.playback.pace);
        self.spoilers.reached = old.spoilers.reached;
        for (pane, old) in self.panes.views.iter_mut().zip(&old.panes.views) {
            pane.filter = old.filter.clone();
        }
        self.live.inherit_from(old.live);
        self.go_to_time(now);
    }

    pub(super) fn show_view(&mut self, view: usize) {
        if view == self.view && self.focus == Focus::Main && self.comparison.is_none() {
            // Pressing the current view's key closes its detail pages.
            self.panes.views[view].close_all();
            return;
        }
        if view != self.view {
            self.last_view = self.view;
        }
        self.view = view;
        self.focus = Focus::Main;
        self.comparison = None;
    }

    /// Lists the objects of a kind that match `filter`, for commands such as `:pods`.
    pub(super) fn show_kind(&mut self, kind: Kind, filter: &str) {
        let Some(index) = VIEWS.iter().position(|view| view.id == "objects") else { return };
        if index != self.view {
            self.last_view = self.view;
        }
        (self.view, self.focus, self.comparison) = (index, Focus::Main, None);
        let pane = &mut self.panes.views[index];
        pane.close_all();
        pane.open_detail_page(Target::Named(format!("kind/{kind}")));
        filter.clone_into(&mut pane.filter.text);
    }

    /// Switches between a diagram and its list form. Returns false if the view has no list.
    pub(super) fn toggle_list(&mut self) -> bool {
        let Some(list) = VIEWS[self.view].list else { return false };
        (self.focus, self.comparison) = (Focus::Main, None);
        let pane = &mut self.panes.views[self.view];
        // An expanded list also counts as open.
        let is_open = matches!(pane.open_targets.last(), Some(Target::Named(name)) if name.split('/').next() == Some(list));
        pane.close_all();
        if !is_open {
            pane.open_detail_page(Target::Named(list.to_owned()));
        }
        true
    }

    pub(super) fn show_previous_view(&mut self) {
        let last = self.last_view;
        self.show_view(last);
    }

    /// Returns the next non-empty panel after the focused one.
    pub(super) fn panel_after(&self, in_exercise: bool, has_causes_column: bool) -> Focus {
        let panels = [
            (Focus::Main, true),
            (Focus::Lesson, self.has_notes()),
            (Focus::Why, has_causes_column || self.explained.is_some()),
            (Focus::Task, in_exercise),
        ];
        let current = panels.iter().position(|(focus, _)| *focus == self.focus).unwrap_or(0);
        let mut next = panels.iter().cycle().skip(current + 1).take(panels.len());
        next.find(|(_, is_visible)| *is_visible).map_or(Focus::Main, |(focus, _)| *focus)
    }

    /// Whether an exercise's task is shown without the run.
    pub(super) fn shows_task_alone(&self) -> bool {
        self.focus == Focus::Task && !self.reading.is_run_open
    }

    /// Whether the scenario has a lesson or notes.
    pub(super) fn has_notes(&self) -> bool {
        self.lesson.is_some()
            || self.reading.own_notes.is_some()
            || !self.timeline().run().plan().notes.trim().is_empty()
    }

    /// Whether a detail page, filter, comparison or the causes panel is open.
    pub(super) fn has_open_detail(&self) -> bool {
        match self.focus {
            Focus::Main => {
                let pane = &self.panes.views[self.view];
                self.comparison.is_some()
                    || !pane.open_targets.is_empty()
                    || !pane.filter.is_empty()
            }
            Focus::Why => true,
            Focus::Lesson | Focus::Task => false,
        }
    }

    pub(super) fn select_line(&mut self, focus: Focus, stop: &LineSelection) -> bool {
        let before = self.focus;
        self.focus = focus;
        let pane = self.focused_pane_mut();
        let was_selected = before == focus && pane.selected.as_ref() == Some(stop);
        pane.selected = Some(stop.clone());
        was_selected
    }

    /// Closes everything that refers to a fact or message ID, because these IDs differ between branches.
    pub(super) fn clear_branch_specific_targets(&mut self) {
        let numbered = |target: &Target| {
            matches!(target, Target::Fact(_) | Target::Message(_) | Target::Call(_))
        };
        self.comparison = None;
        self.explained = self.explained.take().filter(|target| !numbered(target));
        if self.explained.is_none() && self.focus == Focus::Why {
            self.focus = Focus::Main;
        }
        self.panes.causes = PaneNavigation::default();
        for pane in &mut self.panes.views {
            if pane.open_targets.iter().any(numbered) {
                let filter = std::mem::take(&mut pane.filter);
                *pane = PaneNavigation::default();
                pane.filter = filter;
            }
            pane.selected =
                pane.selected.take().filter(|stop| !stop.target().is_some_and(numbered));
        }
    }

    /// Whether this branch differs from the original scenario.
    pub(super) fn is_changed(&self) -> bool {
        self.live.is_changed()
    }

    /// Returns the current branch as scenario source to be saved in `file_name`. Returns `None` if nothing
    /// has changed or the branch cannot be represented as a scenario.
    pub(super) fn session_source(&self, file_name: &str) -> Option<String> {
        if !self.is_changed() && !self.live.has_side_changes() {
            return None;
        }
        let source = self.live.text(self.live.current_number())?;
        // Discard the result if it does not parse as a scenario.
        rebase_paths(&source, self.name(), file_name).filter(|text| is_valid_ron(text))
    }

    /// Whether the cluster is too large to simulate ahead.
    pub(super) fn is_large_cluster(&self) -> bool {
        self.timeline().run().is_large()
    }

    pub(super) fn target_kind_and_key(target: &Target) -> Option<(Kind, &crate::api::ObjectKey)> {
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

/// Loads a scenario embedded in the binary.
///
/// Errors: the rendered diagnostics.
pub(super) fn load_builtin_scenario(scenario: &str, lang: Lang) -> Result<LoadedScenario, String> {
    load_edited_scenario(scenario, lang, &|text| text)
}

/// Like [`load_builtin_scenario`], but passes the text of each file through `edit`.
pub(super) fn load_edited_scenario(
    scenario: &str,
    lang: Lang,
    edit: &dyn Fn(String) -> String,
) -> Result<LoadedScenario, String> {
    let name = format!("scenarios/{scenario}.ron");
    let sources = |file: &str| {
        if Request::is_generated_asset(file) {
            Err(ReadError::NotFound)
        } else {
            EmbeddedSources.read(file).map(edit)
        }
    };
    let loaded = load(&[&name], &Overrides::default(), &sources);
    let Some(mut plan) = loaded.value else {
        let errors =
            loaded.diagnostics.iter().filter(|diagnostic| diagnostic.severity == Severity::Error);
        let errors: Vec<_> = errors.cloned().collect();
        return Err(render_diagnostics::render_all_with_summary(&errors, &loaded.files, lang));
    };
    ScenarioTranslations::of(lang).put_into(&mut plan);
    let text = embedded_assets::text(&name).map(str::to_owned).map(edit);
    Ok(LoadedScenario { name, text, plan: Arc::new(plan), lesson: None })
}
