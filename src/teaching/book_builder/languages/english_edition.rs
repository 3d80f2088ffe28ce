//! Builds the English edition from the results of the Turkish one, so that no scenario runs twice.

use std::collections::{BTreeMap, BTreeSet};

use crate::ui_texts::book_pages::{LaneLabel, TranslationCheckText};
use crate::ui_texts::{Key as _, Lang};

use super::translation_overlay::{
    self, TranslationOverlay, correction_strings, number_names, translatable_strings,
};
use crate::BookError;
use crate::checks::topic_coverage::covered_topics;
use crate::illustrations::static_cluster_picture;
use crate::loading::chapter_ron_schema::{self, ChapterSpec};
use crate::loading::source_loader::{BookSources, list_files, page_name};
use crate::page_html::interactive_widgets;
use crate::scenario_runs::animation_model::RecordedAnimation;
use crate::scenario_runs::run_cache::ChapterResults;
use crate::site::search;

/// The table of contents. If it exists, the edition is built and must be complete.
const SUMMARY_PATH: &str = "book/src/en/SUMMARY.md";
const OVERLAY_DIR: &str = "book/stages/en";

/// The translation files, keyed by file name.
type TranslationOverlaysByFile = BTreeMap<String, TranslationOverlay>;

impl BookSources {
    /// Whether the English edition has a table of contents and must therefore be complete.
    pub fn has_english_edition(&self) -> bool {
        self.root.join(SUMMARY_PATH).is_file()
    }

    /// Builds the English edition from this Turkish edition, whose scenarios must already have been run. The
    /// result includes loading errors and mismatches with the Turkish text; [`BookSources::check`] reports
    /// all other errors.
    #[must_use]
    pub fn english(&self) -> BookSources {
        let mut english = BookSources {
            root: self.root.clone(),
            lang: Lang::En,
            only: self.only.clone(),
            runs: self.runs.clone(),
            corrections: self.corrections.clone(),
            rows: self.rows.clone(),
            stages: self.stages.clone(),
            played: ChapterResults { lang: Lang::En, ..self.played.clone() },
            ..BookSources::default()
        };
        english.read_pages("book/src/en");
        english.read_quizzes("book/quizzes/en");
        let mut overlays = TranslationOverlaysByFile::new();
        for name in list_files(&self.root.join(OVERLAY_DIR), "ron") {
            let file = format!("{OVERLAY_DIR}/{name}");
            let Some(text) = english.read_file(&file) else { continue };
            let overlay =
                english.collect_errors(&file, translation_overlay::parse_overlay(&file, &text));
            overlays.insert(file, overlay.unwrap_or_default());
        }
        let mut originals = english.translate_notes(&overlays);
        for (file, text) in &self.stage_texts {
            originals.extend(english.translate_chapter_spec(file, text, &overlays));
        }
        for (file, overlay) in overlays {
            if !english.needs_translation(&file) {
                continue;
            }
            let stale = overlay.entries.iter().filter(|(turkish, _)| !originals.contains(*turkish));
            english.faults.extend(stale.map(|(turkish, (line, _))| {
                BookError::in_file(
                    &file,
                    (*line, TranslationCheckText::Stale.fill(Lang::En, &[("text", turkish)])),
                )
            }));
            // Skip the numbers in corrections. As in the Turkish edition, they come from the cited source.
            let lines = (1..).zip(overlay.english.lines());
            let note_lines = english.note_line_numbers(&overlay, self);
            let lines =
                lines.map(|(line, text)| if note_lines.contains(&line) { "" } else { text });
            english.stage_texts.push((file.clone(), lines.collect::<Vec<_>>().join("\n")));
        }
        let mismatches = english.compare_with_original(self);
        english.faults.extend(mismatches);
        let mut errors = std::mem::take(&mut english.faults);
        errors.retain(|error| english.is_selected(&error.file));
        BookSources { faults: errors, ..english }
    }

    /// Whether a chapter's RON file needs a translation. It does if that chapter or the whole book has been
    /// translated.
    fn needs_translation(&self, file: &str) -> bool {
        let start = format!("{}-", page_name(file).trim_end_matches(".ron"));
        self.has_english_edition() || self.pages().any(|page| page_name(page.0).starts_with(&start))
    }

    /// Returns the line numbers in a translation file that contain translations of corrections and topic
    /// rows.
    fn note_line_numbers(
        &self,
        overlay: &TranslationOverlay,
        turkish: &BookSources,
    ) -> BTreeSet<usize> {
        let corrections =
            turkish.corrections.iter().flat_map(|note| [&note.claim, &note.natural, &note.truth]);
        let texts = corrections.chain(turkish.rows.iter().map(|row| &row.says));
        texts.filter_map(|text| overlay.entries.get(text)).map(|(line, _)| *line).collect()
    }

    /// Translates the corrections and topic rows using all translation files, and returns the original
    /// Turkish strings.
    fn translate_notes(&mut self, overlays: &TranslationOverlaysByFile) -> BTreeSet<String> {
        let mut locations = BTreeMap::new();
        for (file, text) in self.pages().filter(|(file, _)| self.is_selected(file)) {
            for (line, id) in covered_topics(text) {
                locations.entry(id).or_insert_with(|| (file.to_owned(), line));
            }
        }
        let corrections = self.corrections.iter_mut().flat_map(|correction| {
            let id = correction.id.clone();
            correction_strings(correction).map(|text| (id.clone(), text))
        });
        let rows = self.rows.iter_mut().map(|row| (row.id.clone(), &mut row.says));
        let mut originals = BTreeSet::new();
        for (id, text) in corrections.chain(rows) {
            originals.insert(text.clone());
            // Prefer the chapter's own translation file, because two topics may quote the same text.
            let chapter =
                locations.get(&id).and_then(|(file, _)| page_name(file).split('-').next());
            let preferred =
                chapter.and_then(|number| overlays.get(&format!("{OVERLAY_DIR}/{number}.ron")));
            match preferred
                .into_iter()
                .chain(overlays.values())
                .find_map(|overlay| overlay.entries.get(&*text))
            {
                Some((_, english)) => text.clone_from(english),
                None => self.faults.extend(locations.get(&id).map(|(file, line)| {
                    let text = format!("{id} {text:?}");
                    BookError::in_file(
                        file,
                        (*line, TranslationCheckText::NoSentence.fill(Lang::En, &[("text", text)])),
                    )
                })),
            }
        }
        originals
    }

    /// Translates a chapter's RON file and re-renders its figures. Returns the Turkish originals.
    fn translate_chapter_spec(
        &mut self,
        file: &str,
        text: &str,
        overlays: &TranslationOverlaysByFile,
    ) -> Vec<String> {
        let name = format!("{OVERLAY_DIR}/{}", page_name(file));
        let mut specs =
            chapter_ron_schema::parse_chapter_specs(file, text).value.unwrap_or_default();
        let originals: Vec<String> = specs
            .iter_mut()
            .flat_map(translatable_strings)
            .map(|sentence| sentence.clone())
            .collect();
        let (mut table, mut problems) = (BTreeMap::new(), BTreeSet::new());
        for turkish in &originals {
            let Some((line, english)) =
                overlays.get(&name).and_then(|overlay| overlay.entries.get(turkish))
            else {
                let text = format!("{turkish:?}");
                problems.insert((
                    1,
                    TranslationCheckText::NoSentence.fill(Lang::En, &[("text", text)]),
                ));
                continue;
            };
            if number_names(turkish) != number_names(english) {
                let names = Vec::from_iter(number_names(turkish)).join(", ");
                problems.insert((
                    *line,
                    TranslationCheckText::OtherNumbers.fill(Lang::En, &[("names", names)]),
                ));
            }
            table.insert(search::visible_text(turkish, self), search::visible_text(english, self));
        }
        if self.needs_translation(file) {
            self.faults
                .extend(problems.into_iter().map(|problem| BookError::in_file(&name, problem)));
        }
        for (_, stages) in self.stages.iter_mut().filter(|(other, _)| other == file) {
            for text in translatable_strings(stages) {
                if let Some(english) = table.get(&*text) {
                    text.clone_from(english);
                }
            }
            render_figures(stages, &table, &mut self.played);
        }
        originals
    }
}

/// Renders a translated chapter's figures from the recorded results.
fn render_figures(
    file: &ChapterSpec,
    table: &BTreeMap<String, String>,
    results: &mut ChapterResults,
) {
    let ChapterResults {
        stages, dials, drawings, figures, distributions, recorded, numbers, ..
    } = results;
    for animation in &file.stages {
        if let Some(recording) = recorded.animations.get(&animation.id) {
            let recording = translate_lane_labels(recording, table);
            let html =
                interactive_widgets::render_animation(Lang::En, animation, &recording, numbers);
            stages.insert(animation.id.clone(), html);
        }
    }
    for slider in &file.dials {
        if let Some(rows) = recorded.sliders.get(&slider.id) {
            dials.insert(
                slider.id.clone(),
                interactive_widgets::render_slider(Lang::En, slider, rows),
            );
        }
    }
    for spec in &file.distributions {
        if let Some(values) = recorded.distributions.get(&spec.id) {
            let html =
                crate::illustrations::distribution_figures::render_figure(Lang::En, spec, values);
            distributions.insert(spec.id.clone(), html);
        }
    }
    for figure in &file.figures {
        if let Some(stills) = recorded.stills.get(&figure.id) {
            figures.insert(
                figure.id.clone(),
                crate::illustrations::figure_html::render_body(Lang::En, figure, stills),
            );
        }
    }
    for drawing in &file.drawings {
        if let Some(picture) = recorded.pictures.get(&drawing.id) {
            let html = static_cluster_picture::render_figure(Lang::En, drawing, picture);
            drawings.insert(drawing.id.clone(), html);
        }
    }
}

/// Translates the lane labels of an animation. A label is either written by the author or composed of
/// [`LaneLabel`] values.
fn translate_lane_labels(
    recording: &RecordedAnimation,
    table: &BTreeMap<String, String>,
) -> RecordedAnimation {
    let mut recording = recording.clone();
    for label in recording.lanes.iter_mut().flatten().map(|segment| &mut segment.sight.say) {
        let replace = |text: String, word: &LaneLabel| text.replace(word.pair().tr, word.pair().en);
        let custom = table.get(&*label).cloned();
        *label = custom.unwrap_or_else(|| LaneLabel::ALL.iter().fold(label.clone(), replace));
    }
    recording
}
