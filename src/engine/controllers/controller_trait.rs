//! The controller interface: handle changes, enqueue keys, and reconcile desired with actual state
//! for one key at a time.
//!
//! A controller never waits and never sends. [`Controller::reconcile`] reads the caches and
//! returns a [`Plan`]: calls to make, Events to record, and what comes next. The frame makes the
//! calls, keeps the key in work until every answer is in, and then either lets the controller go
//! on ([`Next::Resume`]) or ends the work. So the whole state is a value, and a controller can be
//! tested without a cluster.
//!
//! Controllers are *level-triggered*: a key says only "look there"; what to do follows from the
//! present state, however it came about. What a controller remembers between two looks must be
//! such that forgetting it costs time, never correctness; each lists it in its header as
//! `Soft state:`.
//!
//! **To add a controller**: one new file with a type that implements [`Controller`], and one line
//! in [`CONTROLLERS`].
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
use crate::wire::api::{ApiCall, ApiOk, Part, Spelling, Status, StatusReason};
use crate::wire::metrics_server_messages::{PodPlace, Usage};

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
use super::enqueue_causes::Causes;
use super::ephemeral_volume::EphemeralVolumeController;
use super::garbage_collector::GarbageCollector;
use super::gateway::GatewayController;
use super::hpa::HorizontalPodAutoscalerController;
use super::informers::{Caches, Change};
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
use super::work_queue_runner::{Entry, Runner};

#[doc(hidden)]
pub use crate::aliases::controllers_reconcile::*;

/// Every controller of the manager, in the order in which they start.
pub const CONTROLLERS: &[Entry] = &[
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

/// One controller.
pub trait Controller: Clone + Debug + Send + Sync + 'static {
    /// What names one piece of work.
    type Key: Clone + Ord + Debug + Display + Send + Sync;
    /// Where a piece of work stands while it waits for answers.
    type Progress: Clone + Debug + Send + Sync;

    /// Upstream's name, as `--controllers` takes it.
    /// Source: kubernetes/kubernetes:cmd/kube-controller-manager/names/controller_names.go.
    const NAME: &'static str;
    /// The `source.component` of its Events.
    const EVENT_SOURCE: &'static str = Self::NAME;
    /// The service account in `kube-system` as which it calls; empty: as the manager itself.
    /// Source: kubernetes/kubernetes:cmd/kube-controller-manager/app/{apps,batch,core}.go (`NewClient`, with
    /// `--use-service-account-credentials`, which kubeadm sets).
    const ACCOUNT: &'static str = Self::NAME;
    /// The kinds whose changes it hears of.
    const KINDS: &'static [Kind];
    /// After so many failures in a row a key is dropped; none means never.
    const MAX_RETRIES: Option<u32> = None;
    /// How long it takes to go through one object ([`Controller::looks_through`]).
    ///
    /// Measured: `syncReplicaSet` of Kubernetes 1.20 takes 0.6 to 1 µs of processor time for each
    /// of 100 to 4,000 pods (Go 1.19, one core of a server).
    const LOOK_TIME: Span = Span::micros(1);

    /// The controller as its process starts.
    fn new(config: &Config) -> Self;

    /// How many keys it works on at once. Default: 1.
    fn workers(config: &Config) -> u32 {
        let _ = config;
        1
    }

    /// The user name for a call that another program makes in a real cluster; none: [`Controller::ACCOUNT`].
    fn caller(&self, call: &ApiCall) -> Option<Str> {
        let _ = call;
        None
    }

    /// The verb and the subresource by which the real controller makes the same change, if they are others.
    #[must_use]
    fn spelled(call: &ApiCall) -> Option<Spelling> {
        let _ = call;
        None
    }

    /// How retries are limited.
    #[must_use]
    fn retry_limit() -> RetryLimit {
        RetryLimit::default()
    }

    /// How often [`Controller::tick`] is called; none means never.
    fn period(config: &Config) -> Option<Span> {
        let _ = config;
        None
    }

    /// Whether it hears of changes of `kind`.
    #[must_use]
    fn hears_of(kind: Kind) -> bool {
        Self::KINDS.contains(&kind)
    }

    /// An object of a kind that it hears of changed: which keys must be looked at?
    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Self::Key>);

    /// A period is over.
    fn tick(&mut self, view: &View<'_>, queue: &mut Queue<'_, Self::Key>) {
        let _ = (view, queue);
    }

    /// How many objects a look at `key` goes through, if more than a few: it takes longer by that,
    /// and whatever changes meanwhile is left to one next look.
    fn looks_through(&self, view: &View<'_>, key: &Self::Key) -> usize {
        let _ = (view, key);
        0
    }

    /// Looks at `key`.
    fn reconcile(&mut self, view: &View<'_>, key: &Self::Key) -> Plan<Self::Progress>;

    /// Goes on after the calls of the last plan were answered, in their order. Default: it is done, as
    /// one whose plans are each its [last](Plan::last).
    fn resume(
        &mut self,
        view: &View<'_>,
        key: &Self::Key,
        progress: Self::Progress,
        answers: Vec<Answer>,
    ) -> Plan<Self::Progress> {
        let _ = (view, key, progress, answers);
        Plan::done()
    }

    /// What it wants to ask the metrics server since the last time.
    fn questions(&mut self) -> Vec<Question> {
        Vec::new()
    }

    /// The metrics server answered; none: there is no metrics server. An answer may never come.
    fn told(&mut self, id: u64, usage: Option<&Arc<Usage>>, queue: &mut Queue<'_, Self::Key>) {
        let _ = (id, usage, queue);
    }
}

/// The call that writes the status of an object whose kind is kept as it was written.
pub(super) fn write_status(object: &Unstructured, status: Value) -> ApiCall {
    let mut new = object.clone();
    new.metadata.rest.set("status", Some(status));
    ApiCall::Update { object: Object::Stored(Arc::new(new)), part: Part::Status }
}

/// A question to the metrics server.
#[derive(Clone, Debug)]
pub struct Question {
    /// The controller's number for it.
    pub id: u64,
    /// The pods it is about.
    pub pods: Arc<[PodPlace]>,
}

/// What came of one call.
pub type Answer = Result<ApiOk, Status>;

/// What a controller can see.
#[derive(Clone, Copy, Debug)]
pub struct View<'a> {
    /// The moment.
    pub now: Time,
    /// The event that is being handled; none when no observer wants to know why somebody works.
    pub event: Option<EventId>,
    /// What the informers know; behind the API server by the length of the way.
    pub caches: &'a Caches,
    /// The configuration.
    pub config: &'a Config,
}

/// What to do about a key.
#[derive(Clone, Debug)]
#[must_use]
pub struct Plan<P> {
    /// Calls to make, all at once.
    pub calls: Vec<ApiCall>,
    /// Events to record.
    pub events: Vec<PendingEvent>,
    /// What comes after the answers.
    pub next: Next<P>,
}

/// What comes after the answers.
#[derive(Clone, Debug)]
pub enum Next<P> {
    /// The controller goes on from here.
    Resume(P),
    /// The work is done if every call succeeded, and is retried if not. `NotFound` counts as
    /// success: whatever was to be changed or deleted is gone.
    Done {
        /// Look again after this long, even if nothing changes.
        after: Option<Span>,
    },
    /// The work failed: look again, later after each failure.
    Retry,
}

/// An Event to record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingEvent {
    /// What it is about.
    pub about: ObjectReference,
    /// Good or worrying.
    pub kind: EventType,
    /// A word for programs.
    pub reason: Str,
    /// A sentence for people.
    pub message: Str,
}

impl PendingEvent {
    /// As planned.
    #[must_use]
    pub fn normal(about: ObjectReference, reason: Str, message: impl Into<Str>) -> Self {
        PendingEvent { about, kind: EventType::Normal, reason, message: message.into() }
    }

    /// Worth a look.
    #[must_use]
    pub fn warning(about: ObjectReference, reason: Str, message: impl Into<Str>) -> Self {
        PendingEvent { about, kind: EventType::Warning, reason, message: message.into() }
    }
}

/// The Events that a piece of work has to record about its object.
#[derive(Clone, Debug)]
pub struct Voice {
    about: ObjectReference,
    /// What was said and is not recorded yet.
    pub said: Vec<PendingEvent>,
}

impl Voice {
    /// Nothing yet about the object of this kind.
    #[must_use]
    pub fn about(kind: Kind, meta: &ObjectMeta) -> Self {
        Voice { about: ObjectReference::to(kind, meta), said: Vec::new() }
    }

    /// As planned.
    pub fn say(&mut self, reason: impl Into<Str>, message: impl Into<Str>) {
        self.said.push(PendingEvent::normal(self.about.clone(), reason.into(), message));
    }

    /// Worth a look.
    pub fn warn(&mut self, reason: impl Into<Str>, message: impl Into<Str>) {
        self.said.push(PendingEvent::warning(self.about.clone(), reason.into(), message));
    }

    /// Everything that was said since the last time.
    pub fn take(&mut self) -> Vec<PendingEvent> {
        std::mem::take(&mut self.said)
    }
}

impl<P> Plan<P> {
    /// Nothing to do.
    pub const fn done() -> Self {
        Plan { calls: Vec::new(), events: Vec::new(), next: Next::Done { after: None } }
    }

    /// Nothing to do now; look again after `span`.
    pub const fn done_until(span: Span) -> Self {
        Plan { calls: Vec::new(), events: Vec::new(), next: Next::Done { after: Some(span) } }
    }

    /// It failed.
    pub const fn retry() -> Self {
        Plan { calls: Vec::new(), events: Vec::new(), next: Next::Retry }
    }

    /// Makes these calls, and that is all.
    pub const fn last(calls: Vec<ApiCall>) -> Self {
        Plan { calls, events: Vec::new(), next: Next::Done { after: None } }
    }

    /// Makes these calls and goes on with their answers.
    pub const fn then(calls: Vec<ApiCall>, progress: P) -> Self {
        Plan { calls, events: Vec::new(), next: Next::Resume(progress) }
    }

    /// With these Events.
    pub fn saying(mut self, events: Vec<PendingEvent>) -> Self {
        self.events = events;
        self
    }
}

/// The controller's own queue of keys, as far as it may touch it.
#[derive(Debug)]
pub struct Queue<'a, K> {
    /// The queue itself.
    pub(super) inner: &'a mut WorkQueue<K>,
    /// The moment.
    pub(super) now: SimTime,
    /// Why keys wait.
    pub(super) causes: &'a mut Causes<K>,
    /// The event that is being handled: why they are added.
    pub(super) event: Option<EventId>,
    /// Whether anything was added.
    pub(super) grew: bool,
}

/// The object of a successful answer.
#[must_use]
pub fn answered_object(answer: &Answer) -> Option<&Object> {
    if let Ok(ApiOk::Object(object)) = answer { Some(object) } else { None }
}

/// The object that was read afresh; none when it is gone, or another one has its name.
#[must_use]
pub fn same_object<'a, R: Resource>(answers: &'a [Answer], known: &R) -> Option<&'a Arc<R>> {
    let fresh = answers.first().and_then(answered_object).and_then(Object::as_kind::<R>);
    fresh.filter(|fresh| fresh.meta().uid == known.meta().uid)
}

/// Whether a call failed in another way than that its object is gone.
#[must_use]
pub fn is_failure(answer: &Answer) -> bool {
    answer.as_ref().is_err_and(|status| status.reason != StatusReason::NotFound)
}

#[cfg(test)]
mod controller_list_tests;
