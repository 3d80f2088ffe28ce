//! The workstation's requests to the cluster, and the ports that kubectl forwards.

use std::collections::BTreeMap;
use std::task::Poll;

use prova_apimachinery::message::{Caller, Request, Response};
use prova_kubectl::IoReply;
use prova_rest_api::network::{decode_reply, encode_request};
use prova_shell::{NetworkReply, NetworkRequest, Pid};

use crate::api_proxy;
use crate::runner::{ClientOutput, OpenClientRequests, Timeline};
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::Workstation;
use super::typed_command::network_text;

pub(super) const LOOPBACK: &str = "127.0.0.1";

#[derive(Debug, Default)]
pub(super) struct Network {
    clients: OpenClientRequests,
    /// The requests in flight, each with the local port that it went through.
    pending: BTreeMap<u64, Option<u16>>,
    listeners: BTreeMap<u16, Listener>,
    /// Whether a host name was not resolved, and the command has not reported that yet.
    pub(super) is_name_unknown: bool,
    /// The command line that was entered last.
    pub(super) line: String,
    /// Whether a background job was running then, which may also send requests.
    has_background_job: bool,
    /// Whether that line sent the latest request.
    is_from_line: bool,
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

impl Network {
    pub(super) fn on_command_line(&mut self, line: &str, has_background_job: bool) {
        (self.line, self.has_background_job) = (line.to_owned(), has_background_job);
    }

    pub(super) fn is_waiting(&self) -> bool {
        !self.pending.is_empty()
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
}

impl Listener {
    fn relay(&mut self, response: Response) -> NetworkReply {
        let address = LOOPBACK.to_owned();
        if self.forward.is_none() {
            return api_proxy::to_reply(response);
        }
        let reply = decode_reply(&response);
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
    pub(super) fn send_request(&mut self, id: u64, request: &NetworkRequest) {
        let (host, port) = match request {
            NetworkRequest::Connect { host, port } | NetworkRequest::Http { host, port, .. } => {
                (host, Some(*port))
            }
            NetworkRequest::Resolve { name: host } | NetworkRequest::Ping { host } => (host, None),
        };
        self.network.is_from_line =
            !self.network.has_background_job || self.network.line.contains(host.as_str());
        let local_port = port.filter(|_| {
            ["localhost", LOOPBACK, "0.0.0.0", "::1", "[::1]"].contains(&host.as_str())
        });
        let (mut encoded, address) = (encode_request(request), LOOPBACK.to_owned());
        let mut is_body_ignored =
            matches!(request, NetworkRequest::Http { body, .. } if !body.is_empty());
        if let Some(port) = local_port {
            let Some(listener) = self.network.listeners.get_mut(&port) else {
                return self.table.answer(id, NetworkReply::Refused { address });
            };
            listener.backlog.push(IoReply::Connection(port));
            let NetworkRequest::Http { path, .. } = request else {
                return self.table.answer(id, NetworkReply::Connected { address });
            };
            encoded = match &listener.forward {
                Some(forward) => Request {
                    body: encoded.body,
                    content_type: encoded.content_type,
                    ..forward.clone()
                },
                None => {
                    is_body_ignored &= api_proxy::leads_to_pod(path);
                    match api_proxy::to_request(request, &listener.caller) {
                        Ok(request) => request,
                        Err(reply) => return self.table.answer(id, reply),
                    }
                }
            };
        }
        if is_body_ignored && !std::mem::replace(&mut self.is_body_noted, true) {
            self.note(ShellText::BodyIgnored.text(self.lang));
        }
        self.network.pending.insert(id, local_port);
        self.network.clients.enqueue_request(id, encoded);
    }

    /// Polls the requests in flight. Returns whether any of them was answered.
    pub(super) fn poll_network(&mut self, timeline: &mut Timeline) -> bool {
        let Network { clients, pending, listeners, is_name_unknown, line, is_from_line, .. } =
            &mut self.network;
        let count = pending.len();
        if count > 0 {
            let line = is_from_line.then_some(line.as_str());
            clients.set_typed_command(line.and_then(|line| network_text(line, timeline.run())));
        }
        for (id, output) in if count == 0 { Vec::new() } else { clients.poll(timeline, true) } {
            let Some(port) = pending.remove(&id) else { continue };
            clients.cancel(id);
            let reply = match (output, port.and_then(|port| listeners.get_mut(&port))) {
                (ClientOutput::Response(response), Some(listener)) => listener.relay(response),
                (ClientOutput::Response(response), None) => decode_reply(&response),
                (ClientOutput::Refused, _) => {
                    NetworkReply::Refused { address: LOOPBACK.to_owned() }
                }
                (ClientOutput::Head(_) | ClientOutput::Data(_) | ClientOutput::End, _) => {
                    NetworkReply::NotSimulated("?watch, ?follow".to_owned())
                }
            };
            *is_name_unknown = matches!(reply, NetworkReply::NoName | NetworkReply::NoServer);
            self.table.answer(id, reply);
        }
        self.branches.extend(clients.take_branches());
        pending.len() != count
    }
}
