//! `rollout NAME`: whether a rolling update finishes, and whether requests are lost on the way.

use crate::api::{IntOrString, Kind, Object, Pod};
use crate::ask::answer::{Answer, Assumed, Experiment, answers};
use crate::ask::outcome::{Measure, Outcome};
use crate::ask::remedy::{Change, Needs, replicas};
use crate::ask::script::{Script, quoted, reference, time};
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{self, Owner, Workload};
use crate::ask::trial::{Claim, PATIENCE, QUIET, Subject, TICK, Trial};
use crate::ask::{duration, say, shortage};
use crate::kernel::{SimTime, Span};
use crate::lab::holds;
use crate::narration::shorten_messages::bounded;
use crate::scenario::load::predicate;
use crate::texts::Lang;
use crate::texts::ask::{Asking, Assuming, Finding, Noting, Summing};

use super::Question;

pub(super) const QUESTION: Question = Question {
    name: "rollout",
    arguments: &["AD"],
    about: Asking::Rollout,
    options: &["rate"],
    is_a_risk: true,
    ask,
};

const COMMAND: &str = "kubectl rollout restart ";
/// Requests per second.
const RATE: u64 = 20;
/// So long the clients are watched before the rollout.
const BASELINE: Span = Span::secs(9);

/// An idle kube-proxy may write its rules twice at once, and then wins the race against SIGTERM. One that
/// other Services keep busy does not, so the experiment takes that case.
const PROXY_BURST: &str = "proxyBurstSyncs";

struct Rollout {
    of: Owner,
    /// The Service that clients call, and its port.
    service: Option<(String, i32)>,
    rate: u64,
    is_proxy_busy: bool,
}

/// What was seen while it rolled.
#[derive(Default)]
struct Course {
    finished: Option<SimTime>,
    first_loss: Option<SimTime>,
    /// Requests since it began, if they are judged: served, and lost.
    requests: Option<(u64, u64)>,
    error: Option<String>,
}

fn ask(study: &Study, arguments: &[String]) -> Result<Vec<Answer>, Refusal> {
    let name = arguments.first().map_or("", String::as_str);
    let workload = study.workload(name, &[Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet])?;
    let mut services = workload.services(study.settled(1)?.model());
    services.sort_by_key(|own| own.spec.is_headless());
    let service = services.into_iter().find_map(|own| {
        let port =
            own.spec.ports.iter().find(|port| matches!(port.protocol.as_str(), "" | "TCP"))?;
        // Nothing translates the port of a headless Service, so a client can only use one that is the pods' own.
        let is_same = |target: &IntOrString| {
            let mut pods = workload.pods.iter();
            pods.any(|pod| pod.spec.resolve_port(target, "TCP") == Some(port.port))
        };
        let is_usable = !own.spec.is_headless() || port.target_port.as_ref().is_none_or(is_same);
        is_usable.then(|| (own.metadata.key().to_string(), port.port))
    });
    let is_set = |own: &String| own.to_lowercase().contains(&PROXY_BURST.to_lowercase());
    let is_proxy_busy = service.is_some() && !study.options.settings.iter().any(is_set);
    let rate = study.options.rate.unwrap_or(RATE);
    let rollout = Rollout { of: workload.owner.clone(), service, rate, is_proxy_busy };
    answers(study, &[rollout], study.options.seeds.unwrap_or(5))
}

/// How long a controller may wait between two batches of new pods.
pub(super) fn min_ready(object: &Object) -> Span {
    Span::secs(object.to_json()["spec"]["minReadySeconds"].as_u64().unwrap_or(0))
}

fn requests(trial: &Trial) -> (u64, u64) {
    trial.seen().metrics.requests_of(None)
}

impl Rollout {
    fn is_done(&self) -> String {
        let of = reference(self.of.0, &self.of.1);
        format!("all([rolled_out({of}), pods(of: {of}, phase: Pending, exactly: 0)])")
    }

    fn claims(&self, trial: &Trial, own: &Workload, has_clients: bool, lang: Lang) -> Vec<Claim> {
        let note = |text| say!(lang, text, object = own.name());
        let accepted = format!("answer(to: {}, failed: false)", quoted(COMMAND));
        let mut claims = vec![
            (Subject::Command, trial.expects("eventually", &accepted, &note(Noting::Accepted))),
            (Subject::Command, trial.expects("settles", &self.is_done(), &note(Noting::RollsOut))),
        ];
        // A pod that is preempted for the new ones may be the last of its workload.
        for other in trial.survey.judged() {
            let note = say!(lang, Noting::KeepsServing, object = other.name());
            let expectation = trial.expects("always", &other.has_a_ready_pod(), &note);
            claims.push((Subject::Workload(other.owner.clone()), expectation));
        }
        if has_clients {
            let (from, note) = (time(trial.begins), quoted(&say!(lang, Noting::NoneLost)));
            claims.push((
                Subject::Requests,
                format!("requests(lost_at_most: 0, from: {from}, note: {note})"),
            ));
        }
        claims
    }

    fn roll(&self, trial: &mut Trial, has_clients: bool) -> Course {
        let (known, mut course) = (trial.answered(), Course::default());
        let quiet = QUIET + trial.model().get(self.of.0, &self.of.1).map_or(Span::ZERO, min_ready);
        let is_done = predicate(&self.is_done(), Lang::En).ok();
        trial.wait(TICK);
        let before = requests(trial);
        trial.settle((quiet, PATIENCE), &mut |trial| {
            let is_over = is_done.as_ref().is_some_and(|it| holds(it, trial.seen()).0);
            course.finished = course.finished.or(Some(trial.now())).filter(|_| is_over);
            if requests(trial).1 > before.1 {
                course.first_loss.get_or_insert(trial.now());
            }
            false
        });
        let after = requests(trial);
        course.requests = has_clients.then_some((after.0 - before.0, after.1 - before.1));
        course.error = trial
            .answers(known, COMMAND)
            .find_map(|own| own.as_ref().err())
            .map(|why| bounded(why));
        course
    }

    fn explain(
        &self,
        trial: &Trial,
        (own, course): (&Workload, &Course),
        outcome: &mut Outcome,
        lang: Lang,
    ) {
        let (model, mut needs) = (trial.model(), Needs::default());
        let strategy = model.get(self.of.0, &self.of.1).map(Object::to_json).unwrap_or_default();
        let strategy =
            ["strategy", "updateStrategy"].map(|field| strategy["spec"][field]["type"].as_str());
        let strategy = strategy.into_iter().flatten().next().unwrap_or("RollingUpdate");
        if outcome.is_broken(&Subject::Command) {
            let shortage = shortage::of(trial, own, lang);
            let at = shortage.as_ref().and_then(|why| why.since).unwrap_or(trial.begins);
            let cause = course.error.clone().or(shortage.as_ref().map(|why| why.text.clone()));
            let cause =
                cause.unwrap_or_else(|| say!(lang, Finding::StrategyWaits, strategy = strategy));
            outcome.breaks(trial, (at, own.name()), say!(lang, Finding::RolloutStops), cause);
            shortage.iter().for_each(|why| needs.add(trial, (&self.of, why), 1));
        }
        let failed: Vec<&Workload> = trial.survey.judged().filter(|it| outcome.fails(it)).collect();
        for other in failed {
            let at = trial
                .watch
                .record(&other.owner)
                .and_then(|it| it.first_down)
                .unwrap_or(trial.begins);
            let text = if other.owner == self.of {
                Finding::StrategyStopsAll
            } else {
                Finding::PreemptedByNew
            };
            let cause = say!(lang, text, strategy = strategy, count = other.wanted);
            outcome.breaks(trial, (at, other.name()), say!(lang, Finding::NoReadyPod), cause);
            needs.push(replicas(other, other.wanted + 1, model).filter(|_| strategy != "Recreate"));
        }
        if let Some(at) = course.first_loss.filter(|_| outcome.is_broken(&Subject::Requests)) {
            let containers = own
                .pods
                .first()
                .map(|pod: &std::sync::Arc<Pod>| &*pod.spec.containers)
                .unwrap_or_default();
            let bare = containers.iter().filter(|it| it.pre_stop().is_none());
            let bare: Vec<_> = bare.map(|it| it.name.clone()).collect();
            let is_probed = containers.iter().any(|it| it.readiness_probe.is_some());
            let mut causes = Vec::new();
            causes.extend((!bare.is_empty()).then_some(Finding::NoPreStop));
            causes.extend((!is_probed).then_some(Finding::NoProbe));
            causes.extend(causes.is_empty().then_some(Finding::HookTooShort));
            let cause =
                causes.into_iter().map(|text| say!(lang, text)).collect::<Vec<_>>().join("; ");
            let service = self
                .service
                .as_ref()
                .map(|(name, _)| format!("service/{name}"))
                .unwrap_or_default();
            outcome.breaks(trial, (at, service), say!(lang, Finding::LosesRequests), cause);
            let containers = if bare.is_empty() {
                containers.iter().map(|it| it.name.clone()).collect()
            } else {
                bare
            };
            needs.push([Change::PreStop { of: self.of.clone(), containers }]);
        }
        outcome.remedies = needs.into_changes(trial);
    }
}

impl Experiment for Rollout {
    fn title(&self, lang: Lang) -> String {
        say!(lang, Asking::RolloutTitle, object = survey::name(&self.of))
    }

    fn words(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned(), self.of.1.to_string()]
    }

    fn set_up(&self, script: &mut Script) {
        if self.is_proxy_busy {
            script.settings.insert(PROXY_BURST.to_owned(), "1".to_owned());
        }
        script.setup.traffic.extend(self.service.iter().map(|(service, port)| {
            let (service, rate) = (quoted(service), self.rate);
            format!("(name: \"clients\", service: {service}, port: {port}, rate: constant({rate}), start: \"10s\")")
        }));
    }

    fn play(&self, study: &Study, mut trial: Trial) -> Result<Outcome, Refusal> {
        let (lang, before, earlier) = (study.lang, requests(&trial), trial.survey.clone());
        trial.wait(BASELINE);
        trial.get_ready(study, Some(&earlier));
        let after = requests(&trial);
        let has_clients = after.0 > before.0 && after.1 == before.1;
        let survey = trial.survey.clone();
        let Some(own) = survey.workloads.get(&self.of) else {
            return Err(Refusal::Unplayable(survey::name(&self.of)));
        };
        trial.act(
            study,
            format!("restart({})", reference(self.of.0, &self.of.1)),
            String::new(),
        )?;
        // Requests that fail anyway are judged too: nothing shows that the rollout loses none.
        let is_called = self.service.is_some();
        trial.judge_by(study, self.claims(&trial, own, is_called, lang))?;
        let mut course = self.roll(&mut trial, is_called);
        course.first_loss = course.first_loss.filter(|_| has_clients);
        let mut outcome = Outcome::of(&trial, lang);
        outcome.add_harmed(&trial, None, lang);
        if let Some((service, _)) = self.service.as_ref().filter(|_| !has_clients) {
            let (text, cause) =
                (say!(lang, Finding::LosesRequests), say!(lang, Finding::LostBefore));
            if outcome.is_broken(&Subject::Requests) {
                outcome.breaks(&trial, (trial.begins, format!("service/{service}")), text, cause);
            }
        }
        self.explain(&trial, (own, &course), &mut outcome, lang);
        let finished = course.finished.filter(|_| !outcome.is_broken(&Subject::Command));
        let took = finished.map(|at| trial.since_begin(at));
        let mut parts = vec![match took {
            Some(span) => say!(lang, Summing::RolledOut, time = duration(span, lang)),
            None => say!(lang, Summing::NotRolledOut),
        }];
        parts.push(match course.requests {
            Some((served, 0)) => say!(lang, Summing::NoneLost, all = served),
            Some(_) if !has_clients => say!(lang, Summing::FailAnyway),
            Some((served, lost)) => say!(lang, Summing::Lost, all = served + lost, count = lost),
            None => say!(lang, Summing::NoService),
        });
        outcome.summary = parts.join(" ");
        outcome.measure = match course.requests {
            Some((_, lost)) => Some((Measure::RequestsLost, lost)),
            None => took.map(|span| (Measure::DurationSeconds, span.as_secs())),
        };
        Ok(outcome)
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let clients = self.service.iter().map(|(service, _)| {
            Assumed::new(
                say!(study.lang, Assuming::Clients, rate = self.rate, service = service),
                "--rate",
            )
        });
        let busy =
            || Assumed::new(say!(study.lang, Assuming::BusyProxy), "--set proxyBurstSyncs=2");
        let all = clients.chain(self.is_proxy_busy.then(busy));
        all.chain([Assumed::fixed(say!(study.lang, Assuming::SameVersion))]).collect()
    }
}
