//! Key ranges, shared by range reads, deletions, watches and comparisons.

use super::kv::Key;

/// The end of a key range.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default, Hash)]
pub enum RangeEnd {
    /// The range contains only the start key (an empty `range_end` on the wire).
    #[default]
    Single,
    /// An exclusive end. The range is empty unless it is greater than the start.
    Until(Key),
    /// The range contains every key that has the start key as a prefix. An empty prefix matches all keys.
    Prefix,
    /// Every key from the start on (`range_end` = `\0` on the wire).
    FromKey,
}

/// A half-open interval `[key, end)` of keys, in byte order.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KeyRange {
    /// The first key of the interval.
    pub key: Key,
    pub end: RangeEnd,
}

impl KeyRange {
    pub fn single(key: impl Into<Key>) -> Self {
        KeyRange { key: key.into(), end: RangeEnd::Single }
    }

    /// Every key that begins with `prefix`.
    pub fn prefix(prefix: impl Into<Key>) -> Self {
        KeyRange { key: prefix.into(), end: RangeEnd::Prefix }
    }

    /// Every key from `key` on.
    pub fn from_key(key: impl Into<Key>) -> Self {
        KeyRange { key: key.into(), end: RangeEnd::FromKey }
    }

    /// Every key in `[key, end)`.
    pub fn until(key: impl Into<Key>, end: impl Into<Key>) -> Self {
        KeyRange { key: key.into(), end: RangeEnd::Until(end.into()) }
    }

    /// All keys.
    pub fn all() -> Self {
        KeyRange::prefix("")
    }

    /// Builds a range from the `key` and `range_end` fields of etcd's wire format. An empty `range_end`
    /// selects a single key, and `\0` means that there is no upper bound.
    pub fn from_wire(key: impl Into<Key>, range_end: &str) -> Self {
        match range_end {
            "" => KeyRange::single(key),
            "\0" => KeyRange::from_key(key),
            end => KeyRange::until(key, end),
        }
    }

    /// Whether the interval addresses exactly one key.
    pub fn is_single(&self) -> bool {
        matches!(self.end, RangeEnd::Single)
    }

    pub fn contains(&self, key: &str) -> bool {
        match &self.end {
            RangeEnd::Single => *key == *self.key,
            RangeEnd::Until(end) => *key >= *self.key && *key < **end,
            RangeEnd::Prefix => key.starts_with(&*self.key),
            RangeEnd::FromKey => *key >= *self.key,
        }
    }

    /// Whether the range is empty because its end is not after its start.
    pub fn is_void(&self) -> bool {
        match &self.end {
            RangeEnd::Until(end) => **end <= *self.key,
            RangeEnd::Single | RangeEnd::Prefix | RangeEnd::FromKey => false,
        }
    }

    /// Whether a required key is empty. etcd rejects that, except for ranges that clients encode as starting
    /// at `\0`.
    pub fn lacks_key(&self) -> bool {
        self.key.is_empty() && matches!(self.end, RangeEnd::Single | RangeEnd::Until(_))
    }

    /// The length of the encoded `range_end` field in bytes.
    pub fn end_size(&self) -> usize {
        match &self.end {
            RangeEnd::Single => 0,
            RangeEnd::Until(end) => end.len(),
            RangeEnd::Prefix => self.key.len().max(1),
            RangeEnd::FromKey => 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_range_includes_its_start_and_excludes_its_end() {
        let range = KeyRange::until("b", "d");
        assert!(range.contains("b") && range.contains("c~"));
        assert!(!range.contains("d") && !range.contains("a"));
        assert!(KeyRange::until("d", "b").is_void() && KeyRange::until("d", "d").is_void());
        assert!(!KeyRange::until("a", "ab").is_void());
    }

    #[test]
    fn prefix_range_matches_prefixed_keys_and_empty_prefix_matches_all() {
        assert!(KeyRange::prefix("k/").contains("k/1") && !KeyRange::prefix("k/").contains("k0"));
        assert!(KeyRange::all().contains("anything") && !KeyRange::all().lacks_key());
        assert!(KeyRange::single("").lacks_key() && KeyRange::until("", "z").lacks_key());
    }

    #[test]
    fn from_wire_handles_empty_and_nul_range_ends() {
        assert_eq!(KeyRange::from_wire("a", ""), KeyRange::single("a"));
        assert_eq!(KeyRange::from_wire("a", "\0"), KeyRange::from_key("a"));
        assert_eq!(KeyRange::from_wire("a", "b"), KeyRange::until("a", "b"));
    }
}
