//! Finds the container that a request names, and connects to the kubelet of its node.

use prova_api::{Kind, ObjectKey, Pod};
use prova_apimachinery::message::Response;
use prova_cluster::ActorRole;
use prova_kernel::ActorState;
use prova_node::runtime::{ContainerRun, Runtime};
use prova_wire::cri::ContainerIndex;
use serde_json::Value;

use crate::etcd_reads::EtcdReader;
use crate::resource_routing::QueryParams;
use crate::{RestContext, api_server_reachability, status_responses};

/// The container selected by the `container` parameter, or the pod's only container.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/pod/strategy.go `validateContainer`.
pub(super) fn select_container<'p>(
    pod: &'p Pod,
    query: &QueryParams,
) -> Result<(ContainerIndex, &'p str), Response> {
    let all = pod.spec.init_containers.iter().chain(pod.spec.containers.iter());
    let names: Vec<&str> = all.map(|container| container.name.as_str()).collect();
    let requested =
        match (query.get("container").unwrap_or_default(), pod.spec.regular_containers()) {
            ("", [only]) => only.name.as_str(),
            ("", _) => {
                return Err(status_responses::bad_request(&format!(
                    "a container name must be specified for pod {}, choose one of: [{}]",
                    pod.metadata.name,
                    names.join(" ")
                )));
            }
            (name, _) => name,
        };
    let found = (0..=u16::MAX).map(ContainerIndex).zip(names).find(|(_, name)| *name == requested);
    found.ok_or_else(|| {
        let pod = &pod.metadata.name;
        status_responses::bad_request(&format!("container {requested} is not valid for pod {pod}"))
    })
}

/// Why the API server cannot connect to a kubelet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KubeletUnreachableReason {
    /// The machine is powered off or removed.
    MachineDown,
    /// The machine is up but its kubelet is not running.
    KubeletDown,
    /// The connection times out because of a network partition or an unresponsive kubelet.
    ///
    /// Simplified: the error is returned immediately, not after the dial timeout.
    TimedOut,
}

/// Returns the container runtime on a pod's node, if the API server can reach that node's kubelet.
pub(super) fn connect_to_kubelet<'a>(
    env: RestContext<'a>,
    pod: &Pod,
) -> Result<&'a Runtime, KubeletUnreachableReason> {
    let (cluster, node) = (env.sim.world(), pod.spec.node_name.as_str());
    let machine =
        cluster.runtime_of(node).filter(|slot| env.sim.state(*slot) != ActorState::Crashed);
    let role = machine.and_then(|slot| cluster.directory().role(slot));
    let (Some(ActorRole::Runtime(number)), Some(runtime)) = (role, cluster.runtime(node)) else {
        return Err(KubeletUnreachableReason::MachineDown);
    };
    let kubelet = cluster.directory().slot(ActorRole::Kubelet(number));
    if env.sim.state(kubelet) == ActorState::Crashed {
        Err(KubeletUnreachableReason::KubeletDown)
    } else if api_server_reachability::is_reachable_from_server(env, kubelet) {
        Ok(runtime)
    } else {
        Err(KubeletUnreachableReason::TimedOut)
    }
}

/// Like [`connect_to_kubelet`], with the errors of the streaming subresources.
pub(super) fn dial_backend<'a>(env: RestContext<'a>, pod: &Pod) -> Result<&'a Runtime, Response> {
    if pod.spec.node_name.is_empty() {
        let message = format!("pod {} does not have a host assigned", pod.metadata.name);
        return Err(status_responses::bad_request(&message));
    }
    let endpoint = kubelet_endpoint(env, pod)?;
    connect_to_kubelet(env, pod).map_err(|reason| {
        backend_error(&format!("error dialing backend: {}", reason.dial_error(&endpoint)))
    })
}

impl KubeletUnreachableReason {
    /// Go's error for the connection to the kubelet at `endpoint`.
    pub(super) fn dial_error(self, endpoint: &str) -> String {
        let reason = match self {
            KubeletUnreachableReason::MachineDown => "connect: no route to host",
            KubeletUnreachableReason::KubeletDown => "connect: connection refused",
            KubeletUnreachableReason::TimedOut => "i/o timeout",
        };
        format!("dial tcp {endpoint}: {reason}")
    }
}

/// Returns the address and port of the kubelet on the pod's node.
///
/// Errors: 404 when the Node is deleted.
pub(super) fn kubelet_endpoint(env: RestContext<'_>, pod: &Pod) -> Result<String, Response> {
    let name = pod.spec.node_name.as_str();
    let node = EtcdReader::new(env).get(Kind::Node, &ObjectKey::new("", name));
    let node = node.ok_or_else(|| status_responses::not_found("nodes", name))?.to_json();
    let mut addresses = node["status"]["addresses"].as_array().into_iter().flatten();
    let internal = addresses.find(|entry| entry["type"] == "InternalIP");
    Ok(format!("{}:10250", internal.and_then(|entry| entry["address"].as_str()).unwrap_or(name)))
}

/// Builds a 500 response for a failure between the API server and a container.
pub(super) fn backend_error(message: &str) -> Response {
    status_responses::failure(500, "", message, Value::Null)
}

/// Returns the current and previous instances of a container, newest first.
pub(super) fn container_runs<'a>(
    runtime: &'a Runtime,
    pod: &Pod,
    index: ContainerIndex,
) -> Vec<ContainerRun<'a>> {
    runtime.container_runs(pod).into_iter().rev().filter(|run| run.index == index).collect()
}
