//! The inventory of a scenario: machines, zones, etcd members, objects and clients.

use std::ops::RangeInclusive;

use super::DeclaredNames;
use crate::api::{Kind, Object, Pod};
use crate::caveats::missing_service_account_tokens::ADD_ON_ACCOUNTS;
use crate::caveats::simulated_operator_outputs;
use crate::cluster::{KubernetesVersion, SYSTEM_PODS, kube_system_objects};
use crate::dump::ClusterDump;
use crate::expect::subject::bound_subjects;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::manifest::Manifest;
use crate::scalar_types::{Duration, ObjectRef};
use crate::schema::{Addon, Cluster, NodeGroup, Scenario};
use crate::settings;
use crate::steps::Action;
use crate::syntax_tree::spanned::Spanned;

/// Larger clusters are rejected, so that a typo cannot exhaust the memory.
pub(super) const NODE_LIMIT: usize = crate::limits::NODES;

/// All names that a scenario can refer to.
#[derive(Clone, Debug, Default)]
pub(crate) struct NameInventory {
    pub(crate) nodes: OrderedSet<String>,
    pub(crate) zones: OrderedSet<String>,
    pub(crate) control_planes: u32,
    pub(crate) etcd: u32,
    /// Whether each etcd member has a machine of its own.
    pub(crate) external_etcd: bool,
    pub(crate) has_metrics_server: bool,
    /// Namespace and name of every object of the manifests, by kind.
    pub(crate) objects: OrderedMap<Kind, OrderedSet<(String, String)>>,
    /// Containers of each workload and pod.
    pub(crate) containers: OrderedMap<(Kind, String, String), Vec<String>>,
    /// Ports of each Service.
    pub(crate) ports: OrderedMap<(String, String), Vec<i32>>,
    pub(crate) images: OrderedSet<String>,
    /// The subjects of the RoleBindings and ClusterRoleBindings, such as `user/ayse`.
    pub(crate) subjects: OrderedSet<String>,
    pub(crate) traffic: OrderedSet<String>,
    /// Names of partitions and slow links.
    pub(crate) faults: OrderedSet<String>,
    /// Names of etcd's snapshots.
    pub(crate) snapshots: OrderedSet<String>,
    /// The `authorization-mode`, if it includes modes other than Node and RBAC.
    pub(crate) other_authorizers: Option<String>,
    /// Whether the API servers keep an audit trail.
    pub(crate) is_audited: bool,
    pub(crate) until: Spanned<Duration>,
    /// Whether the command line shortened the run, so later steps are skipped.
    pub(crate) shortened: bool,
    pub(crate) without_kubernetes: bool,
    pub(crate) from_dump: bool,
    /// Whether this is a running cluster, where all object names are known.
    pub(crate) live: bool,
    /// Arguments of `kubectl` and `request` steps, which may name objects that they create.
    pub(crate) mentioned: OrderedSet<String>,
    /// The name patterns of the CronJobs from which a `create_job` step creates Jobs.
    pub(crate) job_sources: Vec<ObjectRef>,
}

/// The words of a `kubectl` or `request` step that could be the name of an object, container or image.
fn mentioned_names(action: &Action) -> Vec<String> {
    let text = if let Action::Kubectl(kubectl) = action {
        kubectl.command.value.as_str()
    } else if let Action::Request(request) = action {
        request.body.as_ref().map_or("", |body| body.value.as_str())
    } else {
        ""
    };
    let words = |also: &'static str| {
        text.split(move |ch: char| !ch.is_alphanumeric() && !also.contains(ch))
    };
    let all = words("-._").chain(words("-._:/@")).filter(|word| !word.is_empty());
    all.map(str::to_owned).collect()
}

fn is_authorization_mode(name: &str) -> bool {
    settings::find(name).is_ok_and(|setting| setting.flag == "authorization-mode")
}

/// Whether to create the `kube-system` pods. A dumped cluster has its own.
fn has_system_pods(cluster: &Cluster) -> bool {
    let value = settings::engine_values(&cluster.settings).remove("kubeadm.system-pods");
    let value = value.and_then(|value| value.parse().ok());
    cluster.from.is_none() && value.unwrap_or(SYSTEM_PODS)
}

pub(crate) fn machine_names(group: &NodeGroup) -> Vec<String> {
    match initial_node_count(group) {
        None => vec![group.name.value.clone()],
        Some(count) => numbered_names(group, 1..=count),
    }
}

/// Generates the numbered node names of a group. The list is cut off just above the node limit, because the
/// limit has not been checked yet.
fn numbered_names(group: &NodeGroup, numbers: RangeInclusive<u32>) -> Vec<String> {
    let numbers = numbers.take(NODE_LIMIT + 1);
    numbers.map(|number| format!("{}{number}", group.name.value)).collect()
}

/// `None` means a single node without a number in its name.
pub(crate) fn initial_node_count(group: &NodeGroup) -> Option<u32> {
    let min = group.autoscale.as_ref().map(|sizes| sizes.min);
    group.count.as_ref().map(|count| count.value).or(min)
}

/// The names of the nodes that the autoscaler can add to a group.
pub(crate) fn scale_up_node_names(group: &NodeGroup) -> Vec<String> {
    let max = group.autoscale.as_ref().map_or(0, |sizes| sizes.max.value);
    let initial = initial_node_count(group).unwrap_or(1);
    numbered_names(group, initial.saturating_add(1)..=max)
}

impl NameInventory {
    pub(crate) fn new(scenario: &Scenario, manifests: &[&Manifest]) -> NameInventory {
        let mut world = NameInventory {
            until: scenario.until.clone(),
            ..NameInventory::from_cluster(&scenario.cluster)
        };
        if let Some(manual) = &scenario.before_kubernetes {
            world.add_manual_containers(&manual.value);
        } else {
            let first = ("default".to_owned(), "kubernetes".to_owned());
            world.objects.entry(Kind::Service).or_default().insert(first);
        }
        if scenario.before_kubernetes.is_none() && has_system_pods(&scenario.cluster) {
            kube_system_objects(KubernetesVersion::default())
                .iter()
                .for_each(|object| world.add_object(object));
            let accounts = ADD_ON_ACCOUNTS.map(|name| ("kube-system".to_owned(), name.to_owned()));
            world.objects.entry(Kind::ServiceAccount).or_default().extend(accounts);
        }
        for traffic in &scenario.traffic {
            world.traffic.insert(traffic.name.value.clone());
        }
        let mut names = DeclaredNames::default();
        scenario.steps.iter().for_each(|step| step.action.value.names(&mut names));
        world.images.extend(names.images);
        world
            .mentioned
            .extend(scenario.steps.iter().flat_map(|step| mentioned_names(&step.action.value)));
        world.faults = names.faults;
        world.snapshots = names.snapshots;
        for step in &scenario.steps {
            let Action::CreateJob(create) = &step.action.value else { continue };
            let cron_job = &create.from.value;
            if cron_job.is_pattern() {
                world.job_sources.push(cron_job.clone());
            } else {
                world.add_manual_job(&cron_job.namespace, &cron_job.name);
            }
        }
        let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
        let generated = simulated_operator_outputs::generated_workloads(
            &items().map(|item| &item.object).collect::<Vec<_>>(),
        );
        generated.iter().for_each(|object| world.add_object(object));
        for item in items() {
            world.add_object(&item.object);
            if let Object::Pod(pod) = &item.object {
                for node in &names.folders {
                    let mut mirror = Pod::clone(pod);
                    mirror.metadata.name = format!("{}-{node}", pod.metadata.name).into();
                    world.add_object(&mirror.into());
                }
            }
        }
        world
    }

    /// Adds the nodes and objects of a cluster dump.
    pub(crate) fn with_dump(mut self, dump: Option<&ClusterDump>) -> NameInventory {
        let Some(dump) = dump else { return self };
        for node in dump.nodes.iter().chain(&dump.control_plane) {
            self.nodes.insert(node.name.to_string());
            self.zones.insert(node.zone.to_string());
        }
        dump.snapshot.objects.iter().for_each(|object| self.add_object(object));
        self.from_dump = true;
        self
    }

    fn from_cluster(cluster: &Cluster) -> NameInventory {
        let mut world = NameInventory {
            control_planes: cluster.control_planes.value,
            etcd: cluster.etcd.value,
            external_etcd: cluster.external_etcd,
            has_metrics_server: cluster
                .addons
                .iter()
                .any(|addon| addon.value == Addon::MetricsServer),
            ..NameInventory::default()
        };
        let grows = cluster.addons.iter().any(|addon| addon.value == Addon::ClusterAutoscaler);
        for group in &cluster.nodes {
            world.nodes.extend(machine_names(group));
            if grows {
                world.nodes.extend(scale_up_node_names(group));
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
        let is_policy = |name: &str| {
            settings::find(name).is_ok_and(|setting| setting.flag == "audit-policy-file")
        };
        world.is_audited = cluster.settings.keys().any(|name| is_policy(&name.value));
        world
    }

    /// Adds the Job that `create_job` creates from this CronJob.
    fn add_manual_job(&mut self, namespace: &str, cron_job: &str) {
        let key = (namespace.to_owned(), format!("{cron_job}-manual"));
        self.objects.entry(Kind::Job).or_default().insert(key);
    }

    pub(super) fn add_object(&mut self, object: &Object) {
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
        if self.job_sources.iter().any(|source| source.matches(object.kind(), &namespace, &name)) {
            self.add_manual_job(&namespace, &name);
        }
        self.subjects.extend(bound_subjects(object));
        self.objects.entry(object.kind()).or_default().insert((namespace, name));
    }

    /// Returns the control plane node names of a new cluster. For a dump or a running cluster they are
    /// already in `nodes`.
    pub(super) fn control_plane_nodes(&self) -> Vec<String> {
        let is_new = !self.from_dump && !self.live && !self.without_kubernetes;
        let numbers = (1..=self.control_planes).take(if is_new { NODE_LIMIT } else { 0 });
        numbers.map(|number| format!("cp-{number}")).collect()
    }

    /// Returns the names of all objects of the given kind, formatted in scenario syntax.
    pub(crate) fn object_names_of_kind(&self, kind: Kind) -> Vec<String> {
        let all = self.objects.get(&kind).into_iter().flatten();
        all.map(|(namespace, name)| match namespace.as_str() {
            "" | "default" => name.clone(),
            other => format!("{other}/{name}"),
        })
        .collect()
    }
}
