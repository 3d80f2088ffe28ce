//! Folds the repeats of a verdict, so that a chart with one mistake gets a few lines and not hundreds.

use crate::kernel::OrderedMap;
use crate::lab::Verdict;
use crate::scenario::caveats::Caveat;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::VerdictStatusText;

/// So many names stand in a list.
const NAMES_MAX: usize = 3;
/// The most characters of one error.
const ERROR_MAX: usize = 600;

/// How kubectl's error for an object of an unknown kind begins.
const NO_MAPPING: &str = "resource mapping not found";
/// Its second line, which is no error of its own.
const CURE: &str = "ensure CRDs are installed first";

/// `a, b, c and 4 more`, of `count` names in all.
pub(super) fn listed<'a>(names: impl Iterator<Item = &'a str>, count: usize, lang: Lang) -> String {
    let names = names.take(NAMES_MAX).collect::<Vec<_>>().join(", ");
    if count <= NAMES_MAX {
        return names;
    }
    VerdictStatusText::AndMore
        .fill(lang, &[("names", names), ("count", (count - NAMES_MAX).to_string())])
}

/// Groups items by a key, in the order in which the keys first appear.
fn grouped<T, K: Ord>(items: impl Iterator<Item = T>, key: impl Fn(&T) -> K) -> Vec<Vec<T>> {
    let (mut places, mut groups) = (OrderedMap::new(), Vec::<Vec<T>>::new());
    for item in items {
        let place = *places.entry(key(&item)).or_insert(groups.len());
        match groups.get_mut(place) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

/// One line for all caveats about the same field.
pub(super) fn caveats(verdict: &Verdict, lang: Lang) -> Vec<String> {
    let line = |group: Vec<&Caveat>| {
        let objects = listed(group.iter().map(|own| own.object.as_str()), group.len(), lang);
        Some(super::caveat_about(&objects, group.first()?, lang))
    };
    let groups = grouped(verdict.caveats(), |own| (own.turn, own.field.clone()));
    groups.into_iter().filter_map(line).collect()
}

/// One line for all errors of a command that differ only in the names they quote.
pub(super) fn errors(joined: &str, lang: Lang) -> Vec<String> {
    let mut errors: Vec<String> = Vec::new();
    for part in joined.split("; ") {
        match errors.last_mut().filter(|last| part == CURE && last.starts_with(NO_MAPPING)) {
            Some(last) => *last = format!("{last}; {part}"),
            None => errors.push(part.to_owned()),
        }
    }
    let unquoted = |error: &String| error.split('"').step_by(2).collect::<String>();
    let line = |group: Vec<String>| {
        let first = group.first()?;
        let mut text: String = first.chars().take(ERROR_MAX).collect();
        if text.len() < first.len() {
            text.push('…');
        }
        if group.len() > 1 {
            let args = [("error", text), ("count", (group.len() - 1).to_string())];
            text = VerdictStatusText::MoreSimilar.fill(lang, &args);
        }
        if first.starts_with(NO_MAPPING) {
            text = VerdictStatusText::DefinitionsFirst.fill(lang, &[("error", text)]);
        }
        Some(text)
    };
    grouped(errors.into_iter(), unquoted).into_iter().filter_map(line).collect()
}
