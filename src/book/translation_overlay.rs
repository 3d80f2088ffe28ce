//! The English of stage files, corrections and rows: `book/stages/en/*.ron`, each a map from a Turkish
//! string, as it is written, to its translation.

use std::collections::{BTreeMap, BTreeSet};

use crate::course::course_note_corrections::Correction;
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::source::Files;
use crate::scenario::{Loaded, ron};

use super::chapter_ron_schema::{Shows, Stages};
use super::directive_parser::directives;
use super::static_cluster_picture::Drawn;

/// One file of translations.
#[derive(Clone, Debug, Default)]
pub(super) struct Overlay {
    /// The line and the English, by the Turkish.
    pub(super) entries: BTreeMap<String, (usize, String)>,
    /// The translations alone, each on its line, for the checks of numbers.
    pub(super) english: String,
}

/// Reads a file; an entry whose value is no text or is empty counts as missing.
pub(super) fn parse(name: &str, text: &str) -> Loaded<Overlay> {
    let (mut files, mut found) = (Files::new(), Diagnostics::default());
    let id = files.add(name, text);
    let tree = files.get(id).and_then(|file| ron::read(file, id, &mut found));
    let (mut overlay, mut reached) = (Overlay::default(), 1);
    for entry in tree.iter().flat_map(|tree| tree.entries()) {
        let Some(english) = entry.value.text().filter(|it| !it.trim().is_empty()) else { continue };
        let line = text.get(..entry.value.span.start).unwrap_or_default().matches('\n').count() + 1;
        overlay.english += &"\n".repeat(line.saturating_sub(reached));
        overlay.english += &format!("{}; ", english.replace('\n', " "));
        reached = line;
        overlay.entries.insert(entry.key.clone(), (line, english.to_owned()));
    }
    Loaded { value: Some(overlay), files, diagnostics: found.into_sorted() }
}

/// Every string of a stage file that a reader sees.
pub(super) fn sentences(file: &mut Stages) -> Vec<&mut String> {
    let mut all = Vec::new();
    for stage in &mut file.stages {
        all.push(&mut stage.title);
        for lane in &mut stage.lanes {
            all.push(&mut lane.name);
            if let Shows::States(states) = &mut lane.shows {
                all.extend(states.iter_mut().map(|state| &mut state.say));
            }
        }
        all.extend(stage.says.iter_mut().map(|say| &mut say.say));
        all.push(&mut stage.outcome);
    }
    for dial in &mut file.dials {
        all.push(&mut dial.title);
        all.extend(dial.shows.iter_mut().map(|number| &mut number.name));
    }
    for drawing in &mut file.drawings {
        all.push(&mut drawing.title);
        if let Drawn::Talk(talk) = &mut drawing.shows {
            all.extend(talk.between.iter_mut().map(|party| &mut party.name));
            all.extend(talk.arrows.iter_mut().map(|arrow| &mut arrow.say));
        }
    }
    for one in &mut file.distributions {
        all.extend([&mut one.title, &mut one.axis, &mut one.published_in, &mut one.credit]);
        all.extend(one.curves.iter_mut().map(|curve| &mut curve.name));
    }
    for switch in file.figures.iter_mut().flat_map(|figure| &mut figure.switches) {
        all.extend([&mut switch.say, &mut switch.undo]);
    }
    all.retain(|text| !text.is_empty());
    all
}

/// The same of a correction.
pub(super) fn of_correction(one: &mut Correction) -> [&mut String; 3] {
    [&mut one.claim, &mut one.natural, &mut one.truth]
}

/// The names of the numbers in a sentence: `{{#sayi name}}` and `{name}`.
pub(super) fn number_names(text: &str) -> BTreeSet<&str> {
    let named = directives(text).filter(|one| one.word == "sayi").map(|one| one.args);
    let holes = text.split('{').skip(1).filter_map(|part| part.split_once('}')).map(|it| it.0);
    named.chain(holes.filter(|name| !name.starts_with(['#', '/']))).collect()
}
