//! Draws the actual state of a machine and its pods.

use std::mem::discriminant;

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, Countdown, MachineFault, NodeView, PodDisplayState, PodView, TimeoutKind,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{PictureCanvas, Point};

/// A rectangle on the canvas, in cells.
#[derive(Clone, Copy, Debug)]
pub(super) struct CellRect {
    pub(super) x: usize,
    pub(super) y: usize,
    pub(super) width: usize,
    pub(super) height: usize,
}

impl CellRect {
    pub(super) const fn center_column(self) -> usize {
        self.x + self.width / 2
    }
}

/// The typical width of a pod's name.
const TILE_WIDTH: usize = 15;

/// Draws pods by name, or by resource requests if `shows_requests`. The first `reserved` rows are left empty.
pub(super) fn draw_machine(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    cluster: &ClusterPicture,
    node: &NodeView,
    shows_requests: bool,
    reserved: usize,
) {
    let tint = match node.fault {
        _ if node.is_retired() => Tint::Quiet,
        Some(MachineFault::Dead) => Tint::Lost,
        Some(MachineFault::Frozen) => Tint::Wait,
        _ => Tint::Text,
    };
    let down = tint != Tint::Text;
    if down {
        canvas.draw_border((rect.x, rect.y), (rect.width, rect.height), tint, true);
    } else {
        canvas.fill_background((rect.x, rect.y), (rect.width, rect.height), Tint::Node);
        if canvas.needs_frames() {
            canvas.draw_border((rect.x, rect.y), (rect.width, rect.height), Tint::Text, false);
        }
    }
    let end = canvas.draw_text(rect.x + 2, rect.y, &format!(" {} ", node.name), tint);
    // Also show the fault's label if there is enough space.
    let fault = node.label().filter(|_| down).map(|label| label.text(canvas.lang));
    if let Some(word) = fault.filter(|word| end + display_width(word) + 2 < rect.x + rect.width) {
        canvas.draw_text(end + 1, rect.y, &format!(" {word} "), tint);
    } else if node.cordoned {
        canvas.draw_text(
            end,
            rect.y,
            &format!("{} ", PictureLabel::Cordoned.text(canvas.lang)),
            Tint::Quiet,
        );
    }
    if canvas.large {
        return super::large_font::draw_large_status(canvas, rect, node);
    }
    if shows_requests && !down {
        super::node_cpu_requests::draw_cpu_requests(canvas, rect, node);
    } else {
        let below =
            CellRect { y: rect.y + reserved, height: rect.height.saturating_sub(reserved), ..rect };
        draw_pods(canvas, below, &node.pods, cluster);
    }
    match node.fault {
        Some(MachineFault::Dead) if !node.is_retired() => draw_cross(canvas, rect),
        Some(MachineFault::Frozen) => draw_pause_icon(canvas, rect),
        _ => {}
    }
    // An overloaded pod is queueing requests.
    if let Some(pod) = node.pods.iter().find(|pod| !down && pod.look == PodDisplayState::Full) {
        // Include the pod's name in the label, because the machine itself may have spare capacity.
        let key = if pod.lags { PictureLabel::SlowOf } else { PictureLabel::FullOf };
        let word = |name: &str| key.fill(canvas.lang, &[("name", name)]);
        let available_width = rect.width.saturating_sub(display_width(&word("")) + 4);
        let word = word(&truncate(&pod.name, available_width.max(1)));
        canvas.draw_barrier((rect.x, rect.y + rect.height - 1), rect.width, "▲", &word);
    }
}

/// A pod and the number of identical-looking pods that it represents.
type PodGroup<'p> = (&'p PodView, usize);

/// Draws pods in a grid, reducing spacing and then grouping them as their number grows.
pub(super) fn draw_pods(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    pods: &[PodView],
    cluster: &ClusterPicture,
) {
    let rows = rect.height.saturating_sub(2).max(1);
    let column_width =
        |columns: usize| (rect.width - 4).saturating_sub(2 * (columns - 1)) / columns;
    // Avoid truncating names as long as all pods fit.
    let preferred = ((rect.width - 2) / TILE_WIDTH).max(1);
    let longest = pods.iter().map(tile_width).max().unwrap_or(0);
    let fewer = (1..=preferred).rev().find(|columns| column_width(*columns) >= longest);
    // With short names, add columns before hiding any pod.
    let max =
        (preferred..=rect.width / 4).take_while(|columns| column_width(*columns) >= longest).last();
    let max = max.filter(|columns| columns * rows >= pods.len()).unwrap_or(preferred);
    let min = pods.len().div_ceil(rows).clamp(1, max);
    let columns = fewer.map_or(min, |columns| columns.max(min));
    let width = column_width(columns);
    let step = if rect.height >= 7 && pods.len() <= columns * (rows / 2) { 2 } else { 1 };
    let groups = group_pods(pods, columns * rows.div_ceil(step));
    let position = |number: usize| {
        (
            rect.x + 2 + number % columns * (width + 2),
            rect.y + step.min(2) + number / columns * step,
        )
    };
    for (number, group) in groups.iter().enumerate() {
        let ((x, y), pod) = (position(number), group.0);
        let wait = cluster.countdowns.iter().find(|countdown| countdown.target == pod.target);
        let name = cluster.distinct_pod_name(&pod.name, |name| 2 + display_width(name) <= width);
        let renamed = PodView { name, ..pod.clone() };
        draw_pod_tile(canvas, (x, y), width, &(&renamed, group.1), wait);
        let available_width =
            if columns == 1 { (rect.x + rect.width).saturating_sub(x + 3) } else { width };
        let is_ending = wait.is_some_and(|countdown| countdown.timeout == TimeoutKind::GracePeriod);
        if step > 1 && (is_ending || pod.is_completed()) {
            canvas.draw_text(x + 2, y + 1, &truncate(&pod.word, available_width), Tint::Quiet);
        } else if step > 1 && pod.look == PodDisplayState::Broken && pod.word != "Running" {
            let available_width = (rect.x + rect.width).saturating_sub(x + 3);
            canvas.draw_text(x + 2, y + 1, &truncate(&pod.word, available_width), Tint::Wait);
        }
    }
    let hidden = pods.len() - groups.iter().map(|(_, count)| count).sum::<usize>();
    if hidden > 0 {
        let more = PictureLabel::MorePods.fill(canvas.lang, &[("count", hidden.to_string())]);
        // Draw the count on the border, so that it does not displace a pod.
        canvas.draw_text(rect.x + 1, rect.y + rect.height - 1, &format!(" {more} "), Tint::Quiet);
    }
}

/// Reduces pods to at most `capacity` groups. Merges the oldest similar pods first, then drops the oldest
/// healthy ones, so that failing and new pods stay visible.
fn group_pods(pods: &[PodView], capacity: usize) -> Vec<PodGroup<'_>> {
    let mut groups: Vec<PodGroup<'_>> = Vec::new();
    let mut excess = pods.len().saturating_sub(capacity);
    let is_settled =
        |pod: &PodView| matches!(pod.look, PodDisplayState::Works | PodDisplayState::Gone);
    for pod in pods {
        let is_alike = |(other, _): &&mut PodGroup<'_>| {
            (&other.name, &other.version, discriminant(&other.look))
                == (&pod.name, &pod.version, discriminant(&pod.look))
        };
        match groups.iter_mut().find(is_alike).filter(|_| excess > 0) {
            Some((_, count)) => (*count, excess) = (*count + 1, excess - 1),
            None => groups.push((pod, 1)),
        }
    }
    while groups.len() > capacity {
        let is_healthy = |(pod, _): &PodGroup<'_>| {
            !matches!(pod.look, PodDisplayState::Broken | PodDisplayState::Full)
        };
        let completed = groups.iter().position(|(pod, _)| pod.is_completed());
        let settled = completed.or_else(|| groups.iter().position(|(pod, _)| is_settled(pod)));
        groups.remove(settled.or_else(|| groups.iter().position(is_healthy)).unwrap_or(0));
    }
    groups
}

/// The width of a pod's icon, name and version.
fn tile_width(pod: &PodView) -> usize {
    2 + display_width(&pod.name)
        + pod.version.as_ref().map_or(0, |version| 1 + display_width(version))
}

/// A running pod is filled, a starting pod fills from the left, and a deleted pod is hollow.
fn draw_pod_tile(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    columns: usize,
    &(pod, count): &PodGroup<'_>,
    wait: Option<&Countdown>,
) {
    let (sign, tint, background) = match pod.look {
        PodDisplayState::Works if pod.new => ("●", Tint::Loud, Some(Tint::New)),
        PodDisplayState::Works => ("●", Tint::Text, Some(Tint::Pod)),
        PodDisplayState::Starts(_) => ("◐", Tint::Loud, Some(Tint::Pod)),
        PodDisplayState::Full => ("▲", Tint::OnHeld, Some(Tint::Held)),
        PodDisplayState::Broken => ("✖", Tint::OnHeld, Some(Tint::Held)),
        PodDisplayState::Ends if pod.is_completed() => ("✔", Tint::Quiet, None),
        PodDisplayState::Ends => ("○", Tint::Quiet, None),
        PodDisplayState::Gone => ("◌", Tint::Quiet, None),
    };
    let mut name = pod.name.clone();
    if let Some(version) = &pod.version {
        // In a narrow tile, the version alone is more useful than the first letter of the name.
        name = match columns.checked_sub(2 + display_width(version)) {
            None => name,
            Some(0..=2) => version.clone(),
            Some(rest) => format!("{} {version}", truncate(&name, rest - 1)),
        };
    }
    let end = match wait {
        Some(wait) => format!(" {} s", wait.remaining_secs()),
        None if count > 1 => format!(" ×{count}"),
        None => String::new(),
    };
    let available_width = columns.saturating_sub(display_width(&end));
    let text = truncate(&format!("{sign} {name}"), available_width);
    let text =
        format!("{text}{}{end}", " ".repeat(available_width.saturating_sub(display_width(&text))));
    match background {
        Some(background) => canvas.draw_on_background(x, y, &text, tint, background),
        None => canvas.draw_text(x, y, &text, tint),
    };
    if let PodDisplayState::Starts(part) = pod.look {
        // Never fill the tile completely before the pod is ready.
        let full =
            (columns * usize::try_from(part).unwrap_or(0) / 1_000).min(columns.saturating_sub(2));
        let done: String = text.chars().take(full).collect();
        canvas.draw_on_background(x, y, &done, Tint::Loud, Tint::New);
    }
    canvas.add_selectable_region((x, y), (columns, 1), &pod.target);
}

/// Draws a cross over a machine that is down.
fn draw_cross(canvas: &mut PictureCanvas<'_>, rect: CellRect) {
    draw_large_icon(canvas, rect, (["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"], " ✖ "), Tint::Lost);
}

/// Draws a pause icon over a frozen machine.
fn draw_pause_icon(canvas: &mut PictureCanvas<'_>, rect: CellRect) {
    draw_large_icon(canvas, rect, (["██ ██", "██ ██", "██ ██"], " ❚❚ "), Tint::Wait);
}

/// Draws a three-row icon in the machine's lower half, in the middle of a wide machine or else at the right.
/// If it would cover a pod in both places, draws `small` on the bottom border instead.
fn draw_large_icon(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    (rows, small): ([&str; 3], &str),
    tint: Tint,
) {
    let right = (rect.x + rect.width).saturating_sub(7);
    let middle = (rect.width >= 2 * TILE_WIDTH + 2).then(|| rect.center_column() - 2);
    let bottom = (rect.y + rect.height).saturating_sub(1);
    let top = bottom.saturating_sub(3).max(rect.y + 1);
    // A blank column keeps the icon apart from the name on its left.
    let is_free = |left: &usize| canvas.is_blank((left.saturating_sub(1), top), (6, 3));
    let Some(left) = middle.into_iter().chain([right]).find(is_free) else {
        canvas.draw_text(right + 1, bottom, small, tint);
        return;
    };
    for (row, line) in (top..).zip(rows) {
        canvas.draw_text(left, row, line, tint);
    }
}
