//! Resolves a chapter argument, which may be a number, an id or an id prefix.

use crate::scenario::did_you_mean::find_similar_words;
use crate::texts::cli::CliMessage;
use crate::texts::dashboard::guided_path::GuidedPathText;
use crate::texts::{Key, fold_case_and_diacritics};

use super::exit_codes::CliExit;
use super::output::console::CliScreen;

pub(super) use crate::dashboard::hosting::{chapter_ids, find_chapter};

/// Returns the id of the chapter that `input` refers to.
///
/// Errors: the exit code, after reporting that no chapter matches.
pub(super) fn resolve_chapter(input: &str, screen: &mut CliScreen) -> Result<String, CliExit> {
    let ids = chapter_ids();
    find_chapter(input, &ids)
        .map(str::to_owned)
        .ok_or_else(|| report_unknown_id(GuidedPathText::NoChapter, input, &ids, screen))
}

/// Reports that `input` is not in `ids`, and suggests similar ids.
pub(super) fn report_unknown_id(
    message: impl Key,
    input: &str,
    ids: &[String],
    screen: &mut CliScreen,
) -> CliExit {
    let mut text = message.fill(screen.lang, &[("id", input)]);
    // Also match IDs without the chapter number, because users are more likely to remember a chapter's name.
    let slug = |id: &str| id.split_once('-').map_or(id, |(_, rest)| rest).to_owned();
    let slugs: Vec<String> = ids.iter().map(|id| slug(id)).collect();
    let candidates = ids.iter().chain(&slugs).map(String::as_str);
    let folded = fold_case_and_diacritics(input);
    let partial = ids.iter().filter(|id| folded.len() > 2 && id.contains(&folded)).cloned();
    let mut similar: Vec<String> = partial.collect();
    for name in find_similar_words(input, candidates) {
        let id = ids.iter().find(|id| **id == name || slug(id) == name);
        similar.extend(id.filter(|id| !similar.contains(*id)).cloned());
    }
    if similar.is_empty() {
        similar = ids.to_vec();
    }
    let hint = CliMessage::DidYouMean.fill(screen.lang, &[("names", similar.join(", "))]);
    text = format!("{text}\n  {hint}");
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    CliExit::Usage
}
