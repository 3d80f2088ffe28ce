//! The model of two branches of one run side by side: which pods were missing, for how long, and
//! which requests were lost.

use crate::kernel::{SimTime, Span};
use crate::observe::Answers;

use super::Headline;

/// Two futures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Futures {
    /// What came out differently, and what makes them differ.
    pub head: Headline,
    /// The older branch first.
    pub sides: [Side; 2],
    /// What one of them gained.
    pub gain: Option<Gain>,
    /// What differs between them at their beginnings, and why the losses are as they are.
    pub why: Vec<String>,
    /// What happened in both at the same moment.
    pub marks: Vec<(SimTime, String)>,
    /// Where the reader stands.
    pub now: SimTime,
    /// The end of both.
    pub end: SimTime,
    /// Up to here both were played.
    pub known: SimTime,
}

/// One of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Side {
    /// Its name.
    pub name: String,
    /// What it has otherwise than the other, in a word.
    pub note: String,
    /// Workloads that were short of pods in either of them, the same ones in the same order.
    pub rows: Vec<Row>,
    /// Answered and lost requests of every second.
    pub seconds: Vec<Answers>,
    /// Lost requests.
    pub lost: u64,
    /// What happened in it alone, or at another moment than in the other.
    pub marks: Vec<(SimTime, String)>,
}

/// What became of one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Its name.
    pub name: String,
    /// When it had too few pods.
    pub gaps: Vec<Gap>,
}

/// A stretch in which fewer pods worked than were wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// Since when.
    pub from: SimTime,
    /// Until when; none when it never ended.
    pub until: Option<SimTime>,
    /// How many worked at the worst moment.
    pub works: usize,
    /// How many were wanted.
    pub wanted: usize,
}

impl Gap {
    /// How long it was, as far as was played.
    #[must_use]
    pub fn long(&self, end: SimTime) -> Span {
        self.until.unwrap_or(end).since(self.from)
    }
}

impl Row {
    /// How long it was short of pods.
    #[must_use]
    pub fn long(&self, end: SimTime) -> Span {
        self.gaps.iter().fold(Span::ZERO, |sum, gap| sum + gap.long(end))
    }

    /// Whether it is whole at the end.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.gaps.last().is_none_or(|gap| gap.until.is_some())
    }
}

/// What one of two futures gained: the same thing came earlier, or later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gain {
    /// When it came in the older branch, and in the newer one.
    pub moments: [SimTime; 2],
    /// How much, in words.
    pub text: String,
}
