//! The facts of custom kinds, allocated once for each distinct kind.
//!
//! A [`Kind`](super::Kind) is copied like a number, so its facts are never freed. This table keeps
//! that cost independent of how often a kind is named. It only grows and holds immutable values:
//! no run can observe what another one has added.

use std::hash::{Hash, Hasher};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::kind_metadata::{Effect, Facts};

/// API version, kind, plural, and whether objects are namespaced.
pub(super) type Names<'a> = (&'a str, &'a str, &'a str, bool);

/// The number of kinds above which [`has_room_for`] refuses new ones.
const KINDS_MAX: usize = 16_384;

/// The longest API version and kind together that [`has_room_for`] accepts. Unit: bytes.
const LENGTH_MAX: usize = 512;

/// One node of a hash trie.
struct Entry {
    facts: Facts,
    children: Children,
}

type Children = [OnceLock<&'static Entry>; 4];

static ROOT: Children = [const { OnceLock::new() }; 4];
static COUNT: AtomicUsize = AtomicUsize::new(0);

/// The facts of the kind with these names.
pub(super) fn intern(names: Names<'_>) -> &'static Facts {
    let (mut children, mut hash) = (&ROOT, hash_of(names));
    loop {
        let entry = children[(hash % 4) as usize].get_or_init(|| allocate(names));
        if names_of(&entry.facts) == names {
            return &entry.facts;
        }
        (children, hash) = (&entry.children, hash.rotate_right(2));
    }
}

/// Whether the kind is known already, or small enough to be added within the table's bounds.
pub(super) fn has_room_for(names: Names<'_>) -> bool {
    let (mut children, mut hash) = (&ROOT, hash_of(names));
    while let Some(entry) = children[(hash % 4) as usize].get() {
        if names_of(&entry.facts) == names {
            return true;
        }
        (children, hash) = (&entry.children, hash.rotate_right(2));
    }
    names.0.len() + names.1.len() <= LENGTH_MAX && COUNT.load(Ordering::Relaxed) < KINDS_MAX
}

fn names_of(facts: &Facts) -> Names<'static> {
    (facts.api_version, facts.name, facts.plural, facts.namespaced)
}

fn hash_of(names: Names<'_>) -> u64 {
    let mut hasher = std::hash::DefaultHasher::new();
    names.hash(&mut hasher);
    hasher.finish()
}

fn allocate((api_version, name, plural, namespaced): Names<'_>) -> &'static Entry {
    let kept = |text: &str| -> &'static str { Box::leak(text.into()) };
    let group = api_version.split_once('/').map_or("", |(group, _)| group);
    COUNT.fetch_add(1, Ordering::Relaxed);
    let facts = Facts {
        name: kept(name),
        plural: kept(plural),
        short: &[],
        api_version: kept(api_version),
        namespaced,
        etcd: kept(&format!("/registry/{group}/{plural}/")),
        counts_generations: true,
        effect: Effect::Stored,
    };
    Box::leak(Box::new(Entry { facts, children: Children::default() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_is_allocated_once_however_often_it_is_named() {
        let kinds: Vec<String> = (0..100).map(|number| format!("Gear{number}")).collect();
        let all = || kinds.iter().map(|kind| intern(("example.com/v1", kind, "gears", true)));
        let first: Vec<&Facts> = all().collect();
        assert!(all().zip(&first).all(|(again, first)| std::ptr::eq(again, *first)));
        assert!(first.iter().zip(&kinds).all(|(facts, kind)| facts.name == kind));
    }

    #[test]
    fn there_is_no_room_for_a_kind_of_excessive_length() {
        assert!(has_room_for(("example.com/v1", "Gear", "gears", true)));
        assert!(!has_room_for(("example.com/v1", &"G".repeat(LENGTH_MAX), "gears", true)));
    }
}
