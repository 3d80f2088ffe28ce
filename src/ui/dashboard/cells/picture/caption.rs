//! Draws the projector's caption above a picture, and a bookmark's note in the ordinary dashboard.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::Picture;
use crate::dashboard::screen_model::{Caption, Screen};
use crate::ui_texts::wrap_words;

use super::canvas::PictureCanvas;
use super::view_frame::{FooterLayout, PictureBounds};

/// The rows that the clock, a picture and the time axis need together. The caption has the others.
const RESERVED_ROWS: usize = 18;
/// The caption's usual height, within which the picture stays in its place from stop to stop.
const USUAL_ROWS: std::ops::RangeInclusive<usize> = 3..=7;
/// A chart needs this many more rows, and shows the reasons for a decision itself.
const CHART_EXTRA_ROWS: usize = 2;
const MARGIN: usize = 2;

struct CaptionRow {
    sign: &'static str,
    text: String,
    tint: Tint,
}

/// Wraps a text. The words of an address or a command's output can be wider than a row, and are then split.
fn wrap(text: &str, width: usize, sign: &'static str, tint: Tint) -> Vec<CaptionRow> {
    let width = width.saturating_sub(display_width(sign)).max(1);
    let mut rows = Vec::new();
    for line in wrap_words(text, width) {
        let mut row = String::new();
        for ch in line.chars() {
            if display_width(&row) + display_width(ch.encode_utf8(&mut [0; 4])) > width {
                rows.push(std::mem::take(&mut row));
            }
            row.push(ch);
        }
        rows.extend((!row.is_empty()).then_some(row));
    }
    rows.into_iter().map(|text| CaptionRow { sign, text, tint }).collect()
}

/// Keeps the first `max` rows, and marks that there were more.
fn limit(mut rows: Vec<CaptionRow>, max: usize, width: usize) -> Vec<CaptionRow> {
    if rows.len() > max {
        rows.truncate(max);
        if let Some(last) = rows.last_mut() {
            let width = width.saturating_sub(display_width(last.sign));
            last.text = truncate(&format!("{} …", last.text), width);
        }
    }
    rows
}

fn note_rows(screen: &Screen, width: usize) -> Vec<CaptionRow> {
    screen.notes.iter().flat_map(|note| wrap(note, width, "▌ ", Tint::Loud)).collect()
}

fn is_chart(screen: &Screen) -> bool {
    screen.panels.iter().any(|panel| matches!(panel.page.picture(), Some(Picture::Chart(_))))
}

fn usual_rows(canvas: &PictureCanvas<'_>, screen: &Screen) -> usize {
    let spare = canvas.height().saturating_sub(RESERVED_ROWS);
    let rows = spare.clamp(*USUAL_ROWS.start(), *USUAL_ROWS.end());
    if is_chart(screen) { rows - CHART_EXTRA_ROWS.min(rows - 2) } else { rows }
}

/// The sentences, their waits and the notes. The picture gives way to sentences and notes, but only two rows to
/// waits, which `w` also tells.
fn caption_rows(canvas: &PictureCanvas<'_>, screen: &Screen, caption: &Caption) -> Vec<CaptionRow> {
    let width = canvas.width().saturating_sub(MARGIN + 1);
    let (usual, max) = (usual_rows(canvas, screen), canvas.height() / 2);
    let notes = limit(note_rows(screen, width), max.saturating_sub(2), width);

    let mut rows = wrap(&screen.headline.says, width, "", Tint::Loud);
    rows.extend(wrap(&screen.headline.more, width, "", Tint::Text));
    let mut rows = limit(rows, (usual + 1).min(max.saturating_sub(notes.len())).max(2), width);
    for wait in &caption.waits {
        let wait = wrap(wait, width, "", Tint::Text);
        if rows.len() + wait.len() + notes.len() <= usual + 2 {
            rows.extend(wait);
        }
    }
    rows.extend(notes);
    rows
}

fn draw_rows(canvas: &mut PictureCanvas<'_>, top: usize, rows: &[CaptionRow]) {
    for (y, row) in (top..).zip(rows) {
        let sign = if canvas.ascii && !row.sign.is_empty() { "# " } else { row.sign };
        let x = canvas.draw_text(MARGIN, y, sign, Tint::Live);
        canvas.draw_text(x, y, &row.text, row.tint);
    }
}

/// Draws the stop's number and the title beside the clock, which ends in column `x`, and the caption below them.
pub(super) fn draw_caption(
    canvas: &mut PictureCanvas<'_>,
    screen: &Screen,
    caption: &Caption,
    x: usize,
) {
    let position = match (caption.number, caption.total) {
        (Some(number), Some(total)) => format!("{number}/{total}"),
        (Some(number), None) => number.to_string(),
        (None, _) => String::new(),
    };
    let x = canvas.draw_text(x + 3, 0, &position, Tint::Quiet);
    let title = truncate(&screen.title.letters(), canvas.width().saturating_sub(x + 2 * MARGIN));
    canvas.draw_right_aligned(canvas.width() - MARGIN, 0, &title, Tint::Quiet);

    let rows = caption_rows(canvas, screen, caption);
    draw_rows(canvas, 1, &rows);
}

/// The rows that remain for the picture, if the screen has a caption.
pub(super) fn bounds_below_caption(
    canvas: &PictureCanvas<'_>,
    screen: &Screen,
) -> Option<PictureBounds> {
    let rows = caption_rows(canvas, screen, screen.caption.as_ref()?).len();
    let footer = if is_chart(screen) { 0 } else { usize::from(FooterLayout::Axis.row_count()) };
    Some(PictureBounds {
        top: 1 + rows.max(usual_rows(canvas, screen)),
        bottom: canvas.height().saturating_sub(footer),
    })
}

/// Draws the notes of a screen without a caption over its last rows, and leaves the `kept_rows` below them.
pub(in crate::dashboard::cells) fn draw_notes(
    canvas: &mut PictureCanvas<'_>,
    screen: &Screen,
    kept_rows: usize,
) {
    let width = canvas.width().saturating_sub(MARGIN + 1);
    let rows = limit(note_rows(screen, width), canvas.height() / 2, width);
    let top = canvas.height().saturating_sub(kept_rows + rows.len());
    let blank = " ".repeat(canvas.width());
    for y in top..top + rows.len() {
        canvas.draw_text(0, y, &blank, Tint::Text);
    }
    draw_rows(canvas, top, &rows);
}
