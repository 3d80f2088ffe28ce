//! Finds the folder that holds the students' folders and archives. Compressing or unpacking a class's folder
//! often adds a level above them.

use std::path::Path;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::kernel::{OrderedMap, OrderedSet};

use super::exercise_folders::{ExerciseFolders, short_id};
use super::student_names::moodle_folder;
use super::students::{is_answer, is_file, is_plain_folder, student_name};
use super::submissions::{
    Content, MAX_DEPTH, Submissions, file_name, is_hidden, is_zip_file, leading, parent,
};
use crate::cli::commands::exam::class_list::folded_words;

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
    /// Descends for as long as a folder has only one subfolder or archive.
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
            let [only] = Vec::from_iter(level.children)[..] else { break };
            current = only;
        }
        found
    }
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
    /// The children that hold each exercise.
    by_exercise: OrderedMap<&'static str, OrderedSet<&'s str>>,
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
            by_exercise: OrderedMap::new(),
            has_moodle_name: false,
        };
        for entry in &submissions.entries {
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
            }
            if exercise.is_some() || is_answer(file) || entry.problem().is_some() {
                level.with_answers.insert(child);
            }
        }
        level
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
        if self.most_hand_ins_of_an_exercise() >= HAND_INS_OF_A_CLASS {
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
        if self.count_named_students() >= 2 {
            return true;
        }
        let has_workspace = self.children.iter().any(|child| self.is_workspace(child));
        !has_workspace
            && self.may_be_class()
            && (self.count_named_students() == 1 || self.is_named_after_zip())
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

    /// The number of students whose hand-ins have names of their own.
    fn count_named_students(&self) -> usize {
        let mut named = self.hand_ins.clone();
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
