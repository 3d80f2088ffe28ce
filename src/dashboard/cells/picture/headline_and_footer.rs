//! Draws the frame of every picture: the headline above it, and time and the latest events below
//! it.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::cells::{Hit, What};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Entry, Headline};
use crate::dashboard::screen_model::{Screen, Strip};
use crate::kernel::{SimTime, Span};
use crate::observe::Answers;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::time_axis::{self, history};

/// The rows that are left for the picture itself.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub(super) top: usize,
    pub(super) bottom: usize,
}

/// The sentences stand behind the time.
const INDENT: usize = 15;

/// The sentences: the situation, then what the last step did or what follows from the situation.
fn headline(canvas: &mut Canvas<'_>, screen: &Screen, head: &Headline, strip: &Strip) {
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
    let says = clauses(&head.says, room);
    canvas.put(indent, 0, &says, Tint::Loud);
    let title = screen.title.letters();
    if indent + width(&says) + width(&title) + 6 <= canvas.width() {
        canvas.right(canvas.width() - 2, 0, &title, Tint::Quiet);
    }
    let stepped = canvas.motion.stepped && !head.step.is_empty();
    let more = if stepped { &head.step } else { &head.more };
    // Nothing stands before the second sentence: a long one begins farther left.
    let shown = clauses(more, canvas.width().saturating_sub(3));
    let start = canvas.width().saturating_sub(width(&shown) + 1).clamp(2, indent);
    canvas.put(start, 1, &shown, Tint::Text);
}

/// A moment with as many decimals as it needs, at least one: `62,5 s`.
fn clock(lang: Lang, at: SimTime) -> String {
    let text = crate::tell::number_format::moment(lang, at);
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

/// The sentences alone, for a picture with an axis of its own.
pub(super) fn sentences(canvas: &mut Canvas<'_>, screen: &Screen, head: &Headline) {
    if let Some(strip) = &screen.strip {
        headline(canvas, screen, head, strip);
    }
}

/// Draws what stands around the picture; gives the rows between.
pub(super) fn around(
    canvas: &mut Canvas<'_>,
    screen: &Screen,
    head: &Headline,
    (seconds, log): (&[Answers], &[Entry]),
) -> Frame {
    let Some(strip) = &screen.strip else { return Frame { top: 0, bottom: canvas.height() } };
    headline(canvas, screen, head, strip);
    let high = canvas.height();
    if !screen.projector {
        tabs(canvas, screen, high - 1);
    }
    let tall = high >= 33 && !screen.projector;
    let chart = if tall { high - 9 } else { high - 1 - time_axis::ROWS };
    let track = history(canvas, chart, strip, seconds);
    let number = |value: usize| u16::try_from(value).unwrap_or(0);
    let area = ratatui::layout::Rect {
        x: canvas.area.x + number(track.from),
        y: canvas.area.y + number(chart),
        width: number(track.width),
        height: number(time_axis::ROWS),
    };
    canvas.hits.push(Hit { area, what: What::Strip });
    if tall {
        for (row, entry) in (high - 4..).zip(log) {
            canvas.right(12, row, &entry.at, Tint::Quiet);
            let text = cut(&entry.text, canvas.width().saturating_sub(17));
            canvas.put(15, row, &text, Tint::Quiet);
            canvas.stands_for((2, row), (10, 1), &entry.target);
        }
    }
    Frame { top: 3, bottom: if tall { chart - 1 } else { chart } }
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
        let tint = if tab.here { Tint::Text } else { Tint::Quiet };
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
    let rate = crate::tell::number_format::rate(canvas.lang, it.rate);
    let x = canvas.put(x + 2, y, &Label::Rate.fill(canvas.lang, &[("rate", rate)]), Tint::Text);
    if it.lost > 0 {
        let count = crate::tell::number_format::count(canvas.lang, it.lost);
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
