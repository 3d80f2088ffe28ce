//! The glossary: finds the row of a term, and puts the English term beside its first use.

use std::cmp::Reverse;

use crate::kernel::OrderedSet;
use crate::texts::{Lang, fold};

use super::embedded_assets;

const TERM: &str = "{{#terim ";

/// A row of the glossary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry<'t> {
    /// The English term.
    pub english: &'t str,
    /// The Turkish term.
    pub turkish: &'t str,
    /// What it means, in short.
    pub meaning: &'t str,
}

impl<'t> Entry<'t> {
    /// None for the heading of the table, and for what is no row.
    #[must_use]
    pub fn of(line: &'t str) -> Option<Entry<'t>> {
        let mut cells = line.strip_prefix("| ")?.split('|').map(str::trim);
        let (english, turkish, meaning) = (cells.next()?, cells.next()?, cells.next()?);
        let is_row = !matches!(english, "İngilizce" | "English") && !english.starts_with('-');
        is_row.then_some(Entry { english, turkish, meaning })
    }

    /// Its anchor in the glossary.
    #[must_use]
    pub fn id(&self) -> String {
        format!("t-{}", fold(self.english).replace(|sign: char| !sign.is_ascii_alphanumeric(), "-"))
    }

    /// The term without an infinitive's `to` and without its abbreviation.
    fn term(&self, lang: Lang) -> &'t str {
        let cell = if lang == Lang::Tr { self.turkish } else { self.english };
        cell.trim_start_matches("to ").split(" (").next().unwrap_or(cell)
    }
}

/// The rows of a glossary, each with its folded term in one language.
#[derive(Clone, Debug)]
pub struct Glossary<'t> {
    rows: Vec<(String, Entry<'t>)>,
    lang: Lang,
}

impl<'t> Glossary<'t> {
    /// The glossary in a page of Markdown, for chapters that are written in `lang`.
    #[must_use]
    pub fn of(page: &'t str, lang: Lang) -> Self {
        let rows = page.lines().filter_map(Entry::of).map(|entry| (fold(entry.term(lang)), entry));
        Glossary { rows: rows.collect(), lang }
    }

    /// The row of a term in any of its forms: `sahibi` means `sahip`, and `kesinleşir` `kesinleştirmek`.
    #[must_use]
    pub fn find(&self, word: &str) -> Option<Entry<'t>> {
        let asked = fold(word);
        let alike =
            self.rows.iter().filter(|(term, _)| term.chars().next() == asked.chars().next());
        let fitting = alike.filter_map(|(term, entry)| {
            let shared =
                asked.chars().zip(term.chars()).take_while(|(one, two)| one == two).count();
            let length = term.chars().count();
            let is_verb = term.ends_with("mek") || term.ends_with("mak");
            // A suffix may change the last letter, and replaces the ending of a verb.
            let least = if is_verb { length.saturating_sub(6).max(4) } else { length.max(4) - 1 };
            let fits = shared >= least.min(length)
                && asked.split_whitespace().count() == term.split_whitespace().count();
            fits.then_some((shared, Reverse(length), *entry))
        });
        fitting.max_by_key(|(shared, length, _)| (*shared, *length)).map(|(.., entry)| entry)
    }

    /// A Turkish chapter with the English term behind the first use of each term, after its suffix,
    /// between `before` and `after`. A chapter in English stays as it is.
    #[must_use]
    pub fn with_english_terms(&self, text: &str, (before, after): (&str, &str)) -> String {
        let (mut out, mut copied, mut seen) = (String::new(), 0, OrderedSet::new());
        for start in uses(text).filter(|_| self.lang == Lang::Tr) {
            let Some((word, behind)) = text[start..].split_once("}}") else { break };
            let Some(entry) = self.find(word.trim()).filter(|it| seen.insert(it.english)) else {
                continue;
            };
            let english = entry.term(Lang::En);
            let rest =
                behind.trim_start_matches(|it: char| it.is_alphabetic() || "'’".contains(it));
            let typed = rest.trim_start_matches(['*', ' ', '\n']).strip_prefix('(');
            let typed = typed.and_then(|it| it.split_once(')')).map_or("", |it| it.0);
            if fold(english) != fold(entry.turkish) && !fold(typed).contains(&fold(english)) {
                let end = text.len() - rest.len();
                out.extend([&text[copied..end], before, english, after]);
                copied = end;
            }
        }
        out + &text[copied..]
    }
}

/// Where the word of each `terim` begins, outside fenced code.
fn uses(text: &str) -> impl Iterator<Item = usize> {
    let (mut end, mut is_fenced) = (0, false);
    text.split_inclusive('\n').flat_map(move |line| {
        let start = end;
        end += line.len();
        is_fenced ^= line.trim_start().starts_with("```");
        let prose = if is_fenced { "" } else { line };
        prose.match_indices(TERM).map(move |(at, _)| start + at + TERM.len())
    })
}

/// A chapter that is written in `lang`, as the terminal shows its terms.
pub(super) fn for_terminal(text: &str, lang: Lang) -> String {
    let page = embedded_assets::text("book/src/sozluk.md").unwrap_or_default();
    Glossary::of(page, lang).with_english_terms(text, (" (", ")"))
}
