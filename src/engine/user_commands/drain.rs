//! `kubectl drain`: cordons the node, evicts every pod, retries while a PodDisruptionBudget blocks
//! the eviction, and waits for the pods to terminate.
//!
//! All pods go at once: each has its own next moment, and the earliest is served first.
//!
//! Simplified: the DaemonSet of a pod is taken to be there.
//! Source: kubernetes/kubectl:pkg/drain/drain.go, pkg/cmd/drain/drain.go.

use prova_protocol::kubectl_rules::drain::{
    DaemonSet, Filter, Flags, POLL_SECONDS, RETRY_SECONDS, daemon_set_of,
};

use crate::api::{Kind, Node, Object, ObjectKey, Resource as _, Str, Uid};
use crate::kernel::{SimTime, Span};
use crate::wire::api::{
    ApiCall, ApiOk, DeleteOptions, FieldSelector, Patch, Scope, Status, StatusReason,
};
use crate::wire::kubectl_messages::DrainFlags;

use super::command_state_machines::Next;

const TRY_AGAIN_AFTER: Span = Span::secs(RETRY_SECONDS as u64);
const LOOK_AGAIN_AFTER: Span = Span::secs(POLL_SECONDS as u64);

/// A drain under way.
#[derive(Clone, Debug)]
pub(super) struct Drain {
    node: Str,
    flags: DrainFlags,
    step: Step,
    leaving: Vec<Leaving>,
    /// When it gives up.
    until: Option<SimTime>,
    /// What the terminal shows.
    lines: Vec<String>,
    errors: Vec<String>,
    /// Refusals that nobody was told of yet: the pod, and why.
    refused: Vec<(ObjectKey, Str)>,
}

/// What the last call was about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Look,
    Cordon,
    List,
    /// The pod at this place.
    Pod(usize),
}

/// A pod that is to go.
#[derive(Clone, Debug)]
struct Leaving {
    key: ObjectKey,
    uid: Uid,
    /// Whether it was told to go, and is waited for.
    goes: bool,
    next: SimTime,
    /// Why it was last refused.
    why: Str,
}

impl Drain {
    pub(super) fn begin(node: Str, flags: DrainFlags) -> (Drain, Next) {
        let next =
            Next::Call(ApiCall::Get { kind: Kind::Node, key: ObjectKey::new("", node.clone()) });
        let drain = Drain {
            node,
            flags,
            step: Step::Look,
            leaving: Vec::new(),
            until: None,
            lines: Vec::new(),
            errors: Vec::new(),
            refused: Vec::new(),
        };
        (drain, next)
    }

    /// Refusals since the last time.
    pub(super) fn take_refused(&mut self) -> Vec<(ObjectKey, Str)> {
        std::mem::take(&mut self.refused)
    }

    /// What follows from the answer to the last call.
    pub(super) fn answered(&mut self, result: Result<ApiOk, Status>, now: SimTime) -> Next {
        match (self.step, result) {
            (Step::Look, Ok(ApiOk::Object(object))) => {
                if Node::of(&object).is_some_and(|node| node.spec.unschedulable) {
                    self.lines.push(format!("node/{} already cordoned", self.node));
                    return self.list();
                }
                self.step = Step::Cordon;
                let key = ObjectKey::new("", self.node.clone());
                let patch = Box::new(Patch::Unschedulable(true));
                Next::Call(ApiCall::Patch { kind: Kind::Node, key, patch })
            }
            (Step::Cordon, Ok(_)) => {
                self.lines.push(format!("node/{} cordoned", self.node));
                self.list()
            }
            (Step::List, Ok(ApiOk::List { items, .. })) => {
                self.until = self.flags.timeout.map(|span| now + span);
                self.choose(&items, now);
                self.go_on(now)
            }
            (Step::Pod(place), result) => {
                if self.leaving[place].goes {
                    self.looked(place, result, now);
                } else {
                    self.asked(place, result, now);
                }
                self.go_on(now)
            }
            (Step::Look | Step::List, Ok(_)) => Next::Done(Ok(Str::new())),
            (Step::Look | Step::Cordon | Step::List, Err(status)) => {
                Next::Done(Err(status.message))
            }
        }
    }

    fn list(&mut self) -> Next {
        self.step = Step::List;
        let field = Some(FieldSelector::NodeName(self.node.clone()));
        Next::Call(ApiCall::List { kind: Kind::Pod, scope: Scope { field, ..Scope::default() } })
    }

    /// Sorts the pods of the node; one that may not go without a flag keeps all of them there.
    fn choose(&mut self, items: &[Object], now: SimTime) {
        let DrainFlags { ignore_daemonsets, delete_emptydir_data, force, .. } = self.flags;
        let mut filter = Filter::new(Flags { ignore_daemonsets, delete_emptydir_data, force });
        for pod in items {
            let json = pod.to_json();
            if filter.removes(&json, daemon_set_of(&json).map(|_| DaemonSet::Found)) {
                let (key, uid) = (pod.key(), pod.meta().uid);
                self.leaving.push(Leaving { key, uid, goes: false, next: now, why: Str::new() });
            }
        }
        self.errors = filter.errors();
        if self.errors.is_empty() {
            self.lines.extend(filter.warning());
        } else {
            self.leaving.clear();
        }
    }

    /// The next call, now or later; or the end.
    fn go_on(&mut self, now: SimTime) -> Next {
        if self.until.is_some_and(|until| until <= now) {
            self.give_up();
        }
        let earliest =
            self.leaving.iter().enumerate().min_by_key(|(place, pod)| (pod.next, *place));
        let Some((place, pod)) = earliest else { return Next::Done(self.outcome()) };
        self.step = Step::Pod(place);
        let (key, next) = (pod.key.clone(), pod.next);
        let call = if pod.goes {
            ApiCall::Get { kind: Kind::Pod, key }
        } else {
            if !self.flags.disable_eviction {
                self.lines.push(format!("evicting pod {key}"));
            }
            let grace_period_seconds = self.flags.grace_period_seconds;
            let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
            if self.flags.disable_eviction {
                ApiCall::Delete { kind: Kind::Pod, key, options }
            } else {
                ApiCall::Evict { pod: key, options }
            }
        };
        if next <= now { Next::Call(call) } else { Next::CallLater(call, next.since(now)) }
    }

    /// The answer to a wish that a pod shall go.
    fn asked(&mut self, place: usize, result: Result<ApiOk, Status>, now: SimTime) {
        let pod = &mut self.leaving[place];
        let name = format!("pods/{:?} -n {:?}", pod.key.name, pod.key.namespace);
        let Err(status) = result else {
            (pod.goes, pod.next) = (true, now);
            return;
        };
        let closing = status.reason == StatusReason::Forbidden
            && status.message.ends_with("because it is being terminated");
        if status.reason == StatusReason::NotFound {
            self.leaving.remove(place);
        } else if status.reason == StatusReason::TooManyRequests || closing {
            pod.next = now + TRY_AGAIN_AFTER;
            let why = if status.cause.is_empty() { &status.message } else { &status.cause };
            if pod.why != *why {
                pod.why = why.clone();
                self.refused.push((pod.key.clone(), why.clone()));
            }
            let wait = TRY_AGAIN_AFTER.to_go_string();
            let text = status.message;
            self.lines
                .push(format!("error when evicting {name} (will retry after {wait}): {text}"));
        } else {
            self.errors.push(format!("error when evicting {name}: {}", status.message));
            self.leaving.remove(place);
        }
    }

    /// The answer to the question whether a pod is still there.
    fn looked(&mut self, place: usize, result: Result<ApiOk, Status>, now: SimTime) {
        let pod = &mut self.leaving[place];
        let is_there = match result {
            Ok(ApiOk::Object(found)) => found.meta().uid == pod.uid,
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => false,
            Err(status) if status.reason == StatusReason::NotFound => false,
            Err(status) => {
                let ObjectKey { namespace, name } = &pod.key;
                let text = format!(
                    "error when waiting for pod {name:?} in namespace {namespace:?} to terminate: {}",
                    status.message
                );
                self.errors.push(text);
                self.leaving.remove(place);
                return;
            }
        };
        if is_there {
            pod.next = now + LOOK_AGAIN_AFTER;
        } else {
            let verb = if self.flags.disable_eviction { "deleted" } else { "evicted" };
            self.lines.push(format!("pod/{} {verb}", pod.key.name));
            self.leaving.remove(place);
        }
    }

    fn give_up(&mut self) {
        let span = Span::secs(self.flags.timeout.unwrap_or_default().as_secs()).to_go_string();
        for Leaving { key: ObjectKey { namespace, name }, goes, .. } in self.leaving.drain(..) {
            self.errors.push(if goes {
                format!("error when waiting for pod {name:?} in namespace {namespace:?} to terminate: context deadline exceeded")
            } else {
                format!("error when evicting pods/{name:?} -n {namespace:?}: global timeout reached: {span}")
            });
        }
    }

    fn outcome(&mut self) -> Result<Str, Str> {
        if self.errors.is_empty() {
            self.lines.push(format!("node/{} drained", self.node));
            return Ok(self.lines.join("\n").into());
        }
        let errors = match self.errors.as_slice() {
            [one] => one.clone(),
            many => format!("[{}]", many.join(", ")),
        };
        Err(format!("unable to drain node {:?} due to error: {errors}", self.node).into())
    }
}

#[cfg(test)]
mod tests;
