//! Computes a process's OOM score adjustment.

use crate::api::pod::RestartPolicy;
use crate::api::pod_status::QosClass;
use crate::api::{Container, Pod, well_known_constants};
use crate::wire::cri::ContainerIndex;

/// The OOM score adjustment for a container, based on its pod's QoS class.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/qos/policy.go `GetContainerOOMScoreAdjust`.
pub(crate) fn oom_score_adj(pod: &Pod, container: ContainerIndex, memory: u64) -> i64 {
    // Source: pkg/kubelet/types/pod_update.go `IsNodeCriticalPod`.
    if pod.is_critical() && pod.spec.priority_class_name == "system-node-critical" {
        return -997;
    }
    match pod.spec.qos_class() {
        QosClass::Guaranteed => -997,
        QosClass::BestEffort => 1000,
        QosClass::Burstable => {
            let request =
                container.of(&pod.spec).map_or(0, |spec| effective_memory_request(pod, spec));
            (1000 - permille(request, memory)).clamp(3, 999)
        }
    }
}

/// Returns the memory request in bytes that determines a container's OOM score. A sidecar gets at least the
/// smallest request of the regular containers, and the remaining pod-level request is shared equally.
fn effective_memory_request(pod: &Pod, container: &Container) -> u64 {
    let spec = &pod.spec;
    let request_of = |container: &Container| {
        container
            .resources
            .requests
            .get(&well_known_constants::MEMORY)
            .map_or(0, |amount| amount.value())
    };
    let mut request = request_of(container);
    let is_init = spec.init_containers.iter().any(|init| init.name == container.name);
    if is_init && container.restart_policy == Some(RestartPolicy::Always) {
        request = request.max(spec.containers.iter().map(request_of).min().unwrap_or(0));
    }
    let count = spec.containers.len() + spec.init_containers.len();
    let share = spec.unshared_memory() / i64::try_from(count.max(1)).unwrap_or(i64::MAX);
    u64::try_from(request + share).unwrap_or(0)
}

pub(crate) fn permille(part: u64, total: u64) -> i64 {
    let parts = u128::from(part) * 1000 / u128::from(total.max(1));
    i64::try_from(parts).unwrap_or(i64::MAX / 2)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object, Resource as _};
    use serde_json::{Value, json};

    fn oom_score_for_spec(spec: Value, container: u16) -> i64 {
        let object = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("an object");
        oom_score_adj(Pod::of(&object).expect("a pod"), ContainerIndex(container), 1000 << 20)
    }

    fn container_with_memory_request(name: &str, memory: &str) -> Value {
        json!({"name": name, "resources": {"requests": {"memory": memory}}})
    }

    /// Source: kubernetes/kubernetes:pkg/kubelet/qos/policy_test.go.
    #[test]
    fn larger_memory_request_lowers_the_oom_score() {
        assert_eq!(oom_score_for_spec(json!({"containers": [{"name": "a"}]}), 0), 1000);
        assert_eq!(
            oom_score_for_spec(
                json!({"containers": [container_with_memory_request("a", "100Mi")]}),
                0
            ),
            900
        );
        assert_eq!(
            oom_score_for_spec(json!({"containers": [container_with_memory_request("a", "1")]}), 0),
            999
        );
        assert_eq!(
            oom_score_for_spec(
                json!({"containers": [container_with_memory_request("a", "5000Mi")]}),
                0
            ),
            3
        );
        let all = json!({"cpu": "1", "memory": "100Mi"});
        let guaranteed = json!({"name": "a", "resources": {"requests": all, "limits": all}});
        assert_eq!(oom_score_for_spec(json!({"containers": [guaranteed]}), 0), -997);
    }

    #[test]
    fn node_critical_pod_gets_guaranteed_oom_score_but_cluster_critical_does_not() {
        let score_for = |class: &str| {
            let priority = 2_000_000_000;
            oom_score_for_spec(
                json!({"containers": [{"name": "a"}], "priority": priority,
                "priorityClassName": class}),
                0,
            )
        };
        assert_eq!(score_for("system-node-critical"), -997);
        assert_eq!(score_for("system-cluster-critical"), 1000);
    }

    #[test]
    fn sidecar_scores_no_higher_than_regular_containers() {
        let mut sidecar = container_with_memory_request("s", "10Mi");
        let spec = |sidecar: &Value| json!({"initContainers": [sidecar], "containers": [container_with_memory_request("a", "300Mi"), container_with_memory_request("b", "200Mi")]});
        assert_eq!(
            oom_score_for_spec(spec(&sidecar), 0),
            990,
            "an init container has only its own"
        );
        sidecar["restartPolicy"] = json!("Always");
        assert_eq!(oom_score_for_spec(spec(&sidecar), 0), 800);
    }

    #[test]
    fn pod_level_request_is_shared_among_containers() {
        let spec = json!({"resources": {"requests": {"memory": "500Mi"}},
            "containers": [container_with_memory_request("a", "100Mi"), {"name": "b"}]});
        assert_eq!((oom_score_for_spec(spec.clone(), 0), oom_score_for_spec(spec, 1)), (700, 800));
    }
}
