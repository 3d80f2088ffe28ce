//! Enforces the NetworkPolicies that the network agent programmed into the kernel: a packet that
//! none of them allows is dropped silently.
//!
//! Both ends look: the machine of the pod that calls at what leaves it, the machine of the pod that is
//! called at what enters. The kubelet's own calls, the probes, come from the node and always arrive.

use crate::api::{ObjectKey, Pod, Str};
use crate::kernel::Slot;
use crate::wire::Cx;
use crate::wire::network_policy_table::{Barred, Caller, Policies};
use crate::wire::node_machine_messages::{Dial, EntryPoint, Rules, Target};
use crate::wire::traffic_client_messages::TrafficIn;

use super::Runtime;
use super::endpoint_selection::Ends;

/// How clients outside are numbered: 198.51.100.0/24 is kept for examples.
/// Source: RFC 5737.
fn outside(source: u32) -> Str {
    format!("198.51.100.{}", source % 254 + 1).into()
}

impl Runtime {
    /// The policy that keeps the pod of this node that calls from asking for a name.
    pub(super) fn bars_name(rules: &Rules, dial: &Dial) -> Option<Barred> {
        let policies = rules.policies()?;
        policies.bars_names(policies.pod(dial.pod.as_ref()?)?)
    }

    /// The policy that keeps the pod of this node that calls from sending to `target`.
    pub(super) fn bars_leaving(rules: &Rules, dial: &Dial, target: &Target) -> Option<Barred> {
        let policies = rules.policies()?;
        policies.bars_leaving(policies.pod(dial.pod.as_ref()?)?, target)
    }

    /// Who calls, as the machine `node` sees it.
    ///
    /// Simplified: it is not defined which address of a client outside a policy sees. Here it is the
    /// client's own on the node that he calls, or with `externalTrafficPolicy: Local`; else that of the
    /// node which passes him on, as with kube-proxy's iptables and Calico.
    pub(super) fn caller(&self, rules: &Rules, dial: &Dial, node: &Str) -> Caller {
        let Some(policies) = rules.policies() else { return Caller::Somebody };
        if let Some(pod) = &dial.pod {
            let is_node = policies.pod(pod).is_some_and(|own| own.spec.host_network);
            let node = || Caller::Address(self.machine.address.clone());
            return if is_node { node() } else { Caller::Pod(pod.clone()) };
        }
        let service = rules.get(&dial.service).map(|own| &own.service);
        match dial.door {
            EntryPoint::Inside => Caller::Address(self.machine.address.clone()),
            EntryPoint::Any if !service.is_some_and(|own| own.is_on_nodes()) => Caller::Somebody,
            EntryPoint::Any | EntryPoint::Outside | EntryPoint::NodePort => {
                let keeps = service.is_some_and(|own| own.keeps_outside_local());
                let stays = keeps || *node == self.machine.node;
                let passed_on = || self.machine.address.clone();
                Caller::Address(if stays { outside(dial.source) } else { passed_on() })
            }
        }
    }

    /// The policy that keeps `from` from a pod of this node.
    pub(super) fn bars_entering(
        &self,
        pod: &Pod,
        target: &Target,
        from: &Caller,
    ) -> Option<Barred> {
        let policies = self.rules.policies()?;
        let is_from_here = matches!(from, Caller::Address(own) if *own == self.machine.address);
        // The node of a pod always reaches it.
        if is_from_here { None } else { policies.bars_entering(pod, target, from) }
    }

    /// Whether a pod of this node reaches `target`.
    pub(super) fn lets(&self, pod: &Pod, target: &Target) -> bool {
        self.rules.policies().is_none_or(|policies| bars_way(policies, pod, target).is_none())
    }

    /// The policy that keeps a pod of this node from every pod of a Service, or from asking for its name.
    pub(super) fn bars_service(
        &self,
        pod: &Pod,
        (service, port): (&ObjectKey, i32),
    ) -> Option<Barred> {
        let policies = self.rules.policies()?;
        if let Some(barred) = policies.bars_names(pod) {
            return Some(barred);
        }
        let mut first = None;
        for target in Ends::of(self.rules.get(service)?, port).targets() {
            let barred = bars_way(policies, pod, &target)?;
            first = first.or(Some(barred));
        }
        first
    }

    /// A client's packets are dropped.
    pub(super) fn drops(cx: &mut Cx<'_>, (client, request): (Slot, u64), by: Barred) {
        cx.send(client, TrafficIn::Barred { request, by: Box::new(by) });
    }
}

/// The policy at either end that keeps a pod from `target`.
fn bars_way(policies: &Policies, pod: &Pod, target: &Target) -> Option<Barred> {
    let enters = || {
        let from = Caller::Pod(pod.metadata.key());
        policies.bars_entering(policies.pod(&target.pod)?, target, &from)
    };
    policies.bars_leaving(pod, target).or_else(enters)
}
