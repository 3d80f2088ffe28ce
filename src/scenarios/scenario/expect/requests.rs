//! The `Requests` expectation: the service level that client requests must meet.

use serde::Deserialize;

use super::ExpectationSpec;
use crate::check::ScenarioChecker;
use crate::scalar_types::{Duration, Ratio};
use crate::syntax_tree::spanned::Spanned;

/// Expects client requests to meet a service level, for example `requests(traffic: "customers", lost_at_most:
/// 120, from: "60s")`.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Requests {
    /// The client name. Default: all clients.
    #[serde(default)]
    pub traffic: Option<Spanned<String>>,
    /// The maximum number of failed or timed-out requests.
    #[serde(default)]
    pub lost_at_most: Option<u64>,
    /// The minimum number of failed requests, to show that a fault has an effect.
    #[serde(default)]
    pub lost_at_least: Option<u64>,
    /// The minimum fraction of successful requests.
    #[serde(default)]
    pub availability_at_least: Option<Ratio>,
    /// The maximum number of distinct pods that respond, to test session affinity or topology routing.
    #[serde(default)]
    pub pods_at_most: Option<u64>,
    /// The minimum number of distinct pods that respond.
    #[serde(default)]
    pub pods_at_least: Option<u64>,
    /// The minimum fraction of responses from pods on the client's node.
    #[serde(default)]
    pub near_at_least: Option<Ratio>,
    /// The maximum 99th percentile latency.
    #[serde(default)]
    pub p99_at_most: Option<Duration>,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The end of the window. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// A human-readable description.
    #[serde(default)]
    pub note: String,
    /// The minimum 99th percentile latency, to show that a fault has an effect. It comes last, because stored
    /// scenarios may give the other arguments by position.
    #[serde(default)]
    pub p99_at_least: Option<Duration>,
}

impl Requests {
    /// Whether the latency has a bound.
    pub const fn bounds_latency(&self) -> bool {
        self.p99_at_most.is_some() || self.p99_at_least.is_some()
    }

    /// The name of that bound, for messages.
    pub const fn latency_bound_name(&self) -> &'static str {
        if self.p99_at_most.is_some() { "p99_at_most" } else { "p99_at_least" }
    }
}

impl ExpectationSpec for Requests {
    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if let Some(traffic) = &self.traffic {
            check.traffic(traffic);
        }
        let share = self.availability_at_least.map(|share| u64::from(share.0));
        let time = self.p99_at_most.or(self.p99_at_least).map(|time| time.0.as_nanos());
        let pods = self.pods_at_least.or(self.pods_at_most);
        let near = self.near_at_least.map(|share| u64::from(share.0));
        check.bounds([self.lost_at_most, self.lost_at_least, share, time, pods, near]);
        check.check_request_bounds(self);
        check.window(&self.from, self.until.as_ref().map(|until| (until, false)));
    }

    fn note(&self) -> &str {
        &self.note
    }

    fn begins(&self) -> Duration {
        self.from.value
    }
}
