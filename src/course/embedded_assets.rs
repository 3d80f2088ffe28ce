//! The assets embedded in the program: chapters, quizzes, exercises and scenarios.
//!
//! A teacher's own course stands before them, under the same paths.

use std::sync::OnceLock;

use include_dir::{Dir, File};
use prova_book::{CHAPTERS, QUIZZES};
use prova_scenarios::SCENARIOS;

use crate::kernel::OrderedMap;
use crate::scenario::source::{ReadError, Sources};

/// Where the learner's copies lie, seen from the folder in which `prova learn` runs.
pub const DESK: &str = "alistirmalar";

/// The folders of a course.
pub const PLACES: [&str; 3] = ["scenarios/", "book/src/", "book/quizzes/"];

/// The texts of a course of one's own, by their paths. Like the others they never change once a run
/// could have read them.
static OWN: OnceLock<OrderedMap<String, String>> = OnceLock::new();

/// Puts a course of one's own on the shelf; only the first one counts.
pub fn add_own(texts: OrderedMap<String, String>) {
    OWN.get_or_init(|| texts);
}

/// Whether a text is of a course of one's own.
#[must_use]
pub fn is_own(path: &str) -> bool {
    OWN.get().is_some_and(|own| own.contains_key(path))
}

fn own_paths() -> impl Iterator<Item = &'static str> {
    OWN.get().into_iter().flat_map(|own| own.iter().map(|(path, _)| path.as_str()))
}

/// The text of a file by its path in the repository: `scenarios/…`, `book/src/…`, `book/quizzes/…`.
#[must_use]
pub fn text(path: &str) -> Option<&'static str> {
    if let Some(own) = OWN.get().and_then(|own| own.get(path)) {
        return Some(own);
    }
    if is_replaced(path) {
        return None;
    }
    let mut places = PLACES.iter().zip([&SCENARIOS, &CHAPTERS, &QUIZZES]);
    let (dir, rest) = places.find_map(|(lead, dir)| Some((dir, path.strip_prefix(lead)?)))?;
    file_in(dir, rest)?.contents_utf8()
}

/// Whether a path lies in an exercise of which a course of one's own has a whole version.
fn is_replaced(path: &str) -> bool {
    let id = path.strip_prefix("scenarios/exercises/").and_then(|rest| rest.split('/').next());
    let has = |file: &str| id.is_some_and(|id| is_own(&path_of(id, file)));
    has("exercise.ron") && has("text.md") && (has("start.ron") || has("stage.ron"))
}

/// Whether an exercise is of Prova's own course: built in, or read from a checkout of Prova.
pub(super) fn is_built_in(id: &str) -> bool {
    !is_own(&path_of(id, "exercise.ron")) || is_own("scenarios/lib.rs")
}

/// As `Dir::get_file`, which takes the path of every file apart that there is.
fn file_in(dir: &'static Dir<'static>, path: &str) -> Option<&'static File<'static>> {
    let leads_there = |folder: &&Dir<'_>| {
        let rest = folder.path().to_str().and_then(|own| path.strip_prefix(own));
        rest.is_some_and(|rest| rest.starts_with('/'))
    };
    match dir.dirs().find(leads_there) {
        Some(folder) => file_in(folder, path),
        None => dir.files().find(|file| file.path().as_os_str() == path),
    }
}

/// The paths of all chapters, in their order.
#[must_use]
pub fn chapters() -> Vec<String> {
    listed(&CHAPTERS, "book/src/", ".md", |name| name.starts_with(|c: char| c.is_ascii_digit()))
}

/// The paths of all quizzes, in their order.
#[must_use]
pub fn quizzes() -> Vec<String> {
    listed(&QUIZZES, "book/quizzes/", ".ron", |_| true)
}

/// The scenarios to play, by short name and title, in the order of their names.
#[must_use]
pub fn scenarios() -> Vec<(String, String)> {
    let paths = listed(&SCENARIOS, "scenarios/", ".ron", |_| true);
    let named = paths.iter().filter_map(|path| {
        let name = path.strip_prefix("scenarios/")?.strip_suffix(".ron")?;
        Some((name.to_owned(), title_of(text(path)?)))
    });
    named.collect()
}

/// The title that a scenario's text gives itself.
fn title_of(text: &str) -> String {
    let line = text.lines().find_map(|line| line.trim().strip_prefix("title: \""));
    line.and_then(|rest| rest.rsplit_once('"'))
        .map(|(title, _)| title.to_owned())
        .unwrap_or_default()
}

fn listed(dir: &Dir<'_>, lead: &str, ending: &str, wanted: fn(&str) -> bool) -> Vec<String> {
    let names = dir.files().filter_map(|file| file.path().to_str());
    let fits = |name: &&str| name.ends_with(ending) && !name.contains('/') && wanted(name);
    let path = |name: &str| format!("{lead}{name}");
    let mut paths: Vec<String> = names.filter(fits).map(path).collect();
    paths.extend(own_paths().filter_map(|own| own.strip_prefix(lead)).filter(fits).map(path));
    paths.sort_unstable();
    paths.dedup();
    paths
}

/// The ids of all exercises, in their order.
#[must_use]
pub fn exercise_ids() -> Vec<&'static str> {
    let folders = SCENARIOS.get_dir("exercises").map(|dir| dir.dirs().collect::<Vec<_>>());
    let paths = folders.unwrap_or_default();
    let named = paths.iter().filter(|dir| dir.get_file(dir.path().join("exercise.ron")).is_some());
    let mut ids: Vec<&str> = named.filter_map(|dir| dir.path().file_name()?.to_str()).collect();
    let own = own_paths().filter_map(|path| path.strip_prefix("scenarios/exercises/"));
    ids.extend(own.filter_map(|path| path.strip_suffix("/exercise.ron")));
    ids.sort_unstable();
    ids.dedup();
    ids
}

/// The path of a file of an exercise.
#[must_use]
pub fn path_of(id: &str, file: &str) -> String {
    format!("scenarios/exercises/{id}/{file}")
}

/// The texts that travel with the program, as sources.
#[derive(Clone, Copy, Debug, Default)]
pub struct Shelf;

impl Sources for Shelf {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        text(name).map(str::to_owned).ok_or(ReadError::NotFound)
    }
}

/// The learner's desk: the learner's own text, whatever else lies there, and behind it the shelf.
#[derive(Clone, Copy)]
pub struct Desk<'d> {
    /// What lies beside the learner's file.
    pub disk: &'d dyn Sources,
}

impl std::fmt::Debug for Desk<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Desk")
    }
}

impl Sources for Desk<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        match self.disk.read(name) {
            Err(ReadError::NotFound) => {
                let lead = format!("{DESK}/");
                // A copy lies two folders below its root, as the exercise on the shelf does below
                // `scenarios`: `../../manifests/x.yaml` means the same file from both.
                let behind = match name.strip_prefix(&lead) {
                    Some(rest) => format!("scenarios/exercises/{rest}"),
                    None => format!("scenarios/{name}"),
                };
                text(&behind).map(str::to_owned).ok_or(ReadError::NotFound)
            }
            found => found,
        }
    }
}
