//! Computes a process's OOM score adjustment.

use crate::api::pod::RestartPolicy;
use crate::api::pod_status::QosClass;
use crate::api::{Container, Pod, well_known_constants};
use crate::wire::cri::ContainerIndex;

/// What the kernel adds to a process's score for its pod's class, so that the least protected ends
/// first.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/qos/policy.go `GetContainerOOMScoreAdjust`.
pub(super) fn oom_score_adj(pod: &Pod, container: ContainerIndex, memory: u64) -> i64 {
    // Source: pkg/kubelet/types/pod_update.go `IsNodeCriticalPod`.
    if pod.is_critical() && pod.spec.priority_class_name == "system-node-critical" {
        return -997;
    }
    match pod.spec.qos_class() {
        QosClass::Guaranteed => -997,
        QosClass::BestEffort => 1000,
        QosClass::Burstable => {
            let asked = container.of(&pod.spec).map_or(0, |own| counted(pod, own));
            (1000 - permille(asked, memory)).clamp(3, 999)
        }
    }
}

/// The memory that counts as asked for by a container \[bytes\]: a sidecar is protected at least as well
/// as the container that it serves, and what only the pod as a whole asks for is shared equally.
fn counted(pod: &Pod, container: &Container) -> u64 {
    let spec = &pod.spec;
    let own = |it: &Container| {
        it.resources.requests.get(&well_known_constants::MEMORY).map_or(0, |it| it.value())
    };
    let mut asked = own(container);
    let is_init = spec.init_containers.iter().any(|it| it.name == container.name);
    if is_init && container.restart_policy == Some(RestartPolicy::Always) {
        asked = asked.max(spec.containers.iter().map(own).min().unwrap_or(0));
    }
    let count = spec.containers.len() + spec.init_containers.len();
    let share = spec.unshared_memory() / i64::try_from(count.max(1)).unwrap_or(i64::MAX);
    u64::try_from(asked + share).unwrap_or(0)
}

/// Thousandths of a whole.
pub(super) fn permille(part: u64, whole: u64) -> i64 {
    let parts = u128::from(part) * 1000 / u128::from(whole.max(1));
    i64::try_from(parts).unwrap_or(i64::MAX / 2)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object, Resource as _};
    use serde_json::{Value, json};

    fn score(spec: Value, container: u16) -> i64 {
        let object = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("an object");
        oom_score_adj(Pod::of(&object).expect("a pod"), ContainerIndex(container), 1000 << 20)
    }

    fn asks(name: &str, memory: &str) -> Value {
        json!({"name": name, "resources": {"requests": {"memory": memory}}})
    }

    /// Source: kubernetes/kubernetes:pkg/kubelet/qos/policy_test.go.
    #[test]
    fn who_asks_for_more_is_protected_better() {
        assert_eq!(score(json!({"containers": [{"name": "a"}]}), 0), 1000);
        assert_eq!(score(json!({"containers": [asks("a", "100Mi")]}), 0), 900);
        assert_eq!(score(json!({"containers": [asks("a", "1")]}), 0), 999);
        assert_eq!(score(json!({"containers": [asks("a", "5000Mi")]}), 0), 3);
        let all = json!({"cpu": "1", "memory": "100Mi"});
        let whole = json!({"name": "a", "resources": {"requests": all, "limits": all}});
        assert_eq!(score(json!({"containers": [whole]}), 0), -997);
    }

    #[test]
    fn only_what_the_node_cannot_do_without_is_as_safe_as_a_guaranteed_pod() {
        let of = |class: &str| {
            let priority = 2_000_000_000;
            score(
                json!({"containers": [{"name": "a"}], "priority": priority,
                "priorityClassName": class}),
                0,
            )
        };
        assert_eq!(of("system-node-critical"), -997);
        assert_eq!(of("system-cluster-critical"), 1000);
    }

    #[test]
    fn a_sidecar_goes_no_sooner_than_whom_it_serves() {
        let mut sidecar = asks("s", "10Mi");
        let spec = |sidecar: &Value| json!({"initContainers": [sidecar], "containers": [asks("a", "300Mi"), asks("b", "200Mi")]});
        assert_eq!(score(spec(&sidecar), 0), 990, "an init container has only its own");
        sidecar["restartPolicy"] = json!("Always");
        assert_eq!(score(spec(&sidecar), 0), 800);
    }

    #[test]
    fn what_the_pod_asks_for_as_a_whole_is_shared() {
        let spec = json!({"resources": {"requests": {"memory": "500Mi"}},
            "containers": [asks("a", "100Mi"), {"name": "b"}]});
        assert_eq!((score(spec.clone(), 0), score(spec, 1)), (700, 800));
    }
}
