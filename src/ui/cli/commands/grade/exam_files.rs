//! Finds the submitted exam files in a folder, and assigns each to a student.

use std::io;
use std::path::{Path, PathBuf};

use crate::course::exam::{ExamCode, ExamError, ExamFile};
use crate::kernel::{OrderedSet, StableSort as _};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::commands::exam::class_list::{ListedStudent, folded_words};
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::read_text_file;
use crate::cli::windows_support::display_path;

/// The size limit for an exam file. Parsing a file takes many times its size in memory.
pub(super) const MAX_FILE_BYTES: u64 = 8 << 20;
const MAX_DEPTH: usize = 5;
/// The minimum number of digits in a student ID. A shorter number in a path is more likely a counter.
const MIN_ID_DIGITS: usize = 4;

/// The submission of one student on the class list.
pub(super) struct HandIn {
    pub(super) student: ListedStudent,
    pub(super) code: ExamCode,
    pub(super) file: Option<(PathBuf, ExamFile)>,
    /// The result if there is no usable file: `missing`, `invalid`, `other-code` or `not-graded`.
    pub(super) problem: &'static str,
    pub(super) remarks: Vec<String>,
}

impl HandIn {
    pub(super) fn new(student: ListedStudent, code: ExamCode) -> HandIn {
        HandIn { student, code, file: None, problem: "missing", remarks: Vec::new() }
    }

    /// Records a submitted file. If the student submitted several, keeps the most recently saved file.
    fn accept(&mut self, mut new: (PathBuf, ExamFile), lang: Lang) {
        let Some(kept) = &mut self.file else { return self.file = Some(new) };
        let age = |file: &ExamFile| (file.saved(), file.to_text().len());
        if age(&new.1) > age(&kept.1) {
            std::mem::swap(kept, &mut new);
        }
        if new.1 != kept.1 {
            self.remarks.push(format!(
                "{}: {}",
                display_path(&new.0),
                ExamText::Superseded.text(lang)
            ));
        }
    }
}

/// Assigns each file below `root` to a student. Returns a remark for each file that belongs to no student.
pub(super) fn assign_files(
    root: &Path,
    class: &mut [HandIn],
    lang: Lang,
) -> io::Result<Vec<String>> {
    let (mut unassigned, mut unusable) = (Vec::new(), Vec::new());
    for path in if root.is_file() { vec![root.to_owned()] } else { list_files(root, MAX_DEPTH)? } {
        let remark = |text: &str| format!("{}: {text}", display_path(&path));
        let named = students_in_path(path.strip_prefix(root).unwrap_or(&path), class);
        let sender = named.first().copied().filter(|_| named.len() == 1);
        let is_link = path != root && path.is_symlink();
        let link = || Err(("not-graded", GradeCommandText::OutsideLink.text(lang).to_owned()));
        let file = match if is_link { link() } else { read_exam_file(&path, lang) } {
            Ok(file) => file,
            Err((problem, error)) => {
                let is_in_name = |row: &HandIn| path.ends_with(row.code.file_name());
                unusable.push((
                    sender.or_else(|| class.iter().position(is_in_name)),
                    problem,
                    remark(&error),
                ));
                continue;
            }
        };
        match (class.iter().position(|row| row.code == file.code()), sender) {
            (Some(owner), Some(sender)) if owner != sender => {
                let naming = |key: ExamText, index: usize| {
                    remark(&key.fill(lang, &[("student", class[index].student.label())]))
                };
                let remarks =
                    (naming(ExamText::OtherCode, owner), naming(ExamText::HandedInByOther, sender));
                class[sender].problem = "other-code";
                class[sender].remarks.push(remarks.0);
                class[owner].remarks.push(remarks.1);
                // The file is in one student's folder but has another student's exam code. It may have been
                // misfiled, so if the code's owner has no other file, leave the grade to the teacher.
                if class[owner].problem == "missing" {
                    class[owner].problem = "not-graded";
                }
            }
            (Some(owner), None) if !named.is_empty() => {
                let names: Vec<String> =
                    named.iter().map(|index| class[*index].student.full_label()).collect();
                let ambiguity =
                    remark(&ExamText::AmbiguousName.fill(lang, &[("students", names.join(", "))]));
                class[owner].remarks.push(ambiguity);
                // The path matches several students with the same name. Accept the file if its exam code
                // belongs to one of them.
                if named.contains(&owner) {
                    class[owner].accept((path, file), lang);
                } else if class[owner].problem == "missing" {
                    class[owner].problem = "not-graded";
                }
            }
            (Some(owner), _) => class[owner].accept((path, file), lang),
            (None, _) => {
                unusable.push((sender, "other-code", remark(ExamText::UnlistedCode.text(lang))))
            }
        }
    }
    for (sender, problem, remark) in unusable {
        match sender.map(|index| &mut class[index]) {
            None => unassigned.push(remark),
            // Notes and screenshots may be stored next to the exam file, and are ignored.
            Some(row) if row.file.is_some() && !remark.contains(".json") => {}
            Some(row) => {
                row.problem = if matches!(row.problem, "missing" | "invalid") {
                    problem
                } else {
                    row.problem
                };
                row.remarks.push(remark);
            }
        }
    }
    Ok(unassigned)
}

/// Reads and parses a submitted exam file.
///
/// Errors: the result to record for the student, such as `not-graded`, and the reason for it.
pub(super) fn read_exam_file(path: &Path, lang: Lang) -> Result<ExamFile, (&'static str, String)> {
    if path.extension().is_some_and(|extension| {
        ["zip", "rar", "7z", "gz"].iter().any(|known| extension.eq_ignore_ascii_case(known))
    }) {
        return Err(("not-graded", ExamText::Archive.text(lang).to_owned()));
    }
    let is_marker =
        path.extension().is_some_and(|extension| extension == super::archive::NOT_UNPACKED);
    if is_marker || path.metadata().is_ok_and(|metadata| metadata.len() > MAX_FILE_BYTES) {
        let cause = if is_marker { ExamText::NotUnpacked } else { ExamText::TooLarge };
        return Err(("not-graded", cause.text(lang).to_owned()));
    }
    let text = read_text_file::read(path)
        .map_err(|error| ("not-graded", describe_io_error(&error, lang)))?;
    ExamFile::parse(&text).map_err(|error| {
        (if error == ExamError::NewerRelease { "not-graded" } else { "invalid" }, error.text(lang))
    })
}

/// Lists files recursively, skipping hidden files, pipes and links to folders. An unreadable subfolder is
/// included in the list, so that it gets reported.
fn list_files(folder: &Path, depth: usize) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let (name, path) = (entry.file_name(), entry.path());
        if name == "__MACOSX" || name.to_string_lossy().starts_with('.') {
            continue;
        }
        match (entry.file_type()?.is_dir(), depth.checked_sub(1)) {
            (true, Some(depth)) => {
                files.extend(list_files(&path, depth).unwrap_or_else(|_| vec![path]))
            }
            (is_dir, _) => files.extend((is_dir || path.is_file()).then_some(path)),
        }
    }
    files.stable_sort();
    Ok(files)
}

/// Returns the indexes of the students whose name or ID appears in `path`. The outermost path component with
/// a match is used. Several students are returned if they have the same name.
fn students_in_path(path: &Path, class: &[HandIn]) -> Vec<usize> {
    let best_matches = |component: &std::ffi::OsStr| {
        let mut words = folded_words(&component.to_string_lossy());
        // Moodle names folders NAME_NUMBER_assignsubmission_file, where the number is not the student's ID.
        if let Some(index) = words.iter().position(|word| word == "assignsubmission") {
            words.truncate(index.saturating_sub(1));
        }
        // Remove the exam code, because one of its groups may happen to spell a name.
        if let Some(index) =
            words.windows(6).position(|groups| ExamCode::parse(&groups.concat()).is_ok())
        {
            words.drain(index..index + 6);
        }
        // Count each matching word only once, even if it occurs in both the name and the username.
        let score = |row: &HandIn| {
            let is_counter =
                |cell: &&str| cell.len() < MIN_ID_DIGITS && cell.parse::<u32>().is_ok();
            let cells =
                row.student.cells().into_iter().filter(|cell| !is_counter(cell)).map(folded_words);
            let matched =
                cells.filter(|name| name.iter().all(|word| words.contains(word))).flatten();
            matched.collect::<OrderedSet<String>>().iter().map(String::len).sum()
        };
        let scores: Vec<usize> = class.iter().map(score).collect();
        let best = scores.iter().max().filter(|score| **score > 0)?;
        Some((0..class.len()).filter(|index| scores[*index] == *best).collect())
    };
    path.iter().find_map(best_matches).unwrap_or_default()
}
