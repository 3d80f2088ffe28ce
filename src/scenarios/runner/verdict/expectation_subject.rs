//! Finds the object that an expectation refers to.

use crate::api::{Kind, ObjectKey};
use crate::predicate_evaluation::short_labels::predicate_label;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{Predicate, Replicas};
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::syntax_tree::spanned::Spanned;

/// Returns the object or Service that an implicit expectation checks.
pub(crate) fn subject_of(expectation: &Expectation) -> Option<(Kind, ObjectKey)> {
    if let Some((namespace, name)) = service_of(expectation) {
        return Some((Kind::Service, ObjectKey::new(namespace, name)));
    }
    let target = object_of(expectation)?;
    Some((target.kind, ObjectKey::new(target.namespace.as_str(), target.name.as_str())))
}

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

/// The object that an expectation refers to, if any.
#[doc(hidden)]
pub fn object_of(expectation: &Expectation) -> Option<&ObjectRef> {
    match expectation {
        Expectation::Always(spec) => referenced_object(&spec.that),
        Expectation::Never(spec) => referenced_object(&spec.that),
        Expectation::Eventually(spec) => referenced_object(&spec.that),
        Expectation::Settles(spec) => referenced_object(&spec.that),
        Expectation::Before(spec) => referenced_object(&spec.first),
        Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

/// The namespace and name of the Service whose endpoints an expectation checks.
#[doc(hidden)]
pub fn service_of(expectation: &Expectation) -> Option<(&str, &str)> {
    let Expectation::Settles(settles) = expectation else { return None };
    let Predicate::Endpoints(spec) = &settles.that else { return None };
    let name = spec.service.value.as_str();
    Some(name.split_once('/').unwrap_or(("default", name)))
}

/// Reduces a failed `all` or `any` expectation to the predicate that caused the failure. `observed` starts
/// with that predicate's label.
pub fn narrow_to_deciding_part(expectation: &Expectation, observed: &str) -> Expectation {
    let mut narrowed = expectation.clone();
    let predicate = match &mut narrowed {
        Expectation::Always(spec) | Expectation::Never(spec) => &mut spec.that,
        Expectation::Eventually(spec) | Expectation::Settles(spec) => &mut spec.that,
        Expectation::Before(_)
        | Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => return narrowed,
    };
    if let Some(part) = deciding_part(predicate, observed).cloned() {
        *predicate = part;
    }
    narrowed
}

fn deciding_part<'p>(predicate: &'p Predicate, observed: &str) -> Option<&'p Predicate> {
    if let Some(label) = predicate_label(predicate) {
        return observed.starts_with(&format!("`{label}`: ")).then_some(predicate);
    }
    if let Predicate::Not(part) = predicate {
        return deciding_part(part, observed);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else { return None };
    parts.iter().find_map(|part| deciding_part(part, observed))
}

pub(super) fn referenced_object(predicate: &Predicate) -> Option<&ObjectRef> {
    match predicate {
        Predicate::Ready(spec) | Predicate::Available(spec) => Some(&spec.of.value),
        Predicate::RolledOut(spec) | Predicate::Exists(spec) | Predicate::Encrypted(spec) => {
            Some(&spec.of.value)
        }
        Predicate::Pods(pods) => pods.of.as_ref().map(|target| &target.value),
        Predicate::Condition(condition) => Some(&condition.of.value),
        Predicate::Field(field) => Some(&field.of.value),
        Predicate::Data(data) => Some(&data.of.value),
        Predicate::Event(filter) => filter.about.as_ref().map(|target| &target.value),
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().find_map(referenced_object),
        Predicate::Not(part) => referenced_object(part),
        Predicate::Endpoints(_)
        | Predicate::Leader(_)
        | Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Answer(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::Linearizable(_)
        | Predicate::Audited(_) => None,
    }
}
