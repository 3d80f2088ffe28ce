//! Collapses repeated messages in a verdict, so that one mistake in a chart does not produce hundreds of
//! lines.

use crate::kernel::OrderedMap;
use crate::runner::Verdict;
use crate::scenario::caveats::Caveat;
use crate::simulation_texts::verdict::VerdictStatusText;
use crate::simulation_texts::{Key as _, Lang};

const MAX_LISTED_NAMES: usize = 3;
const MAX_ERROR_CHARS: usize = 600;

/// The prefix of kubectl's error for an unknown kind.
const NO_MAPPING: &str = "resource mapping not found";
/// The second line of the unknown-kind error.
const INSTALL_CRDS_HINT: &str = "ensure CRDs are installed first";

/// Formats a list such as `a, b, c and 4 more`. `count` is the total number of names.
pub(super) fn format_name_list<'a>(
    names: impl Iterator<Item = &'a str>,
    count: usize,
    lang: Lang,
) -> String {
    let names = names.take(MAX_LISTED_NAMES).collect::<Vec<_>>().join(", ");
    if count <= MAX_LISTED_NAMES {
        return names;
    }
    VerdictStatusText::AndMore
        .fill(lang, &[("names", names), ("count", (count - MAX_LISTED_NAMES).to_string())])
}

/// Groups items by a key, in the order in which the keys first appear.
fn group_by<T, K: Ord>(items: impl Iterator<Item = T>, key: impl Fn(&T) -> K) -> Vec<Vec<T>> {
    let (mut indices, mut groups) = (OrderedMap::new(), Vec::<Vec<T>>::new());
    for item in items {
        let index = *indices.entry(key(&item)).or_insert(groups.len());
        match groups.get_mut(index) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

/// Collapses caveats about the same field into one line.
pub(super) fn fold_caveats(verdict: &Verdict, lang: Lang) -> Vec<String> {
    let line = |group: Vec<&Caveat>| {
        let objects =
            format_name_list(group.iter().map(|caveat| caveat.object.as_str()), group.len(), lang);
        Some(super::describe_caveat_for(&objects, group.first()?, lang))
    };
    let groups = group_by(verdict.caveats(), |caveat| (caveat.turn, caveat.field.clone()));
    groups.into_iter().filter_map(line).collect()
}

/// Collapses errors that differ only in quoted names into one line.
pub(super) fn fold_errors(joined: &str, lang: Lang) -> Vec<String> {
    let mut errors: Vec<String> = Vec::new();
    for part in joined.split("; ") {
        match errors
            .last_mut()
            .filter(|last| part == INSTALL_CRDS_HINT && last.starts_with(NO_MAPPING))
        {
            Some(last) => *last = format!("{last}; {part}"),
            None => errors.push(part.to_owned()),
        }
    }
    let unquoted = |error: &String| error.split('"').step_by(2).collect::<String>();
    let line = |group: Vec<String>| {
        let first = group.first()?;
        let mut text: String = first.chars().take(MAX_ERROR_CHARS).collect();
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
    group_by(errors.into_iter(), unquoted).into_iter().filter_map(line).collect()
}
