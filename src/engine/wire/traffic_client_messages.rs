//! Messages to a Service client.

use crate::api::ObjectKey;
use crate::kernel::{Digest, Slot, Span, Ticket};

use super::ingress_routing_table::Led;
use super::network_policy_table::Barred;
use super::observer_notes::RequestLost;

/// The inbox of a client of Services.
#[derive(Clone, Debug)]
pub enum TrafficIn {
    /// The rules of the node named this pod for a request; it is on its way there.
    Routed {
        /// The client's number for the request.
        request: u64,
        /// The pod.
        pod: Box<ObjectKey>,
    },
    /// A request was served.
    Served {
        /// The client's number for the request.
        request: u64,
    },
    /// A request was turned down at once.
    Refused {
        /// The client's number for the request.
        request: u64,
        /// Why.
        why: RequestLost,
        /// The rule of an Ingress that led there.
        led: Option<Box<Led>>,
    },
    /// A network policy dropped the packets of a request. The client is not told in reality, and does
    /// nothing but wait here, too; it remembers the reason for the observers.
    Barred {
        /// The client's number for the request.
        request: u64,
        /// The policy.
        by: Box<Barred>,
    },
    /// The resolver waits for the cluster's DNS, or does so no longer. A request whose time is over
    /// meanwhile counts as lost for want of DNS.
    Resolving {
        /// The client's number for the request.
        request: u64,
        /// The machine of the pod that was asked; none when the answer is there.
        server: Option<Slot>,
    },
    /// An ingress controller has found a rule for a request.
    Led {
        /// The client's number for the request.
        request: u64,
        /// The rule.
        way: Box<Led>,
    },
    /// A node takes connections.
    Healthy {
        /// The Service has the address of a cloud's balancer.
        balanced: bool,
    },
    /// A cloud takes a node's machine back soon: its balancer sends nobody there any more. Or it stays
    /// after all.
    Leaves {
        /// The machine.
        machine: Slot,
        /// Whether it goes.
        leaves: bool,
    },
    /// From outside: call this often from now on.
    SetRate(Box<RateCurve>),
    /// A timer of the client's own.
    Timer(TrafficTimer),
}

/// What a client of Services reminds itself of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrafficTimer {
    /// The next request is due.
    Arrival(Ticket),
    /// The oldest requests have waited long enough.
    Timeout(Ticket),
    /// The balancer before the nodes asks how they are.
    CheckHealth(Ticket),
}

/// How often a Service is called, over time; straight lines between points.
///
/// Before the first point its rate holds, after the last one the last rate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RateCurve {
    /// `(time since the curve began, rate)`, sorted by time; rates in thousandths of a request
    /// per second.
    pub points: Vec<(Span, u64)>,
    /// The curve begins again after so long (a day).
    pub repeats_every: Option<Span>,
    /// Whether requests come at even distances; otherwise they come independently of each other
    /// (exponential distances), as requests of many people do.
    pub even: bool,
}

impl RateCurve {
    /// The same rate for ever [thousandths of a request per second].
    #[must_use]
    pub fn constant(milli_per_second: u64) -> Self {
        RateCurve { points: vec![(Span::ZERO, milli_per_second)], ..Default::default() }
    }

    /// The same, silent before `start` and from `until` on.
    ///
    /// Simplified: a curve that repeats itself has no end.
    #[must_use]
    pub fn between(&self, start: Span, until: Option<Span>) -> Self {
        let mut points = Vec::with_capacity(self.points.len() + 3);
        if !start.is_zero() {
            points.extend([(Span::ZERO, 0), (start.saturating_sub(Span::nanos(1)), 0)]);
        }
        let end = until.filter(|_| self.repeats_every.is_none());
        let moved = self.points.iter().map(|(at, rate)| (start + *at, *rate));
        points.extend(moved.filter(|(at, _)| end.is_none_or(|end| *at < end)));
        if let Some(end) = end {
            let last = end.saturating_sub(Span::nanos(1));
            points.push((last, self.at(last.saturating_sub(start))));
            points.push((end, 0));
        }
        RateCurve { points, ..self.clone() }
    }

    /// The rate `since` the beginning [thousandths of a request per second].
    #[must_use]
    pub fn at(&self, since: Span) -> u64 {
        let since = match self.repeats_every {
            Some(period) if !period.is_zero() => Span::nanos(since.as_nanos() % period.as_nanos()),
            Some(_) | None => since,
        };
        let next = self.points.partition_point(|(at, _)| *at <= since);
        let (before, after) = (next.checked_sub(1), self.points.get(next));
        match (before.and_then(|place| self.points.get(place)), after) {
            (Some(&(from, low)), Some(&(to, high))) => {
                let (passed, whole) =
                    (since.as_nanos() - from.as_nanos(), to.as_nanos() - from.as_nanos());
                interpolate(low, high, passed, whole)
            }
            (Some(&(_, rate)), None) | (None, Some(&(_, rate))) => rate,
            (None, None) => 0,
        }
    }
}

/// The value at `passed` of `whole` on the line from `low` to `high`.
fn interpolate(low: u64, high: u64, passed: u64, whole: u64) -> u64 {
    let part = u128::from(low.abs_diff(high)) * u128::from(passed) / u128::from(whole.max(1));
    let part = u64::try_from(part).unwrap_or(u64::MAX);
    if high >= low { low.saturating_add(part) } else { low.saturating_sub(part) }
}

impl TrafficIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            TrafficIn::Routed { .. } => "Routed",
            TrafficIn::Served { .. } => "Served",
            TrafficIn::Refused { .. } => "Refused",
            TrafficIn::Barred { .. } => "Barred",
            TrafficIn::Resolving { .. } => "Resolving",
            TrafficIn::Led { .. } => "Led",
            TrafficIn::Healthy { .. } => "Healthy",
            TrafficIn::Leaves { leaves: true, .. } => "NodeLeaves",
            TrafficIn::Leaves { leaves: false, .. } => "NodeStays",
            TrafficIn::SetRate(_) => "SetRate",
            TrafficIn::Timer(_) => "Timer",
        }
    }

    /// Folds what tells this message from another.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            TrafficIn::Routed { request, .. } => request << 4 | 1,
            TrafficIn::Served { request } => request << 4 | 2,
            TrafficIn::Refused { request, why, .. } => request << 8 | number(*why) << 4 | 3,
            TrafficIn::SetRate(curve) => curve.at(Span::ZERO) << 4 | 4,
            TrafficIn::Healthy { balanced } => u64::from(*balanced) << 4 | 5,
            TrafficIn::Timer(TrafficTimer::Arrival(_)) => 6,
            TrafficIn::Timer(TrafficTimer::Timeout(_)) => 7,
            TrafficIn::Timer(TrafficTimer::CheckHealth(_)) => 8,
            TrafficIn::Barred { request, .. } => request << 4 | 9,
            TrafficIn::Resolving { request, .. } => request << 4 | 13,
            TrafficIn::Led { request, .. } => request << 4 | 10,
            TrafficIn::Leaves { machine, leaves } => {
                u64::from(machine.0) << 4 | if *leaves { 11 } else { 12 }
            }
        });
    }
}

/// What the digest sees of a reason. Whether a name is missing or has nobody behind it follows from
/// the node's rules, which the digest has seen.
const fn number(why: RequestLost) -> u64 {
    match why {
        RequestLost::NoEndpoint
        | RequestLost::NoName
        | RequestLost::Leaves
        | RequestLost::NoDns => 0,
        RequestLost::Refused => 1,
        RequestLost::TimedOut => 2,
        RequestLost::Closed => 3,
        RequestLost::Pending => 4,
        RequestLost::NoRule => 5,
        RequestLost::Unavailable => 6,
        RequestLost::BadBackend => 7,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_curve_runs_straight_between_its_points_and_begins_again() {
        let points = vec![(Span::ZERO, 0), (Span::secs(10), 1000), (Span::secs(20), 500)];
        let curve = RateCurve { points, repeats_every: Some(Span::secs(40)), even: false };
        for (secs, rate) in
            [(0, 0), (5, 500), (10, 1000), (15, 750), (20, 500), (39, 500), (45, 500)]
        {
            assert_eq!(curve.at(Span::secs(secs)), rate, "at {secs} s");
        }
        assert_eq!(RateCurve::constant(7).at(Span::hours(3)), 7);
        assert_eq!(RateCurve::default().at(Span::ZERO), 0);
    }
}
