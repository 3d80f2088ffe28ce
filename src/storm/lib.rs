//! Storms: runs that draw their own cluster, load and faults from a seed, heal, and must converge.
//!
//! A [`Kind`] draws a [`Plan`]. The plan is written as scenario text and played like any scenario, so
//! what a storm finds, `prova run` finds in the written file. A run depends on its seed alone.
//!
//! To add a kind, write its file or folder and add a line to [`KINDS`].
//!
//! | file | what lives there |
//! |---|---|
//! | `plan` | what a kind draws: a setup, steps, and the checks at the end |
//! | `draw` | random choices; a mix of all registered faults |
//! | `scenario_text` | a plan as a commented scenario |
//! | `runner` | plays a plan, and finds its violations and rare situations |
//! | `shrink` | the smallest plan that violates the same property |
//! | `cluster` | the kind that checks Kubernetes' own guarantees |
//! | `etcd` | the kind that checks Raft and etcd |
//!
//! Layer: 7
//! Imports: kernel, api, wire, scenario, observe, lab, texts

// Modules have the same `crate::` path in every package.
extern crate self as storm;
use prova_run::{api, kernel, lab, observe, scenario, wire};
use prova_texts as texts;

mod cluster;
mod draw;
mod etcd;
mod plan;
mod runner;
mod scenario_text;
mod shrink;

use crate::kernel::{Purpose, Slot, Span, Stream};
use crate::lab::Run;
use crate::texts::LocalizedText;

pub use plan::Plan;
pub use runner::{Played, Violation};
pub use shrink::{Counterexample, shrink};

/// All kinds, in the order of the help.
pub const KINDS: &[Kind] = &[etcd::KIND, cluster::KIND];

/// A kind of storm.
#[derive(Debug)]
pub struct Kind {
    /// Its name on the command line.
    pub name: &'static str,
    /// For how long faults begin, unless `--time` says otherwise.
    pub time: Span,
    /// What few runs reach, and many runs together should.
    pub situations: &'static [Situation],
    /// Draws the setup and the steps of a run in which faults begin for so long.
    draw: fn(&mut Stream, Span) -> Plan,
}

/// A rare situation.
#[derive(Debug)]
pub struct Situation {
    /// Its stable name.
    pub name: &'static str,
    /// What happens in it.
    pub text: LocalizedText,
    /// Whether a run has been in it.
    is_reached: fn(&Run) -> bool,
}

/// All that decides a run, besides its seed.
#[derive(Clone, Debug)]
pub struct Storm {
    /// What it draws and checks.
    pub kind: &'static Kind,
    /// For how long faults begin.
    pub time: Span,
    /// The settings that switch bugs on, as `--set` takes them.
    pub bugs: Vec<String>,
}

/// The kind of this name.
#[must_use]
pub fn kind(name: &str) -> Option<&'static Kind> {
    KINDS.iter().find(|kind| kind.name == name)
}

impl Storm {
    /// The plan of a seed. A bug does not change what is drawn.
    #[must_use]
    pub fn draw(&self, seed: u64) -> Plan {
        let mut random = Stream::new(seed, Slot::OUTSIDE, Purpose::named("storm"));
        let mut plan = (self.kind.draw)(&mut random, self.time);
        plan.steps.sort_by_key(|step| step.at);
        Plan { seed, bugs: self.bugs.clone(), ..plan }
    }

    /// Draws and plays a seed.
    #[must_use]
    pub fn play(&self, seed: u64) -> Played {
        runner::drawn(self.draw(seed), self.kind.situations).1
    }
}
