//! Input sources: files, stdin, directories and the built-in scenarios.
//!
//! Every text that a load reads is kept, so that a recording can carry it along and be replayed
//! where the files are not.

#![expect(
    clippy::disallowed_types,
    reason = "a load reads through a shared reference; what it read is kept on the side"
)]

use std::cell::RefCell;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use crate::course::embedded_assets;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::load::{KUSTOMIZED, is_like_a_scenario, is_manifest};
use crate::scenario::normalize_windows_paths::portable;
use crate::scenario::source::{ReadError, Sources};
use crate::scenario::text_encoding::{Decoded, decode};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::output_files::Output;

use super::output::io_error_messages::reason;
use super::output::progress::Line;
use super::read_text_file;

/// What `prova` alone plays.
pub(super) const DEFAULT: &str = "node-failure";

/// The short names of the built-in scenarios.
pub(super) fn built_in_names() -> impl Iterator<Item = String> {
    embedded_assets::scenarios().into_iter().map(|(name, _)| name)
}

fn built_in(name: &str) -> Option<&'static str> {
    embedded_assets::text(name).filter(|_| name.starts_with("scenarios/"))
}

/// A text that is kept once, under however many headings: a dump can have a gigabyte.
type Text = Arc<String>;

/// Texts, and what was read of them so far.
#[derive(Debug, Default)]
pub(super) struct Shelf {
    /// Texts that stand for files: of a recording, or of stdin.
    texts: OrderedMap<String, Text>,
    /// Whether only those count.
    sealed: bool,
    /// The names of the entries that `--catalog` adds.
    pub(super) catalog: Vec<String>,
    /// Where a load shows how far it has come.
    pub(super) progress: Line,
    lang: Lang,
    read: RefCell<OrderedMap<String, Text>>,
    /// Texts without the secrets that stood in them.
    clean: RefCell<OrderedMap<String, Text>>,
    /// The encodings that had to be guessed, by the name of the text.
    guessed: RefCell<OrderedMap<String, &'static str>>,
}

/// Why a name of the command line cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Unusable(pub(super) String);

impl Shelf {
    /// The disk, stdin and the built-in texts.
    pub(super) fn new(lang: Lang) -> Self {
        Shelf { lang, ..Shelf::default() }
    }

    /// Only these texts, as a recording brings them.
    pub(super) fn sealed(texts: OrderedMap<String, String>) -> Self {
        let texts = texts.into_iter().map(|(name, text)| (name, Text::new(text))).collect();
        Shelf { texts, sealed: true, ..Shelf::default() }
    }

    /// Every text that was read, by name.
    pub(super) fn read_so_far(&self) -> OrderedMap<String, String> {
        self.read.borrow().iter().map(|(name, text)| (name.clone(), String::clone(text))).collect()
    }

    /// Frees the texts that were read from files; nothing may be loaded or recorded afterwards.
    pub(super) fn release(&self) {
        self.read.take();
        self.clean.take();
    }

    /// The names that a load understands, for the names that a person gave: folders become the
    /// manifests in them, `-` and pipes become what they hold, short names become built-in scenarios, and
    /// what kustomize makes of a folder is kept as a text.
    ///
    /// Errors: a sentence about the first name that cannot be used.
    pub(super) fn resolve(
        &mut self,
        given: &[String],
        lang: Lang,
    ) -> Result<Vec<String>, Unusable> {
        let mut names = Vec::new();
        for name in given {
            if name == "-" {
                names.push(self.piped(name, read_text_file::stdin(), lang)?);
            } else if let Some(folder) = name.strip_prefix(KUSTOMIZED) {
                self.texts.insert(name.clone(), kustomized(folder, lang)?.into());
                names.push(name.clone());
            } else if name.starts_with("http://") || name.starts_with("https://") {
                return Err(Unusable(Talk::Address.fill(lang, &[("file", name.as_str())])));
            } else if Path::new(name).is_dir() {
                names.extend(folder(name, lang)?);
            } else if is_pipe(name) && is_manifest(name).is_none() {
                names.push(self.piped(name, read_text_file::decoded(name), lang)?);
            } else if Path::new(name).exists() {
                names.push(name.clone());
            } else {
                names.push(short(name).ok_or_else(|| not_found(name, lang))?);
            }
        }
        Ok(names)
    }

    /// What an exercise on the learner's desk names and the desk lacks: it lies on the shelf from
    /// which the exercise came, as it does for `prova learn`.
    fn behind_desk(&self, name: &str) -> Option<String> {
        let on_desk = |read: &String| {
            read.strip_prefix(embedded_assets::DESK).is_some_and(|rest| rest.starts_with('/'))
        };
        let from_desk = self.read.borrow().keys().any(on_desk);
        built_in(&format!("scenarios/{name}")).filter(|_| from_desk).map(str::to_owned)
    }

    /// Keeps what came through a pipe under a name that says what it is; returns the name.
    fn piped(
        &mut self,
        given: &str,
        read: std::io::Result<Decoded>,
        lang: Lang,
    ) -> Result<String, Unusable> {
        let read = read.map_err(|why| {
            let args = [("file", given.to_owned()), ("reason", reason(&why, lang))];
            Unusable(Talk::FileUnreadable.fill(lang, &args))
        })?;
        let ending = if is_like_a_scenario(&read.text) { "ron" } else { "yaml" };
        let name = match self.texts.keys().filter(|name| name.starts_with("stdin.")).count() {
            0 => format!("stdin.{ending}"),
            before => format!("stdin.{}.{ending}", before + 1),
        };
        let text = self.text_of(&name, read);
        self.texts.insert(name.clone(), text.into());
        Ok(name)
    }

    fn text_of(&self, name: &str, read: Decoded) -> String {
        self.guessed.borrow_mut().extend(read.guessed.map(|guess| (name.to_owned(), guess)));
        read.text
    }

    fn file(&self, name: &str) -> Result<String, ReadError> {
        // A pipe gives its text once.
        if let Some(text) = self.read.borrow().get(name).filter(|_| is_pipe(name)) {
            return Ok(String::clone(text));
        }
        match read_text_file::decoded(name) {
            Ok(read) => Ok(self.text_of(name, read)),
            Err(why) if why.kind() == std::io::ErrorKind::NotFound => {
                built_in(name).map(str::to_owned).ok_or(ReadError::NotFound)
            }
            Err(why) => Err(ReadError::Other(reason(&why, self.lang))),
        }
    }
}

impl Sources for Shelf {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let clean = self.clean.borrow().get(name).cloned();
        let text = match clean.as_ref().or_else(|| self.texts.get(name)) {
            Some(text) => text.clone(),
            None if self.sealed => return Err(ReadError::NotFound),
            None => Text::new(match self.file(name) {
                Err(ReadError::NotFound) => self.behind_desk(name).ok_or(ReadError::NotFound)?,
                found => found?,
            }),
        };
        self.read.borrow_mut().insert(name.to_owned(), text.clone());
        Ok(String::clone(&text))
    }

    fn catalog_files(&self) -> Vec<String> {
        self.catalog.clone()
    }

    fn guessed_encoding(&self, name: &str) -> Option<&'static str> {
        self.guessed.borrow().get(name).copied()
    }

    fn keep_instead(&self, name: &str, text: &str) {
        let text = Text::new(text.to_owned());
        for texts in [&self.read, &self.clean] {
            texts.borrow_mut().insert(name.to_owned(), text.clone());
        }
    }

    fn progress(&self, done: u64, total: u64) {
        self.progress.show(done, total);
    }
}

/// Whether a name stands for a pipe, a device or an open file of this process, as `<(…)` and
/// `/dev/stdin` do: a later run will not find the same text there.
fn is_pipe(name: &str) -> bool {
    let is_descriptor = name == "/dev/stdin" || name.starts_with("/dev/fd/");
    std::fs::metadata(name).is_ok_and(|it| !it.is_dir() && (is_descriptor || !it.is_file()))
}

/// What kustomize makes of a folder, by the programs that can do it.
///
/// Errors: a sentence with their complaint, or with what to do when none is installed.
fn kustomized(folder: &str, lang: Lang) -> Result<String, Unusable> {
    for (program, verb) in [("kubectl", "kustomize"), ("kustomize", "build")] {
        let output = match Command::new(program).arg(verb).arg("--").arg(folder).output() {
            Ok(output) => output,
            Err(why) if why.kind() == std::io::ErrorKind::NotFound => continue,
            Err(why) => {
                let args = [("program", format!("{program} {verb}")), ("why", reason(&why, lang))];
                return Err(Unusable(Talk::KustomizeFailed.fill(lang, &args)));
            }
        };
        let text = Some(decode(output.stdout).text).filter(|_| output.status.success());
        return text.ok_or_else(|| {
            let why = String::from_utf8_lossy(&output.stderr).trim().to_owned();
            let args = [("program", format!("{program} {verb}")), ("why", why)];
            Unusable(Talk::KustomizeFailed.fill(lang, &args))
        });
    }
    Err(Unusable(Talk::NoKustomize.fill(lang, &[("folder", folder)])))
}

/// The path of a built-in scenario, for its path or its short name.
pub(super) fn short(name: &str) -> Option<String> {
    let path = format!("scenarios/{}.ron", name.trim_end_matches(".ron"));
    [name.to_owned(), path].into_iter().find(|path| built_in(path).is_some())
}

/// The fewest files that count as a shell's `*.yaml`, and so as their folder: fewer may have been typed.
const PATTERN_MIN: usize = 3;

/// The folders of which all manifests were named: by the folder's name, or file by file in the order in
/// which a shell writes them for `*.yaml`. Nobody would apply those one by one.
pub(super) fn whole_folders(given: &[String]) -> Vec<String> {
    let mut whole: Vec<String> =
        given.iter().filter(|name| Path::new(name).is_dir()).cloned().collect();
    let folder = |name: &String| Path::new(name).parent()?.to_str().map(str::to_owned);
    let neighbours = given.chunk_by(|one, other| folder(one) == folder(other));
    for files in neighbours.filter(|files| files.len() >= PATTERN_MIN) {
        let Some(folder) = files.first().and_then(folder) else { continue };
        let place = if folder.is_empty() { "." } else { &folder };
        let mut there = inside(place).unwrap_or_default();
        there.retain(|path| is_manifest(path) == Some(true) && !Path::new(path).is_dir());
        if in_order_of_a_shell(files, &there) {
            whole.push(folder);
        }
    }
    whole
}

/// Whether `named` has all files of `there`, sorted as shells do it: by bytes, or by letters and digits
/// alone, as in most languages.
fn in_order_of_a_shell(named: &[String], there: &[String]) -> bool {
    let own = |name: &String| Path::new(name).file_name().map(ToOwned::to_owned);
    let letters = |name: &String| -> String {
        name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
    };
    let all = |names: &[String]| names.iter().map(own).collect::<OrderedSet<_>>();
    named.len() == there.len()
        && all(named) == all(there)
        && (named.is_sorted() || named.is_sorted_by_key(letters))
}

fn folder(name: &str, lang: Lang) -> Result<Vec<String>, Unusable> {
    let mut entries = inside(name).map_err(|why| {
        let args = [("file", name.to_owned()), ("reason", reason(&why, lang))];
        Unusable(Talk::FileUnreadable.fill(lang, &args))
    })?;
    let folders: Vec<String> = entries.extract_if(.., |path| Path::new(path).is_dir()).collect();
    entries.retain(|path| is_manifest(path) == Some(true));
    if !entries.is_empty() {
        return Ok(entries);
    }
    let mut text = Talk::EmptyFolder.fill(lang, &[("file", name)]);
    let holds = |folder: &&String| {
        inside(folder).is_ok_and(|all| all.iter().any(|path| is_manifest(path) == Some(true)))
    };
    let near: Vec<&str> = folders.iter().filter(holds).map(String::as_str).collect();
    if !near.is_empty() {
        let hint = Talk::DidYouMean.fill(lang, &[("names", near.join(", "))]);
        text = format!("{text}\n  {hint}");
    }
    Err(Unusable(text))
}

/// The paths of what lies in a folder, sorted.
///
/// Errors: the system's reason.
pub(super) fn inside(folder: &str) -> std::io::Result<Vec<String>> {
    let entries = std::fs::read_dir(folder)?;
    let mut paths: Vec<String> =
        entries.filter_map(|entry| Some(portable(entry.ok()?.path().to_str()?))).collect();
    paths.sort_unstable();
    Ok(paths)
}

/// A sentence about a name that does not exist, with names that look like it.
pub(super) fn not_found(name: &str, lang: Lang) -> Unusable {
    let mut text = Talk::FileNotFound.fill(lang, &[("file", name)]);
    let near = neighbours(name);
    if !near.is_empty() {
        let hint = Talk::DidYouMean.fill(lang, &[("names", near.join(", "))]);
        text = format!("{text}\n  {hint}");
    }
    Unusable(text)
}

/// Names beside a name that does not exist, and built-in ones, that look like it.
fn neighbours(name: &str) -> Vec<String> {
    let (folder, file) = name.rsplit_once('/').unwrap_or(("", name));
    let listed = std::fs::read_dir(if folder.is_empty() { "." } else { folder });
    let found =
        listed.into_iter().flatten().filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let mut known: Vec<String> = found.filter(|name| is_manifest(name).is_some()).collect();
    known.sort_unstable();
    let near = nearest(file, known.iter().map(String::as_str));
    let path = |near: String| if folder.is_empty() { near } else { format!("{folder}/{near}") };
    let stem = file.trim_end_matches(".ron");
    let built_in: Vec<String> = built_in_names().collect();
    let built_in = nearest(stem, built_in.iter().map(String::as_str));
    near.into_iter().map(path).chain(built_in).collect()
}

/// Why a scenario cannot have this name: Prova would not read the file as a scenario.
pub(in crate::cli) fn wrong_ending(file: &str, lang: Lang) -> Option<String> {
    let better = match is_manifest(file) {
        Some(false) => return None,
        Some(true) => Path::new(file).with_extension("ron").display().to_string(),
        None => format!("{file}.ron"),
    };
    Some(Output::NotRon.fill(lang, &[("file", file), ("better", better.as_str())]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_names_find_built_in_scenarios_and_slips_find_their_neighbours() {
        assert_eq!(short("node-failure").as_deref(), Some("scenarios/node-failure.ron"));
        assert_eq!(short("first-pod.ron").as_deref(), Some("scenarios/first-pod.ron"));
        assert_eq!(short("nonsense"), None);
        assert!(neighbours("node-failur").contains(&"node-failure".to_owned()));
        assert!(built_in_names().any(|name| name == DEFAULT));
    }

    #[test]
    fn all_files_of_a_folder_are_the_folder() {
        let names = |all: &[&str]| all.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let there = names(&["a/B.yaml", "a/a-b.yaml", "a/a.yaml"]);
        assert!(in_order_of_a_shell(&names(&["B.yaml", "a-b.yaml", "a.yaml"]), &there));
        assert!(in_order_of_a_shell(&names(&["a/a-b.yaml", "a/a.yaml", "a/B.yaml"]), &there));
        assert!(!in_order_of_a_shell(&names(&["a/a.yaml", "a/B.yaml", "a/a-b.yaml"]), &there));
        assert!(!in_order_of_a_shell(&names(&["a/B.yaml", "a/a-b.yaml"]), &there));
        assert_eq!(whole_folders(&names(&["output", "Cargo.toml"])), ["output"]);
    }

    #[test]
    fn stdin_is_known_by_its_first_letter() {
        assert!(is_like_a_scenario("// a\n\n(title: \"x\")"));
        assert!(!is_like_a_scenario("apiVersion: v1\n"));
    }

    #[test]
    fn a_sealed_shelf_knows_its_own_texts_only_and_remembers_what_was_read() {
        let shelf = Shelf::sealed(OrderedMap::from([("a".to_owned(), "1".to_owned())]));
        assert_eq!(shelf.read("a").as_deref(), Ok("1"));
        assert_eq!(shelf.read("scenarios/node-failure.ron"), Err(ReadError::NotFound));
        assert_eq!(shelf.read_so_far().len(), 1);
    }
}
