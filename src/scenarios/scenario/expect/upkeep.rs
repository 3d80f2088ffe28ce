//! The `Upkeep` expectation: bounds on a service's downtime and on manual interventions.

use serde::Deserialize;

use super::ExpectationSpec;
use crate::check::ScenarioChecker;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// Expects downtime and manual interventions to stay within bounds, for example `upkeep(actions_at_most: 0,
/// downtime_at_most: "2m")`.
///
/// Actions are manual `docker start` or `kubectl` commands after the initial setup. The service counts as
/// down from the fifth consecutive failed request.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Upkeep {
    /// The maximum number of manual commands.
    #[serde(default)]
    pub actions_at_most: Option<u64>,
    /// The minimum number of manual commands, to show the cost of running without Kubernetes.
    #[serde(default)]
    pub actions_at_least: Option<u64>,
    /// The maximum total downtime.
    #[serde(default)]
    pub downtime_at_most: Option<Duration>,
    /// The minimum total downtime.
    #[serde(default)]
    pub downtime_at_least: Option<Duration>,
    /// The expected number of databases that contain customer orders at the end.
    #[serde(default)]
    pub databases: Option<u64>,
    /// The time of evaluation. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
}

impl ExpectationSpec for Upkeep {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        let span = |duration: Option<Duration>| duration.map(|span| span.0.as_nanos());
        check.bounds([
            self.actions_at_most,
            self.actions_at_least,
            span(self.downtime_at_most),
            span(self.downtime_at_least),
            self.databases,
        ]);
        check.check_upkeep_bounds(self);
        check.window(
            &Spanned::bare(Duration::default()),
            self.until.as_ref().map(|until| (until, false)),
        );
    }

    fn note(&self) -> &str {
        &self.note
    }
}
