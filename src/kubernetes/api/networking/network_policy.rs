//! NetworkPolicy rules: evaluates which connections a policy allows.
//!
//! Source: kubernetes/api:networking/v1/types.go, `NetworkPolicySpec` and below;
//! kubernetes/website:content/en/docs/concepts/services-networking/network-policies.md.

use core::net::IpAddr;

use serde::Deserialize;

use crate::api::{IntOrString, LabelSelector, Labels, Pod, Str, Unstructured, json_deserializer};

/// The rules of one NetworkPolicy.
#[derive(Clone, Debug)]
pub struct PolicyRules {
    namespace: Str,
    pods: LabelSelector,
    /// The ingress rules. A rule list is `None` if the policy does not apply to that traffic direction.
    ingress: Option<Vec<NetworkPolicyRule>>,
    egress: Option<Vec<NetworkPolicyRule>>,
}

/// The direction of a connection, relative to the pod that a policy selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyDirection {
    /// Incoming traffic.
    Ingress,
    /// Outgoing traffic.
    Egress,
}

/// The source or destination of a connection.
#[derive(Clone, Copy, Debug)]
pub enum ConnectionEnd<'a> {
    /// A pod with its own IP address, and its namespace's labels.
    Pod(&'a Pod, &'a Labels),
    /// An endpoint identified only by its IP address: a node, a host process or an external client.
    Address(&'a str),
}

/// The destination port of a connection.
#[derive(Clone, Copy, Debug)]
pub struct DestinationPort<'a> {
    /// The port number on the pod.
    pub number: i32,
    /// `TCP`, `UDP` or `SCTP`; empty means TCP.
    pub protocol: &'a str,
    /// The destination pod, if any, used to resolve named ports.
    pub of: Option<&'a Pod>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Spec")]
struct NetworkPolicySpec {
    pod_selector: LabelSelector,
    policy_types: Option<Vec<Str>>,
    ingress: Option<Vec<NetworkPolicyRule>>,
    egress: Option<Vec<NetworkPolicyRule>>,
}

/// A rule that allows traffic for any of the listed peers on any of the listed ports. An omitted list matches
/// everything.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Rule")]
struct NetworkPolicyRule {
    #[serde(alias = "from", alias = "to")]
    peers: Option<Vec<Peer>>,
    ports: Option<Vec<NetworkPolicyPort>>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Peer {
    pod_selector: Option<LabelSelector>,
    namespace_selector: Option<LabelSelector>,
    ip_block: Option<IpBlock>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct IpBlock {
    cidr: Str,
    except: Option<Vec<Str>>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "PortRange")]
struct NetworkPolicyPort {
    protocol: Str,
    port: Option<IntOrString>,
    end_port: Option<i32>,
}

/// Returns the address as an integer, the prefix length and the address width in bits.
pub(crate) fn parse_cidr(text: &str) -> Option<(u128, u32, u32)> {
    let (address, bits) = text.split_once('/')?;
    let bits: u32 = bits.parse().ok()?;
    let (number, width) = parse_ip_bits(address)?;
    (bits <= width).then_some((number, bits, width))
}

/// Returns the address as an integer and its width in bits.
fn parse_ip_bits(address: &str) -> Option<(u128, u32)> {
    Some(match address.parse::<IpAddr>().ok()? {
        IpAddr::V4(ip) => (u128::from(ip.to_bits()), 32),
        IpAddr::V6(ip) => (ip.to_bits(), 128),
    })
}

fn cidr_contains(cidr: &str, address: &str) -> bool {
    let (Some((first, bits, width)), Some((ip, ip_width))) =
        (parse_cidr(cidr), parse_ip_bits(address))
    else {
        return false;
    };
    let start = |number: u128| number.checked_shr(width - bits).unwrap_or(0);
    width == ip_width && start(first) == start(ip)
}

fn protocol_or_tcp(protocol: &str) -> &str {
    if protocol.is_empty() { "TCP" } else { protocol }
}

impl PolicyRules {
    /// Parses a stored NetworkPolicy. Returns `None` if it is malformed.
    pub fn of(policy: &Unstructured) -> Option<Self> {
        let spec: NetworkPolicySpec = json_deserializer::read(policy.at("/spec")?).ok()?;
        // Source: kubernetes/kubernetes:pkg/apis/networking/v1/defaults.go `SetDefaults_NetworkPolicy`.
        let types = spec.policy_types.filter(|types| !types.is_empty());
        let covers = |direction: &str, default: bool| {
            types.as_ref().map_or(default, |types| types.iter().any(|kind| kind == direction))
        };
        let has_egress = spec.egress.as_ref().is_some_and(|rules| !rules.is_empty());
        let (for_ingress, for_egress) = (covers("Ingress", true), covers("Egress", has_egress));
        Some(PolicyRules {
            namespace: policy.metadata.namespace.clone(),
            pods: spec.pod_selector,
            ingress: for_ingress.then(|| spec.ingress.unwrap_or_default()),
            egress: for_egress.then(|| spec.egress.unwrap_or_default()),
        })
    }

    /// Whether the policy isolates pods that are in its namespace and have these labels. For an isolated pod,
    /// connections in this direction must be explicitly allowed.
    pub fn isolates(&self, direction: PolicyDirection, labels: &Labels) -> bool {
        self.rules_for_direction(direction).is_some() && self.pods.matches(labels)
    }

    /// Whether any rule allows a connection to or from `other`.
    pub fn lets(
        &self,
        direction: PolicyDirection,
        other: &ConnectionEnd<'_>,
        port: &DestinationPort<'_>,
    ) -> bool {
        self.rules_for_direction(direction).into_iter().flatten().any(|rule| {
            let peers = rule.peers.as_deref().unwrap_or_default();
            let ports = rule.ports.as_deref().unwrap_or_default();
            (peers.is_empty() || peers.iter().any(|peer| peer.matches(other, &self.namespace)))
                && (ports.is_empty() || ports.iter().any(|range| range.matches(port)))
        })
    }

    /// Whether an egress rule allows this port on at least one address outside the cluster.
    pub fn allows_some_external_address(&self, port: &DestinationPort<'_>) -> bool {
        self.egress.iter().flatten().any(|rule| {
            let peers = rule.peers.as_deref().unwrap_or_default();
            let ports = rule.ports.as_deref().unwrap_or_default();
            (peers.is_empty() || peers.iter().any(|peer| peer.ip_block.is_some()))
                && (ports.is_empty() || ports.iter().any(|range| range.matches(port)))
        })
    }

    /// Whether any rule for this traffic direction restricts which peers are allowed.
    pub fn asks_who(&self, direction: PolicyDirection) -> bool {
        let mut rules = self.rules_for_direction(direction).into_iter().flatten();
        rules.any(|rule| rule.peers.as_ref().is_some_and(|peers| !peers.is_empty()))
    }

    fn rules_for_direction(&self, direction: PolicyDirection) -> Option<&[NetworkPolicyRule]> {
        match direction {
            PolicyDirection::Ingress => self.ingress.as_deref(),
            PolicyDirection::Egress => self.egress.as_deref(),
        }
    }
}

impl Peer {
    fn matches(&self, end: &ConnectionEnd<'_>, policy_ns: &Str) -> bool {
        if let Some(IpBlock { cidr, except }) = &self.ip_block {
            let address = match end {
                ConnectionEnd::Pod(pod, _) => pod.status.pod_ip.as_str(),
                ConnectionEnd::Address(address) => address,
            };
            let mut except = except.iter().flatten();
            return cidr_contains(cidr, address)
                && !except.any(|part| cidr_contains(part, address));
        }
        let ConnectionEnd::Pod(pod, namespace) = end else { return false };
        let namespace_ok = match &self.namespace_selector {
            Some(selector) => selector.matches(namespace),
            None => pod.metadata.namespace == *policy_ns,
        };
        let pods = self.pod_selector.as_ref();
        namespace_ok && pods.is_none_or(|selector| selector.matches(&pod.metadata.labels))
    }
}

impl NetworkPolicyPort {
    fn matches(&self, port: &DestinationPort<'_>) -> bool {
        let protocol = protocol_or_tcp(port.protocol);
        if protocol_or_tcp(&self.protocol) != protocol {
            return false;
        }
        match &self.port {
            None => true,
            Some(IntOrString::Int(first)) => {
                (*first..=self.end_port.unwrap_or(*first)).contains(&port.number)
            }
            Some(IntOrString::String(name)) => {
                let spec = port.of.map(|pod| &pod.spec);
                let containers = spec
                    .into_iter()
                    .flat_map(|spec| spec.init_containers.iter().chain(&*spec.containers));
                containers.flat_map(|container| &container.ports).any(|declared| {
                    declared.name == *name
                        && declared.container_port == port.number
                        && protocol_or_tcp(&declared.protocol) == protocol
                })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::{Value, json};

    fn make_policy(spec: Value) -> PolicyRules {
        let json = json!({"metadata": {"namespace": "shop", "name": "p"}, "spec": spec});
        let Ok(Object::Stored(policy)) = Object::from_json(Kind::NetworkPolicy, json) else {
            panic!("a NetworkPolicy");
        };
        PolicyRules::of(&policy).expect("rules")
    }

    fn make_pod(namespace: &str, app: &str) -> Pod {
        let mut pod = Pod::default();
        pod.metadata.namespace = namespace.into();
        pod.metadata.labels = Labels::default().with("app", app);
        pod.status.pod_ip = "10.244.1.7".into();
        pod
    }

    #[test]
    fn rule_requires_a_matching_peer_and_port() {
        let both = json!({"namespaceSelector": {"matchLabels": {"team": "a"}},
            "podSelector": {"matchLabels": {"app": "web"}}});
        let policy = make_policy(json!({"ingress": [{
            "from": [{"podSelector": {"matchLabels": {"app": "web"}}}, both,
                {"ipBlock": {"cidr": "192.0.2.0/24", "except": ["192.0.2.128/25"]}}],
            "ports": [{"port": 8000, "endPort": 8080}, {"port": 53, "protocol": "UDP"}],
        }]}));
        let (a, b) = (Labels::default().with("team", "a"), Labels::default());
        let allows = |end: ConnectionEnd<'_>, number, protocol| {
            policy.lets(
                PolicyDirection::Ingress,
                &end,
                &DestinationPort { number, protocol, of: None },
            )
        };
        assert!(allows(ConnectionEnd::Pod(&make_pod("shop", "web"), &b), 8080, ""));
        assert!(
            !allows(ConnectionEnd::Pod(&make_pod("shop", "db"), &b), 8080, "TCP"),
            "another pod"
        );
        assert!(
            !allows(ConnectionEnd::Pod(&make_pod("shop", "web"), &b), 8081, "TCP"),
            "another port"
        );
        assert!(
            !allows(ConnectionEnd::Pod(&make_pod("shop", "web"), &b), 53, "TCP"),
            "another protocol"
        );
        assert!(allows(ConnectionEnd::Pod(&make_pod("else", "web"), &a), 53, "UDP"));
        assert!(
            !allows(ConnectionEnd::Pod(&make_pod("else", "web"), &b), 53, "UDP"),
            "another namespace"
        );
        assert!(
            !allows(ConnectionEnd::Pod(&make_pod("else", "db"), &a), 53, "UDP"),
            "both selectors count"
        );
        assert!(allows(ConnectionEnd::Address("192.0.2.1"), 8000, "TCP"));
        assert!(!allows(ConnectionEnd::Address("192.0.2.129"), 8000, "TCP"), "the excepted half");
    }

    #[test]
    fn policy_types_default_to_ingress_plus_egress_if_it_has_rules() {
        let isolation = |spec: Value| {
            let policy = make_policy(spec);
            [PolicyDirection::Ingress, PolicyDirection::Egress]
                .map(|direction| policy.isolates(direction, &Labels::default()))
        };
        assert_eq!(isolation(json!({"podSelector": {}})), [true, false]);
        assert_eq!(isolation(json!({"podSelector": {}, "egress": []})), [true, false]);
        assert_eq!(isolation(json!({"podSelector": {}, "egress": [{}]})), [true, true]);
        assert_eq!(isolation(json!({"podSelector": {}, "policyTypes": ["Egress"]})), [false, true]);
        assert_eq!(isolation(json!({"podSelector": {"matchLabels": {"a": "b"}}})), [false, false]);
    }
}
