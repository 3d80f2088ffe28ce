//! Messages to the metrics server.

use std::sync::Arc;

use crate::kernel::{Digest, OrderedMap, Span, TimerToken};
use prova_api::{ObjectKey, Str, Time};

use crate::api::{ApiReply, ClientTimer};

/// A message to the metrics server.
#[derive(Clone, Debug)]
pub enum MetricsIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// A kubelet reports its pods' resource usage.
    Samples {
        node: Str,
        /// One usage sample for each pod running on the node.
        samples: Arc<[PodSample]>,
    },
    /// The HorizontalPodAutoscaler controller requests pod metrics. The reply is `ControllersIn::Metrics`.
    ///
    /// Simplified: upstream sends the request through the API server's aggregation layer, and the metrics
    /// server selects the pods by label.
    Query {
        /// The request ID, echoed in the reply.
        id: u64,
        pods: Arc<[PodLocation]>,
    },
    /// Sets an external metric, such as a queue length. Injected by the simulation.
    Set {
        name: Str,
        /// The value in milli-units.
        milli: i64,
    },
    Timer(MetricsTimer),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetricsTimer {
    Scrape(TimerToken),
}

/// A pod and the node on which it runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodLocation {
    pub pod: ObjectKey,
    pub node: Str,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsResponse {
    /// The ID of the query.
    pub id: u64,
    /// The samples for the requested pods, in query order. Pods without a sample are omitted.
    pub samples: Arc<[TimestampedSample]>,
    /// Whether the resource metrics API answered 503, so that there are no samples.
    pub is_server_down: bool,
    /// Custom and external metrics by name, in milli-units.
    pub served: Arc<OrderedMap<Str, i64>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimestampedSample {
    /// The time at which the metrics server received the sample.
    pub at: Time,
    pub sample: PodSample,
}

/// A pod's resource usage, as measured by its kubelet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodSample {
    pub pod: ObjectKey,
    /// CPU usage in millicores, averaged over `window`.
    pub cpu_milli: u64,
    pub memory_bytes: u64,
    pub window: Span,
    /// The usage of each running container.
    pub containers: Vec<ContainerSample>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerSample {
    pub name: Str,
    pub cpu_milli: u64,
    pub memory_bytes: u64,
}

impl MetricsIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            MetricsIn::Api(reply) => reply.label(),
            MetricsIn::Client(_) => "ClientTimer",
            MetricsIn::Samples { .. } => "Samples",
            MetricsIn::Query { .. } => "MetricsQuery",
            MetricsIn::Set { .. } => "SetMetric",
            MetricsIn::Timer(MetricsTimer::Scrape(_)) => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            MetricsIn::Api(reply) => reply.digest(digest),
            MetricsIn::Client(timer) => timer.digest(digest),
            MetricsIn::Samples { samples, .. } => digest.fold((samples.len() as u64) << 8 | 0xd1),
            MetricsIn::Query { id, pods } => {
                digest.fold(*id);
                digest.fold((pods.len() as u64) << 8 | 0xd2);
            }
            MetricsIn::Set { name, milli } => {
                name.bytes().for_each(|byte| digest.fold(u64::from(byte)));
                digest.fold(milli.cast_unsigned() << 8 | 0xd4);
            }
            MetricsIn::Timer(MetricsTimer::Scrape(ticket)) => {
                digest.fold(u64::from(ticket.0) << 8 | 0xd3);
            }
        }
    }
}
