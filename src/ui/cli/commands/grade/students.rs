//! Divides the submitted exercises among the students, by the folders and archives that hold them.

use std::path::Path;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::practice::Request;
use crate::kernel::{OrderedMap, OrderedSet};

use super::exercise_folders::{ExerciseFolders, find_exercise_folders, short_id};
use super::student_names::moodle_folder;
use super::submissions::{
    ARCHIVE_EXTENSIONS, Content, Entry, MAX_DEPTH, Submissions, file_name, has_extension,
    is_hidden, is_zip_file, leading, parent,
};

/// In a Moodle download, this text follows the student's name and number. After it come the kind of
/// submission, such as `file`, and in a download without folders also `_` and the name of the file.
const MOODLE_SEPARATOR: &str = "_assignsubmission_";

#[derive(Default)]
pub(super) struct Student<'s> {
    /// The folders of each exercise, by its ID.
    pub(super) folders: OrderedMap<&'static str, Vec<&'s str>>,
    /// The archives and folders that were not opened, and so may hold any exercise.
    pub(super) unopened: Vec<&'s Entry>,
    /// The files that look like answers, but are in no exercise's folder.
    pub(super) loose: Vec<&'s Entry>,
    /// The symbolic links whose targets are inside the class's folder but outside this student's folder.
    pub(super) outside_links: Vec<&'s str>,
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
    /// The subfolder of the input that was taken as the class. It is reported to the teacher, because it
    /// could also be the folder of a single student with several attempts.
    pub(super) wrapper: Option<&'s str>,
}

pub(super) fn find_students(submissions: &Submissions) -> Class<'_> {
    let folders = find_exercise_folders(submissions);
    let layout = Layout::of(submissions, &folders);
    let mut class = Class { wrapper: layout.wrapper, ..Class::default() };
    let (mut unopened_groups, mut single_files) = (Vec::new(), Vec::new());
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
        let is_manifest = has_extension(path, &["yaml", "yml"]);
        if is_file(entry) && root == path && !is_manifest && moodle_folder(path).is_none() {
            single_files.push(entry);
            continue;
        }
        let student = class.students.entry(student_name(submissions, root)).or_default();
        if is_hidden(path) {
            continue;
        }
        if root.contains('/') && is_link_out_of(root, path, submissions) {
            student.outside_links.push(path);
        }
        let is_practice = || Request::from_practice_id(file_name(parent(path))).is_some();
        if matches!(entry.content, Content::Unopened(_)) {
            student.unopened.push(entry);
        } else if is_file(entry)
            && is_answer(path)
            && !folders.contains_key(&parent(path))
            && !is_practice()
        {
            student.loose.push(entry);
        }
    }
    for (folder, id) in &folders {
        let name = student_name(submissions, layout.student_root(folder).unwrap_or(folder));
        class.students.entry(name).or_default().folders.entry(*id).or_default().push(*folder);
    }
    for entry in single_files {
        let path = entry.path.as_str();
        let stem = file_name(path).rsplit_once('.').map_or("", |(stem, _)| stem).to_owned();
        if is_answer(path)
            && let Some(student) = class.students.get_mut(&stem)
        {
            student.loose.push(entry);
        } else if !has_extension(path, &["csv", "html", "json"]) {
            class.unassigned.push(path);
        }
    }
    for student in class.students.values_mut() {
        student.unopened.extend(&unopened_groups);
        remove_linked_answers(student, submissions);
    }
    class
}

/// A file is not misplaced if a symbolic link puts it into an exercise's folder.
fn remove_linked_answers(student: &mut Student<'_>, submissions: &Submissions) {
    if student.loose.is_empty() {
        return;
    }
    let real_path = |entry: &Entry| entry.file()?.canonicalize().ok();
    let mut placed = OrderedSet::new();
    for folder in student.folders.values().flatten() {
        let files = submissions.below(folder).iter().filter(|entry| parent(&entry.path) == *folder);
        placed.extend(files.filter_map(real_path));
    }
    student.loose.retain(|entry| real_path(entry).is_none_or(|path| !placed.contains(&path)));
}

/// Whether a file has a name that an answer to an exercise could have.
pub(super) fn is_answer(path: &str) -> bool {
    let name = file_name(path).to_lowercase();
    // Notepad appends `.txt` to the extension, and the web page appends `.gelen` to an imported file that
    // conflicts with an existing one.
    name.split('.').skip(1).any(|extension| ["yaml", "yml", "ron"].contains(&extension))
        || ["answer", "scenario", "journal", "cevap", "yanıt"]
            .iter()
            .any(|word| name.contains(word))
}

fn is_file(entry: &Entry) -> bool {
    matches!(entry.content, Content::File(_) | Content::Unread(_))
}

fn is_link_out_of(root: &str, path: &str, submissions: &Submissions) -> bool {
    let Ok(input) = Path::new(&submissions.name).canonicalize() else { return false };
    let link = input.join(path);
    link.is_symlink()
        && !link.canonicalize().is_ok_and(|target| target.starts_with(input.join(root)))
}

/// Finds the subfolder that contains all the students' folders. Compressing or unpacking a class's folder
/// often adds such a level.
fn find_wrapper<'s>(
    submissions: &'s Submissions,
    folders: &ExerciseFolders<'s>,
) -> Option<&'s str> {
    let is_zip = is_zip_file(&submissions.name);
    let (mut current, mut wrapper) = ("", None);
    for depth in 1..=MAX_DEPTH {
        let (mut children, mut with_work) = (OrderedSet::new(), OrderedSet::new());
        for entry in &submissions.entries {
            let path = entry.path.as_str();
            let child = leading(path, depth);
            if is_hidden(path) || parent(child) != current {
                continue;
            }
            if moodle_folder(child).is_some() {
                return (is_zip && current == student_name(submissions, "")).then_some(current);
            }
            if child != path || !is_file(entry) {
                children.insert(child);
            }
            let may_be_work =
                is_answer(path) || entry.problem().is_some() || folders.contains_key(&parent(path));
            if child != path && may_be_work {
                with_work.insert(child);
            }
        }
        if children.iter().any(|child| is_part_of_workspace(child, folders)) {
            break;
        }
        // A folder on the disk may hold a single student, so two of its children must contain work. A zip
        // file often has an extra level, so two children or a folder with the zip's name are enough.
        let is_class = are_several_students(submissions, &with_work)
            || is_zip
                && (are_several_students(submissions, &children)
                    || current == student_name(submissions, ""));
        if is_class && !current.is_empty() {
            wrapper = Some(current);
        }
        let [only] = Vec::from_iter(children)[..] else { break };
        current = only;
    }
    wrapper
}

/// Whether a folder or an archive is named after `alistirmalar` or an exercise, and so not after a student.
fn is_part_of_workspace(path: &str, folders: &ExerciseFolders<'_>) -> bool {
    let name = file_name(path).to_lowercase().replace('ı', "i").replace('ş', "s");
    name.starts_with(WORKSPACE_DIR)
        || folders.get(path).is_some_and(|id| name.starts_with(short_id(id)))
}

/// Where the students' own folders and archives are.
struct Layout<'s> {
    /// Whether the input is the work of one student, such as the zip file that the page exports.
    is_one_student: bool,
    /// The folders and archives that hold several students.
    groups: OrderedSet<&'s str>,
    wrapper: Option<&'s str>,
}

impl<'s> Layout<'s> {
    fn of(submissions: &'s Submissions, folders: &ExerciseFolders<'s>) -> Self {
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
        let wrapper = find_wrapper(submissions, folders);
        if let Some(folder) = wrapper {
            groups.extend(folder.match_indices('/').map(|(end, _)| &folder[..end]));
            groups.insert(folder);
        }
        Layout { is_one_student, groups, wrapper }
    }

    /// The path of the student's folder, archive or single file. It is empty for the input itself, and `None`
    /// for a folder or an archive that holds several students.
    fn student_root<'p>(&self, path: &'p str) -> Option<&'p str> {
        if self.is_one_student {
            return Some("");
        }
        let ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        ends.map(|end| &path[..end]).find(|folder| !self.groups.contains(folder))
    }
}

/// Whether a path is a folder whose name does not come from an archive. The folder `ali.tar` is taken for a
/// username, unless an archive such as `ali.tar.gz` is beside it.
fn is_plain_folder(submissions: &Submissions, path: &str) -> bool {
    // A zip file need not have entries for its folders.
    let is_folder =
        submissions.find("", path).is_none_or(|entry| matches!(entry.content, Content::Folder));
    let has_archive = ARCHIVE_EXTENSIONS
        .iter()
        .flat_map(|extension| [extension.to_lowercase(), extension.to_uppercase()])
        .any(|extension| submissions.find("", &format!("{path}.{extension}")).is_some());
    !path.is_empty() && is_folder && !has_extension(path, &["zip"]) && !has_archive
}

/// Whether these folders and archives would get more than one row in the table.
fn are_several_students(submissions: &Submissions, roots: &OrderedSet<&str>) -> bool {
    let mut names = roots.iter().map(|root| student_name(submissions, root));
    let Some(first) = names.next() else { return false };
    names.any(|name| name != first)
}

/// Returns the name of a student's row. `ben`, `ben.zip` and `ben.tar.gz` all give `ben`.
fn student_name(submissions: &Submissions, root: &str) -> String {
    let input = Path::new(&submissions.name).file_name().and_then(|name| name.to_str());
    let mut name =
        if root.is_empty() { input.unwrap_or(&submissions.name) } else { file_name(root) };
    if let Some((student, rest)) = name.split_once(MOODLE_SEPARATOR)
        && (rest.contains('.') || rest.split_once('_').is_some_and(|(_, file)| !file.is_empty()))
    {
        return format!("{student}{MOODLE_SEPARATOR}file");
    }
    if name.contains('.') && is_plain_folder(submissions, root) {
        return name.to_owned();
    }
    while (has_extension(name, &ARCHIVE_EXTENSIONS) || has_extension(name, &["yaml", "yml"]))
        && let Some((stem, _)) = name.rsplit_once('.')
    {
        name = stem;
    }
    name.to_owned()
}
