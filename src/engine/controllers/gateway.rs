//! The status half of a Gateway controller: reports whether each GatewayClass, Gateway and
//! HTTPRoute is accepted, why not, and each Gateway's address. Without controller pods they all
//! stay pending.
//!
//! The other half, the way that each request takes, is in the pods themselves (`runtime`).
//!
//! Like the real one it goes through everything whenever anything changes.
//!
//! Simplified: the controller's own pods do this; here the controller manager does, with their account.
//! What was said stays when the pods are gone.
//!
//! Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `loadConfigurationFromGateways`;
//! kubernetes-sigs/gateway-api:apis/v1/{gatewayclass,gateway,shared}_types.go for conditions and reasons.

mod status;

use std::fmt::{Display, Formatter};
use std::sync::Arc;

use serde_json::Value;

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::service_account::user_of_pods;
use crate::api::{
    EndpointSlice, Kind, Namespace, Object, ObjectKey, Pod, Service, Str, Unstructured,
};
use crate::wire::api::ApiCall;
use crate::wire::gateway_routing_table::{GatewayProgram, GatewayTable};

use super::config::Config;
use super::controller_trait::{Controller, Plan, Queue, View, write_status};
use super::informers::{Caches, Change};

/// The controller of the Gateway API.
///
/// Soft state: the objects as it understands them.
#[derive(Clone, Debug, Default)]
pub struct GatewayController {
    table: GatewayTable,
    /// As whom the pods call for which it works just now.
    user: Option<Str>,
}

/// The one thing it looks at: everything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Everything;

impl Display for Everything {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        f.write_str("*")
    }
}

impl Controller for GatewayController {
    type Key = Everything;
    type Progress = ();

    const NAME: &'static str = "gateway-controller";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[
        Kind::Namespace,
        Kind::Service,
        Kind::EndpointSlice,
        GATEWAY_CLASS,
        GATEWAY,
        HTTP_ROUTE,
        REFERENCE_GRANT,
    ];

    fn new(_config: &Config) -> Self {
        GatewayController::default()
    }

    fn caller(&self, _call: &ApiCall) -> Option<Str> {
        self.user.clone()
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Everything>) {
        // What it wrote itself: a status is no news. One that was deleted and made anew is.
        if let (Some(Object::Stored(old)), Some(Object::Stored(new))) = (&change.old, &change.new)
            && (old.metadata.uid, old.metadata.generation)
                == (new.metadata.uid, new.metadata.generation)
        {
            return;
        }
        let object = change.new.as_ref().or(change.old.as_ref());
        if let Some(Object::Stored(_)) = object {
            let new = change.new.as_ref().and_then(|own| {
                if let Object::Stored(own) = own { Some(own.as_ref()) } else { None }
            });
            self.table.set(change.kind(), &change.key(), new);
            return queue.add(Everything);
        }
        if self.table.is_empty() {
            return;
        }
        let matters = match object {
            Some(Object::EndpointSlice(slice)) => has_program(slice, view.caches),
            Some(Object::Service(service)) => {
                self.leads_to(&service.metadata.key()) || leads_to_program(service, view.caches)
            }
            Some(_) | None => true,
        };
        if matters {
            queue.add(Everything);
        }
    }

    fn reconcile(&mut self, view: &View<'_>, _key: &Everything) -> Plan<()> {
        let Some((pod, program)) = program_at_work(view.caches) else { return Plan::done() };
        self.user = Some(user_of_pods(&pod.metadata.namespace, &pod.spec));
        for namespace in view.caches.all::<Namespace>().iter() {
            self.table.set_namespace(&namespace.metadata.name, Some(namespace));
        }
        let report = status::Report { view, table: &self.table, program: &program };
        let mut calls = Vec::new();
        let mut write = |kind: Kind, key: &ObjectKey, make: &dyn Fn(&Unstructured) -> Value| {
            if let Some(Object::Stored(own)) = view.caches.object(kind, key) {
                calls.extend(written(&own, make(&own)));
            }
        };
        for class in self.table.classes_of(program.controller) {
            let key = ObjectKey::new("", class.clone());
            write(GATEWAY_CLASS, &key, &|own| report.class(own));
        }
        for gateway in self.table.gateways_of(program.controller) {
            write(GATEWAY, &gateway.key, &|own| report.gateway((own, gateway)));
        }
        for route in self.table.routes() {
            write(HTTP_ROUTE, &route.key, &|own| report.route(own, route));
        }
        Plan::last(calls)
    }
}

impl GatewayController {
    /// Whether a route names this Service.
    fn leads_to(&self, service: &ObjectKey) -> bool {
        self.table.routes().any(|route| {
            let mut backends = route.rules.iter().flat_map(|rule| &rule.backend_refs);
            backends.any(|own| own.service(&route.key.namespace) == *service)
        })
    }
}

/// The call that writes a status; none when it stands there already.
fn written(object: &Unstructured, status: Value) -> Option<ApiCall> {
    if status.is_null() || object.at("/status") == Some(&status) {
        return None;
    }
    Some(write_status(object, status))
}

/// Whether a slice names pods of such a controller.
fn has_program(slice: &EndpointSlice, caches: &Caches) -> bool {
    let mut pods = slice.endpoints.iter().filter_map(|end| end.target_ref.as_ref());
    pods.any(|pod| {
        let pod = caches.get::<Pod>(&pod.key());
        pod.is_some_and(|pod| GatewayProgram::of(&pod.spec).is_some())
    })
}

/// The program that acts on Gateways: a ready pod behind a Service has it.
fn program_at_work(caches: &Caches) -> Option<(&Arc<Pod>, GatewayProgram)> {
    let mut services = caches.all::<Service>().iter();
    services.find_map(|service| programs(service, caches).find(|(pod, _)| pod.is_ready()))
}

fn leads_to_program(service: &Service, caches: &Caches) -> bool {
    programs(service, caches).next().is_some()
}

/// The pods behind a Service that act on Gateways.
fn programs<'c>(
    service: &'c Service,
    caches: &'c Caches,
) -> impl Iterator<Item = (&'c Arc<Pod>, GatewayProgram)> {
    let selector = &service.spec.selector;
    let pods =
        (!selector.is_empty()).then(|| caches.pods_with(&service.metadata.namespace, selector));
    let pods = pods.into_iter().flatten();
    pods.filter_map(|pod| Some((pod, GatewayProgram::of(&pod.spec)?)))
}
