//! A histogram of durations.

use crate::kernel::{OrderedMap, Span};

/// A histogram with four buckets for each doubling. From 4 µs up, a percentile is never too low and
/// at most 25 % too high.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Latency {
    buckets: OrderedMap<u32, u64>,
    count: u64,
    longest: Span,
}

impl Latency {
    /// Counts one duration.
    pub fn add(&mut self, span: Span) {
        *self.buckets.entry(bucket(span)).or_default() += 1;
        self.count += 1;
        self.longest = self.longest.max(span);
    }

    /// How many durations were counted.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The durations that were counted since this histogram was `earlier`.
    #[doc(hidden)]
    #[must_use]
    pub fn since(&self, earlier: &Latency) -> Latency {
        let before = |bucket| earlier.buckets.get(bucket).copied().unwrap_or(0);
        let buckets = self.buckets.iter().map(|(bucket, count)| (*bucket, count - before(bucket)));
        Latency { buckets: buckets.collect(), count: self.count - earlier.count, ..*self }
    }

    /// The duration that `percent` of all stay below (or at), to the bucket's upper end.
    #[must_use]
    pub fn percentile(&self, percent: u64) -> Option<Span> {
        let wanted = (self.count * percent).div_ceil(100).max(1);
        let mut seen = 0;
        for (bucket, count) in &self.buckets {
            seen += count;
            if seen >= wanted {
                return Some(upper_end(*bucket).min(self.longest));
            }
        }
        None
    }
}

/// Four buckets for each doubling, in microseconds.
fn bucket(span: Span) -> u32 {
    let micros = (span.as_nanos() / 1_000).max(1);
    let doublings = 63 - micros.leading_zeros();
    let quarter = if doublings >= 2 { micros >> (doublings - 2) & 3 } else { 0 };
    doublings * 4 + u32::try_from(quarter).unwrap_or(0)
}

fn upper_end(bucket: u32) -> Span {
    let (doublings, quarter) = (bucket / 4, u64::from(bucket % 4));
    Span::micros(((5 + quarter) << doublings) / 4)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_near_the_truth() {
        let mut latency = Latency::default();
        for millis in 1..=1000 {
            latency.add(Span::millis(millis));
        }
        for percent in [50, 90, 99] {
            let got = latency.percentile(percent).map_or(0, Span::as_millis);
            let want = percent * 10;
            assert!(got >= want && got * 100 <= want * 125, "p{percent}: {got} for {want}");
        }
        assert_eq!(Latency::default().percentile(50), None);
    }

    #[test]
    fn the_error_reaches_25_percent_at_a_power_of_two() {
        let mut latency = Latency::default();
        latency.add(Span::micros(1024));
        latency.add(Span::secs(1));
        assert_eq!(latency.percentile(50), Some(Span::micros(1280)));
    }
}
