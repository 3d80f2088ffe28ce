//! Divides the submitted exercises among the students, by the folders and archives that hold them.

use std::path::Path;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::practice::Request;
use crate::kernel::{OrderedMap, OrderedSet};

use super::exercise_folders::{ExerciseFolders, find_exercise_folders};
use super::student_names::moodle_folder;
use super::submissions::{
    ARCHIVE_EXTENSIONS, Content, Entry, Submissions, file_name, has_extension, is_hidden,
    is_zip_file, leading, parent,
};

/// Without folders, Moodle puts the student's name and this text before the name of each file.
const MOODLE_FILE_PREFIX: &str = "_assignsubmission_file";

#[derive(Default)]
pub(super) struct Student<'s> {
    /// The folders of each exercise, by its ID.
    pub(super) folders: OrderedMap<&'static str, Vec<&'s str>>,
    /// The archives and folders that were not opened, and so may hold any exercise.
    pub(super) unopened: Vec<&'s Entry>,
    /// The files that look like answers, but are in no exercise's folder.
    pub(super) loose: Vec<&'s Entry>,
}

impl Student<'_> {
    pub(super) fn has_handed_in(&self) -> bool {
        !self.folders.is_empty() || !self.unopened.is_empty() || !self.loose.is_empty()
    }
}

#[derive(Default)]
pub(super) struct Class<'s> {
    /// The students, by the names of their folders or archives.
    pub(super) students: OrderedMap<String, Student<'s>>,
    /// The files beside the students' folders that are neither work nor tables of grades.
    pub(super) unassigned: Vec<&'s str>,
}

pub(super) fn find_students(submissions: &Submissions) -> Class<'_> {
    let folders = find_exercise_folders(submissions);
    let layout = Layout::of(submissions, &folders);
    let (mut class, mut unopened_groups) = (Class::default(), Vec::new());
    for entry in &submissions.entries {
        let path = entry.path.as_str();
        let Some(root) = layout.student_root(path) else {
            if entry.problem().is_some() {
                unopened_groups.push(entry);
            }
            continue;
        };
        if is_hidden(root) {
            continue;
        }
        let is_file = matches!(entry.content, Content::File(_) | Content::Unread(_));
        if is_file && root == path && !is_answer(path) && moodle_folder(path).is_none() {
            if !has_extension(path, &["csv", "html", "json"]) {
                class.unassigned.push(path);
            }
            continue;
        }
        let student = class.students.entry(student_name(submissions, root)).or_default();
        if is_hidden(path) {
            continue;
        }
        let is_practice = || Request::from_practice_id(file_name(parent(path))).is_some();
        if matches!(entry.content, Content::Unopened(_)) {
            student.unopened.push(entry);
        } else if is_answer(path) && !folders.contains_key(&parent(path)) && !is_practice() {
            student.loose.push(entry);
        }
    }
    for (folder, id) in &folders {
        let name = student_name(submissions, layout.student_root(folder).unwrap_or(folder));
        class.students.entry(name).or_default().folders.entry(*id).or_default().push(*folder);
    }
    for student in class.students.values_mut() {
        student.unopened.extend(&unopened_groups);
    }
    class
}

/// Whether a file has a name that an answer to an exercise could have.
pub(super) fn is_answer(path: &str) -> bool {
    // Notepad appends `.txt`.
    has_extension(path.trim_end_matches(".txt"), &["yaml", "yml", "ron"])
        || file_name(path).contains("journal") && has_extension(path, &["txt"])
}

/// Where the students' own folders and archives are.
struct Layout<'s> {
    /// Whether the input is the work of one student, such as the zip file that the page exports.
    is_one_student: bool,
    /// The folders and archives that hold several students.
    groups: OrderedSet<&'s str>,
}

impl<'s> Layout<'s> {
    fn of(submissions: &'s Submissions, folders: &ExerciseFolders<'s>) -> Self {
        let is_workspace_below_top = |folder: &str, id: &str| {
            folder.split('/').nth(1).is_none_or(|name| name == id || name == WORKSPACE_DIR)
        };
        let may_be_of_another_student = |entry: &Entry| {
            let top = leading(&entry.path, 1);
            let is_file = matches!(entry.content, Content::File(_)) && top == entry.path;
            !is_file && !is_hidden(top) && top != WORKSPACE_DIR && folders.get(top) != Some(&top)
        };
        let is_one_student =
            !folders.is_empty() && !submissions.entries.iter().any(may_be_of_another_student);
        let paths = || submissions.entries.iter().map(|entry| entry.path.as_str());
        let mut groups = OrderedSet::new();
        let mut first_in_folder = OrderedMap::new();
        for folder in paths().filter_map(moodle_folder) {
            let student = file_name(folder).split("_assignsubmission").next();
            if *first_in_folder.entry(parent(folder)).or_insert(student) != student {
                groups.extend(folder.match_indices('/').map(|(end, _)| &folder[..end]));
            }
        }
        // A teacher who compresses the class's folder gets a zip file with that one folder in it.
        let tops: OrderedSet<&str> =
            paths().filter(|path| !is_hidden(path)).map(|path| leading(path, 1)).collect();
        if let [top] = Vec::from_iter(tops)[..]
            && is_zip_file(&submissions.name)
            && moodle_folder(top).is_none()
            && !folders.iter().any(|(folder, id)| is_workspace_below_top(folder, id))
        {
            let children: OrderedSet<&str> = folders.keys().map(|path| leading(path, 2)).collect();
            if children.len() > 1 || top == student_name(submissions, "") {
                groups.insert(top);
            }
        }
        Layout { is_one_student, groups }
    }

    /// The path of the student's folder, archive or single file. It is empty for the input itself, and `None`
    /// for a group.
    fn student_root<'p>(&self, path: &'p str) -> Option<&'p str> {
        if self.is_one_student {
            return Some("");
        }
        let ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        ends.map(|end| &path[..end]).find(|folder| !self.groups.contains(folder))
    }
}

/// Names a student so that `ben`, `ben.zip` and `ben.tar.gz` are the same one.
fn student_name(submissions: &Submissions, root: &str) -> String {
    let input = Path::new(&submissions.name).file_name().and_then(|name| name.to_str());
    let mut name =
        if root.is_empty() { input.unwrap_or(&submissions.name) } else { file_name(root) };
    if let Some((student, file)) = name.split_once(MOODLE_FILE_PREFIX)
        && file.contains('.')
    {
        return format!("{student}{MOODLE_FILE_PREFIX}");
    }
    while (has_extension(name, &ARCHIVE_EXTENSIONS) || has_extension(name, &["yaml", "yml"]))
        && let Some((stem, _)) = name.rsplit_once('.')
    {
        name = stem;
    }
    name.to_owned()
}
