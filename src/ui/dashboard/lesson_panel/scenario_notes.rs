//! Shows a scenario's own notes, either alone or around a chapter's passages about that scenario.

use crate::course::Chapter;
use crate::course::chapter::{ChapterPassage, FrontMatter, TextBlock};
use crate::dashboard::effective_keymap::MessageFormatter;
use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::ui_texts::dashboard::general::DashboardText;

use super::split_sentences;

/// Adapts a chapter that starts with a different scenario. Replaces the introduction with this scenario's
/// notes and keeps only the passages about this scenario.
pub fn adapt_chapter_to_scenario(
    chapter: Chapter,
    scenario: &str,
    (title, notes): (&str, &str),
) -> Chapter {
    let (first, rest) = split_notes(notes);
    let is_relevant = |passage: &ChapterPassage| {
        passage.moment.as_ref().is_some_and(|moment| moment.scenario == scenario)
    };
    let relevant = chapter.passages.into_iter().filter(is_relevant);
    let mut passages: Vec<ChapterPassage> = std::iter::once(first).chain(relevant).collect();
    if let Some(last) = passages.last_mut().filter(|_| !rest.is_empty()) {
        last.blocks.push(TextBlock::Text(rest));
    }
    let title = title.to_owned();
    Chapter { head: FrontMatter { en: title.clone(), title, ..chapter.head }, passages }
}

/// Replaces everything before the section of the chapter's first passage about a run with the opening of that
/// run's notes.
pub(crate) fn replace_introduction(chapter: &mut Chapter, notes: &str) {
    let passages = &mut chapter.passages;
    let first = passages.iter().position(|passage| passage.moment.is_some()).unwrap_or(0);
    let has_heading =
        |passage: &ChapterPassage| matches!(passage.blocks.first(), Some(TextBlock::Heading(2, _)));
    let section = passages.iter().take(first + 1).rposition(has_heading).unwrap_or(first);
    passages.splice(..section, [split_notes(notes).0]);
}

/// Splits a scenario's notes into an opening passage and the rest, which would reveal the outcome.
fn split_notes(notes: &str) -> (ChapterPassage, String) {
    const OPENING_SENTENCES: usize = 2;
    let text = notes.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut parts = split_sentences(&text);
    let opening = parts.by_ref().take(OPENING_SENTENCES).collect::<Vec<_>>().join(" ");
    let blocks = vec![TextBlock::Text(opening)];
    (ChapterPassage { blocks, ..ChapterPassage::default() }, parts.collect::<Vec<_>>().join(" "))
}

/// Shows a scenario's notes when no chapter covers it. Unless `show_all`, shows only the first paragraph, to
/// avoid revealing the outcome.
pub fn notes_page(title: &str, notes: &str, show_all: bool, words: MessageFormatter<'_>) -> Page {
    let mut lines: Vec<Text> = Vec::new();
    let mut paragraph = String::new();
    for line in notes.lines().map(str::trim).chain([""]) {
        if (line.is_empty() || line.starts_with("* ")) && !paragraph.is_empty() {
            let text = Text::plain(std::mem::take(&mut paragraph));
            lines.push(crate::dashboard::lesson_prose::highlight_inline_code(&text));
        }
        if !paragraph.is_empty() {
            paragraph.push(' ');
        }
        paragraph.push_str(line);
    }
    if lines.is_empty() {
        lines.push(Text::new(Role::Faint, words.text(DashboardText::NoNotes)));
    }
    if !show_all && lines.len() > 1 {
        lines.truncate(1);
        lines.push(Text::new(Role::Accent, words.text(DashboardText::NotesGoOn)));
    }
    Page { title: Text::plain(title), blocks: vec![Block::Prose(lines)] }
}
