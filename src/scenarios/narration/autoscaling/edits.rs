//! Finds the edit of an autoscaler or of its workload that led to a decision.

use crate::api::{HorizontalPodAutoscaler, Kind, Object};
use crate::fact_sentence::object_name;
use crate::kernel::{SimTime, Span};
use crate::number_format;
use crate::observe::{FactId, FactKind, ObjectChange};
use crate::runner::Run;
use crate::simulation_texts::{Key as _, Lang};

use super::decision::{ScalingDecision, ScalingLimit, replica_change};
use super::formula::ValueUnit;
use super::scale_target;

/// An autoscaler that is created this soon after its workload was applied together with it.
const SAME_APPLY: Span = Span::secs(10);

crate::simulation_texts::texts! {
    enum EditText {
        Field { tr: "{object} için {field} değeri {at} anında değişti: {old} → {new}", en: "{field} of {object} was changed from {old} to {new} at {at}" },
        Target { tr: "{object} için {metric} hedefi {at} anında değişti: {old} → {new}", en: "the {metric} target of {object} was changed from {old} to {new} at {at}" },
        Section { tr: "{object} için {field} alanı {at} anında değişti", en: "{field} of {object} was changed at {at}" },
        Created { tr: "{object} {at} anında yaratıldı", en: "{object} was created at {at}" },
    }
}

/// An edit that moved the replica count in the direction of a decision.
pub(super) struct Edit {
    pub(super) fact: FactId,
    pub(super) at: SimTime,
    pub(super) text: String,
}

/// The sentence of an edit, with its arguments other than the object and the time.
type EditSentence = (EditText, Vec<(&'static str, String)>);

pub(super) struct EditSearch<'a> {
    pub(super) run: &'a Run,
    pub(super) scaler: &'a HorizontalPodAutoscaler,
    pub(super) decision: &'a ScalingDecision,
    /// The decisions before `decision`, oldest first.
    pub(super) earlier: &'a [ScalingDecision],
    /// Whether the decision is a scale-up, or has a metric above its target.
    pub(super) is_upward: bool,
    pub(super) lang: Lang,
}

impl EditSearch<'_> {
    /// The latest relevant edit from `since` to the decision.
    pub(super) fn latest_since(&self, since: SimTime) -> Option<Edit> {
        let key = self.scaler.metadata.key();
        let (kind, target) = scale_target(self.scaler);
        let facts = self.run.seen()?.facts.iter();
        let mut latest = None;
        for (id, fact) in facts.take_while(|(_, fact)| fact.at <= self.decision.at) {
            let FactKind::Changed(change) = &fact.what else { continue };
            let sentence = if fact.at < since {
                None
            } else if fact.is_about(Kind::HorizontalPodAutoscaler, &key) {
                self.autoscaler_edit(change, fact.at)
            } else if fact.is_about(kind, &target) {
                self.replicas_edit(id, change).or_else(|| self.request_edit(change))
            } else {
                None
            };
            let Some((text, mut args)) = sentence else { continue };
            let time = Span::secs(fact.at.as_secs());
            args.push(("at", number_format::compact_duration(self.lang, time)));
            args.push(("object", object_name(change.kind, &change.key)));
            latest = Some(Edit { fact: id, at: fact.at, text: text.fill(self.lang, &args) });
        }
        latest
    }

    fn autoscaler_edit(&self, change: &ObjectChange, at: SimTime) -> Option<EditSentence> {
        let Some(Object::HorizontalPodAutoscaler(new)) = &change.new else { return None };
        let Some(Object::HorizontalPodAutoscaler(old)) = &change.old else {
            let (kind, key) = scale_target(self.scaler);
            let created = self.run.seen()?.model.get(kind, &key)?.meta().creation_timestamp?;
            return (at.since(created.0) > SAME_APPLY).then(|| (EditText::Created, Vec::new()));
        };
        // The metrics that an adapter serves are stored as untyped fields.
        if old.spec == new.spec && old.metadata.rest.get("spec") == new.metadata.rest.get("spec") {
            return None;
        }
        let before = self.earlier.iter().rfind(|decision| decision.at <= at);
        if let Some(edit) = self.bound_edit(old, new).or_else(|| self.metric_edit(before?)) {
            return Some(edit);
        }

        let was_held = matches!(
            before?.limit,
            Some(
                ScalingLimit::Tolerance(_)
                    | ScalingLimit::UpWindow(_)
                    | ScalingLimit::DownWindow(_)
                    | ScalingLimit::UpPolicy
                    | ScalingLimit::DownPolicy
            )
        );
        let is_released = was_held && self.decision.rescaled;
        (is_released && old.spec.behavior != new.spec.behavior).then(|| section("spec.behavior"))
    }

    /// A bound that now sets the replica count, or that no longer holds it back.
    fn bound_edit(
        &self,
        old: &HorizontalPodAutoscaler,
        new: &HorizontalPodAutoscaler,
    ) -> Option<EditSentence> {
        let (old, new) = (&old.spec, &new.spec);
        let desired = self.decision.report.desired;
        let limit = self.decision.limit.as_ref();

        let is_min_raised = new.min_replicas > old.min_replicas;
        if is_min_raised && limit == Some(&ScalingLimit::MinReplicas)
            || !self.is_upward && (new.min_replicas..old.min_replicas).contains(&desired)
        {
            return Some(field("minReplicas", old.min_replicas, new.min_replicas));
        }
        let is_max_lowered = new.max_replicas < old.max_replicas;
        if is_max_lowered && limit == Some(&ScalingLimit::MaxReplicas)
            || self.is_upward && desired > old.max_replicas && desired <= new.max_replicas
        {
            return Some(field("maxReplicas", old.max_replicas, new.max_replicas));
        }
        None
    }

    /// A change of the metrics or their targets since the decision `before`.
    fn metric_edit(&self, before: &ScalingDecision) -> Option<EditSentence> {
        let reading = self.decision.deciding_metric()?;
        let Some(old) = before.readings.iter().find(|old| old.is_same_metric(reading)) else {
            return Some(section("spec.metrics"));
        };
        if old.target != reading.target && (reading.target < old.target) == self.is_upward {
            let args = vec![
                ("metric", reading.label(self.lang)),
                ("old", reading.unit.format_value(self.lang, old.target)),
                ("new", reading.unit.format_value(self.lang, reading.target)),
            ];
            return Some((EditText::Target, args));
        }

        // Another metric may have kept the replicas, until it was removed or its target was raised.
        let is_relaxed = before.readings.iter().any(|old| {
            let new = self.decision.readings.iter().find(|new| new.is_same_metric(old));
            new.is_none_or(|new| new.target > old.target)
        });
        (is_relaxed && !self.is_upward).then(|| section("spec.metrics"))
    }

    /// A replica count that someone else wrote, and that the decision moves back.
    fn replicas_edit(&self, id: FactId, change: &ObjectChange) -> Option<EditSentence> {
        let (old, new) = replica_change(change)?;
        let is_rescale = self.earlier.iter().any(|decision| decision.rescale_fact == Some(id));
        (!is_rescale && (new < old) == self.is_upward).then(|| field("spec.replicas", old, new))
    }

    /// A new request, which changes the utilization of the same usage.
    fn request_edit(&self, change: &ObjectChange) -> Option<EditSentence> {
        let reading = self.decision.deciding_metric()?;
        let resource = &reading.definition().name;
        let request = |workload: &Option<Object>| {
            workload.as_ref()?.pod_spec()?.requests().get(resource).copied()
        };
        let (old, new) = (request(&change.old)?, request(&change.new)?);
        let is_lowered = new.milli_value() < old.milli_value();
        let is_changed = new.milli_value() != old.milli_value();
        (reading.unit == ValueUnit::Percent && is_changed && is_lowered == self.is_upward)
            .then(|| field(&format!("resources.requests.{resource}"), old, new))
    }
}

fn field<V: ToString>(name: &str, old: V, new: V) -> EditSentence {
    let args = vec![("field", name.to_owned()), ("old", old.to_string()), ("new", new.to_string())];
    (EditText::Field, args)
}

fn section(name: &str) -> EditSentence {
    (EditText::Section, vec![("field", name.to_owned())])
}
