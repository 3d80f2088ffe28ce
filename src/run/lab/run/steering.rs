//! Steers a run whose steps and expectations depend on what has happened so far.

use std::sync::Arc;

use crate::kernel::SimTime;
use crate::lab::action_journal::UserAction;
use crate::lab::judge::Judge;
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, ObjectChange};
use crate::scenario::plan::Plan;

use super::Run;
use super::scheduled_actions::Due;

impl Run {
    /// Puts an action on the agenda, where a scenario's step at that time would be. The time lies
    /// after the present.
    #[doc(hidden)]
    pub fn act_at(&mut self, at: SimTime, action: UserAction) {
        self.put(at, Due::Action(self.actions.len()));
        self.actions.push(at, action);
    }

    /// From now on the run is judged by the expectations and caveats of `plan`, which describes this
    /// very run: its steps are past, or on the agenda as actions.
    ///
    /// A window that has begun already opens on the present state. That gives the verdict of `plan`
    /// only for what must hold at the end, and for predicates that stay true.
    #[doc(hidden)]
    pub fn judge_by(&mut self, plan: Arc<Plan>) {
        self.judge = Judge::new(plan.expect.iter().map(|own| own.value.clone()));
        self.plan = plan;
        self.final_report.take();
    }

    /// Plays up to `until`, and shows every change of an object with its time. Without a change,
    /// anything may have changed.
    #[doc(hidden)]
    pub fn play_watching(
        &mut self,
        until: SimTime,
        watch: &mut dyn FnMut(SimTime, Option<&ObjectChange>, &CommittedState),
    ) {
        let mut position = self.seen().map_or(0, |seen| seen.journal().position());
        while self.step_until(until) {
            let Some(seen) = self.seen() else { continue };
            let entries = seen.journal().since(position);
            if entries.is_none() {
                watch(self.now(), None, &seen.model);
            }
            for entry in entries.unwrap_or_default() {
                if let JournalEntry::Object(change) = entry {
                    watch(self.now(), Some(change), &seen.model);
                }
            }
            position = seen.journal().position();
        }
        self.wait_until(until);
        self.flush();
    }
}
