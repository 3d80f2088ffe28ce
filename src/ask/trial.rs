//! A run that an experiment steers, with the scenario that says the same.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::lab::{Run, UserAction};
use crate::observe::{Model, Observation};

use super::script::{Script, Step, Words, quoted, time};
use super::study::{Refusal, Study};
use super::survey::{Owner, Survey};
use super::watch::Watch;

/// The run is looked at, and steps are taken, at whole seconds.
pub(super) const TICK: Span = Span::secs(1);
/// With nothing under way, a cluster has settled after so long: more than one round of an autoscaler, and
/// more than the scheduler's longest back-off.
pub(super) const QUIET: Span = Span::secs(20);
/// With something under way, it has after so long: more than the 6 minutes until a volume is detached by
/// force.
const SILENCE: Span = Span::mins(7);
/// The longest wait for one thing.
pub(super) const PATIENCE: Span = Span::hours(2);

/// What an expectation is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    Workload(Owner),
    ControlPlane,
    /// A command of the experiment.
    Command,
    Requests,
}

/// An expectation in a scenario's words.
pub(super) type Claim = (Subject, String);

#[derive(Clone, Debug)]
pub(super) struct Trial {
    pub(super) run: Run,
    pub(super) script: Script,
    pub(super) watch: Watch,
    /// The workloads just before the experiment.
    pub(super) survey: Arc<Survey>,
    /// When the experiment takes its first step.
    pub(super) begins: SimTime,
    /// What each expectation is about.
    pub(super) subjects: Vec<Subject>,
}

impl Trial {
    pub(super) fn now(&self) -> SimTime {
        self.run.now()
    }

    pub(super) fn seen(&self) -> &Observation {
        self.run.seen().expect("a trial is observed")
    }

    pub(super) fn model(&self) -> &Model {
        &self.seen().model
    }

    /// How long the experiment has lasted at `at`.
    pub(super) fn since_begin(&self, at: SimTime) -> Span {
        at.since(self.begins)
    }

    /// Takes a step at the next tick.
    pub(super) fn act(
        &mut self,
        study: &Study,
        words: String,
        note: String,
    ) -> Result<(), Refusal> {
        let action = study.action(&words)?;
        self.run.act_at(self.now() + TICK, action);
        self.write_down(Words::Plain(words), note);
        Ok(())
    }

    /// Takes steps that bring manifests, one a tick. They are read together, since one may define the
    /// kinds of another.
    pub(super) fn apply(&mut self, study: &Study, all: Vec<Words>) -> Result<(), Refusal> {
        let (known, mut at) = (self.script.steps.len(), self.now());
        for action in all {
            at += TICK;
            self.script.steps.push(Step { at, action, note: String::new() });
        }
        for step in study.plan(&self.script)?.steps.iter().skip(known) {
            let (action, objects) = (step.action.value.clone(), step.objects.clone());
            self.run.act_at(step.at, UserAction { words: String::new(), action, objects });
        }
        self.watch.changed = at;
        self.wait(at.since(self.now()));
        Ok(())
    }

    fn write_down(&mut self, action: Words, note: String) {
        let at = self.now() + TICK;
        self.script.steps.push(Step { at, action, note });
        self.watch.changed = at;
    }

    /// Plays one tick, in which these nodes are switched off.
    pub(super) fn lose(&mut self, nodes: &[Str]) {
        self.wait(TICK);
        self.watch.dead.extend(nodes.iter().cloned());
        if let Some(seen) = self.run.seen() {
            self.watch.see(self.run.now(), None, &seen.model);
        }
    }

    pub(super) fn wait(&mut self, span: Span) {
        let Trial { run, watch, .. } = self;
        run.play_watching(run.now() + span, &mut |now, change, model| {
            watch.see(now, change, model)
        });
    }

    /// Plays until `is_done`, which it returns; or until nothing has happened for `quiet`, or `limit`
    /// is over.
    pub(super) fn settle(
        &mut self,
        (quiet, limit): (Span, Span),
        is_done: &mut dyn FnMut(&Trial) -> bool,
    ) -> bool {
        let end = self.now() + limit;
        loop {
            self.wait(TICK);
            if is_done(self) {
                return true;
            }
            let (now, watch) = (self.now(), &self.watch);
            let still = now.since(watch.changed.min(now));
            let is_stuck = still >= SILENCE && now > watch.last_due + QUIET;
            let is_calm = still >= quiet && (watch.busy.is_empty() || is_stuck);
            if is_calm || now >= end || self.run.sim().standstill().is_some() {
                return false;
            }
        }
    }

    /// Plays until the cluster has settled.
    pub(super) fn come_to_rest(&mut self) {
        self.settle((QUIET, PATIENCE), &mut |_| false);
    }

    /// Waits for a round time, and takes stock for an experiment that begins then.
    pub(super) fn get_ready(&mut self, study: &Study, earlier: Option<&Survey>) {
        let next = (self.now() + TICK).as_secs().next_multiple_of(10);
        self.begins = SimTime::from_secs(next);
        self.wait(self.begins.saturating_sub(TICK).since(self.now()));
        let Some(seen) = self.run.seen() else { return };
        let mut survey = Survey::of(&seen.model, (study.snapshot(), &self.watch.dead), earlier);
        for own in survey.workloads.values_mut().filter(|own| study.ignores(&own.owner.1)) {
            own.is_judged = false;
        }
        let pods = survey.workloads.values().flat_map(|own| &own.pods);
        let unready = pods.filter(|pod| !pod.is_ready());
        self.watch.hopeless = unready.map(|pod| pod.metadata.uid).collect();
        self.watch.restart(self.run.now(), &seen.model);
        self.survey = Arc::new(survey);
    }

    /// An expectation from the experiment's first step on; `word` is `always`, `settles` and so on.
    pub(super) fn expects(&self, word: &str, that: &str, note: &str) -> String {
        format!("{word}(that: {that}, from: {}, note: {})", time(self.begins), quoted(note))
    }

    /// Gives the run its expectations. Those about all times must come before the first tick.
    pub(super) fn judge_by(&mut self, study: &Study, claims: Vec<Claim>) -> Result<(), Refusal> {
        (self.subjects, self.script.expect) = claims.into_iter().unzip();
        self.run.judge_by(study.plan(&self.script)?);
        Ok(())
    }

    /// How many commands have been answered.
    pub(super) fn answered(&self) -> usize {
        self.seen().answers.len()
    }

    /// The answers to commands that begin so, after the first `skip` answers.
    pub(super) fn answers<'t>(
        &'t self,
        skip: usize,
        command: &'t str,
    ) -> impl Iterator<Item = &'t Result<Str, Str>> {
        let all = self.seen().answers.from(skip);
        all.filter(move |(own, _)| own.starts_with(command)).map(|(_, answer)| answer)
    }
}
