//! The API server actor: its state and message dispatch.

use std::sync::Arc;

use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, KindSupport, Str};
use crate::kernel::{FixedMap, OrderedMap, OrderedSet, Purpose, SimTime, Slot, Span, Start};
use crate::wire::Cx;
use crate::wire::Msg;
use crate::wire::api::StatusReason;
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::apiserver_messages::{ApiServerIn, ApiServerTimer, Outside};
use crate::wire::etcd::{EtcdIn, EtcdReply, EtcdRequest, Key, WatchRequest};
use crate::wire::external_writes::ExternalResult;

use super::admission::{REGISTRATIONS, Registrations, Tolerations};
use super::admission_webhook_calls::Network;
use super::authorize::Remembered;
use super::awaiting_authorization_webhook::Parked;
use super::bootstrap_objects::Boot;
use super::client_connections::Connections;
use super::config::Config;
use super::encryption_at_rest::Encryption;
use super::etcd_client::{Asker, EtcdClient};
use super::etcd_compaction::Compactor;
use super::event_ttl_leases::EventLeases;
use super::flow_control::KINDS as FLOW_CONTROL;
use super::in_flight_requests::Calls;
use super::pod_spec_interning::Specs;
use super::watchcache::{KindCache, Sync};
use super::watches::Watching;
use super::write_txn::read;

/// Random numbers for uids.
pub(super) const UID: Purpose = Purpose::named("uid");
/// Random numbers for the addresses and ports of Services.
pub(super) const CLUSTER_IP: Purpose = Purpose::named("cluster-ip");
/// Random numbers for the lives of watches.
pub(super) const WATCH_LIFE: Purpose = Purpose::named("watch-life");

/// A key that is read only to see whether etcd answers, and at which revision.
pub(super) const HEALTH_KEY: Key = arcstr::literal!("/registry/health");

/// The server looks after its watches this often.
const HOUSEKEEPING_PERIOD: Span = Span::secs(1);

/// One API server.
///
/// It keeps nothing on disk: after a crash it lists everything from etcd again.
#[derive(Clone, Debug)]
pub struct ApiServer {
    pub(super) config: Config,
    pub(super) tolerations: Tolerations,
    pub(super) etcd: EtcdClient,
    /// By [`Kind::index`]; those of kinds without a cache stay empty.
    pub(super) caches: Vec<KindCache>,
    pub(super) calls: Calls,
    pub(super) connections: Connections,
    pub(super) watching: Watching,
    pub(super) leases: EventLeases,
    pub(super) specs: Specs,
    pub(super) compactor: Compactor,
    pub(super) boot: Boot,
    /// The place of the next response on the watch stream from etcd; none while a new stream
    /// begins, whose first response is not here yet.
    pub(super) stream: Option<u32>,
    /// When the watches at etcd were last set up.
    pub(super) stream_since: SimTime,
    /// Whether a new attempt at the watches is due after a turn to another member.
    pub(super) rewatch_armed: bool,
    /// Whether the server is asking etcd how far it is, for reads that wait.
    pub(super) progress_armed: bool,
    pub(super) round: usize,
    /// What roles and bindings allow; none until somebody asks after a change.
    pub(super) policy: Option<Arc<RbacPolicy>>,
    /// Whether components have the roles of the beginning; none until somebody asks after a change.
    pub(super) roles_kept: Option<bool>,
    /// What was allowed when the run began, in a cluster that was there before. It is no knowledge of the
    /// process, and outlives it.
    pub(super) found_policy: Option<Arc<RbacPolicy>>,
    /// What the webhook for authorization has said.
    pub(super) remembered: Remembered,
    /// Who waits for it, by the number of the question.
    pub(super) parked: OrderedMap<u64, Parked>,
    /// Whom it can call.
    pub(super) network: Network,
    /// Components that were refused, why, and of which the observers know.
    pub(super) turned_away: OrderedSet<(Str, StatusReason)>,
    /// Who else is asked about writes.
    pub(super) registrations: Arc<Registrations>,
    /// The numbers of watches at etcd that were given out, and what each is for.
    pub(super) etcd_watches: FixedMap<i64, super::watches::Fed>,
    pub(super) next_etcd_watch: i64,
    /// Responses that outside clients have not collected yet, by request number.
    pub(super) external_results: OrderedMap<u64, ExternalResult>,
    /// Whether the note of a call has its stages and what admission changed. It outlives the process.
    pub(crate) describes_calls: bool,
}

impl ApiServer {
    /// A server that keeps its objects in these members of etcd, the first one preferred.
    #[must_use]
    pub fn new(config: Config, etcd: Vec<Slot>) -> Self {
        let tolerations = Tolerations::new(&config);
        ApiServer {
            tolerations,
            etcd: EtcdClient::new(etcd),
            caches: (0..=Kind::ALL.len()).map(|_| KindCache::new(Kind::Event)).collect(),
            calls: Calls::new(&config),
            config,
            connections: Connections::default(),
            watching: Watching::default(),
            leases: EventLeases::default(),
            specs: Specs::default(),
            compactor: Compactor::default(),
            boot: Boot::default(),
            stream: None,
            stream_since: SimTime::ZERO,
            rewatch_armed: false,
            progress_armed: false,
            round: 0,
            policy: None,
            roles_kept: None,
            found_policy: None,
            remembered: Remembered::default(),
            parked: OrderedMap::new(),
            network: Network::default(),
            turned_away: OrderedSet::new(),
            registrations: Arc::default(),
            etcd_watches: FixedMap::default(),
            next_etcd_watch: 1,
            external_results: OrderedMap::new(),
            describes_calls: true,
        }
        .with_caches()
    }

    /// The same on a machine from which it can call webhooks.
    #[must_use]
    pub fn in_network(self, network: Network) -> Self {
        ApiServer { network, ..self }
    }

    fn with_caches(mut self) -> Self {
        for kind in Kind::ALL {
            self.caches[kind.index()] = KindCache::new(kind);
        }
        self
    }

    /// A life begins.
    pub fn start(&mut self, cx: &mut Cx<'_>, start: Start) {
        if start == Start::Restart {
            self.etcd.close_streams(cx);
        }
        for kind in self.fed_kinds() {
            self.list_kind(cx, kind);
        }
        cx.after(HOUSEKEEPING_PERIOD, timer(ApiServerTimer::Housekeeping));
        self.arm_endpoint_lease(cx);
        if !self.config.etcd_compaction_interval.is_zero() {
            cx.after(self.config.etcd_compaction_interval, timer(ApiServerTimer::Compact));
        }
    }

    /// The process is gone: everything it knew is forgotten. Numbers of requests and watches go
    /// on, as the ports of new connections do, so that nothing old can be taken for new.
    pub fn crash(&mut self) {
        let mut etcd = self.etcd.clone();
        etcd.reset();
        let next_etcd_watch = self.next_etcd_watch;
        *self = ApiServer {
            etcd,
            next_etcd_watch,
            found_policy: self.found_policy.take(),
            network: self.network.clone(),
            describes_calls: self.describes_calls,
            ..ApiServer::new(self.config.clone(), self.etcd.members())
        };
    }

    /// The same server for an external etcd, whose members it takes in turn.
    pub(crate) fn with_external_etcd(mut self) -> Self {
        self.etcd.rotate();
        self
    }

    /// Replaces the `EncryptionConfiguration`; the real server reads the file when it starts.
    pub fn set_encryption(&mut self, encryption: Encryption) {
        self.config.encryption = encryption;
    }

    /// What it encrypts, and what it can read.
    #[must_use]
    pub const fn encryption(&self) -> &Encryption {
        &self.config.encryption
    }

    /// Whether its feature gates let it serve a kind.
    #[doc(hidden)]
    #[must_use]
    pub fn serves_kind(&self, kind: Kind) -> bool {
        self.config.gates.serve(kind)
    }

    /// Whether the caches have had their first lists. A health check then depends on etcd alone.
    ///
    /// Source: kubernetes/apiserver:pkg/server/healthz (`etcd`, `informer-sync`).
    #[must_use]
    pub fn is_ready(&self) -> bool {
        let cache = |kind: Kind| &self.caches[kind.index()];
        cached_kinds().all(|kind| cache(kind).is_ready())
            && REGISTRATIONS
                .into_iter()
                .chain(FLOW_CONTROL)
                .all(|kind| cache(kind).sync != Sync::Listing || cache(kind).is_ready())
    }

    /// A message arrives.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: ApiServerIn) {
        match msg {
            ApiServerIn::Open => {
                self.forget_watches_of(from);
                self.connections.open(cx, from);
            }
            ApiServerIn::Close => self.forget_client(from),
            ApiServerIn::Refused(client) => self.forget_client(client),
            ApiServerIn::Request(request) => {
                if self.connections.receive(cx, from) {
                    self.arrive(cx, Some(from), request);
                }
            }
            ApiServerIn::External(write) => self.external_write(cx, write),
            ApiServerIn::Watch(start) => {
                if self.connections.receive(cx, from) {
                    self.start_watch(cx, from, *start);
                }
            }
            ApiServerIn::StopWatch(watch) => {
                if self.connections.receive(cx, from) {
                    self.stop_watch(cx, (from, watch));
                }
            }
            ApiServerIn::Ping => self.connections.ping(cx, from),
            ApiServerIn::Healthz => {
                if self.is_ready() {
                    let probe = EtcdRequest::Range(read(&HEALTH_KEY));
                    self.etcd.ask(cx, Asker::Health(from, cx.now()), probe);
                }
            }
            ApiServerIn::Etcd(reply) => self.hear_etcd(cx, from, reply),
            ApiServerIn::Outside(Outside::CertificatesRenewed) => {
                self.config.access.certificates_made = cx.now();
                self.turned_away.clear();
            }
            ApiServerIn::Reviewed(review) => self.reviewed(cx, &review),
            ApiServerIn::AccessReviewed { number, allowed } => {
                self.access_reviewed(cx, number, allowed.ok_or("connection refused"));
            }
            ApiServerIn::Timer(timer) => self.ring(cx, timer),
        }
    }

    fn hear_etcd(&mut self, cx: &mut Cx<'_>, from: Slot, reply: EtcdReply) {
        match reply {
            EtcdReply::Response { id, result } => {
                self.etcd.heard(from, &result);
                let Some(asker) = self.etcd.answered(cx.now(), id) else { return };
                match asker {
                    Asker::Call(call) => self.etcd_answered(cx, call, *result),
                    Asker::List(kind) => self.kind_listed(cx, kind, *result),
                    Asker::Lease => self.lease_answered(cx, *result),
                    Asker::EndpointLease => self.endpoint_lease_answered(cx, *result),
                    Asker::CompactTurn => self.compaction_decided(cx, *result),
                    Asker::Health(balancer, asked) => {
                        let waited = cx.now().since(asked);
                        if result.is_ok() && waited <= self.config.etcd_healthcheck_timeout {
                            cx.stream(balancer, BalancerIn::Healthy);
                        }
                    }
                    Asker::Compact => {}
                }
            }
            EtcdReply::Watch(response) => {
                if from == self.etcd.member() {
                    self.etcd_watch(cx, &response);
                }
            }
            EtcdReply::Refused => self.member_is_lost(cx, from),
        }
    }

    fn ring(&mut self, cx: &mut Cx<'_>, timer: ApiServerTimer) {
        match timer {
            ApiServerTimer::Proceed(call) => self.proceed(cx, call),
            ApiServerTimer::GiveUp(call) => self.give_up(cx, call),
            ApiServerTimer::WebhookDeadline(call) => self.go_on_after_webhooks(cx, call),
            ApiServerTimer::AuthorizerDeadline(number) => {
                self.access_reviewed(cx, number, Err("context deadline exceeded"));
            }
            ApiServerTimer::EtcdDeadline => self.expire(cx),
            ApiServerTimer::Housekeeping => self.keep_house(cx),
            ApiServerTimer::Retry(what) => self.retry(cx, what),
            ApiServerTimer::Compact => self.compact(cx),
            ApiServerTimer::RenewEndpoint => self.renew_endpoint(cx),
            ApiServerTimer::Gathered(kind) => {
                self.caches[usize::from(kind)].hand_out(cx, &mut self.connections);
            }
        }
    }

    fn forget_client(&mut self, client: Slot) {
        self.connections.close(client);
        self.forget_watches_of(client);
    }

    fn keep_house(&mut self, cx: &mut Cx<'_>) {
        cx.after(HOUSEKEEPING_PERIOD, timer(ApiServerTimer::Housekeeping));
        self.round = self.round.wrapping_add(1);
        for client in self.connections.drop_silent(cx.now()) {
            self.forget_watches_of(client);
        }
        self.look_after_watches(cx);
        self.check_stream(cx);
        for silent in self.etcd.check_members(cx) {
            self.member_is_lost(cx, silent);
        }
        if self.config.registrations || self.config.flow_control {
            let is_idle = |kind: &Kind| self.caches[kind.index()].sync == Sync::Idle;
            let idle: Vec<Kind> = self.special_kinds().filter(is_idle).collect();
            idle.into_iter().for_each(|kind| self.list_kind(cx, kind));
        }
    }

    /// The kinds that etcd feeds to this server.
    pub(super) fn fed_kinds(&self) -> impl Iterator<Item = Kind> + use<> {
        cached_kinds().chain(self.special_kinds())
    }

    /// Those that only some clusters use, so that others need not watch them.
    fn special_kinds(&self) -> impl Iterator<Item = Kind> + use<> {
        let registrations = self.config.registrations.then_some(REGISTRATIONS);
        let flow_control = self.config.flow_control.then_some(FLOW_CONTROL);
        registrations.into_iter().flatten().chain(flow_control.into_iter().flatten())
    }

    /// From now on somebody says whose turn it is.
    pub fn watch_flow_control(&mut self) {
        self.config.flow_control = true;
        self.boot.forget_list();
    }

    /// From now on webhooks and policies play a role.
    pub fn watch_registrations(&mut self) {
        self.config.registrations = true;
    }

    /// Objects of a kind have changed.
    pub(super) fn registrations_changed(&mut self, kind: Kind) {
        if REGISTRATIONS.contains(&kind) {
            let said = &self.config.webhooks;
            self.registrations = Arc::new(Registrations::of(&self.caches, said));
        }
        // What stands there counts when both kinds are known.
        let known = |kind: Kind| self.caches[kind.index()].is_ready();
        if FLOW_CONTROL.contains(&kind)
            && FLOW_CONTROL.into_iter().all(known)
            && let Some(fairness) = &mut self.calls.fairness
        {
            fairness.read(&self.caches, self.config.seats());
        }
    }
}

/// The kinds that have a watch cache: those that components watch, but for Events, which are many
/// and short-lived.
///
/// Simplified: upstream has a cache for every kind but Events.
/// Source: kubernetes/kubernetes:pkg/kubeapiserver/default_storage_factory_builder.go
/// (`DefaultWatchCacheSizes`: 0 for events).
pub(super) fn cached_kinds() -> impl Iterator<Item = Kind> {
    Kind::ALL.into_iter().filter(|kind| is_cached(*kind))
}

/// Whether `kind` has a watch cache.
pub(super) const fn is_cached(kind: Kind) -> bool {
    matches!(kind.facts().effect, KindSupport::Simulated)
        && !matches!(
            kind,
            Kind::Event
                | Kind::CSIDriver
                | Kind::CSIStorageCapacity
                | Kind::CustomResourceDefinition
                | Kind::MutatingWebhookConfiguration
                | Kind::ValidatingWebhookConfiguration
                | Kind::ValidatingAdmissionPolicy
                | Kind::ValidatingAdmissionPolicyBinding
                | Kind::MutatingAdmissionPolicy
                | Kind::MutatingAdmissionPolicyBinding
                | Kind::NetworkPolicy
                | Kind::Ingress
                | Kind::IngressClass
                | Kind::FlowSchema
                | Kind::PriorityLevelConfiguration
                | Kind::DeviceClass
                | Kind::DeviceTaintRule
                | Kind::ResourceClaim
                | Kind::ResourceClaimTemplate
                | Kind::ResourceSlice
        )
}

/// A timer as a message to oneself.
pub(super) const fn timer(timer: ApiServerTimer) -> Msg {
    Msg::ApiServer(ApiServerIn::Timer(timer))
}

impl EtcdClient {
    /// Ends what streams an earlier life of this process may have left at the members.
    fn close_streams(&self, cx: &mut Cx<'_>) {
        for member in self.members() {
            cx.stream(member, Msg::Etcd(EtcdIn::Watch(Box::new(WatchRequest::CloseStream))));
        }
    }
}
