//! Builds the expectations that stand for an object or a client, and finds the part of one that failed.

use crate::api::{Kind, ObjectKey};
use crate::observed_value::{ObservedValue, OperandLabel};
use crate::predicate_evaluation::short_labels::predicate_label;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{Predicate, Replicas};
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::syntax_tree::spanned::Spanned;

pub use crate::scenario::expectation_subjects::{object_of, service_of};
pub(crate) use crate::scenario::expectation_subjects::{referenced_object, subject_of};

/// Builds an expectation that the object is ready at the end.
pub(super) fn build_ready_expectation((kind, key): &(Kind, ObjectKey)) -> Expectation {
    let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
    let target = Spanned::bare(ObjectRef { kind: *kind, namespace, name });
    let predicate = Predicate::Ready(Replicas { of: target, replicas: None });
    Expectation::Settles(Sometime {
        that: predicate,
        from: Spanned::default(),
        within: None,
        note: String::new(),
    })
}

/// Builds an expectation about the requests of a client.
pub(super) fn build_requests_expectation(client: &str) -> Expectation {
    let traffic = Some(Spanned::bare(client.to_owned()));
    Expectation::Requests(Requests { traffic, ..Requests::default() })
}

/// Reduces a failed `all` or `any` expectation to the predicate that caused the failure.
pub fn narrow_to_deciding_part(expectation: &Expectation, observed: &ObservedValue) -> Expectation {
    let mut narrowed = expectation.clone();
    let predicate = match &mut narrowed {
        Expectation::Always(spec) | Expectation::Never(spec) => &mut spec.that,
        Expectation::Eventually(spec) | Expectation::Settles(spec) => &mut spec.that,
        Expectation::Before(_)
        | Expectation::Count(_)
        | Expectation::Elections(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => return narrowed,
    };
    if let Some(label) = observed.deciding_operand()
        && let Some(part) = find_operand(predicate, label).cloned()
    {
        *predicate = part;
    }
    narrowed
}

fn find_operand<'p>(predicate: &'p Predicate, wanted: &OperandLabel) -> Option<&'p Predicate> {
    if let Some(label) = predicate_label(predicate) {
        return (label == *wanted).then_some(predicate);
    }
    if let Predicate::Not(part) = predicate {
        return find_operand(part, wanted);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else { return None };
    parts.iter().find_map(|part| find_operand(part, wanted))
}
