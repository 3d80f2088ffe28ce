//! The metrics server: scrapes pod resource usage from every kubelet and serves it to autoscalers.
//!
//! It keeps only the newest samples of each node, in memory, so it has no data after a restart until the
//! first scrape completes. The samples of an unresponsive node are served until the scrape that missed it
//! times out.
//!
//! It also acts as the adapter for custom and external metrics (Prometheus adapter, KEDA), and
//! serves the values that were last set from outside. A real adapter is a separate process, so
//! these values stay available while the metrics server is down.
//!
//! Simplified: it has a fixed list of kubelets instead of watching Nodes, uses their averages instead of
//! computing rates from counters, and responds to the controller manager directly instead of through the API
//! server.
//!
//! Source: kubernetes-sigs/metrics-server:pkg/scraper/scraper.go, pkg/storage/pod.go.

use prova_api as api;
use prova_kernel as kernel;
use prova_wire as wire;
use prova_wire::setting;

mod config;
mod shared_workload_cpu;

use std::sync::Arc;

use crate::api::{Str, Time};
use crate::kernel::{OrderedMap, SimTime, Slot, StartReason, Timer};
use crate::wire::Cx;
use crate::wire::controller_manager_messages::ControllersIn;
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::metrics_server_messages::{
    MetricsIn, MetricsResponse, MetricsTimer, PodLocation, PodSample, TimestampedSample,
};

pub use config::{Config, SETTINGS};
pub use shared_workload_cpu::{ContainerLoad, WorkloadLoad};

/// The metrics server actor.
#[derive(Clone, Debug)]
pub struct MetricsServer {
    config: Config,
    kubelets: Vec<Slot>,
    windows: OrderedMap<Str, NodeSamples>,
    scrape_timer: Timer,
    /// Custom and external metrics. They are stored outside the cluster and survive restarts.
    custom_metrics: Arc<OrderedMap<Str, i64>>,
    /// The CPU load of each workload imported from a cluster dump, by namespace. It survives restarts.
    loads: Arc<OrderedMap<Str, Vec<WorkloadLoad>>>,
}

/// The pod usage from the last scrape of a node.
#[derive(Clone, Debug)]
struct NodeSamples {
    at: SimTime,
    samples: Arc<[PodSample]>,
}

impl MetricsServer {
    /// Creates a metrics server that scrapes `kubelets`.
    pub fn new(config: Config, kubelets: Vec<Slot>) -> Self {
        MetricsServer {
            config,
            kubelets,
            windows: OrderedMap::new(),
            scrape_timer: Timer::default(),
            custom_metrics: Arc::default(),
            loads: Arc::default(),
        }
    }

    /// Registers the total CPU load of workloads. Each load is divided among the workload's pods.
    pub fn add_workload_loads(&mut self, loads: Vec<WorkloadLoad>) {
        let by_namespace = Arc::make_mut(&mut self.loads);
        for load in loads {
            by_namespace.entry(load.key.namespace.clone()).or_default().push(load);
        }
    }

    /// Starts the first scrape immediately.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.scrape(cx);
    }

    /// Discards all samples, which are only in memory.
    pub fn crash(&mut self) {
        self.windows.clear();
        self.scrape_timer.stop();
    }

    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: MetricsIn) {
        match msg {
            // The metrics server has no API client; see the package documentation.
            MetricsIn::Api(_) | MetricsIn::Client(_) => {}
            MetricsIn::Samples { node, samples } => {
                self.windows.insert(node, NodeSamples { at: cx.now(), samples });
            }
            MetricsIn::Query { id, pods } => {
                let usage = self.usage(cx.now(), id, &pods);
                cx.stream(from, ControllersIn::Metrics(Arc::new(usage)));
            }
            MetricsIn::Set { name, milli } => {
                Arc::make_mut(&mut self.custom_metrics).insert(name, milli);
            }
            MetricsIn::Timer(MetricsTimer::Scrape(ticket)) => {
                if self.scrape_timer.rings(ticket) {
                    self.scrape(cx);
                }
            }
        }
    }

    /// Handles a message for the adapter while the server is crashed or paused. The query for resource metrics fails.
    ///
    /// Simplified: upstream, a request to a frozen server hangs until the aggregator marks its APIService unavailable.
    pub fn handle_while_down(&mut self, cx: &mut Cx<'_>, from: Slot, msg: MetricsIn) {
        let MetricsIn::Query { id, .. } = msg else { return self.handle(cx, from, msg) };
        let response = MetricsResponse { is_server_down: true, ..self.usage(cx.now(), id, &[]) };
        cx.stream(from, ControllersIn::Metrics(Arc::new(response)));
    }

    /// Scrapes all kubelets and schedules the next scrape.
    ///
    /// Simplified: upstream spreads the requests randomly over up to 4 s.
    fn scrape(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        self.windows.retain(|_, window| is_fresh(&self.config, window, now));
        for kubelet in &self.kubelets {
            cx.stream(*kubelet, KubeletIn::Scrape);
        }
        if !self.kubelets.is_empty() {
            self.scrape_timer.arm(cx, self.config.metric_resolution, |ticket| {
                MetricsIn::Timer(MetricsTimer::Scrape(ticket)).into()
            });
        }
    }

    /// The time of the node's last successful scrape, unless its samples have expired.
    pub fn scraped_at(&self, node: &str, now: SimTime) -> Option<SimTime> {
        let window = self.windows.get(&Str::from(node))?;
        is_fresh(&self.config, window, now).then_some(window.at)
    }

    /// The latest known usage of `pods` at `now`.
    pub fn usage(&self, now: SimTime, id: u64, pods: &[PodLocation]) -> MetricsResponse {
        let mut samples = Vec::with_capacity(pods.len());
        for location in pods {
            let Some(window) = self.windows.get(&location.node) else { continue };
            if !is_fresh(&self.config, window, now) {
                continue;
            }
            if let Some(sample) = window.samples.iter().find(|sample| sample.pod == location.pod) {
                samples.push(TimestampedSample { at: Time(window.at), sample: sample.clone() });
            }
        }
        if let Some(loads) =
            pods.first().and_then(|location| self.loads.get(&location.pod.namespace))
        {
            shared_workload_cpu::distribute_load_across_pods(loads, &mut samples);
        }
        let served = Arc::clone(&self.custom_metrics);
        MetricsResponse { id, samples: samples.into(), is_server_down: false, served }
    }
}

/// Samples are served until the next scrape would have timed out.
fn is_fresh(config: &Config, window: &NodeSamples, now: SimTime) -> bool {
    now.since(window.at) <= config.metric_resolution + config.kubelet_request_timeout
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::ObjectKey;
    use crate::kernel::Span;

    fn pod_location(pod: &str, node: &str) -> PodLocation {
        let pod = ObjectKey { namespace: "shop".into(), name: pod.into() };
        PodLocation { pod, node: node.into() }
    }

    fn server_with_samples() -> MetricsServer {
        let mut server = MetricsServer::new(Config::default(), vec![Slot(1)]);
        let sample = |name: &str, cpu_milli| PodSample {
            pod: pod_location(name, "").pod,
            cpu_milli,
            memory_bytes: 1,
            window: Span::secs(15),
            containers: Vec::new(),
        };
        let samples: Arc<[PodSample]> = vec![sample("a", 100), sample("b", 200)].into();
        server.windows.insert("n1".into(), NodeSamples { at: SimTime::from_secs(30), samples });
        server
    }

    #[test]
    fn query_returns_only_the_requested_pods() {
        let pods = [pod_location("b", "n1"), pod_location("c", "n1"), pod_location("a", "n2")];
        let usage = server_with_samples().usage(SimTime::from_secs(40), 7, &pods);
        assert_eq!(usage.id, 7);
        let cpu = |measured: &TimestampedSample| (measured.at, measured.sample.cpu_milli);
        let cpu: Vec<(Time, u64)> = usage.samples.iter().map(cpu).collect();
        assert_eq!(cpu, [(Time(SimTime::from_secs(30)), 200)]);
    }

    #[test]
    fn samples_of_an_unresponsive_node_expire() {
        let pods = [pod_location("a", "n1")];
        let count =
            |secs| server_with_samples().usage(SimTime::from_secs(secs), 1, &pods).samples.len();
        assert_eq!(count(55), 1, "the round that missed it has not ended");
        assert_eq!(count(56), 0);
    }

    #[test]
    fn restart_discards_all_samples() {
        let mut server = server_with_samples();
        server.crash();
        assert!(
            server.usage(SimTime::from_secs(31), 1, &[pod_location("a", "n1")]).samples.is_empty()
        );
    }
}
