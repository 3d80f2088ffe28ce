//! `diff`: compares two files line by line.

use std::ops::Range;

use similar::DiffTag;
use similar::algorithms::{Capture, myers};

use super::support::*;

/// The maximum number of lines to compare, in both texts together, after their common prefix and suffix are
/// removed. A larger range is reported as a single change, because the comparison takes quadratic time and a
/// timeout would not be deterministic.
const MAX_COMPARED_LINES: usize = 4096;

/// A range of old lines, and the range of new lines that replaces it.
type Change = (Range<usize>, Range<usize>);

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "u|unified U= q|brief s|report-identical-files")?;
    let [left, right] = <[String; 2]>::try_from(options.operands.clone())
        .map_err(|_| Stop::Failed(2, "expected two files".into()))?;
    if is_directory(cx, &left) || is_directory(cx, &right) {
        return Err(cx.unsupported("DIRECTORY"));
    }
    let context = options.count("U")?.or((options.has("u") || !is_gnu(cx)).then_some(3));
    let mut contents = Vec::new();
    filter(options.operands.clone(), Unit::File, move |cx, item| {
        if let Item::Data(bytes) = item {
            contents.push(bytes.to_vec());
        }
        let [old, new] = &contents[..] else { return Ok(Flow::More) };
        let report = match (str::from_utf8(old), str::from_utf8(new)) {
            _ if old == new && options.has("s") && (left != right || is_gnu(cx)) => {
                format!("Files {left} and {right} are identical\n")
            }
            _ if old == new => String::new(),
            (Ok(old), Ok(new))
                if !options.has("q") && !old.contains('\0') && !new.contains('\0') =>
            {
                let lines = (old.lines().count() + new.lines().count()).min(MAX_COMPARED_LINES);
                cx.charge(lines * lines / 4);
                match context.map(to_usize) {
                    Some(context) => {
                        format!("--- {left}\n+++ {right}\n{}", unified_diff(old, new, context))
                    }
                    None => normal_diff(old, new),
                }
            }
            _ => format!("Files {left} and {right} differ\n"),
        };
        cx.print(report);
        exit(old == new).map(Flow::Leave)
    })
}

/// The hunks of a unified diff, without the `---` and `+++` lines. Empty if the texts are equal.
pub fn unified_diff(old: &str, new: &str, context: usize) -> String {
    let [old, new] = [old, new].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let span = |start: usize, end: usize| match end - start {
        0 => format!("{start},0"),
        1 => end.to_string(),
        count => format!("{},{count}", start + 1),
    };
    let mut result = String::new();
    for hunk in changes(&old, &new)
        .chunk_by(|left, right| right.0.start - left.0.end <= context.saturating_mul(2))
    {
        let (first, last) = (&hunk[0], &hunk[hunk.len() - 1]);
        let (before, after) = (context.min(first.0.start), context.min(old.len() - last.0.end));
        let mut position = first.0.start - before;
        let new_span = span(first.1.start - before, last.1.end + after);
        result += &format!("@@ -{} +{new_span} @@\n", span(position, last.0.end + after));
        for (removed, added) in hunk {
            result += &marked(" ", &old[position..removed.start]);
            result += &(marked("-", &old[removed.clone()]) + &marked("+", &new[added.clone()]));
            position = removed.end;
        }
        result += &marked(" ", &old[position..position + after]);
    }
    result
}

fn normal_diff(old: &str, new: &str) -> String {
    let [old, new] = [old, new].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let span = |range: &Range<usize>| match range.len() {
        0 | 1 => range.end.to_string(),
        _ => format!("{},{}", range.start + 1, range.end),
    };
    let mut result = String::new();
    for (removed, added) in changes(&old, &new) {
        let (action, separator) = match (removed.len(), added.len()) {
            (0, _) => ('a', ""),
            (_, 0) => ('d', ""),
            _ => ('c', "---\n"),
        };
        result += &format!("{}{action}{}\n", span(&removed), span(&added));
        result += &(marked("< ", &old[removed]) + separator + &marked("> ", &new[added]));
    }
    result
}

fn marked(mark: &str, lines: &[&str]) -> String {
    let end =
        |line: &str| if line.ends_with('\n') { "" } else { "\n\\ No newline at end of file\n" };
    lines.iter().flat_map(|line| [mark, line, end(line)]).collect()
}

/// Returns the line ranges that are not part of a longest common subsequence of `old` and `new`.
fn changes(old: &[&str], new: &[&str]) -> Vec<Change> {
    let start = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    let from_end = old[start..].iter().rev().zip(new[start..].iter().rev());
    let end = from_end.take_while(|(old, new)| old == new).count();
    let (old_range, new_range) = (start..old.len() - end, start..new.len() - end);
    if old_range.len() + new_range.len() > MAX_COMPARED_LINES {
        return vec![(old_range, new_range)];
    }
    let mut capture = Capture::new();
    let Ok(()) = myers::diff(&mut capture, old, old_range, new, new_range);
    let mut result: Vec<Change> = Vec::new();
    for edit in capture.ops().iter().filter(|edit| edit.tag() != DiffTag::Equal) {
        let (removed, added) = (edit.old_range(), edit.new_range());
        match result.last_mut() {
            Some(last) if last.0.end == removed.start => {
                (last.0.end, last.1.end) = (removed.end, added.end);
            }
            Some(_) | None => result.push((removed, added)),
        }
    }
    result
}
