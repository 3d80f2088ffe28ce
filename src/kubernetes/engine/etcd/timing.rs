//! Settings that accept a duration range: the election timeout and the fsync latency.

use crate::kernel::{DurationDistribution, Span};
use crate::raft::ElectionTimerResetPolicy;
use crate::wire::setting_definition::SettingValue;

/// The Raft tick interval when the election timeout is a [`TimeoutRange`].
pub(super) const FINE_TICK: Span = Span::micros(1);

/// Source: etcd-io/etcd:server/embed/config.go, `maxElectionMs`.
const MAX_ELECTION_TIMEOUT: Span = Span::secs(50);

/// A uniform range of election timeouts, as in the Raft paper.
///
/// The heartbeat interval is half the minimum timeout. Source: Raft paper 9.3.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct TimeoutRange {
    pub(super) shortest: Span,
    pub(super) longest: Span,
}

/// Converts a duration to a whole number of `FINE_TICK` intervals.
pub(super) fn count_fine_ticks(span: Span) -> u32 {
    u32::try_from(span.as_nanos() / FINE_TICK.as_nanos()).unwrap_or(u32::MAX)
}

/// Parses an ascending range such as `150ms..300ms`.
fn parse_range(text: &str) -> Option<(Span, Span)> {
    let (low, high) = text.split_once("..")?;
    let (low, high) = (low.trim().parse().ok()?, high.trim().parse().ok()?);
    (low <= high).then_some((low, high))
}

impl SettingValue for Option<TimeoutRange> {
    const EXPECTED: &'static str =
        "none, or a range such as 150ms..300ms, the shorter first, both from 2ms to 50s";

    fn read(text: &str) -> Option<Self> {
        if text == "none" {
            return Some(None);
        }
        let (shortest, longest) = parse_range(text)?;
        let fits = shortest >= Span::millis(2) && longest <= MAX_ELECTION_TIMEOUT;
        fits.then_some(Some(TimeoutRange { shortest, longest }))
    }

    fn write(&self) -> String {
        self.map_or_else(
            || "none".to_owned(),
            |range| format!("{}..{}", range.shortest, range.longest),
        )
    }
}

impl SettingValue for ElectionTimerResetPolicy {
    const EXPECTED: &'static str =
        "etcd (every new term restarts the timer) or paper (it does not)";

    fn read(text: &str) -> Option<Self> {
        [ElectionTimerResetPolicy::Etcd, ElectionTimerResetPolicy::Paper]
            .into_iter()
            .find(|timer| timer.write() == text)
    }

    fn write(&self) -> String {
        if *self == ElectionTimerResetPolicy::Paper { "paper" } else { "etcd" }.to_owned()
    }
}

impl SettingValue for DurationDistribution {
    const EXPECTED: &'static str = "up to 1m: a duration (3ms), a range (1ms..6ms), or a median and a spread from 100% to 1000% (3ms~150%)";

    fn read(text: &str) -> Option<Self> {
        let dist = if let Some((low, high)) = parse_range(text) {
            (high <= Span::mins(1)).then_some(DurationDistribution::Uniform { low, high })?
        } else if let Some((median, spread)) = text.split_once('~') {
            let spread = spread.strip_suffix('%')?.parse().ok();
            let spread_percent = spread.filter(|percent| (100..=1000).contains(percent))?;
            DurationDistribution::LogNormal { median: median.parse().ok()?, spread_percent }
        } else {
            DurationDistribution::Constant(text.parse().ok()?)
        };
        (dist.median() <= Span::mins(1)).then_some(dist)
    }

    fn write(&self) -> String {
        match *self {
            DurationDistribution::Constant(_) | DurationDistribution::Exponential { .. } => {
                self.median().to_string()
            }
            DurationDistribution::Uniform { low, high } => format!("{low}..{high}"),
            DurationDistribution::LogNormal { median, spread_percent } => {
                format!("{median}~{spread_percent}%")
            }
        }
    }
}
