//! Gateway status controller: reports whether each GatewayClass, Gateway and HTTPRoute is accepted, with a
//! reason, and sets each Gateway's address. They all stay pending if no controller pod runs.
//!
//! Request routing is implemented in the pods themselves (`runtime`).
//!
//! Like the real implementation, this controller resyncs all objects whenever any of them changes.
//!
//! Simplified: the controller manager updates the status on behalf of the Gateway controller pods, using
//! their service account. The status remains after the pods are deleted.
//!
//! Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `loadConfigurationFromGateways`;
//! kubernetes-sigs/gateway-api:apis/v1/{gatewayclass,gateway,shared}_types.go for conditions and reasons.

mod status;

use std::fmt::{Display, Formatter};
use std::sync::Arc;

use serde_json::Value;

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::service_account::pod_user_name;
use crate::api::{
    EndpointSlice, Kind, Namespace, Object, ObjectKey, Pod, Service, Str, Unstructured,
};
use crate::wire::api::ApiCall;
use crate::wire::gateway_routing_table::{GatewayProgram, GatewayTable};

use super::config::Config;
use super::controller_trait::{
    Controller, ControllerView, QueueHandle, ReconcilePlan, status_update_call,
};
use super::informers::{Caches, InformerEvent};

/// Updates the status of Gateway API objects.
///
/// Soft state: the parsed Gateway API objects are cached in memory.
#[derive(Clone, Debug, Default)]
pub struct GatewayController {
    table: GatewayTable,
    /// The user name of the active controller pod.
    user: Option<Str>,
}

/// The single queue key, which stands for a full resync.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GatewaySyncKey;

impl Display for GatewaySyncKey {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        f.write_str("*")
    }
}

impl Controller for GatewayController {
    type Key = GatewaySyncKey;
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

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, GatewaySyncKey>,
    ) {
        // Ignore status-only updates, but not recreated objects.
        if let (Some(Object::Stored(old)), Some(Object::Stored(new))) = (&change.old, &change.new)
            && (old.metadata.uid, old.metadata.generation)
                == (new.metadata.uid, new.metadata.generation)
        {
            return;
        }
        let object = change.new.as_ref().or(change.old.as_ref());
        if let Some(Object::Stored(_)) = object {
            let new = change.new.as_ref().and_then(|changed| {
                if let Object::Stored(stored) = changed { Some(stored.as_ref()) } else { None }
            });
            self.table.set(change.kind(), &change.key(), new);
            return queue.add(GatewaySyncKey);
        }
        if self.table.is_empty() {
            return;
        }
        let is_relevant = match object {
            Some(Object::EndpointSlice(slice)) => has_controller_pod(slice, view.caches),
            Some(Object::Service(service)) => {
                self.is_route_backend(&service.metadata.key())
                    || selects_controller_pod(service, view.caches)
            }
            Some(_) | None => true,
        };
        if is_relevant {
            queue.add(GatewaySyncKey);
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, _key: &GatewaySyncKey) -> ReconcilePlan<()> {
        let Some((pod, program)) = find_active_controller_pod(view.caches) else {
            return ReconcilePlan::done();
        };
        self.user = Some(pod_user_name(&pod.metadata.namespace, &pod.spec));
        for namespace in view.caches.all::<Namespace>().iter() {
            self.table.set_namespace(&namespace.metadata.name, Some(namespace));
        }
        let builder = status::GatewayStatusBuilder { view, table: &self.table, program: &program };
        let mut calls = Vec::new();
        let mut write = |kind: Kind, key: &ObjectKey, build: &dyn Fn(&Unstructured) -> Value| {
            if let Some(Object::Stored(object)) = view.caches.object(kind, key) {
                calls.extend(update_status_if_changed(&object, build(&object)));
            }
        };
        for class in self.table.classes_of(program.controller) {
            let key = ObjectKey::new("", class.clone());
            write(GATEWAY_CLASS, &key, &|object| builder.class_status(object));
        }
        for gateway in self.table.gateways_of(program.controller) {
            write(GATEWAY, &gateway.key, &|object| builder.gateway_status((object, gateway)));
        }
        for route in self.table.routes() {
            write(HTTP_ROUTE, &route.key, &|object| builder.route_status(object, route));
        }
        ReconcilePlan::last(calls)
    }
}

impl GatewayController {
    fn is_route_backend(&self, service: &ObjectKey) -> bool {
        self.table.routes().any(|route| {
            let mut backends = route.rules.iter().flat_map(|rule| &rule.backend_refs);
            backends.any(|backend| backend.service(&route.key.namespace) == *service)
        })
    }
}

fn update_status_if_changed(object: &Unstructured, status: Value) -> Option<ApiCall> {
    if status.is_null() || object.at("/status") == Some(&status) {
        return None;
    }
    Some(status_update_call(object, status))
}

/// Whether the slice contains a Gateway controller pod.
fn has_controller_pod(slice: &EndpointSlice, caches: &Caches) -> bool {
    let mut pods = slice.endpoints.iter().filter_map(|endpoint| endpoint.target_ref.as_ref());
    pods.any(|pod| {
        let pod = caches.get::<Pod>(&pod.key());
        pod.is_some_and(|pod| GatewayProgram::of(&pod.spec).is_some())
    })
}

/// The first ready Gateway controller pod behind any Service.
fn find_active_controller_pod(caches: &Caches) -> Option<(&Arc<Pod>, GatewayProgram)> {
    let mut services = caches.all::<Service>().iter();
    services.find_map(|service| controller_pods(service, caches).find(|(pod, _)| pod.is_ready()))
}

fn selects_controller_pod(service: &Service, caches: &Caches) -> bool {
    controller_pods(service, caches).next().is_some()
}

/// The Gateway controller pods that a Service selects.
fn controller_pods<'c>(
    service: &'c Service,
    caches: &'c Caches,
) -> impl Iterator<Item = (&'c Arc<Pod>, GatewayProgram)> {
    let selector = &service.spec.selector;
    let pods =
        (!selector.is_empty()).then(|| caches.pods_with(&service.metadata.namespace, selector));
    let pods = pods.into_iter().flatten();
    pods.filter_map(|pod| Some((pod, GatewayProgram::of(&pod.spec)?)))
}
