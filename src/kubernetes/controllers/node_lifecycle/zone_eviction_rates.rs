//! Zone states and the per-zone rate limits of node evictions.
//!
//! When many nodes in a zone stop responding at once, the network is the likely cause, and evicting their
//! pods would make things worse. So evictions slow down in a partially disrupted zone and stop when all zones
//! are down.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
//! `ComputeZoneState` `handleDisruption`, scheduler/rate_limited_queue.go.

use std::collections::VecDeque;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::{LABEL_REGION, LABEL_ZONE};
use crate::api::{Node, Str};
use crate::kernel::{OrderedMap, SimTime, Span};

use super::config::Config;

/// Nodes with this label are ignored when computing a zone's state.
/// Source: kubernetes/api:core/v1/well_known_labels.go `LabelNodeExcludeDisruption`.
pub const LABEL_EXCLUDE_DISRUPTION: Str = arcstr::literal!("node.kubernetes.io/exclude-disruption");

/// A node's region and zone labels, empty if unset.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeZone {
    pub region: Str,
    pub zone: Str,
}

impl NodeZone {
    /// Reads the zone from the node's labels.
    pub fn of(node: &Node) -> NodeZone {
        let label = |key: &Str| node.metadata.labels.get(key).cloned().unwrap_or_default();
        NodeZone { region: label(&LABEL_REGION), zone: label(&LABEL_ZONE) }
    }
}

/// The health of a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ZoneState {
    /// Not computed yet.
    Initial,
    /// Most nodes are ready.
    Normal,
    /// Many nodes are not ready.
    PartialDisruption,
    /// No node is ready.
    FullDisruption,
}

/// The numbers of ready and unready nodes in a zone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadyCounts {
    pub ready: u32,
    pub not_ready: u32,
}

impl ReadyCounts {
    /// Counts a node as ready or unready, based on the status of its Ready condition.
    pub fn add(&mut self, ready: Option<ConditionStatus>) {
        if ready == Some(ConditionStatus::True) {
            self.ready += 1;
        } else {
            self.not_ready += 1;
        }
    }

    fn total(self) -> u32 {
        self.ready + self.not_ready
    }

    /// Computes the state of the zone from its numbers of ready and unready nodes.
    pub fn state(self, config: &Config) -> ZoneState {
        let share = f64::from(self.not_ready) / f64::from(self.total().max(1));
        if self.ready == 0 && self.not_ready > 0 {
            ZoneState::FullDisruption
        } else if self.not_ready > 2 && share >= config.unhealthy_zone_threshold {
            ZoneState::PartialDisruption
        } else {
            ZoneState::Normal
        }
    }
}

/// A transition into or out of the state in which all zones are down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DisruptionChange {
    None,
    /// All zones went down: stop evictions and remove the NoExecute taints.
    AllDown,
    /// At least one zone recovered: restart every node's grace period.
    Recovered,
}

/// The state and taint queue of every zone.
#[derive(Clone, Debug, Default)]
pub struct ZoneTracker {
    states: OrderedMap<NodeZone, ZoneState>,
    queues: OrderedMap<NodeZone, TaintQueue>,
}

impl ZoneTracker {
    /// Makes sure that the zone has a queue.
    pub fn ensure(&mut self, zone: &NodeZone, config: &Config) {
        if !self.queues.contains_key(zone) {
            self.queues.insert(zone.clone(), TaintQueue::new(config.eviction_rate));
        }
    }

    /// Whether any zone's taint queue tracks a node, either still waiting or already processed.
    pub(super) fn tracks_nodes(&self) -> bool {
        self.queues.values().any(|queue| !queue.is_queued.is_empty())
    }

    /// The zone's queue of nodes awaiting a NoExecute taint.
    pub fn queue(&mut self, zone: &NodeZone) -> Option<&mut TaintQueue> {
        self.queues.get_mut(zone)
    }

    /// The last computed state of a zone.
    pub fn state(&self, zone: &NodeZone) -> ZoneState {
        self.states.get(zone).copied().unwrap_or(ZoneState::Initial)
    }

    /// The states of all zones.
    pub fn states(&self) -> impl Iterator<Item = (&NodeZone, ZoneState)> {
        self.states.iter().map(|(zone, state)| (zone, *state))
    }

    /// Recomputes the zone states and eviction rates.
    pub fn update_states(
        &mut self,
        counts: &OrderedMap<NodeZone, ReadyCounts>,
        config: &Config,
        now: SimTime,
    ) -> DisruptionChange {
        self.states.retain(|zone, _| counts.contains_key(zone));
        for zone in counts.keys() {
            self.states.entry(zone.clone()).or_insert(ZoneState::Initial);
        }
        let down = ZoneState::FullDisruption;
        let all_were_down = self.states.values().all(|state| *state == down);
        let all_are_down = counts.values().all(|count| count.state(config) == down);
        match (all_were_down, all_are_down) {
            (true, true) => DisruptionChange::None,
            (false, true) => {
                for (zone, state) in &mut self.states {
                    *state = down;
                    if let Some(queue) = self.queues.get_mut(zone) {
                        queue.set_rate(0.0, now);
                    }
                }
                DisruptionChange::AllDown
            }
            (were_down, false) => {
                for (zone, state) in &mut self.states {
                    let count = counts.get(zone).copied().unwrap_or_default();
                    let new = count.state(config);
                    if (were_down || *state != new)
                        && let Some(queue) = self.queues.get_mut(zone)
                    {
                        queue.set_rate(eviction_rate(new, count, config), now);
                    }
                    *state = new;
                }
                if were_down { DisruptionChange::Recovered } else { DisruptionChange::None }
            }
        }
    }
}

/// A zone's eviction rate in nodes per second.
fn eviction_rate(state: ZoneState, count: ReadyCounts, config: &Config) -> f64 {
    match state {
        ZoneState::Initial | ZoneState::Normal | ZoneState::FullDisruption => config.eviction_rate,
        ZoneState::PartialDisruption if count.total() > config.large_cluster_size_threshold => {
            config.secondary_eviction_rate
        }
        ZoneState::PartialDisruption => 0.0,
    }
}

/// A zone's rate-limited queue of nodes awaiting a NoExecute taint. A processed node is not queued again
/// until it has been ready in between.
///
/// The rate limiter is a token bucket with a burst of 1, like upstream's `EvictionRateLimiterBurst`.
#[derive(Clone, Debug)]
pub struct TaintQueue {
    waiting: VecDeque<Str>,
    /// Whether each node is still queued. The value is `false` once the node has been processed.
    is_queued: OrderedMap<Str, bool>,
    rate: f64,
    /// When the next token is available.
    token_at: SimTime,
}

/// The result of requesting a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenResult {
    /// A token was consumed.
    Taken,
    /// A token is available after this delay.
    In(Span),
    /// No token will become available, because the eviction rate is zero.
    Never,
}

impl TaintQueue {
    /// Creates a queue limited to `rate` nodes per second.
    pub fn new(rate: f64) -> Self {
        TaintQueue {
            waiting: VecDeque::new(),
            is_queued: OrderedMap::new(),
            rate,
            token_at: SimTime::ZERO,
        }
    }

    /// Adds a node to the queue. Returns `false` if the node was already added.
    pub fn add(&mut self, node: &Str) -> bool {
        let new = !self.is_queued.contains_key(node);
        if new {
            self.is_queued.insert(node.clone(), true);
            self.waiting.push_back(node.clone());
        }
        new
    }

    /// Allows a node to be queued again if it was processed but still has no taint.
    pub fn lacks_taint(&mut self, node: &Str) {
        if self.is_queued.get(node) == Some(&false) {
            self.is_queued.remove(node);
        }
    }

    /// Removes a node that recovered or was deleted.
    pub fn remove(&mut self, node: &Str) {
        if self.is_queued.remove(node) == Some(true) {
            self.waiting.retain(|waiting| waiting != node);
        }
    }

    /// The next node to taint.
    pub fn head(&self) -> Option<&Str> {
        self.waiting.front()
    }

    /// Marks the first node as processed.
    pub fn done(&mut self) {
        if let Some(node) = self.waiting.pop_front() {
            self.is_queued.insert(node, false);
        }
    }

    /// Requeues a node after tainting it failed.
    pub fn again(&mut self, node: Str) {
        if let Some(waits) = self.is_queued.get_mut(&node)
            && !std::mem::replace(waits, true)
        {
            self.waiting.push_back(node);
        }
    }

    /// Takes a token, if there is one.
    pub fn take(&mut self, now: SimTime) -> TokenResult {
        let Some(interval) = token_interval(self.rate) else { return TokenResult::Never };
        if self.token_at > now {
            return TokenResult::In(self.token_at.since(now));
        }
        self.token_at = now + interval;
        TokenResult::Taken
    }

    /// Changes the rate. If the old bucket was empty, the new one starts empty.
    fn set_rate(&mut self, rate: f64, now: SimTime) {
        if rate.to_bits() == self.rate.to_bits() {
            return;
        }
        let empty = token_interval(self.rate).is_none() || self.token_at > now;
        self.rate = rate;
        self.token_at =
            token_interval(rate).filter(|_| empty).map_or(now, |interval| now + interval);
    }
}

/// The time between tokens, or `None` for a rate of zero.
#[expect(clippy::cast_possible_truncation, reason = "truncation is intended")]
#[expect(clippy::cast_sign_loss, reason = "non-positive rates are handled earlier")]
fn token_interval(rate: f64) -> Option<Span> {
    (rate > 0.0).then(|| Span::nanos((1e9 / rate) as u64))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn time_at_secs(secs: u64) -> SimTime {
        SimTime::from_secs(secs)
    }

    fn ready_counts_by_zone(zones: &[(&str, u32, u32)]) -> OrderedMap<NodeZone, ReadyCounts> {
        let zone = |name: &str| NodeZone { region: "r".into(), zone: name.into() };
        let count = |ready, not_ready| ReadyCounts { ready, not_ready };
        zones
            .iter()
            .map(|(name, ready, not_ready)| (zone(name), count(*ready, *not_ready)))
            .collect()
    }

    fn tracker_with_two_zones() -> (ZoneTracker, Config) {
        let (mut zones, config) = (ZoneTracker::default(), Config::default());
        for zone in ready_counts_by_zone(&[("a", 1, 0), ("b", 1, 0)]).keys() {
            zones.ensure(zone, &config);
        }
        (zones, config)
    }

    fn zone_eviction_rate(zones: &mut ZoneTracker, name: &str) -> f64 {
        let zone = NodeZone { region: "r".into(), zone: name.into() };
        zones.queue(&zone).map_or(-1.0, |queue| queue.rate)
    }

    #[test]
    fn partial_disruption_needs_at_least_three_unready_nodes() {
        let config = Config::default();
        assert_eq!(ReadyCounts { ready: 1, not_ready: 2 }.state(&config), ZoneState::Normal);
        assert_eq!(
            ReadyCounts { ready: 2, not_ready: 3 }.state(&config),
            ZoneState::PartialDisruption
        );
        assert_eq!(
            ReadyCounts { ready: 0, not_ready: 1 }.state(&config),
            ZoneState::FullDisruption
        );
        assert_eq!(
            ReadyCounts { ready: 9, not_ready: 11 }.state(&config),
            ZoneState::PartialDisruption
        );
        assert_eq!(ReadyCounts { ready: 10, not_ready: 11 }.state(&config), ZoneState::Normal);
    }

    #[test]
    fn partial_disruption_stops_evictions_in_small_zones_and_slows_large_ones() {
        let (mut zones, config) = tracker_with_two_zones();
        zones.update_states(
            &ready_counts_by_zone(&[("a", 1, 4), ("b", 10, 41)]),
            &config,
            time_at_secs(0),
        );
        assert_eq!(zone_eviction_rate(&mut zones, "a"), 0.0);
        assert_eq!(zone_eviction_rate(&mut zones, "b"), 0.01);
        zones.update_states(
            &ready_counts_by_zone(&[("a", 0, 5), ("b", 51, 0)]),
            &config,
            time_at_secs(5),
        );
        assert_eq!(zone_eviction_rate(&mut zones, "a"), 0.1, "one zone alone may be down");
        assert_eq!(zone_eviction_rate(&mut zones, "b"), 0.1);
    }

    #[test]
    fn evictions_stop_when_all_zones_are_down() {
        let (mut zones, config) = tracker_with_two_zones();
        let down = ready_counts_by_zone(&[("a", 0, 5), ("b", 0, 5)]);
        assert_eq!(
            zones.update_states(
                &ready_counts_by_zone(&[("a", 5, 0), ("b", 5, 0)]),
                &config,
                time_at_secs(0)
            ),
            DisruptionChange::None
        );
        assert_eq!(zones.update_states(&down, &config, time_at_secs(5)), DisruptionChange::AllDown);
        assert_eq!(zone_eviction_rate(&mut zones, "a"), 0.0);
        assert_eq!(zones.update_states(&down, &config, time_at_secs(10)), DisruptionChange::None);
        let up = ready_counts_by_zone(&[("a", 1, 4), ("b", 0, 5)]);
        assert_eq!(
            zones.update_states(&up, &config, time_at_secs(15)),
            DisruptionChange::Recovered
        );
        assert_eq!(zone_eviction_rate(&mut zones, "b"), 0.1);
    }

    #[test]
    fn taint_queue_allows_one_node_every_ten_seconds() {
        let mut queue = TaintQueue::new(0.1);
        assert!(queue.add(&"n1".into()));
        assert!(!queue.add(&"n1".into()));
        assert_eq!(queue.take(time_at_secs(100)), TokenResult::Taken);
        assert_eq!(queue.take(time_at_secs(103)), TokenResult::In(Span::secs(7)));
        assert_eq!(queue.take(time_at_secs(110)), TokenResult::Taken);
        queue.set_rate(0.0, time_at_secs(111));
        assert_eq!(queue.take(time_at_secs(500)), TokenResult::Never);
        queue.set_rate(0.1, time_at_secs(500));
        assert_eq!(
            queue.take(time_at_secs(500)),
            TokenResult::In(Span::secs(10)),
            "the new bucket is empty"
        );
    }
}
