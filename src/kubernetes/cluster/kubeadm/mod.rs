//! The workloads in `kube-system` of a kubeadm cluster, including its network agent.
//!
//! They are already running when the run starts: kube-proxy and a network agent on each machine, two DNS
//! pods, and the control plane pods. A machine that joins later ([`NodeSpec::joins_later`](super::NodeSpec))
//! gets its pods from the controllers, and is not ready until its network agent runs.
//!
//! Simplified: control plane processes are simulated separately from their pods and do not stop with them.
//! A scheduler or controller manager that loses its Lease ends its container, but other exits do not.
//! CoreDNS runs on the control plane machines, spread across them as kubeadm's documentation advises.
//! Source: kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability.

mod objects;

use std::sync::Arc;

use crate::api::deployment::{ReplicaSetSpec, ReplicaSetStatus};
use crate::api::pod::{ContainerState, ContainerStateRunning, ContainerStatus, PodStatus};
use crate::api::service::dns_service_key;
use crate::api::{
    Condition, DaemonSet, Deployment, Kind, Labels, Object, ObjectMeta, Pod, PodPhase, ReplicaSet,
    Resource as _, Service, ServiceAccount, Str, TaintEffect, Time, Toleration,
    well_known_constants,
};
use crate::apiserver::{FlagList, FlagValue};
use crate::controllers::controller_ref_manager::owner_reference;
use crate::controllers::daemonset::node_eligibility::DaemonPodBuilder;
use crate::controllers::deployment::replica_counts::{
    ANNOTATION_DESIRED_REPLICAS, ANNOTATION_MAX_REPLICAS,
};
use crate::controllers::deployment::status::rollout_status;
use crate::controllers::deployment::template_hash::{compute_hash, safe_encode};
use crate::setting;
use crate::wire::setting_definition::Setting;

use super::kubernetes_versions::KubernetesVersion;
use super::message_dispatch::Cluster;
use super::settings_by_flag_name::Configs;
use super::snapshot::{InitialSnapshot, stable_uid};
use super::spec::ClusterSpec;

/// The kubeadm settings of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Whether to create the `kube-system` pods. Default: [`SYSTEM_PODS`]. Ignored for a cluster loaded from
    /// a snapshot.
    pub system_pods: bool,
    /// Whether the loader adds CRDs for custom kinds, as if they were installed before the manifests.
    pub assume_crds: bool,
    /// Whether the loader skips Helm test hooks, and gives numbered names to objects that have only
    /// `generateName`.
    pub adapt_charts: bool,
    /// Whether a client without a `port` calls whichever port of its Service is first at that moment.
    pub(crate) clients_follow_ports: bool,
    /// The objects that the verdict leaves out.
    ignore: FlagList,
    /// The namespace that the loader gives to manifests without one.
    namespace: FlagValue,
}

/// Whether clusters have system pods by default.
pub const SYSTEM_PODS: bool = true;

impl Default for Config {
    fn default() -> Self {
        Config {
            system_pods: SYSTEM_PODS,
            assume_crds: false,
            adapt_charts: true,
            clients_follow_ports: false,
            ignore: FlagList::default(),
            namespace: FlagValue::default(),
        }
    }
}

/// The kubeadm settings that a scenario can change.
pub(super) const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        system_pods,
        "system-pods",
        "Prova: whether kube-proxy, CoreDNS, a network agent and the control plane run as pods"
    ),
    setting!(
        Config,
        assume_crds,
        "assume-crds",
        "Prova: whether the definitions of custom kinds are taken as installed"
    ),
    setting!(
        Config,
        adapt_charts,
        "adapt-charts",
        "Prova: whether Helm's test hooks are left out and generateName gets a number"
    ),
    setting!(
        Config,
        clients_follow_ports,
        "clients-follow-ports",
        "Prova: whether clients follow a Service to another port"
    ),
    setting!(Config, ignore, "ignore", "Prova: the objects that the verdict leaves out"),
    setting!(Config, namespace, "namespace", "Prova: the namespace of manifests that have none"),
];

/// The offset of the DNS Service's IP in the Service range.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `GetDNSIP`.
const DNS_IP_OFFSET: u32 = 10;

/// The top-level `kube-system` objects, as defined by their manifests.
pub fn kube_system_objects(version: KubernetesVersion) -> Vec<Object> {
    vec![
        objects::kube_proxy_daemon_set(version).into(),
        objects::kindnet_daemon_set().into(),
        objects::coredns_deployment().into(),
        objects::coredns_config_map().into(),
        objects::kube_dns_service(&Str::new()).into(),
    ]
}

/// Whether a snapshot has a ready pod behind the DNS Service.
pub(super) fn has_ready_dns_pod(objects: &[Object]) -> bool {
    let key = dns_service_key();
    let service =
        objects.iter().filter_map(Service::of).find(|service| service.metadata.key() == key);
    let Some(service) = service.filter(|service| !service.spec.selector.is_empty()) else {
        return false;
    };
    objects.iter().filter_map(Pod::of).any(|pod| {
        pod.metadata.namespace == key.namespace
            && pod.metadata.labels.contains_all(&service.spec.selector)
            && pod.is_ready()
    })
}

/// Installs the system objects and pods before the run starts. `bootstrap` holds the API server's bootstrap
/// objects.
pub(super) fn install_system_workloads(
    cluster: &mut Cluster,
    spec: &ClusterSpec,
    configs: &Configs,
    bootstrap: Vec<Object>,
) {
    let (version, planes) = (spec.kubernetes, spec.control_planes);
    for plane in 0..planes {
        let node = &mut cluster.nodes[plane as usize];
        let with_etcd = plane < spec.etcd_members && !spec.external_etcd;
        for pod in objects::control_plane_pods(version, with_etcd) {
            pod.spec
                .containers
                .iter()
                .for_each(|container| node.runtime.keep_image(container.image.clone()));
            node.kubelet.put_manifest(&pod);
        }
    }
    let workers = spec.nodes.iter().map(|node| !node.joins_later);
    let is_initial = std::iter::repeat_n(true, planes as usize).chain(workers);
    let machines: Vec<InitialNode> = cluster
        .nodes
        .iter()
        .zip(is_initial)
        .filter(|(_, is_initial)| *is_initial)
        .map(|(node, _)| {
            let facts = node.kubelet.facts();
            let (name, address) = (facts.name.clone(), facts.address.clone());
            InitialNode { name, address, pod_prefix: facts.pod_prefix() }
        })
        .collect();
    let address = configs.apiserver.service_cluster_ip_range.address(DNS_IP_OFFSET);
    // A controller creates kubeadm's service accounts, but the network agent's service account is defined in
    // its manifest.
    let mut account = ObjectMeta::named(well_known_constants::NS_KUBE_SYSTEM, "kindnet");
    assign_identity(&mut account, Kind::ServiceAccount);
    let mut corefile = objects::coredns_config_map();
    assign_identity(&mut Arc::make_mut(&mut corefile).metadata, Kind::ConfigMap);
    let mut objects = vec![
        Object::from(objects::kube_dns_service(&address)),
        Object::from(corefile),
        Object::from(ServiceAccount { metadata: account }),
    ];
    for set in [objects::kube_proxy_daemon_set(version), objects::kindnet_daemon_set()] {
        add_daemon_set(set, &machines, &mut objects);
    }
    add_coredns(objects::coredns_deployment(), &machines[..planes as usize], configs, &mut objects);
    InitialSnapshot { objects, ..InitialSnapshot::default() }.restore_into(cluster, bootstrap);
}

/// A node that is already running at the start of the run.
struct InitialNode {
    name: Str,
    address: Str,
    /// The prefix of the node's pod IPs.
    pod_prefix: Str,
}

/// Sets the UID and creation time of an object that predates the run.
fn assign_identity(meta: &mut ObjectMeta, kind: Kind) {
    meta.uid = stable_uid(kind, &meta.key());
    meta.creation_timestamp = Some(Time::default());
}

/// Adds a DaemonSet and its running pods.
fn add_daemon_set(mut set: Arc<DaemonSet>, machines: &[InitialNode], objects: &mut Vec<Object>) {
    let daemon_set = Arc::make_mut(&mut set);
    assign_identity(&mut daemon_set.metadata, Kind::DaemonSet);
    let count = i32::try_from(machines.len()).unwrap_or(i32::MAX);
    let status = &mut daemon_set.status;
    status.observed_generation = daemon_set.metadata.generation;
    for number in [
        &mut status.current_number_scheduled,
        &mut status.desired_number_scheduled,
        &mut status.updated_number_scheduled,
        &mut status.number_ready,
        &mut status.number_available,
    ] {
        *number = count;
    }
    let template = DaemonPodBuilder::new(&set, &compute_hash(&set.spec.template, None));
    objects.push(set.into());
    // Give each DaemonSet's pods different name suffixes.
    let first = u32::try_from(objects.len()).unwrap_or(0).saturating_mul(100_003);
    for (number, machine) in (first..).zip(machines) {
        let pod = template.pod_for(&machine.name);
        objects.push(build_running_pod(pod, number, (machine, machine.address.clone())));
    }
}

/// Adds the CoreDNS Deployment, its ReplicaSet and its pods.
fn add_coredns(
    mut deployment: Arc<Deployment>,
    machines: &[InitialNode],
    configs: &Configs,
    objects: &mut Vec<Object>,
) {
    let coredns = Arc::make_mut(&mut deployment);
    assign_identity(&mut coredns.metadata, Kind::Deployment);
    let set = Arc::new(build_replica_set(coredns));
    coredns.status =
        rollout_status(coredns, std::slice::from_ref(&set), Some(&set), Time::default());
    let template = &set.spec.template;
    let metadata = ObjectMeta {
        namespace: set.metadata.namespace.clone(),
        generate_name: format!("{}-", set.metadata.name).into(),
        labels: template.metadata.labels.clone(),
        owner_references: vec![owner_reference(Kind::ReplicaSet, &set.metadata)].into(),
        ..ObjectMeta::default()
    };
    let mut pod = Pod { metadata, spec: template.spec.clone(), ..Pod::default() };
    let tolerations = [
        (
            well_known_constants::TAINT_NOT_READY,
            configs.apiserver.default_not_ready_toleration_seconds,
        ),
        (
            well_known_constants::TAINT_UNREACHABLE,
            configs.apiserver.default_unreachable_toleration_seconds,
        ),
    ];
    let tolerations = tolerations.into_iter().map(|(key, seconds)| Toleration {
        key,
        operator: arcstr::literal!("Exists"),
        effect: Some(TaintEffect::NoExecute),
        toleration_seconds: Some(seconds),
        ..Toleration::default()
    });
    pod.spec.tolerations = pod.spec.tolerations.iter().cloned().chain(tolerations).collect();
    for number in 0..u32::try_from(set.spec.replicas).unwrap_or(0) {
        let Some(machine) = machines.get(number as usize % machines.len().max(1)) else { break };
        // The first address of a node's pod range belongs to the bridge.
        let address = format!("{}{}", machine.pod_prefix, 2 + number);
        objects.push(build_running_pod(pod.clone(), number, (machine, address.into())));
    }
    objects.extend([Object::from(set), Object::from(deployment)]);
}

/// Builds a Deployment's only ReplicaSet, with all replicas available.
fn build_replica_set(deployment: &Deployment) -> ReplicaSet {
    let hash = compute_hash(&deployment.spec.template, None);
    let replicas = deployment.spec.replicas;
    let mut template = deployment.spec.template.clone();
    let with_hash =
        |labels: &Labels| labels.with(well_known_constants::LABEL_POD_TEMPLATE_HASH, hash.clone());
    template.metadata.labels = with_hash(&template.metadata.labels);
    let mut selector = deployment.spec.selector.clone();
    selector.match_labels = with_hash(&selector.match_labels);
    let annotations = deployment.metadata.annotations.clone();
    let mut metadata = ObjectMeta {
        labels: template.metadata.labels.clone(),
        annotations: annotations
            .with(ANNOTATION_DESIRED_REPLICAS, replicas.to_string())
            .with(ANNOTATION_MAX_REPLICAS, (replicas + 1).to_string()),
        owner_references: vec![owner_reference(Kind::Deployment, &deployment.metadata)].into(),
        generation: 1,
        ..ObjectMeta::named(
            deployment.metadata.namespace.clone(),
            format!("{}-{hash}", deployment.metadata.name),
        )
    };
    assign_identity(&mut metadata, Kind::ReplicaSet);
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

/// Assigns a name to a pod, binds it to a machine, and sets its status to running and ready.
fn build_running_pod(mut pod: Pod, number: u32, (machine, address): (&InitialNode, Str)) -> Object {
    let since = Time::default();
    let meta = &mut pod.metadata;
    meta.name = format!("{}{}", meta.generate_name, name_suffix(number)).into();
    assign_identity(meta, Kind::Pod);
    pod.spec.node_name = machine.name.clone();
    pod.spec.priority = objects::system_class_priority(&pod.spec.priority_class_name);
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
    let containers = pod.spec.containers.iter().map(|container| ContainerStatus {
        name: container.name.clone(),
        image: container.image.clone(),
        state: ContainerState { running: running.clone(), ..ContainerState::default() },
        ready: true,
        started: Some(true),
        ..ContainerStatus::default()
    });
    status.container_statuses = containers.collect::<Vec<_>>().into();
    pod.status = status;
    pod.into()
}

/// A name suffix that is unique for each number below 27⁵.
fn name_suffix(number: u32) -> String {
    let mixed = (u64::from(number) * 5_000_009 + 8_675_309) % 27u64.pow(5);
    let digits = (0..5).map(|position| (mixed / 27u64.pow(position) % 27) as u8);
    safe_encode(std::str::from_utf8(&digits.collect::<Vec<_>>()).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_suffixes_are_unique() {
        let mut suffixes: Vec<String> = (0..10_000).map(name_suffix).collect();
        assert!(suffixes.iter().all(|suffix| suffix.len() == 5));
        suffixes.sort_unstable();
        suffixes.dedup();
        assert_eq!(suffixes.len(), 10_000);
    }
}
