//! The selectable lines of a page, from top to bottom.
//!
//! A line that shows an object, fact or process is identified by that target, so the selection survives when
//! lines are added or removed. A line of prose is identified by its position.

use super::page_model::{Block, Page, Target};

/// Identifies a selectable line of a page.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineSelection {
    /// The line that shows this object, fact or process.
    On(Target),
    /// A line of text, by block index and line index.
    Line(usize, usize),
}

impl LineSelection {
    /// The object, fact or process that the line shows, or `None` for prose.
    pub fn target(&self) -> Option<&Target> {
        match self {
            LineSelection::On(target) => Some(target),
            LineSelection::Line(..) => None,
        }
    }

    /// Identifies a line by its target, or else by its position.
    pub fn of(target: Option<&Target>, block: usize, line: usize) -> LineSelection {
        target.map_or(LineSelection::Line(block, line), |target| LineSelection::On(target.clone()))
    }
}

/// All selectable lines of a page, without duplicates.
pub fn selectable_lines(page: &Page) -> Vec<LineSelection> {
    let mut lines = Vec::new();
    for (number, block) in page.blocks.iter().enumerate() {
        collect_selectable_lines(number, block, &mut lines);
    }
    let mut visited = crate::kernel::OrderedSet::new();
    lines.retain(|selection| visited.insert(selection.clone()));
    lines
}

fn collect_selectable_lines(number: usize, block: &Block, lines: &mut Vec<LineSelection>) {
    let mut push =
        |target: Option<&Target>, line: usize| lines.push(LineSelection::of(target, number, line));
    match block {
        Block::Heading(_) | Block::Series(_) => push(None, 0),
        Block::Prose(texts) => (0..texts.len()).for_each(|line| push(None, line)),
        Block::Pairs(pairs) => (0..pairs.len()).for_each(|line| push(None, line)),
        Block::Table(table) => {
            let rows = table.rows.iter().enumerate();
            rows.for_each(|(line, row)| push(row.target.as_ref(), line));
        }
        Block::Map(map) => {
            for machine in map.groups.iter().flat_map(|group| &group.machines) {
                let cells = machine.cells.iter().map(|cell| &cell.target);
                let targets = std::iter::once(&machine.target).chain(cells);
                targets.flatten().for_each(|target| push(Some(target), 0));
            }
        }
        Block::Picture(picture) => {
            picture.targets().into_iter().for_each(|target| push(Some(target), 0));
        }
        Block::Diagram(diagram) => diagram.target.iter().for_each(|target| push(Some(target), 0)),
        Block::Lanes(lanes) => {
            let arrows = lanes.arrows.iter().enumerate();
            arrows.for_each(|(line, arrow)| push(arrow.target.as_ref(), line));
        }
        Block::Chain(links) => {
            let links = links.iter().enumerate();
            links.for_each(|(line, link)| push(link.target.as_ref(), line));
        }
        Block::Passages(passages) => {
            for (line, passage) in passages.iter().enumerate() {
                if passage.target.is_some() || !passage.at.is_empty() {
                    push(passage.target.as_ref(), paragraph_line_index(line, 0));
                }
                (1..=passage.lines.len())
                    .for_each(|index| push(None, paragraph_line_index(line, index)));
            }
        }
    }
}

/// The line index of a paragraph in a passage. Paragraph 0 is the heading.
pub fn paragraph_line_index(passage: usize, index: usize) -> usize {
    passage * 1_000 + index
}

/// The initial selection: the current row, or else the first line with a target, or else the first line.
pub fn default_selection(page: &Page) -> Option<LineSelection> {
    // Stop at the first block with a selectable line, so that a current row further down does not scroll it
    // out of view.
    for (number, block) in page.blocks.iter().enumerate() {
        let mut lines = Vec::new();
        collect_selectable_lines(number, block, &mut lines);
        let first = lines.into_iter().find(|selection| selection.target().is_some());
        if let Some(selection) = current_row(number, block).or(first) {
            return Some(selection);
        }
    }
    selectable_lines(page).into_iter().next()
}

fn current_row(number: usize, block: &Block) -> Option<LineSelection> {
    match block {
        Block::Table(table) => {
            let index = table.rows.iter().position(|row| row.now)?;
            Some(LineSelection::of(table.rows[index].target.as_ref(), number, index))
        }
        Block::Passages(passages) => {
            let index = passages.iter().position(|passage| passage.now)?;
            let passage = &passages[index];
            let head = usize::from(passage.target.is_none() && passage.at.is_empty());
            Some(LineSelection::of(
                passage.target.as_ref(),
                number,
                paragraph_line_index(index, head),
            ))
        }
        Block::Lanes(lanes) => {
            let index = lanes.arrows.len().checked_sub(1)?;
            Some(LineSelection::of(lanes.arrows[index].target.as_ref(), number, index))
        }
        // An explanation is read from its first line.
        Block::Chain(links) if number == 0 => {
            Some(LineSelection::of(links.first()?.target.as_ref(), 0, 0))
        }
        Block::Picture(picture) => picture.focus().cloned().map(LineSelection::On),
        Block::Heading(_)
        | Block::Prose(_)
        | Block::Pairs(_)
        | Block::Map(_)
        | Block::Diagram(_)
        | Block::Series(_)
        | Block::Chain(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dashboard::page_model::{PageRow, Table, Text};
    use crate::kernel::SimTime;

    #[test]
    fn selectable_lines_are_deduplicated_and_current_row_is_selected_by_default() {
        let moment = |secs| Some(Target::Moment(SimTime::from_secs(secs)));
        let row = |target, now| PageRow { target, cells: vec![Text::plain("x")], now };
        let rows = vec![
            row(moment(1), false),
            row(moment(2), true),
            row(moment(1), false),
            row(None, false),
        ];
        let table = Table { rows, ..Table::default() };
        let page = Page {
            title: Text::default(),
            blocks: vec![Block::Prose(vec![Text::plain("a")]), Block::Table(table)],
        };
        let lines = selectable_lines(&page);
        assert_eq!(lines.len(), 4);
        assert_eq!(lines[3], LineSelection::Line(1, 3));
        assert_eq!(default_selection(&page).as_ref(), Some(&lines[2]));
    }
}
