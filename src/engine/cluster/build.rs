//! Builds a simulated cluster from its specification: network locations, slots, actors.

mod node_actors;

use std::fmt;
use std::sync::Arc;

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Str;
use crate::api::Taint;
use crate::api::TaintEffect;
use crate::api::rbac;
use crate::api::service_account::user_of_pods;
use crate::api::well_known_constants;
use crate::apiserver::ApiServer;
use crate::apiserver::Balancer;
use crate::apiserver::first_objects;
use crate::apiserver::{Network, WebhookService};
use crate::controllers::ControllerManager;
use crate::etcd::{Member, Members};
use crate::hosts::{Hosts, Seat};
use crate::kernel::OrderedSet;
use crate::kernel::Shared;
use crate::kernel::Sim;
use crate::kernel::SiteId;
use crate::kernel::Slot;
use crate::kernel::{Links, OrderedMap};
use crate::metrics::MetricsServer;
use crate::proxy::Learned;
use crate::scheduler::Scheduler;
use crate::traffic::Client;
use crate::traffic::Origin;
use crate::traffic::Traffic;
use crate::user_commands::Kubectl;
use crate::wire::node_machine_messages::EntryPoint;

use super::actor_directory::{Counts, Directory, Machine, Role};
use super::cloud_provider_wiring::Provisioning;
use super::kubeadm;
use super::message_dispatch::Cluster;
use super::settings_by_flag_name::{Configs, SettingError};
use super::snapshot::Snapshot;
use super::spec::{
    ClientPlace, ClusterSpec, DEFAULT_ZONE, HOST_LINK, NodeSpec, OUTSIDE_LINK, OUTSIDE_ZONE,
    TrafficSpec, ZONE_LINK,
};

/// Why a specification is no cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BuildError {
    /// A changed default does not fit.
    Setting(SettingError),
    /// A client stands on a node that is not there.
    NoSuchNode(Str),
}

impl fmt::Display for BuildError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BuildError::Setting(why) => why.fmt(f),
            BuildError::NoSuchNode(name) => write!(f, "there is no node {name:?}"),
        }
    }
}

/// Builds the stage; nothing has started yet (see [`Sim::boot`]).
///
/// Errors: a setting or a client's node is wrong; a checked scenario has neither.
pub fn build(spec: &ClusterSpec, seed: u64) -> Result<Sim<Cluster>, BuildError> {
    let mut configs = Configs::of(spec).map_err(BuildError::Setting)?;
    configs.apiserver.default_storage_class = spec.default_storage_class && spec.snapshot.is_none();
    configs.apiserver.registrations = spec.registrations;
    configs.apiserver.flow_control = spec.flow_control;
    configs.apiserver.stores_roles = true;
    configs.apiserver.was_there = spec.snapshot.is_some();
    configs.apiserver.trusted = trusted(spec).into_iter().collect();
    configs.apiserver.webhooks = Arc::new(spec.webhooks.clone());
    let counts = Counts {
        control_planes: spec.control_planes,
        etcd_members: spec.etcd_members,
        nodes: spec.control_planes + number(spec.nodes.len()),
        clients: number(spec.traffic.len()),
        clouds: u32::from(!spec.node_groups.is_empty()),
        authorizers: u32::from(WebhookService::of(&configs.apiserver).is_some()),
    };
    let mut links = Links::default();
    let zones = lay_zones(spec, &mut links);
    let nodes = all_nodes(spec);
    let machines = seat(spec, counts, &nodes, (&mut links, &zones));
    let names = names(spec, counts, &nodes);
    let directory = Directory::new(counts, machines, names, zones);
    let actors = Actors { spec, configs: &configs, counts, nodes: &nodes, directory: &directory };
    let planes = (0..spec.control_planes).zip(&nodes);
    configs.apiserver.servers = planes.map(|(n, node)| actors.facts(n, node).address).collect();
    let actors = Actors { spec, configs: &configs, counts, nodes: &nodes, directory: &directory };
    let mut cluster = actors.cluster()?;
    let first = || -> Vec<Object> {
        // It has no other bindings then, and of what kubeadm makes only its administrator's.
        let shows_bindings = shows(spec, Kind::ClusterRoleBinding);
        let is_needed =
            |own: &&Object| !shows_bindings || own.meta().name == "kubeadm:cluster-admins";
        let kubeadm = rbac::kubeadm_objects().iter().filter(is_needed).cloned();
        first_objects(&configs.apiserver).into_iter().chain(kubeadm).collect()
    };
    if let Some(snapshot) = &spec.snapshot {
        snapshot.lay_out(&mut cluster, first());
    } else if actors.system_pods() {
        kubeadm::lay_out(&mut cluster, spec, &configs, first());
    } else if spec.control_planes > 0 {
        Snapshot::default().lay_out(&mut cluster, first());
    }
    let mut sim = Sim::new(cluster, counts.total() as usize, links, seed);
    Provisioning::switch_off(&mut sim, &nodes);
    Ok(sim)
}

/// As whom the pods of a cluster call that was there before, unless it has shown all its roles.
fn trusted(spec: &ClusterSpec) -> OrderedSet<Str> {
    let roles = [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
    let hides = !roles.iter().all(|own| shows(spec, *own));
    let known = spec.snapshot.iter().filter(|_| hides).flat_map(|own| &own.objects);
    known.filter_map(|own| Some(user_of_pods(&own.meta().namespace, own.pod_spec()?))).collect()
}

/// Whether a cluster was there before and has shown objects of a kind.
fn shows(spec: &ClusterSpec, kind: Kind) -> bool {
    spec.snapshot.iter().flat_map(|own| &own.objects).any(|own| own.kind() == kind)
}

fn number(count: usize) -> u32 {
    u32::try_from(count).expect("fewer than 2^32 of anything")
}

/// The zones as sites, all joined, and the outside.
fn lay_zones(spec: &ClusterSpec, links: &mut Links) -> OrderedMap<Str, SiteId> {
    let mut zones: OrderedMap<Str, SiteId> = OrderedMap::new();
    for name in [OUTSIDE_ZONE].into_iter().chain(spec.zones()) {
        let site = links.add_site(None);
        for (other, there) in &zones {
            let outside = *other == OUTSIDE_ZONE || name == OUTSIDE_ZONE;
            links.join(*there, site, if outside { OUTSIDE_LINK } else { ZONE_LINK });
        }
        zones.insert(name, site);
    }
    for changed in &spec.links {
        if let (Some(a), Some(b)) = (zones.get(&changed.a), zones.get(&changed.b)) {
            links.join(*a, *b, changed.link);
        }
    }
    zones
}

/// Control plane machines as nodes, then the workers.
fn all_nodes(spec: &ClusterSpec) -> Vec<NodeSpec> {
    let control = (0..spec.control_planes).map(|number| {
        if let Some(own) = spec.control_plane_nodes.get(number as usize) {
            return own.clone();
        }
        let mut node = NodeSpec::named(format!("cp-{}", number + 1));
        node.zone = spec.control_plane_zone(number);
        node.tells_zone =
            !spec.control_plane_zones.is_empty() || spec.nodes.iter().any(|node| node.tells_zone);
        node.labels = node.labels.with(well_known_constants::TAINT_CONTROL_PLANE, "");
        node.taints = vec![Taint {
            key: well_known_constants::TAINT_CONTROL_PLANE,
            effect: TaintEffect::NoSchedule,
            ..Taint::default()
        }];
        node
    });
    control.chain(spec.nodes.iter().cloned()).collect()
}

/// Puts every slot on a machine and every machine at a place.
fn seat(
    spec: &ClusterSpec,
    counts: Counts,
    nodes: &[NodeSpec],
    (links, zones): (&mut Links, &OrderedMap<Str, SiteId>),
) -> Vec<Machine> {
    let mut machines = Vec::with_capacity(nodes.len() + 8);
    let zone_of = |name: &Str| zones.get(name).or(zones.get(&DEFAULT_ZONE)).copied();
    let mut stand = |name: Str, zone: Str, slots: Vec<Slot>, links: &mut Links| {
        let site = links.add_site(zone_of(&zone).map(|around| (around, HOST_LINK)));
        slots.iter().for_each(|slot| links.place(*slot, site));
        machines.push(Machine { name, site, zone, slots });
    };
    for (place, node) in (0u32..).zip(nodes) {
        let processes = [Role::Kubelet(place), Role::Runtime(place), Role::Proxy(place)];
        let mut slots: Vec<Slot> = processes.map(|role| counts.slot(role)).to_vec();
        if place < spec.control_planes {
            let control =
                [Role::ApiServer(place), Role::Scheduler(place), Role::Controllers(place)];
            slots.extend(control.map(|role| counts.slot(role)));
            if place < spec.etcd_members && !spec.external_etcd {
                slots.push(counts.slot(Role::Etcd(place)));
            }
        }
        stand(node.name.clone(), node.zone.clone(), slots, links);
    }
    let stacked = if spec.external_etcd { 0 } else { spec.control_planes };
    for member in stacked..spec.etcd_members {
        let name = Str::from(format!("etcd-host-{}", member + 1));
        let zone = spec.control_plane_zone(member);
        stand(name, zone, vec![counts.slot(Role::Etcd(member))], links);
    }
    let metrics_zone = spec.zones().first().cloned().unwrap_or(DEFAULT_ZONE);
    stand("metrics-host".into(), metrics_zone.clone(), vec![counts.slot(Role::Metrics)], links);
    stand("balancer".into(), OUTSIDE_ZONE, vec![counts.slot(Role::Balancer)], links);
    stand("workstation".into(), OUTSIDE_ZONE, vec![counts.slot(Role::Kubectl)], links);
    if counts.clouds > 0 {
        let place = vec![counts.slot(Role::Autoscaler)];
        stand("autoscaler-host".into(), metrics_zone, place, links);
        stand("cloud".into(), OUTSIDE_ZONE, vec![counts.slot(Role::Cloud)], links);
    }
    if counts.authorizers > 0 {
        stand("authorizer-host".into(), OUTSIDE_ZONE, vec![counts.slot(Role::Authorizer)], links);
    }
    for (client, traffic) in (0u32..).zip(&spec.traffic) {
        let slots = vec![counts.slot(Role::Traffic(client))];
        match traffic.from.node() {
            Some(name) => {
                let at = machines.iter_mut().find(|machine| machine.name == *name);
                if let Some(machine) = at {
                    links.place(slots[0], machine.site);
                    machine.slots.extend(slots);
                }
            }
            None => {
                let around = zone_of(&OUTSIDE_ZONE).map(|around| (around, HOST_LINK));
                let site = links.add_site(around);
                links.place(slots[0], site);
                let (name, zone) = (traffic.name.clone(), OUTSIDE_ZONE);
                machines.push(Machine { name, site, zone, slots });
            }
        }
    }
    machines
}

/// The slots' names, in their order.
fn names(spec: &ClusterSpec, counts: Counts, nodes: &[NodeSpec]) -> Vec<Str> {
    let node = |place: u32| nodes[place as usize].name.clone();
    (0..counts.total())
        .map(|slot| match counts.role(Slot(slot)) {
            Some(Role::Kubectl) if spec.by_hand.is_some() => Str::from("person"),
            Some(Role::Kubelet(n)) if spec.by_hand.is_some() => {
                format!("docker@{}", node(n)).into()
            }
            Some(Role::Kubectl) => Str::from("kubectl"),
            Some(Role::Balancer) => "balancer".into(),
            Some(Role::Metrics) => "metrics-server".into(),
            Some(Role::ApiServer(n)) => format!("apiserver-{}", n + 1).into(),
            Some(Role::Etcd(n)) => format!("etcd-{}", n + 1).into(),
            Some(Role::Scheduler(n)) => format!("scheduler-{}", n + 1).into(),
            Some(Role::Controllers(n)) => format!("controller-manager-{}", n + 1).into(),
            Some(Role::Kubelet(n)) => format!("kubelet@{}", node(n)).into(),
            Some(Role::Runtime(n)) => {
                let version = &nodes[n as usize].runtime;
                let program = version.split(':').next().unwrap_or_default();
                format!("{program}@{}", node(n)).into()
            }
            Some(Role::Proxy(n)) => format!("kube-proxy@{}", node(n)).into(),
            Some(Role::Traffic(n)) => format!("client:{}", spec.traffic[n as usize].name).into(),
            Some(Role::Autoscaler) => "cluster-autoscaler".into(),
            Some(Role::Cloud) => "cloud".into(),
            Some(Role::Authorizer) => "authorization-webhook".into(),
            None => Str::new(),
        })
        .collect()
}

/// Everything that actors are made from.
struct Actors<'a> {
    spec: &'a ClusterSpec,
    configs: &'a Configs,
    counts: Counts,
    nodes: &'a [NodeSpec],
    directory: &'a Directory,
}

impl Actors<'_> {
    fn cluster(&self) -> Result<Cluster, BuildError> {
        let counts = self.counts;
        let balancer = counts.slot(Role::Balancer);
        let slots = |count: u32, role: fn(u32) -> Role| -> Vec<Slot> {
            (0..count).map(|n| counts.slot(role(n))).collect()
        };
        let members: Arc<[Slot]> = slots(counts.etcd_members, Role::Etcd).into();
        let identity = |n: u32| self.nodes[n as usize].name.clone();
        let planes = 0..counts.control_planes;
        let kubelets = slots(counts.nodes, Role::Kubelet);
        let metrics = &self.configs.metrics;
        let routes = self.routes();
        let nodes = self.node_actors(balancer, &routes);
        let network = |n: u32| Network {
            routes: routes.clone(),
            address: nodes[n as usize].kubelet.facts().address.clone(),
            authorizer: (counts.authorizers > 0).then(|| counts.slot(Role::Authorizer)),
        };
        let ordering = (counts, &self.configs.autoscaler);
        Ok(Cluster {
            provisioning: Provisioning::new(self.spec, ordering, (self.nodes, &nodes)),
            authorizer: WebhookService::of(&self.configs.apiserver),
            directory: self.directory.clone(),
            kubectl: Kubectl::new(balancer),
            balancer: Balancer::new(
                self.configs.balancer.clone(),
                &slots(counts.control_planes, Role::ApiServer),
            ),
            metrics: self
                .spec
                .metrics_server
                .then(|| MetricsServer::new(metrics.clone(), kubelets)),
            api_servers: planes
                .clone()
                .map(|n| self.api_server(n, &members).in_network(network(n)))
                .map(Shared::new)
                .collect(),
            etcd: Members::new(
                (0..members.len())
                    .map(|place| Member::new(self.configs.etcd.clone(), members.clone(), place))
                    .collect(),
            ),
            schedulers: planes
                .clone()
                .map(|n| Scheduler::new(self.configs.scheduler.clone(), balancer, identity(n)))
                .map(|scheduler| scheduler.hiding_taints(self.spec.kubernetes.hides_taints()))
                .map(Shared::new)
                .collect(),
            controllers: planes
                .map(|n| self.controller_manager(n, balancer))
                .map(Shared::new)
                .collect(),
            nodes,
            learned: Learned::default(),
            assumes_dns: false,
            clients: self.clients()?,
            hosts: self.hosts(),
        })
    }

    /// Whether the cluster gets the system pods of kubeadm; one that was there before has its own.
    fn system_pods(&self) -> bool {
        let is_new = self.spec.snapshot.is_none() && self.spec.control_planes > 0;
        self.configs.kubeadm.system_pods && is_new
    }

    /// Whoever looks after the machines where there is no Kubernetes.
    fn hosts(&self) -> Option<Hosts> {
        let mut plan = self.spec.by_hand.clone()?;
        // Whom another program calls, too, must stand in the table of addresses.
        let clients = &self.spec.traffic;
        let inside = |name: &Str| {
            let is_it = |own: &ObjectKey| own.name == *name;
            clients.iter().any(|it| {
                it.through.iter().any(is_it) || it.from.node().is_some() && is_it(&it.service)
            })
        };
        let called = clients.iter().map(|client| client.service.name.clone());
        plan.doors.extend(called.filter(|name| !inside(name)));
        let seat = |(n, node): (u32, &NodeSpec)| -> Seat {
            let slots = [Role::Kubelet(n), Role::Runtime(n)].map(|role| self.counts.slot(role));
            (node.name.clone(), slots[0], slots[1])
        };
        let machines: Vec<Seat> = (0u32..).zip(self.nodes).map(seat).collect();
        Some(Hosts::new(&Arc::new(plan), &machines, self.counts.slot(Role::Kubectl)))
    }

    /// An API server asks the member on its own machine first, and external ones in turn.
    fn api_server(&self, n: u32, members: &Arc<[Slot]>) -> ApiServer {
        let mut order = members.to_vec();
        let first = n as usize % order.len();
        order.rotate_left(first);
        let server = ApiServer::new(self.configs.apiserver.clone(), order);
        if self.spec.external_etcd { server.with_external_etcd() } else { server }
    }

    fn controller_manager(&self, n: u32, balancer: Slot) -> ControllerManager {
        let identity = self.nodes[n as usize].name.clone();
        let metrics = self.spec.metrics_server.then(|| self.counts.slot(Role::Metrics));
        ControllerManager::new(self.configs.controllers.clone(), balancer, identity)
            .with_metrics(metrics)
    }

    fn clients(&self) -> Result<Vec<Traffic>, BuildError> {
        let runtime_of = |name: &Str| {
            let found = self.nodes.iter().position(|node| node.name == *name);
            found.map(|n| self.counts.slot(Role::Runtime(number(n))))
        };
        // Who knows no balancer has the addresses of the first machines, and goes on with them.
        let workers = |spares: bool| -> Arc<[Slot]> {
            (self.counts.control_planes..self.counts.nodes)
                .filter(|n| spares || !self.nodes[*n as usize].is_spare)
                .map(|n| self.counts.slot(Role::Runtime(n)))
                .collect()
        };
        let (all, first) = (workers(true), workers(false));
        let build = |traffic: &TrafficSpec| {
            let machine =
                |name: &Str| runtime_of(name).ok_or_else(|| BuildError::NoSuchNode(name.clone()));
            let (origin, door) = match &traffic.from {
                ClientPlace::Node(name) => (Origin::Machine(machine(name)?), EntryPoint::Inside),
                ClientPlace::Anywhere => (Origin::Outside(all.clone()), EntryPoint::Any),
                ClientPlace::Outside => (Origin::Outside(first.clone()), EntryPoint::Outside),
                ClientPlace::OutsideAt(name) => {
                    (Origin::Outside([machine(name)?].into()), EntryPoint::NodePort)
                }
            };
            let client = Client {
                name: traffic.name.clone(),
                service: traffic.service.clone(),
                url: traffic.url.clone(),
                port: traffic.port,
                through: traffic.through.clone().into(),
                curve: traffic.curve.between(traffic.start, traffic.until),
                origin,
                door,
                sources: traffic.sources,
            };
            let config = crate::traffic::Config {
                request_timeout: traffic.timeout,
                ..self.configs.traffic.clone()
            };
            Ok(Traffic::new(Arc::new(config), client))
        };
        self.spec.traffic.iter().map(build).collect()
    }
}
