//! Bootstraps the objects of every cluster: four namespaces, two PriorityClasses, the Service
//! `kubernetes`, the default StorageClass, and the default RBAC roles.
//!
//! Every API server tries to create the missing objects. One server succeeds, and the others get
//! `AlreadyExists`.
//!
//! Simplified: the StorageClass is not part of Kubernetes and normally comes from the installer. The
//! simulator uses the class from the `kind` tool, which is backed by node directories
//! (kubernetes-sigs/kind:pkg/build/nodeimage).
//! Source: kubernetes/kubernetes:pkg/controlplane/controller/{systemnamespaces,kubernetesservice},
//! pkg/registry/scheduling/rest/storage_scheduling.go, pkg/registry/rbac/rest/storage_rbac.go.

use std::sync::Arc;

use crate::api::priority_class::SYSTEM_CLASSES;
use crate::api::service::{API_SERVER_PORT, ServicePort};
use crate::api::storage_class::{DEFAULT_STORAGE_CLASS, IS_DEFAULT_CLASS, LOCAL_PATH};
use crate::api::well_known_constants::{
    NS_DEFAULT, NS_KUBE_NODE_LEASE, NS_KUBE_PUBLIC, NS_KUBE_SYSTEM,
};
use crate::api::{
    IntOrString, Namespace, Object, ObjectMeta, PriorityClass, Service, StorageClass, Str, rbac,
};
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ApiRequest, Status, StatusReason};
use crate::wire::apiserver_messages::ApiServerTimer;

use super::watch_cache_sync::BOOT;
use crate::actor::{ApiServer, timer_message};
use crate::config::Config;
use crate::{endpoint_leases, flow_control};

const LOOPBACK_USER: Str = arcstr::literal!("system:apiserver");
/// The name of the Service through which pods reach the API servers.
pub(crate) const SERVICE: Str = arcstr::literal!("kubernetes");
const RETRY_DELAY: Span = Span::secs(1);

#[derive(Clone, Debug, Default)]
pub(crate) struct BootstrapProgress {
    /// The objects to create, computed on first use.
    objects: Option<Arc<[Object]>>,
    /// The index of the next object to check.
    next: usize,
    /// Whether a create request is in flight.
    busy: bool,
}

impl BootstrapProgress {
    /// Forces the list to be recomputed, after a configuration change appended objects to it.
    pub(crate) fn invalidate_objects(&mut self) {
        self.objects = None;
    }
}

impl ApiServer {
    /// Creates the missing objects one at a time.
    pub(crate) fn create_bootstrap_objects(&mut self, cx: &mut Cx<'_>) {
        if self.boot.busy {
            return;
        }
        let config = &self.config;
        let objects =
            self.boot.objects.get_or_insert_with(|| bootstrap_objects(config).into()).clone();
        for (number, object) in objects.iter().enumerate().skip(self.boot.next) {
            let existing = self.caches[object.kind().index()].get(&object.key());
            if existing.is_none() {
                (self.boot.next, self.boot.busy) = (number, true);
                let call = ApiCall::Create { object: object.clone() };
                return self.loopback_call(cx, number as u64, call);
            }
            self.boot.next = number + 1;
        }
    }

    /// Sends an internal request through the normal request pipeline.
    pub(crate) fn loopback_call(&mut self, cx: &mut Cx<'_>, id: u64, call: ApiCall) {
        let request = ApiRequest { id, user: LOOPBACK_USER, login: None, call, spelled: None };
        self.handle_request(cx, None, Box::new(request));
    }

    /// Continues with the next object, or schedules a retry.
    pub(crate) fn handle_loopback_result(
        &mut self,
        cx: &mut Cx<'_>,
        number: u64,
        result: Result<ApiOk, Status>,
    ) {
        if number == endpoint_leases::SLICE_REQUEST_ID {
            return;
        }
        self.boot.busy = false;
        match result {
            Err(status) if status.reason != StatusReason::AlreadyExists => {
                cx.after(RETRY_DELAY, timer_message(ApiServerTimer::Retry(BOOT)));
            }
            Ok(_) | Err(_) => {
                self.boot.next += 1;
                self.create_bootstrap_objects(cx);
            }
        }
    }
}

/// The objects that every cluster starts with, in creation order.
pub fn bootstrap_objects(config: &Config) -> Vec<Object> {
    let namespace = |name: Str| {
        let metadata = ObjectMeta::named("", name);
        Object::from(Namespace { metadata, ..Namespace::default() })
    };
    let namespaces = [NS_DEFAULT, NS_KUBE_SYSTEM, NS_KUBE_PUBLIC, NS_KUBE_NODE_LEASE];
    let class = |(name, value)| {
        let metadata = ObjectMeta::named("", name);
        Object::from(PriorityClass { metadata, value, ..PriorityClass::default() })
    };
    let servers = &config.servers;
    let classes = SYSTEM_CLASSES.into_iter().map(class);
    namespaces
        .into_iter()
        .map(namespace)
        .chain(classes)
        .chain([kubernetes_service(config)])
        .chain(
            (!servers.is_empty())
                .then(|| endpoint_leases::endpoint_slice(servers.iter().cloned()).into()),
        )
        .chain(config.default_storage_class.then(storage_class))
        .chain(config.stores_roles.then(rbac::bootstrap_objects).into_iter().flatten().cloned())
        // The flow control objects come last, because flow control can be enabled later in the run.
        .chain(config.flow_control.then(flow_control::default_objects).into_iter().flatten())
        .collect()
}

/// The default StorageClass, which provisions a directory on the node of a claim's first pod.
fn storage_class() -> Object {
    let mut metadata = ObjectMeta::named("", DEFAULT_STORAGE_CLASS);
    metadata.annotations = metadata.annotations.with(IS_DEFAULT_CLASS, "true");
    let class = StorageClass {
        metadata,
        provisioner: LOCAL_PATH,
        reclaim_policy: arcstr::literal!("Delete"),
        volume_binding_mode: arcstr::literal!("WaitForFirstConsumer"),
        ..StorageClass::default()
    };
    class.into()
}

/// Builds the `kubernetes` Service, which gets the first IP of the Service range.
fn kubernetes_service(config: &Config) -> Object {
    let mut service =
        Service { metadata: ObjectMeta::named(NS_DEFAULT, SERVICE), ..Service::default() };
    let labels = [("component", "apiserver"), ("provider", "kubernetes")];
    service.metadata.labels =
        labels.into_iter().map(|(k, v)| (Str::from(k), Str::from(v))).collect();
    service.spec.cluster_ip = config.service_cluster_ip_range.address(1);
    service.spec.ports.push(ServicePort {
        name: arcstr::literal!("https"),
        protocol: arcstr::literal!("TCP"),
        port: 443,
        target_port: Some(IntOrString::Int(API_SERVER_PORT)),
        node_port: 0,
    });
    service.into()
}
