//! Deserializes course files from RON, with the diagnostics of the scenario language.

use serde::de::DeserializeOwned;

use crate::scenario::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::scenario::load::add_step_examples;
use crate::scenario::source::{FileId, ReadError, SourceFiles, Sources};
use crate::scenario::syntax_tree::SyntaxNode;
use crate::scenario::syntax_tree::deserializer::{self, DeserializeContext};
use crate::scenario::{LoadOutcome, ron};
use crate::simulation_texts::diagnostics::unreadable_files as file_texts;

/// The files loaded so far and their diagnostics.
#[derive(Default)]
pub(crate) struct RonLoader {
    pub(crate) files: SourceFiles,
    pub(crate) diagnostics: Diagnostics,
}

impl RonLoader {
    pub(crate) fn add_source_file(&mut self, name: &str, text: &str) -> FileId {
        self.files.add(name, text)
    }

    pub(crate) fn read_file(&mut self, name: &str, sources: &dyn Sources) -> Option<FileId> {
        match sources.read(name) {
            Ok(text) => Some(self.files.add(name, text)),
            Err(error) => {
                let file = self.files.add(name, "");
                let location =
                    crate::scenario::source::SourceLocation { file, ..Default::default() };
                let diagnostic = match error {
                    ReadError::NotFound => Diagnostic::error(&file_texts::FILE_NOT_FOUND, location),
                    ReadError::NotUtf8 => Diagnostic::error(&file_texts::FILE_NOT_UTF8, location),
                    ReadError::Other(reason) => {
                        Diagnostic::error(&file_texts::FILE_UNREADABLE, location)
                            .arg("reason", reason)
                    }
                };
                self.diagnostics.push(diagnostic.arg("file", name));
                None
            }
        }
    }

    pub(crate) fn parse_tree(&mut self, id: FileId) -> Option<SyntaxNode> {
        let file = self.files.get(id)?.clone();
        ron::parse_ron_file(&file, id, &mut self.diagnostics)
    }

    pub(crate) fn deserialize<T: DeserializeOwned>(&mut self, id: FileId, root: &str) -> Option<T> {
        let tree = self.parse_tree(id)?;
        let file = self.files.get(id)?.clone();
        let mut cx = DeserializeContext::new(&file, id);
        let value = deserializer::deserialize_node(&tree, root, &mut cx);
        self.diagnostics.extend(std::mem::take(&mut cx.found));
        value
    }

    pub(crate) fn finish<T>(self, value: Option<T>) -> LoadOutcome<T> {
        let value = value.filter(|_| !self.diagnostics.has_errors());
        let diagnostics = add_step_examples(self.diagnostics.into_sorted(), &self.files);
        LoadOutcome { value, files: self.files, diagnostics }
    }
}

pub(crate) fn from_str<T: DeserializeOwned>(name: &str, text: &str, root: &str) -> LoadOutcome<T> {
    let mut reading = RonLoader::default();
    let id = reading.add_source_file(name, text);
    let value = reading.deserialize(id, root);
    reading.finish(value)
}

/// Renders the errors in `loaded` as human-readable text.
pub fn render_load_errors<T>(
    loaded: &LoadOutcome<T>,
    lang: crate::simulation_texts::Lang,
) -> String {
    let failures: Vec<Diagnostic> = loaded
        .diagnostics
        .iter()
        .filter(|diagnostic| diagnostic.severity == Severity::Error)
        .cloned()
        .collect();
    crate::scenario::render_diagnostics::render_all_with_summary(&failures, &loaded.files, lang)
}
