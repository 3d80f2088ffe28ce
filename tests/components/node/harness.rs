//! A single-node test harness: the kubelet, runtime, proxy, a client and a minimal API server.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::{
    Container, EndpointSlice, Event as EventText, Kind, Labels, Object, ObjectKey, Pod, Service,
    Time, Uid,
};
use prova_kernel::{Event, LinkSpec, Links, Sim, SimTime, Slot, Span, StartReason, World};
use prova_node::kubelet::{Config as KubeletConfig, Kubelet, NodeProperties};
use prova_node::proxy::{CacheUpdateMemo, Config as ProxyConfig, Proxy};
use prova_node::runtime::{Config as RuntimeConfig, MachineSpec, PodNetworkRoutes, Runtime};
use prova_traffic::{ClientOrigin, Config as TrafficConfig, TrafficClient, TrafficGenerator};
use prova_wire::api::{
    ApiCall, ApiOk, ApiReply, ApiRequest, ApiResponse, ConnectionCounters, DeleteOptions,
    FieldSelector, ListWatchScope, Patch, Status, StatusReason, WatchChange, WatchEvent,
};
use prova_wire::apiserver_messages::ApiServerIn;
use prova_wire::cri::RuntimeReply;
use prova_wire::kube_proxy_messages::ProxyIn;
use prova_wire::kubelet_messages::KubeletIn;
use prova_wire::node_machine_messages::{EntryPoint, RuntimeFault, RuntimeIn};
use prova_wire::traffic_client_messages::{RateCurve, TrafficIn};
use prova_wire::{Cx, Msg, Note};

pub(crate) const API: Slot = Slot(0);
pub(crate) const KUBELET: Slot = Slot(1);
pub(crate) const MACHINE: Slot = Slot(2);
pub(crate) const PROXY: Slot = Slot(3);
pub(crate) const CLIENT: Slot = Slot(4);

#[derive(Clone, Debug)]
pub(crate) struct NodeWorld {
    pub(crate) api: FakeApi,
    pub(crate) kubelet: Kubelet,
    pub(crate) machine: Runtime,
    pub(crate) proxy: Proxy,
    pub(crate) cache_memo: CacheUpdateMemo,
    pub(crate) traffic: TrafficGenerator,
}

/// A minimal API server with only a store and watches.
#[derive(Clone, Debug, Default)]
pub(crate) struct FakeApi {
    pub(crate) objects: BTreeMap<(Kind, ObjectKey), Object>,
    version: u64,
    watches: Vec<FakeWatch>,
    counters: BTreeMap<Slot, ConnectionCounters>,
    pub(crate) log: Vec<String>,
    pub(crate) status_writes: usize,
    /// The time of each Lease write.
    pub(crate) lease_writes: Vec<SimTime>,
    /// Whether Lease writes fail, as with a full etcd.
    pub(crate) full: bool,
}

#[derive(Clone, Debug)]
struct FakeWatch {
    client: Slot,
    number: u32,
    kind: Kind,
    scope: ListWatchScope,
    sequence: u32,
}

fn is_in_scope(scope: &ListWatchScope, object: &Object) -> bool {
    match (&scope.field, object) {
        (Some(FieldSelector::NodeName(node)), Object::Pod(pod)) => pod.spec.node_name == *node,
        (Some(FieldSelector::Name(name)), _) => object.meta().name == *name,
        (Some(FieldSelector::NodeName(_)), _) => false,
        (None, _) => true,
    }
}

fn error_status(reason: StatusReason) -> Status {
    Status::new(reason, "no")
}

impl FakeApi {
    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: ApiServerIn) {
        let tally = self.counters.entry(from).or_default();
        match msg {
            ApiServerIn::Open => {
                *tally = ConnectionCounters::default();
                self.watches.retain(|watch| watch.client != from);
                cx.stream(from, wrap_reply(from, ApiReply::Opened));
            }
            ApiServerIn::Ping => {
                let tally = *tally;
                cx.stream(from, wrap_reply(from, ApiReply::Pong(tally)));
            }
            ApiServerIn::Request(request) => {
                tally.received += 1;
                self.handle_request(cx, from, *request);
            }
            ApiServerIn::Watch(start) => {
                tally.received += 1;
                let watch = FakeWatch {
                    client: from,
                    number: start.watch,
                    kind: start.kind,
                    scope: start.scope,
                    sequence: 0,
                };
                self.watches.push(watch);
            }
            _ => {}
        }
    }

    fn send(&mut self, cx: &mut Cx<'_>, to: Slot, reply: ApiReply) {
        if to != Slot::OUTSIDE {
            self.counters.entry(to).or_default().sent += 1;
            cx.stream(to, wrap_reply(to, reply));
        }
    }

    fn handle_request(&mut self, cx: &mut Cx<'_>, from: Slot, request: ApiRequest) {
        let result = self.call(cx, request.call);
        let reply =
            ApiReply::Response(Box::new(ApiResponse { retry: None, id: request.id, result }));
        self.send(cx, from, reply);
    }

    fn call(&mut self, cx: &mut Cx<'_>, call: ApiCall) -> Result<ApiOk, Status> {
        match call {
            ApiCall::Get { kind, key } => {
                let found = self.objects.get(&(kind, key)).cloned();
                found.map(ApiOk::Object).ok_or(error_status(StatusReason::NotFound))
            }
            ApiCall::List { kind, scope } => {
                let of_kind = self.objects.iter().filter(|((existing, _), _)| *existing == kind);
                let items =
                    of_kind.map(|(_, object)| object).filter(|object| is_in_scope(&scope, object));
                Ok(ApiOk::List { items: items.cloned().collect(), version: self.version })
            }
            ApiCall::Create { object } => {
                if let Object::Event(event) = &object {
                    self.log_event(cx.now(), event);
                }
                if self.objects.contains_key(&(object.kind(), object.key())) {
                    return Err(error_status(StatusReason::AlreadyExists));
                }
                Ok(ApiOk::Object(self.store(cx, object, WatchChange::Added)))
            }
            ApiCall::Update { object, .. } => {
                if object.kind() == Kind::Lease {
                    self.lease_writes.push(cx.now());
                    if self.full {
                        return Err(error_status(StatusReason::InternalError));
                    }
                }
                Ok(ApiOk::Object(self.store(cx, object, WatchChange::Modified)))
            }
            ApiCall::Patch { kind, key, patch } => self.patch(cx, (kind, key), *patch),
            ApiCall::Delete { kind, key, options } => self.delete(cx, (kind, key), &options),
            ApiCall::Bind { .. } | ApiCall::Evict { .. } | ApiCall::Token { .. } => {
                Err(error_status(StatusReason::BadRequest))
            }
        }
    }

    fn store(
        &mut self,
        cx: &mut Cx<'_>,
        mut object: Object,
        to_change: fn(Object) -> WatchChange,
    ) -> Object {
        self.version += 1;
        let version = self.version;
        let meta = object.meta_mut();
        meta.resource_version = version;
        if meta.uid.is_unset() {
            meta.uid = Uid::new(version + 1000);
            meta.creation_timestamp = Some(Time(cx.now()));
        }
        self.objects.insert((object.kind(), object.key()), object.clone());
        self.notify_watchers(cx, &object, to_change);
        object
    }

    fn notify_watchers(
        &mut self,
        cx: &mut Cx<'_>,
        object: &Object,
        to_change: fn(Object) -> WatchChange,
    ) {
        for index in 0..self.watches.len() {
            let watch = &mut self.watches[index];
            if watch.kind != object.kind() || !is_in_scope(&watch.scope, object) {
                continue;
            }
            let event = WatchEvent {
                watch: watch.number,
                place: watch.sequence,
                change: to_change(object.clone()),
            };
            watch.sequence += 1;
            let client = watch.client;
            self.send(cx, client, ApiReply::Watch(event));
        }
    }

    fn patch(
        &mut self,
        cx: &mut Cx<'_>,
        at: (Kind, ObjectKey),
        patch: Patch,
    ) -> Result<ApiOk, Status> {
        let Some(existing) = self.objects.get(&at).cloned() else {
            return Err(error_status(StatusReason::NotFound));
        };
        match (existing, patch) {
            (Object::Pod(pod), Patch::Status(Object::Pod(update))) => {
                if update.metadata.uid != pod.metadata.uid {
                    return Err(error_status(StatusReason::Conflict));
                }
                self.status_writes += 1;
                let mut changed = Pod::clone(&pod);
                let mut conditions = pod.status.conditions.clone();
                conditions.merge(&update.status.conditions);
                changed.status = update.status.clone();
                changed.status.conditions = conditions;
                self.log_status(cx.now(), &changed);
                Ok(ApiOk::Object(self.store(cx, changed.into(), WatchChange::Modified)))
            }
            (Object::Node(node), Patch::Status(Object::Node(update))) => {
                let mut changed = prova_api::Node::clone(&node);
                changed.status = update.status.clone();
                Ok(ApiOk::Object(self.store(cx, changed.into(), WatchChange::Modified)))
            }
            (Object::Event(event), Patch::Merge(update)) => {
                let mut changed = EventText::clone(&event);
                changed.count =
                    update["count"].as_i64().and_then(|count| i32::try_from(count).ok()).unwrap();
                changed.message = update["message"].as_str().unwrap().into();
                let changed = Arc::new(changed);
                self.log_event(cx.now(), &changed);
                Ok(ApiOk::Object(self.store(cx, changed.into(), WatchChange::Modified)))
            }
            (existing, patch) => panic!("{patch:?} of {existing:?}"),
        }
    }

    fn delete(
        &mut self,
        cx: &mut Cx<'_>,
        at: (Kind, ObjectKey),
        options: &DeleteOptions,
    ) -> Result<ApiOk, Status> {
        let Some(existing) = self.objects.get(&at).cloned() else {
            return Err(error_status(StatusReason::NotFound));
        };
        if options.uid.is_some_and(|uid| uid != existing.meta().uid) {
            return Err(error_status(StatusReason::Conflict));
        }
        let default_grace = if let Object::Pod(pod) = &existing {
            pod.spec.termination_grace_period_seconds
        } else {
            0
        };
        let grace = options.grace_period_seconds.unwrap_or(default_grace);
        let mut deleted = existing;
        if grace > 0 {
            let at = cx.now() + Span::secs(u64::try_from(grace).unwrap_or(0));
            deleted.meta_mut().deletion_timestamp = Some(Time(at));
            deleted.meta_mut().deletion_grace_period_seconds = Some(grace);
            return Ok(ApiOk::Object(self.store(cx, deleted, WatchChange::Modified)));
        }
        self.objects.remove(&at);
        self.version += 1;
        deleted.meta_mut().resource_version = self.version;
        self.log.push(format!("{} {} removed", format_time(cx.now()), deleted.meta().name));
        self.notify_watchers(cx, &deleted, WatchChange::Deleted);
        Ok(ApiOk::Object(deleted))
    }

    fn log_event(&mut self, now: SimTime, event: &Arc<EventText>) {
        let name = &event.involved_object.name;
        self.log.push(format!("{} {name} {}: {}", format_time(now), event.reason, event.message));
    }

    fn log_status(&mut self, now: SimTime, pod: &Pod) {
        let status = &pod.status;
        let holds: Vec<&str> = ["PodReadyToStartContainers", "Initialized", "Ready"]
            .into_iter()
            .filter(|kind| status.conditions.is_true(kind))
            .collect();
        let restarts: i32 =
            status.container_statuses.iter().map(|status| status.restart_count).sum();
        let name = &pod.metadata.name;
        self.log.push(format!(
            "{} {name} is {:?} [{}] ip={} restarts={restarts}",
            format_time(now),
            status.phase,
            holds.join(" "),
            status.pod_ip
        ));
    }
}

fn format_time(now: SimTime) -> String {
    let millis = now.as_nanos() / 1_000_000;
    format!("{:>3}.{:03}", millis / 1000, millis % 1000)
}

fn wrap_reply(to: Slot, reply: ApiReply) -> Msg {
    if to == PROXY { ProxyIn::Api(reply).into() } else { KubeletIn::Api(reply).into() }
}

impl World for NodeWorld {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_>, event: Event<Msg>) {
        let from = event.from.slot;
        match event.msg {
            Msg::Balancer(_) => cx.stream(from, wrap_reply(from, ApiReply::Connected(Some(API)))),
            Msg::ApiServer(msg) => self.api.handle(cx, from, msg),
            Msg::Kubelet(msg) => self.kubelet.handle(cx, from, msg),
            Msg::Runtime(msg) => self.machine.handle(cx, from, msg),
            Msg::Proxy(msg) => self.proxy.handle(cx, (from, msg), &mut self.cache_memo),
            Msg::Traffic(msg) => self.traffic.handle(cx, from, msg),
            other => panic!("nobody here takes {}", other.label()),
        }
    }

    fn start(&mut self, cx: &mut Cx<'_>, slot: Slot, start: StartReason) {
        match slot {
            KUBELET => self.kubelet.start(cx, start),
            MACHINE => self.machine.start(cx, start),
            PROXY => self.proxy.start(cx, start),
            CLIENT => self.traffic.start(cx, start),
            _ => {}
        }
    }

    fn crash(&mut self, slot: Slot) {
        match slot {
            KUBELET => self.kubelet.crash(),
            MACHINE => self.machine.crash(),
            PROXY => self.proxy.crash(),
            CLIENT => self.traffic.crash(),
            _ => {}
        }
    }

    fn refused(&mut self, cx: &mut Cx<'_>, event: &Event<Msg>) {
        if let Msg::Runtime(RuntimeIn::Cri(_)) = &event.msg {
            cx.stream(event.from.slot, KubeletIn::Runtime(RuntimeReply::Unavailable));
        }
    }
}

pub(crate) struct NodeHarness {
    pub(crate) sim: Sim<NodeWorld>,
    calls: u64,
}

impl NodeHarness {
    /// A node with `rate` requests per second to the Service `web`. Each image pull takes 2 s.
    pub(crate) fn new(rate: u64) -> Self {
        Self::with_create_time(rate, RuntimeConfig::default().create_container)
    }

    pub(crate) fn with_create_time(rate: u64, create_container: Span) -> Self {
        let config =
            Arc::new(KubeletConfig { start_spread: Span::millis(1), ..KubeletConfig::default() });
        let facts = NodeProperties::new("n1".into(), (2000, 4 << 30), MACHINE, &config).numbered(1);
        let mut runtime = RuntimeConfig { create_container, ..RuntimeConfig::default() };
        runtime.images.size_min = 80_000_000;
        runtime.images.size_max = 80_000_000;
        let machine = MachineSpec {
            node: "n1".into(),
            zone: "a".into(),
            kubelet: KUBELET,
            proxy: PROXY,
            proxy_is_pod: false,
            address: facts.address.clone(),
            pod_prefix: facts.pod_prefix(),
            cpu_milli: 2000,
            stock: prova_node::runtime::NodeResourceLimits::default(),
            routes: Arc::new(PodNetworkRoutes::to([("n1".into(), MACHINE)])),
        };
        let client = TrafficClient {
            name: "shopper".into(),
            service: ObjectKey::new("default", "web"),
            url: None,
            port: 0,
            through: Arc::new([]),
            curve: RateCurve { even: true, ..RateCurve::constant(rate * 1000) },
            origin: ClientOrigin::Machine(MACHINE),
            door: EntryPoint::Inside,
            sources: 1,
        };
        let proxy = ProxyConfig { start_spread: Span::millis(1), ..ProxyConfig::default() };
        let world = NodeWorld {
            api: FakeApi::default(),
            kubelet: Kubelet::new(config, Arc::new(facts), API),
            machine: Runtime::new(Arc::new(runtime), machine),
            proxy: Proxy::new(Arc::new(proxy), "n1".into(), (MACHINE, API)),
            cache_memo: CacheUpdateMemo::default(),
            traffic: TrafficGenerator::new(Arc::new(TrafficConfig::default()), client),
        };
        let mut links = Links::default();
        let site = links.add_site(None);
        let there = links.add_site(Some((site, LinkSpec::clean(Span::millis(1), Span::ZERO))));
        links.place(API, site);
        for slot in [KUBELET, MACHINE, PROXY, CLIENT] {
            links.place(slot, there);
        }
        let mut sim = Sim::new(world, 5, links, 1);
        sim.boot();
        NodeHarness { sim, calls: 0 }
    }

    pub(crate) fn call(&mut self, call: ApiCall) {
        self.calls += 1;
        let request =
            ApiRequest { id: self.calls, user: "test".into(), login: None, call, spelled: None };
        self.sim.inject(API, ApiServerIn::Request(Box::new(request)));
    }

    pub(crate) fn create(&mut self, object: impl Into<Object>) {
        self.call(ApiCall::Create { object: object.into() });
    }

    pub(crate) fn delete(&mut self, name: &str, grace_period_seconds: Option<i64>) {
        let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
        self.call(ApiCall::Delete {
            kind: Kind::Pod,
            key: ObjectKey::new("default", name),
            options,
        });
    }

    pub(crate) fn inject_fault(&mut self, fault: RuntimeFault) {
        self.sim.inject(MACHINE, RuntimeIn::Fault(Box::new(fault)));
    }

    pub(crate) fn set_rate(&mut self, rate: u64) {
        let curve = RateCurve { even: true, ..RateCurve::constant(rate * 1000) };
        self.sim.inject(CLIENT, TrafficIn::SetRate(Box::new(curve)));
    }

    pub(crate) fn run_until(&mut self, secs: u64) {
        let until = SimTime::from_secs(secs);
        self.sim.run_for(until.since(self.sim.now()));
    }

    pub(crate) fn api(&self) -> &FakeApi {
        &self.sim.world().api
    }

    pub(crate) fn pod(&self, name: &str) -> Option<Arc<Pod>> {
        let key = (Kind::Pod, ObjectKey::new("default", name));
        let Some(Object::Pod(pod)) = self.api().objects.get(&key) else { return None };
        Some(pod.clone())
    }

    /// Clears the log and returns the lines that contain one of `patterns`.
    pub(crate) fn take_log(&mut self, patterns: &[&str]) -> Vec<String> {
        let log = std::mem::take(&mut self.sim.world_mut().api.log);
        log.into_iter().filter(|line| patterns.iter().any(|word| line.contains(word))).collect()
    }
}

/// A pod on the node with one container.
pub(crate) fn make_pod(name: &str, change: impl FnOnce(&mut Pod, &mut Container)) -> Pod {
    let mut container =
        Container { name: "app".into(), image: "shop/web:1".into(), ..Container::default() };
    let mut pod = Pod::default();
    pod.metadata.name = name.into();
    pod.metadata.namespace = "default".into();
    pod.spec.node_name = "n1".into();
    change(&mut pod, &mut container);
    pod.spec.containers = vec![container].into();
    pod
}

/// Builds the Service `web` and an EndpointSlice that lists the given pods.
pub(crate) fn web_service(pods: &[&Pod]) -> (Service, EndpointSlice) {
    use prova_api::service::{
        Endpoint, EndpointConditions, EndpointPort, SERVICE_NAME_LABEL, ServicePort,
    };
    let mut service = Service::default();
    service.metadata.name = "web".into();
    service.metadata.namespace = "default".into();
    service.spec.ports.push(ServicePort { port: 80, ..ServicePort::default() });
    let mut slice = EndpointSlice::default();
    slice.metadata.name = "web-1".into();
    slice.metadata.namespace = "default".into();
    slice.metadata.labels = Labels::default().with(SERVICE_NAME_LABEL, "web");
    slice.ports.push(EndpointPort { port: 8080, ..EndpointPort::default() });
    slice.endpoints = pods
        .iter()
        .map(|pod| Endpoint {
            addresses: vec![pod.status.pod_ip.clone()],
            conditions: EndpointConditions { ready: true, serving: true, terminating: false },
            node_name: pod.spec.node_name.clone(),
            target_ref: Some(prova_api::ObjectReference::to(Kind::Pod, &pod.metadata)),
            ..Endpoint::default()
        })
        .collect();
    (service, slice)
}
