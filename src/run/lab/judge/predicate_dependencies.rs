//! The dependencies of predicates: which part of the state each one reads, and which parts a change
//! touches.

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::lab::cluster_spec::service_key;
use crate::lab::predicate_evaluation::incremental_counts::Tally;
use crate::observe::{CommittedState, ObjectChange};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::ObjectRef;

/// A part of the state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::lab) enum Topic {
    /// One object.
    Object(Kind, ObjectKey),
    /// Every object of a kind.
    Kind(Kind),
    /// The pods that an object controls, directly or through its ReplicaSets or Jobs.
    PodsOf(Kind, ObjectKey),
    /// The EndpointSlices of a Service.
    Endpoints(ObjectKey),
    /// The Events about one object.
    EventsOf(Kind, ObjectKey),
    Leaders,
    Commands,
    Audit,
    Files,
    Etcd,
}

/// What a predicate other than `all`, `any` and `not` reads.
pub(in crate::lab) fn read_by(predicate: &Predicate) -> Vec<Topic> {
    let node = |name: &str| vec![Topic::Object(Kind::Node, ObjectKey::new("", name))];
    match predicate {
        Predicate::Ready(what) | Predicate::Available(what) => vec![named(&what.of.value)],
        Predicate::RolledOut(what) | Predicate::Exists(what) | Predicate::Encrypted(what) => {
            vec![named(&what.of.value)]
        }
        Predicate::Condition(what) => vec![named(&what.of.value)],
        Predicate::Field(what) => vec![named(&what.of.value)],
        Predicate::Pods(what) => match &what.of {
            Some(of) => pods_of(&of.value),
            None => vec![Topic::Kind(Kind::Pod)],
        },
        Predicate::Data(what) => {
            let volumes = [Kind::PersistentVolumeClaim, Kind::PersistentVolume].map(Topic::Kind);
            pods_of(&what.of.value).into_iter().chain(volumes).chain([Topic::Files]).collect()
        }
        Predicate::Endpoints(what) => {
            let key = service_key(&what.service.value);
            vec![Topic::Endpoints(key.clone()), Topic::Object(Kind::Service, key)]
        }
        Predicate::Tainted(what) => node(&what.node.value),
        Predicate::Cordoned(name) => node(&name.value),
        Predicate::Event(filter) => match filter.about.as_ref().map(|about| &about.value) {
            Some(of) if !of.is_pattern() => vec![Topic::EventsOf(of.kind, key_of(of))],
            Some(_) | None => vec![Topic::Kind(Kind::Event)],
        },
        Predicate::Can(_) | Predicate::WhoCan(_) => {
            let kinds =
                [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
            kinds.map(Topic::Kind).to_vec()
        }
        Predicate::Leader(_) => vec![Topic::Leaders],
        Predicate::Answer(_) | Predicate::Linearizable(_) => vec![Topic::Commands],
        Predicate::Holds(_) | Predicate::Etcd(_) => vec![Topic::Etcd],
        Predicate::Audited(_) => vec![Topic::Audit],
        Predicate::All(_) | Predicate::Any(_) | Predicate::Not(_) => Vec::new(),
    }
}

/// The pattern that narrows a predicate's [`Topic::Kind`], where it reads only the matches.
pub(super) fn pattern_of(predicate: &Predicate) -> Option<&ObjectRef> {
    let of = if let Predicate::Ready(what) | Predicate::Available(what) = predicate {
        &what.of
    } else if let Predicate::RolledOut(what)
    | Predicate::Exists(what)
    | Predicate::Encrypted(what) = predicate
    {
        &what.of
    } else if let Predicate::Condition(what) = predicate {
        &what.of
    } else if let Predicate::Field(what) = predicate {
        &what.of
    } else {
        return None;
    };
    (of.value.is_pattern() && Tally::kind(predicate).is_none()).then_some(&of.value)
}

/// Calls `each` with every topic that the change of an object touches, perhaps twice.
pub(super) fn touched_by(
    change: &ObjectChange,
    model: &CommittedState,
    each: &mut dyn FnMut(Topic),
) {
    each(Topic::Kind(change.kind));
    each(Topic::Object(change.kind, change.key.clone()));
    for object in [&change.old, &change.new].into_iter().flatten() {
        let meta = object.meta();
        if let Object::Event(event) = object {
            let about = &event.involved_object;
            each(Topic::EventsOf(about.kind, key_in(about.kind, &about.namespace, &about.name)));
        }
        if let (Kind::EndpointSlice, Some(name)) =
            (change.kind, meta.labels.get(&SERVICE_NAME_LABEL))
        {
            each(Topic::Endpoints(ObjectKey::new(meta.namespace.clone(), name.clone())));
        }
        if !matches!(change.kind, Kind::Pod | Kind::ReplicaSet | Kind::Job) {
            continue;
        }
        let Some((kind, key)) = controller_of(object) else { continue };
        if let Some((kind, key)) = model.get(kind, &key).and_then(controller_of) {
            each(Topic::PodsOf(kind, key));
        }
        each(Topic::PodsOf(kind, key));
    }
}

impl Topic {
    /// The kinds whose changes can touch it.
    pub(super) fn kinds(&self) -> Vec<Kind> {
        match self {
            Topic::Object(kind, _) | Topic::Kind(kind) => vec![*kind],
            Topic::PodsOf(..) => vec![Kind::Pod, Kind::ReplicaSet, Kind::Job],
            Topic::Endpoints(_) => vec![Kind::EndpointSlice],
            Topic::EventsOf(..) => vec![Kind::Event],
            Topic::Leaders | Topic::Commands | Topic::Audit | Topic::Files | Topic::Etcd => {
                Vec::new()
            }
        }
    }
}

fn controller_of(object: &Object) -> Option<(Kind, ObjectKey)> {
    let owner = object.meta().controller()?;
    Some((owner.kind, key_in(owner.kind, &object.meta().namespace, &owner.name)))
}

fn key_in(kind: Kind, namespace: &Str, name: &Str) -> ObjectKey {
    ObjectKey::new(if kind.is_namespaced() { namespace.clone() } else { Str::new() }, name.clone())
}

fn key_of(of: &ObjectRef) -> ObjectKey {
    key_in(of.kind, &of.namespace.as_str().into(), &of.name.as_str().into())
}

fn named(of: &ObjectRef) -> Topic {
    if of.is_pattern() { Topic::Kind(of.kind) } else { Topic::Object(of.kind, key_of(of)) }
}

fn pods_of(of: &ObjectRef) -> Vec<Topic> {
    let all_pods = Topic::Kind(Kind::Pod);
    if of.kind == Kind::Pod {
        vec![named(of)]
    } else if of.kind == Kind::Namespace {
        vec![all_pods]
    } else if matches!(of.kind, Kind::Service | Kind::Node) {
        vec![named(of), all_pods]
    } else if of.is_pattern() {
        vec![named(of), all_pods, Topic::Kind(Kind::ReplicaSet), Topic::Kind(Kind::Job)]
    } else {
        vec![named(of), Topic::PodsOf(of.kind, key_of(of))]
    }
}
