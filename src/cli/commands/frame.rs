//! `prova frame`: renders a dashboard screen without a terminal, as plain text, coloured text, SVG
//! or sentences.

use crate::dashboard::app::App;
use crate::dashboard::export::{ansi, cells, svg, text};
use crate::dashboard::keys::line_of_keys;
use crate::dashboard::plain::numbered;
use crate::kernel::Span;

use crate::cli::exercises::workspace::keys;
use crate::cli::exit::Exit;
use crate::cli::options::{FrameArgs, Picture};
use crate::cli::output::console::{Colour, Screen};
use crate::cli::tui::colour_depth::{Depth, depth};
use crate::cli::tui::dashboard::begin;

/// Draws one frame.
pub(in crate::cli) fn frame(wishes: &FrameArgs, screen: &mut Screen) -> Exit {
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
    settle(&mut app);
    app.hush();
    for press in line_of_keys(wishes.keys.as_deref().unwrap_or_default()) {
        app.press(press);
        settle(&mut app);
    }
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
