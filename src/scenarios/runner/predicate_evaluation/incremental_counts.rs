//! Incremental counts for predicates over many pods or nodes.
//!
//! Recounting 150,000 pods after every change would be quadratic. If an object's contribution depends only on
//! that object, the count is updated incrementally.

use crate::api::{Kind, Object, Pod, Resource as _};
use crate::observe::{CommittedState, ObjectChange, is_system_pod};
use crate::observed_value::{ObservedValue, ReplicaCount};
use crate::scenario::expect::predicate::{PodsPredicate, Predicate, Replicas};

use super::{Evaluation, evaluate_pod_count, get_object, is_ready, pod_matches};

/// The number of objects that a predicate selects, and how many satisfy it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MatchCount {
    selected: u64,
    matching: u64,
}

impl MatchCount {
    pub(super) fn from_objects<'m>(
        selected: impl Iterator<Item = &'m Object>,
        fits: impl Fn(&Object) -> bool,
    ) -> MatchCount {
        let mut tally = MatchCount::default();
        selected.for_each(|object| tally.add_contribution(Some(fits(object))));
        tally
    }

    /// The result of `ready` or `available` over pods or nodes.
    pub(super) fn evaluate_readiness(self, spec: &Replicas) -> Evaluation {
        let desired = spec.replicas.map_or(self.selected.max(1), u64::from);
        let count = ReplicaCount::new(self.matching.cast_signed(), desired.cast_signed());
        Evaluation::new(self.matching >= desired, ObservedValue::Ready(count))
    }

    /// The kind that a predicate counts, if it can be counted incrementally.
    pub(crate) fn counted_kind(predicate: &Predicate) -> Option<Kind> {
        if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
            let target = &spec.of.value;
            let is_counted = target.is_pattern() && matches!(target.kind, Kind::Pod | Kind::Node);
            return is_counted.then_some(target.kind);
        }
        let Predicate::Pods(spec) = predicate else { return None };
        let is_counted = spec.of.as_ref().is_none_or(|target| {
            let (kind, is_pattern) = (target.value.kind, target.value.is_pattern());
            kind == Kind::Namespace || kind == if is_pattern { Kind::Pod } else { Kind::Service }
        });
        is_counted.then_some(Kind::Pod)
    }

    /// Counts from scratch. Returns `None` if the predicate cannot be counted incrementally.
    pub(crate) fn count_from_scratch(
        predicate: &Predicate,
        model: &CommittedState,
    ) -> Option<MatchCount> {
        let mut tally = MatchCount::default();
        let all = model.all(MatchCount::counted_kind(predicate)?);
        all.for_each(|object| tally.add_contribution(match_object(predicate, object, model)));
        Some(tally)
    }

    /// Updates the count for an object change. Returns whether the count changed.
    pub(crate) fn apply_change(
        &mut self,
        predicate: &Predicate,
        change: &ObjectChange,
        model: &CommittedState,
    ) -> bool {
        let evaluate = |object: &Option<Object>| match_object(predicate, object.as_ref()?, model);
        let (old, new) = (evaluate(&change.old), evaluate(&change.new));
        // If the Service changed in the same event, the delta is wrong and a recount follows, so just avoid
        // overflow.
        self.selected = self.selected.saturating_sub(u64::from(old.is_some()));
        self.matching = self.matching.saturating_sub(u64::from(old == Some(true)));
        self.add_contribution(new);
        old != new
    }

    /// Evaluates the predicate from the counts.
    pub(crate) fn evaluate_from_counts(self, predicate: &Predicate) -> Option<Evaluation> {
        if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
            return Some(self.evaluate_readiness(spec));
        }
        let Predicate::Pods(spec) = predicate else { return None };
        Some(evaluate_pod_count(spec, self.matching))
    }

    fn add_contribution(&mut self, contribution: Option<bool>) {
        self.selected += u64::from(contribution.is_some());
        self.matching += u64::from(contribution == Some(true));
    }
}

/// Whether an object satisfies the predicate, or `None` if it is not selected.
fn match_object(predicate: &Predicate, object: &Object, model: &CommittedState) -> Option<bool> {
    if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
        let meta = object.meta();
        let is_selected = spec.of.value.matches(object.kind(), &meta.namespace, &meta.name);
        return is_selected.then(|| is_ready(object));
    }
    let (Predicate::Pods(spec), Some(pod)) = (predicate, Pod::of(object)) else { return None };
    selects_pod(spec, pod, model).then(|| pod_matches(spec, pod))
}

fn selects_pod(spec: &PodsPredicate, pod: &Pod, model: &CommittedState) -> bool {
    let Some(target) = spec.of.as_ref().map(|target| &target.value) else {
        return !is_system_pod(pod);
    };
    let meta = &pod.metadata;
    if target.kind != Kind::Service {
        return target.matches(Kind::Namespace, "", &meta.namespace)
            || target.matches(Kind::Pod, &meta.namespace, &meta.name);
    }
    let Some(Object::Service(service)) = get_object(target, model) else { return false };
    let selector = &service.spec.selector;
    meta.namespace == target.namespace.as_str()
        && !selector.is_empty()
        && meta.labels.contains_all(selector)
}
