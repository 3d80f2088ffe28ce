//! Unpacks a zip of submissions, such as Moodle's, into a temporary folder.
//!
//! An entry that cannot be unpacked is recorded with its error, so that it affects only that student's grade.
//! Any other error, such as a full disk, causes the whole archive to be rejected.

use std::fs::File;
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::path::{Path, PathBuf};

use zip::result::ZipError;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use super::exam_files::MAX_FILE_BYTES;
use super::student_names::shared_depth;
use crate::cli::output::atomic_write::is_contained_path;
use crate::cli::output::file_error::wrap_read_error;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::temporary_dirs::uninterrupted;
use crate::cli::windows_support::display_path;

/// The size limit for each top-level folder of the archive, below any folders that all entries share.
const MAX_FOLDER_BYTES: u64 = 64 << 20;
const MAX_FOLDER_FILES: u64 = 5_000;
const MAX_TOTAL_BYTES: u64 = 2 << 30;
/// The write errors caused by an entry's name. All others are treated as disk errors.
const NAME_ERRORS: [ErrorKind; 5] = [
    ErrorKind::AlreadyExists,
    ErrorKind::InvalidFilename,
    ErrorKind::InvalidInput,
    ErrorKind::IsADirectory,
    ErrorKind::NotADirectory,
];

type Archive = zip::ZipArchive<io::BufReader<File>>;

/// The submitted work: a folder, one file, or the contents of an archive.
pub(super) struct Submissions {
    name: String,
    unpacked: Option<tempfile::TempDir>,
    /// The entries of the zip file that were not unpacked, by their relative paths, with the causes.
    pub(super) skipped: Vec<(PathBuf, ExamText)>,
}

impl Submissions {
    /// Errors: why the archive cannot be read or unpacked.
    pub(super) fn open(name: &str, lang: Lang) -> Result<Submissions, String> {
        let mut submissions =
            Submissions { name: name.to_owned(), unpacked: None, skipped: Vec::new() };
        let path = Path::new(name);
        if !path.is_file()
            || !path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"))
        {
            return Ok(submissions);
        }
        let refusal = |cause: ExamText| cause.fill(lang, &[("file", name)]);
        let file = File::open(path).map_err(|error| wrap_read_error(name, error).text(lang))?;
        // In a truncated archive, the library may find a student's nested zip file at a nonzero offset.
        let archive =
            Archive::new(io::BufReader::new(file)).ok().filter(|archive| archive.offset() == 0);
        let mut archive = archive.ok_or_else(|| refusal(ExamText::DamagedArchive))?;
        if archive.is_empty() {
            return Err(refusal(ExamText::EmptyArchive));
        }
        let write_failure = |error: io::Error| {
            let (folder, reason) =
                (display_path(&std::env::temp_dir()), describe_io_error(&error, lang));
            ExamText::CannotUnpack
                .fill(lang, &[("file", name), ("folder", &folder), ("reason", &reason)])
        };
        let folder = uninterrupted(|dirs| {
            let folder = tempfile::Builder::new().prefix("prova-grade-").tempdir();
            folder.inspect(|folder| dirs.push(folder.path().to_owned()))
        });
        submissions.unpacked = Some(folder.map_err(write_failure)?);
        if submissions.unpack(&mut archive).map_err(write_failure)? > MAX_TOTAL_BYTES {
            return Err(refusal(ExamText::ArchiveTooLarge));
        }
        Ok(submissions)
    }

    pub(super) fn root(&self) -> &Path {
        self.unpacked.as_ref().map_or(Path::new(&self.name), tempfile::TempDir::path)
    }

    /// Ends the process if a signal has arrived. The grades are then incomplete, because the signal also
    /// ends the grading processes or removes their files, so they must not be written.
    pub(super) fn exit_if_interrupted(&self) {
        if self.unpacked.is_some() {
            uninterrupted(|_| ());
        }
    }

    /// Replaces the temporary folder in a text with the name of the archive.
    pub(super) fn shown(&self, text: &str) -> String {
        text.replace(&display_path(self.root()), &display_path(Path::new(&self.name)))
    }

    pub(super) fn shown_path(&self, path: &Path) -> PathBuf {
        self.shown(&display_path(path)).into()
    }

    /// A remark for each entry that was not unpacked.
    pub(super) fn skipped_remarks(&self, lang: Lang) -> Vec<String> {
        let remark = |(path, cause): &(PathBuf, ExamText)| {
            format!("{}: {}", display_path(&Path::new(&self.name).join(path)), cause.text(lang))
        };
        self.skipped.iter().map(remark).collect()
    }

    /// Unpacks the entries and returns their total size. Stops as soon as the size exceeds `MAX_TOTAL_BYTES`.
    fn unpack(&mut self, archive: &mut Archive) -> io::Result<u64> {
        let mut entries: Vec<(usize, String)> =
            (0..archive.len()).map(|index| (index, entry_name(archive, index))).collect();
        entries.retain(|(_, name)| !name.starts_with("__MACOSX/"));
        // Unpack exam files and workspaces first, so that other uploaded files do not exhaust the limits.
        entries.stable_sort_by_key(|(_, name)| {
            let is_work =
                name.contains("exam-") && name.ends_with(".json") || name.contains(WORKSPACE_DIR);
            (!is_work, name.matches('/').count())
        });
        let files = entries.iter().filter(|(_, name)| !name.ends_with('/'));
        let depth = shared_depth(files.map(|(_, name)| Path::new(name)));
        let (mut usage, mut total) = (OrderedMap::<Option<&str>, (u64, u64)>::new(), 0);
        for (index, name) in &entries {
            let (bytes, files) = usage.entry(name.split('/').nth(depth)).or_default();
            *files += 1;
            let content = match () {
                () if !is_contained_path(name) => Err(ExamText::EntryOutside),
                () if *files > MAX_FOLDER_FILES => Err(ExamText::EntryOverLimit),
                () => read_entry(archive, *index, MAX_FOLDER_BYTES - *bytes),
            };
            let size = content.as_ref().map_or(0, |content| content.len() as u64);
            (*bytes, total) = (*bytes + size, total + size);
            if total > MAX_TOTAL_BYTES {
                break;
            }
            let cause = match content.map(|content| write_entry(self.root(), name, &content)) {
                Ok(Err(error)) if is_name_error(&error, self.root()) => Some(ExamText::EntryName),
                Ok(written) => written.map(|()| None)?,
                Err(cause) => Some(cause),
            };
            let cause = cause.filter(|_| !name.ends_with('/'));
            self.skipped.extend(cause.map(|cause| (name.trim_start_matches('/').into(), cause)));
        }
        Ok(total)
    }
}

fn is_name_error(error: &io::Error, root: &Path) -> bool {
    // A build for Windows can get "not found" for a name that is too long.
    NAME_ERRORS.contains(&error.kind()) || error.kind() == ErrorKind::NotFound && root.is_dir()
}

fn entry_name(archive: &mut Archive, index: usize) -> String {
    // Try to decode the name as UTF-8 first, because many programs write UTF-8 without setting the zip flag.
    let entry = archive.by_index_raw(index).ok();
    let raw = entry.and_then(|entry| String::from_utf8(entry.name_raw().to_vec()).ok());
    let name = raw.or_else(|| archive.name_for_index(index).map(from_turkish_code_page));
    let name = name.unwrap_or_default().replace('\\', "/");
    // Some zip programs write `?` for a Turkish letter, and Windows forbids it in file names.
    if cfg!(windows) { name.replace('?', "_") } else { name }
}

/// Corrects the Turkish letters of a name in code page 857, 850 or 1254, which the zip library has decoded as
/// code page 437. One table serves all three, because no byte is a different Turkish letter in two of them.
fn from_turkish_code_page(name: &str) -> String {
    let pairs =
        || "ìÿ₧ƒªº╒τ╟≡╨²▌÷╓■▐ⁿ▄Γε√╢╫Ω┬╬█".chars().zip("ıİŞşĞğıçÇğĞıİöÖşŞüÜâîûÂÎÛÂÎÛ".chars());
    name.chars().map(|ch| pairs().find(|pair| pair.0 == ch).map_or(ch, |pair| pair.1)).collect()
}

/// Errors: why the entry cannot be unpacked. `room` is its folder's remaining quota in bytes.
fn read_entry(archive: &mut Archive, index: usize, room: u64) -> Result<Vec<u8>, ExamText> {
    let entry = match archive.by_index(index) {
        Ok(entry) if entry.is_symlink() => return Err(ExamText::EntryIsLink),
        Ok(entry) => entry,
        Err(ZipError::UnsupportedArchive(ZipError::PASSWORD_REQUIRED)) => {
            return Err(ExamText::EntryEncrypted);
        }
        Err(ZipError::UnsupportedArchive(_)) => return Err(ExamText::EntryCompression),
        Err(_) => return Err(ExamText::EntryDamaged),
    };
    let (size, mut content) = (entry.size(), Vec::new());
    if size > MAX_FILE_BYTES.min(room) {
        return Err(if size > MAX_FILE_BYTES {
            ExamText::TooLarge
        } else {
            ExamText::EntryOverLimit
        });
    }
    // Limit the number of bytes read, because the size declared in the archive may be false.
    let is_read = entry.take(size + 1).read_to_end(&mut content).is_ok();
    (is_read && content.len() as u64 == size).then_some(content).ok_or(ExamText::EntryDamaged)
}

fn write_entry(root: &Path, name: &str, content: &[u8]) -> io::Result<()> {
    let path = root.join(name);
    // A write during the clean-up after a signal would create the temporary folder again.
    uninterrupted(|_| {
        if name.ends_with('/') {
            return std::fs::create_dir_all(&path);
        }
        std::fs::create_dir_all(path.parent().unwrap_or(root))?;
        File::create_new(&path)?.write_all(content)
    })
}
