//! The controller interface: handle changes, enqueue keys, and reconcile desired with actual state
//! for one key at a time.
//!
//! A controller never blocks or does I/O. [`Controller::reconcile`] reads the caches and returns a
//! [`ReconcilePlan`]: API calls, Events to record, and the next step. The runner makes the calls, holds the
//! key until all responses have arrived, and then resumes the controller ([`NextStep::Resume`]) or finishes
//! the sync. All state is therefore plain data, and a controller can be tested without a cluster.
//!
//! Controllers are *level-triggered*: a key only identifies what to sync, and the actions depend on the
//! current state alone. Losing state kept between syncs may cost time, but never correctness. Each controller
//! lists such state in its header under `Soft state:`.
//!
//! **To add a controller:**
//!
//! 1. Implement [`Controller`] in a new file. `job/ttl_after_finished.rs` is a small example. `KINDS` names what
//!    it watches, `observe` enqueues keys, and `reconcile` plans the API calls.
//! 2. Add `pub mod` to `lib.rs`, and a line to [`CONTROLLERS`].
//! 3. It calls as the service account `ACCOUNT`, by default its `NAME`, which needs its role in
//!    `src/kubernetes/api/rbac/bootstrap_policy`.
//! 4. Test it without a cluster on `test_harness.rs`, and in a scenario.
//!
//! Source: kubernetes/community:contributors/devel/sig-api-machinery/controllers.md.

use std::fmt::{Debug, Display};
use std::sync::Arc;

use serde_json::Value;

use crate::api::{
    EventType, Kind, Object, ObjectMeta, ObjectReference, ReplicaSet, ReplicationController,
    Resource, Str, Time, Unstructured,
};
use crate::client::{RetryLimit, WorkQueue};
use crate::kernel::{EventId, SimTime, Span};
use crate::wire::api::{ApiCall, ApiOk, ObjectPart, Status, StatusReason, VerbAndSubresource};
use crate::wire::decision_reasons::ReasonNote;
use crate::wire::metrics_server_messages::{MetricsResponse, PodLocation};

use super::api_service_availability::ApiServiceController;
use super::attach_detach::AttachDetachController;
use super::certificates::{CertificateApprover, CertificateSigner};
use super::config::Config;
use super::cronjob::CronJobController;
use super::daemonset::DaemonSetController;
use super::deployment::DeploymentController;
use super::device_taint_eviction::DeviceTaintEvictionController;
use super::disruption::DisruptionController;
use super::endpoint_slice::EndpointSliceController;
use super::endpoint_slice_mirroring::EndpointSliceMirroringController;
use super::enqueue_causes::EnqueueCauses;
use super::ephemeral_volume::EphemeralVolumeController;
use super::garbage_collector::GarbageCollector;
use super::gateway::GatewayController;
use super::hpa::HorizontalPodAutoscalerController;
use super::informers::{Caches, InformerEvent};
use super::ingress::IngressController;
use super::job::JobController;
use super::job::ttl_after_finished::TtlAfterFinishedController;
use super::longhorn_pod_labels::LonghornManager;
use super::namespace::NamespaceController;
use super::node_lifecycle::NodeLifecycleController;
use super::pod_gc::PodGarbageCollector;
use super::prometheus_operator::PrometheusOperator;
use super::pv_protection::PvProtectionController;
use super::pvc_protection::PvcProtectionController;
use super::replicaset::ReplicaSetController;
use super::resource_claim::ResourceClaimController;
use super::resource_quota::ResourceQuotaController;
use super::root_ca_publisher::RootCaPublisher;
use super::service_account::ServiceAccountController;
use super::service_account_token::ServiceAccountTokenController;
use super::service_lb::ServiceLbController;
use super::statefulset::StatefulSetController;
use super::taint_eviction::TaintEvictionController;
use super::volume_binder::VolumeBinderController;
use super::volume_provisioner::VolumeProvisioner;
use super::work_queue_runner::{ControllerEntry, Runner};

/// Every controller of the manager, in the order in which they start.
pub const CONTROLLERS: &[ControllerEntry] = &[
    Runner::<NamespaceController>::ENTRY,
    Runner::<ServiceAccountController>::ENTRY,
    Runner::<ServiceAccountTokenController>::ENTRY,
    Runner::<RootCaPublisher>::ENTRY,
    Runner::<GarbageCollector>::ENTRY,
    Runner::<DeploymentController>::ENTRY,
    Runner::<ReplicaSetController<ReplicaSet>>::ENTRY,
    Runner::<StatefulSetController>::ENTRY,
    Runner::<DaemonSetController>::ENTRY,
    Runner::<JobController>::ENTRY,
    Runner::<TtlAfterFinishedController>::ENTRY,
    Runner::<CronJobController>::ENTRY,
    Runner::<ReplicaSetController<ReplicationController>>::ENTRY,
    Runner::<PodGarbageCollector>::ENTRY,
    Runner::<VolumeBinderController>::ENTRY,
    Runner::<VolumeProvisioner>::ENTRY,
    Runner::<AttachDetachController>::ENTRY,
    Runner::<PvcProtectionController>::ENTRY,
    Runner::<PvProtectionController>::ENTRY,
    Runner::<EndpointSliceController>::ENTRY,
    Runner::<HorizontalPodAutoscalerController>::ENTRY,
    Runner::<NodeLifecycleController>::ENTRY,
    Runner::<TaintEvictionController>::ENTRY,
    Runner::<DisruptionController>::ENTRY,
    Runner::<ResourceQuotaController>::ENTRY,
    Runner::<EphemeralVolumeController>::ENTRY,
    Runner::<ServiceLbController>::ENTRY,
    Runner::<IngressController>::ENTRY,
    Runner::<ResourceClaimController>::ENTRY,
    Runner::<GatewayController>::ENTRY,
    Runner::<CertificateApprover>::ENTRY,
    Runner::<CertificateSigner>::ENTRY,
    Runner::<DeviceTaintEvictionController>::ENTRY,
    Runner::<PrometheusOperator>::ENTRY,
    Runner::<LonghornManager>::ENTRY,
    Runner::<EndpointSliceMirroringController>::ENTRY,
    Runner::<ApiServiceController>::ENTRY,
];

/// A controller run by the controller manager.
pub trait Controller: Clone + Debug + Send + Sync + 'static {
    /// The work queue key.
    type Key: Clone + Ord + Debug + Display + Send + Sync;
    /// The state of a sync that is waiting for API responses.
    type Progress: Clone + Debug + Send + Sync;

    /// The upstream name, as accepted by `--controllers`.
    /// Source: kubernetes/kubernetes:cmd/kube-controller-manager/names/controller_names.go.
    const NAME: &'static str;
    /// The `source.component` of the controller's Events.
    const EVENT_SOURCE: &'static str = Self::NAME;
    /// The controller's service account in `kube-system`. If empty, it uses the manager's identity.
    /// Source: kubernetes/kubernetes:cmd/kube-controller-manager/app/{apps,batch,core}.go (`NewClient`, with
    /// `--use-service-account-credentials`, which kubeadm sets).
    const ACCOUNT: &'static str = Self::NAME;
    /// The kinds that the controller watches.
    const KINDS: &'static [Kind];
    /// The number of consecutive failures after which a key is dropped. `None` retries forever.
    const MAX_RETRIES: Option<u32> = None;
    /// The simulated time to scan one object ([`Controller::looks_through`]).
    ///
    /// Measured: `syncReplicaSet` of Kubernetes 1.20 takes 0.6 to 1 µs of processor time for each
    /// of 100 to 4,000 pods (Go 1.19, one core of a server).
    const LOOK_TIME: Span = Span::micros(1);

    /// Creates the controller at process start.
    fn new(config: &Config) -> Self;

    /// The number of keys synced concurrently. Default: 1.
    fn workers(config: &Config) -> u32 {
        let _ = config;
        1
    }

    /// Returns the user name to use if, in a real cluster, a different component would make this call. `None`
    /// means [`Controller::ACCOUNT`].
    fn caller(&self, call: &ApiCall) -> Option<Str> {
        let _ = call;
        None
    }

    /// The verb and subresource that the upstream controller uses for this call, if they differ.
    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        let _ = call;
        None
    }

    /// The rate limit for retries.
    fn retry_limit() -> RetryLimit {
        RetryLimit::default()
    }

    /// How often [`Controller::tick`] is called, if at all.
    fn period(config: &Config) -> Option<Span> {
        let _ = config;
        None
    }

    /// Whether the controller watches `kind`.
    fn hears_of(kind: Kind) -> bool {
        Self::KINDS.contains(&kind)
    }

    /// Handles a change to a watched object by enqueuing the affected keys.
    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, Self::Key>,
    );

    /// Runs the controller's periodic work, at the interval returned by `period`.
    fn tick(&mut self, view: &ControllerView<'_>, queue: &mut QueueHandle<'_, Self::Key>) {
        let _ = (view, queue);
    }

    /// Returns the number of objects that a sync of `key` scans, if it is large enough to matter. The
    /// simulated sync time grows with this number, and changes made during the sync are handled together in
    /// the next one.
    fn looks_through(&self, view: &ControllerView<'_>, key: &Self::Key) -> usize {
        let _ = (view, key);
        0
    }

    /// Starts a sync of `key`.
    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &Self::Key,
    ) -> ReconcilePlan<Self::Progress>;

    /// Continues a sync with the results of the previous plan's calls, in call order. The default ends the
    /// sync, which suits controllers that only use [last](ReconcilePlan::last).
    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &Self::Key,
        progress: Self::Progress,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<Self::Progress> {
        let _ = (view, key, progress, results);
        ReconcilePlan::done()
    }

    /// Takes the pending queries for the metrics server.
    fn questions(&mut self) -> Vec<MetricsQuery> {
        Vec::new()
    }

    /// Handles a metrics response, which may never arrive. `usage` is `None` if there is no metrics server.
    fn told(
        &mut self,
        id: u64,
        usage: Option<&Arc<MetricsResponse>>,
        queue: &mut QueueHandle<'_, Self::Key>,
    ) {
        let _ = (id, usage, queue);
    }
}

/// Builds the status update for an unstructured object.
pub(super) fn status_update_call(object: &Unstructured, status: Value) -> ApiCall {
    let mut new = object.clone();
    new.metadata.rest.set("status", Some(status));
    ApiCall::Update { object: Object::Stored(Arc::new(new)), part: ObjectPart::Status }
}

/// A query to the metrics server.
#[derive(Clone, Debug)]
pub struct MetricsQuery {
    /// The query ID, chosen by the controller.
    pub id: u64,
    /// The pods to fetch metrics for.
    pub pods: Arc<[PodLocation]>,
}

/// The result of one API call.
pub type CallResult = Result<ApiOk, Status>;

/// The read-only state available to a controller.
#[derive(Clone, Copy, Debug)]
pub struct ControllerView<'a> {
    pub now: Time,
    /// The ID of the simulation event being handled, or `None` if causes are not being recorded.
    pub event: Option<EventId>,
    /// The informer caches, which lag the API server by the network latency.
    pub caches: &'a Caches,
    pub config: &'a Config,
}

/// The actions produced by one step of a sync.
#[derive(Clone, Debug)]
#[must_use]
pub struct ReconcilePlan<P> {
    /// API calls to make concurrently.
    pub calls: Vec<ApiCall>,
    pub events: Vec<PendingEvent>,
    /// The reason for this step, for observers.
    pub reason: Option<Box<ReasonNote>>,
    pub next: NextStep<P>,
}

/// The step to take once all calls have returned.
#[derive(Clone, Debug)]
pub enum NextStep<P> {
    /// Resume the sync from this state.
    Resume(P),
    /// Finish if every call succeeded, otherwise retry. `NotFound` counts as success, because the target
    /// object no longer exists.
    Done {
        /// Requeue after this delay, even if nothing changes.
        after: Option<Span>,
    },
    /// The sync failed; requeue with backoff.
    Retry,
    /// The sync failed; requeue with backoff, but no later than after this delay.
    RetryWithin(Span),
}

/// An Event to record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingEvent {
    /// The involved object.
    pub about: ObjectReference,
    /// `Normal` or `Warning`.
    pub kind: EventType,
    /// The machine-readable reason.
    pub reason: Str,
    /// The human-readable message.
    pub message: Str,
    /// Whether the Event is treated as [added after release 0.3.0](crate::wire::additions), even though that
    /// release already used its reason. Recording such an Event does not change generated pod names.
    pub is_addition: bool,
}

impl PendingEvent {
    /// Creates a `Normal` Event.
    pub fn normal(involved: ObjectReference, reason: Str, message: impl Into<Str>) -> Self {
        let (kind, message) = (EventType::Normal, message.into());
        PendingEvent { about: involved, kind, reason, message, is_addition: false }
    }

    /// Creates a `Warning` Event.
    pub fn warning(involved: ObjectReference, reason: Str, message: impl Into<Str>) -> Self {
        PendingEvent { kind: EventType::Warning, ..PendingEvent::normal(involved, reason, message) }
    }

    /// Marks the Event as added after release 0.3.0, so that recording it does not change generated pod names
    /// (see `wire::additions`). Use this if 0.3.0 did not record the Event in this situation.
    #[must_use]
    pub fn added(self) -> Self {
        PendingEvent { is_addition: true, ..self }
    }
}

/// Collects the Events that a sync records about its object.
#[derive(Clone, Debug)]
pub struct EventBuilder {
    involved: ObjectReference,
    /// The Events not yet recorded.
    pub said: Vec<PendingEvent>,
}

impl EventBuilder {
    /// Creates an empty builder for the given object.
    pub fn about(kind: Kind, meta: &ObjectMeta) -> Self {
        EventBuilder { involved: ObjectReference::to(kind, meta), said: Vec::new() }
    }

    /// Adds a `Normal` Event.
    pub fn say(&mut self, reason: impl Into<Str>, message: impl Into<Str>) {
        self.said.push(PendingEvent::normal(self.involved.clone(), reason.into(), message));
    }

    /// Adds a `Warning` Event.
    pub fn warn(&mut self, reason: impl Into<Str>, message: impl Into<Str>) {
        self.said.push(PendingEvent::warning(self.involved.clone(), reason.into(), message));
    }

    /// Takes the collected Events.
    pub fn take(&mut self) -> Vec<PendingEvent> {
        std::mem::take(&mut self.said)
    }
}

impl<P> ReconcilePlan<P> {
    /// Ends the sync.
    pub const fn done() -> Self {
        ReconcilePlan {
            calls: Vec::new(),
            events: Vec::new(),
            reason: None,
            next: NextStep::Done { after: None },
        }
    }

    /// Ends the sync and requeues the key after `span`.
    pub const fn done_until(span: Span) -> Self {
        ReconcilePlan {
            calls: Vec::new(),
            events: Vec::new(),
            reason: None,
            next: NextStep::Done { after: Some(span) },
        }
    }

    /// Fails the sync, so that it is retried with backoff.
    pub const fn retry() -> Self {
        ReconcilePlan { calls: Vec::new(), events: Vec::new(), reason: None, next: NextStep::Retry }
    }

    /// Ends the sync, and requeues the key after `after` even if the sync failed and its backoff is longer.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go `updatePod`, which sets the
    /// timer outside the sync.
    pub(crate) fn finish(failed: bool, after: Option<Span>) -> Self {
        let retry = after.map_or(NextStep::Retry, NextStep::RetryWithin);
        ReconcilePlan {
            next: if failed { retry } else { NextStep::Done { after } },
            ..Self::done()
        }
    }

    /// Returns a plan that makes the API calls in `calls` and then ends the sync.
    pub const fn last(calls: Vec<ApiCall>) -> Self {
        ReconcilePlan {
            calls,
            events: Vec::new(),
            reason: None,
            next: NextStep::Done { after: None },
        }
    }

    /// Returns a plan that makes the API calls in `calls` and then resumes the sync with their results.
    pub const fn then(calls: Vec<ApiCall>, progress: P) -> Self {
        ReconcilePlan { calls, events: Vec::new(), reason: None, next: NextStep::Resume(progress) }
    }

    /// Sets the Events to record.
    pub(crate) fn with_events(mut self, events: Vec<PendingEvent>) -> Self {
        self.events = events;
        self
    }

    /// Sets the reason for this step, if there is one.
    pub fn because(mut self, reason: Option<ReasonNote>) -> Self {
        self.reason = reason.map(Box::new).or(self.reason);
        self
    }
}

/// A controller's restricted handle to its work queue.
#[derive(Debug)]
pub struct QueueHandle<'a, K> {
    pub(super) inner: &'a mut WorkQueue<K>,
    pub(super) now: SimTime,
    /// The events that caused each key to be enqueued.
    pub(super) causes: &'a mut EnqueueCauses<K>,
    /// The event being handled, recorded as the cause of added keys.
    pub(super) event: Option<EventId>,
    pub(super) keys_added: bool,
}

/// The object in a successful response.
pub fn response_object(result: &CallResult) -> Option<&Object> {
    if let Ok(ApiOk::Object(object)) = result { Some(object) } else { None }
}

/// The re-read object, or `None` if it was deleted or has a different UID.
pub fn refetched_object<'a, R: Resource>(
    results: &'a [CallResult],
    cached: &R,
) -> Option<&'a Arc<R>> {
    let fresh = results.first().and_then(response_object).and_then(Object::as_kind::<R>);
    fresh.filter(|fresh| fresh.meta().uid == cached.meta().uid)
}

/// Whether a call failed with an error other than `NotFound`.
pub fn is_failure(result: &CallResult) -> bool {
    result.as_ref().is_err_and(|status| status.reason != StatusReason::NotFound)
}

#[cfg(test)]
mod controller_list_tests;
