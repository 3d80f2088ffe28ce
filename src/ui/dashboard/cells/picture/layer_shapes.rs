//! Draws the shapes used by layers: cards, tiles and connecting wires.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ElementState, ObjectCard, PodOrClientTile, WireState};

use super::canvas::{PictureCanvas, Point};
use super::machine_with_pods::CellRect;

/// The characters of a box border: horizontal, vertical, and the corners clockwise from the top left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BorderChars([char; 6]);

impl BorderChars {
    pub(super) const THIN: BorderChars = BorderChars(['─', '│', '╭', '╮', '╯', '╰']);
    /// The border of an active element.
    pub(super) const HEAVY: BorderChars = BorderChars(['━', '┃', '┏', '┓', '┛', '┗']);
    /// The border of a data store.
    pub(super) const DOUBLE: BorderChars = BorderChars(['═', '║', '╔', '╗', '╝', '╚']);
    /// The border of a missing element.
    pub(super) const DASHED: BorderChars = BorderChars(['╌', '╎', '╭', '╮', '╯', '╰']);
}

/// Returns the colour for `state`, or `healthy` if nothing is wrong.
pub(super) const fn state_tint(state: ElementState, healthy: Tint) -> Tint {
    match state {
        ElementState::Well => healthy,
        ElementState::Idle => Tint::Quiet,
        ElementState::Starting => Tint::Live,
        ElementState::Degraded | ElementState::Broken => Tint::Wait,
        ElementState::Lost => Tint::Lost,
    }
}

pub(super) fn draw_outline(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    BorderChars([line, side, a, b, c, d]): BorderChars,
    tint: Tint,
) {
    let middle = line.to_string().repeat(rect.width.saturating_sub(2));
    let (last, right) =
        (rect.y + rect.height.saturating_sub(1), rect.x + rect.width.saturating_sub(1));
    for y in rect.y + 1..last {
        canvas.draw_text(rect.x, y, &side.to_string(), tint);
        canvas.draw_text(right, y, &side.to_string(), tint);
    }
    canvas.draw_text(rect.x, rect.y, &format!("{a}{middle}{b}"), tint);
    canvas.draw_text(rect.x, last, &format!("{d}{middle}{c}"), tint);
}

/// Draws a box with the kind in its top border and the footer in its bottom border. Uses brackets if the
/// height is too small.
pub(super) fn draw_card(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    card: &ObjectCard,
    edge: BorderChars,
) {
    let edge = if card.state >= ElementState::Broken { BorderChars::DASHED } else { edge };
    let tint = state_tint(card.state, Tint::Quiet);
    let available_width = rect.width.saturating_sub(4);
    let first = if card.state == ElementState::Idle { Tint::Quiet } else { Tint::Loud };
    if rect.height < 3 {
        let line = card.lines.first().map_or("", String::as_str);
        let sign = if card.state >= ElementState::Broken && !line.starts_with('✖') {
            "✖ "
        } else {
            ""
        };
        let texts = [format!("{sign}{}: {line}", card.kind), format!("{sign}{line}")];
        let text =
            texts.iter().find(|text| display_width(text) <= available_width).unwrap_or(&texts[1]);
        canvas.draw_text(rect.x, rect.y, &format!("[ {:<available_width$} ]", ""), tint);
        canvas.draw_text(
            rect.x + 2,
            rect.y,
            &truncate(text, available_width),
            state_tint(card.state, first),
        );
    } else {
        draw_outline(canvas, rect, edge, tint);
        canvas.draw_text(
            rect.x + 1,
            rect.y,
            &format!(" {} ", truncate(&card.kind, available_width)),
            state_tint(card.state, Tint::Text),
        );
        if !card.footer.is_empty() {
            canvas.draw_right_aligned(
                rect.x + rect.width - 1,
                rect.y + rect.height - 1,
                &format!(" {} ", truncate(&card.footer, available_width)),
                tint,
            );
        }
        let rows = rect.height - 2;
        let top = rect.y + 1 + rows.saturating_sub(card.lines.len()) / 2;
        for (number, line) in card.lines.iter().take(rows).enumerate() {
            let tint = if number == 0 { first } else { Tint::Text };
            canvas.draw_text(rect.x + 2, top + number, &truncate(line, available_width), tint);
        }
    }
    if let Some(target) = &card.target {
        canvas.add_selectable_region(
            (rect.x + 1, rect.y),
            (rect.width.saturating_sub(2), 1),
            target,
        );
    }
}

/// Draws a dashed placeholder, crossed out if the element is lost.
pub(super) fn draw_missing_card(canvas: &mut PictureCanvas<'_>, rect: CellRect, card: &ObjectCard) {
    if card.state < ElementState::Broken || rect.height < 3 {
        return draw_card(canvas, rect, card, BorderChars::DASHED);
    }
    let tint = state_tint(card.state, Tint::Wait);
    let first = card.lines.first().map_or("", String::as_str);
    let longest = card.lines.iter().map(|line| display_width(line)).max().unwrap_or(0);
    let is_beside = rect.width >= longest + 11;
    // Draw the large cross only if the text fits too.
    if rect.height < 5 || rect.height == 5 && !is_beside {
        return draw_card(
            canvas,
            rect,
            &ObjectCard { lines: vec![format!("✖ {first}")], ..card.clone() },
            BorderChars::DASHED,
        );
    }
    draw_card(canvas, rect, &ObjectCard { lines: Vec::new(), ..card.clone() }, BorderChars::DASHED);
    let x = if is_beside { rect.x + 2 } else { rect.center_column().saturating_sub(2) };
    let top =
        rect.y + 1 + (rect.height - 5 - usize::from(!is_beside && rect.height > 5)).div_ceil(2);
    for (y, line) in (top..).zip(["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"]) {
        canvas.draw_text(x, y, line, tint);
    }
    let available_width = rect.width.saturating_sub(4);
    if is_beside {
        let rows = top + 3_usize.saturating_sub(card.lines.len()) / 2..top + 3;
        for (y, line) in rows.zip(&card.lines) {
            canvas.draw_text(x + 7, y, line, Tint::Text);
        }
    } else if rect.height > 5 {
        canvas.draw_centered(
            rect.center_column(),
            rect.y + rect.height - 2,
            &truncate(first, available_width),
            Tint::Text,
        );
    }
}

/// Returns a pod's icon, text colour and background.
pub(super) const fn tile_style(state: ElementState) -> (&'static str, Tint, Option<Tint>) {
    match state {
        ElementState::Well => ("●", Tint::Text, Some(Tint::Pod)),
        ElementState::Starting => ("◐", Tint::Loud, Some(Tint::Pod)),
        ElementState::Degraded => ("▲", Tint::OnHeld, Some(Tint::Held)),
        ElementState::Broken => ("✖", Tint::OnHeld, Some(Tint::Held)),
        ElementState::Idle => ("○", Tint::Quiet, None),
        ElementState::Lost => ("◌", Tint::Quiet, None),
    }
}

/// Draws a pod as a tile. A client is not an API object and is drawn as plain text.
pub(super) fn draw_tile(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    width: usize,
    tile: &PodOrClientTile,
    text: &str,
) {
    let Some(target) = &tile.target else {
        let (sign, tint) = match tile.state {
            ElementState::Well | ElementState::Starting => ("✔", Tint::Text),
            ElementState::Idle => (" ", Tint::Quiet),
            ElementState::Degraded | ElementState::Broken | ElementState::Lost => ("✖", Tint::Lost),
        };
        canvas.draw_text(x, y, &truncate(&format!("{sign} {text}"), width), tint);
        return;
    };
    let (sign, tint, background) = tile_style(tile.state);
    let text = format!("{:<width$}", truncate(&format!("{sign} {text}"), width));
    match background {
        Some(background) => canvas.draw_on_background(x, y, &text, tint, background),
        None => canvas.draw_text(x, y, &text, tint),
    };
    canvas.add_selectable_region((x, y), (width, 1), target);
}

/// Draws a horizontal wire with an optional arrowhead.
pub(super) fn draw_wire(
    canvas: &mut PictureCanvas<'_>,
    from: usize,
    to: usize,
    y: usize,
    link: WireState,
    tint: Tint,
    head: &str,
) {
    let line = match link {
        WireState::Open => "─",
        WireState::Closed => "╌",
        WireState::Missing => return,
    };
    let length = to.saturating_sub(from + display_width(head));
    canvas.draw_text(from, y, &format!("{}{head}", line.repeat(length)), tint);
}

/// Draws a vertical wire in column `x` that joins the incoming and outgoing rows.
pub(super) fn draw_vertical_wire(
    canvas: &mut PictureCanvas<'_>,
    x: usize,
    (left, right): (&[usize], &[usize]),
    tint: Tint,
) {
    let rows = || left.iter().chain(right).copied();
    let (Some(top), Some(bottom)) = (rows().min(), rows().max()) else { return };
    for y in (top..=bottom).filter(|_| top < bottom) {
        let sign = match (y > top, y < bottom, left.contains(&y), right.contains(&y)) {
            (true, true, true, true) => "┼",
            (true, true, true, false) => "┤",
            (true, true, false, true) => "├",
            (_, _, false, false) => "│",
            (false, _, true, true) => "┬",
            (false, _, true, false) => "╮",
            (false, _, false, true) => "╭",
            (true, false, true, true) => "┴",
            (true, false, true, false) => "╯",
            (true, false, false, true) => "╰",
        };
        canvas.draw_text(x, y, sign, tint);
    }
}
