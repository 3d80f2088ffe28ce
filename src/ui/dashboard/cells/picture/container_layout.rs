//! Lays out the containers layer: each pod as a box, with its containers in the order in which they start.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ConnectionChain, LayerChains, ObjectCard};
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::{Key as _, Lang};

use super::canvas::PictureCanvas;
use super::layer_shapes::{BorderChars, draw_card, state_tint, tile_style};
use super::machine_with_pods::CellRect;
use super::view_frame::PictureBounds;

const MIN_CARD_WIDTH: usize = 22;
const MAX_CARD_WIDTH: usize = 34;

pub(super) fn draw_containers(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    pods: &LayerChains,
) {
    let (mut y, mut drawn) = (frame.top, 0);
    let height = |pod| card_grid(canvas.width(), pod).2 + 2;
    let has_cards = frame.top + pods.all.iter().map(height).sum::<usize>() < frame.bottom;
    for pod in &pods.all {
        let Some(height) =
            draw_pod(canvas, pod, (y, frame.bottom.saturating_sub(y + 1)), has_cards)
        else {
            break;
        };
        (y, drawn) = (y + height, drawn + 1);
    }
    let hidden = pods.all.len() - drawn + pods.hidden;
    if pods.all.is_empty() {
        canvas.draw_text(4, y + 1, pods.empty_label().text(canvas.lang), Tint::Quiet);
    } else if hidden > 0 {
        canvas.draw_text(
            4,
            y,
            &PictureLabel::MorePods.fill(canvas.lang, &[("count", hidden.to_string())]),
            Tint::Quiet,
        );
    }
}

/// Returns the number of cards per row, the height of a card, and the total height of all rows.
fn card_grid(width: usize, pod: &ConnectionChain) -> (usize, usize, usize) {
    let count = pod.containers.len();
    let per_row = (width.saturating_sub(7) / (MIN_CARD_WIDTH + 1)).clamp(1, count.max(1));
    let card_height = pod.containers.iter().map(|card| card.lines.len()).max().unwrap_or(0) + 2;
    (per_row, card_height, count.div_ceil(per_row) * card_height)
}

/// A container's card as one line. To fit, it drops the container's role, then what each probe calls, and then
/// the last exit, so that the probes and their results stay.
fn single_line(card: &ObjectCard, width: usize, lang: Lang) -> String {
    let probes = [LayerLabel::StartupProbe, LayerLabel::ReadinessProbe, LayerLabel::LivenessProbe];
    let without_target = |line: &String| {
        let mut words = line.split(' ');
        let label = words.next().unwrap_or_default();
        if !probes.iter().any(|probe| probe.text(lang) == label) {
            return line.clone();
        }
        match words.next() {
            Some(result @ ("✔" | "✖")) => format!("{label} {result}"),
            Some(_) | None => label.to_owned(),
        }
    };
    let mut parts: Vec<String> = card.lines.iter().map(without_target).collect();
    let whole = card.lines.join(" · ");
    let forms = [format!("{whole} · {}", card.kind), whole, parts.join(" · ")];
    if let Some(line) = forms.into_iter().find(|form| display_width(form) <= width) {
        return line;
    }

    let exit_label = LayerLabel::LastExit.text(lang).split('{').next().unwrap_or_default();
    parts.retain(|part| !part.starts_with(exit_label));
    truncate(&parts.join(" · "), width)
}

/// Draws a pod's box and returns its height. If the cards of all pods do not fit, each container is drawn as
/// a single line instead of a card.
fn draw_pod(
    canvas: &mut PictureCanvas<'_>,
    pod: &ConnectionChain,
    (y, rows): (usize, usize),
    fits: bool,
) -> Option<usize> {
    let inner_width = canvas.width().saturating_sub(7);
    let (per_row, card_height, card_rows) = card_grid(canvas.width(), pod);
    if rows < 3 {
        return None;
    }
    let step = (inner_width / per_row).min(MAX_CARD_WIDTH);
    let width =
        if fits { (step * per_row).max(inner_width.min(2 * MAX_CARD_WIDTH)) } else { inner_width }
            + 3;
    let height = if fits { card_rows + 2 } else { (pod.containers.len() + 2).min(rows) };
    let x = canvas.width().saturating_sub(width) / 2;
    let kind = format!("{} {}", pod.card.kind, pod.card.lines.concat());
    let outline = ObjectCard { kind, lines: Vec::new(), ..pod.card.clone() };
    draw_card(canvas, CellRect { x, y, width, height }, &outline, BorderChars::HEAVY);
    for (index, card) in pod.containers.iter().enumerate() {
        let mut card = card.clone();
        if let Some(name) = card.lines.first_mut() {
            *name = format!("{} {name}", tile_style(card.state).0);
        }
        if fits {
            let (x, y) = (x + 2 + index % per_row * step, y + 1 + index / per_row * card_height);
            card.lines.resize(card_height - 2, String::new());
            draw_card(
                canvas,
                CellRect { x, y, width: step.saturating_sub(1), height: card_height },
                &card,
                BorderChars::THIN,
            );
        } else if index + 2 < height {
            let line = single_line(&card, inner_width, canvas.lang);
            canvas.draw_text(x + 2, y + 1 + index, &line, state_tint(card.state, Tint::Text));
        }
    }
    Some(height)
}
