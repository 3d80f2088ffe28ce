//! Draws the time axis of every view, with successful requests above it and lost requests below it.

use crate::dashboard::cells::timeline_strip::{self, AxisRange, column_at};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::screen_model::TimelineStrip;
use crate::kernel::{SimTime, Span};
use crate::narration::story::stops::LabelKind;
use crate::observe::ResponseCounts;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::PictureCanvas;
use super::view_frame::FooterLayout;

/// The height of the timeline. It has one row each for successful requests, the axis, lost requests and
/// marker labels.
pub(super) const ROWS: usize = 4;

/// Draws the axis in row `y`, plus the rows that `footer` includes. Returns the axis's column range.
pub(super) fn draw_timeline(
    canvas: &mut PictureCanvas<'_>,
    (y, footer): (usize, FooterLayout),
    strip: &TimelineStrip,
    seconds: &[ResponseCounts],
) -> AxisRange {
    let end = strip.end_words(canvas.lang);
    let from = if seconds.iter().any(|counts| counts.all() > 0) { 11 } else { 4 };
    let tail = crate::dashboard::cells::styled_line::display_width(&end) + 4;
    let track = AxisRange { from, width: canvas.width().saturating_sub(from + tail).max(8) };
    if footer != FooterLayout::Axis {
        let above = y.checked_sub(1).filter(|_| footer == FooterLayout::Full);
        draw_request_bars(canvas, above, y + 1, track, strip, seconds);
    }
    draw_axis(canvas, y, track, strip);
    canvas.draw_text(track.from + track.width + 2, y, &end, Tint::Quiet);
    let names = timeline_strip::render_mark_labels(
        &TimelineStrip { known: strip.now, ..strip.clone() },
        track,
    );
    let text: String = names.spans.iter().map(|span| span.text.as_str()).collect();
    let indent = text.len() - text.trim_start().len();
    canvas.draw_text(
        indent,
        y + if footer == FooterLayout::Axis { 1 } else { 2 },
        text.trim(),
        Tint::Quiet,
    );
    track
}

const BAR_SYMBOLS: [&str; 8] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

fn draw_request_bars(
    canvas: &mut PictureCanvas<'_>,
    above: Option<usize>,
    below: usize,
    track: AxisRange,
    strip: &TimelineStrip,
    seconds: &[ResponseCounts],
) {
    let label = |key: PictureLabel| key.text(canvas.lang);
    let (served, lost) = (label(PictureLabel::AnsweredRate), label(PictureLabel::LostRate));
    let max = seconds.iter().map(|counts| counts.all()).max().unwrap_or(0).max(1);
    if let Some(y) = above.filter(|_| seconds.iter().any(|counts| counts.served > 0)) {
        canvas.draw_text(2, y, served, Tint::Quiet);
    }
    if seconds.iter().any(|counts| counts.lost > 0) {
        canvas.draw_text(2, below, lost, Tint::Lost);
    }
    let columns = peaks_per_column(track, (strip, seconds));
    // A second that spans several columns fills all of them.
    let fills = millis_per_column(strip, track) < 1_000;
    let mut before = ResponseCounts::default();
    for (column, peak) in
        columns.into_iter().enumerate().take(column_at(strip.now, strip, track) + 1)
    {
        let answers = peak.unwrap_or(if fills { before } else { ResponseCounts::default() });
        before = answers;
        if let Some(y) = above.filter(|_| answers.served > 0) {
            let height = usize::try_from(answers.served * 7 / max).unwrap_or(7).min(7);
            canvas.draw_text(track.from + column, y, BAR_SYMBOLS[height], Tint::Lit);
        }
        if answers.lost > 0 {
            let sign = if answers.lost * 2 > max { "█" } else { "▀" };
            canvas.draw_text(track.from + column, below, sign, Tint::Lost);
        }
    }
}

/// Returns the peak request counts for each column, so that a short burst of losses stays visible.
pub(super) fn peaks_per_column(
    track: AxisRange,
    (strip, seconds): (&TimelineStrip, &[ResponseCounts]),
) -> Vec<Option<ResponseCounts>> {
    let mut columns = vec![None; track.width];
    for (second, answers) in (0..).zip(seconds) {
        // Skip the incomplete current second, which would look like a dip.
        let served = if second == strip.now.as_secs() { 0 } else { answers.served };
        if second == strip.now.as_secs() && answers.lost == 0 {
            continue;
        }
        let at = column_at(SimTime::ZERO + Span::secs(second), strip, track);
        if let Some(column) = columns.get_mut(at) {
            let max: &mut ResponseCounts = column.get_or_insert_default();
            max.served = max.served.max(served);
            max.lost = max.lost.max(answers.lost);
        }
    }
    columns
}

fn millis_per_column(strip: &TimelineStrip, track: AxisRange) -> u64 {
    let columns = u64::try_from(track.width).unwrap_or(1).max(1);
    strip.end.as_nanos() / 1_000_000 / columns
}

/// Draws the time axis. Future markers are hidden, because they would reveal the answer to a prediction.
fn draw_axis(canvas: &mut PictureCanvas<'_>, y: usize, track: AxisRange, strip: &TimelineStrip) {
    let now = column_at(strip.now, strip, track);
    canvas.draw_text(track.from, y, &"━".repeat(now), Tint::Quiet);
    for column in (now + 2..track.width).step_by(2) {
        canvas.draw_text(track.from + column, y, "·", Tint::Rest);
    }
    let past = || strip.marks.iter().filter(|mark| mark.at <= strip.now);
    for mark in past().filter(|mark| mark.kind == LabelKind::Outcome) {
        canvas.draw_text(track.from + column_at(mark.at, strip, track), y, "●", Tint::Quiet);
    }
    for mark in past().filter(|mark| mark.kind != LabelKind::Outcome) {
        canvas.draw_text(track.from + column_at(mark.at, strip, track), y, "◆", Tint::Text);
    }
    canvas.draw_text(track.from + now, y, "◉", Tint::Loud);
}
