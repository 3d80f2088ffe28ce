//! Reports an expectation that was decided by something from before its window, and suggests the one that was
//! probably meant.

use crate::kernel::Span;
use crate::predicate_evaluation::scenario_syntax::{Call, expectation_of, write_predicate};
use crate::run::Run;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::verdict::Untested;

use super::object_history::ObjectHistory;
use super::{leaves_of, messages};

/// Reports an `eventually` that was met only by the state from before a step.
pub(super) fn check_prior_state(
    (number, expectation): (usize, &Expectation),
    run: &Run,
) -> Option<Untested> {
    let Expectation::Eventually(spec) = expectation else { return None };
    let state = run.evaluator().ended_prior_state(number)?;
    let settles = expectation_of("settles", &spec.that)
        .time("from", Some(spec.from.value.0))
        .time("within", spec.within.as_ref().map(|within| within.value.0));
    let found =
        messages::PRIOR_STATE.with_times(&[("step", state.step_at), ("at", state.ended_at)]);
    Some(found.suggest([settles.finish()]))
}

/// The time at which the window ends, if it is written.
fn written_end(expectation: &Expectation) -> Option<Span> {
    if let Expectation::Always(spec) | Expectation::Never(spec) = expectation {
        return Some(spec.until.as_ref()?.value.0);
    }
    let (Expectation::Eventually(spec) | Expectation::Settles(spec)) = expectation else {
        return None;
    };
    Some(spec.from.value.0 + spec.within.as_ref()?.value.0)
}

/// Reports an expectation that only an Event, an answer or an audit entry from before `from` decides.
pub(super) fn check_earlier_match(
    (number, expectation): (usize, &Expectation),
    history: &ObjectHistory<'_>,
) -> Option<Untested> {
    let run = history.run;
    let leaf = run.evaluator().deciding_earlier_match(number, run.now(), history.observation)?;
    let leaves = leaves_of(expectation);
    let (_, wanted) = *leaves.iter().find(|(other, _)| *other == leaf)?;
    let (from, text) = (expectation.begins().0, write_predicate(leaf));

    // `always` cannot ask for a match within the window, so it probably means one by the window's start.
    let is_throughout = matches!(expectation, Expectation::Always(_) | Expectation::Never(_));
    let is_event = matches!(leaf, Predicate::Event(_));
    let is_counted = is_event && !(wanted && is_throughout);
    let meant = if is_counted {
        let count = Call::new("count").named("of", Some(&text));
        let count = count.named("at_least", wanted.then_some(1));
        let count = count.named("exactly", (!wanted).then_some(0));
        Some(count.time("from", Some(from)).time("until", written_end(expectation)).finish())
    } else {
        wanted.then(|| expectation_of("eventually", leaf).time("within", Some(from)).finish())
    };

    let message = if is_event { messages::EARLIER_EVENT } else { messages::EARLIER_MATCH };
    let found = message.with(&[("predicate", &text), ("from", &from)]);
    match meant {
        Some(meant) if leaves.len() > 1 => {
            Some(messages::with_separate_expectation(&found, &meant))
        }
        Some(_) | None => Some(found.suggest(meant)),
    }
}
