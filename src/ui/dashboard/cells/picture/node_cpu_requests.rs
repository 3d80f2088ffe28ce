//! Draws a machine's CPU allocation. A pod's width is proportional to its request, which shows why a pending
//! pod does not fit.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::NodeView;
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::PictureCanvas;
use super::machine_with_pods::CellRect;

/// Draws a machine's CPU cores, filled by its pods' requests.
pub(super) fn draw_cpu_requests(canvas: &mut PictureCanvas<'_>, rect: CellRect, node: &NodeView) {
    let capacity = usize::try_from(node.cpu).unwrap_or(0).max(1);
    let rows = capacity.div_ceil(1_000).clamp(1, rect.height.saturating_sub(2).max(1));
    let step = if rect.height >= 7 && rows * 2 < rect.height { 2 } else { 1 };
    // Start one row higher if the cores would overlap the bottom border.
    let top = if rows * step + 1 < rect.height { step } else { 1 };
    let width = rect.width - 2;
    let cells = rows * width;
    let position = |cell: usize| (rect.x + 1 + cell % width, rect.y + top + cell / width * step);
    let free = "░".repeat(width);
    for row in 0..rows {
        let (x, y) = position(row * width);
        canvas.draw_text(x, y, &free, Tint::Quiet);
        if top == 2 && rows * 1_000 == capacity {
            let core = PictureLabel::Core.fill(canvas.lang, &[("number", (row + 1).to_string())]);
            canvas.draw_text(x + 1, y - 1, &truncate(&core, width - 1), Tint::Quiet);
        }
    }
    draw_cpu_caption(canvas, rect, node);
    let requested: i64 = node.pods.iter().map(|pod| pod.cpu).sum();
    // Include the requests of system pods.
    let system = usize::try_from(node.taken - requested).unwrap_or(0);
    let mut used = system;
    for cell in 0..system * cells / capacity {
        let (x, y) = position(cell);
        canvas.draw_on_background(x, y, " ", Tint::Quiet, Tint::Band);
    }
    for pod in &node.pods {
        let (from, to) = (used, used + usize::try_from(pod.cpu).unwrap_or(0));
        used = to;
        let (mut cell, end) = (from * cells / capacity, (to * cells / capacity).min(cells));
        // A pod can wrap onto the next row. Its name goes in the longer part.
        let first = end.min((cell / width + 1) * width) - cell;
        let name_cell = if first * 2 >= end - cell { cell } else { cell + first };
        while cell < end {
            let stop = end.min((cell / width + 1) * width);
            let (x, y) = position(cell);
            let length = stop - cell;
            let text = pad_label(if cell == name_cell { &pod.name } else { "" }, length);
            canvas.draw_on_background(x, y, &text, Tint::Text, Tint::Pod);
            canvas.draw_on_background(x, y, "▏", Tint::Node, Tint::Pod);
            canvas.add_selectable_region((x, y), (length, 1), &pod.target);
            cell = stop;
        }
    }
}

/// Draws the longest caption that fits beside the machine's name.
fn draw_cpu_caption(canvas: &mut PictureCanvas<'_>, rect: CellRect, node: &NodeView) {
    let lang = canvas.lang;
    let free = [("free", number_format::format_cores(lang, (node.cpu - node.taken).max(0)))];
    // On a cordoned node, the label takes up the row that contains the node's name, so draw the caption at
    // the bottom.
    let (y, taken) = if node.cordoned {
        (rect.y + rect.height - 1, 2)
    } else {
        (rect.y, display_width(&node.name) + 4)
    };
    let captions = [PictureLabel::CoresFree, PictureLabel::CpuFree, PictureLabel::Cpu];
    let captions = captions.map(|key| format!("{} ", key.fill(lang, &free)));
    let fits = captions.iter().find(|text| taken + display_width(text) < rect.width);
    match fits {
        Some(text) => canvas.draw_text(rect.x + taken, y, text, Tint::Quiet),
        None => canvas.draw_text(
            rect.x + 1,
            rect.y + rect.height - 1,
            &truncate(&captions[2], rect.width - 2),
            Tint::Quiet,
        ),
    };
}

/// Adds a leading space, then truncates or pads to `length`.
fn pad_label(name: &str, length: usize) -> String {
    let text = truncate(&format!(" {name}"), length);
    format!("{text}{}", " ".repeat(length.saturating_sub(display_width(&text))))
}
