//! Looks up glossary terms and adds the English term after the first use.

use std::cmp::Reverse;

use crate::kernel::OrderedSet;
use crate::simulation_texts::{Lang, fold_case_and_diacritics};

use super::embedded_assets;

const TERM: &str = "{{#terim ";

/// A row of the glossary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GlossaryEntry<'t> {
    pub english: &'t str,
    pub turkish: &'t str,
    /// A short definition.
    pub meaning: &'t str,
}

impl<'t> GlossaryEntry<'t> {
    /// Returns `None` for the table header and for lines that are not rows.
    pub fn parse(line: &'t str) -> Option<GlossaryEntry<'t>> {
        let mut cells = line.strip_prefix("| ")?.split('|').map(str::trim);
        let (english, turkish, meaning) = (cells.next()?, cells.next()?, cells.next()?);
        let is_row = !matches!(english, "İngilizce" | "English") && !english.starts_with('-');
        is_row.then_some(GlossaryEntry { english, turkish, meaning })
    }

    /// The anchor of this entry in the glossary page.
    pub fn id(&self) -> String {
        format!(
            "t-{}",
            fold_case_and_diacritics(self.english)
                .replace(|ch: char| !ch.is_ascii_alphanumeric(), "-")
        )
    }

    /// Returns the term, omitting any abbreviation and the leading `to` of an infinitive.
    fn term(&self, lang: Lang) -> &'t str {
        let cell = if lang == Lang::Tr { self.turkish } else { self.english };
        cell.trim_start_matches("to ").split(" (").next().unwrap_or(cell)
    }
}

/// The glossary entries, each paired with its normalized term in one language for lookup.
#[derive(Clone, Debug)]
pub struct Glossary<'t> {
    rows: Vec<(String, GlossaryEntry<'t>)>,
    lang: Lang,
}

impl<'t> Glossary<'t> {
    /// Parses the glossary from a Markdown page, for use with chapters written in `lang`.
    pub fn parse(page: &'t str, lang: Lang) -> Self {
        let rows = page
            .lines()
            .filter_map(GlossaryEntry::parse)
            .map(|entry| (fold_case_and_diacritics(entry.term(lang)), entry));
        Glossary { rows: rows.collect(), lang }
    }

    /// Finds the entry for an inflected term: `sahibi` matches `sahip`, and `kesinleşir` matches
    /// `kesinleştirmek`.
    pub fn find(&self, word: &str) -> Option<GlossaryEntry<'t>> {
        let query = fold_case_and_diacritics(word);
        let candidates =
            self.rows.iter().filter(|(term, _)| term.chars().next() == query.chars().next());
        let matches = candidates.filter_map(|(term, entry)| {
            let shared =
                query.chars().zip(term.chars()).take_while(|(left, right)| left == right).count();
            let length = term.chars().count();
            let is_verb = term.ends_with("mek") || term.ends_with("mak");
            // In Turkish, a suffix can change the last letter of a term, and it replaces the infinitive
            // ending of a verb.
            let min = if is_verb { length.saturating_sub(6).max(4) } else { length.max(4) - 1 };
            let fits = shared >= min.min(length)
                && query.split_whitespace().count() == term.split_whitespace().count();
            fits.then_some((shared, Reverse(length), *entry))
        });
        matches.max_by_key(|(shared, length, _)| (*shared, *length)).map(|(.., entry)| entry)
    }

    /// Inserts the English term, wrapped in `before` and `after`, after the first use of each Turkish term
    /// and its suffix. English chapters are unchanged.
    pub fn with_english_terms(&self, text: &str, (before, after): (&str, &str)) -> String {
        let (mut out, mut copied, mut annotated) = (String::new(), 0, OrderedSet::new());
        for start in term_offsets(text).filter(|_| self.lang == Lang::Tr) {
            let Some((word, tail)) = text[start..].split_once("}}") else { break };
            let Some(entry) =
                self.find(word.trim()).filter(|entry| annotated.insert(entry.english))
            else {
                continue;
            };
            let english = entry.term(Lang::En);
            let rest = tail.trim_start_matches(|ch: char| ch.is_alphabetic() || "'’".contains(ch));
            let gloss = rest.trim_start_matches(['*', ' ', '\n']).strip_prefix('(');
            let gloss = gloss.and_then(|text| text.split_once(')')).map_or("", |parts| parts.0);
            if fold_case_and_diacritics(english) != fold_case_and_diacritics(entry.turkish)
                && !fold_case_and_diacritics(gloss).contains(&fold_case_and_diacritics(english))
            {
                let end = text.len() - rest.len();
                out.extend([&text[copied..end], before, english, after]);
                copied = end;
            }
        }
        out + &text[copied..]
    }
}

/// The offset of the argument of each `terim` directive outside fenced code.
fn term_offsets(text: &str) -> impl Iterator<Item = usize> {
    let (mut end, mut is_fenced) = (0, false);
    text.split_inclusive('\n').flat_map(move |line| {
        let start = end;
        end += line.len();
        is_fenced ^= line.trim_start().starts_with("```");
        let prose = if is_fenced { "" } else { line };
        prose.match_indices(TERM).map(move |(at, _)| start + at + TERM.len())
    })
}

/// Adds English terms in parentheses to a chapter written in `lang`.
pub(crate) fn annotate_for_terminal(text: &str, lang: Lang) -> String {
    let page = embedded_assets::text("book/src/sozluk.md").unwrap_or_default();
    Glossary::parse(page, lang).with_english_terms(text, (" (", ")"))
}
