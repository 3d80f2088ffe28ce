//! Workload-level CPU load, divided equally among the workload's pods.
//!
//! A cluster dump records the CPU usage of an autoscaled workload, but not the traffic that caused it. The
//! workload's total CPU load stays the same when its pods are removed or replaced.
//!
//! Simplified: the load appears in the metrics only, so it does not slow the scenario's own requests down.

use crate::api::{Kind, ObjectKey, Str};
use crate::wire::metrics_server_messages::TimestampedSample;

/// The maximum length of a `generateName` prefix, and of the generated name.
/// Source: kubernetes/apiserver:pkg/storage/names/generate.go `MaxGeneratedNameLength`.
const MAX_NAME_LENGTHS: (usize, usize) = (58, 63);

#[derive(Clone, Debug)]
pub struct WorkloadLoad {
    pub kind: Kind,
    pub key: ObjectKey,
    pub containers: Vec<ContainerLoad>,
}

/// The load of one container, summed over all pods.
#[derive(Clone, Debug)]
pub struct ContainerLoad {
    pub name: Str,
    /// The total CPU usage in millicores.
    pub total_milli: u64,
    /// The limit per pod, in millicores.
    pub limit_milli: u64,
}

impl WorkloadLoad {
    /// Returns whether a pod belongs to this workload, judging by its name, because a metrics query includes
    /// neither labels nor owners.
    fn matches_pod_name(&self, pod: &str) -> bool {
        let name = self.key.name.as_str();
        if pod.len() == MAX_NAME_LENGTHS.1
            && name.get(..MAX_NAME_LENGTHS.0) == pod.get(..MAX_NAME_LENGTHS.0)
        {
            return true;
        }
        let Some(rest) = pod.strip_prefix(name).and_then(|rest| rest.strip_prefix('-')) else {
            return false;
        };
        // A Deployment's pod names include the template hash before the random suffix.
        let dashes = usize::from(self.kind == Kind::Deployment);
        rest.matches('-').count() == dashes || pod.len() == MAX_NAME_LENGTHS.1
    }
}

/// Adds an equal share of the workload's load to each pod's sample, if the workload is in `loads`.
pub(super) fn distribute_load_across_pods(
    loads: &[WorkloadLoad],
    samples: &mut [TimestampedSample],
) {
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
