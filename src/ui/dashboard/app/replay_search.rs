//! The background search for the phases, causes and remedies of the explanation that is shown.
//!
//! Invariant: a search advances only in a tick, by one batch of events. It never runs for a key press or a
//! screen, so a host that ticks only to seek, such as `prova frame`, replays nothing.

use crate::api::{Kind, Time};
use crate::ask::{Investigation, InvestigationResult};
use crate::dashboard::screen_model::{Focus, Panel};
use crate::dashboard::views::{Replayed, VIEWS, target_subject};
use crate::kernel::{Digest, SimTime};
use crate::narration::explanation::{EarlierProblem, HistorySearch, Past, Subject};
use crate::narration::explanation::{explain, top_level_owner};
use crate::narration::verdict::failures_to_diagnose;
use crate::runner::{Run, Variation};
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
    /// The run is being replayed for the subject's history. `has_problem` says whether a search will follow.
    Recording {
        history: Box<HistorySearch>,
        has_problem: bool,
    },
    /// A copy of the run with an earlier end time is being simulated up to the cursor.
    Shortening(Box<Run>),
    Searching(Box<Investigation>),
    /// `None` if the subject has no problem.
    Finished(Option<Box<InvestigationResult>>),
}

#[derive(Debug)]
pub(super) struct ReplaySearch {
    subject: Subject,
    /// Whether the search is for the failures of the verdict, and not for the card of `subject`.
    is_for_verdict: bool,
    position: Position,
    /// The end of the period over which remedies are evaluated.
    until: SimTime,
    lang: Lang,
    stage: Stage,
    /// The problem whose phases the card shows.
    phases: Option<EarlierProblem>,
}

/// Starts to record the history of a subject. A pod gets that of its workload, because it may be a replacement.
fn record_history(run: &Run, subject: &Subject, lang: Lang) -> Option<HistorySearch> {
    match subject {
        Subject::Cluster | Subject::Fact(_) => None,
        Subject::Object(Kind::Pod, key) => {
            let (kind, key) = top_level_owner(run, (Kind::Pod, key.clone()));
            HistorySearch::new(run, &Subject::Object(kind, key), lang)
        }
        Subject::Object(..)
        | Subject::Group(_)
        | Subject::ApiServers
        | Subject::Process(_)
        | Subject::Client(_) => HistorySearch::new(run, subject, lang),
    }
}

/// Chooses the problem that goes on or, for a healthy subject, the latest one that has ended. A healthy
/// pod has only the problem during which it was created.
fn main_problem(run: &Run, subject: &Subject, past: Past) -> Option<EarlierProblem> {
    if !explain(run, subject, Lang::En).diagnosis.is_empty() {
        // Phases add to a diagnosis only if they divide up lost requests.
        let mut problems = past.ongoing.into_iter();
        return problems.find(|problem| problem.client.is_some() && problem.phases.len() > 1);
    }
    let mut problems = past.ongoing.into_iter().chain(past.problems);
    let Subject::Object(Kind::Pod, key) = subject else {
        return problems.max_by_key(|problem| problem.until);
    };
    let Time(created) = run.seen()?.model.get(Kind::Pod, key)?.meta().creation_timestamp?;
    problems.find(|problem| (problem.since..=problem.until).contains(&created))
}

impl ReplaySearch {
    fn investigate(&self, run: &Run) -> Stage {
        let explanation = (!self.is_for_verdict).then(|| explain(run, &self.subject, Lang::En));
        let search = match explanation {
            Some(explanation) => {
                Investigation::of_opening(run, &self.subject, &explanation, self.phases.as_ref())
            }
            None => Investigation::new(run, &self.subject, &[]),
        };
        search.map_or(Stage::Finished(None), |search| Stage::Searching(Box::new(search)))
    }

    fn start_search(&self, run: &Run) -> Stage {
        let stage = self.investigate(run);
        let has_problem = matches!(stage, Stage::Searching(_));
        let shortens = has_problem && self.until < run.plan().until && !run.is_large();
        let copy = shortens.then(|| Variation::default().start_until(run, self.until)).flatten();
        copy.map_or(stage, |copy| Stage::Shortening(Box::new(copy)))
    }

    /// Replays at most `events` events. `run` is the run at the cursor. Returns whether the explanation changed.
    fn advance(&mut self, run: &Run, events: u64) -> bool {
        match &mut self.stage {
            Stage::Requested => {
                self.stage = match record_history(run, &self.subject, self.lang) {
                    Some(history) => Stage::Recording {
                        history: Box::new(history),
                        has_problem: matches!(self.investigate(run), Stage::Searching(_)),
                    },
                    None => self.start_search(run),
                };
                self.replayed().is_searching
            }
            Stage::Recording { history, has_problem } => {
                let had_problem = *has_problem;
                let Some(past) = history.advance(events) else { return false };
                self.phases = main_problem(run, &self.subject, past);
                self.stage = self.start_search(run);
                had_problem || self.phases.is_some()
            }
            Stage::Shortening(copy) => {
                if (0..events).all(|_| copy.steps() < run.steps() && copy.step()) {
                    return false;
                }
                copy.play_until(run.now());
                // The results refer to facts by ID, so the copy's history must be identical to the run's.
                let is_same = copy.sim().digest() == run.sim().digest();
                let copy = is_same.then(|| Run::clone(copy));
                self.stage = self.investigate(copy.as_ref().unwrap_or(run));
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
        let (is_searching, result) = match &self.stage {
            Stage::Requested => (false, None),
            Stage::Recording { has_problem, .. } => (*has_problem, None),
            Stage::Shortening(_) | Stage::Searching(_) => (true, None),
            Stage::Finished(result) => (false, result.as_deref()),
        };
        Replayed { is_searching, result, phases: self.phases.as_ref(), ..Replayed::default() }
    }
}

impl OpenScenario {
    /// The current position, if replays are allowed there. `None` while the cursor moves, or while the
    /// learner has to find the cause.
    fn replayable_position(&self) -> Option<Position> {
        let timeline = self.timeline();
        (!self.playback.playing && self.seeking.pending.is_none() && !self.hides_answers()).then(
            || Position {
                branch: self.live.current_number(),
                at: self.now(),
                digest: timeline.run().sim().digest(),
                action_count: timeline.actions().len(),
                end: timeline.end(),
            },
        )
    }

    fn current_search(&self) -> Option<&ReplaySearch> {
        self.search.as_ref().filter(|search| Some(search.position) == self.replayable_position())
    }

    /// Requests a search for `subject` at the cursor, replacing the current search unless it matches.
    fn request_replays(
        &mut self,
        subject: Option<Subject>,
        is_for_verdict: bool,
        until: SimTime,
        lang: Lang,
    ) {
        let is_same = |search: &ReplaySearch| {
            Some(&search.subject) == subject.as_ref()
                && search.is_for_verdict == is_for_verdict
                && search.lang == lang
        };
        if !self.current_search().is_some_and(is_same) {
            self.search =
                subject.zip(self.replayable_position()).map(|(subject, position)| ReplaySearch {
                    subject,
                    is_for_verdict,
                    position,
                    until,
                    lang,
                    stage: Stage::Requested,
                    phases: None,
                });
        }
    }

    /// The replay results for the card of `subject`.
    pub(super) fn replayed(&self, subject: &Subject) -> Replayed<'_> {
        let is_searched = self
            .search
            .as_ref()
            .is_some_and(|search| search.subject == *subject && !search.is_for_verdict);
        if is_searched { self.current_replays() } else { Replayed::default() }
    }

    /// The replay results for the failures of the verdict.
    pub(super) fn replayed_verdict(&self) -> Replayed<'_> {
        let is_searched = self.search.as_ref().is_some_and(|search| search.is_for_verdict);
        if is_searched { self.current_replays() } else { Replayed::default() }
    }

    /// The results of the search, whatever its subject.
    pub(super) fn current_replays(&self) -> Replayed<'_> {
        self.current_search().map(ReplaySearch::replayed).unwrap_or_default()
    }

    /// The search's subject, and whether it is running, has phases and has a result. `None` if none applies.
    pub(super) fn replay_progress(&self) -> Option<(Subject, [bool; 3])> {
        let search = self.current_search()?;
        let Replayed { is_searching, phases, result, .. } = search.replayed();
        let progress = [is_searching, phases.is_some(), result.is_some()];
        progress.contains(&true).then(|| (search.subject.clone(), progress))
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
        let is_for_verdict =
            session.focus != Focus::Why && is_visible(Focus::Main) && session.shows_verdict();
        let subject = if session.spoilers.hides_future {
            // Hide the remedies, because their measured effects would reveal how the run ends.
            None
        } else if is_for_verdict {
            // If a fork only lacks an expected outage, its change is the only cause.
            let run = session.timeline().run();
            let comparison = session.compare_with_base(self.ui.display.lang);
            let is_explained = comparison.is_some_and(|(_, result)| result.no_longer_passes())
                && failures_to_diagnose(run, &run.report()).next().is_none();
            (!is_explained).then_some(Subject::Cluster)
        } else {
            let target = is_visible(Focus::Why).then(|| self.causes_panel_target(session));
            let cx = self.ui.view_context(session, Focus::Why);
            target.flatten().and_then(|target| target_subject(&cx, &target))
        };
        if let Some(session) = &mut self.ui.session {
            let end = session.timeline().end();
            session.request_replays(subject, is_for_verdict, end, self.ui.display.lang);
        }
    }

    /// Requests the replays for `subject`, or cancels the search. Remedies are evaluated up to `until`.
    pub fn request_replays(&mut self, subject: Option<Subject>, until: SimTime) {
        if let Some(session) = &mut self.ui.session {
            session.request_replays(subject, false, until, self.ui.display.lang);
        }
    }

    /// The results of the requested replays for `subject`.
    pub fn replayed(&self, subject: &Subject) -> Replayed<'_> {
        self.ui.session.as_ref().map(|session| session.replayed(subject)).unwrap_or_default()
    }

    /// Whether the requested replays need more ticks.
    pub fn is_replaying(&self) -> bool {
        let search = self.ui.session.as_ref().and_then(|session| session.current_search());
        search.is_some_and(|search| !matches!(search.stage, Stage::Finished(_)))
            && !self.is_chasing()
    }

    /// Advances the requested replays by one batch. Returns whether the explanation changed.
    pub fn advance_replays(&mut self) -> bool {
        let is_replaying = self.is_replaying();
        let Some(session) = self.ui.session.as_mut().filter(|_| is_replaying) else { return false };
        let (events, OpenScenario { search, live, .. }) = (session.batch_size(), &mut **session);
        search.as_mut().is_some_and(|search| search.advance(live.timeline().run(), events))
    }
}
