//! Draws the space-time diagram: one lane per actor, time running down, and one arrow per line.

use crate::dashboard::page_model::{LaneArrow, Role, SequenceDiagram, Target};
use crate::dashboard::selectable_lines::LineSelection;

use super::page_to_lines::LayoutOptions;
use super::styled_line::{StyledLine, display_width, truncate};

const TIME_WIDTH: usize = 11;
const MIN_LANE_WIDTH: usize = 5;

const MAX_HEADER_ROWS: usize = 4;

/// The centre of each lane, and the column where the labels start.
struct LaneColumns {
    centres: Vec<usize>,
    end: usize,
}

pub(super) fn diagram_lines(
    number: usize,
    lanes: &SequenceDiagram,
    layout: LayoutOptions,
) -> Vec<StyledLine> {
    let is_message = |arrow: &LaneArrow| matches!(arrow.target, Some(Target::Message(_)));
    if lanes.arrows.iter().any(|arrow| arrow.target.is_some())
        && !lanes.arrows.iter().any(is_message)
    {
        return summary_lines(number, lanes, layout);
    }
    let grid = lane_grid(lanes, layout);
    let mut out = header_lines(lanes, &grid, 2);
    for (line, arrow) in lanes.arrows.iter().enumerate() {
        let stop = LineSelection::of(arrow.target.as_ref(), number, line);
        out.push(render_arrow_line(arrow, &grid, layout).with_selection(Some(stop)));
    }
    out
}

/// Renders a few arrows at full width, each below its label.
fn summary_lines(number: usize, lanes: &SequenceDiagram, layout: LayoutOptions) -> Vec<StyledLine> {
    let count = lanes.lanes.len().max(1);
    let lane = (layout.width.saturating_sub(TIME_WIDTH) / count).clamp(MIN_LANE_WIDTH, 24);
    let centres = (0..count).map(|index| TIME_WIDTH + index * lane + lane / 2).collect();
    let grid = LaneColumns { centres, end: TIME_WIDTH + count * lane };
    let mut out = header_lines(lanes, &grid, 1);
    for (line, arrow) in lanes.arrows.iter().enumerate() {
        let left = grid.centres.get(arrow.from.min(arrow.to)).copied().unwrap_or(TIME_WIDTH);
        let label = truncate(&arrow.label, layout.width.saturating_sub(2));
        let start = (left + 2).min(layout.width.saturating_sub(display_width(&label)));
        let mut above = StyledLine { is_prose: true, ..StyledLine::default() };
        let rail = |line: &mut StyledLine, centre: usize| {
            line.pad_to(centre);
            line.push(Role::Faint, if layout.ascii { "|" } else { "│" });
        };
        grid.centres.iter().filter(|at| **at + 1 < start).for_each(|at| rail(&mut above, *at));
        above.pad_to(start);
        above.push(Role::Strong, label);
        let end = above.width();
        grid.centres.iter().filter(|at| **at > end).for_each(|at| rail(&mut above, *at));
        out.push(above.with_selection(Some(LineSelection::of(
            arrow.target.as_ref(),
            number,
            line,
        ))));
        out.push(render_arrow_line(
            &LaneArrow { label: String::new(), ..arrow.clone() },
            &grid,
            layout,
        ));
    }
    out
}

fn lane_grid(lanes: &SequenceDiagram, layout: LayoutOptions) -> LaneColumns {
    let count = lanes.lanes.len().max(1);
    let free = layout.width.saturating_sub(TIME_WIDTH);
    // Labels get at least two fifths of the width.
    let lane = (free * 3 / 5 / count).clamp(MIN_LANE_WIDTH, 16);
    let centres = (0..count).map(|index| TIME_WIDTH + index * lane + lane / 2).collect();
    LaneColumns { centres, end: TIME_WIDTH + count * lane }
}

/// Staggers the lane names over enough rows to avoid truncation.
fn header_lines(lanes: &SequenceDiagram, grid: &LaneColumns, min: usize) -> Vec<StyledLine> {
    let lane = match grid.centres.as_slice() {
        [first, second, ..] => second - first,
        _ => 12,
    };
    let longest = lanes.lanes.iter().map(|name| display_width(name)).max().unwrap_or(0);
    let rows = (longest + 1).div_ceil(lane).clamp(min, MAX_HEADER_ROWS);
    let row = |row_index: usize| {
        let mut line = StyledLine { is_header: true, ..StyledLine::default() };
        for (index, name) in
            lanes.lanes.iter().enumerate().filter(|(index, _)| index % rows == row_index)
        {
            let name = truncate(name, (lane * rows).saturating_sub(1));
            let start = grid.centres[index].saturating_sub(display_width(&name) / 2);
            line.pad_to(start.max(line.width() + usize::from(line.width() > 0)));
            line.push(Role::Title, name);
        }
        line
    };
    (0..rows).map(row).collect()
}

fn render_arrow_line(arrow: &LaneArrow, grid: &LaneColumns, layout: LayoutOptions) -> StyledLine {
    let signs = if layout.ascii {
        ['|', '-', '>', '<', 'x', '*', '.']
    } else {
        ['│', '─', '▶', '◀', '✖', '●', '╌']
    };
    let [rail, dash, right, left, lost, dot, broken] = signs;
    let mut cells: Vec<char> = vec![' '; grid.end];
    for centre in &grid.centres {
        cells[*centre] = rail;
    }
    let centre = |lane: usize| grid.centres.get(lane).copied().unwrap_or(TIME_WIDTH);
    let (from, to) = (centre(arrow.from), centre(arrow.to));
    let (low, high) = (from.min(to), from.max(to));
    if low == high {
        cells[low] = dot;
    } else {
        let line = if arrow.lost { broken } else { dash };
        cells[low + 1..high].fill(line);
        cells[from] = dot;
        cells[to] = match (arrow.lost, to > from) {
            (true, _) => lost,
            (false, true) => right,
            (false, false) => left,
        };
    }
    let role = match (arrow.lost, arrow.lit, low == high) {
        (true, _, _) => Role::Bad,
        (false, true, _) => Role::Accent,
        (false, false, true) => Role::Faint,
        (false, false, false) => Role::Plain,
    };
    let mut row = StyledLine::default();
    row.push(Role::Faint, format!("{:>width$} ", arrow.at, width = TIME_WIDTH - 1));
    // Each row shows the timestamp first, then the lanes, and finally the label.
    let (before, middle, after) = if low == high {
        (TIME_WIDTH..low, low..low + 1, low + 1..grid.end)
    } else {
        (TIME_WIDTH..low, low..high + 1, high + 1..grid.end)
    };
    let text = |range: std::ops::Range<usize>| cells[range].iter().collect::<String>();
    row.push(Role::Faint, text(before));
    row.push(role, text(middle));
    row.push(Role::Faint, text(after));
    let latency = if arrow.took.is_empty() { String::new() } else { format!(" ({})", arrow.took) };
    let left_over = layout.width.saturating_sub(row.width() + 1);
    // Before truncating, drop the system namespace, then the latency, then the object's name.
    let short = arrow.label.replace("/kube-system/", "/").replace("/kube-node-lease/", "/");
    let kind = short.split('/').next().unwrap_or_default().to_owned();
    let forms = [format!("{}{latency}", arrow.label), format!("{short}{latency}"), short];
    let label = forms.into_iter().find(|form| display_width(form) <= left_over).unwrap_or(kind);
    row.push(role, format!(" {}", truncate(&label, left_over)));
    row
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dashboard::page_model::SizeTier;

    #[test]
    fn renders_delivered_and_lost_messages_as_arrows_between_lanes() {
        let arrow = |from, to, lost| LaneArrow {
            target: None,
            at: "1,000 s".to_owned(),
            from,
            to,
            label: "RequestVote".to_owned(),
            took: String::new(),
            lost,
            lit: false,
        };
        let names = ["etcd-1", "etcd-2", "etcd-3"].map(str::to_owned).to_vec();
        let lanes = SequenceDiagram {
            lanes: names,
            arrows: vec![arrow(0, 2, false), arrow(2, 0, true), arrow(1, 1, false)],
        };
        let layout = LayoutOptions {
            width: 80,
            tier: SizeTier::Normal,
            boxed: false,
            ascii: false,
            is_spaced: false,
        };
        let drawn: Vec<String> = diagram_lines(0, &lanes, layout)
            .iter()
            .map(|line| line.spans.iter().map(|span| span.text.as_str()).collect())
            .collect();
        let text = drawn.join("\n");
        assert!(drawn[2].contains("●─") && drawn[2].contains("─▶"), "{text}");
        assert!(drawn[3].contains("✖╌") && drawn[3].contains("╌●"), "{text}");
        assert!(drawn[4].contains("│") && drawn[4].contains("●"), "{text}");
        assert!(drawn.iter().all(|line| display_width(line) <= 80), "{text}");
        assert!(drawn[0].contains("etcd-1") && drawn[1].contains("etcd-2"), "{text}");
    }
}
