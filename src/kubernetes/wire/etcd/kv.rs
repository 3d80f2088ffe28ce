//! Keys, values, and the key-value pair with its revisions and version.

use std::cmp::Ordering;
use std::sync::Arc;

use prova_api::{Kind, Object};

/// An etcd key. Real etcd keys are byte arrays; the simulator uses strings, which sort in the same order.
pub type Key = prova_api::Str;

/// The store's logical clock, incremented by each mutating transaction.
///
/// An empty store has revision 1. In a request, a revision of 0 or less refers to the current revision.
pub type Revision = i64;

/// A lease ID. 0 is [`NO_LEASE`].
pub type LeaseId = i64;

pub const NO_LEASE: LeaseId = 0;

/// An immutable, shared value.
///
/// Texts are ordered by their bytes, which is how etcd sorts and compares values.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Value {
    Text(Arc<str>),
    /// A Kubernetes object. Simplified: it is shared between members instead of being encoded as protobuf.
    /// Its `resourceVersion` is set on write (upstream sets it on each decode), so the store and its readers
    /// share one copy.
    Object(Object),
    /// An object encrypted by the API server.
    Sealed(Arc<EncryptedObject>),
}

/// An encrypted object.
///
/// Simplified: nothing is really encrypted. [`Value::as_object`] returns the plaintext, and
/// `format_stored_value` the bytes on disk.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct EncryptedObject {
    /// The prefix that names the provider and key: `k8s:enc:aescbc:v1:key1:`.
    pub by: Key,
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
            (Value::Text(left), Value::Text(right)) => left.cmp(right),
            (Value::Text(_), Value::Object(_) | Value::Sealed(_)) => Ordering::Less,
            (Value::Object(_) | Value::Sealed(_), Value::Text(_)) => Ordering::Greater,
            // The simulation never sorts objects by value. Their JSON is compared only to provide a total
            // ordering.
            (left, right) => {
                let json =
                    |value: &Value| value.as_object().map(|object| object.to_json().to_string());
                (left.seal(), json(left)).cmp(&(right.seal(), json(right)))
            }
        }
    }
}

impl Value {
    /// The empty value, used for tombstones and `keys_only` reads.
    pub fn empty() -> Self {
        Value::Text(Arc::default())
    }

    /// Returns the size of the value in bytes, as counted toward the request size and the store size.
    pub fn size(&self) -> usize {
        match self {
            Value::Text(text) => text.len(),
            Value::Object(object) => object.typical_size(),
            Value::Sealed(sealed) => sealed.by.len() + sealed.object.typical_size(),
        }
    }

    /// The value to store at `revision`. Events are numerous and rarely read, so their version is set [on
    /// read](Self::object_at).
    #[must_use]
    pub fn written_at(self, revision: Revision) -> Value {
        match self {
            Value::Object(object) if object.kind() != Kind::Event => {
                Value::Object(with_resource_version(object, revision))
            }
            Value::Sealed(sealed) => {
                let object = with_resource_version(sealed.object.clone(), revision);
                Value::Sealed(Arc::new(EncryptedObject { by: sealed.by.clone(), object }))
            }
            value @ (Value::Text(_) | Value::Object(_)) => value,
        }
    }

    /// The object with `revision` as its resource version; `None` for text.
    pub fn object_at(&self, revision: Revision) -> Option<Object> {
        self.as_object().map(|object| with_resource_version(object.clone(), revision))
    }

    pub fn is_empty(&self) -> bool {
        self.size() == 0
    }

    pub fn as_text(&self) -> Option<&str> {
        match self {
            Value::Text(text) => Some(text),
            Value::Object(_) | Value::Sealed(_) => None,
        }
    }

    /// Returns the Kubernetes object, if the value holds one. An Event has no resource version set; see
    /// [`Self::object_at`].
    pub fn as_object(&self) -> Option<&Object> {
        match self {
            Value::Text(_) => None,
            Value::Object(object) => Some(object),
            Value::Sealed(sealed) => Some(&sealed.object),
        }
    }

    /// The encryption prefix, or `None` if the value is not encrypted.
    pub fn seal(&self) -> Option<&Key> {
        match self {
            Value::Text(_) | Value::Object(_) => None,
            Value::Sealed(sealed) => Some(&sealed.by),
        }
    }

    /// Writes platform-independent bytes to `sink` for hashing.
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

fn with_resource_version(mut object: Object, revision: Revision) -> Object {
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

/// A key-value pair with its revisions.
///
/// Source: etcd-io/etcd:api/mvccpb/kv.proto.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct KeyValue {
    pub key: Key,
    /// The value, which is empty in a tombstone.
    pub value: Value,
    /// The revision at which the key was last created. 0 in a tombstone.
    pub create_revision: Revision,
    /// The revision of the last change of the key.
    pub mod_revision: Revision,
    /// The key's version, which is 1 on creation and increases with each change. A deletion resets it to 0.
    pub version: i64,
    /// The attached lease, or [`NO_LEASE`].
    pub lease: LeaseId,
}

impl KeyValue {
    /// A deletion marker, with only the key and revision set.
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

    pub fn is_tombstone(&self) -> bool {
        self.version == 0
    }
}
