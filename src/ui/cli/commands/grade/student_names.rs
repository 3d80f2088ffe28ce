//! Finds the students whose name, ID, address or username is in the path of a submitted file.

use std::path::Path;

use crate::course::exam::ExamCode;
use crate::kernel::{OrderedMap, OrderedSet};

use crate::cli::commands::exam::class_list::{ListedStudent, folded_words};

/// The minimum number of digits in a student ID. A shorter number in a path is more likely a counter.
const MIN_ID_DIGITS: usize = 4;
/// Moodle names folders `NAME_NUMBER_assignsubmission_file`, where the number is not the student's ID.
const MOODLE_WORD: &str = "assignsubmission";
/// The number of groups in the text of an exam code.
const CODE_GROUPS: usize = 6;

/// A cell of the class list: the student's index, and the cell's words.
type Cell = (usize, Vec<String>);

#[derive(Default)]
pub(super) struct StudentNames {
    /// Indexes the cells of the class list by their least common word, so that lookups stay fast in large
    /// classes.
    cells: OrderedMap<String, Vec<Cell>>,
    /// Maps the [`stable_letters`] of each name to the indexes of the students with that name.
    by_stable_letters: OrderedMap<String, OrderedSet<usize>>,
}

/// The students who are named in one component of a path.
struct NameMatch {
    students: Vec<usize>,
    /// Whether every word of the component either identifies the student or is a number.
    is_exact: bool,
}

/// The number of leading folders that all the paths have in common.
pub(super) fn shared_depth<'p>(paths: impl Iterator<Item = &'p Path>) -> usize {
    let mut folders = paths.filter_map(Path::parent);
    let Some(first) = folders.next() else { return 0 };
    let depths = folders.map(|folder| first.iter().zip(folder).take_while(|(a, b)| a == b).count());
    depths.fold(first.iter().count(), usize::min)
}

/// The start of a path, up to the folder or file that Moodle has named after a student.
pub(super) fn moodle_folder(path: &str) -> Option<&str> {
    let word = path.find(MOODLE_WORD)?;
    Some(path[word..].find('/').map_or(path, |length| &path[..word + length]))
}

/// The exam code in a file's name.
pub(super) fn code_in_name(path: &Path) -> Option<ExamCode> {
    find_code(&folded_words(&path.file_name()?.to_string_lossy())).map(|(_, code)| code)
}

fn find_code(words: &[String]) -> Option<(usize, ExamCode)> {
    let mut groups = words.windows(CODE_GROUPS).enumerate();
    groups.find_map(|(index, groups)| Some((index, ExamCode::parse(&groups.concat()).ok()?)))
}

/// The letters that are the same in every code page. A Turkish letter may be kept, lose its diacritic or
/// become `?`, so it is omitted along with its base letter.
fn stable_letters(words: &[String]) -> String {
    words.concat().replace(|ch: char| !ch.is_ascii_lowercase() || "cgiosu".contains(ch), "")
}

impl StudentNames {
    pub(super) fn new<'s>(students: impl Iterator<Item = &'s ListedStudent>) -> StudentNames {
        let (mut names, mut cells) = (StudentNames::default(), Vec::<Cell>::new());
        for (index, student) in students.enumerate() {
            let is_counter =
                |cell: &&str| cell.len() < MIN_ID_DIGITS && cell.parse::<u32>().is_ok();
            let identifiers = student.cells().into_iter().filter(|cell| !is_counter(cell));
            cells.extend(identifiers.map(|cell| (index, folded_words(cell))));
            // A folder may have the last name first.
            let mut words = folded_words(student.cells()[0]);
            for _ in 0..words.len() {
                words.rotate_right(1);
                names.by_stable_letters.entry(stable_letters(&words)).or_default().insert(index);
            }
        }
        let mut counts = OrderedMap::<&str, usize>::new();
        for word in cells.iter().flat_map(|(_, words)| words) {
            *counts.entry(word).or_default() += 1;
        }
        for cell in &cells {
            if let Some(rarest) = cell.1.iter().min_by_key(|word| counts.get(word.as_str())) {
                names.cells.entry(rarest.clone()).or_default().push(cell.clone());
            }
        }
        names
    }

    /// Returns the indexes of the students named in the outermost path component that names a student. There
    /// are several if students share a name.
    ///
    /// Folders above the Moodle folder are ignored as the teacher's own. Without a Moodle folder, the
    /// `shared` leading folders are ignored, unless one is exactly a student's name and nothing below it
    /// matches.
    pub(super) fn find(&self, path: &Path, shared: usize) -> Vec<usize> {
        let components: Vec<_> = path.iter().map(|component| component.to_string_lossy()).collect();
        let moodle = components.iter().position(|component| component.contains(MOODLE_WORD));
        let (outer, inner) = components.split_at(moodle.unwrap_or(shared).min(components.len()));
        let found = inner.iter().find_map(|component| self.find_in(component)).or_else(|| {
            let outer = outer.iter().rev().filter(|_| moodle.is_none());
            outer.filter_map(|component| self.find_in(component)).find(|found| found.is_exact)
        });
        found.map(|found| found.students).unwrap_or_default()
    }

    fn find_in(&self, component: &str) -> Option<NameMatch> {
        let mut words = folded_words(component);
        if let Some(index) = words.iter().position(|word| word == MOODLE_WORD) {
            words.truncate(index.saturating_sub(1));
        }
        // Remove the exam code, because one of its groups may happen to spell a name.
        if let Some((index, _)) = find_code(&words) {
            words.drain(index..index + CODE_GROUPS);
        }
        // Count each matching word only once, even if it occurs in both the name and the username.
        let mut matched = OrderedMap::<usize, OrderedSet<&String>>::new();
        for (student, cell) in words.iter().filter_map(|word| self.cells.get(word)).flatten() {
            if cell.iter().all(|word| words.contains(word)) {
                matched.entry(*student).or_default().extend(cell);
            }
        }
        let score =
            |found: &OrderedSet<&String>| found.iter().map(|word| word.len()).sum::<usize>();
        let best = matched.values().map(score).max();
        matched.retain(|_, found| Some(score(found)) == best);
        let is_exact = matched.values().any(|found| {
            words.iter().all(|word| found.contains(&word) || word.parse::<u64>().is_ok())
        });
        // Avoid matching a garbled name such as `Ali Can Y?lmaz` to Ali Can if Ali Can Yılmaz is also in the
        // class.
        let may_be_garbled = !is_exact
            && words.len() > 1
            && (!component.is_ascii() || component.contains(['?', '_']));
        let letters =
            Some(stable_letters(&words)).filter(|letters| may_be_garbled && !letters.is_empty());
        let students: Vec<usize> =
            match letters.and_then(|letters| self.by_stable_letters.get(&letters)) {
                Some(students) => students.iter().copied().collect(),
                None => matched.into_keys().collect(),
            };
        (!students.is_empty()).then_some(NameMatch { students, is_exact })
    }
}
