//! The English translations of figures, corrections and topics. Each `book/stages/en/*.ron` maps Turkish
//! source strings to English.

use std::collections::{BTreeMap, BTreeSet};

use crate::course::course_note_corrections::Correction;
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::source::SourceFiles;
use crate::scenario::{LoadOutcome, ron};

use crate::illustrations::static_cluster_picture::DrawingKind;
use crate::loading::chapter_ron_schema::{ChapterSpec, LaneSource};
use crate::loading::directive_parser::parse_all_directives;

/// One file of translations.
#[derive(Clone, Debug, Default)]
pub(crate) struct TranslationOverlay {
    /// The line and translation of each Turkish string.
    pub(crate) entries: BTreeMap<String, (usize, String)>,
    /// A version of the file that contains only the English translations, each on its original line. It is
    /// used to check the numbers in them.
    pub(crate) english: String,
}

/// Parses an overlay. An entry whose value is empty or not a string counts as missing.
pub(crate) fn parse_overlay(name: &str, text: &str) -> LoadOutcome<TranslationOverlay> {
    let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::default());
    let id = files.add(name, text);
    let tree = files.get(id).and_then(|file| ron::parse_ron_file(file, id, &mut diagnostics));
    let (mut overlay, mut last_line) = (TranslationOverlay::default(), 1);
    for entry in tree.iter().flat_map(|tree| tree.entries()) {
        let Some(english) = entry.value.text().filter(|text| !text.trim().is_empty()) else {
            continue;
        };
        let line = text.get(..entry.value.span.start).unwrap_or_default().matches('\n').count() + 1;
        overlay.english += &"\n".repeat(line.saturating_sub(last_line));
        overlay.english += &format!("{}; ", english.replace('\n', " "));
        last_line = line;
        overlay.entries.insert(entry.key.clone(), (line, english.to_owned()));
    }
    LoadOutcome { value: Some(overlay), files, diagnostics: diagnostics.into_sorted() }
}

/// Every reader-visible string in a chapter's RON file.
pub(super) fn translatable_strings(file: &mut ChapterSpec) -> Vec<&mut String> {
    let mut strings = Vec::new();
    for animation in &mut file.stages {
        strings.push(&mut animation.title);
        for lane in &mut animation.lanes {
            strings.push(&mut lane.name);
            if let LaneSource::States(states) = &mut lane.shows {
                strings.extend(states.iter_mut().map(|state| &mut state.say));
            }
        }
        strings.extend(animation.says.iter_mut().map(|caption| &mut caption.say));
        strings.push(&mut animation.outcome);
    }
    for slider in &mut file.dials {
        strings.push(&mut slider.title);
        strings.extend(slider.shows.iter_mut().map(|number| &mut number.name));
    }
    for drawing in &mut file.drawings {
        strings.push(&mut drawing.title);
        if let DrawingKind::Talk(diagram) = &mut drawing.shows {
            strings.extend(diagram.between.iter_mut().map(|party| &mut party.name));
            strings.extend(diagram.arrows.iter_mut().map(|arrow| &mut arrow.say));
        }
    }
    for spec in &mut file.distributions {
        strings.extend([&mut spec.title, &mut spec.axis, &mut spec.published_in, &mut spec.credit]);
        strings.extend(spec.curves.iter_mut().map(|curve| &mut curve.name));
    }
    for switch in file.figures.iter_mut().flat_map(|figure| &mut figure.switches) {
        strings.extend([&mut switch.say, &mut switch.undo]);
    }
    strings.retain(|text| !text.is_empty());
    strings
}

/// Every reader-visible string in a correction.
pub(super) fn correction_strings(correction: &mut Correction) -> [&mut String; 3] {
    [&mut correction.claim, &mut correction.natural, &mut correction.truth]
}

/// Returns the names of the numbers that a sentence references with `{{#sayi name}}` or `{name}`.
pub(super) fn number_names(text: &str) -> BTreeSet<&str> {
    let named = parse_all_directives(text)
        .filter(|directive| directive.word == "sayi")
        .map(|directive| directive.args);
    let placeholders =
        text.split('{').skip(1).filter_map(|part| part.split_once('}')).map(|parts| parts.0);
    named.chain(placeholders.filter(|name| !name.starts_with(['#', '/']))).collect()
}
