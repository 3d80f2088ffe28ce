//! Keeps long messages readable: folds lines that differ only in names, and bounds the length of a line.

use crate::kernel::OrderedMap;
use crate::texts::narration::NarrationSummary;
use crate::texts::{Key as _, Lang};

/// From so many similar lines on, the first stands for all.
const SIMILAR_MIN: usize = 3;
/// The most lines that are shown of one message.
const LINES_MAX: usize = 8;
/// The most characters in one line.
const LENGTH_MAX: usize = 600;

/// A message with one error in each line, such as that of `kubectl apply`, with its repeats folded.
#[must_use]
pub fn folded(message: &str, lang: Lang) -> String {
    // kubectl and the API server put the names of objects in quotes.
    let shape = |line: &str| line.split('"').step_by(2).collect::<String>();
    let mut counts: OrderedMap<String, usize> = OrderedMap::new();
    message.lines().for_each(|line| *counts.entry(shape(line)).or_default() += 1);
    let mut lines = Vec::new();
    for line in message.lines() {
        let key = shape(line);
        match counts.get(&key).copied() {
            None => {}
            Some(count) if count < SIMILAR_MIN => lines.push((bounded(line), 1)),
            Some(count) => {
                let args = [("text", bounded(line)), ("count", (count - 1).to_string())];
                lines.push((NarrationSummary::MoreSimilar.fill(lang, &args), count));
                counts.remove(&key);
            }
        }
    }
    let hidden: usize = lines.iter().skip(LINES_MAX).map(|(_, count)| count).sum();
    let more = (hidden > 0)
        .then(|| NarrationSummary::MoreLines.fill(lang, &[("count", hidden.to_string())]));
    let shown = lines.into_iter().take(LINES_MAX).map(|(line, _)| line);
    shown.chain(more).collect::<Vec<_>>().join("\n")
}

/// A text without the middle of its overlong lines: the subject stands at the start, the cause at the end.
#[must_use]
pub fn bounded(text: &str) -> String {
    let one = |line: &str| {
        let length = line.chars().count();
        if length <= LENGTH_MAX {
            return line.to_owned();
        }
        let (head, tail) = (LENGTH_MAX * 2 / 3, LENGTH_MAX / 3 - 3);
        let letters = || line.chars();
        letters().take(head).chain(" … ".chars()).chain(letters().skip(length - tail)).collect()
    };
    text.split('\n').map(one).collect::<Vec<_>>().join("\n")
}
