//! Draws the actual state of a machine and its pods.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Fault, Node, Pod, PodLook};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;

/// Where a machine stands: its corner, and how wide and high it is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place {
    pub(super) x: usize,
    pub(super) y: usize,
    pub(super) wide: usize,
    pub(super) high: usize,
}

impl Place {
    pub(super) const fn middle(self) -> usize {
        self.x + self.wide / 2
    }
}

/// A pod's name needs about so much room.
const TILE: usize = 15;

pub(super) fn machine(canvas: &mut Canvas<'_>, at: Place, node: &Node, room: bool) {
    let tint = match node.fault {
        Some(Fault::Dead) => Tint::Lost,
        Some(Fault::Frozen) => Tint::Wait,
        _ => Tint::Text,
    };
    let down = tint != Tint::Text;
    if down {
        canvas.frame((at.x, at.y), (at.wide, at.high), tint, true);
    } else {
        canvas.fill((at.x, at.y), (at.wide, at.high), Tint::Node);
        if canvas.needs_frames() {
            canvas.frame((at.x, at.y), (at.wide, at.high), Tint::Text, false);
        }
    }
    let end = canvas.put(at.x + 2, at.y, &format!(" {} ", node.name), tint);
    // What has happened to it stands in a word, too, where there is room.
    let fault = node.label().filter(|_| down).map(|own| own.text(canvas.lang));
    if let Some(word) = fault.filter(|word| end + width(word) + 2 < at.x + at.wide) {
        canvas.put(end + 1, at.y, &format!(" {word} "), tint);
    } else if node.cordoned {
        canvas.put(end, at.y, &format!("{} ", Label::Cordoned.text(canvas.lang)), Tint::Quiet);
    }
    if canvas.large {
        return super::large_font::state(canvas, at, node);
    }
    if room && !down {
        super::node_cpu_requests::cores(canvas, at, node);
    } else {
        pods(canvas, at, &node.pods);
    }
    match node.fault {
        Some(Fault::Dead) => cross(canvas, at),
        Some(Fault::Frozen) => pause(canvas, at),
        _ => {}
    }
    // Requests pile up at the door.
    if let Some(pod) = node.pods.iter().find(|pod| !down && pod.look == PodLook::Full) {
        // The machine may have time: it is the pod that cannot keep up.
        let key = if pod.lags { Label::SlowOf } else { Label::FullOf };
        let word = |name: &str| key.fill(canvas.lang, &[("name", name)]);
        let room = at.wide.saturating_sub(width(&word("")) + 4);
        let word = word(&cut(&pod.name, room.max(1)));
        canvas.barrier((at.x, at.y + at.high - 1), at.wide, "▲", &word);
    }
}

/// The pods side by side; closer together where they are many, and counted where they are more.
fn pods(canvas: &mut Canvas<'_>, at: Place, pods: &[Pod]) {
    let rows = at.high - 2;
    let wide = |columns: usize| (at.wide - 4 - 2 * (columns - 1)) / columns;
    // Names are whole as long as every pod has its place.
    let most = ((at.wide - 2) / TILE).max(1);
    let longest = pods.iter().map(room_of).max().unwrap_or(0);
    let fewer = (1..=most).rev().find(|columns| wide(*columns) >= longest);
    let least = pods.len().div_ceil(rows.max(1)).clamp(1, most);
    let columns = fewer.map_or(least, |columns| columns.max(least));
    let wide = wide(columns);
    let step = if at.high >= 7 && pods.len() <= columns * (rows / 2) { 2 } else { 1 };
    let places = columns * rows.div_ceil(step);
    let shown = if pods.len() > places { places - 1 } else { pods.len() };
    let spot = |number: usize| {
        (at.x + 2 + number % columns * (wide + 2), at.y + step.min(2) + number / columns * step)
    };
    for (number, pod) in pods.iter().take(shown).enumerate() {
        let (x, y) = spot(number);
        tile(canvas, (x, y), wide, pod);
        if pod.look == PodLook::Broken && pod.word != "Running" && step > 1 {
            let room = (at.x + at.wide).saturating_sub(x + 3);
            canvas.put(x + 2, y + 1, &cut(&pod.word, room), Tint::Wait);
        }
    }
    if shown < pods.len() {
        let more =
            Label::MorePods.fill(canvas.lang, &[("count", (pods.len() - shown).to_string())]);
        let (x, y) = spot(shown);
        canvas.put(x, y, &more, Tint::Quiet);
    }
}

/// What a pod takes with its sign, its name and its version.
fn room_of(pod: &Pod) -> usize {
    2 + width(&pod.name) + pod.version.as_ref().map_or(0, |version| 1 + width(version))
}

/// A pod. Filled: works. Filling from the left: starts. Hollow: gone.
fn tile(canvas: &mut Canvas<'_>, (x, y): (usize, usize), wide: usize, pod: &Pod) {
    let (sign, tint, ground) = match pod.look {
        PodLook::Works if pod.new => ("●", Tint::Loud, Some(Tint::New)),
        PodLook::Works => ("●", Tint::Text, Some(Tint::Pod)),
        PodLook::Starts(_) => ("◐", Tint::Loud, Some(Tint::Pod)),
        PodLook::Full => ("▲", Tint::OnHeld, Some(Tint::Held)),
        PodLook::Broken => ("✖", Tint::OnHeld, Some(Tint::Held)),
        PodLook::Ends => ("○", Tint::Quiet, None),
        PodLook::Gone => ("◌", Tint::Quiet, None),
    };
    let mut name = pod.name.clone();
    if let Some(version) = &pod.version {
        name = format!("{} {version}", cut(&name, wide.saturating_sub(3 + width(version))));
    }
    let text = cut(&format!("{sign} {name}"), wide);
    let text = format!("{text}{}", " ".repeat(wide.saturating_sub(width(&text))));
    match ground {
        Some(ground) => canvas.on(x, y, &text, (tint, ground)),
        None => canvas.put(x, y, &text, tint),
    };
    if let PodLook::Starts(part) = pod.look {
        // What is not ready yet is never seen as full.
        let full = (wide * usize::try_from(part).unwrap_or(0) / 1_000).min(wide.saturating_sub(2));
        let done: String = text.chars().take(full).collect();
        canvas.on(x, y, &done, (Tint::Loud, Tint::New));
    }
    canvas.stands_for((x, y), (wide, 1), &pod.target);
}

/// The large sign of what is lost for good.
fn cross(canvas: &mut Canvas<'_>, at: Place) {
    big(canvas, at, ["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"], Tint::Lost);
}

/// The large sign of what stands still.
fn pause(canvas: &mut Canvas<'_>, at: Place) {
    big(canvas, at, ["██ ██", "██ ██", "██ ██"], Tint::Wait);
}

/// Three rows in the middle of the machine's lower half, or at its right where it is narrow.
fn big(canvas: &mut Canvas<'_>, at: Place, rows: [&str; 3], tint: Tint) {
    let middle = if at.wide >= 2 * TILE + 2 { at.middle() } else { at.x + at.wide - 5 };
    let top = (at.y + at.high).saturating_sub(4);
    for (row, line) in (top..).zip(rows) {
        canvas.put(middle.saturating_sub(2), row, line, tint);
    }
}
