//! Pod requests and node resources as integers.
//!
//! CPU is in millicores, memory and ephemeral storage in bytes, and other resources in whole units. Requests
//! are summed once per pod, never in a loop over nodes.

use crate::api::pod::{Container, RestartPolicy};
use crate::api::{PodSpec, Quantity, ResourceList, Str, well_known_constants};

/// The default CPU request used for scoring \[millicores\].
/// Source: kubernetes/kubernetes:pkg/scheduler/util/pod_resources.go `DefaultMilliCPURequest`.
pub const DEFAULT_MILLI_CPU_REQUEST: i64 = 100;

/// The default memory request used for scoring \[bytes\]: 200 MiB.
/// Source: kubernetes/kubernetes:pkg/scheduler/util/pod_resources.go `DefaultMemoryRequest`.
pub const DEFAULT_MEMORY_REQUEST: i64 = 200 * 1024 * 1024;

/// Amounts of resources.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Resources {
    /// CPU \[millicores\].
    pub milli_cpu: i64,
    /// Memory \[bytes\].
    pub memory: i64,
    /// Ephemeral storage \[bytes\].
    pub ephemeral_storage: i64,
    /// Huge pages and extended resources, sorted by name. Usually empty.
    pub scalar: Vec<(Str, i64)>,
}

impl Resources {
    /// Converts a resource list, ignoring resources that the scheduler does not track.
    pub fn of(list: &ResourceList) -> Self {
        let mut amounts = Resources::default();
        for (name, quantity) in list {
            amounts.set(name, quantity);
        }
        amounts
    }

    fn set(&mut self, name: &Str, quantity: &Quantity) {
        match name.as_str() {
            "cpu" => self.milli_cpu = quantity.milli_value(),
            "memory" => self.memory = quantity.value(),
            "ephemeral-storage" => self.ephemeral_storage = quantity.value(),
            other if is_scalar(other) => *self.scalar_mut(name) = quantity.value(),
            _ => {}
        }
    }

    fn scalar_mut(&mut self, name: &Str) -> &mut i64 {
        let index = match self.scalar.binary_search_by(|(other, _)| other.cmp(name)) {
            Ok(index) => index,
            Err(index) => {
                self.scalar.insert(index, (name.clone(), 0));
                index
            }
        };
        &mut self.scalar[index].1
    }

    /// The amount of a scalar resource, if present.
    pub fn scalar(&self, name: &str) -> Option<i64> {
        self.scalar.iter().find(|(other, _)| other == name).map(|(_, amount)| *amount)
    }

    /// The amount of any resource, by name.
    pub fn amount(&self, name: &str) -> i64 {
        match name {
            "cpu" => self.milli_cpu,
            "memory" => self.memory,
            "ephemeral-storage" => self.ephemeral_storage,
            other => self.scalar(other).unwrap_or(0),
        }
    }

    pub fn add(&mut self, other: &Resources) {
        self.milli_cpu += other.milli_cpu;
        self.memory += other.memory;
        self.ephemeral_storage += other.ephemeral_storage;
        for (name, amount) in &other.scalar {
            *self.scalar_mut(name) += amount;
        }
    }

    pub fn subtract(&mut self, other: &Resources) {
        self.milli_cpu -= other.milli_cpu;
        self.memory -= other.memory;
        self.ephemeral_storage -= other.ephemeral_storage;
        for (name, amount) in &other.scalar {
            *self.scalar_mut(name) -= amount;
        }
    }

    /// Raises every amount to at least that of `other`.
    fn raise_to_at_least(&mut self, other: &Resources) {
        self.milli_cpu = self.milli_cpu.max(other.milli_cpu);
        self.memory = self.memory.max(other.memory);
        self.ephemeral_storage = self.ephemeral_storage.max(other.ephemeral_storage);
        for (name, amount) in &other.scalar {
            let current = self.scalar_mut(name);
            *current = (*current).max(*amount);
        }
    }
}

/// A pod's actual requests and its non-zero requests for scoring.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodRequests {
    /// The actual requests, used for filtering.
    pub requested: Resources,
    /// The CPU request for scoring, in millicores. A container without a request counts as 100m.
    pub non_zero_milli_cpu: i64,
    /// The memory request for scoring, in bytes. A container without a request counts as 200 MiB.
    pub non_zero_memory: i64,
}

impl PodRequests {
    /// The requests of a pod.
    ///
    /// Regular containers and sidecars (`restartPolicy: Always`) are summed. Init containers run
    /// sequentially, so only the largest counts, including the sidecars started before it. The overhead is
    /// added. During a resize, pass [`Pod::counted_spec`] as `spec`.
    ///
    /// [`Pod::counted_spec`]: crate::api::Pod::counted_spec
    /// Source: k8s.io/component-helpers/resource `PodRequests`.
    pub fn of(spec: &PodSpec) -> Self {
        let counted = |list: &ResourceList| {
            let mut amounts = Resources::default();
            let get = |name: &Str| list.get(name);
            amounts.milli_cpu = get(&well_known_constants::CPU)
                .map_or(DEFAULT_MILLI_CPU_REQUEST, Quantity::milli_value);
            amounts.memory =
                get(&well_known_constants::MEMORY).map_or(DEFAULT_MEMORY_REQUEST, Quantity::value);
            amounts
        };
        let mut non_zero = total_requests(spec, counted);
        let requested = if spec.states_resources() {
            // Pod-level requests override the container totals.
            let stated = spec.requests();
            let get = |name: &Str| stated.get(name);
            non_zero.milli_cpu =
                get(&well_known_constants::CPU).map_or(non_zero.milli_cpu, Quantity::milli_value);
            non_zero.memory =
                get(&well_known_constants::MEMORY).map_or(non_zero.memory, Quantity::value);
            Resources::of(&stated)
        } else {
            total_requests(spec, Resources::of)
        };
        PodRequests {
            requested,
            non_zero_milli_cpu: non_zero.milli_cpu,
            non_zero_memory: non_zero.memory,
        }
    }

    /// Whether the CPU or memory request is lower than in `before`.
    pub fn takes_less_than(&self, before: &PodRequests) -> bool {
        let (now, before) = (&self.requested, &before.requested);
        now.milli_cpu < before.milli_cpu || now.memory < before.memory
    }
}

fn total_requests(spec: &PodSpec, read: impl Fn(&ResourceList) -> Resources) -> Resources {
    let requests_of = |container: &Container| read(&container.resources.requests);
    let mut running = Resources::default();
    for container in spec.containers.iter() {
        running.add(&requests_of(container));
    }
    let mut sidecars = Resources::default();
    let mut starting = Resources::default();
    for container in spec.init_containers.iter() {
        let mut init = requests_of(container);
        if container.restart_policy == Some(RestartPolicy::Always) {
            running.add(&init);
            sidecars.add(&init);
            starting.raise_to_at_least(&sidecars);
        } else {
            init.add(&sidecars);
            starting.raise_to_at_least(&init);
        }
    }
    running.raise_to_at_least(&starting);
    if !spec.overhead.is_empty() {
        running.add(&Resources::of(&spec.overhead));
    }
    running
}

/// Whether the name is a scalar resource.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/util/utils.go `IsScalarResourceName`.
pub fn is_scalar(name: &str) -> bool {
    is_extended(name)
        || name.starts_with("hugepages-")
        || name.contains("kubernetes.io/")
        || name.starts_with("attachable-volumes-")
}

/// Whether this is an extended resource, with a domain outside `kubernetes.io`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper `IsExtendedResourceName`.
pub fn is_extended(name: &str) -> bool {
    name.contains('/') && !name.contains("kubernetes.io/") && !name.starts_with("requests.")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::pod::ResourceRequirements;

    fn make_container(cpu: i64, restart: Option<RestartPolicy>) -> Container {
        let requests = [(well_known_constants::CPU, Quantity::from_milli(cpu))].into();
        let resources = ResourceRequirements { requests, ..ResourceRequirements::default() };
        Container { resources, restart_policy: restart, ..Container::default() }
    }

    #[test]
    fn request_is_the_peak_of_init_and_running_phases_plus_overhead() {
        let always = Some(RestartPolicy::Always);
        let spec = PodSpec {
            init_containers: [
                make_container(100, always),
                make_container(500, None),
                make_container(50, always),
            ]
            .into(),
            containers: [make_container(200, None)].into(),
            overhead: [(well_known_constants::CPU, Quantity::from_milli(7))].into(),
            ..PodSpec::default()
        };
        // The pod requests 100m + 500m of CPU while the non-sidecar init container runs, and 200m + 100m +
        // 50m afterwards.
        assert_eq!(PodRequests::of(&spec).requested.milli_cpu, 607);
    }

    #[test]
    fn scoring_defaults_missing_requests_but_not_explicit_zeros() {
        let unset = PodSpec { containers: [Container::default()].into(), ..PodSpec::default() };
        let requests = PodRequests::of(&unset);
        assert_eq!(requests.non_zero_milli_cpu, DEFAULT_MILLI_CPU_REQUEST);
        assert_eq!(requests.non_zero_memory, DEFAULT_MEMORY_REQUEST);
        assert_eq!(requests.requested, Resources::default());
        let zero = PodSpec { containers: [make_container(0, None)].into(), ..PodSpec::default() };
        assert_eq!(PodRequests::of(&zero).non_zero_milli_cpu, 0);
    }

    #[test]
    fn resource_names_are_classified_as_scalar_or_extended() {
        for (name, scalar, extended) in [
            ("nvidia.com/gpu", true, true),
            ("hugepages-2Mi", true, false),
            ("kubernetes.io/something", true, false),
            ("subdomain.kubernetes.io/something", true, false),
            ("cpu", false, false),
            ("bananas", false, false),
        ] {
            assert_eq!((is_scalar(name), is_extended(name)), (scalar, extended), "{name}");
        }
    }
}
