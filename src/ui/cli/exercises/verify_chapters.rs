//! The part of `prova learn --verify` that runs the chapters of a custom course.

use crate::book_builder::check_own_chapter;
use crate::course::embedded_assets::{self, is_by_teacher, is_custom};
use crate::dashboard::app::scene_view::verify_scenes;
use crate::dashboard::hosting::chapter_ids;
use crate::kernel::OrderedSet;
use crate::ui_texts::Lang;

/// The paths of a chapter's Turkish and English files.
fn pages(id: &str) -> [(Lang, String); 2] {
    [(Lang::Tr, format!("book/src/{id}.md")), (Lang::En, format!("book/src/en/{id}.md"))]
}

/// The IDs of the custom course's chapters that begin with `prefix`.
pub(crate) fn custom_chapters(prefix: &str) -> Vec<String> {
    let mut ids = chapter_ids();
    ids.retain(|id| id.starts_with(prefix) && pages(id).iter().any(|(_, file)| is_custom(file)));
    ids
}

/// Returns the errors of these chapters, each with its file and line, and adds their warnings to `warnings`.
pub(crate) fn verify_chapters(
    ids: &[String],
    lang: Lang,
    warnings: &mut Vec<String>,
) -> Vec<String> {
    let mut errors = Vec::new();
    for id in ids {
        // Only a teacher's pages are checked here. `prova book check` covers those in a checkout of Prova.
        let mut pages =
            Vec::from_iter(pages(id).into_iter().filter(|(_, file)| is_by_teacher(file)));
        if pages.is_empty() {
            errors.extend(verify_scenes(id, lang));
        }
        // A chapter that exists only in English is loaded under the Turkish path too. Keep only the English path.
        pages.reverse();
        pages.dedup_by_key(|(_, file)| embedded_assets::text(file));
        for (edition, file) in &pages {
            let findings = check_own_chapter(file, lang);
            warnings.extend(findings.warnings.iter().map(ToString::to_string));
            let serves_both = pages.len() == 1 && *edition == Lang::Tr;
            let mut scenes = verify_scenes(id, if serves_both { lang } else { *edition });
            for error in &findings.errors {
                scenes.retain(|text| !text.starts_with(&format!("{}:{}:", error.file, error.line)));
            }
            errors.extend(findings.errors.iter().map(ToString::to_string).chain(scenes));
        }
    }
    // Several pages may name the same scenario.
    let mut seen = OrderedSet::new();
    errors.retain(|error| seen.insert(error.clone()));
    errors
}
