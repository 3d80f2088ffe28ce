//! Accounts for the settings in which a run differs from its scenario file: those of `--set`, and of forks.

use std::sync::{Arc, OnceLock};

use crate::dashboard::views::describe_differences;
use crate::narration::verdict::{RunComparison, main_reason};
use crate::runner::{MAX_REPLAYED_EVENTS, Run, RunOptions, VerdictCause, VerdictStatus};
use crate::scenario::{Plan, settings};
use crate::ui_texts::dashboard::views::verdict::VerdictViewText;
use crate::ui_texts::{Key as _, Lang};

use super::App;
use super::open_scenario_state::OpenScenario;

/// The open scenario without the settings of the command line.
#[derive(Debug)]
pub(super) struct UnchangedScenario {
    plan: Arc<Plan>,
    /// Its ended run. It is simulated once, and only if the changed run has ended without passing.
    run: OnceLock<Option<Run>>,
}

impl App {
    /// Supplies the plan that the open scenario has without its `--set` options.
    pub fn set_unchanged_plan(&mut self, plan: Arc<Plan>) {
        if let Some(session) = &mut self.ui.session {
            session.unchanged = Some(UnchangedScenario { plan, run: OnceLock::new() });
        }
    }
}

impl OpenScenario {
    /// The settings of the command line and their effect, if the run passes only without them.
    pub(super) fn compare_with_unchanged(&self, lang: Lang) -> Option<(String, RunComparison)> {
        let (unchanged, run) = (self.unchanged.as_ref()?, self.timeline().run());
        let is_original = self.live.current_number() == 0 && run.actions().is_empty();
        let is_cheap = !run.is_large() && run.steps() <= MAX_REPLAYED_EVENTS;
        if !is_original || !is_cheap || !run.is_over() || self.hides_answers() {
            return None;
        }
        let report = run.report();
        if report.passed() || report.verdict.found_a_bug() {
            return None;
        }
        let base = unchanged.run.get_or_init(|| {
            let options = RunOptions { seed: Some(run.sim().seed()), ..RunOptions::default() };
            let mut base = Run::new(unchanged.plan.clone(), options).ok()?;
            base.skip_inspection();
            base.finish();
            Some(base)
        });
        let base = base.as_ref()?;
        let comparison =
            RunComparison::between(base, run, lang).filter(RunComparison::no_longer_passes)?;
        let mut description = describe_differences([base, run], lang).0;
        let failed =
            report.verdict.reasons.iter().find(|reason| reason.status == VerdictStatus::Failed);
        if failed.is_some_and(|reason| matches!(reason.cause, VerdictCause::Expectation(_)))
            && let Some(reason) = main_reason(run, &report, lang)
        {
            let unmet = VerdictViewText::Unmet.fill(lang, &[("reason", reason)]);
            // A narrow headline drops its last sentence, and the user knows the options that they gave.
            description = format!("{unmet}. {description}");
        }
        Some((description, comparison))
    }

    /// The `--set` values that turn the scenario file into the current branch.
    pub(super) fn changed_settings(&self) -> Vec<String> {
        let first = self.live.first_branch().timeline().run().plan();
        let original = self.unchanged.as_ref().map_or(first, |unchanged| &unchanged.plan);
        let mut assignments = Vec::new();
        for (name, value) in self.timeline().run().plan().cluster.settings.iter() {
            if original.cluster.settings.get(name) != Some(value) {
                // A flag that only one component has needs no prefix.
                let flag = name.split_once('.').map(|(_, flag)| flag);
                let flag = flag.filter(|flag| settings::find(flag).is_ok());
                assignments.push(format!("{}={value}", flag.unwrap_or(name)));
            }
        }
        assignments
    }
}
