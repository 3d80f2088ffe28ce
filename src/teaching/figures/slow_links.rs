//! Slow or lossy links between etcd's members: a wavy line in the ring, and its caption below.

use std::fmt::Write as _;

use crate::dashboard::picture::SlowLink;

use super::canvas::{Point, StatusColor, SvgCanvas};
use super::text_fit::LINE_HEIGHT;

const HALF_WAVE_LENGTH: i32 = 7;
/// The distance of a wave's control point from the straight line.
const WAVE_HEIGHT: i32 = 7;
/// The width of the ring, and of the sample of the line before a caption.
const RING_WIDTH: i32 = 326;
const SAMPLE_WIDTH: i32 = 35;

/// Draws a wavy line, which is broken if the link loses packets.
pub(super) fn draw_link(canvas: &mut SvgCanvas, link: &SlowLink, from: Point, to: Point) {
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let length = (dx * dx + dy * dy).isqrt().max(1);
    let count = (length / HALF_WAVE_LENGTH).max(1);
    let along =
        |halves: i32| (from.0 + dx * halves / (2 * count), from.1 + dy * halves / (2 * count));
    let mut path = format!("M{} {}", from.0, from.1);
    for wave in 0..count {
        let side = if wave % 2 == 0 { WAVE_HEIGHT } else { -WAVE_HEIGHT };
        let (middle, end) = (along(2 * wave + 1), along(2 * wave + 2));
        let control = (middle.0 - dy * side / length, middle.1 + dx * side / length);
        // Writing to a String cannot fail.
        let _ = if link.is_lossy && wave % 3 == 2 {
            write!(path, "M{} {}", end.0, end.1)
        } else {
            write!(path, "Q{} {} {} {}", control.0, control.1, end.0, end.1)
        };
    }
    canvas.draw_path("pen", &path);
}

/// Says below the ring what each kind of line stands for. Returns the y coordinate of the bottom edge.
pub(super) fn draw_captions(canvas: &mut SvgCanvas, links: &[SlowLink], mut bottom: i32) -> i32 {
    let x = canvas.page.x;
    for link in links {
        canvas.open_group(StatusColor::Warning, None);
        draw_link(canvas, link, (x, bottom + 13), (x + SAMPLE_WIDTH, bottom + 13));
        let (at, width) = ((x + SAMPLE_WIDTH + 7, bottom + 18), RING_WIDTH - SAMPLE_WIDTH - 7);
        bottom = canvas.draw_wrapped_text("c", at, width, &link.caption()) - LINE_HEIGHT + 2;
        canvas.close_group();
    }
    bottom
}
