//! The model of a comparison between two branches: pod availability and lost requests.

use crate::kernel::{SimTime, Span};
use crate::observe::ResponseCounts;

use super::Headline;

/// The outcomes of two branches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BranchComparison {
    /// The figures of both branches, and the change between them.
    pub head: Headline,
    /// Both branches, the older one first.
    pub sides: [BranchOutcome; 2],
    /// The expectations whose results differ.
    pub why: Vec<String>,
    /// Events that happened at the same time in both branches.
    pub marks: Vec<(SimTime, String)>,
    /// The time of the cursor.
    pub now: SimTime,
    /// The end time of both branches.
    pub end: SimTime,
    /// The time up to which both branches are simulated.
    pub known: SimTime,
}

/// The outcome of one branch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BranchOutcome {
    /// The name of the branch.
    pub name: String,
    /// A short description of how this branch differs from the other one.
    pub note: String,
    /// The workloads that lacked pods in either branch, in the same order for both.
    pub rows: Vec<WorkloadAvailability>,
    /// The number of successful and lost requests in each second.
    pub seconds: Vec<ResponseCounts>,
    /// The number of lost requests.
    pub lost: u64,
    /// Events that did not occur in the other branch, or that occurred there at a different time.
    pub marks: Vec<(SimTime, String)>,
}

/// The availability of one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WorkloadAvailability {
    /// The name of the workload.
    pub name: String,
    /// The periods with too few pods.
    pub gaps: Vec<AvailabilityGap>,
}

/// A period with constant numbers of ready and desired pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AvailabilityGap {
    /// The start time.
    pub from: SimTime,
    /// The end time, or `None` if the period lasts until the end of the run.
    pub until: Option<SimTime>,
    /// The number of ready pods on running machines.
    pub works: usize,
    /// The desired number of pods.
    pub wanted: usize,
}

impl AvailabilityGap {
    /// The duration, counted up to `end` if the gap is still open.
    pub fn long(&self, end: SimTime) -> Span {
        self.until.unwrap_or(end).since(self.from)
    }
}

impl WorkloadAvailability {
    /// Returns the total time during which the workload had fewer working pods than desired.
    pub fn long(&self, end: SimTime) -> Span {
        self.gaps.iter().fold(Span::ZERO, |sum, gap| sum + gap.long(end))
    }

    /// Whether the workload has all its pods at the end.
    pub fn is_whole(&self) -> bool {
        self.gaps.last().is_none_or(|gap| gap.until.is_some())
    }
}
