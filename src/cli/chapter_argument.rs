//! Finds the chapter that an argument names: by its number, its id or the beginning of its id.

use crate::scenario::did_you_mean::nearest;
use crate::texts::cli::Talk;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::{Key, fold};

use super::exit_codes::Exit;
use super::output::console::Screen;

pub(super) use crate::dashboard::hosting::{chapter_ids, meant};

/// The id of the chapter that is named.
///
/// Errors: there is none, after the complaint.
pub(super) fn chapter_named(named: &str, screen: &mut Screen) -> Result<String, Exit> {
    let ids = chapter_ids();
    meant(named, &ids)
        .map(str::to_owned)
        .ok_or_else(|| unknown(Path::NoChapter, named, &ids, screen))
}

/// Says that `named` is none of `ids`, and which are near it.
pub(super) fn unknown(say: impl Key, named: &str, ids: &[String], screen: &mut Screen) -> Exit {
    let mut text = say.fill(screen.lang, &[("id", named)]);
    // A chapter is remembered by its words rather than by its number.
    let bare = |id: &str| id.split_once('-').map_or(id, |(_, words)| words).to_owned();
    let bares: Vec<String> = ids.iter().map(|id| bare(id)).collect();
    let known = ids.iter().chain(&bares).map(String::as_str);
    let folded = fold(named);
    let part = ids.iter().filter(|id| folded.len() > 2 && id.contains(&folded)).cloned();
    let mut near: Vec<String> = part.collect();
    for name in nearest(named, known) {
        let id = ids.iter().find(|id| **id == name || bare(id) == name);
        near.extend(id.filter(|id| !near.contains(*id)).cloned());
    }
    if near.is_empty() {
        near = ids.to_vec();
    }
    let hint = Talk::DidYouMean.fill(screen.lang, &[("names", near.join(", "))]);
    text = format!("{text}\n  {hint}");
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    Exit::Usage
}
