//! The part of `prova explain` that comes from replays: "What would have helped", and its JSON with the causes.

use serde_json::{Value, json};

use crate::ask::{InvestigationResult, Remedy};
use crate::runner::Run;
use crate::scenario::load::classify_manifest_name;
use crate::scenario::settings;
use crate::ui_texts::escaping::shell_quote as quoted;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::prepared_run::{PreparedPlan, format_command_line};
use crate::cli::reports::next_commands::built_in_name;
use crate::cli::reports::run_summary::causes_json;

crate::ui_texts::texts! {
    enum TrialText {
        Step { tr: "senaryo adımı: {step},", en: "as a step: {step}," },
        InCopy { tr: "Denemek için senaryoyu kopyalayın, adımı steps listesine ekleyin ve kopyayı çalıştırın:", en: "To try a step, copy the scenario, add the step to its list of steps, and run the copy:" },
        InScenario { tr: "Denemek için adımı senaryonun steps listesine ekleyin ve senaryoyu yeniden çalıştırın.", en: "To try a step, add it to the scenario's list of steps, and run the scenario again." },
        InManifest { tr: "Denemek için komutun yaptığı değişikliği bildirim dosyasına yazın ve yeniden çalıştırın.", en: "To try a command, make its change in the manifest, and run that again." },
    }
}

/// Prints the remedies. A command is not wrapped, so that it can be copied.
pub(super) fn print_remedies(
    result: Option<&InvestigationResult>,
    prepared: &PreparedPlan,
    screen: &mut CliScreen,
) {
    let (lang, Some(result)) = (screen.lang, result) else { return };
    let Some(heading) = result.remedies.heading(lang) else { return };
    screen.write_line(&screen.styled(heading, CliTextStyle::Bold));
    let is_scenario = prepared.names.iter().any(|name| classify_manifest_name(name) == Some(false));
    for remedy in &result.remedies.remedies {
        screen.write_wrapped("  ", &remedy.text(lang), CliTextStyle::Plain, 4);
        let steps = remedy.scenario_steps().into_iter().filter(|_| is_scenario);
        let steps = steps.map(|step| TrialText::Step.fill(lang, &[("step", step)]));
        let mut commands = remedy.command_lines(lang);
        if let Some(assignment) = remedy.assignment() {
            // The remedy was measured together with the run's own `--set` options.
            let name = |setting: &str| {
                settings::find(setting.split('=').next()?).ok().map(|one| one.full_name())
            };
            let earlier =
                prepared.overrides.settings.iter().filter(|one| name(one) != name(assignment));
            let earlier: String = earlier.map(|one| format!("--set {} ", quoted(one))).collect();
            commands.iter_mut().for_each(|command| command.insert_str(0, &earlier));
        }
        for command in commands.into_iter().chain(steps) {
            screen.write_line(&format!("    {}", screen.styled(&command, CliTextStyle::Dim)));
        }
    }
    if let Some(remark) = result.remedies.remark(lang) {
        screen.write_wrapped("  ", &remark, CliTextStyle::Plain, 2);
    }
    if result.remedies.remedies.iter().all(|remedy| remedy.commands().is_none()) {
        return;
    }
    let seed = prepared.overrides.seed.map(|seed| format!("--seed {seed}")).unwrap_or_default();
    let Some(name) = built_in_name(prepared) else {
        let hint = if is_scenario { TrialText::InScenario } else { TrialText::InManifest };
        screen.write_wrapped("  ", hint.text(lang), CliTextStyle::Plain, 2);
        if !prepared.overrides.settings.is_empty() {
            let command = format_command_line("run", &prepared.names, &prepared.overrides, &seed);
            screen.write_line(&format!("    {command}"));
        }
        return;
    };
    let copy = format!("{}-2.ron", name.replace('/', "-"));
    screen.write_wrapped("  ", TrialText::InCopy.text(lang), CliTextStyle::Plain, 2);
    screen.write_line(&format!("    prova new {copy} --from {name}"));
    let command = format_command_line("run", &[copy], &prepared.overrides, &seed);
    screen.write_line(&format!("    {command}"));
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
