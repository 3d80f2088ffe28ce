//! Bootstraps the objects of every cluster: four namespaces, two PriorityClasses, the Service
//! `kubernetes`, the default StorageClass, and the default RBAC roles.
//!
//! Every API server makes them when they are missing; one wins, the others are told that they
//! exist already.
//!
//! Simplified: the class is no part of Kubernetes; whoever sets a cluster up brings it. This one is that
//! of clusters for learning, made of folders of the machines (kubernetes-sigs/kind:pkg/build/nodeimage).
//! Source: kubernetes/kubernetes:pkg/controlplane/controller/{systemnamespaces,kubernetesservice},
//! pkg/registry/scheduling/rest/storage_scheduling.go, pkg/registry/rbac/rest/storage_rbac.go.

use std::sync::Arc;

use crate::api::priority_class::SYSTEM_CLASSES;
use crate::api::rbac;
use crate::api::service::{API_SERVER_PORT, ServicePort};
use crate::api::storage_class::{DEFAULT_STORAGE_CLASS, IS_DEFAULT_CLASS, LOCAL_PATH};
use crate::api::well_known_constants::{
    NS_DEFAULT, NS_KUBE_NODE_LEASE, NS_KUBE_PUBLIC, NS_KUBE_SYSTEM,
};
use crate::api::{
    IntOrString, Namespace, Object, ObjectMeta, PriorityClass, Service, StorageClass, Str,
};
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ApiRequest, Status, StatusReason};
use crate::wire::apiserver_messages::ApiServerTimer;

use super::actor::{ApiServer, timer};
use super::config::Config;
use super::watch_cache_sync::BOOT;
use super::{endpoint_leases, flow_control};

/// The user that the server's own calls name.
const USER: Str = arcstr::literal!("system:apiserver");
/// The name of the Service through which pods reach the API servers.
pub(super) const SERVICE: Str = arcstr::literal!("kubernetes");
/// Between two attempts.
const RETRY: Span = Span::secs(1);

/// How far the server is with making them.
#[derive(Clone, Debug, Default)]
pub(super) struct Boot {
    /// All of them; none until somebody looks.
    all: Option<Arc<[Object]>>,
    /// The next one to look at.
    next: usize,
    /// One is being made.
    busy: bool,
}

impl Boot {
    /// From now on there are more of them, behind those that it knows.
    pub(super) fn forget_list(&mut self) {
        self.all = None;
    }
}

impl ApiServer {
    /// Makes what is missing, one after the other.
    pub(super) fn boot_cluster(&mut self, cx: &mut Cx<'_>) {
        if self.boot.busy {
            return;
        }
        let config = &self.config;
        let all = self.boot.all.get_or_insert_with(|| objects(config).into()).clone();
        for (number, object) in all.iter().enumerate().skip(self.boot.next) {
            let known = self.caches[object.kind().index()].get(&object.key());
            if known.is_none() {
                (self.boot.next, self.boot.busy) = (number, true);
                let call = ApiCall::Create { object: object.clone() };
                return self.call_itself(cx, number as u64, call);
            }
            self.boot.next = number + 1;
        }
    }

    /// A call that passes the same guards as those of clients.
    pub(super) fn call_itself(&mut self, cx: &mut Cx<'_>, id: u64, call: ApiCall) {
        let request = ApiRequest { id, user: USER, login: None, call, spelled: None };
        self.arrive(cx, None, Box::new(request));
    }

    /// One was made, or not.
    pub(super) fn boot_answered(
        &mut self,
        cx: &mut Cx<'_>,
        number: u64,
        result: Result<ApiOk, Status>,
    ) {
        if number == endpoint_leases::CALL {
            return;
        }
        self.boot.busy = false;
        match result {
            Err(status) if status.reason != StatusReason::AlreadyExists => {
                cx.after(RETRY, timer(ApiServerTimer::Retry(BOOT)));
            }
            Ok(_) | Err(_) => {
                self.boot.next += 1;
                self.boot_cluster(cx);
            }
        }
    }
}

/// All of them, in the order in which they must be made.
#[must_use]
pub fn objects(config: &Config) -> Vec<Object> {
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
            (!servers.is_empty()).then(|| endpoint_leases::slice(servers.iter().cloned()).into()),
        )
        .chain(config.default_storage_class.then(storage_class))
        .chain(config.stores_roles.then(rbac::bootstrap_objects).into_iter().flatten().cloned())
        // The last ones, since a server can learn later that it makes them.
        .chain(config.flow_control.then(flow_control::objects).into_iter().flatten())
        .collect()
}

/// Claims that name no class get a folder of the machine on which their first pod runs.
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

/// The Service through which pods reach the API servers: the first address of the range.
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
