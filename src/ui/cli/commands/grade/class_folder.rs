//! Finds the folder that holds the students' folders and archives. Compressing or unpacking a class's folder
//! often adds a level above them.
//!
//! The search descends through such extra levels until it finds Moodle's folders, or a folder that holds several
//! students. If that folder has other folders or archives beside it, such as a late upload, it counts as one student
//! instead, and a remark names the largest such folder.
//!
//! A class of one student is ambiguous. With only `ada/try1` and `ada/try2`, each attempt gets a row. With only
//! `ada/alistirmalar` and `ada/final.zip`, Ada gets one row, but with a third copy of an exercise each of her
//! folders and archives gets one. A remark gives the command for the other reading.

use std::path::Path;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::kernel::{OrderedMap, OrderedSet};

use super::exercise_folders::{ExerciseFolders, short_id};
use super::student_names::moodle_folder;
use super::students::{is_answer, is_file, is_plain_folder, student_name};
use super::submissions::{
    Content, MAX_DEPTH, Submissions, file_name, is_zip_file, leading, parent,
};
use crate::cli::commands::exam::class_list::folded_words;
use crate::cli::exercises::answer_sources::is_hidden;

/// A folder with this many hand-ins of one exercise is taken for a class, whatever their names. Two may well be
/// one student's work and its copy.
const HAND_INS_OF_A_CLASS: usize = 3;

#[derive(Clone, Copy, Default)]
pub(super) struct ClassFolder<'s> {
    /// The path of the folder, which is empty for the input itself. Any other is reported to the teacher, because
    /// it could also be the folder of a single student with several attempts.
    pub(super) path: &'s str,
    /// A folder that was taken as one student's, although it could be a class.
    pub(super) ambiguous_student: Option<&'s str>,
}

impl<'s> ClassFolder<'s> {
    /// Descends for as long as a folder has only one subfolder or archive, or one subfolder and its zip file.
    pub(super) fn find(submissions: &'s Submissions, folders: &ExerciseFolders<'s>) -> Self {
        let mut found = ClassFolder::default();
        let mut current = "";
        for depth in 1..=MAX_DEPTH {
            let level = Level::read(submissions, folders, current, depth);
            if level.is_from_moodle() {
                let path = if level.is_named_after_zip() { current } else { "" };
                return ClassFolder { path, ambiguous_student: None };
            }
            if !current.is_empty() && level.is_class() {
                found.path = current;
            } else if !current.is_empty() && level.may_be_class() {
                found.ambiguous_student = Some(current);
            }
            let Some(only) = level.only_child() else {
                // Descending would split a student with several attempts whose classmates handed in nothing.
                found.ambiguous_student = found.ambiguous_student.or(level.inner_class(depth));
                break;
            };
            current = only;
        }
        found
    }
}

/// The opened zip file `X.zip` beside the folder `X`.
pub(super) fn zip_beside<'s>(submissions: &'s Submissions, folder: &str) -> Option<&'s str> {
    let zip = format!("{folder}.zip");
    let inner = submissions.below(&zip).iter().find(|entry| entry.path != zip)?;
    inner.path.get(..zip.len())
}

/// The folders and archives directly in one folder.
struct Level<'s, 'f> {
    submissions: &'s Submissions,
    folders: &'f ExerciseFolders<'s>,
    path: &'s str,
    children: OrderedSet<&'s str>,
    /// The children that have a file which may be an answer.
    with_answers: OrderedSet<&'s str>,
    /// The children that hold an exercise's folder, or could not be opened.
    hand_ins: OrderedSet<&'s str>,
    /// The children that hold an `alistirmalar` of their own, with an exercise in it.
    with_workspace: OrderedSet<&'s str>,
    /// The children that hold each exercise.
    by_exercise: OrderedMap<&'s str, OrderedSet<&'s str>>,
    has_moodle_name: bool,
}

impl<'s, 'f> Level<'s, 'f> {
    /// `depth` is the number of components in the path of a child.
    fn read(
        submissions: &'s Submissions,
        folders: &'f ExerciseFolders<'s>,
        path: &'s str,
        depth: usize,
    ) -> Self {
        let mut level = Level {
            submissions,
            folders,
            path,
            children: OrderedSet::new(),
            with_answers: OrderedSet::new(),
            hand_ins: OrderedSet::new(),
            with_workspace: OrderedSet::new(),
            by_exercise: OrderedMap::new(),
            has_moodle_name: false,
        };
        let entries =
            if path.is_empty() { submissions.entries.as_slice() } else { submissions.below(path) };
        for entry in entries {
            let file = entry.path.as_str();
            let child = leading(file, depth);
            if is_hidden(file) || parent(child) != path {
                continue;
            }
            level.has_moodle_name |= moodle_folder(child).is_some();
            if child != file || !is_file(entry) {
                level.children.insert(child);
            }
            if matches!(entry.content, Content::Unopened(_)) {
                level.hand_ins.insert(child);
            }
            if child == file {
                continue;
            }
            let exercise = folders.get(&parent(file));
            if let Some(id) = exercise {
                level.hand_ins.insert(child);
                level.by_exercise.entry(*id).or_default().insert(child);
                let workspace = parent(parent(file));
                if workspace.len() > child.len() && is_workspace_name(file_name(workspace)) {
                    level.with_workspace.insert(child);
                }
            }
            if exercise.is_some() || is_answer(file) || entry.problem().is_some() {
                level.with_answers.insert(child);
            }
        }
        level
    }

    /// The single child, where a folder and the zip file of the same name count as the folder.
    fn only_child(&self) -> Option<&'s str> {
        let children: Vec<&'s str> = self.children.iter().copied().collect();
        match children[..] {
            [only] => Some(only),
            [folder, zip] | [zip, folder] if zip_beside(self.submissions, folder) == Some(zip) => {
                Some(folder)
            }
            _ => None,
        }
    }

    /// The largest child that could itself be a class, or the folder inside it that holds that class. `depth` is
    /// as in [`Level::read`].
    fn inner_class(&self, depth: usize) -> Option<&'s str> {
        // In a larger class, two hand-ins in one folder are a student's two attempts.
        let min_hand_ins = self.hand_ins.len().min(HAND_INS_OF_A_CLASS);
        let mut candidates = Vec::new();
        for child in self.hand_ins.iter().copied() {
            let mut inner = Level::read(self.submissions, self.folders, child, depth + 1);
            for inner_depth in depth + 2..=MAX_DEPTH {
                let Some(only) = inner.only_child() else { break };
                inner = Level::read(self.submissions, self.folders, only, inner_depth);
            }
            let count = inner.hand_ins.len();
            if count >= min_hand_ins
                && !inner.has_moodle_name
                && inner.may_be_class()
                && inner.is_class()
            {
                candidates.push((count, inner.path));
            }
        }
        candidates.into_iter().max().map(|(_, path)| path)
    }

    /// Whether Moodle has named every hand-in, so that their names tell the students apart.
    fn is_from_moodle(&self) -> bool {
        self.has_moodle_name && self.hand_ins.iter().all(|child| moodle_folder(child).is_some())
    }

    fn is_class(&self) -> bool {
        // Only a student links `alistirmalar` to another folder.
        let is_link = |child: &str| Path::new(&self.submissions.name).join(child).is_symlink();
        if self.children.iter().any(|child| self.is_workspace(child) && is_link(child)) {
            return false;
        }
        if self.is_workspace_with_copies() {
            return false;
        }
        if self.most_hand_ins_of_an_exercise() >= HAND_INS_OF_A_CLASS {
            return true;
        }
        // A teacher may call the folder of the class `Alıştırmalar`, but only Prova's spelling is a student's.
        if file_name(self.path) != WORKSPACE_DIR
            && self.count_named_students(&self.with_workspace) >= 2
        {
            return true;
        }
        let ancestors = Vec::from_iter(
            (1..=self.path.split('/').count()).map(|depth| leading(self.path, depth)),
        );
        if ancestors
            .iter()
            .any(|path| is_workspace_name(file_name(path)) || self.is_exercise_by_name(path))
        {
            return false;
        }
        if !ancestors.iter().chain(&self.children).any(|path| self.is_named_after_work(path)) {
            // A folder on the disk may hold a single student, so two of its children must contain work. A zip
            // file often has an extra level, so two children or a folder with the zip's name are enough.
            return self.count_students(&self.with_answers) >= 2
                || is_zip_file(&self.submissions.name) && self.count_students(&self.children) >= 2
                || self.is_named_after_zip();
        }

        // An upload such as `alistirmalar.zip` does not say whose it is, so the other children decide.
        if self.count_named_students(&self.hand_ins) >= 2 {
            return true;
        }
        let has_workspace = self.children.iter().any(|child| self.is_workspace(child));
        !has_workspace
            && self.may_be_class()
            && (self.count_named_students(&self.hand_ins) == 1 || self.is_named_after_zip())
    }

    /// Whether this is a workspace that holds only exercises and their copies, such as `ID` and `ID - Copy`.
    fn is_workspace_with_copies(&self) -> bool {
        is_workspace_name(file_name(self.path))
            && self.hand_ins.iter().all(|child| self.is_exercise_by_name(child))
            && self
                .hand_ins
                .iter()
                .any(|child| self.is_workspace(child) && self.folders.contains_key(child))
    }

    /// Whether two children could be different students. Folders of different exercises are one student's.
    fn may_be_class(&self) -> bool {
        let mut others = self.hand_ins.clone();
        others.retain(|child| !self.is_exercise_by_name(child));
        self.most_hand_ins_of_an_exercise() >= 2 || self.count_students(&others) >= 2
    }

    fn is_named_after_zip(&self) -> bool {
        is_zip_file(&self.submissions.name) && self.path == student_name(self.submissions, "")
    }

    /// The number of rows that these children would get in the table.
    fn count_students(&self, children: &OrderedSet<&str>) -> usize {
        OrderedSet::from_iter(children.iter().map(|child| student_name(self.submissions, child)))
            .len()
    }

    /// The number of students among these children who have names of their own.
    fn count_named_students(&self, children: &OrderedSet<&'s str>) -> usize {
        let mut named = children.clone();
        named.retain(|child| !self.is_named_after_work(child));
        self.count_students(&named)
    }

    fn most_hand_ins_of_an_exercise(&self) -> usize {
        self.by_exercise.values().map(|children| self.count_students(children)).max().unwrap_or(0)
    }

    /// Whether a name begins like `alistirmalar`, or like the exercise whose folder it is.
    fn is_named_after_work(&self, child: &str) -> bool {
        folded_words(file_name(child)).concat().starts_with(WORKSPACE_DIR)
            || self.is_exercise_by_name(child)
    }

    fn is_exercise_by_name(&self, child: &str) -> bool {
        let name = file_name(child).to_lowercase();
        self.folders.get(child).is_some_and(|id| name.starts_with(short_id(id)))
    }

    /// Whether a child is a folder as Prova creates it, which suggests that its parent is a student's own.
    fn is_workspace(&self, child: &str) -> bool {
        let name = file_name(child);
        is_plain_folder(self.submissions, child)
            && (is_workspace_name(name) || self.folders.get(child) == Some(&name))
    }
}

fn is_workspace_name(name: &str) -> bool {
    folded_words(name) == [WORKSPACE_DIR]
}
