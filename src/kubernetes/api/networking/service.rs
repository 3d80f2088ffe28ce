//! Service and EndpointSlice.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::Labels;
use crate::api::meta::{ObjectKey, ObjectMeta, Str, Time};
use crate::api::printer_columns::{self, Column};
use crate::api::service_traffic::OptionalEndpointHints;
use crate::api::small_core_kinds::ObjectReference;
use crate::api::validation::{self, FieldError};
use crate::api::{defaulting, service_defaults, well_known_constants};

/// Exposes a set of pods under a stable name and address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Service {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: ServiceSpec,
}

/// The desired state of a Service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceSpec {
    /// How the Service is exposed. See [`crate::api::service_traffic`] for other traffic settings.
    #[serde(rename = "type")]
    pub kind: ServiceType,
    /// Selects the backing pods. If empty, the endpoints are managed externally.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub selector: Labels,
    /// The ports that the Service exposes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<ServicePort>,
    /// The cluster IP, or `None` for a headless Service.
    #[serde(rename = "clusterIP", skip_serializing_if = "Str::is_empty")]
    pub cluster_ip: Str,
    /// Whether to include pods that are not ready.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub publish_not_ready_addresses: bool,
    /// `None` or `ClientIP`; empty means `None`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub session_affinity: Str,
    /// The DNS name that an ExternalName Service points to.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub external_name: Str,
}

impl ServiceSpec {
    /// The value of `clusterIP` that makes a Service headless.
    pub const HEADLESS: &'static str = "None";

    /// Whether the Service is headless, so that clients connect directly to pod IPs.
    pub fn is_headless(&self) -> bool {
        self.cluster_ip == Self::HEADLESS
    }
}

/// How a Service is exposed.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum ServiceType {
    /// Reachable only inside the cluster.
    #[default]
    ClusterIP,
    /// Also reachable externally, on a port of every node.
    NodePort,
    /// Also reachable through a cloud load balancer.
    LoadBalancer,
    /// A DNS alias, without proxying.
    ExternalName,
}

/// One port of a Service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServicePort {
    /// The port name. Required if there are several ports.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// `TCP`, `UDP` or `SCTP`; empty means TCP.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub protocol: Str,
    /// The Service's port.
    pub port: i32,
    /// The port on the pods. Defaults to `port`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target_port: Option<IntOrString>,
    /// The node port, or 0 if unset.
    #[serde(skip_serializing_if = "is_zero")]
    pub node_port: i32,
}

/// A subset of a Service's endpoints, at most 100.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EndpointSlice {
    /// Standard object metadata. The `kubernetes.io/service-name` label identifies the Service that the slice
    /// belongs to.
    pub metadata: ObjectMeta,
    /// The address type, such as `IPv4`.
    pub address_type: Str,
    /// The endpoints in this slice.
    pub endpoints: Vec<Endpoint>,
    /// The ports shared by all endpoints.
    pub ports: Vec<EndpointPort>,
}

/// A backend of a Service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Endpoint {
    /// The pod's address.
    pub addresses: Vec<Str>,
    /// The readiness of the endpoint.
    #[serde(default = "EndpointConditions::unset")]
    pub conditions: EndpointConditions,
    /// The endpoint's hostname, which is prepended to the Service's DNS name.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub hostname: Str,
    /// The node that hosts the endpoint.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub node_name: Str,
    /// The zone of the endpoint.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub zone: Str,
    /// The pod that backs the endpoint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target_ref: Option<ObjectReference>,
    /// Hints for topology-aware routing.
    #[serde(skip_serializing_if = "OptionalEndpointHints::is_empty")]
    pub hints: OptionalEndpointHints,
}

/// The readiness and termination state of an endpoint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "EndpointConditionsJson")]
pub struct EndpointConditions {
    /// Whether the endpoint is serving and not terminating. Always true if the Service sets
    /// `publishNotReadyAddresses`.
    pub ready: bool,
    /// Whether the pod is ready, regardless of whether it is terminating.
    pub serving: bool,
    /// The pod has a deletion timestamp.
    pub terminating: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
#[serde(rename = "WrittenConditions")]
struct EndpointConditionsJson {
    ready: Option<bool>,
    serving: Option<bool>,
    terminating: Option<bool>,
}

/// Source: kubernetes/api:discovery/v1/types.go `EndpointConditions`. `ready` and `serving` default to true,
/// `terminating` to false.
impl From<EndpointConditionsJson> for EndpointConditions {
    fn from(json: EndpointConditionsJson) -> Self {
        EndpointConditions {
            ready: json.ready.unwrap_or(true),
            serving: json.serving.unwrap_or(true),
            terminating: json.terminating.unwrap_or(false),
        }
    }
}

impl EndpointConditions {
    fn unset() -> Self {
        EndpointConditionsJson::default().into()
    }
}

/// A port of an EndpointSlice.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EndpointPort {
    /// The Service port's name.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The port number on the backend pods.
    pub port: i32,
    /// `TCP`, `UDP` or `SCTP`.
    pub protocol: Str,
    /// The application protocol, such as `http` or `kubernetes.io/h2c`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub app_protocol: Str,
}

/// The port of the API servers behind the `kubernetes` Service.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `KubeAPIServerPort`.
pub const API_SERVER_PORT: i32 = 6443;

/// The EndpointSlice label that holds the name of the owning Service.
pub const SERVICE_NAME_LABEL: Str = arcstr::literal!("kubernetes.io/service-name");

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(port: &i32) -> bool {
    *port == 0
}

/// Returns the key of the cluster DNS Service, as named by kubeadm.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub fn dns_service_key() -> ObjectKey {
    ObjectKey {
        namespace: well_known_constants::NS_KUBE_SYSTEM,
        name: arcstr::literal!("kube-dns"),
    }
}

impl Describe for Service {
    const FACTS: KindMetadata = facts!(
        Service,
        "services",
        ["svc"],
        "v1",
        NAMESPACED,
        "services/specs",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Type", |svc, _| format!("{:?}", svc.spec.kind)),
        Column::new("Cluster-IP", |svc, _| {
            let first = svc.metadata.rest.at("/spec/clusterIPs/0").and_then(Value::as_str);
            let ip = Some(svc.spec.cluster_ip.as_str()).filter(|ip| !ip.is_empty());
            printer_columns::or_none(ip.or(first).unwrap_or_default())
        }),
        Column::new("External-IP", format_external_ips),
        Column::new("Port(s)", format_ports),
        Column::AGE,
        Column::wide("Selector", |svc, _| printer_columns::format_labels(&svc.spec.selector)),
    ];
    const TYPICAL_SIZE: usize = 900;

    fn prepare_for_create(&mut self) {
        self.metadata.rest.set("status", None);
    }

    fn take_status(&mut self, from: &Self) {
        self.metadata.rest.set("status", from.metadata.rest.get("status").cloned());
    }

    /// Keeps the allocated cluster IP and node ports if the update omits them. Releases them if the new
    /// Service type does not use them and the update did not change them.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/strategy.go, `patchAllocatedValues`
    /// `dropTypeDependentFields`.
    fn prepare_for_update(&mut self, stored: &Self) {
        let has_address = |kind| kind != ServiceType::ExternalName;
        let has_node_ports =
            |kind| matches!(kind, ServiceType::NodePort | ServiceType::LoadBalancer);
        self.keep_health_check_node_port(stored);
        let (new, old) = (&mut self.spec, &stored.spec);
        if !has_address(new.kind) && new.cluster_ip == old.cluster_ip {
            new.cluster_ip = Str::new();
        } else if has_address(new.kind) && has_address(old.kind) && new.cluster_ip.is_empty() {
            new.cluster_ip = old.cluster_ip.clone();
        }
        let ports = || old.ports.iter().map(|port| port.node_port);
        let unchanged = new.ports.iter().map(|port| port.node_port).eq(ports());
        for (index, port) in new.ports.iter_mut().enumerate() {
            if has_node_ports(new.kind) && port.node_port == 0 {
                let same = old.ports.get(index).filter(|old| old.port == port.port);
                port.node_port = same.map_or(0, |old| old.node_port);
            } else if !has_node_ports(new.kind) && unchanged {
                port.node_port = 0;
            }
        }
        service_defaults::normalize_cluster_ips(self, stored);
        self.drop_type_dependent_fields(stored);
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_service_defaults(this);
        service_defaults::apply_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::networking::service::check_service(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        validation::networking::service::check_update(self, stored, errors);
    }
}

impl Describe for EndpointSlice {
    const FACTS: KindMetadata = facts!(
        EndpointSlice,
        "endpointslices",
        [],
        "discovery.k8s.io/v1",
        NAMESPACED,
        "endpointslices",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("AddressType", |slice, _| slice.address_type.to_string()),
        Column::new("Ports", |slice, _| {
            printer_columns::format_first_three(slice.ports.iter().map(|port| {
                match (port.port, port.name.as_str()) {
                    (0, "") => "*".to_owned(),
                    (0, name) => name.to_owned(),
                    (number, _) => number.to_string(),
                }
            }))
        }),
        Column::new("Endpoints", |slice, _| {
            printer_columns::format_first_three(
                slice
                    .endpoints
                    .iter()
                    .flat_map(|endpoint| &endpoint.addresses)
                    .map(ToString::to_string),
            )
        }),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 4_000;

    fn same_spec(&self, other: &Self) -> bool {
        self.endpoints == other.endpoints
            && self.ports == other.ports
            && self.metadata.labels == other.metadata.labels
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_endpoint_slice_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::networking::service::check_endpoint_slice(self, errors);
    }
}

/// Lists the load balancer addresses, followed by `spec.externalIPs`.
fn format_external_ips(service: &Service, _: Time) -> String {
    let rest = &service.metadata.rest;
    let external = rest.at("/spec/externalIPs").and_then(Value::as_array);
    let external = external.into_iter().flatten().filter_map(Value::as_str);
    match service.spec.kind {
        ServiceType::ExternalName => service.spec.external_name.to_string(),
        ServiceType::LoadBalancer => {
            let addresses: Vec<&str> = printer_columns::load_balancer_addresses(rest)
                .into_iter()
                .chain(external)
                .collect();
            // No load balancer address has been assigned yet.
            if addresses.is_empty() { "<pending>".to_owned() } else { addresses.join(",") }
        }
        ServiceType::ClusterIP | ServiceType::NodePort => {
            printer_columns::or_none(&external.collect::<Vec<_>>().join(","))
        }
    }
}

/// Formats the ports like `80:30080/TCP,443/TCP`.
fn format_ports(service: &Service, _: Time) -> String {
    let port = |port: &ServicePort| match port.node_port {
        0 => format!("{}/{}", port.port, port.protocol),
        node_port => format!("{}:{node_port}/{}", port.port, port.protocol),
    };
    printer_columns::or_none(&service.spec.ports.iter().map(port).collect::<Vec<_>>().join(","))
}
