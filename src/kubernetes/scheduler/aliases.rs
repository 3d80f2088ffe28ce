//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod scheduler {
    pub use crate::cluster_events as events;
    pub use crate::cluster_snapshot as snapshot;
    pub use crate::default_spread_selectors as selectors;
    pub use crate::fit_error as verdict;
    pub use crate::image_index as images;
    pub use crate::lazy_watch_cache as followed;
    pub use crate::nominator as nominated;
    pub use crate::resource_amounts as resource;
    pub use crate::scheduling_cycle as cycle;
    pub use crate::spread_count_index as spread_index;
    pub use crate::topology_interning as topology;
    pub use crate::volume_binder as claims;
    pub use crate::zone_round_robin as node_order;
}

pub(crate) mod scheduler_plugins {
    pub use crate::plugins::resource_scoring_inputs as resource_score;
}

pub(crate) mod scheduler_cluster_events {
    pub use crate::cluster_events::blocking_taints as forbidding;
    pub use crate::cluster_events::node_labels as labels_of;
}

pub(crate) mod scheduler_default_spread_selectors {
    pub use crate::default_spread_selectors::SpreadSelectors as Selectors;
}

pub(crate) mod scheduler_devices {
    pub use crate::devices::{DeviceCache as Devices, DeviceRequirements as Wishes};
}

pub(crate) mod scheduler_fit_error {
    pub use crate::fit_error::{
        FilterReason as Reason, FilterRejection as Rejection, InsufficientResources as Shortage,
    };
}

pub(crate) mod scheduler_framework {
    pub use crate::framework::{
        ExtensionPoint as Point, PluginScores as Column, prefilter_exclusion_reason as left_out,
    };
    pub use crate::framework::{
        ScorePluginWeights as Weights, normalize_scores as default_normalize,
    };
}

pub(crate) mod scheduler_image_index {
    pub use crate::image_index::ImageIndex as Images;
}

pub(crate) mod scheduler_lazy_watch_cache {
    pub use crate::lazy_watch_cache::LazyWatchCache as Followed;
}

pub(crate) mod scheduler_nominator {
    pub use crate::nominator::Nominator as Nominated;
}

pub(crate) mod scheduler_plugin_list {
    pub use crate::plugin_list::ExtensionPoint as Point;
}

pub(crate) mod scheduler_plugins_image_locality {
    pub use crate::plugins::image_locality::ImageLocalityState as State;
}

pub(crate) mod scheduler_plugins_inter_pod_affinity {
    pub use crate::plugins::inter_pod_affinity::{
        AffinityFilterState as Neighbours, AffinityScoreState as Liking,
        has_required_anti_affinity as keeps_others_away, has_scored_affinity as has_likings,
    };
}

pub(crate) mod scheduler_plugins_node_resources_fit {
    pub use crate::plugins::node_resources_fit::ScoringStrategy as Strategy;
    pub use crate::plugins::node_resources_fit::interpolate_piecewise_linear as broken_linear;
}

pub(crate) mod scheduler_plugins_pod_topology_spread {
    pub use crate::plugins::pod_topology_spread::DomainCounts as Counts;
}

pub(crate) mod scheduler_plugins_resource_scoring_inputs {
    pub use crate::plugins::resource_scoring_inputs::{
        ScoredRequest as Asked, scored_requests as asked,
    };
}

pub(crate) mod scheduler_preemption {
    pub use crate::preemption::VictimPolicy as Rules;
    pub use crate::preemption::{
        PreemptionCandidate as Candidate, compare_by_importance as by_importance,
        target_candidate_count as candidates_to_find,
    };
    pub use crate::preemption::{find_candidates as candidates, select_best_candidate as best};
}

pub(crate) mod scheduler_queue {
    pub use crate::queue::SchedulingQueue as Queue;
}

pub(crate) mod scheduler_scheduling_cycle {
    pub use crate::scheduling_cycle::{CycleNodeCounts as Work, ScheduleResult as Outcome};
    pub use crate::scheduling_cycle::{
        SchedulingAlgorithm as Algorithm, target_feasible_node_count as nodes_to_find,
    };
}

pub(crate) mod scheduler_topology_interning {
    pub use crate::topology_interning::TopologyIndex as Topology;
    pub use crate::topology_interning::{TopologyKeyId as KeyId, TopologyValueId as ValueId};
}

pub(crate) mod scheduler_volume_binder {
    pub use crate::volume_binder::{
        DelayedClaim as Waiting, PodClaimError as Obstacle, StorageCache as Claims,
        VolumeChoice as Choice, VolumeRequirements as Wishes, claim_names as claimed,
    };
}

pub(crate) mod scheduler_spread_count_index {
    pub use crate::spread_count_index::{PodClassId as ClassId, SelectorGroupId as GroupId};
}
