//! The semantic model of a whole screen: headline, tabs, panels, timeline strip, key bar and
//! overlay.
//!
//! Cells, sentences and pictures are drawn from it, so all of them say the same.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::SimTime;
use crate::lab::MarkKind;
use crate::narration::number_format;
use crate::observe::Answers;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::page_model::{Page, Text, Tier};
use super::picture::Headline;
use super::selectable_lines::Stop;

/// The panels.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Focus {
    /// The view.
    #[default]
    Main,
    /// The lesson.
    Lesson,
    /// The causes.
    Why,
    /// The task of an exercise.
    Task,
}

/// A screen.
#[derive(Clone, Debug)]
pub struct Screen {
    /// The language.
    pub lang: Lang,
    /// Signs of ASCII only.
    pub ascii: bool,
    /// It is looked at from afar: few things, large words.
    pub projector: bool,
    /// Columns and rows.
    pub size: (u16, u16),
    /// Scenario, time, pace: drawn where no run is open or the screen is tiny, and always spoken.
    pub top: Text,
    /// What the screen shows at this moment, in plain words.
    pub headline: Headline,
    /// The scenario's title, and what is special about this run of it.
    pub title: Text,
    /// What moves on a picture.
    pub motion: Motion,
    /// The views with their keys; the one that is seen is marked.
    pub tabs: Vec<Tab>,
    /// The panels, from left to right; never empty.
    pub panels: Vec<Panel>,
    /// The timeline, where a scenario is open.
    pub strip: Option<Strip>,
    /// Answered and lost requests of every second so far, for the timeline.
    pub requests: Vec<Answers>,
    /// The keys that matter here, the most important first.
    pub bar: Vec<Hint>,
    /// What stands last on a bar that has no room for all.
    pub more: Hint,
    /// What lies over the panels.
    pub overlay: Option<Over>,
    /// A word about what just happened.
    pub notice: Option<Text>,
    /// The kubectl prompt, while it is open.
    pub console: Option<Console>,
    /// The step of the guided path, while the learner is on it.
    pub lesson: Option<super::lesson_card::LessonCard>,
}

/// The kubectl prompt.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Console {
    /// The moment at which commands run, and whether the clock plays.
    pub title: String,
    /// The visible rows of the output.
    pub rows: Vec<Text>,
    /// The latest command and all its output, in whole lines.
    pub latest: Vec<String>,
    /// The input line before and after the cursor.
    pub input: (String, String),
    /// What Enter does on the empty input line, if anything.
    pub placeholder: String,
    /// What stands in place of the input line while a command waits.
    pub status: Option<String>,
}

/// The rows of the kubectl prompt on a screen of `rows`, and whether the panels stay above it.
pub(super) fn console_rows(rows: u16) -> (u16, bool) {
    // The whole picture of a cluster, and the key bar.
    const PICTURE: u16 = 22;
    // The headline, the timeline and the key bar.
    const CHROME: u16 = 5;
    const LEAST: u16 = 8;
    match rows.saturating_sub(PICTURE) {
        left @ LEAST.. => (left.min(rows / 2), true),
        _ => (rows.saturating_sub(CHROME), false),
    }
}

/// A view's key and name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tab {
    /// The key, if it has one.
    pub key: Option<char>,
    /// Its place in the list of views.
    pub view: usize,
    /// The name.
    pub name: String,
    /// It is the one that is seen.
    pub here: bool,
}

impl Tab {
    /// Its key, if it has one, and its name.
    #[must_use]
    pub fn words(&self) -> String {
        self.key.map_or_else(|| self.name.clone(), |key| format!("{key} {}", self.name))
    }
}

/// A panel.
#[derive(Clone, Debug)]
pub struct Panel {
    /// Which.
    pub focus: Focus,
    /// Its name and what it is about.
    pub title: Text,
    /// What it says.
    pub page: Arc<Page>,
    /// What is drawn, only to be looked at, in the room that the page leaves; a key opens all of it, too.
    pub spare: Vec<Arc<Page>>,
    /// The line that the reader stands on.
    pub chosen: Option<Stop>,
    /// The keys go to it.
    pub active: bool,
    /// The reader chose a line; before, the first one is chosen.
    pub moved: bool,
}

/// What moves on a picture; nothing does while a run stands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Motion {
    /// The run plays.
    pub plays: bool,
    /// A silence runs by.
    pub fast: bool,
    /// Messages are seen on their way.
    pub moves: bool,
    /// The reader came here by a single step.
    pub stepped: bool,
    /// Grows with the time that is played.
    pub frame: u64,
    /// Nodes whose heartbeat is on its way, and how many frames it has climbed.
    pub beats: Vec<(Str, u64)>,
    /// Nodes to which a new pod is on its way, and how many frames it has come down.
    pub orders: Vec<(Str, u64)>,
}

impl Motion {
    /// How many frames a node's heartbeat has climbed.
    #[must_use]
    pub fn climbed(&self, node: &str) -> Option<u64> {
        self.beats.iter().find(|(name, _)| name == node).map(|(_, frames)| *frames)
    }

    /// How many frames a new pod has come down to its node.
    #[must_use]
    pub fn descended(&self, node: &str) -> Option<u64> {
        self.orders.iter().find(|(name, _)| name == node).map(|(_, frames)| *frames)
    }
}

/// The timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Strip {
    /// Where the reader stands.
    pub now: SimTime,
    /// How far was played.
    pub known: SimTime,
    /// The end.
    pub end: SimTime,
    /// Marks in the order of time.
    pub marks: Vec<StripMark>,
}

impl Strip {
    /// Its end in words: in whole minutes, where it is.
    #[must_use]
    pub fn end_words(&self, lang: Lang) -> String {
        match self.end.as_secs() {
            secs if secs >= 120 && secs.is_multiple_of(60) => {
                Label::Minutes.fill(lang, &[("count", (secs / 60).to_string())])
            }
            _ => number_format::short(lang, self.end.since(SimTime::ZERO)),
        }
    }
}

/// A mark on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StripMark {
    /// When.
    pub at: SimTime,
    /// What it stands for.
    pub kind: MarkKind,
    /// Its name.
    pub name: String,
}

/// A key and its word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The key as people read it.
    pub key: String,
    /// The key as it is said where lines are typed: a letter, if it has one.
    pub said: String,
    /// What it does.
    pub word: String,
}

/// What lies over the panels.
#[derive(Clone, Debug)]
pub struct Over {
    /// What it is.
    pub title: String,
    /// The line of input: what stands before it, and what was typed.
    pub input: Option<(String, String)>,
    /// The list or the text.
    pub page: Page,
    /// The line that is chosen.
    pub chosen: Option<Stop>,
    /// It lies at the lower edge: what it asks about is seen above it.
    pub low: bool,
}

/// The tier of a size.
#[must_use]
pub fn tier((columns, rows): (u16, u16)) -> Tier {
    if columns >= 160 && rows >= 45 {
        Tier::Huge
    } else if columns >= 120 && rows >= 30 {
        Tier::Wide
    } else if columns >= 80 && rows >= 20 {
        Tier::Normal
    } else {
        Tier::Small
    }
}

/// How many panels a screen of this tier shows.
#[must_use]
pub fn panels(tier: Tier) -> usize {
    match tier {
        Tier::Small | Tier::Normal => 1,
        Tier::Wide => 2,
        Tier::Huge => 3,
    }
}

/// The tier of the view's own panel, which on wide screens shares the room with others.
#[must_use]
pub fn page_tier(size: (u16, u16)) -> Tier {
    let tier = tier(size);
    match tier {
        Tier::Small | Tier::Normal => tier,
        Tier::Wide => tier.min(of_width(size.0 / 5 * 3)),
        Tier::Huge => tier.min(of_width(size.0 / 2)),
    }
}

/// The tier of a panel's width.
#[must_use]
pub fn of_width(columns: u16) -> Tier {
    match columns {
        0..60 => Tier::Small,
        60..100 => Tier::Normal,
        100..150 => Tier::Wide,
        _ => Tier::Huge,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_have_tiers() {
        let all = [(60, 16), (80, 24), (120, 36), (160, 45), (159, 60), (200, 10)];
        let tiers = all.map(tier);
        assert_eq!(
            tiers,
            [Tier::Small, Tier::Normal, Tier::Wide, Tier::Huge, Tier::Wide, Tier::Small]
        );
    }
}
