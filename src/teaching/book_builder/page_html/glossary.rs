//! Links terms to the glossary and adds the English term after the first use.

use crate::course::glossary::Glossary;
pub(crate) use crate::course::glossary::GlossaryEntry;

use super::directive_expansion::escape;
use crate::loading::source_loader::BookSources;

/// The directive that [`insert_english_terms`] inserts; authors do not write it.
pub(super) const ENGLISH_TERM: &str = "english-term";

fn load_glossary(book: &BookSources) -> Glossary<'_> {
    let page = book.appendices.iter().find(|page| page.file.ends_with("sozluk.md"));
    Glossary::parse(page.map_or("", |page| &page.text), book.lang)
}

/// Finds the glossary entry for any form of a term.
pub(crate) fn find_entry<'s>(term: &str, book: &'s BookSources) -> Option<GlossaryEntry<'s>> {
    load_glossary(book).find(term)
}

/// Renders a term as a link to its entry, with the meaning as a tooltip.
pub(super) fn render_term_link(term: &str, book: &BookSources) -> String {
    let (anchor, title) = find_entry(term, book).map_or_else(Default::default, |entry| {
        (format!("#{}", entry.id()), format!(" title=\"{}\"", escape(entry.meaning)))
    });
    format!("<a class=\"terim\" href=\"sozluk.html{anchor}\"{title}>{}</a>", escape(term))
}

/// In a Turkish chapter, inserts an [`ENGLISH_TERM`] directive after the first use of each glossary term. It
/// is placed after any suffix attached to the term.
pub(super) fn insert_english_terms(text: &str, book: &BookSources) -> String {
    load_glossary(book).with_english_terms(text, (&["{{#", ENGLISH_TERM, " "].concat(), "}}"))
}
