//! Ties the process that writes the node's packet rules to the lifetime of the kube-proxy
//! container.
//!
//! Simplified: the process is an actor of its own, so it can also be stopped by itself. It keeps the
//! node's network policies, Ingresses and routes of the Gateway API up to date, too: while it is gone they
//! grow stale, where real agents and controllers watch by themselves.

use crate::api::Pod;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::kernel::{Shared, Span};
use crate::wire::Cx;
use crate::wire::cri::ContainerId;
use crate::wire::kube_proxy_messages::ProxyIn;

use super::Runtime;
use super::container_process::Process;

/// The labels that its pods have: kubeadm's manifest has the first, those of some clouds the second.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/proxy/manifests.go,
/// cluster/gce/manifests/kube-proxy.manifest.
const LABELS: [&str; 2] = ["k8s-app", "component"];
const NAME: &str = "kube-proxy";

/// Whether a pod is a node's kube-proxy.
#[must_use]
pub fn is_kube_proxy(pod: &Pod) -> bool {
    let labels = &pod.metadata.labels;
    pod.metadata.namespace == NS_KUBE_SYSTEM
        && LABELS.iter().any(|name| labels.get(name).is_some_and(|own| own == NAME))
}

impl Runtime {
    /// Tells the node's proxy that its container has started or ended, if this is its container.
    pub(super) fn tell_proxy(&self, cx: &mut Cx<'_>, id: ContainerId, runs: bool) {
        if !self.has_kube_proxy(id) {
            return;
        }
        // While an update replaces its pod, two of them may run for a moment.
        let mut others = self.containers.iter().filter(|(_, process)| process.is_running());
        if runs || !others.any(|(other, _)| *other != id && self.has_kube_proxy(*other)) {
            let wait = if runs { self.config.start_container } else { Span::ZERO };
            cx.hand_over(self.machine.proxy, wait, ProxyIn::Process { runs });
        }
    }

    /// A life of the machine begins. Where kube-proxy is a pod, it is at work only if its container is.
    pub(super) fn begin_proxy(&self, cx: &mut Cx<'_>) {
        let runs = |(id, process): (&ContainerId, &Shared<Process>)| {
            process.is_running() && self.has_kube_proxy(*id)
        };
        if self.machine.proxy_is_pod && !self.containers.iter().any(runs) {
            cx.hand_over(self.machine.proxy, Span::ZERO, ProxyIn::Process { runs: false });
        }
    }

    fn has_kube_proxy(&self, id: ContainerId) -> bool {
        let sandbox = self.containers.get(&id).map(|process| process.sandbox);
        let sandbox = sandbox.and_then(|sandbox| self.sandboxes.get(&sandbox));
        sandbox.is_some_and(|own| is_kube_proxy(&own.pod))
    }
}
