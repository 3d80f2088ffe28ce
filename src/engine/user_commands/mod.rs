//! The actor that runs a user's commands, with the requests that kubectl and etcdctl would send.
//!
//! It has no special powers: it connects through the balancer like everybody, waits
//! for answers, and sees errors. A command is a small program (`Job`): each answer decides the
//! next call.
//! A command that fails is an error message and nothing more: nobody types it again.
//!
//! | file | what lives there |
//! |---|---|
//! | `mod` | the actor: jobs, answers, retries, what is noted |
//! | `command_state_machines` | each command's program |
//! | `apply` `drain` | that of `kubectl apply`, and of `kubectl drain` |
//! | `edits` | `set image`, `rollout`, `create job`, `taint` and `label`, by the rules of the built-in kubectl |
//! | `three_way_merge` | what an apply makes of three versions of an object |
//! | `etcdctl` | questions to etcd itself |
//! | `etcd_load` | clients that put a load on etcd |
//! | `list_flood` | a careless program on the same machine |
//!
//! Layer: 3
//! Imports: kernel, api, wire, client

mod apply;
mod command_state_machines;
mod drain;
mod edits;
mod etcd_load;
mod etcdctl;
mod list_flood;
pub mod three_way_merge;

#[doc(hidden)]
pub use crate::aliases::user_commands::*;

use std::sync::Arc;

use crate::api::Str;
use crate::client::ApiClient;
use crate::client::ClientConfig;
use crate::client::Incoming;
use crate::kernel::Start;
use crate::kernel::{OrderedMap, Slot};
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::credentials::{Credential, Login};
use crate::wire::etcd::EtcdReply;
use crate::wire::kubectl_messages::{Command, KubectlIn};

use command_state_machines::{Job, Next};
use etcdctl::Etcdctl;
use list_flood::Running;

/// kubectl's limit of calls per second.
/// Source: kubernetes/kubectl:pkg/cmd/cmd.go (QPS 50, burst 300 since 1.24).
const QPS: u32 = 50;

/// Calls at once.
const BURST: u32 = 300;

/// kubectl, and the person who types.
#[derive(Clone, Debug)]
pub struct Kubectl {
    client: ApiClient<u64>,
    jobs: OrderedMap<u64, Job>,
    /// Calls that are made after a while, by job.
    again: OrderedMap<u64, ApiCall>,
    etcdctl: Etcdctl,
    floods: OrderedMap<u64, Running>,
    loads: etcd_load::Loads,
    last: u64,
}

impl Kubectl {
    /// One that reaches the API servers through `balancer`.
    #[must_use]
    pub fn new(balancer: Slot) -> Self {
        let config = ClientConfig::new("kubernetes-admin").limited_to(QPS, BURST);
        Kubectl {
            client: ApiClient::new(config, balancer, |timer| KubectlIn::Client(timer).into()),
            jobs: OrderedMap::new(),
            again: OrderedMap::new(),
            etcdctl: Etcdctl::default(),
            floods: OrderedMap::new(),
            loads: etcd_load::Loads::default(),
            last: 0,
        }
    }

    /// Sits down at the keyboard.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
        self.client.start(cx);
    }

    /// The person leaves; half-done commands stay half done.
    pub fn crash(&mut self) {
        self.client.crash();
        self.jobs.clear();
        self.again.clear();
        self.floods.clear();
        self.etcdctl = Etcdctl::default();
    }

    /// Gives a member's reply to the loads; whether it concerns nobody else.
    pub(crate) fn hear_for_load(&mut self, cx: &mut Cx<'_>, from: Slot, reply: &EtcdReply) -> bool {
        self.loads.hear(cx, from, reply)
    }

    /// How many commands are not finished yet.
    #[must_use]
    pub fn busy(&self) -> usize {
        self.jobs.len() + self.etcdctl.len()
    }

    /// The credentials of the current context.
    pub(crate) fn credentials(&self) -> crate::wire::external_writes::Credentials<'_> {
        (self.client.user(), self.client.login().map(AsRef::as_ref))
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: KubectlIn) {
        match msg {
            KubectlIn::Api(reply) => self.client.handle(cx, from, reply),
            KubectlIn::Client(timer) => self.client.timer(cx, timer),
            KubectlIn::Do(command) => self.begin(cx, *command),
            KubectlIn::EtcdLoad(message) => self.loads.handle(cx, message),
            KubectlIn::Retry(job) => self.retry(cx, job),
            KubectlIn::GiveUp(command) => self.etcdctl.wake(cx, command),
        }
        while let Some(incoming) = self.client.next() {
            if let Incoming::Answer { tag, result } = incoming {
                self.answered(cx, tag, result);
            }
        }
    }

    /// A member of etcd answers a command that has one endpoint.
    pub fn hear_etcd(&mut self, cx: &mut Cx<'_>, reply: EtcdReply) {
        self.hear_member(cx, Slot::OUTSIDE, reply);
    }

    /// The member of etcd at `from` answers.
    pub(crate) fn hear_member(&mut self, cx: &mut Cx<'_>, from: Slot, reply: EtcdReply) {
        self.etcdctl.hear(cx, from, reply);
    }

    fn begin(&mut self, cx: &mut Cx<'_>, command: Command) {
        if matches!(command, Command::Etcdctl { .. } | Command::EtcdctlAt { .. }) {
            self.last += 1;
            return self.etcdctl.begin(cx, self.last, command);
        }
        // Every kubectl is a process of its own and makes a connection of its own.
        if self.jobs.is_empty() && self.floods.is_empty() {
            self.client.reconnect(cx);
        }
        let login = if let Command::SignIn { login, .. } = &command { Some(login) } else { None };
        if let Command::UseContext { user, groups } | Command::SignIn { user, groups, .. } =
            &command
        {
            let groups: String = groups.iter().map(|group| format!("/O={group}")).collect();
            // Simplified: commands that still run go on under the new name.
            self.client.sign_as(arcstr::format!("{groups}/CN={user}"), login.cloned());
        }
        self.last += 1;
        let text = self.typed(&command);
        cx.note(|| Note::Kubectl { command: text.clone(), outcome: None });
        if let Command::Flood(flood) = command {
            return self.flood(cx, flood, text);
        }
        let (job, next) = Job::begin(command, text);
        self.jobs.insert(self.last, job);
        self.go_on(cx, self.last, next);
    }

    /// The command line, with `--as` while somebody acts as somebody else.
    fn typed(&self, command: &Command) -> Str {
        let acts_as = self.client.login().and_then(|login| login.acts_as.as_ref());
        let is_config = matches!(command, Command::UseContext { .. } | Command::SignIn { .. });
        match acts_as.filter(|_| !is_config) {
            Some(acts_as) => {
                let line = command.to_string();
                let (line, note) = line.split_at(line.find("  #").unwrap_or(line.len()));
                arcstr::format!("{line}{acts_as}{note}")
            }
            None => command.to_string().into(),
        }
    }

    fn retry(&mut self, cx: &mut Cx<'_>, job: u64) {
        if let Some(call) = self.again.remove(&job) {
            self.go_on(cx, job, Next::Call(call));
        }
    }

    fn answered(&mut self, cx: &mut Cx<'_>, id: u64, result: Result<ApiOk, Status>) {
        if self.floods.contains_key(&id) {
            return self.flood_on(cx, id);
        }
        let Some(job) = self.jobs.get_mut(&id) else { return };
        let result = match result {
            Ok(ApiOk::Token(claims)) => {
                let user = claims.subject.clone();
                let login = Login { credential: Credential::Signed(*claims), acts_as: None };
                self.client.sign_as(user, Some(Arc::new(login)));
                Ok(ApiOk::Done)
            }
            Err(status) => Err(as_told(status)),
            other => other,
        };
        let next = job.answered(result, cx.now());
        for (pod, why) in job.take_refused() {
            cx.note(|| Note::EvictionRefused { pod, why });
        }
        self.go_on(cx, id, next);
    }

    fn go_on(&mut self, cx: &mut Cx<'_>, id: u64, next: Next) {
        match next {
            Next::Call(call) => self.client.call(cx, id, call),
            Next::CallLater(call, wait) => {
                self.again.insert(id, call);
                cx.after(wait, KubectlIn::Retry(id));
            }
            Next::Done(outcome) => {
                if let Some(job) = self.jobs.remove(&id) {
                    cx.note(|| Note::Kubectl { command: job.text, outcome: Some(outcome) });
                }
            }
        }
    }
}

/// A refusal as kubectl passes it on.
/// Source: kubernetes/kubectl:pkg/cmd/util/helpers.go `StandardErrorMessage`.
fn as_told(status: Status) -> Status {
    if status.reason != StatusReason::Unauthorized {
        return status;
    }
    let message = arcstr::format!("You must be logged in to the server ({})", status.message);
    Status { message, ..status }
}
