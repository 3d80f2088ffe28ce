//! Runs as values: starting, stepping, judging, recording, replaying and sweeping over seeds.
//!
//! | file | what lives there |
//! |---|---|
//! | `stage` | from a checked plan to a cluster's specification |
//! | `run` | one run: the plan's agenda against the kernel's queue |
//! | `judge` | expectations over time |
//! | `verdict` | passed, failed or inconclusive, with reasons and assumptions |
//! | `drains` | drains that have not finished |
//! | `end` `fallen` | what is down at the end, where nobody wrote expectations; the same without Kubernetes |
//! | `predicate` `linearizable` | whether something holds now; whether etcd's answers fit into one order |
//! | `record` | what a recording holds, and comparing two runs |
//! | `measure` | quantities of a finished run, by name |
//! | `timeline` `checkpoints` | a run with its past and future; its checkpoints |
//! | `journey` | incremental seeking, searching, and inspection of another point in time |
//! | `fork` `actions` | forks; user actions outside the plan |
//! | `compare` `by_seed` | comparison of two states; one predicate over many seeds |
//! | `sweep` `threads` | many seeds on all cores, same result for any number of threads |
//! | `former` | names from before 0.1.0 |
//! | `shrink` | the fewest steps with which a seed still fails |
//!
//! A [`Run`] is a value: a clone is a checkpoint, and stepping a clone is a what-if.
//!
//! Floor: 6
//! Imports: kernel, api, wire, runtime, controllers, cluster, scenario, observe

mod actions;
mod by_seed;
mod checkpoints;
mod compare;
pub(crate) mod drains;
mod end;
mod fallen;
mod fork;
mod former;
mod journey;
mod judge;
mod kept;
mod linearizable;
mod measure;
mod predicate;
mod record;
mod run;
#[cfg(test)]
mod saturation;
mod shrink;
mod stage;
mod sweep;
mod threads;
mod timeline;
pub(crate) mod verdict;

pub use actions::{UserAction, UserActions};
pub use by_seed::{RunsBySeed, SeedLine};
pub use compare::{Difference as FieldDifference, ObjectDifference, compare, differing_fields};
pub use end::{Failure, Halt, Missing, Why, down, failed, halt};
pub use fallen::{Aboard, Fallen, aboard, fallen, unanswered};
pub use fork::Change;
#[doc(hidden)]
pub use former::{Entry, Journal, strip};
pub use journey::{Found, Goal, Scout, Search};
pub use judge::{Finding, Judge, Outcome};
pub use kept::Kept;
pub use measure::{MEASURES, Measure, measure};
pub use predicate::{can, event_fits, holds, policy_of, rule_target};
pub use record::{
    CHECKPOINT_EVERY, Checkpoint, Difference, Recording, checkpoint, first_difference, record,
};
pub use run::{Options, Report, Run};
pub use shrink::shrink;
pub use stage::stage;
pub use sweep::{Distribution, Sample, Sweep, quantiles, sweep};
pub use threads::each;
#[doc(hidden)]
pub use threads::running_seed;
pub use timeline::{Mark, MarkKind, Moment, Timeline};
pub use verdict::{Assumption, Cause, Reason, Status, Verdict, standing_caveat};
