//! Gets the texts of a load, and keeps out of it those that are no manifests or beyond the limits.
//!
//! A scenario can name any file that its reader may read. So nothing is quoted of a file, or of a
//! document in it, that is not meant as a manifest.

use super::{Loaded, Loading};
use crate::scenario::diagnostic::{Arg, Diagnostic, Diagnostics, Severity};
use crate::scenario::lookalike_characters::{self, Lookalike};
use crate::scenario::manifest::Manifest;
use crate::scenario::source::{FileId, Place, ReadError, Span};
use crate::scenario::yaml::text_prescan;
use crate::scenario::{limits, load};
use crate::texts::diagnostics::{input, unreadable_files as file_texts};

impl Loading<'_> {
    /// The text called `name`; one that was looked at before is not read again.
    pub(super) fn read(&mut self, name: &str) -> Result<String, ReadError> {
        self.seen.remove(name).map_or_else(|| self.sources.read(name), Ok)
    }

    /// Gets a manifest that the command line names. Like `kubectl`, it takes any file name.
    pub(super) fn named(&mut self, name: &str) -> Option<FileId> {
        let text = self.fetch(name)?;
        let has_ending = load::is_manifest(name) == Some(true);
        let code = if has_ending {
            (text.len() > limits::OBJECT_BYTES && !text_prescan::is_like_a_manifest(&text))
                .then_some(&input::NOT_A_MANIFEST)
        } else {
            (load::is_like_a_scenario(&text) || !text_prescan::is_like_a_manifest(&text))
                .then_some(&file_texts::UNKNOWN_FILE_KIND)
        };
        if let Some(code) = code {
            let place = Place { file: self.files.add(name, ""), ..Place::default() };
            self.found.push(Diagnostic::error(code, place).arg("file", name));
            return None;
        }
        self.is_within_limits(name, &text).then(|| self.files.add(name, text))
    }

    /// Whether the text that a scenario mentions at `place` is to be read; if not, says why.
    pub(super) fn admits(&mut self, name: &str, text: &str, place: Place) -> bool {
        if load::is_like_a_scenario(text) || !text_prescan::is_like_a_manifest(text) {
            self.found.push(Diagnostic::error(&input::NOT_A_MANIFEST, place).arg("file", name));
            return false;
        }
        self.is_within_limits(name, text)
    }

    /// Of a text beyond the limits only the number of the line is kept.
    fn is_within_limits(&mut self, name: &str, text: &str) -> bool {
        let Some(refusal) = text_prescan::refusal(text, (FileId::default(), 0)) else {
            return true;
        };
        let lines = text[..refusal.place.span.start].matches('\n').count();
        let file = self.files.add(name, "\n".repeat(lines));
        let place = Place { file, span: Span::new(lines, lines) };
        self.found.push(Diagnostic { place, ..refusal });
        false
    }

    /// Reads a file that a scenario mentions; its documents that are no manifests are not quoted.
    pub(super) fn mentioned_manifest(&mut self, name: String, text: String) -> Manifest {
        let id = self.files.add(name, text);
        let before = std::mem::take(&mut self.found);
        let manifest = self.manifest_of(id);
        let own = std::mem::replace(&mut self.found, before);
        let Some(file) = self.files.get(id).cloned().filter(|_| own.has_errors()) else {
            self.found.extend(own);
            return manifest;
        };
        let (mut shown, mut foreign) = (String::with_capacity(file.text.len()), Vec::new());
        for part in text_prescan::documents(&file.text, 0) {
            let text = file.slice(part);
            if text_prescan::is_like_a_manifest(text) {
                shown.push_str(text);
            } else {
                shown.extend(text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }));
                foreign.push(part);
            }
        }
        for found in own {
            let at = found.place.span.start;
            let part = foreign.get(foreign.partition_point(|part| part.end <= at));
            let is_foreign = part.is_some_and(|part| part.start <= at);
            self.found.push(if is_foreign { unquoted(found) } else { found });
        }
        self.files.replace(id, shown);
        manifest
    }

    /// Names an invisible character within a scenario's value that was refused.
    pub(super) fn name_invisible(&mut self, id: FileId) {
        let Some(file) = self.files.get(id) else { return };
        let is_unseen = |(_, letter): &(usize, char)| {
            matches!(Lookalike::of(*letter), Some(Lookalike::Space | Lookalike::Invisible))
        };
        let errors = self.found.iter().filter(|it| it.severity == Severity::Error);
        let cause = errors.filter(|it| it.place.file == id).find_map(|it| {
            let span = it.place.span;
            let text = Some(file.slice(span)).filter(|own| own.starts_with('"'))?;
            let (at, letter) = text.char_indices().find(is_unseen)?;
            lookalike_characters::error(letter, (id, span.start + at))
        });
        self.found.extend(cause);
    }

    /// Ends the load, with a warning for every text whose encoding was guessed.
    pub(super) fn finish<T>(mut self, value: Option<T>) -> Loaded<T> {
        let mut guesses = Diagnostics::new();
        for (number, file) in self.files.iter().enumerate().filter(|(_, it)| !it.text.is_empty()) {
            let Some(encoding) = self.sources.guessed_encoding(&file.name) else { continue };
            let at = file.text.find(|letter: char| !letter.is_ascii()).unwrap_or(0);
            let place = Place { file: FileId(number), span: Span::new(at, at) };
            let guess = Diagnostic::warning(&input::ENCODING_GUESSED, place);
            guesses.push(guess.arg("file", file.name.as_str()).arg("encoding", encoding));
        }
        self.found.extend(guesses);
        Loaded::new(value, self.files, self.found)
    }
}

/// A finding without the words of the text.
fn unquoted(mut found: Diagnostic) -> Diagnostic {
    let quotes = ["key", "written", "value", "tag", "kind", "owner", "path", "found", "detail"];
    for (_, arg) in found.args.iter_mut().filter(|(name, _)| quotes.contains(name)) {
        if matches!(arg, Arg::Text(_)) {
            *arg = "…".into();
        }
    }
    found.suggestions.clear();
    found
}
