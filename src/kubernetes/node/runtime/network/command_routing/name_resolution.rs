//! Name resolution for commands: the hosts file, the search list and the cluster's DNS.
//!
//! Simplified: a query succeeds as long as any DNS pod can respond, as if the client had retried. Responses
//! are not cached.
//! Source: kubernetes.io/docs/concepts/services-networking/dns-pod-service.

use prova_shell::network::{NameRecord, NetworkReply, NetworkRequest};
use serde_json::Value;

use crate::api::service::dns_service_key;
use crate::api::{Kind, Object, ObjectKey, Pod, Service};
use crate::images::addresses::{
    SearchList, ServiceName, has_own_resolver, is_internal, may_be_public_site,
};
use crate::runtime::Runtime;
use crate::wire::dns;
use crate::wire::ingress_routing_table::controller_for_image;
use crate::wire::network_messages::LOOPBACK;
use crate::wire::node_machine_messages::ProxyRules;

use super::{Router, is_address};

const ZONE: &str = ".svc.cluster.local";
const MAX_CNAME_CHAIN: usize = 8;

/// A resolved IP address, and its Service if the name identifies one.
type Resolved = Result<(String, Option<ObjectKey>), NetworkReply>;

fn items(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_array).into_iter().flatten()
}

fn service_of(name: &str) -> Option<ObjectKey> {
    Some(ServiceName::parse(name)?.service)
}

fn service_records(
    rules: &ProxyRules,
    service: &ObjectKey,
) -> impl Iterator<Item = NameRecord> + use<> {
    let records = rules.get(service).map(|entry| dns::records(&entry.service, &entry.slices));
    let records = records.into_iter().flatten();
    records.map(|record| NameRecord { name: record.name, kind: record.kind, data: record.data })
}

/// The records of a fully qualified name.
fn lookup(rules: &ProxyRules, name: &str) -> Option<Vec<NameRecord>> {
    if let Some((host, _)) =
        name.strip_suffix(".pod.cluster.local").and_then(|rest| rest.split_once('.'))
    {
        let data = host.replace('-', ".");
        return is_address(&data)
            .then(|| vec![NameRecord { name: name.to_owned(), kind: "A", data }]);
    }
    let records: Vec<_> =
        service_records(rules, &service_of(name)?).filter(|record| record.name == name).collect();
    (!records.is_empty()).then_some(records)
}

/// Builds the PTR record for an address. A pod of a headless Service has both the Service's name and its own
/// longer name; the longer one is used.
fn reverse_lookup(rules: &ProxyRules, service: &ObjectKey, address: &str) -> Option<NameRecord> {
    let records = service_records(rules, service).filter(|record| record.data == address);
    let record = records.max_by_key(|record| record.name.len())?;
    Some(NameRecord { name: record.data, kind: "PTR", data: record.name })
}

fn uses_cluster_dns(pod: &Pod) -> bool {
    match pod.spec.rest.get("dnsPolicy").and_then(Value::as_str) {
        None | Some("ClusterFirst") => !pod.spec.host_network,
        Some(policy) => policy == "ClusterFirstWithHostNet",
    }
}

impl<'a> Router<'a, '_> {
    /// Resolves the host of a connection.
    pub(super) fn resolve_host(&mut self, host: &str) -> Resolved {
        if let Some(address) = self.hosts_file_entry(host) {
            return Ok((address.to_owned(), None));
        }
        let Some(local) = self.local else { return self.resolve_outside(host) };
        let mut records = self.query(host)?;
        records.retain(|record| record.kind == "A");
        let record = self.choose(records, false).ok_or_else(|| self.external_host_reply())?;
        let has_address = |key: &ObjectKey| {
            local
                .rules(key)
                .is_some_and(|rules| rules.service.spec.cluster_ip == record.data.as_str())
        };
        let service = service_of(&record.name).filter(has_address);
        Ok((record.data, service))
    }

    fn hosts_file_entry<'s>(&'s self, host: &'s str) -> Option<&'s str> {
        if is_address(host) || host == "localhost" {
            return Some(if host == "localhost" { LOOPBACK } else { host });
        }
        let pod = self.exchange.pod.as_ref()?;
        let (name, spec) = (&pod.metadata.name, &pod.spec);
        let field = |name| spec.rest.get(name).and_then(Value::as_str);
        let hostname = field("hostname").unwrap_or(name);
        let qualified = format!(
            "{hostname}.{}.{}{ZONE}",
            field("subdomain").unwrap_or_default(),
            pod.metadata.namespace
        );
        if !spec.host_network && (hostname == host || qualified == host) {
            return Some(&self.exchange.source);
        }
        let mut aliases = items(spec.rest.get("hostAliases"));
        aliases.find(|alias| items(alias.get("hostnames")).any(|name| name == host))?["ip"].as_str()
    }

    /// Resolves a host name for a client outside the cluster.
    ///
    /// Simplified: the client's hosts file is assumed to list the nodes, and to map the hosts of Ingresses
    /// and HTTPRoutes to the address of the first exposed controller.
    fn resolve_outside(&self, host: &str) -> Resolved {
        if let Some(machine) = self.cluster.runtime(host) {
            return Ok((machine.machine().address.to_string(), None));
        }
        let routes = [Kind::Ingress, crate::api::gateway::HTTP_ROUTE]
            .into_iter()
            .flat_map(|kind| self.cluster.stored(kind));
        let is_routed = routes.into_iter().any(|route| {
            let rest = &route.meta().rest;
            let hosts = items(rest.at("/spec/rules"))
                .map(|rule| &rule["host"])
                .chain(items(rest.at("/spec/hostnames")));
            hosts.filter_map(Value::as_str).any(|name| {
                name.strip_prefix('*').map_or(name == host, |suffix| host.ends_with(suffix))
            })
        });
        let stored = self.cluster.stored(Kind::Service);
        let mut services = stored.iter().filter_map(|object| object.as_kind::<Service>());
        let found = services.find(|service| {
            service.ingress().any(|name| name == host)
                || is_routed && service.is_on_nodes() && self.selects_controller(service)
        });
        match found {
            Some(service) => Ok((
                service.ingress().next().unwrap_or(host).to_owned(),
                Some(service.metadata.key()),
            )),
            None if is_routed || is_internal(host, &|label| self.is_namespace(label)) => {
                Err(NetworkReply::NoName)
            }
            None => Err(self.not_simulated()),
        }
    }

    /// Whether a Service selects an ingress controller. Templates count too, because a hosts file does not
    /// change when the controller has no pods.
    fn selects_controller(&self, service: &Service) -> bool {
        let selector = &service.spec.selector;
        let is_controller = |object: &Object| {
            let labels =
                object.template().map_or(&object.meta().labels, |one| &one.metadata.labels);
            let mut containers =
                object.pod_spec().into_iter().flat_map(|spec| spec.containers.iter());
            object.meta().namespace == service.metadata.namespace
                && labels.contains_all(selector)
                && containers.any(|container| controller_for_image(&container.image).is_some())
        };
        let kinds = [Kind::Deployment, Kind::DaemonSet, Kind::StatefulSet, Kind::Pod];
        !selector.is_empty()
            && kinds.into_iter().any(|kind| self.cluster.stored(kind).iter().any(is_controller))
    }

    /// Sends a query to the client's DNS server.
    pub(super) fn query(&mut self, name: &str) -> Result<Vec<NameRecord>, NetworkReply> {
        let (Some(pod), Some(local)) = (self.exchange.pod.clone(), self.local) else {
            let (data, _) = self.resolve_outside(name)?;
            return Ok(vec![NameRecord { name: name.to_owned(), kind: "A", data }]);
        };
        let servers: Vec<&str> =
            items(pod.spec.rest.at("/dnsConfig/nameservers")).filter_map(Value::as_str).collect();
        let names_cluster_dns = local.rules(&dns_service_key()).is_some_and(|rules| {
            servers.iter().all(|server| rules.service.spec.cluster_ip.as_str() == *server)
        });
        let asks_cluster_dns = uses_cluster_dns(&pod) || has_own_resolver(&pod);
        // Queries to other nameservers are not simulated. Neither are queries for `localhost` or a node name,
        // because it is unknown whether the nodes' upstream DNS server resolves them.
        if !(servers.is_empty() || names_cluster_dns && asks_cluster_dns)
            || name == "localhost"
            || self.cluster.runtime(name).is_some()
        {
            return Err(self.not_simulated());
        }
        let records = if asks_cluster_dns {
            let rules = self.dns_server_rules(local, &pod).ok_or(NetworkReply::NoServer)?;
            self.search(rules, &pod, name)
        } else {
            None
        };
        let is_known = |label: &str| {
            let peer = ObjectKey::new(pod.metadata.namespace.clone(), label);
            local.rules(&peer).is_some() || self.is_namespace(label)
        };
        let is_https =
            matches!(self.exchange.request, NetworkRequest::Http { tls: true, port: 443, .. });
        records.ok_or_else(|| {
            // Other namespaces, such as `shop` or `dev`, may have the name of a top-level domain.
            let is_built_in = name.ends_with(".default") || name.ends_with(".kube-system");
            let may_be_public = is_https && !is_built_in && may_be_public_site(name);
            if is_internal(name, &is_known) && !may_be_public {
                NetworkReply::NoName
            } else {
                self.external_host_reply()
            }
        })
    }

    /// The reply to a request for an external host. The request times out if NetworkPolicies deny all
    /// external egress on its port. Otherwise it is reported as not simulated, because the host's address is
    /// unknown.
    fn external_host_reply(&self) -> NetworkReply {
        let (host, port) = self.exchange.destination();
        let is_lookup = matches!(self.exchange.request, NetworkRequest::Resolve { .. });
        let client = self.local.zip(self.exchange.pod.as_ref()).filter(|_| !is_lookup);
        let is_dropped = client
            .zip(port)
            .is_some_and(|((local, pod), port)| local.denies_all_external_egress(pod, port));
        if is_dropped {
            NetworkReply::TimedOut { address: host.to_owned() }
        } else {
            self.not_simulated()
        }
    }

    fn search(&self, rules: &ProxyRules, pod: &Pod, name: &str) -> Option<Vec<NameRecord>> {
        if is_address(name) {
            let services = self.cluster.stored(Kind::Service);
            return services
                .iter()
                .find_map(|service| Some(vec![reverse_lookup(rules, &service.key(), name)?]));
        }
        let candidates = SearchList::of_pod(pod).candidates(name);
        let mut records = candidates.iter().find_map(|candidate| lookup(rules, candidate))?;
        for _ in 0..MAX_CNAME_CHAIN {
            let alias = records.last().filter(|record| record.kind == "CNAME");
            let Some(more) =
                alias.and_then(|alias| lookup(rules, alias.data.trim_end_matches('.')))
            else {
                break;
            };
            records.extend(more);
        }
        // Add PTR records only if the request has no port, because only `nslookup` prints them.
        if self.exchange.destination().1.is_none() {
            let addresses = records.iter().filter(|record| record.kind == "A");
            let names: Vec<_> = addresses
                .filter_map(|record| {
                    reverse_lookup(rules, &service_of(&record.name)?, &record.data)
                })
                .collect();
            records.extend(names);
        }
        Some(records)
    }

    /// Returns the Service data of a reachable DNS pod. See the cluster's `dns_lookup_shortcut` for DNS pods on control
    /// plane machines.
    fn dns_server_rules(&mut self, local: &'a Runtime, pod: &Pod) -> Option<&'a ProxyRules> {
        let (cluster, rules) = (self.cluster, local.packet_rules());
        if rules.policies().is_some_and(|policies| policies.bars_names(pod).is_some()) {
            return None;
        }
        let Some(servers) = local.dns_pods() else { return Some(rules) };
        let mut is_assumed = false;
        for (server, node) in &servers {
            // A DNS pod outside the simulated machines never fails.
            let Some((host, slot)) = cluster.runtime(node).zip(cluster.runtime_of(node)) else {
                return Some(rules);
            };
            if !self.can_reach(node) {
                is_assumed |= cluster.is_on_control_plane(slot) && !local.always_asks();
            } else if let Some(rules) = host.dns_server_cached_rules(self.cx.now(), server) {
                return Some(rules);
            }
        }
        self.assumes_dns = is_assumed;
        is_assumed.then_some(rules)
    }

    fn is_namespace(&self, name: &str) -> bool {
        self.cluster.find(Kind::Namespace, &ObjectKey::new("", name)).is_some()
    }
}
