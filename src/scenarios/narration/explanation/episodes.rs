//! Finds the start of a finding's episode: the time since which its problem has lasted without a break.
//!
//! Invariant: a step that came after that start is never given as the only cause. [`EpisodeStart::precedes`] is the
//! one test for this. The search for causes replays such a step, and a causal chain lists it as [`Relation::Later`].
//!
//! | Problem of | Begins when |
//! |---|---|
//! | a client | it loses the first of a series of requests |
//! | a Service | it loses its last ready endpoint |
//! | a pod, workload or node | it first shows trouble in its present period of unreadiness; a normal start is none |
//! | any object with pods | the machine of one of them stops, if that is earlier |
//! | the control plane | the faults add up to the outage, or etcd lost its leader, if that was well before |
//! | an autoscaler without metrics | it reached `maxReplicas`, if it was still there when it lost them |

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::well_known_constants::READY;
use crate::api::{
    EndpointSlice, Event, EventType, HorizontalPodAutoscaler, Kind, Node, Object, ObjectKey, Pod,
    Str,
};
use crate::autoscaling::{ScalingDecision, ScalingLimit, decision_history};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::observe::{FactId, ObjectChange};
use crate::story::progress_of;
use crate::wire::{FaultKind, Note};

use super::explainer::{Args, Explainer, versions};
use super::wait_limits::MAX_UNEXPLAINED_DELAY;
use super::{Condition, Explanation, Finding, FindingLevel, Link, Relation, top_level_owner};

crate::simulation_texts::texts! {
    enum EpisodeText {
        BeganEarlier { tr: "{at} anındaki adım geldiğinde sorun zaten vardı; {since} anında şöyle başlamıştı: {event}", en: "the step at {at} came after the start of the problem, at {since}: {event}" },
    }
}

/// A client that has lost no request for this long has recovered.
pub(super) const MIN_RECOVERY_TIME: Span = Span::secs(5);
/// Two losses that are further apart belong to different episodes, even if no request was served between them.
const MAX_REQUEST_INTERVAL: Span = Span::secs(60);
/// The probes of a container that starts normally may fail for this long.
const NORMAL_START_TIME: Span = Span::secs(30);
/// If etcd has had no leader for longer than this, it is not merely in an election.
const NORMAL_ELECTION_TIME: Span = Span::secs(5);

/// The start of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct EpisodeStart {
    pub(super) at: SimTime,
    /// The fact whose causal chain tells how the problem began, if it is known.
    pub(super) fact: Option<FactId>,
}

impl EpisodeStart {
    /// Whether the problem had begun before a step at this time.
    pub(super) fn precedes(self, step: SimTime) -> bool {
        self.at < step
    }
}

/// Whether a pod, node or workload is in its desired state. `None` for other kinds.
fn is_settled(object: &Object) -> Option<bool> {
    if let Object::Pod(pod) = object {
        return Some(pod.is_ready());
    } else if let Object::Node(node) = object {
        return Some(node.status.conditions.is_true(&READY));
    }
    let progress = progress_of(object)?;
    Some(progress.ready >= progress.wanted && progress.have <= progress.wanted)
}

/// The object that a change shows to be in trouble: by a warning, or by becoming unready without being deleted.
fn troubled_object(change: &ObjectChange) -> Option<(Kind, ObjectKey)> {
    if let (_, Some(event)) = versions::<Event>(change) {
        let period = event.last_timestamp.zip(event.first_timestamp);
        let is_lasting =
            period.is_some_and(|(last, first)| last.0.since(first.0) > NORMAL_START_TIME);
        let is_trouble =
            event.kind == EventType::Warning && (event.reason != "Unhealthy" || is_lasting);
        return is_trouble.then(|| (event.involved_object.kind, event.involved_object.key()));
    }
    let (old, new) = change.old.as_ref().zip(change.new.as_ref())?;
    let became_unready = matches!(change.kind, Kind::Pod | Kind::Node)
        && is_settled(old)?
        && !is_settled(new)?
        && !new.meta().is_terminating();
    became_unready.then(|| (change.kind, change.key.clone()))
}

pub(super) fn has_ready_endpoint(slice: &EndpointSlice) -> bool {
    slice.endpoints.iter().any(|endpoint| endpoint.conditions.ready)
}

impl Explainer<'_> {
    /// The start of the episode to which a finding of the time `at` belongs.
    pub(super) fn episode_start(&self, finding: &Finding, at: SimTime) -> Option<EpisodeStart> {
        if finding.level == FindingLevel::Remark {
            return None;
        } else if let Some(loss) = finding.loss {
            return Some(self.start_at(self.first_loss_of_series(loss)?));
        } else if finding.condition.is_outage() {
            return self.control_plane_start(finding);
        }
        let parts = finding.path().take_while(|part| !part.condition.is_outage());
        let mut objects: Vec<_> = parts.filter_map(|part| part.object.as_ref()).collect();
        objects.dedup();
        objects.into_iter().find_map(|object| self.episode_start_of(object, at))
    }

    /// The start of the problem that an object had at the time `at`.
    pub(super) fn episode_start_of(
        &self,
        object: &(Kind, ObjectKey),
        at: SimTime,
    ) -> Option<EpisodeStart> {
        let (kind, key) = object;
        if let Object::HorizontalPodAutoscaler(scaler) = self.model.get(*kind, key)? {
            return self.limit_before_lost_metrics(scaler, at);
        }
        let before = self.first_fact_after(at);

        let visible = if *kind == Kind::Service {
            let has_endpoint = self.model.ready_endpoints(key) > 0;
            let outage = self.outage_start(key, before).filter(|_| !has_endpoint);
            // A new Service has no endpoints while its pods start.
            outage
                .filter(|id| self.updated::<EndpointSlice>(*id).is_some())
                .map(|id| self.start_at(id))
        } else {
            self.first_trouble(object, before)
        };
        let fault = self.first_machine_fault(object).filter(|fault| *fault < before);
        visible.into_iter().chain(fault.map(|id| self.start_at(id))).min_by_key(|start| start.at)
    }

    fn start_at(&self, fact: FactId) -> EpisodeStart {
        EpisodeStart { at: self.time_of(fact), fact: Some(fact) }
    }

    fn first_fact_after(&self, at: SimTime) -> FactId {
        let later = self.facts(self.end()).take_while(|(_, fact)| fact.at > at);
        later.last().map_or(self.end(), |(id, _)| id)
    }

    /// The start of an outage of the control plane, or of the earlier outage that is a reason for it.
    fn control_plane_start(&self, outage: &Finding) -> Option<EpisodeStart> {
        // An election, and a restart that will end in one, are told by their own chains.
        if outage.level != FindingLevel::Problem || outage.condition == Condition::NoEtcdLeader {
            return None;
        }
        let mut start = outage.recorded.iter().max().map(|fault| self.start_at(*fault));
        if matches!(outage.condition, Condition::NoQuorum { .. }) {
            // The finding does not record a fault that has ended, or a member that has never started.
            let decided = start?.at;
            let mut periods = self.observation.metrics.leaderless_until(self.now);
            let earlier = periods.find(|(since, length)| {
                *since + NORMAL_ELECTION_TIME < decided && *since + *length >= decided
            });
            if let Some((since, _)) = earlier {
                let fact = self.process_fault(&self.voters(), self.first_fact_after(since));
                start = Some(EpisodeStart { at: since, fact });
            }
        }
        let blockers = outage.reasons.iter().filter(|reason| reason.condition.is_outage());
        let blocked = blockers.filter_map(|blocker| self.control_plane_start(blocker));
        start.into_iter().chain(blocked).min_by_key(|start| start.at)
    }

    /// The decision since which `maxReplicas` had held an autoscaler back when it lost its metrics.
    pub(super) fn limit_before_lost_metrics(
        &self,
        scaler: &HorizontalPodAutoscaler,
        at: SimTime,
    ) -> Option<EpisodeStart> {
        let lacks_metrics = |decision: &&ScalingDecision| {
            decision.limit == Some(ScalingLimit::NoMetrics) && decision.formula.is_none()
        };
        let is_held = |decision: &&ScalingDecision| {
            decision.limit == Some(ScalingLimit::MaxReplicas)
                && decision.formula.is_some()
                && u64::try_from(scaler.spec.max_replicas) == Ok(decision.desired)
        };
        let history = decision_history(self.run, scaler);
        let mut decisions = history.iter().rev().skip_while(|decision| decision.at > at);
        decisions.next().filter(lacks_metrics)?;
        let first = decisions.skip_while(lacks_metrics).take_while(is_held).last()?;
        Some(EpisodeStart { at: first.at, fact: Some(first.fact) })
    }

    /// The first of the lost requests that precede `loss` without a recovery of their client.
    fn first_loss_of_series(&self, loss: FactId) -> Option<FactId> {
        let Note::Request(last) = self.note(loss)? else { return None };
        let (mut first, mut number) = (loss, last.number);
        for (id, note) in self.notes(loss) {
            let gap = self.time_of(first).since(self.time_of(id));
            if gap > MAX_REQUEST_INTERVAL {
                break;
            }
            let Note::Request(request) = note else { continue };
            if request.client != last.client {
                continue;
            }
            // A client that sends few requests has recovered only if one of them was served.
            if gap > MIN_RECOVERY_TIME && request.number + 1 < number {
                break;
            }
            (first, number) = (id, request.number);
        }
        Some(first)
    }

    /// The latest change that left a Service without ready endpoints: the loss of the last one, or the creation of
    /// an EndpointSlice that has none.
    pub(super) fn outage_start(&self, service: &ObjectKey, before: FactId) -> Option<FactId> {
        let is_own = |slice: &EndpointSlice| {
            slice.metadata.namespace == service.namespace
                && slice.metadata.labels.get(&SERVICE_NAME_LABEL) == Some(&service.name)
        };
        let start = self.changes(before).find(|(_, change)| {
            let (old, new) = versions::<EndpointSlice>(change);
            new.or(old).is_some_and(is_own)
                && old.is_none_or(has_ready_endpoint)
                && !new.is_some_and(has_ready_endpoint)
        });
        start.map(|(id, _)| id)
    }

    /// The first trouble of an object or its pods since it was last in its desired state.
    fn first_trouble(&self, object: &(Kind, ObjectKey), before: FactId) -> Option<EpisodeStart> {
        let state = |version: &Option<Object>| version.as_ref().and_then(is_settled);
        let unsettled = self.latest_change(before, (object.0, &object.1), |change| {
            state(&change.old) != Some(false) || state(&change.new) != Some(false)
        })?;
        if state(&self.change(unsettled)?.new)? {
            return None;
        }

        // A workload's status follows its pods.
        let since = self.time_of(unsettled).saturating_sub(MAX_UNEXPLAINED_DELAY);
        let changes = self.changes(before).take_while(|(id, _)| self.time_of(*id) >= since);
        let troubles = changes.filter(|(_, change)| {
            troubled_object(change).is_some_and(|other| {
                other == *object || top_level_owner(self.run, other) == *object
            })
        });
        let (trouble, _) = troubles.last()?;

        // A warning may come too long after the step behind it for a chain to link them.
        let fact = if self.root_step(trouble).is_some() { trouble } else { unsettled };
        Some(EpisodeStart { at: self.time_of(trouble), fact: Some(fact) })
    }

    /// The earliest fault that has taken a pod of this object with its machine. No status shows it at first.
    fn first_machine_fault(&self, (kind, key): &(Kind, ObjectKey)) -> Option<FactId> {
        if *kind == Kind::Node {
            return None;
        }
        let is_counted =
            |pod: &&Pod| *kind == Kind::Pod || !pod.is_terminal() && !pod.metadata.is_terminating();
        let pods = self.model.pods_of(*kind, key).into_iter().filter(is_counted);
        let nodes: OrderedSet<&Str> = pods.map(|pod| &pod.spec.node_name).collect();
        let faults = nodes.iter().filter_map(|node| {
            if self.get::<Node>("", node).is_some() {
                self.machine_stop(node)
            } else {
                self.fault_before_deletion(node)?.cause
            }
        });
        faults.min()
    }

    /// The steps that a chain gives as causes, latest first.
    fn steps_in<'c>(&self, chain: &'c [Link]) -> Vec<&'c Link> {
        let causes = chain.iter().take_while(|link| link.relation != Relation::After);
        causes
            .filter(|link| link.is_fact && self.observation.facts.is_beginning(link.fact))
            .collect()
    }

    /// The time of the step behind a fact. A shutdown turns its machine off only after the pods have ended.
    fn step_time(&self, fact: FactId) -> SimTime {
        let Some(Note::Fault { kind: FaultKind::Off, actors: stopped, .. }) = self.note(fact)
        else {
            return self.time_of(fact);
        };
        let shutdown = self.latest_note(fact, |note| {
            matches!(note, Note::Fault { kind: FaultKind::ShutDown, actors, .. } if actors == stopped)
        });
        self.time_of(shutdown.unwrap_or(fact))
    }

    /// The step with which the causal chain of a fact ends.
    pub(super) fn root_step(&self, fact: FactId) -> Option<FactId> {
        self.steps_in(&self.chain(fact, false)).last().map(|link| link.fact)
    }

    /// The causal chain of a finding, from the fact `start`. If that leads only to steps that came after the problem
    /// had begun, returns the chain of the problem's start instead, followed by those steps.
    pub(super) fn chain_of_episode(&self, start: FactId, finding: Option<&Finding>) -> Vec<Link> {
        let chain = self.chain(start, false);
        let steps = self.steps_in(&chain);
        let episode = || self.episode_start(finding?, self.now);
        let origin = steps
            .iter()
            .map(|step| self.step_time(step.fact))
            .min()
            .and_then(|first| episode().filter(|episode| episode.precedes(first))?.fact);
        let mut later = finding.map(|finding| self.later_losses(finding)).unwrap_or_default();
        let mut links = if let Some(origin) = origin {
            later.extend(steps.into_iter().cloned());
            self.chain_of_origin(origin)
        } else {
            chain
        };

        later.sort_unstable_by_key(|step| step.fact);
        for step in later {
            if links.iter().all(|link| link.fact != step.fact) {
                links.push(Link { relation: Relation::Later, depth: 0, waits: Vec::new(), ..step });
            }
        }
        links
    }

    fn chain_of_origin(&self, origin: FactId) -> Vec<Link> {
        let mut links = self.chain(origin, false);
        // The second cause of an Event is often the next link of its first one.
        let followed = links.iter().filter(|link| link.relation == Relation::Because);
        let followed: Vec<FactId> = followed.map(|link| link.fact).collect();
        links.retain(|link| {
            !(link.is_fact && link.relation == Relation::Besides && followed.contains(&link.fact))
        });
        links
    }

    /// The steps that took further members from an etcd that had lost its quorum. Its finding lists them all.
    fn later_losses(&self, finding: &Finding) -> Vec<Link> {
        let lacks_quorum = matches!(finding.condition, Condition::NoQuorum { .. });
        let Some(start) = lacks_quorum.then(|| self.control_plane_start(finding)).flatten() else {
            return Vec::new();
        };
        let faults = finding.reasons.iter().flat_map(|reason| &reason.recorded);
        let later = faults.filter(|fault| start.precedes(self.step_time(**fault)));
        later.filter_map(|fault| self.chain(*fault, false).into_iter().next()).collect()
    }

    /// Adds the start of the problem to a diagnosis whose reasons lead to a later step. A verdict prints no chain,
    /// which would tell that start.
    pub(super) fn add_episode_start(&self, explanation: &mut Explanation) {
        let mut diagnosis = explanation.diagnosis.iter_mut();
        let Some(problem) = diagnosis.find(|one| one.level == FindingLevel::Problem) else {
            return;
        };
        // The start is known even where no origin of it is, and so the explanation has no chain.
        let Some(start) = problem.chain_start() else { return };
        let chain = self.chain_of_episode(start, Some(&*problem));
        let Some(origin) = chain.first() else { return };
        let is_reason = |step: &&Link| {
            step.relation == Relation::Later
                && problem.root().is_some_and(|root| root.cause == Some(step.fact))
        };
        let Some(step) = chain.iter().find(is_reason) else { return };

        let (at, since) = (self.time(step.at), self.time(origin.at));
        let args: Args<'_> = &[("at", &at), ("since", &since), ("event", &origin.text)];
        problem.reasons.push(self.remark(EpisodeText::BeganEarlier, args));
    }
}
