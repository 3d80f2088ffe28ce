//! A token bucket rate limiter with QPS and burst.

use crate::kernel::{SimTime, Span};

const SECOND_NS: u64 = 1_000_000_000;

/// A token bucket stored as a single timestamp (the generic cell rate algorithm).
///
/// The bucket starts full. It stores the time at which it will be full again, and each token taken adds one
/// interval. This needs no timer or fractions: the interval is rounded down once to whole nanoseconds.
/// Source: golang.org/x/time/rate `Limiter`; kubernetes/client-go:util/flowcontrol/throttle.go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TokenBucket {
    /// The time to refill one token. Zero means no limit.
    interval: Span,
    /// The burst size, expressed as refill time.
    tolerance: Span,
    /// When the bucket is full again.
    full_at: SimTime,
}

impl TokenBucket {
    /// Creates a bucket with this rate and burst size. A `qps` of 0 means no limit.
    pub fn new(qps: u32, burst: u32) -> Self {
        let interval = Span::nanos(SECOND_NS.checked_div(u64::from(qps)).unwrap_or(0));
        TokenBucket::every(interval, burst)
    }

    /// Creates a bucket that refills one token per `interval` and holds `burst` tokens (at least one).
    pub fn every(interval: Span, burst: u32) -> Self {
        let tolerance = interval * u64::from(burst.max(1));
        TokenBucket { interval, tolerance, full_at: SimTime::ZERO }
    }

    /// Takes a token if there is one.
    pub fn try_take(&mut self, now: SimTime) -> bool {
        let free = self.wait(now).is_zero();
        if free {
            self.reserve(now);
        }
        free
    }

    /// Reserves a token and returns the delay until it may be used.
    pub fn reserve(&mut self, now: SimTime) -> Span {
        let wait = self.wait(now);
        self.full_at = self.full_at.max(now) + self.interval;
        wait
    }

    /// The time until a token is available.
    pub fn wait(&self, now: SimTime) -> Span {
        let after = self.full_at.max(now) + self.interval;
        after.since(now) - self.tolerance
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_bucket_allows_a_burst_then_limits_to_the_rate() {
        let mut bucket = TokenBucket::new(10, 3);
        let now = SimTime::from_secs(7);
        assert_eq!((0..5).filter(|_| bucket.try_take(now)).count(), 3);
        assert_eq!(bucket.wait(now), Span::millis(100));
        assert!(!bucket.try_take(now + Span::millis(99)));
        assert!(bucket.try_take(now + Span::millis(100)));
    }

    #[test]
    fn reservations_queue_up_one_interval_apart() {
        let mut bucket = TokenBucket::new(10, 2);
        let waits: Vec<u64> = (0..5).map(|_| bucket.reserve(SimTime::ZERO).as_millis()).collect();
        assert_eq!(waits, [0, 0, 100, 200, 300]);
    }

    #[test]
    fn token_bucket_refill_is_capped_at_burst_size() {
        let mut bucket = TokenBucket::new(100, 4);
        let later = SimTime::from_secs(1000);
        assert_eq!((0..9).filter(|_| bucket.try_take(later)).count(), 4);
    }

    #[test]
    fn zero_qps_means_no_limit() {
        let mut bucket = TokenBucket::new(0, 0);
        assert!((0..1000).all(|_| bucket.try_take(SimTime::ZERO)));
    }
}
