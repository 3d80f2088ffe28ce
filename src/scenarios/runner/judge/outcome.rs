//! The outcome of an expectation, in the form that the runner computes and in the form of the public API.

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
    pub seen: String,
    /// The affected object, if it is known and not named by the expectation.
    pub about: Option<(Kind, ObjectKey)>,
}

/// An [`ExpectationOutcome`] whose observed value has not been converted to text.
#[derive(Clone, Debug)]
pub(crate) enum Outcome {
    Held(Option<SimTime>),
    Broken(Failure),
}

/// An [`ExpectationFailure`] whose observed value has not been converted to text.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    pub(crate) at: SimTime,
    pub(crate) observed: ObservedValue,
    pub(crate) about: Option<(Kind, ObjectKey)>,
}

impl Outcome {
    /// A failure that concerns no object other than the one that the expectation names.
    pub(super) const fn violated(at: SimTime, observed: ObservedValue) -> Outcome {
        Outcome::Broken(Failure { at, observed, about: None })
    }

    pub(crate) const fn is_broken(&self) -> bool {
        matches!(self, Outcome::Broken(_))
    }

    pub(crate) fn into_observed_value(self) -> ObservedValue {
        match self {
            Outcome::Held(_) => ObservedValue::Nothing,
            Outcome::Broken(failure) => failure.observed,
        }
    }

    pub(crate) fn to_public(&self) -> ExpectationOutcome {
        match self {
            Outcome::Held(at) => ExpectationOutcome::Held(*at),
            Outcome::Broken(failure) => ExpectationOutcome::Broken(ExpectationFailure {
                at: failure.at,
                seen: failure.observed.to_string(),
                about: failure.about.clone(),
            }),
        }
    }
}
