//! A histogram of durations.

use crate::kernel::{OrderedMap, Span};

/// A histogram with four buckets per power of two. From 4 µs up, percentiles are overestimated by at most 25
/// % and never underestimated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LatencyHistogram {
    buckets: OrderedMap<u32, u64>,
    count: u64,
    longest: Span,
}

impl LatencyHistogram {
    /// Records one duration.
    pub fn add(&mut self, span: Span) {
        *self.buckets.entry(bucket_index(span)).or_default() += 1;
        self.count += 1;
        self.longest = self.longest.max(span);
    }

    /// The number of recorded durations.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The durations recorded since the snapshot `earlier`.
    #[must_use]
    pub fn since(&self, earlier: &LatencyHistogram) -> LatencyHistogram {
        let before = |bucket| earlier.buckets.get(bucket).copied().unwrap_or(0);
        let buckets = self.buckets.iter().map(|(bucket, count)| (*bucket, count - before(bucket)));
        LatencyHistogram { buckets: buckets.collect(), count: self.count - earlier.count, ..*self }
    }

    /// The given percentile, rounded up to its bucket's upper bound.
    pub fn percentile(&self, percent: u64) -> Option<Span> {
        let rank = (self.count * percent).div_ceil(100).max(1);
        let mut cumulative = 0;
        for (bucket, count) in &self.buckets {
            cumulative += count;
            if cumulative >= rank {
                return Some(bucket_upper_bound(*bucket).min(self.longest));
            }
        }
        None
    }
}

/// Uses four buckets per power of two, in microseconds.
fn bucket_index(span: Span) -> u32 {
    let micros = (span.as_nanos() / 1_000).max(1);
    let doublings = 63 - micros.leading_zeros();
    let quarter = if doublings >= 2 { micros >> (doublings - 2) & 3 } else { 0 };
    doublings * 4 + u32::try_from(quarter).unwrap_or(0)
}

fn bucket_upper_bound(bucket: u32) -> Span {
    let (doublings, quarter) = (bucket / 4, u64::from(bucket % 4));
    Span::micros(((5 + quarter) << doublings) / 4)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_within_one_bucket() {
        let mut latency = LatencyHistogram::default();
        for millis in 1..=1000 {
            latency.add(Span::millis(millis));
        }
        for percent in [50, 90, 99] {
            let actual = latency.percentile(percent).map_or(0, Span::as_millis);
            let expected = percent * 10;
            assert!(
                actual >= expected && actual * 100 <= expected * 125,
                "p{percent}: {actual} for {expected}"
            );
        }
        assert_eq!(LatencyHistogram::default().percentile(50), None);
    }

    #[test]
    fn percentile_returns_upper_bound_of_bucket() {
        let mut latency = LatencyHistogram::default();
        latency.add(Span::micros(1024));
        latency.add(Span::secs(1));
        assert_eq!(latency.percentile(50), Some(Span::micros(1280)));
    }
}
