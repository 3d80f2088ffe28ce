//! `prova frame`: renders a dashboard screen without a terminal, as plain text, coloured text, SVG
//! or sentences, or a whole lecture as slides.

mod note_images;
mod slides;

use clap::ArgMatches;

use crate::dashboard::app::{App, HostEffect};
use crate::dashboard::key_press::{Key, parse_key_sequence};
use crate::dashboard::plain_text_renderer::numbered_sentences;
use crate::dashboard::screen_export::{
    cells, export_animation, export_ansi_text, export_svg, text,
};
use crate::dashboard::views::{VIEWS, find_view};
use crate::kernel::Span;
use crate::scenario::limits::{FRAME_COLUMNS, FRAME_ROWS};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::{Key as _, Lang};

use super::{SubcommandSpec, dashboard};
use crate::cli::clap_command_tree::{option, positional_arg, possible_values, subcommand};
use crate::cli::exercises::learner_workspace::load_keymap;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, ColourMode};
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::shared_options;
use crate::cli::tui::colour_depth::{ColourDepth, colour_depth};
use crate::cli::tui::event_loop::{DashboardArgs, create_app};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "frame", alias: "kare", define, run };

/// How long an animation shows a frame that contains a dialog. `SCREEN_MILLIS` applies to all other frames.
const DIALOG_MILLIS: usize = 800;
const SCREEN_MILLIS: usize = 3_000;

struct FrameArgs {
    /// The scenario to open and the display options.
    dashboard: DashboardArgs,
    /// The sequence of key presses to simulate, as an unparsed string.
    keys: String,
    format: FrameFormat,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FrameFormat {
    Text,
    /// Text with colours.
    Ansi,
    Svg,
    /// An animated SVG with one frame for each word of the key sequence.
    Animation,
    /// Output as plain sentences that are suitable for a screen reader.
    Plain,
    /// One HTML file with a slide for each stop of the run.
    Slides,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let format = option(
        lang,
        ("form", "bicim"),
        "text|ansi|svg|animation|plain|slides",
        HelpText::FrameForm,
    )
    .value_parser(possible_values(
        lang,
        &["text", "ansi", "svg", "animation", "plain", "slides"],
        &["metin", "duz", "slayt"],
    ))
    .hide_possible_values(true);
    subcommand(lang, names, HelpText::Frame, "[DOSYA…]")
        .arg(positional_arg(lang, "files", "DOSYA", HelpText::Files).num_args(1..))
        .args(shared_options::input_args(lang))
        .args(shared_options::display_args(lang))
        .arg(option(lang, ("size", "boyut"), "80x24", HelpText::FrameSize))
        .arg(option(lang, ("view", "gorunum"), "5", HelpText::FrameView))
        .arg(
            option(lang, ("keys", "tuslar"), "\"5 f\"", HelpText::FrameKeys)
                .allow_hyphen_values(true),
        )
        .arg(format)
}

/// Parses the arguments. Returns an error message if the size or view is invalid.
fn parse(matches: &ArgMatches, lang: Lang) -> Result<FrameArgs, String> {
    let mut dashboard = dashboard::parse_dashboard_args(matches);
    // If a lesson is given without a scenario, open the step-by-step lesson instead of the default scenario.
    if dashboard.lesson.is_none() {
        dashboard.files = shared_options::files_or_default(matches);
    }
    if let Some(text) = shared_options::string_value(matches, "size") {
        dashboard.size = Some(
            parse_size(&text).ok_or_else(|| CliMessage::BadSize.fill(lang, &[("word", &text)]))?,
        );
    }
    let format = match shared_options::string_value(matches, "form").as_deref() {
        Some("ansi") => FrameFormat::Ansi,
        Some("svg") => FrameFormat::Svg,
        Some("animation") => FrameFormat::Animation,
        Some("plain" | "duz") => FrameFormat::Plain,
        Some("slides" | "slayt") => FrameFormat::Slides,
        _ => FrameFormat::Text,
    };
    if format == FrameFormat::Slides {
        slides::check_options(matches, &dashboard, lang)?;
    }
    let mut keys = shared_options::string_value(matches, "keys").unwrap_or_default();
    if let Some(view) = shared_options::string_value(matches, "view") {
        let index = find_view(&view).ok_or_else(|| {
            let names: Vec<&str> = VIEWS.iter().map(|view| view.id).collect();
            let args = [("option", "--view"), ("word", view.as_str())];
            let hint = CliMessage::DidYouMean.fill(lang, &[("names", names.join(", "))]);
            format!("{}\n  {hint}", CliMessage::BadValue.fill(lang, &args))
        })?;
        keys = format!("{} {keys}", VIEWS[index].keys());
    }
    Ok(FrameArgs { dashboard, keys, format })
}

/// Parses a size such as `80x24`.
fn parse_size(text: &str) -> Option<(u16, u16)> {
    let (columns, rows) = text.split_once(['x', '×'])?;
    let (columns, rows) = (columns.parse().ok()?, rows.parse().ok()?);
    ((20..=FRAME_COLUMNS).contains(&columns) && (5..=FRAME_ROWS).contains(&rows))
        .then_some((columns, rows))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    match parse(matches, screen.lang) {
        Ok(args) if args.format == FrameFormat::Slides => {
            slides::print_slides(args.dashboard, screen)
        }
        Ok(args) => print_frame(&args, screen),
        Err(message) => {
            screen.error(&format!("{}: {message}", CliMessage::Error.text(screen.lang)));
            CliExit::Usage
        }
    }
}

fn print_frame(args: &FrameArgs, screen: &mut CliScreen) -> CliExit {
    // Enable color for SVG output regardless of the terminal. Disable it for text output, which selects the
    // theme that uses borders instead of background colors.
    let is_image = [FrameFormat::Svg, FrameFormat::Animation].contains(&args.format);
    if is_image && screen.options.colour == ColourMode::Auto {
        screen.options.colour = ColourMode::Always;
    } else if args.format == FrameFormat::Text && screen.options.colour == ColourMode::Auto {
        screen.options.colour = ColourMode::Never;
    }
    let mut app = match create_app(&args.dashboard, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    let settle = |app: &mut App| {
        while app.is_chasing() {
            app.tick(Span::ZERO);
        }
    };
    // Use the same key bindings as on a terminal.
    app.set_keys(load_keymap(screen).0);
    let progress = ProgressIndicator::start(CliMessage::Running, screen);
    settle(&mut app);
    app.hush();
    let mut screens = Vec::new();
    for word in std::iter::once("").chain(args.keys.split_whitespace()) {
        for press in parse_key_sequence(word) {
            app.press(press);
            if press.key == Key::Enter {
                app.settle_lesson_prompt();
            } else if press.key == Key::Tab && app.is_at_prompt() {
                // A frame reads no folder, so Tab completes only the session's files.
                let is_listing =
                    |effect: &HostEffect| matches!(effect, HostEffect::ListForCompletion(_));
                if app.effects().iter().any(is_listing) {
                    app.complete_with(Ok(Vec::new()));
                }
            }
            settle(&mut app);
        }
        if args.format == FrameFormat::Animation {
            let content = app.screen();
            let millis = if content.overlay.is_some() { DIALOG_MILLIS } else { SCREEN_MILLIS };
            screens.push((content, millis));
        }
    }
    drop(progress);
    let content = app.screen();
    let theme = app.look().theme;
    match args.format {
        FrameFormat::Text => screen.write(&text(&cells(&content, theme))),
        FrameFormat::Ansi => {
            let mut buffer = cells(&content, theme);
            if colour_depth(screen) != ColourDepth::TrueColour
                && let Some(palette) = &theme.inks
            {
                palette.lower(&mut buffer);
            }
            screen.write_raw(&export_ansi_text(&buffer));
        }
        FrameFormat::Svg => screen.write(&export_svg(&content, theme)),
        FrameFormat::Animation => screen.write(&export_animation(&screens, theme)),
        FrameFormat::Plain | FrameFormat::Slides => {
            numbered_sentences(&content).iter().for_each(|sentence| screen.write_line(sentence))
        }
    }
    CliExit::Success
}
