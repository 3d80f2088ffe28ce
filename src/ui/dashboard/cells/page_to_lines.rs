//! Lays out a page as lines of a given width.

use crate::dashboard::lesson_panel::{CODE_MARGIN, note_line_indent};
use crate::dashboard::page_model::{
    Block, ChainLink, Page, PassageView, Role, SizeTier, Sparkline, Text,
};
use crate::dashboard::selectable_lines::{LineSelection, paragraph_line_index};

use super::styled_line::{StyledLine, display_width, truncate, wrap_styled_text};
use super::{cluster_map, flow_diagram, space_time_diagram, table_layout};

#[derive(Clone, Copy, Debug)]
pub(super) struct LayoutOptions {
    pub(super) width: usize,
    pub(super) tier: SizeTier,
    /// Whether machines are drawn in boxes.
    pub(super) boxed: bool,
    pub(super) ascii: bool,
    /// Whether paragraphs are set apart by blank lines.
    pub(super) is_spaced: bool,
}

/// Lays out a page as styled lines. The title is excluded, because the panel draws it.
pub(super) fn layout_page(page: &Page, layout: LayoutOptions) -> Vec<StyledLine> {
    let mut out: Vec<StyledLine> = Vec::new();
    for (number, block) in page.blocks.iter().enumerate() {
        // The sections of an explanation are set apart even in a narrow panel.
        let follows_chain = matches!(page.blocks[..number].last(), Some(Block::Chain(_)));
        if number > 0
            && (layout.tier > SizeTier::Small || layout.is_spaced || follows_chain)
            && needs_blank_line_before(block)
        {
            out.push(StyledLine::default());
        }
        let start = out.len();
        match block {
            Block::Heading(text) => {
                out.push(
                    StyledLine::from_text(text)
                        .with_selection(Some(LineSelection::Line(number, 0))),
                );
            }
            Block::Prose(texts) => out.extend(prose_lines(number, texts, layout)),
            Block::Pairs(pairs) => out.extend(key_value_lines(number, pairs, layout)),
            Block::Table(table) => out.extend(table_layout::table_lines(number, table, layout)),
            Block::Map(map) => out.extend(cluster_map::render_machine_map(map, layout)),
            // Pictures are drawn separately by their panel.
            Block::Picture(_) => {}
            Block::Diagram(diagram) => out.extend(flow_diagram::diagram_lines(diagram, layout)),
            Block::Lanes(lanes) => {
                out.extend(space_time_diagram::diagram_lines(number, lanes, layout))
            }
            Block::Series(group) => {
                out.extend(
                    group.iter().map(|series| sparkline_row(number, series, (group, layout))),
                );
            }
            Block::Chain(links) => {
                // Omit the time column if no entry in the causal chain has a timestamp.
                let widest = links.iter().map(|link| display_width(&link.at)).max().unwrap_or(0);
                let column = if widest == 0 { 0 } else { widest + 2 };
                for (line, link) in links.iter().enumerate() {
                    out.extend(chain_link_lines((number, line), link, column, layout));
                }
            }
            Block::Passages(passages) => {
                for (line, passage) in passages.iter().enumerate() {
                    out.extend(passage_lines(number, line, passage, layout));
                }
            }
        }
        out[start..].iter_mut().for_each(|line| line.block = number);
    }
    out
}

fn prose_lines(number: usize, texts: &[Text], layout: LayoutOptions) -> Vec<StyledLine> {
    // Insert a blank line only next to a plain paragraph. List items, code and remarks, which are recognized
    // by their text style (`Role`), are not separated from each other.
    let role = |text: &Text| text.0.first().map_or(Role::Plain, |span| span.role);
    let mut out = Vec::new();
    for (line, text) in texts.iter().enumerate() {
        let follows = |before: &Text| role(text) == Role::Plain || role(before) == Role::Plain;
        if layout.is_spaced && texts[..line].last().is_some_and(follows) {
            out.push(StyledLine::default());
        }
        let stop = LineSelection::Line(number, line);
        out.extend(wrap_styled_text(text, layout.width).iter().map(|part| {
            StyledLine { is_prose: true, ..StyledLine::from_text(part) }
                .with_selection(Some(stop.clone()))
        }));
    }
    out
}

fn needs_blank_line_before(block: &Block) -> bool {
    match block {
        Block::Heading(_) | Block::Map(_) | Block::Lanes(_) => true,
        Block::Prose(_)
        | Block::Pairs(_)
        | Block::Table(_)
        | Block::Picture(_)
        | Block::Diagram(_)
        | Block::Series(_)
        | Block::Chain(_)
        | Block::Passages(_) => false,
    }
}

fn key_value_lines(
    number: usize,
    pairs: &[(String, Text)],
    layout: LayoutOptions,
) -> Vec<StyledLine> {
    let widest = pairs.iter().map(|(name, _)| display_width(name)).max().unwrap_or(0);
    // Names get a third of the width, plus any space that the values don't need.
    let values = pairs.iter().map(|(_, value)| display_width(&value.letters())).max().unwrap_or(0);
    let widest = widest.min((layout.width / 3).max(layout.width.saturating_sub(values + 2)));
    let mut out = Vec::new();
    for (line, (name, value)) in pairs.iter().enumerate() {
        let stop = Some(LineSelection::Line(number, line));
        let parts = wrap_styled_text(value, layout.width.saturating_sub(widest + 2));
        // A long name goes on its own line above the value.
        let above = display_width(name) > widest;
        if above {
            out.push(
                StyledLine::from_text(&Text::new(Role::Faint, truncate(name, layout.width)))
                    .with_selection(stop.clone()),
            );
        }
        for (index, part) in parts.iter().enumerate() {
            let mut row = StyledLine::default();
            if index == 0 && !above {
                row.push(Role::Faint, name.as_str());
            }
            row.pad_to(widest + 2);
            row.push_text(part);
            out.push(row.with_selection(stop.clone()));
        }
    }
    out
}

/// One of eight bar heights, or a digit in ASCII mode.
fn sparkline_char(value: u64, max: u64, ascii: bool) -> char {
    const BARS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
    let step = if max == 0 { 0 } else { (value * 8).div_ceil(max).min(8) };
    let step = usize::try_from(step).unwrap_or(0);
    match (ascii, step) {
        (true, 0) => '_',
        (true, step) => char::from_digit(u32::try_from(step).unwrap_or(0), 10).unwrap_or('?'),
        (false, 0) => '▁',
        (false, step) => BARS[step],
    }
}

/// All sparklines in a block have the same length, so that their columns line up in time.
fn sparkline_row(
    number: usize,
    series: &Sparkline,
    (group, layout): (&[Sparkline], LayoutOptions),
) -> StyledLine {
    let widest = |field: fn(&Sparkline) -> &str| {
        group.iter().map(|series| display_width(field(series))).max().unwrap_or(0)
    };
    let name_width = widest(|series| &series.name).min((layout.width / 3).clamp(12, 30));
    let value_width = widest(|series| &series.last);
    let tail = format!(" {:>value_width$} {}", series.last, series.about);
    let mut line = StyledLine::default();
    line.push(Role::Plain, truncate(&series.name, name_width));
    line.pad_to(name_width + 1);
    let left = layout.width.saturating_sub(line.width());
    let spark = left
        .saturating_sub(value_width + widest(|series| &series.about) + 2)
        .clamp(8, 60)
        .min(left);
    let values = downsample(&series.values, spark, series.role == Role::Bad);
    let max = series.values.iter().max().copied().unwrap_or(0);
    let bars: String =
        values.iter().map(|value| sparkline_char(*value, max, layout.ascii)).collect();
    line.push(series.role, bars);
    let left = layout.width.saturating_sub(line.width());
    line.push(Role::Strong, truncate(&tail, left));
    line.with_selection(Some(LineSelection::Line(number, 0)))
}

/// Keeps the worst value of each bucket, so that a short outage stays visible: the maximum for `losses`,
/// otherwise the minimum.
fn downsample(values: &[u64], count: usize, losses: bool) -> Vec<u64> {
    if values.len() <= count || count == 0 {
        return values.to_vec();
    }
    let bucket = |index: usize| {
        let from = index * values.len() / count;
        let to = ((index + 1) * values.len() / count).max(from + 1);
        let bucket = values[from..to].iter().copied();
        if losses { bucket.max() } else { bucket.min() }.unwrap_or(0)
    };
    (0..count).map(bucket).collect()
}

/// The width reserved for a cause's text at any depth.
const MIN_CHAIN_TEXT_WIDTH: usize = 32;

fn chain_link_lines(
    (number, line): (usize, usize),
    link: &ChainLink,
    column: usize,
    layout: LayoutOptions,
) -> Vec<StyledLine> {
    let stop = Some(LineSelection::of(link.target.as_ref(), number, line));
    // Limit the indentation so that a pod name still fits on one line.
    let deepest = (layout.width.saturating_sub(column + MIN_CHAIN_TEXT_WIDTH + 1) / 2).clamp(1, 8);
    let depth = usize::try_from(link.depth).unwrap_or(0).min(deepest);
    let lead = match depth {
        0 => String::new(),
        depth => format!("{}{} ", "  ".repeat(depth - 1), if layout.ascii { "`-" } else { "└─" }),
    };
    let at = match column.checked_sub(2) {
        Some(time_width) => format!("{:>time_width$}  ", link.at),
        None => String::new(),
    };
    let indent = display_width(&at) + display_width(&lead);
    // In a verdict, indent wrapped rows so that they align with the text instead of the icon.
    let hang = if layout.is_spaced && depth == 0 { 2 } else { 0 };
    let parts = wrap_styled_text(&link.text, layout.width.saturating_sub(indent + hang));
    let rows = parts.iter().enumerate().map(|(index, part)| {
        let mut row = StyledLine::default();
        if index == 0 {
            row.push(Role::Faint, at.as_str());
            row.push(Role::Faint, lead.as_str());
        }
        row.pad_to(if index == 0 { indent } else { indent + hang });
        row.push_text(part);
        row.with_selection(stop.clone())
    });
    rows.collect()
}

fn is_code(text: &Text) -> bool {
    text.0.first().is_some_and(|span| span.text == CODE_MARGIN)
}

/// Wraps a line of the user's own notes below its own indentation, which takes at most half of the width.
fn wrap_note_line(text: &Text, indent: usize, width: usize) -> Vec<Text> {
    let indent = indent.min(width / 2);
    let mut parts = wrap_styled_text(&Text(text.0[1..].to_vec()), width - indent);
    for part in &mut parts {
        part.0.splice(..0, Text::plain(" ".repeat(indent)).0);
    }
    parts
}

fn passage_lines(
    number: usize,
    line: usize,
    passage: &PassageView,
    layout: LayoutOptions,
) -> Vec<StyledLine> {
    // Use the accent colour without its underline, which would show on every row of the margin.
    let bar = match (passage.now, layout.ascii) {
        (false, _) => "  ",
        (true, true) => "# ",
        (true, false) => "▌ ",
    };
    let mut out = Vec::new();
    if !passage.at.is_empty() {
        let scrolls_to_top = passage.lines.first().and_then(note_line_indent).is_some();
        let mut head = StyledLine { scrolls_to_top, ..StyledLine::default() };
        head.push(Role::Key, bar);
        let sign = Role::Mark.sign(layout.ascii).unwrap_or_default();
        head.push(Role::Mark, format!("{sign} {}", passage.at));
        let stop =
            LineSelection::of(passage.target.as_ref(), number, paragraph_line_index(line, 0));
        out.push(head.with_selection(Some(stop)));
    }
    for (index, text) in passage.lines.iter().enumerate() {
        let stop = LineSelection::Line(number, paragraph_line_index(line, index + 1));
        let note_indent = note_line_indent(text);
        let scrolls_to_top = note_indent.is_some();
        let width = layout.width.saturating_sub(2);
        let parts = match note_indent {
            Some(indent) => wrap_note_line(text, indent, width),
            None => wrap_styled_text(text, width),
        };
        for part in parts {
            let mut row = StyledLine { is_prose: true, scrolls_to_top, ..StyledLine::default() };
            row.push(Role::Key, bar);
            row.push_text(&part);
            out.push(row.with_selection(Some(stop.clone())));
        }
        if note_indent.is_some()
            || is_code(text) && passage.lines.get(index + 1).is_some_and(is_code)
        {
            continue;
        }
        let mut gap = StyledLine::default();
        gap.push(Role::Key, bar);
        out.push(gap);
    }
    out
}
