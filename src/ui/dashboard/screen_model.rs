//! The semantic model of a whole screen: headline, tabs, panels, timeline strip, key bar and
//! overlay.
//!
//! The terminal, text and image renderers all use this model, so their content matches.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::narration::story::stops::StopLabel;
use crate::observe::ResponseCounts;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::{Key as _, Lang};

use super::page_model::{Page, SizeTier, Text};
use super::picture::Headline;
use super::selectable_lines::LineSelection;

/// The panel that has keyboard focus.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Focus {
    /// The main view.
    #[default]
    Main,
    /// The lesson panel.
    Lesson,
    /// The causes panel.
    Why,
    /// The task panel of an exercise.
    Task,
}

/// Everything that the dashboard shows at one time.
#[derive(Clone, Debug)]
pub struct Screen {
    /// The language of the user interface.
    pub lang: Lang,
    /// Whether to draw with ASCII characters only.
    pub ascii: bool,
    /// Whether projector mode is on, with less detail and large text.
    pub projector: bool,
    /// The size in columns and rows.
    pub size: (u16, u16),
    /// The top bar, which shows the scenario, time and playback speed. It is drawn if no run is open or the
    /// screen is very small, and is always included for screen readers.
    pub top: Text,
    /// A plain-language summary of the screen.
    pub headline: Headline,
    /// The projector's caption, which shows the headline above a picture in full.
    pub caption: Option<Caption>,
    /// What the scenario's author wrote for this moment.
    pub notes: Vec<String>,
    /// The scenario's title, plus the branch and speed where relevant.
    pub title: Text,
    /// The animation state of the picture.
    pub motion: AnimationState,
    /// One tab per view.
    pub tabs: Vec<Tab>,
    /// The panels, from left to right; never empty.
    pub panels: Vec<Panel>,
    /// The timeline, if a scenario is open.
    pub strip: Option<TimelineStrip>,
    /// The number of successful and lost requests in each second so far, which is plotted on the timeline.
    pub requests: Vec<ResponseCounts>,
    /// The available keys, most important first.
    pub bar: Vec<KeyHint>,
    /// The hint that is appended to the key bar when there is not enough space for all key hints.
    pub more: KeyHint,
    /// The overlay on top of the panels, if any.
    pub overlay: Option<OverlayView>,
    /// A transient message about the last action.
    pub notice: Option<Text>,
    /// The kubectl prompt, while it is open.
    pub console: Option<Console>,
    /// The current lesson step, if the guided path is active.
    pub lesson: Option<super::lesson_card::LessonCard>,
}

/// What the projector adds to the headline. It is empty between two stops.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// The stop's position in the lecture, from 1.
    pub number: Option<usize>,
    /// The number of stops, once the whole run has been simulated.
    pub total: Option<usize>,
    /// The sentences of the stop's waits.
    pub waits: Vec<String>,
}

/// The kubectl prompt.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Console {
    /// Shows the time at which commands run and whether the clock is running.
    pub title: String,
    /// The visible rows of the output.
    pub rows: Vec<Text>,
    /// The number of rows of output above and below the visible ones.
    pub hidden_rows: (usize, usize),
    /// The latest command and its full output, unwrapped.
    pub latest: Vec<String>,
    /// The text before the input line.
    pub label: String,
    /// Whether the input line is a continuation line or standard input for a program. Its whitespace is then
    /// significant.
    pub is_reading: bool,
    /// The input line before and after the cursor.
    pub input: (String, String),
    /// The text shown in the empty input line, such as a suggested command.
    pub placeholder: String,
    /// Replaces the input line while a command is blocking.
    pub status: Option<String>,
}

/// Returns the height of the kubectl prompt, and whether the panels fit above it.
pub(super) fn console_height_and_panel_fit(rows: u16) -> (u16, bool) {
    // The height of the cluster picture and the key bar.
    const PICTURE_ROWS: u16 = 22;
    // The height of the headline, the timeline and the key bar.
    const CHROME_ROWS: u16 = 5;
    const MIN_ROWS: u16 = 8;
    match rows.saturating_sub(PICTURE_ROWS) {
        left @ MIN_ROWS.. => (left.min(rows / 2), true),
        _ => (rows.saturating_sub(CHROME_ROWS), false),
    }
}

/// A view's key and name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tab {
    /// The view's key, if it has one.
    pub key: Option<char>,
    /// The index of the view.
    pub view: usize,
    /// The name of the view.
    pub name: String,
    /// Whether this is the active view.
    pub here: bool,
}

impl Tab {
    /// The tab's label: the key, if any, and the name.
    pub fn words(&self) -> String {
        self.key.map_or_else(|| self.name.clone(), |key| format!("{key} {}", self.name))
    }
}

/// One panel of the screen.
#[derive(Clone, Debug)]
pub struct Panel {
    /// Identifies the panel.
    pub focus: Focus,
    /// The panel's name and subject.
    pub title: Text,
    /// The panel's content.
    pub page: Arc<Page>,
    /// Read-only pages that fill unused space. Each can also be opened with a key.
    pub spare: Vec<Arc<Page>>,
    /// The selected line.
    pub chosen: Option<LineSelection>,
    /// Whether the panel has keyboard focus.
    pub active: bool,
    /// Whether the user has moved the selection from its default.
    pub moved: bool,
}

/// The animation state of a picture. Nothing is animated while paused.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AnimationState {
    /// Whether playback is running.
    pub plays: bool,
    /// Whether an idle period is being fast-forwarded.
    pub fast: bool,
    /// Whether messages in flight are animated.
    pub moves: bool,
    /// Whether the user reached this time by single-stepping.
    pub stepped: bool,
    /// The frame counter, which increases during playback.
    pub frame: u64,
    /// The nodes that have a heartbeat in flight, each with the heartbeat's age in animation frames.
    pub beats: Vec<(Str, u64)>,
    /// The nodes that have a pod assignment in flight, each with the assignment's age in animation frames.
    pub orders: Vec<(Str, u64)>,
}

impl AnimationState {
    /// The age in frames of a node's in-flight heartbeat.
    pub fn climbed(&self, node: &str) -> Option<u64> {
        self.beats.iter().find(|(name, _)| name == node).map(|(_, frames)| *frames)
    }

    /// The age in frames of a node's in-flight pod assignment.
    pub fn descended(&self, node: &str) -> Option<u64> {
        self.orders.iter().find(|(name, _)| name == node).map(|(_, frames)| *frames)
    }
}

/// The timeline at the bottom of the screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineStrip {
    /// The time of the cursor.
    pub now: SimTime,
    /// The time up to which the run is simulated.
    pub known: SimTime,
    /// The end time of the run.
    pub end: SimTime,
    /// The marks in time order.
    pub marks: Vec<StopLabel>,
}

impl TimelineStrip {
    /// Formats the end time. Uses minutes if the time is a whole number of minutes and is at least two
    /// minutes.
    pub fn end_words(&self, lang: Lang) -> String {
        match self.end.as_secs() {
            secs if secs >= 120 && secs.is_multiple_of(60) => {
                PictureLabel::Minutes.fill(lang, &[("count", (secs / 60).to_string())])
            }
            _ => number_format::compact_duration(lang, self.end.since(SimTime::ZERO)),
        }
    }
}

/// Drops the digits after the tenths of a second. In Turkish, `145,826 s` is easily read as thousands.
pub(crate) fn floor_to_tenth(at: SimTime) -> SimTime {
    SimTime::from_nanos(at.as_nanos() / 100_000_000 * 100_000_000)
}

/// Formats a time with exactly one decimal, so that a running clock keeps its width.
pub(crate) fn format_tenths_clock(lang: Lang, at: SimTime) -> String {
    let seconds = format!("{}.{}", at.as_secs(), at.as_nanos() / 100_000_000 % 10);
    format!("{} s", crate::ui_texts::localize_decimal(lang, &seconds))
}

/// An entry of the key bar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyHint {
    /// The key's display name.
    pub key: String,
    /// The key's name in line mode, preferably an ASCII character.
    pub said: String,
    /// A short label for the key's action.
    pub word: String,
}

/// A dialog on top of the panels.
#[derive(Clone, Debug)]
pub struct OverlayView {
    /// The title of the dialog.
    pub title: String,
    /// The label and contents of the input line.
    pub input: Option<(String, String)>,
    /// The content of the dialog.
    pub page: Page,
    /// The selected line.
    pub chosen: Option<LineSelection>,
    /// Whether the overlay is docked at the bottom, to keep the view visible.
    pub low: bool,
}

/// Returns the tier for a screen size.
pub fn tier_for_screen_size((columns, rows): (u16, u16)) -> SizeTier {
    if columns >= 160 && rows >= 45 {
        SizeTier::Huge
    } else if columns >= 120 && rows >= 30 {
        SizeTier::Wide
    } else if columns >= 80 && rows >= 20 {
        SizeTier::Normal
    } else {
        SizeTier::Small
    }
}

/// The tier of the main panel, which shares a wide screen with other panels.
pub fn page_tier(size: (u16, u16)) -> SizeTier {
    let tier = tier_for_screen_size(size);
    match tier {
        SizeTier::Small | SizeTier::Normal => tier,
        SizeTier::Wide => tier.min(tier_for_width(size.0 / 5 * 3)),
        SizeTier::Huge => tier.min(tier_for_width(size.0 / 2)),
    }
}

/// Returns the tier for a panel width.
pub fn tier_for_width(columns: u16) -> SizeTier {
    match columns {
        0..60 => SizeTier::Small,
        60..100 => SizeTier::Normal,
        100..150 => SizeTier::Wide,
        _ => SizeTier::Huge,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screen_sizes_map_to_tiers() {
        let sizes = [(60, 16), (80, 24), (120, 36), (160, 45), (159, 60), (200, 10)];
        let tiers = sizes.map(tier_for_screen_size);
        assert_eq!(
            tiers,
            [
                SizeTier::Small,
                SizeTier::Normal,
                SizeTier::Wide,
                SizeTier::Huge,
                SizeTier::Wide,
                SizeTier::Small
            ]
        );
    }
}
