//! The main points of each chapter, from `book/stages/recaps.md`. The last step of a lesson shows them.

use prova_book::STAGES;

use crate::simulation_texts::Lang;

use super::embedded_assets::is_by_teacher;

/// The points of a built-in chapter, as Markdown sentences. A teacher's own chapter has none.
pub fn recap(chapter: &str, lang: Lang) -> Vec<&'static str> {
    let file = STAGES.get_file(if lang == Lang::En { "en/recaps.md" } else { "recaps.md" });
    let text = file.filter(|_| !is_by_teacher(&format!("book/src/{chapter}.md")));
    let lines = text.and_then(|file| file.contents_utf8()).unwrap_or_default().lines();
    let section = lines.skip_while(|line| line.strip_prefix("## ") != Some(chapter)).skip(1);
    section.map_while(|line| line.strip_prefix("- ")).collect()
}
