//! The `Upkeep` expectation: bounds on a service's downtime and on manual interventions.

use serde::Deserialize;

use super::Demand;
use crate::scenario::check::Check;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

/// `upkeep(actions_at_most: 0, downtime_at_most: "2m")`.
///
/// Actions are commands that a person typed after the shop was set up: `docker start` as well as
/// `kubectl`. The shop is down while one order after the other is lost, from the fifth in a row on.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Upkeep {
    /// At most so many commands.
    #[serde(default)]
    pub actions_at_most: Option<u64>,
    /// At least so many: to show what a world without Kubernetes costs.
    #[serde(default)]
    pub actions_at_least: Option<u64>,
    /// Down for at most so long in all.
    #[serde(default)]
    pub downtime_at_most: Option<Duration>,
    /// Down for at least so long.
    #[serde(default)]
    pub downtime_at_least: Option<Duration>,
    /// In so many databases lie the orders at the end.
    #[serde(default)]
    pub databases: Option<u64>,
    /// When it is judged. Default: at the end.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// What it means, for people.
    #[serde(default)]
    pub note: String,
}

impl Demand for Upkeep {
    fn check(&self, check: &mut Check<'_>) {
        let span = |said: Option<Duration>| said.map(|span| span.0.as_nanos());
        check.bounds([
            self.actions_at_most,
            self.actions_at_least,
            span(self.downtime_at_most),
            span(self.downtime_at_least),
            self.databases,
        ]);
        check.window(
            &Spanned::bare(Duration::default()),
            self.until.as_ref().map(|until| (until, false)),
        );
    }

    fn note(&self) -> &str {
        &self.note
    }
}
