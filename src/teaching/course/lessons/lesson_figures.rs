//! The book's tables and charts, and the label that marks optional steps, as Markdown for a lesson.
//!
//! Computing the figures takes thousands of runs, so they are precomputed in `lesson-figures.md`. In that
//! file, each figure's Markdown follows the directive that it replaces.

use prova_book::STAGES;

use crate::simulation_texts::{Key as _, Lang};

use super::directive_parser::Directive;

crate::texts! {
    pub enum LessonLabel {
        Optional {
            tr: "İsteğe bağlı (Prova bilgisayarınızda kuruluysa, başka bir terminalde):",
            en: "Optional (in another terminal, if Prova is installed on your computer):",
        },
    }
}

pub(super) fn figure_markdown(directive: &Directive<'_>, lang: Lang) -> Option<String> {
    if directive.word == "kurulu" {
        return Some(format!("\n{}\n\n", LessonLabel::Optional.text(lang)));
    }
    let name = if lang == Lang::En { "en/lesson-figures.md" } else { "lesson-figures.md" };
    let tag = format!("{{{{#{} {}}}}}", directive.word, directive.args);
    let (_, rest) = STAGES.get_file(name)?.contents_utf8()?.split_once(&tag)?;
    rest.split("{{#").next().map(str::to_owned)
}
