//! The scheduled actions of a run: manifests, steps, bookmarks and the ends of faults.

use crate::kernel::SimTime;
use crate::lab::etcd_properties;
use crate::scenario::context::DeferredAction;
use crate::scenario::plan::APPLY_AT;
use crate::scenario::steps::Action;

use super::Run;

/// Something on the agenda.
#[derive(Clone, Debug)]
pub(super) enum Due {
    /// Apply manifests of the plan: the number of the `kubectl apply`, and when the one before it began.
    Apply(usize, SimTime),
    /// A step of the plan, by its number.
    Step(usize),
    /// What a person does, by its number.
    Action(usize),
    /// A bookmark with a time, by its number.
    Bookmark(usize),
    /// Something that ends or goes on.
    Later(DeferredAction),
    /// The end of a wait of a `kubectl` step.
    Wake,
}

/// What comes first among the entries of one moment, however late they were entered: so a step
/// that was added by hand comes where a scenario's step would.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The plan's manifests.
    Apply,
    /// Steps in the order of the plan, then what was done by hand.
    Step,
    /// Bookmarks.
    Bookmark,
    /// What ends or goes on.
    Later,
}

impl Due {
    fn rank(&self) -> Rank {
        match self {
            Due::Apply(..) => Rank::Apply,
            Due::Step(_) | Due::Action(_) => Rank::Step,
            Due::Bookmark(_) => Rank::Bookmark,
            Due::Later(_) | Due::Wake => Rank::Later,
        }
    }
}

impl Run {
    pub(super) fn fill_agenda(&mut self) {
        let plan = self.plan.clone();
        if !plan.objects.is_empty() {
            self.put(APPLY_AT, Due::Apply(0, APPLY_AT));
        }
        for (number, step) in plan.steps.iter().enumerate() {
            self.put(step.at, Due::Step(number));
        }
        for (number, bookmark) in plan.bookmarks.iter().enumerate() {
            if let Some(at) = &bookmark.at {
                self.put(SimTime::ZERO + at.value.0, Due::Bookmark(number));
            }
        }
    }

    /// Checks all properties of etcd from now on, also if the plan gives no reason to.
    pub fn check_etcd(&mut self) {
        if let Some(seen) = &mut self.seen {
            seen.enable_etcd_checks(self.sim.world());
        }
    }

    fn check_etcd_for(&mut self, action: &Action) {
        if etcd_properties::needs_checks(action) {
            self.check_etcd();
        }
    }

    pub(super) fn put(&mut self, at: SimTime, due: Due) {
        self.entries += 1;
        self.agenda.insert((at, due.rank(), self.entries), due);
    }

    /// Carries out the first entry of the agenda.
    pub(super) fn carry_out(&mut self) {
        let Some(((at, _, _), due)) = self.agenda.pop_first() else { return };
        let plan = self.plan.clone();
        let comes = match due {
            Due::Apply(number, before) => {
                self.apply(at, (number, before));
                Vec::new()
            }
            Due::Step(number) => {
                let step = &plan.steps[number];
                self.begin_request((&step.action.value, &step.objects), None);
                self.hands(&step.objects).act(&step.action.value)
            }
            Due::Action(number) => {
                let done = self.actions.get(number).expect("the agenda names what was done");
                self.check_etcd_for(&done.action);
                self.begin_request((&done.action, &done.objects), Some(number));
                self.hands(&done.objects).act(&done.action)
            }
            Due::Bookmark(number) => {
                self.reach(number);
                Vec::new()
            }
            Due::Wake => Vec::new(),
            Due::Later(what) => self.hands(&[]).go_on(what),
        };
        for (span, what) in comes {
            self.put(at + span, Due::Later(what));
        }
        self.flush();
    }
}
