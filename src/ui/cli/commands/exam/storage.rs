//! Keeps a student's exam file in the workspace, and a copy in the user's data directory.

#![expect(clippy::disallowed_types, reason = "an exam's time limit is real time")]

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use crate::course::exam::{ExamCode, ExamError, ExamFile};
use crate::course::incident_journal::strip_trailing_clock_line;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exercises::user_data;
use crate::cli::output::atomic_write;
use crate::cli::output::file_error::{wrap_read_error, write_error_mapper};
use crate::cli::read_text_file;
use crate::cli::windows_support::display_path;
use crate::cli::workspace_root::locate;

pub(super) fn unix_now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |elapsed| elapsed.as_secs())
}

/// The path of the file to hand in. One in the current folder comes first, because earlier releases put it there.
pub(super) fn file_path(code: ExamCode) -> String {
    let name = code.file_name();
    if Path::new(&name).exists() { name } else { locate(&name) }
}

fn copy_name(code: ExamCode) -> String {
    format!("exams/{}", code.file_name())
}

/// The path of the exam's copy in the user's data directory. `None` in a folder that this user did
/// not begin, such as a hand-in.
fn copy_path(code: ExamCode) -> Option<PathBuf> {
    user_data::shared_copy_path(&copy_name(code))
}

fn read_exam(path: &Path, code: ExamCode) -> Option<ExamFile> {
    ExamFile::parse(&read_text_file::read(path).ok()?).ok().filter(|file| file.code() == code)
}

/// Creates an exam file. If this user has already begun the exam in another folder, it keeps that
/// start time.
pub(super) fn start(code: ExamCode) -> ExamFile {
    let copy = user_data::user_copy_path(&copy_name(code)).and_then(|path| read_exam(&path, code));
    ExamFile::start(code, copy.map_or_else(unix_now, |copy| copy.started()))
}

/// Returns a warning if the copy in the user's data directory has work that `file` lacks, and this
/// folder does not use that copy.
pub(super) fn unused_copy_warning(file: &ExamFile, lang: Lang) -> Option<String> {
    let code = file.code();
    let path = user_data::user_copy_path(&copy_name(code))?;
    if copy_path(code).is_some() || has_all_work(file, &read_exam(&path, code)?) {
        return None;
    }
    Some(ExamText::CopyNotUsed.fill(lang, &[("file", display_path(&path))]))
}

/// Updates the file to hand in if `newest` comes from the copy, so that a check grades what the teacher will get.
pub(super) fn refresh(newest: &mut ExamFile, lang: Lang) -> Result<(), String> {
    let local = read_exam(Path::new(&file_path(newest.code())), newest.code());
    if local.is_some_and(|local| !has_all_work(&local, newest) || !has_all_work(newest, &local)) {
        update(newest, lang, |_| ())?;
    }
    Ok(())
}

/// Whether `file` has every command of `other`.
fn has_all_work(file: &ExamFile, other: &ExamFile) -> bool {
    (0..other.code().part_count()).all(|part| {
        !other.is_attempted(part)
            || file.journal(part).starts_with(strip_trailing_clock_line(other.journal(part)))
    })
}

/// Reads the exam file or its copy, whichever has the later write, unless only the earlier one has work. `None`
/// means that the exam has not begun.
pub(super) fn load(code: ExamCode, lang: Lang) -> Result<Option<ExamFile>, String> {
    let name = file_path(code);
    if Path::new(&name).is_symlink() {
        return Err(ExamText::FileIsLink.fill(lang, &[("file", name)]));
    }
    let parse = |text: String| {
        Some(ExamFile::parse(&text)?).filter(|file| file.code() == code).ok_or(ExamError::Edited)
    };
    let local = match read_text_file::read(&name) {
        Ok(text) => Some(parse(text).map_err(|error| {
            ExamText::UnusableFile.fill(lang, &[("file", name), ("why", error.text(lang))])
        })?),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(wrap_read_error(&name, error).text(lang)),
    };
    let copy = copy_path(code).and_then(|path| read_exam(&path, code));
    let differ = copy.as_ref().zip(local.as_ref()).is_some_and(|(copy, local)| copy != local);
    let rank = |file: &&ExamFile| {
        let work = differ.then(|| (file.has_work(), file.recency()));
        (work, file.saved(), file.to_text().len())
    };
    let Some(mut newest) = copy.iter().chain(&local).max_by_key(rank).cloned() else {
        return Ok(None);
    };
    for file in copy.iter().chain(&local) {
        newest.keep_clock_of(file);
    }
    Ok(Some(newest))
}

/// Whether a student can still work on this exam on this computer. For an exam without a time limit, the file
/// in the workspace is ignored, because it may be a submission that a teacher collected.
pub(crate) fn is_open(code: ExamCode) -> bool {
    let has_time = |path: &Path| {
        read_exam(path, code).is_some_and(|file| file.seconds_left(unix_now()) != Some(0))
    };
    user_data::user_copy_path(&copy_name(code)).is_some_and(|path| has_time(&path))
        || code.minutes().is_some() && has_time(Path::new(&file_path(code)))
}

/// Backs up the exam file at `path` under another name if it contains commands that are missing from
/// `newest`. This happens when a student has worked on two computers.
fn keep_diverged(path: &Path, newest: &ExamFile) -> std::io::Result<()> {
    let Some(file) = read_text_file::read(path).ok().and_then(|text| ExamFile::parse(&text).ok())
    else {
        return Ok(());
    };
    if has_all_work(newest, &file) {
        return Ok(());
    }
    atomic_write::replace_file(
        &path.with_extension(format!("{}.json", file.saved())),
        file.to_text().as_bytes(),
    )
}

/// Applies `change` to the stored exam file under a lock, so that changes from other terminals are not lost.
/// If no file is stored yet, `change` is applied to `file`. On success, `file` is set to the result.
pub(super) fn update<T>(
    file: &mut ExamFile,
    lang: Lang,
    change: impl FnOnce(&mut ExamFile) -> T,
) -> Result<T, String> {
    let name = file_path(file.code());
    let describe = |error| write_error_mapper(&name)(error).text(lang);
    let _lock = atomic_write::acquire_state_dir_lock().map_err(describe)?;
    let mut newest = load(file.code(), lang)?.unwrap_or_else(|| file.clone());
    keep_diverged(Path::new(&name), &newest).map_err(describe)?;
    let _ = copy_path(file.code()).map(|path| keep_diverged(&path, &newest));
    let (result, text) = (change(&mut newest), newest.to_text());
    if let Some(path) = copy_path(file.code()) {
        // Ignore the error, because the exam must also work without a writable home directory.
        let _ = atomic_write::replace_file(&path, text.as_bytes());
    } else if !Path::new(&name).exists()
        && let Some(path) = user_data::user_copy_path(&copy_name(file.code()))
    {
        // Record the start time in the user's data directory, so that deleting the exam file does
        // not restart the clock.
        let _ = atomic_write::create_new_file(&path, text.as_bytes());
    }
    atomic_write::replace_file(Path::new(&name), text.as_bytes()).map_err(describe)?;
    *file = newest;
    Ok(result)
}
