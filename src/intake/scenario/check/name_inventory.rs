//! The inventory of a scenario: machines, zones, etcd members, objects and clients.

use std::ops::RangeInclusive;

use super::Names;
use crate::api::{Kind, Object, Pod};
use crate::cluster::{KubernetesVersion, SYSTEM_PODS, kube_system};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::caveats::missing_service_account_tokens::OF_ADD_ONS;
use crate::scenario::caveats::simulated_operator_outputs;
use crate::scenario::dump::Standing;
use crate::scenario::manifest::Manifest;
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::{Addon, Cluster, NodeGroup, Scenario};
use crate::scenario::settings;
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;

/// More machines than this are refused: a slip of a finger must not fill the memory.
pub(super) const NODES_REFUSED: usize = crate::scenario::limits::NODES;

/// Everything that a name in a scenario can mean.
#[derive(Clone, Debug, Default)]
pub(crate) struct World {
    pub(crate) nodes: OrderedSet<String>,
    pub(crate) zones: OrderedSet<String>,
    pub(crate) control_planes: u32,
    pub(crate) etcd: u32,
    /// Whether each etcd member has a machine of its own.
    pub(crate) external_etcd: bool,
    /// Namespace and name of every object of the manifests, by kind.
    pub(crate) objects: OrderedMap<Kind, OrderedSet<(String, String)>>,
    /// Containers of each workload and pod.
    pub(crate) containers: OrderedMap<(Kind, String, String), Vec<String>>,
    /// Ports of each Service.
    pub(crate) ports: OrderedMap<(String, String), Vec<i32>>,
    pub(crate) images: OrderedSet<String>,
    pub(crate) traffic: OrderedSet<String>,
    /// Names of partitions and slow links.
    pub(crate) faults: OrderedSet<String>,
    /// Names of etcd's snapshots.
    pub(crate) snapshots: OrderedSet<String>,
    /// `authorization-mode`, where it names others than Node and RBAC.
    pub(crate) other_authorizers: Option<String>,
    /// Whether the API servers keep an audit trail.
    pub(crate) is_audited: bool,
    pub(crate) until: Spanned<Duration>,
    /// The end was set from the command line: what the scenario planned for later is left out.
    pub(crate) shortened: bool,
    /// There is no Kubernetes: a person starts the containers.
    pub(crate) by_hand: bool,
    /// The cluster was there before.
    pub(crate) stands: bool,
    /// It is a running cluster, in which every object has its name.
    pub(crate) live: bool,
    /// The words of `kubectl` and `request` steps, which may create objects of these names.
    pub(crate) mentioned: OrderedSet<String>,
}

/// The words of a `kubectl` or `request` step that could be the name of an object, container or image.
fn mentioned(action: &Action) -> Vec<String> {
    let text = if let Action::Kubectl(kubectl) = action {
        kubectl.command.value.as_str()
    } else if let Action::Request(request) = action {
        request.body.as_ref().map_or("", |body| body.value.as_str())
    } else {
        ""
    };
    let words = |also: &'static str| {
        text.split(move |letter: char| !letter.is_alphanumeric() && !also.contains(letter))
    };
    let all = words("-._").chain(words("-._:/@")).filter(|word| !word.is_empty());
    all.map(str::to_owned).collect()
}

fn is_authorization_mode(name: &str) -> bool {
    settings::find(name).is_ok_and(|known| known.flag == "authorization-mode")
}

/// Whether a cluster has the pods of `kube-system`; one that was there before has its own.
fn has_system_pods(cluster: &Cluster) -> bool {
    let said = settings::values(&cluster.settings).remove("kubeadm.system-pods");
    let said = said.and_then(|said| said.parse().ok());
    cluster.from.is_none() && said.unwrap_or(SYSTEM_PODS)
}

/// The names of the machines of a group.
pub(crate) fn machine_names(group: &NodeGroup) -> Vec<String> {
    match first_count(group) {
        None => vec![group.name.value.clone()],
        Some(count) => numbered(group, 1..=count),
    }
}

/// The group's name with each of these numbers; no more than show that there are too many, since names are
/// asked for before that is checked.
fn numbered(group: &NodeGroup, numbers: RangeInclusive<u32>) -> Vec<String> {
    let numbers = numbers.take(NODES_REFUSED + 1);
    numbers.map(|number| format!("{}{number}", group.name.value)).collect()
}

/// How many machines a group has when the run begins; none means one without a number in its name.
pub(crate) fn first_count(group: &NodeGroup) -> Option<u32> {
    let least = group.autoscale.as_ref().map(|own| own.min);
    group.count.as_ref().map(|count| count.value).or(least)
}

/// The names of the machines that a group can have besides, when an autoscaler orders them.
pub(crate) fn spare_names(group: &NodeGroup) -> Vec<String> {
    let most = group.autoscale.as_ref().map_or(0, |own| own.max.value);
    let there = first_count(group).unwrap_or(1);
    numbered(group, there.saturating_add(1)..=most)
}

impl World {
    /// Everything that the scenario and its manifests bring.
    pub(crate) fn new(scenario: &Scenario, manifests: &[&Manifest]) -> World {
        let mut world = World { until: scenario.until.clone(), ..World::of(&scenario.cluster) };
        if let Some(said) = &scenario.before_kubernetes {
            world.add_by_hand(&said.value);
        } else {
            let first = ("default".to_owned(), "kubernetes".to_owned());
            world.objects.entry(Kind::Service).or_default().insert(first);
        }
        if scenario.before_kubernetes.is_none() && has_system_pods(&scenario.cluster) {
            kube_system(KubernetesVersion::default()).iter().for_each(|object| world.add(object));
            let accounts = OF_ADD_ONS.map(|own| ("kube-system".to_owned(), own.to_owned()));
            world.objects.entry(Kind::ServiceAccount).or_default().extend(accounts);
        }
        for traffic in &scenario.traffic {
            world.traffic.insert(traffic.name.value.clone());
        }
        let mut names = Names::default();
        scenario.steps.iter().for_each(|step| step.action.value.names(&mut names));
        world.images.extend(names.images);
        world.mentioned.extend(scenario.steps.iter().flat_map(|it| mentioned(&it.action.value)));
        world.faults = names.faults;
        world.snapshots = names.snapshots;
        let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
        let made =
            simulated_operator_outputs::made(&items().map(|item| &item.object).collect::<Vec<_>>());
        made.iter().for_each(|object| world.add(object));
        for item in items() {
            world.add(&item.object);
            if let Object::Pod(pod) = &item.object {
                for node in &names.folders {
                    let mut shown = Pod::clone(pod);
                    shown.metadata.name = format!("{}-{node}", pod.metadata.name).into();
                    world.add(&shown.into());
                }
            }
        }
        world
    }

    /// The same with a cluster that was there before.
    pub(crate) fn with_standing(mut self, standing: Option<&Standing>) -> World {
        let Some(standing) = standing else { return self };
        for node in standing.nodes.iter().chain(&standing.control_plane) {
            self.nodes.insert(node.name.to_string());
            self.zones.insert(node.zone.to_string());
        }
        standing.snapshot.objects.iter().for_each(|object| self.add(object));
        self.stands = true;
        self
    }

    fn of(cluster: &Cluster) -> World {
        let mut world = World {
            control_planes: cluster.control_planes.value,
            etcd: cluster.etcd.value,
            external_etcd: cluster.external_etcd,
            ..World::default()
        };
        let grows = cluster.addons.iter().any(|own| own.value == Addon::ClusterAutoscaler);
        for group in &cluster.nodes {
            world.nodes.extend(machine_names(group));
            if grows {
                world.nodes.extend(spare_names(group));
            }
            world.zones.extend(group.zone.iter().map(|zone| zone.value.clone()));
        }
        world.zones.extend(cluster.control_plane_zones.iter().map(|zone| zone.value.clone()));
        world.images.extend(cluster.images.keys().map(|name| name.value.clone()));
        let modes = cluster.settings.iter().filter(|(name, _)| is_authorization_mode(&name.value));
        let others = modes.map(|(_, modes)| modes.value.0.clone()).find(|modes| {
            modes.split(',').map(str::trim).any(|mode| !["Node", "RBAC"].contains(&mode))
        });
        world.other_authorizers = others;
        let is_policy =
            |name: &str| settings::find(name).is_ok_and(|it| it.flag == "audit-policy-file");
        world.is_audited = cluster.settings.keys().any(|name| is_policy(&name.value));
        world
    }

    pub(super) fn add(&mut self, object: &Object) {
        let meta = object.meta();
        let (namespace, name) = (meta.namespace.to_string(), meta.name.to_string());
        let spec = object.pod_spec();
        if let Some(spec) = spec {
            let all = || spec.init_containers.iter().chain(spec.containers.iter());
            self.images.extend(all().map(|container| container.image.to_string()));
            let names = spec.containers.iter().chain(spec.init_containers.iter());
            let names = names.map(|container| container.name.to_string()).collect();
            self.containers.insert((object.kind(), namespace.clone(), name.clone()), names);
        }
        if let Object::Service(service) = object {
            let ports = service.spec.ports.iter().map(|port| port.port).collect();
            self.ports.insert((namespace.clone(), name.clone()), ports);
        }
        if let Object::Node(_) = object {
            self.nodes.insert(name.clone());
        }
        self.objects.entry(object.kind()).or_default().insert((namespace, name));
    }

    /// The nodes of a new cluster's control plane; a dump and a running cluster list theirs among `nodes`.
    pub(super) fn control_plane_nodes(&self) -> Vec<String> {
        let is_new = !self.stands && !self.live && !self.by_hand;
        let numbers = (1..=self.control_planes).take(if is_new { NODES_REFUSED } else { 0 });
        numbers.map(|number| format!("cp-{number}")).collect()
    }

    /// The names of the objects of a kind, as a scenario would write them.
    pub(crate) fn names_of(&self, kind: Kind) -> Vec<String> {
        let all = self.objects.get(&kind).into_iter().flatten();
        all.map(|(namespace, name)| match namespace.as_str() {
            "" | "default" => name.clone(),
            other => format!("{other}/{name}"),
        })
        .collect()
    }
}
