//! Messages to a Service client.

use std::sync::Arc;

use crate::kernel::{Digest, SimTime, Slot, Span, TimerToken};
use prova_api::ObjectKey;

use crate::ingress_routing_table::MatchedRoute;
use crate::network_policy_table::PolicyDenial;
use crate::observer_notes::RequestLossReason;
use crate::request_failure::RequestFailure;
use crate::retransmission::LostPacket;

/// The content of a [`TrafficIn::Routed`] message that is certain to arrive, and so needs no event.
#[derive(Clone, Debug)]
pub struct RouteReport {
    pub client: Slot,
    pub request: u64,
    pub pod: ObjectKey,
    pub arrives_at: SimTime,
}

/// A message to a client of Services.
#[derive(Clone, Debug)]
pub enum TrafficIn {
    /// The node's rules routed a request to this pod. Over a fast link without faults, a [`RouteReport`] replaces it.
    Routed {
        request: u64,
        pod: Box<ObjectKey>,
    },
    /// A request was served.
    Served {
        request: u64,
    },
    /// A request was rejected immediately.
    Refused {
        request: u64,
        why: RequestLossReason,
        /// The matched Ingress rule, if any.
        led: Option<Box<MatchedRoute>>,
        /// The reason, if the request reached a pod's address.
        failure: Option<Arc<RequestFailure>>,
    },
    /// A NetworkPolicy dropped the request's packets. The client keeps waiting, as a real client would, and
    /// records the reason only to report it to observers.
    Barred {
        request: u64,
        by: Box<PolicyDenial>,
    },
    /// A DNS lookup started or finished. A timeout during the lookup counts as a DNS failure.
    Resolving {
        request: u64,
        /// The machine of the queried DNS pod; `None` once it has responded.
        server: Option<Slot>,
    },
    /// An ingress controller has found a rule for a request.
    Led {
        request: u64,
        way: Box<MatchedRoute>,
    },
    /// A node passed the health check.
    Healthy {
        /// Whether the Service has a cloud load balancer address.
        balanced: bool,
    },
    /// The cloud load balancer deregisters a node that is about to be removed, or registers it again.
    Leaves {
        machine: Slot,
        leaves: bool,
    },
    /// The retransmission timeout of a packet that this client sent has passed.
    Retransmit(Box<LostPacket>),
    /// Sets the request rate. Injected by the simulation.
    SetRate(Box<RateCurve>),
    Timer(TrafficTimer),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrafficTimer {
    /// The next request is due.
    Arrival(TimerToken),
    /// The oldest requests time out.
    Timeout(TimerToken),
    /// The external load balancer checks the nodes' health.
    CheckHealth(TimerToken),
}

/// A piecewise linear request rate over time.
///
/// The rate is constant before the first point and after the last.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RateCurve {
    /// `(time since the curve began, rate)`, sorted by time; rates in thousandths of a request
    /// per second.
    pub points: Vec<(Span, u64)>,
    /// The period of a repeating curve, such as a day.
    pub repeats_every: Option<Span>,
    /// Whether requests are evenly spaced. Otherwise arrivals are a Poisson process.
    pub even: bool,
}

impl RateCurve {
    /// A constant rate, in thousandths of a request per second.
    pub fn constant(milli_per_second: u64) -> Self {
        RateCurve { points: vec![(Span::ZERO, milli_per_second)], ..Default::default() }
    }

    /// Shifts the curve to begin at `start`, with a zero rate before it and from `until` on.
    ///
    /// Simplified: a repeating curve ignores `until`.
    #[must_use]
    pub fn between(&self, start: Span, until: Option<Span>) -> Self {
        let mut points = Vec::with_capacity(self.points.len() + 3);
        if !start.is_zero() {
            points.extend([(Span::ZERO, 0), (start.saturating_sub(Span::nanos(1)), 0)]);
        }
        let end = until.filter(|_| self.repeats_every.is_none());
        let shifted = self.points.iter().map(|(at, rate)| (start + *at, *rate));
        points.extend(shifted.filter(|(at, _)| end.is_none_or(|end| *at < end)));
        if let Some(end) = end {
            let last = end.saturating_sub(Span::nanos(1));
            points.push((last, self.at(last.saturating_sub(start))));
            points.push((end, 0));
        }
        RateCurve { points, ..self.clone() }
    }

    /// The rate at time `since`, in thousandths of a request per second.
    pub fn at(&self, since: Span) -> u64 {
        let since = match self.repeats_every {
            Some(period) if !period.is_zero() => Span::nanos(since.as_nanos() % period.as_nanos()),
            Some(_) | None => since,
        };
        let next = self.points.partition_point(|(at, _)| *at <= since);
        let (before, after) = (next.checked_sub(1), self.points.get(next));
        match (before.and_then(|index| self.points.get(index)), after) {
            (Some(&(from, low)), Some(&(to, high))) => {
                let (elapsed, total) =
                    (since.as_nanos() - from.as_nanos(), to.as_nanos() - from.as_nanos());
                interpolate(low, high, elapsed, total)
            }
            (Some(&(_, rate)), None) | (None, Some(&(_, rate))) => rate,
            (None, None) => 0,
        }
    }
}

fn interpolate(low: u64, high: u64, elapsed: u64, total: u64) -> u64 {
    let part = u128::from(low.abs_diff(high)) * u128::from(elapsed) / u128::from(total.max(1));
    let part = u64::try_from(part).unwrap_or(u64::MAX);
    if high >= low { low.saturating_add(part) } else { low.saturating_sub(part) }
}

impl TrafficIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            TrafficIn::Routed { .. } => "Routed",
            TrafficIn::Served { .. } => "Served",
            TrafficIn::Refused { .. } => "Refused",
            TrafficIn::Barred { .. } => "Barred",
            TrafficIn::Resolving { .. } => "Resolving",
            TrafficIn::Led { .. } => "Led",
            TrafficIn::Healthy { .. } => "Healthy",
            TrafficIn::Retransmit(_) => "Retransmit",
            TrafficIn::Leaves { leaves: true, .. } => "NodeLeaves",
            TrafficIn::Leaves { leaves: false, .. } => "NodeStays",
            TrafficIn::SetRate(_) => "SetRate",
            TrafficIn::Timer(_) => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            TrafficIn::Routed { request, .. } => request << 4 | 1,
            TrafficIn::Served { request } => request << 4 | 2,
            TrafficIn::Refused { request, why, .. } => request << 8 | digest_code(*why) << 4 | 3,
            TrafficIn::SetRate(curve) => curve.at(Span::ZERO) << 4 | 4,
            TrafficIn::Retransmit(packet) => return packet.digest(digest),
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

/// Reasons that follow from the node's rules share one code, because the digest already covers the rules.
const fn digest_code(reason: RequestLossReason) -> u64 {
    match reason {
        RequestLossReason::NoEndpoint
        | RequestLossReason::NoName
        | RequestLossReason::Leaves
        | RequestLossReason::NoDns => 0,
        RequestLossReason::Refused => 1,
        RequestLossReason::TimedOut => 2,
        RequestLossReason::Closed => 3,
        RequestLossReason::Pending => 4,
        RequestLossReason::NoRule => 5,
        RequestLossReason::Unavailable => 6,
        RequestLossReason::BadBackend => 7,
        RequestLossReason::ErrorStatus(_) => 8,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rate_curve_interpolates_linearly_and_repeats() {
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
