//! `--course FOLDER`: a teacher's own lessons and exercises, in addition to the built-in ones.

use std::path::Path;

use crate::course::embedded_assets;
use crate::kernel::OrderedMap;
use crate::texts::Key as _;
use crate::texts::cli::Talk;
use crate::texts::course::Course;

use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error;
use crate::cli::output::file_error::Trouble;

/// What a course is written in; pictures and whatever else lies there are left alone.
const ENDINGS: [&str; 7] = ["sh", "ron", "md", "yaml", "yml", "json", "rs"];

/// Puts the texts of a folder on the shelf.
///
/// Errors: a file cannot be read, or there is no course; after the complaint.
pub(in crate::cli) fn open(folder: &str, screen: &mut Screen) -> Result<(), Exit> {
    let mut texts = OrderedMap::new();
    for place in embedded_assets::PLACES {
        if Path::new(folder).join(place).is_dir() {
            gather(Path::new(folder), place, &mut texts).map_err(|it| it.told(screen))?;
        }
    }
    if texts.is_empty() {
        let args = [("folder", folder.to_owned()), ("places", embedded_assets::PLACES.join(", "))];
        let text = Course::NoCourse.fill(screen.lang, &args);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        return Err(Exit::Files);
    }
    embedded_assets::add_own(texts);
    Ok(())
}

/// The texts in and below `place`, which ends with a slash, by their paths in the course.
fn gather(root: &Path, place: &str, texts: &mut OrderedMap<String, String>) -> Result<(), Trouble> {
    let trouble = |path: &Path, why| file_error::unreadable(&path.display().to_string(), why);
    let folder = root.join(place);
    for entry in std::fs::read_dir(&folder).map_err(|why| trouble(&folder, why))? {
        let entry = entry.map_err(|why| trouble(&folder, why))?;
        let (path, own) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        // Editors keep their locks and copies under names that begin with a dot.
        if own.starts_with('.') {
            continue;
        }
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            gather(root, &format!("{place}{own}/"), texts)?;
        } else if path.extension().is_some_and(|own| ENDINGS.iter().any(|ending| own == *ending)) {
            let text =
                crate::cli::read_text_file::read(&path).map_err(|why| trouble(&path, why))?;
            texts.insert(format!("{place}{own}"), text);
        }
    }
    Ok(())
}
