//! Clients that call Services, and how often.

use serde::Deserialize;

use super::defaults;
use crate::kernel::{OrderedMap, Span};
use crate::scenario::scalar_types::{Duration, Rps};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::wire::traffic_client_messages::RateCurve;

/// Clients of one kind.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Traffic {
    /// What they are called in the narration and in expectations.
    pub name: Spanned<String>,
    /// The Service they call: `frontend` or `shop/frontend`.
    pub service: Spanned<String>,
    /// What they ask for: `http://shop.example/cart`. Then the Service is that of an ingress controller,
    /// whose pods send the request on by the rules of the Ingresses, or of the Gateway API. Default:
    /// nothing in particular; a Service that has no door to the outside is reached through an Ingress that
    /// leads to it, if there is a controller.
    #[serde(default)]
    pub url: Option<Spanned<String>>,
    /// What they say of themselves with `url`: `{"x-version": "next"}`. A route of the Gateway API may
    /// choose by it. Default: nothing.
    #[serde(default)]
    pub headers: OrderedMap<String, String>,
    /// The port of the Service. Default: its first.
    #[serde(default)]
    pub port: Option<Spanned<u16>>,
    /// Where they stand: `outside` or `node("n1")`. Default: outside if the Service has a door there
    /// (`NodePort`, `LoadBalancer`), else in pods of the cluster.
    #[serde(default)]
    pub from: Option<Spanned<Target>>,
    /// The node whose port clients outside call. Default: any node, or the address that a cloud gave
    /// the Service.
    #[serde(default)]
    pub via: Option<Spanned<String>>,
    /// From how many addresses they call: a Service with `sessionAffinity: ClientIP` sends each to one
    /// pod. Default: 1.
    #[serde(default)]
    pub sources: Option<Spanned<u32>>,
    /// The Services that each request passes after that one, in order, each called from the machine of
    /// the one before. The last one keeps what the request brings: its order. Default: none.
    #[serde(default)]
    pub through: Vec<Spanned<String>>,
    /// How many requests a second.
    pub rate: Spanned<Rate>,
    /// How long they wait for an answer. Default: 2 s.
    #[serde(default = "defaults::timeout")]
    pub timeout: Duration,
    /// When they begin. Default: at once.
    #[serde(default)]
    pub start: Spanned<Duration>,
    /// When they stop. Default: never.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
    /// Do requests come at even distances? Default: no, independently of each other, as requests
    /// of many people do.
    #[serde(default)]
    pub even: bool,
}

/// Requests per second over time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Rate {
    /// Always the same.
    Constant(Rps),
    /// From one rate to another in a straight line, then the latter.
    Ramp(Ramp),
    /// Points joined by straight lines; before the first and after the last the rate holds.
    Curve(Vec<Spanned<RatePoint>>),
    /// A curve that begins again and again, such as a day.
    Cycle(Cycle),
}

impl Rate {
    /// The same as the clients know it; `even` spaces requests evenly.
    #[must_use]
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
    /// How long one round takes.
    pub every: Spanned<Duration>,
    /// The points of one round.
    pub points: Vec<Spanned<RatePoint>>,
}

/// A straight line between two rates.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Ramp {
    /// The rate at the beginning.
    pub from: Rps,
    /// The rate at the end.
    pub to: Rps,
    /// How long it takes.
    pub over: Duration,
}

/// One point of a curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub struct RatePoint {
    /// When.
    pub at: Duration,
    /// How many requests a second.
    pub rps: Rps,
}
