//! Unpacks a zip of submissions, such as Moodle's, into a temporary folder.
//!
//! An entry that cannot be unpacked is replaced by an empty marker file, so that it affects only that
//! student's grade.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use crate::kernel::OrderedMap;

use super::exam_files::MAX_FILE_BYTES;
use crate::cli::output::atomic_write::is_contained_path;
use crate::cli::windows_support::display_path;

/// The extension of the empty marker file that replaces an entry that could not be unpacked.
pub(super) const NOT_UNPACKED: &str = "not-unpacked";
/// The size limit for each top-level folder of the archive.
const MAX_FOLDER_BYTES: u64 = 64 << 20;
const MAX_FOLDER_FILES: u64 = 5_000;
const MAX_TOTAL_BYTES: u64 = 2 << 30;

/// The submitted work: a folder, one file, or the contents of an archive.
pub(super) struct Submissions {
    name: String,
    unpacked: Option<tempfile::TempDir>,
    /// The entries of the zip file that were not extracted.
    pub(super) skipped: Vec<String>,
}

impl Submissions {
    pub(super) fn open(name: &str) -> io::Result<Submissions> {
        let mut submissions =
            Submissions { name: name.to_owned(), unpacked: None, skipped: Vec::new() };
        let path = Path::new(name);
        if path.is_file()
            && path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"))
        {
            let folder = tempfile::Builder::new().prefix("prova-grade-").tempdir()?;
            submissions.skipped = unpack(File::open(path)?, folder.path())?;
            submissions.unpacked = Some(folder);
        }
        Ok(submissions)
    }

    pub(super) fn root(&self) -> &Path {
        self.unpacked.as_ref().map_or(Path::new(&self.name), tempfile::TempDir::path)
    }

    /// Replaces the temporary folder in a text with the name of the archive.
    pub(super) fn shown(&self, text: &str) -> String {
        let text = text.replace(&display_path(self.root()), &display_path(Path::new(&self.name)));
        text.replace(&format!(".{NOT_UNPACKED}"), "")
    }

    pub(super) fn shown_path(&self, path: &Path) -> PathBuf {
        self.shown(&display_path(path)).into()
    }
}

fn unpack(file: File, root: &Path) -> io::Result<Vec<String>> {
    let mut archive = zip::ZipArchive::new(io::BufReader::new(file))?;
    let (mut skipped, mut usage, mut total) =
        (Vec::new(), OrderedMap::<String, (u64, u64)>::new(), 0);
    for index in 0..archive.len() {
        // Try to decode the name as UTF-8 first, because many programs write UTF-8 without setting the zip
        // flag.
        let raw = archive
            .by_index_raw(index)
            .ok()
            .and_then(|entry| String::from_utf8(entry.name_raw().to_vec()).ok());
        let name = raw
            .or_else(|| archive.name_for_index(index).map(from_turkish_code_page))
            .unwrap_or_default()
            .replace('\\', "/");
        let (bytes, files) =
            usage.entry(name.split('/').next().unwrap_or_default().to_owned()).or_default();
        *files += 1;
        if *files > MAX_FOLDER_FILES || !is_contained_path(&name) {
            skipped.extend((*files <= MAX_FOLDER_FILES + 1).then_some(name));
            continue;
        }
        let path = root.join(&name);
        let folder = if name.ends_with('/') { &path } else { path.parent().unwrap_or(root) };
        if std::fs::create_dir_all(folder).is_ok() && name.ends_with('/') {
            continue;
        }
        let content =
            read_entry(&mut archive, index, MAX_FILE_BYTES.min(MAX_FOLDER_BYTES - *bytes));
        let size = content.as_ref().map_or(0, |content| content.len() as u64);
        (*bytes, total) = (*bytes + size, total + size);
        if total > MAX_TOTAL_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        if content.is_none_or(|content| std::fs::write(&path, content).is_err()) {
            // The error is ignored, because the name is reported even if the marker cannot be created.
            let _ = File::create(root.join(format!("{name}.{NOT_UNPACKED}")));
            skipped.push(name);
        }
    }
    Ok(skipped)
}

/// Corrects a file name that was encoded in code page 857, as on Turkish Windows. The zip library decodes
/// non-UTF-8 names as code page 437, which gets six Turkish letters wrong.
fn from_turkish_code_page(name: &str) -> String {
    let pairs = [('ì', 'ı'), ('ÿ', 'İ'), ('₧', 'Ş'), ('ƒ', 'ş'), ('ª', 'Ğ'), ('º', 'ğ')];
    name.chars()
        .map(|ch| pairs.iter().find(|pair| pair.0 == ch).map_or(ch, |pair| pair.1))
        .collect()
}

fn read_entry(
    archive: &mut zip::ZipArchive<io::BufReader<File>>,
    index: usize,
    max_bytes: u64,
) -> Option<Vec<u8>> {
    let entry = archive
        .by_index(index)
        .ok()
        .filter(|entry| !entry.is_symlink() && entry.size() <= max_bytes)?;
    let mut content = Vec::new();
    // Limit the number of bytes read, because the size declared in the archive may be false.
    entry.take(max_bytes + 1).read_to_end(&mut content).ok()?;
    (content.len() as u64 <= max_bytes).then_some(content)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_from_turkish_windows_keep_their_letters() -> io::Result<()> {
        let mut writer = zip::ZipWriter::new(io::Cursor::new(Vec::new()));
        writer.start_file("1234/a.json", zip::write::SimpleFileOptions::default())?;
        let mut bytes = writer.finish()?.into_inner();
        // The zip writer accepts only UTF-8 names, so patch a code page 857 name into both headers of the
        // entry.
        while let Some(start) = bytes.windows(5).position(|window| window == b"1234/") {
            bytes[start..start + 4].copy_from_slice(b"I\x9f\x8dk");
        }
        let folder = tempfile::tempdir()?;
        std::fs::write(folder.path().join("all.zip"), bytes)?;
        unpack(File::open(folder.path().join("all.zip"))?, folder.path())?;
        assert!(folder.path().join("Işık/a.json").is_file());
        Ok(())
    }
}
