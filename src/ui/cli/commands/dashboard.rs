//! `prova dashboard`, and `prova` alone on a terminal: opens the dashboard, which `tui` runs.

use clap::ArgMatches;

use crate::ui_texts::Lang;
use crate::ui_texts::cli::HelpText;

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::tui::event_loop::DashboardArgs;
use crate::cli::{shared_options, tui};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "dashboard", alias: "pano", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::Dashboard, "[DOSYA…]")
        .arg(positional_arg(lang, "files", "DOSYA", HelpText::DashboardFiles).num_args(1..))
        .args(shared_options::input_args(lang))
        .args(shared_options::display_args(lang))
        .arg(shared_options::mouse_arg(lang))
}

pub(super) fn parse_dashboard_args(matches: &ArgMatches) -> DashboardArgs {
    DashboardArgs {
        files: shared_options::input_paths(matches),
        overrides: shared_options::parse_overrides(matches),
        at: shared_options::string_value(matches, "at"),
        theme: shared_options::string_value(matches, "theme"),
        ascii: shared_options::is_set(matches, "ascii"),
        mouse: !matches!(
            shared_options::string_value(matches, "mouse").as_deref(),
            Some("off" | "kapali")
        ),
        lesson: shared_options::string_value(matches, "lesson"),
        projector: shared_options::is_set(matches, "projector"),
        size: None,
    }
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    tui::event_loop::run_dashboard(&parse_dashboard_args(matches), screen)
}
