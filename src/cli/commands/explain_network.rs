//! `prova explain FILE "request customers"`: the path of a client's last requests, and the pods
//! that answered. `prova explain FILE "dns shop/db"`: the DNS records of a Service.

use serde_json::json;

use crate::api::ObjectKey;
use crate::lab::Run;
use crate::narration::request_network_path::{self, Section};
use crate::observe::Observation;
use crate::texts::network::WayWords as W;
use crate::texts::{Key as _, Lang};
use crate::wire::dns;

use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Paint, Screen};

/// A question about the network.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Network {
    /// Which way the requests of this client take.
    Request(String),
    /// Which records this Service has.
    Dns(ObjectKey),
}

impl Network {
    /// Reads `request CLIENT`, `dns NAME`, `dns NAMESPACE/NAME` or `dns NAME.NAMESPACE…`; none for any
    /// other question.
    pub(in crate::cli) fn read(text: &str) -> Option<Network> {
        let (word, rest) = text.trim().split_once(' ')?;
        let rest = rest.trim();
        let service = || match rest.split_once('/') {
            Some((namespace, name)) => ObjectKey::new(namespace, name),
            None => {
                let mut parts = rest.split('.');
                let name = parts.next().unwrap_or_default();
                ObjectKey::new(parts.next().unwrap_or("default"), name)
            }
        };
        match word {
            "request" => Some(Network::Request(rest.to_owned())),
            "dns" => Some(Network::Dns(service())),
            _ => None,
        }
    }

    /// Answers it for this moment.
    pub(in crate::cli) fn answer(&self, run: &Run, as_json: bool, screen: &mut Screen) -> Exit {
        let Some(seen) = run.seen() else { return Exit::Fine };
        let lang = if as_json { Lang::En } else { screen.lang };
        let sections = match self {
            Network::Dns(service) => vec![records(run, (seen, service), lang)],
            Network::Request(client) => match seen.ways.of(client) {
                Some(own) => request_network_path::sections(own, seen, (lang, as_json)),
                None => return unknown(client, seen, screen),
            },
        };
        if as_json {
            let all = sections.iter().map(|(title, lines)| json!({"title": title, "lines": lines}));
            let (all, at) = (all.collect::<Vec<_>>(), run.now().as_nanos());
            screen
                .line(&json!({"schema": "prova.network/1", "at_ns": at, "told": all}).to_string());
            return Exit::Fine;
        }
        for (title, lines) in &sections {
            screen.line(&screen.painted(title, Paint::Bold));
            let width = lines.iter().map(|(label, _)| label.chars().count()).max().unwrap_or(0);
            for (label, text) in lines {
                screen.wrapped(&format!("  {label:width$}  "), text, Paint::Plain, width + 4);
            }
        }
        Exit::Fine
    }
}

fn records(run: &Run, (seen, service): (&Observation, &ObjectKey), lang: Lang) -> Section {
    let (name, ttl) = (dns::name_of(service), run.sim().world().dns_ttl());
    let records = seen.model.records(service);
    let title = if records.is_empty() { W::NoRecords } else { W::Records };
    let lines = records
        .iter()
        .map(|own| (own.name.clone(), request_network_path::record(own, ttl)))
        .collect();
    (title.fill(lang, &[("name", name.as_str()), ("service", service.name.as_str())]), lines)
}

fn unknown(client: &str, seen: &Observation, screen: &mut Screen) -> Exit {
    let mut text = W::NoRequests.fill(screen.lang, &[("client", client)]);
    let names: Vec<&str> = seen.metrics.clients.keys().map(|name| name.as_str()).collect();
    if !names.is_empty() {
        text = format!("{text} {}", W::Clients.fill(screen.lang, &[("names", names.join(", "))]));
    }
    screen.complain(&text);
    Exit::Usage
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_is_named_as_kubectl_or_as_dns_names_it() {
        for text in ["dns shop/db", "dns db.shop", "dns db.shop.svc.cluster.local"] {
            assert_eq!(Network::read(text), Some(Network::Dns(ObjectKey::new("shop", "db"))));
        }
        assert_eq!(Network::read("request a b"), Some(Network::Request("a b".to_owned())));
        assert_eq!(Network::read("pod/dns"), None);
    }
}
