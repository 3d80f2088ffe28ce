//! Ties the process that writes the node's packet rules to the lifetime of the kube-proxy
//! container.
//!
//! Simplified: the process is a separate actor and can be stopped independently. It also updates the node's
//! network policies, Ingresses and Gateway API routes, so these go stale while it is down, unlike with real
//! agents and controllers.

use crate::api::Pod;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::kernel::{Shared, Span};
use crate::wire::Cx;
use crate::wire::cri::ContainerId;
use crate::wire::kube_proxy_messages::ProxyIn;

use crate::runtime::Runtime;
use crate::runtime::container_process::ContainerProcess;

/// The label keys of kube-proxy pods: the first is used by kubeadm, the second by some clouds.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/proxy/manifests.go,
/// cluster/gce/manifests/kube-proxy.manifest.
const LABELS: [&str; 2] = ["k8s-app", "component"];
const NAME: &str = "kube-proxy";

pub fn is_kube_proxy(pod: &Pod) -> bool {
    let labels = &pod.metadata.labels;
    pod.metadata.namespace == NS_KUBE_SYSTEM
        && LABELS.iter().any(|name| labels.get(name).is_some_and(|value| value == NAME))
}

impl Runtime {
    /// Notifies the proxy actor when its container starts or exits.
    pub(crate) fn notify_proxy(&self, cx: &mut Cx<'_>, id: ContainerId, runs: bool) {
        if !self.is_kube_proxy_container(id) {
            return;
        }
        // Two kube-proxy containers may briefly overlap during an update.
        let mut others = self.containers.iter().filter(|(_, process)| process.is_running());
        if runs || !others.any(|(other, _)| *other != id && self.is_kube_proxy_container(*other)) {
            let wait = if runs { self.config.start_container } else { Span::ZERO };
            cx.hand_over(self.machine.proxy, wait, ProxyIn::Process { runs });
        }
    }

    /// At boot, stops the proxy actor if kube-proxy runs as a pod and its container is not running.
    pub(crate) fn init_proxy_state(&self, cx: &mut Cx<'_>) {
        let runs = |(id, process): (&ContainerId, &Shared<ContainerProcess>)| {
            process.is_running() && self.is_kube_proxy_container(*id)
        };
        if self.machine.proxy_is_pod && !self.containers.iter().any(runs) {
            cx.hand_over(self.machine.proxy, Span::ZERO, ProxyIn::Process { runs: false });
        }
    }

    fn is_kube_proxy_container(&self, id: ContainerId) -> bool {
        let sandbox = self.containers.get(&id).map(|process| process.sandbox);
        let sandbox = sandbox.and_then(|sandbox| self.sandboxes.get(&sandbox));
        sandbox.is_some_and(|sandbox| is_kube_proxy(&sandbox.pod))
    }
}
