//! The background search for the causes and remedies of the explanation that is shown.
//!
//! Invariant: a search advances only in a tick, by one batch of events. It never runs for a key press or a
//! screen, so a host that ticks only to seek, such as `prova frame`, replays nothing.

use std::sync::Arc;

use crate::ask::{Investigation, InvestigationResult};
use crate::dashboard::screen_model::{Focus, Panel};
use crate::dashboard::views::{Replayed, VIEWS, target_subject};
use crate::kernel::{Digest, SimTime};
use crate::narration::explanation::{Subject, explain};
use crate::runner::{Run, RunOptions};
use crate::scenario::Plan;
use crate::ui_texts::Lang;

use super::App;
use super::open_scenario_state::OpenScenario;

/// Identifies the state at the cursor, and the branch's actions and end time.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Position {
    branch: usize,
    at: SimTime,
    digest: Digest,
    action_count: usize,
    end: SimTime,
}

#[derive(Debug)]
enum Stage {
    Requested,
    /// A copy of the run with an earlier end time is being simulated up to the cursor.
    Shortening(Box<Run>),
    Searching(Box<Investigation>),
    /// `None` if the subject has no problem.
    Finished(Option<Box<InvestigationResult>>),
}

#[derive(Debug)]
pub(super) struct ReplaySearch {
    subject: Subject,
    position: Position,
    /// The end of the period over which remedies are evaluated.
    until: SimTime,
    stage: Stage,
}

/// Restarts the same run with a different end time.
fn restart_until(run: &Run, until: SimTime) -> Option<Run> {
    let plan = Arc::new(Plan { until, ..Plan::clone(run.plan()) });
    let options = RunOptions { seed: Some(run.sim().seed()), observe: true };
    let mut copy = Run::new(plan, options).ok()?;
    run.actions().iter().for_each(|(at, action)| copy.act_at(at, action.clone()));
    Some(copy)
}

fn investigate(run: &Run, subject: &Subject) -> Stage {
    // For the whole cluster, investigate only the failures in the verdict.
    let explanation = (*subject != Subject::Cluster).then(|| explain(run, subject, Lang::En));
    Investigation::new(run, subject, &Vec::from_iter(&explanation))
        .map_or(Stage::Finished(None), |search| Stage::Searching(Box::new(search)))
}

impl ReplaySearch {
    /// Replays at most `events` events. `run` is the run at the cursor. Returns whether the explanation changed.
    fn advance(&mut self, run: &Run, events: u64) -> bool {
        match &mut self.stage {
            Stage::Requested => {
                self.stage = investigate(run, &self.subject);
                let has_problem = matches!(self.stage, Stage::Searching(_));
                let shortens = has_problem && self.until < run.plan().until && !run.is_large();
                if let Some(copy) = shortens.then(|| restart_until(run, self.until)).flatten() {
                    self.stage = Stage::Shortening(Box::new(copy));
                }
                has_problem
            }
            Stage::Shortening(copy) => {
                if (0..events).all(|_| copy.steps() < run.steps() && copy.step()) {
                    return false;
                }
                copy.play_until(run.now());
                // The results refer to facts by ID, so the copy's history must be identical to the run's.
                let is_same = copy.sim().digest() == run.sim().digest();
                self.stage = investigate(if is_same { copy } else { run }, &self.subject);
                true
            }
            Stage::Searching(investigation) => {
                let Some(result) = investigation.advance(events) else { return false };
                self.stage = Stage::Finished(Some(Box::new(result)));
                true
            }
            Stage::Finished(_) => false,
        }
    }

    fn replayed(&self) -> Replayed<'_> {
        match &self.stage {
            Stage::Requested => Replayed::default(),
            Stage::Shortening(_) | Stage::Searching(_) => {
                Replayed { is_searching: true, ..Replayed::default() }
            }
            Stage::Finished(result) => {
                Replayed { result: result.as_deref(), ..Replayed::default() }
            }
        }
    }
}

impl OpenScenario {
    /// The current position, if replays are allowed there. `None` while the cursor moves, or while the
    /// learner has to find the cause.
    fn replayable_position(&self) -> Option<Position> {
        let timeline = self.timeline();
        (!self.playing && self.seek.is_none() && !self.hides_answers()).then(|| Position {
            branch: self.current,
            at: self.now(),
            digest: timeline.run().sim().digest(),
            action_count: timeline.actions().len(),
            end: timeline.end(),
        })
    }

    fn current_search(&self) -> Option<&ReplaySearch> {
        self.search.as_ref().filter(|search| Some(search.position) == self.replayable_position())
    }

    /// Requests a search for `subject` at the cursor, replacing the current search unless it matches.
    pub(super) fn request_replays(&mut self, subject: Option<Subject>, until: SimTime) {
        if self.current_search().is_none_or(|search| Some(&search.subject) != subject.as_ref()) {
            let stage = Stage::Requested;
            self.search = (subject.zip(self.replayable_position()))
                .map(|(subject, position)| ReplaySearch { subject, position, until, stage });
        }
    }

    /// The replay results for `subject`.
    pub(super) fn replayed(&self, subject: &Subject) -> Replayed<'_> {
        let search = self.current_search().filter(|search| search.subject == *subject);
        search.map(ReplaySearch::replayed).unwrap_or_default()
    }

    /// The result of the search, whatever its subject.
    pub(super) fn replay_result(&self) -> Option<&InvestigationResult> {
        self.current_search()?.replayed().result
    }

    /// The search's subject, and whether the search has finished. `None` if no search is running and there is
    /// no result.
    pub(super) fn replay_progress(&self) -> Option<(Subject, bool)> {
        let search = self.current_search()?;
        let Replayed { is_searching, result, .. } = search.replayed();
        (is_searching || result.is_some()).then(|| (search.subject.clone(), !is_searching))
    }

    pub(super) fn shows_verdict(&self) -> bool {
        VIEWS[self.view].id == "verdict" && self.comparison.is_none()
    }
}

impl App {
    /// Requests the replays for the explanation that these panels show.
    pub(super) fn request_replays_for(&mut self, panels: &[Panel]) {
        let Some(session) = self.ui.session.as_deref() else { return };
        let is_visible = |focus| panels.iter().any(|panel| panel.focus == focus);
        let subject = if session.hides_future {
            // Hide the remedies, because their measured effects would reveal how the run ends.
            None
        } else if session.focus != Focus::Why && is_visible(Focus::Main) && session.shows_verdict()
        {
            Some(Subject::Cluster)
        } else {
            let target = is_visible(Focus::Why).then(|| self.causes_panel_target(session));
            let cx = self.ui.view_context(session, Focus::Why);
            target.flatten().and_then(|target| target_subject(&cx, &target))
        };
        self.request_replays(subject, session.timeline().end());
    }

    /// Requests the replays for `subject`, or cancels the search. Remedies are evaluated up to `until`.
    #[doc(hidden)]
    pub fn request_replays(&mut self, subject: Option<Subject>, until: SimTime) {
        if let Some(session) = &mut self.ui.session {
            session.request_replays(subject, until);
        }
    }

    /// The results of the requested replays for `subject`.
    #[doc(hidden)]
    pub fn replayed(&self, subject: &Subject) -> Replayed<'_> {
        self.ui.session.as_ref().map(|session| session.replayed(subject)).unwrap_or_default()
    }

    /// Whether the requested replays need more ticks.
    #[doc(hidden)]
    pub fn is_replaying(&self) -> bool {
        let search = self.ui.session.as_ref().and_then(|session| session.current_search());
        search.is_some_and(|search| !matches!(search.stage, Stage::Finished(_)))
            && !self.is_chasing()
    }

    /// Advances the requested replays by one batch. Returns whether the explanation changed.
    #[doc(hidden)]
    pub fn advance_replays(&mut self) -> bool {
        let is_replaying = self.is_replaying();
        let Some(session) = self.ui.session.as_mut().filter(|_| is_replaying) else { return false };
        let (events, OpenScenario { search, branches, current, .. }) =
            (session.batch_size(), &mut **session);
        search
            .as_mut()
            .is_some_and(|search| search.advance(branches[*current].timeline.run(), events))
    }
}
