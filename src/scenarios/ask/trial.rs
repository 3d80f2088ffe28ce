//! A simulation run that is controlled by an experiment, together with the scenario that reproduces it.

use std::sync::Arc;

use crate::api::{Kind, Str};
use crate::kernel::{SimTime, Span};
use crate::observe::{CommittedState, Observation};
use crate::runner::{Run, UserAction, Variation};
use crate::ui_texts::escaping::quote_ron_string;
use crate::wire::recorded_command::CommandVerb;

use super::script::{ScenarioScript, ScriptAction, ScriptStep, time_literal};
use super::study::{AskError, ClusterDumpStudy};
use super::survey::{WorkloadId, WorkloadSurvey, workload_name};
use super::watch::WorkloadWatch;

/// The interval at which the run is checked and steps are taken.
pub(super) const TICK: Span = Span::secs(1);
/// How long a cluster with no pending work must be idle to be considered stable. This is longer than both the
/// autoscaler's sync period and the scheduler's maximum back-off.
pub(super) const QUIET_PERIOD: Span = Span::secs(20);
/// How long a cluster that still has pending work must be idle to be considered stable. This is longer than
/// the 6 minutes after which a volume is force-detached.
const STALL_TIMEOUT: Span = Span::mins(7);
/// The timeout for a single wait.
pub(super) const MAX_WAIT: Span = Span::hours(2);

/// Identifies what an expectation checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ExpectationSubject {
    /// The expectation checks a workload, a Service or a PodDisruptionBudget.
    Workload(WorkloadId),
    /// The expectation checks a drain that the named object blocks.
    Blocker(String),
    ControlPlane,
    /// The expectation checks a command that the experiment runs.
    Command,
    Requests,
}

impl ExpectationSubject {
    pub(super) fn object_name(&self) -> Option<String> {
        match self {
            ExpectationSubject::Workload(id) => Some(workload_name(id)),
            ExpectationSubject::Blocker(name) => Some(name.clone()),
            ExpectationSubject::ControlPlane
            | ExpectationSubject::Command
            | ExpectationSubject::Requests => None,
        }
    }
}

/// An expectation in scenario syntax, with its subject.
pub(super) type TrialExpectation = (ExpectationSubject, String);

#[derive(Clone, Debug)]
pub(super) struct AskTrial {
    pub(super) run: Run,
    pub(super) script: ScenarioScript,
    pub(super) watch: WorkloadWatch,
    /// The workloads just before the experiment.
    pub(super) survey: Arc<WorkloadSurvey>,
    /// The time of the experiment's first step.
    pub(super) start: SimTime,
    /// The subject of each expectation.
    pub(super) subjects: Vec<ExpectationSubject>,
}

impl AskTrial {
    pub(super) fn now(&self) -> SimTime {
        self.run.now()
    }

    pub(super) fn observation(&self) -> &Observation {
        self.run.seen().expect("a trial is observed")
    }

    pub(super) fn committed_state(&self) -> &CommittedState {
        &self.observation().model
    }

    pub(super) fn elapsed_at(&self, at: SimTime) -> Span {
        at.since(self.start)
    }

    /// Schedules a step for the next tick.
    pub(super) fn schedule_step(
        &mut self,
        study: &ClusterDumpStudy,
        source: String,
        note: String,
    ) -> Result<(), AskError> {
        let action = study.parse_action(&source)?;
        self.run.act_at(self.now() + TICK, action);
        self.record_step(ScriptAction::Plain(source), note);
        Ok(())
    }

    /// Schedules the steps of a remedy for the next tick, and records each step in the script with its note.
    pub(super) fn schedule_changes(&mut self, steps: Vec<(UserAction, String)>) {
        let (at, mut added) = (self.now() + TICK, Vec::new());
        for (step, note) in steps {
            self.record_step(ScriptAction::Plain(step.words.clone()), note);
            added.push((at, step));
        }
        Variation::with_steps(added).schedule_in(&mut self.run);
    }

    /// Applies manifests, one per tick. They are loaded together, because one may define kinds that another
    /// uses.
    pub(super) fn apply_manifests(
        &mut self,
        study: &ClusterDumpStudy,
        actions: Vec<ScriptAction>,
    ) -> Result<(), AskError> {
        let (skip, mut at) = (self.script.steps.len(), self.now());
        for action in actions {
            at += TICK;
            self.script.steps.push(ScriptStep { at, action, note: String::new() });
        }
        for step in study.load_plan(&self.script)?.steps.iter().skip(skip) {
            let (action, objects) = (step.action.value.clone(), step.objects.clone());
            self.run.act_at(step.at, UserAction { words: String::new(), action, objects });
        }
        self.watch.last_change = at;
        self.run_for(at.since(self.now()));
        Ok(())
    }

    fn record_step(&mut self, action: ScriptAction, note: String) {
        let at = self.now() + TICK;
        self.script.steps.push(ScriptStep { at, action, note });
        self.watch.last_change = at;
    }

    /// Simulates the tick in which these nodes are powered off, and records that they are down.
    pub(super) fn mark_nodes_lost(&mut self, nodes: &[Str]) {
        self.run_for(TICK);
        self.watch.dead_nodes.extend(nodes.iter().cloned());
        if let Some(observation) = self.run.seen() {
            self.watch.on_change(self.run.now(), None, &observation.model);
        }
    }

    pub(super) fn run_for(&mut self, span: Span) {
        let AskTrial { run, watch, .. } = self;
        run.run_with_callback(run.now() + span, &mut |now, change, model| {
            watch.on_change(now, change, model)
        });
    }

    /// Runs until `is_done` holds, nothing has happened for `quiet`, or `limit` expires. Returns whether
    /// `is_done` held.
    pub(super) fn run_until_done_or_idle(
        &mut self,
        (quiet, limit): (Span, Span),
        is_done: &mut dyn FnMut(&AskTrial) -> bool,
    ) -> bool {
        let end = self.now() + limit;
        loop {
            self.run_for(TICK);
            if is_done(self) {
                return true;
            }
            let (now, watch) = (self.now(), &self.watch);
            let idle = now.since(watch.last_change.min(now));
            let is_stuck = idle >= STALL_TIMEOUT && now > watch.latest_deadline + QUIET_PERIOD;
            let is_settled = idle >= quiet && (watch.busy.is_empty() || is_stuck);
            if is_settled || now >= end || self.run.sim().livelock().is_some() {
                return false;
            }
        }
    }

    pub(super) fn run_until_settled(&mut self) {
        self.run_until_done_or_idle((QUIET_PERIOD, MAX_WAIT), &mut |_| false);
    }

    /// Advances to the next multiple of 10 s, which is when the experiment starts, and records the state of
    /// the workloads.
    pub(super) fn prepare_experiment(
        &mut self,
        study: &ClusterDumpStudy,
        earlier: Option<&WorkloadSurvey>,
    ) {
        let next = (self.now() + TICK).as_secs().next_multiple_of(10);
        self.start = SimTime::from_secs(next);
        self.run_for(self.start.saturating_sub(TICK).since(self.now()));
        let Some(observation) = self.run.seen() else { return };
        let mut survey = WorkloadSurvey::from_model(
            &observation.model,
            (study.snapshot(), &self.watch.dead_nodes),
            earlier,
        );
        for workload in
            survey.workloads.values_mut().filter(|workload| study.is_ignored(&workload.owner.1))
        {
            workload.is_evaluated = false;
        }
        let pods = survey.workloads.values().flat_map(|workload| &workload.pods);
        let unready = pods.filter(|pod| !pod.is_ready());
        self.watch.initially_unready = unready.map(|pod| pod.metadata.uid).collect();
        self.watch.reset(self.run.now(), &observation.model);
        self.survey = Arc::new(survey);
    }

    /// Formats an expectation that applies from the experiment's first step. `operator` is `always`,
    /// `settles` and so on.
    pub(super) fn format_expectation(&self, operator: &str, condition: &str, note: &str) -> String {
        format!(
            "{operator}(that: {condition}, from: {}, note: {})",
            time_literal(self.start),
            quote_ron_string(note)
        )
    }

    /// Sets the run's expectations. `always` expectations must be set before the first tick.
    pub(super) fn set_expectations(
        &mut self,
        study: &ClusterDumpStudy,
        expectations: Vec<TrialExpectation>,
    ) -> Result<(), AskError> {
        (self.subjects, self.script.expect) = expectations.into_iter().unzip();
        self.run.replace_expectations(study.load_plan(&self.script)?);
        Ok(())
    }

    /// Repeats the run from `initial`, so that `always` expectations that were added later are evaluated over
    /// the whole run.
    pub(super) fn replay_from(
        &mut self,
        study: &ClusterDumpStudy,
        initial: &AskTrial,
    ) -> Result<(), AskError> {
        let mut replay = initial.clone();
        replay.run.replace_expectations(study.load_plan(&self.script)?);
        replay.catch_up(study, &self.script, self.now())?;
        self.run = replay.run;
        Ok(())
    }

    /// Runs until `until`, and performs the additional steps of `script`, which extends this trial's own
    /// script.
    pub(super) fn catch_up(
        &mut self,
        study: &ClusterDumpStudy,
        script: &ScenarioScript,
        until: SimTime,
    ) -> Result<(), AskError> {
        for step in script.steps.iter().skip(self.script.steps.len()) {
            let ScriptAction::Plain(source) = &step.action else { continue };
            self.run_for(step.at.saturating_sub(TICK).since(self.now()));
            self.schedule_step(study, source.clone(), step.note.clone())?;
        }
        self.run_for(until.since(self.now()));
        Ok(())
    }

    /// The number of commands that have finished.
    pub(super) fn result_count(&self) -> usize {
        self.observation().answers.len()
    }

    /// The result of the drain of `node`, ignoring the first `skip` results.
    pub(super) fn drain_result(&self, skip: usize, node: &str) -> Option<&Result<Str, Str>> {
        let mut results = self.observation().answers.from(skip);
        let (_, result) = results.find(|(command, _)| {
            command.verb == CommandVerb::Drain && command.names(Kind::Node, node)
        })?;
        Some(result)
    }

    /// The results of the commands with this verb, ignoring the first `skip` results.
    pub(super) fn command_results(
        &self,
        skip: usize,
        verb: CommandVerb,
    ) -> impl Iterator<Item = &Result<Str, Str>> {
        let results = self.observation().answers.from(skip);
        results.filter(move |(command, _)| command.verb == verb).map(|(_, result)| result)
    }
}
