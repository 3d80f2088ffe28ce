//! `prova frame --form slides`: writes the lecture of a scenario as one HTML file.

use clap::ArgMatches;

use crate::book_builder::slides::{ImageReference, SlideSources, write_slides};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::own_course::OwnCourseText;
use crate::ui_texts::{Key as _, Lang};

use super::note_images::NoteImages;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::format_command_line;
use crate::cli::shared_options;
use crate::cli::tui::event_loop::{DashboardArgs, create_app};

/// The size of the dashboard's picture, which stands in for a figure in a large cluster.
const PICTURE_SIZE: (u16, u16) = (100, 30);
/// The options that choose one screen.
const SCREEN_OPTIONS: [&str; 4] = ["at", "view", "keys", "size"];

crate::ui_texts::texts! {
    enum SlidesText {
        WholeRun {
            tr: "--form slides bütün koşuyu yazar; --{option} seçeneğini kaldırın. Bir çatalın slaytları için onu panoda `: save` ile kaydedin",
            en: "--form slides writes the whole run, so remove --{option}. For the slides of a fork, save it in the dashboard with `: save`",
        },
        NeedsScenario {
            tr: "--form slides bir senaryo ister, örneğin: prova frame node-failure --form slides",
            en: "--form slides needs a scenario, as in: prova frame node-failure --form slides",
        },
    }
}

/// Errors: the message that an option does not apply to slides, or that there is no scenario.
pub(super) fn check_options(
    matches: &ArgMatches,
    args: &DashboardArgs,
    lang: Lang,
) -> Result<(), String> {
    let mut given = SCREEN_OPTIONS
        .into_iter()
        .filter(|name| shared_options::string_value(matches, name).is_some());
    if let Some(option) = given.next() {
        return Err(SlidesText::WholeRun.fill(lang, &[("option", option)]));
    }
    if args.files.is_empty() {
        Err(SlidesText::NeedsScenario.text(lang).to_owned())
    } else {
        Ok(())
    }
}

pub(super) fn print_slides(args: DashboardArgs, screen: &mut CliScreen) -> CliExit {
    let args = DashboardArgs { projector: true, size: Some(PICTURE_SIZE), ..args };
    let mut app = match create_app(&args, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };

    let mut images = NoteImages::new(args.lesson.as_deref(), screen.lang);
    let mut read_image = |reference: &ImageReference<'_>| images.read(reference);
    let command = dashboard_command(&args, screen);
    let progress = ProgressIndicator::start(CliMessage::Running, screen);
    let html =
        write_slides(&mut app, SlideSources { command: &command, read_image: &mut read_image });
    drop(progress);

    for warning in &images.warnings {
        screen.error(&OwnCourseText::Warning.fill(screen.lang, &[("text", warning)]));
    }
    screen.write_raw(&html.unwrap_or_default());
    CliExit::Success
}

/// The command that opens the same run in the projector.
fn dashboard_command(args: &DashboardArgs, screen: &CliScreen) -> String {
    let mut options: Vec<String> =
        args.overrides.seed.iter().map(|seed| format!("--seed {seed}")).collect();
    options
        .extend(screen.catalog.iter().map(|folder| format!("--catalog {}", shell_quote(folder))));
    options.extend(args.lesson.iter().map(|lesson| format!("--lesson {}", shell_quote(lesson))));
    options.extend((screen.lang == Lang::En).then(|| "--lang en".to_owned()));
    options.push("--projector".to_owned());
    format_command_line("dashboard", &args.files, &args.overrides, &options.join(" "))
}
