//! `prova check`: loads and validates files without running them.

use clap::ArgMatches;
use serde_json::json;

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};

use super::Verb;
use crate::cli::clap_command_tree::{flag, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::prepared_run::Prepared;
use crate::cli::run_setup::load_given;
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "check", alias: "denetle", define, run };

/// The arguments of `check`.
struct CheckArgs {
    files: Vec<String>,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::Check, "DOSYA…")
        .arg(
            positional(lang, "files", "DOSYA", Help::Files)
                .num_args(1..)
                .required_unless_present("kustomize"),
        )
        .arg(shared_options::kustomize_arg(lang))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    check(
        &CheckArgs { files: shared_options::files(matches), json: matches.get_flag("json") },
        screen,
    )
}

/// Checks what a person named: scenarios one by one, manifests together.
fn check(wishes: &CheckArgs, screen: &mut Screen) -> Exit {
    let given = crate::cli::windows_support::input_files(&wishes.files);
    let is_scenario = |name: &&String| name.ends_with(".ron");
    let scenarios: Vec<Vec<String>> =
        given.iter().filter(is_scenario).map(|name| vec![name.clone()]).collect();
    let rest: Vec<String> = given.iter().filter(|name| !is_scenario(name)).cloned().collect();
    let mut worst = Exit::Fine;
    for files in scenarios.into_iter().chain((!rest.is_empty()).then_some(rest)) {
        match load_given(&files, &crate::scenario::Overrides::default(), wishes.json, screen) {
            Ok(staged) => fine(&staged, wishes.json, screen),
            Err(exit) => worst = worst.max(exit),
        }
    }
    worst
}

fn fine(staged: &Prepared, as_json: bool, screen: &mut Screen) {
    let (lang, plan) = (screen.lang, &staged.plan);
    let file = staged.names.join(", ");
    if as_json {
        let value = json!({
            "schema": "prova.check/1", "files": staged.names, "ok": true, "title": plan.title,
            "nodes": plan.cluster.nodes.len(), "objects": plan.objects.len(),
            "steps": plan.steps.len(), "expectations": plan.expect.len(),
            "remarks": staged.remarks,
        });
        screen.line(&value.to_string());
        return;
    }
    let args = [
        ("file", file),
        ("nodes", plan.cluster.nodes.len().to_string()),
        ("objects", plan.objects.len().to_string()),
        ("steps", plan.steps.len().to_string()),
        ("expects", plan.expect.len().to_string()),
    ];
    screen.line(&Talk::CheckedScenario.fill(lang, &args));
    for remark in &staged.remarks {
        screen.line(&format!("  {remark}"));
    }
}
