//! The cluster specification: machines, zones, links, images, settings, clients.

use std::sync::Arc;

use crate::api::resource_claims::DriverDevices;
use crate::api::{Labels, Node, ObjectKey, Str, Taint};
use crate::hosts::ByHand;
use crate::kernel::{LinkSpec, OrderedMap, Span};
use crate::wire::admission_webhook_messages::WebhookSaid;
use crate::wire::ingress_routing_table::Url;
use crate::wire::node_machine_messages::AppSaid;
use crate::wire::traffic_client_messages::RateCurve;

use super::kubernetes_versions::Version;
use super::snapshot::Snapshot;

/// A whole cluster, as it is before anything happens.
#[derive(Clone, Debug)]
pub struct ClusterSpec {
    /// The version of Kubernetes: it decides the defaults. Default: the newest.
    pub kubernetes: Version,
    /// Control plane machines (each runs an API server, a scheduler and a controller manager).
    /// Range: 1 ..= 7, or 0 without nodes for a cluster of etcd alone. Default: 1.
    pub control_planes: u32,
    /// Members of etcd, on the control plane machines first. Range: 1, 3, 5, 7. Default: 1.
    pub etcd_members: u32,
    /// Whether each member has a machine of its own instead: an external etcd beside a stacked one.
    /// Default: false.
    ///
    /// Source: kubernetes.io/docs/setup/production-environment/tools/kubeadm/ha-topology.
    pub external_etcd: bool,
    /// The zones of the control plane machines, one after the other. Default: the nodes' zones.
    pub control_plane_zones: Vec<Str>,
    /// The control plane machines, where they are not the usual `cp-1`, `cp-2`, …
    pub control_plane_nodes: Vec<NodeSpec>,
    /// Worker machines.
    pub nodes: Vec<NodeSpec>,
    /// What was there before the run. Default: an empty cluster.
    pub snapshot: Option<Arc<Snapshot>>,
    /// Groups of workers that a cluster autoscaler makes larger and smaller. Default: none, and then
    /// there is no autoscaler and no cloud.
    pub node_groups: Vec<GroupSpec>,
    /// Links that are not the default ones.
    pub links: Vec<ZoneLink>,
    /// What is known of images.
    pub images: OrderedMap<Str, ImageSpec>,
    /// What is known of their programs. Default: the built-in entries.
    pub catalog: crate::programs::Catalog,
    /// Clients of Services.
    pub traffic: Vec<TrafficSpec>,
    /// Changed defaults, by the names of the real flags.
    pub settings: Vec<(Str, Str)>,
    /// What a person runs by hand on the machines, in place of Kubernetes: then there is no control
    /// plane, and `control_planes` and `etcd_members` are 0. Default: Kubernetes.
    pub by_hand: Option<ByHand>,
    /// What admission webhooks answer, by name.
    pub webhooks: OrderedMap<Str, WebhookSaid>,
    /// Whether webhooks and policies play a role from the beginning. Default: no.
    pub registrations: bool,
    /// Whether network policies play a role from the beginning. Default: no.
    pub network_policies: bool,
    /// Whether there are Ingresses, now or later. Default: no.
    pub ingresses: bool,
    /// Whether anybody uses the Gateway API, now or later. Default: no.
    pub gateways: bool,
    /// Whether somebody says from the beginning whose turn it is at the API servers. Default: no.
    pub flow_control: bool,
    /// Whether the metrics server is installed. Default: yes.
    pub metrics_server: bool,
    /// Whether claims that name no class get volumes by a class called `standard`. A cluster that was
    /// there before has the classes that it has. Default: true.
    pub default_storage_class: bool,
}

/// One worker machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSpec {
    /// The name.
    pub name: Str,
    /// Processors, in thousandths.
    pub cpu_milli: i64,
    /// Memory \[bytes\].
    pub memory: i64,
    /// Most pods. Default: 110.
    pub pods: i64,
    /// Disk for logs, layers and emptyDir \[bytes\].
    pub ephemeral_storage: i64,
    /// Other resources, by name.
    pub extended: OrderedMap<Str, i64>,
    /// Devices that drivers offer to pods (DRA).
    pub devices: Vec<DriverDevices>,
    /// The zone: its place in the network.
    pub zone: Str,
    /// Whether labels tell of the zone, as a cloud provider sets them. Default: no, as on machines that
    /// kubeadm joins.
    /// Source: kubernetes/cloud-provider:controllers/node/node_controller.go `getNodeModifiersFromCloudProvider`.
    pub tells_zone: bool,
    /// Further labels.
    pub labels: Labels,
    /// Taints it registers with.
    pub taints: Vec<Taint>,
    /// The node as it was registered before the run; it counts more than all of the above.
    pub known: Option<Arc<Node>>,
    /// Whether the machine is a node. Those of a managed control plane are none.
    pub registers: bool,
    /// Whether it is a new machine, on which no system pod has run yet. Default: no.
    pub joins_later: bool,
    /// What runs its containers, as `containerRuntimeVersion` names it: `cri-o://1.34.0`. Default:
    /// containerd.
    pub runtime: Str,
    /// Whether it is a cloud's, and nobody has ordered it yet. Default: no.
    pub is_spare: bool,
}

/// Workers that a cloud lets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupSpec {
    /// The name.
    pub name: Str,
    /// The autoscaler leaves at least so many.
    pub min: u32,
    /// The autoscaler orders at most so many.
    pub max: u32,
    /// From the order of a machine until its kubelet begins.
    pub boots_in: Span,
    /// How many machines of this sort the cloud has. Default: as many as are wanted.
    pub available: Option<u32>,
    /// The names of its machines among the workers, those that are spare included; at least one.
    pub machines: Vec<Str>,
}

/// The link between two zones, in place of the default.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneLink {
    /// One zone; `outside` is where clients without a node stand.
    pub a: Str,
    /// The other.
    pub b: Str,
    /// What it does to messages.
    pub link: LinkSpec,
}

/// What is known of an image.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImageSpec {
    /// Size \[bytes\]; unset means guessed from the name.
    pub size: Option<i64>,
    /// How long a pull takes; unset means by size.
    pub pull: Option<Span>,
    /// How its programs behave.
    pub app: AppSaid,
}

/// Where a client stands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ClientPlace {
    /// Outside where the Service has a door there, else in pods all over the cluster.
    ///
    /// Simplified: such a pod has the way of a client outside, so that a scenario does not change by
    /// the type of its Service.
    #[default]
    Anywhere,
    /// Outside, whatever the Service says.
    Outside,
    /// Outside, and it calls the port of this node only.
    OutsideAt(Str),
    /// On this node.
    Node(Str),
}

impl ClientPlace {
    /// The node it stands on; none outside.
    #[must_use]
    pub const fn node(&self) -> Option<&Str> {
        match self {
            ClientPlace::Node(name) => Some(name),
            ClientPlace::Anywhere | ClientPlace::Outside | ClientPlace::OutsideAt(_) => None,
        }
    }
}

/// A client of a Service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrafficSpec {
    /// The client's name.
    pub name: Str,
    /// Whom it calls.
    pub service: ObjectKey,
    /// What it asks the Service for, so that an ingress controller behind it sends the request on.
    pub url: Option<Arc<Url>>,
    /// Which port of it; 0 means the first.
    pub port: i32,
    /// Where it stands, and through which door of the Service it goes.
    pub from: ClientPlace,
    /// From how many addresses it calls, one after the other; at least 1.
    pub sources: u32,
    /// The Services that each request passes after that one; the last one keeps what it brings.
    pub through: Vec<ObjectKey>,
    /// How often it calls; the curve begins at `start`.
    pub curve: RateCurve,
    /// How long it waits for an answer.
    pub timeout: Span,
    /// When it begins, from the start of the run.
    pub start: Span,
    /// When it stops; none means never.
    pub until: Option<Span>,
}

/// Most pods on a node.
/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go.
pub const PODS_MAX: i64 = 110;

/// What runs the containers where nothing else is said.
/// Simplified: one version for all versions of Kubernetes.
pub const CONTAINERD: Str = arcstr::literal!("containerd://2.1.0");

/// Another program behind the same interface; its versions follow those of Kubernetes.
pub const CRI_O: Str = arcstr::literal!("cri-o://1.37.0");

/// The zone of nodes that name none.
pub const DEFAULT_ZONE: Str = arcstr::literal!("a");

/// The zone of whatever stands outside the cluster.
pub const OUTSIDE_ZONE: Str = arcstr::literal!("outside");

/// Host to its zone's switch; two of them lie between two hosts of a zone.
/// Simplified: the usual quarter of a millisecond inside a data centre.
pub const HOST_LINK: LinkSpec = LinkSpec::clean(Span::micros(100), Span::micros(50));

/// Zone to zone, inside one region.
/// Simplified: the usual half to one millisecond between zones of a cloud.
pub const ZONE_LINK: LinkSpec = LinkSpec::clean(Span::micros(500), Span::micros(200));

/// Clients outside to a zone.
pub const OUTSIDE_LINK: LinkSpec = LinkSpec::clean(Span::millis(2), Span::millis(1));

impl Default for ClusterSpec {
    fn default() -> Self {
        ClusterSpec {
            kubernetes: Version::default(),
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
            catalog: crate::programs::Catalog::default(),
            traffic: Vec::new(),
            settings: Vec::new(),
            by_hand: None,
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
    /// A machine with 4 processors and 16 GiB, in the default zone.
    #[must_use]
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
    /// A cluster with `count` equal workers `n1`, `n2`, …
    #[must_use]
    pub fn with_workers(count: usize) -> Self {
        let nodes = (1..=count).map(|number| NodeSpec::named(format!("n{number}"))).collect();
        ClusterSpec { nodes, ..ClusterSpec::default() }
    }

    /// The zones that appear, sorted; at least one.
    #[must_use]
    pub fn zones(&self) -> Vec<Str> {
        let machines = self.nodes.iter().chain(&self.control_plane_nodes);
        let named = machines.map(|node| node.zone.clone());
        let control = self.control_plane_zones.iter().cloned();
        let mut zones: Vec<Str> = named.chain(control).collect();
        zones.sort_unstable();
        zones.dedup();
        if zones.is_empty() {
            zones.push(DEFAULT_ZONE);
        }
        zones
    }

    /// The zone of a control plane machine, by its number from 0.
    #[must_use]
    pub fn control_plane_zone(&self, number: u32) -> Str {
        let own = &self.control_plane_zones;
        let zones = if own.is_empty() { self.zones() } else { own.clone() };
        zones[number as usize % zones.len()].clone()
    }
}
