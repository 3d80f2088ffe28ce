//! Tracks object versions from the watch events of a kind that has no Rust type of its own.

use crate::api::{Object, ObjectKey, Unstructured};
use crate::client::Feed;
use crate::kernel::{OrderedSet, SortedMap};
use crate::wire::api::WatchChange;

/// What the rules' mark hears of a change: which versions are new, and which are gone, as a sum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Mark(pub(super) u64);

impl Mark {
    /// One version takes the place of another; 0 means none.
    pub(super) fn moved(&mut self, old: u64, new: u64) {
        self.0 = self.0.wrapping_sub(share(old)).wrapping_add(share(new));
    }
}

fn share(version: u64) -> u64 {
    // Odd, so that no version's share is lost; see `kernel::Digest`.
    (version ^ version >> 7).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// Which objects of a kind there are, in which version; none until the first list has arrived.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Kept(Option<SortedMap<ObjectKey, u64>>);

impl Kept {
    /// Whether the first list has arrived.
    pub(super) fn has_synced(&self) -> bool {
        self.0.is_some()
    }

    /// Takes news in, and shows `each` object that is different now; none: it is gone.
    pub(super) fn apply(
        &mut self,
        feed: Feed,
        mark: &mut Mark,
        each: &mut dyn FnMut(&ObjectKey, Option<&Unstructured>),
    ) {
        match feed {
            Feed::Replace { items, .. } => {
                let now: OrderedSet<ObjectKey> = items.iter().map(Object::key).collect();
                let before = self.0.replace(SortedMap::default()).unwrap_or_default();
                for (key, version) in before.iter() {
                    mark.moved(*version, 0);
                    if !now.contains(key) {
                        each(key, None);
                    }
                }
                items.iter().for_each(|own| self.set(own, true, mark, each));
            }
            Feed::Change(WatchChange::Several(changes)) => {
                let single = changes.iter().cloned().map(Feed::Change);
                single.for_each(|feed| self.apply(feed, mark, each));
            }
            Feed::Change(WatchChange::Added(own) | WatchChange::Modified(own)) => {
                self.set(&own, true, mark, each);
            }
            Feed::Change(WatchChange::Deleted(own)) => self.set(&own, false, mark, each),
            Feed::Change(WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed)
            | Feed::Resync => {}
        }
    }

    fn set(
        &mut self,
        object: &Object,
        is_there: bool,
        mark: &mut Mark,
        each: &mut dyn FnMut(&ObjectKey, Option<&Unstructured>),
    ) {
        let Object::Stored(own) = object else { return };
        let (key, known) = (object.key(), self.0.get_or_insert_default());
        let now = if is_there { own.metadata.resource_version } else { 0 };
        let before = if is_there { known.insert(key.clone(), now) } else { known.remove(&key) };
        mark.moved(before.unwrap_or_default(), now);
        each(&key, is_there.then_some(own));
    }
}
