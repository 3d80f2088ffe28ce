//! The Prometheus operator: reconciles a StatefulSet for each Prometheus and Alertmanager resource,
//! but only while an operator pod is ready.
//!
//! It is the pattern of every operator: a controller like those of Kubernetes, for a kind of its own.
//!
//! Soft state: the Deployments of operators that are at work.
//!
//! Simplified: the operator's own pod does this; here the controller manager does, with its account.
//! Neither the configuration that it writes for the servers nor their governing Service nor a status is made.
//!
//! Source: prometheus-operator/prometheus-operator:pkg/prometheus/server/operator.go,
//! pkg/alertmanager/operator.go.

mod stateful_set;

use crate::api::prometheus_operator::{self, ALERTMANAGER, PROMETHEUS};
use crate::api::service_account::user_of_pods;
use crate::api::{Container, Deployment, Kind, Object, ObjectKey, StatefulSet, Str};
use crate::kernel::OrderedSet;
use crate::programs::reference::repository;
use crate::wire::api::{ApiCall, DeleteOptions, Part, StatusReason};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;

pub use stateful_set::{key as set_of, stateful_set, unknown_fields};

/// The operator's container among those of an object's pods.
#[must_use]
pub fn operator_in(object: &Object) -> Option<&Container> {
    let deployment = object.as_kind::<Deployment>()?;
    let mut containers = deployment.spec.template.spec.containers.iter();
    containers.find(|own| repository(&own.image).ends_with("prometheus-operator"))
}

/// The controller of Prometheus and Alertmanager objects.
#[derive(Clone, Debug, Default)]
pub struct PrometheusOperator {
    at_work: OrderedSet<ObjectKey>,
    /// As whom the pods call for which it works just now.
    user: Option<Str>,
}

impl Controller for PrometheusOperator {
    /// A StatefulSet: `prometheus-k8s` is that of the Prometheus `k8s`.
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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((_, new)) = change.of::<Deployment>() {
            let is_ready = new.is_some_and(|own| own.status.ready_replicas > 0);
            if !is_ready || operator_in(change.object()).is_none() {
                self.at_work.remove(&change.key());
            } else if self.at_work.insert(change.key()) {
                let all = prometheus_operator::KINDS
                    .iter()
                    .flat_map(|kind| view.caches.all_stored(*kind));
                all.for_each(|own| queue.add(stateful_set::key(own)));
            }
        } else if change.kind() != Kind::StatefulSet {
            queue.add(stateful_set::key(change.object()));
        } else if owner(view, &change.key()).is_some() {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let operator =
            self.at_work.first().and_then(|own| view.caches.object(Kind::Deployment, own));
        let user = |own: &Object| Some(user_of_pods(&own.meta().namespace, own.pod_spec()?));
        self.user = operator.as_ref().and_then(user).or(self.user.take());
        let Some(operator) = operator.as_ref().and_then(operator_in) else { return Plan::done() };
        let Some(owner) = owner(view, key) else { return Plan::done() };
        let Some(mut wanted) = stateful_set(&owner, operator) else { return Plan::done() };
        let Some(known) = view.caches.get::<StatefulSet>(key) else {
            return Plan::then(vec![ApiCall::Create { object: wanted.into() }], ());
        };
        if known.metadata.is_terminating() || !stateful_set::is_behind(known, &wanted, &owner) {
            return Plan::done();
        }
        wanted.metadata.uid = known.metadata.uid;
        wanted.metadata.resource_version = known.metadata.resource_version;
        Plan::then(vec![ApiCall::Update { object: wanted.into(), part: Part::Main }], ())
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        (): (),
        answers: Vec<Answer>,
    ) -> Plan<()> {
        let is_invalid =
            |own: &Answer| own.as_ref().is_err_and(|it| it.reason == StatusReason::Invalid);
        // A field that cannot change has changed: the set is made anew.
        if answers.iter().any(is_invalid) && view.caches.get::<StatefulSet>(key).is_some() {
            let (kind, key, options) = (Kind::StatefulSet, key.clone(), DeleteOptions::default());
            return Plan::last(vec![ApiCall::Delete { kind, key, options }]);
        }
        super::made_or_there(&answers)
    }
}

/// The custom resource for which a StatefulSet of this name would be made.
fn owner(view: &View<'_>, set: &ObjectKey) -> Option<Object> {
    let (kind, name) = stateful_set::owner_of(&set.name)?;
    let owner = view.caches.object(kind, &ObjectKey::new(set.namespace.clone(), name))?;
    (!owner.meta().is_terminating()).then_some(owner)
}
