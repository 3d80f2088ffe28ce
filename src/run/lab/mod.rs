//! Runs as values: starting, stepping, judging, recording, replaying and sweeping over seeds.
//!
//! | file | what lives there |
//! |---|---|
//! | `cluster_spec` | from a checked plan to a cluster's specification |
//! | `run` | one run: the plan's agenda against the kernel's queue |
//! | `judge` | expectations over time |
//! | `verdict` | passed, failed or inconclusive, with reasons and assumptions |
//! | `drains` | drains that have not finished |
//! | `final_health` `host_failures` | what is down at the end, where nobody wrote expectations; the same without Kubernetes |
//! | `predicate` `linearizable` | whether something holds now; whether etcd's answers fit into one order |
//! | `record` | what a recording holds, and comparing two runs |
//! | `measure` | quantities of a finished run, by name |
//! | `timeline` `checkpoints` | a run with its past and future; its checkpoints |
//! | `seek` | incremental seeking, searching, and inspection of another point in time |
//! | `fork` `branching` `user_actions` | forks; user actions outside the plan |
//! | `compare` `by_seed` | comparison of two states; one predicate over many seeds |
//! | `sweep` `parallel` | many seeds on all cores, same result for any number of threads |
//! | `former` | names from before 0.1.0 |
//! | `clients` `kubectl_session` | API clients of a timeline; the built-in kubectl as one of them |
//! | `shrink` | the fewest steps with which a seed still fails |
//!
//! A [`Run`] is a value: a clone is a checkpoint, and stepping a clone is a what-if.
//!
//! Layer: 6
//! Imports: kernel, api, programs, wire, runtime, controllers, cluster, scenario, observe

mod branching;
mod by_seed;
mod checkpoints;
mod clients;
mod cluster_spec;
mod compare;
pub(crate) mod drains;
mod final_health;
mod fork;
mod former;
mod host_failures;
mod judge;
mod kubectl_session;
mod linearizable;
mod measure;
mod operating_cost;
mod parallel;
mod predicate;
mod record;
mod run;
#[cfg(test)]
mod saturation_tests;
mod seek;
mod shrink;
mod sweep;
mod timeline;
mod user_actions;
pub(crate) mod verdict;

pub use by_seed::{RunsBySeed, SeedLine};
#[doc(hidden)]
pub use clients::{Clients, Output};
pub use cluster_spec::stage;
pub use compare::{Difference as FieldDifference, ObjectDifference, compare, differing_fields};
pub use final_health::{Failure, Halt, Missing, Why, down, failed, halt};
pub use fork::Change;
#[doc(hidden)]
pub use former::{Entry, Journal, strip};
pub use host_failures::{HostContainers, HostFailure, aboard, fallen, unanswered};
pub use judge::{Finding, Judge, Outcome};
#[doc(hidden)]
pub use kubectl_session::{KubectlProgress, KubectlSession};
pub use measure::{MEASURES, Measure, measure};
pub use operating_cost::OperatingCost;
pub use parallel::each;
#[doc(hidden)]
pub use parallel::running_seed;
pub use predicate::{can, event_fits, holds, policy_of, rule_target};
pub use record::{
    CHECKPOINT_EVERY, Checkpoint, Difference, Recording, checkpoint, first_difference, record,
};
pub use run::{Options, Report, Run};
pub use seek::{Found, Goal, Scout, Search};
pub use shrink::shrink;
pub use sweep::{Distribution, Sample, Sweep, quantiles, sweep};
pub use timeline::{Mark, MarkKind, Moment, Timeline};
pub use user_actions::{UserAction, UserActions};
pub use verdict::{Assumption, Cause, Reason, Status, Verdict, standing_caveat};

#[doc(hidden)]
pub use crate::aliases::lab::*;
