//! The controller manager's configuration: the real flags with their real defaults.

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::time_zone::UnixSeconds;
use crate::kernel::Span;
use crate::kernel::calendar::{days_since_epoch, format_rfc3339};
use crate::setting;
use crate::wire::setting_definition::{Setting, SettingValue};

use super::{hpa, node_lifecycle, service_lb, volume_binder};

/// The configuration of a controller manager.
///
/// Each field corresponds to the `kube-controller-manager` flag of the same name.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The QPS limit of each controller's client. Default: 20.
    pub kube_api_qps: u32,
    /// The burst limit of each controller's client. Default: 30.
    pub kube_api_burst: u32,
    /// Whether leader election is enabled. Default: true.
    pub leader_elect: bool,
    /// How long the lease stays valid without renewal. Default: 15 s.
    pub leader_elect_lease_duration: Span,
    /// How long a leader tries to renew before it gives up. Default: 10 s.
    pub leader_elect_renew_deadline: Span,
    /// The interval between attempts to acquire or renew the lease. Default: 2 s.
    pub leader_elect_retry_period: Span,
    /// The number of Deployment workers. Default: 5.
    pub concurrent_deployment_syncs: u32,
    /// The number of ReplicaSet workers. Default: 5.
    pub concurrent_replicaset_syncs: u32,
    /// The number of StatefulSet workers. Default: 5.
    pub concurrent_statefulset_syncs: u32,
    /// The number of DaemonSet workers. Default: 2.
    pub concurrent_daemonset_syncs: u32,
    /// The number of Job workers. Default: 5.
    pub concurrent_job_syncs: u32,
    /// The number of CronJob workers. Default: 5.
    pub concurrent_cron_job_syncs: u32,
    /// The number of TTL-after-finished workers. Default: 5.
    pub concurrent_ttl_after_finished_syncs: u32,
    /// The number of ReplicationController workers. Default: 5.
    pub concurrent_rc_syncs: u32,
    /// The wall-clock time at the start of the simulation, used by CronJobs. Default: 2026-01-01T00:00:00Z, a
    /// Thursday.
    ///
    /// Simplified: timestamps in objects are always relative to the default start time, regardless of this
    /// setting.
    pub wall_clock: WallClock,
    /// Feature gate MaxUnavailableStatefulSet: whether StatefulSets honor `maxUnavailable`. Default: true
    /// (since 1.37).
    /// Source: kubernetes/kubernetes:pkg/features/kube_features.go.
    pub max_unavailable_stateful_set: bool,
    /// The API server's `legacy-templates` setting. If true, an equivalent template that is written
    /// differently creates a new revision.
    pub legacy_templates: bool,
    /// The number of ResourceQuota workers. Default: 5.
    pub concurrent_resource_quota_syncs: u32,
    /// The interval between full recalculations of quota usage. Default: 5 min.
    pub resource_quota_sync_period: Span,
    /// The number of garbage collector workers. Default: 20.
    pub concurrent_gc_syncs: u32,
    /// The number of namespace deletion workers. Default: 10.
    pub concurrent_namespace_syncs: u32,
    /// Terminated pods beyond this number are deleted; 0 or less disables this. Default: 12,500.
    pub terminated_pod_gc_threshold: i32,
    /// The number of EndpointSlice workers. Default: 5.
    pub concurrent_service_endpoint_syncs: u32,
    /// The maximum number of endpoints per EndpointSlice. Default: 100.
    pub max_endpoints_per_slice: u32,
    /// How long pod changes are batched before their Service is synced. Default: 0 s.
    pub endpointslice_updates_batch_period: Span,
    /// The validity period of certificates signed by the cluster. Default: one year.
    pub cluster_signing_duration: Span,
    /// The resync period for unbound claims. Default: 15 s.
    pub pvclaimbinder_sync_period: Span,
    /// The flags of the HorizontalPodAutoscaler controller.
    pub hpa: hpa::Config,
    /// The flags of the node lifecycle controller.
    pub node_lifecycle: node_lifecycle::Config,
    /// The cloud provider settings.
    pub cloud: service_lb::CloudConfig,
}

/// The default certificate validity period, longer than any run.
pub const SIGNING_DURATION: Span = Span::hours(8760);

impl Default for Config {
    fn default() -> Self {
        Config {
            kube_api_qps: 20,
            kube_api_burst: 30,
            legacy_templates: false,
            leader_elect: true,
            leader_elect_lease_duration: Span::secs(15),
            leader_elect_renew_deadline: Span::secs(10),
            leader_elect_retry_period: Span::secs(2),
            concurrent_deployment_syncs: 5,
            concurrent_replicaset_syncs: 5,
            concurrent_statefulset_syncs: 5,
            concurrent_daemonset_syncs: 2,
            concurrent_job_syncs: 5,
            concurrent_cron_job_syncs: 5,
            concurrent_ttl_after_finished_syncs: 5,
            concurrent_rc_syncs: 5,
            wall_clock: WallClock(EPOCH_UNIX_SECS.cast_signed()),
            max_unavailable_stateful_set: true,
            concurrent_resource_quota_syncs: 5,
            resource_quota_sync_period: Span::mins(5),
            concurrent_gc_syncs: 20,
            concurrent_namespace_syncs: 10,
            terminated_pod_gc_threshold: 12_500,
            concurrent_service_endpoint_syncs: 5,
            max_endpoints_per_slice: 100,
            endpointslice_updates_batch_period: Span::ZERO,
            cluster_signing_duration: SIGNING_DURATION,
            pvclaimbinder_sync_period: volume_binder::SYNC_PERIOD,
            hpa: hpa::Config::default(),
            node_lifecycle: node_lifecycle::Config::default(),
            cloud: service_lb::CloudConfig::default(),
        }
    }
}

/// A wall-clock time in seconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WallClock(pub UnixSeconds);

impl SettingValue for WallClock {
    const EXPECTED: &'static str = "a date and a time such as 2026-03-29T01:55:00+01:00";

    /// A time without an offset is parsed as UTC. No RFC 3339 parser is used, because stored scenarios may have any
    /// separators.
    fn read(text: &str) -> Option<Self> {
        let number = |range: std::ops::Range<usize>| text.get(range)?.parse::<i64>().ok();
        let (year, month, day) = (number(0..4)?, number(5..7)?, number(8..10)?);
        let days = days_since_epoch(year, month, day)?;
        let (hour, minute) = (number(11..13)?, number(14..16)?);
        let has_seconds = text.get(16..17) == Some(":");
        let second = if has_seconds { number(17..19)? } else { 0 };
        let rest = text.get(if has_seconds { 19.. } else { 16.. })?;
        let offset = match rest.get(0..1) {
            None | Some("Z") if rest.len() <= 1 => 0,
            Some(sign @ ("+" | "-")) => {
                let part = |range: std::ops::Range<usize>| rest.get(range)?.parse::<i64>().ok();
                let seconds = part(1..3)? * 3600 + part(4..6)? * 60;
                if sign == "-" { -seconds } else { seconds }
            }
            _ => return None,
        };
        let valid = hour < 24 && minute < 60 && second < 60;
        valid.then_some(WallClock(days * 86_400 + hour * 3600 + minute * 60 + second - offset))
    }

    fn write(&self) -> String {
        format_rfc3339(self.0, "", 0)
    }
}

/// The upstream file that defines the defaults of the common flags.
const COMMON_SOURCE: &str = "kubernetes/kubernetes:pkg/controller/apis/config/v1alpha1/defaults.go";
const ELECTION_SOURCE: &str = "kubernetes/component-base:config/v1alpha1/defaults.go";

const NODES_SOURCE: &str =
    "kubernetes/kubernetes:pkg/controller/nodelifecycle/config/v1alpha1/defaults.go";
const RATES_SOURCE: &str =
    "kubernetes/kubernetes:cmd/kube-controller-manager/app/options/nodelifecyclecontroller.go";

const QUOTA_SOURCE: &str =
    "kubernetes/kubernetes:pkg/controller/resourcequota/config/v1alpha1/defaults.go";

const SLICES_SOURCE: &str =
    "kubernetes/kubernetes:pkg/controller/endpointslice/config/v1alpha1/defaults.go";

const HPA_SOURCE: &str =
    "kubernetes/kubernetes:pkg/controller/podautoscaler/config/v1alpha1/defaults.go";

/// The controller manager's settings, identified by their flag names.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(Config, kube_api_qps, "kube-api-qps", COMMON_SOURCE, "0"),
    setting!(Config, kube_api_burst, "kube-api-burst", COMMON_SOURCE, "1"),
    setting!(Config, leader_elect, "leader-elect", ELECTION_SOURCE),
    setting!(
        Config,
        leader_elect_lease_duration,
        "leader-elect-lease-duration",
        ELECTION_SOURCE,
        "1s"
    ),
    setting!(
        Config,
        leader_elect_renew_deadline,
        "leader-elect-renew-deadline",
        ELECTION_SOURCE,
        "100ms"
    ),
    setting!(
        Config,
        leader_elect_retry_period,
        "leader-elect-retry-period",
        ELECTION_SOURCE,
        "100ms"
    ),
    setting!(
        Config,
        cluster_signing_duration,
        "cluster-signing-duration",
        "kubernetes/kubernetes:pkg/controller/certificates/signer/config/v1alpha1/defaults.go",
        "1m"
    ),
    setting!(
        Config,
        concurrent_deployment_syncs,
        "concurrent-deployment-syncs",
        "kubernetes/kubernetes:pkg/controller/deployment/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_replicaset_syncs,
        "concurrent-replicaset-syncs",
        "kubernetes/kubernetes:pkg/controller/replicaset/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_statefulset_syncs,
        "concurrent-statefulset-syncs",
        "kubernetes/kubernetes:pkg/controller/statefulset/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_daemonset_syncs,
        "concurrent-daemonset-syncs",
        "kubernetes/kubernetes:pkg/controller/daemon/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_job_syncs,
        "concurrent-job-syncs",
        "kubernetes/kubernetes:pkg/controller/job/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_cron_job_syncs,
        "concurrent-cron-job-syncs",
        "kubernetes/kubernetes:pkg/controller/cronjob/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_ttl_after_finished_syncs,
        "concurrent-ttl-after-finished-syncs",
        "kubernetes/kubernetes:pkg/controller/ttlafterfinished/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_rc_syncs,
        "concurrent-rc-syncs",
        "kubernetes/kubernetes:pkg/controller/replication/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_resource_quota_syncs,
        "concurrent-resource-quota-syncs",
        QUOTA_SOURCE,
        "1"
    ),
    setting!(Config, resource_quota_sync_period, "resource-quota-sync-period", QUOTA_SOURCE, "1s"),
    setting!(
        Config,
        concurrent_gc_syncs,
        "concurrent-gc-syncs",
        "kubernetes/kubernetes:pkg/controller/garbagecollector/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        concurrent_namespace_syncs,
        "concurrent-namespace-syncs",
        "kubernetes/kubernetes:pkg/controller/namespace/config/v1alpha1/defaults.go",
        "1"
    ),
    setting!(
        Config,
        terminated_pod_gc_threshold,
        "terminated-pod-gc-threshold",
        "kubernetes/kubernetes:pkg/controller/podgc/config/v1alpha1/defaults.go",
        "0"
    ),
    setting!(
        Config,
        concurrent_service_endpoint_syncs,
        "concurrent-service-endpoint-syncs",
        SLICES_SOURCE,
        "1"
    ),
    setting!(Config, max_endpoints_per_slice, "max-endpoints-per-slice", SLICES_SOURCE, "1"),
    setting!(
        Config,
        endpointslice_updates_batch_period,
        "endpointslice-updates-batch-period",
        SLICES_SOURCE,
        "0s"
    ),
    setting!(
        Config,
        max_unavailable_stateful_set,
        "MaxUnavailableStatefulSet",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        pvclaimbinder_sync_period,
        "pvclaimbinder-sync-period",
        "kubernetes/kubernetes:pkg/controller/volume/persistentvolume/config/v1alpha1/defaults.go",
        "1s"
    ),
    setting!(Config, wall_clock, "wall-clock", "no flag: the clock of the machine"),
    setting!(Config, hpa.sync_period, "horizontal-pod-autoscaler-sync-period", HPA_SOURCE, "1s"),
    setting!(Config, hpa.tolerance, "horizontal-pod-autoscaler-tolerance", HPA_SOURCE, "0"),
    setting!(
        Config,
        hpa.downscale_stabilization,
        "horizontal-pod-autoscaler-downscale-stabilization",
        HPA_SOURCE,
        "0s"
    ),
    setting!(
        Config,
        hpa.cpu_initialization_period,
        "horizontal-pod-autoscaler-cpu-initialization-period",
        HPA_SOURCE,
        "0s"
    ),
    setting!(
        Config,
        hpa.initial_readiness_delay,
        "horizontal-pod-autoscaler-initial-readiness-delay",
        HPA_SOURCE,
        "0s"
    ),
    setting!(
        Config,
        hpa.concurrent_syncs,
        "concurrent-horizontal-pod-autoscaler-syncs",
        HPA_SOURCE,
        "1"
    ),
    setting!(Config, node_lifecycle.monitor_period, "node-monitor-period", COMMON_SOURCE, "100ms"),
    setting!(
        Config,
        node_lifecycle.monitor_grace_period,
        "node-monitor-grace-period",
        NODES_SOURCE,
        "1s"
    ),
    setting!(
        Config,
        node_lifecycle.startup_grace_period,
        "node-startup-grace-period",
        NODES_SOURCE,
        "1s"
    ),
    setting!(Config, node_lifecycle.eviction_rate, "node-eviction-rate", RATES_SOURCE, "0"),
    setting!(
        Config,
        node_lifecycle.secondary_eviction_rate,
        "secondary-node-eviction-rate",
        RATES_SOURCE,
        "0"
    ),
    setting!(
        Config,
        node_lifecycle.unhealthy_zone_threshold,
        "unhealthy-zone-threshold",
        RATES_SOURCE,
        "0"
    ),
    setting!(
        Config,
        node_lifecycle.large_cluster_size_threshold,
        "large-cluster-size-threshold",
        RATES_SOURCE,
        "0"
    ),
    setting!(
        Config,
        cloud.is_there,
        "cloud-provider",
        "kubernetes/cloud-provider:options/kubecloudshared.go; here yes or no"
    ),
    setting!(Config, cloud.balancer_takes, "cloud-balancer-takes", "Prova: clouds differ", "0s"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wall_clock_parses_the_utc_offset() {
        let read = |text| WallClock::read(text).map(|clock| clock.write());
        assert_eq!(read("2026-03-29 01:55").as_deref(), Some("2026-03-29T01:55:00Z"));
        assert_eq!(read("2026-03-29T01:55:30+03:00").as_deref(), Some("2026-03-28T22:55:30Z"));
        for bad in
            ["tonight", "2026-02-30T01:55:00Z", "2026-03-29T25:00:00Z", "2026-03-29T01:55:00CET"]
        {
            assert_eq!(read(bad), None, "{bad}");
        }
        assert_eq!(Config::default().wall_clock.write(), "2026-01-01T00:00:00Z");
    }
}
