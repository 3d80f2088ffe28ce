//! Runs a scenario without its `--set` and `--bug` options, to tell whether they decide its verdict.

use crate::kernel::OrderedMap;
use crate::narration::verdict::RunComparison;
use crate::runner::{Run, RunOptions, RunReport};
use crate::ui_texts::cli::CliMessage;

use crate::cli::bug_option::{bug_names, setting_for_bug};
use crate::cli::output::console::CliScreen;
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::run_playback_loop::advance_run;

/// Returns the changed settings and their effect, if the run does not pass with them.
pub(super) fn compare_with_unchanged(
    prepared: &PreparedPlan,
    run: &Run,
    screen: &mut CliScreen,
) -> Option<(String, RunComparison)> {
    let changes = prepared.changed_settings().cloned();
    // A later assignment of a setting overrides an earlier one.
    let name = |setting: &str| setting.split('=').next().unwrap_or_default().to_owned();
    let changes: OrderedMap<String, String> =
        changes.map(|setting| (name(&setting), setting)).collect();
    let changes: Vec<String> = changes.values().cloned().map(with_bug_name).collect();
    let is_decided = |report: RunReport| report.passed() || report.verdict.found_a_bug();
    if changes.is_empty() || run.is_large() || screen.hides_answers || is_decided(run.report()) {
        return None;
    }
    let plan = prepared.unchanged_plan()?;
    let options = RunOptions { seed: Some(run.sim().seed()), ..RunOptions::default() };
    let mut unchanged = Run::new(plan, options).ok()?;
    unchanged.skip_inspection();
    let progress = ProgressIndicator::start(CliMessage::Running, screen);
    advance_run(&mut unchanged, None, &mut [], &progress);
    Some((changes.join(", "), RunComparison::between(&unchanged, run, screen.lang)?))
}

fn with_bug_name(setting: String) -> String {
    let bug = bug_names().into_iter().find(|name| setting_for_bug(name).as_ref() == Some(&setting));
    let bug = bug.filter(|name| !setting.contains(name));
    setting + &bug.map(|name| format!(" (--bug {name})")).unwrap_or_default()
}
