//! The expectation that a predicate becomes true in a time window, either temporarily or until the
//! end of the run.

use serde::Deserialize;

use super::ExpectationSpec;
use super::predicate::Predicate;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// Expects a predicate to become true within a time window, for example `eventually(that:
/// ready("deployment/frontend", 3), from: "60s", within: "6m")` or `settles(that:
/// rolled_out("deployment/frontend"), within: "5m")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Sometime {
    /// The predicate that must become true.
    pub that: Predicate,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The time limit after `from`. Default: until the end of the run.
    #[serde(default)]
    pub within: Option<Spanned<Duration>>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
}

impl ExpectationSpec for Sometime {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        self.that.check(check);
        check.window(&self.from, self.within.as_ref().map(|within| (within, true)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
