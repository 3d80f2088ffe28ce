//! Finds the predicate that had no sample to examine when an expectation was decided.
//!
//! Without a sample, `holds` and `linearizable` are true, and `etcd(serving)`, `data` and a bounded `field` are
//! false, whatever the cluster does.

use std::sync::Arc;

use crate::kernel::SimTime;
use crate::observe::{LoadSamples, Observation};
use crate::observed_value::ObservedValue;
use crate::predicate_evaluation::{evaluate_predicate, holds_with_leaves, signed_leaves};
use crate::scenario::expect::field_type::parse_amount;
use crate::scenario::expect::predicate::{EtcdState, FieldPredicate, Predicate};
use crate::wire::etcd_properties::Property;

use super::cached_predicate::{CachedLeaf, CachedPredicate};

/// What an expectation had no sample of.
#[derive(Clone, Debug)]
pub(crate) enum MissingSample {
    /// This predicate had examined nothing by this time.
    Predicate(Arc<Predicate>, SimTime),
    /// No client sent a request.
    Request,
    /// Requests were sent, but none got the answer that this bound measures.
    Answer(&'static str),
}

pub(super) fn load_samples(observation: &Observation) -> LoadSamples {
    observation.etcd_checks().map(|checks| checks.samples()).unwrap_or_default()
}

/// Whether the predicate had something to examine: a ready pod for `data`, or a number for a
/// `field` with bounds.
pub(super) fn is_sample(predicate: &Predicate, observed: &ObservedValue) -> bool {
    let Predicate::Field(FieldPredicate { is: None, .. }) = predicate else {
        return *observed != ObservedValue::NoReadyPod;
    };
    if let ObservedValue::OfObject(_, value) = observed {
        return is_sample(predicate, value);
    }
    matches!(observed, ObservedValue::Field { value, .. } if parse_amount(value).is_some())
}

/// The inputs of the search for a predicate without a sample.
pub(super) struct SampleCheck<'a> {
    pub(super) observation: &'a Observation,
    /// The samples when the window opened.
    pub(super) at_opening: &'a LoadSamples,
    pub(super) is_broken: bool,
}

impl SampleCheck<'_> {
    fn has_no_sample(&self, leaf: &CachedLeaf) -> bool {
        let predicate = leaf.predicate.as_ref();
        if let Predicate::Holds(spec) = predicate {
            // A bare `holds()` includes the properties of the members, which need no load.
            let property = spec.property.as_ref().and_then(|name| Property::named(&name.value));
            let samples = load_samples(self.observation);
            property.and_then(|property| samples.of_property(property)) == Some(0)
                && evaluate_predicate(predicate, self.observation).holds
        } else if let Predicate::Etcd(EtcdState::Serving) = predicate {
            !load_samples(self.observation).has_tried_serving_since(self.at_opening)
                && !evaluate_predicate(predicate, self.observation).holds
        } else if let Predicate::Linearizable(_) = predicate {
            evaluate_predicate(predicate, self.observation).observed == ObservedValue::NotSeen
        } else if let Predicate::Data(_) | Predicate::Field(FieldPredicate { is: None, .. }) =
            predicate
        {
            // These also claim that a pod is ready or that the field is set, so they rightly fail otherwise.
            !self.is_broken && !leaf.has_sample
        } else {
            false
        }
    }

    /// Returns a leaf without a sample that decided whether `cached` has the value `wanted`.
    pub(super) fn find_leaf(
        &self,
        cached: &CachedPredicate,
        wanted: bool,
    ) -> Option<Arc<Predicate>> {
        let is_empty: Vec<bool> =
            cached.leaves.iter().map(|leaf| self.has_no_sample(leaf)).collect();
        if !is_empty.contains(&true) {
            return None;
        }
        let signed = signed_leaves(&cached.predicate, wanted);
        let mut values: Vec<bool> = signed
            .iter()
            .map(|(leaf, _)| evaluate_predicate(leaf, self.observation).holds)
            .collect();
        let is_deciding = |index: &usize| {
            is_empty[*index] && (values[*index] != signed[*index].1) == self.is_broken
        };
        let deciding = (0..signed.len()).find(is_deciding)?;

        // A failure stands if the leaves that had samples are enough to cause it.
        for (index, (_, wanted)) in signed.iter().enumerate() {
            if is_empty[index] {
                values[index] = *wanted;
            }
        }
        let best = holds_with_leaves(&cached.predicate, values.into_iter());
        (!self.is_broken || best == wanted).then(|| cached.leaves[deciding].predicate.clone())
    }
}
