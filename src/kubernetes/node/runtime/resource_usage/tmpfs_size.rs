//! The size of a memory-backed emptyDir.

use crate::api::PodSpec;
use crate::api::pod_volumes::EmptyDirVolumeSource;

/// The tmpfs size \[bytes\]: the minimum of the node's memory for pods, the pod's memory limit and the
/// volume's size limit. Writes beyond it fail but cause no eviction.
///
/// Source: kubernetes/kubernetes:pkg/volume/emptydir/empty_dir.go `calculateEmptyDirMemorySize`.
pub(crate) fn tmpfs_size_bytes(volume: &EmptyDirVolumeSource, spec: &PodSpec, machine: u64) -> u64 {
    let bounds = [spec.memory_bound(), volume.size_limit];
    let bounds = bounds.iter().flatten().filter_map(|limit| u64::try_from(limit.value()).ok());
    bounds.filter(|limit| *limit > 0).fold(machine, u64::min)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn tmpfs_size_is_minimum_of_size_limit_pod_limit_and_node_memory() {
        let size_for = |limits: [&str; 2], size_limit: Option<&str>| {
            let container = |memory: &&str| match *memory {
                "" => json!({"name": "a"}),
                memory => json!({"name": "a", "resources": {"limits": {"memory": memory}}}),
            };
            let containers: Vec<_> = limits.iter().map(container).collect();
            let spec = serde_json::from_value(json!({"containers": containers})).expect("a spec");
            let volume = json!({"medium": "Memory", "sizeLimit": size_limit});
            tmpfs_size_bytes(&serde_json::from_value(volume).expect("a volume"), &spec, 1000)
        };
        assert_eq!(size_for(["", ""], None), 1000);
        assert_eq!(size_for(["100", ""], None), 1000, "one container has no bound");
        assert_eq!(size_for(["100", "200"], None), 300);
        assert_eq!(size_for(["100", "200"], Some("50")), 50);
        assert_eq!(size_for(["100", "200"], Some("400")), 300);
        assert_eq!(size_for(["", ""], Some("0")), 1000);
    }
}
