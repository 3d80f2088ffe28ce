//! Objects that an expectation names and that never existed.
//!
//! `check` cannot know what a `kubectl` or `request` step creates, so it accepts every name in the step's
//! text. An expectation that holds only because it names the wrong object must not pass.

use crate::api::{Kind, Object, ObjectKey};
use crate::lab::judge::predicate_dependencies::{Topic, read_by};
use crate::lab::run::Run;
use crate::observe::FactKind;
use crate::scenario::check::is_created_by_controllers;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::steps::Action;
use crate::wire::Note;

/// The first object of an expectation that only such a step mentions, and that was never there.
pub(super) fn first_in(expectation: &Expectation, run: &Run) -> Option<(Kind, ObjectKey)> {
    let steps = run.plan().steps.iter();
    let texts: Vec<&str> = steps.filter_map(|step| text_of(&step.action.value)).collect();
    if texts.is_empty() {
        return None;
    }
    let find = |predicate: &Predicate| unknown(predicate, &texts, run);
    match expectation {
        Expectation::Always(it) => find(&it.that),
        Expectation::Never(it) => find(&it.that),
        Expectation::Eventually(it) => find(&it.that),
        Expectation::Settles(it) => find(&it.that),
        Expectation::Before(it) => find(&it.first).or_else(|| find(&it.then)),
        Expectation::Count(it) => {
            let Events::Event(filter) = &it.of;
            find(&Predicate::Event(filter.clone()))
        }
        Expectation::Guarantee(_) | Expectation::Requests(_) | Expectation::Upkeep(_) => None,
    }
}

fn text_of(action: &Action) -> Option<&str> {
    if let Action::Kubectl(kubectl) = action {
        return Some(&kubectl.command.value);
    }
    let Action::Request(request) = action else { return None };
    request.body.as_ref().map(|body| body.value.as_str())
}

fn unknown(predicate: &Predicate, texts: &[&str], run: &Run) -> Option<(Kind, ObjectKey)> {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        return parts.iter().find_map(|part| unknown(part, texts, run));
    } else if let Predicate::Not(part) = predicate {
        return unknown(part, texts, run);
    }
    read_by(predicate).into_iter().find_map(|topic| {
        let (Topic::Object(kind, key) | Topic::EventsOf(kind, key)) = topic else { return None };
        let is_mentioned = texts.iter().any(|text| text.contains(key.name.as_str()));
        let is_excused = kind == Kind::Node
            || is_created_by_controllers(kind)
            || matches!(predicate, Predicate::Exists(_)) && was_refused(&key, run);
        (is_mentioned && !is_excused && !is_known(kind, &key, run)).then_some((kind, key))
    })
}

/// Whether the object existed at some time, or stands in a manifest.
fn is_known(kind: Kind, key: &ObjectKey, run: &Run) -> bool {
    let plan = run.plan();
    let is_it = |object: &Object| object.kind() == kind && object.key() == *key;
    run.seen().is_none_or(|seen| {
        seen.model.get(kind, key).is_some() || seen.facts.newest(kind, key).is_some()
    }) || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects)).any(is_it)
}

/// Whether a command failed over an object of this name: then it is a finding that it does not exist.
fn was_refused(key: &ObjectKey, run: &Run) -> bool {
    let quoted = format!("\"{}\"", key.name);
    run.seen().into_iter().flat_map(|seen| seen.facts.iter()).any(|(_, fact)| {
        matches!(&fact.what, FactKind::Noted(Note::Kubectl { outcome: Some(Err(why)), .. })
            if why.contains(&quoted))
    })
}
