//! The learner's workspace: working copies, which are never overwritten, progress and key bindings.

use std::io::ErrorKind;
use std::path::Path;

use crate::course::exercise_schema::Exercise;
use crate::course::learner_progress::{Progress, parse};
use crate::dashboard::effective_keymap::Keymap;
use crate::dashboard::hosting::{self, FileStore};
use crate::dashboard::key_bindings_parser;
use crate::scenario::render_diagnostics::in_one_line;
use crate::scenario::source::Sources;
use crate::texts::Key as _;
use crate::texts::cli::Talk;
use crate::texts::course::Course;

use crate::cli::exercises::user_data;
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error::{Trouble, trouble, unreadable};
use crate::cli::output::newer_format_files::refuse_progress;
use crate::cli::run_setup::show_errors;

/// Where a reader writes other keys for the dashboard.
const KEYS: &str = ".prova/tuslar.ron";
/// Where the progress is kept.
pub(in crate::cli) const PROGRESS: &str = hosting::PROGRESS;
/// What is put behind its name when it cannot be read.
const ASIDE: &str = ".bozuk";

/// The current folder.
pub(super) struct Folder(Shelf);

impl Folder {
    pub(super) fn of(exercise: &Exercise) -> Folder {
        Folder(Shelf::new(exercise.lang))
    }
}

impl FileStore for Folder {
    type Error = Trouble;

    fn sources(&self) -> &dyn Sources {
        &self.0
    }

    fn exists(&self, name: &str) -> bool {
        Path::new(name).exists()
    }

    fn create(&mut self, name: &str, text: &str) -> Result<(), Trouble> {
        match inside(name).and_then(|path| atomic_write::create(path, text.as_bytes())) {
            Err(why) if why.kind() != ErrorKind::AlreadyExists => Err(trouble(name)(why)),
            Ok(()) | Err(_) => Ok(()),
        }
    }

    fn replace(&mut self, name: &str, text: &str) -> Result<(), Trouble> {
        put(name, text).map_err(trouble(name))
    }

    fn put_away(&mut self, name: &str) -> Result<Option<String>, Trouble> {
        put_away(name)
    }
}

/// Lays out what is not there yet: the start and the task.
pub(in crate::cli) fn lay_out(exercise: &Exercise) -> Result<(), Trouble> {
    hosting::lay_out(exercise, &mut Folder::of(exercise))
}

/// The start again; what the learner had is kept under another name, which is returned.
pub(in crate::cli) fn reset(exercise: &Exercise) -> Result<Option<String>, Trouble> {
    // Another window may be between comparing the journal and writing it.
    let lock = exercise.incident.as_ref().and_then(|_| atomic_write::lock().ok());
    let kept = hosting::put_away_work(exercise, &mut Folder::of(exercise))?;
    drop(lock);
    lay_out(exercise)?;
    Ok(kept)
}

/// Gives a file another name, which is returned; nothing where there is none.
pub(in crate::cli) fn put_away(name: &str) -> Result<Option<String>, Trouble> {
    match inside(name).and_then(|path| renamed(path, &format!("{name}.eski"))) {
        Ok(old) => Ok(Some(old)),
        Err(why) if why.kind() == ErrorKind::NotFound => Ok(None),
        Err(why) => Err(trouble(name)(why)),
    }
}

/// Renames a file to `wanted`, numbered if that name is taken; gives the new name.
pub(super) fn renamed(path: &Path, wanted: &str) -> std::io::Result<String> {
    std::fs::symlink_metadata(path)?;
    let (mut name, mut number) = (wanted.to_owned(), 1_u64);
    loop {
        match atomic_write::rename(path, Path::new(&name)) {
            Err(why) if why.kind() == ErrorKind::AlreadyExists => number += 1,
            done => return done.map(|()| name),
        }
        name = format!("{wanted}-{number}");
    }
}

/// What lies where the progress is kept.
enum Kept {
    /// Nothing.
    Nothing,
    /// A progress.
    Known(Progress),
    /// A file that cannot be read as one.
    Broken,
}

/// Reads the progress as it is on the disk now.
fn kept() -> Result<Kept, Trouble> {
    let bytes = match crate::cli::read_text_file::read(PROGRESS).map(String::into_bytes) {
        Ok(bytes) => bytes,
        Err(why) if why.kind() == ErrorKind::NotFound => return Ok(Kept::Nothing),
        Err(why) => return Err(unreadable(PROGRESS, why)),
    };
    refuse_progress(PROGRESS, &bytes)?;
    let text = String::from_utf8(bytes).ok();
    let known = text.and_then(|text| parse(PROGRESS, &text).value);
    Ok(known.map_or(Kept::Broken, Kept::Known))
}

/// Puts a progress that cannot be read aside, under a name that no file has; gives the name.
fn set_aside(_lock: &atomic_write::Lock) -> Result<String, Trouble> {
    renamed(Path::new(PROGRESS), &format!("{PROGRESS}{ASIDE}")).map_err(trouble(PROGRESS))
}

/// The progress on the disk; where it cannot be read, an empty one and the name under which the
/// file was set aside.
pub(in crate::cli) fn readable() -> Result<(Progress, Option<String>), Trouble> {
    // Reading takes no lock, so that it works in a read-only folder and creates nothing.
    match kept()? {
        Kept::Nothing => Ok((Progress::default(), None)),
        Kept::Known(progress) => Ok((progress, None)),
        Kept::Broken => readable_under(&atomic_write::lock().map_err(trouble(PROGRESS))?),
    }
}

fn readable_under(lock: &atomic_write::Lock) -> Result<(Progress, Option<String>), Trouble> {
    match kept()? {
        Kept::Nothing => Ok((Progress::default(), None)),
        Kept::Known(progress) => Ok((progress, None)),
        Kept::Broken => Ok((Progress::default(), Some(set_aside(lock)?))),
    }
}

/// The progress so far, or the user's if this folder has none. A file that cannot be read is set
/// aside, which is said and given back, for those who see a whole screen only.
pub(in crate::cli) fn progress(screen: &mut Screen) -> Result<(Progress, Option<String>), Exit> {
    let (mut progress, aside) = readable().map_err(|it| it.told(screen))?;
    if !atomic_write::is_taken(Path::new(PROGRESS)) {
        progress = user_data::progress();
    }
    let told = aside.map(|aside| {
        Course::SetAside.fill(screen.lang, &[("file", PROGRESS), ("aside", aside.as_str())])
    });
    if let Some(told) = &told {
        screen.complain(told);
    }
    Ok((progress, told))
}

/// The files that were set aside, the oldest name first.
pub(in crate::cli) fn asides() -> Result<Vec<String>, Trouble> {
    let path = Path::new(PROGRESS);
    let (folder, lead) = (path.parent().unwrap_or(path), format!("{PROGRESS}{ASIDE}"));
    let entries = match std::fs::read_dir(folder) {
        Ok(entries) => entries,
        Err(why) if why.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(why) => return Err(unreadable(&folder.display().to_string(), why)),
    };
    let mut found: Vec<(u64, String)> = Vec::new();
    for entry in entries {
        let entry = entry.map_err(|why| unreadable(PROGRESS, why))?;
        let name = format!("{}/{}", folder.display(), entry.file_name().to_string_lossy());
        let number = match name.strip_prefix(&lead) {
            Some("") => Some(1),
            Some(rest) => rest.strip_prefix('-').and_then(|number| number.parse().ok()),
            None => None,
        };
        found.extend(number.map(|number| (number, name)));
    }
    found.sort_unstable();
    Ok(found.into_iter().map(|(_, name)| name).collect())
}

/// The bytes of a file.
pub(in crate::cli) fn bytes(name: &str) -> Result<Vec<u8>, Trouble> {
    crate::cli::read_text_file::read(name)
        .map(String::into_bytes)
        .map_err(|why| unreadable(name, why))
}

/// Whether the learner has written something into the file of an exercise: it is there, and it is
/// not the start, whatever an editor does to the ends of its lines.
pub(in crate::cli) fn is_edited(exercise: &Exercise) -> bool {
    let text = exercise.learner_text(&Shelf::new(exercise.lang));
    !text.is_empty() && !exercise.is_start(&text)
}

/// The reader's own keys. What is wrong with their file is said and given back, for those who see a
/// whole screen only; then the keys are those of the table.
pub(in crate::cli) fn keys(screen: &mut Screen) -> (Keymap, Option<String>) {
    let lang = screen.lang;
    let text = match crate::cli::read_text_file::read(KEYS) {
        Ok(text) => text,
        Err(why) if why.kind() == ErrorKind::NotFound => return (Keymap::default(), None),
        Err(why) => {
            let trouble = unreadable(KEYS, why);
            trouble.told(screen);
            return (Keymap::default(), Some(trouble.text(lang)));
        }
    };
    let loaded = key_bindings_parser::parse(KEYS, &text);
    if let Some(keys) = loaded.value {
        return (keys, None);
    }
    show_errors(&loaded.diagnostics, &loaded.files, false, screen);
    let first = loaded.diagnostics.first().map(|one| in_one_line(one, &loaded.files, lang));
    let args = [("file", KEYS.to_owned()), ("why", first.unwrap_or_default())];
    (Keymap::default(), Some(Talk::DefaultKeys.fill(lang, &args)))
}

/// Changes the progress as it is on the disk now. Other programs wait meanwhile, so that none
/// writes over what another has added.
fn update(change: impl FnOnce(&mut Progress)) -> Result<(), Trouble> {
    let lock = atomic_write::lock().map_err(trouble(PROGRESS))?;
    let (mut known, _) = readable_under(&lock)?;
    change(&mut known);
    if !atomic_write::is_taken(Path::new(PROGRESS)) {
        known.take_all_better(&user_data::progress());
    }
    let written = put(PROGRESS, &known.to_text()).map_err(trouble(PROGRESS));
    // The data folder may be this very one, and its lock is not reentrant.
    drop(lock);
    user_data::keep_progress(&known);
    written
}

/// Merges the record of one exercise into the progress on the disk.
pub(in crate::cli) fn save_one(progress: &Progress, id: &str) -> Result<(), Trouble> {
    update(|known| hosting::merge_record(known, progress, id))
}

/// Writes these records into the progress as it is on the disk now, wherever they are better.
pub(in crate::cli) fn save_better(progress: &Progress) -> Result<(), Trouble> {
    update(|known| known.take_all_better(progress))
}

/// Replaces a file below the current folder, whole or not at all.
///
/// Errors: it cannot be written.
pub(in crate::cli) fn put(name: &str, text: &str) -> std::io::Result<()> {
    atomic_write::replace(inside(name)?, text.as_bytes())
}

/// The path of a name that was built from the id of an exercise.
fn inside(name: &str) -> std::io::Result<&Path> {
    if atomic_write::stays_inside(name) {
        Ok(Path::new(name))
    } else {
        Err(ErrorKind::InvalidFilename.into())
    }
}

/// As [`progress`], for the dashboard, which plays scenarios without a progress too: one of a
/// later version is only a warning.
pub(in crate::cli) fn progress_or_warning(
    screen: &mut Screen,
) -> Result<(Progress, Option<String>), Exit> {
    let bytes = bytes(PROGRESS).unwrap_or_default();
    let Err(refused) = refuse_progress(PROGRESS, &bytes) else {
        return progress(screen);
    };
    let warning = refused.text(screen.lang);
    screen.complain(&warning);
    Ok((Progress::default(), Some(warning)))
}
