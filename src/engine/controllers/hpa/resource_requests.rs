//! The pods' resource requests, against which utilization is computed.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/replica_calculator.go
//! `calculateRequests`.

use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::{Container, Pod, Str};
use crate::kernel::OrderedMap;

/// What each pod requests of a resource \[thousandths\]: what its one `container` does, if one is
/// named; else what it states as a whole, or the sum of its lasting containers.
///
/// # Errors
/// When a pod lacks the container, or somebody a request.
pub(super) fn requests(
    pods: &[Arc<Pod>],
    (resource, container): (&Str, Option<&Str>),
) -> Result<OrderedMap<Str, i64>, Str> {
    let of = |pod: &Arc<Pod>| {
        let request = match container {
            None if pod.spec.states_resources() => of_whole(pod, resource),
            _ => of_containers(pod, resource, container),
        };
        request.map(|request| (pod.metadata.name.clone(), request))
    };
    pods.iter().map(of).collect()
}

fn of_whole(pod: &Pod, resource: &Str) -> Result<i64, Str> {
    let request = pod.spec.requests().get(resource).copied();
    let missing =
        || format!("missing pod-level request for {resource} in Pod {}", pod.metadata.name);
    Ok(request.ok_or_else(missing)?.milli_value())
}

fn of_containers(pod: &Pod, resource: &Str, only: Option<&Str>) -> Result<i64, Str> {
    let is_sidecar =
        |container: &&Container| container.restart_policy == Some(RestartPolicy::Always);
    let sidecars = pod.spec.init_containers.iter().filter(is_sidecar);
    let lasting = pod.spec.containers.iter().chain(sidecars);
    let mut counted =
        lasting.filter(|container| only.is_none_or(|name| container.name == *name)).peekable();
    if let Some(name) = only.filter(|_| counted.peek().is_none()) {
        return Err(format!("container {name} not found in Pod {}", pod.metadata.name).into());
    }
    let request = |container: &Container| {
        let request = container.resources.requests.get(resource);
        request.map(|request| request.milli_value()).ok_or_else(|| {
            let (container, pod) = (&container.name, &pod.metadata.name);
            Str::from(format!(
                "missing request for {resource} in container {container} of Pod {pod}"
            ))
        })
    };
    counted.map(request).sum()
}
