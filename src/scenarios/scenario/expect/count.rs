//! The `Count` expectation: a number of events must occur in a time window.

use serde::Deserialize;

use super::ExpectationSpec;
use super::event_filter::EventFilter;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// Expects the number of matching events to be within bounds: `count(of: event(reason: "Scheduled"),
/// at_least: 3)`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Count {
    /// The events to count.
    pub of: Events,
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

/// The events to count: `event(reason: "Scheduled", about: "pod/frontend-*")`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Events {
    /// Kubernetes Events that match the filter.
    Event(EventFilter),
}

impl ExpectationSpec for Count {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        let Events::Event(filter) = &self.of;
        filter.check(check);
        check.check_count_bounds([self.at_least, self.at_most, self.exactly]);
        check.window(&self.from, self.until.as_ref().map(|until| (until, false)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
