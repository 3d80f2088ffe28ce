//! The rules of node-pressure eviction, without side effects: thresholds and the ranking of pods.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/eviction/{eviction_manager,helpers}.go.

use std::cmp::Reverse;

use crate::api::quantity::QuantityFormat;
use crate::api::{Container, PodSpec, Quantity, ResourceList, Str, Uid, well_known_constants};
use crate::kernel::{SimTime, Span, StableSort as _, Timer};
use crate::wire::stats_summary::{NodeStats, PodStats, ResourceStats};

use crate::kubelet::config::Config;

/// A resource that can trigger node-pressure eviction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EvictionResource {
    /// Memory used by processes.
    Memory,
    /// Disk space used by images, layers, logs and volumes.
    Disk,
    /// Filesystem inodes.
    Inodes,
    Pids,
}

impl EvictionResource {
    /// The resource name used in messages.
    pub(crate) const fn name(self) -> Str {
        match self {
            EvictionResource::Memory => well_known_constants::MEMORY,
            EvictionResource::Disk => well_known_constants::EPHEMERAL_STORAGE,
            EvictionResource::Inodes => arcstr::literal!("inodes"),
            EvictionResource::Pids => arcstr::literal!("pids"),
        }
    }

    /// Returns a pod's usage of this resource, in bytes or as a count of inodes or PIDs.
    fn pod_usage(self, usage: &PodStats) -> u64 {
        match self {
            EvictionResource::Memory => usage.memory(),
            EvictionResource::Disk => usage.disk(),
            EvictionResource::Inodes => usage.containers.iter().map(|stats| stats.inodes).sum(),
            EvictionResource::Pids => usage.containers.iter().map(|stats| stats.processes).sum(),
        }
    }
}

/// When a resource was first and last observed below its threshold.
#[derive(Clone, Copy, Debug, Default)]
struct PressureHistory {
    since: Option<SimTime>,
    last: Option<SimTime>,
}

impl PressureHistory {
    fn record_observation(&mut self, short: bool, now: SimTime) {
        if short {
            self.since.get_or_insert(now);
            self.last = Some(now);
        } else {
            self.since = None;
        }
    }
}

/// The eviction manager's state.
#[derive(Clone, Debug, Default)]
pub struct EvictionManagerState {
    /// The timer that triggers the next eviction check.
    pub(crate) timer: Timer,
    memory: PressureHistory,
    /// The pressure history for both disk space and inodes, which share the DiskPressure condition.
    disk: PressureHistory,
    pids: PressureHistory,
    /// The pods being evicted. The next check waits for them to terminate.
    pub(crate) evicting: Vec<Uid>,
    pub(crate) evicting_since: SimTime,
    /// Whether unused resources were already garbage-collected in this check.
    pub(crate) cleaned: bool,
    /// The last reported conditions: memory, disk and PID pressure.
    pub(crate) reported: [bool; 3],
}

/// An eviction threshold that has been crossed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CrossedThreshold {
    pub resource: EvictionResource,
    threshold: u64,
    available: u64,
    /// The termination grace period of the evicted pod.
    pub(crate) grace: Span,
}

/// The grace period of an eviction at a hard threshold.
/// Source: eviction_manager.go `immediateEvictionGracePeriodSeconds`.
pub(crate) const IMMEDIATE_GRACE_PERIOD: Span = Span::secs(1);

impl EvictionManagerState {
    /// Records node usage and returns the crossed threshold, if any. Memory takes precedence.
    pub fn observe(
        &mut self,
        config: &Config,
        usage: &NodeStats,
        now: SimTime,
    ) -> Option<CrossedThreshold> {
        let available = usage.memory.available();
        let (hard, soft) = (config.eviction_hard_memory, config.eviction_soft_memory);
        self.memory.record_observation(available < hard.max(soft), now);
        let grace_elapsed = |since: SimTime| now.since(since) >= config.eviction_soft_memory_grace;
        let memory = |threshold, grace| {
            Some(CrossedThreshold {
                resource: EvictionResource::Memory,
                threshold,
                available,
                grace,
            })
        };
        let of_memory = if available < hard {
            memory(hard, IMMEDIATE_GRACE_PERIOD)
        } else if available < soft && self.memory.since.is_some_and(grace_elapsed) {
            memory(soft, config.eviction_max_pod_grace_period)
        } else {
            None
        };
        let below = |resource, share: ResourceStats, threshold: u64| {
            let available = share.available();
            (available < threshold).then_some(CrossedThreshold {
                resource,
                threshold,
                available,
                grace: IMMEDIATE_GRACE_PERIOD,
            })
        };
        let part = |resource, share: ResourceStats, percent: u32| {
            below(resource, share, share.capacity / 100 * u64::from(percent.min(100)))
        };
        let of_disk =
            below(EvictionResource::Disk, usage.disk, config.disk_kept_free(usage.disk.capacity))
                .or_else(|| {
                    part(EvictionResource::Inodes, usage.inodes, config.eviction_hard_inodes)
                });
        let of_pids = part(EvictionResource::Pids, usage.processes, config.eviction_hard_pids);
        self.disk.record_observation(of_disk.is_some(), now);
        self.pids.record_observation(of_pids.is_some(), now);
        of_memory.or(of_disk).or(of_pids)
    }

    /// Whether the pressure condition is true. It stays true for the transition period after the pressure
    /// ends.
    pub(crate) fn is_under_pressure(
        &self,
        resource: EvictionResource,
        config: &Config,
        now: SimTime,
    ) -> bool {
        let last = match resource {
            EvictionResource::Memory => self.memory.last,
            EvictionResource::Disk | EvictionResource::Inodes => self.disk.last,
            EvictionResource::Pids => self.pids.last,
        };
        last.is_some_and(|last| now.since(last) < config.eviction_pressure_transition_period)
    }

    /// For memory, disk and PIDs, the time at which pressure was last observed, if that pressure has since
    /// ended.
    pub(crate) fn past_shortages(&self) -> [Option<SimTime>; 3] {
        [self.memory, self.disk, self.pids]
            .map(|history| history.last.filter(|_| history.since.is_none()))
    }

    /// Returns the time of the next eviction check, or `None` if there is no current or recent pressure.
    pub(crate) fn next_check_at(&self, config: &Config, now: SimTime) -> Option<SimTime> {
        let all = [self.memory, self.disk, self.pids];
        if all.iter().any(|history| history.since.is_some()) {
            return Some(now);
        }
        let period = config.eviction_pressure_transition_period;
        let ends = all.into_iter().filter_map(|history| history.last);
        ends.map(|last| last + period).filter(|end| *end > now).min()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EvictionCandidate {
    pub pod: Uid,
    pub priority: i32,
    /// The pod's usage \[bytes\], if known.
    pub used: Option<u64>,
    /// The pod's request \[bytes\].
    pub requested: u64,
}

impl EvictionCandidate {
    /// Builds a candidate from a pod's priority, requests and usage.
    pub fn of(
        resource: EvictionResource,
        (pod, priority): (Uid, i32),
        spec: &PodSpec,
        used: Option<&PodStats>,
    ) -> Self {
        let used = used.map(|stats| resource.pod_usage(stats));
        EvictionCandidate { pod, priority, used, requested: pod_request(resource, spec) }
    }
}

/// Sorts into eviction order: pods without stats, then pods over their request, then by lowest priority, then
/// by greatest usage above the request.
///
/// Inodes and PIDs cannot be requested, so only the last two criteria apply to them.
///
/// Source: helpers.go `rankMemoryPressure`, `rankDiskPressureFunc`, `rankPIDPressure`.
pub fn sort_by_eviction_order(candidates: &mut [EvictionCandidate]) {
    candidates.stable_sort_by_key(|candidate| {
        let above =
            i128::from(candidate.used.unwrap_or_default()) - i128::from(candidate.requested);
        (candidate.used.is_some(), above <= 0, candidate.priority, Reverse(above), candidate.pod)
    });
}

fn resource_amount(list: &ResourceList, name: &str) -> u64 {
    list.get(name).map_or(0, |amount| u64::try_from(amount.value()).unwrap_or(0))
}

/// A pod's request. The overhead counts only if the containers request something.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/resource/helpers.go `GetResourceRequestQuantity`.
fn pod_request(resource: EvictionResource, spec: &PodSpec) -> u64 {
    if resource == EvictionResource::Disk && spec.states_resources() {
        // Pod-level resources override container requests, and cannot include disk.
        return 0;
    }
    let name = resource.name();
    let (total, overhead) =
        (resource_amount(&spec.requests(), &name), resource_amount(&spec.overhead, &name));
    if total == overhead { 0 } else { total }
}

fn bytes_to_quantity(amount: u64) -> Quantity {
    Quantity::from_units(i64::try_from(amount).unwrap_or(i64::MAX), QuantityFormat::BinarySI)
}

/// The message for an evicted pod's status and Event.
///
/// Source: helpers.go `evictionMessage`.
pub(crate) fn eviction_message(
    crossed: CrossedThreshold,
    spec: &PodSpec,
    used: Option<&PodStats>,
) -> String {
    let name = crossed.resource.name();
    let (threshold, available) =
        (bytes_to_quantity(crossed.threshold), bytes_to_quantity(crossed.available));
    let mut message = format!(
        "The node was low on resource: {name}. Threshold quantity: {threshold}, available: {available}. "
    );
    for stats in used.iter().flat_map(|stats| &stats.containers) {
        let Some(container) = stats.index.of(spec) else { continue };
        let used = match crossed.resource {
            EvictionResource::Memory => stats.memory,
            EvictionResource::Disk => stats.disk,
            EvictionResource::Inodes | EvictionResource::Pids => continue,
        };
        let request = container.resources.requests.get(&name).copied().unwrap_or_default();
        if used > resource_amount(&container.resources.requests, &name) {
            message.push_str(&format!(
                "Container {} was using {}, request is {request}, has larger consumption of {name}. ",
                container.name,
                bytes_to_quantity(used)
            ));
        }
    }
    message
}

/// The eviction message if the pod exceeds a local storage limit.
///
/// Source: eviction_manager.go `localStorageEviction`.
pub(crate) fn storage_limit_violation(spec: &PodSpec, used: &PodStats) -> Option<String> {
    for (name, size) in &used.volumes {
        let volume = spec.volumes.iter().find(|volume| volume.name == *name)?;
        let limit = volume.empty_dir.as_ref().and_then(|dir| dir.size_limit);
        if let Some(limit) = limit.filter(|limit| exceeds_limit(*size, *limit)) {
            return Some(format!(
                "Usage of EmptyDir volume \"{name}\" exceeds the limit \"{limit}\". "
            ));
        }
    }
    let limit_of = |container: &Container| {
        container.resources.limits.get(&well_known_constants::EPHEMERAL_STORAGE).copied()
    };
    let limits = spec.containers.iter().filter_map(limit_of);
    let total = limits.reduce(Quantity::plus);
    if let Some(limit) = total.filter(|limit| exceeds_limit(used.disk(), *limit)) {
        return Some(format!(
            "Pod ephemeral local storage usage exceeds the total limit of containers {limit}. "
        ));
    }
    used.containers.iter().find_map(|stats| {
        let container = stats.index.of(spec)?;
        let limit = limit_of(container).filter(|limit| exceeds_limit(stats.disk, *limit))?;
        let name = &container.name;
        Some(format!("Container {name} exceeded its local ephemeral storage limit \"{limit}\". "))
    })
}

fn exceeds_limit(size: u64, limit: Quantity) -> bool {
    let limit = u64::try_from(limit.value()).unwrap_or(0);
    limit > 0 && size > limit
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::cri::ContainerIndex;
    use crate::wire::stats_summary::ContainerStats;

    fn make_candidate(pod: u64, priority: i32, used: u64, requested: u64) -> EvictionCandidate {
        EvictionCandidate { pod: Uid::new(pod), priority, used: Some(used), requested }
    }

    #[test]
    fn pods_that_exceed_their_requests_are_evicted_first() {
        let mut all = [
            make_candidate(1, 0, 100, 200),
            make_candidate(2, 100, 900, 100),
            make_candidate(3, 0, 300, 100),
            make_candidate(4, 0, 500, 200),
            make_candidate(5, -5, 50, 60),
        ];
        sort_by_eviction_order(&mut all);
        assert_eq!(all.map(|candidate| candidate.pod.bits()), [4, 3, 2, 5, 1]);
    }

    fn node_usage(memory_left: u64, disk_left: u64) -> NodeStats {
        let share =
            |left: u64| ResourceStats { capacity: 1000 << 20, used: (1000 << 20) - (left << 20) };
        NodeStats { memory: share(memory_left), disk: share(disk_left), ..NodeStats::default() }
    }

    #[test]
    fn only_soft_thresholds_have_a_grace_period() {
        let config = Config {
            eviction_soft_memory: 300 << 20,
            eviction_soft_memory_grace: Span::secs(30),
            eviction_max_pod_grace_period: Span::secs(20),
            ..Config::default()
        };
        let mut pressure = EvictionManagerState::default();
        let mut observe =
            |left, at| pressure.observe(&config, &node_usage(left, 900), SimTime::from_secs(at));
        assert_eq!(observe(200, 0), None);
        assert_eq!(observe(200, 29), None);
        assert_eq!(observe(200, 30).map(|crossed| crossed.grace), Some(Span::secs(20)));
        assert_eq!(observe(400, 40), None);
        assert_eq!(observe(200, 50), None, "the timer restarts");
        assert_eq!(observe(99, 60).map(|crossed| crossed.grace), Some(IMMEDIATE_GRACE_PERIOD));
    }

    #[test]
    fn pressure_condition_persists_for_the_transition_period() {
        let (config, mut pressure) = (Config::default(), EvictionManagerState::default());
        let at = SimTime::from_secs;
        assert_eq!(pressure.next_check_at(&config, at(0)), None);
        let crossed =
            pressure.observe(&config, &node_usage(500, 100), at(10)).expect("the disk is full");
        assert_eq!(crossed.resource, EvictionResource::Disk);
        assert_eq!(pressure.observe(&config, &node_usage(500, 500), at(20)), None);
        assert!(pressure.is_under_pressure(EvictionResource::Disk, &config, at(309)));
        assert_eq!(pressure.next_check_at(&config, at(20)), Some(at(310)));
        assert!(!pressure.is_under_pressure(EvictionResource::Disk, &config, at(310)));
        assert!(!pressure.is_under_pressure(EvictionResource::Memory, &config, at(20)));
    }

    #[test]
    fn inodes_are_monitored_by_default_and_pids_only_if_configured() {
        let short = |config: &Config, inodes: u64, processes: u64| {
            let share = |used| ResourceStats { capacity: 1000, used };
            let usage = NodeStats {
                inodes: share(inodes),
                processes: share(processes),
                ..node_usage(500, 500)
            };
            EvictionManagerState::default()
                .observe(config, &usage, SimTime::from_secs(1))
                .map(|crossed| crossed.resource)
        };
        let (default, with_pids) =
            (Config::default(), Config { eviction_hard_pids: 10, ..Config::default() });
        assert_eq!(short(&default, 950, 1000), None);
        assert_eq!(short(&default, 951, 0), Some(EvictionResource::Inodes));
        assert_eq!(
            (short(&with_pids, 0, 900), short(&with_pids, 0, 901)),
            (None, Some(EvictionResource::Pids))
        );
    }

    #[test]
    fn storage_limits_apply_per_volume_pod_and_container() {
        let spec = serde_json::json!({
            "containers": [
                {"name": "a", "resources": {"limits": {"ephemeral-storage": "100"}}},
                {"name": "b", "resources": {"limits": {"ephemeral-storage": "300"}}},
            ],
            "volumes": [{"name": "tmp", "emptyDir": {"sizeLimit": "50"}}],
        });
        let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
        let violation = |a: u64, b: u64, tmp: u64| {
            let stats = |index, disk| ContainerStats {
                index: ContainerIndex(index),
                disk,
                ..ContainerStats::default()
            };
            let volumes = vec![("tmp".into(), tmp)];
            let used = PodStats {
                containers: vec![stats(0, a), stats(1, b)],
                volumes,
                ..PodStats::default()
            };
            storage_limit_violation(&spec, &used).unwrap_or_default()
        };
        assert_eq!(violation(100, 250, 50), "");
        assert_eq!(
            violation(0, 0, 51),
            "Usage of EmptyDir volume \"tmp\" exceeds the limit \"50\". "
        );
        assert!(violation(100, 300, 1).starts_with("Pod ephemeral local storage usage"));
        let expected = "Container a exceeded its local ephemeral storage limit \"100\". ";
        assert_eq!(violation(101, 0, 0), expected);
    }
}
