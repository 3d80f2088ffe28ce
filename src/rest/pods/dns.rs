//! Name resolution in a container, `/etc/resolv.conf` and `nslookup`.
//!
//! Simplified: a DNS query succeeds as long as any DNS pod can respond, as if the client had retried.
//! Responses are not cached.

use prova_engine::api::service::dns_service_key;
use prova_engine::api::{Kind, ObjectKey, Service};
use prova_engine::programs::shell::ExecOutput;
use prova_engine::wire::dns::{self, DnsRecord};
use prova_engine::wire::node_machine_messages::ProxyRules;

use super::exec::ExecContext;
use super::network;
use crate::etcd_reads::EtcdReader;

/// The nameserver address used if the DNS Service does not exist.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/apis/kubeadm/v1beta4/defaults.go `DefaultClusterDNSIP`.
const DEFAULT_SERVER: &str = "10.96.0.10";
const ZONE: &str = ".svc.cluster.local";
const MAX_CNAME_CHAIN: usize = 8;

/// The result of a DNS query.
pub(super) enum Resolution {
    /// CNAME records, followed by A records unless the last alias points outside the cluster.
    Records(Vec<DnsRecord>),
    /// The domain name does not exist (NXDOMAIN).
    NoName,
    /// No DNS pod answers.
    NoServer,
}

/// Whether the pod has the resolver settings of `dnsPolicy: ClusterFirst`, and no others.
fn uses_cluster_dns(context: &ExecContext<'_>) -> bool {
    let spec = &context.pod.spec;
    let is_cluster_first = match spec.rest.get("dnsPolicy").and_then(|value| value.as_str()) {
        None | Some("ClusterFirst") => !spec.host_network,
        Some(policy) => policy == "ClusterFirstWithHostNet",
    };
    is_cluster_first && spec.rest.get("dnsConfig").is_none()
}

fn nameserver_address(context: &ExecContext<'_>) -> String {
    let stored = EtcdReader::new(context.env).get(Kind::Service, &dns_service_key());
    let service = stored.as_ref().and_then(|object| object.as_kind::<Service>());
    service.map_or(DEFAULT_SERVER, |service| service.spec.cluster_ip.as_str()).to_owned()
}

/// Source: kubernetes.io/docs/concepts/services-networking/dns-pod-service.
pub(super) fn resolv_conf(context: &ExecContext<'_>) -> Option<String> {
    let (namespace, server) = (&context.pod.metadata.namespace, nameserver_address(context));
    let search = format!("search {namespace}{ZONE} svc.cluster.local cluster.local");
    uses_cluster_dns(context).then(|| format!("{search}\nnameserver {server}\noptions ndots:5\n"))
}

/// The Services known to the DNS pod that serves this container.
fn dns_server_rules<'a>(context: &ExecContext<'a>) -> Option<&'a ProxyRules> {
    let (runtime, env) = (context.runtime, context.env);
    let rules = runtime.packet_rules();
    if rules.policies().is_some_and(|policies| policies.bars_names(context.pod).is_some()) {
        return None;
    }
    let Some(servers) = runtime.dns_pods() else { return Some(rules) };
    servers.iter().find_map(|(server, node)| match env.sim.world().runtime(node) {
        // A DNS pod outside the simulated machines never fails.
        None => Some(rules),
        Some(host) => host
            .dns_server_cached_rules(env.sim.now(), server)
            .filter(|_| network::can_reach_node(context, node)),
    })
}

/// The A and CNAME records of a fully qualified name.
fn lookup_records(rules: &ProxyRules, name: &str) -> Option<Vec<DnsRecord>> {
    let mut labels = name.strip_suffix(ZONE)?.rsplit('.');
    let (namespace, service) = (labels.next()?, labels.next()?);
    let entry = rules.get(&ObjectKey::new(namespace, service))?;
    let mut records = dns::records(&entry.service, &entry.slices);
    records.retain(|record| record.name == name && record.kind != "SRV");
    (!records.is_empty()).then_some(records)
}

/// Resolves a host name from inside the container. The error describes a feature that is not simulated.
pub(super) fn resolve(context: &ExecContext<'_>, name: &str) -> Result<Resolution, String> {
    if !uses_cluster_dns(context) || context.pod.spec.rest.get("hostAliases").is_some() {
        return Err("name resolution with this dnsPolicy, dnsConfig or hostAliases".to_owned());
    }
    let Some(rules) = dns_server_rules(context) else { return Ok(Resolution::NoServer) };
    let (name, namespace) = (name.to_ascii_lowercase(), &context.pod.metadata.namespace);
    let candidates = match name.strip_suffix('.') {
        Some(absolute) => vec![absolute.to_owned()],
        None => vec![
            format!("{name}.{namespace}{ZONE}"),
            format!("{name}{ZONE}"),
            format!("{name}.cluster.local"),
            name.clone(),
        ],
    };
    let Some(mut found) = candidates.iter().find_map(|fqdn| lookup_records(rules, fqdn)) else {
        return if is_internal(context, rules, name.trim_end_matches('.')) {
            Ok(Resolution::NoName)
        } else {
            Err(format!("the name {name}, which is not that of a Service,"))
        };
    };
    for _ in 0..MAX_CNAME_CHAIN {
        let Some(alias) = found.last().filter(|record| record.kind == "CNAME") else { break };
        let Some(more) = lookup_records(rules, alias.data.trim_end_matches('.')) else { break };
        found.extend(more);
    }
    Ok(Resolution::Records(found))
}

/// Whether a name can only refer to a Service or one of its pods.
fn is_internal(context: &ExecContext<'_>, rules: &ProxyRules, name: &str) -> bool {
    let Some((_, last)) = name.rsplit_once('.') else { return name != "localhost" };
    let namespace = context.pod.metadata.namespace.as_str();
    name.ends_with(ZONE)
        || last == "svc"
        || rules.get(&ObjectKey::new(namespace, last)).is_some()
        || EtcdReader::new(context.env).get(Kind::Namespace, &ObjectKey::new("", last)).is_some()
}

/// Simplified: BusyBox also reports each search domain that lacks the name.
pub(super) fn run_nslookup(
    context: &ExecContext<'_>,
    arguments: &[&str],
) -> Result<ExecOutput, String> {
    let name = match arguments {
        [name] if !name.starts_with('-') => *name,
        _ => return Err("nslookup with anything but one name".to_owned()),
    };
    let server = nameserver_address(context);
    let head = format!("Server:\t\t{server}\nAddress:\t{server}:53\n\n");
    let entry = |record: &DnsRecord| match record.kind {
        "CNAME" => format!("{}\tcanonical name = {}\n", record.name, record.data),
        _ => format!("Name:\t{}\nAddress: {}\n", record.name, record.data),
    };
    let (stdout, code) = match resolve(context, name)? {
        Resolution::Records(all) => {
            (format!("{head}{}\n", all.iter().map(entry).collect::<String>()), 0)
        }
        Resolution::NoName => (format!("{head}** server can't find {name}: NXDOMAIN\n\n"), 1),
        Resolution::NoServer => {
            (";; connection timed out; no servers could be reached\n\n".to_owned(), 1)
        }
    };
    Ok(ExecOutput { stdout, stderr: String::new(), code })
}
