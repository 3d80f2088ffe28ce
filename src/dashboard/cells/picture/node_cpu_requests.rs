//! Draws a machine's capacity as the scheduler sees it: a row is a share of its CPU and a pod is as
//! wide as its request, so the free space is narrower than a pending pod.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::Node;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::machine_with_pods::Place;

/// Draws the processors of a machine with the pods in them.
pub(super) fn cores(canvas: &mut Canvas<'_>, at: Place, node: &Node) {
    let all = usize::try_from(node.cpu).unwrap_or(0).max(1);
    let rows = all.div_ceil(1_000).clamp(1, at.high.saturating_sub(2).max(1));
    let step = if at.high >= 7 && rows * 2 < at.high { 2 } else { 1 };
    // The last row is the machine's frame: where cores would end on it, they begin a row higher.
    let top = if rows * step + 1 < at.high { step } else { 1 };
    let wide = at.wide - 2;
    let cells = rows * wide;
    let spot = |cell: usize| (at.x + 1 + cell % wide, at.y + top + cell / wide * step);
    let free = "░".repeat(wide);
    for row in 0..rows {
        let (x, y) = spot(row * wide);
        canvas.put(x, y, &free, Tint::Quiet);
        if top == 2 && rows * 1_000 == all {
            let core = Label::Core.fill(canvas.lang, &[("number", (row + 1).to_string())]);
            canvas.put(x + 1, y - 1, &cut(&core, wide - 1), Tint::Quiet);
        }
    }
    caption(canvas, at, node);
    let named: i64 = node.pods.iter().map(|pod| pod.cpu).sum();
    // What the system's own pods ask for is taken, too.
    let system = usize::try_from(node.taken - named).unwrap_or(0);
    let mut used = system;
    for cell in 0..system * cells / all {
        let (x, y) = spot(cell);
        canvas.on(x, y, " ", (Tint::Quiet, Tint::Band));
    }
    for pod in &node.pods {
        let (from, to) = (used, used + usize::try_from(pod.cpu).unwrap_or(0));
        used = to;
        let (mut cell, end) = (from * cells / all, (to * cells / all).min(cells));
        // A pod that does not end in its row goes on in the next one.
        // Its name stands in the longer part.
        let first = end.min((cell / wide + 1) * wide) - cell;
        let named = if first * 2 >= end - cell { cell } else { cell + first };
        while cell < end {
            let stop = end.min((cell / wide + 1) * wide);
            let (x, y) = spot(cell);
            let long = stop - cell;
            let text = label(if cell == named { &pod.name } else { "" }, long);
            canvas.on(x, y, &text, (Tint::Text, Tint::Pod));
            canvas.on(x, y, "▏", (Tint::Node, Tint::Pod));
            canvas.stands_for((x, y), (long, 1), &pod.target);
            cell = stop;
        }
    }
}

/// What the rows are, beside the machine's name; in as many words as there is room for.
fn caption(canvas: &mut Canvas<'_>, at: Place, node: &Node) {
    let lang = canvas.lang;
    let free = [("free", number_format::cores(lang, (node.cpu - node.taken).max(0)))];
    // The name's row says that a machine is cordoned; the words then stand below.
    let (y, taken) =
        if node.cordoned { (at.y + at.high - 1, 2) } else { (at.y, width(&node.name) + 4) };
    let words = [Label::CoresFree, Label::CpuFree, Label::Cpu];
    let words = words.map(|key| format!("{} ", key.fill(lang, &free)));
    let fits = words.iter().find(|text| taken + width(text) < at.wide);
    match fits {
        Some(text) => canvas.put(at.x + taken, y, text, Tint::Quiet),
        None => canvas.put(at.x + 1, at.y + at.high - 1, &cut(&words[2], at.wide - 2), Tint::Quiet),
    };
}

/// A name with a gap before it.
fn label(name: &str, long: usize) -> String {
    let text = cut(&format!(" {name}"), long);
    format!("{text}{}", " ".repeat(long.saturating_sub(width(&text))))
}
