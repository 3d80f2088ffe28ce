//! `prova check`: loads and validates files without running them.

use clap::ArgMatches;
use serde_json::json;

use crate::scenario::Overrides;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::run_setup::load_inputs;
use crate::cli::shared_options;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "check", alias: "denetle", define, run };

struct CheckArgs {
    files: Vec<String>,
    overrides: Overrides,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::Check, "DOSYA…")
        .arg(
            positional_arg(lang, "files", "DOSYA", HelpText::Files)
                .num_args(1..)
                .required_unless_present("kustomize"),
        )
        .args(shared_options::input_args(lang))
        .arg(flag(lang, "json", None, HelpText::Json))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let args = CheckArgs {
        files: shared_options::input_paths(matches),
        overrides: shared_options::parse_overrides(matches),
        json: matches.get_flag("json"),
    };
    check_files(&args, screen)
}

/// Checks each scenario separately and all manifests together.
fn check_files(args: &CheckArgs, screen: &mut CliScreen) -> CliExit {
    let inputs = crate::cli::windows_support::expand_input_wildcards(&args.files);
    let is_scenario = |name: &&String| name.ends_with(".ron");
    let scenarios: Vec<Vec<String>> =
        inputs.iter().filter(is_scenario).map(|name| vec![name.clone()]).collect();
    let manifests: Vec<String> = inputs.iter().filter(|name| !is_scenario(name)).cloned().collect();
    let mut worst = CliExit::Success;
    for files in scenarios.into_iter().chain((!manifests.is_empty()).then_some(manifests)) {
        match load_inputs(&files, &args.overrides, args.json, screen) {
            Ok(prepared) => print_success(&prepared, args.json, screen),
            Err(exit) => worst = worst.max(exit),
        }
    }
    worst
}

fn print_success(prepared: &PreparedPlan, as_json: bool, screen: &mut CliScreen) {
    let (lang, plan) = (screen.lang, &prepared.plan);
    let file = prepared.names.join(", ");
    if as_json {
        let value = json!({
            "schema": "prova.check/1", "files": prepared.names, "ok": true, "title": plan.title,
            "nodes": plan.cluster.nodes.len(), "objects": plan.objects.len(),
            "steps": plan.steps.len(), "expectations": plan.expect.len(),
            "remarks": prepared.remarks,
        });
        screen.write_line(&value.to_string());
        return;
    }
    let args = [
        ("file", file),
        ("nodes", plan.cluster.nodes.len().to_string()),
        ("objects", plan.objects.len().to_string()),
        ("steps", plan.steps.len().to_string()),
        ("expects", plan.expect.len().to_string()),
    ];
    screen.write_line(&CliMessage::CheckedScenario.fill(lang, &args));
    for remark in &prepared.remarks {
        screen.write_line(&format!("  {remark}"));
    }
}
