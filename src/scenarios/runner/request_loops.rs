//! Stores the equal requests of a loop as one step with the field `again`, and reads such steps back.

use crate::kernel::{OrderedMap, SimTime, StableSort as _};
use crate::scenario::load::parse_action;
use crate::scenario::plan::PlannedStep;
use crate::scenario::steps::Action;
use crate::scenario::steps::request_repetitions::{RepetitionBudget, Repetitions};
use crate::simulation_texts::Lang;

/// How many equal requests make a loop. Fewer stay separate steps, which are easier to read.
pub(crate) const MIN_LOOP_REQUESTS: usize = 5;
/// How many other steps may lie between two equal requests of a loop.
pub(crate) const LOOP_WINDOW: usize = 32;

/// Whether a step is a request as Prova writes it, so that a field can be added at its end.
fn is_recorded_request(words: &str) -> bool {
    words.starts_with("request(method: ") && (words.ends_with("\")") || words.ends_with("\"#)"))
}

/// Whether the step at `index` is a request to an application that repeats a recent one.
pub(crate) fn is_repeated(steps: &[PlannedStep], index: usize) -> bool {
    let action = &steps[index].action;
    matches!(&action.value, Action::Request(request) if request.is_for_application())
        && steps[..index].iter().rev().take(LOOP_WINDOW).any(|other| other.action == *action)
}

/// Tells for each step whether it belongs to a loop.
fn find_looped_steps(steps: &[(SimTime, &str)]) -> Vec<bool> {
    // Each step points to the first of its equal requests, which holds their number.
    let (mut firsts, mut counts) = (Vec::with_capacity(steps.len()), vec![0; steps.len()]);
    for (index, (at, words)) in steps.iter().enumerate() {
        // Only their order in the file orders the steps of one instant.
        let shares_time = |other: Option<usize>| {
            other.and_then(|other| steps.get(other)).is_some_and(|(other, _)| other == at)
        };
        let can_loop = is_recorded_request(words)
            && !shares_time(index.checked_sub(1))
            && !shares_time(Some(index + 1));
        if !can_loop {
            firsts.push(None);
            continue;
        }
        let mut window = index.saturating_sub(LOOP_WINDOW)..index;
        let previous = window.rfind(|other| steps[*other].1 == *words);
        let first = previous.and_then(|previous| firsts[previous]).unwrap_or(index);
        counts[first] += 1;
        firsts.push(Some(first));
    }
    let is_looped =
        |first: Option<usize>| first.is_some_and(|first| counts[first] >= MIN_LOOP_REQUESTS);
    firsts.into_iter().map(is_looped).collect()
}

/// One step for each different request.
fn merge_equal_requests(requests: &[(SimTime, &str)]) -> Vec<(SimTime, String)> {
    let mut times: OrderedMap<&str, Vec<SimTime>> = OrderedMap::new();
    for (at, words) in requests {
        times.entry(*words).or_default().push(*at);
    }

    let mut merged = Vec::new();
    for (words, times) in &times {
        let mut repetitions = Repetitions::default();
        times.windows(2).for_each(|pair| repetitions.push(pair[1].since(pair[0])));
        let words = match words.strip_suffix(')') {
            Some(fields) if times.len() > 1 => format!("{fields}, again: \"{repetitions}\")"),
            Some(_) | None => (*words).to_owned(),
        };
        merged.push((times[0], words));
    }
    merged.stable_sort_by_key(|(at, _)| *at);
    merged
}

/// Sorts steps by time, and merges the requests of each loop.
///
/// Invariant: no merged step lasts beyond a step that belongs to no loop. The steps before a typed command are
/// therefore those that stand before it in the file.
pub fn compact_steps<'a>(
    steps: impl IntoIterator<Item = (SimTime, &'a str)>,
) -> Vec<(SimTime, String)> {
    let mut steps: Vec<(SimTime, &str)> = steps.into_iter().collect();
    steps.stable_sort_by_key(|(at, _)| *at);

    let (mut compact, mut start) = (Vec::new(), 0);
    for flags in find_looped_steps(&steps).chunk_by(|left, right| left == right) {
        let part = &steps[start..start + flags.len()];
        start += flags.len();
        if flags[0] {
            compact.extend(merge_equal_requests(part));
        } else {
            compact.extend(part.iter().map(|(at, words)| (*at, (*words).to_owned())));
        }
    }
    compact
}

/// The inverse of [`compact_steps`]: one step for each request, sorted by time.
///
/// Errors: a step with `again` is malformed or exceeds the limits.
pub fn expand_steps<'a>(
    steps: impl IntoIterator<Item = (SimTime, &'a str)>,
) -> Result<Vec<(SimTime, String)>, String> {
    let (mut expanded, mut budget) = (Vec::new(), RepetitionBudget::default());
    for (at, words) in steps {
        if words.contains("again")
            && let Action::Request(request) = parse_action(words, Lang::En)?
            && request.again.is_some()
        {
            let (single, repetitions) = budget.split(&request)?;
            let words = single.written();
            expanded.extend(repetitions.times(at).map(|at| (at, words.clone())));
        } else {
            expanded.push((at, words.to_owned()));
        }
    }
    expanded.stable_sort_by_key(|(at, _)| *at);
    Ok(expanded)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn step(kind: u8) -> String {
        match kind {
            0 => "heal".to_owned(),
            _ => format!(
                "request(method: \"POST\", path: \"/prova/network\", body: r#\"[{kind}]\"#)"
            ),
        }
    }

    fn borrowed(steps: &[(SimTime, String)]) -> impl Iterator<Item = (SimTime, &str)> {
        steps.iter().map(|(at, words)| (*at, words.as_str()))
    }

    #[test]
    fn two_loops_become_two_steps_on_each_side_of_another_step() {
        let kind = |index: u64| if index == 1000 { 0 } else { 1 + u8::from(index % 2 == 1) };
        let steps: Vec<_> = (0..=2000).map(|n| (SimTime::from_secs(n), step(kind(n)))).collect();
        let compact = compact_steps(borrowed(&steps));
        let times: Vec<u64> = compact.iter().map(|(at, _)| at.as_secs()).collect();
        assert_eq!(times, [0, 1, 1000, 1001, 1002]);
        assert!(compact[0].1.ends_with("\"#, again: \"2s*499\")"), "{}", compact[0].1);
    }

    proptest! {
        #[test]
        fn expanding_gives_back_every_step_in_its_order(
            gaps in prop::collection::vec((0..6_u64, 0..4_u8), 0..120),
        ) {
            let mut nanos = 0;
            let mut steps = Vec::new();
            for (gap, kind) in gaps {
                nanos += gap * 25_000_001;
                steps.push((SimTime::from_nanos(nanos), step(kind)));
            }
            let compact = compact_steps(borrowed(&steps));
            prop_assert_eq!(expand_steps(borrowed(&compact)), Ok(steps));
        }
    }
}
