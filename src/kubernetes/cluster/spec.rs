//! The cluster specification: machines, zones, links, images, settings, clients.

use std::sync::Arc;

use crate::api::resource_claims::DriverDevices;
use crate::api::{Labels, Node, ObjectKey, Str, Taint};
use crate::hosts::ManualDeployment;
use crate::kernel::{LinkSpec, OrderedMap, Span};
use crate::wire::admission_webhook_messages::WebhookResponseSpec;
use crate::wire::ingress_routing_table::Url;
use crate::wire::node_machine_messages::AppModelOverrides;
use crate::wire::traffic_client_messages::RateCurve;

use super::kubernetes_versions::KubernetesVersion;
use super::snapshot::InitialSnapshot;

/// The initial configuration of a cluster.
#[derive(Clone, Debug)]
pub struct ClusterSpec {
    /// The Kubernetes version, which determines the defaults. Default: the newest.
    pub kubernetes: KubernetesVersion,
    /// The number of control plane machines, each with an API server, a scheduler and a controller manager.
    /// Range: 1 ..= 7, or 0 for an etcd-only cluster without nodes. Default: 1.
    pub control_planes: u32,
    /// The number of etcd members, placed on control plane machines first. Range: 1, 3, 5, 7. Default: 1.
    pub etcd_members: u32,
    /// Whether etcd runs on dedicated machines (external) instead of the control plane (stacked). Default:
    /// false.
    ///
    /// Source: kubernetes.io/docs/setup/production-environment/tools/kubeadm/ha-topology.
    pub external_etcd: bool,
    /// The zones assigned round-robin to control plane machines. Default: the nodes' zones.
    pub control_plane_zones: Vec<Str>,
    /// Overrides for the default control plane machines `cp-1`, `cp-2`, …
    pub control_plane_nodes: Vec<NodeSpec>,
    /// Worker machines.
    pub nodes: Vec<NodeSpec>,
    /// The existing cluster state to start from. Default: an empty cluster.
    pub snapshot: Option<Arc<InitialSnapshot>>,
    /// The node groups that the cluster autoscaler scales. Default: none, which disables the autoscaler and
    /// the cloud.
    pub node_groups: Vec<GroupSpec>,
    /// Overrides for the links between zones.
    pub links: Vec<ZoneLink>,
    /// The properties of container images, by name.
    pub images: OrderedMap<Str, ImageSpec>,
    /// The catalog of program behaviors. Default: the built-in entries.
    pub catalog: crate::images::Catalog,
    /// The simulated clients that send requests to Services.
    pub traffic: Vec<TrafficSpec>,
    /// Setting overrides, by upstream flag name.
    pub settings: Vec<(Str, Str)>,
    /// The manually run containers of a scenario without Kubernetes. If set, `control_planes` and
    /// `etcd_members` are 0. Default: none.
    pub manual_deployment: Option<ManualDeployment>,
    /// The simulated responses of admission webhooks, by name.
    pub webhooks: OrderedMap<Str, WebhookResponseSpec>,
    /// Whether admission webhooks and policies are enabled from the start. Default: no.
    pub registrations: bool,
    /// Whether network policies are enabled from the start. Default: no.
    pub network_policies: bool,
    /// Whether the run uses Ingresses at any point. Default: no.
    pub ingresses: bool,
    /// Whether the run uses the Gateway API at any point. Default: no.
    pub gateways: bool,
    /// Whether FlowSchemas and PriorityLevelConfigurations are watched from the start. Default: no.
    pub flow_control: bool,
    /// Whether the metrics server is installed. Default: yes.
    pub metrics_server: bool,
    /// Whether to create a default StorageClass called `standard`. Ignored when starting from a snapshot.
    /// Default: true.
    pub default_storage_class: bool,
}

/// One worker machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSpec {
    pub name: Str,
    /// The CPU capacity in millicores.
    pub cpu_milli: i64,
    /// The memory capacity in bytes.
    pub memory: i64,
    /// The maximum number of pods. Default: 110.
    pub pods: i64,
    /// The disk capacity for logs, layers and emptyDir volumes, in bytes.
    pub ephemeral_storage: i64,
    /// Extended resources, by name.
    pub extended: OrderedMap<Str, i64>,
    /// Devices that drivers offer to pods (DRA).
    pub devices: Vec<DriverDevices>,
    /// The zone, which determines the node's network location.
    pub zone: Str,
    /// Whether the node has zone labels, as set by a cloud provider. Default: no, as with kubeadm.
    /// Source: kubernetes/cloud-provider:controllers/node/node_controller.go `getNodeModifiersFromCloudProvider`.
    pub tells_zone: bool,
    /// Additional node labels.
    pub labels: Labels,
    /// The taints that the node registers with.
    pub taints: Vec<Taint>,
    /// The Node object from a snapshot. It overrides the fields above.
    pub known: Option<Arc<Node>>,
    /// Whether the machine registers as a Node. Managed control plane machines do not.
    pub registers: bool,
    /// Whether the machine is new and has not run any system pods yet. Default: no.
    pub joins_later: bool,
    /// The `containerRuntimeVersion`, such as `cri-o://1.34.0`. Default: containerd.
    pub runtime: Str,
    /// Whether this is a cloud machine that has not been provisioned yet. Default: no.
    pub is_spare: bool,
}

/// A group of worker nodes provided by the cloud.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupSpec {
    pub name: Str,
    /// The minimum number of nodes.
    pub min: u32,
    /// The maximum number of nodes.
    pub max: u32,
    /// The time from requesting a machine until its kubelet starts.
    pub boots_in: Span,
    /// The cloud's capacity for this machine type. Default: unlimited.
    pub available: Option<u32>,
    /// The names of the group's worker machines, including those not provisioned yet. Must not be empty.
    pub machines: Vec<Str>,
}

/// Overrides the default link between two zones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneLink {
    /// The first zone. External clients are in the zone `outside`.
    pub a: Str,
    /// The second zone.
    pub b: Str,
    /// The link's latency and other network properties.
    pub link: LinkSpec,
}

/// The properties of a container image.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImageSpec {
    /// The size in bytes. If `None`, it is estimated from the name.
    pub size: Option<i64>,
    /// The pull duration. If `None`, it is derived from the size.
    pub pull: Option<Span>,
    /// The behavior of the image's programs.
    pub app: AppModelOverrides,
}

/// The network location of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ClientLocation {
    /// The client runs outside the cluster if the Service is exposed externally. Otherwise it runs in pods
    /// across the cluster.
    ///
    /// Simplified: the client pods use the same network path as an external client, so that the Service type
    /// does not change a scenario's outcome.
    #[default]
    Anywhere,
    /// The client runs outside the cluster, regardless of the Service type.
    Outside,
    /// The client is outside the cluster and sends requests only to the node port of the named node.
    OutsideAt(Str),
    /// The client runs on the named node.
    Node(Str),
}

impl ClientLocation {
    /// The node that the client runs on, or `None` if it is external.
    pub const fn node(&self) -> Option<&Str> {
        match self {
            ClientLocation::Node(name) => Some(name),
            ClientLocation::Anywhere | ClientLocation::Outside | ClientLocation::OutsideAt(_) => {
                None
            }
        }
    }
}

/// A client of a Service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrafficSpec {
    pub name: Str,
    /// The Service to call.
    pub service: ObjectKey,
    /// The URL to request, which an ingress controller uses for routing.
    pub url: Option<Arc<Url>>,
    /// The Service port, or 0 for the first one.
    pub port: i32,
    /// The client's location, which determines how it reaches the Service.
    pub from: ClientLocation,
    /// The number of source addresses, used round-robin. At least 1.
    pub sources: u32,
    /// The downstream Services that each request passes through. The last one stores its data.
    pub through: Vec<ObjectKey>,
    /// The request rate over time, measured from `start`.
    pub curve: RateCurve,
    /// The request timeout.
    pub timeout: Span,
    /// When the client starts, relative to the start of the run.
    pub start: Span,
    /// When the client stops. `None` means never.
    pub until: Option<Span>,
}

/// The default maximum number of pods per node.
/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go.
pub const PODS_MAX: i64 = 110;

/// The default container runtime.
/// Simplified: the same containerd version is used with every Kubernetes version.
pub const CONTAINERD: Str = arcstr::literal!("containerd://2.1.0");

/// An alternative CRI runtime, versioned in step with Kubernetes.
pub const CRI_O: Str = arcstr::literal!("cri-o://1.37.0");

/// The default zone of a node.
pub const DEFAULT_ZONE: Str = arcstr::literal!("a");

/// The zone of everything outside the cluster.
pub const OUTSIDE_ZONE: Str = arcstr::literal!("outside");

/// The link from a host to its zone's switch. Traffic within a zone crosses two of them.
/// Simplified: a typical latency of 0.25 ms within a data center.
pub const HOST_LINK: LinkSpec = LinkSpec::clean(Span::micros(100), Span::micros(50));

/// The link between two zones of a region.
/// Simplified: a typical latency of 0.5 to 1 ms between cloud zones.
pub const ZONE_LINK: LinkSpec = LinkSpec::clean(Span::micros(500), Span::micros(200));

/// The link between external clients and a zone.
pub const OUTSIDE_LINK: LinkSpec = LinkSpec::clean(Span::millis(2), Span::millis(1));

impl Default for ClusterSpec {
    fn default() -> Self {
        ClusterSpec {
            kubernetes: KubernetesVersion::default(),
            control_planes: 1,
            etcd_members: 1,
            external_etcd: false,
            control_plane_zones: Vec::new(),
            control_plane_nodes: Vec::new(),
            nodes: Vec::new(),
            snapshot: None,
            node_groups: Vec::new(),
            links: Vec::new(),
            images: OrderedMap::new(),
            catalog: crate::images::Catalog::default(),
            traffic: Vec::new(),
            settings: Vec::new(),
            manual_deployment: None,
            webhooks: OrderedMap::new(),
            registrations: false,
            network_policies: false,
            ingresses: false,
            gateways: false,
            flow_control: false,
            metrics_server: true,
            default_storage_class: true,
        }
    }
}

impl NodeSpec {
    /// Creates a node with 4 CPUs and 16 GiB in the default zone.
    pub fn named(name: impl Into<Str>) -> Self {
        NodeSpec {
            name: name.into(),
            cpu_milli: 4_000,
            memory: 16 << 30,
            pods: PODS_MAX,
            ephemeral_storage: 100 << 30,
            extended: OrderedMap::new(),
            devices: Vec::new(),
            zone: DEFAULT_ZONE,
            tells_zone: false,
            labels: Labels::default(),
            taints: Vec::new(),
            known: None,
            registers: true,
            joins_later: false,
            runtime: CONTAINERD,
            is_spare: false,
        }
    }
}

impl ClusterSpec {
    /// Creates a cluster with `count` identical workers named `n1`, `n2`, …
    pub fn with_workers(count: usize) -> Self {
        let nodes = (1..=count).map(|number| NodeSpec::named(format!("n{number}"))).collect();
        ClusterSpec { nodes, ..ClusterSpec::default() }
    }

    /// The zones in use, sorted. Never empty.
    pub fn zones(&self) -> Vec<Str> {
        let machines = self.nodes.iter().chain(&self.control_plane_nodes);
        let node_zones = machines.map(|node| node.zone.clone());
        let control = self.control_plane_zones.iter().cloned();
        let mut zones: Vec<Str> = node_zones.chain(control).collect();
        zones.sort_unstable();
        zones.dedup();
        if zones.is_empty() {
            zones.push(DEFAULT_ZONE);
        }
        zones
    }

    /// The zone of the control plane machine with this zero-based index.
    pub fn control_plane_zone(&self, number: u32) -> Str {
        let configured = &self.control_plane_zones;
        let zones = if configured.is_empty() { self.zones() } else { configured.clone() };
        zones[number as usize % zones.len()].clone()
    }
}
