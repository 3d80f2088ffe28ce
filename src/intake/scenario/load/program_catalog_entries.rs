//! Reads the catalogue entries that a scenario and the command line add.

use super::{Loading, inside, is_like_a_scenario, unreadable};
use crate::programs::{Catalog, Entry, EntryError, Problem};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::schema::Apply;
use crate::scenario::source::{FileId, Place, Span, join};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::diagnostics::program_catalog as texts;

/// The name of a scenario and its text.
type From<'a> = (&'a str, FileId);

impl Loading<'_> {
    /// The built-in entries, then those of a scenario's `programs`, then those of the command line.
    pub(super) fn catalog(&mut self, scenario: Option<(From<'_>, &[Spanned<Apply>])>) -> Catalog {
        let mut entries = Vec::new();
        if let Some((from, programs)) = scenario {
            entries.extend(programs.iter().filter_map(|own| self.mentioned_entry(from, own)));
        }
        for name in self.sources.catalog_files() {
            let Some(text) = self.fetch(&name) else { continue };
            entries.extend(self.entry(&name, text));
        }
        Catalog::with(entries)
    }

    fn mentioned_entry(
        &mut self,
        (scenario, id): From<'_>,
        source: &Spanned<Apply>,
    ) -> Option<Entry> {
        let place = Place { file: id, span: source.span };
        match &source.value {
            Apply::Inline(text) => {
                let Some(part) = inside(self.files.get(id)?.slice(source.span), text) else {
                    return self.entry(&format!("{scenario}#inline"), text.clone());
                };
                // The text stands in the scenario letter for letter: findings point there.
                self.parsed(text, (id, source.span.start + part.start))
            }
            Apply::File(mentioned) => {
                let name = join(scenario, mentioned);
                let text = self.sources.read(&name);
                let text =
                    text.map_err(|error| self.found.push(unreadable(mentioned, error, place)));
                self.entry(&name, text.ok()?)
            }
            Apply::Many(_) => {
                self.found
                    .push(Diagnostic::error(&texts::NOT_AN_ENTRY, place).arg("file", "many(…)"));
                None
            }
        }
    }

    /// A scenario can name any file, so nothing is quoted of one that does not begin as an entry does.
    fn entry(&mut self, name: &str, text: String) -> Option<Entry> {
        if !is_like_a_scenario(&text) {
            let place = Place { file: self.files.add(name, "\n"), ..Place::default() };
            self.found.push(Diagnostic::error(&texts::NOT_AN_ENTRY, place).arg("file", name));
            return None;
        }
        let id = self.files.add(name, text);
        let file = self.files.get(id)?.clone();
        self.parsed(&file.text, (id, 0))
    }

    /// Reads the text that begins at `start` in `file`.
    fn parsed(&mut self, text: &str, (file, start): (FileId, usize)) -> Option<Entry> {
        let report = |EntryError { offset, problem }| {
            let place = Place { file, span: Span::new(start + offset, start + offset) };
            self.found.push(finding(problem, place));
        };
        Entry::parse(text).map_err(report).ok()
    }
}

fn finding(problem: Problem, place: Place) -> Diagnostic {
    let about = |code, name: &str| Diagnostic::error(code, place).arg("name", name);
    match problem {
        Problem::UnknownName(name, known) => {
            about(&texts::UNKNOWN_NAME, &name).suggest(nearest(&name, known.iter().copied()))
        }
        Problem::MissingField(name) => about(&texts::MISSING_FIELD, name),
        Problem::BadVersions(range) => about(&texts::BAD_VERSIONS, &range),
        Problem::BadRepository(name) => about(&texts::BAD_REPOSITORY, &name),
        Problem::BadVariant(name) => about(&texts::BAD_VARIANT, &name),
        Problem::Syntax(detail) => {
            Diagnostic::error(&texts::UNREADABLE, place).arg("detail", detail)
        }
    }
}
