//! `fits FILE...`: whether manifests can be scheduled, what a quota rejects, which pods are preempted, and how
//! many more replicas would fit.

mod final_health;
mod headroom;
mod manifests;

use serde_json::{Value, json};

use crate::api::{Job, Kind, Object, ObjectKey, Str};
use crate::ask::answer::{AnswerAssumption, Experiment, QuestionAnswer, answer_experiments};
use crate::ask::manifest_values::redact_values;
use crate::ask::outcome::{
    ExperimentOutcome, WorkloadImpact, WorkloadResult, recovery_expectations,
    with_pending_pods_check, workload_row,
};
use crate::ask::remedy::RemedyPlanner;
use crate::ask::remedy::quota::propose_quota_for_object;
use crate::ask::script::{ScriptAction, format_object_ref};
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{SCALABLE, SurveyedWorkload, WorkloadClass, healthy_pod_predicate};
use crate::ask::trial::{AskTrial, ExpectationSubject, MAX_WAIT, QUIET_PERIOD, TrialExpectation};
use crate::ask::{format_names, localize, shortage, survey};
use crate::kernel::{OrderedSet, Span, StableSort as _};
use crate::narration::object_state::explain_pod_not_ready;
use crate::narration::shorten_messages::truncate_lines;
use crate::narration::verdict::ignore_advice;
use crate::runner::{VerdictStatus, each};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::FindingText;
use crate::ui_texts::ask::{
    AnswerNoteText, AnswerSummaryText, AskQuestionText, AssumptionText, ProblemText,
};
use crate::ui_texts::diagnostics::charts::ChartText;
use crate::ui_texts::escaping::quote_ron_string;
use crate::wire::recorded_command::CommandVerb;

use super::QuestionSpec;
use super::rollout::min_ready_duration;
use headroom::measure_headroom;

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "fits",
    arguments: &["DOSYA"],
    about: AskQuestionText::Fits,
    options: &["namespace"],
    failure_is_risk: true,
    ask: answer_question,
};

const APPLY: &str = "kubectl apply ";
const CREATE_JOB: &str = "kubectl create job ";
/// The limits for measuring spare capacity: the maximum number of workloads, and the maximum number of extra
/// replicas to try.
const HEADROOM_LIMITS: (usize, usize) = (5, 200);

struct FitExperiment {
    /// The `FILE` arguments.
    arguments: Vec<String>,
    /// The arguments as one name, for messages.
    name: String,
    /// The files that have objects to apply.
    files: Vec<String>,
    /// Notes about the objects that the loader skipped or added.
    remarks: Vec<String>,
    objects: Vec<Object>,
    /// Placeholder objects, each with a name, for dependencies of the manifests that are missing from the
    /// cluster dump.
    stubs: Vec<(String, Value)>,
    /// The custom resources whose pods are not simulated.
    unsimulated: Vec<ObjectKey>,
}

fn answer_question(
    study: &ClusterDumpStudy,
    arguments: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let fits = FitExperiment::load(study, arguments.to_vec())?;
    answer_experiments(study, &[fits], study.seed_count(3))
}

impl FitExperiment {
    /// The workloads in the manifests. A CronJob is represented by one manually created Job, unless it is ignored.
    fn workloads(&self, study: &ClusterDumpStudy) -> Vec<SurveyedWorkload> {
        let workload = |object: &Object| {
            let (kind, key) = (object.kind(), object.key());
            let is_suspended = || object.to_json()["spec"]["suspend"] == true;
            let (owner, class) = if kind == Kind::CronJob {
                let name = format!("{}-manual", key.name);
                ((Kind::Job, ObjectKey::new(key.namespace, name)), WorkloadClass::Batch)
            } else if kind == Kind::Job && !is_suspended() {
                ((kind, key), WorkloadClass::Batch)
            } else if kind == Kind::Pod {
                ((kind, key), WorkloadClass::Bare)
            } else if kind == Kind::DaemonSet {
                ((kind, key), WorkloadClass::Daemon)
            } else {
                SCALABLE.contains(&kind).then_some(((kind, key), WorkloadClass::Replicated))?
            };
            Some(SurveyedWorkload::new(owner, class))
        };
        self.objects
            .iter()
            .filter(|object| object.kind() != Kind::CronJob || !study.is_ignored(&object.key()))
            .filter_map(workload)
            .collect()
    }

    /// The CronJobs from which a Job is created.
    fn cron_jobs<'s>(&'s self, study: &'s ClusterDumpStudy) -> impl Iterator<Item = &'s Object> {
        let all = self.objects.iter().filter(|object| object.kind() == Kind::CronJob);
        all.filter(move |object| !study.is_ignored(&object.key()))
    }

    /// Applies the manifests, runs until the cluster has settled, and returns the commands' errors.
    fn apply_manifests(
        &self,
        study: &ClusterDumpStudy,
        trial: &mut AskTrial,
    ) -> Result<Vec<Str>, AskError> {
        let skip = trial.result_count();
        let mut steps = Vec::new();
        if !self.stubs.is_empty() {
            // The placeholder objects may belong to namespaces that are defined in the manifests.
            let namespaces = self.objects.iter().filter(|object| object.kind() == Kind::Namespace);
            let namespace_json = |object: &Object| json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": object.meta().name.as_str()}});
            let documents = namespaces
                .map(namespace_json)
                .chain(self.stubs.iter().map(|(_, json)| json.clone()));
            let text = documents.map(|json| json.to_string()).collect::<Vec<_>>().join("\n---\n");
            steps.push(ScriptAction::Plain(format!("apply(inline({}))", quote_ron_string(&text))));
        }
        let files = self.files.iter().cloned().map(ScriptAction::Apply);
        let count = steps.len() + self.files.len();
        trial.apply_manifests(study, steps.into_iter().chain(files).collect())?;
        trial.run_until_done_or_idle((MAX_WAIT, Span::mins(5)), &mut |trial| {
            trial.command_results(skip, CommandVerb::Apply).count() >= count
        });
        if self.objects.iter().any(|object| object.kind() == Kind::CronJob) {
            // A Job may need the other workloads.
            trial.run_until_settled();
        }
        for object in self.cron_jobs(study) {
            // Unlike `create_job`, this step sets the Job's name, so expectations can refer to it.
            let ObjectKey { namespace, name } = object.key();
            let command = format!("create job {name}-manual --from=cronjob/{name} -n {namespace}");
            trial.schedule_step(
                study,
                format!("kubectl({})", quote_ron_string(&command)),
                String::new(),
            )?;
        }
        let pause = self.objects.iter().map(min_ready_duration).max().unwrap_or(Span::ZERO);
        trial.run_until_done_or_idle((QUIET_PERIOD + pause, MAX_WAIT), &mut |_| false);
        let errors = trial
            .command_results(skip, CommandVerb::Apply)
            .chain(trial.command_results(skip, CommandVerb::Create));
        let errors = errors.filter_map(|result| result.as_ref().err());
        Ok(errors.map(|text| redact_values(text, &self.objects).into()).collect())
    }

    fn build_expectations(
        &self,
        trial: &AskTrial,
        workloads: &[SurveyedWorkload],
        study: &ClusterDumpStudy,
    ) -> Vec<TrialExpectation> {
        let lang = study.lang;
        let answer =
            |to, failed: bool| format!("answer(to: {}, failed: {failed})", quote_ron_string(to));
        let mut parts = vec![answer(APPLY, false), format!("not({})", answer(APPLY, true))];
        if self.cron_jobs(study).next().is_some() {
            parts.push(format!("not({})", answer(CREATE_JOB, true)));
        }
        let accepted = format!("all([{}])", parts.join(", "));
        let note = localize!(lang, AnswerNoteText::Accepted, object = self.name);
        let mut expectations = vec![(
            ExpectationSubject::Command,
            trial.format_expectation("settles", &accepted, &note),
        )];
        for workload in workloads {
            let owner = format_object_ref(workload.owner.0, &workload.owner.1);
            let condition = if workload.class == WorkloadClass::Batch {
                // A finished Job may be deleted immediately, whether or not its pod was ever scheduled.
                let pods = quote_ron_string(&format!("pod/{}-*", workload.owner.1));
                let has_run =
                    format!("not(exists({owner})), event(reason: \"Scheduled\", about: {pods})");
                format!(
                    "any([all([{has_run}]), all([pods(of: {owner}, at_least: 1), pods(of: {owner}, phase: Pending, exactly: 0)])])"
                )
            } else if [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet]
                .contains(&workload.owner.0)
            {
                with_pending_pods_check(trial, workload, format!("rolled_out({owner})"))
            } else if let Some(Object::Pod(pod)) =
                trial.committed_state().get(workload.owner.0, &workload.owner.1)
            {
                with_pending_pods_check(trial, workload, healthy_pod_predicate(owner, pod))
            } else {
                with_pending_pods_check(trial, workload, format!("ready({owner})"))
            };
            let note = localize!(lang, AnswerNoteText::IsPlaced, object = workload.name());
            expectations.push((
                ExpectationSubject::Workload(workload.owner.clone()),
                trial.format_expectation("settles", &condition, &note),
            ));
        }
        for key in &self.unsimulated {
            let condition = format!(
                "pods(of: {}, phase: Pending, exactly: 0)",
                quote_ron_string(&format!("pod/{key}-*"))
            );
            expectations.push((
                ExpectationSubject::Command,
                trial.format_expectation(
                    "settles",
                    &condition,
                    &localize!(lang, AnswerNoteText::IsPlaced, object = key),
                ),
            ));
        }
        expectations.extend(recovery_expectations(
            trial,
            &|workload| workloads.iter().any(|other| other.owner == workload.owner),
            lang,
        ));
        expectations
    }

    fn explain_failure(
        &self,
        trial: &AskTrial,
        workloads: &[SurveyedWorkload],
        errors: &[Str],
        outcome: &mut ExperimentOutcome,
        lang: Lang,
    ) {
        let (model, mut planner) = (trial.committed_state(), RemedyPlanner::default());
        for line in errors.iter().flat_map(|error| error.lines()) {
            let problem = localize!(lang, ProblemText::ApplyRefused);
            outcome.record_failure(
                trial,
                trial.start,
                self.name.clone(),
                problem,
                truncate_lines(line),
            );
        }
        for object in self.written_objects().filter(|_| !errors.is_empty()) {
            planner.add_changes(propose_quota_for_object(&trial.run, object));
        }
        let is_reported = |workload: &&SurveyedWorkload| {
            model.get(workload.owner.0, &workload.owner.1).is_some()
                || errors.is_empty() && outcome.has_failed_workload(workload)
        };
        for workload in workloads.iter().filter(is_reported).collect::<Vec<_>>() {
            let pods = shortage::active_pods(workload, model);
            let nodes: OrderedSet<&Str> = pods
                .iter()
                .map(|pod| &pod.spec.node_name)
                .filter(|name| !name.is_empty())
                .collect();
            let placed = pods.iter().filter(|pod| !pod.spec.node_name.is_empty()).count();
            if !outcome.has_failed_workload(workload) {
                let text = match placed {
                    0 if workload.class == WorkloadClass::Batch => ProblemText::HasRun,
                    0 => ProblemText::NoPods,
                    _ => ProblemText::RunsOn,
                };
                let text = localize!(lang, text, count = placed, nodes = format_names(nodes, lang));
                outcome.rows.push(workload_row(trial, workload, WorkloadImpact::Placed, text));
                continue;
            }
            let (shortage, desired) = (
                shortage::diagnose_shortage(trial, workload, lang)
                    .unwrap_or_else(|| shortage::infer_shortage_from_events(trial, workload)),
                survey::desired_replicas(&workload.owner, model),
            );
            let desired = desired.unwrap_or(pods.len().max(1));
            let text = match placed < desired {
                true => localize!(lang, ProblemText::PlacedOf, placed = placed, wanted = desired),
                false => localize!(lang, ProblemText::RolloutStops),
            };
            let (text, cause) =
                describe_failed_pod(trial, workload, lang).unwrap_or((text, shortage.text.clone()));
            let detail = format!("{text}: {cause}");
            outcome.rows.push(workload_row(trial, workload, WorkloadImpact::Degraded, detail));
            let since = shortage.since.unwrap_or(trial.start);
            outcome.record_failure(trial, since, workload.name(), text, cause);
            let missing = desired.saturating_sub(placed).max(1);
            planner.add_shortage(trial, (&workload.owner, &shortage), missing);
        }
        let others = trial
            .survey
            .evaluated_workloads()
            .filter(|workload| workloads.iter().all(|other| other.owner != workload.owner));
        for workload in
            others.filter(|workload| outcome.has_failed_workload(workload)).collect::<Vec<_>>()
        {
            let shortage = outcome.record_shortage(trial, workload, lang);
            planner.add_shortage(trial, (&workload.owner, &shortage), shortage.unschedulable.len());
        }
        outcome.rows.extend(preemption_rows(trial, lang));
        outcome.rows.stable_sort_by_key(|row| row.state);
        outcome.remedies = planner.into_changes(trial);
    }

    /// The objects of the manifests, and the Job that is created from each CronJob.
    fn written_objects(&self) -> impl Iterator<Item = Object> {
        let cron_jobs = self.objects.iter().filter(|object| object.kind() == Kind::CronJob);
        let jobs = cron_jobs.map(|cron_job| {
            let mut metadata = cron_job.meta().clone();
            metadata.name = format!("{}-manual", metadata.name).into();
            Object::from(Job { metadata, ..Job::default() })
        });
        self.objects.iter().cloned().chain(jobs)
    }
}

/// Describes the problem and its cause if the workload is a standalone pod that was scheduled and then
/// failed.
fn describe_failed_pod(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    lang: Lang,
) -> Option<(String, String)> {
    let model = trial.committed_state();
    let Object::Pod(pod) = model.get(workload.owner.0, &workload.owner.1)? else { return None };
    pod.is_terminal()
        .then(|| (localize!(lang, ChartText::PodFails), explain_pod_not_ready(pod, model)))
}

/// Builds a row for each workload that lost pods to preemption.
fn preemption_rows(trial: &AskTrial, lang: Lang) -> impl Iterator<Item = WorkloadResult> {
    let affected = trial.watch.histories().filter(|(_, record)| !record.preempted.is_empty());
    affected.map(move |(owner, record)| {
        let (count, pods) = (record.preempted.len(), format_names(&record.preempted, lang));
        let text = localize!(lang, ProblemText::Preempted, count = count, pods = pods);
        workload_row(
            trial,
            &SurveyedWorkload::new(owner.clone(), WorkloadClass::Replicated),
            WorkloadImpact::Preempted,
            text,
        )
    })
}

/// Returns the workload's spec if it was already missing pods in the dump.
fn spec_if_degraded(trial: &AskTrial, workload: &SurveyedWorkload) -> Option<Value> {
    trial.survey.workloads.get(&workload.owner)?.impaired?;
    trial.committed_state().get(workload.owner.0, &workload.owner.1)?.to_json().get("spec").cloned()
}

/// The first sentences of the answer. `placed` is the sentence to use if the manifests fit.
fn summarize(
    trial: &AskTrial,
    outcome: &ExperimentOutcome,
    errors: &[Str],
    failed: &[String],
    placed: String,
    lang: Lang,
) -> String {
    let affected = trial
        .survey
        .evaluated_workloads()
        .filter(|workload| outcome.has_failed_workload(workload))
        .map(SurveyedWorkload::name);
    let (affected, victims) =
        (affected.collect::<Vec<_>>(), outcome.objects_in_states(&[WorkloadImpact::Preempted]));
    let mut summary = if !errors.is_empty() {
        localize!(lang, AnswerSummaryText::Refused)
    } else if !failed.is_empty() {
        localize!(lang, AnswerSummaryText::NotPlaced, names = format_names(failed, lang))
    } else if !affected.is_empty() {
        localize!(lang, AnswerSummaryText::Displaces, names = format_names(&affected, lang))
    } else {
        placed
    };
    if !victims.is_empty() {
        summary = format!(
            "{summary} {}",
            localize!(lang, AnswerSummaryText::Preempts, names = format_names(victims, lang))
        );
    }
    summary
}

impl Experiment for FitExperiment {
    fn title(&self, lang: Lang) -> String {
        localize!(lang, AskQuestionText::FitsTitle, file = self.name)
    }

    fn args(&self) -> Vec<String> {
        [QUESTION.name.to_owned()].into_iter().chain(self.arguments.iter().cloned()).collect()
    }

    fn run(
        &self,
        study: &ClusterDumpStudy,
        mut trial: AskTrial,
    ) -> Result<ExperimentOutcome, AskError> {
        let (lang, workloads) = (study.lang, self.workloads(study));
        let has_ignored = self
            .objects
            .iter()
            .any(|object| object.pod_spec().is_some() && study.is_ignored(&object.key()));
        let before: Vec<_> =
            workloads.iter().map(|workload| spec_if_degraded(&trial, workload)).collect();
        let errors = self.apply_manifests(study, &mut trial)?;
        // Ignore a workload that was already unhealthy if the manifests do not change it.
        let is_changed = |(workload, before): &(SurveyedWorkload, Option<Value>)| {
            before.is_none() || *before != spec_if_degraded(&trial, workload)
        };
        let changed = workloads.into_iter().zip(before).filter(is_changed);
        let mut workloads: Vec<SurveyedWorkload> = changed.map(|(workload, _)| workload).collect();
        trial.set_expectations(study, self.build_expectations(&trial, &workloads, study))?;
        let mut outcome = ExperimentOutcome::from_trial(&trial, lang);
        // An ignored workload that does not fit still fails the experiment. It is left out of the expectations only if
        // the result would otherwise be inconclusive.
        if has_ignored && outcome.status == VerdictStatus::Inconclusive {
            workloads.retain(|workload| !study.is_ignored(&workload.owner.1));
            trial.set_expectations(study, self.build_expectations(&trial, &workloads, study))?;
            outcome = ExperimentOutcome::from_trial(&trial, lang);
        }
        outcome.add_affected_workloads(&trial, None, lang);
        let failed: Vec<String> = workloads
            .iter()
            .filter(|workload| outcome.has_failed_workload(workload))
            .map(SurveyedWorkload::name)
            .collect();
        outcome.rows.retain(|row| !failed.contains(&row.object));
        self.explain_failure(&trial, &workloads, &errors, &mut outcome, lang);
        let placed = if has_ignored {
            localize!(lang, FindingText::OthersPlaced)
        } else if workloads.is_empty() {
            localize!(lang, AnswerSummaryText::NoWorkloads)
        } else {
            localize!(lang, AnswerSummaryText::Placed)
        };
        outcome.summary = summarize(&trial, &outcome, &errors, &failed, placed, lang);
        if outcome.status == VerdictStatus::Passed {
            self.check_final_health(study, &trial, &mut outcome)?;
        } else if outcome.status == VerdictStatus::Inconclusive {
            let advice = ignore_advice(&trial.run, &trial.run.report(), lang);
            outcome.notes.extend(advice.map(|advice| format!("{advice}.")));
        }
        outcome.summary.extend(study.inputs.skipped_folders.iter().map(|note| format!(" {note}")));
        if outcome.status != VerdictStatus::Failed && failed.is_empty() && trial.script.seed == 1 {
            let is_scalable = |workload: &&SurveyedWorkload| SCALABLE.contains(&workload.owner.0);
            let measured: Vec<&SurveyedWorkload> =
                workloads.iter().filter(is_scalable).take(HEADROOM_LIMITS.0).collect();
            for note in each(measured, |workload| measure_headroom(study, &trial, workload)) {
                outcome.notes.extend(note?);
            }
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
        let names = format_names(self.stubs.iter().map(|(name, _)| name), study.lang);
        let stubs = (!names.is_empty())
            .then(|| localize!(study.lang, AssumptionText::Placeholders, names = names));
        stubs
            .into_iter()
            .chain(self.remarks.iter().cloned())
            .chain([localize!(study.lang, AssumptionText::NoWebhooks)])
            .map(AnswerAssumption::without_flag)
            .collect()
    }
}
