//! The expectation that a predicate holds always, or never, during a time window.

use serde::Deserialize;

use super::ExpectationSpec;
use super::predicate::Predicate;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// Expects a predicate to remain true, or remain false, throughout a time window, for example `always(that:
/// leader(etcd), from: "5s")` or `never(that: event(reason: "Evicted"))`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Throughout {
    /// The predicate that must always, or never, hold.
    pub that: Predicate,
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

impl ExpectationSpec for Throughout {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        self.that.check(check);
        check.window(&self.from, self.until.as_ref().map(|until| (until, false)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
