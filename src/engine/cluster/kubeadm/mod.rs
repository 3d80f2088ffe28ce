//! The workloads in `kube-system` of a kubeadm cluster, including its network agent.
//!
//! When the run begins, all of it has been at work for long: a kube-proxy and a network agent on each
//! machine, two pods for DNS, the pods of the control plane. A machine that joins later
//! ([`NodeSpec::joins_later`](super::NodeSpec)) has nothing of it: the controllers give it what it
//! needs, and it is not ready before its network agent has run.
//!
//! Simplified: the processes of the control plane are simulated beside their pods, and do not end with
//! them. CoreDNS stands on the control plane machines, spread over them
//! as kubeadm's documentation advises where there are several.
//! Source: kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability.

mod objects;

use std::sync::Arc;

use crate::api::deployment::{ReplicaSetSpec, ReplicaSetStatus};
use crate::api::pod::{ContainerState, ContainerStateRunning, ContainerStatus, PodStatus};
use crate::api::service::dns_service;
use crate::api::{
    Condition, DaemonSet, Deployment, Kind, Labels, Object, ObjectMeta, Pod, PodPhase, ReplicaSet,
    Resource as _, Service, ServiceAccount, Str, TaintEffect, Time, Toleration,
    well_known_constants,
};
use crate::controllers::controller_ref_manager::owner_reference;
use crate::controllers::daemonset::node_eligibility::Mould;
use crate::controllers::deployment::replica_counts::{
    ANNOTATION_DESIRED_REPLICAS, ANNOTATION_MAX_REPLICAS,
};
use crate::controllers::deployment::status::rollout;
use crate::controllers::deployment::template_hash::{compute_hash, safe_encode};
use crate::setting;
use crate::wire::setting_definition::Setting;

use super::kubernetes_versions::Version;
use super::message_dispatch::Cluster;
use super::settings_by_flag_name::Configs;
use super::snapshot::{Snapshot, identity};
use super::spec::ClusterSpec;

/// How a cluster was set up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Whether it has the pods of `kube-system`. Default: see [`SYSTEM_PODS`]. A cluster that was there
    /// before keeps its own, whatever this says.
    pub system_pods: bool,
}

/// Whether a cluster has its system pods when nobody says so.
pub const SYSTEM_PODS: bool = true;

impl Default for Config {
    fn default() -> Self {
        Config { system_pods: SYSTEM_PODS }
    }
}

/// What a scenario can change by name.
pub(super) const SETTINGS: &[Setting<Config>] = &[setting!(
    Config,
    system_pods,
    "system-pods",
    "Prova: whether kube-proxy, CoreDNS, a network agent and the control plane run as pods"
)];

/// Which of the addresses for Services is that of DNS.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `GetDNSIP`.
const DNS_ADDRESS: u32 = 10;

/// The objects of `kube-system` that nobody else makes, as their manifests tell.
#[must_use]
pub fn kube_system(version: Version) -> Vec<Object> {
    vec![
        objects::kube_proxy(version).into(),
        objects::kindnet().into(),
        objects::coredns().into(),
        objects::corefile().into(),
        objects::kube_dns(&Str::new()).into(),
    ]
}

/// Whether the pods of a cluster that was there before can ask for names: one is ready.
pub(super) fn has_dns(objects: &[Object]) -> bool {
    let key = dns_service();
    let service = objects.iter().filter_map(Service::of).find(|own| own.metadata.key() == key);
    let Some(service) = service.filter(|own| !own.spec.selector.is_empty()) else { return false };
    objects.iter().filter_map(Pod::of).any(|pod| {
        pod.metadata.namespace == key.namespace
            && pod.metadata.labels.contains_all(&service.spec.selector)
            && pod.is_ready()
    })
}

/// Puts everything into its place, before anybody starts; `first` is what an API server makes where it
/// is missing.
pub(super) fn lay_out(
    cluster: &mut Cluster,
    spec: &ClusterSpec,
    configs: &Configs,
    first: Vec<Object>,
) {
    let (version, planes) = (spec.kubernetes, spec.control_planes);
    for plane in 0..planes {
        let node = &mut cluster.nodes[plane as usize];
        let with_etcd = plane < spec.etcd_members && !spec.external_etcd;
        for pod in objects::control_plane(version, with_etcd) {
            pod.spec.containers.iter().for_each(|own| node.runtime.keep_image(own.image.clone()));
            node.kubelet.put_manifest(&pod);
        }
    }
    let workers = spec.nodes.iter().map(|node| !node.joins_later);
    let works = std::iter::repeat_n(true, planes as usize).chain(workers);
    let machines: Vec<Machine> = cluster
        .nodes
        .iter()
        .zip(works)
        .filter(|(_, works)| *works)
        .map(|(node, _)| {
            let facts = node.kubelet.facts();
            let (name, address) = (facts.name.clone(), facts.address.clone());
            Machine { name, address, pods: facts.pod_prefix() }
        })
        .collect();
    let address = configs.apiserver.service_cluster_ip_range.address(DNS_ADDRESS);
    // The controller makes the accounts of kubeadm; the network agent brings its own.
    let mut account = ObjectMeta::named(well_known_constants::NS_KUBE_SYSTEM, "kindnet");
    settle(&mut account, Kind::ServiceAccount);
    let mut corefile = objects::corefile();
    settle(&mut Arc::make_mut(&mut corefile).metadata, Kind::ConfigMap);
    let mut all = vec![
        Object::from(objects::kube_dns(&address)),
        Object::from(corefile),
        Object::from(ServiceAccount { metadata: account }),
    ];
    for set in [objects::kube_proxy(version), objects::kindnet()] {
        daemons(set, &machines, &mut all);
    }
    names(objects::coredns(), &machines[..planes as usize], configs, &mut all);
    Snapshot { objects: all, ..Snapshot::default() }.lay_out(cluster, first);
}

/// A machine that has been at work for long.
struct Machine {
    name: Str,
    address: Str,
    /// What the addresses of its pods begin with.
    pods: Str,
}

/// Gives an object the identity that it has had since before the run.
fn settle(meta: &mut ObjectMeta, kind: Kind) {
    meta.uid = identity(kind, &meta.key());
    meta.creation_timestamp = Some(Time::default());
}

/// A DaemonSet with its pods.
fn daemons(mut set: Arc<DaemonSet>, machines: &[Machine], all: &mut Vec<Object>) {
    let own = Arc::make_mut(&mut set);
    settle(&mut own.metadata, Kind::DaemonSet);
    let count = i32::try_from(machines.len()).unwrap_or(i32::MAX);
    let status = &mut own.status;
    status.observed_generation = own.metadata.generation;
    for number in [
        &mut status.current_number_scheduled,
        &mut status.desired_number_scheduled,
        &mut status.updated_number_scheduled,
        &mut status.number_ready,
        &mut status.number_available,
    ] {
        *number = count;
    }
    let mould = Mould::new(&set, &compute_hash(&set.spec.template, None));
    all.push(set.into());
    // Pods of two sets on one machine have different endings.
    let first = u32::try_from(all.len()).unwrap_or(0).saturating_mul(100_003);
    for (number, machine) in (first..).zip(machines) {
        let pod = mould.pod_for(&machine.name);
        all.push(at_work(pod, number, (machine, machine.address.clone())));
    }
}

/// The Deployment of CoreDNS with its ReplicaSet and its pods.
fn names(
    mut deployment: Arc<Deployment>,
    machines: &[Machine],
    configs: &Configs,
    all: &mut Vec<Object>,
) {
    let own = Arc::make_mut(&mut deployment);
    settle(&mut own.metadata, Kind::Deployment);
    let set = Arc::new(replica_set(own));
    own.status = rollout(own, std::slice::from_ref(&set), Some(&set), Time::default());
    let template = &set.spec.template;
    let metadata = ObjectMeta {
        namespace: set.metadata.namespace.clone(),
        generate_name: format!("{}-", set.metadata.name).into(),
        labels: template.metadata.labels.clone(),
        owner_references: vec![owner_reference(Kind::ReplicaSet, &set.metadata)].into(),
        ..ObjectMeta::default()
    };
    let mut pod = Pod { metadata, spec: template.spec.clone(), ..Pod::default() };
    let bears = [
        (
            well_known_constants::TAINT_NOT_READY,
            configs.apiserver.default_not_ready_toleration_seconds,
        ),
        (
            well_known_constants::TAINT_UNREACHABLE,
            configs.apiserver.default_unreachable_toleration_seconds,
        ),
    ];
    let bears = bears.into_iter().map(|(key, seconds)| Toleration {
        key,
        operator: arcstr::literal!("Exists"),
        effect: Some(TaintEffect::NoExecute),
        toleration_seconds: Some(seconds),
        ..Toleration::default()
    });
    pod.spec.tolerations = pod.spec.tolerations.iter().cloned().chain(bears).collect();
    for number in 0..u32::try_from(set.spec.replicas).unwrap_or(0) {
        let Some(machine) = machines.get(number as usize % machines.len().max(1)) else { break };
        // The first address of a machine's pods is that of the bridge.
        let address = format!("{}{}", machine.pods, 2 + number);
        all.push(at_work(pod.clone(), number, (machine, address.into())));
    }
    all.extend([Object::from(set), Object::from(deployment)]);
}

/// The only ReplicaSet of a Deployment, with all its pods.
fn replica_set(of: &Deployment) -> ReplicaSet {
    let hash = compute_hash(&of.spec.template, None);
    let replicas = of.spec.replicas;
    let mut template = of.spec.template.clone();
    let mark =
        |labels: &Labels| labels.with(well_known_constants::LABEL_POD_TEMPLATE_HASH, hash.clone());
    template.metadata.labels = mark(&template.metadata.labels);
    let mut selector = of.spec.selector.clone();
    selector.match_labels = mark(&selector.match_labels);
    let annotations = of.metadata.annotations.clone();
    let mut metadata = ObjectMeta {
        labels: template.metadata.labels.clone(),
        annotations: annotations
            .with(ANNOTATION_DESIRED_REPLICAS, replicas.to_string())
            .with(ANNOTATION_MAX_REPLICAS, (replicas + 1).to_string()),
        owner_references: vec![owner_reference(Kind::Deployment, &of.metadata)].into(),
        generation: 1,
        ..ObjectMeta::named(of.metadata.namespace.clone(), format!("{}-{hash}", of.metadata.name))
    };
    settle(&mut metadata, Kind::ReplicaSet);
    let status = ReplicaSetStatus {
        replicas,
        fully_labeled_replicas: replicas,
        ready_replicas: replicas,
        available_replicas: replicas,
        observed_generation: 1,
        ..ReplicaSetStatus::default()
    };
    ReplicaSet {
        metadata,
        spec: ReplicaSetSpec { replicas, selector, template, min_ready_seconds: 0 },
        status,
    }
}

/// A pod that has been running on a machine for long, as its kubelet reports it.
fn at_work(mut pod: Pod, number: u32, (machine, address): (&Machine, Str)) -> Object {
    let since = Time::default();
    let meta = &mut pod.metadata;
    meta.name = format!("{}{}", meta.generate_name, ending(number)).into();
    settle(meta, Kind::Pod);
    pod.spec.node_name = machine.name.clone();
    pod.spec.priority = objects::priority_of(&pod.spec.priority_class_name);
    let mut status = PodStatus {
        phase: PodPhase::Running,
        host_ip: machine.address.clone(),
        pod_ip: address,
        start_time: Some(since),
        qos_class: Some(pod.spec.qos_class()),
        ..PodStatus::default()
    };
    for kind in [
        well_known_constants::POD_READY_TO_START_CONTAINERS,
        well_known_constants::INITIALIZED,
        well_known_constants::READY,
        well_known_constants::CONTAINERS_READY,
        well_known_constants::POD_SCHEDULED,
    ] {
        status.conditions.set(Condition::new(kind, true, Str::new(), Str::new()), since);
    }
    let running = Some(ContainerStateRunning { started_at: since });
    let containers = pod.spec.containers.iter().map(|own| ContainerStatus {
        name: own.name.clone(),
        image: own.image.clone(),
        state: ContainerState { running: running.clone(), ..ContainerState::default() },
        ready: true,
        started: Some(true),
        ..ContainerStatus::default()
    });
    status.container_statuses = containers.collect::<Vec<_>>().into();
    pod.status = status;
    pod.into()
}

/// The end of a name, another one for each number below 27⁵.
fn ending(number: u32) -> String {
    let mixed = (u64::from(number) * 5_000_009 + 8_675_309) % 27u64.pow(5);
    let digits = (0..5).map(|place| (mixed / 27u64.pow(place) % 27) as u8);
    safe_encode(std::str::from_utf8(&digits.collect::<Vec<_>>()).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_end_differently_on_each_machine() {
        let mut all: Vec<String> = (0..10_000).map(ending).collect();
        assert!(all.iter().all(|own| own.len() == 5));
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 10_000);
    }
}
