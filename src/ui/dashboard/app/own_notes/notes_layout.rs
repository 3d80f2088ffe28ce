//! Builds the page of a user's own notes.
//!
//! The panel lays out its whole page for every frame, so a page of long notes holds only the sections around the
//! one that is shown. The others are empty, which keeps the index of every line the same on all pages.

use std::ops::Range;

use crate::course::plain_notes::{LineKind, NoteLine, PlainNotes};
use crate::dashboard::lesson_panel::{CODE_MARGIN, note_line};
use crate::dashboard::page_model::{Block, Page, PassageView, Role, Target, Text};
use crate::dashboard::selectable_lines::{LineSelection, paragraph_line_index};
use crate::kernel::{OrderedSet, SimTime};
use crate::narration::number_format::compact_timestamp;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::{Key as _, Lang};

/// The cost of laying out a line is its length in bytes plus this.
const LINE_COST: usize = 100;
/// A section ends at this cost, so it has far fewer than the 1,000 lines that `paragraph_line_index` can number.
const SECTION_COST: usize = 4_096;
/// The cost of the text above and below the shown section. It fills the tallest screen.
const WINDOW_COST: usize = 48 * 1_024;
/// Notes up to this cost are on the page as a whole while playback is paused, so that a screen reader gets them all.
const WHOLE_COST: usize = 1_536 * 1_024;
const LINE_CHARS_MAX: usize = 65_536;
const WARNINGS_MAX: usize = 100;
/// A longer path does not fit in the title of the panel, which then has only the file's own name.
const TITLE_CHARS_MAX: usize = 27;

/// The passage for the cursor's time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MarkedPassage {
    pub(super) lines: Range<usize>,
    /// When the passage's turn began.
    pub(super) at: SimTime,
    pub(super) fact_at: SimTime,
}

/// All that a page depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NotesView {
    /// The index of the section at the top of the panel.
    pub(super) section: usize,
    pub(super) marked: Option<MarkedPassage>,
    pub(super) lang: Lang,
    pub(super) is_playing: bool,
}

/// Consecutive lines of one file. Invariant: a passage consists of whole sections.
#[derive(Debug)]
struct Section {
    lines: Range<usize>,
    /// The cost of all lines before the section, and that of all lines up to its end.
    costs: Range<usize>,
}

#[derive(Debug)]
pub(super) struct NotesLayout {
    /// The first section has no lines, and shows the warnings.
    sections: Vec<Section>,
    warnings: Vec<String>,
}

impl NotesLayout {
    pub(super) fn new(notes: &PlainNotes, warnings: Vec<String>) -> NotesLayout {
        let ends = notes.passages().flat_map(|passage| [passage.lines.start, passage.lines.end]);
        let boundaries: OrderedSet<usize> = ends.chain([0]).collect();
        let mut sections = Vec::new();
        let mut section = Section { lines: 0..0, costs: 0..0 };
        for (index, line) in notes.lines().iter().enumerate() {
            if section.costs.len() >= SECTION_COST
                || line.kind == LineKind::FileName
                || boundaries.contains(&index)
            {
                let cost = section.costs.end;
                sections.push(section);
                section = Section { lines: index..index, costs: cost..cost };
            }
            section.lines.end += 1;
            section.costs.end += LINE_COST + notes.source(line).len();
        }
        sections.push(section);
        NotesLayout { sections, warnings }
    }

    pub(super) fn section_of(&self, line: usize) -> usize {
        self.sections.partition_point(|section| section.lines.end <= line)
    }

    /// Returns `None` for the time above the marked passage.
    pub(super) fn section_of_selection(selection: &LineSelection) -> Option<usize> {
        let LineSelection::Line(_, index) = selection else { return None };
        Some(index / paragraph_line_index(1, 0))
    }

    pub(super) fn selection_of(&self, line: usize) -> LineSelection {
        let section = self.section_of(line);
        let start = self.sections.get(section).map_or(line, |section| section.lines.start);
        LineSelection::Line(0, paragraph_line_index(section, line - start + 1))
    }

    /// The line of the notes that is selected. The warnings count as the first line. Returns `None` for the time
    /// above the marked passage.
    pub(super) fn line_of_selection(&self, selection: &LineSelection) -> Option<usize> {
        let LineSelection::Line(_, index) = selection else { return None };
        let lines = &self.sections.get(NotesLayout::section_of_selection(selection)?)?.lines;
        let offset = (index % paragraph_line_index(1, 0)).min(lines.len());
        Some(lines.start + offset.saturating_sub(1))
    }

    /// Selects the first warning, or else the first line.
    pub(super) fn top(&self, notes: &PlainNotes) -> LineSelection {
        if self.warnings.is_empty() && notes.passages().next().is_some() {
            return self.selection_of(0);
        }
        LineSelection::Line(0, paragraph_line_index(0, 1))
    }

    pub(super) fn page(&self, notes: &PlainNotes, view: &NotesView) -> Page {
        let shown = &self.sections[view.section.min(self.sections.len() - 1)];
        let total = self.sections.last().map_or(0, |last| last.costs.end);
        let reach = if total <= WHOLE_COST && !view.is_playing { total } else { WINDOW_COST };
        let sections = self.sections.iter();
        let sections =
            sections.take_while(|section| section.costs.start <= shown.costs.end + reach);

        let mut passages = Vec::new();
        for section in sections {
            let mut passage = PassageView::default();
            if section.costs.end + reach >= shown.costs.start {
                passage = self.render_section(notes, section, view);
            }
            passages.push(passage);
        }

        let path = notes.file_name(shown.lines.start);
        let is_short = path.chars().count() <= TITLE_CHARS_MAX;
        let title = if is_short { path } else { path.rsplit('/').next().unwrap_or(path) };
        Page { title: Text::plain(title), blocks: vec![Block::Passages(passages)] }
    }

    fn render_section(
        &self,
        notes: &PlainNotes,
        section: &Section,
        view: &NotesView,
    ) -> PassageView {
        let lang = view.lang;
        let mut passage = PassageView::default();
        if section.lines.is_empty() {
            let warnings = self.warnings.iter().take(WARNINGS_MAX);
            passage.lines.extend(warnings.map(|warning| Text::new(Role::Warning, warning)));
            if notes.lines().is_empty() {
                passage.lines.push(Text::new(Role::Faint, OwnNotesText::Empty.text(lang)));
            } else if notes.passages().next().is_none() {
                passage.lines.push(Text::new(Role::Warning, OwnNotesText::NoTitles.text(lang)));
            }
            return passage;
        }

        let lines = notes.lines()[section.lines.clone()].iter();
        passage.lines = lines.map(|line| render_line(notes, line, lang)).collect();
        if let Some(marked) = &view.marked {
            passage.now = marked.lines.contains(&section.lines.start);
            if marked.lines.start == section.lines.start {
                passage.target = Some(Target::Moment(marked.at));
                passage.at = compact_timestamp(lang, marked.fact_at);
            }
        }
        passage
    }
}

fn render_line(notes: &PlainNotes, line: &NoteLine, lang: Lang) -> Text {
    let mut text = notes.shown_text(line, OwnNotesText::Image.text(lang));
    let (mut rendered, role) = match line.kind {
        LineKind::Code { fence_indent } => {
            let margin = CODE_MARGIN.to_owned() + &" ".repeat(line.indent - fence_indent);
            (note_line(0).and(Role::Faint, margin), Role::Key)
        }
        LineKind::FileName => (note_line(0), Role::Accent),
        LineKind::Heading(_) => (note_line(0), Role::Title),
        LineKind::Rule | LineKind::Literal => (note_line(line.indent), Role::Faint),
        LineKind::Blank | LineKind::Item | LineKind::Row | LineKind::Text => {
            (note_line(line.indent), Role::Plain)
        }
    };
    if let Some((end, _)) = text.char_indices().nth(LINE_CHARS_MAX) {
        text.truncate(end);
        rendered = rendered.and(Role::Warning, format!("{} ", OwnNotesText::LongLine.text(lang)));
    }
    rendered.and(role, text)
}
