//! The scheduled actions of a run: manifests, steps, bookmarks and the ends of faults.

use crate::kernel::SimTime;
use crate::lab::etcd_properties;
use crate::scenario::context::DeferredAction;
use crate::scenario::plan::APPLY_AT;
use crate::scenario::steps::Action;

use super::Run;

#[derive(Clone, Debug)]
pub(super) enum AgendaEntry {
    /// A `kubectl apply` of the plan, with its index and the start time of the previous one.
    Apply(usize, SimTime),
    /// A plan step, by index.
    Step(usize),
    /// A user action, by index.
    Action(usize),
    /// A timed bookmark, by index.
    Bookmark(usize),
    /// The end or continuation of an earlier step.
    Later(DeferredAction),
    /// Wakes a waiting `kubectl` step.
    Wake,
}

/// Orders entries with the same time regardless of insertion order, so that a user action runs where a
/// scenario step would.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AgendaPriority {
    /// The plan's manifests.
    Apply,
    /// Plan steps in order, then user actions.
    Step,
    Bookmark,
    /// Ends and continuations of earlier steps.
    Later,
}

impl AgendaEntry {
    fn priority(&self) -> AgendaPriority {
        match self {
            AgendaEntry::Apply(..) => AgendaPriority::Apply,
            AgendaEntry::Step(_) | AgendaEntry::Action(_) => AgendaPriority::Step,
            AgendaEntry::Bookmark(_) => AgendaPriority::Bookmark,
            AgendaEntry::Later(_) | AgendaEntry::Wake => AgendaPriority::Later,
        }
    }
}

impl Run {
    pub(super) fn fill_agenda(&mut self) {
        let plan = self.plan.clone();
        if !plan.objects.is_empty() {
            self.schedule(APPLY_AT, AgendaEntry::Apply(0, APPLY_AT));
        }
        for (number, step) in plan.steps.iter().enumerate() {
            self.schedule(step.at, AgendaEntry::Step(number));
        }
        for (number, bookmark) in plan.bookmarks.iter().enumerate() {
            if let Some(at) = &bookmark.at {
                self.schedule(SimTime::ZERO + at.value.0, AgendaEntry::Bookmark(number));
            }
        }
    }

    /// Enables all etcd property checks from now on, even if the plan does not need them.
    pub fn check_etcd(&mut self) {
        if let Some(observation) = &mut self.observation {
            observation.enable_etcd_checks(self.sim.world());
        }
    }

    fn check_etcd_for(&mut self, action: &Action) {
        if etcd_properties::needs_checks(action) {
            self.check_etcd();
        }
    }

    pub(super) fn schedule(&mut self, at: SimTime, due: AgendaEntry) {
        self.entries += 1;
        self.agenda.insert((at, due.priority(), self.entries), due);
    }

    pub(super) fn execute_next(&mut self) {
        let Some(((at, _, _), due)) = self.agenda.pop_first() else { return };
        let plan = self.plan.clone();
        let follow_ups = match due {
            AgendaEntry::Apply(number, before) => {
                self.run_initial_apply(at, (number, before));
                Vec::new()
            }
            AgendaEntry::Step(number) => {
                let step = &plan.steps[number];
                self.begin_request((&step.action.value, &step.objects), None);
                self.step_context(&step.objects).act(&step.action.value)
            }
            AgendaEntry::Action(number) => {
                let entry = self.actions.get(number).expect("a scheduled action exists");
                self.check_etcd_for(&entry.action);
                self.begin_request((&entry.action, &entry.objects), Some(number));
                self.step_context(&entry.objects).act(&entry.action)
            }
            AgendaEntry::Bookmark(number) => {
                self.mark_bookmark_reached(number);
                Vec::new()
            }
            AgendaEntry::Wake => Vec::new(),
            AgendaEntry::Later(follow_up) => self.step_context(&[]).go_on(follow_up),
        };
        for (span, follow_up) in follow_ups {
            self.schedule(at + span, AgendaEntry::Later(follow_up));
        }
        self.flush();
    }
}
