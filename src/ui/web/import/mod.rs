//! Merges an export, or a folder of the installed program, into the workspace.
//!
//! Invariant: an import removes no text. Of two versions of a file, one is kept under another name, unless the
//! other one contains it.
//!
//! | File | Contents |
//! |---|---|
//! | `choice` | which of two versions stays |
//! | `lineage` | the earlier texts of each file, which tell that an edited version continues another |
//! | `files` `drafts` `exams` | merging answers, runs and files; unchecked text; exams, and restoring their parts |
//! | `report` | the notice that says what happened to each task |

mod choice;
mod drafts;
mod exams;
mod files;
mod lineage;
mod report;

use std::collections::BTreeMap;

use prova_course::embedded_assets::WORKSPACE_DIR;
use prova_course::exam::ExamFile;
use prova_scenario::text_encoding::{DecodedFile, unreadable_line};
use prova_ui_texts::Key as _;
use prova_ui_texts::diagnostics::input::InputLimitMessage;

use crate::history::HISTORY_FILE;
use crate::host::BrowserHost;
use crate::labels::Labels;
use crate::own_files::TYPED_MANIFEST;
use crate::progress::progress_file_for;
use crate::texts::WebMessage;
use crate::workspace::{is_exam_file, is_exercise, is_unchecked};
use choice::Side;
pub(crate) use drafts::Draft;
use lineage::{LINEAGE_FILE, Lineage};
use report::Report;

type Texts = BTreeMap<String, String>;

/// One import, while it is being merged.
struct Import<'h> {
    host: &'h mut BrowserHost,
    /// The lineage of the workspace's files, and that of the imported ones.
    own_lineage: Lineage,
    imported_lineage: Lineage,
    /// The side whose answer stays, by the name of the task's run. The shell's output belongs to that answer.
    run_sides: BTreeMap<String, Side>,
    labels: Labels,
    report: Report,
}

/// Maps a file under an export's `.prova/` to its name in the workspace. Returns `None` for other files.
fn hidden_name(name: &str) -> Option<String> {
    let (_, inner) = name.split_once(".prova/").filter(|_| !name.contains("../"))?;
    if let Some(original) = inner.strip_prefix("workspace/") {
        return Some(original.to_owned());
    }
    let folders = ["files/", "oturum", "workbench-", "drafts/", "answers/"];
    let is_work = folders.iter().any(|start| inner.starts_with(start));
    (is_work || inner.contains(".bozuk")).then(|| format!(".prova/{inner}"))
}

/// The name in the workspace of an exercise's file, an exam or the editor's manifest, in whatever folder it
/// came.
fn visible_name(name: &str, text: &str) -> Option<String> {
    // A browser or the student may have renamed a downloaded exam.
    if let Ok(exam) = ExamFile::parse(text) {
        return Some(exam.code().file_name());
    }
    let parts: Vec<&str> = name.rsplit('/').collect();
    match parts.as_slice() {
        [file, id, ..] if is_exercise(id) && !file.is_empty() => {
            Some(format!("{WORKSPACE_DIR}/{id}/{file}"))
        }
        [file, ..] if is_exam_file(file) || *file == TYPED_MANIFEST => Some((*file).to_owned()),
        _ => None,
    }
}

impl BrowserHost {
    pub(crate) fn import_files(&mut self, files: Vec<(String, DecodedFile)>) {
        let lang = self.lang();
        let (mut lines, mut imported, mut is_bad) = (Vec::new(), Vec::new(), false);
        let (mut imported_lineage, mut has_progress) = (Lineage::default(), false);
        for (name, decoded) in files {
            let hidden = hidden_name(&name);
            let warning = decoded.warning(&name, lang);
            let text = decoded.text;
            let failure = if name.ends_with(HISTORY_FILE) {
                self.merge_history(&text);
                continue;
            } else if name.ends_with(LINEAGE_FILE) {
                imported_lineage.add_all(Lineage::parse(&text));
                continue;
            } else if let Some(kind) = progress_file_for(&text).filter(|_| hidden.is_none()) {
                let Err(failure) = self.import_progress(kind, &text) else {
                    has_progress = true;
                    continue;
                };
                failure
            } else if let Some(stored) = hidden.or_else(|| visible_name(&name, &text)) {
                if let Some(line) = unreadable_line(&text, false) {
                    let reason =
                        InputLimitMessage::NotUtf8.fill(lang, &[("line", line.to_string())]);
                    lines.push(format!("{name}: {reason}"));
                    is_bad = true;
                    continue;
                }
                if !is_unchecked(&stored) || drafts::is_readable(&stored, &text) {
                    is_bad |= warning.is_some();
                    lines.extend(warning);
                    imported.push((stored, text));
                    continue;
                }
                WebMessage::Unreadable
            } else {
                WebMessage::NotImported
            };
            is_bad = true;
            lines.push(failure.fill(lang, &[("file", &name)]));
        }

        lines.extend(self.merge_imported(&imported, imported_lineage));
        lines.extend(has_progress.then(|| WebMessage::Merged.text(lang).to_owned()));
        if !imported.is_empty() || lines.is_empty() {
            lines.push(WebMessage::Imported.fill(lang, &[("count", imported.len().to_string())]));
        }
        self.show_message(lines.join("\n"), is_bad);
    }

    /// Merges files that have their names in the workspace. Returns the lines that say what happened.
    fn merge_imported(&mut self, files: &[(String, String)], lineage: Lineage) -> Vec<String> {
        self.store.load_unchecked();
        let lang = self.lang();
        let mut import = Import {
            own_lineage: Lineage::of_store(&self.store),
            imported_lineage: lineage,
            run_sides: BTreeMap::new(),
            labels: Labels::new(&self.store, lang),
            report: Report::default(),
            host: self,
        };
        let (unchecked, others): (Vec<_>, Vec<_>) =
            files.iter().cloned().partition(|(name, _)| is_unchecked(name));
        let (exams, others): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|(name, _)| is_exam_file(name));
        let edited = import.edited_files();

        exams.iter().for_each(|(name, text)| import.merge_exam(name, text));
        import.merge_files(&others);
        import.host.store.migrate_chapter_edits();
        import.displace_drafts(edited);
        let others = Texts::from_iter(others);
        unchecked.iter().for_each(|(name, text)| import.merge_unchecked(name, text, &others));

        import.own_lineage.store(&mut import.host.store);
        import.report.lines(lang)
    }
}

impl Import<'_> {
    /// Makes an imported text the workspace's.
    fn adopt(&mut self, name: &str, text: &str) {
        let host = &mut *self.host;
        if host.store.user_text(name) != Some(text) {
            host.store.store_file_only(name, text);
            host.grader.on_file_changed(name, &mut host.app, &host.store, false);
        }
    }
}
