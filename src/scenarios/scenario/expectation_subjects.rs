//! Finds the object that an expectation refers to.

use crate::api::{Kind, ObjectKey};
use crate::expect::Expectation;
use crate::expect::predicate::Predicate;
use crate::scalar_types::ObjectRef;

/// Returns the object or Service that an implicit expectation checks.
pub fn subject_of(expectation: &Expectation) -> Option<(Kind, ObjectKey)> {
    if let Some((namespace, name)) = service_of(expectation) {
        return Some((Kind::Service, ObjectKey::new(namespace, name)));
    }
    let target = object_of(expectation)?;
    Some((target.kind, ObjectKey::new(target.namespace.as_str(), target.name.as_str())))
}

/// The object that an expectation refers to, if any.
pub fn object_of(expectation: &Expectation) -> Option<&ObjectRef> {
    match expectation {
        Expectation::Always(spec) => referenced_object(&spec.that),
        Expectation::Never(spec) => referenced_object(&spec.that),
        Expectation::Eventually(spec) => referenced_object(&spec.that),
        Expectation::Settles(spec) => referenced_object(&spec.that),
        Expectation::Before(spec) => referenced_object(&spec.first),
        Expectation::Count(_)
        | Expectation::Elections(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

/// The namespace and name of the Service whose endpoints an expectation checks.
pub fn service_of(expectation: &Expectation) -> Option<(&str, &str)> {
    let Expectation::Settles(settles) = expectation else { return None };
    let Predicate::Endpoints(spec) = &settles.that else { return None };
    let name = spec.service.value.as_str();
    Some(name.split_once('/').unwrap_or(("default", name)))
}

/// The first object that a predicate names.
pub fn referenced_object(predicate: &Predicate) -> Option<&ObjectRef> {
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
