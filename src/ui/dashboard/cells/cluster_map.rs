//! Draws the cluster map: machines with their resource bars, and their contents as wrapping cells.

use crate::dashboard::page_model::{
    MachineBox, MachineBoxCell, MachineMap, ResourceUsageBar, Role,
};
use crate::dashboard::selectable_lines::LineSelection;

use super::page_to_lines::LayoutOptions;
use super::styled_line::{StyledLine, StyledSpan, display_width, truncate, truncate_text};

/// Renders the cluster map as lines of text. On wide screens, each machine is drawn in a box.
pub(super) fn render_machine_map(map: &MachineMap, layout: LayoutOptions) -> Vec<StyledLine> {
    let boxed = layout.boxed;
    let mut out = Vec::new();
    for (number, group) in map.groups.iter().enumerate() {
        if number > 0 && boxed {
            out.push(StyledLine::default());
        }
        out.push(StyledLine::from_text(&truncate_text(&group.title, layout.width)));
        for machine in &group.machines {
            if boxed {
                out.extend(boxed_machine_lines(machine, layout));
            } else {
                out.extend(machine_lines(machine, layout, 2));
            }
        }
    }
    out
}

/// Renders a machine's title, notes, resource bars and cells.
fn machine_lines(machine: &MachineBox, layout: LayoutOptions, indent: usize) -> Vec<StyledLine> {
    let stop = machine.target.clone().map(LineSelection::On);
    let mut out = Vec::new();
    let mut head = StyledLine::default();
    head.push_text(&machine.title);
    let mut notes = machine.notes.iter().peekable();
    while let Some(note) = notes.peek() {
        if head.width() + 2 + display_width(&note.letters()) > layout.width {
            break;
        }
        head.push(Role::Plain, "  ");
        head.push_text(note);
        notes.next();
    }
    out.push(head.with_selection(stop));
    for note in notes {
        let mut line = StyledLine::default();
        line.pad_to(indent);
        line.push_text(&truncate_text(note, layout.width.saturating_sub(indent)));
        out.push(line);
    }
    out.extend(resource_bar_lines(&machine.bars, layout, indent));
    out.extend(render_cell_lines(&machine.cells, layout, indent));
    out
}

/// Puts as many bars on each line as fit.
fn resource_bar_lines(
    bars: &[ResourceUsageBar],
    layout: LayoutOptions,
    indent: usize,
) -> Vec<StyledLine> {
    let mut out: Vec<StyledLine> = Vec::new();
    for bar in bars {
        let mut bar_line = StyledLine::default();
        bar_line.push(Role::Faint, format!("{} ", bar.name));
        bar_line.push(Role::Accent, format_bar(bar, layout.ascii));
        bar_line.push(Role::Plain, format!(" {}", bar.words));
        let fits = |line: &StyledLine| line.width() + 2 + bar_line.width() <= layout.width;
        match out.last_mut().filter(|line| fits(line)) {
            Some(line) => {
                line.push(Role::Plain, "  ");
                line.spans.extend(bar_line.spans);
            }
            None => {
                let mut line = StyledLine::default();
                line.pad_to(indent);
                line.spans.extend(bar_line.spans);
                out.push(line);
            }
        }
    }
    out
}

/// A six-cell bar that is empty only at zero usage and full only at capacity.
fn format_bar(bar: &ResourceUsageBar, ascii: bool) -> String {
    const CELLS: u64 = 6;
    let share = (bar.used.min(bar.of) * CELLS).checked_div(bar.of).unwrap_or(0);
    let share = if bar.used > 0 { share.max(1) } else { 0 };
    let share = usize::try_from(share).unwrap_or(0);
    let free = usize::try_from(CELLS).unwrap_or(0).saturating_sub(share);
    let (full, empty) = if ascii { ("#", "-") } else { ("█", "░") };
    format!("{}{}", full.repeat(share), empty.repeat(free))
}

fn render_cell_lines(
    cells: &[MachineBoxCell],
    layout: LayoutOptions,
    indent: usize,
) -> Vec<StyledLine> {
    let max = layout.width.saturating_sub(indent);
    let mut out: Vec<StyledLine> = Vec::new();
    for cell in cells {
        let sign = cell.role.sign(layout.ascii).map(|sign| format!("{sign} ")).unwrap_or_default();
        let text = truncate(&format!("{sign}{} {}", cell.name, cell.word), max);
        let selection = cell.target.clone().map(LineSelection::On);
        let fits = |line: &StyledLine| line.width() + 2 + display_width(&text) <= layout.width;
        let span = StyledSpan { text: text.clone(), role: cell.role, selection };
        match out.last_mut().filter(|line| fits(line)) {
            Some(line) => {
                line.push(Role::Plain, "  ");
                line.spans.push(span);
            }
            None => {
                let mut line = StyledLine::default();
                line.pad_to(indent);
                line.spans.push(span);
                out.push(line);
            }
        }
    }
    out
}

fn boxed_machine_lines(machine: &MachineBox, layout: LayoutOptions) -> Vec<StyledLine> {
    let inner = LayoutOptions { width: layout.width.saturating_sub(4), ..layout };
    let (corners, bar, side) = if layout.ascii {
        (["+", "+", "+", "+"], "-", "|")
    } else {
        (["┌", "┐", "└", "┘"], "─", "│")
    };
    let edge = |left: &str, right: &str| {
        let mut line = StyledLine::default();
        let middle = bar.repeat(layout.width.saturating_sub(2));
        line.push(Role::Faint, format!("{left}{middle}{right}"));
        line
    };
    let mut out = vec![edge(corners[0], corners[1])];
    for line in machine_lines(machine, inner, 1) {
        let mut framed = StyledLine::default().with_selection(line.selection.clone());
        framed.push(Role::Faint, format!("{side} "));
        framed.spans.extend(line.spans);
        framed.pad_to(layout.width.saturating_sub(1));
        framed.push(Role::Faint, side);
        out.push(framed);
    }
    out.push(edge(corners[2], corners[3]));
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partial_usage_never_renders_as_an_empty_or_full_bar() {
        let bar = |used, total| ResourceUsageBar {
            name: String::new(),
            used,
            of: total,
            words: String::new(),
        };
        assert_eq!(format_bar(&bar(0, 4), true), "------");
        assert_eq!(format_bar(&bar(1, 1000), true), "#-----");
        assert_eq!(format_bar(&bar(999, 1000), true), "#####-");
        assert_eq!(format_bar(&bar(4, 4), true), "######");
        assert_eq!(format_bar(&bar(9, 0), true), "#-----");
    }
}
