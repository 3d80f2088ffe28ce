//! Merges two copies of an exam, and restores a kept one, part by part.
//!
//! Invariant: neither gains time, counts a write from after the exam's end, or replaces a repair that passes with
//! one that fails.

use prova_course::exam::{ExamError, ExamFile};
use prova_course::review::continues_journal;
use prova_ui_texts::Lang;

use super::Import;
use super::choice::{Choice, Side};
use super::report::{Outcome, Report};
use crate::host::BrowserHost;
use crate::labels::{Labels, exam_part, exam_run_names};
use crate::workspace::{IMPORTED_SUFFIX, REPLACED_SUFFIX, kept_version_of};

fn passes(file: &ExamFile, part: usize) -> bool {
    file.is_attempted(part) && file.grade(part, Lang::En).is_ok_and(|report| report.passed())
}

fn count_passing(file: &ExamFile) -> usize {
    (0..file.code().part_count()).filter(|part| passes(file, *part)).count()
}

/// The parts of `file` with work that `other` lacks.
fn parts_missing_from(file: &ExamFile, other: &ExamFile) -> Vec<usize> {
    let parts = 0..file.code().part_count();
    parts.filter(|part| !continues_journal(other.journal(*part), file.journal(*part))).collect()
}

/// `None` if the journals are the same, or neither has a command.
fn choose_part(here: &ExamFile, imported: &ExamFile, part: usize) -> Option<Choice> {
    let (local, other) = (here.journal(part), imported.journal(part));
    if local == other || !here.is_attempted(part) && !imported.is_attempted(part) {
        return None;
    }
    let longer = match (continues_journal(local, other), continues_journal(other, local)) {
        (true, true) => Some(if other.len() > local.len() { Side::Imported } else { Side::Here }),
        (here, imported) => Side::only(here, imported),
    };
    // As in `prova grade`, the later write counts.
    let later =
        if imported.written(part) > here.written(part) { Side::Imported } else { Side::Here };
    Some(Choice::new(longer, later, |side| passes(side.pick(here, imported), part)))
}

/// Both copies as one, on the clock that started first, and the choice that was made for each part.
fn merge(here: &ExamFile, imported: &ExamFile) -> (ExamFile, Vec<Option<Choice>>) {
    let (local, other) = (here.on_earlier_clock(imported), imported.on_earlier_clock(here));
    let choices =
        Vec::from_iter((0..here.code().part_count()).map(|part| choose_part(&local, &other, part)));
    let mut merged = local;
    for (part, choice) in choices.iter().enumerate() {
        if choice.is_some_and(|choice| choice.side() == Side::Imported) {
            merged.take_part(part, &other);
        }
    }
    (merged, choices)
}

impl BrowserHost {
    /// Keeps these parts of an exam as a version of it.
    pub(crate) fn keep_exam_parts(&mut self, file: &ExamFile, parts: &[usize], suffix: &str) {
        if !parts.is_empty() {
            let text = file.with_only_parts(parts).to_text();
            self.store.keep_version(&file.code().file_name(), suffix, &text);
        }
    }

    /// Records the journal of one part of the kept copy `name`, or of each of its parts, as new work in its exam.
    pub(crate) fn restore_exam(
        &mut self,
        name: &str,
        part: Option<usize>,
    ) -> Result<(), ExamError> {
        let target = kept_version_of(name).ok_or(ExamError::NotAnExamFile)?;
        let kept = ExamFile::parse(self.store.text(name).unwrap_or_default())?;
        let present = self.store.text(target).map(ExamFile::parse).transpose()?;
        let present = present.unwrap_or_else(|| kept.with_only_parts(&[]));
        if !present.is_same_exam(&kept) {
            return Err(ExamError::OtherCauses);
        }

        let (lang, mut report, mut restored) = (self.lang(), Report::default(), present.clone());
        let parts =
            (0..kept.code().part_count()).filter(|index| part.is_none_or(|part| part == *index));
        for index in parts.filter(|index| kept.is_attempted(*index)) {
            let is_contained = continues_journal(present.journal(index), kept.journal(index));
            let longer = is_contained.then_some(Side::Here);
            let choice = Choice::new(longer, Side::Imported, |side| {
                passes(side.pick(&present, &kept), index)
            });
            let outcome = match choice {
                Choice::Continues(_) => Outcome::AlreadyRestored,
                Choice::AlonePasses(Side::Here) => Outcome::NotRestored,
                Choice::AlonePasses(Side::Imported) | Choice::Differs(_) => {
                    restored.record(index, kept.journal(index), self.unix_seconds)?;
                    Outcome::Restored
                }
            };
            let is_kept = !continues_journal(restored.journal(index), present.journal(index));
            report.add(outcome, exam_part(kept.code(), index, lang), is_kept);
        }

        // The new versions get their names while the restored one still has its own.
        self.keep_exam_parts(&present, &parts_missing_from(&present, &restored), REPLACED_SUFFIX);
        let left = parts_missing_from(&kept, &restored);
        if restored != present || left.is_empty() {
            self.keep_exam_parts(&kept, &left, REPLACED_SUFFIX);
            self.store.remove(name);
        }
        self.store.store_file_only(target, &restored.to_text());
        let lines = report.lines(lang);
        if !lines.is_empty() {
            self.show_message(lines.join("\n"), false);
        }
        Ok(())
    }
}

impl Import<'_> {
    pub(super) fn merge_exam(&mut self, name: &str, text: &str) {
        let lang = self.host.lang();
        let here = self.host.store.text(name).map(ExamFile::parse);
        match (here, ExamFile::parse(text)) {
            (Some(Ok(here)), Ok(imported)) if here.is_same_exam(&imported) => {
                self.merge_parts(&here, &imported);
            }
            (None | Some(Err(_)), Ok(_)) => {
                let is_kept = self.settle(name, text, Side::Imported);
                self.report.add(Outcome::Added, self.labels.file(name), is_kept);
            }
            (Some(Ok(_)), Ok(_)) | (_, Err(_)) => self.merge_file(name, text),
        }
        self.labels = Labels::new(&self.host.store, lang);
    }

    fn merge_parts(&mut self, here: &ExamFile, imported: &ExamFile) {
        let (code, lang) = (here.code(), self.host.lang());
        let (merged, choices) = merge(here, imported);
        let is_late = |file: &ExamFile, other: &ExamFile, part: usize| {
            !continues_journal(file.on_earlier_clock(other).journal(part), file.journal(part))
        };
        // The copy that started first would cancel work here. It counts only if it earns more.
        let cancels_work = (0..code.part_count()).any(|part| is_late(here, imported, part));
        if cancels_work && count_passing(&merged) <= count_passing(here) {
            let unused = parts_missing_from(imported, here);
            self.host.keep_exam_parts(imported, &unused, IMPORTED_SUFFIX);
            self.run_sides.extend(exam_run_names(code).into_iter().map(|run| (run, Side::Here)));
            let label = self.labels.file(&code.file_name());
            return self.report.add(Outcome::OtherSitting, label, !unused.is_empty());
        }

        let (replaced, unused) =
            (parts_missing_from(here, &merged), parts_missing_from(imported, &merged));
        let runs = exam_run_names(code);
        for (part, choice) in choices.into_iter().enumerate() {
            let label = exam_part(code, part, lang);
            let is_kept = replaced.contains(&part) || unused.contains(&part);
            if is_late(here, imported, part)
                || is_late(imported, here, part) && unused.contains(&part)
            {
                self.report.add(Outcome::Late, label.clone(), is_kept);
            }
            let side = choice.map_or(Side::Here, Choice::side);
            self.run_sides.extend(runs.get(part).map(|run| (run.clone(), side)));
            match choice {
                Some(Choice::Continues(Side::Imported)) if !here.is_attempted(part) => {
                    self.report.add(Outcome::Added, label, false);
                }
                Some(choice) if imported.is_attempted(part) => {
                    self.report.add(Outcome::Chosen(choice), label, is_kept)
                }
                Some(_) | None => {}
            }
        }
        if merged.started() < here.started() && code.minutes().is_some() {
            let label = self.labels.file(&code.file_name());
            self.report.add(Outcome::EarlierClock, label, false);
        }
        self.host.keep_exam_parts(here, &replaced, REPLACED_SUFFIX);
        self.host.keep_exam_parts(imported, &unused, IMPORTED_SUFFIX);
        self.adopt(&code.file_name(), &merged.to_text());
    }
}
