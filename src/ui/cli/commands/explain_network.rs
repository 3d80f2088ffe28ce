//! `prova explain FILE "request customers"`: the path of a client's last requests, and the pods
//! that answered. `prova explain FILE "dns shop/db"`: the DNS records of a Service.

use serde_json::json;

use crate::api::ObjectKey;
use crate::narration::client_names::client_name;
use crate::narration::explanation::{Subject, explain};
use crate::narration::request_network_path::{
    self, PathSection, build_lost_request_section, build_path_sections,
};
use crate::observe::Observation;
use crate::runner::Run;
use crate::ui_texts::network::RequestPathText;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::dns;

use crate::cli::commands::explain_json::with_explanation;
use crate::cli::exit_codes::CliExit;
use crate::cli::explanation_text::{print_chain, print_findings};
use crate::cli::output::console::{CliScreen, CliTextStyle};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum NetworkQuery {
    /// The network path of this client's requests.
    Request(String),
    /// The DNS records of this Service.
    Dns(ObjectKey),
}

impl NetworkQuery {
    /// Parses `request CLIENT`, `dns NAME`, `dns NAMESPACE/NAME` or `dns NAME.NAMESPACE…`. Returns `None` for
    /// any other query.
    pub(crate) fn parse(text: &str) -> Option<NetworkQuery> {
        let (keyword, rest) = text.trim().split_once(' ')?;
        let rest = rest.trim();
        let service = || match rest.split_once('/') {
            Some((namespace, name)) => ObjectKey::new(namespace, name),
            None => {
                let mut parts = rest.split('.');
                let name = parts.next().unwrap_or_default();
                ObjectKey::new(parts.next().unwrap_or("default"), name)
            }
        };
        match keyword {
            "request" => Some(NetworkQuery::Request(rest.to_owned())),
            "dns" => Some(NetworkQuery::Dns(service())),
            _ => None,
        }
    }

    /// Prints the result at the run's current time.
    pub(crate) fn print(&self, run: &Run, as_json: bool, screen: &mut CliScreen) -> CliExit {
        let Some(observation) = run.seen() else { return CliExit::Success };
        let lang = if as_json { Lang::En } else { screen.lang };
        let (sections, explanation) = match self {
            NetworkQuery::Dns(service) => {
                (vec![dns_section(run, (observation, service), lang)], None)
            }
            NetworkQuery::Request(name) => {
                let client = Subject::client(run, name).unwrap_or_default();
                let Some(paths) = observation.request_paths.of(&client) else {
                    return report_unknown_client(name, observation, screen);
                };
                let explanation =
                    (!screen.hides_answers).then(|| explain(run, &Subject::Client(client), lang));
                // If requests are being lost, the served requests are shown only with `--verbose`.
                let is_losing = explanation.iter().any(|found| !found.diagnosis.is_empty());
                let sections = if is_losing && !as_json && !screen.options.verbose {
                    Vec::from_iter(build_lost_request_section(paths, observation, lang))
                } else {
                    build_path_sections(paths, observation, (lang, as_json))
                };
                (sections, explanation)
            }
        };
        if as_json {
            let entries =
                sections.iter().map(|(title, lines)| json!({"title": title, "lines": lines}));
            let (entries, at) = (entries.collect::<Vec<_>>(), run.now().as_nanos());
            let document = json!({"schema": "prova.network/1", "at_ns": at, "told": entries});
            screen.write_line(&explanation.iter().fold(document, with_explanation).to_string());
            return CliExit::Success;
        }
        let (losing, serving): (Vec<_>, Vec<_>) =
            explanation.iter().partition(|explanation| !explanation.diagnosis.is_empty());
        for explanation in losing {
            print_findings(explanation, screen);
            print_chain(explanation, screen);
        }
        for (title, lines) in &sections {
            screen.write_line(&screen.styled(title, CliTextStyle::Bold));
            let width = lines.iter().map(|(label, _)| label.chars().count()).max().unwrap_or(0);
            for (label, text) in lines {
                screen.write_wrapped(
                    &format!("  {label:width$}  "),
                    text,
                    CliTextStyle::Plain,
                    width + 4,
                );
            }
        }
        for explanation in serving {
            print_findings(explanation, screen);
            print_chain(explanation, screen);
        }
        CliExit::Success
    }
}

fn dns_section(
    run: &Run,
    (observation, service): (&Observation, &ObjectKey),
    lang: Lang,
) -> PathSection {
    let (name, ttl) = (dns::service_fqdn(service), run.sim().world().dns_ttl());
    let records = observation.model.records(service);
    let title =
        if records.is_empty() { RequestPathText::NoRecords } else { RequestPathText::Records };
    let lines = records
        .iter()
        .map(|record| (record.name.clone(), request_network_path::format_dns_record(record, ttl)))
        .collect();
    (title.fill(lang, &[("name", name.as_str()), ("service", service.name.as_str())]), lines)
}

fn report_unknown_client(
    client: &str,
    observation: &Observation,
    screen: &mut CliScreen,
) -> CliExit {
    let mut text = RequestPathText::NoRequests.fill(screen.lang, &[("client", client)]);
    let names: Vec<&str> =
        observation.metrics.clients.keys().map(|name| client_name(screen.lang, name)).collect();
    if !names.is_empty() {
        text = format!(
            "{text} {}",
            RequestPathText::Clients.fill(screen.lang, &[("names", names.join(", "))])
        );
    }
    screen.error(&text);
    CliExit::Usage
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn service_name_parses_in_kubectl_and_dns_form() {
        for text in ["dns shop/db", "dns db.shop", "dns db.shop.svc.cluster.local"] {
            assert_eq!(
                NetworkQuery::parse(text),
                Some(NetworkQuery::Dns(ObjectKey::new("shop", "db")))
            );
        }
        assert_eq!(
            NetworkQuery::parse("request a b"),
            Some(NetworkQuery::Request("a b".to_owned()))
        );
        assert_eq!(NetworkQuery::parse("pod/dns"), None);
    }
}
