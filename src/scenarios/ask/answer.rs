//! Runs an experiment with all its seeds, and searches for a small change that makes it pass.

use crate::runner::{VerdictStatus, each};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::{AnswerNoteText, RemedyText};

pub use super::assumptions::AnswerAssumption;
use super::assumptions::mark_irrelevant_assumptions;
use super::outcome::{ExperimentOutcome, OutcomeMetric};
use super::remedy::search::search_remedy;
use super::remedy::{ProposedRemedy, SuggestedChange};
use super::script::ScenarioScript;
use super::study::{AskError, AskProgress, ClusterDumpStudy};
use super::survey::SurveyedWorkload;
use super::trial::{AskTrial, MAX_WAIT, QUIET_PERIOD};
use super::{format_duration, localize};

/// An operation on the cluster whose outcome answers a question.
pub(super) trait Experiment: Sync {
    /// The question as a sentence.
    fn title(&self, lang: Lang) -> String;

    /// The arguments after `prova ask DUMP` that run only this experiment.
    fn args(&self) -> Vec<String>;

    /// Adds the setup that the experiment needs at the start of the run.
    fn set_up(&self, _script: &mut ScenarioScript) {}

    /// Runs the experiment on a simulation that has reached a steady state, and evaluates the result.
    fn run(&self, study: &ClusterDumpStudy, trial: AskTrial)
    -> Result<ExperimentOutcome, AskError>;

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption>;
}

/// The result of searching for a change that makes a failed experiment pass.
#[derive(Clone, Debug)]
pub enum RemedyResult {
    /// The experiment did not fail.
    NotNeeded,
    /// The search for a fix was skipped. When there are many results, it is run only for the worst ones.
    NotTried,
    NoneFound {
        trials: usize,
    },
    /// The changes fix the `cured` objects and harm no other object, but the experiment still does not pass.
    Partial {
        changes: Vec<SuggestedChange>,
        trials: usize,
        cured: Vec<String>,
    },
    Confirmed {
        changes: Vec<SuggestedChange>,
        trials: usize,
        /// The outcome with the changes applied.
        outcome: Box<ExperimentOutcome>,
        /// A summary of the outcome if the fix adds one fewer node.
        with_fewer_nodes: Option<String>,
    },
}

#[derive(Clone, Debug)]
pub struct QuestionAnswer {
    /// The arguments after `prova ask DUMP`. The first is the question's name.
    pub args: Vec<String>,
    pub title: String,
    /// The worst outcome among the runs with different random seeds.
    pub outcome: ExperimentOutcome,
    pub seeds: u64,
    pub failing_seeds: Vec<u64>,
    /// The minimum and maximum of the outcome's measure across seeds.
    pub range: Option<(u64, u64)>,
    pub remedy: RemedyResult,
    /// Advice for problems that no command can fix safely. The advice is not verified by simulation.
    pub advice: Vec<String>,
    /// Whether Prova chose this question itself, rather than the user asking for it.
    pub is_guess: bool,
    pub assumptions: Vec<AnswerAssumption>,
    /// Whether to print a single line, because this is one of many answers.
    pub is_brief: bool,
}

impl QuestionAnswer {
    /// Describes how the outcome varies between seeds, if it does.
    pub fn describe_seed_variation(&self, lang: Lang) -> Option<String> {
        let (failing, seeds) = (self.failing_seeds.len(), self.seeds);
        let mut parts = Vec::new();
        if failing > 0 && (failing as u64) < seeds {
            parts.push(localize!(lang, AnswerNoteText::SomeSeeds, count = failing, seeds = seeds));
        }
        let range = self.range.filter(|(min, max)| min < max);
        if let Some(((min, max), (measure, _))) = range.zip(self.outcome.measure) {
            let time = |secs| format_duration(crate::kernel::Span::secs(secs), lang);
            let (text, min, max) = match measure {
                OutcomeMetric::OutageSeconds => (AnswerNoteText::OutageRange, time(min), time(max)),
                OutcomeMetric::DurationSeconds => {
                    (AnswerNoteText::DurationRange, time(min), time(max))
                }
                OutcomeMetric::RequestsLost => {
                    (AnswerNoteText::LostRange, min.to_string(), max.to_string())
                }
                OutcomeMetric::NodesRemoved => {
                    (AnswerNoteText::NodesRange, min.to_string(), max.to_string())
                }
            };
            parts.push(localize!(lang, text, least = min, most = max, seeds = seeds));
        }
        (!parts.is_empty()).then(|| parts.join(" "))
    }
}

pub(super) fn run_experiment(
    study: &ClusterDumpStudy,
    experiment: &dyn Experiment,
    changes: &[ProposedRemedy],
    seed: u64,
) -> Result<ExperimentOutcome, AskError> {
    let lang = study.lang;
    let mut script = ScenarioScript { seed, title: experiment.title(lang), ..study.base.clone() };
    experiment.set_up(&mut script);
    changes.iter().for_each(|change| change.add_nodes_to_script(&mut script));
    let texts: Vec<String> = changes.iter().map(|change| change.describe(lang)).collect();
    let mut trial = study.fork_trial(script)?;
    let steps = changes.iter().zip(&texts);
    let steps: Vec<_> =
        steps.filter_map(|(change, note)| Some((change.to_step()?, note.clone()))).collect();
    let mut harmed = Vec::new();
    if !steps.is_empty() {
        trial.schedule_changes(steps);
        trial.run_until_done_or_idle((QUIET_PERIOD, MAX_WAIT), &mut |_| false);
        let went_down = |workload: &&SurveyedWorkload| {
            trial.watch.history(&workload.owner).is_some_and(|record| record.first_down.is_some())
        };
        harmed.extend(
            trial.survey.evaluated_workloads().filter(went_down).map(SurveyedWorkload::name),
        );
        let earlier = trial.survey.clone();
        trial.prepare_experiment(study, Some(&earlier));
    }
    let mut outcome = experiment.run(study, trial)?;
    outcome.harmed_by_changes = harmed;
    let changes_note =
        (!texts.is_empty()).then(|| localize!(lang, RemedyText::With, changes = texts.join("; ")));
    let notes: Vec<String> = changes_note.into_iter().chain([outcome.summary.clone()]).collect();
    outcome.script.notes = notes.join(" ");
    (study.progress)(AskProgress::RunFinished);
    Ok(outcome)
}

pub(super) fn worst_outcome(outcomes: Vec<ExperimentOutcome>) -> Option<ExperimentOutcome> {
    // On a tie, the first seed wins.
    outcomes.into_iter().rev().max_by_key(|outcome| (outcome.found_a_bug, outcome.severity()))
}

/// Runs experiments in parallel, without searching for remedies.
pub(super) fn run_experiments<E: Experiment>(
    study: &ClusterDumpStudy,
    experiments: &[E],
    seeds: u64,
) -> Result<Vec<QuestionAnswer>, AskError> {
    let runs: Vec<(&E, u64)> = experiments
        .iter()
        .flat_map(|experiment| (1..=seeds).map(move |seed| (experiment, seed)))
        .collect();
    (study.progress)(AskProgress::Planned(runs.len() as u64));
    let results = each(runs, |(experiment, seed)| run_experiment(study, experiment, &[], seed));
    let mut results = results.into_iter().collect::<Result<Vec<_>, _>>()?.into_iter();
    let answer = |experiment: &E| {
        let outcomes: Vec<ExperimentOutcome> = (0..seeds).filter_map(|_| results.next()).collect();
        let failing = outcomes.iter().filter(|outcome| outcome.status != VerdictStatus::Passed);
        let failing_seeds = failing.map(|outcome| outcome.script.seed).collect();
        let measures: Vec<(OutcomeMetric, u64)> =
            outcomes.iter().filter_map(|outcome| outcome.measure).collect();
        let outcome = worst_outcome(outcomes)?;
        let is_same_measure = |measure: &&(OutcomeMetric, u64)| {
            outcome.measure.is_some_and(|worst| worst.0 == measure.0)
        };
        let values = || measures.iter().filter(is_same_measure).map(|(_, value)| *value);
        let range = values().min().zip(values().max());
        let mut assumptions = experiment.assumptions(study);
        assumptions.extend(study.assumptions());
        assumptions.push(AnswerAssumption::for_seed_count(seeds, seeds, study.lang));
        assumptions.extend(outcome.assumptions.iter().cloned().map(AnswerAssumption::without_flag));
        let remedy = if outcome.status == VerdictStatus::Failed {
            RemedyResult::NotTried
        } else {
            RemedyResult::NotNeeded
        };
        let (args, title) = (experiment.args(), experiment.title(study.lang));
        let mut answer = QuestionAnswer {
            args,
            title,
            outcome,
            seeds,
            failing_seeds,
            range,
            remedy,
            assumptions,
            advice: Vec::new(),
            is_guess: false,
            is_brief: false,
        };
        mark_irrelevant_assumptions(&mut answer, &study.options);
        Some(answer)
    };
    Ok(experiments.iter().filter_map(answer).collect())
}

/// Searches in parallel for changes that would fix the failed experiments.
pub(super) fn find_remedies<E: Experiment>(
    study: &ClusterDumpStudy,
    experiments: Vec<(&E, &mut QuestionAnswer)>,
) -> Result<(), AskError> {
    let search = |(experiment, answer): (&E, &mut QuestionAnswer)| -> Result<(), AskError> {
        if answer.outcome.status == VerdictStatus::Failed {
            search_remedy(study, experiment, answer)?;
        }
        Ok(())
    };
    each(experiments, search).into_iter().collect()
}

/// Runs the experiments and searches for remedies.
pub(super) fn answer_experiments<E: Experiment>(
    study: &ClusterDumpStudy,
    experiments: &[E],
    seeds: u64,
) -> Result<Vec<QuestionAnswer>, AskError> {
    let mut answers = run_experiments(study, experiments, seeds)?;
    find_remedies(study, experiments.iter().zip(&mut answers).collect())?;
    Ok(answers)
}
