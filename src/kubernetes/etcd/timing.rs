//! The election timeout as a range of durations.

use crate::kernel::Span;
use crate::wire::setting_values::{OptionalSettingValue, parse_range};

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

impl OptionalSettingValue for TimeoutRange {
    const EXPECTED: &'static str =
        "none, or a range such as 150ms..300ms, the shorter first, both from 2ms to 50s";

    fn read(text: &str) -> Option<Self> {
        let (shortest, longest) = parse_range(text)?;
        let fits = shortest >= Span::millis(2) && longest <= MAX_ELECTION_TIMEOUT;
        fits.then_some(TimeoutRange { shortest, longest })
    }

    fn write(&self) -> String {
        format!("{}..{}", self.shortest, self.longest)
    }
}
