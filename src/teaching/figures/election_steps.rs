//! The steps of an election, below the ring of its members: a sequence diagram, or a list on a phone.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ArrowState, ElectionPicture, ElectionRow};
use crate::narration::number_format::format_timestamp;

use super::canvas::{Rect, StatusColor, SvgCanvas, to_i32};
use super::text_fit::{LINE_HEIGHT, text_width};

const DIAGRAM_ROWS: usize = 8;
const LIST_ROWS: usize = 5;
const ROW_HEIGHT: i32 = 20;
const TIME_WIDTH: i32 = 54;

/// Draws the election's steps, and a line that says what in Kubernetes is waiting for a leader. Returns the y
/// coordinate of the bottom edge.
pub(super) fn draw_steps(canvas: &mut SvgCanvas, election: &ElectionPicture, top: i32) -> i32 {
    let page = canvas.page;
    if canvas.narrow {
        for (row, y) in election
            .main_rows(LIST_ROWS)
            .into_iter()
            .zip((top + 13..).step_by(LINE_HEIGHT as usize))
        {
            draw_list_item(canvas, election, row, y);
        }
        return top + to_i32(LIST_ROWS) * LINE_HEIGHT;
    }
    let area = Rect::new(page.x + TIME_WIDTH, top, page.w - TIME_WIDTH, 0);
    let lanes: Vec<i32> = area.columns(election.seats.len(), 0).map(Rect::center_x).collect();
    let bottom = top + 26 + to_i32(DIAGRAM_ROWS) * ROW_HEIGHT;
    for (member, x) in election.seats.iter().zip(&lanes) {
        canvas.draw_text("m s", (*x, top + 14), area.w / to_i32(lanes.len()), &member.name);
        canvas.draw_rect("track lane", Rect::new(x - 1, top + 20, 2, bottom - top - 20));
    }
    for (row, y) in
        election.main_rows(DIAGRAM_ROWS).into_iter().zip((top + 36..).step_by(ROW_HEIGHT as usize))
    {
        if row.is_current {
            canvas.draw_rect(
                "mark",
                Rect::new(page.x - 4, y - ROW_HEIGHT / 2, page.w + 4, ROW_HEIGHT),
            );
        }
        draw_time(canvas, row, y + 4);
        draw_row(canvas, row, &lanes, y);
    }
    let Some((is_waiting, text)) = &election.waiting else { return bottom };
    if election.marks_waiting() {
        canvas.draw_rect("mark", Rect::new(page.x - 4, bottom + 1, page.w + 4, ROW_HEIGHT - 2));
    }
    canvas.open_group(if *is_waiting { StatusColor::Warning } else { StatusColor::Plain }, None);
    canvas.draw_text("c", (page.x, bottom + 16), page.w, &format!("Kubernetes · {text}"));
    canvas.close_group();
    bottom + 20
}

fn tone_of(row: &ElectionRow) -> StatusColor {
    let tones = [
        (Tint::Live, StatusColor::Healthy),
        (Tint::Wait, StatusColor::Warning),
        (Tint::Lost, StatusColor::Lost),
    ];
    tones
        .into_iter()
        .find(|(tint, _)| *tint == row.tint)
        .map_or(StatusColor::Plain, |(_, tone)| tone)
}

fn draw_time(canvas: &mut SvgCanvas, row: &ElectionRow, y: i32) {
    let time = format_timestamp(canvas.lang, row.at);
    let class = if row.is_current { "" } else { "q" };
    canvas.draw_text(class, (canvas.page.x, y), TIME_WIDTH - 4, time.trim_end_matches(" s"));
}

fn draw_list_item(canvas: &mut SvgCanvas, election: &ElectionPicture, row: &ElectionRow, y: i32) {
    let name = election.seats.get(row.lane).map_or("", |member| member.name.as_str());
    let numbers: Vec<String> = row.peers.iter().map(|(peer, _)| (peer + 1).to_string()).collect();
    let text = match (numbers.is_empty(), row.is_answer) {
        (true, _) if row.label.starts_with(name) => row.label.clone(),
        (true, _) => format!("{name}: {}", row.label),
        (false, true) => format!("etcd-{} → {}: {}", numbers.join(","), row.lane + 1, row.label),
        (false, false) => format!("{name} → {}: {}", numbers.join(","), row.label),
    };
    let (tone, page) = (tone_of(row), canvas.page);
    if row.is_current {
        canvas.draw_rect("mark", Rect::new(page.x - 2, y - 13, page.w + 2, LINE_HEIGHT));
    }
    draw_time(canvas, row, y);
    canvas.open_group(tone, None);
    let class = if tone == StatusColor::Plain { "" } else { "c" };
    canvas.draw_text(class, (page.x + TIME_WIDTH, y), page.w - TIME_WIDTH, &text);
    if row.is_struck_out {
        let (left, width) = (page.x + TIME_WIDTH, text_width(&text, false));
        canvas.draw_line("wire", (left, y - 4), ((left + width).min(page.right()), y - 4));
    }
    canvas.close_group();
}

fn draw_row(canvas: &mut SvgCanvas, row: &ElectionRow, lanes: &[i32], y: i32) {
    let (Some(&x), tone) = (lanes.get(row.lane), tone_of(row)) else { return };
    let peers = row.peers.iter().filter_map(|(peer, state)| Some((*lanes.get(*peer)?, *state)));
    let width = text_width(&row.label, false) + 10;
    canvas.open_group(tone, None);
    // A cross on the way to another member would make that message look blocked.
    let is_passed = |lane: i32| {
        let mut delivered = peers.clone().filter(|(_, state)| *state != ArrowState::Lost);
        delivered.any(|(other, _)| (x.min(other)..=x.max(other)).contains(&lane))
    };
    for (peer, state) in peers.clone() {
        let (from, to) = if row.is_answer { (peer, x) } else { (x, peer) };
        let direction = (to - from).signum();
        let end = if state == ArrowState::InFlight { to - 24 * direction } else { to };
        let is_delivered = matches!(state, ArrowState::Arrived | ArrowState::InFlight);
        canvas.draw_line(if is_delivered { "wire" } else { "gap" }, (from, y), (end, y));
        canvas.draw_circle("ink", (from, y), 3);
        if is_delivered {
            canvas.draw_path("ink", &format!("M{end} {y}l{} -5v10z", -9 * direction));
        } else if state == ArrowState::Lost && !is_passed(peer) {
            canvas.draw_cross("pen", (end, y), 4);
        }
    }
    // The label lies on the arrow to the nearest peer that received it, or beside the member's lane.
    let nearest = peers.min_by_key(|(peer, state)| (*state == ArrowState::Lost, peer.abs_diff(x)));
    let beside = |edge: i32, other: i32| {
        let fits = edge + width + 10 <= canvas.page.right();
        if fits { edge + 10 } else { other - 10 - width }
    };
    let left = match nearest {
        Some((peer, _)) if (peer - x).abs() >= width + 24 => (x + peer - width) / 2,
        Some((peer, _)) => beside(x.max(peer), x.min(peer)),
        None => beside(x, x),
    };
    if nearest.is_none() {
        canvas.draw_status_icon(
            if tone == StatusColor::Plain { StatusColor::Off } else { tone },
            (x, y),
        );
    }
    canvas.draw_rect("box", Rect::new(left, y - 9, width, 18));
    canvas.draw_text("m", (left + width / 2, y + 4), width, &row.label);
    if row.is_struck_out {
        canvas.draw_line("wire", (left + 3, y), (left + width - 3, y));
    }
    for (lane, ticks) in &row.timers {
        if let Some(x) = lanes.get(*lane).filter(|x| !(left - 44..left + width).contains(x)) {
            canvas.draw_text("q", (x + 6, y + 4), 60, ticks);
        }
    }
    canvas.close_group();
}
