//! Reads source files, rejecting those that are not manifests or exceed the limits.
//!
//! A scenario can reference any file that the user can read, so diagnostics never quote files or documents
//! that are not manifests.

use super::{LoadOutcome, ScenarioLoader};
use crate::diagnostic::{Diagnostic, PlaceholderValue, Severity};
use crate::lookalike_characters::{self, LookalikeKind};
use crate::manifest::Manifest;
use crate::simulation_texts::diagnostics::{input, unreadable_files as file_texts};
use crate::source::{FileId, ReadError, SourceLocation, Span};
use crate::text_encoding::invalid_bytes_warning;
use crate::yaml::text_prescan;
use crate::{limits, load};

impl ScenarioLoader<'_> {
    /// Reads a file, using the cached text if there is one.
    pub(super) fn read_source_text(&mut self, name: &str) -> Result<String, ReadError> {
        self.cached_texts.remove(name).map_or_else(|| self.sources.read(name), Ok)
    }

    /// Reads a manifest named on the command line. As in `kubectl`, any file name is accepted.
    pub(super) fn fetch_manifest_file(&mut self, name: &str) -> Option<FileId> {
        let text = self.read_or_report(name)?;
        let has_extension = load::classify_manifest_name(name) == Some(true);
        let code = if has_extension {
            (text.len() > limits::OBJECT_BYTES && !text_prescan::looks_like_manifest(&text))
                .then_some(&input::NOT_A_MANIFEST)
        } else {
            (load::looks_like_scenario(&text) || !text_prescan::looks_like_manifest(&text))
                .then_some(&file_texts::UNKNOWN_FILE_KIND)
        };
        if let Some(code) = code {
            let location =
                SourceLocation { file: self.files.add(name, ""), ..SourceLocation::default() };
            self.diagnostics.push(Diagnostic::error(code, location).arg("file", name));
            return None;
        }
        self.is_within_limits(name, &text).then(|| self.files.add(name, text))
    }

    /// Whether a file referenced by a scenario is acceptable. Reports an error if not.
    pub(super) fn check_referenced_file(
        &mut self,
        name: &str,
        text: &str,
        location: SourceLocation,
    ) -> bool {
        if !self.is_text(name, text) {
            return false;
        }
        if load::looks_like_scenario(text) || !text_prescan::looks_like_manifest(text) {
            self.diagnostics
                .push(Diagnostic::error(&input::NOT_A_MANIFEST, location).arg("file", name));
            return false;
        }
        self.is_within_limits(name, text)
    }

    /// Whether a file has no NUL. Otherwise reports its position, and quotes only a manifest or a scenario.
    pub(super) fn is_text(&mut self, name: &str, text: &str) -> bool {
        let Some(at) = text.find('\0') else { return true };
        let (shown, at) =
            if load::looks_like_scenario(text) || text_prescan::looks_like_manifest(text) {
                (text.to_owned(), at)
            } else {
                let blank: String =
                    text[..at].chars().map(|ch| if ch == '\n' { ch } else { ' ' }).collect();
                let at = blank.len();
                (blank, at)
            };
        let location =
            SourceLocation { file: self.files.add(name, shown), span: Span::new(at, at) };
        self.diagnostics.push(Diagnostic::error(&input::ZERO_BYTE, location));
        false
    }

    /// Checks a file against the input limits. If it exceeds one, only the line number is kept for the
    /// diagnostic.
    fn is_within_limits(&mut self, name: &str, text: &str) -> bool {
        let Some(refusal) = text_prescan::check_limits(text, (FileId::default(), 0)) else {
            return true;
        };
        let lines = text[..refusal.place.span.start].matches('\n').count();
        let file = self.files.add(name, "\n".repeat(lines));
        let location = SourceLocation { file, span: Span::new(lines, lines) };
        self.diagnostics.push(Diagnostic { place: location, ..refusal });
        false
    }

    /// Documents that are not manifests are never quoted in diagnostics.
    pub(super) fn parse_referenced_manifest(&mut self, name: String, text: String) -> Manifest {
        let id = self.files.add(name, text);
        let before = std::mem::take(&mut self.diagnostics);
        let manifest = self.parse_manifest(id);
        let reported = std::mem::replace(&mut self.diagnostics, before);
        let Some(file) = self.files.get(id).cloned().filter(|_| reported.has_errors()) else {
            self.diagnostics.extend(reported);
            return manifest;
        };
        let (mut visible, mut foreign) = (String::with_capacity(file.text.len()), Vec::new());
        for part in text_prescan::split_documents(&file.text, 0) {
            let text = file.slice(part);
            if text_prescan::looks_like_manifest(text) {
                visible.push_str(text);
            } else {
                visible.extend(text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }));
                foreign.push(part);
            }
        }
        for diagnostic in reported {
            let at = diagnostic.place.span.start;
            let part = foreign.get(foreign.partition_point(|part| part.end <= at));
            let is_foreign = part.is_some_and(|part| part.start <= at);
            self.diagnostics.push(if is_foreign {
                strip_quoted_args(diagnostic)
            } else {
                diagnostic
            });
        }
        self.files.replace(id, visible);
        manifest
    }

    /// Reports an invisible character inside a rejected string value.
    pub(super) fn report_invisible_character(&mut self, id: FileId) {
        let Some(file) = self.files.get(id) else { return };
        let is_invisible = |(_, ch): &(usize, char)| {
            matches!(
                LookalikeKind::from_char(*ch),
                Some(LookalikeKind::Space | LookalikeKind::Invisible)
            )
        };
        let errors = self.diagnostics.iter().filter(|error| error.severity == Severity::Error);
        let cause = errors.filter(|error| error.place.file == id).find_map(|error| {
            let span = error.place.span;
            let text = Some(file.slice(span)).filter(|text| text.starts_with('"'))?;
            let (at, ch) = text.char_indices().find(is_invisible)?;
            lookalike_characters::lookalike_error(ch, (id, span.start + at))
        });
        self.diagnostics.extend(cause);
    }

    /// Finishes loading and emits a warning for each file that had invalid bytes.
    pub(super) fn finish<T>(mut self, value: Option<T>) -> LoadOutcome<T> {
        for (number, file) in self.files.iter().enumerate() {
            let is_quoted = !file.text.trim_start().is_empty();
            if is_quoted && self.sources.has_invalid_bytes(&file.name) {
                self.diagnostics.push(invalid_bytes_warning(FileId(number), file));
            }
        }
        LoadOutcome::new(value, self.files, self.diagnostics)
    }
}

fn strip_quoted_args(mut diagnostic: Diagnostic) -> Diagnostic {
    let quotes = ["key", "written", "value", "tag", "kind", "owner", "path", "found", "detail"];
    for (_, arg) in diagnostic.args.iter_mut().filter(|(name, _)| quotes.contains(name)) {
        if matches!(arg, PlaceholderValue::Text(_)) {
            *arg = "…".into();
        }
    }
    diagnostic.suggestions.clear();
    diagnostic
}
