//! The plan of a run: a scenario whose every word has been checked, with its manifests read.
//!
//! The laboratory builds the cluster from it, carries the steps out at their moments and holds the
//! run against the expectations. Nothing in a plan can fail for being misspelt.

mod external_entry_point;

use std::sync::Arc;

use crate::api::resource_claims::DriverDevices;
use crate::api::{Object, ObjectMeta, Service, Taint};
use crate::cluster::KubernetesVersion;
use crate::cluster::{DEFAULT_ZONE, InitialSnapshot, NodeSpec};
use crate::hosts::ManualDeployment;
use crate::kernel::{OrderedMap, SimTime, Span as TimeSpan};
use crate::scenario::caveats::{Caveat, Turn};
use crate::scenario::check::{machine_names, spare_names, split_service};
use crate::scenario::dump::Standing;
use crate::scenario::expect::Expectation;
use crate::scenario::manifest::{Definitions, Manifest, further_applies};
use crate::scenario::schema::{
    Addon, Apply, Autoscale, Bookmark, Cluster, Image, Link, RuntimeName, Scenario, Traffic,
    Webhook, offers,
};
use crate::scenario::settings;
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;

pub use external_entry_point::Entry;

/// When the plan's manifests are applied: the cluster has its leaders and nodes by then. A command
/// before that finds nothing.
///
/// Simplified: a cluster of kubeadm takes minutes to boot; nothing of that is of interest here.
pub const APPLY_AT: SimTime = SimTime::from_secs(5);

/// Everything a run needs.
#[derive(Clone, Debug)]
pub struct Plan {
    /// One line for people.
    pub title: String,
    /// What to look at, for people.
    pub notes: String,
    /// The seed of all chance.
    pub seed: u64,
    /// The moment at which the run ends.
    pub until: SimTime,
    /// The cluster before anything happens.
    pub cluster: ClusterPlan,
    /// What a person runs by hand in place of Kubernetes.
    pub by_hand: Option<ManualDeployment>,
    /// The objects to apply at the beginning, in the order of the manifests.
    pub objects: Vec<Object>,
    /// The places in `objects` at which a further `kubectl apply` begins, since it uses kinds that an
    /// earlier one defines or judges.
    pub further: Vec<usize>,
    /// Whether nobody wrote expectations: the manifests came alone, or the scenario has none. Then the
    /// end is the judge: all of it must be up and stay up, and nothing be refused.
    pub is_bare: bool,
    /// What is not simulated and could turn an answer.
    pub doubts: Vec<Caveat>,
    /// Clients.
    pub traffic: Vec<Traffic>,
    /// What happens, in the order of time (and of the text within one moment).
    pub steps: Vec<PlannedStep>,
    /// What must hold, in the order of the text.
    pub expect: Vec<Spanned<Expectation>>,
    /// Moments to come back to.
    pub bookmarks: Vec<Bookmark>,
}

/// The cluster, machine by machine.
#[derive(Clone, Debug)]
pub struct ClusterPlan {
    /// The version of Kubernetes whose defaults hold.
    pub kubernetes: KubernetesVersion,
    /// How many control plane machines.
    pub control_planes: u32,
    /// How many etcd members.
    pub etcd: u32,
    /// Whether each etcd member has a machine of its own.
    pub external_etcd: bool,
    /// The control plane machines, where they are not the usual ones.
    pub control_plane: Vec<NodeSpec>,
    /// What was there before the run.
    pub snapshot: Option<Arc<InitialSnapshot>>,
    /// The names of the texts that told of it.
    pub dumps: Vec<String>,
    /// The zones of the control plane machines, one after the other; empty: the nodes' zones.
    pub control_plane_zones: Vec<String>,
    /// Worker machines.
    pub nodes: Vec<NodePlan>,
    /// Groups of workers that an autoscaler makes larger and smaller; empty where there is none.
    pub groups: Vec<GroupPlan>,
    /// Links that are not like the default.
    pub links: Vec<Link>,
    /// Further programs.
    pub addons: Vec<Addon>,
    /// How the programs of images behave.
    pub images: OrderedMap<String, Image>,
    /// The catalogue of programs, with the entries of the scenario and of the command line.
    pub catalog: crate::programs::Catalog,
    /// What admission webhooks answer, by name.
    pub webhooks: OrderedMap<String, Webhook>,
    /// Flags that are not as in the newest version, because of the version or because they were
    /// changed: full name (`kube-scheduler.kube-api-qps`) and value, sorted by name.
    pub settings: OrderedMap<String, String>,
}

/// One worker machine.
#[derive(Clone, Debug, PartialEq)]
pub struct NodePlan {
    /// The name.
    pub name: String,
    /// CPU \[thousandths of a core\].
    pub cpu_milli: u64,
    /// Memory \[bytes\].
    pub memory: u64,
    /// Disk for logs, layers and emptyDir \[bytes\].
    pub storage: u64,
    /// Most pods.
    pub pods: u32,
    /// The zone, if it is in one.
    pub zone: Option<String>,
    /// Further labels; shared by the machines of a group.
    pub labels: Arc<OrderedMap<String, String>>,
    /// Taints; shared by the machines of a group.
    pub taints: Arc<[Taint]>,
    /// Devices; shared by the machines of a group.
    pub devices: Arc<[DriverDevices]>,
    /// What runs its containers.
    pub runtime: RuntimeName,
    /// The whole machine, where it is one of a dump.
    pub known: Option<Arc<NodeSpec>>,
}

/// Workers that an autoscaler orders from a cloud.
#[derive(Clone, Debug, PartialEq)]
pub struct GroupPlan {
    /// The name.
    pub name: String,
    /// How many there may be.
    pub sizes: Autoscale,
    /// The names of those that are there from the beginning.
    pub there: Vec<String>,
    /// Those that can be ordered.
    pub spares: Vec<NodePlan>,
}

/// A step with its moment.
#[derive(Clone, Debug)]
pub struct PlannedStep {
    /// When.
    pub at: SimTime,
    /// What.
    pub action: Spanned<Action>,
    /// The objects of an `apply` step; empty for all others.
    pub objects: Vec<Object>,
    /// Why, for people.
    pub note: String,
}

impl PlannedStep {
    /// Whether it strikes machines or the network, and is no command to a cluster.
    #[must_use]
    pub fn strikes(&self) -> bool {
        !self.action.value.is_of_objects()
    }
}

/// The moment a span after the beginning.
fn moment(span: TimeSpan) -> SimTime {
    SimTime::ZERO + span
}

impl Plan {
    /// The objects of each `kubectl apply` at the beginning, one after the other.
    pub fn applies(&self) -> impl Iterator<Item = &[Object]> {
        let ends = self.further.iter().copied().chain([self.objects.len()]);
        ends.scan(0, move |begin, end| self.objects.get(std::mem::replace(begin, end)..end))
    }

    /// Whether the cluster has etcd's members and their clients, and nothing else.
    #[must_use]
    pub fn is_etcd_alone(&self) -> bool {
        self.cluster.control_planes == 0 && self.cluster.etcd > 0
    }

    /// Every object that is there or comes.
    fn everything(&self) -> impl Iterator<Item = &Object> {
        let standing = self.cluster.snapshot.iter().flat_map(|before| &before.objects);
        let later = self.steps.iter().flat_map(|step| &step.objects);
        self.objects.iter().chain(later).chain(standing)
    }

    /// Clients that nobody has placed, and whose Service has no door to the outside: they begin in pods
    /// of the cluster.
    pub fn clients_inside(&self) -> impl Iterator<Item = &Traffic> {
        let closed: Vec<&ObjectMeta> = self
            .everything()
            .filter_map(|object| object.as_kind::<Service>())
            .filter(|service| !service.is_on_nodes())
            .map(|service| &service.metadata)
            .collect();
        self.traffic.iter().filter(move |client| {
            let called = split_service(&client.service.value);
            let is_it = |own: &&ObjectMeta| (own.namespace.as_str(), own.name.as_str()) == called;
            let is_closed = client.from.is_none() && closed.iter().any(is_it);
            is_closed && client.via.is_none() && self.entry(client).is_none()
        })
    }

    /// The plan of a checked scenario; `manifests` are those of `apply`, `later` those of the apply
    /// steps by the number of the step.
    pub(crate) fn new(
        scenario: Scenario,
        manifests: &[Manifest],
        later: &OrderedMap<usize, Vec<Manifest>>,
    ) -> Plan {
        let definitions = Definitions::of(manifests.iter().chain(later.values().flatten()));
        let objects_of = |manifest: &Manifest| definitions.objects(manifest);
        let mut steps: Vec<PlannedStep> = Vec::new();
        for (number, step) in scenario.steps.into_iter().enumerate() {
            let objects = later.get(&number).into_iter().flatten().flat_map(objects_of).collect();
            let at = moment(step.at.value.0);
            steps.push(PlannedStep { at, action: step.action, objects, note: step.note });
        }
        steps.sort_by_key(|step| step.at);
        let mut cluster = ClusterPlan::new(scenario.cluster);
        if cluster.control_planes == 0 {
            cluster.addons.clear();
        }
        let by_hand = scenario.before_kubernetes.map(|said| {
            (cluster.control_planes, cluster.etcd) = (0, 0);
            cluster.addons.clear();
            cluster.groups.clear();
            let machines: Vec<String> =
                cluster.nodes.iter().map(|machine| machine.name.clone()).collect();
            said.value.plan(&machines)
        });
        let objects: Vec<Vec<Object>> = manifests.iter().map(objects_of).collect();
        let before = |place: usize| objects[..place].iter().map(Vec::len).sum();
        let further = further_applies(manifests).into_iter().map(before).collect();
        Plan {
            // A second line could pass for a line of Prova's own.
            title: scenario.title.replace('\n', " "),
            notes: scenario.notes,
            seed: scenario.seed,
            until: moment(scenario.until.value.0),
            cluster,
            by_hand,
            is_bare: false,
            doubts: Vec::new(),
            objects: objects.into_iter().flatten().collect(),
            further,
            traffic: scenario.traffic,
            steps,
            expect: scenario.expect,
            bookmarks: scenario.bookmarks,
        }
    }

    /// The same run, judged by these expectations instead of its own or by its end.
    #[doc(hidden)]
    #[must_use]
    pub fn judged_by(mut self, expectations: impl IntoIterator<Item = Expectation>) -> Plan {
        self.expect = expectations.into_iter().map(Spanned::bare).collect();
        self.is_bare = false;
        self.doubts.retain(Caveat::is_asked);
        self
    }

    /// Whether something that is not simulated could turn the outcome of an expectation that was
    /// `broken` or held. Manifests that came alone are judged as a whole: of them only what could
    /// still come up is open.
    #[must_use]
    pub fn is_open(&self, expectation: &Expectation, broken: bool) -> bool {
        let counts =
            |doubt: &&Caveat| !self.is_bare || doubt.turn == Turn::Brings || doubt.is_left_out();
        self.doubts.iter().filter(counts).any(|doubt| doubt.turns(expectation, broken))
    }
}

impl ClusterPlan {
    /// The cluster begins as another one was left; machines of its own stand behind those.
    pub(crate) fn begin_with(&mut self, standing: &Standing, dumps: Vec<String>) {
        let own = std::mem::take(&mut self.nodes);
        self.nodes = standing.nodes.iter().map(NodePlan::of).chain(own).collect();
        self.control_plane.clone_from(&standing.control_plane);
        self.snapshot = Some(standing.snapshot.clone());
        self.dumps = dumps;
    }

    /// Every machine of a checked cluster.
    pub(crate) fn new(cluster: Cluster) -> ClusterPlan {
        let (mut nodes, mut groups) = (Vec::new(), Vec::new());
        let orders = cluster.addons.iter().any(|own| own.value == Addon::ClusterAutoscaler);
        for group in cluster.nodes {
            let (names, spares) = (machine_names(&group), spare_names(&group));
            let labels = group.labels.into_iter().map(|(key, value)| (key.value, value.value));
            let labels: Arc<OrderedMap<String, String>> = Arc::new(labels.collect());
            let taints: Arc<[Taint]> = group.taints.into_iter().map(|taint| taint.value).collect();
            let devices: Arc<[DriverDevices]> = offers(&group.devices).into();
            let machine = |name: &String| NodePlan {
                name: name.clone(),
                cpu_milli: group.cpu.0,
                memory: group.memory.0,
                storage: group.storage.0,
                pods: group.pods,
                zone: group.zone.as_ref().map(|zone| zone.value.clone()),
                labels: labels.clone(),
                taints: taints.clone(),
                devices: devices.clone(),
                runtime: group.runtime,
                known: None,
            };
            nodes.extend(names.iter().map(machine));
            let spares = spares.iter().map(machine).collect();
            if let Some(sizes) = group.autoscale.clone().filter(|_| orders) {
                groups.push(GroupPlan { name: group.name.value, sizes, there: names, spares });
            }
        }
        let mut changed = settings::values(&cluster.settings);
        // The checks have refused versions that are not known.
        let kubernetes: KubernetesVersion = cluster.kubernetes.value.parse().unwrap_or_default();
        for (name, value) in kubernetes.older_defaults() {
            changed.entry(name.to_owned()).or_insert_with(|| value.to_owned());
        }
        ClusterPlan {
            kubernetes,
            control_planes: cluster.control_planes.value,
            etcd: cluster.etcd.value,
            external_etcd: cluster.external_etcd,
            control_plane: Vec::new(),
            snapshot: None,
            dumps: Vec::new(),
            control_plane_zones: cluster
                .control_plane_zones
                .into_iter()
                .map(|zone| zone.value)
                .collect(),
            nodes,
            groups,
            links: cluster.links,
            addons: cluster.addons.into_iter().map(|addon| addon.value).collect(),
            images: cluster.images.into_iter().map(|(name, image)| (name.value, image)).collect(),
            webhooks: cluster.webhooks.into_iter().map(|(name, own)| (name.value, own)).collect(),
            settings: changed,
            catalog: crate::programs::Catalog::default(),
        }
    }
}

impl NodePlan {
    /// The machine of a dump.
    fn of(spec: &NodeSpec) -> NodePlan {
        let amount = |number: i64| u64::try_from(number).unwrap_or_default();
        let labels = spec.labels.iter().map(|(key, value)| (key.to_string(), value.to_string()));
        NodePlan {
            name: spec.name.to_string(),
            cpu_milli: amount(spec.cpu_milli),
            memory: amount(spec.memory),
            storage: amount(spec.ephemeral_storage),
            pods: u32::try_from(spec.pods).unwrap_or_default(),
            zone: Some(spec.zone.to_string()).filter(|zone| *zone != DEFAULT_ZONE.as_str()),
            labels: Arc::new(labels.collect()),
            taints: spec.taints.clone().into(),
            devices: Arc::default(),
            runtime: RuntimeName::default(),
            known: Some(Arc::new(spec.clone())),
        }
    }
}

/// The manifest that a step brings.
pub(crate) fn applied(action: &Action) -> Option<&Spanned<Apply>> {
    if let Action::Kubectl(kubectl) = action {
        return kubectl.manifest.as_ref();
    }
    if let Action::PutManifest(put) = action {
        return Some(&put.manifest);
    }
    if let Action::Apply(apply) = action { Some(&apply.manifest) } else { None }
}
