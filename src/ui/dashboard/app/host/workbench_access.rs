//! `App` methods that give the web workbench access to the current run. The workbench renders the cluster and
//! advances the simulated clock itself.

use std::sync::Arc;

use crate::course::scene_marks::SceneMarks;
use crate::dashboard::page_model::{Role, Target};
use crate::dashboard::picture::MetricsChart;
use crate::dashboard::screen_model::Focus;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::{capitalize_sentence, figure_models};
use crate::kernel::{SimTime, Span};
use crate::narration::client_names::with_declared_client_name;
use crate::prompt_shell::last_job_turn;
use crate::runner::{SeekTarget, UserAction, format_time_field};
use crate::scenario::insert_source_entry::with_field;
use crate::scenario::steps::Action;
use crate::scenario::{Plan, parse_action, parse_live_action};
use crate::ui_texts::Lang;
use crate::wire::etcd::{AlarmAction, AlarmRequest, EtcdRequest};
use crate::wire::etcdctl_commands::{EtcdctlCommandLine, EtcdctlRequest};

use crate::dashboard::app::App;
use crate::dashboard::app::menus::action_menu::{action_command_line, is_fault, menu_entries};
use crate::dashboard::app::open_scenario_state::{
    LoadedScenario, OpenScenario, load_edited_scenario,
};

/// How long a run opened for experimenting (a scratch run) continues after the end of its scenario.
const RUN_EXTENSION: Span = Span::mins(30);

/// A manifest that two built-in scenarios apply since 0.13.0, and the one that they applied before. The names of their
/// pods depend on it.
const CURRENT_MANIFEST: &str = "manifests/shop/frontend-prestop.yaml";
const EARLIER_MANIFEST: &str = "manifests/shop/frontend.yaml";

/// Whether an action is an etcdctl command that only reads. Unlike kubectl's reads, these are steps of the run.
pub(crate) fn is_etcdctl_read(action: &Action) -> bool {
    use EtcdRequest::{Alarm, HashKv, LeaseLeases, LeaseTimeToLive, MemberList, Range, Status};
    let Action::Etcdctl(step) = action else { return false };
    let Ok(command) = step.command.value.parse::<EtcdctlCommandLine>() else { return false };
    let EtcdctlRequest::Plain(request) = command.request else {
        return matches!(command.request, EtcdctlRequest::Watch(..));
    };
    matches!(request, Range(_) | Status | MemberList | HashKv(_) | LeaseLeases | LeaseTimeToLive(_))
        || matches!(request, Alarm(AlarmRequest { action: AlarmAction::Get, .. }))
}

impl OpenScenario {
    /// Performs a scenario step at the cursor.
    ///
    /// Errors: the step is malformed, or its target does not exist.
    pub(in crate::app) fn perform_step(&mut self, step: &str, lang: Lang) -> Result<(), String> {
        let step = &with_declared_client_name(step, self.timeline().run());
        let action = parse_live_action(step, &self.current_cluster_state(), lang)?;
        self.lend_session(step, |live| live.perform(UserAction::new(action, step)));
        Ok(())
    }
}

impl App {
    /// Opens a built-in scenario to experiment with, and extends it by `RUN_EXTENSION`. Returns the original
    /// end time. With `uses_earlier_manifest`, the pods have the names that they had up to 0.12.0.
    ///
    /// Errors: there is no such scenario.
    pub fn open_scratch_run(
        &mut self,
        scenario: &str,
        seed: Option<u64>,
        uses_earlier_manifest: bool,
    ) -> Result<SimTime, String> {
        let edit = |text: String| {
            if uses_earlier_manifest {
                text.replace(CURRENT_MANIFEST, EARLIER_MANIFEST)
            } else {
                text
            }
        };
        let mut opened =
            load_edited_scenario(scenario, self.ui.display.lang, &edit)?.with_seed(seed);
        let has_current_manifest =
            |text: Option<&str>| text.is_some_and(|text| text.contains(CURRENT_MANIFEST));
        let (end, until) = (opened.plan.until, opened.plan.until + RUN_EXTENSION);
        Arc::make_mut(&mut opened.plan).until = until;
        let field = format_time_field(until);
        opened.text = opened.text.and_then(|text| with_field(&text, &["until"], &field));
        // Reuse the previous run if it is an unmodified run of this scenario's whole script. The scenes of a
        // chapter often share a scenario, and this avoids simulating it again.
        let previous = self.ui.session.take_if(|session| {
            let run = session.timeline().run();
            let is_same = session.name() == opened.name
                && run.sim().seed() == opened.plan.seed
                && run.plan().steps.len() == opened.plan.steps.len()
                && has_current_manifest(session.live.first_branch().source())
                    == has_current_manifest(opened.text.as_deref());
            session.usage.is_scratch && is_same && !session.is_changed()
        });
        // The caller seeks to its scene. Open at time zero, because seeking back from a later time would
        // simulate the start twice.
        self.open_at_time_zero(LoadedScenario { lesson: Some(String::new()), ..opened })?;
        self.kubectl.reset();
        if let Some(session) = &mut self.ui.session {
            session.enter_reading_mode();
            session.usage.is_scratch = true;
            session.live.release_originals();
            if let Some(mut previous) = previous.filter(|old| old.timeline().end() == until) {
                std::mem::swap(session.timeline_mut(), previous.timeline_mut());
            }
        }
        Ok(end)
    }

    /// A counter that changes whenever another run is opened.
    pub fn run_number(&self) -> usize {
        self.ui.open_count
    }

    /// Resolves a time or a bookmark, simulating as far as needed.
    pub fn find_time(&mut self, name: &str) -> Option<SimTime> {
        let session = self.ui.session.as_mut()?;
        Some(session.explore_to_time(Some(name))).filter(|at| *at < session.timeline().end())
    }

    /// The time of the first frame at or after `bookmark` that meets the conditions in a scene's marks.
    ///
    /// Errors: there is no such frame.
    pub fn find_frame(&mut self, bookmark: SimTime, marks: &SceneMarks) -> Result<SimTime, String> {
        let Some(session) = &mut self.ui.session else { return Ok(bookmark) };
        session.find_frame(bookmark, marks, self.ui.display.lang)
    }

    /// Moves the clock toward `to` by one batch of steps, and lets the shell run.
    pub fn advance_to(&mut self, to: SimTime) {
        let Some(session) = &mut self.ui.session else { return };
        let (mut to, steps) = (to.min(session.timeline().end()), session.batch_size());
        if session.closing.has_background_write && last_job_turn(to) > session.now() {
            to = last_job_turn(to);
        }
        session.timeline_mut().go_on(SeekTarget::Time(to), steps);
        self.poll_kubectl();
    }

    /// Like [`Self::advance_to`], but stops at the next step of an election. Returns the real time for which
    /// to show that step.
    pub fn advance_to_election_step(&mut self, to: SimTime) -> Span {
        let Some(session) = &mut self.ui.session else { return Span::ZERO };
        let hold = session.advance_to_election_step(to.min(session.timeline().end()));
        self.poll_kubectl();
        hold
    }

    /// Whether an election that replaced a leader has ended at the cursor's time.
    pub fn is_at_election_result(&self) -> bool {
        self.ui.session.as_ref().is_some_and(|session| session.is_at_election_result())
    }

    /// Whether any of the user's actions after the first `count` does more than read.
    pub fn has_changed_since(&self, count: usize) -> bool {
        let Some(session) = &self.ui.session else { return false };
        session
            .timeline()
            .actions()
            .iter_from(count)
            .any(|(_, step)| !is_etcdctl_read(&step.action))
    }

    /// Extends a run that is about to end. Returns whether it was extended.
    pub fn extend_run(&mut self) -> bool {
        self.ui.session.as_mut().is_some_and(|session| session.extend_run())
    }

    /// Replaces the user's actions with `steps`. Each is a virtual time in nanoseconds and the text of a
    /// step.
    ///
    /// Errors: a step is malformed. The run is then unchanged.
    pub fn replace_actions(&mut self, steps: &[(u64, String)], end: SimTime) -> Result<(), String> {
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        let mut actions = Vec::new();
        for (nanos, step) in steps {
            let action = parse_action(step, self.ui.display.lang)?;
            actions.push((SimTime::from_nanos(*nanos), UserAction::new(action, step)));
        }
        session.live.replace_actions(actions, end).map_err(|error| error.to_string())?;
        session.stop();
        self.kubectl.stop_command();
        Ok(())
    }

    /// Removes the scenario's own steps and the expectations about them, and restarts the run.
    pub fn remove_scripted_steps(&mut self) {
        let Some(session) = &mut self.ui.session else { return };
        let mut plan = Plan::clone(session.timeline().run().plan());
        (plan.steps, plan.expect, plan.bookmarks) = Default::default();
        let clear = |text: String, field: &&str| with_field(&text, &[field], "[]");
        let source = session.live.current_branch().source();
        let source = source
            .and_then(|text| ["steps", "expect", "bookmarks"].iter().try_fold(text.into(), clear));
        // Cannot fail: this cluster has been built before.
        let _ = session.live.restart(plan, source);
        session.stop();
        // Clear `is_scratch`, so that no other scene reuses this modified run.
        session.usage.is_scratch = false;
        session.playback.max_lookahead_step = Some(0);
    }

    /// Whether the open exercise is an incident, in which the cluster can be changed only through kubectl.
    pub fn is_in_incident(&self) -> bool {
        self.exercises.exercise().is_some_and(|exercise| exercise.incident.is_some())
    }

    /// Performs a scenario step at the cursor, except in an incident.
    ///
    /// Errors: the step is malformed, or its target does not exist.
    pub fn perform_step(&mut self, step: &str) -> Result<(), String> {
        let is_allowed = !self.is_in_incident();
        let Some(session) = self.ui.session.as_mut().filter(|_| is_allowed) else { return Ok(()) };
        session.perform_step(step, self.ui.display.lang)
    }

    /// The simulation state at the timeline cursor, or `None` if an incident has locked the views.
    pub fn visible_state(&self) -> Option<ViewContext<'_>> {
        let session = self.ui.session.as_ref().filter(|_| !self.exercises.are_views_locked())?;
        let cx = self.ui.view_context(session, Focus::Main);
        Some(ViewContext { chosen: None, inside: None, known: cx.seen, ..cx })
    }

    /// Starts the scratch run again with another value of a setting.
    ///
    /// Errors: the value is invalid, or the setting is unknown.
    pub fn change_scratch_setting(&mut self, name: &str, value: &str) -> Result<(), String> {
        self.ui.fork_with_setting(name, value)?;
        self.ui.notice = None;
        if let Some(session) = &mut self.ui.session {
            session.usage.is_scratch = false;
        }
        Ok(())
    }

    /// Simulates at least up to `until` without moving the cursor, and returns the chart of the run so far.
    pub fn chart_until(&mut self, until: SimTime) -> Option<MetricsChart> {
        let session = self.ui.session.as_mut()?;
        let steps = session.batch_size();
        while session.timeline().frontier().at < until && session.timeline_mut().explore(steps) {}
        let (cx, run) = (self.visible_state()?, self.ui.session.as_ref()?.timeline().known());
        let seen = run.seen()?;
        Some(figure_models::chart_model(&ViewContext { run, seen, known: seen, ..cx }))
    }

    /// Whether a step injects a fault.
    pub fn is_fault(step: &str) -> bool {
        is_fault(step)
    }

    /// Whether the headline must be hidden, because it would reveal the cause that the learner has to find.
    pub fn hides_headline(&self) -> bool {
        self.exercises.hidden_cause_headline(&self.ui).is_some()
    }

    /// Returns the entries of the action menu that need no further input. Each has a label, a scenario step
    /// and the equivalent kubectl command, if there is one.
    pub fn offered_actions(&self, target: &Target) -> Vec<(String, String, Option<String>)> {
        let Some(session) = &self.ui.session else { return Vec::new() };
        let offers = menu_entries(session, target).into_iter().filter(|offer| !offer.open);
        let entries = offers.map(|offer| {
            let line = action_command_line(session, &offer.words);
            let lang = self.ui.display.lang;
            (capitalize_sentence(offer.text.template(lang), lang), offer.words, line)
        });
        entries.collect()
    }

    /// Takes the current notice, without its icon.
    pub fn take_notice(&mut self) -> Option<(Role, String)> {
        let segment = self.ui.notice.take()?.0.into_iter().next()?;
        Some((segment.role, segment.text.split_once(' ')?.1.to_owned()))
    }
}
