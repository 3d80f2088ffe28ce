//! The part of `prova explain` that comes from replays: the line `cause:` and "What would have helped".

use serde_json::{Value, json};

use crate::ask::{Investigation, InvestigationResult, Remedy};
use crate::narration::explanation::{Explanation, Subject};
use crate::runner::Run;
use crate::ui_texts::Lang;

use crate::cli::explanation_text::print_causes;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::reports::run_summary::causes_json;

/// Replays the run to investigate the problems in `explanations`, and corrects their causal chains. Returns
/// `None` if the explanations report no problem, or if answers are hidden from the learner.
pub(super) fn replay(
    run: &Run,
    subject: &Subject,
    explanations: &mut [&mut Explanation],
    lang: Lang,
    screen: &CliScreen,
) -> Option<InvestigationResult> {
    let shown = explanations.iter().map(|explanation| &**explanation).collect::<Vec<_>>();
    let result =
        Investigation::new(run, subject, &shown).filter(|_| !screen.hides_answers)?.finish();
    explanations.iter_mut().for_each(|explanation| result.correct_chain(explanation, run, lang));
    Some(result)
}

pub(super) fn print_cause_lines(
    result: Option<&InvestigationResult>,
    run: &Run,
    screen: &mut CliScreen,
) {
    print_causes(
        &result.map(|result| result.cause_lines(run, screen.lang)).unwrap_or_default(),
        screen,
    );
}

/// Prints the remedies. A command is not wrapped, so that it can be copied.
pub(super) fn print_remedies(result: Option<&InvestigationResult>, screen: &mut CliScreen) {
    let (lang, Some(result)) = (screen.lang, result) else { return };
    let Some(heading) = result.remedies.heading(lang) else { return };
    screen.write_line(&screen.styled(heading, CliTextStyle::Bold));
    for remedy in &result.remedies.remedies {
        screen.write_wrapped("  ", &remedy.text(lang), CliTextStyle::Plain, 4);
        for command in remedy.command_lines(lang) {
            screen.write_line(&format!("    {}", screen.styled(&command, CliTextStyle::Dim)));
        }
    }
    if let Some(remark) = result.remedies.remark(lang) {
        screen.write_wrapped("  ", &remark, CliTextStyle::Plain, 2);
    }
}

fn remedy_json(remedy: &Remedy) -> Value {
    let mut entry = json!({
        "text": remedy.text(Lang::En), "passes": remedy.passes,
        "lost": remedy.lost, "lost_before": remedy.lost_before,
    });
    match remedy.commands() {
        Some((at, commands)) => {
            (entry["commands"], entry["at_ns"]) = (json!(commands), json!(at.as_nanos()));
        }
        None => entry["set"] = json!(remedy.assignment()),
    }
    entry
}

/// Adds `causes` and `remedies` to a JSON document.
pub(super) fn with_replays(
    mut document: Value,
    result: Option<&InvestigationResult>,
    run: &Run,
) -> Value {
    let causes = result.map(|result| causes_json(&result.causes, &result.problems, run, Lang::En));
    document["causes"] = causes.unwrap_or_else(|| json!([]));
    let remedies = result.iter().flat_map(|result| &result.remedies.remedies);
    document["remedies"] = remedies.map(remedy_json).collect();
    document
}
