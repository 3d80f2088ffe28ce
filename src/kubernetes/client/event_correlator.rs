//! The Event correlator: aggregates similar Events, counts identical ones, and rate-limits per
//! object.
//!
//! The three steps and their order follow client-go. Each uses a bounded LRU cache.
//! Source: kubernetes/client-go:tools/record/events_cache.go.

use crate::api::{EventType, Kind, ObjectReference, Str};
use crate::kernel::{Digest, SharedList, SimTime, Span};

use super::event_recorder::EventDetails;
use super::lru::Lru;
use super::ratelimit::TokenBucket;
use super::recent_texts::StringInterner;

const COMBINED_PREFIX: &str = "(combined from similar events): ";

/// Events with the same reason are aggregated once they have this many distinct messages.
pub(super) const AGGREGATE_THRESHOLD: usize = 10;

/// The settings for Event aggregation and rate limiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CorrelateConfig {
    /// The size of each LRU cache. Default: 4096 (`maxLruCacheEntries`).
    pub entries_max: usize,
    /// Aggregation resets after this long without a similar Event. Default: 600 s
    /// (`defaultAggregateIntervalInSeconds`).
    pub similar_within: Span,
    /// The burst of Events allowed per object. Default: 25 (`defaultSpamBurst`).
    pub burst: u32,
    /// The interval between Events per object after the burst. Default: 300 s (`defaultSpamQPS`).
    pub refill: Span,
}

impl Default for CorrelateConfig {
    fn default() -> Self {
        CorrelateConfig {
            entries_max: 4096,
            similar_within: Span::secs(600),
            burst: 25,
            refill: Span::secs(300),
        }
    }
}

/// The hashes of recent messages with the same object and reason.
#[derive(Clone, Debug, Default)]
struct AggregateRecord {
    last: SimTime,
    first_message: Option<u32>,
    /// Additional message hashes. Usually empty.
    more_messages: SharedList<u32>,
}

#[derive(Clone, Debug, Default)]
struct SeenEvent {
    count: i32,
    first: SimTime,
    name: Str,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CorrelationResult {
    /// The Event message. An aggregated Event has a prefix added to its message.
    pub(super) message: Str,
    /// The number of occurrences, including this one.
    pub(super) count: i32,
    /// The time of the first occurrence.
    pub(super) first: SimTime,
    /// The name of the existing Event object, or `None` if it is new.
    pub(super) name: Option<Str>,
    /// The cache key to pass to `set_event_name`.
    pub(super) key: u64,
}

/// The correlation caches of an event recorder.
#[derive(Clone, Debug)]
pub(super) struct Correlator {
    config: CorrelateConfig,
    similar: Lru<AggregateRecord>,
    seen: Lru<SeenEvent>,
    rate_limits: Lru<Option<TokenBucket>>,
    /// Interns message strings, because etcd keeps Events for an hour and most are identical.
    pub(super) texts: StringInterner,
}

impl Correlator {
    pub(super) fn new(config: CorrelateConfig) -> Self {
        let max = config.entries_max;
        Correlator {
            config,
            similar: Lru::new(max),
            seen: Lru::new(max),
            rate_limits: Lru::new(max),
            texts: StringInterner::default(),
        }
    }

    /// Aggregates and counts an Event. Returns `None` if the object's rate limit drops it.
    pub(super) fn correlate(
        &mut self,
        involved: &ObjectReference,
        event: &EventDetails,
        now: SimTime,
    ) -> Option<CorrelationResult> {
        let mut digest = object_digest(involved);
        // Added Events (see `wire::additions`) have their own counts and rate limits, so that they cannot
        // cause another Event to be dropped.
        if event.is_addition {
            digest.fold(1);
        }
        let object = finish_hash(digest);
        digest.fold(u64::from(event.kind == EventType::Warning));
        digest.fold_str(&event.reason);
        let group = finish_hash(digest);
        digest.fold_str(&event.message);
        let full = finish_hash(digest);
        let combined = self.record_and_check_aggregation(group, full, now);
        let (key, message) = if combined {
            (group, Str::from(format!("{COMBINED_PREFIX}{}", event.message)))
        } else {
            (full, event.message.clone())
        };
        let seen = self.seen.get_or_insert_default(key);
        seen.count += 1;
        if seen.count == 1 {
            seen.first = now;
        }
        let (count, first) = (seen.count, seen.first);
        // If the rate limiter dropped the first occurrence, the Event was counted but no Event object exists
        // yet.
        let name = Some(seen.name.clone()).filter(|name| !name.is_empty());
        let bucket = self.rate_limits.get_or_insert_default(object);
        let (refill, burst) = (self.config.refill, self.config.burst);
        let bucket = bucket.get_or_insert_with(|| TokenBucket::every(refill, burst));
        bucket.try_take(now).then_some(CorrelationResult { message, count, first, name, key })
    }

    /// Stores the name of a newly created Event object.
    pub(super) fn set_event_name(&mut self, key: u64, name: Str) {
        self.seen.get_or_insert_default(key).name = name;
    }

    pub(super) fn clear(&mut self) {
        self.similar.clear();
        self.seen.clear();
        self.rate_limits.clear();
    }

    /// Records a message and returns whether its group is large enough to aggregate.
    fn record_and_check_aggregation(&mut self, group: u64, full: u64, now: SimTime) -> bool {
        let similar = self.similar.get_or_insert_default(group);
        if now.since(similar.last) > self.config.similar_within {
            *similar = AggregateRecord::default();
        }
        similar.last = now;
        let message = u32::try_from(full >> 32).expect("half a u64 fits in u32");
        let first = *similar.first_message.get_or_insert(message);
        if first == message || similar.more_messages.contains(&message) {
            return false;
        }
        if similar.more_messages.len() + 2 < AGGREGATE_THRESHOLD {
            similar.more_messages.push(message);
            return false;
        }
        true
    }
}

/// Finalizes the hash so that the last input affects all of its bits, which makes it suitable as a cache key.
fn finish_hash(mut digest: Digest) -> u64 {
    digest.fold(1);
    digest.fold(2);
    digest.value()
}

fn object_digest(involved: &ObjectReference) -> Digest {
    let mut digest = Digest::default();
    digest.fold(involved.uid.bits());
    digest.fold(Kind::index(involved.kind) as u64);
    digest.fold_str(&involved.namespace);
    digest.fold_str(&involved.name);
    digest
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_object_reference() -> ObjectReference {
        ObjectReference { name: "web".into(), ..ObjectReference::default() }
    }

    fn correlator_without_rate_limit() -> Correlator {
        Correlator::new(CorrelateConfig { burst: 1000, ..CorrelateConfig::default() })
    }

    #[test]
    fn identical_events_increment_the_count_of_one_event_object() {
        let mut correlator = correlator_without_rate_limit();
        let event = EventDetails::warning("BackOff", "again");
        let first = correlator
            .correlate(&sample_object_reference(), &event, SimTime::from_secs(1))
            .unwrap();
        assert_eq!((first.count, first.name.clone()), (1, None));
        correlator.set_event_name(first.key, "web.1".into());
        let second = correlator
            .correlate(&sample_object_reference(), &event, SimTime::from_secs(9))
            .unwrap();
        assert_eq!((second.count, second.name), (2, Some("web.1".into())));
        assert_eq!(second.first, SimTime::from_secs(1));
    }

    #[test]
    fn similar_events_are_aggregated_from_the_tenth_message() {
        let mut correlator = correlator_without_rate_limit();
        let mut record = |n: u32, at| {
            let event = EventDetails::normal("Pulled", format!("image {n}"));
            correlator
                .correlate(&sample_object_reference(), &event, SimTime::from_secs(at))
                .unwrap()
        };
        for n in 0..9 {
            assert_eq!(record(n, 1).message, format!("image {n}"));
        }
        let tenth = record(9, 2);
        assert_eq!(tenth.message, "(combined from similar events): image 9");
        assert_eq!((record(10, 3).count, record(11, 4).count), (2, 3));
        assert_eq!(record(12, 4 + 601).message, "image 12", "ten quiet minutes start afresh");
    }

    #[test]
    fn events_are_limited_to_a_burst_then_one_per_five_minutes() {
        let mut correlator = Correlator::new(CorrelateConfig::default());
        let event = EventDetails::warning("Unhealthy", "probe failed");
        let mut record = |at| {
            correlator
                .correlate(&sample_object_reference(), &event, SimTime::from_secs(at))
                .is_some()
        };
        assert_eq!((0..100).filter(|_| record(1)).count(), 25);
        assert!(!record(300));
        assert!(record(301));
        assert!(!record(302));
    }
}
