//! A problem of a run, as the search for causes identifies it in a replay.
//!
//! A replay names its pods differently, so problems are compared by workload and by class, never by pod.

use std::mem::{Discriminant, discriminant};
use std::ops::Range;

use crate::api::{Kind, ObjectKey, Str};
use crate::expectations;
use crate::explanation::episodes::EpisodeStart;
use crate::explanation::explainer::Explainer;
use crate::explanation::failed_verdict::{
    MAX_SUBJECTS, counted_losses, failed_subject, losses_between,
};
use crate::explanation::{Condition, Explanation, Finding, FindingLevel, Subject};
use crate::fact_sentence::object_name;
use crate::kernel::{SimTime, Span};
use crate::observe::{FactId, FactKind};
use crate::runner::{ExpectationOutcome, Run, RunReport, VerdictCause};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::{Key as _, Lang};
use crate::verdict::failures_to_diagnose;
use crate::wire::Note;

use super::recorded;
use super::report::CauseText;
use super::same_problem::{ProcessExit, count_problems, is_leaderless};

/// How long before and after its original time a problem is looked for in a replay, whose events shift
/// slightly.
pub(super) const TIME_MARGIN: Span = Span::secs(5);
/// The maximum number of owner references between a pod and its workload.
const MAX_OWNER_DEPTH: usize = 3;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Symptom {
    /// A reason for which the run fails.
    Verdict(VerdictCause),
    /// The subject's diagnosis reports this condition. `None` matches any problem except a control plane
    /// outage, because that appears in the diagnosis of every object.
    Diagnosis(Subject, Option<Discriminant<Condition>>),
    /// The subject's diagnosis reports this condition for at least this many control plane processes. They are
    /// counted and not named, because a replay may elect another leader, which a step then targets.
    Processes(Subject, Discriminant<Condition>, usize),
    /// A process has exited by itself, as this one did.
    Exit(ProcessExit),
    /// The cluster's diagnosis reports that the API server rejects this component.
    Forbidden(Condition),
    /// This client, or any client, loses a request after this time, perhaps by a field of this object.
    LostRequests(Option<Str>, SimTime, Option<(Kind, ObjectKey)>),
}

/// A failure or a loss of requests in a run. It is the input of the search for causes.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    pub(super) symptom: Symptom,
    /// The object that has the problem. For a pod with a controller, this is its workload.
    pub(super) object: Option<(Kind, ObjectKey)>,
    /// The faults and commands that the run recorded as the problem's cause. Empty if only a replay can tell.
    pub(super) recorded: Vec<FactId>,
    /// The start of the problem's episode, if it is known.
    pub(super) start: Option<EpisodeStart>,
    /// The recorded causes of the present state that came after that start. If there is one, `recorded` is empty.
    pub(super) later: Vec<FactId>,
    /// When the problem was observed. A later step cannot have caused it.
    pub at: SimTime,
}

/// Returns the top-level controller of an object, or the object itself. A deleted pod is looked up in the
/// history.
pub fn top_level_owner(run: &Run, mut id: (Kind, ObjectKey)) -> (Kind, ObjectKey) {
    let Some(observation) = run.seen() else { return id };
    for _ in 0..MAX_OWNER_DEPTH {
        let deleted = || {
            let fact = observation.facts.get(observation.facts.newest(id.0, &id.1)?)?;
            let FactKind::Changed(change) = &fact.what else { return None };
            change.either()
        };
        let object = observation.model.get(id.0, &id.1).or_else(deleted);
        let owner = object.and_then(|object| object.meta().controller());
        let Some(owner) = owner.filter(|owner| !matches!(owner.kind, Kind::Node | Kind::Custom(_)))
        else {
            break;
        };
        id = (owner.kind, ObjectKey::new(id.1.namespace.clone(), owner.name.clone()));
    }
    id
}

pub(super) fn object_of(run: &Run, subject: &Subject) -> Option<(Kind, ObjectKey)> {
    let Subject::Object(kind, key) = subject else { return None };
    Some(top_level_owner(run, (*kind, key.clone())))
}

pub(super) fn has_existed(run: &Run, (kind, key): &(Kind, ObjectKey)) -> bool {
    run.seen().is_some_and(|observation| {
        observation.model.get(*kind, key).is_some()
            || observation.facts.newest(*kind, key).is_some()
    })
}

pub(super) fn lost_requests(run: &Run, client: Option<&Str>) -> u64 {
    let clients = run.seen().into_iter().flat_map(|observation| &observation.metrics.clients);
    let counted = clients.filter(|(name, _)| client.is_none_or(|client| client == *name));
    counted.map(|(_, counts)| counts.lost()).sum()
}

/// The first object in a finding that has a wrong field.
pub(super) fn faulty_object(finding: &Finding) -> Option<(Kind, ObjectKey)> {
    finding.path().find(|part| !part.field.is_empty())?.object.clone()
}

impl Problem {
    const fn new(symptom: Symptom, object: Option<(Kind, ObjectKey)>, at: SimTime) -> Problem {
        Problem { symptom, object, recorded: Vec::new(), start: None, later: Vec::new(), at }
    }

    /// Whether the problem had begun before a step at this time.
    pub(super) fn began_before(&self, step: SimTime) -> bool {
        self.start.is_some_and(|start| start.precedes(step))
    }

    /// Sets the `causes` that the run recorded for a finding, unless one of them came after the problem's start.
    fn with_record(mut self, run: &Run, finding: &Finding, causes: Option<Vec<FactId>>) -> Problem {
        let mut later = causes.clone().unwrap_or_else(|| recorded::of_outages(finding));
        let time_of = |id: &FactId| Some(run.seen()?.facts.get(*id)?.at);
        later.retain(|id| time_of(id).is_some_and(|at| self.began_before(at)));
        if later.is_empty() {
            return Problem { recorded: causes.unwrap_or_default(), ..self };
        }

        // The object had its problem before the outage, so a replay need not show that outage too.
        if let Symptom::Diagnosis(Subject::Object(..), condition) = &mut self.symptom
            && finding.reasons.iter().any(|reason| reason.path().any(is_leaderless))
        {
            *condition = None;
        }
        Problem { later, ..self }
    }

    /// Returns a problem for each of the verdict's first few failure reasons, or none if the run does not
    /// fail.
    pub fn of_verdict(run: &Run, report: &RunReport) -> Vec<Problem> {
        let explainer = Explainer::new(run, Lang::En);
        let failed = failures_to_diagnose(run, report)
            .filter(|reason| !matches!(reason.cause, VerdictCause::Invariant(_)));
        let problems = failed.take(MAX_SUBJECTS).map(|reason| {
            let subject = failed_subject(run, report, &reason.cause);
            let at = if let VerdictCause::Expectation(number) = &reason.cause
                && let Some(ExpectationOutcome::Broken(failure)) = report.outcomes.get(*number)
            {
                failure.at
            } else {
                run.now()
            };
            let object = subject.and_then(|(_, subject)| object_of(run, &subject));
            let problem = Problem::new(Symptom::Verdict(reason.cause.clone()), object, at);
            let Some(explainer) = &explainer else { return problem };
            let Some(finding) = recorded::final_state(explainer, &reason.cause) else {
                let object = problem.object.as_ref();
                let start = object.and_then(|object| explainer.episode_start_of(object, at));
                return Problem { start, ..problem };
            };
            let problem = Problem { start: explainer.episode_start(&finding, at), ..problem };
            problem.with_record(run, &finding, recorded::own_causes(&finding))
        });
        problems.collect()
    }

    /// The problem that an explanation of `subject` is about: its first problem, or else the requests that a
    /// client has lost. `run` may have advanced past the time of the explanation.
    pub fn of_explanation(
        run: &Run,
        subject: &Subject,
        explanation: &Explanation,
    ) -> Option<Problem> {
        let mut findings = explanation.diagnosis.iter();
        let Some(finding) = findings.find(|finding| finding.level == FindingLevel::Problem) else {
            let Subject::Client(name) = subject else { return None };
            return Problem::of_losses(run, Some(name.clone()));
        };
        let explainer = Explainer::new(run, Lang::En)?;
        let start = if let Subject::Fact(loss) = subject {
            Some(EpisodeStart { at: explainer.time_of(*loss), fact: Some(*loss) })
        } else {
            explainer.episode_start(finding, explanation.at)
        };
        let problem = Problem { start, ..Problem::to_replay(run, subject, explanation, finding)? };
        Some(problem.with_record(run, finding, recorded::of_finding(subject, explanation, finding)))
    }

    /// The problem with which an episode of the history began. `finding` was diagnosed at `seen_at`, in the first
    /// `phase`.
    pub(crate) fn of_episode(
        run: &Run,
        subject: &Subject,
        (finding, seen_at): (&Finding, SimTime),
        phase: Range<SimTime>,
    ) -> Option<Problem> {
        if finding.level != FindingLevel::Problem {
            return None;
        }
        // The events of a replay shift, so it is examined well inside the phase, unless that is too short.
        let length = phase.end.since(phase.start);
        let inside = phase.start + (length / 2).min(TIME_MARGIN.saturating_mul(2));
        let at = if length < TIME_MARGIN { seen_at } else { seen_at.max(inside) };

        let diagnosis = vec![finding.clone()];
        let explanation = Explanation { at, diagnosis, ..Explanation::default() };
        let problem = Problem::to_replay(run, subject, &explanation, finding)?;
        let problem = problem.begun_at(phase.start, None);
        Some(problem.with_record(run, finding, recorded::own_causes(finding)))
    }

    /// What a replay is searched for, if the cause of an explanation's first problem is not recorded.
    fn to_replay(
        run: &Run,
        subject: &Subject,
        explanation: &Explanation,
        finding: &Finding,
    ) -> Option<Problem> {
        let at = explanation.at;
        let client = if let Subject::Client(name) = subject { Some(name.clone()) } else { None };
        if let Subject::Fact(id) = subject {
            // Fact IDs differ between a run and its replay, so the request is identified by its client and time.
            let fact = run.seen()?.facts.get(*id)?;
            let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
            let (from, to) = (fact.at.saturating_sub(TIME_MARGIN), fact.at + TIME_MARGIN);
            return Some(Problem::of_period(request.client.clone(), from, to, finding));
        }
        if client.is_some() || finding.condition == Condition::RequestsLost {
            // Include earlier losses, because a diagnosis reports a client for up to 30 s after its last
            // loss.
            let period = TIME_MARGIN.saturating_mul(7);
            let symptom =
                Symptom::LostRequests(client, at.saturating_sub(period), faulty_object(finding));
            return Some(Problem::new(symptom, None, at + TIME_MARGIN));
        }
        if finding.object.is_some() || matches!(subject, Subject::Object(..)) {
            return Some(Problem::of_diagnosis(run, subject, finding, at));
        }

        // Several processes can have the same condition, so the condition alone does not identify one.
        let condition = discriminant(&finding.condition);
        let count = count_problems(explanation, condition);
        let symptom =
            if count > 1 && finding.condition.is_per_process() && *subject != Subject::Cluster {
                Symptom::Processes(subject.clone(), condition, count)
            } else if let Some(exit) = ProcessExit::of(run, finding) {
                Symptom::Exit(exit)
            } else if matches!(finding.condition, Condition::ComponentForbidden(_)) {
                Symptom::Forbidden(finding.condition.clone())
            } else {
                return Some(Problem::of_diagnosis(run, subject, finding, at));
            };
        Some(Problem::new(symptom, None, at))
    }

    /// The problem of a finding that a replay is searched for by its object and its condition.
    fn of_diagnosis(run: &Run, subject: &Subject, finding: &Finding, at: SimTime) -> Problem {
        let condition = discriminant(&finding.condition);
        // Only the diagnosis of the whole cluster reports lost data.
        let is_about_lost_data = *subject == Subject::Cluster
            && matches!(finding.condition, Condition::OrdersLost | Condition::DataLost);
        let named = finding.object.clone().filter(|_| *subject == Subject::Cluster);
        let subject =
            named.map_or_else(|| subject.clone(), |(kind, key)| Subject::Object(kind, key));
        let object = object_of(run, &subject);
        if is_about_lost_data {
            let symptom = Symptom::Diagnosis(Subject::Cluster, Some(condition));
            return Problem::new(symptom, object, at);
        }
        let subject = object.clone().map_or(subject, |(kind, key)| Subject::Object(kind, key));
        // The condition of a workload changes with harmless steps, such as a restart, so it is not compared.
        let is_stable =
            object.as_ref().is_none_or(|(kind, _)| [Kind::Node, Kind::Service].contains(kind));
        let is_compared = is_stable || finding.condition <= Condition::EtcdUnreachable;
        // If a pod waits because a component has no leader, a replay must show that same outage.
        let outage = finding.path().find(|part| is_leaderless(part));
        let condition = if is_compared {
            Some(condition)
        } else {
            outage.map(|outage| discriminant(&outage.condition))
        };
        Problem::new(Symptom::Diagnosis(subject, condition), object, at)
    }

    /// All requests that a client, or any client, has lost so far.
    pub fn of_losses(run: &Run, client: Option<Str>) -> Option<Problem> {
        let has_losses = lost_requests(run, client.as_ref()) > 0;
        let symptom = Symptom::LostRequests(client, SimTime::ZERO, None);
        has_losses.then(|| Problem::new(symptom, None, run.now()))
    }

    /// The requests that a client loses in a period, mostly for the reason in `finding`.
    pub(crate) fn of_period(client: Str, from: SimTime, to: SimTime, finding: &Finding) -> Problem {
        Problem::new(Symptom::LostRequests(Some(client), from, faulty_object(finding)), None, to)
    }

    /// Dates the problem by its episode in the history. `origin` is the fact at which the chain of its first phase
    /// begins.
    pub(crate) fn begun_at(self, at: SimTime, origin: Option<FactId>) -> Problem {
        Problem { start: Some(EpisodeStart { at, fact: origin }), ..self }
    }

    /// The problem of one finding in the diagnosis of the cluster.
    pub fn of_finding(run: &Run, finding: &Finding) -> Option<Problem> {
        let diagnosis = vec![finding.clone()];
        let explanation = Explanation { at: run.now(), diagnosis, ..Explanation::default() };
        Problem::of_explanation(run, &Subject::Cluster, &explanation)
    }

    /// Whether the run recorded a fault or a command as the cause of the problem's present state.
    pub const fn has_recorded_cause(&self) -> bool {
        !self.recorded.is_empty() || !self.later.is_empty()
    }

    /// Whether the problem is a reason for which the run fails.
    pub const fn is_failure(&self) -> bool {
        matches!(self.symptom, Symptom::Verdict(_))
    }

    /// Whether two problems are the same, or are about the same object.
    pub fn is_same_as(&self, other: &Problem) -> bool {
        self == other || self.object.is_some() && self.object == other.object
    }

    /// Whether the problem is a loss of requests, which several steps can contribute to.
    pub fn is_loss(&self, run: &Run) -> bool {
        let expectation = self.expectation().and_then(|number| run.plan().expect.get(number));
        matches!(self.symptom, Symptom::LostRequests(..))
            || expectation
                .is_some_and(|expected| matches!(expected.value, Expectation::Requests(_)))
    }

    /// The facts of the lost requests that are the problem. There are none if an expectation of requests does
    /// not limit the losses.
    pub(super) fn lost_requests(&self, run: &Run) -> Vec<FactId> {
        let expectation = self.expectation().and_then(|number| run.plan().expect.get(number));
        match (&self.symptom, expectation.map(|expected| &expected.value)) {
            (Symptom::LostRequests(client, from, _), _) => {
                losses_between(run, client.as_deref(), *from, self.at)
            }
            (_, Some(Expectation::Requests(spec)))
                if spec.lost_at_most.is_some() || spec.availability_at_least.is_some() =>
            {
                counted_losses(run, spec)
            }
            _ => Vec::new(),
        }
    }

    /// The index of the expectation that failed, if that is the problem.
    pub const fn expectation(&self) -> Option<usize> {
        if let Symptom::Verdict(VerdictCause::Expectation(number)) = self.symptom {
            Some(number)
        } else {
            None
        }
    }

    /// The expectation that failed, unless it is an implicit one.
    pub(super) fn written_expectation<'r>(&self, run: &'r Run) -> Option<&'r Expectation> {
        Some(
            &run.plan()
                .expect
                .get(self.expectation()?)
                .filter(|_| !run.plan().expects_health)?
                .value,
        )
    }

    /// Whether the problem is a written expectation that waits for something to happen.
    pub(super) fn is_awaited(&self, run: &Run) -> bool {
        use Expectation::{Before, Count, Eventually, Settles};
        let expectation = self.written_expectation(run);
        matches!(expectation, Some(Eventually(_) | Settles(_) | Before(_)))
            || matches!(expectation, Some(Count(spec)) if spec.at_least.or(spec.exactly) > Some(0))
    }

    /// Whether the problem is known only from a diagnosis, and not from a verdict or a count.
    pub(super) const fn is_diagnosed(&self) -> bool {
        !matches!(self.symptom, Symptom::Verdict(_) | Symptom::LostRequests(..))
    }

    /// Whether several processes have the problem, each of which may have its own cause.
    pub(super) const fn is_per_process(&self) -> bool {
        matches!(self.symptom, Symptom::Processes(..))
    }

    /// The object that has the problem, if one does.
    pub const fn object(&self) -> Option<&(Kind, ObjectKey)> {
        self.object.as_ref()
    }

    /// Whether a `cause:` line can name the problem.
    pub fn has_label(&self, run: &Run) -> bool {
        self.label(run, Lang::En).is_some()
    }

    /// A short name that distinguishes this problem from the others in its run.
    pub(super) fn label(&self, run: &Run, lang: Lang) -> Option<String> {
        if let Symptom::LostRequests(..) = &self.symptom {
            return Some(CauseText::Losses.text(lang).to_owned());
        }
        if let Some(expectation) = self.written_expectation(run) {
            return Some(format!("“{}”", expectations::title(expectation, lang)));
        }
        let expectation = self.expectation().and_then(|number| run.plan().expect.get(number));
        let object = self.object.as_ref().map(|(kind, key)| object_name(*kind, key));
        object.or_else(|| Some(expectations::title(&expectation?.value, lang)))
    }
}
