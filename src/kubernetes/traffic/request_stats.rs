//! A client's statistics: requests served, requests lost by reason, and latencies.

use crate::kernel::Span;
use crate::wire::observer_notes::RequestLossReason;

/// The number of histogram buckets. Latencies are measured in microseconds, with eight buckets per power of
/// two, up to half an hour.
const BUCKETS: usize = 256;
/// Buckets per power of two.
const SUB_BUCKETS: u32 = 8;

/// The cumulative request statistics of one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRequestStats {
    pub sent: u64,
    /// Requests served in time.
    pub served: u64,
    /// Requests to a Service with no endpoints.
    pub no_endpoint: u64,
    /// Requests that were refused.
    pub refused: u64,
    pub timed_out: u64,
    /// Requests with no route, such as an unexposed Service or an unknown name.
    pub no_way: u64,
    latencies: Box<[u32]>,
}

impl Default for ClientRequestStats {
    fn default() -> Self {
        let latencies = vec![0; BUCKETS].into_boxed_slice();
        let (no_endpoint, refused, timed_out, no_way) = (0, 0, 0, 0);
        ClientRequestStats {
            sent: 0,
            served: 0,
            no_endpoint,
            refused,
            timed_out,
            no_way,
            latencies,
        }
    }
}

impl ClientRequestStats {
    pub(super) fn record_success(&mut self, latency: Span) {
        self.served += 1;
        self.latencies[bucket_index(latency)] += 1;
    }

    pub(super) fn record_loss(&mut self, reason: RequestLossReason) {
        match reason {
            RequestLossReason::NoEndpoint | RequestLossReason::Unavailable => self.no_endpoint += 1,
            RequestLossReason::Refused | RequestLossReason::ErrorStatus(_) => self.refused += 1,
            RequestLossReason::TimedOut => self.timed_out += 1,
            RequestLossReason::Closed
            | RequestLossReason::Pending
            | RequestLossReason::NoName
            | RequestLossReason::Leaves
            | RequestLossReason::NoRule
            | RequestLossReason::BadBackend
            | RequestLossReason::NoDns => self.no_way += 1,
        }
    }

    /// The total number of lost requests.
    pub const fn lost(&self) -> u64 {
        self.no_endpoint + self.refused + self.timed_out + self.no_way
    }

    /// The latency at the `permille` quantile, overestimated by at most an eighth. `None` if nothing was
    /// served.
    pub fn latency(&self, permille: u64) -> Option<Span> {
        let rank = (self.served * permille.min(1000)).div_ceil(1000).max(1);
        let mut seen = 0;
        let index = self.latencies.iter().position(|count| {
            seen += u64::from(*count);
            seen >= rank
        });
        index.map(bucket_upper_bound)
    }
}

fn bucket_index(span: Span) -> usize {
    let micros = span.as_nanos() / 1_000;
    if micros < u64::from(SUB_BUCKETS) {
        return usize::try_from(micros).unwrap_or(0);
    }
    // The leading bit selects the row, and the next three bits the column.
    let row = micros.ilog2() - 3;
    let part = (micros >> row) - u64::from(SUB_BUCKETS);
    let index = u64::from((row + 1) * SUB_BUCKETS) + part;
    usize::try_from(index).unwrap_or(BUCKETS).min(BUCKETS - 1)
}

/// The longest duration in a bucket.
fn bucket_upper_bound(bucket: usize) -> Span {
    let (row, part) = (bucket / SUB_BUCKETS as usize, (bucket % SUB_BUCKETS as usize) as u64);
    if row == 0 {
        return Span::micros(part + 1);
    }
    Span::micros((u64::from(SUB_BUCKETS) + part + 1) << (row - 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latency_quantile_is_within_bucket_error_bound() {
        let mut stats = ClientRequestStats::default();
        for millis in 1..=1000 {
            stats.record_success(Span::millis(millis));
        }
        for (permille, millis) in [(500, 500), (990, 990), (1000, 1000)] {
            let got = stats.latency(permille).expect("requests were served");
            let want = Span::millis(millis);
            assert!(got >= want && got <= want + want / 8 + Span::micros(1), "{permille}: {got}");
        }
        assert_eq!(ClientRequestStats::default().latency(500), None);
        assert!(bucket_upper_bound(bucket_index(Span::hours(5))) > Span::mins(30));
    }
}
