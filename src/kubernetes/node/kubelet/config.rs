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
    /// Image metadata: each image's user, and whether it is a network agent.
    pub catalog: crate::images::Catalog,
    /// How often the node status is computed. Default: 10 s.
    pub node_status_update_frequency: Span,
    /// How often an unchanged status is posted. Default: 5 min, with 50 % jitter.
    pub node_status_report_frequency: Span,
    /// The node Lease duration. The renew interval is a quarter of it. Default: 40 s.
    pub node_lease_duration: Span,
    /// The API request rate limit, per second. Default: 50.
    pub kube_api_qps: u32,
    /// The burst limit for API calls. Default: 100.
    pub kube_api_burst: u32,
    /// The event rate limit, per second. Default: 50.
    pub event_qps: u32,
    /// The burst limit for events. Default: 100.
    pub event_burst: u32,
    /// Whether images are pulled one at a time. Default: true.
    pub serialize_image_pulls: bool,
    /// The maximum number of pods per node. Default: 110.
    pub max_pods: u32,
    /// CPU reserved for the system and Kubernetes, in millicores. Default: 0.
    pub reserved_cpu_milli: u64,
    /// Memory reserved for the system and Kubernetes, in bytes. Default: 0.
    pub reserved_memory: u64,
    /// The hard eviction threshold for available memory, in bytes. Default: 100Mi.
    pub eviction_hard_memory: u64,
    /// The soft eviction threshold for available memory \[bytes\]. Default: 0 (disabled).
    pub eviction_soft_memory: u64,
    /// How long memory may be below the soft threshold. Default: 0.
    pub eviction_soft_memory_grace: Span,
    /// The maximum pod grace period of a soft eviction. Default: 0.
    pub eviction_max_pod_grace_period: Span,
    /// The hard eviction threshold for `nodefs.available` (logs, layers, emptyDir), in percent. Default: 10.
    pub eviction_hard_nodefs: u32,
    /// The hard eviction threshold for `imagefs.available`, in percent. Default: 15.
    pub eviction_hard_imagefs: u32,
    /// The hard eviction threshold for free inodes, in percent. Default: 5.
    pub eviction_hard_inodes: u32,
    /// The hard eviction threshold for available PIDs, in percent. Default: 0 (disabled).
    pub eviction_hard_pids: u32,
    /// How long a condition such as MemoryPressure persists after the pressure ends. Default: 5 min.
    pub eviction_pressure_transition_period: Span,
    /// How long a node shutdown waits for pods. Default: 0 (disabled).
    pub shutdown_grace_period: Span,
    /// The part of the shutdown grace period reserved for critical pods. Default: 0.
    pub shutdown_grace_period_critical_pods: Span,
    /// How often the PLEG relists containers. Default: 1 s.
    pub pleg_relist_period: Span,
    /// The initial crash loop backoff. Default: 10 s.
    pub crash_back_off_initial: Span,
    /// The maximum crash loop backoff. Default: 5 min.
    pub crash_back_off_max: Span,
    /// The initial image pull backoff. Default: 10 s.
    pub image_back_off_initial: Span,
    /// The maximum image pull backoff. Default: 5 min.
    pub image_back_off_max: Span,
    /// The retry interval for failed pod status writes. Default: 10 s.
    pub status_sync_period: Span,
    /// Feature gate ChangeContainerStatusOnKubeletRestart: whether a restarted kubelet treats containers with
    /// probes as not ready until they are probed. Default: false (since 1.35).
    pub change_container_status_on_restart: bool,
    /// Whether the node status lists its declared features. Default: true (since 1.36).
    pub node_declared_features: bool,
    /// How long the runtime may be unresponsive before the node becomes NotReady. Default: 30 s.
    pub runtime_grace: Span,
    /// Whether the client certificate is renewed before it expires. Default: true, as in kubeadm.
    pub rotate_certificates: bool,
    /// The lifetime of the first client certificate: the controller manager's `cluster-signing-duration`.
    /// Default: `None` (does not expire during a run).
    pub certificate_life: Option<Span>,
    /// The maximum random startup delay of a kubelet. Default: 1 s.
    /// Simplified: this random delay represents the differences in boot time between machines.
    pub start_spread: Span,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            catalog: crate::images::Catalog::default(),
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
    /// A quarter of the Lease duration (`nodeLeaseRenewIntervalFraction`).
    pub fn lease_renew_interval(&self) -> Span {
        self.node_lease_duration / 4
    }

    /// The memory available to all pods together \[bytes\].
    pub const fn memory_for_pods(&self, capacity: u64) -> u64 {
        capacity.saturating_sub(self.reserved_memory)
    }

    /// The available memory below which the kubelet checks for evictions \[bytes\].
    pub fn memory_kept_free(&self) -> u64 {
        self.eviction_hard_memory.max(self.eviction_soft_memory)
    }

    /// The free disk space below which the kubelet checks for evictions \[bytes\].
    ///
    /// Simplified: a machine has one disk, for images and everything else.
    pub fn disk_kept_free(&self, capacity: u64) -> u64 {
        let percent = u64::from(self.eviction_hard_nodefs.max(self.eviction_hard_imagefs));
        capacity / 100 * percent.min(100)
    }

    /// The part of `capacity` that is allocatable to pods.
    ///
    /// Source: kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources.
    pub fn allocatable(&self, capacity: &ResourceList) -> ResourceList {
        let mut allocatable = capacity.clone();
        let reserved = [
            (well_known_constants::CPU, i128::from(self.reserved_cpu_milli) * 1_000_000),
            (
                well_known_constants::MEMORY,
                (i128::from(self.reserved_memory) + i128::from(self.eviction_hard_memory))
                    * NANOS_PER_UNIT,
            ),
        ];
        for (name, nano) in reserved {
            if let Some(amount) = allocatable.get_mut(&name) {
                amount.nano = (amount.nano - nano).max(0);
            }
        }
        allocatable
    }
}

const NANOS_PER_UNIT: i128 = 1_000_000_000;

/// The properties of a node.
#[derive(Clone, Debug)]
pub struct NodeProperties {
    pub name: Str,
    pub labels: Labels,
    /// The taints that the node registers with.
    pub taints: Vec<Taint>,
    /// CPU, memory, pods and other resources.
    pub capacity: ResourceList,
    pub address: Str,
    /// The node's pod CIDR, such as `10.244.3.0/24`.
    pub pod_cidr: Str,
    pub runtime: Slot,
    /// The container runtime version, such as `containerd://2.1.0`.
    pub runtime_version: Str,
    /// The kubelet version, such as `v1.37.0`.
    pub kubelet_version: Str,
    /// The Node object that was registered before the simulation started, or `None` for a new machine.
    pub known: Option<Arc<Node>>,
    /// Whether the machine runs a kubelet. Machines of a managed control plane do not.
    pub registers: bool,
    /// Devices that drivers offer to pods.
    pub devices: Vec<DriverDevices>,
    /// Whether the node was already running before the run began.
    pub stands: bool,
    /// Whether pod networking requires a network agent to have run on the node.
    pub awaits_agent: bool,
    pub dump: Arc<super::DumpEvidence>,
}

const OS: Str = arcstr::literal!("linux");
const ARCH: Str = arcstr::literal!("amd64");

impl NodeProperties {
    /// A node with the labels that every kubelet sets.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_node_status.go `initialNode`.
    ///
    /// `cpu_milli` (millicores) and `memory` (bytes) are the machine's capacity; `config` gives the pod
    /// limit.
    pub fn new(name: Str, (cpu_milli, memory): (i64, i64), runtime: Slot, config: &Config) -> Self {
        let labels = Labels::default()
            .with(well_known_constants::LABEL_HOSTNAME, name.clone())
            .with("kubernetes.io/os", OS)
            .with("kubernetes.io/arch", ARCH)
            // Also set the deprecated labels, because older manifests still use them in selectors.
            .with("beta.kubernetes.io/os", OS)
            .with("beta.kubernetes.io/arch", ARCH);
        let capacity = ResourceList::from([
            (well_known_constants::CPU, Quantity::from_milli(cpu_milli)),
            (
                well_known_constants::MEMORY,
                Quantity::from_units(memory, quantity::QuantityFormat::BinarySI),
            ),
            (
                well_known_constants::PODS,
                Quantity::from_units(
                    i64::from(config.max_pods),
                    quantity::QuantityFormat::DecimalSI,
                ),
            ),
        ]);
        let (address, pod_cidr) = (Str::new(), Str::new());
        NodeProperties {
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
            dump: Arc::default(),
        }
    }

    /// Sets the region and zone labels.
    #[must_use]
    pub fn in_zone(mut self, region: impl Into<Str>, zone: impl Into<Str>) -> Self {
        self.labels = self
            .labels
            .with(well_known_constants::LABEL_REGION, region)
            .with(well_known_constants::LABEL_ZONE, zone);
        self
    }

    /// Assigns the address and the /24 pod CIDR of node number `index`. CIDRs start at 10.244.0.0 (kubeadm's
    /// usual `--pod-network-cidr`) and wrap from 10.255 to 10.0, so that 5,000 nodes fit.
    #[must_use]
    pub fn numbered(mut self, index: u16) -> Self {
        let [high, low] = index.to_be_bytes();
        let second = 244u8.wrapping_add(high);
        self.address = Str::from(format!("172.{}.{low}.2", 18u8.wrapping_add(high)));
        self.pod_cidr = Str::from(format!("10.{second}.{low}.0/24"));
        self
    }

    /// Copies the properties of a Node that was registered before the run began.
    #[must_use]
    pub fn as_known(mut self, node: Arc<Node>) -> Self {
        let internal = node.status.addresses.iter().find(|address| address.kind == "InternalIP");
        self.address = internal.map_or(self.address, |address| address.address.clone());
        if node.spec.pod_cidr.ends_with(".0/24") {
            self.pod_cidr = node.spec.pod_cidr.clone();
        }
        self.labels = node.metadata.labels.clone();
        self.taints.clone_from(&node.spec.taints);
        self.capacity.clone_from(&node.status.capacity);
        (self.known, self.stands) = (Some(node), true);
        self
    }

    /// The first three octets of the pod addresses, with the dot: `10.244.3.`
    pub fn pod_prefix(&self) -> Str {
        self.pod_cidr.strip_suffix("0/24").map(Str::from).unwrap_or_default()
    }
}

const DEFAULTS_SOURCE: &str = "kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go";
const EVICTION_SOURCE: &str =
    "kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction";
const SHUTDOWN_SOURCE: &str = "kubernetes.io/docs/concepts/cluster-administration/node-shutdown";

/// The settings that a scenario can override.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        rotate_certificates,
        "rotateCertificates",
        "kubernetes/kubernetes:cmd/kubeadm/app/componentconfigs/kubelet.go"
    ),
    setting!(
        Config,
        node_status_update_frequency,
        "nodeStatusUpdateFrequency",
        DEFAULTS_SOURCE,
        "1s"
    ),
    setting!(
        Config,
        node_status_report_frequency,
        "nodeStatusReportFrequency",
        DEFAULTS_SOURCE,
        "1s"
    ),
    setting!(Config, node_lease_duration, "nodeLeaseDurationSeconds", DEFAULTS_SOURCE, "1s"),
    setting!(Config, kube_api_qps, "kubeAPIQPS", DEFAULTS_SOURCE, "0"),
    setting!(Config, kube_api_burst, "kubeAPIBurst", DEFAULTS_SOURCE, "1"),
    setting!(Config, event_qps, "eventRecordQPS", DEFAULTS_SOURCE, "0"),
    setting!(Config, event_burst, "eventBurst", DEFAULTS_SOURCE, "1"),
    setting!(Config, serialize_image_pulls, "serializeImagePulls", DEFAULTS_SOURCE),
    setting!(Config, max_pods, "maxPods", DEFAULTS_SOURCE, "1"),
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
    setting!(Config, eviction_soft_memory, "evictionSoft.memory.available", EVICTION_SOURCE, "0"),
    setting!(
        Config,
        eviction_soft_memory_grace,
        "evictionSoftGracePeriod.memory.available",
        EVICTION_SOURCE,
        "0s"
    ),
    setting!(
        Config,
        eviction_max_pod_grace_period,
        "evictionMaxPodGracePeriod",
        EVICTION_SOURCE,
        "0s"
    ),
    setting!(Config, eviction_hard_nodefs, "evictionHard.nodefs.available", EVICTION_SOURCE, "0"),
    setting!(Config, eviction_hard_imagefs, "evictionHard.imagefs.available", EVICTION_SOURCE, "0"),
    setting!(Config, eviction_hard_inodes, "evictionHard.nodefs.inodesFree", EVICTION_SOURCE, "0"),
    setting!(Config, eviction_hard_pids, "evictionHard.pid.available", EVICTION_SOURCE, "0"),
    setting!(
        Config,
        eviction_pressure_transition_period,
        "evictionPressureTransitionPeriod",
        EVICTION_SOURCE,
        "0s"
    ),
    setting!(Config, shutdown_grace_period, "shutdownGracePeriod", SHUTDOWN_SOURCE, "0s"),
    setting!(
        Config,
        shutdown_grace_period_critical_pods,
        "shutdownGracePeriodCriticalPods",
        SHUTDOWN_SOURCE,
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
    fn settings_round_trip_and_have_unique_names() {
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
    fn reserved_resources_are_not_allocatable() {
        let config = Config { reserved_cpu_milli: 100, ..Config::default() };
        let facts = NodeProperties::new("n1".into(), (4000, 8 << 30), Slot(1), &config).numbered(3);
        let allocatable = config.allocatable(&facts.capacity);
        assert_eq!(allocatable[&well_known_constants::CPU].milli_value(), 3900);
        assert_eq!(allocatable[&well_known_constants::MEMORY].value(), (8 << 30) - (100 << 20));
        assert_eq!(facts.pod_prefix(), "10.244.3.");
    }
}
