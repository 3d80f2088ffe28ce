//! Answers the requests that `curl`, `wget` and `nc` in a pod send to the API server.
//!
//! Simplified: only `GET` without a watch is answered, and it takes no time.

use prova_apimachinery::message::{Credential, Request};
use prova_rest_api::RequestOutcome;
use prova_shell::{NetworkReply, NetworkRequest};

use crate::api::Pod;
use crate::runtime::placeholder_token;
use crate::wire::network_messages::{Exchange, NetworkMessage};

use super::Run;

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
        let header = headers.iter().rfind(|(name, _)| name.eq_ignore_ascii_case("Authorization"));
        let token = header.and_then(|(_, value)| value.trim().strip_prefix("Bearer "));
        let mut request = Request::new("GET", path.as_str());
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
            RequestOutcome::Response(response) => {
                let headers = vec![("Content-Type".to_owned(), response.content_type)];
                NetworkReply::Http {
                    address,
                    status: response.status,
                    headers,
                    body: response.body,
                }
            }
            RequestOutcome::Refused => NetworkReply::Refused { address },
            RequestOutcome::Hangs => NetworkReply::TimedOut { address },
            RequestOutcome::Stream(..) | RequestOutcome::Write(_) => unknown,
        }
    }
}
