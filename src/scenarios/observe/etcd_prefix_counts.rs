//! Counts etcd keys by prefix. The counts are updated at every revision, so a summary of 700,000 keys only
//! has to add up a few hundred prefixes.

use crate::api::Str;
use crate::kernel::{OrderedMap, SortedMap};
use crate::wire::etcd::{Revision, Value};
use crate::wire::etcd_restore_losses::EtcdRestoreReport;
use crate::wire::observer_notes::AppliedRevision;

/// Statistics of the keys under a prefix.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PrefixStats {
    /// The number of keys.
    pub keys: usize,
    /// The number of encrypted keys.
    pub sealed: usize,
    /// The revision of the latest write.
    pub newest: Revision,
}

impl PrefixStats {
    fn merge(self, other: PrefixStats) -> PrefixStats {
        PrefixStats {
            keys: self.keys + other.keys,
            sealed: self.sealed + other.sealed,
            newest: self.newest.max(other.newest),
        }
    }
}

/// All keys, with statistics for the direct children of each prefix.
#[derive(Clone, Debug, Default)]
pub struct PrefixCounts {
    revision: Revision,
    /// Whether each key is encrypted.
    keys: SortedMap<Str, bool>,
    /// Keyed by prefix, with a trailing slash. Prefixes without keys are removed.
    prefixes: OrderedMap<Str, PrefixStats>,
}

impl PrefixCounts {
    /// Applies a revision, unless it was already applied.
    pub(super) fn apply(&mut self, applied: &AppliedRevision) {
        if applied.revision > self.revision {
            self.revision = applied.revision;
            for (key, value) in &applied.changes {
                self.update_key(key, value.as_ref(), applied.revision);
            }
        }
    }

    /// Resets the counts to the contents of a snapshot.
    pub(super) fn restore(&mut self, restored: &EtcdRestoreReport) {
        *self = PrefixCounts { revision: restored.revision, ..PrefixCounts::default() };
        for pair in &restored.pairs {
            self.update_key(&pair.key, Some(&pair.value), pair.mod_revision);
        }
    }

    fn update_key(&mut self, key: &Str, value: Option<&Value>, revision: Revision) {
        let new = value.map(|value| value.seal().is_some());
        let old = match new {
            Some(encrypted) => self.keys.insert(key.clone(), encrypted),
            None => self.keys.remove(key.as_str()),
        };
        let path = &key[..key.rfind('/').map_or(0, |slash| slash + 1)];
        if !self.prefixes.contains_key(path) {
            self.prefixes.insert(path.into(), PrefixStats::default());
        }
        let Some(stats) = self.prefixes.get_mut(path) else { return };
        let encrypted = |state: Option<bool>| usize::from(state == Some(true));
        stats.keys = stats.keys + usize::from(new.is_some()) - usize::from(old.is_some());
        stats.sealed = stats.sealed + encrypted(new) - encrypted(old);
        if new.is_some() {
            stats.newest = stats.newest.max(revision);
        }
        if stats.keys == 0 {
            self.prefixes.remove(path);
        }
    }

    /// The prefixes at or below `path` that directly contain keys, relative to `path/`.
    fn descendants<'f>(&'f self, path: &'f str) -> impl Iterator<Item = (&'f str, PrefixStats)> {
        self.prefixes.iter().filter_map(move |(prefix, stats)| {
            Some((prefix.strip_prefix(path)?.strip_prefix('/')?, *stats))
        })
    }

    /// The totals for all keys under `path`, which has no trailing slash.
    pub fn whole(&self, path: &str) -> PrefixStats {
        self.descendants(path)
            .map(|(_, stats)| stats)
            .fold(PrefixStats::default(), PrefixStats::merge)
    }

    /// The totals for each direct child prefix of `path`, by name.
    pub fn inside<'f>(&'f self, path: &'f str) -> OrderedMap<&'f str, PrefixStats> {
        let mut children: OrderedMap<&str, PrefixStats> = OrderedMap::new();
        for (rest, stats) in self.descendants(path) {
            if let Some((name, _)) = rest.split_once('/') {
                let sum = children.entry(name).or_default();
                *sum = sum.merge(stats);
            }
        }
        children
    }

    /// The keys directly under `path`, in order.
    pub fn keys_in(&self, path: &str) -> impl Iterator<Item = &Str> {
        let path = format!("{path}/");
        let count = self.prefixes.get(path.as_str()).map_or(0, |stats| stats.keys);
        let keys = self.keys.from(path.as_str()).map(|(key, _)| key);
        let prefix_len = path.len();
        keys.filter(move |key| key.get(prefix_len..).is_some_and(|name| !name.contains('/')))
            .take(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_track_writes_overwrites_and_deletes() {
        let mut prefixes = PrefixCounts::default();
        let changes = [
            ("/r/pods/a/1", true),
            ("/r/pods/a/2", true),
            ("/r/pods/b/1", true),
            ("/r/pods/a/1", true),
            ("/r/podsets/1", true),
            ("/r/pods/own", true),
            ("/r/pods/b/1", false),
            ("/r/pods/b/7", false),
        ];
        for (revision, (key, exists)) in (1..).zip(changes) {
            let changes = vec![(Str::from(key), exists.then(|| Value::from("x")))];
            let applied = AppliedRevision { member: 1, revision, changes };
            // Every member reports the same revision.
            prefixes.apply(&applied);
            prefixes.apply(&applied);
        }
        let stats = |keys, newest| PrefixStats { keys, sealed: 0, newest };
        assert_eq!(prefixes.whole("/r"), stats(4, 6));
        assert_eq!(prefixes.whole("/r/pods"), stats(3, 6));
        let children: Vec<_> = prefixes.inside("/r/pods").into_iter().collect();
        assert_eq!(children, [("a", stats(2, 4))]);
        assert_eq!(prefixes.keys_in("/r/pods").collect::<Vec<_>>(), ["/r/pods/own"]);
        assert_eq!(prefixes.keys_in("/r").count(), 0);
    }
}
