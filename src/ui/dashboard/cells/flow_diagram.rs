//! Draws a flow diagram: a box per stage, arrows between them, and a gap where the flow stops.

use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::{Role, SizeTier, Text};
use crate::dashboard::selectable_lines::LineSelection;

use super::page_to_lines::LayoutOptions;
use super::styled_line::{StyledLine, display_width, truncate, truncate_text, wrap_styled_text};

/// The number of rows in a box. It is fixed, so that the content below does not move when another path is
/// shown.
const BOX_ROWS: usize = 3;
/// Below this width only the stage names are shown.
const MIN_WIDTH_FOR_BOXES: usize = 66;
/// On screens narrower than this, the caption takes two rows instead of one.
const WIDE_LAYOUT_WIDTH: usize = 100;
/// The maximum width of an ordinary word. Longer words are assumed to be names and may be split across lines.
const MAX_WORD_WIDTH: usize = 13;
const MAX_BOX_WIDTH: usize = 32;

pub(super) fn diagram_lines(diagram: &FlowDiagram, layout: LayoutOptions) -> Vec<StyledLine> {
    let stop = diagram.target.clone().map(LineSelection::On);
    let caption = if diagram.says.0.is_empty() {
        Vec::new()
    } else {
        wrap_styled_text(&diagram.says, layout.width)
    };
    let mut out: Vec<StyledLine> = caption.iter().map(StyledLine::from_text).collect();
    if !diagram.stations.is_empty() {
        if out.len() == 1 && layout.width < WIDE_LAYOUT_WIDTH {
            out.push(StyledLine::default());
        }
        match box_widths(&diagram.stations, layout) {
            Some((widths, margin)) => {
                out.extend(render_stage_boxes(&diagram.stations, (&widths, margin), layout))
            }
            None => out.extend(render_stage_names(&diagram.stations, layout)),
        }
    }
    if let Some(first) = out.first_mut() {
        (first.selection, first.is_prose) = (stop, true);
    }
    if diagram.stations.is_empty() {
        return out;
    }
    if layout.tier > SizeTier::Normal || layout.boxed {
        out.push(StyledLine::default());
    }
    out
}

/// The connector between two stages.
fn format_arrow(before: &FlowStage, layout: LayoutOptions) -> String {
    let length = if layout.width < WIDE_LAYOUT_WIDTH { 2 } else { 4 };
    match before.passing {
        StageOutcome::Stops | StageOutcome::Unreached => " ".repeat(length),
        StageOutcome::Plain
        | StageOutcome::Passes
        | StageOutcome::Holds
        | StageOutcome::Skipped => {
            format!("{}▶", "─".repeat(length - 1))
        }
    }
}

/// Renders each stage as an icon and a name.
fn render_stage_names(stages: &[FlowStage], layout: LayoutOptions) -> Vec<StyledLine> {
    let mut out = Vec::new();
    let mut line = StyledLine::default();
    for (index, stage) in stages.iter().enumerate() {
        let (sign, role) = stage.passing.look();
        let name = format!("{sign}{}", stage.name);
        if index > 0 {
            line.push(Role::Faint, format!("{} ", format_arrow(&stages[index - 1], layout)));
        }
        if line.width() + display_width(&name) > layout.width {
            out.push(std::mem::take(&mut line));
        }
        line.push(role, name);
        line.push(Role::Plain, " ");
    }
    out.push(line);
    out
}

/// Returns the width of each box and their inner padding, or `None` if boxes don't fit. Space goes to names
/// first, then statuses, then details.
fn box_widths(stages: &[FlowStage], layout: LayoutOptions) -> Option<(Vec<usize>, usize)> {
    let arrows: usize =
        stages.iter().skip(1).map(|stage| display_width(&format_arrow(stage, layout))).sum();
    let free = layout.width.checked_sub(arrows).filter(|_| layout.width >= MIN_WIDTH_FOR_BOXES)?;
    let mut widths: Vec<usize> =
        stages.iter().map(|stage| display_width(&stage.name).max(6) + 4).collect();
    let mut left = free.checked_sub(widths.iter().sum())?;
    let needs: Vec<[usize; 3]> = stages.iter().map(preferred_widths).collect();
    let shortfalls =
        needs.iter().zip(&widths).map(|(needs, current)| (needs[0] + 4).saturating_sub(*current));
    let margin = usize::from(shortfalls.sum::<usize>() <= left);
    for round in 0..3 {
        let preferred: Vec<usize> =
            needs.iter().map(|needs| (needs[round] + 2 + 2 * margin).min(MAX_BOX_WIDTH)).collect();
        while left > 0 {
            let too_narrow = (0..widths.len()).filter(|index| widths[*index] < preferred[*index]);
            // Start with the box that needs the least extra width, because one complete word is more
            // readable than two truncated words.
            let Some(index) = too_narrow.min_by_key(|index| preferred[*index] - widths[*index])
            else {
                break;
            };
            widths[index] += 1;
            left -= 1;
        }
    }
    Some((widths, margin))
}

/// Returns three inner widths for a stage's box: the minimum, the width that fits all its text, and a width
/// with extra space.
fn preferred_widths(stage: &FlowStage) -> [usize; 3] {
    let word = display_width(stage.passing.look().0) + display_width(&stage.word);
    let more = stage.more.iter().map(|line| display_width(line)).max().unwrap_or(0);
    let minimum = more.min(MAX_WORD_WIDTH - 3).max(word.min(MAX_WORD_WIDTH));
    [minimum, word.max(more), MAX_WORD_WIDTH + 2]
}

/// Returns the lines inside a stage's box. Long lines are wrapped only if all lines still fit.
fn box_contents(stage: &FlowStage, max_width: usize) -> Vec<Text> {
    let (sign, role) = stage.passing.look();
    let word = Text::new(role, format!("{sign}{}", stage.word));
    let rest = if role == Role::Faint { Role::Faint } else { Role::Plain };
    let more = stage.more.iter().map(|line| Text::new(rest, line.as_str()));
    let texts: Vec<Text> = std::iter::once(word).chain(more).take(BOX_ROWS).collect();
    let mut spare = BOX_ROWS - texts.len();
    let mut rows = Vec::new();
    for text in texts {
        let parts = wrap_styled_text(&text, max_width);
        if parts.len() <= spare + 1 {
            spare -= parts.len() - 1;
            rows.extend(parts.iter().map(|part| truncate_text(part, max_width)));
        } else {
            rows.push(truncate_text(&text, max_width));
        }
    }
    rows
}

/// The border is heavy where the flow stops, and dashed for stages that it skips or never reaches.
const fn border_style(outcome: StageOutcome) -> (Role, [&'static str; 6]) {
    const THIN: [&str; 6] = ["╭", "╮", "╰", "╯", "─", "│"];
    match outcome {
        StageOutcome::Plain | StageOutcome::Passes => (Role::Faint, THIN),
        StageOutcome::Holds => (Role::Warning, THIN),
        StageOutcome::Stops => (Role::Bad, ["╔", "╗", "╚", "╝", "═", "║"]),
        StageOutcome::Skipped | StageOutcome::Unreached => {
            (Role::Faint, ["╭", "╮", "╰", "╯", "╌", "╎"])
        }
    }
}

fn render_stage_boxes(
    stages: &[FlowStage],
    (widths, margin): (&[usize], usize),
    layout: LayoutOptions,
) -> Vec<StyledLine> {
    let mut out = vec![StyledLine::default(); BOX_ROWS + 2];
    for (index, (stage, box_width)) in stages.iter().zip(widths).enumerate() {
        let (edge, [top_left, top_right, left, right, line, side]) = border_style(stage.passing);
        let start = out.iter().map(StyledLine::width).max().unwrap_or(0);
        out.iter_mut().for_each(|row| row.pad_to(start));
        let name = format!(" {} ", truncate(&stage.name, box_width - 4));
        let quiet = stage.passing.look().1 == Role::Faint;
        out[0].push(edge, top_left);
        out[0].push(if quiet { Role::Faint } else { Role::Strong }, name.as_str());
        out[0].push(
            edge,
            format!("{}{top_right}", line.repeat(box_width - 2 - display_width(&name))),
        );
        let texts = box_contents(stage, box_width - 2 - 2 * margin);
        for (number, row) in out[1..=BOX_ROWS].iter_mut().enumerate() {
            row.push(edge, side);
            row.pad_to(start + 1 + margin);
            texts.get(number).into_iter().for_each(|text| row.push_text(text));
            row.pad_to(start + box_width - 1);
            row.push(edge, side);
        }
        out[BOX_ROWS + 1].push(edge, format!("{left}{}{right}", line.repeat(box_width - 2)));
        if index + 1 < stages.len() {
            out[BOX_ROWS.div_ceil(2)].push(Role::Good, format_arrow(stage, layout));
        }
    }
    out
}
