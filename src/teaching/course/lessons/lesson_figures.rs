//! Inserts the book's tables and charts, and the label that marks optional steps, into a lesson's text.
//!
//! Computing the figures takes thousands of runs, so they are precomputed in `lesson-figures.md`. In that
//! file, each figure's Markdown follows the directive that it replaces.

use prova_book::STAGES;

use crate::simulation_texts::{Key as _, Lang};

crate::texts! {
    pub enum LessonLabel {
        Optional {
            tr: "İsteğe bağlı (Prova bilgisayarınızda kuruluysa, başka bir terminalde):",
            en: "Optional (in another terminal, if Prova is installed on your computer):",
        },
    }
}

pub(super) fn insert_figures(body: &str, lang: Lang) -> String {
    let name = if lang == Lang::En { "en/lesson-figures.md" } else { "lesson-figures.md" };
    let recorded = STAGES.get_file(name).and_then(|file| file.contents_utf8()).unwrap_or_default();
    let label = format!("\n{}\n", LessonLabel::Optional.text(lang));
    let figures = recorded.split("{{#").filter_map(|entry| entry.split_once("}}"));
    figures.chain([("kurulu", label.as_str())]).fold(body.to_owned(), |body, (directive, text)| {
        body.replace(&format!("{{{{#{directive}}}}}"), text)
    })
}
