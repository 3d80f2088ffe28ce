//! Draws the frame that all views share: the clock and the headline above, the timeline and the
//! tabs below.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::cells::{Hit, What};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Entry};
use crate::dashboard::screen_model::{Screen, Strip};
use crate::kernel::{SimTime, Span};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::time_axis::{self, history};

/// How much of the frame stands below the panels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::dashboard::cells) enum Footer {
    /// The timeline with answered and lost requests, and the tabs.
    Whole,
    /// The same without the answered requests, whose row a page needs on a low screen.
    Low,
    /// The tabs alone, below a picture with a time axis of its own.
    Tabs,
    /// The axis and its names alone, below the kubectl prompt, where a digit opens no view.
    Axis,
}

impl Footer {
    pub(in crate::dashboard::cells) const fn rows(self) -> u16 {
        match self {
            Footer::Whole => 5,
            Footer::Low => 4,
            Footer::Tabs => 1,
            Footer::Axis => 2,
        }
    }
}

/// The rows that are left for the picture itself.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub(super) top: usize,
    pub(super) bottom: usize,
}

/// The sentences stand behind the time.
const INDENT: usize = 15;

/// The sentences: the situation, then what the last step did or what follows from the situation.
fn headline(canvas: &mut Canvas<'_>, screen: &Screen, strip: &Strip) {
    let head = &screen.headline;
    let sign = match (canvas.motion.plays, canvas.motion.fast) {
        (true, true) => "▶▶ ",
        (true, false) => "▶  ",
        (false, _) => "❚❚ ",
    };
    let time = canvas.put(2, 0, sign, Tint::Quiet);
    // While time runs, nobody reads thousandths.
    let tenth = strip.now.as_nanos() / 100_000_000 * 100_000_000;
    let shown = if canvas.motion.plays { SimTime::ZERO + Span::nanos(tenth) } else { strip.now };
    let time = canvas.put(time, 0, &clock(canvas.lang, shown), Tint::Loud);
    let indent = INDENT.max(time + 2);
    let room = canvas.width().saturating_sub(indent + 2);
    let stepped = canvas.motion.stepped && !head.step.is_empty();
    let more = if stepped { &head.step } else { &head.more };
    let (says, more) = match more.is_empty() {
        true => two_rows(&head.says, room),
        false => (clauses(&head.says, room), more.as_str()),
    };
    let first = canvas.put(indent, 0, &says, Tint::Loud);
    // Nothing stands before the second sentence: a long one begins farther left.
    let shown = clauses(more, canvas.width().saturating_sub(3));
    let start = canvas.width().saturating_sub(width(&shown) + 1).clamp(2, indent);
    let second = canvas.put(start, 1, &shown, Tint::Text);
    title(canvas, screen, [first, second]);
}

/// The scenario's title, behind whichever sentence leaves room. The branch and the pace matter
/// more, so they stay where the whole does not fit.
fn title(canvas: &mut Canvas<'_>, screen: &Screen, ends: [usize; 2]) {
    let special: String = screen.title.0.iter().skip(1).map(|it| it.text.as_str()).collect();
    for title in [screen.title.letters().as_str(), special.trim_start_matches([' ', '·'])] {
        if let Some(row) = ends.iter().position(|end| end + width(title) + 6 <= canvas.width()) {
            return canvas.right(canvas.width() - 2, row, title, Tint::Quiet);
        }
    }
}

/// A lone sentence that is too long goes on in the second row, after a clause if it has one.
fn two_rows(text: &str, room: usize) -> (String, &str) {
    if width(text) <= room {
        return (text.to_owned(), "");
    }
    let blanks = || text.match_indices(' ').filter(|(place, _)| width(&text[..*place]) <= room);
    let is_clause = |(place, _): &(usize, &str)| {
        text[..*place].ends_with(['.', ':', ';']) && width(&text[*place..]) <= room
    };
    match blanks().rfind(is_clause).or_else(|| blanks().next_back()) {
        Some((place, _)) => (text[..place].to_owned(), &text[place + 1..]),
        None => (cut(text, room), ""),
    }
}

/// A moment with as many decimals as it needs, at least one: `62,5 s`.
fn clock(lang: Lang, at: SimTime) -> String {
    let text = crate::narration::number_format::moment(lang, at);
    let number = text.trim_end_matches(" s");
    let short = number.trim_end_matches('0');
    let short = if short.ends_with([',', '.']) { format!("{short}0") } else { short.to_owned() };
    format!("{short} s")
}

/// A sentence that is too long loses whole clauses, never letters.
fn clauses(text: &str, room: usize) -> String {
    if width(text) <= room {
        return text.to_owned();
    }
    // The dots of a field path end no clause.
    let ends = text.match_indices(['.', ':', ';']);
    let ends = ends.filter(|(place, _)| text[place + 1..].starts_with(' '));
    let mut fits = ends.map(|(place, _)| &text[..place]).filter(|text| width(text) < room);
    fits.next_back().map_or_else(|| cut(text, room), |text| format!("{text}."))
}

/// Draws the frame on a canvas that spans the screen, so that its parts never move.
pub(in crate::dashboard::cells) fn frame(canvas: &mut Canvas<'_>, screen: &Screen, footer: Footer) {
    let Some(strip) = &screen.strip else { return };
    headline(canvas, screen, strip);
    let last = canvas.height().saturating_sub(1);
    if !screen.projector && footer != Footer::Axis {
        tabs(canvas, screen, last);
    }
    let axis = match footer {
        Footer::Whole | Footer::Low => last.saturating_sub(time_axis::ROWS - 1),
        Footer::Axis => last.saturating_sub(1),
        Footer::Tabs => return,
    };
    let track = history(canvas, (axis, footer), strip, &screen.requests);
    let number = |value: usize| u16::try_from(value).unwrap_or(0);
    let area = ratatui::layout::Rect {
        x: canvas.area.x + number(track.from),
        y: canvas.area.bottom().saturating_sub(footer.rows()),
        width: number(track.width),
        height: footer.rows() - u16::from(footer != Footer::Axis),
    };
    canvas.hits.push(Hit { area, what: What::Strip });
}

/// The rows that the frame leaves to a picture. On a tall screen the last of them get the log.
pub(super) fn between(canvas: &mut Canvas<'_>, screen: &Screen, log: &[Entry]) -> Frame {
    let high = canvas.height();
    let bottom = high.saturating_sub(usize::from(Footer::Whole.rows()));
    if high < 33 || screen.projector {
        return Frame { top: 3, bottom };
    }
    for (row, entry) in (bottom - 4..bottom - 1).zip(log) {
        canvas.right(12, row, &entry.at, Tint::Quiet);
        let text = cut(&entry.text, canvas.width().saturating_sub(17));
        canvas.put(15, row, &text, Tint::Quiet);
        canvas.stands_for((2, row), (10, 1), &entry.target);
    }
    Frame { top: 3, bottom: bottom - 5 }
}

/// The other views, for who looks for them.
fn tabs(canvas: &mut Canvas<'_>, screen: &Screen, y: usize) {
    let all: usize = screen.tabs.iter().map(|tab| width(&tab.words())).sum();
    let gaps = screen.tabs.len().saturating_sub(1);
    // Names stand closer together before they vanish.
    let gap = [2, 1].into_iter().find(|gap| 2 + all + gaps * gap <= canvas.width());
    let mut x = 2;
    for tab in &screen.tabs {
        let words = tab.words();
        let key = tab.key.map(String::from).unwrap_or_default();
        let shown = if gap.is_some() || tab.here { words } else { key };
        let tint = if tab.here { Tint::Loud } else { Tint::Quiet };
        let end = canvas.put(x, y, &shown, tint);
        let number = |value: usize| u16::try_from(value).unwrap_or(0);
        let (left, top) = (canvas.area.x + number(x), canvas.area.y + number(y));
        let area = ratatui::layout::Rect { x: left, y: top, width: number(end - x), height: 1 };
        canvas.hits.push(Hit { area, what: What::Tab(tab.view) });
        x = end + gap.unwrap_or(2);
    }
}

/// Who calls, how often, and what was lost.
pub(super) fn customers(canvas: &mut Canvas<'_>, y: usize, cluster: &Cluster) {
    let Some(it) = cluster.customers else { return };
    let wide = canvas.width().saturating_sub(4);
    canvas.fill((2, y), (wide, 1), Tint::Band);
    let x = canvas.put(4, y, Label::Customers.text(canvas.lang), Tint::Quiet);
    let rate = crate::narration::number_format::rate(canvas.lang, it.rate);
    let x = canvas.put(x + 2, y, &Label::Rate.fill(canvas.lang, &[("rate", rate)]), Tint::Text);
    if it.lost > 0 {
        let count = crate::narration::number_format::count(canvas.lang, it.lost);
        let text = format!("✖ {}", Label::Lost.fill(canvas.lang, &[("count", count)]));
        // Losses that are over are news no more.
        let tint = if it.late.lost > 0 { Tint::Lost } else { Tint::Quiet };
        canvas.put(x + 3, y, &text, tint);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_loses_clauses_and_a_moment_loses_zeros() {
        let text = "Makineler çalışıyor; kopan yalnızca Kubernetes'e giden yol.";
        assert_eq!(clauses(text, 30), "Makineler çalışıyor.");
        assert_eq!(clauses(text, 70), text);
        let at = |millis| clock(Lang::Tr, SimTime::ZERO + Span::millis(millis));
        assert_eq!([at(62_500), at(60_000), at(61_328)], ["62,5 s", "60,0 s", "61,328 s"]);
    }
}
