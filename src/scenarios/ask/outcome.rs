//! The result of one run of an experiment.

use crate::api::{Pod, PodPhase};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span, StableSort as _};
use crate::narration::verdict as words;
use crate::runner::{Assumption, RunReport, VerdictStatus, control_plane_outage, holds};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::load::parse_predicate;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::{AnswerNoteText, AnswerSummaryText, AssumptionText, ProblemText};

use super::criteria::roles::is_single_add_on;
use super::remedy::ProposedRemedy;
use super::script::{ScenarioScript, format_object_ref};
use super::shortage::{self, PodShortage};
use super::survey::{self, SurveyedWorkload, WorkloadClass};
use super::trial::{AskTrial, ExpectationSubject, TrialExpectation};
use super::{format_duration, format_names, localize};

/// The effect of an experiment on a workload, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WorkloadImpact {
    /// The workload has no ready pod at the end.
    Down,
    /// A Job failed, and does not run again.
    Failed,
    /// A PodDisruptionBudget had fewer healthy pods than it requires.
    BelowMinimum,
    /// The workload temporarily had no ready pod.
    Interrupted,
    /// The workload has fewer ready pods than desired at the end.
    Degraded,
    /// The scheduler preempted some of the workload's pods.
    Preempted,
    Moved,
    Placed,
}

impl WorkloadImpact {
    /// The identifier in machine-readable output.
    pub fn as_str(self) -> &'static str {
        match self {
            WorkloadImpact::Down => "down",
            WorkloadImpact::Failed => "failed",
            WorkloadImpact::BelowMinimum => "below-minimum",
            WorkloadImpact::Interrupted => "interrupted",
            WorkloadImpact::Degraded => "short",
            WorkloadImpact::Preempted => "preempted",
            WorkloadImpact::Moved => "moved",
            WorkloadImpact::Placed => "placed",
        }
    }
}

#[derive(Clone, Debug)]
pub struct WorkloadResult {
    pub object: String,
    pub state: WorkloadImpact,
    pub text: String,
    /// The number of serving pods at the end.
    pub ready: usize,
    pub desired: usize,
    /// The duration of the outage, if the workload recovered.
    pub down_for: Option<Span>,
}

/// An object that prevents drains from finishing.
#[derive(Clone, Debug)]
pub struct DrainBlocker {
    /// The identifier of the reason in machine-readable output.
    pub kind: &'static str,
    pub object: String,
    /// The workload whose pod cannot be evicted.
    pub workload: Option<String>,
    pub nodes: Vec<String>,
    pub cause: String,
}

#[derive(Clone, Debug)]
pub struct FirstFailure {
    /// The simulated time of the failure. `after` is relative to the experiment's first step.
    pub at: SimTime,
    pub after: Span,
    pub object: String,
    pub text: String,
    pub cause: String,
}

/// A quantity that may vary between seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutcomeMetric {
    OutageSeconds,
    DurationSeconds,
    RequestsLost,
    NodesRemoved,
}

impl OutcomeMetric {
    /// The identifier in machine-readable output.
    pub fn as_str(self) -> &'static str {
        match self {
            OutcomeMetric::OutageSeconds => "outage_seconds",
            OutcomeMetric::DurationSeconds => "duration_seconds",
            OutcomeMetric::RequestsLost => "requests_lost",
            OutcomeMetric::NodesRemoved => "nodes_removed",
        }
    }
}

#[derive(Clone, Debug)]
pub struct ExperimentOutcome {
    /// The status of the verdict that the `runner` package returned for this run.
    pub status: VerdictStatus,
    pub found_a_bug: bool,
    /// The text that follows "Yes" or "No".
    pub summary: String,
    pub first_failure: Option<FirstFailure>,
    pub rows: Vec<WorkloadResult>,
    pub blockers: Vec<DrainBlocker>,
    /// The affected workloads that look like operators or add-ons with a single replica.
    pub add_ons: OrderedSet<String>,
    /// Whether all nodes were lost, in which case the outcome gives no information about individual
    /// workloads.
    pub is_total_loss: bool,
    pub notes: Vec<String>,
    /// A note that lists the pods that were not evaluated because an operator manages them.
    pub not_judged: Option<String>,
    /// The reasons for the verdict that are unrelated to expectations, such as the use of features that are
    /// not simulated.
    pub caveats: Vec<String>,
    pub measure: Option<(OutcomeMetric, u64)>,
    pub script: ScenarioScript,
    pub(super) assumptions: Vec<String>,
    /// Changes that might make the experiment pass.
    pub(super) remedies: Vec<ProposedRemedy>,
    /// Identifies what each failed expectation was checking.
    violated: Vec<ExpectationSubject>,
    /// For each object, the worst status among its violated expectations.
    statuses: OrderedMap<String, VerdictStatus>,
    /// Whether the experiment left pods unschedulable.
    pub(super) lacks_nodes: bool,
    /// The workloads that went down while a remedy was applied.
    pub(super) harmed_by_changes: Vec<String>,
}

impl ExperimentOutcome {
    /// Builds the outcome from a finished trial's verdict.
    pub(super) fn from_trial(trial: &AskTrial, lang: Lang) -> ExperimentOutcome {
        let report: RunReport = trial.run.report();
        let verdict = &report.verdict;
        let caveats = words::reason_lines(&trial.run, &report, lang, false);
        let results = trial.subjects.iter().zip(&report.outcomes);
        let mut statuses = OrderedMap::new();
        for (index, (subject, result)) in results.clone().enumerate() {
            let Some(name) = subject.object_name().filter(|_| result.is_broken()) else { continue };
            let worst = statuses.entry(name).or_insert(VerdictStatus::Passed);
            *worst = verdict.expectation(index).max(*worst);
        }
        let lacks_nodes = trial.committed_state().of::<Pod>().any(|pod| {
            shortage::unschedulable_message(pod).is_some()
                && !trial.watch.initially_unready.contains(&pod.metadata.uid)
        });
        ExperimentOutcome {
            statuses,
            lacks_nodes,
            harmed_by_changes: Vec::new(),
            blockers: Vec::new(),
            add_ons: OrderedSet::new(),
            is_total_loss: false,
            status: verdict.status,
            found_a_bug: verdict.found_a_bug(),
            summary: String::new(),
            first_failure: None,
            rows: Vec::new(),
            notes: Vec::new(),
            not_judged: None,
            caveats: caveats.into_iter().map(|(_, text)| text).collect(),
            measure: None,
            script: ScenarioScript { until: Some(trial.now()), ..trial.script.clone() },
            assumptions: verdict
                .assumptions
                .iter()
                .map(|assumption| describe_assumption(assumption, lang))
                .collect(),
            remedies: Vec::new(),
            violated: results
                .filter(|(_, outcome)| outcome.is_broken())
                .map(|(subject, _)| subject.clone())
                .collect(),
        }
    }

    pub(super) fn is_violated(&self, subject: &ExpectationSubject) -> bool {
        self.violated.contains(subject)
    }

    pub(super) fn has_failed_workload(&self, workload: &SurveyedWorkload) -> bool {
        self.is_violated(&ExpectationSubject::Workload(workload.owner.clone()))
    }

    /// Records a failure, keeping only the earliest.
    pub(super) fn record_failure(
        &mut self,
        trial: &AskTrial,
        at: SimTime,
        object: String,
        text: String,
        cause: String,
    ) {
        let at = at.clamp(trial.start, trial.now());
        if self.first_failure.as_ref().is_none_or(|first| at < first.at) {
            self.script.first_failure = Some(at);
            self.first_failure =
                Some(FirstFailure { at, after: trial.elapsed_at(at), object, text, cause });
        }
    }

    /// Records that a workload ends with too few pods, and returns the reason.
    pub(super) fn record_shortage(
        &mut self,
        trial: &AskTrial,
        workload: &SurveyedWorkload,
        lang: Lang,
    ) -> PodShortage {
        let shortage = shortage::diagnose_shortage(trial, workload, lang).unwrap_or_default();
        let lost = trial.watch.history(&workload.owner).and_then(|record| record.first_loss);
        let at = shortage.since.or(lost).unwrap_or(trial.start);
        let (ready, desired) =
            (trial.watch.serving_count(&workload.owner), desired_replicas(trial, workload));
        let text = localize!(lang, ProblemText::EndsWith, ready = ready, wanted = desired);
        self.record_failure(trial, at, workload.name(), text, shortage.text.clone());
        shortage
    }

    /// Adds a report row for each evaluated workload that the experiment affected. `until_back` is the
    /// message shown for a workload that cannot recover until the lost nodes return.
    pub(super) fn add_affected_workloads(
        &mut self,
        trial: &AskTrial,
        until_back: Option<ProblemText>,
        lang: Lang,
    ) {
        for workload in trial.survey.evaluated_workloads() {
            let Some(row) = assess_impact(trial, workload, until_back, lang) else { continue };
            self.add_ons.extend(is_single_add_on(workload).then(|| workload.name()));
            self.rows.push(row);
        }
        self.rows.stable_sort_by_key(|row| {
            (row.state, self.add_ons.contains(&row.object), std::cmp::Reverse(row.down_for))
        });
    }

    /// Inserts a row after the rows that are equally or more severe.
    pub(super) fn add_row(&mut self, row: WorkloadResult) {
        self.rows.insert(self.rows.partition_point(|other| other.state <= row.state), row);
    }

    /// Returns the verdict status for one object, based on its disruption or on the drain that it blocks.
    pub fn status_of(&self, object: &str) -> VerdictStatus {
        // If the control plane is down, statuses are not updated, so no workload expectation fails. In that
        // case, give a workload that is down the status of the whole experiment.
        let is_stranded = self.stops_control_plane()
            && self.objects_in_states(&[WorkloadImpact::Down]).contains(&object);
        let default = if is_stranded { self.status } else { VerdictStatus::Passed };
        self.statuses.get(object).copied().unwrap_or(default)
    }

    pub fn stops_control_plane(&self) -> bool {
        self.is_violated(&ExpectationSubject::ControlPlane)
    }

    /// The objects that cause the experiment to fail.
    pub(super) fn failing_objects(&self) -> OrderedSet<&str> {
        let names = self.statuses.keys().chain(self.rows.iter().map(|row| &row.object));
        names
            .map(String::as_str)
            .filter(|name| self.status_of(name) != VerdictStatus::Passed)
            .collect()
    }

    /// Formats a sentence that lists the objects in `state`. Returns `None` if there are no such objects.
    pub(super) fn describe_state(
        &self,
        state: WorkloadImpact,
        text: AnswerSummaryText,
        lang: Lang,
    ) -> Option<String> {
        describe_objects(&self.objects_in_states(&[state]), text, lang)
    }

    pub(super) fn objects_in_states(&self, states: &[WorkloadImpact]) -> Vec<&str> {
        let rows = self.rows.iter().filter(|row| states.contains(&row.state));
        rows.map(|row| row.object.as_str()).collect()
    }

    /// A sort key: a greater value is a worse outcome.
    pub(super) fn severity(&self) -> (VerdictStatus, [usize; 4], i128) {
        let count = |state| self.objects_in_states(&[state]).len();
        let halts = usize::from(self.stops_control_plane());
        let measure = self.measure.map_or(0, |(metric, value)| {
            i128::from(value) * if metric == OutcomeMetric::NodesRemoved { -1 } else { 1 }
        });
        (
            self.status,
            [
                count(WorkloadImpact::Down) + self.blockers.len(),
                halts,
                count(WorkloadImpact::Interrupted),
                count(WorkloadImpact::Degraded),
            ],
            measure,
        )
    }
}

/// Formats a sentence that lists `names`. Returns `None` if `names` is empty.
pub(super) fn describe_objects(
    names: &[&str],
    text: AnswerSummaryText,
    lang: Lang,
) -> Option<String> {
    (!names.is_empty())
        .then(|| localize!(lang, text, count = names.len(), names = format_names(names, lang)))
}

/// Describes an assumption. Image names are omitted, because they differ between runs and a report lists each
/// assumption once.
fn describe_assumption(assumption: &Assumption, lang: Lang) -> String {
    if matches!(assumption, Assumption::ImagesCanBePulled { .. }) {
        return localize!(lang, AssumptionText::Images);
    }
    words::describe_assumption(assumption, lang)
}

fn desired_replicas(trial: &AskTrial, workload: &SurveyedWorkload) -> usize {
    survey::desired_replicas(&workload.owner, trial.committed_state()).unwrap_or(workload.desired)
}

/// Builds a row with the workload's current pod counts.
pub(super) fn workload_row(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    state: WorkloadImpact,
    text: String,
) -> WorkloadResult {
    let (ready, desired) =
        (trial.watch.serving_count(&workload.owner), desired_replicas(trial, workload));
    WorkloadResult { object: workload.name(), state, text, ready, desired, down_for: None }
}

/// Whether the workload is expected to recover. The pods of a per-node agent cannot move to other nodes, so
/// such a workload is expected to recover only if its pods were preempted.
pub(super) fn must_recover(trial: &AskTrial, workload: &SurveyedWorkload) -> bool {
    !workload.is_bound_to_nodes() || trial.watch.was_preempted(&workload.owner)
}

fn assess_impact(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    until_back: Option<ProblemText>,
    lang: Lang,
) -> Option<WorkloadResult> {
    let record = trial.watch.history(&workload.owner).cloned().unwrap_or_default();
    let (ready, required) =
        (record.serving.len(), workload.required_pod_count(trial.committed_state()));
    let is_short = ready < required && must_recover(trial, workload);
    let shortage = (is_short || ready == 0)
        .then(|| shortage::diagnose_shortage(trial, workload, lang))
        .flatten();
    // If the control plane is down, omit the per-workload reason. It is the same for all workloads, and the
    // answer states it once.
    let is_halted =
        until_back.is_some() && ready == 0 && control_plane_outage(&trial.run).is_some();
    let shortage = shortage.filter(|_| !is_halted);
    let with_reason = |text: String| match &shortage {
        Some(shortage) => format!("{text}: {}", shortage.text),
        None => text,
    };
    let count = localize!(
        lang,
        ProblemText::ServesWith,
        ready = ready,
        wanted = desired_replicas(trial, workload)
    );
    if ready == 0 {
        let since = record.down_since.unwrap_or(trial.start);
        let is_transient = shortage.as_ref().is_none_or(|shortage| shortage.is_transient);
        let text = if is_transient && !is_halted {
            localize!(
                lang,
                ProblemText::StillDown,
                time = format_duration(trial.now().since(since), lang)
            )
        } else {
            let until_back = until_back.filter(|_| workload.class != WorkloadClass::Bare);
            localize!(lang, until_back.unwrap_or(ProblemText::StaysDown))
        };
        Some(workload_row(trial, workload, WorkloadImpact::Down, with_reason(text)))
    } else if record.first_down.is_some() {
        let mut text =
            localize!(lang, ProblemText::DownFor, time = format_duration(record.down_for, lang));
        if is_short {
            text = format!("{text}; {}", with_reason(count));
        }
        Some(WorkloadResult {
            down_for: Some(record.down_for),
            ..workload_row(trial, workload, WorkloadImpact::Interrupted, text)
        })
    } else {
        is_short
            .then(|| workload_row(trial, workload, WorkloadImpact::Degraded, with_reason(count)))
    }
}

/// If the workload has unschedulable pods, extends `condition` to require no new Pending pods. Only a node
/// autoscaler could change that result.
pub(super) fn with_pending_pods_check(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    condition: String,
) -> String {
    let pods = shortage::active_pods(workload, trial.committed_state());
    let is_new = |pod: &Pod| !trial.watch.initially_unready.contains(&pod.metadata.uid);
    let is_affected =
        pods.iter().any(|pod| is_new(pod) && shortage::unschedulable_message(pod).is_some());
    let is_pinned = |pod: &Pod| {
        is_new(pod) && shortage::is_pinned_to_existing_node(pod, trial.committed_state())
    };
    let is_affected = is_affected && !pods.iter().any(|pod| is_pinned(pod));
    let is_met = |parsed: Predicate| holds(&parsed, trial.observation());
    if !is_affected || parse_predicate(&condition, Lang::En).is_ok_and(is_met) {
        return condition;
    }
    let before = workload.pods.iter().filter(|pod| pod.status.phase == PodPhase::Pending).count();
    let owner = format_object_ref(workload.owner.0, &workload.owner.1);
    format!("all([{condition}, pods(of: {owner}, phase: Pending, at_most: {before})])")
}

/// Builds an expectation for each evaluated workload that is not excluded. It requires the workload to be as
/// healthy at the end as it was at the start.
pub(super) fn recovery_expectations(
    trial: &AskTrial,
    is_excluded: &dyn Fn(&SurveyedWorkload) -> bool,
    lang: Lang,
) -> Vec<TrialExpectation> {
    let expectation = |workload: &SurveyedWorkload| {
        let condition = with_pending_pods_check(trial, workload, workload.recovered_predicate());
        let note = localize!(lang, AnswerNoteText::Recovers, object = workload.name());
        (
            ExpectationSubject::Workload(workload.owner.clone()),
            trial.format_expectation("settles", &condition, &note),
        )
    };
    trial
        .survey
        .evaluated_workloads()
        .filter(|workload| must_recover(trial, workload) && !is_excluded(workload))
        .map(expectation)
        .collect()
}
