//! Gives each lost request its reason, and divides a client's losses into problems and phases.

use std::mem::discriminant;
use std::sync::Arc;

use crate::api::{Kind, Pod, Service, Str};
use crate::explanation::episodes::MIN_RECOVERY_TIME;
use crate::explanation::explainer::Explainer;
use crate::explanation::{Condition, Finding, Subject, top_level_owner};
use crate::kernel::{OrderedMap, SimTime, Span, StableSort as _};
use crate::observe::FactId;
use crate::wire::observer_notes::{RequestLossReason, RequestNote};

use super::HistoryText;
use super::episode::{Episode, Impact, RecordedPhase};
use super::reason::{Reason, ReasonKey};

/// A reason is reused for similar losses for at most this long, because an overload records no facts.
const MAX_REASON_AGE: Span = Span::secs(5);
/// The time in which a change reaches the nodes' rules.
const PROPAGATION: Span = Span::secs(1);
/// Losses have stopped if none occurs for `MIN_RECOVERY_TIME`, and for this many times their average interval.
const RECOVERY_GAPS: u64 = 12;
const MIN_RATE_SAMPLE: u64 = 5;
/// Losses that recur within this time belong to one problem, unless a step comes between them.
const RECURRENCE: Span = Span::secs(60);

/// A reason, and whether the subject is involved in it.
type Attribution = (Arc<Reason>, bool);

#[derive(Clone, Debug)]
struct Loss {
    sent: SimTime,
    at: SimTime,
    attribution: Attribution,
}

/// The lost requests of one client.
#[derive(Clone, Debug, Default)]
pub(super) struct ClientLosses {
    losses: Vec<Loss>,
    /// The requests that were diagnosed since the cluster last changed.
    diagnosed: Vec<(RequestNote, Attribution)>,
    /// The index of the latest loss of each kind.
    latest: OrderedMap<Option<RequestLossReason>, usize>,
}

/// Losses that follow each other without a recovery, by the times at which they were sent.
#[derive(Clone, Debug)]
struct Series {
    key: ReasonKey,
    first: SimTime,
    last: SimTime,
    count: u64,
}

/// Whether two requests failed at the same place in the same way.
fn is_similar(left: &RequestNote, right: &RequestNote) -> bool {
    let failure =
        |request: &RequestNote| request.failure.as_ref().map(|one| discriminant(&one.reason));
    (left.lost, left.told_of(), &left.pod) == (right.lost, right.told_of(), &right.pod)
        && (left.pod.is_some() || left.asked == right.asked)
        && failure(left) == failure(right)
        && left.barred.is_some() == right.barred.is_some()
}

impl Series {
    fn new(loss: &Loss) -> Series {
        Series { key: loss.attribution.0.key.clone(), first: loss.sent, last: loss.sent, count: 1 }
    }

    fn add(&mut self, loss: &Loss) {
        (self.last, self.count) = (loss.sent, self.count + 1);
    }

    fn recovery_time(&self) -> Span {
        let gap = self.last.since(self.first).scaled(RECOVERY_GAPS, (self.count - 1).max(1));
        gap.max(MIN_RECOVERY_TIME)
    }

    fn is_continued_at(&self, next: SimTime, steps: &[SimTime]) -> bool {
        let has_step = || steps.iter().any(|step| (self.last..=next).contains(step));
        let gap = next.since(self.last);
        gap <= self.recovery_time() || gap <= RECURRENCE && !has_step()
    }

    /// The losses per hour. The added time keeps a single loss from having the highest rate.
    fn rate(&self) -> u64 {
        self.count * 3_600_000 / (self.last.since(self.first) + MIN_RECOVERY_TIME).as_millis()
    }
}

impl ClientLosses {
    /// Forgets the diagnoses, because the cluster has changed.
    pub(super) fn invalidate(&mut self) {
        self.diagnosed.clear();
    }

    /// Records a lost request. `subject` returns the subject if a diagnosis can be afforded or is required.
    pub(super) fn record(
        &mut self,
        explainer: &Explainer<'_>,
        (id, request): (FactId, &RequestNote),
        subject: &mut dyn FnMut(bool) -> Option<Subject>,
    ) {
        let at = explainer.time_of(id);
        let sent = at.saturating_sub(request.took);
        self.diagnosed.retain(|(_, (reason, _))| at.since(reason.at) <= MAX_REASON_AGE);
        let previous = self.latest.get(&request.lost).map(|index| &self.losses[*index]);
        let previous = previous.filter(|loss| at.since(loss.at) <= MIN_RECOVERY_TIME);
        let previous = previous.map(|loss| loss.attribution.clone());
        let known = self.diagnosed.iter().find(|(other, _)| is_similar(other, request));
        let current = known.map(|(_, attribution)| attribution.clone()).or_else(|| {
            let attribution = diagnose(explainer, id, request, &subject(previous.is_none())?);
            self.diagnosed.push((request.clone(), attribution.clone()));
            Some(attribution)
        });
        // A request that times out is diagnosed seconds after it was sent. What began since then did not lose it.
        let is_timeout = request.lost == Some(RequestLossReason::TimedOut);
        let deadline = if is_timeout { sent.saturating_sub(PROPAGATION) } else { at };
        let explains = |(reason, _): &Attribution| {
            !matches!(reason.key, ReasonKey::Unexplained(_)) && reason.onset <= Some(deadline)
        };
        let Some(attribution) = current.clone().filter(explains).or(previous).or(current) else {
            return;
        };
        self.latest.insert(request.lost, self.losses.len());
        self.losses.push(Loss { sent, at, attribution });
    }

    /// Divides the losses where the reason with the highest rate of losses changes.
    fn stretches(&self, steps: &[SimTime]) -> Vec<(Series, Vec<&Loss>)> {
        let mut losses: Vec<&Loss> = self.losses.iter().collect();
        losses.stable_sort_by_key(|loss| loss.sent);
        let mut all: Vec<Series> = Vec::new();
        for loss in &losses {
            let same = all.iter_mut().rfind(|series| series.key == loss.attribution.0.key);
            // The rate of a few losses says nothing about when they have stopped.
            let continues = |series: &&mut Series| {
                loss.sent.since(series.last) <= series.recovery_time()
                    || series.count < MIN_RATE_SAMPLE && series.is_continued_at(loss.sent, steps)
            };
            match same.filter(continues) {
                Some(series) => series.add(loss),
                None => all.push(Series::new(loss)),
            }
        }
        all.stable_sort_by_key(|series| std::cmp::Reverse(series.rate()));
        let mut stretches: Vec<(Series, Vec<&Loss>)> = Vec::new();
        let mut previous: Option<usize> = None;
        for loss in losses {
            let owner = all.iter().position(|one| (one.first..=one.last).contains(&loss.sent));
            match stretches.last_mut().filter(|_| owner == previous) {
                Some((series, members)) => {
                    series.add(loss);
                    members.push(loss);
                }
                None => {
                    let key = all[owner.unwrap_or(0)].key.clone();
                    stretches.push((Series { key, ..Series::new(loss) }, vec![loss]));
                }
            }
            previous = owner;
        }
        stretches
    }

    /// The problems in which the subject is involved. `steps` are the times of the run's steps.
    pub(super) fn finish(
        &self,
        explainer: &Explainer<'_>,
        client: &Str,
        steps: &[SimTime],
    ) -> Vec<Episode> {
        let stretches = self.stretches(steps);
        let problems: Vec<&[(Series, Vec<&Loss>)]> = stretches
            .chunk_by(|(left, _), (right, _)| {
                left.is_continued_at(right.first, steps) || adjoins(left, right)
            })
            .collect();
        let mut episodes: Vec<Episode> = Vec::new();
        let mut from = SimTime::ZERO;
        for (index, stretches) in problems.iter().enumerate() {
            let phases = divide(stretches);
            let until = phases.last().map_or(from, |phase| phase.until);
            let last_sent = stretches.last().map_or(until, |(series, _)| series.last);
            let next = problems.get(index + 1).map(|next| next[0].0.first);
            let to = next.map_or(explainer.now, |next| until + next.since(until) / 2);
            // In a replay, the step that ends this outage or a later one may begin another.
            let step = steps.iter().filter(|step| **step + PROPAGATION >= last_sent).min();
            let end = step.map_or(to, |step| to.min(until.max(*step)));
            let losses = || stretches.iter().flat_map(|(_, losses)| losses);
            if losses().filter(|loss| loss.attribution.1).count() * 3 >= losses().count() {
                episodes.push(Episode {
                    impact: Impact::LostRequests,
                    losses: Some((client.clone(), from, end)),
                    is_ongoing: next.is_none() && explainer.ongoing_loss(client).is_some(),
                    phases,
                });
            }
            from = to;
        }
        episodes
    }
}

fn diagnose(
    explainer: &Explainer<'_>,
    id: FactId,
    request: &RequestNote,
    subject: &Subject,
) -> Attribution {
    let reasons = explainer.loss_reasons(id, request, explainer.time_of(id));
    let finding = explainer
        .problem(HistoryText::Unexplained, &[("why", &explainer.describe_loss(request))])
        .classified(Condition::RequestsLost)
        .caused_by(reasons.is_empty().then_some(id))
        .because(reasons);
    let is_involved = is_involved(explainer, subject, request, &finding);
    (Arc::new(Reason::new(explainer, finding)), is_involved)
}

/// Whether a lost request concerns the subject: its client, a Service on its path, or a pod or other
/// object that failed it. A node's history is that of the node itself.
fn is_involved(
    explainer: &Explainer<'_>,
    subject: &Subject,
    request: &RequestNote,
    finding: &Finding,
) -> bool {
    let Subject::Object(kind, key) = subject else {
        return *subject == Subject::Cluster || *subject == Subject::Client(request.client.clone());
    };
    let (object, failed) = ((*kind, key.clone()), request.told_of());
    let serves = |pod: &&Pod| {
        explainer.get::<Service>(&failed.namespace, &failed.name).is_some_and(|service| {
            let selector = &service.spec.selector;
            pod.metadata.namespace == service.metadata.namespace
                && !selector.is_empty()
                && pod.metadata.labels.contains_all(selector)
        })
    };
    let mut parts = finding.path().filter_map(|part| part.object.clone());
    let is_workload = explainer.model.get(*kind, key).is_some_and(|one| one.template().is_some());
    *kind == Kind::Service && [&request.service, failed].contains(&key)
        || *kind != Kind::Node
            && parts.any(|part| part == object || top_level_owner(explainer.run, part) == object)
        || is_workload && explainer.model.pods_of(*kind, key).iter().any(serves)
}

/// Whether the client did not recover between two series.
fn adjoins(left: &Series, right: &Series) -> bool {
    right.first.since(left.last) <= left.recovery_time().max(right.recovery_time())
}

/// Turns the stretches of one problem into phases. A phase begins at the fact that brought its reason about, or
/// else at its first loss, and counts the requests that were reported lost in its time.
fn divide(stretches: &[(Series, Vec<&Loss>)]) -> Vec<RecordedPhase> {
    let mut losses: Vec<&Loss> = stretches.iter().flat_map(|(_, losses)| losses).copied().collect();
    losses.stable_sort_by_key(|loss| loss.at);
    let Some(first) = losses.first() else { return Vec::new() };
    let is_transition = |series: &Series| {
        let is_unexplained = matches!(series.key, ReasonKey::Unexplained(_));
        series.count * if is_unexplained { 5 } else { 100 } <= losses.len() as u64
            && series.last.since(series.first) <= PROPAGATION.saturating_mul(2)
    };
    // The start of each phase, and whether the previous one lasts until then.
    let mut starts: Vec<(SimTime, bool)> = vec![(first.at, false)];
    let mut previous: Option<&Series> = None;
    for (index, (series, members)) in stretches.iter().enumerate() {
        // No phase spans a recovery, however few losses follow it.
        if index > 0 && !adjoins(&stretches[index - 1].0, series) {
            let since = members.iter().map(|loss| (loss.at, false)).min();
            starts.extend(since.filter(|since| starts.last() < Some(since)));
            previous = None;
        }
        if is_transition(series) {
            continue;
        }
        let Some(before) = previous.replace(series) else { continue };
        let is_adjacent = adjoins(before, series);
        let first = members.iter().find(|loss| loss.attribution.0.key == series.key);
        let first = first.unwrap_or(&members[0]);
        let onset = first.attribution.0.onset.filter(|onset| {
            is_adjacent && (before.last.saturating_sub(PROPAGATION)..=first.at).contains(onset)
        });
        let since = onset.unwrap_or(first.at);
        if (before.key != series.key || !is_adjacent) && starts.last() < Some(&(since, false)) {
            starts.push((since, is_adjacent));
        }
    }
    let mut phases: Vec<RecordedPhase> = Vec::new();
    let mut starts = starts.into_iter().peekable();
    for loss in losses {
        // A phase in which no loss was reported is skipped.
        let start = std::iter::from_fn(|| starts.next_if(|(since, _)| *since <= loss.at)).last();
        if let Some((since, is_adjacent)) = start {
            if let Some(before) = phases.last_mut().filter(|_| is_adjacent) {
                before.until = since;
            }
            phases.push(RecordedPhase { since, until: since, reasons: Vec::new() });
        }
        if let Some(phase) = phases.last_mut() {
            phase.until = loss.at;
            phase.add(&loss.attribution.0, 1);
        }
    }
    // A single loss lasts from the time at which its request was sent.
    for index in 0..phases.len() {
        let RecordedPhase { since, until, .. } = phases[index];
        let mut losses = stretches.iter().flat_map(|(_, losses)| losses);
        if since == until
            && let Some(loss) = losses.find(|loss| loss.at == until)
        {
            let earliest = index.checked_sub(1).map_or(SimTime::ZERO, |last| phases[last].until);
            phases[index].since = loss.sent.min(until.saturating_sub(Span::nanos(1))).max(earliest);
        }
    }
    // A last loss that directly follows another phase has no time of its own.
    phases.dedup_by(|next, previous| {
        let is_empty = next.since == next.until;
        previous.reasons.extend(next.reasons.iter().filter(|_| is_empty).cloned());
        is_empty
    });
    phases
}
