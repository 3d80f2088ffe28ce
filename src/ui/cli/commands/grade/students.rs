//! Finds the student submissions in a directory and grades their exercises.

#![expect(clippy::disallowed_methods, reason = "a time limit on a process needs a thread")]

use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

use serde_json::{Value, json};

use crate::course::Exercise;
use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::kernel::StableSort as _;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::archive::Submissions;
use crate::cli::exercises::grade_workspace;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::windows_support::display_path;

/// How deep a workspace may be nested. Unpacked archives often nest a student's work one or two levels
/// deep.
const MAX_DEPTH: usize = 3;

/// The timeout for grading one exercise or exam file.
const TIME_LIMIT: Duration = Duration::from_secs(600);

pub(super) struct Student {
    /// The name of the student's folder.
    pub(super) name: String,
    folder: PathBuf,
    /// The student's workspace, which is the directory that contains the `alistirmalar` (exercises)
    /// directory.
    pub(super) workspace: Option<PathBuf>,
    /// Any other workspaces found in the student's folder. They are not graded.
    pub(super) other_workspaces: Vec<PathBuf>,
    /// The id of each exercise with an unreadable file, and the cause. An empty id means every exercise.
    pub(super) unread: Vec<(String, String)>,
}

impl Student {
    fn find(folder: PathBuf, lang: Lang) -> Student {
        let name = folder_name(&folder);
        let (other_workspaces, unread) = (Vec::new(), Vec::new());
        let mut student = Student { name, folder, workspace: None, other_workspaces, unread };
        student.search(&student.folder.clone(), 0, lang);
        let Some(exercises) = student.workspace.as_ref().map(|path| path.join(WORKSPACE_DIR))
        else {
            return student;
        };
        // An unreadable folder outside the graded workspace does not affect the grade.
        student.unread.retain(|(id, _)| !id.is_empty());
        let unreadable =
            |path: &Path, depth| Some(student.describe(find_unreadable(path, depth)?, lang));
        let mut unread =
            Vec::from_iter(unreadable(&exercises, 0).map(|cause| (String::new(), cause)));
        for path in subfolders(&exercises).unwrap_or_default() {
            unread.extend(unreadable(&path, 1).map(|cause| (folder_name(&path), cause)));
        }
        student.unread.extend(unread);
        student
    }

    /// Collects the workspaces at and below `folder`, and any problems that may prevent grading.
    fn search(&mut self, folder: &Path, depth: usize, lang: Lang) {
        let exercises = folder.join(WORKSPACE_DIR);
        match (exercises.is_dir(), &self.workspace) {
            (false, _) => {}
            (true, _) if depth > MAX_DEPTH => {
                let args = [("folder", self.shown(&exercises))];
                let cause = GradeCommandText::WorkspaceTooDeep.fill(lang, &args);
                let ids = subfolders(&exercises).unwrap_or_default();
                self.unread.extend(ids.iter().map(|path| (folder_name(path), cause.clone())));
            }
            (true, None) => self.workspace = Some(folder.to_owned()),
            (true, Some(_)) => self.other_workspaces.push(folder.to_owned()),
        }
        let unreadable = find_unreadable(folder, 0).map(|found| self.describe(found, lang));
        self.unread.extend(unreadable.map(|cause| (String::new(), cause)));
        // Beyond the depth limit, a link could form a cycle or lead through the whole disk.
        let is_inside = |child: &Path| {
            let paths = child.canonicalize().ok().zip(self.folder.canonicalize().ok());
            !child.is_symlink() && paths.is_none_or(|(child, root)| child.starts_with(root))
        };
        let mut children = subfolders(folder).unwrap_or_default();
        children.retain(|child| depth < MAX_DEPTH || is_inside(child));
        children.iter().for_each(|child| self.search(child, depth + 1, lang));
    }

    fn shown(&self, path: &Path) -> String {
        display_path(path.strip_prefix(self.folder.parent().unwrap_or(path)).unwrap_or(path))
    }

    fn describe(&self, (path, error): (PathBuf, io::Error), lang: Lang) -> String {
        format!("{}: {}", self.shown(&path), describe_io_error(&error, lang))
    }

    /// Returns a notice that names the graded workspace, if the student submitted several.
    pub(super) fn workspace_notice(&self, lang: Lang) -> Option<String> {
        let graded = self.workspace.as_ref().filter(|_| !self.other_workspaces.is_empty())?;
        let others: Vec<_> = self.other_workspaces.iter().map(|path| display_path(path)).collect();
        let args = [("graded", display_path(graded)), ("others", others.join(", "))];
        let text = GradeCommandText::SeveralWorkspaces.fill(lang, &args);
        Some(format!("{}: {text}", self.name).replace(char::is_control, " "))
    }

    /// Whether the exercise's folder contains, or is reached through, a symbolic link that points outside the
    /// student's own folder.
    pub(super) fn has_outside_link(&self, id: &str) -> bool {
        let (Some(workspace), Ok(root)) = (&self.workspace, self.folder.canonicalize()) else {
            return false;
        };
        leads_outside(&workspace.join(WORKSPACE_DIR).join(id), &root, MAX_DEPTH + 1)
    }

    pub(super) fn has_work(&self) -> bool {
        self.workspace.is_some() || !self.unread.is_empty()
    }

    pub(super) fn has_started(&self, id: &str) -> bool {
        self.workspace.as_ref().is_some_and(|folder| folder.join(WORKSPACE_DIR).join(id).is_dir())
            || self.unread.iter().any(|(unread, _)| unread == id)
    }
}

fn folder_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The first folder or regular file that cannot be opened, down to `depth` levels below `path`.
fn find_unreadable(path: &Path, depth: usize) -> Option<(PathBuf, io::Error)> {
    if !path.is_dir() {
        let error = path.is_file().then(|| std::fs::File::open(path).err())??;
        return Some((path.to_owned(), error));
    }
    // Opening `.` also needs the permission to search the folder.
    match std::fs::read_dir(path.join(".")) {
        Err(error) => Some((path.to_owned(), error)),
        Ok(entries) => {
            let depth = depth.checked_sub(1)?;
            let mut names: Vec<_> = entries.flatten().map(|entry| entry.file_name()).collect();
            names.stable_sort();
            names.iter().find_map(|name| find_unreadable(&path.join(name), depth))
        }
    }
}

fn leads_outside(path: &Path, root: &Path, depth: usize) -> bool {
    let mut children = std::fs::read_dir(path).into_iter().flatten().flatten();
    path.canonicalize().is_ok_and(|target| !target.starts_with(root))
        || depth > 0 && children.any(|child| leads_outside(&child.path(), root, depth - 1))
}

/// Returns one student per subdirectory, sorted by name.
pub(super) fn find_students(submissions: &Submissions, lang: Lang) -> io::Result<Vec<Student>> {
    let student = |path: PathBuf| Student::find(path, lang);
    let mut students: Vec<Student> =
        subfolders(submissions.root())?.into_iter().map(student).collect();
    for (path, cause) in &submissions.skipped {
        let mut components =
            path.iter().filter(|component| *component != ".." && *component != ".");
        let Some(name) =
            components.next().filter(|_| components.any(|folder| folder == WORKSPACE_DIR))
        else {
            continue;
        };
        let folder = submissions.root().join(name);
        let index = students
            .binary_search_by(|student| student.folder.cmp(&folder))
            .unwrap_or_else(|index| {
                students.insert(index, student(folder));
                index
            });
        let id = components.next().unwrap_or_default().to_string_lossy().into_owned();
        students[index].unread.push((id, cause.text(lang).to_owned()));
    }
    Ok(students)
}

/// Lists the subdirectories, except hidden ones and the one that macOS adds to archives.
fn subfolders(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut folders = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name();
        if entry.path().is_dir() && name != "__MACOSX" && !name.to_string_lossy().starts_with('.') {
            folders.push(entry.path());
        }
    }
    folders.stable_sort();
    Ok(folders)
}

/// Runs `prova learn ID --once --json` in a student's directory. Each grade gets its own process, so that one
/// student's files cannot crash or stall the grading of others.
pub(super) struct SubprocessGrader {
    pub(super) class: Option<String>,
    pub(super) course: Option<String>,
    pub(super) runs_programs: bool,
    /// Whether to generate a review of the student's commands in each incident. Each review runs in a
    /// separate process, so that its failure cannot affect a grade.
    pub(super) wants_reviews: bool,
    pub(super) lang: Lang,
}

impl SubprocessGrader {
    pub(super) fn grade(&self, student: &Student, exercise: &Exercise) -> Value {
        let not_graded = |reason: &str| json!({"result": "not-graded", "why": reason});
        let mut grade = match &student.workspace {
            Some(folder) if student.has_started(&exercise.id) => {
                if student.has_outside_link(&exercise.id) {
                    not_graded(GradeCommandText::OutsideLink.text(self.lang))
                } else if exercise.program.is_some() && !self.runs_programs {
                    not_graded(GradeCommandText::NotRun.text(self.lang))
                } else {
                    let run = |is_review| self.run_grading_process(folder, &exercise.id, is_review);
                    let mut grade =
                        run(false).unwrap_or_else(|error| not_graded(&error.to_string()));
                    if self.wants_reviews && exercise.incident.is_some() {
                        let mut reviewed = run(true).unwrap_or_default();
                        for field in ["review", "commands"] {
                            grade[field] = reviewed[field].take();
                        }
                    }
                    grade
                }
            }
            Some(_) | None => json!({"result": "missing"}),
        };
        let unread = student.unread.iter().find(|(id, _)| id.is_empty() || *id == exercise.id);
        if let Some((_, cause)) = unread.filter(|_| grade["result"] != "passed") {
            grade = not_graded(cause);
        }
        grade["id"] = json!(exercise.id);
        grade["title"] = json!(exercise.title);
        grade
    }

    fn run_grading_process(&self, folder: &Path, id: &str, is_review: bool) -> io::Result<Value> {
        let mut command =
            self.build_command(&["learn", id, "--once", &format!("--review={is_review}")])?;
        command.current_dir(folder);
        self.run_for_report(command, |report| {
            report["exercises"].as_array()?.iter().find(|grade| grade["id"] == id).cloned()
        })
    }

    /// Grades an exam file, and returns the result of each part. `options` are passed to `prova grade`.
    pub(super) fn grade_exam_file(
        &self,
        file: &Path,
        options: &[String],
    ) -> io::Result<Vec<Value>> {
        let run = |is_review: bool| {
            let mut command = self.build_command(&["grade", &format!("--review={is_review}")])?;
            command.args(options).arg(std::path::absolute(file)?);
            self.run_for_report(command, |report| {
                report["students"][0]["parts"].as_array().cloned()
            })
        };
        let mut parts = run(false)?;
        let reviewed = self.wants_reviews.then(|| run(true).ok()).flatten().unwrap_or_default();
        parts
            .iter_mut()
            .zip(reviewed)
            .for_each(|(part, mut reviewed)| part["review"] = reviewed["review"].take());
        Ok(parts)
    }

    /// Runs `command`, parses the last line of its output as JSON, and extracts a value with `select`.
    ///
    /// Errors: the process's output, if `select` finds nothing in its last line.
    fn run_for_report<T>(
        &self,
        mut command: Command,
        select: impl FnOnce(&Value) -> Option<T>,
    ) -> io::Result<T> {
        let (mut output, writer) = io::pipe()?;
        let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // Drop the command, because it keeps the write end of the pipe open.
        drop(command);
        let (sender, receiver) = mpsc::channel();
        std::thread::spawn(move || {
            let mut bytes = Vec::new();
            sender.send(output.read_to_end(&mut bytes).map(|_| bytes))
        });
        let Ok(bytes) = receiver.recv_timeout(TIME_LIMIT) else {
            child.kill().and_then(|()| child.wait())?;
            let seconds = TIME_LIMIT.as_secs().to_string();
            return Err(io::Error::other(
                GradeCommandText::TooSlow.fill(self.lang, &[("seconds", seconds)]),
            ));
        };
        let status = child.wait()?.to_string();
        let mut text = String::from_utf8_lossy(&bytes?).into_owned();
        if text.trim().is_empty() {
            text = GradeCommandText::ProcessEnded.fill(self.lang, &[("status", status)]);
        }
        let report =
            text.lines().next_back().and_then(|line| serde_json::from_str::<Value>(line).ok());
        report.as_ref().and_then(select).ok_or_else(|| io::Error::other(text.trim().to_owned()))
    }

    fn build_command(&self, args: &[&str]) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        let lang = if self.lang == Lang::En { "en" } else { "tr" };
        command.args(args).args(["--json", "--lang", lang]).stdin(Stdio::null());
        command.envs(self.class.iter().map(|class| (grade_workspace::CLASS_ENV_VAR, class)));
        if let Some(course) = &self.course {
            command.arg("--course").arg(std::path::absolute(course)?);
        }
        Ok(command)
    }
}
