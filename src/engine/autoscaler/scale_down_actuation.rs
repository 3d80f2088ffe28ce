//! Scale-down actuation: taints a node, evicts its pods and waits for them, then deletes its
//! machine.
//!
//! Simplified: pods of DaemonSets end with the machine; upstream evicts them, too, but does not wait.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaledown/actuation/{actuator,drain,
//! delete_in_batch}.go.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, ObjectReference, Pod, Str, Taint, Uid};
use crate::client::Told;
use crate::kernel::{SimTime, Span, Ticket};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Patch, Status, StatusReason};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::CloudIn;

use super::{Autoscaler, TO_BE_DELETED, Tag};

/// Between two tries to evict a pod.
/// Source: `DefaultEvictionRetryTime`.
const TRY_AGAIN_AFTER: Span = Span::secs(10);
/// Between two looks whether the pods are gone.
/// Source: `waitPodsToDisappear`.
const LOOKS_EVERY: Span = Span::secs(5);
/// So much longer than its grace period a pod may take to end.
/// Source: `DefaultPodEvictionHeadroom`.
const HEADROOM: Span = Span::secs(30);
/// Pods that want more time than this to end do not get it.
/// Source: config/flags/flags.go `max-graceful-termination-sec`.
const GRACE_MAX: i64 = 600;

/// A node that is being removed.
#[derive(Clone, Debug)]
pub(super) struct Removal {
    pub(super) group: usize,
    node: Arc<Node>,
    /// Whether pods have to be moved first.
    pub(super) drains: bool,
    /// Pods that were told to go; none before the taint has had its time.
    leaving: Option<Vec<Leaving>>,
    next: SimTime,
    /// When it gives up.
    until: SimTime,
}

/// A pod that is to go.
#[derive(Clone, Debug)]
struct Leaving {
    key: ObjectKey,
    uid: Uid,
    grace: i64,
    /// When it is asked again; none when it goes.
    again: Option<SimTime>,
}

impl Removal {
    pub(super) fn of((group, node): (usize, &Arc<Node>), drains: bool, now: SimTime) -> Removal {
        Removal { group, node: Arc::clone(node), drains, leaving: None, next: now, until: now }
    }

    fn name(&self) -> &Str {
        &self.node.metadata.name
    }
}

impl Autoscaler {
    /// Taints the node, so that nothing new comes, and waits a little.
    pub(super) fn begin_removal(&mut self, cx: &mut Cx<'_>, mut removal: Removal) {
        let now = cx.now();
        let name = removal.name().clone();
        let taint = taint(now);
        let patch = Box::new(Patch::Taints { add: vec![taint], remove: Vec::new() });
        let key = ObjectKey::new("", name.clone());
        self.client.call(cx, Tag::Other, ApiCall::Patch { kind: Kind::Node, key, patch });
        let (reason, text) = if removal.drains {
            ("ScaleDown", format!("Scale-down: removing node {name}"))
        } else {
            ("ScaleDownEmpty", format!("Scale-down: removing empty node {name:?}"))
        };
        self.log(cx, Told::normal(reason, text));
        let about = ObjectReference::to(Kind::Node, &removal.node.metadata);
        let text = "marked the node as toBeDeleted/unschedulable";
        self.tell(cx, &about, Told::normal("ScaleDown", text));
        removal.next = now + self.config.node_delete_delay_after_taint;
        self.removals.push(removal);
        self.arm_removal(cx);
    }

    fn arm_removal(&mut self, cx: &mut Cx<'_>) {
        let due = self.removals.iter().map(|own| own.next).min();
        self.removing.set_if(cx, due, |ticket| AutoscalerIn::Removal(ticket).into());
    }

    /// Goes on with whatever is due.
    pub(super) fn removal_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.removing.rings(ticket) {
            return;
        }
        let now = cx.now();
        for mut removal in std::mem::take(&mut self.removals) {
            if removal.next > now || !self.go_on(cx, &mut removal) {
                self.removals.push(removal);
            }
        }
        self.arm_removal(cx);
    }

    /// One more step of a removal; whether it is over.
    fn go_on(&mut self, cx: &mut Cx<'_>, removal: &mut Removal) -> bool {
        let now = cx.now();
        removal.next = now + LOOKS_EVERY;
        let mut leaving = match removal.leaving.take() {
            Some(leaving) => leaving,
            None => match self.to_move((removal.name(), &self.snapshot.cluster), now) {
                Ok(pods) if removal.drains || pods.is_empty() => {
                    self.say_goodbye(cx, removal, &pods)
                }
                Ok(_) => return self.fail(cx, removal, "new pods scheduled"),
                Err((pod, why)) => {
                    let text = format!("{}: {why}", pod.metadata.key());
                    return self.fail(cx, removal, &text);
                }
            },
        };
        leaving.retain(|own| {
            let found = self.snapshot.pods.get(&own.key);
            found.is_some_and(|pod| pod.metadata.uid == own.uid)
        });
        if leaving.is_empty() {
            self.give_back(cx, removal);
            return true;
        }
        if now > removal.until {
            return self.fail(cx, removal, "pods remaining after timeout");
        }
        for pod in leaving.iter_mut().filter(|own| own.again.is_some_and(|at| at <= now)) {
            pod.again = None;
            let grace_period_seconds = Some(pod.grace);
            let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
            let call = ApiCall::Evict { pod: pod.key.clone(), options };
            self.client.call(cx, Tag::Evict(removal.name().clone(), pod.uid), call);
        }
        removal.leaving = Some(leaving);
        false
    }

    fn say_goodbye(
        &mut self,
        cx: &mut Cx<'_>,
        removal: &mut Removal,
        pods: &[Arc<Pod>],
    ) -> Vec<Leaving> {
        let now = cx.now();
        let mut longest = Span::ZERO;
        let mut leaving = Vec::new();
        for pod in pods {
            let about = ObjectReference::to(Kind::Pod, &pod.metadata);
            self.tell(cx, &about, Told::normal("ScaleDown", "deleting pod for node scale down"));
            let grace = pod.spec.termination_grace_period_seconds.min(GRACE_MAX);
            longest = longest.max(Span::secs(u64::try_from(grace).unwrap_or(0)));
            let (key, uid) = (pod.metadata.key(), pod.metadata.uid);
            leaving.push(Leaving { key, uid, grace, again: Some(now) });
        }
        removal.until = now + self.config.max_pod_eviction_time + longest + HEADROOM;
        leaving
    }

    /// The answer to an eviction: a budget may hold the pod for now.
    pub(super) fn evicted(
        &mut self,
        now: SimTime,
        (node, uid): (&Str, Uid),
        result: &Result<ApiOk, Status>,
    ) {
        let is_held = result.as_ref().is_err_and(|why| why.reason != StatusReason::NotFound);
        let removal = self.removals.iter_mut().find(|own| own.name() == node);
        let pods = removal.and_then(|own| own.leaving.as_mut());
        if let Some(pod) = pods.into_iter().flatten().find(|own| own.uid == uid && is_held) {
            pod.again = Some(now + TRY_AGAIN_AFTER);
        }
    }

    fn give_back(&mut self, cx: &mut Cx<'_>, removal: &Removal) {
        let machine = removal.name().clone();
        let group = u32::try_from(removal.group).unwrap_or(u32::MAX);
        cx.stream(self.cloud, CloudIn::Delete { group, machine });
        let about = ObjectReference::to(Kind::Node, &removal.node.metadata);
        self.tell(cx, &about, Told::normal("ScaleDown", "nodes removed by cluster autoscaler"));
    }

    /// The node stays; true, since the removal is over.
    fn fail(&mut self, cx: &mut Cx<'_>, removal: &Removal, why: &str) -> bool {
        let now = cx.now();
        self.last_failure = Some(now);
        let what = if removal.drains { "drain and delete node" } else { "delete empty node" };
        let about = ObjectReference::to(Kind::Node, &removal.node.metadata);
        let text = format!("failed to {what}: {why}");
        self.tell(cx, &about, Told::warning("ScaleDownFailed", text));
        let patch = Box::new(Patch::Taints { add: Vec::new(), remove: vec![taint(now)] });
        let key = ObjectKey::new("", removal.name().clone());
        self.client.call(cx, Tag::Other, ApiCall::Patch { kind: Kind::Node, key, patch });
        true
    }
}

/// Source: utils/taints/taints.go `MarkToBeDeleted`; the value is the moment.
pub(super) fn taint(now: SimTime) -> Taint {
    let since = crate::api::meta::EPOCH_UNIX_SECS + now.as_secs();
    Taint { key: TO_BE_DELETED, value: since.to_string().into(), ..Taint::default() }
}
