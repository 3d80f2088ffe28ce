//! The cache of ConfigMaps and Secrets that the node's pods reference.
//!
//! Simplified: the real kubelet watches each object that one of its pods refers to and looks at
//! its own copy. Here it reads the object when it needs it, and keeps the copy for the time when
//! no API server answers. Both find the same object at the same moment, a container starts again
//! while the control plane is away, and pods that refer to nothing cost nothing.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/util/manager/watch_based_manager.go.

use crate::api::{Kind, Object, ObjectKey, Str, Uid};
use crate::client::CallOptions;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, FieldSelector, Scope, Status};

use super::pod_worker_context::{Hub, Tag};
use super::pod_worker_state::{Step, Worker};

/// How long the kubelet waits for an object that it does not know yet.
/// Source: kubernetes/kubernetes:pkg/kubelet/util/manager/watch_based_manager.go `Get`.
const SYNC_TIMEOUT: Span = Span::secs(1);

/// A ConfigMap or a Secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Source {
    pub(super) kind: Kind,
    pub(super) key: ObjectKey,
}

/// What the last reading of an object brought.
#[derive(Clone, Debug)]
pub(super) enum Known {
    /// No API server answered, and none ever did.
    Unreachable,
    /// There is no such object.
    Absent,
    /// The object, or how it was when an API server last answered.
    Object(Object),
}

/// What is remembered of one object.
#[derive(Clone, Debug)]
struct Entry {
    known: Known,
    read_at: SimTime,
    /// The pods that refer to it.
    users: OrderedSet<Uid>,
}

/// What is known of the objects that the node's pods refer to.
#[derive(Clone, Debug, Default)]
pub(super) struct Sources {
    entries: OrderedMap<Source, Entry>,
    /// Readings under way, by number.
    asked: OrderedMap<u32, (Uid, Source)>,
    last_number: u32,
}

impl Sources {
    /// What is known of an object, if it was read at `since` or later.
    pub(super) fn known(&self, source: &Source, since: SimTime) -> Option<&Known> {
        let entry = self.entries.get(source).filter(|entry| entry.read_at >= since)?;
        Some(&entry.known)
    }

    /// The outcome of a reading for a pod; none keeps what was known before.
    pub(super) fn learn(
        &mut self,
        source: Source,
        known: Option<Known>,
        (pod, now): (Uid, SimTime),
    ) {
        let fresh = Entry { known: Known::Unreachable, read_at: now, users: OrderedSet::new() };
        let entry = self.entries.entry(source).or_insert(fresh);
        entry.read_at = now;
        entry.users.insert(pod);
        if let Some(known) = known {
            entry.known = known;
        }
    }

    /// A pod is over: what nobody else refers to is forgotten.
    pub(super) fn forget(&mut self, pod: Uid) {
        self.entries.retain(|_, entry| {
            entry.users.remove(&pod);
            !entry.users.is_empty()
        });
    }
}

impl Hub {
    /// Reads an object for a pod; false when no API server can be asked, so that what was known
    /// before must do.
    pub(super) fn read_source(&mut self, cx: &mut Cx<'_>, pod: Uid, source: Source) -> bool {
        if self.client.server().is_none() {
            self.sources.learn(source, None, (pod, cx.now()));
            return false;
        }
        let Source { kind, key } = source.clone();
        let field = Some(FieldSelector::Name(key.name));
        let scope = Scope { namespace: Some(key.namespace), field, ..Scope::default() };
        self.sources.last_number += 1;
        let number = self.sources.last_number;
        self.sources.asked.insert(number, (pod, source));
        let options = CallOptions { timeout: Some(SYNC_TIMEOUT), unlimited: false };
        self.client.call_with(cx, Tag::Source(number), ApiCall::List { kind, scope }, options);
        true
    }

    /// The answer to a reading; the pod that waits for it.
    pub(super) fn source_answer(
        &mut self,
        now: SimTime,
        number: u32,
        result: Result<ApiOk, Status>,
    ) -> Option<Uid> {
        let (pod, source) = self.sources.asked.remove(&number)?;
        let known = if let Ok(ApiOk::List { items, .. }) = result {
            Some(items.first().map_or(Known::Absent, |object| Known::Object(object.clone())))
        } else {
            None
        };
        self.sources.learn(source, known, (pod, now));
        Some(pod)
    }

    /// An object that a pod waits for was read, or could not be.
    pub(super) fn source_read(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        self.renew_files(cx, worker);
        match worker.step {
            Step::Mount | Step::Configure(_) if worker.deleting() => self.go_on(cx, worker),
            Step::Mount => self.go_on_mounting(cx, worker),
            Step::Configure(index) => self.go_on_configuring(cx, worker, index),
            Step::Idle
            | Step::Sandbox
            | Step::Image(_)
            | Step::Pull(_)
            | Step::Create(_)
            | Step::Start(_)
            | Step::Resize
            | Step::PostStart(_)
            | Step::StopSandbox => {}
        }
    }
}

/// What keeps a container or a volume from being made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// This object must be read first.
    Unread(Source),
    /// The kubelet's sentence about what is wrong.
    Wrong(String),
}

/// The objects of one namespace, as they were read at `since` or later.
#[derive(Clone, Copy, Debug)]
pub(super) struct View<'s> {
    pub(super) sources: &'s Sources,
    pub(super) namespace: &'s Str,
    pub(super) since: SimTime,
}

impl<'s> View<'s> {
    /// The object called `name`; none when it is missing and may be.
    ///
    /// Errors: it must be read first, or is missing and must not be.
    pub(super) fn object(
        &self,
        (kind, name): (Kind, &Str),
        optional: Option<bool>,
    ) -> Result<Option<&'s Object>, Obstacle> {
        let key = ObjectKey { namespace: self.namespace.clone(), name: name.clone() };
        let source = Source { kind, key };
        let singular = kind.name().to_ascii_lowercase();
        match self.sources.known(&source, self.since) {
            None => Err(Obstacle::Unread(source)),
            Some(Known::Object(object)) => Ok(Some(object)),
            Some(Known::Absent) if optional == Some(true) => Ok(None),
            Some(Known::Absent) => Err(Obstacle::Wrong(format!("{singular} \"{name}\" not found"))),
            Some(Known::Unreachable) => Err(Obstacle::Wrong(format!(
                "failed to sync {singular} cache: timed out waiting for the condition"
            ))),
        }
    }
}

/// Whether an object has a value for `key` that is text, as environment variables must be.
pub(super) fn has_text(object: &Object, key: &str) -> bool {
    let of_map = matches!(object, Object::ConfigMap(map) if map.data.get(key).is_some());
    of_map || matches!(object, Object::Secret(secret) if secret.data.get(key).is_some())
}

/// Whether an object has a value for `key` at all.
pub(super) fn has_key(object: &Object, key: &str) -> bool {
    let binary = matches!(object, Object::ConfigMap(map) if map.binary_data.get(key).is_some());
    binary || has_text(object, key)
}
