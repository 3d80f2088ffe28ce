//! `spike NAME FACTOR`: whether the autoscalers cope with more load, and what stops them.
//!
//! A dump shows how far the autoscaler's metric is from its target, but not the requests behind it. So
//! the scenario gives the autoscaler one metric in its place: the load, in percent of one pod's target.

use serde_json::{Value, json};

use crate::api::well_known_constants::CPU;
use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey, PodSpec, Quantity, Resource as _};
use crate::ask::answer::{Answer, Assumed, Experiment, answers};
use crate::ask::outcome::{Measure, Outcome, all_recover, with_pending};
use crate::ask::remedy::{Change, Needs, replicas, scaler_of};
use crate::ask::script::patch;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{self, Owner, SCALABLE, Workload};
use crate::ask::trial::{PATIENCE, QUIET, Subject, Trial};
use crate::ask::{duration, say, shortage};
use crate::kernel::Span;
use crate::scenario::scalar_types::Rps;
use crate::texts::ask::{Asking, Assuming, Command, Finding, Noting, Summing};
use crate::texts::{Lang, decimal};

use super::Question;

pub(super) const QUESTION: Question = Question {
    name: "spike",
    arguments: &["AD", "KAT"],
    about: Asking::Spike,
    options: &["load"],
    is_a_risk: true,
    ask,
};

/// The greatest factor, in thousandths.
const FACTOR_MAX: u64 = 100_000;
/// An autoscaler is content up to so many percent of its target.
///
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/config/v1alpha1/defaults.go (tolerance 0.1).
const TOLERATED: u64 = 110;
/// The sources of metrics, as an autoscaler's fields call them.
const SOURCES: [&str; 5] = ["resource", "containerResource", "pods", "object", "external"];

struct Spike {
    of: Owner,
    factor: String,
    /// What each pod carries before the spike, and all together during it, in percent of one pod's target.
    load: u64,
    total: u64,
    scaler: Result<Scaler, String>,
}

/// An autoscaler that sees the load.
struct Scaler {
    key: ObjectKey,
    metric: String,
    /// The load, if the dump has a measurement.
    measured: Option<u64>,
    /// The most that a pod's CPU limit lets it report.
    ceiling: Option<u64>,
    /// How long it may wait between two steps up.
    pause: Span,
}

fn ask(study: &Study, arguments: &[String]) -> Result<Vec<Answer>, Refusal> {
    let lang = study.lang;
    let [name, factor] = [0, 1].map(|place| arguments.get(place).map_or("", String::as_str));
    let written = factor.trim_end_matches(['x', '×']).replace(',', ".");
    let thousandths = written
        .parse::<Rps>()
        .ok()
        .map(|own| own.0)
        .filter(|own| (1_001..=FACTOR_MAX).contains(own));
    let thousandths =
        thousandths.ok_or_else(|| Refusal::Usage(say!(lang, Command::BadFactor, word = factor)))?;
    let workload = study.workload(name, &SCALABLE)?;
    let scaler = scaler(study, workload);
    let measured = scaler.as_ref().ok().and_then(|own| own.measured);
    let load = study.options.load.or(measured).unwrap_or(100);
    let total =
        (workload.wanted as u64).saturating_mul(load).saturating_mul(thousandths).div_ceil(1_000);
    if total == 0 {
        return Err(Refusal::Moot(say!(lang, Command::NoLoad, object = workload.name())));
    }
    let spike = Spike { of: workload.owner.clone(), factor: written, load, total, scaler };
    answers(study, &[spike], study.seeds(3))
}

/// The workload's autoscaler as the dump has it, or why nothing would notice the load.
fn scaler(study: &Study, workload: &Workload) -> Result<Scaler, String> {
    let (lang, (kind, key)) = (study.lang, &workload.owner);
    let mut all = study
        .snapshot()
        .objects
        .iter()
        .filter_map(|own| Some((own, HorizontalPodAutoscaler::of(own)?)));
    let found = all.find(|(_, own)| {
        let target = &own.spec.scale_target_ref;
        own.metadata.namespace == key.namespace && target.kind == *kind && target.name == key.name
    });
    let Some((object, scaler)) = found else { return Err(say!(lang, Finding::NoScaler)) };
    let blind = |why: &str| {
        Err(say!(lang, Finding::BlindScaler, scaler = scaler.metadata.key(), why = why))
    };
    let active = scaler.status.conditions.get("ScalingActive");
    if let Some(own) = active.filter(|_| !scaler.status.conditions.is_true("ScalingActive")) {
        return blind(&format!("{}: {}", own.reason, own.message));
    }
    let (json, spec) = (object.to_json(), workload.pods.first().map(|pod| &*pod.spec));
    let metrics = json["spec"]["metrics"].as_array().into_iter().flatten();
    let metrics = metrics.filter_map(|own| SOURCES.iter().find_map(|it| Some((*it, own.get(it)?))));
    let lacks_requests = |(source, own): &(&str, &Value)| {
        let mut containers = spec.into_iter().flat_map(|spec| spec.containers.iter());
        let name = own["name"].as_str().unwrap_or_default();
        *source == "resource"
            && own["target"]["averageUtilization"].is_number()
            && containers.any(|it| !it.resources.requests.contains_key(name))
    };
    let usable = metrics.filter(|own| !lacks_requests(own)).map(|(source, own)| {
        let name = own["name"].as_str().or(own["metric"]["name"].as_str()).unwrap_or_default();
        // Memory seldom follows the load, so any other metric comes first.
        (name != "memory", measured(source, own, &json["status"]), name, own)
    });
    let Some((_, measured, metric, own)) = usable.max_by_key(|own| (own.0, own.1)) else {
        return blind(&say!(lang, Finding::NoRequests));
    };
    let up = &json["spec"]["behavior"]["scaleUp"];
    let periods = up["policies"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|it| it["periodSeconds"].as_u64());
    let pause = periods
        .max()
        .unwrap_or(0)
        .saturating_add(up["stabilizationWindowSeconds"].as_u64().unwrap_or(0));
    let ceiling = spec.filter(|_| metric == "cpu").and_then(|spec| ceiling(spec, &own["target"]));
    let pause = Span::secs(pause.min(PATIENCE.as_secs()));
    Ok(Scaler { key: scaler.metadata.key(), metric: metric.to_owned(), measured, ceiling, pause })
}

/// A number or a quantity, in thousandths.
fn amount(value: &Value) -> Option<u128> {
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    u128::try_from(text.parse::<Quantity>().ok()?.milli_value()).ok()
}

/// The last measurement of a metric, in percent of its target.
fn measured(source: &str, metric: &Value, status: &Value) -> Option<u64> {
    let mut all = status["currentMetrics"].as_array()?.iter().map(|own| &own[source]);
    let is_it = |own: &&Value| {
        own["name"] == metric["name"] && own["metric"]["name"] == metric["metric"]["name"]
    };
    let current = &all.find(is_it)?["current"];
    ["averageUtilization", "averageValue", "value"].into_iter().find_map(|field| {
        let target = amount(&metric["target"][field]).filter(|own| *own > 0)?;
        u64::try_from((amount(&current[field])? * 100).div_ceil(target)).ok()
    })
}

/// A pod's CPU limit in percent of the target, if every container has one.
fn ceiling(spec: &PodSpec, target: &Value) -> Option<u64> {
    let milli = |own: &Quantity| u128::try_from(own.milli_value()).ok();
    let limits = spec.containers.iter().map(|own| own.resources.limits.get(&CPU).and_then(milli));
    let limit: u128 = limits.sum::<Option<u128>>()?;
    let of_request = || {
        Some(milli(spec.requests().get(&CPU)?)? * amount(&target["averageUtilization"])? / 100_000)
    };
    u64::try_from((limit * 100).checked_div(amount(&target["averageValue"]).or_else(of_request)?)?)
        .ok()
}

impl Spike {
    /// How many pods carry the load with so many percent each.
    fn pods(&self, each: u64) -> usize {
        usize::try_from(self.total.div_ceil(each)).unwrap_or(usize::MAX)
    }

    /// Raises the load, and plays until enough pods serve or nothing moves any more.
    fn strike(&self, study: &Study, trial: &mut Trial, scaler: &Scaler) -> Result<(), Refusal> {
        let target = json!({"type": "AverageValue", "averageValue": "100"});
        let metric =
            json!({"type": "Pods", "pods": {"metric": {"name": "load"}, "target": target}});
        let words = patch(
            Kind::HorizontalPodAutoscaler,
            &scaler.key,
            "merge",
            &json!({"spec": {"metrics": [metric]}}),
        );
        trial.act(study, words, say!(study.lang, Noting::LoadMetric, metric = scaler.metric))?;
        let reported = |trial: &Trial| {
            let most = scaler
                .ceiling
                .map(|own| own.saturating_mul(trial.watch.serving(&self.of).max(1) as u64));
            self.total.min(most.unwrap_or(u64::MAX)).min(u32::MAX.into())
        };
        let is_enough = |trial: &Trial| trial.watch.serving(&self.of) >= self.pods(TOLERATED);
        loop {
            let value = reported(trial);
            trial.act(study, format!("set_metric(\"load\", {value})"), String::new())?;
            let quiet = QUIET + QUIET + scaler.pause;
            let goes_on = trial
                .settle((quiet, PATIENCE), &mut |own| is_enough(own) || reported(own) != value);
            if !goes_on || is_enough(trial) || trial.since_begin(trial.now()) > PATIENCE {
                return Ok(());
            }
        }
    }

    fn explain(&self, trial: &Trial, own: &Workload, outcome: &mut Outcome, lang: Lang) {
        let (model, mut needs, ideal) = (trial.model(), Needs::default(), self.pods(100));
        if outcome.fails(own) {
            let wanted = survey::wanted(&self.of, model).unwrap_or(0);
            let shortage =
                shortage::of(trial, own, lang).filter(|_| trial.watch.serving(&self.of) < wanted);
            let most = scaler_of(&self.of, model)
                .map_or(0, |it| usize::try_from(it.spec.max_replicas).unwrap_or(0));
            let mut causes: Vec<String> = shortage.iter().map(|why| why.text.clone()).collect();
            match &self.scaler {
                Err(why) => {
                    causes.push(why.clone());
                    needs.push(replicas(own, ideal, model));
                }
                Ok(scaler) if most < self.pods(TOLERATED) => {
                    causes.push(say!(lang, Finding::AtMaximum, scaler = scaler.key, count = most));
                    needs.push([Change::MaxReplicas { scaler: scaler.key.clone(), count: ideal }]);
                }
                Ok(scaler) if causes.is_empty() => {
                    causes.push(say!(lang, Finding::ScalerRests, scaler = scaler.key))
                }
                Ok(_) => {}
            }
            let (ready, record) = (trial.watch.serving(&self.of), trial.watch.record(&self.of));
            shortage
                .iter()
                .for_each(|why| needs.add(trial, (&self.of, why), ideal.saturating_sub(ready)));
            let at = shortage.and_then(|why| why.since).or(record.and_then(|it| it.last_gain));
            let text = say!(lang, Finding::StopsAt, ready = ready, needed = self.pods(TOLERATED));
            outcome.breaks(
                trial,
                (at.unwrap_or(trial.begins), own.name()),
                text,
                causes.join("; "),
            );
        }
        let others = trial.survey.judged().filter(|it| it.owner != self.of && outcome.fails(it));
        for other in others.collect::<Vec<_>>() {
            let shortage = outcome.lacks_pods(trial, other, lang);
            needs.add(trial, (&other.owner, &shortage), shortage.unschedulable.len());
        }
        outcome.remedies = needs.into_changes(trial);
    }
}

impl Experiment for Spike {
    fn title(&self, lang: Lang) -> String {
        say!(
            lang,
            Asking::SpikeTitle,
            object = survey::name(&self.of),
            factor = decimal(lang, &self.factor)
        )
    }

    fn words(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned(), self.of.1.to_string(), self.factor.clone()]
    }

    fn play(&self, study: &Study, mut trial: Trial) -> Result<Outcome, Refusal> {
        let (lang, survey, needed) = (study.lang, trial.survey.clone(), self.pods(TOLERATED));
        let Some(own) = survey.workloads.get(&self.of) else {
            return Err(Refusal::Unplayable(survey::name(&self.of)));
        };
        if let Ok(scaler) = &self.scaler {
            self.strike(study, &mut trial, scaler)?;
        }
        let took = trial.since_begin(trial.now().max(trial.begins));
        trial.watch.changed = trial.now();
        trial.come_to_rest();
        let that = with_pending(&trial, own, own.ready_pods(needed));
        let note = say!(lang, Noting::CarriesLoad, object = own.name(), count = needed);
        let mut claims =
            vec![(Subject::Workload(self.of.clone()), trial.expects("settles", &that, &note))];
        claims.extend(all_recover(&trial, &|other| other.owner == self.of, lang));
        trial.judge_by(study, claims)?;
        let mut outcome = Outcome::of(&trial, lang);
        outcome.add_harmed(&trial, None, lang);
        outcome.rows.retain(|row| row.object != own.name());
        self.explain(&trial, own, &mut outcome, lang);
        let (before, ready) = (own.serving.len(), trial.watch.serving(&self.of));
        let each = |pods: usize| self.total / pods.max(1) as u64;
        outcome.summary = if outcome.fails(own) {
            say!(lang, Summing::Overloaded, ready = ready, load = each(ready), needed = needed)
        } else if before >= needed {
            say!(lang, Summing::Absorbed, ready = before, load = each(before))
        } else {
            outcome.measure = Some((Measure::DurationSeconds, took.as_secs()));
            say!(
                lang,
                Summing::Scaled,
                before = before,
                ready = ready,
                time = duration(took, lang),
                load = each(before)
            )
        };
        if outcome.status != crate::lab::Status::Passed && !outcome.fails(own) {
            outcome.summary = format!("{} {}", outcome.summary, say!(lang, Summing::OthersSuffer));
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let (lang, scaler) = (study.lang, self.scaler.as_ref().ok());
        let text = match scaler.filter(|own| own.measured.is_some() || study.options.load.is_some())
        {
            Some(own) => say!(lang, Assuming::Load, metric = own.metric, load = self.load),
            None => say!(lang, Assuming::LoadUnknown, load = self.load),
        };
        vec![Assumed::new(text, "--load"), Assumed::fixed(say!(lang, Assuming::SurvivesOverload))]
    }
}
