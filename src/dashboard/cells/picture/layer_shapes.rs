//! Draws the parts that layers are made of: cards, tiles, and the wires between them.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Card, Link, State, Tile};

use super::canvas::Canvas;
use super::machine_with_pods::Place;

/// The lines of a box: horizontal, vertical, and the corners clockwise from the top left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Edge([char; 6]);

impl Edge {
    pub(super) const THIN: Edge = Edge(['─', '│', '╭', '╮', '╯', '╰']);
    /// What is at work now.
    pub(super) const HEAVY: Edge = Edge(['━', '┃', '┏', '┓', '┛', '┗']);
    /// What holds data.
    pub(super) const DOUBLE: Edge = Edge(['═', '║', '╔', '╗', '╝', '╚']);
    /// What is not there.
    pub(super) const DASHED: Edge = Edge(['╌', '╎', '╭', '╮', '╯', '╰']);
}

/// The colour of a state; what is well has the one given.
pub(super) const fn tint_of(state: State, well: Tint) -> Tint {
    match state {
        State::Well => well,
        State::Idle => Tint::Quiet,
        State::Starting => Tint::Live,
        State::Degraded | State::Broken => Tint::Wait,
        State::Lost => Tint::Lost,
    }
}

pub(super) fn outline(
    canvas: &mut Canvas<'_>,
    at: Place,
    Edge([line, side, a, b, c, d]): Edge,
    tint: Tint,
) {
    let middle = line.to_string().repeat(at.wide.saturating_sub(2));
    let (last, right) = (at.y + at.high.saturating_sub(1), at.x + at.wide.saturating_sub(1));
    for y in at.y + 1..last {
        canvas.put(at.x, y, &side.to_string(), tint);
        canvas.put(right, y, &side.to_string(), tint);
    }
    canvas.put(at.x, at.y, &format!("{a}{middle}{b}"), tint);
    canvas.put(at.x, last, &format!("{d}{middle}{c}"), tint);
}

/// A box with the kind on its upper edge and the footer on its lower one; in one row, brackets.
pub(super) fn card(canvas: &mut Canvas<'_>, at: Place, own: &Card, edge: Edge) {
    let edge = if own.state >= State::Broken { Edge::DASHED } else { edge };
    let tint = tint_of(own.state, Tint::Quiet);
    let room = at.wide.saturating_sub(4);
    let first = if own.state == State::Idle { Tint::Quiet } else { Tint::Loud };
    if at.high < 3 {
        let line = own.lines.first().map_or("", String::as_str);
        let sign = if own.state >= State::Broken && !line.starts_with('✖') { "✖ " } else { "" };
        let texts = [format!("{sign}{}: {line}", own.kind), format!("{sign}{line}")];
        let text = texts.iter().find(|text| width(text) <= room).unwrap_or(&texts[1]);
        canvas.put(at.x, at.y, &format!("[ {:<room$} ]", ""), tint);
        canvas.put(at.x + 2, at.y, &cut(text, room), tint_of(own.state, first));
    } else {
        outline(canvas, at, edge, tint);
        canvas.put(
            at.x + 1,
            at.y,
            &format!(" {} ", cut(&own.kind, room)),
            tint_of(own.state, Tint::Text),
        );
        if !own.footer.is_empty() {
            canvas.right(
                at.x + at.wide - 1,
                at.y + at.high - 1,
                &format!(" {} ", cut(&own.footer, room)),
                tint,
            );
        }
        let rows = at.high - 2;
        let top = at.y + 1 + rows.saturating_sub(own.lines.len()) / 2;
        for (number, line) in own.lines.iter().take(rows).enumerate() {
            let tint = if number == 0 { first } else { Tint::Text };
            canvas.put(at.x + 2, top + number, &cut(line, room), tint);
        }
    }
    if let Some(target) = &own.target {
        canvas.stands_for((at.x + 1, at.y), (at.wide.saturating_sub(2), 1), target);
    }
}

/// The place of something that is not there: dashed, empty, and crossed out if it is lost.
pub(super) fn absent(canvas: &mut Canvas<'_>, at: Place, own: &Card) {
    if own.state < State::Broken || at.high < 3 {
        return card(canvas, at, own, Edge::DASHED);
    }
    let tint = tint_of(own.state, Tint::Wait);
    let first = own.lines.first().map_or("", String::as_str);
    let longest = own.lines.iter().map(|line| width(line)).max().unwrap_or(0);
    let is_beside = at.wide >= longest + 11;
    // The large cross never takes the place of the words.
    if at.high < 5 || at.high == 5 && !is_beside {
        return card(
            canvas,
            at,
            &Card { lines: vec![format!("✖ {first}")], ..own.clone() },
            Edge::DASHED,
        );
    }
    card(canvas, at, &Card { lines: Vec::new(), ..own.clone() }, Edge::DASHED);
    let x = if is_beside { at.x + 2 } else { at.middle().saturating_sub(2) };
    let top = at.y + 1 + (at.high - 5 - usize::from(!is_beside && at.high > 5)).div_ceil(2);
    for (y, line) in (top..).zip(["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"]) {
        canvas.put(x, y, line, tint);
    }
    let room = at.wide.saturating_sub(4);
    if is_beside {
        let rows = top + 3_usize.saturating_sub(own.lines.len()) / 2..top + 3;
        for (y, line) in rows.zip(&own.lines) {
            canvas.put(x + 7, y, line, Tint::Text);
        }
    } else if at.high > 5 {
        canvas.centre(at.middle(), at.y + at.high - 2, &cut(first, room), Tint::Text);
    }
}

/// A pod's sign, and its letters' colour and ground.
pub(super) const fn look(state: State) -> (&'static str, Tint, Option<Tint>) {
    match state {
        State::Well => ("●", Tint::Text, Some(Tint::Pod)),
        State::Starting => ("◐", Tint::Loud, Some(Tint::Pod)),
        State::Degraded => ("▲", Tint::OnHeld, Some(Tint::Held)),
        State::Broken => ("✖", Tint::OnHeld, Some(Tint::Held)),
        State::Idle => ("○", Tint::Quiet, None),
        State::Lost => ("◌", Tint::Quiet, None),
    }
}

/// A pod as a tile with this text; a client, which is no object, as its name.
pub(super) fn tile(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    wide: usize,
    own: &Tile,
    text: &str,
) {
    let Some(target) = &own.target else {
        let (sign, tint) = match own.state {
            State::Well | State::Starting => ("✔", Tint::Text),
            State::Idle => (" ", Tint::Quiet),
            State::Degraded | State::Broken | State::Lost => ("✖", Tint::Lost),
        };
        canvas.put(x, y, &cut(&format!("{sign} {text}"), wide), tint);
        return;
    };
    let (sign, tint, ground) = look(own.state);
    let text = format!("{:<wide$}", cut(&format!("{sign} {text}"), wide));
    match ground {
        Some(ground) => canvas.on(x, y, &text, (tint, ground)),
        None => canvas.put(x, y, &text, tint),
    };
    canvas.stands_for((x, y), (wide, 1), target);
}

/// A horizontal wire over these columns, with an arrowhead or not.
pub(super) fn wire(
    canvas: &mut Canvas<'_>,
    (from, to): (usize, usize),
    y: usize,
    (link, tint): (Link, Tint),
    head: &str,
) {
    let line = match link {
        Link::Open => "─",
        Link::Closed => "╌",
        Link::Missing => return,
    };
    let long = to.saturating_sub(from + width(head));
    canvas.put(from, y, &format!("{}{head}", line.repeat(long)), tint);
}

/// The vertical wire in column `x` that joins the rows coming from the left and going to the right.
pub(super) fn trunk(
    canvas: &mut Canvas<'_>,
    x: usize,
    (left, right): (&[usize], &[usize]),
    tint: Tint,
) {
    let all = || left.iter().chain(right).copied();
    let (Some(top), Some(bottom)) = (all().min(), all().max()) else { return };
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
        canvas.put(x, y, sign, tint);
    }
}
