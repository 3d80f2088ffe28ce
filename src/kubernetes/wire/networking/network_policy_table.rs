//! A node's NetworkPolicy table: pods, namespaces, and the traffic that the policies allow.

use std::sync::Arc;

use crate::kernel::{SharedMap, SortedMap};
use prova_api::network_policy::{ConnectionEnd, DestinationPort, PolicyDirection, PolicyRules};
use prova_api::pod::ContainerPort;
use prova_api::{Container, Labels, Namespace, ObjectKey, Pod, PodSpec, Str};

use crate::node_machine_messages::TargetEndpoint;

const NAMESPACE_NAME_LABEL: Str = arcstr::literal!("kubernetes.io/metadata.name");

/// The NetworkPolicy state that a node enforces.
///
/// Nodes share this state, because the only difference between them is when they observe a change.
#[derive(Clone, Debug)]
pub struct NetworkPolicyTable {
    rules: SortedMap<ObjectKey, Arc<PolicyRules>>,
    pods: SharedMap<ObjectKey, Arc<Pod>>,
    namespaces: SharedMap<Str, Labels>,
    dns: Arc<Pod>,
}

/// The source of a connection, for NetworkPolicy matching.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ConnectionSource {
    /// An unspecified pod without labels, in the target's namespace.
    #[default]
    Somebody,
    Pod(ObjectKey),
    /// A non-pod IP address: a node, a host process or an external client.
    Address(Str),
}

/// A NetworkPolicy that blocked a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyDenial {
    /// The first policy, in name order, that selects the pod. None of the policies that select the pod allows
    /// the connection.
    pub policy: ObjectKey,
    pub direction: PolicyDirection,
    /// Whether the blocked connection was the DNS lookup.
    pub by_name: bool,
}

impl Default for NetworkPolicyTable {
    fn default() -> Self {
        NetworkPolicyTable {
            rules: SortedMap::default(),
            pods: SharedMap::default(),
            namespaces: SharedMap::default(),
            dns: Arc::new(default_dns_pod()),
        }
    }
}

/// A placeholder cluster DNS pod for policy matching.
///
/// Simplified: used until a real DNS pod is seen; then the most recently updated one is used.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
fn default_dns_pod() -> Pod {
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

impl NetworkPolicyTable {
    /// Sets a policy's rules; `None` removes the policy.
    pub fn set_rules(&mut self, key: &ObjectKey, rules: Option<PolicyRules>) {
        match rules {
            Some(rules) => drop(self.rules.insert(key.clone(), Arc::new(rules))),
            None => drop(self.rules.remove(key)),
        }
    }

    /// Inserts or updates a pod; `None` removes it.
    pub fn set_pod(&mut self, key: &ObjectKey, pod: Option<&Arc<Pod>>) {
        match pod {
            Some(pod) => {
                let app = pod.metadata.labels.get("k8s-app");
                let is_dns =
                    key.namespace == "kube-system" && app.is_some_and(|app| app == "kube-dns");
                if is_dns && !pod.status.pod_ip.is_empty() {
                    self.dns = pod.clone();
                }
                drop(self.pods.insert(key.clone(), pod.clone()));
            }
            None => drop(self.pods.remove(key)),
        }
    }

    /// Updates a namespace's labels; `None` removes the namespace.
    pub fn set_namespace(&mut self, name: &Str, namespace: Option<&Arc<Namespace>>) {
        let labels =
            namespace.map(|ns| ns.metadata.labels.with(NAMESPACE_NAME_LABEL, name.clone()));
        match labels {
            Some(labels) => drop(self.namespaces.insert(name.clone(), labels)),
            None => drop(self.namespaces.remove(name)),
        }
    }

    pub fn pod(&self, key: &ObjectKey) -> Option<&Pod> {
        self.pods.get(key).map(AsRef::as_ref)
    }

    /// The cached version of `pod`, which has its current labels, or `pod` itself if it is not cached yet.
    fn latest_pod<'a>(&'a self, pod: &'a Pod) -> &'a Pod {
        self.pod(&pod.metadata.key()).unwrap_or(pod)
    }

    /// The policy that blocks egress from `pod` to `target`.
    pub fn bars_leaving(&self, pod: &Pod, target: &TargetEndpoint) -> Option<PolicyDenial> {
        let pod = self.latest_pod(pod);
        if pod.metadata.key() == target.pod {
            return None;
        }
        let target_pod = self.pod(&target.pod);
        let port =
            DestinationPort { number: target.port, protocol: &target.protocol, of: target_pod };
        let to = target_pod
            .map_or(ConnectionEnd::Address(&target.address), |pod| self.peer_for_pod(pod));
        self.blocking_policy(PolicyDirection::Egress, pod, (&to, &port))
    }

    /// Whether NetworkPolicies deny all TCP egress from `pod` to addresses outside the cluster on `port`.
    pub fn denies_all_external_egress(&self, pod: &Pod, port: i32) -> bool {
        let pod = self.latest_pod(pod);
        let port = DestinationPort { number: port, protocol: "TCP", of: None };
        let namespace = &pod.metadata.namespace;
        let all = self.rules.from(&ObjectKey::new(namespace.clone(), ""));
        let mut isolating = all
            .take_while(|(key, _)| key.namespace == *namespace)
            .filter(|(_, rules)| rules.isolates(PolicyDirection::Egress, &pod.metadata.labels))
            .peekable();
        !pod.spec.host_network
            && isolating.peek().is_some()
            && !isolating.any(|(_, rules)| rules.allows_some_external_address(&port))
    }

    /// The policy that blocks ingress into `pod` from `from`.
    pub fn bars_entering(
        &self,
        pod: &Pod,
        target: &TargetEndpoint,
        from: &ConnectionSource,
    ) -> Option<PolicyDenial> {
        let pod = self.latest_pod(pod);
        let key = pod.metadata.key();
        let port =
            DestinationPort { number: target.port, protocol: &target.protocol, of: Some(pod) };
        let mut anonymous = Pod::default();
        let from = match from {
            ConnectionSource::Pod(from) if *from == key => return None,
            ConnectionSource::Pod(from) => {
                // A pod that is not cached yet gets an address that matches no rule.
                self.pod(from).map_or(ConnectionEnd::Address(""), |pod| self.peer_for_pod(pod))
            }
            ConnectionSource::Address(address) => ConnectionEnd::Address(address),
            ConnectionSource::Somebody => {
                anonymous.metadata.namespace = key.namespace.clone();
                self.peer_for_pod(&anonymous)
            }
        };
        self.blocking_policy(PolicyDirection::Ingress, pod, (&from, &port))
    }

    /// The policy that blocks a pod's DNS lookups.
    ///
    /// Simplified: only UDP is checked, since resolvers try it first.
    pub fn bars_names(&self, pod: &Pod) -> Option<PolicyDenial> {
        let pod = self.latest_pod(pod);
        let port = DestinationPort { number: 53, protocol: "UDP", of: Some(&self.dns) };
        let egress = || {
            self.blocking_policy(
                PolicyDirection::Egress,
                pod,
                (&self.peer_for_pod(&self.dns), &port),
            )
        };
        let ingress = || {
            self.blocking_policy(
                PolicyDirection::Ingress,
                &self.dns,
                (&self.peer_for_pod(pod), &port),
            )
        };
        egress().or_else(ingress).map(|denial| PolicyDenial { by_name: true, ..denial })
    }

    /// A `hostNetwork` pod is matched by its node's address.
    fn peer_for_pod<'a>(&'a self, pod: &'a Pod) -> ConnectionEnd<'a> {
        const UNKNOWN: &Labels = &Labels::EMPTY;
        if pod.spec.host_network {
            return ConnectionEnd::Address(&pod.status.host_ip);
        }
        ConnectionEnd::Pod(pod, self.namespaces.get(&pod.metadata.namespace).unwrap_or(UNKNOWN))
    }

    /// The first policy that isolates `pod` in `direction`, unless some policy allows traffic with `other`.
    fn blocking_policy(
        &self,
        direction: PolicyDirection,
        pod: &Pod,
        (other, port): (&ConnectionEnd<'_>, &DestinationPort<'_>),
    ) -> Option<PolicyDenial> {
        let namespace = &pod.metadata.namespace;
        if pod.spec.host_network {
            return None;
        }
        let all = self.rules.from(&ObjectKey::new(namespace.clone(), ""));
        let in_namespace = all.take_while(|(key, _)| key.namespace == *namespace);
        let mut isolating = None;
        for (key, rules) in
            in_namespace.filter(|(_, rules)| rules.isolates(direction, &pod.metadata.labels))
        {
            if rules.lets(direction, other, port) {
                return None;
            }
            isolating = isolating.or(Some(key));
        }
        Some(PolicyDenial { policy: isolating?.clone(), direction, by_name: false })
    }
}
