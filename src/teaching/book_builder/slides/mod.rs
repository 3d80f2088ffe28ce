//! Writes a lecture as one HTML file, with a slide for each stop.
//!
//! The file needs nothing else: its figures, styles, script and images are inside it.
//!
//! | File | Contents |
//! |---|---|
//! | `slide` | the content of one slide |
//! | `passage` | the passage of the notes or of a chapter |
//! | `secrets` | hides the values of Secrets |
//! | `deck_html` | the page, with `slides.css` and `slides.js` |

mod deck_html;
mod passage;
mod secrets;
mod slide;

use crate::dashboard::app::App;
use crate::narration::story::stops::{moment_argument, summarize};

use passage::PassageReader;
pub use passage::{EmbeddedImage, ImageReference};
use secrets::SecretMask;
use slide::Slide;

/// A run with more stops is summarised to this many slides, which is more than one lesson can show.
pub const MAX_SLIDES: usize = 60;

/// What the slides need from their host.
pub struct SlideSources<'h> {
    /// The command that opens the lecture in the dashboard, without `--at`.
    pub command: &'h str,
    /// Returns an image that the notes refer to, if it may be embedded.
    pub read_image: &'h mut dyn FnMut(&ImageReference<'_>) -> Option<EmbeddedImage>,
}

/// Simulates the dashboard's open run to its end, and returns its slides. Returns `None` if no run is open.
pub fn write_slides(app: &mut App, sources: SlideSources<'_>) -> Option<String> {
    let lang = app.look().lang;
    let stops = app.whole_lecture();
    let secrets = SecretMask::new(app.furthest_run()?, &stops);
    let mut passages = PassageReader::new(sources.read_image);

    let mut slides = Vec::new();
    for index in summarize(&stops, MAX_SLIDES) {
        app.show_stop(&stops[index]);
        let command = format!("{} --at {}", sources.command, moment_argument(&stops, index));
        let passage = passages.read(app, &secrets, lang);
        slides.push(Slide::new(app, &stops[index], command, passage, &secrets)?);
    }

    let plan = app.furthest_run()?.plan();
    let title = secrets.hide(&plan.title);
    Some(deck_html::render(&deck_html::Deck {
        title,
        slides,
        stop_count: stops.len(),
        command: sources.command,
        lang,
    }))
}
