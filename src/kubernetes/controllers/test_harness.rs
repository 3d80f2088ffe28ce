//! A test harness: controllers in their real runner, an in-memory API server, a stub kubelet, and
//! no network. Everything is instantaneous; time advances only when all are idle.

mod fake_api_server;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{
    Condition, Deployment, Describe, Kind, Object, ObjectKey, Pod, PodPhase, ReplicaSet, Resource,
    Str, Time,
};
use crate::client::InformerUpdate;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::wire::api::{ApiCall, ApiOk, WatchChange};
use crate::wire::decision_reasons::ReasonNote;
use crate::wire::metrics_server_messages::{
    ContainerSample, MetricsResponse, PodLocation, PodSample, TimestampedSample,
};

use super::config::Config;
use super::controller_trait::{Controller, ControllerView, MetricsQuery, PendingEvent};
use super::informers::Caches;
use super::shared_caches::metadata_cache::builtin_informer_id;
use super::work_queue_runner::{ControllerEntry, DynRunner, Runner, WorkerCallId};

use fake_api_server::FakeApiServer;

/// The maximum number of steps to run, so that an infinite loop fails the test instead of hanging it.
const MAX_STEPS: usize = 200_000;

/// Controllers together with their caches and a fake API server.
#[derive(Clone, Debug)]
pub(super) struct Harness {
    pub(super) config: Config,
    pub(super) store: FakeApiServer,
    pub(super) now: SimTime,
    pub(super) caches: Caches,
    runners: Vec<Box<dyn DynRunner>>,
    /// All write requests, in order.
    pub(super) writes: Vec<ApiCall>,
    pub(super) events: Vec<PendingEvent>,
    /// The reasons that the controllers gave for their decisions, in order.
    pub(super) reasons: Vec<ReasonNote>,
    /// Whether watch events are delivered to the informers.
    pub(super) watching: bool,
    pending_calls: VecDeque<(usize, WorkerCallId, ApiCall)>,
    /// The CPU usage per pod in millicores, as reported by the metrics server.
    pub(super) cpu: OrderedMap<Str, u64>,
}

impl Harness {
    /// Creates a harness with these controllers and no rate limit.
    pub(super) fn new(entries: &[ControllerEntry]) -> Harness {
        let config = Config { kube_api_qps: 0, ..Config::default() };
        let mut caches = Caches::new();
        for kind in Kind::ALL {
            let feed = InformerUpdate::Replace { items: Arc::new([]), version: 0 };
            caches.apply(builtin_informer_id(kind), feed, &mut |_, _| {});
        }
        Harness {
            runners: entries.iter().map(|entry| (entry.make)(&config)).collect(),
            config,
            store: FakeApiServer::default(),
            now: SimTime::from_secs(1_000),
            caches,
            writes: Vec::new(),
            events: Vec::new(),
            reasons: Vec::new(),
            watching: true,
            pending_calls: VecDeque::new(),
            cpu: OrderedMap::new(),
        }
    }

    pub(super) fn with_controller<C: Controller>() -> Harness {
        Harness::new(&[Runner::<C>::ENTRY])
    }

    /// Creates an object and returns the stored version.
    pub(super) fn create(&mut self, object: impl Into<Object>) -> Object {
        let result = self.store.handle_call(ApiCall::Create { object: object.into() }, self.now);
        let Ok(ApiOk::Object(object)) = result else { panic!("not made: {result:?}") };
        object
    }

    /// Stores an object, replacing any existing one.
    pub(super) fn put(&mut self, object: Object) {
        self.store.replace(object);
    }

    /// Modifies an object without a resource version check.
    pub(super) fn modify<R: Resource>(&mut self, key: &ObjectKey, change: impl FnOnce(&mut R)) {
        let current = self.get::<R>(key).expect("the object is there");
        let mut new = R::clone(&current);
        change(&mut new);
        self.store.replace(Arc::new(new).into_object());
    }

    pub(super) fn get<R: Resource>(&self, key: &ObjectKey) -> Option<Arc<R>> {
        self.store.objects.get(&(R::KIND, key.clone())).and_then(R::of).cloned()
    }

    /// All objects of one kind.
    pub(super) fn list_objects<R: Resource>(&self) -> Vec<Arc<R>> {
        self.store.objects.values().filter_map(R::of).cloned().collect()
    }

    /// Removes an object immediately, ignoring finalizers and grace periods.
    pub(super) fn remove(&mut self, kind: Kind, key: &ObjectKey) {
        self.store.remove(kind, key);
    }

    /// Runs until idle, calling `inspect` after each step.
    pub(super) fn run_until_idle_with(&mut self, inspect: &mut dyn FnMut(&Harness)) {
        for _ in 0..MAX_STEPS {
            if !self.try_run_one_step() {
                return;
            }
            inspect(self);
        }
        panic!("the controllers do not converge");
    }

    pub(super) fn run_until_idle(&mut self) {
        self.run_until_idle_with(&mut |_| {});
    }

    /// Advances the clock by `span`, running all work that becomes due.
    pub(super) fn advance_clock(&mut self, span: Span) {
        let until = self.now + span;
        loop {
            self.run_until_idle();
            let due = self.runners.iter().filter_map(|runner| runner.next_due(self.now)).min();
            match due.filter(|due| *due <= until) {
                Some(due) => self.now = due.max(self.now + Span::nanos(1)),
                None => break,
            }
        }
        self.now = until;
        self.run_until_idle();
    }

    /// Triggers every controller's periodic tick.
    pub(super) fn tick(&mut self) {
        let view = ControllerView {
            now: Time(self.now),
            event: None,
            caches: &self.caches,
            config: &self.config,
        };
        for runner in &mut self.runners {
            runner.tick(&view);
        }
        self.run_until_idle();
    }

    /// All recorded Events, as `reason: message`.
    pub(super) fn event_messages(&self) -> Vec<String> {
        self.events.iter().map(|event| format!("{}: {}", event.reason, event.message)).collect()
    }

    /// Takes the recorded writes, each formatted as verb and kind.
    pub(super) fn take_writes(&mut self) -> Vec<String> {
        let writes = std::mem::take(&mut self.writes);
        writes.iter().map(|call| format!("{} {}", call.verb(), call.kind())).collect()
    }

    /// Delivers one watch event, serves one call or runs one worker. Returns `false` if idle.
    fn try_run_one_step(&mut self) -> bool {
        if self.watching
            && let Some(change) = self.store.changes.pop_front()
        {
            self.deliver_change(change);
            return true;
        }
        if let Some((controller, call_id, call)) = self.pending_calls.pop_front() {
            if call.is_mutating() {
                self.writes.push(call.clone());
            }
            let result = self.store.handle_call(call, self.now);
            let view = ControllerView {
                now: Time(self.now),
                event: None,
                caches: &self.caches,
                config: &self.config,
            };
            self.events.extend(self.runners[controller].answer(&view, call_id, result));
            self.reasons.extend(self.runners[controller].take_reason().map(|reason| *reason));
            return true;
        }
        for (controller, runner) in self.runners.iter_mut().enumerate() {
            let view = ControllerView {
                now: Time(self.now),
                event: None,
                caches: &self.caches,
                config: &self.config,
            };
            let worker = runner.take(&view);
            if let Some((worker, _)) = worker {
                self.events.extend(runner.work(&view, worker));
                self.reasons.extend(runner.take_reason().map(|reason| *reason));
                for MetricsQuery { id, pods } in runner.questions() {
                    let measured = |target: &PodLocation| sample_usage(&self.cpu, self.now, target);
                    let samples = pods.iter().filter_map(measured).collect();
                    runner.told(
                        &view,
                        id,
                        Some(&Arc::new(MetricsResponse {
                            id,
                            samples,
                            is_server_down: false,
                            served: Arc::default(),
                        })),
                    );
                }
            }
            let mut sent = false;
            while let Some((call_id, call)) = runner.send(self.now) {
                self.pending_calls.push_back((controller, call_id, call));
                sent = true;
            }
            if sent || worker.is_some() {
                return true;
            }
        }
        false
    }

    /// Delivers one watch event without running any workers.
    pub(super) fn deliver_one_change(&mut self) {
        let change = self.store.changes.pop_front().expect("a change is pending");
        self.deliver_change(change);
    }

    pub(super) fn drop_pending_changes(&mut self) {
        self.store.changes.clear();
    }

    /// Delivers a delete event without deleting the object.
    pub(super) fn inject_deletion(&mut self, object: Object) {
        self.deliver_change(WatchChange::Deleted(object));
    }

    fn deliver_change(&mut self, change: WatchChange) {
        let (WatchChange::Added(object)
        | WatchChange::Modified(object)
        | WatchChange::Deleted(object)) = &change
        else {
            panic!("the store makes nothing else");
        };
        let Some(id) = self.caches.informer_id(object.kind()) else { return };
        let (config, runners, now) = (&self.config, &mut self.runners, Time(self.now));
        self.caches.apply(id, InformerUpdate::Change(change), &mut |caches, change| {
            for runner in runners.iter_mut() {
                runner.observe(&ControllerView { now, event: None, caches, config }, change);
            }
        });
    }
}

/// Returns a pod's resource usage over the last 15 s, all attributed to the container `app`.
fn sample_usage(
    cpu: &OrderedMap<Str, u64>,
    now: SimTime,
    target: &PodLocation,
) -> Option<TimestampedSample> {
    let cpu_milli = *cpu.get(&target.pod.name)?;
    let (pod, window) = (target.pod.clone(), Span::secs(15));
    let containers = vec![ContainerSample { name: "app".into(), cpu_milli, memory_bytes: 0 }];
    let sample = PodSample { pod, cpu_milli, memory_bytes: 0, window, containers };
    Some(TimestampedSample { at: Time(now), sample })
}

/// Builds a Deployment named `web` in the `default` namespace.
pub(super) fn web_deployment(replicas: i32, image: &str) -> Deployment {
    let mut deployment = Deployment::default();
    deployment.metadata.name = "web".into();
    deployment.metadata.namespace = "default".into();
    deployment.spec.replicas = replicas;
    let labels = [("app", "web")];
    deployment.spec.selector.match_labels = labels.into_iter().collect();
    deployment.spec.template.metadata.labels = labels.into_iter().collect();
    set_image(&mut deployment, image);
    deployment
}

pub(super) fn set_image(owner: &mut impl Describe, image: &str) {
    let container = crate::api::Container { image: image.into(), ..Default::default() };
    owner.pod_spec_mut().expect("it makes pods").containers = [container].into();
}

/// The ReplicaSet `default/NAME`, whose pods are labelled `app=NAME`.
pub(super) fn replica_set(name: &str, replicas: i32) -> ReplicaSet {
    let mut rs = ReplicaSet::default();
    rs.metadata.name = name.into();
    rs.metadata.namespace = "default".into();
    rs.spec.replicas = replicas;
    rs.spec.selector.match_labels = [("app", name)].into_iter().collect();
    rs.spec.template.metadata.labels = [("app", name)].into_iter().collect();
    rs
}

/// Marks a pod as running and ready on `n1`.
pub(super) fn mark_pod_ready(harness: &mut Harness, key: &ObjectKey) {
    let now = Time(harness.now);
    harness.modify::<Pod>(key, |pod| {
        pod.spec.node_name = "n1".into();
        pod.status.phase = PodPhase::Running;
        let ready = Condition::new(READY, true, Str::new(), Str::new());
        pod.status.conditions.set(ready, now);
    });
}

/// Removes terminating pods and marks the others ready. Returns whether anything changed.
pub(super) fn simulate_kubelet(harness: &mut Harness) -> bool {
    let pods = harness.list_objects::<Pod>();
    let mut acted = false;
    for pod in pods {
        if pod.metadata.is_terminating() {
            harness.remove(Kind::Pod, &pod.key());
            acted = true;
        } else if !pod.is_ready() && !pod.is_terminal() {
            mark_pod_ready(harness, &pod.key());
            acted = true;
        }
    }
    acted
}

/// The key of an object in the namespace `default`.
pub(super) fn default_namespace_key(name: &str) -> ObjectKey {
    ObjectKey::new("default", name)
}
