//! `prova frame`: renders a dashboard screen without a terminal, as plain text, coloured text, SVG
//! or sentences.

use clap::ArgMatches;

use crate::dashboard::app::App;
use crate::dashboard::key_press::line_of_keys;
use crate::dashboard::plain_text_renderer::numbered;
use crate::dashboard::screen_export::{ansi, cells, svg, text};
use crate::dashboard::views::{VIEWS, view_named};
use crate::kernel::Span;
use crate::scenario::limits::{FRAME_COLUMNS, FRAME_ROWS};
use crate::texts::cli::{Help, Talk};
use crate::texts::{Key as _, Lang};

use super::Verb;
use super::dashboard;
use crate::cli::clap_command_tree::{choices, option, positional, sub};
use crate::cli::exercises::learner_workspace::keys;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Colour, Screen};
use crate::cli::output::progress::Progress;
use crate::cli::shared_options;
use crate::cli::tui::colour_depth::{Depth, depth};
use crate::cli::tui::event_loop::{DashboardArgs, begin};

pub(super) const VERB: Verb = Verb { name: "frame", alias: "kare", define, run };

/// The arguments of `frame`.
struct FrameArgs {
    /// What is opened, and how it looks.
    open: DashboardArgs,
    /// The keys to press, as written.
    keys: String,
    form: Picture,
}

/// The output format.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Picture {
    Text,
    /// Text with colours.
    Ansi,
    Svg,
    /// Sentences for a screen reader.
    Plain,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let form = option(lang, ("form", "bicim"), "text|ansi|svg|plain", Help::FrameForm)
        .value_parser(choices(lang, &["text", "ansi", "svg", "plain"], &["metin", "duz"]))
        .hide_possible_values(true);
    sub(lang, names, Help::Frame, "[DOSYA…]")
        .arg(positional(lang, "files", "DOSYA", Help::Files).num_args(1..))
        .arg(shared_options::kustomize_arg(lang))
        .args(shared_options::override_args(lang))
        .args(shared_options::display_args(lang))
        .arg(option(lang, ("size", "boyut"), "80x24", Help::FrameSize))
        .arg(option(lang, ("view", "gorunum"), "5", Help::FrameView))
        .arg(option(lang, ("keys", "tuslar"), "\"5 f\"", Help::FrameKeys).allow_hyphen_values(true))
        .arg(form)
}

/// Errors: the message for an invalid size or view.
fn parse(matches: &ArgMatches, lang: Lang) -> Result<FrameArgs, String> {
    let mut open = dashboard::parse(matches);
    // A chapter without a scenario is its guided path.
    if open.lesson.is_none() {
        open.files = shared_options::files_or_default(matches);
    }
    if let Some(word) = shared_options::text(matches, "size") {
        open.size =
            Some(size_of(&word).ok_or_else(|| Talk::BadSize.fill(lang, &[("word", &word)]))?);
    }
    let form = match shared_options::text(matches, "form").as_deref() {
        Some("ansi") => Picture::Ansi,
        Some("svg") => Picture::Svg,
        Some("plain" | "duz") => Picture::Plain,
        _ => Picture::Text,
    };
    let mut keys = shared_options::text(matches, "keys").unwrap_or_default();
    if let Some(view) = shared_options::text(matches, "view") {
        let place = view_named(&view).ok_or_else(|| {
            let names: Vec<&str> = VIEWS.iter().map(|one| one.id).collect();
            let args = [("option", "--view"), ("word", view.as_str())];
            let more = Talk::DidYouMean.fill(lang, &[("names", names.join(", "))]);
            format!("{}\n  {more}", Talk::BadValue.fill(lang, &args))
        })?;
        keys = format!("{} {keys}", VIEWS[place].keys());
    }
    Ok(FrameArgs { open, keys, form })
}

/// `80x24`.
fn size_of(word: &str) -> Option<(u16, u16)> {
    let (columns, rows) = word.split_once(['x', '×'])?;
    let (columns, rows) = (columns.parse().ok()?, rows.parse().ok()?);
    ((20..=FRAME_COLUMNS).contains(&columns) && (5..=FRAME_ROWS).contains(&rows))
        .then_some((columns, rows))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    match parse(matches, screen.lang) {
        Ok(args) => frame(&args, screen),
        Err(message) => {
            screen.complain(&format!("{}: {message}", Talk::Error.text(screen.lang)));
            Exit::Usage
        }
    }
}

/// Draws one frame.
fn frame(wishes: &FrameArgs, screen: &mut Screen) -> Exit {
    // A picture has its own colours, whatever the terminal knows.
    if wishes.form == Picture::Svg && screen.look.colour == Colour::Auto {
        screen.look.colour = Colour::Always;
    }
    let mut app = match begin(&wishes.open, screen) {
        Ok(app) => app,
        Err(exit) => return exit,
    };
    let settle = |app: &mut App| {
        while app.is_chasing() {
            app.tick(Span::ZERO);
        }
    };
    // The same keys as on a terminal.
    app.set_keys(keys(screen).0);
    let progress = Progress::begin(Talk::Playing, screen);
    settle(&mut app);
    app.hush();
    for press in line_of_keys(&wishes.keys) {
        app.press(press);
        settle(&mut app);
    }
    drop(progress);
    let seen = app.screen();
    let theme = app.look().theme;
    match wishes.form {
        Picture::Text => screen.write(&text(&cells(&seen, theme))),
        Picture::Ansi => {
            let mut drawn = cells(&seen, theme);
            if depth(screen) != Depth::True
                && let Some(inks) = &theme.inks
            {
                inks.lower(&mut drawn);
            }
            screen.write_sequences(&ansi(&drawn));
        }
        Picture::Svg => screen.write(&svg(&seen, theme)),
        Picture::Plain => numbered(&seen).iter().for_each(|sentence| screen.line(sentence)),
    }
    Exit::Fine
}
