//! Explains the time that a pod spends starting, restarting and terminating.

use crate::api::pod::ContainerStateTerminated;
use crate::api::well_known_constants::{READY, TAINT_OUT_OF_SERVICE};
use crate::api::{Container, Event, Kind, Node, ObjectKey, Pod, PodPhase, Str};
use crate::controllers::attach_detach::MAX_WAIT_FOR_UNMOUNT;
use crate::kernel::{Span, StableSort as _};
use crate::observe::FactId;
use crate::simulation_texts::waits::{ChainText, WaitText};
use crate::wire::setting_definition::SettingValue as _;
use crate::wire::{FaultEffect, FaultKind, Note};

use super::diagnosis::{containers_of, probes_of};
use super::{DelayText, Explainer, MAX_UNEXPLAINED_DELAY, Step, Wait, WaitKind};
use super::{is_long, seconds, versions};

fn restart_count(pod: &Pod, name: &Str) -> i32 {
    containers_of(pod)
        .find(|(_, status)| status.name == *name)
        .map_or(0, |(_, status)| status.restart_count)
}

impl Explainer<'_> {
    /// Returns the wait of the most recently started container for its first successful startup or readiness
    /// probe.
    fn first_success(&self, pod: &Pod, id: FactId) -> Option<Wait> {
        let at = self.time_of(id);
        let waits = containers_of(pod).filter_map(|(container, status)| {
            let probe = probes_of(container).find(|(field, _)| *field != "livenessProbe")?;
            let started = status.state.running.as_ref()?.started_at.0;
            Some(self.first_probe_wait(probe, started, at).ended(at))
        });
        let wait =
            waits.max_by_key(|wait| wait.since).filter(|wait| pod.is_ready() && is_long(wait))?;
        let was_ready = self.transition(id, &pod.metadata.key(), Pod::is_ready);
        was_ready.is_none_or(|earlier| self.time_of(earlier) < wait.since).then_some(wait)
    }

    /// The pull of an image that succeeded, and the failed pulls before it. `events` are latest first.
    fn pull_waits(&self, image: &str, events: &[(FactId, &Event)]) -> Option<Vec<Wait>> {
        let quoted = format!("\"{image}\"");
        let first = |reason: &str| {
            events
                .iter()
                .rfind(|(_, event)| event.reason == reason && event.message.contains(&quoted))
        };
        // An Event can be written late, so the length is the one that the kubelet measured.
        let (pulled, event) = first("Pulled")?;
        let length = event.message.split_once(" including waiting")?.0.rsplit('(').next()?;
        let until = self.time_of(*pulled).min(event.last_timestamp?.0 + Span::secs(1));
        let since = until.saturating_sub(Span::read(length)?);
        let failures = first("Failed").and(first("Pulling")).map(|(id, _)| {
            let key = DelayText::FailedPulls;
            self.wait(WaitKind::Blocked, self.time_of(*id), key, &[("image", &image)]).ended(since)
        });
        Some(
            failures.into_iter().chain([self.image_pull_wait(image, since).ended(until)]).collect(),
        )
    }

    /// Explains the startup time of a scheduled pod, which waits for its volumes, images and init containers.
    pub(super) fn pod_startup(&self, id: FactId) -> Option<Step> {
        let (_, pod) = self.updated::<Pod>(id).filter(|(old, new)| {
            old.status.phase == PodPhase::Pending && new.status.phase == PodPhase::Running
        })?;
        let bound =
            self.transition(id, &pod.metadata.key(), |pod: &Pod| !pod.spec.node_name.is_empty())?;
        let period = || self.changes(id).take_while(|(other, _)| *other > bound);
        let events = period().filter_map(|(id, change)| Some((id, versions::<Event>(change).1?)));
        let events: Vec<(FactId, &Event)> =
            events.filter(|(_, event)| event.involved_object.uid == pod.metadata.uid).collect();
        let first = |reason: &str| {
            events
                .iter()
                .rfind(|(_, event)| event.reason == reason)
                .map(|(id, _)| self.time_of(*id))
        };
        let mut step = Step::to(bound).after(self.first_success(pod, id));
        for (container, status) in containers_of(pod) {
            step.waits.extend(self.pull_waits(&container.image, &events).into_iter().flatten());
            let init = status
                .state
                .terminated
                .as_deref()
                .filter(|_| pod.spec.init_containers.contains(container));
            step.waits.extend(init.map(|exit| {
                self.init_container_wait(&container.name, exit.started_at.0)
                    .ended(exit.finished_at.0)
            }));
        }
        if let Some((since, until)) =
            first("FailedAttachVolume").zip(first("SuccessfulAttachVolume"))
        {
            let is_forced = until.since(since) + Span::mins(1) >= MAX_WAIT_FOR_UNMOUNT;
            let forced = self.forced_detach_wait(since);
            let wait = if is_forced && !self.is_overdue(&forced, until) {
                forced
            } else {
                self.wait(WaitKind::Blocked, since, WaitText::OtherNode, &[])
            };
            step.waits.push(wait.ended(until));
        }
        let source = period().find(|(_, change)| {
            matches!(change.kind, Kind::ConfigMap | Kind::Secret)
                && change.key.namespace == pod.metadata.namespace
                && pod.uses(change.kind, &change.key.name)
        });
        if let Some((since, (source, _))) = first("FailedMount").or(first("Failed")).zip(source) {
            let wait = self
                .wait(WaitKind::Blocked, since, WaitText::Configuration, &[])
                .ended(self.time_of(id));
            step.waits.push(Wait { ended_by: Some(source), ..wait });
            (step.cause, step.other_cause) = (Some(source), Some(bound));
        }
        step.waits.retain(is_long);
        step.waits.stable_sort_by_key(|wait| std::cmp::Reverse(wait.since));
        step.waits.dedup();
        Some(step)
    }

    /// Explains a pod that became ready because a new container passed its probe or a fault ended.
    pub(super) fn pod_readiness(&self, id: FactId) -> Option<Step> {
        let (_, pod) =
            self.updated::<Pod>(id).filter(|(old, new)| !old.is_ready() && new.is_ready())?;
        let key = pod.metadata.key();
        let previous = self.latest_change(id, (Kind::Pod, &key), |_| true)?;
        let (before, _) = self.updated::<Pod>(previous)?;
        if !before.is_ready()
            || containers_of(pod)
                .any(|(_, status)| status.restart_count > restart_count(before, &status.name))
        {
            return Some(Step::to(previous).after(self.first_success(pod, id)));
        }
        let recovery = self.latest_note(id, |note| {
            matches!(note, Note::Fault { effect, machines, pods, .. }
                if *effect == FaultEffect::Heals || *effect == FaultEffect::Mends && (machines.contains(&pod.spec.node_name) || pods.contains(&key)))
        });
        recovery.filter(|recovery| *recovery > previous).map(Step::to)
    }

    /// Builds the chain step that gives a container's exit as the cause of a change to its pod.
    fn exit_step(&self, id: (&Pod, &Container), exit: &ContainerStateTerminated) -> Step {
        let mut finding = self.exit_finding(id, exit);
        // A container that stopped with its machine has no `finishedAt`.
        let fault_at = finding.cause.map(|fault| self.time_of(fault));
        let ended = exit.finished_at.0.max(fault_at.unwrap_or_default());
        let at = finding.wait.as_ref().and_then(|wait| wait.until).unwrap_or(ended);
        let probe_failure = finding.reasons.pop().filter(|_| finding.wait.is_some());
        let mut step = Step::to(finding.cause).reason(at, finding.text, finding.wait);
        step.reasons.extend(probe_failure.map(|reason| (at, reason.text, None)));
        step
    }

    /// Explains a container restart with the container's exit and the kubelet's back-off.
    pub(super) fn container_restart(&self, id: FactId) -> Option<Step> {
        let (old, pod) = self.updated::<Pod>(id)?;
        let (container, status) = containers_of(pod)
            .find(|(_, status)| status.restart_count > restart_count(old, &status.name))?;
        // A container that fails immediately may have exited again before its restart is reported. In that
        // case, the restart time is taken from its terminated state below.
        let Some(exit) = status.last_state.terminated.as_deref() else {
            return Some(Step::default());
        };
        let restarted =
            status.state.terminated.as_ref().map_or(self.time_of(id), |latest| latest.started_at.0);
        let has_backed_off = status.restart_count > 1
            && restarted.since(exit.finished_at.0) > MAX_UNEXPLAINED_DELAY
            && !exit.is_unknown_exit();
        let wait = self.restart_wait(exit.finished_at.0, status.restart_count - 1);
        let wait = has_backed_off.then(|| self.end_timer(wait, restarted));
        Some(self.exit_step((pod, container), exit).after(wait))
    }

    /// Explains a pod that became unready or terminated because its node failed, a container exited or its
    /// readiness probe failed.
    pub(super) fn pod_unready(&self, id: FactId) -> Option<Step> {
        let (old, pod) = self.updated::<Pod>(id).filter(|(_, new)| new.status.reason.is_empty())?;
        let (became_unready, has_ended) =
            (old.is_ready() && !pod.is_ready(), !old.is_terminal() && pod.is_terminal());
        if !became_unready && !has_ended {
            return None;
        }
        let (key, at) = (pod.metadata.key(), self.time_of(id));
        if pod.metadata.is_terminating() {
            let marked = self.transition(id, &key, |pod: &Pod| pod.metadata.is_terminating())?;
            let wait = self
                .termination_wait(pod)
                .map(|wait| self.end_timer(wait, at))
                .filter(|wait| pod.is_terminal() && is_long(wait));
            return Some(Step::to(marked).after(wait));
        }
        let node = ObjectKey::new("", pod.spec.node_name.clone());
        let is_ready = |node: &Node| node.status.conditions.is_true(&READY);
        let failed = self.transition(id, &node, |node: &Node| !is_ready(node));
        if failed > self.transition(id, &node, is_ready) {
            return Some(Step::to(failed));
        }
        let exits = containers_of(pod).filter_map(|(container, status)| {
            let last =
                status.last_state.terminated.as_deref().filter(|_| status.state.waiting.is_some());
            Some((container, status.state.terminated.as_deref().or(last)?))
        });
        let exit = exits.max_by_key(|(_, exit)| (exit.exit_code != 0, exit.finished_at));
        if let Some((container, exit)) = exit.filter(|(_, exit)| {
            pod.is_terminal() || at.since(exit.finished_at.0) <= MAX_UNEXPLAINED_DELAY
        }) {
            return Some(self.exit_step((pod, container), exit));
        }
        let (container, status) = containers_of(pod)
            .find(|(_, status)| !status.ready && status.state.running.is_some())?;
        let (field, probe) = probes_of(container).find(|(field, _)| *field == "readinessProbe")?;
        let fault = self.pod_fault(
            &key,
            &[FaultKind::Hang, FaultKind::NotReady, FaultKind::SlowApp],
            (status.state.running.as_ref()?.started_at.0, at),
        );
        let failures =
            seconds(i64::from(probe.period_seconds) * (i64::from(probe.failure_threshold) - 1));
        let since = fault.map_or(at.saturating_sub(failures), |fault| self.time_of(fault));
        let wait = self.probe_wait((field, probe), since, at).ended(at);
        Some(Step::to(fault).after(Some(wait).filter(is_long)))
    }

    /// Explains a node-pressure eviction, in which the kubelet evicts the pod that is first in its ranking.
    pub(super) fn pressure_eviction(&self, id: FactId) -> Option<Step> {
        let (_, pod) = self.updated::<Pod>(id).filter(|(old, new)| {
            old.status.reason.is_empty()
                && ["memory", "ephemeral-storage"].iter().any(|resource| {
                    new.status
                        .message
                        .starts_with(&format!("The node was low on resource: {resource}"))
                })
        })?;
        let text = self.text(ChainText::EvictionOrder, &[("priority", &pod.spec.priority)]);
        let step = self.graph_step(id);
        step.cause.filter(|cause| self.is_direct_cause(*cause, id))?;
        Some(step.reason(self.time_of(id), text, None))
    }

    /// Explains the removal of a terminating pod, which happens after its containers have stopped.
    pub(super) fn pod_removal(&self, id: FactId) -> Option<Step> {
        let (Some(pod), None) = versions::<Pod>(self.change(id)?) else { return None };
        let marked =
            self.transition(id, &pod.metadata.key(), |pod: &Pod| pod.metadata.is_terminating())?;
        let (since, at) = (self.time_of(marked), self.time_of(id));
        let wait = self.termination_wait(versions(self.change(marked)?).1?)?;
        let is_forced = self
            .graph_step(id)
            .cause
            .is_some_and(|cause| cause > marked && self.observation.facts.is_beginning(cause));
        let is_on_time = wait.until.is_some_and(|due| at <= due + MAX_UNEXPLAINED_DELAY);
        if !is_on_time && !is_forced && pod.metadata.finalizers.is_empty() {
            let wait = self.wait(WaitKind::Blocked, since, WaitText::Confirmation, &[]);
            let node = (Kind::Node, &ObjectKey::new("", pod.spec.node_name.clone()));
            let is_out_of_service = |node: &Node| {
                node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE)
            };
            let removal = self.latest_change(id, node, |change| change.new.is_none());
            let ended_by = removal
                .max(self.transition(id, node.1, is_out_of_service))
                .filter(|end| *end > marked);
            let step = Step {
                other_cause: ended_by.and(Some(marked)),
                ..Step::to(ended_by.unwrap_or(marked))
            };
            return Some(step.after([Wait { ended_by, ..wait.ended(at) }]));
        }
        (is_on_time && !is_forced)
            .then(|| Step::to(marked).after(Some(Wait { since, ..wait }.ended(at)).filter(is_long)))
    }
}
