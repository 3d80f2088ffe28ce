//! Adds steps and replaces expectations while a run is in progress.

use std::sync::Arc;

use crate::action_journal::UserAction;
use crate::cluster::ActorRole;
use crate::judge::ExpectationEvaluator;
use crate::kernel::{SimTime, Span};
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, ObjectChange};
use crate::scenario::plan::Plan;
use crate::wire::kubectl_messages::{KubectlCommand, KubectlIn};

use super::Run;
use super::scheduled_actions::AgendaEntry;

impl Run {
    /// Schedules an action at a future time, in the same order as a scenario step.
    #[doc(hidden)]
    pub fn act_at(&mut self, at: SimTime, action: UserAction) {
        self.schedule(at, AgendaEntry::Action(self.actions.len()));
        self.actions.push(at, action);
    }

    /// Starts these commands, and then plays for `span`. They are not recorded as steps, so the
    /// verdict does not treat a failure that follows them as intended.
    pub(crate) fn play_commands(&mut self, commands: Vec<KubectlCommand>, span: Span) {
        if commands.is_empty() {
            return;
        }
        let kubectl = self.sim.world().directory().slot(ActorRole::Kubectl);
        for command in commands {
            self.sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
        }
        self.play_on(span);
    }

    /// Switches to the expectations and caveats of `plan`, whose steps must already be executed or scheduled
    /// in this run.
    ///
    /// If an expectation's time window has already started, evaluation begins with the current state. The
    /// verdict therefore matches that of `plan` only for final-state expectations and for predicates that
    /// stay true.
    #[doc(hidden)]
    pub fn replace_expectations(&mut self, plan: Arc<Plan>) {
        self.evaluator =
            ExpectationEvaluator::new(plan.expect.iter().map(|spanned| spanned.value.clone()));
        self.plan = plan;
        self.final_report.take();
    }

    /// Runs until `until` and reports each object change with its time. `None` means that anything may have
    /// changed.
    #[doc(hidden)]
    pub fn run_with_callback(
        &mut self,
        until: SimTime,
        on_change: &mut dyn FnMut(SimTime, Option<&ObjectChange>, &CommittedState),
    ) {
        let mut position = self.seen().map_or(0, |observation| observation.journal().position());
        while self.step_until(until) {
            let Some(observation) = self.seen() else { continue };
            let entries = observation.journal().since(position);
            if entries.is_none() {
                on_change(self.now(), None, &observation.model);
            }
            for entry in entries.unwrap_or_default() {
                if let JournalEntry::Object(change) = entry {
                    on_change(self.now(), Some(change), &observation.model);
                }
            }
            position = observation.journal().position();
        }
        self.wait_until(until);
        self.flush();
    }
}
