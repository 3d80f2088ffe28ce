//! The part of `prova explain` that comes from replays: "What would have helped", and its JSON with the causes.

use serde_json::{Value, json};

use crate::ask::{InvestigationResult, Remedy};
use crate::runner::Run;
use crate::ui_texts::Lang;

use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::reports::run_summary::causes_json;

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
