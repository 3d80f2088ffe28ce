//! Saves a session of `shell` or `serve` and the branches that it has left as scenarios.

use std::io::ErrorKind;
use std::ops::Range;
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::runner::Session;
use crate::scenario::Overrides;
use crate::scenario::load::load;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::input_sources::{InputSources, check_extension, list_dir};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::prompt_files::PromptFiles;
use crate::cli::output::{atomic_write, private_files};
use crate::cli::read_text_file;
use crate::cli::scenario_paths::relocate;
use crate::cli::windows_support::display_path;
use crate::cli::workspace_root::{STATE_DIR, locate, name_in_workspace};

#[derive(Debug, Deserialize, Serialize)]
#[serde(rename = "Saved")]
pub(crate) struct SavedScenarioFile {
    file: String,
    /// The digest that `prova run` produces for the file.
    digest: String,
    /// False if the file must be corrected before it can run.
    valid: bool,
}

impl SavedScenarioFile {
    pub(super) fn to_json(&self) -> Value {
        json!(self)
    }

    pub(crate) fn name(&self) -> &str {
        &self.file
    }

    /// The message that reports the saved file.
    pub(crate) fn text(&self, lang: Lang) -> String {
        let key = if self.valid { ServeCommandText::Saved } else { ServeCommandText::SavedInvalid };
        key.fill(lang, &[("file", &self.file), ("digest", &self.digest)])
    }
}

/// The numbers of the branches that the user has left by rewinding, oldest first. These front ends never return to
/// a branch.
pub(super) fn left_branches(session: &Session) -> Range<usize> {
    0..session.current_number()
}

/// Checks that a session can be saved under this name.
///
/// Errors: a localized message.
pub(super) fn check_can_save(session: &Session, file: &str, lang: Lang) -> Result<(), String> {
    if let Some(error) = check_extension(file, lang) {
        return Err(error);
    }
    if let Some(file) = find_taken_name(session, file) {
        return Err(CliMessage::FileThere.fill(lang, &[("file", file)]));
    }
    scenario_text(session, session.current_number(), file, lang).map(drop)
}

/// An unused file name under `.prova`.
pub(super) fn unused_name(session: &Session) -> String {
    let mut names = (1..=u32::MAX).map(|number| locate(&format!(".prova/serve-{number}.ron")));
    names.find(|name| find_taken_name(session, name).is_none()).unwrap_or_default()
}

/// An unused name beside `file`, which another program has written: `lab-2.ron` for `lab.ron`.
pub(super) fn name_beside(session: &Session, file: &str) -> String {
    if name_in_workspace(file).starts_with(".prova/serve-") {
        return unused_name(session);
    }
    let stem = Path::new(file).with_extension("");
    let mut names = (2..=u32::MAX).map(|number| format!("{}-{number}.ron", stem.display()));
    names.find(|name| find_taken_name(session, name).is_none()).unwrap_or_default()
}

fn find_taken_name(session: &Session, file: &str) -> Option<String> {
    file_names(session, file).find(|file| atomic_write::is_path_taken(Path::new(file)))
}

/// The names under which the session and the branches that it has left are saved.
fn file_names(session: &Session, file: &str) -> impl Iterator<Item = String> {
    let branches = left_branches(session).map(move |number| branch_name(file, number + 1));
    std::iter::once(file.to_owned()).chain(branches)
}

/// The numbers of the branches, in the order of [`file_names`].
fn saved_branches(session: &Session) -> impl Iterator<Item = usize> {
    std::iter::once(session.current_number()).chain(left_branches(session))
}

/// Writes the session to `file` and each branch beside it. Requests may hold Secrets, so only
/// the owner can read the files.
///
/// Errors: a localized message.
pub(super) fn save_session(
    session: &Session,
    prompt_files: &PromptFiles,
    file: &str,
    lang: Lang,
) -> Result<Vec<SavedScenarioFile>, String> {
    check_can_save(session, file, lang)?;
    for (number, file) in saved_branches(session).zip(file_names(session, file)) {
        create_file(session, number, &file, lang)?;
        prompt_files.copy_to(&file);
    }
    Ok(describe_files(session, file_names(session, file), lang))
}

pub(super) fn create_file(
    session: &Session,
    number: usize,
    file: &str,
    lang: Lang,
) -> Result<(), String> {
    let text = scenario_text(session, number, file, lang)?;
    private_files::create(Path::new(file), text.as_bytes()).map_err(|error| {
        if error.kind() == ErrorKind::AlreadyExists {
            CliMessage::FileThere.fill(lang, &[("file", file)])
        } else {
            write_error_mapper(file)(error).text(lang)
        }
    })
}

/// Returns the digest and validity of the files of the current branch and of those that were left. This simulates
/// each run to its end, which can be slow.
pub(super) fn describe_files(
    session: &Session,
    files: impl Iterator<Item = String>,
    lang: Lang,
) -> Vec<SavedScenarioFile> {
    let describe = |(number, file): (usize, String)| {
        let mut run = session.branch(number)?.timeline().known().clone();
        run.play_until(session.end_of(number));
        let loaded = load(&[file.as_str()], &Overrides::default(), &InputSources::new(lang));
        let digest = run.sim().digest().to_string();
        Some(SavedScenarioFile { file, digest, valid: loaded.value.is_some() })
    };
    saved_branches(session).zip(files).filter_map(describe).collect()
}

/// Renders a branch as scenario source for `file`.
pub(super) fn scenario_text(
    session: &Session,
    number: usize,
    file: &str,
    lang: Lang,
) -> Result<String, String> {
    let text = session.text(number).and_then(|text| relocate(&text, session.path(), file));
    text.ok_or_else(|| ServeCommandText::Unsavable.text(lang).to_owned())
}

pub(super) fn branch_name(file: &str, number: usize) -> String {
    format!("{}-branch-{number}.ron", Path::new(file).with_extension("").display())
}

/// The file that holds the path of the last session that the user named with `--save`. It is relative to the
/// workspace, unless the session lies outside or an earlier release wrote it.
const LAST_NAMED_SESSION: &str = ".prova/last-session";

/// Lets [`newest_session`] find a session that is not in `.prova`. An error is ignored, because the
/// user can still open the session by its name.
pub(super) fn remember_named_session(file: &str) {
    let record = locate(LAST_NAMED_SESSION);
    let _ = private_files::replace(Path::new(&record), name_in_workspace(file).as_bytes());
}

/// The session of `shell` or `serve` that was written last. The `.prova` of the current folder counts too, because
/// releases before 0.13.0 saved sessions there even in a subfolder of a workspace.
pub(crate) fn newest_session() -> Option<String> {
    let folders = [locate(STATE_DIR), STATE_DIR.to_owned()];
    let names = folders.iter().flat_map(|folder| list_dir(folder).unwrap_or_default());
    let numbered = names.filter_map(|name| {
        let number: u32 = name.rsplit_once("/serve-")?.1.strip_suffix(".ron")?.parse().ok()?;
        Some((number, name))
    });
    let named = read_text_file::read(locate(LAST_NAMED_SESSION)).ok().map(|name| {
        if Path::new(&name).is_relative() {
            return (0, locate(&name));
        }
        let here = std::env::current_dir().unwrap_or_default();
        (0, Path::new(&name).strip_prefix(here).map_or_else(|_| name.clone(), display_path))
    });
    let sessions = numbered.chain(named).filter_map(|(number, name)| {
        let metadata = std::fs::metadata(&name).ok().filter(|metadata| metadata.len() > 0)?;
        Some((metadata.modified().ok(), number, name))
    });
    sessions.max().map(|(_, _, name)| name)
}
