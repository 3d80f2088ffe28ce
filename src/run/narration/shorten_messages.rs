//! Keeps long messages readable: folds lines that differ only in names, and bounds the length of a line.

use crate::kernel::OrderedMap;
use crate::texts::narration::NarrationSummary;
use crate::texts::{Key as _, Lang};

/// The minimum number of similar lines to fold into one.
const SIMILAR_MIN: usize = 3;
/// The maximum number of lines shown per message.
const LINES_MAX: usize = 8;
/// The maximum line length in characters.
const LENGTH_MAX: usize = 600;

/// A message with one error in each line, such as that of `kubectl apply`, with its repeats folded.
pub fn fold_similar_lines(message: &str, lang: Lang) -> String {
    // kubectl and the API server put the names of objects in quotes.
    let shape = |line: &str| line.split('"').step_by(2).collect::<String>();
    let mut counts: OrderedMap<String, usize> = OrderedMap::new();
    message.lines().for_each(|line| *counts.entry(shape(line)).or_default() += 1);
    let mut lines = Vec::new();
    for line in message.lines() {
        let key = shape(line);
        match counts.get(&key).copied() {
            None => {}
            Some(count) if count < SIMILAR_MIN => lines.push((truncate_lines(line), 1)),
            Some(count) => {
                let args = [("text", truncate_lines(line)), ("count", (count - 1).to_string())];
                lines.push((NarrationSummary::MoreSimilar.fill(lang, &args), count));
                counts.remove(&key);
            }
        }
    }
    let hidden: usize = lines.iter().skip(LINES_MAX).map(|(_, count)| count).sum();
    let more = (hidden > 0)
        .then(|| NarrationSummary::MoreLines.fill(lang, &[("count", hidden.to_string())]));
    let visible = lines.into_iter().take(LINES_MAX).map(|(line, _)| line);
    visible.chain(more).collect::<Vec<_>>().join("\n")
}

/// Removes the middle of overlong lines, keeping the subject at the start and the cause at the end.
pub fn truncate_lines(text: &str) -> String {
    let truncate = |line: &str| {
        let length = line.chars().count();
        if length <= LENGTH_MAX {
            return line.to_owned();
        }
        let (head, tail) = (LENGTH_MAX * 2 / 3, LENGTH_MAX / 3 - 3);
        let chars = || line.chars();
        chars().take(head).chain(" … ".chars()).chain(chars().skip(length - tail)).collect()
    };
    text.split('\n').map(truncate).collect::<Vec<_>>().join("\n")
}
