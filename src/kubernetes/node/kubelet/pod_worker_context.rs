//! The context shared by all pod workers: the API and runtime clients, Events, timers.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, ObjectReference, Pod, Str, Uid};
use crate::client::{ApiClient, ClientConfig, EventDetails, EventRecorder, EventsConfig};
use crate::kernel::{OrderedSet, Purpose, SimTime, Slot, Span, StartReason, Timer};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, CriCall};
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::metrics_server_messages::{MetricsIn, PodSample};
use crate::wire::node_machine_messages::RuntimeIn;

use super::config::{Config, NodeProperties};
use super::containers::image_puller::PullQueue;
use super::eviction_policy::EvictionManagerState;
use super::node_management::client_certificate_rotation::ClientCertificate;
use super::node_management::node_registration::{NodeReporter, NodeRequestTag};
use super::node_management::node_shutdown::NodeShutdownState;
use super::pleg::RelistState;
use super::prober::probe_schedule::ProbeSchedule;
use super::volumes::config_data_cache::ConfigCache;

/// Identifies the purpose of a kubelet API request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KubeletRequestTag {
    /// A pod status write.
    Status(Uid),
    /// The final deletion of a terminated pod.
    Remove(Uid),
    /// The creation of a mirror pod.
    Mirror(Uid),
    /// The deletion of a mirror pod. The response is ignored.
    DeleteMirror,
    /// A request for the Node or its Lease.
    Node(NodeRequestTag),
    /// A ConfigMap or Secret read, with its request number.
    Source(u32),
}

/// The latency from the kubelet to the runtime's socket.
/// Simplified: gRPC over a Unix socket takes less than a millisecond.
pub(super) const CRI_LATENCY: Span = Span::micros(500);

/// The random stream for jitter.
pub(super) const JITTER_STREAM: Purpose = Purpose::named("spread");

/// The backoff after a failed pod start, and its maximum jitter.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `backOffPeriod`,
/// pkg/kubelet/pod_workers.go `workerBackOffPeriodJitterFactor`.
const BACK_OFF_PERIOD: (Span, Span) = (Span::secs(10), Span::secs(5));

/// The component name in events.
const COMPONENT: Str = arcstr::literal!("kubelet");

#[derive(Clone, Debug)]
pub(super) struct WorkerContext {
    pub(super) config: Arc<Config>,
    pub(super) facts: Arc<NodeProperties>,
    pub(super) client: ApiClient<KubeletRequestTag>,
    pub(super) recorder: EventRecorder,
    pub(super) certificate: ClientCertificate,
    pub(super) node: NodeReporter,
    pub(super) pulls: PullQueue,
    pub(super) relist: RelistState,
    pub(super) probes: ProbeSchedule,
    /// Whether probes that cannot fail may be skipped. If false, `probes` stays empty.
    pub(super) lets_probes_sleep: bool,
    pub(super) sources: ConfigCache,
    pub(super) pressure: EvictionManagerState,
    pub(super) shutdown: NodeShutdownState,
    /// The timer that triggers a retry of failed pod status updates.
    pub(super) statuses: Timer,
    /// Pods with a pending resize.
    pub(super) resizes: OrderedSet<Uid>,
    /// Whether to read the static pod manifests again. This is set when a static pod terminates, because a
    /// new version of it may be waiting to start.
    pub(super) reread_manifests: bool,
    /// The static pods whose process has lost its Lease and has not been restarted yet.
    pub(super) lost_leases: Vec<Uid>,
    /// The static pods whose control plane process is down.
    pub(super) dead_processes: Box<[ObjectKey]>,
    /// The containers in the runtime's latest list that a reboot has ended.
    pub(super) unknown_exits: Box<[ContainerId]>,
    /// The actors that await pod metrics.
    pub(super) scrapers: Vec<Slot>,
    /// Whether this kubelet process was already running when the simulation started.
    pub(super) is_preexisting: bool,
    /// Whether the machine has rebooted since the kubelet last registered. It is kept across kubelet
    /// restarts.
    pub(super) has_rebooted: bool,
    /// Whether a network agent has run on this node. Persisted on disk.
    pub(super) network_is_set_up: bool,
    /// Set when the network becomes ready, so that waiting pods are synced.
    pub(super) network_became_ready: bool,
    /// When the kubelet started. Probes get a random initial delay only shortly after this time.
    pub(super) started_at: SimTime,
}

impl WorkerContext {
    pub(super) fn new(config: Arc<Config>, facts: Arc<NodeProperties>, balancer: Slot) -> Self {
        let user = Str::from(format!("system:node:{}", facts.name));
        let client = ClientConfig::new(user).limited_to(config.kube_api_qps, config.kube_api_burst);
        let events = EventsConfig::new(COMPONENT, facts.name.clone()).limited_to(
            config.event_qps,
            config.event_burst,
            1,
        );
        WorkerContext {
            client: ApiClient::new(client, balancer, |timer| KubeletIn::Client(timer).into()),
            recorder: EventRecorder::new(events),
            certificate: ClientCertificate::default(),
            node: NodeReporter::default(),
            pulls: PullQueue::default(),
            relist: RelistState::default(),
            probes: ProbeSchedule::default(),
            lets_probes_sleep: true,
            sources: ConfigCache::default(),
            pressure: EvictionManagerState::default(),
            shutdown: NodeShutdownState::default(),
            statuses: Timer::default(),
            resizes: OrderedSet::new(),
            reread_manifests: false,
            lost_leases: Vec::new(),
            dead_processes: Box::default(),
            unknown_exits: Box::default(),
            scrapers: Vec::new(),
            is_preexisting: false,
            has_rebooted: false,
            network_is_set_up: false,
            network_became_ready: false,
            started_at: SimTime::ZERO,
            config,
            facts,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>, start: StartReason) {
        self.started_at = cx.now();
        self.is_preexisting = start == StartReason::Boot && self.facts.stands;
        let period = self.config.pleg_relist_period;
        self.relist.phase = self.random_delay(cx, period);
        self.load_certificate(cx);
        self.schedule_startup(cx);
    }

    pub(super) fn crash(&mut self) {
        self.is_preexisting = false;
        self.client.crash();
        self.recorder.crash();
        self.certificate.reset_volatile_state();
        self.node = NodeReporter::default();
        self.pulls = PullQueue::default();
        self.relist = RelistState::default();
        self.probes = ProbeSchedule::default();
        self.sources = ConfigCache::default();
        self.pressure = EvictionManagerState::default();
        self.shutdown = NodeShutdownState::default();
        self.statuses = Timer::default();
        self.resizes.clear();
        self.reread_manifests = false;
        self.lost_leases.clear();
        self.dead_processes = Box::default();
        self.unknown_exits = Box::default();
        self.scrapers.clear();
    }

    pub(super) fn has_dead_process(&self, pod: &Pod) -> bool {
        self.dead_processes.iter().any(|key| *key == pod.metadata.key())
    }

    /// A uniformly random duration below `span`.
    pub(super) fn random_delay(&self, cx: &mut Cx<'_>, span: Span) -> Span {
        Span::nanos(cx.chance(JITTER_STREAM).below(span.as_nanos()))
    }

    /// The delay before a failed pod start is retried.
    pub(super) fn back_off_period(&self, cx: &mut Cx<'_>) -> Span {
        BACK_OFF_PERIOD.0 + self.random_delay(cx, BACK_OFF_PERIOD.1)
    }

    pub(super) fn call_runtime(&self, cx: &mut Cx<'_>, call: CriCall) {
        cx.hand_over(self.facts.runtime, CRI_LATENCY, RuntimeIn::Cri(call));
    }

    pub(super) fn record_event(&mut self, cx: &mut Cx<'_>, pod: &Pod, event: EventDetails) {
        let reference = ObjectReference::to(Kind::Pod, &pod.metadata);
        let event =
            if self.lost_leases.contains(&pod.metadata.uid) { event.added() } else { event };
        self.recorder.record(cx, &mut self.client, &reference, event);
    }

    /// Sends pod metrics to all waiting scrapers.
    pub(super) fn send_samples(&mut self, cx: &mut Cx<'_>, samples: &Arc<[PodSample]>) {
        for scraper in std::mem::take(&mut self.scrapers) {
            let node = self.facts.name.clone();
            cx.stream(scraper, MetricsIn::Samples { node, samples: samples.clone() });
        }
    }
}
