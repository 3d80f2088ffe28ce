//! The object that an expectation is about.

use crate::api::{Kind, ObjectKey};
use crate::lab::predicate_evaluation::short_labels::label;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{Predicate, Replicas};
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::syntax_tree::spanned::Spanned;

/// The object or Service of an implicit expectation.
pub(super) fn of(expectation: &Expectation) -> Option<(Kind, ObjectKey)> {
    if let Some((namespace, name)) = service_of(expectation) {
        return Some((Kind::Service, ObjectKey::new(namespace, name)));
    }
    let of = object_of(expectation)?;
    Some((of.kind, ObjectKey::new(of.namespace.as_str(), of.name.as_str())))
}

/// The expectation that an object is up at the end.
pub(super) fn is_up((kind, key): &(Kind, ObjectKey)) -> Expectation {
    let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
    let of = Spanned::bare(ObjectRef { kind: *kind, namespace, name });
    let that = Predicate::Ready(Replicas { of, replicas: None });
    Expectation::Settles(Sometime {
        that,
        from: Spanned::default(),
        within: None,
        note: String::new(),
    })
}

/// The object that a predicate is about, if it is about one.
pub fn object_of(expectation: &Expectation) -> Option<&ObjectRef> {
    match expectation {
        Expectation::Always(it) => named(&it.that),
        Expectation::Never(it) => named(&it.that),
        Expectation::Eventually(it) => named(&it.that),
        Expectation::Settles(it) => named(&it.that),
        Expectation::Before(it) => named(&it.first),
        Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

/// The Service whose addresses an expectation is about: `("shop", "web")`.
#[must_use]
pub fn service_of(expectation: &Expectation) -> Option<(&str, &str)> {
    let Expectation::Settles(settles) = expectation else { return None };
    let Predicate::Endpoints(what) = &settles.that else { return None };
    let name = what.service.value.as_str();
    Some(name.split_once('/').unwrap_or(("default", name)))
}

/// A broken expectation with only the part of its `all` or `any` that decided. `seen` is what its
/// finding saw, which begins with that part's label.
pub fn narrowed(expectation: &Expectation, seen: &str) -> Expectation {
    let mut own = expectation.clone();
    let that = match &mut own {
        Expectation::Always(it) | Expectation::Never(it) => &mut it.that,
        Expectation::Eventually(it) | Expectation::Settles(it) => &mut it.that,
        Expectation::Before(_)
        | Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => return own,
    };
    if let Some(part) = deciding(that, seen).cloned() {
        *that = part;
    }
    own
}

fn deciding<'p>(predicate: &'p Predicate, seen: &str) -> Option<&'p Predicate> {
    if let Some(label) = label(predicate) {
        return seen.starts_with(&format!("`{label}`: ")).then_some(predicate);
    }
    if let Predicate::Not(part) = predicate {
        return deciding(part, seen);
    }
    let (Predicate::All(parts) | Predicate::Any(parts)) = predicate else { return None };
    parts.iter().find_map(|part| deciding(part, seen))
}

fn named(predicate: &Predicate) -> Option<&ObjectRef> {
    match predicate {
        Predicate::Ready(what) | Predicate::Available(what) => Some(&what.of.value),
        Predicate::RolledOut(what) | Predicate::Exists(what) | Predicate::Encrypted(what) => {
            Some(&what.of.value)
        }
        Predicate::Pods(pods) => pods.of.as_ref().map(|of| &of.value),
        Predicate::Condition(condition) => Some(&condition.of.value),
        Predicate::Field(field) => Some(&field.of.value),
        Predicate::Data(data) => Some(&data.of.value),
        Predicate::Event(filter) => filter.about.as_ref().map(|about| &about.value),
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().find_map(named),
        Predicate::Not(part) => named(part),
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
