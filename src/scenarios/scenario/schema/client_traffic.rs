//! The schema of client traffic and request rates.

use serde::Deserialize;

use super::defaults;
use crate::kernel::{OrderedMap, Span};
use crate::scalar_types::{Duration, Rps};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;
use crate::wire::traffic_client_messages::RateCurve;

/// A group of identical clients.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Traffic {
    /// The name used in the narration and in expectations.
    pub name: Spanned<String>,
    /// The target Service: `frontend` or `shop/frontend`.
    pub service: Spanned<String>,
    /// The URL to request, such as `http://shop.example/cart`. `service` is then an Ingress or Gateway API
    /// controller, which routes the request. Default: none; an unexposed Service is reached through its
    /// Ingress, if there is a controller.
    #[serde(default)]
    pub url: Option<Spanned<String>>,
    /// The headers sent with `url`, such as `{"x-version": "next"}`. Gateway API routes can match on them.
    /// Default: none.
    #[serde(default)]
    pub headers: OrderedMap<String, String>,
    /// The Service port. Default: the first port.
    #[serde(default)]
    pub port: Option<Spanned<u16>>,
    /// The clients' location: `outside` or `node("n1")`. Default: outside for a `NodePort` or `LoadBalancer`
    /// Service, otherwise in pods.
    #[serde(default)]
    pub from: Option<Spanned<FaultTarget>>,
    /// The node whose NodePort external clients call. Default: any node, or the load balancer address.
    #[serde(default)]
    pub via: Option<Spanned<String>>,
    /// The number of source addresses, for `sessionAffinity: ClientIP`. Default: 1.
    #[serde(default)]
    pub sources: Option<Spanned<u32>>,
    /// The downstream Services that each request calls in sequence. Each call is made from the previous pod's
    /// node, and the last Service stores the customer order. Default: none.
    #[serde(default)]
    pub through: Vec<Spanned<String>>,
    /// The request rate per second.
    pub rate: Spanned<Rate>,
    /// The request timeout. Default: 2 s.
    #[serde(default = "defaults::timeout")]
    pub timeout: Duration,
    /// The start time. Default: immediately.
    #[serde(default)]
    pub start: Spanned<Duration>,
    /// The stop time. Default: never.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// Whether requests are evenly spaced. Default: false, a Poisson process.
    #[serde(default)]
    pub even: bool,
}

/// Requests per second over time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Rate {
    /// A constant rate.
    Constant(Rps),
    /// A linear change, after which the rate stays constant.
    Ramp(Ramp),
    /// A piecewise linear curve, constant before the first point and after the last.
    Curve(Vec<Spanned<RatePoint>>),
    /// A repeating curve, such as a daily pattern.
    Cycle(Cycle),
}

impl Rate {
    /// Converts the rate to the engine's representation. `even` spaces requests evenly.
    pub fn curve(&self, even: bool) -> RateCurve {
        let points = |list: &[Spanned<RatePoint>]| {
            list.iter().map(|point| (point.value.at.0, point.value.rps.0)).collect()
        };
        let (points, repeats_every) = match self {
            Rate::Constant(rps) => (vec![(Span::ZERO, rps.0)], None),
            Rate::Ramp(ramp) => (vec![(Span::ZERO, ramp.from.0), (ramp.over.0, ramp.to.0)], None),
            Rate::Curve(list) => (points(list), None),
            Rate::Cycle(cycle) => (points(&cycle.points), Some(cycle.every.value.0)),
        };
        RateCurve { points, repeats_every, even }
    }
}

/// A curve that repeats itself.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Cycle {
    /// The period.
    pub every: Spanned<Duration>,
    /// The points of one period.
    pub points: Vec<Spanned<RatePoint>>,
}

/// A linear change between two rates.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Ramp {
    /// The rate at the beginning.
    pub from: Rps,
    /// The rate at the end.
    pub to: Rps,
    /// The duration of the ramp.
    pub over: Duration,
}

/// One point of a curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub struct RatePoint {
    /// The time since the start of the curve.
    pub at: Duration,
    /// Requests per second.
    pub rps: Rps,
}
