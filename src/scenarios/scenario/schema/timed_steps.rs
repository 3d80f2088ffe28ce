//! The entries of `steps`, and their repetition with `every` and `times`.
//!
//! Invariant: repetitions are expanded while the list is read, so the checks, the run and the
//! grader treat them like steps that the author wrote one by one.

use serde::{Deserialize, Deserializer};

use crate::kernel::Span;
use crate::limits::REPEATED_STEPS;
use crate::scalar_types::Duration;
use crate::steps::Action;
use crate::syntax_tree::spanned::Spanned;

/// An action scheduled at a given time.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Step {
    /// The time since the start of the run.
    pub at: Spanned<Duration>,
    /// The action to perform.
    #[serde(rename = "do")]
    pub action: Spanned<Action>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
    /// The time from one repetition to the next.
    #[serde(default)]
    pub every: Option<Spanned<Duration>>,
    /// How often the step runs, including the first time.
    #[serde(default)]
    pub times: Option<Spanned<u64>>,
    /// How many repetitions of the same entry come before this one.
    #[serde(skip)]
    pub repetition: u64,
}

impl Step {
    /// Creates a step that runs once and has no place in a file.
    pub fn once(at: Span, action: Spanned<Action>, note: String) -> Step {
        let at = Spanned::bare(Duration(at));
        Step { at, action, note, every: None, times: None, repetition: 0 }
    }

    /// Groups the expanded steps by the entry in the file that they come from.
    pub(crate) fn by_entry(steps: &[Step]) -> impl Iterator<Item = &[Step]> {
        steps.chunk_by(|_, next| next.repetition > 0)
    }
}

/// Reads a list of steps, and writes out their repetitions. An entry whose repetition is invalid or exceeds the
/// limit stays a single step, for the checker to report.
///
/// Errors: those of the deserializer.
pub fn deserialize_steps<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Step>, D::Error> {
    let mut steps = Vec::new();
    let mut remaining = REPEATED_STEPS;
    for entry in Vec::<Step>::deserialize(input)? {
        let every = entry.every.as_ref().map_or(0, |every| every.value.0.as_nanos());
        let times = entry.times.as_ref().map_or(0, |times| times.value);
        if every == 0 || times == 0 || times > remaining {
            steps.push(entry);
            continue;
        }

        remaining -= times;
        for repetition in 0..times {
            let nanos =
                entry.at.value.0.as_nanos().saturating_add(every.saturating_mul(repetition));
            let at = Spanned { value: Duration(Span::nanos(nanos)), span: entry.at.span };
            steps.push(Step { at, repetition, ..entry.clone() });
        }
    }
    Ok(steps)
}
