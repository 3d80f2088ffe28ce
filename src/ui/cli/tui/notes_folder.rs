//! Reads a folder of the user's own notes, such as an Obsidian vault.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};

use crate::course::plain_notes::{NotesFile, PlainNotes, to_single_line};
use crate::kernel::{OrderedSet, StableSort as _};
use crate::narration::number_format::format_count;
use crate::scenario::limits::format_mebibytes;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::own_course::OwnCourseText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::wrap_read_error;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::read_text_file::read_decoded;

/// The limits on all notes together.
pub(super) const NOTES_BYTES_MAX: usize = 64 << 20;
pub(super) const NOTES_LINES_MAX: usize = 2_000_000;
const NOTES_FILES_MAX: usize = 5_000;
/// The limit on files and folders of any kind, which ends the search of a whole disk early.
const ENTRIES_MAX: usize = 50_000;
const EXTENSIONS: [&str; 3] = ["md", "markdown", "txt"];
/// Documents that may hold notes, so that the user should know that they are not read.
const DOCUMENT_EXTENSIONS: [&str; 7] = ["pdf", "doc", "docx", "odt", "rtf", "ppt", "pptx"];
const NAMED_DOCUMENTS_MAX: usize = 5;
/// A file with more NUL characters than this is rejected as binary. Otherwise they are shown as escape sequences.
const STRAY_NULS_MAX: usize = 2;

pub(super) fn is_binary(text: &str) -> bool {
    text.matches('\0').nth(STRAY_NULS_MAX).is_some()
}

/// Reads the notes in a folder and its subfolders, in path order. Prints each skipped file and adds it to
/// `warnings`.
///
/// Errors: the exit code, after reporting that the folder is unreadable, has no notes or is beyond a limit.
pub(super) fn read_folder(
    folder: &str,
    warnings: &mut Vec<String>,
    screen: &mut CliScreen,
) -> Result<PlainNotes, CliExit> {
    let lang = screen.lang;
    std::fs::read_dir(folder).map_err(|error| wrap_read_error(folder, error).report(screen))?;
    let mut reader = FolderReader { folder, lang, warnings };
    let files = reader.find_notes().and_then(|found| reader.read_notes(&found));
    for warning in warnings.iter() {
        screen.print_info(&OwnCourseText::Warning.fill(lang, &[("text", warning)]));
    }
    files.map(PlainNotes::from_folder).map_err(|text| {
        screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
        CliExit::Invalid
    })
}

struct FoundFile {
    path: PathBuf,
    bytes: u64,
}

struct FolderReader<'r> {
    folder: &'r str,
    lang: Lang,
    warnings: &'r mut Vec<String>,
}

impl FolderReader<'_> {
    /// Errors: the message that there are too many files.
    fn find_notes(&mut self) -> Result<Vec<FoundFile>, String> {
        let mut found = Vec::new();
        let mut documents = Vec::new();
        let mut pending = VecDeque::from([PathBuf::from(self.folder)]);
        // Links can form a circle, or lead to a file that is also in the folder.
        let mut visited = OrderedSet::new();
        let mut entries_left = ENTRIES_MAX;
        while let Some(path) = pending.pop_front() {
            let is_note = has_extension(&path, &EXTENSIONS);
            if !is_note && !path.is_dir() {
                documents.extend(has_extension(&path, &DOCUMENT_EXTENSIONS).then_some(path));
                continue;
            }
            let resolved = std::fs::metadata(&path).map(|metadata| {
                // Some network drives cannot resolve a path. `ENTRIES_MAX` still ends a circle there.
                (metadata, path.canonicalize().unwrap_or_else(|_| path.clone()))
            });
            let Some((metadata, target)) = self.unless_unreadable(&path, resolved) else {
                continue;
            };
            if !visited.insert(target) {
                continue;
            }

            if metadata.is_file() {
                found.push(FoundFile { path, bytes: metadata.len() });
            } else if metadata.is_dir() {
                let listed = list_folder(&path, &mut entries_left, &mut pending);
                self.unless_unreadable(&path, listed);
            } else {
                // Reading a named pipe or a device might never end.
                self.skip(&path, OwnNotesText::Binary.text(self.lang));
            }
            if found.len() > NOTES_FILES_MAX || entries_left == 0 {
                return Err(self.too_many_files());
            }
        }
        found.stable_sort_by(|left, right| left.path.cmp(&right.path));
        self.skip_documents(documents);
        Ok(found)
    }

    /// Names the first few documents, and counts the others.
    fn skip_documents(&mut self, mut documents: Vec<PathBuf>) {
        documents.stable_sort();
        for path in documents.iter().take(NAMED_DOCUMENTS_MAX) {
            self.skip(path, OwnNotesText::Document.text(self.lang));
        }
        if documents.len() > NAMED_DOCUMENTS_MAX {
            let count = (documents.len() - NAMED_DOCUMENTS_MAX).to_string();
            self.warnings.push(OwnNotesText::MoreDocuments.fill(self.lang, &[("count", count)]));
        }
    }

    /// Errors: the message that the notes are too large, or that there are none.
    fn read_notes(&mut self, found: &[FoundFile]) -> Result<Vec<NotesFile>, String> {
        let bytes = found.iter().fold(0, |sum: u64, file| sum.saturating_add(file.bytes));
        if bytes > NOTES_BYTES_MAX as u64 {
            return Err(self.too_large(found));
        }
        let mut files = Vec::new();
        let mut line_count = 0;
        for FoundFile { path, .. } in found {
            let Some(decoded) = self.unless_unreadable(path, read_decoded(path)) else { continue };
            if is_binary(&decoded.text) {
                self.skip(path, OwnNotesText::Binary.text(self.lang));
                continue;
            }
            self.warnings.extend(decoded.warning(&self.name_of(path), self.lang));
            let file = NotesFile::new(&self.name_of(path), decoded.text);
            line_count += file.text().lines().count();
            if line_count > NOTES_LINES_MAX {
                return Err(self.too_large(found));
            }
            files.push(file);
        }
        if files.iter().all(|file| file.text().trim().is_empty()) {
            return Err(OwnNotesText::NoNotes.fill(self.lang, &[("folder", self.folder)]));
        }
        Ok(files)
    }

    fn name_of(&self, path: &Path) -> String {
        let parts = path.strip_prefix(self.folder).unwrap_or(path).iter();
        to_single_line(&parts.map(|part| part.to_string_lossy()).collect::<Vec<_>>().join("/"))
    }

    fn unless_unreadable<T>(&mut self, path: &Path, result: std::io::Result<T>) -> Option<T> {
        let lang = self.lang;
        result.map_err(|error| self.skip(path, &describe_io_error(&error, lang))).ok()
    }

    fn skip(&mut self, path: &Path, reason: &str) {
        let args = [("file", self.name_of(path)), ("reason", reason.to_owned())];
        self.warnings.push(OwnNotesText::Skipped.fill(self.lang, &args));
    }

    fn too_many_files(&self) -> String {
        let args = [
            ("folder", self.folder.to_owned()),
            ("notes", format_count(self.lang, NOTES_FILES_MAX as u64)),
            ("entries", format_count(self.lang, ENTRIES_MAX as u64)),
        ];
        OwnNotesText::TooManyFiles.fill(self.lang, &args)
    }

    fn too_large(&self, found: &[FoundFile]) -> String {
        let largest = found.iter().max_by_key(|file| file.bytes);
        let args = [
            ("folder", self.folder.to_owned()),
            ("size", format_mebibytes(NOTES_BYTES_MAX)),
            ("lines", format_count(self.lang, NOTES_LINES_MAX as u64)),
            ("file", largest.map(|file| self.name_of(&file.path)).unwrap_or_default()),
        ];
        OwnNotesText::TooLarge.fill(self.lang, &args)
    }
}

/// Queues a folder's entries, except the hidden ones. Links come last, so that a file is found by its own name.
fn list_folder(
    folder: &Path,
    entries_left: &mut usize,
    pending: &mut VecDeque<PathBuf>,
) -> std::io::Result<()> {
    let mut links = Vec::new();
    for entry in std::fs::read_dir(folder)?.take(*entries_left) {
        let entry = entry?;
        *entries_left -= 1;
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            continue;
        }
        match entry.file_type()?.is_symlink() {
            true => links.push(entry.path()),
            false => pending.push_front(entry.path()),
        }
    }
    links.stable_sort();
    pending.extend(links);
    Ok(())
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|extension| {
        extensions.iter().any(|known| extension.eq_ignore_ascii_case(known))
    })
}
