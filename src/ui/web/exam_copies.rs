//! Chooses between two copies of an exam, and restores a kept one.
//!
//! Invariant: going back to a copy of the same sitting gains no time.

use prova_course::exam::{ExamError, ExamFile};

use crate::host::BrowserHost;
use crate::workspace::{REPLACED_SUFFIX, kept_version_of};

/// The text that replaces the present file of an exam, if the imported one should. As in `prova grade`, a file
/// with work comes before one without, and then the one with the later write.
pub(crate) fn preferred_exam(present: &str, imported: &str) -> Option<String> {
    let mut imported = ExamFile::parse(imported).ok()?;
    let Ok(present) = ExamFile::parse(present) else { return Some(imported.to_text()) };
    if !imported.has_work() || imported.recency() <= present.recency() && present.has_work() {
        return None;
    }
    imported.keep_clock_of(&present);
    Some(imported.to_text())
}

impl BrowserHost {
    /// Records the journal of one part of the kept copy `name`, or of all parts, as new work in its exam.
    pub(crate) fn restore_exam(
        &mut self,
        name: &str,
        part: Option<usize>,
    ) -> Result<(), ExamError> {
        let target = kept_version_of(name).ok_or(ExamError::NotAnExamFile)?;
        let kept = ExamFile::parse(self.store.text(name).unwrap_or_default())?;
        let present = self.store.text(target).map(ExamFile::parse).transpose()?;
        let present = present.unwrap_or_else(|| kept.clone());
        let mut restored = present.clone();
        for index in part.map_or(0..kept.code().part_count(), |part| part..part.saturating_add(1)) {
            restored.record(index, kept.journal(index), self.unix_seconds)?;
        }
        self.store.remove(name);
        if restored != present {
            self.store.keep_version(target, REPLACED_SUFFIX, &present.to_text());
        }
        self.store.store_file_only(target, &restored.to_text());
        Ok(())
    }
}
