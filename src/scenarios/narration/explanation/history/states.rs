//! Turns successive diagnoses into the periods in which an object or a component had a problem.

use std::sync::Arc;

use crate::api::Kind;
use crate::explanation::explainer::Explainer;
use crate::explanation::finding::ProblemId;
use crate::explanation::{Condition, Finding, FindingLevel, Subject, WaitKind};
use crate::kernel::{SimTime, Span};
use crate::observe::FactId;
use crate::wire::Note;

use super::episode::{Episode, Impact, RecordedPhase};
use super::reason::Reason;

/// A shorter phase is a transition between two others, and a shorter problem is normal unless a fault caused it.
const MIN_LENGTH: Span = Span::secs(1);
/// How long after its end a problem is still looked for.
const RELAPSE_TIME: Span = Span::secs(5);
/// The longest overload or wait for a node that counts as normal, and the time in which a cluster starts.
const ROUTINE_WAIT: Span = Span::secs(10);

/// The object that has a problem. A process is identified by its sentence, because it has no object.
type TrackId = (ProblemId, Option<String>);

#[derive(Clone, Debug)]
struct Track {
    id: TrackId,
    subject: Subject,
    episode: Episode,
}

/// The problems that the diagnoses have reported so far.
#[derive(Clone, Debug)]
pub(super) struct States {
    tracks: Vec<Track>,
    last_diagnosis: SimTime,
    /// The first fact after the last diagnosis.
    next_fact: FactId,
}

fn has_same_text(left: &Finding, right: &Finding) -> bool {
    left.text == right.text
        && left.wait.is_some() == right.wait.is_some()
        && left.reasons.len() == right.reasons.len()
        && left.reasons.iter().zip(&right.reasons).all(|(left, right)| has_same_text(left, right))
}

impl States {
    pub(super) const fn new() -> States {
        States { tracks: Vec::new(), last_diagnosis: SimTime::ZERO, next_fact: FactId(0) }
    }

    /// Whether a problem is open, or has just ended and may return without a fact.
    pub(super) fn has_recent_problem(&self, now: SimTime) -> bool {
        self.tracks.iter().any(|track| {
            track.episode.is_ongoing || now.since(track.episode.until()) <= RELAPSE_TIME
        })
    }

    /// Extends, divides or ends each open problem, and opens new ones.
    pub(super) fn record(
        &mut self,
        explainer: &Explainer<'_>,
        subject: &Subject,
        findings: Vec<Finding>,
    ) {
        let mut seen: Vec<TrackId> = Vec::new();
        for mut finding in findings {
            explainer.drop_missed_deadlines(&mut finding);
            let id = (
                explainer.problem_id(&finding).of_object(),
                finding.is_about_process().then(|| finding.text.clone()),
            );
            if !seen.contains(&id) && self.record_finding(explainer, subject, &id, finding) {
                seen.push(id);
            }
        }
        for index in 0..self.tracks.len() {
            if self.tracks[index].episode.is_ongoing && !seen.contains(&self.tracks[index].id) {
                let last = self.tracks[index].episode.reasons().last();
                let end = last.map(|(reason, _)| self.boundary(explainer, &reason.finding, None));
                let episode = &mut self.tracks[index].episode;
                extend(episode, end.unwrap_or(explainer.now));
                episode.is_ongoing = false;
            }
        }
        (self.last_diagnosis, self.next_fact) = (explainer.now, explainer.end());
    }

    /// Returns whether the finding belongs to a problem. One that is in progress only continues an open
    /// problem, as when a replacement pod starts.
    fn record_finding(
        &mut self,
        explainer: &Explainer<'_>,
        subject: &Subject,
        id: &TrackId,
        finding: Finding,
    ) -> bool {
        let open =
            self.tracks.iter().rposition(|track| track.id == *id && track.episode.is_ongoing);
        // A remark whose reason is about the same object tells of a problem that is over, such as a restart.
        let is_past =
            |root: &Finding| finding.level == FindingLevel::Remark && root.object == finding.object;
        let is_problem = finding.root().is_some_and(|root| !is_past(root));
        if !is_problem && (open.is_none() || finding.level == FindingLevel::Remark) {
            return false;
        }
        let last = open.and_then(|index| self.tracks[index].episode.reasons().last());
        let last = last.map(|(reason, _)| reason.clone());
        if let Some((index, last)) = open.zip(last.as_ref())
            && has_same_text(&last.finding, &finding)
        {
            extend(&mut self.tracks[index].episode, explainer.now);
            return true;
        }
        let impact = if is_problem { Impact::of(&finding) } else { Impact::Degraded };
        let reason = Arc::new(Reason::new(explainer, finding));
        if !is_problem && !reason.delays_recovery(explainer) {
            return false;
        }
        let since = self.boundary(explainer, &reason.finding, reason.onset);
        let index = open.unwrap_or_else(|| {
            let episode = Episode { impact, losses: None, phases: Vec::new(), is_ongoing: true };
            self.tracks.push(Track { id: id.clone(), subject: subject.clone(), episode });
            self.tracks.len() - 1
        });
        let track = &mut self.tracks[index];
        (track.subject, track.episode.impact) = (subject.clone(), track.episode.impact.max(impact));
        extend(&mut track.episode, since);
        if last.is_none_or(|last| last.key != reason.key) {
            track.episode.phases.push(RecordedPhase { since, until: since, reasons: Vec::new() });
        }
        if let Some(phase) = track.episode.phases.last_mut() {
            phase.add(&reason, 0);
        }
        extend(&mut track.episode, explainer.now);
        true
    }

    /// The time of the fact since the last diagnosis that changed a finding: its onset, a change of its object,
    /// or else the latest fact. A few states, such as an API server that throttles, change without any fact.
    fn boundary(
        &self,
        explainer: &Explainer<'_>,
        finding: &Finding,
        onset: Option<SimTime>,
    ) -> SimTime {
        let facts = || explainer.facts(explainer.end()).take_while(|(id, _)| *id >= self.next_fact);
        let change = finding.object.as_ref().and_then(|(kind, key)| {
            let mut changes = facts().filter(|(_, fact)| fact.is_about(*kind, key));
            // A node's taints follow its condition, and a workload's status follows its pods.
            if *kind == Kind::Node { changes.last() } else { changes.next() }
        });
        let other =
            || facts().find(|(id, _)| !matches!(explainer.note(*id), Some(Note::Request(_))));
        let fact = change.or_else(other).or_else(|| facts().next());
        let onset = onset.filter(|onset| *onset > self.last_diagnosis);
        onset.or(fact.map(|(_, fact)| fact.at)).unwrap_or(explainer.now)
    }

    /// The problems of the subjects that `is_wanted` accepts, without those of normal operation.
    pub(super) fn finish(self, is_wanted: impl Fn(&Subject) -> bool) -> Vec<Episode> {
        let mut tracks: Vec<Track> = Vec::new();
        // A crash loop recurs with an increasing back-off, so its earlier rounds have not ended either.
        for track in self.tracks.into_iter().rev().filter(|track| is_wanted(&track.subject)) {
            let recurs = |later: &Track| {
                later.id == track.id
                    && later.episode.is_ongoing
                    && later.episode.shares_root_with(&track.episode)
            };
            if !is_routine(&track.episode) && !tracks.iter().any(recurs) {
                tracks.push(track);
            }
        }
        tracks.into_iter().rev().map(|track| without_transitions(track.episode)).collect()
    }
}

/// Extends the last phase, and credits the time to its last reason.
fn extend(episode: &mut Episode, until: SimTime) {
    let Some(phase) = episode.phases.last_mut().filter(|phase| phase.until < until) else { return };
    if let Some((_, weight)) = phase.reasons.last_mut() {
        *weight += until.since(phase.until).as_nanos();
    }
    phase.until = until;
}

/// Whether a problem is part of the cluster's start, a short wait for a node, a short overload, or a transient state.
fn is_routine(episode: &Episode) -> bool {
    let problems = || episode.reasons().filter(|(reason, _)| reason.root.is_some());
    let length = Span::nanos(problems().map(|(_, weight)| weight).sum());
    let is_unscheduled =
        |finding: &Finding| finding.path().any(|part| part.condition == Condition::PodUnscheduled);
    // A queue is only sampled, and one that is near the threshold crosses it with every request. The requests
    // that it loses are listed by themselves.
    let is_overload =
        |finding: &Finding| finding.path().any(|part| part.condition == Condition::PodOverloaded);
    let has_fault = problems().any(|(reason, _)| !reason.faults.is_empty());
    let has_probe_kill = problems().any(|(reason, _)| is_probe_kill(reason));
    let is_normal = length < MIN_LENGTH
        || episode.since() + length <= SimTime::ZERO + ROUTINE_WAIT
        || length <= ROUTINE_WAIT && problems().all(|(reason, _)| is_unscheduled(&reason.finding))
        || length <= ROUTINE_WAIT && problems().all(|(reason, _)| is_overload(&reason.finding));
    is_normal && !has_fault && !has_probe_kill && !episode.is_ongoing
}

/// Whether the kubelet has killed a container after a failed probe. That is never a transient state, although a
/// container that exits at SIGTERM can be killed and started again within a second.
fn is_probe_kill(reason: &Reason) -> bool {
    let mut waits = reason.finding.path().filter_map(|part| part.wait.as_ref());
    waits.any(|wait| wait.kind == WaitKind::ProbeThreshold && !wait.is_open)
}

/// Gives the time of each very short phase to the next one, and joins neighbours that then have one reason.
fn without_transitions(mut episode: Episode) -> Episode {
    let (mut since, until) = (episode.since(), episode.until());
    let longest = episode.phases.iter().map(RecordedPhase::length).max().unwrap_or_default();
    let key = |phase: &RecordedPhase| phase.reasons.first().map(|(reason, _)| reason.key.clone());
    for mut phase in std::mem::take(&mut episode.phases) {
        let has_probe_kill = phase.reasons.iter().any(|(reason, _)| is_probe_kill(reason));
        if phase.length() < MIN_LENGTH.min(longest) && !has_probe_kill {
            continue;
        }
        (phase.since, since) = (since, phase.until);
        match episode.phases.last_mut().filter(|last| key(last) == key(&phase)) {
            Some(last) => {
                last.until = phase.until;
                last.reasons.append(&mut phase.reasons);
            }
            None => episode.phases.push(phase),
        }
    }
    extend(&mut episode, until);
    episode
}
