//! Judges manifests that fit as `prova run` does: by the health of the cluster at the end of a longer run.

use crate::ask::localize;
use crate::ask::manifest_values::redact_values;
use crate::ask::outcome::ExperimentOutcome;
use crate::ask::script::ScenarioScript;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::trial::AskTrial;
use crate::narration::verdict::{
    describe_assumption, describe_cause, ignore_advice, ignored_lines,
};
use crate::runner::{Assumption, VerdictReason, VerdictStatus};
use crate::scenario::default_scenario::default_duration;
use crate::scenario::ignored_objects::IGNORE_SETTING;
use crate::ui_texts::ask::{AnswerSummaryText, ProblemText};

use super::FitExperiment;

impl FitExperiment {
    /// Runs the steps of a passed trial again as a scenario without expectations. If that does not pass, it
    /// becomes the outcome, so that a kept scenario has the verdict of its answer.
    pub(super) fn check_final_health(
        &self,
        study: &ClusterDumpStudy,
        trial: &AskTrial,
        outcome: &mut ExperimentOutcome,
    ) -> Result<(), AskError> {
        let catalog = &trial.run.plan().cluster.catalog;
        let until = trial.start + default_duration(catalog, &mut self.objects.iter());
        // The base steps take the dump's unhealthy nodes down, for which the manifests are not to blame.
        let steps = trial.script.steps.iter().skip(study.base.steps.len()).cloned().collect();
        let mut script = ScenarioScript {
            until: Some(until.max(trial.now())),
            steps,
            expect: Vec::new(),
            ..trial.script.clone()
        };
        if !study.options.ignore.is_empty() {
            script.settings.insert(IGNORE_SETTING.to_owned(), study.options.ignore.join(","));
        }
        let mut run = study.start_run(study.load_plan(&script)?, script.seed)?;
        let (report, lang) = (run.finish(), study.lang);
        // This run tests what the experiment's trial only assumed, so drop those assumptions. The
        // ones that this run cannot test either become notes below.
        let is_tried = |assumption: &&Assumption| {
            matches!(
                assumption,
                Assumption::UnloadedConfigsWork(_) | Assumption::NoFieldIsRemoved(_)
            )
        };
        for assumption in trial.run.report().verdict.assumptions.iter().filter(is_tried) {
            let text = describe_assumption(assumption, lang);
            outcome.assumptions.retain(|other| *other != text);
        }
        let untried = report.verdict.assumptions.iter().filter(|assumption| {
            matches!(
                assumption,
                Assumption::UnloadedConfigsWork(_)
                    | Assumption::NoFieldIsRemoved(_)
                    | Assumption::NamesakesAreUnrelated(_)
                    | Assumption::PodHistoryIsHarmless
            )
        });
        let ignored = ignored_lines(&run, &report, lang);
        let notes = untried
            .map(|assumption| describe_assumption(assumption, lang))
            .chain(ignored.iter().map(|line| redact_values(line, &self.objects)))
            .chain(ignore_advice(&run, &report, lang));
        outcome.notes.extend(notes.map(|note| format!("{note}.")));
        let status = report.verdict.status;
        if status == VerdictStatus::Passed {
            return Ok(());
        }
        let describe = |reason: &VerdictReason| {
            redact_values(&describe_cause(&reason.cause, &run, &report, lang), &self.objects)
        };
        let lines: Vec<String> = report
            .verdict
            .reasons
            .iter()
            .filter(|reason| reason.status == status)
            .map(describe)
            .collect();
        (outcome.status, outcome.script) = (status, script);
        outcome.found_a_bug = report.verdict.found_a_bug();
        if status == VerdictStatus::Failed {
            outcome.summary = localize!(lang, AnswerSummaryText::EndsUnhealthy);
            let text = localize!(lang, ProblemText::LeavesUnhealthy);
            outcome.record_failure(trial, trial.start, self.name.clone(), text, lines.join("; "));
        } else {
            outcome.summary = localize!(lang, AnswerSummaryText::EndsUndecided);
            outcome.caveats.extend(lines);
        }
        Ok(())
    }
}
