//! Pod network readiness: a network agent pod writes the CNI configuration when it first runs on
//! the node. Until then the node is not ready, and only host-network pods start.
//!
//! Simplified: the agent writes its file as soon as its container runs. In a cluster without an agent, pod
//! networking is always ready.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{runtime.go,kubelet.go} `networkErrors`, `SyncPod`;
//! containernetworking/cni:SPEC.md.

use crate::api::Str;
use crate::client::EventDetails;
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use crate::kubelet::Kubelet;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::PodWorker;

/// The runtime's error while the CNI plugin is not initialized.
pub(crate) const NOT_READY: Str = arcstr::literal!(
    "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady \
     message:Network plugin returns error: cni plugin not initialized"
);

impl WorkerContext {
    pub(crate) fn is_network_ready(&self) -> bool {
        self.network_is_set_up || !self.facts.awaits_agent
    }

    /// Whether a pod must wait for the network. If so, records a warning Event.
    pub(crate) fn warn_if_awaiting_network(&mut self, cx: &mut Cx<'_>, worker: &PodWorker) -> bool {
        let waits = !self.is_network_ready() && !worker.pod.spec.host_network;
        if waits {
            let message = format!("network is not ready: {NOT_READY}");
            self.record_event(cx, &worker.pod, EventDetails::warning("NetworkNotReady", message));
        }
        waits
    }

    /// Marks the network as ready if the started container is the network agent.
    pub(crate) fn set_up_network_if_agent(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &PodWorker,
        index: ContainerIndex,
    ) {
        if self.is_network_ready() {
            return;
        }
        let container = index.of(&worker.pod.spec);
        if container
            .is_some_and(|container| self.config.catalog.program(&container.image).network_agent)
        {
            self.network_is_set_up = true;
            self.network_became_ready = true;
            self.update_node_status_now(cx);
        }
    }
}

impl Kubelet {
    /// Resumes the pods that were waiting for the network.
    pub(crate) fn resync_if_network_ready(&mut self, cx: &mut Cx<'_>) {
        if std::mem::take(&mut self.worker_cx.network_became_ready) {
            let uids: Vec<_> = self.pods.keys().copied().collect();
            uids.into_iter().for_each(|uid| self.with_worker(cx, uid, WorkerContext::sync));
        }
    }
}
