//! A node's NetworkPolicy table: pods, namespaces, and the traffic that the policies allow.

use std::sync::Arc;

use crate::api::network_policy::{ConnectionEnd, DestinationPort, PolicyDirection, PolicyRules};
use crate::api::pod::ContainerPort;
use crate::api::{Container, Labels, Namespace, ObjectKey, Pod, PodSpec, Str};
use crate::kernel::{SharedMap, SortedMap};

use super::node_machine_messages::Target;

/// The label of a namespace that says its name.
const NAMESPACE_NAME: Str = arcstr::literal!("kubernetes.io/metadata.name");

/// Whom the rules in a machine's kernel let through.
///
/// Every node has the same ones, apart from when it learned of a change, so the nodes share them.
#[derive(Clone, Debug)]
pub struct Policies {
    rules: SortedMap<ObjectKey, Arc<PolicyRules>>,
    pods: SharedMap<ObjectKey, Arc<Pod>>,
    namespaces: SharedMap<Str, Labels>,
    dns: Arc<Pod>,
}

/// Who opens a connection, as the rules on its way see him.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Caller {
    /// A pod of which nothing is said: it has no labels, and lives where it calls.
    #[default]
    Somebody,
    /// A pod.
    Pod(ObjectKey),
    /// Whoever has this address: a node, its own programs, a client outside.
    Address(Str),
}

/// A policy that did not let a connection through.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Barred {
    /// The policy; where several speak of the pod, the first by name. None of them has a rule for it.
    pub policy: ObjectKey,
    /// Whether it was to leave the pod, or to enter it.
    pub direction: PolicyDirection,
    /// Whether it was the question for a name, to the cluster's DNS.
    pub by_name: bool,
}

impl Default for Policies {
    fn default() -> Self {
        Policies {
            rules: SortedMap::default(),
            pods: SharedMap::default(),
            namespaces: SharedMap::default(),
            dns: Arc::new(dns()),
        }
    }
}

/// A pod of the cluster's DNS, as policies see it.
///
/// Simplified: it counts until a real one is known; of several, the one that changed last counts.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
fn dns() -> Pod {
    let port = |name: &'static str, protocol: &'static str| ContainerPort {
        name: name.into(),
        container_port: 53,
        protocol: protocol.into(),
        ..ContainerPort::default()
    };
    let ports = vec![port("dns", "UDP"), port("dns-tcp", "TCP")];
    let container = Container { ports, ..Container::default() };
    let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
    let mut pod = Pod { spec: spec.into(), ..Pod::default() };
    pod.metadata.namespace = "kube-system".into();
    pod.metadata.labels = Labels::default().with("k8s-app", "kube-dns");
    pod.status.pod_ip = "10.244.0.2".into();
    pod
}

impl Policies {
    /// A policy has these rules from now on, or is gone.
    pub fn set_rules(&mut self, key: &ObjectKey, rules: Option<PolicyRules>) {
        match rules {
            Some(rules) => drop(self.rules.insert(key.clone(), Arc::new(rules))),
            None => drop(self.rules.remove(key)),
        }
    }

    /// A pod is known, or gone.
    pub fn set_pod(&mut self, key: &ObjectKey, pod: Option<&Arc<Pod>>) {
        match pod {
            Some(pod) => {
                let app = pod.metadata.labels.get("k8s-app");
                let is_dns =
                    key.namespace == "kube-system" && app.is_some_and(|own| own == "kube-dns");
                if is_dns && !pod.status.pod_ip.is_empty() {
                    self.dns = pod.clone();
                }
                drop(self.pods.insert(key.clone(), pod.clone()));
            }
            None => drop(self.pods.remove(key)),
        }
    }

    /// A namespace has these labels, or is gone.
    pub fn set_namespace(&mut self, name: &Str, namespace: Option<&Arc<Namespace>>) {
        let labels = namespace.map(|own| own.metadata.labels.with(NAMESPACE_NAME, name.clone()));
        match labels {
            Some(labels) => drop(self.namespaces.insert(name.clone(), labels)),
            None => drop(self.namespaces.remove(name)),
        }
    }

    /// A pod, as the agent knows it.
    #[must_use]
    pub fn pod(&self, key: &ObjectKey) -> Option<&Pod> {
        self.pods.get(key).map(AsRef::as_ref)
    }

    /// The same pod with the labels that it has now; on its own node it is known from the first moment.
    fn newest<'a>(&'a self, pod: &'a Pod) -> &'a Pod {
        self.pod(&pod.metadata.key()).unwrap_or(pod)
    }

    /// The policy that keeps a connection to `target` from leaving the pod `own`.
    #[must_use]
    pub fn bars_leaving(&self, own: &Pod, target: &Target) -> Option<Barred> {
        let own = self.newest(own);
        if own.metadata.key() == target.pod {
            return None;
        }
        let of = self.pod(&target.pod);
        let port = DestinationPort { number: target.port, protocol: &target.protocol, of };
        let to = of.map_or(ConnectionEnd::Address(&target.address), |pod| self.end(pod));
        self.bars(PolicyDirection::Egress, own, (&to, &port))
    }

    /// The policy that keeps a connection of `from` from entering the pod `own`.
    #[must_use]
    pub fn bars_entering(&self, own: &Pod, target: &Target, from: &Caller) -> Option<Barred> {
        let own = self.newest(own);
        let key = own.metadata.key();
        let port =
            DestinationPort { number: target.port, protocol: &target.protocol, of: Some(own) };
        let mut somebody = Pod::default();
        let from = match from {
            Caller::Pod(from) if *from == key => return None,
            Caller::Pod(from) => {
                // Whoever is not known yet has an address that no rule names.
                self.pod(from).map_or(ConnectionEnd::Address(""), |pod| self.end(pod))
            }
            Caller::Address(address) => ConnectionEnd::Address(address),
            Caller::Somebody => {
                somebody.metadata.namespace = key.namespace.clone();
                self.end(&somebody)
            }
        };
        self.bars(PolicyDirection::Ingress, own, (&from, &port))
    }

    /// The policy that keeps a pod from asking the cluster's DNS for a name.
    ///
    /// Simplified: only over UDP, as it is asked first.
    #[must_use]
    pub fn bars_names(&self, own: &Pod) -> Option<Barred> {
        let own = self.newest(own);
        let port = DestinationPort { number: 53, protocol: "UDP", of: Some(&self.dns) };
        let leaves = || self.bars(PolicyDirection::Egress, own, (&self.end(&self.dns), &port));
        let enters = || self.bars(PolicyDirection::Ingress, &self.dns, (&self.end(own), &port));
        leaves().or_else(enters).map(|barred| Barred { by_name: true, ..barred })
    }

    /// A pod on its node's network has no address of its own: it counts as the node.
    fn end<'a>(&'a self, pod: &'a Pod) -> ConnectionEnd<'a> {
        const UNKNOWN: &Labels = &Labels::EMPTY;
        if pod.spec.host_network {
            return ConnectionEnd::Address(&pod.status.host_ip);
        }
        ConnectionEnd::Pod(pod, self.namespaces.get(&pod.metadata.namespace).unwrap_or(UNKNOWN))
    }

    /// The first policy that isolates `own` in a direction, where none lets it talk to `other`.
    fn bars(
        &self,
        direction: PolicyDirection,
        own: &Pod,
        (other, port): (&ConnectionEnd<'_>, &DestinationPort<'_>),
    ) -> Option<Barred> {
        let home = &own.metadata.namespace;
        if own.spec.host_network {
            return None;
        }
        let all = self.rules.from(&ObjectKey::new(home.clone(), ""));
        let near = all.take_while(|(key, _)| key.namespace == *home);
        let mut isolating = None;
        for (key, rules) in
            near.filter(|(_, own_rules)| own_rules.isolates(direction, &own.metadata.labels))
        {
            if rules.lets(direction, other, port) {
                return None;
            }
            isolating = isolating.or(Some(key));
        }
        Some(Barred { policy: isolating?.clone(), direction, by_name: false })
    }
}
