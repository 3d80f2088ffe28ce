//! Finds the sections of a chapter that are marked optional.

use std::sync::LazyLock;

use super::directive_parser::{parse_all_directives, subslice_offset};
use crate::assets::embedded_assets;

/// The directive that marks a section as optional. It stands in the section's `## ` heading.
pub const OPTIONAL_MARK: &str = "{{#secmeli}}";

/// Splits a chapter before each `## ` heading that is outside a code block.
pub fn split_sections(text: &str) -> Vec<&str> {
    let (mut sections, mut start, mut is_fenced) = (Vec::new(), 0, false);
    for line in text.lines() {
        is_fenced ^= line.trim_start().starts_with("```");
        if line.starts_with("## ") && !is_fenced {
            let end = subslice_offset(text, line);
            sections.push(&text[start..end]);
            start = end;
        }
    }
    sections.push(&text[start..]);
    sections
}

/// The heading line of a section, if the section is optional.
pub fn optional_heading(section: &str) -> Option<&str> {
    let line = section.lines().next()?;
    (line.starts_with("## ") && line.contains(OPTIONAL_MARK)).then_some(line)
}

/// The IDs of the exercises in a chapter's optional sections.
pub fn optional_exercises(text: &str) -> Vec<&str> {
    optional_arguments(text, "alistirma")
}

/// Whether an exercise is in an optional section of its chapter.
pub fn is_optional_exercise(id: &str) -> bool {
    static IDS: LazyLock<Vec<&str>> = LazyLock::new(|| {
        let paths = embedded_assets::chapter_paths();
        let chapters = paths.iter().filter_map(|path| embedded_assets::text(path));
        chapters.flat_map(optional_exercises).collect()
    });
    IDS.contains(&id)
}

/// The arguments of each directive called `word` in a chapter's optional sections.
pub fn optional_arguments<'t>(text: &'t str, word: &str) -> Vec<&'t str> {
    let sections = split_sections(text).into_iter();
    let optional = sections.filter(|section| optional_heading(section).is_some());
    let directives = optional.flat_map(parse_all_directives);
    directives.filter(|directive| directive.word == word).map(|directive| directive.args).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mark_applies_from_its_heading_to_the_next() {
        let text = "{{#secmeli}} {{#alistirma a}}\n## B {{#secmeli}}\n```\n## code\n```\n\
                    {{#alistirma b}}\n## C\n{{#alistirma c}}";
        assert_eq!(split_sections(text).concat(), text);
        assert_eq!(optional_exercises(text), ["b"]);
    }
}
