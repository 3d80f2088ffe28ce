//! Renders a page as sentences, for screen readers, pipes and the text equivalent of a picture.
//!
//! The description covers everything on a page: all columns regardless of screen size, all bars and all
//! arrows. State icons are omitted, since each has a text label.

use crate::ui_texts::dashboard::screen_reader::ScreenReaderText;
use crate::ui_texts::{Key as _, Lang};

use super::page_model::{
    Block, ChainLink, LaneArrow, MachineBox, MachineGroup, Page, PassageView, SequenceDiagram,
    Sparkline, Table, Target, Text,
};
use super::picture::text_description::sentences;
use super::selectable_lines::LineSelection;

/// A sentence and the page line that it describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpokenLine {
    /// The text of the sentence.
    pub text: String,
    /// The line to select, if it is selectable.
    pub stop: Option<LineSelection>,
}

/// Describes a page as unnumbered sentences, from top to bottom.
pub fn describe_page(page: &Page, lang: Lang) -> Vec<String> {
    describe_page_with_targets(page, lang).into_iter().map(|line| line.text).collect()
}

/// Describes a page as sentences, each with its selection target.
pub fn describe_page_with_targets(page: &Page, lang: Lang) -> Vec<SpokenLine> {
    let mut out = Vec::new();
    push_sentence(&mut out, page.title.letters());
    for block in &page.blocks {
        match block {
            Block::Heading(text) => push_sentence(&mut out, format!("{}:", text.letters())),
            Block::Prose(texts) => {
                texts.iter().for_each(|text| push_sentence(&mut out, text.letters()))
            }
            Block::Pairs(pairs) => {
                pairs
                    .iter()
                    .for_each(|(name, text)| push_sentence(&mut out, format_labeled(name, text)));
            }
            Block::Table(table) => describe_table(table, &mut out),
            Block::Map(map) => {
                map.groups.iter().for_each(|group| describe_group(group, lang, &mut out))
            }
            Block::Picture(picture) => {
                for (target, sentence) in sentences(picture, lang) {
                    push_sentence_with_target(&mut out, target, sentence);
                }
            }
            Block::Diagram(diagram) => {
                push_sentence_with_target(
                    &mut out,
                    diagram.target.as_ref(),
                    diagram.says.letters(),
                );
                diagram.stations.iter().for_each(|stage| push_sentence(&mut out, stage.said()));
            }
            Block::Lanes(lanes) => {
                let describe =
                    |arrow: &LaneArrow| (arrow.target.clone(), describe_arrow(arrow, lanes, lang));
                lanes.arrows.iter().map(describe).for_each(|(target, sentence)| {
                    push_sentence_with_target(&mut out, target.as_ref(), sentence);
                });
            }
            Block::Series(group) => group
                .iter()
                .for_each(|series| push_sentence(&mut out, describe_series(series, lang))),
            Block::Chain(links) => {
                links.iter().for_each(|link| {
                    push_sentence_with_target(
                        &mut out,
                        link.target.as_ref(),
                        describe_link(link, lang),
                    )
                });
            }
            Block::Passages(passages) => {
                passages.iter().for_each(|passage| describe_passage(passage, lang, &mut out));
            }
        }
    }
    out
}

fn push_sentence(out: &mut Vec<SpokenLine>, sentence: String) {
    push_sentence_with_target(out, None, sentence);
}

fn push_sentence_with_target(out: &mut Vec<SpokenLine>, target: Option<&Target>, sentence: String) {
    // Tree branches and gauge cells are purely visual.
    let is_decoration = |word: &&str| word.chars().all(|ch| "│├└─■□".contains(ch));
    let text = sentence.split_whitespace().filter(|word| !is_decoration(word));
    let text = text.collect::<Vec<_>>().join(" ");
    if !text.is_empty() {
        out.push(SpokenLine { text, stop: target.cloned().map(LineSelection::On) });
    }
}

fn format_labeled(name: &str, text: &Text) -> String {
    // Indentation is purely visual.
    let (name, value) = (name.trim(), text.letters());
    if name.is_empty() { value } else { format!("{name}: {}", value.trim()) }
}

fn describe_table(table: &Table, out: &mut Vec<SpokenLine>) {
    if table.rows.is_empty() {
        push_sentence(out, table.empty.clone());
    }
    for row in &table.rows {
        let cells = table.columns.iter().zip(&row.cells);
        let cells = cells.filter(|(_, cell)| !cell.letters().trim().is_empty());
        let cells: Vec<String> =
            cells.map(|(column, cell)| format_labeled(&column.head, cell)).collect();
        push_sentence_with_target(out, row.target.as_ref(), cells.join("; "));
    }
}

fn describe_group(group: &MachineGroup, lang: Lang, out: &mut Vec<SpokenLine>) {
    push_sentence(out, format!("{}:", group.title.letters()));
    group.machines.iter().for_each(|machine| describe_machine(machine, lang, out));
}

fn describe_machine(machine: &MachineBox, lang: Lang, out: &mut Vec<SpokenLine>) {
    let mut parts = vec![machine.title.letters()];
    parts.extend(machine.notes.iter().map(Text::letters));
    parts.extend(machine.bars.iter().map(|bar| format!("{} {}", bar.name, bar.words)));
    if machine.cells.is_empty() {
        parts.push(ScreenReaderText::NothingHere.text(lang).to_owned());
    }
    push_sentence_with_target(out, machine.target.as_ref(), parts.join("; "));
    for cell in &machine.cells {
        push_sentence_with_target(
            out,
            cell.target.as_ref(),
            format!("{} {}", cell.name, cell.word),
        );
    }
}

fn describe_arrow(arrow: &LaneArrow, lanes: &SequenceDiagram, lang: Lang) -> String {
    let name = |lane: usize| lanes.lanes.get(lane).cloned().unwrap_or_default();
    if arrow.took.is_empty() && !arrow.lost && arrow.from != arrow.to {
        let (from, to) = (name(arrow.from), name(arrow.to));
        return format!("{} {from} → {to}: {}", arrow.at, arrow.label);
    }
    let key = match (arrow.lost, arrow.from == arrow.to) {
        (true, _) => ScreenReaderText::Lost,
        (false, true) => ScreenReaderText::Local,
        (false, false) => ScreenReaderText::Sent,
    };
    let args = [
        ("at", arrow.at.clone()),
        ("from", name(arrow.from)),
        ("to", name(arrow.to)),
        ("label", arrow.label.clone()),
        ("took", arrow.took.clone()),
    ];
    key.fill(lang, &args)
}

fn describe_series(series: &Sparkline, lang: Lang) -> String {
    let min = series.values.iter().min().copied().unwrap_or(0);
    let max = series.values.iter().max().copied().unwrap_or(0);
    let args = [
        ("name", series.name.clone()),
        ("last", series.last.clone()),
        ("least", min.to_string()),
        ("most", max.to_string()),
        ("about", series.about.clone()),
    ];
    ScreenReaderText::Series.fill(lang, &args)
}

fn describe_passage(passage: &PassageView, lang: Lang, out: &mut Vec<SpokenLine>) {
    if !passage.at.is_empty() {
        let key =
            if passage.now { ScreenReaderText::PassageNow } else { ScreenReaderText::Passage };
        push_sentence_with_target(
            out,
            passage.target.as_ref(),
            key.fill(lang, &[("at", passage.at.as_str())]),
        );
    }
    passage.lines.iter().for_each(|line| push_sentence(out, line.letters()));
}

fn describe_link(link: &ChainLink, lang: Lang) -> String {
    if link.at.is_empty() {
        return link.text.letters();
    }
    let key = if link.depth == 0 { ScreenReaderText::Fact } else { ScreenReaderText::Because };
    key.fill(lang, &[("at", link.at.clone()), ("text", link.text.letters())])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dashboard::page_model::{Column, MachineMap, PageRow, Role, SizeTier};

    #[test]
    fn screen_reader_output_includes_columns_hidden_on_small_screens() {
        let column = |head: &str, from: SizeTier| Column {
            head: head.to_owned(),
            from,
            least: 4,
            share: 0,
            right: false,
        };
        let cells = vec![Text::plain("web-1"), Text::state(Role::Good, "Running", false)];
        let table = Table {
            columns: vec![column("AD", SizeTier::Small), column("DURUM", SizeTier::Huge)],
            rows: vec![PageRow { target: None, cells, now: false }],
            empty: String::new(),
        };
        let link = |depth: u32, text: &str| ChainLink {
            target: None,
            depth,
            at: "1 s".to_owned(),
            text: Text::plain(text),
        };
        let machine = MachineBox {
            target: None,
            title: Text::plain("n1"),
            notes: vec![Text::plain("leke")],
            bars: Vec::new(),
            cells: Vec::new(),
        };
        let group = MachineGroup { title: Text::plain("Düğümler"), machines: vec![machine] };
        let page = Page {
            title: Text::plain("Nesne"),
            blocks: vec![
                Block::Table(table),
                Block::Map(MachineMap { groups: vec![group] }),
                Block::Chain(vec![link(0, "silindi"), link(1, "çöktü")]),
            ],
        };
        let text = describe_page(&page, Lang::Tr).join("\n");
        for expected in ["AD: web-1", "DURUM: ● Running", "leke", "silindi", "çöktü", "Düğümler:"]
        {
            assert!(text.contains(expected), "{expected} in {text}");
        }
    }
}
