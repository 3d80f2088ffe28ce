//! Tracks which parts of the state each predicate reads and each change affects.

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::cluster_spec::service_key;
use crate::observe::{CommittedState, ObjectChange};
use crate::predicate_evaluation::incremental_counts::MatchCount;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::ObjectRef;

/// A part of the state that a predicate can depend on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StateTopic {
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

/// Returns the parts of the cluster state that a leaf predicate depends on.
pub(crate) fn topics_read_by(predicate: &Predicate) -> Vec<StateTopic> {
    let node = |name: &str| vec![StateTopic::Object(Kind::Node, ObjectKey::new("", name))];
    match predicate {
        Predicate::Ready(spec) | Predicate::Available(spec) => vec![object_topic(&spec.of.value)],
        Predicate::RolledOut(spec) | Predicate::Exists(spec) | Predicate::Encrypted(spec) => {
            content_topics(&spec.of.value)
        }
        Predicate::Condition(spec) => content_topics(&spec.of.value),
        Predicate::Field(spec) => content_topics(&spec.of.value),
        Predicate::Pods(spec) => match &spec.of {
            Some(reference) => pod_topics(&reference.value),
            None => vec![StateTopic::Kind(Kind::Pod)],
        },
        Predicate::Data(spec) => {
            let volumes =
                [Kind::PersistentVolumeClaim, Kind::PersistentVolume].map(StateTopic::Kind);
            pod_topics(&spec.of.value)
                .into_iter()
                .chain(volumes)
                .chain([StateTopic::Files])
                .collect()
        }
        Predicate::Endpoints(spec) => {
            let key = service_key(&spec.service.value);
            vec![StateTopic::Endpoints(key.clone()), StateTopic::Object(Kind::Service, key)]
        }
        Predicate::Tainted(spec) => node(&spec.node.value),
        Predicate::Cordoned(name) => node(&name.value),
        Predicate::Event(filter) => match filter.about.as_ref().map(|target| &target.value) {
            Some(reference) if !reference.is_pattern() => {
                vec![StateTopic::EventsOf(reference.kind, key_of(reference))]
            }
            Some(_) | None => vec![StateTopic::Kind(Kind::Event)],
        },
        Predicate::Can(_) | Predicate::WhoCan(_) => {
            let kinds = [
                Kind::Role,
                Kind::ClusterRole,
                Kind::RoleBinding,
                Kind::ClusterRoleBinding,
                Kind::CustomResourceDefinition,
            ];
            kinds.map(StateTopic::Kind).to_vec()
        }
        Predicate::Leader(_) => vec![StateTopic::Leaders],
        Predicate::Answer(_) | Predicate::Linearizable(_) => vec![StateTopic::Commands],
        Predicate::Holds(_) | Predicate::Etcd(_) => vec![StateTopic::Etcd],
        Predicate::Audited(_) => vec![StateTopic::Audit],
        Predicate::All(_) | Predicate::Any(_) | Predicate::Not(_) => Vec::new(),
    }
}

/// The name pattern that restricts a predicate's [`StateTopic::Kind`], if it reads only matching objects.
pub(super) fn pattern_of(predicate: &Predicate) -> Option<&ObjectRef> {
    let reference = if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
        &spec.of
    } else if let Predicate::RolledOut(spec)
    | Predicate::Exists(spec)
    | Predicate::Encrypted(spec) = predicate
    {
        &spec.of
    } else if let Predicate::Condition(spec) = predicate {
        &spec.of
    } else if let Predicate::Field(spec) = predicate {
        &spec.of
    } else {
        return None;
    };
    let is_derived = reference.value.kind == Kind::Endpoints;
    (reference.value.is_pattern() && !is_derived && MatchCount::counted_kind(predicate).is_none())
        .then_some(&reference.value)
}

/// Calls `visit` for every topic affected by an object change, possibly with duplicates.
pub(super) fn for_each_changed_topic(
    change: &ObjectChange,
    model: &CommittedState,
    visit: &mut dyn FnMut(StateTopic),
) {
    visit(StateTopic::Kind(change.kind));
    visit(StateTopic::Object(change.kind, change.key.clone()));
    for object in [&change.old, &change.new].into_iter().flatten() {
        let meta = object.meta();
        if let Object::Event(event) = object {
            let involved = &event.involved_object;
            visit(StateTopic::EventsOf(
                involved.kind,
                object_key(involved.kind, &involved.namespace, &involved.name),
            ));
        }
        if let (Kind::EndpointSlice, Some(name)) =
            (change.kind, meta.labels.get(&SERVICE_NAME_LABEL))
        {
            visit(StateTopic::Endpoints(ObjectKey::new(meta.namespace.clone(), name.clone())));
        }
        if !matches!(change.kind, Kind::Pod | Kind::ReplicaSet | Kind::Job) {
            continue;
        }
        let Some((kind, key)) = controller_of(object) else { continue };
        if let Some((kind, key)) = model.get(kind, &key).and_then(controller_of) {
            visit(StateTopic::PodsOf(kind, key));
        }
        visit(StateTopic::PodsOf(kind, key));
    }
}

impl StateTopic {
    pub(super) fn names_object(&self) -> bool {
        match self {
            Self::Object(..) | Self::PodsOf(..) | Self::Endpoints(_) | Self::EventsOf(..) => true,
            Self::Kind(_)
            | Self::Leaders
            | Self::Commands
            | Self::Audit
            | Self::Files
            | Self::Etcd => false,
        }
    }

    /// Returns the object kinds whose changes can affect this part of the state.
    pub(super) fn kinds(&self) -> Vec<Kind> {
        match self {
            StateTopic::Object(kind, _) | StateTopic::Kind(kind) => vec![*kind],
            StateTopic::PodsOf(..) => vec![Kind::Pod, Kind::ReplicaSet, Kind::Job],
            StateTopic::Endpoints(_) => vec![Kind::EndpointSlice],
            StateTopic::EventsOf(..) => vec![Kind::Event],
            StateTopic::Leaders
            | StateTopic::Commands
            | StateTopic::Audit
            | StateTopic::Files
            | StateTopic::Etcd => Vec::new(),
        }
    }
}

fn controller_of(object: &Object) -> Option<(Kind, ObjectKey)> {
    let owner = object.meta().controller()?;
    Some((owner.kind, object_key(owner.kind, &object.meta().namespace, &owner.name)))
}

fn object_key(kind: Kind, namespace: &Str, name: &Str) -> ObjectKey {
    ObjectKey::new(if kind.is_namespaced() { namespace.clone() } else { Str::new() }, name.clone())
}

fn key_of(reference: &ObjectRef) -> ObjectKey {
    object_key(
        reference.kind,
        &reference.namespace.as_str().into(),
        &reference.name.as_str().into(),
    )
}

fn object_topic(reference: &ObjectRef) -> StateTopic {
    if reference.is_pattern() {
        StateTopic::Kind(reference.kind)
    } else {
        StateTopic::Object(reference.kind, key_of(reference))
    }
}

/// The parts of the cluster state that an object's content depends on: the object itself and, for Endpoints,
/// all Services and EndpointSlices.
fn content_topics(reference: &ObjectRef) -> Vec<StateTopic> {
    let mut topics = vec![object_topic(reference)];
    if reference.kind == Kind::Endpoints {
        topics.extend([Kind::Service, Kind::EndpointSlice].map(StateTopic::Kind));
    }
    topics
}

fn pod_topics(reference: &ObjectRef) -> Vec<StateTopic> {
    let all_pods = StateTopic::Kind(Kind::Pod);
    if reference.kind == Kind::Pod {
        vec![object_topic(reference)]
    } else if reference.kind == Kind::Namespace {
        vec![all_pods]
    } else if matches!(reference.kind, Kind::Service | Kind::Node) {
        vec![object_topic(reference), all_pods]
    } else if reference.is_pattern() {
        vec![
            object_topic(reference),
            all_pods,
            StateTopic::Kind(Kind::ReplicaSet),
            StateTopic::Kind(Kind::Job),
        ]
    } else {
        vec![object_topic(reference), StateTopic::PodsOf(reference.kind, key_of(reference))]
    }
}
