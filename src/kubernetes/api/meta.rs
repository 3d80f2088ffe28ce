//! Object metadata: name, UID, resource version, owner references and timestamps.

use std::cmp::Ordering;
use std::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::kernel::calendar;
use crate::kernel::{SharedList, SimTime};

use super::kind::Kind;
use super::labels::Labels;
use super::unsimulated_fields::RawFields;

/// A reference-counted string. Cloning is cheap, and literals do not allocate.
pub type Str = arcstr::ArcStr;

/// The timestamp of virtual time zero: 2026-01-01T00:00:00Z.
pub const EPOCH_UNIX_SECS: u64 = 1_767_225_600;

const NANOS_PER_SEC: u64 = 1_000_000_000;

/// A timestamp, stored as virtual time and serialized as RFC 3339.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Time(pub SimTime);

/// The unique identifier of an object, formatted as a UUID.
///
/// Unlike names, UIDs are never reused, so controllers can distinguish pods of the same name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Uid([u64; 2]);

/// Namespace and name; the namespace is empty for cluster-scoped kinds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ObjectKey {
    /// The object's namespace. Empty for cluster-scoped objects.
    pub namespace: Str,
    /// The object's name.
    pub name: Str,
}

/// Metadata that all persisted objects have.
///
/// Source: k8s.io/apimachinery `ObjectMeta`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ObjectMeta {
    /// Unique among the objects of one kind and namespace.
    pub name: Str,
    /// A prefix; the API server appends five random characters when `name` is empty.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub generate_name: Str,
    /// The namespace; empty for cluster-scoped kinds.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub namespace: Str,
    /// The unique identifier. Zero until the API server assigns one.
    #[serde(skip_serializing_if = "Uid::is_unset")]
    pub uid: Uid,
    /// The etcd revision of the last write; 0 in an object that was never stored.
    #[serde(with = "version_text", skip_serializing_if = "is_zero")]
    pub resource_version: u64,
    /// Incremented when the desired state changes.
    #[serde(skip_serializing_if = "is_zero_i64")]
    pub generation: i64,
    /// The time when the API server created the object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub creation_timestamp: Option<Time>,
    /// The end of the grace period. Set by a graceful deletion.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deletion_timestamp: Option<Time>,
    /// The grace period for termination, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deletion_grace_period_seconds: Option<i64>,
    /// Key-value pairs that selectors match.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Arbitrary key-value metadata.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub annotations: Labels,
    /// The objects that own this one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub owner_references: SharedList<OwnerReference>,
    /// The finalizers that must be removed before the object is deleted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub finalizers: SharedList<Str>,
    /// The fields that the object's type does not model, except those of a pod spec. See
    /// [`super::Object::to_json`].
    #[serde(skip)]
    pub rest: RawFields,
}

/// A reference to an object's owner.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "OwnerJson", into = "OwnerJson")]
pub struct OwnerReference {
    /// The owner's kind.
    pub kind: Kind,
    /// The owner's name (same namespace).
    pub name: Str,
    /// The owner's UID.
    pub uid: Uid,
    /// Whether this owner is the managing controller. An object has at most one.
    pub controller: bool,
    /// Whether the owner's foreground deletion waits for this object.
    pub block_owner_deletion: bool,
}

/// The JSON form of an [`OwnerReference`], with the kind split into two fields.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct OwnerJson {
    #[serde(default)]
    api_version: Str,
    kind: Str,
    name: Str,
    uid: Uid,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    controller: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    block_owner_deletion: bool,
}

impl From<OwnerJson> for OwnerReference {
    fn from(json: OwnerJson) -> Self {
        let OwnerJson { api_version, kind, name, uid, controller, block_owner_deletion } = json;
        let kind = Kind::in_version(&api_version, &kind);
        OwnerReference { kind, name, uid, controller, block_owner_deletion }
    }
}

impl From<OwnerReference> for OwnerJson {
    fn from(owner: OwnerReference) -> Self {
        let OwnerReference { kind, name, uid, controller, block_owner_deletion } = owner;
        let (api_version, kind) = (kind.api_version().into(), kind.name().into());
        OwnerJson { api_version, kind, name, uid, controller, block_owner_deletion }
    }
}

impl ObjectMeta {
    /// Creates metadata with the given namespace and name.
    pub fn named(namespace: impl Into<Str>, name: impl Into<Str>) -> Self {
        ObjectMeta { name: name.into(), namespace: namespace.into(), ..Default::default() }
    }

    /// Adds or removes a finalizer.
    pub fn set_finalizer(&mut self, finalizer: &Str, present: bool) {
        if !present {
            self.finalizers.retain(|existing| existing != finalizer);
        } else if !self.finalizers.contains(finalizer) {
            self.finalizers.push(finalizer.clone());
        }
    }

    /// Returns the object's namespace and name.
    #[inline]
    pub fn key(&self) -> ObjectKey {
        ObjectKey { namespace: self.namespace.clone(), name: self.name.clone() }
    }

    /// The owner that manages this object, if there is one.
    #[inline]
    pub fn controller(&self) -> Option<&OwnerReference> {
        self.owner_references.iter().find(|owner| owner.controller)
    }

    /// Whether the object is being deleted.
    #[inline]
    pub const fn is_terminating(&self) -> bool {
        self.deletion_timestamp.is_some()
    }
}

impl ObjectKey {
    /// Creates a key from a namespace and a name.
    pub fn new(namespace: impl Into<Str>, name: impl Into<Str>) -> Self {
        ObjectKey { namespace: namespace.into(), name: name.into() }
    }
}

impl Ord for ObjectKey {
    /// Orders by namespace, then name. Equal strings usually share an allocation, so pointers are compared
    /// first.
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let compare = |left: &Str, right: &Str| {
            if Str::ptr_eq(left, right) { Ordering::Equal } else { left.cmp(right) }
        };
        compare(&self.namespace, &other.namespace).then_with(|| compare(&self.name, &other.name))
    }
}

impl PartialOrd for ObjectKey {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for ObjectKey {
    /// Formats the key as `namespace/name`, or as just the name if there is no namespace.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.namespace.is_empty() {
            f.write_str(&self.name)
        } else {
            write!(f, "{}/{}", self.namespace, self.name)
        }
    }
}

impl Uid {
    /// Whether no UID has been assigned.
    pub const fn is_unset(&self) -> bool {
        self.0[0] == 0 && self.0[1] == 0
    }
}

impl Uid {
    /// Bits that mark a random UUID (version 4, variant 1).
    const VERSION_BITS: [u64; 2] = [0x4000, 0x8000 << 48];

    /// Creates a UID from a number. Zero means unset.
    ///
    /// Simplified: a UID has 64 random bits, whereas a real UUID has 122.
    pub const fn new(number: u64) -> Self {
        if number == 0 {
            return Uid([0; 2]);
        }
        let [high, low] = Uid::VERSION_BITS;
        Uid([number >> 16 << 16 | high, low | number & 0xffff])
    }

    /// Returns the number passed to [`Uid::new`], for use in fingerprints.
    pub const fn bits(self) -> u64 {
        self.0[0] >> 16 << 16 | self.0[1] & 0xffff
    }
}

impl fmt::Display for Uid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [high, low] = self.0;
        write!(
            f,
            "{:08x}-{:04x}-{:04x}-{:04x}-{:012x}",
            high >> 32,
            high >> 16 & 0xffff,
            high & 0xffff,
            low >> 48,
            low & 0xffff_ffff_ffff
        )
    }
}

impl Serialize for Uid {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Uid {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Str::deserialize(deserializer)?;
        let mut digits = String::with_capacity(text.len());
        digits.extend(text.split('-'));
        let half = |range| digits.get(range).and_then(|half| u64::from_str_radix(half, 16).ok());
        match (half(0..16), half(16..32)) {
            (Some(high), Some(low)) if digits.len() == 32 => Ok(Uid([high, low])),
            _ if text.is_empty() => Ok(Uid::default()),
            // Kubernetes allows any string as a UID. Hash it, so that equal strings give equal UIDs. The REST
            // layer keeps the original string.
            _ => Ok(Uid::new(crate::kernel::fnv::hash_64(&text).max(1))),
        }
    }
}

impl Time {
    /// Formats the time as RFC 3339. As in `MicroTime`, microseconds are included, but only if they are
    /// nonzero.
    pub fn rfc3339(self) -> String {
        let nanos = self.0.as_nanos();
        let (secs, micros) = (EPOCH_UNIX_SECS + nanos / 1_000_000_000, nanos / 1_000 % 1_000_000);
        let fraction = if micros == 0 { String::new() } else { format!(".{micros:06}") };
        calendar::format_rfc3339(secs.cast_signed(), &fraction, 0)
    }

    /// The inverse of [`Time::rfc3339`]. Times before the epoch are clamped to it.
    pub fn parse(text: &str) -> Option<Time> {
        let since = Time::unix_nanos(text)?.saturating_sub(EPOCH_UNIX_SECS * NANOS_PER_SEC);
        Some(Time(SimTime::from_nanos(since)))
    }

    /// The length, in nanoseconds, of a reserved period at the start of a run. The timestamps of pre-existing
    /// objects are mapped into this period in their original order.
    pub const PAST: u64 = 100_000_000;

    /// Whether the timestamp represents a time before the run.
    pub const fn is_past(self) -> bool {
        self.0.as_nanos() < Time::PAST
    }

    /// Parses an RFC 3339 time into Unix nanoseconds. Returns `None` for times before 1970.
    pub fn unix_nanos(text: &str) -> Option<u64> {
        let time = calendar::parse_rfc3339(text)?;
        let seconds = u64::try_from(time.unix_seconds).ok()?;
        seconds.checked_mul(NANOS_PER_SEC)?.checked_add(time.nanos.into())
    }
}

impl Serialize for Time {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.rfc3339())
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Str::deserialize(deserializer)?;
        Time::parse(&text).ok_or_else(|| D::Error::custom("not an RFC 3339 time"))
    }
}

/// Serializes a number as a string, for `resourceVersion`.
mod version_text {
    use super::{Deserialize, Deserializer, Serializer, Str};
    use serde::de::Error as _;

    pub(super) fn serialize<S: Serializer>(value: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(value)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        let text = Str::deserialize(deserializer)?;
        text.parse().map_err(|_| D::Error::custom("a resourceVersion of Prova is a number"))
    }
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub(super) fn is_zero(value: &u64) -> bool {
    *value == 0
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub(super) fn is_zero_i64(value: &i64) -> bool {
    *value == 0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::Span;

    #[test]
    fn time_round_trips_through_rfc3339() {
        for (nanos, text) in [
            (0, "2026-01-01T00:00:00Z"),
            (1_500_000_000, "2026-01-01T00:00:01.500000Z"),
            (59 * 86_400 * 1_000_000_000, "2026-03-01T00:00:00Z"),
        ] {
            let time = Time(SimTime::from_nanos(nanos));
            assert_eq!(time.rfc3339(), text);
            assert_eq!(Time::parse(text), Some(time));
        }
        assert_eq!(Time::parse("yesterday"), None);
        assert_eq!(Time::parse("2026-01-01T00:00:00.Z"), None);
    }

    #[test]
    fn formats_a_leap_day() {
        let time = Time(SimTime::ZERO + Span::hours(24 * (365 + 365 + 31 + 28)));
        assert_eq!(time.rfc3339(), "2028-02-29T00:00:00Z");
    }

    #[test]
    fn uid_round_trips_through_json() {
        let json =
            serde_json::to_string(&Uid::new(0x1234_5678_9abc_def0)).expect("a uid has a text");
        assert_eq!(json, "\"12345678-9abc-4000-8000-00000000def0\"");
        for text in [json.as_str(), "\"6f9e1c3a-7b52-4d7e-9a44-2c1f0e8d9b77\""] {
            let uid = serde_json::from_str::<Uid>(text).expect("a uid");
            assert_eq!(serde_json::to_string(&uid).expect("its text"), text);
        }
        let parse = |text| serde_json::from_str::<Uid>(text).expect("any text is a uid");
        assert_ne!(parse("\"7\""), parse("\"8\""));
    }
}
