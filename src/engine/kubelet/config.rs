//! The kubelet's configuration and the properties of its node.

use std::sync::Arc;

use crate::api::resource_claims::DriverDevices;
use crate::api::{
    Labels, Node, Quantity, ResourceList, Str, Taint, quantity, well_known_constants,
};
use crate::kernel::{Slot, Span};
use crate::setting;
use crate::wire::setting_definition::Setting;

use super::kube_reserved_settings;

/// The configuration of all kubelets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// What is known of images: their users, and which of them are network agents.
    pub catalog: crate::programs::Catalog,
    /// How often the node's status is looked at. Default: 10 s.
    pub node_status_update_frequency: Span,
    /// How often it is posted when nothing changed. Default: 5 min, spread by a half either way.
    pub node_status_report_frequency: Span,
    /// How long the node's Lease lasts; it is renewed each quarter of this. Default: 40 s.
    pub node_lease_duration: Span,
    /// Calls per second. Default: 50.
    pub kube_api_qps: u32,
    /// Calls at once. Default: 100.
    pub kube_api_burst: u32,
    /// Events per second. Default: 50.
    pub event_qps: u32,
    /// Events at once. Default: 100.
    pub event_burst: u32,
    /// One image at a time. Default: true.
    pub serialize_image_pulls: bool,
    /// Pods on one node at most. Default: 110.
    pub max_pods: u32,
    /// CPU kept for the system and for Kubernetes \[thousandths\]. Default: 0.
    pub reserved_cpu_milli: u64,
    /// Memory kept for the system and for Kubernetes \[bytes\]. Default: 0.
    pub reserved_memory: u64,
    /// Memory that must stay available, else pods are evicted \[bytes\]. Default: 100Mi.
    pub eviction_hard_memory: u64,
    /// Below this for `eviction_soft_memory_grace` pods are evicted gently \[bytes\]. Default: 0, never.
    pub eviction_soft_memory: u64,
    /// How long memory may be below the soft threshold. Default: 0.
    pub eviction_soft_memory_grace: Span,
    /// The longest grace period of a gentle eviction. Default: 0.
    pub eviction_max_pod_grace_period: Span,
    /// Part of the disk that must stay free of logs, layers and emptyDir [%]. Default: 10.
    pub eviction_hard_nodefs: u32,
    /// Part of the disk that must stay free of images [%]. Default: 15.
    pub eviction_hard_imagefs: u32,
    /// Part of the disk's inodes that must stay free [%]. Default: 5.
    pub eviction_hard_inodes: u32,
    /// Part of the process numbers that must stay free [%]. Default: 0, nobody looks.
    pub eviction_hard_pids: u32,
    /// A condition such as MemoryPressure stays so long after it was last true. Default: 5 min.
    pub eviction_pressure_transition_period: Span,
    /// How long a machine that goes off waits for its pods. Default: 0, not at all.
    pub shutdown_grace_period: Span,
    /// The last part of it, for critical pods. Default: 0.
    pub shutdown_grace_period_critical_pods: Span,
    /// How often containers are looked at. Default: 1 s.
    pub pleg_relist_period: Span,
    /// First wait before a crashed container is started again. Default: 10 s.
    pub crash_back_off_initial: Span,
    /// Longest such wait. Default: 5 min.
    pub crash_back_off_max: Span,
    /// First wait before an image is fetched again. Default: 10 s.
    pub image_back_off_initial: Span,
    /// Longest such wait. Default: 5 min.
    pub image_back_off_max: Span,
    /// How often unwritten pod statuses are tried again. Default: 10 s.
    pub status_sync_period: Span,
    /// Feature gate ChangeContainerStatusOnKubeletRestart: whether a new kubelet takes containers
    /// with probes for not ready until the probes have answered. Default: false (since 1.35).
    pub change_container_status_on_restart: bool,
    /// Whether the node's status lists its young features. Default: true (since 1.36).
    pub node_declared_features: bool,
    /// How long the runtime may be silent before the node is not ready. Default: 30 s.
    pub runtime_grace: Span,
    /// Whether it asks for a new client certificate in time. Default: true, as kubeadm sets it.
    pub rotate_certificates: bool,
    /// How long its first client certificate holds: the controller manager's `cluster-signing-duration`.
    /// Default: none, longer than any run, so that nobody looks at it.
    pub certificate_life: Option<Span>,
    /// Kubelets of one cluster start within this time of each other. Default: 1 s.
    /// Simplified: machines boot at different moments.
    pub start_spread: Span,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            catalog: crate::programs::Catalog::default(),
            node_status_update_frequency: Span::secs(10),
            node_status_report_frequency: Span::mins(5),
            node_lease_duration: Span::secs(40),
            kube_api_qps: 50,
            kube_api_burst: 100,
            event_qps: 50,
            event_burst: 100,
            serialize_image_pulls: true,
            max_pods: 110,
            reserved_cpu_milli: 0,
            reserved_memory: 0,
            eviction_hard_memory: 100 << 20,
            eviction_soft_memory: 0,
            eviction_soft_memory_grace: Span::ZERO,
            eviction_max_pod_grace_period: Span::ZERO,
            eviction_hard_nodefs: 10,
            eviction_hard_imagefs: 15,
            eviction_hard_inodes: 5,
            eviction_hard_pids: 0,
            eviction_pressure_transition_period: Span::mins(5),
            shutdown_grace_period: Span::ZERO,
            shutdown_grace_period_critical_pods: Span::ZERO,
            pleg_relist_period: Span::secs(1),
            crash_back_off_initial: Span::secs(10),
            crash_back_off_max: Span::mins(5),
            image_back_off_initial: Span::secs(10),
            image_back_off_max: Span::mins(5),
            status_sync_period: Span::secs(10),
            change_container_status_on_restart: false,
            node_declared_features: true,
            runtime_grace: Span::secs(30),
            rotate_certificates: true,
            certificate_life: None,
            start_spread: Span::secs(1),
        }
    }
}

impl Config {
    /// How often the Lease is renewed: `nodeLeaseRenewIntervalFraction`, a quarter.
    #[must_use]
    pub fn lease_renew_interval(&self) -> Span {
        self.node_lease_duration / 4
    }

    /// What all pods together may hold of a machine's memory \[bytes\].
    #[must_use]
    pub const fn memory_for_pods(&self, capacity: u64) -> u64 {
        capacity.saturating_sub(self.reserved_memory)
    }

    /// When less memory than this is left, the kubelet looks \[bytes\].
    #[must_use]
    pub fn memory_kept_free(&self) -> u64 {
        self.eviction_hard_memory.max(self.eviction_soft_memory)
    }

    /// When less of the disk than this is left, the kubelet looks \[bytes\].
    ///
    /// Simplified: a machine has one disk, for images and everything else.
    #[must_use]
    pub fn disk_kept_free(&self, capacity: u64) -> u64 {
        let percent = u64::from(self.eviction_hard_nodefs.max(self.eviction_hard_imagefs));
        capacity / 100 * percent.min(100)
    }

    /// What pods may use of `capacity`.
    ///
    /// Source: kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources.
    #[must_use]
    pub fn allocatable(&self, capacity: &ResourceList) -> ResourceList {
        let mut allocatable = capacity.clone();
        let kept = [
            (well_known_constants::CPU, i128::from(self.reserved_cpu_milli) * 1_000_000),
            (
                well_known_constants::MEMORY,
                (i128::from(self.reserved_memory) + i128::from(self.eviction_hard_memory)) * NANO,
            ),
        ];
        for (name, nano) in kept {
            if let Some(amount) = allocatable.get_mut(&name) {
                amount.nano = (amount.nano - nano).max(0);
            }
        }
        allocatable
    }
}

/// Billionths in a unit.
const NANO: i128 = 1_000_000_000;

/// What distinguishes a node.
#[derive(Clone, Debug)]
pub struct NodeFacts {
    /// Its name.
    pub name: Str,
    /// Its labels.
    pub labels: Labels,
    /// Taints it registers with.
    pub taints: Vec<Taint>,
    /// CPU, memory, pods, and what else it has.
    pub capacity: ResourceList,
    /// Its address.
    pub address: Str,
    /// Addresses of its pods: `10.244.3.0/24`.
    pub pod_cidr: Str,
    /// Its container runtime.
    pub runtime: Slot,
    /// Name and version of that runtime: `containerd://2.1.0`.
    pub runtime_version: Str,
    /// The version of its kubelet: `v1.37.0`.
    pub kubelet_version: Str,
    /// The node as it was registered before the run began; none for a new machine.
    pub known: Option<Arc<Node>>,
    /// Whether there is a kubelet at all: the machines of a managed control plane are no nodes.
    pub registers: bool,
    /// Devices that drivers offer to pods.
    pub devices: Vec<DriverDevices>,
    /// Whether it has been at work since before the run began.
    pub stands: bool,
    /// Whether its pods have no network before an agent has run on it.
    pub awaits_agent: bool,
}

/// The operating system in labels.
const OS: Str = arcstr::literal!("linux");
/// The CPU architecture in labels and node information.
const ARCH: Str = arcstr::literal!("amd64");

impl NodeFacts {
    /// A node with the labels that every kubelet sets.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_node_status.go `initialNode`.
    ///
    /// `cpu_milli` \[thousandths\] and `memory` \[bytes\] are the machine's; `config` says how many
    /// pods it takes.
    #[must_use]
    pub fn new(name: Str, (cpu_milli, memory): (i64, i64), runtime: Slot, config: &Config) -> Self {
        let labels = Labels::default()
            .with(well_known_constants::LABEL_HOSTNAME, name.clone())
            .with("kubernetes.io/os", OS)
            .with("kubernetes.io/arch", ARCH)
            // Their old names are still there, and old manifests select by them.
            .with("beta.kubernetes.io/os", OS)
            .with("beta.kubernetes.io/arch", ARCH);
        let capacity = ResourceList::from([
            (well_known_constants::CPU, Quantity::from_milli(cpu_milli)),
            (
                well_known_constants::MEMORY,
                Quantity::from_units(memory, quantity::Format::BinarySI),
            ),
            (
                well_known_constants::PODS,
                Quantity::from_units(i64::from(config.max_pods), quantity::Format::DecimalSI),
            ),
        ]);
        let (address, pod_cidr) = (Str::new(), Str::new());
        NodeFacts {
            name,
            labels,
            taints: Vec::new(),
            capacity,
            address,
            pod_cidr,
            runtime,
            runtime_version: Str::new(),
            kubelet_version: Str::new(),
            known: None,
            registers: true,
            devices: Vec::new(),
            stands: false,
            awaits_agent: false,
        }
    }

    /// In a zone of a region.
    #[must_use]
    pub fn in_zone(mut self, region: impl Into<Str>, zone: impl Into<Str>) -> Self {
        self.labels = self
            .labels
            .with(well_known_constants::LABEL_REGION, region)
            .with(well_known_constants::LABEL_ZONE, zone);
        self
    }

    /// With the addresses of the node number `index` in the cluster: the node's own one, and a
    /// /24 for its pods from 10.244.0.0 on (as kubeadm's usual `--pod-network-cidr`, but going
    /// on after 10.255 with 10.0, so that 5,000 nodes find room).
    #[must_use]
    pub fn numbered(mut self, index: u16) -> Self {
        let [high, low] = index.to_be_bytes();
        let second = 244u8.wrapping_add(high);
        self.address = Str::from(format!("172.{}.{low}.2", 18u8.wrapping_add(high)));
        self.pod_cidr = Str::from(format!("10.{second}.{low}.0/24"));
        self
    }

    /// As it was registered before the run began.
    #[must_use]
    pub fn as_known(mut self, node: Arc<Node>) -> Self {
        let internal = node.status.addresses.iter().find(|own| own.kind == "InternalIP");
        self.address = internal.map_or(self.address, |own| own.address.clone());
        if node.spec.pod_cidr.ends_with(".0/24") {
            self.pod_cidr = node.spec.pod_cidr.clone();
        }
        self.labels = node.metadata.labels.clone();
        self.taints.clone_from(&node.spec.taints);
        self.capacity.clone_from(&node.status.capacity);
        (self.known, self.stands) = (Some(node), true);
        self
    }

    /// The first three numbers of its pods' addresses, with the dot: `10.244.3.`
    #[must_use]
    pub fn pod_prefix(&self) -> Str {
        self.pod_cidr.strip_suffix("0/24").map(Str::from).unwrap_or_default()
    }
}

/// Where most defaults stand.
const DEFAULTS: &str = "kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go";
/// Where the thresholds of evictions stand.
const EVICTION: &str = "kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction";
/// Where the grace periods of a shutdown stand.
const SHUTDOWN: &str = "kubernetes.io/docs/concepts/cluster-administration/node-shutdown";

/// What a scenario can change by name.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        rotate_certificates,
        "rotateCertificates",
        "kubernetes/kubernetes:cmd/kubeadm/app/componentconfigs/kubelet.go"
    ),
    setting!(Config, node_status_update_frequency, "nodeStatusUpdateFrequency", DEFAULTS, "1s"),
    setting!(Config, node_status_report_frequency, "nodeStatusReportFrequency", DEFAULTS, "1s"),
    setting!(Config, node_lease_duration, "nodeLeaseDurationSeconds", DEFAULTS, "1s"),
    setting!(Config, kube_api_qps, "kubeAPIQPS", DEFAULTS, "0"),
    setting!(Config, kube_api_burst, "kubeAPIBurst", DEFAULTS, "1"),
    setting!(Config, event_qps, "eventRecordQPS", DEFAULTS, "0"),
    setting!(Config, event_burst, "eventBurst", DEFAULTS, "1"),
    setting!(Config, serialize_image_pulls, "serializeImagePulls", DEFAULTS),
    setting!(Config, max_pods, "maxPods", DEFAULTS, "1"),
    setting!(
        Config,
        reserved_cpu_milli,
        "systemReserved.cpu",
        "kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources",
        "0"
    ),
    setting!(
        Config,
        reserved_memory,
        "systemReserved.memory",
        "kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources",
        "0"
    ),
    kube_reserved_settings::CPU,
    kube_reserved_settings::MEMORY,
    setting!(
        Config,
        eviction_hard_memory,
        "evictionHard.memory.available",
        "kubernetes/kubernetes:pkg/kubelet/eviction/defaults_linux.go",
        "0"
    ),
    setting!(Config, eviction_soft_memory, "evictionSoft.memory.available", EVICTION, "0"),
    setting!(
        Config,
        eviction_soft_memory_grace,
        "evictionSoftGracePeriod.memory.available",
        EVICTION,
        "0s"
    ),
    setting!(Config, eviction_max_pod_grace_period, "evictionMaxPodGracePeriod", EVICTION, "0s"),
    setting!(Config, eviction_hard_nodefs, "evictionHard.nodefs.available", EVICTION, "0"),
    setting!(Config, eviction_hard_imagefs, "evictionHard.imagefs.available", EVICTION, "0"),
    setting!(Config, eviction_hard_inodes, "evictionHard.nodefs.inodesFree", EVICTION, "0"),
    setting!(Config, eviction_hard_pids, "evictionHard.pid.available", EVICTION, "0"),
    setting!(
        Config,
        eviction_pressure_transition_period,
        "evictionPressureTransitionPeriod",
        EVICTION,
        "0s"
    ),
    setting!(Config, shutdown_grace_period, "shutdownGracePeriod", SHUTDOWN, "0s"),
    setting!(
        Config,
        shutdown_grace_period_critical_pods,
        "shutdownGracePeriodCriticalPods",
        SHUTDOWN,
        "0s"
    ),
    setting!(
        Config,
        pleg_relist_period,
        "plegRelistPeriod",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "100ms"
    ),
    setting!(
        Config,
        crash_back_off_initial,
        "containerBackOffPeriod",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "1s"
    ),
    setting!(
        Config,
        crash_back_off_max,
        "crashLoopBackOff.maxContainerRestartPeriod",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "1s"
    ),
    setting!(
        Config,
        image_back_off_initial,
        "imageBackOffPeriod",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "1s"
    ),
    setting!(
        Config,
        image_back_off_max,
        "maxImageBackOff",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "1s"
    ),
    setting!(
        Config,
        status_sync_period,
        "podStatusSyncPeriod",
        "kubernetes/kubernetes:pkg/kubelet/status/status_manager.go",
        "1s"
    ),
    setting!(
        Config,
        node_declared_features,
        "NodeDeclaredFeatures",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        change_container_status_on_restart,
        "ChangeContainerStatusOnKubeletRestart",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        runtime_grace,
        "maxWaitForContainerRuntime",
        "kubernetes/kubernetes:pkg/kubelet/kubelet.go",
        "0s"
    ),
    setting!(
        Config,
        start_spread,
        "kubeletStartSpread",
        "Simplified: machines boot at different moments",
        "0s"
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_read_what_they_write_and_have_names_of_their_own() {
        let mut names: Vec<&str> = SETTINGS.iter().map(|setting| setting.name).collect();
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
        }
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), SETTINGS.len());
    }

    #[test]
    fn what_is_kept_back_is_not_allocatable() {
        let config = Config { reserved_cpu_milli: 100, ..Config::default() };
        let facts = NodeFacts::new("n1".into(), (4000, 8 << 30), Slot(1), &config).numbered(3);
        let allocatable = config.allocatable(&facts.capacity);
        assert_eq!(allocatable[&well_known_constants::CPU].milli_value(), 3900);
        assert_eq!(allocatable[&well_known_constants::MEMORY].value(), (8 << 30) - (100 << 20));
        assert_eq!(facts.pod_prefix(), "10.244.3.");
    }
}
