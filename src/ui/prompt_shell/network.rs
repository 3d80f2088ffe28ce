//! The workstation's requests to the cluster, and the ports that kubectl forwards.

use std::collections::BTreeMap;
use std::task::Poll;

use prova_apimachinery::message::{Caller, Request, Response};
use prova_kubectl::IoReply;
use prova_rest_api::network::{decode_reply, encode_request, indent_json, is_pretty_print};
use prova_shell::{NetworkReply, NetworkRequest, Pid};

use crate::api_proxy;
use crate::kernel::{SimTime, Span};
use crate::runner::{ClientOutput, OpenClientRequests, Run, Timeline};
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::Workstation;
use super::typed_command::network_text;

pub(super) const LOOPBACK: &str = "127.0.0.1";
/// The shortest time that a background job waits for a reply. A read from the API server takes no time, so a loop
/// of reads would otherwise never block.
const MIN_BACKGROUND_LATENCY: Span = Span::millis(1);

#[derive(Debug, Default)]
pub(super) struct Network {
    foreground: Requests,
    background: Requests,
    /// The replies that background jobs wait for, by the ID of the request.
    background_replies: BTreeMap<u64, HeldReply>,
    listeners: BTreeMap<u16, Listener>,
    /// Whether a host name was not resolved, and the command has not reported that yet.
    pub(super) is_name_unknown: bool,
    /// The command line that was entered last.
    pub(super) line: String,
    /// Whether a background job was running then, which may also send requests.
    has_background_job: bool,
}

/// The requests in flight, either of the command line or of the background jobs.
#[derive(Debug, Default)]
struct Requests {
    clients: OpenClientRequests,
    pending: BTreeMap<u64, Destination>,
    /// Whether the line that was entered last sent the latest request.
    is_from_line: bool,
}

#[derive(Debug)]
struct HeldReply {
    sent_at: SimTime,
    /// `None` while the request is in flight.
    reply: Option<NetworkReply>,
}

/// Where a request went, which decides how its response is read.
#[derive(Clone, Copy, Debug)]
enum Destination {
    /// This port of a node, a load balancer or an Ingress.
    Cluster(u16),
    /// A pod, through this local port of `kubectl port-forward`.
    Forwarded(u16),
    /// The API server, or a pod behind its `proxy` subresource.
    Api { is_indented: bool },
    /// The API server's port, for a connection without a request.
    ApiPort,
}

#[derive(Debug)]
struct Listener {
    pid: Pid,
    /// The template for the requests that `kubectl port-forward` sends to the pod. `None` for `kubectl
    /// proxy`.
    forward: Option<Request>,
    caller: Caller,
    /// The replies that kubectl has not received yet.
    backlog: Vec<IoReply>,
}

impl Requests {
    /// Sends the queued requests, and returns those that have been answered.
    fn poll(
        &mut self,
        line: &str,
        timeline: &mut Timeline,
    ) -> Vec<(u64, Destination, ClientOutput)> {
        let mut answered = Vec::new();
        if self.pending.is_empty() {
            return answered;
        }
        let line = self.is_from_line.then_some(line);
        self.clients.set_typed_command(line.and_then(|line| network_text(line, timeline.run())));
        for (id, output) in self.clients.poll(timeline, true) {
            let Some(destination) = self.pending.remove(&id) else { continue };
            self.clients.cancel(id);
            answered.push((id, destination, output));
        }
        answered
    }
}

impl Network {
    pub(super) fn on_command_line(&mut self, line: &str, has_background_job: bool) {
        (self.line, self.has_background_job) = (line.to_owned(), has_background_job);
    }

    pub(super) fn is_waiting(&self) -> bool {
        !self.foreground.pending.is_empty() || !self.background_replies.is_empty()
    }

    pub(super) fn has_foreground_request(&self) -> bool {
        !self.foreground.pending.is_empty()
    }

    pub(super) fn has_background_request(&self) -> bool {
        !self.background_replies.is_empty()
    }

    pub(super) fn drop_background_requests(&mut self) {
        self.background = Requests::default();
        self.background_replies.clear();
    }

    pub(super) fn listen(
        &mut self,
        pid: Pid,
        port: u16,
        forward: Option<Request>,
        caller: Caller,
    ) -> IoReply {
        if self.listeners.contains_key(&port) {
            return IoReply::Failed(format!(
                "listen tcp4 {LOOPBACK}:{port}: bind: address already in use"
            ));
        }
        self.listeners.insert(port, Listener { pid, forward, caller, backlog: Vec::new() });
        IoReply::Done
    }

    pub(super) fn accept(&mut self, pid: Pid) -> Poll<IoReply> {
        let listener = self
            .listeners
            .values_mut()
            .find(|listener| listener.pid == pid && !listener.backlog.is_empty());
        listener.map_or(Poll::Pending, |listener| Poll::Ready(listener.backlog.remove(0)))
    }

    pub(super) fn close_ports(&mut self, pid: Pid) {
        self.listeners.retain(|_, listener| listener.pid != pid);
    }

    /// Errors: the reply to a request that is not sent.
    fn route(&mut self, request: &NetworkRequest) -> Result<(Request, Destination), NetworkReply> {
        let (host, port) = request.destination();
        let is_connect = matches!(request, NetworkRequest::Connect { .. });
        let has_port = is_connect || matches!(request, NetworkRequest::Http { .. });
        if !has_port || !["localhost", LOOPBACK, "0.0.0.0", "::1", "[::1]"].contains(&host) {
            return Ok((encode_request(request), Destination::Cluster(port)));
        }
        let api_request = if let Some(listener) = self.listeners.get_mut(&port) {
            listener.backlog.push(IoReply::Connection(port));
            if is_connect {
                return Err(NetworkReply::Connected { address: LOOPBACK.to_owned() });
            }
            if let Some(forward) = &listener.forward {
                let Request { body, content_type, .. } = encode_request(request);
                return Ok((
                    Request { body, content_type, ..forward.clone() },
                    Destination::Forwarded(port),
                ));
            }
            api_proxy::to_request(request, &listener.caller)?
        } else if port != api_proxy::SERVER_PORT {
            return Err(NetworkReply::Refused { address: LOOPBACK.to_owned() });
        } else if is_connect {
            // Any response shows that the port is open.
            return Ok((Request::new("GET", "/version"), Destination::ApiPort));
        } else {
            api_proxy::to_direct_request(request)?
        };
        let is_indented =
            is_pretty_print(&api_request) && !api_proxy::leads_to_pod(&api_request.target);
        Ok((api_request, Destination::Api { is_indented }))
    }

    fn read_response(&mut self, destination: Destination, mut response: Response) -> NetworkReply {
        match destination {
            Destination::Cluster(_) => decode_reply(&response),
            Destination::Forwarded(port) => match self.listeners.get_mut(&port) {
                Some(listener) => listener.relay(&response),
                None => decode_reply(&response),
            },
            Destination::Api { is_indented } => {
                if is_indented {
                    indent_json(&mut response);
                }
                api_proxy::to_reply(response)
            }
            Destination::ApiPort => NetworkReply::Connected { address: LOOPBACK.to_owned() },
        }
    }
}

impl Listener {
    fn relay(&mut self, response: &Response) -> NetworkReply {
        let address = LOOPBACK.to_owned();
        let reply = decode_reply(response);
        if let NetworkReply::Http { status, headers, body, .. } = reply {
            NetworkReply::Http { address, status, headers, body }
        } else if let NetworkReply::Refused { .. } = reply {
            // Source: kubernetes/client-go:tools/portforward/portforward.go `ErrLostConnectionToPod`.
            self.backlog.push(IoReply::Failed("lost connection to pod".to_owned()));
            NetworkReply::Refused { address }
        } else {
            reply
        }
    }
}

impl Workstation {
    /// The last command line with its credentials hidden, or its first word if it may hold a Secret's content.
    pub fn masked_line(&self, run: &Run) -> String {
        let line = &self.network.line;
        network_text(line, run)
            .unwrap_or_else(|| line.split(' ').next().unwrap_or_default().to_owned())
    }

    pub(super) fn send_request(&mut self, id: u64, request: &NetworkRequest, is_background: bool) {
        let is_from_line =
            !self.network.has_background_job || self.network.line.contains(request.destination().0);
        if is_background {
            let held = HeldReply { sent_at: self.now, reply: None };
            self.network.background_replies.insert(id, held);
        }
        let (encoded, destination) = match self.network.route(request) {
            Ok(routed) => routed,
            Err(reply) => return self.on_reply(id, reply),
        };
        let has_body = matches!(request, NetworkRequest::Http { body, .. } if !body.is_empty());
        let is_for_pod = !matches!(destination, Destination::Api { .. })
            || api_proxy::leads_to_pod(&encoded.target);
        if has_body && is_for_pod && !std::mem::replace(&mut self.is_body_noted, true) {
            self.note(ShellText::BodyIgnored.text(self.lang));
        }

        let requests =
            if is_background { &mut self.network.background } else { &mut self.network.foreground };
        requests.is_from_line = is_from_line;
        requests.pending.insert(id, destination);
        requests.clients.enqueue_request(id, encoded);
    }

    /// Polls the requests of the command line, which may advance the clock. Returns whether any was answered.
    pub(super) fn poll_foreground_requests(&mut self, timeline: &mut Timeline) -> bool {
        let Network { foreground, line, .. } = &mut self.network;
        // A write must not advance the clock past a command's timeout, or the command would accept a late response.
        foreground.clients.set_deadline(self.wake_at);
        let outputs = foreground.poll(line, timeline);

        let is_answered = !outputs.is_empty();
        for (id, destination, output) in outputs {
            self.on_output(id, destination, output);
        }
        is_answered
    }

    /// Polls the requests of background jobs. Returns whether any of their commands got its reply.
    pub(super) fn poll_background_requests(&mut self, timeline: &mut Timeline) -> bool {
        let Network { background, line, .. } = &mut self.network;
        let outputs = timeline.with_held_clock(|timeline| background.poll(line, timeline));
        for (id, destination, output) in outputs {
            self.on_output(id, destination, output);
        }

        let mut is_answered = false;
        for (id, held) in std::mem::take(&mut self.network.background_replies) {
            let is_early =
                (held.sent_at..held.sent_at + MIN_BACKGROUND_LATENCY).contains(&self.now);
            match held.reply {
                Some(reply) if !is_early => {
                    self.on_reply(id, reply);
                    is_answered = true;
                }
                Some(_) | None => _ = self.network.background_replies.insert(id, held),
            }
        }
        is_answered
    }

    fn on_output(&mut self, id: u64, destination: Destination, output: ClientOutput) {
        let reply = match output {
            ClientOutput::Response(response) => self.network.read_response(destination, response),
            ClientOutput::Refused => NetworkReply::Refused { address: LOOPBACK.to_owned() },
            ClientOutput::Head(_) | ClientOutput::Data(_) | ClientOutput::End => {
                NetworkReply::NotSimulated("?watch, ?follow".to_owned())
            }
        };
        if matches!(destination, Destination::Cluster(api_proxy::SERVER_PORT))
            && matches!(reply, NetworkReply::Refused { .. })
        {
            self.note(ShellText::UseApiAddress.text(self.lang));
        }
        self.on_reply(id, reply);
    }

    /// Passes a reply to its command, or holds it for a background job.
    fn on_reply(&mut self, id: u64, reply: NetworkReply) {
        if let Some(held) = self.network.background_replies.get_mut(&id) {
            held.reply = Some(reply);
            return;
        }
        self.network.is_name_unknown =
            matches!(reply, NetworkReply::NoName | NetworkReply::NoServer);
        self.table.answer(id, reply);
    }
}
