//! Draws the machine state last seen by the administrator, in scenarios without Kubernetes.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    AdministratorView, ClusterPicture, LastKnownMachineState, NodeView,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{PictureCanvas, Point};
use super::machine_with_pods::CellRect;

/// Draws the administrator's current activity in a three-row box.
pub(super) fn draw_administrator(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    person: &AdministratorView,
) {
    let name = format!(" {} ", PictureLabel::Person.text(canvas.lang));
    let total_width = (display_width(&person.does) + 6)
        .clamp(display_width(&name) + 6, canvas.width().saturating_sub(4));
    let x = canvas.width().saturating_sub(total_width) / 2;
    canvas.draw_border((x, y), (total_width, 3), Tint::Rest, person.sleeps);
    canvas.draw_text(x + 2, y, &name, Tint::Text);
    draw_activity(canvas, (x + 3, y + 1), total_width.saturating_sub(6), person);
}

/// Draws the administrator's current activity, in the warning colour while they are asleep.
fn draw_activity(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    person: &AdministratorView,
) {
    let tint = if person.sleeps { Tint::Wait } else { Tint::Text };
    canvas.draw_text(x, y, &truncate(&person.does, available_width), tint);
}

/// Draws the labelled three-row strip above the machines that shows their last known state.
pub(super) fn draw_last_known_band(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    person: &AdministratorView,
    framed: bool,
) {
    let total_width = canvas.width();
    canvas.fill_background((2, y), (total_width.saturating_sub(4), 3), Tint::Band);
    let left = canvas.draw_text(4, y, PictureLabel::Known.text(canvas.lang), Tint::Quiet) + 3;
    if !framed {
        let available_width = total_width.saturating_sub(left + 4);
        let text_width = display_width(&person.does).min(available_width);
        draw_activity(
            canvas,
            (total_width.saturating_sub(4 + text_width), y),
            available_width,
            person,
        );
    }
}

/// Shows the number of running containers when there are too many machines to list.
pub(super) fn draw_container_summary(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    person: &AdministratorView,
) {
    canvas.draw_text(4, y, &person.sum, Tint::Text);
}

/// Draws a machine's last known state in two rows above it.
pub(super) fn draw_last_known_state(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    node: &NodeView,
    knowledge: &LastKnownMachineState,
) {
    let tint = if knowledge.is_wrong { Tint::Wait } else { Tint::Quiet };
    let end = canvas.draw_text(x, y, &truncate(&node.name, available_width), Tint::Text);
    canvas.add_selectable_region((x, y), (end - x, 1), &node.target);
    let fit = |full: &str, brief: &str, available_width| {
        truncate(if display_width(full) <= available_width { full } else { brief }, available_width)
    };
    let [status, ago] = &knowledge.brief;
    canvas.draw_text(
        end + 1,
        y,
        &fit(&knowledge.saw, status, (x + available_width).saturating_sub(end + 1)),
        tint,
    );
    canvas.draw_text(x, y + 1, &fit(&knowledge.ago, ago, available_width), Tint::Quiet);
}

/// Marks each machine whose address table is out of date.
pub(super) fn draw_stale_address_tables(
    canvas: &mut PictureCanvas<'_>,
    person: &AdministratorView,
    rects: &[CellRect],
) {
    for (knowledge, rect) in person.knows.iter().zip(rects) {
        if !knowledge.stale.is_empty() {
            canvas.draw_barrier((rect.x, rect.y - 1), rect.width, "▲", &knowledge.stale);
        }
    }
}

/// Draws the last known state of every machine.
pub(super) fn draw_last_known_states(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    (cluster, person): (&ClusterPicture, &AdministratorView),
    rects: &[CellRect],
) {
    for ((node, knowledge), rect) in cluster.nodes().zip(&person.knows).zip(rects) {
        draw_last_known_state(
            canvas,
            (rect.x + 2, y),
            rect.width.saturating_sub(4),
            node,
            knowledge,
        );
    }
    draw_stale_address_tables(canvas, person, rects);
}
