//! `etcdctl`, run by the same user: sends requests to an etcd member, bypassing the API server.
//!
//! A command with several endpoints connects to all of them, and sends its request once: to the first
//! that answers. `move-leader` takes the one that leads.
//!
//! Simplified: `txn` has the time limit of other commands, and `move-leader` skips a dead endpoint
//! where the real one gives up.
//! Source: etcd-io/etcd:etcdctl/ctlv3/command; client/v3/retry_interceptor.go.

mod keep_alive;
mod output;
mod watch;

use crate::api::Str;
use crate::kernel::{OrderedMap, Slot, Span};
use crate::wire::etcd::{
    CompareTarget, EtcdError, EtcdIn, EtcdReply, EtcdRequest, EtcdResponse, EtcdResult, LeaseId,
    RequestOp,
};
use crate::wire::etcdctl_commands::{self, EtcdctlRequest, LAST_LEASE};
use crate::wire::kubectl_messages::{Command, KubectlIn};
use crate::wire::{Cx, Note};

use keep_alive::KeepAlive;
use watch::Watches;

/// How long it waits for an answer.
/// Source: etcd-io/etcd:etcdctl/ctlv3/ctl.go, `defaultCommandTimeOut`.
const COMMAND_TIMEOUT: Span = Span::secs(5);

/// Commands that wait for etcd, by their number.
#[derive(Clone, Debug, Default)]
pub(super) struct Etcdctl {
    waiting: OrderedMap<u64, Waiting>,
    watches: Watches,
    keep_alives: OrderedMap<u64, KeepAlive>,
    /// The leases that commands were granted, oldest first.
    leases: Vec<LeaseId>,
}

/// A command that is one request.
#[derive(Clone, Debug)]
struct Waiting {
    text: Str,
    request: EtcdRequest,
    endpoints: Vec<(Slot, Str)>,
    /// Those that have answered a connection attempt and were not asked yet.
    connected: Vec<Slot>,
    /// Whether a member has the request.
    is_sent: bool,
}

impl Etcdctl {
    pub(super) fn begin(&mut self, cx: &mut Cx<'_>, id: u64, command: Command) {
        let text: Str = command.to_string().into();
        print(cx, &text, None);
        let (endpoints, mut request) = if let Command::Etcdctl { to, request, .. } = command {
            (vec![(to, Str::new())], EtcdctlRequest::Plain(*request))
        } else if let Command::EtcdctlAt { endpoints, request, .. } = command {
            (endpoints, *request)
        } else {
            return;
        };
        if endpoints.is_empty()
            && let Err(error) = text.parse::<etcdctl_commands::Etcdctl>()
        {
            return print(cx, &text, Some(Err(arcstr::format!("Error: {}", error))));
        }
        if self.name_leases(&mut request).is_none() {
            let error =
                "Error: bad lease ID arg (no such lease was granted yet), expecting ID in Hex";
            return print(cx, &text, Some(Err(error.into())));
        }
        let slots = endpoints.iter().map(|(slot, _)| *slot).collect();
        match request {
            EtcdctlRequest::Plain(request) => {
                let connected = Vec::new();
                self.ask(cx, id, Waiting { text, request, endpoints, connected, is_sent: false });
            }
            EtcdctlRequest::Watch(wish, lasting) => {
                self.watches.begin(cx, (id, text), (slots, wish), lasting);
            }
            EtcdctlRequest::KeepAlive(lease, lasting) => {
                let running = KeepAlive::begin(cx, (id, text), (slots, lease), lasting);
                self.keep_alives.insert(id, running);
            }
            EtcdctlRequest::CompactAll => {
                print(cx, &text, Some(Err("Error: $rev is not set".into())));
            }
        }
    }

    fn ask(&mut self, cx: &mut Cx<'_>, id: u64, mut command: Waiting) {
        let seeks_leader = matches!(command.request, EtcdRequest::MoveLeader(_));
        command.is_sent = command.endpoints.len() == 1 && !seeks_leader;
        let first = if command.is_sent { &command.request } else { &EtcdRequest::Status };
        command.endpoints.iter().for_each(|(to, _)| send(cx, *to, id, first.clone()));
        cx.after(COMMAND_TIMEOUT, KubectlIn::GiveUp(id));
        self.waiting.insert(id, command);
    }

    /// Puts the ID in the place of each `$lease`; none if that lease was not granted.
    fn name_leases(&self, request: &mut EtcdctlRequest) -> Option<()> {
        let mut ids: Vec<&mut LeaseId> = Vec::new();
        match request {
            EtcdctlRequest::KeepAlive(id, _)
            | EtcdctlRequest::Plain(
                EtcdRequest::LeaseRevoke(id) | EtcdRequest::LeaseKeepAlive(id),
            ) => {
                ids.push(id);
            }
            EtcdctlRequest::Plain(EtcdRequest::LeaseTimeToLive(asked)) => ids.push(&mut asked.id),
            EtcdctlRequest::Plain(EtcdRequest::Put(put)) => ids.push(&mut put.lease),
            EtcdctlRequest::Plain(EtcdRequest::Txn(txn)) => {
                for compare in &mut txn.compare {
                    if let CompareTarget::Lease(id) = &mut compare.target {
                        ids.push(id);
                    }
                }
                for operation in txn.success.iter_mut().chain(&mut txn.failure) {
                    if let RequestOp::Put(put) = operation {
                        ids.push(&mut put.lease);
                    }
                }
            }
            EtcdctlRequest::Plain(_) | EtcdctlRequest::CompactAll | EtcdctlRequest::Watch(..) => {}
        }
        for id in ids.into_iter().filter(|id| **id <= LAST_LEASE) {
            let nth = usize::try_from(LAST_LEASE - *id).ok()?;
            *id = *if nth == 0 { self.leases.last() } else { self.leases.get(nth - 1) }?;
        }
        Some(())
    }

    /// An answer; one that comes too late is heard by nobody.
    pub(super) fn hear(&mut self, cx: &mut Cx<'_>, from: Slot, reply: EtcdReply) {
        match reply {
            EtcdReply::Response { id, result } => {
                if self.keep_alives.get_mut(&id).is_some_and(|it| !it.hear(cx, &result)) {
                    self.keep_alives.remove(&id);
                }
                if let Some(outcome) = self.answered(cx, (from, id), &result) {
                    self.end(cx, id, outcome);
                }
            }
            EtcdReply::Watch(response) => self.watches.hear(cx, from, &response),
            // Any other command that is refused tries again until its time is over.
            EtcdReply::Refused => self.watches.lose_stream(from),
        }
    }

    /// Takes an answer, and gives the outcome if the command ends with it.
    fn answered(
        &mut self,
        cx: &mut Cx<'_>,
        (from, id): (Slot, u64),
        result: &EtcdResult,
    ) -> Option<Result<Str, Str>> {
        let command = self.waiting.get_mut(&id)?;
        let is_one_of_several = command.endpoints.len() > 1;
        match result {
            Ok(EtcdResponse::Status(status)) if command.request != EtcdRequest::Status => {
                command.connected.push(from);
                let leads = status.header.member_id == status.leader;
                if matches!(command.request, EtcdRequest::MoveLeader(_)) && !leads {
                    return command.lacks_leader();
                }
            }
            Err(EtcdError::NotSupportedForLearner) if is_one_of_several => command.is_sent = false,
            Ok(_) | Err(_) => {
                if let Ok(EtcdResponse::LeaseGrant(lease)) = result {
                    self.leases.push(lease.id);
                }
                return Some(output::answer(&command.request, result));
            }
        }
        if !command.is_sent {
            send(cx, command.connected.pop()?, id, command.request.clone());
            command.is_sent = true;
        }
        None
    }

    /// The timer of a command rings.
    pub(super) fn wake(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.watches.wake(cx, id);
        if self.keep_alives.get_mut(&id).is_some_and(|running| !running.wake(cx)) {
            self.keep_alives.remove(&id);
        }
        if let Some(command) = self.waiting.get(&id) {
            let error = output::failure(&command.request, EtcdError::DeadlineExceeded);
            self.end(cx, id, Err(error));
        }
    }

    fn end(&mut self, cx: &mut Cx<'_>, id: u64, outcome: Result<Str, Str>) {
        if let Some(command) = self.waiting.remove(&id) {
            print(cx, &command.text, Some(outcome));
        }
    }

    /// How many commands wait for their one answer.
    pub(super) fn len(&self) -> usize {
        self.waiting.len()
    }
}

impl Waiting {
    /// The error of `move-leader`, once every endpoint has said that it does not lead.
    fn lacks_leader(&self) -> Option<Result<Str, Str>> {
        let names: Vec<&str> = self.endpoints.iter().map(|(_, name)| name.as_str()).collect();
        let error = arcstr::format!("Error: no leader endpoint given at [{}]", names.join(" "));
        (self.connected.len() == self.endpoints.len() && !self.is_sent).then_some(Err(error))
    }
}

fn send(cx: &mut Cx<'_>, to: Slot, id: u64, request: EtcdRequest) {
    cx.stream(to, EtcdIn::Client { id, request: Box::new(request) });
}

/// Tells that a command was typed, or what it has printed.
fn print(cx: &mut Cx<'_>, command: &Str, outcome: Option<Result<Str, Str>>) {
    cx.note(|| Note::Kubectl { command: command.clone(), outcome });
}
