//! Runs scenarios for the book, to compute its numbers and the contents of its animations.
//!
//! Every value is an integer in thousandths, so rounding happens only when the prose is formatted.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::kernel::{SimTime, Span};
use crate::observe::{Fact, FactKind, Observation};
use crate::runner::{ExpectationOutcome, Run, RunOptions, event_matches};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::Sources;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{Overrides, load, render_diagnostics};
use crate::ui_texts::Lang;
use crate::wire::Note;

use super::animation_lane_state::{count_pods, field_value};
use super::scenario_input_values::parse_amount;
use crate::loading::chapter_ron_schema::{MeasuredNumber, MeasuredQuantity};

/// The fixed-point scale: values are stored in thousandths.
pub const SCALE: u64 = 1000;

/// The simulated time between checks of whether all awaited events have occurred.
const POLL_INTERVAL: Span = Span::secs(10);

/// Loads a scenario, overriding its seed and some settings.
///
/// Errors: the rendered diagnostics.
pub fn load_plan(
    file: &str,
    (seed, settings): (Option<u64>, &[String]),
    sources: &dyn Sources,
) -> Result<Plan, String> {
    let overrides = Overrides { seed, settings: settings.to_vec(), ..Overrides::default() };
    let loaded = load(&[file], &overrides, sources);
    loaded.value.ok_or_else(|| {
        render_diagnostics::render_all_with_summary(&loaded.diagnostics, &loaded.files, Lang::Tr)
    })
}

/// Starts a run with `expect` in place of the plan's expectations.
pub(crate) fn start_run(mut plan: Plan, expect: Vec<Expectation>) -> Result<Run, String> {
    plan.expect = expect.into_iter().map(Spanned::bare).collect();
    Run::new(Arc::new(plan), RunOptions::default()).map_err(|error| error.to_string())
}

pub(crate) fn to_sim_time(after: Duration) -> SimTime {
    SimTime::ZERO + after.0
}

/// Measures each number in one run of `plan`. A result is `None` if its event never occurred.
///
/// Errors: the run cannot start.
pub fn measure_numbers_in_run(
    plan: Plan,
    numbers: &[&MeasuredNumber],
) -> Result<Vec<Option<u64>>, String> {
    let end = plan.until;
    let awaited: Vec<Expectation> =
        numbers.iter().flat_map(|number| awaited_expectations(number)).collect();
    let waits = awaited.len();
    let mut run = start_run(plan, awaited)?;
    // Request counts are sampled at the start and end of each measurement window.
    let times: BTreeSet<SimTime> =
        numbers.iter().flat_map(|number| sample_times(number, end)).collect();
    let mut instant: Vec<Option<u64>> = vec![None; numbers.len()];
    let mut counts: BTreeMap<(SimTime, &str), (u64, u64)> = BTreeMap::new();
    for at in times {
        run.play_until(at);
        for client in numbers.iter().filter_map(|number| client_name(&number.of)) {
            let requests = run
                .seen()
                .map_or((0, 0), |observation| observation.metrics.requests_of(Some(client)));
            counts.insert((at, client), requests);
        }
        for (number, value) in
            numbers.iter().zip(&mut instant).filter(|pair| to_sim_time(pair.0.from) == at)
        {
            *value = measure_current_value(&number.of, &run);
        }
    }
    let mut times = await_expectations(&mut run, waits).into_iter();
    let values = numbers.iter().zip(instant).map(|(number, instant)| {
        let [from, until] = time_window(number, end);
        let window = |client: &str| {
            let at = |edge: SimTime| counts.get(&(edge, client)).copied().unwrap_or_default();
            let ((served_before, lost_before), (served, lost)) = (at(from), at(until));
            (served - served_before, lost - lost_before)
        };
        match &number.of {
            MeasuredQuantity::Pods(_) | MeasuredQuantity::Field(_) => instant,
            MeasuredQuantity::Writes(percent) => {
                let span = run.seen()?.metrics.write_latency.percentile(*percent)?;
                Some(span.as_nanos() / 1_000)
            }
            MeasuredQuantity::Files(pod) => {
                let at = first_file_update_time(run.seen()?, pod, from)?;
                Some(at.since(from).as_millis())
            }
            MeasuredQuantity::First(_) => {
                let at = times.next().flatten();
                let since = if number.since.is_some() { times.next().flatten()? } else { from };
                at.filter(|at| *at >= since).map(|at| at.since(since).as_millis())
            }
            MeasuredQuantity::FirstLost(client) => {
                let before = counts.get(&(from, client.as_str()))?.1;
                let mut later =
                    counts.iter().filter(|((at, name), _)| *at > from && name == client);
                let found = later.find(|((at, _), (_, lost))| *at <= until && *lost > before);
                found.map(|((at, _), _)| at.since(from).as_millis())
            }
            MeasuredQuantity::Lost(client) => Some(window(client).1 * SCALE),
            MeasuredQuantity::Asked(client) => Some((window(client).0 + window(client).1) * SCALE),
            MeasuredQuantity::LostShare(client) => {
                let (served, lost) = window(client);
                (lost * 100 * SCALE).checked_div(served + lost)
            }
            MeasuredQuantity::Event(filter) => {
                let is_match = |event: &crate::api::Event| event_matches(filter, event);
                let observation: &Observation = run.seen()?;
                Some(observation.metrics.events_between(from, until, is_match) * SCALE)
            }
        }
    });
    Ok(values.collect())
}

/// Runs until `waits` expectations are met or the run ends, and returns when each was met.
fn await_expectations(run: &mut Run, waits: usize) -> Vec<Option<SimTime>> {
    while !run.is_over() && met_expectations(run).len() < waits {
        run.play_until(run.now() + POLL_INTERVAL);
    }
    let outcomes = run.outcomes();
    let times = outcomes.iter().map(|outcome| match outcome {
        ExpectationOutcome::Held(at) => *at,
        ExpectationOutcome::Broken(_) => None,
    });
    times.collect()
}

/// The start and end of a measurement in a run that lasts until `end`.
fn time_window(number: &MeasuredNumber, end: SimTime) -> [SimTime; 2] {
    [to_sim_time(number.from), number.until.map_or(end, to_sim_time)]
}

fn sample_times(number: &MeasuredNumber, end: SimTime) -> Vec<SimTime> {
    let [from, until] = time_window(number, end);
    match number.of {
        MeasuredQuantity::First(_) => Vec::new(),
        MeasuredQuantity::Pods(_) | MeasuredQuantity::Field(_) => vec![from],
        MeasuredQuantity::FirstLost(_) => {
            let tenths = (0..).map(|tenth| from + Span::millis(100 * tenth));
            tenths.take_while(|at| *at < until).chain([until]).collect()
        }
        MeasuredQuantity::Lost(_)
        | MeasuredQuantity::Asked(_)
        | MeasuredQuantity::LostShare(_)
        | MeasuredQuantity::Event(_)
        | MeasuredQuantity::Files(_)
        | MeasuredQuantity::Writes(_) => vec![from, until],
    }
}

/// The current value of a quantity, or `None` if it is measured over a period.
fn measure_current_value(quantity: &MeasuredQuantity, run: &Run) -> Option<u64> {
    if let MeasuredQuantity::Pods(pods) = quantity {
        return Some(count_pods(run, pods) * SCALE);
    }
    let MeasuredQuantity::Field(field) = quantity else { return None };
    let value = field_value(run, field)?;
    value.as_u64().map(|integer| integer * SCALE).or_else(|| parse_amount(value.as_str()?))
}

fn client_name(quantity: &MeasuredQuantity) -> Option<&str> {
    match quantity {
        MeasuredQuantity::FirstLost(client)
        | MeasuredQuantity::Lost(client)
        | MeasuredQuantity::Asked(client)
        | MeasuredQuantity::LostShare(client) => Some(client),
        MeasuredQuantity::First(_)
        | MeasuredQuantity::Event(_)
        | MeasuredQuantity::Files(_)
        | MeasuredQuantity::Writes(_)
        | MeasuredQuantity::Pods(_)
        | MeasuredQuantity::Field(_) => None,
    }
}

/// The first time after `after` at which a pod's mounted files were rewritten.
pub(super) fn first_file_update_time(
    observation: &Observation,
    pod: &str,
    after: SimTime,
) -> Option<SimTime> {
    let is_match = |fact: &&Fact| {
        let FactKind::Noted(Note::Files { pod: key, .. }) = &fact.what else { return false };
        fact.at > after && key.name == pod
    };
    observation.facts.iter().map(|(_, fact)| fact).find(is_match).map(|fact| fact.at)
}

/// Returns the expectations for a `First` measurement: its end condition, followed by its start condition if
/// it has one.
fn awaited_expectations(number: &MeasuredNumber) -> Vec<Expectation> {
    let MeasuredQuantity::First(predicate) = &number.of else { return Vec::new() };
    std::iter::once(predicate)
        .chain(&number.since)
        .map(|predicate| build_eventually_expectation(predicate, number.from))
        .collect()
}

/// The expectation that `predicate` holds at some time after `from`.
pub(crate) fn build_eventually_expectation(predicate: &Predicate, from: Duration) -> Expectation {
    Expectation::Eventually(Sometime {
        that: predicate.clone(),
        from: Spanned::bare(from),
        within: None,
        note: String::new(),
    })
}

fn met_expectations(run: &Run) -> Vec<ExpectationOutcome> {
    run.outcomes().into_iter().filter(|outcome| !outcome.is_broken()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::loading::chapter_ron_schema;
    use crate::loading::source_loader::ProjectDirectory;

    #[test]
    fn measurement_returns_event_time_or_count_and_none_for_a_missing_event() {
        let text = r#"(numbers: [
            (name: "a", of: first(event(reason: "Scheduled")), from: "5s"),
            (name: "b", of: first(event(reason: "Evicted"))),
            (name: "c", of: event(reason: "Scheduled")),
            (name: "g", of: first(event(reason: "Pulled", about: "pod/ilk-pod")), since: event(reason: "Pulling", about: "pod/ilk-pod")),
            (name: "d", of: pods(of: "pod/ilk-pod"), from: "4s"),
            (name: "e", of: pods(of: "pod/ilk-pod"), from: "6s"),
            (name: "f", of: field(of: "pod/ilk-pod", path: "spec.terminationGracePeriodSeconds"), from: "6s"),
        ])"#;
        let stages =
            chapter_ron_schema::parse_chapter_specs("x.ron", text).value.expect("readable");
        let numbers: Vec<&MeasuredNumber> = stages[0].numbers.iter().collect();
        let disk = ProjectDirectory(std::path::Path::new(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../.."
        )));
        let plan = load_plan("scenarios/first-pod.ron", (None, &[]), &disk).expect("a plan");
        let values = measure_numbers_in_run(plan, &numbers).expect("a run");
        assert!(values[0].is_some_and(|after| after < SCALE), "{values:?}");
        assert_eq!((values[1], values[2]), (None, Some(SCALE)));
        assert!(values[3].is_some_and(|pull| pull.abs_diff(3 * SCALE) < 200), "{values:?}");
        assert_eq!(values[4..], [Some(0), Some(SCALE), Some(30 * SCALE)]);
    }
}
