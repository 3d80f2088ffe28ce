//! Incremental counts for predicates over many pods or nodes.
//!
//! Counting 150,000 pods again after each change of one would be quadratic. Where an object's
//! contribution depends on that object alone, the count follows the changes instead.

use crate::api::{Kind, Object, Pod, Resource as _};
use crate::observe::{CommittedState, ObjectChange, is_system_pod};
use crate::scenario::expect::predicate::{PodsPredicate, Predicate, Replicas};

use super::{Evaluation, is_ready, one, pod_count, pod_fits};

/// How many objects a predicate selects, and how many of them fit.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::lab) struct Tally {
    selected: u64,
    fitting: u64,
}

impl Tally {
    pub(super) fn of<'m>(
        selected: impl Iterator<Item = &'m Object>,
        fits: impl Fn(&Object) -> bool,
    ) -> Tally {
        let mut tally = Tally::default();
        selected.for_each(|object| tally.add(Some(fits(object))));
        tally
    }

    /// The result of `ready` or `available` over pods or nodes.
    pub(super) fn ready(self, what: &Replicas) -> Evaluation {
        let wanted = what.replicas.map_or(self.selected.max(1), u64::from);
        (self.fitting >= wanted, format!("ready {}/{wanted}", self.fitting))
    }

    /// The kind that a predicate counts, if its count can follow the changes.
    pub(in crate::lab) fn kind(predicate: &Predicate) -> Option<Kind> {
        if let Predicate::Ready(what) | Predicate::Available(what) = predicate {
            let of = &what.of.value;
            let is_counted = of.is_pattern() && matches!(of.kind, Kind::Pod | Kind::Node);
            return is_counted.then_some(of.kind);
        }
        let Predicate::Pods(what) = predicate else { return None };
        let is_counted = what.of.as_ref().is_none_or(|of| {
            let (kind, is_pattern) = (of.value.kind, of.value.is_pattern());
            kind == Kind::Namespace || kind == if is_pattern { Kind::Pod } else { Kind::Service }
        });
        is_counted.then_some(Kind::Pod)
    }

    /// Counts from nothing. None for a predicate that is not counted this way.
    pub(in crate::lab) fn count(predicate: &Predicate, model: &CommittedState) -> Option<Tally> {
        let mut tally = Tally::default();
        let all = model.all(Tally::kind(predicate)?);
        all.for_each(|object| tally.add(contribution(predicate, object, model)));
        Some(tally)
    }

    /// Follows the change of a counted object; whether that altered the count.
    pub(in crate::lab) fn follow(
        &mut self,
        predicate: &Predicate,
        change: &ObjectChange,
        model: &CommittedState,
    ) -> bool {
        let of = |object: &Option<Object>| contribution(predicate, object.as_ref()?, model);
        let (old, new) = (of(&change.old), of(&change.new));
        // The difference is meaningless where the Service changed in the same event. It is counted
        // from nothing then, so it only must not overflow.
        self.selected = self.selected.saturating_sub(u64::from(old.is_some()));
        self.fitting = self.fitting.saturating_sub(u64::from(old == Some(true)));
        self.add(new);
        old != new
    }

    /// The result of the predicate that was counted.
    pub(in crate::lab) fn result(self, predicate: &Predicate) -> Option<Evaluation> {
        if let Predicate::Ready(what) | Predicate::Available(what) = predicate {
            return Some(self.ready(what));
        }
        let Predicate::Pods(what) = predicate else { return None };
        Some(pod_count(what, self.fitting))
    }

    fn add(&mut self, contribution: Option<bool>) {
        self.selected += u64::from(contribution.is_some());
        self.fitting += u64::from(contribution == Some(true));
    }
}

/// Whether an object fits; none if the predicate does not select it.
fn contribution(predicate: &Predicate, object: &Object, model: &CommittedState) -> Option<bool> {
    if let Predicate::Ready(what) | Predicate::Available(what) = predicate {
        let meta = object.meta();
        let is_selected = what.of.value.matches(object.kind(), &meta.namespace, &meta.name);
        return is_selected.then(|| is_ready(object));
    }
    let (Predicate::Pods(what), Some(pod)) = (predicate, Pod::of(object)) else { return None };
    selects(what, pod, model).then(|| pod_fits(what, pod))
}

fn selects(what: &PodsPredicate, pod: &Pod, model: &CommittedState) -> bool {
    let Some(of) = what.of.as_ref().map(|of| &of.value) else { return !is_system_pod(pod) };
    let meta = &pod.metadata;
    if of.kind != Kind::Service {
        return of.matches(Kind::Namespace, "", &meta.namespace)
            || of.matches(Kind::Pod, &meta.namespace, &meta.name);
    }
    let Some(Object::Service(service)) = one(of, model) else { return false };
    let selector = &service.spec.selector;
    meta.namespace == of.namespace.as_str()
        && !selector.is_empty()
        && meta.labels.contains_all(selector)
}
