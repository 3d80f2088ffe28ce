//! Finds the submitted exam files in a folder, and assigns each to a student.

use std::cmp::Reverse;
use std::io;
use std::path::{Path, PathBuf};

use crate::course::exam::{ExamCode, ExamError, ExamFile};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::archive::Submissions;
use super::student_names::{StudentNames, code_in_name, shared_depth};
use super::students::SubprocessGrader;
use crate::cli::commands::exam::class_list::ListedStudent;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::read_text_file;
use crate::cli::windows_support::display_path;

/// The size limit for an exam file. Parsing a file takes many times its size in memory.
pub(super) const MAX_FILE_BYTES: u64 = 8 << 20;
const MAX_DEPTH: usize = 8;
/// How many of a student's earlier files are replayed to tell what they would have earned.
const MAX_EARLIER_GRADED: usize = 3;
const ARCHIVE_EXTENSIONS: [&str; 8] = ["zip", "rar", "7z", "gz", "tar", "tgz", "xz", "bz2"];
/// The results for a student without a usable file, in ascending priority. `not-graded` is last, so that a
/// student does not get 0 while one of their files could not be read.
const PROBLEMS: [&str; 4] = ["missing", "invalid", "other-code", "not-graded"];

/// Why a file cannot be used: one of [`PROBLEMS`], and the reason.
type Unusable = (&'static str, String);
/// A file, with the reason if it is already known to be unreadable.
type Listed = (PathBuf, Option<String>);

/// The submission of one student on the class list.
pub(super) struct HandIn {
    pub(super) student: ListedStudent,
    pub(super) code: ExamCode,
    pub(super) file: Option<(PathBuf, ExamFile)>,
    /// The student's further files, until [`HandIn::choose_file`] has compared them with `file`.
    others: Vec<(PathBuf, ExamFile)>,
    /// The result if there is no usable file: `missing`, `invalid`, `other-code` or `not-graded`.
    pub(super) problem: &'static str,
    pub(super) remarks: Vec<String>,
    /// Whether an unread file has the student's code in its name, and so may hold later work than `file`.
    pub(super) has_unread_file: bool,
    /// The student identifier that produces the exam code together with `--secret`. If this is `None`, the
    /// causes of failures are hidden.
    pub(super) secret_key: Option<String>,
}

impl HandIn {
    pub(super) fn new(student: ListedStudent, code: ExamCode) -> HandIn {
        HandIn {
            student,
            code,
            file: None,
            others: Vec::new(),
            problem: "missing",
            remarks: Vec::new(),
            has_unread_file: false,
            secret_key: None,
        }
    }

    fn add_problem(&mut self, problem: &'static str) {
        let rank = |problem: &str| PROBLEMS.iter().position(|known| *known == problem);
        if rank(problem) > rank(self.problem) {
            self.problem = problem;
        }
    }

    fn accept(&mut self, new: (PathBuf, ExamFile)) {
        if self.file.is_none() {
            self.file = Some(new);
        } else if self.file.iter().chain(&self.others).all(|(_, file)| *file != new.1) {
            self.others.push(new);
        }
    }

    /// Of several files, keeps the one saved last among those with work, and adds a remark on each other one.
    /// `points` has the maximum of each part.
    pub(super) fn choose_file(&mut self, grader: &SubprocessGrader, points: &[usize]) {
        let lang = grader.lang;
        if self.others.is_empty() {
            return;
        }
        let mut files: Vec<_> = self.file.take().into_iter().chain(self.others.drain(..)).collect();
        files.stable_sort_by_key(|(_, file)| Reverse((file.saved(), file.to_text().len())));
        let chosen = files.iter().position(|(_, file)| file.has_work()).unwrap_or(0);
        self.file = Some(files.remove(chosen));
        let (mut graded, mut ungraded) = (Vec::new(), Vec::new());
        for (index, (path, file)) in files.iter().enumerate() {
            let remark = |text: &str| format!("{}: {text}", display_path(path));
            let is_later = index < chosen;
            if !is_later
                && graded.len() < MAX_EARLIER_GRADED
                && file.has_work()
                && let Some(earned) = points_of_file(path, grader, points)
            {
                let args = [("points", earned.to_string())];
                graded.push(remark(&ExamText::SupersededWork.fill(lang, &args)));
            } else {
                let text = if is_later { ExamText::NoWork } else { ExamText::Superseded };
                ungraded.push(remark(text.text(lang)));
            }
        }
        // Only the first few remarks are shown.
        self.remarks.splice(..0, graded);
        self.remarks.extend(ungraded);
    }
}

/// The points that a file would earn, or `None` if a part cannot be graded.
fn points_of_file(path: &Path, grader: &SubprocessGrader, points: &[usize]) -> Option<usize> {
    let parts = grader.grade_exam_file(path, &[]).ok()?;
    let earned = parts.iter().zip(points).map(|(part, max)| {
        (part["result"] != "not-graded").then_some(if part["result"] == "passed" {
            *max
        } else {
            0
        })
    });
    earned.sum()
}

/// A file that is not graded.
struct Rejected {
    path: PathBuf,
    senders: Vec<usize>,
    problem: &'static str,
    remark: String,
}

/// Assigns each submitted file to a student. Returns a remark for each file that belongs to no student.
///
/// Errors: the folder cannot be read, or the only file is unusable and belongs to no student.
pub(super) fn assign_files(
    submissions: &Submissions,
    class: &mut [HandIn],
    lang: Lang,
) -> io::Result<Vec<String>> {
    let (root, files) = (submissions.root(), list_submitted(submissions, lang)?);
    let relative = |path: &Path| path.strip_prefix(root).unwrap_or(path).to_owned();
    let exam_files: Vec<PathBuf> = files
        .iter()
        .filter(|(path, _)| has_extension(path, &["json"]))
        .map(|(path, _)| relative(path))
        .collect();
    let shared = shared_depth(exam_files.iter().map(PathBuf::as_path));
    let names = StudentNames::new(class.iter().map(|row| &row.student));
    let owners: OrderedMap<ExamCode, usize> = class.iter().map(|row| row.code).zip(0..).collect();
    let mut rejected = Vec::new();
    for (path, reason) in files {
        let remark = |text: &str| format!("{}: {text}", display_path(&path));
        let is_shared = exam_files
            .first()
            .is_some_and(|first| relative(&path).iter().take(shared).eq(first.iter().take(shared)));
        let named = names.find(&relative(&path), if is_shared { shared } else { 0 });
        let read = reason
            .map_or_else(|| read_exam_file(&path, lang), |reason| Err(("not-graded", reason)));
        match read.map(|file| (owners.get(&file.code()), file)) {
            Ok((Some(owner), file)) => assign_file(path, file, *owner, &named, class, lang),
            Ok((None, _)) => {
                let remark = remark(ExamText::UnlistedCode.text(lang));
                rejected.push(Rejected { path, senders: named, problem: "other-code", remark });
            }
            Err((problem, reason)) => {
                let owner = code_in_name(&path).and_then(|code| owners.get(&code).copied());
                if path == root && owner.is_none() {
                    return Err(io::Error::other(reason));
                }
                let senders = match owner {
                    Some(owner) if named.len() != 1 => vec![owner],
                    Some(_) | None => named,
                };
                rejected.push(Rejected { remark: remark(&reason), path, senders, problem });
            }
        }
    }
    Ok(record_rejected(rejected, class, lang))
}

/// Records a file that contains the exam code of student `owner`. `named` lists the students in its path.
fn assign_file(
    path: PathBuf,
    file: ExamFile,
    owner: usize,
    named: &[usize],
    class: &mut [HandIn],
    lang: Lang,
) {
    let remark = |key: ExamText, args: &[(&str, &str)]| {
        format!("{}: {}", display_path(&path), key.fill(lang, args))
    };
    match *named {
        [sender] if sender != owner => {
            let naming =
                |key, index: usize| remark(key, &[("student", class[index].student.label())]);
            let remarks =
                (naming(ExamText::OtherCode, owner), naming(ExamText::HandedInByOther, sender));
            class[sender].add_problem("other-code");
            class[sender].remarks.push(remarks.0);
            class[owner].remarks.push(remarks.1);
        }
        [] | [_] => {}
        _ => {
            let names: Vec<String> =
                named.iter().map(|index| class[*index].student.full_label()).collect();
            class[owner]
                .remarks
                .push(remark(ExamText::AmbiguousName, &[("students", &names.join(", "))]));
        }
    }
    if named.is_empty() || named.contains(&owner) {
        class[owner].accept((path, file));
    } else if class[owner].problem == "missing" {
        // The file may have been misfiled, so if the code's owner has no other file, leave the grade to the
        // teacher.
        class[owner].problem = "not-graded";
    }
}

/// Adds a remark on each rejected file to its student. Returns the remarks on files that have no student.
fn record_rejected(mut rejected: Vec<Rejected>, class: &mut [HandIn], lang: Lang) -> Vec<String> {
    let may_hold_work = |path: &Path| {
        has_extension(path, &["json"]) || has_extension(path, &ARCHIVE_EXTENSIONS) || path.is_dir()
    };
    // The remarks that explain a result come first, because only the first few are shown.
    rejected.stable_sort_by_key(|file| {
        (
            code_in_name(&file.path).is_none(),
            file.problem != "not-graded",
            !may_hold_work(&file.path),
        )
    });
    let (mut unassigned, mut unread) = (Vec::new(), None);
    for Rejected { path, senders, problem, remark } in rejected {
        let is_unread = problem == "not-graded";
        // An unread file is recorded for all students with that name, because its exam code is unknown.
        if senders.is_empty() || senders.len() > 1 && !is_unread {
            unread = unread.or_else(|| (is_unread && may_hold_work(&path)).then(|| remark.clone()));
            unassigned.push(remark);
            continue;
        }
        for index in senders {
            let row = &mut class[index];
            row.has_unread_file |= is_unread && code_in_name(&path) == Some(row.code);
            // Notes and screenshots may be stored next to the exam file, and are ignored.
            if row.file.is_none() || remark.contains(".json") {
                row.add_problem(problem);
                row.remarks.push(remark.clone());
            }
        }
    }
    if let Some(remark) = unread {
        for row in class.iter_mut().filter(|row| row.file.is_none() && row.problem == "missing") {
            row.add_problem("not-graded");
            row.remarks.push(ExamText::MayBeUnread.fill(lang, &[("remark", &remark)]));
        }
    }
    unassigned
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension()
        .is_some_and(|found| extensions.iter().any(|known| found.eq_ignore_ascii_case(known)))
}

/// Reads and parses a submitted exam file.
pub(super) fn read_exam_file(path: &Path, lang: Lang) -> Result<ExamFile, Unusable> {
    if has_extension(path, &ARCHIVE_EXTENSIONS) {
        return Err(("not-graded", ExamText::Archive.text(lang).to_owned()));
    }
    if path.metadata().is_ok_and(|metadata| metadata.len() > MAX_FILE_BYTES) {
        return Err(("not-graded", ExamText::TooLarge.text(lang).to_owned()));
    }
    let text = read_text_file::read(path)
        .map_err(|error| ("not-graded", describe_io_error(&error, lang)))?;
    ExamFile::parse(&text).map_err(|error| {
        (if error == ExamError::NewerRelease { "not-graded" } else { "invalid" }, error.text(lang))
    })
}

fn is_hidden(name: &std::ffi::OsStr) -> bool {
    name == "__MACOSX" || name != ".." && name != "." && name.to_string_lossy().starts_with('.')
}

/// The submitted files, with the entries of the archive that were not unpacked.
fn list_submitted(submissions: &Submissions, lang: Lang) -> io::Result<Vec<Listed>> {
    let root = submissions.root();
    let mut files = if root.is_file() {
        vec![(root.to_owned(), None)]
    } else {
        list_files(root, MAX_DEPTH, lang)?
    };
    let skipped = submissions.skipped.iter().filter(|(path, _)| !path.iter().any(is_hidden));
    files.extend(skipped.map(|(path, cause)| (root.join(path), Some(cause.text(lang).to_owned()))));
    files.stable_sort();
    Ok(files)
}

/// Lists files recursively, skipping hidden files and pipes. A link, and a subfolder that is not read, is
/// listed with the reason.
fn list_files(folder: &Path, depth: usize, lang: Lang) -> io::Result<Vec<Listed>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let (path, file_type) = (entry.path(), entry.file_type()?);
        let reason = match (file_type.is_dir(), depth.checked_sub(1)) {
            _ if is_hidden(&entry.file_name()) => continue,
            (true, Some(depth)) => match list_files(&path, depth, lang) {
                Ok(inner) => {
                    files.extend(inner);
                    continue;
                }
                Err(error) => Some(describe_io_error(&error, lang)),
            },
            (true, None) => Some(ExamText::TooDeep.text(lang).to_owned()),
            _ if file_type.is_symlink() => {
                Some(GradeCommandText::OutsideLink.text(lang).to_owned())
            }
            _ if file_type.is_file() => None,
            _ => continue,
        };
        files.push((path, reason));
    }
    Ok(files)
}
