//! Grades one student's exercises: chooses among their copies, and gives a reason where none can be graded.
//!
//! A renamed or misplaced file is never graded, but a remark names it if its exercise does not pass. If the student
//! has no other answer, the result is then `not-graded`. A wrong `answer.ron` beside `answer (1).ron` is still
//! `failed`. Outside a zip file, an answer that is too large to read is `invalid`.

use std::path::Path;

use serde_json::{Value, json};

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::exercise_revision::FINGERPRINT_FILE;
use crate::course::review::{adds_exec, adds_only_reads};
use crate::course::{Exercise, incident_journal};
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::ui_texts::Key as _;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;

use super::class_folder::zip_beside;
use super::exercise_folders::{answer_files, create_workspace, has_work, is_source, is_work};
use super::grading_process::SubprocessGrader;
use super::saved_time::SavedTime;
use super::students::{Student, is_answer};
use super::submissions::{Entry, Submissions, file_name, has_extension, join, leading, parent};
use crate::cli::output::io_error_messages::describe_io_error;

/// The most files that the remark on a student without an exercise names.
const MAX_NAMED_FILES: usize = 5;

#[derive(Default)]
pub(super) struct StudentGrades {
    pub(super) name: String,
    pub(super) has_handed_in: bool,
    /// The folders that hold the student's exercises, beginning with the graded ones.
    pub(super) workspaces: Vec<String>,
    /// One grade for each exercise, in the output format of `learn --once --json`.
    pub(super) grades: Vec<Value>,
    /// The journal of each graded incident, by its ID.
    pub(super) journals: OrderedMap<String, String>,
    /// The remarks on files that were not read or not graded.
    pub(super) file_remarks: Vec<String>,
}

pub(super) struct StudentGrader<'s> {
    pub(super) submissions: &'s Submissions,
    pub(super) student: &'s Student<'s>,
    pub(super) grader: &'s SubprocessGrader,
}

impl StudentGrader<'_> {
    /// Grades the exercises, and calls `on_graded` after each.
    pub(super) fn grade(
        &self,
        name: &str,
        exercises: &[Exercise],
        on_graded: &dyn Fn(),
    ) -> StudentGrades {
        let student = self.student;
        let mut row = StudentGrades {
            name: name.to_owned(),
            has_handed_in: student.has_handed_in(),
            file_remarks: student.unopened.iter().map(|entry| self.remark(entry)).collect(),
            ..StudentGrades::default()
        };
        if student.folders.is_empty() {
            row.file_remarks.extend(student.loose.iter().map(|entry| self.remark(entry)));
        }
        if !row.has_handed_in {
            row.file_remarks.push(self.remark_on_missing_work());
        }
        for exercise in exercises {
            let mut grade = self.grade_exercise(exercise, &mut row);
            grade["id"] = json!(exercise.id);
            grade["title"] = json!(exercise.title);
            row.grades.push(grade);
            on_graded();
        }
        for id in student.folders.keys() {
            row.workspaces
                .extend(self.distinct_folders(id).iter().map(|path| self.workspace(path)));
        }
        for list in [&mut row.workspaces, &mut row.file_remarks] {
            let mut seen = OrderedSet::new();
            list.retain(|item| seen.insert(item.clone()));
        }
        row
    }

    /// The grade for an exercise of a course that is not loaded.
    pub(super) fn unknown_exercise(&self, id: &str) -> Value {
        let mut grade = json!({"result": "missing"});
        if let Some(folder) = self.distinct_folders(id).first() {
            grade = not_graded(GradeCommandText::UnknownExercise.text(self.grader.lang));
            grade["folder"] = json!(self.submissions.shown(folder));
        } else if let Some(entry) = self.student.unopened.first() {
            grade = not_graded(&self.remark(entry));
        }
        grade["id"] = json!(id);
        grade["title"] = json!(id);
        grade
    }

    /// Names the files of a student who has handed in no exercise.
    fn remark_on_missing_work(&self) -> String {
        let (files, lang) = (&self.student.other_files, self.grader.lang);
        if files.is_empty() {
            return GradeCommandText::NoWork.text(lang).to_owned();
        }
        let mut shown = Vec::from_iter(
            files.iter().take(MAX_NAMED_FILES).map(|path| self.submissions.shown(path)),
        );
        if files.len() > MAX_NAMED_FILES {
            shown.push(format!("… (+{})", files.len() - MAX_NAMED_FILES));
        }
        GradeCommandText::OnlyOtherFiles.fill(lang, &[("files", shown.join(", "))])
    }

    /// The student's folders for an exercise, by precedence. A symbolic link and its target count as one folder.
    fn distinct_folders(&self, id: &str) -> Vec<&str> {
        let mut folders = self.student.folders.get(id).cloned().unwrap_or_default();
        folders.stable_sort_by(|a, b| precedence(a, id).cmp(&precedence(b, id)));
        let mut seen = OrderedSet::new();
        folders.retain(|folder| {
            // A folder inside an archive has no canonical path.
            let path = Path::new(&self.submissions.name).join(folder);
            seen.insert(path.canonicalize().unwrap_or(path))
        });
        folders
    }

    fn grade_exercise(&self, exercise: &Exercise, row: &mut StudentGrades) -> Value {
        let (submissions, student) = (self.submissions, self.student);
        let names = answer_files(exercise);
        let folders = self.distinct_folders(&exercise.id);
        let mut copies = folders.clone();
        copies.retain(|folder| has_work(submissions, folder, exercise));
        self.move_latest_to_front(&mut copies, exercise);
        let untouched = folders
            .iter()
            .find(|folder| names.iter().any(|name| submissions.find(folder, name).is_some()));
        let mut grade = json!({"result": "missing"});
        // Only one copy can earn the mark, because otherwise a student could hand in every possible answer.
        if let Some(folder) = copies.first().or(untouched).or(folders.first()) {
            grade = self.grade_folder(folder, exercise);
            grade["folder"] = json!(submissions.shown(folder));
            row.workspaces.push(self.workspace(folder));
            if let Some(journal) = submissions.read(folder, incident_journal::FILE) {
                row.journals.insert(exercise.id.clone(), journal);
            }
        }
        if (grade["result"] == "failed" || grade["result"] == "invalid")
            && let Some(later) = self.find_later_pass(&copies, exercise)
        {
            let args =
                [("graded", submissions.shown(copies[0])), ("later", submissions.shown(later))];
            grade["result"] = json!("not-graded");
            grade["why"] = json!(GradeCommandText::LaterCopyPasses.fill(self.grader.lang, &args));
        } else {
            row.file_remarks.extend(self.remarks_on_copies(&copies, exercise));
        }
        let entries = folders.iter().flat_map(|folder| submissions.below(folder));
        let mut ungraded: Vec<&Entry> = entries.filter(|entry| is_unread_source(entry)).collect();
        if grade["result"] != "passed" {
            ungraded.extend(self.misplaced_answers(exercise, &folders));
        }
        row.file_remarks.extend(ungraded.iter().map(|entry| self.remark(entry)));
        if folders.is_empty() && !student.folders.is_empty() {
            // Only a file with the answer's exact name counts here. Otherwise one unrelated file would turn
            // every exercise that the student has not begun from `missing` into `not-graded`.
            ungraded.retain(|entry| names.iter().any(|name| name == file_name(&entry.path)));
        }
        if grade["result"] == "invalid" {
            ungraded.retain(|entry| !is_unread_source(entry));
        }
        if copies.is_empty()
            && grade["result"] != "passed"
            && let Some(entry) = ungraded.first().or(student.unopened.first())
        {
            grade["result"] = json!("not-graded");
            grade["why"] = json!(self.remark(entry));
            if let Some(fields) = grade.as_object_mut() {
                // These describe the starter files, and not the student's work.
                fields.retain(|name, _| name != "checks" && name != "unanswered");
            }
        }
        grade
    }

    /// Finds a copy that passes and may have been saved after the graded one, which is the first.
    /// Only the teacher can tell which of them is the student's answer.
    fn find_later_pass<'c>(&self, copies: &[&'c str], exercise: &Exercise) -> Option<&'c str> {
        let (graded, others) = copies.split_first()?;
        others.iter().copied().find(|other| {
            !self.saved_time(graded, exercise).is_later_than(self.saved_time(other, exercise))
                && self.grade_folder(other, exercise)["result"] == "passed"
        })
    }

    /// When the student last saved a changed file of the answer in this folder.
    fn saved_time(&self, folder: &str, exercise: &Exercise) -> SavedTime {
        // Unpacking may reset the times, so the zip file's own entry is the one to trust.
        let folder = self.zipped_original(folder, exercise).unwrap_or(folder);
        let mut names = answer_files(exercise);
        names.retain(|name| {
            self.submissions.read(folder, name).is_some_and(|text| is_work(&text, exercise))
        });
        let entries = names.iter().filter_map(|name| self.submissions.find(folder, name));
        entries.map(|entry| entry.saved).max().unwrap_or_default()
    }

    /// For a copy in the folder `X`, the copy in `X.zip` that has the same answer.
    fn zipped_original(&self, folder: &str, exercise: &Exercise) -> Option<&str> {
        let submissions = self.submissions;
        let ancestors = (1..=folder.split('/').count()).map(|depth| leading(folder, depth));
        let zips: Vec<&str> = ancestors.filter_map(|path| zip_beside(submissions, path)).collect();
        let copies = self.student.folders.get(exercise.id.as_str())?;
        copies.iter().copied().find(|copy| {
            zips.iter().any(|zip| Path::new(copy).starts_with(zip))
                && self.has_same_answer(copy, folder, exercise)
        })
    }

    /// Whether two copies have the same files. An incident's journals may differ in the reading at their ends.
    fn has_same_answer(&self, left: &str, right: &str, exercise: &Exercise) -> bool {
        answer_files(exercise).iter().all(|name| {
            match (self.submissions.read(left, name), self.submissions.read(right, name)) {
                (Some(left), Some(right)) if exercise.incident.is_some() => {
                    adds_only_reads(&left, &right) || adds_only_reads(&right, &left)
                }
                (left, right) => left == right,
            }
        })
    }

    /// Moves the first copy whose answer is not older than that of another to the front. Scratch copies are left
    /// out of the comparison.
    fn move_latest_to_front(&self, copies: &mut [&str], exercise: &Exercise) {
        if copies.len() < 2 {
            return;
        }
        let time_of = |folder: &&str| {
            let is_scratch =
                copies.iter().any(|other| is_scratch_copy(folder, other, &exercise.id));
            (!is_scratch).then(|| self.saved_time(folder, exercise))
        };
        let times = Vec::from_iter(copies.iter().map(time_of));
        let is_latest =
            |time: SavedTime| !times.iter().flatten().any(|other| other.is_later_than(time));
        let mut latest = (0..copies.len()).filter(|index| times[*index].is_some_and(is_latest));
        let Some(mut chosen) = latest.next() else { return };

        // Recording an `exec` keeps the journal's modification time. So if two copies have the same time, and one
        // journal is the other plus an `exec`, that one is the later copy.
        let journal = |index: usize| self.submissions.read(copies[index], incident_journal::FILE);
        for index in latest {
            if journal(chosen).zip(journal(index)).is_some_and(|(old, new)| adds_exec(&old, &new)) {
                chosen = index;
            }
        }
        copies[..=chosen].rotate_right(1);
    }

    /// Names the copies after the first, which is the graded one.
    fn remarks_on_copies(&self, copies: &[&str], exercise: &Exercise) -> Vec<String> {
        let (submissions, mut remarks) = (self.submissions, Vec::new());
        let [graded, others @ ..] = copies else { return remarks };
        if others.is_empty() {
            return remarks;
        }
        let graded_time = self.saved_time(graded, exercise);
        let [mut same, mut earlier, mut later, mut different] = [const { Vec::new() }; 4];
        for other in others.iter().copied() {
            let time = self.saved_time(other, exercise);
            if self.has_same_answer(other, graded, exercise) {
                same.push(other);
            } else if graded_time.is_later_than(time) {
                earlier.push(other);
            } else if time.is_later_than(graded_time) {
                // Only a scratch copy can be later than the graded one.
                later.push(other);
            } else {
                different.push(other);
            }
        }

        for (text, folders) in [
            (GradeCommandText::LaterScratchCopies, later),
            (GradeCommandText::EarlierCopies, earlier),
            (GradeCommandText::DifferentCopies, different),
            (GradeCommandText::SeveralCopies, same),
        ] {
            if !folders.is_empty() {
                let shown = Vec::from_iter(folders.iter().map(|folder| submissions.shown(folder)));
                let args = [("graded", submissions.shown(graded)), ("others", shown.join(", "))];
                remarks.push(text.fill(self.grader.lang, &args));
            }
        }
        remarks
    }

    /// The files that may hold an answer to this exercise, but are renamed or outside its folders.
    fn misplaced_answers(&self, exercise: &Exercise, folders: &[&str]) -> Vec<&Entry> {
        let mut expected = answer_files(exercise);
        expected.extend(exercise.starter_files().into_iter().map(|(path, _)| path));
        expected.push(FINGERPRINT_FILE.to_owned());
        let mut files = Vec::new();
        for entry in folders.iter().flat_map(|folder| self.submissions.below(folder)) {
            let path = entry.path.as_str();
            if entry.file().is_some()
                && (is_answer(path) || has_extension(path, &["txt", "rs"]))
                && expected.iter().all(|name| file_name(name) != file_name(path))
                && self.submissions.read("", path).is_none_or(|text| is_work(&text, exercise))
            {
                files.push(entry);
            }
        }
        files.extend(self.student.loose.iter().copied());
        files
    }

    fn grade_folder(&self, folder: &str, exercise: &Exercise) -> Value {
        let (submissions, lang) = (self.submissions, self.grader.lang);
        let is_linked = |link: &&str| {
            Path::new(link).starts_with(folder) || Path::new(folder).starts_with(link)
        };
        if self.student.outside_links.iter().any(is_linked) {
            return not_graded(GradeCommandText::OutsideLink.text(lang));
        }
        if exercise.program.is_some() && !self.grader.runs_programs {
            return not_graded(GradeCommandText::NotRun.text(lang));
        }
        let grade = match create_workspace(submissions, folder, &exercise.id) {
            Ok(workspace) => self.grader.grade_exercise(workspace.path(), exercise),
            Err(error) => {
                let reason = describe_io_error(&error, lang);
                let args = [("folder", submissions.shown(folder)), ("reason", reason)];
                return not_graded(&GradeCommandText::CannotCopy.fill(lang, &args));
            }
        };
        let mut grade = grade.unwrap_or_else(|error| not_graded(&error.to_string()));
        if grade["result"] == "passed" {
            return grade;
        }
        let names = answer_files(exercise);
        for entry in submissions.below(folder).iter().filter(|entry| is_unread_source(entry)) {
            // The teacher may be able to remove any other cause, for example by unpacking an archive.
            let is_too_large_on_disk = entry.problem() == Some(ExamText::TooLarge.text(lang))
                && Path::new(&submissions.name).join(&entry.path).is_file();
            if !is_too_large_on_disk {
                return not_graded(&self.remark(entry));
            }
            if names.iter().any(|name| join(folder, name) == entry.path) {
                grade["result"] = json!("invalid");
                grade["why"] = json!(self.remark(entry));
            }
        }
        grade
    }

    /// Names a file that is not graded, with the cause.
    fn remark(&self, entry: &Entry) -> String {
        let cause = entry.problem().unwrap_or(GradeCommandText::LooseFile.text(self.grader.lang));
        format!("{}: {cause}", self.submissions.shown(&entry.path))
    }

    /// The parent of an exercise's folder, or its grandparent if the parent is `alistirmalar`.
    fn workspace(&self, folder: &str) -> String {
        let above = parent(folder);
        self.submissions.shown(if file_name(above) == WORKSPACE_DIR {
            parent(above)
        } else {
            above
        })
    }
}

/// Orders the copies of an exercise that were saved at the same time: `alistirmalar/ID` before other names, plain
/// folders before zip files, and a workspace before those inside it.
fn precedence<'f>(folder: &'f str, id: &str) -> (bool, bool, Vec<&'f str>) {
    (is_renamed(folder, id), is_zipped(folder), parent(parent(folder)).split('/').collect())
}

/// Whether `original` is the `alistirmalar/ID` of a workspace, and `folder` is a renamed or nested copy in that
/// workspace. Prova has told the student only the result of `original`. A zip file is a hand-in of its own,
/// unless it is inside that `alistirmalar`.
fn is_scratch_copy(folder: &str, original: &str, id: &str) -> bool {
    if folder == original || is_renamed(original, id) {
        return false;
    }
    if Path::new(folder).starts_with(parent(original)) {
        return true;
    }
    let relative = Path::new(folder).strip_prefix(parent(parent(original)));
    relative.is_ok_and(|relative| !is_zipped(&relative.to_string_lossy()))
}

fn is_renamed(folder: &str, id: &str) -> bool {
    file_name(folder) != id || file_name(parent(folder)) != WORKSPACE_DIR
}

fn is_zipped(path: &str) -> bool {
    path.split('/').any(|name| has_extension(name, &["zip"]))
}

fn is_unread_source(entry: &Entry) -> bool {
    entry.problem().is_some() && is_source(&entry.path)
}

fn not_graded(reason: &str) -> Value {
    json!({"result": "not-graded", "why": reason})
}
