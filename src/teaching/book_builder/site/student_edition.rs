//! Removes the solutions and the teacher's guide from the book, with all links to them.

use std::path::Path;

use crate::loading::source_loader::{BookSources, page_name};

const TEACHER_PAGES: [&str; 2] = ["ek-cozumler.md", "ek-ogretmen.md"];

impl BookSources {
    /// Returns the student version of this edition, which `--students` builds.
    pub fn for_students(&self) -> BookSources {
        let mut book = self.clone();
        book.appendices.retain(|page| !TEACHER_PAGES.contains(&page_name(&page.file)));
        let chapters = book.chapters.iter_mut().map(|page| &mut page.text);
        for text in chapters.chain(book.appendices.iter_mut().map(|page| &mut page.text)) {
            remove_teacher_passages(text);
            TEACHER_PAGES.iter().for_each(|page| remove_links(text, page));
        }
        book
    }

    /// Whether [`BookSources::for_students`] has removed a page that the summary lists.
    pub(super) fn is_withheld(&self, page: &Path) -> bool {
        TEACHER_PAGES.iter().any(|name| page.ends_with(name))
            && !self.pages().any(|(file, _)| page.ends_with(page_name(file)))
    }
}

fn remove_teacher_passages(text: &mut String) {
    while let Some((before, rest)) = text.split_once("<!-- teachers -->") {
        let after = rest.split_once("<!-- /teachers -->").map_or("", |(_, after)| after);
        *text = format!("{before}{after}");
    }
}

/// Replaces each Markdown link to `page` with its label.
fn remove_links(text: &mut String, page: &str) {
    while let Some((start, rest)) = text.split_once(&format!("]({page}"))
        && let Some(((before, label), (_, after))) =
            start.rsplit_once('[').zip(rest.split_once(')'))
    {
        *text = format!("{before}{label}{after}");
    }
}
