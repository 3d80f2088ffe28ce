//! Computes the HTTP response of a container's server, for shell commands, HTTP probes and a scenario's
//! traffic.

use prova_shell::GuessKind;
use prova_shell::network::{ASSUMED_HEADER, NetworkReply, NetworkRequest};

use crate::api::{Container, Pod};
use crate::images::models::nginx::{NginxAction, StatusSource, Upstream};
use crate::images::servers::{HttpRequest, HttpResponse, ServerProcess, status_page};
use crate::kernel::{OrderedMap, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ProbeKind, ProbeOutcome};
use crate::wire::network_messages::{Exchange, NetworkMessage, Requester};
use crate::wire::request_failure::FailureReason;

use super::pod_requests::{http_reply, http_request};
use crate::runtime::Runtime;

/// nginx's default `proxy_connect_timeout`.
pub(crate) const PROXY_TIMEOUT: Span = Span::secs(60);
/// Simplified: a request in a proxy loop fails after this many hops, rather than when connections are
/// exhausted.
const MAX_PROXY_HOPS: u8 = 8;

pub(crate) enum Served {
    Response(HttpResponse, Option<StatusSource>),
    Proxy(Upstream),
    /// The server does not support the request's protocol.
    WrongProtocol,
    Unknown,
}

/// The client that waits for a proxy's response.
#[derive(Clone, Debug)]
pub(crate) enum ProxyClient {
    /// A shell command's request, and the port on which the proxy received it.
    Command(Box<Exchange>, i32),
    Probe(ProbeKind),
    /// A scenario's client, and the number of its request.
    Traffic(Slot, u64),
}

#[derive(Clone, Debug)]
struct UpstreamCall {
    container: ContainerId,
    client: ProxyClient,
    /// The upstream servers that the proxy has not tried yet.
    remaining: Upstream,
    /// The host and port of the upstream server that the proxy tried last.
    tried: String,
    deadline: SimTime,
}

/// The requests that the proxies of a machine have sent to their upstream servers.
#[derive(Clone, Debug, Default)]
pub(crate) struct UpstreamCalls {
    calls: OrderedMap<u64, UpstreamCall>,
    last_id: u64,
}

impl Runtime {
    pub(crate) fn has_error_statuses(&self, pod: &Pod, container: &Container) -> bool {
        ServerProcess { catalog: &self.config.catalog, pod, container, now: SimTime::ZERO }
            .has_error_statuses()
    }

    pub(crate) fn server_process(
        &self,
        now: SimTime,
        id: ContainerId,
    ) -> Option<ServerProcess<'_>> {
        let (process, sandbox) = self.process_and_sandbox(id)?;
        let container = self.server_container(id).or(process.index.of(&sandbox.pod.spec))?;
        Some(ServerProcess { catalog: &self.config.catalog, pod: &sandbox.pod, container, now })
    }

    /// Determines how a container's server handles a request to a port. Call `catch_up` first, so that the
    /// pod's files are current.
    pub(crate) fn serve(
        &self,
        now: SimTime,
        id: ContainerId,
        (request, port): (&HttpRequest<'_>, i32),
        tls: bool,
    ) -> Served {
        let Some(server) = self.server_process(now, id) else { return Served::Unknown };
        let read = |path: &str| self.read_page(id, path);
        let Some(nginx) = self.nginx_of(id) else {
            if server.rejects_protocol(tls) {
                return Served::WrongProtocol;
            }
            return server
                .respond(request, &read)
                .map_or(Served::Unknown, |response| Served::Response(response, None));
        };
        let mut source = None;
        let action = match nginx.is_tls(port) {
            Some(false) if tls => return Served::WrongProtocol,
            Some(true) if !tls => Some(NginxAction::Respond(status_page(400))),
            Some(_) | None => {
                nginx.route((request, port), &server.pod.metadata.name, &read, &mut source)
            }
        };
        match action {
            Some(NginxAction::Respond(mut response)) => {
                response.1.insert(0, nginx.server_header((request, port), server.name()));
                Served::Response(response, source)
            }
            Some(NginxAction::Proxy(upstream)) => Served::Proxy(upstream),
            None => Served::Unknown,
        }
    }

    /// Writes an access log entry for a request from a shell command.
    pub(crate) fn log_request(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        request: (&HttpRequest<'_>, i32),
        response: &HttpResponse,
    ) -> Option<()> {
        let line = self.server_process(cx.now(), id)?.request_log(request.0, response)?;
        let path = match self.nginx_of(id) {
            Some(nginx) => nginx.access_log(request, &|path| self.is_in_volume(id, path))?,
            None => String::new(),
        };
        // Call `append_log` even if the line goes to a file, so that the request is counted as logged.
        self.append_log(cx, id, if path.is_empty() { &line } else { "" });
        (!path.is_empty()).then_some(())?;
        self.change_files(cx, id, |files, now| files.append(&path, line.as_bytes(), now).ok())
    }

    /// Forwards a request to the first of a proxy's upstream servers that accepts it.
    pub(crate) fn call_upstream(
        &mut self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        (client, timeout): (ProxyClient, Span),
        mut remaining: Upstream,
    ) {
        // Derive the ID from the current time, so that a reply to a call from before a reboot cannot match
        // it.
        let id = (self.upstream_calls.last_id + 1).max(cx.now().as_nanos());
        let first =
            usize::try_from(self.upstream_calls.last_id / 1000 % remaining.len().max(1) as u64)
                .unwrap_or(0);
        remaining.rotate_left(first);
        let call = UpstreamCall {
            container,
            client,
            remaining,
            tried: String::new(),
            deadline: cx.now() + timeout,
        };
        self.upstream_calls.calls.insert(id, call);
        self.upstream_calls.last_id = id;
        cx.after(
            timeout,
            NetworkMessage::Reply(
                Requester::Upstream(id),
                NetworkReply::TimedOut { address: String::new() },
            ),
        );
        self.on_upstream_reply(cx, id, NetworkReply::NoName);
    }

    pub(crate) fn on_upstream_reply(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        reply: NetworkReply,
    ) -> Option<()> {
        let mut call = self.upstream_calls.calls.remove(&id)?;
        let has_answered = matches!(reply, NetworkReply::Http { .. });
        let response = match reply {
            NetworkReply::TimedOut { .. } | NetworkReply::NoServer if cx.now() >= call.deadline => {
                Some(status_page(504))
            }
            NetworkReply::TimedOut { .. } | NetworkReply::NoServer => {
                self.upstream_calls.calls.insert(id, call);
                return None;
            }
            NetworkReply::Http { status, mut headers, body, .. } => {
                headers.retain(|(name, _)| name != "Content-Length");
                Some((status, headers, body))
            }
            NetworkReply::NotSimulated(subject) => {
                self.record_guess(call.container, GuessKind::Response, &subject);
                None
            }
            NetworkReply::NoName
            | NetworkReply::Refused { .. }
            | NetworkReply::Records(_)
            | NetworkReply::Connected { .. } => {
                let next = call.remaining.pop();
                if let Some((host, port)) = next.as_ref().map(NetworkRequest::destination) {
                    call.tried = format!("{host}:{port}");
                }
                if let Some(exchange) =
                    next.and_then(|request| self.upstream_exchange((cx.me(), id), &call, request))
                {
                    cx.after(Span::ZERO, NetworkMessage::Route(exchange));
                    self.upstream_calls.calls.insert(id, call);
                    return None;
                }
                Some(status_page(502))
            }
        };
        self.answer_proxy_client(cx, call, response, has_answered)
    }

    fn upstream_exchange(
        &self,
        (machine, id): (Slot, u64),
        call: &UpstreamCall,
        request: NetworkRequest,
    ) -> Option<Exchange> {
        let (_, sandbox) = self.process_and_sandbox(call.container)?;
        let mut exchange =
            Exchange::new((machine, Requester::Upstream(id)), request, sandbox.ip.clone());
        (exchange.pod, exchange.accepts_placeholder) = (Some(sandbox.pod.clone()), false);
        if let ProxyClient::Command(client, _) = &call.client {
            (exchange.accepts_placeholder, exchange.proxy_hops) =
                (client.accepts_placeholder, client.proxy_hops + 1);
        }
        (exchange.proxy_hops < MAX_PROXY_HOPS).then_some(exchange)
    }

    /// Sends the proxy's response to its client. An unknown response is assumed to be a success.
    fn answer_proxy_client(
        &mut self,
        cx: &mut Cx<'_>,
        call: UpstreamCall,
        response: Option<HttpResponse>,
        has_answered: bool,
    ) -> Option<()> {
        let status = response.as_ref().map_or(200, |(status, ..)| *status);
        match call.client {
            ProxyClient::Command(exchange, port) => {
                let is_known = |response: &&HttpResponse| {
                    response.1.iter().all(|(name, _)| name != ASSUMED_HEADER)
                };
                if let Some((response, (request, _))) =
                    response.as_ref().filter(is_known).zip(http_request(&exchange))
                {
                    self.log_request(cx, call.container, (&request, port), response);
                }
                let unknown = || NetworkReply::NotSimulated(exchange.destination().0.to_owned());
                exchange.reply(
                    cx,
                    Span::ZERO,
                    response.map_or_else(unknown, |response| http_reply(&exchange, response)),
                );
            }
            ProxyClient::Probe(probe) if cx.now() >= call.deadline => self.report_probe(
                cx,
                (call.container, probe),
                Span::ZERO,
                Ok(ProbeOutcome::TimedOut),
            ),
            ProxyClient::Probe(probe) => self.report_probe(
                cx,
                (call.container, probe),
                Span::ZERO,
                crate::runtime::handler_execution::outcome_of(status),
            ),
            ProxyClient::Traffic(..) if cx.now() >= call.deadline => {}
            ProxyClient::Traffic(client, request) => {
                let reason = FailureReason::Upstream { host: call.tried, has_answered };
                self.answer_traffic(
                    cx,
                    call.container,
                    (client, request),
                    (status >= 400).then_some((status, reason)),
                )
            }
        }
        Some(())
    }
}
