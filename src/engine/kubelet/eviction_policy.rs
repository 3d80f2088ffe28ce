//! The rules of node-pressure eviction, without side effects: thresholds and the ranking of pods.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/eviction/{eviction_manager,helpers}.go.

use std::cmp::Reverse;

use crate::api::quantity::Format;
use crate::api::{Container, PodSpec, Quantity, ResourceList, Str, Uid, well_known_constants};
use crate::kernel::{SimTime, Span, Timer};
use crate::wire::stats_summary::{NodeUse, PodUse, Share};

use super::config::Config;

/// What can run short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource {
    /// What processes hold.
    Memory,
    /// What images, layers, logs and volumes take.
    Disk,
    /// The inodes of that disk.
    Inodes,
    /// Process numbers.
    Pids,
}

impl Resource {
    /// As messages name it.
    pub(super) const fn name(self) -> Str {
        match self {
            Resource::Memory => well_known_constants::MEMORY,
            Resource::Disk => well_known_constants::EPHEMERAL_STORAGE,
            Resource::Inodes => arcstr::literal!("inodes"),
            Resource::Pids => arcstr::literal!("pids"),
        }
    }

    /// What a pod uses of it \[bytes, or a number\].
    fn used(self, by: &PodUse) -> u64 {
        match self {
            Resource::Memory => by.memory(),
            Resource::Disk => by.disk(),
            Resource::Inodes => by.containers.iter().map(|own| own.inodes).sum(),
            Resource::Pids => by.containers.iter().map(|own| own.processes).sum(),
        }
    }
}

/// When something was short.
#[derive(Clone, Copy, Debug, Default)]
struct Shortage {
    since: Option<SimTime>,
    last: Option<SimTime>,
}

impl Shortage {
    fn observe(&mut self, short: bool, now: SimTime) {
        if short {
            self.since.get_or_insert(now);
            self.last = Some(now);
        } else {
            self.since = None;
        }
    }
}

/// What a kubelet remembers of its node's pressure.
#[derive(Clone, Debug, Default)]
pub struct Pressure {
    /// Rings at the next look.
    pub(super) timer: Timer,
    memory: Shortage,
    /// Of room or of inodes: one condition stands for both.
    disk: Shortage,
    pids: Shortage,
    /// Pods that are being evicted, and since when: the next look waits for them.
    pub(super) leaving: Vec<Uid>,
    pub(super) leaving_since: SimTime,
    /// In this look everything that nobody uses was removed already.
    pub(super) cleaned: bool,
    /// The conditions that were told last: memory, disk, process numbers.
    pub(super) told: [bool; 3],
}

/// Something that must be reclaimed now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Demand {
    /// What runs short.
    pub resource: Resource,
    threshold: u64,
    available: u64,
    /// How long a pod may take to end.
    pub(super) grace: Span,
}

/// How long a pod gets that is evicted at a hard threshold.
/// Source: eviction_manager.go `immediateEvictionGracePeriodSeconds`.
pub(super) const IMMEDIATE: Span = Span::secs(1);

impl Pressure {
    /// Takes in what the node has left; gives what must be reclaimed, memory first.
    pub fn observe(&mut self, config: &Config, found: &NodeUse, now: SimTime) -> Option<Demand> {
        let available = found.memory.available();
        let (hard, soft) = (config.eviction_hard_memory, config.eviction_soft_memory);
        self.memory.observe(available < hard.max(soft), now);
        let long = |since: SimTime| now.since(since) >= config.eviction_soft_memory_grace;
        let memory = |threshold, grace| {
            Some(Demand { resource: Resource::Memory, threshold, available, grace })
        };
        let of_memory = if available < hard {
            memory(hard, IMMEDIATE)
        } else if available < soft && self.memory.since.is_some_and(long) {
            memory(soft, config.eviction_max_pod_grace_period)
        } else {
            None
        };
        let below = |resource, share: Share, threshold: u64| {
            let available = share.available();
            (available < threshold).then_some(Demand {
                resource,
                threshold,
                available,
                grace: IMMEDIATE,
            })
        };
        let part = |resource, share: Share, percent: u32| {
            below(resource, share, share.capacity / 100 * u64::from(percent.min(100)))
        };
        let of_disk = below(Resource::Disk, found.disk, config.disk_kept_free(found.disk.capacity))
            .or_else(|| part(Resource::Inodes, found.inodes, config.eviction_hard_inodes));
        let of_pids = part(Resource::Pids, found.processes, config.eviction_hard_pids);
        self.disk.observe(of_disk.is_some(), now);
        self.pids.observe(of_pids.is_some(), now);
        of_memory.or(of_disk).or(of_pids)
    }

    /// Whether the node's condition says that it runs short: for a while after it last did.
    pub(super) fn holds(&self, resource: Resource, config: &Config, now: SimTime) -> bool {
        let last = match resource {
            Resource::Memory => self.memory.last,
            Resource::Disk | Resource::Inodes => self.disk.last,
            Resource::Pids => self.pids.last,
        };
        last.is_some_and(|last| now.since(last) < config.eviction_pressure_transition_period)
    }

    /// When there is something to look at again; none when nothing is short or was lately.
    pub(super) fn next_look(&self, config: &Config, now: SimTime) -> Option<SimTime> {
        let all = [self.memory, self.disk, self.pids];
        if all.iter().any(|own| own.since.is_some()) {
            return Some(now);
        }
        let period = config.eviction_pressure_transition_period;
        let ends = all.into_iter().filter_map(|own| own.last);
        ends.map(|last| last + period).filter(|end| *end > now).min()
    }
}

/// A pod that could be evicted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contender {
    /// The pod.
    pub pod: Uid,
    /// How important it is.
    pub priority: i32,
    /// What it uses \[bytes\]; none: nobody knows.
    pub used: Option<u64>,
    /// What it asked for \[bytes\].
    pub requested: u64,
}

impl Contender {
    /// A pod with its priority, as far as it is known what it uses.
    #[must_use]
    pub fn of(
        resource: Resource,
        (pod, priority): (Uid, i32),
        spec: &PodSpec,
        used: Option<&PodUse>,
    ) -> Self {
        let used = used.map(|own| resource.used(own));
        Contender { pod, priority, used, requested: requested(resource, spec) }
    }
}

/// Who goes first: whoever nobody knows anything of, then whoever uses more than he asked for, then the
/// less important, then whoever is furthest above his request.
///
/// Nobody can ask for inodes or process numbers, so that of them only the last two tell pods apart.
///
/// Source: helpers.go `rankMemoryPressure`, `rankDiskPressureFunc`, `rankPIDPressure`.
pub fn rank(contenders: &mut [Contender]) {
    contenders.sort_by_key(|own| {
        let above = i128::from(own.used.unwrap_or_default()) - i128::from(own.requested);
        (own.used.is_some(), above <= 0, own.priority, Reverse(above), own.pod)
    });
}

fn amount(list: &ResourceList, name: &str) -> u64 {
    list.get(name).map_or(0, |amount| u64::try_from(amount.value()).unwrap_or(0))
}

/// What a pod asks for. What it costs beside its containers counts only if they ask for something.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/resource/helpers.go `GetResourceRequestQuantity`.
fn requested(resource: Resource, spec: &PodSpec) -> u64 {
    if resource == Resource::Disk && spec.states_resources() {
        // What the containers ask for is not looked at then, and no pod can ask for disk as a whole.
        return 0;
    }
    let name = resource.name();
    let (asked, overhead) = (amount(&spec.requests(), &name), amount(&spec.overhead, &name));
    if asked == overhead { 0 } else { asked }
}

fn bytes(amount: u64) -> Quantity {
    Quantity::from_units(i64::try_from(amount).unwrap_or(i64::MAX), Format::BinarySI)
}

/// Why a pod is evicted, as its status and an Event say it.
///
/// Source: helpers.go `evictionMessage`.
pub(super) fn why_evicted(demand: Demand, spec: &PodSpec, used: Option<&PodUse>) -> String {
    let name = demand.resource.name();
    let (threshold, available) = (bytes(demand.threshold), bytes(demand.available));
    let mut message = format!(
        "The node was low on resource: {name}. Threshold quantity: {threshold}, available: {available}. "
    );
    for own in used.iter().flat_map(|own| &own.containers) {
        let Some(container) = own.index.of(spec) else { continue };
        let used = match demand.resource {
            Resource::Memory => own.memory,
            Resource::Disk => own.disk,
            Resource::Inodes | Resource::Pids => continue,
        };
        let request = container.resources.requests.get(&name).copied().unwrap_or_default();
        if used > amount(&container.resources.requests, &name) {
            message.push_str(&format!(
                "Container {} was using {}, request is {request}, has larger consumption of {name}. ",
                container.name,
                bytes(used)
            ));
        }
    }
    message
}

/// Why a pod must go that has written more than it may; none when it has not.
///
/// Source: eviction_manager.go `localStorageEviction`.
pub(super) fn over_limit(spec: &PodSpec, used: &PodUse) -> Option<String> {
    for (name, held) in &used.volumes {
        let volume = spec.volumes.iter().find(|own| own.name == *name)?;
        let limit = volume.empty_dir.as_ref().and_then(|own| own.size_limit);
        if let Some(limit) = limit.filter(|limit| exceeds(*held, *limit)) {
            return Some(format!(
                "Usage of EmptyDir volume \"{name}\" exceeds the limit \"{limit}\". "
            ));
        }
    }
    let limit_of = |own: &Container| {
        own.resources.limits.get(&well_known_constants::EPHEMERAL_STORAGE).copied()
    };
    let limits = spec.containers.iter().filter_map(limit_of);
    let together = limits.reduce(Quantity::plus);
    if let Some(limit) = together.filter(|limit| exceeds(used.disk(), *limit)) {
        return Some(format!(
            "Pod ephemeral local storage usage exceeds the total limit of containers {limit}. "
        ));
    }
    used.containers.iter().find_map(|own| {
        let container = own.index.of(spec)?;
        let limit = limit_of(container).filter(|limit| exceeds(own.disk, *limit))?;
        let name = &container.name;
        Some(format!("Container {name} exceeded its local ephemeral storage limit \"{limit}\". "))
    })
}

fn exceeds(held: u64, limit: Quantity) -> bool {
    let limit = u64::try_from(limit.value()).unwrap_or(0);
    limit > 0 && held > limit
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::cri::ContainerIndex;
    use crate::wire::stats_summary::ContainerUse;

    fn contender(pod: u64, priority: i32, used: u64, requested: u64) -> Contender {
        Contender { pod: Uid::new(pod), priority, used: Some(used), requested }
    }

    #[test]
    fn whoever_uses_more_than_he_asked_for_goes_first() {
        let mut all = [
            contender(1, 0, 100, 200),
            contender(2, 100, 900, 100),
            contender(3, 0, 300, 100),
            contender(4, 0, 500, 200),
            contender(5, -5, 50, 60),
        ];
        rank(&mut all);
        assert_eq!(all.map(|own| own.pod.bits()), [4, 3, 2, 5, 1]);
    }

    fn found(memory_left: u64, disk_left: u64) -> NodeUse {
        let share = |left: u64| Share { capacity: 1000 << 20, used: (1000 << 20) - (left << 20) };
        NodeUse { memory: share(memory_left), disk: share(disk_left), ..NodeUse::default() }
    }

    #[test]
    fn a_soft_threshold_has_patience_and_a_hard_one_has_none() {
        let config = Config {
            eviction_soft_memory: 300 << 20,
            eviction_soft_memory_grace: Span::secs(30),
            eviction_max_pod_grace_period: Span::secs(20),
            ..Config::default()
        };
        let mut pressure = Pressure::default();
        let mut look =
            |left, at| pressure.observe(&config, &found(left, 900), SimTime::from_secs(at));
        assert_eq!(look(200, 0), None);
        assert_eq!(look(200, 29), None);
        assert_eq!(look(200, 30).map(|own| own.grace), Some(Span::secs(20)));
        assert_eq!(look(400, 40), None);
        assert_eq!(look(200, 50), None, "patience begins anew");
        assert_eq!(look(99, 60).map(|own| own.grace), Some(IMMEDIATE));
    }

    #[test]
    fn a_condition_outlasts_the_shortage() {
        let (config, mut pressure) = (Config::default(), Pressure::default());
        let at = SimTime::from_secs;
        assert_eq!(pressure.next_look(&config, at(0)), None);
        let demand = pressure.observe(&config, &found(500, 100), at(10)).expect("the disk is full");
        assert_eq!(demand.resource, Resource::Disk);
        assert_eq!(pressure.observe(&config, &found(500, 500), at(20)), None);
        assert!(pressure.holds(Resource::Disk, &config, at(309)));
        assert_eq!(pressure.next_look(&config, at(20)), Some(at(310)));
        assert!(!pressure.holds(Resource::Disk, &config, at(310)));
        assert!(!pressure.holds(Resource::Memory, &config, at(20)));
    }

    #[test]
    fn inodes_are_always_watched_and_process_numbers_on_request() {
        let short = |config: &Config, inodes: u64, processes: u64| {
            let share = |used| Share { capacity: 1000, used };
            let found =
                NodeUse { inodes: share(inodes), processes: share(processes), ..found(500, 500) };
            Pressure::default()
                .observe(config, &found, SimTime::from_secs(1))
                .map(|own| own.resource)
        };
        let (usual, careful) =
            (Config::default(), Config { eviction_hard_pids: 10, ..Config::default() });
        assert_eq!(short(&usual, 950, 1000), None);
        assert_eq!(short(&usual, 951, 0), Some(Resource::Inodes));
        assert_eq!(
            (short(&careful, 0, 900), short(&careful, 0, 901)),
            (None, Some(Resource::Pids))
        );
    }

    #[test]
    fn what_a_pod_writes_has_three_limits() {
        let spec = serde_json::json!({
            "containers": [
                {"name": "a", "resources": {"limits": {"ephemeral-storage": "100"}}},
                {"name": "b", "resources": {"limits": {"ephemeral-storage": "300"}}},
            ],
            "volumes": [{"name": "tmp", "emptyDir": {"sizeLimit": "50"}}],
        });
        let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
        let why = |a: u64, b: u64, tmp: u64| {
            let own = |index, disk| ContainerUse {
                index: ContainerIndex(index),
                disk,
                ..ContainerUse::default()
            };
            let volumes = vec![("tmp".into(), tmp)];
            let used =
                PodUse { containers: vec![own(0, a), own(1, b)], volumes, ..PodUse::default() };
            over_limit(&spec, &used).unwrap_or_default()
        };
        assert_eq!(why(100, 250, 50), "");
        assert_eq!(why(0, 0, 51), "Usage of EmptyDir volume \"tmp\" exceeds the limit \"50\". ");
        assert!(why(100, 300, 1).starts_with("Pod ephemeral local storage usage"));
        let of_one = "Container a exceeded its local ephemeral storage limit \"100\". ";
        assert_eq!(why(101, 0, 0), of_one);
    }
}
