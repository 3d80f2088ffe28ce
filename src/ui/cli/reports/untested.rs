//! Adds the location in the scenario file to warnings about steps and expectations that tested nothing.

use std::cell::OnceCell;

use serde_json::{Value, json};

use crate::narration::verdict as words;
use crate::runner::{Run, RunReport, Untested, VerdictCause};
use crate::scenario::load::classify_manifest_name;
use crate::scenario::source::{Position, SourceFile, Sources as _};
use crate::ui_texts::Lang;

use crate::cli::prepared_run::PreparedPlan;

/// Finds the position of each warning in the scenario file. The file is read only if there is a warning.
pub(crate) struct FindingLocator<'p> {
    prepared: &'p PreparedPlan,
    file: OnceCell<Option<SourceFile>>,
}

impl<'p> FindingLocator<'p> {
    pub(crate) const fn new(prepared: &'p PreparedPlan) -> Self {
        FindingLocator { prepared, file: OnceCell::new() }
    }

    fn locate(&self, finding: &Untested) -> Option<(&str, Position)> {
        let read = || {
            let mut names = self.prepared.names.iter();
            let name = names.find(|name| classify_manifest_name(name) == Some(false))?;
            Some(SourceFile::new(name.as_str(), self.prepared.sources.read(name).ok()?))
        };
        let file = self.file.get_or_init(read).as_ref()?;
        Some((&file.name, file.position(finding.offset_in(&file.text)?)))
    }

    /// The warning's message, prefixed with `file:line:column`.
    pub(crate) fn text(&self, finding: &Untested, lang: Lang) -> String {
        let Some((name, Position { line, column })) = self.locate(finding) else {
            return finding.text(lang);
        };
        format!("{name}:{line}:{column}: {}", finding.text(lang))
    }

    pub(crate) fn describe(
        &self,
        cause: &VerdictCause,
        run: &Run,
        report: &RunReport,
        lang: Lang,
    ) -> String {
        let VerdictCause::Untested(finding) = cause else {
            return words::describe_cause(cause, run, report, lang);
        };
        self.text(finding, lang)
    }

    pub(crate) fn to_json<'f>(
        &self,
        findings: impl Iterator<Item = &'f Untested>,
        lang: Lang,
    ) -> Value {
        let entry = |finding: &Untested| {
            let (file, position) = self.locate(finding).unzip();
            json!({
                "code": finding.code, "text": finding.text(lang), "suggestion": finding.suggestion,
                "expectation": finding.expectation, "file": file,
                "line": position.map(|at| at.line), "column": position.map(|at| at.column),
            })
        };
        findings.map(entry).collect()
    }
}
