//! Describes a request's path (DNS name, proxy rule, pod, response) and the responses per pod.

use crate::kernel::{Span, StableSort as _};
use crate::observe::{ClientRequestPaths, Observation, RequestPath, loss_reason_name};
use crate::simulation_texts::network::RequestPathText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::dns::{self, DnsAnswer, DnsLookupResult, DnsRecord};
use crate::wire::kube_proxy_messages::IpvsScheduler;
use crate::wire::node_machine_messages::EntryPoint;
use crate::wire::observer_notes::RequestLossReason;
use crate::wire::request_hop::{ConnectionHop, EndpointChoice, EndpointScope, SelectionMethod};
use crate::wire::setting_definition::SettingValue as _;

use super::{fact_sentence, number_format};

const MAX_BAR_WIDTH: u64 = 20;
/// The maximum number of bars in the histogram.
const MAX_PODS: usize = 12;

/// A heading and its (label, text) rows.
pub type PathSection = (String, Vec<(String, String)>);

/// Describes a client's latest lost request, if it has lost any.
pub fn build_lost_request_section(
    client: &ClientRequestPaths,
    observation: &Observation,
    lang: Lang,
) -> Option<PathSection> {
    Some(request_section(RequestPathText::Lost, client.lost.as_ref()?, observation, lang))
}

fn request_section(
    title: RequestPathText,
    path: &RequestPath,
    observation: &Observation,
    lang: Lang,
) -> PathSection {
    let at = number_format::format_timestamp(lang, path.at);
    (title.fill(lang, &[("at", at)]), describe_path(path, observation, lang))
}

/// Describes a client's latest requests and the responses per pod.
pub fn build_path_sections(
    client: &ClientRequestPaths,
    observation: &Observation,
    (lang, ascii): (Lang, bool),
) -> Vec<PathSection> {
    let mut paths =
        [(RequestPathText::Served, &client.served), (RequestPathText::Lost, &client.lost)];
    paths.stable_sort_by_key(|(_, path)| std::cmp::Reverse(path.as_ref().map(|path| path.at)));
    let requests = paths.into_iter().filter_map(|(title, path)| {
        Some(request_section(title, path.as_ref()?, observation, lang))
    });
    let pods = build_pod_histogram_rows(client, (lang, ascii));
    let pods = (!pods.is_empty()).then(|| (RequestPathText::Pods.text(lang).to_owned(), pods));
    requests.chain(pods).collect()
}

/// Formats a DNS record like `dig`, without its name.
pub fn format_dns_record(record: &DnsRecord, ttl: Span) -> String {
    format!("{} IN {} {}", ttl.as_secs(), record.kind, record.data)
}

fn build_pod_histogram_rows(
    client: &ClientRequestPaths,
    (lang, ascii): (Lang, bool),
) -> Vec<(String, String)> {
    let mut pods: Vec<(String, u64)> =
        client.pods.iter().map(|(name, count)| (name.to_string(), *count)).collect();
    pods.stable_sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    if pods.len() > MAX_PODS {
        let others = pods.split_off(MAX_PODS - 1);
        let name = RequestPathText::Others.fill(lang, &[("count", others.len().to_string())]);
        pods.push((name, others.iter().map(|(_, count)| count).sum()));
    }
    let max = pods.iter().map(|(_, count)| *count).max().unwrap_or(1);
    let line = |(name, count): (String, u64)| {
        let length = usize::try_from((count * MAX_BAR_WIDTH).div_ceil(max)).unwrap_or(0);
        let bar = if ascii { "#" } else { "█" }.repeat(length);
        (name, format!("{bar} {}", number_format::format_count(lang, count)))
    };
    pods.into_iter().map(line).collect()
}

fn describe_path(
    path: &RequestPath,
    observation: &Observation,
    lang: Lang,
) -> Vec<(String, String)> {
    let end = &path.end;
    let mut lines: Vec<(RequestPathText, String)> = Vec::new();
    for hop in &path.hops {
        let is_routed =
            hop.choice.as_ref().is_some_and(|choice| choice.by == SelectionMethod::Controller);
        match &hop.lookup {
            Some(lookup) => {
                lines.push((RequestPathText::Name, describe_dns_lookup(hop, lookup, lang)))
            }
            None if hop.door != EntryPoint::Inside => {
                lines.push((RequestPathText::Door, describe_entry_point(hop, lang)))
            }
            None => {}
        }
        if let Some(route) = end.led.as_ref().filter(|_| is_routed) {
            let route_name = fact_sentence::object_name(route.kind, &route.by);
            lines.push((RequestPathText::Rule, format!("{route_name} {}", route.rule)));
        }
        match &hop.choice {
            Some(choice) => {
                let pod = &choice.target;
                let at =
                    format!("{} · {}:{} · {}", pod.pod.name, pod.address, pod.port, choice.node);
                lines.extend([
                    (RequestPathText::Rule, describe_endpoint_choice(hop, choice, lang)),
                    (RequestPathText::Pod, at),
                ]);
            }
            None => lines.extend(
                describe_missing_endpoint(hop, end.lost, lang)
                    .map(|reason| (RequestPathText::Rule, reason)),
            ),
        }
    }
    let machine = end.asked.and_then(|slot| observation.directory.machine_of(slot));
    if let Some(machine) = machine.filter(|_| path.hops.is_empty() && end.barred.is_none()) {
        lines.push((
            RequestPathText::Door,
            RequestPathText::Silent.fill(lang, &[("node", machine.name.as_str())]),
        ));
    }
    if let Some(blocked) = &end.barred {
        lines.push((
            RequestPathText::Policy,
            RequestPathText::Barred.fill(lang, &[("policy", blocked.policy.name.as_str())]),
        ));
    }
    let reason = end
        .lost
        .map_or("", |reason| fact_sentence::loss_reason_text(loss_reason_name(reason), lang));
    let args = [("took", number_format::format_span(lang, end.took)), ("why", reason.to_owned())];
    lines.push((
        RequestPathText::Answer,
        if end.lost.is_some() { RequestPathText::Failed } else { RequestPathText::Came }
            .fill(lang, &args),
    ));
    lines.into_iter().map(|(word, text)| (word.text(lang).to_owned(), text)).collect()
}

fn describe_dns_lookup(hop: &ConnectionHop, lookup: &DnsLookupResult, lang: Lang) -> String {
    let name = dns::service_fqdn(&hop.called);
    let server = lookup.server.as_deref().unwrap_or_default();
    let answer = match &lookup.answer {
        DnsAnswer::NoServer => return RequestPathText::NoServer.fill(lang, &[("name", name)]),
        DnsAnswer::Awaited => {
            return RequestPathText::Awaited.fill(lang, &[("name", &*name), ("server", server)]);
        }
        DnsAnswer::NoName => format!("{name} → NXDOMAIN"),
        // Without Kubernetes, names come from Docker or a manually maintained table.
        DnsAnswer::Found(found) if found.service.metadata.resource_version == 0 => {
            return hop.called.name.to_string();
        }
        DnsAnswer::Found(found) => {
            let canonical = dns::service_fqdn(&found.service.metadata.key());
            let records = dns::records(&found.service, &found.slices).into_iter();
            let data: Vec<String> = records
                .filter(|record| record.name == canonical)
                .map(|record| record.data)
                .collect();
            let data = if data.is_empty() { "NXDOMAIN".to_owned() } else { data.join(", ") };
            if canonical == name {
                format!("{name} → {data}")
            } else {
                format!("{name} → {canonical} → {data}")
            }
        }
    };
    let message = match (lookup.is_cached, server) {
        (true, _) => RequestPathText::FromCache,
        (false, "") => RequestPathText::Fresh,
        (false, _) => RequestPathText::FromServer,
    };
    let ttl = format!("{} s", lookup.ttl.as_secs());
    message.fill(lang, &[("answer", &*answer), ("ttl", &ttl), ("server", server)])
}

/// Describes how an external client entered the cluster.
fn describe_entry_point(hop: &ConnectionHop, lang: Lang) -> String {
    let service = hop.service.as_deref();
    let mut ports = service.into_iter().flat_map(|service| &service.spec.ports);
    let port = ports.find(|port| hop.port == 0 || port.port == hop.port).map(|port| port.node_port);
    let address = service
        .filter(|_| hop.door != EntryPoint::NodePort)
        .and_then(|service| service.ingress().next());
    let message = match (port.unwrap_or(0), address) {
        (0, _) => RequestPathText::Outside,
        (_, None) => RequestPathText::NodePort,
        (_, Some(_)) => RequestPathText::Balancer,
    };
    let (port, address) = (port.unwrap_or(0).to_string(), address.unwrap_or_default());
    message.fill(lang, &[("node", hop.node.as_str()), ("port", &port), ("address", address)])
}

/// Describes which component selected the pod, how, and from which endpoints.
fn describe_endpoint_choice(hop: &ConnectionHop, choice: &EndpointChoice, lang: Lang) -> String {
    let endpoints = match choice.reach {
        EndpointScope::Everywhere => RequestPathText::Everywhere,
        EndpointScope::Local => RequestPathText::Local,
        EndpointScope::Node => RequestPathText::ForNode,
        EndpointScope::Zone => RequestPathText::ForZone,
    };
    let endpoints = endpoints.fill(lang, &[("count", choice.among.to_string())]);
    let is_by_hand =
        hop.service.as_ref().is_some_and(|service| service.metadata.resource_version == 0);
    let (message, mode) = match choice.by {
        SelectionMethod::Rules(_) if is_by_hand => (RequestPathText::ByHand, String::new()),
        SelectionMethod::Rules(balancing) => {
            let message = match balancing.scheduler() {
                None => RequestPathText::Random,
                Some(IpvsScheduler::RoundRobin) => RequestPathText::InTurn,
                Some(IpvsScheduler::SourceHashing) => RequestPathText::ByAddress,
            };
            (message, balancing.mode.write())
        }
        SelectionMethod::Affinity => (RequestPathText::AsBefore, String::new()),
        SelectionMethod::Client => (RequestPathText::ByClient, String::new()),
        SelectionMethod::Controller => (RequestPathText::ByController, String::new()),
    };
    let (node, service) = (hop.node.as_str(), hop.called.name.as_str());
    message
        .fill(lang, &[("node", node), ("mode", &mode), ("ends", &endpoints), ("service", service)])
}

/// Explains why the proxy rules selected no pod. `None` if the request failed earlier.
fn describe_missing_endpoint(
    hop: &ConnectionHop,
    lost: Option<RequestLossReason>,
    lang: Lang,
) -> Option<String> {
    let has_address = hop.lookup.as_ref().is_none_or(|lookup| match &lookup.answer {
        DnsAnswer::Found(found) => !found.service.spec.is_headless(),
        DnsAnswer::NoName | DnsAnswer::NoServer | DnsAnswer::Awaited => false,
    });
    let is_closed = matches!(
        lost,
        Some(RequestLossReason::Closed | RequestLossReason::Pending | RequestLossReason::Leaves)
    );
    let message =
        if hop.service.is_some() { RequestPathText::NoPod } else { RequestPathText::NoRule };
    (has_address && !is_closed).then(|| message.fill(lang, &[("node", hop.node.as_str())]))
}
