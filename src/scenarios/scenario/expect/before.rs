//! The `Before` expectation, which checks that one predicate becomes true before another.

use serde::Deserialize;

use super::ExpectationSpec;
use super::predicate::Predicate;
use crate::check::ScenarioChecker;

/// Expects one predicate to become true before another: `before(first: event(reason: "NodeNotReady"), then:
/// event(contains: "Marking for deletion"))`.
///
/// Both predicates must become true during the run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Before {
    /// The predicate that must hold first.
    pub first: Predicate,
    /// The predicate that must hold afterwards.
    pub then: Predicate,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
}

impl ExpectationSpec for Before {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        self.first.check(check);
        self.then.check(check);
    }

    fn note(&self) -> &str {
        &self.note
    }
}
