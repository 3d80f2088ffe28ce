//! Exponential backoff in client-go's two forms.
//!
//! [`BackOff`] is `flowcontrol.Backoff`: a per-key delay that doubles on each failure and resets after twice
//! the maximum delay without one. The kubelet uses it for CrashLoopBackOff and ImagePullBackOff.
//! [`ExponentialBackoff`] is `wait.Backoff`: a series of delays with a factor, cap and jitter, used by
//! reflectors and heartbeats.

use crate::kernel::{OrderedMap, SimTime, Span, Stream};

/// The current delay of one key in a [`BackOff`], and when it was set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BackOffEntry {
    delay: Span,
    last_update: SimTime,
}

/// A per-key backoff whose delay doubles on each failure.
///
/// Source: kubernetes/client-go:util/flowcontrol/backoff.go.
#[derive(Clone, Debug)]
pub struct BackOff<K> {
    initial: Span,
    max: Span,
    entries: OrderedMap<K, BackOffEntry>,
}

impl BackOffEntry {
    /// The current delay.
    pub const fn delay(&self) -> Span {
        self.delay
    }

    /// Records a failure at `now` for an operation that started or ended at `event`.
    ///
    /// The first failure sets the initial delay, and each later one doubles it up to `max`. The delay resets
    /// if `event` is more than twice `max` after the last failure.
    pub fn next(&mut self, (initial, max): (Span, Span), event: SimTime, now: SimTime) {
        let fresh = self.delay.is_zero() || self.is_expired(max, event);
        self.delay = if fresh { initial } else { (self.delay * 2).min(max) };
        self.last_update = now;
    }

    /// Whether more than twice `max` elapsed between the last failure and `event`.
    pub fn is_expired(&self, max: Span, event: SimTime) -> bool {
        event.since(self.last_update) > max * 2
    }

    /// Whether the backoff that started at `event` is still active at `now`.
    pub fn holds(&self, max: Span, event: SimTime, now: SimTime) -> bool {
        !self.delay.is_zero() && !self.is_expired(max, event) && now.since(event) < self.delay
    }
}

impl<K: Ord> BackOff<K> {
    /// Creates a backoff whose delays grow from `initial` to `max`.
    pub const fn new(initial: Span, max: Span) -> Self {
        BackOff { initial, max, entries: OrderedMap::new() }
    }

    /// The current delay for `key`, or zero before the first failure.
    pub fn get(&self, key: &K) -> Span {
        self.entries.get(key).map_or(Span::ZERO, BackOffEntry::delay)
    }

    /// Records a failure of `key` and returns the new delay. See [`BackOffEntry::next`].
    pub fn next(&mut self, key: K, event: SimTime, now: SimTime) -> Span {
        let entry = self.entries.entry(key).or_default();
        entry.next((self.initial, self.max), event, now);
        entry.delay
    }

    /// Whether `key` is still in backoff at `event`, measured from its last failure.
    pub fn is_in_back_off_since_update(&self, key: &K, event: SimTime) -> bool {
        self.entries.get(key).is_some_and(|entry| {
            !entry.is_expired(self.max, event) && event.since(entry.last_update) < entry.delay
        })
    }

    /// Resets the delay of `key`.
    pub fn reset(&mut self, key: &K) {
        self.entries.remove(key);
    }

    /// Removes the keys whose last failure is older than twice the maximum delay.
    pub fn gc(&mut self, now: SimTime) {
        let max = self.max;
        self.entries.retain(|_, entry| !entry.is_expired(max, now));
    }

    /// Whether `key` has a recorded failure.
    pub fn contains(&self, key: &K) -> bool {
        self.entries.contains_key(key)
    }

    pub fn clear(&mut self) {
        self.entries.clear();
    }
}

/// The parameters of an exponential backoff.
///
/// Source: kubernetes/apimachinery:pkg/util/wait/backoff.go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExponentialBackoffConfig {
    /// The first delay.
    pub initial: Span,
    /// The multiplier applied after each delay.
    pub factor: u32,
    /// The longest delay before jitter.
    pub cap: Span,
    /// The maximum jitter, in thousandths of the delay. 1000 can double the delay.
    pub jitter_permille: u32,
    /// The time without a failure after which the delay resets. `None` means never.
    pub reset: Option<Span>,
}

/// Generates exponentially increasing delays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExponentialBackoff {
    config: ExponentialBackoffConfig,
    /// The next delay before jitter.
    delay: Span,
    last: SimTime,
}

impl ExponentialBackoff {
    /// Creates a backoff at its initial delay.
    pub const fn new(config: ExponentialBackoffConfig) -> Self {
        ExponentialBackoff { config, delay: config.initial, last: SimTime::ZERO }
    }

    /// Returns the next delay, with jitter.
    pub fn next(&mut self, now: SimTime, rng: &mut Stream) -> Span {
        if self.config.reset.is_some_and(|reset| now.since(self.last) > reset) {
            self.reset();
        }
        self.last = now;
        let delay = self.delay;
        self.delay = (delay * u64::from(self.config.factor)).min(self.config.cap);
        add_jitter(delay, self.config.jitter_permille, rng)
    }

    /// Resets the delay to its initial value.
    pub fn reset(&mut self) {
        self.delay = self.config.initial;
    }
}

/// Adds a random jitter of up to `permille` thousandths to `span`.
///
/// Source: kubernetes/apimachinery:pkg/util/wait/wait.go `Jitter`.
#[must_use]
pub fn add_jitter(span: Span, permille: u32, rng: &mut Stream) -> Span {
    let max = span.scaled(u64::from(permille), 1000);
    span + Span::nanos(rng.below(max.as_nanos()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::{Purpose, Slot};

    #[test]
    fn backoff_doubles_to_the_cap_and_resets_after_twice_the_cap() {
        let mut back_off = BackOff::new(Span::secs(10), Span::mins(5));
        let mut now = SimTime::ZERO;
        let mut delays = Vec::new();
        for _ in 0..7 {
            delays.push(back_off.next("c", now, now).as_secs());
            now += back_off.get(&"c");
        }
        assert_eq!(delays, [10, 20, 40, 80, 160, 300, 300]);
        let last = now.saturating_sub(Span::secs(300));
        assert!(!back_off.is_in_back_off_since_update(&"c", last + Span::secs(300)));
        assert!(back_off.is_in_back_off_since_update(&"c", last + Span::secs(299)));
        now = last + Span::secs(601);
        assert_eq!(back_off.next("c", now, now), Span::secs(10));
    }

    /// Source: kubernetes/client-go:util/flowcontrol/backoff_test.go `TestSlowBackoff`.
    #[test]
    fn backoff_delays_match_client_go_after_consecutive_failures() {
        let mut back_off = BackOff::new(Span::secs(1), Span::secs(50));
        let delays = (0..10).map(|n| {
            let (now, before) = (SimTime::from_secs(n), back_off.get(&"c").as_secs());
            back_off.next("c", now, now);
            before
        });
        assert_eq!(delays.collect::<Vec<_>>(), [0, 1, 2, 4, 8, 16, 32, 50, 50, 50]);
    }

    #[test]
    fn gc_removes_only_expired_entries() {
        let mut back_off = BackOff::new(Span::secs(1), Span::secs(5));
        back_off.next(1, SimTime::ZERO, SimTime::ZERO);
        back_off.gc(SimTime::from_secs(6));
        assert!(back_off.contains(&1));
        back_off.gc(SimTime::from_secs(11));
        assert!(!back_off.contains(&1));
    }

    #[test]
    fn delays_grow_to_the_cap_and_reset_after_an_idle_period() {
        let mut rng = Stream::new(1, Slot(0), Purpose::named("steps"));
        let config = ExponentialBackoffConfig {
            initial: Span::millis(800),
            factor: 2,
            cap: Span::secs(30),
            jitter_permille: 0,
            reset: Some(Span::mins(2)),
        };
        let mut steps = ExponentialBackoff::new(config);
        let mut next = |at| steps.next(SimTime::from_secs(at), &mut rng).as_millis();
        let delays: Vec<u64> = (0..8).map(|n| next(n * 30)).collect();
        assert_eq!(delays, [800, 1600, 3200, 6400, 12800, 25600, 30000, 30000]);
        assert_eq!(next(210 + 121), 800);
    }

    #[test]
    fn jitter_only_increases_the_delay() {
        let mut rng = Stream::new(1, Slot(0), Purpose::named("jitter"));
        for _ in 0..100 {
            let delay = add_jitter(Span::secs(2), 1200, &mut rng);
            assert!((Span::secs(2)..Span::millis(4400)).contains(&delay));
        }
    }
}
