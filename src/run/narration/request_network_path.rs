//! Describes a request's path (DNS name, proxy rule, pod, response) and the responses per pod.

use crate::kernel::Span;
use crate::observe::{ClientRequestPaths, Observation, RequestPath, loss_reason_name};
use crate::texts::network::RequestPathText as W;
use crate::texts::{Key as _, Lang};
use crate::wire::dns::{self, DnsAnswer, DnsRecord, Lookup};
use crate::wire::kube_proxy_messages::IpvsScheduler;
use crate::wire::node_machine_messages::EntryPoint;
use crate::wire::observer_notes::RequestLost;
use crate::wire::request_hop::{EndpointChoice, EndpointScope, Hop, SelectionMethod};
use crate::wire::setting_definition::SettingValue as _;

use super::{fact_sentence, number_format};

/// The longest bar of a histogram, in letters.
const BAR: u64 = 20;
/// So many pods have a bar of their own.
const PODS_MAX: usize = 12;

/// Lines under a heading, each with what it is about.
pub type Section = (String, Vec<(String, String)>);

/// What is known of a client: his last requests, and who answered him.
#[must_use]
pub fn sections(
    own: &ClientRequestPaths,
    seen: &Observation,
    (lang, ascii): (Lang, bool),
) -> Vec<Section> {
    let mut ways = [(W::Served, &own.served), (W::Lost, &own.lost)];
    ways.sort_by_key(|(_, way)| std::cmp::Reverse(way.as_ref().map(|way| way.at)));
    let told = ways.into_iter().filter_map(|(title, way)| {
        let way = way.as_ref()?;
        Some((
            title.fill(lang, &[("at", number_format::moment(lang, way.at))]),
            lines(way, seen, lang),
        ))
    });
    let pods = histogram(own, (lang, ascii));
    let pods = (!pods.is_empty()).then(|| (W::Pods.text(lang).to_owned(), pods));
    told.chain(pods).collect()
}

/// A record as `dig` shows it, without its name.
#[must_use]
pub fn record(record: &DnsRecord, ttl: Span) -> String {
    format!("{} IN {} {}", ttl.as_secs(), record.kind, record.data)
}

fn histogram(own: &ClientRequestPaths, (lang, ascii): (Lang, bool)) -> Vec<(String, String)> {
    let mut pods: Vec<(String, u64)> =
        own.pods.iter().map(|(name, count)| (name.to_string(), *count)).collect();
    pods.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    if pods.len() > PODS_MAX {
        let others = pods.split_off(PODS_MAX - 1);
        let name = W::Others.fill(lang, &[("count", others.len().to_string())]);
        pods.push((name, others.iter().map(|(_, count)| count).sum()));
    }
    let most = pods.iter().map(|(_, count)| *count).max().unwrap_or(1);
    let line = |(name, count): (String, u64)| {
        let length = usize::try_from((count * BAR).div_ceil(most)).unwrap_or(0);
        let bar = if ascii { "#" } else { "█" }.repeat(length);
        (name, format!("{bar} {}", number_format::count(lang, count)))
    };
    pods.into_iter().map(line).collect()
}

fn lines(way: &RequestPath, seen: &Observation, lang: Lang) -> Vec<(String, String)> {
    let end = &way.end;
    let mut lines: Vec<(W, String)> = Vec::new();
    for hop in &way.hops {
        let is_led = hop.choice.as_ref().is_some_and(|own| own.by == SelectionMethod::Controller);
        match &hop.lookup {
            Some(lookup) => lines.push((W::Name, name(hop, lookup, lang))),
            None if hop.door != EntryPoint::Inside => lines.push((W::Door, door(hop, lang))),
            None => {}
        }
        if let Some(led) = end.led.as_ref().filter(|_| is_led) {
            let by = fact_sentence::object(led.kind, &led.by);
            lines.push((W::Rule, format!("{by} {}", led.rule)));
        }
        match &hop.choice {
            Some(own) => {
                let pod = &own.target;
                let at = format!("{} · {}:{} · {}", pod.pod.name, pod.address, pod.port, own.node);
                lines.extend([(W::Rule, rule(hop, own, lang)), (W::Pod, at)]);
            }
            None => lines.extend(no_pod(hop, end.lost, lang).map(|why| (W::Rule, why))),
        }
    }
    let machine = end.asked.and_then(|slot| seen.directory.machine_of(slot));
    if let Some(machine) = machine.filter(|_| way.hops.is_empty() && end.barred.is_none()) {
        lines.push((W::Door, W::Silent.fill(lang, &[("node", machine.name.as_str())])));
    }
    if let Some(barred) = &end.barred {
        lines.push((W::Policy, W::Barred.fill(lang, &[("policy", barred.policy.name.as_str())])));
    }
    let why = end.lost.map_or("", |why| fact_sentence::lost_words(loss_reason_name(why), lang));
    let args = [("took", number_format::span(lang, end.took)), ("why", why.to_owned())];
    lines.push((W::Answer, if end.lost.is_some() { W::Failed } else { W::Came }.fill(lang, &args)));
    lines.into_iter().map(|(word, text)| (word.text(lang).to_owned(), text)).collect()
}

/// What DNS said.
fn name(hop: &Hop, lookup: &Lookup, lang: Lang) -> String {
    let name = dns::name_of(&hop.called);
    let server = lookup.server.as_deref().unwrap_or_default();
    let answer = match &lookup.answer {
        DnsAnswer::NoServer => return W::NoServer.fill(lang, &[("name", name)]),
        DnsAnswer::Awaited => {
            return W::Awaited.fill(lang, &[("name", &*name), ("server", server)]);
        }
        DnsAnswer::NoName => format!("{name} → NXDOMAIN"),
        // Without Kubernetes a name is one of Docker's, or a line in somebody's table.
        DnsAnswer::Found(found) if found.service.metadata.resource_version == 0 => {
            return hop.called.name.to_string();
        }
        DnsAnswer::Found(found) => {
            let own = dns::name_of(&found.service.metadata.key());
            let records = dns::records(&found.service, &found.slices).into_iter();
            let data: Vec<String> = records.filter(|it| it.name == own).map(|it| it.data).collect();
            let data = if data.is_empty() { "NXDOMAIN".to_owned() } else { data.join(", ") };
            if own == name {
                format!("{name} → {data}")
            } else {
                format!("{name} → {own} → {data}")
            }
        }
    };
    let words = match (lookup.is_cached, server) {
        (true, _) => W::FromCache,
        (false, "") => W::Fresh,
        (false, _) => W::FromServer,
    };
    let ttl = format!("{} s", lookup.ttl.as_secs());
    words.fill(lang, &[("answer", &*answer), ("ttl", &ttl), ("server", server)])
}

/// How a client outside came in.
fn door(hop: &Hop, lang: Lang) -> String {
    let service = hop.service.as_deref();
    let mut ports = service.into_iter().flat_map(|own| &own.spec.ports);
    let port = ports.find(|own| hop.port == 0 || own.port == hop.port).map(|own| own.node_port);
    let address =
        service.filter(|_| hop.door != EntryPoint::NodePort).and_then(|it| it.ingress().next());
    let words = match (port.unwrap_or(0), address) {
        (0, _) => W::Outside,
        (_, None) => W::NodePort,
        (_, Some(_)) => W::Balancer,
    };
    let (port, address) = (port.unwrap_or(0).to_string(), address.unwrap_or_default());
    words.fill(lang, &[("node", hop.node.as_str()), ("port", &port), ("address", address)])
}

/// Who chose the pod, how, and among which.
fn rule(hop: &Hop, choice: &EndpointChoice, lang: Lang) -> String {
    let ends = match choice.reach {
        EndpointScope::Everywhere => W::Everywhere,
        EndpointScope::Local => W::Local,
        EndpointScope::Node => W::ForNode,
        EndpointScope::Zone => W::ForZone,
    };
    let ends = ends.fill(lang, &[("count", choice.among.to_string())]);
    let is_by_hand = hop.service.as_ref().is_some_and(|own| own.metadata.resource_version == 0);
    let (words, mode) = match choice.by {
        SelectionMethod::Rules(_) if is_by_hand => (W::ByHand, String::new()),
        SelectionMethod::Rules(balancing) => {
            let words = match balancing.scheduler() {
                None => W::Random,
                Some(IpvsScheduler::RoundRobin) => W::InTurn,
                Some(IpvsScheduler::SourceHashing) => W::ByAddress,
            };
            (words, balancing.mode.write())
        }
        SelectionMethod::Affinity => (W::AsBefore, String::new()),
        SelectionMethod::Client => (W::ByClient, String::new()),
        SelectionMethod::Controller => (W::ByController, String::new()),
    };
    let (node, service) = (hop.node.as_str(), hop.called.name.as_str());
    words.fill(lang, &[("node", node), ("mode", &mode), ("ends", &ends), ("service", service)])
}

/// Why the rules named no pod; none where the request did not come as far as them.
fn no_pod(hop: &Hop, lost: Option<RequestLost>, lang: Lang) -> Option<String> {
    let has_address = hop.lookup.as_ref().is_none_or(|own| match &own.answer {
        DnsAnswer::Found(found) => !found.service.spec.is_headless(),
        DnsAnswer::NoName | DnsAnswer::NoServer | DnsAnswer::Awaited => false,
    });
    let is_shut =
        matches!(lost, Some(RequestLost::Closed | RequestLost::Pending | RequestLost::Leaves));
    let words = if hop.service.is_some() { W::NoPod } else { W::NoRule };
    (has_address && !is_shut).then(|| words.fill(lang, &[("node", hop.node.as_str())]))
}
