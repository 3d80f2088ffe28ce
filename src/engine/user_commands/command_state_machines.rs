//! The state machine of each kubectl command: its first request, and the step after each response.

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Part, Patch, Scope, Status, StatusReason};
use crate::wire::kubectl_messages::Command;

use super::apply::Apply;
use super::drain::Drain;
use super::edits::{self, Edit, Edited};

/// What a job does next.
#[derive(Clone, Debug)]
pub(super) enum Next {
    /// Make this call now.
    Call(ApiCall),
    /// Make this call after a while.
    CallLater(ApiCall, Span),
    /// Finished, with what the terminal shows.
    Done(Result<Str, Str>),
}

/// A command under way.
#[derive(Clone, Debug)]
pub(super) struct Job {
    /// The command line.
    pub(super) text: Str,
    stage: Stage,
}

/// Where a command stands.
#[derive(Clone, Debug)]
enum Stage {
    /// One call, and done.
    Single,
    /// An object is looked up before this call changes it: who may not read it gets no further.
    Find(Box<ApiCall>),
    /// Objects are applied one by one.
    Applying(Apply),
    /// A workload is read, to be changed and written back.
    Read { of: (Kind, ObjectKey), edit: Edit },
    /// It is written back; a conflict begins again.
    Write { of: (Kind, ObjectKey), edit: Edit },
    /// A CronJob is read, to make a Job of it.
    FromCronJob,
    /// An object is read, to be written back as it is.
    Replace,
    /// Undo: the ReplicaSets are read.
    History { deployment: Object, edit: Edit },
    /// A node is drained.
    Draining(Drain),
}

impl Job {
    /// Begins a command.
    pub(super) fn begin(command: Command, text: Str) -> (Job, Next) {
        let (stage, next) = Stage::begin(command);
        (Job { text, stage }, next)
    }

    /// Goes on with the answer to the last call, or retries it when the answer allows.
    pub(super) fn answered(&mut self, result: Result<ApiOk, Status>, now: SimTime) -> Next {
        let stage = std::mem::replace(&mut self.stage, Stage::Single);
        let (stage, next) = stage.answered(result, now);
        self.stage = stage;
        next
    }

    /// Pods that a budget holds on the node that is drained, and why; each told once.
    pub(super) fn take_refused(&mut self) -> Vec<(ObjectKey, Str)> {
        if let Stage::Draining(drain) = &mut self.stage { drain.take_refused() } else { Vec::new() }
    }
}

impl Stage {
    fn begin(command: Command) -> (Stage, Next) {
        let edit = |key: ObjectKey, edit: Edit| read((Kind::Deployment, key), edit);
        match command {
            Command::Apply(objects) => {
                let mut apply = Apply::new(objects);
                let next = apply.next();
                applying(apply, next)
            }
            Command::Delete { kind, key, grace_period_seconds } => {
                let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
                single(ApiCall::Delete { kind, key, options })
            }
            Command::Scale { kind, key, replicas } => patch(kind, key, Patch::Scale(replicas)),
            Command::Resize { pod, container, requests, limits, .. } => {
                patch(Kind::Pod, pod, Patch::Resize { container, requests, limits })
            }
            Command::SetImage { of, container, image } => {
                read(of, Edit::Image { container, image })
            }
            Command::RolloutUndo { deployment, revision } => {
                edit(deployment, Edit::Undo { revision })
            }
            Command::RolloutPause { deployment, paused } => edit(deployment, Edit::Pause(paused)),
            Command::RolloutRestart { of } => read(of, Edit::Restart),
            Command::CreateJob { from } => {
                (Stage::FromCronJob, Next::Call(ApiCall::Get { kind: Kind::CronJob, key: from }))
            }
            Command::Cordon { node, unschedulable } => {
                patch(Kind::Node, ObjectKey::new("", node), Patch::Unschedulable(unschedulable))
            }
            Command::Drain { node, flags } => {
                let (drain, next) = Drain::begin(node, flags);
                (Stage::Draining(drain), next)
            }
            Command::Taint { node, taint, on } => {
                let (add, remove) = if on { (vec![taint], vec![]) } else { (vec![], vec![taint]) };
                patch(Kind::Node, ObjectKey::new("", node), Patch::Taints { add, remove })
            }
            Command::Label { kind, key, label, value } => {
                patch(kind, key, Patch::Labels(vec![(label, value)]))
            }
            Command::Replace { kind, key } => {
                (Stage::Replace, Next::Call(ApiCall::Get { kind, key }))
            }
            // Whose certificate is used is the client's matter: no call is made.
            Command::UseContext { .. }
            | Command::SignIn { .. }
            | Command::Etcdctl { .. }
            | Command::EtcdctlAt { .. }
            | Command::Flood(_) => done(Ok("ok".into())),
            Command::CreateToken { account, request } => {
                single(ApiCall::Token { account, request: Box::new(request) })
            }
        }
    }

    fn answered(self, result: Result<ApiOk, Status>, now: SimTime) -> (Stage, Next) {
        match self {
            Stage::Single => done(result.map(|_| Str::from("ok"))),
            Stage::Find(change) => match result {
                Ok(found) => found_for(*change, &found),
                Err(status) => done(Err(status)),
            },
            Stage::Applying(mut apply) => {
                let next = apply.answered(result);
                applying(apply, next)
            }
            Stage::Read { of, edit } => match (result, &edit) {
                (Ok(ApiOk::Object(deployment)), Edit::Undo { .. }) => {
                    let scope = Scope { namespace: Some(of.1.namespace), ..Scope::default() };
                    let next = Next::Call(ApiCall::List { kind: Kind::ReplicaSet, scope });
                    (Stage::History { deployment, edit }, next)
                }
                (Ok(ApiOk::Object(workload)), _) => write(&workload, edit, &[], now),
                (other, _) => done(other.map(|_| Str::new())),
            },
            Stage::Write { of, edit } => match result {
                Err(status) if status.reason == StatusReason::Conflict => read(of, edit),
                other => done(other.map(|_| Str::from("ok"))),
            },
            Stage::FromCronJob => match result {
                Ok(ApiOk::Object(cron_job)) => edits::job_of(&cron_job)
                    .map_or_else(refused, |object| single(ApiCall::Create { object })),
                other => done(other.map(|_| Str::new())),
            },
            Stage::Replace => match result {
                Ok(ApiOk::Object(object)) => single(ApiCall::Update { object, part: Part::Main }),
                Ok(_) => done(Ok(Str::new())),
                Err(status) => done(Err(status)),
            },
            Stage::History { deployment, edit } => match result {
                Ok(ApiOk::List { items, .. }) => write(&deployment, edit, &items, now),
                other => done(other.map(|_| Str::new())),
            },
            Stage::Draining(mut drain) => {
                let next = drain.answered(result, now);
                (Stage::Draining(drain), next)
            }
        }
    }
}

fn done(result: Result<Str, Status>) -> (Stage, Next) {
    (Stage::Single, Next::Done(result.map_err(|status| status.message)))
}

/// kubectl itself refuses, without a further call.
const fn refused(why: Str) -> (Stage, Next) {
    (Stage::Single, Next::Done(Err(why)))
}

/// Sends a patch, unless the object that was read for it forbids that.
fn found_for(change: ApiCall, found: &ApiOk) -> (Stage, Next) {
    if let (ApiCall::Patch { patch, .. }, ApiOk::Object(object)) = (&change, found)
        && let Some(why) = edits::refusal(object, patch)
    {
        return refused(why);
    }
    single(change)
}

fn single(call: ApiCall) -> (Stage, Next) {
    (Stage::Single, Next::Call(call))
}

/// Looks an object up and changes it.
///
/// Source: kubernetes/cli-runtime:pkg/resource/visitor.go `Info.Get`, which `scale`, `cordon`, `taint`,
/// `label` and `patch` begin with.
fn patch(kind: Kind, key: ObjectKey, patch: Patch) -> (Stage, Next) {
    let next = Next::Call(ApiCall::Get { kind, key: key.clone() });
    (Stage::Find(Box::new(ApiCall::Patch { kind, key, patch: Box::new(patch) })), next)
}

fn applying(apply: Apply, next: Option<ApiCall>) -> (Stage, Next) {
    match next {
        Some(call) => (Stage::Applying(apply), Next::Call(call)),
        None => (Stage::Single, Next::Done(apply.outcome())),
    }
}

fn read((kind, key): (Kind, ObjectKey), edit: Edit) -> (Stage, Next) {
    let next = Next::Call(ApiCall::Get { kind, key: key.clone() });
    (Stage::Read { of: (kind, key), edit }, next)
}

fn write(workload: &Object, edit: Edit, replica_sets: &[Object], now: SimTime) -> (Stage, Next) {
    match edit.apply(workload, replica_sets, now) {
        Ok(Edited::Write(object)) => {
            let stage = Stage::Write { of: (workload.kind(), workload.key()), edit };
            (stage, Next::Call(ApiCall::Update { object, part: Part::Main }))
        }
        Ok(Edited::Skipped(text)) => done(Ok(text)),
        Err(why) => refused(why),
    }
}
