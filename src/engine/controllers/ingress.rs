//! The status half of an ingress controller: writes the address of its pods into each Ingress.
//! Without such pods the Ingress gets no address.
//!
//! The other half, the way that each request takes, is in the pods themselves (`runtime`).
//!
//! Simplified: the leader among the controller's own pods does this, once a minute; here it is done by
//! the controller manager, at once, with their account. An address stays when the pods are gone.
//!
//! Source: kubernetes/ingress-nginx:internal/ingress/status/status.go.

use serde_json::{Value, json};

use crate::api::ingress::IngressRules;
use crate::api::service::ServiceType;
use crate::api::service_account::user_of_pods;
use crate::api::{EndpointSlice, Kind, Object, ObjectKey, Pod, Service, Str};
use crate::kernel::OrderedSet;
use crate::wire::api::ApiCall;
use crate::wire::ingress_routing_table::{IngressTable, controller_of};

use super::config::Config;
use super::controller_trait::{Controller, Plan, Queue, View, Voice, write_status};
use super::informers::{Caches, Change};

/// The controller of Ingresses.
#[derive(Clone, Debug, Default)]
pub struct IngressController {
    /// All Ingresses: where there is none, nothing else matters.
    known: OrderedSet<ObjectKey>,
    /// As whom the pods call for which it works just now.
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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if change.kind() == Kind::Ingress {
            let key = change.key();
            if change.new.is_some() {
                self.known.insert(key.clone());
                queue.add(key);
            } else {
                self.known.remove(&key);
            }
            return;
        }
        let matters = || match change.new.as_ref().or(change.old.as_ref()) {
            Some(Object::Service(service)) => program_behind(service, view.caches).is_some(),
            Some(Object::EndpointSlice(slice)) => serves_ingresses(slice, view.caches),
            Some(_) | None => true,
        };
        if !self.known.is_empty() && matters() {
            self.known.iter().for_each(|key| queue.add(key.clone()));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(Object::Stored(ingress)) = view.caches.object(Kind::Ingress, key) else {
            return Plan::done();
        };
        let addresses = IngressRules::of(&ingress).and_then(|own| addresses(&own, view.caches));
        let known = ingress.at("/status/loadBalancer/ingress");
        let Some((addresses, user)) = addresses.filter(|(own, _)| Some(own) != known) else {
            return Plan::done();
        };
        self.user = Some(user);
        let reachable = write_status(&ingress, json!({"loadBalancer": {"ingress": addresses}}));
        let mut voice = Voice::about(Kind::Ingress, &ingress.metadata);
        voice.say("Sync", "Scheduled for sync");
        Plan::last(vec![reachable]).saying(voice.take())
    }
}

/// Whether a slice names pods of an ingress controller.
fn serves_ingresses(slice: &EndpointSlice, caches: &Caches) -> bool {
    let mut pods = slice.endpoints.iter().filter_map(|end| end.target_ref.as_ref());
    pods.any(|pod| caches.get::<Pod>(&pod.key()).and_then(|pod| program_of(pod)).is_some())
}

/// The ingress controller that runs in a pod.
fn program_of(pod: &Pod) -> Option<&'static str> {
    pod.spec.containers.iter().find_map(|own| controller_of(&own.image))
}

/// The ingress controller with a ready pod behind a Service, and as whom that calls.
fn program_behind(service: &Service, caches: &Caches) -> Option<(&'static str, Str)> {
    let selector = &service.spec.selector;
    if selector.is_empty() {
        return None;
    }
    let mut pods = caches.pods_with(&service.metadata.namespace, selector);
    let (pod, program) =
        pods.find_map(|pod| Some((pod, program_of(pod).filter(|_| pod.is_ready())?)))?;
    Some((program, user_of_pods(&pod.metadata.namespace, &pod.spec)))
}

/// Where the controller of an Ingress can be reached, and as whom it calls; none when nobody can say yet.
fn addresses(ingress: &IngressRules, caches: &Caches) -> Option<(Value, Str)> {
    let mut table = IngressTable::default();
    for class in caches.objects_in(Kind::IngressClass, "") {
        if let Object::Stored(own) = &class {
            table.set_class(&own.metadata.name, Some(own));
        }
    }
    let mut services = caches.exposed_services();
    let (service, user) = services.find_map(|own| {
        let (program, user) = program_behind(own, caches)?;
        table.belongs(ingress, program).then_some((own, user))
    })?;
    let given: Vec<Value> = if service.spec.kind == ServiceType::LoadBalancer {
        service.ingress().map(|ip| json!({"ip": ip})).collect()
    } else {
        vec![json!({"ip": service.spec.cluster_ip})]
    };
    (!given.is_empty()).then(|| (given.into(), user))
}
