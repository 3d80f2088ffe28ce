//! Assigns each submitted exam file to a student.
//!
//! A file has work if one of its commands changes the cluster. Reading, waiting, `check`, dry runs and refused
//! writes are not work. If the name in a file's path fits several students, the file counts only if its exam code
//! belongs to one of them.

use std::cmp::Reverse;
use std::io;
use std::path::{Path, PathBuf};

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::exam::{ExamCode, ExamError, ExamFile};
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use super::grading_process::SubprocessGrader;
use super::student_names::{StudentNames, code_in_name, shared_depth};
use super::submissions::{
    ARCHIVE_EXTENSIONS, Content, Entry, Submissions, has_extension, is_long_journal,
};
use crate::cli::commands::exam::class_list::ListedStudent;
use crate::cli::exercises::answer_sources::{MAX_FILE_BYTES, is_hidden};
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::read_text_file;

/// How many of a student's earlier files are replayed to tell what they would have earned.
const MAX_EARLIER_GRADED: usize = 3;
/// The results for a student without a usable file, in ascending priority. `not-graded` is last, so that a
/// student does not get 0 while one of their files could not be read.
const PROBLEMS: [&str; 4] = ["missing", "invalid", "other-code", "not-graded"];

/// Why a file cannot be used: one of [`PROBLEMS`], and the reason.
type Unusable = (&'static str, String);

pub(super) struct ExamPath {
    /// The path for messages, which may lead into an archive.
    pub(super) shown: String,
    pub(super) on_disk: PathBuf,
}

/// The submission of one student on the class list.
pub(super) struct HandIn {
    pub(super) student: ListedStudent,
    pub(super) code: ExamCode,
    pub(super) file: Option<(ExamPath, ExamFile)>,
    /// The student's further files, until [`HandIn::choose_file`] has compared them with `file`.
    others: Vec<(ExamPath, ExamFile)>,
    /// The result if there is no usable file: `missing`, `invalid`, `other-code` or `not-graded`.
    pub(super) problem: &'static str,
    pub(super) remarks: Vec<String>,
    /// Whether an unread file may hold the work that counts: it has the student's code in its name, or no
    /// readable file has work.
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

    fn has_work(&self) -> bool {
        self.file.iter().chain(&self.others).any(|(_, file)| file.has_work())
    }

    fn accept(&mut self, new: (ExamPath, ExamFile)) {
        if self.file.is_none() {
            self.file = Some(new);
        } else if self.file.iter().chain(&self.others).all(|(_, file)| *file != new.1) {
            self.others.push(new);
        }
    }

    /// Of several files, keeps the one with the last write among those with work, and adds a remark on each
    /// other one. `points` has the maximum of each part.
    pub(super) fn choose_file(&mut self, grader: &SubprocessGrader, points: &[usize]) {
        let lang = grader.lang;
        if self.others.is_empty() {
            return;
        }
        let mut files: Vec<_> = self.file.take().into_iter().chain(self.others.drain(..)).collect();
        files.stable_sort_by_key(|(_, file)| Reverse((file.recency(), file.to_text().len())));
        let chosen = files.iter().position(|(_, file)| file.has_work()).unwrap_or(0);
        self.file = Some(files.remove(chosen));
        let (mut graded, mut ungraded) = (Vec::new(), Vec::new());
        for (index, (path, file)) in files.iter().enumerate() {
            let remark = |text: &str| format!("{}: {text}", path.shown);
            let is_later = index < chosen;
            if !is_later
                && graded.len() < MAX_EARLIER_GRADED
                && file.has_work()
                && let Some(earned) = points_of_file(&path.on_disk, grader, points)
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
    /// The exam code in the file's name, unless the file is an archive.
    code: Option<ExamCode>,
    /// Whether this may be or contain an exam file, unlike a note or a screenshot.
    may_hold_work: bool,
    senders: Vec<usize>,
    problem: &'static str,
    remark: String,
}

/// Assigns each submitted file to a student. Returns a remark for each file that belongs to no student.
///
/// Errors: the only file is unusable and belongs to no student.
pub(super) fn assign_files(
    submissions: &Submissions,
    class: &mut [HandIn],
    lang: Lang,
) -> io::Result<Vec<String>> {
    let entries = || submissions.entries.iter().filter(|entry| !is_hidden(&entry.path));
    let exam_files: Vec<&Path> = entries()
        .filter(|entry| has_extension(&entry.path, &["json"]))
        .map(|entry| Path::new(&entry.path))
        .collect();
    let shared = shared_depth(exam_files.iter().copied());
    let names = StudentNames::new(class.iter().map(|row| &row.student));
    let owners: OrderedMap<ExamCode, usize> = class.iter().map(|row| row.code).zip(0..).collect();
    let mut rejected = Vec::new();
    for Entry { path, content, .. } in entries() {
        let read = match content {
            Content::Folder => continue,
            Content::File(on_disk) => read_exam_file(on_disk, lang).map(|file| (on_disk, file)),
            Content::Unread(cause) | Content::Unopened(cause) => Err(("not-graded", cause.clone())),
        };
        let (shown, relative) = (submissions.shown(path), Path::new(path));
        let is_shared = exam_files
            .first()
            .is_some_and(|first| relative.iter().take(shared).eq(first.iter().take(shared)));
        let mut senders = names.find(relative, if is_shared { shared } else { 0 });
        let code = code_in_name(Path::new(&shown));
        let (problem, reason) = match read {
            Ok((on_disk, file)) => {
                if let Some(owner) = owners.get(&file.code()) {
                    let path = ExamPath { shown, on_disk: on_disk.clone() };
                    assign_file(path, file, *owner, &senders, class, lang);
                    continue;
                }
                ("other-code", ExamText::UnlistedCode.text(lang).to_owned())
            }
            Err((problem, reason)) => {
                match code.and_then(|code| owners.get(&code)) {
                    None if path.is_empty() => return Err(io::Error::other(reason)),
                    Some(owner) if senders.len() != 1 => senders = vec![*owner],
                    Some(_) | None => {}
                }
                (problem, reason)
            }
        };
        let is_unopened = matches!(content, Content::Unopened(_));
        let is_exam_file =
            code.is_some() || problem == "other-code" || path.to_lowercase().contains(".json");
        // The page's download of the answers has the exercises beside the exam.
        if !is_exam_file && !is_unopened && relative.iter().any(|part| part == WORKSPACE_DIR) {
            continue;
        }
        rejected.push(Rejected {
            code: if is_unopened { None } else { code },
            may_hold_work: is_unopened || is_exam_file,
            senders,
            problem,
            remark: format!("{shown}: {reason}"),
        });
    }
    Ok(record_rejected(rejected, class, lang))
}

/// Records a file that contains the exam code of student `owner`. `named` lists the students in its path.
fn assign_file(
    path: ExamPath,
    file: ExamFile,
    owner: usize,
    named: &[usize],
    class: &mut [HandIn],
    lang: Lang,
) {
    let remark =
        |key: ExamText, args: &[(&str, &str)]| format!("{}: {}", path.shown, key.fill(lang, args));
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
    // The remarks that explain a result come first, because only the first few are shown.
    rejected.stable_sort_by_key(|file| {
        (file.code.is_none(), file.problem != "not-graded", !file.may_hold_work)
    });
    let (mut unassigned, mut unread) = (Vec::new(), None);
    let mut with_unread_files = OrderedSet::new();
    for Rejected { code, may_hold_work, senders, problem, remark } in rejected {
        let is_unread = problem == "not-graded";
        // An unread file is recorded for all students with that name, because its exam code is unknown.
        if senders.is_empty() || senders.len() > 1 && !is_unread {
            unread = unread.or_else(|| (is_unread && may_hold_work).then(|| remark.clone()));
            unassigned.push(remark);
            continue;
        }
        for index in senders {
            let row = &mut class[index];
            row.has_unread_file |= is_unread && code == Some(row.code);
            if is_unread && may_hold_work {
                with_unread_files.insert(index);
            }
            // Notes and screenshots may be stored next to the exam file, and are ignored.
            if row.file.is_none() || may_hold_work {
                row.add_problem(problem);
                row.remarks.push(remark.clone());
            }
        }
    }
    for index in with_unread_files {
        let row = &mut class[index];
        row.has_unread_file |= !row.has_work();
    }
    if let Some(remark) = unread {
        for row in class.iter_mut().filter(|row| row.problem == "missing" && !row.has_work()) {
            row.has_unread_file = true;
            row.add_problem("not-graded");
            row.remarks.push(ExamText::MayBeUnread.fill(lang, &[("remark", &remark)]));
        }
    }
    unassigned
}

/// Reads and parses a submitted exam file.
pub(super) fn read_exam_file(path: &Path, lang: Lang) -> Result<ExamFile, Unusable> {
    if has_extension(&path.to_string_lossy(), &ARCHIVE_EXTENSIONS) {
        return Err(("not-graded", ExamText::Archive.text(lang).to_owned()));
    }
    if path.metadata().is_ok_and(|metadata| {
        metadata.len() > MAX_FILE_BYTES && !is_long_journal(path, metadata.len())
    }) {
        return Err(("not-graded", ExamText::TooLarge.text(lang).to_owned()));
    }
    let unread = |error| ("not-graded", describe_io_error(&error, lang));
    let decoded = read_text_file::read_decoded(path).map_err(unread)?;
    let parsed = ExamFile::parse(&decoded.text);
    // An editor that saves the file in another encoding breaks its checksum, though the answers may be right.
    if parsed.is_err() && decoded.text.replace('\0', "").contains("prova.exam") {
        read_text_file::require_text(decoded).map_err(unread)?;
    }
    parsed.map_err(|error| {
        (if error == ExamError::NewerRelease { "not-graded" } else { "invalid" }, error.text(lang))
    })
}
