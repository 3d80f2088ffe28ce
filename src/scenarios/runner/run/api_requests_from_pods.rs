//! Answers the requests that `curl`, `wget` and `nc` in a pod send to the API server.
//!
//! Simplified: only `GET` without a watch is answered, and it takes no time.

use prova_apimachinery::message::{Credential, JSON, Request};
use prova_rest_api::RequestOutcome;
use prova_shell::{NetworkReply, NetworkRequest};
use serde_json::Value;

use crate::api::Pod;
use crate::runtime::placeholder_token;
use crate::wire::network_messages::{Exchange, NetworkMessage};

use super::Run;

/// Source: kubernetes/apiserver:pkg/endpoints/handlers/negotiation/negotiate.go `isPrettyPrint`.
fn is_pretty_print(target: &str, user_agent: &str) -> bool {
    match target.split(['?', '&']).skip(1).find_map(|pair| pair.strip_prefix("pretty=")) {
        None | Some("") => {
            ["curl", "Wget", "Mozilla/5.0"].iter().any(|name| user_agent.starts_with(name))
        }
        Some(value) => ["1", "t", "T", "true", "TRUE", "True"].contains(&value),
    }
}

impl Run {
    pub(super) fn answer_api_requests_from_pods(&mut self) {
        for exchange in self.sim.world_mut().take_api_requests() {
            let Some(pod) = &exchange.pod else { continue };
            let (reply, (runtime, requester)) =
                (self.api_reply(pod, &exchange), exchange.requester);
            self.sim.inject(runtime, NetworkMessage::Reply(requester, reply));
        }
    }

    fn api_reply(&mut self, pod: &Pod, exchange: &Exchange) -> NetworkReply {
        let address = exchange.address.clone();
        let unknown = NetworkReply::NotSimulated(exchange.destination().0.to_owned());
        let (path, headers) = match &exchange.request {
            _ if self.is_cut_off_from_api(pod) => return NetworkReply::TimedOut { address },
            NetworkRequest::Connect { .. } => return NetworkReply::Connected { address },
            NetworkRequest::Http { tls: true, method, path, headers, .. } if method == "GET" => {
                (path, headers)
            }
            NetworkRequest::Http { .. }
            | NetworkRequest::Resolve { .. }
            | NetworkRequest::Ping { .. } => return unknown,
        };
        let all = |name: &'static str| {
            let named = headers.iter().filter(move |(key, _)| key.eq_ignore_ascii_case(name));
            named.map(|(_, value)| value.trim())
        };
        let first = |name| all(name).next().unwrap_or_default();
        let credential = first("Authorization").split_once(' ');
        let token = credential
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("Bearer"))
            .map(|(_, token)| token);
        let is_unsupported =
            |name: String| name == "impersonate-uid" || name.starts_with("impersonate-extra-");
        if headers.iter().any(|(name, _)| is_unsupported(name.to_ascii_lowercase())) {
            return unknown;
        }
        let mut request = Request::new("GET", path.as_str());
        request.caller.impersonate_user = first("Impersonate-User").to_owned();
        request.caller.impersonate_groups = all("Impersonate-Group").map(str::to_owned).collect();
        request.caller.credential = match token {
            Some(token) if token == placeholder_token(pod) => {
                Credential::Token(self.rest_context(0).pod_token(pod).unwrap_or_default())
            }
            // This token is a JWT. Only the HTTP server of `prova serve` can verify its signature, so the
            // response is unknown here.
            Some(token) if token.starts_with("ey") => return unknown,
            Some(_) => Credential::Token(String::new()),
            None => Credential::Anonymous,
        };
        match prova_rest_api::handle(self.rest_context(0), &request) {
            RequestOutcome::Response(response)
                if response.status == 403 && token.is_some() && self.lacks_roles(pod) =>
            {
                unknown
            }
            RequestOutcome::Response(response) => {
                let is_indented =
                    response.content_type == JSON && is_pretty_print(path, first("User-Agent"));
                let value = is_indented
                    .then(|| serde_json::from_slice::<Value>(&response.body).ok())
                    .flatten();
                let body = value.map_or(response.body, |value| format!("{value:#}").into_bytes());
                let headers = vec![("Content-Type".to_owned(), response.content_type)];
                NetworkReply::Http { address, status: response.status, headers, body }
            }
            RequestOutcome::Refused => NetworkReply::Refused { address },
            RequestOutcome::Hangs => NetworkReply::TimedOut { address },
            RequestOutcome::Stream(..) | RequestOutcome::Write(_) => unknown,
        }
    }
}
