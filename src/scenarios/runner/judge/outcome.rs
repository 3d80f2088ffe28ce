//! The outcome of an expectation.

use crate::api::{Kind, ObjectKey};
use crate::kernel::SimTime;
use crate::observed_value::ObservedValue;

/// The result of one expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExpectationOutcome {
    /// The expectation was met. Holds the time at which it was met, if applicable.
    Held(Option<SimTime>),
    /// The expectation was violated.
    Broken(ExpectationFailure),
}

impl ExpectationOutcome {
    /// A failure that concerns no object other than the one that the expectation names.
    pub(super) const fn violated(at: SimTime, observed: ObservedValue) -> Self {
        ExpectationOutcome::Broken(ExpectationFailure { at, observed, about: None })
    }

    /// The details, if the expectation was violated.
    pub const fn failure(&self) -> Option<&ExpectationFailure> {
        match self {
            ExpectationOutcome::Held(_) => None,
            ExpectationOutcome::Broken(failure) => Some(failure),
        }
    }

    /// Whether the expectation was violated.
    pub const fn is_broken(&self) -> bool {
        matches!(self, ExpectationOutcome::Broken(_))
    }
}

/// The details of a violated expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectationFailure {
    /// The time of the violation, or the end of the window if the condition never held.
    pub at: SimTime,
    /// The observed value.
    pub observed: ObservedValue,
    /// The affected object, if it is known and not named by the expectation.
    pub about: Option<(Kind, ObjectKey)>,
}
