//! Draws two branches on one time axis: a bar marks a workload that lacks some of its pods.

use crate::dashboard::cells::styled_line::{cut, width, wrap};
use crate::dashboard::cells::timeline_strip::{Track, place};
use crate::dashboard::cells::{Hit, What};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::Text;
use crate::dashboard::picture::{Futures, Gain, Gap, Side};
use crate::dashboard::screen_model::Strip;
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::compare::Fate as W;

use super::branch_result_numbers::{figures, table};
use super::canvas::Canvas;
use super::time_axis;

/// Workloads that are shown of each side, at most.
const ROWS_MAX: usize = 4;
/// The rows that one of them takes, at most.
const STEP_MAX: usize = 4;

/// What all rows share.
struct Sheet {
    strip: Strip,
    track: Track,
    /// How many workloads are shown.
    rows: usize,
    /// Requests were lost.
    losses: bool,
    /// The rows that each of them takes: the taller the screen, the more.
    step: usize,
}

impl Sheet {
    fn column(&self, at: SimTime) -> usize {
        self.track.from + place(at, &self.strip, self.track)
    }

    fn end(&self) -> usize {
        self.track.from + self.track.width
    }

    /// The rows that a side takes.
    fn side(&self) -> usize {
        let rows = self.rows + usize::from(self.losses);
        1 + rows * self.step
    }

    /// How many rows a bar is high.
    fn thick(&self) -> usize {
        self.step.saturating_sub(1).max(1)
    }
}

pub(super) fn futures(canvas: &mut Canvas<'_>, top: usize, it: &Futures) {
    let (wide, high) = (canvas.width(), canvas.height());
    let strip = Strip { now: it.now, known: it.known, end: it.end, marks: Vec::new() };
    let from = if wide >= 100 { 24 } else { 17 };
    let tail = width(&strip.end_words(canvas.lang)) + 3;
    let track = Track { from, width: wide.saturating_sub(from + tail).max(8) };
    let losses = it.sides.iter().any(|side| side.lost > 0);
    let rows = it.sides[0].rows.len().min(ROWS_MAX);
    let mut sheet = Sheet { strip, track, rows, losses, step: STEP_MAX };
    let why = it.why.iter().flat_map(|text| wrap(&Text::plain(text.as_str()), wide - 4));
    let why: Vec<Text> = why.collect();
    // Besides the sides: what was gained, the axis with its names, the reasons.
    let around = top + 3 + 1 + why.len();
    let figures = figures(canvas.lang, it, rows);
    // The figures need no thick bars beside them, but they do not take the air between the rows.
    let below = |step: usize| if step > 2 { figures.len() + 1 } else { 0 };
    while sheet.step > 1 && around + 2 * sheet.side() + below(sheet.step) >= high {
        sheet.step -= 1;
    }
    while sheet.rows > 1 && around + 2 * sheet.side() > high {
        sheet.rows -= 1;
    }
    let second = top + sheet.side() + 1;
    side(canvas, top, &sheet, &it.sides[0]);
    if let Some(gain) = &it.gain {
        gained(canvas, second - 1, &sheet, gain);
    }
    side(canvas, second, &sheet, &it.sides[1]);
    let axis = (second + sheet.side()).min(high.saturating_sub(2));
    time(canvas, axis, &sheet, it);
    for (row, line) in (axis + 3..high).zip(&why) {
        canvas.put(2, row, &line.letters(), Tint::Text);
    }
    let free = axis + 3 + why.len() + 1;
    if free + figures.len() <= high {
        table(canvas, free, &figures);
    }
}

/// A branch: its name, then a row for each workload, and the requests that were lost.
fn side(canvas: &mut Canvas<'_>, y: usize, sheet: &Sheet, side: &Side) {
    let name = canvas.put(2, y, &cut(&side.name, sheet.track.from - 3), Tint::Loud);
    let note = format!(" · {}", side.note);
    let fits = !side.note.is_empty() && name + width(&note) < sheet.track.from;
    let name = if fits { canvas.put(name, y, &note, Tint::Quiet) } else { name };
    let names = side.marks.iter().map(|(at, name)| (sheet.column(*at), name.as_str()));
    labels(canvas, (name + 2, y), sheet.end(), names);
    let mut row = y + 1;
    for one in side.rows.iter().take(sheet.rows) {
        canvas.put(4, row, &cut(&one.name, sheet.track.from - 6), Tint::Text);
        canvas.put(sheet.track.from, row, &"─".repeat(sheet.track.width), Tint::Rest);
        let mut next = one.gaps.iter().skip(1).map(|gap| sheet.column(gap.from));
        for gap in &one.gaps {
            bar(canvas, row, sheet, (*gap, next.next().unwrap_or(sheet.end())));
        }
        row += sheet.step;
    }
    if sheet.losses {
        let lost = number_format::count(canvas.lang, side.lost);
        let tint = if side.lost > 0 { Tint::Lost } else { Tint::Quiet };
        let text = Label::Lost.fill(canvas.lang, &[("count", lost)]);
        canvas.put(4, row, &text, tint);
        let columns = time_axis::columns(sheet.track, (&sheet.strip, &side.seconds));
        let most = side.seconds.iter().map(|one| one.all()).max().unwrap_or(0);
        for (column, found) in columns.into_iter().enumerate() {
            let lost = found.map_or(0, |one| one.lost);
            if lost > 0 {
                let sign = if lost * 4 > most { "█" } else { "▄" };
                for row in row..row + if sign == "█" { sheet.thick() } else { 1 } {
                    canvas.put(sheet.track.from + column, row, sign, Tint::Lost);
                }
            }
        }
    }
}

/// A stretch without all pods: high where none was left, low where some were.
fn bar(canvas: &mut Canvas<'_>, y: usize, sheet: &Sheet, (gap, next): (Gap, usize)) {
    let none = gap.works == 0;
    let from = sheet.column(gap.from);
    let to = gap.until.map_or(sheet.end(), |until| sheet.column(until)).max(from + 1);
    let (sign, tint) = if none { ("█", Tint::Held) } else { ("▄", Tint::Lit) };
    for row in y..y + if none { sheet.thick() } else { 1 } {
        canvas.put(from, row, &sign.repeat(to - from), tint);
    }
    let word = if none {
        format!(" {} ", W::NoPods.text(canvas.lang))
    } else {
        format!(" {}/{} ", gap.works, gap.wanted)
    };
    if width(&word) + 2 <= to - from {
        if none {
            canvas.on(from + 1, y, &word, (Tint::OnHeld, Tint::Held));
        } else {
            canvas.put(from + 1, y, &word, Tint::Text);
        }
    }
    let long = gap.until.map(|until| format!(" {} ", short(canvas, until.since(gap.from))));
    if let Some(long) = long.filter(|long| to + width(long) <= next) {
        canvas.put(to, y, &long, if none { Tint::Wait } else { Tint::Quiet });
    }
}

/// A stretch in whole seconds, or shorter than that.
fn short(canvas: &Canvas<'_>, span: Span) -> String {
    match span.as_secs() {
        0 => number_format::span(canvas.lang, span),
        _ => format!("{} s", (span.as_nanos() + 500_000_000) / 1_000_000_000),
    }
}

/// From the moment at which something came in one branch to that in the other.
fn gained(canvas: &mut Canvas<'_>, y: usize, sheet: &Sheet, gain: &Gain) {
    let [old, new] = gain.moments.map(|at| sheet.column(at));
    let (from, to) = (old.min(new), old.max(new));
    let sooner = new < old;
    let tint = if sooner { Tint::Live } else { Tint::Wait };
    let line = "━".repeat(to.saturating_sub(from));
    canvas.put(from, y, &line, tint);
    canvas.put(from, y, if sooner { "◀" } else { "┣" }, tint);
    canvas.put(to, y, if sooner { "┫" } else { "▶" }, tint);
    let text = format!(" {} ", gain.text);
    if width(&text) + 4 <= to - from {
        canvas.centre((from + to) / 2, y, &text, tint);
    } else if to + 1 + width(&text) <= sheet.end() {
        canvas.put(to + 1, y, &text, tint);
    } else {
        canvas.right(from, y, &text, tint);
    }
}

/// One axis for both: what happened in both at the same moment, and where the reader stands.
fn time(canvas: &mut Canvas<'_>, y: usize, sheet: &Sheet, it: &Futures) {
    let known = place(it.known, &sheet.strip, sheet.track) + 1;
    canvas.put(sheet.track.from, y, &"━".repeat(known.min(sheet.track.width)), Tint::Quiet);
    for (at, _) in &it.marks {
        canvas.put(sheet.column(*at), y, "◆", Tint::Text);
    }
    canvas.put(sheet.column(it.now), y, "◉", Tint::Loud);
    canvas.put(sheet.end() + 1, y, &sheet.strip.end_words(canvas.lang), Tint::Quiet);
    let names = it.marks.iter().map(|(at, name)| (sheet.column(*at), name.as_str()));
    labels(canvas, (2, y + 1), sheet.end(), names);
    let number = |value: usize| u16::try_from(value).unwrap_or(0);
    let area = ratatui::layout::Rect {
        x: canvas.area.x + number(sheet.track.from),
        y: canvas.area.y + number(y),
        width: number(sheet.track.width),
        height: 1,
    };
    canvas.hits.push(Hit { area, what: What::Strip });
}

/// Names at their moments; one that has no room is left out.
fn labels<'n>(
    canvas: &mut Canvas<'_>,
    (mut free, y): (usize, usize),
    end: usize,
    names: impl Iterator<Item = (usize, &'n str)>,
) {
    for (column, name) in names {
        // At the right end there is room to the left.
        let start = column.min(end.saturating_sub(width(name)));
        if start >= free {
            free = canvas.put(start, y, name, Tint::Quiet) + 2;
        }
    }
}
