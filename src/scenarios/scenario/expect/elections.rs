//! The `Elections` expectation: how many leader elections are won in a time window.

use serde::Deserialize;

use super::ExpectationSpec;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;
use crate::target::Election;

/// Expects the number of won elections to be within bounds: `elections(of: etcd, exactly: 0, from: "10s")`.
///
/// The first election of the run, a transfer of leadership and the return of the same leader all count.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Elections {
    /// The group that elects.
    pub of: Election,
    /// The minimum count.
    #[serde(default)]
    pub at_least: Option<u64>,
    /// The maximum count.
    #[serde(default)]
    pub at_most: Option<u64>,
    /// The exact count.
    #[serde(default)]
    pub exactly: Option<u64>,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The end of the window. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
}

impl Elections {
    /// The highest count that the bounds allow, if there is one.
    pub fn max_count(&self) -> Option<u64> {
        self.at_most.into_iter().chain(self.exactly).min()
    }
}

impl ExpectationSpec for Elections {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if self.at_least == Some(0) && self.max_count().is_none() {
            check.reject_bound_that_is_always_met("at_least: 0");
        } else {
            check.check_count_bounds([self.at_least, self.at_most, self.exactly]);
        }
        check.window(&self.from, self.until.as_ref().map(|until| (until, false)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
