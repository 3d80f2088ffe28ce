//! Runs scenarios for the book, to compute its numbers and the contents of its animations.
//!
//! Every value is a whole number of thousandths, so that the prose rounds it and nothing else does.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::kernel::{SimTime, Span};
use crate::lab::{Options, Outcome, Run, event_fits};
use crate::observe::{Fact, Observation, What};
use crate::scenario::Overrides;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::load;
use crate::scenario::plan::Plan;
use crate::scenario::render_diagnostics;
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::Sources;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::Lang;
use crate::wire::Note;

use super::animation_lane_state::{count, found};
use super::chapter_ron_schema::{Number, Quantity};
use super::scenario_input_values::amount;

/// Thousandths in a whole.
pub const WHOLE: u64 = 1000;

/// How far a run goes on between two looks at whether all is answered.
const BITE: Span = Span::secs(10);

/// The plan of a scenario with another seed and some settings changed.
///
/// Errors: what is wrong with the scenario or the settings, in words.
pub fn plan(
    file: &str,
    (seed, settings): (Option<u64>, &[String]),
    sources: &dyn Sources,
) -> Result<Plan, String> {
    let overrides = Overrides { seed, settings: settings.to_vec(), ..Overrides::default() };
    let loaded = load(&[file], &overrides, sources);
    loaded.value.ok_or_else(|| {
        render_diagnostics::all_to_text(&loaded.diagnostics, &loaded.files, Lang::Tr)
    })
}

/// Begins a run that answers these expectations and no others.
pub(super) fn begin(mut plan: Plan, expect: Vec<Expectation>) -> Result<Run, String> {
    plan.expect = expect.into_iter().map(Spanned::bare).collect();
    Run::new(Arc::new(plan), Options::default()).map_err(|why| why.to_string())
}

/// The moment a duration after the beginning.
pub(super) fn moment(after: Duration) -> SimTime {
    SimTime::ZERO + after.0
}

/// What each number is in a run of this plan; none for what never came.
///
/// Errors: the run cannot begin.
pub fn measure(plan: Plan, numbers: &[&Number]) -> Result<Vec<Option<u64>>, String> {
    let end = plan.until;
    let awaited: Vec<Expectation> = numbers.iter().flat_map(|one| firsts(one)).collect();
    let waits = awaited.len();
    let mut run = begin(plan, awaited)?;
    // Requests are counted at the edges of each window.
    let moments: BTreeSet<SimTime> = numbers.iter().flat_map(|one| looks(one, end)).collect();
    let mut stood: Vec<Option<u64>> = vec![None; numbers.len()];
    let mut counts: BTreeMap<(SimTime, &str), (u64, u64)> = BTreeMap::new();
    for at in moments {
        run.play_until(at);
        for client in numbers.iter().filter_map(|one| client(&one.of)) {
            let requests = run.seen().map_or((0, 0), |seen| seen.metrics.requests_of(Some(client)));
            counts.insert((at, client), requests);
        }
        for (one, value) in numbers.iter().zip(&mut stood).filter(|it| moment(it.0.from) == at) {
            *value = standing(&one.of, &run);
        }
    }
    while !run.is_over() && held(&run).len() < waits {
        run.play_until(run.now() + BITE);
    }
    let outcomes = run.outcomes();
    let mut moments = outcomes.iter().map(|outcome| match outcome {
        Outcome::Held(at) => *at,
        Outcome::Broken(_) => None,
    });
    let values = numbers.iter().zip(stood).map(|(one, stood)| {
        let [from, until] = edges(one, end);
        let window = |client: &str| {
            let at = |edge: SimTime| counts.get(&(edge, client)).copied().unwrap_or_default();
            let ((served_before, lost_before), (served, lost)) = (at(from), at(until));
            (served - served_before, lost - lost_before)
        };
        match &one.of {
            Quantity::Pods(_) | Quantity::Field(_) => stood,
            Quantity::Writes(percent) => {
                let span = run.seen()?.metrics.write_latency.percentile(*percent)?;
                Some(span.as_nanos() / 1_000)
            }
            Quantity::Files(pod) => {
                let at = files_written(run.seen()?, pod, from)?;
                Some(at.since(from).as_millis())
            }
            Quantity::First(_) => {
                let at = moments.next().flatten();
                let since = if one.since.is_some() { moments.next().flatten()? } else { from };
                at.filter(|at| *at >= since).map(|at| at.since(since).as_millis())
            }
            Quantity::FirstLost(client) => {
                let before = counts.get(&(from, client.as_str()))?.1;
                let mut later = counts.iter().filter(|((at, who), _)| *at > from && who == client);
                let found = later.find(|((at, _), (_, lost))| *at <= until && *lost > before);
                found.map(|((at, _), _)| at.since(from).as_millis())
            }
            Quantity::Lost(client) => Some(window(client).1 * WHOLE),
            Quantity::Asked(client) => Some((window(client).0 + window(client).1) * WHOLE),
            Quantity::LostShare(client) => {
                let (served, lost) = window(client);
                (lost * 100 * WHOLE).checked_div(served + lost)
            }
            Quantity::Event(filter) => {
                let fits = |event: &crate::api::Event| event_fits(filter, event);
                let seen: &Observation = run.seen()?;
                Some(seen.metrics.events_between(from, until, fits) * WHOLE)
            }
        }
    });
    Ok(values.collect())
}

/// From when and until when a number is counted in a run that lasts until `end`.
fn edges(one: &Number, end: SimTime) -> [SimTime; 2] {
    [moment(one.from), one.until.map_or(end, moment)]
}

/// When the run is looked at for a number.
fn looks(one: &Number, end: SimTime) -> Vec<SimTime> {
    let [from, until] = edges(one, end);
    match one.of {
        Quantity::First(_) => Vec::new(),
        Quantity::Pods(_) | Quantity::Field(_) => vec![from],
        Quantity::FirstLost(_) => {
            let tenths = (0..).map(|tenth| from + Span::millis(100 * tenth));
            tenths.take_while(|at| *at < until).chain([until]).collect()
        }
        Quantity::Lost(_)
        | Quantity::Asked(_)
        | Quantity::LostShare(_)
        | Quantity::Event(_)
        | Quantity::Files(_)
        | Quantity::Writes(_) => vec![from, until],
    }
}

/// What is so now; none for what is counted over a time.
fn standing(of: &Quantity, run: &Run) -> Option<u64> {
    if let Quantity::Pods(pods) = of {
        return Some(count(run, pods) * WHOLE);
    }
    let Quantity::Field(whole) = of else { return None };
    let value = found(run, whole)?;
    value.as_u64().map(|whole| whole * WHOLE).or_else(|| amount(value.as_str()?))
}

fn client(of: &Quantity) -> Option<&str> {
    match of {
        Quantity::FirstLost(client)
        | Quantity::Lost(client)
        | Quantity::Asked(client)
        | Quantity::LostShare(client) => Some(client),
        Quantity::First(_)
        | Quantity::Event(_)
        | Quantity::Files(_)
        | Quantity::Writes(_)
        | Quantity::Pods(_)
        | Quantity::Field(_) => None,
    }
}

/// When the files of a pod were written anew for the first time after a moment.
pub(super) fn files_written(seen: &Observation, pod: &str, after: SimTime) -> Option<SimTime> {
    let is_it = |fact: &&Fact| {
        let What::Noted(Note::Files { pod: whose, .. }) = &fact.what else { return false };
        fact.at > after && whose.name == pod
    };
    seen.facts.iter().map(|(_, fact)| fact).find(is_it).map(|fact| fact.at)
}

/// What must be waited for, the end before the beginning; nothing when it is only counted.
fn firsts(one: &Number) -> Vec<Expectation> {
    let Quantity::First(that) = &one.of else { return Vec::new() };
    std::iter::once(that).chain(&one.since).map(|that| eventually(that, one.from)).collect()
}

/// That something holds from some moment on.
pub(super) fn eventually(that: &Predicate, from: Duration) -> Expectation {
    Expectation::Eventually(Sometime {
        that: that.clone(),
        from: Spanned::bare(from),
        within: None,
        note: String::new(),
    })
}

fn held(run: &Run) -> Vec<Outcome> {
    run.outcomes().into_iter().filter(|one| !one.is_broken()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::book::chapter_ron_schema;
    use crate::book::source_loader::Disk;

    #[test]
    fn numbers_come_from_the_run_and_what_never_comes_is_none() {
        let text = r#"(numbers: [
            (name: "a", of: first(event(reason: "Scheduled")), from: "5s"),
            (name: "b", of: first(event(reason: "Evicted"))),
            (name: "c", of: event(reason: "Scheduled")),
            (name: "g", of: first(event(reason: "Pulled", about: "pod/ilk-pod")), since: event(reason: "Pulling", about: "pod/ilk-pod")),
            (name: "d", of: pods(of: "pod/ilk-pod"), from: "4s"),
            (name: "e", of: pods(of: "pod/ilk-pod"), from: "6s"),
            (name: "f", of: field(of: "pod/ilk-pod", path: "spec.terminationGracePeriodSeconds"), from: "6s"),
        ])"#;
        let stages = chapter_ron_schema::parse("x.ron", text).value.expect("readable");
        let numbers: Vec<&Number> = stages[0].numbers.iter().collect();
        let disk = Disk(std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../..")));
        let plan = plan("scenarios/first-pod.ron", (None, &[]), &disk).expect("a plan");
        let found = measure(plan, &numbers).expect("a run");
        assert!(found[0].is_some_and(|after| after < WHOLE), "{found:?}");
        assert_eq!((found[1], found[2]), (None, Some(WHOLE)));
        assert!(found[3].is_some_and(|pull| pull.abs_diff(3 * WHOLE) < 200), "{found:?}");
        assert_eq!(found[4..], [Some(0), Some(WHOLE), Some(30 * WHOLE)]);
    }
}
