//! Makes the English edition from the played Turkish one, so that no scenario runs a second time.

use std::collections::{BTreeMap, BTreeSet};

use crate::texts::book_pages::{Check, LaneWord};
use crate::texts::{Key as _, Lang};

use super::animation_model::Scene;
use super::chapter_ron_schema::{self, Stages};
use super::run_cache::Played;
use super::source_loader::{Shelf, names, page_name};
use super::topic_coverage::carried;
use super::translation_overlay::{self, Overlay, number_names, of_correction, sentences};
use super::{Fault, interactive_widgets, search, static_cluster_picture};

/// The list of pages. Once it exists, the edition is built and must be whole.
const SUMMARY: &str = "book/src/en/SUMMARY.md";
/// The folder of the overlays.
const OVERLAYS: &str = "book/stages/en";

/// Overlays by their file.
type Overlays = BTreeMap<String, Overlay>;

impl Shelf {
    /// Whether the English edition claims to be whole.
    #[must_use]
    pub fn has_english_edition(&self) -> bool {
        self.root.join(SUMMARY).is_file()
    }

    /// The English edition of this Turkish one, which has been played. Its faults are those of
    /// reading it and of holding it against the Turkish; [`Shelf::check`] adds the others.
    #[must_use]
    pub fn english(&self) -> Shelf {
        let mut english = Shelf {
            root: self.root.clone(),
            lang: Lang::En,
            only: self.only.clone(),
            runs: self.runs.clone(),
            corrections: self.corrections.clone(),
            rows: self.rows.clone(),
            stages: self.stages.clone(),
            played: Played { lang: Lang::En, ..self.played.clone() },
            ..Shelf::default()
        };
        english.read_pages("book/src/en");
        english.read_quizzes("book/quizzes/en");
        let mut overlays = Overlays::new();
        for name in names(&self.root.join(OVERLAYS), "ron") {
            let file = format!("{OVERLAYS}/{name}");
            let Some(text) = english.text(&file) else { continue };
            let overlay = english.value(&file, translation_overlay::parse(&file, &text));
            overlays.insert(file, overlay.unwrap_or_default());
        }
        let mut known = english.translate_notes(&overlays);
        for (file, text) in &self.stage_texts {
            known.extend(english.translate_stages(file, text, &overlays));
        }
        for (file, overlay) in overlays {
            if !english.is_due(&file) {
                continue;
            }
            let stale = overlay.entries.iter().filter(|(turkish, _)| !known.contains(*turkish));
            english.faults.extend(stale.map(|(turkish, (line, _))| {
                Fault::at(&file, (*line, Check::Stale.fill(Lang::En, &[("text", turkish)])))
            }));
            // The numbers of a correction are those of its source, as in the Turkish.
            let lines = (1..).zip(overlay.english.lines());
            let of_notes = english.lines_of_notes(&overlay, self);
            let lines = lines.map(|(line, text)| if of_notes.contains(&line) { "" } else { text });
            english.stage_texts.push((file.clone(), lines.collect::<Vec<_>>().join("\n")));
        }
        let twins = english.hold_against(self);
        english.faults.extend(twins);
        let mut faults = std::mem::take(&mut english.faults);
        faults.retain(|fault| english.is_selected(&fault.file));
        Shelf { faults, ..english }
    }

    /// Whether a stage file must be translated: its chapter is, or the whole book.
    fn is_due(&self, file: &str) -> bool {
        let start = format!("{}-", page_name(file).trim_end_matches(".ron"));
        self.has_english_edition() || self.pages().any(|it| page_name(it.0).starts_with(&start))
    }

    /// The lines of an overlay that translate corrections and rows.
    fn lines_of_notes(&self, overlay: &Overlay, turkish: &Shelf) -> BTreeSet<usize> {
        let corrections =
            turkish.corrections.iter().flat_map(|it| [&it.claim, &it.natural, &it.truth]);
        let all = corrections.chain(turkish.rows.iter().map(|row| &row.says));
        all.filter_map(|text| overlay.entries.get(text)).map(|(line, _)| *line).collect()
    }

    /// Translates corrections and rows from any overlay, and gives their Turkish.
    fn translate_notes(&mut self, overlays: &Overlays) -> BTreeSet<String> {
        let mut places = BTreeMap::new();
        for (file, text) in self.pages().filter(|(file, _)| self.is_selected(file)) {
            for (line, id) in carried(text) {
                places.entry(id).or_insert_with(|| (file.to_owned(), line));
            }
        }
        let corrections = self.corrections.iter_mut().flat_map(|one| {
            let id = one.id.clone();
            of_correction(one).map(|text| (id.clone(), text))
        });
        let rows = self.rows.iter_mut().map(|row| (row.id.clone(), &mut row.says));
        let mut known = BTreeSet::new();
        for (id, text) in corrections.chain(rows) {
            known.insert(text.clone());
            // A chapter's own overlay comes first: two rows may quote the same words.
            let own = places.get(&id).and_then(|(file, _)| page_name(file).split('-').next());
            let own = own.and_then(|number| overlays.get(&format!("{OVERLAYS}/{number}.ron")));
            match own.into_iter().chain(overlays.values()).find_map(|it| it.entries.get(&*text)) {
                Some((_, english)) => text.clone_from(english),
                None => self.faults.extend(places.get(&id).map(|(file, line)| {
                    let text = format!("{id} {text:?}");
                    Fault::at(file, (*line, Check::NoSentence.fill(Lang::En, &[("text", text)])))
                })),
            }
        }
        known
    }

    /// Translates one stage file and renders its figures again. Gives its Turkish, as it is written.
    fn translate_stages(&mut self, file: &str, text: &str, overlays: &Overlays) -> Vec<String> {
        let name = format!("{OVERLAYS}/{}", page_name(file));
        let mut written = chapter_ron_schema::parse(file, text).value.unwrap_or_default();
        let written: Vec<String> =
            written.iter_mut().flat_map(sentences).map(|it| it.clone()).collect();
        let (mut table, mut problems) = (BTreeMap::new(), BTreeSet::new());
        for turkish in &written {
            let Some((line, english)) = overlays.get(&name).and_then(|it| it.entries.get(turkish))
            else {
                let text = format!("{turkish:?}");
                problems.insert((1, Check::NoSentence.fill(Lang::En, &[("text", text)])));
                continue;
            };
            if number_names(turkish) != number_names(english) {
                let names = Vec::from_iter(number_names(turkish)).join(", ");
                problems.insert((*line, Check::OtherNumbers.fill(Lang::En, &[("names", names)])));
            }
            table.insert(search::read(turkish, self), search::read(english, self));
        }
        if self.is_due(file) {
            self.faults.extend(problems.into_iter().map(|problem| Fault::at(&name, problem)));
        }
        for (_, stages) in self.stages.iter_mut().filter(|(own, _)| own == file) {
            for text in sentences(stages) {
                if let Some(english) = table.get(&*text) {
                    text.clone_from(english);
                }
            }
            render(stages, &table, &mut self.played);
        }
        written
    }
}

/// Renders the figures of a translated stage file from what the runs recorded.
fn render(file: &Stages, table: &BTreeMap<String, String>, played: &mut Played) {
    let Played { stages, dials, drawings, figures, distributions, recorded, numbers, .. } = played;
    for stage in &file.stages {
        if let Some(scene) = recorded.scenes.get(&stage.id) {
            let scene = translated(scene, table);
            let html = interactive_widgets::stage_in(Lang::En, stage, &scene, numbers);
            stages.insert(stage.id.clone(), html);
        }
    }
    for dial in &file.dials {
        if let Some(rows) = recorded.dials.get(&dial.id) {
            dials.insert(dial.id.clone(), interactive_widgets::dial_in(Lang::En, dial, rows));
        }
    }
    for one in &file.distributions {
        if let Some(values) = recorded.distributions.get(&one.id) {
            let html = super::distribution_figures::framed(Lang::En, one, values);
            distributions.insert(one.id.clone(), html);
        }
    }
    for figure in &file.figures {
        if let Some(stills) = recorded.stills.get(&figure.id) {
            figures.insert(figure.id.clone(), super::figure_html::body(Lang::En, figure, stills));
        }
    }
    for drawing in &file.drawings {
        if let Some(picture) = recorded.pictures.get(&drawing.id) {
            let html = static_cluster_picture::framed(Lang::En, drawing, picture);
            drawings.insert(drawing.id.clone(), html);
        }
    }
}

/// A lane says either a state of its author or words of [`LaneWord`].
fn translated(scene: &Scene, table: &BTreeMap<String, String>) -> Scene {
    let mut scene = scene.clone();
    for say in scene.lanes.iter_mut().flatten().map(|stretch| &mut stretch.sight.say) {
        let replace = |text: String, word: &LaneWord| text.replace(word.pair().tr, word.pair().en);
        let own = table.get(&*say).cloned();
        *say = own.unwrap_or_else(|| LaneWord::ALL.iter().fold(say.clone(), replace));
    }
    scene
}
