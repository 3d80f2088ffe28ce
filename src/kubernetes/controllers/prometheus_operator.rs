//! The Prometheus operator: reconciles a StatefulSet for each Prometheus and Alertmanager resource,
//! but only while an operator pod is ready.
//!
//! Like any operator, it is an ordinary controller for a custom resource.
//!
//! Soft state: the controller tracks in memory which operator Deployments have a ready pod.
//!
//! Simplified: the controller manager does this on behalf of the operator pod, using its service account. The
//! server configuration, the governing Service and the status are not created.
//!
//! Source: prometheus-operator/prometheus-operator:pkg/prometheus/server/operator.go,
//! pkg/alertmanager/operator.go.

mod stateful_set;

use crate::api::prometheus_operator::{self, ALERTMANAGER, PROMETHEUS};
use crate::api::service_account::pod_user_name;
use crate::api::{Container, Deployment, Kind, Object, ObjectKey, StatefulSet, Str};
use crate::images::reference::repository;
use crate::kernel::OrderedSet;
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, StatusReason};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

pub use stateful_set::{stateful_set, stateful_set_key, unknown_fields};

/// The operator container, if `object` is the operator's Deployment.
pub fn operator_container(object: &Object) -> Option<&Container> {
    let deployment = object.as_kind::<Deployment>()?;
    let mut containers = deployment.spec.template.spec.containers.iter();
    containers.find(|container| repository(&container.image).ends_with("prometheus-operator"))
}

/// Reconciles Prometheus and Alertmanager resources.
#[derive(Clone, Debug, Default)]
pub struct PrometheusOperator {
    ready_operators: OrderedSet<ObjectKey>,
    /// The user name of the active operator pod.
    user: Option<Str>,
}

impl Controller for PrometheusOperator {
    /// The key of the StatefulSet to sync, such as `prometheus-k8s` for the Prometheus resource named `k8s`.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "prometheus-operator";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[Kind::Deployment, Kind::StatefulSet, PROMETHEUS, ALERTMANAGER];

    fn new(_config: &Config) -> Self {
        PrometheusOperator::default()
    }

    fn caller(&self, _call: &ApiCall) -> Option<Str> {
        self.user.clone()
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((_, new)) = change.of::<Deployment>() {
            let is_ready = new.is_some_and(|deployment| deployment.status.ready_replicas > 0);
            if !is_ready || operator_container(change.object()).is_none() {
                self.ready_operators.remove(&change.key());
            } else if self.ready_operators.insert(change.key()) {
                let resources = prometheus_operator::KINDS
                    .iter()
                    .flat_map(|kind| view.caches.all_stored(*kind));
                resources.for_each(|resource| queue.add(stateful_set::stateful_set_key(resource)));
            }
        } else if change.kind() != Kind::StatefulSet {
            queue.add(stateful_set::stateful_set_key(change.object()));
        } else if owning_resource(view, &change.key()).is_some() {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let operator =
            self.ready_operators.first().and_then(|key| view.caches.object(Kind::Deployment, key));
        let user = |deployment: &Object| {
            Some(pod_user_name(&deployment.meta().namespace, deployment.pod_spec()?))
        };
        self.user = operator.as_ref().and_then(user).or(self.user.take());
        let Some(operator) = operator.as_ref().and_then(operator_container) else {
            return ReconcilePlan::done();
        };
        let Some(owner) = owning_resource(view, key) else { return ReconcilePlan::done() };
        let Some(mut desired) = stateful_set(&owner, operator) else {
            return ReconcilePlan::done();
        };
        let Some(existing) = view.caches.get::<StatefulSet>(key) else {
            return ReconcilePlan::then(vec![ApiCall::Create { object: desired.into() }], ());
        };
        if existing.metadata.is_terminating()
            || !stateful_set::needs_update(existing, &desired, &owner)
        {
            return ReconcilePlan::done();
        }
        desired.metadata.uid = existing.metadata.uid;
        desired.metadata.resource_version = existing.metadata.resource_version;
        ReconcilePlan::then(
            vec![ApiCall::Update { object: desired.into(), part: ObjectPart::Main }],
            (),
        )
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        let is_invalid = |result: &CallResult| {
            result.as_ref().is_err_and(|status| status.reason == StatusReason::Invalid)
        };
        // An immutable field changed, so recreate the StatefulSet.
        if answers.iter().any(is_invalid) && view.caches.get::<StatefulSet>(key).is_some() {
            let (kind, key, options) = (Kind::StatefulSet, key.clone(), DeleteOptions::default());
            return ReconcilePlan::last(vec![ApiCall::Delete { kind, key, options }]);
        }
        super::finish_after_create(&answers)
    }
}

/// The custom resource that a StatefulSet with this name belongs to.
fn owning_resource(view: &ControllerView<'_>, set: &ObjectKey) -> Option<Object> {
    let (kind, name) = stateful_set::parse_owner_from_set_name(&set.name)?;
    let owner = view.caches.object(kind, &ObjectKey::new(set.namespace.clone(), name))?;
    (!owner.meta().is_terminating()).then_some(owner)
}
