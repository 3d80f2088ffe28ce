//! The context shared by all pod workers: the API and runtime clients, Events, timers.

use std::sync::Arc;

use crate::api::{Kind, ObjectReference, Pod, Str, Uid};
use crate::client::{ApiClient, ClientConfig, EventRecorder, EventsConfig, Told};
use crate::kernel::{OrderedSet, Purpose, SimTime, Slot, Span, Start, Timer};
use crate::wire::Cx;
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::metrics_server_messages::{MetricsIn, PodSample};
use crate::wire::node_machine_messages::RuntimeIn;

use super::client_certificate_rotation::Shown;
use super::config::{Config, NodeFacts};
use super::config_data_cache::Sources;
use super::eviction_policy::Pressure;
use super::image_puller::Pulls;
use super::node_registration::{NodeAgent, NodeTag};
use super::node_shutdown::Shutdown;
use super::pleg::Relist;
use super::probe_schedule::Schedule;

/// What a call of this kubelet was about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tag {
    /// A pod's status.
    Status(Uid),
    /// The removal of a pod that has ended.
    Remove(Uid),
    /// The mirror of a static pod.
    Mirror(Uid),
    /// The removal of a mirror, which nobody waits for.
    MirrorGone,
    /// The node or its Lease.
    Node(NodeTag),
    /// A ConfigMap or Secret, by the number of the reading.
    Source(u32),
}

/// From the kubelet to the runtime's socket.
/// Simplified: gRPC over a Unix socket takes less than a millisecond.
pub(super) const CRI_CALL: Span = Span::micros(500);

/// Moments that are spread at random over a period.
pub(super) const SPREAD: Purpose = Purpose::named("spread");

/// How long a pod waits after an attempt to start it failed, and by how much more at most.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `backOffPeriod`,
/// pkg/kubelet/pod_workers.go `workerBackOffPeriodJitterFactor`.
const BACK_OFF_PERIOD: (Span, Span) = (Span::secs(10), Span::secs(5));

/// The component name in events.
const COMPONENT: Str = arcstr::literal!("kubelet");

/// What the workers share.
#[derive(Clone, Debug)]
pub(super) struct Hub {
    pub(super) config: Arc<Config>,
    pub(super) facts: Arc<NodeFacts>,
    pub(super) client: ApiClient<Tag>,
    pub(super) recorder: EventRecorder,
    pub(super) shown: Shown,
    pub(super) node: NodeAgent,
    pub(super) pulls: Pulls,
    pub(super) relist: Relist,
    pub(super) probes: Schedule,
    /// If not, `probes` stays empty.
    pub(super) lets_probes_sleep: bool,
    pub(super) sources: Sources,
    pub(super) pressure: Pressure,
    pub(super) shutdown: Shutdown,
    /// Rings when unwritten statuses are tried again.
    pub(super) statuses: Timer,
    /// Pods that want other resources than they have.
    pub(super) resizes: OrderedSet<Uid>,
    /// A static pod has ended: perhaps another version of it waits.
    pub(super) reads_again: bool,
    /// Who waits for the pods' use.
    pub(super) scrapers: Vec<Slot>,
    /// It was at work before the run began, and has not died since.
    pub(super) stands: bool,
    /// On disk: a network agent has run here.
    pub(super) network_is_set_up: bool,
    /// That has just happened: perhaps pods wait for it.
    pub(super) network_came: bool,
    /// Probing begins at random within a period only shortly after the kubelet's own start.
    pub(super) started_at: SimTime,
}

impl Hub {
    pub(super) fn new(config: Arc<Config>, facts: Arc<NodeFacts>, balancer: Slot) -> Self {
        let user = Str::from(format!("system:node:{}", facts.name));
        let client = ClientConfig::new(user).limited_to(config.kube_api_qps, config.kube_api_burst);
        let events = EventsConfig::new(COMPONENT, facts.name.clone()).limited_to(
            config.event_qps,
            config.event_burst,
            1,
        );
        Hub {
            client: ApiClient::new(client, balancer, |timer| KubeletIn::Client(timer).into()),
            recorder: EventRecorder::new(events),
            shown: Shown::default(),
            node: NodeAgent::default(),
            pulls: Pulls::default(),
            relist: Relist::default(),
            probes: Schedule::default(),
            lets_probes_sleep: true,
            sources: Sources::default(),
            pressure: Pressure::default(),
            shutdown: Shutdown::default(),
            statuses: Timer::default(),
            resizes: OrderedSet::new(),
            reads_again: false,
            scrapers: Vec::new(),
            stands: false,
            network_is_set_up: false,
            network_came: false,
            started_at: SimTime::ZERO,
            config,
            facts,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        self.started_at = cx.now();
        self.stands = start == Start::Boot && self.facts.stands;
        let period = self.config.pleg_relist_period;
        self.relist.phase = self.random_part(cx, period);
        self.show_certificate(cx);
        self.begin(cx);
    }

    pub(super) fn crash(&mut self) {
        self.stands = false;
        self.client.crash();
        self.recorder.crash();
        self.shown.crash();
        self.node = NodeAgent::default();
        self.pulls = Pulls::default();
        self.relist = Relist::default();
        self.probes = Schedule::default();
        self.sources = Sources::default();
        self.pressure = Pressure::default();
        self.shutdown = Shutdown::default();
        self.statuses = Timer::default();
        self.resizes.clear();
        self.reads_again = false;
        self.scrapers.clear();
    }

    /// A random part of `span`.
    pub(super) fn random_part(&self, cx: &mut Cx<'_>, span: Span) -> Span {
        Span::nanos(cx.chance(SPREAD).below(span.as_nanos()))
    }

    /// How long a pod waits after an attempt to start it failed.
    pub(super) fn back_off_period(&self, cx: &mut Cx<'_>) -> Span {
        BACK_OFF_PERIOD.0 + self.random_part(cx, BACK_OFF_PERIOD.1)
    }

    /// Asks the runtime something.
    pub(super) fn cri(&self, cx: &mut Cx<'_>, call: CriCall) {
        cx.hand_over(self.facts.runtime, CRI_CALL, RuntimeIn::Cri(call));
    }

    /// Records an event about a pod.
    pub(super) fn tell(&mut self, cx: &mut Cx<'_>, pod: &Pod, told: Told) {
        let about = ObjectReference::to(Kind::Pod, &pod.metadata);
        self.recorder.record(cx, &mut self.client, &about, told);
    }

    /// Answers whoever asked what the pods use.
    pub(super) fn send_samples(&mut self, cx: &mut Cx<'_>, samples: &Arc<[PodSample]>) {
        for scraper in std::mem::take(&mut self.scrapers) {
            let node = self.facts.name.clone();
            cx.stream(scraper, MetricsIn::Samples { node, samples: samples.clone() });
        }
    }
}
