//! Finds the problems that a subject had before the end of a run, by diagnosing it while the run advances.
//!
//! A diagnosis runs at a whole second, after new facts. Diagnoses are rate-limited by the number of simulated
//! events, so that their total cost is a fraction of the run's and the result stays deterministic.

use std::cmp::Reverse;

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{OrderedMap, SimTime, Span, StableSort as _};
use crate::observe::FactId;
use crate::runner::Run;
use crate::simulation_texts::Lang;
use crate::story::format_range;
use crate::wire::Note;

use super::episode::{Episode, Impact};
use super::explainer::Explainer;
use super::finding::ProblemId;
use super::{Condition, Explanation, Link, Subject, SubjectName};

const TICK: Span = Span::secs(1);
/// While a problem is open, the subject is diagnosed this often even without new facts.
pub(super) const RECHECK: Span = Span::secs(10);
/// The interval between diagnoses while requests are being lost. It is slightly shorter than `RECENT_LOSS`,
/// the time for which a diagnosis still reports a client's last loss.
const LOSS_INTERVAL: Span = Span::secs(4);
/// The cost of one diagnosis in simulation steps: a fixed part, and a part for each pod and node.
const PRICE: u64 = 400;
const PRICE_PER_OBJECT: u64 = 30;
/// The number of diagnoses that the rate limiter allows in a burst. Twice as many are allowed after a fault, a
/// command or a client's first failed request.
const BURST: u64 = 12;

/// A problem that has ended.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct EarlierProblem {
    pub since: SimTime,
    pub until: SimTime,
    /// A description of the symptom and its root cause.
    pub text: String,
}

impl EarlierProblem {
    pub fn period(&self, lang: Lang) -> String {
        format_range(lang, self.since.since(SimTime::ZERO), self.until.since(SimTime::ZERO))
    }
}

/// The earlier problems of a subject.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Past {
    /// The most serious problem first.
    pub problems: Vec<EarlierProblem>,
    /// Explains the failed expectation or command, or else the most serious problem, as of when it occurred.
    pub worst: Option<Explanation>,
    /// Whether `worst` is the reason why the run failed.
    pub is_failure: bool,
    /// The last step before the worst problem ended, which may have fixed it.
    pub last_step: Option<Link>,
}

#[derive(Clone, Copy, Debug)]
struct NewLosses {
    count: u64,
    first: SimTime,
    last: SimTime,
}

/// Advances a run, and collects the problems of a subject.
#[derive(Debug)]
pub struct ProblemRecorder<'a> {
    /// The subject to diagnose, or `None` for the whole cluster.
    name: Option<SubjectName<'a>>,
    lang: Lang,
    episodes: Vec<Episode>,
    /// The first fact that has not been read.
    next_fact: FactId,
    has_news: bool,
    /// Whether any container has failed to reach a Service. If not, the search for blocked pods is skipped.
    has_waiting_pod: bool,
    last_diagnosis: SimTime,
    /// The rate limiter's state: the simulation step count at which the full burst is available again.
    paid_at: u64,
    /// Each client's losses since the last diagnosis.
    clients: OrderedMap<Str, NewLosses>,
}

impl<'a> ProblemRecorder<'a> {
    pub fn new(name: Option<SubjectName<'a>>, lang: Lang) -> Self {
        ProblemRecorder {
            name,
            lang,
            episodes: Vec::new(),
            next_fact: FactId(0),
            has_news: false,
            has_waiting_pod: false,
            last_diagnosis: SimTime::ZERO,
            paid_at: 0,
            clients: OrderedMap::new(),
        }
    }

    /// Runs until `end`. `on_tick` receives the time, for a progress indicator.
    pub fn play(&mut self, run: &mut Run, end: SimTime, on_tick: &dyn Fn(SimTime)) {
        let (mut at, mut is_last) = (SimTime::ZERO, false);
        while !is_last {
            at = end.min(at + TICK);
            run.play_until(at);
            on_tick(at);
            is_last = at == end || run.is_over();
            let Some(explainer) = Explainer::new(run, self.lang) else { continue };
            let is_urgent = self.read_facts(&explainer);
            let is_open = || self.episodes.iter().any(|episode| episode.until.is_none());
            let idle = at.since(self.last_diagnosis);
            let has_losses = !self.clients.is_empty();
            let is_due = self.has_news
                || has_losses && (is_urgent || is_last || idle >= LOSS_INTERVAL)
                || idle >= RECHECK && is_open();
            if is_last && is_open() || is_due && (is_last || self.pay(&explainer, is_urgent)) {
                self.diagnose(&explainer);
            }
        }
        run.play_until(end);
    }

    /// Reads the newly recorded events. Returns whether they include a scenario step or the start of an outage.
    fn read_facts(&mut self, explainer: &Explainer<'_>) -> bool {
        let mut is_urgent = false;
        for id in (self.next_fact.0..explainer.end().0).map(FactId) {
            self.has_news |= !matches!(explainer.note(id), Some(Note::Request(_)));
            self.has_waiting_pod |= matches!(explainer.note(id), Some(Note::Waits { .. }));
            if explainer.observation.facts.is_beginning(id) {
                is_urgent = true;
                self.continue_episodes();
            }
            if let Some(Note::Request(request)) = explainer.note(id) {
                let is_known = self.recent_losses(&request.client, explainer.now).is_some();
                let at = explainer.time_of(id);
                let none = NewLosses { count: 0, first: at, last: at };
                let losses = self.clients.entry(request.client.clone()).or_insert(none);
                is_urgent |= losses.count == 0 && !is_known;
                (losses.count, losses.last) = (losses.count + 1, at);
            } else if let Some(finding) =
                self.name.is_none().then(|| explainer.failed_command(id)).flatten()
            {
                let mut episode = Episode::new(explainer, &Subject::Cluster, finding);
                (episode.since, episode.impact) = (explainer.time_of(id), Impact::RefusedCommand);
                (episode.at, episode.until) = (episode.since, Some(episode.since));
                self.episodes.push(episode);
            }
        }
        self.next_fact = explainer.end();
        is_urgent
    }

    /// Adds the requests lost since the last diagnosis to their clients' ongoing episodes. Called at each
    /// step, because the next diagnosis sees only the state after that step.
    fn continue_episodes(&mut self) {
        let (episodes, diagnosed) = (&mut self.episodes, self.last_diagnosis);
        self.clients.retain(|client, new| {
            let latest = episodes.iter_mut().rfind(|episode| episode.client() == Some(client));
            let continues =
                |episode: &&mut Episode| episode.at == diagnosed && episode.is_recent(new.first);
            let Some(episode) = latest.filter(continues) else { return true };
            episode.losses = Some((client.clone(), episode.lost() + new.count));
            episode.until = Some(new.last);
            false
        });
    }

    /// The index of the episode that a client's loss at this time would continue.
    fn recent_losses(&self, client: &Str, at: SimTime) -> Option<usize> {
        let index = self.episodes.iter().rposition(|episode| episode.client() == Some(client))?;
        self.episodes[index].is_recent(at).then_some(index)
    }

    fn pay(&mut self, explainer: &Explainer<'_>, is_urgent: bool) -> bool {
        let objects = explainer.model.count(Kind::Pod) + explainer.run.plan().cluster.nodes.len();
        let (price, steps) = (PRICE + PRICE_PER_OBJECT * objects as u64, explainer.run.steps());
        let can_pay = self.paid_at <= steps + price * BURST * (1 + u64::from(is_urgent));
        if can_pay {
            self.paid_at = self.paid_at.max(steps) + price;
        }
        can_pay
    }

    fn diagnose(&mut self, explainer: &Explainer<'_>) {
        let subject = match self.name {
            Some(name) => name.find(explainer.run).into_iter().next(),
            None => Some(Subject::Cluster),
        };
        if let Some(subject) = subject {
            let blocked = (self.has_waiting_pod && subject == Subject::Cluster)
                .then(|| explainer.blocked_pod());
            // Skip findings about lost requests: `add_losses` records them per client, with their exact
            // period.
            let findings =
                explainer.direct_findings(&subject).into_iter().chain(blocked.flatten()).filter(
                    |finding| {
                        finding.root().is_some() && finding.condition != Condition::RequestsLost
                    },
                );
            for finding in findings.filter(|_| !matches!(subject, Subject::Client(_))) {
                self.add_problem(Episode::new(explainer, &subject, finding));
            }
            for client in explainer.observation.metrics.clients.keys() {
                self.add_losses(explainer, &subject, client);
            }
        }
        for episode in self.episodes.iter_mut().filter(|episode| episode.at < explainer.now) {
            episode.until = episode.until.or_else(|| Some(episode.end(explainer)));
        }
        (self.has_news, self.last_diagnosis) = (false, explainer.now);
    }

    fn add_problem(&mut self, new: Episode) {
        let mut episodes = self.episodes.iter_mut().rev();
        let same = episodes.find(|old| {
            old.impact.is_state()
                && old.ids == new.ids
                && old.is_recent(new.at)
                && old.has_wording_of(&new)
        });
        match same {
            Some(old) if old.at == new.at => {}
            Some(old) => {
                *old = Episode { since: old.since, impact: old.impact.max(new.impact), ..new }
            }
            None => self.episodes.push(new),
        }
    }

    fn add_losses(
        &mut self,
        explainer: &Explainer<'_>,
        subject: &Subject,
        client: &Str,
    ) -> Option<()> {
        let NewLosses { count, first: since, last } = self.clients.remove(client)?;
        let finding = explainer.losses_concerning(subject, client)?;
        let mut new = Episode::new(explainer, subject, finding);
        (new.since, new.until) = (since, Some(last));
        (new.losses, new.impact) = (Some((client.clone(), count)), Impact::LostRequests);
        // A request timeout is often reported after its cause has been resolved.
        let is_unexplained = new.finding.reasons.is_empty();
        let old = self.recent_losses(client, since).map(|index| &mut self.episodes[index]);
        match old.filter(|old| {
            is_unexplained || old.finding.reasons.is_empty() || old.has_reason_of(&new)
        }) {
            Some(old) => {
                let losses = Some((client.clone(), old.lost() + count));
                if is_unexplained && !old.finding.reasons.is_empty() {
                    (old.losses, old.until) = (losses, new.until);
                } else {
                    *old = Episode { since: old.since, losses, ..new };
                }
            }
            None => self.episodes.push(new),
        }
        Some(())
    }

    /// Marks the earlier episodes of an ongoing problem as not ended. A crash loop recurs with increasing
    /// back-off, and a Job's retries and its final failure are the same problem.
    fn reopen_recurring(&mut self) {
        let mut open: Vec<([ProblemId; 2], SimTime)> = Vec::new();
        let mut states: Vec<&mut Episode> =
            self.episodes.iter_mut().filter(|episode| episode.impact.is_state()).collect();
        states.stable_sort_by_key(|episode| (episode.until.is_some(), Reverse(episode.until)));
        for episode in states {
            let continues = |(ids, since): &([ProblemId; 2], SimTime)| {
                *ids == episode.ids || ids[0] == episode.ids[0] && episode.is_recent(*since)
            };
            if episode.until.is_none() || open.iter().any(continues) {
                episode.until = None;
                open.push((episode.ids.clone(), episode.since));
            }
        }
    }

    /// Lists the problems that have ended. `subject` is what the name resolves to now. The worst problem is
    /// explained only if `explains` is set.
    pub fn finish(mut self, run: &Run, subject: &Subject, explains: bool) -> Past {
        let Some(explainer) = Explainer::new(run, self.lang) else { return Past::default() };
        // Before an object existed, its name may have matched another object by prefix.
        let is_prefix = |kind: &Kind, key: &ObjectKey, other: &Subject| {
            let target = self.name.and_then(|name| name.object(run));
            matches!(other, Subject::Object(other, _) if other == kind)
                && target.is_some_and(|target| key.name != target.name)
        };
        self.episodes.retain(|episode| {
            episode.subject == *subject || matches!(subject, Subject::Object(kind, key) if is_prefix(kind, key, &episode.subject))
        });
        let failure = (explains && *subject == Subject::Cluster)
            .then(|| explainer.failure(&self.episodes))
            .flatten();
        let goes_on = |episode: &Episode| {
            let last_loss = episode.client().and_then(|client| explainer.ongoing_loss(client));
            episode.until.is_none() || episode.until == last_loss
        };
        self.reopen_recurring();
        // The diagnosis of a control plane process also covers its other replicas. Exclude their problems.
        let is_of_peer = |episode: &Episode| {
            matches!(subject, Subject::Process(slot) if explainer.group_of(*slot).is_some()
                && !episode.mentions(&explainer.observation.directory.name(*slot)))
        };
        self.episodes
            .retain(|episode| !goes_on(episode) && !episode.is_routine() && !is_of_peer(episode));
        self.episodes.stable_sort_by_key(|episode| {
            Reverse((episode.impact, episode.lost(), episode.length()))
        });
        let mut listed: Vec<&Episode> = Vec::new();
        for episode in &self.episodes {
            if !listed.iter().any(|worse| worse.covers(episode)) {
                listed.push(episode);
            }
        }
        let is_failure = failure.is_some();
        let worst = listed
            .first()
            .filter(|_| explains && !is_failure)
            .map(|episode| episode.explain(&explainer));
        let (worst, last_step) = failure.or(worst).unzip();
        let problems = listed.iter().map(|episode| episode.summary(&explainer)).collect();
        Past { problems, worst, is_failure, last_step: last_step.flatten() }
    }
}
