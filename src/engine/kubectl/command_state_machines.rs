//! The state machine of each kubectl command: its first request, and the step after each response.

use std::sync::Arc;

use crate::api;
use crate::api::CronJob;
use crate::api::Deployment;
use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::ObjectMeta;
use crate::api::OwnerReference;
use crate::api::Resource;
use crate::api::Str;
use crate::api::Time;
use crate::kernel::{SimTime, Span};
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Part, Patch, Scope, Status, StatusReason};
use crate::wire::kubectl_messages::Command;

use super::apply::Apply;
use super::drain::Drain;
use super::rollout::{self, RESTARTED_AT, Undo};
use super::{label_taint_overwrite_checks, set_image_and_restart};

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
    /// A Deployment is read, to be changed and written back.
    Edit { key: ObjectKey, edit: Edit },
    /// A Deployment is written back; a conflict begins again.
    EditWrite { key: ObjectKey, edit: Edit },
    /// Another workload is read, to change its template.
    Template { of: (Kind, ObjectKey), edit: Edit },
    /// It is written back; a conflict begins again.
    TemplateWrite { of: (Kind, ObjectKey), edit: Edit },
    /// A CronJob is read, to make a Job of it.
    FromCronJob,
    /// An object is read, to be written back as it is.
    Replace,
    /// Undo: the ReplicaSets are read.
    History { key: ObjectKey, revision: i64, deployment: Arc<Deployment> },
    /// A node is drained.
    Draining(Drain),
}

/// A change of a Deployment that has to be read first.
#[derive(Clone, Debug)]
enum Edit {
    Image { container: Str, image: Str },
    Undo { revision: i64 },
    Pause(bool),
    Restart,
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
        let edit = |key: ObjectKey, edit: Edit| {
            let next = Next::Call(ApiCall::Get { kind: Kind::Deployment, key: key.clone() });
            (Stage::Edit { key, edit }, next)
        };
        let template = |(kind, key): (Kind, ObjectKey), change: Edit| {
            if kind == Kind::Deployment {
                edit(key, change)
            } else {
                Stage::template((kind, key), change)
            }
        };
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
                template(of, Edit::Image { container, image })
            }
            Command::RolloutUndo { deployment, revision } => {
                edit(deployment, Edit::Undo { revision })
            }
            Command::RolloutPause { deployment, paused } => edit(deployment, Edit::Pause(paused)),
            Command::RolloutRestart { of } => template(of, Edit::Restart),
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
            | Command::Flood(_) => done(Ok("ok".into())),
            Command::CreateToken { account, request } => {
                single(ApiCall::Token { account, request: Box::new(request) })
            }
        }
    }

    fn template((kind, key): (Kind, ObjectKey), edit: Edit) -> (Stage, Next) {
        let next = Next::Call(ApiCall::Get { kind, key: key.clone() });
        (Stage::Template { of: (kind, key), edit }, next)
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
            Stage::Edit { key, edit } => match read_deployment(result) {
                Ok(deployment) => edited(key, edit, deployment, now),
                Err(status) => done(Err(status)),
            },
            Stage::EditWrite { key, edit } => match result {
                Err(status) if status.reason == StatusReason::Conflict => {
                    let next =
                        Next::Call(ApiCall::Get { kind: Kind::Deployment, key: key.clone() });
                    (Stage::Edit { key, edit }, next)
                }
                other => done(other.map(|_| Str::from("ok"))),
            },
            Stage::Template { of, edit } => match result {
                Ok(ApiOk::Object(object)) => template_edited(of, edit, &object, now),
                Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => done(Ok(Str::new())),
                Err(status) => done(Err(status)),
            },
            Stage::TemplateWrite { of, edit } => match result {
                Err(status) if status.reason == StatusReason::Conflict => Stage::template(of, edit),
                other => done(other.map(|_| Str::from("ok"))),
            },
            Stage::FromCronJob => match result {
                Ok(ApiOk::Object(Object::CronJob(cron))) => {
                    single(ApiCall::Create { object: job_of(&cron).into() })
                }
                Ok(_) => done(Ok(Str::new())),
                Err(status) => done(Err(status)),
            },
            Stage::Replace => match result {
                Ok(ApiOk::Object(object)) => single(ApiCall::Update { object, part: Part::Main }),
                Ok(_) => done(Ok(Str::new())),
                Err(status) => done(Err(status)),
            },
            Stage::History { key, revision, deployment } => match result {
                Ok(ApiOk::List { items, .. }) => match rollout::undo(&deployment, revision, &items)
                {
                    Ok(Undo::Write(new)) => write_back(key, Edit::Undo { revision }, *new),
                    Ok(Undo::Skipped(text)) => done(Ok(text)),
                    Err(why) => refused(why),
                },
                Ok(ApiOk::Object(_) | ApiOk::Token(_) | ApiOk::Done) => done(Ok(Str::new())),
                Err(status) => done(Err(status)),
            },
            Stage::Draining(mut drain) => {
                let next = drain.answered(result, now);
                (Stage::Draining(drain), next)
            }
        }
    }
}

/// The Job that a CronJob would make, at once and by hand.
/// Source: kubernetes/kubectl:pkg/cmd/create/create_job.go `createJobFromCronJob`.
fn job_of(cron: &CronJob) -> api::Job {
    let template = &cron.spec.job_template;
    let annotations = &template.metadata.annotations;
    let owner = OwnerReference {
        kind: Kind::CronJob,
        name: cron.metadata.name.clone(),
        uid: cron.metadata.uid,
        controller: true,
        block_owner_deletion: false,
    };
    let metadata = ObjectMeta {
        name: arcstr::format!("{}-manual", cron.metadata.name),
        namespace: cron.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: annotations.with("cronjob.kubernetes.io/instantiate", "manual"),
        owner_references: vec![owner].into(),
        ..ObjectMeta::default()
    };
    api::Job { metadata, spec: template.spec.clone(), ..api::Job::default() }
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
        && let Some(why) = label_taint_overwrite_checks::refusal(object, patch)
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

fn read_deployment(result: Result<ApiOk, Status>) -> Result<Arc<Deployment>, Status> {
    let missing = || Status::new(StatusReason::NotFound, "no such deployment");
    match result? {
        ApiOk::Object(object) => Deployment::of(&object).cloned().ok_or_else(missing),
        ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done => Err(missing()),
    }
}

fn edited(key: ObjectKey, edit: Edit, old: Arc<Deployment>, now: SimTime) -> (Stage, Next) {
    let mut new = Deployment::clone(&old);
    match &edit {
        Edit::Image { container, image } => {
            let mut containers = new.spec.template.spec.containers.to_vec();
            let chosen =
                containers.iter_mut().filter(|c| container.is_empty() || c.name == *container);
            let changed = chosen.map(|c| c.image = image.clone()).count();
            if changed == 0 {
                let message = format!("error: unable to find container named {container:?}");
                return refused(message.into());
            }
            new.spec.template.spec.containers = containers.into();
        }
        Edit::Undo { revision } => {
            let namespace = Some(key.namespace.clone());
            let scope = Scope { namespace, ..Scope::default() };
            let next = Next::Call(ApiCall::List { kind: Kind::ReplicaSet, scope });
            return (Stage::History { key, revision: *revision, deployment: old }, next);
        }
        Edit::Pause(paused) => {
            if let Err(why) = rollout::pause(&mut new, *paused) {
                return refused(why);
            }
        }
        Edit::Restart => match rollout::restarted_at(&old.into(), Time(now)) {
            Ok(at) => {
                let template = &mut new.spec.template.metadata;
                template.annotations = template.annotations.with(RESTARTED_AT, at);
            }
            Err(why) => return refused(why),
        },
    }
    write_back(key, edit, new)
}

fn template_edited(
    of: (Kind, ObjectKey),
    edit: Edit,
    object: &Object,
    now: SimTime,
) -> (Stage, Next) {
    let new = match &edit {
        Edit::Image { container, image } => {
            set_image_and_restart::with_image(object, container, image)
        }
        Edit::Restart | Edit::Undo { .. } | Edit::Pause(_) => {
            let at = rollout::restarted_at(object, Time(now));
            at.and_then(|at| set_image_and_restart::with_annotation(object, &RESTARTED_AT, &at))
        }
    };
    match new {
        Ok(object) => {
            let call = ApiCall::Update { object, part: Part::Main };
            (Stage::TemplateWrite { of, edit }, Next::Call(call))
        }
        Err(why) => refused(why),
    }
}

fn write_back(key: ObjectKey, edit: Edit, new: Deployment) -> (Stage, Next) {
    let call = ApiCall::Update { object: new.into(), part: Part::Main };
    (Stage::EditWrite { key, edit }, Next::Call(call))
}
