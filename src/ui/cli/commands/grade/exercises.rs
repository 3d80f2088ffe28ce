//! Grades one student's exercises: chooses among their copies, and gives a reason where none can be graded.

use serde_json::{Value, json};

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::{Exercise, incident_journal};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::ui_texts::Key as _;
use crate::ui_texts::grade_command::GradeCommandText;

use super::exercise_folders::{answer_files, create_workspace, has_work, is_source};
use super::grading_process::SubprocessGrader;
use super::students::{Student, is_answer};
use super::submissions::{Entry, Submissions, file_name, parent};
use crate::cli::output::io_error_messages::describe_io_error;

/// How many copies of one exercise are graded in search of one that passes.
const MAX_GRADED_COPIES: usize = 4;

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
            row.file_remarks.push(GradeCommandText::NoWork.text(self.grader.lang).to_owned());
        }
        for exercise in exercises {
            let mut grade = self.grade_exercise(exercise, &mut row);
            grade["id"] = json!(exercise.id);
            grade["title"] = json!(exercise.title);
            row.grades.push(grade);
            on_graded();
        }
        row.workspaces.extend(student.folders.values().flatten().map(|path| self.workspace(path)));
        for list in [&mut row.workspaces, &mut row.file_remarks] {
            let mut seen = OrderedSet::new();
            list.retain(|item| seen.insert(item.clone()));
        }
        row
    }

    fn grade_exercise(&self, exercise: &Exercise, row: &mut StudentGrades) -> Value {
        let submissions = self.submissions;
        let folders = self.student.folders.get(exercise.id.as_str()).cloned().unwrap_or_default();
        let mut copies = folders.clone();
        copies.retain(|folder| has_work(submissions, folder, exercise));
        let ungraded = self.ungraded_files(exercise, &folders, !copies.is_empty());
        row.file_remarks.extend(ungraded.iter().map(|entry| self.remark(entry)));
        if copies.is_empty() {
            if let Some(entry) = ungraded.first().or(self.student.unopened.first()) {
                return not_graded(&self.remark(entry));
            }
            let names = answer_files(exercise);
            copies.extend(
                folders.iter().copied().find(|folder| {
                    names.iter().any(|name| submissions.find(folder, name).is_some())
                }),
            );
        }
        let mut grades = copies
            .iter()
            .take(MAX_GRADED_COPIES)
            .map(|folder| (*folder, self.grade_folder(folder, exercise)));
        let Some(mut chosen) = grades.next() else { return json!({"result": "missing"}) };
        if chosen.1["result"] != "passed" {
            chosen = grades.find(|(_, grade)| grade["result"] == "passed").unwrap_or(chosen);
        }
        let (folder, mut grade) = chosen;
        grade["folder"] = json!(submissions.shown(folder));
        row.workspaces.push(self.workspace(folder));
        if let Some(journal) = submissions.read(folder, incident_journal::FILE) {
            row.journals.insert(exercise.id.clone(), journal);
        }
        if copies.len() > 1 {
            let others = copies.iter().filter(|other| **other != folder);
            let others: Vec<String> = others.map(|other| submissions.shown(other)).collect();
            let args = [("graded", submissions.shown(folder)), ("others", others.join(", "))];
            row.file_remarks.push(GradeCommandText::SeveralCopies.fill(self.grader.lang, &args));
        }
        grade
    }

    /// The files that may hold an answer to this exercise, but are unreadable, misplaced or renamed.
    fn ungraded_files(&self, exercise: &Exercise, folders: &[&str], has_work: bool) -> Vec<&Entry> {
        let (names, starters) = (answer_files(exercise), exercise.starter_files());
        let has_answer_name = |path: &str| names.iter().any(|name| name == file_name(path));
        let is_renamed = |path: &str| {
            is_answer(path)
                && !has_answer_name(path)
                && starters.iter().all(|(starter, _)| file_name(starter) != file_name(path))
        };
        let mut files = Vec::new();
        for entry in folders.iter().flat_map(|folder| self.submissions.below(folder)) {
            if is_unread_source(entry) || !has_work && is_renamed(&entry.path) {
                files.push(entry);
            }
        }
        for entry in &self.student.loose {
            if self.student.folders.is_empty() || has_answer_name(&entry.path) {
                files.push(*entry);
            }
        }
        files
    }

    fn grade_folder(&self, folder: &str, exercise: &Exercise) -> Value {
        let (submissions, lang) = (self.submissions, self.grader.lang);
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
        let grade = grade.unwrap_or_else(|error| not_graded(&error.to_string()));
        match submissions.below(folder).iter().find(|entry| is_unread_source(entry)) {
            Some(entry) if grade["result"] != "passed" => not_graded(&self.remark(entry)),
            Some(_) | None => grade,
        }
    }

    /// Names a file that is not graded, with the cause.
    fn remark(&self, entry: &Entry) -> String {
        let cause = entry.problem().unwrap_or(GradeCommandText::LooseFile.text(self.grader.lang));
        format!("{}: {cause}", self.submissions.shown(&entry.path))
    }

    /// The folder that holds an exercise's folder, or the `alistirmalar` around it.
    fn workspace(&self, folder: &str) -> String {
        let above = parent(folder);
        self.submissions.shown(if file_name(above) == WORKSPACE_DIR {
            parent(above)
        } else {
            above
        })
    }
}

fn is_unread_source(entry: &Entry) -> bool {
    entry.problem().is_some() && is_source(&entry.path)
}

fn not_graded(reason: &str) -> Value {
    json!({"result": "not-graded", "why": reason})
}
