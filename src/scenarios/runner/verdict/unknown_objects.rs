//! Finds objects that an expectation references but that never existed.
//!
//! `check` cannot know which objects a `kubectl` or `request` step creates, so it accepts every name in the
//! step's text. An expectation must not pass just because it refers to the wrong object.

use crate::api::{Kind, Object, ObjectKey};
use crate::judge::predicate_dependencies::{StateTopic, topics_read_by};
use crate::run::Run;
use crate::scenario::check::is_created_by_controllers;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::steps::Action;

/// Returns the first object in the expectation that never existed. Without a `kubectl` or `request` step, the loader
/// has already refused such a name.
pub(super) fn find_in_expectation(
    expectation: &Expectation,
    run: &Run,
) -> Option<(Kind, ObjectKey)> {
    let mut actions = run.plan().steps.iter().map(|step| &step.action.value);
    if !actions.any(|action| matches!(action, Action::Kubectl(_) | Action::Request(_))) {
        return None;
    }
    let find = |predicate: &Predicate| find_in_predicate(predicate, run);
    match expectation {
        Expectation::Always(spec) => find(&spec.that),
        Expectation::Never(spec) => find(&spec.that),
        Expectation::Eventually(spec) => find(&spec.that),
        Expectation::Settles(spec) => find(&spec.that),
        Expectation::Before(spec) => find(&spec.first).or_else(|| find(&spec.then)),
        Expectation::Count(spec) => {
            let Events::Event(filter) = &spec.of;
            find(&Predicate::Event(filter.clone()))
        }
        Expectation::Elections(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

fn find_in_predicate(predicate: &Predicate, run: &Run) -> Option<(Kind, ObjectKey)> {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        return parts.iter().find_map(|part| find_in_predicate(part, run));
    } else if let Predicate::Not(part) = predicate {
        return find_in_predicate(part, run);
    }
    topics_read_by(predicate).into_iter().find_map(|topic| {
        let (StateTopic::Object(kind, key) | StateTopic::EventsOf(kind, key)) = topic else {
            return None;
        };
        let is_excused = kind == Kind::Node
            || is_created_by_controllers(kind)
            || matches!(predicate, Predicate::Exists(_)) && has_failed_command(&key, run);
        (!is_excused && !is_known(kind, &key, run)).then_some((kind, key))
    })
}

/// Whether the object ever existed or is defined in a manifest.
fn is_known(kind: Kind, key: &ObjectKey, run: &Run) -> bool {
    let plan = run.plan();
    let is_match = |object: &Object| object.kind() == kind && object.key() == *key;
    run.seen().is_none_or(|observation| {
        observation.model.get(kind, key).is_some() || observation.facts.newest(kind, key).is_some()
    }) || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects)).any(is_match)
        || kind == Kind::Endpoints && is_known(Kind::Service, key, run)
}

/// Returns whether a command failed for an object with this name. If so, the object is missing because of
/// that failure, not because the name is wrong.
fn has_failed_command(key: &ObjectKey, run: &Run) -> bool {
    let mut errors = run.seen().into_iter().flat_map(|observation| observation.steps.errors());
    errors.any(|error| error.rejected_name().or(error.missing_name()) == Some(&key.name))
}
