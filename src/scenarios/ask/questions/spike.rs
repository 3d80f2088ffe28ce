//! `spike NAME FACTOR`: checks whether the autoscalers handle a load increase, and what limits them.
//!
//! A cluster dump shows how far the autoscaler's metric is from its target, but not the underlying traffic.
//! The scenario therefore uses a single substitute metric: the load as a percentage of the per-pod target.

use serde_json::{Value, json};

use crate::api::well_known_constants::CPU;
use crate::api::{
    HorizontalPodAutoscaler, Kind, Object, ObjectKey, PodSpec, Quantity, Resource as _,
};
use crate::ask::answer::{AnswerAssumption, Experiment, QuestionAnswer, answer_experiments};
use crate::ask::outcome::{
    ExperimentOutcome, OutcomeMetric, recovery_expectations, with_pending_pods_check,
};
use crate::ask::remedy::{ProposedRemedy, RemedyPlanner, find_hpa, propose_scaling};
use crate::ask::script::build_patch_step;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{self, SCALABLE, SurveyedWorkload, WorkloadId};
use crate::ask::trial::{AskTrial, ExpectationSubject, MAX_WAIT, QUIET_PERIOD};
use crate::ask::{format_duration, localize, shortage};
use crate::kernel::Span;
use crate::scenario::caveats::find_unsimulated_scaler;
use crate::scenario::scalar_types::Rps;
use crate::ui_texts::ask::{
    AnswerNoteText, AnswerSummaryText, AskCommandText, AskQuestionText, AssumptionText, ProblemText,
};
use crate::ui_texts::diagnostics::charts::ChartText;
use crate::ui_texts::{Lang, localize_decimal};

use super::QuestionSpec;

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "spike",
    arguments: &["AD", "KAT"],
    about: AskQuestionText::Spike,
    options: &["load"],
    failure_is_risk: true,
    ask: answer_question,
};

/// The maximum load factor, in thousandths.
const MAX_FACTOR: u64 = 100_000;
/// An autoscaler does not scale up until the metric exceeds this percentage of its target.
///
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/config/v1alpha1/defaults.go (tolerance 0.1).
const TOLERATED_PERCENT: u64 = 110;
/// The field names of the HorizontalPodAutoscaler metric sources.
const METRIC_SOURCES: [&str; 5] = ["resource", "containerResource", "pods", "object", "external"];

struct LoadSpikeExperiment {
    owner: WorkloadId,
    factor: String,
    /// The load on each pod before the spike. `total` is the load on all pods during the spike. Both are
    /// percentages of the per-pod target.
    load: u64,
    total: u64,
    hpa: Result<LoadDrivenAutoscaler, String>,
}

/// An autoscaler whose metric responds to the load.
struct LoadDrivenAutoscaler {
    key: ObjectKey,
    metric: String,
    /// The measured load, or `None` if the cluster dump does not contain a measurement.
    measured: Option<u64>,
    /// The maximum load that a pod can report under its CPU limit.
    ceiling: Option<u64>,
    /// The longest delay between two scale-up steps.
    pause: Span,
}

fn answer_question(
    study: &ClusterDumpStudy,
    arguments: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let lang = study.lang;
    let [name, factor] = [0, 1].map(|index| arguments.get(index).map_or("", String::as_str));
    let normalized = factor.trim_end_matches(['x', '×']).replace(',', ".");
    let thousandths = normalized
        .parse::<Rps>()
        .ok()
        .map(|value| value.0)
        .filter(|value| (1_001..=MAX_FACTOR).contains(value));
    let thousandths = thousandths.ok_or_else(|| {
        AskError::Usage(localize!(lang, AskCommandText::BadFactor, word = factor))
    })?;
    let workload = study.find_workload(name, &SCALABLE)?;
    let hpa = find_autoscaler(study, workload);
    let measured = hpa.as_ref().ok().and_then(|hpa| hpa.measured);
    let load = study.options.load.or(measured).unwrap_or(100);
    let total =
        (workload.desired as u64).saturating_mul(load).saturating_mul(thousandths).div_ceil(1_000);
    if total == 0 {
        return Err(AskError::NotApplicable(localize!(
            lang,
            AskCommandText::NoLoad,
            object = workload.name()
        )));
    }
    let spike =
        LoadSpikeExperiment { owner: workload.owner.clone(), factor: normalized, load, total, hpa };
    answer_experiments(study, &[spike], study.seed_count(3))
}

/// Returns the workload's autoscaler from the dump, or the reason why none would react to the load.
fn find_autoscaler(
    study: &ClusterDumpStudy,
    workload: &SurveyedWorkload,
) -> Result<LoadDrivenAutoscaler, String> {
    let (lang, (kind, key)) = (study.lang, &workload.owner);
    let mut hpas = study
        .snapshot()
        .objects
        .iter()
        .filter_map(|object| Some((object, HorizontalPodAutoscaler::of(object)?)));
    let found = hpas.find(|(_, hpa)| {
        let target = &hpa.spec.scale_target_ref;
        hpa.metadata.namespace == key.namespace && target.kind == *kind && target.name == key.name
    });
    let Some((object, hpa)) = found else {
        return Err(describe_unsimulated_scaler(study, workload)
            .unwrap_or_else(|| localize!(lang, ProblemText::NoScaler)));
    };
    let no_metrics = |reason: &str| {
        Err(localize!(
            lang,
            ProblemText::ScalerLacksMetrics,
            scaler = hpa.metadata.key(),
            why = reason
        ))
    };
    let active = hpa.status.conditions.get("ScalingActive");
    if let Some(condition) = active.filter(|_| !hpa.status.conditions.is_true("ScalingActive")) {
        return no_metrics(&format!("{}: {}", condition.reason, condition.message));
    }
    let (json, spec) = (object.to_json(), workload.pods.first().map(|pod| &*pod.spec));
    let metrics = json["spec"]["metrics"].as_array().into_iter().flatten();
    let metrics = metrics.filter_map(|metric| {
        METRIC_SOURCES.iter().find_map(|source| Some((*source, metric.get(source)?)))
    });
    let lacks_requests = |(source, metric): &(&str, &Value)| {
        let mut containers = spec.into_iter().flat_map(|spec| spec.containers.iter());
        let name = metric["name"].as_str().unwrap_or_default();
        *source == "resource"
            && metric["target"]["averageUtilization"].is_number()
            && containers.any(|container| !container.resources.requests.contains_key(name))
    };
    let usable = metrics.filter(|metric| !lacks_requests(metric)).map(|(source, metric)| {
        let name =
            metric["name"].as_str().or(metric["metric"]["name"].as_str()).unwrap_or_default();
        // Memory rarely tracks load, so prefer any other metric.
        (name != "memory", current_metric_percent(source, metric, &json["status"]), name, metric)
    });
    let Some((_, measured, metric, metric_spec)) = usable.max_by_key(|entry| (entry.0, entry.1))
    else {
        return no_metrics(&localize!(lang, ProblemText::NoRequests));
    };
    let scale_up = &json["spec"]["behavior"]["scaleUp"];
    let periods = scale_up["policies"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|policy| policy["periodSeconds"].as_u64());
    let pause = periods
        .max()
        .unwrap_or(0)
        .saturating_add(scale_up["stabilizationWindowSeconds"].as_u64().unwrap_or(0));
    let ceiling = spec
        .filter(|_| metric == "cpu")
        .and_then(|spec| cpu_limit_percent(spec, &metric_spec["target"]));
    let pause = Span::secs(pause.min(MAX_WAIT.as_secs()));
    Ok(LoadDrivenAutoscaler {
        key: hpa.metadata.key(),
        metric: metric.to_owned(),
        measured,
        ceiling,
        pause,
    })
}

/// Describes the object that scales the workload through a third-party controller, such as the
/// HorizontalPodAutoscaler of its Rollout.
fn describe_unsimulated_scaler(
    study: &ClusterDumpStudy,
    workload: &SurveyedWorkload,
) -> Option<String> {
    let (lang, trial) = (study.lang, study.settled_trial(1).ok()?);
    let object = trial.committed_state().get(workload.owner.0, &workload.owner.1)?;
    let objects: Vec<&Object> = study.snapshot().objects.iter().collect();
    let (scaler, max) =
        find_unsimulated_scaler(&trial.run.plan().cluster.catalog, &objects, object)?;
    let name = format!("{}/{}", scaler.kind(), scaler.key());
    let mut parts = vec![localize!(lang, ChartText::ScaledIndirectly, scaler = name)];
    parts.extend(
        max.map(|max| localize!(lang, ProblemText::AtMaximum, scaler = scaler.key(), count = max)),
    );
    Some(parts.join("; "))
}

/// Parses a number or a quantity into thousandths.
fn parse_milli(value: &Value) -> Option<u128> {
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    u128::try_from(text.parse::<Quantity>().ok()?.milli_value()).ok()
}

/// The last measurement of a metric, in percent of its target.
fn current_metric_percent(source: &str, metric: &Value, status: &Value) -> Option<u64> {
    let mut entries = status["currentMetrics"].as_array()?.iter().map(|entry| &entry[source]);
    let is_match = |entry: &&Value| {
        entry["name"] == metric["name"] && entry["metric"]["name"] == metric["metric"]["name"]
    };
    let current = &entries.find(is_match)?["current"];
    ["averageUtilization", "averageValue", "value"].into_iter().find_map(|field| {
        let target = parse_milli(&metric["target"][field]).filter(|target| *target > 0)?;
        u64::try_from((parse_milli(&current[field])? * 100).div_ceil(target)).ok()
    })
}

/// A pod's CPU limit in percent of the target, if every container has one.
fn cpu_limit_percent(spec: &PodSpec, target: &Value) -> Option<u64> {
    let milli = |amount: &Quantity| u128::try_from(amount.milli_value()).ok();
    let limits = spec
        .containers
        .iter()
        .map(|container| container.resources.limits.get(&CPU).and_then(milli));
    let limit: u128 = limits.sum::<Option<u128>>()?;
    let from_request = || {
        Some(
            milli(spec.requests().get(&CPU)?)? * parse_milli(&target["averageUtilization"])?
                / 100_000,
        )
    };
    u64::try_from(
        (limit * 100).checked_div(parse_milli(&target["averageValue"]).or_else(from_request)?)?,
    )
    .ok()
}

impl LoadSpikeExperiment {
    /// The number of pods needed if each handles `load_per_pod` percent of the target.
    fn pods_needed(&self, load_per_pod: u64) -> usize {
        usize::try_from(self.total.div_ceil(load_per_pod)).unwrap_or(usize::MAX)
    }

    /// Raises the load and runs until enough pods are serving or progress stops.
    fn raise_load(
        &self,
        study: &ClusterDumpStudy,
        trial: &mut AskTrial,
        hpa: &LoadDrivenAutoscaler,
    ) -> Result<(), AskError> {
        let target = json!({"type": "AverageValue", "averageValue": "100"});
        let metric =
            json!({"type": "Pods", "pods": {"metric": {"name": "load"}, "target": target}});
        let step = build_patch_step(
            Kind::HorizontalPodAutoscaler,
            &hpa.key,
            "merge",
            &json!({"spec": {"metrics": [metric]}}),
        );
        trial.schedule_step(
            study,
            step,
            localize!(study.lang, AnswerNoteText::LoadMetric, metric = hpa.metric),
        )?;
        let reported = |trial: &AskTrial| {
            let max = hpa.ceiling.map(|limit| {
                limit.saturating_mul(trial.watch.serving_count(&self.owner).max(1) as u64)
            });
            self.total.min(max.unwrap_or(u64::MAX)).min(u32::MAX.into())
        };
        let is_enough = |trial: &AskTrial| {
            trial.watch.serving_count(&self.owner) >= self.pods_needed(TOLERATED_PERCENT)
        };
        loop {
            let value = reported(trial);
            trial.schedule_step(study, format!("set_metric(\"load\", {value})"), String::new())?;
            let quiet = QUIET_PERIOD + QUIET_PERIOD + hpa.pause;
            let progressed = trial.run_until_done_or_idle((quiet, MAX_WAIT), &mut |trial| {
                is_enough(trial) || reported(trial) != value
            });
            if !progressed || is_enough(trial) || trial.elapsed_at(trial.now()) > MAX_WAIT {
                return Ok(());
            }
        }
    }

    fn explain_failure(
        &self,
        trial: &AskTrial,
        workload: &SurveyedWorkload,
        outcome: &mut ExperimentOutcome,
        lang: Lang,
    ) {
        let (model, mut planner, ideal) =
            (trial.committed_state(), RemedyPlanner::default(), self.pods_needed(100));
        if outcome.has_failed_workload(workload) {
            let desired = survey::desired_replicas(&self.owner, model).unwrap_or(0);
            let shortage = shortage::diagnose_shortage(trial, workload, lang)
                .filter(|_| trial.watch.serving_count(&self.owner) < desired);
            let max = find_hpa(&self.owner, model)
                .map_or(0, |hpa| usize::try_from(hpa.spec.max_replicas).unwrap_or(0));
            let mut causes: Vec<String> =
                shortage.iter().map(|shortage| shortage.text.clone()).collect();
            match &self.hpa {
                Err(reason) => {
                    causes.push(reason.clone());
                    planner.add_changes(propose_scaling(workload, ideal, model));
                }
                Ok(hpa) if max < self.pods_needed(TOLERATED_PERCENT) => {
                    causes.push(localize!(
                        lang,
                        ProblemText::AtMaximum,
                        scaler = hpa.key,
                        count = max
                    ));
                    planner.add_changes([ProposedRemedy::MaxReplicas {
                        hpa: hpa.key.clone(),
                        count: ideal,
                    }]);
                }
                Ok(hpa) if causes.is_empty() => {
                    causes.push(localize!(lang, ProblemText::ScalerIdle, scaler = hpa.key))
                }
                Ok(_) => {}
            }
            let (ready, record) =
                (trial.watch.serving_count(&self.owner), trial.watch.history(&self.owner));
            shortage.iter().for_each(|shortage| {
                planner.add_shortage(trial, (&self.owner, shortage), ideal.saturating_sub(ready))
            });
            let at = shortage
                .and_then(|shortage| shortage.since)
                .or(record.and_then(|record| record.last_gain));
            let text = localize!(
                lang,
                ProblemText::StopsAt,
                ready = ready,
                needed = self.pods_needed(TOLERATED_PERCENT)
            );
            outcome.record_failure(
                trial,
                at.unwrap_or(trial.start),
                workload.name(),
                text,
                causes.join("; "),
            );
        }
        let others = trial
            .survey
            .evaluated_workloads()
            .filter(|other| other.owner != self.owner && outcome.has_failed_workload(other));
        for other in others.collect::<Vec<_>>() {
            let shortage = outcome.record_shortage(trial, other, lang);
            planner.add_shortage(trial, (&other.owner, &shortage), shortage.unschedulable.len());
        }
        outcome.remedies = planner.into_changes(trial);
    }
}

impl Experiment for LoadSpikeExperiment {
    fn title(&self, lang: Lang) -> String {
        localize!(
            lang,
            AskQuestionText::SpikeTitle,
            object = survey::workload_name(&self.owner),
            factor = localize_decimal(lang, &self.factor)
        )
    }

    fn args(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned(), self.owner.1.to_string(), self.factor.clone()]
    }

    fn run(
        &self,
        study: &ClusterDumpStudy,
        mut trial: AskTrial,
    ) -> Result<ExperimentOutcome, AskError> {
        let (lang, survey, needed) =
            (study.lang, trial.survey.clone(), self.pods_needed(TOLERATED_PERCENT));
        let Some(workload) = survey.workloads.get(&self.owner) else {
            return Err(AskError::CannotSimulate(survey::workload_name(&self.owner)));
        };
        if let Ok(hpa) = &self.hpa {
            self.raise_load(study, &mut trial, hpa)?;
        }
        let elapsed = trial.elapsed_at(trial.now().max(trial.start));
        trial.watch.last_change = trial.now();
        trial.run_until_settled();
        let condition =
            with_pending_pods_check(&trial, workload, workload.min_ready_predicate(needed));
        let note =
            localize!(lang, AnswerNoteText::CarriesLoad, object = workload.name(), count = needed);
        let mut expectations = vec![(
            ExpectationSubject::Workload(self.owner.clone()),
            trial.format_expectation("settles", &condition, &note),
        )];
        expectations.extend(recovery_expectations(
            &trial,
            &|other| other.owner == self.owner,
            lang,
        ));
        trial.set_expectations(study, expectations)?;
        let mut outcome = ExperimentOutcome::from_trial(&trial, lang);
        outcome.add_affected_workloads(&trial, None, lang);
        outcome.rows.retain(|row| row.object != workload.name());
        self.explain_failure(&trial, workload, &mut outcome, lang);
        if describe_unsimulated_scaler(study, workload).is_some() {
            // Offer no remedy, because that controller would undo a manual change of the replicas.
            outcome.remedies.clear();
        }
        let (before, ready) = (workload.serving.len(), trial.watch.serving_count(&self.owner));
        let load_per_pod = |pods: usize| self.total / pods.max(1) as u64;
        outcome.summary = if outcome.has_failed_workload(workload) {
            localize!(
                lang,
                AnswerSummaryText::Overloaded,
                ready = ready,
                load = load_per_pod(ready),
                needed = needed
            )
        } else if before >= needed {
            localize!(
                lang,
                AnswerSummaryText::Absorbed,
                ready = before,
                load = load_per_pod(before)
            )
        } else {
            outcome.measure = Some((OutcomeMetric::DurationSeconds, elapsed.as_secs()));
            localize!(
                lang,
                AnswerSummaryText::Scaled,
                before = before,
                ready = ready,
                time = format_duration(elapsed, lang),
                load = load_per_pod(before)
            )
        };
        if outcome.status != crate::runner::VerdictStatus::Passed
            && !outcome.has_failed_workload(workload)
        {
            outcome.summary = format!(
                "{} {}",
                outcome.summary,
                localize!(lang, AnswerSummaryText::OthersDisplaced)
            );
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
        let (lang, hpa) = (study.lang, self.hpa.as_ref().ok());
        let text = match hpa.filter(|hpa| hpa.measured.is_some() || study.options.load.is_some()) {
            Some(hpa) => {
                localize!(lang, AssumptionText::Load, metric = hpa.metric, load = self.load)
            }
            None => localize!(lang, AssumptionText::LoadUnknown, load = self.load),
        };
        vec![
            AnswerAssumption::new(text, "--load"),
            AnswerAssumption::without_flag(localize!(lang, AssumptionText::SurvivesOverload)),
        ]
    }
}
