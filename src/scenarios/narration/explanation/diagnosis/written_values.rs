//! Names whoever last wrote the value that a failed expectation read.
//!
//! An expectation can fail in a healthy cluster, for example because an autoscaler or a command has added pods. No
//! other rule reports anything then.

use serde_json::{Value, json};

use crate::api::{Kind, Node, Object, ObjectKey, Resource as _};
use crate::autoscaling::{decision_behind, describe_decision};
use crate::failure_cause::describe_cause;
use crate::observe::FactId;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::wire::Note;

use super::replica_counts::predicate_of;
use super::{Args, Explainer, Finding, name};

crate::simulation_texts::texts! {
    enum WriterText {
        Scaled { tr: "{scaler}, {at} anında {object} için pod sayısını değiştirdi: {from} → {to}", en: "{scaler} scaled {object} from {from} to {to} pod(s) at {at}" },
        Changed { tr: "{object} nesnesinin {field} değeri en son {at} anında değişti", en: "{field} of {object} last changed at {at}" },
        Created { tr: "{object}, {at} anında yaratıldı", en: "{object} was created at {at}" },
        Deleted { tr: "{object}, {at} anında silindi", en: "{object} was deleted at {at}" },
        Step { tr: "buna {at} anındaki adım yol açtı: {step}", en: "the step at {at} led to this: {step}" },
    }
}

/// The value of one object that a predicate reads.
struct ReadValue<'p> {
    object: (Kind, ObjectKey),
    /// The name of the value, or an empty string for the object's existence.
    field: String,
    read: Box<dyn Fn(&Object) -> Value + 'p>,
}

impl<'p> ReadValue<'p> {
    fn new(object: (Kind, ObjectKey), field: &str, read: impl Fn(&Object) -> Value + 'p) -> Self {
        ReadValue { object, field: field.to_owned(), read: Box::new(read) }
    }

    fn of(predicate: &'p Predicate, object: Option<(Kind, ObjectKey)>) -> Option<Self> {
        let node = |name: &str| (Kind::Node, ObjectKey::new("", name));
        if let Predicate::Not(part) = predicate {
            ReadValue::of(part, object)
        } else if let Predicate::Field(spec) = predicate {
            let path = &spec.path.value;
            let read = |object: &Object| path.find(&object.to_json()).clone();
            Some(ReadValue::new(object?, &path.to_string(), read))
        } else if let Predicate::Condition(spec) = predicate {
            let read = |object: &Object| {
                let condition = object.conditions().and_then(|all| all.get(spec.kind.as_str()));
                json!(condition.map(|condition| condition.status))
            };
            Some(ReadValue::new(object?, &format!("status.conditions[{}]", spec.kind), read))
        } else if let Predicate::Cordoned(name) = predicate {
            let read = |object: &Object| json!(Node::of(object).map(|one| one.spec.unschedulable));
            Some(ReadValue::new(node(&name.value), "spec.unschedulable", read))
        } else if let Predicate::Tainted(spec) = predicate {
            let read = |object: &Object| {
                let taints = Node::of(object).into_iter().flat_map(|one| one.spec.taints.iter());
                json!(taints.filter(|taint| taint.key == spec.key.as_str()).count())
            };
            Some(ReadValue::new(node(&spec.node.value), "spec.taints", read))
        } else if let Predicate::Exists(_) = predicate {
            Some(ReadValue::new(object?, "", |_| Value::Null))
        } else {
            None
        }
    }

    fn in_version(&self, object: Option<&Object>) -> Option<Value> {
        object.map(&self.read)
    }
}

impl Explainer<'_> {
    /// Reports the autoscaler or the step that last changed what an expectation on `object` reads now. `None` if
    /// the value is still the installed one, or if the run does not record its writer.
    ///
    /// A write is linked to its request only when the response is sent, so `complete` explains the same run at its end.
    pub(crate) fn last_writer(
        &self,
        expectation: &Expectation,
        object: Option<(Kind, ObjectKey)>,
        complete: &Self,
    ) -> Option<Finding> {
        // Controllers only follow `spec.replicas` when they write a number of pods.
        let value = match self.counted_workload(expectation, object.clone()) {
            Some(workload) => {
                ReadValue::new(workload, "spec.replicas", |one| json!(one.replicas()))
            }
            None => ReadValue::of(predicate_of(expectation)?, object)?,
        };
        let (kind, key) = &value.object;
        let write = self.last_write(&value)?;
        if let Some(rescale) = self.rescale_finding(write) {
            return Some(rescale);
        }
        // The diagnosis of an object with a problem already explains its status.
        if value.field.starts_with("status") && self.object_problem(*kind, key).is_some() {
            return None;
        }

        // A long run may have dropped the fact, and a run without causes numbers its facts differently.
        let is_kept = complete.fact(write).map(|fact| fact.event) == Some(self.fact(write)?.event);
        let complete = if is_kept { complete } else { self };
        let step = complete.root_step(write).filter(|step| !self.is_installation(*step))?;
        let (step_at, step_text) = describe_cause(step, self.observation, self.lang)?;
        let text = match self.change(write) {
            _ if self.model.get(*kind, key).is_none() => WriterText::Deleted,
            Some(change) if change.old.is_some() => WriterText::Changed,
            None if !value.field.is_empty() => WriterText::Changed,
            Some(_) | None => WriterText::Created,
        };
        let args: Args<'_> = &[
            ("object", &name(*kind, key)),
            ("field", &value.field),
            ("at", &self.time(self.time_of(write))),
        ];
        let reason =
            self.remark(WriterText::Step, &[("at", &self.time(step_at)), ("step", &step_text)]);
        Some(
            self.in_progress(text, args).about(*kind, key).caused_by(Some(write)).because([reason]),
        )
    }

    /// The change, or the restore of etcd, that gave a value its present state.
    fn last_write(&self, value: &ReadValue<'_>) -> Option<FactId> {
        let (kind, key) = &value.object;
        let write = self.latest_change(self.end(), (*kind, key), |change| {
            value.in_version(change.old.as_ref()) != value.in_version(change.new.as_ref())
        })?;
        let written = value.in_version(self.change(write)?.new.as_ref());
        if written == value.in_version(self.model.get(*kind, key)) {
            return Some(write);
        }
        // Otherwise a restore replaced the value, or a write that is no fact, such as that of a pod's label.
        let restore = self.latest_note(self.end(), |note| matches!(note, Note::Restored(_)))?;
        (restore > write && self.fact(restore)?.is_about(*kind, key)).then_some(restore)
    }

    /// Reports the decision with which an autoscaler made a write, with its calculation.
    fn rescale_finding(&self, write: FactId) -> Option<Finding> {
        let (scaler, decision) = decision_behind(self.run, write)?;
        if !decision.rescaled {
            return None;
        }
        let (key, (kind, target)) =
            (scaler.metadata.key(), crate::autoscaling::scale_target(scaler));
        let args: Args<'_> = &[
            ("scaler", &name(Kind::HorizontalPodAutoscaler, &key)),
            ("object", &name(kind, &target)),
            ("from", &decision.current),
            ("to", &decision.desired),
            ("at", &self.time(decision.at)),
        ];
        let (sentences, _) = describe_decision(self.run, scaler, &decision, self.lang);
        let reasons =
            sentences.iter().map(|text| Finding::footnote(text.trim_end_matches('.').into()));
        let finding = self.in_progress(WriterText::Scaled, args).caused_by(Some(write));
        Some(finding.about(Kind::HorizontalPodAutoscaler, &key).because(reasons))
    }
}
