//! Ends a report with suggested commands that explain the result, repeat the run and show its chapter.

use unicode_width::UnicodeWidthStr as _;

use crate::course::chapter::localized_front_matter;
use crate::narration::story::Highlight;
use crate::runner::{RunReport, VerdictStatus};
use crate::scenario::load::KUSTOMIZED;
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::story::StoryEnding;
use crate::ui_texts::verdict::VerdictText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::catalog_option;
use crate::cli::chapter_argument::chapter_of_scenario;
use crate::cli::input_sources::built_in_path;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::prepared_run::{PreparedPlan, format_command_line};

pub(super) fn print_next_commands(
    prepared: &PreparedPlan,
    report: &RunReport,
    highlight: Option<Highlight>,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let built_in = built_in_name(prepared);
    let names = built_in.map_or(prepared.names.clone(), |name| vec![name.to_owned()]);
    let command = |verb: &str, options: &str| {
        format_command_line(verb, &names, &prepared.overrides, options)
            + &catalog_option::format_options(&prepared.sources.catalog)
    };
    let seed = format!("--seed {}", report.seed);
    // For a failed run, suggest `explain` without an object, which explains the failure.
    let question = match highlight {
        _ if report.verdict.status == VerdictStatus::Failed => Some(seed.clone()),
        Some((at, subject)) => {
            let at = (at.as_secs() + 1).min(report.end.as_secs());
            let seed = prepared.overrides.seed.map(|_| format!(" {seed}")).unwrap_or_default();
            // Omit `--at` for the whole cluster, so that its earlier problems are explained.
            let options = subject.map(|name| format!("--at {at}s {}", shell_quote(&name)));
            Some((options.unwrap_or_default() + &seed).trim_start().to_owned())
        }
        None => None,
    };
    // `explain` cannot read a pipe again.
    let is_piped = names.iter().any(|name| prepared.sources.is_piped(name));
    let is_readable =
        |name: &String| name.starts_with(KUSTOMIZED) || std::path::Path::new(name).is_file();
    let can_explain = built_in.is_some() || names.iter().all(is_readable);
    if let Some(options) = question.filter(|_| can_explain && !is_piped) {
        let remark = if screen.options.verbose { "" } else { StoryEnding::EveryEvent.text(lang) };
        print_command(
            screen,
            StoryEnding::AskWhy.text(lang),
            &command("explain", &options),
            remark,
        );
    }
    let digest = format!("{} {}", VerdictText::Digest.text(lang), report.digest);
    if is_piped {
        return screen.write_line(&screen.styled(&format!("  {digest}"), CliTextStyle::Dim));
    }
    print_command(screen, StoryEnding::SameRun.text(lang), &command("run", &seed), &digest);
    if let Some(name) = built_in {
        let (label, option) = find_chapter(name, lang)
            .unwrap_or_else(|| (StoryEnding::BesideNotes.text(lang).to_owned(), String::new()));
        print_command(
            screen,
            &label,
            &format!("prova dashboard {}{option}", shell_quote(name)),
            "",
        );
    }
}

/// Prints a labelled command with nothing after it on the line except a shell comment, so that it is easy to
/// copy.
fn print_command(screen: &mut CliScreen, label: &str, command: &str, remark: &str) {
    let dim = |text: String| screen.styled(&text, CliTextStyle::Dim);
    let fits =
        format!("{label}: {command}  # {remark}").width() <= screen.width().unwrap_or(usize::MAX);
    screen.write_line(&match remark {
        "" => format!("{} {command}", dim(format!("{label}:"))),
        _ if fits => {
            format!("{} {command}{}", dim(format!("{label}:")), dim(format!("  # {remark}")))
        }
        _ => format!("{}\n  {command}", dim(format!("{label} ({remark}):"))),
    });
}

/// The short name of the scenario, if it is built in.
pub(crate) fn built_in_name(prepared: &PreparedPlan) -> Option<&str> {
    let [path] = &prepared.names[..] else { return None };
    let name = path.strip_prefix("scenarios/")?.strip_suffix(".ron")?;
    (built_in_path(name).as_ref() == Some(path) && !std::path::Path::new(name).exists())
        .then_some(name)
}

/// The label of a scenario's chapter, and the option that makes the dashboard show it.
fn find_chapter(scenario: &str, lang: Lang) -> Option<(String, String)> {
    let (id, passages) = chapter_of_scenario(scenario)?;
    let number = id.split('-').next()?.trim_start_matches('0');
    let front_matter = localized_front_matter(&id, lang)?;
    let title = front_matter.name(lang).split(':').next()?;
    let label = format!("{}, {title}", StoryEnding::Chapter.fill(lang, &[("number", number)]));
    // The option is needed only if the chapter has no passages about the scenario. Otherwise the dashboard
    // finds the chapter.
    let option = if passages > 0 { String::new() } else { format!(" --lesson {number}") };
    Some((label, option))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_scenario_has_a_chapter() {
        let mut names: Vec<String> = crate::cli::input_sources::built_in_names().collect();
        assert!(names.len() > 100, "{names:?}");
        names.retain(|name| find_chapter(name, Lang::En).is_none());
        assert!(names.is_empty(), "{names:?}");
    }
}
