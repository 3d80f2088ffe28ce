//! Renders the ways through the book: the table of the short course, and the notes on optional sections.

use crate::course::chapter_time::ChapterTime;
use crate::course::optional_sections::{optional_heading, split_sections};
use crate::course::short_course::SHORT_COURSE;
use crate::ui_texts::book_pages::BookPageText;
use crate::ui_texts::{Key as _, Lang};

use crate::loading::source_loader::{BookSources, ChapterSource};

pub(super) fn chapter_time(chapter: &ChapterSource, book: &BookSources) -> ChapterTime {
    let read = |path: &str| std::fs::read_to_string(book.root.join(path)).ok();
    ChapterTime::of(&chapter.front, &chapter.text, read)
}

/// Renders the chapters of the short course and their times as a Markdown table.
pub(super) fn render_short_course(book: &BookSources) -> String {
    let row = |name: &str, [lesson, exercises, optional]: [u32; 3]| {
        format!("| {name} | {lesson} | {exercises} | {optional} |\n")
    };
    let columns = BookPageText::ShortCourseColumns.text(book.lang);
    let (mut table, mut total) = (format!("\n\n{columns}\n|---|--:|--:|--:|\n"), [0_u32; 3]);
    for chapter in &book.chapters {
        let front = &chapter.front;
        if !SHORT_COURSE.contains(&front.id.as_str()) {
            continue;
        }
        let time = chapter_time(chapter, book);
        let minutes = [time.lesson, time.exercises, time.optional_exercises];
        table +=
            &row(&format!("[{}. {}]({}.md)", chapter.number(), front.title, front.id), minutes);
        for (sum, minutes) in total.iter_mut().zip(minutes) {
            *sum = sum.saturating_add(minutes);
        }
    }
    table + &row(&format!("**{}**", BookPageText::Total.text(book.lang)), total) + "\n"
}

/// Adds a note below the heading of each optional section, with a link to the next required section.
pub(super) fn mark_optional_sections(text: &str, lang: Lang) -> String {
    let (label, skip) = (BookPageText::Optional.text(lang), BookPageText::SkipOptional.text(lang));
    let sections = split_sections(text);
    let (mut out, mut number) = (String::with_capacity(text.len()), 1);
    for (index, section) in sections.iter().enumerate() {
        let Some(heading) = optional_heading(section) else {
            out += section;
            continue;
        };
        let link = format!("<a class=\"button\" href=\"#optional-{number}-end\">{skip}</a>");
        let note = format!("\n\n<p class=\"optional\"><b>{label}</b> {link}</p>\n");
        out.extend([heading, &note, &section[heading.len()..]]);
        if sections.get(index + 1).copied().and_then(optional_heading).is_none() {
            out +=
                &format!("\n\n<div class=\"optional-end\" id=\"optional-{number}-end\"></div>\n\n");
            number += 1;
        }
    }
    out
}
