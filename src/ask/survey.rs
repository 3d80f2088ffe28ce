//! The workloads of a cluster before an experiment, and which of them it judges.

use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::well_known_constants::{LABEL_ZONE, NS_KUBE_SYSTEM, READY};
use crate::api::{Kind, Node, Object, ObjectKey, Pod, Resource as _, Service, Str, Uid};
use crate::cluster::Snapshot;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::narration::object_state;
use crate::observe::Model;

use super::script::reference;

/// The kind and the key of what pods belong to.
pub(super) type Owner = (Kind, ObjectKey);

/// Kinds that have a number of replicas.
pub(super) const SCALABLE: [Kind; 4] =
    [Kind::Deployment, Kind::StatefulSet, Kind::ReplicaSet, Kind::ReplicationController];
/// Owner references are followed so far.
const OWNERS_MAX: usize = 4;

/// Who replaces the pods of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Class {
    /// A controller that keeps a number of replicas.
    Replicated,
    /// A DaemonSet.
    Daemon,
    /// The kubelet.
    Static,
    /// Nobody.
    Bare,
    /// A controller that is not simulated.
    Operated,
    /// Its pods are meant to end.
    Batch,
}

#[derive(Clone, Debug)]
pub(super) struct Workload {
    pub(super) owner: Owner,
    pub(super) class: Class,
    /// Its pods that have not ended.
    pub(super) pods: Vec<Arc<Pod>>,
    /// Those that serve: ready, on a live node, and not about to crash again.
    pub(super) serving: Vec<Arc<Pod>>,
    pub(super) wanted: usize,
    /// Whether an experiment must keep it serving.
    pub(super) is_judged: bool,
    /// How many pods served, if the dump had fewer than it wants.
    pub(super) impaired: Option<usize>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Survey {
    pub(super) workloads: OrderedMap<Owner, Workload>,
}

impl Survey {
    /// The workloads as they stand. Whether one is judged or impaired is taken from `earlier`, so that
    /// no harm of a proposed change counts as the dump's.
    pub(super) fn of(
        model: &Model,
        (snapshot, dead): (&Snapshot, &OrderedSet<Str>),
        earlier: Option<&Survey>,
    ) -> Survey {
        let mut workloads: OrderedMap<Owner, Workload> = OrderedMap::new();
        let is_sound = |pod: &Pod| is_serving(pod, dead) && !crashes(pod, snapshot);
        let tops = SCALABLE.into_iter().chain([Kind::DaemonSet]).flat_map(|kind| model.all(kind));
        for object in tops.filter(|own| is_top(own)) {
            let is_daemon = object.kind() == Kind::DaemonSet;
            let class = if is_daemon { Class::Daemon } else { Class::Replicated };
            let owner = (object.kind(), object.key());
            workloads.insert(owner.clone(), Workload::new(owner, class));
        }
        for pod in model.all(Kind::Pod).filter_map(Pod::of).filter(|pod| !pod.is_terminal()) {
            let (owner, class) = owner_of(pod, model);
            let own = workloads.entry(owner.clone()).or_insert_with(|| Workload::new(owner, class));
            own.pods.push(pod.clone());
            own.serving.extend(is_sound(pod).then(|| pod.clone()));
        }
        let dumped = snapshot.objects.iter().filter_map(Pod::of).filter(|pod| is_sound(pod));
        let dumped: OrderedSet<Uid> = dumped.map(|pod| pod.metadata.uid).collect();
        for own in workloads.values_mut() {
            let present = own.pods.iter().filter(|pod| !pod.metadata.is_terminating()).count();
            own.wanted = wanted(&own.owner, model).unwrap_or(present);
            if let Some(before) = earlier.and_then(|all| all.workloads.get(&own.owner)) {
                (own.is_judged, own.impaired) = (before.is_judged, before.impaired);
                continue;
            }
            // What served in the dump and does not in the simulation must not drop out silently.
            let served = own.pods.iter().any(|pod| dumped.contains(&pod.metadata.uid));
            own.is_judged =
                own.wanted > 0 && (served || !own.serving.is_empty()) && own.is_a_service(model);
            let is_short = own.serving.len() < own.wanted && own.class != Class::Batch;
            own.impaired = is_short.then_some(own.serving.len());
        }
        Survey { workloads }
    }

    pub(super) fn judged(&self) -> impl Iterator<Item = &Workload> {
        self.workloads.values().filter(|own| own.is_judged)
    }
}

impl Workload {
    pub(super) fn new(owner: Owner, class: Class) -> Workload {
        let (pods, serving) = (Vec::new(), Vec::new());
        Workload { owner, class, pods, serving, wanted: 0, is_judged: false, impaired: None }
    }

    /// `deployment/shop/web`.
    pub(super) fn name(&self) -> String {
        name(&self.owner)
    }

    /// Whether its pods stay on their node through a drain.
    pub(super) fn is_bound_to_nodes(&self) -> bool {
        matches!(self.class, Class::Daemon | Class::Static)
    }

    /// Agents of a node are needed only as long as the node, unless clients call them.
    fn is_a_service(&self, model: &Model) -> bool {
        let namespace = &self.owner.1.namespace;
        match self.class {
            Class::Batch => false,
            Class::Replicated | Class::Bare | Class::Operated => true,
            Class::Static if *namespace != NS_KUBE_SYSTEM => true,
            Class::Static | Class::Daemon => {
                self.services(model).iter().any(|service| !service.spec.is_headless())
            }
        }
    }

    /// The Services that select its pods.
    pub(super) fn services<'m>(&self, model: &'m Model) -> Vec<&'m Arc<Service>> {
        let all =
            model.in_namespace(Kind::Service, &self.owner.1.namespace).filter_map(Service::of);
        let selects = |service: &&Arc<Service>| {
            let selector = &service.spec.selector;
            !selector.is_empty()
                && self.pods.iter().any(|pod| pod.metadata.labels.contains_all(selector))
        };
        all.filter(selects).collect()
    }

    /// Whether a scenario can name it, and not only its pods.
    pub(super) fn has_object(&self) -> bool {
        matches!(self.class, Class::Replicated | Class::Daemon)
    }

    /// The predicate that so many of its pods are ready.
    pub(super) fn ready_pods(&self, count: usize) -> String {
        let of = reference(self.owner.0, &self.owner.1);
        format!("pods(of: {of}, ready: true, at_least: {count})")
    }

    /// `all` or `any` of a predicate for each serving pod, which gets the pod's reference.
    pub(super) fn each_pod(
        &self,
        word: &str,
        predicate: impl Fn(String, &Pod) -> String,
    ) -> String {
        let pods = if self.serving.is_empty() { &self.pods } else { &self.serving };
        let each = pods.iter().map(|pod| predicate(reference(Kind::Pod, &pod.metadata.key()), pod));
        format!("{word}([{}])", each.collect::<Vec<_>>().join(", "))
    }

    /// The predicate that it has a ready pod.
    pub(super) fn has_a_ready_pod(&self) -> String {
        if self.has_object() {
            return self.ready_pods(1);
        }
        self.each_pod("any", |pod, _| format!("ready({pod})"))
    }

    /// The predicate that it is as well as it was in the dump.
    pub(super) fn is_as_before(&self) -> String {
        match self.impaired {
            _ if !self.has_object() => self.each_pod("all", |pod, _| format!("ready({pod})")),
            Some(count) => self.ready_pods(count.max(1)),
            None => format!("ready({})", reference(self.owner.0, &self.owner.1)),
        }
    }

    /// How many pods must serve for that.
    pub(super) fn needs(&self, model: &Model) -> usize {
        self.impaired.or_else(|| wanted(&self.owner, model)).unwrap_or(self.wanted)
    }
}

/// Static pods of one name on several nodes count as one workload, of the kind Node.
pub(super) fn name((kind, key): &Owner) -> String {
    if *kind == Kind::Node {
        return format!("{}-*", object_state::name(Kind::Pod, key));
    }
    object_state::name(*kind, key)
}

/// How many pods the object of a workload wants.
pub(super) fn wanted((kind, key): &Owner, model: &Model) -> Option<usize> {
    let object = model.get(*kind, key).filter(|_| !matches!(kind, Kind::Custom(_)))?;
    let count = object.replicas().or_else(|| object.progress().map(|own| own.wanted))?;
    usize::try_from(count).ok()
}

/// Whether no simulated controller stands above an object.
fn is_top(object: &Object) -> bool {
    object.meta().controller().is_none_or(|own| matches!(own.kind, Kind::Custom(_)))
}

/// The topmost simulated controller of a pod; else its own controller, or the pod itself.
pub(super) fn owner_of(pod: &Pod, model: &Model) -> (Owner, Class) {
    let meta = &pod.metadata;
    let key = |name: &str| ObjectKey::new(meta.namespace.clone(), name);
    let (mut owner, class) = match meta.controller() {
        None => ((Kind::Pod, meta.key()), Class::Bare),
        Some(own) if own.kind == Kind::Node => {
            let name = meta.name.strip_suffix(own.name.as_str()).unwrap_or(&meta.name);
            ((Kind::Node, key(name.trim_end_matches('-'))), Class::Static)
        }
        Some(own) if own.kind == Kind::DaemonSet => ((own.kind, key(&own.name)), Class::Daemon),
        Some(own) if SCALABLE.contains(&own.kind) => {
            ((own.kind, key(&own.name)), Class::Replicated)
        }
        Some(own) => ((own.kind, key(&own.name)), Class::Operated),
    };
    let climbs = if class == Class::Replicated || owner.0 == Kind::Job { OWNERS_MAX } else { 0 };
    for _ in 0..climbs {
        let object = model.get(owner.0, &owner.1).filter(|own| !is_top(own));
        let Some(above) = object.and_then(|own| own.meta().controller()) else { break };
        owner = (above.kind, key(&above.name));
    }
    // `kubectl run --restart=Never` makes a bare pod that may well run for ever.
    let ends = pod.spec.restart_policy != RestartPolicy::Always && class == Class::Operated;
    (owner, if ends { Class::Batch } else { class })
}

pub(super) fn is_serving(pod: &Pod, dead: &OrderedSet<Str>) -> bool {
    pod.is_ready() && !pod.metadata.is_terminating() && !dead.contains(&pod.spec.node_name)
}

/// Whether the dump shows that a program of the pod ends again and again.
fn crashes(pod: &Pod, snapshot: &Snapshot) -> bool {
    let uids = [Some(pod.metadata.uid), pod.metadata.controller().map(|own| own.uid)];
    uids.into_iter().flatten().any(|uid| {
        let habit = |name: &Str| snapshot.habits.get(&(uid, name.clone()));
        pod.spec
            .containers
            .iter()
            .filter_map(|own| habit(&own.name))
            .any(|it| it.exit_code.is_some())
    })
}

pub(super) fn nodes(model: &Model) -> impl Iterator<Item = &Arc<Node>> {
    model.all(Kind::Node).filter_map(Node::of)
}

pub(super) fn zone_of(node: &Node) -> Option<&Str> {
    let labels = &node.metadata.labels;
    labels.get(&LABEL_ZONE).or_else(|| labels.get("failure-domain.beta.kubernetes.io/zone"))
}

pub(super) fn is_ready(node: &Node) -> bool {
    node.status.conditions.is_true(&READY)
}

pub(super) fn is_control_plane(node: &Node) -> bool {
    let roles = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];
    roles.iter().any(|role| node.metadata.labels.get(role).is_some())
}

/// A key by which `n2` sorts before `n10`.
pub(super) fn natural(name: &str) -> (String, usize, String) {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    (stem.to_owned(), name.len(), name.to_owned())
}
