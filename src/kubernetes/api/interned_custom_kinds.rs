//! Interns the metadata of custom kinds.
//!
//! [`Kind`](super::Kind) is `Copy`, so its metadata is never freed. Interning allocates it only once per
//! kind. The table is append-only and its values are immutable, so runs cannot affect each other.

use std::hash::{Hash, Hasher};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::kind_metadata::{KindMetadata, KindSupport};

/// API version, kind, plural, and whether objects are namespaced.
pub(super) type KindNames<'a> = (&'a str, &'a str, &'a str, bool);

/// The maximum number of kinds that [`can_intern`] allows.
const MAX_KINDS: usize = 16_384;

/// The maximum combined length in bytes of API version and kind that [`can_intern`] accepts.
const MAX_NAME_LEN: usize = 512;

struct TrieNode {
    metadata: KindMetadata,
    children: TrieChildren,
}

type TrieChildren = [OnceLock<&'static TrieNode>; 4];

static ROOT: TrieChildren = [const { OnceLock::new() }; 4];
static COUNT: AtomicUsize = AtomicUsize::new(0);

/// Returns the metadata of a kind, allocating it on first use.
pub(super) fn intern(names: KindNames<'_>) -> &'static KindMetadata {
    let (mut children, mut hash) = (&ROOT, hash_kind_names(names));
    loop {
        let entry = children[(hash % 4) as usize].get_or_init(|| allocate_trie_node(names));
        if kind_names_from_metadata(&entry.metadata) == names {
            return &entry.metadata;
        }
        (children, hash) = (&entry.children, hash.rotate_right(2));
    }
}

/// Whether the kind is already interned or can be added within the table's limits.
pub(super) fn can_intern(names: KindNames<'_>) -> bool {
    let (mut children, mut hash) = (&ROOT, hash_kind_names(names));
    while let Some(entry) = children[(hash % 4) as usize].get() {
        if kind_names_from_metadata(&entry.metadata) == names {
            return true;
        }
        (children, hash) = (&entry.children, hash.rotate_right(2));
    }
    names.0.len() + names.1.len() <= MAX_NAME_LEN && COUNT.load(Ordering::Relaxed) < MAX_KINDS
}

fn kind_names_from_metadata(metadata: &KindMetadata) -> KindNames<'static> {
    (metadata.api_version, metadata.name, metadata.plural, metadata.namespaced)
}

fn hash_kind_names(names: KindNames<'_>) -> u64 {
    let mut hasher = std::hash::DefaultHasher::new();
    names.hash(&mut hasher);
    hasher.finish()
}

fn allocate_trie_node((api_version, name, plural, namespaced): KindNames<'_>) -> &'static TrieNode {
    let leak = |text: &str| -> &'static str { Box::leak(text.into()) };
    let group = api_version.split_once('/').map_or("", |(group, _)| group);
    COUNT.fetch_add(1, Ordering::Relaxed);
    let metadata = KindMetadata {
        name: leak(name),
        plural: leak(plural),
        short: &[],
        api_version: leak(api_version),
        namespaced,
        etcd: leak(&format!("/registry/{group}/{plural}/")),
        counts_generations: true,
        effect: KindSupport::Stored,
    };
    Box::leak(Box::new(TrieNode { metadata, children: TrieChildren::default() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interning_a_kind_twice_returns_the_same_pointer() {
        let kinds: Vec<String> = (0..100).map(|number| format!("Gear{number}")).collect();
        let intern_all =
            || kinds.iter().map(|kind| intern(("example.com/v1", kind, "gears", true)));
        let first: Vec<&KindMetadata> = intern_all().collect();
        assert!(intern_all().zip(&first).all(|(second, first)| std::ptr::eq(second, *first)));
        assert!(first.iter().zip(&kinds).all(|(metadata, kind)| metadata.name == kind));
    }

    #[test]
    fn overlong_kind_cannot_be_interned() {
        assert!(can_intern(("example.com/v1", "Gear", "gears", true)));
        assert!(!can_intern(("example.com/v1", &"G".repeat(MAX_NAME_LEN), "gears", true)));
    }
}
