//! Evaluates the `requests` expectation by comparing counters at the start and end of its window.

use crate::api::Str;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::{LatencyHistogram, Observation};
use crate::scenario::expect::requests::Requests;

/// The request counters of one client, or of all, at one moment.
#[derive(Clone, Debug, Default)]
pub(super) struct RequestCounters {
    served: u64,
    lost: u64,
    /// The number of requests served by a pod on the client's own node.
    node_local: u64,
    latencies: OrderedMap<Str, LatencyHistogram>,
}

impl RequestCounters {
    pub(super) fn capture(spec: &Requests, observation: &Observation) -> RequestCounters {
        let client = client_name(spec);
        let (served, lost) = observation.metrics.requests_of(client);
        let clients = observation.metrics.clients.iter();
        let selected =
            clients.filter(|(name, _)| client.is_none_or(|client| client == name.as_str()));
        let latencies = selected.map(|(name, counts)| (name.clone(), counts.latency.clone()));
        RequestCounters {
            served,
            lost,
            node_local: observation.metrics.near_of(client),
            latencies: latencies.collect(),
        }
    }

    /// Returns the highest 99th percentile latency among all clients since the `before` snapshot.
    fn p99_since(&self, before: &RequestCounters) -> Option<Span> {
        let p99 = |(name, latency): (&Str, &LatencyHistogram)| match before.latencies.get(name) {
            Some(earlier) => latency.since(earlier).percentile(99),
            None => latency.percentile(99),
        };
        self.latencies.iter().filter_map(p99).max()
    }
}

fn client_name(spec: &Requests) -> Option<&str> {
    spec.traffic.as_ref().map(|name| name.value.as_str())
}

/// Describes the requests since `start` if they violate a bound.
pub(super) fn describe_violation(
    spec: &Requests,
    (start, before): (SimTime, &RequestCounters),
    observation: &Observation,
) -> Option<String> {
    let after = RequestCounters::capture(spec, observation);
    let (served, lost) = (after.served - before.served, after.lost - before.lost);
    let (near, p99) = (after.node_local - before.node_local, after.p99_since(before));
    let pods = observation.metrics.pods_since(client_name(spec), start);
    let share_of = |part: u64, all: u64| (part * 1_000_000).checked_div(all);
    // Availability is undefined if there are no requests, and latency is undefined if there are no
    // responses. A check on an undefined value fails.
    let share = share_of(served, served + lost);
    let holds = spec.lost_at_most.is_none_or(|max| lost <= max)
        && spec.lost_at_least.is_none_or(|min| lost >= min)
        && spec.availability_at_least.is_none_or(|min| share >= Some(u64::from(min.0)))
        && spec.pods_at_most.is_none_or(|max| pods <= max)
        && spec.pods_at_least.is_none_or(|min| pods >= min)
        && spec.near_at_least.is_none_or(|min| {
            share_of(near, served).is_some_and(|share| share >= u64::from(min.0))
        })
        && spec.p99_at_most.is_none_or(|max| p99.is_some_and(|p99| p99 <= max.0));
    if holds {
        return None;
    }
    let p99 = p99.map_or("-".into(), |span| span.to_string());
    let mut text = format!("served {served}, lost {lost}, p99 {p99}");
    if spec.pods_at_most.or(spec.pods_at_least).is_some() {
        text.push_str(&format!(", pods {pods}"));
    }
    if spec.near_at_least.is_some() {
        text.push_str(&format!(", near {near}"));
    }
    Some(text)
}
