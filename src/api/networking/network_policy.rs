//! NetworkPolicy rules: evaluates which connections a policy allows.
//!
//! Source: kubernetes/api:networking/v1/types.go, `NetworkPolicySpec` and below;
//! kubernetes/website:content/en/docs/concepts/services-networking/network-policies.md.

use core::net::IpAddr;

use serde::Deserialize;

use crate::api::json_deserializer;
use crate::api::{IntOrString, LabelSelector, Labels, Pod, Stored, Str};

/// The rules of one NetworkPolicy.
#[derive(Clone, Debug)]
pub struct PolicyRules {
    home: Str,
    pods: LabelSelector,
    /// None where the policy does not speak of that direction.
    ingress: Option<Vec<Rule>>,
    egress: Option<Vec<Rule>>,
}

/// Which way a connection goes, as the pod sees it that a policy chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Into it.
    Ingress,
    /// Out of it.
    Egress,
}

/// One end of a connection, as a policy sees it.
#[derive(Clone, Copy, Debug)]
pub enum End<'a> {
    /// A pod with an address of its own, and the labels of its namespace.
    Pod(&'a Pod, &'a Labels),
    /// Whoever is known by an address only: a node, its own programs, a client outside.
    Address(&'a str),
}

/// The port that is called.
#[derive(Clone, Copy, Debug)]
pub struct Port<'a> {
    /// Its number at the pod.
    pub number: i32,
    /// `TCP`, `UDP` or `SCTP`; empty means TCP.
    pub protocol: &'a str,
    /// The pod that is called, which knows its ports by name; none where no pod is called.
    pub of: Option<&'a Pod>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct Spec {
    pod_selector: LabelSelector,
    policy_types: Option<Vec<Str>>,
    ingress: Option<Vec<Rule>>,
    egress: Option<Vec<Rule>>,
}

/// Whoever is one of the peers may use one of the ports; no list means all.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Rule {
    #[serde(alias = "from", alias = "to")]
    peers: Option<Vec<Peer>>,
    ports: Option<Vec<PortRange>>,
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
struct PortRange {
    protocol: Str,
    port: Option<IntOrString>,
    end_port: Option<i32>,
}

/// A range of addresses: the first one as a number, how many bits are fixed, how many there are.
pub(crate) fn range(text: &str) -> Option<(u128, u32, u32)> {
    let (address, bits) = text.split_once('/')?;
    let bits: u32 = bits.parse().ok()?;
    let (number, all) = number(address)?;
    (bits <= all).then_some((number, bits, all))
}

/// An address as a number, and how many bits it has.
fn number(address: &str) -> Option<(u128, u32)> {
    Some(match address.parse::<IpAddr>().ok()? {
        IpAddr::V4(own) => (u128::from(own.to_bits()), 32),
        IpAddr::V6(own) => (own.to_bits(), 128),
    })
}

/// Whether a range has an address.
fn has(cidr: &str, address: &str) -> bool {
    let (Some((first, bits, all)), Some((own, own_all))) = (range(cidr), number(address)) else {
        return false;
    };
    let start = |number: u128| number.checked_shr(all - bits).unwrap_or(0);
    all == own_all && start(first) == start(own)
}

fn or_tcp(protocol: &str) -> &str {
    if protocol.is_empty() { "TCP" } else { protocol }
}

impl PolicyRules {
    /// The rules of a stored NetworkPolicy; none when it has another shape.
    #[must_use]
    pub fn of(policy: &Stored) -> Option<Self> {
        let spec: Spec = json_deserializer::read(policy.at("/spec")?).ok()?;
        // Source: kubernetes/kubernetes:pkg/apis/networking/v1/defaults.go `SetDefaults_NetworkPolicy`.
        let types = spec.policy_types.filter(|types| !types.is_empty());
        let speaks = |of: &str, unsaid: bool| {
            types.as_ref().map_or(unsaid, |types| types.iter().any(|own| own == of))
        };
        let sends = spec.egress.as_ref().is_some_and(|rules| !rules.is_empty());
        let (enters, leaves) = (speaks("Ingress", true), speaks("Egress", sends));
        Some(PolicyRules {
            home: policy.metadata.namespace.clone(),
            pods: spec.pod_selector,
            ingress: enters.then(|| spec.ingress.unwrap_or_default()),
            egress: leaves.then(|| spec.egress.unwrap_or_default()),
        })
    }

    /// Whether a pod of its namespace with these labels has only the connections of this direction
    /// that some policy lets through.
    #[must_use]
    pub fn isolates(&self, direction: Direction, labels: &Labels) -> bool {
        self.rules(direction).is_some() && self.pods.matches(labels)
    }

    /// Whether one of its rules lets a connection through to or from `other`.
    #[must_use]
    pub fn lets(&self, direction: Direction, other: &End<'_>, port: &Port<'_>) -> bool {
        self.rules(direction).into_iter().flatten().any(|rule| {
            let peers = rule.peers.as_deref().unwrap_or_default();
            let ports = rule.ports.as_deref().unwrap_or_default();
            (peers.is_empty() || peers.iter().any(|peer| peer.is(other, &self.home)))
                && (ports.is_empty() || ports.iter().any(|own| own.has(port)))
        })
    }

    /// Whether everybody is let through in a direction, or nobody, whoever it is.
    #[must_use]
    pub fn asks_who(&self, direction: Direction) -> bool {
        let mut rules = self.rules(direction).into_iter().flatten();
        rules.any(|rule| rule.peers.as_ref().is_some_and(|peers| !peers.is_empty()))
    }

    fn rules(&self, direction: Direction) -> Option<&[Rule]> {
        match direction {
            Direction::Ingress => self.ingress.as_deref(),
            Direction::Egress => self.egress.as_deref(),
        }
    }
}

impl Peer {
    fn is(&self, end: &End<'_>, home: &Str) -> bool {
        if let Some(IpBlock { cidr, except }) = &self.ip_block {
            let address = match end {
                End::Pod(pod, _) => pod.status.pod_ip.as_str(),
                End::Address(address) => address,
            };
            let mut except = except.iter().flatten();
            return has(cidr, address) && !except.any(|part| has(part, address));
        }
        let End::Pod(pod, namespace) = end else { return false };
        let near = match &self.namespace_selector {
            Some(selector) => selector.matches(namespace),
            None => pod.metadata.namespace == *home,
        };
        let own = self.pod_selector.as_ref();
        near && own.is_none_or(|selector| selector.matches(&pod.metadata.labels))
    }
}

impl PortRange {
    fn has(&self, port: &Port<'_>) -> bool {
        let protocol = or_tcp(port.protocol);
        if or_tcp(&self.protocol) != protocol {
            return false;
        }
        match &self.port {
            None => true,
            Some(IntOrString::Int(first)) => {
                (*first..=self.end_port.unwrap_or(*first)).contains(&port.number)
            }
            Some(IntOrString::String(name)) => {
                let spec = port.of.map(|pod| &pod.spec);
                let all = spec
                    .into_iter()
                    .flat_map(|it| it.init_containers.iter().chain(&*it.containers));
                all.flat_map(|own| &own.ports).any(|own| {
                    own.name == *name
                        && own.container_port == port.number
                        && or_tcp(&own.protocol) == protocol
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

    fn rules(spec: Value) -> PolicyRules {
        let json = json!({"metadata": {"namespace": "shop", "name": "p"}, "spec": spec});
        let Ok(Object::Stored(own)) = Object::from_json(Kind::NetworkPolicy, json) else {
            panic!("a NetworkPolicy");
        };
        PolicyRules::of(&own).expect("rules")
    }

    fn pod(namespace: &str, app: &str) -> Pod {
        let mut pod = Pod::default();
        pod.metadata.namespace = namespace.into();
        pod.metadata.labels = Labels::default().with("app", app);
        pod.status.pod_ip = "10.244.1.7".into();
        pod
    }

    #[test]
    fn a_rule_wants_one_of_its_peers_at_one_of_its_ports() {
        let both = json!({"namespaceSelector": {"matchLabels": {"team": "a"}},
            "podSelector": {"matchLabels": {"app": "web"}}});
        let own = rules(json!({"ingress": [{
            "from": [{"podSelector": {"matchLabels": {"app": "web"}}}, both,
                {"ipBlock": {"cidr": "192.0.2.0/24", "except": ["192.0.2.128/25"]}}],
            "ports": [{"port": 8000, "endPort": 8080}, {"port": 53, "protocol": "UDP"}],
        }]}));
        let (a, b) = (Labels::default().with("team", "a"), Labels::default());
        let lets = |end: End<'_>, number, protocol| {
            own.lets(Direction::Ingress, &end, &Port { number, protocol, of: None })
        };
        assert!(lets(End::Pod(&pod("shop", "web"), &b), 8080, ""));
        assert!(!lets(End::Pod(&pod("shop", "db"), &b), 8080, "TCP"), "another pod");
        assert!(!lets(End::Pod(&pod("shop", "web"), &b), 8081, "TCP"), "another port");
        assert!(!lets(End::Pod(&pod("shop", "web"), &b), 53, "TCP"), "another protocol");
        assert!(lets(End::Pod(&pod("else", "web"), &a), 53, "UDP"));
        assert!(!lets(End::Pod(&pod("else", "web"), &b), 53, "UDP"), "another namespace");
        assert!(!lets(End::Pod(&pod("else", "db"), &a), 53, "UDP"), "both selectors count");
        assert!(lets(End::Address("192.0.2.1"), 8000, "TCP"));
        assert!(!lets(End::Address("192.0.2.129"), 8000, "TCP"), "the excepted half");
    }

    #[test]
    fn a_policy_speaks_of_what_comes_in_and_of_what_goes_out_where_it_has_rules_for_that() {
        let of = |spec: Value| {
            let own = rules(spec);
            [Direction::Ingress, Direction::Egress].map(|it| own.isolates(it, &Labels::default()))
        };
        assert_eq!(of(json!({"podSelector": {}})), [true, false]);
        assert_eq!(of(json!({"podSelector": {}, "egress": []})), [true, false]);
        assert_eq!(of(json!({"podSelector": {}, "egress": [{}]})), [true, true]);
        assert_eq!(of(json!({"podSelector": {}, "policyTypes": ["Egress"]})), [false, true]);
        assert_eq!(of(json!({"podSelector": {"matchLabels": {"a": "b"}}})), [false, false]);
    }
}
