//! Workload-level CPU load, divided equally among the workload's pods.
//!
//! A cluster dump tells how much CPU the pods of an autoscaled workload used, but not which requests caused
//! it. That work remains when pods are removed or replaced.
//!
//! Simplified: the load appears in the metrics only, so it does not slow the scenario's own requests down.

use crate::api::{Kind, ObjectKey, Str};
use crate::wire::metrics_server_messages::TimestampedSample;

/// How much of `generateName` a generated name keeps, and the length of such a name when it was cut.
/// Source: kubernetes/apiserver:pkg/storage/names/generate.go `MaxGeneratedNameLength`.
const TRUNCATED: (usize, usize) = (58, 63);

/// The load of one workload.
#[derive(Clone, Debug)]
pub(crate) struct WorkloadLoad {
    pub(crate) kind: Kind,
    pub(crate) key: ObjectKey,
    pub(crate) containers: Vec<ContainerLoad>,
}

/// The load of one container, summed over all pods.
#[derive(Clone, Debug)]
pub(crate) struct ContainerLoad {
    pub(crate) name: Str,
    /// \[thousandths of a CPU\]
    pub(crate) total_milli: u64,
    /// The limit per pod \[thousandths of a CPU\].
    pub(crate) limit_milli: u64,
}

impl WorkloadLoad {
    /// Whether a pod is named like those of the workload; a query carries neither labels nor owners.
    fn matches_pod_name(&self, pod: &str) -> bool {
        let name = self.key.name.as_str();
        if pod.len() == TRUNCATED.1 && name.get(..TRUNCATED.0) == pod.get(..TRUNCATED.0) {
            return true;
        }
        let Some(rest) = pod.strip_prefix(name).and_then(|rest| rest.strip_prefix('-')) else {
            return false;
        };
        // The pods of a Deployment have the hash of their template before their own suffix.
        let dashes = usize::from(self.kind == Kind::Deployment);
        rest.matches('-').count() == dashes || pod.len() == TRUNCATED.1
    }
}

/// Adds an equal share of the workload's load to each pod's sample, if the workload is in `loads`.
pub(super) fn add_shares(loads: &[WorkloadLoad], samples: &mut [TimestampedSample]) {
    let matches = |load: &&WorkloadLoad| {
        samples.iter().any(|measured| load.matches_pod_name(&measured.sample.pod.name))
    };
    let Some(load) = loads.iter().filter(matches).max_by_key(|load| load.key.name.len()) else {
        return;
    };
    let pods = samples.len() as u64;
    for TimestampedSample { sample, .. } in samples {
        for load in &load.containers {
            let Some(container) =
                sample.containers.iter_mut().find(|container| container.name == load.name)
            else {
                continue;
            };
            let share =
                (load.total_milli / pods).min(load.limit_milli.saturating_sub(container.cpu_milli));
            container.cpu_milli = container.cpu_milli.saturating_add(share);
            sample.cpu_milli = sample.cpu_milli.saturating_add(share);
        }
    }
}
