//! The scheduler's configuration and its upstream defaults.

use crate::api::{ObjectKey, Str, well_known_constants};
use crate::client::{ClientConfig, LeaderConfig};
use crate::kernel::Span;
use crate::setting;
use crate::wire::setting_definition::{Setting, SettingValue, read};

use super::framework::{PluginId, Profile, ScorePluginWeights};
use super::plugins::inter_pod_affinity::InterPodAffinity;
use super::plugins::node_resources_fit::{NodeResourcesFit, ScoringStrategy};
use super::profiles::Profiles;
use super::queue::{MAX_IN_UNSCHEDULABLE, QueueConfig};
use super::scheduling_cycle::CycleNodeCounts;

/// The scheduler's API user.
pub const USER: Str = arcstr::literal!("system:kube-scheduler");
/// The leader election Lease in `kube-system`.
pub const LEASE: Str = arcstr::literal!("kube-scheduler");
/// The default `spec.schedulerName`, also used as the Event reporter.
pub const NAME: Str = arcstr::literal!("default-scheduler");

/// Configuration of a scheduler.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The scheduler stops searching once it has found this percentage of nodes to be feasible. If 0, the
    /// percentage depends on the cluster size.
    pub percentage_of_nodes_to_score: u32,
    /// The initial pod backoff in seconds. Default: 1.
    pub pod_initial_backoff_seconds: u64,
    /// The maximum pod backoff in seconds. Default: 10.
    pub pod_max_backoff_seconds: u64,
    /// The maximum time that a pod stays in the unschedulable pool. Default: 5 min.
    pub pod_max_in_unschedulable: Span,
    /// Whether pods are popped from the backoff queue when the active queue is empty. Default: true (since
    /// 1.33).
    pub pop_from_backoff: bool,
    /// Whether a DeviceClass can serve extended resources. Default: true (since 1.36).
    pub extended_resources_by_class: bool,
    /// Whether a node must declare the features that a pod requires. Default: true (since 1.36).
    pub node_declared_features: bool,
    /// The API request rate limit, per second. Default: 50.
    pub kube_api_qps: u32,
    /// The burst limit for API calls. Default: 100.
    pub kube_api_burst: u32,
    /// How long candidates wait before replacing an unresponsive leader. Zero disables leader election.
    /// Default: 15 s.
    pub leader_elect_lease_duration: Span,
    /// How long the leader retries renewal before it steps down. Default: 10 s.
    pub leader_elect_renew_deadline: Span,
    /// The interval between election attempts. Default: 2 s.
    pub leader_elect_retry_period: Span,
    /// The scoring strategy of NodeResourcesFit. Default: LeastAllocated.
    pub scoring_strategy: ScoringStrategy,
    /// The score weight of each plugin.
    pub weights: ScorePluginWeights,
    /// The score weight of an existing pod's required affinity term. Default: 1.
    pub hard_pod_affinity_weight: i64,
    /// Additional scheduling profiles. Default: none.
    pub profiles: Profiles,
    /// The virtual duration of a scheduling cycle.
    pub cost: CycleCost,
}

impl Default for Config {
    /// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go,
    /// kubernetes/component-base:config/v1alpha1/defaults.go.
    fn default() -> Self {
        Config {
            percentage_of_nodes_to_score: 0,
            pod_initial_backoff_seconds: 1,
            pod_max_backoff_seconds: 10,
            pod_max_in_unschedulable: MAX_IN_UNSCHEDULABLE,
            pop_from_backoff: true,
            extended_resources_by_class: true,
            node_declared_features: true,
            kube_api_qps: 50,
            kube_api_burst: 100,
            leader_elect_lease_duration: Span::secs(15),
            leader_elect_renew_deadline: Span::secs(10),
            leader_elect_retry_period: Span::secs(2),
            scoring_strategy: ScoringStrategy::LeastAllocated,
            weights: ScorePluginWeights::default(),
            hard_pod_affinity_weight: 1,
            profiles: Profiles::default(),
            cost: CycleCost::default(),
        }
    }
}

/// How much virtual time a scheduling cycle takes.
///
/// Simplified: real cycle time depends on the CPU. These values are fitted to the scheduler_perf thresholds
/// at 5,000 nodes. Filtering and scoring 500 nodes takes 1.3 ms, or 770 pods per second (SchedulingBasic: 680
/// to 810). Scanning all nodes for topology spreading adds 2.5 ms, giving 260 pods per second
/// (TopologySpreading: 160 to 460).
/// Source: kubernetes/kubernetes:test/integration/scheduler_perf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CycleCost {
    /// The fixed cost of every cycle.
    pub base: Span,
    /// The cost per filtered node.
    pub filtered: Span,
    /// The cost per scored node.
    pub scored: Span,
    /// The cost per node scanned for topology spreading.
    pub counted: Span,
}

impl Default for CycleCost {
    fn default() -> Self {
        CycleCost {
            base: Span::micros(300),
            filtered: Span::micros(1),
            scored: Span::micros(1),
            counted: Span::nanos(500),
        }
    }
}

impl CycleCost {
    /// The duration of a cycle that does `work`.
    pub fn of(&self, work: CycleNodeCounts) -> Span {
        let times = |span: Span, count: usize| span.saturating_mul(count as u64);
        self.base
            + times(self.filtered, work.filtered)
            + times(self.scored, work.scored)
            + times(self.counted, work.counted)
    }
}

impl Config {
    /// The API client configuration.
    pub fn client(&self) -> ClientConfig {
        ClientConfig::new(USER).limited_to(self.kube_api_qps, self.kube_api_burst)
    }

    /// Whether leader election is enabled (`--leader-elect`).
    pub const fn is_leader_election_enabled(&self) -> bool {
        self.leader_elect_lease_duration.as_nanos() != 0
    }

    /// The leader election configuration for the candidate `identity`.
    pub fn leader(&self, identity: Str) -> LeaderConfig {
        LeaderConfig {
            lease: ObjectKey { namespace: well_known_constants::NS_KUBE_SYSTEM, name: LEASE },
            identity,
            lease_duration: self.leader_elect_lease_duration,
            renew_deadline: self.leader_elect_renew_deadline,
            retry_period: self.leader_elect_retry_period,
        }
    }

    /// The scheduling queue configuration.
    pub const fn queue(&self) -> QueueConfig {
        QueueConfig {
            initial_backoff: Span::secs(self.pod_initial_backoff_seconds),
            max_backoff: Span::secs(self.pod_max_backoff_seconds),
            max_in_unschedulable: self.pod_max_in_unschedulable,
            pop_from_backoff: self.pop_from_backoff,
        }
    }

    /// The default plugin profile.
    pub fn profile(&self) -> Profile {
        let strategy = self.scoring_strategy.clone();
        Profile {
            node_resources_fit: NodeResourcesFit { strategy, ..NodeResourcesFit::default() },
            inter_pod_affinity: InterPodAffinity {
                hard_pod_affinity_weight: self.hard_pod_affinity_weight,
            },
            weights: self.weights,
            ..Profile::default()
        }
    }
}

impl SettingValue for ScoringStrategy {
    const EXPECTED: &'static str = "LeastAllocated, MostAllocated, or \
        RequestedToCapacityRatio:0=0,100=10 (utilisation=score, rising)";

    fn read(text: &str) -> Option<Self> {
        if let Some(points) = text.strip_prefix("RequestedToCapacityRatio:") {
            let point = |text: &str| {
                let (at, score) = text.split_once('=')?;
                Some((at.parse().ok()?, score.parse().ok()?))
            };
            let shape: Option<Vec<(i64, i64)>> = points.split(',').map(point).collect();
            let strategy = ScoringStrategy::RequestedToCapacityRatio(shape?);
            let checked = NodeResourcesFit { strategy, ..NodeResourcesFit::default() };
            return checked.config_errors().is_empty().then_some(checked.strategy);
        }
        match text {
            "LeastAllocated" => Some(ScoringStrategy::LeastAllocated),
            "MostAllocated" => Some(ScoringStrategy::MostAllocated),
            _ => None,
        }
    }

    fn write(&self) -> String {
        match self {
            ScoringStrategy::LeastAllocated => "LeastAllocated".into(),
            ScoringStrategy::MostAllocated => "MostAllocated".into(),
            ScoringStrategy::RequestedToCapacityRatio(shape) => {
                let points: Vec<String> =
                    shape.iter().map(|(at, score)| format!("{at}={score}")).collect();
                format!("RequestedToCapacityRatio:{}", points.join(","))
            }
        }
    }
}

const WEIGHTS_SOURCE: &str =
    "kubernetes/kubernetes:pkg/scheduler/apis/config/v1/default_plugins.go";

/// The settings that a scenario can override.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        percentage_of_nodes_to_score,
        "percentageOfNodesToScore",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/types.go",
        "0"
    ),
    setting!(
        Config,
        pod_initial_backoff_seconds,
        "podInitialBackoffSeconds",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/types.go",
        "1"
    ),
    setting!(
        Config,
        pod_max_backoff_seconds,
        "podMaxBackoffSeconds",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/types.go",
        "1"
    ),
    setting!(
        Config,
        pod_max_in_unschedulable,
        "pod-max-in-unschedulable-pods-duration",
        "kubernetes/kubernetes:cmd/kube-scheduler/app/options/deprecated.go",
        "1s"
    ),
    setting!(
        Config,
        pop_from_backoff,
        "SchedulerPopFromBackoffQ",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        kube_api_qps,
        "kube-api-qps",
        "kubernetes/kubernetes:cmd/kube-scheduler/app/options/deprecated.go",
        "0"
    ),
    setting!(
        Config,
        kube_api_burst,
        "kube-api-burst",
        "kubernetes/kubernetes:cmd/kube-scheduler/app/options/deprecated.go",
        "1"
    ),
    Setting {
        name: "leader-elect",
        source: "kubernetes/component-base:config/options/leaderelectionconfig.go",
        set: |config, text| {
            if !read::<bool>(text)? {
                config.leader_elect_lease_duration = Span::ZERO;
            } else if !config.is_leader_election_enabled() {
                config.leader_elect_lease_duration = Config::default().leader_elect_lease_duration;
            }
            Ok(())
        },
        get: |config| config.is_leader_election_enabled().write(),
    },
    setting!(
        Config,
        leader_elect_lease_duration,
        "leader-elect-lease-duration",
        "kubernetes/component-base:config/options/leaderelectionconfig.go",
        "1s"
    ),
    setting!(
        Config,
        leader_elect_renew_deadline,
        "leader-elect-renew-deadline",
        "kubernetes/component-base:config/options/leaderelectionconfig.go",
        "100ms"
    ),
    setting!(
        Config,
        leader_elect_retry_period,
        "leader-elect-retry-period",
        "kubernetes/component-base:config/options/leaderelectionconfig.go",
        "100ms"
    ),
    setting!(
        Config,
        scoring_strategy,
        "NodeResourcesFitArgs.scoringStrategy",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/types_pluginargs.go"
    ),
    setting!(
        Config,
        profiles,
        "profiles",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/types.go (there a list in a file)"
    ),
    setting!(
        Config,
        weights[PluginId::TaintToleration],
        "TaintToleration.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(Config, weights[PluginId::NodeAffinity], "NodeAffinity.weight", WEIGHTS_SOURCE, "0"),
    setting!(
        Config,
        weights[PluginId::NodeResourcesFit],
        "NodeResourcesFit.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(
        Config,
        weights[PluginId::PodTopologySpread],
        "PodTopologySpread.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(
        Config,
        weights[PluginId::InterPodAffinity],
        "InterPodAffinity.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(
        Config,
        hard_pod_affinity_weight,
        "InterPodAffinityArgs.hardPodAffinityWeight",
        "kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go",
        "0"
    ),
    setting!(
        Config,
        weights[PluginId::NodeResourcesBalancedAllocation],
        "NodeResourcesBalancedAllocation.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(Config, weights[PluginId::ImageLocality], "ImageLocality.weight", WEIGHTS_SOURCE, "0"),
    setting!(Config, weights[PluginId::VolumeBinding], "VolumeBinding.weight", WEIGHTS_SOURCE, "0"),
    setting!(
        Config,
        weights[PluginId::DynamicResources],
        "DynamicResources.weight",
        WEIGHTS_SOURCE,
        "0"
    ),
    setting!(
        Config,
        node_declared_features,
        "NodeDeclaredFeatures",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        extended_resources_by_class,
        "DRAExtendedResource",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_round_trip() {
        let mut names = Vec::new();
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
            assert!((setting.set)(&mut config, "?").is_err(), "{}", setting.name);
            names.push(setting.name);
        }
        names.sort_unstable();
        let all = names.len();
        names.dedup();
        assert_eq!(names.len(), all, "names are unique");
    }

    #[test]
    fn capacity_ratio_shape_is_parsed_and_validated() {
        let curve = "RequestedToCapacityRatio:0=0,100=10";
        assert_eq!(
            ScoringStrategy::read(curve).map(|strategy| strategy.write()),
            Some(curve.into())
        );
        assert_eq!(ScoringStrategy::read("RequestedToCapacityRatio:100=0,0=10"), None);
        assert_eq!(ScoringStrategy::read("RequestedToCapacityRatio:0=11"), None);
    }

    #[test]
    fn throughput_at_5000_nodes_matches_upstream() {
        let cost = CycleCost::default();
        let basic = CycleNodeCounts { filtered: 500, scored: 500, counted: 0 };
        let per_second = 1_000_000_000 / cost.of(basic).as_nanos();
        assert!((680..=810).contains(&per_second), "{per_second} pods per second");
        let spread = CycleNodeCounts { counted: 5_000, ..basic };
        let per_second = 1_000_000_000 / cost.of(spread).as_nanos();
        assert!((160..=460).contains(&per_second), "{per_second} pods per second");
    }
}
