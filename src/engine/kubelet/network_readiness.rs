//! Pod network readiness: a network agent pod writes the CNI configuration when it first runs on
//! the node. Until then the node is not ready, and only host-network pods start.
//!
//! Simplified: the agent has written its file as soon as its container runs. Where a cluster has no
//! agent, its pods have their network all the same.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{runtime.go,kubelet.go} `networkErrors`, `SyncPod`;
//! containernetworking/cni:SPEC.md.

use crate::api::Str;
use crate::client::Told;
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use super::Kubelet;
use super::pod_worker_context::Hub;
use super::pod_worker_state::Worker;

/// What the kubelet hears from the runtime while nobody has set up a network.
pub(super) const NOT_READY: Str = arcstr::literal!(
    "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady \
     message:Network plugin returns error: cni plugin not initialized"
);

impl Hub {
    /// Whether pods with addresses of their own can start here.
    pub(super) fn has_network(&self) -> bool {
        self.network_is_set_up || !self.facts.awaits_agent
    }

    /// Whether a pod must wait for the network; then it is told so.
    pub(super) fn waits_for_network(&mut self, cx: &mut Cx<'_>, worker: &Worker) -> bool {
        let waits = !self.has_network() && !worker.pod.spec.host_network;
        if waits {
            let message = format!("network is not ready: {NOT_READY}");
            self.tell(cx, &worker.pod, Told::warning("NetworkNotReady", message));
        }
        waits
    }

    /// A container runs: if it is the network agent, the node becomes ready.
    pub(super) fn may_set_up_network(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &Worker,
        index: ContainerIndex,
    ) {
        if self.has_network() {
            return;
        }
        let container = index.of(&worker.pod.spec);
        if container.is_some_and(|own| self.config.catalog.program(&own.image).network_agent) {
            self.network_is_set_up = true;
            self.network_came = true;
            self.post_now(cx);
        }
    }
}

impl Kubelet {
    /// Pods that waited for the network go on.
    pub(super) fn look_for_network(&mut self, cx: &mut Cx<'_>) {
        if std::mem::take(&mut self.hub.network_came) {
            let all: Vec<_> = self.pods.keys().copied().collect();
            all.into_iter().for_each(|uid| self.with(cx, uid, Hub::sync));
        }
    }
}
