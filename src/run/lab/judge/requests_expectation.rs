//! The `requests` expectation: the difference between the counters at both ends of its window.

use crate::api::Str;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::{Latency, Observation};
use crate::scenario::expect::requests::Requests;

/// The request counters of one client, or of all, at one moment.
#[derive(Clone, Debug, Default)]
pub(super) struct Counters {
    served: u64,
    lost: u64,
    /// Served by a pod on the client's own node.
    near: u64,
    latencies: OrderedMap<Str, Latency>,
}

impl Counters {
    pub(super) fn of(it: &Requests, seen: &Observation) -> Counters {
        let client = client(it);
        let (served, lost) = seen.metrics.requests_of(client);
        let clients = seen.metrics.clients.iter();
        let meant = clients.filter(|(name, _)| client.is_none_or(|client| client == name.as_str()));
        let latencies = meant.map(|(name, counts)| (name.clone(), counts.latency.clone()));
        Counters {
            served,
            lost,
            near: seen.metrics.near_of(client),
            latencies: latencies.collect(),
        }
    }

    /// The 99th percentile of the slowest client since `before`.
    fn p99_since(&self, before: &Counters) -> Option<Span> {
        let p99 = |(name, latency): (&Str, &Latency)| match before.latencies.get(name) {
            Some(earlier) => latency.since(earlier).percentile(99),
            None => latency.percentile(99),
        };
        self.latencies.iter().filter_map(p99).max()
    }
}

fn client(it: &Requests) -> Option<&str> {
    it.traffic.as_ref().map(|name| name.value.as_str())
}

/// What was seen since the window opened at `start`, if it breaks a bound.
pub(super) fn violation(
    it: &Requests,
    (start, before): (SimTime, &Counters),
    seen: &Observation,
) -> Option<String> {
    let after = Counters::of(it, seen);
    let (served, lost) = (after.served - before.served, after.lost - before.lost);
    let (near, p99) = (after.near - before.near, after.p99_since(before));
    let pods = seen.metrics.pods_since(client(it), start);
    let share_of = |part: u64, all: u64| (part * 1_000_000).checked_div(all);
    // Without a request there is no availability, and without an answer no latency: no bound on them holds.
    let share = share_of(served, served + lost);
    let held = it.lost_at_most.is_none_or(|most| lost <= most)
        && it.lost_at_least.is_none_or(|least| lost >= least)
        && it.availability_at_least.is_none_or(|least| share >= Some(u64::from(least.0)))
        && it.pods_at_most.is_none_or(|most| pods <= most)
        && it.pods_at_least.is_none_or(|least| pods >= least)
        && it.near_at_least.is_none_or(|least| {
            share_of(near, served).is_some_and(|share| share >= u64::from(least.0))
        })
        && it.p99_at_most.is_none_or(|most| p99.is_some_and(|p99| p99 <= most.0));
    if held {
        return None;
    }
    let p99 = p99.map_or("-".into(), |span| span.to_string());
    let mut text = format!("served {served}, lost {lost}, p99 {p99}");
    if it.pods_at_most.or(it.pods_at_least).is_some() {
        text.push_str(&format!(", pods {pods}"));
    }
    if it.near_at_least.is_some() {
        text.push_str(&format!(", near {near}"));
    }
    Some(text)
}
