//! Ingress status controller: publishes the ingress controller's address in each Ingress. An Ingress has no
//! address if no controller pod runs.
//!
//! Request routing is implemented in the pods themselves (`runtime`).
//!
//! Simplified: in a real cluster, the leader pod updates the status once a minute. Here the controller
//! manager updates it immediately, using the pod's service account. The address remains after the pods are
//! deleted.
//!
//! Source: kubernetes/ingress-nginx:internal/ingress/status/status.go.

use serde_json::{Value, json};

use crate::api::ingress::IngressRules;
use crate::api::service::ServiceType;
use crate::api::service_account::pod_user_name;
use crate::api::{EndpointSlice, Kind, Object, ObjectKey, Pod, Service, Str};
use crate::kernel::OrderedSet;
use crate::wire::api::ApiCall;
use crate::wire::ingress_routing_table::{IngressTable, controller_for_image};

use super::config::Config;
use super::controller_trait::{
    Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan, status_update_call,
};
use super::informers::{Caches, InformerEvent};

#[derive(Clone, Debug, Default)]
pub struct IngressController {
    /// The keys of all Ingresses. Changes to other objects are ignored while there are no Ingresses.
    ingresses: OrderedSet<ObjectKey>,
    /// The user name of the active controller pod.
    user: Option<Str>,
}

impl Controller for IngressController {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "ingress-controller";
    const ACCOUNT: &'static str = "";
    const EVENT_SOURCE: &'static str = "nginx-ingress-controller";
    const KINDS: &'static [Kind] =
        &[Kind::Ingress, Kind::IngressClass, Kind::Service, Kind::EndpointSlice];

    fn new(_config: &Config) -> Self {
        IngressController::default()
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
        if change.kind() == Kind::Ingress {
            let key = change.key();
            if change.new.is_some() {
                self.ingresses.insert(key.clone());
                queue.add(key);
            } else {
                self.ingresses.remove(&key);
            }
            return;
        }
        let is_relevant = || match change.new.as_ref().or(change.old.as_ref()) {
            Some(Object::Service(service)) => {
                find_ready_ingress_controller(service, view.caches).is_some()
            }
            Some(Object::EndpointSlice(slice)) => has_controller_pod(slice, view.caches),
            Some(_) | None => true,
        };
        if !self.ingresses.is_empty() && is_relevant() {
            self.ingresses.iter().for_each(|key| queue.add(key.clone()));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(Object::Stored(ingress)) = view.caches.object(Kind::Ingress, key) else {
            return ReconcilePlan::done();
        };
        let addresses =
            IngressRules::of(&ingress).and_then(|rules| ingress_addresses(&rules, view.caches));
        let current = ingress.at("/status/loadBalancer/ingress");
        let Some((addresses, user)) = addresses.filter(|(desired, _)| Some(desired) != current)
        else {
            return ReconcilePlan::done();
        };
        self.user = Some(user);
        let call = status_update_call(&ingress, json!({"loadBalancer": {"ingress": addresses}}));
        let mut events = EventBuilder::about(Kind::Ingress, &ingress.metadata);
        events.say("Sync", "Scheduled for sync");
        ReconcilePlan::last(vec![call]).with_events(events.take())
    }
}

/// Whether the slice contains an ingress controller pod.
fn has_controller_pod(slice: &EndpointSlice, caches: &Caches) -> bool {
    let mut pods = slice.endpoints.iter().filter_map(|endpoint| endpoint.target_ref.as_ref());
    pods.any(|pod| caches.get::<Pod>(&pod.key()).and_then(|pod| controller_in_pod(pod)).is_some())
}

/// The ingress controller that runs in a pod.
fn controller_in_pod(pod: &Pod) -> Option<&'static str> {
    pod.spec.containers.iter().find_map(|container| controller_for_image(&container.image))
}

/// The controller name and user name of a ready ingress controller pod behind the Service.
fn find_ready_ingress_controller(
    service: &Service,
    caches: &Caches,
) -> Option<(&'static str, Str)> {
    let selector = &service.spec.selector;
    if selector.is_empty() {
        return None;
    }
    let mut pods = caches.pods_with(&service.metadata.namespace, selector);
    let (pod, program) =
        pods.find_map(|pod| Some((pod, controller_in_pod(pod).filter(|_| pod.is_ready())?)))?;
    Some((program, pod_user_name(&pod.metadata.namespace, &pod.spec)))
}

/// The addresses and user name of the Ingress's controller, if it has an address yet.
fn ingress_addresses(ingress: &IngressRules, caches: &Caches) -> Option<(Value, Str)> {
    let mut table = IngressTable::default();
    for class in caches.objects_in(Kind::IngressClass, "") {
        if let Object::Stored(stored) = &class {
            table.set_class(&stored.metadata.name, Some(stored));
        }
    }
    let mut services = caches.node_port_services();
    let (service, user) = services.find_map(|service| {
        let (program, user) = find_ready_ingress_controller(service, caches)?;
        table.belongs(ingress, program).then_some((service, user))
    })?;
    let entries: Vec<Value> = if service.spec.kind == ServiceType::LoadBalancer {
        service.ingress().map(|ip| json!({"ip": ip})).collect()
    } else {
        vec![json!({"ip": service.spec.cluster_ip})]
    };
    (!entries.is_empty()).then(|| (entries.into(), user))
}
