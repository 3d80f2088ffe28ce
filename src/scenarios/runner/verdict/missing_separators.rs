//! Makes a run inconclusive if a manifest has lost an object because a `---` is missing. `kubectl` accepts such a file,
//! so the run has tried only a part of what its author wrote.

use crate::simulation_texts::LocalizedText;

use super::Untested;
use super::check::{Check, CheckContext, Finding};

pub(super) const CHECK: Check = Check { name: "missing-separators", find };

const OBJECT_LOST: LocalizedText = LocalizedText {
    tr: "{file}:{line}: öncesinde `---` satırı olmadığı için iki nesne tek nesne olarak okundu; biri hiç uygulanmadı. Bu satırın üstüne `---` ekleyin",
    en: "{file}:{line}: two objects were read as one, so one of them was never applied. Add a line with `---` above this one",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (file, line) in &cx.run.plan().missing_separators {
        let args = [("file", file.clone()), ("line", line.to_string())];
        let lost = Untested::new("missing-separator", |lang| OBJECT_LOST.fill(lang, &args));
        findings.push(Finding::untested(lost));
    }
    findings
}
