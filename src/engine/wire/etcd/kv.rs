//! Keys, values, and the key-value pair with its revisions and version.

use std::cmp::Ordering;
use std::sync::Arc;

use crate::api::{Kind, Object};

/// A key of the store. etcd's keys are bytes; ours are text, ordered by their bytes all the same.
pub type Key = crate::api::Str;

/// A store-wide logical time: every transaction that changes something takes the next one.
///
/// An empty store is at 1. In requests, 0 or less means "the current one".
pub type Revision = i64;

/// The name of a lease. 0 is [`NO_LEASE`].
pub type LeaseId = i64;

/// The lease of a key that is attached to none.
pub const NO_LEASE: LeaseId = 0;

/// What a key holds. A value is shared, never copied and never changed in place.
///
/// Texts are ordered by their bytes, which is how etcd sorts and compares values.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Value {
    /// Plain text.
    Text(Arc<str>),
    /// A Kubernetes object. Simplified: the API server stores it in protocol buffers; here the
    /// object itself is shared between all members, and nothing is encoded. It carries the revision
    /// at which it was written as its `resourceVersion`, which the real API server puts there each
    /// time it decodes one: so there is one copy of it, and not one for the store and one for all
    /// others.
    Object(Object),
    /// The same, encrypted by the API server before it came here.
    Sealed(Arc<Sealed>),
}

/// An encrypted object.
///
/// Simplified: no cipher is at work. Who asks for [`Value::as_object`] has the key; what somebody
/// without it finds on the disk, [`stored_bytes`](super::stored_bytes) says.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Sealed {
    /// With which provider and key, as the value begins on the disk: `k8s:enc:aescbc:v1:key1:`.
    pub by: Key,
    /// What is in it.
    pub object: Object,
}

impl PartialOrd for Value {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Value::Text(one), Value::Text(two)) => one.cmp(two),
            (Value::Text(_), Value::Object(_) | Value::Sealed(_)) => Ordering::Less,
            (Value::Object(_) | Value::Sealed(_), Value::Text(_)) => Ordering::Greater,
            // Nobody sorts objects by value inside a run; the JSON keeps the order a law.
            (one, two) => {
                let json = |value: &Value| value.as_object().map(|it| it.to_json().to_string());
                (one.seal(), json(one)).cmp(&(two.seal(), json(two)))
            }
        }
    }
}

impl Value {
    /// The value of no bytes: what a tombstone and a pair read with `keys_only` hold.
    pub fn empty() -> Self {
        Value::Text(Arc::default())
    }

    /// How many bytes the value takes in a request and in the store's size. Unit: bytes.
    pub fn size(&self) -> usize {
        match self {
            Value::Text(text) => text.len(),
            Value::Object(object) => object.typical_size(),
            Value::Sealed(sealed) => sealed.by.len() + sealed.object.typical_size(),
        }
    }

    /// The value as it is stored at a revision. Events are many and hardly ever read: they get their
    /// version [then](Self::object_at).
    #[must_use]
    pub fn written_at(self, revision: Revision) -> Value {
        match self {
            Value::Object(object) if object.kind() != Kind::Event => {
                Value::Object(versioned(object, revision))
            }
            Value::Sealed(sealed) => {
                let object = versioned(sealed.object.clone(), revision);
                Value::Sealed(Arc::new(Sealed { by: sealed.by.clone(), object }))
            }
            value @ (Value::Text(_) | Value::Object(_)) => value,
        }
    }

    /// The object that was written at a revision, with that as its version; none in a text.
    pub fn object_at(&self, revision: Revision) -> Option<Object> {
        self.as_object().map(|object| versioned(object.clone(), revision))
    }

    /// Whether the value has no bytes.
    pub fn is_empty(&self) -> bool {
        self.size() == 0
    }

    /// The text, where the value is one.
    pub fn as_text(&self) -> Option<&str> {
        match self {
            Value::Text(text) => Some(text),
            Value::Object(_) | Value::Sealed(_) => None,
        }
    }

    /// The object, where the value is one. An Event lacks its version; see [`Self::object_at`].
    pub fn as_object(&self) -> Option<&Object> {
        match self {
            Value::Text(_) => None,
            Value::Object(object) => Some(object),
            Value::Sealed(sealed) => Some(&sealed.object),
        }
    }

    /// With which provider and key the value is encrypted; none for what everybody can read.
    pub fn seal(&self) -> Option<&Key> {
        match self {
            Value::Text(_) | Value::Object(_) => None,
            Value::Sealed(sealed) => Some(&sealed.by),
        }
    }

    /// Hands the bytes that identify the value to a hash. Equal values hand over equal bytes, on
    /// every platform.
    pub fn feed(&self, sink: &mut dyn FnMut(&[u8])) {
        match self {
            Value::Text(text) => sink(text.as_bytes()),
            Value::Object(object) => sink(object.to_json().to_string().as_bytes()),
            Value::Sealed(sealed) => {
                sink(sealed.by.as_bytes());
                sink(sealed.object.to_json().to_string().as_bytes());
            }
        }
    }
}

fn versioned(mut object: Object, revision: Revision) -> Object {
    let version = u64::try_from(revision).unwrap_or(0);
    if object.meta().resource_version != version {
        object.meta_mut().resource_version = version;
    }
    object
}

impl Default for Value {
    fn default() -> Self {
        Value::empty()
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Value::Text(Arc::from(text))
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Value::Text(Arc::from(text))
    }
}

/// A key with its value and its place in history.
///
/// Source: etcd-io/etcd:api/mvccpb/kv.proto.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct KeyValue {
    /// The key.
    pub key: Key,
    /// What it holds; empty in a tombstone.
    pub value: Value,
    /// The revision at which the key was last created. 0 in a tombstone.
    pub create_revision: Revision,
    /// The revision of the last change of the key.
    pub mod_revision: Revision,
    /// How many changes since the creation, which counts as the first. A deletion resets it to 0.
    pub version: i64,
    /// The lease that takes the key along when it ends; [`NO_LEASE`] for none.
    pub lease: LeaseId,
}

impl KeyValue {
    /// What a deletion leaves behind in history: only the key and the revision of its end.
    pub fn tombstone(key: Key, revision: Revision) -> Self {
        KeyValue {
            key,
            value: Value::empty(),
            create_revision: 0,
            mod_revision: revision,
            version: 0,
            lease: NO_LEASE,
        }
    }

    /// Whether this marks the deletion of the key rather than a value.
    pub fn is_tombstone(&self) -> bool {
        self.version == 0
    }
}
