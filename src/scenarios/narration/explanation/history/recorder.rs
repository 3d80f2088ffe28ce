//! Advances a run, and diagnoses a subject shortly after each new fact.
//!
//! Diagnoses are rate-limited by the number of simulated events, so that their total cost is of the order of
//! the run's and the result stays deterministic.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Str};
use crate::cluster::ElectionGroup;
use crate::explanation::explainer::Explainer;
use crate::explanation::{Condition, Finding, Subject, SubjectName};
use crate::kernel::{ActorState, OrderedMap, SimTime, Span, StableSort as _};
use crate::observe::FactId;
use crate::runner::Run;
use crate::simulation_texts::Lang;
use crate::wire::Note;

use super::Past;
use super::episode::{Episode, Impact, RecordedPhase};
use super::losses::ClientLosses;
use super::reason::Reason;
use super::states::States;

/// The time between two checks for new facts. It is longer in a run that would need more than `MAX_TICKS`.
const MIN_TICK: Span = Span::millis(100);
const MAX_TICK: Span = Span::secs(1);
const MAX_TICKS: u64 = 40_000;
/// Before this time, the nodes are still registering. A problem that begins earlier is dated by its facts.
const FIRST_DIAGNOSIS: SimTime = SimTime::from_secs(5);
/// Some states end without a fact, so an open problem is diagnosed again after this time, or after this
/// fraction of the time since the last fact if that is longer.
const MIN_RECHECK: Span = Span::millis(500);
const RECHECK_DIVISOR: u64 = 16;
/// The cost of one diagnosis in simulation steps: a fixed part, and a part for each pod and node.
const PRICE: u64 = 400;
const PRICE_PER_OBJECT: u64 = 30;
/// The steps that diagnoses may cost beyond the run's own, but at least `MIN_BURST` diagnoses.
const BURST_STEPS: u64 = 300_000;
const MIN_BURST: u64 = 12;

/// A token bucket that the run's simulation steps refill.
#[derive(Clone, Debug, Default)]
struct RateLimiter {
    /// The step count at which the bucket is full again.
    paid_at: u64,
}

impl RateLimiter {
    /// Pays for one diagnosis. `bursts` is the size of the bucket, which is larger for what must not be missed.
    fn pay(&mut self, explainer: &Explainer<'_>, bursts: u64) -> bool {
        let objects = explainer.model.count(Kind::Pod) + explainer.run.plan().cluster.nodes.len();
        let price = PRICE + PRICE_PER_OBJECT * objects as u64;
        let steps = explainer.run.steps() + explainer.run.sim().omitted();
        let can_pay = self.paid_at <= steps + bursts * BURST_STEPS.max(price * MIN_BURST);
        if can_pay {
            self.paid_at = self.paid_at.max(steps) + price;
        }
        can_pay
    }
}

/// The subject whose history is recorded. A name is resolved anew each time, because its pod may be replaced.
#[derive(Clone, Debug)]
enum Target<'a> {
    Name(SubjectName<'a>),
    Subject(Subject),
}

impl Target<'_> {
    fn find(&self, run: &Run) -> Option<Subject> {
        match self {
            Target::Name(name) => name.find(run).into_iter().next(),
            Target::Subject(subject) => Some(subject.clone()),
        }
    }
}

/// Advances a run, and collects the problems of a subject.
#[derive(Clone, Debug)]
pub struct ProblemRecorder<'a> {
    target: Target<'a>,
    lang: Lang,
    states: States,
    clients: OrderedMap<Str, ClientLosses>,
    refused_commands: Vec<Episode>,
    /// The times of the faults and commands.
    steps: Vec<SimTime>,
    /// The first fact that has not been read.
    next_fact: FactId,
    /// The size of the bucket from which the next diagnosis is paid, or 0 if there is no new fact.
    urgency: u64,
    /// Whether any container has failed to reach a Service. If not, the search for blocked pods is skipped.
    has_waiting_pod: bool,
    last_diagnosis: SimTime,
    /// The time of the latest fact that is not a lost request.
    last_news: SimTime,
    /// The limiters of the diagnoses after new facts, without new facts, and of lost requests.
    limiters: [RateLimiter; 3],
}

impl<'a> ProblemRecorder<'a> {
    /// Prepares to record the subject with this name, or else the whole cluster.
    pub fn new(name: Option<SubjectName<'a>>, lang: Lang) -> Self {
        Self::of(name.map_or(Target::Subject(Subject::Cluster), Target::Name), lang)
    }

    fn of(target: Target<'a>, lang: Lang) -> Self {
        ProblemRecorder {
            target,
            lang,
            states: States::new(),
            clients: OrderedMap::new(),
            refused_commands: Vec::new(),
            steps: Vec::new(),
            next_fact: FactId(0),
            urgency: 0,
            has_waiting_pod: false,
            last_diagnosis: SimTime::ZERO,
            last_news: SimTime::ZERO,
            limiters: Default::default(),
        }
    }

    /// Runs until `end`. `on_tick` receives the time, for a progress indicator.
    pub fn play(&mut self, run: &mut Run, end: SimTime, on_tick: &dyn Fn(SimTime)) {
        while !self.tick(run, end) {
            on_tick(run.now());
        }
        run.play_until(end);
    }

    /// Advances the run by one tick. Returns whether it has reached `end`.
    fn tick(&mut self, run: &mut Run, end: SimTime) -> bool {
        let tick = (run.plan().until.since(SimTime::ZERO) / MAX_TICKS).clamp(MIN_TICK, MAX_TICK);
        run.play_until(end.min(run.now() + tick));
        let is_last = run.now() >= end || run.is_over();
        let Some(explainer) = Explainer::new(run, self.lang) else { return is_last };
        self.read_facts(&explainer);
        let idle = explainer.now.since(self.last_diagnosis);
        // Once the first bucket is empty, a burst of facts must not use up the larger ones.
        let bursts = if idle >= MAX_TICK { self.urgency * 2 } else { self.urgency };
        let is_due = is_last
            || self.urgency > 0
                && explainer.now >= FIRST_DIAGNOSIS
                && self.limiters[0].pay(&explainer, bursts)
            || idle >= MIN_RECHECK.max(explainer.now.since(self.last_news) / RECHECK_DIVISOR)
                && self.states.has_recent_problem(explainer.now)
                && self.limiters[1].pay(&explainer, 1);
        if is_due {
            self.diagnose(&explainer);
        }
        is_last
    }

    fn read_facts(&mut self, explainer: &Explainer<'_>) {
        let (mut requests, mut has_news) = (Vec::new(), false);
        for id in (self.next_fact.0..explainer.end().0).map(FactId) {
            let note = explainer.note(id);
            if let Some(Note::Request(request)) = note {
                requests.push((id, &**request));
                continue;
            }
            let is_step = explainer.observation.facts.is_beginning(id);
            let is_urgent = is_step
                || matches!(note, Some(Note::Leading { .. } | Note::Raft(_)))
                || explainer.change(id).is_some_and(|change| change.kind == Kind::Node);
            (has_news, self.urgency) = (true, self.urgency.max(1 + u64::from(is_urgent)));
            self.has_waiting_pod |= matches!(note, Some(Note::Waits { .. }));
            self.steps.extend(is_step.then(|| explainer.time_of(id)));
            self.refused_commands.extend(refused_command(explainer, id, &self.target));
        }
        self.next_fact = explainer.end();
        if has_news {
            self.last_news = explainer.now;
            self.clients.values_mut().for_each(ClientLosses::invalidate);
        }
        for (id, request) in requests {
            let (limiter, target) = (&mut self.limiters[2], &self.target);
            let mut subject = |is_required: bool| {
                let is_allowed = limiter.pay(explainer, 4) || is_required;
                // A subject that does not exist yet is involved in nothing.
                is_allowed.then(|| target.find(explainer.run).unwrap_or(Subject::Fact(id)))
            };
            let losses = self.clients.entry(request.client.clone()).or_default();
            losses.record(explainer, (id, request), &mut subject);
        }
    }

    fn diagnose(&mut self, explainer: &Explainer<'_>) {
        (self.urgency, self.last_diagnosis) = (0, explainer.now);
        let subject = self.target.find(explainer.run);
        let mut findings: Vec<Finding> = match &subject {
            Some(Subject::Client(_)) | None => Vec::new(),
            Some(subject) => explainer.direct_findings(subject),
        };
        let subject = subject.unwrap_or(Subject::Fact(self.next_fact));
        if self.has_waiting_pod && subject == Subject::Cluster {
            findings.extend(explainer.blocked_pod());
        }
        // Lost requests are recorded one by one. An outage of the control plane is in the diagnosis of every
        // object, but is the object's problem only if another finding has it as its reason.
        let is_object = matches!(subject, Subject::Object(kind, _) if kind != Kind::Lease);
        findings.retain(|finding| {
            finding.condition != Condition::RequestsLost
                && !(is_object && finding.condition <= Condition::EtcdUnreachable)
        });
        self.states.record(explainer, &subject, findings);
    }

    /// All problems of the subject, the most serious first.
    fn episodes(self, explainer: &Explainer<'_>, subject: &Subject) -> Vec<Episode> {
        // Before an object existed, its name may have matched another object by prefix.
        let name =
            if let Target::Name(name) = self.target { name.object(explainer.run) } else { None };
        let is_prefix = |kind: &Kind, key: &ObjectKey, other: &Subject| {
            matches!(other, Subject::Object(other, _) if other == kind)
                && name.as_ref().is_some_and(|target| key.name != target.name)
        };
        let mut episodes = self.states.finish(|other| {
            other == subject
                || matches!(subject, Subject::Object(kind, key) if is_prefix(kind, key, other))
        });
        // The diagnosis of a control plane process also covers its other replicas. Of their problems, only a missing
        // leader concerns this process, if it is the one that leads now.
        if let Subject::Process(slot) = subject
            && let Some(group) = explainer.group_of(*slot)
        {
            let (process, sim) = (explainer.observation.directory.name(*slot), explainer.run.sim());
            let leader = sim.world().leader(group, |slot| sim.state(slot) == ActorState::Running);
            let leaderless = match group {
                ElectionGroup::Etcd => Condition::NoEtcdLeader,
                ElectionGroup::Scheduler => Condition::NoScheduler,
                ElectionGroup::Controllers => Condition::NoControllers,
            };
            let concerns = |reason: &Reason| {
                reason.mentions(&process)
                    || leader == Some(*slot) && reason.finding.condition == leaderless
            };
            episodes.retain(|one| one.reasons().any(|(reason, _)| concerns(reason)));
        }
        episodes.extend(self.refused_commands);
        for (client, losses) in self.clients.iter() {
            episodes.extend(losses.finish(explainer, client, &self.steps));
        }
        episodes.stable_sort_by_key(|one| Reverse((one.impact, one.lost(), one.length())));
        episodes
    }

    /// Returns the history. `subject` is what the name resolves to now. The worst phase is explained only if
    /// `explains` is set.
    pub fn finish(self, run: &Run, subject: &Subject, explains: bool) -> Past {
        let Some(explainer) = Explainer::new(run, self.lang) else { return Past::default() };
        let episodes = self.episodes(&explainer, subject);
        let mut listed: Vec<&Episode> = Vec::new();
        for episode in &episodes {
            let covers =
                |worse: &&Episode| worse.is_ongoing == episode.is_ongoing && worse.covers(episode);
            if !listed.iter().any(covers) {
                listed.push(episode);
            }
        }
        let (ongoing, ended): (Vec<&Episode>, Vec<&Episode>) =
            listed.into_iter().partition(|episode| episode.is_ongoing);
        let failure = (explains && *subject == Subject::Cluster)
            .then(|| explainer.failure(&episodes))
            .flatten();
        let is_failure = failure.is_some();
        let worst =
            ended.iter().rev().max_by_key(|one| one.worst_phase().map(|phase| one.rank_of(phase)));
        let worst = worst.filter(|_| explains && !is_failure).map(|one| one.explain(&explainer));
        let (worst, last_step) = failure.or(worst).unzip();
        let [problems, ongoing] = [ended, ongoing].map(|episodes| {
            episodes.iter().map(|episode| episode.describe(&explainer, subject)).collect()
        });
        let (last_step, scaling) = (last_step.flatten(), explainer.scaling_history(subject));
        Past { problems, ongoing, worst, is_failure, last_step, scaling }
    }
}

/// A command that failed, from its start to its answer, if the target is the cluster or the command's object.
fn refused_command(explainer: &Explainer<'_>, id: FactId, target: &Target<'_>) -> Option<Episode> {
    let finding = explainer.failed_command(id)?;
    let is_concerned = match (target.find(explainer.run)?, explainer.note(id)?) {
        (Subject::Object(kind, key), Note::Kubectl { command, .. }) => {
            command.names(kind, &key.name)
        }
        (subject, _) => subject == Subject::Cluster,
    };
    let reason = Arc::new(Reason::new(explainer, is_concerned.then_some(finding)?));
    let start = explainer.latest_note(id, |note| {
        matches!((note, explainer.note(id)),
            (Note::Kubectl { command, outcome: None }, Some(Note::Kubectl { command: failed, .. })) if command == failed)
    });
    let (since, until) = (explainer.time_of(start.unwrap_or(id)), explainer.time_of(id));
    let phases = vec![RecordedPhase { since, until, reasons: vec![(reason, 1)] }];
    Some(Episode { impact: Impact::RefusedCommand, losses: None, phases, is_ongoing: false })
}

/// An incremental replay of a run that finds the history of a subject up to the run's present time.
#[derive(Clone, Debug)]
pub struct HistorySearch {
    replay: Run,
    end: SimTime,
    subject: Subject,
    recorder: ProblemRecorder<'static>,
}

impl HistorySearch {
    /// Returns `None` for a large cluster, which is not replayed.
    pub fn new(run: &Run, subject: &Subject, lang: Lang) -> Option<HistorySearch> {
        let replay = (!run.is_large()).then(|| run.replay_until(SimTime::ZERO))??;
        let recorder = ProblemRecorder::of(Target::Subject(subject.clone()), lang);
        Some(HistorySearch { replay, end: run.now(), subject: subject.clone(), recorder })
    }

    /// Replays about `events` events. Returns the history, without `worst`, if the replay has ended.
    pub fn advance(&mut self, events: u64) -> Option<Past> {
        let limit = self.replay.steps().saturating_add(events);
        while !self.recorder.tick(&mut self.replay, self.end) {
            if self.replay.steps() >= limit {
                return None;
            }
        }
        Some(self.recorder.clone().finish(&self.replay, &self.subject, false))
    }
}
