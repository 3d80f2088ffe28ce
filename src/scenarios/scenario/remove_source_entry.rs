//! Removes one list entry from a scenario's source text and leaves the rest unchanged.
//!
//! Used to save a branch that omits a step. The entry's comma, its trailing comment and the comment lines
//! directly above it are removed too.

use crate::kernel::StableSort as _;

use super::expect::ExpectationSpec as _;
use super::insert_source_entry::{parse_scenario, parse_tree};
use super::scalar_types::Duration;
use super::schema::{Scenario, Step};
use super::source::Span;
use super::syntax_tree::Value;

/// Removes the step with this index in time order, if it exists. Of a repeated step, only that repetition is
/// removed. Returns `None` if the text is not a scenario.
pub fn without_step(text: &str, number: usize) -> Option<String> {
    let scenario: Scenario = parse_scenario(text)?;
    let mut order = Vec::new();
    for (index, entry) in Step::by_entry(&scenario.steps).enumerate() {
        order.extend((0..entry.len()).map(|repetition| (index, entry, repetition)));
    }
    order.stable_sort_by_key(|(_, entry, repetition)| entry[*repetition].at.value);

    let Some(&(index, entry, repetition)) = order.get(number) else { return Some(text.to_owned()) };
    keep_repetitions(text, index, &[&entry[..repetition], &entry[repetition + 1..]])
}

/// Removes the steps and repetitions after `end`. Returns `None` if the text is not a scenario.
pub fn without_steps_after(text: &str, end: Duration) -> Option<String> {
    let scenario: Scenario = parse_scenario(text)?;
    let entries: Vec<&[Step]> = Step::by_entry(&scenario.steps).collect();
    let mut text = text.to_owned();
    for (index, entry) in entries.into_iter().enumerate().rev() {
        let kept = entry.partition_point(|step| step.at.value <= end);
        if kept < entry.len() {
            text = keep_repetitions(&text, index, &[&entry[..kept]])?;
        }
    }
    Some(text)
}

/// Replaces the entry at `index` of `steps` with one entry for each series of its repetitions that is not empty.
fn keep_repetitions(text: &str, index: usize, series: &[&[Step]]) -> Option<String> {
    if series.iter().all(|steps| steps.is_empty()) {
        return without_entry(text, "steps", index);
    }

    let entry = parse_tree(text)?.get("steps")?.items().get(index)?.span;
    let mut entries = Vec::new();
    for steps in series {
        let Some(first) = steps.first() else { continue };
        let mut values = [
            (first.at.span, format!("\"{}\"", first.at.value)),
            (first.times.as_ref()?.span, steps.len().to_string()),
        ];
        if values[0].0.start > values[1].0.start {
            values.reverse();
        }
        let [(left, left_value), (right, right_value)] = values;
        let before = text.get(entry.start..left.start)?;
        let between = text.get(left.end..right.start)?;
        let after = text.get(right.end..entry.end)?;
        entries.push(format!("{before}{left_value}{between}{right_value}{after}"));
    }
    Some(format!("{}{}{}", text.get(..entry.start)?, entries.join(", "), text.get(entry.end..)?))
}

/// Removes the steps, expectations and bookmarks that start after `until`. Returns `None` if the text is not
/// a scenario.
pub fn without_entries_after_end(text: &str) -> Option<String> {
    let scenario: Scenario = parse_scenario(text)?;
    let until = scenario.until.value;
    let expect = scenario.expect.iter().map(|check| check.value.begins() >= until);
    let marks = scenario.bookmarks.iter();
    let marks = marks.map(|mark| mark.at.as_ref().is_some_and(|at| at.value > until));
    let lists: [(&str, Vec<bool>); 2] =
        [("expect", expect.collect()), ("bookmarks", marks.collect())];
    let mut late = lists.iter().flat_map(|(list, late)| {
        let indexes = late.iter().enumerate().rev().filter(|(_, late)| **late);
        indexes.map(move |(index, _)| (*list, index))
    });
    late.try_fold(without_steps_after(text, until)?, |text, (list, index)| {
        without_entry(&text, list, index)
    })
}

/// Removes the entry at index `number` from `list`. Returns `None` if there is no such entry.
pub fn without_entry(text: &str, list: &str, number: usize) -> Option<String> {
    let root = parse_tree(text)?;
    let list = &root.entries().iter().find(|field| field.key == list)?.value;
    let Value::Seq(entries) = &list.value else { return None };
    let entry = entries.get(number)?.span;
    // Keep everything up to the previous entry's comma.
    let past_comma =
        |end: usize| Some(find_offset_after_comma(text, end)).filter(|(_, comma)| *comma);
    let min_start = match number.checked_sub(1).and_then(|before| entries.get(before)) {
        Some(before) => past_comma(before.span.end)?.0,
        None => list.span.start + 1,
    };
    let cut = removal_span(text, entry, min_start)?;
    Some(format!("{}{}", text.get(..cut.start)?, text.get(cut.end..)?))
}

/// The span of an entry with its comma and comments.
fn removal_span(text: &str, entry: Span, min_start: usize) -> Option<Span> {
    let line = text.get(..entry.start)?.rfind('\n').map_or(0, |at| at + 1);
    let starts_line = line >= min_start && text.get(line..entry.start)?.trim().is_empty();
    let mut start = entry.start;
    if starts_line {
        start = line;
        while let Some(above) = text.get(min_start..start)?.strip_suffix('\n') {
            let from = min_start + above.rfind('\n').map_or(0, |at| at + 1);
            if from == min_start || !text.get(from..start)?.trim_start().starts_with("//") {
                break;
            }
            start = from;
        }
    }
    let (mut end, _) = find_offset_after_comma(text, entry.end);
    let rest = text.get(end..)?;
    let line_rest = rest.find('\n').map_or(rest, |at| &rest[..at]);
    let trailing = line_rest.trim();
    if trailing.is_empty() || trailing.starts_with("//") {
        end += line_rest.len();
        if starts_line && rest.len() > line_rest.len() {
            end += 1;
        }
        if !starts_line && trailing.is_empty() {
            // Keep the line break for the preceding text.
            start = text.get(min_start..start)?.trim_end_matches(' ').len() + min_start;
        }
    } else {
        end += line_rest.len() - line_rest.trim_start().len();
    }
    Some(Span::new(start, end))
}

/// The offset after the next comma, skipping comments, and whether a comma was found.
fn find_offset_after_comma(text: &str, end: usize) -> (usize, bool) {
    let mut at = end;
    loop {
        let rest = text.get(at..).unwrap_or_default();
        let blank = rest.len() - rest.trim_start().len();
        let rest = rest.trim_start();
        if rest.starts_with(',') {
            return (at + blank + 1, true);
        } else if rest.starts_with("//") {
            at += blank + rest.find('\n').unwrap_or(rest.len());
        } else if let Some(close) = rest.strip_prefix("/*").and_then(|rest| rest.find("*/")) {
            at += blank + close + 4;
        } else {
            return (end, false);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_entry_removed(text: &str, number: usize, expect: &str) {
        assert_eq!(without_entry(text, "steps", number).as_deref(), Some(expect), "{text}");
    }

    #[test]
    fn entry_is_removed_with_its_comma_and_comments() {
        let text = "(
    title: \"a, [b]\", // steps: [
    steps: [
        // Of the first.
        x(1), // of its line

        // Above all.

        // Of the second,
        // in two lines.
        y(
            \"// no comment\", // inside
        ),
        z(3) // no comma
    ],
)";
        let without = |part: &str| text.replace(part, "");
        assert_entry_removed(
            text,
            0,
            &without("        // Of the first.\n        x(1), // of its line\n"),
        );
        let second = r#"        // Of the second,
        // in two lines.
        y(
            "// no comment", // inside
        ),
"#;
        assert_entry_removed(text, 1, &without(second));
        assert_entry_removed(text, 2, &without("        z(3) // no comma\n"));
        assert_eq!(without_entry(text, "steps", 3), None);
        assert_eq!(without_entry(text, "expect", 0), None);
        assert_eq!(without_entry("(title: ", "steps", 0), None);
    }

    #[test]
    fn entries_on_one_line_are_removed_individually() {
        assert_entry_removed("(steps: [x(1), y(2), z(3)])", 0, "(steps: [y(2), z(3)])");
        assert_entry_removed("(steps: [x(1), y(2), z(3)])", 1, "(steps: [x(1), z(3)])");
        assert_entry_removed("(steps: [x(1), y(2), z(3)])", 2, "(steps: [x(1), y(2), ])");
        assert_entry_removed("(steps: [x(1)])", 0, "(steps: [])");
        assert_entry_removed("(steps: [x(1) /* a, b */ , y(2)])", 0, "(steps: [y(2)])");
        assert_entry_removed("(steps: [x(1), // first\n  y(2)])", 0, "(steps: [\n  y(2)])");
        assert_entry_removed("(steps: [x(1), // first\n  y(2)])", 1, "(steps: [x(1), // first\n])");
    }

    #[test]
    fn steps_and_bookmarks_after_scenario_end_time_are_removed() {
        let text = "(title: \"a\", until: \"5s\", steps: [
            (at: \"5s\", do: heal()),
            (at: \"6s\", do: heal()), (at: \"9s\", do: heal()),
        ], bookmarks: [(name: \"x\", at: \"7s\")])";
        let left = without_entries_after_end(text).expect("a scenario");
        let flat: String = left.split_whitespace().collect();
        assert_eq!(flat, "(title:\"a\",until:\"5s\",steps:[(at:\"5s\",do:heal()),],bookmarks:[])");
    }

    #[test]
    fn repetitions_are_removed_one_by_one() {
        let scenario = |steps: &str| format!("(title: \"a\", steps: [{steps}])");
        let entry =
            |at, times| format!("(times: {times}, every: \"2s\", at: \"{at}\", do: heal())");
        let text = scenario(&format!("{}, (at: \"2s\", do: heal())", entry("1s", 4)));
        let with_single = |steps: String| scenario(&format!("{steps}, (at: \"2s\", do: heal())"));

        assert_eq!(without_step(&text, 0), Some(with_single(entry("3s", 3))));
        assert_eq!(without_step(&text, 1), Some(scenario(&format!("{}, ", entry("1s", 4)))));
        let split = format!("{}, {}", entry("1s", 1), entry("5s", 2));
        assert_eq!(without_step(&text, 2), Some(with_single(split)));
        let cut = without_steps_after(&text, "3s".parse().unwrap());
        assert_eq!(cut, Some(with_single(entry("1s", 2))));
    }

    #[test]
    fn removing_a_step_by_index_uses_chronological_order() {
        let text = "(title: \"a\", steps: [(at: \"9s\", do: heal()), (at: \"3s\", do: heal())])";
        let first = without_step(text, 0).expect("a scenario");
        assert!(first.contains("9s") && !first.contains("3s"), "{first}");
        let second = without_step(text, 1).expect("a scenario");
        assert!(second.contains("3s") && !second.contains("9s"), "{second}");
        assert_eq!(
            without_step(text, 2).as_deref(),
            Some(text),
            "user actions are in no source file"
        );
    }
}
