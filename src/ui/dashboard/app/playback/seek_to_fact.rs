//! Seeks to facts: the next notable one, and those that match a filter.

use crate::dashboard::notable_facts::{is_notable, notable_facts};
use crate::dashboard::page_model::{Role, Target};
use crate::dashboard::selectable_lines::LineSelection;
use crate::dashboard::view_context::TextFilter;
use crate::narration::fact_sentence::format_fact;
use crate::observe::{FactId, Observation, describe_fact};
use crate::runner::{SeekTarget, TimelinePosition};
use crate::ui_texts::Lang;
use crate::ui_texts::dashboard::general::DashboardText;

use super::incremental_seek::{PendingSeek, SeekMessage, SeekProgress};
use super::playback_controls::saturating_u32;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;

/// The approximate cost of formatting one fact as text, expressed as an equivalent number of simulation
/// steps.
const FACT_COST_STEPS: u64 = 5;
/// The number of facts scanned per batch in a large cluster.
const FACT_BATCH_SIZE: u32 = 4_000;

/// A search for the next fact that matches a filter.
#[derive(Debug)]
pub(in crate::app) struct ForwardSearch {
    filter: TextFilter,
    lang: Lang,
    /// The index of the next fact to check.
    next: u32,
    origin: TimelinePosition,
    found: Option<FactId>,
}

#[derive(Debug)]
enum FactCriteria {
    /// The notable facts found so far. Facts before the index are not scanned yet.
    Notable(Vec<FactId>, u32),
    Matching(TextFilter, Lang),
}

/// A search for a fact before the cursor.
#[derive(Debug)]
pub(in crate::app) struct BackwardSearch {
    criteria: FactCriteria,
    /// The exclusive upper bound of the facts left to check.
    below: u32,
    origin: TimelinePosition,
    target: Option<FactId>,
}

fn fact_matches_filter(
    observation: &Observation,
    id: FactId,
    filter: &TextFilter,
    lang: Lang,
) -> bool {
    let Some(fact) = observation.facts.get(id) else { return false };
    let statements = describe_fact(fact, &observation.directory);
    statements.iter().any(|statement| filter.lets_through(&format_fact(statement, lang).1))
}

impl OpenScenario {
    /// Returns the number of facts to scan per batch. In a small cluster, all facts are scanned at once.
    pub(super) fn fact_batch_size(&self) -> u32 {
        if self.is_large_cluster() { FACT_BATCH_SIZE } else { u32::MAX }
    }

    /// Seeks to the previous notable fact.
    pub(in crate::app) fn seek_to_previous_fact(&mut self) {
        self.stop_to_seek();
        self.seeking.step_origin = Some(self.now());
        self.playback.animation.stepped = true;
        let (origin, below) =
            (self.timeline().cursor(), saturating_u32(self.observation().facts.len()));
        let from = below.saturating_sub(self.fact_batch_size());
        let criteria = FactCriteria::Notable(notable_facts(self.observation(), from, below), from);
        self.start_seek(PendingSeek::Before(Box::new(BackwardSearch {
            criteria,
            below,
            origin,
            target: None,
        })));
    }

    pub(super) fn advance_to_next_fact(&mut self, steps: u64) -> SeekProgress {
        // The facts simulated so far were already scanned.
        self.timeline_mut().go_to_frontier();
        let mut budget = steps;
        while budget > 0 {
            let before = saturating_u32(self.observation().facts.len());
            if !self.timeline_mut().forward() {
                self.stop_after_last_fact();
                return SeekProgress::done_with_message(Role::Warning, DashboardText::NoMoreFacts);
            }
            let (observation, total) =
                (self.observation(), saturating_u32(self.observation().facts.len()));
            let is_relevant = |id: u32| {
                let fact = observation.facts.get(FactId(id));
                fact.is_some_and(|fact| is_notable(&describe_fact(fact, &observation.directory)))
            };
            if (before..total).any(is_relevant)
                && !notable_facts(observation, before, total).is_empty()
            {
                return SeekProgress::done(None);
            }
            budget = budget.saturating_sub(1 + FACT_COST_STEPS * u64::from(total - before));
        }
        SeekProgress::Pending
    }

    pub(super) fn advance_forward_search(
        &mut self,
        search: &mut ForwardSearch,
        steps: u64,
    ) -> SeekProgress {
        let mut budget = steps;
        loop {
            if let Some(id) = search.found {
                if !self.timeline_mut().go_on(SeekTarget::Fact(id), budget) {
                    return SeekProgress::Pending;
                }
                self.select_fact(id);
                return SeekProgress::done(None);
            }
            let observation = self.frontier_observation();
            let total = saturating_u32(observation.facts.len());
            while search.found.is_none() && search.next < total && budget > 0 {
                let id = FactId(search.next);
                search.found =
                    fact_matches_filter(observation, id, &search.filter, search.lang).then_some(id);
                search.next += 1;
                budget = budget.saturating_sub(FACT_COST_STEPS);
            }
            if search.found.is_some() {
                continue;
            }
            if budget == 0 {
                return SeekProgress::Pending;
            }
            self.timeline_mut().go_to_frontier();
            if !self.timeline_mut().forward() {
                let message = SeekMessage::Key(Role::Unknown, DashboardText::NoMatch);
                return SeekProgress::Then(PendingSeek::To(
                    SeekTarget::Back(search.origin),
                    Some(message),
                ));
            }
            budget -= 1;
        }
    }

    pub(super) fn advance_backward_search(
        &mut self,
        search: &mut BackwardSearch,
        steps: u64,
    ) -> SeekProgress {
        let mut budget = steps;
        loop {
            if let Some(id) = search.target {
                if !self.timeline_mut().go_on(SeekTarget::Fact(id), budget) {
                    return SeekProgress::Pending;
                }
                if self.timeline().cursor().step < search.origin.step {
                    if matches!(search.criteria, FactCriteria::Matching(..)) {
                        self.select_fact(id);
                    }
                    return SeekProgress::done(None);
                }
                // This fact belongs to the step where the search started, so skip it.
                search.below = id.0;
                budget /= 2;
            }
            search.target = self.find_previous_matching_fact(search, &mut budget);
            if search.target.is_none() && search.below == 0 {
                return SeekProgress::Then(match search.criteria {
                    FactCriteria::Notable(..) => PendingSeek::To(SeekTarget::Step(0), None),
                    FactCriteria::Matching(..) => {
                        let message = SeekMessage::Key(Role::Unknown, DashboardText::NoMatch);
                        PendingSeek::To(SeekTarget::Back(search.origin), Some(message))
                    }
                });
            }
            if budget == 0 {
                return SeekProgress::Pending;
            }
        }
    }

    /// Returns the latest matching fact before the search's upper bound. Returns `None` if the work budget is
    /// exhausted or no facts remain.
    fn find_previous_matching_fact(
        &self,
        search: &mut BackwardSearch,
        budget: &mut u64,
    ) -> Option<FactId> {
        let observation = self.frontier_observation();
        while search.below > 0 && *budget > 0 {
            let last = FactId(search.below - 1);
            match &mut search.criteria {
                FactCriteria::Matching(filter, lang) => {
                    if fact_matches_filter(observation, last, filter, *lang) {
                        return Some(last);
                    }
                    search.below -= 1;
                    *budget = budget.saturating_sub(FACT_COST_STEPS);
                }
                FactCriteria::Notable(facts, from) => {
                    if let Some(id) = facts.iter().rev().find(|id| **id <= last) {
                        return Some(*id);
                    }
                    search.below = *from;
                    *from = from.saturating_sub(self.fact_batch_size());
                    *facts = notable_facts(observation, *from, search.below);
                    *budget /= 2;
                }
            }
        }
        None
    }

    fn select_fact(&mut self, id: FactId) {
        self.focused_pane_mut().selected = Some(LineSelection::On(Target::Fact(id)));
    }
}

impl UiState {
    /// Seeks to the next or previous fact whose description matches the filter.
    pub(in crate::app) fn seek_to_match(&mut self, forward: bool) {
        let lang = self.display.lang;
        let Some(session) = &mut self.session else { return };
        session.stop_to_seek();
        let filter = session.focused_pane_mut().filter.clone();
        if filter.text.trim().is_empty() {
            self.notify(Role::Unknown, self.words().text(DashboardText::FilterFirst));
            return;
        }
        let (origin, next) =
            (session.timeline().cursor(), saturating_u32(session.observation().facts.len()));
        let update = session.start_seek(if forward {
            PendingSeek::Match(Box::new(ForwardSearch { filter, lang, next, origin, found: None }))
        } else {
            let criteria = FactCriteria::Matching(filter, lang);
            PendingSeek::Before(Box::new(BackwardSearch {
                criteria,
                below: next,
                origin,
                target: None,
            }))
        });
        self.apply_update(update);
    }
}
