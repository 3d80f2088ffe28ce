//! Simulates a permanent node power failure, for `lose-node` and `lose-zone`.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, Pod, Resource as _, Str};
use crate::ask::answer::{AnswerAssumption, Experiment};
use crate::ask::criteria::pod_groups::{PodGroup, find_pod_groups};
use crate::ask::criteria::{FailOn, jobs};
use crate::ask::outcome::{
    ExperimentOutcome, OutcomeMetric, WorkloadImpact, describe_objects, with_pending_pods_check,
};
use crate::ask::remedy::safety::{advise, propose_redundancy};
use crate::ask::remedy::{ProposedRemedy, RemedyPlanner, propose_scaling};
use crate::ask::script::{ScenarioScript, format_object_ref, time_literal};
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{
    SurveyedWorkload, WorkloadId, is_control_plane, is_ready, nodes, workload_name,
};
use crate::ask::trial::{AskTrial, ExpectationSubject, QUIET_PERIOD, TICK, TrialExpectation};
use crate::ask::{format_duration, format_names, localize, shortage};
use crate::kernel::{OrderedSet, Span, StableSort as _};
use crate::runner::{VerdictStatus, control_plane_outage};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::{AdviceText, FindingText};
use crate::ui_texts::ask::{
    AnswerNoteText, AnswerSummaryText, AskQuestionText, AssumptionText, ProblemText,
};
use crate::ui_texts::escaping::quote_ron_string;

/// The maximum time to observe the cluster. It is extended by 10 s per node, because the node controller
/// taints one node every 10 s.
const OBSERVATION_TIMEOUT: Span = Span::mins(30);
/// The time after which a control plane failover is considered failed.
const FAILOVER_TIMEOUT: Span = Span::mins(2);

pub(super) struct NodeLoss {
    pub(super) nodes: Vec<Arc<Node>>,
    /// The zone, if a whole zone is lost.
    pub(super) zone: Option<Str>,
    /// Other nodes whose loss would have the same effect.
    pub(super) equivalents: Vec<Str>,
}

/// Whether every serving pod of a workload is on a lost node.
pub(super) fn are_all_serving_pods_lost(
    workload: &SurveyedWorkload,
    is_lost: impl Fn(&Str) -> bool,
) -> bool {
    !workload.serving.is_empty() && workload.serving.iter().all(|pod| is_lost(&pod.spec.node_name))
}

/// Builds a predicate that checks whether a workload has a ready pod on a surviving node that does not
/// currently run any of its pods.
fn ready_on_other_node_predicate(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    lost: &OrderedSet<Str>,
) -> String {
    let ready: Vec<&Str> =
        workload.pods.iter().filter(|pod| pod.is_ready()).map(|pod| &pod.spec.node_name).collect();
    let is_candidate = |node: &&Str| {
        !(lost.contains(*node) || trial.watch.dead_nodes.contains(*node) || ready.contains(node))
    };
    let owner = format_object_ref(workload.owner.0, &workload.owner.1);
    let is_on = |node: &Str| {
        format!("pods(of: {owner}, ready: true, on: {}, at_least: 1)", quote_ron_string(node))
    };
    let names = nodes(trial.committed_state()).map(|node| &node.metadata.name);
    let predicates: Vec<String> = names.filter(is_candidate).map(is_on).collect();
    if predicates.is_empty() {
        return workload.min_ready_predicate(ready.len() + 1);
    }
    format!("any([{}])", predicates.join(", "))
}

impl NodeLoss {
    fn node_names(&self) -> Vec<Str> {
        self.nodes.iter().map(|node| node.metadata.name.clone()).collect()
    }

    fn target_name(&self) -> Str {
        self.zone.clone().or_else(|| self.node_names().into_iter().next()).unwrap_or_default()
    }

    /// Builds the expectations for the node loss. A pod on a failed node counts as ready until the failure is
    /// detected. Therefore the `strict` workload, and workloads whose pods are never replaced, must already
    /// have a pod on another node.
    fn build_expectations(
        &self,
        study: &ClusterDumpStudy,
        trial: &AskTrial,
        lost: &OrderedSet<Str>,
        strict: Option<&WorkloadId>,
        groups: &[PodGroup],
    ) -> Vec<TrialExpectation> {
        let lang = study.lang;
        let keeps_serving = |workload: &SurveyedWorkload| {
            if study.tolerates_outage(workload, trial) {
                let note = localize!(lang, FindingText::ServesAgain, object = workload.name());
                let condition =
                    with_pending_pods_check(trial, workload, workload.any_ready_predicate());
                return trial.format_expectation("settles", &condition, &note);
            }
            let condition = if strict == Some(&workload.owner) {
                ready_on_other_node_predicate(trial, workload, lost)
            } else if !workload.has_workload_object()
                && are_all_serving_pods_lost(workload, |node| lost.contains(node))
            {
                let is_on_node = |owner, pod: &Pod| {
                    format!(
                        "pods(of: {owner}, on: {}, at_least: 1)",
                        quote_ron_string(&pod.spec.node_name)
                    )
                };
                format!("not({})", workload.combine_pod_predicates("all", is_on_node))
            } else {
                let note = localize!(lang, AnswerNoteText::KeepsServing, object = workload.name());
                return trial.format_expectation("always", &workload.any_ready_predicate(), &note);
            };
            let note = quote_ron_string(&localize!(
                lang,
                AnswerNoteText::ServesElsewhere,
                object = workload.name(),
                place = self.target_name()
            ));
            let (from, until) = (time_literal(trial.start), time_literal(trial.start + TICK));
            format!("always(that: {condition}, from: {from}, until: {until}, note: {note})")
        };
        let workloads = trial.survey.evaluated_workloads();
        let mut expectations: Vec<TrialExpectation> = workloads
            .map(|workload| {
                (ExpectationSubject::Workload(workload.owner.clone()), keeps_serving(workload))
            })
            .chain(groups.iter().map(|group| group.build_expectation(study, trial, lost)))
            .collect();
        let mut expect = |operator, condition: &str, note| {
            expectations.push((
                ExpectationSubject::ControlPlane,
                trial.format_expectation(operator, condition, &localize!(lang, note)),
            ));
        };
        if let Some(node) = self.monitored_node() {
            let node = format_object_ref(Kind::Node, &node);
            expect(
                "eventually",
                &format!("condition(of: {node}, kind: \"Ready\", is: Unknown)"),
                AnswerNoteText::Noticed,
            );
        }
        if self.nodes.iter().any(|node| is_control_plane(node)) {
            let leaders = "all([leader(etcd), leader(scheduler), leader(controller_manager)])";
            expect("settles", leaders, AnswerNoteText::ControlPlaneWorks);
        }
        expectations
    }

    /// The node whose status shows that the loss was detected.
    fn monitored_node(&self) -> Option<ObjectKey> {
        let node = self.nodes.iter().find(|node| is_ready(node)).or(self.nodes.first());
        node.map(|node| node.metadata.key())
    }

    /// Runs until the loss is detected and returns the elapsed time.
    fn wait_for_detection(&self, trial: &mut AskTrial) -> Option<Span> {
        let key = self.monitored_node()?;
        let is_detected = |trial: &AskTrial| {
            let node = trial.committed_state().get(Kind::Node, &key).and_then(Node::of);
            let ready = node.and_then(|node| node.status.conditions.get("Ready"));
            ready.is_some_and(|condition| condition.status == crate::api::ConditionStatus::Unknown)
        };
        trial.run_until_done_or_idle((OBSERVATION_TIMEOUT, OBSERVATION_TIMEOUT), &mut |trial| {
            is_detected(trial)
                || trial.elapsed_at(trial.now()) > FAILOVER_TIMEOUT
                    && control_plane_outage(&trial.run).is_some()
        });
        trial.watch.last_change = trial.now();
        is_detected(trial).then(|| trial.elapsed_at(trial.now()))
    }

    fn schedule_crashes(
        &self,
        study: &ClusterDumpStudy,
        trial: &mut AskTrial,
    ) -> Result<(), AskError> {
        // The `zone` target excludes control plane nodes.
        let has_workers = self.nodes.iter().any(|node| !is_control_plane(node));
        let zone = self
            .zone
            .iter()
            .filter(|_| has_workers)
            .map(|zone| format!("zone({})", quote_ron_string(zone)));
        let single = self.nodes.iter().filter(|node| self.zone.is_none() || is_control_plane(node));
        let single = single.filter(|node| is_ready(node));
        for target in zone
            .chain(single.map(|node| format!("node({})", quote_ron_string(&node.metadata.name))))
        {
            trial.schedule_step(study, format!("crash({target})"), String::new())?;
        }
        Ok(())
    }

    /// Powers the nodes off and runs until the cluster has settled.
    fn crash_nodes(
        &self,
        study: &ClusterDumpStudy,
        mut trial: AskTrial,
        strict: Option<&WorkloadId>,
    ) -> Result<ExperimentOutcome, AskError> {
        let (lang, names) = (study.lang, self.node_names());
        let lost: OrderedSet<Str> = names.iter().cloned().collect();
        let initial = study.options.fail_on.map(|_| trial.clone());
        self.schedule_crashes(study, &mut trial)?;
        let groups = find_pod_groups(study, &trial);
        let build =
            |trial: &AskTrial| self.build_expectations(study, trial, &lost, strict, &groups);
        trial.set_expectations(study, build(&trial))?;
        trial.mark_nodes_lost(&names);
        let detected = self.wait_for_detection(&mut trial);
        if detected.is_some() {
            let limit = OBSERVATION_TIMEOUT + Span::secs(10).saturating_mul(names.len() as u64);
            trial.run_until_done_or_idle((QUIET_PERIOD, limit), &mut |_| false);
        }
        if let Some(initial) = initial {
            // Rebuild the expectations, because only the finished run shows which Jobs fail and which pods
            // could be scheduled if a node autoscaler added nodes.
            let jobs = jobs::build_expectations(study, &trial, &names);
            trial.set_expectations(study, [build(&trial), jobs].concat())?;
            if study.options.fail_on == Some(FailOn::Outage) {
                trial.replay_from(study, &initial)?;
            }
        }
        let mut outcome = ExperimentOutcome::from_trial(&trial, lang);
        let until_back = if self.zone.is_some() {
            ProblemText::UntilZoneIsBack
        } else {
            ProblemText::UntilNodeIsBack
        };
        outcome.add_affected_workloads(&trial, Some(until_back), lang);
        self.explain_failure(&trial, &lost, &groups, &mut outcome, lang);
        let mut serving = trial.survey.evaluated_workloads().flat_map(|workload| &workload.serving);
        if let Some(span) =
            detected.filter(|_| serving.any(|pod| lost.contains(&pod.spec.node_name)))
        {
            outcome.notes.push(localize!(
                lang,
                AnswerNoteText::UntilNoticed,
                time = format_duration(span, lang)
            ));
        }
        jobs::record_jobs(study, &trial, &names, &mut outcome);
        let longest = outcome.rows.iter().filter_map(|row| row.down_for).max();
        outcome.measure =
            longest.map(|span| (OutcomeMetric::OutageSeconds, span.as_millis().div_ceil(1_000)));
        outcome.summary = format_summary(&outcome, lang);
        Ok(outcome)
    }

    /// The node label across whose values pods must be spread to survive this loss.
    fn topology_key(&self) -> &'static str {
        const ZONE: &str = "topology.kubernetes.io/zone";
        match self.zone {
            None => "kubernetes.io/hostname",
            Some(_) if self.nodes.iter().any(|node| node.metadata.labels.get(ZONE).is_some()) => {
                ZONE
            }
            Some(_) => "failure-domain.beta.kubernetes.io/zone",
        }
    }

    /// Finds the first failure and possible remedies.
    fn explain_failure(
        &self,
        trial: &AskTrial,
        lost: &OrderedSet<Str>,
        groups: &[PodGroup],
        outcome: &mut ExperimentOutcome,
        lang: Lang,
    ) {
        let mut planner = RemedyPlanner::default();
        planner.lost_zone.clone_from(&self.zone);
        if outcome.stops_control_plane() {
            let all = nodes(trial.committed_state()).filter(|node| is_control_plane(node)).count();
            let count = self.nodes.iter().filter(|node| is_control_plane(node)).count();
            let cause = localize!(lang, ProblemText::ControlPlaneLost, count = count, all = all);
            let object = localize!(lang, ProblemText::ControlPlane);
            outcome.record_failure(
                trial,
                trial.start,
                object,
                localize!(lang, ProblemText::Stops),
                cause,
            );
            outcome.notes.push(localize!(lang, AnswerNoteText::NothingMoves));
            planner.add_changes([advise(AdviceText::ControlPlane, self.target_name().to_string())]);
        }
        self.explain_outages(trial, lost, &mut *outcome, &mut planner, lang);
        for group in groups.iter().filter(|group| group.record_impact(trial, outcome, lang)) {
            planner.add_changes(self.propose_for_group(trial, (lost, group), lang));
        }
        outcome.is_total_loss = nodes(trial.committed_state())
            .all(|node| trial.watch.dead_nodes.contains(&node.metadata.name));
        outcome.remedies = if outcome.is_total_loss {
            vec![advise(AdviceText::NodesElsewhere, self.target_name().to_string())]
        } else {
            planner.into_changes(trial)
        };
    }

    fn propose_for_group(
        &self,
        trial: &AskTrial,
        (lost, group): (&OrderedSet<Str>, &PodGroup),
        lang: Lang,
    ) -> Vec<ProposedRemedy> {
        let Some(workload) = group.workload.as_ref().and_then(|id| trial.survey.workloads.get(id))
        else {
            let text =
                if group.is_service() { AdviceText::FailOver } else { AdviceText::SpreadMembers };
            return vec![advise(text, workload_name(&group.id))];
        };
        let mut planner = RemedyPlanner::default();
        planner.lost_zone.clone_from(&self.zone);
        let survivors = group.count_survivors(|node| lost.contains(node));
        let missing = group.minimum.saturating_sub(survivors);
        let shortage = shortage::diagnose_shortage(trial, workload, lang)
            .filter(|shortage| !shortage.unschedulable.is_empty());
        let mut rules =
            group.pods.iter().take(1).flat_map(|pod| shortage::hard_spread_constraints(&pod.spec));
        let is_spread = rules.any(|(_, key)| key == self.topology_key());
        if let Some(shortage) = shortage {
            planner.add_shortage(trial, (&workload.owner, &shortage), missing);
        } else if !is_spread && 2 * survivors < group.pods.len() {
            planner.add_changes(propose_redundancy(
                workload,
                Some(self.topology_key()),
                trial.committed_state(),
            ));
        } else if workload.owner.0 == Kind::StatefulSet {
            planner.add_changes([advise(AdviceText::SpreadMembers, workload_name(&group.id))]);
        } else {
            planner.add_changes(propose_scaling(
                workload,
                workload.desired + missing,
                trial.committed_state(),
            ));
        }
        planner.into_changes(trial)
    }

    fn explain_outages(
        &self,
        trial: &AskTrial,
        lost: &OrderedSet<Str>,
        outcome: &mut ExperimentOutcome,
        planner: &mut RemedyPlanner,
        lang: Lang,
    ) {
        let fails = |workload: &&SurveyedWorkload| {
            outcome.status_of(&workload.name()) != VerdictStatus::Passed
        };
        let mut failed: Vec<&SurveyedWorkload> =
            trial.survey.evaluated_workloads().filter(fails).collect();
        failed.stable_sort_by_key(|workload| outcome.add_ons.contains(&workload.name()));
        // If several workloads fail at the same time, prefer to report one that does not recover.
        let (down, recovered): (Vec<_>, Vec<_>) = failed
            .into_iter()
            .partition(|workload| trial.watch.serving_count(&workload.owner) == 0);
        for workload in down.into_iter().chain(recovered) {
            let record = trial.watch.history(&workload.owner).cloned().unwrap_or_default();
            let shortage = shortage::diagnose_shortage(trial, workload, lang)
                .filter(|_| record.serving.is_empty());
            let cause = if are_all_serving_pods_lost(workload, |node| lost.contains(node)) {
                planner.add_changes(propose_redundancy(
                    workload,
                    Some(self.topology_key()),
                    trial.committed_state(),
                ));
                let nodes: OrderedSet<&Str> =
                    workload.serving.iter().map(|pod| &pod.spec.node_name).collect();
                let nodes = format_names(nodes, lang);
                match workload.serving.len() {
                    1 => localize!(lang, ProblemText::OnlyPod, nodes = nodes),
                    count => localize!(lang, ProblemText::AllPods, count = count, nodes = nodes),
                }
            } else if record.preempted.is_empty() {
                shortage.as_ref().map(|shortage| shortage.text.clone()).unwrap_or_default()
            } else {
                localize!(
                    lang,
                    ProblemText::PreemptedByLost,
                    pods = format_names(&record.preempted, lang)
                )
            };
            shortage
                .iter()
                .for_each(|shortage| planner.add_shortage(trial, (&workload.owner, shortage), 1));
            let at = record.first_down.unwrap_or(trial.start);
            outcome.record_failure(
                trial,
                at,
                workload.name(),
                localize!(lang, ProblemText::NoReadyPod),
                cause,
            );
        }
    }
}

impl Experiment for NodeLoss {
    fn title(&self, lang: Lang) -> String {
        let (name, count) = (self.target_name(), self.equivalents.len());
        match (&self.zone, count) {
            (Some(_), _) => localize!(lang, AskQuestionText::LoseZoneTitle, name = name),
            (None, 0) => localize!(lang, AskQuestionText::LoseNodeTitle, name = name),
            (None, _) => {
                localize!(
                    lang,
                    AskQuestionText::LoseClassTitle,
                    name = name,
                    names = format_names(&self.equivalents, lang)
                )
            }
        }
    }

    fn args(&self) -> Vec<String> {
        let question = if self.zone.is_some() { "lose-zone" } else { "lose-node" };
        vec![question.to_owned(), self.target_name().to_string()]
    }

    fn set_up(&self, script: &mut ScenarioScript) {
        script.setup.autoscaled.retain(|(zone, _)| self.zone.is_none() || *zone != self.zone);
    }

    fn run(
        &self,
        study: &ClusterDumpStudy,
        trial: AskTrial,
    ) -> Result<ExperimentOutcome, AskError> {
        let (names, survey) = (self.node_names(), trial.survey.clone());
        let mut victims = survey
            .evaluated_workloads()
            .filter(|workload| are_all_serving_pods_lost(workload, |node| names.contains(node)));
        let Some(victim) = victims.find(|workload| {
            workload.has_workload_object() && !study.tolerates_outage(workload, &trial)
        }) else {
            return self.crash_nodes(study, trial, None);
        };
        // A replacement pod may become ready before the node failure is detected, or may depend on something
        // that is not simulated. In either case, the workload is down until that pod is ready.
        let outcome = self.crash_nodes(study, trial.clone(), None)?;
        if outcome.status == VerdictStatus::Failed {
            return Ok(outcome);
        }
        self.crash_nodes(study, trial, Some(&victim.owner))
    }

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
        let mut texts = vec![AssumptionText::NodesStayAway];
        texts.extend(
            (!study.nodes().any(|node| is_control_plane(node)))
                .then_some(AssumptionText::ManagedPlane),
        );
        texts
            .into_iter()
            .map(|text| AnswerAssumption::without_flag(localize!(study.lang, text)))
            .collect()
    }
}

fn format_summary(outcome: &ExperimentOutcome, lang: Lang) -> String {
    use AnswerSummaryText as Text;
    let outages = outcome.objects_in_states(&[WorkloadImpact::Down, WorkloadImpact::Interrupted]);
    let (tolerated, down): (Vec<&str>, Vec<&str>) =
        outages.iter().copied().partition(|name| outcome.status_of(name) == VerdictStatus::Passed);
    let (services, down): (Vec<&str>, Vec<&str>) =
        down.into_iter().partition(|name| name.starts_with("service/"));
    let is_serving = outages.is_empty() && outcome.status != VerdictStatus::Failed;
    let sentences = [
        outcome.is_total_loss.then(|| localize!(lang, Text::NoNodeSurvives)),
        outcome.stops_control_plane().then(|| localize!(lang, Text::ControlPlaneStops)),
        is_serving.then(|| localize!(lang, Text::AllServe)),
        describe_objects(&down, Text::GoDown, lang),
        describe_objects(&services, Text::LoseEndpoints, lang),
        outcome.describe_state(WorkloadImpact::BelowMinimum, Text::BelowBudgets, lang),
        describe_objects(&tolerated, Text::ComeBack, lang)
            .filter(|_| outcome.status != VerdictStatus::Failed),
        outcome.describe_state(WorkloadImpact::Failed, Text::JobsFail, lang),
        outcome
            .describe_state(WorkloadImpact::Degraded, Text::StayUnderReplicated, lang)
            .filter(|_| down.is_empty()),
    ];
    sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
}
