//! Finds the chapter to show beside a scenario.

use crate::course::chapter::{ChapterPassage, TextBlock, chapter_source, localized_chapter};
use crate::course::lesson_steps::load_lesson;
use crate::course::{Chapter, embedded_assets};
use crate::dashboard::lesson_panel::{adapt_chapter_to_scenario, replace_introduction};
use crate::scenario::Plan;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, Lang};

use super::open_scenario_state::load_builtin_scenario;

/// Returns the lesson with the given `id`, falling back to the lesson with the most passages about this
/// scenario. If that lesson starts with a different scenario, its introduction is replaced.
pub(super) fn find_lesson(
    id: Option<&str>,
    lang: Lang,
    scenario: &str,
    plan: &Plan,
) -> Option<Chapter> {
    let mut found = match id {
        Some(id) => localized_chapter(id, lang)?.value?,
        None => most_relevant_chapter(lang, scenario)?,
    };
    warn_of_changed_run(&mut found, lang, scenario, plan);
    if id.is_some() {
        return Some(found);
    }
    // Drop passages written for another seed, because they do not match this run.
    found.passages.retain(|passage| passage.marks.seed.is_none_or(|seed| seed == plan.seed));
    let first = found.passages.iter().find(|passage| passage.moment.is_some());
    if !first.is_some_and(|passage| is_about(passage, scenario)) {
        return Some(adapt_chapter_to_scenario(found, scenario, (&plan.title, &plan.notes)));
    }
    // The introduction leads up to the chapter's first scene, which may be a stage of another run.
    if opening_scenario(&found.head.id, lang).is_some_and(|opening| opening != scenario) {
        replace_introduction(&mut found, &plan.notes);
    }
    Some(found)
}

fn opening_scenario(chapter: &str, lang: Lang) -> Option<String> {
    load_lesson(chapter, lang)?.ok()?.steps.iter().find_map(|step| Some(step.scene()?.0.to_owned()))
}

fn is_about(passage: &ChapterPassage, scenario: &str) -> bool {
    passage.moment.as_ref().is_some_and(|moment| moment.scenario == scenario)
}

fn most_relevant_chapter(lang: Lang, scenario: &str) -> Option<Chapter> {
    let relevance = |chapter: &Chapter| {
        chapter.passages.iter().filter(|passage| is_about(passage, scenario)).count()
    };
    let paths = embedded_assets::chapter_paths();
    paths
        .iter()
        .filter_map(|path| path.rsplit('/').next()?.strip_suffix(".md"))
        // Searching the text first avoids parsing every chapter whenever a scenario is opened.
        .filter(|id| chapter_source(id, lang).is_some_and(|(_, text, _)| text.contains(scenario)))
        .filter_map(|id| localized_chapter(id, lang)?.value)
        .filter(|chapter| !chapter.head.draft && relevance(chapter) > 0)
        .min_by_key(|chapter| std::cmp::Reverse(relevance(chapter)))
}

/// Adds a warning to each passage that was written for another seed or other settings than the plan's.
fn warn_of_changed_run(chapter: &mut Chapter, lang: Lang, scenario: &str, plan: &Plan) {
    let Ok(original) = load_builtin_scenario(scenario, lang) else { return };
    let is_changed = |passage: &ChapterPassage| {
        passage.marks.seed.unwrap_or(original.plan.seed) != plan.seed
            || original.plan.cluster.settings != plan.cluster.settings
    };
    for passage in chapter
        .passages
        .iter_mut()
        .filter(|passage| is_about(passage, scenario) && is_changed(passage))
    {
        let first = passage.blocks.iter_mut().find(|block| matches!(block, TextBlock::Text(_)));
        if let Some(TextBlock::Text(text)) = first {
            *text = format!("{} {text}", DashboardText::NotesOfOtherRun.text(lang));
        }
    }
}
