//! Storms are randomized tests. Each run generates a cluster, a load and faults from a seed, then ends the
//! faults and checks that the cluster converges.
//!
//! A [`StormKind`] generates a [`StormPlan`], which is rendered as scenario text and run like any scenario,
//! so `prova run` reproduces every failure from the file. A run depends only on its seed.
//!
//! To add a kind, write its file or folder and add a line to [`KINDS`].
//!
//! | File | Contents |
//! |---|---|
//! | `plan` | the generated setup, steps and final checks |
//! | `draw` | random sampling and the fault mix |
//! | `scenario_text` | renders a plan as a commented scenario |
//! | `run_plan` | runs a plan and collects violations and rare situations |
//! | `shrink` | minimizes a failing plan |
//! | `cluster` | the storm that checks Kubernetes guarantees |
//! | `etcd` | the storm that checks Raft and etcd |
//!
//! Each kind implements `StormSetup`, which writes the cluster's part of the scenario, derives the recovery phase
//! and its checks from the steps, and offers smaller setups for shrinking.

extern crate self as storm;
use prova_api as api;
use prova_kernel as kernel;
use prova_observe as observe;
use prova_runner as runner;
use prova_scenario as scenario;
use prova_ui_texts as ui_texts;
use prova_wire as wire;

mod cluster;
mod draw;
mod etcd;
mod plan;
mod run_plan;
mod scenario_text;
mod shrink;

use crate::kernel::{Purpose, Slot, Span, StableSort as _, Stream};
use crate::runner::Run;
use crate::ui_texts::LocalizedText;

pub use plan::StormPlan;
pub use run_plan::{StormSeedResult, StormViolation};
pub use shrink::{Counterexample, shrink};

/// All storm kinds, in the order shown in the help.
pub const KINDS: &[StormKind] = &[etcd::KIND, cluster::KIND];

#[derive(Debug)]
pub struct StormKind {
    /// The name used on the command line.
    pub name: &'static str,
    /// The default length of the fault injection window; `--time` overrides it.
    pub time: Span,
    /// Coverage targets: rare situations that a large batch of runs should reach.
    pub situations: &'static [RareSituation],
    /// Generates the setup and steps for a fault injection window of the given length.
    generate: fn(&mut Stream, Span) -> StormPlan,
}

#[derive(Debug)]
pub struct RareSituation {
    /// A stable identifier.
    pub name: &'static str,
    pub text: LocalizedText,
    /// Whether a run reached this situation.
    is_reached: fn(&Run) -> bool,
}

/// The parameters of a storm. Together with a seed, they fully determine a run.
#[derive(Clone, Debug)]
pub struct Storm {
    pub kind: &'static StormKind,
    /// The length of the fault injection window.
    pub time: Span,
    /// The settings that inject bugs, in `--set` syntax.
    pub bugs: Vec<String>,
}

pub fn find_kind(name: &str) -> Option<&'static StormKind> {
    KINDS.iter().find(|kind| kind.name == name)
}

impl Storm {
    /// Generates the plan for a seed. Injected bugs do not affect generation.
    pub fn generate(&self, seed: u64) -> StormPlan {
        let mut rng = Stream::new(seed, Slot::OUTSIDE, Purpose::named("storm"));
        let mut plan = (self.kind.generate)(&mut rng, self.time);
        plan.steps.stable_sort_by_key(|step| step.at);
        StormPlan { seed, bugs: self.bugs.clone(), ..plan }
    }

    /// Generates and runs the plan for a seed.
    pub fn run_seed(&self, seed: u64) -> StormSeedResult {
        run_plan::run_generated_plan(self.generate(seed), self.kind.situations).1
    }
}
