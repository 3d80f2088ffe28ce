//! Draws two branches on a shared time axis. Each bar shows a period in which a workload was missing some of
//! its pods.

use crate::dashboard::cells::styled_line::{display_width, truncate, wrap_styled_text};
use crate::dashboard::cells::timeline_strip::{AxisRange, column_at};
use crate::dashboard::cells::{ClickableRegion, HitTarget};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::{Block, Table, Text};
use crate::dashboard::picture::{AvailabilityGap, BranchComparison, BranchOutcome};
use crate::dashboard::screen_model::TimelineStrip;
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;

use super::branch_result_numbers::draw_result_table;
use super::canvas::PictureCanvas;
use super::time_axis;

/// The maximum number of workloads shown for each branch.
const MAX_WORKLOADS: usize = 4;
const MAX_ROWS_PER_WORKLOAD: usize = 4;
/// The number of figures that take precedence over the bars of further workloads.
const MIN_FIGURES: usize = 3;

struct BranchLayout {
    strip: TimelineStrip,
    track: AxisRange,
    /// The number of workloads shown.
    rows: usize,
    /// Whether any requests were lost.
    losses: bool,
    /// Rows per workload, which grows with the screen height.
    step: usize,
}

impl BranchLayout {
    fn column_for_time(&self, at: SimTime) -> usize {
        self.track.from + column_at(at, &self.strip, self.track)
    }

    fn end_column(&self) -> usize {
        self.track.from + self.track.width
    }

    fn branch_height(&self) -> usize {
        let rows = self.rows + usize::from(self.losses);
        1 + rows * self.step
    }

    fn bar_height(&self) -> usize {
        self.step.saturating_sub(1).max(1)
    }
}

/// `blocks` are those of the comparison's page, which include the table and the legend.
pub(super) fn draw_branch_comparison(
    canvas: &mut PictureCanvas<'_>,
    top: usize,
    comparison: &BranchComparison,
    blocks: &[Block],
) {
    let (total_width, height) = (canvas.width(), canvas.height());
    let strip = TimelineStrip {
        now: comparison.now,
        known: comparison.known,
        end: comparison.end,
        marks: Vec::new(),
    };
    let from = if total_width >= 100 { 24 } else { 17 };
    let tail = display_width(&strip.end_words(canvas.lang)) + 3;
    let track = AxisRange { from, width: total_width.saturating_sub(from + tail).max(8) };
    let losses = comparison.sides.iter().any(|side| side.lost > 0);
    let rows = comparison.sides[0].rows.len().min(MAX_WORKLOADS);
    let mut layout = BranchLayout { strip, track, rows, losses, step: MAX_ROWS_PER_WORKLOAD };
    let (table, legend) = match blocks {
        [_, Block::Table(table), Block::Prose(legend), ..] => (table, &legend[..]),
        _ => (&Table::default(), &[][..]),
    };
    let wrap = |text: &Text| wrap_styled_text(text, total_width.saturating_sub(4));
    let differences: Vec<Text> =
        comparison.why.iter().flat_map(|text| wrap(&Text::plain(text.as_str()))).collect();
    let legend: Vec<Text> = legend.iter().flat_map(wrap).collect();
    // Besides the branches, there are a row between them, the labelled axis and the table's header.
    let needed = |layout: &BranchLayout| top + 2 * layout.branch_height() + 4 + differences.len();
    while layout.step > 1 && needed(&layout) + table.rows.len() + legend.len() + 2 > height {
        layout.step -= 1;
    }
    while layout.rows > 1 && needed(&layout) + table.rows.len().min(MIN_FIGURES) > height {
        layout.rows -= 1;
    }
    let second = top + layout.branch_height() + 1;
    draw_branch(canvas, top, &layout, &comparison.sides[0]);
    draw_branch(canvas, second, &layout, &comparison.sides[1]);
    let axis = (second + layout.branch_height()).min(height.saturating_sub(2));
    draw_time_axis(canvas, axis, &layout, comparison);
    let free = height.saturating_sub(needed(&layout));
    let figures =
        table.rows.len().min(free.saturating_sub(legend.len()).max(MIN_FIGURES)).min(free);
    let spacing = usize::from(free >= figures + legend.len() + 2);
    let mut row = axis + 2 + spacing;
    if figures > 0 {
        draw_result_table(canvas, row, table, figures);
        row += 1 + figures + spacing;
    }
    let lines = differences.iter().map(|line| (line, Tint::Text));
    let legend = legend.iter().filter(|_| row + differences.len() + legend.len() <= height);
    for (y, (line, tint)) in (row..height).zip(lines.chain(legend.map(|line| (line, Tint::Quiet))))
    {
        canvas.draw_text(2, y, &line.letters(), tint);
    }
}

/// Draws the branch's name, a row for each workload, and its lost requests.
fn draw_branch(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    layout: &BranchLayout,
    side: &BranchOutcome,
) {
    let name = canvas.draw_text(2, y, &truncate(&side.name, layout.track.from - 3), Tint::Loud);
    let note = format!(" · {}", side.note);
    let fits = !side.note.is_empty() && name + display_width(&note) < layout.track.from;
    let name = if fits { canvas.draw_text(name, y, &note, Tint::Quiet) } else { name };
    let names = side.marks.iter().map(|(at, name)| (layout.column_for_time(*at), name.as_str()));
    draw_mark_labels(canvas, (name + 2, y), layout.end_column(), names);
    let mut row = y + 1;
    for workload in side.rows.iter().take(layout.rows) {
        canvas.draw_text(4, row, &truncate(&workload.name, layout.track.from - 6), Tint::Text);
        canvas.draw_text(layout.track.from, row, &"─".repeat(layout.track.width), Tint::Rest);
        let mut next = workload.gaps.iter().skip(1).map(|gap| layout.column_for_time(gap.from));
        // Adjoining bars are one shortage with different counts, so the duration after them covers them all.
        let (mut since, mut previous_end) = (SimTime::ZERO, None);
        for gap in &workload.gaps {
            if std::mem::replace(&mut previous_end, gap.until) != Some(gap.from) {
                since = gap.from;
            }
            let next = next.next().unwrap_or(layout.end_column());
            draw_outage_bar(canvas, row, layout, (*gap, since, next));
        }
        row += layout.step;
    }
    if layout.losses {
        let lost = number_format::format_count(canvas.lang, side.lost);
        let tint = if side.lost > 0 { Tint::Lost } else { Tint::Quiet };
        let text = PictureLabel::Lost.fill(canvas.lang, &[("count", lost)]);
        canvas.draw_text(4, row, &text, tint);
        let columns = time_axis::peaks_per_column(layout.track, (&layout.strip, &side.seconds));
        let max = side.seconds.iter().map(|counts| counts.all()).max().unwrap_or(0);
        for (column, found) in columns.into_iter().enumerate() {
            let lost = found.map_or(0, |counts| counts.lost);
            if lost > 0 {
                let sign = if lost * 4 > max { "█" } else { "▄" };
                for row in row..row + if sign == "█" { layout.bar_height() } else { 1 } {
                    canvas.draw_text(layout.track.from + column, row, sign, Tint::Lost);
                }
            }
        }
    }
}

/// Draws an outage as a bar, at full height if no pod was available and at half height if some were.
fn draw_outage_bar(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    layout: &BranchLayout,
    (gap, since, next): (AvailabilityGap, SimTime, usize),
) {
    let is_down = gap.works == 0;
    let from = layout.column_for_time(gap.from);
    let to =
        gap.until.map_or(layout.end_column(), |until| layout.column_for_time(until)).max(from + 1);
    let (sign, tint) = if is_down { ("█", Tint::Held) } else { ("▄", Tint::Lit) };
    for row in y..y + if is_down { layout.bar_height() } else { 1 } {
        canvas.draw_text(from, row, &sign.repeat(to - from), tint);
    }
    let label = if is_down {
        format!(" {} ", BranchOutcomeText::NoPods.text(canvas.lang))
    } else {
        format!(" {}/{} ", gap.works, gap.wanted)
    };
    if display_width(&label) + 2 <= to - from {
        if is_down {
            canvas.draw_on_background(from + 1, y, &label, Tint::OnHeld, Tint::Held);
        } else {
            canvas.draw_text(from + 1, y, &label, Tint::Text);
        }
    }
    let duration =
        gap.until.map(|until| format!(" {} ", format_seconds(canvas, until.since(since))));
    if let Some(duration) = duration.filter(|duration| to + display_width(duration) <= next) {
        canvas.draw_text(to, y, &duration, if is_down { Tint::Wait } else { Tint::Quiet });
    }
}

/// Rounds to whole seconds, unless the duration is under a second.
fn format_seconds(canvas: &PictureCanvas<'_>, span: Span) -> String {
    match span.as_secs() {
        0 => number_format::format_span(canvas.lang, span),
        _ => format!("{} s", (span.as_nanos() + 500_000_000) / 1_000_000_000),
    }
}

/// Draws the shared axis with the cursor and the marks common to both branches.
fn draw_time_axis(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    layout: &BranchLayout,
    comparison: &BranchComparison,
) {
    let simulated = column_at(comparison.known, &layout.strip, layout.track) + 1;
    canvas.draw_text(
        layout.track.from,
        y,
        &"━".repeat(simulated.min(layout.track.width)),
        Tint::Quiet,
    );
    for (at, _) in &comparison.marks {
        canvas.draw_text(layout.column_for_time(*at), y, "◆", Tint::Text);
    }
    canvas.draw_text(layout.column_for_time(comparison.now), y, "◉", Tint::Loud);
    canvas.draw_text(layout.end_column() + 1, y, &layout.strip.end_words(canvas.lang), Tint::Quiet);
    let names =
        comparison.marks.iter().map(|(at, name)| (layout.column_for_time(*at), name.as_str()));
    draw_mark_labels(canvas, (2, y + 1), layout.end_column(), names);
    let number = |value: usize| u16::try_from(value).unwrap_or(0);
    let area = ratatui::layout::Rect {
        x: canvas.area.x + number(layout.track.from),
        y: canvas.area.y + number(y),
        width: number(layout.track.width),
        height: 1,
    };
    canvas.hits.push(ClickableRegion { area, what: HitTarget::Strip });
}

/// Draws the labels of the timeline markers, omitting those that do not fit.
fn draw_mark_labels<'n>(
    canvas: &mut PictureCanvas<'_>,
    (mut free, y): (usize, usize),
    end: usize,
    names: impl Iterator<Item = (usize, &'n str)>,
) {
    for (column, name) in names {
        // Near the right edge, shift the label left.
        let start = column.min(end.saturating_sub(display_width(name)));
        if start >= free {
            free = canvas.draw_text(start, y, name, Tint::Quiet) + 2;
        }
    }
}
